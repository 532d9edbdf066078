"""What the clients ask for during a search."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Mapping, Sequence
from random import Random
from typing import Any

from dslab.sim import ScheduleError

Commands = Callable[[Random, int], Any]
Workload = Commands | Sequence[Any]
WRITES_AND_READS = ("x={n}", "x")
MOST_NOTED = 10_000  # requests of a function; it has shown all its forms by then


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
