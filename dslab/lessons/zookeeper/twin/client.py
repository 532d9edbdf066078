"""A real client that behaves as the model's does: it writes at a steady pace while it believes that it has the lock."""

from __future__ import annotations

import asyncio
import time
from typing import Any

from dslab.protocols.zookeeper.locks import LINE_TIME
from dslab.protocols.zookeeper.protocol import MS_PER_SECOND

from ..program import Program
from . import process

LINE_SECONDS, TICK = LINE_TIME / MS_PER_SECOND, 0.02
ENDLESS = 1000  # lines, which take ten minutes


class PacedClient(Program):
    """It goes by the state that kazoo has last told. So after a pause, it writes a line before it notices anything.

    Attributes:
        state: kazoo's, such as "SUSPENDED".
        jobs: how often it has got the lock.
        working: it has got the lock, and has neither finished nor given up.
        results: of its reads and writes.
        stop_at: the numbers of a job and of its line after which it waits for the next action.
    """

    _serve = staticmethod(process.serve)
    state = failure = ""
    is_started = has_commands = working = _wants_lock = False
    jobs = _job_length = 0
    stop_at: tuple[int, int] | None = None
    results: tuple[str | None, ...] = ()
    _line_due = 0.0

    def command(self, command: str, lines: int | None) -> None:
        """Take a command of the model's client. A job has so many lines."""
        self.has_commands = True
        if command == "lock":
            self._job_length, self._wants_lock = lines or ENDLESS, True
        elif command == "unlock":
            self._background.call(self._end_job)
        else:
            self._send({"command": command})

    def resume(self) -> None:
        self._background.call(self._advance)
        super().resume()

    async def _keep_pace(self) -> None:
        while self.fault != "crashed":
            self._advance()
            await asyncio.sleep(TICK)

    def _advance(self) -> None:
        is_due = time.monotonic() >= self._line_due and (self.jobs, len(self.writes)) != self.stop_at
        if self._wants_lock and (self.ended or not self.lines):
            self.give_job(self._job_length)
        elif self.ready and not self.working:
            self.allow(fail=True)
        elif self.ready and self.state == "CONNECTED" and is_due:
            self._line_due = time.monotonic() + LINE_SECONDS
            self.allow()

    def _end_job(self) -> None:
        if self.working and len(self.writes) < len(self.lines):  # a last line says so itself
            self._seen.add("done", self.name)
        self.working = self._wants_lock = False

    async def _hear(self, kind: str, *fields: Any) -> None:
        if kind == "started":
            self.is_started = True
            self._background.spawn(self._keep_pace())
        elif kind == "failed":
            self.failure = fields[0]
        elif kind == "result":
            self.results = (*self.results, fields[0])
        elif kind == "state":
            self.state = fields[0]
            self._seen.add("state", self.name, state=self.state)
            if self.state == "LOST" and self.working:
                self._end_job()
        else:
            await super()._hear(kind, *fields)
        if kind == "ready" and not self.writes:
            self.jobs, self.working = self.jobs + 1, self._wants_lock
        elif kind == "write" and (not self.writes[-1].stored or len(self.writes) == len(self.lines)):
            self._end_job()
