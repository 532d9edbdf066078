"""Judges a logical clock: an event that happened before another one must get a smaller timestamp.

Happened-before is made of two kinds of step: to the next event of the same peer, and from writing a message to
receiving it. So it is enough that timestamps grow along each such step, and any rule that achieves this is right.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from itertools import product
from numbers import Real
from typing import Any

from dslab.check.exercises.answers import not_answered
from dslab.check.exercises.calls import judged_result
from dslab.check.exercises.outcome import CheckOutcome, right_answer
from dslab.check.exercises.printed import Printed, held_back
from dslab.check.exercises.situations import Situation
from dslab.sim import Trace
from dslab.sim.feedback import Condition

LARGEST = 2**53  # a lab can't show a larger number exactly


def judge_numbers(name: str, writing: Callable[[int], int], receiving: Callable[[int, int], int],
                  chats: Iterable[Trace], *, minutes: int = 10) -> CheckOutcome:
    """Checks that your two clock rules produce timestamps that respect the happened-before relation.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        writing: your function that takes a peer's clock and returns the new clock, which the message carries.
        receiving: your function that takes a peer's clock and the timestamp of a message, and returns the new clock.
        chats: runs in which peers send messages with a `text` when a timer runs out.
        minutes: how many minutes the exercise is expected to take.

    Returns:
        A message that the answer is right, or that the exercise is not answered yet.

    Raises:
        CheckFailed: a result is wrong, or a function raises an exception or does not return. During grading, a missing
            answer fails too.
    """
    with held_back() as printed:
        try:
            for trace in chats:
                _number_events(name, writing, receiving, trace, printed)
            _number_small_clocks(name, writing, receiving, printed)
        except NotImplementedError:
            return not_answered(name, minutes)
    return right_answer(name, "Every event has a higher timestamp than all the events that happened before it, so "
                  "no answer can appear above its question.")


def _number_events(name: str, writing: Callable[..., Any], receiving: Callable[..., Any], trace: Trace,
                   printed: Printed) -> None:
    texts = {m.sent_event: m.fields["text"] for m in trace.messages}
    numbers: dict[int | None, int] = {}
    latest = dict.fromkeys(trace.servers, (0, ""))      # each peer's clock, and the event that set it
    for event in trace.events:
        if event.node is None or event.kind not in ("timer", "deliver"):
            continue
        clock, before = latest[event.node]
        story = f"{before}, and that event was given timestamp {clock}." if before else f"{event.node}'s clock is 0."
        if event.message is None:
            answer, done = writing, f"{event.node} wrote “{texts[event.id]}”"
            case = _writing(f"{story} Now {event.node} writes “{texts[event.id]}”.", event.node, clock)
        else:
            m = trace.messages[event.message]
            text, stamp = texts[m.sent_event], numbers[m.sent_event]
            answer, done = receiving, f"{event.node} received “{text}”"
            story += f" Now {event.node} receives “{text}”, which {m.source} wrote with timestamp {stamp}."
            case = _receiving(story, event.node, clock, stamp)
        printed.begin()
        number = numbers[event.id] = int(judged_result(name, answer, case))
        printed.begin()
        judged_result(name, answer, _again(case, number))
        latest[event.node] = number, done


def _number_small_clocks(name: str, writing: Callable[..., Any], receiving: Callable[..., Any],
                         printed: Printed) -> None:
    """Tries each pair of the answer's own first timestamps, since its rule need not work for other numbers."""
    clocks = [0]
    for _ in range(6):
        printed.begin()
        case = _writing(f"Ada's clock is {clocks[-1]}, and Ada writes a message.", "Ada", clocks[-1])
        clocks.append(int(judged_result(name, writing, case)))
    for clock, stamp in sorted(product(clocks, clocks[1:]), key=sum):
        printed.begin()
        story = f"Ada's clock is {clock}. Now Ada receives a message with timestamp {stamp}."
        judged_result(name, receiving, _receiving(story, "Ada", clock, stamp))


def _is_whole(value: Any) -> bool:
    return isinstance(value, Real) and not isinstance(value, bool) and value % 1 == 0


def _whole(holds: Callable[[int], bool], words: str = "") -> Condition:
    return Condition(lambda value: _is_whole(value) and holds(value), words)


def _above(least: int, story: str, arguments: tuple[int, ...], *questions: tuple[Condition, str]) -> Situation:
    return Situation(story, arguments, _whole(lambda n: least < n <= LARGEST, f"a whole number greater than {least}"), [
        *questions,
        (_whole(lambda n: n > LARGEST), "This timestamp is too large. How can your clock grow more slowly?"),
        (Condition(lambda value: value is not None), "The result must be a single whole number. What does your "
                                                     "function return?"),
    ])


def _writing(story: str, peer: str, clock: int) -> Situation:
    return _above(clock, story, (clock,), (
        _whole(lambda n: n <= clock), f"If {peer} writes two messages in a row, how can the others tell their order?"))


def _receiving(story: str, peer: str, clock: int, stamp: int) -> Situation:
    return _above(
        max(clock, stamp), story, (clock, stamp),
        (_whole(lambda n: n < stamp), f"If {peer} answers now, why would the answer get a higher timestamp?"),
        (_whole(lambda n: n < clock), f"{peer}'s clock would go backwards. What if a message has a low timestamp?"),
        (_whole(lambda n: n == stamp),
         "Writing this message and receiving it are given the same timestamp. Which came first?"),
        (_whole(lambda n: n == clock), f"Two of {peer}'s events get the same timestamp. Which came first?"),
    )


def _again(case: Situation, number: int) -> Situation:
    """The same call once more, which exposes a counter that all peers share, and the time of day."""
    question = "The peers do not share variables or a clock. What does your function use besides its arguments?"
    return Situation(f"Your function returned {number}. Then it was called again with the same arguments.",
                     case.arguments, number, [(Condition(lambda value: True), question)])
