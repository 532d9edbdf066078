"""Finds the course's cells for *Restore this cell*, where the Jupyter server does not show their file."""

from pathlib import Path

from IPython.display import JSON

from dslab.common.contents import CELLS, read_data


def read_originals() -> JSON | None:
    """Return data/cells.json of the course around the kernel, or else of the package."""
    return JSON(cells) if (cells := read_data(Path.cwd(), CELLS)) else None
