"""Failover: what the lesson says about its runs and recordings, and which timeouts the exercise accepts."""

import statistics
from functools import partial

import pytest

from dslab import CheckFailed, Lab, LogNormal, Network, check_trace, simulate
from dslab.lessons.detectors.timeouts import judge_timeouts
from dslab.protocols import failover
from dslab.protocols.failover import cases, recordings, steps
from dslab.protocols.failover.heartbeats import FIXED, Rule, heartbeats_of, replay, score
from dslab.sim import DeterminismError
from dslab.sim.case import at
from dslab.view import narrate, read
from tests.faults.stories import story_lines
from tests.fixtures import failover_cases


def mean(gaps):
    return sum(gaps) / len(gaps)


def twice_the_longest(gaps):
    return 2 * max(gaps[-30:])


def outcome(schedule, until=4_000, **options):
    trace = simulate(failover.cluster(**options), seed=1, schedule=schedule, until=until)
    state = trace.state_at(len(trace.events) - 1)
    confirmed = "".join(sorted(order["command"] for order in trace.history if order["result"]))
    broken = [verdict.name for verdict in check_trace(trace) if verdict.status == "violated"]
    return confirmed, state["n1"]["has"], state["n2"]["has"], broken


@pytest.mark.parametrize("timeout", [failover.TIMEOUT, twice_the_longest])
def test_a_crash_loses_a_confirmed_order_and_a_pause_splits_the_brain(timeout):
    assert outcome(cases.ORDERS, timeout=timeout) == ("abcdef", "abcdef", "abcdef", [])
    assert outcome(cases.ORDERS, cases.CONFIRMED, timeout=timeout) == ("ab", "ab", "a", [])
    assert outcome(failover_cases.LOST_ORDER, timeout=timeout) == ("abdf", "ab", "adf", ["nothing_lost"])
    assert outcome(cases.SPLIT_BRAIN, timeout=timeout) == ("abcdef", "abcde", "adf", ["one_primary"])
    assert outcome([*cases.ORDERS, at(1_201, "crash", node="n1")], timeout=timeout)[2:] == ("abdf", [])


FACTORS = [2]


def test_a_function_may_read_a_global_list_or_be_a_partial_that_holds_none():
    def choose(gaps, factors):
        return factors[0] * max(gaps)

    for timeout in lambda gaps: FACTORS[0] * max(gaps), partial(choose, factors=(2,)):
        assert outcome(cases.ORDERS, timeout=timeout) == ("abcdef", "abcdef", "abcdef", [])
    with pytest.raises(DeterminismError, match="the same list"):
        outcome(cases.ORDERS, timeout=partial(choose, factors=FACTORS))


def test_the_lab_tells_who_confirms_and_who_takes_over():
    trace = simulate(failover.cluster(), seed=1, schedule=cases.SPLIT_BRAIN, until=4_000)
    said = dict(narrate(read(trace)).values())
    assert {"n2 learns of order `a`", "n2 takes over as the primary"} <= set(said)
    assert said["n1 confirms order `b` to c1"].startswith("n2 does not have it yet")
    assert said["n1 confirms order `c` to c2"].startswith("n2 also believes")
    assert not any("…" in fact + reason for fact, reason in said.items())


def test_the_numbers_of_the_prediction():
    recording = recordings.five_minutes()
    assert recording.sent == tuple(range(0, 300_000, 100)) and None not in recording.heard
    assert [score(recording, replay(recording, FIXED, ms)).false_alarms for ms in (250, 1_000)] == [48, 0]
    assert FIXED.dial.value == failover.TIMEOUT == 250


@pytest.mark.parametrize("seed", range(10))
def test_a_replay_suspects_when_the_simulated_backup_takes_over(seed):
    def rule(gaps):
        return 1.4 * max(gaps[-20:])

    system = failover.cluster(timeout=rule).replace(network=Network(LogNormal(20, 0.7), fifo=True))
    trace = simulate(system, seed=seed, schedule=[at(6_050, "crash", node="n1")], until=9_000)
    (takeover,) = [event.time_us / 1_000 for event in trace.events if event.detail == "silence"]
    waits = replay(heartbeats_of(trace), Rule(lambda gaps, _: rule(gaps)))
    first = next(wait for wait in waits if wait.false_alarm or wait.ended is None)
    assert takeover == pytest.approx(first.since + first.timeout, abs=0.51)


def test_the_mean_time_to_notice_is_that_of_crashes_at_every_moment():
    recording = recordings.record(latency=LogNormal(20, 1), loss=0.2, seconds=8)
    waits = replay(recording, FIXED, 150)
    crashes = range(recording.sent[recording.heard.index(waits[0].since)] + 5, recording.sent[-1], 10)
    times = [max(0, recording.up_to(crash).arrivals[-1] + 150 - crash) for crash in crashes]
    assert score(recording, waits).noticed_after == pytest.approx(mean(times), abs=0.1)


