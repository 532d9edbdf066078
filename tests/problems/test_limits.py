"""No answer to a problem runs without end, fills the memory or raises."""

import sys

import pytest

from dslab.check.exercises.feedback import CheckFailed
from dslab.problems import limits
from dslab.problems.problem import WrongFormError
from tests.problems.test_forms import BLANKS

CONSUMER = BLANKS["order-problem-pseudocode.consumer"]


def put_in_order(arrivals):
    handled, waiting, expected = [], set(), {}
    for key, counter in arrivals:
        waiting.add((key, counter))
        while (key, expected.get(key, 0)) in waiting:
            handled.append((key, expected.get(key, 0)))  # the slip: `expected` never advances
    return handled


def spin(arrivals):
    while True:
        pass


def chatter(arrivals):
    while True:
        try:
            print("waiting")
        except Exception:
            continue


class Unprintable:
    def __repr__(self):
        return self.name


def nested(depth):
    value = []
    for _ in range(depth):
        value = [value]
    return value


@pytest.mark.slow
@pytest.mark.skipif(sys.gettrace() is not None, reason="lines are not counted while another tracer runs")
@pytest.mark.parametrize(
    ("function", "line"), [(put_in_order, "expected.get"), (spin, "stopped at line"), (chatter, "print")]
)
def test_an_endless_function_is_stopped_at_its_own_line(function, line, capsys):
    result = CONSUMER.result("consumer", function)
    assert isinstance(result, CheckFailed) and "1,000,000 lines" in str(result) and line in str(result)
    assert len(str(result) + capsys.readouterr().out) < 1000 and sys.gettrace() is None


@pytest.mark.slow
def test_a_rule_that_tries_every_millisecond_is_not_stopped():
    def combine(intervals):
        times = []
        for time in range(min(low for low, _ in intervals), max(high for _, high in intervals) + 1):
            if sum(low <= time <= high for low, high in intervals) >= 2:
                times.append(time)
        return times[0], times[-1]

    assert BLANKS["time-problem-servers.rule"].result("rule", combine) is True


def test_a_function_that_exits_or_recurses_is_only_wrong():
    def recurse(arrivals):
        return recurse(arrivals)

    assert "SystemExit" in str(CONSUMER.result("consumer", lambda arrivals: sys.exit()))
    assert "RecursionError" in str(CONSUMER.result("consumer", recurse))
    assert isinstance(CONSUMER.result("consumer", lambda: None), WrongFormError)


def test_every_blank_refuses_an_answer_that_is_too_large_too_deep_or_unprintable():
    loop = []
    loop.append(loop)
    large, deep = f"{limits.MOST_PARTS:,} values", f"{limits.MOST_LEVELS} levels"
    cases = [(loop, deep), (nested(2000), deep), (Unprintable(), "Write"), (10**5000, "Write")]
    cases += [(answer, large) for answer in (range(10**12), range(10**30), "1, " * 10**6, [0] * 10**6)]
    for blank in BLANKS.values():
        for answer, advice in cases:
            result = blank.result("x", answer)
            assert isinstance(result, WrongFormError) and advice in str(result)


def test_ranges_do_not_get_round_the_limit():
    assert isinstance(BLANKS["placement-problem-fingers.moved"].result("x", "1-9999," * 2000), WrongFormError)
