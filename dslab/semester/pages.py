"""A page for each student that explains the sum, and one for the instructor."""

from __future__ import annotations

import statistics
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from fractions import Fraction
from functools import cache
from pathlib import Path
from typing import Any

from dslab.marks.holds.doubt_list import STYLE, Reason, holds_first, reasons_of, resemblances, without_held_sums
from dslab.marks.holds.doubts import Doubt, Doubts
from dslab.marks.platforms.class_list import Student
from dslab.marks.report_pages import page_from
from dslab.semester.people import Class
from dslab.semester.plan import Group, Plan, Work
from dslab.semester.scores import DIFFERS, Scores, text_of
from dslab.semester.sources import ABSENT, EXCUSED, GRADED, OPEN
from dslab.semester.totals import Mark, written

Data = dict[str, Any]
Marks = Mapping[int, Mark]
TEMPLATES = Path(__file__).parent / "templates"


@cache
def _style() -> str:
    return (TEMPLATES / "semester.css").read_text("utf-8") + STYLE


def _page(template: str, plan: Plan, **values: Any) -> str:
    return page_from(TEMPLATES, template, _style(), plan=plan, text=text_of,
                     percent=lambda number: written(number, plan.decimals), **values)


def _row(work: Work, group: Group, mark: Mark, decimals: int) -> Data:
    score, share = mark.scores[work], mark.shares.get(work)
    is_known = score.state in (GRADED, ABSENT)
    said = list(score.said)
    if is_known and share is None and group.best and group.weight:
        said.append(f"It is not among your best {group.best}.")
    if work.minimum is not None and score.state != EXCUSED:
        said.append(f"You need {text_of(work.minimum)}% here to pass.")
    return {"name": work.name, "state": score.state, "said": said,
            "points": f"{text_of(score.points)} of {text_of(score.most)}" if score.state == GRADED else score.label,
            "percent": written(score.low, decimals) if is_known else "", "share": written(share, decimals),
            "adds": "" if share is None else written(share * score.low / 100, decimals)}


def student_page(plan: Plan, student: Student, mark: Mark) -> str:
    """It is made from this student's mark alone."""
    decimals = max(2, plan.decimals)
    groups = [{"group": group, "rows": [_row(work, group, mark, decimals) for work in group.works],
               "percent": written(mark.groups.get(group), decimals)} for group in plan.groups]
    return _page("semester-student.html", plan, student=student, mark=mark, groups=groups,
                 open_as={score.label for score in mark.scores.values() if score.state == OPEN},
                 is_excused=any(score.state == EXCUSED for score in mark.scores.values()))


def reasons(course: Class, scores: Scores, marks: Marks, on_book: Sequence[Doubt]) -> list[Reason]:
    """The list of doubts for all the work, and for the totals and their gradebook."""
    by_work = defaultdict(Doubts, scores.doubts)
    for work, source, _, _ in scores.sources:
        by_work[work.name].extend(resemblances(source.path))
    by_work[""].extend(on_book)
    by_work[""].raise_doubt("no-total", [row for row, mark in marks.items() if mark.high is None])
    return holds_first([reason for work, doubts in by_work.items()
                        for reason in reasons_of(doubts, course.shown, work)])


def _close(plan: Plan, marks: Marks) -> list[Data]:
    """The final marks that a little more would change, the closest first."""
    bounds = {least: f"grade {name}" for name, least in plan.scale}
    if plan.pass_mark is not None:
        bounds[plan.pass_mark] = " and ".join(filter(None, ["passing", bounds.get(plan.pass_mark)]))
    found = []
    for row, mark in marks.items():
        if mark.is_final and mark.total is not None:
            gaps = [(least - percent, percent, f"the minimum in {name}", least) for name, percent, least in mark.missed]
            above = min((least for least in bounds if least > mark.total), default=None)
            if above is not None and (not mark.missed or above == plan.pass_mark):
                gaps.append((above - mark.total, mark.total, bounds[above], above))
            found += [{"row": row, "gap": gap, "has": has, "for": what, "needs": least}
                      for gap, has, what, least in gaps if gap <= plan.close]
    return sorted(found, key=lambda one: (one["gap"], one["row"]))


def _bars(counts: Sequence[tuple[str, int]]) -> list[Data]:
    most = max((count for _, count in counts), default=0) or 1
    return [{"name": name, "count": count, "width": round(100 * count / most, 1)} for name, count in counts]


def _works(plan: Plan, marks: Marks) -> list[Data]:
    rows, weight = [], sum(group.weight for group in plan.groups)
    for group in plan.groups:
        for work in group.works:
            scores = [mark.scores[work] for mark in marks.values()]
            states, graded = Counter(one.label for one in scores), [one.low for one in scores if one.state == GRADED]
            within = 1 if group.is_alone else (Fraction(1, group.best) if group.best
                                               else work.weight / sum(one.weight for one in group.works))
            rows.append({"name": work.name, "group": group, "share": written(100 * within * group.weight / weight, 2),
                         "mean": written(statistics.mean(graded), 1) if graded else "",
                         "counts": [states[state] for state in (GRADED, ABSENT, EXCUSED, OPEN)],
                         "differing": states[DIFFERS]})
    return rows


def _having(state: str, plan: Plan, marks: Marks) -> list[tuple[str, list[int]]]:
    """The students whose piece of work, or only a part of it, is in this state."""
    found: dict[str, list[int]] = defaultdict(list)
    for work in plan.works:
        for row, mark in marks.items():
            score = mark.scores[work]
            parts = [f"{work.name}, {name}" for name, theirs in score.parts if theirs == state]
            for name in [work.name] if score.state == state else parts:
                found[name].append(row)
    return list(found.items())


def _sums_of_final(lines: Sequence[str], work: Work, course: Class, scores: Scores) -> list[str]:
    theirs = [doubts for name, doubts in scores.doubts.items() if work.name in (name, name.rpartition(", ")[0])]
    return without_held_sums(
        lines, lambda name: any(doubts.holding(row) for row in course.people.find([name]) for doubts in theirs))


def instructor_page(plan: Plan, course: Class, scores: Scores, marks: Marks, files: Mapping[int, str],
                    reasons: Sequence[Reason], changes: Sequence[str] | None) -> str:
    """The class as a whole. While no mark is final, the distribution is that of the provisional totals."""
    final = [mark for mark in marks.values() if mark.is_final]
    totals = [mark.total for mark in final or marks.values() if mark.total is not None]
    tens, grades = Counter(min(9, total // 10) for total in totals), Counter(mark.grade for mark in final)
    steps = [(f"{10 * ten} to under {10 * ten + 10}" if ten < 9 else "90 or more", tens[ten])
             for ten in range(9, -1, -1)]
    lists = {state: _having(state, plan, marks) for state in (ABSENT, EXCUSED)}
    return _page(
        "semester-class.html", plan, course=course, marks=marks, files=files, reasons=reasons, changes=changes,
        lists=lists, final=len(final), failed=sum(mark.passed is False for mark in final),
        mean=statistics.mean(totals) if totals else None, median=statistics.median(totals) if totals else None,
        totals=_bars(steps), grades=_bars([(name, grades[name]) for name, _ in plan.scale if final]),
        close=_close(plan, marks), works=_works(plan, marks),
        sources=[(work, source, rules, _sums_of_final(lines, work, course, scores))
                 for work, source, rules, lines in scores.sources],
    )
