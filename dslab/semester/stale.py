"""Holds a piece of work whose assignment has changed since its hand-ins were graded."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from dslab.grading.reading.assignment_record import AssignmentRecord, Fingerprint, fingerprint_at, read_record
from dslab.grading.reading.hand_in_file import HandInError
from dslab.marks.gradebook_rows import Settled
from dslab.marks.holds.class_holds import hand_ins_by_row
from dslab.marks.holds.doubts import Doubt
from dslab.marks.identity.fingerprints import code_for
from dslab.semester.plan import Source


def stale_doubts(source: Source, settled: Settled) -> Iterator[Doubt]:
    """Yield the hold on stale results. Without a record or an assignment, nothing shows that they are."""
    record = read_record(source.path)
    if not record:
        return
    named = source.section.path("assignment")  # the next `week` would grade with this one
    path = named if named and named.exists() else record.source
    if not path.exists():
        yield Doubt("rule", (), f"{path} is no longer there, so a change since grading would not be noticed.")
        return
    rows = tuple({*hand_ins_by_row(settled), *settled.counted} - settled.excused)
    try:
        today = _fingerprint(path, record)
    except HandInError as error:
        yield Doubt("stale", rows, f"{path.name} cannot be used any more: {error}.")
        return
    if changed := [aspect for aspect in today if today[aspect] != record.fingerprint.get(aspect)]:
        version = code_for(*today.values())  # so that "right" does not cover a further change
        yield Doubt("stale", rows, f"{path.name} now has different {' and '.join(changed)} (version {version}).")


def _fingerprint(path: Path, record: AssignmentRecord) -> Fingerprint:
    if path != record.source or not record.course_stamp:
        return fingerprint_at(path)
    from dslab.authoring.fingerprint import source_fingerprint  # only a course's own repository has sources

    return source_fingerprint(record)
