"""A replicated register that grows in four steps: write, read, repair, restart.

`Skeleton` is what is the same in every answer: who is asked, what is recorded, when to decide. The decisions are
missing; each step is a class that adds some and inherits the rest from the step before. All servers are replicas of
every key. Nothing is durable before the last step, so runs of the first three have slow and lost messages and
partitions, but no restarts. After the third step the register is that of quorum/abd.py, with quorums that need not be
majorities.
"""

from __future__ import annotations

from numbers import Integral
from typing import Any

from dslab.protocols.as_code import keywords
from dslab.protocols.returned import specified_by
from dslab.sim import Network, System
from dslab.sim.assumptions import CRASH_STOP, assumes

from . import abd, write_specification
from . import protocol as quorum
from .properties import ALWAYS, ATOMIC, EVENTUALLY, STORED

QUORUMS = {2: (1, 2), 3: (2, 2), 4: (2, 3), 5: (2, 4), 6: (4, 3), 7: (5, 3)}     # servers -> (R, W); R + W > N
_UNSET: Any = None               # an attribute until on_start or a disk sets it


class Skeleton(quorum.Coordinator):
    """The base class for your quorum server. It exchanges the messages and calls the methods that you write.

    Your subclass provides `new_version`, `keep` and `is_stored` for writes, and `newest` and `found` for reads.

    `self.operation(name)` returns a dict that describes a read or write, with its "key", "version" and "value". In this
    dict, "answers" maps each replica to the [version, value] that it reported. "asked" lists the replicas that were
    asked, "acks" those that have stored the version, and "repairs" those that are being repaired.
    """

    versions = requests = counter = reads = writes = latest = _UNSET
    named_in_task = ("versions", "counter", "requests", "ClientReply", "Write", "Stored")

    def on_start(self):
        """Runs at every start and restart, and resets all state except the attributes listed in `durable`."""
        for name, empty in (("versions", {}), ("requests", {}), ("counter", 0)):
            if name not in self.durable:
                setattr(self, name, empty)
        self.forget()

    def on_client_request(self, sender, m):
        missing = [name for name in ("versions", "requests", "counter", "reads", "writes", "latest")
                   if getattr(self, name) is None]
        if missing:
            raise TypeError(f"{type(self).__name__} has started but has not set "
                            f"{', '.join(f'self.{name}' for name in missing)}. Calling self.forget() sets reads, "
                            "writes and latest. Every other attribute must be durable or be set in on_start")
        super().on_client_request(sender, m)

    def held(self, key):
        """Returns this server's `[version, value]` for `key`, or `[[0, ""], None]` if it has stored nothing.

        Raises:
            TypeError: `self.versions[key]` does not have the form `[version, value]`.
        """
        found = super().held(key)
        if not isinstance(found, (list, tuple)) or len(found) != 2 or not _is_version(found[0]):
            raise TypeError(f"{type(self).__name__} stores {found!r} under {key!r}; self.versions[key] must be "
                            f"[version, value], such as [[3, {self.id!r}], '1']")
        return found

    def stored(self, name, replica):
        operation = self.operation(name)
        fewer = list(operation["acks"])
        super().stored(name, replica)
        more = list(operation["acks"])
        if len(more) > len(fewer) and operation["state"] == "done" and self.is_stored(fewer) \
                and not self.is_stored(more):
            raise TypeError(f"{type(self).__name__}.is_stored says that the set ({', '.join(fewer)}) is enough, but "
                            f"the larger set ({', '.join(more)}) is not")

    def heard(self, name, replica, version, value):
        operation = self.operation(name)
        if name in self.reads and operation["version"] is None:
            answers = {**operation["answers"], replica: [version, value]}
            _must_be_an_answer(self, self.newest(dict(answers)), answers)
        super().heard(name, replica, version, value)
        if isinstance(self.counter, Integral):
            self.counter = int(self.counter)             # numpy's numbers can be neither stored nor sent

    def put(self, name, version=None):
        """Sends the version and value of the operation `name` to the replicas that have not yet acknowledged them.

        These are the replicas that are missing from the operation's "acks" list. Each is added to that list when it
        acknowledges, and the client gets its reply once `is_stored` returns True for the list.

        `name` identifies a read or write that this server coordinates, such as "c1/3" for the third request of c1.

        If you pass a `version`, it becomes the operation's version before anything is sent. `version` must have the
        form [counter, server name], or a TypeError is raised.
        """
        if version is not None:
            _must_be_a_version(self, version)
            version = [int(version[0]), version[1]]
        super().put(name, version)

    # ---- step 1: write. Missing: new_version(answers), keep(key, version, value), is_stored(acks)

    # ---- step 2: read. Until then a server answers from what it holds itself

    def newest(self, answers):
        return answers.get(self.id)

    # ---- step 3: repair. Until then a client is told at once

    def found(self, name):
        self.finish(name)

    # ---- step 4: restart. Missing: what is durable


