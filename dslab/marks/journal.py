"""Remembers each hand-in as soon as it is graded, so that a run that was killed goes on where it was."""

from __future__ import annotations

import hashlib
import json
import sys
from collections.abc import Collection, Iterator
from contextlib import ExitStack
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

from dslab.common.outputs import Output
from dslab.common.places import PACKAGE
from dslab.marks.assignment import Assignment, Cell
from dslab.marks.reports_folder import reports_folder
from dslab.marks.results import Result

FOLDER = "finished"  # in the folder of the reports
_OWN = "own-answers"  # a file, beside those of the hand-ins, which end in .json


class Finished(NamedTuple):
    """A graded hand-in, and the seconds that it took."""

    result: Result
    seconds: float


def python_version() -> str:
    """Which Python this is, without the compiler and the day of its build, which change no points."""
    return f"{sys.implementation.name} {'.'.join(map(str, sys.version_info[:3]))}"


@cache
def grader_version() -> str:
    """A fingerprint of this package's text and of Python: another one may give other points."""
    digest = hashlib.sha256(python_version().encode())
    for file in sorted(PACKAGE.rglob("*.py")):
        digest.update(f"\0{file.relative_to(PACKAGE).as_posix()}\0".encode() + file.read_bytes())
    return digest.hexdigest()


def _digest(*things: object) -> str:
    return hashlib.sha256(repr(things).encode("utf-8", "backslashreplace")).hexdigest()


def _parts(assignment: Assignment, options: object) -> dict[str, str]:
    """A fingerprint of each exercise, and under "/" one of all that they share."""
    cells: dict[str, list[Cell]] = {"/": [cell for cell in assignment.cells if cell.role == "setup"]}
    for cell in (*assignment.answers, *assignment.checks):
        cells.setdefault(cell.exercise, []).append(cell)
    return {part: _digest(ones, assignment.solutions.get(part), options) for part, ones in cells.items()}


def _record(folder: Path, file: str) -> dict[str, Any]:
    """What was kept of a hand-in; nothing if there is no such file, or if it is broken."""
    try:
        record = json.loads((folder / f"{file}.json").read_text(encoding="utf-8"))
        return dict(record, result=dict(record["result"]), seconds=float(record["seconds"]))
    except (OSError, ValueError, KeyError, TypeError, RecursionError):
        return {}


def keep_result(out: Output, file: str, result: Result) -> None:
    """Writes a result that is quicker to make again than to look up, only for `kept_result`."""
    out.write(f"{FOLDER}/{file}.json", json.dumps({"result": result, "seconds": 0}))


def kept_result(folder: Path, file: str, name: str) -> Result | None:
    """The graded hand-in of this name in a journal's file, whatever it was made from."""
    # Earlier versions wrote CON.json where `file_names` gives CON_.
    record = _record(folder, file) or _record(folder, file.replace("_", "", 1))
    return record["result"] if record.get("result", {}).get("json", {}).get("name") == name else None


def kept_results(folder: Path) -> Iterator[Result]:
    """Yields every graded hand-in in a journal's folder, one at a time, because their pages can be large."""
    for path in folder.glob("*.json"):
        result = _record(folder, path.stem).get("result", {})
        if "json" in result:
            yield result


class Journal:
    """The finished hand-ins of one class, a file each.

    Args:
        folder: the open folder of the reports; or the path of FOLDER in one, which is then locked until `close`.
        assignment: what is graded; with `options`, the grader's version and the hand-in's bytes it tells
            whether a finished one still holds.
        options: whatever else the points depend on.
        beside: key of the files beside the assignment.

    Raises:
        OutputError: nothing can be written there, or another run does.
    """

    def __init__(self, folder: Path | Output, assignment: Assignment, options: object, beside: str = "") -> None:
        self._about = repr((grader_version(), assignment, options, beside)).encode("utf-8", "backslashreplace")
        self._parts = _parts(assignment, (options, beside))
        self._open = ExitStack()
        reports = folder if isinstance(folder, Output) else folder.parent
        self._out = self._open.enter_context(reports_folder(reports, assignment.name))
        self.folder, self.beside = self._out.path / FOLDER, beside

    def close(self) -> None:
        """Lets another run write there."""
        self._open.close()

    def key(self, name: str, data: bytes) -> str:
        """What a finished hand-in must have been made from."""
        parts = (self._about, name.encode("utf-8", "backslashreplace"), data)
        return hashlib.sha256(b"".join(hashlib.sha256(part).digest() for part in parts)).hexdigest()

    def own_endings(self, key: str) -> dict[str, Any] | None:
        """Returns what `keep_passed` was told, or None if the instructor's own answers have yet to be tried."""
        try:
            record = json.loads((self.folder / _OWN).read_text(encoding="utf-8"))
            return dict(record[key])
        except (OSError, ValueError, KeyError, TypeError):
            return None

    def keep_passed(self, key: str, endings: dict[str, Any]) -> None:
        """Remembers that the instructor's own answers got all points, and how their checks ended."""
        self._out.write(f"{FOLDER}/{_OWN}", json.dumps({key: endings}))

    def find(self, file: str, key: str) -> Finished | None:
        """The finished hand-in, or None: there is none, it was made from something else, its file is broken."""
        record = _record(self.folder, file)
        return Finished(record["result"], record["seconds"]) if record.get("key") == key else None

    def find_except(self, file: str, digest: str, exercises: Collection[str]) -> Finished | None:
        """The finished hand-in, if no more has changed since then than these exercises and this package."""
        record = _record(self.folder, file)
        before, now = ({part: one for part, one in parts.items() if part not in exercises}
                       for parts in (record.get("parts", {}), self._parts))
        same = record.get("digest") == digest and before == now
        return Finished(record["result"], record["seconds"]) if same else None

    def keep(self, file: str, key: str, result: Result, seconds: float, digest: str = "") -> Finished:
        """Writes a finished hand-in in one step; returns it as it will be found.

        Args:
            digest: of the hand-in's name and bytes alone.
        """
        record = json.dumps({"key": key, "digest": digest, "parts": self._parts, "result": result,
                             "seconds": round(seconds, 3)})
        self._out.write(f"{FOLDER}/{file}.json", record)
        again = json.loads(record)
        return Finished(again["result"], again["seconds"])
