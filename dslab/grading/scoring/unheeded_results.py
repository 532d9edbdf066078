"""Finds checks that test an answer, but only print the result or drop it, so that a wrong answer runs to the end."""

from __future__ import annotations

import ast
from collections.abc import Iterable, Iterator

from dslab.check.exercises.modules import syntax_tree
from dslab.grading.reading.assignment import ONLY_REPORT
from dslab.grading.reading.support_files import Beside
from dslab.marks.assignment import Assignment

_ONLY_PRINTS = "run_docstring_examples"
_RETURN_RESULTS = (*ONLY_REPORT, "testmod", "testfile")
_HARMLESS_CALLS = ("print", "display", "len", "sorted", "list", "set", "range", "all", "any", "abs", "isinstance")


def unheeded_results(assignment: Assignment, beside: Beside) -> dict[str, str]:
    """Return the reason and the way out for each such check with points, by its id."""
    modules = [data.decode("utf-8", "replace") for name, data in beside.files if name.endswith(".py")]
    cells = [cell.text for cell in assignment.cells if cell.role != "answer"]
    printing_names = _names_that_only_print([*modules, *cells])
    answer_names = {
        node.name
        for solution in assignment.solutions.values()
        for node in ast.walk(syntax_tree(solution))
        if isinstance(node, ast.FunctionDef | ast.ClassDef)
    }
    reasons = {}
    for check in assignment.checks:
        if not check.points:
            continue
        tree = syntax_tree(check.text)
        if printing_names.intersection(_called_names(tree)):
            reasons[check.id] = (
                f"it calls `doctest.{_ONLY_PRINTS}`, which only prints its failures. Write each example as an `assert`"
            )
        elif dropped := _dropped_result(tree, answer_names):
            reasons[check.id] = (
                f"it ignores the result of `{dropped}`. Make that call its last line, or assert the result"
            )
        elif _only_prints(tree, answer_names):
            reasons[check.id] = "it prints its result, but passes whatever that result is. Add an `assert`"
    return reasons


def _name_of(call: ast.expr) -> str:
    """Return the last name of the function that an expression calls, or "" if it is no such call."""
    match call:
        case ast.Call(ast.Name(name) | ast.Attribute(attr=name)):
            return name
    return ""


def _called_names(code: ast.AST) -> Iterator[str]:
    for node in ast.walk(code):
        if isinstance(node, ast.Call):
            yield _name_of(node)


def _names_that_only_print(texts: Iterable[str]) -> set[str]:
    """Return the name of doctest's printing function, its aliases, and the helpers that call one of them."""
    names = {_ONLY_PRINTS}
    for text in texts:
        if not any(name in text for name in names):
            continue
        for node in ast.walk(syntax_tree(text)):
            if isinstance(node, ast.alias) and node.name in names and node.asname:
                names.add(node.asname)
            elif isinstance(node, ast.FunctionDef) and names.intersection(_called_names(node)):
                names.add(node.name)
    return names


def _dropped_result(check: ast.Module, answer_names: set[str]) -> str:
    """Return the name of a function that reports failures only in its result, if a statement drops that result."""
    for node in ast.walk(check):
        if not isinstance(node, ast.Expr) or node is check.body[-1]:
            continue
        name = _name_of(node.value)
        if name in _RETURN_RESULTS and name not in answer_names:
            return name
    return ""


def _only_prints(check: ast.Module, answer_names: set[str]) -> bool:
    """Tell whether a check prints, although it has no last value and no code of its own that could fail an answer."""
    called_names = set(_called_names(check))
    if "print" not in called_names or not called_names <= {*_HARMLESS_CALLS, *answer_names}:
        return False
    if any(isinstance(node, ast.Assert | ast.Raise) for node in ast.walk(check)):
        return False
    last = check.body[-1]
    return not isinstance(last, ast.Expr) or _name_of(last.value) == "print"
