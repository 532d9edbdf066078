"""Keeps a run a pure function: finds clocks, global randomness and shared objects in a node's code.

Four nets, each catching what the one before it lets through: the bytecode of a class is read when a system starts;
forbidden functions of the standard library raise while a handler runs; the constants that it names are compared after
each event; and so are, now and then, the objects that nodes hold.
"""

from __future__ import annotations

import builtins
import contextlib
import inspect
import logging
import os
import random
import re
import sys
import threading
import time
import types
import uuid
from collections.abc import Callable, Iterable, Iterator, Mapping
from enum import Enum
from functools import lru_cache, partial
from numbers import Number
from typing import Any

from .bytecode import function_of, reached_from, used_from_outside
from .constants import Attribute, Constants, Named, assignable_in, named_in
from .debuggers import debugger_calls
from .errors import DeterminismError, NodeError
from .misspellings import find_misspellings
from .node import RUNTIME_ATTRIBUTES, Node
from .set_order import sort_sets
from .snapshot import saved
from .user_warnings import warn_user
from .values import IMMUTABLE_AS_IS, Sealed, is_record, parts

REMEDIES = {
    "random": "use self.random, which is seeded by the run",
    "secrets": "use self.random, which is seeded by the run",
    "uuid": "build names from self.id and a counter",
    "time": "use self.now for this node's clock and self.set_timer(...) to wait",
    "datetime": "use self.now for this node's clock",
    "threading": "handlers run one at a time; use self.set_timer(...) for later work",
    "asyncio": "handlers never wait; use self.set_timer(...) for later work",
    "multiprocessing": "each node is a separate Node; send it a message",
    "concurrent": "handlers run one at a time; use self.set_timer(...) for later work",
    "socket": "use self.send(...)",
    "subprocess": "a node may only send messages and set timers",
    "os": "a node may only use its own attributes; put anything that must survive a crash in `durable`",
}
FORBIDDEN_BUILTINS = {
    "open": "put anything that must survive a crash in `durable`",
    "input": "a node's only inputs are messages and timers",
    "id": "memory addresses differ from run to run; use self.id for a node's name",
    "hash": "string hashes differ from run to run; use zlib.crc32(text.encode())",
}
LOGGING = (logging.Logger, logging.LoggerAdapter, logging.Handler, logging.Formatter)   # no run depends on them


def check_portable(classes: Mapping[str, type[Node]], runtime: str) -> None:
    """Refuses a class that says in `simulator_only` why no other runtime can run it."""
    for node, cls in classes.items():
        if why := getattr(cls, "simulator_only", None):
            raise NodeError(f"{runtime} cannot run {node}: {why}")


@lru_cache(maxsize=512)
def check_class(cls: type[Node], node: str, trusted: tuple[str, ...] = ()) -> tuple[list[Named], list[Attribute]]:
    """Reads a node's class before it runs, and sorts its sets. Returns its constants and its assignable attributes.

    Args:
        cls: the class.
        node: the first node that runs it, for the error.
        trusted: beginnings of the names of modules whose base classes need not be read.

    Raises:
        DeterminismError: a method uses something outside the run.
        NodeError: `durable`, `shows` or a handler is not what it must be.
    """
    if not isinstance(cls.durable, dict) or not all(isinstance(name, str) for name in cls.durable):
        raise NodeError(f"{cls.__name__}.durable must be a dict {{attribute: value on an empty disk}}, "
                        f"such as {{'term': 0}}, not {cls.durable!r}")
    if isinstance(cls.shows, str):
        raise NodeError(f"{cls.__name__}.shows must be a tuple of names: write ({cls.shows!r},) with a comma")
    for name, value in cls.durable.items():
        saved(name, value)
    for owner in cls.__mro__[:cls.__mro__.index(Node)]:
        if owner is not cls and owner.__module__.startswith(trusted):
            continue
        for name, value in vars(owner).items():
            if function := function_of(value):
                _check_kind(function, owner.__name__, name)
                _check_function(function, f"{node}'s class {owner.__name__}", f"`{name}`", {function.__code__})
    reached = reached_from(cls)
    for sentence in find_misspellings(cls, reached):
        warn_user(sentence)
    sort_sets(reached)
    return [*named_in(reached)], [*assignable_in(reached)]


