"""Judges functions that run as threads, by searching every order of their steps."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from dslab.sim import NodeError, System
from dslab.sim.threads import STEP_MS

from ..explorer.threads import Orders, explore_threads
from .answers import not_answered
from .error_text import sentence
from .feedback import CheckFailed, wrong_answer
from .outcome import CheckOutcome, right_answer

STATES, DEPTH = 3_000, 100      # of one search; a variable that grows uses them up in about two seconds
QUESTIONS = {
    "no_thread_fails": "What should this line do?",
    "too_large": "Which values does your function store unnecessarily?",
}


def judge_threads(name: str, trials: Iterable[tuple[str, System, Mapping[str, str]]], *, right: str = "",
                  minutes: int = 15) -> CheckOutcome:
    """Checks that no interleaving of steps fails in any of several systems of threads.

    Run the cell as it is to see whether your answer passes. The rest of this text is for the exercise's author.

    Args:
        name: the exercise's id.
        trials: tuples (story, system of threads, questions), where the dict `questions` maps a kind of failure, such as
            "livelock" or a property's name, to a hint. Yield the tuples from a generator. If `Threads` refuses the
            student's function, the check can then report a wrong answer.
        right: the text that a student sees after a correct answer.
        minutes: how many minutes the exercise is expected to take.

    Returns:
        A message that the answer is right, or that the exercise is not answered yet.

    Raises:
        CheckFailed: an interleaving fails, or the answer cannot run as a thread. During grading, a missing answer fails
            too.

    Example:
        >>> from dslab import Threads, judge_threads
        >>> def add(memory):
        ...     with memory.lock("x"):
        ...         memory["x"] += 1
        >>> def trials(answer):
        ...     yield "Two threads add 1.", Threads({"x": 0}, t1=answer, t2=answer, ends={"x": 2}), {}
        >>> judge_threads("add", trials(add))
        add: right. The search tried every order of the steps and found no failure.
    """
    try:
        for story, system, questions in trials:
            found = explore_threads(system, states=STATES, depth=DEPTH)
            if found.unwritten:
                return not_answered(name, minutes)
            if not found.passed:
                raise _failure(name, story, found, {**QUESTIONS, **questions})
    except NodeError as error:
        raise wrong_answer(name, sentence(error)) from None
    summary = right or "The search tried every order of the steps and found no failure."
    return right_answer(name, summary)


def _failure(name: str, story: str, found: Orders, questions: Mapping[str, str]) -> CheckFailed:
    question = questions.get(found.fault, "Which step should have gone differently?")
    what = f"  {'Then' if found.order else 'Here'} {found.text}."
    return wrong_answer(name, story, *found.steps(), what, question=question, system=found.system,
                        case=found.case._replace(name=name) if found.case else None, verdict=found.verdict,
                        start=STEP_MS * len(found.order), observed=f"In one order of the steps, {found.text}.")
