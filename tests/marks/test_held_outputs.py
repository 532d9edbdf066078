"""No output shows a total for a held mark, whatever holds it, and no note about a mark bypasses the table."""

import ast
import csv
import json
import re
import zipfile
from pathlib import Path

import pytest

from dslab.common.places import PACKAGE
from dslab.marks import gradebook_rows
from dslab.marks.assignment import Assignment
from dslab.marks.feedback_text import headline
from dslab.marks.file_names import file_names
from dslab.marks.front_page import Overview
from dslab.marks.holds.doubt_kinds import FLAGS, KINDS, Effect
from dslab.marks.journal import FOLDER, keep_result
from dslab.marks.reports import write_reports
from dslab.marks.reports_folder import reports_folder
from dslab.marks.results import MACHINE, POINTS_HERE, flag, result_for
from dslab.week.summary import print_summary
from tests.marks.saved_rules import with_semester_file as gradebook
from tests.semester import test_week
from tests.semester.deciding import decide
from tests.semester.made_up import hand_in, moodle, status, table, work, write

week = test_week.week

HOLDS = [kind for kind, row in KINDS.items() if row.effect is Effect.HOLD]
HELD_TOTAL, FINAL_TOTAL = "13.37", "17.19"  # sums that no single check has
PLATFORMS = {
    "folder": lambda login, number: (login, {}),
    "moodle": lambda login, number: (moodle(f"Student {login}", number), {}),
    "canvas": lambda login, number: (f"{login}student_{number}_9{number}_hw", {}),
    "nbgrader": lambda login, number: (login, {"nbgrader_folder": login, "handed_in": "2026-10-16 12:00:00"}),
}


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def grade(*hand_ins, **more):
    """Write the reports as a grader does. `more` goes into each result."""
    results = [result_for(entry) | more for entry in hand_ins]
    files = file_names([entry["name"] for entry in hand_ins])
    with reports_folder(Path("hw"), "hw") as out:
        for result in results:
            keep_result(out, files[result["json"]["name"]], result)
        write_reports(Assignment("hw", (), {}, {}, 20, ()), results, out, isolation="full")


def canvas(*logins, most=20, marks=None):
    rows = (
        f"Student {login},{100 + at},{login},DS,{(marks or {}).get(login, '')}\n" for at, login in enumerate(logins)
    )
    write("book.csv", f"Student,ID,SIS Login ID,Section,hw (2)\nPoints Possible,,,,{most}\n" + "".join(rows))


def export(*options):
    """Return the upload's cells by login."""
    assert gradebook(["hw", "book.csv", "--column", "hw", "--out", "upload.csv", *options]) == 0
    rows = csv.reader(Path("upload.csv").read_text("utf-8").splitlines()) if Path("upload.csv").exists() else []
    return {row[2]: row[-1] for row in rows if row[0].startswith("Student ") and row[-1]}


def outputs():
    """Return the text of all that anybody reads, by file, except for the few files that need the points."""
    texts = {}
    for path in filter(Path.is_file, Path().rglob("*")):
        if path.suffix == ".zip":
            with zipfile.ZipFile(path) as archive:
                texts[path.as_posix()] = "".join(archive.read(name).decode() for name in archive.namelist())
        elif not {"results.json", FOLDER, "gradescope", "decisions.csv", "decisions.json"} & set(path.parts):
            texts[path.as_posix()] = path.read_text("utf-8")
    return texts


def showing(total):
    return {name for name, text in outputs().items() if total in text}


