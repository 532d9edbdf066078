"""Each student's points in one folder of reports or one table. The folder is only read."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from fractions import Fraction
from math import inf
from typing import Any, NamedTuple, cast

from dslab.marks.assignment import total
from dslab.marks.export_record import Export, lost_points, student_ids
from dslab.marks.feedback_text import adjustments
from dslab.marks.gradebook_rows import Rules, Settled
from dslab.marks.lateness import with_penalty
from dslab.marks.manual_marks import Mark
from dslab.marks.mark_tables import read_points
from dslab.marks.overrides import lacks_short_answers
from dslab.marks.platforms.canvas_names import ANONYMOUS, ANONYMOUS_ADVICE
from dslab.marks.platforms.class_list import is_test_student
from dslab.marks.platforms.columns import platform_of
from dslab.marks.platforms.headings import key, number_of
from dslab.marks.platforms.lists import Listing, Target
from dslab.marks.platforms.roster import Roster, fit_of_headings
from dslab.marks.platforms.tables import GradebookError, read_rows
from dslab.marks.platforms.times import time_text
from dslab.marks.reports import read_results
from dslab.marks.results import MACHINE, Entry, by_hand, has_no_full_sheet, unmarked, waiting_for_python
from dslab.marks.text import points_text, some, visible
from dslab.marks.uploads.comparison import Comparison
from dslab.marks.uploads.download import Download
from dslab.marks.uploads.record import is_other_worksheet, uploads_of
from dslab.semester.people import Class, People, in_our_words, roster_in, told_at
from dslab.semester.plan import Decision, Source, Work, nearest, quoted
from dslab.semester.platform import downloads, read_rulings
from dslab.semester.rules import join_rules

Data = dict[str, Any]
GRADED, ABSENT, EXCUSED, OPEN = "graded", "not handed in", "excused", "not graded yet"
# Why points are not final: what the student reads, and what the instructor can do. An adjustment can end a doubt.
_WAITS = {
    "reports": ("It has not been graded yet.", "the folder has no results yet; grade the hand-ins, or, for a resit, "
                                               "list its `students`"),
    "machine": ("Your hand-in has not been graded yet.",
                "grading failed or was stopped before this hand-in had a result; grade again"),
    "unread": ("A written answer has not been marked yet.",
               "a written answer has no mark, or its markers disagree; give it one mark, in the reports' sheet or in a "
               "file under `marks`, and clear any others"),
    "python": ("Your hand-in has not been graded yet.",
               "an answer needs a newer Python; grade again with one, or enter its points under `marks`"),
    "typed": ("Your answers have not been entered yet.", "the answers have not been typed in yet; enter them and grade "
                                                         "again"),
    "unfit": ("A mark has to be entered again.", "a row of marks no longer matches the hand-in; correct or delete it"),
    "strike": ("A struck-out part has to be checked.", "a struck-out part cannot be identified; see the note on it"),
    "platform": ("The learning platform shows a different mark, and your instructor has not decided which one counts.",
                 "the platform shows a different mark; paste one of the lines suggested in the note on this student"),
    "cell": ("No points have been entered yet.", "the table has no points for them; enter the points, 0, or EX for "
                                                 "excused"),
}
DOUBTS = {
    "problem": ("Your hand-in could not be graded, and your instructor has not yet decided how to handle it.",
                "the hand-in could not be graded; ask for a new file, or add an adjustment of 0 points or a new_total"),
    "whose": ("It is not clear yet which hand-in is yours, if any.",
              "a hand-in without a clear owner may be theirs; name its `owners`, or turn off anonymous grading and "
              "download Canvas's hand-ins or Moodle's `worksheet` again"),
    "download": ("Moodle lists a submission of yours, which has not been graded yet.",
                 "Moodle lists a submission that the download lacks; download the hand-ins again, or add an "
                 "adjustment of 0 points to count it as missing"),
    "unassigned": ("It is not clear yet whether this work was assigned to you.",
                   "Canvas shows N/A, so the work is not assigned to them or is still anonymous; add an [[excused]] "
                   "entry, add an adjustment of 0 points to count it as missing, or export the gradebook again"),
    "group": ("It is not clear yet whether a group handed this in for you.",
              "Canvas names only one member of each group; list the members under `teams`, or write teams = {} if "
              "everybody worked alone"),
    "paper": ("None of your answers have been entered yet.",
              "there is no notebook, and answers on paper may still be unmarked; enter their marks, add an adjustment "
              "with new_total = 0 for anyone who was absent, or, for a resit, list its `students`"),
    "sheet": ("Your quiz was missing a question, and its points have not been entered yet.",
              "the quiz sheet was incomplete; enter the points for the oral defence, or 0, in the reports' by-hand.csv "
              "and name it under `marks`, or add an adjustment of 0 points or a new_total"),
    "short": ("Your answers to the short questions have not been entered yet.",
              "the short questions have no marks; enter them, or add an adjustment of 0 points or a new_total"),
    "time": ("It is not known yet whether your hand-in was on time.",
             "the submission time is unknown; name Moodle's `worksheet`, or set late_penalty = 0"),
    "zone": ("Whether your hand-in was late, and by how much, depends on a time zone that is not confirmed yet.",
             "the late penalty depends on a guessed time zone; set `time_zone` at the top of the file, and write any "
             "other zone's name in full"),
    "whole": ("A mark for the whole notebook has not been assigned to its exercises yet.",
              "a mark for the whole hand-in does not apply to individual `exercises`; add an adjustment of 0 points"),
    "lost": ("Earlier marks or penalties have not been entered yet.",
             "grades.csv contains different points, from an export whose rules were not saved; specify its `marks` and "
             "`due` here, or add an adjustment of 0 points"),
}
WHY = _WAITS | DOUBTS


def exact(points: float) -> Fraction:
    """Points as they are written, so 0.1 is a tenth."""
    return Fraction(points_text(points))


@dataclass(slots=True)
class Points:
    """What a student has in one source.

    Attributes:
        most: None as long as nothing is graded.
        waits: keys of WHY; with any, the points are not final.
        unread: the points that written answers may still bring.
        changes: each sum that a rule has added or taken off.
        said: sentences for the student, which name nobody else.
        is_unlisted: there is no hand-in, and the platform's table for this work lacks the student.
        took_part: there is a hand-in, a total or a row in the table of points.
    """

    state: str
    points: Fraction = Fraction(0)
    most: Fraction | None = None
    waits: tuple[str, ...] = ()
    unread: Fraction = Fraction(0)
    changes: tuple[Fraction, ...] = ()
    said: tuple[str, ...] = ()
    is_unlisted: bool = False
    took_part: bool = False


@dataclass
class Read:
    """One source, read for the class.

    Attributes:
        teams: the members of those that a decision names.
        rules: as the instructor's page shows them.
        lines: how its tables were read, and each change of points.
        settled: of a folder of reports, in the rows of its `People`, and only with the exercises that count.
        book: the platform's table that these `People` have.
    """

    points: dict[int, Points]
    teams: dict[str, list[int]] = field(default_factory=dict)
    rules: str = ""
    lines: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    has_deadline: bool = False
    is_exam: bool = False
    settled: Settled | None = None
    export: Export | None = None
    book: Roster | None = None
    comparison: Comparison | None = None


class Filling(NamedTuple):
    """An export under way, which takes the place of the folder's last one."""

    export: Export
    column: str
    download: Download


