"""A bad network on loopback: a TCP proxy that delays, counts and loses what passes between a browser and a server."""

from __future__ import annotations

import asyncio
import contextlib
import threading
from urllib.parse import urlsplit

WAYS = ("up", "down")  # to the server, and to the browser


class SlowProxy:
    """Serves `url` while it is used as a context manager.

    Args:
        target: the address of a server on loopback.
        delay: the seconds that bytes take each way. It may be changed at any time.

    Attributes:
        url: the target's address, by way of the proxy.
        bytes: how many have been passed on, "up" and "down".
        has_lost: set once bytes have been lost, until the next `cut`.
    """

    def __init__(self, target, delay=0.0):
        self._target = urlsplit(target)
        self.delay = delay
        self.bytes = dict.fromkeys(WAYS, 0)
        self.has_lost = threading.Event()
        self._allowed = {}  # way -> how many more bytes get through
        self._writers = set()
        self._loop = asyncio.new_event_loop()
        self._thread = threading.Thread(target=self._loop.run_forever, daemon=True)

    def __enter__(self):
        self._thread.start()
        self._server = self._wait_for(asyncio.start_server(self._serve, "127.0.0.1", 0))
        port = self._server.sockets[0].getsockname()[1]
        self.url = self._target._replace(netloc=f"127.0.0.1:{port}").geturl()
        return self

    def __exit__(self, *_error):
        self._wait_for(self._close())
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join()
        self._loop.close()

    def lose(self, way, after=0):
        """Let `after` more bytes go this way, and lose the rest until `cut`. Neither end notices the loss."""
        self._allowed[way] = after

    def cut(self):
        """End all connections after a round trip, in which the other way still delivers. New ones lose nothing."""
        self._wait_for(asyncio.sleep(2 * self.delay))
        self._wait_for(self._cut())

    def _wait_for(self, coroutine):
        return asyncio.run_coroutine_threadsafe(coroutine, self._loop).result()

    async def _cut(self):
        for writer in self._writers:
            writer.transport.abort()
        self._allowed.clear()
        self.has_lost.clear()

    async def _close(self):
        self._server.close()
        await self._cut()
        others = asyncio.all_tasks() - {asyncio.current_task()}
        await asyncio.gather(*others, return_exceptions=True)

    async def _serve(self, reader, writer):
        try:
            far_reader, far_writer = await asyncio.open_connection("127.0.0.1", self._target.port)
        except OSError:
            writer.transport.abort()
            return
        self._writers |= {writer, far_writer}
        if not self._server.is_serving():
            await self._cut()
        up, down = asyncio.Queue(), asyncio.Queue()
        await asyncio.gather(
            self._take(reader, up),
            self._pass_on(up, far_writer, "up"),
            self._take(far_reader, down),
            self._pass_on(down, writer, "down"),
        )
        self._writers -= {writer, far_writer}

    async def _take(self, reader, queue):
        with contextlib.suppress(OSError):
            while data := await reader.read(1 << 16):
                queue.put_nowait((self._loop.time() + self.delay, data))
        queue.put_nowait((0, b""))

    async def _pass_on(self, queue, writer, way):
        while True:
            due, data = await queue.get()
            await asyncio.sleep(due - self._loop.time())
            if not data or writer.is_closing():
                break
            passed = self._what_passes(data, way)
            self.bytes[way] += len(passed)
            writer.write(passed)
        writer.close()

    def _what_passes(self, data, way):
        if way not in self._allowed:
            return data
        passed = data[: self._allowed[way]]
        self._allowed[way] -= len(passed)
        if passed != data:
            self.has_lost.set()
        return passed
