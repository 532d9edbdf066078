"""The charts of availability: a chain, a group that may share its power supply, and a student's own design."""

from __future__ import annotations

from collections.abc import Callable
from numbers import Real
from typing import Any

from dslab.sim import DslabError
from dslab.widgets.charts.chart import Chart, guarded
from dslab.widgets.charts.controls import Slider, Switch
from dslab.widgets.predict import Prediction

from .crashes import checked, on_one_supply, run, supply
from .figure import Measured, draw_crashes, percent


def show_long_chain(*, predict: Prediction | None = None) -> Chart:
    """Returns a chart of the availability of a service that needs all its servers, each up 99% of the time.

    `predict` is a question to answer before the result is shown.
    """

    def measure(servers: int) -> Measured:
        return Measured(run((servers, [0.99] * servers)), _needs(servers, servers), room=11)

    return Chart(measure, draw_crashes, [Slider("servers", "Servers", 10, 1, 10)], predict=predict)


def show_group() -> Chart:
    """Returns a chart of the availability of a service that needs k of its n servers, each up 90% of the time."""

    def measure(servers: int, needed: int, shared: bool) -> Measured:
        needed = min(needed, servers)
        design, about = (needed, [0.9] * servers), _needs(needed, servers)
        return Measured([*run(design, on_one_supply), supply()] if shared else run(design), about, room=7)

    return Chart(measure, draw_crashes, [Slider("servers", "Servers", 1, 1, 5), Slider("needed", "Needed", 1, 1, 5),
                                         Switch("shared", "One power supply")])


def show_design(design: Any, availability: Callable[[Any], float]) -> Chart:
    """Returns a chart that compares your `availability(part)` with simulated crashes for each part of `design`.

    A design is a server's availability, such as 0.9, or a pair (k, parts) that works if at least k of its parts do.
    """

    def computed(part: Any) -> str:
        result = guarded(availability)(checked(part))
        if not isinstance(result, Real) or not -1e-9 <= float(result) <= 1 + 1e-9:
            raise DslabError(f"Your function returns {result!r:.40} for {part!r:.80}. The result must be a number from "
                             "0 to 1.")
        return percent(float(result))

    def measure() -> Measured:
        rows = run(checked(design))
        return Measured(rows, "Random crashes give only an estimate.", [computed(row.design) for row in rows])

    return Chart(measure, draw_crashes)


def _needs(needed: int, servers: int) -> str:
    if servers == 1:
        return "The service has one server."
    return f"The service needs {'all' if needed == servers else needed} of its {servers} servers."
