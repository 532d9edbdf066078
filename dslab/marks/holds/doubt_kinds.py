"""The one table of everything that dslab may doubt about a mark.

A note that is only a sentence cannot touch a mark, so whoever forgets to hold the mark as well makes it final. Here
every kind of doubt must state its effect. Choose a hold only if this student's number could change with the answer,
and there is evidence about this hand-in or rule. Policies and suspicions are information.

The keys stand in decisions.csv and export.json, so they never change.
"""

from __future__ import annotations

from dataclasses import dataclass
from enum import Enum, auto

from dslab.marks.results import NO_FULL_SHEET


class Effect(Enum):
    """What a doubt does: it stops the command, keeps marks from being final, or is only shown to the lecturer."""

    REFUSAL = auto()
    HOLD = auto()
    INFORMATION = auto()


@dataclass(frozen=True)
class Kind:
    """One row of the table.

    Attributes:
        for_student: why there is no mark yet. It names nobody else.
        remedy: for the lecturer, the cause and then, after a semicolon, how to remove it.
        question: what its row in decisions.csv asks for. Without one, it ends only when its cause is removed.
        can_confirm: the answer "right" makes the mark count as it stands.
        ends_with_zero: so does an adjustment of 0 points, on which stored semester files rely. No new kind has this.
        doubts_excuses: it holds even an excused student's mark, since the excuse itself may be wrong.
        is_routine: it only says who is late, missing or the like, which the front page shows anyway.
    """

    effect: Effect
    for_student: str = ""
    remedy: str = ""
    question: str = ""
    can_confirm: bool = False
    ends_with_zero: bool = False
    doubts_excuses: bool = False
    is_routine: bool = False

    @property
    def cause(self) -> str:
        """The first half of the remedy."""
        return self.remedy.partition(";")[0]


# What a row of decisions.csv can ask for.
TOTAL = "total"
EXERCISE = "exercise"
TIME = "time"
ATTEMPT = "attempt"
RULE = "rule"

HOLD, INFORMATION = Effect.HOLD, Effect.INFORMATION
_NOT_GRADED = "Your hand-in has not been graded yet."
_LATENESS = "Whether your hand-in was late, and by how much, has to be checked."
_BY_HAND = "A mark that was given by hand has to be checked."

