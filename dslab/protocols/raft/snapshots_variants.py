"""Variants of raft.snapshots: what a snapshot leaves out, and how it is saved."""

from __future__ import annotations

from . import snapshots


class TrimsAfterwards(snapshots.Server):
    """A faulty server that saves its snapshot and shortens its log in two separate writes, instead of in one.

    The log on disk does not record the index at which it begins. After a restart, the server assumes that the log
    begins right after the snapshot.
    """

    catalogue = "C21"
    trim_after = 100         # ms between the two writes

    @property
    def snapshot_index(self):
        return self.base

    def load(self):
        """Restores the state machine from the snapshot, and consults the snapshot to find where the log begins."""
        self.base, self.base_term = self.snapshot["index"], self.snapshot["term"]
        super().load()

    def term_at(self, index):
        """Returns the term of the log entry at `index`, or 0 if this server does not have that entry.

        The term of the last entry that was removed from the front of the log is also still known.
        """
        return self.base_term if index == self.base else super().term_at(index)

    def on_snapshot_timeout(self):
        if self.snapshot["index"] > self.base:
            return                                       # the log is still to be shortened for the last one
        log = self.log
        super().on_snapshot_timeout()
        self.log = log
        self.set_timer("trim", after=self.trim_after)

    def on_trim_timeout(self):
        index, term = self.snapshot["index"], self.snapshot["term"]
        self.log = self.after(index)
        self.base, self.base_term = index, term
