"""A student's web application as a site of the small web. It runs in its own process, sandboxed in the grader."""

from __future__ import annotations

import itertools
import json
import secrets
import socket
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from typing import Any
from urllib.parse import urlsplit

from dslab.services.confined import MachineError
from dslab.services.web import wsgi
from dslab.services.web.client import OUTGOING
from dslab.services.web.messages import MAX_BODY, Reply, Request, VisitError, short

from .clock import TICK, Stopwatch
from .hosted_process import packed, reply_from, request_from, serve
from .launch import Server, launch
from .process import HOST, Log, read_log

PATIENCE = 2.0  # seconds of the application's own time for one request
FIRST_PATIENCE = 8.0  # for the first one, which also loads the libraries
ALL_PATIENCE = 20.0  # and for all of them
_MAX_MESSAGE = 7 * MAX_BODY  # JSON needs up to six characters for a byte
_MAX_RECEIVED = 30 * MAX_BODY  # in all: the web keeps what it delivers


class AnswerRaisedError(VisitError):
    """The student's application raised the exception that `log` describes."""

    def __init__(self, url: str, log: Log) -> None:
        super().__init__(f"The request for {short(url)} raises an exception.")
        self.log = log


class Hosted:
    """The process of an application. When it has ended, `log` holds what it printed."""

    def __init__(self, server: Server, password: str) -> None:
        self._server, self._password, self._numbers = server, password, itertools.count()
        self._seconds, self._received = 0.0, 0
        self.log = Log()

    def application(self, **settings: Any) -> wsgi.Application:
        """A new application in that process, as a site for a `Web`. The settings are JSON values."""
        return wsgi.forwarding(partial(self._ask, next(self._numbers), settings))

    def _ask(self, number: int, settings: dict[str, Any], request: Request) -> Reply:
        site, watch = urlsplit(request.url).hostname or "", Stopwatch(self._server.pid)
        message = self._password.encode() + packed("request", number, settings, *request)
        try:
            connection = self._server.new_socket()
        except (OSError, RuntimeError) as error:
            raise MachineError(f"the web application cannot be reached: {error}") from None
        try:
            connection.settimeout(ALL_PATIENCE)
            connection.connect((HOST, self._server.port))
            connection.settimeout(TICK)
            while isinstance(got := _unpacked(site, self._exchange(site, connection, message, watch)), Request):
                message = packed("reply", *OUTGOING.get()(got))
        except TimeoutError:
            late = VisitError(f"{site} does not reply in time to the request for {short(request.url)}.")
            raise late.coded("no-reply") from None
        except ConnectionError:
            raise VisitError(f"{site} exited without replying to the request for {short(request.url)}.") from None
        finally:
            connection.close()
            self._seconds += watch.seconds
        if isinstance(got, Log):
            raise AnswerRaisedError(request.url, got)
        return got

    def _exchange(self, site: str, connection: socket.socket, message: bytes, watch: Stopwatch) -> bytes:
        """Sends one message, and returns the next one that comes."""
        line = bytearray()
        patience = min(PATIENCE if self._received else FIRST_PATIENCE, ALL_PATIENCE - self._seconds)
        while not line.endswith(b"\n"):
            if watch.read() > patience:
                raise TimeoutError
            with suppress(TimeoutError):
                if message:
                    message = message[connection.send(message) :]
                elif part := connection.recv(MAX_BODY):
                    line += part
                else:
                    raise ConnectionError
            if len(line) > _MAX_MESSAGE:
                raise wsgi.too_large(site)
        self._received += len(line)
        if self._received > _MAX_RECEIVED:
            raise VisitError(f"{site} sends more data than the check can handle.")
        return bytes(line)


def _unpacked(site: str, line: bytes) -> Request | Reply | Log:
    """The answer can write anything to its connection, so nothing about the line is trusted."""
    try:
        kind, *fields = json.loads(line)
        if kind == "raised":
            return read_log(json.dumps(*fields).encode())
        return request_from(*fields) if kind == "request" else reply_from(*fields)
    except (ValueError, TypeError, AttributeError, OverflowError, RecursionError):
        raise VisitError(f"{site} sends something that is not HTTP.") from None


@contextmanager
def host(build: Callable[..., wsgi.Application], *answers: Any) -> Iterator[Hosted]:
    """Starts a process for a student's functions, and ends it after the block.

    Args:
        build: a module's function or class. In that process, `build(*answers, **settings)` makes an application.

    Raises:
        LaunchError: an answer is not a function, or can't be copied into another process.
    """
    password, name = secrets.token_urlsafe(), f"{build.__module__}:{build.__name__}"
    server = launch(answers[0], through=serve, others=answers[1:], texts=[password, name])
    hosted = Hosted(server, password)
    try:
        yield hosted
    finally:
        hosted.log = server.stop()
