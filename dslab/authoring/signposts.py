"""Resolves a workshop's signposts: the cells with `moved_to`, whose lessons have become parts of a section.

A signpost links to its part. In a course without that part, the workshop has the part's lesson in its place.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path

from dslab.authoring.cells import Source, SourceCell
from dslab.authoring.course import Course, PartFolder
from dslab.authoring.folders import LESSON, is_workshop
from dslab.authoring.sections import ANCHOR
from dslab.common.toml_tables import suggestion

_LOCAL_LINK = re.compile(r"\]\(([\w./-]+\.(?:ipynb|md)|(?=#))")


def resolve_signposts(source: Source, course: Course, read_lesson: Callable[[Path], tuple[SourceCell, ...]],
                      with_lessons: bool | None) -> Iterator[SourceCell]:
    """Yield the workshop's cells. Unless `with_lessons` decides, a workshop that is marked keeps all its lessons."""
    is_marked = any(source.name in build.names("notebooks") for build in course.settings.tables("build"))
    for cell in (*source.cells, *source.hints, *source.answer_keys):
        if "moved_to" not in cell.keys:
            yield cell
            continue
        name = str(cell.keys["moved_to"])
        if cell.kind != "markdown" or not is_workshop(source.path):
            raise source.error(cell, "only a Markdown cell of a workshop can have `moved_to`: remove it")
        if name not in course.all_parts:
            if source.name in course.catalogue.values:  # ours may name a folder that a lecturer has deleted
                continue
            raise source.error(cell, f'there is no part "{name}": {suggestion(name, course.all_parts)}')
        part = course.all_parts[name]
        is_taught = name in course.parts and part.path.parent in course.sources  # an older section in one file lacks it
        if with_lessons or (with_lessons is None and (is_marked or not is_taught)):
            yield from _lesson_in_workshop(cell, part, read_lesson(part.path / LESSON))
        else:
            yield replace(cell, text=f"{cell.text} Go to [part {part.number}](../{part.section}.ipynb#{name}).")


def has_only_signposts(source: Source) -> bool:
    """Tell whether all lessons of a resolved workshop are taught as parts, so that it only serves old links."""
    return not source.numbered and any("moved_to" in cell.keys for cell in source.cells)


def _lesson_in_workshop(signpost: SourceCell, part: PartFolder, cells: tuple[SourceCell, ...]) -> Iterator[SourceCell]:
    """Yield a part without its notes and problems, with the signpost's anchors, and with links from the new folder."""
    present = {name for cell in cells for name in ANCHOR.findall(cell.text)}
    anchors = "".join(f'<a id="{name}"></a>' for name in ANCHOR.findall(signpost.text) if name not in present)
    first = replace(cells[0], text=f"{anchors}\n{cells[0].text}".lstrip(), keys=cells[0].keys | {"folder": part.path})
    for cell in (first, *cells[1:]):
        if not {"notes", "problem", "key"} & set(cell.tags):
            text = _LOCAL_LINK.sub(lambda link: f"](../{link[1] or part.section + '.ipynb'}", cell.text)
            yield replace(cell, text=text) if cell.kind == "markdown" else cell
