"""Writes data/review.json: the questions that *Review* can ask away from their lessons, and the lessons' summaries."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from functools import partial
from html import escape
from pathlib import Path
from typing import Any

from markdown_it import MarkdownIt

from dslab.authoring.cells import Source, SourceCell
from dslab.authoring.course import Course, read_course
from dslab.authoring.folders import notebook_place
from dslab.authoring.last_build import derived
from dslab.authoring.parts import Part, parts_of, title_of
from dslab.authoring.pictures import with_drawings
from dslab.authoring.questions import keys_in
from dslab.authoring.review_context import MissingQuotationError, cited_by, text_above, written_set_up
from dslab.authoring.revision import summarised_lessons, summary_of, without_links
from dslab.authoring.settings import read_settings
from dslab.authoring.source import read_source
from dslab.common.contents import REVIEW, read_data
from dslab.common.review_notebook import review_notebook
from dslab.problems import FalseLine, Problem

_SET_UPS = Path("source", "review.toml")
_MARKDOWN = MarkdownIt("commonmark").enable("table")
_CODE_OR_FORMULA = re.compile(r"```.*?```|`[^`]*`|(\$\$.+?\$\$|\$[^$]+\$)", re.DOTALL)
_HEADING_OR_LABEL = re.compile(r"^#+ .*|^\*\*(?:Problem \d|Question)[^*]*\*\* *", re.MULTILINE)
_PREDICTION = re.compile(r"\bPrediction\(\s*[^\n)]*\)?")
# These tell the cells of an exercise, whereas `cell.exercise` goes by the name and may include a lab.
_EXERCISE_TAGS = frozenset({"exercise", "check", "solution", "mutant", "hidden"})


def review_data_of(folder: Path) -> str | None:
    """Return the text of data/review.json; None for a folder without a course.toml.

    Lessons go by a part's number, by a workshop's name and their first cell, or else by their notebook's name.
    Questions go by the names of their cells, and those that Review cannot ask are listed apart, as "unasked".
    """
    course = read_course(folder)
    if not course.settings.values:
        return None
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
        for name, question in derived("review", source, partial(_questions_in, source, course)):
            questions.setdefault(name, {"lesson": lesson_of.get(name, source.name), **question})
    asked = {name: question for name, question in questions.items() if "html" in question}
    unasked = {name: question for name, question in questions.items() if name not in asked}
    return json.dumps({"lessons": lessons, "questions": asked, "unasked": unasked}, indent=1, ensure_ascii=False) + "\n"


def review_notebook_of(folder: Path) -> str | None:
    """Return the text of review.ipynb; None for a folder without its data."""
    return review_notebook() if (folder / REVIEW).is_file() else None


def review_warnings(course: Course) -> Iterator[str]:
    """Report each set-up whose quotation is gone. It is no error, since a lecturer may reword any lesson."""
    set_ups = read_settings(course.folder / _SET_UPS)
    for name, question in read_data(course.folder, REVIEW).get("unasked", {}).items():
        if words := question.get("missing"):
            yield str(set_ups.error(name, f'Review cannot ask "{name}", as its part lacks "{words}": quote it anew'))


def _questions_in(source: Source, course: Course) -> list[tuple[str, dict[str, str]]]:
    """Return the checked problems and the predictions. One that Review cannot ask has no "html"."""
    keys = keys_in(source)
    left_out = course.catalogue.names("not_reviewed")
    set_ups = read_settings(course.folder / _SET_UPS)
    questions = []
    for all_cells in source.parts:
        # Students can read the data, so a question must not draw on a cell that holds an answer.
        cells = tuple(cell for cell in all_cells if _EXERCISE_TAGS.isdisjoint(cell.tags))
        part = Part(number="", title="", section="", path=source.path, opening=(), cells=cells)
        for cell in cells:
            key = keys.get(cell.name)
            call = _PREDICTION.search(cell.text) if cell.kind == "code" else None
            if not key and not call:
                continue
            question = {"call": call[0]} if call else {}  # by which a kernel recognises the cell
            blanks = key.blanks.values() if isinstance(key, Problem) else ()
            needs_code = isinstance(key, Problem) and (key.starter or not all(blank.is_data for blank in blanks))
            if not needs_code and cell.name not in left_out:
                try:
                    question |= _texts_of(cell, key, part, set_ups.get(cell.name, str))
                except MissingQuotationError as words:
                    question["missing"] = str(words)
            questions.append((cell.name, question))
    return questions


def _texts_of(cell: SourceCell, key: Problem | FalseLine | None, part: Part, template: str | None) -> dict[str, str]:
    """Return the HTML of a question with its set-up, and that of the statements which it cites."""
    text = written_set_up(template or "", part.cells)
    prompts = []
    if isinstance(key, Problem):
        statement = cell.text.partition("\n<details")[0]  # the hint and the solution are folded below it
        text += f"\n\n{_HEADING_OR_LABEL.sub('', statement)}\n\n{key.text}"
        prompts = [blank.prompt for blank in key.blanks.values()]
    elif isinstance(key, FalseLine):
        text += f"\n\n{key.run} Which line of the proof is the first to become false?"
    elif template is None:
        text = text_above(cell, part.cells)
    texts = {"html": text, "cited": cited_by(" ".join([text, *prompts]), part)}
    folder = (cell.path or part.path).parent
    return {name: _html(with_drawings(without_links(markdown), folder)) for name, markdown in texts.items()}


def _html(markdown: str) -> str:
    """Render Markdown. Formulas stay as they are, in an attribute, for the widget to typeset."""

    def protect(found: re.Match[str]) -> str:
        if not found[1]:
            return found[0]
        formula = escape(" ".join(found[1].split())).replace("|", "&#124;")  # a bar would split a table's cell
        return f'<span data-formula="{formula}"></span>'

    return str(_MARKDOWN.render(_CODE_OR_FORMULA.sub(protect, markdown)))
