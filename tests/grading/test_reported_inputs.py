"""Assignments, hand-ins and gradebooks with which grading once went wrong."""

import csv
import io
import json
import re
import shutil
import sys

import pytest

from dslab.grading import cli
from dslab.release import assignment as release
from tests import places
from tests.marks import saved_rules as gradebook

INPUTS = places.INPUTS / "grading"
BOOKS = INPUTS / "gradebook"
pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux"),
    pytest.mark.usefixtures("one_grader"),
]


def grade(out, assignment, *hand_ins):
    return cli.main([*map(str, hand_ins), "--assignment", str(assignment), "--out", str(out), "--workers", "1"])


def results(out):
    return {one["name"]: one for one in json.loads((out / "results.json").read_text("utf-8"))["hand_ins"]}


def graded(out, folder, assignment="assignment.ipynb"):
    assert grade(out, INPUTS / folder / assignment, INPUTS / folder / "hand-ins") == 0
    return [(one["points"], one["max_points"]) for one in results(out).values()]


def told(out):
    return "".join(file.read_text("utf-8") for name in ("students", "gradescope") for file in (out / name).iterdir())


def filled(tmp_path, reports, book, *more):
    """The cells that have changed, by their column and row; the standard library reads both files."""
    out = tmp_path / "filled.csv"
    if reports.is_relative_to(BOOKS):  # an export keeps its rules with the reports
        reports = shutil.copytree(reports, tmp_path / "copied-reports", dirs_exist_ok=True)
    assert gradebook.main([str(reports), str(BOOKS / book), "--column", "Assignment 2", "--out", str(out), *more]) == 0
    encoding, delimiter = ("utf-16", "\t") if book.endswith(".xls") else ("utf-8-sig", ",")
    before, after = (list(csv.reader(io.StringIO(path.read_text(encoding)), delimiter=delimiter))
                     for path in (BOOKS / book, out))
    assert out.read_bytes()[:2] == (BOOKS / book).read_bytes()[:2]
    if "Section" in before[0]:  # Canvas gets no other column, and no student without points
        numbers = {row[1] for row in after}
        before = [[*row[:5], row[6]] for row in before if row[1] in numbers]
    changed = [(before[0][at], " ".join(old), new[at]) for old, new in zip(before, after, strict=True)
               for at, _ in enumerate(zip(old, new, strict=True)) if old[at] != new[at]]
    assert all("Assignment 2" in heading for heading, _, _ in changed)
    return {"anna" if "Anna" in row else "ben" if "Ben" in row else row: float(points) for _, row, points in changed}


def test_f1_a_set_up_that_fails_stops_before_the_first_hand_in(tmp_path, capsys):
    assert grade(tmp_path, INPUTS / "set-up-fails/assignment.ipynb", INPUTS / "set-up-fails/hand-ins") == 2
    assert "the set-up cell stops with ModuleNotFoundError: No module named 'pandas'" in capsys.readouterr().err


def test_f1_files_beside_the_assignment_are_there_and_are_given_out(tmp_path):
    assert graded(tmp_path / "reports", "data-beside") == [(4, 4)]
    assert release.main([str(INPUTS / "data-beside/assignment.ipynb"), "--out", str(tmp_path / "handout")]) == 0
    assert {"table.csv", "helpers.py"} <= {file.name for file in (tmp_path / "handout").iterdir()}


@pytest.mark.landing
def test_f2_hidden_tests_with_other_marks_stay_hidden(tmp_path):
    assert release.main([str(INPUTS / "hidden-marks/assignment.ipynb"), "--out", str(tmp_path / "handout")]) == 0
    assert graded(tmp_path, "hidden-marks")[0][0] == 0
    assert "4711" not in (tmp_path / "handout/assignment.ipynb").read_text("utf-8") + told(tmp_path)


@pytest.fixture(scope="module")
def median(tmp_path_factory, one_grader):
    out = tmp_path_factory.mktemp("median")
    folders = (INPUTS / "median/hand-ins", INPUTS / "median/more-errors-at-the-top", INPUTS / "names")
    assert grade(out, INPUTS / "median/assignment.ipynb", *folders) == 0
    return out


