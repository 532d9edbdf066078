"""The proof of Ricart and Agrawala's algorithm, in part 2.7: its steps as properties, and a run for each assumption."""

from typing import Any

from dslab.sim import System, World, title
from dslab.sim.assumptions import CRASH_STOP, ONCE, assumes
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without

from . import properties, protocol, variants


@title("Step 1")
def all_replied(world: World) -> str | None:
    """A server enters only when all others have replied."""
    node = world.changed
    if getattr(node, "awaited", None) and "wanted" not in node.state.values():
        return f"{node.id} has entered without a reply from {node.awaited[0]}"
    return None


@assumes(CRASH_STOP, ONCE)
@title("Lemma 2.7.1")
def smaller_first(world: World) -> str | None:
    """No server holds a lock while a smaller request for it is open."""
    requests = sorted((lock, time, server.id, server.state[lock]) for server in world.servers
                      if server.status in properties.ALIVE for lock, time in server.mine.items())
    smallest: dict[str, str] = {}
    for lock, time, name, state in requests:
        if state == "held" and lock in smallest:
            return (f"{name} holds lock {lock} with request ({time}, {name}), but the smaller request {smallest[lock]} "
                    "is open")
        if state != "released":
            smallest.setdefault(lock, f"({time}, {name})")
    return None


TIE = Case("tie", "n1 and n2 request the lock at the same time. n3 does not want it.", [], until=250, clients=0)
CRASH = TIE._replace(name="crash", schedule=[at(15, "crash", node="n3")])
LOSS = TIE._replace(name="loss", schedule=[at(15, "drop_next", source="n3", target="n1")])
LATE = TIE._replace(name="late", shows="n1 replies to n2, and then requests the lock while n2 is still waiting for n3.",
                    schedule=[at(1, "delay_next", source="n2", target="n3", latency=30)])


def _system(case: Case, **change: Any) -> System:
    return protocol.cluster(case.nodes, starts=(25 if case.name == "late" else 10, 10, None), **change)


PROOF = Proof(
    _system,
    {"step 1": all_replied, "Lemma 1": smaller_first, "Theorem 1": properties.one_holder,
     "Lemma 2": properties.no_deadlock, "Theorem 2": properties.all_served},
    {"M1": Without(CRASH, {}, kept=TIE),
     "M2": Without(LOSS, {}, kept=TIE),
     "M3": Without(TIE, {"orders": ("AB", "BA")}),
     "R2": Without(LATE, {"server": variants.OwnClock}),
     "R3": Without(TIE, {"server": variants.IgnoresNames}),
     "R5": Without(TIE, {"server": variants.MajorityIsEnough})},
    eventually=("Theorem 2",), part="2.7",
)
