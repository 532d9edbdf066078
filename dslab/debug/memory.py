"""Tells from an answer's source whether one call can leave something behind for the next."""

import ast
from collections.abc import Iterator
from types import ModuleType
from typing import Any

from dslab.check.exercises.advice import changed_defaults, definitions

CHANGING_METHODS = {"add", "append", "appendleft", "clear", "discard", "extend", "insert", "pop", "popitem", "popleft"}
CHANGING_METHODS |= {"remove", "reverse", "setdefault", "sort", "update", "write"}


def has_memory(exercise: str, answers: list[Any]) -> bool:
    """Whether the student's functions change something that outlives a call, such as a global, a cache or a file.

    A second call may then take another path to the same result, so comparing the results is not enough.
    """
    for function, tree in definitions(exercise, answers):
        outside = {name for name, value in function.__globals__.items() if not isinstance(value, ModuleType)}
        outside |= {*function.__code__.co_freevars, "open"}
        outside -= {node.arg for node in ast.walk(tree) if isinstance(node, ast.arg)}
        outside -= {node.id for node in ast.walk(tree) if isinstance(node, ast.Name) and type(node.ctx) is ast.Store}
        is_declared = any(isinstance(node, ast.Global) for node in ast.walk(tree)) or any(
            isinstance(node, ast.Nonlocal) and set(node.names) & set(function.__code__.co_freevars)
            for node in ast.walk(tree)
        )
        if is_declared or outside.intersection(_changed_names(tree)) or any(changed_defaults(function, tree)):
            return True
    return False


def _changed_names(tree: ast.FunctionDef) -> Iterator[str]:
    """Yields the name at the root of each object that a function changes in place, and `open` if it opens a file."""
    for node in ast.walk(tree):
        match node:
            case ast.Attribute(owner, name, context) if name in CHANGING_METHODS or not isinstance(context, ast.Load):
                pass
            case ast.Subscript(owner, ctx=ast.Store() | ast.Del()) | ast.Call(ast.Name("next"), [owner]):
                pass
            case ast.Call(ast.Name("open") as owner):
                pass
            case _:
                continue
        while isinstance(owner, ast.Attribute | ast.Subscript):
            owner = owner.value
        yield ast.unparse(owner)
