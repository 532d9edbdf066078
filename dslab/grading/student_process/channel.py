"""Frames over a socket: a length and as many bytes."""

from __future__ import annotations

import os
import select
import socket
import struct
from collections.abc import Callable

from dslab.grading.student_process.wire_format import MAX_BYTES

_LENGTH = struct.Struct(">I")
_SLICE = struct.pack("ll", 0, 50_000)  # seconds and microseconds between two calls of `waiting`
_WRITTEN_AT_ONCE = 65_536  # bytes; a longer write could wait for a slow reader many times over
_FIRST_BYTES = 4096  # read before the length of a frame is known: most frames need no second read


class ClosedError(Exception):
    """The other side is gone, or what it sends is no frame."""


class Channel:
    """One end of a connection between two processes that take turns.

    Args:
        descriptor: an open socket; the channel closes it.
    """

    def __init__(self, descriptor: int) -> None:
        self.descriptor = descriptor
        os.set_blocking(descriptor, True)
        self._arrived = b""  # read, and part of no frame that was received
        self._is_sliced = False

    def _slice(self) -> None:
        """From now on, a read or write gives up after a short time. That is cheaper than a `poll` before each."""
        with socket.socket(fileno=os.dup(self.descriptor)) as same:
            same.setblocking(True)  # whatever `socket.setdefaulttimeout` says
            for option in (socket.SO_RCVTIMEO, socket.SO_SNDTIMEO):
                same.setsockopt(socket.SOL_SOCKET, option, _SLICE)
        self._is_sliced = True

    def send(self, data: bytes, waiting: Callable[[], None] | None = None) -> None:
        """Sends one frame; `waiting` as for receive.

        Raises:
            ClosedError: nobody reads it.
        """
        if waiting and not self._is_sliced:
            self._slice()
        rest: bytes | memoryview = _LENGTH.pack(len(data)) + data
        while True:
            try:
                written = os.write(self.descriptor, rest[:_WRITTEN_AT_ONCE])
            except BlockingIOError:
                written = 0
            except OSError as error:
                raise ClosedError(str(error)) from None
            if written == len(rest):
                return
            rest = memoryview(rest)[written:]
            if waiting and not written:
                waiting()

    def receive(self, waiting: Callable[[], None] | None = None) -> bytes:
        """The next frame.

        Args:
            waiting: called now and then until the frame is complete; it raises to give up.

        Raises:
            ClosedError: there will be none.
        """
        data = self._arrived or self._read(_FIRST_BYTES, waiting)
        if len(data) < _LENGTH.size:
            data = self._filled(data, _LENGTH.size, waiting)
        (size,) = _LENGTH.unpack_from(data)
        if not 0 < size <= MAX_BYTES:
            raise ClosedError("a frame is empty or too long")
        end = _LENGTH.size + size
        if len(data) < end:
            data = self._filled(data, end, waiting)
        self._arrived = data[end:]
        return data[_LENGTH.size : end]

    def _filled(self, data: bytes, size: int, waiting: Callable[[], None] | None) -> bytes:
        """These bytes and those that follow, at least `size` of them."""
        filled = bytearray(data)
        while len(filled) < size:
            if waiting is not None:  # also while bytes come, one by one
                waiting()
            filled += self._read(min(size - len(filled), 1 << 20), waiting)
        return bytes(filled)

    def _read(self, most: int, waiting: Callable[[], None] | None) -> bytes:
        """The next bytes that arrive."""
        if waiting and not self._is_sliced:
            self._slice()
        while True:
            try:
                part = os.read(self.descriptor, most)
            except BlockingIOError:
                if waiting:
                    waiting()
                continue
            except OSError as error:
                raise ClosedError(str(error)) from None
            if not part:
                raise ClosedError("the other side closed the connection")
            return part

    def has_something(self) -> bool:
        """Whether a frame waits, or the other side is gone."""
        return bool(self._arrived) or self._is_readable()

    def _is_readable(self) -> bool:
        readable = select.poll()
        readable.register(self.descriptor, select.POLLIN)
        return bool(readable.poll(0))

    def unread(self, most: int) -> bytes:
        """The bytes that have arrived, whether they are frames or not; it does not wait."""
        data, self._arrived = self._arrived[:most], self._arrived[most:]
        try:
            return data + os.read(self.descriptor, most - len(data)) if self._is_readable() else data
        except OSError:
            return data

    def close(self) -> None:
        """Ends the connection."""
        os.close(self.descriptor)
