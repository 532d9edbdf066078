"""The checks of `sharded-bank` pass three different designs, catch the classic mistakes, and explain them."""

from contextlib import nullcontext
from random import Random

import pytest

from dslab import CheckFailed, at, check_trace, failed_lab, simulate
from dslab.check.exercises.outcome import Status
from dslab.check.grading_mode import GRADING, HIDDEN_CHECK
from dslab.lessons.sharded_bank import judge
from dslab.lessons.sharded_bank.cards import possible_results
from dslab.lessons.sharded_bank.judge import check_step, judge_step
from dslab.lessons.sharded_bank.rules import bank
from dslab.lessons.sharded_bank.steps import all_steps
from dslab.protocols import kv_store
from dslab.sim import NodeError
from tests.builds.bank.bugs import BUGS, PAIR_BUGS, RIGHT, load
from tests.builds.bank.channel_bugs import CHANNEL_BUGS, CHANNELS

STEPS = ("transfers", "messages", "leaders", "moves", "old leader", "independence", "size", "mixed", "raft")
DESIGNS = RIGHT | {"channels": CHANNELS}
ONE_HANDLER = """
from dslab.lessons.sharded_bank.group import Group, as_node

class Bank(Group):
    def on_client_request(self, sender, m):
        {}

Server = as_node(Bank)
"""


class SilentRaft(kv_store.Server):
    def on_client_request(self, sender, m):
        pass


def failure_of(name):
    bug = (BUGS | PAIR_BUGS)[name]
    with pytest.raises(CheckFailed) as caught:
        judge_step("bank", load(bug.text()), bug.step)
    return caught.value


def opening_event():
    lab = failed_lab()
    assert lab.spec["picture"] == "Lanes"
    return lab.trace().events[lab.spec["failure"]["event"]]


@pytest.mark.slow
@pytest.mark.parametrize("step", STEPS)
@pytest.mark.parametrize("design", DESIGNS)
def test_a_right_design_passes(design, step):
    assert check_step("bank", load(DESIGNS[design]), step).is_right


@pytest.mark.slow
@pytest.mark.parametrize("name", BUGS | PAIR_BUGS)
def test_a_mistake_fails_its_step(name, monkeypatch):
    monkeypatch.setenv(HIDDEN_CHECK, "1")
    bug = (BUGS | PAIR_BUGS)[name]
    with pytest.raises(CheckFailed) as caught:
        check_step("bank", load(bug.text()), bug.step)
    assert caught.value.question
    # Any other exception would mean that the edit is broken, and not that the check has found the mistake.
    assert (caught.value.error is not None) == (name == "lock taken outside the log")


@pytest.mark.slow
@pytest.mark.parametrize("name", CHANNEL_BUGS)
def test_a_mistake_in_another_design_fails_its_step(name, monkeypatch):
    monkeypatch.setenv(HIDDEN_CHECK, "1")
    step, right, wrong = CHANNEL_BUGS[name]
    assert CHANNELS.count(right) == 1
    with pytest.raises(CheckFailed) as caught:
        check_step("bank", load(CHANNELS.replace(right, wrong)), step)
    assert caught.value.error is None


@pytest.mark.slow
@pytest.mark.parametrize("name", PAIR_BUGS)
def test_a_mistake_that_needs_two_faults_survives_every_single_fault(name, monkeypatch):
    singles = [
        sweep._replace(pairs=()) for sweeps in all_steps(Random(1)).values() for sweep in sweeps if sweep.singles
    ]
    monkeypatch.setattr(judge, "all_steps", lambda _: {"singles": singles})
    assert check_step("bank", load(PAIR_BUGS[name].text()), "singles").is_right


@pytest.mark.parametrize("step", STEPS)
def test_a_stub_is_not_answered(step):
    stub = load(ONE_HANDLER.format("raise NotImplementedError"))
    assert check_step("bank", stub, step).status is Status.UNANSWERED


@pytest.mark.slow
@pytest.mark.parametrize("step", STEPS)
def test_an_answer_that_does_nothing_fails(step, monkeypatch):
    monkeypatch.setenv(HIDDEN_CHECK, "1")
    with pytest.raises(CheckFailed, match="still has no result"):
        check_step("bank", load(ONE_HANDLER.format("pass")), step)


def test_a_redirect_to_a_group_that_is_down_does_not_hide_the_third_group():
    server = load(ONE_HANDLER.format('self.redirect(sender, m.number, "C")'))
    schedule = [at(0, "crash", node="C"), at(0, "request", client="c1", command="read x1", to="A")]
    trace = simulate(bank(server), seed=1, schedule=schedule, until=500)
    assert [m.target for m in trace.messages if m.source == "c1"] == ["A", "C", "B", "C"]


