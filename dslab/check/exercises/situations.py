"""What a call of a student's function must give, and whether a result is that."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping, Sequence
from numbers import Real
from typing import Any, NamedTuple

from dslab.sim.feedback import Condition

from .calling import Raised, error_name

ROUNDING = 1e-12  # by which a result may differ from an expected float, relatively or absolutely
# What code that inspects a result raises if the result has the wrong form, as None has.
WRONG_FORM = (TypeError, ValueError, LookupError, AttributeError)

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


def matches(found: Any, wanted: Any) -> bool:
    """Tell whether what `call_answer` gave is the wanted result."""
    if isinstance(found, Raised):
        error = found.error
        return is_exception(wanted) and (isinstance(error, wanted) or error_name(error) == wanted.__name__)
    found, wanted = plain(found), plain(wanted)
    if isinstance(wanted, Condition):
        return _holds(wanted, found)
    kind = kind_of(wanted)
    if is_exception(wanted) or kind != kind_of(found) or (kind is None and type(found) is not type(wanted)):
        return False
    if isinstance(wanted, list | tuple):
        return len(found) == len(wanted) and all(map(matches, found, wanted))
    if isinstance(wanted, dict):
        return found.keys() == wanted.keys() and all(matches(found[key], wanted[key]) for key in wanted)
    if isinstance(wanted, float) and math.isfinite(wanted):
        margin = ROUNDING * max(1, abs(wanted))
        return bool(wanted - margin <= found <= wanted + margin)
    return bool(found == wanted)


def _holds(condition: Condition, found: Any) -> bool:
    try:
        return bool(condition.holds(found))
    except WRONG_FORM:
        return False


def plain(value: Any) -> Any:
    """numpy's numbers and arrays as Python's numbers and lists."""
    return value.tolist() if type(value).__module__ == "numpy" and hasattr(value, "tolist") else value


def kind_of(value: Any) -> str | None:
    """Return the kind of a value in words, or None if it is not plain data."""
    return next((words for words, kind in _KINDS.items() if isinstance(plain(value), kind)), None)


def is_exception(wanted: Any) -> bool:
    """Tell whether an expected result is the class of an exception."""
    return isinstance(wanted, type) and issubclass(wanted, BaseException)
