"""The words for ballots: who starts one, who promises what, which value may be proposed and when it is chosen.

They tell a single decree from its messages, which ballot_record.py collects. A ballot is [counter, proposer] or a
number. A method that tells a step returns its caption, and leaves a turning point with other words in `_turn`.
"""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import STATUS, WORLD, changed_state
from ..words import Attested, Kind, Said, attest, counted, in_words, say, shorten, without_none
from .ballot_record import ANSWERS, BallotRecord, Proposal, Round, report_in
from .leaders import out_of_reach
from .replicas import is_below
from .teller import STEPS, Facts, Teller, turning

FINAL = "From now on, no other value may be chosen."


class Choices(Teller):
    """Tells the situation: what is chosen, or why nothing is. Its subclasses fill in the record."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._record = BallotRecord(facts, nodes)
        self._users = facts.wording.users_nodes
        self._latest: dict[str, Round] = {}         # of each node that has ever sent `Prepare`
        self._decided: dict[str, Any] = {}          # the value that each node treats as chosen
        self._outbid: list[tuple[str, str]] = []    # whose message came too late, and for whose ballot
        self._turn: Said | None = None

    def tell_situation(self) -> str | None:
        situation = self._record.applies and (self._outcome() or self._hindrance())
        return Attested(situation) if situation else None

    def _is_unchosen(self, value: Any) -> bool:
        """Return whether the record shows that no majority has accepted a value."""
        record = self._record
        return value not in record.chosen_values() and bool(record.acceptors) and not record.secretive

    def _outcome(self) -> str | None:
        chosen = self._record.chosen_values()
        if len(chosen) > 1:
            return f"One majority has accepted `{brief(chosen[0])}`, and another has accepted `{brief(chosen[1])}`."
        for name in self.nodes:
            if name in self._decided and self._is_unchosen(self._decided[name]):
                value = brief(self._decided[name])
                return f"{name} treats `{value}` as chosen, although no majority has accepted it in any ballot."
        if chosen and chosen[0] in self._decided.values() and not self._record.secretive:
            return f"A majority has accepted `{brief(chosen[0])}`, the only value chosen."
        return f"A majority has accepted `{brief(chosen[0])}`." if chosen else None

    def _hindrance(self) -> str | None:
        scene, acceptors = self.scene, self._record.acceptors
        running = list(filter(scene.is_up, self._latest))
        if not acceptors or not running or self._record.secretive:
            return None
        # Proposers without a majority outbid each other too, but that is not why nothing is chosen.
        if all(2 * len({*scene.reach(name)} & {*acceptors}) <= len(acceptors) for name in running):
            missing = out_of_reach(scene, acceptors, running[0], "acceptors")
            return f"{missing}, so {running[0]} cannot reach a majority of the acceptors."
        for first, second in self._outbid:
            if first < second and (second, first) in self._outbid and first in running and second in running:
                return f"{first} and {second} keep outbidding each other, so nothing is chosen."
        return "No ballot has been accepted by a majority yet."


class Acceptors(Choices):
    """Tells how an acceptor answers, and compares that with its earlier answers."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._rejected: dict[str, MessageRecord] = {}   # by ballot: an Accept that a promise for it has kept out
        self._asked: dict[tuple[str, str, str], Proposal] = {}      # by acceptor, proposer and ballot

    def _held(self, me: str) -> tuple[Any, Proposal]:
        """Return what an acceptor had promised and accepted. One of the course's goes by what it remembers."""
        old = self.facts.before.get(me, {})
        if me not in self._users and old.keys() >= {"promised", "accepted_ballot", "accepted_value"}:
            return old["promised"], report_in(old)
        return self._record.promised.get(me), self._record.accepted.get(me, Proposal())

    def _higher(self, me: str, ballot: Any) -> tuple[str, Any] | None:
        """Return a higher ballot that an acceptor has promised or else accepted, after the verb for that."""
        promised, accepted = self._held(me)
        if is_below(ballot, promised):
            return "promised", promised
        return ("accepted", accepted.ballot) if is_below(ballot, accepted.ballot) else None

    def _acceptor_step(self, event: Event, got: MessageRecord) -> Said | None:
        me, ballot = got.target, got.fields["ballot"]
        replies = [reply for reply in self._record.sent(event, ANSWERS[got.type]) if reply.target == got.source]
        if replies and all(reply.fields["ballot"] != ballot for reply in replies):
            return attest(f"{me} sends `{replies[0].type}` for {named(replies[0].fields['ballot'])}",
                          f"{got.source}'s `{got.type}` was for {named(ballot)}.")
        if higher := self._higher(me, ballot):
            shown = self.scene.nodes[me].fields.get("accepted_ballot")
            stores = shown == ballot and "accepted_ballot" in changed_state(event)
            return self._too_late(event, got, bool(replies) or stores, *higher)
        if replies:
            return self._promises(me, replies[0]) if got.type == "Prepare" else self._accepts(got)
        has_stored = not {"accepted_ballot", "accepted_value"}.isdisjoint(changed_state(event))
        if got.type == "Accept" and has_stored and me not in self._users:
            return self._accepts(got)   # its reply is waiting for the disk
        is_repeated = got.type == "Prepare" and ballot == self._held(me)[0]
        # One of the course's acceptors is silent here only if a crash interrupts its disk write.
        if is_repeated or me not in self._users or me in self._record.secretive or self._record.sent(event):
            return None
        if self._record.is_answered_later(event, got) or me not in self._record.acceptors:
            return None
        return attest(f"{me} does not reply to {named(ballot)}", "It has not promised a higher ballot.")

    def _too_late(self, event: Event, got: MessageRecord, is_answered: bool, verb: str, higher: Any) -> Said | None:
        me, ballot, others = got.target, named(got.fields["ballot"]), self._record.sent(event)
        if not is_answered and self._record.is_answered_later(event, got):
            return None
        what = f"{got.source}'s `{brief(got.fields.get('value', got.type))}`"
        comparison = f"It {verb} {named(higher)}, which is higher than {ballot}."
        if is_answered:
            does = f"accepts {what} despite its promise" if verb == "promised" else f"accepts {what}"
        elif others and me in self._users:      # the meaning of a student's own message is unknown
            does = f"sends `{others[0].type}` for {ballot}"
        elif me in self._users and changed_state(event):    # it may have stored the value all the same
            does = f"does not reply to {ballot}"
        else:
            does = f"rejects {what}"
            self._note_rejection(got, verb, higher)
        self._turn = turning(attest(f"{me} {does}", comparison), "too late", does, major=True, why=True)
        if is_answered and got.type == "Accept":
            return attest(_accepting(got), f"It accepts even though it has {verb} {named(higher)}.")
        does = f"sends `{others[0].type}` for" if others else "does not reply to"
        return attest(f"{me} {does} {ballot}", f"It has {verb} {named(higher)}, which is higher.")

    def _note_rejection(self, got: MessageRecord, verb: str, higher: Any) -> None:
        if got.type == "Accept" and verb == "promised":
            self._rejected[named(higher)] = got
        if isinstance(higher, list) and higher and (got.source, str(higher[-1])) not in self._outbid:
            self._outbid.append((got.source, str(higher[-1])))

    def _promises(self, me: str, promise: MessageRecord) -> Said | None:
        ballot, report = promise.fields["ballot"], report_in(promise.fields)
        if reason := self._misreport(me, report):
            said = attest(f"{me} sends {promise.target} a false report", reason)
            self._turn = turning(said, "misreports", me, major=True, why=True)
        elif ballot == self._held(me)[0]:
            return None
        elif report.ballot is None:
            reason = "It must now reject all lower ballots."
            if me not in self._record.secretive and report.value is None:
                reason += " It has no accepted value to report."
        elif self._record.has_voted(me, report):
            reason = f"It reports `{brief(report.value)}`, which it accepted under {named(report.ballot)}."
        else:
            reason = f"It reports `{brief(report.value)}` with {named(report.ballot)}."
        return attest(f"{me} promises {named(ballot)}", reason)

    def _misreport(self, me: str, report: Proposal) -> str:
        """Say how an acceptor's report differs from what it has accepted."""
        accepted = self._held(me)[1]
        is_later_vote = is_below(accepted.ballot, report.ballot) and self._record.has_voted(me, report)
        if accepted.ballot is None or report == accepted or is_later_vote or me in self._record.secretive:
            return ""
        value = brief(accepted.value)
        if report.ballot is None:
            missing = "value" if report.value is None else "ballot"
            return f"It has accepted `{value}`, but its promise reports no {missing}."
        if report.value != accepted.value:
            return f"It has accepted `{value}`, but its promise reports `{brief(report.value)}`."
        return f"It accepted `{value}` under {named(accepted.ballot)}, but reports {named(report.ballot)}."

    def _accepts(self, got: MessageRecord) -> Said | None:
        me, proposal = got.target, Proposal(**got.fields)
        earlier, value = self._held(me)[1], brief(proposal.value)
        if earlier == proposal:
            return None
        if earlier.ballot == proposal.ballot:
            said = attest(_accepting(got), f"It had accepted `{brief(earlier.value)}` under the same ballot.")
            return turning(said, "accepts twice", value, major=True, why=True)
        asking = self._record.round(got.source, proposal.ballot)
        witness, stored = asking.basis, self.scene.nodes[me].fields.get("accepted_value")
        if stored not in (None, proposal.value):
            reason = f"But its `accepted_value` is `{brief(stored)}`."
        elif witness and asking.reports[witness].value != proposal.value:
            reported = brief(asking.reports[witness].value)
            reason = f"{got.source} proposed `{value}` even though {witness}'s promise reported `{reported}`."
        elif me in self._record.secretive:
            reason = ""
        elif me in self._users:
            reason = "It has not promised a higher ballot."
        else:
            reason = "It has no record of promising a higher ballot."
        return turning(attest(_accepting(got), reason), "accepts", value, why=True)

    def _note_answers(self, event: Event, got: MessageRecord | None) -> None:
        """Add an acceptor's replies to the record, once they have been compared with it."""
        me, record = str(event.node), self._record
        for promise in record.sent(event, "Promise"):
            record.note_promise(me, promise.fields["ballot"])
        if got and got.type == "Accept":
            proposal = Proposal(**got.fields)
            self._asked[me, got.source, repr(proposal.ballot)] = proposal
            fields = self.scene.nodes[me].fields
            if (fields.get("accepted_ballot"), fields.get("accepted_value")) == proposal:
                record.note_vote(me, proposal)      # even if it tells nobody
        for reply in record.sent(event, "Accepted"):
            if asked := self._asked.get((me, reply.target, repr(reply.fields["ballot"]))):
                record.accepted[me] = asked
                record.note_vote(me, asked)

    def _restarts(self, event: Event, said: Said) -> Said | None:
        me = str(event.node)
        old, now = self.facts.before.get(me, {}), self.scene.nodes[me].fields
        promised = self._held(me)[0]
        if promised is None or old.get("promised") != promised:
            return None
        lost = [what for name, what in (("promised", "its promise"), ("accepted_value", "its accepted value"))
                if now.get(name) != old.get(name)]
        reason = f"It has forgotten {listed(lost)}." if lost else f"It remembers promising {named(promised)}."
        return turning(attest(said[0], reason), "fault", event.id, major=True, why=True)


