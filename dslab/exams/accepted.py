"""Reads keys/accepted.csv, in which the lecturer lists further answers that earn a part's full points."""

from collections.abc import Iterator
from string import ascii_uppercase
from typing import Any

from dslab.exams.folder import ExamError, Folder
from dslab.exams.notebook import label
from dslab.exams.pages import mistakes
from dslab.exams.scoring import read_answer
from dslab.marks.exam_tasks import Tasks
from dslab.marks.platforms.class_list import roster_of
from dslab.marks.platforms.headings import key
from dslab.marks.platforms.tables import read_rows
from dslab.marks.text import visible

Data = dict[str, Any]
_HEADINGS = ["paper", "part", "answer"]


def _parts(exam: Data) -> dict[str, tuple[Data, int]]:
    return {
        label(number, place): (question, place)
        for number, question in enumerate(exam["questions"], 1)
        for place in range(len(question["parts"]))
    }


def _answers_called(text: str, question: Data, place: int) -> list[str]:
    """Returns the answers that a misconception's name or an option's text stands for."""
    part = question["parts"][place]
    answers = [answer for answer, names in mistakes(question, place).items() if key(" ".join(names)) == key(text)]
    # A numbered option, such as "n3", plays a different role on each paper.
    if answers or part["form"] != "one" or any(map(str.isdigit, text)):
        return answers
    return [
        ascii_uppercase[at]
        for at, option in enumerate(part["options"])
        if key(option.replace("`", "")) == key(text.replace("`", ""))
    ]


class AcceptedAnswers:
    """The further answers of one sitting.

    Raises:
        ExamError, GradebookError: the table has to be corrected.
    """

    def __init__(self, folder: Folder, tasks: Tasks) -> None:
        self._folder, self._tasks = folder, tasks
        path = folder.path / "keys" / "accepted.csv"
        rows = read_rows(path) if path.exists() else []
        if rows and [key(cell) for cell in rows[0] if cell] != _HEADINGS:
            raise ExamError(f"{path}: begin the table with the headings {','.join(_HEADINGS)}")
        self._rules = [
            self._read_rule(f"{path}, row {number}", row) for number, row in enumerate(rows[1:], 2) if any(row)
        ]

    def _read_rule(self, where: str, row: list[str]) -> tuple[Data, int, str]:
        if len(row) < len(_HEADINGS) or any(row[len(_HEADINGS) :]):
            raise ExamError(
                f"{where}: expected a paper, a part and an answer; put the answer in quotes if it contains commas"
            )
        (paper, name, text, *_), folder = row, self._folder
        if paper.upper() in folder.versions:
            exam = folder.version(paper.upper())
        elif folder.versions:  # a student may have sat another version than the planned one
            raise ExamError(f"{where}: identify the paper by its version, one of {', '.join(folder.versions)}")
        elif len(found := roster_of([entry["student"] for entry in folder.entries]).find([paper])) == 1:
            exam = folder.exam(folder.entries[found[0] - 1])
        else:
            raise ExamError(f'{where}: "{visible(paper, 60)}" does not identify a unique student; use their login')
        if not (part := _parts(exam).get(key(name).removeprefix("q"))):
            raise ExamError(f'{where}: that paper has no part "{visible(name, 20)}"; use a label such as 3b')
        question, place = part
        if not (read_answer(question["parts"][place], text) or _answers_called(text, question, place)):
            raise ExamError(
                f'{where}: "{visible(text, 60)}" does not identify an answer to that part; enter the number or letters '
                "that the student wrote, the part's misconception from parts.csv, or the whole text of a single-choice "
                "option that contains no number"
            )
        return question, place, text

    def on(self, exam: Data) -> Iterator[tuple[str, str]]:
        """Yields the label of a part and an answer to it, for every answer that is accepted on this paper."""
        for model, at, text in self._rules:
            literal, task = read_answer(model["parts"][at], text), self._tasks.of(model)[at : at + 1]
            for name, (question, place) in _parts(exam).items():
                is_identical = question == model and place == at
                is_same_task = (
                    question["template"] == model["template"]
                    and task
                    and (self._tasks.of(question)[place : place + 1] == task)
                )
                if literal and is_identical:  # with other numbers or options, the same letter is another answer
                    yield name, literal
                elif not literal and (is_identical or is_same_task):
                    yield from ((name, answer) for answer in _answers_called(text, question, place))
