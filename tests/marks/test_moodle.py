"""Marks and feedback arrive, by the downloads of a real Moodle 4.5.6 and a model of its two importers.

The fast cases give the hand-ins the points that grading gave them. The slow ones grade each zip, once.
"""

import csv
import json
import random
import re
import shutil
import zipfile
from datetime import datetime, timedelta
from functools import cache
from pathlib import Path

import pytest

from dslab.authoring.notebooks import instructor_notebook
from dslab.authoring.source import read_source
from dslab.exams import cli as exam
from dslab.grading import cli as grade
from dslab.marks.file_names import file_names
from dslab.marks.journal import FOLDER, Journal
from dslab.marks.lateness import is_late_by
from dslab.marks.platforms.origins import Origin
from dslab.marks.platforms.roster import Roster
from dslab.marks.platforms.tables import GradebookError, csv_text
from dslab.marks.platforms.times import time_of
from dslab.marks.reports import write_reports
from dslab.marks.results import result_for
from dslab.semester import cli as semester
from tests.cases import slow_case
from tests.marks import saved_rules as gradebook
from tests.marks.filling import fill_gradebook
from tests.marks.test_marks_and_lateness import ASSIGNMENT

INPUTS = Path(__file__).parents[1] / "inputs" / "moodle"
SOURCES = Path(__file__).parents[2] / "notebooks" / "source"
DOWNLOADS = {  # the notebook, its points, and those of the zip's folders in alphabetical order
    "solo-slim": ("02_consensus", 34, [9, 10, 14, 14, 34, 14, 14, 14]),
    "team": ("workshops/whole_quorum.py", 45, [30, 0, 0]),
    "blindteam": ("00_start_here.py", 1, [0, 0, 1, 0]),
    "blind": ("00_start_here.py", 1, [1, 0, 1, 0]),
    "tutor": ("00_start_here.py", 1, [1, 0, 0, 1]),
}
DUE = ("--due", "2026-12-15 23:59", "--late-penalty", "10")
SOLO = {42: 34, 43: 7.2, 40: 10, 37: 9, 39: 14, 38: 14, 44: 14, 45: 14}
EXTENSION = "Extension granted until: Sunday, 20 December 2026, 11:59 PM"
GERMAN = (
    "ID,Vollständiger Name,E-Mail-Adresse,Status,Abgabebeginn,Fälligkeitsdatum,Letzte Abgabemöglichkeit,"
    "Bewertung,Bestwertung,Bewertung kann geändert werden,Zuletzt geändert (Abgabe),"
    "Zuletzt geändert (Bewertung),Feedback"
)
DISPUTED = "disagrees about lateness"


def report(folder, points, most):
    journal = Journal(folder / FOLDER, ASSIGNMENT, ())
    results = []
    for name, file in file_names(sorted(points)).items():
        entry = {"name": name, "points": points[name], "max_points": most, "checks": [], "flags": []}
        results.append(journal.keep(file, "key", result_for(entry), 1).result)
    journal.close()
    write_reports(ASSIGNMENT, results, folder, isolation="full")


@pytest.fixture(scope="module", params=["recorded", slow_case("graded")])
def download(request, tmp_path_factory):
    """Puts fresh reports on one of the zips into R."""

    @cache
    def reports(name):
        folder, (source, most, points) = tmp_path_factory.mktemp(name), DOWNLOADS[name]
        if request.param == "graded":
            source = read_source(SOURCES / source)
            notebook = folder / f"{source.name}.ipynb"
            notebook.write_text(json.dumps(instructor_notebook(source)), "utf-8")
            grade.main([str(INPUTS / f"{name}.zip"), "--assignment", str(notebook), "--out", str(folder / "R")])
        else:
            with zipfile.ZipFile(INPUTS / f"{name}.zip") as archive:
                names = sorted({path.partition("/")[0] for path in archive.namelist() if "_file/" in path})
            report(folder / "R", dict(zip(names, points, strict=True)), most)
        return folder / "R"

    return lambda name: shutil.copytree(reports(name), "R")


