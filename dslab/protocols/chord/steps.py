"""Chord with decisions from outside: where a lookup goes next, and how a ring mends; and the runs that judge them."""

from __future__ import annotations

from random import Random
from typing import Any, NamedTuple

from dslab.protocols.as_code import keywords
from dslab.protocols.returned import specified_by
from dslab.sim import title, violation
from dslab.sim.assumptions import CRASH_STOP, NO_CRASH, assumes
from dslab.sim.case import Case
from dslab.sim.case import at as _at
from dslab.sim.feedback import Condition
from dslab.sim.harness import Harness
from dslab.sim.specification import Specification

from ..identifiers import between as between
from ..identifiers import owned
from ..identifiers import way as way
from . import protocol as chord
from .properties import ANSWERS_ARRIVE, hops_halve, lookups_find_the_owner
from .ring import Notify, PredecessorIs

POSITIONS = {                    # by the number of servers: where n1, n2, ... stand
    3: (10, 30, 55),
    4: (5, 20, 33, 50),
    5: (4, 17, 28, 40, 57),
    6: (3, 14, 22, 37, 45, 60),
    7: (41, 9, 58, 25, 2, 33, 18),                   # the only ring that is not in the order of the names
    8: (6, 11, 19, 27, 36, 44, 52, 61),
    10: (1, 8, 14, 21, 32, 38, 42, 48, 51, 56),      # as in figures 3 and 4 of the paper of 2001
    16: (2, 5, 9, 12, 17, 20, 26, 29, 33, 38, 41, 45, 49, 54, 58, 63),
}
ABSENT = {4: ("n3",), 5: ("n4",), 6: ("n1", "n6"), 7: ("n4", "n7"), 8: ("n2", "n3", "n4")}  # who is to be taken in
BITS = 6                         # a circle of 64 identifiers, so that one can count


# ---- routing


def routed(nodes, **options):
    """Returns a Chord ring with correct routing tables, whose servers route with the ready-made code instead of yours.

    Args:
        nodes: the number of servers, which must be 3 to 8, 10 or 16.
        options: further options for `chord.cluster`.
    """
    system = _placed(nodes, **options)
    return system.replace(code=f"chord.steps.routed({nodes}{keywords(options)})")


class _Member(NamedTuple):
    """Stands for a server with correct tables, in a ring whose servers n1, n2, ... are at these positions."""

    name: str
    ring: tuple[int, ...]

    def started(self) -> Any:
        return Harness(_placed(len(self.ring), positions=self.ring), name=self.name).node

    def __repr__(self) -> str:
        return f"<{self.name} in the ring {list(self.ring)}>"


def _draw_lookup(random: Random) -> tuple[_Member, int]:
    ring = tuple(random.sample(range(2**BITS), random.choice((3, 4, 6, 10, 16))))
    number = random.randint(1, len(ring))
    # Keys lie on a server or just after one. A server is never asked about its own position, which it owns.
    keys = {(position + offset) % 2**BITS for position in ring for offset in (0, 1)}
    keys.discard(ring[number - 1])
    return _Member(f"n{number}", ring), random.choice(sorted(keys))


def _lookup_story(member: _Member, key: int) -> str:
    server = member.started()
    known = dict.fromkeys([*(name for _, name in server.fingers), *server.successors])
    places = ", ".join(f"{name} at {server.position_of(name)}" for name in known)
    return f"{server.id} is at {server.position} and is asked for {key}. Its fingers and successors are {places}."


_NEXT_HOP = Specification(_draw_lookup, lambda member, key: member.started().closest_preceding_node(key), draws=40,
                          story=_lookup_story, through=lambda answer, member, key: answer(member.started(), key))