@pytest.mark.parametrize("has_file", [False, True])
@pytest.mark.parametrize("platform", PLATFORMS)
def test_no_kind_of_hold_leaves_a_total_in_any_output(platform, has_file, monkeypatch, capsys):
    """One student is held for each kind. Another, who is not, proves that the search finds a total in each output."""
    logins = ["free", *(kind.replace("-", "") for kind in HOLDS)]
    raise_holds = gradebook_rows.raise_holds

    def with_every_hold(settled):
        raise_holds(settled)
        for kind, login in zip(HOLDS, logins[1:], strict=True):
            settled.doubts.raise_doubt(kind, settled.roster.find([f"Student {login}"]))

    monkeypatch.setattr(gradebook_rows, "raise_holds", with_every_hold)
    hand_ins = []
    for at, login in enumerate(logins):
        name, more = PLATFORMS[platform](login, 100 + at)
        hand_ins.append(hand_in(name, *((8, 8.19) if login == "free" else (8, 4.37)), **more))
    grade(*hand_ins)
    canvas(*logins)
    expected = {"upload.csv", "hw/grades.csv", "hw/export.json", "hw/index.html", "hw/after-marking-students.csv"}
    if has_file:
        write("class.csv", "Name,Login\n" + "".join(f"Student {login},{login}\n" for login in logins))
        write("semester.toml", 'class = "class.csv"\n' + work("hw", 1))
    write("bonus.csv", "student,bonus\n" + "".join(f"Student {login},1\n" for login in logins))
    assert export("--marks", "bonus.csv") == {"free": FINAL_TOTAL}
    if has_file:
        assert status(work("hw", 1)) == 0
        assert [row["student"] for row in table() if row["total"] or row["status"] == "final"] == ["free"]
        expected.add("OUT/students/free.html")
    if platform != "folder":
        expected.add(f"hw/{platform}-feedback.zip")
    assert showing(HELD_TOTAL) == set() and showing(FINAL_TOTAL) >= expected
    printed = capsys.readouterr()
    assert HELD_TOTAL not in printed.out + printed.err and all(KINDS[kind].remedy in printed.err for kind in HOLDS)
    students = json.loads(Path("hw/export.json").read_text("utf-8"))["students"]
    assert [student["held"] for student in students] == [[], *([kind] for kind in HOLDS)]
    files = file_names([entry["name"] for entry in hand_ins])
    for kind, entry in zip(HOLDS, hand_ins[1:], strict=True):
        gradescope = json.loads(Path(f"hw/gradescope/{files[entry['name']]}.json").read_text("utf-8"))
        assert gradescope["output"].startswith(f"These points are not final. {KINDS[kind].for_student}")
    grade(*hand_ins)
    assert showing(HELD_TOTAL) == set()


OWN_HOLDS = {
    "unmarked": {"written": 5},
    "broken": {"problem": "the file is not valid JSON"},
    "machine": {"problem": MACHINE},
    "project": {"problem": "there is a syntax error", "marking": 3, "written": 5},
    "unknown flag": {"flags": [flag("from-the-future", "odd")]},
    **{name: {"flags": [flag(name, "odd", "e2-check")]} for name, kind in FLAGS.items() if kind in HOLDS},
}


@pytest.mark.parametrize("more", [{}, {"page": f"<h1>Your exam</h1>{POINTS_HERE}", "appeal": POINTS_HERE}])
@pytest.mark.parametrize("case", OWN_HOLDS)
def test_grading_alone_shows_no_total_for_a_held_mark(case, more, capsys):
    hand_ins = [hand_in("a", 9, 4.37, **OWN_HOLDS[case]), hand_in("b", 9, 8.19)]
    grade(*hand_ins, **more)
    print_summary("hw", Overview(Path("hw"), hand_ins, [], None), [])
    assert capsys.readouterr().out.startswith("hw: 1 final, 1 held\n")
    assert showing(HELD_TOTAL) == set() and showing(FINAL_TOTAL) >= {"hw/grades.csv", "hw/students/b.html"}
    assert "No mark yet" in outputs()["hw/students/a.html"]


UNCHECKED = {"flags": [flag("not-checked", "could not judge", "e2-check")]}


def test_the_printed_rules_work_when_they_are_pasted(capsys):
    late = {"handed_in": "2026-10-17 12:00:00", "nbgrader_folder": "a"}
    grade(hand_in("a", 9, 0, **late, **UNCHECKED), hand_in("b", 9, 8, **late | {"nbgrader_folder": "b"}))
    canvas("a", "b")
    write("tables/bonus.csv", "student,bonus\nb,1\n")
    rules = ["--due", "2026-10-16 23:59", "--late-penalty", "10", "--grace", "5", "--time-zone", "Europe/Berlin"]
    assert export(*rules, "--attempt", "best", "--marks", "tables/bonus.csv") == {"b": "16"}
    lines = re.findall(r"(?m)^    (\w+ = .*\n)", capsys.readouterr().err)
    top = [line for line in lines if line.startswith("time_zone")]
    rest = [line for line in lines if line not in top]
    write("semester.toml", 'class = "book.csv"\n' + "".join(top) + work("hw", 1, "".join(rest)))
    decide("hw", "unchecked")
    assert export() == {"a": "7", "b": "16"} and "still apply" not in capsys.readouterr().err
    Path("hw/export.json").unlink()  # so only the file has the rules
    assert export() == {"a": "7", "b": "16"}