@pytest.fixture
def fill(tmp_path, monkeypatch, capsys):
    """Runs `gradebook` on the text of a worksheet, and returns its notes."""

    def run(text, *options, column="Grade"):
        Path("sheet.csv").write_text(text, "utf-8")
        capsys.readouterr()
        assert gradebook.main(["R", "sheet.csv", "--column", column, "--out", "F.csv", *map(str, options)]) == 0
        return capsys.readouterr().err

    monkeypatch.chdir(tmp_path)
    return run


def sheet(name):
    return (INPUTS / f"{name}.csv").read_text("utf-8-sig")


def rows(path="F.csv"):
    with Path(path).open(encoding="utf-8-sig", newline="") as file:
        return list(csv.DictReader(file))


def imported():
    """By participant, the grades that Moodle takes: numbers within its range, in rows that are not locked."""
    return {
        int(row["Identifier"].split()[1]): float(row["Grade"])
        for row in rows()
        if row["Grade"]
        and row["Grade can be changed"] == "Yes"
        and 0 <= float(row["Grade"]) <= float(row["Maximum grade"])
    }


def without(*participants):
    return {number: points for number, points in SOLO.items() if number not in participants}


def delivered():
    """Each page with the number by which Moodle delivers it. The name before that number does not count."""
    with zipfile.ZipFile("R/moodle-feedback.zip") as archive:
        return sorted(
            (int(name.split("_")[1]), archive.read(name))
            for name in archive.namelist()
            if name.split("_")[2:4] == ["assignsubmission", "file"]
        )


def gradebook_with_extensions():
    """The recorded one has late penalties for two students with more time, which would be differences."""
    return sheet("gradebook").replace(",3.80,", ",14.00,").replace(",0.40,", ",14.00,")


def final_marks(more=""):
    Path("class.csv").write_text(gradebook_with_extensions(), "utf-8")
    Path("semester.toml").write_text(f'class = "class.csv"\n[[work]]\nname = "W"\nreports = "R"\nweight = 100\n{more}')
    assert semester.main(["--out", "OUT"]) == 0
    return {row["email"][:2]: row["W (%)"] for row in rows("OUT/marks.csv")}


@pytest.mark.parametrize("name", ["team", "blindteam"])
def test_a_teams_page_reaches_that_team_alone(download, fill, name):
    download(name)
    fill(sheet(f"{name}-worksheet"))
    pages = [next(Path("R/students").glob(f"{team}*")).read_bytes() for team in ("Team-A", "Team-B", "*bung")]
    assert len(set(pages)) == 3 and delivered() == list(enumerate(pages, start=1))


def test_an_older_download_keeps_the_numbers_of_its_members(fill):
    names = ["Team A-Jürgen Müßig_3_assignsubmission_file_", "Team B  Co-Alex Sample_2_assignsubmission_file_"]
    report(Path("R"), dict.fromkeys(names, 7), 45)
    fill(sheet("team-worksheet").replace(",30.00,", ",,").replace(",0.00,", ",,"))  # before any grade
    assert [number for number, _ in delivered()] == [2, 3] and imported()[2] == imported()[3] == 7


def test_all_teams_get_marks_and_the_default_group_is_held(download, fill):
    download("blindteam")
    notes = fill(sheet("blindteam-worksheet"))
    assert imported() == dict.fromkeys([15, 16, 17, 20, 22], 0) | {18: 1, 19: 1}
    assert "held: Participant 23, Participant 21: Moodle's default group" in notes


@pytest.mark.parametrize(
    ("group", "folder", "other", "grades"),
    [
        ("R&D <3", "Ramp;D lt;3", "RD 4", {1: 5}),
        ("Team 1.1", "Team 1.1", "Team 11", {1: 5}),
        ("C++", "C++", "C#", {1: 5}),
        ("🦉", "🦉", "🦊", {1: 5}),
        ("Lab 3/1", "Lab 31", "Lab 31", {}),
    ],
)
def test_a_group_is_found_as_moodle_spells_it_and_never_guessed(fill, group, folder, other, grades):
    report(Path("R"), {f"{folder}_2_assignsubmission_file": 5}, 9)
    fill(
        "Identifier,Group,Grade,Maximum grade,Grade can be changed\n"
        f"Participant 1,{group},,9,Yes\nParticipant 2,{other},,9,Yes\n"
    )
    assert imported() == grades


