"""Inside a server's process: lets a day pass in a moment when the check says so. Until then, time is as usual.

So a check finds a timeout of any length without waiting for it. A timeout can't end early while a client is served.
"""

from __future__ import annotations

import _thread
import contextlib
import select
import selectors
import socket
import threading
import time
from collections.abc import Callable
from typing import Any

from .process import accept

SLICE = 0.05  # seconds after which a thread that waits looks at the clock again
_DAY, _STEPS, _STEP = 86_400, 96, 0.002
_now, _sleep, _select = time.monotonic, time.sleep, select.select


class _Clock:
    """The real clock, plus the seconds that were skipped."""

    def __init__(self) -> None:
        self.skipped, self._slice = 0, SLICE

    def obey(self, control: socket.socket) -> None:
        """Each byte that arrives lets a day pass. That takes many steps, because a server may count its timeouts."""
        with contextlib.suppress(OSError):
            while control.recv(1):
                self._slice = _STEP / 2
                for _ in range(_STEPS):
                    self.skipped += _DAY // _STEPS
                    _sleep(_STEP)
                self._slice = SLICE
                control.sendall(b"\n")

    def wait(self, attempt: Callable[[Any], Any], timeout: Any, done: Callable[[Any], Any] = bool) -> Any:
        """As `attempt(timeout)`, by this clock. `done` tells from a result that the time has not just run out."""
        if not isinstance(timeout, int | float) or timeout <= 0:
            return attempt(timeout)
        end, left = _now() + self.skipped + timeout, timeout
        while not done(result := attempt(min(left, self._slice))):
            if (left := end - _now() - self.skipped) <= 0:
                break
        return result

    def reading(self, real: Callable[[], float], unit: int) -> Callable[[], float]:
        """A function such as `time.time`, which counts `unit` in a second."""
        return lambda: real() + self.skipped * unit

    def method(self, real: Callable[..., Any]) -> Callable[..., Any]:
        """A method whose only argument is a timeout."""
        return lambda owner, timeout=None: self.wait(lambda seconds: real(owner, seconds), timeout)

    def receiving(self, real: Callable[..., Any]) -> Callable[..., Any]:
        """A socket's method that waits for something to arrive."""
        def receive(owner: socket.socket, *arguments: Any, **named: Any) -> Any:
            def is_ready(seconds: float) -> object:
                return owner.fileno() < 0 or _select([owner], [], [], seconds)[0]

            if owner.gettimeout() and not self.wait(is_ready, owner.gettimeout()):
                raise TimeoutError("timed out")
            return real(owner, *arguments, **named)
        return receive


def _replacements(clock: _Clock) -> list[tuple[Any, str, Callable[..., Any]]]:
    """An owner, a name, and what it means from now on. asyncio and `threading.Timer` are built on these."""
    def select_among(read: Any, write: Any, broken: Any, timeout: Any = None) -> Any:
        return clock.wait(lambda seconds: _select(read, write, broken, seconds), timeout, any)

    return [
        (time, "sleep", lambda seconds: clock.wait(_sleep, seconds)),
        (select, "select", select_among),
        (threading.Event, "wait", clock.method(threading.Event.wait)),
        *((kind, "select", clock.method(kind.select)) for kind in (
            selectors.DefaultSelector, getattr(selectors, "PollSelector", selectors.DefaultSelector),
            selectors.SelectSelector)),
        *((socket.socket, name, clock.receiving(getattr(socket.socket, name)))
          for name in ("accept", "recv", "recv_into", "recvfrom")),
        *((time, name + ending, clock.reading(getattr(time, name + ending), unit))
          for name in ("time", "monotonic", "perf_counter") for ending, unit in (("", 1), ("_ns", 10**9))),
    ]


def serve(function: Callable[..., Any], listener: socket.socket, password: str) -> Any:
    """Calls `function(listener)` under a clock that obeys the connection which begins with the password."""
    control, clock = accept(listener, password), _Clock()
    control.settimeout(None)
    names = getattr(function, "__globals__", {})
    for owner, name, replacement in _replacements(clock):
        real = getattr(owner, name)
        names.update({key: replacement for key, value in names.items() if value is real})  # from time import sleep
        setattr(owner, name, replacement)
    _thread.start_new_thread(clock.obey, (control,))  # no `Thread`, so it does not keep the process running
    return function(listener)
