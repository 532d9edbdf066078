"""What *Compare with the model answer* shows. The extension's `model_answer.js` asks for it when the student clicks.

In a full clone, the notebook that `--solutions` would release is made in memory. The dialog therefore cannot show
anything that such a release keeps secret.
"""

from __future__ import annotations

from dataclasses import asdict, dataclass
from functools import partial
from pathlib import Path
from typing import Any

from dslab.common.contents import course_folder
from dslab.common.model_answers import find_model_answers
from dslab.common.notebook_host import kernel_folder
from dslab.release.cells import parse
from dslab.release.files import CourseError

_LONGEST_ID = 64  # of a notebook's cell


@dataclass(frozen=True, repr=False)
class Comparison:
    """A model answer, and the files that belong to the student's answer.

    Attributes:
        explanation: Markdown that says why the code is right, and names common mistakes.
        released_in: the name of the released notebook from which it was read; "" if it comes from the source.
        own_files: the text of each module that the student's answer imports, by its path.
    """

    code: str
    explanation: str
    released_in: str
    own_files: dict[str, str]

    def _repr_json_(self) -> dict[str, Any]:
        return asdict(self)


def compare(exercise: str, *own_cells: str) -> Comparison:
    """Return the comparison for an exercise in the kernel's course folder, given the cells of the student's answer.

    Raises:
        CourseError: that folder contains no model answer to the exercise.
    """
    from dslab.check.exercises.modules import as_python, find_modules, read_file

    here = kernel_folder()
    places = find_model_answers(course_folder(here), exercise)
    cells = _read_cells(places[0]) if places else {}
    code = cells.get(f"model-{exercise}-exercise"[:_LONGEST_ID])
    if code is None:
        raise CourseError("Your course folder does not contain a model answer to this exercise")
    explanation = cells.get(f"model-why-{exercise}"[:_LONGEST_ID], "")
    released_in = places[0].name if places[0].suffix == ".ipynb" else ""
    modules = find_modules(map(as_python, own_cells), partial(read_file, here))
    return Comparison(code, explanation, released_in, modules.files)


def _read_cells(place: Path) -> dict[str, str]:
    """Return the text of each cell in a notebook of model answers, by its id. `place` is that notebook or a source."""
    if place.suffix == ".ipynb":
        data = place.read_bytes()
    else:
        from dslab.authoring.source import read_source
        from dslab.authoring.worked import worked_file

        data = worked_file(read_source(place, with_moved=True))
    notebook = parse(data)
    if notebook is None:
        raise CourseError(f"{place.name} is damaged. Ask your lecturer for a new copy")
    return {cell["id"]: cell["source"] for cell in notebook["cells"]}
