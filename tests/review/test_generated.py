"""What the build writes for Review and the revision sheet, and that students get it."""

import json
import re
import shutil

import nbformat
import pytest

from dslab.authoring.course import read_course
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.parts import parts_in
from dslab.authoring.review import review_data_of
from dslab.authoring.revision import REVISION, revision_of
from dslab.authoring.source import read_source
from dslab.common.contents import REVIEW, read_outline
from dslab.common.review_notebook import REVIEW_NOTEBOOK, review_notebook
from dslab.release.selection.decision import select


@pytest.mark.slow
def test_the_sheet_has_every_part_and_the_data_no_question_that_needs_a_lab():
    sheet, parts = revision_of(NOTEBOOKS), parts_in()
    assert re.findall(r'(?m)^### \[(\d\.\d+) .*\.ipynb "#cell-id=(.*)"\)\n\n[^#]', sheet) == [
        (part.number, part.cells[0].name) for part in parts
    ]
    questions, course = json.loads(review_data_of(NOTEBOOKS))["questions"], read_course()
    cells = {cell.name for path in course.sources for cell in read_source(path, course).cells}
    assert set(course.catalogue.names("not_reviewed")) <= cells - questions.keys()
    predictions = {"siblings-predict", "ring-copies-play"}  # whose names begin with the id of an exercise
    assert predictions <= questions.keys()
    texts = [question["html"] for question in questions.values() if "html" in question]
    assert texts and not any("Solution</summary>" in text or ".svg" in text for text in texts)


@pytest.mark.slow
def test_a_workshops_lesson_has_its_own_summary_on_the_sheet_and_in_review():
    heading = '### [The key that went missing](workshops/bug-hunts.ipynb "#cell-id=handover-why")'
    assert f"{heading}\n\nMoving a key takes two steps" in revision_of(NOTEBOOKS)
    data = json.loads(review_data_of(NOTEBOOKS))
    lesson = data["lessons"][data["questions"]["handover-predict"]["lesson"]]
    assert (lesson["place"], lesson["cell"]) == ("workshops/bug-hunts.ipynb", "handover-why")
    assert "Moving a key" in lesson["summary"] and "check-then-act" not in lesson["summary"]


@pytest.mark.slow
def test_a_shorter_course_has_only_its_own_parts(tmp_path):
    shutil.copytree(NOTEBOOKS / "source", tmp_path / "source")
    shortest = min((tmp_path / "source/courses").glob("*.toml"), key=lambda path: len(path.read_bytes()))
    shutil.copy(shortest, tmp_path / "source/course.toml")
    numbers = [part.number for part in parts_in(tmp_path)]
    assert 0 < len(numbers) < len(parts_in())
    assert re.findall(r"(?m)^### \[(\d\.\d+) ", revision_of(tmp_path)) == numbers
    lessons = json.loads(review_data_of(tmp_path))["lessons"]
    assert [name for name in lessons if "." in name] == numbers


@pytest.mark.slow
def test_students_get_the_three_files_but_not_the_lecturers_sitting(tmp_path):
    folder = shutil.copytree(NOTEBOOKS, tmp_path / "notebooks")
    used = nbformat.reads(review_notebook(), 4)
    nbformat.validate(used)
    used.cells.append(nbformat.v4.new_markdown_cell("My own notes."))
    nbformat.write(used, folder / REVIEW_NOTEBOOK)
    files = select(tmp_path, ["notebooks"]).check().files
    assert {f"notebooks/{path.as_posix()}" for path in (REVISION, REVIEW)} <= files.keys()
    assert files["notebooks/review.ipynb"] == review_notebook().encode()
    assert "review" not in [notebook.name for notebook in read_outline(folder)]
