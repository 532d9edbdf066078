"""Runs of replicated stores worth keeping: each shows what a rule about quorums is good for, or what it is not.

Every link takes 10 ms unless a case says otherwise, so the order of messages is the one that is told. A write that a
client asks for at 195 ms reaches its coordinator at 205; by 229 that has heard R replicas and sent the value.
"""

from __future__ import annotations

from random import Random
from typing import Any

from dslab.sim import System, simulate
from dslab.sim.case import Case
from dslab.sim.case import at as _at


def _slow(at, source, *targets, ms=400):
    return [_at(at, "link", source=source, target=target, latency=[ms, ms]) for target in targets]


def _fast(at, source, *targets):
    return _slow(at, source, *targets, ms=10)


def _deaf(at, source, *targets, loss=1):
    """What a server sends from now on is lost."""
    return [_at(at, "link", source=source, target=target, loss=loss) for target in targets]


def _asks(at, client, command, to):
    """A request that reaches its server 5 ms later than `at`."""
    return _at(at - 5, "request", command=command, to=to, client=client)


HALF_WRITTEN = Case(
    "half-written",
    "All replicas hold x=0. A write of x=1 is still running and has reached only n1. c2 reads at n1, and later c3 "
    "reads at n2.",
    [
        _asks(10, "c1", "x=0", "n1"),
        *_slow(220, "n1", "n2", "n3"),
        _asks(200, "c1", "x=1", "n1"),
        *_fast(232, "n1", "n2"),
        _asks(235, "c2", "x", "n1"),
        *_slow(255, "n1", "n2"),
        _asks(280, "c3", "x", "n2"),
        *_fast(460, "n1", "n2", "n3"),
    ],
    until=1_500,
    clients=3,
    catalogue="S6",
    question="Suppose that c2 reads 1 before c3 asks. Which replicas answer c3's read, and does anything guarantee "
             "that they hold 1?",
)

UNKNOWN_WRITE = Case(
    "unknown-write",
    "The write of 1 reaches only n1, which is then cut off, and c1 is told that the write failed. Later c2 and c3 "
    "read.",
    [
        _asks(10, "c1", "x=0", "n1"),
        _asks(200, "c1", "x=1", "n1"),
        *_deaf(220, "n1", "n2", "n3"),
        _asks(300, "c2", "x", "n2"),
        *_deaf(900, "n1", "n2", "n3", loss=0),
        _asks(920, "c2", "x", "n1"),
        *_slow(985, "n1", "n3"),
        _asks(990, "c3", "x", "n3"),
    ],
    until=1_500,
    clients=3,
    progress=False,
    catalogue="S7",
    question="c1 was told that its write failed. What do the replicas hold at that moment, and what may a read return?",
)

HOMES_CUT_OFF = Case(
    "homes-cut-off",
    "n1, n2 and n3 store key b. While n1 and n2 are cut off, n3 writes b=1 and n4 stands in. Later c2 reads at n1.",
    [
        _asks(10, "c1", "b=0", "n1"),
        _at(200, "partition", groups=[["n1", "n2"], ["n3", "n4"]]),
        _asks(250, "c1", "b=1", "n3"),
        _at(700, "heal"),
        *_slow(701, "n3", "n1", ms=60),
        _asks(750, "c2", "b", "n1"),
        _asks(1_500, "c3", "b", "n1"),
    ],
    until=2_500,
    nodes=4,
    clients=3,
    progress=False,
    catalogue="S8",
    question="Which servers have stored b=1 when c1's write is acknowledged, and which of them does a read at n1 "
             "contact?",
)

SLOW_CLOCK = Case(
    "slow-clock",
    "n2's clock is half a second behind. c1 writes x=1 at n1, then c2 writes x=2 at n2, and c3 reads x.",
    [
        _at(2, "skew", node="n2", offset=-500),
        _asks(600, "c1", "x=1", "n1"),
        _asks(800, "c2", "x=2", "n2"),
        _asks(1_000, "c3", "x", "n3"),
    ],
    until=2_000,
    clients=3,
    catalogue="F11",
    question="x=2 was written after x=1 was acknowledged. What do the two clocks say about that?",
)

