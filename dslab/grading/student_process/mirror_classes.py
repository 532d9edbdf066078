"""Classes in the grader's process for the enums, dataclasses and named tuples of a student's nodes.

A twin has its original's name and data, and none of its code. So checks compare values here, and a value that goes
back, in a message or from a disk, is of the student's own class again.
"""

from __future__ import annotations

import enum
import keyword
import sys
from collections import defaultdict, deque, namedtuple
from collections.abc import Callable
from dataclasses import make_dataclass
from typing import Any

from dslab.grading.student_process import wire_format
from dslab.sim.message import message
from dslab.sim.packing import OF_A_CLASS, Packed, packed, unpacked
from dslab.sim.values import attributes, is_record

MAX_CLASSES, MAX_FIELDS = 100, 50  # of messages and named tuples: making a class costs the grader time
MOST = 500  # making a class costs the grader time; each member of an enum has one


class Twins:
    """Those of one hand-in. `is_withheld` says of a module's name that no answer may name what is in it."""

    def __init__(self, is_withheld: Callable[[str], bool] = lambda module: False) -> None:
        self._is_withheld = is_withheld
        self._classes: dict[tuple[Any, ...], Any] = {}
        self._words: dict[type, list[Any]] = {}

    def value(self, kind: str, words: list[Any], held: list[Any]) -> Any:
        """What `packed` was given there.

        Raises:
            WireError: it is no value, or there are too many classes.
        """
        if kind not in OF_A_CLASS:
            return unpacked(kind, words, held, self._no_class)
        module, _, name = words[0].partition(":")
        loaded: Any = module != "__main__" and sys.modules.get(module) and vars(sys.modules[module]).get(name)
        is_member = kind == "enum" and isinstance(loaded, enum.EnumType) and words[1] in loaded.__members__
        if is_member and not self._is_withheld(module):
            return loaded[words[1]]  # a library's, which checks may name too
        key = kind, *words
        if key not in self._classes:
            if len(self._classes) >= MOST or len(words) > MAX_FIELDS or not all(type(one) is str for one in words):
                raise wire_format.WireError("it has too many kinds of values")
            self._classes[key] = made = _class(kind, words, held)
            self._words[made] = words
            made.__reference__ = words[0]
        made = self._classes[key]
        return made["member"] if kind == "enum" else unpacked(kind, words, held, lambda *_: made)

    def packed(self, value: Any) -> Packed | None:
        """A value for the way back, unless it is one of the grader's own that crosses in another way."""
        words = self._words.get(type(value))
        if words is None and type(value) not in (defaultdict, deque) and not _is_a_librarys(value):
            return None
        found = packed(value)
        return found and (found[0], words or found[1], found[2])

    def helper(self, kind: str) -> Any:
        """Stands for an object that a node holds and that is no value."""
        key = "helper", str(kind)[:100]
        if key not in self._classes and len(self._classes) < MOST:
            self._classes[key] = type(key[1], (), {"_elsewhere": True})
        return self._classes[key]()

    def _no_class(self, kind: str, name: str) -> Any:
        raise wire_format.WireError("there is no such kind of value")


def _is_a_librarys(value: Any) -> bool:
    return isinstance(value, enum.Enum) and type(value).__module__ != "__main__"


def _class_name(reference: str) -> str:
    return reference.rpartition(":")[2].rpartition(".")[2].partition("#")[0]


def _class(kind: str, words: list[str], held: list[Any]) -> Any:
    name = identifier(_class_name(words[0]))
    if kind == "enum":
        make: Any = {"int": enum.IntEnum, "str": enum.StrEnum, "": enum.Enum}[words[2]]
        made = make(name, {"member": held[0] if words[2] else 0})
        if not words[2]:
            made.__eq__ = _same_member
        made["member"]._name_, made["member"]._value_ = words[1], held[0]
        return made
    fields = [*map(identifier, words[1:])]
    if any(field.startswith("__") for field in fields):
        raise wire_format.WireError("it contains an invalid name")
    if kind == "named":
        return namedtuple(name, fields)
    return make_dataclass(name, fields, order=True, unsafe_hash=True, namespace={"__eq__": _same_record})


def _same_class(twin: Any, other: Any) -> bool:
    """Compares the classes of two twins by their references, and any other class by its name."""
    key = "__reference__" if hasattr(type(other), "__reference__") else "__name__"
    return bool(getattr(type(twin), key) == getattr(type(other), key))


def _same_member(twin: Any, other: Any) -> bool:
    return isinstance(other, enum.Enum) and _same_class(twin, other) and twin.name == other.name


def _same_record(twin: Any, other: Any) -> bool:
    """Also with an object of the original, if a check has that class too."""
    alike = is_record(type(other)) and _same_class(twin, other)
    return alike and attributes(twin) == attributes(other)


def identifier(name: Any) -> str:
    if not isinstance(name, str) or not name.isidentifier() or keyword.iskeyword(name) or len(name) > 100:
        raise wire_format.WireError("it contains an invalid name")
    return name


def message_class(reference: Any, fields: Any, text: Any) -> type:
    """A message class like one of the student's. Its reference is "Vote" in a cell, and "raft.Vote" in a module."""
    name = _class_name(reference) if isinstance(reference, str) and len(reference) <= 300 else None
    body = {"__annotations__": {identifier(field): object for field in fields}, "__module__": "__main__"}
    if isinstance(text, str) and text:
        body["__doc__"] = text
    return message(type(identifier(name), (), body | {"_reference": reference}))
