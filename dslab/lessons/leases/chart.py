"""The charts of leases: a writer that pauses, and a writer whose clock drifts."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from dslab.lessons.leases.claims import Leased, read_leases
from dslab.lessons.leases.figure import draw_leases
from dslab.sim import DslabError, Node, Trace
from dslab.widgets.charts.chart import Chart
from dslab.widgets.charts.controls import Slider, Switch
from dslab.widgets.predict import Prediction


def show_leases(case: Callable[..., Trace], storage: type[Node] | None = None, *,
                predict: Prediction | None = None) -> Chart:
    """Returns a chart of a writer that pauses while it holds a lease. You can drag the end of the pause.

    Args:
        case: the function that simulates the scenario and returns its trace, normally `leases.cases.paused`.
        storage: a storage class that checks fencing tokens. A switch in the chart turns the check on and off.
        predict: a question to answer first.
    """
    pause = Slider("pause", "Pause", 10_000, 500, 13_000, step=250, unit="ms")
    others = _switches(True) if storage else [Slider("lease", "Lease", 10_000, 6_000, 15_000, step=1_000, unit="ms")]
    return Chart(_runner(case, storage), draw_leases, [pause, *others], predict=predict)


def show_drift(case: Callable[..., Trace], storage: type[Node]) -> Chart:
    """Returns a chart of a lease holder whose clock runs slow or fast. Initially, the storage accepts every write.

    Args:
        case: the function that simulates the scenario and returns its trace, normally `leases.cases.drifting`.
        storage: a storage class that checks fencing tokens. A switch in the chart turns the check on and off.
    """
    run = _runner(case, storage)
    return Chart(lambda speed, **values: run(rate=speed / 100, **values), draw_leases,
                 [Slider("speed", "c1's clock", 70, 60, 130, step=5, unit="%"), *_switches(False)])


def _switches(check: bool) -> list[Any]:
    return [Switch("check", "Your storage", check), Switch("announce", "Announce tokens", False)]


def _runner(case: Callable[..., Trace], storage: type[Node] | None) -> Callable[..., Leased]:
    if not callable(case) or isinstance(case, type):
        raise DslabError("the first argument must be a case such as leases.cases.paused, without parentheses")

    def run(check: bool = False, **values: Any) -> Leased:
        return read_leases(case(storage, **values) if check else case(**values))

    return run
