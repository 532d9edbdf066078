"""Finds the cells of the notebooks' sources that open a lab, and runs each with the model answers that it needs."""

from __future__ import annotations

import ast
import io
import linecache
import re
import sys
from contextlib import chdir, redirect_stdout
from functools import cache
from pathlib import Path
from types import ModuleType
from typing import Any, NamedTuple
from unittest.mock import patch

import dslab
from dslab import Lab
from dslab.authoring.folders import NOTEBOOKS
from dslab.sim.proof import Without
from tests.sections import shipped_sources

PACKAGE = Path(dslab.__file__).parent
RETURNS_A_LAB = re.compile(r"^def (\w+)\([^)]*\) -> Lab\b", re.MULTILINE)
YOURS_OR = re.compile(r"yours_or\('(\w+)'")  # names an answer in a string
DEFINITIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef)


class Statement(NamedTuple):
    file: str
    tree: ast.stmt
    reads: set[str]
    binds: set[str]


class Cell(NamedTuple):
    """A cell that opens labs. Its statements come after the earlier ones on which they depend.

    Attributes:
        mutants: the same cell with each wrong answer that it would run, named NOTEBOOK/CELL/MUTANT.
        text: its code.
        earlier: all statements before it in its notebook, of which an edit may need more than the cell does.
    """

    name: str
    statements: list[Statement]
    mutants: tuple[Cell, ...] = ()
    text: str = ""
    earlier: tuple[Statement, ...] = ()


class Mutant(NamedTuple):
    """A wrong answer. It overrides the model answer, which is among the first `place` statements of its notebook."""

    name: str
    place: int
    statements: list[Statement]


class Opened(NamedTuple):
    lab: Lab
    options: dict[str, Any]


def _statement(file: str, tree: ast.stmt) -> Statement:
    names = [node for node in ast.walk(tree) if isinstance(node, ast.Name)]
    reads = {name.id for name in names if isinstance(name.ctx, ast.Load)}
    binds = {name.id for name in names if isinstance(name.ctx, ast.Store)}
    if isinstance(tree, DEFINITIONS):
        arguments = {node.arg for node in ast.walk(tree) if isinstance(node, ast.arg)}
        return Statement(file, tree, reads - binds - arguments, {tree.name})
    if isinstance(tree, ast.Import | ast.ImportFrom):
        return Statement(file, tree, set(), {(alias.asname or alias.name).split(".")[0] for alias in tree.names})
    loops = [node.target for node in ast.walk(tree) if isinstance(node, ast.comprehension | ast.For)]
    local = {node.id for target in loops for node in ast.walk(target) if isinstance(node, ast.Name)}
    return Statement(file, tree, reads - local, binds - local)


def _statements(file: str, text: str) -> list[Statement]:
    linecache.cache[file] = len(text), None, text.splitlines(True), file
    return [_statement(file, statement) for statement in ast.parse(text).body]


def _with_needs(own: list[Statement], earlier: list[Statement]) -> list[Statement]:
    needed: set[str] = set()
    chosen = []
    for statement in reversed([*earlier, *own]):
        if statement in own or statement.binds & needed:
            chosen.append(statement)
            needed = needed - statement.binds | statement.reads
    return chosen[::-1]


def _cell(name: str, own: list[Statement], earlier: list[Statement], mutants: list[Mutant]) -> Cell:
    asking = [one._replace(reads=one.reads | {*YOURS_OR.findall(ast.unparse(one.tree))}) for one in own]
    mutated = []
    for mutant, place, wrong in mutants:
        needed = _with_needs(asking, [*earlier[:place], *wrong, *earlier[place:]])
        if any(statement in wrong for statement in needed):
            mutated.append(Cell(f"{name}/{mutant}", needed))
    return Cell(name, _with_needs(own, earlier), tuple(mutated))


@cache
def cells() -> list[Cell]:
    """Returns the cells that call `Lab` or a function that returns one, except those that start a student's program."""
    openers = {"Lab", "show_without"}
    for file in PACKAGE.rglob("*.py"):
        openers.update(RETURNS_A_LAB.findall(file.read_text("utf-8")))
    found = []
    for source in shipped_sources():
        earlier: list[Statement] = []
        programs: set[str] = set()
        mutants: list[Mutant] = []
        for cell in source.cells:
            if cell.kind != "code" or {"hidden", "check"} & set(cell.tags):
                continue
            if re.search(r"^[%!]", cell.text, re.MULTILINE):
                programs.update(re.findall(r"%%program (\w+)", cell.text))
                continue
            tree = ast.parse(cell.text)
            own = _statements(f"<{source.path.stem} {cell.name}>", cell.text)
            if "mutant" in cell.tags:
                mutants.append(Mutant(cell.name, len(earlier), own))
                continue
            called = {ast.unparse(node.func).split(".")[-1] for node in ast.walk(tree) if isinstance(node, ast.Call)}
            if called & openers and not any(statement.reads & programs for statement in own):
                opener = _cell(f"{source.path.stem}/{cell.name}", own, earlier, mutants)
                found.append(opener._replace(text=cell.text, earlier=tuple(earlier)))
            earlier += own
    return found


def edited(cell: Cell, edits: list[str]) -> Cell:
    """Returns the cell after a reader has made these edits, each of the form "OLD => NEW"."""
    text = cell.text
    for edit in edits:
        old, new = edit.split(" => ")
        assert old in text, f"{cell.name} does not contain {old!r}"
        text = text.replace(old, new)
    own = _statements(f"<{cell.name} {edits}>", text)
    return Cell(cell.name, _with_needs(own, list(cell.earlier)), text=text)


def open_labs(cell: Cell, every_switch: bool = False) -> list[Opened]:
    """Runs a cell. Returns its labs as they are after their prediction or guide, except those of threads.

    With `every_switch`, "Drop an assumption" opens a lab for each assumption, and not only for the one that it names.
    """
    opened: list[Opened] = []
    make, show_without = Lab.__init__, dslab.show_without

    def noted(lab: Lab, system: Any, **options: Any) -> None:
        options |= {"predict": None, "guide": None}
        make(lab, system, **options)
        if "threads" not in lab.spec["words"] and not lab.spec["recorded"]:
            opened.append(Opened(lab, options))

    def if_simulated(proof: Any, assumption: str, **options: Any) -> None:
        for label in proof.without if every_switch else [assumption]:
            if isinstance(proof.without[label], Without):
                show_without(proof, label, **options)

    module = ModuleType("notebook_cell")
    vars(module)["display"] = print
    sys.modules[module.__name__] = module
    with (patch.object(Lab, "__init__", noted), patch.object(dslab, "show_without", if_simulated), chdir(NOTEBOOKS),
          patch.object(sys, "path", [*sys.path, str(NOTEBOOKS / "workshops")]), redirect_stdout(io.StringIO())):
        for statement in cell.statements:
            exec(compile(ast.Module([statement.tree], []), statement.file, "exec", dont_inherit=True), vars(module))
    return opened
