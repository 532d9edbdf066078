"""Runs one function alone from its start, with the answers that memory has given it so far.

At the first step without an answer, an exception stops it. Its state there is more than its line and its variables:
between the read and the write of `memory["x"] += 1`, the value is in no variable. So for each call under way, the
state has the statement, the variables when that began, what it has heard since, and how far its `for` loops are.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import islice
from typing import Any, NoReturn

from ..errors import DeterminismError, DslabError, MessageError, NodeError
from .values import LONGEST, SIMPLE, Handle, cell_name, fingerprint, shown, stored

STATEMENTS = 20_000             # most between two steps
WATCHED = range(50, 500)        # among these of them, a loop that repeats itself is looked for
NOT_WRITTEN = "is not written yet"
NO_CHANCE = "a thread here has no clock, random numbers or files; to wait, write `while ...: pass`"
USE_WITH = "take a lock by `with memory.lock(...):`, which gives it back at the end of the block"


class Pause(BaseException):
    """Stops a thread at a step that has no answer yet."""


class Memory(Handle):
    """What a thread is given. `memory["x"]`, `memory["x"] = 1` and each method are one step."""

    def __init__(self, replay: Replay) -> None:
        self._replay = replay

    def __getitem__(self, cell: Any) -> Any:
        return self._replay.access("read", cell)

    def __setitem__(self, cell: Any, value: Any) -> None:
        self._replay.access("write", cell, value)

    def test_and_set(self, *cell: Any) -> Any:
        """Writes True to a cell and returns what it held before."""
        return self._replay.access("test_and_set", cell)

    def compare_and_set(self, cell: Any, old: Any, new: Any) -> Any:
        """Writes `new` to a cell if it holds `old`, and returns whether it did."""
        return self._replay.access("compare_and_set", cell, old, new)

    def lock(self, *name: Any) -> Lock:
        """The lock of this name, for a `with` block. Taking it is one step, and giving it back is another."""
        return Lock(self._replay, cell_name(name or "memory"))

    def __getattr__(self, name: str) -> NoReturn:
        raise AttributeError(f'memory has no `{name}`; read a cell by memory["name"], or assign to that')

    def __iter__(self) -> NoReturn:
        raise NodeError('read one cell at a time, as in memory["name"]')

    def __repr__(self) -> str:
        return "memory"


class Lock(Handle):
    """What `memory.lock(...)` returns."""

    def __init__(self, replay: Replay, name: str) -> None:
        self._replay, self._name, self._line = replay, name, 0

    def __enter__(self) -> None:
        call = self._replay.calls[-1]
        self._line = call.line
        self._replay.step("acquire", self._name)
        call.locks.append(self._name)

    def __exit__(self, error: object, *_: object) -> None:
        if error is None:                       # a thread that is stopped inside the block keeps the lock
            call = self._replay.calls[-1]
            call.line = self._line
            self._replay.step("release", self._name)
            call.locks.pop()

    def __getattr__(self, name: str) -> NoReturn:
        raise AttributeError(f"a lock has no `{name}` here; {USE_WITH}")

    def __bool__(self) -> NoReturn:
        raise NodeError(USE_WITH)

    def __repr__(self) -> str:
        return f"lock({self._name!r})"


@dataclass
class Call:
    """A call that is under way."""

    name: str
    line: int
    statement: int = 0
    variables: dict[str, Any] = field(default_factory=dict)
    began: list[str] = field(default_factory=list)              # what its lists held when the statement began
    heard: list[str] = field(default_factory=list)              # from memory and from calls, since then
    loops: list[tuple[int, Any]] = field(default_factory=list)  # (round, items), the outermost first
    locks: list[str] = field(default_factory=list)


class Replay:
    """One run of a function that has marks.

    Args:
        answers: what memory answers to its first steps.
        cells: the names of the cells.
        lines: whether computing is a step too.
    """

    def __init__(self, answers: Sequence[Any], cells: Sequence[str], lines: bool) -> None:
        self.answers, self.cells, self.lines = list(reversed(answers)), cells, lines
        self.calls: list[Call] = []
        self.printed, self.quiet = "", 0        # text and statements since the last step
        self.rounds: set[str] = set()           # states of `while` loops since then
        self.listing = False                    # whether a `for` loop is collecting its items
        self.last_list = "name"                 # the last cell in which it found a list or a dict

    def run(self, function: Callable[..., Any], arguments: Sequence[Any],
            source: dict[str, dict[int, str]]) -> tuple[str, dict[str, Any]]:
        """The state in which the function stops, and what a trace shows of it."""
        view: dict[str, Any] = {"next": None, "calls": [], "variables": {}, "failed": ""}
        state = ""
        try:
            function(Memory(self), *arguments)
        except Pause as pause:
            state, view["next"], view["variables"] = pause.args
            view["calls"] = [[call.name, call.line] for call in self.calls]
        except NotImplementedError:
            view["failed"] = f"cannot go on: `{self.calls[-1].name}` {NOT_WRITTEN}"
        except (Exception, SystemExit) as error:
            call = next((call for call in reversed(self.calls) if call.statement), self.calls[0])
            view["failed"] = f"failed in line {call.line}, `{source[call.name][call.line].strip()}`: {self._why(error)}"
        view["printed"] = self.printed
        return state + repr(view), view

    def _why(self, error: BaseException) -> str:
        cell = f'memory["{self.last_list}"]'
        if isinstance(error, MessageError):
            if str(error).startswith("a dict"):
                return f"a dict in a cell cannot be changed; write `{cell} = {{**{cell}, key: value}}`"
            return f"a list in a cell cannot be changed; write `{cell} = [*{cell}, item]`"
        if isinstance(error, DeterminismError):
            return NO_CHANCE
        return str(error) if isinstance(error, DslabError) else f"{type(error).__name__}: {error}".removesuffix(": ")

    def _state(self) -> str:
        return fingerprint([(call.name, call.statement, dict(sorted(call.variables.items())), sorted(call.began),
                             call.heard, call.loops, call.locks) for call in self.calls])

    # ---- steps

    def access(self, verb: str, cell: Any, *values: Any) -> Any:
        """A step on a cell."""
        name, values = cell_name(cell), stored(values)
        if name not in self.cells:
            first, _, last = next((one for one in self.cells if one.startswith(f"{name} ")), "").rpartition(" ")
            hint = f'; write memory["{first}", {last}] for {first} {last}' if last.isdigit() else ""
            raise NodeError(f"there is no cell {name!r}; "
                            f"{'the only cell is' if len(self.cells) == 1 else 'the cells are'} "
                            f"{', '.join(self.cells)}{hint}")
        if verb == "write" and self.lines and self.calls[-1].heard:
            self.step("compute", "", *values)
        answer = self.step(verb, name, *values)
        if isinstance(answer, list | dict):
            self.last_list = name
        return answer

    def step(self, *step: Any) -> Any:
        """The answer to a step; stops the function if there is none yet."""
        call = self.calls[-1]
        if self.listing:
            raise NodeError("this loop would read all its cells before its first round; read them inside the loop")
        if not self.answers:
            variables = {name: shown(value) for name, value in sorted(call.variables.items())
                         if type(value) is not Memory}
            raise Pause(self._state(), list(step), variables)
        answer = stored(self.answers.pop())
        call.heard.append(repr(answer))
        self.printed, self.quiet = "", 0
        self.rounds.clear()
        return answer

    # ---- what marks call

    def at(self, statement: int, line: int, loops: int, kind: str) -> None:
        """Runs before each statement, and before each test of a `while`."""
        call = self.calls[-1]
        call.variables, call.began = dict(sys._getframe(1).f_locals), []
        for name, value in call.variables.items():
            if type(value) not in SIMPLE and type(value) is not Memory:
                call.began.append(name + _checked(value, f"`{name}` holds"))
        call.statement, call.line, call.heard = statement, line, []
        del call.loops[loops:]
        self.quiet += 1
        if kind == "while" and self.quiet in WATCHED:
            if (state := self._state()) in self.rounds:
                raise NodeError("this loop never ends: it does not read memory[...], so no other thread can end it")
            self.rounds.add(state)
        if self.quiet > STATEMENTS:
            raise NodeError(f"it ran {STATEMENTS:,} lines without using memory[...]; look for a loop that never ends")
        if kind == "private" and self.lines:
            self.step("compute", "")

    def loop(self, items: Iterable[Any]) -> Iterator[Any]:
        """The items of a `for` loop. No variable shows how far `for _ in [1, 1]` is, so this notes it."""
        loops, listing = self.calls[-1].loops, self.listing
        if isinstance(items, set | frozenset):
            items = sorted(items, key=fingerprint)              # Python's order differs from run to run
        elif not isinstance(items, list | range):
            self.listing = True
            items = tuple(islice(items, LONGEST + 1))
            self.listing = listing
        _checked(items, "this loop goes through")
        depth = len(loops)
        for place, item in enumerate(items):
            loops[depth:] = [(place, items)]
            yield item

    def call(self, function: Callable[..., Any], line: int, arguments: Sequence[Any], named: dict[str, Any]) -> Any:
        """Calls a function that has marks. Its caller hears the result, and what became of the lists that it lent."""
        self.calls.append(Call(function.__name__, line))
        result = function(*arguments, **named)
        if len(self.calls) > 1:
            self.calls[-2].heard.append(_checked((result, arguments, named), "it returns"))
        self.calls.pop()
        return result

    def print(self, *values: Any, sep: str = " ", end: str = "\n", **_: Any) -> None:
        """Keeps the text for the trace; Python's `print` would repeat it in every replay."""
        self.printed = (self.printed + sep.join(map(str, values)) + end)[:LONGEST]


def _checked(value: Any, subject: str) -> str:
    try:
        return fingerprint(value)
    except NodeError as error:
        raise NodeError(f"{subject} {error}") from None
