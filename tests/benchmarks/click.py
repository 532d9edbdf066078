"""The CPU time of a click in a small lab, here and in the commit before labs told stories.

Each lab has a few requests. A click crashes a server, through the handler of the browser's commands, and is undone.
The figure is the median of the clicks, in ms. The earlier commit should need at least 0.83 times as long, so that a
click costs at most 1.2 times what it did. Reported, not asserted.

Run: python tests/benchmarks/click.py
"""

from functools import partial
from importlib import import_module
from statistics import median

from turns import main, timed

CLICKS = 15
COMMANDS = {
    "raft": "x={}",
    "multi_paxos": "x={}",
    "pbft": "x={}",
    "chain": "x={}",
    "quorum": "x={}",
    "dynamo": "x={}",
    "chord": "x={}",
    "paxos": "v{}",
    "ring": None,
    "swim": None,
    "echo": "hello {}",
}


def clicks(protocol):
    from dslab import Lab, at

    system, command = import_module(f"dslab.protocols.{protocol}").cluster(), COMMANDS[protocol]
    requests = [at(400 * k, "request", command=command.format(k)) for k in range(1, 6) if command]
    lab, replies, seconds = Lab(system, seed=7, schedule=requests), [], []
    lab.send = replies.append
    for k in range(CLICKS):  # each at another time, since a lab keeps its runs
        crash = {
            "id": k,
            "do": "act",
            "branch": "A",
            "verb": "crash",
            "args": {"node": system.servers[-1]},
            "at_us": 500_000 + 1_000 * k,
            "seen_us": 1_000_000,
        }
        seconds.append(timed(partial(lab._receive, lab, crash, []))[0])
        events = len(lab.trace())
        lab._receive(lab, {"id": k, "do": "undo"}, [])
    assert all(reply["ok"] for reply in replies), replies
    return {"ms": 1000 * median(seconds), "events": events}


if __name__ == "__main__":
    main(__doc__, {protocol: partial(clicks, protocol) for protocol in COMMANDS}, against="d183a06")
