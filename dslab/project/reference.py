"""The design that every service is measured against, and the five planted bugs of marking 1."""

from __future__ import annotations

from typing import Any

from dslab.project.briefs import READ, Brief
from dslab.protocols.raft import protocol as raft
from dslab.sim import ClientReply, ClientRequest, Node
from dslab.sim.commands import ANY_TEXT

COMMANDS = ANY_TEXT


class Reference(raft.Server):
    """Sends every command through Raft's log, reads too."""

    shows = ("role", "term", "voted_for", "votes", "log", "commit_index", "last_applied", "leader")
    brief: Brief

    def apply(self, entry: Any) -> None:
        number, result = self.sessions.get(entry.client, (0, None))
        if entry.number > number:
            number, result = self.sessions[entry.client] = (entry.number,
                                                            self.brief.run(self.store, entry.client, entry.command))
        if self.role == "leader":
            self.send(entry.client, ClientReply(number, True, result))

    def reads_alone(self, sender: str, m: ClientRequest) -> bool:
        """Answers a read from the leader's own state, once an entry of its term is committed; whether it did."""
        if alone := self.role == "leader" and m.command == READ and self.term_at(self.commit_index) == self.term:
            self.send(sender, ClientReply(m.number, True, self.brief.run(self.store, sender, READ)))
        return alone


class TrustsItsLease(Reference):
    """The leader answers reads alone for 100 ms after a follower's reply, by a clock that can be set back."""

    def on_start(self) -> None:
        super().on_start()
        self.heard = float("-inf")

    def on_appended(self, sender: str, m: raft.Appended) -> None:
        self.heard = self.now
        super().on_appended(sender, m)

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        if not (self.now < self.heard + 100 and self.reads_alone(sender, m)):
            super().on_client_request(sender, m)


class GoesOnAlone(Reference):
    """A leader that has heard no follower for two seconds commits by itself."""

    def on_appended(self, sender: str, m: raft.Appended) -> None:
        self.set_timer("alone", after=2_000)
        super().on_appended(sender, m)

    def on_alone_timeout(self) -> None:
        if self.role == "leader":
            self.commit_up_to(self.last_index)
            self.set_timer("alone", after=50)


class ForgetsItsLog(Reference):
    """The log is only in memory."""

    durable = {"term": 0, "voted_for": None}

    def on_start(self) -> None:
        super().on_start()
        self.log = []


class VotesForAnyLog(Reference):
    """A voter does not compare logs."""

    def up_to_date(self, m: raft.RequestVote) -> bool:
        return True


class ElectedByItself(Reference):
    """A server that has lost eight elections in a row takes over without votes."""

    def on_start(self) -> None:
        super().on_start()
        self.attempts = 0

    def on_election_timeout(self) -> None:
        self.attempts = self.attempts + 1 if self.role == "candidate" else 1
        super().on_election_timeout()
        if self.attempts > 8:
            self.become_leader()


BUGS = (ForgetsItsLog, VotesForAnyLog, GoesOnAlone, ElectedByItself, TrustsItsLease)


def serving(design: type[Node], brief: Brief) -> type[Node]:
    """A design of this package as the server of one service."""
    return type(design.__name__, (design,), {"brief": brief, "__doc__": design.__doc__})
