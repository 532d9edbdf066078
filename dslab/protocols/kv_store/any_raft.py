"""Reads the role and the log of a Raft of any design, in all the forms that the workshop `whole-raft` allows."""

from __future__ import annotations

from collections.abc import Sequence
from enum import Enum
from textwrap import shorten
from typing import Any

from dslab.sim import NodeError
from dslab.sim.values import ATOMS, parts

ROLES = ("follower", "candidate", "leader", "pre-candidate")


def described(value: Any) -> str:
    """Returns a short text for a value in an error."""
    is_plain = type(value) in ATOMS or isinstance(value, (Enum, tuple, list, dict))
    return shorten(repr(value), 60) if is_plain else f"an object of class {type(value).__name__}"


def remedy(name: str, expression: str) -> str:
    """Says how a class can offer the attribute `name` in the required form."""
    return (
        f"To keep your own representation, call it `my_{name}` and expose it through a property in your class, "
        f"such as `{name} = property(lambda self: {expression})`"
    )


def role_name(role: Any) -> str:
    """Returns the word in `ROLES` for a role, which may be an enum."""
    if type(role) is str and role in ROLES:
        return role
    for word in (role.name, role.value) if isinstance(role, Enum) else (role,):
        if not isinstance(word, str) and parts(word) is None:  # the grader can't read a helper's text
            continue
        for known in ROLES:
            if "".join(filter(str.isalpha, str(word).lower())) == known.replace("-", ""):
                return known
    raise NodeError(
        f'`role` must be "follower", "candidate", "leader" or "pre-candidate", not {described(role)}. '
        + remedy("role", "self.my_role.name")
    )


def term_of(entry: Any) -> int:
    """Returns the term of a log entry."""
    term = entry.get("term") if isinstance(entry, dict) else getattr(entry, "term", None)
    if term is None and isinstance(entry, (tuple, list)) and entry:
        term = entry[0]
    if type(term) is not int:
        raise NodeError(
            'each entry in `log` must have a whole number as its `term` field, its "term" key or its first '
            f"item, but one entry is {described(entry)}"
        )
    return term


def texts_in(value: Any) -> list[str]:
    """All texts in an entry or a message, however deep they lie."""
    if type(value) is str:
        return [value]
    inner = value.values() if isinstance(value, dict) else parts(value) or ()
    return [text for part in inner if type(part) is not int for text in texts_in(part)]


def without_placeholder(log: Sequence[Any]) -> list[Any]:
    """Returns the entries of a log, which may begin with a placeholder for index 0."""
    has_placeholder = bool(log) and (log[0] is None or term_of(log[0]) <= 0)
    return list(log)[has_placeholder:]
