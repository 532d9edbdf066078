"""Schedules: the faults and requests of a run as plain data.

A schedule is a list of dicts, each with "at" (simulated ms), "do" (a verb) and the verb's arguments. It survives a
JSON round trip, prints as Python, and is checked before a run starts.
"""

from __future__ import annotations

import difflib
import json
from collections.abc import Iterable, Mapping
from typing import Any

from .errors import ScheduleError
from .message import plain
from .numpy_numbers import accepts_numpy, without_numpy
from .timers import timer_name
from .topology import no_link
from .treason import needs
from .verbs import REQUIRED, VERB_TABLE, VERBS, _client, _number

Action = dict[str, Any]
LONGEST_MS = 10_000_000_000        # about four months; beyond it microseconds lose their exactness in a browser
_moment = _number(0, LONGEST_MS, "a number of ms")


@accepts_numpy
def action(do: str, *args: Any, at: float, **kwargs: Any) -> Action:
    """One action as a dict, arguments in their order and defaults left out.

    Args:
        do: a verb of VERBS.
        at: simulated ms.

    Raises:
        ScheduleError: an unknown verb or argument.
    """
    spec = VERBS.get(do)
    if spec is None:
        raise ScheduleError(_unknown_verb(do))
    if len(args) > len(spec):
        raise ScheduleError(f"too many positional arguments for `{do}`, which takes "
                            f"{', '.join(map(repr, spec)) or 'none'}; pass the time by keyword, as in at=100")
    given = dict(zip(spec, args))
    for name, value in kwargs.items():
        if name not in spec or name in given:
            raise ScheduleError(f"{do} takes {', '.join(spec) or 'no arguments'} and at=, but got an unexpected or "
                                f"repeated argument {name!r}")
        given[name] = value
    return _canonical(at, do, given)


def _canonical(at: float, do: str, given: Mapping[str, Any]) -> Action:
    made = {"at": at, "do": do}
    for name, (default, _) in VERBS[do].items():
        if name in given and not _same(given[name], default):
            value = timer_name(given[name]) if name == "timer" else given[name]
            made[name] = plain(value)  # a copy, so that a list changed later does not change the schedule
    return made


def _same(value: Any, default: Any) -> bool:
    return value is default or (type(value) is type(default) and value == default)


def _unknown_verb(do: Any) -> str:
    near = difflib.get_close_matches(str(do), VERBS, n=1)
    hint = f"did you mean {near[0]!r}?" if near else f"choose from {', '.join(VERBS)}"
    return f"there is no action {do!r}; {hint}"