@specified_by(_NEXT_HOP)
def routing(answer, nodes, **options):
    """Returns a Chord ring with correct routing tables, whose servers call your function to choose a lookup's next hop.

    Args:
        answer: called as answer(server, key). Your function must return the name of the closest server before the
            position `key` among `server.fingers` and `server.successors`, or `server.id` if there is none.
        nodes: the number of servers, which must be 3 to 8, 10 or 16.
        options: further options for `chord.cluster`.
    """

    class Asker(chord.Server):
        """A server whose lookups are sent on from outside."""

        named_in_task = ()
        shows = (*chord.Server.shows, "named")
        private = ("named",)

        def reset(self):
            super().reset()
            self.named = {}                              # "key" -> whom the function named for it

        def drop_finger(self, name):
            super().drop_finger(name)
            self.named = {key: chosen for key, chosen in self.named.items() if chosen != name}

        def find_closer(self, key, avoid):
            if not owned(key, self.position_of(self.predecessor or self.id), self.position, self.bits):
                self.closest_preceding_node(key, avoid)  # also where the successor owns the key, and nobody is closer
            return super().find_closer(key, avoid)

        def closest_preceding_node(self, key, avoid=()):
            before = [self.fingers[:], self.successors[:]]
            known = dict.fromkeys([self.id, *(name for _, name in self.fingers if name), *self.successors])
            chosen = answer(self, key)
            if [self.fingers, self.successors] != before:
                raise TypeError(f"{answer.__name__}(server, {key}) changed the server's tables; it must only read them")
            if not isinstance(chosen, str) or chosen not in known:
                raise TypeError(f"{answer.__name__}(server, {key}) returned {chosen!r}; it must return the name of a "
                                f"server: one of {', '.join(known)}")
            self.named[str(key)] = chosen
            return super().closest_preceding_node(key, avoid) if chosen in avoid else chosen

    system = _placed(nodes, server=Asker, **options)
    system.always = (*system.always, closest_named)
    return system.replace(code=f"chord.steps.routing({answer.__name__}, {nodes}{keywords(options)})")


@assumes(*ANSWERS_ARRIVE, NO_CRASH)
@title("The closest one is named")
def closest_named(world):
    """A server returns the last server before the key among those that it knows, including itself."""
    if world.changed is None or hasattr(world.changed, "named"):
        return None                                      # first the lookup goes on: a long way tells more
    for server in (one for one in world.servers if hasattr(one, "named")):
        known = [server.id, *(name for _, name in server.fingers if name), *server.successors]
        for key, chosen in server.named.items():
            last = min(known, key=lambda name: way(world.nodes[name].position, int(key) - 1, server.bits))
            if chosen != last:
                here, there = (world.nodes[name].position for name in (chosen, last))
                return violation(f"{server.id} (at {server.position}) is asked for {key} and returns {chosen} (at "
                                 f"{here}), but {last} (at {there}) precedes the key most closely",
                                 nodes=[server.id, chosen, last], expected=last, found=chosen)
    return None


def _placed(nodes, **options):
    given = {"positions": POSITIONS[nodes], "bits": BITS, "period": None, "list_length": 2, **options}
    system = chord.cluster(nodes, **given)
    system.always = (lookups_find_the_owner, hops_halve)
    system.imports = "from dslab.protocols import chord"
    return system


def _lookups(*keys_and_servers):
    return [_at(60 + 400 * i, "request", command=f"#{key}", to=to) for i, (key, to) in enumerate(keys_and_servers)]


FAR = Case(
    "far",
    "A client asks n2, at position 8, which server owns the key 54. That is almost all the way round the ring.",
    _lookups((54, "n2")),
    until=700,
    nodes=10,
    question="Go clockwise from the queried server to the key. Of the servers it knows, which do you pass last?",
)

OVER_ZERO = Case(
    "over-zero",
    "Lookups start just before the ring wraps around to zero, and look for keys just after zero.",
    _lookups((7, "n9"), (2, "n10"), (12, "n8")),
    until=1_700,
    nodes=10,
    catalogue="S13",
    question="Suppose that the server is at 51 and the key at 7. Which positions lie between them?",
)

ON_A_SERVER = Case(
    "on-a-server",
    "Each key has the same position as a server.",
    _lookups((48, "n2"), (14, "n5"), (1, "n4")),
    until=1_700,
    nodes=10,
    catalogue="S13",
    question="A server is exactly at the key's position. Does it come before the key?",
)

NEXT_DOOR = Case(
    "next-door",
    "The keys lie between the queried server's neighbours.",
    _lookups((20, "n1"), (36, "n3"), (4, "n5")),
    until=1_700,
    nodes=6,
    question="Between which two servers does the key lie, and which of them ends the lookup?",
)

BETWEEN_FINGERS = Case(
    "between-fingers",
    "The last server before the key is in the queried server's successor list, but no finger points to it.",
    _lookups((15, "n2"), (40, "n10")),
    until=1_300,
    nodes=16,
    question="Which other servers does a server know, apart from its fingers?",
)

ROUTING = (FAR, OVER_ZERO, ON_A_SERVER, NEXT_DOOR, BETWEEN_FINGERS)
OTHER_RINGS = (
    FAR._replace(name="sixteen", nodes=16, until=2_200,
                 schedule=_lookups((62, "n1"), (0, "n3"), (31, "n15"), (16, "n9"))),
    OVER_ZERO._replace(name="eight", nodes=8, until=2_200,
                       schedule=_lookups((3, "n5"), (11, "n8"), (58, "n2"), (35, "n6"))),
)


# ---- stabilization


