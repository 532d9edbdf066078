"""Quorum replication: every key on N replicas; a write waits for W of them, a read asks R and takes the newest.

Sources: D. Gifford, "Weighted Voting for Replicated Data", SOSP 1979 (quorums that overlap, version numbers);
G. DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007, sections 4.5 (a coordinator for each
request) and 5 (read repair). Left out: weights; placement by consistent hashing (see consistent_hashing/).

With R + W > N every read meets the newest write that was *acknowledged*. What became of a write that is still running,
or that failed, a read may see or not: so this register is not atomic. quorum/abd.py adds what is missing.
"""

from __future__ import annotations

from dslab.protocols.argument_checks import checks_arguments
from dslab.protocols.as_code import code_and_imports, keywords
from dslab.sim import Network, System
from dslab.sim.commands import WRITE_AND_READ, Commands
from dslab.sim.user_warnings import warn_user

from .coordinator import Coordinator, Customer, Write
from .properties import ALWAYS, EVENTUALLY

LATENCY, DISK = 10, (1, 3)  # ms one way; ms per durable write
COMMANDS = Commands(*WRITE_AND_READ)


class Replica(Coordinator):
    """A server of the quorum store, which stores replicas and coordinates reads and writes."""

    durable = {"versions": {}, "requests": {}, "counter": 0}
    tries: int | None = 3

    def on_start(self):
        """Starts with no reads or writes in progress. The stored versions survive a restart."""
        self.forget()

    def keep(self, key, version, value):
        """Stores `version` and `value` under `key`, but only if `version` is newer than the stored version.

        The comparison is needed because messages can be reordered.
        """
        if list(version) > self.held(key)[0]:
            self.versions[key] = [list(version), value]  # R8

    def new_version(self, answers):
        """Returns a version newer than all in `answers`, or None if fewer than R replicas have answered.

        `answers` maps each replica that has answered to the `[version, value]` that it reported. The new version is
        unique, because it contains this server's name and a counter that this server never reuses.
        """
        if len(answers) >= self.R:
            self.counter = max(self.counter, *(version[0] for version, _ in answers.values())) + 1
            return [self.counter, self.id]  # R5

    def newest(self, answers):
        """Returns the `[version, value]` that a read should return, or None if it must wait for more answers.

        `answers` maps each replica that has answered to the `[version, value]` that it reported.
        """
        if len(answers) >= self.R:
            return max(answers.values(), key=lambda answer: answer[0])

    def is_stored(self, acks):
        """Returns whether `acks`, the replicas that have acknowledged a write, form a write quorum."""
        return len(acks) >= self.W

    def found(self, name):
        """Replies to the client with the result of the read `name`, once that result is known.

        The server then sends the newest version to each replica that answered with an older one. This is called read
        repair (section 5 of the Dynamo paper).
        """
        self.finish(name)  # R10
        for replica in self.reads[name]["answers"]:
            self.late(name, replica)

    def late(self, name, replica):
        read = self.reads.get(name)
        if read and read["answers"][replica][0] < read["version"] and replica not in read["repairs"]:
            read["repairs"] = [*read["repairs"], replica]  # R10
            if replica == self.id:
                self.keep(read["key"], read["version"], read["value"])
            else:
                self.send(replica, Write(name, read["key"], read["version"], read["value"]))


@checks_arguments
def cluster(nodes=3, *, server=Replica, client=Customer, clients=1, latency=LATENCY, disk=DISK, **options):
    """Returns a key-value store with read and write quorums, in which clients write with "x=1" and read with "x".

    Args:
        nodes, clients: the numbers of servers and clients. There must be at least N servers, and N is 3 by default.
        server, client: the classes that the servers and clients run.
        latency, disk: the ms that a message and a durable write take, each a number or a range (lowest, highest).
        options: attributes to set on the server class, such as the replicas per key (N=3), the quorum sizes (R=2, W=2),
            or the attempts after which an operation fails (tries=3, or None for no limit).
    """
    return assembled("quorum", {"server": Replica, "client": Customer}, nodes, server=server, client=client,
                     clients=clients, latency=latency, disk=disk, **options)


def _warn_of_quorums(server, nodes, options):
    """Only a warning, since a lecturer may show an impossible quorum on purpose."""
    n = options.get("N", getattr(server, "N", None))
    r, w = options.get("R", getattr(server, "R", None)), options.get("W", getattr(server, "W", None))
    if type(nodes) is type(n) is type(r) is type(w) is int and 0 < min(n, nodes) < max(r, w):
        meant = max(r, w, nodes)
        remedy = f"N={meant}" if nodes == meant else f"nodes={meant}, N={max(n, meant)}"
        warn_user(f"{'R' if r >= w else 'W'}={max(r, w)} can never be reached, because each key is stored on only "
                  f"{min(n, nodes)} of {nodes} servers; did you mean {remedy}?")


def assembled(module, usual, nodes, *, server, client, clients, latency, disk, always=ALWAYS, eventually=EVENTUALLY,
              **options):
    """The System of a protocol made of these parts, with the code that makes it again.

    Args:
        module: what traces call the protocol whose `cluster` was called.
        usual: the classes that `cluster` runs unless told otherwise.
        nodes, server, client, clients, latency, disk, options: what it was called with.
        always, eventually: its properties.
    """
    _warn_of_quorums(server, nodes, options)
    rest = keywords({"server": server, "client": client, "latency": latency, "disk": disk, "clients": clients,
                     **options}, {"latency": LATENCY, "disk": DISK, "clients": 1, **usual})
    code, imports = code_and_imports(usual["server"].__module__, f"cluster({nodes}{rest})")
    return System(server, nodes, clients=clients, client=client, network=Network(latency=latency), disk=disk,
                  options=options, always=always, eventually=eventually, name=module, code=code, imports=imports,
                  replies="without faults")  # a client gives up after `tries` attempts
