"""A client that runs a function in a process of its own, as the course sees it. `client_process` is the other end."""

from __future__ import annotations

import asyncio
import json
import secrets
import socket
from collections.abc import Callable
from contextlib import suppress
from typing import Any, NamedTuple

import psutil

from dslab.services.background import Background, Reader, Writer
from dslab.services.ports import HOST
from dslab.services.student.launch import launch
from dslab.services.student.process import Log, read_log

from . import client_process
from .observations import Observations
from .shared_file import SharedFile
from .tap import Tap


class Write(NamedTuple):
    """A line that has reached the file."""

    line: str
    ticket: int | None
    stored: bool


class Program:
    """It stops before each write until `allow` is called, so the course decides the order of all steps.

    Args:
        hours: by which its clock is behind.

    Attributes:
        lines, writes: what its job has to write, and what it has tried.
        ready: it stands before a write.
        ended: its function has returned or raised; `log` then has the exception, and after `crash` what it printed.
        vanished: its process has ended by itself, or said something that no client says.
        fault: "paused", "crashed" or empty.

    Raises:
        LaunchError: the function can't run in another process.
    """

    _serve = staticmethod(client_process.serve)

    def __init__(self, function: Callable[..., Any], tap: Tap, session: float, hours: int, background: Background,
                 file: SharedFile, seen: Observations) -> None:
        self.name, self.tap = tap.name, tap
        self._background, self._file, self._seen = background, file, seen
        self.lines: list[str] = []
        self.writes: list[Write] = []
        self.ready = self.ended = self.vanished = self._allowed = False
        self.fault, self.log = "", Log()
        self._orders: asyncio.Queue[Any] = asyncio.Queue()
        self._password = secrets.token_hex()
        self._server = launch(function, through=self._serve,
                              texts=[self._password, json.dumps([self.name, session, hours])])
        self.pid = self._server.pid
        self._task = background.call(lambda: background.spawn(self._listen()))

    def give_job(self, lines: int | list[str]) -> None:
        """Lets it call its function, with these lines to write, or so many."""
        self.lines = lines if isinstance(lines, list) else [f"line {number}" for number in range(1, lines + 1)]
        self.writes, self.ended, self.log = [], False, Log()
        self._send(self.lines)

    def hurry(self) -> None:
        """From its next job on, each `time.sleep` seems to last a minute but returns almost at once."""
        self._send(client_process.HURRY)

    def allow(self, fail: bool = False) -> None:
        """Lets the write go on before which it stands; with `fail`, that raises an exception instead."""
        self.ready, self._allowed = False, not fail
        self._send(client_process.FAIL if fail else client_process.GO)

    def pause(self) -> None:
        """SIGSTOP, or what Windows has in its place."""
        self.fault = "paused"
        self._each_process(psutil.Process.suspend)

    def resume(self) -> None:
        """SIGCONT."""
        self._each_process(psutil.Process.resume)
        self.fault = ""

    def crash(self) -> None:
        """SIGKILL."""
        if self.fault != "crashed":
            self.fault, self.ready = "crashed", False
            self._each_process(psutil.Process.kill)  # first, or it would notice its closed connection and clean up
            self._background.call(self._task.cancel)
            self.log = self.log._replace(printed=self._server.stop().printed)

    def _each_process(self, act: Callable[[psutil.Process], None]) -> None:
        """On Windows, the Python of an environment only starts the real one."""
        with suppress(psutil.NoSuchProcess):
            for process in (first := psutil.Process(self.pid), *first.children(recursive=True)):
                act(process)

    def _send(self, order: Any) -> None:
        self._background.loop.call_soon_threadsafe(self._orders.put_nowait, order)

    async def _dial(self) -> tuple[Reader, Writer]:
        connection = self._server.new_socket()
        try:
            connection.setblocking(False)
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            await self._background.loop.sock_connect(connection, (HOST, self._server.port))
            reader, writer = await asyncio.open_connection(sock=connection)
        except BaseException:
            connection.close()
            raise
        writer.write(self._password.encode())
        return reader, writer

    async def _listen(self) -> None:
        """The function can write anything to this connection, so nothing about a message is trusted."""
        try:
            reader, writer = await self._dial()
            sending = self._background.spawn(self._pass_orders(writer))
            try:
                with suppress(ValueError, TypeError, RecursionError):
                    while True:
                        await self._hear(*json.loads(await reader.readline()))
            finally:
                sending.cancel()
                writer.close()
        finally:
            self.vanished = self.fault != "crashed"
            self._seen.changed.set()

    async def _pass_orders(self, writer: Writer) -> None:
        while True:
            writer.write(json.dumps(await self._orders.get()).encode() + b"\n")

    async def _hear(self, kind: str, *fields: Any) -> None:
        if kind == "dial":
            self._background.serve(self.tap.serve, *await self._dial())
            await asyncio.sleep(0.01)
        elif kind == "ready" and not self.ready:
            if not self.writes:
                self._seen.add("work", self.name)
            self.ready = True
        elif kind == "write" and self._allowed:
            self._write(*fields)
        elif kind in ("returned", "raised") and not self.ended:
            self.log = read_log(json.dumps(*fields).encode()) if kind == "raised" else Log()
            self._seen.add("raise" if self.log.error else "return", self.name, error=self.log.error[:40])
            self.ended = True
        else:
            raise ValueError(kind)
        self._seen.changed.set()

    def _write(self, line: Any, ticket: Any) -> None:
        if type(line) is not str or not (ticket is None or (type(ticket) is int and 0 <= ticket < 2**63)):
            raise TypeError(line)
        line, self._allowed = line[:80].encode(errors="replace").decode(), False
        write = Write(line, ticket, self._file.append(self.name, line, ticket))
        self._seen.add("write", self.name, **write._asdict(), last=len(self.writes) + 1 >= len(self.lines))
        self.writes.append(write)
        self._orders.put_nowait(write.stored)