def check_schedule(schedule: Any, system: Any = None) -> list[Action]:
    """The schedule in its canonical form: sorted by time, arguments in order, defaults left out.

    Args:
        schedule: a list of actions.
        system: if given, the nodes that actions may name.

    Returns:
        A new list of new dicts.

    Raises:
        ScheduleError: says which action (counted from 1), what is wrong and what is accepted.
    """
    if isinstance(schedule, (str, bytes, Mapping)) or not isinstance(schedule, Iterable):
        raise ScheduleError("a schedule must be a list of actions such as {'at': 1200, 'do': 'crash', 'node': 'n1'}, "
                            f"not a {type(schedule).__name__}")
    checked = []
    for number, item in enumerate(map(without_numpy, schedule), start=1):
        if not isinstance(item, Mapping) or "do" not in item:
            raise ScheduleError(f"action {number} is {item!r}; write a dict such as "
                                f"{{'at': 1200, 'do': 'crash', 'node': 'n1'}}")
        where = f"action {number} ({item.get('do', '?')} at {item.get('at', '?')})"
        spec = VERBS.get(str(item.get("do")))
        if spec is None:
            raise ScheduleError(f"action {number}: {_unknown_verb(item.get('do'))}")
        wanted = _moment(item.get("at"), system)
        if wanted:
            raise ScheduleError(f"{where}: 'at' must be {wanted}, not {item.get('at')!r}")
        extra = [name for name in item if name not in ("at", "do") and name not in spec]
        if extra:
            raise ScheduleError(f"{where} has no argument {extra[0]!r}; it takes "
                                f"{', '.join(map(repr, spec)) or 'none'}")
        for name, (default, check) in spec.items():
            if name not in item and default is REQUIRED:
                raise ScheduleError(f"{where} is missing {name!r}: expected {check(REQUIRED, system)}")
            wanted = check(item.get(name, default), system) if name in item else None
            if wanted:
                raise ScheduleError(f"{where}: {name!r} must be {wanted}, not {item[name]!r}")
        if item.get("source") not in (None, "*") and item["source"] == item.get("target"):
            raise ScheduleError(f"{where}: a node's link to itself cannot be changed")
        if item["do"] == "join" and item.get("to") == item["node"]:
            raise ScheduleError(f"{where}: a node cannot join through itself; name another node in 'to'")
        source, target = map(item.get, ("node", "to") if item["do"] == "join" else ("source", "target"))
        if system is not None and source and target and not system.linked(source, target):
            raise ScheduleError(f"{where}: {no_link(source, target, system.peers(source))}")
        if item["do"] == "turn_traitor" and (wrong := needs(item["behaviour"], item)):
            raise ScheduleError(f"{where}: {wrong}")
        if item["do"] == "request" and system is not None:
            if system.clients and "c1" not in system.clients:    # the default is the first client, whatever its name
                item = {"client": system.clients[0], **item}
            wanted = _client(item.get("client", "c1"), system)
            if wanted:
                raise ScheduleError(f"{where}: 'client' must be {wanted}")
        checked.append(_canonical(whole_ms(item["at"]), item["do"], item))
    return sorted(checked, key=lambda a: to_us(a["at"]))


def to_us(ms: float) -> int:
    """Simulated ms as integer microseconds."""
    return round(ms * 1000)


def whole_ms(ms: float) -> float:
    """ms with at most three decimals, as an int where it is whole, so that equal times print alike."""
    us = to_us(ms)
    return us // 1000 if us % 1000 == 0 else us / 1000


def dumps(schedule: list[Action]) -> str:
    """A schedule as JSON text, one action a line."""
    return "[\n" + ",\n".join("  " + json.dumps(a) for a in check_schedule(schedule)) + "\n]\n"


def loads(text: str, system: Any = None) -> list[Action]:
    """A schedule from JSON text.

    Raises:
        ScheduleError: not JSON, or not a schedule; says where.
    """
    try:
        data = json.loads(text)
    except json.JSONDecodeError as error:
        where = f"line {error.lineno}, column {error.colno}"
        raise ScheduleError(f"the schedule is not valid JSON ({error.msg.removesuffix(' at')} at {where})") from None
    except ValueError:
        raise ScheduleError("the schedule contains a number with thousands of digits; use a smaller one") from None
    except RecursionError:
        raise ScheduleError("the schedule is nested too deeply; write a flat list of actions") from None
    return check_schedule(data, system)


def to_python(schedule: list[Action], name: str = "schedule") -> str:
    """A schedule as a Python assignment that makes it again."""
    lines = [f"    {literal(a)}," for a in check_schedule(schedule)]
    return f"{name} = [\n" + "\n".join(lines) + "\n]\n" if lines else f"{name} = []\n"


def call(act: Action) -> str:
    """One action as the call that makes it: `crash("n1", at=1200)`."""
    verb = VERB_TABLE[act["do"]]
    parts = [("" if name in verb.unnamed else f"{name}=") + literal(act[name])
             for name in verb.arguments if name in act]
    return act["do"] + "(" + ", ".join([*parts, "at=" + literal(act["at"])]) + ")"


def literal(value: Any) -> str:
    """A Python literal of plain data, text in double quotes."""
    if isinstance(value, str):
        return json.dumps(value, ensure_ascii=False)
    if isinstance(value, (list, tuple)):
        return "[" + ", ".join(map(literal, value)) + "]"
    if isinstance(value, dict):
        return "{" + ", ".join(f"{literal(k)}: {literal(v)}" for k, v in value.items()) + "}"
    return repr(value)
