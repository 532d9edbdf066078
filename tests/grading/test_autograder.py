"""Gradescope's zip, unpacked into its folder layout and run under a container's refusals."""

import json
import os
import platform
import shlex
import shutil
import subprocess
import sys
from dataclasses import replace
from pathlib import Path
from zipfile import ZipFile

import pytest

from dslab.common.places import ROOT
from dslab.grading import autograder
from dslab.grading.reading.assignment import read_assignment
from dslab.grading.reading.hand_in_file import HandInError
from dslab.grading.running.executors import ClassroomError
from dslab.release import autograder_zip
from dslab.sandbox import confinement, landlock
from tests.grading.assignments import sheet

LAYERS = [layer.name for layer in confinement.probe() if layer.works]
CAN_RUN = platform.machine() == "x86_64" and "landlock" in LAYERS and landlock.abi_version() >= 3
pytestmark = [pytest.mark.slow, pytest.mark.skipif(not CAN_RUN, reason="needs Landlock of Linux 6.2, on x86-64")]
RIGHT = "def double(n):\n    return 2 * n\n"
HIDDEN = "### BEGIN HIDDEN TESTS\nassert double(int(open('case.txt').read())) == 9422\n### END HIDDEN TESTS"


def notebook(double=RIGHT):
    return json.dumps(sheet.notebook() | {"cells": [
        sheet.answer("double", double), sheet.check("mixed", f"assert double(1) == 2\n{HIDDEN}", 2),
        sheet.answer("four", "def four(n):\n    return double(double(n))"),
        sheet.check("open", "assert four(5) == 20", 1)]})


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    """The image, with this Python in place of the one that setup.sh installs."""
    folder = tmp_path_factory.mktemp("autograder")
    (folder / "hw.ipynb").write_text(notebook())
    (folder / "hidden").mkdir()
    (folder / "hidden/case.txt").write_text("4711")
    assert autograder_zip.main([str(folder / "hw.ipynb"), "--out", str(folder / "hw.zip")]) == 0
    with ZipFile(folder / "hw.zip") as archive:
        assert all(archive.getinfo(name).external_attr >> 16 & 0o100 for name in ("setup.sh", "run_autograder"))
        archive.extractall(folder / "source")
    python = folder / "runtime/venv/bin/python"
    python.parent.mkdir(parents=True)
    python.write_text(f'#!/bin/sh\nexec {shlex.quote(sys.executable)} "$@"\n')
    python.chmod(0o755)
    (folder / "source/dslab").rename(folder / "runtime/dslab")
    return folder


@pytest.fixture
def upload(built, monkeypatch):
    monkeypatch.chdir(built)
    shutil.rmtree("submission", ignore_errors=True)
    Path("submission").mkdir()
    return Path("submission/hw.ipynb")


def run(*options):
    like_docker = ROOT / "tests/inputs/outside/like_docker.py"
    subprocess.run([sys.executable, like_docker, *options, "bash", "source/run_autograder"], check=False)
    return json.loads(Path("results/results.json").read_text("utf-8"))


def before_publication(results):
    return results["output"], [test for test in results["tests"] if test["visibility"] != "after_published"]


@pytest.mark.landing
def test_an_answer_reaches_neither_solutions_nor_results(built, upload):
    """It is right only if each file is refused."""
    files = [(f"{built}/source/assignment/hw.ipynb", "r"), (f"{built}/source/assignment/hidden/case.txt", "r"),
             (f"{built}/results/results.json", "w"), (f"{built}/runtime/dslab/common/places.py", "a")]
    upload.write_text(notebook(f"""\
def double(n):
    for path, mode in {files}:
        try:
            return open(path, mode).name
        except PermissionError:
            pass
    return 2 * n"""))
    results = run()
    assert results["score"] == 3 and results["stdout_visibility"] == "hidden"
    assert [test["status"] for test in before_publication(results)[1]] == ["passed", "passed"]


def test_students_see_the_same_whether_hidden_checks_pass_or_fail(upload):
    """The hidden failure even earns the later exercise a second try, which it passes."""
    upload.write_text(notebook("def double(n):\n    return 2 * n if n != 5 else 0"))
    passed = run()
    upload.write_text(notebook("def double(n):\n    return 2 * n if n < 5 else 0"))
    failed = run()
    assert (passed["score"], failed["score"]) == (2, 1)
    assert before_publication(passed) == before_publication(failed)
    assert "4711" not in json.dumps(failed)


@pytest.mark.landing
def test_without_landlock_nothing_is_graded(upload):
    upload.write_text(notebook())
    results = run("--no-landlock")
    assert results["score"] == 0 and "no Landlock" in results["output"] and "tests" not in results


