"""Serialises objects of the classes that the instructor gives, which both processes have."""

import enum
from collections.abc import Callable
from typing import Any

from dslab.grading.student_process import wire_format

PLAIN = (bool, int, float, complex, str, bytes, bytearray, list, tuple, dict, set, frozenset, range, slice, type(None))


def taken_apart(value: Any, walk: Callable[[Any], Any]) -> list[Any]:
    """What an object of a class that both sides have consists of.

    Raises:
        WireError: the object keeps its contents in a way that cannot be read.
    """
    if isinstance(value, enum.Flag):  # a combination is no member
        return ["flags", value.value]
    if isinstance(value, enum.Enum):
        return ["member", value.name]
    if isinstance(value, tuple) and hasattr(value, "_fields"):
        return ["items", [walk(item) for item in tuple.__iter__(value)]]
    names = [name for cls in type(value).__mro__ for name in _slots(cls)] + list(getattr(value, "__dict__", ()))
    present = [name for name in dict.fromkeys(names) if hasattr(value, name)]
    if isinstance(value, PLAIN) or not all(type(name) is str for name in present):
        raise wire_format.WireError(f"a {type(value).__name__} cannot be transferred")
    return ["attributes", [[name, walk(getattr(value, name))] for name in present]]


def put_together(cls: type, how: str, parts: Any) -> Any:
    """An object of a class that both sides have, made without running its code.

    Raises:
        WireError: the parts do not fit the class.
    """
    if how == "member" and issubclass(cls, enum.Enum):
        return cls[parts]
    if how == "flags" and issubclass(cls, enum.Flag) and type(parts) is int:
        return cls(parts)
    if how == "items" and issubclass(cls, tuple):
        return cls._make(parts)  # type: ignore[attr-defined]
    if how != "attributes" or issubclass(cls, (*PLAIN[:-1], enum.Enum)):
        raise wire_format.WireError(f"a {cls.__name__} cannot be built from this data")
    value = object.__new__(cls)
    for name, part in parts:
        if not isinstance(name, str) or name.startswith("__") or callable(getattr(cls, name, None)):
            raise wire_format.WireError(f"a {cls.__name__} cannot have an attribute {name!r}")
        object.__setattr__(value, name, part)
    return value


def _slots(cls: type) -> tuple[str, ...]:
    slots = cls.__dict__.get("__slots__", ())
    return tuple(name for name in ((slots,) if isinstance(slots, str) else slots) if not name.startswith("__"))
