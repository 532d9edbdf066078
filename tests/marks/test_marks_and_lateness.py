"""Marks given by hand, lateness and attempts reach the gradebook, the students' pages and the feedback zip."""

import csv
import io
import json
import zipfile

import pytest

from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.marks.file_names import file_names
from dslab.marks.journal import FOLDER, Journal
from dslab.marks.reports import write_reports
from dslab.week.gradebook import main as by_semester_file
from tests.marks import saved_rules as gradebook

ANNA, BEN = "Anna Ek_7_assignsubmission_file", "Ben Li_8_assignsubmission_file"
WORKSHEET = ('Identifier,Full name,Email address,Grade,Last modified (submission)\n'
             'Participant 7,Anna Ek,anna@uni.example,,"Friday, 5 December 2025, 11:59 PM"\n'
             'Participant 8,Ben Li,ben@uni.example,,"Sunday, 7 December 2025, 12:00 AM"\n')


def cell(kind, source, **nbgrader):
    return {"cell_type": kind, "source": source, "metadata": {"nbgrader": nbgrader} if nbgrader else {}}


ASSIGNMENT = assignment_of(hand_in_of({"nbformat": 4, "nbformat_minor": 2, "metadata": {}, "cells": [
    cell("markdown", "Text\n## Exercise 1: squares"),
    cell("code", "x = 1", grade_id="cell-00aa88bb77cc66dd", solution=True),
    cell("code", "assert x", grade_id="cell-99aa88bb77cc66dd", grade=True, points=6),
    *(cell("markdown", "Because.", grade_id=name, solution=True, grade=True, points=2) for name in ("why", "how")),
]}), "lab")


def report(folder, points, version="v1", written=True):
    """Reports as `grade` leaves them, of hand-ins with these points, and perhaps two written answers to mark."""
    journal, results = Journal(folder / FOLDER, ASSIGNMENT, ()), []
    for name, file in file_names(sorted(points)).items():
        checks = [{"id": one.id, "exercise": one.exercise, "title": one.title, "max_points": one.points}
                  | {"hidden": False}
                  | ({"status": "not run", "message": "marked by hand", "points": 0, "version": version}
                     if one.by_hand else {"status": "passed", "points": points[name]})
                  for one in ASSIGNMENT.checks if written or not one.by_hand]
        data = {"name": name, "points": points[name], "max_points": 10, "checks": checks, "flags": []}
        result = {"json": data, "answers": {"why": f"=I am {name}", "how": "So."}, "runs": {}, "junit": ""}
        results.append(journal.keep(file, "key", result, 1).result)
    journal.close()
    write_reports(ASSIGNMENT, results, folder, isolation="full")


def rows(path):
    return list(csv.DictReader(io.StringIO(path.read_text("utf-8-sig"))))


def fill(folder, *more, book=WORKSHEET):
    """The column of grades, or None if the command has refused."""
    (folder / "book.csv").write_text(book, "utf-8")
    arguments = [folder, folder / "book.csv", "--column", "Grade", "--out", folder / "filled.csv", *more]
    return None if gradebook.main(list(map(str, arguments))) else [row["Grade"] for row in rows(folder / "filled.csv")]


def sent_to(folder, number):
    with zipfile.ZipFile(folder / "moodle-feedback.zip") as archive:
        (name,) = [name for name in archive.namelist() if name.split("_")[1] == str(number)]
        return archive.read(name).decode()


@pytest.fixture
def folder(tmp_path):
    report(tmp_path, {ANNA: 6, BEN: 5})
    return tmp_path


@pytest.fixture
def complete(tmp_path):
    """A folder of reports in which nothing waits for a mark."""
    report(tmp_path, {ANNA: 6, BEN: 5}, written=False)
    return tmp_path


def mark(folder, *given):
    sheet = rows(folder / "by-hand.csv")
    with (folder / "by-hand.csv").open("w", encoding="utf-8", newline="") as file:
        writer = csv.DictWriter(file, list(sheet[0]), delimiter=";")
        writer.writeheader()
        writer.writerows(row | {"points": points, "remark": remark} for row, (points, remark) in zip(sheet, given))
    return folder / "by-hand.csv"


