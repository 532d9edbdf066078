"""Points that a check gives by the value of its last line, as nbgrader's checks may.

    score = 0
    if f(1) == 2:
        score += 1
    score                    # 1 of the points
"""

from __future__ import annotations

import ast
from numbers import Real
from typing import Any

from dslab.check.exercises.last_value import NO_VERDICT, EndingKind, is_below_zero, kind_of, verdict_of
from dslab.check.exercises.stubs import NOT_CHECKED, NotCheckedHere
from dslab.marks.assignment import Points, number

Value = bool | float | None  # None: the last line has no value, or one that is no number
ENDS_IN_FALSE = "the check's last line is False"
ENDS_IN_FAILURE = "the result in the check's last line has not passed"
ENDS_BELOW_ZERO = "the check's last line is a negative number or NaN"


class LastValue(ast.NodeTransformer):
    """Hands `dslab_grade.checked()`, the last line of a check, the value of the line before it."""

    def visit_Module(self, node: ast.Module) -> ast.Module:
        """As NodeTransformer's."""
        match node.body[-2:]:
            case [ast.Expr(value), ast.Expr(ast.Call(ast.Attribute(ast.Name("dslab_grade"), "checked"), []) as call)]:
                call.args.append(value)
                del node.body[-2]
        return node


def plain_value(value: Any) -> Value:
    """What counts of a last line's value."""
    if (verdict := verdict_of(value)) is not None:
        return verdict
    return float(value) if isinstance(value, Real) else None


def passing_value(value: Any) -> Value:
    """As `plain_value`, but raises AssertionError for a failure, to which nbgrader awards all points."""
    if is_below_zero(value):
        raise AssertionError(ENDS_BELOW_ZERO)
    if (plain := plain_value(value)) is False:
        is_plain = type(value).__name__ in ("bool", "bool_")  # numpy has its own
        raise AssertionError(ENDS_IN_FALSE if is_plain else ENDS_IN_FAILURE)
    return plain


def judge_without_model(value: Any) -> Value:
    """As `passing_value`, but raises NotCheckedHere for a value that only a comparison with the model could judge."""
    if kind_of(value) is EndingKind.UNKNOWN:
        raise NotCheckedHere(f"the answer is {NOT_CHECKED} {NO_VERDICT}")
    return passing_value(value)


def credit(value: Value, most: Points) -> tuple[Points, str]:
    """The points of a check that came to its end, and what is odd about them.

    Args:
        value: what `passing_value` made of its last line.
        most: the points that the check is worth.
    """
    if value is None or value is True:
        return most, ""
    if value > most:
        return 0, f"returns more than the {most:g} points that the check is worth, so it was not counted"
    return number(value), ""
