"""Reads a function's text, refuses what a replay cannot follow, and puts a mark before each statement."""

from __future__ import annotations

import ast
import builtins
import copy
import inspect
import linecache
from collections.abc import Callable, Sequence
from types import FunctionType, ModuleType
from typing import Any

from ..errors import NodeError
from ..guard import FORBIDDEN_BUILTINS, REMEDIES, module_of, used_from_outside
from ..identity import ByValue
from ..message import STAY_FROZEN
from .replay import NO_CHANCE, USE_WITH, Replay
from .values import SIMPLE

ONLY_MEMORY = "threads can share only memory, so keep the value in memory[...]"
REFUSED: dict[type, str] = {
    **dict.fromkeys([ast.Try, ast.TryStar], "remove `try`; `with memory.lock(...)` releases the lock automatically"),
    **dict.fromkeys([ast.Global, ast.Nonlocal], ONLY_MEMORY),
    **dict.fromkeys([ast.Yield, ast.YieldFrom], "a thread must be a plain function, so remove `yield`"),
    **dict.fromkeys([ast.FunctionDef, ast.ClassDef, ast.Import, ast.ImportFrom], "move this above the function"),
    ast.AsyncFunctionDef: "a thread must be a plain function, so remove `async`",
    ast.Lambda: "instead of `lambda`, define a function with `def` above this one",
    ast.Match: "use `if` instead of `match`",
}


def definition(function: Any) -> tuple[ast.FunctionDef, dict[int, str]]:
    """A function's syntax tree, and its lines by number: as in its cell, or from 1 for a function of this package.

    Raises:
        NodeError: it is no plain function, or its text is not known.
    """
    if type(function) is not FunctionType or function.__name__ == "<lambda>":
        raise NodeError("a thread's function must be defined with `def` and take `memory` as its first parameter")
    code = function.__code__
    lines = inspect.getblock(linecache.getlines(code.co_filename)[code.co_firstlineno - 1:])
    first = 1 if str(function.__module__).startswith("dslab.") else code.co_firstlineno
    text = "".join(lines)
    indent = len(text) - len(text.lstrip(" \t"))
    try:
        tree: Any = ast.parse(("if True:\n" if indent else "\n") + text).body[0]
        tree = tree.body[0] if indent else tree
    except (SyntaxError, IndexError):
        tree = None
    if getattr(tree, "name", None) != code.co_name:
        raise NodeError(f"define `{code.co_name}` in a cell or a file, so that the lab can show its lines")
    numbered = {number: line.removeprefix(text[:indent]).rstrip() for number, line in enumerate(lines, first)}
    return ast.increment_lineno(tree, first - 2), numbered


