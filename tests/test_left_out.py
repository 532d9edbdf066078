"""What a machine cannot run is left out with its reason, or fails where nothing may be left out."""

from __future__ import annotations

import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from dslab.commands import components
from dslab.commands import test as command
from dslab.commands.components import why_missing

ROOT = Path(__file__).resolve().parents[1]
SETTINGS = ["-c", str(ROOT / "pyproject.toml"), "-p", "no:cacheprovider", "-p", "no:nbval", "-p", "no:anyio",
            "-p", "no:xdist"]
SAMPLE = """
import pytest

@pytest.mark.needs("python3.99")
def test_with_a_missing_part(): pass

@pytest.mark.needs("python")
def test_with_a_part_that_is_there(): pass

@pytest.mark.xfail(strict=True)
def test_known_to_fail(): assert False
"""


@pytest.fixture
def sample(tmp_path, monkeypatch):
    """A test file under the course's own settings; returns the arguments that run it."""
    monkeypatch.delenv("DSLAB_TEST_ALL", raising=False)       # this suite may itself be running under --all
    shutil.copy(ROOT / "tests" / "conftest.py", tmp_path)
    (tmp_path / "test_sample.py").write_text(SAMPLE, "utf-8")
    return [*SETTINGS, f"--rootdir={tmp_path}", "-q", str(tmp_path)]


@pytest.mark.slow
def test_a_marker_that_kafkas_run_would_overlook_fails_the_other_runs(sample, tmp_path, capfd):
    (tmp_path / "test_sample.py").write_text(SAMPLE.replace('"python3.99"', '"KAFKA".lower()'), "utf-8")
    assert command.pytest("pytest", [*sample, "-m", "not kafka"], strict=True).status == "failed"
    assert "would overlook test_sample.py::test_with_a_missing_part" in capfd.readouterr().err


@pytest.mark.slow
def test_a_missing_part_is_left_out_with_its_reason(sample, capfd):
    """The reason stands at the end of the output, with the name of the test."""
    outcome = command.pytest("pytest", sample, strict=False)
    assert outcome.note == "2 passed, 0 failed, 1 left out"
    assert command.summary([outcome], strict=False) == 0
    lines = capfd.readouterr().out.splitlines()
    assert lines[-1] == f"  pytest: {why_missing('python3.99')} (test_sample::test_with_a_missing_part)"


@pytest.mark.slow
def test_under_all_a_missing_part_fails(sample, capfd):
    """CI may not be green for want of a program."""
    outcome = command.pytest("pytest", sample, strict=True)
    assert outcome.status == "failed"
    assert outcome.note == "2 passed, 1 failed, 0 left out"
    assert command.summary([outcome], strict=True) == 1
    assert f"{why_missing('python3.99')}" in capfd.readouterr().out


@pytest.mark.slow
def test_the_rest_runs_what_the_quick_run_skipped_and_not_what_it_passed(sample, tmp_path):
    command.pytest("quick", sample, strict=False, reports=tmp_path)
    rest = command.pytest("rest", [*sample, f"--passed-in={tmp_path / 'quick.xml'}"], strict=True)
    assert rest.note == "1 passed, 1 failed, 0 left out"  # the known failure is run again


@pytest.mark.slow
@pytest.mark.parametrize(("hidden", "arguments", "said"), [
    ("nothing", [], "Left out: all but the quick tests"),
    ("nothing", [], "2 deselected, 1 xfailed"),
    ("nothing", ["tests/test_sample.py"], "1 passed, 1 skipped"),
    ("nothing", ["tests/test_sample.py", "-m", "landing"], "2 deselected, 1 xfailed"),
    ("nothing", ["tests/test_unlisted.py"], "-m dslab test FILE` installs"),
    ("nothing", ["-k", "is_there"], "1 passed"),
    ("hypothesis", ["tests/test_sample.py"], "The tests need hypothesis. Run `python3 -m dslab test`"),
    ("hypothesis", ["-p", "nbval.plugin", "--nbval", "."], "no tests ran"),
])
def test_plain_pytest(sample, tmp_path, hidden, arguments, said):
    (tmp_path / "pytest.ini").write_text("[pytest]\nmarkers =\n slow\n needs\n quick\n landing\n", "utf-8")
    (tmp_path / "tests").mkdir()
    (tmp_path / "test_sample.py").rename(tmp_path / "tests/test_sample.py")
    (tmp_path / "tests/test_unlisted.py").write_text("import not_installed" if "-k" not in arguments else "", "utf-8")
    (tmp_path / "quick.txt").write_text("test_sample.py\n    test_known_to_fail", "utf-8")
    program = (f"import sys, pytest; sys.path.insert(0, {str(ROOT)!r}); sys.modules[{hidden!r}] = None\n"
               f"from tests.selection.lists import QUICK_LISTS; QUICK_LISTS[:] = [{str(tmp_path / 'quick.txt')!r}]\n"
               "pytest.main()")
    done = subprocess.run([sys.executable, "-c", program, "--disable-plugin-autoload", *arguments], cwd=tmp_path,
                          capture_output=True, text=True)
    assert said in done.stdout + done.stderr


