"""The turning points of replicated logs. They name commands, since a story's reader may not see the indexes."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..entries import common_prefix, entry_term, entry_text, recency
from ..scene import LEADING, NodeScene, changed_state, index_of, term_of
from ..votes import is_request
from ..words import Said, attest, replica_holds, say
from .replication import LogTeller, count_copies
from .teller import Facts, is_majority, turning
from .voting import grants, in_term

LATE_US = 25_000  # a message that is overtaken within less time is routine
APPEND_FIELDS = frozenset({"term", "prev_index", "prev_term", "entries", "commit_index"})


class LogTurns(LogTeller):
    """Tells which commands are committed, stranded or lost, and which requests do not go through the log."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.committed = self.commits.first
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
        if "log" not in node.fields:
            return None
        if event.kind == "timer" and sent and sent[-1].type == "Confirm" and node.state.get("reads") == {}:
            self.has_leases = True
        if said and "snapshot_index" in changed and (sender := self.facts.sender(event)):
            reason = f"It lacked entries that are no longer in {sender}'s log."
            return _major(say(said[0], reason), "installs", node.id)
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
        if is_request(got):
            return self._compares_logs(event, node, got)
        is_known = self.is_course or got.fields.keys() == APPEND_FIELDS
        return self._replies(event, node, got, sent[0]) if sent and is_known else None

    def _restarts(self, node: NodeScene, old: dict[str, Any]) -> Said | None:
        me, vote = node.id, old.get("voted_for")
        parts = {"term": "term", "voted_for": "vote" if vote == me else f"vote for {vote}", "log": "log"}
        had = [name for name in parts if old.get(name)]
        if lost := [parts[name] for name in had if not node.fields.get(name)]:
            headline = f"{me} restarts without its {listed(lost)}", f"{me} restarts without its {lost[-1]}"
            # A user's server may have saved a value, and then overwritten it on starting.
            fate = "could not be recovered from disk" if self.is_course else "did not survive the restart"
            return _major(attest(headline, f"Its {listed(lost)} {fate}."), "fault")
        if node.base and node.log and node.log[0] == self.committed.get(1):
            reason = f"It wrongly treats its first log entry as entry {node.base + 1}."
            return _major(say(f"{me} restarts with a snapshot and its full log", reason), "fault")
        if node.base:
            return _major(say(f"{me} restarts", f"It loads its snapshot of entries 1 to {node.base}."), "fault")
        kept = listed([parts[name] for name in had if self.is_course or node.fields[name] == old[name]])
        reasons: tuple[str, ...] = (f"It recovers its {kept} from disk.",)
        if old.get("store") and not node.fields.get("store") and node.fields.get("commit_index") == 0:
            reasons = (f"It keeps its {kept}, but not its store or commit index.", *reasons)
        return _major(attest(f"{me} restarts", reasons), "fault") if kept else None

    def _wins(self, node: NodeScene, said: Said) -> Said | None:
        me, index, last_term = node.id, self.commits.highest, _last_term(node)
        if index > node.base and index in self.committed and node.entry_at(index) != self.committed[index]:
            what = _command(self.committed[index])
            reason = f"It lacks the committed entry {index}."
            headline = f"{me} wins{f' term {{term:{node.term}}}' if node.term else ''} without {what}"
            if "configuration" in node.fields and self.is_course:
                voters = " ".join(self.scene.voters_of(me))
                reason = f"It counts votes among `{voters}`."
            elif last_term > entry_term(self.committed[index]):
                reason = f"Its last entry has a newer term than {what}."
                if (leader := self.counted.get(index)) and self.is_course:
                    headline = f"{me} wins because its log ends in a newer term"
                    reason = f"{leader} committed {what} by counting copies, without an entry from its own term."
                elif leader:
                    reason = f"{leader} committed {what} without an entry from its own term."
            return _major(attest((headline, said[0]), reason), "wins", me, node.era)
        for voter in self.scene.nodes.values():
            has_voted = voter.term == node.term and voter.fields.get("voted_for") == me
            is_older = 0 < _last_term(voter) < last_term < node.term
            if has_voted and is_older and voter.log[-1] != node.entry_at(voter.last_index):
                reason = f"Unlike {voter.id}, it lacks {_command(voter.log[-1])}, but its last entry has a newer term."
                return _major(attest(said[0], reason), "wins", me, node.era)
        return None

    def _commits(self, node: NodeScene, old: dict[str, Any]) -> Said | None:
        me, entries = node.id, []
        last = min(node.committed, node.last_index)
        for index in range(max(index_of(old.get("commit_index")), node.base) + 1, last + 1):
            entries.append(node.entry_at(index))
            if self.committed[index] != entries[-1]:
                does, other = f"{me} commits {_command(entries[-1])}", _other(self.committed[index], entries[-1])
                reason = f"Another entry had already been committed at index {index}."
                if self.is_course and node.role == "follower":
                    reason = f"It follows the leader's commit index, but its own entry {index} is different."
                return _major(attest((f"{does} in place of {other}", does), reason), "commits another")
        if node.role not in LEADING or not entries:
            return None
        if self.repeated == (last, entries[-1]) and (store := node.fields.get("store")):
            said = attest(f"{me} commits {_command(entries[-1])} a second time", replica_holds(store))
            return _major(said, "commits twice")
        return self._leader_commits(node, entries, last)

    def _leader_commits(self, node: NodeScene, entries: list[Any], last: int) -> Said:
        me, term = node.id, entry_term(entries[-1])
        headline = (f"{me} commits {list_commands(entries)}", f"{me} commits up to entry {last}")
        copies = count_copies(self.scene, node, last, entries[-1])
        if not copies.is_majority and not self.scene.configuration:
            return _major(attest((f"{headline[0]} without a majority", *headline), f"{copies}."), "commits early")
        if 0 < term < node.term:
            if last > self.commits.highest_before:
                self.counted[last] = me
            remark = "and the leader ignores its term" if self.is_course else f"which is{in_term(term, 'from')}"
            reason = f"{copies._replace(called='the entry')}, {remark}."
            return _major(attest((f"{headline[0]} from an earlier term", *headline), reason), "commits early")
        if 0 < entry_term(entries[0]) < node.term == term:
            reason = "The last entry is from its own term, so the earlier ones commit with it."
            return _major(attest(headline, reason), "commits old")
        if entry_text(entries[-1]) == "no-op":
            reason = "Committing this empty entry tells a new leader what is committed."
            return _minor(attest(headline, reason), "opens term", me)
        if "walkthrough" in self.reading.trace.shown_as[me] and "match_index" in node.fields:
            heard = [peer for peer, match in node.fields["match_index"].items() if match >= last]
            only = "only " if len(heard) < len(node.fields["match_index"]) else ""
            reason = f"It has heard {only}from {listed(heard)}. With its own copy, that is a majority." if heard else ""
            said = say((f"{me} commits and applies {list_commands(entries)}", *headline), reason)
            return _major(said, "commits", last)
        is_first_of_term = last == 1 or entry_term(self.committed.get(last - 1)) < term
        is_enough = 0 < term == node.term and (copies.is_majority or self.is_course)
        said = attest(headline, f"{copies}, and a majority is enough." if is_enough else f"{copies}.")
        # Without a reason, the end of a membership change would leave the heading to the change's first commit.
        command = entries[-1].get("command") if isinstance(entries[-1], dict) else None
        ends_change = isinstance(command, dict) and "voters" in command
        return turning(said, "commits", entries[-1], why=ends_change or (is_first_of_term and not entries[1:]))

    def _differs(self, node: NodeScene) -> Said | None:
        index, store = index_of(node.fields["last_applied"]), node.fields["store"]
        first, expected = self.stores.setdefault(index, (node.id, store))
        if store == expected or first == node.id:
            return None
        reason = f"{replica_holds(store).removesuffix('.')}, unlike {first}'s.", f"Its store differs from {first}'s."
        return _major(attest(f"{node.id} applies entry {index}", reason), "differs")

    def _loses(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        before = old["log"] if isinstance(old.get("log"), list) else []
        same = common_prefix(event, before, node.log)
        if not (lost := before[same:]):
            return None
        what, was, got = list_commands(lost), "were" if lost[1:] else "was", self.facts.got(event)
        headline: tuple[str, ...] = (f"{node.id} discards {what}", f"{node.id} discards the end of its log")
        if got and not node.log[same:] and _end_of(got) == node.last_index:
            headline = (f"A shorter message makes {node.id} delete {what}", *headline)
        first = node.base + same + 1
        done = [entry for index, entry in enumerate(lost, first) if entry == self.committed.get(index)]
        rivals = [entry for index, entry in enumerate(lost, first) if (index, entry) in self.commits.rivals]
        twins = [entry for entry in (*self.committed.values(), *node.log[same:]) if _command(entry) == what]
        sender = self.sender_with(event, first, node.entry_at(first))
        # "Never committed" would deny a committed entry that has the same command and the same term.
        has_double = bool(twins) and twins[0] in self.committed.values() and entry_term(twins[0]) == entry_term(lost[0])
        if done:
            said = attest(headline, f"That violates safety: {_command(done[0])} had been committed.")
        elif rivals:
            reason = f"That violates safety: {_command(rivals[0])} had wrongly been treated as committed."
            said = attest(headline, reason)
        elif has_double or not self.shows_commits():
            said = attest(headline, f"{sender} has {_command(node.log[same])} instead." if sender else "")
        elif twins and 0 < entry_term(lost[0]) != entry_term(twins[0]):
            said = self._loses_twin(node, lost[0], twins[0], sender)
        elif old.get("role") in LEADING and node.role not in LEADING:
            said = attest(f"{node.id} steps down", f"It discards {what}, which {was} never committed.")
        elif got and not node.log[same:]:  # the leader may have counted this copy, and may commit it yet
            said = attest(headline, f"{'They have' if lost[1:] else 'It has'} not been committed so far.")
        else:
            instead = f", and {sender} has {_command(node.log[same])} instead" if sender else ""
            said = attest(headline, f"{'They' if lost[1:] else 'It'} {was} never committed{instead}.")
        return turning(said, "loses entries", what, major=True, why=True, times=2)

    def _loses_twin(self, node: NodeScene, lost: Any, twin: Any, sender: str | None) -> Said:
        """Tells two entries with one command apart, as after a client has retried at another leader."""
        discards, from_term = f"{node.id} discards its {_command(lost)}", in_term(entry_term(twin), "from")
        holder = sender if sender and twin in self.scene.nodes[sender].log else node.id
        other = f"{holder} has the same command in an entry{from_term}."
        if twin in self.committed.values():
            other = f"The committed {_command(twin)} is another entry,{from_term}."
        headline = discards + in_term(entry_term(lost), "from"), discards
        return attest(headline, (f"It was never committed. {other}", other))

    def _appends(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        me, got = node.id, self.facts.got(event)
        if not node.log or got is None:
            return None
        headline = f"{me} appends {_command(node.log[-1])}"
        if (mismatch := _mismatch(node, got, self.scene.nodes[got.source])) and self._is_borne_out(got):
            return _major(attest((f"{headline} despite a mismatch", headline), mismatch), "ignores mismatch")
        if got.source not in self.scene.clients:
            return self._catches_up(event, node, old, got.source)
        request = got.source, index_of(got.fields.get("number"))
        earlier = self.requests.get(request, 0)
        self.requests[request] = node.last_index
        if not self.scene.reaches_majority(me):
            return turning(attest((f"{headline}, but has no majority", headline), ""), "stranded entry", request)
        done = self.committed.get(earlier)
        is_same = isinstance(done, dict) and (done.get("client"), done.get("number")) == request
        if is_same and earlier < node.last_index and node.entry_at(earlier) in (done, None):
            self.repeated = node.last_index, node.log[-1]
            reason = f"{got.source}'s request is already in committed entry {earlier}."
            if self.is_course:
                reason = f"It does not recognise {got.source}'s retry of committed entry {earlier}."
            return _major(attest(f"{headline} a second time", reason), "appends twice")
        if not earlier:
            return None
        return _minor(attest((f"{got.source} retries, and {headline}", headline), ""), "retry", request)

    def _is_borne_out(self, got: MessageRecord) -> bool:
        """Whether the sender's log has the entry that a message expects. A user's message may count indexes from 0."""
        expected = self.scene.nodes[got.source].entry_at(index_of(got.fields.get("prev_index")))
        return self.is_course or entry_term(expected) == got.fields.get("prev_term")

    def _catches_up(self, event: Event, node: NodeScene, old: dict[str, Any], sender: str) -> Said | None:
        if node.id not in self.mismatched:
            return None
        self.mismatched.remove(node.id)
        same = common_prefix(event, old["log"], node.log)
        if not self.is_course and self.scene.nodes[sender].log[: len(node.log)] != node.log:
            return None
        headline = f"{node.id} catches up by appending {list_commands(node.log[same:])}", f"{node.id} catches up"
        return _minor(attest(headline, f"Its log matches {sender}'s up to the preceding entry."), "catches up")

    def _serves(self, node: NodeScene, got: MessageRecord, sent: list[MessageRecord]) -> Said | None:
        """Tells a client's request that does not go into the log."""
        me, client = node.id, got.source
        if not any(reply.target == client and reply.fields.get("ok") is True for reply in sent):
            return self._confirms(node) if sent and sent[0].type == "Confirm" else None
        if (client, index_of(got.fields.get("number"))) in self.requests:
            reason = f"It has already run {_command(got.fields)}, so it just returns the saved result."
            said = say(f"{me} recognises {client}'s retry", reason)
            if not self.is_course:
                said = attest(f"{me} answers {client}'s retry at once", "It does not append another entry.")
            return _major(said, "recognises retry", client)
        newer = [leader.id for leader in self.scene.leaders() if leader.term > node.term]
        if not self.is_course:
            although = f", although {newer[0]} is leader in a newer term" if newer else ""
            said = attest(f"{me} answers {client} at once", f"It does not wait for the others{although}.")
            return _major(said, "answers alone", said[0])
        how = "under its lease" if self.has_leases else "from its own store"
        headline: tuple[str, ...] = (f"{me} answers {client} {how}",)
        reason = "It does not wait for a majority to confirm that it is still leader."
        if newer:
            reason = f"It does not ask the others, so it is unaware of the newer leader {newer[0]}."
        elif node.committed < self.commits.highest and (missed := self.committed.get(self.commits.highest)):
            headline = (f"{me} answers before it has applied {_command(missed)}", *headline)
            reason = "It reads the value straight from its own store."
        if self.has_leases:
            reason = "By its own clock the lease is still valid, so it does not ask the others."
        return _major(say(headline, reason), "answers alone", headline)

    def _confirms(self, leader: NodeScene) -> Said:
        has_expired = self.has_leases and entry_term(leader.entry_at(leader.committed)) == leader.term
        waits = "It has no valid lease, so it waits" if has_expired else "It makes the read wait"
        whom = "replies from a majority" if self.scene.reaches_majority(leader.id) else "a majority it cannot reach"
        said = say(f"{leader.id} first checks that it is still leader", f"{waits} for {whom}.")
        return _minor(said, "confirms", leader.id)

    def _hears_follower(self, node: NodeScene, got: MessageRecord, sent: list[MessageRecord]) -> Said | None:
        if got.type == "Confirmed" and sent:
            said = say(f"{node.id} answers the read", "A majority has confirmed that it is still leader.")
            return _minor(said, "confirmed")
        is_waiting = "commit_index" in node.fields and node.committed < node.last_index
        # The entry's term is the reason only once the leader knows that a majority has it.
        if not is_waiting or not 0 < _last_term(node) < node.term or not is_majority(_known_copies(node), self.scene):
            return None
        what = _command(node.log[-1])
        if self.is_course and self.committed.get(node.last_index) == node.log[-1]:
            unaware = f"{node.id} does not know"
            headline = f"{unaware} that {what} is committed", f"{unaware} what is committed"
            reason = "A new leader finds that out only by committing an entry from its own term."
            return _minor(say(headline, reason), "old term")
        if not count_copies(self.scene, node, node.last_index, node.log[-1]).is_majority:
            return None
        reason = "A majority has it, but a leader only counts copies of current-term entries."
        return _minor(attest(f"{node.id} does not commit {what} yet", reason), "old term")

    def _compares_logs(self, event: Event, voter: NodeScene, request: MessageRecord) -> Said | None:
        """Tells the answer to a candidate whose log is older than the voter's."""
        me, candidate, vote = voter.id, request.source, voter.fields.get("voted_for")
        own, theirs = recency(voter), (index_of(request.fields["last_term"]), index_of(request.fields["last_index"]))
        is_granted = vote == candidate if self.is_course and "voted_for" in voter.fields else grants(self.facts, event)
        if own is None or own <= theirs or is_granted is None or not (is_granted or vote in (None, candidate)):
            return None
        if not self.is_course and theirs != recency(self.scene.nodes[candidate]):  # the request misstates the log
            return None
        reason = f"{candidate}'s log is shorter and lacks {_command(voter.log[-1])}."
        if 0 < theirs[0] < own[0]:
            reason = f"{me}'s log ends with a newer term, which matters more than length."
        if is_granted:
            return _major(attest(f"{me} votes for {candidate}, whose log is behind", reason), "votes for older log")
        return _minor(attest(f"{me} denies its vote: {candidate}'s log is behind", reason), "no vote")

    def _replies(self, event: Event, node: NodeScene, got: MessageRecord, reply: MessageRecord) -> Said | None:
        """Tells a follower's answer that leaves its log as it is."""
        me, sender, what = node.id, got.source, "entries" if got.fields.get("entries") else "heartbeat"
        success = reply.fields.get("success") if reply.target == sender else None
        if mismatch := _mismatch(node, got, self.scene.nodes[sender]):
            if success and self._is_borne_out(got):
                headline = f"{me} accepts {sender}'s {what} despite a mismatch"
                return _major(attest(headline, mismatch), "ignores mismatch")
            if success is not False:
                return None
            self.mismatched.add(me)
            matched = self.scene.nodes[sender].fields.get("match_index")
            if isinstance(matched, dict) and index_of(matched.get(me)) > node.last_index:
                mismatch = f"{me} lacks entry {matched[me]}, although {sender} believes otherwise."
            return _minor(attest(f"{me} rejects {sender}'s {what}", mismatch), "refuses entries")
        if event.time_us - got.sent_us > LATE_US and node.log and 0 < _last_index(got) < node.last_index:
            return _keeps_log(event, node, got, self.is_course)
        index = node.committed + 1
        is_offered = node.base < index <= min(index_of(got.fields.get("commit_index")), node.last_index)
        if not is_offered or "commit_index" not in node.fields:
            return None
        headline = f"{me} does not commit {_command(node.entry_at(index))}"
        if index > (_end_of(got) or 0):
            reason = f"The message does not show that this entry matches {sender}'s log."
            if self.is_course:
                reason = f"It commits only entries that are known to match {sender}'s log."
            return _minor(attest(headline, reason), "holds back")
        if not self.sender_with(event, index, node.entry_at(index)):
            return None
        reason = f"{sender} says that it is committed, and their logs match at that index."
        return _major(attest(headline, reason), "ignores commit")


def _major(said: Said, series: str, *news: object) -> Said:
    return turning(said, series, *news, major=True, why=True)


def _minor(said: Said, series: str, *news: object) -> Said:
    return turning(said, series, *news, why=True)


def _reconfigures(leader: str, old: dict[str, Any], new: dict[str, Any]) -> Said:
    voters = " ".join(new["voters"])
    if new["outgoing"]:
        reason = f"It needs majorities of both `{' '.join(new['outgoing'])}` and `{voters}`."
        return _major(say(f"{leader} switches to a joint configuration", reason), "joint", voters)
    does = "commits the joint configuration" if old["outgoing"] else "switches configuration in a single step"
    return _major(say(f"{leader} {does}", f"Now it needs only a majority of `{voters}`."), "new members", voters)


def _keeps_log(event: Event, node: NodeScene, got: MessageRecord, is_course: bool) -> Said:
    """Tells a late message or snapshot that ends before the follower's log does."""
    index = _last_index(got)
    applied = index_of(node.fields.get("last_applied"))
    keeps = f"{node.id} keeps its log up to {_command(node.log[-1])}"
    if got.type != "InstallSnapshot":
        no_conflict = "since no" if is_course else "and no"
        reason = f"{keeps}, {'although an' if _conflicts(node, got) else no_conflict} entry conflicts."
        return _minor(attest(f"{node.id} gets a late message ending at entry {index}", reason), "late")
    is_outdated = index <= applied and not changed_state(event)
    why = f"It has already applied the entries up to {applied}. " if is_outdated else ""
    headline = f"{node.id} gets a late snapshot ending at entry {index}"
    return _major(say(headline, (f"{why}{keeps}.", f"{keeps}.")), "late")


def _last_term(node: NodeScene) -> int:
    """Returns the term of the last entry in a server's log, or 0 if there is none."""
    return entry_term(node.entry_at(node.last_index))


def _known_copies(leader: NodeScene) -> int:
    """Counts the leader and the followers that have acknowledged its last entry."""
    matched = leader.fields.get("match_index")
    indexes = matched.items() if isinstance(matched, dict) else ()
    return 1 + sum(name != leader.id and index_of(index) >= leader.last_index for name, index in indexes)


def _end_of(got: MessageRecord) -> int | None:
    """The index of the last entry that a leader's message carries or expects; None for another message."""
    entries = got.fields.get("entries")
    if not isinstance(entries, list) or "prev_index" not in got.fields:
        return None
    return index_of(got.fields["prev_index"]) + len(entries)


def _last_index(got: MessageRecord) -> int:
    """The index at which a message's entries or snapshot end; 0 if it has neither."""
    if got.fields.get("entries"):
        return _end_of(got) or 0
    return index_of(got.fields.get("last_index")) if got.type == "InstallSnapshot" else 0


def _conflicts(node: NodeScene, got: MessageRecord) -> bool:
    """Whether a message carries an entry whose term differs from that of the server's entry at the same index."""
    entries = enumerate(got.fields.get("entries") or (), index_of(got.fields.get("prev_index")) + 1)
    return any(index > node.base and entry_term(node.entry_at(index)) != entry_term(entry) for index, entry in entries)


def _mismatch(node: NodeScene, got: MessageRecord, leader: NodeScene) -> str | None:
    """Says how a server's log differs at the entry that precedes those of a leader's message; None if it matches."""
    index = index_of(got.fields.get("prev_index"))
    entry = node.entry_at(index)
    if index <= node.base or "prev_term" not in got.fields or entry_term(entry) == got.fields["prev_term"]:
        return None
    expected = leader.entry_at(index)
    what = f"{_command(expected)} at index" if 0 < entry_term(expected) == got.fields["prev_term"] else "entry"
    differs = f"which {node.id} lacks" if entry is None else f"but {node.id} has a different term there"
    return f"The message expects {what} {index}, {differs}."


def _command(entry: Any) -> str:
    """Names an entry by its command."""
    command = entry.get("command") if isinstance(entry, dict) else None
    if isinstance(command, str) and command.isidentifier() and entry.get("client"):
        return f"a read of `{entry_text(entry)}`"
    if isinstance(command, dict) and "voters" in command:
        return "the joint configuration" if command.get("outgoing") else "the new membership"
    return f"`{entry_text(entry)}`"


def _other(entry: Any, beside: Any) -> str:
    """Names an entry next to one that may have the same command."""
    return f"another {_command(entry)}" if _command(entry) == _command(beside) else _command(entry)


def list_commands(entries: list[Any]) -> str:
    """Names up to three different entries by their commands, and otherwise counts them."""
    names = [_command(entry) for entry in entries[:4]]
    return listed(names) if len(entries) == len(set(names)) <= 3 else f"{len(entries)} entries"
