"""Writes the files that `common/contents.py` reads: the outline of the notebooks, the course's data, and its notes."""

from __future__ import annotations

import hashlib
import json
import re
from pathlib import Path
from typing import Any

from dslab.authoring.cells import TASK, Source, SourceCell
from dslab.authoring.course import Course, read_course
from dslab.authoring.folders import notebook_name, notebook_place
from dslab.authoring.lint.rules import BUILD_TAGS
from dslab.authoring.parts import CLAIM, PROOF, Part, parts_in, parts_of, title_of
from dslab.authoring.plain_checks import as_run
from dslab.authoring.schedule import schedule_of
from dslab.authoring.settings import read_settings
from dslab.authoring.source import read_source
from dslab.common.contents import OUTLINE, choice_digest
from dslab.grading.reading.program_cells import program_cell

__all__ = ["OUTLINE", "TASK", "course_data_of", "notes_data", "notes_of", "outline_of", "title_of"]

_DEFINED = re.compile(r"^(?:(?:async )?def|class) (\w+)|^(\w+) *=", re.MULTILINE)


def outline_of(folder: Path) -> str | None:
    """The text of the outline of a folder of notebooks; None if none of them shows a card.

    Raises:
        BuildError: a source has a mistake.
    """
    course = read_course(folder)
    sources = [read_source(path, course) for path in course.sources]
    cells = [cell for source in sources for cell in source.cells]
    shows_card = any("learned" in cell.keys or re.search(r"\bprogress\(", cell.text) for cell in cells)
    return _json([_notebook(source, course) for source in sources]) if shows_card or course.settings.values else None


def course_data_of(folder: Path) -> str | None:
    """Return the text of data/course.json; None without a course.toml. Raises BuildError as outline_of does."""
    course = read_course(folder)
    if not course.settings.values:
        return None
    sections = [notebook_name(path) for path in course.sources + course.omitted if path.name[0].isdigit()]
    covers = {table.values["name"]: table.names("covers", sections, "section")
              for table in course.settings.tables("section") if "covers" in table.values}
    kinds = {"title": str, "welcome": str, "first_answers": bool}
    optional = {key: course.settings.get(key, kind) for key, kind in kinds.items() if key in course.settings.values}
    return _json({"made_from": choice_digest(folder), "outcomes": course.outcomes, "covers": covers,
                  "omitted": [notebook_place(path).as_posix() for path in course.omitted],
                  "schedule": schedule_of(course), **optional})


def notes_of(folder: Path) -> str | None:
    """Return the text of data/notes.json, from which labs show boxes and proofs; None if no part has notes."""
    notes = {part.number: notes_data(part) for part in parts_in(folder) if part.notes}
    return _json(notes) if notes else None


def notes_data(part: Part) -> dict[str, Any]:
    """Return what widgets show of a part's notes, as Markdown."""
    sections = re.split(r"(?m)^#+ .*", part.notes.partition("\n| without |")[0])
    switches = read_settings(part.file.with_name("part.toml")).table("switches")
    boxes = [{"code": box.keys.get("code", []), "text": box.text} for box in part.boxes]
    return {"boxes": boxes + [{"code": [], "text": box.text} for box in part.recalled],  # so Rules lists a box once
            "assumptions": part.assumptions, "without": part.without,
            "switches": {label: switches.get(label, str) for label in switches.values},
            "proof": "\n".join(text for text in sections if CLAIM.search(text) or PROOF.search(text))}


def _json(data: object) -> str:
    return json.dumps(data, indent=1, ensure_ascii=False) + "\n"


def _notebook(source: Source, course: Course) -> dict[str, Any]:
    title = (title_of(source.cells[0]) if source.cells else "") or source.name
    parts: dict[str, dict[str, Any]] = {}
    for at, cells in enumerate(source.parts):
        if (exercises := _exercises(source, cells)) or at:
            parts[cells[0].name] = {"title": title_of(cells[0]) or title, "cell": cells[0].name, "exercises": exercises}
    for part in parts_of(source) if course.has_parts(source.path) else ():
        outcome = read_settings(part.folder / "part.toml").get("outcome", int) if part.folder else None
        parts.get(part.cells[0].name, {}).update(name=part.name, number=part.number, elective=part.elective,
                                                 outcome=outcome)
        for key in ("question_outcome", "problem_outcome"):
            if part.folder and (other := read_settings(part.folder / "part.toml").get(key, int)) is not None:
                parts.get(part.cells[0].name, {})[key] = other
    for cells in source.parts:
        if questions := [cell.name for cell, _ in source.checked if cell in cells]:
            parts.get(cells[0].name, {})["questions"] = questions
    return {"name": source.name, "title": title, "place": notebook_place(source.path).as_posix(),
            "outcome": course.catalogue.table(source.name).get("outcome", int), "parts": list(parts.values())}


def _exercises(source: Source, cells: tuple[SourceCell, ...]) -> list[dict[str, Any]]:
    found = []
    task: dict[str, Any] = {}
    for cell in cells:
        if cell.tasks:
            title, minutes = cell.tasks[0]
            task = {"title": re.sub("[*`]", "", title), "minutes": int(minutes), "cell": cell.name}
        elif cell.is_code("exercise"):
            checks = {check.name: _digest(as_run(source, check).text)
                      for check in source.tagged("check", cell.exercise)}
            found.append({"id": cell.exercise, "title": cell.exercise, "minutes": 0, "cell": cell.name, **task,
                          "learned": str(cell.keys.get("learned", "")), "checks": checks,
                          "after": _after(source, cell.exercise), "names": _names(source, cell),
                          "hints": [hint for one in source.hints if one.exercise == cell.exercise
                                    for hint in one.items]})
            task = {}
    return found


def _after(source: Source, exercise: str) -> str:
    later = source.cells[source.cells.index(source.tagged("check", exercise)[-1]) + 1:]
    return next((cell.name for cell in later if not set(BUILD_TAGS) & set(cell.tags)), "")


def _names(source: Source, answer: SourceCell) -> list[str]:
    used = {word for check in source.tagged("check", answer.exercise) for word in re.findall(r"\w+", check.text)}
    if program := program_cell(answer.text):
        return [program.name]
    return sorted(used & {"".join(found) for found in _DEFINED.findall(answer.text)})


def _digest(code: str) -> str:
    return hashlib.sha256("".join(code.split()).encode()).hexdigest()[:12]
