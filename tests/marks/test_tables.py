"""Tables of marks, extensions and gradebooks are read as they are meant, or the command stops; decisions are kept."""

import io
import json
import os
import shutil
import subprocess
import sys
import time
import zipfile

import pytest

from dslab.common import limits, outputs
from dslab.marks.reports_folder import reports_folder
from tests import places
from tests.marks import saved_rules as gradebook
from tests.marks import test_marks_and_lateness as graded

INPUTS = places.INPUTS / "tables"
DUE = ("--due", "2026-10-16 23:59", "--late-penalty", "10")


class Sheet:
    """A sheet of 30 points. Anna and Zoë have 20, Zoë is two days late, and Chris has no hand-in."""

    def __init__(self, folder, capsys):
        self.folder, self._capsys, self.said = shutil.copytree(INPUTS, folder / "in"), capsys, ""

    def table(self, content, name="table.csv"):
        (self.folder / name).write_bytes(content if isinstance(content, bytes) else content.encode())
        return name

    def fill(self, *more, book="gradebooks/worksheet.csv", reports="reports", out="filled.csv"):
        """The filled column, with a blank between cells and "_" for an empty one; None after a refusal."""
        more = [self.folder / one if before in ("--marks", "--extensions") else one
                for before, one in zip(("", *more), more, strict=False)]
        arguments = [self.folder / reports, self.folder / book, "--column", "Grade", "--out", self.folder / out, *more]
        status = gradebook.main(list(map(str, arguments)))
        out_text, errors = self._capsys.readouterr()
        self.said = out_text + errors
        if status:
            assert (status, errors.count("\n")) == (2, 1)
            return None
        return " ".join(row["Grade"] or "_" for row in graded.rows(self.folder / out))


@pytest.fixture
def sheet(tmp_path, capsys):
    return Sheet(tmp_path, capsys)


@pytest.mark.parametrize(("more", "cells", "says"), [
    (("--marks", "marks/deduction.csv"), "17 20 _", "anna.ek: 20 - 3 = 17"),
    (("--marks", "marks/new-total.csv"), "9 20 _", "anna.ek: 20 becomes 9"),
    (("--marks", "marks/note.csv"), "22 20 _", '"bonus" as points to add, "note" as a remark'),
    (("--marks", "marks/negative.csv"), "17 20 _", "anna.ek: 20 - 3 = 17"),
    (("--marks", "marks/no-hand-in.csv"), "20 20 18", "cnull: 0 + 18 = 18, without a hand-in"),
    ((*DUE, "--extensions", "extensions/old-and-new.csv"), "20 20 _", 'not read: "original deadline"'),
    ((*DUE, "--extensions", "extensions/other-sheet.csv"), "20 20 _", 'the column "assignment" was not read'),
    ((*DUE, "--extensions", "extensions/other-sheet.csv", "--rows-for", "Sheet 01"), "20 14 _", "row 2 was not read"),
    ((*DUE, "--extensions", "extensions/days.csv"), "20 20 _", "zmueller: due 2026-10-19 23:59"),
    ((*DUE, "--extensions", "extensions/reason-first.csv"), "20 20 _", "zmueller: due 2026-10-19 12:00"),
    (DUE, "20 14 _", "zmueller: 20 - 6 = 14 (2 days late)"),
    (("--due", "2026-10-18 10:15", *DUE[2:], "--grace", "15"), "20 20 _", "grace = 15"),
    (("--due", "2026-10-18 10:14", *DUE[2:], "--grace", "15"), "20 17 _", "(1 day late)")])
def test_reported_tables(sheet, more, cells, says):
    assert sheet.fill(*more) == cells and says in sheet.said


@pytest.mark.parametrize(("book", "more", "cells", "says"), [
    ("excused", (), "EX 20", "Anna Ek: the gradebook lists this student as excused"),
    ("total-row", DUE, "20 14 _ _", "row 5 was not read: Total, 90"),
    ("other-assignment", (), "_ _ _", "another assignment's worksheet")])
def test_reported_gradebooks(sheet, book, more, cells, says):
    assert sheet.fill(*more, book=f"gradebooks/{book}.csv") == cells and says in sheet.said


@pytest.mark.skipif(not hasattr(time, "tzset"), reason="the zone can't be changed on Windows")
def test_the_day_of_25_hours_is_one_day(sheet, monkeypatch):
    try:
        with monkeypatch.context() as patch:
            patch.setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3")
            time.tzset()
            for due in (["2026-10-24 23:59"], ["2026-10-24 21:59 UTC", "--time-zone", "Europe/Berlin"]):
                assert sheet.fill("--due", *due, *DUE[2:], book="gradebooks/clock-change.csv") == "20 17 _"
    finally:
        time.tzset()


