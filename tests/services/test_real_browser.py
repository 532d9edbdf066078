"""The browser's processes: where they run, what they see, and that they end."""

import os
import subprocess
import sys
import sysconfig
import tempfile
from contextlib import suppress
from pathlib import Path

import psutil
import pytest
from jupyter_client.manager import start_new_kernel

from dslab.commands.components import PARTS
from dslab.grading.student_process.session import Session
from dslab.sandbox import confinement
from dslab.services import confined
from dslab.services.web import Web
from dslab.services.web.browser import close_browsers, real_browser

NOBODY = {"user": 65534, "group": 65534, "extra_groups": []}
VISIT = """
from dslab.services.web import Web
from dslab.services.web.browser import real_browser
browser = (block := real_browser()).__enter__()
alice = browser.visitor(Web({"a.test": lambda _, start: start("200 OK", []) and [b"hello"]}), "Alice")
alice.open("https://a.test/")
assert alice.text == "hello"
"""


@pytest.fixture
def grading(monkeypatch):
    if not all(layer.works for layer in confinement.probe()):
        pytest.skip("this machine has no full sandbox")
    monkeypatch.setenv("DSLAB_GRADING", "1")
    monkeypatch.setenv("DSLAB_GRADING_LAYERS", ",".join(confinement.LAYERS))
    yield
    close_browsers()


def start_as_nobody(monkeypatch):
    """Root's own Python may be out of that user's reach; then the system's gets our packages."""
    places = {"PYTHONPATH": f"{Path(confined.__file__).parents[2]}:{sysconfig.get_path('platlib')}"}
    popen = subprocess.Popen
    for python in (sys.executable, "/usr/bin/python3"):
        with suppress(OSError, subprocess.CalledProcessError):
            subprocess.run([python, "-Pc", "import dslab, greenlet"], env=places, check=True, **NOBODY)
            monkeypatch.setattr(sys, "executable", python)
            monkeypatch.setattr(subprocess, "Popen", lambda *a, env, **k: popen(*a, env=env | places, **k, **NOBODY))
            return


def hello():
    return Web({"a.test": lambda _, start: start("200 OK", []) and [b"hello"]})


def alive(processes):
    """Those that still run after at most a minute. Nobody may be there to reap the others."""
    for _ in range(600):
        processes = psutil.wait_procs(processes, timeout=0.1)[1]
        with suppress(psutil.NoSuchProcess):
            if all(one.status() == psutil.STATUS_ZOMBIE for one in processes):
                return []
    return processes


@pytest.mark.landing
@pytest.mark.needs("browser")
def test_an_ordinary_users_grader_confines_one_browser_for_a_hand_in(grading, monkeypatch, tmp_path):
    monkeypatch.setenv("COURSE_PASSWORD", "secret")
    start_as_nobody(monkeypatch)
    with real_browser() as first:
        first.visitor(hello(), "Alice").open("https://a.test/")
    with real_browser() as second:
        assert second.driver is first.driver and first.driver.sandboxed
    processes = psutil.Process(first.driver.process.pid).children(recursive=True)
    browser = next(one for one in processes if "--disable-quic" in one.cmdline())
    inside = Path(f"/proc/{browser.pid}")
    assert "COURSE_PASSWORD" not in browser.environ() and browser.uids().real != 0
    its_files = inside / "root"
    assert (its_files / "usr").exists()
    assert not any(Path(f"{its_files}{path}").exists() for path in (tmp_path, __file__))
    assert (inside / "ns/net").readlink() != Path("/proc/self/ns/net").readlink()
    rows = [line.split() for line in (inside / "net/snmp").read_text().splitlines()]
    counts = {names[0] + name: n for names, numbers in zip(rows[::2], rows[1::2]) for name, n in zip(names, numbers)}
    assert counts["Ip:OutNoRoutes"] == counts["Udp:OutDatagrams"] == "0" != counts["Tcp:ActiveOpens"]
    Session().close()
    assert not any(one.is_running() for one in processes)


@pytest.mark.needs("browser")
def test_a_browser_that_dies_is_the_machines_failure(grading):
    with real_browser() as browser:
        alice = browser.visitor(hello(), "Alice")
        for one in psutil.Process(browser.driver.process.pid).children(recursive=True):
            with suppress(psutil.NoSuchProcess):
                if "--disable-quic" in " ".join(one.cmdline()):
                    one.kill()
        with pytest.raises(confined.MachineError, match="the browser failed"):
            alice.open("https://a.test/")


@pytest.mark.needs("browser")
@pytest.mark.parametrize("where", ["notebook", "grader"])
def test_it_works_in_a_kernel_and_nothing_is_left_when_that_is_killed(where, request):
    if where == "grader":
        request.getfixturevalue("grading")
    with tempfile.TemporaryDirectory() as folder:  # a short name: Chromium puts a socket below it
        manager, client = start_new_kernel(env=os.environ | {"TMPDIR": folder})
        try:
            assert client.execute_interactive(VISIT, timeout=100)["content"]["status"] == "ok"
            kernel = psutil.Process(manager.provisioner.pid)
            processes = kernel.children(recursive=True)
            kernel.kill()
            assert len(processes) > 3 and alive(processes) == []
            assert list(Path(folder).iterdir()) == []
        finally:
            client.stop_channels()
            manager.shutdown_kernel(now=True)


def test_without_a_browser_a_notebook_goes_on_and_a_grader_gives_no_mark(monkeypatch):
    monkeypatch.setenv("DSLAB_BROWSER", "none")
    assert "browser" in confined.missing()
    with real_browser() as browser:
        assert browser is None
    monkeypatch.setenv("DSLAB_GRADING", "1")
    with pytest.raises(confined.MachineError), real_browser():
        pass


def test_doctor_looks_for_the_same_browsers():
    assert PARTS["browser"].programs + PARTS["browser"].places == confined.BROWSERS
