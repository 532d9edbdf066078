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
    "check_trace": 'each verdict, as in `verdict.status == "held"`',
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
        for call in _asserted_calls(syntax_tree(check.text), _with_names(check.text, known)):
            found[check.id] = (
                f"the result of `{call}` counts as true even when it reports a failure. Test {_INSTEAD[call]}"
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
                if call := next(_calls_behind(value, names), None):
                    names[name] = call
                else:
                    names.pop(name, None)
    return names


def _asserted_calls(node: ast.AST, names: dict[str, str]) -> Iterator[str]:
    """Yields those functions whose result decides an `assert` in this code."""
    if isinstance(node, ast.Assert):
        yield from _calls_behind(node.test, names)
    elif not isinstance(node, ast.expr):
        inside = _in_loop(node, names) if isinstance(node, ast.For) else names
        for child in ast.iter_child_nodes(node):
            yield from _asserted_calls(child, inside)


def _in_loop(loop: ast.For | ast.comprehension, names: dict[str, str]) -> dict[str, str]:
    """Adds the variable of a loop over the verdicts of `check_trace`."""
    if isinstance(loop.target, ast.Name) and "check_trace" in _calls_behind(loop.iter, names):
        return names | {loop.target.id: "check_trace"}
    return names


def _calls_behind(test: ast.expr, names: dict[str, str]) -> Iterator[str]:
    """Yields those functions whose result decides the truth of an expression."""
    match test:
        case ast.BoolOp(ast.And(), values):
            for value in values:
                yield from _calls_behind(value, names)
        case ast.Call(ast.Name("all" | "any") | ast.Attribute(attr="all" | "any"), [argument]):
            if isinstance(argument, ast.GeneratorExp | ast.ListComp):
                loop = argument.generators[-1]
                yield from _calls_behind(argument.elt, names if loop.ifs else _in_loop(loop, names))
            else:
                yield from _calls_behind(argument, names)
        case ast.Subscript(result, ast.Constant(int())) if "check_trace" in _calls_behind(result, names):
            yield "check_trace"
        case ast.Attribute(result, "verdict" | "status"):  # a string, and "violation" is as true as "ok"
            yield from _calls_behind(result, names)
        case ast.Name(name) | ast.Call(ast.Name(name) | ast.Attribute(attr=name)) if name in names:
            yield names[name]
