"""Brings the result of a piece of work back to its folders of reports, each of which fills one column."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from fractions import Fraction
from typing import Any

from dslab.marks.assignment import total
from dslab.marks.gradebook_rows import Settled
from dslab.marks.text import visible
from dslab.semester.plan import Decision
from dslab.semester.sources import EXCUSED, Points, Read

Data = dict[str, Any]


def enter_decisions(reads: Sequence[Read], decisions: Mapping[int, Sequence[Decision]], waiting: set[int]) -> None:
    """Enter a work's excuses and adjustments into its parts. `waiting` are the students whose result is open."""
    excused = {row for row, theirs in decisions.items() if any(decision.kind == "excused" for decision in theirs)}
    marks: list[dict[int, list[Data]]] = [defaultdict(list) for _ in reads]
    for row, theirs in decisions.items():
        for place, mark in _marks([read.points[row] for read in reads], theirs):
            settled = reads[place].settled
            if settled and (row in settled.counted or row not in waiting):
                marks[place][row].append(mark)
    for read, by_row in zip(reads, marks, strict=True):
        if read.settled:
            read.settled.amend(by_row, excused)


def _marks(parts: Sequence[Points], decisions: Sequence[Decision]) -> Iterator[tuple[int, Data]]:
    """Yield a student's adjustments, each with the place of a part. A change fills or empties the parts in order."""
    maxima = {place: part.most for place, part in enumerate(parts) if part.most and part.state != EXCUSED}
    points = {place: parts[place].points for place in maxima}
    is_complete = all(part.most for part in parts)
    totals = [decision for decision in decisions if decision.kind == "new_total" and is_complete]
    changes = [decision for decision in decisions if decision.kind == "points"]
    for decision in totals + sorted(changes, key=lambda decision: -decision.amount):
        is_total = decision in totals
        left = decision.amount - sum(points.values()) if is_total else decision.amount
        for place, most in maxima.items():
            takes_the_rest = is_complete and place == max(maxima)
            share = left if takes_the_rest else max(-points[place], min(left, max(Fraction(0), most - points[place])))
            left -= share
            points[place] = max(Fraction(0), points[place] + share)
            mark = {"points": float(share), "remark": decision.reason, "given": float(decision.amount)}
            if is_total:
                yield place, mark | {"now": float(points[place])}
            elif share or (takes_the_rest and not decision.amount):
                yield place, mark


def join_pieces(pieces: Sequence[Settled]) -> Settled:
    """Add up the pieces of work that share a folder, in the first of them."""
    first, *others = pieces
    if not others:
        return first
    excused = set.intersection(*(piece.excused for piece in pieces))
    for row in sorted(set.union(*(piece.excused for piece in pieces)) - excused):
        first.notes.append(
            f"{visible(first.roster.display_name(row), 120)}: excused from only some of this notebook's work, so the "
            "cell contains the points for the rest."
        )
    rows = sorted({row for piece in pieces for row in piece.counted})
    first.counted = {row: _sum([piece.counted[row] for piece in pieces if row in piece.counted]) for row in rows}
    first.hand_ins = {name: _sum([piece.hand_ins[name] for piece in pieces]) for name in first.hand_ins}
    first.excused, first.most = excused, total(piece.most or 0 for piece in pieces)
    first.lines = list(dict.fromkeys(line for piece in pieces for line in piece.lines))
    first.notes = list(dict.fromkeys(note for piece in pieces for note in piece.notes))
    for piece in others:
        first.on_states |= piece.on_states
        first.on_rows |= piece.on_rows
    return first


def _sum(shares: Sequence[Data]) -> Data:
    """Join the shares of one hand-in. In each share, the exercises of the others are elective."""
    shares = [share for share in shares if "excused" not in share] or shares
    counted = {check["id"]: check for share in shares for check in share.get("checks", ()) if not check.get("elective")}
    whole = shares[0] | {"checks": [counted.get(check["id"], check) for check in shares[0].get("checks", ())]}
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
        whole["late"] = {"days": max(part["days"] for part in late), "penalty": total(part["penalty"] for part in late)}
    return whole
