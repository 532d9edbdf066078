"""The score of each piece of work: the sum of the marks of its sources. It decides nothing about these marks."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from fractions import Fraction

from dslab.marks.decisions.questions import ask
from dslab.marks.gradebook_rows import Settled
from dslab.marks.holds.doubt_kinds import KINDS, Effect
from dslab.marks.holds.doubts import Doubt, Doubts
from dslab.marks.holds.value import Excused, Final, Held, Outcome
from dslab.marks.text import points_text, some
from dslab.marks.uploads.comparison import ACCEPTED
from dslab.semester.deciders import check_works
from dslab.semester.folders import enter_accepted, join_pieces
from dslab.semester.late_days import Budget
from dslab.semester.people import Class
from dslab.semester.plan import Decision, Plan, Source, Work, name_in_sheet
from dslab.semester.platform import close_comparison, not_compared, table_beside_platform
from dslab.semester.sittings import Sitting, by_student, read_sitting
from dslab.semester.sources import ABSENT, EXCUSED, GRADED, OPEN, Filling, Read, exact, text_of
from dslab.semester.spending import spend_late_days

__all__ = ["DIFFERS", "Score", "Scores", "read_scores", "settle_folder", "text_of"]

DIFFERS = "differs on the platform"
_TOLD_IN_ORDER = ("excused", "until", "days", "new_total", "points")


@dataclass(slots=True)
class Score:
    """What a student has in a piece of work.

    Attributes:
        low, high: in per cent, what it can still become; both are its percentage once it is final.
        waits: the name of a source and a key of KINDS.
        said: sentences for the student.
        parts: of work that has several, the name and the state of each.
    """

    state: str
    points: Fraction = Fraction(0)
    most: Fraction = Fraction(0)
    low: Fraction = Fraction(0)
    high: Fraction = Fraction(0)
    waits: Sequence[tuple[str, str]] = ()
    said: Sequence[str] = ()
    parts: Sequence[tuple[str, str]] = ()

    @property
    def label(self) -> str:
        """The state as people read it."""
        return DIFFERS if {why for _, why in self.waits} == {"platform"} else self.state


@dataclass
class Scores:
    """A whole semester before it is weighted.

    Attributes:
        of: by work and student.
        bonuses: by student, the adjustments of the total.
        sources: each with its rules and the lines on how it was read.
        doubts: by the name of a work or of its part, and "" for the semester as a whole.
    """

    of: dict[Work, dict[int, Score]] = field(default_factory=dict)
    bonuses: dict[int, list[Decision]] = field(default_factory=dict)
    sources: list[tuple[Work, Source, str, list[str]]] = field(default_factory=list)
    doubts: dict[str, Doubts] = field(default_factory=lambda: defaultdict(Doubts))


def read_scores(plan: Plan, course: Class) -> Scores:
    """Reads one folder at a time, and keeps only the marks.

    Raises:
        GradebookError: a source or a decision can't be used.
    """
    scores = Scores(bonuses=by_student([one for one in plan.decisions if not one.works], course, []))
    sittings: dict[Work, Sitting] = {}
    budgets = spend_late_days(plan, course).budgets
    for pieces in plan.folders.values():
        settle_folder(plan, course, pieces, sittings, budgets)
        for read in _reads_of(pieces, sittings):
            read.forget_hand_ins()
    results = {}
    for work in plan.sittings:
        sitting = sittings.get(work) or read_sitting(plan, work, course, None, budgets)
        results[work] = {row: _score(sitting, row) for row in course.students}
        for source, read in zip(work.sources, sitting.reads, strict=True):
            if read.decider and "table" in source.section:
                ask(read.decider, read.marks)
            scores.sources.append((work, source, read.rules, read.lines))
            name = name_in_sheet(source, work)
            scores.doubts[name] = read.marks.doubts.moved({row: row for row in course.students})
        scores.doubts[work.name].extend(_on_sitting(plan, course, sitting, results[work]))
    for work in plan.works:
        scores.of[work] = results[work]
        for resit in work.sittings[1:]:
            scores.doubts[resit.name].extend(_listed(_on_resit(work, resit, results), course))
            for row, later in results[resit].items():
                if later.state in (GRADED, OPEN):
                    results[work][row] = _with_resit(results[work][row], later, resit)
    scores.doubts[""].extend(course.doubts.values())
    check_works(plan, course)
    return scores


def settle_folder(plan: Plan, course: Class, pieces: Sequence[tuple[Work, Source]], sittings: dict[Work, Sitting],
                  budgets: Mapping[Source, Budget], filling: Filling | None = None) -> tuple[Settled, Read] | None:
    """Complete the marks of one folder. `week`, `gradebook` and `semester` all take theirs from here.

    Args:
        sittings: those that were read for another folder. This one's are added.

    Returns:
        The marks for the folder's column, and the reading of its first piece; None if nothing is graded yet.
    """
    for work, _ in pieces:
        if work not in sittings:
            sittings[work] = read_sitting(plan, work, course, filling, budgets)
    reads = _reads_of(pieces, sittings)
    export, comparison = reads[0].export, reads[0].comparison
    if not export or not comparison:
        return None
    whole = join_pieces([read.marks for read in reads if isinstance(read.marks, Settled)])
    earlier = {(doubt.kind, doubt.detail) for doubt in whole.doubts}
    export.raise_doubts(whole)
    comparison.settle(whole)
    if not filling:
        comparison.check_newest()
        whole.doubts.extend([*close_comparison(comparison, export), *not_compared(pieces[0][1], course, comparison)])
    if len(reads) > 1:  # what was found about the column goes back to its pieces
        enter_accepted(reads, comparison.accepted)
        for doubt in (doubt for doubt in whole.doubts if (doubt.kind, doubt.detail) not in earlier):
            for read in reads if doubt.effect is Effect.HOLD else reads[:1]:
                read.marks.doubts.extend([doubt])
    for read in reads:
        read.accepted = comparison.accepted
        if read.decider:
            ask(read.decider, read.marks)
    return whole, reads[0]


def _reads_of(pieces: Sequence[tuple[Work, Source]], sittings: dict[Work, Sitting]) -> list[Read]:
    return [sittings[work].reads[work.sources.index(source)] for work, source in pieces]


def _with_resit(earlier: Score, later: Score, resit: Work) -> Score:
    """Return the score that counts after a resit. It is open as long as either sitting is."""
    def result(score: Score) -> str:
        return f"{text_of(score.points)} of {text_of(score.most)} points" if score.state == GRADED else score.label

    said = [*earlier.said, f"Before {resit.name}: {result(earlier)}.", f"{resit.name}: {result(later)}.", *later.said]
    if earlier.state == EXCUSED:
        return replace(later, said=said)
    if (cap := resit.section.number("cap")) is not None:
        later = replace(later, low=min(later.low, cap), high=min(later.high, cap))
        said.append(f"{resit.name} is capped at {text_of(cap)}%.")
    is_last = resit.section.text("counts") == "last"
    said.append(f"The {'later' if is_last else 'better'} result counts.")
    candidates = [later] if is_last else [later, earlier]
    counted, waits = max(candidates, key=lambda score: score.low), [*earlier.waits, *later.waits]
    return replace(counted, state=OPEN if waits else GRADED, high=max(score.high for score in candidates),
                   waits=waits, said=said)


def _score(sitting: Sitting, row: int) -> Score:
    """Add up a student's marks. The work is open if any of them is held."""
    if row in sitting.not_sat:
        return Score(ABSENT)
    marks = [read.marks.mark(row) for read in sitting.reads]
    counted = [(read, mark) for read, mark in zip(sitting.reads, marks, strict=True) if mark != Excused()]
    if not counted:
        excuses = [decision for decision in sitting.decisions.get(row, ()) if decision.kind == "excused"]
        said = [excuse.reason for excuse in excuses] or [said for part in sitting.parts(row) for said in part.said]
        return Score(EXCUSED, said=list(filter(None, said)))
    named = [(source.name, mark) for source, mark in zip(sitting.work.sources, marks, strict=True)]
    waits = [(name, reason) for name, mark in named if isinstance(mark, Held) for reason in mark.reasons]
    states = [(name, _state(mark)) for name, mark in named if len(named) > 1]
    points = sum((exact(mark.points) for _, mark in counted if isinstance(mark, Final)), Fraction(0))
    most = sum((read.points[row].most or Fraction(0) for read, _ in counted), Fraction(0))
    if any(reason != "unread" for _, reason in waits) or not most:
        return Score(OPEN, points, most, Fraction(0), Fraction(100), waits, _sentences(sitting, row), states)
    being_marked = [read for read, mark in counted if isinstance(mark, Held)]
    least = points + sum(read.points_so_far(row) for read in being_marked)
    unread = sum(read.points[row].unread for read in being_marked)
    state = OPEN if waits else GRADED if any(mark for _, mark in counted) else ABSENT
    return Score(state, points, most, 100 * least / most, 100 * (least + unread) / most, waits,
                 _sentences(sitting, row), states)


