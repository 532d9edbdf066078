"""`week` takes an exam from the download to the final marks, and finds the saved marks by itself."""

import json
import shutil
from pathlib import Path

import pytest

from dslab.exams.folder import Folder
from tests.exams.many_exams import sat
from tests.exams.test_class import SEED, run
from tests.exams.test_written import MINE, sheet
from tests.marks.test_marking import data_in, saved
from tests.semester.deciding import decide_everywhere

pytestmark = pytest.mark.slow
PLAN = 'class = "class.csv"\n[[work]]\nname = "midterm"\nweight = 1\nreports = "R"\nassignment = "exams"\n'


@pytest.fixture(autouse=True)
def class_of_three(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("class.csv").write_text("Name,Username,ID\nAda A,a,11\nBo B,b,12\nCy C,c,13\n")
    Path("semester.toml").write_text(PLAN)
    Path("in").mkdir()


def write_exams(*options):
    """Return each student's notebook with the right answer to its one short question, and the code of each exam."""
    more = ["--students", "class.csv", "--seed", SEED, "--topics", "quorums", "--out", "exams"]
    assert run("exam", "midterm", *more, *options) == 0
    folder = Folder(Path("exams"))
    entries = dict(zip("abc", folder.entries, strict=True))
    notebooks = {login: json.dumps(sat(folder.exam(entry))) for login, entry in entries.items()}
    return notebooks, {login: entry["code"] for login, entry in entries.items()}


def marks(download="in"):
    """Run `week` and `semester`, and return each student's uploaded cell and status."""
    assert run("week", "midterm", download) == 0 and run("semester", "--out", "M") == 0
    status = {row["login"]: row["status"] for row in sheet(Path(), "M/marks.csv")}
    return {row["Username"]: (row["midterm"], status[row["Username"]]) for row in sheet(Path(), "R/gradebook.csv")}


@pytest.mark.parametrize("file", ["b.pdf", "b.html", "Bo B.jpg"])
def test_a_wrong_file_holds_only_its_student(file):
    notebooks, _ = write_exams()
    Path("in/a.ipynb").write_text(notebooks["a"])
    Path("in", file).write_text("not a notebook")
    assert marks() == {"a": ("6", "final"), "b": ("", "provisional"), "c": ("", "final")}
    Path("in/b.ipynb").write_text(notebooks["b"])
    assert marks()["b"] == ("6", "final")


def test_saved_marks_and_absences_are_found():
    Path("mine.md").write_text(MINE)
    notebooks, codes = write_exams("--problems", "mine.md")
    Path("in/a.ipynb").write_text(notebooks["a"])
    assert set(marks().values()) == {("", "provisional")}
    absent = {codes[login]: {"on": True, "at": 1} for login in "bc"}
    Path("R/marks-Ada.json").write_text(saved("Ada", {}, absent=absent))
    assert marks() == {"a": ("", "provisional"), "b": ("", "final"), "c": ("", "final")}
    Path("R/marks-Ben.json").write_text(saved("Ben", {}, absent={codes["b"]: {"on": False, "at": 2}}))
    assert marks()["b"] == ("", "provisional")
    page = data_in(Path("R"))
    (answer,) = [answer["id"] for answer in page["answers"] if answer["id"].startswith(codes["a"])]
    ticks = {answer: {"scheme": page["questions"][0]["scheme"], "rows": [0, 1], "done": True, "at": 1}}
    Path("R/marks-Cat.json").write_text(saved("Cat", ticks))
    assert marks()["a"] == ("10", "final")


def test_a_partial_download_erases_nobody():
    notebooks, _ = write_exams()
    Path("in/a.ipynb").write_text(notebooks["a"])
    Path("late").mkdir()
    Path("late/b.ipynb").write_text(notebooks["b"])
    marks()
    partial = marks("late")
    assert (partial["a"], partial["b"]) == (("", "provisional"), ("6", "final"))
    shutil.copy("late/b.ipynb", "in")
    assert marks()["a"] == ("6", "final")


def test_an_unreadable_answer_holds_the_mark():
    notebooks, _ = write_exams()
    Path("in/a.ipynb").write_text(notebooks["a"].replace('answer_1a = \\"', 'answer_1a = \\"perhaps ?? '))
    assert marks()["a"] == ("", "provisional")
    assert decide_everywhere(["unreadable"])
    points, status = marks()["a"]
    assert float(points) < 6 and status == "final"


def test_an_older_file_from_canvas_does_not_replace_the_newer_one():
    notebooks, _ = write_exams()
    Path("old").mkdir()
    Path("old/aada_11_100_exam.ipynb").write_text(Path("exams/notebooks/a.ipynb").read_text("utf-8"))
    Path("in/aada_11_200_exam.ipynb").write_text(notebooks["a"])
    assert marks()["a"] == ("6", "final")
    assert marks("old")["a"] == ("", "provisional")
    assert marks()["a"] == ("6", "final")


@pytest.mark.parametrize(("table", "hand_in"), [("typed.csv", "typed.csv"), ("in/typed.csv", "in")])
def test_typed_answers_may_include_marks_unless_they_lie_in_a_folder_of_hand_ins(table, hand_in, capsys):
    Path("mine.md").write_text(MINE)
    write_exams("--problems", "mine.md")
    rows = sheet(Path(), "exams/answers.csv")
    lines = [",".join([*rows[0], "Q2"])]
    lines += [",".join([*(cell or "-" for cell in row.values()), "7"]) for row in rows]
    Path(table).write_text("\n".join(lines))
    Path("semester.toml").write_text(f'{PLAN}marks = ["{table}"]\n')
    if hand_in == table:
        assert marks(hand_in) == dict.fromkeys("abc", ("7", "final"))
    else:
        assert run("week", "midterm", hand_in) == 2
        assert "typed.csv is among the hand-ins" in capsys.readouterr().err
