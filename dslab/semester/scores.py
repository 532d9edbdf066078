"""The points of each piece of work: the sum of its sources, with the excuses and adjustments of the file."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from fractions import Fraction

from dslab.marks.gradebook_rows import Settled
from dslab.marks.platforms.headings import key
from dslab.marks.text import points_text, some
from dslab.marks.uploads.comparison import ACCEPTED
from dslab.outputs import is_same
from dslab.semester.folders import enter_decisions, join_pieces
from dslab.semester.people import Class
from dslab.semester.plan import Decision, Plan, Source, Work, quoted
from dslab.semester.platform import close_comparison, not_compared, table_beside_platform
from dslab.semester.sources import ABSENT, DOUBTS, EXCUSED, GRADED, OPEN, WHY, Filling, Points, Read, exact, read_source

DIFFERS = "differs on the platform"
_TWICE = "an adjustment is the same size as a mark or a late penalty, and both count"


def text_of(number: Fraction) -> str:
    """Points as a person writes them."""
    return points_text(float(number))


@dataclass(slots=True)
class Score:
    """What a student has in a piece of work.

    Attributes:
        low, high: in per cent, what it can still become; both are its percentage once it is final.
        waits: the name of a source and a key of WHY.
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
        notes: what the instructor should look at.
        reads: the folders that were read, until `settle_folder` takes them.
    """

    of: dict[Work, dict[int, Score]] = field(default_factory=dict)
    bonuses: dict[int, list[Decision]] = field(default_factory=dict)
    sources: list[tuple[Work, Source, str, list[str]]] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    reads: dict[Source, Read] = field(default_factory=dict)


def read_scores(plan: Plan, course: Class) -> Scores:
    """Reads one folder at a time, and keeps only the points.

    Raises:
        GradebookError: a source or a decision can't be used.
    """
    scores = Scores(bonuses=_by_student([one for one in plan.decisions if not one.works], course, []))
    for pieces in plan.folders.values():
        if found := settle_folder(plan, course, pieces, scores):
            settled, read = found
            assert read.export and read.comparison
            source = pieces[0][1]
            notes = [*close_comparison(read.comparison, read.export), *not_compared(source, course, read.comparison)]
            scores.notes += [f"{source.name}: {note}" for note in notes]
            scores.notes += [f"{pieces[0][0].name}: {note}" for note in read.export.stale_marks(settled)]
    for work in plan.sittings:
        if work not in scores.of:
            scores.of[work] = _read_work(plan, work, course, scores)
        if all("table" in source.section for source in work.sources):
            points = {row: text_of(score.points) for row, score in scores.of[work].items() if score.state == GRADED}
            scores.notes += [f"{work.name}: {note}" for note in table_beside_platform(work.name, course, points)]
    scores.notes += course.notes.values()
    sittings, scores.of = scores.of, {}
    for work in plan.works:
        scores.of[work] = results = sittings[work]
        for resit in work.sittings[1:]:
            odd = defaultdict(list)
            for row, later in sittings[resit].items():
                if later.state in (GRADED, OPEN):
                    if results[row].state == EXCUSED and "cap" in resit.section:
                        odd["excused from the earlier sitting, "
                            "so this is a first attempt and `cap` does not apply"].append(course.shown(row))
                    results[row] = _with_resit(results[row], later, resit)
                elif results[row].state == EXCUSED and not resit.resit:
                    odd[f"excused from {work.name} and did not take the resit, so neither counts"].append(
                        course.shown(row)
                    )
            scores.notes += [f"{resit.name}: {some(who, 40)}: {words}." for words, who in odd.items()]
    return scores


def settle_folder(plan: Plan, course: Class, pieces: Sequence[tuple[Work, Source]], scores: Scores,
                  filling: Filling | None = None) -> tuple[Settled, Read] | None:
    """Calculate the work that counts one folder. `week`, `gradebook` and `semester` all take their points from here.

    Returns:
        The points for the folder's column, and the reading of its first piece; None if nothing is graded yet.
    """
    for work, _ in pieces:
        if work not in scores.of:
            scores.of[work] = _read_work(plan, work, course, scores, filling)
    reads = [scores.reads.pop(source) for _, source in pieces]
    settled = [read.settled for read in reads if read.settled]
    if not settled or not (comparison := reads[0].comparison):
        return None
    shares = [(piece.points, piece.most or 0, set(piece.excused)) for piece in settled]
    comparison.settle(whole := join_pieces(settled))
    if not filling:
        comparison.check_newest()
    for row in comparison.accepted.keys() & course.students.keys():
        counted = [(work, source, exact(points.get(row, 0)), exact(most))
                   for (work, source), (points, most, excused) in zip(pieces, shares, strict=True)
                   if row not in excused]
        _accept(exact(comparison.accepted[row]), row, counted, scores)
    for row in comparison.unsettled.keys() & course.students.keys():
        for work, source in pieces:
            score = scores.of[work][row]
            score.state, score.low, score.high = OPEN, Fraction(0), Fraction(100)
            score.waits, score.said = [*score.waits, (source.name, "platform")], [*score.said, WHY["platform"][0]]
    return whole, reads[0]


def _accept(accepted: Fraction, row: int, pieces: Sequence[tuple[Work, Source, Fraction, Fraction]],
            scores: Scores) -> None:
    """Count the platform's mark for a folder. Its pieces, each with points and maximum, fill or empty in order."""
    left = accepted - sum(points for _, _, points, _ in pieces)
    for work, source, points, most in pieces:
        change = left if source is pieces[-1][1] else max(-points, min(left, max(Fraction(0), most - points)))
        left -= change
        score = scores.of[work][row]
        ended = {WHY[why][0] for name, why in score.waits if name == source.name}
        score.waits = [(name, why) for name, why in score.waits if name != source.name]
        score.said = [*(said for said in score.said if said not in ended),
                      f"{source.name}: {text_of(accepted)} points. {ACCEPTED}"]
        score.points = score.points + change if len(work.sources) > 1 else points + change
        score.most = score.most or most
        if score.waits or not score.most:
            score.low, score.high = Fraction(0), Fraction(100)
        else:
            score.state = GRADED
            score.low = score.high = 100 * score.points / score.most


