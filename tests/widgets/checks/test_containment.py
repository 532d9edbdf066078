"""A check stops an answer that keeps allocating, and ends the copies of the kernel that it has forked.

The limit is small here, and each answer drops its oldest values at about 200 MB, so no test can fill a machine.
"""

import linecache
import os
import select
import subprocess
import sys
import threading
import tracemalloc
import weakref

import pytest

import dslab
from dslab import CheckFailed
from dslab.common import memory
from dslab.common.limits import MB
from dslab.programs.pipes import _fork
from dslab.sim import watchdog
from dslab.widgets.checks import containment
from dslab.widgets.progress.show import NotJudged

pytestmark = pytest.mark.slow
needs_fork = pytest.mark.skipif(not hasattr(os, "fork"), reason="this system cannot fork")

ONE_CALL = [("One call.", (), 1)]
HOARDER = """\
def answer():
    kept, count = [], 0
    while True:
        kept.append([0] * 25_000)
        count += 1
        del kept[:-1000]
"""
LEAKING_NODE = """\
class Leaking(dslab.Node):
    shows = ()
    def on_start(self):
        self._kept = []
        self.set_timer("tick", 1)
    def on_tick_timeout(self):
        self.set_timer("tick", 1)
        del self._kept[:-1000]
        self._kept += [[0] * 25_000]
"""


@pytest.fixture
def cell(monkeypatch):
    """Runs code as a notebook's cell, and returns its names."""

    def run(code, **names):
        file = f"<cell {hash(code)}>"
        monkeypatch.setitem(linecache.cache, file, (len(code), None, code.splitlines(keepends=True), file))
        names |= {"__name__": "__main__", "dslab": dslab}
        exec(compile(code, file, "exec"), names)
        return names

    return run


@pytest.fixture(autouse=True)
def small_limit(monkeypatch):
    monkeypatch.setattr(containment, "ANSWER_MEMORY", 40 * MB)
    monkeypatch.setattr(containment, "free_bytes", lambda: memory.UNLIMITED)


def failure_of(check):
    with pytest.raises(CheckFailed) as raised:
        check()
    assert not watchdog.memory_tests and not watchdog._running and not tracemalloc.is_tracing()
    return raised.value, " ".join(str(raised.value).split())


def test_an_answer_that_keeps_allocating_is_wrong_and_its_line_is_named(cell):
    failed, text = failure_of(lambda: dslab.judge_calls("hoard", cell(HOARDER)["answer"], ONE_CALL))
    assert not isinstance(failed, NotJudged)
    assert "more than 40 MB" in text and "line 4, `kept.append([0] * 25_000)`" in text


def test_a_node_that_leaks_a_little_in_each_handler_is_stopped_in_a_plain_check(cell):
    check = "with dslab.plain_check('x'):\n    assert dslab.simulate(dslab.System(Leaking, nodes=1), seed=1, until=5e4)"
    _, text = failure_of(lambda: cell(check, Leaking=cell(LEAKING_NODE)["Leaking"]))
    assert "grader's limit" in text and "line 9, `self._kept += [[0] * 25_000]`" in text


def test_with_little_free_memory_it_is_stopped_earlier_and_gets_no_verdict(cell, monkeypatch):
    monkeypatch.setattr(containment, "free_bytes", lambda: 40 * MB)
    failed, text = failure_of(lambda: dslab.judge_calls("hoard", cell(HOARDER)["answer"], ONE_CALL))
    assert isinstance(failed, NotJudged)
    assert "more than 20 MB" in text and "line 4" in text and "Too little memory is free" in text


def test_what_the_check_itself_allocates_is_not_blamed_on_the_answer(cell):
    check = "kept = []\nwith dslab.plain_check('own'):\n    for _ in range(100_000):\n"
    failed, text = failure_of(lambda: cell(check + "        kept = [*kept[-1000:], [0] * 25_000]"))
    assert isinstance(failed, NotJudged) and "line" not in text


def test_the_failure_does_not_keep_the_answers_memory(cell):
    marks = []
    code = HOARDER.replace("    while", "    mark = set()\n    marks.append(ref(mark))\n    while")
    failed, _ = failure_of(lambda: dslab.judge_calls("x", cell(code, marks=marks, ref=weakref.ref)["answer"], ONE_CALL))
    assert failed.__traceback__ and [mark() for mark in marks] == [None]


def test_only_growth_counts_in_a_kernel_that_is_large_already():
    assert memory.resident_bytes(os.getpid()) > containment.ANSWER_MEMORY
    with containment.contained("large"):
        assert not watchdog.memory_tests[threading.get_ident()]()
        assert not tracemalloc.is_tracing()


@pytest.mark.parametrize("platform, modules", [("emscripten", {}), (sys.platform, {"psutil": None})])
def test_nothing_is_done_where_memory_cannot_be_read(monkeypatch, platform, modules):
    monkeypatch.setattr(sys, "platform", platform)
    for name, module in modules.items():
        monkeypatch.setitem(sys.modules, name, module)
    with containment.contained("blind"):
        assert not watchdog.memory_tests


def has_no_writer(reading):
    """Waits until all processes that have inherited the other end of a pipe are gone."""
    with os.fdopen(reading, "rb") as pipe:
        return bool(select.select([pipe], [], [], 20)[0]) and pipe.read() == b""


@needs_fork
@pytest.mark.parametrize("copy_does", ["pass", "threading.Event().wait(40); os._exit(0)"])
@pytest.mark.parametrize("result", [1, 2])
def test_the_seven_copies_of_an_answer_that_forks_three_times_end(cell, copy_does, result):
    code = f"""\
import os, threading
def answer():
    if os.getpid() != kernel:
        os.write(writing, b"a copy has called the answer again")
        os._exit(1)
    if not all([os.fork(), os.fork(), os.fork()]):
        {copy_does}
    return {result}
"""
    reading, writing = os.pipe()
    kernel, is_right = os.getpid(), True
    try:
        dslab.judge_calls("fork", cell(code, kernel=kernel, writing=writing)["answer"], ONE_CALL)
    except CheckFailed:
        is_right = False
    if os.getpid() != kernel:
        os.write(writing, b"a copy has outlived the check")
        os._exit(1)
    os.close(writing)
    assert has_no_writer(reading) and is_right == (result == 1)


@needs_fork
def test_a_service_and_a_fork_of_the_course_outlive_the_check(cell, tmp_path):
    code = """\
def answer():
    started.append(start_service())
    started.append(start_node())
    if not os.fork():
        threading.Event().wait(40)
        os._exit(0)
    return 1
"""
    started, (orders, order), (reading, writing) = [], os.pipe(), os.pipe()

    def node():
        os.read(orders, 1)
        os._exit(7)

    def start_service():
        return subprocess.Popen([sys.executable, "-c", "print(input())"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    names = {"started": started, "os": os, "threading": threading, "start_service": start_service}
    answer = cell(code, start_node=lambda: _fork(node, [orders], tmp_path), **names)["answer"]
    dslab.judge_calls("services", answer, ONE_CALL)
    os.close(writing)
    assert has_no_writer(reading)
    service, pid = started
    os.write(order, b"x")
    assert service.communicate(b"alive\n")[0] == b"alive\n"
    assert os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]) == 7
    os.close(orders)
    os.close(order)