@pytest.mark.slow
def test_a_time_in_words_is_read_on_a_machine_whose_zone_has_no_name():
    """It takes a new process, because dateparser remembers the machine's zone."""
    code = "import sys; from dslab.marks.platforms.times import *; print(*map(time_text, map(read_time, sys.argv[1:])))"
    command = [sys.executable, "-c", code, "Monday, 5 October 2026, 3:00 PM", "5 October 2026 15:00 EST"]
    printed = subprocess.check_output(command, env=os.environ | {"TZ": "CET-1CEST"}, text=True)
    assert printed == "2026-10-05 15:00 2026-10-05 15:00 EST\n"


@pytest.mark.parametrize(("text", "cells"), [
    ("Grund;Abzug;E-Mail\nkopiert;2,5;anna.ek@uni.example\n", "17.5 20 _"),
    ("Nom;Prénom;Pénalité\nEk;Anna;-3\n", "17 20 _"), ("Apellidos,Nombre,Nota final\nMüller,Zoë,25\n", "20 25 _"),
    ("学生,扣分\nanna.ek,3\n", "17 20 _"), ("Студент\tБонус\nanna.ek\t3\n", "23 20 _"),
    ("Points deducted,Student e-mail\n3,anna.ek@uni.example\n", "17 20 _"),
    ("student,old total,new total\nanna.ek,20,9\n", "9 20 _"), ("Ek,Anna,2\n", "22 20 _"), ("2,anna.ek\n", "22 20 _"),
    ("student,bonus,deduction\nanna.ek,1,3\nzmueller,,25\n", "18 0 _"), ("anna.ek,\N{MINUS SIGN}3\n", "17 20 _"),
    ("Appeals\n\nstudent,bonus\nanna.ek,2\n\nstudent,bonus\nzmueller,1\nTotal,3\n", "22 21 _"),
    ("student,bonus,reason\nanna.ek,2,tidy, and early\nanna.ek,1,a bug found\n", "23 20 _"),
    ("reason,student,bonus\nmedian,anna.ek,2\n", "22 20 _"),
    ("Kuka,Bonus\nanna.ek,2\n", "22 20 _"), ("student,grade\ncnull,18\n", "20 20 18"),
    ("student,sheet,bonus\nanna.ek,sheet,2\nzmueller,other,2\n", "22 20 _"),
    ("student,exercise,points\nanna.ek,all,25\n", "25 20 _"),
    ("student,exercise,deduction\nanna.ek,all,5\n", "15 20 _"),
    ("anna.ek,EX\n", "_ 20 _"), ("student,excused\nanna.ek,no\nzmueller,yes\n", "20 _ _")])
def test_marks_with_other_headings_orders_and_languages(sheet, text, cells):
    assert sheet.fill("--marks", sheet.table(text)) == cells


@pytest.mark.parametrize(("text", "says"), [
    ("student,grade\nanna.ek,9\n", "20 + 9 = 29 or a new total of 9"), ("anna.ek,25\n", "20 + 25 = 45 or a new total"),
    ("Name;Note\nAnna Ek;1,3\n", "or a new total of 1.3"),
    ("student,vähennys\nanna.ek,3\n", 'under "vähennys" could be'),
    ("student,points,total\nanna.ek,2,22\n", 'whether to use "total" or "points"'),
    ("anna.ek,2,x,3\n", "whether to use column 2 or"),
    ("student,deduction\nanna.ek,3\nzmueller,-1\n", "deduct or restore points"),
    ("Deductions for sheet 1\nanna.ek,3\n", "unclear whether the number means points to add"),
    ("student,deduction\nanna.ek,10%\n", "not a number"),
    ("login,name,bonus\nzmueller,Anna Ek,1\n", "are different students"),
    ("cnull,-1\n", "no hand-in to deduct points from"),
    ("student,sheet,bonus\nanna.ek,A,2\nzmueller,B,2\n", "`rows_for`"),
    ('anna.ek,2,"good\nzmueller,3,"fine"\n', "row 1 has an unclosed quote")])
def test_marks_that_can_mean_two_things_stop_the_command(sheet, text, says):
    assert sheet.fill("--marks", sheet.table(text)) is None and says in sheet.said
    assert not (sheet.folder / "filled.csv").exists() and not (sheet.folder / "reports" / "export.json").exists()


