"""Adds to a section's lessons what the course knows: numbers, anchors, electives and the list of parts."""

from __future__ import annotations

import html
import re
from dataclasses import replace

from dslab.authoring.cells import Source, SourceCell
from dslab.authoring.course import PartFolder, place_of
from dslab.authoring.expected import mark_expected

PARTS = "<!-- parts -->"
ANCHOR = re.compile(r'<a id="(.+?)"')
ELECTIVE = "This part is elective. Its checks work as usual, but it is neither marked nor examined."
_HEADING = re.compile(r"^## +(.*)", re.MULTILINE)


def assemble(source: Source, parts: list[PartFolder]) -> Source:
    """Complete the joined files of a section's folder. Each part's first cell gets the keys `number` and `folder`."""
    by_folder = {part.path: part for part in parts}
    opening, cells, items = [], [], []
    for cell in source.cells:
        part = by_folder.get(cell.path.parent) if cell.path else None
        if part is None:
            opening.append(cell)
            continue
        if cell.begins_part:
            title = _HEADING.findall(cell.text)[0].removeprefix(f"{part.number} ").strip()
            items.append(_list_item(part, title))
            cell = _with_number(_with_heading(cell, part, title), part)
        cells.append(replace(mark_expected(cell, part.settings), elective=part.elective))
    if not opening:
        title = source.name[3:].replace("-", " ").capitalize()
        opening = [SourceCell("markdown", f"{source.name}-title", f"# {title}\n\n{PARTS}", 1)]
    opening = [replace(cell, text=cell.text.replace(PARTS, "\n".join(items))) for cell in opening]
    return replace(source, cells=(*opening, *cells))


def _with_number(cell: SourceCell, part: PartFolder) -> SourceCell:
    return replace(cell, keys=cell.keys | {"number": place_of(part.number), "folder": part.path})


def _with_heading(cell: SourceCell, part: PartFolder, title: str) -> SourceCell:
    """Put the number into the heading, after an anchor for the part's name and for each heading that it once had."""
    former = [text.replace(" ", "-") for text in part.settings.names("former_titles")]  # as JupyterLab spells them
    missing = [name for name in (part.name, *former) if name not in ANCHOR.findall(cell.text)]
    anchors = "".join(f'<a id="{html.escape(name)}"></a>' for name in missing)
    heading = f"{anchors}\n## {part.number} {title}".lstrip()
    if part.elective:
        heading += f"\n\n> {ELECTIVE}\n"
    return replace(cell, text=_HEADING.sub(lambda _: heading, cell.text, count=1))


def _list_item(part: PartFolder, title: str) -> str:
    item = f"- [{part.number} {title}](#{part.name})"
    if part.elective:
        item += " (elective)"
    if summary := part.settings.get("summary", str):
        stop = "" if title.endswith("?") and not part.elective else "."
        item += f"{stop} {summary}"
    return item


def match_folders(source: Source, parts: list[PartFolder]) -> Source:
    """Give the parts of a section in one file the numbers and folders that their anchors name.

    A lecturer's older copy of a section so keeps its slides and exam topics, even if it lacks a part.
    """
    by_name = {part.name: part for part in parts}
    last = max(place_of(part.number) for part in parts)
    cells = []
    for cell in source.cells:
        if cell.begins_part:
            if names := [name for name in ANCHOR.findall(cell.text) if name in by_name]:
                cell = _with_number(cell, by_name.pop(names[0]))
            else:
                last += 1
                cell = replace(cell, keys=cell.keys | {"number": last})
        cells.append(cell)
    return replace(source, cells=tuple(cells))
