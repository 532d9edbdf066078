"""The proof that Paxos chooses one value, in part 2.2: its steps as properties, and a run for each assumption."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NamedTuple

from dslab.sim import System, Violation, World, title, violation
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without
from dslab.sim.wording import listed

from . import cases, properties, protocol, variants
from .properties import told


class Watched(protocol.Proposer):
    """Shows the promises from which it has picked its value, because the proof speaks of them."""

    shows = (*protocol.Proposer.shows, "used")
    _keeps_rules = True

    def on_start(self) -> None:
        self.used: dict[str, Any] = {}
        super().on_start()

    def pick(self, promises: dict[str, Any]) -> Any:
        self.used = dict(promises)
        return super().pick(promises)


class _Proposal(NamedTuple):
    """Its `reports` are the ballots that its promises have reported, by acceptor."""

    ballot: list[Any]
    value: Any
    proposer: str
    reports: dict[str, Any]
    accepted_by: set[str]


def _chosen_and_higher(world: World) -> Iterator[tuple[_Proposal, _Proposal]]:
    """Each proposal that a majority has accepted so far, with each proposal under a higher ballot."""
    node, made = world.changed, world.memory
    if getattr(node, "phase", None) == "accept":
        reports = {acceptor: ballot for acceptor, (ballot, _) in node.used.items()}
        made.setdefault((told(node.ballot), node.value), _Proposal(node.ballot, node.value, node.id, reports, set()))
    if getattr(node, "accepted_ballot", None):
        made[told(node.accepted_ballot), node.accepted_value].accepted_by.add(node.id)
    for chosen in made.values():
        if 2 * len(chosen.accepted_by) > len(properties.acceptors(world)):
            yield from ((chosen, higher) for higher in made.values() if higher.ballot > chosen.ballot)


@title("Lemma 2.2.2")
def never_back(world: World) -> Violation | None:
    """The ballots that an acceptor promises or accepts never decrease."""
    node, memory = world.changed, world.memory
    for field in ("promised", "accepted_ballot"):
        ballot = getattr(node, field, None)
        if ballot and ballot != memory.get((node.id, field)):
            if ballot < (highest := memory.get(node.id, ballot)):
                verb = "accepts under" if node.accepted_ballot == ballot else "promises"
                return violation(f"{node.id} {verb} ballot {told(ballot)} after replying to ballot {told(highest)}",
                                 nodes=[node.id])
            memory[node.id] = memory[node.id, field] = ballot
    return None


@title("Step 2")
def overlap(world: World) -> Violation | None:
    """The promises for a higher ballot include one from an acceptor of the chosen proposal."""
    for chosen, higher in _chosen_and_higher(world):
        if not chosen.accepted_by & set(higher.reports):
            return violation(f"{listed(sorted(chosen.accepted_by))} have chosen {chosen.value}, but {higher.proposer} "
                             f"has heard only from {listed(higher.reports)}", nodes=[higher.proposer])
    return None


@title("Step 4")
def reported(world: World) -> Violation | None:
    """One of the promises for a higher ballot reports the chosen ballot or a higher one."""
    for chosen, higher in _chosen_and_higher(world):
        if not any(ballot and ballot >= chosen.ballot for ballot in higher.reports.values()):
            return violation(f"{chosen.value} is chosen under {told(chosen.ballot)}, but no promise for "
                             f"{told(higher.ballot)} has reported that ballot or a higher one", nodes=[higher.proposer])
    return None


@title("Step 7")
def carried_on(world: World) -> Violation | None:
    """Every proposal with a higher ballot than a chosen one has the chosen value."""
    for chosen, higher in _chosen_and_higher(world):
        if higher.value != chosen.value:
            return violation(f"{chosen.value} is chosen under {told(chosen.ballot)}, but {higher.proposer} has "
                             f"proposed {higher.value} under {told(higher.ballot)}", nodes=[higher.proposer])
    return None


def _system(case: Case, proposer: type[protocol.Proposer] = protocol.Proposer, **options: Any) -> System:
    """The class keeps its name and module, so that "Copy as code" names one that can be imported."""
    watched = type(proposer.__name__, (Watched, proposer), {"__module__": proposer.__module__})
    return cases.stage(case.nodes, proposer=watched, **options)


FIRST_PROMISE = cases.OWN_MIND._replace(
    name="first-promise",
    shows="p1 gets v accepted by a1 and a2. Then p2, which wants w, hears from a3 before it hears from a2.",
    schedule=[at(1, "link", source="a2", target="p2", latency=20), *cases.OWN_MIND.schedule],
)

PROOF = Proof(
    _system,
    {"Lemma 1": properties.one_value_per_ballot, "Lemma 2": never_back, "step 2": overlap, "step 4": reported,
     "step 7": carried_on, "the theorem": properties.agreement},
    {"R1": Without(cases.SAME_NUMBER, variants.roles(variants.LocalBallots)),
     "R4": Without(FIRST_PROMISE, variants.roles(variants.HalfIsEnough)),
     "R5": Without(cases.OWN_MIND, variants.roles(variants.OwnValue)),
     "R7": Without(cases.LATE_ACCEPT, variants.roles(variants.Hasty)),
     "R3": Without(cases.OWN_MIND, variants.roles(variants.Silent)),
     "M2": Without(cases.RESTARTED_ACCEPTOR, variants.roles(variants.Forgetful))},
    part="2.2",
    formerly={"A1": "R1", "A2": "R4", "A3": "R5", "A4": "R7", "A5": "R3", "A6": "M2"},
)