def _read_work(plan: Plan, work: Work, course: Class, scores: Scores,
               filling: Filling | None = None) -> dict[int, Score]:
    """Return each student's score in one sitting, and add its sources and notes to `scores`."""
    teams, decisions = course.teams(work.section), [decision for decision in plan.decisions if work in decision.works]
    for source in work.sources:
        is_filled = filling and is_same(filling.export.folder, source.path)
        scores.reads[source] = read_source(source, work, course, teams, decisions, filling if is_filled else None)
    reads = [scores.reads[source] for source in work.sources]
    by_student, notes = _by_student(decisions, course, reads), []
    for source, read in zip(work.sources, reads, strict=True):
        notes += [f"{source.name}: " * (len(reads) > 1) + note for note in read.notes]
        scores.sources.append((work, source, read.rules, read.lines))
    if not any(read.has_deadline for read in reads):
        notes += [f"{decision.section.where}: this work has no `due` date, so the extension has no effect."
                  for decision in decisions if decision.kind in ("until", "days")]
    registered = set(course.named(work.section.texts("students"), work.section))
    results, odd = {}, defaultdict(list)
    for row in course.students:
        parts, theirs = [read.points[row] for read in reads], by_student.get(row, [])
        if "resit_of" in work.section and not _may_have_sat(work, parts, theirs, row in registered):
            results[row] = Score(ABSENT)
            if row in registered or any(decision.kind == "points" for decision in theirs):
                odd["named in the file, but with no result for this sitting, so the earlier result stands"].append(
                    course.shown(row)
                )
            continue
        results[row] = score = _score(work, parts, theirs)
        for words in _oddities(work, score, parts, theirs):
            odd[words].append(course.shown(row))
        if registered and row not in registered:
            odd["not listed under its `students`, but the result still counts"].append(course.shown(row))
        if score.state == ABSENT and any(read.is_exam for read in reads):
            odd["no exam was received, which counts as 0; make sure that none was lost"].append(course.shown(row))
        if teams and row not in teams and score.state == ABSENT:
            odd["not in any of the `teams`, and there is no hand-in, so this work counts as 0"].append(
                course.shown(row)
            )
    for row in sorted(course.excused(course.book, work.name)):
        is_compared = any(read.comparison and read.comparison.uploads.platform == "canvas" for read in reads)
        if results[row].state != EXCUSED and not is_compared:
            odd["excused in the class list, which has no effect; add an [[excused]] entry"].append(course.shown(row))
    sat = {row: theirs for row, theirs in by_student.items() if results[row].state != ABSENT}
    enter_decisions(reads, sat, {row for row in sat if results[row].state == OPEN})
    for read in reads:
        if read.settled:
            read.settled.notes += [f"{student}: {_TWICE}." for student in odd.get(_TWICE, ())]
    notes += [f"{some(who, 40)}: {words}." for words, who in odd.items()]
    scores.notes += [f"{work.name}: {note}" for note in notes]
    return results


