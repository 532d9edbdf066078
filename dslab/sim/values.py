"""What a value is. Messages, disks, traces, the guard, the explorer, real processes and the grader all ask here.

A value is an atom, or it consists of values: `parts` takes it apart, and `rebuilt` puts one of the same kind together.
Anything else, such as a logger or an object of an ordinary class, is a helper. A node may hold helpers, but they are
neither sent, nor saved, nor recorded.
"""

from __future__ import annotations

from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Callable, Iterable
from enum import Enum
from itertools import chain
from math import isfinite
from typing import Any

from .errors import MessageError
from .sets import SETS, SortedSet, in_order

IMMUTABLE_AS_IS = frozenset({int, str, bool, type(None)})
ATOMS = IMMUTABLE_AS_IS | {float, bytes}
LISTS: set[type] = {list}       # and the class that `long_lists` puts in its place
DICTS = frozenset({dict, defaultdict, Counter, OrderedDict})
ALLOWED = "numbers, strings, bytes, None, enums, lists, tuples, dicts, sets, deques, dataclasses and messages"
REMEDY = f"use {ALLOWED}. If the class is yours, add `@dataclass` above it, and do not let it inherit from list or set"


class Sealed:
    """Base of messages, and of the lists and dicts inside them. They cannot change, so nobody needs a copy.

    Attributes:
        _changeable: but a message of this class has held what cannot be sealed, such as a dataclass or a set.
    """

    __slots__ = ()
    _changeable = False


class Defaults(defaultdict[Any, Any]):
    """A defaultdict as a property sees it: reading a missing key gives the default, and adds nothing."""

    def __missing__(self, key: Any) -> Any:
        return super().__missing__(key) if self.default_factory is None else self.default_factory()


class Copies:
    """Counts the copies of dataclasses and defaultdicts. A run that has made none can use the faster `==`."""

    made = 0


class HelperError(MessageError):
    """A helper stands where a value is needed; `kind` is the name of its class."""

    kind = ""


def is_fixed(value: Any) -> bool:
    """Whether it is an atom, or sealed."""
    return type(value) in ATOMS or isinstance(value, Enum) or isinstance(value, Sealed) and not value._changeable


def is_record(kind: type) -> bool:
    """Whether it is a dataclass that is nothing but its attributes; a node is more, even with that decorator."""
    return hasattr(kind, "__dataclass_fields__") and not (
        issubclass(kind, (tuple, list, dict, set, Enum)) or hasattr(kind, "message_handler"))


def is_named(kind: type) -> bool:
    """Whether it is a class of named tuples."""
    return issubclass(kind, tuple) and hasattr(kind, "_fields")


def attributes(record: Any) -> dict[str, Any]:
    """Those of a dataclass: its fields that are set, and what it has got beside them."""
    own = getattr(record, "__dict__", None)
    if own is not None and not hasattr(record, "__slots__"):
        return dict(own)
    return {name: getattr(record, name) for name in record.__dataclass_fields__ if hasattr(record, name)} | (own or {})


def with_attributes(kind: type, pairs: Iterable[tuple[str, Any]]) -> Any:
    """An object of a dataclass, made without running its code."""
    record: Any = object.__new__(kind)
    for name, part in pairs:
        object.__setattr__(record, name, part)
    return record


def parts(value: Any) -> list[Any] | None:
    """What a value consists of, for a dict keys and values in turn; None for an atom and for a helper."""
    kind = type(value)
    if kind in LISTS or kind is tuple or kind is deque or kind is bytearray or kind in SETS:
        return list(in_order(value))
    if isinstance(value, dict):
        return list(chain.from_iterable(value.items()))
    if isinstance(value, Sealed) or is_named(kind):
        return list(value)
    return list(attributes(value).values()) if is_record(kind) else None


