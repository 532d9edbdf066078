"""A coordinator hands out map and reduce tasks, and hands them out again if they take too long or their pairs are gone.

Source: Dean and Ghemawat, "MapReduce: Simplified Data Processing on Large Clusters" (2004), sections 3.1 to 3.3. As
there, pairs stay on the worker that made them, and a reduce task renames a temporary file. Unlike there, workers ask
for tasks and report missing pairs, timeouts replace pings and backup tasks, every worker has the input, and one node
stands for GFS. The other parts are in worker.py and messages.py.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache, partial
from typing import cast

from dslab.protocols.argument_checks import checks_arguments
from dslab.protocols.as_code import code_and_imports, keywords
from dslab.sim import Client, Network, Node, ScheduleError, System, title, violation
from dslab.sim.commands import ANY_TEXT
from dslab.sim.properties import Violation, World
from dslab.sim.staging import Staging

from . import job
from .messages import Done, Finished, Idle, Job, Missing, Rename, Renamed, Run, Write, Written
from .messages import Ping as Ping
from .messages import Pong as Pong
from .worker import COORDINATOR, STORE, Worker

USER = "c1"
LATENCY = 50         # ms one way
PATIENCE = 3_000     # ms until a task is handed out again
COMMANDS = ANY_TEXT


class Scheduler(Node):
    """A coordinator with the paper's three states of a task. As there, the job does not survive its crash."""

    shows = ("waiting", "running", "complete")
    caption = ("running: {running}; waiting: {waiting}", "running: {running}", "waiting: {waiting}",
               "{complete?}all tasks complete", "no job")

    def on_start(self) -> None:
        """Starts the coordinator with no job, and with no waiting, running or completed tasks."""
        self.waiting: list[str] = []
        self.running: list[str] = []                     # the oldest first
        self.complete: list[str] = []
        self.due: dict[str, float] = {}
        self.places: dict[str, str] = {}
        self.job = Job([], [], [])

    def on_job(self, sender: str, m: Job) -> None:
        if not self.job.maps:
            self.job, self.waiting = m, [*m.maps, *m.reduces]  # R1

    def can_begin(self, task: str) -> bool:
        """Whether the task's input is there."""
        return task in self.job.maps or set(self.job.maps) <= set(self.complete)

    def is_finished(self) -> bool:
        """Whether all output files are there."""
        return set(self.job.reduces) <= set(self.complete)

    def on_idle(self, sender: str, m: Idle) -> None:
        for task in filter(self.can_begin, self.waiting):
            self._move(task, self.running)  # R2
            self.send(sender, Run(task, self.places if task in self.job.reduces else None))
            return

    def on_done(self, sender: str, m: Done) -> None:
        if m.task in self.waiting + self.running:
            self._move(m.task, self.complete)  # R3
            if m.task in self.job.maps:
                self.places[m.task] = sender
            elif self.is_finished():
                self.send(USER, Finished())  # R4

    def on_missing(self, sender: str, m: Missing) -> None:
        if m.task in self.running:
            for task in [name for name, place in self.places.items() if place == m.worker]:
                del self.places[task]
                self._move(task, self.waiting)
            self._move(m.task, self.waiting)  # R5

    def on_patience_timeout(self) -> None:
        self._move(self.running[0], self.waiting)  # R6

    def _move(self, task: str, to: list[str]) -> None:
        for state in (self.waiting, self.running, self.complete):
            if task in state:
                state.remove(task)
        to.append(task)
        self.due[task] = self.now + PATIENCE
        if self.running:
            self.set_timer("patience", after=max(0, self.due[self.running[0]] - self.now))
        else:
            self.cancel_timer("patience")


class Store(Node):
    """Keeps files of lines. A rename is one step, and its old name is never used again, whatever arrives late."""

    durable = {"files": {}, "renamed": []}
    files: dict[str, list[str]]
    renamed: list[str]

    @property
    def temporary(self) -> list[str]:
        """The files that are no output files."""
        return [name for name in self.files if "-" in name]

    def on_write(self, sender: str, m: Write) -> None:
        if m.file not in self.renamed:
            lines = self.files.setdefault(m.file, [])
            if m.append or m.place == len(lines):
                lines.append(m.line)  # R12
            self.send(sender, Written(m.file, m.place))

    def on_rename(self, sender: str, m: Rename) -> None:
        if m.file not in self.renamed:
            self.renamed.append(m.file)
            self.files[m.to] = self.files.pop(m.file, [])  # R13
        self.send(sender, Renamed(m.file))


