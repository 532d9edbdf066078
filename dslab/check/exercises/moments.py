"""Opens the failure of a run at the moment of the mistake, so that its card and its lab tell one case."""

from __future__ import annotations

import inspect
from collections.abc import Callable
from functools import partial, wraps
from typing import Any, NamedTuple

from dslab.check.exercises.calling import Raised, call_answer
from dslab.check.exercises.divergence import Divergence, message_text, occasion
from dslab.check.exercises.feedback import CheckFailed, Moment
from dslab.check.exercises.printed import captured
from dslab.check.exercises.wrong_calls import call_again, call_text, fits_in_sentence, outcome_of
from dslab.check.invariants import first_violation
from dslab.sim import Event, Node, Trace
from dslab.sim.feedback import FOLLOWS, Fact, Verbatim

Function = Callable[..., Any]
Decision = Any  # that of `protocols/returned.py`, which this layer may not import
GIVEN = "Given"  # the label of the row with a wrong call's arguments
_MOST_CALLS = 400  # different ones that are judged


class Call(NamedTuple):
    """One call in a run, with its arguments as plain data."""

    event: int
    arguments: tuple[Any, ...]


def open_at_difference(failed: CheckFailed, trace: Trace, divergence: Divergence) -> None:
    """Open at the first step that differs from the run of the course's own node."""
    event = trace.events[divergence.event]
    mine, right = divergence.difference.in_brief()
    happened = f"{occasion(trace, event, with_fields=False)}. With your answer, {mine}."
    link = f"Your answer first differed from a correct one at {event.time_us // 1000} ms, on {event.node}."
    expected = f"With a correct answer, {right}."
    _open(failed, trace, event.id, link, happened, expected, _given(failed, trace, event))


def _given(failed: CheckFailed, trace: Trace, event: Event) -> list[Fact]:
    """Return a row with the message that a step handles, and with the system's numbers, such as its quorum sizes."""
    given = [] if event.message is None else [message_text(trace.messages[event.message])]
    options = failed.system.options if failed.system else {}
    numbers = [f"{name}={value}" for name, value in options.items() if type(value) is int]
    if numbers:
        given.append(", ".join(numbers))
    return [(GIVEN, "; ".join(given))] if given else []


def open_at_wrong_call(
    failed: CheckFailed, answer: Function, decision: Decision, play: Callable[[Function], Trace | None]
) -> list[tuple[Any, ...]]:
    """Open at the first wrong call of the run, if it has one. Return the arguments of its calls, that one first.

    Args:
        play: repeats the failing run with a function in the answer's place. It gives None if the run ends otherwise.
    """
    with captured():
        calls, trace = _watch(answer, decision, play)
        wrong = next((call for call in calls if not accepts(decision, answer, call.arguments)), None)
        if trace is None or wrong is None or wrong.event > _harmful_event(failed, trace):
            return []
        repeat = partial(decision.outcome, answer)
        found = call_answer(repeat, wrong.arguments)
    if isinstance(found, Raised):  # it did not in the run, so this is not the same call
        return []
    event = trace.events[wrong.event]
    if decision.tell:
        happened, expected, given = decision.tell(event.node, found, *wrong.arguments)
    else:
        happened, given = _quoted_call(event.node, answer, wrong.arguments, found)
        expected = repr(decision.allowed(*wrong.arguments))
    link = f"Your function first decided wrongly at {event.time_us // 1000} ms, on {event.node}."
    rows: list[Fact] = [(GIVEN, given)] if given else []
    _open(failed, trace, event.id, link, happened, expected, rows, decision.tab)
    failed.call = partial(call_again, repeat, wrong.arguments, found)
    return [wrong.arguments, *(call.arguments for call in calls if call is not wrong)]


