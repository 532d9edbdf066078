"""Finds the imports and helpers that a student's cell had in its old notebook and lacks in the new one."""

from __future__ import annotations

import ast
import warnings
from collections.abc import Iterable, Iterator

from dslab.common.magics import plain_python
from dslab.grading.reading.cell_code import names_in
from dslab.grading.reading.program_cells import program_cell
from dslab.release.cells import Cell, exercise_of
from dslab.release.gone_imports import Package


def _python(cell: Cell) -> str:
    """A cell's code without IPython's magics."""
    return plain_python(cell["source"]) if cell["cell_type"] == "code" else ""


def _names(code: str) -> tuple[set[str], set[str]]:
    with warnings.catch_warnings(action="ignore"):
        return names_in(code)


def defined_by(cell: Cell) -> set[str]:
    """The names that a cell defines."""
    program = program_cell(cell["source"])
    return {program.name} if program else _names(_python(cell))[0]


def _tree(code: str) -> ast.Module:
    try:
        with warnings.catch_warnings(action="ignore"):
            return ast.parse(code)
    except (SyntaxError, ValueError, RecursionError):
        return ast.Module([], [])


def _statements(cell: Cell) -> Iterator[str]:
    """A cell's statements, with one import for each imported name."""
    code = _python(cell)
    for node in _tree(code).body:
        if isinstance(node, ast.Import | ast.ImportFrom):
            for alias in list(node.names):
                node.names = [alias]
                yield ast.unparse(node)
        else:
            first = min(one.lineno for one in (node, *getattr(node, "decorator_list", ())))
            yield "\n".join(code.split("\n")[first - 1 : node.end_lineno])


def clashing_helpers(stayed: list[Cell], moved: list[Cell]) -> list[str]:
    """The names that an answer needs, and that the two groups of cells define differently."""
    ours, theirs = ({name: text for cell in cells for text in _statements(cell) for name in _names(text)[0]}
                    for cells in (stayed, moved))
    needed = {name for cell in stayed + moved if exercise_of(cell) for name in _names(_python(cell))[1]}
    return sorted(name for name in needed & ours.keys() & theirs.keys() if ours[name] != theirs[name])


def missing_helpers(cell: Cell, defined: set[str], old: Iterable[Cell]) -> str:
    """The statements of `old` cells that define what `cell` needs beyond the names `defined`, and what those need.

    Of several definitions, the last one is taken.
    """
    own, needed = _names(_python(cell))
    if needed <= defined | own:
        return ""
    statements = [(text, *_names(text)) for one in old for text in _statements(one)]
    last = {name: index for index, (_, names, _) in enumerate(statements) for name in names - defined - own}
    chosen: list[int] = []
    seen: set[int] = set()

    def take(names: set[str]) -> None:
        for index in sorted(last[name] for name in names if name in last):
            if index not in seen:
                seen.add(index)
                take(statements[index][2])
                chosen.append(index)

    take(needed)
    return "\n".join(statements[index][0] for index in chosen)


def import_notes(cell: Cell, called: str, package: Package) -> Iterator[str]:
    """Yield a sentence for each import of a cell that would fail. `called` tells the student which cell it is."""
    for statement in package.gone_imports(_tree(_python(cell))):
        new = package.replacement(statement)
        remedy = f"write `{new}` instead" if new else "delete it, and use the names that the course's cells nearby use"
        yield f"in {called}, `{statement}` does not work in this edition: {remedy}"
