"""A student's wrong answers, and the days on which *Review* asks those questions again. No grader reads them.

The record is a file beside the notebooks, with one JSON object per judged answer. Lines are only added, so two kernels
cannot overwrite each other's, and a damaged line costs one answer. It is kept apart from the first answers, which
travel in the notebook to the lecturer and never change.
"""

from __future__ import annotations

import json
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import date, timedelta
from pathlib import Path
from typing import Any

from dslab.common.contents import REVIEW, course_folder, read_data
from dslab.common.notebook_host import cell_id, kernel_folder

from ..notebook.shell import request_of_person

FILE = ".dslab-review"
DUE_DAYS = Path("data", "dslab-review.json")  # for the side panel, because a server hands out no hidden file
WAITS = (1, 3, 7, 21)  # days, by the number of right answers since the last wrong one


@dataclass
class Mistake:
    """A question that was answered wrongly.

    Attributes:
        streak: the number of right answers since the last wrong one.
        confidence: the highest with which a wrong answer was given, from 1 to 3. Only predictions ask for it.
        attempt: a digest of the last wrong answer in a problem's cell.
        prediction: its question, options and right option. They are in the package's code, which the build does not
            import for the course's data.
    """

    id: str
    due: date
    streak: int = 0
    confidence: int = 1
    attempt: str = ""
    prediction: dict[str, Any] = field(default_factory=dict)

    @property
    def is_retired(self) -> bool:
        return self.streak >= len(WAITS)

    @property
    def has_wording(self) -> bool:
        """Whether `prediction` is complete. Its line in the record may have been lost or edited."""
        match self.prediction:
            case {"question": str(), "options": [*options], "right": str(right), **others} if not others:
                if not all(_is_option(option) for option in options):
                    return False
                ids = {option[0] for option in options}
                return right in ids and len(ids) == len(options) > 1
        return False


def _is_option(option: object) -> bool:
    return isinstance(option, list | tuple) and len(option) in (3, 4) and all(isinstance(text, str) for text in option)


def today() -> date:
    """Return the day by which questions become due. Tests replace this function."""
    return date.today()


class Mistakes:
    """The record in a folder of notebooks, as it is now."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.by_id: dict[str, Mistake] = {}
        lines = []
        with suppress(OSError):
            lines = (folder / FILE).read_text("utf-8-sig", "replace").splitlines()
        for line in lines:
            with suppress(ValueError, TypeError, KeyError, OverflowError, RecursionError):
                self._apply(json.loads(line))

    def _apply(self, entry: dict[str, Any]) -> None:
        day = date.fromisoformat(entry["day"])
        mistake = self.by_id.get(entry["id"])
        if not entry["right"]:
            mistake = mistake or Mistake(entry["id"], day)
            mistake.confidence = max(mistake.confidence, entry.get("confidence") or 1)
            mistake.attempt = entry.get("attempt", mistake.attempt)
            mistake.prediction = entry.get("prediction", mistake.prediction)
            mistake.streak = 0
        elif mistake and entry.get("retires"):
            mistake.streak = len(WAITS)
        elif mistake and mistake.due <= day:  # a second tab may have asked the same question today
            mistake.streak += 1
        else:
            return
        if not mistake.is_retired:
            mistake.due = day + timedelta(WAITS[mistake.streak])
        self.by_id[mistake.id] = mistake

    def add(self, question_id: str, *, right: bool, **details: Any) -> None:
        """Record an answer. `details` are the attributes of `Mistake` that it sets, or `retires=True`.

        Raises:
            OSError: the file cannot be written.
        """
        entry = {"day": today().isoformat(), "id": question_id, "right": right, **details}
        with (self.folder / FILE).open("a", encoding="utf-8") as file:
            file.write("\n" + json.dumps(entry))  # the line before may have been cut off
        self._apply(entry)
        self.export()

    def waiting(self) -> list[Mistake]:
        """Return the mistakes that *Review* can ask and has not retired: the confident ones first, then the oldest."""
        questions = read_data(self.folder, REVIEW).get("questions", {})
        waiting = []
        for mistake in self.by_id.values():
            if mistake.is_retired or mistake.id not in questions:
                continue
            is_prediction = "call" in questions[mistake.id]
            if mistake.has_wording or not is_prediction:  # otherwise it would stay due, although no sitting asks it
                waiting.append(mistake)
        return sorted(waiting, key=lambda mistake: (-mistake.confidence, mistake.due))

    def due(self) -> list[Mistake]:
        """Return those of the waiting mistakes whose day has come."""
        return [mistake for mistake in self.waiting() if mistake.due <= today()]

    def export(self) -> None:
        """Write the day of each waiting mistake, so that the side panel can count them without a kernel."""
        file = self.folder / DUE_DAYS
        days = sorted(mistake.due.isoformat() for mistake in self.waiting())
        if days or file.exists():
            with suppress(OSError):
                file.write_text(json.dumps(days), "utf-8")


def note_mistake(question_id: str, **details: Any) -> None:
    """Record a wrong answer in a lesson. Right ones count only in *Review*, where the answer is not in sight."""
    mistakes = Mistakes(course_folder(kernel_folder()))
    earlier = mistakes.by_id.get(question_id)
    if earlier and earlier.attempt == details.get("attempt"):
        return  # running the same cell again, as *Run All* does, is not a new answer
    with suppress(OSError):  # the lesson must go on in a folder that cannot be written
        mistakes.add(question_id, right=False, **details)


def note_right_answer(question_id: str) -> None:
    """Retire a mistake that *Review* cannot ask, since its lesson is the only place in which to correct it."""
    mistakes = Mistakes(course_folder(kernel_folder()))
    earlier = mistakes.by_id.get(question_id)
    if earlier and not earlier.is_retired and question_id in read_data(mistakes.folder, REVIEW).get("unasked", {}):
        with suppress(OSError):
            mistakes.add(question_id, right=True, retires=True)


def running_prediction() -> str:
    """Return the id of the course's prediction whose cell a person is running, or ""."""
    request = request_of_person()
    if not request:
        return ""
    code = request["content"].get("code", "")
    data = read_data(kernel_folder(), REVIEW)
    questions = data.get("questions", {}) | data.get("unasked", {})
    found = [name for name, question in questions.items() if "call" in question and question["call"] in code]
    if cell_id(request) in found:
        return cell_id(request)
    return found[0] if found else ""  # not every host tells the id of the running cell
