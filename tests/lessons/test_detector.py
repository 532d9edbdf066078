"""The chart of a failure detector."""

from itertools import pairwise

import pytest

from dslab import DslabError, LogNormal, Prediction, failover, show_detector
from dslab.lessons.detectors.figure import draw_detector
from dslab.protocols.failover.heartbeats import Dial, Rule

RECORDING = failover.recordings.five_minutes()
LOSSY = failover.recordings.record(latency=LogNormal(20, 1), loss=0.1, seconds=20)
FACTOR = Rule(lambda gaps, factor: factor * max(gaps), Dial("Factor", 0.5, 3, 0.1, 1.5, "×"), memory=10)


def test_a_lower_threshold_never_gives_fewer_false_alarms():
    fixed, learning = show_detector(RECORDING).data.trade, show_detector(LOSSY, FACTOR).data.trade
    gaps = RECORDING.gaps[10:]
    assert all(one.false_alarms == sum(gap > ms for gap in gaps) for ms, one in fixed.curve)
    for trade in fixed, learning:
        for (_, lower), (_, higher) in pairwise(trade.curve):
            assert lower.false_alarms >= higher.false_alarms and lower.noticed_after < higher.noticed_after


def test_the_chip_speaks_of_the_picture_while_the_whole_recording_has_false_alarms():
    chart = show_detector(RECORDING)
    chart.set(dial=500)
    assert chart.data.trade.chosen.false_alarms > 0
    assert chart.drawing.captions[-1].chips[0] == ("No false alarm in this picture", True)


def test_a_second_avoids_the_false_alarm_but_not_that_of_a_pause():
    chart = show_detector(RECORDING)
    assert "raised one false alarm. Over 5 minutes, this setting causes 48 false alarms" in chart.drawing.words
    (alarm,) = [wait for wait in chart.data.waits if wait.false_alarm]
    assert alarm.ended <= failover.questions.SHORTER["reveal"] < chart.data.end
    chart.set(dial=1_000)
    assert chart.drawing.words.count("no false alarm") == 2
    crashed = chart.data
    chart.set(paused=True)
    assert chart.data.suspected == crashed.suspected and "only paused" in chart.drawing.words


def test_an_open_question_shows_no_outcome():
    chart = show_detector(RECORDING, predict=Prediction(**failover.questions.SHORTER))
    shown = str([chart.chart[part] for part in ("svg", "words", "captions", "table")])
    assert not any(word in shown for word in ("alarm", "suspects", "notice", "detects", "detect a", "Detection"))


@pytest.mark.parametrize("timeout", [lambda gaps: 0, lambda gaps: 10**7, max, lambda gaps: 2 * max(gaps[-30:])])
def test_any_timeout_can_be_drawn(timeout):
    chart = show_detector(failover.steps.primaries(), timeout)
    for name in failover.steps.RHYTHMS:
        for paused in False, True:
            chart.set(recording=name, paused=paused)
            assert chart.drawing.height <= 400 and draw_detector(chart.data, 280, False).marks
            assert all(len(one.headline) <= 45 and len(one.reason) <= 75 for one in chart.drawing.captions)


def test_the_chart_tells_a_timeout_above_the_limit():
    chart = show_detector(failover.steps.primaries(), lambda gaps: 2 * max(gaps))
    assert [chip.holds for chip in chart.drawing.captions[-1].chips] == [True, True]
    chart.set(recording="recovered")
    assert [chip.holds for chip in chart.drawing.captions[-1].chips] == [True, False]


def test_what_is_wrong_is_said_in_a_sentence():
    assert "returns None" in repr(show_detector(LOSSY, lambda gaps: None))
    for arguments in ([],), ([1, 2],), ([LOSSY, LOSSY],), (LOSSY.up_to(500),), (LOSSY, 250):
        with pytest.raises(DslabError):
            show_detector(*arguments)
