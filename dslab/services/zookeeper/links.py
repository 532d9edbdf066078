"""The connections from followers to their leader. They pass through a relay, which can delay or cut them."""

from __future__ import annotations

import asyncio
from contextlib import suppress
from functools import partial

from dslab.services.background import Background, Reader, Writer, first_of
from dslab.services.ports import HOST
from dslab.services.wires import Wires

_TRIES, _BREAK = 50, 0.02  # a follower may connect a moment before its new leader listens


class Links:
    """A port for each pair of members.

    Attributes:
        ports: {(follower, leader): where that follower finds that leader}.
        delays: seconds by which a follower gets the leader's messages late.
    """

    def __init__(self, background: Background, quorum_ports: dict[str, int], wires: Wires) -> None:
        self._quorum_ports, self._wires = quorum_ports, wires
        self.delays = dict.fromkeys(quorum_ports, 0.0)
        self._changed = asyncio.Event()
        self.ports = {(follower, leader): background.run(background.listen(partial(self._relay, follower, leader)))
                      for follower in quorum_ports for leader in quorum_ports if follower != leader}

    def delay(self, follower: str, seconds: float) -> None:
        """In the loop: sets a delay, also for messages that are under way."""
        self.delays[follower] = seconds
        self._changed.set()
        self._changed = asyncio.Event()

    async def _relay(self, follower: str, leader: str, from_follower: Reader, to_follower: Writer) -> None:
        early = await self._wires.admit(follower, leader, from_follower)
        from_leader, to_leader = await _connect(self._quorum_ports[leader])
        to_leader.write(early)
        under_way: asyncio.Queue[tuple[float, bytes]] = asyncio.Queue()
        now = asyncio.get_running_loop().time

        async def take() -> None:
            with suppress(OSError):
                while data := await from_leader.read(65536):
                    under_way.put_nowait((now(), data))
            await self._wires.passable(leader, follower)

        async def down() -> None:
            while True:
                sent, data = await under_way.get()
                while (left := sent + self.delays[follower] - now()) > 0:
                    await first_of(asyncio.sleep(left), self._changed.wait())
                await self._wires.passable(leader, follower)
                to_follower.write(data)
                await to_follower.drain()

        try:
            await first_of(self._wires.carry(follower, leader, from_follower, to_leader), take(), down())
        finally:
            to_leader.close()


async def _connect(port: int) -> tuple[Reader, Writer]:
    for _ in range(_TRIES):
        try:
            return await asyncio.open_connection(HOST, port)
        except ConnectionRefusedError:
            await asyncio.sleep(_BREAK)
    raise ConnectionRefusedError
