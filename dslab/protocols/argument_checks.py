"""Checks the arguments of a function that makes a system, as `System` checks options: against their defaults."""

from __future__ import annotations

import functools
import inspect
from collections.abc import Callable, Mapping, Sequence
from typing import Any, ParamSpec

from dslab.sim import DslabError, NodeError, ScheduleError, System
from dslab.sim.numpy_numbers import without_numpy
from dslab.sim.options import compare, unknown_option
from dslab.sim.user_warnings import warn_user

Arguments = ParamSpec("Arguments")


class UnknownKeyword(NodeError, TypeError):
    """A function does not take this keyword. Programs may catch it as the TypeError that Python would raise."""


def checks_arguments(make: Callable[Arguments, System]) -> Callable[Arguments, System]:
    """Decorates a protocol's `cluster`: it accepts numpy's numbers, and warns of odd values or blames them."""
    parameters = inspect.signature(make).parameters.values()
    defaults = {p.name: None if p.default is p.empty else p.default for p in parameters if p.kind is not p.VAR_KEYWORD}
    title = f"{make.__module__.removeprefix('dslab.protocols.').removesuffix('.protocol')}.{make.__name__}"
    is_open = len(defaults) < len(parameters)

    @functools.wraps(make)
    def checked(*args: Any, **kwargs: Any) -> System:
        args, kwargs = without_numpy(args), without_numpy(kwargs)
        if not is_open and (unknown := kwargs.keys() - defaults.keys()):
            raise UnknownKeyword(str(unknown_option(title, min(unknown), list(defaults))))
        try:
            system = make(*args, **kwargs)
        except DslabError as error:
            name, known = getattr(error, "unknown", (None, ()))
            if name is not None and name in kwargs:
                raise unknown_option(title, name, list(dict.fromkeys([*defaults, *known]))) from None
            raise
        except (TypeError, ValueError, LookupError, AttributeError) as error:
            if doubts := _compare_all(args, kwargs, defaults, has_failed=True):
                raise ScheduleError(doubts[0]) from error
            raise
        for doubt in _compare_all(args, kwargs, defaults):
            warn_user(doubt)
        return system

    # `wraps` leaves these out, and a protocol may read its own.
    checked.__kwdefaults__ = make.__kwdefaults__  # type: ignore[attr-defined]
    return checked


def _compare_all(
    args: Sequence[Any], kwargs: Mapping[str, Any], defaults: Mapping[str, Any], has_failed: bool = False
) -> list[str]:
    doubts = []
    for name, value in (*zip(defaults, args), *kwargs.items()):
        if name in defaults and (doubt := compare(name, value, defaults[name], has_failed=has_failed)):
            doubts.append(doubt)
    return doubts
