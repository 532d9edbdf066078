"""Reports as `grade` leaves them, made from a few numbers; and the command, run in the current folder."""

import csv
import json
from pathlib import Path

from dslab.semester.cli import main
from tests.marks.saved_rules import main as gradebook_main
from tests.semester.deciding import write_semester

CLASS = ("Name,Login,Email\nAnna Ek,anna,anna@uni.example\nBen Roth,ben,ben@uni.example\n"
         "Li Wei,li1,li1@uni.example\nLi Wei,li2,li2@uni.example\n")
ON_TIME, TWO_DAYS_LATE = "Friday, 16 October 2026, 9:12 PM", "Sunday, 18 October 2026, 10:30 AM"
DUE = "2026-10-16 23:59"


def write(name, text):
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).write_text(text, "utf-8")


def hand_in(name, *points, most=10, written=0, **more):
    """It has the exercises e1, e2 and so on, of `most` points each; and perhaps an essay to mark by hand."""
    checks = [{"id": f"e{count}-check", "exercise": f"e{count}", "title": f"Check {count}", "hidden": False,
               "status": "passed" if one == most else "wrong", "points": one, "max_points": most}
              for count, one in enumerate(points, 1)]
    if written:
        checks.append({"id": "essay", "exercise": "essay", "title": "Essay", "hidden": False, "status": "not run",
                       "message": "marked by hand", "points": 0, "max_points": written})
    return {"name": name, "points": round(sum(points), 9), "max_points": most * len(points) + written,
            "checks": checks, "flags": [], **more}


def reports(folder, *hand_ins, **more):
    write(f"{folder}/results.json", json.dumps({"schema": 1, "assignment": "sheet", "hand_ins": hand_ins, **more}))


def moodle(name, number):
    return f"{name}_{number}_assignsubmission_file_"


def worksheet(path, *rows, most=10):
    """Each row is a participant's number, a name, a login, a time and perhaps a group."""
    write(path, "Identifier,Full name,Email address,Group,Grade,Maximum Grade,Last modified (submission)\n" + "".join(
        f'Participant {number},{name},{login}@uni.example,{"".join(group)},,{most}.00,"{time}"\n'
        for number, name, login, time, *group in rows))


def work(name, weight=None, more="", folder=None):
    return (f'[[work]]\nname = "{name}"\nreports = "{folder or name}"\n' + f"weight = {weight}\n" * (weight is not None)
            + f"{more}\n")


def export(folder, book, *options, column="Grade"):
    assert gradebook_main([folder, book, "--column", column, "--out", f"{folder}-filled.csv", *options]) == 0


def status(text):
    write_semester('class = "class.csv"\n' + text)
    return main(["semester.toml", "--out", "OUT"])


def table(name="OUT/marks.csv"):
    with Path(name).open(encoding="utf-8-sig", newline="") as file:
        return list(csv.DictReader(file))


def run(text):
    """The rows of marks.csv by student."""
    assert status(text) == 0
    return {row["student"]: row for row in table()}


def totals(text):
    """In the order of the class; None for a provisional one."""
    return [float(row["total"]) if row["status"] == "final" else None for row in run(text).values()]


def page(name):
    return Path(f"OUT/{name}.html").read_text("utf-8")
