"""Keeps a student's server running, so that any client on this computer can use it."""

from __future__ import annotations

import atexit
from collections.abc import Callable
from contextlib import closing
from typing import Any

from dslab.services.student.clients import Clients
from dslab.services.student.clock import let_run
from dslab.services.student.launch import LaunchError, Server, launch
from dslab.services.student.process import HOST, Log
from dslab.services.student.troubles import LOGGING_SECONDS, printed, troubles
from dslab.sim import DslabError
from dslab.widgets.note import show_note

from .trials import described

_started: dict[int, RunningServer] = {}  # by the port that was asked for


class RunningServer:
    """What `start_server` returns.

    Attributes:
        port: where the server listens; None if it does not run.
    """

    def __init__(self, server: Server | None) -> None:
        self._server = server
        self.port = server.port if server else None
        atexit.register(self._end)

    def __repr__(self) -> str:
        return f"<your server, on port {self.port}>" if self._server else "<your server, not running>"

    def ask(self, line: str | bytes) -> None:
        """Connects as a new client, sends one line, and prints the reply."""
        print(self._reply(line)[1] if self._server else "Your server is not running.")

    def stop(self) -> None:
        """Stops the server, frees its port, and prints its output and any exception that it raised."""
        if self._server is None:
            print("Your server is not running.")
            return
        log = self._end()
        print("Your server has stopped.", *troubles(log), *([printed(log)] if log.printed else []), sep="\n")

    def _reply(self, line: str | bytes) -> tuple[bool, str]:
        """Whether a whole line came back, and what came in words."""
        assert self._server
        with closing(Clients(self._server)) as clients:
            client = clients.connect("you")
            client.send((line if isinstance(line, bytes) else str(line).encode()).removesuffix(b"\n") + b"\n")
            reply = client.reply()
            whole = reply.endswith(b"\n")
            return whole, reply.decode(errors="replace").rstrip() if whole else described(reply, client)

    def _end(self) -> Log:
        atexit.unregister(self._end)
        server, self._server, self.port = self._server, None, None
        return server.stop() if server else Log()


def start_server(serve: Callable[..., Any], port: int = 1234) -> RunningServer:
    """Starts your counter server `serve(server_socket)` in its own process, and returns an object to `ask` or `stop`.

    The server listens on this computer only: at `port`, or at a free port if that is taken. A server that an earlier
    call started for the same port is stopped first.

    If your server does not work, the function prints the problem instead of raising an exception.
    """
    if not isinstance(port, int) or not 0 <= port < 2**16:
        raise DslabError(f"a port must be a whole number up to 65535, such as 1234, not {port!r}")
    if port in _started:
        _started.pop(port)._end()
    try:
        server = launch(serve, port)
    except LaunchError as error:
        print(error)
        return RunningServer(None)
    running = _started[port] = RunningServer(server)
    if running._reply("get")[0]:
        taken = "" if port in (0, server.port) else f"Port {port} is already in use on this computer. "
        show_note(f"{taken}Your server is running on port {server.port}. In a terminal, type: nc {HOST} {server.port}")
        return running
    let_run(server.pid, LOGGING_SECONDS)
    log = running._end()
    if log.error == "NotImplementedError":
        print("Answer the exercise first, and then run this cell again.")
    else:
        print('Your server did not reply to "get" with a line. See the checks above for details.', *troubles(log),
              sep="\n")
    return running