def read_source(source: Source, work: Work, course: Class, teams: Mapping[int, str],
                decisions: Sequence[Decision], filling: Filling | None = None) -> Read:
    """The points of the class. Of the work's `decisions`, the extensions are applied here.

    Raises:
        GradebookError: the source or one of its rules can't be used.
    """
    named = {name for one in decisions for name in one.section.texts("team")}
    if "table" in source.section and source.path.exists():
        people = course.for_assignment(None, teams)
        with told_at(source.section):
            read = _from_table(source, work, course, people)
    elif not (source.path / "results.json").exists():
        people = course.for_assignment(None, teams)
        read = Read(dict.fromkeys(course.students, Points(OPEN, waits=("reports",))), has_deadline=bool(source.due))
    else:
        reports = _Reports(source, work, course, teams, decisions, filling)
        people, read = reports.people, reports.read()
        read.settled, read.export, read.book = reports.settled, reports.export, reports.book
        read.has_deadline, read.comparison = bool(reports.deadline), reports.comparison
        read.is_exam = any("exam" in hand_in for hand_in in reports.raw.values())
    read.teams = {name: [row for row in people.find([name], ["group"]) if row <= people.size] for name in named}
    return read


def _from_table(source: Source, work: Work, course: Class, people: People) -> Read:
    """A member's own points go before the team's row, and a member's bonus or deduction comes on top of it."""
    def students(target: Target) -> list[int]:
        return [target.row] if target.row else people.find(target.hand_ins, ["group"])

    most, name = source.section.number("max_points"), str(source.path)
    if not most:
        raise source.section.error("`max_points` is 0; set it to the points for a perfect result")
    rows, scope = read_rows(source.path, fit_of_headings), course.scope(people, work.name)
    marks, lines, notes = read_points(name, rows, scope, float(most), source.section.text("column"))
    seen: dict[object, str] = {}
    by_student: dict[int, list[Mark]] = defaultdict(list)
    for mark in sorted(marks, key=lambda mark: (mark.target.row is not None, mark.kind != "total")):
        if seen.setdefault(mark.target.row or key(mark.student), mark.where) != mark.where:
            raise GradebookError(f"{mark.where}: {quoted(mark.student)} appears in more than one row; keep one")
        for row in students(mark.target):
            if mark.kind == "total" and any(team.kind != "total" and team.points for team in by_student[row]):
                notes.append(f"{mark.where}: the team's bonus or deduction does not count here; repeat it in this row.")
            by_student[row] = [mark] if mark.kind in ("total", "excused") else [*by_student[row], mark]
    points = {row: _sum_of(by_student[row], most) for row in course.students}
    if "resit_of" in work.section:  # a row without points says that the student sat it
        table = Listing(name, rows, scope, number_of)
        for number in table.rows:
            try:
                for row in students(table.whom(number)[1]):
                    points[row].took_part = True
            except GradebookError as error:
                notes.append(f"{error}.")
    return Read(points, lines=lines, notes=[*map(in_our_words, notes)])