class Ballots(Acceptors):
    """Follows each step, and tells those of proposers and learners, which may show a `wish` and what is `chosen`."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._trying: set[str] = set()      # who has begun a ballot since its last start, and has not decided

    def tell_event(self, event: Event) -> Said | None:
        self._turn = None
        if event.kind in STATUS or event.kind in WORLD:
            self._outbid = []
        if not self._record.applies or event.node not in self.nodes:
            return None
        me, got = event.node, self.facts.got(event)
        if event.kind == "restart":
            self._trying.discard(me)
            self._decided.pop(me, None)
            if me not in self._users:       # a student may keep the promises on disk
                self._record.forget(me)
        elif event.kind not in (*STEPS, "start"):
            return None
        told = self._acceptor_step(event, got) if got and got.type in ANSWERS else None
        self._note_answers(event, got)
        heard = self._hears(event, got) if got and got.type in ANSWERS.values() else None
        starts, proposes = self._starts(event), self._proposes(event)
        told = self._decides(event, got) or proposes or starts or heard or told
        return told if event.kind in STEPS else None

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if said and event.kind == "restart" and event.node in self.nodes:
            return self._restarts(event, said)
        return self._turn if event.kind in STEPS else None

    def _starts(self, event: Event) -> Said | None:
        me, prepares = str(event.node), self._record.requests(event, "Prepare")
        if not prepares:
            return None
        previous = self._latest.get(me) if me in self._trying else None
        begun = self._latest[me] = self._record.round(me, prepares[0]["ballot"])
        self._trying.add(me)
        self._record.note_own_answers(me, "Prepare", prepares[0])
        if begun is previous:
            return None
        begun.wish = self.scene.nodes[me].fields.get("wish")
        if previous:
            said = attest(f"{me} tries again with {named(begun.ballot)}", self._why_again(event, previous))
            return turning(said, "tries again", me, why=True, times=2)
        wants = "" if begun.wish is None else f" Its own value is `{brief(begun.wish)}`."
        said = attest(f"{me} starts {named(begun.ballot)}",
                      (f"It asks the acceptors for promises.{wants}", "It asks for promises."))
        # A minor turn would be shown as the reason for "No ballot has been accepted by a majority yet".
        return turning(said, "starts ballot", me, major=True, why=True)

    def _why_again(self, event: Event, previous: Round) -> str:
        me = str(event.node)
        if any(proposal.ballot == previous.ballot for proposal in self._record.chosen) and me in self._users:
            return "A majority has already accepted its previous ballot."
        if event.kind != "timer" and me in self._users:
            return f"It has just received a message from {self.facts.sender(event)}."
        if why := self.facts.unreached(me, self._record.acceptors):
            return f"Its last ballot did not succeed, and {why}."
        if event.kind == "timer":
            return "It timed out before its previous ballot succeeded."
        return "It abandons its previous ballot without waiting for a timeout."

    def _hears(self, event: Event, got: MessageRecord) -> Said | None:
        """Add a `Promise` or an `Accepted` to its round, and tell it in case the proposer does nothing else."""
        me, held = got.target, self._record.round(got.target, got.fields["ballot"])
        is_open = me in self._trying and held is self._latest[me] and me not in self._record.secretive
        if got.type == "Accepted":
            is_new = got.source not in held.voters
            held.voters.add(got.source)
            if not (is_open and is_new and len(held.values) == 1):
                return None
            if not self._record.has_voted(got.source, Proposal(held.ballot, held.values[0])):
                return None
            verb = "received" if me in self._users and me not in held.voters else "counted"
            return attest(f"{me} learns that {got.source} accepted `{brief(held.values[0])}`",
                          f"So far, it has {verb} {counted(len(held.voters), 'acceptance')} for {named(held.ballot)}.")
        if held.values or got.source in held.reports:
            return self._spare_promise(event, got, is_late=True)
        report = held.reports[got.source] = report_in(got.fields)
        if not is_open:
            is_outdated = me in self._latest and is_below(held.ballot, self._latest[me].ballot)
            return self._spare_promise(event, got, is_outdated or me in self._decided)
        reason = f"{got.source} reports no accepted {'value' if report.value is None else 'ballot'}."
        if report.ballot is not None:
            reason = f"{got.source} reports that it has accepted `{brief(report.value)}` under {named(report.ballot)}."
        return attest(f"{me} has {counted(len(held.reports), 'promise')} for {named(held.ballot)}", reason)

    def _spare_promise(self, event: Event, got: MessageRecord, is_late: bool) -> Said:
        headline = f"{got.target} receives a promise from {got.source}"
        what = "is a duplicate or has arrived too late" if is_late else f"is for {named(got.fields['ballot'])}"
        if got.target in self._users or got.target in self._record.secretive or changed_state(event):
            return attest(headline, f"The promise {what}.", Kind.ARRIVAL)
        return say(headline, f"It ignores the promise, which {what}.", Kind.ARRIVAL)

    def _proposes(self, event: Event) -> Said | None:
        me, told = str(event.node), None
        for accept in self._record.requests(event, "Accept"):
            held, value = self._record.round(me, accept["ballot"]), accept["value"]
            if value in held.values:
                continue
            held.values.append(value)
            self._record.note_own_answers(me, "Accept", accept)
            proposes = f"{me} proposes `{brief(value)}`"
            headline = (f"{proposes} under {named(held.ballot)}", proposes)
            if held.values[1:]:
                told = turn = attest(headline, f"It has also proposed `{brief(held.values[0])}` under this ballot.")
            elif me in self._record.secretive or (me in self._users and event.id in self._record.blurred):
                told = turn = attest(headline, "")
            else:
                held.basis = held.witness()
                told = attest(headline, self._source_of_value(held, value))
                turn = _why_this_value(me, held, told) if held.reports else told
            self._turn = turning(turn, "proposes", me, value, major=True, why=True)
        return told

    def _source_of_value(self, held: Round, value: Any) -> str:
        if held.basis:
            reported = held.reports[held.basis].value
            if reported == value:
                return f"{held.basis} reported `{brief(value)}`, which may already have been chosen."
            return f"It does so although {held.basis} reported `{brief(reported)}` with the highest ballot."
        if not held.reports:
            return "It has no promise for this ballot."
        if held.wish not in (None, value):
            return f"No promise reported a {_unreported(held)}, and this is not its own value either."
        what = "a value" if held.wish is None else "its own value"
        if not self._record.is_majority(len(held.reports)):
            return f"It has only {counted(len(held.reports), 'promise')}, but proposes {what}."
        return f"It has enough promises and proposes {what}."

    def _decision(self, event: Event) -> Any:
        """Return the value that a step shows or announces as chosen, if any."""
        shown = self.scene.nodes[str(event.node)].fields.get("chosen")
        if shown is not None and not isinstance(shown, bool) and "chosen" in changed_state(event):
            return shown
        for record in self._record.sent(event, "Chosen", "ClientReply"):
            if record.type == "Chosen":
                return record.fields["value"]
            if record.fields.get("ok") and self._record.is_proposed(record.fields.get("result")):
                return record.fields.get("result")
        return None

    def _decides(self, event: Event, got: MessageRecord | None) -> Said | None:
        me, value = str(event.node), self._decision(event)
        if value is None or value == self._decided.get(me):
            return None
        self._decided[me] = value
        self._trying.discard(me)
        self._turn = None
        marks = f"{me} marks `{brief(value)}` as chosen"
        held = self._record.round(me, got.fields["ballot"]) if got and got.type == "Accepted" else None
        if held and held.values == [value] and me not in self._record.secretive:
            self._turn = turning(self._why_chosen(me, held, marks), "chosen", me, major=True, why=True)
            if me in self._users:
                return attest(marks, _accepted_by(held))
            return say(marks, "By its count, enough acceptors have accepted this value.")
        if self._is_unchosen(value):
            said = attest(f"{me} treats `{brief(value)}` as chosen", "No majority has accepted it in any ballot.")
            return turning(said, "mistaken", value, major=True, why=True)
        if value in self._record.chosen_values():
            return attest(f"{me} learns that `{brief(value)}` is chosen", FINAL)
        return say(marks, "")

    def _why_chosen(self, me: str, held: Round, marks: str) -> Said:
        """Say who has accepted a proposer's value, and why a rival value has lost, if there was one."""
        chosen, who = held.values[0], listed(sorted(held.voters))
        value = f"`{brief(chosen)}`"    # the reason names it, because a violation may replace the headline
        if not self._record.is_majority(len(held.voters)):
            if me in self._users:
                return attest(marks, f"It has `Accepted` for {value} only from {who}, which is no majority.")
            return say(marks, f"{value} was accepted by {who}, which {me} counts as a quorum.")
        if Proposal(held.ballot, chosen) not in self._record.chosen:    # an acceptor has replied unasked
            return attest(marks, _accepted_by(held))
        headline = f"{me} learns that {value} is chosen"
        majority = (f"{value} was accepted by {who}, which form a majority.", f"A majority has accepted {value}.")
        if held.basis and held.reports[held.basis].value == chosen and held.wish not in (None, chosen):
            return attest((f"{me} wanted `{brief(held.wish)}`, but {value} is chosen", headline),
                          (f"{held.basis}'s promise reported {value}, so {me} proposed {value} instead.", *majority))
        late = self._rejected.get(named(held.ballot))
        if late and late.fields["value"] != chosen:
            rival = f"{late.source}'s `{brief(late.fields['value'])}`"
            rejection = f"{late.target} rejected {rival} because it had already promised {named(held.ballot)}."
            return attest(headline, (rejection, *majority))
        return attest(headline, majority)


