"""The words for replicated logs: what is appended, thrown away and committed, and how safe it is."""

from __future__ import annotations

from typing import Any, NamedTuple

from dslab.sim import Event

from ..scene import LEADING, NodeScene, Scene, changed_state, index_of, term_of
from ..words import Kind, Said, counted, number_word, payload, say, span
from .teller import Facts, Teller, turning, voters_word


class Replication(Teller):
    """Tells changes of logs and commit indexes."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.committed: list[Any] = []      # the entries that were ever committed, as they stood then
        self.rivals: list[tuple[int, Any]] = []     # other entries that a server has committed at the same indexes
        self.first_index: dict[str, int] = {}       # where each client's request was first committed

    def tell_event(self, event: Event) -> Said | None:
        """Tells a snapshot that arrives too late to be of use."""
        if event.kind != "deliver" or event.node not in self.nodes:
            return None
        got = self.reading.messages[event.message or 0]
        node = self.scene.nodes[event.node]
        if got.type != "InstallSnapshot" or changed_state(event):
            return None
        index = index_of(got.fields.get("last_index"))
        applied = index_of(node.fields.get("last_applied"))
        if not 0 < index <= applied:
            return None
        return say(f"{node.id} ignores {got.source}'s snapshot up to entry {index}",
                   f"It has already applied the entries up to {applied}.")

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        if "snapshot_index" in changed and node.base > index_of(old.get("snapshot_index")):
            return self._compacts(event, node)
        if "commit_index" in changed and (node.role in LEADING or "log" not in changed):
            return self._commits(event, node, old)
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
                       self._needs(node.id, f"Entry {index}" if several else "It"))
        term = f" of term {{term:{term_of(entry)}}}" if term_of(entry) else ""
        what = f"entries {span(first, index)}" if several else f"entry {index}{term}"
        reason = self._how_safe(node, index, entry, f"entry {index}" if several else "it")
        return say(f"{node.id} appends {what}", reason)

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

    def _needs(self, leader: str, entry: str) -> str:
        total = len(self.scene.voters_of(leader))
        if not self.scene.reaches_majority(leader):
            return f"{entry} is safe only once a majority holds it, and {leader} cannot reach one."
        if self._changing():
            return f"{entry} is safe only once majorities of the old and the new servers hold it."
        voters = voters_word(total, self.scene)
        if total == 1:
            return f"It is the only {voters.removesuffix('s')}, so it does not wait for other copies."
        return f"{entry} is safe only once a majority of the {number_word(total)} {voters} hold it."

    def _changing(self) -> bool:
        """Whether two majorities count: of the old and of the new servers."""
        now = self.scene.configuration
        return now is not None and bool(now["outgoing"])

    def _how_safe(self, node: NodeScene, index: int, entry: Any, called: str) -> str:
        copies = count_copies(self.scene, node, index, entry)._replace(called=called)
        if self._changing():
            return f"Committing {called} takes majorities of both the old and the new servers."
        if not copies.is_majority:
            return f"{copies}. That is not a majority."
        if 0 < term_of(entry) < node.term and index > len(self.committed):
            # section 5.4.2 of the Raft paper: counting copies commits entries of the current term only
            return f"A majority holds {called}, but as an old-term entry it is not yet safe."
        return copies.enough()

    def _truncates(self, event: Event, node: NodeScene, old: dict[str, Any], same: int) -> Said:
        before = old["log"]
        several, base = len(before) > same + 1, node.base
        gone = f"entries {span(base + same + 1, base + len(before))}" if several else f"entry {base + same + 1}"
        term = term_of(before[same])
        of_term = f" of term {{term:{term}}}" if term and not several else ""
        headline = f"{node.id} discards {gone}{of_term}"
        first = self.committed[base + same] if 0 <= base + same < len(self.committed) else None
        believed = base + same < index_of(old.get("commit_index"))
        they, sender = "They were" if several else "It was", self.facts.sender(event)
        reason = f"{they} never committed."
        if (believed and first not in (None, before[same])) or (base + same + 1, before[same]) in self.rivals:
            reason = f"Entry {base + same + 1} had wrongly been treated as committed."
        elif believed or before[same] == first:
            reason = f"{f'Entry {base + same + 1}' if several else 'It'} had been committed, so this violates safety."
        elif sender and len(node.log) > same:
            reason = f"{they} never committed, and {sender} has a different entry at that index."
        return say(headline, reason, Kind.DISCARD)

    def _commits(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        index, before = node.committed, index_of(old.get("commit_index"))
        if index <= before:
            return None
        several = index > before + 1
        what = f"entries {span(before + 1, index)}" if several else f"entry {index}"
        entry = node.entry_at(index)
        for new in range(len(self.committed) + 1, min(index, node.last_index) + 1):
            self.committed.append(node.entry_at(new))
            if request := _request(self.committed[-1]):
                self.first_index.setdefault(request, new)
        own = range(max(before, node.base) + 1, min(index, node.last_index) + 1)
        differing = [place for place in own if self.committed[place - 1] not in (None, node.entry_at(place))]
        self.rivals += [(place, node.entry_at(place)) for place in differing]
        if node.role in LEADING:
            headline = (f"{node.id} commits {what} in term {{term:{node.term}}}", f"{node.id} commits {what}")
            return say(headline, self._why_safe(event, node, index, entry, f"entry {index}" if several else "it"))
        if differing:
            return say(f"{node.id} treats {what} as committed",
                       f"A different entry had already been committed at index {differing[0]}.")
        source = node.fields.get("leader") or "Another server"
        applied = entry is not None and node.fields.get("last_applied") == index
        now = self._applies(node, index, entry, several) if applied else ""
        learns = f"{node.id} learns that {what} {'are' if several else 'is'} committed"
        return say(learns, f"{source} has sent its commit index.{now}")

    def _applies(self, node: NodeScene, index: int, entry: Any, several: bool) -> str:
        """Says what a follower has done with an entry, as far as its store shows it."""
        command = str(entry.get("command")) if isinstance(entry, dict) else ""
        key, is_write, value = command.partition("=")
        store = node.fields.get("store")
        lacks_value = bool(is_write) and key.isidentifier() and isinstance(store, dict) and str(store.get(key)) != value
        request = _request(entry)
        if request and self.first_index.get(request, index) < index:
            return f" {node.id} skips `{payload(entry)}` as a retry." if lacks_value else ""
        if lacks_value:
            return ""
        return f" {node.id} now applies {'them, up to ' if several else ''}`{payload(entry)}`."

    def _why_safe(self, event: Event, node: NodeScene, index: int, entry: Any, called: str) -> str:
        copies = count_copies(self.scene, node, index, entry)._replace(called=called)
        if self._changing():
            return f"A majority of the old servers and a majority of the new ones hold {called}."
        if not copies.is_majority:
            return f"Only {str(copies).lower()}, so a later leader may lack it."
        if 0 < term_of(entry) < node.term:
            subject = called.capitalize()
            return f"{subject} is from old term {{term:{term_of(entry)}}}, so a later leader may still erase it."
        leaders = self.facts.new_leaders.items()
        later = [leader for when, leader in leaders if when > event.id or leader.term > node.term]
        if any(index > leader.base and leader.entry_at(index) != entry for leader in later):
            return copies.enough()
        return f"{copies}, so every later leader must keep it."


def _request(entry: Any) -> str | None:
    """Identifies the client's request in an entry. A change of members takes two entries, with different commands."""
    if not isinstance(entry, dict) or not entry.get("client") or not index_of(entry.get("number")):
        return None
    return repr((entry["client"], entry["number"], entry.get("command")))


