"""Lets pdb and JupyterLab's debugger stop in a handler when somebody can answer them, and only then."""

from __future__ import annotations

import bdb
import contextlib
import sys
import threading
from collections.abc import Callable, Iterator
from functools import partial, partialmethod
from types import FrameType
from typing import Any

from .frames import callers, is_graded, is_own_frame, module_name

DEBUGGERS = ("bdb.", "pdb.", "IPython.core.debugger", "debugpy.", "pydevd", "_pydev", __name__)
PROMPTS = ("interaction", "do_wait_suspend")        # the functions in which pdb and debugpy wait for a command
ABOVE_A_PROMPT = ("write", "flush", "tick")          # our functions that can run while a debugger has control
COURSE_CODE = ("dslab.protocols.", "dslab.lessons.", "dslab.sim.client")
HELP = "`p NAME` prints a value, `n` runs a line, `s` steps into a call, `c` continues, and `q` quits."


class DebuggerQuit(KeyboardInterrupt):
    """The user has left pdb with `q`. Like any interrupt, it ends a check without a verdict."""

    def _render_traceback_(self) -> list[str]:      # IPython calls this in place of its own traceback
        return [str(self)]


class _ThreadState(threading.local):
    muted = 0
    hooked = 0


_thread = _ThreadState()


def debugger_calls(frame: FrameType | None) -> list[str]:
    """Returns the functions of a debugger between a frame and its run. One that began the run does not count.

    In a grader there are none, so that no debugger frees a hand-in from the guard or from the time limit.
    """
    found = []
    for caller in callers(frame):
        module = module_name(caller) + "."
        if module.startswith(DEBUGGERS):
            found.append(caller.f_code.co_name)
        elif module.startswith("dslab.") and caller.f_code.co_name not in ABOVE_A_PROMPT:
            break
    return [] if found and is_graded() else found


def is_at_prompt(frame: FrameType | None) -> bool:
    """Whether a debugger has stopped the handler below this frame."""
    return any(name in PROMPTS for name in debugger_calls(frame))


def is_muted() -> bool:
    """Whether this thread is inside `no_breakpoints`."""
    return _thread.muted > 0


def is_in_run() -> bool:
    """Whether this thread is inside a run or a check."""
    return _thread.hooked > 0


def is_stepping() -> bool:
    """Whether pdb follows this thread line by line."""
    return isinstance(getattr(sys.gettrace(), "__self__", None), bdb.Bdb)


def _kernel() -> Any:
    get_ipython = getattr(sys.modules.get("IPython"), "get_ipython", None)
    return getattr(get_ipython(), "kernel", None) if get_ipython else None


def can_prompt() -> bool:
    """Whether somebody could answer pdb now. Nobody can in a replay, in the grader or behind a widget's button."""
    if is_muted() or is_graded() or threading.current_thread() is not threading.main_thread():
        return False
    if (kernel := _kernel()) is None:
        return True
    request = kernel.get_parent() if hasattr(kernel, "get_parent") else None
    return bool(request and request.get("content", {}).get("allow_stdin"))


@contextlib.contextmanager
def no_breakpoints() -> Iterator[None]:
    """While inside, no debugger stops this thread."""
    _thread.muted += 1
    try:
        with hooks:
            yield
    finally:
        _thread.muted -= 1


def is_node_code(frame: FrameType) -> bool:
    """Whether a frame runs the user's code or a protocol of the course."""
    return is_own_frame(frame) or module_name(frame).startswith(COURSE_CODE)


def _handler_frame(frame: FrameType) -> FrameType:
    """Returns the outermost frame of the handler in which a frame runs."""
    for caller in callers(frame):
        if is_node_code(caller):
            frame = caller
        elif module_name(caller).startswith("dslab."):
            break
    return frame


