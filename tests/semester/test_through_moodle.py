"""The way through Moodle where it once gave a wrong final mark, or damaged what a tutor wrote.

Unless a test says otherwise, Moodle calls the work "Homework 1", and the class list is an export of its gradebook.
"""

import html
import re
import shutil
import sys
from datetime import timedelta
from pathlib import Path

import pytest

from tests.marks.test_moodle import INPUTS, download  # noqa: F401 (a fixture)
from tests.semester.played import commands
from tests.semester.played.lecturer import SEMESTER, Lecturer
from tests.semester.played.ledger import HALF, RIGHT, WRONG, Work
from tests.semester.played.moodle import Moodle
from tests.semester.played.oracle import DIFFERENCE, lines_on
from tests.semester.played.platform_events import COMMENTS
from tests.semester.played.platforms import DUE, TOTAL, read_table

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform == "win32", reason="Windows grades no class")]
OPEN = "provisional"


@pytest.fixture
def title():
    return "Homework 1"


@pytest.fixture
def hw1():
    return Work("hw1")


@pytest.fixture
def moodle(hw1, title):
    return Moodle([hw1, Work("hw2")], {"hw1": title, "hw2": "Homework 2"})


@pytest.fixture
def lecturer(moodle, hw1, tmp_path, monkeypatch):
    """s1 has handed in a right answer, s2 one for 4 points, and s3 nothing."""
    monkeypatch.chdir(tmp_path)
    lecturer = Lecturer(moodle)
    for student, letter in enumerate("ÄBC", 1):
        lecturer.enrol(student, f"Student {letter}")
    lecturer.download_class()
    lecturer.works.append(hw1)
    lecturer.hand_in(hw1, 1, RIGHT)
    lecturer.hand_in(hw1, 2, HALF)
    yield lecturer
    print(*lecturer.log, sep="\n")


def week(lecturer):
    """Download, grade and upload the latest work as the manual says, and return what the students see."""
    work, moodle = lecturer.works[-1], lecturer.platform
    lecturer.download(work)
    lecturer.run("week", work.name, f"{work.name}.zip")
    moodle.upload(f"reports/{work.name}/gradebook.csv", work)
    moodle.upload_feedback(f"reports/{work.name}/moodle-feedback.zip", work)
    return [moodle.cells[work.name].get(student) for student in moodle.names]


def totals(lecturer):
    lecturer.run(*SEMESTER)
    return [float(row["total"]) if row["status"] == "final" else OPEN for row in lecturer.final_rows().values()]


def connect(lecturer):
    """Export the gradebook, and give its titles in the semester file."""
    lecturer.columns = dict(lecturer.platform.titles)
    lecturer.download_class()


def is_lateness_named(lecturer, student):
    return any(re.search(r"\blate\b", line) for line in lines_on(lecturer, student))


def test_two_good_weeks(lecturer, moodle, hw1):
    """They have accents, namesakes, lateness, two files, a resubmission, an extension and a typed mark."""
    for student, letter in enumerate("CÉFGH", 4):
        lecturer.enrol(student, f"Student {letter}")
    lecturer.download_class()
    for student, answer in {3: RIGHT, 4: HALF, 5: RIGHT, 6: RIGHT, 7: HALF}.items():
        lecturer.hand_in(hw1, student, answer, days_late=2 if student == 5 else 0)
    hw1.handed_in[6] = hw1.handed_in[6]._replace(first_try=HALF)
    assert week(lecturer) == [10, 4, 10, 4, 8, 10, 4, None]
    lecturer.hand_in(hw1, 7, RIGHT, days_late=3)
    lecturer.type_mark(hw1, 2, 8)
    moodle.extensions["hw1", 5] = DUE + timedelta(days=2)
    assert week(lecturer) == [10, 8, 10, 4, 10, 10, 7, None]
    lecturer.settle(hw1, 2, "accept")
    assert week(lecturer) == [10, 8, 10, 4, 10, 10, 7, None]
    lecturer.works.append(hw2 := moodle.works[1])
    for student, answer in {1: RIGHT, 3: HALF, 4: RIGHT}.items():
        lecturer.hand_in(hw2, student, answer)
    assert week(lecturer) == [10, None, 4, 10, None, None, None, None]
    connect(lecturer)
    assert totals(lecturer) == [100, 40, 70, 70, 50, 50, 35, 0] and not DIFFERENCE.search(lecturer.last.warnings)
    moodle.upload_totals("marks/gradebook.csv")
    assert list(moodle.cells[TOTAL].values()) == [100, 40, 70, 70, 50, 50, 35, 0]


