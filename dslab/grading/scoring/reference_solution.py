"""Explains why the reference solution, the instructor's own answers, does not get all points."""

from __future__ import annotations

from collections.abc import Sequence

from dslab.grading.running.merge import OPEN
from dslab.grading.running.outcome import Outcome, Ran
from dslab.grading.running.tracebacks import error_line
from dslab.grading.scoring.points import CANNOT_BE_GRADED, message_of, plain
from dslab.marks.assignment import Assignment, Cell
from dslab.marks.results import Entry

_ENDS = {"timeout": "does not finish in time", "crashed": "terminates its process", "not run": "is not reached"}


def ungradable_checks(assignment: Assignment, runs: Sequence[Ran]) -> dict[str, str]:
    """Returns by id why checks cannot be graded, and the way out. Hidden ones too, so this is for the instructor."""
    reasons = {cell: plain(note["ungradable"]) for run in runs[:1] for cell, note in run.feedback.items()
               if "ungradable" in note}
    of_answers = {answer.exercise: reasons.get(answer.id) for answer in assignment.answers}
    return {check.id: reason for check in assignment.checks
            if not check.by_hand and (reason := of_answers.get(check.exercise) or reasons.get(check.id))}


def why_not_all(assignment: Assignment, result: Entry, runs: Sequence[Ran]) -> str:
    """The first thing that went wrong, as the second half of a sentence; "" if no point is missing.

    Args:
        result: the graded answers, as results.json has them.
        runs: of the merged notebook, in order.
    """
    by_hand = {check.id for check in assignment.checks if check.by_hand}
    missed = [one for one in result["checks"] if one["id"] not in by_hand and one["points"] < one["max_points"]]
    if not missed:
        return ""
    if "problem" in result or not runs:
        return str(result.get("problem", "no check was run"))
    if runs[0].outcomes.get(OPEN, Outcome("passed")).what != "passed":
        return "no cell can be run, because the notebook's kernel does not start"
    first = missed[0]
    if reason := ungradable_checks(assignment, runs).get(first["id"]):
        return f"the check{_named(first['title'])} {CANNOT_BE_GRADED} {reason}"
    setups = [cell for cell in assignment.cells if cell.role == "setup"]
    for cell in setups:
        if said := _stopped(cell, runs[0]):
            said += _place(assignment, cell.id, runs[0].outcomes.get(cell.id, Outcome("passed")))
            return f"the set-up cell{_named(cell.id) if len(setups) > 1 else ''} {said}"
    if first["status"] == "missing":
        return f'"{first["exercise"]}" is not answered in your notebook'
    for cell in assignment.answers:
        if cell.exercise == first["exercise"] and (said := _stopped(cell, runs[0])):
            return f"the answer{_named(cell.exercise)} {said}"
    outcome = next((run.outcomes[first["id"]] for run in runs if first["id"] in run.outcomes), Outcome("not run"))
    told = _said(outcome) or first.get("message") or f"awards {first['points']:g} of {first['max_points']:g}"
    return f"the check{_named(first['title'])} {told}{_place(assignment, first['id'], outcome)}"


def _place(assignment: Assignment, failed: str, outcome: Outcome) -> str:
    """Say at which line the cell `failed` stopped, without quoting any code."""
    cells = {cell.id: cell.text for cell in sorted(assignment.cells, key=lambda cell: cell.id != failed)}
    if not (found := error_line(outcome.traceback, cells)):
        return ""
    name, line = found
    return f', at line {line} of the cell "{name}"' if name in cells else f", at line {line} of {name}"


def _named(name: str) -> str:
    return f' "{name}"'


def _stopped(cell: Cell, run: Ran) -> str:
    """How a cell failed, here or where answers run; "" if it did not."""
    if said := _said(run.outcomes.get(cell.id, Outcome("passed"))):
        return said
    stops = run.feedback.get(cell.id, {}).get("stops")
    return f"fails in the process that runs the answers, with {stops}" if stops else ""


def _said(outcome: Outcome) -> str:
    if outcome.what == "passed":
        return ""
    if outcome.what in _ENDS:
        return _ENDS[outcome.what]
    text = " ".join(message_of(outcome).split())
    return f"stops with {text if text.startswith(outcome.ename) else f'{outcome.ename}: {text}'}"