ISOLATED_SAMPLE = """
from dslab.sandbox import confinement
confinement.probe = lambda: [confinement.Layer(name, name == {!r}, "") for name in confinement.LAYERS]

def test_grades(isolation, request): assert not request.node.get_closest_marker("slow")
"""


@pytest.mark.slow
@pytest.mark.parametrize(("layer", "strict", "note"), [("landlock", True, "1 passed, 0 failed, 0 left out"),
                                                       ("seccomp", False, "0 passed, 0 failed, 1 left out"),
                                                       ("seccomp", True, "0 passed, 1 failed, 0 left out")])
def test_isolation_is_needed_like_a_part_but_makes_no_test_slow(sample, tmp_path, capfd, layer, strict, note):
    (tmp_path / "test_sample.py").write_text(ISOLATED_SAMPLE.format(layer), "utf-8")
    assert command.pytest("pytest", sample, strict).note == note
    assert ("needs isolation" in capfd.readouterr().out) == (layer == "seccomp")


@pytest.mark.slow
def test_a_test_may_draw_in_a_home_that_cannot_be_written(sample, tmp_path, monkeypatch):
    (tmp_path / "test_sample.py").write_text("def test_draws(): import matplotlib.font_manager", "utf-8")
    (tmp_path / "home").touch()  # not even root can make a folder in a file
    monkeypatch.setenv("HOME", str(tmp_path / "home"))
    for name in ("MPLCONFIGDIR", "XDG_CONFIG_HOME", "XDG_CACHE_HOME"):
        monkeypatch.delenv(name, raising=False)
    assert command.pytest("pytest", sample, strict=True).status == "passed"


PUBLIC_SAMPLE = """
import pytest
from tests.places import PUBLIC

@pytest.mark.public_data
def test_reads(): (PUBLIC / "history.edn").read_text()
"""


@pytest.mark.slow
@pytest.mark.parametrize(("there", "note", "status"), [(False, "0 passed, 0 failed, 1 left out", 0),
                                                       (True, "0 passed, 1 failed, 0 left out", 1)])
def test_under_all_the_public_data_may_be_missing_but_none_of_its_files(sample, tmp_path, monkeypatch, capfd, there,
                                                                        note, status):
    (tmp_path / "test_sample.py").write_text(PUBLIC_SAMPLE, "utf-8")
    folder = tmp_path if there else tmp_path / "nowhere"
    monkeypatch.setenv("DSLAB_PUBLIC_DATA", str(folder))
    monkeypatch.setattr(components, "SHARED_DATA", folder)
    monkeypatch.setattr(components, "find", components.find.__wrapped__)
    outcome = command.pytest("pytest", sample, strict=True, reports=tmp_path)
    assert (outcome.note, command.summary([outcome], strict=True)) == (note, status)
    assert (f'"{folder}" is not a folder' in capfd.readouterr().out.splitlines()[-1]) != there
    assert "test_reads" in (tmp_path / "pytest.xml").read_text("utf-8") and [*outcome.durations] == ["test_sample"]


def test_a_step_left_out_fails_under_all_only(capsys):
    """So does a whole step, such as the JavaScript tests without node."""
    for strict in (False, True):
        outcome = command.Outcome("javascript", "left out", left_out=["needs node"])
        assert command.summary([outcome], strict) == int(strict)
        assert "  javascript: needs node" in capsys.readouterr().out.splitlines()


@pytest.mark.slow
def test_no_test_at_all_is_a_failure(tmp_path, capfd):
    """A misspelt path must not look like success."""
    outcome = command.pytest("pytest", [*SETTINGS, str(tmp_path)], strict=False)
    assert (outcome.status, outcome.note) == ("failed", "no test was collected")


def test_an_unknown_part_is_an_error():
    """A misspelt name in the marker is not a reason to leave a test out."""
    with pytest.raises(KeyError):
        why_missing("cromium")


@pytest.mark.parametrize(
    ("version", "runs"), [("v18.20.4", False), ("v20.19.0", True), ("v22.9.0", False), ("v24.0.1", True)]
)
def test_the_javascript_checkers_are_left_out_on_an_old_node(version, runs):
    """Debian 12 has Node.js 18, on which the linter does not start."""
    reason = command.why_too_old(version)
    assert reason is None if runs else version in reason
