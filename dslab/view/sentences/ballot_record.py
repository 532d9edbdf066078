"""What the proposers and acceptors of a single decree have sent each other.

Students name their attributes freely, so the record rests on messages. There are two exceptions. A server that plays
all roles answers itself without a message, so its own promise and acceptance are read from what it shows. And if one
of the course's proposers is still waiting for its disk, its attributes say what it is about to send.
"""

from __future__ import annotations

from collections import defaultdict
from functools import cached_property
from typing import Any, NamedTuple

from dslab.sim import Event, MessageRecord

from ..scene import changed_state
from .replicas import is_below
from .teller import STEPS, Facts

ANSWERS = {"Prepare": "Promise", "Accept": "Accepted"}
_ACCEPTOR_FIELDS = frozenset({"promised", "accepted_ballot", "accepted_value"})
_PROPOSER_FIELDS = frozenset({"ballot", "phase", "wish", "value"})
_MESSAGE_FIELDS = {
    "Prepare": {"ballot"},
    "Promise": {"ballot", "accepted_ballot", "accepted_value"},
    "Accept": {"ballot", "value"},
    "Accepted": {"ballot"},
    "Chosen": {"value"},
}


class Proposal(NamedTuple):
    """A value with its ballot. Both are None in the report of an acceptor that has accepted nothing."""

    ballot: Any = None
    value: Any = None


class Round:
    """One ballot of one proposer.

    Attributes:
        wish: the value that the proposer showed as its own when it began.
        reports: what the promises that have arrived report, by acceptor.
        basis: the acceptor with the highest report when it proposed, if any had reported a value.
        values: what it has proposed. A correct proposer proposes one value.
        voters: the acceptors whose `Accepted` has arrived.
    """

    def __init__(self, ballot: Any) -> None:
        self.ballot = ballot
        self.wish: Any = None
        self.reports: dict[str, Proposal] = {}
        self.basis: str | None = None
        self.values: list[Any] = []
        self.voters: set[str] = set()

    def witness(self) -> str | None:
        """Return the acceptor that has reported the highest ballot, if any has reported one."""
        highest = None
        for name, report in self.reports.items():
            if report.ballot is not None and (highest is None or is_below(self.reports[highest].ballot, report.ballot)):
                highest = name
        return highest


def report_in(fields: dict[str, Any]) -> Proposal:
    """Return the accepted proposal among the fields of a promise or an acceptor."""
    return Proposal(fields["accepted_ballot"], fields["accepted_value"])


