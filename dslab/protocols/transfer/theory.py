"""The proof about two-phase commit in part 3.5: its steps as properties, and a run for each assumption."""

from __future__ import annotations

from dslab.sim import Network, Node, System, title, violation
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without
from dslab.sim.properties import Violation, World
from dslab.sim.schedule import Action

from . import protocol
from .protocol import COORDINATOR, PAYEE, PAYER, Coordinator, Participant, Patient, Prepare, Vote
from .variants import Impatient

DECIDED = ("committed", "aborted")


class OneYesIsEnough(Coordinator):
    """The coordinator and one account are a majority of the three servers."""

    def on_vote(self, sender: str, m: Vote) -> None:
        if self.state == "asking":
            self.decide(m.yes)


class ForgetsItsDecision(Coordinator):
    """The disk says that the coordinator has asked for votes, but not what it has decided."""

    durable = {"asked": False}

    def on_start(self) -> None:
        self.state = "asking" if self.asked else "new"
        super().on_start()

    def on_begin_timeout(self) -> None:
        self.asked: bool = True
        super().on_begin_timeout()


class ForgetsItsVote(Patient):
    """Only the balance is on the disk."""

    durable = {"balance": Participant.durable["balance"]}

    def on_start(self) -> None:
        self.state, self.held = "new", 0


class VotesAgain(Patient):
    """Each request to prepare is treated as the first."""

    def on_prepare(self, sender: str, m: Prepare) -> None:
        self.state = "new"
        super().on_prepare(sender, m)


def _states(world: World) -> tuple[dict[str, str], dict[str, str]]:
    """Each server's state before and after this event. A crashed server counts with its last state."""
    before = world.memory.get("states", dict.fromkeys(world.nodes, "new"))
    after = world.memory["states"] = {**before, **{one.id: one.state for one in world.servers if one.status == "up"}}
    return before, after


@title("Step 1")
def decisions_are_final(world: World) -> Violation | None:
    """A server that has committed or aborted never changes its state again."""
    before, after = _states(world)
    for name in before:
        if before[name] in DECIDED and after[name] != before[name]:
            return violation(f"{name} had {before[name]}, but is now {after[name]}", nodes=[name])
    return None


@title("Step 2")
def commit_needs_every_yes(world: World) -> Violation | None:
    """If the coordinator commits, every participant has previously become prepared."""
    states, prepared = _states(world)[1], world.memory.setdefault("prepared", [])
    prepared += [name for name in (PAYER, PAYEE) if states[name] == "prepared" and name not in prepared]
    if states[COORDINATOR] == "committed" and (missing := [name for name in (PAYER, PAYEE) if name not in prepared]):
        return violation(f"{COORDINATOR} commits without a yes vote from {missing[0]}", nodes=[COORDINATOR, missing[0]])
    return None


@title("Step 3")
def prepared_ones_wait(world: World) -> Violation | None:
    """A prepared participant stays prepared until it adopts the coordinator's decision."""
    before, after = _states(world)
    for name in PAYER, PAYEE:
        if before[name] == "prepared" and after[name] not in ("prepared", after[COORDINATOR]):
            return violation(f'{name} changes from "prepared" to "{after[name]}", but {COORDINATOR} has made no '
                             "such decision", nodes=[name])
    return None


@title("Theorem 3.5.1")
def agreement(world: World) -> Violation | None:
    """No two servers decide differently."""
    deciders = {state: name for name, state in _states(world)[1].items()}
    if all(state in deciders for state in DECIDED):
        return violation(f"{deciders['committed']} has committed, but {deciders['aborted']} has aborted",
                         nodes=[deciders[state] for state in DECIDED])
    return None


@title("Theorem 3.5.2")
def voters_decide(world: World) -> bool:
    """The coordinator has decided, and no participant is still prepared."""
    states = _states(world)[1]
    return states[COORDINATOR] in DECIDED and "prepared" not in states.values()


def _system(case: Case, coordinator: type[Node] = Coordinator, account: type[Node] = Patient) -> System:
    return System({COORDINATOR: coordinator, PAYER: account, PAYEE: account}, network=Network(protocol.LATENCY),
                  options={"amount": 130 if case.name == "too-much" else protocol.AMOUNT}, name="transfer")


def _case(*faults: Action) -> Case:
    return Case("transfer", "", list(faults), 500, clients=0)


_LOST = at(35, "drop_next", source=COORDINATOR, target=PAYEE)
_CRASH = at(35, "crash", node=COORDINATOR)

PROOF = Proof(
    _system,
    {"step 1": decisions_are_final, "step 2": commit_needs_every_yes, "step 3": prepared_ones_wait,
     "Theorem 1": agreement, "Theorem 2": voters_decide},
    {"R2": Without(_case(at(1, "delay_next", source=PAYER, target=COORDINATOR, latency=50))._replace(name="too-much"),
                   {"coordinator": OneYesIsEnough}),
     "M3": Without(_case(_LOST, at(60, "crash", node=COORDINATOR), at(80, "restart", node=COORDINATOR)),
                   {"coordinator": ForgetsItsDecision}),
     "R7": Without(_case(at(1, "link", source=COORDINATOR, target=PAYER, duplicate=1),
                         at(21, "delay", message=1, by=50)),
                   {"account": VotesAgain}),
     "R10": Without(_case(_LOST), {"account": Impatient}),
     "M4": Without(_case(at(35, "crash", node=PAYEE), at(45, "restart", node=PAYEE)), {"account": ForgetsItsVote}),
     "M5": Without(_case(_CRASH), {}, kept=_case(_CRASH, at(300, "restart", node=COORDINATOR)))},
    eventually=("Theorem 2",),
    part="3.5",
    formerly={"A1": "R2", "A2": "M3", "A3": "R7", "A4": "R10", "A5": "M4", "A6": "M5"},
)
