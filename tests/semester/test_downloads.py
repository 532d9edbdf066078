"""Marks outlive new names, departures, and downloads that are wrong, partial or interrupted."""

import json
import sys
from pathlib import Path

import pytest

from dslab.common.outputs import Output
from dslab.grading import cli as grading
from dslab.marks.identity.history import History
from dslab.marks.marking.answers import answers_in
from dslab.marks.platforms.roster import Roster
from dslab.marks.reports import read_results
from dslab.week.absent import find_absent
from tests.marks.test_marks_and_lateness import fill, mark, report
from tests.semester import test_week
from tests.semester.test_week import RIGHT, SEMESTER, WORKSHEET, add_to_zip, mark_sheet, notebook, points, write

pytestmark = pytest.mark.skipif(sys.platform == "win32", reason="Windows cannot grade a class")
week = test_week.week
REPORTS = Path("graded/sums")
ONE, TWO, RENAMED = "Student One_1", "Student Two_2", "Student New_2"
OTHER_WORK = notebook(RIGHT).replace("add", "sub").replace("why", "how")


def download(*students, text=None):
    Path("all.zip").unlink(missing_ok=True)
    for student in students:
        add_to_zip(f"{student}_assignsubmission_file/sums.ipynb", text or notebook(RIGHT))


def replace_in_lists(old, new):
    for name in ("class.csv", "worksheet.csv"):
        write(name, Path(name).read_text("utf-8").replace(old, new))


def save_marks(hand_in):
    (answer,) = answers_in(hand_in)
    marks = {answer.id: {"at": 1, "scheme": answer.scheme, "rows": [1], "done": True}}
    saved = {"format": "dslab-marks", "schema": 1, "assignment": "sums", "marker": "A", "marks": marks}
    write(REPORTS / f"marks-{answer.owner}.json", json.dumps(saved))


def all_files():
    return {path: path.read_bytes() for path in REPORTS.rglob("*") if path.is_file()}


@pytest.fixture
def again(week):
    """Repeats a week in which the checks give both students 6 points, of which lateness costs the second 3."""
    write("semester.toml", SEMESTER + 'worksheet = "worksheet.csv"\n')
    write("worksheet.csv", WORKSHEET)
    download(ONE, TWO)
    week("sums all.zip")
    return lambda flags="", status=0: week(f"sums all.zip {flags}", status)


@pytest.mark.slow
@pytest.mark.parametrize("on_page", [True, False])
def test_marks_follow_a_new_name_and_a_former_student_stops_nobody(again, on_page):
    if on_page:
        for hand_in in read_results(REPORTS)[1]:
            save_marks(hand_in)
    else:
        mark_sheet(REPORTS / "by-hand.csv", 4)
    write("appeals.csv", "student,bonus\nStudent Two,-1\n")
    plan = Path("semester.toml").read_text("utf-8")
    write("semester.toml", plan + 'marks = ["appeals.csv"]\n')
    said = again()
    assert "Student Two: held before, 6 now" in said
    assert not any(text in said for text in ("attention", "assignsubmission", "s2", "u2"))
    replace_in_lists("Student Two", "Student New")
    for students in ([ONE], [ONE, RENAMED], [ONE, RENAMED]):
        download(*students)
        assert ("attention" in again()) == (students == [ONE])
        assert points("Grade") == ["10", "" if students == [ONE] else "6"]

    for name in ("class.csv", "worksheet.csv"):
        write(name, "\n".join(Path(name).read_text("utf-8").splitlines()[:2]))
    download(ONE)
    for _ in range(2):
        assert '"Student Two" is no longer in the class' in again()
        assert points("Grade") == ["10"]
    write("misprint.csv", "student,bonus\nStudent Oen,1\n")
    write("semester.toml", plan + 'marks = ["appeals.csv", "misprint.csv"]\n')
    assert "Student Oen" in again(status=2)


@pytest.mark.slow
def test_wrong_partial_and_interrupted_downloads_destroy_nothing(again, monkeypatch):
    mark_sheet(REPORTS / "by-hand.csv", 0)
    again()
    before = all_files()
    for text in (OTHER_WORK, "{broken"):
        download(ONE, TWO, text=text)
        assert 'no hand-in can be graded as "sums"' in again(status=2)
    download(ONE, TWO, text=OTHER_WORK)
    add_to_zip("Student Three_3_assignsubmission_file/sums.ipynb", notebook(RIGHT))
    assert "only 1 of the 3" in again(status=2)
    assert all_files() == before
    download(TWO)

    writing = Output.writing
    for last in ("grades.csv", "results.json", "summary.html", "export.json"):
        with monkeypatch.context() as patch:
            patch.setattr(
                Output, "writing", lambda out, name, last=last: sys.exit(9) if name == last else writing(out, name)
            )
            again(status=9)
    with monkeypatch.context() as patch:
        patch.setattr(grading, "grade_class", lambda *_, **__: grading.Graded(stopped="stopped", interrupted=True))
        again(status=130)
    download(ONE)
    again("--again add")
    assert points("Grade") == ["6", ""]
    download(ONE, TWO)
    again()
    assert points("Grade") == ["6", "3"]


@pytest.mark.slow
def test_a_changed_file_is_named_until_its_time_changes_too(again):
    download(TWO, text=notebook(RIGHT + "  # new"))
    for _ in range(2):
        assert "Student Two: the file has changed, but its submission time is still 2026-11-02" in again()
    replace_in_lists("Monday, 2", "Tuesday, 3")
    assert "time" not in again()


FIRST, SECOND = (f"Lab_anna_attempt_2025-12-0{day}-10-00-00_lab" for day in (1, 2))


@pytest.mark.parametrize(
    ("first", "later"),
    [("anna_7_500_lab", ["anna_7_777_lab-1"]), (FIRST, [FIRST, SECOND]), ("anna", ["anna/lab", "anna/copy"])],
)
def test_a_sheet_counts_for_the_same_answer_in_a_later_upload(tmp_path, first, later):
    report(tmp_path, {first: 5})
    sheet = mark(tmp_path, (1, ""), (1, ""))
    report(tmp_path, dict.fromkeys(later, 5))
    assert fill(tmp_path, "--marks", sheet, book="ID,Username,Grade\n7,anna,\n") == ["7"]


@pytest.mark.parametrize(
    ("old", "new", "is_kept"),
    [
        ("anna", "ben", True),
        ("anna", "Anna Ek", True),
        ("Untitled", "anna", False),
        ("anna_7_500_lab", "anna_LATE_7_777_lab-1", True),
        ("anna_7_500_lab", "ben", True),
        ("anna_7_500_lab", "anna", True),
        ("gone_9_500_lab", "ben_8_501_lab", False),
        (SECOND, FIRST, True),
    ],
)
def test_which_earlier_hand_in_is_kept(old, new, is_kept):
    roster = Roster([["ID", "Username", "Name"], ["7", "anna", "Anna Ek"], ["8", "ben", "Ben Li"]], 0)
    assert bool(find_absent(roster, roster, History(), [{"name": old}], [{"name": new}])) == is_kept


def test_nobody_inherits_a_former_students_rows_with_a_running_number():
    history = History({"students": [{"id": "1", "login": "anna"}, {"id": "2", "login": "ben"}]})
    assert history.has_left("anna", Roster([["ID", "Username"], ["1", "ben"]], 0))
    assert history.rows("anna", Roster([["ID", "Username"], ["1", "anne"], ["2", "ben"]], 0)) == [1]
