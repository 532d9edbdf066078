"""Ties the chosen parts together with links, a glossary and an index, and lets pandoc convert all at once."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass, replace
from itertools import groupby, takewhile
from operator import methodcaller

from dslab.authoring.parts import Part
from dslab.publishing.course import Course, Lecture
from dslab.publishing.notes import excerpts
from dslab.publishing.notes.manuscript import Block, blocks_of, claim_anchor, flat
from dslab.publishing.tools import MARKDOWN, ToolError
from dslab.sim.proof import RESULTS, full_label

MOST_PARTS = 6      # in which the index notes the use of a term
_CODE = r"```.*?```|`[^`]*`|\$\$.*?\$\$|\$[^$]*\$"
_LINK = r'\[([^\[\]]*)\]\(([^\s)]*)(?:\s+"[^"]*")?\)'
_KEPT = re.compile(rf"{_CODE}|{_LINK}|<http[^>]*>|^    [^\n]*", re.S | re.M)
_CITED = re.compile(rf"\b(?:(?P<result>(?:{RESULTS})\s\d+\.\d+\.\d+)|[Pp]art\s(?P<part>\d+\.\d+)"
                    rf"|(?:[AGMR]|(?:{RESULTS})\s)\d+(?!\.\d|\s(?:of|in)\s(?:part|\d\.)))\b")
_IMAGE = re.compile(rf"({_CODE})|!{_LINK}", re.S)
_ITALIC = re.compile(r"(?<![*\w\\])\*(\w[\w '–-]*)\*(?![*\w])")
_EVERYDAY = re.compile(r"(?:has |is )?[a-z]+")
_BREAK = "DSLABNEXTTEXT"


@dataclass
class Chapter:
    """The chosen parts of a section."""

    number: str
    title: str
    opening: Block
    parts: list[tuple[Lecture, list[Block]]]


@dataclass
class Notes:
    """All their text. An entry of the glossary has its part as `label`, and the `anchor` of its definition.

    A link to `defines:N` or `uses:N` marks a place for `index[N]`.
    """

    chapters: list[Chapter]
    glossary: list[Block]
    index: list[str]


def notes_of(course: Course, *arguments: str) -> Notes:
    """With all Markdown converted by one call of pandoc with these arguments."""
    homes = {box.name: lecture.part.number for lecture in course.lectures for box in lecture.part.boxes}
    parts = [(lecture, blocks_of(_with_absent_boxes(lecture, homes))) for lecture in course.lectures]
    blocks = [block for _, own in parts for block in flat(own)]
    anchors = {block.anchor for block in blocks} | {lecture.part.number for lecture in course.lectures}
    glossary = []
    for lecture, own in parts:
        for block in flat(own):
            block.text, block.more = (_linked(text, lecture.part, anchors, homes) for text in (block.text, block.more))
            if block.kind == "row":
                block.title = _linked(block.title, lecture.part, anchors, homes)
            if block.kind == "definition":
                glossary += [Block("entry", block.text, _headword(term, own), label=lecture.part.number,
                                   anchor=block.anchor) for term in dict.fromkeys(_terms(block))]
    glossary.sort(key=lambda entry: entry.title.casefold())
    words = [word for lecture in course.lectures for word in excerpts.index_words(lecture.part)]
    index = _index([own for _, own in parts], words)
    chapters = []
    for number, group in groupby(parts, key=lambda one: one[0].part.number.partition(".")[0]):
        some = list(group)
        first = some[0][0].part
        opening = Block("text", _linked(excerpts.opening(first), first, anchors, homes))
        chapters.append(Chapter(number, first.section, opening, some))
    _convert(course, [*blocks, *glossary, *(chapter.opening for chapter in chapters)], arguments)
    return Notes(chapters, glossary, index)


def _with_absent_boxes(lecture: Lecture, homes: dict[str, str]) -> Lecture:
    """Print each recalled box that is not in `homes`, which has the part of every box in the book."""
    cells = [one.recalled if one.recalled and one.recalled.name not in homes else one for one in lecture.part.cells]
    return replace(lecture, part=replace(lecture.part, cells=tuple(cells)))


def _in_prose(pattern: re.Pattern[str], change: Callable[[re.Match[str]], str], text: str) -> str:
    """Substitutes outside code, formulas and links."""
    kept = [found.span() for found in _KEPT.finditer(text)]
    return pattern.sub(lambda found: found[0] if any(start < found.end() and found.start() < end for start, end in kept)
                       else change(found), text)


def _linked(text: str, part: Part, anchors: set[str], homes: dict[str, str]) -> str:
    """Images and links into notebooks become their words, and what is cited becomes a link if it is in the book."""
    def unlink(found: re.Match[str]) -> str:
        if found[2] is None or re.match("https?://", found[2]):
            return found[0]
        return f'"{found[1]}"' if ".ipynb" in found[2] else found[1]

    def cite(found: re.Match[str]) -> str:
        label = " ".join(found[0].split())
        if found["result"] or label in part.claims:     # any other "Theorem 1" is a paper's
            target = claim_anchor(full_label(label, part.number))
        else:
            box = next((box.name for box in part.recalled if f"**{label}.**" in box.text), "")
            target = found["part"] or f"{homes.get(box, part.number)}-{label.lower()}"
        words = label.replace(" ", "\N{NO-BREAK SPACE}")
        return f"[{words}](#{target})" if target in anchors else words

    text = _IMAGE.sub(lambda found: found[1] or found[2], text)
    return _in_prose(_CITED, cite, _KEPT.sub(unlink, text))


def _terms(block: Block) -> list[str]:
    return _ITALIC.findall(_KEPT.sub("%", block.text))


def _headword(term: str, blocks: list[Block]) -> str:
    """Without the capital that it has only because it begins a sentence."""
    if term.islower() or not term[1:].islower() or "'s " in term:
        return term
    text = " ".join(block.text for block in blocks)
    return term if term.lower() not in text and re.search(rf"[\w,] \*?{re.escape(term)}", text) else term.lower()


def _index(parts: list[list[Block]], words: list[str]) -> list[str]:
    """Marks where each term is in italics, and its first use in the parts that use it most.

    A single word, such as "state", has other meanings elsewhere, so it is followed only if it is among `words`.
    """
    prose = [[block for block in takewhile(lambda one: one.kind != "problem", blocks) if not block.svg]
             for blocks in parts]
    names: dict[str, str] = {}
    for blocks in prose:
        for term in (term for block in blocks if block.kind == "definition" for term in _terms(block)):
            names.setdefault(term.lower(), _headword(term, blocks))
    names |= {word.lower(): word for word in words}
    followed = [key for key, name in names.items() if name in words or not _EVERYDAY.fullmatch(name)]
    for blocks in prose:
        for block in blocks:
            def mark(found: re.Match[str], block: Block = block, blocks: list[Block] = blocks) -> str:
                key = found[1].lower()
                key = key if key in names else next((one for one in (key[:-1], f"{key}s") if one in names), key)
                names.setdefault(key, _headword(found[1], blocks))
                return f"[{found[0]}]({'defines' if block.kind == 'definition' else 'uses'}:{[*names].index(key)})"
            block.text = _in_prose(_ITALIC, mark, block.text)
            name = re.search(r"\(([\w '–-]+)\)", block.title) if block.kind == "claim" else None
            if name and (name[1].lower() in names or not re.search(" [a-z]", name[1])):     # a term or a proper name
                names.setdefault(name[1].lower(), f"{name[1]} ({block.title.split()[0].lower()})")
                block.title = f"[{block.title}](defines:{[*names].index(name[1].lower())})"
    for key in sorted(followed, key=len, reverse=True):
        pattern, uses = re.compile(rf"(?<![\w-]){re.escape(key)}s?(?![\w'-])", re.I), {}
        for at, blocks in enumerate(prose):
            uses[at] = [one for one in blocks if key in one.text.lower() and pattern.search(_KEPT.sub("%", one.text))]
        link = rf"[\g<0>](uses:{[*names].index(key)})"
        for first, *_ in sorted(filter(None, uses.values()), key=len, reverse=True)[:MOST_PARTS]:
            first.text = _in_prose(pattern, methodcaller("expand", link), first.text)
    return [*names.values()]


def _convert(course: Course, blocks: list[Block], arguments: tuple[str, ...]) -> None:
    places = [(block, name) for block in blocks for name in ("text", "title", "more") if getattr(block, name)]
    if not places:
        return
    whole = course.tools.pandoc(f"\n\n{_BREAK}\n\n".join(getattr(*place) for place in places),
                                "--from", MARKDOWN, "--wrap=none", *arguments)
    texts = re.split(rf"(?m)^(?:<p>)?{_BREAK}(?:</p>)?$", whole)
    if len(texts) != len(places):
        raise ToolError("A code or HTML block in the notes is not closed; close it in notebooks/source")
    for (block, name), text in zip(places, texts):
        setattr(block, name, text.strip())
