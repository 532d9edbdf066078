"""What a node's code uses, read off its bytecode."""

from __future__ import annotations

import builtins
import dis
import sys
import types
from collections.abc import Iterator
from functools import lru_cache
from typing import Any

NAMING = ("LOAD_GLOBAL", "LOAD_NAME", "LOAD_DEREF", "LOAD_FROM_DICT_OR_DEREF", "STORE_GLOBAL", "IMPORT_NAME")
adopted_names: dict[types.CodeType, tuple[tuple[str, str], ...]] = {}  # results of `names_used` in another process


def used_from_outside(function: types.FunctionType) -> Iterator[tuple[str, str, Any]]:
    """(instruction, name, value) wherever a function uses a global, a variable of its closure, or `import`."""
    names = function.__globals__
    closure = dict(zip(function.__code__.co_freevars, function.__closure__ or ()))
    for operation, name in names_used(function.__code__):
        if operation in ("LOAD_GLOBAL", "LOAD_NAME"):
            value = names[name] if name in names else getattr(builtins, name, None)
        elif operation in ("STORE_GLOBAL", "IMPORT_NAME"):
            value = name
        elif name in closure:
            try:
                value = closure[name].cell_contents
            except ValueError:
                continue
        else:
            continue
        yield operation, name, value


@lru_cache(maxsize=4096)
def names_used(code: types.CodeType) -> tuple[tuple[str, str], ...]:
    """(instruction, name) for each of NAMING. Reading bytecode is slow, and many classes inherit the same methods."""
    if (adopted := adopted_names.get(code)) is not None:
        return adopted
    instructions = (one for part in nested(code) for one in dis.get_instructions(part))
    return tuple(dict.fromkeys((one.opname, one.argval) for one in instructions if one.opname in NAMING))


@lru_cache(maxsize=4096)
def attributes_assigned(code: types.CodeType) -> frozenset[str]:
    """Returns the attributes that the code may assign or delete on anything but `self`, as in `Server.count += 1`."""
    names = set()
    for part in nested(code):
        steps = [step for step in dis.get_instructions(part) if step.opname != "EXTENDED_ARG"]
        for earlier, previous, step in zip(steps[:1] + steps, steps, steps[1:]):
            # `x.count += 1` loads x, copies it and reads the attribute. Only a SWAP comes before its STORE_ATTR.
            if step.opname == "LOAD_ATTR" and previous.opname == "COPY":
                owner = earlier
            elif step.opname in ("STORE_ATTR", "DELETE_ATTR") and previous.opname != "SWAP":
                owner = previous
            else:
                continue
            # From Python 3.13 on, one instruction may load two variables.
            variable = owner.argval[-1] if isinstance(owner.argval, tuple) and owner.argval else owner.argval
            if variable != "self":
                names.add(step.argval)
    return frozenset(names)


def nested(code: types.CodeType) -> Iterator[types.CodeType]:
    """A piece of code, and the functions, classes and comprehensions inside it."""
    yield code
    for constant in code.co_consts:
        if isinstance(constant, types.CodeType):
            yield from nested(constant)


def function_of(member: Any) -> types.FunctionType | None:
    """The function behind a member of a class, unless it has none or Python or a dataclass has written it."""
    function: Any = member.fget if isinstance(member, property) else member
    if type(function) in (staticmethod, classmethod, types.MethodType):
        function = function.__func__
    if type(function) is not types.FunctionType:
        return None
    if function.__code__.co_name == "__annotate__":     # from Python 3.14 on, it computes the class's annotations
        return None
    written = getattr(function, "__wrapped__", function)
    made = "__create_fn__" in getattr(written, "__code__", function.__code__).co_qualname
    return None if made or function.__module__ == "dataclasses" else function


def is_own(module: Any) -> bool:
    """Whether the module of this name is the user's: not dslab's, not Python's, and not installed."""
    top = str(module).partition(".")[0]
    file = str(getattr(sys.modules.get(top), "__file__", ""))
    return top == "__main__" or top != "dslab" and top not in sys.stdlib_module_names and "-packages" not in file


def reached_from(cls: type) -> list[Any]:
    """The user's own functions that a class can reach, and all else that they and their classes name."""
    found: dict[int, Any] = {}
    waiting: list[Any] = [cls]
    while waiting:
        function = function_of(waiting[-1])
        thing: Any = function or waiting[-1]
        waiting.pop()
        if id(thing) in found:
            continue
        found[id(thing)] = thing
        if function and (is_own(function.__module__) or function.__closure__):   # ours may hold a student's answer
            own = is_own(function.__module__)
            waiting += [value for _, name, value in used_from_outside(function)
                        if own or name in function.__code__.co_freevars]
        elif issubclass(type(thing), type) and (thing is cls or is_own(thing.__module__)):
            # One of our classes may stand between two of the user's, as it does in an observed class.
            waiting += [ancestor for ancestor in thing.__mro__ if is_own(ancestor.__module__)]
            waiting += [*thing.__bases__, *vars(thing).values()]
            waiting += [one.default_factory for one in vars(thing).get("__dataclass_fields__", {}).values()]
        elif type(thing) is types.ModuleType and is_own(thing.__name__):
            waiting += vars(thing).values()
    return [one for one in found.values() if type(one) is not types.FunctionType or is_own(one.__module__)]
