"""Services that lack one guard each, to show why it is there."""

from __future__ import annotations

from typing import Any

from dslab.sim import ClientReply, ClientRequest

from ..raft.protocol import Entry
from .protocol import ReadyService, Server, parse
from .shards import WRONG_GROUP, Parcel, ShardServer, shard_of


class ReadsAlone(Server):
    """A server that, as leader, answers a get from its own store instead of putting it through the log."""

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        """Handles the request `m`. The leader answers a read from its own store, without using the log."""
        command = parse(str(m.command))
        if self.role == "leader" and command.do == "get":
            self.send(sender, ClientReply(m.number, True, self.store.get(command.key)))
        else:
            super().on_client_request(sender, m)


class MovesOnlyKeys(ShardServer):
    """A faulty server that hands over a shard's keys and values, but not its deduplication table."""

    def give(self, shard: str) -> Parcel:
        return Parcel(shard, super().give(shard).store, {})


class ChecksOnArrival(ShardServer):
    """A server that, as leader, checks a request's shard when the request arrives instead of when it is committed."""

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        """Handles the client request `m`.

        If this server is the leader and its group does not serve the key's shard, the server replies "wrong group" at
        once.
        """
        if self.role == "leader" and shard_of(m.command) not in (None, *self.shards):
            self.send(sender, ClientReply(m.number, True, WRONG_GROUP))
        else:
            super().on_client_request(sender, m)

    def run(self, entry: Entry) -> Any:
        """Runs a committed `entry` without checking its shard, and returns the result."""
        return ReadyService.run(self, entry)
