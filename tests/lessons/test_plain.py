"""A student's server as in a notebook: judged, started for any client, and ended. whole_class.py judges all mutants."""

from __future__ import annotations

import os
import signal
import socket
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import psutil
import pytest
from hypothesis import given
from hypothesis import strategies as st

sys.path.insert(0, str(Path(__file__).parent))

from servers import ASSIGNMENT, LOSES, MUTANTS, NAME, REFERENCE, RIGHT, defined

from dslab import CheckFailed, judge_server, split_lines, start_server
from dslab.commands.components import find
from dslab.services.student import clients, clock
from dslab.services.student.process import Log, read_log

pytestmark = pytest.mark.slow

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = f"import threading, dslab\nfrom dslab import SharedCounter, split_lines\n{REFERENCE}\n"
linux = pytest.mark.skipif(sys.platform != "linux", reason="needs Linux: /proc, its limits and signals, or nc -N")


@pytest.fixture(autouse=True)
def _nothing_is_left():
    me = psutil.Process()
    children, ports = set(me.children()), {one.laddr for one in me.net_connections()}
    yield
    assert set(me.children()) <= children and {one.laddr for one in me.net_connections()} <= ports


@given(st.lists(st.lists(st.sampled_from(b"a\r\n\xff")).map(bytes)))
def test_split_lines_finds_what_split_finds_in_the_whole_stream(reads):
    found, kept = [], b""
    for arrived in reads:
        lines, kept = split_lines(kept, arrived)
        found += lines
    assert [*found, kept] == b"".join(reads).split(b"\n")


def test_every_mutant_has_its_row_and_the_points_add_up():
    points = {check.id.removeprefix(f"{NAME}-"): check.points for check in ASSIGNMENT.checks}
    assert LOSES.keys() == MUTANTS.keys()
    for failed, lost in LOSES.values():
        assert sum(points[check] for check in [*failed.split(), "hidden"]) == lost


@pytest.mark.parametrize("name", RIGHT)
def test_a_right_server_passes(name, capsys):
    judge_server(NAME, defined(RIGHT[name]))
    assert f"{NAME}: right." in capsys.readouterr().out


@pytest.mark.parametrize(("answer", "words"), [
    ("serve = None", "must be a function"),
    ("def serve(): pass", "takes 0 positional arguments"),
    ("def serve(s): pass", "has returned"),
    ("def serve(s):\n    import os; os._exit(1)", "the connection is closed"),
    ("def serve(s):\n    while True: pass", "no reply"),
    ("def serve(s):\n    c, _ = s.accept()\n    while True: c.sendall(b'1' * 999)", "111' …"),
    ("def serve(s):\n    s.accept().recv(9)", "line 2 of your answer"),
    ("g = (x for x in '')\ndef serve(s): g", "cannot be copied"),
    (REFERENCE.replace('b"\\n"', '"\\n"'), "TypeError: can't concat str to bytes"),
    (RIGHT["asyncio"].replace("writer.writelines", "writter.writelines"), "NameError: name 'writter'"),
    (REFERENCE.replace("[client]", "(client)"), "arguments as a list"),
], ids=range(11))
def test_a_slip_is_explained(answer, words):
    with pytest.raises(CheckFailed) as failed:
        judge_server(NAME, defined(answer), "lines")
    assert words in " ".join(str(failed.value).split()) and "dslab" not in str(failed.value)


def test_all_waiting_together_has_a_limit(monkeypatch):
    """The sleep is the planted fault of a slow server; the test itself waits only for replies."""
    monkeypatch.setattr(clients, "ALL_PATIENCE", 0.05)
    with pytest.raises(CheckFailed, match="takes longer"):
        judge_server(NAME, defined("import time\n" + REFERENCE.replace("try:", "try:\n            time.sleep(0.2)")))


def test_nothing_raises_before_the_exercise_is_answered(capsys):
    stub = defined(ASSIGNMENT.answers[0].text)
    judge_server(NAME, stub)
    server = start_server(stub, port=0)
    server.ask("get")
    server.stop()
    said = capsys.readouterr().out
    assert "not answered yet" in said and "Answer the exercise first" in said and said.count("not running") == 2


def test_a_forged_log_is_skipped():
    forged = [b"[" * 9999, b"\xff", b"7", b'{"line": "x"}', b'{"other": 1}', rb'{"text": "\ud800"}']
    assert read_log(b"\n".join([b'{"printed": "a"}', *forged, b'{"printed": "b"}'])) == Log(printed="ab")


@linux
@pytest.mark.parametrize(("state", "computes", "counted"), [(b"R", 0, 0), (b"D", 0, 0), (b"R", 50, 1), (b"S", 0, 1)])
def test_waiting_for_a_processor_is_not_the_servers_time(monkeypatch, state, computes, counted):
    """And a minute in which the judge itself did not run counts as one tick."""
    fields = [state, *[b"0"] * 12]
    monkeypatch.setattr(clock, "_stat", lambda _: fields)
    monkeypatch.setattr(clock, "time", SimpleNamespace(monotonic=iter([0, 60]).__next__))
    watch = clock.Stopwatch(os.getpid())
    fields[11] = b"%d" % computes
    assert watch.read() == counted * clock.TICK


@linux
def test_the_check_works_without_proc_and_with_256_open_files():
    """As on macOS, in a kernel that has a hundred files open already."""
    program = PROGRAM + (
        "import os, resource, dslab.services.student.clock\n"
        "dslab.services.student.clock._HAS_PROC = False\n"
        "resource.setrlimit(resource.RLIMIT_NOFILE, (256, 1024))\n"
        "files = [os.dup(1) for _ in range(100)]\n"
        "dslab.judge_server('x', serve)"
    )
    assert subprocess.check_output([sys.executable, "-c", program], cwd=ROOT).startswith(b"x: right.")


@linux
@pytest.mark.needs("nc", "bash")
def test_nc_talks_to_the_reference_from_a_shell():
    server = start_server(defined(REFERENCE), port=0)
    nc = f"{find('nc').path} -N 127.0.0.1 {server.port}"
    script = rf"printf 'anna 1 add 5\nhello\nben 1 add -2\r\n' | {nc}; printf 'anna 1 add 5\nget\n' | {nc}"
    try:
        assert subprocess.check_output(["bash", "-c", script], timeout=60) == b"15\nerror\n13\n15\n13\n"
    finally:
        server.stop()


def test_a_taken_port_is_told_and_a_second_start_replaces_the_first(capsys):
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        first = start_server(defined(REFERENCE), port)
    said = capsys.readouterr().out
    assert f"Port {port} is already in use" in said and f"nc 127.0.0.1 {first.port}" in said
    second = start_server(defined(REFERENCE), port)
    assert (first.port, second.port) == (None, port)
    second.ask("anna 1 add 5")
    second.stop()
    assert capsys.readouterr().out.endswith("\n15\nYour server has stopped.\n")


@linux
def test_the_server_ends_when_its_kernel_is_killed():
    program = PROGRAM + "from dslab.services.student.launch import launch\nit = launch(serve)\nprint(it.port)\ninput()"
    command = [sys.executable, "-u", "-c", program]
    with (
        subprocess.Popen(command, cwd=ROOT, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as kernel,
        socket.create_connection(("127.0.0.1", int(kernel.stdout.readline())), timeout=60) as client,
    ):
        client.sendall(b"get\n")
        assert client.recv(9) == b"10\n"
        kernel.send_signal(signal.SIGKILL)
        assert client.recv(9) == b""
