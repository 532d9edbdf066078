"""Reads a time as a platform or a spreadsheet writes it, in any language."""

from __future__ import annotations

import re
import unicodedata
from contextlib import suppress
from datetime import datetime
from functools import cache, lru_cache
from zoneinfo import ZoneInfo, available_timezones

_LONGEST = 80  # characters
_NUMBERS = re.compile(r"(\d{1,2})([./-])(\d{1,2})\2(\d{4})(?!\d)")
ZONE_HINT = 'is not the full name of a time zone; use a name such as "America/New_York" or "Asia/Kolkata"'


@cache
def zone_named(name: str) -> ZoneInfo | None:
    """Returns the zone with this full name, or None. The database's "EST" is refused, since it has no summer time."""
    names = {known.lower(): known for known in available_timezones() if "/" in known or known == "UTC"}
    return ZoneInfo(names[name.lower()]) if name.lower() in names else None


def abbreviation(time: datetime) -> str:
    """Returns the abbreviation, such as IST, from which a time's offset was guessed; or ""."""
    name = "" if isinstance(time.tzinfo, ZoneInfo) else f"{time:%Z}".upper()
    return name if name.isalpha() and name not in ("UTC", "GMT", "Z") else ""


def time_text(time: datetime, timespec: str = "minutes") -> str:
    """Formats a time so that `time_of` reads it back with its zone's name, which an offset would lose."""
    name = time.tzinfo.key if isinstance(time.tzinfo, ZoneInfo) else abbreviation(time)
    return f"{time.replace(tzinfo=None).isoformat(' ', timespec)} {name}" if name else time.isoformat(" ", timespec)


@lru_cache(maxsize=4096)
def time_of(text: str) -> datetime | None:
    """The time in a text; None if there is none, or if day and month can't be told apart, as in 5/12/2025.

    A day without an hour ends at 23:59. A time without a zone stays without one.
    """
    text = " ".join(unicodedata.normalize("NFKC", text).split())
    if len(text) > _LONGEST or not re.search(r"(?<!\d)20\d\d(?!\d)", text):
        return None
    if named := re.fullmatch(r"(.+) ([A-Za-z]+/[A-Za-z][\w/+-]*)", text):
        time, zone = time_of(named[1]), zone_named(named[2])
        return time.replace(tzinfo=zone) if time and zone and not time.tzinfo else None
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
