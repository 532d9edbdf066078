"""Lets `update` migrate a stored answer whose exercise asks for another name today."""

import re
import symtable
import warnings
from collections.abc import Sequence

# What an answer cell had to define in earlier years: what it defines now.
ANSWERS = {"TicketStorage": "FencedStorage"}
NEW_NAME = "  # the name that the checks use now"


def with_new_names(cells: Sequence[str], had: str, wanted: str) -> list[str]:
    """A student's code cells. One that defines an answer under its old name ends with a line that adds the new name.

    Nothing is renamed, so strings stay as they are, and other cells can go on using the old name.

    Args:
        had: the text of the checks in the student's notebook. It tells which of two defined names is the answer.
        wanted: the text of the checks that will be run.
    """
    result = list(cells)
    for old, new in ANSWERS.items():
        if new in wanted and (old in had or not any(_defines(cell, new) for cell in cells)):
            line = f"{new} = {old}{NEW_NAME}"
            result = [f"{cell}\n\n{line}" if _defines(cell, old) and line not in cell else cell for cell in result]
    return result


def _defines(cell: str, name: str) -> bool:
    if name not in cell:
        return False
    try:
        with warnings.catch_warnings(action="ignore"):
            symbols = symtable.symtable(cell, "<cell>", "exec").get_symbols()
    except (SyntaxError, ValueError, RecursionError, MemoryError):  # it is half done, or has a magic
        return bool(re.search(rf"^(?:class|def) +{name}\b", cell, re.MULTILINE))
    return any(one.get_name() == name and (one.is_assigned() or one.is_imported()) for one in symbols)
