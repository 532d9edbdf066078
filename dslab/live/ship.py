"""Serialises node classes for another process, also those that were written in a notebook's cell."""

from __future__ import annotations

import io
import sys
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from functools import lru_cache
from importlib.machinery import PathFinder
from types import ModuleType
from typing import Any

import cloudpickle

from dslab.common.pickling import CodePickler
from dslab.sim import Message, Node, NodeError, System
from dslab.sim.packing import is_value_class, register

BY_NAME = frozenset({"dslab", "__main__", "__mp_main__", *sys.builtin_module_names, *sys.stdlib_module_names})


@lru_cache(maxsize=4096)
def _importable(package: str) -> bool:
    return package in BY_NAME or PathFinder.find_spec(package) is not None


class _Pickler(CodePickler):
    """Registers the classes of messages and values that it meets."""

    def __init__(self, file: io.BytesIO) -> None:
        super().__init__(file)
        self.references: dict[type, str] = {}

    def reducer_override(self, value: Any) -> Any:
        if issubclass(type(value), type) and (issubclass(value, Message) or is_value_class(value)):
            self.references[value] = register(value)
        return super().reducer_override(value)


def shipped(cls: type[Node], options: dict[str, Any], others: Sequence[type[Node]] = ()) -> str:
    """A class and the options of its system, in hex; the `others` bring the classes of what they send.

    Classes of this package travel by name. All others travel as code, with what they use, because a process that
    starts later may not be able to import them: a notebook's cells, a script, a file that was loaded by hand.
    A second pickle follows the first. It pairs each class of messages or values with its reference.

    Raises:
        NodeError: something in the class cannot be copied into another process.
    """
    own = {owner.__module__ for one in (cls, *others) for owner in one.__mro__
           if owner.__module__.partition(".")[0] not in BY_NAME}
    with ExitStack() as stack:
        for name in [*own, *(name for name in sys.modules if not _importable(name.partition(".")[0]))]:
            module = sys.modules.get(name)      # it may be None, another module's second name, or any object
            if (isinstance(module, ModuleType) and module.__name__ == name
                    and name not in cloudpickle.list_registry_pickle_by_value()):
                stack.enter_context(_by_value(module))
        try:
            file = io.BytesIO()
            pickler = _Pickler(file)
            pickler.dump((cls, options, *others))
            pickler.dump(list(pickler.references.items()))
            return file.getvalue().hex()
        except Exception as error:
            for other in others:        # name the class that is at fault
                shipped(other, options)
            raise NodeError(f"class {cls.__name__} cannot be copied into a separate process: {error}. Keep open files, "
                            "locks and connections out of the class and of the globals that it uses") from None


def shipped_nodes(system: System) -> dict[str, str]:
    """What `shipped` gives for each node of a system."""
    classes = list(dict.fromkeys(system.classes.values()))
    code = {cls: shipped(cls, system.options, [other for other in classes if other is not cls]) for cls in classes}
    return {node: code[cls] for node, cls in system.classes.items()}


@contextmanager
def _by_value(module: ModuleType) -> Iterator[None]:
    cloudpickle.register_pickle_by_value(module)
    try:
        yield
    finally:
        cloudpickle.unregister_pickle_by_value(module)

