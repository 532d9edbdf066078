"""Each student's points in one folder of reports or one table. The folder is only read."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from fractions import Fraction
from math import inf
from typing import Any, NamedTuple, cast

from dslab.marks.assignment import total
from dslab.marks.decisions.decider import Decider
from dslab.marks.export_record import Export, unrecorded
from dslab.marks.feedback_text import adjustments
from dslab.marks.gradebook_rows import Rules, Settled
from dslab.marks.holds.class_holds import (
    hand_ins_by_row,
    has_left,
    has_result,
    lacking_work,
    raise_unassigned,
    to_identify,
)
from dslab.marks.holds.doubts import Doubt, Doubts
from dslab.marks.holds.value import Outcome, mark_of, reasons_in
from dslab.marks.lateness import with_penalty
from dslab.marks.manual_marks import Mark
from dslab.marks.mark_tables import read_points
from dslab.marks.overrides import with_entries
from dslab.marks.platforms.columns import platform_of
from dslab.marks.platforms.headings import key, number_of
from dslab.marks.platforms.lists import Listing, Target
from dslab.marks.platforms.origins import platforms_name
from dslab.marks.platforms.roster import Roster, fit_of_headings
from dslab.marks.platforms.tables import GradebookError, read_rows
from dslab.marks.platforms.times import time_text
from dslab.marks.reports import read_results
from dslab.marks.results import MACHINE, NO_TEXT, Entry, by_hand, unmarked, without_hand_in
from dslab.marks.text import points_text, some
from dslab.marks.uploads.comparison import Comparison
from dslab.marks.uploads.download import Download
from dslab.marks.uploads.record import is_other_worksheet, uploads_of
from dslab.semester.deciders import for_reports, for_table
from dslab.semester.late_days import Budget, hold_uncertain, require_times, tell_balances
from dslab.semester.people import Class, People, roster_in, told_at
from dslab.semester.plan import Decision, Source, Work, nearest, quoted
from dslab.semester.platform import downloads, read_rulings
from dslab.semester.rules import join_rules
from dslab.semester.teams import FormerTeams

Data = dict[str, Any]
GRADED, ABSENT, EXCUSED, OPEN = "graded", "not handed in", "excused", "not graded yet"


def exact(points: float) -> Fraction:
    """Points as they are written, so 0.1 is a tenth."""
    return Fraction(points_text(points))


def text_of(number: Fraction) -> str:
    """Points as a person writes them."""
    return points_text(float(number))


@dataclass(slots=True)
class Points:
    """What a student has in one source, before the file's excuses and adjustments. It explains a mark, but is none.

    Attributes:
        most: None as long as nothing is graded.
        unread: the points that written answers may still bring.
        changes: each sum that a rule has added or taken off.
        said: sentences for the student, which name nobody else.
        took_part: there is a hand-in, a total or a row in the table of points.
    """

    state: str
    points: Fraction = Fraction(0)
    most: Fraction | None = None
    unread: Fraction = Fraction(0)
    changes: tuple[Fraction, ...] = ()
    said: tuple[str, ...] = ()
    took_part: bool = False


def _only(points: float) -> Entry:
    return without_hand_in(0) | {"points": points}


@dataclass
class Tally:
    """The marks of a source without hand-ins, such as a table of points. Its attributes are those of `Settled`."""

    counted: dict[int, Entry] = field(default_factory=dict)
    excused: set[int] = field(default_factory=set)
    doubts: Doubts = field(default_factory=Doubts)

    def mark(self, row: int) -> Outcome | None:
        """As `Settled.mark`."""
        return mark_of(self.counted.get(row), self.doubts.holding(row), row in self.excused)

    def amend(self, marks: Mapping[int, Sequence[Data]], excused: Collection[int] = ()) -> None:
        """As `Settled.amend`."""
        self.excused.update(excused)
        for row, entries in marks.items():
            self.counted[row] = with_entries(self.counted.get(row, without_hand_in(0)), entries)
        self.doubts.lift({*excused, *(row for row in marks if self.counted[row].get("total_by_hand"))})


@dataclass
class Read:
    """One source, read for the class.

    Attributes:
        marks: in the rows of `people`. Of a folder of reports, they have only the exercises that count.
        teams: the members of those that a decision names.
        rules: as the instructor's page shows them.
        lines: how its tables were read, and each change of points.
        overruled: by student, the holds that an adjustment has ended.
        accepted: by student, the platform's points that count for the whole folder.
        book: the platform's table that `people` have.
        decider: None as long as nothing is graded.
    """

    points: dict[int, Points]
    people: People
    marks: Settled | Tally
    teams: dict[str, list[int]] = field(default_factory=dict)
    rules: str = ""
    lines: list[str] = field(default_factory=list)
    overruled: dict[int, tuple[str, ...]] = field(default_factory=dict)
    accepted: Mapping[int, float] = field(default_factory=dict)
    has_deadline: bool = False
    is_exam: bool = False
    export: Export | None = None
    book: Roster | None = None
    comparison: Comparison | None = None
    decider: Decider | None = None

    def points_so_far(self, row: int) -> Fraction:
        """Return a student's points, even if they are held."""
        return exact(self.marks.counted.get(row, without_hand_in(0))["points"])

    def forget_hand_ins(self) -> None:
        """Keep only the marks, so that a semester has one folder in memory at a time."""
        counted = {row: _only(hand_in["points"]) for row, hand_in in self.marks.counted.items()}
        self.marks, self.export = Tally(counted, self.marks.excused, self.marks.doubts), None


