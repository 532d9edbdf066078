"""`doctor` tries what a machine can grade: this one, and imitations of others."""

import json
import os
import platform
import subprocess
import sys

import pytest

from dslab.commands import doctor
from dslab.common.places import ROOT
from dslab.grading import machine_check
from dslab.grading.machine_check import PROGRAMS, PYTHON_ANSWERS
from dslab.sandbox import confinement, remedies
from dslab.sandbox.program_build import why_not_walled
from dslab.services import confined

LIKE_DOCKER = ROOT / "tests/inputs/outside/like_docker.py"
SELF_TEST = (sys.executable, "-m", "dslab.grading.machine_check")
# Both take rights from their own process only, and then run the command that follows.
MASKED_PROC = """
import os, sys
from dslab.sandbox.c_library import libc
from dslab.sandbox.namespaces import enter_new_network
if os.geteuid():
    enter_new_network(with_user=True)
libc("unshare", 0x20000)                                        # CLONE_NEWNS
libc("mount", None, b"/", None, 0x44000, None)                  # MS_REC | MS_PRIVATE
libc("mount", b"/dev/null", b"/proc/version", None, 0x1000, None)       # MS_BIND
os.execv(sys.argv[1], sys.argv[1:])
"""
DOCKERS_CAPABILITIES_AND_PTRACE = """
import ctypes, os, sys
for number in set(range(64)) - {0, 1, 3, 4, 5, 6, 7, 8, 10, 13, 18, 27, 29, 31, 19}:
    ctypes.CDLL(None).prctl(24, number, 0, 0, 0)                # PR_CAPBSET_DROP; an ordinary user has none anyway
os.execv(sys.argv[1], sys.argv[1:])
"""


@pytest.fixture
def layers():
    """All of them: a machine can only imitate one that allows less."""
    if why := confinement.why_reduced(confinement.probe()) or why_not_walled(confinement.LAYERS):
        pytest.skip(why)
    return confinement.LAYERS


def output(*arguments):
    """Runs Python, with no other language on the path."""
    done = subprocess.run([sys.executable, *arguments], cwd=ROOT, env=os.environ | {"PATH": "/nowhere"},
                          capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return done.stdout


@pytest.mark.slow
def test_a_python_without_packages_is_tried(layers, tmp_path):
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", tmp_path / "bare"], check=True, umask=0o022)
    report = doctor.grading_report(str(tmp_path / "bare/bin/python"), "--before-venv")
    assert f"{PYTHON_ANSWERS}: yes\n  {PROGRAMS}: yes, in Python" in report
    assert "does not work" not in report and "pip install" not in report


@pytest.mark.slow
def test_under_dockers_filter_the_options_are_named(layers):
    said = output(LIKE_DOCKER, sys.executable, "-m", "dslab", "doctor")
    assert "(pidfd_getfd: Operation not permitted); in Docker, start the container with `--cap-add SYS_PTRACE`" in said
    assert f"{PYTHON_ANSWERS}: only with --allow-reduced" in said
    assert f"{PROGRAMS}: no" in said and "07-lab-kafka: no" in said
    assert remedies.DOCKER_OPTIONS in said


@pytest.mark.slow
def test_sys_ptrace_is_enough_for_virtual_time(layers):
    with_pidfd_getfd = LIKE_DOCKER.read_text().replace(", 438)", ")")
    ask = "from dslab.programs import why_not_virtual; print(why_not_virtual())"
    assert output("-c", with_pidfd_getfd, sys.executable, "-c", ask) == "None\n"


@pytest.mark.slow
def test_a_masked_proc_is_noticed(layers):
    said = output("-c", MASKED_PROC, *SELF_TEST)
    assert f"{PYTHON_ANSWERS}: yes\n  {PROGRAMS}: no" in said
    assert "refuses to mount a new /proc" in said and remedies.DOCKER_OPTIONS in said


@pytest.mark.slow
def test_what_the_options_leave_of_dockers_limits_does_no_harm(layers):
    said = output("-c", DOCKERS_CAPABILITIES_AND_PTRACE, *SELF_TEST)
    assert f"{PYTHON_ANSWERS}: yes\n  {PROGRAMS}: yes, in Python" in said


def test_on_arm_no_option_is_promised_to_help_programs(monkeypatch):
    monkeypatch.delenv("DSLAB_NO_TRACING", raising=False)
    monkeypatch.setattr(platform, "machine", lambda: "aarch64")
    verdict, why = machine_check.program_lines(())
    assert verdict == f"{PROGRAMS}: no"
    assert "requires Linux on x86-64" in why and "Docker" not in why


def test_windows_is_sent_to_wsl(monkeypatch):
    monkeypatch.delattr(os, "fork", raising=False)
    assert "WSL 2" in doctor.grading_report(sys.executable)


def test_a_python_that_does_not_start_is_one_line(tmp_path):
    assert len(doctor.grading_report(str(tmp_path / "python")).splitlines()) == 1


def test_the_assignments_with_services_are_those_of_the_notebooks():
    found = set()
    for file in [*ROOT.glob("notebooks/*.ipynb"), *ROOT.glob("notebooks/workshops/*.ipynb")]:
        for cell in json.loads(file.read_bytes())["cells"]:
            if (service := cell["metadata"].get("dslab", {}).get("service")) in confined.TITLES:
                found.add((service, file.stem))
    assert found == set(machine_check.ASSIGNMENTS.items())
