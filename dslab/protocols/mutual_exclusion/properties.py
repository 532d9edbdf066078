"""What must hold of servers that share locks."""

from graphlib import CycleError, TopologicalSorter
from itertools import combinations, pairwise

from dslab.sim import Violation, World, title, violation
from dslab.sim.assumptions import CRASH_STOP, NO_CRASH, ONCE, RELIABLE, assumes
from dslab.sim.wording import listed

ALIVE = ("up", "paused")


@assumes(CRASH_STOP, ONCE)
@title("One holder")
def one_holder(world: World) -> Violation | None:
    """No two servers hold the same lock at the same time."""
    for first, second in combinations([server for server in world.servers if server.status in ALIVE], 2):
        for lock in sorted(first.state):
            if first.state[lock] == second.state[lock] == "held":
                return violation(f"{first.id} and {second.id} both hold lock {lock}", nodes=[first.id, second.id])
    return None


@assumes(CRASH_STOP, ONCE)
@title("No deadlock")
def no_deadlock(world: World) -> Violation | None:
    """There is no cycle of servers waiting for each other's deferred replies."""
    waiting = {server.id: server for server in world.servers
               if server.status in ALIVE and "wanted" in server.state.values()}
    graph: TopologicalSorter[str] = TopologicalSorter()
    for name, server in waiting.items():
        for lock, time, sender in server.deferred:
            if sender in waiting and name in waiting[sender].awaited and waiting[sender].mine.get(lock) == time:
                graph.add(name, sender)
    try:
        graph.prepare()
    except CycleError as error:
        cycle = error.args[1]
        return violation(listed([f"{waiter} waits for {other}" for waiter, other in pairwise(cycle)]), nodes=cycle[:-1])
    return None


@assumes(NO_CRASH, RELIABLE)
@title("All served")
def all_served(world: World) -> bool:
    """Every server has acquired and released its locks as often as it wanted."""
    return all(getattr(server, "turns_left", None) == 0 for server in world.servers)
