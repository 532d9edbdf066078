"""The simulated load balancer: against queueing theory and HAProxy's table, the workshop's numbers, and its checks."""

import math
import random
from itertools import count

import pytest

from dslab import CheckFailed, check_repeatable
from dslab.check.exercises.calls import judge_calls
from dslab.lessons.balancing.policies import judge_policy
from dslab.protocols import balancing
from dslab.protocols.balancing import caches, cases, health, scenes, steps, theory
from dslab.protocols.balancing.policies import better_of_two, first, first_with_room, least_loaded
from dslab.protocols.balancing.record import percentile
from dslab.protocols.balancing.runs import run
from dslab.protocols.consistent_hashing import placement
from tests.fixtures import balancing_cases

SIX = balancing.server_names(6)


def queues(one):
    return [[len(server.waiting) + server.working for server in moment.servers] for moment in one.served.moments]


def test_draws_are_exponential():
    dice = random.Random(1)
    draws = sorted(balancing.exponential(dice) for _ in range(20_000))
    assert max(abs(1 - math.exp(-x) - rank / len(draws)) for rank, x in enumerate(draws)) < 0.01


@pytest.mark.slow
def test_one_server_with_equal_requests_follows_pollaczek_and_khinchine():
    system = balancing.service([10], latency=0, rate=50, duration=100_000, equal_sizes=True)
    assert run(system).mean() == pytest.approx(15, rel=0.04)
    check_repeatable(system, seed=1, until=300)


def test_every_policy_gets_the_same_requests_and_the_queues_hold_the_unanswered_ones():
    a, b = cases.popular_video(first), cases.popular_video(least_loaded)
    assert [request[:2] for request in a.requests] == [request[:2] for request in b.requests]
    for moment, lengths in zip(a.served.moments, queues(a)):
        surely, perhaps = (sum(sent + way < moment.at < answer.at - way for sent, _, answer in a.requests)
                           for way in (1.01, 0.99))
        assert surely <= sum(lengths) <= perhaps


def test_a_slow_server_gives_the_shape_that_haproxy_gives():
    """HAProxy 2.6 had p99 of 7,693, 11,056, 273, 107 and 96 ms; with less load 175, 1,163, 196, 80 and 53 ms."""
    heavy = [balancing_cases.one_slow(rule) for rule in balancing_cases.RULES]
    light = [balancing_cases.one_slow(rule, rate=60, slow_ms=40) for rule in balancing_cases.RULES]
    turn, one, two, least, common = (percentile(each.served.answers, 99) for each in heavy)
    assert min(turn, one) > 5_000 and 300 > two > least > common > 50
    turn, one, two, least, common = (percentile(each.served.answers, 99) for each in light)
    assert 2_000 > one > 2 * max(turn, two) and min(turn, two) > least > common > 40
    assert all(percentile(each.served.answers, 50) < 30 for each in heavy + light)
    shares = [each.nodes["b1"].sent["s3"] / len(each.requests) for each in heavy]
    assert shares == pytest.approx([sent / 1332 for sent in (444, 507, 269, 242, 213)], abs=0.05)


@pytest.mark.slow
def test_the_least_loaded_server_is_worse_than_chance_from_600_ms_on():
    chance = cases.old_reports(first).mean()
    worse = [cases.old_reports(least_loaded, every=ms).mean() > chance for ms in (200, 400, 600, 800, 1_000, 5_000)]
    assert worse == [False, False, True, True, True, True]


@pytest.mark.slow
def test_a_short_run_is_near_the_formula():
    table = theory.beside_the_formula(better_of_two)
    _, half, busy = (line.replace("ms", "").split()[1:] for line in table.splitlines())
    assert busy[:3] == ["1000", "261", "203"]
    assert [int(half[3]), int(busy[3])] == pytest.approx([127, 261], rel=0.08)


def test_only_the_queue_of_the_popular_videos_owner_grows():
    longest = dict(zip(SIX, map(max, zip(*queues(cases.popular_video(first))))))
    assert longest.pop(caches.along_the_ring(SIX, caches.POPULAR)[0]) > 100 and max(longest.values()) < 8


