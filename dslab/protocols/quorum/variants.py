"""Variants of quorum replication and of ABD: one rule taken out of each. All of them work while nothing fails."""

from __future__ import annotations

from dslab.protocols.as_code import keywords
from dslab.sim import title, violation

from . import abd
from . import protocol as quorum
from .coordinator import Customer


class NeverRepairs(abd.Server):
    """R + W > N is all it takes."""

    catalogue = "S6"

    def found(self, name):
        self.finish(name)


class WallClock(abd.Server):
    """A faulty server that takes a write's version from its own clock, instead of from the replicas' answers."""

    catalogue = "F11"

    def new_version(self, answers):
        """Returns a version taken from this server's clock, or None if fewer than R replicas have answered.

        `answers` maps each replica that has answered to the `[version, value]` that it reported.
        """
        if len(answers) >= self.R:
            return [round(self.now * 1000) + 1, self.id]


class StoresWhatComes(abd.Server):
    """The last message has the last value."""

    catalogue = "F11"

    def keep(self, key, version, value):
        self.versions[key] = [list(version), value]


class Volatile(abd.Server):
    """A faulty server that keeps its versions and values only in memory, instead of saving them on disk."""

    catalogue = "C28"

    durable = {"requests": {}, "counter": 0}

    def on_start(self):
        self.versions = {}
        super().on_start()


class EveryTryIsNew(abd.Server):
    """A faulty server that keeps its table of clients' requests only in memory, instead of saving it on disk."""

    catalogue = "F4"

    durable = {"versions": {}, "counter": 0}

    def on_start(self):
        self.requests = {}
        super().on_start()


class BelievesFailure(Customer):
    """A write that failed was not written."""

    catalogue = "S7"
    shows = (*Customer.shows, "not_written")

    def on_start(self):
        super().on_start()
        self.not_written = []

    def failed(self):
        if "=" in self.command:
            self.not_written = [*self.not_written, self.command]
        super().failed()


@title("What was not written is not read")
def not_written_is_not_read(world):
    """If a client says that its write did not happen, no replica holds that value."""
    for client in world.clients:
        for command in getattr(client, "not_written", ()):
            key, _, value = command.partition("=")
            has = [node.id for node in world.servers
                   if getattr(node, "versions", {}).get(key, [0, None])[1] == value]
            if has:
                return violation(f"{client.id} says that {command} was not written, but {has[0]} holds it",
                                 nodes=[client.id, *has], expected=f"no {command}", found=f"{command} at {has[0]}")
    return None


def believing(nodes=3, *, client=BelievesFailure, **options):
    """Clients that say of each failed write that it was not written; arguments as for quorum.cluster."""
    system = quorum.cluster(nodes, client=client, **options)
    system.always = (*system.always, not_written_is_not_read)
    system.imports = "from dslab.protocols import quorum"
    return system.replace(code=f"quorum.variants.believing({nodes}{keywords(options)})")
