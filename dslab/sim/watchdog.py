"""Stops a handler that never returns, or a check that keeps allocating.

One thread for the whole process looks once a second at the simulations that are running. It changes nothing about a
run that ends. A browser has no threads, so there a signal calls `tick`.

In the main thread, an overdue handler is first traced for a moment, to find its loop. Time at a debugger's prompt does
not count.

A handler that waits for a lock runs no Python code, so an exception does not reach it; a signal does, in the main
thread of Linux and macOS. SIGURG is one that nobody minds if it comes too late.
"""

from __future__ import annotations

import contextlib
import ctypes
import os
import signal
import sys
import threading
from collections.abc import Callable, Iterator
from functools import partial
from time import monotonic
from types import FrameType
from typing import Any

from .debuggers import hooks, is_at_prompt
from .endless import LoopFinder
from .frames import callers, source_line

HANDLER_SECONDS = 5


class MemoryExceeded(BaseException):
    """Raised in a watched thread whose entry in `memory_tests` says so. No judge catches it, so none tries again."""


class HandlerTimeout(BaseException):
    """Raised inside a handler that has not returned; not an Exception, so that `except Exception` does not hide it.

    Its text says what the handler does instead.
    """

    def __init__(self, *args: object) -> None:
        super().__init__(*args)
        finder = _finders.get(threading.get_ident())
        self.endless_loop = finder.loop() if finder else None

    def __str__(self) -> str:
        if self.endless_loop:
            frame, line, _ = self.endless_loop
            return (f"it did not return; look for a loop that never ends at line {line} in {frame.f_code.co_name}(), "
                    f"`{source_line(frame, line)}`")
        return super().__str__() or "it did not return; look for a loop that never ends"


_running: dict[int, list[Any]] = {}       # thread -> [simulation, entry seen last, how often]
_finders: dict[int, LoopFinder] = {}      # by thread
memory_tests: dict[int, Callable[[], bool]] = {}      # by thread
_lock = threading.Lock()
_wake = threading.Event()
_thread: threading.Thread | None = None
_no_threads = sys.platform == "emscripten"  # or found out once: inside a handler, a second try would be the handler's
_WAKES = getattr(signal, "SIGURG", None) if hasattr(signal, "pthread_kill") else None


@contextlib.contextmanager
def watched(simulation: Any) -> Iterator[None]:
    """Watches the simulation that the current thread is about to run. With None, only memory is watched."""
    me = threading.get_ident()
    before = _running.get(me)
    if _WAKES and me == threading.main_thread().ident and signal.getsignal(_WAKES) is signal.SIG_DFL:
        signal.signal(_WAKES, _woken)
    with _lock:
        _running[me] = [simulation, None, 0]
        _start_thread()
    _wake.set()
    try:
        with contextlib.nullcontext() if simulation is None else hooks:
            yield
    finally:
        if finder := _finders.pop(me, None):
            finder.close()
        with _lock:
            if before is None:
                del _running[me]
            else:
                _running[me] = before


def still_working(thread: int) -> None:
    """Says that this thread's handler waits for something that has a limit of its own."""
    if watch := _running.get(thread):
        watch[2] = 0


def _start_thread() -> None:
    global _thread, _no_threads
    if not _no_threads and (_thread is None or not _thread.is_alive()):
        thread = threading.Thread(target=_watch, name="dslab-watchdog", daemon=True)
        thread.pydev_do_not_trace = True  # type: ignore[attr-defined]  # or debugpy may stop it while it has the lock
        try:
            thread.start()
            _thread = thread
        except RuntimeError:
            _no_threads = True


def _woken(_: int, frame: FrameType | None) -> None:
    """Runs in the main thread, in the place of a handler that waits."""
    watch = _running.get(threading.get_ident())
    if watch is None or watch[2] <= HANDLER_SECONDS or watch[0].handling is not watch[1]:
        return                            # it has returned since
    while frame is not None and frame.f_globals.get("__name__") in ("threading", "queue"):
        frame = frame.f_back
    assert frame is not None
    line = source_line(frame, frame.f_lineno)
    raise HandlerTimeout(f"it is stuck at line {frame.f_lineno}, `{line}` in {frame.f_code.co_name}(). If it is "
                         "waiting for a lock, remove the lock. Handlers run one at a time, so they do not need one")


def _count(watch: list[Any], find_frame: Callable[[], FrameType | None]) -> int:
    """Looks once more, and says how many seconds the present handler has taken."""
    entry = None if watch[0] is None else watch[0].handling
    is_busy = entry is not None and entry is watch[1] and not is_at_prompt(find_frame())
    watch[1:] = entry, watch[2] + 1 if is_busy else 0
    return int(watch[2])


def _end_handler() -> None:
    """Runs in the middle of an overdue handler. The first call looks for its loop, and a later one raises at once."""
    me = threading.get_ident()
    watch = _running.get(me)
    if watch is None or watch[2] < HANDLER_SECONDS or watch[0].handling is not watch[1]:
        return
    if watch[2] > HANDLER_SECONDS:
        raise HandlerTimeout
    entry = watch[1]

    def stop() -> None:
        if watch[0].handling is entry:
            raise HandlerTimeout

    if me in _finders:
        _finders[me].close()
    _finders[me] = LoopFinder(sys._getframe(), stop)
    _finders[me].start()


class _PendingCall:
    """Its truth test ends the handler. False tells the interpreter that the pending call has succeeded."""

    def __bool__(self) -> bool:
        if not any(frame.f_code is _woken.__code__ for frame in callers(sys._getframe())):
            _end_handler()
        return False


_PENDING_CALL = _PendingCall()


def tick() -> None:
    """Where there is only one thread, a signal's handler calls this once a second. Raises HandlerTimeout."""
    for watch in _running.values():
        _count(watch, partial(sys._getframe, 1))
    _end_handler()


def _watch() -> None:
    while True:
        _wake.wait()
        _wake.clear()
        while _running:
            next_second = monotonic() + 1
            while monotonic() < next_second:
                threading.Event().wait(0.02)        # memory can fill up within a second
                for thread, is_exceeded in list(memory_tests.items()):
                    if is_exceeded() and thread in _running:
                        error = ctypes.py_object(MemoryExceeded)
                        ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(thread), error)
            with _lock:
                for thread, watch in _running.items():
                    _interrupt(thread, _count(watch, partial(_frame_of, thread)) - HANDLER_SECONDS)


def _frame_of(thread: int) -> FrameType | None:
    """Returns a thread's innermost frame. In Python 3.11 this can start a garbage collection, so it is asked seldom."""
    return sys._current_frames().get(thread)


def _interrupt(thread: int, overdue: int) -> None:
    """Tries a stronger means with each second that a handler is overdue."""
    if thread != threading.main_thread().ident:
        if overdue == 0:
            ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(thread), ctypes.py_object(HandlerTimeout))
    elif _WAKES and (overdue > 1 or (overdue == 1 and thread not in _finders)):
        signal.pthread_kill(thread, _WAKES)
    elif overdue in (0, 1):
        # A truth test in C passes an exception on to the handler. A callback of ctypes would swallow it.
        ctypes.pythonapi.Py_AddPendingCall(ctypes.pythonapi.PyObject_IsTrue, ctypes.py_object(_PENDING_CALL))


def _renew_locks() -> None:
    """Replaces the locks in a forked child, where the thread that may have held them no longer exists."""
    global _lock, _wake
    _lock, _wake = threading.Lock(), threading.Event()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_renew_locks)
