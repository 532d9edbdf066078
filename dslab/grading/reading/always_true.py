"""Finds an `assert` that every answer passes, because the result that it tests is true even if it has failed."""

from __future__ import annotations

import ast
from collections.abc import Iterator

from dslab.check.exercises.modules import syntax_tree
from dslab.grading.reading.support_files import Beside
from dslab.marks.assignment import Assignment

# The functions of `check/truth.py`, each with what to test instead.
_INSTEAD = {
    "check_history": '`check_history(...).verdict == "ok"`',
    "check_trace": "the `status` of each of its verdicts",
    "explore": "`explore(...).passed`",
    "explore_threads": "`explore_threads(...).passed`",
}


def always_true(assignment: Assignment, beside: Beside) -> dict[str, str]:
    """Returns the reason and the way out for each such check, by its id. Names and helpers are followed."""
    modules = [data.decode("utf-8", "replace") for name, data in beside.files if name.endswith(".py")]
    given = [*modules, *(cell.text for cell in assignment.cells if cell.role == "setup")]
    answers = "\n".join(assignment.solutions.values())
    known = {name: name for name in _INSTEAD if f"def {name}(" not in answers}
    for text in given:
        known = _with_names(text, known)
    found = {}
    for check in assignment.checks:
        names = _with_names(check.text, known)
        tests = [node.test for node in ast.walk(syntax_tree(check.text)) if isinstance(node, ast.Assert)]
        for call in (call for test in tests for call in _calls_behind(test, names)):
            found[check.id] = f"a result of `{call}` is true even if it has failed. Test {_INSTEAD[call]}"
    return found


def _with_names(text: str, known: dict[str, str]) -> dict[str, str]:
    """Adds the names that this code gives to such a function or its result, and the functions that return one."""
    names = dict(known)
    for node in ast.walk(syntax_tree(text)) if any(name in text for name in known) else ():
        match node:
            case ast.alias(name, str(alias)) if name in names:
                names[alias] = names[name]
            case ast.Assign([ast.Name(name)], value) | ast.FunctionDef(name, body=[*_, ast.Return(value)]) if value:
                if call := next(_calls_behind(value, names), None):
                    names[name] = call
                else:
                    names.pop(name, None)
    return names


def _calls_behind(test: ast.expr, names: dict[str, str]) -> Iterator[str]:
    """Yields those functions whose result decides the truth of an expression."""
    match test:
        case ast.BoolOp(ast.And(), values):
            for value in values:
                yield from _calls_behind(value, names)
        case ast.Call(ast.Name("all" | "any") | ast.Attribute(attr="all" | "any"), [argument]):
            if isinstance(argument, ast.GeneratorExp | ast.ListComp):
                yield from _calls_behind(argument.elt, names)
        case ast.Name(name) | ast.Call(ast.Name(name) | ast.Attribute(attr=name)) if name in names:
            yield names[name]
