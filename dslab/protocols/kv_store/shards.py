"""Shards that move between two Raft groups, a and b, while clients use them.

A key belongs to the shard that its first letter names. A client moves a shard with two ordinary requests: "give x" goes
through the log of the old group and returns a `Parcel`, and "take x" puts that parcel into the new group's log.

Source: after the lab "Sharded Key/Value Service" of MIT's course 6.5840. Left out: a replicated service that plans the
moves. Here only one client may move shards, and it must not crash, or a shard stays without a group.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from dslab.protocols.as_code import copyable
from dslab.sim import Client, ClientReply, ClientRequest, Network, System, message
from dslab.sim.client import RETRY_MS
from dslab.sim.commands import Commands

from ..raft.protocol import Entry
from ..raft.steps import Restarted
from .protocol import COMMANDS as KEY_COMMANDS
from .protocol import DISK, LATENCY, ReadyService, parse

WRONG_GROUP = "wrong group"
AT_FIRST = (("x", "a"), ("y", "a"), ("z", "b"))          # (shard, group)
PAUSE_MS = 50                                            # before a client that was refused asks the other group


@message
class Parcel:
    """A shard on its way from one group to another.

    The group that gives up the shard returns a parcel from `give`. A client carries the parcel to the other group,
    whose servers receive it in `take`.

    Attributes:
        shard: the name of the shard, such as "x". A key belongs to the shard that its first letter names.
        store: a dictionary of the keys that the parcel carries, with their values.
        replies: the rows of the deduplication table `sessions` that the parcel carries, as a dictionary that maps a
            client's name to a pair (request number, result).

    Labs describe it as:
        Shard {shard} is moving to another group.
    """

    shard: str
    store: dict[str, Any]
    replies: dict[str, Any]
    label = "shard {shard}"


def shard_of(command: Any) -> str | None:
    """Returns the shard of `command`, which is the first letter of its key, or None if the command moves a shard."""
    if isinstance(command, Parcel) or str(command).startswith(("give ", "take ")):
        return None
    return parse(str(command)).key[:1]


class ShardService(ReadyService):
    """The base class for your sharded key-value service. `shards` lists the shards that this server's group serves.

    You write three methods:

    - run(entry) returns the result of a committed entry, or `WRONG_GROUP` if the group does not serve its shard.
    - give(shard) stops serving `shard`, and returns the `Parcel` that carries it to the other group.
    - take(parcel) starts serving the shard that has arrived in `parcel`.
    """

    shows = ("role", "serves", "store")
    shown_as = ("sharded_store",)  # type: ignore[assignment]  # the views of a log would count both groups as one
    caption = "{role=leader?}[crown]"
    give: Callable[..., Parcel]
    take: Callable[..., None]

    def on_start(self) -> None:
        super().on_start()
        if "shards" not in self.durable:
            self.shards = [shard for shard, group in AT_FIRST if group == self.id[0]]

    @property
    def serves(self) -> str:
        """Its shards, short enough to stand beside it in a lab."""
        return " ".join(sorted(self.shards))

    def execute(self, entry: Entry) -> Any:
        """Executes the command in the log entry `entry`, and returns its result.

        Besides reads and writes, this method handles the two steps of moving a shard by calling `give` or `take`.
        """
        if isinstance(entry.command, Parcel):
            self.take(entry.command)
            return "ok"
        if shard_of(entry.command) is not None:
            return super().execute(entry)
        do, _, shard = str(entry.command).partition(" ")
        if do == "take" or shard not in self.shards:
            return "nothing to move"
        parcel = self.give(shard)
        if not isinstance(parcel, Parcel):
            raise TypeError(f"give returned {parcel!r}; it must return a Parcel")
        return parcel


class ShardServer(ShardService, Restarted):
    """Serves the shards that its group has at this place in the log."""

    def run(self, entry: Entry) -> Any:
        """Executes the committed log entry `entry` and returns its result.

        If this server's group does not serve the shard of the entry's key, the entry is not executed, and the result is
        "wrong group".
        """
        return super().run(entry) if shard_of(entry.command) in (None, *self.shards) else WRONG_GROUP

    def give(self, shard: str) -> Parcel:
        self.shards = [one for one in self.shards if one != shard]
        leaving = {key: self.store.pop(key) for key in list(self.store) if shard_of(key) == shard}
        return Parcel(shard, leaving, self.sessions)

    def take(self, parcel: Parcel) -> None:
        self.shards = sorted([*self.shards, parcel.shard])
        self.store.update(parcel.store)
        for client, reply in parcel.replies.items():
            if reply[0] > self.sessions.get(client, (0, None))[0]:
                self.sessions[client] = reply


class ShardClient(Client):
    """Tries the other group after a refusal or a timeout. It keeps the parcel of "give x" for "take x"."""

    def on_start(self) -> None:
        super().on_start()
        self._groups = dict(AT_FIRST)                    # where it has last found each shard
        self._homes = dict(AT_FIRST)                     # where its own moves have put each shard
        self._contacts = {"a": "a1", "b": "b1"}
        self._parcels: dict[str, Parcel] = {}            # by the command that will deliver each

    def invoke(self, command: Any, to: str | None) -> None:
        if not self._open:
            if (shard := shard_of(command)) is None:
                to = self._contacts[self._homes.get(command[5:], "a")]
            to = to or self._contacts[self._groups.get(shard or "", "a")]
        super().invoke(command, to)

    def _ask(self) -> None:
        self.cancel_timer("pause")
        self.send(self.contact, ClientRequest(self.number, self._parcels.get(str(self.command), self.command)))
        self.set_timer("retry", after=RETRY_MS)

    def on_retry_timeout(self) -> None:
        group = self.contact[0]
        members = [peer for peer in self.peers if peer[0] == group]
        self._contacts[group] = members[(members.index(self.contact) + 1) % len(members)]
        self.contact = self._contacts[group if shard_of(self.command) is None else _other(group)]
        self._ask()

    def on_pause_timeout(self) -> None:
        self._ask()

    def on_client_reply(self, sender: str, m: ClientReply) -> None:
        if not self._open or m.number != self.number:
            return
        shard = shard_of(self.command)
        if m.ok:
            self._contacts[sender[0]] = sender
        if m.result != WRONG_GROUP:
            if m.ok and shard is not None:
                self._groups[shard] = sender[0]
            super().on_client_reply(sender, m)
        elif shard is not None and sender[0] == self.contact[0]:
            self.contact = self._contacts[_other(sender[0])]
            self.cancel_timer("retry")
            self.set_timer("pause", after=PAUSE_MS)

    def complete(self, result: Any) -> None:
        self.cancel_timer("pause")
        self._parcels.pop(str(self.command), None)
        if isinstance(result, Parcel) and str(self.command).startswith("give "):
            shard = self.command[5:]
            self._parcels[f"take {shard}"], self._homes[shard] = result, _other(self.contact[0])
            result = "a parcel"
        super().complete(result)


def _other(group: str) -> str:
    return "b" if group == "a" else "a"


@copyable()
def two_groups(nodes: int = 3, *, server: type[ShardService] = ShardServer, clients: int = 3,
               latency: Any = LATENCY) -> System:
    """Returns a sharded service with two Raft groups, a1, a2, ... and b1, b2, ..., of `nodes` servers each.

    The servers run the class `server`, there are `clients` clients, and `latency` is the one-way delay in ms.
    """
    groups = [[f"{group}{i}" for i in range(1, nodes + 1)] for group in "ab"]
    return System(server, topology={name: members for members in groups for name in members}, clients=clients,
                  client=ShardClient, network=Network(latency=latency), disk=DISK, name="two groups")


COMMANDS = Commands(*KEY_COMMANDS.forms, "give <word x>", "take <word x>", stubs=[ShardService])
