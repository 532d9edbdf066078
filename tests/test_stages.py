"""Every test belongs to a stage, a full run of CI has every stage, and a landing has its selection."""

import json
import os
import re
import shutil
import subprocess
import sys

import pytest
import yaml

from dslab.commands import test as command
from dslab.commands.outcomes import Outcome
from dslab.commands.stages import FOLDERS, LANDING, STAGES, paths_of, quick_workers, workers_of
from dslab.release.files import is_for_students
from tests.places import ROOT

WORKFLOW = ".github/workflows/ci.yml"
OTHER_ENVIRONMENTS = ("newcomer", "newest-python", "container", "old-hub", "newest-packages", "running-hub", "mutants")
needs_linux = pytest.mark.skipif(sys.platform != "linux", reason=".ci/run is for Linux")


@pytest.mark.slow
def test_each_folder_is_collected_once_even_a_new_one(tmp_path):
    listed = [folder for folders in FOLDERS.values() for folder in folders]
    assert all((ROOT / "tests" / folder).is_dir() for folder in listed)
    files = {f"tests/{folder}/test_it.py" for folder in [*listed, "new", "grading/new", "grading_new", "new/browser"]}
    for file in files:
        (tmp_path / file).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / file).write_text("def test_it(): pass")
    shutil.copy(ROOT / "pyproject.toml", tmp_path)
    collected = []
    for stage in [*FOLDERS, "library"]:
        collect = [sys.executable, "-m", "pytest", "--disable-plugin-autoload", "--co", "-q", *paths_of(stage)]
        lines = subprocess.check_output(collect, cwd=tmp_path, text=True).splitlines()
        collected += [line.partition("::")[0] for line in lines if "::" in line]
    assert sorted(collected) == sorted(files)


def pytest_calls(monkeypatch, stage):
    """Return the arguments of each pytest run that `test --all --stage` starts."""
    calls = []

    def record(name, arguments, *_):
        calls.append(list(arguments))
        return Outcome(name, "passed")

    with monkeypatch.context() as patch:
        patch.setattr(os, "environ", dict(os.environ))
        patch.setattr(command, "pytest", record)
        for installer in ("provide", "install_packages"):
            patch.setattr(command, installer, lambda *_: None)
        command.test([], strict=True, stage=stage)
    return calls


def selects(arguments, test, markers):
    expression = arguments[arguments.index("-m") + 1]
    folders = tuple(f"{argument}/" for argument in arguments if argument.startswith("tests/"))
    ignored = tuple(f"{argument.partition('=')[2]}/" for argument in arguments if argument.startswith("--ignore="))
    is_marked = eval(expression, {}, {word: word in markers for word in expression.split()})
    return is_marked and test.startswith(folders or "tests/") and not test.startswith(ignored)


def test_every_collected_test_belongs_to_exactly_one_stage(monkeypatch, tmp_path, collected_tests):
    monkeypatch.setattr(command, "ROOT", tmp_path)
    monkeypatch.setattr(command, "REPORTS", tmp_path)
    calls = [call for stage in STAGES if stage not in ("checks", LANDING) for call in pytest_calls(monkeypatch, stage)]

    def misplaced(tests):
        return [test for test, marks in tests.items() if sum(selects(call, test, marks) for call in calls) != 1]

    assert collected_tests and misplaced(collected_tests) == []
    calls[-1][calls[-1].index("-m") + 1] += " and not slow"  # a planted gap
    assert misplaced({"tests/new/test_it.py::test_it": {"slow"}})


def test_every_file_with_tests_is_collected():
    files = [file for file in ROOT.glob("tests/**/*.py") if not {"inputs", "node_modules"} & set(file.parts)]
    overlooked = [file.name for file in files if not file.match("test_*.py") and b"\ndef test_" in file.read_bytes()]
    assert overlooked == ["screen_reader.py"]  # run by hand, because Orca needs a quiet machine


@pytest.fixture
def ci(tmp_path):
    """Run the script with stand-ins that print their calls, and fail at the one that ends in `failing`."""
    (tmp_path / ".ci").mkdir()
    script = shutil.copy(ROOT / ".ci/run", tmp_path / ".ci")
    (tmp_path / ".ci/install.sh").write_text("""
        call() { echo "call $*"; [[ "$*" != *"$FAILING" ]]; }
        python3() { call "$@"; }
        install_test_programs() { call install; }
        install_optimised_environment() { call optimised; }
        # A stage with a Python of its own ends at its first installation, and is named by the variable of its caller.
        install_uv() { call "$stage"; exit; }
        install_oldest_python() { call "$stage"; exit; }
        install_environment() { call "$stage"; exit; }
        install_debian_packages() { call packages; }
        install_peers() { call peers; }
        TOOLS=tools
    """)

    def run(*stages, failing="nothing"):
        variables = os.environ | {"FAILING": failing}
        return subprocess.run(["bash", script, *stages], env=variables, capture_output=True, text=True)

    return run


