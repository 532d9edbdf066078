"""The stand-in's connections: it passes requests on, one for each connection, and checks the servers' health."""

from __future__ import annotations

import asyncio
import re
import select
import socket
import sys
import threading
import time
from collections import Counter
from collections.abc import Coroutine, Iterator, Mapping
from contextlib import ExitStack, closing, contextmanager, suppress
from http.client import responses
from ipaddress import IPv4Address
from typing import Any

from dslab.services import confined
from dslab.services.limits import WideSelector

from .backend import Backend, Server
from .reading import Section, backend_of, read
from .routing import Request

_COUNTS = ("qcur", "scur", "stot", "econ", "wretr", "wredis", "chkdown")
_COLUMNS = ("pxname", "svname", *_COUNTS, "status", "weight", "check_status", "check_code", "check_duration", "addr")
_LENGTH = re.compile(rb"\r\ncontent-length: *(\d{1,9})", re.IGNORECASE)
_STATUS = re.compile(rb"HTTP/1\.[01] (\d{3})")
_BROKEN = (OSError, EOFError, asyncio.LimitOverrunError)
# Windows takes two seconds to refuse a connection. On the loopback, one that is accepted is there at once.
_REFUSED_AFTER = 0.05 if sys.platform == "win32" else None
Streams = tuple[asyncio.StreamReader, asyncio.StreamWriter]


