"""An ensemble for the length of a `with` statement: where clients find it, who leads, and what can happen to it."""

from __future__ import annotations

import secrets
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager

from dslab.live.keeper import ServiceError
from dslab.services.background import Background
from dslab.services.java import jars
from dslab.services.java.installed import NotInstalledError, provide
from dslab.services.ports import HOST

from .members import SILENCE_SECONDS, Members, Status
from .model.servers import NOTICE, StandIn
from .processes import Processes

START_SECONDS = 90  # a busy machine may need so long until a leader is there
LONGEST_DELAY = SILENCE_SECONDS - 2


class Ensemble:
    """Members z1, z2, ... of an ensemble; made by `zookeeper` or `standin`.

    Attributes:
        members: their names.
        ports: where each takes clients.
        version: of ZooKeeper; empty for the stand-in.
        administrator: with this digest, as in KazooClient(auth_data=...), no access list counts.
    """

    def __init__(self, members: Members, version: str, administrator: str = "") -> None:
        self._members, self.version, self.administrator = members, version, administrator
        self.ports = members.ports
        self.members = list(self.ports)
        self._faults = dict.fromkeys(self.members, "down")  # or "paused", or "" while it runs
        for member in self.members:
            self._start(member)
        self.leader()

    @property
    def title(self) -> str:
        """What it is, as in "ZooKeeper 3.9.6"."""
        return f"ZooKeeper {self.version}" if self.version else NOTICE

    @property
    def hosts(self) -> str:
        """The addresses of all members, for `KazooClient(hosts)`."""
        return ",".join(map(self.address, self.members))

    def address(self, member: str) -> str:
        """The address of one member."""
        return f"{HOST}:{self.ports[self._known(member)]}"

    def status(self) -> dict[str, Status]:
        """What each member says about itself now."""
        return {name: Status(fault) if fault else self._members.status(name) for name, fault in self._faults.items()}

    def leader(self, seconds: float = START_SECONDS) -> str:
        """The member that leads, once all others that run follow it.

        Raises:
            ServiceError: no majority runs, they did not agree in time, or one has ended by itself.
        """
        end = time.monotonic() + seconds
        while True:
            if not self.has_majority:
                raise ServiceError(f"there is no leader, because only {len(self._running())} of {len(self.members)} "
                                   "members run; restart or resume one")
            said = {name: one for name, one in self.status().items() if not self._faults[name]}
            leaders = [name for name, one in said.items() if one.role == "leader"]
            if len(leaders) == 1 and all(one.role != "looking" for one in said.values()):
                return leaders[0]
            for member in self._running():
                if (words := self._members.last_words(member)) is not None:
                    self._faults[member] = "down"
                    raise ServiceError(f"{member} has ended by itself, so restart it; it printed last: {words!r}")
            if time.monotonic() > end:
                raise ServiceError(f"the members have no leader after {seconds:g} s; close some programs and try again")
            time.sleep(0.03)  # members tell nobody unasked

    @property
    def has_majority(self) -> bool:
        """Whether more than half of the members run."""
        return 2 * len(self._running()) > len(self.members)

    @property
    def crashed(self) -> list[str]:
        """The members that are down."""
        return [member for member, fault in self._faults.items() if fault == "down"]

    def sessions(self, leader: str) -> set[int] | None:
        """The ids of the sessions that live, or None if this member does not lead."""
        return self._members.sessions(self._known(leader))

    def crash(self, member: str) -> None:
        """SIGKILL. The member keeps its disk."""
        if self._faults[self._known(member)] != "down":
            self._faults[member] = "down"
            self._members.crash(member)

    def restart(self, member: str) -> None:
        """Starts a crashed member again. If a majority runs then, it returns when there is a leader."""
        if self._faults[self._known(member)] != "down":
            raise ServiceError(f"{member} has not crashed, so it can't be restarted; crash it first")
        self._start(member)
        if self.has_majority:
            self.leader()

    def pause(self, member: str) -> None:
        """SIGSTOP: it keeps its connections and answers nobody. The others give it up after five seconds."""
        if not self._faults[self._known(member)]:
            self._faults[member] = "paused"
            self._members.pause(member)

    def resume(self, member: str) -> None:
        """SIGCONT."""
        if self._faults[self._known(member)] == "paused":
            self._members.resume(member)
            self._faults[member] = ""

    def delay(self, member: str, seconds: float) -> None:
        """While this member follows, the leader's messages reach it so much later. With 0 it catches up at once."""
        if not isinstance(seconds, int | float) or not 0 <= seconds <= LONGEST_DELAY:
            raise ServiceError(f"a delay is a number from 0 to {LONGEST_DELAY} seconds, not {seconds!r}: "
                               "after a longer one, the member would stop following")
        self._members.delay(self._known(member), seconds)

    def _start(self, member: str) -> None:
        self._members.start(member)
        self._faults[member] = ""

    def _running(self) -> list[str]:
        return [member for member, fault in self._faults.items() if not fault]

    def _known(self, member: str) -> str:
        if member not in self.members:
            raise ServiceError(f"there is no member {member!r}; the members are {', '.join(self.members)}")
        return member

    def __repr__(self) -> str:
        members = ", ".join(f"{name} {fault or 'up'}" for name, fault in self._faults.items())
        return f"<{self.title}: {members}>"


@contextmanager
def zookeeper(nodes: int = 3, *, progress: jars.Progress = jars.bar_in_terminal) -> Iterator[Ensemble]:
    """A real ZooKeeper ensemble with a leader. The first one on a machine fetches 4 MB.

    Args:
        nodes: how many members, 1 to 9.
        progress: shows that download.

    Raises:
        ServiceError: Java or ZooKeeper is missing, or does not start.
    """
    names, administrator = _names(nodes), f"course:{secrets.token_hex()}"
    try:
        installed = provide("zookeeper", progress)
    except NotInstalledError as error:
        raise ServiceError(str(error)) from None
    with ExitStack() as stack:
        yield Ensemble(Processes(stack, installed, names, administrator), installed.version, administrator)


@contextmanager
def standin(nodes: int = 3) -> Iterator[Ensemble]:
    """Not ZooKeeper, but a model of it in this process that answers the same clients. It also runs on Windows."""
    names = _names(nodes)
    with closing(Background()) as background:
        yield Ensemble(StandIn(background, names), version="")


def _names(nodes: int) -> list[str]:
    if not isinstance(nodes, int) or not 1 <= nodes <= 9:
        raise ServiceError(f"an ensemble here has 1 to 9 members, not {nodes!r}")
    return [f"z{number}" for number in range(1, nodes + 1)]
