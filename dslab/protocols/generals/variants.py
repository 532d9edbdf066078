"""Variants of the Byzantine generals: one rule of OM(m) taken out of each.

Every class is something that people believe or write; its docstring says the belief. All of them work while
nobody lies.
"""

from __future__ import annotations

from . import protocol as generals


class Patient(generals.General):
    """A late message is better than none (instead of treating it as not sent, assumption A3)."""

    catalogue = "C35"

    def is_timely(self, m):
        return len(m.path) <= self.round