def _state(mark: Outcome | None) -> str:
    return {Final: GRADED, Held: OPEN, Excused: EXCUSED}[type(mark)] if mark else ABSENT


def _sentences(sitting: Sitting, row: int) -> list[str]:
    """Explain a score to the student: each part as it was graded, and then the decisions."""
    said, accepted = [], []
    decisions = sorted(sitting.decisions.get(row, ()), key=lambda one: _TOLD_IN_ORDER.index(one.kind))
    has_new_total = any(decision.kind == "new_total" for decision in decisions)
    replaced = []  # by part, whether a total has replaced the semester file's adjustments
    for source, read in zip(sitting.work.sources, sitting.reads, strict=True):
        part, mark = read.points[row], read.marks.mark(row)
        replaced.append(row in read.accepted or bool(read.decider and row in read.decider.totals))
        explanation = [] if has_new_total or replaced[-1] else list(part.said)
        sentences = [mark.for_student] if isinstance(mark, Held) else explanation
        if len(sitting.reads) > 1:
            points = f"{text_of(part.points)} of {text_of(part.most or Fraction(0))} points."
            first = {EXCUSED: ["excused."], OPEN: [], ABSENT: [f"not handed in, {points}"], GRADED: [points]}
            sentences = [" ".join([f"{source.name}:", *first[_state(mark)], *sentences])]
        said += sentences
        if read.decider and (answer := read.decider.totals.get(row)) and isinstance(mark, Final):
            part_name = f"{source.name}: " if len(sitting.reads) > 1 else ""
            accepted.append(f"{part_name}Points set to {points_text(answer.points())}. {answer.row['remark']}".strip())
        if row in read.accepted and isinstance(mark, Final):
            accepted.append(f"{source.name}: {points_text(read.accepted[row])} points. {ACCEPTED}")
    for decision in decisions:
        if all(replaced) and decision.kind in ("new_total", "points"):
            continue
        if decision.kind == "new_total":
            said.append(f"Points set to {text_of(decision.amount)}. {decision.reason}")
        elif decision.kind == "points":
            change = "deducted" if decision.amount < 0 else "added"
            said.append(f"Points {change}: {text_of(abs(decision.amount))}. {decision.reason}")
        elif decision.kind != "excused" and decision.reason:
            said.append(f"Extension: {decision.reason}")
    return said + accepted


