"""The exercise in which a student states that Paxos chooses at most one value, given the acceptors' votes."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from random import Random
from typing import Any

from dslab.protocols.paxos import cases, properties, variants
from dslab.sim import World, simulate

from .properties import Example, History, PropertyTask


def _has_two_chosen(votes: list[Any], acceptors: int) -> bool:
    support = Counter((ballot, value) for _, ballot, value in set(votes))
    return len({value for (_, value), voters in support.items() if 2 * voters > acceptors}) > 1


def _record(world: World) -> History | None:
    node = world.changed
    ballot = getattr(node, "accepted_ballot", None)
    if ballot is None or world.lost_in_crash:
        return None
    vote = node.id, tuple(ballot) if isinstance(ballot, list) else ballot, node.accepted_value
    votes = world.memory.setdefault("votes", [])
    if vote in votes:
        return None
    votes.append(vote)
    return votes, len(properties.acceptors(world))


def _examples() -> Iterator[Example]:
    for case, classes, question in [
        (cases.CALM, {}, "Two ballots succeed. How many different values do they carry?"),
        (cases.SPLIT, {}, "Is every accepted value also chosen?"),
        (cases.OWN_MIND, {"proposer": variants.OwnValueProposer}, "What has a majority accepted, now or earlier?"),
    ]:
        trace = simulate(cases.stage(**classes), seed=1, schedule=case.schedule, until=case.until)
        yield Example("These votes were recorded in a run.", PROPERTY.history_of(trace), question)
    w_twice = [("a1", (3, "p2"), "w"), ("a2", (3, "p2"), "w")]
    v_once = ("a3", (1, "p1"), "v")
    yield Example(
        "a3 and a1 accept v under different ballots.",
        ([v_once, ("a1", (2, "p1"), "v"), *w_twice], 3),
        "Under which ballot has a majority accepted v?",
    )
    yield Example("a3 receives the same `Accept` twice.", ([v_once, v_once, *w_twice], 3), "Who has accepted v?")
    yield Example(
        "Two acceptors accept v, and two accept w.",
        ([v_once, ("a4", (1, "p1"), "v"), *w_twice], 4),
        "How many of four acceptors form a majority?",
    )


def _draw(random: Random) -> History:
    names = [f"a{number}" for number in range(1, random.randint(3, 5) + 1)]
    votes = []
    for _ in range(random.randint(0, 4)):
        ballot = random.randint(1, 3), random.choice(["p1", "p2"])
        value = random.choice("vwx")
        votes += [(name, ballot, value) for name in random.choices(names, k=random.randint(1, len(names) + 2))]
    random.shuffle(votes)
    return votes, len(names)


PROPERTY = PropertyTask("paxos-property", properties.agreement, _has_two_chosen, _record, _examples, _draw)
