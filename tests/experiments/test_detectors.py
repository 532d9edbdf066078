"""The commands for failure detectors, against the formulas of Das et al. 2002 and Hayashibara et al. 2004."""

import json
from math import exp

import pytest

from dslab.experiments import cli


@pytest.fixture
def run(capsys):
    def printed(command):
        assert cli.main([*command.split(), "--json"]) == 0
        return json.loads(capsys.readouterr().out, parse_constant=pytest.fail)

    return printed


@pytest.mark.parametrize("seed", [1, 2])
@pytest.mark.parametrize(("nodes", "periods"), [(2, 1), (10, 1.530), (50, 1.573), (500, 1.581), (10**6, 1.582)])
def test_the_first_probe_does_not_come_later_in_a_larger_group(run, nodes, periods, seed):
    found = run(f"swim --nodes {nodes} --seed {seed} --trials 50000")
    assert found["periods_to_first_probe"] == pytest.approx(periods, rel=0.03)
    assert found["false_alarms"] == 0


@pytest.mark.parametrize(("q", "loss", "k"), [(1, 0.15, 1), (0.95, 0.05, 3), (0.5, 0.3, 2), (0.25, 0.1, 0)])
def test_crashed_servers_and_lost_messages(run, q, loss, k):
    found, m = run(f"swim --nodes 500 --live {q} --loss {loss} --helpers {k}"), 1 - loss
    assert found["periods_to_first_probe"] == pytest.approx(1 / (1 - exp(-q)), rel=0.05)
    accused = q * (1 - m**2) * (1 - q * m**4) ** k * exp(q) / (exp(q) - 1)
    assert found["false_alarms"] == pytest.approx(accused, rel=0.15)


@pytest.mark.parametrize("nodes", [50, 200])
def test_news_reaches_all_but_about_one_in_ln_n_periods_and_later_no_fewer_than_the_formula_says(run, nodes):
    early, even, late = (row["missed"] for row in run(f"swim-news --nodes {nodes} --factor 0.75 1 1.5")["rows"])
    assert 0.1 < early / nodes**0.5 < 10 and 0.1 < even < 10 and late <= 1 / nodes


@pytest.mark.slow
def test_with_pings_at_random_times_about_as_many_miss_the_news_as_the_formula_says(run):
    for row in run("swim-news --nodes 50 --factor 0.75 1 1.25 1.5 --pings random --trials 2000")["rows"]:
        assert 0.1 < row["missed"] / 50 ** (2 - 2 * row["factor"]) < 10


def test_time_for_a_denial_removes_almost_all_false_alarms_unless_most_messages_are_lost(run):
    usual, dire = run("swim-news --nodes 55 --factor 1 --loss 0.1 0.7")["rows"]
    assert usual["alarms_not_denied"] < 0.01 and dire["alarms_not_denied"] > 0.5


@pytest.mark.parametrize(("threshold", "ms"), [(1, 112.8), (2, 123.3), (3, 130.9), (5, 142.6), (8, 156.1), (12, 170.3)])
def test_phi_is_crossed_at_the_quantile_and_is_wrong_as_often_as_it_says(run, threshold, ms):
    found = run(f"phi --threshold {threshold} --mean 100 --sd 10")
    assert found["crossed_at_ms"] == pytest.approx(ms, rel=0.01)
    assert found["with_window_ms"] == pytest.approx(ms, rel=0.05)
    assert found["false_alarms"] == pytest.approx(10**-threshold, rel=0.15, abs=5e-6)


def test_with_losses_false_alarms_fall_in_two_steps(run):
    rows = run("phi --threshold 0.5 2 4 8 12 --sd 15 --loss 0.004 --trials 200000")["rows"]
    half, two, four, eight, twelve = (row["false_alarms"] for row in rows)
    assert half > 20 * two and four < 2 * eight and eight > 3 * twelve


def test_a_larger_window_makes_fewer_mistakes(run):
    small, middle, large = run("phi --threshold 3 --window 10 50 1000 --trials 200000")["rows"]
    assert small["false_alarms"] > middle["false_alarms"] > large["false_alarms"]


@pytest.mark.parametrize("command", ["phi --threshold 0.001 300 --sd 0 1000 --window 2", "swim-news --nodes 2",
                                     "swim --nodes 2 3 --live 0.01 1 --loss 0 1 --helpers 0 100"])
def test_the_ends_of_the_ranges_give_numbers(run, command):
    rows = run(f"{command} --trials 3")["rows"]
    assert rows and all(value >= 0 for row in rows for name, value in row.items() if name not in ("paper", "pings"))


def test_too_much_work_is_refused(run, capsys):
    with pytest.raises(SystemExit, match="2"):
        run("swim-news --nodes 10000 --trials 1000000")
    assert "--trials" in capsys.readouterr().err
