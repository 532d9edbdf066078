"""Compares the way in which a check has ended with the way in which it ends for the model answer.

A check can run to its end without giving a verdict: it may return "FAIL", or only print its failures. `release` refuses
such a check, but work that is already handed in must still be graded. An answer then passes if the check cannot tell
it from the model answer. Any other answer may be right or wrong, so a person has to decide.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from dslab.check.exercises.last_value import NO_VERDICT, Ending, EndingKind, digest_of, ending_of
from dslab.check.exercises.stubs import NOT_CHECKED, NotCheckedHere
from dslab.grading.reading.support_files import Beside
from dslab.grading.running.lower_result import has_passed, with_failure
from dslab.grading.running.outcome import Ran
from dslab.grading.scoring.unheeded_results import unheeded_results
from dslab.marks.assignment import Assignment, Cell

OTHER_ENDING = "the check's last line does not give the result that it gives for a right answer"

Endings = Mapping[str, Ending]  # by the check's id


def _endings_in(assignment: Assignment, ran: Ran) -> dict[str, Ending]:
    """Return the ending of each check that has run to its end. Its digest also covers what the check has printed."""
    endings = {}
    for check in assignment.checks:
        note = ran.feedback.get(check.id, {})
        if not has_passed(note):
            continue
        kind, digest = note.get("ending") or ending_of(None)
        if digest:
            digest = digest_of(digest + ran.outcomes[check.id].stdout)
        endings[check.id] = Ending(EndingKind(kind), digest)
    return endings


def model_endings_in(assignment: Assignment, ran: Ran) -> dict[str, Ending]:
    """Return the endings in the model answers' run. An answer whose cell stops with an error is no model."""
    broken = {answer.exercise for answer in assignment.answers if "error" in ran.feedback.get(answer.id, {})}
    endings = _endings_in(assignment, ran)
    for check in assignment.checks:
        if check.exercise in broken:
            endings.pop(check.id, None)
    return endings


def expected_endings(assignment: Assignment, beside: Beside, model_endings: Endings) -> dict[str, Ending]:
    """Return the model answer's endings, in which a check that only prints its failures counts as giving no verdict."""
    expected = dict(model_endings)
    for check_id in unheeded_results(assignment, beside):
        digest = model_endings[check_id].digest if check_id in model_endings else ""
        expected[check_id] = Ending(EndingKind.UNKNOWN, digest)
    return expected


def comparing_endings(run: Callable[..., Ran], graded: Assignment, expected: Endings) -> Callable[..., Ran]:
    """Wrap a function such as `run_answers`, so that no check of `graded` passes by a guess at its ending."""

    def run_and_compare(assignment: Assignment, *arguments: Any, **options: Any) -> Ran:
        ran = run(assignment, *arguments, **options)
        endings = _endings_in(assignment, ran)
        for check in assignment.checks:
            # A run without the hidden tests only explains a failure, and its checks may end in other lines.
            if check.id in endings and check.points and check in graded.cells:
                ran = _compare(ran, check, endings[check.id], expected.get(check.id))
        return ran

    return run_and_compare


def _compare(ran: Ran, check: Cell, ending: Ending, expected: Ending | None) -> Ran:
    """Return the run, in which this check has failed or is undecided unless its ending shows that it has passed."""
    if expected is None:
        return ran if _is_readable(check, ending) else _without_verdict(ran, check)
    if ending.digest and ending.digest == expected.digest:
        return ran
    if not _is_readable(check, expected):
        return _without_verdict(ran, check)
    if ending.kind is expected.kind or (ending.kind is EndingKind.NUMBER and check.by_value):
        return ran
    if ending.kind is EndingKind.VERDICT:  # where the model answer gives nothing, True may mean "there is a fault"
        return ran if expected.kind is EndingKind.NUMBER else _without_verdict(ran, check)
    return with_failure(ran, check.id, OTHER_ENDING)


def _is_readable(check: Cell, ending: Ending) -> bool:
    """Tell whether an ending says how many points the check gives. Only nbgrader's checks give some of their points."""
    if ending.kind is EndingKind.NUMBER:
        return check.by_value
    return ending.kind is not EndingKind.UNKNOWN


def _without_verdict(ran: Ran, check: Cell) -> Ran:
    """Return the run as if this check had said that it cannot judge the answer, which holds the mark."""
    note = ran.feedback[check.id] | {
        "checked": False,
        "error": NotCheckedHere.__name__,
        "not_checked": f"the answer is {NOT_CHECKED} {NO_VERDICT}",
        "has_no_verdict": True,
    }
    return ran._replace(feedback={**ran.feedback, check.id: note})
