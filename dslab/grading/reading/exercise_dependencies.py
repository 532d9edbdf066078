"""Which exercises of an assignment build on which, read off the names that its cells take and give."""

from __future__ import annotations

import ast
import re
from collections.abc import Collection, Iterable
from textwrap import indent

from dslab.common.magics import plain_python
from dslab.grading.reading.cell_code import names_in
from dslab.grading.reading.cell_names import defined_names
from dslab.marks.assignment import Assignment

_EARLIER = re.compile(r"""yours_or\(\s*["'](\w+)""")


def _statements(text: str) -> list[ast.stmt]:
    try:
        return ast.parse(plain_python(text)).body
    except (SyntaxError, ValueError, RecursionError):
        return []


def _used(text: str) -> set[str]:
    """The names that a cell takes from earlier ones; `class Store(Store)` takes the name that it defines."""
    bases = {base.id for one in _statements(text) if isinstance(one, ast.ClassDef)
             for base in one.bases if isinstance(base, ast.Name)}
    return names_in(text)[1] | bases | set(_EARLIER.findall(text))


def built_on(assignment: Assignment) -> dict[str, list[str]]:
    """For each exercise, the earlier ones that it needs, directly or through others; in the notebook's order.

    The instructor's answers decide, not a student's. A check of nbgrader's belongs to the answer above it, even if it
    tests another one, so what it uses does not count.
    """
    sources: dict[str, set[str]] = {}  # name -> the exercises that it comes from
    needs: dict[str, set[str]] = {}

    def behind(names: Iterable[str]) -> set[str]:
        return {exercise for name in names for exercise in sources.get(name, ())}

    for cell in assignment.cells:
        if cell.role == "setup":
            for text in map(ast.unparse, _statements(cell.text)):
                sources |= dict.fromkeys(names_in(text)[0], behind(_used(text)))
        elif cell.role == "answer":
            solution = assignment.solutions[cell.exercise]
            needs[cell.exercise] = behind(_used(solution))
            sources |= dict.fromkeys(defined_names(solution), needs[cell.exercise] | {cell.exercise})
        elif cell.exercise in needs and not cell.by_value:
            needs[cell.exercise] |= behind(_used(cell.text))
    order = list(needs)
    return {exercise: [one for one in order[:place] if one in needs[exercise]] for place, exercise in enumerate(order)}


def with_their_helpers(assignment: Assignment, exercises: Collection[str]) -> set[str]:
    """These exercises, and those whose checks define a name that their checks use."""
    wanted = set(exercises)
    needed: set[str] = set()
    for check in reversed(assignment.checks):
        if check.exercise in wanted or needed & names_in(check.text)[0]:
            wanted.add(check.exercise)
            needed = (needed - names_in(check.text)[0]) | names_in(check.text)[1]
    return wanted


def in_place_of(answer: str, solution: str) -> str:
    """The solution, below the student's own imports and helpers, which later answers may use."""
    taken = defined_names(solution)
    kept = [one for one in _statements(answer) if isinstance(one, ast.Import | ast.ImportFrom)
            or (isinstance(one, ast.FunctionDef | ast.ClassDef) and one.name not in taken)]
    tried = [f"try:\n{indent(ast.unparse(one), '    ')}\nexcept Exception:\n    pass\n" for one in kept
             if getattr(one, "module", "") != "__future__"]
    return solution if solution.startswith(("%%", "from __future__")) else "".join(tried) + solution
