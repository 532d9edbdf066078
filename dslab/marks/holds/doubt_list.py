"""The one list of doubts, which `week`, `gradebook`, `semester` and their pages all show.

A lecturer decides per reason and not per student, so each reason is one entry however many marks it holds. Routine
information is left out, because the pages show who is late or missing anyway.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from dslab.marks.holds.doubt_kinds import KINDS, Effect
from dslab.marks.holds.doubts import Doubt, Doubts
from dslab.marks.identity.display_names import DisplayNames
from dslab.marks.platforms.tables import GradebookError, read_rows
from dslab.marks.text import some, visible
from dslab.marks.uploads.questions import in_toml

STYLE = (Path(__file__).parents[1] / "templates" / "doubts.css").read_text("utf-8")  # for doubts.html
_SUM = re.compile(r"[\d.]+ ([-+] [\d.]+ =|becomes) ")
_MOST_LINES = 8  # of one entry's details on the terminal
_MOST_NAMED = 5  # students in an entry's first line on the terminal
_MOST_CONFIRMED = 12  # students in one line to paste; for more, it confirms everybody
_FOR_ALL = "true  # also confirms every later case; a list of students confirms only those"


@dataclass(frozen=True)
class Reason:
    """One entry of the list.

    Attributes:
        work: its name, if the list is about several pieces of work.
        students: the names of those whose marks are held.
        confirmation: the line of the semester file that makes their marks count, if one can.
    """

    kind: str
    work: str
    students: Sequence[str]
    details: Sequence[str]
    confirmation: str

    @property
    def is_hold(self) -> bool:
        """Whether it keeps marks from being final."""
        return KINDS[self.kind].effect is Effect.HOLD and bool(self.students)

    @property
    def remedy(self) -> str:
        """The cause of a hold, and after a semicolon what to do."""
        return KINDS[self.kind].remedy


def reasons_of(
    doubts: Doubts, shown: Callable[[int], str], called: Callable[[int], str], work: str = ""
) -> list[Reason]:
    """Return one entry for each kind of doubt, the holds first.

    Args:
        shown, called: a row's student as people know them, and as the semester file names them.
    """
    by_kind: dict[str, list[Doubt]] = defaultdict(list)
    for doubt in doubts:
        if not KINDS[doubt.kind].is_routine:
            by_kind[doubt.kind].append(doubt)
    reasons = []
    for kind, same in by_kind.items():
        rows = sorted({row for doubt in same if doubt.effect is Effect.HOLD for row in doubt.rows})
        details = list(dict.fromkeys(doubt.detail for doubt in same if doubt.detail))
        # A key can stand only once, so the line repeats those who are confirmed already.
        named = [called(row) for row in sorted({*rows, *doubts.confirmed(kind)})]
        value = _FOR_ALL if len(rows) > _MOST_CONFIRMED else f"[{', '.join(map(in_toml, named))}]"
        confirmation = f"confirm.{kind} = {value}" if rows and KINDS[kind].can_confirm else ""
        if rows or details:
            reasons.append(Reason(kind, work, [visible(shown(row), 120) for row in rows], details, confirmation))
    return holds_first(reasons)


def holds_first(reasons: Sequence[Reason]) -> list[Reason]:
    """Return the entries with the information at the end, and otherwise in their order."""
    return sorted(reasons, key=lambda reason: not reason.is_hold)


def resemblances(folder: Path) -> Iterator[Doubt]:
    """Yield the information that code is similar. Only integrity.csv has it, since it names other students."""
    with suppress(GradebookError, ValueError):
        similar = [name for name, kind, _, _ in read_rows(folder / "integrity.csv")[1:] if kind == "similar-code"]
        if names := DisplayNames([{"name": name} for name in similar], None).of_hand_in.values():
            yield Doubt(
                "similar",
                detail=f"{some(visible(name, 120) for name in names)}: the code resembles the course's or another "
                f"student's, which changes no mark; integrity.csv in the reports says how closely.",
            )


def without_held_sums(lines: Sequence[str], is_held: Callable[[str], bool]) -> list[str]:
    """Return the lines on how points came about, except those that add up a held mark. Each begins with a name."""
    parts = (line.partition(": ") for line in lines)
    return [name + colon + rest for name, colon, rest in parts if not (_SUM.match(rest) and is_held(name))]


def shortened(lines: Sequence[str], page: str = "the front page") -> Sequence[str]:
    """Return as many lines as the terminal should show, and where the others are."""
    if len(lines) <= _MOST_LINES + 1:
        return lines
    return [*lines[:_MOST_LINES], f"and {len(lines) - _MOST_LINES} more, on {page}"]


def as_lines(reasons: Sequence[Reason], page: str = "the front page") -> Iterator[str]:
    """Yield the list for the terminal. A line to paste stands alone, so that it can be copied whole."""
    for reason in filter(lambda reason: reason.is_hold, reasons):
        work = f" in {visible(reason.work, 120)}" if reason.work else ""
        yield f"held{work}: {some(reason.students, _MOST_NAMED)}: {reason.remedy}."
        yield from (f"  {detail}" for detail in shortened(reason.details, page))
        if reason.confirmation:
            yield f"    {reason.confirmation}"
    if any(reason.confirmation for reason in reasons):
        yield (
            "To count held marks as they stand, put their `confirm` line below the work's `reports` in the semester "
            "file, in place of an earlier line for the same reason."
        )
    for reason in filter(lambda reason: not reason.is_hold, reasons):
        work = f"{visible(reason.work, 120)}: " if reason.work else ""
        yield from (work + detail for detail in shortened(reason.details, page))
