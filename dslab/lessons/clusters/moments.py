"""What the recordings of ZooKeeper and of Kafka have in common: patches, faults and cuts."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from dslab.sim import Event

Groups = tuple[tuple[str, ...], ...]  # the sides of a partition


def patch_of(name: str, old: Any, new: Any) -> list[Any]:
    """The change of a field, as a trace has it. Of a list, only its new end is written."""
    if not (isinstance(old, list) and isinstance(new, list)):
        return [name, new]
    same = next((at for at, (one, other) in enumerate(zip(old, new)) if one != other), min(len(old), len(new)))
    return [name, same, len(old) - same, new[same:]]


def groups_after(event: Event, before: Groups, known: Collection[str]) -> Groups:
    """The partition after an event. Raises ValueError for a fault of a node that is not `known`."""
    if event.kind in ("crash", "restart", "pause", "resume", "join") and event.node not in known:
        raise ValueError(event.node)
    if event.kind == "partition":
        return tuple(tuple(node for node in group if node in known) for group in event.detail["groups"][: len(known)])
    return () if event.kind == "heal" else before


def reaches(groups: Groups, source: str, target: str) -> bool:
    """Whether no cut lies between two nodes. A client in no group reaches everybody."""
    return sum(source in group or target in group for group in groups) < 2


def majority_of(statuses: Mapping[str, str], groups: Groups) -> list[str]:
    """The running servers that reach a majority; none if there is no majority."""
    running = [server for server, status in statuses.items() if status == "up"]
    return [server for server in running if 2 * sum(reaches(groups, server, peer) for peer in running) > len(statuses)]
