"""The charts about retries: a service after a fault, and services that call each other."""

from __future__ import annotations

import inspect
from collections.abc import Callable
from typing import Any

from dslab.lessons.retries.figure import draw_storm
from dslab.lessons.retries.layers import draw_layers
from dslab.protocols.retries.record import Run
from dslab.sim import DslabError, Trace
from dslab.widgets.charts.chart import Chart, guarded
from dslab.widgets.charts.controls import Choice, Slider, Switch
from dslab.widgets.predict import Prediction

PROTECTIONS = ("none", "retry budget", "load shedding", "both")


def show_storm(case: Callable[..., Run], *, fault: int = 2_000, predict: Prediction | None = None) -> Chart:
    """Returns a chart of the clients' requests and replies while a disk is slow, and after it recovers.

    Args:
        case: the function that simulates the scenario, such as `retries.cases.slow_disk`. If it has an argument
            `tries`, a run without retries is drawn for comparison.
        fault: the initial setting for how long the disk is slow, in ms.
        predict: a question to answer first. With a question, the chart only lets you change how long the disk is slow.
    """
    takes = _parameters(case, "fault", "show_storm(retries.cases.slow_disk)")

    def run(fault: int, protection: str = "none", **tries: int) -> list[Run]:
        given = {"fault": fault, "budget": protection in ("retry budget", "both"),
                 "shedding": protection in ("load shedding", "both")}
        runs = [guarded(lambda: case(**given, **tries))()]
        return [*runs, case(**given, tries=1)] if "tries" in takes and tries != {"tries": 1} else runs

    controls: list[Any] = [Slider("fault", "Slow disk", fault, 100, 5_000, step=100, unit="ms")]
    if predict is None:
        if "tries" in takes:
            controls.append(Slider("tries", "Tries", 3, 1, 5))
        controls.append(Choice("protection", "Protection", "none", PROTECTIONS))
    return Chart(run, draw_storm, controls, predict=predict)


def show_layers(case: Callable[..., Trace]) -> Chart:
    """Returns a chart of how retries multiply along a chain of services.

    `case` is the function that simulates the scenario and returns its trace, normally `retries.layers.one_click`.
    """
    _parameters(case, "only_top", "show_layers(retries.layers.one_click)")
    return Chart(case, draw_layers, [Slider("tries", "Tries", 3, 1, 4), Switch("only_top", "Only the website retries")])


def _parameters(case: object, needed: str, example: str) -> list[str]:
    takes = list(inspect.signature(case).parameters) if callable(case) else []
    if needed not in takes:
        raise DslabError(f"this chart needs a function that produces its runs, as in {example}")
    return takes
