"""The table of the classes that the instructor gives, which are the same in the grader and in a student's process.

Each side fills its table from the set-up cells that it has run and the modules that it has loaded. A name that comes
over the wire is only looked up there, so it never causes an import.
"""

import pkgutil
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from typing import Any

from dslab.sim.bytecode import is_own
from dslab.sim.message import Message
from dslab.sim.packing import is_value_class, unused_reference

CELLS = "__main__"
PROTOCOLS = "dslab.protocols."
_ADD_NO_STATE = ("abc", "typing")  # the modules of ABC and Generic


class GivenClasses:
    """Finds a class by a reference such as "questions.ring:Elect", and the reference of a class.

    Args:
        is_withheld: says of a module's name that the other side does not have this module.
        is_beside: says that it lies beside the assignment, so all its classes count. Of dslab's protocols, only
            messages, dataclasses, enums and named tuples count, and of other modules only messages.
    """

    def __init__(self, is_withheld: Callable[[str], bool], is_beside: Callable[[str], bool]) -> None:
        self.is_withheld, self._is_beside = is_withheld, is_beside
        self._classes: dict[str, type] = {}
        self._references: dict[type, str] = {}
        self._newest: dict[str, str] = {}  # name in a set-up cell -> reference
        self._modules = {CELLS}  # that are in the table

    def add_cell(self, before: Mapping[str, Any], after: Mapping[str, Any]) -> None:
        """Adds the classes that a set-up cell has defined, given the names before and after it."""
        old = {id(value) for value in before.values()}
        for name, cls in _classes_in({name: value for name, value in after.items() if id(value) not in old}, CELLS):
            self._newest[name] = self._add(unused_reference(f"{CELLS}:{name}", self._classes), cls)

    def load(self, names: Iterable[str]) -> None:
        """Imports what these dotted names of the instructor's lead to, if students have it too."""
        for name in names:
            if name.partition(".")[0] not in sys.stdlib_module_names and not self.is_withheld(name):
                with suppress(Exception):  # it fails again in the cell that has the name, where it can be told
                    pkgutil.resolve_name(name)

    def modules(self) -> list[str]:
        """Returns the loaded modules of which more than the messages count."""
        found = [name for name in list(sys.modules) if name.startswith(PROTOCOLS) or self._is_beside(name)]
        return [name for name in found if not self.is_withheld(name)]

    def find(self, reference: str) -> Any:
        """Returns the class, or None."""
        if reference not in self._classes:
            self._add_module(reference.partition(":")[0])
        return self._classes.get(reference)

    def reference(self, cls: type) -> str | None:
        """Returns None for a class that is not given."""
        if cls not in self._references:
            self._add_module(str(cls.__module__))
        return self._references.get(cls)

    def message_reference(self, cls: type) -> str | None:
        """As `reference`. A message that a cell defines once more stands for the given one, which the checks name."""
        return self.reference(cls) or (self._newest.get(cls.__name__) if cls.__module__ == CELLS else None)

    def _add(self, reference: str, cls: type) -> str:
        self._classes[reference] = cls
        return self._references.setdefault(cls, reference)

    def _add_module(self, module: str) -> None:
        if module in self._modules or sys.modules.get(module) is None or self.is_withheld(module):
            return
        self._modules.add(module)
        is_beside = self._is_beside(module)
        for name, cls in _classes_in(getattr(sys.modules[module], "__dict__", {}), module):
            if issubclass(cls, Message) or is_beside or module.startswith(PROTOCOLS) and is_value_class(cls):
                self._add(f"{module}:{name}", cls)


def is_simple(cls: type) -> bool:
    """Whether a class inherits from none of Python's, dslab's or a library's."""
    return all(is_own(base.__module__) or base.__module__ in _ADD_NO_STATE for base in cls.__mro__[:-1])


def is_data(cls: type) -> bool:
    """Whether the objects of a given class cross as copies. A node does not, nor a module's function or iterator."""
    if cls.__module__ == CELLS:
        return True
    acts = any(name in vars(base) for base in cls.__mro__ for name in ("__call__", "__next__"))
    return (is_simple(cls) or is_value_class(cls)) and not acts


def _classes_in(names: Mapping[str, Any], module: str) -> Iterator[tuple[str, type]]:
    """Yields the classes that a module defines, and those inside them. A proxy only claims to be a class."""
    for name, cls in list(names.items()):
        if issubclass(type(cls), type) and cls.__module__ == module:
            yield name, cls
            for inner, value in vars(cls).items():
                if issubclass(type(value), type) and value.__module__ == module:
                    yield f"{name}.{inner}", value
