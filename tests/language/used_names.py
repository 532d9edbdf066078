"""Finds the package's functions, classes and methods that a notebook shows to students, without running its cells."""

from __future__ import annotations

import ast
import inspect
import re
from collections.abc import Iterable, Iterator
from functools import cached_property
from typing import Any

from dslab.authoring.cells import SourceCell

SECRET = {"hidden", "mutant", "solution", "key"}
_DOTTED_NAME = re.compile(r"(?<![\w.])\.?[A-Za-z_]\w*(?:\.\w+)*")
_QUOTED_CODE = re.compile(r"`+([^`]+)`+")
_MAGIC = re.compile(r"(?m)^[%!].*")


def used_names(cells: Iterable[SourceCell]) -> dict[str, Any]:
    """Return what the visible cells use or quote as code, under its full name.

    The type of `server` in `server.term_at(3)` is unknown, so the method is looked up in every class that the cells
    name, or that a function which they name takes or returns. That may find a method too many, which does no harm.
    """
    visible = [cell for cell in cells if not SECRET & set(cell.tags)]
    code = [cell.text for cell in visible if cell.kind == "code"]
    quoted = [span for cell in visible if cell.kind == "markdown" for span in _QUOTED_CODE.findall(cell.text)]
    imported = _imported(code)
    paths = [name.split(".") for text in [*code, *quoted] for name in _DOTTED_NAME.findall(text)]
    named = [*imported.values(), *(thing for path in paths for thing in _follow(path, imported))]
    attributes = {name for path in paths if not inspect.ismodule(imported.get(path[0])) for name in path[1:]}
    attributes |= {call[1] for span in quoted if (call := re.match(r"(\w+)\(", span))}
    classes = {cls for thing in named for cls in _classes_of(thing) if _is_ours(cls)}
    members = [inspect.getattr_static(cls, name, None) for cls in classes for name in attributes]
    return {_full_name(thing): thing for thing in [*named, *members] if _is_ours(thing)}


def has_help(thing: Any) -> bool:
    """Return whether Shift-Tab shows a docstring. A method may inherit one, but a class needs its own."""
    if not inspect.isclass(thing):
        return bool(inspect.getdoc(thing))
    # A dataclass or named tuple without a docstring gets its signature as one.
    return bool(thing.__doc__) and not re.fullmatch(rf"{thing.__name__}\(.*\)", thing.__doc__)


def _imported(code: list[str]) -> dict[str, Any]:
    """Run only the imports from dslab, and return the names that they bind."""
    names: dict[str, Any] = {}
    for text in code:
        if text.startswith("%%program"):  # it runs in a process of its own, and may not be Python
            continue
        for node in ast.walk(ast.parse(_MAGIC.sub("", text))):
            if isinstance(node, ast.Import | ast.ImportFrom) and re.match(r"\w+ dslab\b", line := ast.unparse(node)):
                exec(line, {}, names)
    return names


def _follow(path: list[str], imported: dict[str, Any]) -> Iterator[Any]:
    """Yield each object along a dotted name, such as `raft.Server.append`."""
    thing = imported.get(path[0])
    for name in path[1:]:
        thing = getattr(thing, name, None)
        yield thing


def _classes_of(thing: Any) -> list[type]:
    """Return a class itself, the classes in a function's annotations and defaults, or the class of an object."""
    if inspect.isclass(thing):
        return [thing]
    if not inspect.isfunction(thing):
        return [type(thing)]
    annotated = [thing.__globals__.get(word) for word in re.findall(r"\w+", str([*thing.__annotations__.values()]))]
    defaults = [parameter.default for parameter in inspect.signature(thing).parameters.values()]
    return list(filter(inspect.isclass, [*annotated, *defaults]))


def _definition(thing: Any) -> Any:
    """Return the function behind a property or method, and anything else unchanged."""
    if isinstance(thing, property):
        return thing.fget
    if isinstance(thing, cached_property):
        return thing.func
    if inspect.ismethod(thing) or isinstance(thing, classmethod | staticmethod):
        return thing.__func__
    return thing


def _is_ours(thing: Any) -> bool:
    thing = _definition(thing)
    is_definition = inspect.isfunction(thing) or inspect.isclass(thing)
    return is_definition and thing.__module__.startswith("dslab.") and not thing.__name__.startswith(("_", "<"))


def _full_name(thing: Any) -> str:
    thing = _definition(thing)
    return f"{thing.__module__}:{thing.__qualname__}"
