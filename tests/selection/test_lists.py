"""The lists name tests that exist, so that no renaming takes a test out of a run unnoticed."""

import subprocess
import sys
from functools import cache

import pytest

from dslab.authoring.course import read_course
from tests.places import ROOT
from tests.selection.choose import as_list, choose
from tests.selection.lists import FOLDER, Selection, functions_in, matches, quick_selection, read_entries


def written(tmp_path, text):
    (tmp_path / "list.txt").write_text(text, "utf-8")
    return Selection(tmp_path / "list.txt")


@pytest.mark.parametrize("name", sorted(path.name for path in FOLDER.glob("*.txt")))
def test_every_listed_function_exists(name):
    @cache
    def functions(pattern):
        return {function for file in ROOT.glob(pattern) for function in functions_in(file)}

    for file, test in read_entries(FOLDER / name):
        wanted = test.partition("[")[0].rpartition("::")[2]
        exists = any(matches(wanted, function) for function in functions(file))
        assert exists, f"{file} has no {test}: rename or delete that line of tests/selection/{name}"


@pytest.mark.landing
@pytest.mark.slow
def test_every_listed_case_exists():
    if read_course().omitted:
        pytest.skip("course.toml omits notebooks, and so their cases")
    entries = [entry for path in FOLDER.glob("*.txt") for entry in read_entries(path) if "[" in entry.test]
    command = [sys.executable, "-m", "pytest", "--co", "-q", *{file for file, _ in entries}]
    collected = subprocess.check_output(command, cwd=ROOT, text=True).splitlines()
    for file, case in entries:
        assert any(matches(f"{file}::{case}", test) for test in collected), f"{file} has no {case}"


def test_the_quick_run_has_something_of_each_folder():
    quick = quick_selection()
    folders = {file.parent.name for file in ROOT.glob("tests/*/test_*.py")} - {"browser"}  # it needs Chromium
    lacking = [folder for folder in sorted(folders) if not quick.reaches(f"tests/{folder}")]
    assert not lacking, "name a test of each of these in tests/selection/quick.txt"


@pytest.mark.parametrize(
    ("test", "is_chosen"),
    [
        ("a/test_whole.py::test_any[1]", True),
        ("a/test_some.py::test_one[x::y]", True),
        ("a/test_some.py::test_one_more", False),
        ("a/test_some.py::test_two[01-a]", True),
        ("a/test_some.py::test_two[10-a]", False),
        ("a/test_some.py::test_two0", False),
        ("b/c/test_deep.py::test_any", True),
        ("bb/test_other.py::test_one", False),
    ],
)
def test_a_list_names_files_functions_and_cases(tmp_path, test, is_chosen):
    selection = written(tmp_path, "# why\na/test_whole.py  # all\n\na/test_some.py\n  test_one\n  test_two[0*]\nb/*")
    assert (f"tests/{test}" in selection) == is_chosen


def test_a_test_without_a_file_is_refused_with_its_line(tmp_path):
    with pytest.raises(ValueError, match="line 2"):
        written(tmp_path, "# a/test_it.py\n    test_it\n")


def test_the_choice_prefers_new_lines_counts_fixtures_and_serves_each_folder(tmp_path):
    def record(seconds, lines, **shared):
        return {"seconds": seconds, "lines": [["code.py", line] for line in lines], "shared": shared}

    recorded = {
        "tests/a/test_a.py::test_broad": record(1, range(100)),
        "tests/a/test_a.py::test_nearly_the_same": record(1, range(90)),
        "tests/a/test_a.py::test_other_lines": record(1, range(100, 150)),
        "tests/a/test_a.py::test_dear_fixture": record(0.1, range(200, 300), fixture=50),
        "tests/b/test_b.py::test_alone_in_its_folder": record(1, []),
    }
    selection = written(tmp_path, as_list(choose(recorded, sorted(recorded), seconds=3.5).taken))
    chosen = [test.partition("::")[2] for test in recorded if test in selection]
    assert chosen == ["test_broad", "test_other_lines", "test_alone_in_its_folder"]
