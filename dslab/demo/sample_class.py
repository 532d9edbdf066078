"""Makes the files of a sample class from the course's model answers and mutants, as Moodle would deliver them."""

from __future__ import annotations

import base64
import csv
import io
import tomllib
import zipfile
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from pathlib import Path

import nbformat

from dslab.authoring.beside import files_beside
from dslab.authoring.cells import BuildError, Source, SourceCell
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.notebooks import instructor_notebook, student_notebook
from dslab.authoring.source import read_source
from dslab.common.first_answers import IN_NOTEBOOK, Records, stored
from dslab.grading.reading.regions import as_model_answer, with_marker
from dslab.week.answers.catalogue import catalogue_of

SAMPLE = NOTEBOOKS / "source" / "demo"
SECTION = NOTEBOOKS / "source" / "02_consensus"
ASSIGNMENT, HAND_INS, SEMESTER = "02-consensus", "hand-ins.zip", "semester.toml"
INSTRUCTOR, REPORTS = f"instructor/{ASSIGNMENT}.ipynb", f"reports/{ASSIGNMENT}"
_EXERCISES = 3


@dataclass(frozen=True)
class Student:
    """A student of sample.toml, which explains the fields."""

    name: str
    handed_in: datetime | None = None
    mutants: Sequence[int] = ()
    written: str = ""
    truncated: bool = False
    status: str = "Submitted for grading"


def sample_files(section: Path = SECTION) -> dict[str, bytes]:
    """Return the sample's files by their paths. Raises BuildError if the section's source has a mistake."""
    sample = tomllib.loads((SAMPLE / "sample.toml").read_text("utf-8"))
    students = [Student(**fields) for fields in sample["student"]]
    whole = read_source(section, whole=True)
    source = _assignment(whole, sample["question"])
    names = {entry.question.id: entry.record_name for entry in catalogue_of(whole)}
    records = [_first_answers(sample["first_answers"], names, place) for place in range(len(students))]
    return {
        **{f"instructor/{name}": data for name, data in files_beside(source).copy_for(INSTRUCTOR).items()},
        INSTRUCTOR: nbformat.writes(instructor_notebook(source)).encode(),
        "class.csv": _worksheet(students, source.points),
        HAND_INS: _download(students, records, source),
        SEMESTER: (SAMPLE / SEMESTER).read_bytes(),
    }


def _assignment(source: Source, question: dict[str, str]) -> Source:
    """Return one exercise from each of the first parts, even if the course omits them, and the written question."""
    exercises: list[str] = []
    for part in source.parts:
        with_mutants = [cell.exercise for cell in part if cell.is_code("mutant")]
        exercises += with_mutants[:1]  # the later exercises of a part take longer to grade and to read
    exercises = exercises[:_EXERCISES]
    if not exercises:
        raise BuildError(source.path, 1, "the sample needs an exercise with a mutant here: run `demo` in a fresh clone")
    cells = []
    for part in source.parts:
        if any(cell.exercise in exercises for cell in part):
            cells += [cell for cell in part if cell.begins_part or not cell.tags or cell.exercise in exercises]
    keys = {"title": question["title"]}
    cells.append(SourceCell("markdown", question["name"], question["text"], 1, ("written",), keys=keys))
    return replace(source, cells=tuple(replace(cell, elective=False) for cell in cells))


def _first_answers(table: dict[str, dict[str, list[str]]], names: dict[str, str], place: int) -> Records:
    """Return one student's answers in the table of sample.toml, to those questions that the course still asks."""
    return {
        names[question]: {blank: answers[place] for blank, answers in blanks.items() if place < len(answers)}
        for question, blanks in table.items()
        if question in names
    }


def _hand_in(student: Student, records: Records, source: Source) -> bytes:
    """Return the handout with a student's answers in it."""
    notebook = student_notebook(source)
    notebook.metadata[IN_NOTEBOOK] = stored(records)
    cells = {cell.id: cell for cell in notebook.cells}
    for model, choice in zip(source.tagged("exercise"), student.mutants, strict=False):
        _heading, _, solution = as_model_answer(model.exercise, model.text).partition("\n")
        answers = [solution, *(mutant.text for mutant in source.tagged("mutant", model.exercise))]
        cells[model.name].source = with_marker(model.exercise, answers[choice])
    page = notebook.cells[-1]
    page.source = student.written or page.source
    if "attachment:sketch.png" in student.written:
        page.attachments = {
            "sketch.png": {"image/png": base64.b64encode((SAMPLE / "sketch.png").read_bytes()).decode()}
        }
    data: bytes = nbformat.writes(notebook).encode()
    return data[: len(data) // 2] if student.truncated else data


def _download(students: Sequence[Student], records: Sequence[Records], source: Source) -> bytes:
    """Return the zip file of Moodle's "Download all submissions"."""
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as archive:
        for number, student in enumerate(students, start=1):
            if student.handed_in:
                name = f"{student.name}_{number}_assignsubmission_file/{ASSIGNMENT}.ipynb"
                notebook = _hand_in(student, records[number - 1], source)
                archive.writestr(zipfile.ZipInfo(name, student.handed_in.timetuple()[:6]), notebook)
    return data.getvalue()


def _worksheet(students: Sequence[Student], max_points: float) -> bytes:
    """Return Moodle's grading worksheet, which lists the class and says when each hand-in came."""
    rows = [
        {
            "Identifier": f"Participant {number}",
            "Full name": student.name,
            "Email address": f"s{number}@example.org",
            "Status": student.status if student.handed_in else "No submission",
            "Grade": "",
            "Maximum grade": f"{max_points:.2f}",
            "Grade can be changed": "Yes",
            "Last modified (submission)": f"{student.handed_in:%Y-%m-%d %H:%M}" if student.handed_in else "-",
            "Last modified (grade)": "-",
            "Feedback comments": "",
        }
        for number, student in enumerate(students, start=1)
    ]
    text = io.StringIO()
    writer = csv.DictWriter(text, list(rows[0]))
    writer.writeheader()
    writer.writerows(rows)
    return text.getvalue().encode()
