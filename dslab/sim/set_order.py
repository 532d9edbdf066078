"""Gives the sets in a student's node one order in every process, so that `list(self.untold)` repeats with the seed.

The user's own functions in a class are compiled again. `set` then names `SortedSet`, and what may be one of Python's
own sets is sorted where it is made or gone through. Without its source, as under `python -c`, a function gets only
the first of these. `is` changes as `identity.py` explains. Nothing else does, not even the numbers of the lines.
"""

from __future__ import annotations

import ast
import builtins
import dis
import linecache
from functools import lru_cache
from itertools import chain
from types import CodeType, FunctionType
from typing import Any

from .bytecode import adopted_names, is_own, names_used, nested, used_from_outside
from .identity import ByValue, doubtful_comparisons
from .sets import SortedFrozenSet, SortedSet, in_order
from .source_texts import keep_text

SORTED = {"set": "__dslab_set__", "frozenset": "__dslab_frozenset__"}
IN_ORDER = "__dslab_in_order__"
GOING_THROUGH = frozenset({"list", "tuple", "iter", "enumerate", "zip", "map", "filter", "min", "max", "sorted", "sum",
                           "deque", "Counter", "join", "extend", "fromkeys"})
_COMPILED_EITHER_WAY = {"LOAD_METHOD": "LOAD_ATTR"}     # depending on what else is compiled at the same time

Versions = dict[tuple[str, int], list[tuple[CodeType, CodeType, CodeType]]]
Reading = tuple[Versions, dict[CodeType, tuple[tuple[str, str], ...]]]
_adopted_versions: dict[tuple[str, str], Versions] = {}

vars(builtins).update({SORTED["set"]: SortedSet, SORTED["frozenset"]: SortedFrozenSet, IN_ORDER: in_order})


def sort_sets(reached: list[Any]) -> None:
    """Changes the functions among what a class reaches. Any of them can meet a set, if only in an option."""
    for thing in reached:
        _sort_held(thing)
    for function in (one for one in reached if type(one) is FunctionType):
        function.__code__ = _compiled_again(function) or _renamed(function.__code__, function.__globals__)


def compare_by_value(function: FunctionType) -> None:
    """Applies `ByValue` to a function that was compiled without it, and leaves its sets alone."""
    function.__code__ = _compiled_again(function, sorts=False) or function.__code__


def read_ahead(text: str, file: str) -> Reading:
    """Does the slow part of checking the classes of a source, and runs none of it."""
    versions = _versions(text, file)
    return versions, {code: names_used(code) for codes in chain.from_iterable(versions.values())
                      for code in codes}


def adopt_reading(text: str, file: str, reading: Reading) -> None:
    """Takes what `read_ahead` has returned in another process."""
    _adopted_versions[text, file], names = reading
    adopted_names.update(names)


def _sort_held(thing: Any) -> None:
    """The sets that a function names or a class holds, and those that a dataclass will make."""
    if type(thing) is FunctionType:
        for _, name, value in used_from_outside(thing):
            if type(value) in (set, frozenset) and thing.__globals__.get(name) is value:
                thing.__globals__[name] = in_order(value)
    elif issubclass(type(thing), type) and is_own(thing.__module__):
        for name, value in list(vars(thing).items()):
            if type(value) in (set, frozenset) and not name.startswith("__"):
                setattr(thing, name, in_order(value))
        made = vars(thing).get("__init__") if "__dataclass_fields__" in vars(thing) else None
        for cell in getattr(made, "__closure__", None) or ():
            cell.cell_contents = SortedSet if cell.cell_contents is set else cell.cell_contents


def _compiled_again(function: FunctionType, sorts: bool = True) -> CodeType | None:
    """None if its source is not there, or is no longer that of this function."""
    code = function.__code__
    text = "".join(linecache.getlines(code.co_filename))
    for before, by_value, after in _versions(text, code.co_filename).get((code.co_qualname, code.co_firstlineno), ()):
        if before.co_freevars == code.co_freevars and (code in (before, by_value)
                                                       or _steps(code) in map(_steps, (before, by_value))):
            return after if sorts else by_value
    return None


