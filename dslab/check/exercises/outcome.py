"""What a check returns unless the answer is wrong. Ticks and cards follow its status, and never its wording."""

from __future__ import annotations

from enum import Enum, auto
from typing import NamedTuple

from dslab.check.exercises.report import Report, folded


class Status(Enum):
    """What a check has found."""

    RIGHT = auto()
    UNANSWERED = auto()
    INCOMPLETE = auto()  # one part of the answer is missing, or an earlier answer that it uses
    NOT_CHECKED = auto()  # this machine cannot judge it
    UNDECIDED = auto()  # there is only the text, which gets no card


class Note(NamedTuple):
    """Advice or a warning about a right answer."""

    heading: str
    report: Report


class CheckOutcome(str):
    """An outcome. It is a string, the verdict followed by its notes, because checks are documented to return text.

    Attributes:
        verdict: the text without the notes.
        headline, detail: what the card says. That of a right answer gets its headline from the exercise.
    """

    verdict: str
    status: Status
    headline: str
    detail: str
    notes: tuple[Note, ...]

    def __new__(
        cls,
        verdict: str,
        status: Status = Status.UNDECIDED,
        *,
        headline: str = "",
        detail: str = "",
        notes: tuple[Note, ...] = (),
    ) -> CheckOutcome:
        paragraphs = [verdict, *(f"{note.heading}\n{note.report}" for note in notes)]
        outcome = super().__new__(cls, "\n\n".join(paragraphs))
        outcome.verdict = verdict
        outcome.status = status
        outcome.headline = headline
        outcome.detail = " ".join(detail.split())
        outcome.notes = notes
        return outcome

    @property
    def is_right(self) -> bool:
        """Whether the answer has passed."""
        return self.status is Status.RIGHT

    def with_line(self, line: str) -> CheckOutcome:
        """Return the outcome with one more line in its verdict."""
        verdict = f"{self.verdict}\n{line}"
        detail = f"{self.detail} {line}"
        return CheckOutcome(verdict, self.status, headline=self.headline, detail=detail, notes=self.notes)

    def with_note(self, heading: str, report: Report) -> CheckOutcome:
        """Return the outcome with one more note."""
        notes = (*self.notes, Note(heading, report))
        return CheckOutcome(self.verdict, self.status, headline=self.headline, detail=self.detail, notes=notes)


def right_answer(name: str, summary: str, *lines: str, wrap: bool = True) -> CheckOutcome:
    """Return the outcome of a check that has passed.

    Args:
        name: the exercise's id.
        summary: what was tried, in whole sentences. Further `lines` may follow it.
        wrap: False leaves long lines whole.
    """
    all_lines = [f"{name}: right. {summary}", *lines]
    verdict = folded(*all_lines) if wrap else "\n".join(all_lines)
    return CheckOutcome(verdict, Status.RIGHT, detail=" ".join([summary, *lines]))


def undecided(name: str, story: str, *lines: str) -> CheckOutcome:
    """Return the outcome of a check that has found no mistake, but cannot call the answer right."""
    return CheckOutcome(Report.of(name, story, *lines))
