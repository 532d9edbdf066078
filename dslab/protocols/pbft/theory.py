"""The proofs about PBFT in part 2.5: their steps as properties, and a run for each assumption."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from dslab.sim import System, Trace, Violation, World, title, violation
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without
from dslab.sim.wording import listed

from . import cases, properties, protocol, variants

_PREPARED = ("prepared", "committed", "executed")


class TwoRounds(protocol.Replica):
    """A faulty replica that executes a request once it is prepared, without waiting for a quorum of `Commit`s."""

    def is_committed(self, slot: dict[str, Any]) -> bool:
        return True


def run_first(trace: Trace) -> str:
    """Returns a sentence that says which request each correct server in `trace` executed at sequence number 1."""
    ran: dict[str, str] = {}
    for world in trace.states():
        if world.changed and (slot := dict(_slots(world, "executed")).get(1)):
            ran.setdefault(world.changed.id, slot["request"][2] if slot["request"] else "the null request")
    return ", ".join(f"{server} runs {request}" for server, request in sorted(ran.items())) + "."


def _slots(world: World, *states: str) -> Iterator[tuple[int, dict[str, Any]]]:
    """The sequence numbers in these states at the server that has just changed, if it is correct."""
    if not world.changed.traitor:
        yield from ((int(number), slot) for number, slot in getattr(world.changed, "slots", {}).items()
                    if slot["state"] in states)


def _executed(world: World) -> dict[int, tuple[int, str]]:
    """For each sequence number, the view and the request with which a correct server ran it first."""
    for number, slot in _slots(world, "executed"):
        world.memory.setdefault(number, (slot["view"], slot["digest"]))
    return world.memory


def _told(digest: str) -> str:
    return f"`{digest.rpartition(' ')[2]}`"


@title("Lemma 2.5.1")
def correct_overlap(world: World) -> Violation | None:
    """Any two quorums share a correct server. This is checked for the quorums with which servers become prepared."""
    for _, slot in _slots(world, *_PREPARED):
        primary = world.servers[slot["view"] % len(world.servers)].id
        group = frozenset({primary, *(who for who, digest in slot["prepares"].items() if digest == slot["digest"])})
        if 2 * len(group) <= len(world.servers):         # no quorum at all, so the lemma does not speak of it
            continue
        world.memory[group] = True
        for other in world.memory:
            if all(world.nodes[who].traitor for who in group & other):
                return violation(f"the quorum of {listed(sorted(other))} shares no correct server with that of "
                                 f"{listed(sorted(group))}", nodes=sorted(group & other))
    return None


@title("Step 1")
def widely_prepared(world: World) -> Violation | None:
    """When a correct server runs a request, every quorum includes a correct server that was prepared for it."""
    n = len(world.servers)
    for number, slot in _slots(world, *_PREPARED):
        holders = world.memory.setdefault((number, slot["view"], slot["digest"]), set())
        holders.add(world.changed.id)
        if slot["state"] == "executed" and n - len(holders) >= world.changed.quorum:
            return violation(f"{world.changed.id} runs {_told(slot['digest'])}, although no correct server except "
                             f"{listed(sorted(holders))} is prepared for it", nodes=[world.changed.id], index=number)
    return None


@title("Step 4")
def reported(world: World) -> Violation | None:
    """The reports that begin a later view include a certificate for each number that was run."""
    for number, (view, digest) in _executed(world).items():
        for server in world.servers:
            begun = getattr(server, "new_view", None)
            if begun and begun.view > view and not any(
                    report.stable.sequence >= number
                    or any(one.sequence == number and one.view >= view for one in report.prepared)
                    for report in begun.proofs):
                return violation(f"{server.id} begins view {begun.view}, but no report mentions {_told(digest)}, which "
                                 f"was run as number {number}", nodes=[server.id], index=number)
    return None


@title("Step 6")
def carried_on(world: World) -> Violation | None:
    """In later views, a correct server accepts no other request under a number that was run."""
    executed = _executed(world)
    for number, slot in _slots(world, "pre-prepared", *_PREPARED):
        view, digest = executed.get(number, (slot["view"], slot["digest"]))
        if slot["view"] > view and slot["digest"] != digest:
            return violation(f"{world.changed.id} accepts {_told(slot['digest'])} as number {number} in view "
                             f"{slot['view']}, although {_told(digest)} was run under that number",
                             nodes=[world.changed.id], index=number)
    return None


@title("One request per number")
def runs_the_same(world: World) -> Violation | None:
    """No two correct servers run different requests under the same number."""
    for number, slot in _slots(world, "executed"):
        ran = world.memory.setdefault(number, {})
        ran.setdefault(world.changed.id, slot["digest"])     # in a later view it confirms a number, but runs nothing
        for who, digest in ran.items():
            if digest != ran[world.changed.id]:
                return violation(f"{who} has run {_told(digest)} as number {number}, but {world.changed.id} runs "
                                 f"{_told(slot['digest'])}", nodes=[who, world.changed.id], index=number)
    return None


def _system(case: Case, server: type[protocol.Replica] = protocol.Replica, **options: Any) -> System:
    """The class keeps its name and module, so that "Copy as code" names one that can be imported."""
    shows = (*server.shows, "quorum", "new_view")
    shown = type(server.__name__, (server,), {"__module__": server.__module__, "shows": shows})
    return protocol.cluster(case.nodes, clients=case.clients, server=shown, **options)


def _unknown_to_n4(case: Case) -> Case:
    """n4 misses the first request, so it really runs whatever a later view gives that number."""
    faults = [at(2, "partition", groups=[["n4"]]), at(95, "heal")]
    return case._replace(schedule=[*faults, *case.schedule], until=1_000)


_TWO = cases.TWO_LIARS
PROOF = Proof(
    _system,
    {"Lemma 1": correct_overlap, "Lemma 2": properties.prepared_agree, "step 1": widely_prepared, "step 4": reported,
     "step 6": carried_on, "Theorem 1": runs_the_same, "Theorem 2": properties.answers_are_true},
    {"M1": Without(_TWO, {}, kept=_TWO._replace(schedule=[one for one in _TWO.schedule if one.get("node") != "n2"])),
     "M2": Without(cases.ONE_MORE_NODE._replace(until=400), {"server": variants.MajorityQuorum}),
     "R9": Without(cases.TWO_STORIES._replace(until=400), {"server": variants.CountsVoices}),
     "R10": Without(cases.HASTY._replace(until=250), {"server": TwoRounds}),
     "R13": Without(_unknown_to_n4(cases.PRIMARY_CRASHES), {"server": variants.FreshViews}),
     "R17": Without(_unknown_to_n4(cases.NEW_PRIMARY_LIES), {"server": variants.TrustsNewPrimary}),
     "R2": Without(cases.FALSE_ANSWER._replace(until=200), {"client": variants.BelievesFirst})},
    part="2.5",
    formerly={"A1": "M1", "A2": "M2", "A3": "R9", "A4": "R10", "A5": "R13", "A6": "R17", "A7": "R2"},
)
