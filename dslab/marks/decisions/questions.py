"""Writes a row of decisions.csv for each open hold, with the evidence that the lecturer needs to answer it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence

from dslab.marks.decisions.answers import EVERYBODY, FROM_EARLIER_EDITION, ON_TIME, RIGHT
from dslab.marks.decisions.decider import Decider
from dslab.marks.decisions.facts import NONE, Facts, Marks, as_text, rule_facts, team_of
from dslab.marks.decisions.sheet import Row
from dslab.marks.gradebook_rows import Settled
from dslab.marks.holds.doubt_kinds import ATTEMPT, EXERCISE, FLAGS, KINDS, RULE, TIME, TOTAL, Effect
from dslab.marks.holds.doubts import Doubt
from dslab.marks.holds.value import Held
from dslab.marks.platforms.class_list import Student
from dslab.marks.platforms.roster import Roster
from dslab.marks.platforms.tables import no_formula
from dslab.marks.results import unmarked
from dslab.marks.text import points_text, some, visible

_LONGEST = 1500  # characters of one row's evidence
_HOW_TO_ANSWER = {
    TOTAL: "Write the total that counts",
    TIME: f'Write "{ON_TIME}", or a time such as "at 2026-03-31 23:59"',
    ATTEMPT: "Write the code of the attempt that counts",
    RULE: "Correct the rule",
}
CONVERTED = "An earlier edition of dslab has made this mark final."

Details = dict[tuple[str, int], list[str]]  # by kind of hold and student


def ask(decider: Decider, marks: Marks) -> None:
    """Bring one piece of work's rows and record up to date, once all doubts have been raised."""
    sheet = decider.sheet
    asker = _Asker(decider, marks)
    untouched = {row for row in sheet.rows_for(decider.work) if row.is_untouched}
    sheet.rows = [row for row in sheet.rows if row not in untouched]
    held = {row for row in decider.facts if isinstance(marks.mark(row), Held)}
    new = [*asker.converted(), *asker.rows(_details(marks.doubts, held))]
    # A row in which somebody has begun to write, or that an earlier pass has converted, is there already.
    known = {_identity(row) for row in sheet.rows if row["decision"] in ("", RIGHT)}
    sheet.rows += [row for row in new if _identity(row) not in known]
    stored = decider.to_store(marks)
    sheet.record[decider.work] = {student_cell(decider.roster, row): notes for row, notes in stored.items()}


def student_cell(roster: Roster, row: int) -> str:
    """Return a student as the sheet names them. In brackets, an id keeps its leading zeros in a spreadsheet."""
    name = Student(*roster.person(row)).name or "Student"
    return f"{name} ({roster.called(row)})"


def _identity(row: Row) -> tuple[str, ...]:
    return tuple(row[column] for column in ("work", "student", "question", "decision", "reason", "facts"))


def _details(doubts: Iterable[Doubt], students: set[int]) -> Details:
    details: Details = defaultdict(list)
    for doubt in doubts:
        if doubt.effect is Effect.HOLD and KINDS[doubt.kind].question:
            for row in students.intersection(doubt.rows):
                details[doubt.kind, row].append(doubt.detail)
    return details


