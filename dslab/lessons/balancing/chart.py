"""Policies of a load balancer side by side, on the same requests."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

from dslab.lessons.balancing.figure import draw_balancer
from dslab.view.charts.drawing import Caption, Drawing
from dslab.widgets.charts.chart import Chart
from dslab.widgets.charts.controls import ChartError, Slider
from dslab.widgets.predict import Prediction


def show_policies(scene: Any, *policies: Callable[..., Any], predict: Prediction | None = None) -> Chart:
    """Returns a chart that compares the queues and response times of load-balancing policies on the same requests.

    Args:
        scene: one of `dslab.balancing.scenes`, such as `OLD_REPORTS`.
        policies: one or two functions that choose a server for each request, such as `least_loaded`.
        predict: a question that must be answered first.
    """
    if not hasattr(scene, "sliders") or len(policies) not in (1, 2) or not all(map(callable, policies)):
        raise ChartError("show_policies needs a scene and one or two functions, as in "
                         "show_policies(scenes.OLD_REPORTS, least_loaded, pick)")
    titles = [getattr(policy, "__name__", "<lambda>").replace("<lambda>", "your function") for policy in policies]

    def run(**values: float) -> tuple[list[Any], list[Caption]]:
        runs = [scene.run(policy, **values) for policy in policies]
        panels = (" in A", " in B") if len(runs) > 1 else ("",)
        headline, reason = (sentence.format(" and ".join(score(one) + panel for one, panel in zip(runs, panels)))
                            for sentence, score in scene.result)
        return ([one.served._replace(title=title) for one, title in zip(runs, titles)],
                [Caption(*(text.format(**values) for text in scene.opening)),
                 Caption(headline, reason, scene.duration)])

    def draw(data: tuple[list[Any], list[Caption]], width: int, asking: bool) -> Drawing:
        served, captions = data
        drawing = draw_balancer(served, width, asking, captions=captions[:1] if asking else captions)
        return drawing if asking else replace(drawing, at=scene.duration)      # at the very end, all queues are empty

    return Chart(run, draw, [Slider(*slider) for slider in scene.sliders], predict=predict)
