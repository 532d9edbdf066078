"""A method of Lab for every verb of a schedule, with its arguments and defaults as its signature."""

from __future__ import annotations

import inspect
import json
from collections.abc import Callable
from typing import Any

from dslab.sim import ScheduleError
from dslab.sim.commands import warn_of_commands
from dslab.sim.numpy_numbers import accepts_numpy
from dslab.sim.plans import PLANS, warn_of_types
from dslab.sim.schedule import Action, action, check_schedule
from dslab.sim.verbs import REQUIRED, VERBS

from .verb_help import help_for


def make_action(verb: str, args: tuple[Any, ...], kwargs: dict[str, Any], at: float, system: Any) -> Action:
    """One action, checked against the system.

    Raises:
        ScheduleError: names the verb, what is wrong and what is accepted.
    """
    if verb == "partition" and args and all(isinstance(node, str) for node in args[0]):
        args = (list(args),)  # partition(["n1"], ["n2", "n3"]): the groups one by one
    made = action(verb, *_whole(args), at=at, **_whole(kwargs))
    try:
        checked = check_schedule([made], system)[0]
        json.dumps(checked, ensure_ascii=False).encode()
        return checked
    except UnicodeEncodeError:
        raise ScheduleError(f"{verb}: the text contains an invalid Unicode character; type the text again") from None
    except ScheduleError as error:
        raise ScheduleError(str(error).replace(f"action 1 ({verb} at {at})", verb)) from None


def _whole(value: Any) -> Any:
    """Whole numbers as int: the browser knows one kind of number, and both must print an action alike."""
    if isinstance(value, float) and value.is_integer():
        return int(value)
    if isinstance(value, (list, tuple)):
        return [_whole(item) for item in value]
    if isinstance(value, dict):
        return {key: _whole(item) for key, item in value.items()}
    return value


def verb_method(verb: str) -> Callable[..., None]:
    """The method that a click on this verb calls, too."""

    @accepts_numpy
    def method(self: Any, *args: Any, at: float | None = None, **kwargs: Any) -> None:
        self._act(verb, args, kwargs, at)
        if verb == "request":
            warn_of_commands([{"command": args[0]} if args else kwargs], self._runs.system)
        elif verb in PLANS:
            warn_of_types([action(verb, *args, at=0, **kwargs)])

    kind = inspect.Parameter
    parameters = [
        kind(name, kind.POSITIONAL_OR_KEYWORD, default=kind.empty if default is REQUIRED else default)
        for name, (default, _) in VERBS[verb].items()
    ]
    method.__name__, method.__qualname__ = verb, f"Lab.{verb}"
    method.__signature__ = inspect.Signature(  # type: ignore[attr-defined]
        [kind("self", kind.POSITIONAL_ONLY), *parameters, kind("at", kind.KEYWORD_ONLY, default=None)]
    )
    method.__doc__ = help_for(verb)
    return method


def with_verbs(cls: type) -> type:
    """Gives a class a method for every verb."""
    for verb in VERBS:
        setattr(cls, verb, verb_method(verb))
    return cls
