"""Keeps the cost of an event the same however long a node's log is.

After each event, the disk and the recorder compare a node's attributes with their copies. So now and then, a long list
whose items can't change is exchanged for a `Followed` one, and their copies for a `Prefix`. As long as the list only
grows, its length then tells all. After any other change it is compared as before, until it is followed again.
"""

from __future__ import annotations

import dis
import sys
from collections.abc import Callable, Iterable
from functools import cached_property
from itertools import pairwise
from typing import Any

from .bytecode import function_of, nested, reached_from, used_from_outside
from .errors import NodeError
from .guard import module_of
from .node import Node
from .values import LISTS, attributes, is_fixed, is_named, is_record, same

LONG = 64       # items; a shorter list is compared as quickly


class Followed(list[Any]):
    """A list that notices when more happens to it than growth. Its copies are plain lists.

    Attributes:
        _kept: a list that is its beginning and only grows; None once one of those items may have been touched.
    """

    __slots__ = ("_kept",)
    __class__ = list    # type: ignore[assignment]  # for all code that copies, freezes or records a list
    _kept: list[Any] | None

    def __reduce_ex__(self, protocol: Any) -> Any:
        return list, (), None, iter(self)


def _noticing(name: str) -> Callable[..., Any]:
    change = getattr(list, name)

    def method(self: Followed, *args: Any, **kwargs: Any) -> Any:
        at = args[0] if args else None
        if self._kept and not (type(at) is slice and at.step is None and at.indices(len(self))[0] >= len(self._kept)):
            self._kept = None
        return change(self, *args, **kwargs)
    return method


for _name in ("__setitem__", "__delitem__", "__imul__", "insert", "pop", "remove", "clear", "sort", "reverse"):
    setattr(Followed, _name, _noticing(_name))
Followed.__name__ = "list"      # in Python's own error messages
LISTS.add(Followed)


class Prefix:
    """What a followed list once held: the first `size` of `items`, which all its prefixes share."""

    __slots__ = ("items", "size")

    def __init__(self, items: list[Any], size: int) -> None:
        self.items, self.size = items, size

    def grown_to(self, value: Any) -> Prefix | None:
        """The attribute's present value, and itself if that is unchanged; None if they must be compared."""
        items = self.items
        if type(value) is not Followed or value._kept is not items:
            return None
        if (size := len(value)) == self.size:
            return self
        if size < len(items) or not all(map(_cannot_change, new := value[len(items):])):
            value._kept = None
            return None
        items += new
        return Prefix(items, size)


def whole(copy: Any) -> Any:
    """The value for which a copy stands."""
    return copy.items[:copy.size] if copy.__class__ is Prefix else copy


def _cannot_change(item: Any) -> bool:
    if is_fixed(item):
        return True
    if (kind := type(item)) is tuple or is_named(kind):
        return all(map(_cannot_change, item))
    return is_record(kind) and item.__dataclass_params__.frozen and all(map(_cannot_change, attributes(item).values()))


def _holders(state: dict[str, Any], name: str) -> int:
    return sys.getrefcount(state[name])


class Follower:
    """Follows the long lists of one run's nodes, which all get these options."""

    def __init__(self, options: Iterable[Any]) -> None:
        self._options = options
        self._could_tell: dict[type, bool] = {}
        self._followed: dict[str, Followed] = {}

    def follow(self, node: Node, copies: list[dict[str, Any]]) -> None:
        """Between two events. Each of `copies` has some of the node's attributes, as they were after its last one."""
        state = vars(node)
        for name in [name for name, value in state.items() if type(value) in LISTS and len(value) >= LONG]:
            having = [one for one in copies if name in one]
            if having and not getattr(state[name], "_kept", None) and self._can_follow(node, name, having):
                value = state[name] = state[name] if type(state[name]) is Followed else Followed(state[name])
                value._kept, self._followed[f"{node.id}.{name}"] = value[:], value
                for one in having:
                    one[name] = Prefix(value._kept, len(value))

    def check(self) -> None:
        """Raises NodeError if code that could not be read has changed a list past its methods."""
        for place, value in self._followed.items():
            if value._kept and value[:len(value._kept)] != value._kept:
                raise NodeError(f"{place} was modified by a function (from heapq, for example) in a way that the "
                                "simulator cannot track. Call that function directly in one of your node's methods")

    def _can_follow(self, node: Node, name: str, copies: list[dict[str, Any]]) -> bool:
        state, cls = vars(node), type(node)
        if type(state[name]) is list and (
                not hasattr(sys, "getrefcount") or _holders(state, name) > _holders({name: []}, name)):
            return False                                 # whoever else holds it would keep the old list
        if cls not in self._could_tell:
            bases = cls.__mro__[:cls.__mro__.index(Node)]
            self._could_tell[cls] = any(map(_could_tell, [
                *(member for base in bases for member in vars(base).values()),
                *(thing for root in (cls, *self._options) for thing in reached_from(root))]))
        return (not self._could_tell[cls] and all(map(_cannot_change, state[name]))
                and all(same(state[name], whole(one[name])) for one in copies))


def _could_tell(thing: Any) -> bool:
    """Whether it may ask for a list's exact type, or change a list or a frozen item past their methods."""
    if (function := function_of(thing)) is None:
        return type(thing) is cached_property
    steps = [one for code in nested(function.__code__) for one in dis.get_instructions(code)]
    return any(value is type or module_of(value) in ("heapq", "_heapq", "marshal")
               for _, _, value in used_from_outside(function)) or any(
        first.argval in ("list", "object") and then.opname in ("LOAD_ATTR", "LOAD_METHOD")
        for first, then in pairwise(steps))
