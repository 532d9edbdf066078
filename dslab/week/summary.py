"""What `week` prints about a graded class. The front page has the details."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from statistics import median

from dslab.marks.decisions.sheet import FILE
from dslab.marks.front_page import Overview
from dslab.marks.holds.doubt_list import as_lines, shortened
from dslab.marks.holds.doubts import Doubt
from dslab.marks.text import points_text

_STATES = {"final": "final", "held": "held", "no hand-in": "without a hand-in", "excused": "excused"}


def _results(overview: Overview) -> str:
    states = Counter(row["state"] for row in overview.rows)
    # A student has several held rows while it is open which of their hand-ins counts.
    states["held"] = len({row.get("student", row["label"]) for row in overview.rows if row["state"] == "held"})
    counts = ", ".join(f"{states[state]} {words}" for state, words in _STATES.items() if states[state])
    parts = [counts or "no hand-ins"]
    held_members = overview.count_held_members()
    if held_members > states["held"]:  # a team has one row, whereas the list below names each of its members
        parts.append(f"{held_members} held if each team member is counted")
    if late := sum("late" in row for row in overview.rows if row["state"] in ("final", "held")):
        parts.append(f"{late} late")
    if states["final"] > states["held"]:  # otherwise, the few final marks say little about the class
        totals = [row["total"] for row in overview.rows if row["state"] == "final"]
        most = max(row.get("max_points", 0) for row in overview.rows)
        parts.append(f"median {points_text(round(median(totals), 2))} of {points_text(most)} points")
    return "; ".join(parts)


def print_summary(name: str, overview: Overview, notes: Sequence[Doubt]) -> None:
    """Print one line of results, whose points have changed, and the list of doubts, including `notes`."""
    overview.doubts.extend(notes)
    print(f"{name}: {_results(overview)}")
    if overview.changes:
        print("changed since the last export:", *shortened(overview.changes), sep="\n  ")
    elif overview.changes is not None:
        print("nobody's points have changed since the last export")
    lines = list(as_lines(overview.reasons, [overview.folder / FILE]))
    if count := sum(row.get("to_mark", 0) for row in overview.rows):
        lines.append(
            f"before you upload: mark the written answers ({count} left), put the saved files into "
            f"{overview.folder}, and run this again"
        )
    if lines:
        print("\nneeds your attention:", *(line.replace("\n", "\n    ") for line in lines), sep="\n  ")