def test_an_automatic_id_gives_way_to_the_heading_above_it(folder):
    assert "Exercise 1: squares: 6 of 6 points" in sent_to(folder, 7)


def test_the_sheet_goes_question_by_question_and_its_marks_reach_gradebook_and_page(folder, capsys):
    assert [(row["question"], row["answer"]) for row in rows(folder / "by-hand.csv")] == [
        ("why", f"'=I am {ANNA}"), ("why", f"'=I am {BEN}"), ("how", "So."), ("how", "So.")]
    marks = mark(folder, ("1,5", "Half; <b>see 2.3"), ("0", ""), ("2", ""), ("", ""))
    for _ in range(2):  # nothing is added twice
        assert fill(folder, "--marks", marks) == ["9.5", ""]
    assert "held: Ben Li: a written answer has no mark" in capsys.readouterr().err
    assert "9.5 of 10 points" in sent_to(folder, 7) and "Half; &lt;b&gt;see 2.3" in sent_to(folder, 7)
    assert "Half" not in sent_to(folder, 8) and f"=I am {BEN}" in sent_to(folder, 8)
    assert json.loads(min((folder / "gradescope").iterdir()).read_text("utf-8"))["score"] == 9.5
    assert fill(folder) == ["9.5", ""]
    marks.unlink()
    assert fill(folder) == ["", ""] and "Half" not in sent_to(folder, 7)


def test_a_sheet_without_marks_is_said(folder, capsys):
    assert fill(folder, "--marks", folder / "by-hand.csv") == ["", ""]
    assert "contains no points" in capsys.readouterr().err


def test_grading_again_leaves_a_sheet_with_marks_alone(folder):
    report(folder, {ANNA: 6, BEN: 5})
    before = mark(folder, ("1", "")).read_bytes()
    report(folder, {ANNA: 6, BEN: 4})
    assert [file.name for file in sorted(folder.glob("by-hand*.csv"))] == ["by-hand-2.csv", "by-hand.csv"]
    assert (folder / "by-hand.csv").read_bytes() == before


def test_a_mark_is_not_used_for_a_later_answer(folder, capsys):
    marks = mark(folder, ("2", ""))
    report(folder, {ANNA: 6, BEN: 5}, version="v2")
    (folder / "more.csv").write_text("student,question,points\nben,how,1\nben,why,0\nanna,how,0\n")
    assert fill(folder, "--marks", marks, "--marks", folder / "more.csv") == ["", "6"]
    assert "Anna Ek: a mark was not used" in capsys.readouterr().err
    assert fill(folder, "--marks", folder / "filled.csv") is None  # it is --out too


def workbook():
    """An .ods file, as small as it can be."""
    cells = [['<table:table-cell office:value-type="string"><text:p>Ek, Anna</text:p></table:table-cell>',
              '<table:table-cell office:value-type="float" office:value="2.5"/>']]
    table = "".join(f"<table:table-row>{''.join(row)}</table:table-row>" for row in cells)
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as archive:
        archive.writestr("mimetype", "application/vnd.oasis.opendocument.spreadsheet")
        archive.writestr("META-INF/manifest.xml", "<manifest:manifest/>")
        archive.writestr("content.xml", f'<office:spreadsheet><table:table table:name="a">{table}</table:table>'
                                        "</office:spreadsheet>")
    return data.getvalue()


def excel_workbook(*sheets):
    """An .xlsx file, as small as it can be. A sheet is its state, and a name with points or nothing."""
    kinds = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
    data, listed, links = io.BytesIO(), "", ""
    with zipfile.ZipFile(data, "w") as archive:
        for at, (state, *line) in enumerate(sheets):
            listed += f'<sheet name="Group {at}" state="{state}" r:id="s{at}"/>'
            links += f'<Relationship Id="s{at}" Type="{kinds}/worksheet" Target="worksheets/{at}.xml"/>'
            row = '<row r="2"><c r="B2" t="inlineStr"><is><t>{}</t></is></c><c r="C2"><v>{}</v></c></row>'
            archive.writestr(f"xl/worksheets/{at}.xml",
                             f"<worksheet><sheetData>{row.format(*line) if line else ''}</sheetData></worksheet>")
        archive.writestr("_rels/.rels", f'<Relationships><Relationship Id="a" Type="{kinds}/officeDocument" '
                                        'Target="xl/workbook.xml"/></Relationships>')
        archive.writestr("xl/workbook.xml", f'<workbook xmlns:r="{kinds}"><sheets>{listed}</sheets></workbook>')
        archive.writestr("xl/_rels/workbook.xml.rels", f"<Relationships>{links}</Relationships>")
    return data.getvalue()


