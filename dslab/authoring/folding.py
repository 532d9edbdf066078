"""The key `fold`, which hides the code of a lab or chart behind a line that says what it is."""

import re

from dslab.authoring.cells import SourceCell

_TITLED_CALL = re.compile(r"""(Lab|Chart)(?:\.recorded)?\(.*?\btitle=(["'])([^\\\n]+?)\2\s*[,)]""", re.DOTALL)
_NEVER_FOLDED = {"exercise", "check", "hidden", "mutant"}


def fold_label(cell: SourceCell) -> str:
    """Return the words that stand for a cell's code, such as "Lab: One election", or "" if the cell is open."""
    fold = cell.keys.get("fold", False)
    if isinstance(fold, str):
        return " ".join(fold.split())
    if fold is True and (call := _TITLED_CALL.search(cell.text)):
        return f"{call[1]}: {call[3]}"
    return "Lab" if fold is True else ""


def fold_mistake(cell: SourceCell) -> str | None:
    """Say why a cell cannot be folded as its header asks."""
    if cell.keys.get("fold", False) is False:
        return None
    if cell.kind != "code" or not cell.tags or _NEVER_FOLDED & set(cell.tags):
        return (
            f'the cell "{cell.name}" cannot be folded: remove `fold`, which applies only to code with a tag such as '
            '"play"'
        )
    if cell.keys["fold"] is True and _has_magic(cell.text):
        return f'the cell "{cell.name}" is no lab, so `fold` needs a label: write fold="Program: A web shop"'
    if not fold_label(cell):
        return f'the cell "{cell.name}" has no label in `fold`: write fold=true, or fold="Chart: Two stores"'
    return None


def _has_magic(code: str) -> bool:
    return code.lstrip().startswith("%%")


def with_heading(label: str, code: str) -> str:
    """Put a comment above the code. It is all that Jupyter shows of a folded cell without our extension.

    `HEADING` in labextensions/dslab/originals.js and `FOLD_HEADING` in grading/reading/regions.py know its form.
    """
    if _has_magic(code):  # IPython recognises a cell magic only in the first line, so Jupyter shows that line instead
        return code
    stop = "" if label.endswith((".", "?", "!")) else "."
    return f"# {label}{stop} Run this cell with Shift+Enter.\n{code}"
