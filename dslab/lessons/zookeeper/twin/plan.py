"""Reads from the model's run what to do, and how far that run had come before each action."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from typing import Any, NamedTuple

from dslab.protocols.zookeeper.properties import serves
from dslab.protocols.zookeeper.shared_file import FILE
from dslab.sim import Trace

_RACE_MS = 200  # requests for the lock that are closer together may overtake each other


class ClientState(NamedTuple):
    """A client of the model. `jobs` and `results` count the locks and the answers that it has got."""

    state: str
    server: str
    job: str
    written: int
    jobs: int
    results: int


class Moment(NamedTuple):
    """The model at one time. `roles` has the servers that serve, and `expired` counts each client's ended sessions."""

    roles: dict[str, str]
    clients: dict[str, ClientState]
    expired: Counter[str]


def ordered_actions(trace: Trace) -> list[dict[str, Any]]:
    """Return the actions, with racing requests for the lock in the order in which they have reached the tree."""
    created: dict[Any, tuple[float, str]] = {}
    for world in trace.states():
        if serves(world.changed):
            for node in vars(world.changed)["tree"].values():
                created.setdefault(node.created, (world.time_us / 1000, node.owner))
    actions = [{"client": "c1", **action} for action in trace.schedule if action["at"] * 1000 <= trace.until_us]
    for number, action in enumerate(actions):
        if action.get("command") == "lock":
            arrivals = [at for at, owner in created.values() if owner == action["client"] and at >= action["at"]]
            others = [later["at"] for later in actions[number:] if later.get("command") != "lock"]
            action["at"] = min(action["at"] + _RACE_MS, trace.until_us / 1000, *arrivals, *others)
    return sorted(actions, key=lambda action: action["at"])


def moment_before(trace: Trace, at: float) -> Moment:
    """Return the model's state just before a time in ms."""
    moment = Moment({}, dict.fromkeys(trace.clients, ClientState("", "", "idle", 0, 0, 0)), Counter())
    committed: list[Any] = []
    for world in trace.states():
        if world.time_us >= round(at * 1000):
            break
        if (node := world.changed) is None or node.id == FILE:
            continue
        if before := moment.clients.get(node.id):
            jobs = before.jobs + (node.job == "working" and before.job != "working")
            results = before.results + (trace.events[world.event].kind == "complete")
            moment.clients[node.id] = ClientState(node.state, node.server, node.job, node.written, jobs, results)
        elif serves(node):
            moment.roles[node.id] = node.role
            committed += node.log[len(committed) : node.commit_index]
        else:
            moment.roles.pop(node.id, None)
    moment.expired.update(txn.session[0] for txn in committed if txn.op == "close")
    return moment


def describe(action: Mapping[str, Any], moment: Moment) -> str:
    """Say what an action does, with roles in place of the servers' names."""

    def role(name: str) -> str:
        if name in moment.clients:
            return name
        return {"leader": "the leader", "follower": "a follower"}.get(moment.roles.get(name, ""), "a server")

    if action["do"] == "request":
        return f"{action['client']} sends {action['command']}"
    if action["do"] == "heal":
        return "the network heals"
    if action["do"] == "partition":
        smallest = min(action["groups"], key=lambda group: len(set(group) - set(moment.clients)))
        return "a partition cuts off " + " and ".join(map(role, smallest))
    verbs = {"crash": "crashes", "restart": "restarts", "pause": "is paused", "resume": "resumes"}
    return f"{role(action['node'])} {verbs[action['do']]}"
