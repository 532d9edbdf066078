"""What the course contains, as `build` wrote it to `notebooks/data/`. It needs no sources and no installed package."""

from __future__ import annotations

import hashlib
import json
from contextlib import suppress
from dataclasses import dataclass, field
from functools import lru_cache
from pathlib import Path
from typing import Any

from dslab.common.pasted import parse_toml
from dslab.common.places import PACKAGE
from dslab.common.terminal import command_line

OUTLINE = Path("data", "outline.json")
COURSE_DATA = Path("data", "course.json")
NOTES = Path("data", "notes.json")
CELLS = Path("data", "cells.json")
PROBLEMS = Path("data", "problems.json")
REVIEW = Path("data", "review.json")


@dataclass(frozen=True)
class Exercise:
    """An exercise.

    Attributes:
        cell, after: the ids of its task, and of the cell that follows its checks ("" at a notebook's end).
        checks: the digest of each visible check, by its cell's id.
        names: what its answer defines for the checks.
    """

    id: str
    title: str
    minutes: int
    learned: str
    cell: str
    checks: dict[str, str]
    after: str = ""
    names: list[str] = field(default_factory=list)
    hints: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Part:
    """A part; `cell` holds its heading. Only a part of a section has a `name`, and a `number` such as "3.6"."""

    title: str
    cell: str
    exercises: list[Exercise]
    name: str = ""
    number: str = ""
    elective: bool = False
    outcome: int | None = None
    question_outcome: int | None = None  # of its short exam questions, if they ask for less than it teaches
    problem_outcome: int | None = None  # the same for its reserved problem; in both, 0 means no outcome
    questions: list[str] = field(default_factory=list)  # the ids of the checked questions that are not optional


@dataclass(frozen=True)
class Notebook:
    """A notebook; `place` is its path below the folder of notebooks."""

    name: str
    title: str
    place: str
    parts: list[Part]
    outcome: int | None = None

    @property
    def exercises(self) -> list[Exercise]:
        return [exercise for part in self.parts for exercise in part.exercises]

    @property
    def is_workshop(self) -> bool:
        return "/" in self.place


@dataclass(frozen=True)
class Contents:
    """A whole course.

    Attributes:
        outcomes: the learning outcomes, by their numbers.
        omitted: the places of the notebooks that have a source, but are not in this course.
        covers: for the notebook of an exam, the sections that course.toml gives that exam.
        schedule: its weeks and marked work, as `authoring/schedule.py` describes them.
        title, welcome: the lecturer's words for the README of a release, or "".
    """

    notebooks: list[Notebook]
    outcomes: dict[int, str] = field(default_factory=dict)
    omitted: list[str] = field(default_factory=list)
    covers: dict[str, list[str]] = field(default_factory=dict)
    schedule: dict[str, Any] = field(default_factory=dict)
    title: str = ""
    welcome: str = ""

    @property
    def parts(self) -> dict[str, Part]:
        """The parts of its sections by their numbers, in its order."""
        return {part.number: part for notebook in self.notebooks for part in notebook.parts if part.number}


def read_contents(folder: Path | None = None) -> Contents:
    """Read the course in a folder of notebooks, or else the one that came with the package."""
    for place in (folder, PACKAGE / "notebooks", PACKAGE.parent / "notebooks"):
        if place and (contents := contents_in(place)):
            return contents
    return Contents([])


def contents_in(folder: Path) -> Contents | None:
    """Read the course in a folder of notebooks; None if it has not been built."""
    if not (data := _course_data(folder)) or not (notebooks := _read(folder)):
        return None
    outcomes = {int(number): text for number, text in data["outcomes"].items()}
    return Contents(notebooks, outcomes, data["omitted"], data["covers"], data["schedule"], data.get("title", ""),
                    data.get("welcome", ""))


def choice_digest(folder: Path) -> str:
    """Digest the settings from which the contents are built. Comments and line ends make no difference."""
    def read(path: Path) -> dict[str, Any]:
        return parse_toml(path.read_text("utf-8-sig"))

    parts = {path.parent.name: read(path) for path in folder.glob("source/[0-9][0-9]_*/[!._]*/part.toml")}
    labels = {name: [keys["number"], keys.get("outcome"), keys.get("question_outcome")]
              for name, keys in parts.items() if "number" in keys}
    for name, label in labels.items():
        if "problem_outcome" in parts[name]:  # a course without this key keeps its digest
            label.append(parts[name]["problem_outcome"])
    text = json.dumps([read(folder / "source" / "course.toml"), labels], sort_keys=True, default=str)
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def why_outdated(folder: Path = PACKAGE.parent / "notebooks") -> str | None:
    """Return the sentence with which a command must stop if the course was changed and not built; else None."""
    file = folder / "source" / "course.toml"
    with suppress(OSError, ValueError):  # the build names the mistake
        if not file.is_file() or (_course_data(folder).get("made_from") == choice_digest(folder) and _read(folder)):
            return None
    build = command_line("build --changed")
    return f'{file} or a part.toml has changed since the last build: run "{build}" first'


def _course_data(folder: Path) -> dict[str, Any]:
    try:
        data = json.loads((folder / COURSE_DATA).read_bytes())
    except (OSError, ValueError):
        return {}
    return data if isinstance(data, dict) and {"outcomes", "omitted", "covers", "schedule"} <= data.keys() else {}


def course_folder(here: Path) -> Path:
    """The folder of notebooks around a kernel's working directory; for a notebook that lies alone, its own."""
    return next((folder for folder in (here, here.parent) if _read(folder)), here)


def read_data(here: Path, file: Path) -> dict[str, Any]:
    """Return a data file of the course around a folder, or else of the package; nothing if none can be read."""
    for folder in (here, here / "..", PACKAGE / "notebooks", PACKAGE.parent / "notebooks"):
        with suppress(OSError, ValueError, TypeError):
            return _parse_data((folder / file).read_bytes())
    return {}


@lru_cache(maxsize=4)  # every lab reads the notes; callers must not change the result
def _parse_data(data: bytes) -> dict[str, Any]:
    return dict(json.loads(data))


def read_outline(folder: Path) -> list[Notebook]:
    """The outline in this folder, or else that of the notebooks that came with the package."""
    return _read(folder) or _read(PACKAGE / "notebooks") or _read(PACKAGE.parent / "notebooks")


def _read(folder: Path) -> list[Notebook]:
    try:
        return [_notebook(one) for one in json.loads((folder / OUTLINE).read_bytes())]
    except (OSError, ValueError, TypeError, KeyError):
        return []


def _notebook(data: dict[str, Any]) -> Notebook:
    parts = [Part(part["title"], part["cell"], [Exercise(**one) for one in part["exercises"]],
                  **{key: part[key]
                     for key in ("name", "number", "elective", "outcome", "question_outcome", "problem_outcome",
                                 "questions")
                     if key in part})
             for part in data["parts"]]
    return Notebook(data["name"], data["title"], data["place"], parts, data.get("outcome"))