class StandIn:
    """A running load balancer, in a thread of this process.

    Args:
        addresses: the values of `$S1` and the others, such as "127.0.0.1:8001".
        listener: the socket behind `$SHOP`. The stand-in uses a copy, so the caller closes its own.

    Raises:
        ConfigurationError: a line has a mistake, or is one that the stand-in does not know (UnknownLineError).
        MachineError: points are being given, which needs the real HAProxy.
    """

    def __init__(self, configuration: str, addresses: Mapping[str, str], listener: socket.socket) -> None:
        if confined.required():
            raise confined.MachineError("grading requires the real HAProxy")
        self._sections = sections = read(configuration, addresses)
        self._frontend = next(one for one in sections if one.bound)
        self._backends = [Backend(one) for one in sections if one.is_backend]
        self._room = asyncio.Semaphore(self._frontend.maxconn or sys.maxsize)
        self._counts: Counter[str] = Counter()
        self._tasks: set[asyncio.Task[None]] = set()
        self._loop, self._stopped = asyncio.SelectorEventLoop(WideSelector()), asyncio.Event()
        self._thread = threading.Thread(target=self._run, args=[listener.dup()], daemon=True)
        self._thread.start()

    def command(self, line: str) -> str:
        """What HAProxy's statistics socket would reply. The one command is `show stat`."""
        if line.split() != ["show", "stat"]:
            return "Unknown command.\n"
        rows = [dict.fromkeys(_COUNTS, 0) | row for row in self._rows()]
        lines = [",".join(str(row.get(name, "")) for name in _COLUMNS) for row in rows]
        return "\n".join(["# " + ",".join(_COLUMNS), *lines, "\n"])

    def stop(self) -> None:
        """Closes all its connections and ends its thread."""
        if self._thread.is_alive():
            self._loop.call_soon_threadsafe(self._stopped.set)
            self._thread.join()

    def _rows(self) -> Iterator[dict[str, Any]]:
        yield {"pxname": self._frontend.name, "svname": "FRONTEND", "status": "OPEN", **self._counts}
        for backend in self._backends:
            name, weight = backend.section.name, sum(one.line.weight for one in backend.usable())
            for one in backend.servers:
                yield {"pxname": name, "svname": one.line.name, "status": one.status, "weight": one.line.weight,
                       "addr": one.line.address, **one.counts, **one.last_check}  # fmt: skip
            yield {"pxname": name, "svname": "BACKEND", "status": "UP" if weight or not backend.servers else "DOWN",
                   "weight": weight, "qcur": len(backend.queue), **backend.counts}  # fmt: skip

    def _run(self, listener: socket.socket) -> None:
        with listener, asyncio.Runner(loop_factory=lambda: self._loop) as runner:
            runner.run(self._serve(listener))

    def _spawn(self, work: Coroutine[None, None, None]) -> None:
        self._tasks.add(task := self._loop.create_task(work))
        task.add_done_callback(self._tasks.discard)

    async def _serve(self, listener: socket.socket) -> None:
        watched = [(backend, one) for backend in self._backends for one in backend.servers
                   if one.line.check and not one.line.disabled]
        shortest = min((one.line.inter for _, one in watched), default=0)
        for place, (backend, server) in enumerate(watched):
            self._spawn(_watch(backend, server, delay=shortest * place / len(watched)))
        accepting = asyncio.start_server(lambda *ends: self._spawn(self._client(*ends)), sock=listener, backlog=1024)
        with closing(await accepting):
            await self._stopped.wait()
            # A connection needs some turns of the loop to reach `_client`, and until then nothing would close it.
            self._loop.remove_reader(listener)
            for _ in range(5):
                await asyncio.sleep(0)

    async def _client(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        timeouts = self._frontend.timeouts
        with closing(writer), suppress(*_BROKEN):
            async with self._room:
                with _session(self._counts):
                    async with asyncio.timeout(timeouts.get("http-request") or timeouts.get("client")):
                        message = await _message(reader)
                    writer.write(await self._reply(message, IPv4Address(writer.get_extra_info("peername")[0])))

    async def _reply(self, message: bytes, source: IPv4Address) -> bytes:
        frontend, request = self._frontend, Request(message.decode("latin-1"), source)
        if frontend.http and (own := frontend.routing.own_reply(request)):
            return _own_reply(*own)
        switch = next((line for test, line in frontend.routing.backends if test(request)), None)
        if (section := backend_of(frontend, self._sections, switch)) is None:
            return _error(frontend, 503)
        backend = next(one for one in self._backends if one.section is section)
        with _session(backend.counts):
            if section.http and (own := section.routing.own_reply(request)):
                return _own_reply(*own)
            return await _forward(backend, message, int(source))


@contextmanager
def _session(counts: Counter[str]) -> Iterator[None]:
    counts.update(["scur", "stot"])
    try:
        yield
    finally:
        counts["scur"] -= 1


def _own_reply(status: int, text: str = "") -> bytes:
    head = f"HTTP/1.1 {status} {responses.get(status, '')}\r\ncontent-length: {len(text.encode())}\r\nconnection: close"
    return f"{head}\r\n\r\n{text}".encode()


def _error(section: Section, status: int) -> bytes:
    """In `mode tcp`, the connection just ends."""
    return _own_reply(status) if section.http else b""


async def _message(reader: asyncio.StreamReader) -> bytes:
    """A whole request or reply."""
    head = await reader.readuntil(b"\r\n\r\n")
    return head + await _body(reader, head)


async def _body(reader: asyncio.StreamReader, head: bytes) -> bytes:
    """A reply without a length ends with its connection."""
    if length := _LENGTH.search(head):
        return await reader.readexactly(int(length[1]))
    return await reader.read() if _STATUS.match(head) else b""


async def _connect(server: Server, seconds: float | None) -> Streams:
    host, _, port = server.line.address.rpartition(":")
    with ExitStack() as unless_connected:
        connection = unless_connected.enter_context(socket.socket())
        connection.setblocking(False)
        async with asyncio.timeout(seconds):
            try:
                async with asyncio.timeout(_REFUSED_AFTER):
                    await asyncio.get_running_loop().sock_connect(connection, (host, int(port)))
            except TimeoutError:
                if not select.select([], [connection], [], 0)[1]:  # or else only this thread was late
                    raise ConnectionRefusedError from None
        unless_connected.pop_all()
    return await asyncio.open_connection(sock=connection)


async def _forward(backend: Backend, request: bytes, source: int) -> bytes:
    """The reply to a request. Only `retry-on` lets a request be sent twice, since it may have had an effect."""
    section, retry = backend.section, 0
    server, patience = await backend.take(source), section.timeouts.get("connect")
    while server is not None:
        server.counts["stot"] += 1
        try:
            streams = await _connect(server, patience)
        except OSError as error:
            outcome, reply = "conn-failure", _error(section, 503)
            pause = 0 if isinstance(error, TimeoutError) else min(1, patience or 1)
        else:
            (outcome, reply), pause = await _exchange(section, streams, request), 0
        may_retry = outcome in section.retry_on and (section.http or outcome == "conn-failure")
        if not may_retry or (retry := retry + 1) > section.retries:
            if outcome == "conn-failure":
                backend.count(server, "econ")
            backend.release(server)
            return reply
        if backend.redispatches(failed := server, retry):
            backend.release(failed)
            await asyncio.sleep(pause if len(backend.usable()) <= 1 else 0)
            if server := await backend.take(source, avoid=failed):
                backend.count(failed, "wretr" if server is failed else "wredis")
        else:
            backend.count(failed, "wretr")
            await asyncio.sleep(pause)
    backend.counts["econ"] += 1
    return _error(section, 503)


async def _exchange(section: Section, streams: Streams, request: bytes) -> tuple[str, bytes]:
    """What happened, in the words of `retry-on`, and the reply for the client."""
    reader, writer = streams
    seconds = (None if section.http else section.timeouts.get("tunnel")) or section.timeouts.get("server")
    with closing(writer):
        try:
            writer.write(request)
            async with asyncio.timeout(seconds):
                reply = await _message(reader)
        except TimeoutError:
            return "response-timeout", _error(section, 504)
        except _BROKEN as error:
            return "junk-response" if getattr(error, "partial", b"") else "empty-response", _error(section, 502)
    return found[1].decode() if (found := _STATUS.match(reply)) else "junk-response", reply


async def _watch(backend: Backend, server: Server, delay: float) -> None:
    await asyncio.sleep(delay)
    while True:
        began = time.monotonic()
        status, code = await _check(backend.section, server)
        took = int(1000 * (time.monotonic() - began))
        server.last_check = {"check_status": status, "check_code": code, "check_duration": took}
        server.checked(passed=status.endswith("OK"))
        backend.serve_queue(server)
        await asyncio.sleep(server.interval)


async def _check(section: Section, server: Server) -> tuple[str, str]:
    """One health check: HAProxy's name for its result, and the HTTP status if one came."""
    try:
        reader, writer = await _connect(server, server.line.inter)
    except OSError as error:
        return "L4TOUT" if isinstance(error, TimeoutError) else "L4CON", ""
    with closing(writer):
        if (check := section.check) is None:
            return "L4OK", ""
        try:
            writer.write(check.request)
            async with asyncio.timeout((check.request and section.timeouts.get("check")) or server.line.inter):
                head = await reader.readuntil(b"\r\n\r\n")
                body = await _body(reader, head) if check.reads_body else b""
        except _BROKEN as error:
            return "L7TOUT" if isinstance(error, TimeoutError) else "L7RSP", ""
    if not (found := _STATUS.match(head)):
        return "L7RSP", ""
    return check.result(found[1].decode(), body.decode("latin-1")), found[1].decode()
