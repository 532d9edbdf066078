"""`python -m dslab gradebook`: finds the semester file of a folder of reports, and fills the gradebook by it."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from dslab.marks import cli
from dslab.marks.export_record import Export
from dslab.marks.reports import earlier_hand_ins
from dslab.semester.weekly import semester_of
from dslab.week.export import with_saved_marks


def _complete(options: argparse.Namespace) -> None:
    """Find the semester file and, for projects, which `week` does not take, the saved marks.

    If the last export counted only the files that were named, so does this one, because others may be discarded drafts.
    """
    options.semester, last = semester_of(options.reports), Export(options.reports, afresh=True).last
    is_project = any("marking" in hand_in for hand_in in earlier_hand_ins(options.reports))
    if is_project and (not last or last.get("weekly")):
        options.is_weekly, options.marks = True, with_saved_marks(options.reports, options)


def main(argv: Sequence[str] | None = None) -> int:
    """Fill a gradebook. Return 0, or 2 if one of the files cannot be used."""
    return cli.main(argv, _complete)
