"""Turns the code of a key cell into its problem."""

from __future__ import annotations

import ast
from functools import lru_cache
from pathlib import Path
from typing import Any

from dslab.common.contents import PROBLEMS, read_data
from dslab.problems.false_line import FalseLine
from dslab.problems.problem import KEY_FILE, Problem
from dslab.sim import DslabError
from dslab.widgets.notebook.shell import notebook_shell


@lru_cache(maxsize=512)
def run_key(code: str) -> Problem | FalseLine:
    """Run the code of a key cell, and return the value of its last statement."""
    *statements, last = ast.parse(code, KEY_FILE).body or [ast.Pass()]
    scope: dict[str, Any] = {"__name__": __name__}
    exec(compile(ast.Module(statements, []), KEY_FILE, "exec"), scope)
    key = eval(compile(ast.Expression(last.value), KEY_FILE, "eval"), scope) if isinstance(last, ast.Expr) else None
    if not isinstance(key, Problem | FalseLine):
        raise DslabError("its last statement must be `Problem(...)` or `FalseLine(...)`")
    return key


def find_key(problem_id: str) -> Problem | FalseLine | None:
    """Return the key of a problem in the course around the notebook, or None if it has no such problem."""
    folder = getattr(notebook_shell(), "starting_dir", None) or Path.cwd()  # a cell may have changed directory
    code = read_data(Path(folder), PROBLEMS).get(problem_id)
    return run_key(code) if code else None