TWO_CARTS = Case(
    "two-carts",
    "At the same time, c1 puts milk into an empty cart at n1, and c2 puts bread into it at n3. Then c3 uses the cart.",
    [
        _asks(10, "c1", "cart+milk", "n1"),
        _asks(12, "c2", "cart+bread", "n3"),
        _asks(300, "c3", "cart", "n2"),
        _asks(400, "c3", "cart+eggs", "n2"),
        _asks(600, "c1", "cart", "n1"),
    ],
    until=1_500,
    clients=3,
    catalogue="S9",
)

SAME_DOOR = TWO_CARTS._replace(
    name="same-door",
    shows="At the same time, c1 puts milk into an empty cart and c2 puts bread into it. Both writes go through n1.",
    schedule=[{**act, "to": "n1"} if act["do"] == "request" else act for act in TWO_CARTS.schedule],
    question="n1 numbers the writes 1 and 2. Had the second writer seen the first write?",
)

FAST_CLOCK = TWO_CARTS._replace(
    name="fast-clock",
    shows="n1's clock is half a second ahead. c1 adds milk at n1. Then c2 sees the milk and adds bread at n3.",
    schedule=[
        _at(2, "skew", node="n1", offset=500),
        _asks(10, "c1", "cart+milk", "n1"),
        _asks(200, "c2", "cart+bread", "n3"),
        _asks(400, "c3", "cart", "n2"),
    ],
    question="c2's cart was written later and contains both items. What does n1's clock say about the order of the "
             "writes?",
)

THREE_CARTS = TWO_CARTS._replace(
    name="three-carts",
    shows="At the same time, three clients each put one item into an empty cart: milk, bread and eggs.",
    schedule=[_asks(10, "c1", "cart+milk", "n1"), _asks(11, "c2", "cart+bread", "n2"),
              _asks(12, "c3", "cart+eggs", "n3"), _asks(300, "c1", "cart", "n2")],
    question="None of the three writes has seen either of the others. How many of them must a replica keep?",
)

COMES_LATE = TWO_CARTS._replace(
    name="comes-late",
    shows="c1 puts milk into the cart. c2 sees it and adds bread. Only then does the first write reach n3.",
    schedule=[*_slow(25, "n1", "n3", ms=300), _asks(10, "c1", "cart+milk", "n1"), _asks(150, "c2", "cart+bread", "n2"),
              _asks(600, "c3", "cart", "n3")],
    question="A replica receives a write that it already knows about. How can it tell this from the vectors?",
)

COMES_TWICE = TWO_CARTS._replace(
    name="comes-twice",
    shows="c1 adds milk, and every message from n1 arrives twice.",
    schedule=[*[_at(1, "link", source="n1", target=other, duplicate=1.0) for other in ("n2", "n3")],
              _asks(10, "c1", "cart+milk", "n1"), _asks(300, "c2", "cart", "n2")],
    question="A write arrives again, with the same vector. Should the replica keep it twice?",
)

SAME_MILK = TWO_CARTS._replace(
    name="same-milk",
    shows="c1 and c2 both put milk into an empty cart at the same time, at n1 and n3.",
    schedule=[_asks(10, "c1", "cart+milk", "n1"), _asks(12, "c2", "cart+milk", "n3"), _asks(300, "c3", "cart", "n2")],
    question="The two writes have the same value. Does that mean that one has seen the other?",
)

BOTH_AGAIN = TWO_CARTS._replace(
    name="both-again",
    shows="c1 adds milk, then c2 adds bread. Later both add one more item at the same time.",
    schedule=[_asks(10, "c1", "cart+milk", "n1"), _asks(150, "c2", "cart+bread", "n3"),
              _asks(300, "c1", "cart+eggs", "n1"), _asks(302, "c2", "cart+tea", "n3"), _asks(600, "c3", "cart", "n2")],
    question="Two vectors name the same clients. What must hold for each entry if one write has seen the other?",
)

ONE_OF_TWO = TWO_CARTS._replace(
    name="one-of-two",
    shows="Only n3 holds c2's bread. c1 adds three items at n1, and the first of these writes reaches n3 last.",
    schedule=[_asks(10, "c1", "cart+milk", "n1"), _asks(12, "c2", "cart+bread", "n3"), *_slow(30, "n3", "n1", "n2"),
              *_slow(30, "n1", "n3", ms=300), *_fast(100, "n1", "n3"), _asks(120, "c1", "cart+eggs", "n1"),
              _asks(220, "c1", "cart+tea", "n1"), *_fast(400, "n3", "n1", "n2"), _asks(700, "c3", "cart", "n2")],
    question="How does the write that arrives at n3 compare with each sibling that n3 holds?",
)

