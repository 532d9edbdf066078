"""Makes the load and the random faults, and carries actions from one system to another."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from itertools import product
from math import ceil

from dslab.check.random_faults import random_schedule, read_kinds
from dslab.protocols.offers import PUT
from dslab.sim import ScheduleError
from dslab.sim.case import at
from dslab.sim.schedule import Action, check_schedule

from .setups import Setup

LOAD_EVERY_MS = 500


def in_order(actions: Iterable[Action]) -> list[Action]:
    """Sorts actions by time. Those of one instant keep their order."""
    return sorted(actions, key=lambda action: action["at"])


def contacts(setup: Setup) -> list[str]:
    """The servers that take requests."""
    system = setup.system
    present = [server for server in system.servers if server not in system.absent]
    return [server for server in present if hasattr(system.classes[server], "on_client_request")] or present


def load(setup: Setup, start: float, end: float) -> list[Action]:
    """The requests of working clients from `start` to just before `end`. Each client begins at another server."""
    requests, clients, servers = setup.offer.requests, setup.system.clients, contacts(setup)
    if not (setup.load and requests and clients):
        return []
    actions = []
    for number in range(max(1, ceil(start / LOAD_EVERY_MS)), ceil(end / LOAD_EVERY_MS)):
        turn, client = divmod(number - 1, len(clients))
        command = requests[(turn + client) % len(requests)].command(number)
        chooses_server = getattr(setup.system.classes[clients[client]], "chooses_server", False)
        to = None if turn or chooses_server else servers[-client % len(servers)]
        actions.append(at(number * LOAD_EVERY_MS, "request", command=command, to=to, client=clients[client]))
    return check_schedule(actions)


def opening(setup: Setup) -> list[Action]:
    """A first request for a protocol that would show nothing without one."""
    if setup.load or not setup.offer.idle:
        return []
    return check_schedule([at(0, "request", command=setup.offer.requests[0].command(1), to=contacts(setup)[0])])


def is_load(action: Action, setup: Setup) -> bool:
    """Whether the working clients made this action."""
    return action in load(setup, action["at"], action["at"] + 1)


def random_faults(setup: Setup, kinds: Sequence[str], seed: int, pace: float, start: float = 0) -> list[Action]:
    """About seven faults within `pace` seconds from `start`."""
    faults = random_schedule(setup.system, seed, 1_000, read_kinds(kinds)) if kinds else []
    return [{**fault, "at": start + round(fault["at"] * pace)} for fault in faults]


def translate(action: Action, source: Setup, target: Setup) -> Action | None:
    """The same action for another system, or None if it has no meaning there.

    Servers are matched by name, or by position if no name is in both. A message's number holds in one run only.
    """
    if "message" in action:
        return None
    names = {node: node for node in (*target.system.nodes, "*")}
    if names.keys().isdisjoint(source.system.servers):
        names.update(zip(source.system.servers, target.system.servers))
    moved = dict(action)
    for key in action.keys() & {"node", "source", "target", "to"}:
        if isinstance(action[key], list):
            moved[key] = [names[node] for node in action[key] if node in names]
        else:
            moved[key] = names.get(action[key])
    if "groups" in action:
        groups = [[names[node] for node in group if node in names] for group in action["groups"]]
        moved["groups"] = [group for group in groups if group]
    if source.protocol != target.protocol:
        if "command" in action:
            moved["command"] = _command_for(action["command"], source, target)
        if "fields" in action or moved.get("command", "") is None:
            return None
    try:
        return check_schedule([moved], target.system)[0]
    except ScheduleError:
        return None


def _command_for(command: object, source: Setup, target: Setup) -> object:
    """Key-value stores share all commands. Other protocols share their puts, their gets and their equal buttons."""
    if PUT in source.offer.requests and PUT in target.offer.requests:
        return command
    numbers = [*map(int, re.findall(r"\d{1,9}", str(command))), *range(1, 10)]
    for ours, theirs, number in product(source.offer.requests, target.offer.requests, numbers):
        if (ours.kind or ours.label) == (theirs.kind or theirs.label) and ours.command(number) == command:
            return theirs.command(number)
    return None


def mirror(actions: list[Action], source: Setup, old: list[Action], target: Setup) -> list[Action]:
    """Brings the schedule `old` of the target in line with the source's. What only the target can have stays."""
    wanted = [(action, translate(action, source, target)) for action in actions if not is_load(action, source)]
    kept, changes = [], []
    for action in old:
        back = None if is_load(action, target) else translate(action, target, source)
        if pair := next((pair for pair in wanted if pair[0] == back or pair[1] == action), None):
            wanted.remove(pair)
        if pair or back is None:
            kept.append(action)
        else:
            changes.append(action)
    added = [moved for _, moved in wanted if moved]
    first = min((action["at"] for action in changes + added), default=float("inf"))
    return in_order(action for action in kept + added if "message" not in action or action["at"] <= first)
