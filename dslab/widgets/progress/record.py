"""The checks that a student has passed, in a file beside the notebooks. The grader never reads it.

Each line is a day and the id of a check. Lines are only added, so two kernels cannot overwrite each other's, and a
damaged line costs one tick.
"""

from __future__ import annotations

from contextlib import suppress
from datetime import date
from pathlib import Path

from .outline import Exercise

FILE = ".dslab-progress"


class Record:
    """What has been passed in a folder of notebooks; without a folder, nothing."""

    def __init__(self, folder: Path | None = None) -> None:
        self.path = folder / FILE if folder else None
        self.passed: dict[str, date] = {}       # the latest stands last
        with suppress(OSError):
            for line in self.path.read_text("utf-8-sig", "replace").splitlines() if self.path else ():
                with suppress(ValueError):
                    day, check = line.split()
                    self.passed[check] = date.fromisoformat(day)

    def add(self, check: str, day: date) -> None:
        """Notes the first time that a check passes.

        Raises:
            OSError: the file cannot be written.
        """
        if check in self.passed:
            return
        self.passed[check] = day
        if self.path:
            with self.path.open("a", encoding="utf-8") as file:
                file.write(f"\n{day} {check}")      # the line before may have been cut off

    def is_done(self, exercise: Exercise) -> bool:
        """Whether each of its visible checks has passed at some time."""
        return all(check in self.passed for check in exercise.checks)

    def latest(self, exercises: list[Exercise]) -> tuple[Exercise, date] | None:
        """Which of these exercises last had a check pass, and when."""
        owners = {check: exercise for exercise in exercises for check in exercise.checks}
        return next(((owners[check], day) for check, day in reversed(self.passed.items()) if check in owners), None)

    def next_open(self, exercises: list[Exercise], start: Exercise | None) -> Exercise | None:
        """The first open exercise from `start` on; those that the student has skipped come last."""
        at = exercises.index(start) if start else 0
        return next((one for one in exercises[at:] + exercises[:at] if not self.is_done(one)), None)