def _must_be_an_answer(server, found, answers):
    if found is not None and (not isinstance(found, (list, tuple)) or list(found) not in answers.values()):
        raise TypeError(f"{type(server).__name__}.newest({answers!r}) returned {found!r}; it must return one of the "
                        f"answers, such as {next(iter(answers.values()))!r}, or None")


def _must_be_a_version(server, version):
    if not _is_version(version):
        raise TypeError(f"{type(server).__name__}.new_version returned {version!r}; it must return [counter, name], "
                        f"such as [3, {server.id!r}], or None")


def _is_version(version):
    match version:
        case [Integral() as counter, str()]:
            return not isinstance(counter, bool)
    return False


# ---- the steps, done: whoever is stuck at one derives the next class from these


class Written(Skeleton):
    """A ready-made quorum server that can write, but can't read yet."""

    new_version, keep, is_stored = quorum.Replica.new_version, quorum.Replica.keep, quorum.Replica.is_stored


class Read(Written):
    """A ready-made quorum server that can write and read.

    A read returns the newest value among its answers, without writing that value back to the replicas.
    """

    newest = quorum.Replica.newest


class Repaired(Read):
    """A ready-made quorum server that writes a read's result back to the replicas before it replies to the client."""

    found = abd.Server.found


class Restarted(Repaired):
    """All as in quorum/abd.py.

    The counter could as well begin at 0 again: whatever version a server has given to a write of a key, it stores in
    the same step, and it is among those that it asks before it gives the next one.
    """

    durable = quorum.Replica.durable

    def on_start(self):
        self.forget()


# ---- clusters


@specified_by(write_specification.SPECIFICATION)
def writing(server, nodes=3, **options):
    """Returns a quorum store of `nodes` servers that run your class `server`, and checks only its writes.

    `server` must derive from `Skeleton`. There can be 2 to 7 servers, and R and W are chosen to suit the number of
    servers.

    `options` may set `clients`, `latency`, `disk` or attributes of the server class, such as the quorum sizes R and W.
    """
    return _cluster("writing", server, nodes, STORED, options)


def reading(server, nodes=3, **options):
    """Returns a quorum store of `nodes` servers that run your class `server`, and checks that no read is stale.

    `options` may set `clients`, `latency`, `disk` or attributes of the server class, such as the quorum sizes R and W.
    """
    return _cluster("reading", server, nodes, ALWAYS, options)


def repairing(server, nodes=3, **options):
    """Returns a quorum store of `nodes` servers that run your class `server`. The store must be linearizable.

    `options` may set `clients`, `latency`, `disk` or attributes of the server class, such as the quorum sizes R and W.
    """
    return _cluster("repairing", server, nodes, ATOMIC, options)


def restarting(server, nodes=3, **options):
    """Returns a quorum store of `nodes` servers that run your class `server` and may crash and restart.

    The store must remain linearizable when servers restart.

    `options` may set `clients`, `latency`, `disk` or attributes of the server class, such as the quorum sizes R and W.
    """
    return _cluster("restarting", server, nodes, ATOMIC, options)


def written(nodes=3, **options):
    """Returns a quorum store of `nodes` ready-made servers that can write, but can't read yet.

    `options` may set `clients`, `latency`, `disk` or attributes of the server class, such as the quorum sizes R and W.
    """
    return writing(Written, nodes, **options)


def read(nodes=3, **options):
    """Returns a quorum store of `nodes` ready-made servers that can write and read, but whose reads don't write back.

    `options` may set `clients`, `latency`, `disk` or attributes of the server class, such as the quorum sizes R and W.
    """
    return reading(Read, nodes, **options)


def repaired(nodes=3, **options):
    """Returns a quorum store of `nodes` ready-made servers whose reads write their result back before they return.

    `options` may set `clients`, `latency`, `disk` or attributes of the server class, such as the quorum sizes R and W.
    """
    return repairing(Repaired, nodes, **options)


def restarted(nodes=3, **options):
    """Returns a quorum store of `nodes` ready-made servers. The store remains linearizable when servers restart.

    `options` may set `clients`, `latency`, `disk` or attributes of the server class, such as the quorum sizes R and W.
    """
    return restarting(Restarted, nodes, **options)


def _cluster(maker, server, nodes, always, options):
    given = keywords(options)
    clients = options.pop("clients", 1)
    network = Network(latency=options.pop("latency", quorum.LATENCY))
    r, w = QUORUMS[nodes]
    options = {"N": nodes, "R": r, "W": w, **options}
    system = System(server, nodes, clients=clients, client=quorum.Customer, network=network,
                    disk=options.pop("disk", quorum.DISK), options=options, always=always, eventually=EVENTUALLY,
                    name="quorum", imports="from dslab.protocols import quorum",
                    code=f"quorum.steps.{maker}({server.__name__}, {nodes}{given})")
    return system if maker == "restarting" else assumes(CRASH_STOP)(system)