KINDS: dict[str, Kind] = {
    # Unfinished marking and unclear owners: there is no number that anybody could confirm.
    "reports": Kind(
        HOLD,
        "It has not been graded yet.",
        "the folder has no results yet; grade the hand-ins, or, for a resit, list its `students`",
    ),
    "machine": Kind(HOLD, _NOT_GRADED, "grading failed or was stopped before this hand-in had a result; grade again"),
    "unread": Kind(
        HOLD,
        "A written answer has not been marked yet.",
        "a written answer has no mark, or its markers disagree; give each answer exactly one mark",
    ),
    "python": Kind(
        HOLD, _NOT_GRADED, "an answer needs a newer Python; grade again with one, or decide its points", EXERCISE
    ),
    "typed": Kind(
        HOLD,
        "Your answers have not been entered yet.",
        "the answers have not been typed in yet; enter them and grade again",
    ),
    "unfit": Kind(
        HOLD, "A mark has to be entered again.", "a row of marks no longer matches the hand-in; correct or delete it"
    ),
    "strike": Kind(
        HOLD, "A struck-out part has to be checked.", "a struck-out part cannot be identified; see the note on it"
    ),
    "platform": Kind(
        HOLD,
        "The learning platform shows a different mark, and your instructor has not decided which one counts.",
        "the platform shows a different mark; decide for each student which one counts",
        doubts_excuses=True,
    ),
    "cell": Kind(
        HOLD,
        "No points have been entered yet.",
        "the table has no points for them; enter the points, 0, or EX for excused",
        question=TOTAL,
    ),
    "whose": Kind(
        HOLD,
        "It is not clear yet which hand-in is yours, if any.",
        "a hand-in without a clear owner may be theirs; name its `owners`, or turn off anonymous grading and download "
        "Canvas's hand-ins or Moodle's `worksheet` again",
        question=TOTAL,
    ),
    # A hand-in is missing or incomplete.
    "problem": Kind(
        HOLD,
        "Your hand-in could not be graded, and your instructor has not yet decided how to handle it.",
        "the hand-in could not be graded; ask for a new file, or decide the total",
        question=TOTAL,
        can_confirm=True,
        ends_with_zero=True,
    ),
    "download": Kind(
        HOLD,
        "Moodle lists a submission of yours, which has not been graded yet.",
        "Moodle lists a submission that the download lacks; download the hand-ins again",
        question=TOTAL,
        can_confirm=True,
        ends_with_zero=True,
    ),
    "unassigned": Kind(
        HOLD,
        "It is not clear yet whether this work was assigned to you.",
        "Canvas shows N/A, so the work is not assigned to them or is still anonymous; add an [[excused]] entry, or "
        "export the gradebook again",
        question=TOTAL,
        can_confirm=True,
        ends_with_zero=True,
    ),
    "group": Kind(
        HOLD,
        "It is not clear yet whether a group handed this in for you.",
        "Canvas names only one member of each group; list the members under this work's `teams`, or write teams = {} "
        "there if everybody worked alone",
        question=TOTAL,
        can_confirm=True,
        ends_with_zero=True,
    ),
    "new-team": Kind(
        HOLD,
        "It is not clear yet which team's hand-in is yours.",
        "their team has changed since this work was graded; give this work's own `teams`, name the hand-in's `owners`, "
        "or move a former member's extension to the team",
        question=TOTAL,
        can_confirm=True,
    ),
    "paper": Kind(
        HOLD,
        "None of your answers have been entered yet.",
        "there is no notebook, and answers on paper may still be unmarked; enter their marks, mark them as absent, "
        "write paper = false if nobody wrote on paper or, for a resit, list its `students`",
        question=TOTAL,
        can_confirm=True,
        ends_with_zero=True,
    ),
    "sheet": Kind(
        HOLD,
        "Your quiz was missing a question, and its points have not been entered yet.",
        "the quiz sheet was incomplete; enter the points for the oral defence, or 0, in the reports' by-hand.csv",
        question=EXERCISE,
        can_confirm=True,
        ends_with_zero=True,
    ),
    "short": Kind(
        HOLD,
        "Your answers to the short questions have not been entered yet.",
        "the short questions have no marks; enter them",
        question=TOTAL,
        can_confirm=True,
        ends_with_zero=True,
    ),
    "missing": Kind(
        HOLD,
        "No hand-in of yours was found, and your instructor has to check why.",
        "most of the class has no hand-in; check that `reports` names the right folder, and that all were graded",
        question=RULE,
        can_confirm=True,
    ),
    "no-team": Kind(
        HOLD,
        "You are not listed in any team, and no hand-in of yours was found.",
        "they are not in any of the `teams`, and have no hand-in; add them to their team",
        question=TOTAL,
        can_confirm=True,
    ),
    "joined-late": Kind(
        HOLD,
        "It is not clear yet whether you were in the course when this work was due.",
        "they have no hand-in, and are not in the platform's table for this work; excuse them if they joined late",
        question=TOTAL,
        can_confirm=True,
    ),
    "default-group": Kind(
        HOLD,
        "It is not clear yet whether this hand-in is yours.",
        "Moodle's default group pools the students without a team; decide the total of anyone who did not contribute",
        question=TOTAL,
        can_confirm=True,
    ),
    # The grader could not tell.
    "stale": Kind(
        HOLD,
        "The assignment has been corrected, so your hand-in may have to be graded again.",
        "the assignment has changed since the hand-ins were graded; grade them again",
        question=RULE,
        can_confirm=True,
    ),
    "unchecked": Kind(
        HOLD,
        "A check could not judge one of your answers, so a person has to mark it.",
        "a check could not judge an answer; decide its points",
        question=EXERCISE,
        can_confirm=True,
    ),
    "unjudged": Kind(
        HOLD,
        "Your project's code has not been judged.",
        "the project's code was not judged; remove the cause and judge it again, or decide the total",
        question=TOTAL,
        can_confirm=True,
    ),
    "version": Kind(
        HOLD,
        "Your hand-in seems to be for another version of this work.",
        "the hand-in is for another version of the notebook or paper; grade it with that version, or ask for a new "
        "file",
        question=TOTAL,
        can_confirm=True,
    ),
    "unreadable": Kind(
        HOLD,
        "One of your answers could not be read, so a person has to look at it.",
        "an answer could not be read; decide the question's points",
        question=EXERCISE,
        can_confirm=True,
    ),
    "copy": Kind(
        HOLD,
        "Your instructor has to look at your hand-in before it gets a mark.",
        "the code is nearly a verbatim copy of the course's own; look at it, and decide the total",
        question=TOTAL,
        can_confirm=True,
    ),
    "flag": Kind(
        HOLD,
        "Your instructor has to look at your hand-in before it gets a mark.",
        "the grader has noted something that this version of dslab does not know; see integrity.csv",
        question=TOTAL,
        can_confirm=True,
    ),
    "attempt": Kind(
        HOLD,
        "It is not clear yet which of your hand-ins counts.",
        "another attempt or file may be the one that should count; ask for a new file, or decide which attempt counts",
        question=ATTEMPT,
        can_confirm=True,
    ),
    # Lateness.
    "time": Kind(
        HOLD,
        "It is not known yet whether your hand-in was on time.",
        "the submission time is unknown; supply or decide the time, or set late_penalty = 0",
        question=TIME,
        can_confirm=True,
        ends_with_zero=True,
    ),
    "worksheet": Kind(
        HOLD,
        _LATENESS,
        "the worksheet is older than the zip, so its times may be out of date; download the worksheet again",
        question=RULE,
        can_confirm=True,
    ),
    "zone": Kind(
        HOLD,
        "Whether your hand-in was late, and by how much, depends on a time zone that is not confirmed yet.",
        "the late penalty depends on a guessed time zone; set `time_zone` at the top of the file, and write any other "
        "zone's name in full",
        question=RULE,
        can_confirm=True,
        ends_with_zero=True,
    ),
    "deadline": Kind(
        HOLD,
        _LATENESS,
        "the deadline or the late penalty looks mistyped; correct `due`, `until` or `late_penalty`",
        question=RULE,
        can_confirm=True,
    ),
    "lateness": Kind(
        HOLD,
        _LATENESS,
        "the platform disagrees about lateness, or its time is unclear; correct `due`, or grant an extension",
        question=TIME,
        can_confirm=True,
    ),
    "extensions": Kind(
        HOLD,
        _LATENESS,
        "the hand-in would be less late if its extensions added up; replace them with one",
        question=TIME,
        can_confirm=True,
    ),
    "canvas-late": Kind(
        HOLD,
        _LATENESS,
        "Canvas says that the work was late, but not by how much, so it counts as one day; look up and decide the "
        "times, or write canvas_late_is_one_day = true",
        question=TIME,
        can_confirm=True,
    ),
    "late-days": Kind(
        HOLD,
        "Your hand-in was late, and it is not known yet how many late days your earlier work has left you.",
        "the late penalty depends on the late days that earlier work has spent; grade that work, or settle its holds",
        question=TIME,
        can_confirm=True,
    ),
    # The lecturer's own marks and decisions.
    "whole": Kind(
        HOLD,
        "A mark for the whole notebook has not been assigned to its exercises yet.",
        "a mark for the whole hand-in does not apply to individual `exercises`; make it an [[adjustment]]",
        question=TOTAL,
        can_confirm=True,
        ends_with_zero=True,
    ),
    "lost": Kind(
        HOLD,
        "Earlier marks or penalties have not been entered yet.",
        "grades.csv contains different points, from an export whose rules were not saved; specify its `marks` and "
        "`due` here",
        question=TOTAL,
        can_confirm=True,
        ends_with_zero=True,
    ),
    "twice": Kind(
        HOLD,
        _BY_HAND,
        "a mark, a bonus or a penalty may count twice; remove one of the two",
        question=TOTAL,
        can_confirm=True,
    ),
    "too-high": Kind(
        HOLD,
        _BY_HAND,
        "the mark is more than the work is worth; check for a slip, or allow it with `extra_points`",
        question=TOTAL,
    ),
    "regraded": Kind(
        HOLD,
        _BY_HAND,
        "the facts have changed since you decided on this mark; delete or correct that decision, or keep it",
        question=TOTAL,
        can_confirm=True,
    ),
    "review": Kind(
        HOLD,
        "A tutor's mark for your code has to be checked.",
        "a tutor's mark for code is disputed or does not fit, so it does not count; mark the answer again in "
        "by-hand.html, or decide the exercise's points",
        question=EXERCISE,
        can_confirm=True,
    ),
    "table": Kind(
        HOLD,
        _BY_HAND,
        "a table of marks or extensions may mean something else; correct it",
        question=RULE,
        can_confirm=True,
        doubts_excuses=True,
    ),
    "ambiguous-strike": Kind(
        HOLD,
        "A struck-out part has to be checked.",
        "a struck-out part is a different task in each of several templates; name the template, as in TEMPLATE:b",
        question=RULE,
        can_confirm=True,
    ),
    "edited": Kind(
        HOLD,
        _BY_HAND,
        "a table was edited after the last export, whose copy still counts; name the table in the semester file",
        question=TOTAL,
        can_confirm=True,
        doubts_excuses=True,
    ),
    "replayed": Kind(
        HOLD,
        "Your instructor's decisions have not been applied to this result yet.",
        "your rules and decisions have not been applied since grading; run `week` or `gradebook` again",
    ),
    "no-total": Kind(
        HOLD,
        "You are excused from all work that counts towards the total.",
        "they are excused from all weighted work, so there is no total; give them work that counts",
    ),
    # Refusals. The doubt's detail is the whole message.
    "new-table": Kind(Effect.REFUSAL),
    # Information. The doubt's detail is the whole sentence.
    "no-hand-in": Kind(INFORMATION, is_routine=True),
    "late": Kind(INFORMATION, is_routine=True),
    "not-filled": Kind(INFORMATION, is_routine=True),  # why a hand-in fills no cell of the gradebook
    "several-files": Kind(INFORMATION, is_routine=True),
    "earlier-upload": Kind(INFORMATION),  # the platform shows a number for a mark that is held
    "column": Kind(INFORMATION),  # the gradebook's column may not be the one that was meant
    "output": Kind(INFORMATION),  # a page or a table could not be written, or lacks somebody
    "draft": Kind(INFORMATION),
    "turned-name": Kind(INFORMATION),
    "outsider": Kind(INFORMATION),
    "above-maximum": Kind(INFORMATION),
    "other-maximum": Kind(INFORMATION),
    "excused": Kind(INFORMATION),
    "similar": Kind(INFORMATION),
    "low-marks": Kind(INFORMATION),
    "weights": Kind(INFORMATION),
    "resit": Kind(INFORMATION),
    "ignored-files": Kind(INFORMATION),
    "versions": Kind(INFORMATION),  # which of a student's differing notebooks are graded
    "outdated": Kind(INFORMATION),  # the late days have changed the marks of other work
    "rule": Kind(INFORMATION),  # how a rule or a table was applied, or that it had no effect
    "upload": Kind(INFORMATION),  # the platform lacks a mark that is final
    "integrity": Kind(INFORMATION),  # an entry of integrity.csv that changes no points
}

# The kind of doubt for each flag of the graders. A flag that is not listed counts as "flag", which holds the mark.
FLAGS: dict[str, str] = {
    "not-checked": "unchecked",
    "other-version": "version",
    "unreadable-answer": "unreadable",
    "copied-server": "copy",
    "older-file": "attempt",
    "similar-code": "similar",
    "inherited-design": "similar",
    "ready-solution": "similar",
    "shared-exam": "similar",
    "answer-cell-type": "integrity",
    "answer-duplicate": "integrity",
    "answer-missing": "integrity",
    "answer-restored": "integrity",
    "answer-too-long": "integrity",
    "bad-cell": "integrity",
    "check-changed": "integrity",
    "check-missing": "integrity",
    "check-value": "integrity",
    "nbval-comment": "integrity",
    "refused-call": "integrity",
    "several-answers": "integrity",
    # The checks themselves say whether these two still wait, as "python" and "sheet".
    "newer-python": "integrity",
    NO_FULL_SHEET: "integrity",
}
