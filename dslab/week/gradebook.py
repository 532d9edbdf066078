"""`python -m dslab gradebook`: finds the semester file of a folder of reports, and fills the gradebook by it."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from dslab.authoring.stale_results import check_assignment
from dslab.marks import cli
from dslab.semester.weekly import semester_of


def _complete(options: argparse.Namespace) -> None:
    options.semester = semester_of(options.reports, options.semester_file, check_assignment)


def main(argv: Sequence[str] | None = None) -> int:
    """Fill a gradebook. Return 0, or 2 if one of the files cannot be used."""
    return cli.main(argv, _complete)
