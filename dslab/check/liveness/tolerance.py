"""Decides what a search says about progress under crashes if nobody knows how many of them the system must survive.

The search then lets no server stay down, so it would pass a standby that never takes over.
"""

from __future__ import annotations

from dslab.check.emptiness import note_empty
from dslab.sim import System

from .expected_replies import is_outside_checks


def tolerance_request(system: System) -> str:
    """Returns sentences that ask for `tolerates`, or "" if the system does not need that argument.

    Call this only for a search in which servers may stay faulty. An exercise's check gets "", because a student must
    not lose points for an argument that the author left out. The build shows the sentences to that author instead.
    """
    if not system.after_faults or system.knows_tolerance:
        return ""
    reason = "a topology" if system.topology else "different classes"
    request = (
        f"Progress was not required while any server stayed down, because the servers have {reason}, so dslab cannot "
        "tell how many crashes they must survive. Pass that number as in System(..., tolerates=1) or "
        "system.recovering(tolerates=1), or pass tolerates=0 if they need every server."
    )
    if is_outside_checks():
        return request
    note_empty(request)
    return ""
