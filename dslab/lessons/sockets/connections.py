"""Real TCP connections for a notebook, on this computer only. Unlike `dslab.live`, they need nothing of Unix.

A network may divide a stream anywhere, and no program can tell it where. So a client here holds each piece back until
the server reads. One thread plays both ends, which makes every run the same.
"""

from __future__ import annotations

import socket
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from itertools import accumulate, pairwise
from typing import Any

from dslab.check.exercises.calling import Raised, call_answer
from dslab.check.exercises.printed import held_back
from dslab.check.exercises.wrong_calls import outcome_of
from dslab.sim import DslabError
from dslab.view.words import UNANSWERED
from dslab.widgets.note import show_note

HOST = "127.0.0.1"
READ = 1024        # bytes that a read asks for
PATIENCE = 10.0    # seconds for what is on its way already


class StreamError(DslabError):
    """A port, a message or a cut is not what it must be."""


def listen(port: int) -> socket.socket:
    """Returns a TCP socket that listens on `port` of this computer.

    If that port is taken, the socket listens on a free port instead, and a note tells you which.
    """
    if type(port) is not int or not 0 <= port <= 65_535:
        raise StreamError(f"a port must be a whole number from 0 to 65535, such as 1234, not {port!r}")
    try:
        return socket.create_server((HOST, port))
    except OSError as error:
        why = "reserved" if isinstance(error, PermissionError) else "taken"
    server = socket.create_server((HOST, 0))
    show_note(f"Port {port} is {why} on this computer, so the server uses port {server.getsockname()[1]}.")
    return server


def checked_pieces(pieces: Any, most: int) -> list[bytes]:
    """What a client is to send, if that is a list of bytes with at most `most` of them in all."""
    if not isinstance(pieces, list | tuple) or not pieces or not all(isinstance(one, bytes) and one for one in pieces):
        raise StreamError(f"the client cannot send {pieces!r:.60}: pass a list of non-empty byte strings, each with a "
                          'b prefix, such as [b"add 100", b"add 250"]')
    if (size := sum(map(len, pieces))) > most:
        raise StreamError(f"the client would send {size:,} bytes: send at most {most:,} here")
    return list(pieces)


@contextmanager
def _connection() -> Iterator[tuple[socket.socket, socket.socket]]:
    """The client's end and the server's end of a new connection."""
    with socket.create_server((HOST, 0)) as listener:
        listener.settimeout(PATIENCE)
        with socket.create_connection(listener.getsockname(), PATIENCE) as client:
            server, address = listener.accept()
            while address != client.getsockname():      # another program was quicker
                server.close()
                server, address = listener.accept()
            with server:
                for end in (client, server):
                    end.settimeout(PATIENCE)
                    end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                yield client, server


def _read(receiver: socket.socket, size: int) -> bytes:
    """So many bytes, which are on their way. It does not peek, because Windows may never show all that has arrived."""
    arrived = b""
    while len(arrived) < size and (more := socket.socket.recv(receiver, size - len(arrived))):
        arrived += more
    return arrived


def deliver(messages: Sequence[bytes], cuts: Iterable[int] = ()) -> list[bytes]:
    """Sends each message by itself, and returns the reads; one ends after each number of bytes in `cuts`."""
    stream, reads = b"".join(messages), []
    with _connection() as (client, server):
        for start, end in pairwise(sorted({0, *cuts, len(stream)})):
            inside = [place for place in accumulate(map(len, messages)) if start < place < end]
            for first, last in pairwise([start, *inside, end]):
                client.sendall(stream[first:last])
            reads.append(_read(server, end - start))
    return reads


class _ServerEnd(socket.socket):
    """A socket whose client sends its next piece when the server would wait for it, and reads each reply at once."""

    def __init__(self, server: socket.socket, client: socket.socket, pieces: Iterable[bytes]) -> None:
        super().__init__(server.family, server.type, server.proto, server.detach())
        self.settimeout(PATIENCE)
        self._client, self._pieces, self._unread = client, iter([*pieces, b""]), 0

    def recv(self, size: int, flags: int = 0) -> bytes:
        piece = None if self._unread else next(self._pieces, None)
        if piece:
            print(f"The client sends   {piece!r}")
            self._client.sendall(piece)
            self._unread = len(piece)
        elif piece is not None:
            print("The client closes the connection.")
            self._client.shutdown(socket.SHUT_WR)
        arrived = super().recv(size, flags)
        if not flags & socket.MSG_PEEK:
            arrived += _read(self, min(size, self._unread) - len(arrived))
            self._unread -= len(arrived)
        return arrived

    def recv_into(self, buffer: Any, nbytes: int = 0, flags: int = 0) -> int:      # `makefile` reads with this
        arrived = self.recv(nbytes or len(buffer), flags)
        buffer[: len(arrived)] = arrived
        return len(arrived)

    def send(self, data: Any, flags: int = 0) -> int:
        if sent := super().send(memoryview(data)[:READ], flags):
            print(f"The server replies {_read(self._client, sent)!r}")
        return sent

    def sendall(self, data: Any, flags: int = 0) -> None:
        while data:
            data = data[self.send(data, flags):]


def talk_to(serve: Callable[[socket.socket], object], pieces: Sequence[bytes]) -> None:
    """Connects a client to a server function over TCP, and prints what the two send.

    Args:
        serve: the server function, which takes the server's end of the connection.
        pieces: the byte strings that the client sends before it closes the connection. Each arrives separately.
    """
    pieces = checked_pieces(pieces, READ)
    with _connection() as (client, server), _ServerEnd(server, client, pieces) as end, held_back() as printed:
        result = call_answer(lambda: serve(end), ())
        if isinstance(result, Raised) and isinstance(result.error, NotImplementedError):
            printed.begin()
            print(UNANSWERED)
            return
    if isinstance(result, Raised):
        print(f"The server {outcome_of(result)}")
