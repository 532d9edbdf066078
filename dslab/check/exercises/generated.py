"""Judges an answer on seeded inputs, so that the cases do not depend on which mistakes the author foresaw."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace
from functools import partial
from typing import Any

from dslab.check.emptiness import note_empty
from dslab.check.exercises.calling import called_through
from dslab.check.exercises.calls import judge_calls, try_calls
from dslab.check.exercises.outcome import CheckOutcome
from dslab.check.exercises.situations import Situation
from dslab.check.grading_mode import is_hidden_check
from dslab.sim.feedback import Condition
from dslab.sim.specification import Specification

_MOST_HIDDEN_DRAWS = 30


def judge_generated(
    name: str,
    answer: Callable[..., Any],
    specification: Specification,
    *,
    seed: int = 0,
    first: Iterable[tuple[Any, ...]] = (),
    right: str = "",
    minutes: int = 10,
) -> CheckOutcome:
    """Checks your answer on generated inputs, and shows the shortest one for which its result is wrong.

    Run the cell as it is to see whether your answer passes. The rest of this text is for the exercise's author.

    Args:
        name: the exercise's id.
        answer: the student's function, or a class if the specification has `through`.
        specification: draws the inputs, and knows the right result of each.
        seed: selects the inputs. Give a hidden check a different seed than the visible one.
        first: situations with your own stories and questions, as for `judge_calls`. They are tried before the others.
        right: the text that a student sees after a correct answer.
        minutes: how many minutes the exercise is expected to take.

    Returns:
        A message that the answer is right, or that the exercise is not answered yet.

    Raises:
        CheckFailed: a result is wrong, or the answer raises an exception or does not return. During grading, a missing
            answer fails too.

    Example:
        >>> from dslab import Specification, judge_generated
        >>> majority = Specification(lambda random: (random.randint(1, 99),), lambda servers: servers // 2 + 1)
        >>> judge_generated("majority", lambda servers: (servers + 2) // 2, majority)
        majority: right. Your function returned the correct result for every call.
    """
    situations = _situations(name, specification, seed, first)
    called = called_through(answer, specification.through) if callable(answer) else answer
    return judge_calls(name, called, situations, right=right, minutes=minutes)


def try_generated(name: str, answer: Callable[..., Any], specification: Specification, seed: object) -> None:
    """Try generated inputs after a judge's own runs, which reach only some of the cases that a task allows.

    Raises:
        CheckFailed: a result is wrong.
        NotImplementedError: the answer is still a stub.
    """
    if is_hidden_check():
        # The visible check has tried the full number, and each input for a class costs several calls into the sandbox.
        specification = replace(specification, draws=min(specification.draws, _MOST_HIDDEN_DRAWS))
    try_calls(name, answer, _situations(name, specification, seed, ()), specification.through)


def _situations(
    name: str, specification: Specification, seed: object, first: Iterable[tuple[Any, ...]]
) -> list[Situation]:
    generated = specification.situations((name, seed))
    situations = [Situation(*fields) for fields in [*first, *generated]]
    results = [situation.expected for situation in situations]
    has_condition = any(isinstance(result, Condition) for result in results)
    if not has_condition and len(set(map(repr, results))) == 1:
        note_empty(
            f"every input of `judge_generated` has the result {results[0]!r}, so an answer that always returns it "
            "passes. Let `draw` vary the inputs, and let `expected` return their results."
        )
    if harm := specification.harm:
        return [situation._replace(harm=partial(harm, *situation.arguments)) for situation in situations]
    return situations
