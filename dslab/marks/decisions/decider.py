"""Applies the decisions about one piece of work, and holds each mark whose decision was made on other facts."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from typing import Any

from dslab.marks.decisions.answers import FROM_EARLIER_EDITION, IGNORE, OWNER, RIGHT, Answer, read_answers, student_in
from dslab.marks.decisions.facts import (
    NONE,
    Facts,
    Marks,
    as_text,
    changes_in,
    differences,
    facts_of,
    listed,
    rule_facts,
    team_of,
    uploads_with,
)
from dslab.marks.decisions.grounds import Grounds
from dslab.marks.decisions.refusals import check_code_to_ignore, check_usable
from dslab.marks.decisions.sheet import Sheet
from dslab.marks.gradebook_rows import Settled, settle
from dslab.marks.holds.class_holds import raise_too_high
from dslab.marks.holds.doubt_kinds import ATTEMPT, EXERCISE, KINDS, RULE, TIME, TOTAL
from dslab.marks.holds.doubts import Doubt
from dslab.marks.holds.value import Final
from dslab.marks.identity.history import History
from dslab.marks.platforms.roster import Roster
from dslab.marks.results import Entry
from dslab.marks.steps.rules import Decided, DecidedMark, Rules
from dslab.marks.text import visible

_ABOUT_ATTEMPTS = (IGNORE, ATTEMPT, TIME, EXERCISE)  # in the order in which they act


class Decider:
    """The decisions about one piece of work. `settle`, `note_facts` and `close` are called in this order.

    Args:
        work: its name in the sheet; "" if it has the sheet to itself.

    Attributes:
        facts: by student, those of today.
        totals: by student, the answer that has set their total.

    Raises:
        GradebookError: from any method, if a row cannot be meant as it is.
    """

    def __init__(self, sheet: Sheet, work: str, roster: Roster, history: History) -> None:
        self.sheet = sheet
        self.work = work
        self.roster = roster
        self._history = history
        self._notes: list[Doubt] = []
        self._answers = read_answers(sheet.rows_for(work), self._find, self._notes)
        self._stored: dict[int, dict[str, Any]] = {}  # what `to_store` returned at the last run
        for cell, stored in sheet.record.get(work, {}).items():
            if (row := student_in(cell, self._find)) is not None:
                self._stored[row] = stored
        self.facts: dict[int, Facts] = {}
        self.totals = {answer.student: answer for answer in self._of_kind(TOTAL) if answer.student is not None}
        self.grounds: dict[int, Grounds] = {}
        self.rule_doubts: list[Doubt] = []

    def _find(self, name: str) -> list[int]:
        return self.roster.find([name]) or self._history.rows(name, self.roster)

    def _of_kind(self, *kinds: str) -> list[Answer]:
        return [answer for answer in self._answers if answer.kind in kinds]

    def settle(self, results: Sequence[Entry], rules: Rules, excused: Collection[int]) -> Settled:
        """Return the class with the decisions about its attempts."""
        for answer in self._of_kind(IGNORE):
            if answer.facts.get("code") != answer.decision:  # the code has been corrected since
                answer.row.cells["facts"] = ""
        settled = settle(results, self.roster, replace(rules, decided=self._decided()), excused)
        for kind in _ABOUT_ATTEMPTS:
            if new := [answer for answer in self._of_kind(kind) if not answer.facts]:
                for answer in new:
                    self._bind_to_attempt(answer, settled)
                settled = settle(results, self.roster, replace(rules, decided=self._decided()), excused)
        if broken := self._broken_for_good(settled):  # such a file counts as 0 points, to which a bonus then adds
            results = [hand_in | {"added": []} if hand_in["name"] in broken else hand_in for hand_in in results]
            settled = settle(results, self.roster, settled.rules, excused)
            rows = {row for name in broken for row in settled.matches[name].rows}
            settled.doubts.spared.append(Doubt("problem", tuple(sorted(rows))))
        return settled

    def _decided(self) -> Decided:
        def bound(kind: str) -> list[Answer]:
            return [answer for answer in self._of_kind(kind) if answer.facts]

        marks = []
        for answer in bound(EXERCISE):
            code = answer.facts.get("counts", NONE)
            row = answer.row
            points = None if answer.decision == RIGHT else answer.points()
            marks.append(DecidedMark(code, row.where, row["question"], points, row["remark"]))
        return Decided(
            ignored={answer.decision for answer in bound(IGNORE)},
            chosen={answer.decision for answer in bound(ATTEMPT)},
            times={answer.facts.get("counts", NONE): answer.time() for answer in bound(TIME)},
            marks=marks,
        )

    def _bind_to_attempt(self, answer: Answer, settled: Settled) -> None:
        """Note the facts of a row that the lecturer has added."""
        if answer.kind == IGNORE:
            check_code_to_ignore(answer, settled)
            facts = {"code": answer.decision, "uploads": uploads_with(settled, answer.decision)}
            owner = {} if answer.student is None else self._owner(answer.student)
            answer.row.cells["facts"] = as_text(owner | facts)
            return
        # The lecturer had the last final mark in mind, although a new file may arrive with the decision.
        today = self._facts_of(settled, answer.about)
        facts = today | self._stored.get(answer.about, {}).get("final", {})
        if answer.kind == ATTEMPT and answer.decision not in facts["files"].split():
            facts = today
        answer.row.cells["facts"] = as_text(facts)

    def _owner(self, row: int) -> Facts:
        return {OWNER: self.roster.called(row)}

    def _facts_of(self, marks: Marks, row: int) -> Facts:
        return self._owner(row) | facts_of(marks, row)

    def _broken_for_good(self, settled: Settled) -> set[str]:
        """Return the hand-ins that cannot be graded, and that the lecturer has accepted for all their owners."""
        rows = {row for row in self._accepted_problems(settled) if "problem" in settled.doubts.holding(row)}
        return {name for name, match in settled.matches.items() if match.rows and rows.issuperset(match.rows)}

    def _accepted_problems(self, settled: Settled) -> Iterator[int]:
        for answer in self._of_kind(RIGHT):
            if answer.reason != "problem" or answer.student is None:
                continue
            if not differences(answer.facts, facts_of(settled, answer.student), answer.bound_to):
                yield answer.student

    def converted_holds(self, marks: Marks) -> list[tuple[str, int]]:
        """Return the kind and the student of each hold that has ended without a row, and therefore needs one."""
        return []

    def note_facts(self, marks: Marks) -> None:
        """Note what the semester file's adjustments are about, before they are entered."""
        self.facts = {row: self._facts_of(marks, row) for row in self.roster.students}

    def close(self, marks: Marks, most: float | None, extra_points: float) -> None:
        """Apply the other decisions, after all adjustments. No mark above `most` and `extra_points` stays final."""
        lapses: dict[int, list[str]] = defaultdict(list)
        for row, facts in self.facts.items():
            self.grounds[row] = self._grounds_of(marks, row)
            lapses[row] += self.grounds[row].lapsed()
            kinds = [kind for kind in marks.doubts.holding(row) if KINDS[kind].question == TOTAL]
            holds = listed(set(kinds) - {"regraded", "too-high"})
            self.facts[row] = facts | {"changes": changes_in(marks.counted.get(row, {})), "holds": holds}
        self.rule_doubts = [
            doubt for doubt in (*marks.doubts, *marks.doubts.spared) if KINDS[doubt.kind].question == RULE
        ]
        check_usable(self._of_kind(ATTEMPT, TIME, EXERCISE), marks)
        for answer in self._of_kind(ATTEMPT, EXERCISE):
            lapses[answer.about] += self._lapse_of(answer, self.facts[answer.about])
        for answer in self._of_kind(IGNORE):
            if answer.student is not None and isinstance(marks, Settled):
                lapses[answer.student] += self._lapse_of_ignoring(answer, marks)
        for row, answer in self.totals.items():
            lapses[row] = self._enter_total(marks, row, answer)  # nothing before it matters any more
        for row, sentences in lapses.items():
            if sentences and row not in marks.excused:
                student = visible(self.roster.called(row), 120)
                marks.doubts.raise_doubt("regraded", [row], f"{student}: {', and '.join(sentences)}.")
        self._hold_too_high(marks, most, extra_points)
        self._confirm(marks)
        marks.doubts.extend(self._notes)

    def _hold_too_high(self, marks: Marks, most: float | None, extra_points: float) -> None:
        raise_too_high(marks, self.roster, most, extra_points)

    def _grounds_of(self, marks: Marks, row: int) -> Grounds:
        return Grounds(self._stored.get(row, {}), self.facts[row], marks.counted.get(row, {}))

    def _lapse_of_ignoring(self, answer: Answer, settled: Settled) -> list[str]:
        """A student may upload the same answers again, and mean it this time."""
        uploads = uploads_with(settled, answer.decision)
        return [] if uploads == "0" else self._lapse_of(answer, {"uploads": uploads})

    def _lapse_of(self, answer: Answer, now: Facts) -> list[str]:
        changed = differences(answer.facts, now, answer.bound_to)
        decision = visible(f"{answer.row['question']}: {answer.row['decision']}", 120)
        return [f'since "{decision}" was decided, {changed}'] if changed else []

    def _enter_total(self, marks: Marks, row: int, answer: Answer) -> list[str]:
        """A total does not say whose a stray file is, or what a table means."""
        if not answer.facts:
            answer.row.cells["facts"] = as_text(self.facts[row] | self._stored.get(row, {}).get("final", {}))
        unanswered = {"whose", "table"} - {answer.reason}
        kept = [replace(doubt, rows=(row,)) for doubt in marks.doubts if doubt.kind in unanswered and row in doubt.rows]
        marks.amend({row: [{"now": answer.points(), "remark": answer.row["remark"]}]})
        marks.doubts.extend(kept)
        return self._lapse_of(answer, self.facts[row])

    def _confirm(self, marks: Marks) -> None:
        """End the holds that were answered with "right". If the facts have changed since, say so instead."""
        stale = []
        for answer in self._of_kind(RIGHT):
            rows = self._covered_by(answer, marks)
            if answer.is_about_rule:
                now = rule_facts(marks, answer.reason, self.rule_doubts)
            else:
                now = self.facts[answer.about]
            if changed := differences(answer.facts, now, answer.bound_to):
                stale.append((answer, rows, changed))
            else:
                marks.doubts.confirm(answer.reason, rows)
        for answer, rows, changed in stale:
            if held := [row for row in rows if answer.reason in marks.doubts.holding(row)]:
                who = answer.row["student"] if answer.student is None else self.roster.called(answer.student)
                source = "confirmed" if FROM_EARLIER_EDITION in answer.facts else f'called "{RIGHT}"'
                marks.doubts.raise_doubt(
                    answer.reason, held, f"{visible(who, 120)}: since this was {source}, {changed}."
                )

    def _covered_by(self, answer: Answer, marks: Marks) -> Sequence[int]:
        if answer.student is None:
            return self.roster.students
        is_about_hand_in = KINDS[answer.reason].question in _ABOUT_ATTEMPTS
        return team_of(marks, answer.student) if is_about_hand_in else [answer.student]

    def to_store(self, marks: Marks) -> dict[int, dict[str, Any]]:
        """Return by student what the next run needs to know about the adjustments."""
        stored = {row: grounds.to_store(isinstance(marks.mark(row), Final)) for row, grounds in self.grounds.items()}
        return {row: notes for row, notes in stored.items() if notes}
