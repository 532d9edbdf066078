"""Tells a student about a call that gave the wrong result, and lets a hint watch that call again."""

from __future__ import annotations

import copy
import random
import re
import traceback
from collections.abc import Callable, Mapping
from contextlib import suppress
from functools import partial
from typing import Any

from dslab.sim.feedback import CALL, FOLLOWS, Condition, Verbatim, feedback_lines
from dslab.sim.frames import source_line
from dslab.sim.message import STAY_FROZEN
from dslab.sim.watchdog import HandlerTimeout

from .attribute_advice import with_advice
from .calling import Raised, call_answer, error_name
from .error_text import PACKAGE, AnswerLine, line_name, sentence
from .feedback import CheckFailed
from .importer import importer
from .pointer import AnotherCallError
from .property_results import VIOLATED
from .report import Report
from .situations import WRONG_FORM, Situation, is_exception, kind_of, matches, plain

MAX_SHOWN = 300  # characters of a value
MAX_IN_SENTENCE = 60  # characters of a call; a longer one gets a row of its own


def wrong_call(name: str, answer: Callable[..., Any], case: Situation, found: Any) -> CheckFailed:
    """Return the failure for a call that gave `found`."""
    error = found.error if isinstance(found, Raised) else None
    line = answer_line_of(error) if error is not None else None
    outcome = outcome_of(found)
    expected = f"raises {case.expected.__name__}" if is_exception(case.expected) else value_text(case.expected)
    call = Verbatim(call_text(answer, case.arguments))
    is_class = isinstance(getattr(answer, "__wrapped__", None), type)
    if is_class:  # nobody calls a class, so the story alone tells the case
        label, verb, call_rows = "Your code", "produces", []
    else:
        label, verb, call_rows = "Your function", "returns", [(CALL, call)]
    is_quoted = not is_class and fits_in_sentence(call)
    subject = f"`{call}`" if is_quoted else label
    observed = f"{subject} {verb} {outcome}" if error is None else f"{subject} {outcome}"

    harm_rows = _harm(case, found)
    question = question_about(case, found)
    rows = [*call_rows, ("Expected", Verbatim(expected)), (label, Verbatim(outcome)), *where(line), *harm_rows]
    failed = CheckFailed(
        Report.of(name, case.story, *feedback_lines(*rows, question=question)),
        observed=sentence(observed),
        expected=Verbatim(expected),
        setting=case.story,
        question=question,
        call=partial(call_again, answer, case.arguments, found),
    )
    failed.details = [*harm_rows] if is_quoted else [*call_rows, *harm_rows]
    failed.answer_line = line
    return failed.caused_by(error)


def call_again(answer: Callable[..., Any], arguments: tuple[Any, ...], first: Any) -> None:
    """Repeats a call that gave `first`, so that a hint can watch it.

    Raises:
        AnotherCallError: it gives another result or draws random numbers, or it would use a socket or a lock again.
    """
    try:
        copy.deepcopy([argument for argument in arguments if not callable(argument)], {STAY_FROZEN: True})
    except TypeError:
        raise AnotherCallError from None
    dice = random.getstate()
    try:
        second = call_answer(answer, arguments)
    finally:  # a hint stops watching a long call
        if random.getstate() != dice:
            raise AnotherCallError
    if len({re.sub(r" at 0x\w+", "", outcome_of(found)) for found in (first, second)}) > 1:
        raise AnotherCallError


def outcome_of(found: Any) -> str:
    """What `call_answer` gave, in a few words."""
    if not isinstance(found, Raised):
        return value_text(found)
    if isinstance(found.error, HandlerTimeout):
        return "does not return"
    said = getattr(found.error, "answer_text", str(found.error))
    return with_advice(_cut(f"raises {error_name(found.error)}: {said}".removesuffix(": ")), found.error)


def call_text(answer: Callable[..., Any], arguments: tuple[Any, ...]) -> str:
    """Return a call as a student would write it."""
    name = getattr(answer, "__name__", "your function")
    return f"{name}({', '.join(map(value_text, arguments))})"


def fits_in_sentence(call: str) -> bool:
    """Tell whether a call can be quoted in backticks inside a sentence."""
    return len(call) <= MAX_IN_SENTENCE and "`" not in call


def value_text(value: Any) -> str:
    """Return a value as Python shows it, with the middle of a long one left out."""
    try:
        text = repr(plain(value))
    except Exception:  # the student's own __repr__, or a number with too many digits
        text = f"a value of type {type(value).__name__}"
    return _cut(text)


def _cut(text: str) -> str:
    return text if len(text) <= MAX_SHOWN else f"{text[: MAX_SHOWN // 2]} … {text[-MAX_SHOWN // 2 :]}"


def where(line: tuple[int, str] | None) -> list[tuple[str, str]]:
    """Return the row about the line of the answer that raised, if that is known."""
    if not line:
        return []
    _, code = line
    place = f"{line_name(line)}, `{code}`" if code else line_name(line)
    return [("Where", Verbatim(place))]


def answer_line_of(error: BaseException) -> tuple[int, str] | None:
    """The last line of the answer's own cell or modules that ran, even if a library raised the error."""
    if hasattr(error, "answer_line"):  # the grader's sandbox tells it
        return error.answer_line
    if loop := getattr(error, "endless_loop", None):
        file = importer.paths.get(loop.frame.f_code.co_filename, "")
        return AnswerLine.at(file, loop.line, source_line(loop.frame, loop.line))
    frames = traceback.extract_tb(error.__traceback__)[1:]
    own = [
        frame
        for frame in frames
        if frame.filename in (frames[0].filename, *importer.paths) and not frame.filename.startswith(PACKAGE)
    ]
    if own and own[-1].lineno and own[-1].line:
        return AnswerLine.at(importer.paths.get(own[-1].filename, ""), own[-1].lineno, own[-1].line)
    return None


def question_about(case: Situation, found: Any) -> str:
    """The author's question for this wrong result, or else a general one."""
    for wrong, question in case.questions.items() if isinstance(case.questions, Mapping) else case.questions:
        if matches(found, wrong):
            return question
    if isinstance(found, Raised):
        endless = isinstance(found.error, HandlerTimeout)
        return "Is there a loop that never ends?" if endless else "What did your function expect here?"
    is_verdict = case.expected is VIOLATED  # a property returns None on purpose when it sees nothing wrong
    if found is None and not is_exception(case.expected) and not is_verdict:
        return "Does your function reach a `return` in this call? Printing a value does not return it."
    if (kind := kind_of(case.expected)) and kind != kind_of(found):
        return f"The result must be {kind}. What does your function return?"
    return "Which line of your function determines this result?"


def _harm(case: Situation, found: Any) -> list[tuple[str, str]]:
    """Return the row on what a wrong result leads to. A result of the wrong form leads nowhere."""
    is_comparable = isinstance(case.expected, Condition) or kind_of(found) == kind_of(case.expected)
    if case.harm and is_comparable and not isinstance(found, Raised):
        with suppress(*WRONG_FORM):
            if harm := case.harm(plain(found)):
                return [(FOLLOWS, harm)]
    return []
