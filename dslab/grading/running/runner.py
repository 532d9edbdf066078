"""Runs merged notebooks, one after the other, in the warm kernel that this process keeps."""

from __future__ import annotations

import atexit
import gc
import os
import shutil
import tempfile
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import cache, partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

from dslab.check.exercises.modules import NO_MODULES, Modules
from dslab.common.disk_space import why_no_scratch
from dslab.common.locks import take_lock
from dslab.grading.reading.exercise_dependencies import with_their_helpers
from dslab.grading.reading.hand_in_file import HandInError
from dslab.grading.reading.program_answers import Folders
from dslab.grading.reading.support_files import Beside, write_beside
from dslab.grading.running.lower_result import changing_exercises, lower_result
from dslab.grading.running.merge import merged_notebook
from dslab.grading.running.outcome import Outcome, Ran, culprit, read_feedback
from dslab.grading.student_process.fork_server import GIVEN, KEPT, LOCK, remove_if_left
from dslab.marks.assignment import Assignment
from dslab.services.confined import MachineError

if TYPE_CHECKING:
    from nbformat import NotebookNode

    from dslab.grading.running.nbval_plugin import Bench

LONGEST_PLACE = 50  # bytes; "/dslab-" and a kernel's sockets need another 50
# A check's own work (simulating, judging) has no fair limit; this one only ends what never ends.
CELL_FACTOR, CELL_EXTRA = 6, 60.0
# Such a check may have to start a cluster, and bounds an answer's time itself. If it is late, the machine is to blame.
CLUSTERS, CLUSTER_EXTRA = ("zookeeper", "kafka"), 600.0
PROGRAM_EXTRA = 300.0  # a build bounds its own time, and may first wait until Go's packages are compiled

_bench: Bench | None = None
_placed = ""  # key of the files beside the assignment that lie in the bench's folder
_CAN_PIN = hasattr(os, "sched_setaffinity")
_processors: list[int] = []  # that this process had before the bench bound it to one


def _private_folder() -> Path:
    """A new folder in which sockets can be made: their paths have at most 103 bytes on macOS, 107 on Linux."""
    place = tempfile.gettempdir()
    if len(os.fsencode(os.path.realpath(place))) > LONGEST_PLACE:
        place = "/tmp"
    for other in Path(place).glob("dslab-*"):  # a worker that is killed before it has a zygote leaves its folder
        remove_if_left(other)
    return Path(tempfile.mkdtemp(prefix="dslab-", dir=place)).resolve()


@cache
def _bench_class() -> type[Bench]:
    """Loads pytest and nbval: the processes that grade need them, the one that hands out work does not."""
    collecting = gc.isenabled()
    gc.disable()  # imports make little garbage, and much to look through
    try:
        from dslab.grading.running.nbval_plugin import Bench
    finally:
        gc.freeze()
        if collecting:
            gc.enable()
    return Bench


def _ready(layers: tuple[str, ...]) -> Bench:
    global _bench
    if _bench is not None and _bench.layers != layers:
        close()
    if _bench is None:
        if not hasattr(os, "fork"):
            raise HandInError("grading needs Linux, macOS or WSL 2; the checks in the notebook itself run everywhere")
        if _CAN_PIN:  # the kernel and the student's process take turns: on one processor that is fastest
            _processors[:] = sorted(os.sched_getaffinity(0))
            number = int(os.environ.get("DSLAB_GRADING_WORKER", os.getpid()))
            os.sched_setaffinity(0, {_processors[number % len(_processors)]})
        _bench = _bench_class()(_private_folder(), layers)
        _bench.lock = (new := _bench.folder / f"{LOCK}.new").open("wb")
        take_lock(_bench.lock.fileno(), wait=True)  # kept while this process lives; see fork_server.remove_if_left
        new.rename(_bench.folder / LOCK)  # so nobody finds it unlocked
        atexit.register(close)
    return _bench


def close() -> None:
    """Ends this process's kernel and all that hangs on it, and removes its folder."""
    global _bench, _placed
    if _bench is not None:
        bench, _bench, _placed = _bench, None, ""
        bench.kill()
        shutil.rmtree(bench.folder, ignore_errors=True)
        bench.lock.close()
        if _CAN_PIN:
            os.sched_setaffinity(0, _processors)


def place(beside: Beside, layers: tuple[str, ...]) -> None:
    """Puts the files beside an assignment where set-up, checks and answers find them, until other ones are put there.

    Args:
        layers: of the sandbox.
    """
    global _placed
    bench = _ready(layers)
    if beside.key != _placed:
        bench.kill()  # it has read the others
        for name, files in ((GIVEN, beside.files[: beside.given]), (KEPT, beside.files[beside.given :])):
            shutil.rmtree(bench.folder / name, ignore_errors=True)
            write_beside(files, bench.folder / name)
        _placed = beside.key


