"""Generated inputs for the first step of quorum/steps.py: n1 receives writes, and then coordinates two at once."""

from __future__ import annotations

from random import Random
from typing import Any

from dslab.sim import System
from dslab.sim.harness import Harness
from dslab.sim.specification import Specification

from .coordinator import Held, Write

Stored = tuple[str, list[Any], str]  # a key, a version and its value


def _draw(random: Random) -> tuple[int, int, list[Stored], list[list[Any]]]:
    size = random.randint(3, 5)
    read_quorum = random.randint(2, size - 1)
    first = random.choice([1, 9])  # 10 follows 9 as a number, but not as a text
    versions = [(counter, writer) for counter in range(first, first + 3) for writer in ("n2", "n3")]
    values = {version: random.choice(["", "0", "a", "b"]) for version in versions}
    keys = {version: random.choice("xxxy") for version in versions}
    arriving = random.choices(versions, k=random.randint(0, 4))
    writes = [(keys[version], list(version), values[version]) for version in arriving]
    held: list[list[Any]] = [[[0, ""], None]]
    held += [[list(version), values[version]] for version in versions if keys[version] == "x"]
    answers = random.choices(held, k=read_quorum - 1)  # n1's own answer completes the quorum
    return size, read_quorum, writes, answers


def _newest(writes: list[Stored]) -> dict[str, list[Any]]:
    return {key: [version, value] for key, version, value in sorted(writes)}


def _after_writes(
    server: type, size: int, read_quorum: int, writes: list[Stored], answers: list[list[Any]]
) -> dict[str, Any]:
    quorums = {"N": size, "R": read_quorum, "W": size + 1 - read_quorum}
    harness = Harness(System(server, size, clients=2, options=quorums))
    for key, version, value in writes:
        harness.deliver(version[1], Write("c3/1", key, version, value))
    stored = {key: [list(version), value] for key, (version, value) in harness.node.versions.items() if version[0]}
    for client in ("c1", "c2"):
        harness.request("x=new", client=client)
    chosen: dict[str, list[Any]] = {}
    for number, (version, value) in enumerate(answers, start=2):
        for operation in ("c1/1", "c2/1"):
            effects = harness.deliver(f"n{number}", Held(operation, version, value))
            sent: list[Any] = [m for _, m in effects.sent if isinstance(m, Write)]
            chosen |= {m.operation: list(m.version) for m in sent}
    known = [version for version, _ in answers] + [version for key, version, _ in writes if key == "x"]
    return {
        "stored at first": stored,
        "different new versions": len({tuple(version) for version in chosen.values()}),
        "higher than all answers": all(version > max(known) for version in chosen.values()),
    }


def _expected(size: int, read_quorum: int, writes: list[Stored], answers: list[list[Any]]) -> dict[str, Any]:
    return {"stored at first": _newest(writes), "different new versions": 2, "higher than all answers": True}


def _story(size: int, read_quorum: int, writes: list[Stored], answers: list[list[Any]]) -> str:
    return (
        f"n1 is one of {size} replicas, and R is {read_quorum}. It receives the writes {writes}, each given as key, "
        f"version and value. Then two clients ask it to write x. For both, it hears its own answer and {answers}."
    )


SPECIFICATION = Specification(_draw, _expected, draws=60, story=_story, through=_after_writes)
