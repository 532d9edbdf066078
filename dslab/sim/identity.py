"""Makes `is` compare strings and numbers by value in a student's functions, so that a verdict never depends on it.

Python leaves open whether two equal strings or numbers are one object. They often are in a notebook, but not in the
grader, which copies values between processes. Interning them there would not be enough, because the notebook computes
new objects too. So both compile `a is b` into a comparison of keys. For every other kind of value, `is` means what it
always does.
"""

from __future__ import annotations

import ast
import builtins
from collections.abc import Iterator

KEY = "__dslab_identity__"


def identity_key(value: object) -> tuple[object, object]:
    """Returns a key that is equal only for the same object, or for equal strings or numbers of the same type."""
    kind = type(value)
    if kind is str or kind is int or kind is bytes:
        return kind, value
    if kind is float or kind is complex:
        return kind, repr(value)  # because NaN is not equal to itself
    return object_key(value)


def object_key(value: object) -> tuple[object, object]:
    """Returns a key that is equal only for the same object."""
    return id(value), value  # the key keeps the object alive, so that no other object gets its id


# Among a function's globals, the key also travels to a process that receives the function pickled.
HELPER = {KEY: identity_key}
vars(builtins).update(HELPER)
AS_IN_PYTHON = f"from {__name__} import object_key as {KEY}"  # this line gives `is` its usual meaning back


class ByValue(ast.NodeTransformer):
    """Rewrites the comparisons with `is` inside the functions of a tree. Lines keep their numbers."""

    def visit(self, node: ast.AST) -> ast.AST:
        for comparison in list(doubtful_comparisons(node)):
            operands = [comparison.left, *comparison.comparators]
            comparison.left, *comparison.comparators = map(_key_of, operands)
            comparison.ops = [ast.Eq() if isinstance(test, ast.Is) else ast.NotEq() for test in comparison.ops]
        return node


def parse_by_value(text: str, file: str) -> ast.Module:
    """Parses a student's cell or module, and rewrites it with `ByValue`."""
    tree = ast.parse(text, file)
    ByValue().visit(tree)
    return tree


def doubtful_comparisons(tree: ast.AST) -> Iterator[ast.Compare]:
    """Yields each comparison with `is` inside a function, unless it is one with None, True or False."""
    functions = (
        node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.Lambda)
    )
    for node in dict.fromkeys(node for function in functions for node in ast.walk(function)):
        if not (isinstance(node, ast.Compare) and all(isinstance(test, ast.Is | ast.IsNot) for test in node.ops)):
            continue
        if len(node.ops) > 1 or not any(map(_is_singleton, [node.left, *node.comparators])):
            yield node


def _is_singleton(node: ast.expr) -> bool:
    return isinstance(node, ast.Constant) and (node.value is None or isinstance(node.value, bool))


def _key_of(operand: ast.expr) -> ast.expr:
    return ast.copy_location(ast.Call(ast.copy_location(ast.Name(KEY, ast.Load()), operand), [operand], []), operand)
