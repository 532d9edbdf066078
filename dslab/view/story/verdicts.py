"""The words for broken properties and reached goals, beside those for the event that decided them."""

from __future__ import annotations

import re
from typing import NamedTuple

from ..sentences.teller import TurningPoint, turning
from ..words import Said, plain_text
from .general import GENERAL

FILLERS = re.compile(r"\b(a|an|and|as|at|both|but|from|goes|had|has|into|is|it|its|now|of|s|that|the|to|was)\b")
# A sentence is still whole without its second clause, or without the result in "merges `a` with `b` into `c`".
SECOND_CLAUSE = re.compile(r"(, and |(?<=`) into `)[^,]*?(?=\.?$)")
GOAL = "(goal)"  # the series of a turning point whose reason is that a goal is reached
OF_A_PROOF = re.compile(r"(Step|Lemma) [\d.]+")  # the titles that the course gives to the lines of its proofs


class Decided(NamedTuple):
    """A property that an event has broken or reached. `found` says what is wrong, if it is broken."""

    title: str
    sentence: str
    event: int
    is_broken: bool
    found: str


def tell_violation(verdict: Decided, said: Said, bare: Said) -> TurningPoint:
    """Tells what happened and why, without what the lab's red sentence says. `bare` only names the event."""
    headline = _without_repeated_clause(said[0], verdict.found)
    kind = said.kind
    if _overlap(headline, verdict.found) > 0.5:
        headline, kind = bare[0], bare.kind
    sentences = [_without_repeated_clause(sentence, verdict.found) for sentence in re.split(r"(?<=\.) ", said[1])]
    reason = " ".join(sentence for sentence in sentences if _overlap(sentence, verdict.found) < 0.5)
    told = Said((headline, reason))  # `say` would cut the words of a replay
    told.kind = kind
    return turning(told, GENERAL, major=True, why=True)


def tell_goal(verdict: Decided, cause: Said) -> TurningPoint:
    """A numbered title says nothing, so the goal's sentence takes its place."""
    source = " of the proof" if OF_A_PROOF.fullmatch(verdict.title) else ""
    choices = [f"Goal reached: “{verdict.title}”{source}."]
    if verdict.title[-1:].isdigit() and verdict.sentence:
        choices.insert(0, f"Goal reached: “{verdict.sentence}”")
    return turning(cause.with_reason(tuple(choices)), GOAL, why=True)


def _without_repeated_clause(sentence: str, other: str) -> str:
    clause = SECOND_CLAUSE.search(sentence)
    if not clause or _overlap(clause[0], other) < 0.5:
        return sentence
    before = sentence[: clause.start()]
    is_quoted = before.count("`") % 2 or before.count("“") > before.count("”")
    return sentence if is_quoted else before + sentence[clause.end() :]


def _overlap(words: str, other: str) -> float:
    """Returns the share of these words that the other sentence has too."""
    stems = _stems(words)
    return len(stems & _stems(other)) / len(stems) if stems else 1


def _stems(sentence: str) -> set[str]:
    words = re.findall(r"-?\w+", FILLERS.sub("", plain_text(sentence).lower()))
    return {re.sub(r"\B(e?s|ed|er|e|ing)$", "", word) for word in words}
