"""The proofs of part 2.6: their steps as properties, and a run without each assumption."""

from typing import Any

from dslab.sim import World, title
from dslab.sim.proof import Proof, Without

from . import cases, variants
from .protocol import Entry, cluster, running, same_order


def _known(*servers: Any) -> list[Entry]:
    return [entry for server in servers for entry in (*server.delivered, *server.queue)]


@title("Step 1")
def timestamps_increase(world: World) -> str | None:
    """The timestamps that a server sends strictly increase."""
    for server in running(world):
        # A server sends its clock exactly when it queues an update (R1, R5).
        count, last_sent = world.memory.get(server.id, (0, None))
        if len(_known(server)) > count:
            if last_sent is not None and server.clock <= last_sent:
                return f"{server.id} sends timestamp {server.clock}, although it has already sent {last_sent}"
            world.memory[server.id] = (len(_known(server)), server.clock)
    return None


@title("Step 2")
def no_gaps(world: World) -> str | None:
    """A server has all of a sender's updates up to the latest timestamp received from that sender."""
    for server in running(world):
        for stamp, sender, text in _known(*running(world)):
            if stamp <= server.heard.get(sender, 0) and [stamp, sender, text] not in _known(server):
                return (f"{server.id} has received timestamp {server.heard[sender]} from {sender}, but lacks its "
                        f"update {text}")
    return None


@title("Step 3")
def clock_keeps_up(world: World) -> str | None:
    """A server's clock is at least the timestamp of each update that it has."""
    return next((f"{server.id} has an update with timestamp {stamp}, but its clock is {server.clock}"
                 for server in running(world) for stamp, _, _ in _known(server) if server.clock < stamp), None)


@title("Step 4")
def only_stable(world: World) -> str | None:
    """A server delivers only stable updates."""
    return next((f"{server.id} delivers {text}, which is not stable" for server in running(world)
                 for stamp, _, text in server.delivered if min(server.heard.values()) < stamp), None)


@title("Step 5")
def queues_sorted(world: World) -> str | None:
    """Every queue is in timestamp order."""
    return next((f"{server.id}'s queue is not in timestamp order"
                 for server in running(world) if server.queue != sorted(server.queue)), None)


@title("Step 7")
def all_receive(world: World) -> bool:
    """Both updates enter the queue of every server."""
    return sum(len(_known(server)) >= 2 for server in running(world)) == len(world.servers)


@title("Step 8")
def all_hear(world: World) -> bool:
    """Every server receives a timestamp of at least 1 (that of the updates) from every other server."""
    return sum(min(server.heard.values()) >= 1 for server in running(world)) == len(world.servers)


@title("All deliver")
def all_deliver(world: World) -> bool:
    """Every server delivers both updates."""
    return sum(len(server.delivered) >= 2 for server in running(world)) == len(world.servers)


PROOF = Proof(
    lambda case, **change: cluster(case.nodes, **change),
    {"step 1": timestamps_increase, "step 2": no_gaps, "step 3": clock_keeps_up, "step 4": only_stable,
     "step 5": queues_sorted, "Theorem 1": same_order, "step 7": all_receive, "step 8": all_hear,
     "Theorem 2": all_deliver},
    {"M2": Without(cases.OVERTAKEN, {}, kept=cases.SLOW),
     "M3": Without(cases.ONE_DOWN, {}, kept=cases.CALM),
     "R2": Without(cases.CALM, {"server": variants.KeepsClock}),
     "R4": Without(cases.CALM, {"server": variants.TiesByArrival}),
     "R5": Without(cases.CALM, {"server": variants.NoAcks}),
     "R6": Without(cases.SLOW, {"server": variants.MajorityIsEnough})},
    eventually=("step 7", "step 8", "Theorem 2"), part="2.6",
)
