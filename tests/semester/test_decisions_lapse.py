"""A decision counts only for the facts that it was made on, and every output shows the mark that counts."""

import csv
import json
import re
import shutil
import sys
from pathlib import Path

import pytest

from tests.semester.deciding import add_row, asked, decide, rows, save
from tests.semester.lab_class import (
    BROKEN,
    FULL,
    HALF,
    WRONG,
    B,
    blackboard,
    download_moodle_zip,
    download_worksheet,
    entry,
    feedback,
    marks,
    pack,
    plan,
    points,
    text_of,
    totals,
    tutor,
    week,
    write,
    write_class,
)
from tests.semester.played import commands
from tests.semester.played.platforms import read_table

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform == "win32", reason="Windows grades no class")]
HELD = (None, None)


@pytest.fixture(autouse=True)
def _in_a_class(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    plan()


OWLS = 'teams = { owls = ["a", "c"] }'


@pytest.mark.parametrize("way", ["0", "right", "new_total"])
def test_a_decision_on_one_broken_file_does_not_cover_the_next(way):
    blackboard(("a", 9, BROKEN), B)
    if way == "new_total":
        plan(entries=entry("adjustment", "a", "new_total = 0"))
    else:
        decide("lab", "problem", way)
    week()
    assert marks() == (0, 0)
    assert "new upload" in blackboard(("a", 9, BROKEN), ("a", 10, FULL[:-40]), B)
    assert marks() == HELD


def test_allowing_22_points_does_not_allow_215():
    plan(entries=entry("adjustment", "a", "new_total = 22"))
    assert "extra_points = 2" in blackboard(("a", 9, FULL), B) and marks() == HELD
    for total, expected in ((22, (22, 110)), (215, HELD)):
        plan("extra_points = 2", entry("adjustment", "a", f"new_total = {total}"))
        week()
        assert marks() == expected


@pytest.mark.parametrize("mishap", ["reworded", "deleted"])
def test_a_lapsed_appeal_stays_held(mishap):
    plan(entries=entry("adjustment", "a", "points = 3", reason="Apeal."))
    blackboard(("a", 8, WRONG), B)
    blackboard(("a", 8, WRONG), ("a", 9, HALF), B)
    if mishap == "reworded":
        plan(entries=entry("adjustment", "a", "points = 3"))
    else:
        shutil.rmtree("lab/export")
    for _ in ("at once", "when the command is repeated"):
        week()
        assert marks() == HELD


@pytest.mark.parametrize(("question", "decision", "expected"), [("time", "on time", 10), ("double", "7", 13)])
@pytest.mark.parametrize("is_copied", [True, False])
def test_a_row_counts_for_the_student_whom_it_names_now(question, decision, expected, is_copied):
    blackboard(("a", 12, HALF), ("c", 12, HALF), B)
    add_row("lab", "a", question, decision)
    week()
    (row,) = rows("lab")
    save("lab", [row] * is_copied + [row | {"student": "c"}])
    week()
    assert (points("a"), points("c")) == (expected if is_copied else 6, expected)


@pytest.mark.parametrize(
    ("cells", "reason"),
    [
        ({"student": "Studnet C"}, "not exactly one student"),
        ({"student": "c", "decision": "at 2026-11-12 12:00"}, "about the same team"),
        ({"question": "total", "decision": "7", "remark": "5", "facts": ""}, "decimal comma"),
        ({"student": "b", "question": "ignore", "decision": "nosuch"}, "no attempt with this code"),
    ],
)
def test_a_row_that_cannot_be_meant_is_refused(cells, reason):
    plan(OWLS)
    blackboard(("a", 13, FULL), B)
    add_row("lab", "a", "time", "on time")
    week()
    (row,) = (row for row in rows("lab") if row["decision"])
    save("lab", [row, row | cells])
    done = commands.run("week", "lab", "in.zip")
    assert done.status == 2 and reason in done.said


def test_a_member_without_a_hand_in_gets_the_last_upload_of_the_team():
    plan(top='teams = "class.csv"')
    write_class(a="owls", b="bats", c="owls", d="owls")
    blackboard(("a", 8, HALF), ("c", 9, FULL), B)
    assert totals()["d"] == 100


def test_the_teams_of_later_work_do_not_change_earlier_marks():
    plan(top='teams = "class.csv"')
    write_class(a="owls", b="bats", c="owls", d="bats")
    blackboard(("a", 9, HALF), B)
    write_class(a="owls", b="bats", c="bats", d="owls")
    for _ in ("at once", "when the command is repeated"):
        week()
        assert totals() == {"a": 50, "b": 100, "c": None, "d": None}
    plan('teams = { owls = ["a", "c"], bats = ["b", "d"] }')
    week()
    assert totals() == {"a": 50, "b": 100, "c": 50, "d": 100}


def test_keeping_an_appeal_after_one_new_attempt_does_not_cover_the_next():
    plan("extra_points = 5", entry("adjustment", "a", "points = 3"))
    uploads = [("a", 8, WRONG), ("a", 9, HALF), ("a", 10, FULL)]
    blackboard(uploads[0], B)
    assert "from 0 to 10" in blackboard(*uploads[:2], B) and decide("lab", "regraded")
    week()
    assert marks() == (13, 65)
    blackboard(*uploads, B)
    assert marks() == HELD


@pytest.mark.parametrize(("appeal", "given"), [(5, 7), (4, 5)])
def test_an_appeal_and_a_tutor_do_not_both_pay_for_one_exercise(appeal, given):
    plan(entries=entry("adjustment", "a", f"points = {appeal}"))
    blackboard(("a", 9, HALF), B)
    tutor(given)
    assert f"from 10 to {10 + given}" in week() and marks() == HELD


def test_an_exercises_points_keep_the_late_penalty_and_a_total_does_not():
    blackboard(("a", 12, HALF), ("c", 12, HALF), B)
    add_row("lab", "a", "double", "7", remark="Nearly right.")
    add_row("lab", "c", "total", "17")
    week()
    assert (points("a"), points("c")) == (13, 17) and "Nearly right." in feedback()


def test_an_appeal_that_a_total_replaces_is_announced_as_dropped():
    blackboard(("a", 9, HALF), B)
    add_row("lab", "a", "total", "12.5")
    week()
    plan(entries=entry("adjustment", "a", "points = 3"))
    week()
    assert "an adjustment of 3 has been added, which is dropped" in rows("lab")[-1]["evidence"]
    assert decide("lab", "regraded")
    week()
    assert points() == 12.5 and "set by hand: 12.5" in feedback() and "added by hand" not in feedback()


@pytest.mark.parametrize("earlier", ["points = 3", "points = -3", "new_total = 4"])
def test_no_output_names_points_that_a_total_has_replaced(earlier):
    plan(entries=entry("adjustment", "a", earlier))
    blackboard(("a", 12, HALF), B)
    add_row("lab", "a", "total", "12.5")
    week()
    assert re.findall(r"(\w+) by hand: ([\d.]+\d)", feedback()) == [("set", "12.5")]
    assert "Appeal" not in feedback() and "deducted" not in feedback()
    (path,) = (path for path in Path("lab/gradescope").rglob("*.json") if "_a_" in str(path))
    assert [test["score"] for test in json.loads(path.read_bytes())["tests"]] == [10, 0, 2.5]
    row = read_table("lab/grades.csv")[0]
    assert (row["raw_score"], row["late_submission_penalty"], row["score"]) == ("12.5", "0", "12.5")


def test_a_bonus_on_top_of_a_new_total_is_named_and_the_penalty_is_not():
    plan(entries=entry("adjustment", "a", "new_total = 12") + entry("adjustment", "a", "points = 3"))
    blackboard(("a", 12, HALF), B)
    assert points() == 15 and "added by hand: 3" in feedback() and "deducted" not in feedback()


def test_the_final_page_names_no_points_that_a_total_has_replaced():
    plan(entries=entry("adjustment", "a", "points = 3") + entry("adjustment", "c", "new_total = 11"))
    blackboard(("a", 12, HALF), ("c", 12, HALF), B)
    add_row("lab", "a", "total", "12.5")
    week()
    assert marks() == (12.5, 62.5)
    for who in "ac":
        assert re.findall(r"Points (set|added|deducted)", text_of(f"M/students/{who}.html")) == ["set"]


def test_an_excused_student_without_a_hand_in_has_a_name_in_the_table_of_grades():
    plan(entries=entry("excused", "a", ""))
    blackboard(B)
    row = read_table("lab/grades.csv")[-1]
    assert (row["student_id"], row["last_name"], row["score"]) == ("a", "Student A", "EX")


def test_an_excused_student_reads_of_no_penalty():
    plan(entries=entry("excused", "a", ""))
    blackboard(("a", 12, HALF), B)
    assert "You are excused" in feedback() and "deducted" not in feedback()


def test_the_front_page_names_the_file_of_decisions_without_offering_a_copy():
    blackboard(("a", 9, BROKEN), B)
    page = Path("lab/index.html").read_text("utf-8")
    assert "<code>decisions.csv</code>" in page and 'href="decisions.csv"' not in page


def test_a_total_spends_no_late_days_whereas_a_time_does():
    plan(top="late_days = 2", names=("lab", "lab2"), entries=entry("adjustment", "a", "new_total = 20"))
    blackboard(("a", 12, FULL), ("c", 13, FULL), B)
    add_row("lab", "c", "time", "at 2026-11-11 12:00")
    week()
    blackboard(("a", 19, FULL), ("c", 19, FULL), B, name="lab2")
    assert [points(who, name) for who in "ac" for name in ("lab", "lab2")] == [20, 20, 20, 18]


def test_a_doubt_about_a_rule_has_one_row_whose_answer_ends_only_that_hold():
    plan("late_penalty = 0.1")
    blackboard(("a", 11, FULL), ("c", 12, FULL), ("d", 12, BROKEN), B)
    assert [row["student"] for row in rows("lab") if row["question"] == "rule"] == ["everybody"]
    decide("lab", "deadline")
    week()
    assert [points(who) for who in "acd"] == [19.98, 19.96, None]
    plan("late_penalty = 0.2")
    week()
    assert points() is None


@pytest.mark.parametrize(
    ("encoding", "delimiter"), [("cp1252", ";"), ("utf-16", "\t"), ("utf-8", ","), ("cp1251", ";")]
)
def test_the_file_survives_a_spreadsheet(encoding, delimiter):
    blackboard(("a", 9, BROKEN), ("c", 9, BROKEN), B)
    table = rows("lab")
    table[0] |= {"decision": "7,5" if delimiter == ";" else "7.5", "remark": "Read on paper."}
    with Path("lab/decisions.csv").open("w", encoding=encoding, errors="replace", newline="") as file:
        writer = csv.DictWriter(file, list(reversed(table[0])), delimiter=delimiter)
        writer.writeheader()
        writer.writerows(reversed(table))
    for _ in ("as she saved it", "as dslab has left it"):
        week()
        assert (points("a"), points("c")) == (7.5, None)


def test_work_in_a_table_has_its_decisions_beside_the_semester_file():
    write("talk.csv", "student,points\na,12\nb,8\nc,8\nd,8\n")
    write(
        "semester.toml", 'class = "class.csv"\n[[work]]\nname = "talk"\nweight = 1\ntable = "talk.csv"\nmax_points = 10'
    )
    assert totals()["a"] is None and asked(".") == [("a", "too-high", "total")]
    decide(".", "too-high", "10")
    assert totals()["a"] == 100
    write("talk.csv", "student,points\na,2\nb,8\nc,8\nd,8\n")
    assert totals()["a"] is None


@pytest.mark.parametrize("uploader", "ac")
@pytest.mark.parametrize("in_class_list", [True, False])
def test_a_member_who_leaves_with_the_hand_in_or_the_extension_holds_the_teams_mark(uploader, in_class_list):
    teams = {"a": "owls", "b": "bats", "c": "owls", "d": "bats"} if in_class_list else {}
    work = 'teams = "class.csv"' if in_class_list else OWLS
    plan(work, entry("extension", "c", "days = 2"))
    write_class(**teams)
    blackboard((uploader, 12, FULL), B)
    assert (marks("a"), marks("c")) == ((20, 100), (20, 100))
    write_class("abd", **teams)
    week()
    assert marks() == HELD and marks("b") == (20, 100)
    owners = f'owners = {{ "lab_{uploader}_attempt_2026-11-12-12-00-00_lab" = "a" }}'
    plan(f"{work}\n{owners}", entry("extension", "a", "days = 2"))
    write_class("abd", **teams)
    week()
    assert marks() == (20, 100)


def test_two_extensions_that_may_add_up_are_held():
    plan(entries=entry("extension", "a", "days = 2") + entry("extension", "a", "days = 1"))
    blackboard(("a", 13, FULL), B)
    assert marks() == HELD


def test_one_members_doubt_leaves_the_others_page_alone():
    plan(OWLS, entry("adjustment", "c", "points = 50"))
    blackboard(("a", 9, HALF), B)
    assert (points("a"), points("c")) == (10, None) and "No mark yet" not in feedback()


def test_every_page_shows_a_tutors_points():
    blackboard(("a", 9, HALF), B)
    tutor(7)
    week()
    assert points() == 17 and re.findall(r"(?:succ|double): (\S+) of 10 points", feedback()) == ["10", "7"]
    (path,) = (path for path in Path("lab/gradescope").rglob("*.json") if "_a_" in str(path))
    assert sum(test.get("score", 0) for test in json.loads(path.read_bytes())["tests"]) == 17
    assert "Nearly." in Path("lab/by-hand.html").read_text("utf-8")


def test_the_front_pages_placeholder_does_not_reach_the_student():
    plan(entries=entry("adjustment", "a", "points = 3", reason="…"))
    blackboard(("a", 9, HALF), B)
    assert points() == 13 and "…" not in feedback()


def test_a_rule_ends_when_it_leaves_the_semester_file():
    plan('strike = ["double"]')
    blackboard(("a", 9, HALF), B)
    assert marks() == (20, 100)
    plan()
    week()
    assert marks() == (10, 50)


@pytest.mark.parametrize("table", ["lab-sheet.csv", "book.csv"])
def test_the_first_upload_leaves_a_typed_mark(table):
    uploads = [("a", 9, HALF), ("b", 9, HALF)]
    download_worksheet(*uploads, a=17)
    download_moodle_zip(*uploads)
    write("book.csv", "Name,Login,Email,lab\nStudent A,a,a@example.org,17\nStudent B,b,b@example.org,\n")
    plan("late_penalty = 0")
    week("--gradebook", table)
    cells = [row.get("Grade", row.get("lab")) for row in read_table("lab/gradebook.csv")]
    assert points() is None and "10" in cells and {*cells} <= {"", "17", "10"} and cells.count("10") == 1


@pytest.mark.parametrize(("line", "expected"), [("", None), ("paper = false", 0)])
def test_a_blank_written_answer_needs_a_marker_only_if_it_may_be_on_paper(line, expected):
    assert commands.run("exam", "midterm", "--students", "class.csv", "--written", "--out", "EXAMS").status == 0
    work = f'name = "midterm"\nweight = 1\nreports = "midterm"\nassignment = "EXAMS"\n{line}'
    write("semester.toml", f'class = "class.csv"\n[[work]]\n{work}')
    for exam in Path("EXAMS/notebooks").iterdir():
        write(f"in/{exam.name}", exam.read_text("utf-8"))
    assert commands.run("week", "midterm", "in").status == 0
    assert points(name="midterm") == expected


@pytest.mark.parametrize("is_beside_reports", [True, False])
def test_gradebook_finds_the_rules_from_another_folder_or_says_that_it_has_none(is_beside_reports, monkeypatch):
    pack({"lab_a_attempt_2026-11-12-12-00-00_lab.ipynb": FULL})
    assert commands.run("grade", "in.zip", "--assignment", "own/lab.ipynb", "--out", "lab").status == 0
    monkeypatch.chdir("own")
    command = ("gradebook", "../lab", "../class.csv", "--column", "lab", "--out", "filled.csv")
    if not is_beside_reports:
        Path("../semester.toml").rename("../autumn.toml")
        assert "no semester file names these reports" in commands.run(*command).said
        command += ("--semester", "../autumn.toml")
    assert commands.run(*command).status == 0 and points(name="../lab") == 16
