"""Each file's CPU seconds reach the reports, and those of a full run decide which files start first."""

import os
import shutil

import pytest

from dslab.commands import test as command
from dslab.commands.stages import FOLDERS
from tests.places import ROOT
from tests.selection import costs

BUSY_CHILD = """
import subprocess, sys, pytest

@pytest.fixture(scope="{scope}")
def child():
    yield
    subprocess.run([sys.executable, "-c", "import time\\nwhile time.process_time() < 0.5: pass"], check=True)

def test_it(child): pass
"""


def run_sample(folder, files, *arguments):
    """Run some test files under our conftest.py, and return the report."""
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, "utf-8")
    shutil.copy(ROOT / "tests/conftest.py", folder)
    settings = ["-c", ROOT / "pyproject.toml", f"--rootdir={folder}", "-p", "no:nbval", "-p", "no:anyio"]
    assert command.pytest("sample", [*settings, *arguments, folder], strict=False, reports=folder).status == "passed"
    return folder / "sample.xml"


@pytest.mark.slow
@pytest.mark.skipif(os.name == "nt", reason="Windows does not report the CPU time of children")
@pytest.mark.parametrize("workers", ["0", "2"])
def test_a_file_is_charged_for_its_own_children_but_not_for_the_sessions(tmp_path, workers):
    files = {f"test_{scope}.py": BUSY_CHILD.format(scope=scope) for scope in ("module", "session")}
    seconds = costs.seconds_in(run_sample(tmp_path, files, "-n", workers))
    assert seconds.keys() == files.keys()
    assert seconds["test_module.py"] > 0.4 > seconds["test_session.py"]


@pytest.mark.slow
def test_many_workers_share_out_the_proofs_by_notebook(tmp_path):
    proofs = f"""
import os, pathlib, pytest

@pytest.mark.parametrize("notebook", "ab")
def test_one(notebook): pathlib.Path({str(tmp_path)!r}, f"{{notebook}}-{{os.getpid()}}.ran").touch()

test_two = test_one
"""
    run_sample(tmp_path, {"tests/notebooks/test_proofs.py": proofs}, "-n", "4", *command.BY_FILE)
    notebooks, workers = zip(*(file.stem.split("-") for file in tmp_path.glob("*.ran")), strict=True)
    assert sorted(notebooks) == ["a", "b"] and len(set(workers)) == 2


def test_the_newest_report_of_each_stage_is_merged_and_a_missing_one_refused(tmp_path, monkeypatch):
    def report(name, **seconds):
        notes = "".join(f'<property name="{costs.PROPERTY}{file}" value="{cost}"/>' for file, cost in seconds.items())
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(f"<testcase>{notes}</testcase>", "utf-8")
        return tmp_path / name

    monkeypatch.setattr(costs, "REPORTS", tmp_path)
    monkeypatch.setattr(costs, "COSTS", tmp_path / "costs.tsv")
    for stage in ("kafka", *FOLDERS):
        report(f"all/{stage}.xml", shared=1)
    with pytest.raises(SystemExit, match="run library"):
        costs.main()
    os.utime(report("all/library.xml", stale=99), (0, 0))
    report("rest/library.xml", long=20)
    report("quick/pytest.xml", long=2, shared=1, short=0.5)
    costs.main()
    assert costs.COSTS.read_text("utf-8").splitlines()[1:] == ["long\t22.0", "shared\t5.0", "short\t0.5"]
    assert costs.longest_first() == ["long", "shared", "short"]
