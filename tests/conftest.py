"""The markers of pyproject.toml, the choice of tests, and a Hypothesis that draws the same examples everywhere.

pytest can load this file for a student's `pytest --nbval` too, so its imports must work without the test group.
"""

from __future__ import annotations

import gc
import os
import re
import signal
import sys
import tempfile
from collections.abc import Generator
from contextlib import suppress
from importlib.util import find_spec
from pathlib import Path
from types import SimpleNamespace
from typing import NoReturn
from xml.etree import ElementTree

import pytest

MISSING = [name for name in ("dslab", "hypothesis", "pytest_timeout", "xdist") if not find_spec(name)]
TIMEOUT_SECONDS = 300
ONLY_KAFKA = ("kafka", "landing and kafka")
MARKS_KAFKA = re.compile(rb'mark\.kafka|needs\([^)]*"kafka"|each_notebook\(')
QUICK_BY_DEFAULT = pytest.StashKey[bool]()
CURRENT_TEST = pytest.StashKey[pytest.Item]()
COLLECTED: dict[str, set[str]] = {}  # the markers of each test, even if the run then deselects it
# Not in pyproject.toml, where the warning of a hub's older package would fail a student's nbval.
WARNINGS = (  # an exception is added here by its message, with the reason
    "error",
    "ignore:(read|open)_text is deprecated:DeprecationWarning",  # kafka-python loads its schemas so; 3.13 allows it
    # Hypothesis says so of its own generator: from Python 3.14 on, our gc.freeze() hides its holder.
    "ignore:It looks like `register_random` was passed an object that could be garbage collected",
    # Some tests fork beside the threads of xdist and of the watchdog. Before 3.15, Python dropped this error itself.
    "ignore:This process .* is multi-threaded, use of fork:DeprecationWarning",
)

if MISSING:
    collect_ignore_glob = ["*"]
else:
    from hypothesis import HealthCheck, settings
    from hypothesis.internal.conjecture import providers

    from dslab import extras
    from dslab.authoring.course import read_course
    from dslab.authoring.folders import notebook_name
    from dslab.commands.components import why_missing
    from dslab.commands.surroundings import cannot_write
    from dslab.commands.test import QUICK
    from dslab.common.locks import take_lock
    from dslab.common.terminal import command_line
    from dslab.grading.running import worker
    from dslab.grading.running.worker_pool import Processes
    from dslab.sandbox import confinement
    from dslab.sandbox.remedies import MANUAL
    from dslab.services.confined import after_hand_in
    from tests.changes import Changes
    from tests.hard_timeout import HardTimeout
    from tests.selection.costs import PROPERTY, longest_first
    from tests.selection.lists import quick_selection

    QUICK_TESTS = quick_selection()

    settings.register_profile("dslab", derandomize=True, deadline=None, suppress_health_check=[HealthCheck.too_slow])
    settings.load_profile("dslab")
    # Hypothesis would draw constants from all loaded modules, so a test's examples would depend on the other tests
    # of its run. It has no setting against that.
    providers.is_local_module_file = lambda _: False

if signal.getsignal(signal.SIGINT) is signal.SIG_IGN:  # a shell's background job; what a test starts must hear Ctrl-C
    signal.signal(signal.SIGINT, signal.default_int_handler)


PROOFS = "tests/notebooks/test_proofs.py"
# Like mypy, these go through all sources, so any change can affect them.
READ_EVERYTHING = ("tests/language/", "tests/test_layers.py", "tests/test_windows.py")


def passed_tests(report: Path) -> set[str]:
    """Return the tests that passed in a JUnit report, each as `tests.sim.test_clock::test_name[case]`."""
    passed, others = set[str](), set[str]()
    for case in ElementTree.parse(report).iter("testcase"):
        test = f"{case.get('classname')}::{case.get('name')}"
        if any(part.tag in ("failure", "error", "skipped") for part in case):
            others.add(test)
        else:
            passed.add(test)
    return passed - others


def pytest_addoption(parser: pytest.Parser, pluginmanager: pytest.PytestPluginManager) -> None:
    """Add our options. Refuse an environment without the test group now, before a folder's conftest.py imports it."""
    arguments = pluginmanager.get_plugin("pytestconfig").invocation_params.args
    if MISSING and not {"--nbval", "--nbval-lax", "--help", "-h"} & set(arguments):
        raise pytest.UsageError(f"The tests need {', '.join(MISSING)}. Run `python3 -m dslab test`, which installs "
                                "them in .venv and takes pytest's arguments.")
    parser.addoption("--passed-in", type=Path, metavar="FILE", help="a JUnit report; leave out the tests that passed")
    parser.addoption("--changed-files", type=Path, metavar="FILE",
                     help="it lists files, one a line; leave out the slow tests that they can't affect")


