"""What ZooKeeper and Kafka have in common: members with names, which can crash, pause and be cut off."""

from __future__ import annotations

import sys
import time
from collections.abc import Callable, Sequence
from typing import Protocol, TypeVar

from dslab.common import memory
from dslab.live.keeper import ServiceError

from . import confined
from .idle import describe_stopped, make_room
from .ports import HOST
from .wires import Wires

T = TypeVar("T")
START_SECONDS = 300  # a busy machine may need so long until a leader is there


class Members(Protocol):
    """Processes, or a model of them. `ports` has where each takes clients."""

    ports: dict[str, int]
    wires: Wires

    def start(self, member: str) -> None: ...
    def crash(self, member: str) -> None: ...
    def pause(self, member: str) -> None: ...
    def resume(self, member: str) -> None: ...

    def last_words(self, member: str) -> str | None:
        """What a member printed last, if it has ended by itself."""


class Cluster:
    """Starts all members.

    Attributes:
        title: what it is, as in "ZooKeeper 3.9.6".
        members: their names.
        ports: where each takes clients.
    """

    def __init__(self, title: str, members: Members) -> None:
        self.title, self._processes, self.ports = title, members, members.ports
        self.members = list(self.ports)
        self._faults = dict.fromkeys(self.members, "down")  # or "paused", or "" while it runs
        for member in self.members:
            self._start(member)

    def address(self, member: str) -> str:
        """The address of one member."""
        return f"{HOST}:{self.ports[self._known(member)]}"

    @property
    def running(self) -> list[str]:
        """The members that are neither down nor paused."""
        return [member for member, fault in self._faults.items() if not fault]

    @property
    def crashed(self) -> list[str]:
        """The members that are down."""
        return [member for member, fault in self._faults.items() if fault == "down"]

    @property
    def wires(self) -> Wires:
        """Who reaches whom."""
        return self._processes.wires

    @property
    def majority(self) -> list[str]:
        """The running members that reach each other, if they are more than half of all; else none."""
        for group in self.wires.groups or [self.members]:
            side = [member for member in self.running if member in group]
            if 2 * len(side) > len(self.members):
                return side
        return []

    @property
    def has_majority(self) -> bool:
        """Whether more than half of the members run and reach each other."""
        return bool(self.majority)

    def partition(self, groups: Sequence[Sequence[str]], clients: Sequence[str] = ()) -> None:
        """Splits the network into `groups` until `heal`, in place of any earlier partition.

        Unlisted members form one more group. The groups may also name the `clients`; unlisted ones reach every member.
        """
        if not isinstance(groups, list | tuple) or not groups or not all(
                isinstance(group, list | tuple) and group for group in groups):
            raise ServiceError(f"a partition must be a list of groups, such as {[self.members[:1]]}, not {groups!r}")
        known, named = [*self.members, *clients], [name for group in groups for name in group]
        for name in named:
            if name not in known:
                raise ServiceError(f"there is no {name!r} to cut off; choose from {', '.join(known)}")
            if named.count(name) > 1:
                raise ServiceError(f"the partition lists {name} twice; put it in only one group")
        self.wires.partition(groups)

    def heal(self) -> None:
        """End the partition. What it has held up arrives now."""
        self.wires.partition([])

    def crash(self, member: str) -> None:
        """SIGKILL. The member keeps its disk."""
        if self._faults[self._known(member)] != "down":
            self._faults[member] = "down"
            self._processes.crash(member)

    def restart(self, member: str) -> None:
        """Starts a crashed member again. If it reaches a majority, it returns when the member takes part."""
        if self._faults[self._known(member)] != "down":
            raise ServiceError(f"{member} has not crashed, so it cannot be restarted; crash it first")
        self._start(member)
        if member in self.majority:
            self._wait_until_ready()

    def pause(self, member: str) -> None:
        """SIGSTOP: it keeps its connections and answers nobody, until the others give it up."""
        if not self._faults[self._known(member)]:
            self._faults[member] = "paused"
            self._processes.pause(member)

    def resume(self, member: str) -> None:
        """SIGCONT."""
        if self._faults[self._known(member)] == "paused":
            self._processes.resume(member)
            self._faults[member] = ""

    def _wait_until_ready(self) -> None:
        raise NotImplementedError

    def _wait_for(self, what: str, ask: Callable[[], T | None], seconds: float) -> T:
        """The first answer that is not None. Members tell nobody unasked, and decide nothing without a majority.

        Raises:
            ServiceError: no majority runs, a member has ended by itself, or the time is up.
        """
        start = time.monotonic()
        while self.has_majority:
            if (answer := ask()) is not None:
                return answer
            for member in self.running:
                if (words := self._processes.last_words(member)) is not None:
                    self._faults[member] = "down"
                    raise ServiceError(f"{member} exited unexpectedly and must be restarted; its last output was:\n"
                                       f"{words}")
            if (waited := time.monotonic() - start) > seconds:
                raise ServiceError(f"there is no {what} after {seconds:g} s; restart members, or close some programs")
            time.sleep(max(0.03, waited / 30))  # on a busy machine, questions take the members' time
        if 2 * len(self.running) > len(self.members):
            raise ServiceError(f"there is no {what}, because no side of the partition has a majority; heal it")
        raise ServiceError(f"there is no {what}, because too few members are running ({len(self.running)} of "
                           f"{len(self.members)}); restart or resume one")

    def _start(self, member: str) -> None:
        self._processes.start(member)
        self._faults[member] = ""

    def _known(self, member: str) -> str:
        if member not in self.members:
            raise ServiceError(f"there is no member {member!r}; the members are {', '.join(self.members)}")
        return member

    def __repr__(self) -> str:
        members = ", ".join(f"{name} {fault or 'up'}" for name, fault in self._faults.items())
        return f"<{self.title}: {members}>"


def require_room(what: str, needed: int) -> None:
    """Make room for a new cluster, or raise ServiceError. Grading ignores memory."""
    if confined.required():
        return
    if stopped := make_room(needed):
        print(describe_stopped(stopped), file=sys.stderr)
    if memory.free_within_limits() < needed and (why := memory.why_no_room(what, needed)):
        raise ServiceError(why)


def member_names(letter: str, count: int, most: int) -> list[str]:
    """Names such as z1, z2, z3.

    Raises:
        ServiceError: the count is not from 1 to `most`.
    """
    if not isinstance(count, int) or not 1 <= count <= most:
        raise ServiceError(f"the number of members must be from 1 to {most}, not {count!r}")
    return [f"{letter}{number}" for number in range(1, count + 1)]
