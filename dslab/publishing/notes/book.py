"""The notes as a PDF. Each block becomes a call of the function in book.typ that has the name of its kind."""

from __future__ import annotations

import re
import tempfile
from collections.abc import Iterator
from pathlib import Path

import matplotlib

from dslab.authoring.pictures import description
from dslab.publishing.course import Course
from dslab.publishing.notes.manuscript import Block
from dslab.publishing.notes.references import notes_of
from dslab.publishing.tools import node_program

NARROWER = 0.9      # DejaVu Sans is wider than the fonts for which the pictures are laid out


def book(course: Course) -> bytes:
    """Raises ToolError if a text can't be set."""
    with tempfile.TemporaryDirectory(prefix="dslab-") as folder:
        main = Path(folder, "notes.typ")
        main.write_text("\n".join(_source(course)), "utf-8")
        return course.tools.typst(main, Path(matplotlib.get_data_path(), "fonts", "ttf"))


def _source(course: Course) -> Iterator[str]:
    notes = notes_of(course, "--to", "typst-smart", f"--lua-filter={Path(__file__).with_name('formulas.lua')}",
                     f"--metadata=node:{node_program()}", f"--metadata=speech:{course.tools.speech}")
    yield Path(__file__).with_suffix(".typ").read_text("utf-8")
    yield f"#show: book.with({_string(course.title)}, {_string(course.lecturer)})"
    solutions = []
    for chapter in notes.chapters:
        yield f"#chapter({_string(chapter.number)}, {_string(chapter.title)}, {_content(chapter.opening.text)})"
        for lecture, blocks in chapter.parts:
            name = f"{_string(lecture.part.number)}, {_string(lecture.part.marked_title)}"
            yield f"#part({name}, {str(lecture is chapter.parts[0][0]).lower()})"
            yield from (f"#(looks.{block.kind})({_fields(block)})\n" for block in blocks)
            if problems := [block for block in blocks if block.kind == "problem" and block.more]:
                solutions.append(f"({name}, {_array(problems)}),")
    yield f"#solutions(({''.join(solutions)}))"
    if notes.glossary:
        yield f"#glossary({_array(notes.glossary)})"
    if notes.index:
        yield f"#index(({''.join(f'{_string(term)},' for term in notes.index)}))"


def _string(text: str) -> str:
    return '"' + re.sub(r'["\\\x00-\x1f]', lambda found: f"\\u{{{ord(found[0]):x}}}", text) + '"'


def _content(markup: str) -> str:
    return "[" + re.sub(r'#link\("(defines|uses):(\d+)"\)', r'#indexed("\1", \2)', markup) + "]"


def _array(blocks: list[Block]) -> str:
    return "(" + "".join(f"{_fields(block)},\n" for block in blocks) + ")"


def _fields(block: Block) -> str:
    details = [line for line in description(block.svg) if line != block.alt]
    alt = "\n".join([block.alt, *details])  # a PDF has no folded list
    return (f"(text: {_content(block.text)}, title: {_content(block.title)}, more: {_content(block.more)}, "
            f"label: {_string(block.label)}, anchor: {_string(block.anchor)}, svg: {_string(_printable(block.svg))}, "
            f"alt: {_string(alt)}, kind: {_string(block.kind)}, inner: {_array(block.inner)})")


def _printable(svg: str) -> str:
    """With the fonts that the book has on every computer."""
    svg = re.sub(r'font-family="([^"]*)"',
                 lambda found: f'font-family="DejaVu Sans{" Mono" * ("mono" in found[1])}"', svg)
    svg = re.sub(r"(?<=\w)(?:'|&#x27;)(?=\w)", "’", svg)
    return re.sub(r'font-size="([\d.]+)"', lambda found: f'font-size="{float(found[1]) * NARROWER:.1f}"', svg)
