"""An account that breaks the rule which makes two-phase commit block."""

from __future__ import annotations

from .protocol import Patient


class Impatient(Patient):
    """A faulty account that aborts on its own if the decision is late after its yes vote, instead of waiting for it."""

    catalogue = "T17"

    def inquire(self) -> None:
        if self.state == "prepared":
            self.state = "aborted"