def _may_have_sat(resit: Work, parts: Sequence[Points], decisions: Sequence[Decision], is_registered: bool) -> bool:
    """Tell whether a student has a result in a resit, or may still get one."""
    if any(part.took_part for part in parts) or any(decision.kind == "new_total" for decision in decisions):
        return True
    waits = {why for part in parts for why in part.waits}
    if "students" in resit.section:
        return is_registered and bool(waits)
    return bool(waits - {"cell", "unassigned"})  # a table lists those who sat it, and Canvas those who may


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


def _by_student(decisions: Sequence[Decision], course: Class, reads: Sequence[Read]) -> dict[int, list[Decision]]:
    found: dict[int, list[Decision]] = defaultdict(list)
    for one in decisions:
        rows = course.named(one.section.texts("student"), one.section)
        for team in one.section.texts("team"):
            members = [row for read in reads for row in read.teams[team]]
            is_known = members or key(team) in course.left_teams
            if not is_known and any(next(iter(read.points.values())).most for read in reads):
                raise one.section.error(f"this work has no team {quoted(team)}; write its name as it appears in "
                                        "`teams`")
            rows += members
        for row in dict.fromkeys(rows):
            for other in found[row]:
                if one.kind == other.kind == "new_total" or one.kind in ("points", "percent") and (
                        (one.kind, one.amount, one.reason) == (other.kind, other.amount, other.reason)):
                    raise one.section.error(f"{quoted(course.shown(row))} already has such an entry in "
                                            f"{other.section.where}; keep one"
                                            + ", or give different reasons" * (one.kind != "new_total"))
            found[row].append(one)
    return dict(found)


def _settles(adjustment: Decision, why: str, work: Work) -> bool:
    """Tell whether an adjustment is about a doubt. One of 0 points has no other purpose, but a bonus may have."""
    if not adjustment.amount:
        return why in DOUBTS and why != "whose"
    named = [*adjustment.section.texts("student"), *adjustment.section.texts("team")]
    is_remedy = why in ("problem", "whole", "lost") or why == "time" and adjustment.amount < 0
    return is_remedy and len(named) == 1 and (len(work.sources) == 1 or why == "whole")