@pytest.mark.parametrize("title", ["Homework 1", "hw1"])
def test_a_mark_typed_in_the_gradebook_waits_whichever_download_is_newer(lecturer, hw1):
    week(lecturer)
    lecturer.override(hw1, 2, 8)  # an appeal
    lecturer.override(hw1, 3, 7)  # work that came by mail
    assert week(lecturer) == [10, 8, 7] and lines_on(lecturer, 2) and lines_on(lecturer, 3)
    assert totals(lecturer) == [100, OPEN, OPEN]
    connect(lecturer)
    for _ in ("the gradebook is newer", "the worksheet is newer"):
        assert totals(lecturer) == [100, OPEN, OPEN] and lines_on(lecturer, 2, 8, 4) and lines_on(lecturer, 3, 7)
        week(lecturer)
    totals(lecturer)
    lecturer.settle(hw1, 2, "overrule")
    lecturer.settle(hw1, 3, "accept")
    assert totals(lecturer) == [100, 40, 70]


def test_a_locked_row_waits_although_the_gradebook_has_another_title(lecturer, hw1):
    week(lecturer)
    lecturer.override(hw1, 2, 8)
    week(lecturer)
    lecturer.download_class()
    assert totals(lecturer) == [100, OPEN, 0]


def test_a_locked_row_with_our_mark_is_final_once_the_gradebook_shows_it(lecturer, hw1):
    week(lecturer)
    lecturer.override(hw1, 2, 4)
    connect(lecturer)
    week(lecturer)
    assert totals(lecturer) == [100, OPEN, 0]
    lecturer.download_class()
    assert totals(lecturer) == [100, 40, 0] and not lecturer.last.warnings


def test_a_mark_typed_weeks_later_is_found_by_the_line_that_connects_the_column(lecturer, hw1):
    week(lecturer)
    lecturer.type_mark(hw1, 2, 8)
    lecturer.download_class()
    totals(lecturer)
    (lecturer.columns["hw1"],) = re.findall(r'hw1.*`column = "([^"]+)"`', lecturer.last.warnings)
    assert totals(lecturer) == [100, OPEN, 0] and lines_on(lecturer, 2, 8, 4)
    lecturer.settle(hw1, 2, "accept", 8)
    assert totals(lecturer) == [100, 80, 0] and not lecturer.last.warnings


def test_an_empty_title_says_that_the_gradebook_lacks_the_work(lecturer, hw1):
    week(lecturer)
    lecturer.download_table(hw1)
    lecturer.download_class()
    assert totals(lecturer) == [100, 40, 0] and "hw1" in lecturer.last.warnings
    lecturer.columns["hw1"] = ""
    assert totals(lecturer) == [100, 40, 0] and not lecturer.last.warnings


def test_marks_that_were_never_uploaded_are_named_and_final(lecturer, hw1):
    lecturer.download(hw1)
    lecturer.week(hw1)
    connect(lecturer)
    assert totals(lecturer) == [100, 40, 0] and not lines_on(lecturer, 3)
    assert all("not uploaded" in "".join(lines_on(lecturer, student)) for student in (1, 2))


def test_an_earlier_upload_waits_until_a_download_shows_the_later_one(lecturer, hw1):
    week(lecturer)
    connect(lecturer)
    hw1.adjustment[2] = 3
    assert week(lecturer) == [10, 7, None]
    lecturer.download_table(hw1)
    assert totals(lecturer) == [100, OPEN, 0] and lines_on(lecturer, 2, 4, 7)
    lecturer.download_class()
    assert totals(lecturer) == [100, 70, 0] and not lecturer.last.warnings


def test_moodles_own_penalty_is_a_difference_that_no_worksheet_hides(lecturer, moodle, hw1):
    lecturer.hand_in(hw1, 2, RIGHT, days_late=1)
    moodle.penalise("hw1", 2, 2)
    assert week(lecturer) == [10, 7, None]
    connect(lecturer)
    for _ in ("the gradebook is newer", "the worksheet is newer"):
        assert totals(lecturer) == [100, OPEN, 0] and lines_on(lecturer, 2, 7, 9)
        assert week(lecturer) == [10, 7, None]


def test_an_accepted_penalty_is_not_taken_off_again(lecturer, moodle, hw1):
    lecturer.hand_in(hw1, 2, RIGHT, days_late=1)
    moodle.penalise("hw1", 2, 2)
    week(lecturer)
    connect(lecturer)
    totals(lecturer)
    lecturer.settle(hw1, 2, "accept", 7)
    assert week(lecturer) == [10, 7, None]
    lecturer.download_class()
    assert totals(lecturer) == [100, 70, 0]


def test_an_upload_leaves_the_tutors_comments(lecturer, moodle, hw1):
    week(lecturer)
    comments = {("hw1", student): comment for student, comment in enumerate(COMMENTS, 1)}
    moodle.comments, hw1.adjustment[2] = dict(comments), 3
    assert week(lecturer) == [10, 7, None] and moodle.comments == comments


def test_a_deadline_that_moved_only_in_moodle_is_named(lecturer, moodle, hw1):
    moodle.days_moved["hw1"] = 3
    lecturer.hand_in(hw1, 3, RIGHT, days_late=3)
    assert week(lecturer) == [10, 4, None] and is_lateness_named(lecturer, 3) and not lines_on(lecturer, 1)
    hw1.days_moved = 3
    assert week(lecturer) == [10, 4, 10] and not is_lateness_named(lecturer, 3)


