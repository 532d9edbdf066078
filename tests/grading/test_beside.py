"""The files in an assignment's list go with it, and nobody else's."""

from __future__ import annotations

import json
import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parent))

from test_assignment import cell, nbgrader

from dslab.grading import cli as grade
from dslab.grading.reading import support_files
from dslab.grading.reading.hand_in_file import HandInError, read_notebook
from dslab.grading.reading.named_files import named_files
from dslab.grading.reading.support_files import read_beside
from dslab.release.assignment import main
from tests.release.test_selection import put, zipped

SETUP = """
import csv, helpers
from tools.draw import plot
rows = list(csv.reader(open("table.csv")))
parts = [open(f"parts/{number}.txt").read() for number in range(2)]
names = ["anna", "reports", "/etc/passwd", "../outside.txt", "no:such", "other.ipynb", ".env", "grades"]
%run setup.py
"""
TEST = 'assert square(2) == 4\n### BEGIN HIDDEN TESTS\nassert square(9) == int(open("expected.txt").read())\n'
GIVEN = [
    "helpers.py", "map.png", "more.csv", "parts/0.txt", "parts/1.txt", "setup.py", "table.csv",
    "tools/__init__.py", "tools/draw.py",
]  # fmt: skip
OTHERS = [
    "anna/hw1.ipynb", "anna/notes.txt", "reports/results.json", "reports/summary.html", "other.ipynb", ".env",
    "grades.csv", "hand-ins.zip", "tools/__pycache__/draw.pyc", "nbgrader_config.py", "../outside.txt",
]  # fmt: skip


@pytest.fixture
def folder(tmp_path):
    """An assignment in a folder as people have it."""
    place = tmp_path / "course"
    for name in [*GIVEN, *OTHERS, "hidden/expected.txt"]:
        (place / name).parent.mkdir(parents=True, exist_ok=True)
        (place / name).write_text(f"# {name}")
    (place / "helpers.py").write_text('MORE = "more.csv"')
    (place / "tools/draw.py").write_text("plot = print")
    (place / "hidden/expected.txt").write_text("81")
    (place / "hw1.public.txt").write_text("helpers.py\nmap.png\nmore.csv\nparts/\nsetup.py\ntable.csv\ntools")
    notebook = nbgrader(test=f'assert open("table.csv").read()\n{TEST}### END HIDDEN TESTS')
    notebook["cells"][0]["source"] = SETUP
    notebook["cells"].insert(0, cell("![a map](map.png)") | {"cell_type": "markdown"})
    (place / "hw1.ipynb").write_text(json.dumps(notebook))
    return place


def test_what_is_listed_is_given_and_hidden_files_go_by_both_names(folder):
    found = read_beside(folder / "hw1.ipynb")
    assert sorted(name for name, _ in found.files[: found.given]) == GIVEN
    assert [name for name, _ in found.files[found.given :]] == ["hidden/expected.txt", "expected.txt"]


def test_a_student_finds_the_given_files_without_a_list(folder):
    texts = [one.source for one in read_notebook(folder / "hw1.ipynb").cells]
    assert sorted(named_files(folder, texts)) == GIVEN


def test_answers_never_run_beside_a_notebook_with_solutions(folder):
    put(folder, {"hw1.public.txt": "."})
    assert not [name for name, _ in read_beside(folder / "hw1.ipynb").files if name.endswith((".ipynb", "_config.py"))]


def add_line(folder, line):
    with (folder / "hw1.public.txt").open("a") as file:
        file.write(f"\n{line}")


@pytest.mark.parametrize(
    ("line", "files", "cause"),
    [
        ("tabel.csv", {}, "there is no such file"),
        ("../outside.txt", {}, "there is no such file"),
        ("hidden/expected.txt", {}, "never get a file of hidden/"),
        ("starter.zip", {"starter.zip": zipped("TOKEN=1", "starter/.env")}, "an archive with a dot-file"),
        ("", {"parts/class.csv": "Username,Name\np1,A One"}, "a class list"),
        ("", {"parts/2.txt": "81"}, "a copy of hidden/expected.txt"),
        ("tests.zip", {"tests.zip": zipped(TEST.splitlines()[-1])}, "reveals a line of the hidden check"),
        ("notes.md", {"notes.md": "See [the plan](plan.txt).", "plan.txt": ""}, "hw1.public.txt:\n    plan.txt"),
    ],
)
def test_a_release_stops_at_a_list_that_is_unsafe_or_incomplete(folder, tmp_path, capsys, line, files, cause):
    add_line(put(folder, files), line)
    assert main([str(folder / "hw1.ipynb"), "--out", str(tmp_path / "out")]) == 1
    assert cause in capsys.readouterr().err and not (tmp_path / "out").exists()


@pytest.mark.slow
def test_a_release_names_the_file_without_which_the_model_answers_fail(folder, tmp_path, capsys):
    put(folder, {"hw1.public.txt": "\n".join(set(GIVEN) - {"table.csv"})})
    assert main([str(folder / "hw1.ipynb"), "--out", str(tmp_path / "out")]) == 1
    assert "hw1.public.txt:\n    table.csv\n" in capsys.readouterr().err


