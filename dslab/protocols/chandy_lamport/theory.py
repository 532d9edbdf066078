"""The proof that the snapshot is consistent, in part 4.7: its steps as properties, and a run for each assumption."""

from __future__ import annotations

from dslab.sim import System, Violation, World, title, violation
from dslab.sim.assumptions import FIFO, RELIABLE, assumes
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without

from . import protocol, variants


def _inside_cut(world: World) -> set[int]:
    """The changes of balances before their recording. No two payments are equal, so -10 is a send, 10 its receipt."""
    bank, memory = world.changed, world.memory
    changes: set[int] = memory.setdefault("changes", set())
    if hasattr(bank, "balance") and bank.recorded is None:
        changes.add(bank.balance - memory.get(bank.id, bank.balance))
        memory[bank.id] = bank.balance
    return changes


@title("Lemma 4.7.2")
@assumes(RELIABLE)
def finishes(world: World) -> bool:
    """Every bank records its balance, and receives a marker on each incoming channel."""
    return bool(protocol.snapshot_complete(world))


@title("Step 1")
def records_once(world: World) -> Violation | None:
    """No bank changes its recorded balance."""
    bank = world.changed
    if getattr(bank, "recorded", None) is None or world.memory.setdefault(bank.id, bank.recorded) == bank.recorded:
        return None
    return violation(f"{bank.id} first recorded {world.memory[bank.id]}, but has now recorded {bank.recorded}",
                     nodes=[bank.id])


@title("Step 2")
@assumes(RELIABLE, FIFO)
def no_orphan(world: World) -> Violation | None:
    """A transfer that is sent outside the cut is also received outside it."""
    inside = _inside_cut(world)
    for _, payer, receiver, amount in protocol.Bank.payments:
        if amount in inside and -amount not in inside:
            return violation(f"{payer} paid {amount} after recording, but {receiver} received it before recording",
                             nodes=[receiver])
    return None


@title("Step 4")
@assumes(RELIABLE, FIFO)
def channels_are_exact(world: World) -> Violation | None:
    """Once its marker has arrived, a channel's record holds exactly the money in transit."""
    inside = _inside_cut(world)
    for _, payer, receiver, amount in protocol.Bank.payments:
        bank = world.nodes[receiver]
        in_transit = amount if -amount in inside and amount not in inside else 0
        if hasattr(bank, "waiting") and payer not in bank.waiting and bank.channels[payer] != in_transit:
            return violation(f"{receiver} has recorded {bank.channels[payer]} for the channel from {payer}, but the "
                             f"cut has {in_transit} in transit on that channel", nodes=[receiver])
    return None


def _system(case: Case, server: type[protocol.Bank] = protocol.Server) -> System:
    return protocol.cluster(case.nodes, server=server)


CALM = Case("two-payments", "n1 starts the snapshot and pays 10 to n3. Then n2 pays 20 to n1.", [], 600, clients=0)

PROOF = Proof(
    _system,
    {"Lemma 2": finishes, "step 1": records_once, "step 2": no_orphan, "step 4": channels_are_exact},
    {"M1": Without(CALM._replace(schedule=[at(180, "crash", node="n3")]), {}, CALM),
     "M2": Without(CALM._replace(schedule=[at(150, "drop_next", source="n2", target="n1")]), {}, CALM),
     "M3": Without(CALM._replace(schedule=[at(180, "delay", message=1, by=150)]), {}, CALM),
     "R2": Without(CALM, {"server": variants.LateMarkers}),
     "R4": Without(CALM, {"server": variants.RecordsAgain}),
     "R5": Without(CALM, {"server": variants.RecordsUntilLastMarker}),
     "R7": Without(CALM, {"server": variants.BalancesOnly})},
    eventually=("Lemma 2",), part="4.7",
)
