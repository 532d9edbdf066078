"""The phi accrual detector: its definition, what the workshop says about its recordings, and its exercise."""

from math import erfc, exp, log10, sqrt
from statistics import NormalDist, fmean, pstdev, pvariance, stdev

import numpy as np
import pytest

from dslab.check.exercises.feedback import CheckFailed
from dslab.lessons.detectors.phi import judge_phi
from dslab.protocols.failover.heartbeats import FIXED, replay, score
from dslab.protocols.phi_accrual import cases, crossing, detector, timeout


@pytest.mark.parametrize("threshold", [0.1, 1, 3, 12, 17, 100])
def test_phi_has_the_value_of_the_threshold_at_the_crossing(threshold):
    later = erfc((crossing(threshold, 100, 10) - 100) / 10 / sqrt(2)) / 2
    assert -log10(later) == pytest.approx(threshold)


def scored(recording, rule, value):
    return score(recording, replay(recording, rule, value))


def test_each_loss_is_a_false_alarm_and_on_a_steadier_network_even_the_highest_threshold_has_some():
    lossy, steady = cases.one_minute(loss=0.01), cases.one_minute(loss=0.01, slowest=15)
    assert lossy.heard.count(None) == scored(lossy, detector(), 3).false_alarms == 6
    assert scored(lossy, detector(), 12).false_alarms == 0 < scored(steady, detector(), 12).false_alarms


def test_on_a_changing_network_phi_is_quicker_than_any_fixed_timeout_without_false_alarms():
    busy = cases.busy_spell()
    phi, fixed = scored(busy, detector(), 5), scored(busy, FIXED, max(busy.gaps))
    assert phi.false_alarms == fixed.false_alarms == 0
    assert (round(phi.noticed_after), round(fixed.noticed_after)) == (108, 165)


def answer(sd=pstdev, kept=slice(-100, None), chance=lambda threshold: 10**-threshold, then=float):
    return lambda gaps, t: then(NormalDist(fmean(gaps[kept]), max(sd(gaps[kept]), 5)).inv_cdf(1 - chance(t)))


@pytest.mark.parametrize("right", [timeout, answer(stdev), answer(np.std, then=np.float64), answer(then=int)])
def test_right_answers(right):
    assert "x: right" in judge_phi("x", right, seeds=range(30))


@pytest.mark.parametrize(("wrong", "told"), [
    (answer(pvariance), "variance"), (answer(kept=slice(100)), "oldest gaps"),
    (answer(kept=slice(-50, None)), "three values differs"), (answer(chance=lambda t: exp(-t)), "What probability"),
    (answer(then=str), "a number of milliseconds"), (answer(then=print), "`return`"),
    (answer(then=bool), "three values differs"),
])
def test_wrong_answers(wrong, told):
    with pytest.raises(CheckFailed) as failed:
        judge_phi("x", wrong)
    assert told in " ".join(str(failed.value).split())