class Skeleton(chord.Server):
    """The base class for your Chord server, which already handles joins and lookups.

    You write `reconcile`, which runs when a successor has reported its predecessor and its successor list, and
    `notify`, which runs when another server says that it may be this server's predecessor.
    """

    named_in_task = ("successors", "predecessor", "Notify", "GetPredecessor")
    shows = (*chord.Server.shows, "informed", "answerer")

    def reset(self):
        super().reset()
        self.informed = 0                                # how many messages told it who stands near it
        self.answerer = None                             # who sent the last of them

    def on_predecessor_is(self, sender, m):
        self.informed += 1
        self.answerer = sender
        super().on_predecessor_is(sender, m)

    def consider(self, name):
        """Asks the server `name` for its predecessor and its successor list.

        When the reply arrives, `reconcile` runs if `name` is the current successor or a closer one.

        Raises:
            TypeError: `name` is this server itself.
        """
        if name == self.id:
            raise TypeError(f"{self.id} is told to ask itself. Ask only a server between this one and its successor. "
                            "You can test this with precedes_successor")
        super().consider(name)

    def reconcile(self, successor, predecessor, others):
        """Missing: what the answer of a successor means for this server's own list."""

    def notify(self, name):
        """Missing: whether this server believes who calls itself its predecessor."""


class Stabilized(Skeleton):
    """As in chord/ring.py."""

    reconcile, notify = chord.Server.reconcile, chord.Server.notify


@assumes(*ANSWERS_ARRIVE, CRASH_STOP)
@title("Predecessors come nearer")
def predecessors_come_nearer(world):
    """A server replaces a running predecessor only with a closer one."""
    server = world.changed
    if server is None or not hasattr(server, "predecessor"):
        return None
    before, now = world.memory.get((server.id, "predecessor")), server.predecessor
    world.memory[server.id, "predecessor"] = now
    if before in (None, now, server.id) or now not in world.nodes or world.nodes[before].status != "up":
        return None
    far, near = (way(world.nodes[name].position, server.position, server.bits) for name in (before, now))
    if near < far:
        return None
    return violation(f"{server.id} replaces its predecessor {before}, at distance {far}, with {now}, at distance "
                     f"{near}",
                     nodes=[server.id, before, now], expected=before, found=now)


@title("A nearer successor has answered")
def successors_have_answered(world):
    """A server adopts a closer server as its successor only after that server has answered."""
    server = world.changed
    if server is None or not hasattr(server, "answerer"):
        return None
    before, now = world.memory.get((server.id, "successor")), next(iter(server.successors), None)
    world.memory[server.id, "successor"] = now
    if None in (before, now) or before not in world.nodes or now not in world.nodes or now == server.answerer:
        return None
    was, is_now = (way(server.position, world.nodes[name].position, server.bits) for name in (before, now))
    if was <= is_now:
        return None
    return violation(f"{server.id} makes {now} its successor because {server.answerer} named it, without knowing "
                     f"whether {now} is running", nodes=[server.id, now], expected=f"{before} until {now} answers",
                     found=now)


class _Round(NamedTuple):
    """n1 hears from its successor, and is then notified by another server."""

    ring: tuple[int, ...]
    absent: tuple[str, ...]  # n1's tables do not contain these servers yet
    predecessor: str
    successors: list[str]
    reply: PredecessorIs
    notifier: str


def _draw_round(random: Random) -> tuple[_Round]:
    ring = tuple(random.sample(range(2**BITS), 6))
    others = sorted(range(1, 6), key=lambda index: way(ring[0], ring[index], BITS))
    clockwise = [f"n{index + 1}" for index in others]
    absent = tuple(random.sample(clockwise, random.randint(1, 4)))
    known = [name for name in clockwise if name not in absent]
    successors = known[:3]
    place = clockwise.index(successors[0])
    after_successor = [*clockwise[place + 1:], "n1", *clockwise[:place]]
    their_list = sorted(random.sample(after_successor, random.randint(1, 3)), key=after_successor.index)
    reply = PredecessorIs(random.choice([None, *after_successor]), their_list)
    predecessor = known[-1]
    notifier = random.choice(clockwise)
    return (_Round(ring, absent, predecessor, successors, reply, notifier),)


def _after_round(server: type[Skeleton], case: _Round) -> dict[str, Any]:
    system = stabilizing(server, 6, positions=case.ring, absent=case.absent)
    harness = Harness(system, name="n1")
    sent = harness.deliver(case.successors[0], case.reply).sent
    harness.deliver(case.notifier, Notify(False))
    receivers = {kind: sorted({name for name, m in sent if type(m).__name__ == kind})
                 for kind in ("GetPredecessor", "Notify")}
    return {"successors": list(harness.node.successors), "asks": receivers["GetPredecessor"],
            "notifies": receivers["Notify"], "predecessor": harness.node.predecessor}


