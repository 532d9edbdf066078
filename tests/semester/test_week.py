"""`week` on one small assignment, from the hand-ins to the files to upload."""

import csv
import json
import sys
import zipfile
from pathlib import Path

import pytest

from dslab.commands.main import main
from dslab.marks.marking.answers import answers_in
from dslab.semester.weekly import read_week
from dslab.week.trust import lies_in

SEMESTER = """
class = "class.csv"
late_penalty = 10
[[work]]
name = "Later work"
weight = 1
table = "not-yet.csv"
max_points = 1
[[work]]
name = "Sheet 1"
weight = 1
reports = "graded/sums"
due = "2026-10-30 23:59"
assignment = "own/sums.ipynb"
"""
EXTENSION = '[[extension]]\nstudent = "u2"\nwork = "Sheet 1"\ndays = 2\n'
WORKSHEET = """Identifier,Full name,Email address,Grade,Maximum grade,Last modified (submission)
Participant 1,Student One,s1@example.org,,10,"Friday, 30 October 2026, 2:00 PM"
Participant 2,Student Two,s2@example.org,,10,"Monday, 2 November 2026, 2:00 PM"
"""
RIGHT = "def add(a, b):\n    return a + b"


def notebook(answer):
    """An assignment in nbgrader's format, with 6 points for code and 4 for a written answer."""
    cells = []
    for name, kind, text, about in (
        ("add", "code", answer, {"solution": True, "grade": False}),
        ("check", "code", "assert add(1, 2) == 3", {"solution": False, "grade": True, "points": 6}),
        ("why", "markdown", "Because it adds.", {"solution": True, "grade": True, "points": 4}),
    ):
        metadata = {"nbgrader": {"grade_id": name, "schema_version": 3, "locked": False, **about}}
        cells.append({"id": name, "cell_type": kind, "source": text, "metadata": metadata})
    return json.dumps({"nbformat": 4, "nbformat_minor": 5, "metadata": {}, "cells": cells})


def write(name, text):
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).write_text(text, "utf-8")


def rows(name):
    return list(csv.DictReader(Path(name).read_text("utf-8-sig").splitlines()))


def points(column, name="graded/sums/gradebook.csv"):
    return [row[column] for row in rows(name)]


def add_to_zip(name, text):
    with zipfile.ZipFile("all.zip", "a") as archive:
        archive.writestr(name, text)


def mark_sheet(name, given):
    marked = [row | {"points": given} for row in rows(name)]
    with Path(name).open("w", encoding="utf-8", newline="") as file:
        csv.writer(file).writerows([marked[0], *(row.values() for row in marked)])


@pytest.fixture
def week(tmp_path, monkeypatch, capsys):
    """Runs the command in a lecturer's folder, and returns all that it printed."""
    monkeypatch.chdir(tmp_path)
    write("semester.toml", SEMESTER)
    write("class.csv", "Name,Username,Email\nStudent One,u1,s1@example.org\nStudent Two,u2,s2@example.org\n")
    write("own/sums.ipynb", notebook(f"### BEGIN SOLUTION\n{RIGHT}\n### END SOLUTION"))
    write("in/u1.ipynb", notebook(RIGHT))

    def run(arguments, status=0):
        try:
            returned = main(["week", *arguments.split(), "--allow-reduced", "--workers=1"])
        except SystemExit as refusal:
            returned = refusal.code
        printed = capsys.readouterr()
        assert returned == status, printed
        return (printed.err + printed.out).replace("\\", "/")

    return run


