"""Advice for methods that users expect a lab to have, such as `lab.kill_node`."""

from __future__ import annotations

import difflib
import re

from dslab.sim.verbs import VERBS

# The first row that shares a word with the guess wins, so `heal_partition` heals and `get_leader` is no request.
_CALLS = {
    "reconnect connect heal unpartition": "lab.heal(at=900) restores the cut links",
    "kill stop fail shutdown crash": 'lab.crash("n1", at=500) crashes a node',
    "start recover revive reboot restart": 'lab.restart("n1", at=900) restarts a crashed node',
    "split isolate disconnect partition": 'lab.partition([["n1"], ["n2", "n3"]], at=500) partitions the network',
    "drop lose": 'lab.drop_next("n1", "n2", at=500) drops the next message from n1 to n2',
    "delay": 'lab.delay_next("n1", "n2", latency=100, at=500) makes the next message from n1 to n2 take 100 ms',
    "leader leaders": "lab.seek(1000) moves to 1000 ms, and lab.state() then returns each node's attributes: "
    '[name for name, node in lab.state().items() if node.get("role") == "leader" and node["status"] == "up"]',
    "nodes servers log logs state": "lab.state() returns each node's attributes at the cursor",
    "events messages history trace": "lab.trace() contains the run's events, messages and history",
    "put get write read submit lookup request": 'lab.request("x=1") sends a client command, '
    "and lab.trace().history contains the results",
    "run step advance goto wait tick": "the lab has already run, and lab.seek(1000) moves to 1000 ms",
    "show play display": "to display the lab, write `lab` as the last line of a cell",
}


def suggest_call(name: str, known: list[str]) -> str:
    """Say what to call instead of `name`, given the attributes that the lab does have."""
    words = {word.lower() for word in re.findall("[A-Za-z][a-z]*", name)}
    for guesses, call in _CALLS.items():
        if words.intersection(guesses.split()):
            return call
    if near := difflib.get_close_matches(name, [other for other in known if not other.startswith("_")], 1, 0.75):
        return f"did you mean {near[0]!r}?"
    return f"its actions are {', '.join(VERBS)}"
