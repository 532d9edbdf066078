"""Renews what is made from the whole course: its data, its pages, and the notebooks that show its contents."""

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path

from dslab.authoring.course import Course
from dslab.authoring.edits import find_edit, keep_copy, last_built, record_built, write_built
from dslab.authoring.glossary import GLOSSARY, glossary_of
from dslab.authoring.originals import originals_of
from dslab.authoring.outline import course_data_of, notes_of, outline_of
from dslab.authoring.questions import problems_of
from dslab.authoring.review import review_data_of, review_notebook_of
from dslab.authoring.revision import REVISION, revision_of
from dslab.authoring.source import read_source
from dslab.authoring.tables import teaching_page_of
from dslab.common.contents import CELLS, COURSE_DATA, NOTES, OUTLINE, PROBLEMS, REVIEW
from dslab.common.review_notebook import REVIEW_NOTEBOOK

# In this order: the course's data vouch for the outline, and the page reads both.
FILES: dict[Path, Callable[[Path], str | None]] = {
    OUTLINE: outline_of, GLOSSARY: glossary_of, COURSE_DATA: course_data_of, Path("README.md"): teaching_page_of,
    CELLS: originals_of, NOTES: notes_of, PROBLEMS: problems_of, REVISION: revision_of, REVIEW: review_data_of,
    REVIEW_NOTEBOOK: review_notebook_of}
_MADE_FROM = {GLOSSARY: "the definition in its part's lesson.py",
              REVISION: "the summary in its part's lesson.py",
              Path("README.md"): "course.toml or a part.toml (which define the tables)"}
_SHOWS_CONTENTS = re.compile(r"\bprogress\(\)|\bdslab\.exams\b|\bpractice\((?!.whole-)")


def record_numbers(course: Course) -> list[str]:
    """Write the number of each new part into its part.toml, so that it stays; return a sentence for each."""
    new = [part for part in course.parts.values() if "number" not in part.settings.values]
    for part in new:
        write_built(part.settings.path, f'number = "{part.number}"\n{part.settings.source}'.encode())
    return [f'{part.settings.path}: "{part.name}" has been assigned the number {part.number}' for part in new]


def renew_files(folder: Path, *, write: bool = True) -> list[Path]:
    """Write the generated files that are out of date, and return their names.

    Raises:
        BuildError: a source or a setting has a mistake.
    """
    data = {name: FILES[name](folder) for name in (OUTLINE, GLOSSARY, COURSE_DATA)}  # a mistake leaves all as they are
    outdated = []
    for name, make in FILES.items():
        text, target = data[name] if name in data else make(folder), folder / name
        if text is None:
            continue
        if not target.is_file() or target.read_text("utf-8", "replace") != text:
            outdated.append(name)
            if write:
                _replace(folder, name, text.encode())
        if write:
            record_built(folder, name, text.encode())
    return outdated


def _replace(folder: Path, name: Path, data: bytes) -> None:
    if edit := find_edit(folder / name, data, last_built(folder, name)):
        sources = f"{_MADE_FROM.get(name, 'course.toml or a lesson')} in the folder {folder / 'source'}"
        keep_copy(folder, folder / name, edit._replace(sources=sources))
    write_built(folder / name, data)


def showing_contents(course: Course) -> list[Path]:
    """Return the sources whose outputs show the whole course: its card, or a practice exam."""
    def shows(path: Path) -> bool:
        cells = read_source(path, course).cells
        return any(cell.kind == "code" and _SHOWS_CONTENTS.search(cell.text) for cell in cells)

    return [path for path in course.sources if shows(path)]
