"""Finds the user's own frames behind an error, and writes them with their values. It calls none of their code."""

from __future__ import annotations

import inspect
import linecache
import os
import re
import sys
from collections import deque
from collections.abc import Iterator
from contextlib import suppress
from enum import Enum
from itertools import islice
from pathlib import Path
from types import FrameType, MemberDescriptorType, ModuleType, TracebackType
from typing import Any

from .bytecode import is_own

MOST_FRAMES, MOST_VALUES, MOST_ITEMS = 4, 8, 6
VALUE_WIDTH, ROW_WIDTH = 130, 100
DOTTED_NAME = re.compile(r"(?<![\w.])[^\W\d]\w*(?:\.[^\W\d]\w*)*")
MISSING = object()


def is_graded() -> bool:
    """Whether a grader runs this, by the variables of `check.grading_mode`. A value could betray a hidden check."""
    return ("1" in (os.environ.get("DSLAB_GRADING"), os.environ.get("DSLAB_HIDDEN_CHECK"))
            or os.environ.get("NBGRADER_EXECUTION") == "autograde")


def callers(frame: FrameType | None) -> Iterator[FrameType]:
    """Yields a frame, its caller, and so on."""
    while frame is not None:
        yield frame
        frame = frame.f_back


def module_name(frame: FrameType) -> str:
    """Returns the name of the module whose code runs in a frame."""
    return str(frame.f_globals.get("__name__"))


def is_cell(file: str) -> bool:
    """Whether this names a cell's text. That has no time of change, except in IPython 7, which lists its cells."""
    return linecache.cache.get(file, ())[1:2] == (None,) or file in getattr(linecache, "_ipython_cache", ())


def is_own_frame(frame: FrameType) -> bool:
    """Whether the user has written this code. Generated methods, such as those of a dataclass, have no source."""
    return is_own(module_name(frame)) and not (frame.f_code.co_filename.startswith("<")
                                               and frame.f_code.co_name.startswith("__")
                                               and frame.f_code.co_filename not in linecache.cache)


def own_stack(error: BaseException | None) -> tuple[BaseException | None, list[TracebackType]]:
    """Returns the first exception in an error's chain that came from code which dslab called, and its own frames."""
    seen = set()
    while error is not None and id(error) not in seen:
        seen.add(id(error))
        entries: list[Any] = []
        entry, is_called = error.__traceback__, False
        loop = getattr(error, "endless_loop", None)
        while entry is not None:
            frame = entry.tb_frame
            if loop and frame is loop.frame:        # what the loop was calling when it was stopped is chance
                return error, [*entries, TracebackType(None, frame, -1, loop.line)]
            if module_name(frame) == "dslab.sim.simulation":
                entries = []
            is_called = is_called or module_name(frame).startswith("dslab.")
            if is_called and is_own_frame(frame):
                entries.append(entry)
            entry = entry.tb_next
        if entries:
            return error, entries
        error = error.__cause__ or error.__context__
    return None, []


def prepare_post_mortem(shown: BaseException, error: BaseException | None) -> None:
    """Gives the exception that IPython shows the user's frames of an error, so that `%debug` enters them."""
    traceback = None
    for entry in reversed(own_stack(error)[1]):
        traceback = TracebackType(traceback, entry.tb_frame, entry.tb_lasti, entry.tb_lineno)
    if traceback is not None and getattr(sys, "last_value", None) is shown:
        shown.__traceback__ = traceback
        # An older IPython reads this one, and drops the first frame as its own.
        sys.last_traceback = TracebackType(traceback, traceback.tb_frame, traceback.tb_lasti, traceback.tb_lineno)


def stack_lines(error: BaseException | None) -> list[str]:
    """Returns the user's calls that led to an error, each with its line and values. While grading there are none."""
    origin, entries = own_stack(error)
    if not entries or is_graded():
        return []
    lines = ["  Your calls, innermost last:"]
    left_out = len(entries) - MOST_FRAMES
    if left_out > 0:
        del entries[1:1 + left_out]
    for entry in entries:
        frame, file = entry.tb_frame, entry.tb_frame.f_code.co_filename
        name = file if file == "<string>" else Path(file).name.strip("<>")
        place = "" if module_name(frame) == "__main__" else f" of {name}"
        lines.append(f"    {frame.f_code.co_name}, line {entry.tb_lineno}{place}: "
                     f"{source_line(frame, entry.tb_lineno)}".removesuffix(": "))
        if not hasattr(origin, "endless_loop"):     # a timeout comes at any moment, so its values do not repeat
            lines += _rows(values_in(frame, " ".join([_statement(entry), *frame.f_locals])))
        if left_out > 0 and entry is entries[0]:
            lines.append("    ... more calls ...")
    if (loop := getattr(origin, "endless_loop", None)) and loop.unchanged:
        lines += _rows([f"In every iteration: {loop.unchanged[0]}", *loop.unchanged[1:]])
    return lines


