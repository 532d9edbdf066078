"""Failed code on its way from `week` through the marking page's data to the upload and the students' feedback."""

import json
import zipfile
from pathlib import Path

import pytest

from tests.marks.test_marking import data_in
from tests.semester import test_week
from tests.semester.test_week import WORKSHEET, points, write

week = test_week.week
REPORTS = Path("graded/sums")
MODEL = "### BEGIN SOLUTION\ndef add(a, b):\n    return a + b  # the model answer\n### END SOLUTION"
SLIP, NONSENSE = "def add(a, b):\n    return a - b", "def add(a, b):\n    return a - b  # </script>"


def notebook(answer, hidden="assert add(4711, 1) == 4712"):
    """One exercise, with a visible check of 6 points and a hidden one of 4."""
    cells = []
    for name, text, about in (
        ("add", answer, {"solution": True, "grade": False}),
        ("check", "assert add(1, 2) == 3", {"solution": False, "grade": True, "points": 6}),
        (
            "more",
            f"### BEGIN HIDDEN TESTS\n{hidden}\n### END HIDDEN TESTS",
            {"solution": False, "grade": True, "points": 4},
        ),
    ):
        metadata = {"nbgrader": {"grade_id": name, "schema_version": 3, "locked": False, **about}}
        cells.append({"id": name, "cell_type": "code", "source": text, "metadata": metadata})
    return json.dumps({"nbformat": 4, "nbformat_minor": 5, "metadata": {}, "cells": cells})


def upload(first, second):
    with zipfile.ZipFile("all.zip", "w") as archive:
        archive.writestr("Student One_1_assignsubmission_file/sums.ipynb", notebook(first, ""))
        archive.writestr("Student Two_2_assignsubmission_file/sums.ipynb", notebook(second, ""))


def review(marker, source, given, remark):
    data = data_in(REPORTS)
    (answer,) = [answer for answer in data["answers"] if answer["source"] == source]
    mark = {"at": 1, "scheme": data["questions"][0]["scheme"], "rows": [], "other": given, "remark": remark}
    saved = {"format": "dslab-marks", "schema": 1, "assignment": "sums", "marker": marker}
    write(REPORTS / f"marks-sums-{marker}.json", json.dumps(saved | {"marks": {answer["id"]: mark | {"done": True}}}))


def feedback():
    with zipfile.ZipFile(REPORTS / "moodle-feedback.zip") as archive:
        return [archive.read(name).decode() for name in sorted(archive.namelist())]


@pytest.mark.slow
def test_two_tutors_a_late_student_a_regrade_and_a_new_upload(week):
    write("own/sums.ipynb", notebook(MODEL))
    write("worksheet.csv", WORKSHEET)
    upload(SLIP, NONSENSE)
    said = week("sums all.zip --gradebook worksheet.csv")
    assert "before you upload: mark" not in said and "held" not in said
    assert points("Grade") == ["0", "0"]
    data = data_in(REPORTS)
    assert [question["optional"] for question in data["questions"]] == [True]
    assert len({answer["group"] for answer in data["answers"]}) == 1
    assert "Student" not in json.dumps(data) and "4711" not in json.dumps(data)

    review("Ada", SLIP, 7, "Only the sign.")
    review("Ben", NONSENSE, 5, "<b>Read</b> the task.")
    week("sums all.zip")
    assert points("Grade") == ["7", "2"]  # the second is three days late
    first, second = feedback()
    assert "Only the sign." in first and "the task." not in first
    assert "&lt;b&gt;Read&lt;/b&gt; the task." in second and "Only the sign." not in second
    assert not any(secret in first + second for secret in ("4711", "the model answer", "Ada", "Ben"))

    write("own/sums.ipynb", notebook(MODEL, "assert add(4711, 0) == 4711"))  # which both answers pass
    assert "2 held" in week("sums all.zip")
    assert points("Grade") == ["", ""]

    review("Ada", SLIP, 7, "Only the sign.")
    upload(SLIP, "def add(a, b):\n    return a")
    write("worksheet.csv", WORKSHEET.replace("2 November 2026, 2:00", "2 November 2026, 3:00"))
    assert "2 final" in week("sums all.zip --gradebook worksheet.csv")
    assert points("Grade") == ["7", "1"]
    assert "does not count any more" in feedback()[1]
    assert "mark is not used" in (REPORTS / "index.html").read_text("utf-8")