def test_lateness_in_moodle_is_named_if_the_semester_file_has_no_deadline(lecturer, hw1):
    lecturer.top_lines, hw1.days_moved = ["late_penalty = 10"], None
    lecturer.hand_in(hw1, 3, RIGHT, days_late=7)
    assert week(lecturer) == [10, 4, None] and is_lateness_named(lecturer, 3) and not lines_on(lecturer, 1)


def test_a_later_cut_off_is_no_extension(lecturer, moodle, hw1):
    moodle.cut_offs["hw1", 3] = DUE + timedelta(days=9)
    lecturer.hand_in(hw1, 3, RIGHT, days_late=7)
    assert week(lecturer) == [10, 4, 3]
    connect(lecturer)
    assert totals(lecturer) == [100, 40, 30]


def test_a_total_above_100_is_named_and_does_not_stop_the_import(lecturer, moodle):
    lecturer.top_lines += ['[[adjustment]]\nstudent = "s1@example.org"\npercent = 1\nreason = "Bonus."']
    week(lecturer)
    connect(lecturer)
    assert totals(lecturer) == [101, 40, 0] and lines_on(lecturer, 1)
    moodle.upload_totals("marks/gradebook.csv")
    assert moodle.cells[TOTAL] == {1: 100, 2: 40, 3: 0}
    lecturer.download_class()
    assert totals(lecturer) == [101, 40, 0]


def test_letters_for_moodles_gradebook_get_a_warning(lecturer):
    lecturer.top_lines += ['grade_column = "Semester grade"', "pass = 50", "[scale]", "A = 50", "F = 0"]
    week(lecturer)
    connect(lecturer)
    assert totals(lecturer) == [100, 40, 0] and "scale" in lecturer.last.warnings


def test_of_two_files_moodle_gets_the_page_that_counts(lecturer, moodle, hw1):
    hw1.handed_in[2] = hw1.handed_in[2]._replace(first_try=WRONG)
    for points in (4, 10):
        assert week(lecturer)[1] == points
        (page,) = moodle.pages["hw1", 2].values()
        text = html.unescape(re.sub(r"(?s)<(style|script).*?</\1>|<[^>]*>", " ", page))
        assert re.search(r"(\d+)\s+of\s+10", text)[1] == str(points)
        lecturer.hand_in(hw1, 2, RIGHT)


def test_a_second_attempt_is_late_until_it_gets_an_extension(lecturer, moodle, hw1):
    week(lecturer)
    moodle.reopen(hw1, 2)
    assert week(lecturer) == [10, None, None]  # the worksheet no longer has the time of that hand-in
    lecturer.hand_in(hw1, 2, RIGHT, days_late=7)
    lecturer.policies.remove("attempt")
    assert week(lecturer) == [10, None, None] and lines_on(lecturer, 2, 4)  # lateness would leave 3 of these
    moodle.extensions["hw1", 2] = DUE + timedelta(days=7)
    assert week(lecturer) == [10, 10, None]
    connect(lecturer)
    assert totals(lecturer) == [100, 100, 0]


@pytest.mark.parametrize("title", ["Assignment 2", "02-consensus"])
def test_the_export_of_a_real_moodle_is_compared_under_any_title(download, title, tmp_path, monkeypatch):  # noqa: F811
    """It shows 3.80 and 0.40 for two students who have 14 points here, and nothing for one who has 34."""
    monkeypatch.chdir(tmp_path)
    download("solo-slim")
    shutil.copy(INPUTS / "solo-worksheet.csv", "sheet.csv")
    Path("class.csv").write_text((INPUTS / "gradebook.csv").read_text("utf-8").replace("Assignment 2", title), "utf-8")
    lines = ['class = "class.csv"', "late_penalty = 10", "[[work]]", 'name = "02-consensus"', "weight = 1"]
    lines += ['due = "2026-12-15 23:59"', 'worksheet = "sheet.csv"', 'reports = "R"']
    Path("semester.toml").write_text("\n".join(lines), "utf-8")
    assert commands.run("gradebook", "R", "sheet.csv", "--column", "Grade", "--out", "filled.csv").status == 0
    offered = re.findall(r'`(column = "[^"]+")`', commands.run(*SEMESTER).warnings)
    assert len(offered) == (0 if title == "02-consensus" else 1)
    Path("semester.toml").write_text("\n".join(lines + offered), "utf-8")
    warnings = commands.run(*SEMESTER).warnings
    statuses = {row["email"][:2]: row["status"] for row in read_table("marks/marks.csv")}
    assert statuses == {f"s{student}": OPEN if student in (5, 6) else "final" for student in range(1, 10)}
    assert re.search(r"Zoë.*3\.8.*14", warnings) and re.search(r"张.*0\.4.*14", warnings)
    assert re.search(r"Jürgen.*not uploaded|not uploaded.*Jürgen", warnings)
