"""Messages: immutable values with named fields.

A message is a tuple with names. Its lists and dicts are frozen when it is created, so no node can change what another
node holds, a broadcast needs no copies, and a trace can keep the message itself. A dataclass, a set or a deque can't be
frozen. A message that holds one is copied, when it is sent and for each receiver.
"""

from __future__ import annotations

import copy
import dataclasses
import inspect
import math
import re
from collections import deque
from collections.abc import Iterable, Mapping
from enum import Enum
from functools import lru_cache
from types import FunctionType
from typing import Any, TypeVar, dataclass_transform

from .errors import MessageError
from .sets import SETS, SortedFrozenSet
from .values import (
    ATOMS,
    DICTS,
    IMMUTABLE_AS_IS,
    REMEDY,
    HelperError,
    Sealed,
    attributes,
    is_named,
    is_record,
    own,
    refuse,
)
from .values import without_numpy as without_numpy

try:
    from _collections import _tuplegetter as item_property  # what namedtuple uses: reads a field without a call
except ImportError:
    from operator import itemgetter

    def item_property(index: int, doc: str | None) -> Any:
        """A read-only attribute that is an item of a tuple."""
        return property(itemgetter(index), doc=doc)

_OF_A_DATACLASS = ("__init__", "__eq__", "__hash__", "__repr__", "__setattr__", "__delattr__", "__getstate__",
                   "__setstate__", "__replace__", "__dataclass_fields__", "__dataclass_params__")
_OF_A_CLASS = ("__dict__", "__weakref__", "__annotations__", "__annotate_func__", "__slots__")
STAY_FROZEN = 0     # in the memo of `copy.deepcopy`, where no object has this id: the copy is not one to work with
NEVER_COPIED: set[type] = set()     # classes of messages that have been sent, and are not `_changeable`

TEMPLATE_HEADING = "Labs describe it as:"  # lets a message's docstring open with help for its reader
T = TypeVar("T")


def _refuse(self: Any, *args: Any, **kwargs: Any) -> Any:
    kind = "list" if isinstance(self, list) else "dict"
    raise MessageError(f"a {kind} inside a message cannot be changed, because the sender and other receivers share it; "
                       f"copy it first: {kind}(...)")


class FrozenList(list, Sealed):
    """A list inside a message: reads like any list, refuses to be changed; `list(x)` or a slice gives a free copy."""

    __slots__ = ()
    append = extend = insert = pop = remove = clear = sort = reverse = _refuse
    __setitem__ = __delitem__ = __iadd__ = __imul__ = _refuse

    def __hash__(self) -> int:      # type: ignore[override]
        return hash(tuple(self))

    def __reduce__(self) -> Any:
        return _frozen_list, (list(self),)

    def __copy__(self) -> list[Any]:
        return list(self)

    def __deepcopy__(self, memo: Any) -> list[Any]:
        return self if STAY_FROZEN in memo else copy.deepcopy(list(self), memo)


NO_ITEMS = FrozenList()


class FrozenDict(dict, Sealed):
    """A dict inside a message: reads like any dict, refuses to be changed; `dict(x)` gives a free copy."""

    __slots__ = ()
    __setitem__ = __delitem__ = __ior__ = _refuse
    update = pop = popitem = clear = setdefault = _refuse

    def __hash__(self) -> int:      # type: ignore[override]
        return hash(tuple(self.items()))

    def __reduce__(self) -> Any:
        return _frozen_dict, (dict(self),)

    def __copy__(self) -> dict[Any, Any]:
        return dict(self)

    def __deepcopy__(self, memo: Any) -> dict[Any, Any]:
        return self if STAY_FROZEN in memo else copy.deepcopy(dict(self), memo)


# Python's own errors, such as "'list' object has no attribute 'add'", must name the class that the sender has used.
FrozenList.__name__, FrozenDict.__name__ = "list", "dict"


def _frozen_list(items: Iterable[Any]) -> FrozenList:
    return FrozenList(items)


