"""Finds the nodes that run a user's code. It reads only their classes, so it runs nothing and changes no trace."""

from __future__ import annotations

from functools import partial
from types import FunctionType
from typing import Any

from dslab.sim import Node, System
from dslab.sim.bytecode import function_of, is_own
from dslab.sim.staging import DECLARATIONS

# What a class may set without changing how its nodes behave.
_APPEARANCE = {*DECLARATIONS, "caption", "shows", "shown_as"}


def users_nodes(system: System) -> frozenset[str]:
    """Return the nodes whose class a user has changed, or that call a user's function from a closure or an option."""
    options = [name for name, value in system.options.items() if _is_users(value, set())]

    def is_changed(cls: type) -> bool:
        bases = [base for base in cls.__mro__ if base not in Node.__mro__]
        return any(hasattr(cls, name) for name in options) or any(map(_has_users_code, bases))

    changed = set(filter(is_changed, set(system.classes.values())))
    return frozenset(node for node, cls in system.classes.items() if cls in changed)


def nodes_with_own_words(system: System) -> frozenset[str]:
    """Return the nodes whose `caption` a user has written."""

    def has_users_caption(cls: type) -> bool:
        return any("caption" in vars(base) and is_own(base.__module__) for base in cls.__mro__)

    return frozenset(node for node, cls in system.classes.items() if has_users_caption(cls))


def _has_users_code(cls: type) -> bool:
    members = dict(vars(cls))
    # A constant, such as `quorum` or `durable`, can break a protocol's rules as a method can.
    settings = {name for name in members if not name.startswith("_")} - _APPEARANCE
    if settings and is_own(cls.__module__):
        return True
    if "shop" in getattr(cls, "shown_as", ()) and isinstance(members.get("decide"), staticmethod):
        del members["decide"]  # it gets copies and only chooses a reply, so the server still follows the course's code
    visited: set[FunctionType] = set()
    return any(_is_users(member, visited) for member in members.values())


def _is_users(member: Any, visited: set[FunctionType]) -> bool:
    if isinstance(member, (staticmethod, classmethod)):
        return _is_users(member.__func__, visited)
    if isinstance(member, partial):
        return any(_is_users(part, visited) for part in (member.func, *member.args, *member.keywords.values()))
    function = function_of(member)
    if function is None:
        module = getattr(member, "__module__", None) or "builtins"
        return callable(member) and is_own(module)
    if function in visited:
        return False
    visited.add(function)
    cells = zip(function.__code__.co_freevars, function.__closure__ or (), strict=True)
    enclosed = [cell.cell_contents for name, cell in cells if name != "__class__"]
    return is_own(function.__module__) or any(_is_users(value, visited) for value in enclosed)
