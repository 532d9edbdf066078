"""The words for replicated logs: what is appended, thrown away and committed, and how safe it is."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event

from ..scene import LEADING, NodeScene, index_of, term_of
from ..words import Said, counted, number_word, payload, say, span
from .teller import Facts, Teller, is_majority, turning


class Replication(Teller):
    """Tells changes of logs and commit indexes."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.committed: list[Any] = []      # the entries that were ever committed, as they stood then

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        if "snapshot_index" in changed and node.base > index_of(old.get("snapshot_index")):
            return self._compacts(event, node)
        if "commit_index" in changed and (node.role in LEADING or "log" not in changed):
            return self._commits(node, old)
        if "log" in changed:
            return self._log(event, node, old)
        return None

    def _log(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        before, log = old["log"] if isinstance(old.get("log"), list) else [], node.log
        if not before and not log:
            return None
        same = common_prefix(event, before, log)
        if same < len(before):
            return self._truncates(event, node, old, same)
        base = node.base
        index, entry, several = base + len(log), log[-1], len(log) > same + 1
        first = base + same + 1
        if node.role in LEADING:
            what = f"entries {span(first, index)}" if several else f"`{payload(entry)}` at index {index}"
            return say((f"{node.id} appends {what}", f"{node.id} appends entry {index}"),
                       _about_last(self._needs(node.id), index, several))
        term = f" of term {{term:{term_of(entry)}}}" if term_of(entry) else ""
        what = f"entries {span(first, index)}" if several else f"entry {index}{term}"
        return say(f"{node.id} appends {what}", _about_last(self._how_safe(index, entry, node.term), index, several))

    def _compacts(self, event: Event, node: NodeScene) -> Said:
        """A snapshot takes the place of the beginning of the log: one of its own, or another server's."""
        left = counted(len(node.log), "entry", "entries")
        self.committed += [None] * (node.base - len(self.committed))
        sender = self.facts.sender(event)
        if sender:
            return say(f"{node.id} installs {sender}'s snapshot up to entry {node.base}",
                       f"Its log has {left} after the snapshot.")
        headline = (f"{node.id} compacts entries 1 to {node.base} into a snapshot", f"{node.id} takes a snapshot")
        said = say(headline, f"They are committed and applied. The log keeps {left}.")
        return turning(said, "takes snapshot", why=True)

    def _needs(self, leader: str) -> str:
        total = len(self.scene.voters_of(leader))
        if not self.scene.reaches_majority(leader):
            return f"It is safe only once a majority holds it, and {leader} cannot reach one."
        if self._changing():
            return "It is safe only once majorities of the old and the new servers hold it."
        if total == 1:
            return "It is the only server, so it does not wait for other copies."
        return f"It is safe only once a majority of the {number_word(total)} servers hold it."

    def _changing(self) -> bool:
        """Whether two majorities count: of the old and of the new servers."""
        now = self.scene.configuration
        return now is not None and bool(now["outgoing"])

    def _how_safe(self, index: int, entry: Any, term: int) -> str:
        held, total = len(self.scene.holders(index, entry)), len(self.scene.voters)
        if self._changing():
            return "Committing it takes majorities of both the old and the new servers."
        if not is_majority(held, self.scene):
            return f"{held_by(held, total)}. That is not a majority."
        if 0 < term_of(entry) < term and index > len(self.committed):
            # section 5.4.2 of the Raft paper: counting copies commits entries of the current term only
            return "A majority holds it, but as an old-term entry it is not yet safe."
        return f"{held_by(held, total)}{'' if held == total else '. That is a majority'}."

    def _truncates(self, event: Event, node: NodeScene, old: dict[str, Any], same: int) -> Said:
        before = old["log"]
        several, base = len(before) > same + 1, node.base
        gone = f"entries {span(base + same + 1, base + len(before))}" if several else f"entry {base + same + 1}"
        term = term_of(before[same])
        of_term = f" of term {{term:{term}}}" if term and not several else ""
        headline = f"{node.id} discards {gone}{of_term}"
        first = self.committed[base + same] if 0 <= base + same < len(self.committed) else None
        if before[same] == first or base + same < index_of(old.get("commit_index")):
            return say(headline, f"{f'Entry {base + same + 1}' if several else 'It'} had been committed, so this "
                                 "violates safety.")
        they, sender = "They were" if several else "It was", self.facts.sender(event)
        if sender and len(node.log) > same:
            return say(headline, f"{they} never committed, and {sender} has a different entry at that index.")
        return say(headline, f"{they} never committed.")

    def _commits(self, node: NodeScene, old: dict[str, Any]) -> Said | None:
        index, before = node.committed, index_of(old.get("commit_index"))
        if index <= before:
            return None
        several = index > before + 1
        what = f"entries {span(before + 1, index)}" if several else f"entry {index}"
        entry = node.entry_at(index)
        self.committed += [node.entry_at(i) for i in range(len(self.committed) + 1, min(index, node.last_index) + 1)]
        if node.role in LEADING:
            headline = (f"{node.id} commits {what} in term {{term:{node.term}}}", f"{node.id} commits {what}")
            return say(headline, _about_last(self._why_safe(index, entry, node.term), index, several))
        source = node.fields.get("leader") or "Another server"
        applied = entry is not None and node.fields.get("last_applied") == index
        now = f" {node.id} now applies `{payload(entry)}`." if applied else ""
        learns = f"{node.id} learns that {what} {'are' if several else 'is'} committed"
        return say(learns, f"{source} has sent its commit index.{now}")

    def _why_safe(self, index: int, entry: Any, term: int) -> str:
        held, total = len(self.scene.holders(index, entry)), len(self.scene.voters)
        if self._changing():
            return "A majority of the old servers and a majority of the new ones hold it."
        if not is_majority(held, self.scene):
            return f"Only {held_by(held, total).lower()}, so a later leader may lack it."
        if 0 < term_of(entry) < term:
            return f"It is from old term {{term:{term_of(entry)}}}, so a later leader may still erase it."
        return f"{held_by(held, total)}, so every later leader must keep it."


def common_prefix(event: Event, before: list[Any], log: list[Any]) -> int:
    """Counts the first entries that have stayed the same in an event that changed a log."""
    same: int = min(change[1] if len(change) > 2 else 0 for change in event.patch if change[0] == "log")
    while same < min(len(before), len(log)) and before[same] == log[same]:
        same += 1
    return same


def _about_last(reason: str, index: int, several: bool) -> str:
    """Names the entry that a reason calls "it", where the headline has several."""
    if not several or reason.startswith("It is the only server"):
        return reason
    return f"Entry {index}{reason[2:]}" if reason.startswith("It ") else reason.replace(" it", f" entry {index}", 1)


def held_by(held: int, total: int) -> str:
    """Says how many servers hold an entry."""
    if held == total:
        return {1: "The only server holds it", 2: "Both servers hold it"}.get(
            total, f"All {number_word(total)} servers hold it")
    some = number_word(held).capitalize() if held else "None"
    return f"{some} of {number_word(total)} servers {'holds' if held == 1 else 'hold'} it"