@pytest.mark.slow
def test_a_week_in_moodle_with_a_late_hand_in_an_extension_and_marks(week, capsys):
    write("worksheet.csv", WORKSHEET)
    add_to_zip("Student One_1_assignsubmission_file/sums.ipynb", notebook(RIGHT))
    said = week("sums all.zip --gradebook worksheet.csv")
    assert "before you upload: mark" in said
    assert "upload: graded" not in said
    assert said.endswith("open: graded/sums/index.html\nnothing to upload yet, because every mark is held\n")
    assert points("Grade") == ["", ""]

    add_to_zip("Student Two_2_assignsubmission_file/sums.ipynb", notebook(RIGHT))
    write("semester.toml", SEMESTER + EXTENSION)
    said = week("sums all.zip")
    assert "gradebook again" not in said and "2 held" in said
    assert points("Grade") == ["", ""]

    write("semester.toml", SEMESTER)  # the extension is taken back, which both commands must notice
    write("not-yet.csv", "student,points\nu1,0\nu2,0\n")
    assert main(["semester", "--out", "final"]) == 0
    assert "Your deadline" not in Path("final/students/u2.html").read_text("utf-8")
    mark_sheet("graded/sums/by-hand.csv", 4)
    capsys.readouterr()
    said = week("sums all.zip")
    assert "before you upload: mark" not in said
    assert said.count("index.html") == said.count("moodle-feedback.zip") == said.count("gradebook.csv") == 1
    assert said.splitlines()[-3:] == [
        "open: graded/sums/index.html",
        "upload: graded/sums/gradebook.csv",
        "upload: graded/sums/moodle-feedback.zip",
    ]
    assert points("Grade") == ["10", "7"]


@pytest.mark.slow
def test_a_refused_first_export_leaves_no_mark_without_its_late_penalty(week):
    write("own/sums.ipynb", Path("own/sums.ipynb").read_text("utf-8").replace('"points": 4', '"points": 0'))
    write("worksheet.csv", WORKSHEET.replace(",10,", ",6,"))
    write("bonus.csv", "student,bonus\ns2@example.org,many\n")
    add_to_zip("Student Two_2_assignsubmission_file/sums.ipynb", notebook(RIGHT))
    write("semester.toml", SEMESTER + 'marks = ["bonus.csv"]\n')
    assert "Do not upload anything yet" in week("sums all.zip --gradebook worksheet.csv", 2)
    assert points("score", "graded/sums/grades.csv") == [""]
    (page,) = Path("graded/sums/students").iterdir()
    assert "No mark yet" in page.read_text("utf-8")
    assert "Held: 1." in Path("graded/sums/index.html").read_text("utf-8")

    write("semester.toml", SEMESTER)
    week("sums all.zip --gradebook worksheet.csv")
    assert points("score", "graded/sums/grades.csv") == ["4.2"] and points("Grade") == ["", "4.2"]


@pytest.mark.slow
def test_a_column_with_another_maximum_is_a_file_that_cannot_be_used(week):
    write("worksheet.csv", WORKSHEET.replace(",10,", ",100,"))
    add_to_zip("Student One_1_assignsubmission_file/sums.ipynb", notebook(RIGHT))
    assert "nothing to upload yet" in week("sums all.zip --gradebook worksheet.csv", 2)
    assert not Path("graded/sums/gradebook.csv").exists()


@pytest.mark.slow
def test_marks_count_without_a_semester_file_or_a_gradebook(week):
    Path("semester.toml").unlink()
    command = "sums in --assignment own/sums.ipynb"
    assert "every mark is held" in week(command)
    (answer,) = answers_in(json.loads(Path("reports/sums/results.json").read_bytes())["hand_ins"][0])
    marks = {answer.id: {"at": 1, "scheme": answer.scheme, "rows": [0.75], "done": True}}
    saved = {"format": "dslab-marks", "schema": 1, "assignment": "sums", "marker": "A", "marks": marks}
    write("reports/sums/marks-sums-A.json", json.dumps(saved))
    assert "points: reports/sums/grades.csv" in week(command)
    assert list(map(float, points("score", "reports/sums/grades.csv"))) == [9]
    assert "filled.csv" not in Path("reports/sums/index.html").read_text("utf-8")

    Path("reports/sums/marks-sums-A.json").unlink()
    week(command)
    assert points("score", "reports/sums/grades.csv") == [""]

    write("semester.toml", SEMESTER + EXTENSION)
    write("class.csv", "u1\nu2\n")  # a list without headings is no gradebook
    assert "1 held, 1 without a hand-in" in week("sums in --out reports/sums")


