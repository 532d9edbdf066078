"""The revision sheet, which is made from the "In short" of every part of the course and of its workshops' lessons."""

from __future__ import annotations

import re
from collections.abc import Iterable
from itertools import groupby
from pathlib import Path

from dslab.authoring.cells import Source, SourceCell
from dslab.authoring.course import read_course
from dslab.authoring.folders import is_workshop, notebook_place
from dslab.authoring.links import without_fragments
from dslab.authoring.parts import parts_in, title_of
from dslab.authoring.pictures import DRAWN
from dslab.authoring.source import read_source

REVISION = Path("revision.md")
_HEAD = """# Revision sheet

This page collects the "In short" of every part, and then those of the workshops. Try to explain each lesson from memory
before you read its summary. A heading links to its lesson."""
_NOTE = "<!-- `python -m dslab build` writes this page. Change a summary in its source. -->"
_IN_SHORT = re.compile(r"^### In short\n+(.*?)(?=^#{1,3} |\Z)", re.MULTILINE | re.DOTALL)
_LINK = re.compile(r"(?<!!)\[([^\[\]]+)\]\((?!https?:)[^()]*\)")


def without_links(markdown: str) -> str:
    """Turn relative links into plain text, because they work only in the notebook for which they were written."""
    return _LINK.sub(r"\1", markdown)


def summary_of(cells: Iterable[SourceCell]) -> str:
    """Return a lesson's "In short" as Markdown that can stand anywhere, or "" if it has none."""
    texts = [cell.text for cell in cells if cell.kind == "markdown"]
    summaries = [summary.strip() for text in texts for summary in _IN_SHORT.findall(text)]
    return without_links(DRAWN.sub("", "\n\n".join(summaries))).strip()


def summarised_lessons(source: Source) -> list[tuple[SourceCell, ...]]:
    """Return the lessons of a workshop that have a summary. A section has parts instead."""
    if not is_workshop(source.path):
        return []
    return [cells for cells in source.numbered.values() if summary_of(cells)]


def _entry(heading: str, path: Path, cells: tuple[SourceCell, ...]) -> list[str]:
    address = f"{notebook_place(path).as_posix()}#cell-id={cells[0].name}"
    return [without_fragments(f"### [{heading}]({address})"), summary_of(cells)]


def revision_of(folder: Path) -> str | None:
    """Return the page of a folder of notebooks; None if no lesson has a summary."""
    course = read_course(folder)
    parts = [part for part in parts_in(folder) if summary_of(part.cells)]
    sources = [read_source(path, course) for path in course.sources if is_workshop(path)]
    workshops = [source for source in sources if summarised_lessons(source)]
    has_old_page = (folder / REVISION).exists()  # which would keep the parts that the course has dropped
    if not parts and not workshops and not has_old_page:
        return None
    blocks = [_HEAD]
    for section, its_parts in groupby(parts, key=lambda part: part.section):
        blocks.append(f"## {section}")
        for part in its_parts:
            blocks += _entry(part.heading, part.path, part.cells)
    for source in workshops:
        blocks.append(f"## {title_of(source.cells[0]) or source.name} (workshop)")
        for cells in summarised_lessons(source):
            blocks += _entry(title_of(cells[0]), source.path, cells)
    blocks.append(_NOTE)
    return "\n\n".join(blocks) + "\n"
