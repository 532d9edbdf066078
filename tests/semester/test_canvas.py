"""Canvas's file names, N/A cells, test student and final column, through `week` and `semester`."""

import csv
import io
import json
from pathlib import Path
from zipfile import ZipFile

import pytest

from dslab.marks.platforms.canvas import with_canvas_users
from dslab.marks.platforms.origins import origins, split_upload
from dslab.marks.platforms.roster import Roster
from dslab.semester.cli import main as semester_main
from dslab.week.cli import main as week_main
from tests.grading.assignments import sheet


def notebook(result):
    answer = sheet.answer("majority", f"def majority(n):\n    return {result}")
    return json.dumps(sheet.notebook() | {"cells": [answer, sheet.check("even", "assert majority(4) == 3", 2)]})


RIGHT, WRONG = notebook("n // 2 + 1"), notebook("(n + 1) // 2")


def zipped(files):
    with ZipFile(buffer := io.BytesIO(), "w") as archive:
        for name, data in files.items():
            archive.writestr(name, data)
    return buffer.getvalue()


def gradebook(cells=("", "", "", ""), more=()):
    rows = [["Student", "ID", "SIS Login ID", "Section", "hw1 (502)", *more], ["Points Possible", "", "", "", "2.00"]]
    rows += [[f"{name}, Student", str(11 + at), f"s{name.lower()}", "DS", cells[at]] for at, name in enumerate("ABCD")]
    return [*rows, ["Student, Test", "99", "0a" * 20, "DS", ""]]


def export(rows, delimiter=","):
    with Path("class.csv").open("w", newline="") as file:
        csv.writer(file, delimiter=delimiter).writerows(row + [""] * (len(rows[0]) - len(row)) for row in rows)


PLAN = """class = "class.csv"
late_penalty = 10
confirm.canvas-late = true
[[work]]
name = "hw1"
weight = 100
reports = "reports"
assignment = "hw1.ipynb"
due = "2026-10-30 23:59"
"""