class Filling(NamedTuple):
    """An export under way, which takes the place of the folder's last one."""

    export: Export
    column: str
    download: Download


def read_source(source: Source, work: Work, course: Class, teams: Mapping[int, str],
                decisions: Sequence[Decision], filling: Filling | None = None, budget: Budget | None = None) -> Read:
    """The points of the class. Of the work's `decisions`, the extensions are applied here.

    Raises:
        GradebookError: the source or one of its rules can't be used.
    """
    named = {name for one in decisions for name in one.section.texts("team")}
    if "table" in source.section and source.path.exists():
        with told_at(source.section):
            read = _from_table(source, work, course, course.for_assignment(None, teams))
        read.decider = for_table(source, work, course, read.people)
    elif not (source.path / "results.json").exists():
        read = _ungraded(course, course.for_assignment(None, teams))
        read.has_deadline = bool(source.due)
    else:
        reports = _Reports(source, work, course, teams, decisions, filling, budget)
        read = reports.read()
        read.export, read.book = reports.export, reports.book
        read.has_deadline, read.comparison = bool(reports.deadline), reports.comparison
        read.decider = reports.decider if reports.raw else None
        read.is_exam = reports.is_exam
    people = read.people
    read.teams = {name: [row for row in people.find([name], ["group"]) if row <= people.size] for name in named}
    return read


def _ungraded(course: Class, people: People, marks: Settled | None = None) -> Read:
    read = Read(dict.fromkeys(course.students, Points(OPEN)), people, marks or Tally())
    read.marks.doubts.lift(course.students)
    read.marks.doubts.raise_doubt("reports", course.students)
    return read


