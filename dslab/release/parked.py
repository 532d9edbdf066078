"""Keeps a student's cells from a part that the course has dropped: at the notebook's end, where they do not run."""

from __future__ import annotations

import re
from typing import Any

from dslab.release.cells import Cell, exercise_of, has_name, id_from, new_cell

_TITLE = re.compile(r"^## +(.*)", re.MULTILINE)
_HEADING = """## Your work on “{title}”

This part is no longer in the course. Your cells are kept below, but they are neither run nor marked.
If the part returns, `python -m dslab update` puts them back."""


def part_title(cell: Cell) -> str:
    """Return the title of the course's part that this cell begins; "" for any other cell."""
    is_ours = cell["cell_type"] == "markdown" and has_name(cell) and not exercise_of(cell)  # not a written page
    found = _TITLE.search(cell["source"]) if is_ours else None
    return found[1] if found else ""


def origin_of(cell: Cell) -> dict[str, Any]:
    """Return what `park` has noted about a cell; nothing if it is not parked."""
    origin = cell["metadata"].get("dslab", {}).get("parked")
    is_whole = isinstance(origin, dict) and {"part", "below", "id", "cell_type", "metadata"} <= origin.keys()
    return origin if is_whole else {}


def park(cell: Cell, part: str, below: str) -> Cell:
    """Turn code into raw text, and note the ids of its part's first cell and of the course's cell above it."""
    origin = {"part": part, "below": below} | {name: cell[name] for name in ("id", "cell_type", "metadata")}
    text = new_cell("raw", cell["source"]) if cell["cell_type"] == "code" else cell
    return text | {"id": id_from(part + cell["id"] + cell["source"]), "metadata": {"dslab": {"parked": origin}}}


def heading_for(first: Cell) -> Cell:
    """Make the cell that stands above the parked cells of the part that begins with `first`."""
    return park(new_cell("markdown", _HEADING.format(title=part_title(first))), first["id"], "")


def restore(cell: Cell) -> Cell | None:
    """Undo `park`, but keep the present text. Return None for a heading in which the student has written nothing."""
    origin = origin_of(cell)
    if not origin["below"] and origin["id"] == id_from(cell["source"]):
        return None
    restored = new_cell("code", cell["source"]) if origin["cell_type"] == "code" else cell
    return restored | {"id": origin["id"], "metadata": origin["metadata"]}
