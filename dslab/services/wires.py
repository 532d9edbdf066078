"""Relays on loopback, through which a cluster can be partitioned.

A cut is silent, as for TCP: bytes, and the end of a connection, wait until it heals.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Iterable
from contextlib import closing, suppress
from functools import partial

from .background import Background, Reader, Writer, first_of
from .ports import HOST

Greeting = Callable[[Reader], Awaitable[tuple[str, bytes]]]  # reads who is calling, and the first bytes to pass on
_CHUNK, _LOOK_SECONDS = 65536, 0.02


class Wires:
    """Knows who reaches whom. Any thread may use it. A name that is no member's is a client's."""

    def __init__(self, background: Background, members: Iterable[str]) -> None:
        self._background, self._members = background, list(members)
        self.groups: list[list[str]] = []

    def partition(self, groups: Iterable[Iterable[str]]) -> None:
        """Replace the partition. As in a Lab, other members are one more group, and other clients reach everybody."""
        sides = [list(group) for group in groups]
        rest = [member for member in self._members if not any(member in side for side in sides)]
        self.groups = [*sides, rest] if sides and rest else sides

    def reaches(self, source: str, target: str) -> bool:
        """Whether no cut lies between the two."""
        return sum(source in group or target in group for group in self.groups) < 2

    async def passable(self, source: str, target: str) -> None:
        """Wait, in any event loop, until no cut lies between the two."""
        while not self.reaches(source, target):
            await asyncio.sleep(_LOOK_SECONDS)

    def door(self, caller: str | Greeting, target: str, port: int) -> int:
        """Open a port that leads to the target's port, and return its number."""
        return self._background.run(self._background.listen(partial(self._relay, caller, target, port)))

    async def admit(self, source: str, target: str, reader: Reader) -> bytes:
        """Hold a new connection during a cut, and return what its caller has sent meanwhile.

        Raises:
            ConnectionError: the caller has given up. A call that begins and ends during a cut never arrives.
        """
        early = bytearray()
        while not self.reaches(source, target):
            with suppress(TimeoutError):
                async with asyncio.timeout(_LOOK_SECONDS):
                    early += await reader.read(_CHUNK)
            if reader.at_eof():
                raise ConnectionError(f"{source} has given up connecting to {target}")
        return bytes(early)

    async def carry(self, source: str, target: str, reader: Reader, writer: Writer) -> None:
        """Pass on one direction of a connection, until its end has arrived."""
        with suppress(OSError):
            while data := await reader.read(_CHUNK):
                await self.passable(source, target)
                writer.write(data)
                await writer.drain()
        await self.passable(source, target)

    async def _relay(self, caller: str | Greeting, target: str, port: int, reader: Reader, writer: Writer) -> None:
        source, first = (caller, b"") if isinstance(caller, str) else await caller(reader)
        first += await self.admit(source, target, reader)
        from_target, to_target = await asyncio.open_connection(HOST, port)
        with closing(to_target):
            to_target.write(first)
            await first_of(
                self.carry(source, target, reader, to_target), self.carry(target, source, from_target, writer)
            )
