"""The link from `.venv` to the course: under any path, and when it is damaged, hidden or shadowed."""

import os
import shutil
import stat
import subprocess
import sys
import sysconfig
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest

from dslab.commands.doctor import link_report
from dslab.commands.setup.environment import Environment
from dslab.commands.setup.link import LINK_NAME, link_content, linked_folders, site_packages
from tests import student_day
from tests.places import ROOT
from tests.terminal import Terminal

REPAIRED = "Repaired the link from .venv to the course"

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name == "nt", reason="makes symbolic links")]


class Installed(Environment):
    """An environment as a finished set-up leaves it, without packages. Its course has an empty package."""

    def __init__(self, root):
        self.said = []
        super().__init__(root, self.said.append)
        (root / "dslab/extras/first_import").mkdir(parents=True)
        (root / "dslab/__init__.py").touch()
        (root / "dslab/__main__.py").write_text("print(ascii(__file__))")
        (root / "requirements.txt").touch()
        (root / "pyproject.toml").touch()
        subprocess.run([sys.executable, "-m", "venv", "--without-pip", self.venv], check=True)
        (self.site,) = site_packages(self.venv)
        (self.site / LINK_NAME).write_bytes(link_content(root))
        version = sysconfig.get_python_version()
        self.write_record("ready", owner="course", python=version, holds="course", fingerprint=self.fingerprint())

    def call(self, command, variables=None):
        pytest.fail(f"an installer was started: {command}")

    def runs_from_elsewhere(self):
        done = subprocess.run([self.python, "-I", "-m", "dslab"], cwd=self.root.parent, capture_output=True, text=True)
        return done.stdout.strip() == ascii(str(self.root / "dslab/__main__.py"))

    def hide_link(self):
        """Linux has no hidden mark, so a file that Python reads later undoes the link."""
        kept = f"[entry for entry in sys.path if entry not in {linked_folders(self.root)!a}]"
        (self.site / "z.pth").write_text(f"import sys; sys.path[:] = {kept}")

    def shadow_link(self):
        (self.site / "dslab").mkdir()
        (self.site / "dslab/__init__.py").write_text("theirs = True")


@pytest.fixture
def course(tmp_path):
    return Installed(tmp_path / "my Université")


@pytest.fixture
def student(course, tmp_path):
    """A terminal in that course, with the real package, and with the other packages of the Python that runs this."""
    shutil.copytree(ROOT / "dslab", course.root / "dslab", dirs_exist_ok=True)
    shutil.copytree(ROOT / "notebooks" / "data", course.root / "notebooks" / "data")
    shutil.copy(ROOT / student_day.FIRST, course.root / "notebooks")
    (course.site / "borrowed.pth").write_text(sysconfig.get_path("purelib"), "utf-8")
    for folder in ("etc", "share"):
        (course.venv / folder).symlink_to(Path(sys.prefix, folder))
    variables = {name: value for name, value in os.environ.items() if not name.startswith(("PYTHON", "JUPYTER"))}
    variables |= {f"JUPYTER_{kind}_DIR": str(tmp_path / kind) for kind in ("CONFIG", "DATA", "RUNTIME")}
    return Terminal(course.root, sys.executable, variables)


@pytest.mark.parametrize("name", ["a b", "Álvaro", "Universite\u0301", "课程 🎓", "é'\"\\n", "blank "])
def test_the_link_holds_under_any_path_and_encoding(tmp_path, name):
    course = Installed(tmp_path / name)
    assert link_content(course.root).isascii()
    assert course.runs_from_elsewhere()
    assert link_report(course.link) == ".venv is ready"


def test_the_environment_may_lie_on_another_disk(course, tmp_path):
    course.venv.symlink_to(course.venv.rename(tmp_path / "scratch"))
    assert course.runs_from_elsewhere() and course.ready()


@pytest.mark.parametrize("damage", ["deleted", "empty", "read as cp1252", "without the placeholders"])
def test_a_damaged_link_is_written_again(course, damage, monkeypatch):
    monkeypatch.setenv("PYTHONPATH", str(course.root))  # neither this nor the working folder may fool the trial
    monkeypatch.chdir(course.root)
    link = course.site / LINK_NAME
    texts = {"read as cp1252": bytes(course.root).decode("cp1252"), "without the placeholders": str(course.root)}
    link.write_text(texts.get(damage, ""), "utf-8")
    if damage == "deleted":
        link.unlink()
    assert "is missing or damaged" in link_report(course.link)
    course.ensure()
    assert course.said == [REPAIRED] and course.runs_from_elsewhere()
    assert link_report(course.link) == ".venv is ready"
    assert list(course.site.iterdir()) == [link]


def test_a_hidden_link_is_worked_around_once_and_explained(course, monkeypatch):
    course.hide_link()
    assert not course.ready() and not course.runs_from_elsewhere()
    course.ensure()
    course.ensure()
    assert course.said == [REPAIRED] and course.runs_from_elsewhere()
    with monkeypatch.context() as mac:
        mac.setattr(Path, "lstat", lambda path: SimpleNamespace(st_flags=stat.UF_HIDDEN))
        report = link_report(course.link)
    assert "marked as hidden. iCloud" in report and "Move the course" in report


def test_somebody_elses_package_is_named_and_kept(course):
    course.shadow_link()
    course.ensure()
    assert not course.ready()
    assert f"another package named dslab, from {course.site / 'dslab'}" in course.link_fault
    assert course.link_fault in link_report(course.link)
    assert (course.site / "dslab/__init__.py").read_text() == "theirs = True"


def test_lab_repairs_a_lost_link_and_outlasts_its_next_loss(course, student):
    """iCloud may hide the link while the server runs."""
    link = course.site / LINK_NAME
    link.write_bytes(b"")
    lose_again = f"open({str(link)!r}, 'w').close()"
    new_process = "import subprocess, sys; subprocess.run([sys.executable, '-c', 'import dslab'], check=True)"
    student_day.run_first_cell(student, lose_again, new_process)
    assert student.server_output.count(REPAIRED) == 1 and "Installing" not in student.server_output


def test_lab_and_grade_work_where_the_link_cannot_be_repaired(course, student):
    course.shadow_link()
    student_day.run_first_cell(student)
    assert student.server_output.count("another package named dslab") == 1
    assert "Installing" not in student.server_output
    with student_day.answered(student, student_day.RIGHT):
        assert "You have 1 of 1 visible" in replace(student, python=course.python).dslab("grade", student_day.FIRST)


def test_an_editor_and_the_readmes_line_work_with_a_hidden_link(course, student):
    course.hide_link()
    course.ensure()
    student_day.try_editor(student)
    with student_day.answered(student, student_day.RIGHT):
        student.run(course.python, "-P", "-m", "pytest", *student_day.grading_line()[1:])
