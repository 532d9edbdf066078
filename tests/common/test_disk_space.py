"""A lack of room ends a command with one true sentence, and is never a student's 0."""

import errno
import os
import subprocess
import sys
import tempfile
from types import SimpleNamespace

import pytest

from dslab.commands import main
from dslab.common.places import ROOT
from dslab.grading.reading.support_files import NOTHING
from dslab.grading.running.executors import grade_in
from dslab.grading.running.worker_pool import CallError

WORDS = {errno.ENOSPC: "disk is full", errno.EDQUOT: "quota", errno.EFBIG: "ulimit -f"}
LIMITED = """
import resource, runpy
resource.setrlimit(resource.RLIMIT_FSIZE, (500, 500))
runpy.run_module("dslab", run_name="__main__")
"""


def failure(number):
    return OSError(number, os.strerror(number))


def raising(error):
    def fail(*arguments, **named):
        raise error

    return fail


@pytest.mark.skipif(sys.platform == "win32", reason="Windows has no such limit")
@pytest.mark.parametrize(
    "command", ["grade in --assignment a.ipynb --out out", "project team", "run raft --until 500 --json trace.json"]
)
def test_a_limit_on_the_size_of_files_is_named(tmp_path, command):
    words, variables = [sys.executable, "-B", "-c", LIMITED, *command.split()], os.environ | {"PYTHONPATH": str(ROOT)}
    done = subprocess.run(words, cwd=tmp_path, env=variables, capture_output=True, text=True)
    (line,) = done.stderr.splitlines()
    assert done.returncode == 2 and "ulimit -f" in line and not list(tmp_path.iterdir())


@pytest.mark.parametrize("number", WORDS)
def test_no_command_ends_in_a_traceback(monkeypatch, capsys, number):
    monkeypatch.setattr(main, "dispatch", raising(failure(number)))
    assert main.main([]) == 2 and WORDS[number] in capsys.readouterr().err


def test_another_error_is_not_blamed_on_the_disk(monkeypatch):
    monkeypatch.setattr(main, "dispatch", raising(failure(errno.EACCES)))
    with pytest.raises(PermissionError):
        main.main([])


@pytest.mark.parametrize("number", WORDS)
def test_a_hand_in_has_no_result_if_room_ran_out_meanwhile(monkeypatch, number):
    stopped = grade_in(SimpleNamespace(call=raising(CallError(f"OSError: {failure(number)}"))), None, NOTHING)
    monkeypatch.setattr(tempfile, "TemporaryFile", raising(failure(number)))
    finished = grade_in(SimpleNamespace(call=lambda *_: {"json": {"points": 0}}), None, NOTHING)
    for answer in (stopped, finished):
        assert answer.is_machine and answer.result is None and WORDS[number] in answer.problem


@pytest.mark.parametrize("start", ["KeyError", f"OSError: {failure(errno.ENAMETOOLONG)}"])
def test_words_quoted_from_a_hand_in_are_no_full_disk(start):
    error = CallError(f"{start}: '{failure(errno.ENOSPC)}'")
    assert not grade_in(SimpleNamespace(call=raising(error)), None, NOTHING).is_machine
