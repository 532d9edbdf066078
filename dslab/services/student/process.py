"""Inside a server's process, with or without a sandbox: calls the student's function and logs what goes wrong.

The log is read when the server is stopped. It only explains a verdict: what the clients receive decides it.
"""

from __future__ import annotations

import contextlib
import hmac
import io
import json
import linecache
import logging
import os
import pickle
import pkgutil
import socket
import sys
import threading
import traceback
from collections.abc import Callable, Collection, Coroutine
from concurrent.futures import Future
from typing import Any, NamedTuple, NoReturn

from dslab.check.exercises.attribute_advice import MAX_ADVICE, attribute_advice
from dslab.common.child_processes import end_with_input

HOST = "127.0.0.1"
BACKLOG = 512
DOORS = (9092, 9093, 9094)  # in a sandbox's own network, the ports at which the check listens
MAX_LOG = 65_536  # bytes that are read of a log
_MAX_PRINTED, _MAX_WRITES = 2_000, 100
_STACK_BYTES = 512 * 1024  # hundreds of threads with the usual 8 MiB don't fit into the sandbox

# A logger's name, its level, whether it propagates, and the level and formatter of its handler if it has one.
LoggerSettings = tuple[str, int, bool, tuple[int, logging.Formatter | None] | None]


class Log(NamedTuple):
    """What a server's process said about itself.

    Attributes:
        printed: the beginning of its output.
        returned: whether the function has returned and left no thread running.
        error, text: class and text of the exception that ended the server, or else of the first one in a thread.
        line, code, function: where that was raised.
        advice: what to write instead of an unknown attribute.
    """

    printed: str = ""
    returned: bool = False
    error: str = ""
    text: str = ""
    line: int = 0
    code: str = ""
    function: str = ""
    advice: str = ""


def read_log(data: bytes) -> Log:
    """The log in these bytes. An answer can write anything there, so lines of another form are skipped."""
    log = Log()
    for line in data.splitlines():
        with contextlib.suppress(ValueError, TypeError, RecursionError):
            entry = json.loads(line.decode())
            if list(map(type, Log(**entry))) == list(map(type, log)):
                json.dumps(entry, ensure_ascii=False).encode()  # raises for half a character
                log = log._replace(**entry | {"printed": log.printed + entry.get("printed", "")})
    return log


def described(error: BaseException, files: Collection[str]) -> dict[str, Any]:
    """The fields of a log about an exception. `files` hold the student's code."""
    frames = traceback.extract_tb(error.__traceback__)
    places = [(0, ""), *((one.lineno or 0, one.line or "") for one in frames if one.filename in files)]
    return {"error": type(error).__name__, "text": str(error)[:300], "line": places[-1][0],
            "code": places[-1][1][:300], "function": frames[-1].name if frames else "",
            "advice": attribute_advice(error)[:MAX_ADVICE]}


def accept(listener: socket.socket, password: str) -> socket.socket:
    """The next connection that begins with the password."""
    while True:
        connection = listener.accept()[0]
        with contextlib.suppress(OSError):
            if hmac.compare_digest(connection.recv(len(password), socket.MSG_WAITALL), password.encode()):
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                return connection
        connection.close()


class _Writer(io.TextIOBase):
    """Writes the log, and keeps it so short that writing never has to wait."""

    def __init__(self, descriptor: int, file: str) -> None:
        self._descriptor, self._file = descriptor, file
        self._printed = self._writes = 0
        self._first: BaseException | None = None
        self._fetched: set[type] = set()  # the classes of exceptions that the answer takes out of its futures

    def note(self, **entry: Any) -> None:
        with contextlib.suppress(OSError):
            os.write(self._descriptor, f"\n{json.dumps(entry)}\n".encode())

    def write(self, text: str) -> int:
        if self._printed < _MAX_PRINTED and self._writes < _MAX_WRITES:
            self._printed, self._writes = self._printed + len(text), self._writes + 1
            self.note(printed=text[:_MAX_PRINTED])
        return len(text)

    def error(self, error: BaseException) -> None:
        self.note(**described(error, [self._file]))

    def client_error(self, error: BaseException | None) -> None:
        """Notes the first exception in a thread or task. One that only says that its client is gone is no fault."""
        if isinstance(error, Exception) and not isinstance(error, ConnectionError) and self._first is None:
            self._first = error
            self.error(error)

    def watch_futures(self) -> None:
        """A pool of threads keeps an exception in a future. It is noted, unless the answer fetches it from there."""
        keep = Future.set_exception

        def set_exception(future: Future[Any], exception: BaseException | None) -> None:
            if type(exception) not in self._fetched:
                self.client_error(exception)
            keep(future, exception)

        def fetching(fetch: Callable[..., Any], look: Callable[..., Any] = Future.exception) -> Callable[..., Any]:
            def fetched(future: Future[Any], timeout: float | None = None) -> Any:
                if (error := look(future, timeout)) is not None and error is self._first:
                    self._fetched.add(type(error))
                    self.note(**Log()._asdict())
                    self._first = None
                return fetch(future, timeout)
            return fetched

        for name, method in [("set_exception", set_exception), ("result", fetching(Future.result)),
                             ("exception", fetching(Future.exception))]:
            setattr(Future, name, method)

    def task_error(self, record: logging.LogRecord) -> bool:
        self.client_error(record.exc_info[1] if record.exc_info else None)
        return False


