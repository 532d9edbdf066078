"""Faults that come and go. Each has an end, so that a right program can recover before the last reads."""

from __future__ import annotations

import re
from collections.abc import Sequence
from random import Random
from typing import Any, NamedTuple

KINDS = ("partition", "kill", "pause")
EXAMPLES = ("partition:n0/n1,n2:1000-4000, one-way:n0/n1:0-900, ring:n0,n1,n2,n3:0-900, kill:n1:500-900 or "
            "pause:n0,n2:0-2000")
SMALLEST_RING = 4
_VERBS = {"kill": ("crash", "restart"), "pause": ("pause", "resume")}
_NAMES = r"n\d{1,4}(?:,n\d{1,4})*"
_WRITTEN = re.compile(rf"(partition|one-way|ring|kill|pause):({_NAMES})(?:/({_NAMES}))?:(\d{{1,10}})-(\d{{1,10}})",
                      re.ASCII)


class Fault(NamedTuple):
    """One fault, from `start` to `end` in ms.

    A partition cuts `nodes` off from `others`. A server that is on neither side reaches both, as do clients and
    services. With the shape "one-way", only what `nodes` send to `others` is lost. In a "ring", each of `nodes` reaches
    just enough of its nearest neighbours to have a majority.
    """

    kind: str
    nodes: tuple[str, ...]
    others: tuple[str, ...]
    start: int
    end: int
    shape: str = ""

    def __str__(self) -> str:
        sides = "/".join(",".join(side) for side in (self.nodes, self.others) if side)
        return f"{self.shape or self.kind}:{sides}:{self.start}-{self.end}"

    def actions(self, servers: int) -> list[dict[str, Any]]:
        """Its part of a schedule."""
        if self.kind != "partition":
            return [{"at": at, "do": verb, "node": node}
                    for at, verb in zip((self.start, self.end), _VERBS[self.kind], strict=True) for node in self.nodes]
        heal = {"at": self.end, "do": "heal"}
        if not self.shape and len(self.nodes) + len(self.others) == servers:
            return [{"at": self.start, "do": "partition", "groups": [list(self.nodes), list(self.others)]}, heal]
        return [*({"at": self.start, "do": "cut", "source": source, "target": target}
                  for source, target in self._cut_links()), heal]

    def _cut_links(self) -> list[tuple[str, str]]:
        if self.shape == "ring":
            size = len(self.nodes)
            reach = (size // 2 + 1) // 2
            return [(source, self.nodes[(place + step) % size]) for place, source in enumerate(self.nodes)
                    for step in range(reach + 1, size - reach)]
        links = [(source, target) for source in self.nodes for target in self.others]
        return links if self.shape == "one-way" else [way for link in links for way in (link, link[::-1])]


def read_fault(text: str) -> Fault:
    """The fault that `str` writes like this.

    Raises:
        ValueError: it is none.
    """
    found = _WRITTEN.fullmatch(text)
    if not found or (found[1] in ("partition", "one-way")) != bool(found[3]) or int(found[4]) >= int(found[5]):
        raise ValueError(f"{text[:80]!r} is not a valid fault; expected something like {EXAMPLES}")
    nodes, shape = tuple(found[2].split(",")), "" if found[1] in KINDS else found[1]
    if shape == "ring" and len(nodes) < SMALLEST_RING:
        raise ValueError(f"{text!r} does not cut any links; name at least {SMALLEST_RING} servers for a ring")
    return Fault("partition" if shape else found[1], nodes, tuple(found[3].split(",")) if found[3] else (),
                 int(found[4]), int(found[5]), shape)


def random_faults(kinds: Sequence[str], servers: int, ms: int, interval_ms: float, seed: int) -> list[Fault]:
    """One fault at a time, with calm between them. Calm and fault each last about the interval.

    In a short run the interval shrinks, so that every kind occurs and has an end before `ms`.
    """
    kinds = [kind for kind in KINDS if kind in kinds and (kind != "partition" or servers > 1)]
    if not kinds:
        return []
    dice, names = Random(seed), [f"n{number}" for number in range(servers)]
    mean = min(interval_ms, ms / (3 * len(kinds)))
    faults: list[Fault] = []
    turn: list[str] = []
    end, ring_dice = 0, Random(f"{seed}/rings")
    while (start := end + round(dice.uniform(0.5, 1.5) * mean)) < ms:
        end = min(ms, start + max(1, round(dice.uniform(0.5, 1.5) * mean)))
        turn = turn or dice.sample(kinds, len(kinds))
        kind = turn.pop()
        first = not any(fault.kind == kind for fault in faults)
        fault = Fault(kind, *_victims(kind, names, dice, first), start, end)
        if kind == "partition" and not first and servers >= SMALLEST_RING and ring_dice.random() < 1 / 3:
            fault = Fault(kind, tuple(ring_dice.sample(names, servers)), (), start, end, "ring")
        faults.append(fault)
    return faults


def _victims(kind: str, names: list[str], dice: Random, first: bool) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """One server, or up to half of them. A kill may be a power failure of all, and a later partition a bridge."""
    shuffled = dice.sample(names, len(names))
    size = dice.choice([1, max(1, len(names) // 2), *[len(names)] * (kind == "kill")])
    bridged = not first and len(names) > 2 and dice.random() < 1 / 3
    others = shuffled[size + bridged:] if kind == "partition" else []
    return tuple(sorted(shuffled[:size], key=names.index)), tuple(sorted(others, key=names.index))


def within(faults: Sequence[Fault], ms: int, earlier: int = 0) -> tuple[Fault, ...]:
    """The faults of a run that ends at `ms`, each of them `earlier` by so many ms."""
    return tuple(fault._replace(start=fault.start - earlier, end=min(fault.end - earlier, ms))
                 for fault in faults if fault.start - earlier < ms)


def restarts(faults: Sequence[Fault]) -> dict[str, list[int]]:
    """Returns when each killed server starts again."""
    times: dict[str, list[int]] = {}
    for fault in faults:
        for server in fault.nodes if fault.kind == "kill" else ():
            times.setdefault(server, []).append(fault.end)
    return times


def schedule(faults: Sequence[Fault], servers: int) -> list[dict[str, Any]]:
    """The actions of all faults, in order of time."""
    return sorted((action for fault in faults for action in fault.actions(servers)), key=lambda action: action["at"])