@pytest.fixture
def week(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    Path("hw1.ipynb").write_text(RIGHT)
    Path("semester.toml").write_text(PLAN)

    def run(files, rows, delimiter=","):
        export(rows, delimiter)
        Path("submissions.zip").write_bytes(zipped(files))
        arguments = ["hw1", "submissions.zip", "--semester", "semester.toml", "--workers", "1", "--allow-reduced"]
        status = week_main(arguments)
        said = " ".join("".join(capsys.readouterr()).split())
        # `week` catches a signal that was meant for pytest, and then leaves reports without results.
        assert status in (0, 2), f"grading was interrupted, or the machine failed: {said}"
        return said

    return run


def final_marks(entries=""):
    """Returns each student's total, or None if it is provisional."""
    Path("semester.toml").write_text(PLAN + entries)
    assert semester_main(["semester.toml", "--out", "marks"]) < 2
    rows = csv.DictReader(Path("marks/marks.csv").read_text("utf-8-sig").splitlines())
    return [float(row["total"]) if row["status"] == "final" else None for row in rows]


def read(path):
    return Path(path).read_text("utf-8")


@pytest.mark.parametrize(
    ("name", "user", "late"),
    [
        ("red_team_LATE_11_701_hw1", "11", True),
        ("team_12_11_701_hw1", "11", False),
        ("team_3_11_701_02_consensus", "11", False),
        ("lab_1_2_red_LATE_13_701_hw1", "13", True),
        ("team_2026_14_701_hw1", "14", False),
        ("team_11_12_701_hw1", "", False),
        ("astudent_11_701_20261234_hw1", "11", False),
        ("astudent_late_11_701_hw1", "11", True),
        ("astudent_11_12_701_hw1", "11", False),
        ("left_55_701_bstudent_12_702_hw1", "55", False),
        ("team_11_701_12_702_hw1", "11", False),
    ],
)
def test_the_gradebook_decides_which_number_is_the_user(name, user, late):
    origin = origins(with_canvas_users([{"name": name}], Roster(gradebook(), 0)))[name]
    assert (origin.platform, origin.number, origin.late) == ("canvas", user, late)


@pytest.mark.parametrize("group", ["team", "team_3", "lab_1_2", "red_team_LATE"])
@pytest.mark.parametrize("file", ["node.py", "02_consensus.ipynb", "20261234_hw1.ipynb"])
def test_realistic_ids_need_no_gradebook(group, file):
    assert split_upload(f"{group}_48213_991234_{file}") == (("canvas", group.removesuffix("_LATE"), "48213", ""), file)


@pytest.mark.parametrize("name", ["student_a_2026_10_30_hw1", "ds_hw_1_2026_fall/sa", "anon_x7Kq2_701_2026_hw1"])
def test_other_names_with_numbers_have_no_user(name):
    assert not origins([{"name": name}])[name].platform


@pytest.mark.slow
def test_groups_zips_and_the_test_student(week):
    files = {
        "team_12_11_701_hw1.zip": zipped({"hw1.ipynb": RIGHT, "notes.txt": "x"}),
        "red_team_LATE_13_702_20261234_hw1.ipynb": RIGHT,
    }
    assert "2 final, 2 held; 1 late" in week(files, gradebook())
    with ZipFile("reports/canvas-feedback.zip") as feedback:
        assert feedback.namelist() == ["team-12_11_701_feedback.zip", "red-team_LATE_13_702_feedback.ipynb"]
        with ZipFile(feedback.open("team-12_11_701_feedback.zip")) as inner:
            assert b"<html" in inner.read("feedback.html")
    said = week(files | {"studenttest_99_703_hw1.ipynb": WRONG}, gradebook())
    assert "2 final, 2 held; 1 late" in said and "update the list" not in said
    assert final_marks() == [100, None, 90, None]
    assert final_marks("teams = {}") == [100, 0, 90, 0]
    Path("teams.csv").write_text("login,team\nsa,Blue\nsb,Blue\nsc,Red\n")
    assert final_marks('teams = "teams.csv"') == [100, 100, 90, None]  # the fourth student is in no team


@pytest.mark.slow
def test_late_in_a_groups_name_costs_nothing(week):
    names = ["never_late_11_701", "too_late_LATE_12_702", "cstudent_late_13_703", "dstudent_14_704"]
    week({f"{name}_hw1.ipynb": RIGHT for name in names}, gradebook())
    assert final_marks() == [100, 90, 90, 100]


@pytest.mark.slow
@pytest.mark.parametrize("name", ["bstudent_12_link.html", "bstudent_LATE_12_text.html", "bstudent_12_702_hw1.pdf"])
def test_another_kind_of_submission_waits_for_a_notebook(week, name):
    files = {"astudent_11_701_hw1.ipynb": RIGHT, "astudent_11_700_notes.pdf": "x"}
    week(files | {name: "x"}, gradebook())
    assert final_marks() == [100, None, 0, 0]
    week(files | {"bstudent_12_703_hw1.ipynb": RIGHT}, gradebook())
    assert final_marks() == [100, 100, 0, 0]


@pytest.mark.slow
def test_a_name_that_fits_two_students_waits_for_its_owner(week):
    assert "`owners`" in week({"team_11_12_701_hw1.ipynb": RIGHT}, gradebook())
    assert final_marks()[:2] == [None, None]
    assert final_marks('owners = { "team_11_12_701_hw1" = "sb" }') == [0, 100, 0, 0]


@pytest.mark.slow
def test_unassigned_work_waits_for_a_decision(week):
    week({"astudent_11_701_hw1.ipynb": RIGHT}, gradebook(("N/A", "", "N/A", "")))
    assert final_marks() == [100, 0, None, 0]
    assert "Canvas shows N/A" in read("marks/summary.html")
    decision = '\nstudent = "sc"\nwork = "hw1"\nreason = "Agreed."\n'
    assert final_marks(f"[[adjustment]]{decision}points = 0") == [100, 0, 0, 0]
    final_marks(f"[[excused]]{decision}")
    assert "Canvas shows N/A" not in read("marks/summary.html")
    export(gradebook())
    assert final_marks() == [100, 0, 0, 0]


@pytest.mark.slow
def test_anonymous_grading_is_named_and_can_be_ended(week):
    files = {"anon_x7Kq2_701_hw1.ipynb": RIGHT, "LATE_anon_Pm3Zs_702_hw1.ipynb": RIGHT}
    said = week(files, gradebook(["N/A"] * 4))
    assert said.count("Canvas has anonymised") == 1 and "name each file" not in said
    assert final_marks() == [None] * 4
    assert "Canvas has anonymised" in read("marks/summary.html")
    week({"astudent_11_701_hw1.ipynb": RIGHT, "bstudent_LATE_12_702_hw1.ipynb": RIGHT}, gradebook())
    assert final_marks() == [100, 90, 0, 0]


@pytest.mark.slow
def test_the_final_mark_does_not_silently_become_an_assignment(week):
    week({"astudent_11_701_hw1.ipynb": RIGHT}, gradebook())
    for more in ([], ["Override Score"], ["Semester total (503)", "Override Score"]):
        export(gradebook(more=more))
        assert final_marks() == [100, 0, 0, 0]
        headings, _, first, *_ = csv.reader(read("marks/gradebook.csv").splitlines())
        assert (headings[4:], first[4:]) == (more[:1] or ["Semester total"], ["100"])
        assert ("as a new assignment" in read("marks/summary.html")) == (not more)


@pytest.mark.slow
@pytest.mark.parametrize(("title", "filled"), [("hw1 (502)", "hw1 (502)"), ("Other (502)", "hw1")])
def test_an_export_with_semicolons_gets_decimal_commas_in_the_right_column(week, title, filled):
    rows = gradebook()
    rows[0][4], rows[1][4] = title, "2,00"
    said = week({"astudent_11_701_hw1.ipynb": RIGHT, "bstudent_LATE_12_702_hw1-1.ipynb": RIGHT}, rows, ";")
    assert ("a new one was added" in said) == (title != filled)
    upload = csv.DictReader(read("reports/gradebook.csv").splitlines(), delimiter=";")
    assert {row["ID"]: row[filled] for row in upload if row["ID"]} == {"11": "2", "12": "1,8"}
    assert final_marks() == [100, 90, 0, 0]


@pytest.mark.slow
def test_blackboard_is_warned_of_the_new_column_too(week):
    headings = ["Last Name", "First Name", "Username", "Last Access", "Availability", "hw1 [Total Pts: 2 Score] |5551"]
    files = {
        "hw1_sa_attempt_2026-10-30-10-00-00_hw1.ipynb": RIGHT,
        "hw1_sa_attempt_2026-10-30-10-00-00.txt": "x",
        "hw1_sb_attempt_2026-11-01-10-00-00_hw1.ipynb": RIGHT,
    }
    week(files, [headings, *([name, "Student", f"s{name.lower()}", "", "Yes"] for name in "ABC")])
    assert final_marks() == [100, 80, 0]
    assert "Blackboard imports a new column as text" in read("marks/summary.html")


@pytest.mark.slow
def test_brightspace_has_its_times_in_the_folder_names(week):
    headings = ["OrgDefinedId", "Username", "Last Name", "First Name", "hw1 Points Grade <Numeric MaxPoints:2>"]
    rows = [[f"#900{at}", f"#s{name.lower()}", name, "Student", "", "#"] for at, name in enumerate("ABCD")]
    times = {"A": "Oct 30, 2026 1005 AM", "B": "31 October, 2026 905 AM", "C": "Oct 31, 2026 1205 AM"}
    files = {f"10{at}-55 - Student {name} - {times[name]}/hw1.ipynb": RIGHT for at, name in enumerate(times, 1)}
    week(files | {"index.html": "x"}, [[*headings, "End-of-Line Indicator"], *rows])
    assert final_marks() == [100, 90, 90, 0]


@pytest.mark.slow
def test_a_grading_periods_override_is_filled_and_an_ignored_column_is_no_assignment(week):
    week({"astudent_11_701_hw1.ipynb": RIGHT}, gradebook(more=["Override Score (Autumn)"]))
    assert final_marks() == [100, 0, 0, 0]
    headings, _, first, *_ = csv.reader(read("marks/gradebook.csv").splitlines())
    assert (headings[4:], first[4:]) == (["Override Score (Autumn)"], ["100"])
    Path("semester.toml").write_text(f'column = "Final Grade"\n{PLAN}')
    assert semester_main(["semester.toml", "--out", "other"]) == 0
    assert "ignores the column" in read("other/summary.html")
    assert "as a new assignment" not in read("other/summary.html")