@pytest.mark.parametrize(("text", "cells", "says"), [
    ("Name;Vorname;Alte Frist;Neue Frist\nMüller;Zoë;16.10.2026;17.10.2026\n", "20 17 _", 'not read: "Alte Frist"'),
    ("date,student,extension\n2026-10-20,zmueller,24 hours\n", None, '"date" contains a later date'),
    ("date,student,extension\n2026-10-15,zmueller,24 hours\n", "20 17 _", 'not read: "date"'),
    ("Étudiant;Jours\nzmueller;2\nanna.ek;\n", "20 20 _", "ignored row 3, where no extension is given"),
    ("zmueller,2 days\n", "20 20 _", "due 2026-10-18 23:59"),
    ("student,extension\nzmueller,2\n", None, "days or hours"),
    ("student,a,b\nzmueller,2026-10-17,2026-10-19\n", None, 'whether to use "a" or "b"'),
    ("zmueller,2026-10-17,2026-10-19\n", None, "whether to use column 2 or column 3"),
    ("student,days,until\nzmueller,1,2026-10-19\n", None, "2026-10-19 23:59 or 2026-10-17 23:59")])
def test_extensions(sheet, text, cells, says):
    assert sheet.fill(*DUE, "--extensions", sheet.table(text)) == cells and says in sheet.said


@pytest.mark.parametrize(("text", "cells"), [
    ("anna.ek,2,appeal granted\n", "22 20"), ("Team 1,2\n", "22 22"), ("Team 1,2\nzmueller,-1\n", "22 21"),
    ("team,student,bonus\nTeam 1,,2\nTeam 1,zmueller,1\n", "22 23"),
    ("student,question,points\nanna.ek,all,5\n", "5 20")])
def test_points_for_one_member_or_for_the_team(sheet, text, cells):
    assert sheet.fill("--marks", sheet.table(text), book="team/worksheet.csv", reports="team/reports") == cells


def test_an_excuse_reaches_a_gradebook_that_can_hold_it(sheet):
    book = sheet.table("Email,Grade\nanna.ek@uni.example,\ncnull@uni.example,\n", "book.csv")
    assert sheet.fill("--marks", sheet.table("cnull,excused,ill\n"), book=book).endswith(" EX")


def test_a_later_export_keeps_the_rules_and_lists_what_changed(sheet):
    assert sheet.fill(*DUE) == "20 14 _"
    assert sheet.fill("--marks", "marks/appeal.csv") == "22 14 _"
    assert "changed since the last export:\n  anna.ek: 20 before, 22 now\n" in sheet.said
    assert sheet.fill("--marks", sheet.table("anna.ek;2.0;appeal granted\r\n")) == "22 14 _"  # the same table
    sheet.table("anna.ek,3\n")
    assert sheet.fill() == "_ 14 _" and "table.csv has changed since" in sheet.said
    assert sheet.fill("--marks", "table.csv") == "23 14 _"
    (sheet.folder / "table.csv").unlink()
    (sheet.folder / "reports").rename(sheet.folder / "moved")
    no_times = sheet.table("Login,Name,Grade\nanna.ek,Anna Ek,\nzm,Zoë Müller,\n", "book.csv")
    assert sheet.fill("--late-penalty", "5", book=no_times, reports="moved") == "_ _"
    assert sheet.fill(reports="moved") == "23 17 _"
    students = json.loads((sheet.folder / "moved" / "export.json").read_text("utf-8"))["students"]
    assert [(one["name"], one["points"], one["days_late"]) for one in students[:2]] == [
        ("Anna Ek", 23, 0), ("Zoë Müller", 17, 2)]
    assert sheet.fill("--drop", "typo.csv", reports="moved") is None and 'marks = ["table.csv"]' in sheet.said
    assert sheet.fill("--drop", "table.csv", "--drop", "due", book=no_times, reports="moved") == "20 20"


def test_damaged_rules_are_not_dropped_in_silence(sheet):
    sheet.fill(*DUE)
    (sheet.folder / "reports" / "export.json").write_text('{"rules": 1}')
    assert sheet.fill() is None and "restore your backup" in sheet.said
    (sheet.folder / "reports" / "export.json").unlink()
    assert sheet.fill() == "20 _ _" and "differs from the 14 in the earlier export" in sheet.said


def test_an_export_of_an_earlier_version_is_noticed(sheet):
    sheet.table("student_id,score\nZoë Müller_501_assignsubmission_file,14\n", "reports/grades.csv")
    assert sheet.fill() == "20 _ _" and "differs from the 14 in the earlier export" in sheet.said


