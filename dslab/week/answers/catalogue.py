"""The questions of a notebook, each with its key, from the same source that the build reads."""

from __future__ import annotations

import ast
from collections.abc import Iterator, Sequence
from functools import partial
from itertools import count
from typing import NamedTuple

from dslab.authoring.cells import Source, SourceCell
from dslab.authoring.expected import PROBLEM
from dslab.authoring.folders import folder_of, notebook_place
from dslab.authoring.parts import FOLDED, parts_of, title_of
from dslab.authoring.pictures import with_drawings
from dslab.authoring.questions import keys_in, with_questions
from dslab.problems import FalseLine, Problem, Run
from dslab.problems.answering import run_in
from dslab.week.answers import course_code
from dslab.week.answers.results import Question
from dslab.widgets import Lab, Prediction

Cells = Sequence[SourceCell]


class Entry(NamedTuple):
    """A question, what judges its answers, and the name under which notebooks store them."""

    question: Question
    key: Prediction | Problem | FalseLine
    record_name: str


def catalogue_of(source: Source) -> list[Entry]:
    """Return the questions in the notebook's order. Raises BuildError if a key has a mistake."""
    keys, numbers = keys_in(source), {part.cells[0].name: part.number for part in parts_of(source)}
    entries: dict[str, Entry] = {}
    for cells in with_questions(source).parts:
        part = _Part(source, numbers.get(cells[0].name, ""), cells)
        for place, cell in enumerate(cells):
            key = keys.get(cell.name)
            if isinstance(key, Problem):
                found = [Entry(part.problem(place, key), key, key.record_name(cell.name))]
            elif isinstance(key, FalseLine):
                found = [Entry(part.false_line(place, key), key, key.record_name(cell.name))]
            else:
                found = list(part.predictions(place))
            for entry in found:
                entries.setdefault(entry.record_name, entry)  # a part may ask a prediction twice
    return list(entries.values())


class _Part:
    """The cells of a part as students get them, which have the texts and runs of its questions."""

    def __init__(self, source: Source, number: str, cells: Cells) -> None:
        self.source, self.number, self.cells = source, number, cells
        self.title = title_of(cells[0]).removeprefix(f"{number} ").partition(": ")[0]
        self._folder = (folder_of(source.path) / notebook_place(source.path)).parent
        self._unnumbered = count(1)

    def _text(self, cell: SourceCell) -> str:
        return with_drawings(cell.text, (cell.path or self.source.path).parent)

    def _folded(self, name: str) -> str:
        """Return what the cell with this name folds away."""
        texts = [self._text(cell) for cell in self.cells if cell.name == name]
        return next((body.strip() for text in texts for _, body in FOLDED.findall(text)), "")

    def _heading(self, place: int) -> str:
        """Return the last heading up to a cell."""
        lines = [line for cell in self.cells[: place + 1] if cell.kind == "markdown" for line in cell.text.split("\n")]
        headings = [line.lstrip("# ") for line in lines if line.startswith("###")]
        return headings[-1].replace("`", "") if headings else self.title

    def problem(self, place: int, key: Problem) -> Question:
        cell, run = self.cells[place], run_in(key)
        numbered = PROBLEM.search(cell.text)
        label = f"problem {numbered[1]}" if numbered else f"question {next(self._unnumbered)}"
        title = f"{self.title}: {label}"
        text, solution = _without_headings(self._text(cell)), self._folded(f"{cell.name}-solution")
        return Question(cell.name, self.number, title, text, solution=solution, lab=partial(_solved_lab, run))

    def false_line(self, place: int, key: FalseLine) -> Question:
        name, code, proof = self.cells[place].name, "", "None"
        for end, cell in enumerate(self.cells, start=1):
            for call in course_code.calls_in(cell, "show_without") if end > place and not code else ():
                function, argument = ast.unparse(call.func), ast.unparse(call.args[0])
                code = course_code.standing_alone(f'{function}({argument}, "{key.assumption}")', self.cells[:end])
                proof = course_code.standing_alone(argument, self.cells[:end])
        return Question(
            name,
            self.number,
            f"{self.title}: the proof without {key.assumption}",
            f"{key.run} Which line is the first to become false?",
            solution=self._folded(f"{name}-table"),
            options=tuple(f"{line.label}: {line.claim}" for line in key.lines),
            lab=partial(course_code.lab_without, proof, key.assumption, self._folder),
            code=code,
        )

    def predictions(self, place: int) -> Iterator[Entry]:
        cell, earlier = self.cells[place], self.cells[:place]
        for call in course_code.calls_in(cell, "Prediction"):
            if key := course_code.prediction_of(call, [*earlier, cell], self._folder):
                code = course_code.standing_alone(cell.text, earlier)
                task = next((text for text in reversed(earlier) if text.kind == "markdown"), None)
                question = Question(
                    cell.name,
                    self.number,
                    self._heading(place),
                    key.question,
                    context=_without_headings(FOLDED.sub("", self._text(task))) if task else "",
                    options=tuple(option[1] for option in key.options),
                    lab=partial(course_code.predicted_lab, code, self._folder),
                    code=code,
                )
                yield Entry(question, key, key._record_name)


def _without_headings(text: str) -> str:
    return "\n".join(line for line in text.split("\n") if not line.startswith("##")).strip()


def _solved_lab(run: Run | None) -> Lab | None:
    return Lab(run.flawed(), seed=run.seed, schedule=[*run.given, *run.right], **run.lab) if run else None
