"""The sandbox works wherever Python and the course are installed, or names a remedy that works."""

import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from dslab.common.places import PACKAGE, ROOT
from dslab.grading.reading.support_files import write_beside
from dslab.sandbox import confinement
from dslab.sandbox.program_build import why_not_walled

WHY = why_not_walled([layer.name for layer in confinement.probe() if layer.works])
pytestmark = [pytest.mark.landing, pytest.mark.slow, pytest.mark.skipif(bool(WHY), reason=str(WHY))]

BUILD = """
import pathlib, tempfile
from dslab.sandbox.program_build import Source, build_walled
with tempfile.TemporaryDirectory() as home:
    build_walled(Source("least.py", {"least.py": b"pass"}), pathlib.Path(home))
"""
BASE = Path(sys._base_executable).resolve()


def problem_of_building(python, course=ROOT, before="", **options):
    """Builds and runs a program with this Python, and returns what it complains of."""
    variables = {"PYTHONPATH": str(course), "PATH": "/usr/bin:/bin"}
    done = subprocess.run([python, "-P", "-c", before + BUILD], env=variables, capture_output=True, text=True,
                          **options)
    assert done.returncode == 0 or done.stderr
    return done.stderr


def make_venv(python, folder, umask=0o022):
    subprocess.run([python, "-m", "venv", "--without-pip", folder], check=True, umask=umask)
    return folder / "bin/python"


@pytest.mark.parametrize("layout", ["pyenv", "uv"])
def test_a_python_behind_a_link_in_a_private_home(tmp_path, layout):
    home = tmp_path / "home"
    home.mkdir(mode=0o700)
    (home / "python3").symlink_to(BASE)
    (home / "cpython").symlink_to(BASE.parents[1])
    base = home / "python3" if layout == "pyenv" else home / "cpython/bin" / BASE.name
    python = make_venv(BASE if layout == "pyenv" else base, tmp_path / ".venv")
    python.unlink()
    python.symlink_to(base)
    assert problem_of_building(python) == ""


def test_a_python_that_is_started_from_a_folder_beside_it(tmp_path):
    make_venv(BASE, tmp_path / ".venv")
    (tmp_path / "notebooks").mkdir()
    assert "Error" not in problem_of_building("../.venv/bin/python", cwd=tmp_path / "notebooks")


def test_a_python_that_was_built_without_pidfds():
    forget = "import os; vars(os).pop('pidfd_open', None)"
    assert problem_of_building(sys.executable, before=forget) == ""


def test_a_course_that_was_installed_under_umask_077(tmp_path):
    """An ordinary user needs no remedy, and root needs one command."""
    python = make_venv(BASE, tmp_path / ".venv", umask=0o077)
    shutil.copytree(PACKAGE, tmp_path / "dslab")
    subprocess.run(["chmod", "-R", "go=", tmp_path / "dslab"], check=True)
    if os.geteuid() == 0:
        remedy = shlex.split(re.search("run `(chmod .*)`", problem_of_building(python, tmp_path, umask=0o077))[1])
        assert all(Path(path).is_relative_to(tmp_path) for path in remedy[3:])
        subprocess.run(remedy, check=True)
    assert problem_of_building(python, tmp_path, umask=0o077) == ""


def test_files_beside_an_assignment_are_open_to_the_sandbox_under_umask_077(tmp_path):
    before = os.umask(0o077)
    try:
        write_beside([("data/table.csv", b"")], tmp_path / "given")
    finally:
        os.umask(before)
    assert [path.stat().st_mode & 0o777 for path in sorted(tmp_path.rglob("*"))] == [0o755, 0o755, 0o444]