@pytest.mark.parametrize("column", ["Grade", "Assignment 2"])
def test_extensions_and_overrides_count_until_they_are_withdrawn(download, fill, column):
    download("solo-slim")
    fill(sheet("solo-worksheet"), *DUE, column=column)
    assert imported() == SOLO and "Assignment 2" not in rows()[0]
    fill(sheet("solo-worksheet").replace(EXTENSION, "2 days 12 hours late"))
    assert imported() == SOLO | {39: 3.8}


def test_extensions_count_in_the_final_marks_but_are_not_remembered_without_a_worksheet(download, fill):
    download("solo-slim")
    shutil.copy(INPUTS / "solo-worksheet.csv", "w.csv")
    marks = final_marks('worksheet = "w.csv"\ndue = "2026-12-15 23:59"\nlate_penalty = 10')
    assert marks["s5"] == marks["s6"] == marks["s7"] != marks["s2"]
    fill(sheet("solo-worksheet"), *DUE)
    assert final_marks() == marks
    assert "an import overrides the grades" in fill(gradebook_with_extensions(), column="Assignment 2")
    students = json.loads(Path("R/export.json").read_bytes())["students"]
    assert all("time" in student["held"] for student in students if student["login"] in ("s2", "s5", "s6"))
    assert final_marks('worksheet = "w.csv"\ndue = "2026-12-15 23:59"\nlate_penalty = 10') == marks


def test_a_members_extension_counts_for_the_team(download, fill):
    download("blindteam")
    status = '18","Submitted for grading'
    fill(sheet("blindteam-worksheet").replace(status, f"{status} - {EXTENSION.replace('Sunday, 20', '29')}"), *DUE)
    assert imported()[18] == imported()[19] == 0.9


@pytest.mark.parametrize(
    ("headings", "extension"),
    [
        (
            GERMAN,
            "Erweiterung der Abgabe möglich bis: Sonntag, 20. Dezember 2026, 23:59",
        ),
        (
            "a,b,c,d,e,f,Fecha límite,h,i,j,k (x),k (y),l",
            "Plazo ampliado hasta: domingo, 20 de diciembre de 2026, 23:59",
        ),
    ],
    ids=["german", "by position"],
)
@pytest.mark.parametrize("ending", [" -  - ", ""])
def test_a_translated_worksheet_gives_the_same_grades(download, fill, headings, extension, ending):
    download("solo-slim")
    body = sheet("solo-worksheet").partition("\n")[2].replace(EXTENSION, extension).replace(" -  - ", ending)
    notes = fill(f"{headings}\n" + body.replace("34.00,Yes", '"34,00",Nein', 1).replace("34.00", '"34,00"'), *DUE)
    assert [float(row[headings.split(",")[7]]) for row in rows()[:-1]] == list(SOLO.values())
    assert "s1 (mark: 34): Moodle will skip" in notes and "clear date" not in notes


def test_a_date_that_is_not_clear_holds_the_mark(download, fill):
    download("solo-slim")
    text = sheet("solo-worksheet").replace("Sunday, 20 December 2026", "1/2/2027")
    assert fill(text, *DUE).count("without a clear date") == 2
    assert imported() == without(39, 38)
    Path("until.csv").write_text("student,extra days\ns5,2\n")
    assert "on time there, 1 day late here" in fill(text, "--extensions", "until.csv")
    assert imported() == without(39, 38)
    Path("until.csv").write_text("student,extra days\ns5,3\n")
    fill(text, "--extensions", "until.csv")
    assert imported() == without(38)


def test_an_override_counts_in_a_worksheet_of_its_group_alone(download, fill):
    download("solo-slim")
    lines = sheet("solo-worksheet").splitlines(keepends=True)
    fill(lines[0] + lines[6], *DUE)
    assert imported() == {38: 14}


