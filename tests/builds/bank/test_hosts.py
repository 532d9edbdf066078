"""The nodes that run a student's `Group`, the workshop's example banks, and the student's own Raft."""

import ast
import json
import re
from collections import defaultdict

import pytest

from dslab import at, simulate
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.source import read_source
from dslab.grading.student_process.session import Session
from dslab.lessons.sharded_bank.examples import example_bank
from dslab.lessons.sharded_bank.group import Group, as_node
from dslab.lessons.sharded_bank.judge import check_step
from dslab.lessons.sharded_bank.own_raft import read_raft
from dslab.lessons.sharded_bank.rules import bank, is_explained
from dslab.protocols import kv_store
from dslab.sim import ClientRequest, NodeError
from tests.builds import raft_answers
from tests.builds.bank.bugs import RIGHT, load

SETUP = "from dslab import ClientReply, Node, message\nfrom dslab.protocols.kv_store import parse"


class Counter(Group):
    replicated = ("counts",)

    def on_start(self):
        self.counts, self.since_start = {"all": 0}, 0

    def on_client_request(self, sender, m):
        self.log("add", sender, m.number)

    def apply_add(self, client, number):
        self.counts["all"] += 1
        self.since_start += 1
        self.reply(client, number, (self.counts["all"], self.since_start))


def ask(ms, to="A"):
    return at(ms, "request", client="c1", command="read x1", to=to)


def results(system, schedule, until=1_000):
    return [operation["result"] for operation in simulate(system, seed=1, schedule=schedule, until=until).history]


def counter(**methods):
    return as_node(type("Bank", (Counter,), methods))


@pytest.mark.parametrize("empty", [lambda: {"all": 0}, lambda: defaultdict(int)])
def test_new_leader_has_only_the_replicated_attributes(empty):
    def on_start(self):
        self.counts, self.since_start = empty(), 0

    schedule = [ask(0), at(100, "crash", node="A"), at(200, "restart", node="A"), ask(300)]
    assert results(bank(counter(on_start=on_start)), schedule) == [[1, 1], [2, 1]]


def test_trace_keeps_earlier_snapshots():
    trace = simulate(bank(counter()), seed=1, schedule=[ask(0), ask(100)], until=200)
    counts = [trace.state_at(event)["A"]["group_state"]["counts"]["all"] for event in range(len(trace))]
    assert list(dict.fromkeys(counts)) == [0, 1, 2]


def test_old_leader_runs_handlers_but_commits_nothing():
    def on_client_request(self, sender, m):
        self.reply(sender, m.number, "early")
        self.log("add", sender, m.number)

    trace = simulate(bank(counter(on_client_request=on_client_request), old="A0"), seed=1, schedule=[ask(0)], until=200)
    assert sorted(m.source for m in trace.messages if m.target == "c1") == ["A", "A", "A0"]


def test_group_on_raft_keeps_its_state_when_all_servers_restart():
    servers = ("A1", "A2", "A3")
    power_cut = [at(ms, verb, node=server) for ms, verb in ((700, "crash"), (750, "restart")) for server in servers]
    schedule = [ask(500, "A1"), *power_cut, ask(1_300, "A1")]
    assert results(bank(counter(), raft=kv_store.Server), schedule, until=1_400) == [[1, 1], [2, 1]]


@pytest.mark.parametrize(
    ("methods", "said"),
    [
        ({"on_client_request": lambda self, *_: self.counts.clear()}, "`on_client_request` changes `counts`"),
        ({"on_tick": lambda self: self.counts.clear()}, "`on_tick` changes `counts`"),
        ({"on_tick": lambda self: self.log("take")}, "needs a method `apply_take`"),
        (
            {"on_tick": lambda self: self.log("add", "c1")},
            "passes 1 value, which does not fit `apply_add(client, number)`",
        ),
        ({"on_tick": lambda self: self.log("add", "c1", ClientRequest(1, "x"))}, "is not a literal"),
        ({"on_tick": lambda self: self.redirect("c1", 1, "x")}, "there is no group 'x'"),
        ({"on_client_request": lambda self, *_: 1 / 0}, "A in on_client_request at"),
        ({"apply_add": lambda self, *_: self.counts.update(all=object())}, "`apply_add` leaves an object of class"),
        ({"apply_add": lambda self, *_: 1 / 0}, "A in apply_add at"),
        ({"replicated": ("count",)}, "`replicated` names 'count', which `on_start` leaves unset"),
        ({"describe": lambda self: hash(self.name)}, "class Bank calls hash() in `describe`"),
    ],
)
def test_mistake_is_explained_in_the_students_terms(methods, said):
    with pytest.raises(NodeError, match=re.escape(said)):
        results(bank(counter(**methods)), [ask(0)])