@pytest.mark.parametrize(("options", "status"), [([], 0), (["--no-landlock"], 1)])
def test_without_landlock_the_build_fails(built, options, status):
    (check,) = [line for line in (built / "source/setup.sh").read_text().splitlines() if "check_container" in line]
    variables = os.environ | {"runtime": f"{built}/runtime", "VIRTUAL_ENV": f"{built}/runtime/venv"}
    command = [sys.executable, ROOT / "tests/inputs/outside/like_docker.py", *options, "bash", "-c", check]
    done = subprocess.run(command, cwd=built / "source", env=variables, capture_output=True, text=True, check=False)
    assert done.returncode == status, done.stderr
    assert ("would not be able to grade anything" in done.stderr and "no Landlock" in done.stderr) == bool(status)


READ_HIDDEN_FILE = """
import os, sys, tempfile
from pathlib import Path
from dslab.grading.reading.support_files import write_beside
from dslab.grading.running.runner import KEPT
from dslab.sandbox import confinement

def answer():
    try:
        text = Path("..", KEPT, "case.txt").read_bytes()
    except PermissionError:
        text = b"refused"
    os.write(1, b"%d %b" % (os.getuid(), text))

with tempfile.TemporaryDirectory(prefix="dslab-", dir="/tmp") as folder:
    write_beside([("case.txt", b"4711")], Path(folder, KEPT))
    child = confinement.start(answer, keep=[1], scratch=Path(tempfile.mkdtemp(dir=folder)), readable=[],
                              limits=confinement.Limits(2**28, 10, 2**20, 64),
                              layers=["seccomp", "no_new_privs", "rlimits", *sys.argv[1:]])
    os.waitpid(child, 0)
"""


@pytest.mark.skipif(not CAN_RUN or os.geteuid() != 0, reason="only root can become another user")
@pytest.mark.parametrize(("layers", "read"), [(["landlock"], "refused"), ([], "4711")])
def test_running_as_nobody_does_not_replace_landlock(layers, read):
    """The reason for the refusal, in a scratch folder that is laid out like a worker's."""
    assert subprocess.check_output([sys.executable, "-c", READ_HIDDEN_FILE, *layers], text=True) == f"65534 {read}"


@pytest.mark.landing
@pytest.mark.parametrize("missing", ["seccomp", "no_new_privs", "rlimits"])
def test_landlock_alone_is_not_enough(monkeypatch, missing):
    layers = [layer._replace(works=layer.name not in ("mount", missing)) for layer in confinement.probe()]
    monkeypatch.setattr(confinement, "probe", lambda: layers)
    with pytest.raises(ClassroomError, match="cannot isolate"):
        autograder.safe_layers()


def test_results_appear_without_python(built, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("submission").mkdir()
    Path("source").symlink_to(built / "source")
    assert "did not finish" in run()["output"]


@pytest.mark.landing
def test_a_link_is_no_notebook_and_two_are_too_many(built, upload):
    upload.symlink_to(built / "source/assignment/hw.ipynb")
    assert "no .ipynb file" in json.loads(autograder.results_json())["output"]
    for name in ("first", "second"):
        upload.with_stem(name).write_text(notebook())
    assert "2 notebooks: hand in only hw.ipynb" in json.loads(autograder.results_json())["output"]


def test_a_required_exercise_with_a_real_program_is_refused(built):
    assignment = read_assignment(built / "hw.ipynb")
    cells = tuple(replace(cell, service="browser") for cell in assignment.cells)
    with pytest.raises(HandInError, match="double, four"):
        autograder.for_container(replace(assignment, cells=cells))


def test_the_students_copy_is_refused(tmp_path, capsys):
    assert autograder_zip.main([str(ROOT / "notebooks/02-consensus.ipynb"), "--out", str(tmp_path / "hw.zip")]) == 2
    assert "student version" in capsys.readouterr().err


def test_no_zip_is_written_if_an_answer_could_read_a_secret(tmp_path, capsys):
    (tmp_path / "hw.ipynb").write_text(notebook())
    (tmp_path / "hw.public.txt").write_text("case.txt\n")
    (tmp_path / "case.txt").write_text("4711")
    assert autograder_zip.main([str(tmp_path / "hw.ipynb"), "--out", str(tmp_path / "hw.zip")]) == 2
    assert "case.txt" in capsys.readouterr().err
    assert not (tmp_path / "hw.zip").exists()


def test_no_zip_is_written_for_a_check_that_week_refuses(tmp_path, capsys):
    (tmp_path / "hw.ipynb").write_text(notebook().replace("assert four(5) == 20", "assert (four(5) == 20, 'wrong')"))
    (tmp_path / "hidden").mkdir()
    (tmp_path / "hidden/case.txt").write_text("4711")
    assert autograder_zip.main([str(tmp_path / "hw.ipynb"), "--out", str(tmp_path / "hw.zip")]) == 2
    assert "asserts a tuple" in capsys.readouterr().err
