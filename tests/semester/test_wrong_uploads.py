"""Whatever a student uploads is a hand-in: on each platform, from `week` to the final marks and the feedback."""

import csv
import html
import os
import shutil
import subprocess
from pathlib import Path
from zipfile import ZipFile

import pytest

from dslab.grading.reading.collection import collect
from dslab.grading.reading.discovery import find_hand_ins
from dslab.semester.cli import main as semester_main
from dslab.week.cli import main as week_main
from tests.semester.deciding import asked, decide
from tests.semester.test_canvas import RIGHT, notebook, zipped

BLANK = notebook("None")
WRONG_FILES = {
    "document": ("hw1.pdf", b"%PDF-1.7"),
    "text": ("hw1.txt", "n // 2 + 1"),
    "script": ("hw1.py", "x = 1"),
    "picture": ("hw1.png", b"\x89PNG\r\n"),
    "archive": ("hw1.tar.xz", b"\xfd7zXZ\0"),
    "zip": ("hw1.zip", zipped({"hw1.pdf": "%PDF-1.7"})),
    "bare": ("hw1", "n // 2 + 1"),
    "json": ("hw1.json", RIGHT),
    "nameless": ("hw1", RIGHT),
}
LOGINS = ["good", *WRONG_FILES, "receipt", "absent"]
EARLY, LATER = "2026-10-29-10-00-00", "2026-10-29-11-00-00"
STAMP = "2026-10-29 10:00:00.000000 UTC"
PLAN = """class = "class.csv"
late_penalty = 10
grace = 15
time_zone = "Europe/London"
[[work]]
name = "hw1"
weight = 1
reports = "reports"
assignment = "hw1.ipynb"
due = "2026-10-30 12:00"
"""


def number(login):
    return 1101 + LOGINS.index(login)


def canvas(login, file, late=""):
    return f"student{login}_{late}{number(login)}_9{number(login)}_{file}"


def blackboard(login, file, time=EARLY):
    """Without a file, this is the name of the receipt."""
    return f"hw1_{login}_attempt_{time}" + (f"_{file}" if file else ".txt")


def brightspace(login):
    return f"{number(login)}-55 - Student {login} - Oct 29, 2026 1000 AM"


FILE_NAMES = {
    "canvas": canvas,
    "canvas in a folder": lambda login, file: f"submissions/{canvas(login, file)}",
    "blackboard": blackboard,
    "moodle": lambda login, file: f"Student {login}_{number(login)}_assignsubmission_file/{file}",
    "moodle without folders": lambda login, file: f"Student {login}_{number(login)}_assignsubmission_file_{file}",
    "brightspace": lambda login, file: f"{brightspace(login)}/{file}",
    "brightspace without folders": lambda login, file: f"{brightspace(login)} - {file}",
    "gradescope": lambda login, file: f"export/submission_{number(login)}/{file}",
    "nbgrader": lambda login, file: f"submitted/{login}/hw1/{file}",
}


def platform_files(platform, logins):
    """Returns what a platform adds to the uploads of these students."""
    if platform == "blackboard":
        return {blackboard(login, ""): "Assignment: hw1" for login in logins}
    if platform == "nbgrader":
        return {f"submitted/{login}/hw1/timestamp.txt": STAMP for login in logins}
    if platform == "gradescope":
        entry = 'submission_{}:\n  :submitters: [{{":email": {}@example.org}}]\n  :created_at: {}\n'
        entries = [entry.format(number(login), login, STAMP) for login in logins]
        return {"export/submission_metadata.yml": "".join(entries)}
    return {"index.html": "A list of the uploads."}


def write_worksheet(submitted):
    rows = ["Identifier,Full name,Email address,Grade,Maximum grade,Last modified (submission)"]
    for login in LOGINS:
        time = "Thursday, 29 October 2026, 10:00 AM" if login in submitted else "-"
        rows.append(f'Participant {number(login)},Student {login},{login}@example.org,,2,"{time}"')
    Path("worksheet.csv").write_text("\n".join(rows))
    Path("semester.toml").write_text(f'{PLAN}worksheet = "worksheet.csv"\n')


class Course:
    """Runs a lecturer's commands in the current folder, and returns what they print."""

    def __init__(self, capsys):
        self._capsys = capsys
        self.marks = {}

    def week(self, files, *more):
        Path("in.zip").write_bytes(zipped(files))
        return self.run(week_main, "hw1", "in.zip", *more, "--workers=1", "--allow-reduced")

    def semester(self):
        said = self.run(semester_main, "--out", "marks")
        rows = csv.DictReader(Path("marks/marks.csv").read_text("utf-8-sig").splitlines())
        self.marks = {row["login"]: (row["status"], row["hw1 (%)"]) for row in rows}
        return said

    def run(self, command, *arguments):
        status = command(arguments)
        said = "".join(self._capsys.readouterr())
        assert status == 0, said
        return said


