"""Timers of the operating system, the bounds in `limits`, and what a program leaves behind."""

import ctypes
import os
import select
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest

from dslab import System
from dslab.programs import disk, limits, program, why_not_virtual
from dslab.programs.lines import Log, Reader
from dslab.sim import NodeError, simulate

pytestmark = [
    pytest.mark.landing,
    pytest.mark.slow,
    pytest.mark.skipif(why_not_virtual() is not None, reason=str(why_not_virtual())),
]


@pytest.fixture(scope="module")
def probe(tmp_path_factory):
    if not shutil.which("cc"):
        pytest.skip("needs a C compiler")
    built = tmp_path_factory.mktemp("probe") / "probe"
    subprocess.run(["cc", "-pthread", "-o", built, Path(__file__).parent / "nodes" / "probe.c", "-lrt"], check=True)
    return built


@pytest.fixture
def scratch(tmp_path, monkeypatch):
    """Where the programs' folders are made. None may stay."""
    (folder := tmp_path / "scratch").mkdir()
    monkeypatch.setattr(tempfile, "tempdir", str(folder))
    yield folder
    assert not list(folder.iterdir())


@pytest.fixture
def run(probe, scratch):
    """Gives the last state of the probe after these words."""
    def run(words):
        system = System(program([probe, *words.split()]), nodes=1)
        trace = simulate(system, seed=1, until=11_000)
        return trace.state_at(len(trace) - 1)["n1"]
    return run


@pytest.mark.parametrize("kind", ["timerfd", "timerfd-poll", "timerfd-absolute", "posix", "posix-absolute", "itimer"])
def test_a_timer_runs_out_in_virtual_time_and_repeats_until_it_is_stopped(run, kind):
    """It is set to 2 s, and then to every 500 ms."""
    state = run(kind)
    assert state["at"] == pytest.approx([2000, 2500, 3000], abs=2) and state["after_stop"] == 0


def test_a_timerfd_counts_the_periods_that_were_not_read(run):
    assert run("timerfd-late")["value"] == 4


@pytest.mark.parametrize(("what", "module", "name", "unit", "sentence"), [
    ("threads", limits, "THREADS", 1, "3 threads"), ("zombies", limits, "THREADS", 1, "has not waited"),
    ("timerfds", limits, "TIMERS", 1, "3 operating system timers"),
    ("messages", limits, "STEP_MESSAGES", 1, "3 messages at once"),
    ("log", limits, "RUN_BYTES", limits.MIB, "3 MiB of output"), ("files", disk, "FILES", 1, "3 files"),
    ("folders", disk, "FOLDER_DEPTH", 1, "3 deep"), ("disk", disk, "DISK_BYTES", limits.MIB, "files exceed")])
def test_a_program_may_come_near_a_bound_but_not_pass_it(run, monkeypatch, what, module, name, unit, sentence):
    monkeypatch.setattr(module, name, 3 * unit)
    assert run(f"{what} 2")["value"] == 2
    with pytest.raises(NodeError, match=sentence):
        run(f"{what} 4")


def test_a_program_that_fills_the_memory_is_stopped(run, monkeypatch):
    monkeypatch.setattr(limits, "MEMORY_BYTES", 16 * limits.MIB)
    with pytest.raises(NodeError, match="16 MiB of memory"):
        run("memory 32")


def test_the_callers_memory_does_not_count_against_a_program(run, monkeypatch):
    """Between fork and exec, the child is a copy of this process, which is far larger than the limit."""
    from dslab.programs.tracer.threads import Scheduler  # imports only on Linux

    release = Scheduler.release

    def look_and_release(tracer):
        tracer.watch._check(step=1)
        release(tracer)

    monkeypatch.setattr(Scheduler, "release", look_and_release)
    monkeypatch.setattr(limits, "MEMORY_BYTES", 16 * limits.MIB)
    assert run("threads 2")["value"] == 2


def test_a_wait_that_the_tracer_does_not_know_gets_a_sentence(run, monkeypatch):
    monkeypatch.setattr(limits, "BLOCKED_CALLS", 2)
    with pytest.raises(NodeError, match="keeps blocking in Linux system call 73"):
        run("locks 2")


@pytest.mark.parametrize(("what", "granted"), [("descriptors", limits.DESCRIPTORS - 3), ("timers", limits.TIMERS)])
def test_past_these_bounds_the_system_call_fails(run, what, granted):
    assert run(f"{what} 999")["value"] == granted


