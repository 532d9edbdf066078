"""Notebooks and their cells as plain JSON data."""

from __future__ import annotations

import hashlib
import json
import re
from typing import Any

from dslab.grading.reading import regions

Cell = dict[str, Any]  # its "source" is one string
Notebook = dict[str, Any]

COLAB_TITLE = "# @title "
_RANDOM_ID = re.compile(r"[0-9a-f]{8}[0-9a-f-]*|")


def parse(data: bytes) -> Notebook | None:
    """The notebook in a file; None if it is none."""
    try:
        notebook = json.loads(data)
        for part in (notebook, *notebook["cells"]):
            if not isinstance(part.setdefault("metadata", {}).get("dslab", {}), dict):
                return None
        notebook["cells"] = [
            cell | {"id": str(cell.get("id") or ""), "source": "".join(cell["source"]), "cell_type": cell["cell_type"]}
            for cell in notebook["cells"]
        ]
    except (ValueError, TypeError, KeyError, AttributeError, RecursionError):
        return None
    return notebook


def to_bytes(notebook: Notebook) -> bytes:
    """A notebook's file, laid out as Jupyter does it."""
    cells = [cell | {"source": cell["source"].splitlines(keepends=True)} for cell in notebook["cells"]]
    text = json.dumps(notebook | {"cells": cells}, indent=1, sort_keys=True, ensure_ascii=False) + "\n"
    return text.encode("utf-8", "backslashreplace")


def key(part: Cell | Notebook, name: str) -> str:
    """One value of the course's own metadata; "" if it is missing."""
    return str(part["metadata"].get("dslab", {}).get(name, ""))


def fingerprint(cell: Cell) -> str:
    """A short hash of a cell's text, which is the same in the copy for Colab."""
    return regions.fingerprint(re.sub(f"^{COLAB_TITLE}", "# ", cell["source"]))


def directives(cell: Cell) -> list[str]:
    """What a check's cell says about required replies, which its fingerprint ignores."""
    return regions.DIRECTIVE.findall(cell["source"])


def exercise_of(cell: Cell) -> str:
    """The exercise that a cell answers, by its metadata or else by its marker line; "" for other cells."""
    if key(cell, "role") in ("answer", "written"):
        return key(cell, "exercise")
    return next(iter(regions.marked_exercises(cell["source"])), "") if cell["cell_type"] == "code" else ""


def is_answered(cell: Cell) -> bool:
    """True for an answer cell that is no longer its stub."""
    return bool(exercise_of(cell)) and fingerprint(cell) != key(cell, "stub")


def has_name(cell: Cell) -> bool:
    """True if an author chose the cell's id. Jupyter gives random ids to the cells that a student adds."""
    return not _RANDOM_ID.fullmatch(cell["id"])


def id_from(text: str) -> str:
    """An id that looks like one of Jupyter's, and is the same each time."""
    return hashlib.sha256(text.encode("utf-8", "replace")).hexdigest()[:16]


def new_cell(kind: str, text: str) -> Cell:
    """A cell that counts as the student's own from now on."""
    cell = {"cell_type": kind, "id": id_from(text), "metadata": {}, "source": text}
    return cell | ({"outputs": [], "execution_count": None} if kind == "code" else {})


def as_own(cell: Cell) -> Cell:
    """A cell without the metadata that makes it a part of the course."""
    ours = ("dslab", "nbgrader", "deletable", "editable")
    return cell | {"metadata": {name: value for name, value in cell["metadata"].items() if name not in ours}}
