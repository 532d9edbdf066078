"""Three classic problems for threads. Students write the functions; this file gives them cells and rules."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from dslab.sim import NodeError, System, World, title
from dslab.sim.threads import Threads
from dslab.sim.threads import in_order as in_order
from dslab.sim.threads.properties import no_deadlock
from dslab.sim.threads.system import as_code
from dslab.sim.wording import listed

Function = Callable[..., Any]


def _written(system: System, maker: str, *arguments: Any) -> System:
    imports = ["from dslab.protocols import shared_memory"]
    system.code = f"shared_memory.{maker}({', '.join(as_code(one, imports) for one in arguments)})"
    system.imports = "\n".join(imports)
    return system


# ---- a counter

def add(memory):
    """Another thread can run between this read and this write."""
    memory["x"] += 1


def add_with_lock(memory):
    """Other threads that want the lock have to wait until the write is done."""
    with memory.lock("x"):
        memory["x"] += 1


def two_threads(function: Function) -> System:
    """Returns a system of two threads, t1 and t2, that each run `function(memory)` on a shared memory.

    `memory["x"]` is initially 0, and the system checks that it is 2 once both threads have finished.
    """
    return _written(Threads({"x": 0}, t1=function, t2=function, ends={"x": 2}, lines=True), "two_threads", function)


# ---- a lock

def critical(memory):
    """The work that the lock protects."""
    memory["x"] += 1


@title("Only reads and writes")
def only_reads_and_writes(world: World) -> str | None:
    """The lock does not use a built-in lock, and no step both reads and writes."""
    for name, thread in world.servers[0].threads.items():
        if thread["next"] and (verb := thread["next"][0]) not in ("read", "write"):
            return (f"{name} uses `memory.{'lock' if verb == 'acquire' else verb}`, "
                    f"but this lock has to work with reads and writes only")
    return None


def lock_users(enter: Function, leave: Function, rounds: Sequence[int] = (1, 1)) -> System:
    """Returns a system of two threads, t0 and t1, that protect a critical section with your lock.

    Args:
        enter, leave: your functions that acquire and release the lock. Each is called with (memory, me), where `memory`
            is the shared memory and `me` is the thread's number, 0 or 1.
        rounds: a pair that says how many times t0 and t1 each enter the critical section.
    """
    if not isinstance(rounds, Sequence) or len(rounds) != 2:
        raise NodeError(f"rounds needs one number for t0 and one for t1, such as (2, 1), not {rounds!r}")
    threads: dict[str, Any] = {f"t{me}": [(enter, me), critical, (leave, me)] * count
                               for me, count in enumerate(rounds) if count}
    system = Threads({"wants 0": False, "wants 1": False, "turn": 0, "x": 0}, alone="critical",
                     ends={"x": sum(rounds)}, **threads)
    system.always = tuple(only_reads_and_writes if rule is no_deadlock else rule for rule in system.always)
    return _written(system, "lock_users", enter, leave, rounds)


# ---- the dining philosophers

def _eating(world: World) -> dict[str, str]:
    """{philosopher: the cell that it changes in its next step}."""
    return {name: thread["next"][1] for name, thread in world.servers[0].threads.items()
            if thread["next"] and thread["next"][0] in ("write", "test_and_set", "compare_and_set")}


@title("Eating takes both forks")
def eats_with_both_forks(world: World) -> str | None:
    """A philosopher writes only to its own cell, and only while it holds the two forks beside it."""
    memory = world.servers[0]
    for name, cell in _eating(world).items():
        me = int(name[1:])
        if cell != f"fed {me}":
            return f"{name} is about to write to {cell}, which belongs to another philosopher"
        forks = f"fork {me}", f"fork {(me + 1) % len(memory.cells)}"
        if missing := [fork for fork in forks if memory.locks.get(fork) != name]:
            return f"{name} is about to eat without {listed(missing)}"
    return None


@title("Two philosophers eat at the same time")
def two_eat_together(world: World) -> bool:
    """Philosophers who share no fork need not wait for each other."""
    return len(_eating(world)) > 1


def table(philosopher: Function, seats: int = 3, hungry: Sequence[int] = ()) -> System:
    """Returns a system of dining philosophers, with one thread (p0, p1 and so on) per occupied seat.

    Args:
        philosopher: called as philosopher(memory, me, left, right) with the numbers of its seat and its two forks. The
            philosopher eats by setting `memory["fed", me] = True`.
        seats: how many seats and forks there are.
        hungry: the numbers of the occupied seats. By default, all are occupied.
    """
    if not isinstance(seats, int) or seats < 2:
        raise NodeError(f"a table needs at least 2 seats, not {seats!r}")
    taken = hungry or range(seats)
    threads: dict[str, Any] = {f"p{me}": (philosopher, me, me, (me + 1) % seats) for me in taken}
    system = Threads({("fed", me): False for me in range(seats)}, ends={("fed", me): True for me in taken}, **threads)
    system.always += (eats_with_both_forks,)
    return _written(system, "table", philosopher, seats, *([hungry] if hungry else []))
