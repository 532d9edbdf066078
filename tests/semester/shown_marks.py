"""Made-up reports that have feedback pages, and readers for the mark that each output shows."""

import re
from pathlib import Path

from dslab.marks.assignment import Assignment
from dslab.marks.file_names import file_names
from dslab.marks.journal import keep_result
from dslab.marks.reports import write_reports
from dslab.marks.reports_folder import reports_folder
from dslab.marks.results import NO_TEXT, UNCHANGED, flag, result_for
from tests.semester.made_up import hand_in, table

HELD, EXCUSED = "held", "excused"
NOT_CHECKED = flag("not-checked", "could not judge", "e2-check")
OTHER_VERSION = flag("other-version", "it is last year's")


def blank_hand_in(name, written=0):
    """Return an untouched notebook of two exercises, as the grader records it. Wrong answers would also earn 0."""
    entry = hand_in(name, 0, 0, written=written)
    for check in entry["checks"]:
        check |= {"version": NO_TEXT} if check["id"] == "essay" else {"status": "missing", "message": UNCHANGED}
    return entry


def write_graded(folder, hand_ins):
    """Write everything that `grade` would leave for these hand-ins, including the students' pages."""
    files = file_names([entry["name"] for entry in hand_ins])
    results = list(map(result_for, hand_ins))
    assignment = Assignment(folder, (), {}, {}, hand_ins[0]["max_points"], ())
    with reports_folder(Path(folder), folder) as out:
        for result in results:
            keep_result(out, files[result["json"]["name"]], result)
        write_reports(assignment, results, out, isolation="full")


def uploaded(path, key, column):
    """Return the filled cells of an upload, by the cell under `key`. An upload that was not written has none."""
    if not Path(path).exists():
        return {}
    cells = {row[key]: row[column] for row in table(path) if row[key] and row[column]}
    return {student: EXCUSED if cell == "EX" else float(cell) for student, cell in cells.items()}


def scores(folder):
    """Return the filled cells of grades.csv's `score`, by the name of the hand-in."""
    return uploaded(f"{folder}/grades.csv", "student_id", "score")


def feedback(folder, name):
    """Return the total at the top of a hand-in's page, or None if it shows none."""
    page = Path(folder, "students", f"{file_names([name])[name]}.html").read_text("utf-8")
    total = re.match(r"([\d.]+) of ", re.search('class="big">([^<]*)', page)[1])
    return float(total[1]) if total else None


def final_marks(key="student"):
    """Return each student's total in per cent, or HELD."""
    return {row[key]: float(row["total"]) if row["status"] == "final" else HELD for row in table()}
