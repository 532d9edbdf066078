"""Refuses a decision that would have no effect, or the wrong one. The lecturer would take the mark for settled."""

from __future__ import annotations

from collections.abc import Iterable

from dslab.marks.decisions.answers import Answer
from dslab.marks.decisions.facts import NONE, Marks, team_of
from dslab.marks.gradebook_rows import Settled
from dslab.marks.holds.doubt_kinds import ATTEMPT
from dslab.marks.platforms.headings import key


def check_code_to_ignore(answer: Answer, settled: Settled) -> None:
    """Raise GradebookError unless the code is one of the student's. Without a student, it may be any."""
    if answer.student is not None:
        _check_own_code(answer, settled)
    elif answer.decision not in settled.matching.codes.values():
        raise answer.error("no attempt has this code; copy one from the front page")


def check_usable(answers: Iterable[Answer], marks: Marks) -> None:
    """Raise GradebookError for one of these decisions on an attempt, a time or an exercise."""
    first_answers: dict[object, Answer] = {}
    for answer in answers:
        if not isinstance(marks, Settled):
            raise answer.error('work in a `table` has no hand-ins; write "total" under `question`')
        counts = answer.facts.get("counts", NONE)
        if answer.kind != ATTEMPT and counts == NONE:
            raise answer.error('no answers counted for this student; decide the "attempt" or the "total" instead')
        if answer.kind == ATTEMPT and answer.decision not in answer.facts.get("files", "").split():
            _check_own_code(answer, marks)
        team = tuple(team_of(marks, answer.about))
        subject = "" if answer.kind == ATTEMPT else counts
        first = first_answers.setdefault((team, key(answer.row["question"]), subject), answer)
        if first.student != answer.student and first.decision != answer.decision:
            raise answer.error(f"this contradicts {first.row.where}, which is about the same team; keep one of the two")


def _check_own_code(answer: Answer, settled: Settled) -> None:
    matching = settled.matching
    theirs = sorted({matching.codes[name] for name in matching.claims.get(answer.about, ())})
    if answer.decision not in theirs:
        advice = f"write one of {', '.join(theirs)}" if theirs else "leave `student` empty for a file without an owner"
        raise answer.error(f"the student has no attempt with this code; {advice}")
