"""grades.csv has the points of the export, whichever version made the reports; and no sign near a number is lost."""

import shutil

import pytest

from dslab.common import outputs
from dslab.marks.file_names import file_names
from tests.marks import test_marks_and_lateness as graded
from tests.marks.test_tables import Sheet

TEAM = "Team 1_31_assignsubmission_file"


@pytest.fixture
def sheet(tmp_path, capsys):
    return Sheet(tmp_path, capsys)


def scores(folder):
    return {row["student_id"]: row["score"] for row in graded.rows(folder / "grades.csv")}


@pytest.mark.parametrize(("text", "rows"), [
    ("anna.ek,2\n", {TEAM: "20", "anna.ek": "22"}), ("Team 1,2\n", {TEAM: "22"}),
    ("zmueller,EX\n", {TEAM: "20", "zmueller": "EX"})])
def test_a_member_with_other_points_has_a_row(sheet, text, rows):
    sheet.fill("--marks", sheet.table(text), book="team/worksheet.csv", reports="team/reports")
    assert scores(sheet.folder / "team" / "reports") == rows
    assert ("no feedback page shows them" in sheet.said) == ("anna.ek" in rows)


def test_a_mark_without_a_hand_in_has_a_row_also_after_a_second_grade(tmp_path, capsys):
    graded.report(tmp_path, {graded.ANNA: 6}, written=False)
    (tmp_path / "oral.csv").write_text("student,new total\nben,7\n")
    assert graded.fill(tmp_path, "--marks", tmp_path / "oral.csv") == ["6", "7"]
    assert scores(tmp_path) == {graded.ANNA: "6", "ben": "7"} and "Ben Li: these points" in capsys.readouterr().err
    graded.report(tmp_path, {graded.ANNA: 5}, written=False)
    graded.fill(tmp_path)
    assert scores(tmp_path) == {graded.ANNA: "5", "ben": "7"}


@pytest.mark.parametrize("lost", ["students", "finished"])
def test_the_table_follows_the_export_even_if_the_pages_cannot(tmp_path, lost):
    graded.report(tmp_path, {graded.ANNA: 6, graded.BEN: 5}, written=False)
    shutil.rmtree(tmp_path / lost)
    assert graded.fill(tmp_path, *graded.DUE) == list(scores(tmp_path).values()) == ["6", "3"]


def test_a_second_grade_names_what_an_export_without_rules_loses(tmp_path, capsys):
    graded.report(tmp_path, {graded.ANNA: 4, graded.BEN: 5}, written=False)
    graded.report(tmp_path, {graded.ANNA: 6, graded.BEN: 5}, written=False)
    assert capsys.readouterr().err == ""
    graded.fill(tmp_path, *graded.DUE)
    shutil.rmtree(tmp_path / "export")
    for name in ("export.json", "by-hand.html", outputs.RECORD):  # which such a version did not write
        (tmp_path / name).unlink(missing_ok=True)
    before, _ = (tmp_path / "grades.csv").read_bytes(), capsys.readouterr()
    graded.report(tmp_path, {graded.ANNA: 5, graded.BEN: 6}, written=False)
    said, (copy,) = capsys.readouterr().err, (tmp_path / "export").glob("*.csv")
    assert f"{graded.BEN}: the new score differs from the 3 in" in said and graded.ANNA not in said
    assert "Write those rules into the semester file" in said
    assert str(copy) in said and copy.read_bytes() == before


def test_file_names_keep_the_marks_of_their_letters():
    names = ["राम", "रमा", "सीता देवी", "தமிழ்", "น้ำ", "مُحَمَّد", "Ọ̀ṣun"]
    assert list(file_names(names).values()) == [name.replace(" ", "-") for name in names]
    assert list(file_names(["\u0301a", "a \u0301/b", "a\u2764\ufe0f"]).values()) == ["a", "a-b", "a-2"]


def test_reports_with_dashes_for_marks_keep_their_files(tmp_path, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr("dslab.marks.file_names._dash", "-")
        graded.report(tmp_path, {"राम": 6, "रीम": 5}, written=False)
    (tmp_path / "appeal.csv").write_text("रीम,3\n", "utf-8")
    assert graded.fill(tmp_path, "--marks", tmp_path / "appeal.csv", book="Name,Grade\nराम,\nरीम,\n") == ["6", "8"]
    assert {path.stem for path in (tmp_path / "students").iterdir()} == {"र-म", "र-म-2"}
    assert "8 of 10" in (tmp_path / "students" / "र-म-2.html").read_text("utf-8")


@pytest.mark.parametrize(("name", "text", "cells", "says"), [
    ("m.csv", "student,Penalty (%)\nanna.ek,10\n", None, "a percentage or points"),
    ("m.csv", "Deductions\nstudent,points\nanna.ek,3\n", None, 'the text "Deductions"'),
    ("m.csv", "student,type,points\nzmueller,bonus,1\nanna.ek,deduction,3\n", None, 'the text "deduction"'),
    ("m.csv", "anna.ek,3,late penalty\n", None, 'the text "late penalty"'),
    ("m.csv", "anna.ek,+3,late penalty\n", "23 20 _", "20 + 3 = 23"),
    ("deductions.csv", "anna.ek,3\n", None, 'the text "deductions.csv"'),
    ("deductions.csv", "anna.ek,-3\n", "17 20 _", "20 - 3 = 17"),
    ("m.csv", "student,excused\nanna.ek,✓\n", None, "not clear whether this student is excused"),
    ("m.csv", "student,bonus,style deduction\nanna.ek,1,3\n", None, '"style deduction" contains "3"')])
def test_what_stands_near_a_number_is_not_passed_over(sheet, name, text, cells, says):
    assert sheet.fill("--marks", sheet.table(text, name)) == cells and says in sheet.said
