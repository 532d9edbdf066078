"""Follows a student's Paxos proposer by its messages, and judges each message in the step that sends it."""

from __future__ import annotations

from collections import defaultdict
from typing import Any

from dslab.protocols import paxos
from dslab.protocols.paxos.properties import told
from dslab.sim import ClientReply, ClientRequest, Violation, World, title
from dslab.sim.observer import Observer, broken_rule


def _rank(ballot: Any) -> tuple[Any, ...]:
    """Return a ballot in a form that can be compared. None and malformed ballots get the lowest rank, ()."""
    match ballot:
        case [int() | float() as counter, str() as name]:
            return counter, name
    return ()


class Attempts(Observer):
    """Notes a proposer's ballots and the replies to them, and derives the fields that `paxos.Proposer` shows."""

    appearance = {name: getattr(paxos.Proposer, name) for name in ("shown_as", "caption", "tint", "staging")}
    unlisted = ("acceptors", "quorum", "_unanswered", "_decision")

    def __init__(self) -> None:
        super().__init__()
        self.promises: dict[str, dict[str, list[Any]]] = defaultdict(dict)  # these three by ballot
        self.accepts: dict[str, set[str]] = defaultdict(set)
        self.values: dict[str, Any] = {}
        self.known: list[tuple[Any, Any]] = []  # every value that it has heard of, after the rank of its ballot
        self.used: set[str] = set()
        self.highest: Any = None

    def started(self) -> None:
        self.ballot: Any = None
        self.wish: Any = None
        self.chosen: Any = None
        self.used_before_restart = set(self.used)

    def received(self, sender: str, message: Any) -> None:
        if isinstance(message, ClientRequest):
            self.known.append(((), message.command))
            if self.wish is None:
                self.wish = message.command
        elif isinstance(message, paxos.Promise):
            self.promises[told(message.ballot)][sender] = [message.accepted_ballot, message.accepted_value]
            if message.accepted_ballot is not None:
                self.known.append((_rank(message.accepted_ballot), message.accepted_value))
        elif isinstance(message, paxos.Accepted):
            self.accepts[told(message.ballot)].add(sender)

    def sent(self, target: str, message: Any) -> None:
        if isinstance(message, paxos.Prepare):
            self.ballot = message.ballot
            self._judge_ballot()
        elif isinstance(message, paxos.Accept):
            self._judge_proposal(told(message.ballot), message.value)
            self.known.append((_rank(message.ballot), message.value))
        elif isinstance(message, ClientReply) and message.ok:
            self.chosen = message.result
            counts = [len(self.accepts[ballot]) for ballot, value in self.values.items() if value == self.chosen]
            step = f"decides on {self.chosen}, but for any one ballot with that value it has `Accepted`"
            self._require_majority(max(counts, default=0), "decisions", step)

    def _judge_ballot(self) -> None:
        ballot = told(self.ballot)
        is_own = _rank(self.ballot)[1:] == (self.node.id,)
        self.require(is_own, "ballots", f"uses {self.ballot!r}, which is not a counter paired with its own name")
        self.require(ballot not in self.used_before_restart, "ballots", f"uses {ballot} again after its restart")
        if ballot in self.used:  # a `Prepare` that is sent again begins no attempt
            return
        is_higher = _rank(self.ballot) > _rank(self.highest)
        self.require(is_higher, "ballots", f"begins {ballot}, although it has already used {told(self.highest)}")
        self.require(self.chosen is None, "stop", f"begins {ballot}, although it has already decided on {self.chosen}")
        self.highest = max(self.highest, self.ballot, key=_rank)
        self.used.add(ballot)

    def _require_majority(self, count: int, rule: str, step: str) -> None:
        total = len(self.node.acceptors)
        senders = f"only {count}" if count else "none"
        self.require(2 * count > total, rule, f"{step} from {senders} of the {total} acceptors")

    def _judge_proposal(self, ballot: str, value: Any) -> None:
        step = f"proposes {value} under {ballot}"
        first = self.values.setdefault(ballot, value)
        self.require(first == value, "ballots", f"{step}, although it has already proposed {first} under that ballot")
        reports = sorted(self.promises[ballot].items(), key=lambda promise: _rank(promise[1][0]))
        self._require_majority(len(reports), "proposals", f"{step}, but it has promises for that ballot")
        half = len(self.node.acceptors) // 2
        if len(reports) <= half:
            return
        # Any majority of the promises may be used, so the one with the lowest reports sets the bar. A value from a
        # higher ballot is safe too, however the proposer has heard of it.
        witness, (reported_ballot, reported_value) = reports[half]
        is_safe = any(known == value and rank >= _rank(reported_ballot) for rank, known in self.known)
        objection = f"although {witness} reported {reported_value} under {told(reported_ballot)}"
        if reported_ballot is None:
            objection = "although no client has asked it for that value and no acceptor has reported it"
        self.require(is_safe, "proposals", f"{step}, {objection}")

    def derived(self) -> dict[str, Any]:
        ballot = told(self.ballot)
        phase = "accept" if ballot in self.values else "prepare"
        if self.chosen is not None:
            phase = "chosen"
        elif self.ballot is None:
            phase = "idle"
        promises = self.promises[ballot] if phase == "prepare" else {}
        accepts = sorted(self.accepts[ballot]) if phase == "accept" else []
        return {
            "ballot": self.ballot,
            "phase": phase,
            "wish": self.wish,
            "value": self.values.get(ballot),
            "promises": promises,
            "accepts": accepts,
            "chosen": self.chosen,
        }


@title("Ballots are used once")
def ballots_are_used_once(world: World) -> Violation | None:
    """A new ballot contains its proposer's name, is higher than its earlier ones, and carries only one value."""
    return broken_rule(world, "ballots")


@title("Proposals follow promises")
def proposals_follow_promises(world: World) -> Violation | None:
    """A proposer proposes only after a majority has promised its ballot, and respects what the promises report."""
    return broken_rule(world, "proposals")


@title("Decisions are confirmed")
def decisions_are_confirmed(world: World) -> Violation | None:
    """A proposer decides on a value only after a majority has confirmed accepting it under the same ballot."""
    return broken_rule(world, "decisions")


@title("A decision ends the attempts")
def decision_ends_attempts(world: World) -> Violation | None:
    """A proposer that has decided does not begin another attempt, which would only outbid the other proposers."""
    return broken_rule(world, "stop")


RULES = (ballots_are_used_once, proposals_follow_promises, decisions_are_confirmed, decision_ends_attempts)