def source_line(frame: FrameType, number: int | None) -> str:
    """Returns the text of a line in a frame's cell or file."""
    return linecache.getline(frame.f_code.co_filename, number or 0).strip()


def _statement(entry: TracebackType) -> str:
    first, last, *_ = next(islice(entry.tb_frame.f_code.co_positions(), max(0, entry.tb_lasti) // 2, None))
    return " ".join(source_line(entry.tb_frame, number) for number in range(first or 0, (last or 0) + 1))


def _rows(values: list[str]) -> list[str]:
    rows: list[str] = []
    for value in values:
        if rows and len(rows[-1]) + len(value) + 2 <= ROW_WIDTH:
            rows[-1] += f", {value}"
        else:
            rows.append(f"        {value}")
    return rows


def values_in(frame: FrameType, code: str) -> list[str]:
    """Returns "name = value" for the local variables, and their attributes, that a piece of code names."""
    found: dict[str, str] = {}
    for dotted in DOTTED_NAME.findall(code):
        name, *attributes = dotted.split(".")
        value = frame.f_locals.get(name, MISSING)
        with suppress(Exception):       # a value that cannot be shown must not hide the error
            for attribute in attributes:
                if (inner := _stored(value, attribute)) is MISSING:
                    break
                name, value = f"{name}.{attribute}", inner
            if name != "self" and value is not MISSING and not callable(value) and not isinstance(value, ModuleType):
                found[name] = f"{name} = {brief(value)}"
    return list(found.values())[:MOST_VALUES]


def _tuple_fields(value: Any) -> tuple[str, ...]:
    """Returns the fields of a message or a named tuple."""
    return getattr(type(value), "__match_args__", ()) if isinstance(value, tuple) else ()


def _stored(owner: Any, name: str) -> Any:
    """Returns an attribute, or MISSING for a method or a property. A protocol's own, such as `quorum`, is safe."""
    value = inspect.getattr_static(owner, name, MISSING)
    is_given = isinstance(value, property) and str(value.fget.__module__).startswith("dslab.protocols.")
    if is_given or isinstance(value, MemberDescriptorType) or name in _tuple_fields(owner):
        return getattr(owner, name, MISSING)
    return MISSING if hasattr(type(value), "__get__") else value


def brief(value: Any, width: int = VALUE_WIDTH) -> str:
    """Returns a short text for a value, the same in every process."""
    text = _written(value, 3)
    if len(text) > width:
        text = f"{text[:width // 2]} … {text[-width // 3:]}"
    if "…" in text and isinstance(value, (list, tuple, dict, set, frozenset, deque, str)) and not _tuple_fields(value):
        text += f" (length {len(value):,})"
    return text


def _written(value: Any, depth: int) -> str:
    kind = type(value)
    if isinstance(value, Enum):
        return f"{kind.__name__}.{value.name}"
    if value is None or isinstance(value, (int, float, str, bytes, range)):
        return repr(value)
    if isinstance(value, tuple) and hasattr(kind, "__match_args__") and not _tuple_fields(value):
        return f"{kind.__name__}()"
    if depth == 0:
        return "…"
    if isinstance(value, dict):
        form, parts = "{%s}", (f"{_written(key, 1)}: {_written(item, depth - 1)}" for key, item in value.items())
    elif isinstance(value, (set, frozenset)):
        form, parts = "{%s}" if value else "set(%s)", (text for text in sorted(_written(item, 1) for item in value))
    elif isinstance(value, (list, tuple, deque)) and not _tuple_fields(value):
        form, parts = "(%s)" if isinstance(value, tuple) else "[%s]", (_written(item, depth - 1) for item in value)
    elif hasattr(kind, "timer_handler"):
        return f"<node {value.id}>"
    elif names := _tuple_fields(value) or getattr(kind, "__slots__", ()) or getattr(value, "__dict__", ()):
        form = f"{kind.__name__}(%s)"
        parts = (f"{name}={_written(item, depth - 1)}" for name in names
                 if not name.startswith("__") and (item := _stored(value, name)) is not MISSING)
    else:
        return f"<{kind.__name__}>"
    shown = list(islice(parts, MOST_ITEMS + 1))
    if len(shown) > MOST_ITEMS:
        shown[-1] = "…"
    return f"({shown[0]},)" if form == "(%s)" and len(shown) == 1 else form % ", ".join(shown)
