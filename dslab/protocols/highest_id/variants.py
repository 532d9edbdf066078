"""Variants of the election by announcement: one rule taken out of each; the docstring says what people believe."""

from __future__ import annotations

from . import protocol as highest_id


class Impatient(highest_id.Server):
    """Everybody who lives is heard within a few ms (instead of: after twice the longest latency)."""

    catalogue = "C1"
    timeout = 12
