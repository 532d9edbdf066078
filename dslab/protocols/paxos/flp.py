"""For a search: runs of Paxos in which every request to accept arrives, and still no value is accepted.

Source: M. Fischer, N. Lynch, M. Paterson, "Impossibility of Distributed Consensus with One Faulty Process", JACM 32(2),
1985. In an admissible run all messages to correct processes are received in the end (section 2), so a run in which a
request to accept is withheld for ever shows nothing.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from dslab.sim import System, title, violation

from . import protocol as paxos
from .properties import acceptors, told


class NotingAcceptor(paxos.Acceptor):
    """An acceptor that also notes the ballots whose requests to accept it has refused."""

    shows = (*paxos.Acceptor.shows, "refused")
    _keeps_rules = True

    def on_start(self) -> None:
        super().on_start()
        self.refused: list[str] = []

    def on_accept(self, sender: str, m: Any) -> None:
        super().on_accept(sender, m)
        if self.accepted_ballot != m.ballot:
            self.refused = [*self.refused, told(m.ballot)]


def pair() -> System:
    """Returns a Paxos system with two proposers and, to keep a search small, only one acceptor."""
    return paxos.cluster(proposers=2, acceptors=1, acceptor=NotingAcceptor)


def decides_within(ballots: int) -> Callable[[Any], Any]:
    """Returns a property for `explore`, which claims that Paxos accepts a value within `ballots` ballots.

    The property is violated if that many ballots have reached phase 2 and all their `Accept` messages have arrived, but
    no acceptor has accepted a value.

    `ballots` must be at least 1.
    """
    @title(f"Decides within {ballots} ballot{'s' if ballots > 1 else ''}")
    def accepted_by_then(world: Any) -> Any:
        """Once that many ballots have proposed a value and every request has arrived, a value is accepted."""
        proposer = world.changed
        if getattr(proposer, "phase", None) == "accept":
            world.memory[told(proposer.ballot)] = True
        asked = set(world.memory)
        if len(asked) < ballots or any(a.accepted_ballot is not None or asked - {*a.refused} for a in acceptors(world)):
            return None
        return violation(f"{len(asked)} ballot{'s' if len(asked) > 1 else ''} proposed a value and every request has "
                         "arrived, but no value has been accepted", nodes=[a.id for a in acceptors(world)])
    return accepted_by_then
