"""Brings the records of earlier editions into today's form as they are read, so that no other module tells them apart.

These are a folder's export.json, a hand-in's fingerprint, the record of a column on the platform, and what stands in
for that record where an edition kept none. Nothing here writes a file. A damaged record raises whatever reading it by
today's keys raises.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from dslab.marks.gradebook_column import Book
from dslab.marks.identity.fingerprints import fingerprint_of
from dslab.marks.platforms.columns import platform_of
from dslab.marks.platforms.headings import cell_of, number_of
from dslab.marks.platforms.tables import GradebookError, read_bytes, text_in
from dslab.marks.text import points_text
from dslab.marks.uploads.download import EXCUSED, mark_in

Data = dict[str, Any]
_OWN_DEADLINES = "export/semester-extensions.csv"  # a table that earlier editions made from the semester file


def upgraded_export(record: Data) -> Data:
    """Return export.json with the keys that its edition did not write."""
    students = [{"held": [], **student} for student in record["students"]]
    rules: Data = record["rules"]
    # Before there were "flags", every rule carried over to the next export.
    flags: Data = {**record.get("flags", rules)}
    if "flags" not in record and not rules.get("due"):
        flags["late_penalty"] = None
    flags["extensions"] = [table for table in flags.get("extensions", ()) if table["source"] != _OWN_DEADLINES]
    defaults: Data = {"weekly": False, "filled": "", "worksheet_saved": 0}
    return defaults | record | {"students": students, "flags": flags}


def upgraded_uploads(record: Data) -> Data:
    """Return the record of a column. If it does not say when a 0 was typed, that may be the one for missing work."""
    return record | {"cells": [{"is_early": cell["shown"] == "0", **cell} for cell in record["cells"]]}


def uploads_from_export(folder: Path, last: Data) -> tuple[str | None, list[Data]]:
    """Return the platform and the cells of a column whose only record is `last`, the folder's export.json."""
    platform: str | None = ""
    cells: list[Data] = []
    for student in last["students"]:
        points = "" if student.get("points") is None else points_text(student["points"])
        mark = EXCUSED if student.get("excused") else points
        person = [student[part] for part in ("id", "login", "mail", "name")]
        cells.append({"student": person, "pending": [mark] if mark else [], "hand_in": student.get("hand_in") or ""})
    with suppress(GradebookError):
        book = Book(text_in(read_bytes(folder / last["gradebook"]["copy"]), "")[0])
        platform = None if "raw_score" in book.roster.headings else platform_of(book.roster)
        most = book.roster.worksheet.most
        if (place := book.place_to_fill(last["column"])) is not None:
            for cell, row in zip(cells, book.roster.students, strict=False):
                cell["shown"] = shown = mark_in(cell_of(book.rows[row], place))
                cell["is_typed"] = shown == EXCUSED or bool(shown and platform and not cell["pending"])
                cell["is_early"] = not cell["pending"]
                if most and most >= (last.get("max_points") or 0) and (number_of("".join(cell["pending"])) or 0) > most:
                    cell["pending"] = [points_text(most)]
    return platform, cells


def cells_from_last_run(file: Path, column: int) -> list[Data]:
    """Return the cells of the totals (column 0) or grades (1) from a semester's last marks, "total, grade, result"."""
    return [
        {"student": entry["student"], "pending": [mark_in(entry["mark"].split(", ")[column])]}
        for entry in json.loads(file.read_text("utf-8"))
        if "provisional" not in entry["mark"]
    ]


def former_fingerprint(old: Mapping[str, Any], new: Mapping[str, Any]) -> str:
    """Return the fingerprint that a hand-in takes over from its earlier result, or "" if there is none."""
    if "content" in old:
        return str(old.get("former", "")) if old["content"] == new.get("content") else ""
    can_compare = "digest" in old and "digest" in new and "exam" not in old  # an exam's digest is not of its bytes
    is_same = not can_compare or old["digest"] == new["digest"]
    return fingerprint_of(old) if is_same and "content" in new else ""
