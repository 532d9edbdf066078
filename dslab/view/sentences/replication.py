"""The words for replicated logs: what is appended, thrown away and committed, and how safe it is."""

from __future__ import annotations

from typing import Any, NamedTuple

from dslab.sim import Event

from ..entries import Commits, common_prefix, entry_term, entry_text
from ..scene import LEADING, NodeScene, Scene, changed_state, index_of
from ..words import Kind, Said, attest, counted, number_word, say, span
from .teller import Facts, Teller, turning, voters_word
from .voting import in_term


class LogTeller(Teller):
    """A teller that knows what has been committed. `is_course` says that all its servers run the course's code."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.is_course = facts.wording.users_nodes.isdisjoint(nodes)
        self.commits = Commits()
        self.knows_indexes = True

    def tell_event(self, event: Event) -> Said | None:
        if event.node in self.nodes and not {"log", "commit_index"}.isdisjoint(self.facts.changed):
            node = self.scene.nodes[event.node]
            if self._compacts_without_index(event, node):
                self.knows_indexes = False
            else:
                self.commits.follow(event, node)
        if not self.knows_indexes:
            self._disregard_logs()
        return None

    def _compacts_without_index(self, event: Event, node: NodeScene) -> bool:
        """Whether a server drops committed entries from the start of its log, but shows no `snapshot_index`."""
        before = self.facts.before.get(node.id, {}).get("log")
        if "snapshot_index" in node.fields or "log" not in node.fields or not isinstance(before, list):
            return False
        dropped = len(before) - len(node.log)
        if event.kind == "restart" or not 0 < dropped <= node.committed or before[dropped:] != node.log:
            return False
        # A faulty follower may delete its whole log because a leader's message has no entries.
        got = self.facts.got(event)
        return got is None or "entries" not in got.fields

    def _disregard_logs(self) -> None:
        """Hides the logs from all tellers, because an entry's place in a log no longer tells its index."""
        for name in self.nodes:
            node = self.scene.nodes[name]
            node.declared -= {"log"}
            node.fields.pop("log", None)
            self.facts.before.get(name, {}).pop("log", None)

    def shows_commits(self) -> bool:
        """Whether every server shows its commit index. Otherwise nothing can be called uncommitted."""
        servers = (self.scene.nodes[name] for name in self.nodes)
        return all("commit_index" in server.fields for server in servers if "log" in server.fields)

    def sender_with(self, event: Event, index: int, entry: Any) -> str | None:
        """Returns the sender of the event's message if it holds this entry."""
        sender = self.facts.sender(event)
        return sender if sender and entry is not None and self.scene.nodes[sender].entry_at(index) == entry else None


