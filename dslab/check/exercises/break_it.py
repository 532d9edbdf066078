"""Judges a schedule with which a student breaks a protocol that lacks a guard."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from dslab.sim import DslabError, System
from dslab.sim.case import Case
from dslab.sim.schedule import Action, check_schedule
from dslab.sim.wording import count, listed

from ..invariants import title_of
from .answers import Broken, find, not_answered, start_of
from .error_text import sentence
from .fault_model import allowed_faults, first_breach
from .feedback import CheckFailed, schedule_lines, wrong_answer
from .outcome import CheckOutcome, right_answer

ENDS_MS = 2_000  # a run goes on for this long after the last action, so that its consequences show
NOT_COUNTED = ("this check counts your actions only once your schedule passes the check above. Read that check's "
               "message first.")


def judge_schedule(name: str, schedule: Any, broken: System, sound: System, *, seed: int, par: int | None = None,
                   minutes: int = 10, question: str = "", allowed: str | Iterable[str] | None = "crash-recovery",
                   commands: Sequence[Any] | None = None, given: Sequence[dict[str, Any]] = ()) -> CheckOutcome:
    """Checks that your schedule violates a property of the `broken` system, but not of the `sound` one.

    Run the cell as it is to see whether your answer passes. The rest of this text is for the exercise's author.

    Args:
        name, schedule: the exercise's id, and the student's list of actions.
        broken: a system that lacks a safeguard.
        sound: the same system with the safeguard.
        seed: the seed of both runs.
        par: the most actions that this check accepts, or None for no limit. Put a check without `par` before the
            one with `par`, so that the student hears about other mistakes before the schedule's length.
        minutes: how many minutes the exercise is expected to take.
        question: the question to ask if the schedule violates nothing.
        allowed: the faults that the schedule may contain, as a list from "crash", "restart", "client_crash", "pause",
            "loss", "delay", "reorder", "duplicate", "timeout", "skew", "load_dice", "join", "lose_disk" and "lie".
            The default, "crash-recovery", stands for all but the last three, so disks survive. None allows any action.
            Requests and repairs are not faults.
        commands: the only commands that the student's requests may contain; None allows any.
        given: actions that the check adds to the student's. They are neither restricted nor counted.

    Returns:
        One line that says what was violated, or that the exercise is not answered yet.

    Raises:
        CheckFailed: the answer is not a schedule, contains a forbidden action, violates no property of `broken`, also
            violates a property of `sound`, or has more than `par` actions.

    Example:
        >>> from dslab import at, judge_schedule, linearizable, local_reads, raft
        >>> broken, sound = (one.cluster(3, clients=2).expecting(linearizable()) for one in (local_reads, raft))
        >>> answer = [at(500, "request", command="x=1", to="n1"), at(500, "cut", source="n1", target="n2"),
        ...           at(2_000, "request", command="x", to="n2", client="c2")]
        >>> judge_schedule("stale-read", answer, broken, sound, seed=1)
        stale-read: right. Your schedule violates "Linearizable" with 3 actions. At 2021.27 ms, c2 read x and received
        None, but the value could only have been 1 (written by c1).
    """
    violation = violation_by(name, schedule, broken, sound, seed=seed, par=par, question=question, allowed=allowed,
                             commands=commands, given=given)
    if not violation:
        return not_answered(name, minutes)
    return right_answer(name, f"Your schedule {violation}", wrap=False)


def violation_by(name: str, schedule: Any, broken: System, sound: System, *, seed: int, par: int | None,
                 question: str, allowed: str | Iterable[str] | None, commands: Sequence[Any] | None,
                 given: Sequence[dict[str, Any]]) -> str:
    """Returns what a schedule violates, as a sentence without its subject, or "" if the schedule is empty.

    The arguments and errors are those of `judge_schedule`.
    """
    faults = None if allowed is None else allowed_faults(allowed)
    given = check_schedule(given, broken)
    if schedule is None or schedule == []:
        return ""
    try:
        actions = check_schedule(schedule, broken)
        if breach := first_breach(actions, given, broken, faults, commands):
            if par is not None:
                raise wrong_answer(name, NOT_COUNTED)
            raise wrong_answer(name, breach, question="How can you break the protocol without this action?")
        case = _case_of(name, [*given, *actions], broken, seed)
        mine, right = find(broken, case), find(sound, case)
    except DslabError as error:
        raise wrong_answer(name, sentence(error) if par is None else NOT_COUNTED) from None
    if par is not None and (mine is None or right is not None):
        raise wrong_answer(name, NOT_COUNTED)
    if mine is None:
        raise _breaks_nothing(case, actions, broken, question)
    if right is not None:
        raise _breaks_both(case, actions, sound, right)
    return _against_par(case, actions, mine, par)


def _case_of(name: str, schedule: list[Action], system: System, seed: int) -> Case:
    """Returns the case that plays these actions in the order of their times, and then waits for the consequences."""
    actions = check_schedule(schedule, system)
    return Case(name, "", actions, actions[-1]["at"] + ENDS_MS, nodes=len(system.servers), clients=len(system.clients),
                seed=seed, progress=False)


def _breaks_nothing(case: Case, actions: list[Action], broken: System, question: str) -> CheckFailed:
    length, s = _length(actions)
    titles = listed([f'"{title_of(prop)}"' for prop in broken.always])
    return wrong_answer(case.name, f"your {length} break{s} no property.",
                        f"  The check uses seed {case.seed} and lets the run continue for {ENDS_MS} ms after the last "
                        f"action. The run satisfies {titles}.",
                        question=question[:1].upper() + question[1:], system=broken, case=case,
                        start=max(0, case.schedule[0]["at"] - 20))


def _breaks_both(case: Case, actions: list[Action], sound: System, right: Broken) -> CheckFailed:
    length, s = _length(actions)
    found = right.verdict.violation
    assert found is not None
    return wrong_answer(
        case.name, f"your {length} also break{s} the correct protocol. Only the flawed one should fail.",
        f'  "{right.verdict.title}" is violated in the correct protocol: {found.text}.',
        question="Which of your actions causes a fault that even the correct protocol is not designed to tolerate?",
        system=sound, case=case, verdict=right.verdict, start=start_of(right))


def _against_par(case: Case, actions: list[Action], mine: Broken, par: int | None) -> str:
    """What a schedule violates, if it breaks what it should; CheckFailed if it is longer than par."""
    name = case.name
    length, _ = _length(actions)
    found = mine.verdict.violation
    assert found is not None
    what = f'violates "{mine.verdict.title}" with {length}'
    how = f"At {(mine.verdict.time_us or 0) / 1000:g} ms, {found.text}."
    if par is not None and len(actions) > par:
        raise wrong_answer(name, f"your schedule {what}, but this check allows at most {par}.",
                           *schedule_lines(case._replace(schedule=actions)),
                           question="Which of these actions can you remove, or combine into a single action?")
    remark = how if par is None else f"This check allows at most {par}."
    return f"{what}. {remark}"


def _length(actions: list[Action]) -> tuple[str, str]:
    """The number of actions in words, and the ending of a verb that follows them."""
    return count(len(actions), "action"), "s" * (len(actions) == 1)