@pytest.mark.parametrize(("bodies", "bound", "sentence"), [
    (lambda n: ['{"a":"' + "x" * (n - len('{"dest":"n1","body":{"a":""}}')) + '"}'], limits.LINE_BYTES, "MiB"),
    (lambda n: ["{" + ",".join(f'"k{i}":0' for i in range(n)) + "}"], limits.KEYS, "keys"),
    (lambda n: ['{"' + "k" * n + '":0}'], limits.KEY_LENGTH, "characters"),
    (lambda n: [f'{{"type":"t{i}"}}' for i in range(n)], limits.KINDS, "different types")])
def test_the_bounds_of_messages(bodies, bound, sentence):
    def read(size):
        reader = Reader()
        return [reader.message(f'{{"dest":"n1","body":{body}}}'.encode()) for body in bodies(size)]

    assert read(bound)
    with pytest.raises(NodeError, match=sentence):
        read(bound + 1)


def test_the_bounds_of_the_log(monkeypatch):
    log = Log()
    log.add([b"x" * 999] * (limits.LOGGED_LINES + 7))
    *kept, rest = log.take()
    assert list(map(len, kept)) == [limits.LOGGED_LENGTH] * limits.LOGGED_LINES and "7 more" in rest
    log.add([b'dslab: {"f%d": 0}' % i for i in range(limits.SHOWN_FIELDS)])
    with pytest.raises(NodeError, match="different fields"):
        log.add([b'dslab: {"another": 0}'])
    monkeypatch.setattr(limits, "LOGGED_BYTES", 1)
    log = Log()
    log.add([b"first", b"second"])
    assert log.take() == ["first", "(and 1 more, not kept)"]


@pytest.fixture
def lifeline(tmp_path):
    """A named pipe, and a function that reads it. It gives b"" when all processes that held it have ended."""
    os.mkfifo(path := tmp_path / "lifeline")
    fd = os.open(path, os.O_RDONLY | os.O_NONBLOCK)
    yield path, lambda: os.read(fd, 9) if select.select([fd], [], [], 60)[0] else None
    os.close(fd)


@pytest.mark.parametrize("how", ["setsid", "setpgid"])
def test_a_child_that_leaves_its_process_group_ends_with_the_run(run, lifeline, how):
    path, read = lifeline
    run(f"{how} {path}")
    assert (read(), read()) == (b"!", b"")


def pidfd_open(pid):
    """Makes the system call by its number, because conda's Python lacks os.pidfd_open."""
    handle = ctypes.CDLL(None).syscall(434, pid, 0)
    assert handle >= 0
    return handle


@pytest.mark.parametrize(("time", "how"), [("virtual", "setsid"), ("real", "child")])
def test_nothing_stays_behind_when_python_is_killed(probe, scratch, lifeline, time, how):
    path, read = lifeline
    code = ("import sys; from dslab import System, simulate; from dslab.programs import program; "
            "simulate(System(program(sys.argv[2:], time=sys.argv[1]), nodes=1), seed=1, until=10**9)")
    with subprocess.Popen([sys.executable, "-c", code, time, probe, how, path, "busy"],
                          env=os.environ | {"TMPDIR": str(scratch)}) as python:
        try:
            assert read() == b"!" and list(scratch.iterdir())
            children = Path(f"/proc/{python.pid}/task/{python.pid}/children").read_text().split()
            handles = [pidfd_open(int(pid)) for pid in children]      # the program, and who removes its folder
        finally:
            python.send_signal(signal.SIGKILL)
    assert handles and read() == b""
    for handle in handles:
        assert select.select([handle], [], [], 60)[0]
        os.close(handle)


def test_one_write_of_the_longest_line_arrives_whole(tmp_path, scratch):
    (file := tmp_path / "long.py").write_text(
        "import json, os\n"
        "input()\n"
        f"body = {{'type': 'init_ok', 'in_reply_to': 1, 'pad': 'x' * {limits.LINE_BYTES - 200}}}\n"
        "os.write(1, json.dumps({'src': 'n1', 'dest': 'c0', 'body': body}).encode() + b'\\n')\n"
        "os.write(2, b'dslab: {\"done\": true}\\n')\n"
        "input()\n")
    trace = simulate(System(program([sys.executable, "-S", file]), nodes=1), seed=1, until=11_000)
    assert trace.state_at(len(trace) - 1)["n1"]["done"] is True
