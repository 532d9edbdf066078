"""Files in other encodings than UTF-8 are read correctly with the oldest chardet that pyproject.toml allows."""

import os
import subprocess
import sys
import tomllib

import pytest

from dslab.commands.setup.installers import reason_of
from tests.commands.setup.test_setup import leave_out_without_index
from tests.places import ROOT

METADATA = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))
EXTRAS = METADATA["project"]["optional-dependencies"]
(BOUND,) = (requirement for requirement in EXTRAS["lab"] if requirement.startswith("chardet"))
DECODING_TESTS = [
    "tests/exams/test_office.py::test_typed_answers_reach_the_gradebook_after_a_spreadsheet",
    "tests/exams/test_written_problems.py::test_a_file_as_a_lecturer_writes_it",
    "tests/marks/test_gradebook.py::test_bytes_that_are_not_utf_8_stay",
    "tests/marks/test_marks_and_lateness.py::test_marks_as_spreadsheets_save_them",
    "tests/project/test_teams_files.py::test_a_written_half_that_is_no_text_does_not_stop_the_judging",
    "tests/project/test_teams_files.py::test_the_written_half_may_be_long_and_in_another_encoding",
    "tests/semester/test_any_table.py::test_a_class_list_from_excel_keeps_its_names",
    "tests/semester/test_decisions_lapse.py::test_the_file_survives_a_spreadsheet",
]


def test_an_installation_for_students_brings_no_chardet():
    """Before version 2.33, `import requests` warns about chardet 6 and newer, in every course on a hub."""
    other_extras = [requirement for name, extra in EXTRAS.items() if name != "lab" for requirement in extra]
    for requirement in [*METADATA["project"]["dependencies"], *other_extras]:
        assert not requirement.startswith("chardet")


def test_the_build_of_a_wheel_has_the_same_bound():
    assert BOUND in METADATA["tool"]["hatch"]["build"]["hooks"]["custom"]["dependencies"]


@pytest.mark.slow
@pytest.mark.needs("uv")
@pytest.mark.timeout(600)
def test_the_decoding_tests_pass_with_the_oldest_chardet(tmp_path):
    install = ["uv", "pip", "install", "--quiet", "--no-deps", "--python", sys.executable, "--target", tmp_path]
    done = subprocess.run([*install, BOUND.replace(">=", "==")], capture_output=True, text=True)
    leave_out_without_index(done.returncode, reason_of(done.stderr))
    assert done.returncode == 0, done.stderr

    def python(*arguments):
        variables = os.environ | {"PYTHONPATH": f"{tmp_path}{os.pathsep}{ROOT}"}
        return subprocess.run([sys.executable, *arguments], cwd=ROOT, env=variables, capture_output=True, text=True)

    assert python("-c", "import chardet; print(chardet.__file__)").stdout.startswith(str(tmp_path))
    tests = python("-m", "pytest", "-q", "-p", "no:cacheprovider", *DECODING_TESTS)
    assert tests.returncode == 0, tests.stdout + tests.stderr