@pytest.mark.parametrize(("popular", "factor", "slow"), [(40, 1.5, False), (40, 6, True), (20, 1, True), (0, 1, True)])
def test_bounded_loads_break_at_both_ends(popular, factor, slow):
    assert (scenes.BOUNDED_LOADS.run(first_with_room, popular, factor).mean() > 500) == slow


@pytest.mark.parametrize("factor", [1, 1.25, 2])
def test_no_load_is_ever_above_the_bound(factor):
    loads, ring = dict.fromkeys(SIX, 0), placement.points(SIX)
    for placed in range(1, 300):
        key = caches.VIDEOS[placed % 4]
        order = list(caches.along_the_ring(SIX, key))
        assert order[0] == placement.owner(ring, placement.identifier(key, placement.BITS))
        loads[first_with_room(loads, order, factor)] += 1
        assert max(loads.values()) <= math.ceil(factor * placed / 6)


def test_the_deep_check_is_worse_from_four_servers_on_and_at_last_loses_every_page():
    runs = [[cases.lost_database(rule, SIX[:lose]) for rule in (health.all_that_answer, health.all_that_pass)]
            for lose in (1, 3, 4, 6)]
    assert [deep.failed() > shallow.failed() for shallow, deep in runs] == [False, False, True, True]
    shallow, deep = ({(key, answer.failed) for sent, key, answer in one.requests if sent > steps.NOTICED_AT}
                     for one in runs[-1])
    assert (shallow, deep) == ({("page", False), ("order", True)}, {("page", True), ("order", True)})


@pytest.mark.slow
@pytest.mark.parametrize("policy", [
    lambda loads, order: min(order.pop(), order.pop(), key=loads.get),
    lambda loads, order: min(order[:3], key=loads.get),
    lambda loads, order: next(s for s in order if loads[s] <= sum(loads.values()) / len(loads))])
def test_other_good_policies_pass(policy):
    assert "x: right" in judge_policy("x", policy, steps.old_reports())


@pytest.mark.parametrize(("policy", "words"), [
    (least_loaded, "looked best"), (lambda loads, order: "s1", "s2 got 0"),
    (lambda loads, order: max(order[:2], key=loads.get), "should win"),
    (lambda loads, order, turn=count(): sorted(order)[next(turn) % 8], "s3 is five times slower"),  # noqa: B008
    (lambda loads, order: None, "reach a `return`"), (lambda loads, order: order[:2], "must be a name"),
    (lambda loads, order: loads[0], "is a dictionary"), (lambda loads, order: 1 / 0, "ZeroDivisionError"),
    (lambda loads, order: random.choice(order), "from its arguments"), ("s1", "must be a function")])
def test_a_wrong_policy_gets_its_question(policy, words):
    with pytest.raises(CheckFailed) as failed:
        judge_policy("x", policy, steps.old_reports())
    assert words in " ".join(str(failed.value).split())


@pytest.mark.parametrize("limit", [
    lambda total, n, factor: math.ceil(total / n * factor), lambda total, n, factor: factor / n * total,
    lambda total, n, factor: math.ceil(((total - 1) / n + 1 / n) * factor)])
def test_the_limit_may_be_worked_out_in_any_order(limit):
    def policy(loads, order, factor):
        return next(s for s in order if loads[s] < limit(sum(loads.values()) + 1, len(order), factor))

    for seed in range(3):
        assert "x: right" in judge_calls("x", policy, steps.full_servers(seed))


@pytest.mark.parametrize("rule", [
    health.fail_open, lambda checks: set(sorted(checks, key=lambda s: "pfs".index(checks[s][0]))[:3])])
def test_any_rule_that_keeps_the_shop_open_passes(rule):
    assert "x: right" in judge_policy("x", rule, steps.lost_databases())


@pytest.mark.parametrize(("rule", "words"), [
    (lambda checks: [], "not in your list"), (list, "Orders fail"), (lambda checks: ["s1"], "1 server can't"),
    (lambda checks: "s1", "must be a list"), (lambda checks: list(checks.items()), "must be a list"),
    (lambda checks: checks.count("passed"), "is a dictionary")])
def test_a_wrong_rule_gets_its_question(rule, words):
    with pytest.raises(CheckFailed) as failed:
        judge_policy("x", rule, steps.lost_databases())
    assert words in " ".join(str(failed.value).split())