@pytest.mark.landing
def test_f3_no_page_shows_a_hidden_call(median):
    assert len(results(median)) == 10 and "4711" not in told(median)


@pytest.mark.parametrize("name", ["spread-deleted-and-typed-anew", "cells-pasted-into-a-new-notebook", "anna", "ben"])
def test_f8_f13_new_cells_and_other_endings_get_their_points(median, name):
    assert results(median)[name]["points"] == 5


def test_f10_a_visible_test_beside_hidden_ones_is_explained(median):
    page = (median / "students/median-fails-the-visible-test.html").read_text("utf-8")
    assert "median([3, 1, 2]) returned 1, but the check expected 2" in page


@pytest.mark.parametrize(("folder", "assignment", "points"), [
    ("partial-credit", "assignment.ipynb", (1, 4)), ("points-as-text", "assignment.ipynb", (4, 4)),
    ("magic", "timed.ipynb", (2, 2))])
def test_f4_f11_and_a_magic_in_the_solution(tmp_path, folder, assignment, points):
    assert graded(tmp_path, folder, assignment) == [points]


@pytest.mark.parametrize("folder", ["autotest", "credit-by-value"])
def test_f4_autotest_is_refused(tmp_path, capsys, folder):
    assert grade(tmp_path, INPUTS / folder / "assignment.ipynb", INPUTS / folder / "hand-ins") == 2
    assert "AUTOTEST" in capsys.readouterr().err


@pytest.mark.parametrize(("reports", "book"), [("reports", "blackboard.csv"), ("reports", "brightspace.csv"),
                                               ("reports", "blackboard-tab.xls"), ("reports-moodle", "moodle.csv")])
def test_f6_points_go_into_the_platforms_own_column(tmp_path, reports, book):
    copy = shutil.copytree(BOOKS / reports, tmp_path / reports)  # an export keeps its rules there
    assert filled(tmp_path, copy, book) == {"anna": 10, "ben": 7.5}


@pytest.mark.parametrize(("archive", "book", "counted"), [
    ("brightspace", "brightspace.csv", ("Dec 5, 2025 1000 AM", "Ben Li")),
    ("canvas-two-files", "canvas.csv", ("998877", "998878")),
    ("gradescope", "moodle.csv", ("4001", "4002")),
    ("moodle-onlinetext", "moodle.csv", ("Anna", "Ben")),
    ("nbgrader-submitted", "blackboard.csv", ("anna.ek", "ben.li"))])
def test_f6_each_hand_in_of_a_zip_finds_its_row_and_the_last_attempt_counts(tmp_path, tmp_path_factory, archive, book,
                                                                            counted):
    assert grade(tmp_path, INPUTS / "median/assignment.ipynb", INPUTS / f"zips/{archive}.zip") == 0
    (anna,), (ben,) = ([one["points"] for name, one in results(tmp_path).items() if part in name] for part in counted)
    out_of_five = tmp_path_factory.mktemp("book") / book  # a column with another maximum gets no upload
    out_of_five.write_bytes(re.sub(rb"(MaxPoints:|Total Pts: |10\.00,)12", rb"\g<1>5", (BOOKS / book).read_bytes()))
    assert filled(tmp_path, tmp_path, str(out_of_five)) == {"anna": anna, "ben": ben} and anna == 5
    zips = [] if archive == "gradescope" else [f"{archive.partition('-')[0]}-feedback.zip"]
    assert [file.name for file in tmp_path.glob("*.zip")] == zips


@pytest.mark.parametrize("marks", ["marks-first-line-lost.csv", "marks-semicolon.csv"])
def test_f7_marks_with_a_decimal_comma(tmp_path, marks):
    found = filled(tmp_path, BOOKS / "reports", "canvas.csv", "--marks", str(BOOKS / marks))
    assert found == {"anna": 12.5, "ben": 8.5}


def test_f16_tenths_add_up(tmp_path):
    graded(tmp_path, "points-with-tenths")
    (row,) = csv.DictReader(io.StringIO((tmp_path / "grades.csv").read_text("utf-8")))
    assert row["score"] == row["raw_score"] == "0.3"
