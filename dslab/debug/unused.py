"""Finds lines that never ran and attributes that nobody reads. In doubt, it finds nothing."""

from __future__ import annotations

import ast
import inspect
import re
from collections.abc import Collection, Iterator
from functools import lru_cache

from .sources import COMPREHENSIONS, Sources
from .statements import parsed, statements
from .watchpoints import is_traced

READING_ALL = frozenset({"vars", "dir", "eval", "exec", "__dict__", "__getattribute__", "attrgetter", "getmembers",
                         "pickle"})


def lines_not_run(sources: Sources, ran: Collection[tuple[str, int]]) -> dict[str, set[int]]:
    """Returns by file the first lines of the functions' statements that are not in `ran`."""
    found: dict[str, set[int]] = {}
    for function in sources.functions.values():
        code, known = function.code, statements(function.text)
        if function.runs_unseen or function.is_hidden or code.co_name in {*COMPREHENSIONS, "<lambda>"}:
            continue
        if code.co_flags & inspect.CO_OPTIMIZED:    # not the body of a class
            lines = {known[line].line for _, _, line in code.co_lines() if line and line in known}
            found.setdefault(function.file, set()).update(line for line in lines if (function.file, line) not in ran)
    return found


def names_not_read(sources: Sources) -> set[str]:
    """Returns the attributes that the code assigns and mentions in no other way, not even in lines that did not run."""
    functions = sources.functions.values()
    if not all(function.text for function in functions):
        return set()
    stored: set[str] = set()
    read = {name for cls in sources.classes for name in (*vars(cls), *(getattr(cls, "shows", None) or ()))}
    read |= {name for function in sources.reached if not is_traced(function.__module__)
             for name in function.__code__.co_names}
    patterns = []
    for text in {function.text for function in functions}:
        lines = {line for function in functions if function.text == text and not function.is_hidden
                 for _, _, line in function.code.co_lines()}
        assigned, mentioned, computed = _attributes_in(text)
        stored |= assigned
        read |= mentioned
        patterns += [pattern for line, pattern in computed if line in lines]
    return {name for name in stored - read if not any(re.fullmatch(pattern, name) for pattern in patterns)}


@lru_cache(maxsize=64)
def _attributes_in(text: str) -> tuple[set[str], set[str], list[tuple[int, str]]]:
    """Returns the attributes that a file assigns, those it mentions, and the line and pattern of computed names."""
    assigned: set[str] = set()
    mentioned: set[str] = set()
    computed: list[tuple[int, str]] = []
    for node in ast.walk(parsed(text)):
        mentioned.update(_mentioned(node))
        if isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store):
            assigned.add(node.attr)
        elif isinstance(node, ast.expr) and (pattern := _computed_name(node)):
            computed.append((node.lineno, pattern))
    return assigned, mentioned, computed


def _mentioned(node: ast.AST) -> Iterator[str]:
    match node:
        case ast.Attribute(attr=name, ctx=ast.Load()) | ast.AugAssign(ast.Attribute(attr=name)):
            yield name
        case ast.AnnAssign(ast.Name(name)):     # a dataclass compares and prints its fields
            yield name
        case ast.MatchClass(kwd_attrs=names):
            yield from names
        case ast.Constant(str(words)):          # for `getattr` or `format`
            yield from re.findall(r"\w+" if re.fullmatch(r"[\w, ]+", words) else r"(?<=\.)\w+", words)


def _computed_name(node: ast.AST) -> str:
    """Returns a pattern for the attributes that this expression may read without spelling them."""
    match node:
        case ast.Call(ast.Name("getattr" | "hasattr"), [_, name, *_]):
            return _pattern(name)
        case ast.Name(word) | ast.Attribute(attr=word) if word in READING_ALL:
            return ".*"
    return ""


def _pattern(name: ast.expr) -> str:
    match name:
        case ast.Constant(str(words)):
            return re.escape(words)
        case ast.JoinedStr(parts):
            return "".join(map(_pattern, parts))
        case ast.BinOp(left, ast.Add(), right):
            return _pattern(left) + _pattern(right)
    return ".*"
