"""What a check does about an answer that leaves requests unanswered although nothing has failed."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from dslab.sim import System
from dslab.sim.case import Case

from ..control_run import control_case, silence_in
from ..emptiness import note_empty
from ..expected_replies import Replies, judge_silence
from .advice import advised
from .feedback import folded, wrong_answer
from .printed import captured


def with_silence(name: str, verdict: str, replies: Replies) -> str:
    """Returns the text for an answer that has passed, with a warning if it passed without replying."""
    if not replies.silences:
        return verdict
    return advised(verdict, folded(
        f"{name}: Your answer passed without replying. {replies.silences[0]} This check does not require replies, "
        "but if the task asks for them, your answer is not finished."))


def untested(name: str, verdict: str) -> str:
    """Returns the text for an answer that has passed because `verify` made no run, and tells the author."""
    note_empty("`verify` makes no run, so every answer passes. Pass `cases` or `seeds`.")
    return advised(verdict, f"{name}: This check made no run, so it says nothing about your answer.")


def try_without_faults(name: str, cases: Sequence[Case], excused: Sequence[Case], like: Callable[..., System] | None,
                       build: Callable[[Case], System]) -> None:
    """Sends the requests of `verify`'s cases without faults, unless those cases have demanded replies themselves.

    Args:
        excused: the prepared cases in which neither the answer nor `like` replied to every request.
        build: makes the answer's system for a case.

    Raises:
        CheckFailed: a request goes unanswered, and the check requires replies.
    """
    if not (control := control_case(cases)):
        return
    with captured():
        is_like_silent = bool(like and silence_in(like(control.nodes, clients=control.clients), control))
        if not is_like_silent and not excused and all(case.progress for case in cases):
            return
        silence = silence_in(system := build(control), control)
    if judge_silence(silence):
        raise wrong_answer(name, silence, system=system, case=control._replace(until=control.until + system.patience),
                           question="Where does your server send its reply?")
    if silence:  # some exercises never reply by design, and their `like` doesn't either
        return
    if is_like_silent:
        note_empty("`like` never replies to some request, so it excuses answers that don't either. "
                   "Pass a system that replies, or leave `like` out.")
    for case in excused:
        note_empty(f'In the case "{case.name}", `like` leaves a request unanswered, so any answer may do the same. '
                   "Let the case run longer or, if that is intended, give it `progress=False`.")
