"""Loads the server that a student has written in the workshop `whole-raft`."""

from __future__ import annotations

import sys
from functools import partial
from pathlib import Path
from types import ModuleType

from dslab.check.exercises.modules import as_python, find_modules, read_file, top_level
from dslab.protocols.kv_store.own_raft import code_cells, refuse_unanswered, run_cell
from dslab.sim import DslabError, Node

MODULE = "your_whole_raft"


def read_raft(notebook: str | Path) -> type[Node] | None:
    """Loads and returns your class `MyRaft` from the saved notebook at the path `notebook`, and from its files.

    If loading fails, the function prints the reason and returns None, which stands for the course's Raft.
    """
    try:
        raft = _load(Path(notebook))
    except DslabError as error:
        print(f"{error}\nUntil then, only the course's Raft is used.")
        return None
    print("The last step will also run your bank on your own `MyRaft`.")
    return raft


def _load(path: Path) -> type[Node]:
    cells = code_cells(path)
    for cell in cells:
        cell["source"] = as_python("".join(cell.get("source", "")))
    # The student may have edited a file since it was last imported.
    packages = find_modules([cell["source"] for cell in cells], partial(read_file, path.parent)).packages
    for name in [name for name in sys.modules if top_level(name) in packages]:
        del sys.modules[name]
    module = sys.modules[MODULE] = ModuleType(MODULE)  # a dataclass looks up its module
    sys.path.insert(0, str(path.parent.resolve()))
    try:
        for cell in cells:
            run_cell(cell, vars(module), path)
    finally:
        del sys.path[0]
    raft = vars(module).get("MyRaft")
    if not (isinstance(raft, type) and issubclass(raft, Node)):
        raise DslabError(f"{path} does not define a Node class called `MyRaft`. Write it there and save the notebook.")
    refuse_unanswered(raft, path)
    return raft
