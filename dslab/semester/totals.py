"""One student's total and grade. All arithmetic is exact, and only `rounded` rounds."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from fractions import Fraction

from dslab.semester.plan import Decision, Group, Plan, Work
from dslab.semester.scores import Score
from dslab.semester.sources import EXCUSED, OPEN


def rounded(number: Fraction, decimals: int) -> Fraction:
    """To so many decimals, and a half upwards."""
    return Fraction(math.floor(number * 10**decimals + Fraction(1, 2)), 10**decimals)


def written(number: Fraction | None, decimals: int) -> str:
    """A rounded number from 0 up, with all its decimals; "" for None."""
    if number is None:
        return ""
    whole, rest = divmod(int(rounded(number, decimals) * 10**decimals), 10**decimals)
    return f"{whole}.{rest:0{decimals}}" if decimals else str(whole)


@dataclass(slots=True)
class Mark:
    """A student's result. Totals are rounded, and all numbers are in per cent.

    Attributes:
        total: of the work that is graded; None if there is none.
        low, high: what the total can still become.
        shares: of the total, for each piece of work that counts.
        groups: the percentage of each that has one.
        missed: the name, the percentage and the minimum of whatever is below its minimum.
        passed: None if the mark is not final, or there is no pass rule.
    """

    scores: Mapping[Work, Score]
    bonuses: Sequence[Decision]
    is_final: bool
    total: Fraction | None
    low: Fraction | None
    high: Fraction | None
    shares: dict[Work, Fraction]
    groups: dict[Group, Fraction]
    missed: list[tuple[str, Fraction, Fraction]]
    passed: bool | None = None
    grade: str = ""

    @property
    def status(self) -> str:
        """As marks.csv has it."""
        return "final" if self.is_final else "provisional"

    @property
    def result(self) -> str:
        """As marks.csv has it."""
        return "" if self.passed is None else "passed" if self.passed else "failed"


def _within(group: Group, percents: Mapping[Work, Fraction]) -> dict[Work, Fraction]:
    """The shares of a group that its pieces of work have. Of equal ones, the earlier count."""
    works = [work for work in group.works if work in percents]
    if group.is_alone:
        return dict.fromkeys(works, Fraction(1))
    if group.best:
        works = sorted(works, key=lambda work: -percents[work])[: group.best]
    weight = sum(work.weight for work in works)
    return {work: work.weight / weight for work in works} if weight else {}


def _weighted(plan: Plan, percents: Mapping[Work, Fraction],
              bonus: Fraction) -> tuple[Fraction | None, dict[Work, Fraction], dict[Group, Fraction]]:
    """The total of these pieces of work alone, their shares, and the percentages of the groups."""
    within = {group: shares for group in plan.groups if (shares := _within(group, percents))}
    groups = {group: sum((share * percents[work] for work, share in shares.items()), Fraction(0))
              for group, shares in within.items()}
    if not (weight := sum(group.weight for group in groups)):
        return None, {}, groups
    shares = {work: 100 * share * group.weight / weight
              for group, ones in within.items() for work, share in ones.items()}
    total = sum(group.weight * percent for group, percent in groups.items()) / weight + bonus
    return rounded(max(Fraction(0), total), plan.decimals), shares, groups


def mark_of(plan: Plan, scores: Mapping[Work, Score], bonuses: Sequence[Decision] = ()) -> Mark:
    """Weights the scores of one student."""
    bonus = sum((one.amount for one in bonuses), Fraction(0))
    due = {work: score for work, score in scores.items() if score.state != EXCUSED}
    known = {work: score.low for work, score in due.items() if score.state != OPEN}
    total, shares, groups = _weighted(plan, known, bonus)
    low = high = total
    if len(known) < len(due):
        low = _weighted(plan, {work: score.low for work, score in due.items()}, bonus)[0]
        high = _weighted(plan, {work: score.high for work, score in due.items()}, bonus)[0]
    complete = [(work.name, percent, work.minimum) for work, percent in known.items()]
    complete += [(group.name, percent, group.minimum) for group, percent in groups.items()
                 if all(scores[work].state != OPEN for work in group.works)]
    missed = [(name, rounded(percent, plan.decimals), least) for name, percent, least in complete
              if least is not None and rounded(percent, plan.decimals) < least]
    mark = Mark(scores, bonuses, len(known) == len(due) and total is not None, total, low, high, shares, groups, missed)
    if mark.is_final and total is not None:
        if plan.has_pass_rule:
            mark.passed = not missed and total >= (plan.pass_mark or 0)
        grades = [name for name, least in plan.scale
                  if least <= total and (not missed or least < (plan.pass_mark or 0))]
        mark.grade = grades[0] if grades else plan.scale[-1][0] if plan.scale else ""
    return mark
