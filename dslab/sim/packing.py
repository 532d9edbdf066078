"""Values that JSON lacks, as words and parts, so that they reach another process as what they are."""

from __future__ import annotations

from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Callable, Container, Iterator
from enum import Enum
from functools import partial
from types import FunctionType
from typing import Any

from .errors import MessageError
from .values import attributes, is_named, is_record, own, parts, with_attributes

OF_A_CLASS: dict[str, Callable[[type], bool]] = {
    "enum": lambda kind: issubclass(kind, Enum), "named": is_named, "record": is_record}

Packed = tuple[str, list[Any], list[Any]]   # kind, words, parts

# A name does not identify a class: a cell may run twice, and Python builds a dataclass with slots twice.
_CLASSES: dict[str, type] = {}
_REFERENCES: dict[type, str] = {}


def register(cls: type, reference: str | None = None) -> str:
    """Returns a reference that stands for this class alone, such as "__main__:Ballot", and then "__main__:Ballot#2".

    Processes agree on it if they register their classes in the same order, or if they are given the `reference`.
    """
    reference = reference or _REFERENCES.get(cls) or unused_reference(reference_of(cls), _CLASSES)
    _CLASSES[reference], _REFERENCES[cls] = cls, reference
    return reference


def unused_reference(name: str, taken: Container[str]) -> str:
    """Returns the name, with a number if it is taken."""
    reference, number = name, 1
    while reference in taken:
        number += 1
        reference = f"{name}#{number}"
    return reference


def reference_of(cls: type) -> str:
    """Returns what other processes call a class. One that is not registered goes by its name."""
    return _REFERENCES.get(cls) or f"{cls.__module__}:{cls.__qualname__}"


def registered_class(reference: str) -> Any:
    """Returns the class that was registered under a reference, or None."""
    return _CLASSES.get(reference)


def is_value_class(cls: type) -> bool:
    """Whether `packed` refers to this class when it packs one of its objects."""
    return any(is_of_kind(cls) for is_of_kind in OF_A_CLASS.values())


def packed(value: Any) -> Packed | None:
    """None for the kinds that every format has by itself, and for helpers. A class's first word refers to it."""
    kind = type(value)
    name = reference_of(kind)
    if isinstance(value, Enum):
        mixed = next((base.__name__ for base in (int, str) if isinstance(value, base)), "")
        return "enum", [name, str(value.name), mixed], [value.value]
    if is_record(kind):
        return "record", [name, *attributes(value)], parts(value) or []
    if is_named(kind):
        return "named", [name, *value._fields], list(value)
    if isinstance(value, defaultdict):
        return "defaultdict", [], [_default_of(value), dict(value)]
    if kind in (Counter, OrderedDict):
        return kind.__name__, [], [dict(value)]
    if kind is deque:
        return "deque", [value.maxlen], list(value)
    return (kind.__name__, [value.hex()], []) if kind in (bytes, bytearray) else None


def _default_of(value: defaultdict[Any, Any], depth: int = 0) -> list[Any]:
    """A function can't travel, so what it makes does. There is none if it may depend on a node, or never ends."""
    make = value.default_factory
    plain_function = type(make) is FunctionType and not make.__closure__ and not make.__defaults__
    if depth > 5 or not (isinstance(make, type) or plain_function or getattr(make, "func", None) is own):
        return []
    default = make()  # type: ignore[misc]
    return [] if isinstance(default, defaultdict) and not _default_of(default, depth + 1) else [default]


def unpacked(kind: str, words: list[Any], held: list[Any], find: Callable[[str, str], Any]) -> Any:
    """The value that `packed` was given.

    Args:
        find: called as find(kind, name); gives the class of that name.
    """
    if kind == "enum":
        members = find(kind, words[0])
        return members[words[1]] if words[1] in members.__members__ else members(*held)
    if kind == "record":
        return with_attributes(find(kind, words[0]), zip(words[1:], held, strict=True))
    if kind == "named":
        return find(kind, words[0])._make(held)
    if kind == "defaultdict":
        return defaultdict(partial(own, *held[0]) if held[0] else None, held[1])
    if kind == "deque":
        return deque(held, *words)
    if kind in ("bytes", "bytearray"):
        return (bytes if kind == "bytes" else bytearray).fromhex(*words)
    return {"Counter": Counter, "OrderedDict": OrderedDict}[kind](dict(*held))


def class_named(kind: str, name: str) -> Any:
    """The class that is registered under a name, or else the newest of that name, which is slow to find.

    Raises:
        MessageError: there is none.
    """
    if name in _CLASSES:
        return _CLASSES[name]
    module, _, inside = name.partition(":")
    found = [one for one in subclasses(object) if one.__qualname__ == inside and one.__module__ == module]
    if not (found := list(filter(OF_A_CLASS[kind], found))):
        raise MessageError(f"a {inside.rpartition('.')[2]} arrived, but this process has no such class; define the "
                           "class next to the node class, not inside a handler")
    return found[-1]


def subclasses(cls: type[Any]) -> Iterator[Any]:
    """All of them, in the order of definition: a cell that ran again comes later."""
    sub: Any
    for sub in type.__subclasses__(cls):
        yield sub
        yield from subclasses(sub)
