"""The messages of a job. A coordinator needs only those down to `Pong`."""

from __future__ import annotations

from dslab.sim import message

from .job import Pair


@message
class Job:
    """{source} submits a job with the map tasks {maps} and the reduce tasks {reduces}."""

    maps: list[str]
    reduces: list[str]
    workers: list[str]


@message
class Idle:
    """{source} has nothing to do."""


@message
class Run:
    """The coordinator sends this message to a worker to give it a map task or a reduce task.

    Attributes:
        task: the name of the task, such as "m1".
        sources: for a reduce task, a dictionary that says which worker holds each map task's pairs, such as {"m1":
            "w2", "m2": "w1"}. Leave it out for a map task.

    Labs describe it as:
        {target} is asked to run {task}.
    """

    task: str
    sources: dict[str, str] | None = None        # of a reduce task: {map task: the worker that has its pairs}
    label = "Run {task}"
    tint = "{task}"


@message
class Done:
    """{source} has completed {task}."""

    task: str
    label = "Done {task}"
    tint = "{task}"


@message
class Missing:
    """{source} abandons {task} because it cannot fetch pairs from {worker}."""

    task: str
    worker: str
    tint = "{task}"


@message
class Finished:
    """The coordinator sends this message to the client, c1, once all output files exist.

    Labs describe it as:
        The coordinator tells {target} that the job is finished.
    """


@message
class Ping:
    """The coordinator sends this message to ask whether a worker is still running.

    A running worker replies with `Pong`, even if it is busy or slow.

    Labs describe it as:
        {source} asks whether {target} is alive.
    """

    label = ""


@message
class Pong:
    """{source} is alive."""

    label = ""


@message
class Fetch:
    """{source} asks for the pairs that {maps} produced for {task}."""

    execution: str
    task: str
    maps: list[str]
    label = "pairs for {task}?"
    tint = "{task}"


@message
class Pairs:
    """{source} sends the pairs that {target} has asked for."""

    execution: str
    pairs: dict[str, list[Pair]]
    label = "pairs"


@message
class Write:
    """{source} writes the line "{line}" to the file {file}."""

    file: str
    place: int
    line: str
    append: bool = False                         # at the end of the file, whatever it holds
    label = "write {line}"


@message
class Written:
    """The store has written a line of {file}."""

    file: str
    place: int


@message
class Rename:
    """{source} asks the store to rename {file} to {to}."""

    file: str
    to: str
    label = "rename to {to}"
    tint = "{to}"


@message
class Renamed:
    """The store has renamed {file}."""

    file: str