@pytest.mark.parametrize("data", [
    excel_workbook(("visible", "anna", 2.5), ("visible",)), b";;\n;anna;2,5\n",
    excel_workbook(("hidden", "anna", 1), ("visible",), ("visible", "anna", 2.5)),
    b'anna@uni.example,"2,5"\rBen Li,\r', b"sep=;\r\nEk, Anna;2,5\r\n;\r\n", b"Marks\n\nName,Punkte\nANNA, 2.5 \n",
    "Name\tPoints\r\nAnna Ek\t2,5\tsch\u00f6n\r\n".encode("utf-16"), "anna;2,5;sch\u00f6n".encode("cp1252"),
    "\ufeffanna\t2.5".encode("utf-16-be"), b'\xef\xbb\xbf"anna","2.5","good; short"', workbook(),
    b"Mark,Name,Student ID\n2.5,Anna Ek,1001\n", b'student;points;answer\nanna;2,5;"a,1\nb,2\nc,3\nd,4"\n'],
    ids=range(13))
def test_marks_as_spreadsheets_save_them(complete, data):
    (complete / "marks").write_bytes(data)
    assert fill(complete, "--marks", complete / "marks") == ["8.5", "5"]
    assert "Points added by hand: 2.5." in sent_to(complete, 7)


@pytest.mark.parametrize(("text", "says"), [
    ("anna,two\nben,1\n", 'row 1 (anna, two): "two" is not a number'), ("anna,2,5\n", "could mean 2 or 2.5"),
    ("anna,1\nAnna Ek,1\n", "appears twice"), ("anna 1\nben 2\n", "no row contains both a student and points"),
    ("Ana Ek,2 pts\nben,1\n", "row 1 (Ana Ek, 2 pts)"), ("student,Q1,Q2\nanna,2,1.5\n", 'there is no question "1"'),
    ("anna,,see me\n", "a remark but no points"), ("name,points\nanna,2,5\n", "row 2 (anna, 2, 5): this could mean"),
    ("question,student,points\nwhy,anna,3\n", "3 points for the question, but the maximum is 2"),
    ("question,student,points\nwho,anna,1\n", 'no question "who"'), ("PK\3\4", "cannot be read as a table")])
def test_marks_that_cannot_be_meant_stop_the_command(folder, capsys, text, says):
    (folder / "marks").write_text(text)
    assert fill(folder, "--marks", folder / "marks") is None and says in capsys.readouterr().err
    assert not (folder / "filled.csv").exists()


def test_marks_on_a_second_sheet_are_not_lost_in_silence(folder, capsys):
    (folder / "marks").write_bytes(excel_workbook(("visible", "anna", 1), ("visible", "ben", 2)))
    assert fill(folder, "--marks", folder / "marks") is None
    assert "the sheets 'Group 0' and 'Group 1' both contain data; hide" in capsys.readouterr().err


DUE = ("--due", "2025-12-05 23:59", "--late-penalty", "10")


def test_each_day_that_has_begun_costs_its_share(complete):
    assert fill(complete, *DUE) == ["6", "3"]
    assert "2 days late. Points deducted: 2." in sent_to(complete, 8) and "days late" not in sent_to(complete, 7)
    scores = [(row["raw_score"], row["late_submission_penalty"], row["score"]) for row in rows(complete / "grades.csv")]
    assert scores == [("6", "0", "6"), ("5", "2", "3")]
    assert fill(complete, *DUE[:3], "100") == ["6", "0"]