def written_marks(folder):
    """The options that give both students 0 for each written answer, so that their marks are not held."""
    rows = [f"{student},{question},0\n" for student in ("anna", "ben") for question in ("why", "how")]
    (folder / "written.csv").write_text("student,question,points\n" + "".join(rows))
    return "--marks", folder / "written.csv"


def test_a_second_grade_holds_the_marks_until_the_next_export(tmp_path, capsys):
    graded.report(tmp_path, {graded.ANNA: 6, graded.BEN: 5})
    (tmp_path / "appeal.csv").write_text("anna,2\n")
    marks = (*written_marks(tmp_path), "--marks", tmp_path / "appeal.csv")
    assert graded.fill(tmp_path, *graded.DUE, *marks) == ["8", "3"]
    assert "Upload the filled worksheet before this zip" in capsys.readouterr().out
    graded.report(tmp_path, {graded.ANNA: 6, graded.BEN: 6})
    assert [row["score"] for row in graded.rows(tmp_path / "grades.csv")] == ["", ""]
    assert "No mark yet" in graded.sent_to(tmp_path, 7) and graded.fill(tmp_path) == ["8", "4"]
    assert "8 of 10 points" in graded.sent_to(tmp_path, 7) and "ben: 3 before, 4 now" in capsys.readouterr().out
    assert [one["points"] for one in json.loads((tmp_path / "results.json").read_text())["hand_ins"]] == [6, 6]


@pytest.mark.parametrize("out", ["reports/results.json", "reports/export.json", "gradebooks/worksheet.csv",
                                 "marks/note.csv", "marks/appeal.csv"])
def test_no_input_report_or_foreign_file_is_replaced(sheet, out):
    before = {path: path.read_bytes() for path in sheet.folder.rglob("*.*")}
    assert sheet.fill("--marks", "marks/note.csv", out=out) is None
    assert all(path.read_bytes() == data for path, data in before.items())


def test_a_second_run_at_once_is_refused(sheet):
    with reports_folder(sheet.folder / "reports", None):
        assert sheet.fill() is None and "another run is writing to this folder" in sheet.said


@pytest.mark.slow
@pytest.mark.parametrize("done", range(9))
def test_a_run_that_ends_after_any_file_is_finished_by_the_next(tmp_path, monkeypatch, capsys, done):
    graded.report(tmp_path, {graded.ANNA: 6, graded.BEN: 5})
    graded.fill(tmp_path, *graded.DUE, *written_marks(tmp_path))
    (tmp_path / "appeal.csv").write_text("anna,2\n")
    replacing, count = outputs._replacing, iter(range(100))

    def failing(path, **options):
        if next(count) == done:
            raise OSError(27, "File too large")
        return replacing(path, **options)

    with monkeypatch.context() as patch:
        patch.setattr(outputs, "_replacing", failing)
        capsys.readouterr()
        filled = graded.fill(tmp_path, "--marks", tmp_path / "appeal.csv")
    said = capsys.readouterr().err
    # A spreadsheet may keep decisions.csv locked, which is no reason to withhold the upload.
    assert said.startswith(str(tmp_path)) if filled is None else "decisions.csv is not up to date" in said
    assert graded.fill(tmp_path, "--marks", tmp_path / "appeal.csv") == ["8", "3"]


def with_sheet(xml):
    """A workbook whose sheet is this."""
    data, sheet = io.BytesIO(), f"<worksheet><sheetData>{xml}</sheetData></worksheet>"
    with (zipfile.ZipFile(io.BytesIO(graded.excel_workbook(("visible",)))) as model,
          zipfile.ZipFile(data, "w", zipfile.ZIP_DEFLATED) as book):
        for name in model.namelist():
            is_sheet = name.startswith("xl/worksheets")
            book.writestr(name, sheet if is_sheet else model.read(name))
    return data.getvalue()


@pytest.mark.parametrize("stray", ["Z1048576", "XFD1048576", "B300000"])
def test_a_stray_cell_is_refused(sheet, stray):
    book = with_sheet(f'<row><c r="A1"><v>1</v></c></row><row><c r="{stray}"><v>1</v></c></row>')
    assert sheet.fill("--marks", sheet.table(book)) is None and "stray cell" in sheet.said


def test_limits_apply_before_all_is_unpacked_or_parsed(sheet, monkeypatch):
    monkeypatch.setattr(limits, "TABLE_BYTES", 100_000)
    monkeypatch.setattr(limits, "TABLE_CELLS", 1_000)
    assert sheet.fill("--marks", sheet.table(with_sheet(" " * 200_000))) is None and "unpacked" in sheet.said
    assert sheet.fill("--marks", sheet.table("a,1\n" * 501)) is None and "1,000 cells" in sheet.said