def _accepting(accept: MessageRecord) -> tuple[str, str]:
    accepts = f"{accept.target} accepts `{brief(accept.fields['value'])}`"
    return f"{accepts} under {named(accept.fields['ballot'])}", accepts


def _accepted_by(held: Round) -> tuple[str, str]:
    verb = "have" if len(held.voters) > 1 else "has"
    return (f"{listed(sorted(held.voters))} {verb} confirmed {named(held.ballot)}.",
            f"It has {counted(len(held.voters), 'acceptance')} for {named(held.ballot)}.")


def _unreported(held: Round) -> str:
    """Name what the promises lack if none reports a ballot. A user's acceptor may report a value without one."""
    return "value" if all(report.value is None for report in held.reports.values()) else "ballot"


def _why_this_value(me: str, held: Round, caption: Said) -> Said:
    """Compare a proposal with what the promises have reported."""
    if not held.basis:
        promises = "promises" if len(held.reports) > 1 else "a promise"
        who = listed(sorted(held.reports))
        return attest(caption[0], f"It has {promises} from {who}, and no {_unreported(held)} was reported.")
    highest, value = held.reports[held.basis].value, held.values[0]
    values = [report.value for report in held.reports.values() if report.ballot is not None]
    commonest = max(values, key=values.count)
    rule = f"{held.basis} reported `{brief(highest)}` with the highest ballot."
    headlines: tuple[str, ...] = (caption[0],)
    reason = rule if held.wish in (None, highest) else f"It wanted `{brief(held.wish)}`, but {rule}"
    if value != highest:
        proposes = f"{me} proposes `{brief(value)}`"
        headlines = (f"{proposes}, although {held.basis} reported `{brief(highest)}`", proposes)
        reason = f"It should adopt `{brief(highest)}`, since {held.basis}'s report has the highest ballot."
    if values.count(commonest) > values.count(highest):
        reason = f"More promises report `{brief(commonest)}`, but {rule}"
    return attest(headlines, (reason, rule))


def named(ballot: Any) -> str:
    """ "ballot 2.p1" for [2, "p1"], as the course's texts write it."""
    if isinstance(ballot, list) and len(ballot) == 2 and isinstance(ballot[0], int) and ballot[1] != "":
        return f"ballot {ballot[0]}.{ballot[1]}"
    if isinstance(ballot, int) and not isinstance(ballot, bool):
        return f"ballot {{term:{ballot}}}"
    return f"ballot `{brief(ballot)}`"


def brief(value: Any) -> str:
    """A proposed value in a few characters."""
    if value is None:   # "accepts nothing" would say the opposite of what has happened
        return "None"
    return shorten(in_words(without_none(value)), 14)