@pytest.mark.slow
def test_a_release_stops_if_an_earlier_one_has_an_unlisted_file(folder, tmp_path, capsys):
    arguments = [str(folder / "hw1.ipynb"), "--out", str(tmp_path / "out")]
    assert main(arguments) == 0
    put(folder, {"hw1.public.txt": "\n".join(set(GIVEN) - {"more.csv"})})
    assert main(arguments) == 1
    assert "hw1.public.txt:\n    more.csv\n" in capsys.readouterr().err


@pytest.mark.slow
def test_they_are_released_with_it(folder, tmp_path, capsys):
    """Each is named once; later only those that changed."""
    out = tmp_path / "handout"
    arguments = [str(folder / "hw1.ipynb"), "--out", str(out)]
    assert main(arguments) == 0
    given = sorted(file.relative_to(out).as_posix() for file in out.rglob("[!.]*") if file.is_file())
    assert given == sorted([*GIVEN, "hw1.ipynb"])
    assert sorted(capsys.readouterr().out.splitlines()[1:]) == [f"  with {name}" for name in GIVEN]
    (folder / "table.csv").write_text("1")
    assert main(arguments) == 0
    assert capsys.readouterr().out.splitlines()[1:] == ["  with table.csv, which has changed"]
    (folder / "helpers.py").write_text('assert square(9) == int(open("expected.txt").read())')
    assert main(arguments) == 1
    assert 'the file "helpers.py" beside the notebook reveals a line of the hidden check' in capsys.readouterr().err


def test_too_much_is_refused(folder, monkeypatch):
    monkeypatch.setattr(support_files, "MAX_FILES", 5)
    with pytest.raises(HandInError, match="the limit is 5 files and 100 MB"):
        read_beside(folder / "hw1.ipynb")


def test_a_take_away_cell_brings_none_of_the_files_that_it_would_write(tmp_path):
    for name in ("answer.py", "counter.py", "helpers.py"):
        (tmp_path / name).write_text("mine = 1\n")
    cells = ["import helpers", "%%take_away serve counter.py\nfrom answer import serve"]
    assert named_files(tmp_path, cells) == ["helpers.py"]


def released(folder):
    out = folder.parent / "out"
    status = main([str(folder / "hw1.ipynb"), "--out", str(out)])
    return status, {path.relative_to(out).as_posix() for path in out.rglob("[!.]*")}


@pytest.mark.slow
def test_a_folders_line_includes_no_link_to_a_dot_file(folder):
    (folder / "parts/settings").symlink_to(folder / ".env")
    status, names = released(folder)
    assert status == 0 and "parts/0.txt" in names and "parts/settings" not in names


@pytest.mark.slow
def test_a_release_stops_if_an_earlier_one_has_a_file_that_was_withdrawn(folder, capsys):
    put(folder, {"parts/plan.txt": "the next exam"})
    assert released(folder)[0] == 0
    (folder / "parts/plan.txt").unlink()
    assert released(folder)[0] == 1 and "parts/plan.txt" in capsys.readouterr().err


def test_a_release_stops_at_an_archive_of_the_hidden_folder(folder, capsys):
    put(folder, {"parts/backup.zip": zipped("81", "hidden/expected.txt")})
    assert released(folder) == (1, set()) and "hidden/ folder" in capsys.readouterr().err


def test_a_release_stops_at_the_solution_of_another_week(folder, capsys):
    line = "return functools.reduce(operator.mul, [x, x])"
    answer = f"def square(x):\n    ### BEGIN SOLUTION\n    {line}\n    ### END SOLUTION"
    put(folder, {"hw2.ipynb": json.dumps(nbgrader(answer)), "parts/next.txt": line})
    assert released(folder) == (1, set()) and "because of hw2.ipynb" in capsys.readouterr().err


def test_a_file_that_only_a_hidden_test_names_is_not_offered_with_its_folder(folder, capsys):
    notebook = nbgrader(test=TEST.replace("expected.txt", "parts/1.txt") + "### END HIDDEN TESTS")
    notebook["cells"][0]["source"] = 'FOLDER = "parts"'
    put(folder, {"hw1.ipynb": json.dumps(notebook)})
    (folder / "hw1.public.txt").unlink()
    assert released(folder)[0] == 1 and "parts/1.txt -> hidden/parts/1.txt" in capsys.readouterr().err


@pytest.mark.slow
@pytest.mark.parametrize("flags", [[], ["--grade-anyway"]])
def test_nobody_is_graded_without_a_file_that_the_list_lacks(folder, capsys, flags):
    put(folder, {"hw1.public.txt": "helpers.py\nmore.csv\nparts/\nsetup.py\ntools"})
    put(folder.parent, {"in/anna.ipynb": (folder / "hw1.ipynb").read_text()})
    paths = [folder.parent / "in", "--assignment", folder / "hw1.ipynb", "--out", folder.parent / "reports"]
    assert grade.main([*map(str, paths), *flags]) == 2 and "\n    table.csv" in capsys.readouterr().err
