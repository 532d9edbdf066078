"""A guessed or remembered fact may raise a question, but it never supplies points or a time."""

import os
import re
import sys
from datetime import UTC, datetime
from pathlib import Path

import pytest

from tests.semester.deciding import add_row, asked, decide, rows
from tests.semester.lab_class import (
    BLANK,
    BROKEN,
    FULL,
    HALF,
    B,
    download_moodle_zip,
    download_worksheet,
    marks,
    moodle,
    pack,
    plan,
    points,
    text_of,
    totals,
    week,
    write,
)
from tests.semester.played import commands

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform == "win32", reason="Windows grades no class")]
HELD = (None, None)
C = ("c", 9, HALF)


@pytest.fixture(autouse=True)
def _in_a_class(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    plan('worksheet = "lab-sheet.csv"')


def saved_on(day, path):
    saved = datetime(2026, 11, day, 13, tzinfo=UTC).timestamp()
    os.utime(path, (saved, saved))


def choose(which="kept attempt"):
    """Answer the open row with the code that its evidence gives."""
    (row,) = [row for row in rows("lab") if row["reason"] == "attempt" and not row["decision"]]
    code = re.search(rf"The {which} ([a-z]{{6}})", row["evidence"])[1]
    decide("lab", "attempt", code)


def test_an_e_mail_does_not_borrow_the_time_of_an_upload():
    write("mail/a.ipynb", FULL)
    download_worksheet(("a", 13, BLANK), B)
    download_moodle_zip(("a", 13, BLANK), B)
    week("mail")
    assert marks() == HELD and points("b") == 20
    decide("lab", "time", "on time")
    week("mail")
    assert marks() == (20, 100)


def test_a_student_with_an_upload_and_an_e_mail_is_asked_only_which_one_counts():
    write("mail/a.ipynb", FULL)
    download_worksheet(("a", 9, HALF), B)
    download_moodle_zip(("a", 9, HALF), B)
    assert "Canvas" not in week("mail")
    assert asked("lab") == [("a", "attempt", "attempt")]


def test_a_late_e_mail_brings_no_word_about_the_platforms_extensions():
    write("mail/a.ipynb", FULL)
    download_worksheet(B, C)
    download_moodle_zip(B, C)
    week("mail")
    decide("lab", "time", "at 2026-11-11 12:00")
    assert "extensions" not in week("mail") and points() == 18


@pytest.mark.parametrize("year", [2025, 2027])
def test_a_decided_time_in_the_wrong_year_is_held(year):
    write("mail/a.ipynb", FULL)
    download_worksheet(B, C)
    download_moodle_zip(B, C)
    week("mail")
    decide("lab", "time", f"at {year}-11-09 12:00")
    assert "more than 60 days" in week("mail")
    assert marks() == HELD and points("b") == 20
    decide("lab", "lateness", "at 2026-11-09 12:00")
    week("mail")
    assert marks() == (20, 100)


def test_a_worksheet_that_is_older_than_the_zip_holds_the_work_until_a_new_one_comes():
    download_worksheet(("a", 9, HALF), B)
    saved_on(10, "lab-sheet.csv")
    download_moodle_zip(("a", 13, FULL), B)
    week()
    assert [(row["student"], row["reason"]) for row in rows("lab")] == [("everybody", "worksheet")]
    assert set(totals().values()) == {None}
    download_worksheet(("a", 13, FULL), B)
    week()
    assert marks() == (14, 70)


def test_an_old_worksheet_does_not_matter_before_the_deadline():
    download_worksheet(("a", 8, FULL), B)
    saved_on(8, "lab-sheet.csv")
    download_moodle_zip(("a", 8, FULL), B)
    week()
    assert marks() == (20, 100)


def test_a_submission_that_moodle_no_longer_lists_counts_only_by_a_decision():
    moodle(("a", 9, FULL), B, C)
    moodle(B, C)
    assert marks() == HELD and points("b") == 20
    choose()
    week()
    assert marks() == (20, 100)


@pytest.mark.parametrize("upload", [("a", 9, BLANK), ("a", 9, BROKEN), ("a", 13, FULL), ("a", 7, HALF)])
def test_a_kept_attempt_is_chosen_together_with_its_time(upload):
    moodle(("a", 8, FULL), B)
    moodle(upload, B)
    assert marks() == HELD
    choose("(?:kept )?attempt")
    week()
    assert marks() == (20, 100)


def test_a_kept_attempt_that_spends_fewer_late_days_is_better():
    plan('worksheet = "lab-sheet.csv"', top="late_days = 3")
    moodle(("a", 9, FULL), B)
    moodle(("a", 12, FULL.replace("n + 1", "1 + n")), B)
    assert marks() == HELD


def test_a_file_from_a_folder_is_kept_when_another_one_takes_its_name():
    plan("late_penalty = 0")
    download_moodle_zip(B, C)
    write("mail/a.ipynb", FULL)
    week("mail")
    write("mail/a.ipynb", HALF)
    week("mail")
    assert marks() == (10, 50)
    write("mail/a.ipynb", BLANK)
    week("mail")
    assert marks() == HELD
    (row,) = rows("lab")
    decide("lab", "attempt", re.search(r"attempt ([a-z]{6}) [^.]* gives 20 points", row["evidence"])[1])
    week("mail")
    assert marks() == (20, 100)


def test_a_forgotten_download_stops_the_command_and_changes_nothing():
    moodle(B, C, ("d", 9, FULL))
    before = {path: path.read_bytes() for path in Path("lab").rglob("*") if path.is_file()}
    write("mail/a.ipynb", FULL)
    done = commands.run("week", "lab", "mail")
    assert done.status == 2 and re.search(r"week lab \S*in\.zip mail", done.said)
    assert {path: path.read_bytes() for path in Path("lab").rglob("*") if path.is_file()} == before


def test_an_ignored_upload_does_not_bring_back_a_kept_one_by_itself():
    moodle(("a", 8, FULL), B)
    moodle(("a", 9, HALF), B)
    page = Path("lab/index.html").read_text("utf-8")
    code = re.search(r"\b([a-z]{6})</code> at 2026-11-09", page[page.index('id="students"') :])[1]
    add_row("lab", "a", "ignore", code)
    week()
    assert marks() == HELD


def in_groups(*groups):
    """Let the class submit in these groups, of which only the Owls have uploaded anything."""
    plan('worksheet = "lab-sheet.csv"\nlate_penalty = 0')
    download_worksheet(*((login, 9, FULL) for login, group in zip("abcd", groups, strict=True) if group == "Owls"))
    lines = Path("lab-sheet.csv").read_text().splitlines()
    cells = zip(lines, ["Group", *groups], strict=True)
    write("lab-sheet.csv", "".join(f"{line},{group}\n" for line, group in cells))
    pack({"Owls_1_assignsubmission_file/lab.ipynb": FULL})


def test_a_file_that_one_member_of_a_moodle_group_has_sent_holds_the_others():
    in_groups("Owls", "Owls", "Bats", "Bats")
    write("mail/c.ipynb", HALF)
    week("mail")
    assert totals() == {"a": 100, "b": 100, "c": 50, "d": None}


def test_the_best_attempt_does_not_keep_the_time_of_an_old_worksheet():
    plan('worksheet = "lab-sheet.csv"\nattempt = "best"')
    download_worksheet(("a", 9, HALF), B)
    download_moodle_zip(("a", 13, FULL), B)  # the worksheet's date does not show that it is the older file
    week()
    moodle(("a", 13, FULL), B)
    assert marks() == HELD
    decide("lab", "attempt", "right")
    week()
    assert marks() == (14, 70)


def test_a_forgotten_folder_does_not_end_the_question_which_file_counts():
    write("mail/a.ipynb", FULL)
    download_worksheet(("a", 9, HALF), B)
    download_moodle_zip(("a", 9, HALF), B)
    saved_on(8, "mail/a.ipynb")
    week("mail")
    week()
    assert marks() == HELD


def test_a_total_for_a_pdf_lapses_only_if_the_pdf_changes():
    def download(pdf, classmates):
        download_worksheet(("a", 9, ""), B)
        files = {"Student A_1_assignsubmission_file/lab.pdf": pdf}
        pack(files | {"Student B_2_assignsubmission_file/lab.ipynb": classmates}, 9)
        week("--gradebook", "lab-sheet.csv")

    download("%PDF-1.7", HALF)
    decide("lab", "problem", "12")
    download("%PDF-1.7", HALF)
    download("%PDF-1.7", FULL)
    assert marks() == (12, 60)
    download("%PDF-1.7, corrected", FULL)
    assert marks() == HELD


def test_a_student_with_two_rival_hand_ins_is_counted_once():
    write("mail/a.ipynb", FULL)
    download_worksheet(("a", 9, HALF), B)
    download_moodle_zip(("a", 9, HALF), B)
    said = week("mail", "--gradebook", "lab-sheet.csv")
    assert "lab: 1 final, 1 held," in said
    (row,) = rows("lab")
    assert '"right" if no hand-in should count, which gives no points' in row["evidence"]


def test_a_sent_file_holds_the_groupmate_even_if_the_other_groups_have_one_member():
    in_groups("Owls", "Larks", "Bats", "Bats")
    write("mail/c.ipynb", HALF)
    week("mail")
    assert totals() == {"a": 100, "b": 0, "c": 50, "d": None}


def test_a_member_whom_owners_leaves_out_of_the_groups_upload_is_not_held():
    in_groups("Owls", "Owls", "Bats", "Bats")
    plan('worksheet = "lab-sheet.csv"\nlate_penalty = 0\nowners = { "Bats_2_assignsubmission_file" = "c" }')
    pack({"Owls_1_assignsubmission_file/lab.ipynb": FULL, "Bats_2_assignsubmission_file/lab.ipynb": HALF})
    week()
    assert totals() == {"a": 100, "b": 100, "c": 50, "d": 0}


def test_a_groups_upload_still_counts_for_the_others_if_one_members_own_file_is_chosen():
    in_groups("Owls", "Owls", "Bats", "Bats")
    write("mail/a.ipynb", HALF)
    week("mail")
    (row,) = rows("lab")
    decide("lab", "attempt", re.search(r"attempt ([a-z]{6}) \(a\)", row["evidence"])[1])
    week("mail")
    assert totals() == {"a": 50, "b": 100, "c": 0, "d": 0}
    (page,) = Path("lab/students").glob("Owls*")
    assert "does not count" not in text_of(page) and "If a member's points differ" in text_of(page)


def test_the_row_says_that_choosing_an_attempt_also_chooses_its_earlier_time():
    moodle(("a", 9, FULL), B)
    moodle(("a", 13, FULL), B)
    write("mail/a.ipynb", HALF)
    week("mail")
    (row,) = rows("lab")
    assert "came at 2026-11-13 12:00 (an earlier worksheet said 2026-11-09 12:00, which counts if" in row["evidence"]


def test_a_decided_on_time_is_not_shown_as_a_time_of_arrival():
    moodle(("a", 9, HALF), B)
    moodle(("a", 13, FULL), B)
    assert "at 2026-11-13 12:00" in text_of("lab/index.html")
    add_row("lab", "a", "time", "on time")
    week()
    assert marks() == (20, 100)
    assert "at 2026-11-10 18:00" not in text_of("lab/index.html")


def test_a_run_whose_own_answers_fail_leaves_the_list_of_attempts_alone():
    moodle(("a", 9, HALF), B)
    before = Path("lab/attempts/kept.json").read_bytes()
    plan('worksheet = "lab-sheet.csv"', check="assert double(4) == 9")
    download_moodle_zip(("a", 13, FULL), B)
    refused = commands.run("week", "lab", "in.zip")
    assert refused.status == 2 and "Your own answers score" in refused.said
    assert Path("lab/attempts/kept.json").read_bytes() == before
