"""Judges a schedule with which a student breaks a protocol that lacks a guard."""

from __future__ import annotations

from typing import Any

from dslab.sim import DslabError, System
from dslab.sim.case import Case
from dslab.sim.schedule import check_schedule
from dslab.sim.wording import count, listed

from ..invariants import title_of
from .answers import Broken, find, not_answered, start_of
from .feedback import CheckFailed, schedule_lines, sentence, wrong_answer

ENDS_MS = 2_000  # a run goes on for this long after the last action, so that its consequences show
NOT_COUNTED = ("this check counts your actions only once your schedule passes the check above. Read that check's "
               "message first.")


def judge_schedule(name: str, schedule: Any, broken: System, sound: System, *, seed: int, par: int | None = None,
                   minutes: int = 10, question: str = "") -> str:
    """Whether a schedule breaks the system without the guard, and only that one.

    Args:
        name: the exercise's id.
        schedule: the student's list of actions.
        broken: lacks a guard.
        sound: has it; otherwise the same.
        seed: of both runs.
        par: most actions for full points; None if any number will do. A check with par follows one without, and
            leaves it to that one to explain any other mistake.
        minutes: expected time for the exercise.
        question: asked when nothing is broken.

    Returns:
        One line that says what was broken; or that the exercise is not answered yet.

    Raises:
        CheckFailed: it is not a schedule, breaks nothing, breaks the sound system too, or is longer than par.

    Example:
        >>> from dslab import at, judge_schedule, linearizable, local_reads, raft
        >>> broken, sound = (one.cluster(3, clients=2).expecting(linearizable()) for one in (local_reads, raft))
        >>> answer = [at(500, "request", command="x=1", to="n1"), at(500, "cut", source="n1", target="n2"),
        ...           at(2_000, "request", command="x", to="n2", client="c2")]
        >>> judge_schedule("stale-read", answer, broken, sound, seed=1)
        stale-read: right. Your schedule violates "Linearizable" with 3 actions. At 2021.27 ms, c2 read x and received
        None, but the value could only have been 1 (written by c1).
    """
    if schedule is None or schedule == []:
        return not_answered(name, minutes)
    try:
        actions = check_schedule(schedule, broken)
        case = Case(
            name,
            "",
            actions,
            actions[-1]["at"] + ENDS_MS,
            nodes=len(broken.servers),
            clients=len(broken.clients),
            seed=seed,
            progress=False,
        )
        mine, right = find(broken, case), find(sound, case)
    except DslabError as error:
        raise wrong_answer(name, sentence(error) if par is None else NOT_COUNTED) from None
    if par is not None and (mine is None or right is not None):
        raise wrong_answer(name, NOT_COUNTED)
    if mine is None:
        raise _breaks_nothing(case, broken, question)
    if right is not None:
        raise _breaks_both(case, sound, right)
    return _against_par(case, mine, par)


def _breaks_nothing(case: Case, broken: System, question: str) -> CheckFailed:
    length, s = _length(case)
    titles = listed([f'"{title_of(prop)}"' for prop in broken.always])
    return wrong_answer(case.name, f"your {length} break{s} no property.",
                        f"  The run has seed {case.seed} and ends at {case.until:.0f} ms. It satisfies {titles}.",
                        question=question[:1].upper() + question[1:], system=broken, case=case,
                        start=max(0, case.schedule[0]["at"] - 20))


def _breaks_both(case: Case, sound: System, right: Broken) -> CheckFailed:
    length, s = _length(case)
    found = right.verdict.violation
    assert found is not None
    return wrong_answer(
        case.name, f"your {length} also break{s} the correct protocol. Only the flawed one should fail.",
        f'  "{right.verdict.title}" is violated in the correct protocol: {found.text}.',
        question="Which of your actions causes a fault that even the correct protocol is not designed to tolerate?",
        system=sound, case=case, verdict=right.verdict, start=start_of(right))


def _against_par(case: Case, mine: Broken, par: int | None) -> str:
    """The line for a schedule that breaks what it should; CheckFailed if it is longer than par."""
    name, actions = case.name, case.schedule
    length, _ = _length(case)
    found = mine.verdict.violation
    assert found is not None
    what = f'schedule violates "{mine.verdict.title}" with {length}'
    how = f"At {(mine.verdict.time_us or 0) / 1000:g} ms, {found.text}."
    if par is not None and len(actions) > par:
        raise wrong_answer(name, f"your {what}, but this check allows at most {par}.", *schedule_lines(case),
                           question="Which of these actions can you remove, or combine into a single action?")
    return f"{name}: right. Your {what}. {how if par is None else f'This check allows at most {par}.'}"


def _length(case: Case) -> tuple[str, str]:
    """The number of actions in words, and the ending of a verb that follows them."""
    return count(len(case.schedule), "action"), "s" * (len(case.schedule) == 1)
