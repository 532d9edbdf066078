"""A browser's way into the small web: a proxy that ends each TLS tunnel itself, and never connects to anything."""

from __future__ import annotations

import asyncio
import socket
import ssl
import threading
from collections.abc import Callable
from concurrent.futures import Future
from contextlib import suppress
from functools import partial
from http.client import responses

from .messages import MAX_BODY, Reply, Request, Send

SiteOf = Callable[[str], str | None]


async def _read(reader: asyncio.StreamReader) -> Request:
    first, *lines = (await reader.readuntil(b"\r\n\r\n"))[:-4].decode("latin-1").split("\r\n")
    method, target, _ = first.split(" ")
    headers = {name.lower(): value.strip() for name, _, value in (line.partition(":") for line in lines)}
    if (size := int(headers.get("content-length", 0))) > 10 * MAX_BODY:
        raise ValueError("the form data is too large")
    return Request(method, target, headers, await reader.readexactly(size))


def _written(reply: Reply) -> bytes:
    body = b"" if reply.status in (204, 205, 304) else reply.body
    lines = [f"HTTP/1.1 {reply.status} {responses.get(reply.status, '')}", *map(": ".join, reply.headers)]
    return "\r\n".join([*lines, f"content-length: {len(body)}", "", ""]).encode("latin-1") + body


class Proxy:
    """Serves all its listeners in one thread, until it is closed."""

    def __init__(self, tls: ssl.SSLContext) -> None:
        self._tls = tls
        self._servers: list[asyncio.Server] = []
        self._closed: Future[None] = Future()
        self._loop = asyncio.SelectorEventLoop()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def listen(self, listener: socket.socket, site_of: SiteOf, send: Send) -> int:
        """Takes over a new socket and returns its port. Requests for sites go to `send`; all others are refused."""
        listener.bind(("127.0.0.1", 0))
        starting = asyncio.start_server(partial(self._tunnel, site_of, send), sock=listener, limit=MAX_BODY)
        self._servers.append(asyncio.run_coroutine_threadsafe(starting, self._loop).result())
        return listener.getsockname()[1]

    def close(self) -> None:
        """Closes its listeners and connections."""
        self._closed.set_result(None)
        self._thread.join()

    def _run(self) -> None:
        async def serve() -> None:
            await asyncio.wrap_future(self._closed)
            for server in self._servers:
                server.close()

        with asyncio.Runner(loop_factory=lambda: self._loop) as runner:
            runner.run(serve())

    async def _tunnel(
        self, site_of: SiteOf, send: Send, reader: asyncio.StreamReader, writer: asyncio.StreamWriter
    ) -> None:
        transport = writer.transport
        with suppress(OSError, ValueError, EOFError, asyncio.LimitOverrunError, asyncio.CancelledError):
            writer.get_extra_info("socket").setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            wanted = await _read(reader)
            if wanted.method == "CONNECT" and (site := site_of(f"https://{wanted.url}/")):
                writer.write(b"HTTP/1.1 200 OK\r\n\r\n")
                await writer.start_tls(self._tls)
                while (request := await _read(reader)).url.startswith("/"):
                    writer.write(_written(send(request._replace(url=f"https://{site}{request.url}"))))
                    await writer.drain()
            writer.write(_written(Reply(403, [], b"There is no such site.")))
        writer.close()
        transport.abort()
