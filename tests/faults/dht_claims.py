"""Checks what sentences say about distributed hash tables: owners, fingers, hops, and whether the ring is whole."""

from __future__ import annotations

import re
from collections.abc import Iterator

from .truth import Truth

OWNERS = (r"Lookup done: (?P<name>\w+) owns key (?P<key>\d+)", r"^(?P<name>\w+) owns key (?P<key>\d+) itself",
          r"sets .* to (?!itself)(?P<name>\w+) / That is the first .* at or after position (?P<key>\d+)",
          r"^(?P<name>\w+) sets .* to itself / That is the first .* at or after position (?P<key>\d+)",
          r"In fact, (?P<name>\w+) is the (first|nearest) running server (at or after|to) position (?P<key>\d+)",
          r"But position (?P<key>\d+) belongs to (?P<name>\w+)")
WEAK = {"The rules of 2001": "they lose the ring", "n3 crashes": "it runs the rules of 2001"}


def _outsiders(truth: Truth) -> set[str]:
    """The Chord servers that have begun to join, and have had no successor since."""
    outside = truth.memory.setdefault("outside the ring", set())
    for event in truth.trace.events[truth.memory.get("read for the ring", 0): truth.event.id + 1]:
        tables = [change[-1] for change in event.patch if change[0] == "successors"]
        if any(tables):
            outside.discard(event.node)
        elif event.kind in ("start", "join", "restart") and any(
                record.sent_event == event.id and record.type == "FindSuccessor" for record in truth.trace.messages):
            outside.add(event.node)
    truth.memory["read for the ring"] = truth.event.id + 1
    return outside


def _members(truth: Truth) -> dict[int, str]:
    outside = _outsiders(truth)
    return {truth.get(name, "position"): name for name in truth.running() if name not in outside}


def _owner(truth: Truth, key: int) -> str | None:
    """Walks away from the key, one distance after the other, until a server stands there."""
    members = _members(truth)
    for name in members.values():
        size, xor = 2 ** truth.get(name, "bits"), truth.get(name, "metric") == "xor"
        places = (key ^ step if xor else (key + step) % size for step in range(size))
        return next(members[place] for place in places if place in members)
    return None


def _count_rings(truth: Truth) -> int:
    """The number of cycles of successors; 0 if a member is on none."""
    following = {name: [*truth.get(name, "successors"), name][0] for name in _members(truth).values()}
    if set(following.values()) != set(following):
        return 0
    rings = 0
    while following:
        name, rings = next(iter(following)), rings + 1
        while name in following:
            name = following.pop(name)
    return rings


def false_claims(truth: Truth, text: str) -> Iterator[str]:
    if "hash_ring" not in truth.trace.shown_as[truth.servers[0]]:
        return
    for pattern in OWNERS:
        if (claim := re.search(pattern, text)) and (owner := _owner(truth, int(claim["key"]))) != claim["name"]:
            yield f"{owner} owns {claim['key']}"
    if claim := re.search(r"^(\w+) believes that (\w+) owns key (\d+)", text):
        named = claim[1] if claim[2] == "it" else claim[2]
        if named == _owner(truth, int(claim[3])) and named in truth.reach(claim[1]):
            yield "the belief is right"
    if (claim := re.search(r"With (\d+) (running )?server", text)) and int(claim[1]) != len(_members(truth)):
        yield f"{len(_members(truth))} servers are in the ring"
    claim = re.search(r"^(\w+) is the new owner of ([^\s,]+)", text)
    if claim and (owner := _owner(truth, truth.get(claim[1], "stored")[claim[2]][0])) != claim[1]:
        yield f"{owner} owns {claim[2]}"
    if "The ring is whole" in text:
        for name in truth.running():
            following = _owner(truth, truth.get(name, "position") + 1)
            if [*truth.get(name, "successors"), name][0] != following or following not in truth.reach(name):
                yield f"{name} is not linked to {following}"
    if (claim := re.search(r"form (\d+) separate rings", text)) and int(claim[1]) != _count_rings(truth):
        yield f"there are {_count_rings(truth)}"
    if claim := re.search(r"(\S+) (?:moves from \w+ to \w+ )?/ The key is now on ([\w, ]+)\.", text):
        holders = {name for name in truth.running() if claim[1].partition("=")[0] in truth.get(name, "stored")}
        if holders != set(re.findall(r"n\d+", claim[2])) and "more" not in claim[2]:
            yield f"it is on {sorted(holders)}"
