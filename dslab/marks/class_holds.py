"""Finds the holds that show only once a whole class is matched with its hand-ins."""

from __future__ import annotations

from typing import TYPE_CHECKING

from dslab.marks.holds import reasons_in

if TYPE_CHECKING:
    from dslab.marks.gradebook_rows import Settled


def raise_holds(settled: Settled) -> None:
    """Raise each student's holds in `settled.doubts`."""
    for row, hand_in in settled.counted.items():
        for reason in reasons_in(hand_in):
            settled.doubts.raise_doubt(reason, [row])
