"""What a check says when it has no verdict: the exercise is not answered yet, or can't be checked here."""

import hashlib
import traceback
from collections.abc import Callable
from typing import Any

from dslab.sim.wording import count

from ..grading_mode import is_grading
from .error_text import PACKAGE
from .feedback import CheckFailed
from .outcome import CheckOutcome, Status
from .report import LaidOut, Report

NOT_CHECKED = "not checked here, because"


class NotCheckedHere(CheckFailed):
    """While grading: this machine can't tell whether the answer is right. No grader gives a point for that."""


def not_checked_here(name: str, because: str) -> CheckOutcome:
    """What a student reads when a check can't know, as on a stand-in. It is neither right nor wrong.

    Args:
        name: the exercise's id.
        because: the rest of the sentence, with its full stop. Advice may follow.

    Raises:
        NotCheckedHere: instead, while grading.
    """
    report = Report.of(name, f"{NOT_CHECKED} {because}")
    if is_grading():
        raise NotCheckedHere(report)
    detail = f"This check cannot judge your answer, because {because}"
    return CheckOutcome(report, Status.NOT_CHECKED, headline="Not checked here.", detail=detail)


def not_answered(name: str, minutes: int, stub: str = "", *, what: str = "") -> CheckOutcome:
    """What a student reads about an untouched stub.

    Args:
        name, minutes: the exercise's id and its expected time.
        stub: an earlier answer, which this one uses and which is not there; "" if it is this one itself.
        what: names the missing answer, where a check judges only a part of an exercise.

    Raises:
        CheckFailed: instead, while grading.
    """
    subject = what or "This exercise"
    if stub:
        headline = f"{subject} uses {stub}, which is not answered yet."
        text = f"{headline}\nAnswer that first, and then run this cell again."
        detail = "Answer that first, and then check again."
    else:
        headline = f"{subject} is not answered yet."
        estimate = f"It takes about {count(minutes, 'minute')}."
        text = f"{headline} {estimate}\nWrite your answer above, run its cell, and then run this cell again."
        detail = f"{estimate} Write your answer above, and then check again."
    if is_grading():
        raise CheckFailed(Report.of(name, LaidOut(text)))
    status = Status.INCOMPLETE if stub or what else Status.UNANSWERED
    return CheckOutcome(text, status, headline=headline, detail=detail)


def stub_digest(code: str) -> str:
    """Returns a short name for a cell's code, whatever its white space, by which a check knows the untouched stub."""
    return hashlib.sha256("".join(code.split()).encode("utf-8", "replace")).hexdigest()[:12]


def stub_used(error: NotImplementedError, answer: Callable[..., Any]) -> str:
    """The function or class outside the package that is a stub, if it is not the answer itself; "" if unknown."""
    frames = [frame.f_code for frame, _ in traceback.walk_tb(error.__traceback__)]
    outside = [code for code in frames if not code.co_filename.startswith(PACKAGE)]
    function = getattr(error, "answer_function", outside[-1].co_qualname if outside else "")  # told by a sandbox
    stub = function.rpartition("<locals>.")[2].split(".")[0]
    return stub if stub not in (getattr(answer, "__name__", ""), "<lambda>", "<module>") else ""
