"""A client that takes a lock in one of three ways, writes its lines into the shared file, and frees the lock."""

from __future__ import annotations

from typing import Any

from .client import Request, SessionClient
from .shared_file import FILE, Append, Appended
from .tree import DIGITS, Znode

LOCKS = ("simple", "herd", "line")
LOCK, LINE = "/lock", "/line"
POLL = 50  # ms between the reads of a client that waits for the simple lock
LINE_TIME = 60  # ms of work for each line
LINES = 10  # so that a job outlasts a session's timeout


def _is_for_lock(path: str) -> bool:
    return path in (LOCK, LINE) or path.startswith(f"{LINE}/")


class LockClient(SessionClient):
    """Its `job` goes from "idle" through "waiting" and "working" to "leaving". It works only while CONNECTED."""

    shows = ("state", "server", "job", "holding", "node", "watches", "wakeups", "token", "written", "lines",
             "timeout_ms")  # fmt: skip
    shown_as = ("session", "zab")
    caption = ("{holding?}[lock] holder", "{state=CONNECTED?}{job}", "{state}", "tries {server}", "idle")
    chooses_server = True  # so generated requests name no server
    lock, fencing = "line", False
    lines: int | None = LINES

    def on_start(self) -> None:
        super().on_start()
        self.wants_lock, self.written = False, 0
        self.start_over()

    def invoke(self, command: Any, to: str | None) -> None:
        """Takes a command. The first one also chooses the server: `to`, or else z1 for c1, z2 for c2 and so on."""
        if not self.server:
            self.connect(to if to and to in self.hosts else self.hosts[(int(self.id[1:]) - 1) % len(self.hosts)])
        if command == "lock":
            self.wants_lock = True
            if self.job == "idle":
                self.start_over()
        elif command == "unlock":
            self.wants_lock = False
            if self.job == "working" or self.watches:  # or else `returned` does it, after the next result
                self.release()
        else:
            super().invoke(command, self.server)

    def _ask(self) -> None:
        name, is_write, data = str(self.command).partition("=")
        path = "/" + name.strip(" /")
        if _is_for_lock(path):
            self.complete("reserved for the lock")
        else:
            self.call("set" if is_write else "get", path, data)

    def change_state(self, state: str) -> None:
        super().change_state(state)
        if state == "LOST":  # its node is gone: a holder gives up, and a waiting client begins again
            self.calls = [(op, path, data) for op, path, data in self.calls if not _is_for_lock(path)]
            if self.job == "working":
                self.wants_lock = False
            self.start_over()
        else:
            self.set_job(self.job)

    def set_job(self, job: str) -> None:
        self.job: str = job
        self.holding = job == "working" and self.state == "CONNECTED"
        if self.holding:
            self.on_work_timeout()
        else:
            self.cancel_timer("work")

    # ---- taking and freeing the lock

    def start_over(self) -> None:
        self.node: str | None = None
        self.token: int | None = None
        self.cancel_timer("poll")
        self.set_job("waiting" if self.wants_lock else "idle")
        if self.wants_lock and self.lock == "line":
            self.call("enqueue", f"{LINE}/{self.id}-")
        elif self.wants_lock:
            self.call("create", LOCK)

    def wake_up(self) -> None:
        if self.lock == "line":
            self.call("list", LINE)
        else:
            self.call("create", LOCK)

    def on_poll_timeout(self) -> None:
        self.call("get", LOCK)

    def returned(self, request: Request, result: Any) -> None:
        if not _is_for_lock(request.path):
            self.complete(result.data if result else None)
        elif self.job == "leaving":
            self.start_over()
        elif request.op == "enqueue":
            self.node = result
            self.wake_up()
        elif request.op == "list":
            self.look_at_line(result)
        elif request.op == "create" and (result.owner, result.session) == request.session:
            self.node = LOCK
            self.begin_work(result.created)
        else:
            self.wait_for(result)

    def look_at_line(self, line: list[str]) -> None:
        leftovers = [path for path in line if path.startswith(f"{LINE}/{self.id}-") and path != self.node]
        if leftovers:  # of a `create` whose reply was lost
            self.call("delete", leftovers[0])
        elif self.node is None or self.node not in line:
            self.start_over()
        elif self.node == line[0]:
            self.begin_work(int(self.node[-DIGITS:]))
        else:
            self.call("watch", line[line.index(self.node) - 1])

    def wait_for(self, obstacle: Znode | None) -> None:
        """Waits until another client's node is gone."""
        if obstacle is None:
            self.wake_up()
        elif not self.wants_lock:
            self.release()
        elif self.lock == "simple":
            self.set_timer("poll", after=POLL)
        elif not self.watches:
            self.call("watch", LOCK)

    def release(self) -> None:
        self.wants_lock, self.watches = False, []
        if self.node:
            self.set_job("leaving")
            self.call("delete", self.node)
        else:
            self.start_over()

    # ---- the job

    def begin_work(self, grant: int) -> None:
        """`grant` is higher for each later holder, so it can be the fencing token."""
        if self.wants_lock:
            self.grant, self.written, self.attempts = grant, 0, 0
            self.token = grant if self.fencing else None
            self.set_job("working")
        else:
            self.release()

    def on_work_timeout(self) -> None:
        self.attempts += 1
        self.send(FILE, Append(self.id, self.grant, self.written + 1, self.token))
        self.set_timer("work", after=LINE_TIME)

    def on_appended(self, sender: str, m: Appended) -> None:
        if self.job != "working" or (m.job, m.number) != (self.grant, self.written + 1):
            return
        is_next_line_due, self.attempts = self.attempts > 1, 0
        if m.stored:
            self.written += 1
        if not m.stored or self.written == self.lines:
            self.release()
        elif is_next_line_due and self.holding:
            self.on_work_timeout()
