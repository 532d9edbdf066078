"""Variants of two-phase commit: one guard taken out of each. The docstring says the belief."""

from __future__ import annotations

from . import protocol as two_phase_commit


class MajorityCommits(two_phase_commit.TransactionManager):
    """A majority is enough, as in consensus (instead of everybody)."""

    def enough(self):
        return 2 * len(self.prepared) > len(self.peers)


class ChangesItsMind(two_phase_commit.ResourceManager):
    """Who waits too long for the outcome may abort (instead of waiting, however long)."""

    def on_prepare_timeout(self):
        super().on_prepare_timeout()
        self.set_timer("abort", between=two_phase_commit.CHANGE_OF_MIND)
