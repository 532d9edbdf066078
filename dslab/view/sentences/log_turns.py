"""The turning points of replicated logs. They name commands, since a story's reader may not see the indexes."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, MessageRecord

from ..scene import LEADING, NodeScene, changed_state, index_of, term_of
from ..words import Said, payload, replica_holds, say
from .replication import common_prefix, held_by
from .teller import Facts, Teller, is_majority, turning

LATE_US = 25_000     # a message that is overtaken within less time is routine


class LogTurns(Teller):
    """Tells which commands are committed, stranded or lost, and which requests do not go through the log."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.committed: dict[int, Any] = {}               # by index, the entry that was committed first
        self.stores: dict[int, tuple[str, Any]] = {}      # by index, the first server to apply it, and its store
        self.mismatched: set[str] = set()                 # who has refused entries since its log last changed
        self.requests: set[tuple[str, int]] = set()       # those that a server has appended, by client and number

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.kind not in ("deliver", "timer", "restart") or event.node not in self.nodes:
            return None
        if not event.patch and self.facts.sender(event) not in self.scene.clients:
            return None
        node, old, changed = self.scene.nodes[event.node], self.facts.before.get(event.node, {}), changed_state(event)
        if event.kind == "restart":
            return self._restarts(event, node, old)
        if "snapshot_index" in changed or "shop" in node.shown_as:
            return None
        commits = self._commits(node, old) if "commit_index" in changed else None
        differs = self._differs(node) if "store" in changed and "last_applied" in changed else None
        if node.role in LEADING and old.get("role") not in LEADING:
            return self._wins(node, said) if said else None
        if "log" in changed:
            appends = self._appends(event, node)
            return self._loses(event, node, old) or commits or differs or appends
        if commits or differs or event.message is None or "role" in changed:
            return commits or differs
        return self._leaves_log(event, node, self.reading.messages[event.message])

    def _restarts(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        if node.term < term_of(old):
            reason = f"It has forgotten its term{' and its log' if old.get('log') and not node.log else ''}."
        elif old.get("voted_for") and not node.fields.get("voted_for"):
            reason = f"It has forgotten its vote for {old['voted_for']}."
        elif old.get("log") and not node.last_index:
            reason = "It has forgotten its log."
        elif node.base and node.log and node.log[0] == self.committed.get(1):
            reason = "Its log still has the entries that are in its snapshot too."
        else:
            return None
        return turning(say(f"{node.id} restarts", reason), "fault", event.id, major=True, why=True)

    def _wins(self, node: NodeScene, said: Said) -> Said | None:
        index = len(self.committed)
        if index <= node.base or index not in self.committed or node.entry_at(index) == self.committed[index]:
            return None
        said = say(said[0], f"But it lacks `{_command(self.committed[index])}`, which was committed at index {index}.")
        return turning(said, "wins", node.id, node.era, major=True, why=True)

    def _commits(self, node: NodeScene, old: dict[str, Any]) -> Said | None:
        is_first, entries = not self.committed, []
        for index in range(max(index_of(old.get("commit_index")), node.base) + 1, node.last_index + 1):
            if index > node.committed:
                break
            entries.append(node.entry_at(index))
            if self.committed.setdefault(index, entries[-1]) != entries[-1]:
                said = say(f"{node.id} commits `{_command(entries[-1])}` at index {index}",
                           f"But another entry, `{_command(self.committed[index])}`, was committed there before.")
                return turning(said, "commits another", major=True, why=True)
        if node.role not in LEADING or not entries:
            return None
        held = len(self.scene.holders(min(node.committed, node.last_index), entries[-1]))
        headline = (f"{node.id} commits {_commands(entries)}", f"{node.id} commits {len(entries)} entries")
        copies = held_by(held, len(self.scene.voters))
        if not is_majority(held, self.scene) and not self.scene.configuration:
            return turning(say(headline, f"{copies}, which is not a majority."), "commits early", major=True, why=True)
        if 0 < term_of(entries[-1]) < node.term:
            said = say(headline, f"{copies}, but it is from an older term.")
            return turning(said, "commits early", major=True, why=True)
        return turning(say(headline, f"{copies}."), "commits", entries[-1], why=is_first and not entries[1:], times=2)

    def _differs(self, node: NodeScene) -> Said | None:
        index, store = index_of(node.fields["last_applied"]), node.fields["store"]
        first, expected = self.stores.setdefault(index, (node.id, store))
        if store == expected or first == node.id:
            return None
        said = say(f"{node.id}'s store differs from {first}'s at entry {index}", replica_holds(store))
        return turning(said, "stores differ", major=True, why=True)

    def _loses(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        before = old["log"] if isinstance(old.get("log"), list) else []
        same = common_prefix(event, before, node.log)
        if not (lost := before[same:]):
            return None
        what, was = _commands(lost), "were" if lost[1:] else "was"
        headline = (f"{node.id} throws away {what}", f"{node.id} throws away {len(lost)} entries")
        sender = self.facts.sender(event)
        if lost[0] == self.committed.get(node.base + same + 1):
            said = say(headline, f"`{_command(lost[0])}` had been committed, so this must never happen.")
        elif old.get("role") in LEADING and node.role not in LEADING:
            said = say(f"{node.id} steps down", f"It throws away {what}, which {was} never committed.")
        else:
            instead = f", and {sender} has `{_command(node.log[same])}` there" if sender and node.log[same:] else ""
            said = say(headline, f"{'They' if lost[1:] else 'It'} {was} never committed{instead}.")
        return turning(said, "loses entries", what, major=True, why=True, times=2)

    def _appends(self, event: Event, node: NodeScene) -> Said | None:
        if not node.log or event.message is None:
            return None
        got, headline = self.reading.messages[event.message], f"{node.id} appends `{_command(node.log[-1])}`"
        if _does_not_match(node, got):
            said = say(headline, f"It does so although its log before that differs from {got.source}'s.")
            return turning(said, "appends unchecked", major=True, why=True)
        if got.source not in self.scene.clients:
            if node.id not in self.mismatched:
                return None
            self.mismatched.remove(node.id)
            return turning(say(f"{node.id} gets missing entries from {got.source}", ""), "catches up")
        request = got.source, index_of(got.fields.get("number"))
        is_retry = request in self.requests
        self.requests.add(request)
        if not self.scene.reaches_majority(node.id):
            return turning(say((f"{headline}, but has no majority", headline), ""), "stranded entry", node.id)
        return turning(say(f"{got.source} retries, and {headline}", ""), "appends retry") if is_retry else None

    def _leaves_log(self, event: Event, node: NodeScene, got: MessageRecord) -> Said | None:
        """Tells a message that matters although the log stays as it is."""
        me, sent = node.id, self.facts.sent_in.get(event.id, [])
        if got.source in self.scene.clients:
            if any(reply.target == got.source and reply.fields.get("ok") is True for reply in sent):
                missed = self.committed.get(len(self.committed)) if node.committed < len(self.committed) else None
                stale = f", and has not applied `{_command(missed)}`" if missed else ""
                said = say(f"{me} answers {got.source} from its own state", f"It waits for no other server{stale}.")
                return turning(said, "answers alone", me, major=True, why=True)
            if sent and sent[0].type == "Confirm":
                return turning(say(f"{me} first asks whether it still leads", ""), "confirms", me)
        elif term_of(got.fields) != node.term:
            return None
        elif sent and sent[0].fields.get("success") is False and _does_not_match(node, got):
            self.mismatched.add(me)
            said = say(f"{me}'s log does not match {got.source}'s", f"So {me} refuses the message.")
            return turning(said, "refuses entries")
        elif event.time_us - got.sent_us > LATE_US and node.log and 0 < _last_index(got) < node.last_index:
            said = say(f"{me} gets an old message from {got.source}",
                       f"It keeps `{_command(node.log[-1])}`, although the message ends before that entry.")
            return turning(said, "late entries", why=True)
        return None


def _last_index(got: MessageRecord) -> int:
    """The index at which a message's entries or snapshot end; 0 if it has neither."""
    entries = got.fields.get("entries")
    if entries and isinstance(entries, list) and "prev_index" in got.fields:
        return index_of(got.fields["prev_index"]) + len(entries)
    return index_of(got.fields.get("last_index")) if got.type == "InstallSnapshot" else 0


def _does_not_match(node: NodeScene, got: MessageRecord) -> bool:
    """Whether a server lacks the entry that precedes those of a leader's message."""
    index = index_of(got.fields.get("prev_index"))
    return index > node.base and "prev_term" in got.fields and term_of(node.entry_at(index)) != got.fields["prev_term"]


def _command(entry: Any) -> str:
    """Writes an entry's command, or the members of its configuration."""
    command = entry.get("command") if isinstance(entry, dict) else None
    if isinstance(command, dict) and isinstance(command.get("voters"), list):
        return "old and new members" if command.get("outgoing") else f"{len(command['voters'])} members"
    return payload(entry)


def _commands(entries: list[Any]) -> str:
    if len(entries) > 2:
        return f"`{_command(entries[0])}` and {len(entries) - 1} more"
    return " and ".join(f"`{_command(entry)}`" for entry in entries)
