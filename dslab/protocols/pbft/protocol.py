"""PBFT: a replicated service that stays correct while f of its n replicas lie, n >= 3f+1.

Source: Castro, Liskov, "Practical Byzantine Fault Tolerance", OSDI 1999. Here are the three phases of section 4.2, with
their messages in pbft/messages.py. Section 4.1 is in pbft/client.py and pbft/requests.py, 4.3 in pbft/checkpoints.py,
4.4 in pbft/view_change.py. Left out: tentative execution, read-only requests and batches (section 5.1).
progress.md explains what the code adds to the rules of part 2.5.
Signatures: the network authenticates who sent a message, and a message quoted inside another cannot be made up.
Requests are not signed, so a schedule in which a primary lies should quote a request that some client makes.
"""

from __future__ import annotations

from dslab.protocols.as_code import copyable
from dslab.sim import Network, System
from dslab.sim.commands import WRITE_AND_READ, Commands
from dslab.sim.staging import Staging
from dslab.sim.user_warnings import warn_user

from .checkpoints import Checkpoint, Checkpoints, Fetch, Snapshot, state_digest  # noqa: F401
from .client import Client, faults_of
from .messages import Commit, Prepare, PrePrepare, Relay, Reply, Request, digest_of  # noqa: F401
from .properties import ALWAYS, EVENTUALLY
from .view_change import NULL, Stable, ViewChanges  # noqa: F401

LATENCY, DISK = (5, 15), 0       # ms one way; state is durable, so that a restarted replica keeps its word
VIEW_CHANGE_TIMEOUT = 150        # ms that a backup waits for a request to be executed; doubles with each view change
CHECKPOINT_EVERY = 4             # K, requests between checkpoints; the log holds at most 2K (the paper: 128)
COMMANDS = Commands(*WRITE_AND_READ)


def byzantine_quorum(n, f):
    """How many of n replicas make a quorum if f lie: two quorums then share more than f, so a correct one."""
    return (n + f) // 2 + 1


