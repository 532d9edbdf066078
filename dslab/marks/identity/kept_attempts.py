"""The list of every attempt that a platform's download has brought. `grading/attempts.py` keeps their files."""

from __future__ import annotations

import json
import re
from dataclasses import asdict, dataclass, field
from pathlib import Path

from dslab.common.outputs import Output
from dslab.marks.platforms.tables import GradebookError
from dslab.marks.results import Submission

FOLDER = "attempts"  # in the folder of the reports
_INDEX = f"{FOLDER}/index.json"
_SCHEMA = 1
_ENDING = re.compile(r" \(attempt [a-z]+\)$")


@dataclass
class Attempt:
    """One student's answers, however often they were uploaded under one time or number.

    Attributes:
        name: of the hand-in. It never changes, unless the platform renames the student.
        about: what the platform says, and the fingerprints.
        file: the stem of its files in `FOLDER`.
        problem: why it cannot be read. It has no files then.
        downloads: the codes of those that had it.
    """

    name: str
    about: Submission
    file: str
    problem: str = ""
    downloads: list[str] = field(default_factory=list)


@dataclass
class KeptDownload:
    """A state of the platform. `saved` is the last time at which it was downloaded, in seconds since 1970."""

    name: str
    saved: float


@dataclass
class KeptAttempts:
    """All attempts at one piece of work.

    Attributes:
        downloads: by code.
        last: the code of the download that was graded last.
        zips: by digest, when each zip file was saved. Copying the file later does not make it newer.
    """

    attempts: list[Attempt] = field(default_factory=list)
    downloads: dict[str, KeptDownload] = field(default_factory=dict)
    last: str = ""
    zips: dict[str, float] = field(default_factory=dict)

    def save(self, out: Output) -> None:
        """Write the list into a folder of reports."""
        out.write(_INDEX, json.dumps({"schema": _SCHEMA, **asdict(self)}, indent=1) + "\n")


def read_attempts(reports: Path) -> KeptAttempts:
    """Return the list in a folder of reports. Raises GradebookError if it is damaged."""
    try:
        stored = json.loads((reports / _INDEX).read_bytes())
        if stored["schema"] > _SCHEMA:
            raise ValueError
        attempts = [Attempt(**attempt) for attempt in stored["attempts"]]
        downloads = {code: KeptDownload(**download) for code, download in stored["downloads"].items()}
        return KeptAttempts(attempts, downloads, stored["last"], stored["zips"])
    except (FileNotFoundError, NotADirectoryError):
        return KeptAttempts()
    except (OSError, ValueError, KeyError, TypeError, AttributeError):
        raise GradebookError(
            f"{reports / _INDEX}: the file is damaged or from a newer version; restore your backup, or delete it and "
            "grade all earlier downloads again"
        ) from None


def later_name(name: str, code: str) -> str:
    """Return the name of an attempt to which the platform has given the same name as to an earlier one."""
    return f"{name} (attempt {code})"


def platforms_name(name: str) -> str:
    """Return a hand-in's name as it is in the download."""
    return _ENDING.sub("", name)
