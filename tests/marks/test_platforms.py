"""Hand-ins find their rows, on every platform, and nobody gets somebody else's points."""

import json
import shutil
import unicodedata
import zipfile
from datetime import UTC, datetime

import nbformat
import pytest

from dslab.grading.reading.discovery import find_hand_ins
from dslab.grading.reading.submission_metadata import described
from dslab.marks.file_names import file_names
from dslab.marks.platforms.feedback import write_feedback
from dslab.marks.platforms.tables import GradebookError
from dslab.marks.platforms.times import time_of
from tests.marks.filling import fill_gradebook

PLAIN = "Last Name,First Name,Username,Lab\nEk,Anna,anna_ek,\nO'Hara,Jürgen,jo,\n"
GERMAN = ("Vorname,Nachname,ID-Nummer,Institution,E-Mail-Adresse,Aufgabe: Lab (Punkte),Aufgabe: Lab (Prozentsatz)\n"
          "Anna,Ek,1001,U,anna@uni.example,,\nJürgen,O'Hara,1002,U,jo@uni.example,,\n")
WORKSHEET = ("ID,Vollständiger Name,E-Mail-Adresse,Gruppe,Lab\nTeilnehmer/in7,Anna Ek,anna@uni.example,Team 1,\n"
             "Teilnehmer/in8,Anna Ek,ek@uni.example,Team 1,\nTeilnehmer/in9,Ben Li,ben@uni.example,Team 2,\n")
CANVAS = 'Student,ID,SIS User ID,Lab (5)\n"Ek, Anna",71,72,\n"Li, Ben",72,73,\n'


def column(book, hand_ins, at=-1):
    """The cells of a column, after hand-ins have got 1, 2, 3 ... points."""
    results = [({"name": one} if isinstance(one, str) else one) | {"points": n} for n, one in enumerate(hand_ins, 1)]
    return [line.split(",")[at] for line in fill_gradebook(book, results, "Lab")[0].splitlines()[1:]]


@pytest.mark.parametrize(("book", "names", "cells"), [
    (PLAIN, ["hand-ins/anna_ek", "submitted/jo/ps1"], ["1", "2"]),
    (PLAIN, ["anna_ek/hw1", "anna_ek/hw1-Copy1"], ["2", ""]),
    (PLAIN, [unicodedata.normalize("NFD", "Jürgen OHara")], ["", "1"]),
    (PLAIN, ["Lab_1_2_anna_ek_attempt_2025-12-05-10-00-00_a", "Lab_1_2_anna_ek_attempt_2025-12-04-11-00-00_a",
             "Lab_1_2_jo_Versuch_2025-12-05-10-00-00_a"], ["1", "3"]),
    (PLAIN, ["1-9 - Anna Ek - Dec 10, 2025 900 AM", "1-9 - Anna Ek - Dec 9, 2025 1000 PM - hw - copy"], ["1", ""]),
    (PLAIN, ["Team-1-Anna Ek_5_assignsubmission_file", "B-Jürgen OHara_6_assignsubmission_file_hw"], ["1", "2"]),
    (PLAIN, [{"name": "submission_1", "submitters": [["", "", "Anna Ek"], ["jo", "", "J."]]}], ["1", "1"]),
    ("Username,Name,Lab\nuser12,Ben Li,\n", ["Ben Li_7_assignsubmission_file"], ["1"]),
    (CANVAS, ["liben_LATE_72_900_hw", "Anna Ek"], ["2", "1"]),
    (WORKSHEET, ["Anna Ek_8_assignsubmission_file", "Teilnehmer in_9_assignsubmission_file"], ["", "1", "2"]),
    ("Identifiant,Statut,Lab\nParticipant 4,Remis,\n", ["Participant_4_assignsubmission_file"], ["1"]),
    (WORKSHEET.replace("Team 2", "Default group"), ["Default group_assignsubmission_file"], ["", "", "1"]),
    (WORKSHEET, ["Team 1_9_assignsubmission_file"], ["1", "1", ""]),
])
def test_a_hand_in_finds_its_rows(book, names, cells):
    assert column(book, names) == cells


@pytest.mark.parametrize("name", ["Jürgen OHara_3_assignsubmission_file", "1002", "jo@uni.example", "jo"])
def test_a_german_export_is_read_by_what_its_cells_hold(name):
    assert column(GERMAN, [name], at=-2) == ["", "1"]