def _frozen_dict(items: Mapping[Any, Any]) -> FrozenDict:
    return FrozenDict(items)


class Message(tuple, Sealed):
    """Base of all message classes; made by the `message` decorator, never written by hand."""

    __slots__ = ()
    fields: tuple[str, ...] = ()

    def __eq__(self, other: object) -> bool:
        return self.__class__ is other.__class__ and tuple.__eq__(self, other)

    def __ne__(self, other: object) -> bool:
        return not self == other

    __hash__ = tuple.__hash__

    def __repr__(self) -> str:
        return f"{type(self).__name__}({', '.join(f'{name}={value!r}' for name, value in zip(self.fields, self))})"

    def __getnewargs__(self) -> tuple[Any, ...]:
        return tuple(self)

    def __deepcopy__(self, memo: Any) -> Message:
        return own(self)


class _CannotBeFrozen(Exception):
    """A value needs to be copied instead."""


def freeze(value: Any, owner: str, field: str) -> Any:
    """What a value becomes as a part of a message.

    Args:
        value: what was given for the field.
        owner: name of the message class, for the error.
        field: name of the field, for the error.

    Returns:
        The value itself, its twin with a FrozenList or FrozenDict for each list and dict, or else a copy.

    Raises:
        MessageError: it is no value.
    """
    try:
        return _frozen(value)
    except _CannotBeFrozen:
        pass
    try:
        return own(refuse(value) if isinstance(value, dict) and type(value) not in DICTS else value)
    except HelperError as error:
        raise MessageError(f"{owner}.{field} contains an object of class {error.kind}, which cannot be sent; "
                           f"{REMEDY}") from None


def _frozen(value: Any) -> Any:
    kind = value.__class__
    if kind is list:
        return FrozenList([item if item.__class__ in ATOMS else _frozen(item) for item in value]) if value else NO_ITEMS
    if kind in ATOMS or isinstance(value, Sealed) and not value._changeable or isinstance(value, Enum):
        return value
    if kind is dict:
        return FrozenDict({_frozen(key): _frozen(item) for key, item in value.items()})
    if kind is tuple or is_named(kind):
        return tuple.__new__(kind, map(_frozen, value))
    if isinstance(value, frozenset) and kind in SETS:
        return SortedFrozenSet(map(_frozen, value))
    if (scalar := without_numpy(value)).__class__ in ATOMS:
        return scalar
    raise _CannotBeFrozen


def _field(value: Any, cls: type[Message], field: str) -> Any:
    try:
        return _frozen(value)
    except _CannotBeFrozen:
        made = freeze(value, cls.__name__, field)
        cls._changeable = True
        NEVER_COPIED.discard(cls)
        return made


def _list_field(value: Any, cls: type[Message], field: str) -> Any:
    """The course's protocols write pairs such as ballots as lists, and compare them. They take a tuple for one."""
    if value.__class__ is not list:
        return _field(_listed(value), cls, field)
    return _field(value, cls, field) if value else NO_ITEMS


def _listed(part: Any) -> Any:
    return [*map(_listed, part)] if type(part) is tuple else part