def test_a_settled_hold_no_longer_asks_for_attention_on_the_front_page():
    grade(hand_in("a", 9, 0, **UNCHECKED), hand_in("b", 9, 0, **UNCHECKED))
    canvas("a", "b")
    assert export() == {}
    assert "2 hand-ins with something unusual" in Path("hw/index.html").read_text("utf-8")
    decide("hw", "unchecked", student="a")
    assert export() == {"a": "9"}
    assert "1 hand-in with something unusual" in Path("hw/index.html").read_text("utf-8")
    decide("hw", "unchecked")
    assert export() == {"a": "9", "b": "9"}
    assert "Nothing needs your attention" in Path("hw/index.html").read_text("utf-8")


@pytest.mark.slow
def test_a_decision_needs_neither_a_semester_file_nor_a_class_list(week):
    Path("semester.toml").unlink()
    write("in/u2.ipynb", "not a notebook")
    command = "sums in --assignment own/sums.ipynb"
    assert "decisions.csv" in week(command) and decide("reports/sums", "problem", "0")
    for _ in range(2):
        assert "sums: 1 final, 1 held" in week(command)  # the other one has a written answer to mark
        assert [row["score"] for row in table("reports/sums/grades.csv")] == ["", "0"]


@pytest.mark.parametrize("count", [2, 40])
def test_one_entry_lists_one_reason_for_many(count, capsys):
    logins = [f"s{at}" for at in range(count)]
    grade(*(hand_in(login, 9, 0, **UNCHECKED) for login in logins))
    canvas(*logins)
    write("class.csv", "Name,Login\n" + "".join(f"Student {login},{login}\n" for login in logins))
    assert status(work("hw", 1)) == 0
    listed = capsys.readouterr().err
    assert listed.count("held in hw: ") == 1 and max(map(len, listed.splitlines())) < 250
    assert decide("hw", "unchecked") == count and status(work("hw", 1)) == 0
    assert {row["status"] for row in table()} == {"final"}


def test_an_earlier_upload_is_left_alone_and_named(capsys):
    grade(hand_in("a", 9, 4), hand_in("b", 9, 8))
    canvas("a", "b")
    assert export() == {"a": "13", "b": "17"}
    grade(hand_in("a", 9, 0, **UNCHECKED), hand_in("b", 9, 9))
    canvas("a", "b", marks={"a": 13, "b": 17})
    assert export() == {"b": "18"} and "Student a,100" not in Path("upload.csv").read_text("utf-8")
    assert "Student a: an earlier upload put a number on the platform" in capsys.readouterr().err


def test_a_difference_on_the_platform_reaches_the_feedback_and_outlasts_a_regrade():
    hand_ins = [hand_in("a", 9, 4.37), hand_in("b", 9, 8)]
    grade(*hand_ins)
    canvas("a", "b", marks={"a": 15})
    assert export() == {"b": "17"}
    for _ in range(2):
        assert showing(HELD_TOTAL) <= {"hw/index.html", "hw/export/platform.json"}  # which ask and remember
        assert KINDS["platform"].for_student in outputs()["hw/students/a.html"]
        grade(*hand_ins)
        export()


def test_an_appeal_does_not_count_twice_once_the_check_is_repaired():
    grade(hand_in("a", 10, 0), hand_in("b", 9, 8))
    canvas("a", "b")
    write("appeals.csv", "student,bonus,remark\na,10,The check was wrong.\n")
    assert export("--marks", "appeals.csv") == {"a": "20", "b": "17"}
    grade(hand_in("a", 10, 10), hand_in("b", 9, 8))
    assert [row["score"] for row in table("hw/grades.csv")] == ["", ""]
    assert export() == export() == {"b": "17"}


def test_a_regrade_holds_the_marks_that_the_semester_file_has_changed():
    hand_ins = [hand_in("a", 9, 4.37), hand_in("b", 9, 8)]
    grade(*hand_ins)
    canvas("a", "b")
    adjustment = '[[adjustment]]\nstudent = "a"\nwork = "hw"\npoints = -2\nreason = "No tests."'
    write("semester.toml", 'class = "book.csv"\n' + work("hw", 1, adjustment))
    assert export() == {"a": "11.37", "b": "17"}
    grade(*hand_ins)
    assert [row["score"] for row in table("hw/grades.csv")] == ["", ""] and showing(HELD_TOTAL) == set()
    assert export() == {"a": "11.37", "b": "17"}