class Replication(LogTeller):
    """Tells changes of logs and commit indexes."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.first_index: dict[str, int] = {}       # where each client's request was first committed

    def tell_event(self, event: Event) -> Said | None:
        """Tells a snapshot that arrives too late to be of use."""
        super().tell_event(event)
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
            what = f"entries {span(first, index)}" if several else f"`{entry_text(entry)}` at index {index}"
            return attest((f"{node.id} appends {what}", f"{node.id} appends entry {index}"),
                          self._needs(node.id, f"Entry {index}" if several else "It"))
        term = in_term(entry_term(entry), "of")
        what = f"entries {span(first, index)}" if several else f"entry {index}{term}"
        reason = self._how_safe(node, index, entry, f"entry {index}" if several else "it")
        return attest(f"{node.id} appends {what}", reason)

    def _compacts(self, event: Event, node: NodeScene) -> Said:
        """A snapshot takes the place of the beginning of the log: one of its own, or another server's."""
        left = counted(len(node.log), "entry", "entries")
        has_log = "log" in node.fields
        sender = self.facts.sender(event)
        if sender:
            return say(f"{node.id} installs {sender}'s snapshot up to entry {node.base}",
                       f"Its log has {left} after the snapshot." if has_log else "")
        headline = (f"{node.id} compacts entries 1 to {node.base} into a snapshot", f"{node.id} takes a snapshot")
        said = say(headline, "They are committed and applied." + (f" The log keeps {left}." if has_log else ""))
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
        if 0 < entry_term(entry) < node.term and index > self.commits.highest and self.shows_commits():
            # section 5.4.2 of the Raft paper: counting copies commits entries of the current term only
            return f"A majority holds {called}, but as an old-term entry it is not yet safe."
        return copies.enough()

    def _truncates(self, event: Event, node: NodeScene, old: dict[str, Any], same: int) -> Said:
        before = old["log"]
        several, base = len(before) > same + 1, node.base
        gone = f"entries {span(base + same + 1, base + len(before))}" if several else f"entry {base + same + 1}"
        of_term = "" if several else in_term(entry_term(before[same]), "of")
        lost = list(enumerate(before[same:], base + same + 1))
        committed = [(index, entry) for index, entry in lost if self.commits.includes(index, entry)]
        they = "They were" if several else "It was"
        sender = self.sender_with(event, base + same + 1, node.entry_at(base + same + 1))
        if committed and committed[0] in self.commits.rivals:
            reason = f"Entry {committed[0][0]} had wrongly been treated as committed."
        elif committed:
            reason = f"{f'Entry {committed[0][0]}' if several else 'It'} had been committed, so this violates safety."
        elif not self.shows_commits():
            reason = f"{sender} has a different entry at that index." if sender else ""
        elif sender:
            reason = f"{they} never committed, and {sender} has a different entry at that index."
        else:
            reason = f"{they} never committed."
        return attest(f"{node.id} discards {gone}{of_term}", reason, Kind.DISCARD)

    def _commits(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        index, before = node.committed, index_of(old.get("commit_index"))
        if index <= before:
            return None
        several = index > before + 1
        what = f"entries {span(before + 1, index)}" if several else f"entry {index}"
        entry = node.entry_at(index)
        own = range(max(before, node.base) + 1, min(index, node.last_index) + 1)
        for place in own:
            if request := _request(node.entry_at(place)):
                self.first_index.setdefault(request, place)
        if entry is None and "log" in node.fields and index > node.last_index:
            return attest(f"{node.id} sets its commit index to {index}", f"Its log ends at index {node.last_index}.")
        if node.role in LEADING:
            headline = (f"{node.id} commits {what}{in_term(node.term)}", f"{node.id} commits {what}")
            called = f"entry {index}" if several else "it"
            return attest(headline, "" if entry is None else self._why_safe(event, node, index, entry, called))
        treats = f"{node.id} treats {what} as committed"
        if differing := [place for place in own if self.commits.first[place] != node.entry_at(place)]:
            return attest(treats, f"A different entry had already been committed at index {differing[0]}.")
        if entry is not None and index > self.commits.highest_before:
            return attest(treats, f"No server had committed entry {index} before.")
        applied = entry is not None and node.fields.get("last_applied") == index
        now = self._applies(node, index, entry, several) if applied else ""
        learns = f"{node.id} learns that {what} {'are' if several else 'is'} committed"
        return attest(learns, self._source_of_commit(event, index) + now)

    def _source_of_commit(self, event: Event, index: int) -> str:
        got = self.facts.got(event)
        if got is None:
            return "Its timer expired."
        if index_of(got.fields.get("commit_index")) >= index:
            return f"{got.source} has sent its commit index."
        if self.scene.nodes[got.source].committed >= index:
            return f"It has just heard from {got.source}, which has committed entry {index}."
        return f"It has just received a message from {got.source}."

    def _applies(self, node: NodeScene, index: int, entry: Any, several: bool) -> str:
        """Says what a follower has done with an entry, as far as its store shows it."""
        command = str(entry.get("command")) if isinstance(entry, dict) else ""
        key, is_write, value = command.partition("=")
        store = node.fields.get("store")
        lacks_value = bool(is_write) and key.isidentifier() and isinstance(store, dict) and str(store.get(key)) != value
        request = _request(entry)
        if request and self.first_index.get(request, index) < index:
            return f" {node.id} skips `{entry_text(entry)}` as a retry." if lacks_value and self.is_course else ""
        if lacks_value or not (self.is_course or isinstance(store, dict)):
            return ""
        return f" {node.id} now applies {'them, up to ' if several else ''}`{entry_text(entry)}`."

    def _why_safe(self, event: Event, node: NodeScene, index: int, entry: Any, called: str) -> str:
        copies = count_copies(self.scene, node, index, entry)._replace(called=called)
        if self._changing() and self.is_course:
            return f"A majority of the old servers and a majority of the new ones hold {called}."
        if not copies.is_majority:
            return f"Only {str(copies).lower()}, so a later leader may lack it."
        was_committed = index <= self.commits.highest_before and self.commits.first[index] == entry
        if 0 < entry_term(entry) < node.term and copies.held < copies.total and not was_committed:
            is_old = f"{called.capitalize()} is from old term {{term:{entry_term(entry)}}}"
            risk = "a later leader may still erase it" if self.is_course else "a majority does not make it safe"
            return f"{is_old}, so {risk}."
        leaders = self.facts.new_leaders.items()
        later = [leader for when, leader in leaders if when > event.id or leader.term > node.term]
        is_lost = any(index > leader.base and leader.entry_at(index) != entry for leader in later)
        if is_lost or self._changing() or not 0 < entry_term(entry) == node.term:
            return copies.enough()
        return f"{copies}, so every later leader must keep it."


def _request(entry: Any) -> str | None:
    """Identifies the client's request in an entry. A change of members takes two entries, with different commands."""
    if not isinstance(entry, dict) or not entry.get("client") or not index_of(entry.get("number")):
        return None
    return repr((entry["client"], entry["number"], entry.get("command")))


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