def test_what_happened_after_the_download_is_named_and_a_reopened_hand_in_has_no_time(download, fill):
    download("solo-slim")
    assert "lists a submission" not in fill(sheet("solo-worksheet"), *DUE)
    later = sheet("solo-worksheet").replace("Tuesday, 15 December 2026, 8:00", "Wednesday, 30 December 2026, 8:00")
    assert "newer file" not in fill(later.replace("Submitted for grading", "Reopened", 1))
    assert imported() == without(42)
    assert "an earlier worksheet said 2026-12-15 20:00" in Path("R/decisions.csv").read_text("utf-8")
    notes = fill(later.replace("Yes,-,", 'Yes,"Wednesday, 30 December 2026, 9:00 PM",'))
    assert "an earlier worksheet listed 2026-12-15 20:00" in notes
    assert notes.count("lists a submission; if") == 1


def test_another_time_zone_and_a_spreadsheets_changes_are_named(download, fill):
    download("solo-slim")
    text = sheet("solo-worksheet")
    assert "time zone was assumed to be this machine's" in fill(text, "--due", "2026-12-15 23:59+09:10")
    assert "spreadsheet program" in fill(text.encode("cp1252", "replace").decode("cp1252"))
    assert "spreadsheet program" in fill("\n".join(";".join(row) for row in csv.reader(text.splitlines())))


def test_a_bonus_does_not_cost_the_grade(download, fill, capsys):
    download("solo-slim")
    assert "`extra_points = " in fill(sheet("solo-worksheet"), "--marks", INPUTS / "bonus.csv")
    work = 'name = "hw"\nweight = 1\nreports = "R"\nextra_points = 10'
    Path("semester.toml").write_text(f'class = "sheet.csv"\n[[work]]\n{work}', "utf-8")
    assert gradebook.with_semester_file(["R", "sheet.csv", "--column", "Grade", "--out", "F.csv"]) == 0
    assert "Jürgen Müßig: Moodle skips a grade above" in capsys.readouterr().err
    assert imported()[42] == 34


def test_a_worksheet_with_another_maximum_is_not_filled(download, fill):
    download("solo-slim")
    assert "is out of 10" in fill(sheet("solo-worksheet").replace("34.00", "10.00")) and not Path("F.csv").exists()


def test_exactly_the_rows_that_moodle_skips_are_named(download, fill):
    download("solo-slim")
    notes = fill(sheet("solo-worksheet-after-import").replace(",7.20,", ",,"), "--marks", INPUTS / "appeal.csv")
    skipped = [
        f"{row['Email address'][:2]} (mark: {row['Grade']})"
        for row in rows()
        if row["Grade"] and int(row["Identifier"].split()[1]) not in imported()
    ]
    assert "s2 (mark: 17)" in skipped and f"\n{', '.join(skipped)}: Moodle will skip" in notes


def test_a_scale_and_a_column_that_moodle_ignores_are_named(download, fill):
    download("tutor")
    text = sheet("tutor-worksheet")
    assert "expects a scale" in fill(text.replace("Maximum grade", "Scale").replace("1.00", '"Fail\nPass"'))
    assert "Moodle does not import grades from" in fill(text, column="Online text")


def test_blind_marking_names_a_draft_and_asks_for_the_revealed_worksheet(download, fill, capsys):
    download("blind")
    notes = fill(sheet("blind-worksheet"))
    assert "Participant 5: Moodle lists this as an unsubmitted draft" in notes
    assert imported() == {6: 0, 1: 1, 2: 0, 5: 1}
    assert final_marks()["s5"] == "not graded yet" and "reveal their identities" in capsys.readouterr().err
    shutil.copy(INPUTS / "blind-worksheet-revealed.csv", "w.csv")
    assert (
        float(final_marks('worksheet = "w.csv"')["s5"]) == 100 and "as an unsubmitted draft" in capsys.readouterr().err
    )


def test_an_ordinary_worksheet_raises_no_alarm(download, fill):
    download("tutor")
    assert all("there is no hand-in" in note for note in fill(sheet("tutor-worksheet")).splitlines())
    assert imported() == {10: 0, 12: 1, 13: 0, 14: 1} and [number for number, _ in delivered()] == [10, 12, 13, 14]


