"""An author hears of each action of a prepared case that tests nothing, but not of deliberate spares."""

import pytest

from dslab import Case, Trace, at, raft, simulate, transfer
from dslab.check.liveness.quiescence import Rest
from dslab.check.missed_faults import missed_faults
from dslab.sim import Simulation

DECISION = {"source": "n1", "target": "n3", "type": "Decision"}


def missed(*schedule):
    case = Case("lost", "", list(schedule), until=300)
    return missed_faults(case, Simulation(transfer.bank(), case.seed, schedule).run(case.until).trace())


@pytest.mark.parametrize(
    ("action", "words"),
    [
        (at(40, "drop", 5), 'drop(5, at=40) identifies a message by its number.*target="n3", type="Decision"'),
        (at(40, "duplicate", 99), "by its number.*`type` and `rank`"),
        (at(0, "drop_next", "n1", "n3", type="Decison"), 'Did you mean "Decision"'),
        (at(0, "drop_next", **DECISION, rank=2), "the 2nd Decision.*only 1 Prepare message and 1 Decision message"),
        (at(200, "delay_next", **DECISION, latency=9), "n1 sends n3 nothing"),
        (at(0, "duplicate_next", "n2", "n3"), "the next message.*n2 sends n3 nothing"),
        (at(0, "crash_after", "n2", 50), "never crashes n2"),
        (at(301, "crash", "n1"), "the case ends at 300 ms"),
        (at(301, "drop_next", **DECISION), "the case ends at 300 ms"),
        (at(301, "link", "n1", "n2", loss=1), "the case ends at 300 ms"),
    ],
)
def test_a_miss_is_explained_in_one_message(action, words):
    (sentence,) = missed(action)
    assert sentence.startswith(f'In the case "lost", {action["do"]}(')
    assert all(part in sentence for part in words.split(".*"))


@pytest.mark.parametrize(
    "schedule",
    [
        [],
        [at(0, "drop_next", **DECISION), at(0, "duplicate_next", **DECISION)],
        [at(0, "delay_next", "n1", "n3", 9_000), at(0, "crash_after", "n2", 1)],
        [at(5, "timeout", "n2"), at(5, "timeout", "n2"), at(6, "restart", "n3"), at(300, "crash", "n1")],
        [at(400, "heal"), at(400, "restart", "n1"), at(400, "link", "n1", "n2", loss=0), at(400, "skew", "n1")],
    ],
)
def test_faults_that_happen_and_spares_are_no_misses(schedule):
    assert missed(*schedule) == []


def test_of_two_plans_for_one_message_the_later_is_missed():
    (sentence,) = missed(
        at(1, "delay_next", "n1", "n3", 9_000, type="Prepare"), at(2, "drop_next", "n1", "n3", type="Prepare")
    )
    assert "drop_next(" in sentence


def test_a_stored_trace_will_do():
    case = Case("lost", "", [at(0, "drop_next", **DECISION), at(400, "heal")], until=300)
    trace = simulate(transfer.bank(), seed=1, schedule=case.schedule, until=case.until)
    assert missed_faults(case, Trace.from_json(trace.to_json())) == []


def test_a_run_does_not_come_to_rest_while_a_plan_is_waiting():
    system = raft.cluster(3)
    beat = next(m for m in simulate(system, seed=1, until=1_000).messages if m.type == "AppendEntries")
    case = Case("late", "", [at(0, "drop_next", beat.source, beat.target, rank=40)], until=9_000)
    rest = Rest(100)
    trace = Simulation(system, 1, case.schedule).run(case.until, rest).trace()
    assert rest.reached and trace.until_us < 9_000_000
    assert missed_faults(case, trace) == []
