"""Takes a prediction and its run out of a cell of the course, without a kernel.

Some lessons start real servers, so no cell runs as a whole. An expression gets only the statements that define its
names, and only a simulated lab is ever opened.
"""

from __future__ import annotations

import ast
import io
import linecache
import sys
from collections.abc import Sequence
from contextlib import redirect_stdout, suppress
from pathlib import Path
from typing import Any

from dslab.authoring.cells import SourceCell
from dslab.grading.reading.cell_code import names_in
from dslab.sim.proof import Without
from dslab.widgets import Lab, Prediction
from dslab.widgets.without import show_without


def calls_in(cell: SourceCell, function: str) -> list[ast.Call]:
    """Return the calls of a function that students see in a cell, with or without a module before its name."""
    nodes = (node for statement in _statements(cell) for node in ast.walk(statement))
    return [node for node in nodes if _is_call(node, function)]  # type: ignore[misc]


def _is_call(node: ast.AST, function: str) -> bool:
    return isinstance(node, ast.Call) and ast.unparse(node.func).rpartition(".")[2] == function


def _statements(cell: SourceCell) -> list[ast.stmt]:
    if cell.kind == "code" and not {"exercise", "check", "hidden", "solution", "mutant"} & set(cell.tags):
        with suppress(SyntaxError):  # a magic, or a program in another language
            return ast.parse(cell.text).body
    return []


def standing_alone(code: str, earlier: Sequence[SourceCell]) -> str:
    """Return code after those statements of earlier cells that define what it uses."""
    lines, needed = [code], names_in(code)[1]
    for statement in reversed([statement for cell in earlier for statement in _statements(cell)]):
        defined, used = names_in(ast.unparse(statement))
        if defined & needed:
            lines.insert(0, ast.unparse(statement))
            # `import dslab.a` and `import dslab.b` define the same name, and both are needed.
            needed = needed if isinstance(statement, ast.Import) else needed - defined | used
    return "\n".join(lines)


class _Unlocked(ast.NodeTransformer):
    """Removes a lab's prediction, which would hold its run back."""

    def visit_keyword(self, node: ast.keyword) -> ast.keyword | None:
        return None if node.arg == "predict" else node


def _value_of(code: str, folder: Path) -> Any:
    """Return the value of the last line, as in a notebook in this folder; None if it needs more, such as a program."""
    *statements, last = ast.parse(code).body
    scope: dict[str, Any] = {"__name__": "__main__"}
    file = f"<cell {hash(code)}>"
    linecache.cache[file] = len(code), None, code.splitlines(keepends=True), file  # a lab of threads shows its source
    sys.path.insert(0, str(folder))  # a lesson may keep its questions beside its notebook
    try:
        with redirect_stdout(io.StringIO()):
            exec(compile(ast.Module(statements, []), file, "exec"), scope)
            return eval(ast.unparse(last), scope)
    except Exception:
        return None
    finally:
        sys.path.remove(str(folder))


def prediction_of(call: ast.Call, cells: Sequence[SourceCell], folder: Path) -> Prediction | None:
    """Return the prediction that a call in the last of these cells makes."""
    value = _value_of(standing_alone(ast.unparse(call), cells), folder)
    return value if isinstance(value, Prediction) else None


def predicted_lab(code: str, folder: Path) -> Lab | None:
    """Open the lab with which a prediction's code ends."""
    tree = ast.parse(code)
    if not _is_call(getattr(tree.body[-1], "value", tree), "Lab"):
        return None
    lab: Lab | None = _value_of(ast.unparse(_Unlocked().visit(tree)), folder)
    return lab


def lab_without(proof_code: str, assumption: str, folder: Path) -> Lab | None:
    """Open a proof's run without an assumption, if it is a simulated one."""
    proof = _value_of(proof_code, folder)
    if not proof or not isinstance(proof.without.get(assumption), Without):
        return None
    with redirect_stdout(io.StringIO()):
        lab: Lab = show_without(proof, assumption)
    return lab
