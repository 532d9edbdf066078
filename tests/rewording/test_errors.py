"""Questions, verdicts and labs do not depend on the wording of the simulator's errors or of verdicts on programs."""

import json
import shlex
import sys
from contextlib import redirect_stdout
from functools import partial
from io import StringIO
from pathlib import Path
from unittest.mock import patch

import pytest

from dslab import Case, CheckFailed, ClientReply, Node, at, find_failure, message, programs
from dslab.check.exercises.answers import verify
from dslab.check.exercises.runs import judge_runs
from dslab.check.exercises.searched import judge_search
from dslab.check.liveness import expected_replies
from dslab.lessons.any_language import judge, trials
from dslab.lessons.any_language.starting import starter_cell
from dslab.lessons.networks.spanning_tree import judge_tree
from dslab.programs import cli
from dslab.programs.build import build
from dslab.protocols import chain, echo, flooding, lost_requests, mapreduce, ntp, spanner
from tests.programs.cases import NODES
from tests.programs.cell_text import read_cell
from tests.rewording.garbling import in_new_process

pytestmark = pytest.mark.slow
WRITERS = [
    *(f"dslab.sim.{name}" for name in ("diagnosis", "node", "recorder", "runtime", "simulation", "watchdog")),
    "dslab.check.liveness.control_run",
    "dslab.programs.node",
    "dslab.programs.workloads.converging",
    "dslab.programs.workloads.judges",
]
LONER = [sys.executable, "-S", "-B", str(NODES / "loner.py")]
CALL = Case("call", "", [at(0, "request", command=7)], until=10**6, nodes=2)


@message
class Rumour:
    pass


def unwritten(*_):
    raise NotImplementedError


def send_forever(node, receiver):
    while True:
        node.send(receiver, Rumour())


# Each takes a node and the name of another one.
MISTAKES = {
    "raises": lambda node, other: 1 / 0,
    "lacks a key": lambda node, other: {}[other],
    "sends a number": lambda node, other: node.send(other, 7),
    "sends a long list": lambda node, other: node.send(other, list(range(50))),
    "sends a class": lambda node, other: node.send(other, Rumour),
    "sends to nobody": lambda node, other: node.send("n99", Rumour()),
    "sends what has no handler": lambda node, other: node.send(other, Rumour()),
    "sets an unknown timer": lambda node, other: node.set_timer("m1", after=5),
    "sets a negative timer": lambda node, other: node.set_timer("wait", after=-5),
    "loops": send_forever,
    "is a stub": unwritten,
}


def subclass(base, **members):
    return type("Answer", (base,), {"on_wait_timeout": lambda node: None, **members})


def checks_of(mistake):
    """Return, by exercise, the check of an answer that makes this mistake."""

    def to_sender(node, sender, m):
        mistake(node, sender)

    def to_worker(node, sender, m):
        mistake(node, m.workers[0])

    def runs(exercise, base, **members):
        return partial(judge_runs, "x", subclass(base, **members), exercise)

    def search(server):
        return find_failure(echo.cluster(server=server), runs=2)

    def echoing(server, nodes, clients=1):
        return echo.cluster(nodes, server=server, clients=clients)

    echoer = subclass(echo.Server, on_client_request=to_sender)
    tree = subclass(Node, on_start=lambda node: mistake(node, node.peers[0]))
    return {
        "requests": runs(lost_requests.steps, lost_requests.Server, on_request=to_sender),
        "job": runs(mapreduce.steps.NO_FAULTS, Node, on_job=to_worker, on_idle=lambda *_: None),
        "commit": runs(
            spanner.steps.TIMESTAMPS, spanner.Server, choose_timestamp=lambda node, _: mistake(node, node.id)
        ),
        "tree": partial(judge_tree, "x", tree, flooding.cluster, flooding.cases.TREES[:1]),
        "verify": partial(verify, "x", echoer, echoing, cases=[CALL._replace(until=100)]),
        "silence": partial(verify, "x", echoer, echoing, cases=[CALL._replace(until=1, progress=False)]),
        "search": partial(judge_search, "x", echoer, search),
    }


class Gossiper(echo.Server):
    def on_client_request(self, sender, m):
        self.send(sender, ClientReply(m.number, True, m.command))
        self.broadcast(Rumour())

    def on_rumour(self, sender, m):
        self.send(sender, m)
        self.send(sender, m)


