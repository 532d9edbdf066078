"""Collections and class attributes that all nodes can reach. They are constants, as long as no handler changes one."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from types import FunctionType, ModuleType
from typing import Any

from .bytecode import attributes_assigned, is_own, used_from_outside
from .errors import DeterminismError
from .values import Copies, attributes, copy_of, is_fixed, is_record, parts, same

Named = tuple[str, str, Callable[[], Any]]      # as Constants takes it, but with a function that gives the value
Attribute = tuple[Any, str]                     # a class or module, and the name of one of its attributes
_UNSET = object()
_OURS = ("durable", "_defaults")                # of a node and of a message class: dslab reads them, no handler does


def is_changeable(value: Any) -> bool:
    """Whether it is a value that can be changed, itself or in a part."""
    if is_fixed(value) or (held := parts(value)) is None:
        return False
    frozen = isinstance(value, (tuple, frozenset)) or is_record(type(value)) and value.__dataclass_params__.frozen
    return not frozen or any(map(is_changeable, held))


def named_in(reached: Iterable[Any]) -> Iterator[Named]:
    """The constants of the user's own functions, classes and modules among these."""
    for thing in reached:
        if type(thing) is FunctionType:
            for _, name, value in used_from_outside(thing):
                if not name.startswith("__") and is_changeable(value):
                    names = {name: value} if name in thing.__code__.co_freevars else thing.__globals__
                    yield f"the global {name!r}", name.lower(), partial(names.get, name)
        elif _is_own_namespace(thing):
            for name, value in vars(thing).items():
                if name not in _OURS and not (name[0] == name[-1] == "_") and is_changeable(value):
                    yield f"{thing.__name__}.{name}", name.lower(), partial(getattr, thing, name)


def _is_own_namespace(thing: Any) -> bool:
    return issubclass(type(thing), (type, ModuleType)) and is_own(getattr(thing, "__module__", thing.__name__))


def assignable_in(reached: Sequence[Any]) -> Iterator[Attribute]:
    """Yields the attributes of the user's own classes and modules to which one of these functions might assign.

    Most classes have numbers such as `timeout = 100`, and comparing all of them after each event would slow every run.
    """
    functions = [thing for thing in reached if type(thing) is FunctionType]
    assigned = {name for function in functions for name in attributes_assigned(function.__code__)}
    uses_setattr = any("setattr" in function.__code__.co_names for function in functions)
    for owner in filter(_is_own_namespace, reached):
        names = set(assigned)
        if uses_setattr:
            names.update(name for name, value in vars(owner).items() if isinstance(value, int | float))
        for name in sorted(names):
            # A protocol has many classes of messages, and nobody keeps a new variable on one of those.
            if hasattr(owner, name) or not is_record(owner):
                yield owner, name


class Constants:
    """Watches some of them.

    Args:
        named: each with what it is, such as "the global 'LIMITS'", and the name that a node's own copy could have.
        assignable: the attributes that must not get another value, such as a counter on a class.
    """

    def __init__(self, named: Iterable[tuple[str, str, Any]], assignable: Iterable[Attribute] = ()) -> None:
        made = Copies.made
        once = {id(value): (what, name, value) for what, name, value in named if is_changeable(value)}
        self._watched = [(*one, copy_of(one[2], helper=lambda helper: helper)) for one in once.values()]
        self._exact = Copies.made == made
        self.values = [value for _, _, value in once.values()]
        self._bound = [(owner, name, vars(owner).get(name, _UNSET)) for owner, name in dict.fromkeys(assignable)]
        self.is_watching = bool(self._watched or self._bound)

    def check(self) -> None:
        """Raises DeterminismError if one has changed. It is then put back, so that the next run begins as this did."""
        for owner, name, before in self._bound:
            value = owner.__dict__.get(name, _UNSET)
            if value is not before and not same(value, before):
                self._rebind()
                raise _shared_error(f"{owner.__name__}.{name}", name.lower())
        for what, name, value, before in self._watched:
            if value != before if self._exact else not same(value, before):
                _put_back(value, copy_of(before, helper=lambda helper: helper))
                raise _shared_error(what, name)

    def _rebind(self) -> None:
        """Gives every watched attribute its old value, since one handler may have assigned to several."""
        for owner, name, before in self._bound:
            if before is not _UNSET:
                setattr(owner, name, before)
            elif name in vars(owner):
                delattr(owner, name)


def _shared_error(what: str, name: str) -> DeterminismError:
    return DeterminismError(f"it changes {what}, which all nodes share; give each node its own copy in on_start, as "
                            f"self.{name}")


def _put_back(value: Any, before: Any) -> None:
    if isinstance(value, (tuple, frozenset)):
        for part, old in zip(value, before):
            if is_changeable(part):
                _put_back(part, old)
    elif is_record(type(value)):
        for name, old in attributes(before).items():
            object.__setattr__(value, name, old)
    else:
        value.clear()
        (value.update if hasattr(value, "update") else value.extend)(before)
