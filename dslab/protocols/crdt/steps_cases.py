"""Runs that judge a counter or a set from outside: each asks about one thing that is easily left out."""

from __future__ import annotations

from random import Random

from dslab.sim.case import Case
from dslab.sim.case import at as _at

from .cases import _asks, _case
from .counters import GCounter, Payload
from .sets import ORSet

STORM_MS, QUIET_MS = 1_500, 1_500        # of a random run: with faults, and without

# ---- the counter

TWO_ADD = _case(
    "two-add",
    "n1 adds 3 and n2 adds 5 before they hear from each other. Then n1 reads.",
    [_asks(10, "inc 3", "n1"), _asks(20, "inc 5", "n2", "c2"), _asks(600, "read", "n1")],
    until=800,
    catalogue="S17",
    question="n2 has added 5 and receives a state in which n1 has added 3. How can it keep both amounts and count each "
             "once?",
)

ARRIVES_TWICE = _case(
    "arrives-twice",
    "n1 adds 3. Every message from n1 arrives twice.",
    [
        _at(1, "link", source="n1", target="n2", duplicate=1.0),
        _asks(10, "inc 3", "n1"),
        _asks(600, "read", "n2", "c2"),
    ],
    until=800,
    catalogue="S16",
    question="n2 has merged a state and receives the same state again. What should the second merge change?",
)

ADDS_AGAIN = _case(
    "adds-again",
    "n1 adds 1, then 2, then 4, while it is cut off from n2 and n3.",
    [
        _at(5, "partition", groups=[["n1"]]),
        *(_asks(10 + 100 * i, f"inc {2**i}", "n1") for i in range(3)),
        _asks(200, "inc 8", "n3", "c2"),
        _at(400, "heal"),
        _asks(900, "read", "n2", "c2"),
    ],
    until=1_200,
    nodes=3,
    question="n1 adds several times. What must its state hold after each addition?",
)

OLDER_OVERTAKES = _case(
    "older-overtakes",
    "A state that n1 sent early reaches n2 after a later one.",
    [
        _at(1, "link", source="n1", target="n2", latency=[1, 250]),
        *(_asks(10 + 60 * i, "inc 1", "n1") for i in range(8)),
        _asks(1_200, "read", "n2", "c2"),
    ],
    until=1_400,
    question="A replica receives a state that is older than its own. What must not happen to its counter?",
)

THROUGH_ANOTHER = _case(
    "through-another",
    "n1 and n3 cannot reach each other, but n2 can reach both.",
    [
        *(_at(1, "cut", source=source, target=target) for source, target in (("n1", "n3"), ("n3", "n1"))),
        _asks(10, "inc 3", "n1"),
        _asks(30, "inc 5", "n3", "c2"),
        _asks(900, "read", "n1"),
        _asks(920, "read", "n3", "c2"),
    ],
    until=1_200,
    nodes=3,
    question="n2 passes on what it has heard from n1. How does n3 know how much n1 has added?",
)

IN_TURN = TWO_ADD._replace(
    name="in-turn",
    shows="n1 adds 3. n2 hears of it and then adds 5. n1 reads.",
    schedule=[_asks(10, "inc 3", "n1"), _asks(300, "inc 5", "n2", "c2"), _asks(600, "read", "n1")],
    question="n2 knows of n1's 3 when it adds 5. How many times does its state contain the 3 afterwards?",
)

ELEVEN = _case(
    "eleven",
    "There are eleven replicas. n1, n10 and n11 each add 3, and n2 adds 0.",
    [*(_asks(10, "inc 3", replica) for replica in ("n1", "n10", "n11")), _asks(10, "inc 0", "n2", "c2")],
    until=1_000,
    nodes=11,
    question="Does your state keep exactly what each replica has added, under that replica's whole name?",
)

COUNTER = (ARRIVES_TWICE, TWO_ADD, ADDS_AGAIN, OLDER_OVERTAKES, THROUGH_ANOTHER, IN_TURN, ELEVEN)

# ---- the set

ADDED_AGAIN = _case(
    "added-again",
    "A client adds milk, removes it, and adds it again.",
    [_asks(10, "add milk", "n1"), _asks(100, "remove milk", "n1"), _asks(200, "add milk", "n1"),
     _asks(700, "read", "n2", "c2")],
    until=900,
    catalogue="S19",
    question="Which addition of milk had the removal seen, and how can every replica tell that addition from a later "
             "one?",
)

ADD_AND_REMOVE = _case(
    "add-and-remove",
    "n1 and n2 both hold milk. While they are cut off from each other, n1 removes it and n2 adds it again.",
    [
        _asks(10, "add milk", "n1"),
        _at(300, "partition", groups=[["n1"], ["n2"]]),
        _asks(320, "remove milk", "n1"),
        _asks(340, "add milk", "n2", "c2"),
        _at(500, "heal"),
        _asks(1_000, "read", "n1"),
    ],
    until=1_200,
    catalogue="S19",
    question="n1 had not heard of n2's addition when it removed milk. Which addition should its removal undo?",
)

STAYS_AWAY = _case(
    "stays-away",
    "n1 adds milk. n2 hears of it and removes it. For a while, n1 still sends states that contain milk.",
    [
        _asks(10, "add milk", "n1"),
        _at(300, "cut", source="n2", target="n1"),
        _asks(320, "remove milk", "n2", "c2"),
        _at(700, "mend", source="n2", target="n1"),
        _asks(1_200, "read", "n1"),
    ],
    until=1_400,
    question="n2 has removed milk and receives a state with milk. What tells it that this is the milk it removed?",
)