def special_checks():
    """Return the checks of mistakes that need an answer of their own."""
    unstarted = subclass(ntp.IntervalClient, on_start=lambda node: None)
    unshown = subclass(lost_requests.Server, shows=("replies",))
    past_the_end = chain.steps.server_with(lambda me, servers: me.confirm(99))
    return {
        "does not start its base class": partial(judge_runs, "x", unstarted, ntp.steps.EXACT),
        "lacks what it shows": partial(judge_runs, "x", unshown, lost_requests.steps),
        "passes a wrong index": partial(judge_runs, "x", past_the_end, chain.steps),
        "storms": partial(
            verify, "x", Gossiper, lambda server, nodes, clients: echo.cluster(nodes, server=server), cases=[CALL]
        ),
    }


def outcome_of(check):
    """Return what a check decides, and its text."""
    try:
        outcome = check()
    except CheckFailed as failed:
        lab = failed.case and [failed.case.until, failed.case.schedule, failed.start]
        routes = [line.partition(":")[0] for line in str(failed).splitlines() if line.startswith("    Rumour ")]
        return {"status": "WRONG", "question": failed.question, "lab": lab, "routes": routes}, str(failed)
    return {"status": outcome.status.name}, str(outcome)


@patch.object(expected_replies, "_running_cell", lambda: expected_replies.REQUIRED)
def judge_classes():
    checks = special_checks()
    for name, mistake in MISTAKES.items():
        checks |= {f"{exercise}: {name}": check for exercise, check in checks_of(mistake).items()}
    return {name: outcome_of(check) for name, check in checks.items()}


def run_command(words, program):
    """Return what `maelstrom test` decides, and its reason."""
    options = "--node-count 1 --time-limit 2 --rate 20 --json --no-page --no-shorten"
    with redirect_stdout(StringIO()) as printed:
        status = cli.main(["test", "--bin", shlex.join(program), *options.split(), *words.split()])
    found = json.loads(printed.getvalue())
    return {"status": status, "verdict": found["verdict"], "notes": found["notes"]}, found["why"]


def program_with(line):
    """Build a program that handles every request with this line."""
    branch = f'    elif body["type"] in ("topology", "broadcast", "read", "txn"):\n        {line}\n    else:'
    cell = starter_cell("python", "gossip").replace("    else:", branch)
    return build(read_cell(cell), Path.cwd())


def judge_programs():
    doubler = program_with("reply(src, body, messages=[1, 1])")
    zeros = program_with('reply(src, body, txn=[[do, key, value or 0] for do, key, value in body["txn"]])')
    refuser = programs.cluster([*LONER, "refuses-broadcast"], "broadcast", 1, seconds=2, rate=10)
    search = find_failure(refuser, runs=2, kinds=["crash", "restart"])
    return {
        "reads an element twice": run_command("-w broadcast", [*LONER, "doubles"]),
        "reads zeros": run_command("-w txn-rw-register", list(zeros)),
        "lacks its script": run_command("-w echo", [sys.executable, "-S", "-m", "missing"]),
        "doubles in the lesson": outcome_of(partial(judge.judge_program, "x", doubler, trials.BROADCAST[:1])),
        "acknowledges nothing": ({"summary": search.text.partition("\n")[0]}, search.text),
    }


def compare(function, folder):
    """Assert that rewording changes no decision. Return the decisions, and the names of the texts that changed."""
    usual = in_new_process(function, folder)
    reworded = in_new_process(function, folder, WRITERS)
    decisions = {name: decision for name, (decision, _) in usual.items()}
    assert {name: decision for name, (decision, _) in reworded.items()} == decisions
    return decisions, {name for name in usual if reworded[name] != usual[name]}


def test_a_class_gets_the_same_verdict_question_and_lab(tmp_path):
    decisions, changed = compare(judge_classes, tmp_path)
    for name, decision in decisions.items():
        expected = {"UNANSWERED", "INCOMPLETE"} if name.endswith("is a stub") else {"WRONG"}
        assert decision["status"] in expected, name
    assert decisions["storms"]["routes"]
    assert decisions["requests: sends a number"]["question"] != decisions["requests: raises"]["question"]
    assert {"storms", *(f"search: {name}" for name in MISTAKES if name != "is a stub")} <= changed


@pytest.mark.skipif(bool(programs.why_not_virtual()), reason="needs virtual time")
def test_a_program_gets_the_same_verdict_and_advice(tmp_path):
    decisions, changed = compare(judge_programs, tmp_path)
    assert all(decisions[name]["notes"] for name in ("reads an element twice", "reads zeros", "lacks its script"))
    assert changed == decisions.keys()
