"""Turns the result of a search, such as `find_failure`, into the verdict of a check."""

from __future__ import annotations

from typing import Any

from ..explorer.counterexample import NO_HANDLER_FAILS
from .feedback import CheckFailed, wrong_answer


def failure_of(name: str, result: Any) -> CheckFailed:
    """Describes a result that has not passed, with its run if a lab can show that.

    Raises:
        NotImplementedError: the run has met a stub, which a search reports as it does any error of a handler.
    """
    verdict = result.verdict
    names_error = verdict and (verdict.name == NO_HANDLER_FAILS or getattr(result, "silence", ""))
    if names_error and verdict.violation and "NotImplementedError" in verdict.violation.text:
        raise NotImplementedError
    case = None if result.result == "undecided" else result.case  # such a run may never end
    start = max(0, (verdict.time_us or 0) // 1000 - 20) if verdict and verdict.kind == "always" else 0
    # The text of a random search ends with its violation, whereas a card begins with it.
    violation = getattr(result, "violation", "").partition("\n")[0]
    lines = repr(result).split("\n")
    return wrong_answer(name, *lines, system=result.system, case=case, start=start, observed=violation)
