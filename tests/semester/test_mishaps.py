"""Everyday slips with files and numbers, each of which could make a wrong mark final."""

import shutil
import sys
import zipfile
from pathlib import Path

import pytest

from dslab.week.gradebook import main as gradebook
from tests.semester import test_week
from tests.semester.deciding import decide, write_semester
from tests.semester.made_up import ON_TIME, hand_in, moodle, status, work, worksheet, write
from tests.semester.shown_marks import HELD, feedback, final_marks, scores, uploaded, write_graded
from tests.semester.test_week import RIGHT, add_to_zip, mark_sheet, notebook, points

week = test_week.week
CLASS = "Name,Login,Email\nAnna Ek,anna,anna@uni.example\nBen Roth,ben,ben@uni.example\n"
ADJUSTMENT = '[[adjustment]]\nstudent = "ben"\nwork = "hw"\n{}\nreason = "Appeal."\n'
BOTH = [hand_in("anna", 10, 10), hand_in("ben", 10, 0)]


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def marks(hand_ins, lines=""):
    """Return the uploaded points by login, having checked that exactly the other students' totals are held."""
    write("class.csv", CLASS)
    write_graded("hw", hand_ins)
    write_semester('class = "class.csv"\n' + work("hw", 1, lines))
    assert gradebook(["hw", "class.csv", "--column", "hw", "--out", "upload.csv"]) == 0
    assert status(work("hw", 1, lines)) == 0
    cells = uploaded("upload.csv", "Login", "hw")
    assert final_marks() == {login: 5 * cells[login] if login in cells else HELD for login in ("anna", "ben")}
    return cells


@pytest.mark.parametrize(
    ("lines", "table", "right"),
    [
        (ADJUSTMENT.format("new_total = 85"), "", None),
        (ADJUSTMENT.format("points = 25"), "", None),
        ('marks = ["appeals.csv"]', "student,new total\nben,85\n", None),
        ('marks = ["appeals.csv"]', "student,bonus\nben,25\n", None),
        ('confirm.too-high = ["ben"]\n' + ADJUSTMENT.format("new_total = 22"), "", 22),
        ("extra_points = 2\n" + ADJUSTMENT.format("new_total = 22"), "", 22),
        ("extra_points = 2\n" + ADJUSTMENT.format("new_total = 20") + ADJUSTMENT.format("points = 3"), "", None),
        (ADJUSTMENT.format("points = -100"), "", 0),
    ],
)
def test_a_number_above_the_whole_work_is_held(lines, table, right):
    write("appeals.csv", table)
    assert marks(BOTH, lines).get("ben") == scores("hw").get("ben") == feedback("hw", "ben") == right


def test_so_are_such_points_for_work_that_was_marked_elsewhere():
    write("class.csv", CLASS)
    write("oral.csv", "student,points,bonus\nanna,20,1\nben,155,\n")
    assert status('[[work]]\nname = "oral"\nweight = 1\ntable = "oral.csv"\nmax_points = 20\nextra_points = 1') == 0
    assert final_marks() == {"anna": 105, "ben": HELD}


@pytest.mark.parametrize("name", ["ben-v2", "hw_ben_fixed", "ben2", "Ben Roth (1)"])
def test_a_stray_file_holds_the_student_whom_it_names(name):
    hand_ins = [*BOTH, hand_in(name, 10, 10)]
    assert marks(hand_ins) == scores("hw") == {"anna": 20}
    assert marks(hand_ins, f'owners = {{ "{name}" = "ben", ben = "" }}') == {"anna": 20, "ben": 20}


def test_a_stray_file_that_names_nobody_holds_nobody_who_has_handed_in():
    assert marks([*BOTH, hand_in("benedikt 2", 10, 10)]) == {"anna": 20, "ben": 10}
    assert feedback("hw", "benedikt 2") == 20


