"""Fast leader election: each server passes on the best vote that it has heard, until a majority agrees.

Unlike in Raft, a server may change its vote, and the winner may not propose yet. Safety comes from zab.py.
"""

from __future__ import annotations

from functools import cached_property

from dslab.sim import Node, message

from .shared_file import FILE
from .tree import Zxid

Vote = tuple[int, Zxid, str]  # a server's epoch, last zxid and name; the highest is the best
FINALIZE_WAIT = 20  # ms for which a majority waits for a better vote
NOTIFY_AGAIN = 100  # ms


@message
class Notification:
    """{source}, whose role is {role}, tells {target} its vote in round {round}."""

    round: int
    role: str
    vote: Vote
    label = ("{role=looking?}vote {vote.2}", "{vote.2} leads")


class Voter(Node):
    """The part of a server that finds a leader."""

    round: int
    leader: str | None

    @cached_property
    def others(self) -> list[str]:
        return [peer for peer in self.peers if peer != FILE]

    @property
    def quorum(self) -> int:
        return (len(self.others) + 1) // 2 + 1

    def own_vote(self) -> Vote:
        """Returns this server's vote for itself."""
        raise NotImplementedError

    def begin_discovery(self) -> None:
        """Runs when this server has settled on a leader."""
        raise NotImplementedError

    def on_start(self) -> None:
        self.look_for_leader()

    def look_for_leader(self) -> None:
        self.role, self.phase, self.leader = "looking", "election", None
        self.round += 1
        self.heard: dict[str, Notification] = {}
        self.vote_for(self.own_vote())
        self.count_votes()

    def vote_for(self, vote: Vote) -> None:
        self.best, self.vote = vote, vote[2]
        self.cancel_timer("finalize")
        self.on_notify_timeout()

    def on_notify_timeout(self) -> None:
        for peer in self.others:
            self.notify(peer)
        self.set_timer("notify", after=NOTIFY_AGAIN)

    def notify(self, peer: str) -> None:
        self.send(peer, Notification(self.round, self.role, self.best))

    def on_notification(self, sender: str, m: Notification) -> None:
        if m.role == "looking" and (self.role != "looking" or m.round < self.round):
            self.notify(sender)  # it has missed a round, or the result
        elif self.role == "looking":
            self.heard[sender] = m
            if m.role == "looking" and m.round > self.round:
                self.round = m.round
                self.vote_for(max(m.vote, self.own_vote()))
            elif m.role == "looking" and m.vote > self.best:
                self.vote_for(m.vote)
            self.count_votes()

    def count_votes(self) -> None:
        for m in self.heard.values():
            if m.role == "leader" and self.has_majority(m.round, m.vote):  # a latecomer joins without an election
                self.round, self.best, self.vote = m.round, m.vote, m.vote[2]
                self.on_finalize_timeout()
                return
        if self.has_majority(self.round, self.best) and not self.is_timer_set("finalize"):
            self.set_timer("finalize", after=FINALIZE_WAIT)

    def has_majority(self, election: int, vote: Vote) -> bool:
        """Whether this server makes a majority with those that gave a vote in a round."""
        return 1 + sum(m.round == election and m.vote == vote for m in self.heard.values()) >= self.quorum

    def on_finalize_timeout(self) -> None:
        self.cancel_timer("notify")
        self.cancel_timer("finalize")
        self.role = "leader" if self.vote == self.id else "follower"
        self.phase, self.leader = "discovery", self.vote
        self.begin_discovery()