def constants_of(classes: Mapping[Any, str], options: Mapping[str, Any] = {}, trusted: tuple[str, ...] = ()
                 ) -> Constants:
    """Checks classes, each given with its first node. Returns what must stay as it is now, the options included."""
    values, attributes = [], []
    for cls, node in classes.items():
        named, assignable = check_class(cls, node, trusted)
        values += [(what, name, value()) for what, name, value in named]
        attributes += assignable
    values += [(f"the option {name!r}", name, value) for name, value in options.items()]
    return Constants(values, attributes)


def _check_kind(function: types.FunctionType, owner: str, name: str) -> None:
    if inspect.iscoroutinefunction(function) or inspect.isasyncgenfunction(function):
        raise NodeError(f"{owner}.{name} is an `async def`, so it would never run: write `def`, and use "
                        "self.set_timer(...) for later work")
    if name.startswith("on_") and inspect.isgeneratorfunction(function):
        raise NodeError(f"{owner}.{name} contains a `yield`, so it would never run: use self.send(...) for messages, "
                        "and self.set_timer(...) for later work")


def _check_function(function: types.FunctionType, owner: str, handler: str, seen: set[types.CodeType]) -> None:
    for operation, name, value in used_from_outside(function):
        if operation == "STORE_GLOBAL":
            raise DeterminismError(f"{owner} changes the global {name!r} in {handler}, but all nodes would share that "
                                   f"variable; keep it in self.{name}")
        if operation == "IMPORT_NAME" or not isinstance(value, str):
            _check_value(name, value, owner, handler)
        if type(value) is types.FunctionType and value.__module__ == function.__module__ and value.__code__ not in seen:
            seen.add(value.__code__)
            _check_function(value, owner, f"{handler} (through `{name}`)", seen)


def _check_value(name: str, value: Any, owner: str, handler: str) -> None:
    for builtin, remedy in FORBIDDEN_BUILTINS.items():
        if value is getattr(builtins, builtin):
            raise DeterminismError(f"{owner} calls {builtin}() in {handler}: {remedy}")
    root = module_of(value).partition(".")[0]
    if root in REMEDIES and not name.startswith("__"):
        raise DeterminismError(f"{owner} uses `{name}` in {handler}, so two runs with the same seed would differ: "
                               f"{REMEDIES[root]}")


def module_of(value: Any) -> str:
    """The module that a value is or comes from; an IMPORT instruction gives its name as text."""
    if isinstance(value, str):
        return value
    if isinstance(value, types.ModuleType):
        return value.__name__
    home = getattr(value, "__module__", None)   # None for a bound method such as random.random
    return str(home or type(getattr(value, "__self__", None)).__module__)


FORBIDDEN_CALLS: list[tuple[Any, str, str]] = [
    *((time, name, "time") for name in (
        "time", "time_ns", "monotonic", "monotonic_ns", "perf_counter", "perf_counter_ns", "process_time", "sleep",
        "localtime", "gmtime")),
    *((random, name, "random") for name in (
        "random", "randint", "randrange", "choice", "choices", "sample", "shuffle", "uniform", "gauss", "expovariate",
        "getrandbits", "seed", "betavariate", "normalvariate", "lognormvariate", "triangular")),
    (os, "urandom", "random"), (uuid, "uuid4", "uuid"), (uuid, "uuid1", "uuid"),
    (threading.Thread, "start", "threading"),
]
_patch_lock = threading.RLock()
_running: dict[int, list[Any]] = {}      # thread -> simulations it is running, innermost last


def running() -> Any:
    """Returns the simulation, or other runtime, that this thread is running; or None."""
    simulations = _running.get(threading.get_ident())
    return simulations[-1] if simulations else None


def _is_exempt(caller: types.FrameType) -> bool:
    return caller.f_globals is vars(logging) or bool(debugger_calls(caller))


