"""Encodes and decodes, in the grader's process, the values that are not plain data."""

import builtins
import os
from abc import ABCMeta
from collections import namedtuple
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any

from dslab.grading.student_process import proxies, wire_format
from dslab.grading.student_process.connection import Connection
from dslab.grading.student_process.fork_server import GIVEN, KEPT
from dslab.grading.student_process.given_classes import GivenClasses, is_data, is_simple
from dslab.grading.student_process.mirror_classes import MAX_CLASSES, MAX_FIELDS, Twins, identifier
from dslab.grading.student_process.node_proxies import Lent, Made, node_class
from dslab.grading.student_process.random_generators import state_of
from dslab.grading.student_process.shared_objects import put_together, taken_apart
from dslab.sim.bytecode import is_own
from dslab.sim.message import Message


class ValueCodec:
    """Knows the classes and generators that the grader shares with the processes of one hand-in."""

    def __init__(self, session: proxies.Answers) -> None:
        self._session = session
        self.exceptions: dict[str, type] = {}
        self.given = GivenClasses(partial(_lies_in, KEPT), partial(_lies_in, GIVEN))
        self._heirs: dict[type, type] = {}  # a given class -> an empty subclass
        self.messages: dict[str, type] = {}
        self.twins = Twins(partial(_lies_in, KEPT))
        self.generators: list[Any] = []  # of random numbers, handed over

    def message_reference(self, kind: type) -> str:
        """The name by which a student's process finds a class of messages."""
        return str(vars(kind).get("_reference") or self.given.message_reference(kind) or kind.__name__)

    def encode_other(self, connection: Connection, value: Any, walk: Any) -> Any:
        """How a value that is not plain goes to a student's process."""
        kind = type(value)
        if isinstance(value, proxies.Remote | Made):
            return {"yours": value.number(connection)}
        if (reference := self.given.reference(kind)) and is_data(kind):
            return {"object": [reference, *taken_apart(value, walk)]}
        if found := self.twins.packed(value):
            return {"packed": [*found[:2], walk(found[2])]}
        if isinstance(value, Lent):
            return {"node": walk(value.described())}
        if (generator := state_of(value)) is not None:
            return {"random": self._generator(connection, value, [*map(walk, generator)])}
        if isinstance(value, type):
            return {"shared": reference} if (reference := self.given.reference(value)) else NotImplemented
        if (callable(value) or isinstance(value, Iterator)) and id(value) not in wire_format._BUILTIN_NAMES:
            connection.callbacks.append(value)
            return {"theirs" if callable(value) else "stream": len(connection.callbacks) - 1}
        return NotImplemented

    def _generator(self, connection: Connection, value: Any, state: Any) -> list[Any]:
        """The number of a generator of random numbers, and its state if that is not known there."""
        number = next((k for k, one in enumerate(self.generators) if one is value), len(self.generators))
        if number == len(self.generators):
            self.generators.append(value)
        known = connection.generators.get(number) == state
        connection.generators[number] = state
        return [number] if known else [number, *state]

    def value(self, connection: Connection, tag: str, data: Any) -> Any:
        """What a value of the student's process that is not plain becomes here."""
        if tag == "message":
            return self._message_class(data[0])(*data[1:])
        if tag in ("packed", "helper"):
            return self.twins.value(*data) if tag == "packed" else self.twins.helper(data)
        if tag in proxies.KINDS:
            return self._proxy(connection, tag, *data)
        if tag == "node class":
            return node_class(self._session, connection, data)
        if tag == "exception":
            return self._exception_class(connection, data)
        if tag == "message class":
            return self._message_class(data)
        if tag == "object":
            return put_together(self._data_class(data[0]), *data[1:])
        if tag == "named":
            return named_tuple(self._session, data)
        if tag == "theirs":
            return connection.callbacks[data]
        if tag == "module":
            return proxies.Undefined(str(data)[:60], "a module is not a valid answer")
        raise wire_format.WireError("there is no such kind of value")

    def _proxy(self, connection: Connection, kind: str, number: Any, name: Any, text: Any = "", base: Any = "") -> Any:
        if type(number) is not int or not isinstance(name, str):
            raise wire_format.WireError("it is not an object")
        proxy = proxies.proxy_for(self._session, connection, kind, number, name, text)
        given = self.given.find(str(base))
        # No check may take a proxy for anything of dslab's, nor for a plain value unless it stands for a container
        # that was left in the sandbox only to keep its comparisons.
        if kind == "instance" and name in self._session.comparable and str(base) in wire_format.CONTAINERS:
            proxy.__dict__["_heir"] = wire_format.CONTAINERS[base]
        elif given and is_simple(given):
            if given not in self._heirs:
                self._heirs[given] = _heir_of(given)
            proxy.__dict__["_heir"] = self._heirs[given]
        return proxy

    def _data_class(self, reference: Any) -> Any:
        found = self.given.find(str(reference))
        if found is None or not is_data(found):
            raise wire_format.WireError(f"the class {str(reference)[:100]} is not one of the given classes")
        return found

    def _message_class(self, reference: Any) -> Any:
        if not isinstance(reference, str):
            raise wire_format.WireError("it is not a message")
        found = self.given.find(reference) or self.messages.get(reference)
        if not (isinstance(found, type) and issubclass(found, Message)):
            raise wire_format.WireError(f"the message {reference[:100]} is not one of the given classes")
        return found

    def _exception_class(self, connection: Connection, data: Any) -> Any:
        _, name, _, bases = data
        if not name.isidentifier():
            raise wire_format.WireError("it is not an exception")
        known = self.exceptions.get(name)
        if known is None:
            base = next((getattr(builtins, one) for one in bases if isinstance(getattr(builtins, one, None), type)
                         and issubclass(getattr(builtins, one), Exception)), Exception)  # fmt: skip
            body = {"__module__": "__main__", "__str__": _answer_text}
            known = self.exceptions[name] = type(name, (base,), body)
        return known


def _heir_of(given: type) -> type:
    """Returns an empty subclass. A class that would notice one stands for it, or an answer could change a registry."""
    has_hook = any("__init_subclass__" in vars(base) for base in given.__mro__ if is_own(base.__module__))
    return given if has_hook or type(given) not in (type, ABCMeta) else type(given.__name__, (given,), {})


def _lies_in(folder: str, name: str) -> bool:
    """Whether a dotted name leads into a module beside the assignment. The folder says whether students have it."""
    if not is_own(name) or (worker := os.environ.get("DSLAB_GRADING_FOLDER")) is None:
        return False
    parts = name.split(".")
    places = (Path(worker, folder, *parts[:end]) for end in range(1, len(parts) + 1))
    return any(Path(f"{place}.py").exists() or (place / "__init__.py").exists() for place in places)


def named_tuple(session: proxies.Answers, parts: list[Any]) -> Any:
    """A named tuple like one of the student's: its name, the names of its fields, their values."""
    size = len(parts) // 2
    key = identifier(parts[0]), *map(identifier, parts[1 : size + 1])
    if key not in session.named:
        if size > MAX_FIELDS or len(session.named) >= MAX_CLASSES:
            raise wire_format.WireError("there are too many kinds of named tuples")
        session.named[key] = namedtuple(key[0], key[1:])
    return session.named[key]._make(parts[size + 1 :])


def _answer_text(error: Any) -> str:
    """What an exception of the student's says of itself there."""
    return error.__dict__.get("answer_text") or Exception.__str__(error)
