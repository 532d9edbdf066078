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

from dslab.check.emptiness import note_empty
from dslab.check.exercises.last_value import is_understood, verdict_of
from dslab.marks.assignment import Points, number

Value = bool | float | None  # None: the last line has no value, or one that is no number
ENDS_IN_FALSE = "the check's last line is False"
ENDS_IN_FAILURE = "the result in the check's last line has not passed"


class LastValue(ast.NodeTransformer):
    """Hands `dslab_grade.checked()`, the last line of a check, the value of the line before it."""

    def visit_Module(self, node: ast.Module) -> ast.Module:
        """As NodeTransformer's."""
        match node.body[-2:]:
            case [ast.Expr(value), ast.Expr(ast.Call(ast.Attribute(ast.Name("dslab_grade"), "checked"), []) as call)]:
                is_message = ast.Constant(isinstance(value, ast.Call | ast.Constant))
                call.args += [value, ast.copy_location(is_message, value)]
                del node.body[-2]
        return node


def plain_value(value: Any) -> Value:
    """What counts of a last line's value."""
    if (verdict := verdict_of(value)) is not None:
        return verdict
    return float(value) if isinstance(value, Real) else None


def passing_value(value: Any) -> Value:
    """As `plain_value`, but raises AssertionError for False or a failed result, to which nbgrader awards all points."""
    if (plain := plain_value(value)) is False:
        is_plain = type(value).__name__ in ("bool", "bool_")  # numpy has its own
        raise AssertionError(ENDS_IN_FALSE if is_plain else ENDS_IN_FAILURE)
    return plain


def note_unknown(value: Any, may_be_message: bool) -> None:
    """Tells the author of a check whose last value could mean anything, and would earn all points.

    Args:
        may_be_message: the last line is a constant or a call, such as a judge's, which raises if the answer is wrong.
    """
    if is_understood(value) or (may_be_message and isinstance(value, str)):
        return
    note_empty(
        f"Its last value is of type {type(value).__name__}, which dslab cannot read as a verdict. End the check with "
        "an `assert` or a number of points."
    )


def credit(value: Value, most: Points) -> tuple[Points, str]:
    """The points of a check that came to its end, and what is odd about them; as nbgrader's `determine_grade`.

    Args:
        value: of its last line.
        most: the points that the check is worth.
    """
    if value is None or value is True:
        return most, ""
    if not value >= 0:
        return most, f"does not return a number from 0 to {most:g}, so full points were awarded, as in nbgrader"
    if value > most:
        return 0, f"returns more than the {most:g} points that the check is worth, so it was not counted"
    return number(value), ""
