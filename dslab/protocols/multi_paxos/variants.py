"""Variants of Multi-Paxos: one rule taken out of each; the docstring states the mistake or the belief behind it.

All of them work while nothing fails.
"""

from __future__ import annotations

from . import protocol as multi_paxos


class OutOfOrder(multi_paxos.Server):
    """A faulty server that executes each chosen command at once, without waiting for the earlier slots."""

    catalogue = "C31"

    def execute(self):
        for slot in sorted(self.slots):
            if self.is_chosen(slot) and slot not in self.executed:
                self.run(slot)


class LeavesHoles(multi_paxos.Server):
    """A faulty server that leaves a gap in the log empty, instead of filling it with a no-op."""

    catalogue = "C31"

    def propose(self, slot, value):
        if value != multi_paxos.NO_OP:
            super().propose(slot, value)


class OwnCommands(multi_paxos.Server):
    """A new leader starts with the commands of its own clients (instead of what others have begun, section 3)."""

    catalogue = "C24"

    def begun(self):
        return {}


class Forgetful(multi_paxos.Server):
    """What a server has promised and accepted is kept in memory (instead of stable storage, section 2.5)."""

    catalogue = "C28"

    def on_start(self):
        self.ballot, self.slots = [0, ""], {}
        super().on_start()
