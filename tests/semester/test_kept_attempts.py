"""The reports keep every attempt, so that no later download can turn a right mark into a wrong one."""

import json
import re
import shutil
import sys

import pytest

from tests.semester.deciding import add_row, asked, decide
from tests.semester.lab_class import (
    BLANK,
    FULL,
    HALF,
    WRONG,
    B,
    blackboard,
    download_moodle_zip,
    download_worksheet,
    marks,
    moodle,
    notebook,
    pack,
    plan,
    points,
    text_of,
    totals,
    week,
    write,
)

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform == "win32", reason="Windows grades no class")]
HELD = (None, None)


@pytest.fixture(autouse=True)
def _in_a_class(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    plan()


SAVED_AGAIN = json.dumps(json.loads(FULL), indent=1)
CANVAS = "Student,ID,SIS Login ID,lab (88)\n    Points Possible,,,20\n" + "".join(
    f'"{login.upper()}, Student",{number},{login},\n' for number, login in enumerate("abcd", 131)
)


def again_on_moodle():
    return week("--gradebook", "lab-sheet.csv")


def code_of(day):
    """Return the code that the front page gives a's attempt of this day."""
    students = text_of("lab/index.html").partition("Notes Attempt")[2]
    return re.search(rf"\b([a-z]{{6}}) at 2026-11-{day:02}", students)[1]


@pytest.mark.parametrize(
    ("uploads", "on_blackboard", "on_moodle"),
    [
        ([(12, FULL)], 16, 16),
        ([(9, FULL), (13, FULL)], 20, None),
        ([(9, FULL), (13, SAVED_AGAIN)], 20, None),
        ([(8, FULL), (9, BLANK)], 20, None),
        ([(8, FULL), (9, HALF)], 10, 10),
        ([(8, HALF), (12, FULL)], 16, 16),
        ([(8, FULL), (9, HALF), (13, FULL)], 20, None),
        ([(8, HALF), (12, FULL), (13, HALF)], 10, None),
        ([(9, FULL), (13, notebook("return 1 + n"))], None, None),
    ],
    ids=["late", "same file", "same answers", "blank", "worse", "better", "A B A", "B A B", "as good but late"],
)
def test_the_last_answers_count_from_their_first_upload_if_the_download_has_it(uploads, on_blackboard, on_moodle):
    uploads = [("a", day, text) for day, text in uploads]
    blackboard(*uploads, B)
    assert points() == on_blackboard
    shutil.rmtree("lab")
    for upload in uploads:
        moodle(upload, B)
    assert points() == on_moodle


def test_the_best_attempt_may_be_one_that_moodle_no_longer_has():
    plan('attempt = "best"')
    moodle(("a", 9, FULL), B)
    moodle(("a", 13, HALF), B)
    assert points() == 20


def test_a_repaired_check_regrades_the_attempts_of_earlier_downloads():
    plan('attempt = "best"', check="assert double(4) == 8 and double.__code__.co_consts[-1] == 2")
    moodle(("a", 8, notebook(double="return n + n")), B)
    moodle(("a", 9, HALF), B)
    assert points() == 10
    plan('attempt = "best"')
    again_on_moodle()
    assert points() == 20


def test_a_new_worksheet_beside_an_old_zip_is_no_repeated_upload():
    moodle(("a", 9, HALF), B)
    download_worksheet(("a", 12, FULL), B)
    assert "the zip is older" in again_on_moodle() and points() is None
    moodle(("a", 12, FULL), B)
    assert points() == 16


def test_new_answers_beside_an_old_worksheet_do_not_get_its_time():
    moodle(("a", 9, HALF), B)
    download_moodle_zip(("a", 12, FULL), B)
    assert "submission time is still" in again_on_moodle() and points() is None
    moodle(("a", 12, FULL), B)
    assert points() == 16


def test_an_old_zip_is_noticed_at_the_first_grading():
    download_moodle_zip(("a", 9, HALF), B)
    download_worksheet(("a", 12, FULL), B)
    assert "the zip is older" in again_on_moodle() and marks() == (None, None)


@pytest.mark.parametrize(("question", "day"), [("attempt", 7), ("ignore", 8)])
def test_an_attempt_can_be_chosen_or_ignored_until_its_answers_come_again(question, day):
    uploads = [("a", 7, FULL), ("a", 8, HALF)]
    blackboard(*uploads, B)
    assert points() == 10 and "worth 20 points" in text_of("lab/index.html")
    add_row("lab", "a", question, code_of(day))
    week()
    assert marks() == (20, 100)
    blackboard(*uploads, ("a", 10, HALF if question == "ignore" else WRONG), B)
    assert marks() == (None, None)


def test_choosing_an_attempt_does_not_hide_one_that_arrives_with_the_decision():
    uploads = [("a", 7, HALF), ("a", 8, notebook("return n", "return n + n")), B]
    blackboard(*uploads)
    add_row("lab", "a", "attempt", code_of(7))
    assert "new upload" in blackboard(*uploads, ("a", 10, FULL)) and points() is None


def test_a_wrong_download_has_no_effect_once_the_right_one_is_passed():
    moodle(("a", 9, HALF), ("b", 9, HALF))
    moodle(("a", 8, FULL), ("b", 8, FULL))
    assert [points(who) for who in "ab"] == [20, 20]


def test_a_last_attempt_without_points_waits_for_a_decision():
    moodle(("a", 8, FULL), B)
    moodle(("a", 9, WRONG), B)
    assert asked("lab") == [("a", "attempt", "attempt")]
    decide("lab", "attempt", code_of(8))
    again_on_moodle()
    assert points() == 20


def test_a_blank_notebook_spends_no_late_days():
    plan(top="late_days = 2", names=("lab", "lab2"))
    blackboard(("a", 12, BLANK), B)
    blackboard(("a", 19, FULL), B, name="lab2")
    assert points(name="lab2") == 20


def test_canvas_orders_attempts_by_their_numbers_and_may_rename_a_student():
    write("class.csv", CANVAS)
    pack({"astudent_131_777_lab-1.ipynb": FULL, "bstudent_132_502_lab.ipynb": FULL})
    week()
    write("class.csv", CANVAS.replace("A, Student", "Z, Student"))
    pack({"zstudent_131_500_lab.ipynb": HALF, "bstudent_132_502_lab.ipynb": FULL})
    assert "from an older download" in week()
    assert totals() == {"a": None, "b": 100, "c": 0, "d": 0}


def test_a_number_in_the_name_of_a_file_renames_nobody():
    write("class.csv", CANVAS)
    pack({"astudent_131_501_x_132_777_lab.ipynb": FULL, "bstudent_132_502_lab.ipynb": HALF})
    week()
    assert [totals()[who] for who in "ab"] == [100, 50]


def test_a_canvas_group_holds_those_who_may_be_in_it():
    write("class.csv", CANVAS)
    pack({"owls_131_501_lab.ipynb": FULL, "bstudent_132_502_lab.ipynb": FULL})
    week()
    assert totals() == {"a": 100, "b": 100, "c": None, "d": None}


def test_a_notebook_by_e_mail_gets_its_time_from_a_decision_and_its_feedback_is_not_forgotten():
    write("mail/a.ipynb", FULL)
    download_worksheet(B, ("c", 9, HALF))
    download_moodle_zip(B, ("c", 9, HALF))
    week("mail", "--gradebook", "lab-sheet.csv")
    assert decide("lab", "time", "at 2026-11-11 12:00") == 1
    week("mail", "--gradebook", "lab-sheet.csv")
    assert points() == 18 and re.search(r"Student A: left out of the feedback zip.*yourself", text_of("lab/index.html"))
