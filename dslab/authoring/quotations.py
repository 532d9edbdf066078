"""Finds the words that a part's [book] quotes from its lesson and notes; see docs/editing-slides.md."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Iterable, Iterator

from dslab.authoring.parts import FOLDED, Part
from dslab.authoring.pictures import DRAWN
from dslab.authoring.settings import Settings, read_settings

QUESTION, DRAWING, OUTPUT = "?", "@", "!"
SENTENCE_END = r"(?:(?<=[.?!])|(?<=[.?!][\")])) (?=[A-Z(`*\"]|[a-z]+\d|kazoo)"
_SETTINGS = ("omit", "reword", "still")


def choices(part: Part) -> Settings:
    """Read [book] in a part's part.toml, or its table in the lectures/book.toml beside a source in one file.

    Raises:
        BuildError: it has a mistake.
    """
    if part.folder:
        table = read_settings(part.folder / "part.toml").table("book")
    else:
        table = read_settings(part.slides.with_name("book.toml")).table(part.number)
    for key, texts in table.values.items():
        if not isinstance(texts, list) or not all(isinstance(text, str) for text in texts):
            raise table.error(key, f'"{key}" is not a list of strings: write it as "{key}" = ["First words"]')
    return table


def chosen_passages(part: Part) -> dict[str, list[str]]:
    """Return what [book] lists under each heading."""
    return {heading: listed for heading, listed in choices(part).values.items() if heading not in _SETTINGS}


def paragraphs(text: str) -> list[str]:
    """Each on one line, or a line for each item or row. Code stays as it is, and folded text is unfolded."""
    text = re.sub(r"<a id=.*?</a>|<!--.*?-->", "", FOLDED.sub(r"\2", text))
    text = re.sub(r'\[([^\[\]]*)\]\(#lab-[\w-]+(?:\s+"[^"]*")?\)', r"\1", text)
    found = []
    for at, piece in enumerate(re.split(r"(^```.*?^```)", text, flags=re.M | re.S)):
        for one in [piece] if at % 2 else re.split(r"\n\n+", re.sub(r"(?m)^(#+ .*)", r"\n\1\n", piece)):
            one = one.strip("\n")
            found.append(one if one.startswith(("```", "    ")) else re.sub(r"\n(?! *- |\d+\. |\|) *", " ", one))
    return [one for one in found if one.strip()]


def _joined(texts: Iterable[str]) -> str:
    return "\n\n".join(paragraphs(DRAWN.sub("", "\n\n".join(texts))))


def _changes(part: Part) -> list[tuple[str, str]]:
    return [change.partition(" → ")[::2] for change in choices(part).values.get("reword", ())]


def reworded(part: Part, texts: Iterable[str]) -> str:
    """Join some of a part's texts, and make the changes that its `reword` lists."""
    text = _joined(texts)
    for old, new in _changes(part):
        text = text.replace(old, new)
    return text


def lesson_text(part: Part) -> str:
    """Return the text from which passages are quoted."""
    cells = [cell for cell in part.cells[1:] if cell.kind == "markdown" and "exercise" not in cell.tags]
    return reworded(part, [cell.text for cell in cells])


def passage(text: str, words: str) -> str:
    """Return the passage that `words` name, or "" if the text has none."""
    first, *last = (r"\**".join(map(re.escape, one)) for one in words.split(" … "))
    end = rf".*?{last[0]}(?:[^\n]*?(?= \|$) \||.*?(?={SENTENCE_END}|$))" if last else r".*?(?=\n\n|\Z)"
    found = re.search(rf"\**{first}{end}", text, re.S | re.M)
    return found[0] if found else ""


def stale_quotations(part: Part) -> Iterator[str]:
    """Name each passage and rewording whose words the part no longer has."""
    book = choices(part)
    text = _joined(cell.text for cell in part.cells if cell.kind == "markdown")
    text = text.replace(" (not in your course)", "")  # omitting a part is no edit of the lesson
    for old, new in _changes(part):
        if old not in text:
            start = old.partition("\n")[0]
            problem = f'part {part.number} no longer says "{textwrap.shorten(start, 60, placeholder=" …")}"'
            yield str(book.error(start, f"{problem}, so the notes cannot reword it: correct or delete this `reword`"))
        text = text.replace(old, new)  # a later change may quote the result

    lesson, notes = lesson_text(part), reworded(part, part.texts("notes"))
    quoted = [words for listed in chosen_passages(part).values() for words in listed]
    quoted = [words for words in quoted if not words.startswith((QUESTION, DRAWING, OUTPUT))]
    for text, listed, outcome in [
        (lesson, quoted, "cannot include it"),
        (notes, book.values.get("omit", ()), "cannot omit it"),
    ]:
        for words in listed:
            if not passage(text, words):
                problem = f'part {part.number} has no passage "{words}", so the notes {outcome}'
                yield str(book.error(words, f"{problem}: quote the lesson's current wording"))
