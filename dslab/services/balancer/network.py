"""The loopback that a balancer shares with its servers and clients: the machine's, or a private one while grading."""

from __future__ import annotations

import asyncio
import socket

from dslab.services import confined

from .web_server import BACKLOG, HOST

_LONGEST = 262_144  # bytes of a reply


class Network:
    """Makes all sockets of trials that run together. `site` is their sandbox, and None outside the grader."""

    def __init__(self) -> None:
        self.site = confined.Site() if confined.required() else None

    def new_socket(self) -> socket.socket:
        """An unconnected TCP socket."""
        try:
            return self.site.new_socket() if self.site else socket.socket()
        except OSError as error:
            raise confined.MachineError(f"This computer cannot open any more sockets ({error.strerror}).") from None

    def listen(self) -> socket.socket:
        """A socket that listens at a free port."""
        listener = self.new_socket()
        listener.bind((HOST, 0))
        listener.listen(BACKLOG)
        return listener

    async def ask(self, port: int, question: str, seconds: float) -> str:
        """All that comes back on a new connection; "" if it is refused or not closed in time."""
        loop, reply = asyncio.get_running_loop(), b""
        with self.new_socket() as connection:
            connection.setblocking(False)
            try:
                async with asyncio.timeout(seconds):
                    await loop.sock_connect(connection, (HOST, port))
                    await loop.sock_sendall(connection, question.encode())
                    while len(reply) < _LONGEST and (more := await loop.sock_recv(connection, 16_384)):
                        reply += more
            except TimeoutError:
                return ""
            except OSError:
                pass  # a reset can follow a complete reply
        return reply.decode("latin-1")

    async def get(self, port: int, path: str, seconds: float) -> str:
        """Asks for a page; returns the reply with its head."""
        return await self.ask(port, f"GET {path} HTTP/1.1\r\nHost: shop\r\nConnection: close\r\n\r\n", seconds)

    def close(self) -> None:
        """Gives a private network up."""
        if self.site:
            self.site.close()
