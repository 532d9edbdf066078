"""What a Chord ring promises. Properties judge what servers show, so they hold for every class that shows the same.

The ring is in order when every running server names the next one clockwise as its first successor, the ones after it
in the rest of its list, and the one before it as its predecessor. That is promised for some time after servers have
joined, left or failed; at any time, a list of successors runs clockwise. Nothing is promised about partitions.
"""

from __future__ import annotations

from functools import partial
from itertools import pairwise

from dslab.sim import Event, System, Trace, title, violation
from dslab.sim.assumptions import CONNECTED, RELIABLE, TIMELY, Assumption, assumes
from dslab.sim.properties import needs_clock
from dslab.sim.trace import status_in

from ..identifiers import identifier, way

ROUNDS = 12           # of repair after the last change, in which a ring must be in order; 2 to 6 are usual


def _is_spare_round(trace: Trace, fault: Event) -> bool:
    """Whether a fault only starts a round of repair early, in which the server gives up on no neighbour."""
    if fault.kind != "timeout" or fault.detail["timer"] not in ("stabilize", "check_predecessor", "fix_fingers"):
        return False
    last = max(event.id for event in trace.events if event.time_us == fault.time_us)
    before, after = (trace.state_at(event)[str(fault.node)] for event in (fault.id - 1, last))
    return all(before.get(field) == after.get(field) for field in ("successors", "predecessor"))


def _answers_are_awaited(trace: Trace, faults: list[Event]) -> bool:
    assert TIMELY.tolerates
    return TIMELY.tolerates(trace, [fault for fault in faults if not _is_spare_round(trace, fault)])


def _gaps_are_shorter(setting: str, system: System, trace: Trace, end: Event) -> bool:
    """Whether fewer servers in a row than a setting says have failed within the time that the ring has to mend.

    It goes by the servers' positions, because wrong code may have spoilt their tables.
    """
    server = system.classes[system.servers[0]]
    length, period = (system.options.get(name, getattr(server, name, None)) for name in (setting, "period"))
    failures = [event for event in trace.events[:end.id + 1] if event.kind in ("crash", "leave")
                and event.node in trace.servers and "ignored" not in (event.detail or {})]
    for first in failures:
        mended_us = first.time_us + ROUNDS * period * 1000 if period else end.time_us
        failed = {event.node for event in failures if first.time_us <= event.time_us <= mended_us}
        ring = sorted((state["position"], name) for name, state in trace.state_at(max(first.id - 1, 0)).items()
                      if status_in(state) in ("up", "paused") and "position" in state)
        gap = min(length or 1, max(2, len(ring) - 1))       # a small ring has shorter lists
        names = [name for _, name in ring] * 2
        if any(failed.issuperset(names[start:start + gap]) for start in range(len(ring))):
            return False
    return True


ANSWERS_ARRIVE = (CONNECTED, TIMELY._replace(tolerates=_answers_are_awaited), RELIABLE)
A_SUCCESSOR_SURVIVES = Assumption("the servers in a full successor list do not all fail within a short time",
                                  ("crash", "leave"), holds_at=partial(_gaps_are_shorter, "list_length"))
A_REPLICA_SURVIVES = Assumption("a key's replicas do not all fail before they are replaced", ("crash", "leave"),
                                holds_at=partial(_gaps_are_shorter, "copies"))


def running(world):
    """The servers that run, in the order of the ring."""
    return sorted((server for server in world.servers if server.status == "up"), key=lambda server: server.position)


def owner_of(key, servers):
    """Who owns a key: the first of these servers, in the order of the ring, at or after it."""
    return next((server for server in servers if server.position >= key), servers[0])


def disorder(world):
    """What keeps the ring from being in order: a violation, or None if it is."""
    servers = running(world)
    if len(servers) < 2:
        return None
    names = [server.id for server in servers]
    for i, server in enumerate(servers):
        after = [*names[i + 1:], *names[:i]]
        found, wanted = list(server.successors), after[:server.list_length]
        if found != wanted:
            return violation(f"the servers after {server.id} on the ring are {', '.join(wanted)}, but it lists "
                             f"{', '.join(found) or 'no server'}", nodes=[server.id],
                             expected=", ".join(wanted), found=", ".join(found) or "nobody")
        if server.predecessor != after[-1]:
            return violation(f"{after[-1]} comes before {server.id} on the ring, but {server.id}'s predecessor is "
                             f"{server.predecessor or 'unknown'}", nodes=[server.id], expected=after[-1],
                             found=server.predecessor or "nobody")
    return None


def fingers_right(world):
    """Whether every finger of every running server names the owner of its start."""
    servers = running(world)
    return all(name == owner_of(start, servers).id for server in servers for start, name in server.fingers)


def calm_ms(world):
    """For how long no server has joined, left or failed; None while one is paused."""
    statuses = {server.id: server.status for server in world.servers}
    if world.memory.get("statuses") != statuses:
        world.memory["statuses"], world.memory["since"] = statuses, world.time_us
    return None if "paused" in statuses.values() else (world.time_us - world.memory["since"]) / 1000


@title("Successors run clockwise")
def successors_in_order(world):
    """A server lists its successors in clockwise order. The list has no duplicates and excludes the server itself."""
    server = world.changed
    if server is None or not getattr(server, "successors", None):
        return None
    places = {other.id: other.position for other in world.servers if hasattr(other, "position")}
    ways = [0, *(way(server.position, places[name], server.bits) for name in server.successors if name in places)]
    if all(near < far for near, far in pairwise(ways)):
        return None
    return violation(f"{server.id} lists {', '.join(server.successors)} as its successors, which is not their order on "
                     "the ring", nodes=[server.id])


