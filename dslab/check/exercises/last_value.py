"""Reads the value of a check's last line as a verdict, in the same way for the notebook, nbval and the grader."""

from __future__ import annotations

import hashlib
import re
import sys
from enum import StrEnum
from numbers import Real
from typing import Any, NamedTuple

from dslab.check.exercises.outcome import CheckOutcome

NO_VERDICT = "it does not end in a verdict. Only a comparison with the model answer can show whether it has passed."
_ABRIDGED = re.compile(r"<.*>|\.\.\.", re.DOTALL)  # how a `repr` shows that it leaves something out


class EndingKind(StrEnum):
    """What the last line of a check can give."""

    NOTHING = "nothing"
    VERDICT = "verdict"
    NUMBER = "number"
    UNKNOWN = "unknown"


class Ending(NamedTuple):
    """How a check has ended. Equal digests mean equal endings, and the digest is "" if that cannot be told."""

    kind: EndingKind
    digest: str


def _is_a(value: object, module: str, name: str) -> bool:
    """Test for a class without importing its module, which is loaded anyway if such a value exists."""
    return module in sys.modules and isinstance(value, getattr(sys.modules[module], name))


def verdict_of(value: Any) -> bool | None:
    """Return whether a value says that the answer has passed, or None if it is no kind of verdict."""
    if isinstance(value, CheckOutcome) and value.is_right:  # any other string could mean anything
        return True
    if _is_a(value, "unittest", "TestProgram"):
        value = value.result
    if _is_a(value, "unittest", "TestResult"):
        return bool(value.wasSuccessful() and value.testsRun)
    if _is_a(value, "doctest", "TestResults"):
        return bool(value.attempted and not value.failed)
    if _is_a(value, "numpy", "ndarray") and value.dtype == bool:
        return bool(value.all())
    kind = type(value)
    is_result_of_dslab = kind.__module__.startswith("dslab.check.") and hasattr(kind, "__bool__")
    if kind is bool or is_result_of_dslab or _is_a(value, "numpy", "bool_"):
        return bool(value)
    return None


def is_below_zero(value: object) -> bool:
    """Tell whether a value is a negative number or NaN, neither of which earns points."""
    return isinstance(value, Real) and not float(value) >= 0


def is_no_failure(value: object) -> bool:
    """Tell whether a check that ends in this value may pass."""
    return verdict_of(value) is not False and not is_below_zero(value)


def kind_of(value: object) -> EndingKind:
    """Return what a check says by ending in this value."""
    if value is None:
        return EndingKind.NOTHING
    if verdict_of(value) is not None:
        return EndingKind.VERDICT
    if isinstance(value, Real):
        return EndingKind.NUMBER
    return EndingKind.UNKNOWN


def ending_of(value: object) -> Ending:
    """Describe a last value, so that it can be compared with the one that the model answer gives."""
    kind = kind_of(value)
    text = "passed" if kind is EndingKind.VERDICT else repr(value)
    if not isinstance(value, str) and _ABRIDGED.search(text):
        return Ending(kind, "")
    return Ending(kind, digest_of(text))


def digest_of(text: str) -> str:
    """Return a fingerprint of a text, which may be long or may show a hidden case."""
    return hashlib.sha256(text.encode("utf-8", "backslashreplace")).hexdigest()