def add_harm(failed: CheckFailed, trace: Trace, wrong_event: int) -> None:
    """Add to the finding of an exercise's own judge the property that the run violates in that step or later."""
    verdict = first_violation(trace, trace.always)
    if verdict is None or verdict.violation is None or verdict.event is None or verdict.event < wrong_event:
        return
    event = trace.events[wrong_event]
    link = f"This follows the step that the check reports, at {event.time_us // 1000} ms on {event.node}."
    harm_us = verdict.time_us or trace.events[verdict.event].time_us
    failed.moment = Moment(event.id, link, f"At {harm_us // 1000} ms, {verdict.violation.text}.")
    failed.harm = verdict
    failed.details = [fact for fact in failed.details if not _tells_harm(fact)]


def harm_text(failed: CheckFailed) -> str:
    """Return the harm that an exercise's own judge tells, or "" if the card has no such row."""
    return next((fact[1] for fact in failed.details if _tells_harm(fact)), "")


def _tells_harm(fact: Fact) -> bool:
    return isinstance(fact, tuple) and fact[0] == FOLLOWS


def accepts(decision: Decision, function: Function, arguments: tuple[Any, ...]) -> bool:
    """Tell whether a function decides one call rightly."""
    found = call_answer(partial(decision.outcome, function), arguments)
    return not isinstance(found, Raised) and bool(decision.allowed(*arguments).holds(found))


def _watch(
    answer: Function, decision: Decision, play: Callable[[Function], Trace | None]
) -> tuple[list[Call], Trace | None]:
    """Return the first call with each set of arguments, and the run."""
    calls: dict[str, Call] = {}
    # The simulator refuses nodes that reach one dictionary, but it does not look behind a method.
    note = calls.setdefault
    size = calls.__len__
    noted = decision.noted

    @wraps(answer)
    def watched(*arguments: Any) -> Any:
        if size() < _MOST_CALLS and (event := _current_event()) is not None:
            plain = noted(*arguments)
            note(repr(plain), Call(event, plain))
        return answer(*arguments)

    trace = play(watched)
    return list(calls.values()), trace


def _current_event() -> int | None:
    """Return the event of the node whose handler is running, or None if a property or a picture makes the call."""
    frame = inspect.currentframe()
    while frame and not isinstance(frame.f_locals.get("self"), Node):
        frame = frame.f_back
    return frame.f_locals["self"]._host.sim.current if frame else None


def _quoted_call(node: str | None, answer: Function, arguments: tuple[Any, ...], found: Any) -> tuple[str, str]:
    """Return what happened, and the call if it is too long for that sentence."""
    call = call_text(answer, arguments)
    if fits_in_sentence(call):
        return f"{node} calls `{call}`, which returns {outcome_of(found)}.", ""
    return f"{node} calls your function, which returns {outcome_of(found)}.", Verbatim(call)


def _harmful_event(failed: CheckFailed, trace: Trace) -> int:
    """Return the event that violates the property, or the length of the run if only its end shows the harm."""
    verdict = failed.verdict
    return verdict.event if verdict and verdict.kind == "always" and verdict.event is not None else len(trace)


def _open(
    failed: CheckFailed,
    trace: Trace,
    event: int,
    link: str,
    happened: str,
    expected: str,
    rows: list[Fact],
    tab: str | None = None,
) -> None:
    """Let the card tell what happened in this event, below the violation that follows from it."""
    assert failed.verdict is not None
    assert failed.verdict.violation is not None
    harmful_event = _harmful_event(failed, trace)
    if event > harmful_event:  # a later step cannot be the cause
        return
    if harmful_event == len(trace):
        when = "When the run ends"
    else:
        when = f"At {(failed.verdict.time_us or trace.events[harmful_event].time_us) // 1000} ms"
    failed.moment = Moment(event, link, f"{when}, {failed.verdict.violation.text}.", tab)
    failed.observed = f"At {trace.events[event].time_us // 1000} ms, {happened}"
    failed.expected = expected
    failed.setting = ""  # the full report has the story
    failed.details = rows
