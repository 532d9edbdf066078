"""The members of a real ensemble: one Java process each.

Source: ZooKeeper 3.9, "Administrator's Guide", for the settings and the four-letter commands.
"""

from __future__ import annotations

import base64
import hashlib
import re
import socket
from collections.abc import Iterable
from contextlib import ExitStack, closing, suppress
from functools import partial

from dslab.services.background import Background, Reader
from dslab.services.java.installed import Installed
from dslab.services.java.processes import JavaProcesses
from dslab.services.ports import HOST, Ports
from dslab.services.wires import Wires

from .links import Links
from .members import LONGEST_SESSION, SHORTEST_SESSION, SILENCE_SECONDS, TICK_MS, Status
from .packets import buffer, read_packet

_MAIN = "org.apache.zookeeper.server.quorum.QuorumPeerMain"
_ANSWER_SECONDS, _MOST_DUMPS = 2, 20
_SETTINGS = {
    "tickTime": TICK_MS,
    "syncLimit": SILENCE_SECONDS * 1000 // TICK_MS,
    "initLimit": 2 * SILENCE_SECONDS * 1000 // TICK_MS,
    "minSessionTimeout": SHORTEST_SESSION * 1000,
    "maxSessionTimeout": LONGEST_SESSION * 1000,
    "clientPortAddress": HOST,
    "maxClientCnxns": 0,
    "clientPortListenBacklog": 512,
    "standaloneEnabled": "false",  # one member alone elects itself
    "admin.enableServer": "false",  # each would want port 8080
    "4lw.commands.whitelist": "*",
    "fastleader.maxNotificationInterval": 1000,  # a member that was alone for long still finds the others at once
    "preAllocSize": 64,  # KiB; else each log file has 64 MiB
    "forceSync": "no",  # a killed process loses nothing that it has written; only a machine that fails does
}


class Processes(JavaProcesses):
    """Configures the members.

    Args:
        administrator: "name:password" of a client for which no access list counts.
    """

    def __init__(self, stack: ExitStack, installed: Installed, names: list[str], administrator: str) -> None:
        numbers = iter(stack.enter_context(closing(Ports(3 * len(names)))).numbers)
        self.ports, quorum, election = ({name: next(numbers) for name in names} for _ in range(3))
        self._background = stack.enter_context(closing(Background()))
        self.wires = Wires(self._background, names)
        self._links = Links(self._background, quorum, self.wires)
        self._vote_ports = {(name, peer): self.wires.door(partial(self._greeting, name, peer), peer, election[peer])
                            for name in names for peer in names if name != peer}
        super().__init__(stack, installed, _MAIN, heap_mb=64)
        digest = base64.b64encode(hashlib.sha1(administrator.encode()).digest()).decode()
        for number, name in enumerate(names, 1):
            peers = {f"server.{k}": f"{HOST}:{self._links.ports.get((name, peer), quorum[peer])}:"
                                    f"{self._vote_ports.get((name, peer), election[peer])}"
                     for k, peer in enumerate(names, 1)}
            self.configure(name, _SETTINGS | peers | {
                "dataDir": f"./{name}", "clientPort": self.ports[name],
                "DigestAuthenticationProvider.superDigest": f"{administrator.partition(':')[0]}:{digest}",
            })
            (self._keeper.folder / name).mkdir()
            (self._keeper.folder / name / "myid").write_text(f"{number}\n")

    async def _greeting(self, name: str, peer: str, reader: Reader) -> tuple[str, bytes]:
        """Put the relay's address into a voter's greeting, because a peer with a higher id calls back there."""
        version_and_id = await reader.readexactly(16)
        await read_packet(reader)
        return name, version_and_id + buffer(f"{HOST}:{self._vote_ports[peer, name]}".encode())

    def delay(self, member: str, seconds: float) -> None:
        self._background.call(self._links.delay, member, seconds)

    def status(self, member: str) -> Status:
        said = re.search(r"Zxid: (0x\w+)\s+Mode: (leader|follower)", self._ask(member, b"srvr"))
        return Status(said[2], int(said[1], 16)) if said else Status("looking")

    def sessions(self, leader: str) -> set[int] | None:
        return living_sessions(self._ask(leader, b"dump") for _ in range(_MOST_DUMPS))

    def _ask(self, member: str, word: bytes) -> str:
        """The answer to a four-letter command, or as much of it as came."""
        said = b""
        with suppress(OSError), socket.create_connection((HOST, self.ports[member]), _ANSWER_SECONDS) as connection:
            connection.sendall(word)
            while more := connection.recv(65536):
                said += more
        return said.decode(errors="replace")


def living_sessions(dumps: Iterable[str]) -> set[int] | None:
    """The sessions in a leader's answers to "dump"; None if they are not a leader's, or too few can be trusted.

    ZooKeeper lists sessions by their deadlines, without a lock, and misses one whose deadline moves meanwhile.
    Then the list is shorter than its heading says, unless another session has just begun. So it takes two full lists.
    """
    living, full = set(), 0
    for dump in dumps:
        said = re.search(r"Session Sets \(\d+\)/\((\d+)\):(.*)ephemeral nodes dump", dump, re.DOTALL)
        if not said:
            return None
        listed = {int(one, 16) for one in re.findall(r"0x[0-9a-f]+", said[2])}
        living |= listed
        full += len(listed) >= int(said[1])
        if full == 2:
            return living
    return None
