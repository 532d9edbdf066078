"""The labs and charts of all notebook sources, made without checks, experiments, searches or real processes."""

from __future__ import annotations

import ast
import contextlib
import io
import linecache
import re
import sys
from collections.abc import Iterator
from dataclasses import replace
from functools import cache
from typing import Any
from unittest import mock

import dslab
from dslab import Lab
from dslab.authoring.cells import Source, SourceCell
from dslab.authoring.folders import NOTEBOOKS
from dslab.grading.reading.cell_code import names_in
from dslab.grading.reading.program_cells import program_cell
from dslab.programs.build import build
from dslab.widgets.charts.chart import Chart
from dslab.widgets.live import LiveLab
from tests.programs.cell_text import read_cell
from tests.sections import shipped_sources

MAKES_A_LAB = re.compile(r"\bLab\(")
# The workshop `networks` makes two labs with its own function `crash`.
SHOWS_A_RUN = re.compile(r"\b(?:Lab|show_finding|show_counterexample)\(|^crash\(", re.MULTILINE)
SHOWN_ANSWER = re.compile(r'show_finding\(.*yours_or\("(\w+)"')  # without this answer, the cell shows no lab
OWN_CLASS = re.compile(r'yours_or\("([A-Z]\w+)", None\)')  # without this answer, the lab runs the course's class
ASKS = re.compile(r"\bpredict\s*=")
SHOWS = re.compile(r"^(?:\w+\.)?(show_\w+)\(", re.MULTILINE)
NOT_SHOWN = {"check", "hidden", "mutant"}


@cache
def uniquely_named_sources() -> tuple[Source, ...]:
    """The shipped sources, in which a lab whose name an earlier notebook has taken is called "NOTEBOOK.CELL".

    The tests' tables know a lab by its cell's name, but that name need only be unique within one notebook.
    """
    sources = []
    taken: set[str] = set()
    for source in shipped_sources():
        labs = {cell.name for cell in source.cells if cell.kind == "code" and SHOWS_A_RUN.search(cell.text)}
        repeated = labs & taken
        cells = [replace(cell, name=f"{source.name}.{cell.name}") if cell.name in repeated else cell
                 for cell in source.cells]
        sources.append(replace(source, cells=tuple(cells)))
        taken |= labs
    return tuple(sources)


def course_labs(*only: str) -> Iterator[tuple[str, Lab]]:
    """(name of the cell, its lab) for each cell that shows a `Lab(...)`, or only for the cells with these names.

    A named cell may also show the run that a search or the model answer produces.
    """
    pattern = SHOWS_A_RUN if only else MAKES_A_LAB
    return ((name, shown) for name, shown in _shown_by(pattern, only) if isinstance(shown, Lab))


def edited_lab(name: str, old: str, new: str) -> Lab:
    """The lab of a cell in which the reader has replaced some code."""
    return dict(_shown_by(SHOWS_A_RUN, (name,), (old, new)))[name]


def course_questions(*only: str) -> Iterator[tuple[str, Any]]:
    """(name of the cell, its widget) for each cell that asks for a prediction, or only for those with these names."""
    return _shown_by(ASKS, only)


def course_charts() -> Iterator[tuple[str, Chart]]:
    """(name of the cell, its chart) for the first cell that calls each function of lessons/."""
    first: dict[str, str] = {}
    for cell in (cell for source in uniquely_named_sources() for part in source.parts for cell in part):
        if cell.kind == "code" and (call := SHOWS.search(cell.text)):
            first.setdefault(call[1], cell.name)
    only = tuple(cell for name, cell in first.items()
                 if name not in dslab.__all__ or getattr(dslab, name).__module__.endswith(".chart"))
    return ((name, shown) for name, shown in _shown_by(SHOWS, only) if isinstance(shown, Chart))


def _shown_by(pattern: re.Pattern[str], only: tuple[str, ...],
              edit: tuple[str, str] | None = None) -> Iterator[tuple[str, Any]]:
    for part in (part for source in uniquely_named_sources() for part in source.parts):
        cells = [cell for cell in part if cell.kind == "code" and not NOT_SHOWN & set(cell.tags)]
        wanted = [cell for cell in cells if pattern.search(cell.text) and (not only or cell.name in only)]
        names: dict[str, Any] = {"__name__": "__main__"}
        for cell in with_what_they_need(wanted, cells):
            text = cell.text
            if edit and cell in wanted:
                assert edit[0] in text
                text = text.replace(*edit)
            shown = _run_until_it_measures(replace(cell, text=text), names)
            if cell in wanted:
                yield cell.name, shown


def with_what_they_need(wanted: list[SourceCell], cells: list[SourceCell]) -> list[SourceCell]:
    """These cells, and the earlier ones that define their names."""
    kept: list[SourceCell] = []
    missing: set[str] = set()
    for cell in reversed(cells if wanted else []):
        defined, needed = names_in(cell.text)
        needed |= {*SHOWN_ANSWER.findall(cell.text), *OWN_CLASS.findall(cell.text)}
        if cell in wanted or defined & missing:
            kept.insert(0, cell)
            missing = missing - defined | needed
    return kept


class _WouldMeasure(BaseException):
    """Ends a cell, and carries its chart."""


def _run_until_it_measures(cell: SourceCell, names: dict[str, Any]) -> Any:
    """A chart or lab of real processes is made before they start, so its cell can end there."""
    make = Chart.__init__

    def make_and_stop(chart: Chart, *arguments: Any, **named: Any) -> None:
        make(chart, *arguments, **named)
        if named.get("saved") is not None:
            raise _WouldMeasure(chart)

    def stop(lab: LiveLab, *arguments: Any, **named: Any) -> None:
        raise _WouldMeasure(lab)

    try:
        with mock.patch.object(Chart, "__init__", make_and_stop), mock.patch.object(LiveLab, "_show", stop):
            return _run(cell, names)
    except _WouldMeasure as stopped:
        return stopped.args[0]


def _run(cell: SourceCell, names: dict[str, Any]) -> Any:
    """The value of the cell's last line. As in a notebook, `inspect` finds the code of its functions."""
    if program := program_cell(cell.text):
        names[program.name] = build(read_cell(cell.text))
        return None
    file = f"<cell {cell.name}>"
    linecache.cache[file] = (len(cell.text), None, f"{cell.text}\n".splitlines(keepends=True), file)
    tree = ast.parse(cell.text)
    last = tree.body.pop() if isinstance(tree.body[-1], ast.Expr) else None
    beside = [*sys.path, str(NOTEBOOKS / "workshops")]  # a workshop may import a module that lies beside it
    with contextlib.redirect_stdout(io.StringIO()), mock.patch.object(sys, "path", beside):
        exec(compile(tree, file, "exec", dont_inherit=True), names)
        return last and eval(compile(ast.Expression(last.value), file, "eval"), names)
