"""What the page of first answers is rendered from. Nothing here names a student, or holds a rare answer."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from dslab.widgets import Lab

FEWEST_ANSWERS = 5  # with fewer, a question or a blank is left out
FEWEST_ALIKE = 3  # students who must agree before a value that the key does not foresee is shown


@dataclass(frozen=True)
class Row:
    """One answer, in all its spellings.

    Attributes:
        label: inline Markdown; "" for the wrong answers that are not shown.
        why: the key's reason or guiding question, as inline Markdown.
        belief: the misconception that the key names, as a sentence.
        is_foreseen: False if the key lacks this answer. The label is then a student's text between backticks.
    """

    label: str = ""
    is_right: bool = False
    why: str = ""
    belief: str = ""
    is_foreseen: bool = True


@dataclass(frozen=True)
class Tally:
    """The answers to one blank, the commonest first; or to a question with options, all of them in their order."""

    prompt: str
    counts: dict[Row, int]

    @property
    def answered(self) -> int:
        return sum(self.counts.values())

    @property
    def right(self) -> int:
        return sum(count for row, count in self.counts.items() if row.is_right)

    @property
    def share(self) -> float:
        return self.right / self.answered


@dataclass(frozen=True)
class Question:
    """A prediction, a first false line or a checked problem, as the course asks it.

    Attributes:
        part: its number, such as "2.3"; "" in a workshop.
        title: plain text.
        text, solution: the course's Markdown, with mathematics, HTML and embedded drawings as in the notebook.
        context: the Markdown that sets the scene of a prediction.
        options: the labels to choose from; none for a problem.
        lab: opens the run that shows the answer. It returns None if that run cannot be played in a page.
        code: opens that run in a notebook; "" if there is no run.
    """

    id: str
    part: str
    title: str
    text: str
    context: str = ""
    solution: str = ""
    options: tuple[str, ...] = ()
    lab: Callable[[], Lab | None] = lambda: None
    code: str = ""


@dataclass(frozen=True)
class Result:
    """A question with the class's answers. `wrong_but_sure` counts the wrong predictions that were given as sure."""

    question: Question
    tallies: list[Tally]
    wrong_but_sure: int = 0

    @property
    def hardest(self) -> Tally:
        """The tally by which the question is ranked."""
        return min(self.tallies, key=lambda tally: tally.share)


@dataclass(frozen=True)
class ClassAnswers:
    """A whole page.

    Attributes:
        name, title: of the notebook.
        results: the hardest question first.
        summary: plain sentences on how many uploads had answers, and on what was left out.
    """

    name: str
    title: str
    results: list[Result]
    summary: str
