"""The exercise in which a student writes a primary and its backup: the shop, its rules and its runs."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from random import Random
from typing import Any

from dslab.lessons.own_code.failover import LATEST, SLACK, ReplicaObserver
from dslab.lessons.own_code.failover_property import PROPERTY, failover_loses_nothing
from dslab.lessons.own_code.properties import WorldProperty
from dslab.protocols.failover.protocol import EVERY, LATENCY
from dslab.sim import Network, System, World, title
from dslab.sim.assumptions import CRASH_STOP, TIMELY, assumes
from dslab.sim.case import Case, at
from dslab.sim.observer import broken_rule, observed
from dslab.sim.properties import Violation
from dslab.sim.schedule import Action

PATIENCE = 5_000  # ms from a run's last action to its end


@title("Orders are stored once")
def orders_are_stored_once(world: World) -> Violation | str | None:
    """A server keeps each of its orders, has none twice, and has only orders that clients have placed."""
    placed = [request["command"] for request in world.history]
    for order in getattr(world.changed, "orders", ()):
        if order not in placed:
            return f"{world.changed.id} has stored {order!r}, which no client has ordered"
    return broken_rule(world, "orders")


@title("Store, then reply")
def stored_before_replying(world: World) -> Violation | str | None:
    """Only the backup sends Stored. Only a primary takes an order, and it confirms only what it and n2 have."""
    primary, backup = world.servers
    for _, _, order in getattr(primary, "history", ()):
        if order not in backup.orders:
            return f"n1 confirms {order!r}, which n2 does not have"
    return broken_rule(world, "replies")


@title("Heartbeats and takeover are on time")
@assumes(TIMELY)
def on_time(world: World) -> Violation | str | None:
    """n1 sends a heartbeat at least every 100 ms, and n2 takes over after 200 to 500 ms without one."""
    now_ms = world.time_us / 1000
    for server in world.servers:
        if server.status != "up":
            world.memory.pop(server.id, None)
            continue
        running_since_ms = world.memory.setdefault(server.id, now_ms)
        silence_ms = now_ms - max(running_since_ms, server.sign_of_life_ms)
        if server.id == "n1" and silence_ms > EVERY + SLACK:
            return f"n1 has not sent a heartbeat for more than {EVERY} ms"
        if server.role == "backup" and silence_ms > LATEST + SLACK:
            return f"n2 has heard nothing from n1 for more than {LATEST} ms, but is still the backup"
    return broken_rule(world, "timing")


RULES = (orders_are_stored_once, stored_before_replying, failover_loses_nothing, on_time)


def system(answer: Any, nodes: int = 2, *, clients: int = 2, always: Sequence[WorldProperty] = RULES) -> System:
    """Return the shop in which the check judges your class."""
    server = observed(answer, ReplicaObserver)
    shop = System(server, nodes, clients=clients, network=Network(LATENCY, fifo=True), always=always, name="your shop")
    shop.code = f"failover_server.system({server.__name__})"
    shop.imports = "from dslab.lessons.own_code import failover_server"
    return assumes(CRASH_STOP)(shop)


def cluster(answer: Any, your_property: Callable[..., Any] | None = None) -> System:
    """Return a shop whose two servers run your class. It checks your property if that passes, or else the course's."""
    shop = system(answer, always=[PROPERTY.for_lab(your_property)])
    shop.code = f"failover_server.cluster({answer.__name__}, {getattr(your_property, '__name__', None)})"
    return shop


def _order(ms: int, name: str, client: str = "c1", to: str | None = None) -> Action:
    return at(ms, "request", command=name, client=client, to=to)


def _lose(ms: int, kind: str) -> Action:
    source, target = ("n1", "n2") if kind == "Copy" else ("n2", "n1")
    return at(ms, "drop_next", source=source, target=target, type=kind)


def _delay(ms: int, kind: str, latency: int) -> Action:
    return _lose(ms, kind) | {"do": "delay_next", "latency": latency, "hold": True}


def _case(name: str, story: str, *actions: Action, seed: int = 1) -> Case:
    schedule = sorted(actions, key=lambda action: action["at"])
    has_backup = not any(action["do"] == "crash" and action["node"] == "n2" for action in schedule)
    until = schedule[-1]["at"] + PATIENCE
    return Case(name, story, schedule, until, nodes=2, clients=2, seed=seed, progress=has_backup)


def _random_case(seed: int) -> Case:
    random = Random(f"failover/{seed}")
    names = random.sample(["tea", "jam", "ink", "oil", "rye", "fig"], 4)
    actions = [_order(random.randrange(900), name, random.choice(["c1", "c2"])) for name in names]
    for source, target, slowest in (("n1", "n2", 200), ("n2", "n1", 500)):
        link = at(0, "link", source=source, target=target, latency=[15, slowest], loss=0.2, fifo=False)
        actions += [link, link | {"at": 1_500, "latency": list(LATENCY), "loss": 0}]
    ms = random.randrange(1_000)
    pause = [at(ms, "pause", node="n1"), at(ms + random.randrange(50, 900), "resume", node="n1")]
    partition = [at(ms, "partition", groups=[["n2"]]), at(ms + random.randrange(50, 900), "heal")]
    actions += random.choice([[], [at(ms, "crash", node="n1")], pause, partition])
    return _case(f"seed-{seed}", "", *actions, seed=seed)


def cases(seed: int = 0) -> list[Case]:
    """Return the prepared runs, and then random ones that depend on the seed."""
    a = _order(110, "a")
    b = _order(130, "b", "c2")
    later = _order(700, "b", "c2")
    crash = at(140, "crash", node="n1")
    pause = [at(140, "pause", node="n1"), _order(150, "b", "c2"), at(1_000, "resume", node="n1")]
    late_stored = [_delay(0, "Stored", 800), _lose(900, "Copy"), _order(905, "b")]
    return [
        _case("no-faults", "Nothing fails.", a, b, _order(900, "c")),
        _case("wrong-server", "c2 sends its order to the backup first.", _order(50, "b", "c2", to="n2"), a),
        _case("primary-crashes", "n1 crashes just after it gets an order.", a, crash, later),
        _case("no-heartbeat", "No heartbeat ever arrives.", at(1, "partition", groups=[["n2"]]), a, crash),
        _case("lost-copies", "The first three copies are lost.", *[_lose(0, "Copy")] * 3, a),
        _case("lost-stored", "The first two acknowledgements are lost.", *[_lose(0, "Stored")] * 2, a),
        _case("late-copy", "The first copy arrives after later ones.", _delay(0, "Copy", 1_500), a, b),
        _case("last-copy", "A copy arrives long after n1 has crashed.", _delay(0, "Copy", 1_500), a, crash, later),
        _case("late-stored", "An old acknowledgement arrives just after the copy of b is lost.", a, *late_stored),
        _case("pause", "n1 pauses for so long that n2 must suspect it.", a, *pause),
        _case("backup-crashes", "n2 crashes for good.", at(50, "crash", node="n2"), a, _order(6_000, "b", "c2")),
        *map(_random_case, range(seed, seed + 15)),
    ]
