"""Counts and lists as they stand in a sentence, and codes that say what a sentence means."""

from __future__ import annotations

from collections.abc import Iterable


class Coded(str):
    """A sentence that carries its meaning, so that it can be reworded without breaking the code that reads it."""

    code: str       # such as "no-timer-handler"
    subject: str    # the name or value in question, such as the timer's name

    def __new__(cls, text: str, code: str = "", subject: str = "") -> Coded:
        sentence = super().__new__(cls, text)
        sentence.code, sentence.subject = code, subject
        return sentence


def code_of(sentence: str) -> str:
    """Returns what a sentence means, or "" for a plain string."""
    return sentence.code if isinstance(sentence, Coded) else ""


def count(number: int, what: str) -> str:
    """A number with its noun: "1 action", "2 actions"."""
    return f"{number:,} {what}{'' if number == 1 else 's'}"


def listed(words: Iterable[str]) -> str:
    """Words with commas and "and": "A, B and C"."""
    *others, last = list(words) or [""]
    return f"{', '.join(others)} and {last}" if others else last
