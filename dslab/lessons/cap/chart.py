"""The chart of two stores under a partition that the student chooses."""

from __future__ import annotations

from collections.abc import Callable

from dslab.lessons.cap.figure import draw_cut
from dslab.protocols.shop.record import Compared, Cut
from dslab.sim import DslabError
from dslab.widgets.charts.chart import Chart
from dslab.widgets.charts.controls import Choice, Slider
from dslab.widgets.predict import Prediction

NOBODY = "nobody"


def show_cut(pair: Callable[[Cut | None], Compared], *, cut_off: str = NOBODY,
             predict: Prediction | None = None) -> Chart:
    """Returns a chart that compares the replies of two stores to the same requests during the same partition.

    Args:
        pair: the stores to compare, from `shop.comparison.two_stores()` or `shop.comparison.two_shops(decide)`.
        cut_off: the server that the partition cuts off: "n1", "n2", "n3" or "nobody". You can choose another in the
            chart's menu *Cut off*.
        predict: a question that must be answered before the run can be played.
    """
    if not callable(pair):
        raise DslabError("show_cut needs two stores to compare, such as shop.comparison.two_stores()")
    return Chart(lambda server, begin, end: pair(None if server == NOBODY else Cut(server, begin, end)), draw_cut, [
        Choice("server", "Cut off", cut_off, (NOBODY, "n1", "n2", "n3")),
        Slider("begin", "From", 1_500, 500, 2_500, step=500, unit="ms"),
        Slider("end", "To", 4_000, 3_000, 4_500, step=500, unit="ms"),
    ], predict=predict)
