"""Generated inputs for the two services, in which retries meet every kind of result, including None, False and ""."""

from __future__ import annotations

from functools import partial
from random import Random
from typing import Any

from dslab.sim.harness import Harness

from ..raft.protocol import Appended
from ..raft.steps_specifications import (
    TERM,
    Request,
    commit_requests,
    compared_with,
    draw_requests,
    requests_story,
    win_election,
)
from .protocol import Server
from .shards import AT_FIRST, Parcel, ShardServer, two_groups

Step = tuple[str, str, int, str]  # the group that is asked, and then a request

COMMANDS = ("x", "x", "x", "x=", "x=0", "x=a", "x+=a", "x+=", "x:>a", "x:a>", "x:a>0", "x:0>a", "x:a>a", "y")
KEYS = ("x1", "x1", "xy", "yx", "z1")
ENDINGS = ("", "", "=", "=a", "+=a", "+=0", ":>a", ":a>b")  # of a command, after its key


def _after_requests(server: type, requests: list[Request]) -> dict[str, Any]:
    harness, results = commit_requests(server, requests)
    client, _, _ = requests[-1]
    number, command = max((number, command) for sender, number, command in requests if sender == client)
    retry = harness.request(command, client=client, number=number)
    return {"results": results, "store": harness.node.store, "immediate replies": retry.replies}


def _service_story(requests: list[Request]) -> str:
    client, _, _ = requests[-1]
    return f"{requests_story(requests)} Finally, {client} retries its newest request."


SERVICE = compared_with(Server, partial(draw_requests, commands=COMMANDS), _after_requests, _service_story, draws=80)


def _draw_moves(random: Random) -> tuple[list[Step]]:
    homes = dict(AT_FIRST)
    numbers = {"c1": random.choice([0, 8]), "c2": 0, "c3": 0}
    requests: list[Request] = []
    steps: list[Step] = []

    def send(group: str, client: str, command: str) -> None:
        numbers[client] += 1
        steps.append((group, client, numbers[client], command))

    for _ in range(random.randint(3, 9)):
        [kind] = random.choices(["new", "copy", "move"], [4, 3, 3]) if requests else ["new"]
        if kind == "move":
            _, _, command = random.choice(requests)
            shard = command[0]  # a key's first letter names its shard
            send(homes[shard], "c3", f"give {shard}")
            homes[shard] = _other(homes[shard])
            send(homes[shard], "c3", f"take {shard}")
        elif kind == "copy":
            # The other group may either refuse a copy or answer it from its table, so that group is not asked.
            client, number, command = random.choice(requests)
            steps.append((homes[command[0]], client, number, command))
        else:
            client = random.choice(["c1", "c2"])
            command = random.choice(KEYS) + random.choice(ENDINGS)
            if random.random() < 0.15:
                steps.append((_other(homes[command[0]]), client, numbers[client] + 1, command))
            send(homes[command[0]], client, command)
            requests.append((client, numbers[client], command))
    for key in sorted({command[:2] for _, _, command in requests}):
        send(homes[key[0]], "c3", key)
    return (steps,)


def _other(group: str) -> str:
    return "b" if group == "a" else "a"


def _leader(server: Any, group: str) -> Harness:
    harness = Harness(two_groups(server=server), name=f"{group}1")
    win_election(harness)
    return harness


def _after_moves(server: type, steps: list[Step]) -> list[Any]:
    leaders = {group: _leader(server, group) for group in "ab"}
    newest: dict[str, int] = {}
    parcel = None
    results: list[Any] = []
    for group, client, number, command in steps:
        leader = leaders[group]
        request = parcel if command.startswith("take ") else command
        sent = leader.request(request, client=client, number=number).sent
        sent += leader.deliver(f"{group}2", Appended(TERM, True, len(leader.node.log))).sent
        result = next((m.result for receiver, m in sent if receiver == client), "no reply")
        newest[client] = max(number, newest.get(client, 0))
        if isinstance(result, Parcel):
            parcel = result
            result = "a parcel"
        results.append(result if number == newest[client] else "ignored")
    return results


def _moves_story(steps: list[Step]) -> str:
    told = [f"{client}'s request {number} (`{command}`) at group {group}" for group, client, number, command in steps]
    return (
        f"These requests are handled one after another: {'; '.join(told)}. The check compares their results. A client "
        "ignores the result for a late copy of an earlier request."
    )


SHARDS = compared_with(ShardServer, _draw_moves, _after_moves, _moves_story, draws=40)