@pytest.mark.parametrize(
    ("code", "said"),
    [
        ("def __init__(self): pass", "set your attributes in `on_start`"),
        ("def on_commit_timeout(self, sender, m): pass", "uses the name `on_commit_timeout`"),
        ("def on_join(self, sender, m): pass", "uses the name `on_join`"),
        ("def on_start(self): self.log = []", "hides the method `self.log`"),
        ("def on_start(self): self.log('add')", "can neither send nor log"),
        ("def on_start(self): self.reply('c1', 1, 'ok')", "can neither send nor log"),
        ("def on_client_request(self, sender, m): self.send('A', m)", "keeps sending ClientRequest to itself"),
    ],
)
def test_a_slip_is_named(code, said):
    schedule = [at(0, "request", client="c1", command="read x1", to="A")]
    with pytest.raises(NodeError, match=said):
        simulate(bank(load(ONE_HANDLER.format(f"pass\n    {code}"))), seed=1, schedule=schedule, until=50)


def test_the_name_of_a_message_may_begin_with_group():
    renamed = RIGHT["model"].replace("Vote", "GroupVote").replace("def on_vote", "def on_group_vote")
    assert check_step("bank", load(renamed), "old leader").is_right


@pytest.mark.parametrize("options", [{"old": "C0"}, {"old": "A0", "raft": kv_store.Server}])
def test_an_old_leader_that_would_commit_is_refused(options):
    with pytest.raises(NodeError, match="`old` must be"):
        bank(load(ONE_HANDLER.format("pass")), **options)


def test_an_error_in_an_apply_method_is_not_put_down_to_a_timer():
    server = load(ONE_HANDLER.format('self.log("fail")\n\n    def apply_fail(self):\n        1 / 0'))
    with pytest.raises(CheckFailed, match="ms, A applies a record"):
        check_step("bank", server, "transfers")


def request(client, command, invoked, completed, result):
    return {"client": client, "command": command, "invoked": invoked, "completed": completed, "result": result}


@pytest.mark.parametrize(
    ("payment_ends", "command", "possible"),
    [
        (2, "read x1 y1", [[40, 160]]),
        (9, "read x1 y1", [[40, 160], [100, 100]]),
        (2, "pay x1 z1 50", [False]),
        (9, "pay x1 z1 50", [True, False]),
        (2, "move x B", ["ok"]),
    ],
)
def test_a_payment_that_overlaps_a_request_makes_two_results_possible(payment_ends, command, possible):
    wrong = request("c2", command, 3, 4, None)
    assert possible_results([request("c1", "pay x1 y1 60", 1, payment_ends, True), wrong], wrong) == possible


@pytest.mark.slow
def test_the_card_names_the_possible_result_and_the_lab_opens_at_the_fault():
    failed = failure_of("locks lost at a leader change")
    assert "only [70, 130] was possible" in failed.expected
    assert opening_event().kind == "crash"
    case = failed.case
    replay = simulate(failed.system, seed=case.seed, schedule=case.schedule, until=case.until)
    assert check_trace(replay)[0].event == failed.verdict.event


@pytest.mark.slow
@pytest.mark.parametrize("name", ["reads take no locks", "waits for locks in any order (deadlock)"])
def test_without_a_fault_the_lab_opens_at_the_request_that_goes_wrong(name):
    failed = failure_of(name)
    event = opening_event()
    assert event.kind == "invoke"
    assert f"`{event.detail['command']}`" in failed.headline


@pytest.mark.slow
def test_a_card_does_not_repeat_a_fault():
    text = RIGHT["model"].replace(' and self.leaving[shard]["version"] == version', "")
    with pytest.raises(CheckFailed) as caught:
        check_step("bank", load(text), "mixed")
    assert len(caught.value.details) == len(set(caught.value.details)) > 0


@pytest.mark.slow
def test_a_failure_on_raft_gives_the_states_in_text():
    failed = failure_of("apply is not deterministic")
    assert failed.system is None
    assert "locks = " in failed.plain_text()


@pytest.mark.slow
def test_a_failure_on_the_students_raft_alone_says_so_and_costs_no_points(monkeypatch):
    server = load(RIGHT["model"])
    with pytest.raises(CheckFailed) as caught:
        check_step("bank", server, "raft", raft=SilentRaft)
    assert ("Which Raft", judge.OWN_RAFT) in caught.value.details
    monkeypatch.setenv(GRADING, "1")
    assert check_step("bank", server, "raft", raft=SilentRaft).is_right


def test_a_check_shows_its_progress(monkeypatch):
    lines = []
    monkeypatch.setattr(judge, "progress_line", lambda _: nullcontext(lines.append))
    check_step("bank", load(RIGHT["chain"]), "old leader")
    assert lines[-1] == "Checking run 12 ..."
