"""What the clients ask for during a search."""

from __future__ import annotations

import inspect
import re
from collections.abc import Callable, Mapping, Sequence
from random import Random
from typing import Any

from dslab.sim import ScheduleError
from dslab.sim.user_warnings import warn_user

Commands = Callable[[Random, int], Any]
Workload = Commands | Sequence[Any]
WRITES_AND_READS = ("x={n}", "x")
MOST_NOTED = 10_000  # requests of a function; it has shown all its forms by then
_UNFILLED_WRITE = re.compile(r"[^={}]+=(?P<placeholder>\{[A-Za-z_]\w*\})")  # "x={i}", but no JSON


def read_workload(workload: Workload) -> Commands:
    """Turns a workload into a function of a random generator and the request's number."""
    if callable(workload):
        try:
            inspect.signature(workload).bind(None, 1)
        except (TypeError, ValueError):
            raise ScheduleError(
                "a workload function takes a random generator and the request number, as in workload=lambda random, "
                'number: random.choice(["x", f"x={number}"])'
            ) from None
        return workload
    if isinstance(workload, str | bytes) or not isinstance(workload, Sequence) or not workload:
        raise ScheduleError(
            f"workload must be a function or a list of commands, such as {list(WRITES_AND_READS)}, not {workload!r:.60}"
        )
    requests = [as_request(item) for item in workload]

    def choose(random: Random, number: int) -> dict[str, Any]:
        request = dict(random.choice(requests))
        if isinstance(request["command"], str):
            request["command"] = request["command"].replace("{n}", str(number))
        return request

    return choose


def noting(workload: Workload) -> tuple[Commands, list[dict[str, Any]]]:
    """Returns the workload as a function, and its requests.

    A function may count its calls, so it is not asked ahead: the list grows as the search asks.
    """
    commands = read_workload(workload)
    if not callable(workload):
        return commands, [read_workload([item])(Random(0), 1) for item in workload]
    requests: list[dict[str, Any]] = []

    def noted(random: Random, number: int) -> Any:
        given = commands(random, number)
        if len(requests) < MOST_NOTED:
            requests.append(dict(given) if isinstance(given, Mapping) else {"command": given})
        return given

    return noted, requests


def warn_of_placeholder(requests: Sequence[Mapping[str, Any]]) -> None:
    """Warns of writes such as "x={i}". If the names in braces differ, they are probably values, such as sets."""
    commands = [request.get("command") for request in requests]
    matches = [_UNFILLED_WRITE.fullmatch(command) for command in commands if isinstance(command, str)]
    writes = [match for match in matches if match]
    placeholders = {write["placeholder"] for write in writes}
    if len(placeholders) == 1:
        warn_user(
            f'"{writes[0].string:.40}" is sent exactly as written, so it always writes the same value. To write the '
            'number of the request, use "{n}" in a list of commands, or an f-string in a function.'
        )


def as_request(item: Any) -> dict[str, Any]:
    """The arguments of a "request" action, from a command or from a dict that has one."""
    if not isinstance(item, Mapping) or "command" not in item:
        return {"command": item}
    if "at" in item:
        raise ScheduleError(
            'the search chooses when to make a request, so leave "at" out of the workload; '
            "to try a fixed schedule, pass cases=[Case(...)]"
        )
    return dict(item)
