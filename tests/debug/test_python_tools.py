"""Printed lines, tracebacks, endless loops, storms and pdb, in checks and in plain runs."""

import bdb
import importlib
import io
import pdb
import re
import sys
from dataclasses import dataclass

import pytest

from dslab import CheckFailed, DslabError, Node, System, at, show_printed, simulate
from dslab.check import grading_mode
from dslab.check.exercises import printed
from dslab.check.exercises.calls import judge_calls
from dslab.debug import break_at
from dslab.lessons import whole_quorum
from dslab.lessons.whole_raft.cluster import cluster
from dslab.lessons.whole_raft.judge import check_step
from dslab.lessons.whole_raft.steering import Run
from dslab.sim import watchdog
from dslab.sim.debuggers import DebuggerQuit
from tests.inputs.builds import q_right, right


def raft_failure(file, step):
    with pytest.raises(CheckFailed) as failed:
        check_step("raft", importlib.import_module(f"tests.inputs.builds.{file}").MyRaft, step)
    return failed.value


def notes_of(server):
    with pytest.raises(DslabError) as stopped:
        simulate(System(server, 1), seed=1)
    return "\n".join([str(stopped.value), *stopped.value.__notes__])


@pytest.fixture
def typed(monkeypatch):
    """Types commands for pdb. The watchdog's seconds pass before each."""
    class Keyboard(io.StringIO):
        def readline(self):
            for _ in range(3 * watchdog.HANDLER_SECONDS):
                watchdog.tick()
            return super().readline()

    monkeypatch.setattr(pdb, "set_trace", lambda: pdb.Pdb().set_trace(sys._getframe(1)))     # not pytest's
    monkeypatch.setattr(sys, "breakpointhook", sys.__breakpointhook__)
    return lambda *commands: monkeypatch.setattr(sys, "stdin", Keyboard("\n".join(commands) + "\n"))


@pytest.mark.slow
def test_the_last_printed_lines_stand_under_the_verdict(capsys):
    failed = raft_failure("prints", "messages")
    last = str(failed).splitlines()[-1].strip()
    assert last.startswith(f"[n5 at {failed.verdict.time_us // 1000} ms, event {failed.verdict.event + 1}]")
    assert capsys.readouterr().out == "" and str(failed).count("\n  [n") == 8
    show_printed()
    lines = capsys.readouterr().out.splitlines()
    assert last in lines and f"printed {len(lines)} lines" in str(failed)


def test_the_limit_is_stated_and_an_unfinished_line_keeps_its_server(monkeypatch, capsys):
    class Talker(Node):
        def on_start(self):
            print("a", "b", end="")

    monkeypatch.setattr(printed, "KEPT_LINES", 2)
    with printed.held_back():
        simulate(System(Talker, 5), seed=1)
    capsys.readouterr()
    show_printed("n5")
    assert capsys.readouterr().out.splitlines() == [
        "... (the first 3 lines were discarded; only the last 2 of a run are kept)", "[n5 at 0 ms, event 5] a b"]


@pytest.mark.slow
def test_an_exception_shows_its_callers_and_values():
    text = str(raft_failure("helper_error", "partitions"))
    assert re.search(r"on_append_entries, line 155.*m.prev_index = 2.*term_at, line 91.*self.log = \[Entry.*i = 2",
                     text, re.S)


@pytest.mark.slow
def test_the_store_shows_frames_and_printed_lines():
    class Store(q_right.Store):
        def on_client_request(self, sender, m):
            print("asked")
            raise ValueError(m.number)

    with pytest.raises(CheckFailed, match=r"(?s)m.number = 1.*\[n\d at \d+ ms, event \d+\] asked"):
        whole_quorum.judge_step("store", Store, whole_quorum.steps.CORRECTNESS[0])


def test_values_are_shown_without_running_the_answer():
    @dataclass(slots=True)
    class Log:
        entries: list

        def __repr__(self):
            raise SystemExit

        def find(self, depth):
            if depth < len(self.entries):
                self.find(depth + 1)
            raise KeyError

    class Server(Node):
        def on_start(self):
            self._log = Log(list(range(50)))
            self._log.find(0)

    text = notes_of(Server)
    assert "self._log = Log(entries=[0, 1, 2, 3, 4, 5, …])" in text and "depth = 50" in text
    assert "more calls" in text and len(text.splitlines()) < 15


@pytest.mark.parametrize("variable", [grading_mode.GRADING, grading_mode.HIDDEN_CHECK])
def test_a_grader_shows_no_values_and_does_not_stop(monkeypatch, variable):
    def answer(number):
        secret = number * 1111
        print(secret)
        breakpoint()
        return secret / 0

    monkeypatch.setenv(variable, "1")
    with pytest.raises(CheckFailed, match="ZeroDivisionError") as failed:
        judge_calls("divide", answer, [("A call.", (7,), 1)])
    assert "7777" not in str(failed.value)