@dataclass_transform(frozen_default=True)
def message(cls: type[T]) -> type[T]:
    """Turns a class with annotated fields into a message type.

    Declare the fields and their defaults as in a dataclass.

    A lab describes the message with the first line of the class's docstring, in which it fills in `{source}`,
    `{target}` and any field names in braces. If your docstring should begin with other text, put the description
    further down, below the line `Labs describe it as:`.

    A lab labels the message with the name of its class. For a different label, add a line such as `label = "vote for
    {candidate}"` to the class; `dslab.view.captions` explains the format.

    Args:
        cls: a class whose annotations are the fields, in order.

    Returns:
        An immutable class. For example, `RequestVote(3, last_index=7)` creates a message, and `m.term` reads a field.

    Raises:
        MessageError: a field's name is not usable, or a field without a default follows one with a default.

    Example:
        >>> from dslab import message
        >>> @message
        ... class Vote:
        ...     '''{source} votes for {candidate}.'''
        ...     candidate: str
        ...     term: int = 1
        >>> Vote("n2")
        Vote(candidate='n2', term=1)
        >>> Vote("n2", term=3).term
        3
    """
    body, declared, given = _read(cls)
    if "__post_init__" in body:
        raise MessageError(f"{cls.__name__} is a message, so its __post_init__ would never run; remove it")
    fields = tuple(declared)
    defaults: dict[str, Any] = {}
    for field in fields:
        if field.startswith("_") or field == "fields":
            raise MessageError(f"{cls.__name__} cannot have a field named {field!r}; choose another name")
        if field in given:
            defaults[field] = freeze(given[field], cls.__name__, field)
        elif defaults:
            raise MessageError(f"{cls.__name__}.{field} has no default but follows a field that has one; "
                               f"put it first or give it a default")
    for name in ("__init__", "__eq__", "__hash__", "__repr__"):     # so that a @dataclass above this leaves them alone
        body.setdefault(name, getattr(next((base for base in cls.__mro__ if issubclass(base, Message)), Message), name))
    body.update({"__slots__": (), "fields": fields, "__match_args__": fields, "_defaults": defaults})
    of_a_protocol = cls.__module__.startswith("dslab.protocols.")
    lists = {field for field in fields if of_a_protocol and re.match(r"(<class ')?list", str(declared[field]))}
    body["__new__"] = _constructor(cls, fields, defaults, lists)
    body.update({field: item_property(i, None) for i, field in enumerate(fields)})
    bases = tuple(base for base in cls.__bases__ if issubclass(base, Message))
    made: Any = type(cls.__name__, bases or (Message,), body)
    made.__annotations__ = {field: Any for field in fields}
    made.__doc__ = _help(made)
    return made


def _help(cls: type[Message]) -> str | None:
    """Return a message's docstring. If one of the course's own opens with a template, say so, for Shift-Tab."""
    text = cls.__doc__ or ""
    if not cls.__module__.startswith("dslab.") or "{" not in text.partition("\n")[0]:
        return cls.__doc__
    fields = ", ".join(f"`{field}`" for field in cls.fields) or "no fields"
    return f"A message that carries {fields}.\n\n{TEMPLATE_HEADING}\n    {inspect.cleandoc(text)}"


def _read(cls: type) -> tuple[dict[str, Any], dict[str, Any], dict[str, Any]]:
    """The members of a class, its fields and their defaults, with those that it inherits."""
    body: dict[str, Any] = {}
    declared: dict[str, Any] = {}
    defaults: dict[str, Any] = {}
    for base in reversed([one for one in cls.__mro__ if one not in Message.__mro__]):
        members = dict(vars(base))
        own_fields = {name: kind for name, kind in inspect.get_annotations(base).items() if "ClassVar" not in str(kind)}
        declared |= own_fields
        if "_defaults" in members:
            defaults |= members["_defaults"]
            continue
        for name in own_fields.keys() & members.keys():
            if not inspect.ismemberdescriptor(default := members.pop(name)):
                defaults[name] = default
        for name, field in members.get("__dataclass_fields__", {}).items():
            if field.default_factory is not dataclasses.MISSING:
                defaults[name] = field.default_factory()
            elif field.default is not dataclasses.MISSING and name in declared:
                defaults[name] = field.default
        dropped = _OF_A_CLASS + (_OF_A_DATACLASS if "__dataclass_fields__" in members else ())
        body |= {name: member for name, member in members.items() if name not in dropped}
    return body, declared, defaults


