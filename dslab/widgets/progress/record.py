"""The checks that a student has passed, in a file beside the notebooks. The grader never reads it.

Each line is a day, the id of a check, and the digest of the answer that passed it; "failed" after these takes that
back. A line without a digest says only that some answer passed. Lines are only added, so two kernels cannot overwrite
each other's, and a damaged line costs one tick. A solved question of the notes has a line too, with "-" as its digest.

A right verdict holds its line too. The extension's `course/ticks.js` keeps the lines that notebooks bring with them,
and they count as if they stood at the top of the file.
"""

from __future__ import annotations

import json
from collections.abc import Callable
from contextlib import suppress
from datetime import date
from functools import cache
from pathlib import Path

from dslab.common.contents import Exercise, Notebook

FILE = ".dslab-progress"
_FAILED = "failed"


def _read_lines(folder: Path) -> list[str]:
    """Return the lines that notebooks have brought and the record lacks, and then the record's own."""
    own, brought = "", []
    with suppress(OSError):
        own = (folder / FILE).read_text("utf-8-sig", "replace")
    with suppress(OSError, ValueError, TypeError, KeyError, AttributeError):
        ticks = json.loads((folder / "data" / "dslab-place.json").read_bytes())["ticks"]
        brought = sorted(tick["line"] for tick in ticks.values() if tick["line"].partition(" ")[2] not in own)
    return [*brought, *own.splitlines()]


class Record:
    """What has been passed in a folder of notebooks; without a folder, nothing.

    Args:
        present: gives the digest of the answer that an exercise has now, by the exercise's id.
    """

    def __init__(self, folder: Path | None = None, present: Callable[[str], str] = lambda _: "") -> None:
        self.path = folder / FILE if folder else None
        self.present = cache(present)
        self.checksums: dict[str, int] = {}     # of the answers' cells; `present` may fill it
        self.passed: dict[str, date] = {}       # each check's first time; the latest stands last
        self._right: set[tuple[str, str]] = set()
        for line in _read_lines(folder) if folder else ():
            with suppress(ValueError):
                day, check, *rest = line.split()
                self._note(date.fromisoformat(day), check, *rest[:2])

    def add(self, check: str, day: date, answer: str = "", failed: bool = False) -> None:
        """Notes that the answer with this digest has passed a check, or has failed one that it passed before.

        Raises:
            OSError: the file cannot be written.
        """
        if ((check, answer) in self._right) != failed:
            return
        words = [check, answer or "-", *[_FAILED] * failed]
        self._note(day, *words)
        if self.path:
            with self.path.open("a", encoding="utf-8") as file:
                file.write(f"\n{day} {' '.join(words)}")      # the line before may have been cut off

    def _note(self, day: date, check: str, answer: str | None = None, outcome: str = "") -> None:
        if outcome != _FAILED:
            self.passed.setdefault(check, day)
        if answer is not None:
            (self._right.discard if outcome == _FAILED else self._right.add)((check, answer.strip("-")))

    def passes(self, exercise: Exercise) -> list[bool]:
        """For each of its visible checks, whether the answer that it has now has passed it."""
        return [check in self.passed and (check, self.present(exercise.id)) in self._right for check in exercise.checks]

    def is_right(self, exercise: Exercise) -> bool:
        return all(self.passes(exercise))

    def is_done(self, exercise: Exercise) -> bool:
        """Whether each of its visible checks has passed at some time."""
        return all(check in self.passed for check in exercise.checks)

    def export(self, course: list[Notebook]) -> None:
        """Writes the ticks for the side panel, as the extension's `course/ticks.js` describes them."""
        if not self.path:
            return
        file = self.path.parent / "data" / "dslab-ticks.json"
        old: dict[str, set[int]] = {}
        with suppress(OSError, ValueError, TypeError, AttributeError):
            old = {name: set(right) for name, right in json.loads(file.read_bytes()).items()}
        questions = (question for notebook in course for part in notebook.parts for question in part.questions)
        ticks: dict[str, set[int]] = {f"question {name}": set() for name in questions if name in self.passed}
        for exercise in filter(self.is_done, (exercise for notebook in course for exercise in notebook.exercises)):
            right = ticks[exercise.id] = set(old.get(exercise.id, ()))
            if exercise.id in self.checksums or exercise.id not in old:     # others would need their notebooks read
                change = right.add if self.is_right(exercise) else right.discard
                change(self.checksums.get(exercise.id, 0))
        if ticks != old:
            with suppress(OSError):
                file.write_text(json.dumps(ticks, default=list), "utf-8")

    def latest(self, exercises: list[Exercise]) -> tuple[Exercise, date] | None:
        """Which of these exercises last had a check pass for the first time, and when."""
        owners = {check: exercise for exercise in exercises for check in exercise.checks}
        return next(((owners[check], day) for check, day in reversed(self.passed.items()) if check in owners), None)

    def next_open(self, exercises: list[Exercise], start: Exercise | None) -> Exercise | None:
        """An exercise that was right once and no longer is; else the first open one from `start` on, or before it."""
        at = exercises.index(start) if start else 0
        left = [one for one in exercises[at:] + exercises[:at] if not self.is_right(one)]
        return max(left, key=self.is_done, default=None)
