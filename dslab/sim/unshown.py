"""What a node has but does not show. A property that reads it must not take it for absent, as `getattr` would."""

from __future__ import annotations

import dis
from collections.abc import Iterable, Mapping
from functools import lru_cache
from types import CodeType
from typing import Any

from .bytecode import function_of, is_own, nested, reached_from
from .errors import NotRecorded
from .node import Node
from .staging import DECLARATIONS
from .values import is_fixed

Unshown = Mapping[str, tuple[Any, ...]]     # {attribute: (the class's value,) where that is the node's too, or else ()}


def read_unshown(node: str, name: str, unshown: Unshown) -> tuple[Any, ...]:
    """For an attribute that a node does not show: `(its value,)`, or `()` if the node has no such attribute.

    Raises:
        NotRecorded: the node may have it, and its value is not known.
    """
    if name[:1] == "_" and name[-1] != "_" and not name.startswith("_own_"):
        raise NotRecorded(f"{node}.{name} is private, so it is not recorded; give it a name without the underscore")
    if unshown.get(name) == ():
        raise NotRecorded(f"{node}.{name} is not recorded; store it in a plain attribute, and list that in `shows` if "
                          "the class has one. A property sees only values, so rewrite any method as a function that "
                          "takes the node")
    return unshown.get(name, ())


def unshown_in(classes: Mapping[str, type[Node]], options: Iterable[str]) -> dict[str, Unshown]:
    """For each node, what its class has that a trace has not."""
    tables = {cls: _unshown(cls, tuple(options)) for cls in set(classes.values())}  # type: ignore[arg-type]
    return {node: tables[cls] for node, cls in classes.items()}


@lru_cache(maxsize=512)
def _unshown(cls: type[Node], options: tuple[str, ...]) -> Unshown:
    members = {name: value for owner in reversed(_owners(cls)) for name, value in vars(owner).items()
               if name not in DECLARATIONS or is_own(owner.__module__)}
    changing = set() if cls.shows is None else {*_assigned_in(cls), *cls.durable, *(members.keys() & options)}
    changing.update(getattr(cls, "_unshown", ()))       # the grader's proxy for a class is told
    found: dict[str, tuple[Any, ...]] = dict.fromkeys(["now", "peers", *changing], ())
    for name, value in members.items():
        if name not in changing and not hasattr(Node, name) and name != "caption" and not name.startswith("on_"):
            found[name] = (value,) if is_fixed(value) or type(value) is tuple and all(map(is_fixed, value)) else ()
    return {name: found[name] for name in sorted(found) if name[0] != "_" and name not in (cls.shows or ())}


def _assigned_in(cls: type[Node]) -> set[str]:
    """The attributes that the code of a class assigns to."""
    members = [value for owner in _owners(cls) for value in vars(owner).values()]
    if any(is_own(owner.__module__) for owner in _owners(cls)):
        members += reached_from(cls)
    return {*getattr(cls, "__dataclass_fields__", ()),
            *(name for one in members if (function := function_of(one)) for name in _assigned(function.__code__))}


def _owners(cls: type[Node]) -> list[type]:
    return [one for one in cls.__mro__ if one not in Node.__mro__]


@lru_cache(maxsize=4096)
def _assigned(code: CodeType) -> frozenset[str]:
    return frozenset(one.argval for part in nested(code) for one in dis.get_instructions(part)
                     if one.opname == "STORE_ATTR")
