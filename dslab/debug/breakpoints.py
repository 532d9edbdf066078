"""Enters a real debugger in the handler of one event."""

from __future__ import annotations

import linecache
import sys
from collections.abc import Callable
from contextlib import ExitStack, suppress
from types import CodeType, FrameType
from typing import Any

from dslab.check.exercises.printed import captured
from dslab.sim import DeterminismError, DslabError, Simulation, System, Trace
from dslab.sim.debuggers import DebuggerQuit, can_prompt, is_node_code, open_pdb
from dslab.sim.frames import callers, is_own_frame
from dslab.sim.recorder import OUTSIDE_STATE, Recorder
from dslab.sim.records import RawEvent

from .visibility import shown_lines, why_hidden


class _Finished(BaseException):
    """Ends a replay."""


class _Events(list[tuple[Any, ...]]):
    """Stands in for a recorder's events. Each is appended just before its handler runs."""

    def __init__(self, index: int, begin: Callable[[RawEvent], None]) -> None:
        self._index, self._begin = index, begin

    def append(self, event: tuple[Any, ...]) -> None:
        if len(self) > self._index and RawEvent._make(event).kind not in OUTSIDE_STATE:
            raise _Finished
        super().append(event)
        if len(self) == self._index + 1:
            self._begin(RawEvent._make(event))


def break_at(system: System, trace: Trace, event: int, *, prompt: bool = True) -> None:
    """Replays a run silently up to an event, and runs that event's handler under a debugger.

    Args:
        event: its number in the lab, where the first is 1.
        prompt: True opens pdb at the handler's first line. With False, only your own breakpoints stop it, such as
            those of JupyterLab's debugger.

    Raises:
        DslabError: no handler runs in this event, nobody could answer pdb, or the handler fails.
    """
    if type(event) is not int or not 1 <= event <= len(trace):
        raise DslabError(f"there is no event {event!r}; this run has events 1 to {len(trace):,}")
    handler = _first_function(system, trace, event)
    if prompt and not can_prompt():
        raise DslabError("pdb cannot prompt for commands here; run this line yourself, in a cell or in a terminal")

    masked: set[str] = set()

    def is_shown(frame: FrameType) -> bool:
        if not is_node_code(frame) or why_hidden(frame.f_code.co_filename, frame.f_code.co_qualname):
            return False
        _mask_sources(frame, masked)
        return True

    def enter(frame: FrameType) -> None:
        if frame.f_code is handler and is_shown(frame):
            sys.setprofile(None)
            open_pdb(frame, is_shown)

    previous = sys.gettrace()
    try:
        with suppress(DebuggerQuit):
            _replay(system, trace, event, enter if prompt else None)
    finally:
        for file in masked:
            linecache.cache.pop(file, None)
        if prompt:
            with captured():        # debugpy prints a warning at each change
                sys.settrace(previous)


def _mask_sources(frame: FrameType, masked: set[str]) -> None:
    """Blanks the model answers in the course's files on a stack, since pdb lists the lines around a frame."""
    for caller in callers(frame):
        file = caller.f_code.co_filename
        if file not in masked and is_node_code(caller) and not is_own_frame(caller):
            lines = shown_lines(file, [line.rstrip("\n") for line in linecache.getlines(file)])
            linecache.cache[file] = (0, None, [line + "\n" for line in lines], file)
            masked.add(file)


def _first_function(system: System, trace: Trace, event: int) -> CodeType:
    """Returns where to stop. The student's code comes before the course's, and a handler before its decorator."""
    calls: dict[CodeType, tuple[bool, bool]] = {}

    def note(frame: FrameType) -> None:
        code = frame.f_code
        if code is Recorder.state.__code__:         # the handler has returned
            raise _Finished
        if code not in calls and is_node_code(frame):
            calls[code] = is_own_frame(frame), code.co_name.startswith("on_")
            if all(calls[code]):
                raise _Finished

    try:
        with captured():
            _replay(system, trace, event, note)
    except DslabError:
        if not calls:
            raise
    if not calls:
        raise DslabError(f"no Python handler runs in event {event}; choose a start, a delivery or a timer")
    first = max(calls, key=calls.__getitem__)
    if reason := why_hidden(first.co_filename, first.co_qualname):
        raise DslabError(f"event {event} runs {first.co_name}. {reason}")
    return first


def _replay(system: System, trace: Trace, event: int, on_call: Callable[[FrameType], None] | None) -> None:
    """Runs to the end of an event. Only in that event is output shown, and does `on_call` get each new frame."""
    wanted, profiler = trace.events[event - 1], sys.getprofile()
    differs = DeterminismError(f"the replay does not reach the same event {event}; if you have changed the code, open "
                               "a new lab")

    def begin(found: RawEvent) -> None:
        if (found.time_us, found.kind, found.node) != (wanted.time_us, wanted.kind, wanted.node):
            raise differs
        silence.close()
        if on_call:
            sys.setprofile(lambda frame, kind, _: kind == "call" and on_call(frame))

    with ExitStack() as silence, Simulation(system, trace.seed, trace.schedule) as simulation, suppress(_Finished):
        silence.enter_context(captured())
        assert simulation.recorder is not None
        events = simulation.recorder.events = _Events(event - 1, begin)
        try:
            simulation.run(wanted.time_us / 1000)
        finally:
            sys.setprofile(profiler)
        if len(events) < event:
            raise differs
