"""The ring election of part 2.1, with a server class that the student writes."""

from collections.abc import Callable
from typing import Any, NoReturn

from dslab.lessons.own_code.ring_property import PROPERTY
from dslab.lessons.own_code.ring_rules import RingObserver, election_ends, leader_has_won, messages_follow_rules
from dslab.protocols.election_properties import all_agree
from dslab.sim import Network, Node, NodeError, System
from dslab.sim.case import Case, at
from dslab.sim.observer import observed

_NUMBERS = (12, 40, 7, 25, 9, 100, 31, 2)  # from n1 onwards; a smaller ring takes the first few
_STARTERS = {2: ("n1",), 4: ("n3",), 6: ("n6",), 7: ("n1", "n3")}  # by size; in other rings, all servers start
_UNTIL_MS = 6_000  # long enough for a message that circles forever to exceed the task's limit
_LATE = at(0, "delay_next", source="n3", target="n1", latency=300)
_OVERTAKEN = at(0, "delay_next", source="n3", target="n4", latency=70)
CASES = (
    # The first run is short, so that an answer whose messages multiply is refused quickly.
    Case("lowest-starts", "Of four servers, only n3 starts. Its number is the lowest.", [], 600, nodes=4),
    Case("two-servers", "Of two servers, only n1 starts. Its number is the lower one.", [], _UNTIL_MS, nodes=2),
    Case("all-start", "Five servers start at once. n2 has the highest number.", [], _UNTIL_MS, nodes=5),
    Case("late-number", "Three servers start at once, and n3's first message takes 300 ms.", [_LATE], _UNTIL_MS),
    Case("highest-starts", "Of six servers, only n6 starts. Its number is the highest.", [], _UNTIL_MS, nodes=6),
    Case("overtaken", "Of seven servers, n1 and n3 start. n3's number is slow.", [_OVERTAKEN], _UNTIL_MS, nodes=7),
)


class Member(Node):
    """A server in a ring. It is given its `number`, its `successor` and whether it `is_starter`."""

    ring_places: Any = None  # these three values, by server
    known_leader: str | None = None
    number = property(lambda self: self.ring_places[self.id]["number"])
    successor = property(lambda self: self.ring_places[self.id]["successor"])
    is_starter = property(lambda self: self.ring_places[self.id]["is_starter"])

    def set_leader(self, name: str | None) -> None:
        """Record who the leader is. A server becomes leader by passing its own name, `self.id`."""
        self.known_leader = name

    def set_timer(self, *arguments: Any, **options: Any) -> NoReturn:
        """Refuse, because the task is an election without a timer."""
        raise NodeError("this election must work without timers: send only at the start or when a message arrives")


def _ring(answer: Any, nodes: int, network: Network, *properties: Callable[..., Any]) -> System:
    names = [f"n{position}" for position in range(1, nodes + 1)]
    starters = _STARTERS.get(nodes, names)
    places = {}
    for name, number, successor in zip(names, _NUMBERS, [*names[1:], names[0]], strict=False):
        places[name] = {"number": number, "successor": successor, "is_starter": name in starters}
    server = observed(answer, RingObserver)
    always = (messages_follow_rules, leader_has_won, *properties)
    options = {"ring_places": places}
    ring = System(server, nodes, network=network, options=options, always=always, eventually=[all_agree])
    ring.imports = "from dslab.lessons.own_code import ring as own_ring"
    return ring


def checked(answer: Any, nodes: int, clients: int = 0) -> System:
    """Return a ring of 2 to 8 servers for the checks. It has no clients, however many a case asks for."""
    ring = _ring(answer, nodes, Network(latency=(2, 20)), PROPERTY.standard, election_ends)
    return ring.replace(code=f"own_ring.checked({answer.__name__}, {nodes})")


def system(answer: Any, own_property: Callable[..., Any] | None = None) -> System:
    """Return a ring of five servers that run your class. It checks `own_property` if that passes its exercise."""
    ring = _ring(answer, 5, Network(latency=10), PROPERTY.for_lab(own_property))
    return ring.replace(code=f"own_ring.system({answer.__name__}, {getattr(own_property, '__name__', None)})")
