"""An event loop in a thread of its own, for connections that must go on while a notebook's cell waits."""

from __future__ import annotations

import asyncio
import socket
import threading
from collections.abc import Awaitable, Callable, Coroutine
from contextlib import suppress
from typing import Any, TypeVar

from .ports import HOST

T = TypeVar("T")
Reader = asyncio.StreamReader
Writer = asyncio.StreamWriter


class Background:
    """The loop and its tasks. `run`, `call` and `close` are for other threads, the rest for the loop's own."""

    def __init__(self) -> None:
        self.loop = asyncio.SelectorEventLoop()
        self._tasks: set[asyncio.Task[Any]] = set()
        self._servers: list[asyncio.Server] = []
        self._thread = threading.Thread(target=self.loop.run_forever, name="dslab-background", daemon=True)
        self._thread.start()

    def run(self, work: Coroutine[Any, Any, T]) -> T:
        """The result of a coroutine."""
        return asyncio.run_coroutine_threadsafe(work, self.loop).result()

    def call(self, function: Callable[..., T], *arguments: Any) -> T:
        """The result of a function, which runs between the loop's tasks."""
        async def work() -> T:
            return function(*arguments)
        return self.run(work())

    def spawn(self, work: Awaitable[Any]) -> asyncio.Task[Any]:
        """Starts a task. A connection that breaks is its normal end."""
        def ended(task: asyncio.Task[Any]) -> None:
            self._tasks.discard(task)
            with suppress(OSError, EOFError, asyncio.CancelledError):
                task.result()

        task = asyncio.ensure_future(work)
        self._tasks.add(task)
        task.add_done_callback(ended)
        return task

    def serve(self, handle: Callable[[Reader, Writer], Awaitable[None]], reader: Reader, writer: Writer) -> None:
        """Lets `handle` serve a connection, and closes that afterwards."""
        self.spawn(handle(reader, writer)).add_done_callback(lambda _: writer.close())

    async def adopt(self, connection: socket.socket, handle: Callable[[Reader, Writer], Awaitable[None]]) -> None:
        """As `serve`, for a socket that is connected."""
        self.serve(handle, *await asyncio.open_connection(sock=connection))

    async def listen(self, handle: Callable[[Reader, Writer], Awaitable[None]]) -> int:
        """Serves each connection to a free port, and returns the port."""
        server = await asyncio.start_server(lambda *ends: self.serve(handle, *ends), HOST, 0, backlog=512)
        self._servers.append(server)
        return int(server.sockets[0].getsockname()[1])

    def close(self) -> None:
        """Closes its ports and connections, and ends the thread."""
        if not self.loop.is_closed():
            self.run(self._wind_up())
            self.loop.call_soon_threadsafe(self.loop.stop)
            self._thread.join()
            self.loop.close()

    async def _wind_up(self) -> None:
        for server in self._servers:
            self.loop.remove_reader(server.sockets[0].fileno())
        await _few_turns()  # a connection that was just accepted gets its task
        for server in self._servers:
            server.close()
        while others := asyncio.all_tasks() - {asyncio.current_task()}:
            for task in others:
                task.cancel()
            await asyncio.wait(others)
        await _few_turns()  # a transport closes its socket in a later turn


async def _few_turns() -> None:
    for _ in range(5):
        await asyncio.sleep(0)


async def first_of(*works: Coroutine[Any, Any, Any]) -> None:
    """Runs them together until one has ended, such as the two directions of a connection."""
    tasks = [asyncio.ensure_future(work) for work in works]
    try:
        for task in (await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED))[0]:
            task.result()
    finally:
        for task in tasks:
            task.cancel()
            task.add_done_callback(lambda ended: ended.cancelled() or ended.exception())