def test_the_primaries_are_as_the_statement_says():
    assert [(one.name, one.limit) for one in steps.primaries()] == [
        ("fast", 100), ("slow", 2_500), ("busy", 1_500), ("recovered", 350)]
    fast, slow, busy, recovered = every = [one.gaps for one in steps.primaries()]
    assert all(gaps[i] <= 1.2 * max(gaps[i - 10:i]) for gaps in every for i in range(10, len(gaps)))
    for gaps, usual in (fast, 20), (slow, 1_000), (recovered[-100:], 100), ([g for g in busy if g < 370], 100):
        assert gaps == pytest.approx([usual] * len(gaps), rel=0.15)
    assert all(370 <= max(busy[i - 10:i]) <= 510 for i in range(10, len(busy) + 1))
    assert recovered[:-100] == busy[:40] and len(recovered) == steps.RHYTHMS["recovered"].settled


@pytest.mark.slow
@pytest.mark.parametrize("answer", [
    twice_the_longest,
    lambda gaps: 1.2 * max(gaps[-10:]),
    lambda gaps: max(gaps[-100:]) + mean(gaps),
    lambda gaps: 1.25 * max(gaps[-20:]) + 50,
    lambda gaps: 1.3 * mean(gaps[-50:]) + 4 * statistics.pstdev(gaps[-50:]),
    lambda gaps: 2 * max(gap * 0.98**age for age, gap in enumerate(reversed(gaps))),
])
def test_right_answers(answer):
    assert judge_timeouts("x", answer, steps, seeds=[None, 7]).startswith("x: right.")


def remembering(gaps, seen=[0]):  # noqa: B006
    seen[0] = max(seen[0], *gaps)
    return 2 * seen[0]


WRONG = [
    (mean, "about the mean gap"),
    (max, "longer than any"),
    (lambda gaps: 250, "at most 100 ms"),
    (lambda gaps: 90, "shorter than every gap"),
    (lambda gaps: -1, "shorter than every gap"),
    (lambda gaps: 2.4 * mean(gaps), "was already"),
    (lambda gaps: 3 * mean(gaps), "at most 2500 ms"),
    (lambda gaps: 2 * gaps[-1], "was already"),
    (lambda gaps: 2 * max(gaps[-5:]), "was already"),
    (lambda gaps: 2 * max(gaps), "Which part of"),
    (lambda gaps: 2 * max(gaps[:10]), "Which part of"),
    (lambda gaps: mean(gaps) + 4 * statistics.pstdev(gaps), "old gaps"),
    (lambda gaps: max(gaps[-20:]) + 75, "20% longer"),
    (lambda gaps: mean(gaps[-50:]) + 4 * statistics.pstdev(gaps[-50:]), "20% longer"),
    (lambda gaps: 2 * sorted(gaps)[int(0.9 * len(gaps))], "from a running primary"),
    (lambda gaps: None, "reach a `return`"),
    (lambda gaps: True, "how many milliseconds"),
    (lambda gaps: 2 * gaps, "how many milliseconds"),
    (lambda gaps: float("nan"), "how many milliseconds"),
    (lambda gaps: float("inf"), "how many milliseconds"),
    (lambda gaps: gaps[-30], "only 10 items"),
    (remembering, "besides `gaps`"),
    (250, "must be a function"),
]


@pytest.mark.parametrize(("answer", "words"), WRONG)
def test_wrong_answers(answer, words):
    with pytest.raises(CheckFailed) as failed:
        judge_timeouts("x", answer, steps)
    assert words in " ".join(str(failed.value).split())


def test_a_copy_of_the_table_fails_at_other_speeds():
    def table(gaps):
        longest = max(gaps[-10:])
        return 100 if longest < 50 else 350 if longest < 150 else 1_500

    with pytest.raises(CheckFailed, match=r"8 times as\s+long"):
        judge_timeouts("x", table, steps)
    with pytest.raises(CheckFailed):
        judge_timeouts("x", table, steps, seeds=[7])


def test_an_unanswered_function_that_the_answer_calls_is_named():
    def longest_gap(gaps):
        raise NotImplementedError

    assert "longest_gap" in judge_timeouts("x", lambda gaps: 2 * longest_gap(gaps), steps)


def test_a_replaced_primary_is_told_to_be_unaware():
    lab = Lab(failover.cluster(), schedule=failover.cases.SPLIT_BRAIN, until=3_000)
    assert any("n1 resumes, unaware that n2 took over" in line for line in story_lines(lab, lab._tree[lab.branch]))


@pytest.mark.parametrize("faults", [[], [at(1_110, "crash", node="n2"), at(1_600, "restart", node="n2")]])
def test_a_slow_confirmation_is_blamed_on_the_backup_only_if_it_was_down(faults):
    schedule = sorted([*failover.cases.ORDERS[:2], *faults], key=lambda action: action["at"])
    lab = Lab(failover.synchronous.cluster(), schedule=schedule, until=2_000)
    (told,) = (line for line in story_lines(lab, lab._tree[lab.branch]) if "c1's order b is confirmed" in line)
    assert ("n2 was down" in told) == bool(faults)
