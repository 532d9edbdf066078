"""Each part with exam questions offers them in its notebook, and nowhere else."""

import importlib
from dataclasses import replace

import pytest

from dslab.authoring.course import read_course
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.generated import showing_contents
from dslab.authoring.notebooks import SKIP_TAG, student_notebook
from dslab.authoring.source import read_source
from dslab.exams.syllabus import Syllabus, read_syllabus
from dslab.exams.templates import templates_of, topic_of, topics

practice = importlib.import_module("dslab.exams.practice")


def test_the_catalogue_lists_the_parts_that_have_a_topic():
    parts = {topic_of(name).part for name in topics()}
    assert set(read_course(NOTEBOOKS).catalogue.names("practised_parts")) == {p for p in parts if p[0].isdigit()}


@pytest.mark.slow
def test_the_cell_is_folded_and_skipped_and_stands_before_the_reading():
    course = read_course(NOTEBOOKS)
    source = read_source(NOTEBOOKS / "source/02_consensus", course)
    cells = student_notebook(source).cells
    place = [cell.id for cell in cells].index("raft-test-yourself")
    heading, cell, reading = cells[place - 1 : place + 2]
    assert heading.source.startswith("### Test yourself (optional)")
    assert "### Reading" in reading.source
    assert cell.source.endswith('practice("2.3")')
    assert SKIP_TAG in cell.metadata.tags
    assert cell.metadata.jupyter.source_hidden
    assert not any("test-yourself" in cell.name for cell in source.cells)  # from which the book and slides are made
    assert source.path not in showing_contents(course)


def test_a_part_gets_fresh_questions_from_all_its_topics():
    first, second = (practice.practice("1.8")._exam for _ in range(2))
    asked = [question["template"] for question in first["questions"]]
    assert asked == [*templates_of("hold_back"), *templates_of("vector_clocks")]
    assert first["code"] != second["code"]


def test_an_elective_part_has_questions_unless_they_need_an_omitted_one(monkeypatch, capsys):
    contents = read_syllabus().contents
    books = [
        replace(book, parts=[replace(part, elective=True) for part in book.parts if part.number != "2.3"])
        for book in contents.notebooks
    ]
    monkeypatch.setattr(practice, "_syllabus", lambda: Syllabus(replace(contents, notebooks=books)))
    assert practice.practice("2.1")._exam["questions"]
    assert practice.practice("2.4") is None
    assert "no questions on part 2.4" in capsys.readouterr().out


def test_a_browser_says_which_questions_need_a_computer(monkeypatch, capsys):
    monkeypatch.setattr(practice, "_unavailable", lambda: practice.NOT_IN_A_BROWSER)
    assert practice.practice("5.1") is None
    assert "need a computer" in capsys.readouterr().out


def test_an_excerpt_without_notes_gets_no_questions():
    source = read_source(NOTEBOOKS / "source" / "02_consensus")
    excerpt = replace(source, cells=tuple(cell for cell in source.cells if "notes" not in cell.tags))
    assert not any("test-yourself" in cell.id for cell in student_notebook(excerpt).cells)
