"""The key-value service and its shards; more runs: python -m tests.protocols.all_stores."""

import json
import os
import sys
from pathlib import Path

import pytest

import dslab.live
from dslab.authoring.folders import NOTEBOOKS
from dslab.check.invariants import first_violation
from dslab.lessons.raft.stores import SERVICE, SHARDS, linearizable_keys, no_reply, wrong_result
from dslab.protocols import kv_store, raft
from dslab.protocols.kv_store import cases, own_raft, questions, shards, variants
from dslab.sim import simulate

sys.path.insert(0, str(Path(__file__).parent))

from all_stores import first_failure, services

READY = pytest.mark.parametrize(("trial", "server"), [(SERVICE, kv_store.Server), (SHARDS, shards.ShardServer)],
                                ids=["service", "shards"])


def history(system, schedule, until=1_500):
    return simulate(system, seed=1, schedule=schedule, until=until).history


@pytest.mark.parametrize(("command", "parts"), [
    ("x", ("get", "x", None, None)), ("x=a", ("put", "x", "a", None)), ("x+=a=b", ("append", "x", "a=b", None)),
    ("x:a>b", ("cas", "x", "b", "a")), ("x:>b", ("cas", "x", "b", None)), ("x:a", ("get", "x:a", None, None))])
def test_commands_are_taken_apart(command, parts):
    assert kv_store.parse(command) == parts


@READY
def test_the_ready_server_passes_prepared_and_random_runs(trial, server):
    for case in [*trial.CASES, *map(trial.random_case, range(1, 6))]:
        trace = simulate(trial.system(server, case), seed=case.seed, schedule=case.schedule, until=case.until)
        assert trial.judge(case, trace) == [], case.name


def test_random_runs_alone_find_a_wrong_service_and_a_wrong_move():
    wrong = {name: (trial.random_history, server) for name, server, trial in services("mutant")}
    assert len(wrong) >= 10
    for name in ("key-value-mutant-leader-reads", "move-shards-mutant-checks-on-arrival"):
        assert first_failure(*wrong[name], 50).startswith("a wrong result")


def test_only_an_old_leader_reads_an_old_value():
    system = kv_store.one_group(server=variants.ReadsAlone)
    assert [one for one in cases.ONE if wrong_result(history(system, cases.stale_read(one)))] == ["n1"]


def test_only_a_write_just_behind_the_move_is_lost():
    system = shards.two_groups(server=variants.ChecksOnArrival)
    runs = {ms: simulate(system, seed=1, schedule=cases.write_in_a_move(ms), until=700) for ms in (150, 210, 300)}
    assert [ms for ms, trace in runs.items() if first_violation(trace, [linearizable_keys])] == [210]


@pytest.mark.parametrize(("system", "case", "question", "value"), [
    (kv_store.one_group(clients=1), cases.POWER_CUT, questions.POWER_CUT, "ab"),
    (shards.two_groups(server=variants.MovesOnlyKeys), cases.LOST_REPLY, questions.LOST_REPLY, "mm")])
def test_the_run_answers_its_question(system, case, question, value):
    assert history(system, case.schedule, question["reveal"])[-1]["result"] == value
    assert (question["right"], f"It gets {value}.") in [option[:2] for option in question["options"]]


def test_a_move_without_a_shard_or_a_parcel_changes_nothing():
    asked = cases.ask(500, "c3", "give q", "take x", "x1=m", "x1")
    results = [one["result"] for one in history(shards.two_groups(), asked, 3_000)]
    assert results == ["nothing to move", "nothing to move", "ok", "m"]


def test_a_result_of_the_wrong_kind_is_named():
    class Forgetful(kv_store.Server):
        def run(self, entry):
            super().run(entry)

    found = wrong_result(history(kv_store.one_group(server=Forgetful), cases.POWER_CUT.schedule))
    assert "received None" in found[0] and 'must be "ok"' in found[1]


# It kills real processes with SIGKILL, which Windows lacks. CI runs on Linux, and skips nothing.
@pytest.mark.slow
@pytest.mark.skipif(os.name != "posix", reason="nodes as processes need Linux or macOS")
@READY
def test_every_server_is_killed_in_turn(trial, server):
    assert "the history is linearizable" in trial.kill_each(server)


def test_no_process_starts_for_a_stub_and_a_machine_without_processes_is_no_error(monkeypatch):
    class Stub(kv_store.Server):
        def run(self, entry):
            raise NotImplementedError

    def refuse(*_, **__):
        raise dslab.live.LiveError("this machine has none")

    monkeypatch.setattr(dslab.live, "start", refuse)
    assert "not answered yet" in SERVICE.kill_each(Stub)
    assert "Real processes cannot run here" in SERVICE.kill_each(kv_store.Server)


def saved(tmp_path, *cells):
    path = tmp_path / "mine.ipynb"
    path.write_text(json.dumps({"cells": [
        {"cell_type": "code", "id": name, "metadata": {"tags": tags}, "source": text} for name, tags, text in cells]}))
    return path


def test_a_saved_raft_carries_the_service_and_no_other_code_runs(tmp_path, capsys):
    mine = own_raft.read(saved(
        tmp_path, ("a-setup", [], "from dslab.protocols import raft"),
        ("added", [], "def disk():\n    return raft.Server.durable\nprint('ran')"), ("magic", [], "%time 1"),
        ("a-exercise", ["exercise"], "class Restarting(raft.steps.Committed):\n    durable = disk()"),
        ("a-check", ["check"], "print('ran')")))
    assert capsys.readouterr().out == "This Raft uses your `Restarting`. The earlier steps use the ready-made code.\n"
    told = SERVICE.random_history(type("Mine", (kv_store.ReadyService, mine), {}), 1)
    assert not wrong_result(told) and not no_reply(told)


@pytest.mark.parametrize(("answer", "words"), [
    ("Restarting = raft.steps.Restarted", "does not define a Raft"), ("class Restarting(", "raises SyntaxError"),
    ("class Restarting(raft.steps.Committed):\n    def run(self, entry):\n        raise NotImplementedError",
     "`run` is not answered yet")])
def test_an_unfinished_raft_is_replaced_and_the_reason_is_told(tmp_path, capsys, answer, words):
    path = saved(tmp_path, ("a-setup", [], "from dslab.protocols import raft"), ("a-exercise", ["exercise"], answer))
    assert own_raft.read(path) is raft.steps.Restarted
    assert words in capsys.readouterr().out


@pytest.mark.notebook("build-raft")
def test_a_missing_notebook_and_the_untouched_one_give_the_ready_raft(tmp_path, capsys):
    assert own_raft.read(tmp_path / "none.ipynb") is raft.steps.Restarted
    assert "cannot be read" in capsys.readouterr().out
    assert own_raft.read(NOTEBOOKS / "workshops" / "build-raft.ipynb") is raft.steps.Restarted
    assert "not answered yet" in capsys.readouterr().out
