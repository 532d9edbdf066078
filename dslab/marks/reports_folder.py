"""The folder of one assignment's reports: opens it for writing, and tells dslab's folders from hand-ins."""

from __future__ import annotations

import json
from collections.abc import Iterable
from contextlib import AbstractContextManager, nullcontext, suppress
from functools import partial
from pathlib import Path

from dslab.common.outputs import Output, record_of

# What the versions that kept no record have written.
_REPORTS = ("results.json", "grades.csv", "integrity.csv", "summary.html", "by-hand*.csv", "*-feedback.zip",
            "students/*.html", "gradescope/*.json", "junit/*.xml", "appeals/*.html", "assignment.json")
_OF_EXAMS = ("questions.csv", "parts.csv")  # the second came later, but a folder can also lose its record
_ONLY_OF = {"design-project": ("class.html",), "midterm": _OF_EXAMS, "final": _OF_EXAMS, "quiz": _OF_EXAMS}
_JOURNAL = ("finished/*.json", "finished/own-answers")
_EXAMS = ("keys/class.json", "keys/keys.csv", "keys/exams/*.json", "pages/*.html", "notebooks/*.ipynb", "print.html",
          "moodle-exams.zip", "answer-sheets.html", "print-?.html", "keys/versions/*.json", "keys/examiner.html",
          "keys/outcomes.csv")


def reports_folder(out: Path | Output, assignment: str | None, *, key: str = "",
                   inputs: Iterable[Path | None] = ()) -> AbstractContextManager[Output]:
    """The locked folder of the reports, for a `with`. One that is open already is passed on, and stays open.

    Args:
        assignment: its name; None for whichever the folder holds.
        key, inputs: as `Output` takes them.

    Raises:
        OutputError: see `Output`.
    """
    if isinstance(out, Output):
        return nullcontext(out)
    return Output(out, "reports", assignment, key=key, inputs=inputs, earlier=partial(_earlier_reports, assignment),
                  private=True)


def _names(folder: Path, patterns: Iterable[str]) -> list[str]:
    return [path.relative_to(folder).as_posix() for pattern in patterns for path in folder.glob(pattern)]


def _earlier_reports(assignment: str | None, folder: Path) -> tuple[str, list[str]] | None:
    with suppress(OSError, ValueError, KeyError, TypeError, RecursionError):
        results = json.loads((folder / "results.json").read_text("utf-8"))
        if isinstance(results["hand_ins"], list):
            name = str(results.get("assignment", ""))
            return name, _names(folder, (*_REPORTS, *_JOURNAL, *_ONLY_OF.get(name, ())))
    with suppress(OSError, ValueError, TypeError, RecursionError):  # a run that was killed before its reports
        kept = _names(folder, _JOURNAL)
        if kept and (kept[0] == _JOURNAL[1] or {"result", "seconds"} <= {*json.loads((folder / kept[0]).read_bytes())}):
            return assignment or "", kept
    return None


def earlier_exams(folder: Path) -> tuple[str, list[str]] | None:
    """For `Output`: the files of a folder of exams that has no record."""
    return ("", _names(folder, _EXAMS)) if (folder / "keys" / "class.json").is_file() else None


def written_in(folder: Path) -> set[str] | None:
    """The names of dslab's files in a folder of reports, exams or instructor's notebooks; None for any other folder."""
    if record := record_of(folder):
        is_ours = record.kind in ("reports", "exams") or record.kind.startswith("instructor")
        return set(record.files) if is_ours else None
    with suppress(OSError):
        if all((folder / name).is_file() for name in ("results.json", "integrity.csv", "summary.html")):
            return set(_names(folder, (*_REPORTS, *_JOURNAL)))
        if exams := earlier_exams(folder):
            return set(exams[1])
    return None
