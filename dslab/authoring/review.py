"""Writes data/review.json: the questions that *Review* can ask away from their lessons, and the lessons' summaries."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from html import escape
from pathlib import Path
from typing import Any

from markdown_it import MarkdownIt

from dslab.authoring.cells import Source, SourceCell
from dslab.authoring.course import read_course
from dslab.authoring.folders import notebook_place
from dslab.authoring.parts import parts_of, title_of
from dslab.authoring.pictures import with_drawings
from dslab.authoring.questions import keys_in
from dslab.authoring.revision import summarised_lessons, summary_of, without_links
from dslab.authoring.source import read_source
from dslab.common.contents import REVIEW
from dslab.common.review_notebook import review_notebook
from dslab.problems import FalseLine, Problem

_MARKDOWN = MarkdownIt("commonmark").enable("table")
_CODE_OR_FORMULA = re.compile(r"```.*?```|`[^`]*`|(\$\$.+?\$\$|\$[^$]+\$)", re.DOTALL)
_HEADING_OR_LABEL = re.compile(r"^#+ .*|^\*\*(?:Problem \d|Question)[^*]*\*\* *", re.MULTILINE)
_PREDICTION = re.compile(r"\bPrediction\(\s*[^\n)]*\)?")
# These tell the cells of an exercise, whereas `cell.exercise` goes by the name and may include a lab.
_EXERCISE_TAGS = frozenset({"exercise", "check", "solution", "mutant", "hidden"})


def review_data_of(folder: Path) -> str | None:
    """Return the text of data/review.json; None for a folder without a course.toml.

    Lessons go by a part's number, by a workshop's name and their first cell, or else by their notebook's name.
    Questions go by the names of their cells.
    """
    course = read_course(folder)
    if not course.settings.values:
        return None
    left_out = course.catalogue.names("not_reviewed")
    lessons: dict[str, dict[str, str]] = {}
    questions: dict[str, dict[str, Any]] = {}
    for path in course.sources:
        source = read_source(path, course)
        place = notebook_place(path).as_posix()
        title = title_of(source.cells[0]) if source.cells else ""
        lessons[source.name] = {"title": title or source.name, "place": place, "cell": "", "summary": ""}
        lesson_of: dict[str, str] = {}  # by cell
        for part in parts_of(source) if course.has_parts(path) else ():
            summary = _html(summary_of(part.cells))
            lesson = {"title": part.heading, "place": place, "cell": part.cells[0].name, "summary": summary}
            lessons[part.number] = lesson
            lesson_of |= {cell.name: part.number for cell in part.cells}
        for cells in summarised_lessons(source):
            key = f"{source.name}#{cells[0].name}"
            heading = f"{title_of(cells[0])} (workshop)"
            summary = _html(summary_of(cells))
            lessons[key] = {"title": heading, "place": place, "cell": cells[0].name, "summary": summary}
            lesson_of |= {cell.name: key for cell in cells}
        for name, question in _questions_in(source):
            if name not in left_out:
                questions.setdefault(name, {"lesson": lesson_of.get(name, source.name), **question})
    return json.dumps({"lessons": lessons, "questions": questions}, indent=1, ensure_ascii=False) + "\n"


def review_notebook_of(folder: Path) -> str | None:
    """Return the text of review.ipynb; None for a folder without its data."""
    return review_notebook() if (folder / REVIEW).is_file() else None


def _questions_in(source: Source) -> Iterator[tuple[str, dict[str, str]]]:
    """Yield the questions that need neither code nor a lab, as far as their form tells."""
    keys = keys_in(source)
    for cell in source.cells:
        key = keys.get(cell.name)
        if isinstance(key, FalseLine):
            yield cell.name, {"html": _html(f"{key.run} Which line of the proof is the first to become false?")}
        elif isinstance(key, Problem):
            if not key.starter and all(blank.is_data for blank in key.blanks.values()):
                yield cell.name, {"html": _problem_html(source, cell, key)}
        elif cell.kind == "code" and _EXERCISE_TAGS.isdisjoint(cell.tags) and (call := _PREDICTION.search(cell.text)):
            yield cell.name, {"call": call[0]}  # by which a kernel recognises the cell


def _problem_html(source: Source, cell: SourceCell, problem: Problem) -> str:
    statement = cell.text.partition("\n<details")[0]  # the hint and the solution are folded below it
    statement = _HEADING_OR_LABEL.sub("", statement)
    markdown = without_links(f"{statement}\n\n{problem.text}")
    return _html(with_drawings(markdown, (cell.path or source.path).parent))


def _html(markdown: str) -> str:
    """Render Markdown. Formulas stay as they are, in an attribute, for the widget to typeset."""

    def protect(found: re.Match[str]) -> str:
        if not found[1]:
            return found[0]
        formula = escape(" ".join(found[1].split())).replace("|", "&#124;")  # a bar would split a table's cell
        return f'<span data-formula="{formula}"></span>'

    return str(_MARKDOWN.render(_CODE_OR_FORMULA.sub(protect, markdown)))
