"""Writes the code cells as students get them, from which JupyterLab restores a changed or deleted cell."""

import json
from pathlib import Path

from dslab.authoring.course import read_course
from dslab.authoring.notebooks import student_cells
from dslab.authoring.questions import with_questions
from dslab.authoring.source import read_source


def originals_of(folder: Path) -> str:
    """Return the text of data/cells.json, with a line for each cell. A text cell has only its id, to mark its place."""
    course, notebooks = read_course(folder), []
    for source in (read_source(path, course) for path in course.sources):
        cells = [{"id": cell.id, "metadata": cell.metadata, "source": cell.source} if cell.cell_type == "code"
                 else {"id": cell.id} for cell in student_cells(with_questions(source))]
        notebooks.append(f"{json.dumps(source.name)}: [\n" + ",\n".join(map(json.dumps, cells)) + "\n]")
    return "{\n" + ",\n".join(notebooks) + "\n}\n"
