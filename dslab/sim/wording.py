"""Counts and lists as they stand in a sentence."""

from __future__ import annotations

from collections.abc import Iterable


def count(number: int, what: str) -> str:
    """A number with its noun: "1 action", "2 actions"."""
    return f"{number:,} {what}{'' if number == 1 else 's'}"


def listed(words: Iterable[str]) -> str:
    """Words with commas and "and": "A, B and C"."""
    *others, last = list(words) or [""]
    return f"{', '.join(others)} and {last}" if others else last
