"""A page for each lecture that has a plan, and the files that these pages share."""

from __future__ import annotations

import re
from collections.abc import Iterator
from html import escape
from pathlib import Path
from urllib.parse import quote

from dslab.common.joiner import classic_script, join
from dslab.publishing.course import Course, Files, Lecture
from dslab.publishing.notes import excerpts
from dslab.publishing.slides.markup import Pieces, box
from dslab.publishing.slides.screens import Heading, Screen

_NOTEBOOK_LINK = re.compile(r"\[([^\[\]]*)\]\((?!https?:)[^)]*\.ipynb[^)]*\)")
_KEYS = ("<span><kbd>←</kbd> <kbd>→</kbd> or the remote</span> <span><kbd>N</kbd> <kbd>»</kbd> or a long press skips a "
         "run</span> <span><kbd>F</kbd> full screen</span> <span><kbd>S</kbd> speaker view</span>")
_HANDOUT = '<a href="?print-pdf">Print the handout, or save it as a PDF</a>'
_PAGE = """<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}</title><link rel="icon" href="data:,">
<link rel="stylesheet" href="reveal/reveal.css"><link rel="stylesheet" href="deck.css"></head>
<body><main class="reveal"><div class="slides">
{slides}
</div></main>
<nav class="turners" aria-label="Slides">
<button value="p" title="Back to before this run" aria-label="Back to before this run">«</button>
<button value="PageUp" title="Back" aria-label="Back">‹</button>
<button value="PageDown" title="Next" aria-label="Next">›</button>
<button value="n" title="Skip this run" aria-label="Skip this run">»</button>
</nav><script src="reveal/reveal.js"></script><script src="deck.js"></script></body></html>
"""


def decks(course: Course, *, with_notes: bool = False) -> Files:
    """All that stands in slides/.

    Args:
        with_notes: include the speaker's notes, which only the presenter may read.

    Raises:
        BuildError: a plan has a mistake.
    """
    files = {f"{lecture.part.number}.html": _deck(course, lecture, with_notes).encode()
             for lecture in course.lectures if lecture.plan.slides}
    if files:
        here = Path(__file__).parent
        for name in ("dist/reveal.js", "dist/reveal.css", "LICENSE"):
            files[f"reveal/{Path(name).name}"] = (course.tools.reveal / name).read_bytes()
        for file in sorted((course.tools.reveal / "css/theme/fonts/source-sans-pro").iterdir()):
            files[f"font/{file.name}"] = file.read_bytes()
        files["deck.js"] = _script().encode()
        files |= {name: (here / name).read_bytes() for name in ("deck.css", "run.css")}
    return {f"slides/{name}": data for name, data in files.items()}


def _script() -> str:
    return classic_script(join(Path(__file__).with_name("deck.js")))


def _deck(course: Course, lecture: Lecture, with_notes: bool) -> str:
    part, pieces = lecture.part, Pieces(lecture.plan.path)
    name = escape(part.heading)
    lab = f'<a href="../{escape(part.in_lab)}">Notebook</a> ' * course.lab
    footer = f'<footer><span>{name}</span> {lab}<a href="../notes/{part.number}.html">Notes</a></footer>'
    slides = "\n".join(_section(one, footer, with_notes) for one in _screens(course, lecture, pieces))
    return _PAGE.format(title=f"{name} · {escape(course.title)}", slides=pieces.filled(slides, course.tools))


def _screens(course: Course, lecture: Lecture, pieces: Pieces) -> Iterator[Screen]:
    part = lecture.part
    reading = "".join(pieces(_NOTEBOOK_LINK.sub(r'"\1"', one)) for one in excerpts.reading(part) if one[0] != "#")
    yield Screen("title", f"<h1>{escape(part.heading)}</h1>", label=escape(part.section),
                 text=box("course", escape(course.title)) + box("lecturer", escape(course.lecturer)))
    for slide in lecture.plan.slides:
        yield from Heading(lecture, slide, pieces).screens()
    if reading:
        yield Screen("reading", "<h2>Reading</h2>", reading)


def _section(screen: Screen, footer: str, with_notes: bool) -> str:
    notes = f'<aside class="notes">{screen.said}</aside>' if with_notes else ""
    page = f' data-page="../{quote(screen.page)}"' if screen.page else ""
    return (f'<section data-line="{screen.line}"{page}><div class="sheet {screen.kind}">'
            f'<header>{box("label", screen.label)}{screen.title}</header>'
            f'<div class="body">{box("text", screen.text)}{box("figure", screen.figure)}</div>'
            f'{box("handout", _HANDOUT) + box("keys", _KEYS) if screen.kind == "title" else ""}{footer}</div>'
            f'{notes}</section>')
