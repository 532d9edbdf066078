"""What an output holds that shows a widget: the widget, and a picture and a paragraph for places without it.

In JupyterLab, `labextensions/dslab/saved.js` shows the picture when no kernel has the widget any more.
"""

from __future__ import annotations

from collections.abc import Container
from typing import Any

from .png import PNG, cell_needs_png, encoded_png
from .png import SVG as SVG

Bundle = tuple[dict[str, Any], dict[str, Any]]


def saved(view: Any, words: str, picture: str, locked: bool = False, exclude: Container[str] | None = None) -> Bundle:
    """The output of a widget.

    Args:
        view: what ipywidgets gives for it: data, or data and metadata, or nothing.
        words: a paragraph that says what the picture shows.
        picture: an SVG.
        locked: the widget waits for a prediction, so the picture gives nothing away.
        exclude: as for `_repr_mimebundle_`; no PNG is drawn if it names that type.

    Returns:
        Data and metadata by MIME type; the metadata says of the picture that running the cell plays it.
    """
    data, metadata = view if isinstance(view, tuple) else (view or {}, {})
    about = {"plays": True, **({"locked": True} if locked else {})}
    pictures = {SVG: picture}
    if PNG not in (exclude or ()) and cell_needs_png() and (png := encoded_png(picture)):
        pictures[PNG] = png
    return {**data, "text/plain": words, **pictures}, {**metadata, SVG: about}
