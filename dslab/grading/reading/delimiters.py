"""Custom solution and test delimiters of an `nbgrader_config.py`: a notebook is read as if it had the usual ones.

The file is a program, and it is not run: what is looked for are lines such as
`c.ClearSolutions.begin_solution_delimeter = "BEGIN ANSWER"`.
"""

from __future__ import annotations

import ast
from pathlib import Path
from typing import Any

from dslab.grading.reading import regions
from dslab.grading.reading.hand_in_file import HandInError

CONFIG = "nbgrader_config.py"
# nbgrader's names, misspelt there too.
_SETTINGS = {
    "begin_solution_delimeter": regions.BEGIN,
    "end_solution_delimeter": regions.END,
    "begin_test_delimeter": regions.HIDDEN_MARKS[0],
    "end_test_delimeter": regions.HIDDEN_MARKS[1],
    "begin_mark_scheme_delimeter": regions.SCHEME_MARKS[0],
    "end_mark_scheme_delimeter": regions.SCHEME_MARKS[1],
}


def _config_for(path: Path) -> Path | None:
    """Beside the notebook, or where a course has it: above its folder "source"."""
    folder = path.resolve().parent
    places = [folder, *(above.parent for above in (folder, *folder.parents[:2]) if above.name == "source")]
    return next((place / CONFIG for place in places if (place / CONFIG).is_file()), None)


def changed_marks(path: Path) -> dict[str, str]:
    """The words that stand for a mark in the notebook file at `path`, and the usual mark of each.

    Raises:
        HandInError: the file beside it changes them in a way that cannot be read.
    """
    config = _config_for(path)
    if config is None:
        return {}
    try:
        text = config.read_text("utf-8")
        tree = ast.parse(text)
    except (OSError, ValueError, SyntaxError, RecursionError):
        raise HandInError(f"{config} cannot be read, but it may redefine the solution markers: fix that file") from None
    found: dict[str, str] = {}
    read = 0
    for node in ast.walk(tree):
        if isinstance(node, ast.Assign) and isinstance(node.targets[0], ast.Attribute):
            name, value = node.targets[0].attr, node.value
            if name in _SETTINGS and isinstance(value, ast.Constant) and isinstance(value.value, str) and value.value:
                found[value.value] = _SETTINGS[name]
                read += 1
    code = ast.unparse(tree)  # without comments, which nbgrader's own file is full of
    if read < sum(code.count(name) for name in _SETTINGS):
        raise HandInError(f'{config} redefines a marker in an unsupported way: write ... = "THE MARKER"')
    return {words: mark for words, mark in found.items() if regions.words_of(mark) != words}


def with_usual_marks(notebook: dict[str, Any], marks: dict[str, str]) -> dict[str, Any]:
    """A notebook, as JSON data, with the usual marks in the place of the changed ones."""
    if not marks or not isinstance(notebook.get("cells"), list):
        return notebook

    def line(text: str) -> str:
        mark = next((mark for words, mark in marks.items() if words in text), None)
        return text if mark is None else text[: len(text) - len(text.lstrip())] + mark

    cells = []
    for cell in notebook["cells"]:
        source = cell.get("source") if isinstance(cell, dict) else None
        source = "".join(source) if isinstance(source, list) and all(isinstance(one, str) for one in source) else source
        new = {"source": "\n".join(map(line, source.split("\n")))} if isinstance(source, str) else {}
        cells.append(cell | new if isinstance(cell, dict) else cell)
    return notebook | {"cells": cells}