def _constructor(cls: type, fields: tuple[str, ...], defaults: dict[str, Any], lists: set[str]) -> Any:
    """`__new__` written out for these fields: one test a field, so that plain numbers and text cost next to nothing."""
    pattern = _constructor_pattern(tuple(field in lists for field in fields))
    names: dict[Any, str] = {f"_{place}": field for place, field in enumerate(fields)}
    code = pattern.__code__.replace(
        co_name=cls.__name__, co_qualname=cls.__name__, co_varnames=("_cls", *fields),
        co_consts=tuple(names.get(constant, constant) for constant in pattern.__code__.co_consts))
    return FunctionType(code, pattern.__globals__, None, tuple(defaults.values()) or None)


@lru_cache(maxsize=128)
def _constructor_pattern(are_lists: tuple[bool, ...]) -> Any:
    """A `__new__` whose fields are called _0, _1 and so on. Compiling takes longer than all the rest of `message`."""
    fields = "".join(f"_{place}, " for place in range(len(are_lists)))
    lines = [f"def pattern(_cls, {fields}):"]
    for place, is_list in enumerate(are_lists):
        convert = "_list_field" if is_list else "_field"
        lines.append(f"    if _{place}.__class__ not in _as_is: _{place} = {convert}(_{place}, _cls, '_{place}')")
    lines.append(f"    return _new(_cls, ({fields}))")
    scope = {"__name__": __name__, "_as_is": ATOMS, "_field": _field, "_list_field": _list_field, "_new": tuple.__new__}
    exec("\n".join(lines), scope)
    return scope["pattern"]


def plain(value: Any) -> Any:
    """A value as JSON data, to be shown and compared; `dslab.sim.values.not_as_json` tells what that loses.

    Messages and dataclasses become {"@": type, field: ...}, sets sorted lists, keys text, and an enum's member its
    name, or its value if that is text.

    Raises:
        MessageError: it is no value.
    """
    kind = value.__class__
    if kind in IMMUTABLE_AS_IS:
        return value
    if kind is list or kind is FrozenList:
        items = []      # most are short, and in Python 3.11 a comprehension costs a call
        for item in value:
            items.append(item if type(item) in IMMUTABLE_AS_IS else plain(item))
        return items
    if isinstance(value, dict):
        table = {}
        for key, item in value.items():
            name = key if type(key) is str else _key(key)
            table[name] = item if type(item) in IMMUTABLE_AS_IS else plain(item)
        return table
    if kind is float:
        return value if math.isfinite(value) else repr(value)
    if isinstance(value, Message):
        return {"@": kind.__name__, **plain_fields(value)}
    if isinstance(value, (list, tuple, deque)) and not isinstance(value, Enum):
        return [plain(item) for item in value]
    if isinstance(value, (set, frozenset)):
        return sorted((plain(item) for item in value), key=lambda item: (str(type(item)), repr(item)))
    if isinstance(value, Enum):
        return value.value if type(value.value) is str else value.name or value.value
    if is_record(kind):
        return {"@": kind.__name__, **{name: plain(item) for name, item in attributes(value).items()}}
    if kind is bytes or kind is bytearray:
        return repr(bytes(value))
    raise MessageError(f"an object of class {kind.__name__} is not plain data; {REMEDY}")


def plain_fields(m: Message, known: dict[int, Any] | None = None) -> dict[str, Any]:
    """The fields of a message as JSON data.

    `known` keeps the items of long lists by their ids, for a caller who keeps the messages: a leader sends a silent
    follower the same entries again and again.
    """
    fields = {}
    for name, part in zip(m.fields, m):
        if type(part) in IMMUTABLE_AS_IS:
            fields[name] = part
        elif known is not None and type(part) is FrozenList and len(part) > 16:
            fields[name] = [known.get(id(item)) or known.setdefault(id(item), plain(item)) for item in part]
        else:
            fields[name] = plain(part)
    return fields


def _key(key: Any) -> str:
    """As Python writes it, unless that differs between processes."""
    return str(key if _is_simple(key) else plain(key))


def _is_simple(key: Any) -> bool:
    return key.__class__ in ATOMS or isinstance(key, tuple) and all(map(_is_simple, key))
