"""Starts a student's server: in the sandbox if the function is the grader's proxy, else as a plain process."""

from __future__ import annotations

import contextlib
import io
import linecache
import logging
import os
import pickle
import pkgutil
import queue
import random
import selectors
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import types
from collections.abc import Callable, Iterator, Sequence
from typing import Any, NamedTuple

from dslab.common.child_processes import start_module
from dslab.common.pickling import CodePickler
from dslab.services.limits import allow_open_files
from dslab.sim import DslabError

from .process import DOORS, HOST, MAX_LOG, Log, LoggerSettings, read_log

_OPEN_FILES = 1024
_MADE_ANEW: dict[type, Callable[[], Any]] = {
    type(threading.Lock()): threading.Lock,
    type(threading.RLock()): threading.RLock,
    **{kind: kind for kind in (threading.local, queue.SimpleQueue, selectors.DefaultSelector, random.SystemRandom)},
}


class LaunchError(DslabError):
    """The answer can't be started as a server; the text says what to change."""


class Server(NamedTuple):
    """A server that listens.

    Attributes:
        new_socket: makes an unconnected socket in the server's network.
        stop: ends the process and returns its log; call it once.
        doors: listening sockets to which the process may connect.
    """

    pid: int
    port: int
    new_socket: Callable[[], socket.socket]
    stop: Callable[[], Log]
    doors: Sequence[socket.socket] = ()


def launch(
    serve: Any, port: int = 0, *, through: Callable[..., None] | None = None, others: Sequence[Any] = (),
    texts: Sequence[str] = (), doors: bool = False,
) -> Server:
    """Runs `serve(server_socket)` in a new process. A plain one listens at `port` if that is free.

    An answer that is no whole server runs as `through(serve, server_socket)`. The process imports `through` by its
    name, and gives it no more rights than the answer has. Its further arguments are `texts`, which no other program
    sees, and then the answer's `others` functions. With `doors`, it may also connect to three sockets of ours.

    Raises:
        LaunchError: it is not a function, or uses something that can't be copied into another process.
    """
    host = f"{through.__module__}:{through.__name__}" if through else ""
    answers = [serve, *others]
    functions = [one.__func__ if type(one) is types.MethodType else one for one in answers]
    if all(type(one) is types.FunctionType for one in functions):  # in the grader, a hand-in's are never real ones
        return _plain(answers, port, host, texts, doors)
    if all(hasattr(type(one), "launch_in_sandbox") for one in answers):
        server: Server = serve.launch_in_sandbox(host, [*texts, *others], doors)
        return server
    raise LaunchError("The answer must be a function. Define it with `def`, using the name given in the cell.")


class AnswerPickler(CodePickler):
    """Also copies a function that uses a global lock or selector: the other process gets a new one."""

    def reducer_override(self, value: Any) -> Any:
        if isinstance(value, type) and value.__module__ == "cimpl":  # confluent-kafka's classes misname their module
            return pkgutil.resolve_name, (f"confluent_kafka.cimpl:{value.__name__}",)
        return (_MADE_ANEW[type(value)], ()) if type(value) in _MADE_ANEW else super().reducer_override(value)


def _pickled(answers: list[types.FunctionType]) -> bytes:
    data = io.BytesIO()
    try:
        AnswerPickler(data).dump(answers)
    except Exception as error:
        names = " or ".join(f"`{one.__name__}`" for one in answers)
        raise LaunchError("Your server runs in a separate process, but it uses a global variable that cannot be copied "
                          f"there ({error}). Which socket, file or thread does {names} use from outside the "
                          "function?") from None
    return data.getvalue()


def _logger_settings() -> Iterator[LoggerSettings]:
    """What the notebook has set up for `logging`. A copied function brings only the names of its loggers along."""
    for name, logger in [("", logging.root), *logging.root.manager.loggerDict.items()]:
        if isinstance(logger, logging.Logger):
            shown = [(one.level, one.formatter if type(one.formatter) is logging.Formatter else None)
                     for one in logger.handlers if type(one) in (logging.StreamHandler, logging.FileHandler)]
            if logger.level or shown:
                yield name, logger.level, logger.propagate, min(shown, key=lambda one: one[0], default=None)


def _plain(answers: list[types.FunctionType], port: int, host: str, texts: Sequence[str], doors: bool) -> Server:
    sources = {one.__code__.co_filename: linecache.getlines(one.__code__.co_filename) for one in answers}
    order = pickle.dumps((sys.path, port, host, texts, sources, list(_logger_settings()), _pickled(answers)))
    allow_open_files(_OPEN_FILES)
    with contextlib.ExitStack() as stack:
        log = stack.enter_context(tempfile.TemporaryFile())
        process = stack.enter_context(start_module("dslab.services.student.process", without=("PYTHONPATH",),
                                                   stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log))
        stack.callback(_kill, process)
        assert process.stdin and process.stdout
        process.stdin.write(order)
        process.stdin.flush()

        def ended() -> bytes:
            _kill(process)
            log.seek(0)
            return log.read(MAX_LOG)

        if not (told := process.stdout.readline().strip()).isdigit():
            last_words = ended().decode(errors="replace").strip().rpartition("\n")[2]
            raise LaunchError(f"The process for your server did not start: {last_words}")
        opened = [stack.enter_context(socket.create_server((HOST, 0))) for _ in DOORS if doors]
        running = stack.pop_all()

    def stop() -> Log:
        with running:
            return read_log(ended())

    return Server(process.pid, int(told), socket.socket, stop, opened)


def _kill(process: subprocess.Popen[bytes]) -> None:
    if process.returncode is None and sys.platform != "win32":
        with contextlib.suppress(OSError):
            os.killpg(process.pid, signal.SIGKILL)  # with the processes that it has started
    process.kill()
    process.wait()
