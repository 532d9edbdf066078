"""Watches the messages of a student's ring server, and judges them by the rules of the task."""

from typing import Any

from dslab.protocols.ring import Elected, Election, Server
from dslab.sim import Violation, World, title, violation
from dslab.sim.observer import Observer, broken_rule
from dslab.sim.wording import listed

MOST_MESSAGES = 50  # per server; the algorithm in the notes needs at most three for each of up to eight starters


class RingObserver(Observer):
    """Derives the fields that the course's ring server shows."""

    appearance = {"shown_as": Server.shown_as, "caption": Server.caption, "tint": Server.tint}
    unlisted = ("ring_places", "known_leader")
    inbox: tuple[Any, ...] = ()
    sent_count = 0

    def started(self) -> None:
        self.place = self.node.ring_places[self.node.id]
        self.number = self.place["number"]
        self.has_sent = False
        self.trigger = None  # the message that the present step handles

    def received(self, sender: str, message: Any) -> None:
        self.inbox += (message,)
        self.trigger = message

    def sent(self, target: str, message: Any) -> None:
        self.require(target == self.place["successor"], "send", f"sends {message!r} to {target}, not to its successor")
        self.require(self.trigger or self.place["is_starter"], "send", "starts the election, but is not a starter")
        announcement = Elected(self.number, self.node.id)
        self.require(self.trigger != announcement, "send", f"sends {message!r} when its announcement comes back")
        own = announcement if isinstance(message, Elected) else Election(self.number)
        if message != own:
            self.require(message in self.inbox, "send", f"sends {message!r}, which is neither {own!r} nor passed on")
            is_lower = isinstance(message, Election) and message.number in range(self.number)
            self.require(not is_lower, "send", f"passes on {message!r}, although its own number is {self.number}")
        elif message == self.trigger:
            self.require(False, "send", f"sends its {message!r} round the ring again when it comes back")
        elif isinstance(message, Elected):
            self.require(self._knows(self.node.id), "win", f"announces itself before its {self.number} has come back")
        elif self.has_sent:
            is_over = any(map(self._knows, self.node.ring_places))
            self.require(is_over, "send", f"sends its own number, {self.number}, although it has already sent a number")
        self.has_sent = True
        self.sent_count += 1

    def _knows(self, leader: Any) -> bool:
        """Tell whether a message has shown this server that `leader` has won."""
        if leader == self.node.id:
            return Election(self.number) in self.inbox
        return any(isinstance(message, Elected) and message.leader == leader for message in self.inbox)

    def derived(self) -> dict[str, Any]:
        leader = self.node.known_leader
        role = "candidate" if self.has_sent and leader is None else "follower"
        if leader == self.node.id:
            role = "leader"
            self.require(self._knows(leader), "win", f"makes itself leader before its {self.number} has come back")
        elif leader is not None:
            self.require(self._knows(leader), "win", f"follows {leader!r} without an `Elected` that names this leader")
        return {**self.place, "role": role, "leader": leader, "sent": self.sent_count, "received": len(self.inbox)}


@title("Only what is needed")
def messages_follow_rules(world: World) -> Violation | None:
    """A server sends its successor only what the rules allow: its own number, a higher one, or the announcement."""
    return broken_rule(world, "send")


@title("Only the winner leads")
def leader_has_won(world: World) -> Violation | None:
    """A server wins when its own number comes back, and the others learn this from its announcement."""
    return broken_rule(world, "win")


@title("The election ends")
def election_ends(world: World) -> Violation | None:
    """The messages stop, but not before every server knows the leader."""
    if not all(hasattr(server, "sent") for server in world.servers):
        return None
    if getattr(world.changed, "sent", 0) > MOST_MESSAGES:
        return violation(f"{world.changed.id} has sent more than {MOST_MESSAGES} messages", nodes=[world.changed.id])
    # The checks lose and duplicate nothing, and there are no timers, so nothing can happen after the last arrival.
    in_transit = sum(server.sent - server.received for server in world.servers)
    uninformed = [server.id for server in world.servers if server.leader is None]
    if uninformed and not in_transit:
        return violation(f"no message is left, but no leader is set at {listed(uninformed)}", nodes=uninformed)
    return None
