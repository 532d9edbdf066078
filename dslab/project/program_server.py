"""A team's program as a server of the project, on the same terms as a `Node`.

    disk     The syncs of one step are one write of the simulator's disk. Messages after the first wait for it.
    timers   They end at the next whole ms, however often the program wakes.
    clocks   The wall clock is the node's. The steady clock is that of its timers, and has a new origin at each start.
    errors   A program that ends has stopped with an error.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any

from dslab.programs.bodies import kept
from dslab.programs.build import Built
from dslab.programs.node import ProgramNode, Running, program
from dslab.project.faults import CLIENTS
from dslab.sim import ClientReply, ClientRequest, NodeError

# Taken by name, since the simulator forbids the module's clocks in a handler. A browser has no threads.
thread_time = getattr(time, "thread_time", time.process_time)
MOST_MESSAGES = 50_000  # of all servers in one run; as many as the run may have events


class Account:
    """The processor time of a team's programs and of their tracer, and why judging them can't go on.

    Attributes:
        stopped: a program has passed a bound of time, memory or disk.
        failure: the machine could not start one.
    """

    def __init__(self, run_seconds: float = float("inf"), team_seconds: float = float("inf"),
                 spend: Callable[[float], None] = lambda seconds: None) -> None:
        self._spend = spend
        self._most = run_seconds, team_seconds
        self._seconds = self._began = 0.0
        self.stopped = self.failure = ""

    def begin(self) -> None:
        self._began = thread_time()

    def end(self, spent: _Spent, watch: Any) -> None:
        """After a step. Raises NodeError past a bound."""
        self._spend(of_program := watch.total - spent.programs.get(watch, 0.0))
        seconds = thread_time() - self._began + of_program
        spent.programs[watch] = watch.total
        spent.seconds += seconds
        self._seconds += seconds
        for used, most, what in zip((spent.seconds, self._seconds), self._most, ("one run", "all runs")):
            if used > most:
                self.stopped = (f"the servers need more than {most:g} s of CPU time for {what}; look for a polling "
                                "loop or state that keeps growing")
                raise NodeError(self.stopped)


class _Spent:
    """In one run."""

    def __init__(self) -> None:
        self.seconds, self.messages = 0.0, 0
        self.programs: dict[Any, float] = {}


class ProgramServer(ProgramNode):
    """`server_of` makes its subclasses."""

    account: Account
    init_us, idle_us = 2 * 10**6, 1

    def on_start(self) -> None:
        self._before_sync = 0  # so many of the messages that wait were written before a sync
        try:
            super().on_start()
        except OSError as error:
            self.account.failure = f"a program can't be started: {error}"
            raise

    def _origin_us(self) -> int:
        return 1000 * self.random.randrange(10**7)

    def _as_body(self, m: Any) -> dict[str, Any]:
        if isinstance(m, ClientRequest):
            return {"type": "request", "msg_id": m.number, "command": m.command}
        return super()._as_body(m)

    def _as_message(self, source: str | None, to: str, body: dict[str, Any]) -> Any:
        spent = kept(self, "spent", _Spent)
        spent.messages += 1
        if spent.messages > MOST_MESSAGES:
            raise NodeError(f"the servers have sent more than {MOST_MESSAGES:,} messages in one run; look for a send "
                            "loop, or for messages that trigger each other forever")
        if to not in CLIENTS:
            return super()._as_message(source, to, body)
        if body.get("type") not in ("request_ok", "error") or type(body.get("in_reply_to")) is not int:
            raise NodeError(f"the program sent {to} the body {body!r:.100}; a client accepts only the type request_ok "
                            "or error, with the request's msg_id as in_reply_to")
        return ClientReply(body["in_reply_to"], body["type"] == "request_ok", body.get("result"), body.get("leader"))

    def _run(self, running: Running, steady: int, offset: int) -> int | None:
        process: Any = running.process
        if self.real_time:
            return super()._run(running, steady, offset)
        self.account.begin()
        try:
            process.syncs = "held"
            due = super()._run(running, steady, offset)
            if process.syncs == "waiting":
                if process.disk() == self._files:
                    self._before_sync = len(self._said)
                process.syncs = "free"
                due = super()._run(running, steady, offset)
        finally:
            if process.watch.complaint:
                self.account.stopped = process.watch.complaint
        self.account.end(kept(self, "spent", _Spent), process.watch)
        return due

    def on_own_timeout(self) -> None:
        if self._before_sync:
            for to, m in self._said[:self._before_sync]:
                self.send(to, m)
            del self._said[:self._before_sync]
            self._before_sync = 0
            self._host.sim.send_now(self._host)
        super().on_own_timeout()

    def _crashed(self, running: Running, how: str) -> None:
        raise NodeError(f"the program {how}{running.log.tail()}")


def server_of(built: Built, account: Account) -> type[ProgramServer]:
    """The class of a team's three servers.

    Raises:
        NodeError: this machine can't run the program.
    """
    plain = program(built)
    start = plain.start._replace(graded_calls=True)
    return type("Server", (ProgramServer,), {"start": start, "real_time": plain.real_time, "account": account,
                                             "source_folder": f"{built.folder}/"})
