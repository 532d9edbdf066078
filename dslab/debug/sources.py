"""Finds the text from which a function was compiled. A file or cell of that name may hold another by now."""

from __future__ import annotations

import ast
import bisect
import heapq
import linecache
import warnings
from collections import Counter, OrderedDict, deque
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from functools import lru_cache
from inspect import CO_OPTIMIZED
from types import CodeType, FrameType, FunctionType
from typing import Any

from dslab.sim import System
from dslab.sim.bytecode import function_of, nested, reached_from
from dslab.sim.message import Message
from dslab.sim.set_order import SORTED, _steps, _versions
from dslab.sim.source_texts import keep_file, kept_texts

from .statements import INDEXES, Statement, parsed, statements
from .visibility import shown_lines, why_hidden
from .watchpoints import is_traced

LOST = "# This code has changed since it was loaded, or its source is missing. Run its cell or import it again."
COMPREHENSIONS = frozenset({"<listcomp>", "<dictcomp>", "<setcomp>", "<genexpr>"})     # parts of their statement
ONLY_READING = frozenset({INDEXES, "len", "min", "max", "sum", "range", "isinstance", "sorted", "enumerate", "str",
                          "get", "keys", "values", "items"})
BUILT_IN = frozenset(name for owner in (list, set, deque, OrderedDict, Counter, heapq, bisect) for name in dir(owner))


@dataclass
class Function:
    """A function with the text of its whole file, which is empty if it is lost.

    Attributes:
        file: the name under which a recording has that text. A second version has a number after it.
        runs_unseen: it was called outside a handler, as a property is that the class shows.
    """

    code: CodeType
    file: str
    text: str
    lines: list[str]
    is_hidden: bool
    runs_unseen: bool = False
    _by_line: dict[int, tuple[Statement, str]] = field(default_factory=dict)

    def statement_at(self, line: int) -> tuple[Statement, str]:
        """Returns a line's statement, also as one line of text."""
        if line not in self._by_line:
            statement = statements(self.text).get(line, Statement(line, line))
            if self.code.co_name == "<lambda>":
                statement = Statement(statement.line, statement.end)
            words = " ".join(map(str.strip, self.lines[statement.line - 1:statement.end])).strip()
            self._by_line[line] = statement, words if self.text else LOST
        return self._by_line[line]


