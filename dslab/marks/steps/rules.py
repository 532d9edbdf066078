"""The lecturer's rules for one piece of work."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import NamedTuple

from dslab.marks.identity.history import History
from dslab.marks.identity.kept_attempts import KeptAttempts
from dslab.marks.lateness import Deadline
from dslab.marks.platforms.tables import Rows


class DecidedMark(NamedTuple):
    """The points that the lecturer has decided for one exercise of the attempt with this code; None keeps them."""

    code: str
    where: str
    exercise: str
    points: float | None
    remark: str


@dataclass(frozen=True)
class Decided:
    """The decisions that are about attempts, which they name by their codes.

    Attributes:
        ignored: attempts that take no part.
        chosen: attempts that count in place of the student's others.
        times: when an attempt came; None if it was on time.
    """

    ignored: Collection[str] = ()
    chosen: Collection[str] = ()
    times: Mapping[str, datetime | None] = field(default_factory=dict)
    marks: Sequence[DecidedMark] = ()


@dataclass(frozen=True)
class Rules:
    """What the instructor adds to the points of the checks.

    Attributes:
        marks: tables of points given by hand, each with its name.
        best: the best attempt counts, not the last.
        strike: questions that are struck out.
        average: these get the share that a student has in the rest, not all their points.
        names, rows_for, accepted: as `Scope` takes them.
        proven: the tables that the last export could apply. A row of theirs that no longer fits stops nothing.
        expects_deadline: the course has a late penalty, so a missing deadline may be a slip.
        new_tables: those that no export has used. One that may mean something else is refused, not held.
        late_days: by row, how many days of lateness cost a student nothing.
        extra_points: by how much a mark may exceed the work's maximum.
        worksheet_saved: when the platform's table was saved, in seconds since 1970; 0 if that is not known.
    """

    marks: Sequence[tuple[str, Rows]] = ()
    deadline: Deadline | None = None
    best: bool = False
    strike: Sequence[str] = ()
    average: bool = False
    names: tuple[str, ...] = ()
    rows_for: str = ""
    accepted: Sequence[str] = ()
    proven: Collection[str] = ()
    history: History = field(default_factory=History)
    expects_deadline: bool = False
    new_tables: Collection[str] = ()
    late_days: Mapping[int, int] = field(default_factory=dict)
    extra_points: float = 0
    attempts: KeptAttempts = field(default_factory=KeptAttempts)
    worksheet_saved: float = 0
    decided: Decided = field(default_factory=Decided)
