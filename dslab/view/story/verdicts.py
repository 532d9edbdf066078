"""The words for broken properties and reached goals, beside those for the event that decided them."""

from __future__ import annotations

import re
from typing import NamedTuple

from dslab.sim.wording import listed

from ..sentences.teller import TurningPoint, turning
from ..words import Said, broken_words, fit, say
from .general import GENERAL

LONGEST_VIOLATION = 200  # characters; the situation makes room for it
LONGEST_WITH_PROOF = 150  # which leaves room for a topic's situation
OF_A_PROOF = re.compile(r"(Step|Lemma) [\d.]+")  # the titles that the course gives to the lines of its proofs


class Decided(NamedTuple):
    """A property that an event has broken or reached. `found` says what is wrong, if it is broken."""

    title: str
    sentence: str
    event: int
    is_broken: bool
    found: str


def tell_violation(verdict: Decided, said: Said) -> TurningPoint:
    """Tells what happened, why, and what that breaks."""
    found = " ".join(verdict.found.split()).removesuffix(".")
    choices = [f"{said[1]} Broken: {found}.".lstrip(), f"Broken: {found}."]
    if OF_A_PROOF.fullmatch(verdict.title) and verdict.sentence:
        explained = f"{choices[0]} The proof needs: “{verdict.sentence}”"
        if len(explained) <= LONGEST_WITH_PROOF:
            choices.insert(0, explained)
    return turning((said[0], fit(LONGEST_VIOLATION, *choices)), GENERAL, major=True, why=True)


def tell_goal(verdict: Decided, headline: str) -> TurningPoint:
    """A numbered title says nothing, so the goal's sentence takes its place."""
    choices = [f"Goal reached: {_named([verdict.title])}."]
    if verdict.title[-1:].isdigit() and verdict.sentence:
        choices.insert(0, f"Goal reached: “{verdict.sentence}”")
    return turning(say(headline, tuple(choices)), GENERAL, why=True)


def broken_endings(titles: list[str]) -> tuple[str, ...]:
    """The ways in which a situation can name the broken properties, the longest first."""
    count = "Several properties are broken." if titles[1:] else "A property is broken."
    shorter = f"Broken: {_named(titles)}.", f"Broken: {_named(titles[-1:])} and more." if titles[1:] else count, count
    return shorter if any(map(OF_A_PROOF.fullmatch, titles)) else (broken_words(titles), *shorter)


def _named(titles: list[str]) -> str:
    steps = [f"“{title}”" for title in titles if OF_A_PROOF.fullmatch(title)]
    others = [f"“{title}”" for title in titles if not OF_A_PROOF.fullmatch(title)]
    return listed([f"{listed(steps)} of the proof", *others] if steps else others)
