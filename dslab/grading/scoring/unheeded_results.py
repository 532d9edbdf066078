"""Finds checks that test an answer, but only print the result or drop it, so that a wrong answer runs to the end."""

from __future__ import annotations

import ast
from collections.abc import Collection, Iterable, Iterator

from dslab.check.exercises.modules import syntax_tree
from dslab.grading.reading.assignment import ONLY_REPORT
from dslab.grading.reading.support_files import Beside
from dslab.marks.assignment import Assignment

_ONLY_PRINTS = "run_docstring_examples"
_PRINT_AND_RETURN = ("testmod", "testfile")
_HARMLESS_CALLS = ("print", "display", "len", "sorted", "list", "set", "range", "all", "any", "abs", "isinstance")


def unheeded_results(assignment: Assignment, beside: Beside) -> dict[str, str]:
    """Return the reason and the way out for each check with points that only prints its failures, by its id."""
    texts = _given_code(assignment, beside)
    printing_names = _names_that_only_print(texts)
    answer_names = _defined_names(assignment.solutions.values())
    searches = set(ONLY_REPORT) - _defined_names(texts)
    reasons = {}
    for check in assignment.checks:
        if not check.points:
            continue
        tree = syntax_tree(check.text)
        if printing_names.intersection(_called_names(tree)):
            reasons[check.id] = (
                f"it calls `doctest.{_ONLY_PRINTS}`, which only prints its failures. Write each example as an `assert`"
            )
        elif reason := _why_dropped(tree, _PRINT_AND_RETURN):
            reasons[check.id] = reason
        elif _only_prints(tree, {*_HARMLESS_CALLS, *answer_names, *searches}):
            reasons[check.id] = "it prints its result, but passes whatever that result is. Make it end in an `assert`"
    return reasons


def dropped_results(assignment: Assignment, beside: Beside) -> dict[str, str]:
    """Return the same for each check that drops a result, so that not even its output tells right from wrong."""
    own_names = _defined_names([*_given_code(assignment, beside), *assignment.solutions.values()])
    searches = set(ONLY_REPORT) - own_names
    reasons = {}
    for check in assignment.checks:
        tree = syntax_tree(check.text)
        # unittest does print its failures, but also the time, which differs from run to run.
        runners = {"run"} if "TextTestRunner" in _called_names(tree) else set()
        if reason := _why_dropped(tree, searches | runners):
            reasons[check.id] = reason
    return reasons


def _given_code(assignment: Assignment, beside: Beside) -> list[str]:
    modules = [data.decode("utf-8", "replace") for name, data in beside.files if name.endswith(".py")]
    cells = [cell.text for cell in assignment.cells if cell.role != "answer"]
    return [*modules, *cells]


def _defined_names(texts: Iterable[str]) -> set[str]:
    """Return the names of all functions, methods and classes. An assignment's own `explore` is not dslab's."""
    nodes = (node for text in texts for node in ast.walk(syntax_tree(text)))
    return {node.name for node in nodes if isinstance(node, ast.FunctionDef | ast.ClassDef)}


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


def _why_dropped(check: ast.Module, functions: Collection[str]) -> str:
    """Return the reason and the way out if a check calls one of these functions and never looks at the result."""
    nodes = list(ast.walk(check))
    read = {node.id for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Load)}
    for node in nodes:
        match node:
            case ast.Expr(call) if node is not check.body[-1]:
                name = _name_of(call)
            case ast.Assign([ast.Name(variable)], call) if variable not in read:
                name = _name_of(call)
            case _:
                continue
        if name in functions:
            return f"it ignores the result of `{name}`. Make that call its last line, or test the result"
    return ""


def _only_prints(check: ast.Module, harmless_names: set[str]) -> bool:
    """Tell whether a check prints, although it has no last value and no code of its own that could fail an answer."""
    called_names = set(_called_names(check))
    if "print" not in called_names or not called_names <= harmless_names or _can_fail(check):
        return False
    last = check.body[-1]
    return not isinstance(last, ast.Expr) or _name_of(last.value) == "print"


def _can_fail(code: ast.AST) -> bool:
    """Tell whether some code has a `raise`, or an `assert` whose failure it does not catch itself."""
    parts: Iterable[ast.AST] = ast.iter_child_nodes(code)
    if isinstance(code, ast.Try) and any(map(_catches_assertions, code.handlers)):
        parts = [*code.handlers, *code.orelse, *code.finalbody]
    return isinstance(code, ast.Assert | ast.Raise) or any(map(_can_fail, parts))


def _catches_assertions(handler: ast.ExceptHandler) -> bool:
    if handler.type is None:
        return True
    caught = {node.id for node in ast.walk(handler.type) if isinstance(node, ast.Name)}
    return not caught.isdisjoint({"AssertionError", "Exception", "BaseException"})
