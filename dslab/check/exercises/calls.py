"""Judges a function by single calls: each has a story, the right result, and a question for each wrong one."""

from __future__ import annotations

import copy
import math
import random
import re
import traceback
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from functools import partial, wraps
from itertools import islice
from numbers import Real
from types import SimpleNamespace
from typing import Any, NamedTuple

from dslab.sim import DslabError
from dslab.sim.feedback import FOLLOWS, Verbatim
from dslab.sim.feedback import Condition as Condition
from dslab.sim.frames import source_line
from dslab.sim.message import STAY_FROZEN
from dslab.sim.watchdog import HandlerTimeout, watched

from .attribute_advice import with_advice
from .feedback import PACKAGE, AnswerLine, CheckFailed, folded, line_name, sentence, wrong_answer
from .importer import importer
from .last_value import JudgeMessage
from .pointer import AnotherCallError, Trial
from .printed import held_back
from .stubs import not_answered, stub_used

MAX_SHOWN = 300  # characters of a value
MAX_IN_SENTENCE = 60  # characters of a call; a longer one gets a row of its own
MOST_TRIED = 500  # situations that an experiment adds to those that were tried before the failure
ROUNDING = 1e-12  # by which a result may differ from an expected float, relatively or absolutely
# What code that inspects a result raises if the result has the wrong form, as None has.
_WRONG_FORM = (TypeError, ValueError, LookupError, AttributeError)

# Values are equal only if they are of one kind: True is not 1, but 2.0 is 2 and a Counter is a dictionary.
_KINDS: dict[str, Any] = {
    "True or False": bool,
    "a number": Real,
    "a string": str,
    "bytes": bytes | bytearray,
    "a list": list,
    "a tuple": tuple,
    "a set": set | frozenset,
    "a dictionary": dict,
}


class Situation(NamedTuple):
    """One test of a student's function: a call, its expected result and the story behind it.

    Attributes:
        story: a description of what has happened before the call, which a student sees if the result is wrong.
        arguments: the arguments of the call. The function receives a copy of them.
        expected: the right result as plain data, or the class of the exception that the function must raise.
        questions: maps each wrong result, or exception class, to a question that helps the student to find the mistake.
            A list cannot be a dictionary key, so for such results pass pairs instead, as in `[([1, 2], "Why 2?")]`.
        harm: takes a wrong result, and returns a sentence that says what would follow from it.

    Example:
        >>> from dslab import Situation, judge_calls
        >>> def majority(servers):
        ...     return (servers + 1) // 2
        >>> even = Situation("There are four servers.", (4,), 3, {2: "Do two halves share a server?"})
        >>> judge_calls("majority", majority, [even])
        Traceback (most recent call last):
        dslab.check.exercises.feedback.CheckFailed: majority: There are four servers.
          The call:      majority(4)
          Expected:      3
          Your function: 2
        <BLANKLINE>
        Question: Do two halves share a server?
    """

    story: str
    arguments: tuple[Any, ...]
    expected: Any
    questions: Mapping[Any, str] | Sequence[tuple[Any, str]] = ()
    harm: Callable[[Any], str] | None = None


class Raised(NamedTuple):
    """Stands for the result of a call that raised; a function that returns an exception has not raised it."""

    error: BaseException


def judge_calls(
    name: str, answer: Callable[..., Any], situations: Iterable[tuple[Any, ...]], *, right: str = "", minutes: int = 10
) -> str:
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
        raise wrong_answer(name, f"the answer must be a function, not {_shown(answer)}: define it with `def`, using "
                                 "the name given in the cell.")
    with held_back() as printed:
        for case in cases:
            printed.begin()
            found = call_answer(answer, case.arguments)
            if isinstance(found, Raised) and isinstance(found.error, NotImplementedError):
                return not_answered(name, minutes, stub_used(found.error, answer))
            if not _matches(found, case.expected):
                failed = wrong_call(name, answer, case, found)
                failed.trial = Trial(answer, [case, *cases], is_right)
                raise failed
    summary = right or "Your function returned the correct result for every call."
    lines = f"{name}: right. {summary}".splitlines()
    return JudgeMessage(folded(*lines))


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


