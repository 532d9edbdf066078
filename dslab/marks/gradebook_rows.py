"""Works out each student's mark for one piece of work, by running the `steps` in order."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from dslab.marks.holds.class_holds import raise_holds
from dslab.marks.holds.doubts import Doubts
from dslab.marks.holds.value import Final, Outcome, mark_in, mark_of, reasons_in
from dslab.marks.overrides import Ledger, has_points, with_entries
from dslab.marks.platforms.origins import Origin
from dslab.marks.platforms.roster import Match, Roster
from dslab.marks.results import Entry, without_hand_in
from dslab.marks.steps.attempts import choose_attempts
from dslab.marks.steps.giving_marks import (
    Marking,
    for_member,
    for_student_alone,
    give_marks,
    personal_marks,
    without_decided_problems,
)
from dslab.marks.steps.kept_rivals import kept_rivals
from dslab.marks.steps.lateness_doubts import raise_lateness_doubts
from dslab.marks.steps.log import Log
from dslab.marks.steps.matching import Matching, match_students
from dslab.marks.steps.measuring import measure_lateness
from dslab.marks.steps.penalties import apply_penalties, penalised
from dslab.marks.steps.reading_marks import read_all_marks
from dslab.marks.steps.reviewing_code import Reviews
from dslab.marks.steps.rules import Rules
from dslab.marks.steps.striking import strike_out
from dslab.marks.steps.submissions import owner_doubts, submission_doubts
from dslab.marks.text import points_text

__all__ = ["Rules", "Settled", "settle"]


def settle(results: Sequence[Entry], roster: Roster, rules: Rules, excused: Collection[int] = ()) -> Settled:
    """Return the marks of a graded class. `excused` are the rows that the gradebook itself calls so.

    Raises:
        GradebookError: a row of the marks or of the extensions can't be meant as it is.
    """
    log, percent = Log(), rules.deadline.penalty if rules.deadline else 0
    most = next((hand_in["max_points"] for hand_in in results if "max_points" in hand_in), None)
    matching, hand_ins = match_students(results, roster, rules)
    log.doubts.extend(matching.listed.doubts)

    hand_ins, marks, decisions = read_all_marks(hand_ins, most, matching, rules, log)
    reviews = Reviews(decisions, marks, matching, log)
    marking = Marking(matching, Ledger(rules.accepted), rules.proven, log)
    hand_ins = give_marks(hand_ins, marks, marking, written=True)  # a struck-out question may get their average
    hand_ins = reviews.give(strike_out(hand_ins, matching, rules, log))
    on_time = without_decided_problems(give_marks(hand_ins, marks, marking, written=False))

    lateness = measure_lateness(on_time, matching, rules, log)
    hand_ins = apply_penalties(on_time, lateness, percent, matching, log)
    hand_ins, counted = choose_attempts(hand_ins, matching, rules, log)
    log.doubts.extend(kept_rivals(hand_ins, counted, lateness, matching, rules))
    reviews.raise_doubts(hand_ins, rules.best)

    for row, shared in counted.items():  # each member of a team pays from their own late days
        members = matching.matches[shared["name"]].rows if "late" in shared else ()
        if len({rules.late_days.get(member) for member in members}) > 1:
            counted[row] = penalised(on_time[shared["name"]], lateness, percent, matching.student(row), log, [row])
            if counted[row]["late"] != shared["late"]:
                hand_ins[shared["name"]] = hand_ins[shared["name"]] | {"members_differ": True}

    for row, own in personal_marks(marks).items():
        if team := counted.get(row):  # a member's marks come before the penalty too
            share = for_member(row, on_time[team["name"]], own, marking)
            counted[row] = penalised(share, lateness, percent, own[0][1].student, log, [row])
            hand_ins[team["name"]] = hand_ins[team["name"]] | {"members_differ": True}
        elif result := for_student_alone(row, hand_ins, most, own, marking):
            counted[row] = result

    hand_ins, all_excused = _excuse(hand_ins, counted, excused, matching, log)
    graded = {row: hand_in for row, hand_in in counted.items() if row not in all_excused}
    raise_lateness_doubts(hand_ins, graded, lateness, matching, rules, log)
    log.doubts.extend([*owner_doubts(hand_ins, matching), *submission_doubts(counted, matching)])
    settled = Settled(
        rules, matching, most, hand_ins, counted, all_excused,
        lateness.times, lateness.decided, lateness.extended, log.lines, log.routine, log.doubts,
    )  # fmt: skip
    raise_holds(settled)
    return settled


def _excuse(
    hand_ins: Mapping[str, Entry], counted: Mapping[int, Entry], listed: Collection[int], matching: Matching, log: Log
) -> tuple[dict[str, Entry], set[int]]:
    """Return the hand-ins and the excused rows, which a table of marks excuses or the gradebook has `listed` so."""
    after = dict(hand_ins)
    excused = {*listed, *(row for row, hand_in in counted.items() if hand_in.get("excused"))}
    for row in sorted(excused & counted.keys()):
        name = counted[row]["name"]
        if not counted[row].get("excused"):
            detail = (
                f"{matching.student(row)}: the gradebook lists this student as excused, so the cell is unchanged; "
                f"clear it to award the {points_text(counted[row]['points'])} points."
            )
            log.doubts.raise_doubt("excused", [row], detail)
        if name and len(matching.matches[name].rows) == 1:
            after[name] = after[name] | {"excused": True}
    return after, excused


@dataclass
class Settled:
    """A graded class, matched with the rows of a gradebook. Outputs read `mark`, `points`, `entries` and `apart`.

    Attributes:
        most: the work's points, if any hand-in states them.
        hand_ins: by name, as in results.json, with marks and lateness.
        counted: by row, the hand-in that counts, with the student's own marks. Its points may be held.
        times, decided_times, extended: as in `Lateness`.
        lines, routine: as in `Log`.
        doubts: the open ones. One that is raised or confirmed later takes effect at once.
        moved_from: the arguments of `move_to`, with the roster from before.
    """

    rules: Rules
    matching: Matching
    most: float | None
    hand_ins: dict[str, Entry]
    counted: dict[int, Entry]
    excused: set[int]
    times: dict[str, datetime]
    decided_times: Mapping[str, datetime | None]
    extended: dict[str, datetime]
    lines: list[str]
    routine: set[str]
    doubts: Doubts
    moved_from: tuple[Roster, Mapping[int, int]] | None = None

    @property
    def roster(self) -> Roster:
        """The students."""
        return self.matching.roster

    @property
    def matches(self) -> Mapping[str, Match]:
        """The rows of each hand-in."""
        return self.matching.matches

    @property
    def origins(self) -> Mapping[str, Origin]:
        """What the platform says of each hand-in."""
        return self.matching.origins

    def is_set_aside(self, name: str) -> bool:
        """Tell whether `owners` or a decision gives a hand-in to nobody. Only the semester's own roster knows."""
        course = self.moved_from[0] if self.moved_from else self.roster
        return course.owners.get(name) == []

    def is_canvas_group(self, name: str) -> bool:
        """Tell whether Canvas named a hand-in after something other than one of its students."""
        return self.matching.is_canvas_group(name)

    @property
    def notes(self) -> list[str]:
        """A copy of the sentences of all open doubts."""
        return list(dict.fromkeys(doubt.detail for doubt in self.doubts if doubt.detail))

    def mark(self, row: int) -> Outcome | None:
        """Return a student's mark, or None if nothing was handed in and nothing is in doubt."""
        return mark_of(self.counted.get(row), self.doubts.holding(row), row in self.excused)

    @property
    def points(self) -> dict[int, float]:
        """The final marks, by row."""
        return {row: mark.points for row in self.counted if isinstance(mark := self.mark(row), Final)}

    @property
    def entries(self) -> dict[str, Entry]:
        """`hand_ins` as `mark_in` reads them. A team's is held only while all of its members are."""
        entries = dict(self.hand_ins)
        is_owner_sought = any(doubt.kind == "whose" and doubt.rows for doubt in self.doubts)
        for name, hand_in in self.hand_ins.items():
            if rows := self.matches[name].rows:
                holds = [self.doubts.holding(row) for row in rows if row not in self.excused]
                if self.matches[name].clear and any(holds) and not all(holds):
                    entries[name] = hand_in | {"held": (), "members_differ": True}
                    continue
                reasons = [kind for row in rows for kind in self.doubts.holding(row)]
                reasons += reasons_in(hand_in) if "replaced_by" in hand_in else ()
                entries[name] = hand_in | {"held": tuple(dict.fromkeys(reasons))}
            elif is_owner_sought and name not in self.roster.owners:  # its points lack its owner's penalty or bonus
                entries[name] = hand_in | {"held": ("whose", *reasons_in(hand_in))}
        return entries

    @property
    def apart(self) -> list[dict[str, Any]]:
        """The students whose mark is that of no hand-in, each with a "name" and a "mail" of their own."""
        students, entries = [], self.entries
        for row in sorted({*self.counted, *self.excused}):
            own = self.counted.get(row, without_hand_in(0)) | {"held": self.doubts.holding(row)}
            if row in self.excused:
                own["excused"] = True
            shared = entries.get(own["name"])
            if not shared or shared["points"] != own["points"] or type(mark_in(shared)) is not type(mark_in(own)):
                _, _, mail, full_name, _ = self.roster.person(row)
                who = {"name": self.roster.called(row), "mail": mail, "full_name": full_name}
                students.append({**own, **who, "max_points": self.most or ""})
        return students

    def amend(self, marks: Mapping[int, Sequence[dict[str, Any]]], excused: Collection[int] = ()) -> None:
        """Apply marks, as `with_entries` takes them, and excuses after all other rules.

        A new total or an excuse decides the mark outright, so it ends the student's holds. A bonus ends none.
        """
        self.excused.update(excused)
        rows = sorted({*marks, *excused})
        for row in rows:
            before = self.counted.get(row) or self._ungraded(row)
            if row in excused:
                self.counted[row], said = before | {"excused": True}, "excused"
            else:
                self.counted[row] = after = with_entries(before, marks[row])
                said = f"{points_text(before['points'])} becomes {points_text(after['points'])}"
            if row in excused or any("now" in mark for mark in marks[row]):
                self.doubts.lift([row])
            self.lines.append(f"{self.matching.student(row)}: {said}")
        for name in {self.counted[row]["name"] for row in rows} & self.hand_ins.keys():
            self.hand_ins[name] = self._amended_page(name, marks)

    def _ungraded(self, row: int) -> Entry:
        theirs = (self.hand_ins[name] for name in self.matching.claims.get(row, ()))
        return next((hand_in for hand_in in theirs if not has_points(hand_in)), without_hand_in(self.most or 0))

    def _amended_page(self, name: str, marks: Mapping[int, Sequence[dict[str, Any]]]) -> Entry:
        """A team's page shows only what all of its members got."""
        members = self.matches[name].rows
        if self.excused.issuperset(members):
            return self.hand_ins[name] | {"excused": True}
        each = [marks.get(row, ()) for row in members]
        common = [mark for mark in each[0] if all(mark in theirs for theirs in each)]
        page = with_entries(self.hand_ins[name], common)
        return page | {"members_differ": True} if any(len(theirs) > len(common) for theirs in each) else page

    def move_to(self, roster: Roster, rows: Mapping[int, int]) -> None:
        """Put the results into another table. `rows` gives its row for each of ours that it has."""
        self.moved_from, self.matching = (self.roster, rows), self.matching.moved(roster, rows)
        self.counted = {rows[row]: hand_in for row, hand_in in self.counted.items() if row in rows}
        self.excused = {rows[row] for row in self.excused if row in rows}
        self.doubts = self.doubts.moved(rows)
