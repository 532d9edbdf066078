"""Sections 4 to 7: the cells that rerun a part's opening failure give what their text says, with the model answer."""

from __future__ import annotations

import random
import re

import pytest

from dslab.lessons.clusters import lab as cluster_lab
from dslab.lessons.retries.comparison import show_costs
from dslab.lessons.retries.judge import judge_retries
from dslab.protocols import retries
from dslab.view.words import UNANSWERED
from tests.lessons import replays
from tests.sections import section, shipped

pytestmark = pytest.mark.slow

PAYOFFS = {  # each cell's section, and the exercise and function that it uses
    "dead-compare": ("04-fault-tolerance", "notice-a-crash", "choose_timeout"),
    "storm-costs": ("04-fault-tolerance", "retry-with-care", "wait_before_retry"),
    "storm-own": ("04-fault-tolerance", "retry-with-care", "wait_before_retry"),
    "tls-own": ("05-security", "check-the-server", "send_order"),
    "frees-own": ("06-lab-zookeeper", "zk-lock", "with_lock"),
    "line-own": ("06-lab-zookeeper", "zk-queue", "in_line"),
    "ensemble-again": ("06-lab-zookeeper", "zk-lock-service", "lock_service"),
    "order-own": ("07-lab-kafka", "choose-a-key", "key_of"),
    "twice-own": ("07-lab-kafka", "count-once", "count_orders"),
}
PRINTING = [name for name in PAYOFFS if name not in ("storm-own", "tls-own")]


@pytest.fixture(autouse=True)
def charts(monkeypatch):
    """Uses the stand-ins, which are quick, and collects the charts that the cells display."""
    monkeypatch.setenv("DSLAB_ZOOKEEPER", "none")
    monkeypatch.setenv("DSLAB_KAFKA", "none")
    shown = []
    monkeypatch.setattr(cluster_lab, "display", shown.append)
    monkeypatch.setattr("dslab.lessons.kafka.crashes.display", shown.append)
    return shown


def prepare(payoff, answer="exercise", instead=""):
    """Returns the payoff's code, and the names that its part's set-up and one of its answers define."""
    notebook, exercise, _ = PAYOFFS[payoff]
    (part,) = [part for part in shipped(section(notebook)).parts if any(cell.name == payoff for cell in part)]
    texts = {cell.name: cell.text for cell in part}
    (setup,) = [text for name, text in texts.items() if name.endswith("-setup")]
    names = {"__name__": "__main__"}
    exec(setup + "\n" + (instead or texts[f"{exercise}-{answer}"]), names)
    return texts[payoff], names


def rows_of(printed):
    return [re.split(r" {2,}", line.strip()) for line in printed.splitlines() if "stand-in" not in line]


@pytest.fixture
def run(capsys):
    def run_cell(payoff, **options):
        exec(*prepare(payoff, **options))
        return rows_of(capsys.readouterr().out)

    return run_cell


@pytest.mark.parametrize("payoff", PRINTING)
def test_a_cell_asks_for_the_answer_and_shows_nothing_else_before_the_exercise_is_solved(payoff, run):
    stub = f"def {PAYOFFS[payoff][2]}(*arguments):\n    raise NotImplementedError"
    assert run(payoff, instead=stub) == [[UNANSWERED]]


@pytest.mark.parametrize("payoff", PRINTING)
def test_an_answer_that_raises_is_reported_and_does_not_stop_the_notebook(payoff, run):
    rows = run(payoff, instead=f"def {PAYOFFS[payoff][2]}(*arguments):\n    return 1 / 0")
    assert re.search("Run the checks? above|ZeroDivisionError", str(rows))


def test_a_learned_timeout_avoids_the_false_alarms_of_the_fixed_one(run):
    _, *rows = run("dead-compare")
    names, fixed, own = [row[0] for row in rows[::2]], rows[::2], rows[1::2]
    assert names == ["first chart", "fast", "slow", "busy", "recovered"]
    assert (fixed[0][2], own[0][1]) == ("48", "8")
    assert [row[0] for row in fixed[1:] if row[2] != "0"] == ["slow", "busy", "recovered"]
    assert [row[1] for row in own[1:]] == ["0"] * 4
    assert float(own[1][2].removesuffix(" ms")) < float(fixed[1][3].removesuffix(" ms"))


