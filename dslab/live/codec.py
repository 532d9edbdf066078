"""Values as text and back: what goes over a link, into a journal and into a log is plain JSON.

Nothing that arrives over a socket is unpickled, so that a stranger on the same machine can at worst send nonsense.
"""

from __future__ import annotations

import json
import socket
import struct
from functools import cache
from typing import Any

from dslab.sim import Message, MessageError
from dslab.sim.message import freeze
from dslab.sim.packing import class_named, packed, reference_of, registered_class, subclasses, unpacked
from dslab.sim.sets import SETS
from dslab.sim.values import ALLOWED, IMMUTABLE_AS_IS

LONGEST_MESSAGE = 16 * 2**20  # bytes of one message on a link
LENGTH = struct.Struct("!I")
HEADER = struct.Struct("!IQQ")  # of a frame on a link: length, number of the message, when it came by (us)
HANDSHAKE = 2**64 - 1  # the number of a frame that holds no message


def frame(number: int, body: bytes, came_by: int = 0) -> bytes:
    """A message as it goes over a link."""
    return HEADER.pack(len(body), number, came_by) + body


def encode(value: Any) -> Any:
    """A value as JSON data that `Codec.decode` turns into an equal one.

    Args:
        value: see dslab.sim.values.

    Raises:
        MessageError: it holds something else.
    """
    kind = value.__class__
    if kind in IMMUTABLE_AS_IS or kind is float:
        return value
    if isinstance(value, Message):
        return {"m": [full_name(kind), *(encode(item) for item in value)]}
    if kind is not list and kind is not dict and (found := packed(value)):
        return {"v": [*found[:2], encode(found[2])]}
    if isinstance(value, list):
        return [encode(item) for item in value]
    if isinstance(value, dict):
        return {"d": [[encode(key), encode(item)] for key, item in value.items()]}
    if kind is tuple:
        return {"t": [encode(item) for item in value]}
    if kind in SETS:
        return {"s" if isinstance(value, set) else "f": [encode(item) for item in value]}
    raise MessageError(f"a value of type {kind.__name__} cannot be sent to another process; use {ALLOWED}")


def full_name(message_class: type[Message]) -> str:
    """The name by which processes know a message class."""
    return reference_of(message_class)


class Codec:
    """Turns JSON data back into values; finds the classes that were shipped, and others by their names."""

    def __init__(self) -> None:
        self._classes: dict[str, type[Message]] = {}
        self._find = cache(class_named)

    def decode(self, data: Any, frozen: bool = False) -> Any:
        """The value that `encode` was given.

        Args:
            data: what `encode` returned.
            frozen: True for a part of a message, which cannot be changed.

        Raises:
            MessageError: this process has no class of a name in it.
        """
        if frozen:
            return freeze(self.decode(data), "message", "field")
        if data.__class__ is list:
            return [self.decode(item) for item in data]
        if data.__class__ is not dict:
            return data
        ((tag, body),) = data.items()
        if tag == "m":
            return self._class(body[0])(*map(self.decode, body[1:]))
        if tag == "v":
            return unpacked(body[0], body[1], self.decode(body[2]), self._find)
        if tag == "d":
            return {self.decode(key): self.decode(item) for key, item in body}
        return {"t": tuple, "s": set, "f": frozenset}[tag](map(self.decode, body))

    def _class(self, name: str) -> type[Message]:
        if name not in self._classes:
            self._classes = {full_name(cls): registered_class(full_name(cls)) or cls for cls in subclasses(Message)}
        try:
            return self._classes[name]
        except KeyError:
            raise MessageError(f"a {name.partition(':')[2]} arrived, but this process has no message class of that "
                               "name; define the class next to the node class, not inside a handler") from None


def dumps(data: Any) -> bytes:
    """JSON data as bytes."""
    return json.dumps(data, separators=(",", ":")).encode("ascii")


def block(body: bytes) -> bytes:
    """A body with its length in front, as it goes over a socket."""
    return LENGTH.pack(len(body)) + body


def receive(sock: socket.socket, size: int) -> bytes:
    """Exactly so many bytes from a blocking socket.

    Raises:
        EOFError: the other end has gone.
    """
    parts = []
    while size:
        try:
            part = sock.recv(min(size, 1 << 20))
        except ConnectionError:
            part = b""
        if not part:
            raise EOFError
        parts.append(part)
        size -= len(part)
    return b"".join(parts)


def receive_block(sock: socket.socket) -> bytes:
    """The next body from a blocking socket."""
    return receive(sock, *LENGTH.unpack(receive(sock, LENGTH.size)))