class Sources:
    """The code of one system: what its classes can reach, and what else turns out to run.

    Attributes:
        harmless: operations that change nothing, or only through Python code, which the tracer sees.
        has_observers: whether the simulator may call traced code between two handlers, to record the state.
    """

    def __init__(self, system: System) -> None:
        self.system = system
        self.classes = list(dict.fromkeys(base for cls in system.classes.values() for base in cls.__mro__[:-1]))
        self.lines: dict[str, list[str]] = {}
        self.texts: dict[str, str] = {}
        self.functions: dict[int, Function] = {}        # by the `id` of their code, which is slow to hash
        self._names: dict[str, dict[str, str]] = {}     # file -> text -> name
        self.reached = [function for cls in self.classes for member in vars(cls).values()
                        if (function := function_of(member)) and function.__module__ == cls.__module__]
        self.reached += [thing for cls in dict.fromkeys(system.classes.values()) for thing in reached_from(cls)
                         if type(thing) is FunctionType]
        self.harmless = {function.__name__ for function in self.reached} - BUILT_IN | ONLY_READING
        self.harmless |= {kind.__name__ for kind in Message.__subclasses__()} - BUILT_IN
        for function in self.reached:
            if is_traced(function.__globals__.get("__name__")) and function.__code__.co_filename != "<string>":
                self.function(function.__code__, function.__globals__)
        shown = {"_as_shown", "_observer", *(name for cls in system.classes.values() for name in cls.shows or ())}
        self.has_observers = any(shown & vars(cls).keys() for cls in self.classes) or any(
            function.code.co_name.startswith("__") and function.code.co_name != "__init__"
            for function in self.functions.values())

    def traced(self, frame: FrameType) -> Function | None:
        """Returns a frame's function, if its statements become steps."""
        code = frame.f_code
        if (not is_traced(frame.f_globals.get("__name__")) or code.co_name in COMPREHENSIONS
                or code.co_filename == "<string>" or not code.co_flags & CO_OPTIMIZED):
            return None
        return self.functions.get(id(code)) or self.function(code, frame.f_globals)

    def function(self, code: CodeType, namespace: dict[str, Any]) -> Function:
        """Returns the function for a code object with these globals."""
        if id(code) not in self.functions:
            file = code.co_filename
            is_ours = str(namespace.get("__name__")).startswith("dslab.") and namespace.get("__file__") == file
            text = "".join(linecache.getlines(file, namespace)) if is_ours else self._text_of(code)
            names = self._names.setdefault(file, {})
            name = names.setdefault(text, f"{file} ({len(names) + 1})" if names else file)
            if name not in self.lines:
                self.texts[name] = text
                self.lines[name] = shown_lines(file, text.removesuffix("\n").split("\n")) if text else []
            for part in nested(code):
                is_hidden = why_hidden(file, part.co_qualname) is not None
                self.functions.setdefault(id(part), Function(part, name, text, self.lines[name], is_hidden))
        return self.functions[id(code)]

    def _text_of(self, code: CodeType) -> str:
        """Of the texts that fit this function, returns the one that fits most of its neighbours."""
        file = code.co_filename
        for text in self._names.get(file, ()):
            if _fits(code, text):
                return text
        neighbours = [function.__code__ for function in self.reached if function.__code__.co_filename == file]
        best, fewest = "", len(neighbours) + 1
        for text in _candidates(file):
            if _fits(code, text) and (misfits := sum(not _fits(other, text) for other in neighbours)) < fewest:
                best, fewest = text, misfits
                if not misfits:
                    break
        return best


def _candidates(file: str) -> Iterator[str]:
    yield from kept_texts(file)
    yield "".join(linecache.getlines(file))
    keep_file(file)
    yield from kept_texts(file)[:1]
    if file.startswith("<"):    # IPython keeps the body of a cell with `%%time` only as an argument of that magic
        for entry in reversed(list(linecache.cache.values())):
            if len(entry) == 4 and entry[2] and entry[2][0].startswith("get_ipython().run_cell_magic("):
                match parsed(entry[2][0]).body:
                    case [ast.Expr(ast.Call(args=[_, _, ast.Constant(str(body))]))]:
                        yield body.lstrip("\n")


def _fits(code: CodeType, text: str) -> bool:
    """Whether this text gives that code, with sorted sets or without."""
    with warnings.catch_warnings(action="ignore"):      # the user has seen those of the compiler
        pairs = _versions(text, code.co_filename).get((code.co_qualname, code.co_firstlineno), ())
        versions = [version for pair in pairs for version in pair] or [
            part for part in _without_magics(text) if part.co_firstlineno == code.co_firstlineno
            and part.co_qualname == code.co_qualname]
    if any("@pytest_ar" in part.co_names for part in nested(code)):     # pytest has rewritten its assertions
        return bool(versions)
    return code in versions or _fingerprint(code) in map(_fingerprint, versions)


@lru_cache(maxsize=32)
def _without_magics(text: str) -> list[CodeType]:
    with suppress(SyntaxError, ValueError):
        return list(nested(compile(parsed(text), "", "exec", ast.PyCF_ALLOW_TOP_LEVEL_AWAIT, dont_inherit=True)))
    return []


def _fingerprint(code: CodeType) -> tuple[Any, ...]:
    return ([(operation, SORTED.get(value, value)) if type(value) is str else (operation, value)
             for operation, value in _steps(code)],
            {position for part in nested(code) for position in part.co_positions() if position[2]})
