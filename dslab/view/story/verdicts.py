"""The words for broken properties and reached goals, beside those for the event that decided them."""

from __future__ import annotations

import re
from typing import NamedTuple

from ..sentences.teller import TurningPoint, turning
from ..words import Said, plain_text, say
from .general import GENERAL

FILLERS = re.compile(r"\b(a|an|and|as|at|both|but|from|had|has|is|it|its|now|of|the|to|was)\b")
PARTICULARS = re.compile(r"“[^”]*”|\w+ \d+\b")  # such as “Hello” or epoch 2
OF_A_PROOF = re.compile(r"(Step|Lemma) [\d.]+")  # the titles that the course gives to the lines of its proofs


class Decided(NamedTuple):
    """A property that an event has broken or reached. `found` says what is wrong, if it is broken."""

    title: str
    sentence: str
    event: int
    is_broken: bool
    found: str


def tell_violation(verdict: Decided, said: Said, bare: str) -> TurningPoint:
    """Tells what happened and why, without what the lab's red sentence says. `bare` only names the event."""
    headline = bare if _repeats(said[0], verdict.found) else said[0]
    why, *results = re.split(r"(?<=\.) ", said[1])
    results = [result for result in results if not _has_only_values_of(result, verdict.found)]
    reason = " ".join(sentence for sentence in [why, *results] if not _repeats(sentence, verdict.found))
    return turning((headline, reason), GENERAL, major=True, why=True)


def tell_goal(verdict: Decided, headline: str) -> TurningPoint:
    """A numbered title says nothing, so the goal's sentence takes its place."""
    source = " of the proof" if OF_A_PROOF.fullmatch(verdict.title) else ""
    choices = [f"Goal reached: “{verdict.title}”{source}."]
    if verdict.title[-1:].isdigit() and verdict.sentence:
        choices.insert(0, f"Goal reached: “{verdict.sentence}”")
    return turning(say(headline, tuple(choices)), GENERAL, why=True)


def _repeats(sentence: str, other: str) -> bool:
    """Whether the other sentence has all its words, or all of its several particulars."""
    particulars = set(PARTICULARS.findall(plain_text(sentence)))
    if len(particulars) > 1 and particulars <= set(PARTICULARS.findall(plain_text(other))):
        return True
    return _stems(sentence) <= _stems(other)


def _has_only_values_of(sentence: str, other: str) -> bool:
    values = _stems(" ".join(re.findall("`(.*?)`", sentence)))
    return bool(values) and values <= _stems(other)


def _stems(sentence: str) -> set[str]:
    words = re.findall(r"-?\w+", FILLERS.sub("", plain_text(sentence).lower()))
    return {re.sub(r"\B(e?s|ed|er|e|ing)$", "", word) for word in words}
