"""Gives a plot a text equivalent, which is read from the plotted data."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, Any

import numpy as np

if TYPE_CHECKING:
    from matplotlib.axes import Axes

MOST_POINTS = 13  # a longer series is sampled, because somebody has to listen to it


def __getattr__(name: str) -> Any:
    """Creates `DescribedFigure` on first use, because experiments must load without matplotlib."""
    if name != "DescribedFigure":
        raise AttributeError(name)
    from matplotlib.figure import Figure

    return globals().setdefault(name, type(name, (_Described, Figure), {"__module__": __name__}))


class _Described:
    """A figure whose notebook output has alternative text. `description` replaces the text read from its axes."""

    description: Sequence[str] = ()

    def _repr_mimebundle_(self: Any, **_: Any) -> tuple[dict[str, Any], dict[str, Any]]:
        lines = self.description or [line for axes in self.axes for line in _describe_axes(axes)]
        # Not in text/plain, which must be the same in every build, even if the plot shows real measurements.
        return {}, {"image/png": {"alt": "\n".join([*lines, self.get_supxlabel()]).strip()}}


def _describe_axes(axes: Axes) -> Iterator[str]:
    """Yields the axes' labels, then each series. A label that starts with "_ " is spoken but is not in the legend."""
    scale = ", on a logarithmic axis" if axes.get_xscale() == "log" else ""
    yield " ".join(f"A plot of “{axes.get_ylabel()}” against “{axes.get_xlabel()}”{scale}. {axes.get_title()}".split())
    labels = {line: str(line.get_label()).removeprefix("_ ") for line in axes.lines}
    names = {line: f" for {label}" for line, label in labels.items() if not label.startswith("_")}
    by_colour = {line.get_color(): name for line, name in names.items()}
    for line in axes.lines:
        points = np.asarray(line.get_xydata())
        if not len(points) or line.get_transform() is not axes.transData:  # a legend entry, or a rule across the plot
            continue
        name = names.get(line) or by_colour.get(line.get_color(), "")
        if len(points) > MOST_POINTS:
            name += f", {MOST_POINTS} of {len(points)} points"
            points = points[np.linspace(0, len(points) - 1, MOST_POINTS, dtype=int)]
        kind = "Markers" if line.get_linestyle() == "None" else "Line"
        yield f"{kind}{name}: {'; '.join(f'{_round(y)} at {_round(x)}' for x, y in points)}."


def _round(value: float) -> str:
    return f"{value:.0f}" if abs(value) >= 100 else f"{value:.4g}"
