"""Reads the trace of a cluster moment by moment. It may be a student's file, so each value is checked."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple

from dslab.lessons.clusters.moments import Groups, groups_after, majority_of
from dslab.sim import Trace
from dslab.sim.errors import TraceError

MOST_EVENTS, MOST_PARTIES, MOST_ENTRIES, LONGEST_MS = 3_000, 24, 700, 3_600_000
MARKS = ("commit", "abort")  # the states of entries that end a transaction
_GAP = 1.0  # ms; events are drawn at least so far apart, so that the clock can stop at each
Place = tuple[str, int]  # a partition's name and an offset


class Entry(NamedTuple):
    """`state` is empty, "open" or "aborted" for a message, or one of MARKS."""

    epoch: int
    key: str | None
    value: str | None
    state: str

    @property
    def label(self) -> str:
        return label_of(self.key, self.value)


class Belief(NamedTuple):
    """What a broker says of a partition."""

    leader: str
    in_sync: tuple[str, ...]
    epoch: int | None = None


class Partition(NamedTuple):
    """`copies` has how many of the entries each broker has, and `lost` the offset, key and value of lost ones."""

    name: str
    leader: str
    in_sync: tuple[str, ...]
    needs: int
    entries: tuple[Entry, ...]
    copies: Mapping[str, int]
    lost: tuple[tuple[int, str | None, str | None], ...]
    saved: Mapping[str, int]

    @property
    def readable(self) -> int:
        """How many entries all in-sync brokers have."""
        return min((self.copies.get(one, 0) for one in self.in_sync), default=0)

    def messages(self, start: int = 0, end: int | None = None) -> list[str]:
        """The labels of the messages between two offsets that count."""
        return [one.label for one in self.entries[start:end] if not one.state]


class Client(NamedTuple):
    """`status` is "up", "crashed" or "ended". `places` has the offset after the last message it has fetched."""

    name: str
    status: str
    group: str
    partitions: tuple[str, ...]
    places: Mapping[str, int]
    acked: tuple[tuple[str, int, str | None, str | None], ...]

    def place_in(self, partition: Partition) -> int:
        """The next offset that it fetches."""
        return self.places.get(partition.name, partition.saved.get(self.group, 0))


class Moment(NamedTuple):
    """An event at `at` ms and the state after it.

    Attributes:
        brokers: "up", "crashed" or "paused" for each.
        furthest: how far anybody in a group has read, by group and partition.
        read, shipped: the messages that readers have got, and those whose work has been done, in order.
        logs, beliefs: by broker and partition. Beliefs are recorded only if each broker is asked.
    """

    at: float
    kind: str
    node: str
    detail: Mapping[str, Any]
    brokers: Mapping[str, str]
    partitions: Mapping[str, Partition]
    clients: Mapping[str, Client]
    furthest: Mapping[tuple[str, str], int]
    read: tuple[Place, ...]
    shipped: tuple[Place, ...]
    database: Mapping[str, int]
    groups: Groups = ()
    logs: Mapping[tuple[str, str], tuple[Entry, ...]] = {}
    beliefs: Mapping[tuple[str, str], Belief] = {}
    controllers: Mapping[str, str] = {}  # whom each broker takes for the active one

    @property
    def majority(self) -> list[str]:
        """The running brokers that reach a majority."""
        return majority_of(self.brokers, self.groups)

    def belief(self, broker: str, name: str) -> Belief:
        """What this broker has said of a partition, or else what the cluster has."""
        return self.beliefs.get((broker, name)) or Belief(self.partitions[name].leader, self.partitions[name].in_sync)

    def label(self, place: Place) -> str:
        """Of the message there."""
        entries = self.partitions[place[0]].entries if place[0] in self.partitions else ()
        return entries[place[1]].label if 0 <= place[1] < len(entries) else "?"

    def again(self, reader: Client, partition: Partition) -> int:
        """How many of the messages that wait for this reader its group has read before."""
        return len(partition.messages(reader.place_in(partition), self.furthest.get((reader.group, partition.name), 0)))

    @property
    def skipped(self) -> list[Place]:
        """Orders behind the committed offset that nobody will ship: their reader has crashed, ended or gone on."""
        skipped = self.skipped_by_crash
        for name, partition in self.partitions.items():
            shipped = {offset for where, offset in self.shipped if where == name}
            groups = {*partition.saved, *(client.group for client in self.clients.values() if name in client.places)}
            passed = min((partition.saved.get(group, 0) for group in groups), default=0)
            is_read = any(client.status == "up" and name in client.places for client in self.clients.values())
            if is_read and self.kind != "end":
                passed = min(passed, max(shipped, default=0))
            skipped += [
                (name, offset)
                for offset, entry in enumerate(partition.entries[:passed])
                if not entry.state and offset not in shipped
            ]
        return list(dict.fromkeys(skipped))

    @property
    def skipped_by_crash(self) -> list[Place]:
        """Orders that a crashed reader has put behind its group's committed offset without shipping them."""
        return list(
            dict.fromkeys(
                (name, offset)
                for one in self.clients.values()
                if one.status == "crashed"
                for name, place in one.places.items()
                if name in self.partitions
                for offset in range(min(place, self.partitions[name].saved.get(one.group, 0)))
                if (name, offset) not in self.shipped
            )
        )


