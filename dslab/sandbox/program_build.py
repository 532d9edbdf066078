"""Builds a student's program in the sandbox, and gives the command that starts it there.

    with tempfile.TemporaryDirectory() as home:
        node = build_walled(source, Path(home))
        simulate(cluster(node, "echo"), seed=1)

A BuildError is the student's fault, and a MachineError the machine's. To tell them apart, the machine first has to
build and run a program of ours in the same language. Nothing that a student's code does raises a MachineError.
"""

from __future__ import annotations

import os
import shutil
import sys
import tempfile
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager
from dataclasses import replace
from functools import cache, partial
from pathlib import Path

from dslab.programs.build import BuildError, Built, Recipe, Source, build, recipe
from dslab.programs.support import why_never_virtual, why_not_virtual
from dslab.sandbox import confinement
from dslab.sandbox.compiler import MOST_BYTES, excess, run_walled, shared_go_cache
from dslab.sandbox.program_process import RUN, Enclosure, Job, Room
from dslab.sandbox.toolchains import KNOWN, LANGUAGES, Language, installed
from dslab.services.confined import MachineError

_working: set[tuple[str, tuple[str, ...]]] = set()  # languages that have passed their trial, with the layers


class Wall:
    """A `dslab.programs.pipes.Wall`: each call starts the program in a sandbox of its own.

    Attributes:
        failure: why the machine could not start it. A check may have taken that for the program's fault.
    """

    def __init__(self, folder: Path, layers: Sequence[str]) -> None:
        tools = installed()
        self.room = Room(RUN, [*tools.readable, folder], {"PATH": tools.path}, layers, tools.hidden)
        self._started: list[Enclosure] = []
        self.folder, self.failure = folder, ""

    def __call__(self, become: Callable[[], None], keep: Sequence[int], scratch: Path) -> Enclosure:
        try:
            self._started.append(Enclosure(Job(become, keep), self.room, scratch))
        except MachineError as error:
            self.failure = str(error)
            raise
        return self._started[-1]

    def exceeded(self) -> str:
        """The first bound at which a start was ended, among those since the last call; "" if none was."""
        started, self._started = self._started, []
        return next(filter(None, (one.exceeded() for one in started)), "")


def why_not_walled(layers: Sequence[str]) -> str | None:
    """Why a machine with these layers of the sandbox gives no marks for programs. Only Landlock may be missing."""
    if why := why_never_virtual():  # first, because no remedy for the sandbox would help
        return f"programs are graded in virtual time only: {why}"
    if missing := set(confinement.LAYERS) - {*layers, "landlock"}:
        tried = [layer._replace(works=layer.name not in missing) for layer in confinement.probe()]
        return f"programs need the sandbox, and this machine has {confinement.why_reduced(tried)}"
    if why := why_not_virtual():
        return f"programs are graded in virtual time only: {why}"
    return why_no_proc()


def why_no_proc() -> str | None:
    """Why a machine that has the namespaces gives a sandbox no /proc of its own, which programs and browsers need."""
    try:
        _try_empty_enclosure()
    except MachineError as error:
        return str(error)
    return None


@cache
def _try_empty_enclosure() -> None:
    with tempfile.TemporaryDirectory(prefix="dslab-") as scratch:
        Enclosure(Job(lambda: None), Room(RUN, (), {}, ()), Path(scratch)).close()


def build_walled(source: Source, home: Path, layers: Sequence[str] | None = None) -> Built:
    """Builds a source that nobody trusts. The result has a `Wall`, so `cluster` and `program` run it in the sandbox.

    Args:
        home: a folder for this student alone, which the caller removes.
        layers: of the sandbox; by default, all that work here.

    Raises:
        BuildError: the source can't be built, or its build passes a bound.
        MachineError: this machine lacks the sandbox, virtual time, room on the disk or the language.
    """
    layers = tuple(layer.name for layer in confinement.probe() if layer.works) if layers is None else tuple(layers)
    if why := why_not_walled(layers):
        raise MachineError(why)
    if shutil.disk_usage(home).free < 3 * MOST_BYTES:
        raise MachineError(f"the disk containing {home.parent} is too full to build a program")
    if much := excess({path: len(data) for path, data in source.files.items()}):
        raise BuildError(f"{source.name} contains {much}.")
    how = recipe(source)
    with unbounded_address_space():
        _check_commands(source, how)
        for language in LANGUAGES:
            if set(language.tools) & set(how.tools):
                try_language(language, home, layers)
        return _built(source, home.resolve(), layers)


@contextmanager
def unbounded_address_space() -> Iterator[None]:
    """The grader's kernel bounds its own, and a runtime that inherits that can't even say its version."""
    import resource  # Windows has none

    before = resource.getrlimit(resource.RLIMIT_AS)
    if sys.platform == "linux":
        resource.setrlimit(resource.RLIMIT_AS, (before[1], before[1]))
    try:
        yield
    finally:
        if sys.platform == "linux":
            resource.setrlimit(resource.RLIMIT_AS, before)


def _check_commands(source: Source, how: Recipe) -> None:
    """`build` looks whether the commands and the paths in them exist. That must tell nothing about this machine."""
    tools = installed()
    for tool in how.tools:
        if tools.find(tool) is None:
            if tool in KNOWN:
                raise MachineError(f"{source.name} needs `{tool}`, which is not installed on the grading machine")
            raise BuildError(f"{source.name} needs the command `{tool}`, which the grader does not provide.")
    for path in (path for word in how.run for path in word.split(":")):
        if ".." in Path(path).parts or (path.startswith("/") and not tools.holds(path)):
            raise BuildError(f"{source.name} is started with {path}, which is outside its folder.")


def _built(source: Source, home: Path, layers: tuple[str, ...]) -> Built:
    tools = installed()
    has_go = "go" in tools.commands and any(path.endswith(".go") for path in source.files)
    go_cache = shared_go_cache(layers, home) if has_go else None
    built = build(source, home=home, run=partial(run_walled, layers=layers, go_cache=go_cache))
    for folder, _, names in os.walk(built.folder):  # the programs of root run as nobody
        for path in (Path(folder), *(Path(folder, name) for name in names)):
            path.chmod(0o755 if path.stat().st_mode & 0o100 else 0o644)
    first = tools.find(built[0]) or built[0]
    return replace(built, command=(str(first), *built[1:]), wall=Wall(built.folder, layers))


def try_language(language: Language, home: Path, layers: tuple[str, ...]) -> None:
    """Builds and runs our own least program, once for each process. Raises MachineError if that fails."""
    if (language.title, layers) in _working:
        return
    try:
        built = _built(Source(language.file, {language.file: language.text.encode()}), home.resolve(), layers)
    except BuildError as error:
        raise MachineError(f"{language.title} does not work in the sandbox: {error}") from None
    statuses, tell = os.pipe()

    def finish(status: int) -> None:
        os.write(tell, b"%d" % status)

    job = Job(lambda: os.execv(built[0], list(built)), finish=finish, private=[tell])
    with os.fdopen(statuses, "rb") as status:
        with os.fdopen(tell, "wb"), closing(Enclosure(job, built.wall.room, home)) as enclosure:
            enclosure.wait()
        if status.read() != b"0":
            raise MachineError(f"{language.title} does not work in the sandbox: even an empty program fails")
    _working.add((language.title, layers))
