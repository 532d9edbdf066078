"""Variants of the bully algorithm: one rule taken out of each; the docstring says what people believe."""

from __future__ import annotations

from . import protocol as bully


class WaitsForEver(bully.Server):
    """Who has answered will lead (instead of: it may die before it says so)."""

    catalogue = "C10"

    def on_answer(self, sender, m):
        if self.role == "candidate":
            self.cancel_timer("answer")


class AnswersOnly(bully.Server):
    """To answer is enough, the lower one can go on by itself (instead of taking over)."""

    catalogue = "C10"

    def on_election(self, sender, m):
        self.send(sender, bully.Answer())
