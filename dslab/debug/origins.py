"""Finds the lines of a cell or module from which a statement gets its values.

A line that compares two values is innocent if one of them was computed wrongly. This module reads only the source, so
it names every line that may have had a part in a value, and leaves open which of them is wrong.
"""

from __future__ import annotations

import ast
import linecache
from collections.abc import Collection, Iterator

from .memory import CHANGING_METHODS
from .statements import Statement, function_spans, parsed, statements


def origin_lines(file: str, line: int, names: Collection[str] | None = None) -> list[int]:
    """Return the other lines that compute what the statement in `line` reads, beginning with the most direct ones.

    Args:
        names: follow only these of the statement's variables and helpers; None follows all.
    """
    source = "".join(linecache.getlines(file))
    by_line = statements(source)
    if line not in by_line:
        return []
    found = [by_line[line]]
    for statement in found:  # the list grows
        places = _places_read(statement)
        if names is not None and statement is found[0]:
            places.intersection_update(names)
        for origin_line in [*_assignments(source, statement, places), *_across_calls(source, statement, places)]:
            if origin_line in by_line and by_line[origin_line] not in found:
                found.append(by_line[origin_line])
    return [statement.line for statement in found[1:]]


def _place(name: str, selectors: tuple[str | ast.expr, ...]) -> str:
    """Return a variable with its first attribute, since `self.log` and `self.term` have nothing in common."""
    has_attribute = bool(selectors) and isinstance(selectors[0], str)
    return f"{name}{selectors[0]}" if has_attribute else name


def _places_read(statement: Statement) -> set[str]:
    variables = {name for name, _ in statement.uses}
    return variables | {_place(*reference) for reference in statement.uses}


def _places_written(statement: Statement) -> set[str]:
    places = {*statement.names, *(_place(*target) for target in statement.targets)}
    for name, selectors in statement.uses:
        if selectors and str(selectors[-1]).removeprefix(".") in CHANGING_METHODS:
            places.add(_place(name, selectors[:-1]))
    return places


def _assignments(source: str, reader: Statement, places: set[str]) -> Iterator[int]:
    """Yield the lines of the reader's function that can write one of these places before it runs."""
    first, _ = function_spans(source).get(reader.line, (reader.line, reader.line))
    loops = [node for node in ast.walk(parsed(source)) if isinstance(node, ast.For | ast.While)]
    loop_ends = [loop.end_lineno or 0 for loop in loops if first <= loop.lineno <= reader.line]
    for line in range(max([reader.line, *loop_ends]), first, -1):
        writer = statements(source).get(line)
        if writer and places & _places_written(writer):
            yield line


def _across_calls(source: str, reader: Statement, places: set[str]) -> Iterator[int]:
    """Yield the `return` lines of the helpers among these places, and the calls that compute a parameter among them."""
    functions = [node for node in ast.walk(parsed(source)) if isinstance(node, ast.FunctionDef)]
    for function in functions:
        if places & {function.name, f"self.{function.name}"}:
            yield from (node.lineno for node in ast.walk(function) if isinstance(node, ast.Return))
        if function.lineno <= reader.line <= (function.end_lineno or 0) and places & _parameters(function):
            for caller in functions:
                yield from _calls_that_compute(caller, function.name)


def _calls_that_compute(caller: ast.FunctionDef, helper: str) -> Iterator[int]:
    """Yield the lines that call a helper with anything but the caller's own parameters."""
    for node in ast.walk(caller):
        if isinstance(node, ast.Call) and ast.unparse(node.func) in (helper, f"self.{helper}"):
            arguments = set(map(ast.unparse, [*node.args, *node.keywords]))
            if not arguments <= _parameters(caller):
                yield node.lineno


def _parameters(function: ast.FunctionDef) -> set[str]:
    return {parameter.arg for parameter in function.args.args} - {"self"}
