"""Reads what the filled rows of decisions.csv say, and refuses those that could mean two things."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from datetime import datetime

from dslab.marks.decisions.facts import OF_EXERCISE, OF_WHOLE, Facts, from_text
from dslab.marks.decisions.sheet import Row
from dslab.marks.holds.doubt_kinds import ATTEMPT, EXERCISE, KINDS, RULE, TIME, TOTAL
from dslab.marks.holds.doubts import Doubt
from dslab.marks.platforms.headings import key, number_of
from dslab.marks.platforms.tables import GradebookError
from dslab.marks.platforms.times import read_deadline
from dslab.marks.text import visible

RIGHT = "right"
IGNORE = "ignore"
EVERYBODY = "everybody"
ON_TIME = "on time"
FROM_EARLIER_EDITION = "converted"  # a fact of the rows that took the place of a `confirm` line
OWNER = "for"  # the fact that says whose the others are
_SHORT_NAME = re.compile(r"\((.+)\)$")
# A doubt about these is settled for the amounts that were there.
_ABOUT_AMOUNTS = ("too-high", "regraded", "twice", "whole", "lost", "edited")
_AMOUNTS = (*OF_WHOLE, "changes")
_FACTS_OF = {
    TOTAL: (*_AMOUNTS, "holds"),
    IGNORE: ("uploads",),
    EXERCISE: OF_EXERCISE,
    ATTEMPT: ("files",),
    RULE: (RULE, "notes"),
}

FindStudent = Callable[[str], list[int]]


@dataclass(frozen=True, eq=False)
class Answer:
    """A filled row.

    Attributes:
        kind: a question of `KINDS`, `IGNORE` or `RIGHT`.
        student: None if the row is about the class, a download or a file without an owner.
    """

    row: Row
    kind: str
    student: int | None

    @property
    def facts(self) -> Facts:
        """The facts on which the decision was made. A row that somebody has just added has none."""
        return from_text(self.row["facts"])

    @property
    def about(self) -> int:
        """The student, for an answer that must have one."""
        assert self.student is not None
        return self.student

    @property
    def reason(self) -> str:
        """The kind of hold that the row was written for, if any."""
        return key(self.row["reason"])

    @property
    def decision(self) -> str:
        """The cell in lower case."""
        return key(self.row["decision"]).strip('"“”„')

    @property
    def bound_to(self) -> tuple[str, ...]:
        """The names of the facts that must stay the same."""
        if self.kind != RIGHT:
            return _FACTS_OF.get(self.kind, ())
        question = KINDS[self.reason].question
        if self.reason in _ABOUT_AMOUNTS:
            return _AMOUNTS
        if question == TIME:
            return "files", "counts", "late"
        return _FACTS_OF[RULE if question == RULE else EXERCISE]

    @property
    def is_about_rule(self) -> bool:
        """Whether it calls a rule right, which concerns the whole class."""
        return self.kind == RIGHT and KINDS[self.reason].question == RULE

    def error(self, text: str) -> GradebookError:
        """Return an error that names the row."""
        return GradebookError(f"{self.row.where}: {text}")

    def points(self) -> float:
        """Return the decision as a number. One with a sign may be meant as a change."""
        points = number_of(self.decision)
        if points is None or self.decision[0] in "+-−":
            shown = visible(self.row["decision"], 40)
            raise self.error(f'"{shown}" is not a number of points; write the points that count, without a sign')
        if self.decision.isdecimal() and self.row["remark"].isdecimal():
            raise self.error("the remark is a number, so a decimal comma may have split the points; write a full stop")
        return points

    def time(self) -> datetime | None:
        """Return the decision as a time, or None for "on time"."""
        if self.decision == ON_TIME:
            return None
        advice = f'write "{ON_TIME}", or a time such as "at 2026-03-31 23:59", which a spreadsheet leaves alone'
        try:
            time, doubt, _ = read_deadline(re.sub("(?i)^at ", "", self.row["decision"]))
        except ValueError as error:
            raise self.error(f"the time is not recognised ({error}); {advice}") from None
        if doubt:
            raise self.error(f"the time {doubt}")
        return time


def student_in(cell: str, find: FindStudent) -> int | None:
    """Return the student in a cell such as "Anna Ek (aek)", if exactly one fits."""
    found = (find(name) for name in (*_SHORT_NAME.findall(cell), cell) if name)
    return next((rows[0] for rows in found if len(rows) == 1), None)


def read_answers(rows: Iterable[Row], find: FindStudent, notes: list[Doubt]) -> list[Answer]:
    """Return the answers that count. Of two to the same question, the later one does, if it was made on other facts.

    Raises:
        GradebookError: a row cannot be meant as it is.
    """
    latest: dict[object, Answer] = {}
    for answer in _answers(rows, find, notes):
        question = _question_of(answer)
        earlier = latest.get(question)
        if earlier and earlier.facts == answer.facts and earlier.decision != answer.decision:
            raise answer.error(f"this contradicts {earlier.row.where}; keep one of the two")
        latest[question] = answer
    return list(latest.values())


def _question_of(answer: Answer) -> object:
    """Return what two answers share if the later one replaces the earlier."""
    if answer.kind in (RIGHT, IGNORE):  # a student may have any number of these
        return answer.row
    attempt = answer.facts.get("counts") if answer.kind == TIME else None  # each attempt has its own time
    return answer.student, answer.kind, key(answer.row["question"]), attempt


def _answers(rows: Iterable[Row], find: FindStudent, notes: list[Doubt]) -> Iterator[Answer]:
    for row in rows:
        if not row["decision"]:
            if not row.is_untouched:
                detail = f"{row.where}: the column `decision` is empty, so this row has no effect."
                notes.append(Doubt("rule", (), detail))
            continue
        answer = Answer(row, _kind_of(row), student_in(row["student"], find))
        is_for_class = key(row["student"]) in ("", EVERYBODY) and (answer.kind == IGNORE or answer.is_about_rule)
        owner = student_in(answer.facts.get(OWNER, ""), find)
        if answer.student is not None and owner not in (None, answer.student):
            row.cells["facts"] = ""  # the row was copied from another student's, so it is a new decision
        if answer.student is not None or is_for_class:
            yield answer
        elif row["facts"] and owner is None:
            detail = f"{row.where}: {visible(row['student'], 120)} is no longer in the class, so this is skipped."
            notes.append(Doubt("rule", (), detail))
        else:
            shown = visible(row["student"], 120)
            raise answer.error(f'"{shown}" is not exactly one student of the class; use a login or an e-mail address')


def _kind_of(row: Row) -> str:
    question = key(row["question"])
    answer = Answer(row, "", None)
    if not question:
        raise answer.error('the column `question` is empty; write "total", "time", "attempt", "ignore" or an exercise')
    if answer.decision == RIGHT:
        kind = KINDS.get(answer.reason)
        if not kind or not (kind.can_confirm or FROM_EARLIER_EDITION in answer.facts):
            raise answer.error(f'"{RIGHT}" does not answer this row; follow its evidence, or clear the cell')
        return RIGHT if question in (TOTAL, TIME, ATTEMPT, RULE, EXERCISE) else EXERCISE
    if question == RULE:
        raise answer.error(f'write "{RIGHT}", or else correct the rule and clear the cell')
    return question if question in (TOTAL, TIME, ATTEMPT, IGNORE) else EXERCISE