class Marked:
    """A function with marks, and the functions that it calls.

    Raises:
        NodeError: says which line a thread may not have, and what to write instead.
    """

    replay: Replay

    def __init__(self, function: Any) -> None:
        self._source: dict[str, dict[int, str]] = {}
        self._made: dict[FunctionType, Callable[..., Any]] = {}
        self._main = self._marked(function)

    def source(self) -> dict[str, list[list[Any]]]:
        """{function: [[number, line], ...]}."""
        return {name: [list(line) for line in lines.items()] for name, lines in self._source.items()}

    def run(self, arguments: Sequence[Any], answers: Sequence[Any], cells: Sequence[str],
            lines: bool) -> tuple[str, dict[str, Any]]:
        """The state in which the function stops after these answers, and what a trace shows of it."""
        self.replay = Replay(answers, cells, lines)
        return self.replay.run(self._main, copy.deepcopy(arguments, {STAY_FROZEN: True}), self._source)

    def _marked(self, function: Any) -> Callable[..., Any]:
        tree, lines = definition(function)
        for node in ast.walk(tree):
            if (why := _refusal(node)) and (node is not tree or type(node) is not ast.FunctionDef):
                number = getattr(node, "lineno", tree.lineno)
                raise NodeError(f"{tree.name}, line {number}, `{lines[number].strip()}`: {why}")
        if ast.get_docstring(tree) and len(tree.body) > 1:
            start = tree.body.pop(0).lineno
            lines = {number: line for number, line in lines.items() if not start <= number < tree.body[0].lineno}
        if self._source.setdefault(tree.name, lines) != lines:
            raise NodeError(f"two different functions are called {tree.name}; rename one of them")

        def called(*arguments: Any, **named: Any) -> Any:
            return self.replay.call(inner, tree.lineno, arguments, named)

        self._made[function] = called
        tree.body = _Marks().block(tree.body, 0)
        ByValue().visit(tree)
        module = compile(ast.fix_missing_locations(ast.Module([tree], [])), "<thread>", "exec")
        code = next(one for one in module.co_consts if getattr(one, "co_name", None) == tree.name)
        inner = FunctionType(code, self._names(function), None, function.__defaults__)
        inner.__kwdefaults__ = function.__kwdefaults__
        return called

    def _names(self, function: FunctionType) -> dict[str, Any]:
        """The globals of the marked function: what the original uses from outside, if that cannot change."""
        names: dict[str, Any] = {"__marked__": self, "__builtins__": builtins}
        if not _constant((*(function.__defaults__ or ()), *(function.__kwdefaults__ or {}).values())):
            raise NodeError(f"{function.__name__} has a default value that all threads would share: {ONLY_MEMORY}")
        for _, name, value in used_from_outside(function):
            if value is None and name not in function.__globals__ and name not in function.__code__.co_freevars:
                continue                        # Python's own NameError comes if the line runs
            home = "" if _constant(value) else module_of(value).partition(".")[0]
            if home in ("threading", "_thread", "multiprocessing", "asyncio"):
                raise NodeError(f"{function.__name__} uses {name}, but these threads can only use `memory`")
            if home in (*REMEDIES, "numpy") or any(value is getattr(builtins, one) for one in FORBIDDEN_BUILTINS):
                raise NodeError(f"{function.__name__} uses {name}, but {NO_CHANCE}")
            if value is print:
                value = self._print
            elif type(value) is FunctionType:
                if value.__module__ == function.__module__ or "memory" in value.__code__.co_varnames:
                    value = self._made.get(value) or self._marked(value)
            elif not (_constant(value) or isinstance(value, type | ModuleType)
                      or isinstance(getattr(value, "__self__", None), ModuleType)):
                raise NodeError(f"{function.__name__} uses {name}, which is defined outside it: {ONLY_MEMORY}")
            names[name] = value
        return names

    def _print(self, *values: Any, **named: Any) -> None:
        self.replay.print(*values, **named)


def _constant(value: Any) -> bool:
    return all(map(_constant, value)) if type(value) in (tuple, frozenset) else type(value) in SIMPLE


def _refusal(node: ast.AST) -> str | None:
    match node:
        case ast.Attribute(ctx=ast.Store()):
            return ONLY_MEMORY
        case ast.Expr(ast.Call(ast.Attribute(attr="lock"))):
            return USE_WITH
    return REFUSED.get(type(node))


class _Marks:
    """Numbers the statements of one function; bytecode offsets would differ between versions of Python."""

    count = 0

    def block(self, statements: list[ast.stmt], loops: int) -> list[ast.stmt]:
        """The statements with their marks; `loops` says how many `for` loops are around them."""
        marked: list[ast.stmt] = []
        for node in statements:
            self.count += 1
            about: list[int | str] = [self.count, node.lineno, loops, _kind(node)]
            mark = _call("at", *map(ast.Constant, about))
            if isinstance(node, ast.While):
                node.test = ast.BoolOp(ast.Or(), [mark, node.test])
            else:
                marked.append(ast.Expr(mark))
            if isinstance(node, ast.For):
                node.iter = _call("loop", node.iter)
            if isinstance(node, ast.If | ast.While | ast.For | ast.With):
                node.body = self.block(node.body, loops + isinstance(node, ast.For))
            if isinstance(node, ast.If | ast.While | ast.For):
                node.orelse = self.block(node.orelse, loops)
            marked.append(node)
        return marked


def _kind(node: ast.stmt) -> str:
    if isinstance(node, ast.Assign | ast.AugAssign):
        return "" if any(isinstance(part, ast.Call | ast.Subscript) for part in ast.walk(node)) else "private"
    return "while" if isinstance(node, ast.While) else ""


def _call(method: str, *arguments: ast.expr) -> ast.expr:
    replay = ast.Attribute(ast.Name("__marked__", ast.Load()), "replay", ast.Load())
    return ast.Call(ast.Attribute(replay, method, ast.Load()), list(arguments), [])
