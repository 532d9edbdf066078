"""The words for votes: who votes for whom, who refuses and why, and how many votes a candidate has.

The course's servers are told by their attributes. A user's server *votes* only if it sends the course's `Vote`. With
messages of its own, all that is known is that it *records a vote* in `voted_for`.
"""

from __future__ import annotations

from collections import Counter
from typing import Any, NamedTuple

from dslab.sim import Event, MessageRecord

from ..entries import has_newer_log
from ..scene import STANDING, NodeScene, granted, term_of
from ..votes import Answer, Votes, is_request, is_vote
from ..words import Kind, Said, as_written, attest
from .teller import Facts, turning


class Cast(NamedTuple):
    """A vote that a server gives in some step. Its `term` is 0 if that is not known."""

    candidate: str
    term: int
    is_sent: bool  # and not only recorded


def in_term(term: int, preposition: str = "in") -> str:
    """Return a clause such as " in term 2", or nothing if the term is not known."""
    return f" {preposition} term {{term:{term}}}" if term else ""


def grants(facts: Facts, event: Event) -> bool | None:
    """Return how a step answers a request for a vote, or None if it sends no `Vote`, or contradictory ones."""
    request = facts.got(event)
    if not is_request(request):
        return None
    sent = [*facts.sent_in.get(event.id, ()), *facts.sent_once_saved(event)]
    replies = {bool(vote.fields["granted"]) for vote in sent if is_vote(vote) and vote.target == request.source}
    return replies.pop() if len(replies) == 1 else None


