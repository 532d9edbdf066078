"""Advice on a right answer: it fails in a case that its task does not demand, so it keeps its points."""

from collections.abc import Callable

from dslab.sim.feedback import ADVICE

from ..grading_mode import is_hidden_check, is_in_grader
from .feedback import CheckFailed

given_advice: list[str] = []  # in the grader's kernel, which empties it after each check


def with_advice(verdict: str, trial: Callable[[], object]) -> str:
    """Returns the text for a right answer. If `trial` raises CheckFailed, that failure follows as advice."""
    if is_hidden_check():  # nobody would read it
        return verdict
    try:
        trial()
    except CheckFailed as failed:
        return advised(verdict, str(failed))
    return verdict


def advised(verdict: str, text: str) -> str:
    """Returns the text for a right answer followed by advice, which the grader's feedback repeats."""
    advice = f"{ADVICE}\n{text}"
    if is_in_grader():
        given_advice.append(advice)
    return f"{verdict}\n\n{advice}"
