"""Every decision in a table is used or stops the command, in whichever order the files come."""

import io
import itertools
import json
import zipfile

import pytest

from dslab.marks.gradebook_rows import Rules, settle
from dslab.marks.mark_tables import read_points
from dslab.marks.platforms.lists import Scope, Target
from dslab.marks.platforms.roster import Roster
from dslab.marks.platforms.tables import GradebookError, rows_in
from dslab.marks.results import unmarked
from tests.marks import test_marks_and_lateness as graded
from tests.marks.test_tables import DUE, Sheet, with_sheet


@pytest.fixture
def sheet(tmp_path, capsys):
    return Sheet(tmp_path, capsys)


def points(text, column=""):
    """Anna's points out of 20."""
    scope = Scope({"anna": Target((), 1), "004711": Target((), 1), "07": Target((), 2), "007": Target((), 3)}.get)
    return sum(mark.points for mark in read_points("t", rows_in(text.encode(), "t"), scope, 20, column)[0])


def settled(*tables, **more):
    """Anna has 5 points and an essay without a mark; Ben has no hand-in."""
    essay = {"id": "essay", "exercise": "essay", "title": "Essay", "status": "not run", "message": "marked by hand",
             "points": 0, "max_points": 10, "version": "v1"}
    hand_in = {"name": "anna", "points": 5, "max_points": 20, "checks": [essay], **more}
    rules = Rules([(f"{at}.csv", rows_in(text.encode(), "t")) for at, text in enumerate(tables)])
    return settle([hand_in], Roster([["login"], ["anna"], ["ben"]], 0), rules)


@pytest.mark.parametrize(("heading", "cell"), [
    ("extra days", "2"), ("Verspätung", "zwei Tage"), ("vähennys", "3"), ("penalty for copying", "half"),
    ("bonus from previous year", "3"), ("reduced by", "3"), ("sick on", "2026-10-01"), ("unit", "%"),
    ("Attest", "ja"), ("status", "absent"), ("scale", "50%"), ("until", "2026-10-19")])
def test_an_unread_decision_stops_marks_until_it_is_ignored(sheet, heading, cell):
    assert sheet.fill("--marks", sheet.table(f"student;bonus;{heading}\nanna.ek;1;{cell}\n")) is None
    assert heading in sheet.said
    assert sheet.fill("--marks", sheet.table(f"student;bonus;ignore {heading}\nanna.ek;1;{cell}\n")) == "21 20 _"
    with pytest.raises(GradebookError, match=heading):
        points(f"student;points;{heading}\nanna;1;{cell}\n")


@pytest.mark.parametrize(("headings", "cells", "filled"), [
    ("until;time", "2026-10-18;10:00", "20 17 _"), ("Uhrzeit;Datum", "11 Uhr;18.10.2026", "20 20 _"),
    ("Datum;bis", "18.10.2026;10:00:00", "20 17 _"), ("until;time", "2026-10-18;", "20 20 _"),
    ("deadline;extra days", "2026-10-16;1", "20 17 _"), ("deadline;extra days", "2026-10-17;1", None),
    ("until;time", "2026-10-18 12:00;10:00", None), ("days;time", "2;10:00", None), ("days;penalty", "2;5", None),
    ("days;approved", "2;no", None), ("until;time", "2026-10-18;noon", None), ("days;weeks", "1;1", None)])
def test_the_columns_of_an_extension(sheet, headings, cells, filled):
    assert sheet.fill(*DUE, "--extensions", sheet.table(f"student;{headings}\nzmueller;{cells}\n")) == filled


def test_one_table_has_marks_and_extensions(sheet):
    table = sheet.table("student,bonus,extra days,remark\nanna.ek,1,,\nzmueller,,1,ill\n")
    assert sheet.fill(*DUE, "--marks", table, "--extensions", table) == "21 17 _"


@pytest.mark.parametrize("text", [
    "student,Points /{}\nanna,8", "student,Score (out of {})\nanna,8", "student,Punkte (max. {})\nanna,8",
    "student,Points ({})\nanna,8", "student,Talk (502)\nPoints Possible,{}\nanna,8", "student,points\nanna,8\nMax,{}",
    "student,Total Score,Max Points\nanna,8,{}", "student,Talk [Total Pts: {} Score] |55\nanna,8",
    "Talks out of {}\nstudent,points\nanna,8", "student,Talk 1 /{}\nanna,8"])
def test_a_stated_maximum_is_compared(text):
    assert points(text.format(20)) == 8
    with pytest.raises(GradebookError, match="out of 10, but `max_points` is 20"):
        points(text.format(10))


def test_points_from_elsewhere():
    assert points("student,Q1,Q2,points,bonus,Abzug\n4711,4,6,10,3,1") == 12
    assert points("student,Lab,Exam\nanna,1,5", "exam") == 5
    for text in ("student,deduction\nanna,3", "student,Prozent\nanna,15", "id,points\n7,1", "name,points\nanna,-2"):
        with pytest.raises(GradebookError):
            points(text)


