"""How a check learns that it is being graded: by environment variables, which are named only here.

The grader sets them in the kernel that runs the checks. They are no arguments because a check's cell is the same text
in a student's notebook and in the grader's. Answers run in other processes and can neither read nor change them.
"""

from __future__ import annotations

import os

GRADING = "DSLAB_GRADING"               # "1" while a hand-in is graded
HIDDEN_CHECK = "DSLAB_HIDDEN_CHECK"     # "1" during a hidden check
FAILED_RUN = "DSLAB_FAILED_RUN"         # a file name, during a visible check
BEING_BUILT = "DSLAB_BEING_BUILT"       # set by `build`: the notebook that it runs; the saved one is older, or missing
NO_VIRTUAL_TIME = "the program can't run in virtual time"  # self-grading looks for this in a stored result's message


def is_grading() -> bool:
    """Whether points are given now, also by nbgrader: an unanswered exercise then fails, and no lab is opened."""
    return os.environ.get(GRADING) == "1" or os.environ.get("NBGRADER_EXECUTION") == "autograde"


def is_in_grader() -> bool:
    """Whether this is the kernel of our own grader, where no command that an answer gives may be started."""
    return "DSLAB_GRADING_FOLDER" in os.environ


def is_hidden_check() -> bool:
    """Whether nobody will read what this check says, so that it need not look for a short schedule."""
    return os.environ.get(HIDDEN_CHECK) == "1"


def failed_run_file() -> str | None:
    """Where the grader wants this check's failing run as a page; None if it does not want it."""
    return (os.environ.get(FAILED_RUN) or None) if is_grading() else None
