"""Arcs, bounded loads and gossip: theory, published tables, and the definitions in plain Python."""

from __future__ import annotations

import random

import numpy as np
import pytest

from dslab.experiments import published
from dslab.experiments.gossip import rumour, spread
from dslab.experiments.placement import bounded_loads, largest_arc, moved


@pytest.mark.parametrize("nodes", [1, 10, 100, 1000])
def test_the_largest_arc_is_the_harmonic_number(nodes):
    """H_n times the mean arc, within 10 % over 200 rings."""
    assert largest_arc(nodes, rings=200) == pytest.approx(sum(1 / i for i in range(1, nodes + 1)), rel=0.1)


@pytest.mark.slow
@pytest.mark.parametrize("nodes", [5, 20, 100])
def test_one_more_node_takes_its_share_and_nothing_else_moves(nodes):
    """1 / (n + 1) of the keys, within 20 % for one ring and 3 % for the mean of many."""
    one, many = moved(nodes, 100_000, rings=1), moved(nodes, rings=60)
    assert one.share == pytest.approx(1 / (nodes + 1), rel=0.2)
    assert many.share == pytest.approx(1 / (nodes + 1), rel=0.03)
    assert one.elsewhere == many.elsewhere == 0


def test_modulo_moves_nearly_everything():
    """S11: from 5 to 6 nodes a key stays if hash % 5 == hash % 6, which is 5 of 30 cases."""
    measured = moved(5, modulo=True)
    assert measured.share == pytest.approx(25 / 30, abs=0.005)
    assert measured.elsewhere == pytest.approx(20 / 30, abs=0.005)


@pytest.mark.slow
@pytest.mark.parametrize(("c", "extra"), [(1.1, 3.8), (1.25, 1.6), (1.5, 0.73), (2, 0.28)])
def test_bounded_loads(c, extra):
    """No node above c times the mean, exactly; extra hops within 20 %."""
    measured = bounded_loads(c=c, rings=40)
    assert measured.largest == measured.capacity == round(c * 100)
    assert measured.extra_hops == pytest.approx(extra, rel=0.2)
    assert 6 < measured.unbounded / 100 < 10


@pytest.mark.parametrize("c", [1, 0.5, -1, float("nan")])
def test_a_bound_that_leaves_no_room(c):
    """One sentence."""
    with pytest.raises(ValueError, match="c must be greater than 1"):
        bounded_loads(c=c)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("nodes", "push", "push_pull"), [(100, 12.6, 6.6), (1000, 17.9, 9.1), (10_000, 23.3, 11.6)]
)
def test_rounds_until_everybody_knows(nodes, push, push_pull):
    """Reference runs, within 3 %; log2 n + ln n and a little more for push."""
    assert spread(nodes).mean == pytest.approx(push, rel=0.03)
    assert spread(nodes, "push-pull").mean == pytest.approx(push_pull, rel=0.03)
    assert spread(nodes).mean == pytest.approx(np.log2(nodes) + np.log(nodes), abs=2)


KINDS = (("push", "feedback and counter"), ("push", "blind and coin"), ("pull", "feedback and counter"))
TABLES = [
    (direction, kind, k, numbers)
    for direction, kind in KINDS
    for k, numbers in published.rumours(direction, kind).items()
]


@pytest.mark.slow
@pytest.mark.parametrize(("direction", "kind", "k", "numbers"), TABLES)
def test_tables_1_to_3_of_demers(direction, kind, k, numbers):
    """Residue and messages within 10 %, residues below .005 within 30 %; those too small to meet stay small.

    Where the paper prints one digit, half of it is added to the tolerance.
    """
    feedback, counter = kind.startswith("feedback"), kind.endswith("counter")
    measured = rumour(k, direction=direction, feedback=feedback, counter=counter, trials=200)
    assert measured.messages == pytest.approx(numbers["messages"], rel=0.1, abs=0.005)
    if numbers["residue"] < 1e-5:
        assert measured.residue < 1e-4
    else:
        few = numbers["residue"] < 0.005
        last_digit = {0.008: 0.0005}.get(numbers["residue"], 0)
        margin = numbers["residue"] * (0.3 if few else 0.1) + last_digit
        assert measured.residue == pytest.approx(numbers["residue"], abs=margin)


@pytest.mark.slow
def test_the_residue_is_e_to_the_minus_messages():
    """Section 1.4: for push, whatever the other choices are."""
    for feedback in (True, False):
        for counter in (True, False):
            measured = rumour(2, feedback=feedback, counter=counter, trials=200)
            assert measured.residue == pytest.approx(np.exp(-measured.messages), rel=0.12)


def plain_push(nodes, k, rng):
    """One rumour with feedback and counter, site by site."""
    knows, interest = {0}, {0: 0}
    sent = 0
    while interest:
        before, useful = set(knows), set()
        calls = []
        for site in list(interest):
            called = rng.choice([other for other in range(nodes) if other != site])
            calls.append((site, called))
        for site, called in calls:
            sent += 1
            if called in before:
                interest[site] += 1
            else:
                interest[site] = 0
                useful.add(called)
        for called in useful:
            knows.add(called)
            interest[called] = 0
        interest = {site: vain for site, vain in interest.items() if vain < k}
    return 1 - len(knows) / nodes, sent / nodes


def test_a_rumour_site_by_site():
    """The same residue and messages as the arrays give, for 40 sites."""
    rng = random.Random(1)
    runs = [plain_push(40, 2, rng) for _ in range(400)]
    measured = rumour(2, nodes=40, trials=400)
    assert measured.residue == pytest.approx(np.mean([residue for residue, _ in runs]), abs=0.01)
    assert measured.messages == pytest.approx(np.mean([sent for _, sent in runs]), rel=0.03)


@pytest.mark.parametrize(("nodes", "keys", "c"), [(1, 5, 1.5), (2, 1, 3), (7, 200, 1.01), (40, 900, 1.25), (9, 50, 20)])
def test_bounded_loads_are_those_of_keys_that_walk_one_by_one(nodes, keys, c):
    for seed in range(10):
        measured, random = bounded_loads(nodes, keys, c=c, rings=1, seed=seed), np.random.default_rng(seed)
        load, hops = [0] * nodes, 0
        for node in np.searchsorted(np.sort(random.random(nodes)), random.random(keys)).tolist():
            while load[node % nodes] == measured.capacity:
                node, hops = node + 1, hops + 1
            load[node % nodes] += 1
        assert (measured.largest, measured.extra_hops) == (max(load), hops / keys)
