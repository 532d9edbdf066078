"""Decides which code the debugger may show: all of the student's, and the course's unless it gives an answer away.

This keeps a student from seeing an answer by accident. It is no lock, since the package's files can be read.
A tracer asks from inside a handler, so nothing here opens a file.
"""

from __future__ import annotations

import ast
import io
import re
import sys
import tokenize
from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase
from functools import cache, lru_cache
from pathlib import PurePath, PureWindowsPath

from dslab.common.notebook_host import notebook_path

from .spoilers import BUILDS, IN_OWN_SECTION, IN_SECTIONS, IN_WORKSHOPS

Function = ast.FunctionDef | ast.AsyncFunctionDef

_WATCHABLE = ("protocols.", "lessons.debugging.")
_PROGRESS_CARD = re.compile(r"""^(?:dslab\.)?progress\(["']([\w-]+)""", re.MULTILINE)
_BUILD_IMPORT = re.compile(r"^(?:from|import) dslab\.lessons\.(whole_\w+)", re.MULTILINE)


def why_hidden(file: str, function: str) -> str | None:
    """Returns why the function with this `co_filename` and `co_qualname` is not shown, or None."""
    module = course_module(file)
    return None if module is None else _why_hidden(module, function, _notebooks())


def shown_lines(file: str, lines: Sequence[str]) -> list[str]:
    """Returns a file's lines, of which the hidden ones are empty.

    Of the course's files, only the statements of visible functions remain. A comment, a docstring or a class's name
    often says what will go wrong, which a later prediction asks. A class's `durable` can be an exercise's answer.
    """
    module = course_module(file)
    if module is None:
        return list(lines)
    shown, notebooks = [""] * len(lines), _notebooks()
    for function, first, body in _bare_functions("\n".join(line.rstrip("\r\n") for line in lines)):
        if _why_hidden(module, function, notebooks) is None:
            shown[first - 1:first - 1 + len(body)] = body
    return shown


@lru_cache(maxsize=1024)
def course_module(file: str) -> str | None:
    """Returns a name such as "protocols.raft.steps", or None for a file that is not the course's code."""
    path, package = PurePath(file), PurePath(why_hidden.__code__.co_filename).parents[1]
    if not path.is_relative_to(package) or path.is_relative_to(package / "notebooks"):
        return None
    return ".".join(path.relative_to(package).with_suffix("").parts)


def _notebooks() -> frozenset[str]:
    """Returns the course's notebooks that this kernel serves, by its file's name and by the cells that have run."""
    names = vars(sys.modules["__main__"])
    return _notebooks_named(notebook_path(), tuple(names.get("_ih", ())))


@lru_cache(maxsize=1)
def _notebooks_named(path: str, cells: tuple[str, ...]) -> frozenset[str]:
    code, name = "\n".join(cells), PureWindowsPath(path).stem
    found = {*_PROGRESS_CARD.findall(code), *(module.replace("_", "-") for module in _BUILD_IMPORT.findall(code))}
    if name in IN_WORKSHOPS or name in BUILDS or re.match(r"0\d-", name):
        found.add(name)
    return frozenset(found)


@cache
def _why_hidden(module: str, function: str, notebooks: frozenset[str]) -> str | None:
    outermost, _, inner = function.partition(".<locals>.")
    wraps_answer = inner[:1].isupper()      # a class that a check builds around the student's function
    if not module.startswith(_WATCHABLE) or module.endswith((".properties", ".steps_cases")) or wraps_answer:
        return "This code is hidden, because it belongs to the course's checks."
    if not module.startswith("protocols."):
        return None
    if notebooks.intersection(BUILDS):
        return "The course's code is hidden in this notebook, because you build your own server here."
    exercises = dict(IN_SECTIONS)
    for notebook, entries in (IN_OWN_SECTION | IN_WORKSHOPS).items():
        # An unknown notebook may be any of these. A module `steps` has model answers, which no section teaches.
        if notebook in notebooks or not notebooks or module.endswith(".steps"):
            exercises |= entries
    for exercise, entry in exercises.items():
        if _is_listed(entry, module, outermost):
            why = f"This function is hidden, because it would give away the exercise {exercise}."
            if notebooks or exercise in IN_SECTIONS:
                return why
            return f"{why} If your notebook has a cell with progress(...), run it and reopen the lab."
    return None


def _is_listed(entry: str, module: str, function: str) -> bool:
    for place in entry.split("; "):
        package, patterns = place.split(": ")
        if f"{module}.".startswith(f"protocols.{package}."):
            names = function, function.rpartition(".")[2]
            if any(fnmatchcase(name, pattern) for name in names for pattern in patterns.split()):
                return True
    return False


@lru_cache(maxsize=64)
def _bare_functions(source: str) -> list[tuple[str, int, list[str]]]:
    """Returns each function's name, its first line's number, and its lines without comments and docstrings."""
    try:
        tree = ast.parse(source)
    except SyntaxError:
        return []
    lines = source.split("\n")
    for token in tokenize.generate_tokens(io.StringIO(source).readline):
        if token.type == tokenize.COMMENT:
            row, column = token.start
            lines[row - 1] = lines[row - 1][:column].rstrip()
    for node in ast.walk(tree):
        if isinstance(node, Function) and ast.get_docstring(node):
            docstring = node.body[0]
            for row in range(docstring.lineno - 1, docstring.end_lineno or 0):
                lines[row] = ""
    found = []
    for name, function in _functions(tree):
        first = min([function.lineno, *(decorator.lineno for decorator in function.decorator_list)])
        if not _is_part_of_check(function):
            found.append((name, first, lines[first - 1:function.end_lineno]))
    return found


def _functions(parent: ast.AST, prefix: str = "") -> Iterator[tuple[str, Function]]:
    for node in ast.iter_child_nodes(parent):
        if isinstance(node, ast.ClassDef):
            yield from _functions(node, f"{prefix}{node.name}.")
        elif isinstance(node, Function):
            yield prefix + node.name, node


def _is_part_of_check(function: Function) -> bool:
    """Whether it judges a world or a trace, or builds a class around an answer. No handler calls such a function."""
    return any(isinstance(node, ast.ClassDef) or (isinstance(node, ast.arg) and node.arg in ("world", "trace"))
               for node in ast.walk(function))
