"""Quotes the student's lines behind an exception or a wrong call, with their values."""

from __future__ import annotations

import linecache
import re
import sys
from collections.abc import Callable
from contextlib import suppress
from types import FrameType, ModuleType
from typing import Any

from dslab.check.exercises.pointer import AnotherCallError, Pointer, Quotation, place_of
from dslab.sim.frames import brief, is_own_frame, own_stack, source_line, values_in

from .memory import has_memory
from .origins import origin_lines

MOST_EVENTS = 20_000  # of a traced call; a count, unlike a time, is the same on every machine
MOST_LINES = 6  # that are quoted of one call
_TARGETS = re.compile(r"^(?:([\w, ]+)=(?!=)|for ([\w, ()]+) in )")
STOPPED = "Your code stopped here."


class _TooLong(BaseException):
    """Ends a traced call. The answer's own `except Exception` does not catch it."""


def point_at_exception(error: BaseException | None, exercise: str) -> Pointer | None:
    """Returns the student's line that raised or never ended, followed by its callers and its values' origins."""
    origin, entries = own_stack(error)
    loop = getattr(origin, "endless_loop", None)
    lines: dict[tuple[str, int], Quotation] = {}
    files: dict[str, str] = {}
    for entry in reversed(entries):
        frame, number = entry.tb_frame, entry.tb_lineno
        if (place := place_of(frame.f_code.co_filename, exercise)) is not None:
            code = source_line(frame, number)
            # A timeout comes at any moment, so only the values that never change would be the same next time.
            values = _read_by(frame, code) if not loop else loop.unchanged if frame is loop.frame else ()
            lines.setdefault((place, number), Quotation(place, number, code, tuple(values)))
            files.setdefault(place, frame.f_code.co_filename)
    if not lines:
        return None
    stack = tuple(lines.values())[:3]
    if loop:
        return Pointer(stack, "This loop never ends.", is_finding=True)
    stopped, file = stack[0], files[stack[0].file]
    numbers = origin_lines(file, stopped.number) if _may_come_from_value(origin) else []
    if not numbers:
        return Pointer(stack, STOPPED, is_finding=True)
    origins = [
        Quotation(stopped.file, number, linecache.getline(file, number).strip())
        for number in numbers
        if (stopped.file, number) not in lines
    ]
    reason = f"Your code stopped in line {stopped.number}. That line uses values from other quoted lines."
    return Pointer((*stack, *origins)[:MOST_LINES], reason)


def _may_come_from_value(error: BaseException | None) -> bool:
    """Tell whether a correct line can raise this error if it is given a wrong value. A misspelt name is its own."""
    if isinstance(error, AttributeError):
        return type(error.obj).__module__ == "builtins" and not isinstance(error.obj, ModuleType)
    return not isinstance(error, NameError)


def point_at_call(call: Callable[[], object], exercise: str) -> Pointer | None:
    """Repeats the wrong call, and returns the last lines that ran. It marks none of them."""
    ran = lines_of_call(call, exercise)
    which = "These lines" if len(ran) <= MOST_LINES else "These are the last lines that"
    reason = "This line ran in the call." if len(ran) == 1 else f"{which} ran in the call."
    return Pointer(tuple(ran[-MOST_LINES:]), reason) if ran else None


def lines_of_call(call: Callable[[], object], exercise: str) -> list[Quotation]:
    """Repeat a call and return the lines that ran, or nothing if it may not be the same call a second time."""
    if has_memory(exercise, [call, *getattr(call, "args", ())]):
        return []
    try:
        return _trace(call, exercise)
    except AnotherCallError:
        return []


def _read_by(frame: FrameType, code: str) -> list[str]:
    """Return the values that a line reads. A name that it only assigns still has its old value."""
    values = values_in(frame, _TARGETS.sub("", code))
    return [value for value in values if _is_readable(value)]


def _is_readable(named_value: str) -> bool:
    """Tell whether "name = value" says anything, unlike the default form of an object, which begins with "<"."""
    _, _, value = named_value.partition(" = ")
    return not value.startswith("<")


def _trace(call: Callable[[], object], exercise: str) -> list[Quotation]:
    """Returns the student's lines in the order in which they last ran.

    Of a line that ran several times, nobody knows which time went wrong, so it keeps only the values that never change.
    """
    lines: dict[tuple[str, int], Quotation] = {}
    repeated: set[tuple[str, int]] = set()
    events = 0

    def on_event(frame: FrameType, event: str, result: Any) -> Any:
        nonlocal events
        if not is_own_frame(frame) or frame.f_code.co_name.startswith("<"):  # a comprehension is part of its line
            return None
        if (events := events + 1) > MOST_EVENTS:
            raise _TooLong
        if (place := place_of(frame.f_code.co_filename, exercise)) is None:
            return None
        key, code = (place, frame.f_lineno), source_line(frame, frame.f_lineno)
        if event == "line" and code:
            values = _read_by(frame, code)
            if earlier := lines.pop(key, None):
                repeated.add(key)
                values = [value for value in values if value in earlier.values]
            lines[key] = Quotation(*key, code, tuple(values))
        elif event == "return" and code.startswith("return ") and key in lines.keys() - repeated:
            lines[key] = Quotation(*key, code, (*lines[key].values, f"returns {brief(result)}"))
        return on_event

    before = sys.gettrace()
    sys.settrace(on_event)
    try:
        with suppress(_TooLong, AssertionError):  # a judge's call may fail the check again
            call()
    finally:
        sys.settrace(before)
    return list(lines.values())
