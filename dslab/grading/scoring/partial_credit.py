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

from dslab.marks.assignment import Points, number

Value = bool | float | None  # None: the last line has no value, or one that is no number
ENDS_IN_FALSE = "the check's last line is False"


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
    if type(value).__name__ in ("bool", "bool_"):  # numpy has its own
        return bool(value)
    return float(value) if isinstance(value, Real) else None


def passing_value(value: Any) -> Value:
    """As `plain_value`, but raises AssertionError for False, to which nbgrader would award all points."""
    if (plain := plain_value(value)) is False:
        raise AssertionError(ENDS_IN_FALSE)
    return plain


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
