"""What a budget of late days means for one folder of reports: who is held, and what each student is told.

Other work may still be ungraded, so a student's balance is known only as a range. Marks are worked out with its upper
end, and held if its lower end would give another mark.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from dslab.marks.gradebook_rows import Settled
from dslab.marks.platforms.tables import GradebookError
from dslab.marks.results import Entry
from dslab.marks.text import some


class Days(NamedTuple):
    """A number of days that lies between two bounds."""

    least: int
    most: int


@dataclass(frozen=True)
class Budget:
    """The late days that the students have left before and after a piece of work, by row.

    Attributes:
        total: what each student has for the whole semester.
        waits_for: by row, the earlier work that leaves the balance uncertain.
    """

    total: int
    before: Mapping[int, Days]
    after: Mapping[int, Days] = field(default_factory=dict)
    waits_for: Mapping[int, Sequence[str]] = field(default_factory=dict)

    def left(self, row: int) -> Days:
        """Return the balance before the work. Nothing is known about somebody who is not in the class list."""
        return self.before.get(row, Days(0, self.total))


def require_times(settled: Settled) -> None:
    """Raise GradebookError if nobody can tell how many days the hand-ins would spend."""
    names = [name for name, hand_in in settled.hand_ins.items() if not hand_in.get("problem")]
    untimed = [name for name in names if name not in settled.times]
    remove = "remove `late_days`, or set late_penalty = 0 for this work"
    if any(settled.origins[name].platform == "canvas" for name in untimed):
        raise GradebookError(f"`late_days` needs submission times, but Canvas only says who is late; {remove}")
    if untimed and untimed == names:
        raise GradebookError(
            f"`late_days` needs submission times, but these hand-ins have none; name Moodle's `worksheet`, or {remove}"
        )


def hold_uncertain(settled: Settled, budget: Budget) -> None:
    """Hold the students whose mark depends on how many late days their earlier work has spent."""
    for row, hand_in in settled.counted.items():
        attempts = [settled.hand_ins[name] for name in settled.matching.claims.get(row, ()) if settled.rules.best]
        percent = settled.rules.deadline.penalty if settled.rules.deadline else 0
        is_uncertain = any(_depends_on(budget.left(row), attempt, percent) for attempt in (hand_in, *attempts))
        if is_uncertain and row not in settled.excused and not hand_in.get("total_by_hand"):
            earlier = some(budget.waits_for.get(row, ["being in the class list"]))
            detail = f"{settled.matching.student(row)}: the number of late days left depends on {earlier}."
            settled.doubts.raise_doubt("late-days", [row], detail)


def _depends_on(left: Days, hand_in: Entry, percent: float) -> bool:
    if not (late := hand_in.get("late")):
        return False
    earned, per_day = hand_in["points"] + late["penalty"], hand_in["max_points"] * percent / 100
    return len({min(earned, per_day * max(0, late["days"] - free)) for free in left}) > 1


def tell_balances(settled: Settled, budget: Budget) -> None:
    """Add the sentence on the remaining days to each student's result, and to the pages of the hand-ins."""
    for row in settled.counted.keys() & budget.after.keys():
        settled.counted[row] = settled.counted[row] | {"late_days_left": _sentence({budget.after[row]})}
    for name, hand_in in settled.hand_ins.items():
        balances = {budget.after[row] for row in settled.matches[name].rows if row in budget.after}
        if balances and settled.matches[name].clear:
            settled.hand_ins[name] = hand_in | {"late_days_left": _sentence(balances)}


def _sentence(balances: set[Days]) -> str:
    """All members of a team get the same page, so it does not say which of them has how many days."""
    most = min(balance.most for balance in balances)
    whose = "Late days left after this work" + (", for the member who has the fewest" if len(balances) > 1 else "")
    if most == min(balance.least for balance in balances):
        return f"{whose}: {most}."
    return f"{whose}: at most {most}, because some work has not been settled yet."
