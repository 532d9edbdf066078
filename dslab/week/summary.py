"""What `week` prints about a graded class. The front page has the details."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from statistics import median
from typing import Any

from dslab.marks.front_page import Overview
from dslab.marks.text import points_text, some, visible

_MOST_LINES = 8  # of one kind
_STATES = {"no hand-in": "without a hand-in", "not graded": "not graded", "waiting": "waiting", "excused": "excused"}


def _results(overview: Overview) -> str:
    states = Counter(row["state"] for row in overview.rows)
    graded = [row for row in overview.rows if row["state"] == "graded"]
    late = sum("late" in row for row in graded)
    parts = [f"{len(graded)} graded ({late} late)" if late else f"{len(graded)} graded"]
    parts += [f"{states[state]} {words}" for state, words in _STATES.items() if states[state]]
    if not graded:
        return ", ".join(parts)
    middle, most = median(row["points"] for row in graded), max(row.get("max_points", 0) for row in overview.rows)
    return f"{', '.join(parts)}; median {points_text(round(middle, 2))} of {points_text(most)} points"


def _shortened(lines: Sequence[str]) -> Sequence[str]:
    if len(lines) <= _MOST_LINES + 1:
        return lines
    return [*lines[:_MOST_LINES], f"and {len(lines) - _MOST_LINES} more, on the front page"]


def _who(*rows: dict[str, Any]) -> str:
    return some(dict.fromkeys(visible(row["label"], 120) for row in rows))


def _concerns(overview: Overview) -> Iterator[str]:
    rows = overview.rows
    yield from overview.differences
    failed = [row for row in rows if row["state"] in ("not graded", "waiting")]
    problems = [
        " ".join(row.get("problem", "grading was stopped: run this again with all the hand-ins").split())
        for row in failed
    ]
    yield from _shortened(
        [
            f"{_who(row)}: not graded, because {visible(problem, 300)}"
            for row, problem in zip(failed, problems, strict=True)
        ]
    )
    if unknown := [row for row in rows if row.get("is_unknown")]:
        yield (
            f"{_who(*unknown)}: no unique matching gradebook row, so these points are missing from the upload; rename "
            "each file to its student's exact id, list it under `owners`, or download the gradebook again"
        )
    if absent := [row for row in rows if row.get("absent")]:
        yield f"{_who(*absent)}: not in this download, so the earlier results are kept"
    undecided = [row for row in rows if "added" not in row and "entered" not in row]
    if unchecked := [row for row in undecided if any(flag["kind"] == "not-checked" for flag in row.get("flags", ()))]:
        yield f"{_who(*unchecked)}: an answer was not checked here, and has no points until you mark it by hand"
    yield from _shortened(overview.notes)
    if count := sum(row.get("to_mark", 0) for row in rows):
        yield (
            f"before you upload: mark the written answers ({count} left), put the saved files into "
            f"{overview.folder}, and run this again"
        )


def print_summary(name: str, overview: Overview, notes: Sequence[str]) -> None:
    """Print one line of results, whose points have changed, and what needs attention, including `notes`."""
    print(f"{name}: {_results(overview)}")
    if overview.changes:
        print("changed since the last export:", *_shortened(overview.changes), sep="\n  ")
    elif overview.changes is not None:
        print("nobody's points have changed since the last export")
    others = [note for note in map(overview.names.in_message, notes) if note not in overview.notes]
    if concerns := [*_concerns(overview), *others]:
        print("\nneeds your attention:", *(concern.replace("\n", "\n    ") for concern in concerns), sep="\n  ")