@pytest.mark.parametrize(("book", "names", "cells"), [
    (PLAIN, ["jo/anna_ek", "jo/hw"], ["", ""]),  # the first may be a file of jo's too
    (PLAIN, ["jo/Anna Ek_4_assignsubmission_file", "jo/hw"], ["", "2"]),
    (WORKSHEET, ["Ben Li_77_assignsubmission_file", "Team 3_8_assignsubmission_file"], ["", "", ""]),
    (CANVAS, ["wucy_73_99_hw"], ["", ""]),
    (PLAIN, ["Lab_wei_jo_attempt_2025-12-05-10-00-00", "Lab_anna_ek_attempt_2025-12-05-10-00-00"], ["2", ""]),
    ("Name,Email,Lab\nBen Li,b@x,\n", [{"name": "s", "submitters": [["9", "other@x", "Ben Li"]]}], [""]),
    (PLAIN, ["nobody/anna_ek", "anna_ek"], ["", ""]),
    (PLAIN, ["Marie-Anna Ek_4_assignsubmission_file", "Jürgen OHara_6_assignsubmission_file"], ["", "2"]),
    (CANVAS, ["ekanna_71_1_Ben Li_72_assignsubmission_file", "liben_72_2_hw"], ["1", "2"]),
    (CANVAS, ["72-9 - Cleo Dahl - Dec 9, 2025 1000 PM"], ["", ""]),
    (PLAIN + "Ek,Anna,anna2,\n", ["Anna Ek_4_assignsubmission_file"], ["", "", ""]),
])
def test_no_name_leads_into_somebody_elses_row(book, names, cells):
    assert column(book, names) == cells


@pytest.mark.parametrize("above", ["sep=;\n", "Marks, winter term\n\n", "\ufeffsep=;\r\nMarks;;\r\n"])
def test_lines_above_the_headings_stay(above):
    book = f"{above}Username;Old;Lab\nanna;1,5;\n"
    assert fill_gradebook(book, [{"name": "anna", "points": 2.5}], "Lab") == (book.replace("1,5;", "1,5;2,5"), [])


def test_a_new_column_is_said_and_stands_before_the_end_of_the_line():
    book = "Username,Lab 1 Points Grade <Numeric MaxPoints:5>,End-of-Line Indicator\n#anna,1,#\n"
    text, notes = fill_gradebook(book, [{"name": "anna", "points": 2}], "Lab 2")
    assert text == book.replace(",End", ",Lab 2 Points Grade,End").replace("1,#", "1,2,#")
    assert notes == ['the gradebook has no column "Lab 2", so a new one was added. The closest existing column is '
                     '"Lab 1 Points Grade <Numeric MaxPoints:5>".']


@pytest.mark.parametrize(("book", "says"), [
    ("Name,Assignment: Lab (Percentage)\nWei Li,\n", "make sure that it is the right one for these points"),
    ("Name,Lab [Total Pts: 100 Score] |5\nWei Li,\n", "is out of 100, but the assignment is out of 10"),
    ("Student,ID,Lab (5)\nPoints Possible,,12.00\nWei Li,1,\n", "is out of 12, but"),
    ("Name,Lab\nWei Li,85.00\n", "had different points in 1 of the cells"),
    ("Name,Lab\nLi Wei,\n", "in a different order")])
def test_what_may_not_be_meant_is_filled_and_said(book, says):
    text, (note,) = fill_gradebook(book, [{"name": "Wei Li", "points": 7, "max_points": 10}], "Lab")
    assert text.endswith(",7\n") and says in note


def test_two_activities_of_one_name_are_not_guessed():
    with pytest.raises(GradebookError, match=r"2 columns named.*Quiz: Lab"):
        fill_gradebook("Email,Assignment: Lab (Real),Quiz: Lab (Real)\n", [], "Lab")


@pytest.mark.parametrize(("text", "time"), [
    ("2025-12-05 10:00:00.000000000 Z", datetime(2025, 12, 5, 10, tzinfo=UTC)),
    ("2025-12-05 02:00:00.000000000 -08:00", datetime(2025, 12, 5, 10, tzinfo=UTC)),
    ("2025-12-05 10:00:00.000000 UTC", datetime(2025, 12, 5, 10, tzinfo=UTC)),
    ("Freitag, 5. Dezember 2025, 22:00", datetime(2025, 12, 5, 22)),
    ("Friday, 5 December 2025, 10:00\u202fPM", datetime(2025, 12, 5, 22)),
    ("05.12.2025", datetime(2025, 12, 5, 23, 59)), ("12/25/2025 9:00", datetime(2025, 12, 25, 9)),
    ("5/12/2025 10:00", None), ("tomorrow", None), ("-", None)])
def test_times(text, time):
    assert time_of(text) == time


METADATA = """submission_1:
  :submitters: [{":name": Anna Ek, ":sid": 0101, ":email": !binary a@x}]
  :created_at: 2025-12-05 10:00:00.000000000 Z
"""
STAMP = "2025-12-06 10:00:00 UTC"
ANNA = {"submitters": [["0101", "a@x", "Anna Ek"]], "handed_in": "2025-12-05 10:00:00.000000000 Z"}


@pytest.mark.parametrize("packed", [False, True])
@pytest.mark.parametrize(("files", "about"), [
    ("e/submission_metadata.yml e/submission_1/a.ipynb e/submission_2/submission_1/a.ipynb"
     " e/submission_2/submission_metadata.yml", [ANNA, {}]),
    ("ben/ps1/a.ipynb ben/ps1/timestamp.txt", [{"handed_in": STAMP, "nbgrader_folder": "ben/ps1"}]),
    ("a/x.ipynb b/submission_1/a.ipynb b/submission_metadata.yml c/b/x.ipynb c/b/timestamp.txt", [{}, {}, {}])])
