"""An ensemble for the length of a `with` statement: where clients find it, who leads, and what can happen to it."""

from __future__ import annotations

import secrets
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager

from dslab.live.keeper import ServiceError
from dslab.services.background import Background
from dslab.services.cluster import START_SECONDS, Cluster, member_names, require_room
from dslab.services.java import jars
from dslab.services.java.processes import ready_to_start

from .members import SILENCE_SECONDS, Members, Status
from .model.servers import NOTICE, StandIn
from .processes import Processes

LONGEST_DELAY = SILENCE_SECONDS - 2
_MEMBER_BYTES = 60_000_000


class Ensemble(Cluster):
    """Members z1, z2, ... of an ensemble; made by `zookeeper` or `standin`.

    Attributes:
        version: of ZooKeeper; empty for the stand-in.
        administrator: with this digest, as in KazooClient(auth_data=...), no access list counts.
    """

    def __init__(self, members: Members, version: str, administrator: str = "") -> None:
        super().__init__(f"ZooKeeper {version}" if version else NOTICE, members)
        self._members, self.version, self.administrator = members, version, administrator
        self.leader()

    @property
    def hosts(self) -> str:
        """The addresses of all members, for `KazooClient(hosts)`."""
        return ",".join(map(self.address, self.members))

    def status(self) -> dict[str, Status]:
        """What each member says about itself now."""
        return {name: Status(fault) if fault else self._members.status(name) for name, fault in self._faults.items()}

    def leader(self, seconds: float = START_SECONDS) -> str:
        """The member that leads, once all others on the side of the majority follow it.

        Raises:
            ServiceError: no majority runs, they did not agree in time, or one has ended by itself.
        """
        def agreed() -> str | None:
            roles = {name: self._members.status(name).role for name in self.majority}
            leaders = [name for name, role in roles.items() if role == "leader"]
            return leaders[0] if len(leaders) == 1 and "looking" not in roles.values() else None

        return self._wait_for("leader", agreed, seconds)

    def sessions(self, leader: str) -> set[int] | None:
        """The ids of the sessions that live, or None if this member does not lead or does not tell."""
        return self._members.sessions(self._known(leader))

    def delay(self, member: str, seconds: float) -> None:
        """While this member follows, the leader's messages reach it so much later. With 0 it catches up at once."""
        if not isinstance(seconds, int | float) or not 0 <= seconds <= LONGEST_DELAY:
            raise ServiceError(f"the delay must be from 0 to {LONGEST_DELAY} seconds, not {seconds!r}: with a longer "
                               "delay, the member would stop following the leader")
        self._members.delay(self._known(member), seconds)

    def _wait_until_ready(self) -> None:
        self.leader()


@contextmanager
def zookeeper(nodes: int = 3, *, progress: jars.Progress = jars.bar_in_terminal) -> Iterator[Ensemble]:
    """A real ZooKeeper ensemble with a leader. The first one on a machine fetches 4 MB.

    Args:
        nodes: how many members, 1 to 9.
        progress: shows that download.

    Raises:
        ServiceError: Java or ZooKeeper is missing, does not fit into memory, or does not start.
    """
    names, administrator = member_names("z", nodes, most=9), f"course:{secrets.token_hex()}"
    installed = ready_to_start("zookeeper", progress)
    require_room("This ZooKeeper ensemble", len(names) * _MEMBER_BYTES)
    with ExitStack() as stack:
        yield Ensemble(Processes(stack, installed, names, administrator), installed.version, administrator)


@contextmanager
def standin(nodes: int = 3) -> Iterator[Ensemble]:
    """Not ZooKeeper, but a model of it in this process that answers the same clients. It also runs on Windows."""
    names = member_names("z", nodes, most=9)
    with closing(Background()) as background:
        yield Ensemble(StandIn(background, names), version="")