@lru_cache(maxsize=32)
def _versions(text: str, file: str) -> Versions:
    """The code of each function of a source, by its name and first line: as it is, after `ByValue`, and sorted too."""
    keep_text(file, text)
    if adopted := _adopted_versions.get((text, file)):
        return adopted
    flags = ast.PyCF_ALLOW_TOP_LEVEL_AWAIT
    try:
        before = compile(text, file, "exec", flags, dont_inherit=True)
        tree, by_value = ast.parse(text), before
        if any(doubtful_comparisons(tree)):
            ByValue().visit(tree)
            by_value = compile(tree, file, "exec", flags, dont_inherit=True)
        after = compile(ast.fix_missing_locations(_Sorting().visit(tree)), file, "exec", flags, True)
    except (SyntaxError, ValueError):
        return {}
    found: Versions = {}
    for old, between, new in zip(nested(before), nested(by_value), nested(after)):
        if old.co_qualname == new.co_qualname:
            found.setdefault((old.co_qualname, old.co_firstlineno), []).append((old, between, new))
    return found


def _steps(code: CodeType) -> list[tuple[str, Any]]:
    return [(_COMPILED_EITHER_WAY.get(one.opname, one.opname),
             None if one.opcode in dis.hasjrel or isinstance(one.argval, CodeType) else one.argval)
            for part in nested(code) for one in dis.get_instructions(part)
            if one.opname not in ("PUSH_NULL", "EXTENDED_ARG")]


def _renamed(code: CodeType, names: dict[str, Any]) -> CodeType:
    """A name is left alone if it also means something else, as in `store.set(...)`."""
    other = {one.argval for one in dis.get_instructions(code) if one.opcode in dis.hasname
             and one.opname != "LOAD_GLOBAL"} | (SORTED.keys() & names.keys())
    return code.replace(
        co_names=tuple(name if name in other else SORTED.get(name, name) for name in code.co_names),
        co_consts=tuple(_renamed(one, names) if isinstance(one, CodeType) else one for one in code.co_consts))


class _Sorting(ast.NodeTransformer):
    def __init__(self) -> None:
        self._taken: set[str] = set()

    def _scope(self, node: ast.AST) -> ast.AST:
        """A module or function that has its own `set` keeps it."""
        outer, self._taken = self._taken, self._taken | _bound_in(node)
        self.generic_visit(node)
        self._taken = outer
        return node

    visit_Module = visit_FunctionDef = visit_Lambda = _scope

    def visit_Name(self, node: ast.Name) -> ast.AST:
        if node.id in SORTED and node.id not in self._taken:
            node.id = SORTED[node.id]
        return node

    def generic_visit(self, node: ast.AST) -> ast.AST:
        super().generic_visit(node)
        if isinstance(node, (ast.For, ast.comprehension)):
            node.iter = _in_order(node.iter)
        elif isinstance(node, ast.Starred) and isinstance(node.ctx, ast.Load):
            node.value = _in_order(node.value)
        elif isinstance(node, ast.Call) and getattr(node.func, "id", getattr(node.func, "attr", "")) in GOING_THROUGH:
            node.args = [one if isinstance(one, ast.Starred) else _in_order(one) for one in node.args]
        elif isinstance(node, (ast.Set, ast.SetComp)) or isinstance(node, ast.BinOp) and isinstance(
                node.op, (ast.Sub, ast.BitAnd, ast.BitOr, ast.BitXor)):
            return _in_order(node)
        return node

    def visit_MatchValue(self, node: ast.MatchValue) -> ast.AST:
        return node     # a pattern may hold no call


def _bound_in(scope: ast.AST) -> set[str]:
    found = set()
    for one in ast.iter_child_nodes(scope):
        if isinstance(one, (ast.FunctionDef, ast.ClassDef)):
            found.add(one.name)
        elif isinstance(one, ast.arg) or isinstance(one, ast.Name) and isinstance(one.ctx, ast.Store):
            found.add(one.arg if isinstance(one, ast.arg) else one.id)
        elif not isinstance(one, ast.Lambda):
            found |= _bound_in(one)
    return found


def _in_order(node: ast.expr) -> ast.expr:
    return ast.copy_location(ast.Call(ast.Name(IN_ORDER, ast.Load()), [node], []), node)