def test_the_files_beside_the_notebooks_are_read_but_not_a_students_own(tmp_path, files, about, packed):
    given = tmp_path / "in"
    for name in files.split():
        (given / name).parent.mkdir(parents=True, exist_ok=True)
        (given / name).write_text(METADATA if name.endswith(".yml") else f"{STAMP}\n")
    given = tmp_path / shutil.make_archive(str(given), "zip", given) if packed else given
    assert list(described(find_hand_ins([given])).values()) == about


def test_online_text_is_no_second_hand_in(tmp_path):
    for name in ("A_1_assignsubmission_file/a.ipynb.txt", "A_1_assignsubmission_onlinetext/t.html",
                 "B_2_assignsubmission_file/b.pdf", "B_2_assignsubmission_onlinetext/t.html"):
        (tmp_path / name).parent.mkdir()
        (tmp_path / name).touch()
    assert [(one.name[0], bool(one.problem)) for one in find_hand_ins([tmp_path])] == [("A", False), ("B", True)]


def test_file_names_keep_their_letters():
    made = file_names(["Jürgen Böhm", "李 雷", "李" * 100])
    assert list(made.values())[:2] == ["Jürgen-Böhm", "李-雷"] and len(made["李" * 100].encode()) <= 200


@pytest.mark.parametrize(("platform", "hand_ins", "names"), [
    ("moodle", [{"name": "Team 1_9_assignsubmission_file"}, {"name": "Default group_assignsubmission_file"}],
     ["Team-1_9_assignsubmission_file_feedback.html"]),
    ("canvas", [{"name": "liben_LATE_72_900_hw"}, {"name": "liben_LATE_72_901_x", "problem": "no answer"}],
     ["liben_LATE_72_900_feedback.ipynb"]),
    ("brightspace", [{"name": "1-9 - Anna Ek - Dec 9, 2025 1000 PM/hw"}],
     ["1-9 - Anna Ek - Dec 9, 2025 1000 PM/feedback.html"]),
    ("nbgrader", [{"name": "x", "handed_in": "2025-12-06 10:00:00 UTC", "nbgrader_folder": "ben/ps1"}],
     ["feedback/ben/ps1/hw1.html", "feedback/ben/ps1/timestamp.txt"]),
])
def test_the_feedback_zip_has_the_names_that_its_platform_reads(tmp_path, platform, hand_ins, names):
    (path,) = write_feedback(tmp_path, "hw1", hand_ins, lambda _: b"page", lambda _: "<b>text")
    with zipfile.ZipFile(path) as archive:
        assert (path.name, archive.namelist()) == (f"{platform}-feedback.zip", names)
        data = archive.read(names[0])
    if platform == "canvas":
        nbformat.validate(json.loads(data))
    assert data == b"page" or json.loads(data)["cells"][0]["source"] == "<b>text"


def test_moodle_gets_one_page_for_each_student_and_it_is_the_one_that_counts(tmp_path):
    """Also before any export has chosen, and for a member of a team whose file another member's has replaced."""
    a, b, c = (f"{name}_assignsubmission_file" for name in ("A_1", "B_2", "C_3"))
    hand_ins = [{"name": f"{a}/1", "points": 2}, {"name": f"{a}/2", "points": 7},
                {"name": f"{b}/1", "points": 9, "replaced_by": f"{b}/2"}, {"name": f"{b}/2", "points": 5},
                {"name": c, "points": 1, "replaced_by": f"{b}/2"}]
    (path,) = write_feedback(tmp_path, "hw1", hand_ins, lambda hand_in: b"%d" % hand_in["points"], str)
    with zipfile.ZipFile(path) as archive:
        assert {name: archive.read(name) for name in archive.namelist()} == {
            f"{a}_feedback.html": b"7", f"{b}_feedback.html": b"5", f"{c}_feedback.html": b"5"}


@pytest.mark.parametrize(("book", "name", "heading", "says"), [
    ("Student,ID,Section,Lab (5)\nWei Li,1,A,N/A\n", "liwei_1_2_hw", "Lab", "Wei Li (mark: 7): Canvas will skip"),
    ("Student,ID,Section\nWei Li,1,A\n", "liwei_1_2_hw", "Final Grade", "ignores the column"),
    ("Student,ID,Section,Lab (5)\nWei Li,1,A,\n", "owls_1_2_hw", "Lab", "Canvas names only one member"),
    ("Username,Lab Points Grade <Numeric MaxPoints:5>,End-of-Line Indicator\n#li,,#\n", "li", "Lab", "Can Exceed"),
    ("Username,Lab Weighted Grade,End-of-Line Indicator\n#li,,#\n", "li", "Lab Weighted Grade", "ignores the column"),
    ("Username,Quiz [Total Pts: 9 Score] |5\nli,\n", "li", "Lab", "imports a new column as text"),
    ("Username,Extension,Lab\nli,2 days,\n", "li", "Lab", '"Extension" does not affect any mark')])
def test_what_a_platform_or_we_would_ignore_is_named(book, name, heading, says):
    assert says in " ".join(fill_gradebook(book, [{"name": name, "points": 7}], heading)[1])