def called_through(answer: Callable[..., Any], through: Callable[..., Any] | None) -> Callable[..., Any]:
    """Return a function with the answer's name that calls `through(answer, *arguments)`, or else the answer itself."""
    return wraps(answer, ["__name__"], [])(partial(through, answer)) if through else answer


def is_right(function: Callable[..., Any], case: Situation, through: Callable[..., Any] | None = None) -> bool:
    """Tell whether a function gives the expected result in one situation."""
    called = partial(through, function) if through else function
    return _matches(call_answer(called, case.arguments), case.expected)


def judged_result(name: str, answer: Callable[..., Any], case: Situation) -> Any:
    """The result of one call, for a judge whose next situation depends on it.

    Raises:
        CheckFailed: it is wrong.
        NotImplementedError: the function is still a stub.
    """
    found = call_answer(answer, case.arguments)
    if isinstance(found, Raised) and isinstance(found.error, NotImplementedError):
        raise found.error
    if not _matches(found, case.expected):
        raise wrong_call(name, answer, case, found)
    return _plain(found)


def call_answer(answer: Callable[..., Any], arguments: tuple[Any, ...]) -> Any:
    """What a student's function returns for a copy of the arguments; `Raised` if it raises or does not return."""
    copies = [_copied(argument) for argument in arguments]
    try:
        with watched(SimpleNamespace(handling=copies)):
            return answer(*copies)
    except (Exception, SystemExit, HandlerTimeout) as error:
        return Raised(error)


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


def _copied(argument: Any) -> Any:
    """A copy, so that a function that changes its argument does not spoil the student's next attempt."""
    try:
        return argument if callable(argument) else copy.deepcopy(argument, {STAY_FROZEN: True})
    except TypeError:  # a socket or a lock
        return argument


def _plain(value: Any) -> Any:
    """numpy's numbers and arrays as Python's numbers and lists."""
    return value.tolist() if type(value).__module__ == "numpy" and hasattr(value, "tolist") else value


def _kind(value: Any) -> str | None:
    return next((words for words, kind in _KINDS.items() if isinstance(_plain(value), kind)), None)


def _is_exception(wanted: Any) -> bool:
    return isinstance(wanted, type) and issubclass(wanted, BaseException)


def error_name(error: BaseException) -> str:
    """The name of the class that the answer raised."""
    return getattr(error, "answer_name", type(error).__name__)  # the grader's sandbox tells it


def _matches(found: Any, wanted: Any) -> bool:
    if isinstance(found, Raised):
        error = found.error
        return _is_exception(wanted) and (isinstance(error, wanted) or error_name(error) == wanted.__name__)
    found, wanted = _plain(found), _plain(wanted)
    if isinstance(wanted, Condition):
        return _holds(wanted, found)
    kind = _kind(wanted)
    if _is_exception(wanted) or kind != _kind(found) or (kind is None and type(found) is not type(wanted)):
        return False
    if isinstance(wanted, list | tuple):
        return len(found) == len(wanted) and all(map(_matches, found, wanted))
    if isinstance(wanted, dict):
        return found.keys() == wanted.keys() and all(_matches(found[key], wanted[key]) for key in wanted)
    if isinstance(wanted, float) and math.isfinite(wanted):
        margin = ROUNDING * max(1, abs(wanted))
        return bool(wanted - margin <= found <= wanted + margin)
    return bool(found == wanted)


def _holds(condition: Condition, found: Any) -> bool:
    try:
        return bool(condition.holds(found))
    except _WRONG_FORM:
        return False


def _shown(value: Any) -> str:
    try:
        text = repr(_plain(value))
    except Exception:  # the student's own __repr__, or a number with too many digits
        text = f"a value of type {type(value).__name__}"
    return _cut(text)


def _cut(text: str) -> str:
    return text if len(text) <= MAX_SHOWN else f"{text[: MAX_SHOWN // 2]} … {text[-MAX_SHOWN // 2 :]}"


