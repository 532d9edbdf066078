"""Under the usual umask, other accounts can read what is meant for students, but no key, model answer or mark."""

import json
import os
import shlex
import shutil
import stat
import sys
from pathlib import Path

import pytest

from dslab.commands.main import main
from dslab.common.outputs import Output, write_file
from dslab.demo.sample_class import ASSIGNMENT, HAND_INS, REPORTS, SEMESTER
from tests.exams.quiz import classes
from tests.grading.test_autograder import notebook

pytestmark = pytest.mark.skipif(sys.platform == "win32", reason="Windows has no umask")


@pytest.fixture(autouse=True)
def _with_the_usual_umask(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    before = os.umask(0o022)
    yield
    os.umask(before)


def mode(path):
    return stat.S_IMODE(Path(path).stat().st_mode)


def readable_by_others(folder=Path()):
    """Yield the files that another account could read, apart from receipts, which contain only digests."""
    for path in folder.iterdir():
        if path.is_dir() and mode(path) & 0o011:
            yield from readable_by_others(path)
        elif path.is_file() and mode(path) & 0o044 and path.suffix != ".dslab":
            yield path


@pytest.mark.slow
@pytest.mark.timeout(600)
@classes.needs_sandbox
def test_no_command_lets_others_read_keys_or_marks():
    """Run as root, this also shows that the sandbox, which reads as nobody, can grade with private folders."""
    inputs = {
        "class.csv": "Student,ID,SIS Login ID,Group,Work\nAnna Ek,1,anna,owls,\n",
        "semester.toml": 'class = "class.csv"\n[[work]]\nname = "Work"\nweight = 1\nreports = "../REPORTS"\nteams = {}',
        "sheet/02-consensus.ipynb": notebook(),
        "sheet/hidden/case.txt": "4711",
        "hand-ins/anna/02-consensus.ipynb": notebook(),
        "teams/owls/claims.toml": "",
    }
    classes.write("in", inputs)
    classes.hand_in("in/builds", {"anna": classes.STORE})
    for folder in ("in", "in/sheet"):
        Path(folder).chmod(0o700)
    for command in (
        "build 00-start-here --instructor INSTRUCTOR",
        "autograder in/sheet/02-consensus.ipynb --out GRADESCOPE.zip",
        "grade in/hand-ins --assignment in/sheet/02-consensus.ipynb --out REPORTS",
        "gradebook REPORTS in/class.csv --column Work --out UPLOAD.csv",
        "semester in/semester.toml --out MARKS",
        "semester --new SEMESTER.toml",
        "exam midterm --students in/class.csv --topics retries --out new/MIDTERM",
        "exam final --versions 1 --topics retries --out FINAL",
        "grade new/MIDTERM/notebooks --assignment new/MIDTERM --out EXAM-REPORTS",
        "exam quiz --students in/class.csv --hand-ins in/builds --out QUIZ",
        "project in/teams --teams --seed 1 --out PROJECTS",
        "demo DEMO --no-browser",
    ):
        assert main(shlex.split(command)) == 0, command
        assert list(readable_by_others()) == [], command
    assert {mode(folder) for folder in Path("reports").iterdir()} == {0o700}  # `week` fills these
    (graded,) = json.loads(Path("REPORTS/results.json").read_text("utf-8"))["hand_ins"]
    assert graded["points"] == graded["max_points"] > 0

    shutil.rmtree(Path("DEMO", REPORTS))
    Path("DEMO").chmod(0o755)
    assert main(shlex.split(f"week {ASSIGNMENT} DEMO/{HAND_INS} --semester DEMO/{SEMESTER}")) == 0
    assert mode(Path("DEMO", REPORTS)) == 0o700


@pytest.mark.slow
def test_what_is_meant_for_students_stays_readable():
    classes.write("in", {"02-consensus.ipynb": notebook(), "hidden/case.txt": "4711"})
    assert main(["release", "in/02-consensus.ipynb", "--out", "STUDENTS"]) == 0
    assert main(["exam", "practice", "retries", "--out", "practice.html"]) == 0
    assert {Path("STUDENTS/02-consensus.ipynb"), Path("practice.html")} <= set(readable_by_others())


def test_an_existing_folder_keeps_its_rights_but_new_keys_in_it_are_private():
    command = ["exam", "midterm", "--versions", "1", "--topics", "retries", "--out", "EXAMS"]
    Path("EXAMS").mkdir(0o750)
    assert main(command) == 0
    assert (mode("EXAMS"), mode("EXAMS/keys")) == (0o750, 0o700)
    Path("EXAMS/keys").chmod(0o750)
    assert main([*command, "--date", "3 May"]) == 0
    assert mode("EXAMS/keys") == 0o750


def test_a_replaced_file_keeps_its_rights():
    write_file("upload.csv", "anna,1", receipt=True, private=True)
    assert mode("upload.csv") == 0o600
    Path("upload.csv").chmod(0o640)
    write_file("upload.csv", "anna,2", receipt=True, private=True)
    assert mode("upload.csv") == 0o640


def test_the_parents_of_a_private_folder_follow_the_umask():
    with Output("course/reports", "reports", private=True) as out:
        out.write("grades.csv", "anna,1")
    assert (mode("course"), mode("course/reports")) == (0o755, 0o700)
