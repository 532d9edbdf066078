"""What consistent hashing promises. Properties judge what servers show."""

from __future__ import annotations

from dslab.sim import title, violation
from dslab.sim.assumptions import CONNECTED, NO_CRASH, RELIABLE, TIMELY, assumes
from dslab.sim.properties import needs_clock

MANY = 20             # keys from which on one may speak of parts
CROWDED = 1.7         # times the average load that nobody may have
MOVED = 2             # times the new server's share that may move
CALM_MS = 500         # after a change of members or a new key, until replicas must be where they belong


def settled(world):
    """The running members, if they agree on who is a member, no key is new and nobody has just gone; else None."""
    members = [server for server in world.servers if server.status == "up" and server.epoch]
    now = {server.id: [server.status, list(getattr(server, "keys", ())), getattr(server, "epoch", None)]
           for server in world.servers}
    if world.memory.get("now") != now:
        world.memory["now"], world.memory["since"] = now, world.time_us
    agree = members and all(server.members == members[0].members for server in members)
    if not agree or world.time_us - world.memory["since"] < CALM_MS * 1000:
        return None
    return members if len(members) == len(members[0].members) else None


@assumes(CONNECTED, TIMELY, RELIABLE, NO_CRASH)
@title("Replicas are on distinct hosts")
@needs_clock
def copies_on_distinct_hosts(world):
    """Some time after the last change, each replica of a key is on a different host."""
    members = settled(world)
    if members is None:
        return None
    wanted = min(members[0].copies, len({server.host for server in members}))
    hosts: dict[str, dict[str, str]] = {}
    for server in members:
        for key in server.keys:
            hosts.setdefault(key, {})[server.host] = server.id
    for key, found in hosts.items():
        if len(found) < wanted:
            return violation(f"all replicas of key {key} are on host{'s' if len(found) > 1 else ''} "
                             f"{', '.join(found)}, but {wanted} distinct hosts are required", nodes=found.values(),
                             expected=f"{wanted} hosts", found=f"{len(found)}")
    return None


@assumes(CONNECTED, TIMELY, RELIABLE, NO_CRASH)
@title("Few keys move")
def few_keys_move(world):
    """A new server gets about its share of the keys, and the others get none."""
    server, memory = world.changed, world.memory
    if server is None or not hasattr(server, "got"):
        return None
    sizes = memory.setdefault("sizes", {})
    if sizes.get(server.id, server.members) != server.members:
        memory["before"] = {other.id: other.got for other in world.servers if hasattr(other, "got")}
    sizes[server.id] = list(server.members)
    keys = {key for other in world.servers if hasattr(other, "keys") and other.status == "up" for key in other.keys}
    if "before" not in memory or len(keys) < MANY:
        return None
    moved = sum(other.got - memory["before"].get(other.id, 0) for other in world.servers if hasattr(other, "got"))
    most = MOVED * server.copies * len(keys) / max(1, len(server.members) - 1)
    if moved > most:
        # Keys are still moving, so a count at this moment would differ from the final one.
        return violation(f"too many replicas moved when a server joined or left: more than {MOVED} times one "
                         "server's fair share", nodes=[server.id])
    return None


@assumes(CONNECTED, TIMELY, RELIABLE, NO_CRASH)
@title("Loads are even")
@needs_clock
def loads_are_even(world):
    """When there are many keys, no server stores far more than the average."""
    members = settled(world)
    if members is None or len({server.host for server in members}) < len(members):
        return None
    loads = {server.id: len(server.keys) for server in members}
    average = sum(loads.values()) / len(loads)
    if average < MANY / 2:
        return None
    most = max(loads, key=lambda node: loads[node])
    if loads[most] > CROWDED * average:
        return violation(f"{most} has {loads[most]} keys, but the average is {average:.1f}", nodes=[most],
                         expected=f"at most {CROWDED * average:.0f}", found=str(loads[most]))
    return None


@title("Keys are spread")
def keys_are_spread(world):
    """Every running server has a key."""
    return all(getattr(server, "keys", ()) for server in world.servers if server.status == "up")


ALWAYS = (copies_on_distinct_hosts, few_keys_move, loads_are_even)
EVENTUALLY = (keys_are_spread,)
