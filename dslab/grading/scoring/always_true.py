"""Finds an `assert` that every answer passes, because it tests a word such as "violation" in place of a result."""

from __future__ import annotations

import ast
from collections.abc import Iterator

from dslab.check.exercises.modules import syntax_tree
from dslab.grading.reading.support_files import Beside
from dslab.marks.assignment import Assignment

_OUTCOMES = {"check_history": "verdict", "check_trace": "status"}  # the attribute that holds such a word


def always_true(assignment: Assignment, beside: Beside) -> dict[str, str]:
    """Returns the reason and the way out for each such check, by its id. Names and helpers are followed."""
    modules = [data.decode("utf-8", "replace") for name, data in beside.files if name.endswith(".py")]
    given = [*modules, *(cell.text for cell in assignment.cells if cell.role == "setup")]
    answers = "\n".join(assignment.solutions.values())
    known = {name: name for name in _OUTCOMES if f"def {name}(" not in answers}
    for text in given:
        known = _with_names(text, known)
    found = {}
    for check in assignment.checks:
        for call in _asserted_calls(syntax_tree(check.text), _with_names(check.text, known)):
            found[check.id] = (
                f"it tests the `{_OUTCOMES[call]}` of a result of `{call}`, which is a string and counts as true even "
                f"after a failure. Test the result itself, as in `assert {call}(...)`"
            )
    return found


def _with_names(text: str, known: dict[str, str]) -> dict[str, str]:
    """Adds the names that this code gives to such a function or its result, and the functions that return one."""
    names = dict(known)
    for node in ast.walk(syntax_tree(text)) if any(name in text for name in known) else ():
        match node:
            case ast.alias(name, str(alias)) if name in names:
                names[alias] = names[name]
            case ast.Assign([ast.Name(name)], value) | ast.FunctionDef(name, body=[*_, ast.Return(value)]) if value:
                if call := _call_behind(value, names):
                    names[name] = call
                else:
                    names.pop(name, None)
    return names


def _asserted_calls(node: ast.AST, names: dict[str, str]) -> Iterator[str]:
    """Yields those functions whose outcome, as a word, decides an `assert` in this code."""
    if isinstance(node, ast.Assert):
        yield from _words_behind(node.test, names)
    elif not isinstance(node, ast.expr):
        inside = _in_loop(node, names) if isinstance(node, ast.For) else names
        for child in ast.iter_child_nodes(node):
            yield from _asserted_calls(child, inside)


def _in_loop(loop: ast.For | ast.comprehension, names: dict[str, str]) -> dict[str, str]:
    """Adds the variable of a loop over the verdicts of `check_trace`."""
    if isinstance(loop.target, ast.Name) and _call_behind(loop.iter, names) == "check_trace":
        return names | {loop.target.id: "check_trace"}
    return names


def _words_behind(test: ast.expr, names: dict[str, str]) -> Iterator[str]:
    """Yields those functions whose outcome, as a word, decides the truth of an expression."""
    match test:
        case ast.BoolOp(ast.And(), values):
            for value in values:
                yield from _words_behind(value, names)
        case ast.Call(ast.Name("all" | "any"), [ast.GeneratorExp(item, [loop]) | ast.ListComp(item, [loop])]):
            yield from _words_behind(item, names if loop.ifs else _in_loop(loop, names))
        case ast.Attribute(result, attribute) if _OUTCOMES.get(call := _call_behind(result, names)) == attribute:
            yield call


def _call_behind(value: ast.expr, names: dict[str, str]) -> str:
    """Returns the function whose result an expression is, or "" for any other expression."""
    match value:
        case ast.Subscript(result, ast.Constant(int())) if _call_behind(result, names) == "check_trace":
            return "check_trace"
        case ast.Name(name) | ast.Call(ast.Name(name) | ast.Attribute(attr=name)):
            return names.get(name, "")
    return ""
