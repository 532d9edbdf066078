"""Retries that keep a service down: the numbers of the lesson, and the judge of the exercise."""

from __future__ import annotations

import itertools
import random
import time
from random import uniform

import pytest

from dslab.check.exercises.feedback import CheckFailed
from dslab.lessons.retries.judge import judge_retries
from dslab.protocols import retries
from dslab.protocols.retries.cases import FAULT_AT, slow_disk, slow_disk_with
from dslab.protocols.retries.runs import run
from dslab.sim import check_repeatable


def careful(tries):
    return uniform(0.5, 1.5) * 1000 * 2**tries if tries < 4 else None


def rate(ran, start, end):
    return sum(start <= one.sent < end for one in ran.requests) * 1000 / (end - start)


def queue(ran, at):
    return sum(one.queued[0] <= at < one.queued[1] for one in ran.requests)


def tipping_point(case, **options):
    return next(fault for fault in range(1_200, 5_001, 100) if case(fault, **options).recovered is None)


def judged(answer, **options):
    return judge_retries("care", answer, retries.steps, **options)


@pytest.mark.slow
@pytest.mark.parametrize("shedding", [False, True])
def test_what_the_clients_note_agrees_with_the_trace(shedding):
    system = retries.service(slow=(200, 2_000), shedding=shedding, waits=((0, 300), (150,)))
    trace, ran = check_repeatable(system, seed=3, until=4_000), run(system, seed=3, until=4_000)
    sent = {m.fields["number"]: m.sent_us for m in trace.messages if m.type == "Request"}
    in_time = {m.fields["number"] for m in trace.messages
               if m.type == "Reply" and m.end_us and m.end_us - sent[m.fields["number"]] < 1_000_000}
    assert in_time == {number for number, one in enumerate(ran.requests) if one.fate == "useful"}
    for at in range(250, 4_000, 500):
        last = max(event.id for event in trace.events if event.time_us <= at * 1000)
        assert queue(ran, at) == trace.state_at(last)["s1"]["waiting"]
    for user, waits in zip(ran.users, itertools.cycle([(0, 300), (150,)])):
        gaps = [round(later.sent - one.ended) for one, later in itertools.pairwise(user.tries)]
        assert gaps == list(waits[:len(gaps)])


@pytest.mark.slow
def test_two_slow_seconds_keep_the_service_down_but_only_with_retries():
    ran, once = slow_disk(until=90_000), slow_disk(tries=1)
    assert 100 < queue(ran, FAULT_AT + 2_000) < queue(ran, 60_000) < queue(ran, 90_000)
    assert not any(one.fate == "useful" for one in ran.requests if one.sent > FAULT_AT + 2_000)
    assert rate(ran, 10_000, 90_000) == pytest.approx(180, rel=0.03)
    assert once.recovered < 10_000 and queue(once, 10_000) < 5
    assert all(a.tries[0].sent == b.tries[0].sent for a, b in zip(ran.users, once.users))


@pytest.mark.slow
@pytest.mark.parametrize("seed", [1, 2, 3])
def test_beyond_the_tipping_point_each_protection_helps(seed):
    tips = tipping_point(slow_disk, seed=seed)
    assert slow_disk(tips - 100, seed=seed).recovered is not None
    assert seed != 1 or tips == 1_500, "the lesson names this number"
    for fault, protection in itertools.product([tips, 5_000], ["budget", "shedding"]):
        assert slow_disk(fault, seed=seed, **{protection: True}).recovered is not None


@pytest.mark.slow
def test_three_slow_seconds():
    twice, budget, shedding = slow_disk(3_000, 2), slow_disk(3_000, budget=True), slow_disk(3_000, shedding=True)
    assert slow_disk(3_000, 1).recovered and twice.recovered is None
    assert rate(twice, 6_000, 20_000) == pytest.approx(120, rel=0.05)
    meanwhile = sum(5_000 <= user.tries[0].sent < 8_000 for user in budget.users) / 3
    assert rate(budget, 5_000, 8_000) / meanwhile == pytest.approx(66 / 60, abs=0.01)
    assert shedding.recovered < budget.recovered and queue(shedding, 5_000) in (19, 20)
    assert not any(all(user.served for user in ran.users[:600]) for ran in (budget, shedding))


@pytest.mark.slow
def test_backoff_moves_the_tipping_point_but_does_not_lessen_the_storm():
    own = slow_disk_with(lambda tries: careful(tries) if tries < 3 else None)
    assert tipping_point(own) > tipping_point(slow_disk)
    assert rate(own(5_000), 15_000, 30_000) == pytest.approx(180, rel=0.05)
    assert own(5_000, budget=True).recovered and own(5_000, shedding=True).recovered


@pytest.mark.parametrize("answer", [
    careful,
    lambda tries: random.randint(1_000, 3_000) if tries < 3 else None,
    lambda tries: random.random() * min(8_000, 500 * 2**tries) if tries <= 5 else None,
    lambda tries: 500 * 2**tries + uniform(0, 1_000) if tries < 4 else None,
    lambda tries: uniform(3_000, 9_000) if tries == 1 else None,
])
def test_right_answers(answer):
    assert judged(answer, seeds=[7]).startswith("care: right. ")


@pytest.mark.slow
@pytest.mark.parametrize(("answer", "said"), [
    (lambda tries: None, "returned None after the first try"),
    (lambda tries: float("inf"), "an hour or more"),
    (lambda tries: 10**400, "an hour or more"),
    (lambda tries: uniform(0, 2_000), "keep it down"),
    (lambda tries: 2_000 if tries < 10 else None, "keep it down"),
    (lambda tries: uniform(0, 1_000 * 3**tries), "did not give up"),
    (lambda tries: 0 if tries < 3 else None, "still down at the last try"),
    (lambda tries: 0 if tries < 5 else None, "retry at once"),
    (lambda tries: 1_000 * 2**tries if tries < 4 else None, "come back together"),
    (lambda tries: random.seed(4) or careful(tries), "come back together"),
    (lambda tries: uniform(0, 2**tries) if tries < 5 else None, "seconds or in milliseconds"),
    (lambda tries: 2_000 + uniform(0, 50) if tries < 4 else None, "spread their retries"),
    (lambda tries: tries < 3, "which one means giving up"),
    (lambda tries: -1, "0 or more"),
    (lambda tries: float("nan"), "0 or more"),
    (lambda tries: (100, 200), "single number"),
    (lambda tries: [100, 200][tries], "raises IndexError"),
    (lambda tries: time.sleep(tries), "calls `sleep`"),  # a student's mistake, which the check must name
    (lambda tries: random.Random().uniform(0, 9_000), "cannot be reproduced"),
    (lambda tries, calls=itertools.count(): next(calls), "cannot be reproduced"),  # noqa: B008
    (1_000, "must be a function"),
])
def test_wrong_answers(answer, said):
    with pytest.raises(CheckFailed) as failed:
        judged(answer)
    assert said in " ".join(str(failed.value).split())


def test_the_statement_names_these_numbers():
    steps = retries.steps
    assert steps.Trial()[1:] == (3_000, 12_000, 200, 95) and (steps.USERS, steps.IN_TIME) == (15, 20_000)
    assert (retries.CAPACITY, retries.SLOW_WORK / retries.WORK, retries.ROOM) == (100, 10, 20)


def test_random_waits_repeat_and_leave_the_module_as_it_was():
    first = retries.waits.drawn(careful)
    random.random()
    before = random.getstate()
    assert retries.waits.drawn(careful) == first and random.getstate() == before
    assert len(set(first)) == retries.waits.CLIENTS