def _score(work: Work, parts: Sequence[Points], decisions: Sequence[Decision]) -> Score:
    """Adjustments come after all other rules: first a new total, then points."""
    if excuses := [one for one in decisions if one.kind == "excused"]:
        return Score(EXCUSED, said=[one.reason for one in excuses if one.reason])
    counted = [(source, part) for source, part in zip(work.sources, parts, strict=True) if part.state != EXCUSED]
    if not counted:
        return Score(EXCUSED, said=[said for part in parts for said in part.said])
    adjustments = sorted((one for one in decisions if one.kind in ("new_total", "points")), key=lambda one: one.kind)
    is_set = any(one.kind == "new_total" for one in adjustments) and all(part.most for _, part in counted)
    waits = [(source.name, why) for source, part in counted for why in part.waits
             if not is_set and not any(_settles(adjustment, why, work) for adjustment in adjustments)]
    points = sum((part.points for _, part in counted), Fraction(0))
    most = sum((part.most or Fraction(0) for _, part in counted), Fraction(0))
    said = _sentences(work, parts, waits)
    said += [f"Extension: {one.reason}" for one in decisions if one.kind in ("until", "days") and one.reason]
    for one in adjustments:
        points = one.amount if one.kind == "new_total" else points + one.amount
        said.append((f"Points set to {text_of(one.amount)}" if one.kind == "new_total" else
                     f"Points {'deducted' if one.amount < 0 else 'added'}: {text_of(abs(one.amount))}")
                    + f". {one.reason}")
    points = max(Fraction(0), points)
    states = [(source.name, part.state) for source, part in zip(work.sources, parts, strict=True) if len(parts) > 1]
    if any(why != "unread" for _, why in waits):
        return Score(OPEN, points, most, Fraction(0), Fraction(100), waits, said, states)
    unread = sum(part.unread for _, part in counted) if waits else 0
    is_absent = not adjustments and all(part.state == ABSENT for _, part in counted)
    return Score(OPEN if waits else ABSENT if is_absent else GRADED, points, most, 100 * points / most,
                 100 * (points + unread) / most, waits, said, states)


def _sentences(work: Work, parts: Sequence[Points], waits: Sequence[tuple[str, str]]) -> list[str]:
    if len(parts) == 1:
        return [*parts[0].said, *(WHY[why][0] for _, why in waits)]
    said = []
    for source, part in zip(work.sources, parts, strict=True):
        whys = [WHY[why][0] for why in part.waits if (source.name, why) in waits]
        points = f"{text_of(part.points)} of {text_of(part.most or Fraction(0))} points"
        first = ("" if whys else "excused." if part.state == EXCUSED
                 else f"not handed in, {points}." if part.state == ABSENT else f"{points}.")
        said.append(" ".join(filter(None, [f"{source.name}:", first, *part.said, *whys])))
    return said


def _oddities(work: Work, score: Score, parts: Sequence[Points], decisions: Sequence[Decision]) -> list[str]:
    """What may be meant, or may be a slip."""
    kinds, changes = {one.kind for one in decisions}, {change for part in parts for change in part.changes}
    is_excused = score.state == EXCUSED
    odd = {
        "the points exceed the maximum, but still count": score.low > 100 or any(
            part.most and part.points > part.most for part in parts) and not is_excused and "new_total" not in kinds,
        "excused, so the points for the hand-in do not count": is_excused and any(part.points for part in parts),
        "excused, so an adjustment does not count": is_excused and bool(kinds & {"points", "new_total"}),
        "excused, so the minimum does not apply": is_excused and work.minimum is not None and not work.resit,
        "no hand-in, and not in the platform's table for this work; unless you excuse them for joining late, it counts "
        "as 0": not is_excused and any(part.state == ABSENT and part.is_unlisted for part in parts),
        "an extension was granted, but there is no hand-in, so this work counts as 0":
            score.state == ABSENT and bool(kinds & {"until", "days"}),
        _TWICE: not is_excused and any(
            one.kind == "points" and one.amount in changes for one in decisions),
        "points were awarded without a hand-in, and they count": score.state == GRADED and score.points > 0
        and "new_total" not in kinds and not any(part.took_part for part in parts),
    }
    ended = {why for part in parts for why in part.waits} - {why for _, why in score.waits}
    for why in sorted(ended):
        odd[f"an adjustment has settled the mark, although {WHY[why][1].partition(';')[0]}"] = not is_excused
    return [words for words, holds in odd.items() if holds]
