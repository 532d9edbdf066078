"""Checks a class by a search that its protocol brings along, and tells what the search has found."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from typing import Any

from dslab.check.grading_mode import is_grading
from dslab.check.liveness.expected_replies import in_check
from dslab.sim import BudgetError, DslabError, simulate
from dslab.sim.debuggers import no_breakpoints

from .answers import not_answered
from .error_text import student_line
from .feedback import CheckFailed, wrong_answer
from .outcome import CheckOutcome, right_answer
from .printed import Printed, held_back
from .retry import Attempt, Retry
from .search_results import failure_of
from .silence import with_silence


def judge_search(name: str, answer: Any, search: Callable[..., Any], *, minutes: int = 10,
                 **options: Any) -> CheckOutcome:
    """Checks your answer by searching for a run in which it fails, and opens any such run in a lab.

    Run the cell as it is to see whether your answer passes. The rest of this text is for the exercise's author.

    Args:
        name, minutes: the exercise's id, and how many minutes the exercise is expected to take.
        search: a function `search(answer, **options)` that returns a `Finding` or the result of `find_failure`.

    Raises:
        CheckFailed: the search finds a failing run, or the answer raises an exception. During grading, a missing answer
            fails too.
        TypeError: `search` returns the wrong type, such as None because its `return` is missing.

    Example:
        >>> from dslab import Case, Finding, at, echo, judge_search, simulate
        >>> def search(answer):
        ...     system, case = echo.echoing(answer), Case("call", "", [at(0, "request", command=7)], until=100, nodes=1)
        ...     if simulate(system, seed=1, schedule=case.schedule).history[0]["result"] != 7:
        ...         return Finding(True, "The echo of 7 differs.", system, case, runs=1)
        ...     return Finding(False, "Every echo was the call.", system, case, runs=1)
        >>> judge_search("echo", lambda command: command, search)
        echo: right. Every echo was the call.
    """
    def attempt(found: Any, printed: Printed, earlier: Any = None) -> Attempt:
        system, case = found.system, found.case or earlier     # a search that has passed names no run
        if not (failed := _failure(name, found)):
            return Attempt(system, case)
        if failed.case is None:
            raise failed
        if printed.characters and not is_grading():     # it holds all runs of the search, but only this one is wanted
            printed.begin()
            with suppress(DslabError), no_breakpoints():
                simulate(system, seed=case.seed, schedule=case.schedule, until=case.until)
        if not system.by_hand or hasattr(found, "broken"):     # an exploration that has passed names no system
            failed.retry = Retry(Attempt(system, case),
                                 lambda edited, _, output: attempt(again(edited, **options), output, case), "searched")
        return Attempt(system, case, failed)

    with in_check() as replies, held_back() as printed:
        again = in_check(replies.required)(search)
        try:
            found = search(answer, **options)
            if not (hasattr(found, "broken") or hasattr(found, "passed")):
                raise TypeError(f"the check for {name} has a bug: its search returns {type(found).__name__}. Make it "
                                "`return` the result of find_failure, or use `assert` to test anything else")
            failed = attempt(found, printed).failure
        except NotImplementedError:
            return not_answered(name, minutes)
        except DslabError as error:
            if isinstance(error.__cause__, NotImplementedError):
                return not_answered(name, minutes)
            raise wrong_answer(name, student_line(error), question=_question(error),
                               answer_line=getattr(error.__cause__, "answer_line", None)).caused_by(error) from None
        if failed:
            raise failed
    summary = found.text if hasattr(found, "broken") else repr(found).partition("\n")[0]
    return with_silence(name, right_answer(name, summary), replies, found)


def _failure(name: str, found: Any) -> CheckFailed | None:
    if not hasattr(found, "broken"):
        return None if found.passed else failure_of(name, found)
    return wrong_answer(name, *found.text.split("\n"), system=found.system, case=found.case) if found.broken else None


def _question(error: DslabError) -> str:
    if isinstance(error, BudgetError):
        return "What makes your loop end?"
    return "Where does your code differ from the names and calls that the exercise lists?"