class _Session:
    """Changes a pdb so that its steps stay in the handler, and so that `q` is not taken for the handler's exception."""

    def __init__(self, debugger: Any, frame: FrameType, is_shown: Callable[[FrameType], bool] = is_own_frame) -> None:
        self.debugger, self.handler, self.first, self.is_shown = debugger, _handler_frame(frame), frame, is_shown
        self.heading = HELP
        node = self.handler.f_locals.get("self")
        with contextlib.suppress(AttributeError):       # it is no node, or its runtime has no time
            self.heading = f"{node.id} at {node._host.sim.now_us // 1000} ms. {HELP}"  # type: ignore[union-attr]
        debugger.stop_here, debugger.interaction = self.stop_here, self.interaction
        debugger.nosigint = True
        debugger.mode = None        # or, from Python 3.14 on, `q` ends the process
        if getattr(type(debugger), "_last_pdb_instance", None) is debugger:
            sys.modules["pdb"].Pdb._last_pdb_instance = None        # Python 3.14 would use it again outside the run

    def stop_here(self, frame: FrameType) -> bool:
        if self.handler not in callers(frame):
            self.debugger.set_continue()
            return False
        return (frame is self.first or self.is_shown(frame)) and type(self.debugger).stop_here(self.debugger, frame)

    def interaction(self, frame: FrameType, traceback: Any) -> None:
        if not can_prompt():
            self.debugger.set_continue()
            return
        self.handler = _handler_frame(frame)
        if self.heading:
            self.debugger.message(self.heading)
            self.heading = ""
        type(self.debugger).interaction(self.debugger, frame, traceback)
        if self.debugger.quitting:
            raise DebuggerQuit("You quit the debugger, so the run ended without a result.")


def open_pdb(frame: FrameType, is_shown: Callable[[FrameType], bool]) -> None:
    """Stops at a frame's next line. Steps enter only the frames that are shown."""
    import pdb

    debugger: Any = pdb.Pdb()
    debugger._opened_by_dslab = True
    _Session(debugger, frame, is_shown)
    debugger.set_trace(frame)


def _set_trace(debugger: bdb.Bdb, frame: FrameType | None = None, *, original: Callable[..., None]) -> None:
    frame = next(caller for caller in callers(frame or sys._getframe(1)) if module_name(caller) != __name__)
    if is_in_run():
        if not can_prompt():
            return
        if hasattr(debugger, "cmdloop") and not hasattr(debugger, "_opened_by_dslab"):
            _Session(debugger, frame)
    original(debugger, frame)


def _breakpoint(original: Callable[..., None], *arguments: Any, **options: Any) -> None:
    if is_in_run() and not can_prompt():
        return
    if _kernel() is not None:       # the kernel's own hook does nothing unless JupyterLab's debugger is on
        import pdb
        original = pdb.set_trace
    original(*arguments, **options)


def _unless_muted(original: Callable[..., None], *arguments: Any, **options: Any) -> None:
    if not is_muted():
        original(*arguments, **options)


def _debugpy() -> Any:
    """Returns the debugger of JupyterLab or of an editor, if it was started."""
    constants = sys.modules.get("_pydevd_bundle.pydevd_constants")
    return constants.get_global_debugger() if constants else None


class _Hooks:
    """While any thread is inside, each way into a debugger leads through this module."""

    def __init__(self) -> None:
        self._lock = threading.RLock()
        self._users = 0
        self._originals: list[tuple[Any, str, Any]] = []

    def __enter__(self) -> None:
        _thread.hooked += 1
        with self._lock:
            self._users += 1
            if self._users > 1:
                return
            self._replace(bdb.Bdb, "set_trace", partialmethod(_set_trace, original=bdb.Bdb.set_trace))
            self._replace(sys, "breakpointhook", partial(_breakpoint, sys.breakpointhook))
            if debugpy := _debugpy():
                for name in ("set_suspend", "do_wait_suspend"):
                    self._replace(debugpy, name, partial(_unless_muted, getattr(debugpy, name)))

    def _replace(self, owner: Any, name: str, hook: Any) -> None:
        self._originals.append((owner, name, getattr(owner, name)))
        setattr(owner, name, hook)

    def __exit__(self, *_: object) -> None:
        _thread.hooked -= 1
        with self._lock:
            self._users -= 1
            while self._originals and not self._users:
                setattr(*self._originals.pop())


hooks = _Hooks()