def rebuilt(value: Any, new: list[Any]) -> Any:
    """A value of the same kind with other parts. Of a dict of the user's own class, only the contents are kept."""
    kind: Any = type(value)
    if isinstance(value, dict):
        items = dict(zip(new[::2], new[1::2]))
        if isinstance(value, defaultdict):
            Copies.made += 1
            return (kind if kind is Defaults else defaultdict)(value.default_factory, items)
        return kind(items) if kind in DICTS or isinstance(value, Sealed) else items
    if kind is deque:
        return deque(new, value.maxlen)
    if isinstance(value, tuple):
        return tuple.__new__(kind, new)
    if is_record(kind):
        Copies.made += 1
        return with_attributes(kind, zip(attributes(value), new))
    return list(new) if kind in LISTS else kind(new)


def without_numpy(value: Any) -> Any:
    """Python's own number, truth value or text for a scalar of numpy; any other value as it is."""
    return value.item() if type(value).__module__ == "numpy" and getattr(value, "shape", None) == () else value


def refuse(helper: Any) -> Any:
    """Raises HelperError, unless it is a scalar of numpy."""
    if type(scalar := without_numpy(helper)) in ATOMS:
        return scalar
    elsewhere = hasattr(type(helper), "_elsewhere")     # the grader's proxy knows the name of its original's class
    kind = vars(helper).get("__name__", type(helper).__name__) if elsewhere else type(helper).__name__
    error = HelperError(f"an object of class {kind} cannot be recorded; {REMEDY}")
    error.kind = kind
    raise error


def copy_of(value: Any, after: Callable[[Any], Any] | None = None, helper: Callable[[Any], Any] = refuse) -> Any:
    """A copy that shares nothing changeable.

    Args:
        after: called with the copy of each part that has parts; its result takes that place.
        helper: gives what takes the place of a helper.
    """
    if is_fixed(value):
        return value
    if (found := parts(value)) is None:
        return helper(value)
    made = rebuilt(value, [one if type(one) in ATOMS else copy_of(one, after, helper) for one in found])
    return after(made) if after else made


def own(value: Any) -> Any:
    """A copy for a node to work with: its sets are sorted."""
    return copy_of(value, _with_sorted_sets)


def _with_sorted_sets(made: Any) -> Any:
    if type(made) is defaultdict and made.default_factory is set:
        made.default_factory = SortedSet
    return in_order(made)


def viewed(value: Any) -> Any:
    """A copy for properties to read."""
    return copy_of(value, lambda made: Defaults(made.default_factory, made) if type(made) is defaultdict else made)


def same(new: Any, old: Any) -> bool:
    """As `==`, but dataclasses are compared by all that they hold: their own `==` may leave something out."""
    if new is old:
        return True
    kind = type(new)
    if kind in ATOMS:
        return bool(new == old)
    if kind in LISTS and type(old) is list or kind is tuple is type(old):
        return len(new) == len(old) and all(map(same, new, old))
    if kind is not dict and is_record(kind):
        return kind is type(old) and _same_items(attributes(new), attributes(old))
    if isinstance(new, dict) and isinstance(old, dict) and kind not in (OrderedDict, Counter):
        return _same_items(new, old)
    if kind is not type(old) or kind is Counter or is_fixed(new) or (mine := parts(new)) is None:
        return bool(new == old)
    theirs = parts(old) or []
    return len(mine) == len(theirs) and all(map(same, mine, theirs))


def _same_items(new: dict[Any, Any], old: dict[Any, Any]) -> bool:
    for key, item in new.items():
        if key not in old or item is not old[key] and not same(item, old[key]):
            return False
    return len(new) == len(old)


def not_as_json(value: Any) -> str | None:
    """The type of a part that JSON would turn into something that compares otherwise, or None."""
    kind = type(value)
    if kind in IMMUTABLE_AS_IS:
        return None
    if kind is float:
        return None if isfinite(value) else "float that is not finite"
    if kind in (bytes, bytearray) or is_record(kind) or isinstance(value, Enum):
        return kind.__name__
    return next(filter(None, map(not_as_json, parts(value) or ())), None)
