"""Draws what a curious student might do in a lab."""

from __future__ import annotations

from random import Random
from typing import Any

from dslab import Lab, at

WEIGHTS = {"crash": 8, "partition": 5, "pause": 3, "cut": 2, "request": 3, "drop": 2, "delay": 1, "duplicate": 1,
           "timeout": 1, "leave": 1, "lose_disk": 1, "skew": 1, "restart": 10, "resume": 10, "heal": 8, "join": 4}
STATUS = {"crash": ("up", "crashed"), "pause": ("up", "paused"), "leave": ("up", "absent"), "timeout": ("up", "up"),
          "restart": ("crashed", "up"), "resume": ("paused", "up"), "join": ("absent", "up"),
          "lose_disk": ("up", "up"), "skew": ("up", "up")}       # before and after


def draw(lab: Lab, random: Random) -> list[dict[str, Any]]:
    """Returns one to three actions that the lab allows, the first just after one of its events."""
    trace, start = lab.trace(), lab.spec["start_us"]
    moments = [event for event in trace.events if start <= event.time_us <= start + 1_000_000]
    moment = random.choice(moments) if moments else trace.events[len(trace) - 1]
    time = max(start, moment.time_us) // 1000 + 1
    state = trace.state_at(max(event.id for event in trace.events if event.time_us <= time * 1000))
    status = {name: state[name]["status"] for name in trace.servers}
    actions: list[dict[str, Any]] = []
    for _ in range(random.randint(1, 3)):
        offers = _offers(lab, random, time, status, actions)
        verbs = [verb for verb in offers if verb in lab.spec["verbs"]]
        if not verbs:
            break
        [verb] = random.choices(verbs, [WEIGHTS[verb] for verb in verbs])
        actions.append(at(time, verb, **offers[verb]))
        if verb in STATUS:
            status[offers[verb]["node"]] = STATUS[verb][1]
        time += random.choice([0, 5, 30, 100, 400, 800])
    return actions


def _offers(lab: Lab, random: Random, time: int, status: dict[str, str], done: list[Any]) -> dict[str, dict[str, Any]]:
    """Returns arguments for each verb that makes sense now."""
    system, offers = lab._runs.system, {}
    for verb, (before, _) in STATUS.items():
        if nodes := [name for name in status if status[name] == before]:
            offers[verb] = {"node": random.choice(nodes)}
    if "skew" in offers:
        offers["skew"] |= random.choice([{"offset": -200}, {"offset": 200}, {"rate": 0.5}, {"rate": 2}])
    servers = random.sample(system.servers, len(system.servers))
    if peers := system.peers(servers[0]):
        size = random.randrange(1, len(servers))
        offers["partition"] = {"groups": [sorted(servers[:size]), sorted(servers[size:])]}
        offers["cut"] = {"source": servers[0], "target": random.choice(peers)}
    if system.clients:
        sides = offers["partition"]["groups"] if peers else [sorted(servers)]
        offers["partition"] = {"groups": _with_clients(sides, system.clients, random)}
    if any(action["do"] in ("partition", "cut") and action["at"] <= time for action in [*lab.schedule(), *done]):
        offers["heal"] = {}
    if system.clients:
        asked = [action["command"] for action in lab.schedule() if action["do"] == "request"]
        command = random.choice([lab.spec.get("request") or "x=1", *asked])
        offers["request"] = {"command": command, "to": servers[0], "client": random.choice(system.clients)}
    flying = [record.id for record in lab.trace().messages if record.sent_us < time * 1000 < record.due_us]
    if flying and not done:         # after another gesture, the messages have other numbers
        message = {"message": random.choice(flying)}
        offers |= {"drop": message, "duplicate": message, "delay": message | {"by": 300}}
    return offers


def _with_clients(sides: list[list[str]], clients: list[str], random: Random) -> list[list[str]]:
    """Adds clients to the sides of the servers. A client that is on no side reaches everybody."""
    some = sorted(random.sample(clients, random.randint(1, len(clients))))
    servers = sorted(name for side in sides for name in side)
    way = random.choice(["none", "with servers", "with servers", "one side", "third side", "alone", "cut off"])
    if way == "cut off":
        return [some[:1], servers + [name for name in clients if name != some[0]]]
    if way == "alone" or len(sides) == 1:
        return [some, servers]
    if way == "third side":
        return [*sides, some]
    if way == "one side":
        return [sides[0] + some]        # the other servers form the second
    if way == "with servers":
        places = {name: random.randrange(2) for name in clients}
        return [side + [name for name in clients if places[name] == place] for place, side in enumerate(sides)]
    return sides
