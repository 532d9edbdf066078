"""Brings a folder of reports into the present format, before anything reads it.

Format 2 is that of edition 2027.7. Before it, a folder had no number, and an attempt that the download lacked counted
without a decision. The conversion writes that decision down, so that such a mark stays what it was.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from dslab.common.outputs import make_folder, replace_file
from dslab.marks.decisions.answers import FROM_EARLIER_EDITION, IGNORE, OWNER
from dslab.marks.decisions.facts import as_text, listed
from dslab.marks.decisions.questions import CONVERTED
from dslab.marks.decisions.sheet import FILE, Row, Sheet
from dslab.marks.gradebook_column import Book
from dslab.marks.holds.doubt_kinds import ATTEMPT, KINDS
from dslab.marks.identity.fingerprints import attempt_code
from dslab.marks.identity.kept_attempts import Attempt, KeptAttempts, read_attempts
from dslab.marks.platforms.headings import key
from dslab.marks.platforms.origins import origins
from dslab.marks.platforms.tables import GradebookError, no_formula, read_bytes, text_in
from dslab.marks.text import visible

FORMAT = 2
_NUMBER = "export/format.txt"
_OLD_ATTEMPTS = "attempts/index.json"  # stays as it is
_OLD_DECISIONS = "export/decisions-before-conversion.csv"

Data = dict[str, Any]


def note_format(reports: Path) -> None:
    """Give a folder the present number. Raises OSError."""
    if not (reports / _NUMBER).exists():
        make_folder((reports / _NUMBER).parent, private=True)
        replace_file(reports / _NUMBER, f"{FORMAT}\n")


def convert_reports(reports: Path) -> None:
    """Convert a folder unless it has the present number, and print the decisions that this adds.

    Raises:
        GradebookError: the folder is from a newer edition, is damaged, or cannot be written to.
    """
    if (reports / _NUMBER).exists():
        if read_bytes(reports / _NUMBER).strip() != b"%d" % FORMAT:
            raise GradebookError(f"{reports} was written by a newer edition of dslab; use that edition")
        return
    if not (reports / "export.json").exists() and not (reports / _OLD_ATTEMPTS).exists():
        return
    try:
        students = _OldReports(reports).convert()
        note_format(reports)
    except OSError as error:
        raise GradebookError(
            f"{reports} is from an earlier edition, and cannot be converted ({error.strerror}); use a copy that you "
            "may write to"
        ) from None
    except (ValueError, KeyError, TypeError, AttributeError):
        raise GradebookError(f"{reports} is from an earlier edition, and is damaged; restore your backup") from None
    for student in students:
        sentence = f"a new row keeps the mark of {student}, which rests on an earlier upload"
        print(f"{reports / FILE}: {sentence}.", file=sys.stderr)


def _read_json(path: Path) -> Data:
    return dict(json.loads(path.read_bytes())) if path.exists() else {}


class _OldReports:
    """A folder without a number."""

    def __init__(self, reports: Path) -> None:
        self._reports = reports
        self._export = _read_json(reports / "export.json")
        self._index = _read_json(reports / _OLD_ATTEMPTS)
        results = _read_json(reports / "results.json").get("hand_ins", [])
        self._hand_ins = {hand_in["name"]: hand_in for hand_in in results}
        self._sources = origins(results)
        self._codes = {name: attempt_code(self._hand_ins[name], self._sources[name].student) for name in self._sources}

    def convert(self) -> list[str]:
        """Write the files of the present format, and return the students who have got a new row."""
        if read_attempts(self._reports) == KeptAttempts():  # otherwise only the folder's number was lost
            self._kept_attempts().save(self._reports)
        sheet = Sheet(self._reports / FILE, None)
        before = sheet.rows
        sheet.rows = [converted for row in before for converted in self._present_form(row)]
        chosen = {key(row["decision"]) for row in before if key(row["question"]) == ATTEMPT}
        added = [row for row in self._remembered_attempts() if row["decision"] not in chosen]
        sheet.rows += added
        if sheet.rows == before:
            return []
        if sheet.path.exists():
            make_folder((self._reports / _OLD_DECISIONS).parent, private=True)
            replace_file(self._reports / _OLD_DECISIONS, read_bytes(sheet.path))
        if failure := sheet.save():
            raise GradebookError(failure)
        return [row["student"] for row in added]

    def _kept_attempts(self) -> KeptAttempts:
        kept = KeptAttempts()
        for old in self._index.get("attempts", ()):
            saved = max((self._index["downloads"][code]["saved"] for code in old["downloads"]), default=0)
            kept.attempts.append(Attempt(old["name"], old["about"], old["file"], old["problem"], saved))
        for name, time in self._export.get("times", {}).items():
            if name in self._sources and self._sources[name].platform == "moodle":
                kept.times.setdefault(self._sources[name].student, {})[self._codes[name]] = [time]
        return kept

    def _present_form(self, row: Row) -> list[Row]:
        """Return what becomes of a row. One that ignores a download now ignores the attempts that only it had."""
        if row["reason"] and key(row["reason"]) not in KINDS and key(row["decision"]) in ("", "right"):
            return []
        download = key(row["decision"])
        if key(row["question"]) != IGNORE or download not in self._index.get("downloads", ()):
            return [row]
        names = {old["name"] for old in self._index["attempts"] if old["downloads"] == [download]}
        codes = sorted({self._codes[name] for name in names & self._codes.keys()})
        return [Row(row.cells | {"decision": code, "facts": ""}) for code in codes]

    def _remembered_attempts(self) -> Iterator[Row]:
        """Yield a filled row for each final mark that rests on an attempt which the last download lacked."""
        if self._export.get("rules", {}).get("attempt") == "best":
            return
        for place, student in enumerate(self._export.get("students", ())):
            name = student.get("hand_in")
            is_remembered = "absent" in self._hand_ins.get(name, {})
            if not is_remembered or student.get("points") is None or self._is_doubtful(name, place):
                continue
            owner = next(filter(None, (student[part] for part in ("login", "mail", "id", "name"))))
            uploader = self._sources[name].student
            files = [self._codes[other] for other, origin in self._sources.items() if origin.student == uploader]
            facts = {OWNER: owner, "files": listed(files), FROM_EARLIER_EDITION: "yes"}
            cell = no_formula(visible(f"{student['name'] or 'Student'} ({owner})", 300))
            cells = {"student": cell, "question": ATTEMPT, "decision": self._codes[name], "evidence": CONVERTED}
            yield Row(cells | {"reason": "attempt", "facts": as_text(facts)})

    def _is_doubtful(self, name: str, place: int) -> bool:
        """Tell whether the earlier edition guessed that this attempt counts, or guessed its time."""
        origin = self._sources[name]
        if not origin.platform:
            return name in self._export.get("times", {})  # it was lent by another file
        if origin.platform != "moodle":
            return False
        uploads = self._export.get("history", {}).get("listed", {}).get(origin.student, {})
        times = [time for listed_times in uploads.values() for time in listed_times]
        if len(set(times)) != len(times) or any(len(listed_times) > 1 for listed_times in uploads.values()):
            return True
        copy = self._reports / self._export["gradebook"]["copy"]
        roster = Book(text_in(read_bytes(copy), str(copy))[0]).roster
        return bool(roster.participants) and not roster.worksheet.has_submission(roster.students[place])
