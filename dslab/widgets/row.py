"""Labs side by side, to compare them. On a narrow page, and in the saved picture, they stand below each other."""

from __future__ import annotations

import re
from typing import Any

import ipywidgets

from dslab.sim import DslabError

from .lab import Lab
from .onpage import InCell
from .png import PNG
from .saved import SVG, Bundle, saved

NARROWEST_PX = 380  # of a lab that has a neighbour
GAP_PX = 8
_SIZE = re.compile(r'viewBox="0 0 ([\d.]+) ([\d.]+)"')


class Row(InCell, ipywidgets.Box):
    """A widget that shows labs side by side: `Row(Lab(...), Lab(...))`. Each has its title and its own controls.

    Raises:
        DslabError: there are no arguments, or one of them is not a `Lab`.

    Example:
        >>> from dslab import Lab, Row, raft
        >>> row = Row(Lab(raft.cluster(3), until=500, title="Three"), Lab(raft.cluster(5), until=500, title="Five"))
        >>> [len(lab.trace().servers) for lab in row.children]
        [3, 5]
    """

    _ipython_display_ = None  # as in OnPage

    def __init__(self, *labs: Lab) -> None:
        if not labs or not all(isinstance(lab, Lab) for lab in labs):
            raise DslabError("a Row needs labs, as in Row(Lab(...), Lab(...))")
        columns = f"repeat(auto-fit, minmax(min(100%, {NARROWEST_PX}px), 1fr))"
        layout = ipywidgets.Layout(display="grid", grid_template_columns=columns, grid_gap=f"{GAP_PX}px",
                                   align_items="flex-start", width="100%")
        super().__init__(children=labs, layout=layout, _dom_classes=["dslab-row"])

    def open(self) -> None:
        """Puts it on the page, with its labs."""
        self.layout.open()
        super().open()

    def _repr_mimebundle_(self, **kwargs: Any) -> Bundle:
        """The live widget, and for places without one the pictures and paragraphs of its labs."""
        bundles = [lab._repr_mimebundle_(exclude=[PNG]) for lab in self.children]
        words = "\n\n".join(data["text/plain"] for data, _ in bundles)
        locked = all(about[SVG].get("locked") for _, about in bundles)
        view = {"application/vnd.jupyter.widget-view+json":
                {"version_major": 2, "version_minor": 0, "model_id": self.model_id}}
        for_host = bundles[0][1]    # by which Colab knows that the output needs its manager of custom widgets
        return saved((view, for_host), words, _stacked([data[SVG] for data, _ in bundles]), locked)


def _stacked(pictures: list[str]) -> str:
    """One SVG with these below each other."""
    width = top = 0.0
    placed = []
    for picture in pictures:
        size = _SIZE.search(picture)
        assert size
        inner = picture.replace(' style="max-width:100%;height:auto"', "", 1)
        placed.append(f'<g transform="translate(0 {top:g})">{inner}</g>')
        width, top = max(width, float(size[1])), top + float(size[2]) + GAP_PX
    height = top - GAP_PX
    return (f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width:g} {height:g}" width="{width:g}" '
            f'height="{height:g}" style="max-width:100%;height:auto">{"".join(placed)}</svg>')