def test_an_extension_moves_one_students_deadline(complete, capsys):
    (complete / "more.csv").write_text("Student;Until\nben@uni.example;06.12.2025\n")
    assert fill(complete, *DUE, "--extensions", complete / "more.csv") == ["6", "4"]
    (complete / "more.csv").write_text("Last name,First name,Until\nLi,Ben,2025-12-07 10:00\n")
    assert fill(complete, *DUE, "--extensions", complete / "more.csv") == ["6", "5"]
    (complete / "more.csv").write_text("Until,Student\n2025-12-07 10:00,ben\n")
    assert fill(complete, *DUE, "--extensions", complete / "more.csv") == ["6", "5"]
    for line, says in (("ben,6/12/2025", "time is not recognised"), ("bne,2025-12-06", "a unique student"),
                       ("ben,2024-12-07", "before `due`")):
        (complete / "more.csv").write_text(line)
        assert fill(complete, *DUE, "--extensions", complete / "more.csv") is None and says in capsys.readouterr().err


def test_without_times_the_marks_are_held(complete, capsys):
    assert fill(complete, *DUE, book="Name,Grade\nAnna Ek,\nBen Li,\n") == ["", ""]
    assert "Anna Ek and 1 more: the submission time is unknown" in capsys.readouterr().err


def test_the_last_attempt_counts_or_the_best_after_its_penalty(tmp_path):
    early, late = "Lab_anna_attempt_2025-12-05-10-00-00_a", "Lab_anna_attempt_2025-12-07-10-00-00_a"
    report(tmp_path, {early: 5, late: 6}, written=False)
    book = "Username,Grade\nanna,\n"
    found = [fill(tmp_path, *more, book=book) for more in ((), DUE, (*DUE, "--attempt", "best"))]
    assert found == [["6"], [""], ["5"]]  # the penalty would make the better attempt the worse one
    assert f"counts instead of this one: {early}" in (tmp_path / "students" / f"{late}.html").read_text("utf-8")


def test_what_canvas_marks_as_late_is_one_day_late_once_that_is_confirmed(tmp_path, monkeypatch):
    report(tmp_path, {"liben_LATE_72_9_hw": 6}, written=False)
    book = "Student,ID,Grade\nBen,72,\n"
    assert fill(tmp_path, *DUE, book=book) == [""]
    (tmp_path / "semester.toml").write_text('class = "book.csv"\n[[work]]\nname = "lab"\nreports = "."\nweight = 1\n'
                                            "confirm.canvas-late = true\n")
    monkeypatch.chdir(tmp_path)
    assert by_semester_file([".", "book.csv", "--column", "Grade", "--out", "filled.csv"]) == 0
    assert rows(tmp_path / "filled.csv")[0]["Grade"] == "5"
    with zipfile.ZipFile(tmp_path / "canvas-feedback.zip") as archive:
        assert "lab: 5 of 10 points" in archive.read("liben_LATE_72_9_feedback.ipynb").decode()


def test_each_member_of_a_moodle_group_gets_points_and_page(tmp_path):
    report(tmp_path, {"Team_8_assignsubmission_file": 6}, written=False)
    book = "Identifier,Full name,Group,Grade\nParticipant 6,A,Team,\nParticipant 7,B,Team,\nParticipant 8,C,Other,\n"
    assert fill(tmp_path, book=book) == ["6", "6", ""]
    with zipfile.ZipFile(tmp_path / "moodle-feedback.zip") as archive:
        assert [name.split("_")[1] for name in archive.namelist()] == ["8"]
    assert fill(tmp_path, book="Name,Grade\nA,\n") == [""] and sent_to(tmp_path, 8)


def test_a_mark_that_is_in_two_files_is_not_added_twice(complete, capsys):
    for name, line in (("a.csv", "anna,1,tidy"), ("b.csv", "ben,1\nanna,1,tidy"), ("c.csv", "anna,1,early")):
        (complete / name).write_text(line + "\n")
    assert fill(complete, "--marks", complete / "a.csv", "--marks", complete / "b.csv") is None
    assert "the same mark also appears in another file" in capsys.readouterr().err
    assert fill(complete, "--marks", complete / "a.csv", "--marks", complete / "c.csv") == ["8", "5"]
