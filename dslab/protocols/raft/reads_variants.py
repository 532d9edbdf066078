"""Variants of raft.reads: leaders that answer reads too easily, and leaders that hold a lease.

Source of the lease: D. Ongaro, "Consensus: Bridging Theory and Practice", Stanford 2014, section 6.4.1.
"""

from __future__ import annotations

from dslab.sim.assumptions import Assumption, assumes

from . import protocol as raft
from . import reads
from .prevote import Attentive

DRIFT = 1.1      # how much faster than another a clock may run


class LocalReads(reads.Server):
    """A faulty server that, as leader, answers reads without confirming with a majority that it is still the leader."""

    catalogue = "C3"

    def is_confirmed(self, asked):
        return True


class AnswersAtOnce(reads.Server):
    """A faulty server that, as leader, answers reads at once, even before it has committed an entry of its own term."""

    catalogue = "C20"
    on_heartbeat_timeout = raft.Server.on_heartbeat_timeout          # no entry opens the term

    def on_client_request(self, sender, m):
        if self.role == "leader" and "=" not in str(m.command):
            self.answer(sender, m.number, m.command)
        else:
            super().on_client_request(sender, m)


STEADY_CLOCKS = Assumption("the clocks run at nearly the same rate", ("skew", "timeout"))


@assumes(STEADY_CLOCKS)
class Leasing(Attentive, reads.Server):
    """A leader that a majority has confirmed answers without asking for as long as nobody else can be elected.

    That is as long as its own clock says so: the lease is safe only while clocks differ by less than DRIFT.
    """

    def on_start(self):
        super().on_start()
        self.hear()                  # it may have heard from a leader just before it stopped
        self.lease, self.asked_at = 0, {}                # ms on this server's clock; round -> when it was asked

    def hears_leader(self):
        return self.role == "leader" or self.heard

    def on_heartbeat_timeout(self):
        self.round += 1
        self.asked_at = {**self.asked_at, self.round: self.now}
        super().on_heartbeat_timeout()
        self.broadcast(reads.Confirm(self.term, self.round))

    def become_leader(self):
        self.lease, self.asked_at = 0, {}
        super().become_leader()

    def on_confirm(self, sender, m):
        super().on_confirm(sender, m)
        if m.term == self.term:
            self.hear()

    def on_confirmed(self, sender, m):
        super().on_confirmed(sender, m)
        for asked, at in list(self.asked_at.items()):
            if self.role == "leader" and super().is_confirmed(asked):
                self.lease = max(self.lease, at + self.election_timeout[0] / DRIFT)
                del self.asked_at[asked]

    def is_confirmed(self, asked):
        return self.now < self.lease or super().is_confirmed(asked)

    def on_request_vote(self, sender, m):
        if not self.hears_leader():                      # what the lease relies on
            super().on_request_vote(sender, m)


def leasing(nodes=5, **options):
    """Returns a Raft cluster of `nodes` servers whose leader answers reads on its own while it holds a lease.

    A lease is a period after a majority's confirmation, during which no other leader can be elected as long as the
    clocks run at nearly the same rate.

    `options`, such as clients=2, are passed to `raft.reads.cluster`.
    """
    return reads.cluster(nodes, server=Leasing, **options)
