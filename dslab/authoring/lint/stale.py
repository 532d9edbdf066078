"""Finds a students' notebook that was edited, or not built again after its source changed."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from dslab.authoring.cells import Source
from dslab.authoring.course import Course, read_course
from dslab.authoring.edits import find_edit, last_built
from dslab.authoring.folders import notebook_place
from dslab.authoring.notebooks import is_locked, is_prediction, student_notebook
from dslab.authoring.source import read_source
from dslab.common.terminal import command_line


def _from_source(notebook: Any) -> list[Any]:
    """Return what a source decides of a notebook: texts, points and roles, but no outputs."""
    cells = [(cell["id"], cell["cell_type"], "".join(cell["source"]),
              cell["metadata"].get("dslab"), cell["metadata"].get("nbgrader"),
              set(cell["metadata"].get("tags", ())) - {"nbval-ignore-output"})  # which running a cell may add
             for cell in notebook["cells"]]
    return [notebook["metadata"]["dslab"], *cells]


def _reason(folder: Path, source: Source) -> str | None:
    """Say why a notebook must be built again, in words that follow "the notebook"."""
    place, fresh = notebook_place(source.path), student_notebook(source)
    if not (folder / place).is_file():
        return "has not been built"
    if edit := find_edit(folder / place, json.dumps(fresh).encode(), last_built(folder, place), source):
        return f"{edit.what} (the build keeps a copy; a change for students belongs in {edit.sources})"
    try:
        stored = json.loads((folder / place).read_bytes())
        if not all(is_locked(output) for cell in stored["cells"] if is_prediction(cell) for output in cell["outputs"]):
            return "was run and saved, so it shows results that students should predict"
        if _from_source(stored) == _from_source(fresh):
            return None
        stored["cells"] = [cell for cell in stored["cells"] if "".join(cell["source"]).strip()]
        return ("contains an extra empty cell" if _from_source(stored) == _from_source(fresh)
                else "is older than its source")
    except (ValueError, KeyError, TypeError, AttributeError):
        return "has changed since it was built"


def stale_sources(course: Course) -> list[Path]:
    """Return the sources whose notebooks are missing, unreadable, or not what those sources give."""
    return [path for path in course.sources if _reason(course.folder, read_source(path, course))]


def why_stale(folder: Path) -> str | None:
    """Say which notebooks were edited or are older than their sources, and what to do; None if all are current."""
    names: dict[str, list[str]] = {}
    course = read_course(folder)
    for source in (read_source(path, course) for path in course.sources):
        if reason := _reason(folder, source):
            names.setdefault(reason, []).append(source.name)
    build = command_line("build")
    return "\n".join(f"{', '.join(group)}: the notebook {reason}; run `{build} {' '.join(group)}` first"
                     for reason, group in names.items()) or None
