"""The exercise in which a student states that a failover loses no order that the old primary confirms."""

from __future__ import annotations

from collections.abc import Iterator
from random import Random
from typing import Any

from dslab.lessons.own_code.properties import Example, History, PropertyTask
from dslab.protocols.failover import cases, protocol, synchronous
from dslab.sim import System, World, simulate, title

Entry = tuple[str, str, Any]  # the server, its action, and an order or a list of orders


def lost_order(history: list[Entry]) -> str | None:
    """Return a sentence about an order that n1 confirms at any time, and that n2 lacks when it takes over."""
    confirmed = [value for server, _, value in history if server == "n1"]
    for _, action, value in history:
        for order in confirmed:
            if action == "takes over" and order not in value:
                return f"n2 has taken over without {order!r}, which n1 has confirmed"
    return None


def _record(world: World) -> History | None:
    history = world.memory.setdefault("history", [])
    new = [tuple(entry) for entry in getattr(world.changed, "history", ()) if tuple(entry) not in history]
    history += new
    return (history,) if new else None


@title("A failover loses nothing")
def failover_loses_nothing(world: World) -> str | None:
    """A backup that takes over has every order that the old primary ever confirms."""
    recorded = _record(world)
    return lost_order(*recorded) if recorded else None


def _history_of_pause(shop: System) -> History:
    """Return the history of one of the course's shops, in a run in which n1 pauses until it has been replaced."""
    trace = simulate(shop, seed=1, schedule=cases.SPLIT_BRAIN, until=4_000)
    ordered = {(request["client"], request["number"]): request["command"] for request in trace.history}
    by_event: dict[Any, Entry] = {}
    for reply in trace.messages:
        if reply.type == "ClientReply" and reply.fields["ok"]:
            by_event[reply.sent_event] = (reply.source, "confirms", ordered[reply.target, reply.fields["number"]])
    takeover = next(event.id for event in trace.events if event.detail == "silence")
    by_event[takeover] = ("n2", "takes over", trace.state_at(takeover)["n2"]["orders"])
    return ([by_event[event] for event in sorted(by_event)],)


def _examples() -> Iterator[Example]:
    a = ("n1", "confirms", "a")
    b = ("n1", "confirms", "b")
    takeover = ("n2", "takes over", ["a"])
    compare = "Which orders does n1 confirm, and which does n2 have when it takes over?"
    yield Example("n2 takes over after two orders.", ([a, b, takeover],), compare)
    yield Example("n2 never takes over.", ([a, b],), "What does the property demand before a takeover?")
    yield Example("n1 was only slow.", ([a, takeover, b],), "Does it matter when n1 confirms an order?")
    yield Example("n1 crashes before it can confirm a.", ([takeover],), "May n2 have an order that is not confirmed?")
    alone = [a, takeover, ("n2", "confirms", "b")]
    yield Example("n2 continues alone.", (alone,), "Whose confirmations is the property about?")
    yield Example("n1 pauses in the asynchronous shop.", _history_of_pause(protocol.cluster()), compare)
    yield Example("n1 pauses in the synchronous shop.", _history_of_pause(synchronous.cluster()), compare)


def _draw(random: Random) -> History:
    names = random.sample(["a", "b", "c", "d", "tea", "jam"], random.randint(1, 6))
    stored = [name for name in names if random.random() < 0.7]
    history: list[Entry] = [("n1", "confirms", name) for name in random.choices(names, k=random.randint(0, 4))]
    if random.random() < 0.9:
        place = random.randint(0, len(history))
        history.insert(place, ("n2", "takes over", stored))
        for name in random.choices(names, k=random.randint(0, 2)):
            history.insert(random.randint(place + 1, len(history)), ("n2", "confirms", name))
    return (history,)


def _is_violated(history: list[Entry]) -> bool:
    return lost_order(history) is not None


PROPERTY = PropertyTask("failover-property", failover_loses_nothing, _is_violated, _record, _examples, _draw)