def is_placed(key: str, layers: tuple[str, ...]) -> bool:
    """Whether the files with this key are the ones in place for a sandbox of these layers; "" stands for no files."""
    _ready(layers)
    return key == _placed


def _cell_limit(seconds: float, on_cluster: bool, has_programs: bool) -> float:
    return CELL_FACTOR * seconds + CELL_EXTRA + CLUSTER_EXTRA * on_cluster + PROGRAM_EXTRA * has_programs


def _run_with_room(bench: Bench, notebook: NotebookNode, work: Path, limit: float) -> tuple[dict[str, Outcome], str]:
    """Raises MachineError if the disk has filled up: a check that could not note its result would count as failed."""
    ran = bench.run(notebook, work, limit)
    if why := why_no_scratch(bench.folder):
        raise MachineError(why)
    return ran


def run_answers(
    assignment: Assignment, answers: Mapping[str, str], *, seconds: float, layers: tuple[str, ...],
    only: Collection[str] | None = None,
    own: Sequence[str] = (),
    folders: Folders | None = None,
    modules: Modules = NO_MODULES,
    on_cell: Callable[[str], object] = str,
) -> Ran:
    """Merges answers into the assignment and runs it.

    Args:
        answers: source text by exercise.
        seconds: that the student's code may use in one cell.
        layers: of the sandbox.
        only: exercises whose checks run; None means all.
        own, folders, modules: the student's other cells, the folders of programs, and the modules that answers use.
        on_cell: gets the id of each cell that begins.

    Raises:
        NbvalError: pytest did not get as far as the first cell.
        MachineError: a check could not judge, through no fault of the answer.
    """
    bench = _ready(layers)
    bench.on_cell = on_cell
    wanted = {check.exercise for check in assignment.checks} if only is None else set(only)
    merge = partial(merged_notebook, assignment, seconds=seconds, own=own, folders=folders, modules=modules)
    ran = _run_in_turns(bench, assignment, answers, wanted, seconds, merge)
    if not (changing := changing_exercises(assignment, ran)):
        return ran
    bench.on_cell = str  # whoever watches has seen these cells run
    wanted = set(with_their_helpers(assignment, changing))
    again = _run_in_turns(bench, assignment, answers, wanted, seconds, partial(merge, copies_back=True))
    return lower_result(ran, again)


def _run_in_turns(
    bench: Bench, assignment: Assignment, answers: Mapping[str, str], wanted: set[str], seconds: float,
    merge: Callable[..., NotebookNode],
) -> Ran:
    """Runs the checks of the `wanted` exercises. If an answer ends the kernel, the others run again without it."""
    outcomes: dict[str, Outcome] = {}
    feedback: dict[str, dict[str, Any]] = {}
    runs: dict[str, str] = {}
    junit, kept = "", dict(answers)
    on_cluster = {cell.exercise for cell in assignment.answers if cell.service in CLUSTERS} & wanted
    limit = _cell_limit(seconds, bool(on_cluster), bool(assignment.programs))
    while True:
        work = Path(tempfile.mkdtemp(dir=bench.folder))
        try:
            for name in (GIVEN, KEPT) if _placed else ():
                shutil.copytree(bench.folder / name, work, dirs_exist_ok=True)
            notebook = merge(kept, only=wanted)
            found, report = _run_with_room(bench, notebook, work, limit)
            junit = junit or report
            for cell, outcome in found.items():
                if outcomes.get(cell, Outcome("not run")).what == "not run":
                    outcomes[cell] = outcome
            feedback = read_feedback(work) | feedback
            runs |= {file.stem: file.read_text("utf-8", "replace") for file in work.glob("*.html")}
        finally:
            shutil.rmtree(work, ignore_errors=True)
        if failures := [note["machine"] for note in feedback.values() if "machine" in note]:
            raise MachineError(failures[0])
        for check in assignment.checks:
            if check.exercise in on_cluster and found.get(check.id, Outcome("not run")).what == "timeout":
                raise MachineError(f"the check {check.id} took more than {limit:g} s, so the machine may be too busy")
        fatal = culprit(assignment, found)
        left = [one for one in assignment.checks if one.exercise in wanted - {fatal} and not one.by_hand]
        if fatal not in kept or all(outcomes.get(one.id, Outcome("not run")).what != "not run" for one in left):
            return Ran(outcomes, feedback, runs, junit)
        wanted.discard(fatal)
        del kept[fatal]  # its stub stands there in the next turn: each turn has one answer less, so this ends