def _right_rounds(case: _Round) -> Condition:
    right = _after_round(Stabilized, case)
    allowed = [right]
    if right["asks"]:  # step 3 may wait for the reply to step 2
        allowed.append(right | {"notifies": []})
    return Condition(allowed.__contains__, repr(right))


def _round_story(case: _Round) -> str:
    return (f"n1 to n6 are at {list(case.ring)}. n1 has the predecessor {case.predecessor} and the successors "
            f"{case.successors}. {case.successors[0]} replies with the predecessor {case.reply.predecessor} and the "
            f"successors {list(case.reply.successors)}. Then {case.notifier} notifies n1. The result shows n1's tables "
            "afterwards, and whom it asks and notifies.")


@specified_by(Specification(_draw_round, _right_rounds, draws=40, story=_round_story, through=_after_round))
def stabilizing(answer, nodes, **options):
    """Returns a Chord ring whose servers run your stabilization code.

    Args:
        answer: your subclass of `Skeleton`, which defines `reconcile` and `notify`.
        nodes: the number of servers, which must be 3 to 8, 10 or 16. In a ring of 4 to 8, some have not yet
            joined.
        options: further options for `chord.cluster`.
    """
    given = {"positions": POSITIONS[nodes], "bits": BITS, "list_length": 3, "absent": ABSENT.get(nodes, ()), **options}
    system = chord.cluster(nodes, server=answer, **given)
    system.imports = "from dslab.protocols import chord"
    system.always = (*system.always, predecessors_come_nearer, successors_have_answered)
    return system.replace(code=f"chord.steps.stabilizing({answer.__name__}, {nodes}{keywords(options)})")


def stabilized(nodes, **options):
    """Returns a Chord ring whose servers run the ready-made stabilization code instead of yours.

    Args:
        nodes: the number of servers, which must be 3 to 8, 10 or 16. In a ring of 4 to 8, some have not yet
            joined.
        options: further options for `chord.cluster`.
    """
    system = stabilizing(Stabilized, nodes, **options)
    return system.replace(code=f"chord.steps.stabilized({nodes}{keywords(options)})")


JOINS = Case(
    "joins",
    "n3 joins a ring of three servers. Then a client writes a key and reads it at each server.",
    [_at(300, "join", node="n3", to="n1"), _at(3_000, "request", command="x=1", to="n4"),
     *[_at(3_500 + 400 * i, "request", command="x", to=f"n{i}") for i in (1, 2, 3, 4)]],
    until=8_000,
    nodes=4,
)

THREE_AT_ONCE = Case(
    "three-at-once",
    "n2, n3 and n4 join between the same two servers at the same moment.",
    [_at(300, "join", node=f"n{i}", to="n6") for i in (2, 3, 4)]
    + [_at(6_000, "request", command="#13", to="n7"), _at(6_500, "request", command="#20", to="n7")],
    until=12_000,
    nodes=8,
    catalogue="S14",
    question="All three initially have the same successor. Which of them should become its predecessor, and how do the "
             "others find out?",
)

ONE_FAILS = Case(
    "one-fails",
    "x is written, n4 joins, and n5 fails.",
    [_at(200, "request", command="x=1", to="n2"), _at(400, "join", node="n4", to="n1"), _at(4_000, "crash", node="n5"),
     *[_at(8_000 + 400 * i, "request", command="x", to=f"n{i}") for i in (1, 2, 3)]],
    until=14_000,
    nodes=5,
    question="n4 drops n5 from its list. Where did the other names in its list come from, and when?",
)

OVER_THE_END = Case(
    "over-the-end",
    "n6 and n1 join between n5 and n2, on either side of zero.",
    [_at(300, "join", node="n6", to="n3"), _at(900, "join", node="n1", to="n4"),
     _at(5_000, "request", command="#50", to="n3"), _at(5_400, "request", command="#62", to="n4")],
    until=8_000,
    nodes=6,
    catalogue="S13",
    question="Suppose that n1 is at 3 and its predecessor at 45. Does 60 lie between them?",
)

OUT_OF_ORDER = Case(
    "out-of-order",
    "n7, at position 18, and n4, at 25, join between n2 and n6.",
    [_at(300, "join", node="n7", to="n1"), _at(900, "join", node="n4", to="n3"),
     _at(5_000, "request", command="#15", to="n3"), _at(5_400, "request", command="#22", to="n5")],
    until=8_000,
    nodes=7,
    question="Does a server's name say anything about its position?",
)

STABILIZING = (JOINS, THREE_AT_ONCE, ONE_FAILS, OVER_THE_END, OUT_OF_ORDER)
