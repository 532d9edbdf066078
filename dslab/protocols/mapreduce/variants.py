"""Classes that each drop one condition under which a task may safely run again."""

from __future__ import annotations

from . import job
from .messages import Done, Rename, Renamed, Write
from .protocol import Scheduler, Store
from .worker import RETRY_MS, STORE, Worker

CHANGE_AT = 2_000    # ms


class Appending(Worker):
    """A faulty worker whose reduce tasks append directly to the output file, instead of writing a temporary file."""

    @property
    def file(self) -> str:
        return self.task

    def on_write_timeout(self) -> None:
        if left := (self.result or [])[self.place:]:
            self.send(STORE, Write(self.file, self.place, left[0], append=True))
            self.set_timer("write", after=RETRY_MS)
        else:
            self.end(Done(self.task))


class GrowingInput(Worker):
    """The input may grow during the job. Here, somebody adds a word to the first line."""

    def mapped(self) -> list[job.Pair]:
        return super().mapped() + job.map_words("bee" if self.task == "m1" and self.now > CHANGE_AT else "")


class Sampling(Worker):
    """A map function may draw random numbers. This one keeps one word of its line."""

    def mapped(self) -> list[job.Pair]:
        return sorted(super().mapped(), key=lambda _: self.random.random())[:1]


class Eager(Scheduler):
    """A reduce task can begin when all map tasks have been handed out."""

    def can_begin(self, task: str) -> bool:
        return task in self.job.maps or not set(self.job.maps) & set(self.waiting)


class Hasty(Scheduler):
    """The job is finished when no task waits for a worker."""

    def is_finished(self) -> bool:
        return not self.waiting


class Copying(Store):
    """A rename may copy the file, one line after the other."""

    def on_start(self) -> None:
        self.copies: list[tuple[str, Rename]] = []

    def on_rename(self, sender: str, m: Rename) -> None:
        self.copies.append((sender, m))
        if len(self.copies) == 1:
            self.files[m.to] = []
            self.on_copy_timeout()

    def on_copy_timeout(self) -> None:
        sender, m = self.copies[0]
        lines = self.files.get(m.file, [])
        self.files[m.to] = lines[:len(self.files.get(m.to, [])) + 1]
        if self.files[m.to] == lines:
            self.copies.pop(0)
            self.send(sender, Renamed(m.file))
        if self.copies:
            self.set_timer("copy", after=100)
