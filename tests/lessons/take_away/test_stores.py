"""The two builds as real processes."""

import ast
import os
import signal
from pathlib import Path

import psutil
import pytest

from tests.lessons.take_away.programs import PATIENCE, Lesson, press_ctrl_c

pytestmark = pytest.mark.slow
BUILDS = Path(__file__).parents[2] / "builds"
RAFT, QUORUM = Lesson("workshops/whole_raft.py"), Lesson("workshops/whole_quorum.py")


def ask(store, line):
    print(line, file=store.stdin, flush=True)
    return store.stdout.readline().strip()


def process_ids(store):
    return ast.literal_eval(store.stdout.readline().partition("Process ids: ")[2])


def stop(store):
    children = psutil.Process(store.pid).children(recursive=True)
    assert press_ctrl_c(store) == 0
    assert all(child.status() == psutil.STATUS_ZOMBIE for child in psutil.wait_procs(children, PATIENCE / 10)[1])


@pytest.mark.parametrize("answer", [RAFT.model, (BUILDS / "raft/right_roles.py").read_text()], ids=["model", "roles"])
def test_raft_keeps_a_confirmed_write_when_its_leader_is_killed(tmp_path, answer):
    terminal = RAFT.write(tmp_path, answer, with_dslab=True)
    with terminal.start(terminal.commands[0]) as store:
        pids = process_ids(store)
        assert ask(store, "x=1") == "ok"
        roles = ast.literal_eval(ask(store, "status"))
        leader = max(roles, key=lambda server: roles[server][1] == "leader")
        os.kill(pids[leader], signal.SIGKILL)
        assert any(leader not in ask(store, "status") for _ in range(100_000))  # until its end has been noticed
        assert ask(store, "x") == "1"
        assert ast.literal_eval(ask(store, f"restart {leader}"))[leader] != pids[leader]
        stop(store)


@pytest.mark.parametrize(
    "answer", [QUORUM.model, (BUILDS / "quorum/right_phases.py").read_text()], ids=["model", "phases"]
)
def test_the_quorum_store_keeps_a_confirmed_write_when_its_coordinator_is_killed(tmp_path, answer):
    terminal = QUORUM.write(tmp_path, answer, with_dslab=True)
    with terminal.start(terminal.commands[0]) as store:
        pids = process_ids(store)
        assert ask(store, "n0 k1=7") == "ok"
        coordinator = psutil.Process(pids["n0"])
        coordinator.kill()
        coordinator.wait(PATIENCE)  # a node whose end has not been noticed yet cannot be restarted
        assert ask(store, "n0 nonsense").startswith("Type")
        assert ask(store, "n1 k1") == "7"
        assert ast.literal_eval(ask(store, "restart n0"))["n0"] != pids["n0"]
        assert ask(store, "n0 k1") == "7"
        stop(store)


def test_a_store_that_is_a_folder_is_refused(tmp_path):
    (tmp_path / "my-store").mkdir()
    (tmp_path / "my-store/main.py").write_text("")
    assert "plain Python" in QUORUM.run(tmp_path, 'Store = folder("my-store")', QUORUM.frame)[1]