def test_a_debugger_frees_a_hand_in_from_no_limit(monkeypatch, typed):
    class Waiting(Node):
        def on_start(self):
            try:
                raise KeyError
            except KeyError:
                pdb.post_mortem()

    class Timing(Node):
        def on_start(self):
            self.began = bdb.Bdb().runcall(sys.modules["time"].time)

    monkeypatch.setenv(grading_mode.GRADING, "1")
    typed("c")
    assert "did not return" in notes_of(Waiting) and "called time.time()" in notes_of(Timing)


def test_an_exception_with_attributes_of_its_own_keeps_its_verdict():
    class CycleError(Exception):
        loop = ("n1",)

    class Server(Node):
        def on_start(self):
            path = CycleError.loop
            raise CycleError(path)

    assert "path = ('n1',)" in notes_of(Server)


@pytest.mark.slow
def test_an_endless_loop_is_named(monkeypatch):
    monkeypatch.setattr(watchdog, "HANDLER_SECONDS", 1)
    text = str(raft_failure("endless", "no faults"))
    assert "line 190 in apply_committed" in text and "self.last_applied = 0, self.commit_index = 1" in text
    assert sys.gettrace() is None


@pytest.mark.slow
def test_the_loop_is_the_same_wherever_the_timeout_hits():
    def text_after(steps):
        class Server(Node):
            def on_start(self):
                self.steps, self.done = 0, False
                while self.steps < 3:
                    while self.steps >= 0 and not self.done:
                        self.work()

            def work(self):
                for _ in range(5):
                    self.steps += 1
                    while self.steps == steps and sys.gettrace() is None:
                        watchdog.tick()

        return notes_of(Server)

    assert text_after(1) == (text := text_after(14))
    assert "`while self.steps >= 0 and not self.done:`" in text and "In every iteration: self.done = False\n" in text


@pytest.mark.slow
def test_a_storm_shows_the_request_and_its_refusal_early():
    failed = raft_failure("prev_off_by_one", "no faults")
    assert re.search(r"AppendEntries n\d -> n\d: \(term=1, prev_index=1", str(failed))
    assert "success=False" in str(failed) and "election" not in str(failed) and len(failed.error.trace) < 10_000


@pytest.mark.slow
@pytest.mark.parametrize(("grading", "first_commit_ms"), [("0", 0), ("1", 3_300)])
def test_a_wasteful_but_right_raft_is_no_storm(monkeypatch, grading, first_commit_ms):
    class Wasteful(right.MyRaft):
        def advance_commit(self):
            if self.now >= first_commit_ms:
                super().advance_commit()

        def on_append_reply(self, sender, m):
            super().on_append_reply(sender, m)
            if self.role == "leader" and m.success:
                self.replicate(sender)

    monkeypatch.setenv(grading_mode.GRADING, grading)
    run = Run(cluster(Wasteful), 1)
    run.do("request", command="x=1")
    run.sleep(3_500)
    assert run.simulation.events_done > 12_000


@pytest.mark.slow
def test_pdb_answers_in_a_check_and_q_gives_no_verdict(typed, capsys):
    before = bdb.Bdb.set_trace, sys.breakpointhook
    typed("p sorted(self.match_index.values())", "n", "q")
    with pytest.raises(DebuggerQuit):
        raft_failure("with_pdb", "no faults")
    assert "[0, 1]" in capsys.readouterr().out
    assert (bdb.Bdb.set_trace, sys.breakpointhook) == before and sys.gettrace() is None


class Ticking(Node):
    def on_start(self):
        self.ticks = 0
        self.set_timer("tick", after=10)

    def on_tick_timeout(self):
        self.ticks += 1
        print("tick", self.ticks)
        self.set_timer("tick", after=10)


def test_steps_end_with_the_handler_and_replays_do_not_stop(typed, capsys):
    class Stopping(Ticking):
        def on_start(self):
            breakpoint()
            super().on_start()

    with printed.captured():
        silent = simulate(System(Stopping, 1), seed=1, until=30)
    typed(*"s" * 20)
    assert simulate(System(Stopping, 1), seed=1, until=30).first_difference(silent) is None
    assert set(re.findall(r"\.py\(\d+\)(\w+)", capsys.readouterr().out)) == {"on_start"}


def test_break_at_stops_at_each_kind_of_handler(typed, capsys):
    system = System(Ticking, 1)
    schedule = [at(25, "timeout", node="n1"), at(26, "crash", node="n1"), at(26, "restart", node="n1")]
    trace = simulate(system, seed=1, schedule=schedule, until=40)
    for event, ms, last in [(1, 0, "c"), (3, 20, "q"), (3, 20, "c"), (5, 25, "c"), (7, 26, "q")]:
        capsys.readouterr()
        typed("p 'now', self.now", last)
        break_at(system, trace, event)
        shown = capsys.readouterr().out
        assert f"('now', {ms}.0)" in shown and "tick 1" not in shown and sys.gettrace() is None
    for event, words in [(0, "events 1 to 8"), ("3", "events 1 to 8"), (6, "no Python handler")]:
        with pytest.raises(DslabError, match=words):
            break_at(system, trace, event)
