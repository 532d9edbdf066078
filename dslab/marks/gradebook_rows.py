"""Decides what goes into each row of a gradebook: whose hand-in, which attempt, its marks and its lateness."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import Any, cast

from dslab.marks.class_holds import raise_holds
from dslab.marks.doubts import Doubts
from dslab.marks.holds import Final, Outcome, mark_of
from dslab.marks.identity.history import History
from dslab.marks.lateness import (
    Deadline,
    days_late,
    deadline_slips,
    extended,
    is_late_by,
    with_penalty,
    zone_dependent,
    zone_notes,
)
from dslab.marks.manual_marks import Mark
from dslab.marks.mark_tables import read_marks
from dslab.marks.marking.combine import Combined
from dslab.marks.overrides import (
    WAITS,
    Ledger,
    check_maximum,
    checks_named,
    has_points,
    is_for_written,
    lacks_short_answers,
    strike_notes,
    sum_text,
    was_run,
    with_entries,
    with_mark,
    with_strikes,
)
from dslab.marks.platforms.canvas import with_canvas_users
from dslab.marks.platforms.headings import key, plain
from dslab.marks.platforms.lists import Scope, Target
from dslab.marks.platforms.origins import origins
from dslab.marks.platforms.roster import Match, Roster
from dslab.marks.platforms.tables import GradebookError, Rows, saved_marks
from dslab.marks.results import ANOTHERS_EXAM, MACHINE, Entry, by_hand, unmarked, waiting_for_python
from dslab.marks.text import points_text, some, visible

Data = dict[str, Any]


@dataclass(frozen=True)
class Rules:
    """What the instructor adds to the points of the checks.

    Attributes:
        marks: tables of points given by hand, each with its name.
        best: the best attempt counts, not the last.
        strike: questions that are struck out.
        average: these get the share that a student has in the rest, not all their points.
        names, rows_for, accepted: as `Scope` takes them.
        times: by hand-in, when it came, as far as an earlier gradebook has told.
        granted: by hand-in, its own deadline in an earlier worksheet; None if that could not be read.
        proven: the tables that the last export could apply. A row of theirs that no longer fits stops nothing.
        expects_deadline: the course has a late penalty, so a missing deadline may be a slip.
        earlier_strikes: those of `strike` that the last export had.
    """

    marks: Sequence[tuple[str, Rows]] = ()
    deadline: Deadline | None = None
    best: bool = False
    strike: Sequence[str] = ()
    average: bool = False
    names: tuple[str, ...] = ()
    rows_for: str = ""
    times: Mapping[str, datetime] = field(default_factory=dict)
    accepted: Sequence[str] = ()
    granted: Mapping[str, datetime | None] = field(default_factory=dict)
    proven: Collection[str] = ()
    history: History = field(default_factory=History)
    expects_deadline: bool = False
    earlier_strikes: Collection[str] = ()


class Settled:
    """A graded class, matched with the rows of a gradebook.

    Args:
        excused: the rows that the gradebook itself calls so.

    Attributes:
        hand_ins: by name, as in results.json, with marks and lateness.
        counted: by row, the hand-in that counts, with the student's own marks. One without a name stands for none.
        excused: rows.
        times: by hand-in, when it came.
        granted: as in `Rules`, with what this gradebook says.
        lines: how each table was read, and each change of points.
        routine: those of the lines that only give a written answer its mark.
        notes: a sentence for each thing that the instructor should look at.
        on_rules: those of the notes that are about the tables, the struck-out questions and the worksheet.
        on_states: those that only say who is late, missing, unmarked or the like, as the front page does itself.
        on_rows: those that depend on which rows the gradebook has.
        differences: those on cells of the platform that have other points.
        unfit: the rows with a mark that was left out, because it no longer fits the hand-in.
        extended: by hand-in, its own deadline.
        zone_dependent: the rows whose late penalty depends on a guessed time zone.
        on_zone: the note on that guess, if there is one.

    Raises:
        GradebookError: a row of the marks or of the extensions can't be meant as it is.
    """

    def __init__(self, results: Sequence[Data], roster: Roster, rules: Rules, excused: Collection[int] = ()) -> None:
        results = with_canvas_users(results, roster)
        self.roster, self.origins, self.rules = roster, origins(results), rules
        self.hand_ins = {one["name"]: one for one in sorted(results, key=lambda one: one["name"])}
        self.most = next((one["max_points"] for one in results if "max_points" in one), None)
        self.matches = {name: self._match(one) for name, one in self.hand_ins.items()}
        for name, one in self.hand_ins.items():
            if "written_for" in one:
                self._check_owner(name, roster.find(one["written_for"]))
            if self.is_canvas_group(name) and "_LATE_" not in self.origins[name].prefix:  # as in "never_late"
                self.origins[name] = replace(self.origins[name], late=False)
        self._keys = self._earlier_keys() | {key(name): name for name in self.hand_ins}
        self._claims: dict[int, list[str]] = defaultdict(list)
        for name, match in self.matches.items():
            for row in match.rows if match.clear else ():
                self._claims[row].append(name)
        self.counted: dict[int, Data] = {}
        self.moved_from: tuple[Roster, Mapping[int, int]] | None = None
        self.times, self.granted = dict(rules.times), dict(rules.granted)
        self.lines: list[str] = []
        self.routine: set[str] = set()
        self.notes: list[str] = []
        shared = [name for name, rows in rules.marks if rules.deadline and (name, rows) in rules.deadline.extensions]
        self._scope = Scope(self._find, rules.names, rules.rows_for, shared, rules.accepted,
                            lambda name: rules.history.has_left(name, roster))
        self._ledger = Ledger(rules.accepted)
        self.on_rules: list[str] = []
        self.on_states: set[str] = set()
        self.on_rows: set[str] = set()
        self.unfit: set[int] = set()
        self.differences: list[str] = []
        marks = sorted(self._read_marks(), key=lambda numbered: self._turn(*numbered))
        self._give_marks(marks, written=True)
        self.notes[:0] = strike_notes(list(self.hand_ins.values()), rules.strike, rules.earlier_strikes)
        for name, one in self.hand_ins.items():
            self.hand_ins[name], sums = with_strikes(one, rules.strike, rules.average)
            self.lines += [f"{self._called(name)}: {said}" for said in sums]
        own = self._give_marks(marks, written=False)
        waiting = self._waiting_rows()
        self.notes += [f"{self._called(name)}: {visible(flag['text'], 300)}" for name, hand_in in self.hand_ins.items()
                       for flag in hand_in.get("flags", ()) if flag["kind"] == "other-version"]
        self.on_rules = list(self.notes)
        self.extended: dict[str, datetime] = {}
        self._note_rows(self._note_unmatched)
        on_time = dict(self.hand_ins)
        if rules.deadline:
            self._take_off(rules.deadline)
        if rules.deadline or rules.expects_deadline:
            self._note_disputed_lateness(rules.deadline)
        for row, names in self._claims.items():
            if row not in waiting:
                self._count(row, [name for name in names if has_points(self.hand_ins[name])], rules.best)
        self._replace_ungraded()
        for row, marks in own.items():
            self._give_own(row, marks, on_time)
        self.excused = {*excused, *(row for row, one in self.counted.items() if one.get("excused"))}
        self.zone_dependent, self.on_zone = self._check_zone(rules.deadline) if rules.deadline else (set(), [])
        self._note_outcome(excused)
        self.doubts = Doubts()
        for kind, rows in (("unfit", self.unfit), ("zone", self.zone_dependent)):
            if rows:
                self.doubts.raise_doubt(kind, rows)
        raise_holds(self)

    def _note_outcome(self, excused: Collection[int]) -> None:
        """Adds the notes that depend on which hand-ins count."""
        self._note_on_rules(*self.on_zone)
        self._note_excused(excused)
        self._note_marked_late()
        self._note_submissions()
        self._note_rows(self._note_the_rest)

    def amend(self, marks: Mapping[int, Sequence[Data]], excused: Collection[int] = ()) -> None:
        """Applies marks, as `with_entries` takes them, and excuses after all other rules.

        A team's page shows only what all of its members got.
        """
        self.excused.update(excused)
        rows = sorted({*marks, *excused})
        for row in rows:
            own = [self.hand_ins[name] for name in self._claims.get(row, ()) if not has_points(self.hand_ins[name])]
            before = self.counted.get(row) or next(iter(own), {"name": "", "points": 0, "max_points": self.most or 0})
            self.counted[row] = after = with_entries(dict(before), () if row in excused else marks[row])
            said = f"{points_text(before['points'])} becomes {points_text(after['points'])}"
            if row in excused:
                after["excused"], said = True, "excused"
            if row in excused or any("now" in mark for mark in marks[row]):
                self.doubts.lift([row])
            self.lines.append(f"{visible(self.roster.called(row), 120)}: {said}")
        for name in {self.counted[row]["name"] for row in rows} & self.hand_ins.keys():
            members = self.matches[name].rows
            each = [()] if self.excused.issuperset(members) else [marks.get(row, ()) for row in members]
            common = [mark for mark in each[0] if all(mark in theirs for theirs in each)]
            self.hand_ins[name] = page = with_entries(dict(self.hand_ins[name]), common)
            if self.excused.issuperset(members):
                page["excused"] = True
            elif any(len(theirs) > len(common) for theirs in each):
                page["members_differ"] = True

    def move_to(self, roster: Roster, rows: Mapping[int, int]) -> None:
        """Puts the results into another table. `rows` gives its row for each of ours that it has."""
        self.moved_from, self.roster = (self.roster, rows), roster
        self.counted = {rows[row]: hand_in for row, hand_in in self.counted.items() if row in rows}
        self._claims = {rows[row]: names for row, names in self._claims.items() if row in rows}
        self.excused = {rows[row] for row in self.excused if row in rows}
        self.doubts = self.doubts.moved(rows)
        self.unfit = {rows[row] for row in self.unfit if row in rows}
        self.matches = {name: match._replace(rows=[rows[row] for row in match.rows if row in rows])
                        for name, match in self.matches.items()}
        self.notes = [note for note in self.notes if note not in self.on_rows]
        self._note_unmatched()
        self._note_the_rest()

    def _note_rows(self, add_notes: Callable[[], None]) -> None:
        count = len(self.notes)
        add_notes()
        self.on_rows.update(self.notes[count:])

    def _leave_out(self, mark: Mark, error: GradebookError) -> None:
        """Refuses a new mark that does not fit. One that a new hand-in or a repaired check has outdated is noted."""
        if mark.table not in self.rules.proven:
            raise error
        self._note_on_rules(f"{error}. This row does not count until you correct it.")
        members = [row for name in mark.target.hand_ins for row in self.matches[name].rows]
        self.unfit.update(members if mark.target.row is None else [mark.target.row])

    @property
    def has_deadline(self) -> bool:
        """Whether anybody can be late."""
        return self.rules.deadline is not None

    def mark(self, row: int) -> Outcome | None:
        """Returns a student's mark, or None if nothing was handed in and nothing is in doubt."""
        return mark_of(self.counted.get(row), self.doubts.holding(row), row in self.excused)

    @property
    def points(self) -> dict[int, int | float]:
        """The final marks, by row."""
        return {row: mark.points for row in self.counted if isinstance(mark := self.mark(row), Final)}

    @property
    def entries(self) -> dict[str, Entry]:
        """`hand_ins` for the reports. Points alone are enough to fill a gradebook, so this class demands no more."""
        entries = dict(self.hand_ins)
        for name, hand_in in self.hand_ins.items():
            if rows := self.matches[name].rows:
                reasons = (kind for row in rows if row not in self.excused for kind in self.doubts.holding(row))
                entries[name] = hand_in | {"held": tuple(dict.fromkeys(reasons))}
        return cast("dict[str, Entry]", entries)

    @property
    def apart(self) -> list[Data]:
        """The students whose result is that of no hand-in, each with a "name" and a "mail" of their own."""
        students = []
        for row in sorted({*self.counted, *self.excused}):
            one = self.counted.get(row, {"name": "", "points": 0}) | ({"excused": True} if row in self.excused else {})
            shared = self.hand_ins.get(one["name"], {})
            if any(one.get(part) != shared.get(part) for part in ("points", "excused")):
                students.append(one | {"name": self.roster.called(row), "mail": self.roster.person(row)[2],
                                       "max_points": self.most or "", "held": self.doubts.holding(row)})
        return students

    def _called(self, name: str) -> str:
        """A hand-in's student, if that is one row and has no other hand-in; or else its own name."""
        rows = self.matches[name].rows
        alone = len(rows) == 1 and self._claims.get(rows[0]) == [name]
        return visible(self.roster.called(rows[0]) if alone else name, 120)

    def _match(self, hand_in: Data) -> Match:
        """A hand-in's rows, also if only one of the download and the gradebook has its student's new name."""
        origin = self.origins[hand_in["name"]]
        match = self.roster.match(hand_in, origin)
        if match.rows or match.clear or not origin.platform or self.roster.find(origin.names, ["words"]):
            return match
        history, rows = self.rules.history, set[int]()
        uploads = origins([{"name": name} for name in (hand_in["name"], *hand_in.get("earlier_names", ()))])
        for name, upload in uploads.items():
            for student in upload.names:
                rows |= {*history.rows(name, self.roster)} & {*history.rows(student, self.roster)}
        if len(rows) != 1:
            return match
        (row,) = rows
        renamed = self.roster.match(hand_in, replace(origin, names=(self.roster.person(row)[3],)))  # finds the team too
        return renamed if renamed.clear and row in renamed.rows else Match([row], origin.student, True)

    def _earlier_keys(self) -> dict[str, str]:
        """The hand-ins by their earlier names. A file that was named by hand never takes over a student's name."""
        return {key(old): name for name, hand_in in self.hand_ins.items() for old in hand_in.get("earlier_names", ())
                if self.origins[name].platform or not (self.roster.find([old]) or self.rules.history.knows(old))}

    def _check_owner(self, name: str, owners: list[int]) -> None:
        """An exam counts only for the student for whom it was written, and tells two students of one name apart."""
        match = self.matches[name]
        is_on_paper = bool({"on_paper", "typed"} & self.hand_ins[name].keys())
        if len(owners) == 1 and not match.clear and (owners[0] in match.rows or is_on_paper):
            self.matches[name] = match._replace(rows=owners, clear=True)
        elif owners and match.rows and not set(owners) & set(match.rows):
            self.hand_ins[name] = self.hand_ins[name] | {"points": 0, "problem": ANOTHERS_EXAM}

    def _hand_in_called(self, text: str) -> str:
        return text if text in self.hand_ins else self._keys.get(key(text), "")

    def _find(self, student: str) -> Target | None:
        """Whom a name in one of the instructor's tables stands for: a hand-in, a student or a team."""
        rows = self.roster.find([student])
        if not (rows or self._hand_in_called(student)):
            rows = self.rules.history.rows(student, self.roster)
        if (name := self._hand_in_called(student)) and not (len(rows) == 1 and {*rows} < {*self.matches[name].rows}
                                                            and self.matches[name].clear):  # a team's uploader
            return Target((name,))
        if len(rows) == 1:
            names = tuple(self._claims.get(rows[0], ()))
            alone = names and all(len(self.matches[name].rows) == 1 for name in names)
            return Target(names, None if alone else rows[0])
        members = [] if self.roster.find([student]) else self.roster.find([student], ["group"])
        theirs = tuple(dict.fromkeys(name for row in members for name in self._claims.get(row, ())))
        return Target(theirs) if theirs else None

    def _read_marks(self) -> list[tuple[int, Mark]]:
        """All marks, each with the number of its table."""
        found = []
        for table, (called, rows) in enumerate(self.rules.marks):
            if saved_marks(rows):
                continue
            marks, lines, notes = read_marks(called, rows, self._scope)
            self.lines += lines
            self.notes += notes
            found += [(table, mark) for mark in self._checked(marks)]
        combined = Combined(self.hand_ins, self.rules.marks, found, "".join(self.rules.names[:1]),
                            self.rules.history.files)
        self.hand_ins = combined.hand_ins
        self.lines += combined.lines
        self.routine |= combined.routine
        self.notes += combined.notes
        return combined.marks

    def _checked(self, marks: Sequence[Mark]) -> Iterator[Mark]:
        """Compares a table's marks with the hand-ins. A row of the marking sheet is for the hand-in that it names."""
        for mark in marks:
            is_of_sheet = mark.question and (mark.version or mark.most is not None)
            if is_of_sheet and (name := self._hand_in_called(mark.student)):
                is_written = mark.version or any(map(by_hand, checks_named(self.hand_ins[name], mark.question)))
                mark = mark._replace(target=Target((name,))) if is_written else mark
            if is_of_sheet and not mark.target.hand_ins:
                if not mark.points and mark.kind != "excused":
                    continue
                raise GradebookError(f"{mark.where}: this row marks an answer, but the student was entered as absent "
                                     "or has no hand-in; clear the row, or add the student's answers and grade again")
            for hand_in in [self.hand_ins[name] for name in mark.target.hand_ins] or [{"max_points": self.most}]:
                check_maximum(hand_in, mark)
            yield mark

    def _turn(self, table: int, mark: Mark) -> tuple[int, float, str]:
        """When a mark is applied: those for answers, then a new total, then bonuses, and deductions last."""
        is_change = mark.kind in ("add", "deduct")
        if (mark.question and not is_change) or saved_marks(self.rules.marks[table][1]):
            sizes = [len(checks_named(self.hand_ins[name], mark.question)) for name in mark.target.hand_ins]
            return int(is_change), max(sizes, default=0), ""  # a check goes before its exercise
        if mark.table in self.rules.accepted:
            return 2, table, ""
        return 5 if is_change else 4 if mark.kind == "total" else 3, -mark.points, mark.remark

    def _give_marks(self, marks: list[tuple[int, Mark]], written: bool) -> dict[int, list[tuple[int, Mark]]]:
        """Gives the marks for an exam's written questions, or the rest; returns by row those for no whole hand-in."""
        own = defaultdict(list)
        for table, mark in marks:
            if mark.target.row is not None:
                own[mark.target.row].append((table, mark))
                continue
            for name in _meant(mark, self.hand_ins):
                if is_for_written(self.hand_ins[name], mark) == written:
                    size = len(self.matches[name].rows) if self.matches[name].clear else 1
                    about = f", for all {size} members" * (size > 1) + f", in {visible(name, 120)}" * (
                        len(mark.target.hand_ins) > 1)
                    self.hand_ins[name] = self._marked(name, self.hand_ins[name], table, mark, about)
        return own

    def _waiting_rows(self) -> set[int]:
        """Returns the rows that wait for a newer Python. A hand-in that marks have settled loses its "problem"."""
        rows: set[int] = set()
        for name, hand_in in self.hand_ins.items():
            if waiting_for_python(hand_in):
                rows.update(() if "excused" in hand_in else self.matches[name].rows)
            elif "problem" in hand_in and was_run(hand_in):
                self.hand_ins[name] = {part: value for part, value in hand_in.items() if part != "problem"}
        return rows

    def _note_on_rules(self, *notes: str) -> None:
        self.notes += notes
        self.on_rules += notes

    def _note_state(self, note: str) -> None:
        self.notes.append(note)
        self.on_states.add(note)

    def _marked(self, whose: object, hand_in: Data, table: int, mark: Mark, about: str) -> Data:
        note = self._ledger.enter(whose, hand_in, table, mark)
        try:
            before, (hand_in, said) = hand_in, with_mark(hand_in, mark)
        except GradebookError as error:
            self._leave_out(mark, error)
            return hand_in
        if said.endswith(WAITS):
            note = f'{mark.where}: {said}; if it is the whole mark, name its column "points" or "new total".'
        elif before.get("total_by_hand") and mark.kind in ("add", "deduct"):
            note = (f"{mark.where}: this adjustment counts on top of the new total; remove it if the total already "
                    "includes it.")
        elif mark.kind == "total" and not (note or mark.question) and before.get("added"):
            note = f"{mark.where}: this total replaces other marks too, such as the team's; make sure it includes them."
        if note and note not in self.notes:
            self._note_on_rules(note)
        self.lines.append(f"{mark.student}: {said}{about}")
        if mark.question and len(unmarked(hand_in)) < len(unmarked(before)):
            self.routine.add(self.lines[-1])
        return hand_in

    def _give_own(self, row: int, marks: list[tuple[int, Mark]], on_time: Mapping[str, Data]) -> None:
        """Gives the marks of one member of a team, or of a student without a hand-in that counts."""
        team = self.counted.get(row)
        one = on_time[team["name"]] if team else {"name": "", "points": 0, "max_points": self.most or math.inf}
        unclear = not team and any(row in match.rows and has_points(self.hand_ins[name])
                                   for name, match in self.matches.items())
        is_ungraded = not team and not unclear and row in self._claims
        if is_ungraded and all(mark.kind in ("add", "deduct") for _, mark in marks):
            self._note_on_rules(*(f"{mark.where}: {mark.points:+g} {WAITS}." for _, mark in marks))
            return
        for table, mark in marks:
            trouble = ""
            if unclear and mark.kind not in ("total", "excused"):
                trouble = ('it is not clear which hand-in belongs to this student; enter the points in a "new total" '
                           "column")
            elif not team and mark.points < 0 and not one["points"]:
                trouble = "this student has no hand-in to deduct points from; remove the row"
            if trouble:
                self._leave_out(mark, GradebookError(f"{mark.where}: {trouble}"))
                return
            one = self._marked(row, one, table, mark, ", for this member only" if team else ", without a hand-in")
        if team:
            self.hand_ins[team["name"]] = self.hand_ins[team["name"]] | {"members_differ": True}
            if "late" in team and self.rules.deadline:
                one = one | {"marked_late": True} if "marked_late" in team else one
                one = self._late(marks[0][1].student, one, team["late"]["days"], self.rules.deadline)
        self.counted[row] = one

    def _note_excused(self, in_the_gradebook: Collection[int]) -> None:
        for row in self.excused & set(self.counted):
            one = self.counted[row]
            if row in in_the_gradebook and not one.get("excused"):
                self.notes.append(f"{visible(self.roster.called(row), 120)}: the gradebook lists this student as "
                                  "excused, so the cell is unchanged; clear it to award the "
                                  f"{points_text(one['points'])} points.")
            if one["name"] and len(self.matches[one["name"]].rows) == 1:
                self.hand_ins[one["name"]] = self.hand_ins[one["name"]] | {"excused": True}

    def _note_unmatched(self) -> None:
        graded = {self.matches[name].student for name, one in self.hand_ins.items() if has_points(one)}
        for name, one in self.hand_ins.items():
            shown, (rows, student, clear) = visible(name, 120), self.matches[name]
            if not has_points(one) and "on_paper" in one:
                self._note_state(f"{shown}: there is no hand-in and no mark for an answer on paper, so the cell is "
                                 "unchanged.")
            elif not has_points(one) and waiting_for_python(one):
                self._note_state(f"{shown}: no points were filled in ({visible(one['problem'], 400)}).")
            elif not has_points(one):
                instead = "no points were filled in"
                if student in graded or "replaced_by" in one:
                    instead = "another file from this student counts"
                self._note_state(f"{shown}: it could not be graded ({visible(one['problem'], 200)}), and {instead}.")
            elif not rows and self.roster.participants and self.roster.find(self.origins[name].names, ["words"]):
                self.notes.append(f"{shown}: the gradebook lists this name with a different participant number, so it "
                                  "seems to be another assignment's worksheet; download the worksheet for this "
                                  "assignment.")
            elif not rows:
                self._note_state(f"{shown}: no gradebook row matches this id, login, e-mail address or name.")
            elif not clear:
                where = " and ".join(str(row + 1) for row in rows)
                self.notes.append(f"{shown}: rows {where} of the gradebook both match, so neither was filled.")
            elif missing := [known[2] for known in one.get("submitters", ()) if not self.roster.submitter(known)]:
                who = some(visible(member, 120) for member in missing)
                self.notes.append(f"{shown}: no gradebook row was found for {who} in this group.")

    def _late(self, called: str, one: Data, days: int, deadline: Deadline) -> Data:
        late = with_penalty(one, days, deadline.penalty)
        if "late" in late:
            self.lines.append(f"{called}: {sum_text(one['points'], -late['late']['penalty'], late['points'])} "
                              f"({_lateness(late)})")
        elif days and one.get("total_by_hand"):
            self.notes.append(f"{called}: the hand-in was late, but no penalty is deducted from a new total.")
        return late

    def _read_granted(self, deadline: Deadline) -> None:
        """Adds the extensions and overrides of Moodle's worksheet to the instructor's. The latest time counts."""
        for name, match in self.matches.items():
            worksheet, rows = self.roster.in_worksheet(name, match)
            if times := [time for row in rows for time in worksheet.deadlines(row)]:
                self.granted[name] = max(filter(None, times), key=datetime.timestamp) if all(times) else None
            elif rows and worksheet.status is not None:
                self.granted.pop(name, None)
            if (until := self.granted.get(name)) and deadline.days_after(until, self.extended.get(name, deadline.due)):
                self.extended[name] = until
                self.lines.append(f"{self._called(name)}: due {until:%Y-%m-%d %H:%M}, as granted in Moodle")

    def _check_zone(self, deadline: Deadline) -> tuple[set[int], list[str]]:
        """Returns the rows whose late penalty depends on a guessed time zone, and a note on the guess."""
        times = [deadline.due, *self.times.values(), *self.extended.values()]
        if not self.times or not any(time.tzinfo for time in times):  # all on one clock, whichever it is
            return set(), []
        names = zone_dependent(deadline, self._scope, self.times, self.granted)
        rows = {row for row, hand_in in self.counted.items()
                if row not in self.excused and not hand_in.get("total_by_hand")
                and names.intersection(self._claims.get(row, ()) if self.rules.best else [hand_in["name"]])}
        return rows, zone_notes(deadline, times, [visible(self.roster.called(row), 120) for row in sorted(rows)])

    def _disputed_lateness(self, name: str, deadline: Deadline | None) -> str:
        """Says how late a hand-in is on the platform and here, unless grace or an extension explains both."""
        worksheet, rows = self.roster.in_worksheet(name, self.matches[name])
        theirs = [words for words in map(worksheet.lateness, rows) if words is not None]
        if not deadline:  # with one, Canvas's LATE counts
            theirs = ["LATE"] if self.origins[name].late else theirs
            return f'"{visible(theirs[0], 60)}" there' if theirs and all(theirs) else ""
        if not theirs or not (time := self.times.get(name)):
            return ""
        days = self.hand_ins[name].get("late", {}).get("days", 0)
        ours = f"{days} day{'s' * (days > 1)} late here" if days else "on time here"
        if not all(theirs):  # one member's extension counts for a team
            return f"on time there, {ours}" if days else ""
        dues = [deadline.due, self.granted.get(name)] if name in self.extended else [deadline.due]
        localize = deadline.zone.localize
        is_same = any(due and is_late_by(words, localize(time), localize(due)) for words in theirs for due in dues)
        is_waived = not days and deadline.days_late(time)
        is_explained = name in self.extended if is_waived else is_same
        return "" if is_explained else f'"{visible(theirs[0], 60)}" there, {ours}'

    def _note_disputed_lateness(self, deadline: Deadline | None) -> None:
        """Names the hand-ins whose lateness differs on the platform, because a deadline is typed in both places."""
        disputed = [f"{self._called(name)} ({words})" for name, hand_in in self.hand_ins.items()
                    if not hand_in.get("problem") and not hand_in.get("total_by_hand")
                    and (words := self._disputed_lateness(name, deadline))]
        if disputed:
            todo = (f"The deadline set here, {deadline.due:%Y-%m-%d %H:%M}, applies; correct --due or grant an "
                    "extension" if deadline
                    else "Nothing was deducted, because this work has no deadline; set one with --due")
            self._note_on_rules(f"the platform disagrees about lateness: {some(disputed)}. {todo}.")

    def _on_later_time(self, name: str, before: datetime, time: datetime, deadline: Deadline) -> list[str]:
        """Returns a note if a later time came without a new file, or a new file has made a punctual student late."""
        said = (f"{self._called(name)}: the submission time was {before:%Y-%m-%d %H:%M} at the last export, and is "
                f"{time:%Y-%m-%d %H:%M} now")
        if not self.rules.history.has_new_file(self.hand_ins[name]):
            return [f"{said}; make sure that the newer file was graded."]
        until = self.extended.get(name)
        if deadline.days_late(time, until) and not deadline.days_late(before, until):
            return [f"{said}, which is late; if you allowed a second attempt, grant an extension."]
        return []

    def _take_off(self, deadline: Deadline) -> None:
        (own, lines, notes), listed, unknown = extended(deadline, self._scope), self.roster.times(), []
        self.lines += lines
        self.extended, lateness = own, []
        self._read_granted(deadline)
        for name, one in self.hand_ins.items():
            origin, match = self.origins[name], self.matches[name]
            known = [listed.get(row) for row in match.rows if match.clear]
            known += map(self.times.get, [name, *reversed(one.get("earlier_names", []))])
            time = origin.time or next(filter(None, known), None)
            if time and not origin.time and self.rules.history.has_old_time(one, time):
                notes.append(f"{self._called(name)}: the file has changed, but its submission time is still "
                             f"{time:%Y-%m-%d %H:%M}, so its lateness may be wrong; unless you changed it yourself, "
                             "download the worksheet and the hand-ins again.")
            if time and (before := self.times.get(name)) and days_late(time, before):
                notes += self._on_later_time(name, before, time, deadline)
            self.times |= {name: time} if time else {}
            # Canvas tells only that a hand-in is late, so the least is taken off.
            days = deadline.days_late(time, own.get(name)) if time else int(origin.late and name not in own)
            if days and name in self.granted and not self.granted[name] and name not in own:
                days = 0
                notes.append(f"{self._called(name)}: Moodle has an extension or an override without a clear date, so "
                             "no late penalty was applied; put the date in a table passed with --extensions.")
            lateness += [days] if time else []
            if days and not time:
                one = one | {"marked_late": True}
            self.hand_ins[name] = one = self._late(self._called(name), one, days, deadline)
            if "late" in one:
                taken = points_text(one["late"]["penalty"])
                self._note_state(f"{visible(name, 120)}: {_lateness(one)}; points deducted: {taken}.")
            elif not time and origin.platform != "canvas" and not one.get("problem") and match.rows:
                unknown.append(name)
        self._note_on_rules(*notes, *deadline_slips(deadline, lateness, list(self.times.values())))
        penalised = {self.origins[name].platform for name, hand_in in self.hand_ins.items() if "late" in hand_in}
        if penalised - {"moodle", "canvas"} and deadline.penalty and not deadline.extensions:
            self._note_on_rules("extensions granted on the platform are not read from its download; if there are any, "
                                "put them in a table passed with --extensions.")
        if unknown:
            todo = ("the worksheet has no readable time for it, so download the worksheet again and do not save it "
                    "from a spreadsheet program"
                    if self.roster.participants else "if you use Moodle, pass the grading worksheet as the gradebook")
            self.notes.append(f"{_some(unknown)}: the submission time is unknown, so nothing counts as late; {todo}.")

    def _count(self, row: int, names: list[str], best: bool) -> None:
        """Fills a row. Of the files of one attempt, the best counts."""
        if len({self.matches[name].student for name in names}) > 1:
            both = " and ".join(visible(name, 120) for name in names)
            self.notes.append(f"{both}: these hand-ins match the same row ({row + 1}), so it was not filled.")
        elif names:
            def rank(name: str) -> tuple[float, float]:
                time, points = self.origins[name].time, self.hand_ins[name]["points"]
                when = time.timestamp() if time else 0
                return (points, when) if best else (when, points)

            counted = max(names, key=rank)
            self.counted[row] = self.hand_ins[counted]
            for name in names:
                if name != counted:
                    self.hand_ins[name] = self.hand_ins[name] | {"replaced_by": counted}
            if len(names) > 1:
                which = "last" if not best and len({self.origins[name].time for name in names}) > 1 else "best"
                self._note_state(f"{visible(counted, 120)}: this one counts, because it is the {which} of {len(names)} "
                                 "hand-ins.")
                self._note_blank_attempt(row, max(self.hand_ins[name]["points"] for name in names))

    def _note_blank_attempt(self, row: int, best: float) -> None:
        """Warns if the attempt that counts earns nothing, since the student may have uploaded the wrong copy."""
        counted = self.counted[row]
        if counted["points"] < best and not any(check["points"] for check in counted.get("checks", [counted])):
            self._note_on_rules(f"{visible(self.roster.called(row), 120)}: the last attempt counts, but it earns "
                                f"nothing and may be blank, whereas an earlier one has {points_text(best)} points; if "
                                "that one should count, add an adjustment with a new total.")

    def _replace_ungraded(self) -> None:
        """Sets aside each file that could not be graded, once its students have another hand-in that counts."""
        for name, hand_in in self.hand_ins.items():
            match = self.matches[name]
            is_open = "on_paper" in hand_in or "typed" in hand_in or hand_in.get("problem", "").startswith(MACHINE)
            if has_points(hand_in) or is_open or not (match.rows and match.clear and {*match.rows} <= {*self.counted}):
                continue
            counted = self.counted[match.rows[0]]["name"]
            self.hand_ins[name] = hand_in | {"replaced_by": counted}
            failed, graded = self.origins[name], self.origins[counted]
            is_later = failed.time and graded.time and graded.time.timestamp() > failed.time.timestamp()
            if not is_later and failed.platform == graded.platform:  # otherwise, the student has already corrected it
                self._note_on_rules(f"{visible(name, 120)}: this could not be graded "
                                    f"({visible(hand_in['problem'], 200)}), so another hand-in counts, which may be "
                                    "an older version.")

    def _note_marked_late(self) -> None:
        """Names the students who lose one day's points although nobody knows how late they were."""
        late = [visible(self.roster.called(row), 120) for row, hand_in in sorted(self.counted.items())
                if "marked_late" in hand_in and hand_in.get("late", {}).get("penalty") and row not in self.excused]
        if late:
            self._note_on_rules(f"{some(late, 40)}: Canvas's download says that the work was late, but not by how "
                                "much, so it counts as one day and no grace applies. Look up the times in Canvas; an "
                                "adjustment can deduct more, and an extension of any length waives the penalty.")

    def _note_submissions(self) -> None:
        """Names the hand-ins that count although they were not submitted, or perhaps not for the right students."""
        for name in dict.fromkeys(hand_in["name"] for hand_in in self.counted.values() if hand_in["name"]):
            origin, match, shown = self.origins[name], self.matches[name], visible(name, 120)
            worksheet, rows = self.roster.in_worksheet(name, match)
            if any(map(worksheet.is_draft, rows)):
                self._note_on_rules(f"{self._called(name)}: Moodle lists this as an unsubmitted draft, but it still "
                                    'counts; if it should not, set a "new total" of 0.')
            if origin.platform == "moodle" and not origin.number:
                members = ", ".join(visible(self.roster.called(row), 120) for row in match.rows)
                self._note_on_rules(f"{shown}: Moodle's default group pools the students without a team, so this "
                                    f'hand-in counts for {members}; set a "new total" for anyone who did not '
                                    "contribute. Send them the feedback page yourself, since the feedback zip does not "
                                    "reach that group.")
            if len(match.rows) == 1 and self.is_canvas_group(name):
                self.notes.append(f"{shown}: this seems to be a group hand-in, but Canvas names only one member, "
                                  f'{self._called(name)}; give the others a "new total".')

    def is_canvas_group(self, name: str) -> bool:
        """Whether Canvas named a hand-in after something other than one of its students."""
        origin = self.origins[name]
        if origin.platform != "canvas" or not (written := plain(origin.names[0])):
            return False
        words = [word for row in self.matches[name].rows for word in plain(self.roster.person(row)[3]).split()]
        return bool(words) and not any(word in written for word in words)

    def _note_the_rest(self) -> None:
        def is_unread(one: Data) -> bool:
            written = {*unmarked(one)} - {*waiting_for_python(one)}
            return ("exam" not in one or has_points(one)) and "excused" not in one and bool(written)

        counted = [one for one in self.hand_ins.values() if "replaced_by" not in one]
        concerns: dict[str, Callable[[Data], object]] = {
            "the matched row has the parts of this name in a different order; make sure that it is the same person":
                lambda one: self.matches[one["name"]].rows and not self.roster.participants
                and self.roster.is_turned(self.origins[one["name"]].names or one["name"].split("/")),
            "a mark was not used, because the answer has changed since it was given":
                lambda one: one.get("outdated_marks") and is_unread(one),
            "an answer still needs to be marked by hand; pass by-hand.csv or the file saved from by-hand.html with "
            "--marks":
                is_unread,
            "only marks for answers on paper count, since there is no notebook; enter the short questions too":
                lambda one: lacks_short_answers(one) and not one.get("problem"),
            "with the manual marks, the points exceed the assignment's maximum":
                lambda one: one["points"] > one.get("max_points", math.inf),
        }
        for words, applies in concerns.items():
            if names := [one["name"] for one in counted if applies(one)]:
                add_note = self._note_state if applies is is_unread else self.notes.append
                add_note(f"{_some(names)}: {words}.")
        self.notes += [f"{visible(self.roster.called(row), 120)}: with the manual marks, the points exceed the "
                       "assignment's "
                       "maximum." for row, one in self.counted.items() if one["points"] > (self.most or math.inf)
                       and one["points"] != self.hand_ins.get(one["name"], {}).get("points")]
        told = {*self.counted, *self.excused, *(row for match in self.matches.values() for row in match.rows)}
        if self.roster.participants:  # the hand-ins of another assignment's worksheet have their own note
            told |= {row for name, match in self.matches.items() if not match.rows
                     for row in self.roster.find(self.origins[name].names, ["words"])}
        self.notes += [self._no_hand_in(row) for row in self.roster.students if row not in told]

    def _no_hand_in(self, row: int) -> str:
        note = f"row {row + 1}, {visible(self.roster.label(row), 120)}: there is no hand-in, so the cell is unchanged."
        if self.roster.worksheet.has_submission(row):
            note = (f"{visible(self.roster.display_name(row), 120)}: there is no hand-in, so the cell is unchanged. "
                    "Moodle lists a submission; if it arrived after your download, download and grade again.")
        else:
            self.on_states.add(note)
        return note


def _lateness(hand_in: Data) -> str:
    days = hand_in["late"]["days"]
    if "marked_late" in hand_in:
        return "marked as late, which counts as one day"
    return "1 day late" if days == 1 else f"{days} days late"


def _some(names: Sequence[str]) -> str:
    return visible(names[0], 120) + (f" and {len(names) - 1} more" if len(names) > 1 else "")


def _meant(mark: Mark, hand_ins: Mapping[str, Data]) -> Sequence[str]:
    """Of a student's files, a mark is for those that could be graded, if there are any."""
    return [name for name in mark.target.hand_ins
            if was_run(hand_ins[name]) or "on_paper" in hand_ins[name]] or mark.target.hand_ins


def settle(results: Sequence[Data], roster: Roster, rules: Rules, excused: Collection[int] = ()) -> Settled:
    """Works out the marks of a graded class."""
    return Settled(results, roster, rules, excused)
