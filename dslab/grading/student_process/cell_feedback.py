"""Writes a line of JSON for each answer and check, with what a report needs to know about it."""

import contextlib
import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

from dslab.check.emptiness import take_notes
from dslab.check.exercises.advice import given_advice
from dslab.check.exercises.stubs import NotCheckedHere
from dslab.check.exercises.ungradable import METHOD
from dslab.grading.scoring.partial_credit import Value
from dslab.grading.student_process.connection import OUT_OF_MEMORY, StudentGone
from dslab.grading.student_process.node_proxies import is_missed_method
from dslab.services.confined import MachineError


class Feedback:
    """What is known of the cell that runs. Without a `file`, nothing is written."""

    def __init__(self, file: Path | None) -> None:
        self.file = file
        self.checked = False
        self.value: Value = None
        self.ungradable = ""  # why this cell can have no verdict, whatever it has made of the error
        self.explain: Callable[[BaseException, str], dict[str, Any]] = say_nothing  # why this cell has stopped
        self.refused: set[str] = set()
        self.solutions: set[str] = set()  # ready solutions that this cell has reached
        self.changes_argument = False

    def begin_cell(self) -> None:
        """Forgets what the previous cell has noted."""
        self.solutions.clear()
        self.ungradable = ""
        self.changes_argument = False

    def end_check(self, value: Value) -> None:
        """Notes that a check has run to its end, with the value of its last line.

        Raises:
            TypeError: it cannot be graded, and the check did not mind.
        """
        if self.ungradable:
            raise TypeError(self.ungradable)
        self.checked, self.value = True, value

    def line(self, cell: str, gone: str, result: Any) -> dict[str, Any]:
        """Describes a cell that has ended with IPython's `result`."""
        line: dict[str, Any] = {"cell": cell, "gone": gone, "refused": sorted(self.refused)}
        line |= {"solutions": sorted(self.solutions)} if self.solutions else {}
        line |= {} if self.value is None else {"value": self.value}
        if self.changes_argument:
            line["changes_argument"] = True
        if given_advice:
            line["advice"] = given_advice[0]
            given_advice.clear()
        line |= take_notes()
        line["checked"] = self.checked  # without it a check has not passed, whatever the kernel could tell of its end
        error = result.error_in_exec or result.error_before_exec
        if reason := self.ungradable or is_missed_method(error) and METHOD:
            line["ungradable"] = reason
        if isinstance(error, MachineError):  # by its class: an answer can raise an exception of any name
            line["machine"] = str(error)
        elif isinstance(error, NotCheckedHere):
            line |= {"error": type(error).__name__, "not_checked": str(error)}
        elif error is not None:
            plainly = (kind.__name__ for kind in (MemoryError, NotImplementedError) if isinstance(error, kind))
            line["error"] = next(plainly, type(error).__name__)
            with contextlib.suppress(StudentGone, Exception):
                line |= self.explain(error, result.info.raw_cell)
        if gone == OUT_OF_MEMORY:  # the same verdict as where the system refuses the memory
            line |= {"gone": "", "error": "MemoryError"}
        return line

    def note(self, line: dict[str, Any]) -> None:
        if self.file is not None:
            with self.file.open("a", encoding="utf-8") as file:
                file.write(json.dumps(line) + "\n")


def say_nothing(error: BaseException, text: str) -> dict[str, Any]:
    """What is told of a hidden check."""
    return {}