@assumes(*ANSWERS_ARRIVE)
@title("Lookups find the owner")
def lookups_find_the_owner(world):
    """A lookup that begins and ends while the ring is in order returns the owner of its key."""
    server, memory = world.changed, world.memory
    if server is None or not hasattr(server, "lookups"):
        return None
    ordered, seen = disorder(world) is None, memory.setdefault("seen", {})
    if len(survivors := running(world)) == 1 and survivors[0].successors:       # the last one still names the dead
        ordered = False
    if not ordered:
        memory["upsets"] = memory.get("upsets", 0) + bool(memory.get("ordered", True))
    memory["ordered"] = ordered
    for number, lookup in server.lookups.items():
        mark = f"{server.id} {number}"
        began = seen.setdefault(mark, memory.get("upsets", 0) if ordered else None)
        if lookup["state"] == "going" or began == "judged":
            continue
        seen[mark] = "judged"
        if lookup["state"] == "refused":                 # it took a slow owner for a dead one: nothing is written
            continue
        if not server.successors and lookup["key"] == server.position:       # it joins, and looks for its successor
            continue
        if ordered and began == memory.get("upsets", 0) and lookup["owner"] != (
                owner := owner_of(lookup["key"], running(world)).id):
            via = f" via {', '.join(lookup['path'])}" if set(lookup["path"]) - {server.id} else ""
            return violation(f"{owner} owns {lookup['key']}, but {server.id}'s lookup{via} "
                             f"returns {lookup['owner'] or 'no server'}",
                             nodes=[server.id], expected=owner, found=lookup["owner"] or "no server")
    return None


def mends_within(ms):
    """The properties of a ring that has had time to mend.

    Args:
        ms: how long after the last change of servers.

    Returns:
        (ring_mends, keys_stay).
    """

    @assumes(*ANSWERS_ARRIVE, A_SUCCESSOR_SURVIVES)
    @title("The ring mends")
    @needs_clock
    def ring_mends(world):
        """Some time after the last server has joined, left or failed, all servers form one ring in the right order."""
        calm = calm_ms(world)
        return disorder(world) if calm is not None and calm > ms else None

    @assumes(*ANSWERS_ARRIVE, A_REPLICA_SURVIVES)
    @title("Answered writes stay")
    @needs_clock
    def keys_stay(world):
        """Once the ring is repaired, every key whose write was acknowledged is stored by its owner."""
        asked, kept = world.memory.setdefault("asked", {}), world.memory.setdefault("kept", {})
        client = world.changed
        if client is not None and hasattr(client, "command"):
            before, now = asked.get(client.id), [client.number, client.command]
            if before and before != now and "=" in str(before[1]):
                kept[str(before[1]).partition("=")[0]] = True
            asked[client.id] = None if client.status == "crashed" else now  # a crash abandons the open request
        calm = calm_ms(world)
        if calm is None or calm <= ms or not kept or disorder(world):
            return None
        servers = running(world)
        for name in kept:
            key = identifier(name, servers[0].bits)
            owner = owner_of(key, servers)
            if key not in owner.keys:
                return violation(f"{owner.id} owns {name!r} ({key}) but does not have it, although the write was "
                                 "acknowledged",
                                 nodes=[owner.id])
        return None

    return ring_mends, keys_stay


@assumes(*ANSWERS_ARRIVE)
@title("Lookups are short")
def hops_halve(world):
    """If all fingers are correct, each lookup hop at least halves the distance to the last server before the key."""
    server = world.changed
    if server is None or not getattr(server, "lookups", None):
        return None
    # A route is judged until it names an owner, and only if the tables were right all along.
    closed = world.memory.setdefault("closed routes", {})
    routes = {mark: lookup for number, lookup in server.lookups.items()
              if (mark := f"{server.id} {number} {lookup['key']}") not in closed}
    right = bool(routes) and not disorder(world) and fingers_right(world)
    closed.update({mark: True for mark, lookup in routes.items()
                   if not right or lookup["owner"] or lookup["state"] != "going"})
    if not right:
        return None
    servers = {other.id: other for other in running(world)}
    for lookup in routes.values():
        path = [servers[name] for name in lookup["path"] if name in servers]
        last = max(servers.values(), key=lambda other: -way(other.position, lookup["key"] - 1, server.bits)).position
        for one, next_one in pairwise(path):
            before, after = (way(at.position, last, server.bits) for at in (one, next_one))
            if 2 * after > before:
                return violation(f"the lookup of {lookup['key']} goes from {one.id} to {next_one.id}. Its distance to "
                                 f"the last server before the key was {before} and is now {after}, which is more than "
                                 "half",
                                 nodes=[one.id, next_one.id], expected=f"{before // 2} or less", found=str(after))
    return None


@title("The ring is in order")
def ring_forms(world):
    """At least two servers are running, and all running servers form one ring in the right order."""
    return len(running(world)) > 1 and all(hasattr(s, "successors") for s in running(world)) and not disorder(world)


@title("A lookup succeeds")
def lookup_succeeds(world):
    """Some lookup that took at least one hop found an owner."""
    return any(lookup["state"] == "found" and len(lookup["path"]) > 1
               for server in world.servers for lookup in getattr(server, "lookups", {}).values())


EVENTUALLY = (ring_forms, lookup_succeeds)