@lru_cache(maxsize=2 * len(FORBIDDEN_CALLS))
def _forbid(original: Callable[..., Any], owner: Any, name: str, topic: str) -> Callable[..., Any]:
    def call(*args: Any, **kwargs: Any) -> Any:
        for simulation in reversed(_running.get(threading.get_ident(), ())):
            if simulation.handling is not None and not _is_exempt(sys._getframe(1)):
                raise DeterminismError(f"called {owner.__name__}.{name}(), so two runs with the same seed would "
                                       f"differ: {REMEDIES[topic]}")
        return original(*args, **kwargs)
    return call


@contextlib.contextmanager
def forbidden_calls(simulation: Any) -> Iterator[None]:
    """While inside, clocks and global randomness raise in this thread whenever `simulation.handling` is set.

    Other threads, and this thread outside handlers, are not touched; nor are `logging` and debuggers, on whose clocks
    nothing in the run depends.
    """
    thread = threading.get_ident()
    with _patch_lock:
        if not _running:
            _originals[:] = [getattr(owner, name) for owner, name, _ in FORBIDDEN_CALLS]
            for (owner, name, topic), original in zip(FORBIDDEN_CALLS, _originals):
                setattr(owner, name, _forbid(original, owner, name, topic))
        _running.setdefault(thread, []).append(simulation)
    try:
        yield
    finally:
        with _patch_lock:
            _running[thread].pop()
            if not _running[thread]:
                del _running[thread]
            if not _running:
                for (owner, name, _), original in zip(FORBIDDEN_CALLS, _originals):
                    setattr(owner, name, original)


_originals: list[Any] = []


def find_shared(nodes: dict[str, Node], constants: Iterable[Any] = ()) -> tuple[str, str, Any] | None:
    """Two nodes that hold the same changeable object, unless it belongs to a constant that is watched.

    Returns:
        ("n1.log", "n2.log", the object), or None.
    """
    owner: dict[int, tuple[str, str]] = {}
    watched = {id(part) for value in constants for part in _mutable_parts(value, set())
               if parts(part) is not None}
    for node_id, node in nodes.items():
        mine = set(watched)
        for field, value in vars(node).items():
            if value.__class__ in IMMUTABLE_AS_IS or field in RUNTIME_ATTRIBUTES or field == "_host":
                continue
            label = node_id, field
            for part in _mutable_parts(value, mine):
                first = owner.setdefault(id(part), label)
                if first[0] != node_id:
                    return ".".join(first), ".".join(label), part
    return None


def _mutable_parts(value: Any, seen: set[int]) -> list[Any]:
    """What can be changed in a value: itself first, then what it holds, in order."""
    found, stack = [], [value]
    while stack:
        value = stack.pop()
        kind = value.__class__
        if _cannot_change(kind) and not getattr(kind, "_changeable", False):
            continue
        if kind is partial:                                           # a function, but its arguments may be shared
            value = (value.func, *value.args, *value.keywords.values())
        elif kind in (list, dict) or not (
                isinstance(value, (tuple, frozenset)) or is_record(kind) and value.__dataclass_params__.frozen):
            if id(value) in seen:
                continue
            seen.add(id(value))
            found.append(value)
        held: Any = value.values() if isinstance(value, dict) else value if kind is list else parts(value)
        if held is None and hasattr(value, "__dict__"):
            held = [one for one in vars(value).values() if not isinstance(one, Node)]     # a helper may know its node
        for one in set(map(type, held or ())) - IMMUTABLE_AS_IS:                          # a long log has one type
            if not _cannot_change(one) or getattr(one, "_changeable", False):
                stack += reversed([item for item in held if type(item) not in IMMUTABLE_AS_IS])
                break
    return found


@lru_cache(maxsize=4096)
def _cannot_change(kind: type) -> bool:
    if kind.__module__ == "numpy":
        return not hasattr(kind, "__setitem__")                       # a scalar
    return hasattr(kind, "_elsewhere") or issubclass(kind, (          # what the grader has in another process
        str, bytes, Number, type(None), Enum, Sealed, range, re.Pattern, *LOGGING, type, types.FunctionType,
        types.ModuleType, types.MappingProxyType))
