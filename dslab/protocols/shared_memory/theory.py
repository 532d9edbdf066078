"""The proof about a counter with a lock in part 1.3: its steps as properties, and a run for each assumption."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

from dslab.sim import System, World, title
from dslab.sim.case import Case
from dslab.sim.proof import Proof, Without
from dslab.sim.threads import Threads
from dslab.sim.wording import listed

from .protocol import Function, add, add_with_lock


def add_with_other_lock(memory: Any) -> None:
    """Any lock will do."""
    with memory.lock("y"):
        memory["x"] += 1


def add_in_two_blocks(memory: Any) -> None:
    """It is enough to hold the lock for each read and for each write."""
    with memory.lock("x"):
        value = memory["x"]
    with memory.lock("x"):
        memory["x"] = value + 1


def add_with_impatient_lock(memory: Any) -> None:
    """A lock may let a thread in after two tries, because nobody needs it for longer."""
    for _ in range(2):
        if not memory.test_and_set("taken"):
            break
    memory["x"] += 1
    memory["taken"] = False


@dataclass
class _Seen:
    """What the threads have done so far; `adding` has the value that each has read in its unfinished addition."""

    threads: dict[str, Any] = field(default_factory=dict)
    holders: set[str] = field(default_factory=set)
    adding: dict[str, int] = field(default_factory=dict)
    additions: int = 0


def _seen(world: World) -> _Seen:
    memory = world.servers[0]
    seen: _Seen = world.memory.setdefault("seen", _Seen())
    for name, before in seen.threads.items():
        match tuple(before["next"]) if before != memory.threads[name] else None:
            case ("acquire", "x") | ("test_and_set", "taken"):
                seen.holders.add(name)
            case ("release", "x") | ("write", "taken", False):
                seen.holders.remove(name)
            case ("read", "x"):
                seen.adding[name] = memory.cells["x"]
            case ("write", "x", _):
                del seen.adding[name]
                seen.additions += 1
    seen.threads = memory.threads
    return seen


@title("Step 1")
def holds_the_lock(world: World) -> str | None:
    """From its read of x to its write, a thread holds the lock on x."""
    seen = _seen(world)
    return next((f"{name} is between its read and its write without holding the lock on x" for name in seen.adding
                 if name not in seen.holders), None)


@title("Step 2")
def one_addition_at_a_time(world: World) -> str | None:
    """At most one thread is between its read of x and its write."""
    adding = sorted(_seen(world).adding)
    return f"{listed(adding)} have both read x, and neither has written" if len(adding) > 1 else None


@title("Step 3")
def still_the_value(world: World) -> str | None:
    """Between a thread's read and its write, x does not change."""
    x = world.servers[0].cells["x"]
    return next((f"{name} has read {value}, but x is now {x}" for name, value in _seen(world).adding.items()
                 if value != x), None)


@title("No lost update")
def counts_every_addition(world: World) -> str | None:
    """The value of x is the number of additions that have written their result."""
    x, additions = world.servers[0].cells["x"], _seen(world).additions
    return f"x is {x} after {additions} additions" if x != additions else None


def _system(case: Case, t1: Function = add_with_lock, t2: Function = add_with_lock) -> System:
    return Threads({"x": 0, "taken": False} if t1 is add_with_impatient_lock else {"x": 0}, t1=t1, t2=t2, lines=True)


_CASE = Case("two-additions", "", [], 400, 1, 0, seed=12)

PROOF = Proof(
    _system,
    {"step 1": holds_the_lock, "step 2": one_addition_at_a_time, "step 3": still_the_value,
     "the theorem": counts_every_addition},
    {"A1": Without(_CASE, {"t2": add}),
     "A2": Without(_CASE, {"t2": add_with_other_lock}),
     "A3": Without(_CASE, {"t1": add_in_two_blocks, "t2": add_in_two_blocks}),
     "A4": Without(_CASE, {"t1": add_with_impatient_lock, "t2": add_with_impatient_lock})},
    part="1.3",
)