@pytest.hookimpl(tryfirst=True)
def pytest_configure(config: pytest.Config) -> None:
    """Set the defaults: warnings as errors, a time limit, and the quick tests if the command chooses none."""
    if MISSING:
        return
    for rule in WARNINGS:
        config.addinivalue_line("filterwarnings", rule)
    if config.getoption("timeout", None) is None and "PYTEST_TIMEOUT" not in os.environ:
        config.option.timeout = TIMEOUT_SECONDS
    if hasattr(config, "workerinput"):
        config.pluginmanager.register(HardTimeout())
    has_choice = any(config.getoption(name, None) for name in ("markexpr", "keyword", "lf", "changed_files"))
    if not has_choice and config.args_source is not pytest.Config.ArgsSource.ARGS:
        config.option.markexpr = QUICK
        config.stash[QUICK_BY_DEFAULT] = True
    if config.option.markexpr == QUICK:
        extras._install = _refuse_extra
    gc.set_threshold(200_000)  # most traces are garbage before one is looked through
    _give_matplotlib_a_folder(config)


def _give_matplotlib_a_folder(config: pytest.Config) -> None:
    """Where matplotlib can't write to its usual folders, it would set MPLCONFIGDIR itself in the middle of a test."""
    usual = [Path.home() / ".matplotlib"]
    if sys.platform == "linux":
        homes = {"XDG_CONFIG_HOME": ".config", "XDG_CACHE_HOME": ".cache"}
        usual = [Path(os.environ.get(name) or Path.home() / home, "matplotlib") for name, home in homes.items()]
    if chosen := os.environ.get("MPLCONFIGDIR"):
        usual = [Path(chosen)]
    if any(map(cannot_write, usual)):
        folder = tempfile.TemporaryDirectory(prefix="dslab-matplotlib-")
        config.add_cleanup(folder.cleanup)
        os.environ["MPLCONFIGDIR"] = folder.name


def _refuse_extra(name: str) -> str:
    pytest.fail(f"A quick test may not install {name}: move its line to tests/selection/never_quick.txt")


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Spare the quick run and Kafka's run the import of files that have no test for them."""
    if config.option.markexpr in ONLY_KAFKA and collection_path.match("test_*.py"):
        return None if MARKS_KAFKA.search(collection_path.read_bytes()) else True
    if MISSING or config.option.markexpr != QUICK:
        return None
    place = Path(os.path.relpath(collection_path, config.rootpath)).as_posix()
    if collection_path.is_dir() and not QUICK_TESTS.reaches(place):
        return True
    if collection_path.match("test_*.py") and not QUICK_TESTS.tests_in(place):
        return True
    return None


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector: pytest.Collector) -> Generator[None, object, object]:
    """Let one worker at a time import a test file, so that only the first compiles it and what it imports."""
    if not isinstance(collector, pytest.Module):
        return (yield)
    with collector.path.open("rb") as file:
        with suppress(OSError):  # some network folders have no locks
            if sys.platform != "win32":  # where pytest could not read a locked file
                take_lock(file.fileno(), wait=True)
        return (yield)


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    if QUICK_BY_DEFAULT in config.stash:
        terminalreporter.line("Left out: all but the quick tests. Name a file, use -m, or run "
                              f"`{command_line('test --all')}`.")
    failures = [*terminalreporter.getreports("error"), *terminalreporter.getreports("failed")]
    if not MISSING and any("ModuleNotFoundError" in failure.longreprtext for failure in failures):
        terminalreporter.line("The quick run installs only the packages that it needs. "
                              f"`{command_line('test FILE')}` installs those of all tests.")


def pytest_itemcollected(item: pytest.Item) -> None:
    """Add the markers that follow from others, and from the lists in tests/selection/."""
    if MISSING:
        return
    if _file(item).startswith("tests/browser/"):
        item.add_marker(pytest.mark.needs("chromium"))
    if "kafka" in _arguments(item, "needs"):
        item.add_marker("kafka")
    if item.get_closest_marker("kafka") and not MARKS_KAFKA.search(item.path.read_bytes()):
        raise pytest.UsageError(f"Kafka's run would overlook {item.nodeid}: write `pytest.mark.kafka` in its file")
    if any(mark.name in ("needs", "kafka") for mark in item.iter_markers()):
        item.add_marker("slow")
    if item.nodeid in QUICK_TESTS:
        item.add_marker("quick")
    if item.get_closest_marker("quick") or not item.get_closest_marker("slow"):
        item.add_marker("landing")
    if item.get_closest_marker("public_data") and (reason := why_missing("shared-data")):
        item.add_marker(pytest.mark.skip(reason=reason), append=False)
    COLLECTED[item.nodeid] = {mark.name for mark in item.iter_markers()}


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Leave out what the changes can't affect or what has passed already, and begin with the longest files."""
    if listed := config.getoption("changed_files"):
        changes = Changes(config.rootpath, listed.read_text("utf-8").splitlines())
        _deselect(config, items, {item for item in items if not _is_chosen(item, changes)})
    if report := config.getoption("passed_in"):
        passed = passed_tests(report)
        _deselect(config, items, {item for item in items if _name_in_report(item) in passed})
    if MISSING or config.option.markexpr == QUICK:  # none is long, and workers would compile Jupyter side by side
        return
    places = {file: place for place, file in enumerate(longest_first())}  # or a worker ends up alone with a long one
    items.sort(key=lambda item: places.get(_file(item), len(places)))


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_make_scheduler(config: pytest.Config, log: object) -> object:
    """Share out the proofs by notebook, if there are more workers than the other files would keep busy."""
    if config.option.dist != "loadscope" or len(config.option.tx) <= 3:
        return None
    from xdist.scheduler import LoadScopeScheduling

    class ProofsByNotebook(LoadScopeScheduling):
        def _split_scope(self, nodeid: str) -> str:
            notebook = nodeid.partition("[")[2]  # its tests share one build, so they stay together
            return f"{PROOFS}[{notebook}" if nodeid.startswith(PROOFS) else super()._split_scope(nodeid)

    return ProofsByNotebook(config, log)