def common_prefix(event: Event, before: list[Any], log: list[Any]) -> int:
    """Counts the first entries that have stayed the same in an event that changed a log."""
    same: int = min(change[1] if len(change) > 2 else 0 for change in event.patch if change[0] == "log")
    while same < min(len(before), len(log)) and before[same] == log[same]:
        same += 1
    return same


class Copies(NamedTuple):
    """How many voters hold an entry. Its text says so in a sentence without a full stop."""

    held: int
    total: int
    voters: str  # the noun for them, in the plural
    called: str = "it"  # how the sentence names the entry

    @property
    def is_majority(self) -> bool:
        return 2 * self.held > self.total

    def __str__(self) -> str:
        total = f"{number_word(self.total)} {self.voters}"
        if self.held == self.total:
            few = {1: f"The only {self.voters.removesuffix('s')} holds", 2: f"Both {self.voters} hold"}
            return f"{few.get(self.total, f'All {total} hold')} {self.called}"
        some = number_word(self.held).capitalize() if self.held else "None"
        return f"{some} of {total} {'holds' if self.held == 1 else 'hold'} {self.called}"

    def enough(self) -> str:
        """Says that a majority holds the entry, and draws no conclusion from that."""
        return f"{self}." if self.held == self.total else f"{self}. That is a majority."


def count_copies(scene: Scene, node: NodeScene, index: int, entry: Any) -> Copies:
    """Counts among the voters of this server's leader, since two leaders may go by different configurations."""
    leader = str(node.fields.get("leader"))
    voters = scene.voters_of(leader if leader in scene.nodes else node.id)
    held = sum(index <= scene.nodes[name].base or scene.nodes[name].entry_at(index) == entry for name in voters)
    return Copies(held, len(voters), voters_word(len(voters), scene))
