"""`python -m dslab semester`, with the check for stale results. That check needs the grader, unlike the final marks."""

from __future__ import annotations

from collections.abc import Sequence

from dslab.authoring.stale_results import check_assignment
from dslab.semester import cli


def main(argv: Sequence[str] | None = None) -> int:
    """Run the command, and return its exit status."""
    return cli.main(argv, check_assignment)
