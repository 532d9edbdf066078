"""A class of four, a to d, and labs of 20 points that go through the real `week` and `semester`.

`lab` is due on 10 November and `lab2` a week later, at 10% a day. An upload is a student, a day of November and a
notebook.
"""

import html
import json
import os
import re
import zipfile
from datetime import UTC, datetime
from pathlib import Path

from tests.semester.played import commands
from tests.semester.played.platforms import read_table

STUDENTS = "abcd"
SUCC, DOUBLE = "return n + 1", "return 2 * n"
_UNANSWERED = "# YOUR CODE HERE\n    raise NotImplementedError()"


def _cell(name, source, **keys):
    about = {"grade": False, "solution": False, "locked": False, "schema_version": 3, "grade_id": name} | keys
    return {"cell_type": "code", "id": name, "source": source, "metadata": {"nbgrader": about}}


def notebook(succ=SUCC, double=DOUBLE, check="assert double(4) == 8"):
    """Two exercises of 10 points."""
    cells = [
        _cell("succ", f"def succ(n):\n    {succ}", solution=True),
        _cell("succ-check", "assert succ(4) == 5", grade=True, points=10),
        _cell("double", f"def double(n):\n    {double}", solution=True),
        _cell("double-check", check, grade=True, points=10),
    ]
    return json.dumps({"nbformat": 4, "nbformat_minor": 5, "metadata": {}, "cells": cells})


FULL, HALF, WRONG = notebook(), notebook(double="return n"), notebook("return n", "return n")
BLANK = notebook(_UNANSWERED, _UNANSWERED)
BROKEN = '{"cells": ['
B = ("b", 9, FULL)  # so that the class is never without a good hand-in


def write(path, text):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(text, "utf-8")


def write_class(students=STUDENTS, **teams):
    rows = [["Name", "Login", "Email", "Team"]]
    rows += [[f"Student {login.upper()}", login, f"{login}@example.org", teams.get(login, "")] for login in students]
    columns = 4 if teams else 3
    write("class.csv", "".join(",".join(row[:columns]) + "\n" for row in rows))


def plan(work="", entries="", top="", names=("lab",), **check):
    """Write the class list, the instructor's notebooks and the semester file."""
    write_class()
    solutions = [f"### BEGIN SOLUTION\n    {line}\n    ### END SOLUTION" for line in (SUCC, DOUBLE)]
    lines = ['class = "class.csv"', 'time_zone = "UTC"', "late_penalty = 10", top]
    for week, name in enumerate(names):
        write(f"own/{name}.ipynb", notebook(*solutions, **check))
        lines += ["[[work]]", f'name = "{name}"', "weight = 1", f'reports = "{name}"']
        lines += [f'assignment = "own/{name}.ipynb"', f'due = "2026-11-{10 + 7 * week} 18:00"', work]
    write("semester.toml", "\n".join([*lines, entries]))


def entry(kind, student, line, reason="Appeal."):
    return f'[[{kind}]]\nstudent = "{student}"\nwork = "lab"\n{line}\nreason = "{reason}"\n'


def pack(files, day=30):
    """Write a download that was saved on this day."""
    with zipfile.ZipFile("in.zip", "w") as archive:
        for name, text in files.items():
            archive.writestr(zipfile.ZipInfo(name, (2026, 11, day, 13, 0, 0)), text)
    saved = datetime(2026, 11, day, 13, tzinfo=UTC).timestamp()
    os.utime("in.zip", (saved, saved))


def week(*more, name="lab"):
    done = commands.run("week", name, "in.zip", *more)
    assert done.status == 0, done.said
    return done.said


def blackboard(*uploads, name="lab"):
    """Grade a download that has every attempt, each with its time."""
    pack({f"{name}_{who}_attempt_2026-11-{day:02}-12-00-00_{name}.ipynb": text for who, day, text in uploads})
    return week(name=name)


def download_worksheet(*uploads, name="lab", **grades):
    times = {who: f"{day} November 2026, 12:00 PM" for who, day, _ in uploads}
    lines = ["Identifier,Full name,Email address,Grade,Maximum grade,Last modified (submission)"]
    for number, login in enumerate(STUDENTS, 1):
        student = f"Participant {number},Student {login.upper()},{login}@example.org"
        lines.append(f'{student},{grades.get(login, "")},20,"{times.get(login, "-")}"')
    write(f"{name}-sheet.csv", "\n".join(lines) + "\n")


def download_moodle_zip(*uploads):
    folders = {login: f"Student {login.upper()}_{number}" for number, login in enumerate(STUDENTS, 1)}
    files = {f"{folders[who]}_assignsubmission_file/lab.ipynb": text for who, _, text in uploads}
    pack(files, max(day for _, day, _ in uploads))


def moodle(*uploads, name="lab"):
    """Grade a download that has only each student's last file, and whose times are in the worksheet."""
    download_worksheet(*uploads, name=name)
    download_moodle_zip(*uploads)
    return week("--gradebook", f"{name}-sheet.csv", name=name)


def points(who="a", name="lab"):
    """Return a student's final points in the last export, or None."""
    students = json.loads(Path(name, "export.json").read_bytes())["students"]
    return next((student["points"] for student in students if student["mail"] == f"{who}@example.org"), None)


def totals():
    """Return each student's final total in per cent, or None."""
    done = commands.run("semester", "--out", "M")
    assert done.status == 0, done.said
    return {
        row["login"]: float(row["total"]) if row["status"] == "final" else None for row in read_table("M/marks.csv")
    }


def marks(who="a"):
    """Return what `week` and `semester` have made of the only lab."""
    return points(who), totals()[who]


def text_of(page):
    markup = re.sub(r"(?s)<(script|style).*?</\1>|<[^>]*>", " ", Path(page).read_text("utf-8"))
    return " ".join(html.unescape(markup).split())


def feedback(who="a"):
    pages = Path("lab/students").glob("*.html")
    return " ".join(text_of(page) for page in pages if re.search(rf"(^|_|student.){who}[_.]", page.name.lower()))


def tutor(given):
    """Save a marker's file that gives these points to every answer on the marking page."""
    page = Path("lab/by-hand.html").read_text("utf-8")
    data = json.loads(re.search(r'(?s)id="data">(.*?)</script>', page)[1])
    mark = {"at": 1, "scheme": data["questions"][0]["scheme"], "rows": [], "other": given}
    mark |= {"remark": "Nearly.", "done": True}
    saved = {"format": "dslab-marks", "schema": 1, "assignment": "lab", "marker": "T"}
    write("lab/marks-lab-T.json", json.dumps(saved | {"marks": {answer["id"]: mark for answer in data["answers"]}}))