class Recording(NamedTuple):
    """A run of `system` until `until` ms. One without moments has not begun, and `note` says why."""

    system: str = ""
    moments: tuple[Moment, ...] = ()
    until: float = 0
    note: str = ""


def read_recording(trace: Trace) -> Recording:
    """The run in a trace.

    Raises:
        TraceError: it is not that of a cluster, or is far longer than a lab records.
    """
    try:
        if len(trace) > MOST_EVENTS or len(trace.servers) + len(trace.clients) > MOST_PARTIES:
            raise TraceError(
                f"this trace is too large for a lab, which can show up to {MOST_EVENTS:,} events and {MOST_PARTIES} "
                "brokers, partitions and clients; record a shorter run"
            )
        return _read(trace)
    except (AttributeError, KeyError, TypeError, ValueError, IndexError, OverflowError):
        raise TraceError("this is not a recording of a Kafka lab; open a file written by `save`") from None


def _read(trace: Trace) -> Recording:
    now, moments = Moment(-_GAP, "", "", {}, {}, {}, {}, {}, (), (), {}), []
    for event, world in zip(trace.events, trace.states()):
        state: Any = world.nodes.get(event.node or "")
        name, kind, detail = _text(event.node or ""), _text(event.kind), _detail(event.detail or {})
        at = max(min(int(event.time_us) // 1000, LONGEST_MS), now.at + _GAP * (kind != "start"), 0)
        now = now._replace(at=at, kind=kind, node=name, detail=detail)
        if name in trace.clients:
            now = _with_client(now, state)
        elif " " in name:
            now = _with_partition(now, _partition(name, state))
        elif kind == "view":
            now = _with_view(now, state)
        elif name:
            now = now._replace(brokers={**now.brokers, name: state.status})
        now = now._replace(groups=groups_after(event, now.groups, [*now.brokers, *now.clients]))
        if kind == "restart" and name in now.brokers:
            now = _with_restart(now)
        if kind in ("read", "fetch"):
            now = now._replace(read=(*now.read, *((detail["partition"], one) for one in detail["offsets"])))
        if kind == "ship":
            now = _with_shipped(now, detail["partition"], detail["offset"])
        if kind == "put":
            now = now._replace(database={**now.database, **detail["entries"]})
        moments.append(now)
    if "b1" not in now.brokers:
        raise ValueError(trace.system)
    until = now.at if now.kind == "end" else max(now.at, min(int(trace.until_us) // 1000, LONGEST_MS))
    return Recording(_text(trace.system), tuple(moments), until)


def _with_client(now: Moment, state: Any) -> Moment:
    places = {_text(partition): _offset(offset) for partition, offset in state.places[:MOST_PARTIES]}
    acked = now.clients[now.node].acked if now.node in now.clients else ()
    if now.kind == "confirm" and not now.detail["count"]:
        acked += ((now.detail["partition"], now.detail["offset"], *now.detail["message"]),)
    status, assigned = "ended" if now.kind == "return" else state.status, state.partitions[:MOST_PARTIES]
    client = Client(now.node, status, _text(state.group), tuple(map(_text, assigned)), places, acked)
    furthest = {
        (client.group, name): max(offset, now.furthest.get((client.group, name), 0))
        for name, offset in places.items()
        if now.kind == "read"
    }
    return now._replace(clients={**now.clients, now.node: client}, furthest={**now.furthest, **furthest})


def _with_shipped(now: Moment, name: str, offset: int) -> Moment:
    """A fetch does not tell how far `poll` has got, but this does."""
    furthest = {
        (one.group, name): max(offset + 1, now.furthest.get((one.group, name), 0))
        for one in now.clients.values()
        if name in one.partitions
    }
    return now._replace(shipped=(*now.shipped, (name, offset)), furthest={**now.furthest, **furthest})


def _with_partition(now: Moment, partition: Partition) -> Moment:
    """Without its own view, a broker's log is known as far as it agrees with the leader's. An absent one keeps it."""
    logs = dict(now.logs)
    for broker, has in partition.copies.items():
        replica = broker, partition.name
        is_kept = replica in now.beliefs or broker not in now.majority
        if not is_kept or has >= len(logs.get(replica, ())):
            logs[replica] = partition.entries[:has]
    return now._replace(partitions={**now.partitions, partition.name: partition}, logs=logs)


def _with_restart(now: Moment) -> Moment:
    """What a broker said before its crash no longer counts, and it may have shortened its logs."""
    for partition in now.partitions.values():
        now = _with_partition(now, partition)
    forgotten = {replica: Belief("", ()) for replica in now.beliefs if replica[0] == now.node}
    return now._replace(beliefs={**now.beliefs, **forgotten}, controllers={**now.controllers, now.node: ""})


def _with_view(now: Moment, state: Any) -> Moment:
    logs = {(now.node, _text(name)): _entries(rows) for name, rows in state.logs[:MOST_PARTIES]}
    beliefs = {
        (now.node, _text(name)): Belief(_text(leader), tuple(map(_text, in_sync[:3])), *map(int, epoch))
        for name, leader, in_sync, *epoch in state.leaders[:MOST_PARTIES]
    }
    controllers = {**now.controllers, now.node: _text(state.controller)}
    return now._replace(logs={**now.logs, **logs}, beliefs={**now.beliefs, **beliefs}, controllers=controllers)


def _entries(rows: Any) -> tuple[Entry, ...]:
    return tuple(Entry(int(epoch), *_texts(key, value), _text(kind)) for epoch, key, value, kind in rows[:MOST_ENTRIES])


def _partition(name: str, state: Any) -> Partition:
    entries, in_sync = _entries(state.entries), tuple(map(_text, state.in_sync[:3]))
    copies = {_text(broker): min(_offset(has), len(entries)) for broker, has in zip(state.replicas[:3], state.copies)}
    lost = tuple((_offset(offset), *_texts(key, value)) for offset, key, value in state.lost[:MOST_ENTRIES])
    saved = {_text(group): _offset(offset) for group, offset in state.saved[:MOST_PARTIES]}
    return Partition(name, _text(state.leader), in_sync, min(3, _offset(state.needs)), entries, copies, lost, saved)


def _detail(given: Mapping[str, Any]) -> dict[str, Any]:
    message = _texts(given.get("key"), given.get("value"))
    return {
        "partition": _text(given.get("partition", "")),
        "offset": _offset(given.get("offset", 0)),
        "topic": _text(given.get("topic", "")),
        "client": _text(given.get("client", "")),
        "message": message,
        "label": label_of(*message),
        "earlier": bool(given.get("earlier")),
        "count": max(0, min(int(given.get("count", 0)), 10**9)),
        "offsets": list(map(_offset, given.get("offsets", [given.get("offset", 0)])[:MOST_ENTRIES])),
        "entries": {
            _text(name): max(-(2**63), min(int(value), 2**63))
            for name, value in given.get("entries", [])[:MOST_PARTIES]
        },
    }


def label_of(key: str | None, value: str | None) -> str:
    """What a sentence calls a message."""
    return " ".join(text for text in (key, value) if text is not None)


def _texts(key: object, value: object) -> tuple[str | None, str | None]:
    return None if key is None else _text(key), None if value is None else _text(value)


def _text(value: object) -> str:
    return "".join(one if one.isprintable() else ascii(one)[1:-1] for one in str(value)[:60])


def _offset(value: Any) -> int:
    return max(0, min(int(value), MOST_ENTRIES))
