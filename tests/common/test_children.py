"""A helper process ends with its parent, and only `dslab.common.child_processes` knows how."""

from __future__ import annotations

import os
import re
import signal
import subprocess
import sys

import psutil
import pytest

from dslab.common.child_processes import connect_module, start_module
from dslab.common.places import PACKAGE, ROOT

unix = pytest.mark.skipif(os.name != "posix", reason="needs Unix")

PARENT = """
import os, subprocess, sys
from dslab.common.child_processes import start_module
child = start_module("helper", os.getpid(), stdin=subprocess.PIPE)
sys.stdin.read()
"""
WAYS = {
    "input": "end_with_input(); ready(); threading.Event().wait()",
    "kernel": "die_with_parent(int(sys.argv[1])); ready(); threading.Event().wait()",
    "polling": "runs = watch_parent(); ready()\nwhile runs(): threading.Event().wait(0.01)",
}


@pytest.fixture
def helper(tmp_path):
    """Writes the module `helper`, and gives the environment in which it is found."""
    def write(text):
        (tmp_path / "helper.py").write_text(
            "import os, socket, sys, threading\nfrom dslab.common.child_processes import *\n"
            f"def ready(): print(os.getpid(), flush=True)\n{text}\n")
        return os.environ | {"PYTHONPATH": str(tmp_path)}
    return write


@unix
@pytest.mark.parametrize("way", WAYS)
def test_a_child_ends_when_its_parent_is_killed(helper, way):
    """The child shares the parent's output, so that closes only when both have ended."""
    if way == "kernel" and sys.platform != "linux":
        pytest.skip("needs Linux")
    with subprocess.Popen([sys.executable, "-c", PARENT], env=helper(WAYS[way]), cwd=ROOT, stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE) as parent:
        child = psutil.Process(int(parent.stdout.readline()))
        if way == "kernel":
            child.send_signal(signal.SIGSTOP)
        assert child.status() != psutil.STATUS_ZOMBIE
        parent.kill()
        try:
            parent.communicate(timeout=60)
        except subprocess.TimeoutExpired:
            child.kill()
            raise


@unix
def test_a_child_whose_parent_has_ended_before_goes_no_further(helper):
    child = start_module("helper", env=helper("die_with_parent(-1); ready()"), stdout=subprocess.PIPE)
    assert child.communicate(timeout=60)[0] == b"" and child.returncode == 0


@unix
def test_a_child_finds_this_package_whatever_its_folder_holds(helper, tmp_path):
    (elsewhere := tmp_path / "elsewhere").mkdir()
    (elsewhere / "dslab.py").write_text("raise SystemExit(1)")
    env = helper("said = sys.argv[2], os.getsid(0) == os.getpid(), 'COURSE_KEY' in os.environ, ROOT\n"
                 "socket.socket(fileno=int(sys.argv[1])).sendall(repr(said).encode())")
    child, ours = connect_module("helper", 7, flags=["-S"], env=env | {"COURSE_KEY": "x"}, without=("COURSE",),
                                 cwd=elsewhere)
    with child, ours, ours.makefile() as stream:
        assert stream.read() == repr(("7", True, False, ROOT))


MECHANISMS = {  # a pattern: the other files that may have it, and why
    r"PDEATHSIG|prctl\W+1\b": {"sandbox/confinement.py": "it makes the call between changing the user and its filter"},
    r"getppid\(": {"commands/hub.py": "it looks for the Jupyter above it",
                   "programs/tracer/calls.py": "it answers that call for a traced program"},
    r"Popen\(|create_subprocess_|\"-m\",\s*f?\"dslab\.": {
        "commands/doctor.py": "it asks another Python, and waits for the answer",
        "commands/setup/environment.py": "it hands the command over to another Python",
        "grading/student_process/fork_server.py": "it has the environment of a kernel, and guards its forks itself",
        "lessons/sockets/two_processes.py": "a script that loads no package, and runs for less than a second",
        "programs/build.py": "a compiler, which is not Python and ends by itself",
        "programs/pipes.py": "a shell that outlives its parent, to clean up after it",
        "sandbox/confinement.py": "it probes the layers in a fresh Python, and waits for the answer",
        "services/balancer/servers.py": "a script that loads no package",
        "services/balancer/haproxy.py": "a program that is not Python, and may fork",
    },
}


@pytest.mark.parametrize("pattern", MECHANISMS)
def test_no_other_file_has_a_mechanism_of_its_own(pattern):
    found = {file.relative_to(PACKAGE).as_posix() for file in PACKAGE.rglob("*.py")
             if re.search(pattern, file.read_text("utf-8"))}
    assert found == {"common/child_processes.py", *MECHANISMS[pattern]}
