"""Reads a time as a platform or a spreadsheet writes it, in any language."""

from __future__ import annotations

import re
import unicodedata
from contextlib import suppress
from datetime import datetime
from functools import lru_cache

_LONGEST = 80  # characters
_NUMBERS = re.compile(r"(\d{1,2})([./-])(\d{1,2})\2(\d{4})(?!\d)")


@lru_cache(maxsize=4096)
def time_of(text: str) -> datetime | None:
    """The time in a text; None if there is none, or if day and month can't be told apart, as in 5/12/2025.

    A day without an hour ends at 23:59. A time without a zone stays without one.
    """
    text = " ".join(unicodedata.normalize("NFKC", text).split())
    if len(text) > _LONGEST or not re.search(r"(?<!\d)20\d\d(?!\d)", text):
        return None
    text = re.sub(r"(20\d\d,? (?:\w+ )?\d\d?)[.h](\d\d)$", r"\1:\2", text)  # "2026, 23.10" in Finnish
    if numbers := _NUMBERS.search(text):
        day, month = int(numbers[1]), int(numbers[3])
        if numbers[2] != "." and day != month and max(day, month) <= 12:
            return None
        day, month = (day, month) if month <= 12 else (month, day)
        text = f"{numbers[4]}-{month:02}-{day:02} {text[numbers.end():].lstrip(', ')}".strip()
    if not re.search(r"\d:\d\d", text):
        text += " 23:59"
    with suppress(ValueError):
        return datetime.fromisoformat(re.sub(r" (?=[Z+-])", "", text.replace("UTC", "Z")))
    import dateparser  # here, because it takes a second to load

    found: datetime | None = dateparser.parse(text, settings={"STRICT_PARSING": True, "PARSERS": ["absolute-time"]})
    return found