def results_of(done):
    return dict(line.split()[:2] for line in done.stdout.rpartition("===")[2].splitlines()[1:])


@needs_linux
@pytest.mark.parametrize("failing", ["nothing", "browser", "notebooks", "checks", *OTHER_ENVIRONMENTS])
def test_all_stages_run_and_any_failure_fails_the_whole(ci, failing):
    done = ci("full", failing=failing)
    stages = {"quick", *OTHER_ENVIRONMENTS, *STAGES} - {LANDING}
    assert results_of(done) == {stage: "FAILED" if stage == failing else "passed" for stage in stages}
    assert done.returncode == (failing != "nothing")
    assert "call -m dslab test\n" in done.stdout
    for stage in stages.intersection(STAGES):
        assert done.stdout.count(f"--rest --stage {stage}\n") == 1


@needs_linux
@pytest.mark.parametrize("failing", ["nothing", "newcomer", "checks", "landing"])
def test_a_landing_runs_its_selection_and_any_failure_fails_it(ci, failing):
    done = ci(failing=failing)
    stages = ("newcomer", "quick", "checks", "landing")
    assert results_of(done) == {stage: "FAILED" if stage == failing else "passed" for stage in stages}
    assert done.returncode == (failing != "nothing")


@needs_linux
def test_only_other_stages_than_a_landings_install_the_unpinned_peers(ci):
    assert "call peers" not in ci().stdout
    assert "call peers" in ci("grading").stdout


@needs_linux
def test_the_hosted_workflow_has_a_job_for_each_stage_of_a_scheduled_full_run(ci):
    workflow = yaml.safe_load((ROOT / WORKFLOW).read_bytes())
    assert "schedule" in workflow[True]  # YAML reads the key `on` so
    matrix = workflow["jobs"]["linux"]["strategy"]["matrix"]["stage"]
    full, default = map(json.loads, re.findall(r"'(\[.*?\])'", matrix))
    assert (sorted(full), default) == (sorted(results_of(ci("full"))), [""])


def test_the_workflow_uses_no_action_that_is_built_for_node_20():
    """GitHub has removed that runtime."""
    first_for_node_24 = {"actions/checkout": 5, "actions/setup-python": 6, "mamba-org/setup-micromamba": 3}
    actions = re.findall(r"uses: ([\w/-]+)@v(\d+)", (ROOT / WORKFLOW).read_text("utf-8"))
    assert actions
    for action, version in actions:
        assert int(version) >= first_for_node_24[action], action


@pytest.mark.parametrize(("cores", "gigabytes", "workers"), [(1, 8, 1), (6, 8, 6), (64, 64, 8), (64, 1, 2), (4, 0, 1)])
def test_the_quick_run_uses_the_cores_that_the_memory_allows(monkeypatch, cores, gigabytes, workers):
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: set(range(cores)), raising=False)
    monkeypatch.setattr("dslab.common.memory.free_bytes", lambda: gigabytes * 2**30)
    assert quick_workers() == workers


@pytest.mark.parametrize(
    ("cores", "gigabytes", "workers"), [(2, 64, [2, 3]), (6, 64, [6, 6]), (64, 8, [4, 4]), (64, 0, [2, 3])]
)
def test_a_stage_uses_the_machine_but_keeps_its_minimum(monkeypatch, cores, gigabytes, workers):
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: set(range(cores)), raising=False)
    monkeypatch.setattr("dslab.common.memory.free_bytes", lambda: gigabytes * 2**30)
    assert [workers_of("notebooks"), workers_of("browser")] == workers


@needs_linux
def test_a_stage_alone_trusts_no_earlier_quick_run(ci):
    ci("quick")
    assert "--all --stage grading" in ci("grading").stdout


@needs_linux
def test_a_failed_installation_fails_its_stage(ci):
    assert ci("grading", failing="install").returncode == 1


@needs_linux
def test_the_stages_run_without_an_optimised_python(ci):
    done = ci("quick", failing="optimised")
    assert done.returncode == 0
    assert done.stdout.index("call optimised") < done.stdout.index("call -m dslab test\n")


@needs_linux
@pytest.mark.parametrize("name", ["browsr", "full"])
def test_a_misspelt_stage_is_refused_before_any_runs(ci, name):
    done = ci("quick", name)
    assert (done.returncode, done.stdout) == (2, "") and "browser" in done.stderr


def test_students_do_not_get_the_workflow():
    assert not is_for_students(WORKFLOW, package=True)
