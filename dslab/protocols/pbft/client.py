"""PBFT's client, which trusts no single replica (section 4.1 of the paper)."""

from __future__ import annotations

from dslab.sim.client import Client as OrdinaryClient

from .messages import Request


class Client(OrdinaryClient):
    """A PBFT client, which accepts a result once f+1 replicas have reported it.

    It sends each request to the primary first, and resends it to all replicas if no result is accepted in time.
    """

    shows = ("number", "command", "contact", "answers", "accepted")
    faults = None

    def on_start(self):
        super().on_start()
        self.answers = {}                    # replica -> [view, result], for the open request
        self.accepted = None                 # [number, result] of the newest request that was answered

    @property
    def enough(self):
        return faults_of(self, len(self.peers)) + 1      # one of f+1 is correct

    def _ask(self):
        self.answers = {}
        self.send(self.contact, Request(self.id, self.number, self.command))  # R1
        self.set_timer("retry", after=300)

    def on_retry_timeout(self):
        for replica in self.peers:
            self.send(replica, Request(self.id, self.number, self.command))  # R1
        self.set_timer("retry", after=300)

    def on_reply(self, sender, m):
        if self.command is None or m.number != self.number:
            return
        self.answers[sender] = [m.view, m.result]
        views = [view for view, result in self.answers.values() if result == m.result]
        if len(views) >= self.enough:
            self.contact = self.peers[min(views) % len(self.peers)]
            self.accepted = [m.number, m.result]
            self.complete(m.result)  # R2


def faults_of(node, n):
    """f: as many Byzantine replicas as n replicas can stand, unless the node says otherwise."""
    return (n - 1) // 3 if node.faults is None else node.faults
