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

STYLE = (Path(__file__).parents[1] / "templates" / "doubts.css").read_text("utf-8")  # for doubts.html
_SUM = re.compile(r"[\d.]+ ([-+] [\d.]+ =|becomes) ")
_MOST_LINES = 8  # of one entry's details on the terminal
_MOST_NAMED = 5  # students in an entry's first line on the terminal


@dataclass(frozen=True)
class Reason:
    """One entry of the list.

    Attributes:
        work: its name, if the list is about several pieces of work.
        students: the names of those whose marks are held.
    """

    kind: str
    work: str
    students: Sequence[str]
    details: Sequence[str]

    @property
    def is_hold(self) -> bool:
        """Whether it keeps marks from being final."""
        return KINDS[self.kind].effect is Effect.HOLD and bool(self.students)

    @property
    def is_asked(self) -> bool:
        """Whether decisions.csv has rows for it."""
        return self.is_hold and bool(KINDS[self.kind].question)

    @property
    def remedy(self) -> str:
        """The cause of a hold, and after a semicolon what to do."""
        return KINDS[self.kind].remedy


def reasons_of(doubts: Doubts, shown: Callable[[int], str], work: str = "") -> list[Reason]:
    """Return one entry for each kind of doubt, the holds first. `shown` names the student in a row."""
    by_kind: dict[str, list[Doubt]] = defaultdict(list)
    for doubt in doubts:
        if not KINDS[doubt.kind].is_routine:
            by_kind[doubt.kind].append(doubt)
    reasons = []
    for kind, same in by_kind.items():
        rows = sorted({row for doubt in same if doubt.effect is Effect.HOLD for row in doubt.rows})
        details = list(dict.fromkeys(doubt.detail for doubt in same if doubt.detail))
        if rows or details:
            reasons.append(Reason(kind, work, [visible(shown(row), 120) for row in rows], details))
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


def as_lines(reasons: Sequence[Reason], sheets: Sequence[Path], page: str = "the front page") -> Iterator[str]:
    """Yield the list for the terminal. `sheets` are the files in which its holds can be decided."""
    for reason in filter(lambda reason: reason.is_hold, reasons):
        work = f" in {visible(reason.work, 120)}" if reason.work else ""
        yield f"held{work}: {some(reason.students, _MOST_NAMED)}: {reason.remedy}."
        yield from (f"  {detail}" for detail in shortened(reason.details, page))
    if sheets and any(reason.is_asked for reason in reasons):
        yield f"To decide a held mark, fill in its row of {' or '.join(map(str, sheets))}, and run this command again."
    for reason in filter(lambda reason: not reason.is_hold, reasons):
        work = f"{visible(reason.work, 120)}: " if reason.work else ""
        yield from (work + detail for detail in shortened(reason.details, page))
