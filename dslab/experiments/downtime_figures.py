"""Times without a leader, from processes and from the simulator, as one row of marks for each."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from statistics import median
from typing import Any

from .plot_style import INK, STYLE

COLOURS = ("#0072B2", "#D55E00", "#009E73", "#CC79A7")
MARKS = ("o", "s", "^", "D")


def figure_downtimes(sources: Mapping[str, Sequence[float] | str], title: str = "") -> Any:
    """Plots how long clusters had no leader, with one row per source, one mark per kill and a line at the median.

    Args:
        sources: maps each row's label to its downtimes in ms, or to a sentence that explains why there are none.
        title: the heading above the figure.

    Returns:
        A matplotlib Figure.
    """
    from matplotlib import style

    from .described_figure import DescribedFigure

    with style.context(STYLE):
        figure = DescribedFigure(figsize=(7.2, 0.9 + 0.55 * len(sources)), layout="constrained")
        axes = figure.subplots()
        figure.description = lines = [f"A plot of the time without a leader, with one mark per kill. {title}"]
        for row, (name, times) in enumerate(sources.items()):
            if isinstance(times, str):
                axes.text(0.02, row, f"{name}: {times}", transform=axes.get_yaxis_transform(), va="center", fontsize=9,
                          wrap=True)
                lines.append(f"{name}: {times}")
                continue
            ordered = sorted(times)
            heights = [row + 0.3 * (i / max(1, len(ordered) - 1) - 0.5) for i in range(len(ordered))]
            axes.plot(ordered, heights, MARKS[row % len(MARKS)], color=COLOURS[row % len(COLOURS)], markersize=4,
                      markerfacecolor="none")
            middle = median(ordered)
            lines.append(f"{name}: median {middle:.0f} ms, from {ordered[0]:.0f} to {ordered[-1]:.0f} ms, "
                         f"sample size {len(ordered)}.")
            axes.vlines(middle, row - 0.3, row + 0.3, color=INK)
            axes.annotate(f"{middle:.0f}", (middle, row - 0.3), ha="center", va="bottom", fontsize=9)
        axes.set_yticks(range(len(sources)), [name if not isinstance(t, str) else "" for name, t in sources.items()])
        axes.set_ylim(len(sources) - 0.4, -0.6)
        axes.set_xlim(left=0)
        axes.set_xlabel("ms without a leader (line: median)")
        axes.set_title(title, fontsize=12)
    return figure
