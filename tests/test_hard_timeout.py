"""A test that hangs fails the run, which names it and its line."""

import os
import subprocess
import sys

import pytest

from dslab.commands.test import BY_FILE
from tests.places import ROOT

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform == "win32", reason="its timeouts use no signal")]

CONFTEST = """
from tests.hard_timeout import HardTimeout

def pytest_configure(config):
    config.pluginmanager.register(HardTimeout(grace=2))
"""
HANGING = """
import signal, threading, pytest

signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])  # as in a call into C, no handler runs

def wait_for_ever():
    threading.Event().wait()

def test_call():
    wait_for_ever()

def test_teardown(request):
    request.addfinalizer(wait_for_ever)
    pytest.fail("first", pytrace=False)
"""


@pytest.mark.parametrize("name", ["test_call", "test_teardown"])
def test_a_hang_that_the_signal_cannot_end_fails_the_run(tmp_path, name):
    (tmp_path / "conftest.py").write_text(CONFTEST)
    (tmp_path / "test_hang.py").write_text(HANGING)
    plugins = ["--disable-plugin-autoload", "-p", "xdist.plugin", "-p", "pytest_timeout"]
    command = [sys.executable, "-m", "pytest", *plugins, "-n1", *BY_FILE, "--timeout=2", f"test_hang.py::{name}"]
    variables = os.environ | {"PYTHONPATH": str(ROOT)}
    done = subprocess.run(command, cwd=tmp_path, env=variables, capture_output=True, text=True, timeout=120)
    assert done.returncode == 1
    assert f"crashed while running 'test_hang.py::{name}'" in done.stdout
    assert done.stderr.count("in wait_for_ever") == 1
