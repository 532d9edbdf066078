"""Warns when a failed result is taken as a truth value, as in `assert check_history(...)`."""

from __future__ import annotations

import sys

from dslab.sim.properties import is_course_code, warn_at


def warn_if_failed(failed: bool, call: str, attribute: str) -> bool:
    """Returns True for a result's `__bool__`, because programs write `if verdict` to ask whether there is one.

    The course's own code means just that, so it gets no warning.

    Args:
        call: the name of the function that gave the result. attribute: what to test instead, such as "passed".
    """
    if failed and not is_course_code(caller := sys._getframe(2)):
        test = f"result{attribute}" if attribute.startswith("[") else f"result.{attribute}"
        warn_at(
            caller,
            f"this result of {call} has not passed, but every such result is true; test "
            f"`{test}`, or `result is not None` to ask whether there is one",
        )
    return True
