"""What a notebook does with ZooKeeper: a few clients, faults at chosen moments, and a chart of it all."""

from __future__ import annotations

import re
import time
from collections.abc import Callable, Sequence
from types import TracebackType
from typing import Any

from kazoo.client import KazooClient

from dslab.lessons.clusters.chart import ZOOKEEPER, LiveChart
from dslab.lessons.clusters.lab import MOST_CLIENTS, ClusterLab, LabError, check_wait
from dslab.services.student.launch import LaunchError
from dslab.services.student.troubles import is_stub, troubles
from dslab.services.zookeeper.members import LONGEST_SESSION, SHORTEST_SESSION
from dslab.services.zookeeper.packets import CREATES
from dslab.view.words import UNANSWERED
from dslab.widgets.predict import Prediction

from .current import ANSWER_SECONDS, say_if_standin, shared_ensemble
from .program import Program
from .stage import Stage
from .tap import Tap, Trap
from .trial import FIRST_PATIENCE, MOMENT, PATIENCE

MOST_LINES = 20
_STEP = 0.2  # seconds between two steps, so that they can be seen


class _StoppedError(Exception):
    """A client's function is the reason why the lab can't go on. That is printed, so that later cells still run."""


class ZooKeeperLab(ClusterLab[Stage]):
    """Runs three ZooKeeper servers with an empty tree inside a `with` block, and shows them in a live chart.

    Args:
        chart: False leaves the chart out.
        predict: a question about the run. Call `lab.ask()` to mark a moment. The chart pauses there until you answer
            the question.

    Attributes:
        trace: the recorded run, which remains available after the block ends.
    """

    def __init__(self, *, chart: bool = True, predict: Prediction | None = None) -> None:
        super().__init__(LiveChart(ZOOKEEPER, predict) if chart else None)

    def __enter__(self) -> ZooKeeperLab:
        say_if_standin()
        self._begin(shared_ensemble(), Stage, "The servers are starting.")
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, _: TracebackType | None) -> bool:
        self._stack.close()
        for one in self._ended.programs.values() if self._ended else ():
            if one.log.printed:
                print(f"{one.name} printed:\n{one.log.printed.rstrip()}")
        if isinstance(error, _StoppedError):
            print(error)
        return isinstance(error, _StoppedError)

    # ---- clients

    def connect(self, name: str, *, server: str | None = None, session: float = 20) -> KazooClient:
        """Returns a connected kazoo client called `name`, whose session timeout is `session` seconds.

        If you name a `server`, the client connects only to that one.
        """
        self._check_new(name, session)
        self.leader()
        if server and self._server(server) not in self.stage.ensemble.majority:
            raise LabError(f"{server} cannot open a session while it is stopped or cut off; connect before the fault")
        return self.stage.connect(name, session, server)

    def start(self, name: str, function: Callable[..., Any], *, lines: int = 3, session: float = 3,
              lose_reply: bool = False) -> None:
        """Starts a client called `name`, which runs `function(zk, job)` in a new process.

        The call returns once the client is ready to write its first line, or is waiting for its turn.

        Args:
            name: the client's name, such as "c1".
            function: your function, which takes a connected kazoo client and a job.
            lines: the number of lines that the job writes to the shared file.
            session: the client's session timeout in seconds.
            lose_reply: whether the reply to the client's first `create` is lost.
        """
        self._check_new(name, session)
        if lines not in range(1, MOST_LINES + 1):
            raise LabError(f"a job must have 1 to {MOST_LINES} lines, not {lines!r}")
        if is_stub(function):
            raise _StoppedError(UNANSWERED)
        self.leader()
        try:
            one = self.stage.launch(name, function, session)
        except LaunchError as error:
            raise _StoppedError(str(error).replace("server", "function")) from None
        if lose_reply:
            self.lose_reply(name)
        one.give_job(lines)
        self._wait_for(lambda: one.tap.replies or one.ready or one.ended, [one], FIRST_PATIENCE)
        self._wait_for(lambda: one.ready or one.ended or one.tap.watches, [one], MOMENT)
        self._breathe()

    def write(self, name: str) -> bool:
        """Lets the client `name` write its next line to the shared file, and returns whether the line was accepted.

        If the client is not ready to write yet, the call waits for it.
        """
        one = self._program(name)
        if one.fault:
            raise LabError(f"{name} cannot write because it {'is paused' if one.fault == 'paused' else 'has crashed'}")
        if self._next([one]) is None:
            raise _StoppedError(f"{name} has no more lines to write.")
        count = len(one.writes)
        one.allow()
        self._wait_for(lambda: len(one.writes) > count, [one], PATIENCE)
        self._wait_for(lambda: one.ready or one.ended, [one], MOMENT)
        self._breathe()
        return any(write.stored for write in one.writes[count:])

    def finish(self) -> None:
        """Lets the running clients take turns writing to the shared file until all of them have finished."""
        running = [one for one in self.stage.programs.values() if not one.fault]
        while one := self._next(running):
            if len(one.writes) >= MOST_LINES:
                raise _StoppedError(f"{one.name} does not stop writing.")
            self.write(one.name)
            running.append(running.pop(running.index(one)))

    def print_file(self) -> None:
        """Prints the lines that the clients have written to the shared file."""
        print("The file contains:", *(f"  {line}" for line in self.stage.file.lines() or ["nothing"]), sep="\n")

    # ---- servers and faults

    def leader(self) -> str:
        """Returns the name of the leader. After a crash or a partition, it first waits for the election."""
        return self.stage.ensemble.leader()

    def followers(self) -> list[str]:
        """Returns the names of the servers that follow the current leader."""
        leader = self.leader()
        return [name for name in self.stage.ensemble.majority if name != leader]

    def crash(self, name: str) -> None:
        """Kills the process of a server, or of a client that `start` has started."""
        self.stage.crash(self._process(name))

    def pause(self, name: str) -> None:
        """Pauses the process of the client or server `name` until you call `resume`."""
        self.stage.pause(self._process(name))

    def resume(self, name: str) -> None:
        """Resumes the paused process `name`."""
        self.stage.resume(self._process(name))

    def restart(self, server: str) -> None:
        """Starts a crashed server again."""
        self.stage.restart(self._server(server))

    def delay(self, server: str, seconds: float) -> None:
        """Delays the leader's messages to the follower `server` by `seconds` (at most 3) from now on."""
        self.stage.delay(self._server(server), seconds)

    def lose_reply(self, name: str) -> None:
        """Breaks the connection of client `name` after its next `create` reaches ZooKeeper, so the reply is lost."""
        self._tap(name).trap = Trap("lose reply", lambda request: request.operation in CREATES)

    def partition(self, groups: Sequence[Sequence[str]]) -> None:
        """Splits the network until `heal`, as in `lab.partition([["z1", "c1"]])`. Nobody is told.

        It replaces an earlier partition. Servers in no group are one more group. Clients in no group reach all servers.
        """
        self.stage.partition(groups)

    def heal(self) -> None:
        """Removes the partition and all cuts."""
        self.stage.heal()

    def cut_off(self, name: str) -> None:
        """Cuts the server `name` off from the other servers, or the client `name` from all servers.

        A client loses its connection at once. The cut lasts until you call `heal` or, for a client, `reconnect`.
        """
        if name in self.stage.ensemble.members:
            others = [[other for other in group if other != name] for group in self.stage.ensemble.wires.groups]
            self.partition([*filter(None, others), [name]])
            return
        tap = self._tap(name)
        tap.cut, end = True, time.monotonic() + ANSWER_SECONDS
        while tap.member and time.monotonic() < end:
            time.sleep(0.01)

    def reconnect(self, name: str, *, expired: bool = False) -> None:
        """Lets the client `name` reach the servers again. With `expired`, its session is first made to expire."""
        if name in self.stage.ensemble.members:
            raise LabError(f"{name} is a server; call `lab.heal()` to reconnect it")
        if not self._tap(name).cut:
            raise LabError(f"{name} is not cut off; call `lab.cut_off` first")
        if expired:
            self.stage.end_session(name)
        self._tap(name).cut = False

    def wait(self, seconds: float) -> None:
        """Waits for `seconds` seconds, during which no client writes to the shared file."""
        check_wait(seconds)
        time.sleep(seconds)

    def ask(self) -> None:
        """Marks the moment that the chart shows while its question is open."""
        self.stage.look()
        self.stage.seen.add("ask", "")

    # ---- helpers

    def _breathe(self) -> None:
        if self._chart:
            time.sleep(_STEP)

    def _next(self, programs: list[Program]) -> Program | None:
        """The first of them that wants to write; None if all are done. A silent client's session has time to end."""
        self.leader()
        silent = [one.tap.session.timeout_ms / 1000 for one in self.stage.programs.values() if one.fault]
        if not self._wait_for(lambda: any(one.ready for one in programs) or all(one.ended for one in programs),
                              programs, max(silent, default=0) + 2 * PATIENCE):
            waiting = " and ".join(one.name for one in programs if not one.ended)
            raise _StoppedError(f"The lab stopped because {waiting} did not acquire the lock.")
        return next((one for one in programs if one.ready), None)

    def _wait_for(self, condition: Callable[[], object], programs: list[Program], patience: float) -> bool:
        def looked() -> object:
            holds = condition()
            for one in self.stage.programs.values():
                if one.log.error == "NotImplementedError":
                    raise _StoppedError(UNANSWERED)
                if one.log.error or one.vanished:
                    raise _StoppedError("\n".join([f"{one.name} has stopped.", *troubles(one.log)]))
            return holds
        return self.stage.wait_for(looked, programs, patience)

    def _check_new(self, name: str, session: float) -> None:
        if not isinstance(name, str) or not re.fullmatch(r"[a-y]\w{0,2}", name) or name in self.stage.taps:
            raise LabError(f'a client needs a unique name of up to three letters or digits, such as "c1", not {name!r}')
        if len(self.stage.taps) == MOST_CLIENTS:
            raise LabError(f"a lab supports at most {MOST_CLIENTS} clients; remove one")
        if not isinstance(session, int | float) or not SHORTEST_SESSION <= session <= LONGEST_SESSION:
            raise LabError(f"the session timeout must be {SHORTEST_SESSION} to {LONGEST_SESSION} seconds, not "
                           f"{session!r}")

    def _server(self, name: str) -> str:
        if name not in self.stage.ensemble.members:
            raise LabError(f"there is no server {name!r}; choose from {', '.join(self.stage.ensemble.members)}")
        return name

    def _tap(self, name: str) -> Tap:
        if name not in self.stage.taps:
            raise LabError(f"there is no client {name!r}; connect it first")
        return self.stage.taps[name]

    def _program(self, name: str) -> Program:
        if name not in self.stage.programs:
            raise LabError(f"{name!r} is not a client with its own process; start one with `lab.start`")
        return self.stage.programs[name]

    def _process(self, name: str) -> str:
        if name not in self.stage.ensemble.members and self._program(name).fault == "crashed":
            raise LabError(f"{name} has already crashed; start a client with a different name")
        return name
