"""Finds the model answers of a notebook, if its own course folder contains them.

Unlike the course's other data, they are never looked up beside the package. The package may be installed from a
lecturer's clone, whose answers must not reach the students of a release.
"""

from __future__ import annotations

from pathlib import Path

from dslab.common.contents import OUTLINE, contents_in, read_outline

SUFFIX = "-solutions"  # ends the name of a released notebook of model answers


def find_model_answers(folder: Path, exercise: str) -> list[Path]:
    """Return the files in a folder of notebooks that answer an exercise: first its source, then a released notebook."""
    if not (folder / OUTLINE).is_file():
        return []
    exams = _exams_in(folder)
    for notebook in read_outline(folder):
        if notebook.name not in exams and any(other.id == exercise for other in notebook.exercises):
            source = folder / "source" / notebook.place.replace("-", "_")
            released = (folder / notebook.place).with_stem(notebook.name + SUFFIX)
            places = (source.with_suffix(".py"), source.with_suffix(""), released)
            return [place for place in places if place.exists()]
    return []


def _exams_in(folder: Path) -> set[str]:
    """Return the names of the exams' notebooks, to which a lecturer may have added exercises."""
    contents = contents_in(folder)
    if contents is None:  # a course without course.toml
        return set()
    exams = [work for work in contents.schedule.get("work", ()) if work["kind"] in ("midterm", "final")]
    return {*contents.covers, *(name for exam in exams for name in exam["notebooks"])}