class BallotRecord:
    """The messages of a run, by the step that sends them, and what they add up to so far.

    Attributes:
        applies: False if messages with Paxos's names have other fields, as in Multi-Paxos.
        blurred: the steps whose messages left together with those of a later step, after one disk write.
        promised, accepted: by acceptor, the highest ballot that it has promised, and what it has accepted last.
        chosen: the proposals that a majority has accepted.
        secretive: the servers that may have answered themselves, but do not show how.
    """

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        self._facts = facts
        self._nodes = nodes
        messages = [record for record in facts.reading.messages if record.type in _MESSAGE_FIELDS]
        self.applies = all(record.fields.keys() == _MESSAGE_FIELDS[record.type] for record in messages)
        self._last_replies: dict[tuple[str, str, str, str], int] = {}  # the event, by ends, type and ballot
        self._sent: dict[int, list[MessageRecord]] = defaultdict(list)
        self._rounds: dict[tuple[str, str], Round] = {}
        self._voters: dict[str, set[str]] = defaultdict(set)
        self.blurred: set[int] = set()
        self.promised: dict[str, Any] = {}
        self.accepted: dict[str, Proposal] = {}
        self.chosen: list[Proposal] = []
        self.secretive: set[str] = set()
        if self.applies:
            self._assign_messages()

    def _assign_messages(self) -> None:
        """Find the step that has sent each message. Those of several steps may wait for the same disk write."""
        events = self._facts.reading.events
        for record in self._facts.reading.messages:
            if record.sent_event is None or record.copy_of is not None:
                continue
            if record.type in ANSWERS.values():
                reply = record.source, record.target, record.type, repr(record.fields["ballot"])
                self._last_replies[reply] = record.sent_event
            sending = events[record.sent_event]
            if sending.kind != "write" or sending.cause is None:
                self._sent[sending.id].append(record)
                continue
            meanwhile = events[sending.cause + 1 : sending.id]
            later = [step for step in meanwhile if step.node == sending.node and step.kind in STEPS]
            if later:
                self.blurred.add(sending.cause)
            asking = (step.id for step in [events[sending.cause], *later] if self._is_answered_by(step, record))
            self._sent[next(asking, sending.cause)].append(record)

    def _is_answered_by(self, step: Event, reply: MessageRecord) -> bool:
        request = self._facts.got(step)
        if request is None or ANSWERS.get(request.type) != reply.type:
            return False
        return (request.source, request.fields["ballot"]) == (reply.target, reply.fields["ballot"])

    def sent(self, event: Event, *types: str) -> list[MessageRecord]:
        """Return the messages that an event sends, or only those of some types."""
        sent = self._sent.get(event.id, [])
        return [record for record in sent if record.type in types] if sent and types else sent

    def requests(self, event: Event, kind: str) -> list[dict[str, Any]]:
        """Return the fields of each `Prepare` or `Accept` that a step sends.

        The run may end, or the proposer may crash, before the disk write that these messages wait for. One of the
        course's proposers has taken the step all the same, and its story must not depend on what comes later.
        """
        if sent := self.sent(event, kind):
            return [record.fields for record in sent]
        fields = self._facts.scene.nodes[str(event.node)].fields
        if event.kind not in STEPS or self._facts.is_users(event.node) or not fields.keys() >= _PROPOSER_FIELDS:
            return []
        changed = changed_state(event)
        if kind == "Prepare":
            return [{"ballot": fields["ballot"]}] if "ballot" in changed else []
        is_new = "ballot" in changed or "value" in changed
        if is_new and fields["value"] is not None:
            return [{"ballot": fields["ballot"], "value": fields["value"]}]
        return []

    def is_answered_later(self, event: Event, request: MessageRecord) -> bool:
        """Return whether the reply to a request leaves after this event, as it may with an acceptor that defers it."""
        reply = request.target, request.source, ANSWERS[request.type], repr(request.fields["ballot"])
        return self._last_replies.get(reply, -1) > event.id

    @cached_property
    def acceptors(self) -> list[str]:
        """The nodes that are declared as acceptors, or else those that reply like one or start with its attributes."""
        if declared := [name for name in self._nodes if self._facts.wording.roles.get(name) == "acceptor"]:
            return declared
        starts = (event for event in self._facts.reading.events if event.kind in ("start", "join"))
        found = {event.node for event in starts if _ACCEPTOR_FIELDS.intersection(changed_state(event))}
        found.update(source for source, *_ in self._last_replies)
        return [name for name in self._nodes if name in found]

    def is_majority(self, count: int) -> bool:
        """Return whether so many are more than half of the acceptors."""
        return 2 * count > len(self.acceptors)

    def round(self, proposer: str, ballot: Any) -> Round:
        """Return what a proposer has sent and received for a ballot."""
        key = proposer, repr(ballot)
        if key not in self._rounds:
            self._rounds[key] = Round(ballot)
        return self._rounds[key]

    def forget(self, proposer: str) -> None:
        """Discard a proposer's rounds."""
        self._rounds = {key: held for key, held in self._rounds.items() if key[0] != proposer}

    def is_proposed(self, value: Any) -> bool:
        """Return whether any proposer has proposed a value."""
        return any(value in held.values for held in self._rounds.values())

    def chosen_values(self) -> list[Any]:
        """Return each chosen value once, in the order in which they were chosen."""
        values = [proposal.value for proposal in self.chosen]
        return [value for place, value in enumerate(values) if value not in values[:place]]

    def has_voted(self, acceptor: str, proposal: Proposal) -> bool:
        """Return whether an acceptor has ever accepted a proposal, or shown it as accepted."""
        return acceptor in self._voters.get(repr(proposal), ())

    def note_promise(self, acceptor: str, ballot: Any) -> None:
        """Note that an acceptor has promised a ballot."""
        if not is_below(ballot, self.promised.get(acceptor)):
            self.promised[acceptor] = ballot

    def note_vote(self, acceptor: str, proposal: Proposal) -> None:
        """Count an acceptor towards the majority for a proposal."""
        voters = self._voters[repr(proposal)]
        voters.add(acceptor)
        if proposal not in self.chosen and self.is_majority(len(voters)):
            self.chosen.append(proposal)

    def note_own_answers(self, me: str, kind: str, request: dict[str, Any]) -> None:
        """Note how a server that plays all roles has answered the `Prepare` or `Accept` that it sends to the others."""
        if me not in self.acceptors:
            return
        fields = self._facts.scene.nodes[me].fields
        if not fields.keys() >= _ACCEPTOR_FIELDS:
            self.secretive.add(me)
            return
        ballot = request["ballot"]
        if kind == "Prepare" and fields["promised"] == ballot:
            self.note_promise(me, ballot)
            # With a quorum of one, it has already accepted its own proposal in this step.
            earlier = self._facts.before.get(me, {})
            report = Proposal(earlier.get("accepted_ballot"), earlier.get("accepted_value"))
            self.round(me, ballot).reports.setdefault(me, report)
        elif kind == "Accept" and report_in(fields) == (ballot, request["value"]):
            self.accepted[me] = report_in(fields)
            self.note_vote(me, report_in(fields))
            self.round(me, ballot).voters.add(me)