# What is written before a student's own actions begin.
X_IS_ZERO = [_at(10, "request", client="c1", command="x=0", to="n1")]
B_IS_ZERO = [_at(10, "request", client="c1", command="b=0", to="n1")]
CARTS = (TWO_CARTS, SAME_DOOR, FAST_CLOCK, THREE_CARTS, COMES_LATE, COMES_TWICE, SAME_MILK, BOTH_AGAIN, ONE_OF_TWO)


def busy_carts(seeds):
    """Runs in which four clients fill one cart while messages come late and twice.

    Args:
        seeds: one run for each.
    """
    return tuple(_busy_cart(seed) for seed in seeds)


def _busy_cart(seed):
    random, servers = Random(f"carts/{seed}"), ("n1", "n2", "n3")
    schedule = [_at(1, "link", source=a, target=b, latency=[1, random.choice([5, 40, 250])],
                    duplicate=random.choice([0, 0, 0.5])) for a in servers for b in servers if a != b]
    schedule += [_asks(10 + 25 * i + random.randint(0, 20), f"c{random.randint(1, 4)}",
                       "cart" if random.random() < 0.3 else f"cart+i{i}", random.choice(servers)) for i in range(30)]
    schedule += [_asks(2_500 + 100 * i, f"c{i}", "cart", server) for i, server in enumerate(servers, 1)]
    return Case(f"busy-{seed}", "Four clients fill one cart. Messages are delayed and duplicated.",
                sorted(schedule, key=lambda act: act["at"]), 5_000, clients=4, seed=seed, catalogue="S9",
                question="Of the writes that reached this replica, which had seen which others?")


SHOPPING = [
    _at(100, "request", client="c1", command="cart+milk", to="n1"),
    _at(300, "request", client="c2", command="cart+bread", to="n3"),
    _at(500, "heal"),
    _at(600, "request", client="c3", command="cart", to="n2"),
    _at(700, "request", client="c3", command="cart", to="n3"),
    _at(800, "request", client="c3", command="cart", to="n2"),
]

SHOPPING_WITH_LATE_READ = [  # released notebooks still use SHOPPING
    *(action for action in SHOPPING if action.get("client") != "c3"),
    _at(520, "request", client="c3", command="cart", to="n2"),
    _at(600, "request", client="c3", command="cart", to="n3"),
    _at(870, "request", client="c3", command="cart", to="n2"),  # so late that the final carts have room for a label
]

SIMULTANEOUS_SHOPPING = [  # c1 and c2 fill the same empty cart, and then c1 looks for its milk
    _asks(10, "c1", "cart+milk", "n1"),
    _asks(12, "c2", "cart+bread", "n3"),
    _asks(305, "c1", "cart", "n1"),
]

SLOW_WRITE = [
    _at(5, "request", client="c1", command="x=3", to="n1"),
    _at(150, "link", source="n1", target="n2", latency=50),
    _at(150, "link", source="n1", target="n3", latency=120),
    _at(200, "request", client="c1", command="x=5", to="n1"),
]

MISSED_WRITE = [  # n3 is cut off while x=5 is written
    _at(5, "request", client="c1", command="x=3", to="n1"),
    _at(150, "partition", groups=[["n1", "n2"], ["n3"]]),
    _at(200, "request", client="c1", command="x=5", to="n1"),
    _at(300, "heal"),
]

LAGGING_REPLICA = [  # x=5 reaches n3 late; c2 reads at n1, at n3, and at n1 again
    _asks(10, "c1", "x=3", "n1"),
    *_slow(150, "n1", "n3", ms=100),
    _asks(200, "c1", "x=5", "n1"),
    _asks(230, "c2", "x", "n1"),
    _asks(270, "c2", "x", "n3"),
    _asks(310, "c2", "x", "n1"),
]


def write_then_read(store: System) -> list[dict[str, Any]]:
    """Returns a schedule in which c1 writes x=5 over slow links, and c2 reads x at n3 just after the write ends.

    `store` is the system that will run the schedule. It is simulated once to find out when the write ends.
    """
    finished_ms = simulate(store, seed=1, schedule=SLOW_WRITE, until=700).history[-1]["completed_us"] // 1000
    return [*SLOW_WRITE, _at(finished_ms + 2, "request", client="c2", command="x", to="n3")]