def _sum_of(marks: Sequence[Mark], most: Fraction) -> Points:
    """Add up a student's marks in a table. Without the points earned, a bonus leaves the work open."""
    kinds, said = {mark.kind for mark in marks}, [mark.remark for mark in marks if mark.remark]
    if "excused" in kinds:
        return Points(EXCUSED, most=most, said=tuple(said))
    if "total" not in kinds:
        return Points(OPEN, most=most, waits=("cell",))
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


class _Reports:
    """A folder of reports, settled by the file's rules and those that were given by flag."""

    def __init__(self, source: Source, work: Work, course: Class, teams: Mapping[int, str],
                 decisions: Sequence[Decision], filling: Filling | None) -> None:
        self.source, self.section, self.course = source, source.section, course
        self.has_teams = bool(teams) or "teams" in work.section
        with told_at(self.section):
            assignment, results, waiting = read_results(source.path)
            self.export = filling.export if filling else Export(source.path, "all" in self.section.texts("drop"))
            self.notes = join_rules(source, self.export)
            column = filling.column if filling else self.export.last.get("column", work.name)
            rules = self.export.to_apply(assignment, column)
            self.book, excused = self._book(filling)
        self.raw = {one["name"]: one for one in results}
        if not all(map(_is_whole, results)):
            raise self.section.error(f"the results in {source.path} are damaged or are not worth any points; grade the "
                                     "hand-ins again, or remove this work if all of it is elective")
        self.chosen = self._chosen(results)
        results += [one | {"points": 0, "problem": MACHINE} for one in waiting]
        self.people = course.for_assignment(self.book, teams)
        self.comparison = self._comparison([column] * bool(filling or self.export.last) + [source.name], filling)
        excused |= self.comparison.excused
        self.people.has_teams = self.has_teams
        self.people.owners = self._owners([one["name"] for one in results])
        rules = self._extended(replace(rules, names=(*rules.names, work.name)), decisions, len(work.sources) > 1)
        # The file does not say how old a strike is, so one that cannot be placed only makes marks provisional.
        rules = replace(rules, expects_deadline=course.has_late_penalty, earlier_strikes=rules.strike)
        self.deadline = rules.deadline
        with told_at(self.section):
            self.settled = Settled(results, self.people, rules, excused)
        self.settled.notes[:0] = self.notes
        made_up = tuple(f'{decision.section.where}: read "' for decision in decisions)  # the tables of `_extended`
        self.settled.lines = [line for line in self.settled.lines if not line.startswith(made_up)]
        # An exam with written questions has an entry for each student, in case the answers are on paper.
        self.blank = {name for name, one in self.settled.hand_ins.items()
                      if "on_paper" in one and "problem" in one and "added" not in one}
        self.hand_ins: dict[int, list[str]] = defaultdict(list)
        for name, match in self.settled.matches.items():
            for row in () if name in self.blank else match.rows:
                self.hand_ins[row].append(name)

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
            excused |= self.course.excused(book, None) if book and book.participants else set()
        if book and book.is_blind:
            self.notes.append("the worksheet hides the students' names; reveal their identities in Moodle, download it "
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
                self.notes.append(f"`owners` names {quoted(name)}, which is no longer a hand-in; delete that entry.")
            else:
                raise self.section.error(f"`owners` names {quoted(name)}, which is not a hand-in; "
                                         f"{nearest(name, names)}")
        return owners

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
                self.notes.append(f"{one.section.where}: {early}, so it has no effect on this part.")
                continue
            rows = self.course.named(one.section.texts("student"), one.section)
            rows += [row for name in one.section.texts("team") for row in self.people.find([name], ["group"])]
            cells = ("until", time_text(until, "auto")) if until else ("extra days", points_text(float(one.amount)))
            if body := [[self.people.called(row), cells[1]] for row in rows]:
                tables.append((one.section.where, [["login", cells[0]], *body]))
        if not rules.deadline:
            return rules
        return replace(rules, deadline=replace(rules.deadline, extensions=[*rules.deadline.extensions, *tables]))

    def read(self) -> Read:
        """The points of the class, and what is odd in the folder."""
        settled, people = self.settled, self.people
        if not self.raw:
            return Read(dict.fromkeys(self.course.students, Points(OPEN, waits=("reports",))))
        if not (most := self._most(next(iter(self.raw.values())))):
            raise self.section.error("these `exercises` are not worth any points; choose others")
        stray, foreign = self._unclaimed()
        lost = {} if self.export.last or "all" in self.section.texts("drop") else self._lost()
        points, may_be_on_paper = {}, self._may_be_on_paper()
        no_sheet = {row for name in self.blank if has_no_full_sheet(settled.hand_ins[name])
                    for row in settled.matches[name].rows}
        lacks_members = not self.has_teams and any(map(settled.is_canvas_group, settled.matches.keys() - people.owners))
        submitted = {row for at, row in people.own_rows.items() if self.book and self.book.worksheet.has_submission(at)}
        for row in self.course.students:
            names, one = self.hand_ins.get(row, []), settled.counted.get(row)
            found = self._counted(one, most) if one else Points(ABSENT, most=most, is_unlisted=people.is_unlisted(row))
            theirs = [settled.hand_ins[name] for name in names]
            problems = [their.get("problem", "") for their in theirs]
            is_typed = any("typed" in their for their in theirs)
            # Single marks decide nothing for a student without a hand-in, or whose answers are not typed.
            is_decided = bool(one and (one.get("total_by_hand") or one["name"] and not {"typed", "problem"} <= {*one}))
            found.took_part = is_decided or any("on_paper" not in their for their in theirs)
            needs_python = not is_decided and any(map(waiting_for_python, theirs))
            waits = {
                "machine": any(problem.startswith(MACHINE) for problem in problems) and not (
                    one and one.get("total_by_hand")),
                "typed" if is_typed else "problem": not is_decided and found.took_part and all(problems) and (
                    not problems[0].startswith(MACHINE)),
                "unread": not one and any(unmarked(their) for their in theirs if "marking" in their),  # a project
                "whose": any(not settled.matches[name].clear for name in names) or not is_decided and (
                    not all(problems) or not names and (stray or foreign and people.is_unlisted(row))),
                "download": not (is_decided or names or stray) and row in submitted,
                "unassigned": not (is_decided or names) and row in self.comparison.uploads.newest.unassigned,
                "group": not (is_decided or names) and lacks_members,
                "unfit": row in settled.unfit,
                "strike": one and one.get("struck_by_position") and not one.get("total_by_hand"),
                "zone": row in settled.zone_dependent,
                "sheet" if row in no_sheet else "paper": not one and not names and (
                    row in may_be_on_paper or row in no_sheet),
                "lost": one and one["name"] in lost and one["points"] == self.raw[one["name"]]["points"],
            }
            found.waits += ("python",) if needs_python else tuple(why for why, holds in waits.items() if holds)
            points[row] = Points(EXCUSED, most=most) if row in settled.excused else found
            if found.waits and row not in settled.excused:
                found.state = OPEN
        self._note_counted()
        if self.chosen:
            self._narrow(most, points)
        notes = [*self.notes, *(note.replace("pass the table again", "name the table in the file")
                                for note in self.export.notes
                                if " takes the place of " not in note), *settled.on_rules]
        return Read(points, rules=self.export.rules.options(), lines=settled.lines, notes=[*map(in_our_words, notes)])

    def _most(self, one: Data) -> Fraction:
        return exact(total(check["max_points"] for check in one["checks"] if check["id"] in self.chosen)
                     if self.chosen else one["max_points"])

    def _may_be_on_paper(self) -> set[int]:
        """Without a notebook, a student counts as absent only if all others have one, and these are marked."""
        counted = [one for one in self.settled.counted.values() if one["name"] and one["name"] not in self.blank]
        is_typed = any("typed" in hand_in for hand_in in self.raw.values())
        if counted and not is_typed and not any(unmarked(one) or "on_paper" in one and "problem" not in one
                                                for one in counted):
            return set()
        return {row for name in self.blank for row in self.settled.matches[name].rows}

    def _unclaimed(self) -> tuple[bool, bool]:
        """Whether a hand-in is nobody's, and whether one is of somebody outside the class."""
        stray = foreign = False
        testers = [[row] for at, row in self.people.own_rows.items() if self.book and is_test_student(self.book, at)]
        for name, match in self.settled.matches.items():
            one, shown = self.settled.hand_ins[name], quoted(name)
            if name in self.people.owners or name in self.blank or match.rows in testers:
                continue
            if not match.rows and ANONYMOUS.search(name):
                stray = True
                self.notes += [] if ANONYMOUS_ADVICE in self.notes else [ANONYMOUS_ADVICE]
            elif not match.rows and self.export.history.knows(name) and self.export.history.has_left(name, self.people):
                foreign |= not self._has_left_canvas(name)
                self.notes.append(f"the hand-in {shown} is from somebody who has left the class, so it does not count.")
            elif not match.rows or not all(map(self.people.submitter, one.get("submitters", ()))):
                stray = True
                self.notes.append(f"the hand-in {shown} is from somebody who could not be identified; name the student "
                                  'under `owners`, or use "" if they are not in the class.')
            elif not match.clear:
                self.notes.append(f"the hand-in {shown} may belong to {some(map(self.people.called, match.rows))}.")
            elif all(row > self.people.size for row in match.rows):
                foreign |= not self._has_left_canvas(name)
                self.notes.append(f"the hand-in {shown} is from {self.people.called(match.rows[0])}, who is not in the "
                                  "class list, so it does not count.")
                if not (self.book and self.book.is_blind):
                    self.settled.notes.append(f"{visible(self.people.display_name(match.rows[0]), 120)}: not in the "
                                              "class list, so these points do not count towards a final mark; update "
                                              "the list.")
            elif "problem" in one and "on_paper" not in one and not one["problem"].startswith(MACHINE):
                self.notes.append(f"the hand-in {shown} could not be graded ({visible(one['problem'], 200)}).")
        return stray, foreign

    def _has_left_canvas(self, hand_in: str) -> bool:
        """Canvas's numbers never change, so one that its class list lacks belongs to no new student."""
        origin, book = self.settled.origins[hand_in], self.course.book
        if not book or platform_of(book) != "canvas":
            return False
        return origin.platform == "canvas" and not book.find([origin.number], ["canvas"])

    def _lost(self) -> set[str]:
        """The hand-ins whose points an export without stored rules has changed, in a way that is not repeated here."""
        entries = [one for name, one in self.settled.entries.items() if name in self.raw]
        lost = {key(name): points for name, points in lost_points(self.source.path, entries).items()}
        names = {name: lost[key(called)] for name, called in student_ids(entries).items() if key(called) in lost}
        self.notes += [f"the hand-in {quoted(name)} has {points_text(points)} points in grades.csv, but "
                       f"{points_text(self.settled.hand_ins[name]['points'])} here." for name, points in names.items()]
        return set(names)

    def _note_counted(self) -> None:
        settled, people = self.settled, self.people
        counted = {one["name"]: row for row, one in settled.counted.items() if one["name"] and row <= people.size}
        for name, row in counted.items():
            if (count := len(self.hand_ins[row])) > 1:
                self.notes.append(f"of the {count} hand-ins from {people.called(row)}, {quoted(name)} is the one that "
                                  "counts.")
            if name not in people.owners and people.is_turned(settled.origins[name].names or name.split("/")):
                self.notes.append(f"the hand-in {quoted(name)} counts for {people.called(row)}, whose name has the "
                                  "same parts in a different order; make sure that it is the same person.")

    def _counted(self, one: Data, most: Fraction) -> Points:
        """The points of a hand-in with its marks; `one` has no name if they were given without a hand-in."""
        name, waits = one["name"], []
        if lacks_short_answers(one):
            waits.append("short")
        if self.chosen:
            waits += ["whole"] * any("checks" not in mark or not {*mark["checks"]} <= self.chosen
                                     and bool({*mark["checks"]} & self.chosen) for mark in one.get("added", ()))
            one = self._only_chosen(one, most)
        ids = unmarked(one)
        unread = [check["max_points"] for check in one.get("checks", ()) if check["id"] in ids]
        waits += ["sheet" if has_no_full_sheet(one) else "unread"] * any(unread)
        if name and self.deadline and self.deadline.penalty and name not in self.settled.times:
            waits += ["time"] * (self.settled.origins[name].platform != "canvas" and not one.get("total_by_hand")
                                 and "problem" not in one)
        own = {part: one[part] for part in ("struck", "added", "late", "marked_late") if part in one}
        said = adjustments(cast("Entry", own))
        if name in self.settled.extended:
            said.insert(0, f"Your deadline was {time_text(self.settled.extended[name])}.")
        changes = [*(mark["points"] for mark in one.get("added", ())), -one.get("late", {}).get("penalty", 0),
                   *one.get("appeals", ())]
        return Points(GRADED, exact(one["points"]), self._most(self.raw[name]) if name in self.raw else most,
                      tuple(waits), exact(total(unread)), tuple(exact(one) for one in changes if one), tuple(said))

    def _narrow(self, most: Fraction, points: Mapping[int, Points]) -> None:
        """Leaves only the chosen exercises for the gradebook and the feedback."""
        settled = self.settled
        settled.most = total([float(most)])
        settled.hand_ins = {name: self._only_chosen(hand_in, most) for name, hand_in in settled.hand_ins.items()}
        settled.counted = {row: self._only_chosen(hand_in, most) for row, hand_in in settled.counted.items()}
        settled.lines.append(f"the sums above are for the whole notebook, of which {settled.most} points count")
        settled.notes += [f"{visible(self.people.display_name(row), 120)}: a mark for the whole hand-in does not apply "
                          "to individual `exercises`; make it an [[adjustment]]."
                          for row, found in points.items() if "whole" in found.waits]

    def _only_chosen(self, one: Data, most: Fraction) -> Data:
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
        return with_penalty(part, one.get("late", {}).get("days", 0), self.deadline.penalty if self.deadline else 0)
