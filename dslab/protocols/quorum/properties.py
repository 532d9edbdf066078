"""What a replicated register promises, in terms of versions: what clients are told, and what replicas hold.

A client shows `told` = [number, key, "read" or "write", version]; a replica shows `versions` and the records of the
operations that it coordinates. The properties in ATOMIC make a register atomic if no two writes have one version: N.
Lynch, "Distributed Algorithms", 1996, lemma 13.16.
"""

from __future__ import annotations

from dslab.sim import title, violation


def _told(world):
    """(number, key, kind, version, floor) if a client was told something new; floor: what it must not be below.

    The floor is {"write": newest version that an acknowledged write had, "read": that a read had returned} when the
    client asked. Used once per property, each with notes of its own.
    """
    node, memory = world.changed, world.memory
    if node is None or not hasattr(node, "told"):
        return None
    newest, answer = memory.setdefault("newest", {}), None
    if node.told and memory.get((node.id, "told")) != node.told[0]:
        memory[node.id, "told"] = node.told[0]
        _, key, kind, version = node.told
        answer = key, kind, list(version), memory.get((node.id, "asked"), {}).get(key, {})
        seen = newest.get(key, {})
        newest = memory["newest"] = {**newest, key: {**seen, kind: max(list(version), seen.get(kind, [0, ""]))}}
    if memory.get((node.id, "number")) != node.number:
        memory[node.id, "number"] = node.number
        memory[node.id, "asked"] = newest
    return answer


@title("Reads are fresh")
def reads_are_fresh(world):
    """A read returns nothing older than the newest write that was acknowledged before the read began."""
    return _no_older_than(world, "write", "version {} was acknowledged")


@title("Reads never go back")
def reads_never_go_back(world):
    """A read returns nothing older than the result of any read that ended before it began."""
    return _no_older_than(world, "read", "a read had returned version {}")


def _no_older_than(world, kind, fact):
    told = _told(world)
    if told is None or told[1] != "read":
        return None
    key, _, version, floor = told
    if version >= floor.get(kind, [0, ""]):
        return None
    found, known = _say(version), _say(floor[kind])
    return violation(f"{world.changed.id} reads {'' if version[0] else 'the initial '}version {found} of {key}, but "
                     f"{fact.format(known)} before this read began",
                     nodes=[world.changed.id], expected=f"version {known} or newer", found=f"version {found}")


@title("Writes are newer")
def writes_are_newer(world):
    """A write has a newer version than every write that was acknowledged before it began."""
    return _newer_than(world, "write", "acknowledged")


@title("Writes pass what was read")
def writes_pass_reads(world):
    """A write has a newer version than the result of any read that ended before it began."""
    return _newer_than(world, "read", "read")


def _newer_than(world, kind, what):
    told = _told(world)
    if told is None or told[1] != "write":
        return None
    key, _, version, floor = told
    known = floor.get(kind, [0, ""])
    if version > known:
        return None
    return violation(f"{world.changed.id}'s write of {key} has version {_say(version)}, but version {_say(known)} was "
                     f"{what} before this write began", nodes=[world.changed.id],
                     expected=f"a version newer than {_say(known)}",
                     found=f"version {_say(version)}")


@title("One value per version")
def one_value_per_version(world):
    """No two writes of a key have the same version."""
    if world.changed is None or not hasattr(world.changed, "versions"):
        return None
    values: dict[tuple, tuple] = {}
    for node in world.servers:
        known = [(key, version, value) for key, (version, value) in getattr(node, "versions", {}).items()]
        known += [(w["key"], w["version"], w["value"]) for w in getattr(node, "writes", {}).values() if w["version"]]
        for key, version, value in known:
            first, where = values.setdefault((key, *version), (value, node.id))
            if first != value:
                return violation(f"{key}={value} at {node.id} and {key}={first} at {where} both have version "
                                 f"{_say(version)}", nodes=dict.fromkeys([node.id, where]),
                                 expected=f"one value for version {_say(version)}", found=f"{first} and {value}")
    return None


@title("What is acknowledged is stored")
def what_is_acknowledged_is_stored(world):
    """Once a write is acknowledged, at least W replicas hold its version or a newer one."""
    return stored_when_done(world, "writes", "acknowledged")


def stored_when_done(world, records, verb):
    """A violation if fewer replicas than its quorum hold the version of one of the finished "reads" or "writes"."""
    if world.changed is None or not hasattr(world.changed, "versions"):
        return None
    for node in world.servers:
        for record in getattr(node, records, {}).values():
            if record["state"] == "done":
                key, version = record["key"], list(record["version"])
                has = [name for name in record["asked"] if _held(world.nodes[name], key) >= version]
                if len(has) < record["need"]:
                    return violation(f"{node.id} has {verb} version {_say(version)} of {key}, but it is stored on "
                                     f"{f'only {len(has)}' if has else 'none'} of the replicas", nodes=[node.id, *has],
                                     expected=f"{record['need']} replicas", found=", ".join(has) or "none")
    return None


def _held(node, key):
    return list(getattr(node, "versions", {}).get(key, [[0, ""]])[0])


def writes_finish(world):
    """A write is acknowledged."""
    return any(getattr(client, "told", None) and client.told[2] == "write" for client in world.clients)


def _say(version):
    """A version as in code: [3, 'n1']."""
    return repr(list(version))


STORED = (writes_are_newer, one_value_per_version, what_is_acknowledged_is_stored)
ALWAYS = (reads_are_fresh, *STORED)
ATOMIC = (reads_are_fresh, reads_never_go_back, writes_pass_reads, *STORED)
EVENTUALLY = (writes_finish,)
