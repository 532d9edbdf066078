"""Reads times in the course's time zone, and lists the alternatives when that zone is only a guess."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from datetime import datetime
from zoneinfo import ZoneInfo

from dslab.marks.platforms.times import abbreviation

# The two extreme offsets, and the common dates for changing the clocks.
_CANDIDATES = ("Etc/GMT+12", "Etc/GMT-14", "Europe/Berlin", "America/New_York", "Australia/Sydney")
_AMBIGUOUS = ("AST", "BST", "CDT", "CST", "GST", "IST", "PST")  # their guessed offset may match the course's by chance


@dataclass(frozen=True)
class CourseZone:
    """How to read times that have no zone, or only an abbreviation such as IST.

    Attributes:
        zone: None stands for this machine's.
        is_trial: this reading only tests whether a guess matters.
        abbreviated: in a trial, the zone that unclear abbreviations stand for.
    """

    zone: ZoneInfo | None = None
    is_guess: bool = True
    is_trial: bool = False
    abbreviated: ZoneInfo | None = None

    def localize(self, time: datetime) -> datetime:
        """Returns a time on the course's clock, unless it names its own zone in full."""
        if isinstance(time.tzinfo, ZoneInfo):
            return time
        if not time.tzinfo:
            return time.replace(tzinfo=self.zone)
        local = datetime.fromtimestamp(time.timestamp(), self.zone)
        if not (name := abbreviation(time)):
            return local
        may_be_local = name not in _AMBIGUOUS or name == local.tzname()
        if not self.is_guess and may_be_local and local.utcoffset() == time.utcoffset():
            return local
        if not self.is_guess and name in self._abbreviations(time.year):
            return time.replace(tzinfo=self.zone)
        return time.replace(tzinfo=self.abbreviated) if self.abbreviated else local

    def _abbreviations(self, year: int) -> set[str]:
        """People write EST, EDT or ET for New York's time, whatever the season."""
        names = {f"{datetime(year, month, 1, tzinfo=self.zone):%Z}" for month in (1, 7)}
        return names | {re.sub("[SD]T$", "T", name) for name in names}

    def timestamp(self, time: datetime) -> float:
        """Returns the POSIX timestamp, by which times with and without a zone can be compared."""
        return self.localize(time).timestamp()

    def alternatives(self) -> list[CourseZone]:
        """Returns the other readings that the instructor may have meant."""
        return [
            replace(self, zone=zone if self.is_guess else self.zone, is_trial=True, abbreviated=abbreviated)
            for zone in map(ZoneInfo, _CANDIDATES)
            for abbreviated in (None, zone)
        ]
