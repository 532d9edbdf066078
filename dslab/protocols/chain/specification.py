"""Generated inputs for `repair`: one server with open writes learns of a new chain."""

from __future__ import annotations

from random import Random
from typing import Any

from dslab.sim import ClientReply
from dslab.sim.feedback import Condition
from dslab.sim.harness import Harness
from dslab.sim.specification import Specification

from . import protocol

SERVERS = ["n1", "n2", "n3", "n4", "n10"]
HEARTBEATS = 3  # for how long an answer may wait before it repeats a write that could still be on its way


def _draw(random: Random) -> tuple[str, list[str], int, int]:
    servers = random.sample(SERVERS, random.randint(1, 4))
    name = random.choice(servers if random.random() < 0.7 else SERVERS)
    writes = random.randint(0, 5)
    acknowledged = random.randint(0, writes)
    return name, servers, writes, acknowledged


def _after_change(server: Any, name: str, servers: list[str], writes: int, acknowledged: int) -> dict[str, list[Any]]:
    # Each write has a client of its own, whose request number tells the write's index. The commands can be equal.
    numbers = range(1, writes + 1)
    hist = [[f"c{number}", number, f"x={number % 2}"] for number in numbers]
    done = {f"c{number}": [number, str(number % 2)] for number in numbers}
    state = {"hist": hist, "done": done, "acknowledged": acknowledged}
    harness = Harness(protocol.cluster(10, server=server, clients=5), name=name, state=state)
    sent = harness.deliver("m", protocol.Configuration(2, [[member, 1] for member in servers])).sent
    for _ in range(HEARTBEATS):
        if not any(isinstance(m, protocol.Update | ClientReply) for _, m in sent):
            sent = harness.timeout("ping").sent
    return {
        "passes on": [(receiver, m.place - 1) for receiver, m in sent if isinstance(m, protocol.Update)],
        "confirms": [m.number - 1 for _, m in sent if isinstance(m, ClientReply)],
    }


def _allowed(name: str, servers: list[str], writes: int, acknowledged: int) -> Any:
    """An answer may leave later writes for the next heartbeat, as long as it starts with the oldest open one."""
    if name not in servers or acknowledged == writes:
        return {"passes on": [], "confirms": []}
    open_writes = list(range(acknowledged, writes))
    if name == servers[-1]:

        def confirms_each(result: dict[str, list[Any]]) -> bool:
            confirmed = sorted(set(result["confirms"]))
            return not result["passes on"] and bool(confirmed) and confirmed == open_writes[: len(confirmed)]

        return Condition(confirms_each, f"it confirms the writes {open_writes}, skips none, and passes nothing on")
    successor = servers[servers.index(name) + 1]
    updates = [(successor, index) for index in open_writes]

    def passes_on(result: dict[str, list[Any]]) -> bool:
        return not result["confirms"] and updates[0] in result["passes on"] and set(result["passes on"]) <= set(updates)

    return Condition(passes_on, f"it passes the writes {open_writes} on to {successor}, and confirms nothing")


def _story(name: str, servers: list[str], writes: int, acknowledged: int) -> str:
    return (
        f"On {name}, `me.hist` has length {writes} and `me.acknowledged` is {acknowledged}. The master announces the "
        f"chain {', '.join(servers)}. The check lists the writes by their indexes."
    )


SPECIFICATION = Specification(_draw, _allowed, draws=60, story=_story, through=_after_change)
