"""Estimates a student's minutes for a part or a build, from what its sources contain and the course's rates."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import NamedTuple

from dslab.authoring.cells import Source, SourceCell
from dslab.authoring.expected import PROBLEM, expected_problems, expected_reading, problem_number
from dslab.authoring.folders import notebook_name
from dslab.authoring.lint.rules import BUILD_TAGS
from dslab.authoring.parts import Part
from dslab.authoring.questions import keys_in
from dslab.authoring.schedule import Schedule, Work
from dslab.authoring.settings import read_settings
from dslab.authoring.source import read_source
from dslab.problems import FalseLine, Problem, Run

_UNREAD = re.compile(r"\]\([^)\s]*\)|</?\w[^<>\n]*>")  # the addresses of links, and HTML tags
_LAB_TAGS = {"play", "predict", "experiment"}


class PartMinutes(NamedTuple):
    """The minutes that a student spends on one part."""

    lecture: float
    lesson: float
    notes: float
    problems: float
    papers: float


def part_minutes(part: Part, schedule: Schedule) -> PartMinutes:
    """Estimate a part. A fixed time for `lesson` or `notes` in [hours] replaces the count."""
    rates, fixed = schedule.minutes, schedule.hours
    settings = read_settings(part.file.with_name("part.toml"))
    deck = part.slides.read_text("utf-8-sig", "replace") if part.slides.is_file() and fixed["lectures"] else ""
    cells = [cell for cell in part.cells if not {"notes", "problem"} & set(cell.tags)]
    exercises = sum(int(minutes) for cell in cells for _, minutes in cell.tasks)
    lesson = _study_minutes(cells, rates) + rates["exercise"] * exercises
    keys = keys_in(Source(part.path, part.name, part.cells, answer_keys=part.answer_keys))
    notes = _study_minutes((cell for cell in part.cells if "notes" in cell.tags), rates, keys)
    numbers = expected_problems(settings)
    expected = [cell for cell in part.cells if numbers is None or problem_number(cell) in numbers]
    problems = _study_minutes((cell for cell in expected if "problem" in cell.tags), rates, keys)
    if "lesson" in fixed:
        lesson = 60 * fixed["lesson"]
    if "notes" in fixed and part.notes:
        notes, problems = 60 * fixed["notes"], 0
    lecture = rates["slide"] * len(re.findall(r"(?m)^## ", deck))
    papers = rates["paper_page"] * sum(expected_reading(settings).values())
    return PartMinutes(lecture, lesson, notes, problems, papers)


def minutes_beside_exercises(build: Work, schedule: Schedule) -> float:
    """Estimate a build's text, labs and written pages, without the parts whose exercises do not count."""
    if "build" in schedule.hours:
        return 60 * schedule.hours["build"]
    paths = {notebook_name(path): path for path in schedule.course.sources}
    cells: list[SourceCell] = []
    for name in build.notebooks:
        for part in read_source(paths[name], schedule.course).parts:
            if name not in build.only:
                cells += part
            elif not part[0].begins_part or any(cell.exercise in build.only[name] for cell in part):
                cells += [cell for cell in part if "written" not in cell.tags]
    return _study_minutes(cells, schedule.minutes)


def _count_words(text: str) -> int:
    return len(re.findall(r"\w\S*", _UNREAD.sub(" ", text)))


def _key_minutes(cell: SourceCell, key: Problem | FalseLine, rates: dict[str, float]) -> float:
    """Estimate what a key adds to its cell. A question counts as a prediction, unless its marks are counted already."""
    if isinstance(key, FalseLine):
        texts, labs = [key.run, key.first.reason, *(f"{line.label} {line.claim}" for line in key.lines)], 1
    else:
        texts = [key.text, *(blank.prompt for blank in key.blanks.values())]
        labs = sum(isinstance(blank, Run) for blank in key.blanks.values()) + ("problem" not in cell.tags)
    return rates["hundred_words"] * _count_words(" ".join(texts)) / 100 + rates["lab"] * labs


def _study_minutes(
    cells: Iterable[SourceCell], rates: dict[str, float], keys: Mapping[str, Problem | FalseLine] | None = None
) -> float:
    """Add up the words, proofs, marks, questions, written pages and labs of the cells that students get."""
    minutes = 0.0
    for cell in cells:
        if set(BUILD_TAGS) & set(cell.tags) or "-take-away" in cell.name:  # such a program is optional
            continue
        if keys and cell.name in keys:
            minutes += _key_minutes(cell, keys[cell.name], rates)
        if cell.kind == "markdown":
            words = _count_words(cell.text)
            marks = sum(int(marks or 0) for _, marks in PROBLEM.findall(cell.text))
            minutes += rates["hundred_words"] * words / 100 + rates["mark"] * marks
            minutes += rates["proof"] * cell.text.count("∎")
            if "written" in cell.tags:
                minutes += rates["written_page"]
        elif _LAB_TAGS & set(cell.tags):
            minutes += rates["lab"]
    return minutes
