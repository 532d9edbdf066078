"""The revision sheet, which is made from the "In short" of every part of the course."""

from __future__ import annotations

import re
from itertools import groupby
from pathlib import Path

from dslab.authoring.folders import notebook_place
from dslab.authoring.links import without_fragments
from dslab.authoring.parts import Part, parts_in
from dslab.authoring.pictures import DRAWN

REVISION = Path("revision.md")
_HEAD = """# Revision sheet

This page collects the "In short" of every part. Try to explain each part from memory before you read its summary.
A heading links to its part."""
_NOTE = "<!-- `python -m dslab build` writes this page. Change a summary in its source. -->"
_IN_SHORT = re.compile(r"^### In short\n+(.*?)(?=^#{1,3} |\Z)", re.MULTILINE | re.DOTALL)
_LINK = re.compile(r"(?<!!)\[([^\[\]]+)\]\((?!https?:)[^()]*\)")


def without_links(markdown: str) -> str:
    """Turn relative links into plain text, because they work only in the notebook for which they were written."""
    return _LINK.sub(r"\1", markdown)


def summary_of(part: Part) -> str:
    """Return a part's "In short" as Markdown that can stand anywhere, or "" if it has none."""
    texts = [cell.text for cell in part.cells if cell.kind == "markdown"]
    summaries = [summary.strip() for text in texts for summary in _IN_SHORT.findall(text)]
    return without_links(DRAWN.sub("", "\n\n".join(summaries))).strip()


def revision_of(folder: Path) -> str | None:
    """Return the page of a folder of notebooks; None if no part has a summary."""
    parts = [part for part in parts_in(folder) if summary_of(part)]
    if not parts and not (folder / REVISION).exists():  # an old page would keep the parts that the course has dropped
        return None
    blocks = [_HEAD]
    for section, its_parts in groupby(parts, key=lambda part: part.section):
        blocks.append(f"## {section}")
        for part in its_parts:
            address = f"{notebook_place(part.path).as_posix()}#cell-id={part.cells[0].name}"
            blocks.append(without_fragments(f"### [{part.heading}]({address})"))
            blocks.append(summary_of(part))
    blocks.append(_NOTE)
    return "\n\n".join(blocks) + "\n"
