"""Judges a function by single calls: each has a story, the right result, and a question for each wrong one."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import partial
from itertools import islice
from typing import Any

from dslab.sim import DslabError

from .calling import Raised, call_answer, called_through
from .feedback import CheckFailed, wrong_answer
from .outcome import CheckOutcome, right_answer
from .pointer import Trial
from .printed import held_back
from .situations import Situation, matches, plain
from .stubs import not_answered, stub_used
from .wrong_calls import value_text, wrong_call

MOST_TRIED = 500  # situations that an experiment adds to those that were tried before the failure


def judge_calls(
    name: str, answer: Callable[..., Any], situations: Iterable[tuple[Any, ...]], *, right: str = "", minutes: int = 10
) -> CheckOutcome:
    """Checks that your function gives the right result in every situation.

    Run the cell as it is to see whether your answer passes. The rest of this text is for the exercise's author.

    Args:
        name: the exercise's id.
        answer: the student's function.
        situations: `Situation` objects, or tuples of their fields. They are tried in order until a result is wrong.
        right: the text that a student sees after a correct answer.
        minutes: how many minutes the exercise is expected to take.

    Returns:
        A message that the answer is right, or that the exercise is not answered yet.

    Raises:
        CheckFailed: a result is wrong, or the function raises an exception or does not return. During grading, a
            missing answer fails too.
        DslabError: `situations` is empty, or a situation's `arguments` are not a tuple.

    The function's printed output is shown only for the failing call, or else for the last one.

    Example:
        >>> from dslab import Situation, judge_calls
        >>> def majority(servers):
        ...     return servers // 2 + 1
        >>> situations = [Situation("There are five servers.", (5,), 3), Situation("There are four servers.", (4,), 3)]
        >>> judge_calls("majority", majority, situations, right="Any two majorities share a server.")
        majority: right. Any two majorities share a server.
    """
    cases = [Situation(*one) for one in situations]
    if not cases or not all(isinstance(case.arguments, tuple) for case in cases):
        raise DslabError(f"{name}: `judge_calls` needs at least one situation, each with a tuple of arguments, as in "
                         "(5,)")
    if not callable(answer):
        raise wrong_answer(name, f"the answer must be a function, not {value_text(answer)}: define it with `def`, "
                                 "using the name given in the cell.")
    with held_back() as printed:
        for case in cases:
            printed.begin()
            found = call_answer(answer, case.arguments)
            if isinstance(found, Raised) and isinstance(found.error, NotImplementedError):
                return not_answered(name, minutes, stub_used(found.error, answer))
            if not matches(found, case.expected):
                failed = wrong_call(name, answer, case, found)
                failed.trial = Trial(answer, [case, *cases], is_right)
                raise failed
    summary = right or "Your function returned the correct result for every call."
    return right_answer(name, *summary.splitlines())


def try_calls(name: str, answer: Callable[..., Any], situations: Iterable[tuple[Any, ...]],
              through: Callable[..., Any] | None = None) -> None:
    """Makes further calls after a check's own, and raises as `judged_result`. Only a failing call shows its prints.

    With `through`, each call is `through(answer, *arguments)`.
    """
    called = called_through(answer, through)
    cases = (Situation(*situation) for situation in situations)
    tried: list[Situation] = []
    with held_back(only_failure=True) as printed:
        for case in cases:
            printed.begin()
            try:
                judged_result(name, called, case)
            except CheckFailed as failed:
                calls = [case, *tried, *islice(cases, MOST_TRIED)]
                failed.trial = Trial(answer, calls, partial(is_right, through=through))
                raise
            tried.append(case)


def is_right(function: Callable[..., Any], case: Situation, through: Callable[..., Any] | None = None) -> bool:
    """Tell whether a function gives the expected result in one situation."""
    called = partial(through, function) if through else function
    return matches(call_answer(called, case.arguments), case.expected)


def judged_result(name: str, answer: Callable[..., Any], case: Situation) -> Any:
    """The result of one call, for a judge whose next situation depends on it.

    Raises:
        CheckFailed: it is wrong.
        NotImplementedError: the function is still a stub.
    """
    found = call_answer(answer, case.arguments)
    if isinstance(found, Raised) and isinstance(found.error, NotImplementedError):
        raise found.error
    if not matches(found, case.expected):
        raise wrong_call(name, answer, case, found)
    return plain(found)
