"""Grades one upload in Gradescope's container. The current folder is /autograder."""

import json
import shutil
import sys
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory

from dslab.common.outputs import replace_file
from dslab.grading.reading.assignment import read_assignment
from dslab.grading.reading.course_folders import for_assignment
from dslab.grading.reading.discovery import Found, find_hand_ins
from dslab.grading.reading.hand_in_file import HandInError
from dslab.grading.reading.required_programs import is_needed
from dslab.grading.reading.support_files import Beside, read_beside
from dslab.grading.running.batch import grade_class
from dslab.grading.running.executors import ClassroomError, Here
from dslab.grading.scoring.points import visible_part
from dslab.marks.assignment import Assignment
from dslab.marks.reports import gradescope_json
from dslab.marks.results import Result
from dslab.sandbox import confinement, landlock
from dslab.sandbox.namespaces import give_to_nobody
from dslab.sandbox.toolchains import why_exposed


def for_container(assignment: Assignment) -> Assignment:
    """Skips the electives that only namespaces can confine. Raises HandInError for a required exercise of that kind."""
    unconfined = {cell.exercise for cell in assignment.answers
                  if is_needed(cell.service) or (cell.program and not cell.or_python)}
    if required := sorted(unconfined - assignment.electives):
        raise HandInError("a container cannot isolate the programs that grade some of the exercises "
                          f"({', '.join(required)}). Make those parts elective, or export the submissions and use "
                          "`python -m dslab grade`")
    return assignment.skipping(unconfined, "it cannot be checked on Gradescope")


def safe_layers() -> tuple[str, ...]:
    """Returns the layers that work here. Raises ClassroomError unless they protect the solutions and the results."""
    layers = tuple(layer.name for layer in confinement.probe() if layer.works)
    # Running as nobody cannot replace Landlock: that user can read the grader's temporary copies of hidden files.
    if confinement.why_too_reduced(layers) or not {"seccomp", "no_new_privs", "rlimits"}.issubset(layers):
        raise ClassroomError(f"this container cannot isolate answers (isolation is {confinement.isolation(layers)})")
    if "mount" not in layers and landlock.abi_version() < 3:  # it lets a file's owner truncate it
        with TemporaryDirectory() as scratch:
            if not give_to_nobody(Path(scratch), confinement.system_paths()):
                raise ClassroomError("this container has an old version of Landlock, and answers cannot run as the "
                                     'user "nobody"')
    if why := why_exposed([Path("source"), Path("results")]):
        raise ClassroomError(why)
    return layers


def _upload(assignment: Assignment, folder: Path) -> Found:
    """Copies the upload into a class of one, and finds its notebook. Links could lead to the solutions."""
    def links(parent: str, names: list[str]) -> list[str]:
        return [name for name in names if Path(parent, name).is_symlink()]

    shutil.copytree("submission", folder / "upload", ignore=links)
    found = find_hand_ins([folder], assignment=assignment.name, exercises=assignment.stubs)
    found = for_assignment(found, assignment.name, assignment.stubs)
    found = [hand_in for hand_in in found if not hand_in.problem] or found
    named = [hand_in for hand_in in found if hand_in.place.stem == assignment.name] or found
    if len(named) != 1:
        return Found("upload", folder, f"there are {len(found)} notebooks: hand in only {assignment.name}.ipynb, "
                                       "with the files that it needs")
    return named[0]


def _grade(assignment: Assignment, beside: Beside, layers: tuple[str, ...], own: bytes | None = None) -> Result:
    timeout = float(Path("source/timeout.txt").read_text("utf-8"))
    with TemporaryDirectory() as folder, Here(1) as machine:
        graded = grade_class(assignment, [_upload(assignment, Path(folder, "class"))], Path(folder, "out"), machine,
                             timeout=timeout, layers=layers, beside=beside, own=own, own_may_fail=True)
    if not graded.results:
        print(graded.unmarked or graded.stopped)  # only instructors see this, and it may quote a hidden check
        raise ClassroomError("this container could not judge one of the answers, which can happen if it is not written "
                             "in Python")
    return graded.results[0]


def results_json() -> str:
    """Grades twice. What students see at once comes from a run that has no hidden check, file or solution."""
    (path,) = Path("source/assignment").glob("*.ipynb")
    assignment = for_container(read_assignment(path))
    beside = read_beside(path)
    handout = replace(visible_part(assignment), carries_forward=False)
    try:
        layers = safe_layers()
        preview = _grade(handout, beside._replace(files=beside.files[: beside.given]), layers)
        result = _grade(assignment, beside, layers, own=path.read_bytes())
        return gradescope_json(result, preview)
    except ClassroomError as error:
        output = (f"Not graded: {error}. This 0 is not your mark. Please tell your instructor, who can export the "
                  "submissions and use `python -m dslab grade`.")
        return json.dumps({"score": 0, "output": output, "output_format": "text", "stdout_visibility": "hidden"})


def check_container() -> None:
    """Fails the image's build if uploads would be refused, so that the lecturer finds out before any student does."""
    try:
        safe_layers()
    except ClassroomError as error:
        sys.exit(f"This autograder would not be able to grade anything: {error}. Collect the notebooks without an "
                 "autograder, export the submissions and run `python -m dslab grade`.")


if __name__ == "__main__":
    replace_file(Path("results/results.json"), results_json())