@pytest.fixture
def course(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    Path("hw1.ipynb").write_text(RIGHT)
    Path("semester.toml").write_text(PLAN)
    rows = [f"Student {login},{number(login)},{login},{login}@example.org\n" for login in LOGINS]
    Path("class.csv").write_text("Name,ID,Username,Email\n" + "".join(rows))
    return Course(capsys)


def page(path):
    return html.unescape(Path(path).read_text("utf-8"))


@pytest.mark.slow
@pytest.mark.parametrize("platform", FILE_NAMES)
def test_no_wrong_file_becomes_a_final_mark(course, platform):
    uploads = {"good": ("hw1.ipynb", RIGHT), **WRONG_FILES}
    files = {FILE_NAMES[platform](login, file): data for login, (file, data) in uploads.items()}
    # The platform lists a submission of "receipt", but the download has no file.
    has_receipts = platform.startswith(("blackboard", "moodle", "nbgrader"))
    listed = [*uploads, "receipt"] if has_receipts else [*uploads]
    if platform.startswith("moodle"):
        write_worksheet(listed)
    files |= platform_files(platform, listed)
    if platform == "canvas in a folder":
        files[f"submissions/{canvas('good', 'copy.ipynb')}"] = BLANK
        files[f"submissions/{canvas('absent', 'hw1.ipynb').replace('student', '._student')}"] = b"\0\5\26\7"

    weekly, final = course.week(files), course.semester()

    assert course.marks["good"] == ("final", "100.00")
    for login in LOGINS[1:]:
        expected = ("provisional", "not graded yet") if login in listed else ("final", "not handed in")
        assert course.marks[login] == expected, login
    ungraded = len(listed) - 1 - platform.startswith("moodle")
    assert f"1 final, {len(listed) - 1} held" in weekly
    summary = page("marks/summary.html")
    assert summary.count("could not be graded (") == ungraded
    assert ("Blackboard's receipt, but no file" in summary) == (platform == "blackboard")
    assert ("Moodle lists a submission" in final) == platform.startswith("moodle")


@pytest.mark.parametrize(
    ("names", "problems"),
    [
        ([blackboard("good", ""), blackboard("good", "hw1.ipynb"), blackboard("good", "notes.pdf")], [""]),
        ([blackboard("good", "hw1.ipynb"), blackboard("zip", ""), blackboard("zip", "a.zip")], ["", "the zip file"]),
        ([blackboard("text", ""), blackboard("text", "a.pdf"), blackboard("text", "b.pdf")], ["this is not a"]),
        ([canvas("good", "hw1.ipynb"), canvas("json", "hw1.json")], ["", "the name of this notebook"]),
        ([blackboard("receipt", "")], ["the download has Blackboard's receipt"]),
        (["anna.ipynb", "marks_2026_10_30.csv"], [""]),
        (["anna/lab_1_2_a.ipynb", "anna/lab_1_3_data.csv", "ben/hw1.ipynb"], ["", ""]),
    ],
)
def test_each_upload_is_one_hand_in_and_other_files_are_none(tmp_path, names, problems):
    (tmp_path / "in.zip").write_bytes(zipped({name: RIGHT if name.endswith(".json") else "x" for name in names}))
    download = [tmp_path / "in.zip"]
    for hand_in, problem in zip(collect(download, find_hand_ins(download)).hand_ins, problems, strict=True):
        assert hand_in.problem.startswith(problem) and bool(hand_in.problem) == bool(problem)


@pytest.mark.slow
def test_canvas_gives_no_days_and_returns_only_notebooks(course):
    files = {
        canvas("good", "hw1.ipynb"): RIGHT,
        canvas("script", "hw1.ipynb", "LATE_"): RIGHT,
        canvas("document", "hw1.pdf"): "%PDF-1.7",
        canvas("json", "hw1.json"): RIGHT,
        f"studenttext_{number('text')}_link.html": "<a>",
    }
    weekly, final = course.week(files), course.semester()
    assert course.marks["script"] == ("provisional", "not graded yet")
    for said in (weekly, final, page("reports/index.html")):
        assert "canvas_late_is_one_day = true" in said
    with Path("semester.toml").open("a") as file:
        file.write("canvas_late_is_one_day = true\n")
    weekly, _ = course.week(files), course.semester()
    assert course.marks["script"] == ("final", "90.00")
    front_page = page("reports/index.html")
    assert "1 day late" not in front_page and "The deadline was" not in front_page
    for path in ("marks/students/script.html", f"reports/students/{canvas('script', 'hw1', 'LATE_')}.html"):
        assert "marked as late in Canvas, which counts as one day" in page(path) and "1 day late" not in page(path)

    with ZipFile("reports/canvas-feedback.zip") as feedback:
        assert feedback.namelist() == [canvas("good", "feedback.ipynb"), canvas("script", "feedback.ipynb", "LATE_")]
    for said in (weekly, front_page):
        assert "Student document, Student json, Student text: left out of the feedback zip" in said


@pytest.mark.slow
def test_a_notebook_by_e_mail_ends_the_warning(course):
    files = {canvas("good", "hw1.ipynb"): RIGHT, canvas("document", "hw1.pdf"): "%PDF-1.7"}
    assert "could not be graded (this is not a notebook" in course.week(files)
    Path("mail").mkdir()
    Path("mail/document.ipynb").write_text(RIGHT)
    said = course.week(files, "mail")
    assert "could not be graded" not in said
    assert "could not be graded" not in page("reports/index.html")
    with Path("semester.toml").open("a") as file:
        file.write('[[adjustment]]\nstudent = "document"\nwork = "hw1"\npoints = 0\nreason = "On time."\n')
    course.semester()
    assert course.marks["document"] == ("final", "100.00")


@pytest.mark.slow
def test_a_worthless_later_attempt_is_held_and_a_broken_one_cannot_better_full_points(course):
    attempts = {
        "good": [("hw1.ipynb", BLANK), ("hw1.ipynb", RIGHT)],
        "bare": [("hw1.ipynb", RIGHT), ("hw1.ipynb", BLANK)],
        "document": [("hw1.ipynb", RIGHT), ("hw1.pdf", "%PDF-1.7")],
        "script": [("hw1.py", "x = 1"), ("hw1.ipynb", RIGHT)],
    }
    files = {
        blackboard(login, file, time): data
        for login, uploads in attempts.items()
        for time, (file, data) in zip((EARLY, LATER), uploads, strict=True)
    }
    for said in (course.week(files), course.semester()):
        assert "has 2 points" in said and ("bare", "attempt", "attempt") in asked("reports")
    assert [course.marks[login][1] for login in attempts] == ["100.00", "not graded yet", "100.00", "100.00"]


@pytest.mark.slow
def test_a_deadline_keeps_an_hour_that_precedes_its_date(course):
    Path("semester.toml").write_text(PLAN.replace("2026-10-30 12:00", "12:00 30/10/2026"))
    evening = blackboard("script", "hw1.ipynb", "2026-10-30-18-30-00")
    course.week({blackboard("good", "hw1.ipynb"): RIGHT, evening: RIGHT})
    course.semester()
    assert (course.marks["good"], course.marks["script"]) == (("final", "100.00"), ("final", "90.00"))


@pytest.mark.slow
@pytest.mark.needs("nbgrader")
def test_a_student_fetches_the_feedback_through_nbgrader(course, tmp_path):
    program = Path(shutil.which("nbgrader")).resolve()
    path = os.pathsep.join([str(program.parent), os.environ["PATH"]])  # it starts its alembic by name
    environment = os.environ | {"PATH": path, "HOME": str(tmp_path), "PYTHONPATH": ""}

    def nbgrader(folder, *arguments):
        options = ["--course=ds", f"--Exchange.root={tmp_path / 'exchange'}", f"--Exchange.cache={tmp_path / 'cache'}"]
        command = [program, *arguments, *options]
        done = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True, timeout=120)
        assert done.returncode == 0, done.stderr

    for folder in ("exchange", "release/hw1", "student/hw1"):
        Path(folder).mkdir(parents=True)
    for folder in ("release/hw1", "student/hw1"):
        shutil.copy("hw1.ipynb", folder)
    nbgrader(".", "release_assignment", "hw1")
    nbgrader("student", "submit", "hw1")
    nbgrader(".", "collect", "hw1")
    course.run(week_main, "hw1", "submitted", "--workers=1", "--allow-reduced")
    with ZipFile("reports/nbgrader-feedback.zip") as feedback:
        feedback.extractall()
    nbgrader(".", "release_feedback", "hw1")
    nbgrader("student", "fetch_feedback", "hw1")
    (fetched,) = Path("student/hw1/feedback").glob("*/hw1.html")
    (written,) = Path("reports/students").glob("*.html")
    assert fetched.read_bytes() == written.read_bytes()


@pytest.mark.slow
def test_a_document_in_a_plain_folder_is_no_final_zero(course):
    Path("semester.toml").write_text(PLAN.replace("late_penalty = 10", "late_penalty = 0"))
    files = {"good.ipynb": RIGHT, "Good.pdf": "%PDF-1.7", "good.ipynb.pdf": "%PDF-1.7", "document.pdf": "%PDF-1.7"}
    course.week(files)
    assert decide("reports", "missing") and "1 final, 1 held" in course.week(files)
    course.semester()
    assert course.marks["document"] == ("provisional", "not graded yet")
    assert course.marks["absent"] == ("final", "not handed in")
    Path("mail").mkdir()
    Path("mail/document.ipynb").write_text(RIGHT)
    course.week(files, "mail")
    course.semester()
    assert course.marks["document"] == course.marks["good"] == ("final", "100.00")


@pytest.mark.slow
def test_a_semester_file_with_a_wrong_weekday_opens_with_a_warning(course):
    Path("semester.toml").write_text(PLAN.replace("2026-10-30 12:00", "Thu 30 Oct 2026, 23:59"))
    for said in (course.week({"good.ipynb": RIGHT}), course.semester()):
        assert said.count('`due` says "Thu", but 2026-10-30 is a Friday') == 1