@pytest.mark.slow
def test_a_workbook_keeps_its_percent_signs():
    data = io.BytesIO(with_sheet('<row><c r="A1" s="1"><v>0.85</v></c><c r="B1" s="0"><v>0.85</v></c>'
                                 '<c r="C1" s="1"/><c r="D1" s="2" t="n"><f>7/10</f><v>0.7</v></c></row>'))
    with zipfile.ZipFile(data, "a") as book:
        book.writestr("xl/styles.xml", '<styleSheet><numFmts><numFmt numFmtId="164" formatCode="0.0%"/></numFmts>'
                      '<cellXfs><xf numFmtId="0"/><xf numFmtId="9"/><xf numFmtId="164"/></cellXfs></styleSheet>')
    assert rows_in(data.getvalue(), "t") == [["85%", "0.85", "", "70%"]]
    with zipfile.ZipFile(io.BytesIO(graded.workbook())) as model, zipfile.ZipFile(data := io.BytesIO(), "w") as book:
        for name in model.namelist():
            book.writestr(name, model.read(name).replace(b"float", b"percentage"))
    assert rows_in(data.getvalue(), "t") == [["Ek, Anna", "250%"]]


MARK, APPEAL = "student,question,points,remark\nanna,essay,4,Why", "student,question,bonus,remark\nanna,essay,2,Granted"


@pytest.mark.parametrize(("tables", "expected"), [
    ((MARK, APPEAL, "student,deduction\nanna,12", "student,bonus\nanna,3"), 5 + 4 + 2 - 12 + 3),
    ((MARK, "student,new total\nanna,12", "student,bonus\nanna,3"), 15)])
def test_the_order_of_files_does_not_matter(tables, expected):
    assert {settled(*order).points[1] for order in itertools.permutations(tables)} == {expected}


def test_a_bonus_waits_for_its_mark():
    assert unmarked(settled(APPEAL).counted[1]) == ["essay"] and "does not count yet" in settled(APPEAL).notes[0]
    assert not settled("student,bonus\nanna,1", problem="not typed yet", typed="A").points
    both = settled(APPEAL, MARK)
    assert both.counted[1]["checks"][0]["remark"] == "Why.\nGranted" and not both.notes


@pytest.mark.parametrize(("row", "says"), [
    ("anna,-2,10", "cannot be -2"), ("ben,4,10", "entered as absent"),
    ("anna,4,5", "out of 5, but would count out of 10")])
def test_slips_in_the_marking_sheet(row, says):
    with pytest.raises(GradebookError, match=says):
        settled(f"question,student,points,max_points,version\nessay,{row},v1")


def test_private_notes_reach_no_student():
    result = settled("student,bonus,Notes\nanna,1,may have copied")
    assert "copied" not in str(result.hand_ins) and '"Notes"' in result.notes[0]


@pytest.mark.parametrize("year", [2025, 2027])
def test_a_deadline_of_another_year_is_named(sheet, year):
    assert sheet.fill("--due", f"{year}-10-16", *DUE[2:]) and f"check whether `due` ({year}" in sheet.said


def test_an_export_of_an_earlier_version_keeps_its_marks(sheet):
    sheet.fill("--marks", sheet.table("student,bonus\nanna.ek,1\n"), "--marks", "marks/new-total.csv")
    record = json.loads((sheet.folder / "reports/export.json").read_text("utf-8"))
    for table in record["rules"]["marks"]:
        del table["read"]
    del record["flags"]
    sheet.table(json.dumps(record), "reports/export.json")
    sheet.table("student,bonus,shelf\nanna.ek,1,7\n", "reports/" + record["rules"]["marks"][0]["copy"])
    assert sheet.fill() == "_ 20 _" and '"shelf" contains "7", which could change a mark' in sheet.said
    sheet.table("student,bonus,shelf\nanna.ek,1,\n", "reports/" + record["rules"]["marks"][0]["copy"])
    assert sheet.fill() == "9 20 _"


@pytest.mark.parametrize(("headings", "cells"), [
    ("Status,Submission Time,Lateness (H:M:S),View Count,1: Zones (20.0 pts)", "Graded,2026-10-01 10:00,00:05:00,2,8"),
    ("Grade can be changed,Last modified (grade),Last downloaded from this course", "Yes,2026-10-01,1767000000"),
    ("Time taken,Q. 1 /20.00", "20 mins,8"), ("Last Access,Availability", "2026-10-01 10:00:00,Yes"),
    ("duedate,raw_score,late_submission_penalty", "2026-10-01,9,1"), ("#,year,marked on", "1,2,2026-10-01")])
def test_the_usual_columns_of_an_export_stop_nothing(headings, cells):
    assert points(f"student,score,{headings}\nanna,8,{cells}") == 8


def test_columns_beside_the_chosen_one():
    assert points("student,Talk (55),Bonus task (57)\nanna,8,2", "Talk") == 8
    for heading in ("Talk corrected", "Talk - Max Points"):
        with pytest.raises(GradebookError):
            points(f"student,Talk,{heading}\nanna,8,10", "Talk")


def test_a_later_date_beside_extra_hours_is_refused(sheet):
    assert sheet.fill(*DUE, "--extensions", sheet.table("student,date,hours\nzmueller,2026-10-18,14\n")) is None
    assert "contains a later date" in sheet.said


@pytest.mark.slow
def test_a_hidden_sheet_is_named(sheet):
    path = sheet.folder / "marks.xlsx"
    path.write_bytes(graded.excel_workbook(("hidden", "zmueller", 1), ("visible", "anna.ek", 1)))
    assert sheet.fill("--marks", path) == "21 20 _" and 'hidden sheets were not read: "Group 0"' in sheet.said