def run_server(serve: Callable[..., Any], listener: socket.socket, log: int, host: str = "", *others: Any) -> NoReturn:
    """Calls `serve(listener)`, or `host(serve, listener, *others)` if there is a `host`, named as "module:function".

    The process ends when that raises, or when it and all its threads have returned.
    """
    writer = _Writer(log, serve.__code__.co_filename if hasattr(serve, "__code__") else "")
    sys.stdin, sys.stdout, sys.stderr = io.StringIO(), writer, writer
    threading.excepthook = lambda raised: writer.client_error(raised.exc_value)
    logging.getLogger("asyncio").addFilter(writer.task_error)
    writer.watch_futures()
    threading.stack_size(_STACK_BYTES)
    ours = set(threading.enumerate())
    try:
        result = pkgutil.resolve_name(host)(serve, listener, *others) if host else serve(listener)
        if isinstance(result, Coroutine):
            _run_coroutine(result, writer)
        while threads := {one for one in threading.enumerate() if one.is_alive()} - ours:
            threads.pop().join()
        writer.note(returned=True)
    except BaseException as error:
        writer.error(error)
    finally:
        os._exit(0)


def _run_coroutine(main: Coroutine[Any, Any, Any], writer: _Writer) -> None:
    """Notes a task's exception at once. Python 3.11.2 logs it only after the task's connection has closed."""
    import asyncio  # here, because it takes longer to load than all the rest

    def watched(loop: Any, coroutine: Any, **options: Any) -> asyncio.Task[Any]:
        task = asyncio.Task(coroutine, loop=loop, **options)
        task.add_done_callback(lambda _: writer.client_error(None if task.cancelled() else task.exception()))
        return task

    with asyncio.Runner() as runner:
        runner.get_loop().set_task_factory(watched)
        runner.run(main)


class _Printing(logging.Handler):
    def emit(self, record: logging.LogRecord) -> None:
        try:
            sys.stdout.write(f"{self.format(record)}\n")
        except Exception:
            self.handleError(record)


def _set_up_logging(loggers: list[LoggerSettings]) -> None:
    for name, level, propagates, shown in loggers:
        logger = logging.getLogger(name)
        logger.setLevel(level)
        logger.propagate = propagates
        if shown and not any(isinstance(one, logging.StreamHandler) for one in logger.handlers):
            logger.addHandler(handler := _Printing(shown[0]))
            handler.setFormatter(shown[1])


def main() -> None:
    """A plain process: reads the functions from its input, prints its port, and logs to the error stream."""
    sys.path[:], port, host, texts, sources, loggers, functions = pickle.load(sys.stdin.buffer)
    end_with_input()
    with contextlib.redirect_stdout(io.StringIO()):  # a module may print while it is loaded
        serve, *others = pickle.loads(functions)
    for file, lines in sources.items():
        linecache.cache[file] = (0, None, lines, file)
    _set_up_logging(loggers)
    try:
        listener = socket.create_server((HOST, port), backlog=BACKLOG)
    except OSError:
        listener = socket.create_server((HOST, 0), backlog=BACKLOG)
    print(listener.getsockname()[1], flush=True)
    run_server(serve, listener, 2, host, *texts, *others)


if __name__ == "__main__":
    main()