class Replica(Checkpoints):
    """A correct PBFT replica, which agrees with the others on the order of the clients' requests and executes them.

    Section 4.2 of the PBFT paper describes its rules for the normal case.
    """

    durable = {"view": 0, "changing": False, "slots": {}, "prepared": {}, "last_executed": 0, "store": {},
               "replies": {}, "stable": Stable(0, ""), "snapshots": {}, "new_view": None}
    shows = ("role", "view", "primary", "slots", "low_mark", "high_mark", "last_executed", "store", "replies")
    shown_as = ("agreement",)
    caption = (
        "{role=changing view?}changing to view {view}",
        "{view=0?}{role=backup?}{slots.$.state} #{$}: {slots.$.request.2}",
        "{view=0?}{role}, {slots.$.state} #{$}: {slots.$.request.2}",
        "{role=backup?}view {view}, {slots.$.state} #{$}: {slots.$.request.2}",
        "{role} in view {view}, {slots.$.state} #{$}: {slots.$.request.2}",
        "{view=0?}{role}",
        "{role} in view {view}",
    )
    tint = "{slots.$.digest}"
    subject = "{^slots}"
    staging = Staging(picture="Cluster")
    faults = None                                        # f; None for as many as n allows
    customers = None                                     # names of the clients that it serves; None for all
    checkpoint_every = CHECKPOINT_EVERY
    view_change_timeout = VIEW_CHANGE_TIMEOUT

    def on_start(self):
        self.replicas = sorted([self.id, *self.peers], key=lambda name: (len(name), name))
        self.pending = {}                                # digest -> [client, number, command], not done, oldest first
        self.checkpoints = {}                            # sequence -> {replica: digest of its state}
        self.early = []                                  # (sender, message) of views that have not begun here
        self.start_view_changes()

    @property
    def primary(self):
        return self.primary_of(self.view)

    def primary_of(self, view):
        return self.replicas[view % len(self.replicas)]

    @property
    def role(self):
        return "changing view" if self.changing else "primary" if self.primary == self.id else "backup"

    @property
    def weak(self):
        return faults_of(self, len(self.replicas)) + 1   # f+1: at least one of them is correct

    @property
    def quorum(self):
        """The number of replicas that form a quorum."""
        return byzantine_quorum(len(self.replicas), faults_of(self, len(self.replicas)))

    @property
    def low_mark(self):
        return self.stable.sequence

    @property
    def high_mark(self):
        return self.low_mark + 2 * self.checkpoint_every

    def slot(self, sequence):
        empty: dict = {"view": self.view, "digest": None, "request": None, "prepares": {}, "commits": {},
                       "state": "empty"}
        return self.slots.setdefault(sequence, empty)

    def in_view(self, sender, m):
        """Whether a message belongs to this view and lies between the water marks; keeps those of later views."""
        if m.view > self.view or (m.view == self.view and self.changing):
            self.early.append((sender, m))  # R6
            return False
        return m.view == self.view and self.low_mark < m.sequence <= self.high_mark

    # ---- pre-prepare: the primary gives a request its number

    def propose(self):
        """The primary gives each waiting request the next number, as far as the marks allow."""
        for digest, (client, number, command) in list(self.pending.items()):
            given = {slot["digest"]: sequence for sequence, slot in self.slots.items() if slot["digest"] is not None}
            sequence = max([self.low_mark, *given.values()]) + 1
            if digest in given or sequence > self.high_mark:
                continue
            self.accept(sequence, digest, [client, number, command])
            self.broadcast(PrePrepare(self.view, sequence, digest, client, number, command))  # R5
            self.advance(sequence)

    def on_pre_prepare(self, sender, m):
        if not self.in_view(sender, m) or not self.believes(sender, m):
            return
        request = [m.client, m.number, m.command]
        self.accept(m.sequence, m.digest, request)  # R7
        if not self.is_done(request):
            self.pending[m.digest] = list(request)
            self.wait_for_progress()
        self.prepare(m.sequence)

    def believes(self, sender, m):
        """The primary says so, for a client that exists and with its digest, and no other has this number in this view.
        """
        slot = self.slots.get(m.sequence)
        return (sender == self.primary and m.digest == digest_of(m.client, m.number, m.command)
                and (self.customers is None or m.client in self.customers)
                and (slot is None or slot["digest"] is None))

    def accept(self, sequence, digest, request):
        slot = self.slot(sequence)
        slot.update(view=self.view, digest=digest, request=request, state="pre-prepared")

    # ---- prepare and commit: all tell all, twice

    def prepare(self, sequence):
        digest = self.slots[sequence]["digest"]
        self.slots[sequence]["prepares"][self.id] = digest
        self.broadcast(Prepare(self.view, sequence, digest))
        self.advance(sequence)

    def on_prepare(self, sender, m):
        if self.in_view(sender, m) and sender != self.primary:               # its pre-prepare is its word
            self.slot(m.sequence)["prepares"].setdefault(sender, m.digest)  # R8
            self.advance(m.sequence)

    def on_commit(self, sender, m):
        if self.in_view(sender, m):
            self.slot(m.sequence)["commits"].setdefault(sender, m.digest)  # R8
            self.advance(m.sequence)

    def advance(self, sequence):
        """Moves one number as far as its messages allow."""
        slot = self.slots[sequence]
        if slot["state"] == "pre-prepared" and self.is_prepared(slot):
            # two quorums share a correct replica, which prepares one digest per number and view: no other can prepare
            slot["state"] = "prepared"  # R9
            self.keep_certificate(sequence, slot)
            slot["commits"][self.id] = slot["digest"]
            self.broadcast(Commit(self.view, sequence, slot["digest"]))
        if slot["state"] == "prepared" and self.is_committed(slot):
            # f+1 correct replicas hold the certificate, so every later view will hear of it
            slot["state"] = "committed" if sequence > self.last_executed else "executed"  # R10
            self.execute()

    def is_prepared(self, slot):
        """A pre-prepare and prepares of others, a quorum together."""
        return 1 + self.matching(slot, "prepares") >= self.quorum

    def is_committed(self, slot):
        return self.matching(slot, "commits") >= self.quorum

    def matching(self, slot, phase):
        return sum(digest == slot["digest"] for digest in slot[phase].values())

    def execute(self):
        """Runs what is committed, in the order of the numbers and without gaps."""
        before = self.last_executed
        while self.slots.get(self.last_executed + 1, {}).get("state") == "committed":
            self.last_executed += 1  # R11
            slot = self.slots[self.last_executed]
            slot["state"] = "executed"
            if slot["digest"] != NULL:
                self.run(*slot["request"])
            if self.last_executed % self.checkpoint_every == 0:
                self.take_checkpoint()
        if self.last_executed > before:
            self.made_progress()


@copyable()
def cluster(nodes=4, *, server=Replica, client=Client, clients=1, latency=LATENCY, disk=DISK, **options):
    """Returns a system of PBFT replicas and their clients on a local network.

    Args:
        nodes, clients: the numbers of replicas and clients. By default, f = (nodes - 1) // 3 replicas may be faulty.
        server, client: the classes to run, or variants of them.
        latency, disk: the ms that a message and a durable write take, each a number or a range (lowest, highest).
        options: attributes to set on the classes, such as faults=1, which sets f, or checkpoint_every=4.
    """
    customers = tuple(f"c{i}" for i in range(1, clients + 1))
    system = System(server, nodes, clients=clients, client=client, network=Network(latency=latency), disk=disk,
                    options={"customers": customers, **options}, always=ALWAYS, eventually=EVENTUALLY, name="pbft")
    n = len(system.servers)
    faults = options.get("faults", getattr(server, "faults", None))
    f = faults if isinstance(faults, int) else (n - 1) // 3
    if byzantine_quorum(n, f) > n:
        warn_user(f"faults={f} needs a quorum of {byzantine_quorum(n, f)} but there are only {n} replicas, so nothing "
                  f"is ever decided; did you mean nodes={3 * f + 1}?")
    return system.recovering(tolerates=max(0, min(f, n - byzantine_quorum(n, f))))