def test_a_table_with_numbered_ids_is_no_worksheet():
    book = "ID,Grade,Max,Quiz (5)\nstud1,2,2,7.50\nstud2,1,2,-\n"
    assert "stud1,2,2,7.50,9" in fill_gradebook(book, [{"name": "stud1", "points": 9}], "Lab")[0]


def test_exams_have_the_numbers_of_the_last_worksheet_and_never_those_of_one_with_groups(tmp_path, capsys):
    def write(name):
        (tmp_path / "class.csv").write_text("\n".join(sheet(name).splitlines()[:2]), "utf-8")
        assert exam.main(["midterm", "--students", str(tmp_path / "class.csv"), "--out", str(out)]) == 0
        return [page.read_bytes() for page in (out / "pages").iterdir()]

    out = tmp_path / "exams"
    pages = write("team-worksheet")
    assert "wrong students" in capsys.readouterr().err and not (out / "moodle-exams.zip").exists()
    for name, number in (("tutor-worksheet", "10"), ("solo-worksheet", "42")):
        assert write(name) == pages
        with zipfile.ZipFile(out / "moodle-exams.zip") as archive:
            assert {file.split("_")[1] for file in archive.namelist()} == {number}


def disputed(notes):
    """The students whom the note on a disputed lateness names."""
    line = next((line for line in notes.splitlines() if DISPUTED in line), "")
    names = {
        "s1": "Müßig|Anna Ek",
        "s2": "Muñoz",
        "s7": "Probe",
        "another": "Sample|Test|张|Beispiel|Mustermann|Ben Li",
    }
    return {student for student, name in names.items() if re.search(f"{student} \\(|{name}", line)}


@pytest.mark.parametrize("late", ["1 day 9 hours late", "1 天 9 小时之后"])
@pytest.mark.parametrize(
    ("options", "named"),
    [
        ((), set()),
        (("--grace", 3000), set()),
        (("--extensions", "until.csv"), set()),
        (("--due", "2026-12-16 23:59"), {"s2"}),
        (("--due", "2026-12-18 23:59"), {"s2"}),
        (("--due", "2026-12-15 19:00"), {"s1", "s2", "s7"}),
    ],
)
def test_a_lateness_that_moodle_sees_differently_is_named_in_any_language(download, fill, late, options, named):
    download("solo-slim")
    Path("until.csv").write_text("student,extra days\ns2,1\n")
    text = sheet("solo-worksheet").replace("1 day 9 hours late", late)
    assert disputed(fill(text, *DUE, *options)) == named


