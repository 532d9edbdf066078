"""A workshop is built like a section, in a folder of its own."""

from __future__ import annotations

import hashlib

import pytest

from dslab.authoring.cli import list_notebooks, main
from dslab.common.terminal import command_line


def build(course, *arguments):
    return main(["build", "--notebooks", str(course), *arguments])


@pytest.fixture
def workshops(course):
    """The folder for their sources."""
    (course / "source" / "workshops").mkdir()
    return course / "source" / "workshops"


@pytest.mark.slow
def test_a_workshop_runs_in_its_folder_and_is_trusted(course, workshops):
    """Its kernel starts where a student's kernel starts."""
    (workshops / "long_sums.py").write_text('# %% name="sum-setup"\nimport os\nos.path.basename(os.getcwd())\n')
    assert build(course, "long-sums") == 0
    built = (course / "workshops" / "long-sums.ipynb").read_bytes()
    assert b"'workshops'" in built
    assert list_notebooks(course) == f"{hashlib.sha256(built).hexdigest()}  {course.name}/workshops/long-sums.ipynb\n"


def test_the_instructor_gets_the_same_folders(course, workshops, text):
    """Without a name, workshops are built too."""
    (workshops / "long_sums.py").write_text(text, "utf-8")
    assert build(course, "--instructor", str(course / "out")) == 0
    written = sorted(path.relative_to(course / "out").as_posix() for path in course.rglob("*.ipynb"))
    assert written == ["01-small-sum.ipynb", "workshops/long-sums.ipynb"]


def test_a_check_names_a_workshop_that_was_never_built(course, workshops, text, capfd):
    """It writes nothing, not even the folder."""
    (workshops / "long_sums.py").write_text(text, "utf-8")
    assert build(course, "--check", "workshops/long-sums.ipynb") == 1
    assert f'long-sums.ipynb is missing: run "{command_line("build long-sums")}"' in capfd.readouterr().err
    assert not (course / "workshops").exists()


def test_a_workshop_has_no_number(course, workshops, text, capfd):
    """So it can't have the name of a section."""
    (workshops / "01_small_sum.py").write_text(text, "utf-8")
    assert build(course, "--instructor", str(course / "out")) == 1
    assert "with no number" in capfd.readouterr().err
