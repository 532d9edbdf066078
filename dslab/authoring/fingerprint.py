"""Finds the fingerprint of the assignment that `week` would build from a source today."""

from __future__ import annotations

from dslab.authoring.cells import BuildError
from dslab.authoring.folders import folder_of
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.assignment_record import AssignmentRecord, Fingerprint, assignment_fingerprint, stamp_of
from dslab.grading.reading.hand_in_file import HandInError, hand_in_of


def source_fingerprint(record: AssignmentRecord) -> Fingerprint:
    """Return today's fingerprint of a recorded source. Raises HandInError if the source has a mistake."""
    if stamp_of(folder_of(record.source)) == record.course_stamp:
        return record.fingerprint

    # These take most of a second to load, which an unchanged course should not cost.
    from dslab.authoring.beside import files_beside
    from dslab.authoring.notebooks import instructor_notebook
    from dslab.authoring.source import read_source

    try:
        source = read_source(record.source, with_moved=True)
        assignment = assignment_of(hand_in_of(instructor_notebook(source)), source.name)
        return assignment_fingerprint(assignment, files_beside(source))
    except BuildError as error:
        raise HandInError(str(error)) from None