def test_moodles_words_for_a_span_fit_its_deadline_and_not_one_of_another_day():
    """Moodle writes the largest unit and the next, unless that is 0. The worksheet's time has no seconds."""
    due, chance = datetime(2026, 5, 4, 23, 59), random.Random(2)
    for _ in range(500):
        span = timedelta(seconds=chance.randrange(1, chance.choice([60, 3600, 86400, 20 * 86400])))
        counts = [span.days, span.seconds // 3600, span.seconds // 60 % 60, span.seconds % 60]
        first = next(at for at, count in enumerate(counts) if count)
        words = " ".join(f"{count} units" for count in counts[first : first + 2] if count)
        time = (due + span).replace(second=0)
        assert is_late_by(words, time, due), span
        assert not is_late_by(words, time, due + timedelta(days=span.days + 2)), span


def test_seconds_within_the_deadlines_minute_are_no_dispute(download, fill):
    download("solo-slim")
    text = sheet("solo-worksheet").replace("1 day 9 hours late", "41 secs late")
    assert not disputed(fill(text.replace("Thursday, 17 December 2026, 9:00 AM", "15 December 2026, 11:59 PM"), *DUE))


@pytest.mark.parametrize("top", ["late_penalty = 10", ""])
def test_canvass_late_without_a_deadline_is_named_if_lateness_costs_anything(fill, capsys, top):
    report(Path("R"), {"ekanna_LATE_1_7_hw": 5, "liben_2_8_hw": 5}, 9)
    Path("class.csv").write_text("Student,ID,SIS Login ID,Section\nAnna Ek,1,s1,A\nBen Li,2,s2,A\n")
    Path("semester.toml").write_text(f'class = "class.csv"\n{top}\n[[work]]\nname = "W"\nreports = "R"\nweight = 1')
    assert semester.main(["--out", "OUT"]) == 0
    assert disputed(capsys.readouterr().err) == ({"s1"} if top else set())


@pytest.mark.parametrize("text", ["30. lokakuuta 2026, 23.10", "30 octobre 2026, 23h10", "30.10.2026 23.10"])
def test_a_time_of_day_needs_no_colon(text):
    assert time_of(text) == datetime(2026, 10, 30, 23, 10)


def facts(table):
    """What is read from a worksheet, without the places of its columns."""
    roster = Roster(table, 0)
    worksheet, _ = roster.in_worksheet("", roster.match({"name": ""}, Origin("", "")))
    each = [
        (worksheet.deadlines(row), worksheet.lateness(row), worksheet.refusal(row, 9), worksheet.graded_at(row))
        for row in roster.students
    ]
    left_out = {table[0][at] for at in worksheet.comments()}  # an upload needs no dates but those with brackets
    needed = {heading for heading in left_out if "(" in heading or "Feedback" in heading}
    return each, roster.times(), worksheet.most, table[0][worksheet.grade], needed


@pytest.mark.parametrize("headings", ["", GERMAN], ids=["english", "german"])
def test_columns_in_another_order_are_read_alike_or_refused(headings):
    table = list(csv.reader(sheet("solo-worksheet-after-import").splitlines()))
    table[0] = headings.split(",") if headings else table[0]
    table[1][9], table[2][-1] = "Yes", "Well done."
    expected, chance = facts(table), random.Random(1)
    for _ in range(150):
        order = list(range(len(table[0])))
        for _ in range(chance.choice([1, 1, 9])):
            order.insert(chance.randrange(len(order)), order.pop(chance.randrange(len(order))))
        try:
            assert facts([[row[at] for at in order] for row in table]) == expected, order
        except GradebookError:
            assert headings


@pytest.mark.parametrize("headings", ["", GERMAN, "a,b,c,d,e,f,g,h,i,j,k (x),k (y),l"])
def test_no_comment_is_uploaded(download, fill, headings):
    download("solo-slim")
    table = list(csv.reader(sheet("solo-worksheet").splitlines()))
    table[0] = headings.split(",") if headings else table[0]
    table[2][-1] = "See this."
    fill(csv_text(table))
    assert list(rows()[0]) == table[0][:-1]


@pytest.mark.parametrize("points", ["Real", "Rzeczywisty"])
def test_the_final_file_has_no_total_that_moodle_refuses_and_its_letters_are_named(fill, capsys, points):
    report(Path("R"), {"a@example.org": 9, "b@example.org": 0}, 9)
    Path("class.csv").write_text(f"Email address,Quiz: Q ({points})\na@example.org,-\nb@example.org,-\n")
    Path("semester.toml").write_text(
        'class = "class.csv"\ngrade_column = "G"\n[scale]\nA = 50\n5 = 0\n'
        '[[work]]\nname = "W"\nreports = "R"\nweight = 1\n'
        '[[adjustment]]\nstudent = "a@example.org"\npercent = 3\nreason = "Bonus."\n'
        '[[adjustment]]\nstudent = "b@example.org"\npercent = -3\nreason = "Deduction."\n'
    )
    assert semester.main(["--out", "OUT"]) == 0
    notes = capsys.readouterr().err
    assert [float(row["Semester total"]) for row in rows("OUT/gradebook.csv")] == [100, 0]
    assert [float(row["total"]) for row in rows("OUT/marks.csv")] == [103, 0]
    assert "a@example.org: Moodle rejects" in notes and "the column contains (A)." in notes


def test_a_worksheet_without_names_does_not_take_the_status_for_them():
    with (INPUTS / "solo-worksheet.csv").open(encoding="utf-8-sig", newline="") as file:
        rows = [[row[0], *row[2:]] for row in csv.reader(file)]
    roster = Roster(rows, 0)
    assert roster.display_name(1) == "s1" and rows[0][roster.worksheet.status] == "Status"
