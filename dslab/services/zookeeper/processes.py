"""The members of a real ensemble: one Java process each.

Source: ZooKeeper 3.9, "Administrator's Guide", for the settings and the four-letter commands.
"""

from __future__ import annotations

import base64
import hashlib
import os
import re
import signal
import socket
from contextlib import ExitStack, closing, suppress

from dslab.live.keeper import Keeper
from dslab.services.background import Background
from dslab.services.java import runtime
from dslab.services.java.installed import Installed
from dslab.services.ports import HOST, Ports

from .links import Links
from .members import LONGEST_SESSION, SHORTEST_SESSION, SILENCE_SECONDS, TICK_MS, Status

_MAIN = "org.apache.zookeeper.server.quorum.QuorumPeerMain"
_ANSWER_SECONDS = 2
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


class Processes:
    """Configures the members in a private folder. `stack` gets all that has to be closed.

    Args:
        administrator: "name:password" of a client for which no access list counts.
    """

    def __init__(self, stack: ExitStack, installed: Installed, names: list[str], administrator: str) -> None:
        numbers = iter(stack.enter_context(closing(Ports(3 * len(names)))).numbers)
        self.ports, quorum, election = ({name: next(numbers) for name in names} for _ in range(3))
        self._background = stack.enter_context(closing(Background()))
        self._links = Links(self._background, quorum)
        self._keeper = Keeper(without=runtime.SETTINGS)
        stack.callback(self._keeper.stop)
        digest = base64.b64encode(hashlib.sha1(administrator.encode()).digest()).decode()
        self._command = [
            str(installed.java.path), "-Xmx64m", "-Xms16m", *runtime.SMALL, "-Djava.io.tmpdir=.",
            "-Djava.net.preferIPv4Stack=true", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
            "-cp", os.pathsep.join(map(str, installed.class_path)), _MAIN,
        ]  # fmt: skip
        for number, name in enumerate(names, 1):
            peers = {f"server.{k}": f"{HOST}:{self._links.ports.get((name, peer), quorum[peer])}:{election[peer]}"
                     for k, peer in enumerate(names, 1)}
            own = {"dataDir": f"./{name}", "clientPort": self.ports[name],
                   "DigestAuthenticationProvider.superDigest": f"{administrator.partition(':')[0]}:{digest}"}
            folder = self._keeper.folder / name
            folder.mkdir()
            (folder / "myid").write_text(f"{number}\n")
            (folder / "zoo.cfg").write_text("".join(f"{k}={v}\n" for k, v in (_SETTINGS | own | peers).items()))

    def start(self, member: str) -> None:
        self._keeper.start(member, [*self._command, f"./{member}/zoo.cfg"])

    def crash(self, member: str) -> None:
        self._keeper.signal(member, signal.SIGKILL)

    def pause(self, member: str) -> None:
        self._keeper.signal(member, signal.SIGSTOP)

    def resume(self, member: str) -> None:
        self._keeper.signal(member, signal.SIGCONT)

    def delay(self, member: str, seconds: float) -> None:
        self._background.call(self._links.delay, member, seconds)

    def status(self, member: str) -> Status:
        said = re.search(r"Zxid: (0x\w+)\s+Mode: (leader|follower)", self._ask(member, b"srvr"))
        return Status(said[2], int(said[1], 16)) if said else Status("looking")

    def sessions(self, leader: str) -> set[int] | None:
        tracked, whole, _ = self._ask(leader, b"dump").partition("ephemeral nodes dump")
        if not whole or "Session Sets" not in tracked:  # only a leader keeps track of sessions
            return None
        return {int(one, 16) for one in re.findall(r"0x[0-9a-f]+", tracked)}

    def last_words(self, member: str) -> str | None:
        return None if self._keeper.alive(member) else self._keeper.output(member)[-300:]

    def _ask(self, member: str, word: bytes) -> str:
        """The answer to a four-letter command, or as much of it as came."""
        said = b""
        with suppress(OSError), socket.create_connection((HOST, self.ports[member]), _ANSWER_SECONDS) as connection:
            connection.sendall(word)
            while more := connection.recv(65536):
                said += more
        return said.decode(errors="replace")