def _answer_line(error: BaseException) -> tuple[int, str] | None:
    """The last line of the answer's own cell or modules that ran, even if a library raised the error."""
    if hasattr(error, "answer_line"):  # the grader's sandbox tells it
        return error.answer_line
    if loop := getattr(error, "endless_loop", None):
        file = importer.paths.get(loop.frame.f_code.co_filename, "")
        return AnswerLine.at(file, loop.line, source_line(loop.frame, loop.line))
    frames = traceback.extract_tb(error.__traceback__)[1:]
    own = [frame for frame in frames if frame.filename in (frames[0].filename, *importer.paths)
           and not frame.filename.startswith(PACKAGE)]
    if own and own[-1].lineno and own[-1].line:
        return AnswerLine.at(importer.paths.get(own[-1].filename, ""), own[-1].lineno, own[-1].line)
    return None


def outcome_of(found: Any) -> str:
    """What `call_answer` gave, in a few words."""
    if not isinstance(found, Raised):
        return _shown(found)
    if isinstance(found.error, HandlerTimeout):
        return "does not return"
    said = getattr(found.error, "answer_text", str(found.error))
    return with_advice(_cut(f"raises {error_name(found.error)}: {said}".removesuffix(": ")), found.error)


def _question(case: Situation, found: Any) -> str:
    """The author's question for this wrong result, or else a general one."""
    for wrong, question in case.questions.items() if isinstance(case.questions, Mapping) else case.questions:
        if _matches(found, wrong):
            return question
    if isinstance(found, Raised):
        endless = isinstance(found.error, HandlerTimeout)
        return "Is there a loop that never ends?" if endless else "What did your function expect here?"
    if found is None and not _is_exception(case.expected):
        return "Does your function reach a `return` in this call? Printing a value does not return it."
    if (kind := _kind(case.expected)) and kind != _kind(found):
        return f"The result must be {kind}. What does your function return?"
    return "Which line of your function determines this result?"


def call_text(answer: Callable[..., Any], arguments: tuple[Any, ...]) -> str:
    """Return a call as a student would write it."""
    name = getattr(answer, "__name__", "your function")
    return f"{name}({', '.join(map(_shown, arguments))})"


def fits_in_sentence(call: str) -> bool:
    """Tell whether a call can be quoted in backticks inside a sentence."""
    return len(call) <= MAX_IN_SENTENCE and "`" not in call


def wrong_call(name: str, answer: Callable[..., Any], case: Situation, found: Any) -> CheckFailed:
    """What a student reads about a wrong result."""
    line = _answer_line(found.error) if isinstance(found, Raised) else None
    expected = f"raises {case.expected.__name__}" if _is_exception(case.expected) else _shown(case.expected)
    call = call_text(answer, case.arguments)
    outcome = outcome_of(found) if isinstance(found, Raised) else f"returns {outcome_of(found)}"
    is_class = isinstance(getattr(answer, "__wrapped__", None), type)  # nobody calls that, so the story tells the case
    is_short = not is_class and fits_in_sentence(call)
    if is_class:
        rows = [("Expected", expected), ("Your code", outcome_of(found))]
        observed = f"Your code {outcome}" if isinstance(found, Raised) else f"Your code produces {outcome_of(found)}"
    else:
        rows = [("The call", call), ("Expected", expected), ("Your function", outcome_of(found))]
        observed = f"`{call}` {outcome}" if is_short else f"Your function {outcome}"
    facts = [(label, Verbatim(value)) for label, value in [*rows, *where(line)]]
    failed = wrong_answer(name, case.story, *facts, *_harm(case, found), question=_question(case, found),
                          answer_line=line, observed=sentence(observed),
                          call=partial(call_again, answer, case.arguments, found))
    if is_short:
        failed.details.remove(("The call", call))
    return failed.caused_by(found.error) if isinstance(found, Raised) else failed


def _harm(case: Situation, found: Any) -> list[tuple[str, str]]:
    """Return the row on what a wrong result leads to. A result of the wrong form leads nowhere."""
    is_comparable = isinstance(case.expected, Condition) or _kind(found) == _kind(case.expected)
    if case.harm and is_comparable and not isinstance(found, Raised):
        with suppress(*_WRONG_FORM):
            if harm := case.harm(_plain(found)):
                return [(FOLLOWS, harm)]
    return []


def where(line: tuple[int, str] | None) -> list[tuple[str, str]]:
    """The row about the line of the answer that raised, if that is known."""
    return [("Where", f"{line_name(line)}, `{line[1]}`" if line[1] else line_name(line))] if line else []