def _content(name: str, store: Store) -> list[str] | None:
    return store.files.get(name)


def _store_captions(files: list[str]) -> tuple[str, ...]:
    """Returns captions that list the output files that exist. If there are many, the store shows its values."""
    if len(files) > 2:
        return ()
    contents = [f"{name}: {{{name}}}" for name in files]
    return ("; ".join(contents), *contents, "{temporary?}temporary files only", "no files yet")


@cache
def _showing(store: type[Store], reduces: int) -> type[Store]:
    """The store, showing each output file under its own name."""
    files = {name: property(partial(_content, name)) for name in job.names("r", reduces)}
    declared = {"shows": (*files, "temporary"), "caption": _store_captions(list(files))}
    declared["tint"] = tuple(f"{{{name}?}}output" for name in files)  # the result stands out among idle workers
    return type(store.__name__, (store,), {**files, **declared})


class User(Client):
    """The program that starts the job, once, and waits for its end."""

    shows = ("finished", "job_lines", "job_reduces")
    shown_as = ("job",)
    caption = ("{finished?}job finished", "waiting")
    staging = Staging(captions={COORDINATOR: "assigns tasks"}, values=("output",))
    job_lines: Sequence[str] = ()
    job_reduces = 1

    def on_start(self) -> None:
        super().on_start()
        self.finished = False
        self.send(COORDINATOR, Job(job.names("m", len(self.job_lines)), job.names("r", self.job_reduces),
                                   [name for name in self.peers if name not in (COORDINATOR, STORE)]))

    def _ask(self) -> None:
        self.complete("this client takes no commands")

    def on_finished(self, sender: str, m: Finished) -> None:
        self.finished = True


def wrong_files(world: World) -> list[tuple[str, list[str] | None, list[str]]]:
    """(name, content, sequential result) of each output file that differs; one that is not there holds None."""
    user, store = world.nodes[USER], world.nodes[STORE]
    if user.status == "crashed" or store.status == "crashed":
        return []
    if "sequential" not in world.memory:
        world.memory["sequential"] = job.sequential(user.job_lines, user.job_reduces)
    files = [(name, getattr(store, name), right) for name, right in world.memory["sequential"].items()]
    return [(name, found, right) for name, found, right in files if found != right]


def in_words(lines: list[str] | None) -> str:
    """What a file holds, after its name."""
    return "does not exist" if lines is None else f'contains "{", ".join(lines)}"' if lines else "is empty"


@title("Right counts")
def right_counts(world: World) -> Violation | None:
    """Once the job is finished, the output files contain what a single computer would have counted."""
    if getattr(world.nodes[USER], "finished", False) and (wrong := wrong_files(world)):
        return violation(f"the job is finished, but {wrong[0][0]} {in_words(wrong[0][1])}", nodes=[STORE])
    return None


@checks_arguments
def word_count(coordinator: type[Node] = Scheduler, *, worker: type[Worker] = Worker, store: type[Store] = Store,
               workers: int = 3, lines: Sequence[str] = job.TEXT[:3], reduces: int = 2) -> System:
    """Returns a MapReduce system that counts words, with one map task per line. The client c1 starts the job.

    Args:
        coordinator, worker, store: the classes that the coordinator, the workers and the file store run.
        workers: the number of workers, which are called w1, w2 and so on.
        lines: the lines of text whose words are counted.
        reduces: the number of reduce tasks, each of which writes one output file.
    """
    if isinstance(lines, str) or not lines or min(workers, reduces) < 1:
        raise ScheduleError("a job requires a non-empty list of lines, at least one worker and at least one reduce "
                            "task")
    given = keywords({"coordinator": coordinator, "worker": worker, "store": store, "workers": workers,
                      "lines": tuple(lines), "reduces": reduces},
                     {"coordinator": Scheduler, **(word_count.__kwdefaults__ or {})})
    code, imports = code_and_imports(__name__, f"word_count({given.removeprefix(', ')})")
    # The store stands before the workers, since a low window shows the values of only the first two servers.
    nodes = {COORDINATOR: coordinator, STORE: _showing(cast(type, store), reduces),
             **dict.fromkeys(job.names("w", workers), worker)}
    return System(nodes, clients=1, client=User, network=Network(LATENCY), always=(right_counts,), name="mapreduce",
                  options={"job_lines": tuple(lines), "job_reduces": reduces}, code=code, imports=imports)
