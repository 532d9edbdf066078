"""Reads the first answers out of a class's notebooks, as data, and forgets whose they are."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Sequence
from time import localtime
from typing import NamedTuple

from dslab.common.first_answers import Records, merged, records_in, stored
from dslab.grading.reading.discovery import Found
from dslab.grading.reading.hand_in_file import HandInError, json_of
from dslab.grading.reading.submission_metadata import described
from dslab.marks.platforms.origins import Origin, origins


class Uploads(NamedTuple):
    """The records of each student with a readable notebook, and the number of students without one."""

    students: list[Records]
    unreadable: int


def read_uploads(uploads: Sequence[Found]) -> Uploads:
    """Count each student once. Where their uploads differ, the earliest one with an answer to the blank counts."""
    students, unreadable = [], 0
    for own in _by_student(uploads):
        readable = [stored(records) for records in map(_read, own) if records is not None]
        if readable:
            students.append(merged(readable))
        else:
            unreadable += 1
    return Uploads(students, unreadable)


def _read(upload: Found) -> Records | None:
    try:
        return records_in(json_of(upload.read()))
    except HandInError:
        return None


def _by_student(uploads: Sequence[Found]) -> list[list[Found]]:
    """Return each student's uploads, the earliest first."""
    sources = origins([{"name": name, **about} for name, about in described(uploads).items()])
    owners = {upload.owner for upload in uploads}
    students: dict[object, list[Found]] = defaultdict(list)
    for upload in sorted(uploads, key=lambda upload: _arrival(upload, sources[upload.name])):
        # In folders that were made by hand, "anna/draft" belongs to "anna".
        above = (upload.owner[:end] for end in range(1, len(upload.owner) + 1))
        owner = next((owner for owner in above if owner in owners), upload.name)
        source = sources[upload.name]
        students[source.student if source.platform else owner].append(upload)
    return list(students.values())


def _arrival(upload: Found, source: Origin) -> tuple[float, tuple[float, ...]]:
    """Order uploads by the platform's time, by Canvas's number for the file, or else by the file's own time."""
    if source.time:
        return source.time.timestamp(), ()
    if source.platform == "canvas":
        return source.canvas_file_number, ()
    if upload.entry:
        return math.inf, upload.entry.date_time
    return math.inf, () if upload.problem or not upload.path.exists() else tuple(localtime(upload.path.stat().st_mtime))