def test_a_larger_margin_trades_false_alarms_for_detection_time(run):
    narrow, wide = (
        run("dead-compare", instead=f"def choose_timeout(gaps): return {margin} * max(gaps[-30:])")[2]
        for margin in (1.5, 2.5)
    )
    assert int(wide[1]) < int(narrow[1])
    assert float(wide[2].removesuffix(" ms")) > float(narrow[2].removesuffix(" ms"))


def short_waits(tries):
    return None if tries > 5 else random.uniform(0, min(10_000, 100 * 2**tries))


def tuned_waits(tries):
    return None if tries > 4 else random.uniform(500, 2_000) * 1.5 ** (tries - 1)


def model_waits():
    return prepare("storm-costs")[1]["wait_before_retry"]


def test_first_policies_miss_the_targets_on_opposite_sides_and_a_tuned_one_meets_them(capsys):
    results = []
    for policy in short_waits, model_waits(), tuned_waits:
        show_costs(policy)
        _, *rows = rows_of(capsys.readouterr().out)
        results.append([row[-1] for row in rows])
    assert results == [["missed", "met"] * 2, ["met", "missed"] * 2, ["met"] * 4]


def test_the_card_of_each_passing_policy_shows_its_own_figures():
    policies = short_waits, model_waits(), tuned_waits
    cards = [" ".join(judge_retries("care", policy, retries.steps, seeds=[7]).split()) for policy in policies]
    figures = [re.search(r"right\..* a user (\S+) retries and (\S+) seconds", card).groups() for card in cards]
    assert figures == [("1.92", "2.30"), ("1.10", "3.52"), ("1.27", "2.93")]


def test_giving_up_at_once_meets_no_target(capsys):
    show_costs(lambda tries: None)
    assert "does not pass the check" in capsys.readouterr().out


def test_long_waits_recover_from_the_opening_fault_and_tuned_ones_need_a_protection():
    (own,) = eval(*prepare("storm-own")).data
    opening = retries.cases.slow_disk()
    assert own.slow == opening.slow and opening.recovered is None and own.recovered is not None
    assert retries.cases.slow_disk_with(model_waits())(5_000).recovered is None
    tuned = retries.cases.slow_disk_with(tuned_waits)
    assert tuned().recovered is None
    assert tuned(budget=True).recovered and tuned(shedding=True).recovered


def test_the_forger_does_not_get_the_card_number():
    code, names = prepare("tls-own")
    ((_, is_secret),) = eval(code, names).data.chips
    assert "forged certificate" in code and is_secret


def test_the_lock_of_a_crashed_holder_frees_itself(run, charts):
    assert run("frees-own") == [["The file contains:"], ["c1: line 1"], ["c2: line 1"], ["c2: line 2"]]
    assert {"c1 crashes", "c1's session expires"} <= set(replays.headlines(charts[0]))
    assert run("frees-own", answer="mutant-ordinary-node") == [["The lab stopped because c2 did not acquire the lock."]]


def test_sleeping_clients_send_no_requests(run):
    _, polling, own = run("line-own")
    assert int(polling[1]) > 0 and own == ["yours", "0"]


def test_a_lost_reply_leaves_no_second_node(run):
    line, _, *file = run("ensemble-again")
    assert line == ["The line is ['c1-0000000000']"]
    assert [row[0][:10] for row in file] == ["c1: line 1", "c1: line 2", "c2: line 1", "c2: line 2"]
    blocked = run("ensemble-again", answer="mutant-creates-again")
    assert blocked == [["The lab stopped because c1 did not acquire the lock."]]


def test_the_warehouse_reads_anns_order_in_sequence(run):
    _, careless, own = run("order-own")
    assert careless[:2] == ["the event's step", "cancelled, placed"]
    assert own == ["yours", "placed, cancelled", "0 of 6"]


@pytest.mark.parametrize(
    ("answer", "counts"),
    [("exercise", ["3", "3"]), ("mutant-saves-first", ["2", "3"]), ("mutant-saves-last", ["3", "4"])],
)
def test_only_the_right_consumer_counts_three_orders_after_both_crashes(answer, counts, run, charts):
    _, *rows = run("twice-own", answer=answer)
    assert [row[-1] for row in rows] == counts
    assert replays.headlines(charts[0]).count("a1 crashes") == 2
