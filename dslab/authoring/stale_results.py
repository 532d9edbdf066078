"""Finds out whether an assignment has changed since its hand-ins were graded, even one built from a source."""

from __future__ import annotations

from pathlib import Path

from dslab.authoring.cells import BuildError
from dslab.authoring.folders import folder_of
from dslab.grading.assignment_record import (
    AssignmentRecord,
    Fingerprint,
    assignment_fingerprint,
    fingerprint_at,
    read_record,
    stamp_of,
)
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import HandInError, hand_in_of
from dslab.marks.holds.doubts import Doubt
from dslab.marks.identity.fingerprints import code_for


def check_assignment(reports: Path, named: Path | None) -> Doubt | None:
    """Return the doubt about a folder's results, if any. It names no students yet.

    Args:
        named: the semester file's `assignment`, with which the next `week` would grade.
    """
    record = read_record(reports)
    if not record:
        return None
    path = named if named and named.exists() else record.source
    if not path.exists():
        return Doubt("rule", (), f"{path} is no longer there, so a change since grading would not be noticed.")
    is_built = path == record.source and record.course_stamp
    try:
        today = _source_fingerprint(record) if is_built else fingerprint_at(path)
    except (BuildError, HandInError) as error:
        return Doubt("stale", (), f"{path.name} cannot be used any more: {error}.")
    changed = [aspect for aspect in today if today[aspect] != record.fingerprint.get(aspect)]
    if not changed:
        return None
    version = code_for(*today.values())  # so that "right" does not cover a further change
    what = " and ".join(changed)
    return Doubt("stale", (), f"{path.name} now has different {what} (version {version}), so grade the class again.")


def _source_fingerprint(record: AssignmentRecord) -> Fingerprint:
    if stamp_of(folder_of(record.source)) == record.course_stamp:
        return record.fingerprint

    # These take most of a second to load, which an unchanged course should not cost.
    from dslab.authoring.beside import files_beside
    from dslab.authoring.notebooks import instructor_notebook
    from dslab.authoring.source import read_source

    source = read_source(record.source, with_moved=True)
    assignment = assignment_of(hand_in_of(instructor_notebook(source)), source.name)
    return assignment_fingerprint(assignment, files_beside(source))
