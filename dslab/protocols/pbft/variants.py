"""Variants of PBFT: one guard taken out of each.

Every class is something that people believe or write; its docstring says what. All of them work while
nothing fails.
"""

from __future__ import annotations

from . import protocol as pbft


class MajorityQuorum(pbft.Replica):
    """A faulty replica that takes a simple majority as its quorum, instead of more than (n+f)/2 replicas."""

    catalogue = "C33"

    @property
    def quorum(self):
        """The number of replicas that this variant takes for a quorum, which is a simple majority."""
        return len(self.replicas) // 2 + 1


class CountsVoices(pbft.Replica):
    """A prepare is signed, so it may be counted unread (instead of comparing view, number and digest, section 4.2)."""

    catalogue = "C34"

    def matching(self, slot, phase):
        return len(slot[phase])


class FreshViews(pbft.Replica):
    """A new view starts afresh (instead of with what prepared in earlier ones, section 4.4)."""

    catalogue = "C24"

    def certificates(self):
        return []


class TrustsNewPrimary(pbft.Replica):
    """The new primary knows what to propose (instead of checking what a quorum said, section 4.4)."""

    catalogue = "C34"

    def justified(self, m):
        return bool(m.proofs)


class RunsAtOnce(pbft.Replica):
    """What is committed can be run (instead of in the order of the numbers, section 4.2)."""

    catalogue = "C31"

    def execute(self):
        for sequence in sorted(self.slots):
            if self.slots[sequence]["state"] == "committed":
                self.slots[sequence]["state"] = "executed"
                self.last_executed += 1
                self.run(*self.slots[sequence]["request"])
                self.made_progress()


class BelievesFirst(pbft.Client):
    """A faulty client that accepts the first reply, instead of waiting for f+1 matching ones."""

    catalogue = "C34"

    @property
    def enough(self):
        return 1