@pytest.mark.parametrize("careless", [False, True])
def test_only_the_careless_example_loses_money(careless):
    pay = at(0, "request", client="c1", command="pay x1 y1 30")
    read = at(500, "request", client="c2", command="read x1 y1")
    trace = simulate(
        example_bank(careless=careless), seed=1, schedule=[pay, at(25, "drop", message=1), read], until=700
    )
    assert trace.history[-1]["result"] == [70, 100 if careless else 130]
    assert is_explained(trace.history) is not careless


def test_judge_is_tested_on_the_workshops_model_answer():
    cells = read_source(NOTEBOOKS / "source" / "workshops" / "sharded_bank.py").cells
    [answer] = [cell.text for cell in cells if cell.name == "sharded-bank-exercise"]
    in_workshop = ast.unparse(ast.parse(answer))
    assert ast.unparse(ast.parse(RIGHT["model"])).endswith(in_workshop)


def saved_notebook(folder, answer):
    cells = [
        {"cell_type": "code", "id": "build-setup", "source": SETUP},
        {"cell_type": "code", "metadata": {"tags": ["exercise"]}, "source": answer},
        {"cell_type": "code", "metadata": {"tags": ["check"]}, "source": "raise SystemExit"},
    ]
    path = folder / "whole-raft.ipynb"
    path.write_text(json.dumps({"cells": cells}), encoding="utf-8")
    return path


@pytest.mark.parametrize("answer", ["from my_raft import MyRaft", "%%writefile my_raft.py\n"])
def test_own_raft_is_read_again_from_its_file(tmp_path, answer):
    notebook = saved_notebook(tmp_path, answer)
    for version in (1, 22):
        code = f"from dslab import Node\nclass MyRaft(Node):\n    version = {version}\n"
        (tmp_path / "my_raft.py").write_text(code, encoding="utf-8")
        assert read_raft(notebook).version == version


def test_unfinished_raft_is_not_used(tmp_path, capsys):
    stub = "class MyRaft(Node):\n    def on_start(self):\n        raise NotImplementedError"
    assert read_raft(saved_notebook(tmp_path, stub)) is None
    assert "`on_start` is not answered yet" in capsys.readouterr().out


@pytest.mark.slow
@pytest.mark.parametrize("design", raft_answers.RIGHT)
def test_model_answer_passes_on_each_right_raft(tmp_path, design):
    raft = read_raft(saved_notebook(tmp_path, raft_answers.RIGHT[design]))
    assert "on the course's Raft and yours" in str(check_step("sharded-bank", load(RIGHT["model"]), "raft", raft=raft))


@pytest.fixture
def sandbox():
    session = Session()
    session.open(imports=["import dslab.lessons.sharded_bank.rules"])
    session.answer("answer", RIGHT["model"], names=("Server",))
    session.check("check")
    yield session
    session.end()


@pytest.mark.slow
@pytest.mark.parametrize(("raft", "server"), [(None, "B"), (kv_store.Server, "B1")])
def test_run_in_the_grader_is_the_same_as_in_a_notebook(sandbox, raft, server):
    commands = ("pay x1 y1 30", "move x B", "read x1 y1")
    schedule = [at(500, "request", client="c1", command=command) for command in commands]
    schedule += [at(560, "crash", node=server), at(1_500, "restart", node=server)]
    answers = sandbox.names["Server"], load(RIGHT["model"])
    there, here = (simulate(bank(answer, raft=raft), seed=1, schedule=schedule, until=3_000) for answer in answers)
    assert there.first_difference(here) is None
    assert there.history[-1]["result"] == [70, 130]


@pytest.mark.slow
def test_only_a_cell_that_runs_a_bank_gets_more_time(sandbox):
    simulate(bank(sandbox.names["Server"]), seed=1, until=1)
    sandbox.used(2 * sandbox.seconds)
    assert not sandbox.overdue()
    sandbox.check("next check")
    sandbox.used(2 * sandbox.seconds)
    assert sandbox.overdue()
