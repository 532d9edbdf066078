"""The states of one thread. Equal states go on alike, so a function runs once for each state and answer.

In the grader a student's function runs in the sandbox, which only says what step it takes next. A sandbox that lies
describes another thread, and that one then has to pass the same search.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple

from ..errors import NodeError
from .marks import Marked
from .values import fingerprint, stored

ON_CELLS = {"read": 2, "write": 3, "test_and_set": 2, "compare_and_set": 4}     # verb: length of the step
FIELDS = {"calls": list, "variables": dict, "failed": str, "printed": str}


class State(NamedTuple):
    """Which of its calls a thread is in, answers that lead there, and what a trace shows of it."""

    call: int
    answers: tuple[Any, ...]
    view: dict[str, Any]


class Thread:
    """One thread, which starts in `states[0]`.

    Args:
        calls: each a function and its arguments after `memory`; they run one after the other.
        cells: the names of the cells.
        lines: whether computing is a step too.
    """

    def __init__(self, calls: Sequence[tuple[Any, ...]], cells: Sequence[str], lines: bool) -> None:
        self.cells, self.lines = list(cells), lines
        self.calls = [(function.as_thread() if hasattr(type(function), "as_thread") else Marked(function), arguments)
                      for function, *arguments in calls]
        self.source = [item for function, _ in self.calls for item in stored(function.source()).items()]
        self.states: list[State] = []
        self._numbers: dict[tuple[int, str, str], int] = {}
        self._after: dict[tuple[int, str], int] = {}
        self._reach(0, ())

    def after(self, state: int, answer: Any) -> int:
        """The state that follows when the next step gets this answer."""
        key = state, fingerprint(answer)
        if key not in self._after:
            call, answers, _ = self.states[state]
            self._after[key] = self._reach(call, (*answers, answer))
        return self._after[key]

    def _reach(self, call: int, answers: tuple[Any, ...], printed: str = "") -> int:
        function, arguments = self.calls[call]
        key, view = stored(function.run(arguments, answers, self.cells, self.lines))
        if not (all(isinstance(view.get(name), kind) for name, kind in FIELDS.items()) and self._is_step(view["next"])):
            raise NodeError("the thread requested an operation that memory does not support")
        printed += view["printed"]
        if view["next"] is None and not view["failed"] and call + 1 < len(self.calls):
            return self._reach(call + 1, (), printed)
        number = self._numbers.setdefault((call, key, printed), len(self.states))
        if number == len(self.states):
            self.states.append(State(call, answers, stored({**view, "printed": printed})))
        return number

    def _is_step(self, step: Any) -> bool:
        match step:
            case None | ["acquire" | "release", str()] | ["compute", "", *_]:
                return True
            case [str(verb), str(cell), *_]:
                return ON_CELLS.get(verb) == len(step) and cell in self.cells
        return False
