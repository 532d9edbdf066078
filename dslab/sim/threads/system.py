"""Threads and their memory as a system of one node."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partialmethod
from typing import Any, ClassVar

from ..errors import NodeError
from ..message import FrozenDict
from ..node import Node
from ..system import System
from .properties import Property, all_end, alone_in, ends_as, no_deadlock, no_thread_fails
from .thread import Thread
from .values import cell_name, stored

NODE = "memory"
STEP_MS = 10
# A schedule with an action every STEP_MS comes before these timers. Where it ends, the seed chooses the next thread.
NEXT_STEP = (STEP_MS + 0.001, STEP_MS + 0.1)


def in_order(*names: str) -> list[dict[str, Any]]:
    """Returns a schedule in which the named threads take one step each, as in `in_order("t1", "t2", "t1")`."""
    return [{"at": STEP_MS * k, "do": "timeout", "node": NODE, "timer": name} for k, name in enumerate(names, 1)]


class SharedMemory(Node):
    """The cells, the locks, and the state of each thread. A thread that can go on has a timer of its name.

    Attributes:
        program: never changes: the `threads` with the names of their functions, their `source`, `ends` and `alone`.
        locks: {lock: the thread that holds it}.
        waiting: the threads that wait for a lock.
    """

    shows = ("program", "cells", "locks", "waiting", "threads")
    shown_as = ("threads",)
    program: Mapping[str, Any]
    members: ClassVar[tuple[tuple[str, Thread], ...]]
    first_cells: ClassVar[tuple[tuple[str, Any], ...]]

    @property
    def threads(self) -> dict[str, Any]:
        """For each thread: its `next` step, its `calls` and `variables`, what it `printed`, and why it `failed`."""
        return FrozenDict({name: thread.states[at].view for (name, thread), at in zip(self.members, self.at)})

    def on_start(self) -> None:
        self.cells, self.locks = FrozenDict(self.first_cells), FrozenDict()
        self.at = (0,) * len(self.members)
        self._wake()

    def step(self, i: int) -> None:
        """Lets thread number i take its next step."""
        name, thread = self.members[i]
        answer = self._do(name, *thread.states[self.at[i]].view["next"])
        self.at = (*self.at[:i], thread.after(self.at[i], answer), *self.at[i + 1:])
        self._wake()

    def _do(self, thread: str, verb: str, name: str, *values: Any) -> Any:
        old = self.cells.get(name)
        if verb == "acquire":                   # sorted, so that the order of taking does not make two states of one
            self.locks = FrozenDict(sorted({**self.locks, name: thread}.items()))
        elif verb == "release":
            self.locks = FrozenDict(held for held in self.locks.items() if held != (name, thread))
        elif verb in ("write", "test_and_set") or verb == "compare_and_set" and old == values[0]:
            self.cells = FrozenDict({**self.cells, name: values[-1] if values else True})
        if verb == "compare_and_set":
            return old == values[0]
        return old if verb in ("read", "test_and_set") else None

    def _wake(self) -> None:
        self.waiting: tuple[str, ...] = ()
        for name, thread in self.threads.items():
            step = thread["next"]
            if step and step[0] == "acquire" and step[1] in self.locks:
                self.waiting += (name,)
                self.cancel_timer(name)
            elif step:
                self.set_timer(name, between=NEXT_STEP)


class Threads(System):
    """Returns a system of threads that share memory, as in `Threads({"x": 0}, t1=add, t2=add, ends={"x": 2})`.

    A thread is an ordinary function whose first argument is `memory`. Other threads can run between its steps. Each of
    these is one step: reading `memory["x"]`, writing `memory["x"] = 1`, calling `memory.test_and_set("x")` or
    `memory.compare_and_set("x", old, new)`, and entering or leaving `with memory.lock("x"):`.

    In this system, every read sees the latest write. Real processors do not guarantee this.

    Args:
        cells: a dict that maps the name of each memory cell to its initial value. A thread can build a name from parts:
            `memory["wants", 1]` is the cell "wants 1".
        ends: the values that cells must have when all threads have ended.
        alone: the name of a critical section: a function that two threads must never be in at once. The function must
            take at least one step.
        lines: True also counts local computation as a step, so `memory["x"] += 1` takes three steps. The results are
            unchanged.
        threads: one keyword argument per thread, such as `t1=add`. Its value is a function, a tuple (function,
            argument, ...), or a list of these for the thread to run.

    Raises:
        NodeError: an argument is invalid, or a function does something that a thread may not do.

    Example:
        >>> from dslab import Threads, check_trace, simulate
        >>> def add(memory):
        ...     with memory.lock("x"):
        ...         memory["x"] += 1
        >>> trace = simulate(Threads({"x": 0}, t1=add, t2=add, ends={"x": 2}), seed=1)
        >>> {verdict.name: verdict.status for verdict in check_trace(trace)}
        {'no_thread_fails': 'held', 'no_deadlock': 'held', 'right_result': 'held', 'all_end': 'reached'}
    """

    def __init__(self, cells: Mapping[Any, Any], *, ends: Mapping[Any, Any] | None = None, alone: str = "",
                 lines: bool = False, **threads: Any) -> None:
        if not (isinstance(cells, Mapping) and isinstance(ends, Mapping | None) and threads):
            raise NodeError('specify the cells and threads as in Threads({"x": 0}, t1=add, t2=add, ends={"x": 2})')
        first, last = ({cell_name(cell): stored(value) for cell, value in one.items()} for one in (cells, ends or {}))
        if unknown := [cell for cell in last if cell not in first]:
            raise NodeError(f"`ends` names {unknown[0]!r}, but "
                            f"{'the only cell is' if len(first) == 1 else 'the cells are'} {', '.join(first)}")
        members = {name: Thread(_calls(given), list(first), lines) for name, given in threads.items()}
        program = _program(members, last, alone)
        node = type("SharedMemory", (SharedMemory,), {
            "members": tuple(members.items()), "first_cells": tuple(first.items()),
            "program": property(lambda _: program),
            **{f"on_{name}_timeout": partialmethod(SharedMemory.step, i) for i, name in enumerate(members)}})
        always: list[Property] = [no_thread_fails, no_deadlock]
        always += [*([alone_in(alone)] if alone else []), *([ends_as(last)] if last else [])]
        imports = ["from dslab import Threads"]
        named = {**threads, "ends": last, "alone": alone, "lines": lines}
        written = ", ".join(f"{name}={as_code(value, imports)}" for name, value in named.items() if value)
        super().__init__({NODE: node}, always=always, eventually=[all_end], name="threads",
                         code=f"Threads({first!r}, {written})", imports="\n".join(dict.fromkeys(imports)))


def _calls(given: Any) -> list[tuple[Any, ...]]:
    calls = given if isinstance(given, list) and given else [given]
    return [call if isinstance(call, tuple) and call else (call,) for call in calls]


def _program(members: Mapping[str, Thread], ends: dict[str, Any], alone: str) -> Any:
    source: dict[str, Any] = {}
    for thread in members.values():
        for function, lines in thread.source:
            if source.setdefault(function, lines) != lines:
                raise NodeError(f"two different functions are called {function}; rename one of them")
    if alone and alone not in source:
        raise NodeError("`alone` must be the name of a function that a thread calls; the threads call "
                        f"{', '.join(map(repr, source))}")
    threads = [[name, list(dict(thread.source))] for name, thread in members.items()]
    return stored({"threads": threads, "source": source, "ends": ends, "alone": alone})


def as_code(value: Any, imports: list[str]) -> str:
    """A thread or an argument as one writes it; adds to `imports` what that needs."""
    if isinstance(value, list | tuple):
        inside = ", ".join(as_code(part, imports) for part in value)
        return f"[{inside}]" if isinstance(value, list) else f"({inside}{',' * (len(value) == 1)})"
    if not callable(value):
        return repr(value)
    if str(value.__module__).startswith("dslab."):
        imports.append(f"from {value.__module__.removesuffix('.protocol')} import {value.__name__}")
    return str(value.__name__)