class Voting:
    """Tells the votes of one run for `Elections`. `is_course` says that all its servers run the course's code."""

    def __init__(self, facts: Facts, is_course: bool) -> None:
        self.facts, self.scene, self.is_course = facts, facts.scene, is_course
        self.votes = Votes(facts.reading.messages)
        self._recorded: dict[tuple[str, int], Any] = {}  # by voter and term, the first value of `voted_for`

    def follow(self, event: Event, node: NodeScene, got: MessageRecord | None) -> None:
        """Take the next event of a server, and the message that it delivers."""
        self.votes.follow(event, self.scene, got)
        if self.facts.changed and node.fields.get("voted_for") is not None:
            self._recorded.setdefault((node.id, node.term), node.fields["voted_for"])

    # ---- voters

    def cast(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Cast | None:
        """Return the vote that a step gives. One that is only repeated is no news."""
        got, vote = self.facts.got(event), node.fields.get("voted_for")
        if got and not self.is_course and grants(self.facts, event):
            term = term_of(got.fields)
            is_repeated = vote == old.get("voted_for") == got.source and node.term == term_of(old)
            return None if is_repeated else Cast(got.source, term, is_sent=True)
        is_renewed = node.term > term_of(old) and vote == self.facts.sender(event)
        is_other_server = vote != node.id and vote in self.scene.servers
        if is_other_server and (vote != old.get("voted_for") or is_renewed):
            return Cast(str(vote), node.term, is_sent=self.is_course)
        return None

    def tell_vote(self, event: Event, node: NodeScene, cast: Cast) -> Said:
        """Tell a vote, and the first thing about it that breaks a rule."""
        me, candidate = node.id, cast.candidate
        is_newer = has_newer_log(node, self.scene.nodes[candidate])
        recorded = node.fields.get("voted_for", candidate)
        if not cast.is_sent and grants(self.facts, event) is False:
            reason = "However, its reply is a refusal."
        elif cast.term < node.term:
            reason = f"It grants its vote although it is already{in_term(node.term)}."
        elif is_newer and cast.is_sent:
            reason = f"It grants its vote although its own log is more up to date than {candidate}'s."
        elif is_newer:
            reason = f"Its own log is more up to date than {candidate}'s."
        elif recorded != candidate:
            reason = f"Its reply grants the vote, but `voted_for` is {as_written(recorded)}."
        elif is_newer is None:
            reason = "A server may vote for only one candidate per term."
        else:
            reason = f"{candidate}'s log is at least as up to date as {me}'s."
        return attest(_vote_headline(me, cast), reason, Kind.VOTE)

    def tell_another_vote(self, node: NodeScene, old: dict[str, Any], cast: Cast) -> Said | None:
        """Tell a second vote in one term, or a vote for another candidate than in the term before."""
        me, candidate = node.id, cast.candidate
        first = self._first_choice(me, cast.term, by_messages=cast.is_sent)
        if cast.term and first not in (None, candidate):
            if cast.is_sent:
                said = attest(
                    f"{me} votes twice{in_term(cast.term)}",
                    f"It has already voted for {first} and now votes for {candidate}.",
                )
            else:
                said = attest(
                    f"{me} records a second vote{in_term(cast.term)}",
                    f"It changes `voted_for` to {candidate}, after {first} in the same term.",
                )
            return turning(said, "votes twice", major=True, why=True)
        earlier, earlier_term = old.get("voted_for"), term_of(old)
        if earlier in (me, candidate) or earlier not in self.scene.reach(me) or not 0 < earlier_term < cast.term:
            return None
        if earlier != self._first_choice(me, earlier_term, by_messages=cast.is_sent):
            return None
        rule = f"Its vote for {earlier} applied only{in_term(earlier_term, 'to')}."
        return turning(attest(_vote_headline(me, cast), rule), "new vote", why=True)

    def _first_choice(self, voter: str, term: int, by_messages: bool) -> Any:
        if by_messages and not self.is_course:
            return next(iter(self.votes.given[voter, term]), None)
        return self._recorded.get((voter, term))

    def was_split(self, term: int, voters: list[str]) -> bool:
        """Return whether everybody has voted in a term, and nobody got a majority."""
        choices = [self._first_choice(name, term, by_messages=bool(self.votes.repliers)) for name in voters]
        return len(voters) > 1 and None not in choices and 2 * max(Counter(choices).values()) <= len(voters)

    def tell_withheld(self, event: Event, node: NodeScene, moves: str) -> Said | None:
        """Tell a server that takes on a candidate's term, in the words of `moves`, but does not vote for it."""
        got = self.facts.got(event)
        if got is None or node.fields.get("voted_for", "unknown") is not None:
            return None
        candidate = self.scene.nodes[got.source]
        is_newer = has_newer_log(node, candidate)
        is_refused = is_request(got) if self.is_course else grants(self.facts, event) is False
        if is_refused and term_of(got.fields) == node.term:
            answer = Answer(event.id, node.term, is_newer, self.votes.other_choice(node.id, node.term, got.source))
            said = attest((f"{moves} without voting", moves), self.why_refused(node, candidate, answer))
            return turning(said, "withholds vote", major=True, why=True) if self._could_vote(node, answer) else said
        if is_newer and candidate.role in STANDING and not self.is_course:
            return attest(moves, f"{candidate.id} is a candidate, but {node.id}'s log is more up to date.")
        return None

    def why_refused(self, voter: NodeScene, candidate: NodeScene, answer: Answer) -> str:
        """Say what stood against a vote when the voter got the request. It may be in a later term by now."""
        term = in_term(answer.term)
        if answer.other_choice == voter.id:
            if voter.term == answer.term and voter.role in STANDING and voter.status == "up":
                return f"{voter.id} is also a candidate and has voted for itself."
            return f"{voter.id} had voted for itself{term}."
        if answer.other_choice:
            return f"{voter.id} has already voted for {answer.other_choice}{term}."
        is_newer = has_newer_log(voter, candidate)
        if is_newer and answer.had_newer_log:
            return f"{voter.id}'s log is more up to date than {candidate.id}'s, so {voter.id} must refuse."
        if is_newer is False and self._could_vote(voter, answer):
            return f"{voter.id} has not voted{term}, and {candidate.id}'s log is at least as up to date."
        return f"{candidate.id} needs the votes of other servers." if self.is_course else "The reply does not say why."

    def _could_vote(self, voter: NodeScene, answer: Answer) -> bool:
        """Return whether Raft's rules would still let a server grant the request."""
        has_voted = self.votes.given[voter.id, answer.term] or voter.fields.get("voted_for") is not None
        return voter.term == answer.term and not has_voted and answer.had_newer_log is False

    # ---- candidates

    def count(self, event: Event, node: NodeScene, fields: dict[str, Any]) -> int | None:
        """Return the votes for a candidate with these `fields`, or None if its messages or its own vote are unclear."""
        me, got, term = node.id, self.facts.got(event), term_of(fields)
        if "votes" not in fields or not term:
            return None
        has_other_messages = not is_vote(got) if got else granted(fields["votes"]) > 1 + len(self.votes.repliers[me])
        has_own_vote = fields.get("voted_for") == me or me in self.votes.given[me, term]
        if has_other_messages or not has_own_vote:
            return None
        return len({me, *self.votes.received[me, term]})

    def tell_reply(self, event: Event, node: NodeScene) -> Said | None:
        """Tell a reply that reaches a candidate."""
        me, got = node.id, self.facts.got(event)
        have, total = self.count(event, node, node.fields), len(self.scene.voters_of(me))
        if not is_vote(got):
            return None
        answer = self.votes.answers[got.id]
        earlier = f"This is a reply to an earlier request, from term {{term:{answer.term}}}."
        if not got.fields["granted"]:
            denies = f"{got.source} denies {me} its vote"
            headline = denies + in_term(max(term_of(got.fields), answer.term)), denies
            reason = (
                earlier if answer.term < node.term else self.why_refused(self.scene.nodes[got.source], node, answer)
            )
            return turning(attest(headline, reason), "no vote", why=True)
        if have is None:
            return None
        if answer.term < node.term:
            reason = earlier
        elif 2 * have > total and not self.scene.configuration:
            reason = "That is a majority, but it is still a candidate."
        elif self.scene.reaches_majority(me):
            reason = "It is waiting for more votes."
        else:
            reason = "It is waiting for more votes, but it cannot reach a majority."
        has = f"{me} has {have} of {total} votes"
        return attest((has + in_term(node.term, "for"), has), reason, Kind.VOTE_COUNT)


def _vote_headline(voter: str, cast: Cast) -> tuple[str, str]:
    votes = f"{voter} {'votes' if cast.is_sent else 'records a vote'} for {cast.candidate}"
    return votes + in_term(cast.term), votes
