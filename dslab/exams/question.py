"""What a template is made of: a topic with two misconceptions, and a question with parts of five forms.

Texts are plain, except that `code` stands between backticks.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Literal, NamedTuple

from dslab.exams.figures import Figure

POINTS = 6  # of every question; its parts share them equally
COST = 2  # the points that one misconception loses


class Misconception(NamedTuple):
    """A wrong belief.

    Attributes:
        code: in authoring/misconceptions.md, or "" if it is not there. Students never see it.
        belief: completes the sentence "You get this answer if you believe that …", without a full stop.
        truth: what holds instead, in whole sentences.
    """

    code: str
    belief: str
    truth: str


class Topic(NamedTuple):
    """One idea of the course. Any of its templates can fill its place in an exam.

    Attributes:
        part: where it is taught: "2.3", or the name of a workshop.
        skill: to read a run, compute a state, break a protocol, or choose a design. Unless the lecturer chooses the
            topics, an exam aims for a fixed share of each skill; see `compose`.
        minutes: that one question takes.
        misconceptions: two, by the names with which a template's `solve` is asked to follow them.
        needs: other parts that its questions rely on. A course without one of them does not ask it.
        workshop: one that also has the part's lesson. A course that lists it can name the topic without the part.
    """

    title: str
    part: str
    skill: Literal["read", "compute", "break", "design"]
    minutes: int
    misconceptions: Mapping[str, Misconception]
    needs: Sequence[str] = ()
    workshop: str = ""


@dataclass(frozen=True)
class Number:
    """A part whose answer is a whole number. `why` shows how to find it."""

    prompt: str
    why: str


@dataclass(frozen=True)
class One:
    """A part whose answer is the text of one option.

    Attributes:
        options: for each, why it is right or wrong here.
        in_order: the options have a natural order, such as n1 to n5. Otherwise they are shuffled.
    """

    prompt: str
    options: Mapping[str, str]
    in_order: bool = False


@dataclass(frozen=True)
class Several:
    """A part whose answer is a list of the right options, at least one. A wrong option cancels a right one."""

    prompt: str
    options: Mapping[str, str]
    in_order: bool = False


@dataclass(frozen=True)
class Order:
    """A part in which the student puts options into a row. Its answer is a list of all the rows that are right.

    A right row that is longer than the shortest one gets most of the points.
    """

    prompt: str
    options: Sequence[str]
    why: str
    in_order: bool = False


@dataclass(frozen=True)
class Subset:
    """A part in which the student names a smallest set of options that does something.

    Its answer is a list of all the sets that do it. One that is larger than the smallest gets most of the points.

    Attributes:
        how: stands in place of "Choose as few options as you can", where the story prescribes what an answer holds.
    """

    prompt: str
    options: Sequence[str]
    why: str
    in_order: bool = False
    how: str = ""


Part = Number | One | Several | Order | Subset


class Replay(NamedTuple):
    """The solution, step by step.

    Attributes:
        figure: the run with everything that happened in it, also what the question had left out.
        steps: how far the figure is shown, in its own measure, and what to say there.
    """

    figure: Figure
    steps: Sequence[tuple[float, str]]


class Question(NamedTuple):
    """What a student is asked: paragraphs and figures, and then the parts."""

    story: Sequence[str | Figure]
    parts: Sequence[Part]
    replay: Replay
