"""Writes down the call that made a system, so that "copy as code" can make it again."""

from __future__ import annotations

import functools
import inspect
from collections.abc import Callable, Mapping
from typing import Any, ParamSpec

from dslab.sim import System

from .argument_checks import checks_arguments

Arguments = ParamSpec("Arguments")


def keywords(given: Mapping[str, Any], usual: Mapping[str, Any] | None = None) -> str:
    """The end of a call, such as ", server=Hasty, clients=2", without the arguments that have their usual value."""
    usual = usual or {}
    return "".join([f", {name}={getattr(value, '__name__', None) or repr(value)}" for name, value in given.items()
                    if name not in usual or value != usual[name]])


def code_and_imports(module: str, call: str) -> tuple[str, str]:
    """A call of a function of this module as a notebook writes it, and the import line that it needs."""
    if not module.startswith("dslab.protocols."):
        return call, ""                                  # somebody's own copy of a protocol
    place = module.removeprefix("dslab.protocols.").removesuffix(".protocol")
    return f"{place}.{call}", f"from dslab.protocols import {place.partition('.')[0]}"


def copyable(last: str = "", **options: Any) -> Callable[[Callable[Arguments, System]], Callable[Arguments, System]]:
    """Decorates a protocol's `cluster(nodes, ...)`: the system that it returns gets its `code` and `imports`.

    The code names what differs from the defaults: first classes, then the other parameters in order, then options.

    Args:
        last: a parameter to be written behind the other parameters.
        options: the defaults that the function gives to options, which its signature does not show.
    """

    def decorate(make: Callable[Arguments, System]) -> Callable[Arguments, System]:
        size, *others = inspect.signature(make).parameters.values()
        others.sort(key=lambda parameter: (not inspect.isclass(parameter.default), parameter.name == last))
        usual = {**{p.name: p.default for p in others if p.default is not p.empty}, **options}

        @functools.wraps(make)
        def cluster(*args: Arguments.args, **kwargs: Arguments.kwargs) -> System:
            system = make(*args, **kwargs)
            given = {**usual, **kwargs}
            if "absent" in given:
                given["absent"] = tuple(system.absent)   # an empty list is the default too
            positional = ", ".join(map(repr, args or [given.pop(size.name, size.default)]))
            call = f"{make.__name__}({positional}{keywords(given, usual)})"
            system.code, system.imports = code_and_imports(make.__module__, call)
            return system

        return checks_arguments(cluster)

    return decorate