REMOVED_UNSEEN = _case(
    "removed-unseen",
    "n2 removes milk before it has heard that n1 has added it.",
    [
        _at(1, "partition", groups=[["n1"], ["n2"]]),
        _asks(10, "add milk", "n1"),
        _asks(30, "remove milk", "n2", "c2"),
        _at(300, "heal"),
        _asks(800, "read", "n2", "c2"),
    ],
    until=1_000,
    catalogue="S19",
    question="What did n2 know about milk when it removed it?",
)

TWO_ADD_ONE_REMOVES = _case(
    "two-add-one-removes",
    "n1 and n2 both add milk while they are cut off from each other. n3 hears of both adds and removes milk.",
    [
        _at(1, "partition", groups=[["n1"], ["n2", "n3"]]),
        _asks(10, "add milk", "n1"),
        _asks(30, "add milk", "n2", "c2"),
        _at(200, "heal"),
        _asks(700, "remove milk", "n3"),
        _asks(1_300, "read", "n1"),
    ],
    until=1_500,
    nodes=3,
    question="Milk was added twice, and n3 has seen both additions. How many does its removal undo?",
)

OFTEN_REMOVED = _case(
    "often-removed",
    "While n1 and n2 are cut off from each other, n1 adds milk once. n2 adds and removes it twice.",
    [
        _at(1, "partition", groups=[["n1"], ["n2"]]),
        _asks(10, "add milk", "n1"),
        *(_asks(20 + 40 * i, f"{'remove' if i % 2 else 'add'} milk", "n2", "c2") for i in range(4)),
        _at(400, "heal"),
        _asks(900, "read", "n2", "c2"),
    ],
    until=1_100,
    catalogue="S19",
    question="n2 has made more changes, and made them later. But had any of its removes seen n1's add?",
)

BOTH_REMOVE = _case(
    "both-remove",
    "n1 and n2 both hold milk and bread. While they are cut off from each other, n1 removes milk and n2 removes bread.",
    [
        _asks(10, "add milk", "n1"),
        _asks(30, "add bread", "n1"),
        _at(300, "partition", groups=[["n1"], ["n2"]]),
        _asks(320, "remove milk", "n1"),
        _asks(340, "remove bread", "n2", "c2"),
        _at(500, "heal"),
        _asks(1_000, "read", "n1"),
    ],
    until=1_200,
    question="Each replica knows of one remove. What should the set contain after they have merged their states?",
)

SIMILAR_NAMES = _case(
    "similar-names",
    'A client adds "oat milk", "Milk" and "crème: 0.2 l, low-fat". Then it adds and removes "milk" five times.',
    [*(_asks(10, f"add {element}", "n1") for element in ("oat milk", "Milk", "crème: 0.2 l, low-fat")),
     *(_asks(20, command, "n1") for command in ["add milk", "remove milk"] * 5)],
    until=900,
    question="An element can be any text. Does your set store and compare each element and each tag as a whole?",
)

SET = (ADDED_AGAIN, ADD_AND_REMOVE, STAYS_AWAY, REMOVED_UNSEEN, TWO_ADD_ONE_REMOVES, OFTEN_REMOVED, BOTH_REMOVE,
       SIMILAR_NAMES)


def storms(seeds, payload: type[Payload] = GCounter, nodes=3):
    """Returns random test cases in which messages are lost, duplicated or delayed, links fail and replicas restart.

    All faults end after 1.5 seconds, and every replica is read 1.5 seconds later.

    Args:
        seeds: each seed produces one case, and the same seed always produces the same case.
        payload: the data type whose operations the clients request, such as `ORSet`.
        nodes: the number of replicas.
    """
    return tuple(_storm(seed, payload, nodes) for seed in seeds)


def set_storms(seeds, nodes=3):
    """Random runs of a set; arguments as for storms."""
    return storms(seeds, ORSet, nodes)


def _storm(seed, payload, nodes):
    random = Random(f"storm/{seed}")
    servers = [f"n{i}" for i in range(1, nodes + 1)]
    links = [(source, target) for source in servers for target in servers if source != target]
    schedule, at = [], 0
    down: dict[str, int] = {}
    while (at := at + random.randint(10, 90)) < STORM_MS:
        for server in [server for server, until in down.items() if until <= at]:
            schedule.append(_at(down.pop(server), "restart", node=server))
        what = random.choice(["ask"] * 6 + ["lose", "double", "delay", "part", "heal", "crash"])
        source, target = random.choice(links)
        if what == "ask":
            schedule.append(_asks(at, random.choice(payload.examples), random.choice(servers),
                                  random.choice(["c1", "c2"])))
        elif what == "part":
            schedule.append(_at(at, "partition", groups=[[source]]))
        elif what == "heal":
            schedule.append(_at(at, "heal"))
        elif what == "crash" and source not in down:
            schedule.append(_at(at, "crash", node=source))
            down[source] = at + random.randint(5, 300)
        elif what != "crash":
            name, value = {"lose": ("loss", 0.5), "double": ("duplicate", 0.7), "delay": ("latency", [1, 300])}[what]
            schedule.append(_at(at, "link", source=source, target=target, **{name: value}))
    schedule += [_at(STORM_MS, "restart", node=server) for server in down]
    schedule.append(_at(STORM_MS, "heal"))
    schedule += [_at(STORM_MS, "link", source=source, target=target, loss=0, duplicate=0, latency=[5, 15])
                 for source, target in links]
    end = STORM_MS + QUIET_MS
    schedule += [_asks(end, "read", server, client) for server in servers for client in ("c1",)]
    return Case(f"storm-{seed}", "", sorted(schedule, key=lambda action: action["at"]), end + 500, nodes=nodes,
                clients=2, seed=seed)
