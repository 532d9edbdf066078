"""Follows Raft's votes by their messages, because a user's `voted_for` and `votes` may say something else."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from typing import NamedTuple, TypeGuard

from dslab.sim import Event, MessageRecord

from .entries import has_newer_log
from .scene import NodeScene, Scene, granted, term_of

_TYPES = ("RequestVote", "Vote")  # most messages are heartbeats, which their type rules out quickly


def is_request(record: MessageRecord | None) -> TypeGuard[MessageRecord]:
    """Return whether a message is the course's `RequestVote`. Other fields might change its meaning."""
    if record is None or record.type != "RequestVote":
        return False
    return record.fields.keys() == {"term", "last_index", "last_term"}


def is_vote(record: MessageRecord | None) -> TypeGuard[MessageRecord]:
    """Return whether a message is the course's `Vote`."""
    return record is not None and record.type == "Vote" and record.fields.keys() == {"term", "granted"}


class Answer(NamedTuple):
    """What is known of a request for a vote, and of its voter when it replied.

    Attributes:
        event: the event in which the voter received the request.
        term: the request's term.
        had_newer_log: whether the voter's log was then more up to date than the candidate's; None if unknown.
        other_choice: another server for which it had already voted in that term, possibly itself.
    """

    event: int
    term: int
    had_newer_log: bool | None
    other_choice: str | None = None


class Votes:
    """The votes that have been sent and received so far. To ask for votes normally counts as voting for oneself.

    Attributes:
        answers: by the id of a reply.
        given: by voter and term, the candidates for which it has voted.
        received: by candidate and term, the servers whose votes have arrived.
        repliers: by candidate, the servers from which any reply has arrived.
    """

    def __init__(self, messages: Sequence[MessageRecord]) -> None:
        self.answers: dict[int, Answer] = {}
        self.given: defaultdict[tuple[str, int], list[str]] = defaultdict(list)
        self.received: defaultdict[tuple[str, int], list[str]] = defaultdict(list)
        self.repliers: defaultdict[str, set[str]] = defaultdict(set)
        named_alike = [record for record in messages if record.type in _TYPES]
        self._messages = [record for record in named_alike if is_request(record) or is_vote(record)]
        self._next_message = 0
        self._requests: defaultdict[tuple[str, str], list[Answer]] = defaultdict(list)  # by voter and candidate

    def follow(self, event: Event, scene: Scene, got: MessageRecord | None) -> None:
        """Take the next event of a server, and the message that it delivers."""
        if got and got.type in _TYPES:
            self._receive(event, scene, got)
        while self._next_message < len(self._messages):
            sent = self._messages[self._next_message]
            if (sent.sent_event or 0) > event.id:
                break
            self._next_message += 1
            if sent.copy_of in self.answers:
                self.answers[sent.id] = self.answers[sent.copy_of]
            elif is_request(sent) and not _abstains(scene.nodes[sent.source], term_of(sent.fields)):
                _add(self.given[sent.source, term_of(sent.fields)], sent.source)
            elif is_vote(sent):
                self._send(event, sent)

    def _receive(self, event: Event, scene: Scene, got: MessageRecord) -> None:
        if is_request(got):
            is_newer = has_newer_log(scene.nodes[got.target], scene.nodes[got.source])
            self._requests[got.target, got.source].append(Answer(event.id, term_of(got.fields), is_newer))
        elif is_vote(got):
            self._count(got)

    def _count(self, vote: MessageRecord) -> None:
        self.repliers[vote.target].add(vote.source)
        if vote.fields["granted"]:
            # A faulty voter's reply may name another term than the request did, and a candidate may go by either.
            for term in term_of(vote.fields), self.answers[vote.id].term:
                _add(self.received[vote.target, term], vote.source)

    def _send(self, event: Event, vote: MessageRecord) -> None:
        """Pair a reply with its request. Several replies may leave together, after a disk write."""
        requests = self._requests[vote.source, vote.target]
        earliest = (event.cause or 0) if event.kind == "write" else event.id
        # The latest request stays, because a server may reply twice or in a later step.
        requests[:] = [request for request in requests if request.event >= earliest] or requests[-1:]
        answer = requests[0] if requests else Answer(event.id, term_of(vote.fields), None)
        if len(requests) > 1:
            del requests[0]
        self.answers[vote.id] = answer._replace(other_choice=self.other_choice(vote.source, answer.term, vote.target))
        if vote.fields["granted"]:
            _add(self.given[vote.source, answer.term], vote.target)

    def other_choice(self, voter: str, term: int, candidate: str) -> str | None:
        """Return the first server other than `candidate` for which a server has voted in a term."""
        return next((choice for choice in self.given[voter, term] if choice != candidate), None)


def _abstains(candidate: NodeScene, term: int) -> bool:
    """Return whether a candidate shows that it has not voted for itself, although it asks the others for votes."""
    fields = candidate.fields
    has_no_votes = "votes" in fields and not granted(fields["votes"])
    return candidate.term == term and has_no_votes and fields.get("voted_for", candidate.id) != candidate.id


def _add(names: list[str], name: str) -> None:
    if name not in names:
        names.append(name)
