"""What notebooks call to check an answer: prints what was found, and opens the failing run in a Lab."""

from __future__ import annotations

import inspect
from collections.abc import Callable
from contextlib import suppress
from functools import cache, partial
from typing import TYPE_CHECKING, Any, ParamSpec

from dslab.check.exercises import (
    answers,
    break_it,
    calls,
    generated,
    laws,
    runs,
    searched,
    threads,
)
from dslab.check.exercises.borrowing import judge_unless_borrowed
from dslab.check.exercises.feedback import CheckFailed
from dslab.check.exercises.outcome import CheckOutcome
from dslab.check.exercises.repeats import repeatable
from dslab.check.grading_mode import failed_run_file, is_grading, is_in_grader
from dslab.sim import DslabError
from dslab.widgets.notebook.shell import notebook_shell, request_of_person, show_after_cell
from dslab.widgets.progress.show import follow_answer, refuse_failed_answer, show_outcome

from .containment import contained
from .hints import add_hint, latest_lab

if TYPE_CHECKING:
    from .check_lab import CheckLab

Arguments = ParamSpec("Arguments")


def reporting(check: Callable[Arguments, CheckOutcome]) -> Callable[Arguments, None]:
    """A check that shows its text in place of returning it; `help` shows the check's own arguments."""

    def report(*arguments: Arguments.args, **options: Arguments.kwargs) -> None:
        name = str(arguments[0] if arguments else options.get("name"))
        reloaded = refuse_failed_answer(name)
        present: Any = [reloaded.get(id(value), value) for value in arguments]
        answer = present[1] if len(present) > 1 else options.get("answer", options.get("store"))
        run_check = partial(check, *present, **options)
        is_in_notebook = notebook_shell() is not None and not is_in_grader()
        with contained(name):
            try:
                outcome = judge_unless_borrowed(name, answer, run_check) if is_in_notebook else run_check()
            except CheckFailed as failed:
                open_failure(failed, name, answer)
                raise
        show_outcome(name, outcome)

    plain = [one.replace(annotation=one.empty) for one in inspect.signature(check).parameters.values()]
    report.__name__ = report.__qualname__ = check.__name__
    report.__signature__ = inspect.Signature(plain)  # type: ignore[attr-defined]
    report.__doc__ = str(inspect.getdoc(check)).replace("\nReturns:\n", "\nShows:\n")
    return report


verify = reporting(answers.verify)
judge_schedule = reporting(break_it.judge_schedule)
judge_calls = reporting(calls.judge_calls)
judge_generated = reporting(generated.judge_generated)
judge_runs = reporting(repeatable(runs.judge_runs))
judge_threads = reporting(threads.judge_threads)
judge_search = reporting(repeatable(searched.judge_search))
judge_laws = reporting(laws.judge_laws)


def open_failure(failed: CheckFailed, name: str, answer: Any = None) -> None:
    """Gives the failing run to the grader, or else shows it."""
    _keep(failed)
    if not is_grading():
        _open(failed, name, answer)


def _keep(failed: CheckFailed) -> None:
    """While grading, writes the failing run as a page to the file that the grader names."""
    path = failed_run_file()
    if not path or failed.system is None or failed.case is None:
        return
    with suppress(Exception):  # whatever it is, the failure itself must be heard
        _failing_run(failed).export_html(path)


def failed_lab() -> CheckLab:
    """Returns the lab that shows the most recent failed check.

    For example, `failed_lab().debug(183)` opens the debugger in the handler of event 183, and
    `failed_lab().try_again()` repeats the failing scenario with your edited answer.

    Raises:
        DslabError: no check has failed, or the last failure has no run.

    Example:
        >>> from dslab import CheckFailed, echo, failed_lab, verify
        >>> try:
        ...     verify("echo", lambda command: "hello", echo.echoing, like=echo.cluster, cases=echo.CALLS)
        ... except CheckFailed:
        ...     print(failed_lab().try_again(lambda command: command).headline)
        The scenario now passes.
    """
    if not latest_lab:
        raise DslabError("there is no failing run from a recent check to show: run the check first")
    lab: CheckLab = latest_lab[0]()
    return lab


def _open(failed: CheckFailed, name: str, answer: Any) -> None:
    """Adds the hint, and shows the failing run below the text, where there is a notebook to show it in."""
    latest_lab.clear()
    if callable(answer) or failed.error:
        add_hint(failed)
    if failed.system is None or failed.case is None:
        return
    follow_wrapped = _follow_wrapped(name, answer)
    present_answer = follow_wrapped or follow_answer(name, answer)
    latest_lab.append(cache(partial(_failing_run, failed, present_answer)))
    if notebook_shell() is None:
        return
    from .check_lab import RetryButton

    with suppress(DslabError):      # an answer that stops at its start has no run to show
        show_after_cell(failed_lab)
        is_wrapped = str(getattr(answer, "__module__", "")).startswith("dslab.")
        can_follow_edits = follow_wrapped is not None or not is_wrapped
        if failed.retry and can_follow_edits and request_of_person():
            show_after_cell(lambda: RetryButton(failed_lab()))


def _follow_wrapped(name: str, answer: Any) -> Callable[[], Any] | None:
    """As `follow_answer`, for a class that an exercise's `server_with` has built around the student's function."""
    if not isinstance(answer, type) or not answer.__qualname__.startswith("server_with.<locals>."):
        return None
    server_with = inspect.getmodule(answer).server_with  # type: ignore[union-attr]
    parameter, *other_parameters = inspect.signature(server_with).parameters
    for method in filter(inspect.isfunction, vars(answer).values()):
        enclosed = inspect.getclosurevars(method).nonlocals
        if parameter in enclosed and not other_parameters:
            present_function = follow_answer(name, enclosed[parameter])
            return lambda: server_with(present_function())
    return None


def _failing_run(failed: CheckFailed, present_answer: Callable[[], Any] | None = None) -> CheckLab:
    """Returns the run at the moment when it goes wrong."""
    from .check_lab import CheckLab

    assert failed.case is not None and failed.system is not None
    lab = CheckLab(failed.system, failed.case, "the run that fails", failed.start, failed)
    if failed.retry and present_answer:
        with suppress(Exception):       # the verdict must be heard
            lab._allow_retry(failed.retry, present_answer)
    return lab