@pytest.mark.slow
def test_the_headline_also_counts_the_members_of_a_held_team(week):
    write("semester.toml", SEMESTER + 'teams = { Owls = ["u1", "u2"] }\n')
    said = week("sums in")
    assert "sums: 1 held; 2 held if each team member is counted\n" in said
    assert "held: Student One, Student Two:" in said


@pytest.mark.slow
def test_the_instructors_notebook_comes_from_the_sources_and_is_not_left_behind(week, monkeypatch):
    used = {}

    def grade(options):
        used[options.assignment] = json.loads(options.assignment.read_bytes())["metadata"]["dslab"]["kind"]
        return 1

    monkeypatch.setattr("dslab.grading.cli.run", grade)
    assert "upload" not in week("workshops/Build_Raft.ipynb in", 1)
    assert [(path.name, kind, path.exists()) for path, kind in used.items()] == [
        ("build-raft.ipynb", "instructor", False)
    ]


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ("02-concensus in", 'did you mean "02-consensus"'),
        ("02 in", '"02-consensus"'),
        ("09-midterm in", "not a weekly assignment"),
        ("02-consensus in --notebooks own", "has no sources"),
        ("02-consensus in --assignment own/sums.ipynb", "is not the notebook"),
        ("sums in/u1.ipynb", "all the hand-ins"),
        ("sums in --gradebook lost.csv", "lost.csv"),
        ("sums in --due 2026-10-30", "valid arguments. Deadlines, penalties and all other rules come from"),
        ("sums in --out class.csv", "is a file"),
        ("sums broken.zip", "download it again"),
        ("sums in --out . --gradebook gradebook.csv", "under a different name"),
        ("03-storage in --out graded/sums", "not 03-storage"),
        ("sums in --notebooks own --out own/reports", "which students receive"),
        ("sums .", "semester.toml is among the hand-ins"),
        ("sums in own", "own/sums.ipynb is among the hand-ins"),
        *(
            (f"sums in --{flag} in/sums.ipynb", "among the hand-ins")
            for flag in ("semester", "assignment", "out", "gradebook")
        ),
    ],
)
def test_a_mistake_is_refused_before_anything_is_written(week, arguments, message):
    write("broken.zip", "<html>Log in</html>")
    before = sorted(Path().rglob("*"))
    assert message in week(arguments, 2)
    assert sorted(Path().rglob("*")) == before


@pytest.mark.skipif(sys.platform == "win32", reason="Windows cannot grade a class")
def test_a_semester_file_from_an_unpacked_zip_is_refused(week):
    add_to_zip("semester.toml", SEMESTER)
    assert "may have come from a student" in week("sums all.zip", 2)


@pytest.mark.skipif(sys.platform == "win32", reason="links need a privilege there")
def test_links_into_and_through_the_hand_ins_are_noticed(week):
    Path("class.csv").rename("list.csv")
    Path("in/link.csv").symlink_to("../list.csv")
    Path("class.csv").symlink_to("in/link.csv")
    Path("alias").symlink_to("in")
    Path("loop").symlink_to("loop")
    assert "class.csv is among the hand-ins" in week("sums alias", 2)
    assert lies_in(Path("alias/new"), Path("in"))
    assert not any(lies_in(Path(name), Path("in")) for name in ("in/../list.csv", "loop", "in-2"))


def test_every_folder_of_a_new_semester_file_is_found(tmp_path):
    assert main(["semester", str(tmp_path / "semester.toml"), "--new"]) == 0
    for folder in (tmp_path / "reports").iterdir():
        found = read_week(tmp_path / "semester.toml", folder.name, None)
        assert found.counted and found.reports == folder


@pytest.mark.slow
def test_a_broken_attempt_that_was_replaced_does_not_explain_a_hold(week):
    add_to_zip("Student One_1_assignsubmission_file/sums.ipynb", '{"cells": [')
    write("semester.toml", SEMESTER.replace("late_penalty =", "#").replace("due =", "#"))
    said = week("sums all.zip in")
    assert "Student One: a written answer has no mark" in said
    assert "not graded, because" not in said
