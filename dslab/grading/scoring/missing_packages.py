"""Finds the answers that fail only because the grader lacks a module that their student had.

An answer that imports such a module passes every check on the student's computer, so the mark waits for the lecturer.
"""

from __future__ import annotations

import json
import re
from collections.abc import Collection
from importlib.util import find_spec

from dslab.check.exercises.modules import imported_names, is_reserved, top_level
from dslab.grading.reading.cell_code import names_in
from dslab.grading.reading.hand_in_file import HandIn, HandInCell

_MISSING = re.compile(r"No module named '(\w+)'")
_UNDEFINED = re.compile(r"name '(\w+)' is not defined")
_INSTALL = re.compile(r"\b(?:pip3?|conda|mamba) +install\b.*")


def module_only_student_had(error: str, hand_in: HandIn, handed_in: Collection[str] = ()) -> str:
    """Return the module whose absence caused `error` if the student seems to have had it, and otherwise "".

    Args:
        handed_in: the names of the student's own modules that came with the notebook.
    """
    error = " ".join(error.split())
    cells = [cell for cell in hand_in.cells if cell.kind == "code"]
    suspects = _MISSING.findall(error)
    if undefined := _UNDEFINED.search(error):  # the cell that defines the name may have stopped at an import
        defining = [cell.source for cell in cells if undefined[1] in names_in(cell.source)[0]]
        imported = [top_level(name) for text in defining for name in imported_names(text)]
        suspects += [name for name in imported if name.isidentifier() and not is_reserved(name) and not find_spec(name)]
    absent = [name for name in suspects if not is_reserved(name) and name not in handed_in]
    return next((name for name in absent if _worked_for_student(name, cells)), "")


def _worked_for_student(module: str, cells: list[HandInCell]) -> bool:
    """Tell whether the notebook's cells and saved outputs suggest that its student could import a module."""
    mention = re.compile(rf"\b{module}\b")
    installs = [command for cell in cells for command in _INSTALL.findall(cell.source)]
    if any(map(mention.search, installs)):
        return True  # even if an output from before the installation still shows the error
    if any(f"No module named '{module}'" in json.dumps(cell.raw.get("outputs")) for cell in cells):
        return False
    was_run = any(cell.raw.get("execution_count") and mention.search(cell.source) for cell in cells)
    return was_run or bool(installs)  # a package may have another name than its module