class _Asker:
    def __init__(self, decider: Decider, marks: Marks) -> None:
        self._decider = decider
        self._marks = marks
        self._roster = decider.roster

    def converted(self) -> Iterator[Row]:
        """Yield a filled row for each hold that a line of an earlier edition has ended."""
        for kind, row in self._decider.converted_holds(self._marks):
            facts = self._facts(kind, row) | {FROM_EARLIER_EDITION: "yes"}
            converted = self._row(student_cell(self._roster, row), KINDS[kind].question, kind, CONVERTED, facts)
            converted.cells["decision"] = RIGHT
            yield converted

    def rows(self, details: Details) -> Iterator[Row]:
        """Yield one row for a doubt about a rule, one for a doubt about a hand-in, and otherwise one per student."""
        for kind in sorted({kind for kind, _ in details if KINDS[kind].question == RULE}):
            students = sorted(row for other, row in details if other == kind)
            sentences = [detail for row in students for detail in details[kind, row]]
            sentences.append(f"This holds the marks of {some(map(self._roster.display_name, students))}.")
            evidence = self._evidence(kind, RULE, sentences, "")
            yield self._row(EVERYBODY, RULE, kind, evidence, self._facts(kind, students[0]))
        for row, kind in sorted((row, kind) for kind, row in details):
            is_asked_of_teammate = any((kind, other) in details for other in team_of(self._marks, row) if other < row)
            for question in self._questions(kind, row):
                if question == TOTAL or not is_asked_of_teammate:
                    sentences = [*details[kind, row], *self._attempts(row, question)]
                    evidence = self._evidence(kind, question, sentences, self._effect_of_right(row))
                    yield self._row(student_cell(self._roster, row), question, kind, evidence, self._facts(kind, row))

    def _facts(self, kind: str, row: int) -> Facts:
        if KINDS[kind].question == RULE:
            return rule_facts(self._marks, kind, self._decider.rule_doubts)
        return self._decider.facts[row]

    def _row(self, student: str, question: str, kind: str, evidence: str, facts: Facts) -> Row:
        texts = {"work": self._decider.work, "student": student, "question": question, "evidence": evidence}
        cells = {column: no_formula(visible(" ".join(text.split()), _LONGEST)) for column, text in texts.items()}
        cells["evidence"] = cells["evidence"].replace(";", ",")  # some spreadsheets would split the cell there
        return Row(cells | {"reason": kind, "facts": as_text(facts)})

    def _questions(self, kind: str, row: int) -> list[str]:
        question = KINDS[kind].question
        facts = self._decider.facts[row]
        if question == RULE:
            return []
        if kind == "whose" and len(facts.get("files", "").split()) > 1:
            return [ATTEMPT]
        if question in (TIME, EXERCISE) and facts.get("counts", NONE) == NONE:
            return [TOTAL]
        if question == EXERCISE:
            return self._exercises(kind, row) or [TOTAL]
        return [question]

    def _exercises(self, kind: str, row: int) -> list[str]:
        """Return the exercises that a hold is about, as far as the hand-in tells."""
        hand_in = self._marks.counted[row]
        ids = {flag["cell"] for flag in hand_in.get("flags", ()) if FLAGS.get(flag["kind"]) == kind}
        if kind == "sheet":
            ids.update(unmarked(hand_in))
        ids.difference_update(hand_in.get("entered", ()))
        checks = [check for check in hand_in.get("checks", ()) if check["id"] in ids]
        return list(dict.fromkeys(check["exercise"] for check in checks))

    def _attempts(self, row: int, question: str) -> Iterator[str]:
        marks = self._marks
        if not isinstance(marks, Settled) or question not in (ATTEMPT, TIME):
            return
        counted = marks.counted[row]["name"] if row in marks.counted else ""
        for name in marks.matching.claims.get(row, ()):
            hand_in = marks.hand_ins[name]
            time = marks.times.get(name)
            when = f"at {time:%Y-%m-%d %H:%M}" if time else "at an unknown time"
            first = min(marks.matching.listed_times(name), default=time)
            if name in marks.decided_times:
                when = f"{when if marks.decided_times[name] else ON_TIME}, as you decided"
            elif first != time:
                effect = ", which counts if you choose this attempt" if question == ATTEMPT else ""
                when += f" (an earlier worksheet said {first:%Y-%m-%d %H:%M}{effect})"
            worth = "cannot be graded" if "problem" in hand_in else f"gives {points_text(hand_in['points'])} points"
            if question == ATTEMPT or name == counted:
                which = "kept attempt" if "absent" in hand_in else "attempt"
                yield f"The {which} {marks.matching.codes[name]} ({name}) came {when}, and {worth}."

    def _effect_of_right(self, row: int) -> str:
        if hand_in := self._marks.counted.get(row):
            return f" to keep the {points_text(hand_in['points'])} points so far"
        return " if no hand-in should count, which gives no points"

    def _evidence(self, kind: str, question: str, sentences: Sequence[str], effect: str) -> str:
        cause = KINDS[kind].cause
        how = _HOW_TO_ANSWER.get(question, f"Write the points for {question}")
        if kind == "worksheet":
            how = "Download the worksheet again"
        if KINDS[kind].can_confirm:
            how += f', or write "{RIGHT}"'
            how += effect
        # The instruction comes before the details, which may be cut.
        return " ".join([f"{cause[0].upper()}{cause[1:]}.", f"{how}.", *dict.fromkeys(filter(None, sentences))])
