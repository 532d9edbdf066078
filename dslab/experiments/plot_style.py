"""The look of all plots. A picture cannot know the notebook's theme, so it has no background and a middle grey ink."""

from __future__ import annotations

from typing import Any

INK = "#767676"     # a contrast of 4.5 on white, and of 4.1 on JupyterLab's dark theme
STYLE: list[Any] = ["default", {
    **dict.fromkeys(("figure.facecolor", "axes.facecolor"), "none"),
    **dict.fromkeys(("text.color", "axes.edgecolor", "axes.labelcolor", "xtick.color", "ytick.color"), INK),
    "grid.color": INK,
    "font.size": 12,
    "grid.alpha": 0.3,
    "grid.linewidth": 0.6,
    "legend.frameon": False,
}]
