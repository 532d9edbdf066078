"""A saved picture as a PNG, for LaTeX and other places that cannot draw an SVG.

Drawing one takes longer than all else in a lab's cell. So a cell draws one only in a front end without our extension.
The build draws those of the shipped notebooks, and the export to PDF those that it lacks.
"""

from __future__ import annotations

import importlib.util
import io
import re
from base64 import b64decode, b64encode
from collections.abc import Iterator
from functools import lru_cache
from pathlib import Path
from typing import Any

from dslab.common.notebook_host import current_host, current_request, has_extension

PNG = "image/png"
SVG = "image/svg+xml"
FONTS = ("DejaVuSans", "DejaVuSans-Bold", "DejaVuSansMono", "DejaVuSansMono-Bold")
COLOURS = 64    # a palette makes the file about a third as large
# A drawing as authoring/pictures.py writes it.
_DRAWING = re.compile(r'<img src="data:image/svg\+xml;base64,([\w+/=]+)" alt="[^"]*">(?=<figcaption>)')


def png_of(svg: str) -> bytes | None:
    """The picture on white, in matplotlib's fonts so that it is the same everywhere; None if it cannot be drawn."""
    try:
        import resvg_py
        from PIL import Image
    except ImportError:     # as in a Python that runs in a browser
        return None
    matplotlib = importlib.util.find_spec("matplotlib")     # importing it would take longer than drawing
    if matplotlib is None or matplotlib.origin is None:
        return None
    folder = Path(matplotlib.origin).parent / "mpl-data" / "fonts" / "ttf"
    try:
        drawn = resvg_py.svg_to_bytes(
            svg, background="white", skip_system_fonts=True, font_files=[str(folder / f"{one}.ttf") for one in FONTS],
            font_family="DejaVu Sans", sans_serif_family="DejaVu Sans", monospace_family="DejaVu Sans Mono")
    except ValueError:      # a title with a character that XML forbids must not cost the lab
        return None
    image = Image.open(io.BytesIO(drawn)).convert("RGB").quantize(COLOURS, Image.Quantize.FASTOCTREE)
    image.putpalette([255 if value > 250 else value for value in image.getpalette() or ()])     # white stays white
    file = io.BytesIO()
    image.save(file, "png")
    return file.getvalue()


@lru_cache(maxsize=32)
def encoded_png(svg: str) -> str:
    """Returns the PNG as a notebook stores it, or "" if it cannot be drawn."""
    return b64encode(png_of(svg) or b"").decode()


def cell_needs_png() -> bool:
    """Whether the running cell's output goes to a person whose editor may not show the SVG."""
    if has_extension():     # which shows it, even in an untrusted notebook
        return False
    if current_host() != "jupyter":
        return True
    return bool(current_request().get("content", {}).get("allow_stdin"))    # nbclient and nbval allow no input


def saved_pictures(notebook: Any) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yields the SVG of each widget in a notebook, with the data of its output."""
    for cell in notebook.get("cells", ()):
        for output in cell.get("outputs", ()):
            if SVG in output.get("data", {}) and output.get("metadata", {}).get(SVG, {}).get("plays"):
                yield "".join(output["data"][SVG]), output["data"]      # a file has a list of lines


def add_pngs(notebook: Any) -> None:
    """Draws the PNGs that the widgets in a notebook lack."""
    for svg, data in saved_pictures(notebook):
        if PNG not in data and (png := encoded_png(svg)):
            data[PNG] = png


def prefer_png(notebook: Any, resources: Any) -> tuple[Any, Any]:
    """A step of nbconvert's export to LaTeX, which would ask for Inkscape even where a PNG lies beside an SVG."""
    add_pngs(notebook)
    for number, cell in enumerate(notebook.cells):
        if cell.cell_type == "markdown":
            _attach_drawings(cell, number)
            cell.source = re.sub(r"(?m)^\*\*.*\n(?=- )", r"\g<0>\n", cell.source)   # pandoc needs a gap before a list
        for output in cell.get("outputs", ()):
            if PNG in output.get("data", {}):
                output.data.pop(SVG, None)
    return notebook, resources


def _attach_drawings(cell: Any, number: int) -> None:
    """The export drops an image that is written in HTML, but keeps an attachment. It would unfold a text form."""
    cell.source = re.sub(r"<details>.*</details>(?=</figcaption>)", "", cell.source)
    for drawing in _DRAWING.finditer(cell.source):
        if png := encoded_png(b64decode(drawing[1]).decode()):
            name = f"drawing-{number}-{drawing.start()}.png"
            cell["attachments"] = {**cell.get("attachments", {}), name: {PNG: png}}
            width = 90 if f'dslab-run">{drawing[0]}' in cell.source else 60
            cell.source = cell.source.replace(drawing[0], f"![](attachment:{name}){{width={width}%}}")
