"""Singles out a line of a student's function by trying small changes, each on all the calls that are known."""

from __future__ import annotations

import ast
import re
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from types import FrameType, FunctionType, ModuleType
from typing import Any, NamedTuple

from dslab.check.exercises.advice import definitions
from dslab.check.exercises.pointer import Trial, TrialSpentError
from dslab.debug.edits import Edit, counted_names, edits_of, further_edits_of, local_names, overruled_names
from dslab.debug.memory import has_memory
from dslab.debug.origins import origin_lines
from dslab.sim.wording import listed

# These are counts, which unlike times are the same on every machine.
_MOST_EDITS = 600
_MOST_CALLS = 4_000
_MOST_LINES_IN_CALL = 5_000  # a change can make a loop endless
_MOST_LINES = 400_000
_MOST_WRONG = 25  # calls that a condition must explain
_FILE = "<experiment>"
_MENDS = "A small change in {} would be enough for all the cases that we tried."
_ERRS = "In each wrong call that we examined, {} went the wrong way."
_ELSEWHERE = "However, the mistake may lie in a line that computes one of its values."
# Code that uses any other module may depend on chance, or reach a thread, a socket or a file.
_PURE_MODULES = {"bisect", "collections", "fractions", "functools", "hashlib", "heapq", "itertools", "math"}
_PURE_MODULES |= {"operator", "re", "statistics", "string"}
# The bank of the lesson on tokens only signs and verifies, with a fixed key.
_SIMULATED = re.compile(r"dslab\.(protocols|sim|lessons\.tokens\.bank)\b")
_IMPURE_NAMES = {"open", "input", "eval", "exec", "__import__"}

Function = Callable[..., Any]


class Finding(NamedTuple):
    """Lines of the answer's cell or module, and what the experiment has shown about them.

    Attributes:
        is_certain: there is one line, and the mistake cannot lie in a value that it merely uses.
    """

    file: str
    lines: list[int]
    reason: str
    is_certain: bool = False


class _EndlessError(Exception):
    """A changed function has run too many lines."""


def single_out(exercise: str, trial: Trial) -> Finding | None:
    """Return the lines in which a change makes all calls right, or else the only condition behind all wrong ones."""
    functions = _changeable_functions(exercise, trial.answer, trial.modules)
    edits = [edit for function in functions for edit in edits_of(function)]
    if not 0 < len(edits) <= _MOST_EDITS:
        return None
    file = trial.answer.__code__.co_filename
    experiment = _Experiment(trial, functions)
    conditions: list[int] = []
    try:
        experiment.find_repairs(edits)
        if not experiment.repairs and trial.are_cheap:
            conditions = sorted(experiment.conditions_that_err_both_ways())
    except TrialSpentError:
        return None
    if trial.are_cheap or not experiment.repairs:
        further = [edit for function in functions for edit in further_edits_of(function)]
        with suppress(TrialSpentError):  # the rarer slips only get what is left of the budget
            experiment.find_repairs(further)
    if experiment.repairs:
        return _finding_of_repairs(file, experiment.repairs)
    return _finding_of_condition(file, conditions[0]) if len(conditions) == 1 else None


def _finding_of_repairs(file: str, repairs: dict[int, bool]) -> Finding:
    lines = sorted(repairs)
    if len(lines) > 1:
        return Finding(file, lines, _MENDS.format(f"any one of lines {listed(map(str, lines))}"))
    if repairs[lines[0]]:
        return Finding(file, lines, _MENDS.format("the marked line"), is_certain=True)
    return Finding(file, lines, f"{_MENDS.format(f'line {lines[0]}')} {_ELSEWHERE}")


def _finding_of_condition(file: str, line: int) -> Finding:
    if origin_lines(file, line):
        return Finding(file, [line], f"{_ERRS.format(f'the condition in line {line}')} {_ELSEWHERE}")
    return Finding(file, [line], _ERRS.format("the marked condition"), is_certain=True)


def may_repeat(exercise: str, answer: Function, modules: Sequence[str] = ()) -> bool:
    """Tell whether further calls can neither go another way nor leave anything behind."""
    is_pure = all(_is_pure(function, tree, modules) for function, tree in definitions(exercise, [answer]))
    return is_pure and not has_memory(exercise, [answer])


def _changeable_functions(exercise: str, answer: Function, modules: Sequence[str] = ()) -> list[ast.FunctionDef]:
    """Return the answer and the helpers beside it, or nothing if it is not safe to call changed copies."""
    if not isinstance(answer, FunctionType) or not may_repeat(exercise, answer, modules):
        return []
    reached = dict(definitions(exercise, [answer]))
    beside = [function for function in reached if function.__code__.co_filename == answer.__code__.co_filename]
    outermost = [function for function in beside if function.__qualname__ == function.__name__]
    if answer not in outermost or any(reached[function].decorator_list for function in outermost):
        return []
    return [reached[function] for function in outermost]


