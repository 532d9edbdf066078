"""The cells that JupyterLab restores are those of the students' notebooks, and so hold no solution."""

import json

from dslab.authoring.course import sources_in
from dslab.authoring.folders import NOTEBOOKS, notebook_name, notebook_place
from dslab.authoring.originals import originals_of
from dslab.grading.reading import regions
from dslab.release.cells import parse
from dslab.widgets.notebook.originals import read_originals


def test_the_file_has_the_code_of_the_students_notebooks_and_nothing_else():
    text = (NOTEBOOKS / "data" / "cells.json").read_text("utf-8")
    assert text.splitlines() == originals_of(NOTEBOOKS).splitlines() and not regions.has_mark(text)
    originals = json.loads(text)
    for source in sources_in(NOTEBOOKS):
        cells = parse((NOTEBOOKS / notebook_place(source)).read_bytes())["cells"]
        assert [(cell["id"], cell.get("source")) for cell in originals.pop(notebook_name(source))] == [
            (cell["id"], cell["source"] if cell["cell_type"] == "code" else None) for cell in cells]
    assert not originals


def test_the_kernel_gives_the_cells_of_its_course_or_else_of_the_package(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    assert "00-start-here" in read_originals().data
    (tmp_path / "data").mkdir()
    (tmp_path / "data" / "cells.json").write_text('{"11-mine": []}')
    assert read_originals().data == {"11-mine": []}
