"""Finds the classes whose comparisons an exercise asks for, by reading the lecturer's cells.

Only objects of these classes may compare themselves in the sandbox. Anywhere else, an object could take the place of a
plain value and make `merge(a, b) == merge(b, a)` true by claiming to equal everything.
"""

from __future__ import annotations

import ast
import collections.abc
from functools import lru_cache

from dslab.common.magics import plain_python
from dslab.grading.reading.cell_code import names_in
from dslab.marks.assignment import Assignment

_ORDER = frozenset({"__lt__", "__le__", "__gt__", "__ge__"})
COMPARISONS = _ORDER | {"__eq__", "__ne__"}


def comparable_classes(assignment: Assignment, exercise: str) -> dict[str, list[str]]:
    """Returns the classes with comparisons that an exercise uses, even indirectly, each with its special methods."""
    texts = [assignment.solutions[cell.exercise] if cell.role == "answer" else cell.text for cell in assignment.cells]
    methods: dict[str, frozenset[str]] = {}
    inherited: dict[str, frozenset[str]] = {}  # from a library, which alone makes no class comparable
    for text in texts:
        for name, bases, own in _classes(text):
            methods[name] = own.union(*(methods.get(base, ()) for base in (name, *bases)))
            inherited[name] = frozenset().union(*(inherited.get(base, _library_methods(base)) for base in bases))
    comparable = {name for name in methods if methods[name] & COMPARISONS}
    if not comparable:
        return {}

    found: set[str] = set()
    needed: set[str] = set()
    for cell, text in reversed(list(zip(assignment.cells, texts, strict=True))):
        defined, used = names_in(text)
        if cell.exercise == exercise or defined & needed:
            needed = (needed - defined) | used
            if cell.role == "answer":
                found |= {name for name, _, _ in _classes(text)}
    return {name: sorted(methods[name] | inherited[name]) for name in sorted(found & comparable)}


def _library_methods(base: str) -> frozenset[str]:
    """Returns the special methods of a base class from `collections`, such as Counter's `|`. Others give none."""
    name = base.partition("[")[0].rpartition(".")[2]
    found = getattr(collections, name, None) or getattr(collections.abc, name, object)
    return frozenset(method for method in dir(found) if method.startswith("__")) - set(dir(object))


@lru_cache(maxsize=1024)
def _classes(text: str) -> tuple[tuple[str, frozenset[str], frozenset[str]], ...]:
    """Returns the name, the bases and the special methods of each class in a cell."""
    try:
        tree = ast.parse(plain_python(text))
    except (SyntaxError, ValueError, RecursionError):
        return ()
    return tuple(
        (node.name, frozenset(map(ast.unparse, node.bases)), _special_methods(node))
        for node in ast.walk(tree)
        if isinstance(node, ast.ClassDef)
    )


def _special_methods(cls: ast.ClassDef) -> frozenset[str]:
    """Returns the special methods that a class defines, and those that Python derives from them."""
    names = {member.name for member in cls.body if isinstance(member, ast.FunctionDef)}
    for member in cls.body:
        if isinstance(member, ast.Assign):  # as in `__or__ = merge`
            names.update(map(ast.unparse, member.targets))
    decorators = " ".join(map(ast.unparse, cls.decorator_list))
    if "dataclass" in decorators:
        names.add("__eq__")
    if names & _ORDER or "order=True" in decorators:
        names |= _ORDER
    if "__iter__" in names:
        names.add("__contains__")
    return frozenset(name for name in names if name.startswith("__"))
