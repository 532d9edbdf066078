"""The test bed for one run: an ensemble, its clients and their file. Labs and checks act on it, and it records all."""

from __future__ import annotations

import socket
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack, closing
from typing import Any

from kazoo.client import KazooClient

from dslab.services.background import Background
from dslab.services.confined import MachineError
from dslab.services.student.clock import TICK, Stopwatch
from dslab.services.zookeeper import Ensemble
from dslab.services.zookeeper.inspector import Inspector, Znode, end_session
from dslab.sim import Trace

from .client_process import kazoo_client
from .current import ANSWER_SECONDS
from .monitor import MOST_NODES, Monitor
from .observations import Observations, now_us
from .program import Program
from .recording import trace_of
from .shared_file import SharedFile
from .tap import Tap

LOCK, LINE = "/lock", "/line"  # a lock of one node, and the parent of the nodes that wait in line
_LONGEST_WAIT = 45  # seconds beyond a wait's patience
_EVERY_US = 250_000  # between two pictures


class Stage:
    """Its methods are for one thread.

    Args:
        show: gets the trace so far, up to four times a second, in another thread.

    Attributes:
        programs: the clients that are processes. taps: the wires of all clients.
    """

    def __init__(self, ensemble: Ensemble, show: Callable[[Trace], None] | None = None) -> None:
        self.ensemble, self._show, self.seen = ensemble, show, Observations()
        self.programs: dict[str, Program] = {}
        self.taps: dict[str, Tap] = {}
        self._next_us = 0
        self._final: Trace | None = None
        with ExitStack() as stack:
            self.file = stack.enter_context(closing(SharedFile()))
            self._background = stack.enter_context(closing(Background()))
            self._clients = stack.enter_context(ExitStack())
            self._monitor = Monitor(ensemble, self.seen, lambda: list(self.taps.values()), self._show_now_and_then)
            self._stack = stack.pop_all()

    def trace(self) -> Trace:
        """What has happened so far."""
        return self._final or trace_of(self.ensemble.title, self.ensemble.members, self.seen.in_order(),
                                       self.seen.start_us, now_us())

    def close(self) -> None:
        """Ends the recording, and then the clients."""
        with self._stack:
            try:
                self._monitor.close()
                self.seen.add("end", "")
                self._final = self.trace()
            finally:
                for program in self.programs.values():
                    program.crash()

    def _show_now_and_then(self) -> None:
        """A long run takes longer to draw, and is shown less often, so that the wires keep most of the processor."""
        if self._show and (begin_us := now_us()) > self._next_us:
            self._show(self.trace())
            self._next_us = now_us() + max(_EVERY_US, 2 * (now_us() - begin_us))

    # ---- clients

    def connect(self, name: str, session: float, member: str | None) -> KazooClient:
        """A client in this process; with a `member`, it uses no other."""
        tap = self._tap(name, member, limited=False)

        def dial() -> socket.socket:
            ours, theirs = socket.socketpair()
            self._background.run(self._background.adopt(ours, tap.serve))
            return theirs

        zk = kazoo_client(dial, session)
        self._clients.callback(zk.close)
        self._clients.callback(zk.stop)
        self._clients.callback(self._background.call, tap.close)  # else kazoo waits for members that may be gone
        zk.start(ANSWER_SECONDS)
        return zk

    def launch(self, name: str, function: Callable[..., Any], session: float, kind: type[Program] = Program) -> Program:
        """A client in a new process, which waits for a job."""
        tap = self._tap(name, None, limited=True)
        self.programs[name] = kind(function, tap, session, len(self.taps), self._background, self.file, self.seen)
        return self.programs[name]

    def _tap(self, name: str, member: str | None, limited: bool) -> Tap:
        members = self.ensemble.members
        first = [*dict.fromkeys([*self.taps, name])].index(name) % len(members)
        order = [member] if member else members[first:] + members[:first]
        ports = {one: self.ensemble.ports[one] for one in order}
        self.taps[name] = Tap(name, ports, self.seen, limited, self.ensemble.wires)
        self.seen.add("join", name)
        return self.taps[name]

    def wait_for(self, condition: Callable[[], object], programs: Sequence[Program], patience: float) -> bool:
        """Waits until the condition holds, or until each program has had `patience` seconds of its own.

        A program's own time stands still while it waits for a processor or for a reply of ZooKeeper.

        Raises:
            MachineError: that takes far too long.
        """
        watches = {one: Stopwatch(one.pid) for one in programs}
        own, read = dict.fromkeys(programs, 0.0), time.monotonic()
        end = read + 5 * patience + _LONGEST_WAIT
        while True:
            self.seen.changed.clear()
            if condition():
                return True
            if all(seconds > patience for seconds in own.values()):
                return False
            self.seen.changed.wait(max(0, read + TICK - time.monotonic()))
            if (now := time.monotonic()) >= read + TICK:
                for one, watch in watches.items():
                    before = watch.seconds
                    own[one] += (watch.read() - before) * (not one.tap.busy)
                read = now
            if now > end:
                raise MachineError("This computer is too busy to run ZooKeeper. Close some programs and try again.")

    # ---- faults, of a program or of a member

    def crash(self, name: str) -> None:
        """SIGKILL."""
        self._note("crash", name)
        self.programs[name].crash() if name in self.programs else self.ensemble.crash(name)

    def pause(self, name: str) -> None:
        """SIGSTOP."""
        self.programs[name].pause() if name in self.programs else self.ensemble.pause(name)
        self._note("pause", name)

    def resume(self, name: str) -> None:
        """SIGCONT."""
        self.seen.add("resume", name)
        self.programs[name].resume() if name in self.programs else self.ensemble.resume(name)

    def restart(self, member: str) -> None:
        """Starts a crashed member again."""
        self.seen.add("restart", member)
        self.ensemble.restart(member)

    def delay(self, member: str, seconds: float) -> None:
        """See `Ensemble.delay`."""
        self.ensemble.delay(member, seconds)
        self.seen.add("delay", member, delay_ms=round(seconds * 1000))

    def partition(self, groups: Sequence[Sequence[str]]) -> None:
        """See `Cluster.partition`."""
        self.ensemble.partition(groups, list(self.taps))
        self.seen.add("partition", "", groups=self.ensemble.wires.groups, in_flight="held")

    def heal(self) -> None:
        """End the partition, and reconnect every client that is cut off."""
        self.seen.add("heal", "")
        self.ensemble.heal()
        for tap in self.taps.values():
            tap.cut = False

    def _note(self, fault: str, name: str) -> None:
        self.seen.add(fault, name, None, **{"heard_us": self.taps[name].heard_us} if name in self.taps else {})

    def end_session(self, name: str) -> None:
        """Ends the session of a silent client now, without waiting for its timeout."""
        session, end = self.taps[name].session, time.monotonic() + ANSWER_SECONDS
        self.seen.add("expire", name, session=session.session)
        while time.monotonic() < end:
            end_session(self.ensemble, leader := self.ensemble.leader(), session, ANSWER_SECONDS)
            if (living := self.ensemble.sessions(leader)) is not None and session.session not in living:
                return
        raise MachineError("ZooKeeper failed to expire a session. Close some programs and try again.")

    # ---- the truth

    def look(self) -> None:
        """Asks the ensemble now, so that the trace has this very moment."""
        self._monitor.look()

    def roles(self) -> dict[str, str]:
        """What each member said when it was last asked."""
        return {member: status.role for member, status in self._monitor.said.items()}

    def _inspector(self) -> closing[Inspector]:
        return closing(Inspector(self.ensemble, self.ensemble.leader(), ANSWER_SECONDS))

    def create(self, path: str) -> None:
        """Creates an empty node that stays."""
        with self._inspector() as inspector:
            inspector.create(path)
        self.look()

    def skip_numbers(self, count: int) -> None:
        """Moves the line's counter on, as if so many clients had come and gone."""
        with self._inspector() as inspector:
            inspector.skip_numbers(LINE, count)

    def nodes(self, top: str = "/") -> list[Znode]:
        """The nodes below `top`, as the leader has them now."""
        with self._inspector() as inspector:
            return inspector.tree(MOST_NODES, top)

    def owner(self, node: Znode) -> str:
        """The client that has created a node; empty if that is not known."""
        return next((name for name, tap in self.taps.items()
                     if node.session in tap.sessions or node.created in tap.created), "")
