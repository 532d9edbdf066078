"""The numbers and runs in the notes of part 4.5."""

import pytest
from pytest import approx

from dslab.lessons.retries import theory
from dslab.lessons.retries.theory import PROOF, false_in, queue_at, storm
from dslab.protocols.retries import cases, layers, protocol, service
from dslab.protocols.retries.runs import run
from tests.notes.played import broken_without

STEPS = 100     # of the fluid in a second, which is also the timeout


def fluid(users, tries, queue, seconds, long_for=0, budget=None):
    """The queue after each step, for a server that does 100 a second. It has been long for `long_for` seconds."""
    late, lengths = [False] * STEPS * tries + [True] * round(STEPS * long_for), []
    for _ in range(STEPS * seconds):
        retries = users * next((back - 1 for back in range(1, tries) if not late[-back * STEPS]), tries - 1)
        late.append(queue > 100)
        queue = max(0, queue + (users + (retries if budget is None else min(retries, budget * users)) - 100) / STEPS)
        lengths.append(queue)
    return lengths


def growth(one, start, end):
    return (queue_at(one, 1000 * end) - queue_at(one, 1000 * start)) / (end - start)


def test_the_fluid_has_two_behaviours_and_a_briefly_long_queue_shrinks():
    assert max(fluid(60, 3, 0, 5)) == 0
    assert fluid(60, 3, 101, 10, long_for=2)[-1] == approx(101 + 10 * 80)
    assert fluid(60, 3, 101, 10)[-1] == 0
    assert fluid(60, 3, 300, 10)[-1] > 300


def test_a_random_storm_follows_the_fluid():
    one = storm(seed=1)
    assert not false_in(one)
    assert growth(one, 7, 19) == approx(80, abs=10)


@pytest.mark.parametrize("label", PROOF.without)
def test_without_any_assumption_replies_come_in_time_again(label):
    assert "the theorem" in broken_without(PROOF, label)


def test_without_retries_the_queue_shrinks_by_40_a_second():
    assert growth(storm(clients=theory.NoRetries), 7, 12) == approx(-40, abs=5)


def test_backoff_keeps_the_rate_of_tries():
    one = run(service(waits=((1_000, 2_000),), slow=(0, 6_000)), seed=1, until=20_000)
    assert sum(request.sent >= 10_000 for request in one.requests) / 10 == approx(180, abs=12)


def test_three_layers_make_27_calls():
    assert sum(m.target == "database" for m in layers.one_click().messages) == 27


def test_the_lesson_recovers_from_1400_ms_and_not_from_1500():
    assert cases.slow_disk(1_400).recovered is not None and cases.slow_disk(1_500).recovered is None


def test_problem_1():
    assert fluid(30, 5, 101, 10, long_for=4)[-1] == approx(101 + 10 * 50)
    change = [fluid(users, tries, 1_000, 1, long_for=4)[-1] - 1_000
              for users, tries in ((30, 3), (30, 4), (20, 5), (19, 5))]
    assert change == approx([-10, 20, 0, -5], abs=1e-6)


def test_problem_3():
    lengths = fluid(60, 5, 340, 15, long_for=4, budget=0.1)
    assert lengths[STEPS * 5 - 1] == approx(340 - 5 * 34)
    assert max(lengths[STEPS * 10 - 1:]) == 0


@pytest.mark.parametrize(("room", "recovers"), [(500, False), (50, True)])
def test_problem_2(monkeypatch, room, recovers):
    monkeypatch.setattr(protocol, "ROOM", room)
    one = cases.slow_disk(6_000, shedding=True)
    last = [request for request in one.requests if 13_000 <= request.sent < 14_000]
    assert (one.recovered is not None) == recovers
    assert {request.fate for request in last} == ({"useful"} if recovers else {"late", "refused"})
    if not recovers:
        assert len(last) == approx(180, abs=25) and queue_at(one, 14_000) == approx(500, abs=10)
        came, left = next(request.queued for request in last if request.fate == "late")
        assert left - came == approx(5_000, abs=20)


def cached(hits, queue, room=float("inf"), newest_first=False):
    """The share of hits and the database's queue after ten seconds; 3,000 replies in time fill the cache."""
    for _ in range(10 * STEPS):
        if queue < 300 or newest_first:
            hits = min(0.9, hits + min(300, 1_000 * (1 - hits) + queue * STEPS) / STEPS / 3_000 * 0.9)
        queue = max(0, queue + ((1_000 * (1 - hits) if queue < room else 0) - 300) / STEPS)
    return hits, queue


def test_problem_4():
    assert cached(0.9, 0) == (0.9, 0)
    assert cached(0, 600) == (0, approx(600 + 10 * 700))
    assert cached(0, 600, room=200)[0] > 0.7
    assert cached(0, 600, newest_first=True)[0] > 0.7
