"""Reads the value of a check's last line as a verdict, in the same way for the notebook, nbval and the grader."""

from __future__ import annotations

import sys
from numbers import Real
from typing import Any


def _is_a(value: object, module: str, name: str) -> bool:
    """Test for a class without importing its module, which is loaded anyway if such a value exists."""
    return module in sys.modules and isinstance(value, getattr(sys.modules[module], name))


def verdict_of(value: Any) -> bool | None:
    """Return whether a value says that the answer has passed, or None if it is no kind of verdict."""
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


def is_no_failure(value: object) -> bool:
    """Tell whether a check that ends in this value may pass."""
    return verdict_of(value) is not False


def is_understood(value: object) -> bool:
    """Tell whether a value is nothing, a number of points or a verdict."""
    return value is None or isinstance(value, Real) or verdict_of(value) is not None


def ending_of(value: object) -> str:
    """Return "nothing", "points" for a number or a verdict, or "other"."""
    if value is None:
        return "nothing"
    return "points" if is_understood(value) else "other"
