"""Divides changes of points among the parts of a piece of work, and adds up the pieces that share a folder."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from copy import copy, deepcopy
from fractions import Fraction
from typing import Any, NamedTuple, cast

from dslab.marks.assignment import total
from dslab.marks.gradebook_rows import Settled
from dslab.marks.results import Entry
from dslab.marks.text import visible
from dslab.marks.uploads.comparison import ACCEPTED
from dslab.semester.plan import Decision
from dslab.semester.sources import Read, exact

Data = dict[str, Any]


class _Change(NamedTuple):
    """A new total, or points to add."""

    amount: Fraction
    remark: str
    is_total: bool


def enter_decisions(reads: Sequence[Read], decisions: Mapping[int, Sequence[Decision]]) -> None:
    """Enter a work's excuses and adjustments into its parts: first a new total, then bonuses, and deductions last."""
    excused = {row for row, theirs in decisions.items() if any(decision.kind == "excused" for decision in theirs)}
    changes = {}
    for row, theirs in decisions.items():
        adjustments = [decision for decision in theirs if decision.kind in ("new_total", "points")]
        adjustments.sort(key=lambda decision: (decision.kind, -decision.amount))
        changes[row] = [
            _Change(decision.amount, decision.reason, decision.kind == "new_total") for decision in adjustments
        ]
    _enter(reads, changes, excused)


def enter_accepted(pieces: Sequence[Read], accepted: Mapping[int, float]) -> None:
    """Enter the platform's marks for a folder into the pieces of work that share it."""
    rows = accepted.keys() & pieces[0].points.keys()
    _enter(pieces, {row: [_Change(exact(accepted[row]), ACCEPTED, is_total=True)] for row in rows}, set())


def _enter(reads: Sequence[Read], changes: Mapping[int, Sequence[_Change]], excused: set[int]) -> None:
    """This is the one place where the file changes points. The upload and the final marks both read the result."""
    marks: list[dict[int, list[Data]]] = [defaultdict(list) for _ in reads]
    for row, theirs in changes.items():
        for place, mark in _shares(reads, row, theirs):
            marks[place][row].append(mark)
    for read, by_row in zip(reads, marks, strict=True):
        read.marks.amend(by_row, excused)


def _shares(reads: Sequence[Read], row: int, changes: Sequence[_Change]) -> Iterator[tuple[int, Data]]:
    """Yield a student's changes, each with the place of a part. A change fills or empties the parts in order."""
    maxima = {
        place: most
        for place, read in enumerate(reads)
        if (most := read.points[row].most) and row not in read.marks.excused
    }
    points = {place: reads[place].points_so_far(row) for place in maxima}
    is_complete = all(read.points[row].most for read in reads)
    for change in changes:
        if change.is_total and not is_complete:
            continue
        left = change.amount - (sum(points.values()) if change.is_total else 0)
        for place, most in maxima.items():
            takes_the_rest = is_complete and place == max(maxima)
            share = left if takes_the_rest else max(-points[place], min(left, max(Fraction(0), most - points[place])))
            left -= share
            points[place] = max(Fraction(0), points[place] + share)
            mark = {"points": float(share), "remark": change.remark, "given": float(change.amount)}
            if change.is_total:
                yield place, mark | {"now": float(points[place])}
            elif share or (takes_the_rest and not change.amount):
                yield place, mark


def join_pieces(pieces: Sequence[Settled]) -> Settled:
    """Add up the pieces of work that share a folder. A hold on one of them holds the sum."""
    if len(pieces) == 1:
        return pieces[0]
    whole = copy(pieces[0])
    whole.doubts = deepcopy(whole.doubts)
    whole.doubts.extend(doubt for piece in pieces for doubt in piece.doubts)
    whole.excused = set.intersection(*(piece.excused for piece in pieces))
    for row in sorted(set.union(*(piece.excused for piece in pieces)) - whole.excused):
        detail = (
            f"{visible(whole.roster.display_name(row), 120)}: excused from only some of this notebook's work, so the "
            "cell contains the points for the rest."
        )
        whole.doubts.raise_doubt("excused", [row], detail)
    rows = sorted({row for piece in pieces for row in piece.counted})
    whole.counted = {row: _sum([piece.counted[row] for piece in pieces if row in piece.counted]) for row in rows}
    whole.hand_ins = {name: _sum([piece.hand_ins[name] for piece in pieces]) for name in whole.hand_ins}
    whole.most = total(piece.most or 0 for piece in pieces)
    whole.lines = list(dict.fromkeys(line for piece in pieces for line in piece.lines))
    return whole


def _sum(shares: Sequence[Mapping[str, Any]]) -> Entry:
    """Join the shares of one hand-in. In each share, the exercises of the others are elective."""
    shares = [share for share in shares if "excused" not in share] or shares
    counted = {check["id"]: check for share in shares for check in share.get("checks", ()) if not check.get("elective")}
    whole = dict(shares[0]) | {"checks": [counted.get(check["id"], check) for check in shares[0].get("checks", ())]}
    whole |= {name: total(share.get(name, 0) for share in shares) for name in ("points", "max_points")}
    whole["total_by_hand"] = all(share.get("total_by_hand") for share in shares)
    whole["struck_points"] = {name: now for share in shares for name, now in share.get("struck_points", {}).items()}
    whole["struck"] = [struck for share in shares for struck in share.get("struck", ())]
    if added := [dict(mark) for share in shares for mark in share.get("added", ())]:
        whole["added"] = added
    for mark in added:
        if "checks" not in mark:
            mark.pop("now", None)  # the total of one piece is not that of the hand-in
    if late := [share["late"] for share in shares if "late" in share]:
        lateness = {"days": max(part["days"] for part in late), "penalty": total(part["penalty"] for part in late)}
        if spent := max(part.get("spent", 0) for part in late):
            lateness["spent"] = spent
        whole["late"] = lateness
    return cast("Entry", whole)
