"""Finds handlers and declarations of a user's class that have no effect, because their names are misspelt."""

from __future__ import annotations

import difflib
from collections.abc import Iterable, Iterator
from types import FunctionType
from typing import Any

from .bytecode import function_of, is_own, nested
from .message import Message
from .node import Node, handler_name
from .staging import DECLARATIONS

_GUESSES = {
    **dict.fromkeys(("start", "on_init", "on_boot", "on_restart", "on_reboot", "on_recover"), "on_start"),
    **dict.fromkeys(("persistent", "persist", "stable"), "durable"),
}


def find_misspellings(cls: type[Node], reached: Iterable[Any]) -> Iterator[str]:
    """Yields a sentence for each such name. `reached` is all of the user's code that the class can reach."""
    members = {name: base for base in reversed(cls.__mro__) if is_own(base.__module__) for name in vars(base)}
    inherited = {name for base in cls.__mro__ if not is_own(base.__module__) for name in vars(base)}
    inherited |= {"caption", *DECLARATIONS}
    new = [name for name in members if name not in inherited and not name.startswith("_")]
    if not new or cls.message_handler.__func__ is not Node.message_handler.__func__:  # type: ignore[attr-defined]
        return
    mentioned, handlers = _mentioned_names(cls, reached), set(_handler_names(Message))
    if "on_" in mentioned:  # it puts the names of its handlers together by itself
        return
    for name in new:
        if name in mentioned or name in handlers:
            continue
        is_method = callable(getattr(cls, name, None))
        alike = [known for known in inherited - {*members} if callable(getattr(cls, known, None)) == is_method]
        place = f"{members[name].__name__}.{name}"
        if meant := _nearest(name, alike):
            yield f"{place} is never used; did you mean {meant}?"
        elif is_method and name.startswith("on_") and not name.endswith("_timeout"):
            yield (
                f"{place} is never called, because no message has that name. Handlers are on_<message>, "
                "on_<timer>_timeout, and on_start, which also runs after a crash"
            )


def _nearest(name: str, known: list[str]) -> str | None:
    """Returns the known name that was probably meant. A method may be a helper, so it must be closer than a handler."""
    if _GUESSES.get(name) in known:
        return _GUESSES[name]
    by_letters = {other.lower().replace("_", ""): other for other in sorted(known) if not other.startswith("_")}
    letters = name.lower().replace("_", "")
    near = difflib.get_close_matches(letters, by_letters, n=1, cutoff=0.8 if name.startswith("on_") else 0.88)
    if near:
        return by_letters[near[0]]
    without_unit = name.removesuffix("_ms").removesuffix("_interval").removesuffix("_period")
    return without_unit if without_unit in known else None


def _mentioned_names(cls: type[Node], reached: Iterable[Any]) -> set[str]:
    """Returns the names and texts in the code of a class, and the handlers of the timers that these could name."""
    members = [function_of(member) for base in cls.__mro__[: cls.__mro__.index(Node)] for member in vars(base).values()]
    functions = [function for function in (*members, *reached) if type(function) is FunctionType]
    codes = [code for function in functions for code in nested(function.__code__)]
    texts = {text for code in codes for text in _texts(code.co_consts)}
    names = {name for code in codes for name in code.co_names}
    return {*names, *texts, *(f"on_{text}_timeout" for text in texts), *cls.durable, *(cls.shows or ())}


def _texts(constants: Iterable[Any]) -> Iterator[str]:
    for constant in constants:
        if isinstance(constant, str):
            yield constant
        elif isinstance(constant, (tuple, frozenset)):
            yield from _texts(constant)


def _handler_names(kind: type[Message]) -> Iterator[str]:
    for subclass in kind.__subclasses__():
        yield handler_name(subclass)
        yield from _handler_names(subclass)