def _from_table(source: Source, work: Work, course: Class, people: People) -> Read:
    """A member's own points go before the team's row, and a member's bonus or deduction comes on top of it."""
    def students(target: Target) -> list[int]:
        return [target.row] if target.row else people.find(target.hand_ins, ["group"])

    most, name = source.section.number("max_points"), str(source.path)
    if not most:
        raise source.section.error("`max_points` is 0; set it to the points for a perfect result")
    rows, scope = read_rows(source.path, fit_of_headings), course.scope(people, work.name)
    marks, lines, on_table = read_points(name, rows, scope, float(most), source.section.text("column"))
    tally = Tally(doubts=Doubts(doubt.for_roster(students) for doubt in on_table))
    seen: dict[object, str] = {}
    by_student: dict[int, list[Mark]] = defaultdict(list)
    for mark in sorted(marks, key=lambda mark: (mark.target.row is not None, mark.kind != "total")):
        if seen.setdefault(mark.target.row or key(mark.student), mark.where) != mark.where:
            raise GradebookError(f"{mark.where}: {quoted(mark.student)} appears in more than one row; keep one")
        for row in students(mark.target):
            if mark.kind == "total" and any(team.kind != "total" and team.points for team in by_student[row]):
                detail = f"{mark.where}: the team's bonus or deduction does not count here; repeat it in this row."
                tally.doubts.raise_doubt("table", [row], detail)
            by_student[row] = [mark] if mark.kind in ("total", "excused") else [*by_student[row], mark]
    points = {row: _sum_of(by_student[row], most) for row in course.students}
    if "resit_of" in work.section:  # a row without points says that the student sat it
        table = Listing(name, rows, scope, number_of)
        for number in table.rows:
            try:
                for row in students(table.whom(number)[1]):
                    points[row].took_part = True
            except GradebookError as error:
                tally.doubts.raise_doubt("outsider", (), f"{error}.")
    tally.counted = {row: _only(float(part.points)) for row, part in points.items() if part.state == GRADED}
    if empty := [row for row, part in points.items() if part.state == OPEN]:
        tally.doubts.raise_doubt("cell", empty)
    highest = float(most) + work.extra_points
    if high := [row for row in tally.counted if any(mark.points > highest for mark in by_student[row])]:
        tally.doubts.raise_doubt("too-high", high)
    tally.excused = {row for row, part in points.items() if part.state == EXCUSED}
    return Read(points, people, tally, lines=lines)


def _sum_of(marks: Sequence[Mark], most: Fraction) -> Points:
    """Add up a student's marks in a table. Without the points earned, a bonus leaves the work open."""
    kinds, said = {mark.kind for mark in marks}, [mark.remark for mark in marks if mark.remark]
    if "excused" in kinds:
        return Points(EXCUSED, most=most, said=tuple(said))
    if "total" not in kinds:
        return Points(OPEN, most=most)
    changes = tuple(exact(mark.points) for mark in marks[1:] if mark.points)
    said += [f"Points {'deducted' if change < 0 else 'added'}: {float(abs(change)):g}." for change in changes]
    points = max(Fraction(0), exact(marks[0].points) + sum(changes))
    return Points(GRADED, points, most, changes=changes, said=tuple(said), took_part=True)


def _is_whole(hand_in: Data) -> bool:
    most, checks = hand_in.get("max_points"), hand_in.get("checks", [])
    return (isinstance(most, int | float) and 0 < most < inf and 0 <= hand_in["points"] < inf
            and isinstance(checks, list))


def _elective(check: Data) -> Data:
    """A check that counts for nothing, so that nobody has to mark it."""
    marked = {"remark": ""} if by_hand(check) else {}
    return marked | check | {"elective": True, "points": 0, "max_points": 0}


def _without_paper(hand_in: Data) -> Data:
    """An exam that nobody wrote on paper: a blank answer earns 0, and a student without a notebook was absent."""
    if "on_paper" in hand_in:
        return hand_in | {"no_paper": True}
    checks = []
    for check in hand_in.get("checks", ()):
        is_blank = by_hand(check) and check.get("version") == NO_TEXT and not check.get("sketches")
        checks.append(check | {"remark": ""} if is_blank else check)
    return hand_in | {"checks": checks}