def _listed(found: Iterable[tuple[str, str, int]], course: Class) -> list[Doubt]:
    """Join the students who have the same kind of doubt in the same words."""
    rows = defaultdict(list)
    for kind, words, row in found:
        rows[kind, words].append(row)
    return [Doubt(kind, tuple(who), f"{some(map(course.shown, who), 40)}: {words}.")
            for (kind, words), who in rows.items()]


def _on_sitting(plan: Plan, course: Class, sitting: Sitting, results: dict[int, Score]) -> Iterator[Doubt]:
    """Yield the information about a piece of work as a whole."""
    work, reads = sitting.work, sitting.reads
    for decision in plan.decisions if not any(read.has_deadline for read in reads) else ():
        if work in decision.works and decision.kind in ("until", "days"):
            yield Doubt("rule", (), f"{decision.section.where}: this work has no `due` date, so the extension has no "
                                    "effect.")
    found = [(kind, words, row) for row, score in results.items() for kind, words in _oddities(sitting, row, score)]
    if not any(read.comparison and read.comparison.uploads.platform == "canvas" for read in reads):
        found += [("excused", "excused in the class list, which has no effect; add an [[excused]] entry", row)
                  for row in sorted(course.excused(course.book, work.name)) if results[row].state != EXCUSED]
    yield from _listed(found, course)
    if all("table" in source.section for source in work.sources):
        points = {row: text_of(score.points) for row, score in results.items() if score.state == GRADED}
        yield from table_beside_platform(work.name, course, points)


def _on_resit(work: Work, resit: Work, results: dict[Work, dict[int, Score]]) -> Iterator[tuple[str, str, int]]:
    for row in (row for row, earlier in results[work].items() if earlier.state == EXCUSED):
        has_sat = results[resit][row].state in (GRADED, OPEN)
        if has_sat and "cap" in resit.section:
            yield "resit", "excused from the earlier sitting, so this is a first attempt and `cap` does not apply", row
        elif not has_sat and not resit.resit:
            yield "resit", f"excused from {work.name} and did not take the resit, so neither counts", row


def _oddities(sitting: Sitting, row: int, score: Score) -> list[tuple[str, str]]:
    """Return the kind and the words of whatever follows from the rules, but may surprise the instructor."""
    work, parts = sitting.work, sitting.parts(row)
    kinds = {decision.kind for decision in sitting.decisions.get(row, ())}
    if row in sitting.not_sat:
        words = "named in the file, but with no result for this sitting, so the earlier result stands"
        return [("resit", words)] if row in sitting.registered or "points" in kinds else []
    is_excused, is_absent = score.state == EXCUSED, score.state == ABSENT
    has_total = "new_total" in kinds or any(read.decider and row in read.decider.totals for read in sitting.reads)
    odd = {
        ("excused", "excused, so the points for the hand-in do not count"):
            is_excused and any(part.points for part in parts),
        ("excused", "excused, so an adjustment does not count"): is_excused and kinds & {"points", "new_total"},
        ("excused", "excused, so the minimum does not apply"):
            is_excused and work.minimum is not None and not work.resit,
        ("rule", "an extension was granted, but there is no hand-in, so this work counts as 0"):
            is_absent and kinds & {"until", "days"},
        ("rule", "points were awarded without a hand-in, and they count"): score.state == GRADED and score.points > 0
        and not has_total and not any(part.took_part or row in read.accepted
                                      for part, read in zip(parts, sitting.reads, strict=True)),
        ("resit", "not listed under its `students`, but the result still counts"):
            sitting.registered and row not in sitting.registered,
        ("rule", "no exam was received, which counts as 0; make sure that none was lost"):
            is_absent and any(read.is_exam for read in sitting.reads),
    }
    for reason in sorted({reason for read in sitting.reads for reason in read.overruled.get(row, ())}):
        odd["rule", f"an adjustment has settled the mark, although {KINDS[reason].cause}"] = not is_excused
    return [found for found, applies in odd.items() if applies]
