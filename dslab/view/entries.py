"""Reads the entries of replicated logs, and remembers which of them a server has ever committed."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event

from .scene import NodeScene, term_of
from .words import payload


def _as_record(entry: Any) -> Any:
    is_pair = isinstance(entry, list) and len(entry) == 2 and type(entry[0]) is int
    return {"term": entry[0], "command": entry[1]} if is_pair else entry


def entry_term(entry: Any) -> int:
    """Return the term of a record or of a pair (term, command), or 0 if the entry has none."""
    return term_of(_as_record(entry))


def entry_text(entry: Any) -> str:
    """Return the command of an entry, in a few characters."""
    return payload(_as_record(entry))


def recency(node: NodeScene) -> tuple[int, int] | None:
    """Return the term and the index of a log's last entry, by which Raft compares logs, or None if they are unknown."""
    if "log" not in node.fields:
        return None
    if node.last_index == 0:
        return 0, 0
    term = entry_term(node.entry_at(node.last_index))
    return (term, node.last_index) if term else None


def has_newer_log(node: NodeScene, other: NodeScene) -> bool | None:
    """Return whether a server's log is more up to date than another's, or None if they cannot be compared."""
    own, theirs = recency(node), recency(other)
    return None if own is None or theirs is None else own > theirs


def first_change(event: Event) -> int | None:
    """Return how many entries at the start of a log an event has not touched, or None if it has touched none."""
    starts = [change[1] if len(change) > 2 else 0 for change in event.patch if change[0] == "log"]
    return min(starts) if starts else None


def common_prefix(event: Event, before: list[Any], log: list[Any]) -> int:
    """Count the first entries that have stayed the same in an event that changed a log."""
    same = first_change(event) or 0
    while same < min(len(before), len(log)) and before[same] == log[same]:
        same += 1
    return same


class Commits:
    """The entries that any server's commit index has covered so far.

    Attributes:
        first: by index, the entry that was committed first.
        rivals: the other entries that a server has committed at such an index.
        highest: the highest index that is committed, and `highest_before` the same before the latest change.
    """

    def __init__(self) -> None:
        self.first: dict[int, Any] = {}
        self.rivals: list[tuple[int, Any]] = []
        self.highest = self.highest_before = 0
        self._covered: dict[str, int] = {}  # by server, the index up to which its entries have been noted

    def follow(self, event: Event, node: NodeScene) -> None:
        """Take an event of a server. A faulty one may also change an entry that its commit index already covers."""
        covered = self._covered.get(node.id, 0)
        untouched = first_change(event)
        if untouched is not None:
            covered = min(covered, node.base + untouched)
        last = self._covered[node.id] = min(node.committed, node.last_index)
        self.highest_before = self.highest
        self.highest = max(self.highest, last)
        for index in range(max(covered, node.base) + 1, last + 1):
            entry = node.entry_at(index)
            if self.first.setdefault(index, entry) != entry:
                self.rivals.append((index, entry))

    def includes(self, index: int, entry: Any) -> bool:
        """Return whether any server has committed this entry at this index."""
        return self.first.get(index) == entry or (index, entry) in self.rivals