class _Reports:
    """A folder of reports, settled by the file's rules and those that an earlier edition saved."""

    def __init__(self, source: Source, work: Work, course: Class, teams: Mapping[int, str],
                 decisions: Sequence[Decision], filling: Filling | None, budget: Budget | None) -> None:
        self.source, self.section, self.course, self.is_exported = source, source.section, course, bool(filling)
        with told_at(self.section):
            assignment, results, waiting = read_results(source.path)
            self.export = filling.export if filling else Export(source.path, "all" in self.section.texts("drop"))
            self.doubts = join_rules(source, self.export)
            column = filling.column if filling else self.export.last.get("column", work.name)
            self.book, excused = self._book(filling)
            rules = self.export.to_apply(assignment, column)
        self.raw = {one["name"]: one for one in results}
        if not all(map(_is_whole, results)):
            raise self.section.error(f"the results in {source.path} are damaged or are not worth any points; grade the "
                                     "hand-ins again, or remove this work if all of it is elective")
        self.chosen = self._chosen(results)
        if not self.section.get("paper", bool, default=True):
            results = list(map(_without_paper, results))
        results += [one | {"points": 0, "problem": MACHINE} for one in waiting]
        self.is_exam = any("exam" in hand_in for hand_in in results)
        self.has_moodle_groups = bool(self.book and self.book.has_group_submissions)
        if "teams" not in work.section and (self.is_exam or self.has_moodle_groups):
            teams = {}  # those at the top of the file do not apply
        self.people = course.for_assignment(self.book, teams)
        self.comparison = self._comparison([column] * bool(filling or self.export.last) + [source.name], filling)
        excused |= self.comparison.excused
        self.people.has_teams = bool(teams) or "teams" in work.section
        self.people.owners = self._owners([one["name"] for one in results])
        rules = self._extended(replace(rules, names=(*rules.names, work.name)), decisions, len(work.sources) > 1)
        rules = replace(rules, expects_deadline=course.has_late_penalty, extra_points=work.extra_points)
        # A stored file must open, and does not say how old a rule is. So an unclear one holds marks and stops nothing.
        if not filling:
            rules = replace(rules, new_tables=())
        if rules.deadline and source.due_doubts:
            rules = replace(rules, deadline=replace(rules.deadline, doubts=source.due_doubts))
        self.deadline, self.budget = rules.deadline, budget
        if budget:
            rules = replace(rules, late_days={row: budget.left(row).most for row in self.people.students})
        with told_at(self.section):
            self.decider = for_reports(source, work, course, self.people, self.export)
            self.settled = self.decider.settle(cast("list[Entry]", results), rules, excused)
            if budget:
                require_times(self.settled)
        self.settled.doubts.extend(self.doubts)
        self._hold_unclear_extensions(decisions)
        self._hold_changed_teams(work, decisions)
        made_up = tuple(f'{decision.section.where}: read "' for decision in decisions)  # the tables of `_extended`
        self.settled.lines = [line for line in self.settled.lines if not line.startswith(made_up)]

    def _inform(self, detail: str) -> None:
        self.doubts.append(Doubt("rule", (), detail))

    def _students(self, decision: Decision) -> list[int]:
        rows = self.course.named(decision.section.texts("student"), decision.section)
        return rows + [row for name in decision.section.texts("team") for row in self.people.find([name], ["group"])]

    def _comparison(self, names: Sequence[str], filling: Filling | None) -> Comparison:
        """What the platform has, with the file's rulings on it."""
        uploads, filled = uploads_of(self.export, self.people), None
        uploads.is_foreign = bool(self.book and is_other_worksheet(self.book, list(self.raw.values())))
        if filling:
            book = filling.download.book
            rows = self.people.own_rows if book is self.book else self.course.rows_of(book)
            filled = filling.download._replace(rows=rows)
        uploads.read(downloads(self.section, self.course, self.people, self.export, names, self.book), filled)
        where = f"Below the `reports` line of {quoted(self.source.name)} in the semester file"
        return Comparison(uploads, read_rulings(self.section, self.course, self.people, where))

    def _book(self, filling: Filling | None) -> tuple[Roster | None, set[int]]:
        """The platform's table for this assignment, and whom its `worksheet` calls excused."""
        book: Roster | None = None
        excused, last = set(), self.export.last
        if filling:
            book = filling.download.book
        elif "semester" in last or (last and "all" not in self.section.texts("drop")):
            book = roster_in(read_rows(self.source.path / last["gradebook"]["copy"], fit_of_headings))
        if book and "raw_score" in book.headings:  # a copy of grades.csv, whose rows are hand-ins
            book = None
        if path := self.section.path("worksheet"):
            if not (filling.download.book.participants if filling else self.export.is_superseded(path)):
                if not (named := roster_in(read_rows(path, fit_of_headings))):
                    raise GradebookError(f"{path}: no column identifies the students; download the grading worksheet "
                                         "again")
                book = book if book and book.rows == named.rows else named
                self.export.note_worksheet(path)
            excused |= self.course.excused(book, None) if book and book.participants else set()
        if book and book.is_blind:
            self._inform("the worksheet hides the students' names; reveal their identities in Moodle, download it "
                         "again, and name that file under `worksheet`.")
        return book, excused

    def _chosen(self, results: Sequence[Data]) -> set[str]:
        """The ids of the checks that count; none if all do."""
        checks = {check["id"]: check.get("exercise", "") for one in results for check in one.get("checks", ())}
        chosen: set[str] = set()
        for name in self.section.texts("exercises") if results else ():
            if not (ids := {one for one, exercise in checks.items() if key(exercise) == key(name)}):
                raise self.section.error(f"the reports have no exercise {quoted(name)}; "
                                         + nearest(name, list(dict.fromkeys(checks.values()))))
            chosen |= ids
        return chosen

    def _owners(self, names: Sequence[str]) -> dict[str, list[int]]:
        if not isinstance(given := self.section.values.get("owners", {}), dict):
            raise self.section.error('write `owners` as { "name of a hand-in" = "student" }')
        known, owners = {key(name): name for name in names}, {}
        known = {key(old): name for name in self.raw for old in self.raw[name].get("earlier_names", ())} | known
        for name, students in given.items():
            if key(name) in known:
                owners[known[key(name)]] = self.course.named(self.section.as_texts(name, students or []), self.section)
            elif name in self.export.last.get("owners", ()):
                self._inform(f"`owners` names {quoted(name)}, which is no longer a hand-in; delete that entry.")
            else:
                raise self.section.error(f"`owners` names {quoted(name)}, which is not a hand-in; "
                                         f"{nearest(name, names)}")
        return {name: owners[platforms_name(name)] for name in names if platforms_name(name) in owners} | owners

    def _extended(self, rules: Rules, decisions: Sequence[Decision], is_part: bool) -> Rules:
        """With a table of one row for each extension in the file."""
        tables = []
        for one in decisions:
            if one.kind not in ("until", "days") or not rules.deadline:
                continue
            until: datetime | None = one.section.time("until")
            if until and rules.deadline.zone.timestamp(until) < rules.deadline.zone.timestamp(rules.deadline.due):
                early = f"`until` is before the deadline, {rules.deadline.due:%Y-%m-%d %H:%M}"
                if not is_part:
                    raise one.section.error(f"{early}; write a later time")
                self._inform(f"{one.section.where}: {early}, so it has no effect on this part.")
                continue
            cells = ("until", time_text(until, "auto")) if until else ("extra days", points_text(float(one.amount)))
            if body := [[self.people.called(row), cells[1]] for row in self._students(one)]:
                tables.append((one.section.where, [["login", cells[0]], *body]))
        if not rules.deadline:
            return rules
        return replace(rules, deadline=replace(rules.deadline, extensions=[*rules.deadline.extensions, *tables]))

    def _hold_unclear_extensions(self, decisions: Sequence[Decision]) -> None:
        """Holds the hand-ins that are late by the earliest time that a doubtful `until` may mean."""
        settled, deadline = self.settled, self.deadline
        for decision in decisions if deadline else ():
            for detail, earliest in decision.section.time_doubts("until"):
                names = {settled.counted[row]["name"] for row in self._students(decision) if row in settled.counted}
                late = {name for name in names & settled.times.keys()
                        if deadline and deadline.penalty and deadline.days_late(settled.times[name], earliest)}
                rows = [row for row, hand_in in settled.counted.items()
                        if hand_in["name"] in late and not hand_in.get("total_by_hand") and row not in settled.excused]
                settled.doubts.raise_doubt("deadline", rows, detail)

    def _hold_changed_teams(self, work: Work, decisions: Sequence[Decision]) -> None:
        extensions = [decision.section for decision in decisions if decision.kind in ("until", "days")]
        extended = [name for section in extensions for name in section.texts("student")]
        is_from_moodle = not self.people.teams and self.has_moodle_groups
        is_lecturers_list = not is_from_moodle and self.course.has_fixed_teams(work.section)
        if rows := FormerTeams(self.export.last, self.people).affected(self.settled, extended, is_lecturers_list):
            self.settled.doubts.raise_doubt("new-team", rows)

    def read(self) -> Read:
        """The marks of the class, with the holds that need the class list or the file."""
        settled = self.settled
        if not self.raw:
            return _ungraded(self.course, self.people, settled)
        if not (most := self._most(next(iter(self.raw.values())))):
            raise self.section.error("these `exercises` are not worth any points; choose others")
        self._hold_outsiders()
        if not self.is_exported:  # an export says this in the terms of its gradebook's rows
            settled.doubts.extend(self._on_names())
        raise_unassigned(settled, self.comparison.uploads.newest.unassigned)
        if not self.export.last and "all" not in self.section.texts("drop"):
            self._hold_lost()
        if self.chosen:
            self._narrow(most)
        if self.budget:
            hold_uncertain(settled, self.budget)
            tell_balances(settled, self.budget)
        points, names = {}, hand_ins_by_row(settled)
        for row in self.course.students:
            counted = settled.counted.get(row)
            points[row] = self._counted(counted, most) if counted else Points(ABSENT, most=most)
            points[row].took_part = has_result(counted) or any("on_paper" not in settled.hand_ins[name]
                                                               for name in names.get(row, ()))
            if row in settled.excused:
                points[row] = Points(EXCUSED, most=most)
        return Read(points, self.people, settled, rules="; ".join(self.export.rules.lines()), lines=settled.lines)

    def _most(self, one: Data) -> Fraction:
        return exact(total(check["max_points"] for check in one["checks"] if check["id"] in self.chosen)
                     if self.chosen else one["max_points"])

    def _hold_lost(self) -> None:
        """Holds the marks that an export without stored rules has changed, unless a rule here changes them too."""
        settled = self.settled
        entries = [entry for name, entry in settled.entries.items() if name in self.raw]
        for name, detail in unrecorded(self.source.path, entries).items():
            rows = [row for row, hand_in in settled.counted.items() if row not in settled.excused
                    and hand_in["name"] == name and hand_in["points"] == self.raw[name]["points"]]
            settled.doubts.raise_doubt("lost", rows, detail if self.is_exported else "")  # it names an export's copy

    def _hold_outsiders(self) -> None:
        """A hand-in from outside the class may be that of a student whom the platform knows by another name."""
        settled, people = self.settled, self.people
        outsiders = []
        for name in to_identify(settled):
            rows, _, is_clear = settled.matches[name]
            if not rows and has_left(settled, name):
                whose = "somebody who has left the class"
            elif rows and is_clear and min(rows) > people.size:
                whose = f"{people.called(rows[0])}, who is not in the class list"
            else:
                continue
            outsiders.append(name)
            detail = f"the hand-in {quoted(name)} is from {whose}, so it does not count towards a final mark."
            settled.doubts.raise_doubt("outsider", (), detail)
        unlisted = [row for row in lacking_work(settled) if people.is_unlisted(row)]
        if unlisted and not all(map(self._has_left_canvas, outsiders)):
            settled.doubts.raise_doubt("whose", unlisted)

    def _on_names(self) -> Iterator[Doubt]:
        """Names the hand-ins that fit several students, or a student's name only in a different order."""
        settled, people = self.settled, self.people
        for name in to_identify(settled):
            rows, _, is_clear = settled.matches[name]
            students = some(map(people.called, rows))
            if rows and not is_clear:
                yield Doubt("whose", (), f"the hand-in {quoted(name)} may belong to {students}.")
            elif rows and people.is_turned(settled.origins[name].names or name.split("/")):
                yield Doubt("turned-name", tuple(rows), f"the hand-in {quoted(name)} counts for {students}, whose name "
                            "has the same parts in a different order; make sure that it is the same person.")

    def _has_left_canvas(self, hand_in: str) -> bool:
        """Canvas's numbers never change, so one that its class list lacks belongs to no new student."""
        origin, book = self.settled.origins[hand_in], self.course.book
        if not book or platform_of(book) != "canvas":
            return False
        return origin.platform == "canvas" and not book.find([origin.number], ["canvas"])

    def _counted(self, one: Entry, most: Fraction) -> Points:
        """The points of a hand-in with its marks; `one` has no name if they were given without a hand-in."""
        name, ids = one["name"], unmarked(one)
        unread = [check["max_points"] for check in one.get("checks", ()) if check["id"] in ids]
        told = ("struck", "added", "late", "marked_late", "late_days_left")
        own = {part: value for part, value in one.items() if part in told}
        said = adjustments(cast("Entry", own))
        if name in self.settled.extended:
            said.insert(0, f"Your deadline was {time_text(self.settled.extended[name])}.")
        changes = [*(mark["points"] for mark in one.get("added", ())), -one.get("late", {}).get("penalty", 0),
                   *one.get("appeals", ())]
        return Points(GRADED, exact(one["points"]), self._most(self.raw[name]) if name in self.raw else most,
                      exact(total(unread)), tuple(exact(one) for one in changes if one), tuple(said))

    def _narrow(self, most: Fraction) -> None:
        """Leaves only the chosen exercises, and only the holds that concern them."""
        settled = self.settled
        settled.most = total([float(most)])
        settled.hand_ins = {name: self._only_chosen(hand_in, most) for name, hand_in in settled.hand_ins.items()}
        settled.lines.append(f"the sums above are for the whole notebook, of which {settled.most} points count")
        for row, whole in settled.counted.items():
            settled.counted[row] = part = self._only_chosen(whole, most)
            reasons = [*reasons_in(part)]
            if any(map(self._reaches_beyond_chosen, whole.get("added", ()))):
                reasons.append("whole")
            settled.doubts.lift([row], {*reasons_in(whole)} - {*reasons})
            if row not in settled.excused:
                settled.doubts.extend(Doubt(reason, (row,)) for reason in reasons
                                      if reason not in settled.doubts.holding(row))

    def _reaches_beyond_chosen(self, mark: Data) -> bool:
        """Whether a mark is both for exercises that count and for others."""
        return "checks" not in mark or bool({*mark["checks"]} & self.chosen and {*mark["checks"]} - self.chosen)

    def _only_chosen(self, one: Mapping[str, Any], most: Fraction) -> Entry:
        """A hand-in whose other exercises are elective. The late penalty is a share of the chosen ones' points."""
        checks = [check for check in one.get("checks", ()) if check["id"] in self.chosen]
        added = [mark for mark in one.get("added", ()) if "checks" in mark and {*mark["checks"]} <= self.chosen]
        struck_points = {name: now for name, now in one.get("struck_points", {}).items() if name in self.chosen}
        points = total([*(struck_points.get(check["id"], check["points"]) for check in checks),
                        *(mark["points"] for mark in added)])
        part = {name: value for name, value in one.items() if name not in ("late", "total_by_hand")} | {
            "points": points, "max_points": total([float(most)]), "struck_points": struck_points,
            "checks": [check if check["id"] in self.chosen else _elective(check) for check in one.get("checks", ())],
            "struck": [struck for struck in one.get("struck", ())
                       if any(struck["title"] == f'"{check["title"]}"' for check in checks)]}
        if "added" in one:
            part["added"] = added
        days, spent = (one.get("late", {}).get(name, 0) for name in ("days", "spent"))
        return with_penalty(cast("Entry", part), days, self.deadline.penalty if self.deadline else 0, spent)
