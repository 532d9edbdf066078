"""The list of every file that `week` has graded. `grading/attempts.py` keeps the files themselves.

A kept attempt is evidence. It can make dslab ask a question, but only a decision makes it count.
"""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass, field
from pathlib import Path

from dslab.common.outputs import make_folder, replace_file
from dslab.marks.platforms.tables import GradebookError
from dslab.marks.results import Submission

FOLDER = "attempts"  # in the folder of the reports
_LIST = f"{FOLDER}/kept.json"


@dataclass
class Attempt:
    """One student's answers, however often they were uploaded under one time or number.

    Attributes:
        name: of the hand-in. It changes if the platform renames the student, or if a new file in a folder takes it.
        about: what the platform says, and the fingerprints.
        file: the stem of its files in `FOLDER`.
        problem: why it cannot be read. It has no files then.
        saved: when the last download or file that had it was saved, in seconds since 1970.
        source: the path of the download or folder that had it in the last run; "" if none did.
    """

    name: str
    about: Submission
    file: str
    problem: str = ""
    saved: float = 0
    source: str = ""


@dataclass
class KeptAttempts:
    """All attempts at one piece of work. `times` has those that Moodle has listed, by student and attempt's code."""

    attempts: list[Attempt] = field(default_factory=list)
    times: dict[str, dict[str, list[str]]] = field(default_factory=dict)

    def save(self, reports: Path) -> None:
        """Write the list into a folder of reports, unless it is empty. Raises OSError."""
        if self.attempts or self.times:
            make_folder(reports / FOLDER, private=False)
            replace_file(reports / _LIST, json.dumps(asdict(self), indent=1) + "\n")


def read_attempts(reports: Path) -> KeptAttempts:
    """Return the list in a folder of reports. Raises GradebookError if it is damaged."""
    try:
        stored = json.loads((reports / _LIST).read_bytes())
        attempts = [Attempt(**attempt) for attempt in stored["attempts"]]
        return KeptAttempts(attempts, dict(stored["times"]))
    except (FileNotFoundError, NotADirectoryError):
        return KeptAttempts()
    except (OSError, ValueError, KeyError, TypeError, AttributeError):
        raise GradebookError(
            f"{reports / _LIST}: the file is damaged; restore your backup, or delete it and grade again"
        ) from None
