"""The small changes that an experiment tries in a student's function. A student never sees any of them."""

from __future__ import annotations

import ast
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

_ORDERINGS = (ast.Lt, ast.LtE, ast.Gt, ast.GtE, ast.Eq, ast.NotEq)
_ALIKE = (
    _ORDERINGS,
    (ast.In, ast.NotIn),
    (ast.Is, ast.IsNot),
    (ast.And, ast.Or),
    (ast.Add, ast.Sub, ast.Mult, ast.Div, ast.FloorDiv),
)
_OPPOSITES = {"min": "max", "max": "min", "any": "all", "all": "any"}


class Edit(NamedTuple):
    """One node of a syntax tree, and what takes its place."""

    old: ast.expr | ast.stmt
    new: ast.expr | ast.stmt


def edits_of(function: ast.FunctionDef) -> Iterator[Edit]:
    """Yield each change of one operator, number, name or truth value in a function's body."""
    names = local_names(function)
    nodes = [node for statement in function.body for node in ast.walk(statement)]
    attributes = sorted({node.attr for node in nodes if isinstance(node, ast.Attribute)})
    for node in nodes:
        if isinstance(node, ast.expr):
            yield from (Edit(node, new) for new in _other_expressions(node, names, attributes))
        if isinstance(node, ast.stmt):
            yield from (Edit(node, new) for new in _other_statements(node))
        if isinstance(node, ast.If | ast.While | ast.IfExp):
            yield Edit(node.test, ast.UnaryOp(ast.Not(), node.test))
        for number in _possible_numbers(node):
            yield from _off_by_one(number)


def further_edits_of(function: ast.FunctionDef) -> Iterator[Edit]:
    """Yield the changes that undo rarer slips, such as `=` for `+=`, or a slice from the wrong end."""
    nodes = [node for statement in function.body for node in ast.walk(statement)]
    for node in nodes:
        if isinstance(node, ast.expr | ast.stmt):
            yield from (Edit(node, new) for new in _other_forms(node))
        for number in _possible_bounds(node):
            yield from _off_by_one(number)


def local_names(function: ast.FunctionDef) -> list[str]:
    """Return the parameters and variables of a function, and of those inside it."""
    nodes = list(ast.walk(function))
    parameters = {node.arg for node in nodes if isinstance(node, ast.arg)}
    assigned = {node.id for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)}
    return sorted(parameters | assigned)


def overruled_names(edit: Edit) -> set[str]:
    """Return the variables and helpers whose values a change drops, replaces, negates or shifts."""
    before, after = ({node.id for node in ast.walk(tree) if isinstance(node, ast.Name)} for tree in edit)
    value = edit.old.operand if isinstance(edit.old, ast.UnaryOp) else edit.old
    match value:
        case ast.Name(name) | ast.Call(ast.Name(name)):
            return (before - after) | {name}
    return before - after


def counted_names(tree: ast.AST, line: int) -> set[str]:
    """Return the variables that a line indexes or counts. Shifting an index or a bound can hide a missing item."""
    names = set()
    for node in ast.walk(tree):
        match node:
            case ast.Subscript(ast.Name(name)) | ast.Call(ast.Name("len" | "sum"), [ast.Name(name)]):
                if node.lineno == line:
                    names.add(name)
    return names


def _off_by_one(number: ast.expr) -> list[Edit]:
    return [Edit(number, ast.BinOp(number, ast.Add(), ast.Constant(step))) for step in (1, -1)]


def _other_operators(operator: ast.AST) -> list[ast.AST]:
    group = next((group for group in _ALIKE if type(operator) in group), ())
    return [kind() for kind in group if kind is not type(operator)]


def _changed(node: ast.AST, **fields: object) -> ast.AST:
    return type(node)(**dict(ast.iter_fields(node)) | fields)


def _other_expressions(node: ast.expr, names: Sequence[str], attributes: Sequence[str]) -> Iterator[Any]:
    match node:
        case ast.Compare(ops=operators):
            for place, operator in enumerate(operators):
                for other in _other_operators(operator):
                    yield _changed(node, ops=[*operators[:place], other, *operators[place + 1 :]])
        case ast.BoolOp(operator, operands):
            yield from (_changed(node, op=other) for other in _other_operators(operator))
            yield from operands
        case ast.BinOp(left, operator, right):
            yield from (_changed(node, op=other) for other in _other_operators(operator))
            yield from (left, right, ast.BinOp(right, operator, left))
        case ast.UnaryOp(operand=operand):
            yield operand
        case ast.Constant(bool(value)):
            yield ast.Constant(not value)
        case ast.Constant(int(value) | float(value)):
            yield from (ast.Constant(value + step) for step in (1, -1))
        case ast.Name(name, ast.Load()) if name in _OPPOSITES:
            yield ast.Name(_OPPOSITES[name], ast.Load())
        case ast.Name(name, ast.Load()) if name in names:
            yield from (ast.Name(other, ast.Load()) for other in names if other != name)
        case ast.Attribute(attr=name, ctx=ast.Load()):
            yield from (_changed(node, attr=other) for other in attributes if other != name)


def _other_statements(node: ast.stmt) -> Iterator[Any]:
    match node:
        case ast.AugAssign(op=operator):
            yield from (_changed(node, op=other) for other in _other_operators(operator))
        case ast.Break():
            yield ast.Continue()
        case ast.Continue():
            yield ast.Break()


def _possible_numbers(node: ast.AST) -> list[ast.expr]:
    """Return the parts of a node that may be off by one."""
    match node:
        case ast.Assign(value=value) | ast.Return(ast.expr() as value) | ast.Subscript(slice=value):
            parts = [value]
        case ast.Call(ast.Name("range"), arguments):
            parts = arguments
        case _:
            parts = []
    return [part for part in parts if isinstance(part, ast.Name | ast.Attribute | ast.Call | ast.BinOp)]


def _other_forms(node: ast.AST) -> Iterator[Any]:
    match node:
        case ast.Assign([ast.Name() | ast.Attribute() | ast.Subscript() as target], value):
            yield ast.AugAssign(target, ast.Add(), value)
        case ast.AugAssign(target, _, value):
            yield ast.Assign([target], value)
        case ast.Expr(ast.Compare(ast.Name() | ast.Attribute() | ast.Subscript() as left, [ast.Eq()], [value])):
            stored: Any = _changed(left, ctx=ast.Store())
            yield ast.Assign([stored], value)
        case ast.Call(args=[first, second]):
            yield _changed(node, args=[second, first])
        case ast.Tuple([first, second]):
            yield _changed(node, elts=[second, first])
        case ast.Slice(None, ast.expr() as bound) | ast.Slice(ast.expr() as bound, None):
            for end in (bound, ast.UnaryOp(ast.USub(), bound)):
                yield from (_changed(node, lower=end, upper=None), _changed(node, lower=None, upper=end))
        case ast.Return(ast.Constant(0)):
            yield ast.Return(None)


def _possible_bounds(node: ast.AST) -> list[ast.expr]:
    """Return the ends of a slice and the right side of an equation. Another operator shifts any other comparison."""
    match node:
        case ast.Slice(lower, upper):
            parts = [lower, upper]
        case ast.Compare(ops=[ast.Eq() | ast.NotEq()], comparators=[right]):
            parts = [right]
        case _:
            parts = []
    return [part for part in parts if isinstance(part, ast.Name | ast.Attribute | ast.Call | ast.Subscript)]
