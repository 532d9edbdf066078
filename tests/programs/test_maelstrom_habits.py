"""Programs with the habits that Maelstrom allows run unchanged, and those that it refuses are not ok."""

import shutil
import sys
import threading
from pathlib import Path

import pytest

from dslab import check_trace, simulate
from dslab.programs import cluster, limits, program
from dslab.programs.build import Source, build
from dslab.programs.command import progress, trial
from dslab.programs.command.nemesis import random_faults, read_fault
from tests.programs import test_maelstrom_runs
from tests.programs.cases import NODES

pytestmark, dslab = test_maelstrom_runs.pytestmark, test_maelstrom_runs.dslab
INPUTS = Path(__file__).parents[1] / "inputs" / "programs"
TXN = "-w txn-rw-register --consistency-models read-committed"
needs_go = pytest.mark.skipif(not shutil.which("go"), reason="needs Go")


@pytest.fixture
def run(dslab):
    """Runs habits.py or another file. `change` replaces a piece of its text first."""
    def run(words, file=INPUTS / "habits.py", change=None):
        if change:
            text = file.read_text()
            assert change[0] in text
            (file := Path("changed.py")).write_text(text.replace(*change))
        found = dslab(f"--no-page --no-shorten --time-limit 10 --rate 5 {words}",
                      [sys.executable, "-S", str(file)] if file.suffix == ".py" else [str(file)])
        return found | {"said": " ".join([found["why"], *found["notes"]])}
    return run


@pytest.mark.parametrize(("words", "verdict", "said"), [
    ("-w echo dies", "error", "KeyError: 'a bug"),
    ("-w unique-ids --fault kill:n0:5000-6000 dies", "error", "Traceback"),
    ("-w unique-ids --time-limit 5 --rate 100 --nemesis kill plain", "violation", "twice"),
    ("-w unique-ids --fault kill:n0:9000-10000 plain", "violation", "twice"),
    ("-w echo --node-count 2 --concurrency 1 --fault kill:n1:100-200 plain", "ok",
     "n1 did not reply to any client after"),
    ("-w echo --node-count 2 --time-limit 40 --nemesis kill,pause,partition plain", "ok", ""),
    ("-w echo mostly-errors", "violation", "requires all"),
    ("-w echo bare-init", "error", "in_reply_to"), ("-w echo no-src", "error", "src"),
    ("-w broadcast extra-field", "ok", 'field "message"'),
    ("-w kafka --concurrency 2n --rate 30 --time-limit 5 loses-last", "violation", "is lost"),
    ("-w unique-ids --node-count 3 --time-limit 3 clock-seed", "ok", ""),
    (f"{TXN} zero", "violation", "Reply with null"),
    (f"{TXN} stores-nothing", "ok", "No read saw another transaction's write"),
    (f"{TXN} --max-writes-per-key 10000000 plain", "ok", ""),
    ("-w unique-ids no-code", "ok", 'without a "code"'), ("-w unique-ids one-bad-answer", "ok", "counts as unknown"),
    ("-w broadcast tells-sender", "ok", "ignored it"), ("-w echo environment", "ok", ""),
    ("-w echo argument notebooks", "ok", ""), ("-w echo envelope-id", "ok", ""),
    ("-w echo --torn-writes plain", "ok", "unless a server is killed"),
    ("-w echo --torn-writes --time real plain", "error", "need virtual time")])
def test_a_habit_gets_its_verdict(run, monkeypatch, words, verdict, said):
    monkeypatch.setenv("FANOUT", "3")
    Path("notebooks").mkdir()
    found = run(words)
    assert found["verdict"] == verdict and said in found["said"] and (said or not found["notes"]), found["said"]


def test_an_exit_after_the_last_answer_is_an_error_and_breaks_a_property(run):
    found = run("-w echo plain", change=("for line in", "import signal; signal.alarm(12)\nfor line in"))
    assert found["verdict"] == "error" and found["answered"] == found["requests"]
    trace = simulate(cluster([sys.executable, "-S", INPUTS / "habits.py", "dies"], "echo", 1), seed=1)
    assert [verdict.status == "violated" for verdict in check_trace(trace)] == [False, True]


@pytest.mark.parametrize("clock", ["time.time_ns() // 10**6", "time.monotonic_ns()"])
def test_each_clock_gives_each_server_another_seed(run, clock):
    assert run("-w unique-ids --node-count 5 clock-seed", change=("time.time_ns()", clock))["verdict"] == "ok"


def test_stale_polls_lose_nothing_and_a_commit_is_part_of_its_poll(run):
    found = run("-w kafka --rate 20 plain", change=('habit == "loses-last"', "asked % 4"))
    operations = found["requests"] - found["operations"]["commit_offsets"]["requests"]
    assert found["verdict"] == "ok" and found["messages"]["all_per_operation"] == found["messages"]["all"] / operations


