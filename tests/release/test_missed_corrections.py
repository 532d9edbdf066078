"""`update` brings the corrections that nbgitpuller has dropped, once, and leaves the student's later edits alone."""

import shutil
import subprocess
import sys
from importlib.util import find_spec
from pathlib import Path

import pytest

from dslab.grading.reading import regions
from dslab.release.given import given_in, to_json
from tests.release.test_update import ONE, cell, cells, course, edit, git, put, quick, tree, update  # noqa: F401

CONSENSUS = Path(__file__).parents[2] / "notebooks" / "02-consensus.ipynb"
DATA = "notebooks/data/settings.txt"
UP_TO_DATE = "The course is up to date."


class Hub:
    """A released course, and a student's clone of it."""

    def __init__(self, folder):
        self.origin, self.student, self.given = folder / "course", folder / "student", set()
        git(folder, "init", "-qb", "main", "course")

    def release(self, files):
        self.given |= given_in(tree(course(self.origin, files)))
        (self.origin / ".given.json").write_bytes(to_json(self.given))
        git(self.origin, "add", "-A")
        git(self.origin, "commit", "-qm", "release")

    def pull(self, files=None):
        """Runs nbgitpuller if it is installed, or else the Git commands of its version 1.3.0."""
        if files:
            self.release(files)
        if find_spec("nbgitpuller"):
            command = [sys.executable, "-m", "nbgitpuller.pull", self.origin.as_uri(), "main", self.student]
            subprocess.run(command, check=True, capture_output=True)
        elif self.student.exists():
            git(self.student, "fetch")
            git(self.student, "commit", "-am", "Automatic commit by nbgitpuller", "--allow-empty")
            git(self.student, "merge", "-Xours", "origin/main")
        else:
            git(self.origin, "clone", "--depth=1", self.origin.as_uri(), self.student)

    def write(self, text):
        edit(self.student / ONE, "one-demo", text)
        put(self.student / DATA, text)

    def texts(self):
        return [part["source"] for part in cells(self.student / ONE)], (self.student / DATA).read_text()


def settings(first=0, second=0, last=0):
    return f"first = {first}\nsecond = {second}\na = 0\nb = 0\nc = 0\nd = 0\nlast = {last}"


def edition(text):
    return {ONE: [cell("one-demo", text)], DATA: text}


@pytest.fixture
def hub(tmp_path):
    made = Hub(tmp_path)
    made.pull(edition(settings()))
    made.write(settings(second=9))
    return made


@pytest.mark.slow
def test_a_corrected_docstring_arrives_as_it_does_without_nbgitpuller(tmp_path):
    hub, notebook = Hub(tmp_path), cells(CONSENSUS)
    hub.pull({ONE: notebook})
    (stub,) = (part for part in notebook if "# 1. Is the request from an older term?" in part["source"])
    answer = stub["source"].replace("# 1. Is the request from an older term?", "return False")
    edit(hub.student / ONE, stub["id"], answer)
    control = shutil.copytree(hub.student, tmp_path / "control")
    stub["source"] = stub["source"].replace("True if this server", "True if and only if this server")
    stub["metadata"]["dslab"]["stub"] = regions.fingerprint(stub["source"])
    hub.pull({ONE: notebook})
    assert b"only if this server" not in tree(hub.student)[ONE]
    for folder in (hub.student, control):
        assert "raft-vote has new starter code" in update(folder) and update(folder) == UP_TO_DATE
    assert tree(hub.student) == tree(control) and tree(control)[ONE].count(b"only if this server") == 1
    put(hub.student / ONE, [part for part in cells(hub.student / ONE) if part["cell_type"] != "raw"])
    hub.pull({DATA: "new"})
    assert update(hub.student) == UP_TO_DATE


@pytest.mark.slow
@pytest.mark.parametrize("last", [0, 2])
def test_a_dropped_correction_is_found_behind_releases_that_merged_well(hub, last):
    hub.pull(edition(settings(first=1)))
    hub.pull(edition(settings(first=1, last=last)) | {"notebooks/news.txt": "1"})
    hub.pull({"notebooks/news.txt": "2"})
    update(hub.student)
    theirs, mine = settings(first=1, last=last), settings(second=9, last=last)
    assert hub.texts() == ([theirs, mine], theirs)
    assert [path.read_text() for path in hub.student.glob(f"before-update/*/{DATA}")] == [mine]
    hub.write(settings(second=7))
    hub.pull({"notebooks/news.txt": "3"})
    assert update(hub.student) == UP_TO_DATE


@pytest.mark.parametrize("last", [0, 1])
def test_a_correction_that_arrived_may_be_kept_or_undone(hub, last):
    hub.pull(edition(settings(last=1)))
    hub.write(settings(second=9, last=last))
    hub.pull({"notebooks/news.txt": "1"})
    assert update(hub.student) == UP_TO_DATE


def test_a_correction_that_the_student_typed_in_is_not_brought(hub):
    hub.pull(edition(settings(first=1)))
    hub.write(settings(first=1, second=9))
    assert update(hub.student) == UP_TO_DATE


def test_a_correction_that_update_brought_first_may_be_undone(hub):
    hub.pull({"notebooks/news.txt": "1"})
    hub.release(edition(settings(first=1)))
    update(hub.student)
    course(hub.student, edition(settings(second=9)))
    hub.pull()
    assert update(hub.student) == UP_TO_DATE


def test_the_removal_of_a_line_that_the_student_changed_is_brought(hub):
    shorter = settings().replace("second = 0\n", "")
    hub.pull(edition(shorter))
    update(hub.student)
    assert hub.texts() == ([shorter, settings(second=9)], shorter)


def test_a_removal_that_arrived_leaves_the_students_edit(hub):
    hub.pull(edition(settings().replace("c = 0\n", "")))
    assert update(hub.student) == UP_TO_DATE
