"""A student's own check makes room on a hub, and never calls an answer wrong for lack of memory."""

import os
import subprocess
import sys
import threading
from contextlib import ExitStack, nullcontext
from types import SimpleNamespace

import pytest

from dslab.common import memory
from dslab.common.limits import MB
from dslab.common.places import ROOT
from dslab.grading.memory_budget import MemoryBudget
from dslab.grading.reading.hand_in_file import HandInError
from dslab.grading.running import worker
from dslab.grading.self_grade import OwnNotebook
from dslab.lessons.zookeeper import current
from dslab.live.keeper import ServiceError
from dslab.services import cluster, idle
from dslab.services.web import browser
from tests.grading.test_hand_in_button import needs_sandbox, start_here

pytestmark = needs_sandbox


@pytest.fixture
def hub(monkeypatch):
    """A hub with `free` MB, where a notebook keeps a Kafka of 500 MB."""
    hub = SimpleNamespace(free=0, in_use=threading.Lock())
    monkeypatch.setattr(memory, "free_within_limits", lambda: hub.free * MB)
    monkeypatch.setattr(memory, "server_processes", lambda: [SimpleNamespace(pid=os.getpid())])
    monkeypatch.setattr(idle, "_address", lambda service, pid: f"\0dslab-test-{service}-{pid}")
    with ExitStack() as stack:
        stack.callback(lambda: setattr(hub, "free", hub.free + 500))
        idle.offer_to_stop("kafka", stack.close, hub.in_use, stack)
        yield hub


@pytest.mark.parametrize(
    ("free", "service", "is_busy", "stopped", "too_large"),
    [
        (900, "kafka", False, set(), set()),
        (300, "kafka", False, {"Kafka"}, set()),
        (300, "kafka", True, set(), {"kafka"}),
        (100, "kafka", False, {"Kafka"}, {"kafka"}),
        (300, "zookeeper", False, {"Kafka"}, set()),
        (300, "", False, set(), set()),
    ],
)
def test_a_service_is_stopped_only_if_it_is_idle_and_in_the_way(hub, free, service, is_busy, stopped, too_large):
    hub.free = free
    with hub.in_use if is_busy else nullcontext():
        budget = MemoryBudget({service})
    assert (budget.stopped, budget.too_large) == (stopped, too_large)


def test_nothing_starts_on_a_full_server(hub, capsys):
    with hub.in_use, pytest.raises(HandInError, match="Shut Down All Kernels"):
        MemoryBudget(set())
    with pytest.raises(ServiceError, match=r"needs 0\.6 GB"):
        cluster.require_room("This cluster", 600 * MB)
    assert "stopped Kafka" in capsys.readouterr().err


def test_a_service_that_starts_again_at_once_can_be_stopped(hub):
    with hub.in_use, ExitStack() as stack:
        for _ in range(200):
            idle.offer_to_stop("zookeeper", stack.close, threading.Lock(), stack)
            stack.close()
            idle.offer_to_stop("zookeeper", stack.close, threading.Lock(), stack)
            assert idle.make_room(MB) == {"ZooKeeper"}


def test_zookeeper_and_the_browser_stop_between_cells_and_start_again(hub, monkeypatch):
    current._stack.close()
    browser.close_browsers()
    monkeypatch.setattr(current, "new_ensemble", lambda: nullcontext(SimpleNamespace(version="3.9")))
    monkeypatch.setattr(browser, "Driver", lambda *_, **__: SimpleNamespace(close=str, ask=str, tls=None))
    monkeypatch.setattr(browser, "Proxy", lambda _: ExitStack())
    monkeypatch.setattr(browser.extras, "provide", lambda _: "")
    monkeypatch.setenv("DSLAB_BROWSER", sys.executable)
    assert idle.make_room(MB) == {"Kafka"}
    for _ in range(2):
        with current.shared_ensemble(), browser.real_browser():
            assert not idle.make_room(900 * MB)
        assert idle.make_room(900 * MB) == {"ZooKeeper", "Chromium"}


@pytest.mark.slow
@pytest.mark.parametrize(("mark", "count"), [("JPY_PARENT_PID", 3), ("JUPYTER_SERVER_ROOT", 3), ("NO_JUPYTER", 1)])
def test_a_command_in_a_kernel_or_a_terminal_counts_its_server_and_nothing_above(mark, count):
    command = f'"{sys.executable}" -c "from dslab.common import memory; print(len(memory.server_processes()))"; true'
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("JPY", "JUPYTER"))}
    assert int(subprocess.check_output(["sh", "-c", f"{mark}=1 sh -c '{command}'; true"], env=environment)) == count


@pytest.mark.slow
def test_memory_that_forks_share_counts_once():
    code = "import os; from dslab.common import memory; held = b'x' * 10**8\n"
    code += "print(memory.free_within_limits()) if os.fork() else os.read(0, 1)"
    environment = {"MEM_LIMIT": str(300 * MB), "PYTHONPATH": str(ROOT)}
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen([sys.executable, "-c", code], env=environment, **pipes) as parent:
        assert 100 * MB < int(parent.stdout.readline()) < 200 * MB


@pytest.mark.slow
def test_a_check_that_fills_the_server_is_ended_and_not_called_wrong(hub, tmp_path):
    (path := tmp_path / "own.ipynb").write_text(start_here("import time\ndef echo_back(command):\n    time.sleep(600)"))
    notebook = OwnNotebook(path)

    def fill(cell):
        hub.free = 0 if cell == notebook.assignment.checks[0].id else 500

    try:
        checks = notebook.grade(timeout=600, on_cell=fill)
    finally:
        worker.close()
    assert notebook.rows(checks)[0]["text"] == "not run, because your server does not have enough free memory"
    assert "stopped Kafka" in notebook.remark() and "still count" in notebook.remark()
