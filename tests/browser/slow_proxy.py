"""A bad network on loopback: a TCP proxy that delays, counts and loses what passes between a browser and a server."""

from __future__ import annotations

import asyncio
import contextlib
import threading
from urllib.parse import urlsplit

from dslab.services.background import Background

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

    def __enter__(self):
        self._background = Background()
        self._loop = self._background.loop
        port = self._background.run(self._background.listen(self._serve))
        self.url = self._target._replace(netloc=f"127.0.0.1:{port}").geturl()
        return self

    def __exit__(self, *_error):
        self._background.close()

    def lose(self, way, after=0):
        """Let `after` more bytes go this way, and lose the rest until `cut`. Neither end notices the loss."""
        self._allowed[way] = after

    def cut(self):
        """End all connections after a round trip, in which the other way still delivers. New ones lose nothing."""
        self._background.run(asyncio.sleep(2 * self.delay))
        self._background.call(self._cut)

    def _cut(self):
        for writer in self._writers:
            writer.transport.abort()
        self._allowed.clear()
        self.has_lost.clear()

    async def _serve(self, reader, writer):
        try:
            far_reader, far_writer = await asyncio.open_connection("127.0.0.1", self._target.port)
        except OSError:
            writer.transport.abort()
            return
        self._writers |= {writer, far_writer}
        up, down = asyncio.Queue(), asyncio.Queue()
        try:
            await asyncio.gather(
                self._take(reader, up),
                self._pass_on(up, far_writer, "up"),
                self._take(far_reader, down),
                self._pass_on(down, writer, "down"),
            )
        except asyncio.CancelledError:  # the proxy is closing, and Background knows only the browser's end
            self._cut()
            raise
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
