"""Reads the Raft that a student has written in another notebook."""

from __future__ import annotations

import ast
import json
import linecache
from contextlib import suppress
from pathlib import Path
from typing import Any

from dslab.sim import DslabError
from dslab.sim.wording import listed

from ..raft.steps import Restarted, Skeleton

MODULE = "your_raft"     # cannot be imported, so its classes travel to other processes as code
DEFINITIONS = (ast.Import, ast.ImportFrom, ast.FunctionDef, ast.ClassDef)


def read(notebook: str | Path) -> type[Skeleton]:
    """Loads and returns your Raft class `Restarting` from the saved notebook at the path `notebook`.

    The function runs the notebook's set-up cells and your answers. In cells that you have added, it runs only the
    imports and definitions.

    If loading fails, the function prints the reason and returns the ready-made Raft instead.
    """
    try:
        found = _restarting(Path(notebook))
    except DslabError as error:
        print(f"{error}\nUntil then, the ready-made Raft is used.")
        return Restarted
    own = [cls.__name__ for cls in reversed(found.__mro__) if cls.__module__ == MODULE]
    ready = " The earlier steps use the ready-made code." * any(cls in Restarted.__mro__[:4] for cls in found.__mro__)
    print(f"This Raft uses your {listed(f'`{name}`' for name in own)}.{ready}")
    return found


def source(notebook: str | Path) -> str:
    """The code that `read` runs, as the text of a module.

    Raises:
        DslabError: the notebook has no finished Raft.
    """
    _restarting(Path(notebook))
    parts = []
    for cell in code_cells(Path(notebook)):
        text = "".join(cell.get("source", ""))
        if _is_whole(cell):
            parts.append(text)
        elif not cell.get("metadata", {}).get("tags"):
            with suppress(SyntaxError):
                parts += [ast.unparse(one) for one in ast.parse(text).body if isinstance(one, DEFINITIONS)]
    return "\n\n\n".join(parts) + "\n"


def code_cells(path: Path) -> list[dict[str, Any]]:
    """Returns the code cells of a saved notebook."""
    try:
        return [cell for cell in json.loads(path.read_text("utf-8"))["cells"] if cell["cell_type"] == "code"]
    except (OSError, ValueError, KeyError, TypeError):
        raise DslabError(f"{path} cannot be read as a notebook. Check the file name and save the notebook.") from None


def _is_whole(cell: dict[str, Any]) -> bool:
    return "exercise" in cell.get("metadata", {}).get("tags", ()) or str(cell.get("id", "")).endswith("-setup")


def _restarting(path: Path) -> type[Skeleton]:
    names: dict[str, Any] = {"__name__": MODULE}
    for cell in code_cells(path):
        run_cell(cell, names, path)
    found = names.get("Restarting")
    if not (isinstance(found, type) and issubclass(found, Skeleton) and found.__module__ == MODULE):
        raise DslabError(f"{path} does not define a Raft class called `Restarting`. Write it there and save the "
                         "notebook.")
    refuse_unanswered(found, path)
    return found


def refuse_unanswered(found: type, path: Path) -> None:
    """Raises DslabError if a method of a class from this notebook is still a stub."""
    for name in dir(found):
        if "NotImplementedError" in getattr(getattr(getattr(found, name), "__code__", None), "co_names", ()):
            raise DslabError(f"In {path}, `{name}` is not answered yet. Answer it and save the notebook.")


def run_cell(cell: dict[str, Any], names: dict[str, Any], path: Path) -> None:
    """Runs a set-up cell or an answer in `names`, or only the definitions of a cell that the student has added."""
    tags, name = cell.get("metadata", {}).get("tags", ()), str(cell.get("id", ""))
    whole = _is_whole(cell)
    if tags and not whole:
        return
    text, place = "".join(cell.get("source", "")), f"<{path.name}, {name}>"
    linecache.cache[place] = (len(text), None, text.splitlines(keepends=True), place)
    try:
        body = [one for one in ast.parse(text).body if whole or isinstance(one, DEFINITIONS)]
        exec(compile(ast.Module(body, []), place, "exec", dont_inherit=True), names)
    except Exception as error:
        if whole and not isinstance(error, NotImplementedError):
            raise DslabError(f"In {path}, the cell {name} raises {type(error).__name__}({str(error)!r}). Fix it and "
                             "save the notebook.") from None
