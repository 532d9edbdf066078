"""The proof that a hand-in gets nothing for an answer that only calls the shipped solution."""

from __future__ import annotations

import ast
from collections.abc import Collection, Sequence
from dataclasses import replace

from dslab.grading.reading.exercise_dependencies import built_on
from dslab.grading.running.outcome import Ran
from dslab.grading.scoring.points import points_of
from dslab.grading.scoring.shipped_solutions import solutions_of
from dslab.marks.assignment import Assignment

_CALLS = """
import contextlib, functools, inspect, pkgutil
def dslab_call(place):
    above, _, field = place.rpartition(".")
    if ":" in above and isinstance(case := pkgutil.resolve_name(above), tuple):
        return functools.partial(getattr, case, field)
    found = pkgutil.resolve_name(place)
    found = getattr(found, "fget", found)
    return functools.partial(found, *[None for one in inspect.signature(found).parameters.values()
                                      if one.default is one.empty and one.kind is one.POSITIONAL_OR_KEYWORD])
dslab_calls = tuple(dslab_call(place) for place in {places!r})
def dslab_borrow(calls=dslab_calls):
    for call in calls[1:]:
        with contextlib.suppress(Exception):
            call()
    return calls[0]()
"""


def only_calling(solution: str, places: Sequence[str]) -> str:
    """An answer like `solution` whose functions, or else whose values, only call these places."""
    tree, call = ast.parse(solution), ast.parse("dslab_borrow()", mode="eval").body
    functions = [node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef)]
    for function in functions:
        function.body = [ast.Return(call)]
    for node in () if functions else tree.body:
        if isinstance(node, ast.Assign):
            node.value = call
    return _CALLS.format(places=tuple(places)) + ast.unparse(tree)


def trials(assignment: Assignment, exercises: Collection[str]) -> list[tuple[Assignment, dict[str, str], list[str]]]:
    """The runs of the proof, each as assignment, answers and the exercises that are tried.

    Exercises share a run unless they build on another. The first check stands for all, because a call costs them all.
    """
    places, needs = solutions_of(assignment), built_on(assignment)
    tried = [one for one in places if one in exercises]
    first = {check.exercise: check for check in reversed(assignment.checks)}
    cells = tuple(cell for cell in assignment.cells if cell.role != "check" or cell is first[cell.exercise])
    groups = [[one for one in tried if not needs[one]], *([one] for one in tried if needs[one])]
    right = assignment.solutions
    return [(replace(assignment, cells=cells), right | {one: only_calling(right[one], places[one]) for one in group},
             group) for group in groups if group]


def problems_of(assignment: Assignment, exercises: Sequence[str], ran: Ran) -> list[str]:
    """What one of these runs shows to be wrong, one sentence each."""
    problems = []
    for exercise in exercises:
        notes = [ran.feedback.get(cell.id, {}) for cell in assignment.cells if cell.exercise == exercise]
        seen = {place for note in notes for place in note.get("solutions", ())}
        problems += [f'an answer to "{exercise}" calls {place} without being detected: fix this in '
                     "dslab/check/exercises/solution_places.py"
                     for place in solutions_of(assignment)[exercise] if place not in seen]
        if points_of(assignment, exercise, ran):
            problems.append(f'an answer to "{exercise}" that only calls the shipped solution gets points')
    return problems
