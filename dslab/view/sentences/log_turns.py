"""The turning points of replicated logs. They name commands, since a story's reader may not see the indexes."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import LEADING, NodeScene, changed_state, index_of, term_of
from ..words import Said, payload, replica_holds, say
from .elections import recency
from .replication import common_prefix, count_copies
from .teller import Facts, Teller, is_majority, turning

LATE_US = 25_000  # a message that is overtaken within less time is routine


class LogTurns(Teller):
    """Tells which commands are committed, stranded or lost, and which requests do not go through the log."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.committed: dict[int, Any] = {}  # by index, the entry that was committed first
        self.rivals: list[tuple[int, Any]] = []  # other entries that a server has committed at such an index
        self.counted: dict[int, str] = {}  # by index, the leader that first committed it without an entry of its term
        self.stores: dict[int, tuple[str, Any]] = {}  # by index, the first server to apply it, and its store
        self.mismatched: set[str] = set()  # who has refused entries since its log last changed
        self.requests: dict[tuple[str, int], int] = {}  # by client and number, the index at which it was appended
        self.repeated: tuple[int, Any] | None = None  # the latest index and entry that repeat a committed request
        self.has_leases = False  # leaders ask for confirmation while no read waits

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.kind not in ("deliver", "timer", "restart") or event.node not in self.nodes:
            return None
        if not event.patch and self.facts.sender(event) not in self.scene.clients:
            return None
        node, old, changed = self.scene.nodes[event.node], self.facts.before.get(event.node, {}), changed_state(event)
        sent = self.facts.sent_in.get(event.id, [])
        if event.kind == "restart":
            return self._restarts(node, old)
        if event.kind == "timer" and sent and sent[-1].type == "Confirm" and node.state.get("reads") == {}:
            self.has_leases = True
        if said and "snapshot_index" in changed and (sender := self.facts.sender(event)):
            return _major(said[0], f"It lacked entries that are no longer in {sender}'s log.", "installs", node.id)
        if "snapshot_index" in changed or "shop" in node.shown_as:
            return None
        commits = self._commits(node, old) if "commit_index" in changed else None
        differs = self._differs(node) if "store" in changed and "last_applied" in changed else None
        if node.role in LEADING and old.get("role") not in LEADING:
            return self._wins(node, said) if said else None
        if node.role in LEADING and "configuration" in changed:
            return _reconfigures(node.id, old["configuration"], node.fields["configuration"])
        if "log" in changed:
            appends = self._appends(event, node, old)
            return self._loses(event, node, old) or commits or differs or appends
        if commits or differs or event.message is None or "role" in changed:
            return commits or differs
        got = self.reading.messages[event.message]
        if got.source in self.scene.clients:
            return self._serves(node, got, sent)
        if term_of(got.fields) != node.term:
            return None
        if node.role in LEADING:
            return self._hears_follower(node, got, sent)
        if got.type == "RequestVote" and "last_term" in got.fields:
            return _compares_logs(node, got)
        return self._replies(event, node, got, sent[0]) if sent else None

    def _restarts(self, node: NodeScene, old: dict[str, Any]) -> Said | None:
        me, vote = node.id, old.get("voted_for")
        parts = {"term": "term", "voted_for": "vote" if vote == me else f"vote for {vote}", "log": "log"}
        had = [name for name in parts if old.get(name)]
        if lost := [parts[name] for name in had if not node.fields.get(name)]:
            return _major(
                (f"{me} restarts without its {listed(lost)}", f"{me} restarts without its {lost[-1]}"),
                f"Its {listed(lost)} could not be recovered from disk.",
                "fault",
            )
        if node.base and node.log and node.log[0] == self.committed.get(1):
            return _major(
                f"{me} restarts with a snapshot and its full log",
                f"It wrongly treats its first log entry as entry {node.base + 1}.",
                "fault",
            )
        if node.base:
            return _major(f"{me} restarts", f"It loads its snapshot of entries 1 to {node.base}.", "fault")
        kept = listed([parts[name] for name in had])
        reason: tuple[str, ...] = (f"It recovers its {kept} from disk.",)
        if old.get("store") and not node.fields.get("store") and not node.committed:
            reason = (f"It keeps its {kept}, but not its store or commit index.", *reason)
        return _major(f"{me} restarts", reason, "fault") if kept else None

    def _wins(self, node: NodeScene, said: Said) -> Said | None:
        me, index = node.id, len(self.committed)
        if index > node.base and index in self.committed and node.entry_at(index) != self.committed[index]:
            what = _command(self.committed[index])
            reason = f"It lacks the committed entry {index}."
            headline = f"{me} wins term {{term:{node.term}}} without {what}"
            if "configuration" in node.fields:
                voters = " ".join(self.scene.voters_of(me))
                reason = f"It counts votes among `{voters}`."
            elif recency(node)[0] > term_of(self.committed[index]):
                reason = f"Its last entry has a newer term than {what}."
                if leader := self.counted.get(index):
                    headline = f"{me} wins because its log ends in a newer term"
                    reason = f"{leader} committed {what} by counting copies, without an entry from its own term."
            return _major((headline, said[0]), reason, "wins", me, node.era)
        for voter in self.scene.nodes.values():
            has_voted = voter.term == node.term and voter.fields.get("voted_for") == me
            is_older = 0 < recency(voter)[0] < recency(node)[0] < node.term and voter.last_index > node.base
            if has_voted and is_older and voter.log[-1] != node.entry_at(voter.last_index):
                reason = f"Unlike {voter.id}, it lacks {_command(voter.log[-1])}, but its last entry has a newer term."
                return _major(said[0], reason, "wins", me, node.era)
        return None

    def _commits(self, node: NodeScene, old: dict[str, Any]) -> Said | None:
        me, entries, known = node.id, [], len(self.committed)
        last = min(node.committed, node.last_index)
        for index in range(max(index_of(old.get("commit_index")), node.base) + 1, last + 1):
            entries.append(node.entry_at(index))
            if self.committed.setdefault(index, entries[-1]) != entries[-1]:
                self.rivals += [(later, node.entry_at(later)) for later in range(index, last + 1)]
                does, other = f"{me} commits {_command(entries[-1])}", _other(self.committed[index], entries[-1])
                reason = (
                    f"Another entry had already been committed at index {index}."
                    if node.role in LEADING
                    else f"It follows the leader's commit index, but its own entry {index} is different."
                )
                return _major((f"{does} in place of {other}", does), reason, "commits another")
        if node.role not in LEADING or not entries:
            return None
        if self.repeated == (last, entries[-1]) and (store := node.fields.get("store")):
            return _major(f"{me} commits {_command(entries[-1])} a second time", replica_holds(store), "commits twice")
        headline = (f"{me} commits {list_commands(entries)}", f"{me} commits up to entry {last}")
        copies = count_copies(self.scene, node, last, entries[-1])
        if not copies.is_majority and not self.scene.configuration:
            return _major((f"{headline[0]} without a majority", *headline), f"{copies}.", "commits early")
        if 0 < term_of(entries[-1]) < node.term:
            if last > known:
                self.counted[last] = me
            return _major(
                (f"{headline[0]} from an earlier term", *headline),
                f"{copies._replace(called='the entry')}, and the leader ignores its term.",
                "commits early",
            )
        if 0 < term_of(entries[0]) < node.term:
            return _major(
                headline, "The last entry is from its own term, so the earlier ones commit with it.", "commits old"
            )
        if payload(entries[-1]) == "no-op":
            return _minor(
                headline, "Committing this empty entry tells a new leader what is committed.", "opens term", me
            )
        if "walkthrough" in self.reading.trace.shown_as[me]:
            heard = [peer for peer, match in node.fields["match_index"].items() if match >= last]
            only = "only " if len(heard) < len(node.fields["match_index"]) else ""
            reason = f"It has heard {only}from {listed(heard)}. With its own copy, that is a majority." if heard else ""
            return _major((f"{me} commits and applies {list_commands(entries)}", *headline), reason, "commits", last)
        is_first_of_term = last == 1 or term_of(self.committed.get(last - 1)) < term_of(entries[-1])
        said = say(headline, f"{copies}, and a majority is enough.")
        return turning(said, "commits", entries[-1], why=is_first_of_term and not entries[1:])

    def _differs(self, node: NodeScene) -> Said | None:
        index, store = index_of(node.fields["last_applied"]), node.fields["store"]
        first, expected = self.stores.setdefault(index, (node.id, store))
        if store == expected or first == node.id:
            return None
        reason = f"{replica_holds(store).removesuffix('.')}, unlike {first}'s.", f"Its store differs from {first}'s."
        return _major(f"{node.id} applies entry {index}", reason, "differs")

    def _loses(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        before = old["log"] if isinstance(old.get("log"), list) else []
        same = common_prefix(event, before, node.log)
        if not (lost := before[same:]):
            return None
        what, was, sender = list_commands(lost), "were" if lost[1:] else "was", self.facts.sender(event)
        headline: tuple[str, ...] = (f"{node.id} discards {what}", f"{node.id} discards the end of its log")
        if sender and not node.log[same:]:
            headline = (f"A shorter message makes {node.id} delete {what}", *headline)
        first = node.base + same + 1
        done = [entry for index, entry in enumerate(lost, first) if entry == self.committed.get(index)]
        twins = [entry for entry in (*self.committed.values(), *node.log[same:]) if _command(entry) == what]
        believed = first <= index_of(old.get("commit_index"))
        if not done and (first, lost[0]) in self.rivals:
            said = say(headline, f"That violates safety: {_command(lost[0])} had wrongly been treated as committed.")
        elif done or believed:
            said = say(headline, f"That violates safety: {_command((done or lost)[0])} had been committed.")
        elif twins and twins[0] != lost[0] and term_of(lost[0]):
            said = self._loses_twin(node, lost[0], twins[0], sender)
        elif old.get("role") in LEADING and node.role not in LEADING:
            said = say(f"{node.id} steps down", f"It discards {what}, which {was} never committed.")
        elif sender and not node.log[same:]:  # the leader may have counted this copy, and may commit it yet
            said = say(headline, f"{'They have' if lost[1:] else 'It has'} not been committed so far.")
        else:
            instead = f", and {sender} has {_command(node.log[same])} instead" if sender else ""
            said = say(headline, f"{'They' if lost[1:] else 'It'} {was} never committed{instead}.")
        return turning(said, "loses entries", what, major=True, why=True, times=2)

    def _loses_twin(self, node: NodeScene, lost: Any, twin: Any, sender: str | None) -> Said:
        """Tells two entries with one command apart, as after a client has retried at another leader."""
        discards, term = f"{node.id} discards its {_command(lost)}", f"term {{term:{term_of(twin)}}}"
        other = f"{sender} has the same command in an entry from {term}."
        if twin in self.committed.values():
            other = f"The committed {_command(twin)} is another entry, from {term}."
        headline = f"{discards} from term {{term:{term_of(lost)}}}", discards
        return say(headline, (f"It was never committed. {other}", other))

    def _appends(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        if not node.log or event.message is None:
            return None
        me, got = node.id, self.reading.messages[event.message]
        headline = f"{me} appends {_command(node.log[-1])}"
        if mismatch := _mismatch(node, got, self.scene.nodes[got.source]):
            return _major((f"{headline} despite a mismatch", headline), mismatch, "ignores mismatch")
        if got.source not in self.scene.clients:
            if me not in self.mismatched:
                return None
            self.mismatched.remove(me)
            new = node.log[common_prefix(event, old["log"], node.log) :]
            return _minor(
                (f"{me} catches up by appending {list_commands(new)}", f"{me} catches up"),
                f"Its log matches {got.source}'s up to the preceding entry.",
                "catches up",
            )
        request = got.source, index_of(got.fields.get("number"))
        earlier = self.requests.get(request, 0)
        self.requests[request] = node.last_index
        if not self.scene.reaches_majority(me):
            return turning(say((f"{headline}, but has no majority", headline), ""), "stranded entry", request)
        done = self.committed.get(earlier)
        if isinstance(done, dict) and (done.get("client"), done.get("number")) == request:
            self.repeated = node.last_index, node.log[-1]
            return _major(
                f"{headline} a second time",
                f"It does not recognise {got.source}'s retry of committed entry {earlier}.",
                "appends twice",
            )
        return _minor((f"{got.source} retries, and {headline}", headline), "", "retry", request) if earlier else None

    def _serves(self, node: NodeScene, got: MessageRecord, sent: list[MessageRecord]) -> Said | None:
        """Tells a client's request that does not go into the log."""
        me, client = node.id, got.source
        if not any(reply.target == client and reply.fields.get("ok") is True for reply in sent):
            return self._confirms(node) if sent and sent[0].type == "Confirm" else None
        if (client, index_of(got.fields.get("number"))) in self.requests:
            reason = f"It has already run {_command(got.fields)}, so it just returns the saved result."
            return _major(f"{me} recognises {client}'s retry", reason, "recognises retry", client)
        how = "under its lease" if self.has_leases else "from its own store"
        headline: tuple[str, ...] = (f"{me} answers {client} {how}",)
        reason = "It does not wait for a majority to confirm that it is still leader."
        if newer := [leader.id for leader in self.scene.leaders() if leader.term > node.term]:
            reason = f"It does not ask the others, so it is unaware of the newer leader {newer[0]}."
        elif node.committed < len(self.committed) and (missed := self.committed.get(len(self.committed))):
            headline = (f"{me} answers before it has applied {_command(missed)}", *headline)
            reason = "It reads the value straight from its own store."
        if self.has_leases:
            reason = "By its own clock the lease is still valid, so it does not ask the others."
        return _major(headline, reason, "answers alone", headline)

    def _confirms(self, leader: NodeScene) -> Said:
        has_expired = self.has_leases and term_of(leader.entry_at(leader.committed)) == leader.term
        waits = "It has no valid lease, so it waits" if has_expired else "It makes the read wait"
        whom = "replies from a majority" if self.scene.reaches_majority(leader.id) else "a majority it cannot reach"
        return _minor(
            f"{leader.id} first checks that it is still leader", f"{waits} for {whom}.", "confirms", leader.id
        )

    def _hears_follower(self, node: NodeScene, got: MessageRecord, sent: list[MessageRecord]) -> Said | None:
        if got.type == "Confirmed" and sent:
            return _minor(
                f"{node.id} answers the read", "A majority has confirmed that it is still leader.", "confirmed"
            )
        is_old = "commit_index" in node.fields and node.committed < node.last_index and 0 < recency(node)[0] < node.term
        # The entry's term is the reason only once the leader knows that a majority has it.
        if is_old and is_majority(_known_copies(node), self.scene):
            if self.committed.get(node.last_index) == node.log[-1]:
                return _minor(
                    (
                        f"{node.id} does not know that {_command(node.log[-1])} is committed",
                        f"{node.id} does not know what is committed",
                    ),
                    "A new leader finds that out only by committing an entry from its own term.",
                    "old term",
                )
            return _minor(
                f"{node.id} does not commit {_command(node.log[-1])} yet",
                "A majority has it, but a leader only counts copies of current-term entries.",
                "old term",
            )
        return None

    def _replies(self, event: Event, node: NodeScene, got: MessageRecord, reply: MessageRecord) -> Said | None:
        """Tells a follower's answer that leaves its log as it is."""
        me, sender, what = node.id, got.source, "entries" if got.fields.get("entries") else "heartbeat"
        if mismatch := _mismatch(node, got, self.scene.nodes[got.source]):
            if reply.fields.get("success"):
                return _major(f"{me} accepts {sender}'s {what} despite a mismatch", mismatch, "ignores mismatch")
            self.mismatched.add(me)
            matched = self.scene.nodes[sender].fields.get("match_index")
            if isinstance(matched, dict) and index_of(matched.get(me)) > node.last_index:
                mismatch = f"{me} lacks entry {matched[me]}, although {sender} believes otherwise."
            return _minor(f"{me} rejects {sender}'s {what}", mismatch, "refuses entries")
        if event.time_us - got.sent_us > LATE_US and node.log and 0 < _last_index(got) < node.last_index:
            return _keeps_log(event, node, got)
        if node.base <= node.committed < min(index_of(got.fields.get("commit_index")), node.last_index):
            headline = f"{me} does not commit {_command(node.entry_at(node.committed + 1))}"
            if node.committed < (_last_index(got) or index_of(got.fields.get("prev_index"))):
                reason = f"{sender} says that it is committed, and their logs match at that index."
                return _major(headline, reason, "ignores commit")
            return _minor(headline, f"It commits only entries that are known to match {sender}'s log.", "holds back")
        return None


def _major(headline: str | tuple[str, ...], reason: str | tuple[str, ...], kind: str, *news: object) -> Said:
    return turning(say(headline, reason), kind, *news, major=True, why=True)


def _minor(headline: str | tuple[str, ...], reason: str | tuple[str, ...], kind: str, *news: object) -> Said:
    return turning(say(headline, reason), kind, *news, why=True)


def _reconfigures(leader: str, old: dict[str, Any], new: dict[str, Any]) -> Said:
    voters = " ".join(new["voters"])
    if new["outgoing"]:
        return _major(
            f"{leader} switches to a joint configuration",
            f"It needs majorities of both `{' '.join(new['outgoing'])}` and `{voters}`.",
            "joint",
            voters,
        )
    does = "commits the joint configuration" if old["outgoing"] else "switches configuration in a single step"
    return _major(f"{leader} {does}", f"Now it needs only a majority of `{voters}`.", "new members", voters)


def _keeps_log(event: Event, node: NodeScene, got: MessageRecord) -> Said:
    """Tells a late message or snapshot that ends before the follower's log does."""
    index = _last_index(got)
    applied = index_of(node.fields.get("last_applied"))
    keeps = f"{node.id} keeps its log up to {_command(node.log[-1])}"
    if got.type != "InstallSnapshot":
        reason = f"{keeps}, {'although an' if _conflicts(node, got) else 'since no'} entry conflicts."
        return _minor(f"{node.id} gets a late message ending at entry {index}", reason, "late")
    is_outdated = index <= applied and not changed_state(event)
    why = f"It has already applied the entries up to {applied}. " if is_outdated else ""
    return _major(f"{node.id} gets a late snapshot ending at entry {index}", (f"{why}{keeps}.", f"{keeps}."), "late")


def _compares_logs(voter: NodeScene, request: MessageRecord) -> Said | None:
    """Tells the answer to a candidate whose log is older than the voter's."""
    me, candidate, vote = voter.id, request.source, voter.fields.get("voted_for")
    own, term = recency(voter), index_of(request.fields["last_term"])
    if own <= (term, index_of(request.fields.get("last_index"))) or vote not in (None, candidate) or not voter.log:
        return None
    reason = f"{candidate}'s log is shorter and lacks {_command(voter.log[-1])}."
    if 0 < term < own[0]:
        reason = f"{me}'s log ends with a newer term, which matters more than length."
    if vote:
        return _major(f"{me} votes for {candidate}, whose log is behind", reason, "votes for older log")
    return _minor(f"{me} denies its vote: {candidate}'s log is behind", reason, "no vote")


def _known_copies(leader: NodeScene) -> int:
    """Counts the leader and the followers that have acknowledged its last entry."""
    matched = leader.fields.get("match_index")
    indexes = matched.items() if isinstance(matched, dict) else ()
    return 1 + sum(name != leader.id and index_of(index) >= leader.last_index for name, index in indexes)


def _last_index(got: MessageRecord) -> int:
    """The index at which a message's entries or snapshot end; 0 if it has neither."""
    entries = got.fields.get("entries")
    if entries and isinstance(entries, list) and "prev_index" in got.fields:
        return index_of(got.fields["prev_index"]) + len(entries)
    return index_of(got.fields.get("last_index")) if got.type == "InstallSnapshot" else 0


def _conflicts(node: NodeScene, got: MessageRecord) -> bool:
    """Whether a message carries an entry whose term differs from that of the server's entry at the same index."""
    entries = enumerate(got.fields.get("entries") or (), index_of(got.fields.get("prev_index")) + 1)
    return any(index > node.base and term_of(node.entry_at(index)) != term_of(entry) for index, entry in entries)


def _mismatch(node: NodeScene, got: MessageRecord, leader: NodeScene) -> str | None:
    """Says how a server's log differs at the entry that precedes those of a leader's message; None if it matches."""
    index = index_of(got.fields.get("prev_index"))
    entry = node.entry_at(index)
    if index <= node.base or "prev_term" not in got.fields or term_of(entry) == got.fields["prev_term"]:
        return None
    expected = leader.entry_at(index)
    what = f"{_command(expected)} at index" if expected and term_of(expected) == got.fields["prev_term"] else "entry"
    differs = f"which {node.id} lacks" if entry is None else f"but {node.id} has a different term there"
    return f"The message expects {what} {index}, {differs}."


def _command(entry: Any) -> str:
    """Names an entry by its command."""
    command = entry.get("command") if isinstance(entry, dict) else None
    if isinstance(command, str) and command.isidentifier() and entry.get("client"):
        return f"a read of `{payload(entry)}`"
    if isinstance(command, dict) and "voters" in command:
        return "the joint configuration" if command.get("outgoing") else "the new membership"
    return f"`{payload(entry)}`"


def _other(entry: Any, beside: Any) -> str:
    """Names an entry next to one that may have the same command."""
    return f"another {_command(entry)}" if _command(entry) == _command(beside) else _command(entry)


def list_commands(entries: list[Any]) -> str:
    """Names up to three different entries by their commands, and otherwise counts them."""
    names = [_command(entry) for entry in entries[:4]]
    return listed(names) if len(entries) == len(set(names)) <= 3 else f"{len(entries)} entries"
