"""Reads the files that the marking page saves, and keeps each marker's newest decisions."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Mapping
from typing import Any, NamedTuple

from dslab.common.limits import MARKS_FILE_BYTES, MB
from dslab.marks.platforms.tables import GradebookError
from dslab.marks.text import visible

FORMAT, SCHEMA = "dslab-marks", 1
# Parsed values take many times their text. The page writes each on an indented line, so its files have fewer.
_MOST_BRACKETS, _MOST_COMMAS = MARKS_FILE_BYTES // 50, MARKS_FILE_BYTES // 10


class Decision(NamedTuple):
    """A marker's mark for an answer, or weights for a question. The later of two sorts last."""

    at: float
    scheme: str
    rows: list[float]                   # of a mark, the share of each row; of weights, its points
    other: float
    remark: str
    done: bool
    is_settlement: bool
    settles: list[tuple[str, float]]    # the markers whom it overrules, each up to the time of the mark that was seen
    marker: str
    file: str
    first: list[Decision]               # the marker's own mark from before settling, if there was one
    sketched: str = ""                  # the fingerprint of the pictures that the marker saw


def _number(value: Any, least: float = 0, most: float = 1e15) -> float:
    if not least <= value <= most:
        raise ValueError(value)
    return float(value)


def _decision(saved: dict[str, Any], rows: list[float], marker: str, file: str) -> Decision:
    settles = [(name.strip().lower(), _number(at)) for name, at in (saved.get("settles") or {}).items()]
    own = saved.get("first")
    first = [_decision(own, [_number(own["rows"][at], 0, 1) for at in range(len(rows))], marker, file)] if own else []
    return Decision(_number(saved["at"]), saved["scheme"].strip(), rows, _number(saved.get("other", 0), -1e5, 1e5),
                    saved.get("remark", "").strip(), saved.get("done") is True, saved.get("settles") is not None,
                    settles, marker, file, first, saved.get("sketched", "").strip())


def overruled_in(marks: Mapping[str, Decision]) -> set[str]:
    """Returns the markers whose mark for an answer another marker has seen and settled."""
    return {marker for settler, saved in marks.items() for marker, seen in saved.settles
            if marker != settler and marker in marks and marks[marker].at <= seen}


class Decisions:
    """The `marks` and `flags` by answer and the `weights` by question, and within those by marker in lower case."""

    def __init__(self) -> None:
        self.marks: dict[str, dict[str, Decision]] = defaultdict(dict)
        self.weights: dict[str, dict[str, Decision]] = defaultdict(dict)
        self.flags: dict[str, dict[str, tuple[float, bool]]] = defaultdict(dict)
        self._absent: dict[str, tuple[float, bool]] = {}

    def is_absent(self, exam: str) -> bool:
        """Whether the student with this exam code is marked as absent. The newest word of any marker counts."""
        return exam in self._absent and self._absent[exam][1]

    def read(self, file: str, text: str, assignment: str, owners: set[str]) -> str:
        """Adds a file, and returns a line on what it has. Raises GradebookError if it is damaged or for other work."""
        if len(text.encode()) > MARKS_FILE_BYTES:
            raise GradebookError(f"{file}: the file is larger than {MARKS_FILE_BYTES // MB} MB; pass a file saved from "
                                 "the marking page")
        try:
            if text.count("{") + text.count("[") > _MOST_BRACKETS or text.count(",") > _MOST_COMMAS:
                raise ValueError(file)
            saved = json.loads(text)
            if saved["format"] != FORMAT or not (marker := saved["marker"].strip()):
                raise ValueError(file)
            if saved["schema"] > SCHEMA:
                raise GradebookError(f"{file}: the file is from a newer version of dslab; update dslab")
            marked = {answer.partition(":")[0] for answer in saved["marks"]}
            if (assignment and saved["assignment"] != assignment) or (marked and not marked & owners):
                raise GradebookError(f'{file}: its marks for "{visible(saved["assignment"], 80)}" belong to another '
                                     "assignment, sitting or class; pass a file saved from by-hand.html in these "
                                     "reports")
            for kept, part, field, most in ((self.marks, "marks", "rows", 1), (self.weights, "weights", "points", 1e4)):
                for name, entry in saved.get(part, {}).items():
                    decision = _decision(entry, [_number(value, 0, most) for value in entry[field]], marker, file)
                    kept[name][marker.lower()] = max(decision, kept[name].get(marker.lower(), decision))
            for name, entry in saved.get("flags", {}).items():
                flag = _number(entry["at"]), bool(entry["on"])
                self.flags[name][marker.lower()] = max(flag, self.flags[name].get(marker.lower(), flag))
            for exam, entry in saved.get("absent", {}).items():
                said = _number(entry["at"]), entry["on"] is True
                self._absent[exam] = max(said, self._absent.get(exam, said))
        except (ValueError, LookupError, TypeError, AttributeError, RecursionError):
            raise GradebookError(f"{file}: the file is damaged or was not saved from the marking page; open "
                                 "by-hand.html in the marker's browser and save the file again") from None
        done = sum(entry.get("done") is True for entry in saved["marks"].values())
        return (f"{file}: answers marked by {visible(marker, 80)}: {done}. Only a marker's latest mark for each answer "
                "counts.")
