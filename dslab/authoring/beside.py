"""The files beside a built notebook that its source uses, such as a module with its questions, and their trial."""

from __future__ import annotations

import re
from dataclasses import replace

from dslab.authoring.cells import BuildError, Source
from dslab.authoring.folders import folder_of, notebook_place
from dslab.authoring.notebooks import instructor_notebook
from dslab.authoring.secret_modules import secret_modules_of_course
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import HandInError, hand_in_of
from dslab.grading.reading.support_files import Beside, read_beside
from dslab.grading.trial import Trial, try_assignment, unproved


def files_beside(source: Source) -> Beside:
    """What the grader would find there, but never a source: a lesson may have the word "source" in quotes.

    Raises:
        BuildError: a file cannot be read, or they are too large.
    """
    folder, place = folder_of(source.path), notebook_place(source.path)
    notebook = hand_in_of(instructor_notebook(source))
    try:
        found = read_beside(folder / place, notebook)
        # A package is taken whole, and the notebook knows neither its mutants nor other notebooks' hidden checks.
        if any(name.endswith(".py") for name, _ in found.files):
            secrets = {path.removeprefix(f"{place.parent}/") for path in secret_modules_of_course(folder)}
            found = read_beside(folder / place, notebook, secrets=secrets)
    except HandInError as error:
        raise BuildError(source.path, 1, str(error)) from None
    kept = [at for at, (name, _) in enumerate(found.files) if not name.startswith("source/")]
    return found._replace(files=tuple(found.files[at] for at in kept), given=sum(at < found.given for at in kept))


def files_for_proofs(source: Source) -> Beside:
    """As `files_beside`, with the secret files that only mutants use."""
    cells = (replace(cell, tags=("solution",)) if "mutant" in cell.tags else cell for cell in source.cells)
    return files_beside(replace(source, cells=tuple(cells)))


def try_source(source: Source) -> Trial:
    """Say what can't be graded of the exercises that a lecturer has written or changed."""
    if not source.exercises:
        return Trial([], [])
    notebook = instructor_notebook(source)
    if not unproved(assignment_of(hand_in_of(notebook), source.name)):
        return Trial([], [])
    try:
        return try_assignment(notebook, files_beside(source))
    except BuildError as error:
        return Trial([f"the model answers could not be tested in the grader: {error}"], [])


def grading_warnings(source: Source) -> list[str]:
    """Return all that a trial finds, for a draft that is not given out yet."""
    faults, remarks = try_source(source)
    return faults + remarks


def may_be_ungradable(source: Source) -> bool:
    """Whether its code has a word of what can't be graded. A build spends the seconds of a trial only on these."""
    texts = [cell.text for cell in source.cells if any(map(cell.is_code, ("exercise", "check", "hidden")))]
    return any(re.search(r"explore|check_history|check_trace|Client\)|\bworld\b", text) for text in texts)
