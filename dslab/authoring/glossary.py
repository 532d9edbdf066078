"""The course's glossary, which is made from the definitions in the notes."""

from __future__ import annotations

from itertools import groupby
from pathlib import Path

from dslab.authoring.course import sources_in
from dslab.authoring.folders import is_workshop, notebook_place
from dslab.authoring.links import without_fragments
from dslab.authoring.parts import Definition, definitions_in, parts_of
from dslab.authoring.source import read_source

GLOSSARY = Path("glossary.md")
_HEAD = """# Glossary

These are the definitions from the notes. The number after a term links to the part whose notes define it.

<!-- `python -m dslab build` writes this page. Change a definition in its source. -->"""

__all__ = ["GLOSSARY", "Definition", "definitions_in", "glossary_of"]


def glossary_of(folder: Path) -> str | None:
    """The page of a folder of notebooks, which the extension's terms.js reads too; None if no notes define a term.

    Raises:
        BuildError: a source has a mistake.
    """
    entries = []
    for path in sources_in(folder):
        if is_workshop(path):
            continue
        source = read_source(path)
        parts = {part.number: part.cells for part in parts_of(source)} or {f"{int(path.name[:2])}.1": source.cells}
        for number, part in parts.items():
            notes = next((cell.name for cell in part if "notes" in cell.tags), "")
            link = without_fragments(f"[{number}]({notebook_place(path).as_posix()}#cell-id={notes})")
            entries += [(term, link, one.text) for one in definitions_in(part) for term in one.terms]
    entries.sort(key=lambda entry: entry[0].casefold())
    lines = [_HEAD]
    for letter, some in groupby(entries, key=lambda entry: entry[0][0].upper()):
        lines.append(f"\n## {letter}\n")
        for (link, text), same in groupby(some, key=lambda entry: entry[1:]):
            lines.append(f"- {', '.join(f'**{entry[0]}**' for entry in same)} ({link}): {text}")
    return "\n".join(lines) + "\n" if entries else None
