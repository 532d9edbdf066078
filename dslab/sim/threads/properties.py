"""What must hold for threads, whatever the order of their steps."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ..properties import World, title
from ..wording import listed

Property = Callable[[World], Any]


def lock_wait(memory: Any, name: str) -> str:
    """Says for which lock a thread waits."""
    lock = memory.threads[name]["next"][1]
    holder = memory.locks[lock]
    return f"{name} is waiting for the lock {lock}, which {'it holds itself' if holder == name else f'{holder} holds'}"


@title("No thread fails")
def no_thread_fails(world: World) -> str | None:
    """No thread raises an exception."""
    threads = world.servers[0].threads
    return next((f"{name} {thread['failed']}" for name, thread in threads.items() if thread["failed"]), None)


@title("Some thread can go on")
def no_deadlock(world: World) -> str | None:
    """The threads are never all waiting for locks."""
    memory = world.servers[0]
    if not memory.waiting or len(memory.waiting) < sum(bool(thread["next"]) for thread in memory.threads.values()):
        return None
    return "nobody can go on: " + "; ".join(lock_wait(memory, name) for name in memory.waiting)


@title("All threads end")
def all_end(world: World) -> bool:
    """Every thread reaches the end of its function."""
    return not any(thread["next"] or thread["failed"] for thread in world.servers[0].threads.values())


def alone_in(function: str) -> Property:
    """The property that a function is a critical section."""
    @title(f"One thread at a time in {function}")
    def one_at_a_time(world: World) -> str | None:
        """Two threads are never inside this function at the same time."""
        inside = [name for name, thread in world.servers[0].threads.items()
                  if any(call[0] == function for call in thread["calls"])]
        return f"{listed(inside)} are in `{function}` at once" if len(inside) > 1 else None
    return one_at_a_time


def ends_as(ends: Mapping[str, Any]) -> Property:
    """The property that cells hold these values at the end."""
    words = listed(f"{cell} ends as {value!r}" for cell, value in ends.items())

    @title(words if len(ends) <= 2 else "The result is right")
    def right_result(world: World) -> str | None:
        if not all_end(world):
            return None
        cells = world.servers[0].cells
        return next((f"{cell} ends as {cells[cell]!r}, not {value!r}" for cell, value in ends.items()
                     if cells[cell] != value), None)
    right_result.__doc__ = f"Whatever the order of the steps, {words}."
    return right_result
