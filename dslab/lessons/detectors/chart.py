"""The chart of a failure detector: any rule on any recording of heartbeats."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import cache
from numbers import Real
from typing import Any

from dslab.lessons.detectors.detection import Detection, Trade, detect, scene_of
from dslab.lessons.detectors.figure import draw_detector
from dslab.protocols.failover.heartbeats import FIXED, LEARNING, Dial, Recording, Rule, Score, replay, score
from dslab.sim import DslabError
from dslab.sim.system import A_DAY
from dslab.widgets.charts.chart import Chart, guarded
from dslab.widgets.charts.controls import Choice, Slider, Switch
from dslab.widgets.predict import Prediction

POINTS = 18       # of a curve, at most


def show_detector(heartbeats: Recording | Sequence[Recording], rule: Rule | Callable[[list[int]], float] = FIXED, *,
                  predict: Prediction | None = None) -> Chart:
    """Returns a chart of when n2's failure detector suspects n1, and how often it is wrong.

    Args:
        heartbeats: a recording of n1's heartbeats, or several with different names to choose from.
        rule: a `Rule`, or a function that takes the gaps between heartbeats so far and returns a timeout in ms. An
            adjustable rule gets a slider, and a curve that compares its settings.
        predict: a question that must be answered first.

    Raises:
        DslabError: an argument is invalid.
    """
    recordings, checked = _by_name(heartbeats), checked_rule(rule)
    first = next(iter(recordings))

    @cache
    def scored(name: str, which: Rule, value: float) -> Score:
        return score(recordings[name], replay(recordings[name], which, value))

    def trade(name: str, dial: Dial, value: float) -> Trade:
        curve = [(one, scored(name, checked, one)) for one in _values(dial)]
        fixed, sent = [], recordings[name].sent
        if checked is not FIXED:        # the fixed timeouts that notice a crash as soon as this rule does
            offset = A_DAY - scored(name, FIXED, A_DAY).noticed_after
            fixed = [scored(name, FIXED, round(one.noticed_after + offset)) for _, one in curve]
        return Trade(dial, value, sent[-1] - sent[0], scored(name, checked, value), curve, fixed)

    def run(paused: bool, dial: float = 0, recording: str = first) -> Detection:
        costs = trade(recording, checked.dial, dial) if checked.dial else None
        return detect(recordings[recording], checked, costs, paused)

    controls: list[Any] = [Choice("recording", "Heartbeats", first, tuple(recordings))] if len(recordings) > 1 else []
    if dial := checked.dial:
        controls.append(Slider("dial", dial.label, dial.value, dial.low, dial.high, step=dial.step, unit=dial.unit))
    return Chart(run, draw_detector, [*controls, Switch("paused", "n1 only pauses")], predict=predict)


def _values(dial: Dial) -> list[float]:
    steps = round((dial.high - dial.low) / dial.step)
    return sorted({dial.low + round(steps * point / (POINTS - 1)) * dial.step for point in range(POINTS)})


def _by_name(heartbeats: Any) -> dict[str, Recording]:
    given = list(heartbeats) if type(heartbeats) in (list, tuple) else [heartbeats]
    if not given or not all(isinstance(one, Recording) for one in given):
        raise DslabError("show_detector needs recorded heartbeats, such as failover.recordings.record()")
    if any(len(one.gaps) <= LEARNING or len(one.up_to(scene_of(one)[1]).gaps) < LEARNING for one in given):
        raise DslabError(f"a detector needs more than {LEARNING} gaps before the crash; record for longer")
    if len({one.name for one in given}) < len(given):
        raise DslabError("two recordings have the same name; give each a unique name")
    return {one.name: one for one in given}


def checked_rule(rule: Any) -> Rule:
    """The rule, stopped if it never returns or gives something that is no time."""
    if rule is FIXED:
        return FIXED
    if not isinstance(rule, Rule) and not callable(rule):
        raise DslabError(f"show_detector needs a function that chooses the timeout, not {rule!r:.40}")
    whole = rule if isinstance(rule, Rule) else Rule(lambda gaps, _: rule(gaps))
    choose = guarded(whole.timeout)

    def timeout(gaps: list[int], value: float) -> float:
        ms: Any = choose(gaps, value)
        if isinstance(ms, bool) or not isinstance(ms, Real) or not 0 <= float(ms) < A_DAY:
            raise DslabError(f"Your function returns {ms!r:.40}, but a timeout must be a number of milliseconds "
                             "between 0 and one day.")
        return float(ms)

    return whole._replace(timeout=timeout)