def _deselect(config: pytest.Config, items: list[pytest.Item], unwanted: set[pytest.Item]) -> None:
    config.hook.pytest_deselected(items=list(unwanted))
    items[:] = [item for item in items if item not in unwanted]


def _name_in_report(item: pytest.Item) -> str:
    parent = item.parent.nodeid.replace(".py", "").replace("/", ".").replace("::", ".")
    return f"{parent}::{item.name}"


def _is_chosen(item: pytest.Item, changes: Changes) -> bool:
    if not item.get_closest_marker("slow"):
        return True
    if _file(item).startswith(READ_EVERYTHING) or item.get_closest_marker("quick"):
        return True
    in_browser = bool({"chromium", "browser", "node"} & set(_arguments(item, "needs")))
    return changes.affect(_file(item), _arguments(item, "notebook"), in_browser)


def _file(item: pytest.Item) -> str:
    return item.nodeid.partition("::")[0]


def _arguments(item: pytest.Item, marker: str) -> tuple[str, ...]:
    return tuple(argument for mark in item.iter_markers(marker) for argument in mark.args)


def pytest_collection_finish() -> None:
    """Thousands of tests and their modules stay to the end, so no garbage collection needs to go through them."""
    gc.freeze()


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_protocol(item: pytest.Item) -> None:
    item.config.stash[CURRENT_TEST] = item


def pytest_runtest_setup(item: pytest.Item) -> None:
    """Leave a test out if a part it needs is missing; fail it where nothing may be left out."""
    if notebooks := _arguments(item, "notebook"):
        for name in map(notebook_name, read_course().omitted):
            if name in notebooks:
                pytest.skip(f"course.toml omits {name}")
    for reason in filter(None, map(why_missing, _arguments(item, "needs"))):
        _leave_out(reason)


def _leave_out(reason: str) -> NoReturn:
    if os.environ.get("DSLAB_TEST_ALL"):
        pytest.fail(reason, pytrace=False)
    pytest.skip(reason)


@pytest.fixture
def collected_tests() -> dict[str, set[str]]:
    """The markers of every test that this run has collected. CI's default run collects all tests."""
    return COLLECTED


@pytest.fixture(scope="session")
def isolation() -> None:
    """Leave a test out where the grader refuses even with --allow-reduced. Unlike `needs`, this keeps a test fast."""
    if confinement.why_too_reduced([layer.name for layer in confinement.probe() if layer.works]):
        _leave_out(f"needs isolation: this machine has neither a private file tree nor Landlock; see {MANUAL}")


@pytest.fixture(autouse=True, scope="module")
def _cpu_seconds(request: pytest.FixtureRequest):
    """Note a file's CPU seconds on its last test, with which xdist carries them to the JUnit report.

    This fixture ends before the shared browser does, whose whole time would otherwise go to a worker's last file.
    """
    before = sum(os.times()[:4])  # user and system time, of this process and of the children that it has waited for
    yield
    seconds = sum(os.times()[:4]) - before
    request.config.stash[CURRENT_TEST].user_properties.append((PROPERTY + request.node.nodeid, f"{seconds:.2f}"))


@pytest.fixture(autouse=True, scope="module")
def _environment_is_left_as_it_was():
    """What a test file leaves in the environment reaches every process that a later one starts."""
    before = _environment()
    yield
    assert _environment() == before


@pytest.fixture(autouse=True, scope="module")
def _shared_services_end():
    """Checks share an ensemble and a cluster for as long as their process lives, and a test file is no hand-in."""
    yield
    after_hand_in.close()
    if kafka := sys.modules.get("dslab.lessons.kafka.current"):
        kafka.stop()


@pytest.fixture(autouse=True)
def _predictions_are_forgotten():
    """A process counts the predictions that were answered in it, and the count adds a line to later outcomes."""
    yield
    if predict := sys.modules.get("dslab.widgets.predict"):
        predict._first_answers.clear()


@pytest.fixture(scope="module")
def one_grader():
    """Commands that a file runs in this process share the processes that grade, which take seconds to start."""
    processes = Processes(worker.close, first=0)
    with pytest.MonkeyPatch.context() as patch:
        for module in ("grading.running.executors", "grading.cli", "authoring.proofs"):
            patch.setattr(f"dslab.{module}.Processes", lambda *_, **__: SimpleNamespace(call=processes.call, stop=list))
        yield
    processes.stop()


def _environment() -> dict[str, str]:
    return {name: value for name, value in os.environ.items() if name != "PYTEST_CURRENT_TEST"}