def _is_pure(function: FunctionType, tree: ast.FunctionDef, allowed: Sequence[str]) -> bool:
    modules = set()
    outside = function.__globals__.keys() - local_names(tree)
    for node in ast.walk(tree):
        match node:
            case ast.Name(name) if name in _IMPURE_NAMES:
                return False
            case ast.Name(name) if name in outside:
                modules.add(_module_of(function.__globals__[name]))
            case ast.Import(aliases):
                modules.update(alias.name for alias in aliases)
            case ast.ImportFrom(module):
                modules.add(module or "")
    foreign = {module for module in modules if not _SIMULATED.match(module)}
    packages = {module.partition(".")[0].lstrip("_") for module in foreign - {function.__module__, "builtins"}}
    return packages <= _PURE_MODULES.union(allowed)


def _module_of(value: object) -> str:
    if isinstance(value, ModuleType):
        return value.__name__
    owner = getattr(value, "__self__", value)  # `random` is a method of a hidden generator
    if isinstance(owner, ModuleType):
        return owner.__name__
    return str(getattr(owner, "__module__", type(owner).__module__))


class _Experiment:
    """Changed copies of one answer, within one budget. Its methods raise TrialSpentError when that is used up."""

    def __init__(self, trial: Trial, functions: Sequence[ast.FunctionDef]) -> None:
        self._trial = trial
        self._module = ast.Module(list(functions), [])
        self._calls = list(trial.calls)
        self._calls_left = _MOST_CALLS
        self._lines_left = _MOST_LINES
        self._file = trial.answer.__code__.co_filename
        # The lines in which one change makes all calls right, each with whether that change rules out its origins.
        self.repairs: dict[int, bool] = {}

    def find_repairs(self, edits: Sequence[Edit]) -> None:
        """Add to `repairs` the lines in which one of these changes makes all calls right."""
        for edit in edits:
            line = edit.old.lineno
            if not self.repairs.get(line) and self._is_right(self._changed(edit)):
                # Such a change may only make up for a value that another line has got wrong.
                doubtful = overruled_names(edit) | counted_names(self._module, line)
                self.repairs[line] = not origin_lines(self._file, line, doubtful)

    def conditions_that_err_both_ways(self) -> set[int]:
        """A condition that errs in only one direction looks just like a missing one, so it does not count."""
        wrong = [call for call in self._calls if not self._accepts(self._trial.answer, call)]
        sample = wrong[:: len(wrong) // _MOST_WRONG + 1]
        lines = set()
        for branch in (node for node in ast.walk(self._module) if isinstance(node, ast.If | ast.IfExp)):
            forced = {value: self._changed(Edit(branch.test, ast.Constant(value))) for value in (True, False)}
            cures = {self._cure(forced, call) for call in sample}
            if cures == {True, False}:
                lines.add(branch.test.lineno)
        return lines

    def _cure(self, forced: dict[bool, Function], call: Any) -> bool | None:
        """Return the value to which a condition must be forced to make this call right, or None if neither helps."""
        return next((value for value, function in forced.items() if self._accepts(function, call)), None)

    def _is_right(self, function: Function) -> bool:
        for place, call in enumerate(self._calls):
            if not self._accepts(function, call):
                # This call is likely to refute the next copy too. Only the one that the answer fails stays before it.
                del self._calls[place]
                self._calls.insert(min(place, 1), call)
                return False
        return True

    def _accepts(self, function: Function, call: Any) -> bool:
        self._calls_left -= 1
        if self._calls_left < 0 or self._lines_left < 0:
            raise TrialSpentError
        return self._trial.accepts(function, call)

    def _changed(self, edit: Edit) -> Function:
        names = dict(self._trial.answer.__globals__)
        with _applied(self._module, edit):
            code = compile(ast.fix_missing_locations(self._module), _FILE, "exec")
        exec(code, names)
        return self._limited(names[self._trial.answer.__name__])

    def _limited(self, function: Function) -> Function:
        spend = self._spend  # the simulator refuses nodes that reach one object, but does not look behind methods

        def limited(*arguments: Any) -> Any:
            lines = 0

            def count(frame: FrameType, *_: object) -> Any:
                nonlocal lines
                if frame.f_code.co_filename != _FILE:
                    return None
                lines += 1
                if lines > _MOST_LINES_IN_CALL:
                    raise _EndlessError
                return count

            before = sys.gettrace()
            sys.settrace(count)
            try:
                return function(*arguments)
            finally:
                sys.settrace(before)
                spend(lines)

        limited.__name__ = function.__name__
        return limited

    def _spend(self, lines: int) -> None:
        self._lines_left -= lines


@contextmanager
def _applied(tree: ast.AST, edit: Edit) -> Iterator[None]:
    """Change a tree for a moment, which is much quicker than copying it."""
    parent, field, value = next(
        (parent, field, value)
        for parent in ast.walk(tree)
        for field, value in ast.iter_fields(parent)
        if value is edit.old or (isinstance(value, list) and edit.old in value)
    )
    if isinstance(value, list):
        setattr(parent, field, [edit.new if item is edit.old else item for item in value])
    else:
        setattr(parent, field, edit.new)
    try:
        yield
    finally:
        setattr(parent, field, value)
