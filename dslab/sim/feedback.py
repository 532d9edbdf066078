"""The layout of feedback on a wrong answer: facts, then one question. It lies here so that protocols can use it."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

Fact = str | tuple[str, str]  # a line as it stands, or a row with a label and a value
QUESTION = "Question: "
CALL = "The call"  # the label of the row that quotes a failing call
CASE = "The case"  # the label of the row that tells the scenario
FOLLOWS = "What follows"  # the label of the row that tells the harm
ADVICE = "This advice does not affect your points."
WARNING = "This answer may fail in the grader."
_LABEL = len("Your server")  # the narrowest column of labels


class Row(str):
    """A row that is laid out. It keeps its label and value, so that nobody has to parse it."""

    fact: tuple[str, str] = ("", "")


class Verbatim(Row):
    """A value or a piece of code, whose row is never folded."""


@dataclass(frozen=True)
class Condition:
    """Takes the place of an expected result where several results are right.

    Attributes:
        holds: takes a result, and returns whether it is right.
        words: a description of the right results, which a student sees as "Expected".

    Example:
        >>> from dslab import Condition, judge_calls
        >>> quorum = Condition(lambda size: 3 <= size <= 5, "a number from 3 to 5")
        >>> judge_calls("quorum", lambda servers: servers, [("There are five servers.", (5,), quorum)])
        quorum: right. Your function returned the correct result for every call.
    """

    holds: Callable[[Any], bool]
    words: str = ""

    def __repr__(self) -> str:
        return self.words


def feedback_lines(*facts: Fact, harm: str = "", question: str = "") -> list[str]:
    """The facts and any harm, with the values of all rows in one column. A question follows after an empty line."""
    if harm:
        facts = (*facts, (FOLLOWS, harm))
    width = max([_LABEL, *(len(fact[0]) for fact in facts if isinstance(fact, tuple))])
    lines = [fact if isinstance(fact, str) else _row(*fact, width) for fact in facts]
    return [*lines, "", QUESTION + question] if question else lines


def _row(label: str, value: str, width: int) -> str:
    row = (Verbatim if isinstance(value, Verbatim) else Row)(f"  {label + ':':{width + 1}} {value}")
    row.fact = label, value
    return row


def with_question(text: str, question: str) -> str:
    """The same layout for feedback that is one text."""
    return "\n".join(feedback_lines(text, question=question))


def question_first(text: str) -> str:
    """Moves a stored report's question up, so that it precedes the case, the stack and the schedule."""
    facts, found, rest = text.partition(f"\n\n{QUESTION}")
    if not found:
        return text
    question, _, output = rest.partition("\n\n")
    finding, *details = re.split(r"\n\n|\n(?=  The case: |  Your calls, )", facts, maxsplit=1)
    return "\n\n".join(filter(None, [finding, QUESTION + question, *details, output]))


def without_question(text: str) -> str:
    """What comes before the question."""
    return text.partition(f"\n\n{QUESTION}")[0]