def test_an_edited_table_holds_only_those_whose_mark_would_change():
    grade(hand_in("a", 9, 4), hand_in("b", 9, 8), hand_in("c", 9, 9))
    canvas("a", "b", "c")
    write("bonus.csv", "student,bonus\na,1\nb,1\n")
    export("--marks", "bonus.csv")
    write("bonus.csv", "student,bonus\na,2\nb,1.0\n")
    assert export() == {"b": "18", "c": "18"}
    assert export("--marks", "bonus.csv") == {"a": "15", "b": "18", "c": "18"}


def test_a_column_with_another_maximum_gets_no_upload_but_the_marks_are_final(capsys):
    grade(hand_in("a", 9, 4))
    canvas("a")
    assert export() == {"a": "13"}
    canvas("a", most=100)
    export()
    printed = capsys.readouterr()
    assert not Path("upload.csv").exists() and "there is no file to upload" in printed.err
    assert printed.out.splitlines()[-1].startswith("nothing to upload yet")
    assert table("hw/grades.csv")[0]["score"] == "13"


def test_a_replaced_hand_in_is_not_headed_by_its_points():
    assert headline(hand_in("a", 0, 0) | {"replaced_by": "a-2"}) == "This hand-in does not count"


def test_a_copied_server_is_not_among_the_notes_that_cost_no_points():
    grade(hand_in("a", 9, 4, flags=[flag("copied-server", "it is the course's Raft")]))
    page = Path("hw/students/a.html").read_text("utf-8")
    assert "No mark yet" in page and "cost you points" not in page


def test_similar_code_is_information_in_week_and_semester(capsys):
    hand_ins = [hand_in("a", 9, 4, flags=[flag("similar-code", "it resembles the course's Raft (60%)")])]
    grade(*hand_ins)
    print_summary("hw", Overview(Path("hw"), hand_ins, [], None), [])
    write("class.csv", "Name,Login\nStudent a,a\n")
    assert status(work("hw", 1)) == 0 and table()[0]["status"] == "final"
    assert all("a: the code resembles" in text for text in capsys.readouterr())


# The only functions that write to standard error: they print a refusal or the list, or what became of an export.
# `write_report` says why the page of first answers is missing, which no mark depends on.
# `convert_reports` lists the rows that it has added, which change no mark.
MAY_WARN = {"main", "_run", "_grade_exams", "until_exported", "semester_of", "write_report", "convert_reports"}


def bypasses(source):
    """Yield the lines that print a warning, collect notes as plain text, or name a kind that the table lacks."""
    for function in (node for node in ast.walk(ast.parse(source)) if isinstance(node, ast.FunctionDef)):
        for node in ast.walk(function):
            code = ast.unparse(node) if isinstance(node, ast.Call | ast.AugAssign) else ""
            kind = re.match(r"(?:Doubt|[\w.\[\]']*raise_doubt)\('([^']*)'", code)
            is_warning = re.match(r"print\(.*file=sys.stderr|warnings.warn\(", code) and function.name not in MAY_WARN
            is_text = re.match(r"[\w.]*(notes|doubts|warnings)(\.append\(|\.insert\(\d+, | \+= \[)f?['\"]", code)
            if is_warning or is_text or (kind and kind[1] not in KINDS):
                yield node.lineno


@pytest.mark.slow
def test_no_note_about_a_mark_bypasses_the_table():
    paths = [path for layer in ("marks", "semester", "week") for path in (PACKAGE / layer).rglob("*.py")]
    assert [f"{path.name}:{line}" for path in paths for line in bypasses(path.read_text("utf-8"))] == []


@pytest.mark.parametrize(
    "line",
    [
        'settled.notes.append(f"{name}: this may be wrong")',
        'notes += ["this may be wrong"]',
        'print("this may be wrong", file=sys.stderr)',
        'settled.doubts.raise_doubt("no-such-kind", rows)',
    ],
)
def test_a_planted_note_is_found(line):
    assert list(bypasses(f"def step():\n    {line}\n")) == [2]
