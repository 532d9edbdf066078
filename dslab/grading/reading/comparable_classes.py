"""Finds the classes whose comparisons an exercise asks for, by reading the lecturer's cells.

Only objects of these classes may compare themselves in the sandbox. Anywhere else, an object could take the place of a
plain value and make `merge(a, b) == merge(b, a)` true by claiming to equal everything.
"""

from __future__ import annotations

import ast
from functools import lru_cache

from dslab.grading.reading.cell_code import names_in, without_magics
from dslab.marks.assignment import Assignment

COMPARISONS = frozenset({"__eq__", "__ne__", "__lt__", "__le__", "__gt__", "__ge__"})


def comparable_classes(assignment: Assignment, exercise: str) -> tuple[str, ...]:
    """Returns the classes with comparisons that an exercise's model answer or checks use, even indirectly."""
    texts = [assignment.solutions[cell.exercise] if cell.role == "answer" else cell.text for cell in assignment.cells]
    comparable: set[str] = set()
    for text in texts:
        for name, bases, compares in _classes(text):
            if compares or bases & comparable:
                comparable.add(name)
    if not comparable:
        return ()

    found: set[str] = set()
    needed: set[str] = set()
    for cell, text in reversed(list(zip(assignment.cells, texts, strict=True))):
        defined, used = names_in(text)
        if cell.exercise == exercise or defined & needed:
            needed = (needed - defined) | used
            if cell.role == "answer":
                found |= {name for name, _, _ in _classes(text)}
    return tuple(sorted(found & comparable))


@lru_cache(maxsize=1024)
def _classes(text: str) -> tuple[tuple[str, frozenset[str], bool], ...]:
    """Returns the name and the bases of each class in a cell, and whether it defines a comparison itself."""
    try:
        tree = ast.parse(without_magics(text))
    except (SyntaxError, ValueError, RecursionError):
        return ()
    return tuple(
        (node.name, frozenset(map(ast.unparse, node.bases)), _defines_comparison(node))
        for node in ast.walk(tree)
        if isinstance(node, ast.ClassDef)
    )


def _defines_comparison(cls: ast.ClassDef) -> bool:
    if any("dataclass" in ast.unparse(decorator) for decorator in cls.decorator_list):
        return True
    return any(isinstance(member, ast.FunctionDef) and member.name in COMPARISONS for member in cls.body)