def test_a_second_folder_of_a_team_holds_its_members():
    hand_ins = [hand_in("owls", 10, 0, marking=3), hand_in("owls-v2", 10, 10, marking=3)]
    assert marks(hand_ins, 'teams = { owls = ["anna", "ben"] }') == {}


def test_another_assignments_worksheet_leaves_no_total_in_the_feedback():
    worksheet("sheet.csv", (11, "Anna Ek", "anna", ON_TIME), (12, "Ben Roth", "ben", ON_TIME), most=20)
    name = moodle("Ben Roth", 2)
    assert marks([hand_in(name, 10, 10)], 'worksheet = "sheet.csv"') == scores("hw") == {}
    assert feedback("hw", name) is None


def test_a_notebook_by_mail_replaces_an_upload_that_is_set_aside(capsys):
    worksheet("sheet.csv", (1, "Anna Ek", "anna", ON_TIME), (2, "Ben Roth", "ben", ON_TIME), most=20)
    upload, sheet = moodle("Ben Roth", 2), 'worksheet = "sheet.csv"\n'
    hand_ins = [hand_in(moodle("Anna Ek", 1), 10, 10), hand_in(upload, 10, 0), hand_in("ben", 10, 10)]
    assert marks(hand_ins, sheet) == {"anna": 20}
    assert "until you decide which one" in "".join(capsys.readouterr())
    assert marks(hand_ins, sheet + f'owners."{upload}" = ""') == {"anna": 20, "ben": 20}
    said = "".join(capsys.readouterr()) + Path("hw/index.html").read_text(encoding="utf-8")
    assert "no gradebook row matches" not in said and "no unique matching" not in said
    assert "left out of the feedback zip" in said
    with zipfile.ZipFile("hw/moodle-feedback.zip") as returned:  # Ben's old page shows 10 points, but he has 20
        assert [name.partition("_")[0] for name in returned.namelist()] == ["Anna-Ek"]


def test_a_replaced_hand_in_leaves_no_page_behind():
    marks([BOTH[0], hand_in("Ben Roth", 10, 10)])
    write("hw/students/mine.html", "A letter.")
    assert marks(BOTH)["ben"] == 10
    assert {path.stem for path in Path("hw/students").iterdir()} == {"anna", "ben", "mine"}
    assert {path.stem for path in Path("hw/gradescope").iterdir()} == {"anna", "ben"}


def grade_and_mark(week, hand_ins):
    """Grade without a deadline, and give each written answer 4 points on top of the checks' 6."""
    write_semester(test_week.SEMESTER.replace('due = "2026-10-30 23:59"\n', ""))
    week(f"sums {hand_ins}")
    mark_sheet("graded/sums/by-hand.csv", 4)
    week(f"sums {hand_ins}")


@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "win32", reason="Windows cannot grade a class")
def test_a_file_that_was_named_after_the_wrong_student_does_not_count_for_both(week):
    grade_and_mark(week, "in")
    assert points("Sheet 1") == ["10", ""]
    shutil.move("in/u1.ipynb", "in/u2.ipynb")
    assert "the reports have kept an earlier one" in week("sums in")
    assert "u1" not in scores("graded/sums") and points("Sheet 1")[0] == ""
    assert decide("graded/sums", "attempt", "right") == 1
    mark_sheet("graded/sums/by-hand.csv", "")
    assert "Student One: 10 on the platform, no points here" in week("sums in")


@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "win32", reason="Windows cannot grade a class")
def test_a_forgotten_folder_does_not_bring_back_the_broken_file_that_it_replaced(week):
    add_to_zip("Student One_1_assignsubmission_file/sums.ipynb", "{broken")
    add_to_zip("Student Two_2_assignsubmission_file/sums.ipynb", notebook(RIGHT))
    grade_and_mark(week, "all.zip in")
    assert "the reports have kept an earlier one" in week("sums all.zip")
    assert points("Sheet 1") == ["", "10"]
    week("sums all.zip in")
    assert points("Sheet 1") == ["10", "10"]