@pytest.mark.parametrize("file", [INPUTS / "ticks.py", pytest.param(NODES / "ticks.go", marks=needs_go)])
def test_short_sleeps_keep_their_length(run, file):
    latency = run("-w echo --time-limit 1", file)["latency_ms"]
    assert 200 <= latency["median"] <= latency["max"] < 220


@pytest.mark.parametrize("words", [
    "--time-limit 1 --rate 200 --concurrency 1 --fault partition:n0/n1,n2,n3,n4:0-1000",
    "--time-limit 20 --rate 100 --nemesis partition"])
def test_each_retry_may_have_a_thread(run, words):
    assert run(f"-w broadcast --node-count 5 {words}", INPUTS / "threads.py")["verdict"] == "ok"


@needs_go
def test_a_loop_that_polls_and_go_run_get_advice(run, monkeypatch):
    Path("go.mod").write_text("module spin\n")
    shutil.copy(INPUTS / "spin.go", "main.go")
    assert "`--bin .`" in run("-w echo --bin 'go run .'")["said"]
    monkeypatch.setattr(limits, "STEP_SECONDS", 0.3)
    why = run("-w echo", INPUTS / "spin.go")["why"]
    assert "polls" in why and "--time real" in why


def test_a_script_needs_no_first_line_and_a_wrong_one_is_named(run):
    assert run("-w echo", INPUTS / "wrapper")["verdict"] == "ok"
    (script := Path("start")).write_bytes(b"#!/bin/sh\r\n")
    script.chmod(0o755)
    assert r"'/bin/sh\r', which does not exist" in run("-w echo", script)["why"]
    script.write_bytes(b"#!/usr/bin/env sh\r\n")
    said = run("-w echo", script)["said"]
    assert "Windows line endings" in said and "empty folder" not in said


def test_only_paths_and_scripts_become_absolute(dslab):
    for name in ("node", "a.json"):
        Path(name).touch(0o755)
    assert program("./node node a.json").start.command[1:] == ("node", str(Path("a.json").absolute()))
    assert program("sh node node").start.command[1:] == (str(Path("node").absolute()), "node")


def test_a_program_that_may_be_graded_gets_none_of_the_users_settings(monkeypatch, tmp_path):
    for name in (names := {"FANOUT", "PYTHONUNBUFFERED", "NODE_PATH"}):
        monkeypatch.setenv(name, "1")
    assert names.isdisjoint(program(build(Source.from_cell("a.py", ""), tmp_path)).start.environment())


def test_a_file_outside_the_working_folder_is_named(run, tmp_path):
    store = Path(shutil.copy(INPUTS / "store.py", tmp_path))
    for _ in range(2):
        said = run("-w lin-kv --no-cas --time-limit 3 --rate 30 --fault kill:n0:1000-1010 beside", store)["said"]
        assert str(tmp_path / "n0.log") in said and "fsync" not in said


@pytest.mark.parametrize("words", [f"{TXN} zero", "-w unique-ids --fault kill:n0:1500-1510 plain", "-w echo dies",
                                   "-w unique-ids --availability total mostly-errors"])
def test_a_run_stops_once_its_verdict_is_certain_and_always_at_the_same_event(run, words):
    found = run(f"--time-limit 600 --rate 50 --twice {words}")
    assert found["verdict"] in ("violation", "error") and found["requests"] < 150 and "differ" not in found["said"]


def test_a_storm_is_named_before_the_run_ends(run, monkeypatch):
    monkeypatch.setattr(trial, "PROGRAM_EVENTS", 11_000)
    found = run("-w echo --node-count 2 storm")
    assert "Warning: There is a message storm" in found["stderr"] and "of them of type Ping" in found["said"]


def test_progress_is_shown_without_a_terminal_too(monkeypatch, capsys):
    monkeypatch.setattr(progress, "LOG_SECONDS", 0)
    asked = threading.Event()
    with progress.showing(lambda: asked.set() or "so far"):
        asked.wait()
    assert capsys.readouterr().err.startswith("so far\n")


def cut_links(fault, servers):
    return {(action["source"], action["target"]) for action in fault.actions(servers)[:-1]}


@pytest.mark.parametrize("servers", range(4, 10))
def test_in_a_ring_each_server_reaches_a_majority_of_its_own(servers):
    ring = next(fault for fault in random_faults(["partition"], servers, 60_000, 1_000, 1) if fault.shape == "ring")
    cut = cut_links(read_fault(str(ring)), servers)
    reached = {frozenset(other for other in ring.nodes if (name, other) not in cut) for name in ring.nodes}
    assert len(reached) == servers and all(servers / 2 < len(group) < servers for group in reached)
    assert cut == {link[::-1] for link in cut}


def test_a_partition_may_cut_one_direction():
    assert cut_links(read_fault("one-way:n0/n1,n2:0-9"), 3) == {("n0", "n1"), ("n0", "n2")}
