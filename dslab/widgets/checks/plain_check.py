"""Lets a check that is made of `assert`s speak as a judge does. The build writes the `with` around such a check."""

from __future__ import annotations

import linecache
import traceback
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial

from IPython.core.getipython import get_ipython

from dslab.check.emptiness import note_ending
from dslab.check.exercises.attribute_advice import attribute_advice
from dslab.check.exercises.error_text import student_line
from dslab.check.exercises.feedback import CheckFailed, wrong_answer
from dslab.check.exercises.last_value import NO_VERDICT, EndingKind, is_no_failure, kind_of
from dslab.check.exercises.outcome import right_answer
from dslab.check.exercises.search_results import failure_of
from dslab.check.exercises.silence import with_silence
from dslab.check.exercises.stubs import not_answered, not_checked_here, stub_digest
from dslab.check.grading_mode import is_in_grader
from dslab.check.liveness.expected_replies import in_check
from dslab.check.random_search.tested import tested_in
from dslab.sim import DslabError
from dslab.widgets.progress.answers import last_run
from dslab.widgets.progress.show import held_outcomes, refuse_failed_answer, show_outcome

from .containment import contained
from .report import open_failure


@contextmanager
def plain_check(name: str, stub: str = "", minutes: int = 10) -> Iterator[Callable[[object], bool]]:
    """Shows whether the `assert`s inside hold, or that the exercise is not answered yet.

    Args:
        name, minutes: the exercise's id and its expected time.
        stub: the digest of the answer's cell as it was given out.

    Yields:
        A function that tells whether a check may end in a value, which the build asserts of the last line.

    Raises:
        CheckFailed: an `assert` fails; or the answer is not there, while grading.
    """
    refuse_failed_answer(name)
    try:
        with contained(name), in_check() as replies, held_outcomes() as outcomes:
            try:
                yield partial(_may_end_in, name)
            except Exception as error:
                if _is_untouched(name, stub):  # a stub such as `rounds = None` fails in any way
                    raise NotImplementedError from None
                if failed := _failure(name, error):
                    open_failure(failed, name)
                    raise failed from None
                if advice := attribute_advice(error):
                    error.add_note(advice)
                raise
        if _is_untouched(name, stub):  # it earns nothing, even if the check lets it through
            raise NotImplementedError
    except NotImplementedError:
        outcomes = [not_answered(name, minutes)]
    # A judge in the same cell may have had no verdict, and then the cell has none.
    undecided = [outcome for outcome in outcomes if not outcome.is_right]
    passed = outcomes[0] if outcomes else right_answer(name, "Every test in this check passed.", wrap=False)
    show_outcome(name, undecided[0] if undecided else with_silence(name, passed, replies))


def _may_end_in(name: str, value: object) -> bool:
    """Tell whether a last value is no failure. If it is no verdict either, the check shows that it has none."""
    if is_in_grader():
        note_ending(value)
    elif kind_of(value) is EndingKind.UNKNOWN:
        show_outcome(name, not_checked_here(name, NO_VERDICT))
    return is_no_failure(value)


def _is_untouched(name: str, stub: str) -> bool:
    """Whether the answer that ran last is the stub. nbval keeps no history, but Python keeps the text of each cell."""
    if run := last_run(get_ipython(), name):
        return stub_digest(run.code) == stub
    cells = (linecache.getlines(file) for file in list(linecache.cache))
    return not is_in_grader() and any(stub_digest("".join(lines)) == stub for lines in cells)


def _failure(name: str, error: Exception) -> CheckFailed | None:
    """What to tell about an error; None if its own text or traceback says it best."""
    if isinstance(error, DslabError) and isinstance(error.__cause__, NotImplementedError):
        raise error.__cause__
    if isinstance(error, DslabError) and error.__cause__ and not is_in_grader():
        return wrong_answer(name, student_line(error)).caused_by(error)
    if type(error) is not AssertionError:
        return None
    if (result := tested_in(error)) is not None:
        return failure_of(name, result)
    if is_in_grader():  # it tells the values that were compared
        return None
    statement = traceback.extract_tb(error.__traceback__)[-1].line
    return wrong_answer(name, str(error) or f"this does not hold: `{statement}`")
