"""Copies of a node's attributes that stay what they were when the node changes its own.

Copying and comparing run after every event, so a list that has only grown shares its old part with the copy before.
"""

from __future__ import annotations

from typing import Any

from .errors import MessageError
from .values import ATOMS, IMMUTABLE_AS_IS, REMEDY, HelperError, Sealed, copy_of, same


def keep(value: Any, previous: Any = None) -> Any:
    """A copy that nobody else can change.

    Args:
        value: see dslab.sim.values.
        previous: an older copy of the same attribute, whose equal beginning is reused.

    Raises:
        HelperError: it holds something that is no value.
    """
    kind = value.__class__
    if kind in ATOMS:
        return value
    if kind is list:
        if previous.__class__ is list and previous:
            size = len(previous)
            if size <= len(value):
                if value[:size] == previous:
                    return previous + [keep(item) for item in value[size:]]
            elif previous[:len(value)] == value:
                return previous[:len(value)]
        return [item if type(item) in IMMUTABLE_AS_IS else keep(item) for item in value]
    if kind is dict:
        return {key: item if type(item) in IMMUTABLE_AS_IS else keep(item) for key, item in value.items()}
    if isinstance(value, Sealed) and not value._changeable:
        return value
    if kind is tuple and ATOMS.issuperset(map(type, value)):
        return value
    return copy_of(value)


def saved(name: str, value: Any, previous: Any = None) -> Any:
    """As `keep`, for a durable attribute.

    Raises:
        MessageError: it holds something that is no value.
    """
    try:
        return keep(value, previous)
    except HelperError as error:
        raise MessageError(f"`durable` names {name!r}, but an object of class {error.kind} cannot be saved; "
                           f"{REMEDY}") from None


def list_change(new: list[Any], old: list[Any], exact: bool = True) -> tuple[int, int, list[Any]]:
    """(start, removed, inserted) that turns the old list into the new one; `exact`: `==` can be trusted."""
    size = len(old)
    if exact and size <= len(new) and new[:size] == old:
        return size, 0, new[size:]
    start = 0
    for mine, other in zip(new, old):
        if mine is not other and (mine != other if exact else not same(mine, other)):
            break
        start += 1
    return start, size - start, new[start:]
