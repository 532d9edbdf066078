"""Judges each vote of a server that can only elect (Figure 2, sections 5.2 and 5.4.1).

Nothing is committed in that step, so a wrong vote loses no entry yet. The properties look at the vote itself. They
compare the logs that the two servers really hold, so they also find a candidate that describes its log wrongly.
"""

from __future__ import annotations

from typing import Any

from dslab.sim import Node, Violation, title, violation

from . import protocol as raft


def watched(server: Any) -> type[Node]:
    """The same server, which also shows how it answered the last request for its vote."""

    class Watched(server):
        shows = server.shows and (*server.shows, "last_vote", "hasty_vote")
        private = (*server.private, "last_vote", "hasty_vote")

        def on_start(self) -> None:
            super().on_start()
            self.last_vote: list | None = None           # [candidate, its term, own term, could vote, granted]
            self.hasty_vote: list | None = None          # [candidate, term] once it votes and does not wait anew

        def set_timer(self, name: str, after: float | None = None, **times: Any) -> None:
            super().set_timer(name, after, **times)
            self._waits_anew = True

        def send(self, to: str, m: Any) -> None:
            super().send(to, m)
            if getattr(m, "granted", False):
                self._granted = True

        def on_request_vote(self, sender: str, m: raft.RequestVote) -> None:
            term, vote = self.term, self.voted_for
            self._granted = self._waits_anew = False
            super().on_request_vote(sender, m)
            could = m.term > term or m.term == term and vote in (None, sender)
            self.last_vote = [sender, m.term, term, could, self._granted]
            if self._granted and not self._waits_anew and (term, vote) != (m.term, sender):
                self.hasty_vote = [sender, m.term]

    if not hasattr(server, "on_request_vote"):
        return server                                    # the simulator says which handler is missing
    Watched.__name__, Watched.__doc__ = server.__name__, server.__doc__
    return Watched


@title("Only up-to-date candidates get votes")
def votes_for_the_up_to_date(world: Any) -> Violation | None:
    """A server never votes for a candidate whose term or log is older than its own."""
    theirs = _candidates_end(world)
    if theirs is None:
        return None
    server = world.changed
    candidate, term, own, _, granted = server.last_vote
    if not granted or term >= own and theirs >= _end(server):
        return None
    text = (f"{server.id} is in term {own} but grants {candidate}'s request from term {term}" if term < own else
            f"{server.id}, whose log {_tell(_end(server))}, votes for {candidate}, whose log {_tell(theirs)}")
    return violation(text, nodes=[server.id, candidate], expected="a refusal", found="a vote")


@title("No vote is withheld")
def withholds_no_vote(world: Any) -> Violation | None:
    """A server votes for an up-to-date candidate unless it has voted for another one in that term."""
    theirs = _candidates_end(world)
    if theirs is None:
        return None
    server = world.changed
    candidate, term, _, could, granted = server.last_vote
    if granted or not could or theirs < _end(server):
        return None
    their_log = _tell(theirs) + " too" * (theirs == _end(server))
    return violation(f"{server.id}, whose log {_tell(_end(server))}, does not vote for {candidate}, whose log "
                     f"{their_log}. It has not voted for any other server in term {term}",
                     nodes=[server.id, candidate], expected="a vote", found="no vote")


@title("The noted vote is the given vote")
def notes_what_it_gives(world: Any) -> Violation | None:
    """A server sets voted_for only to a candidate to which it grants its vote."""
    if _candidates_end(world) is None:
        return None
    server = world.changed
    candidate, term, _, could, granted = server.last_vote
    if not could or server.term != term or server.voted_for in (None, candidate if granted else None):
        return None
    return violation(f"{server.id} {'grants' if granted else 'denies'} {candidate}'s request in term {term}, but its "
                     f"voted_for is {server.voted_for}", nodes=[server.id, candidate],
                     expected=candidate if granted else "None", found=f"{server.voted_for}")


def _candidates_end(world: Any) -> tuple[int, int] | None:
    """If a server has just answered a candidate: how the candidate's log ended when it stood for election."""
    server = world.changed
    if getattr(server, "role", None) == "candidate":
        world.memory.setdefault((server.id, server.term), _end(server))
    vote = getattr(server, "last_vote", None)
    if vote is None or vote == world.memory.get(server.id):
        return None
    world.memory[server.id] = vote
    return world.memory.get((vote[0], vote[1]))


def _end(server: Any) -> tuple[int, int]:
    return server.log[-1].term if server.log else 0, len(server.log)


def _tell(end: tuple[int, int]) -> str:
    term, index = end
    return f"ends at index {index} of term {term}" if index else "is empty"
