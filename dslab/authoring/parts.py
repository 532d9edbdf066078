"""The numbered parts of the sections, and the pieces of their notes as Markdown."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path
from typing import NamedTuple

from dslab.authoring.cells import BuildError, Source, SourceCell
from dslab.authoring.course import read_course
from dslab.authoring.expected import PROBLEM
from dslab.authoring.folders import NOTEBOOKS, all_sources_in, is_workshop, notebook_place
from dslab.authoring.notebooks import student_cells
from dslab.authoring.sections import ANCHOR
from dslab.authoring.source import read_source
from dslab.sim.proof import RESULTS, full_label

SLIDES = "slides.md"
FOLDED = re.compile(r"<details>\s*<summary>(.*?)</summary>(.*?)</details>", re.DOTALL)
CLAIM = re.compile(rf"^\*\*((?:{RESULTS})(?: \d+(?:\.\d+)*)?)(?: \((.*?)\))?\.\*\*", re.M | re.S)
PROOF = re.compile(r"^\*\*(?:Proof|Argument|Sketch)[^*]*\*\*", re.MULTILINE)
_LABELLED = re.compile(r"^- \*\*([AGMR]\d+)\.\*\* (.*(?:\n  .*)*)", re.MULTILINE)
_STEP = re.compile(r"^(\d+)\. (.*(?:\n   .*)*)", re.MULTILINE)
_HEADING = re.compile(r"^#{1,2} +(?:Workshop: )?(.+)", re.MULTILINE)
_ITEM = re.compile(r"^- (?!\*\*)(.*(?:\n  .*)*)", re.MULTILINE)
_LIST = re.compile(r"^#### (?:Definitions(?:: [^\n]*)?|.* properties)\n(.*?)(?=^#|\Z)", re.MULTILINE | re.DOTALL)
_ITALIC = re.compile(r"(?<![*\w])\*([^*\s][^*]*)\*(?![*\w])")
_VERBATIM = re.compile(r"`[^`]*`|\$[^$]*\$")


class Definition(NamedTuple):
    """A list item of the notes, as one line of Markdown, and the terms that it has in italics."""

    terms: tuple[str, ...]
    text: str


def definitions_in(part: tuple[SourceCell, ...]) -> list[Definition]:
    """The items under the headings "Definitions", "Definitions: …" and "… properties" of a part's notes."""
    texts = [cell.text for cell in part if cell.kind == "markdown" and "notes" in cell.tags]
    lists = [one for text in texts for one in _LIST.findall(text)]
    items = [" ".join(item.split()) for one in lists for item in _ITEM.findall(one)]
    return [Definition(tuple(_ITALIC.findall(_VERBATIM.sub("", item))), item) for item in items]


class Claim(NamedTuple):
    """Such as "Lemma 2.4.1", with the name "Election Safety". `idea` is what stands between it and `proof`."""

    name: str
    text: str
    idea: str
    proof: str

    @property
    def steps(self) -> dict[int, str]:
        """The numbered steps of its proof, which it may share with the claims beside it."""
        return {int(number): " ".join(text.split()) for number, text in _STEP.findall(self.proof)}


@dataclass(frozen=True)
class Part:
    """One part.

    Attributes:
        number: such as "2.4". title: without that number. section: the title of its section. path: of its source.
        opening: the section's cells before its first part.
    """

    number: str
    title: str
    section: str
    path: Path
    opening: tuple[SourceCell, ...]
    cells: tuple[SourceCell, ...]
    answer_keys: tuple[SourceCell, ...] = ()

    @property
    def file(self) -> Path:
        """The file that has its cells."""
        return self.cells[0].path or self.path

    @property
    def folder(self) -> Path | None:
        """Its own folder; None in a source of one file, which has `lectures/` and `explanations/` beside it."""
        return self.cells[0].keys.get("folder")

    @property
    def name(self) -> str:
        """Its name in course.toml, which is its anchor too. In a source of one file, it may be ""."""
        return self.folder.name if self.folder else next(iter(ANCHOR.findall(self.cells[0].text)), "")

    @property
    def elective(self) -> bool:
        return self.cells[0].elective

    @property
    def marked_title(self) -> str:
        """Its title, which says so if it is elective."""
        return f"{self.title} (elective)" if self.elective else self.title

    @property
    def heading(self) -> str:
        """Its number and marked title, as the pages and the slides show them."""
        return f"{self.number} {self.marked_title}"

    @property
    def slides(self) -> Path:
        """The file for the plan of its lecture, which may be missing."""
        return self.folder / SLIDES if self.folder else self.path.with_name("lectures") / f"{self.number}.md"

    @property
    def in_lab(self) -> str:
        """The address that opens its notebook at this part, from the site's first page."""
        return f"lab/lab/index.html?path={notebook_place(self.path).as_posix()}&cell={self.cells[0].name}"

    def texts(self, tag: str) -> list[str]:
        """Its Markdown cells with a tag."""
        return [cell.text for cell in self.cells if cell.kind == "markdown" and tag in cell.tags]

    @cached_property
    def notes(self) -> str:
        return "\n\n".join(self.texts("notes"))

    @cached_property
    def definitions(self) -> dict[str, Definition]:
        """By each of their terms, in lower case."""
        return {term.lower(): one for one in definitions_in(self.cells) for term in one.terms}

    @cached_property
    def assumptions(self) -> dict[str, str]:
        """By their labels: assumptions (A1), facts of the model (M1), rules (R1) and guarantees (G1)."""
        stated = "\n\n".join([*(box.text for box in self.recalled), self.notes])
        return {label: " ".join(text.split()) for label, text in _LABELLED.findall(stated)}

    @property
    def recalled(self) -> list[SourceCell]:
        """The boxes of other parts whose rules it cites as its own."""
        return [cell.recalled for cell in self.cells if cell.recalled]

    @property
    def boxes(self) -> list[SourceCell]:
        """Its algorithm boxes. The key `code` names the files of the package whose lines are marked with the rules."""
        return [cell for cell in self.cells if cell.kind == "markdown" and "algorithm" in cell.tags]

    @cached_property
    def without(self) -> dict[str, tuple[str, str]]:
        """For each dropped assumption: what happens, and the first false line."""
        rows = re.findall(r"^\| ([AMR]\d+) \|(?:.*\|)? (.*) \| (.*) \|$", self.notes, re.MULTILINE)
        return {label: (what, line) for label, what, line in rows}

    @cached_property
    def claims(self) -> dict[str, Claim]:
        """By their labels. A list or a formula right after the first paragraph belongs to the statement."""
        claims = {}
        for found in CLAIM.finditer(self.notes):
            rest = self.notes[found.end():]
            own = re.split(rf"{CLAIM.pattern}|{PROOF.pattern}|^#", rest, maxsplit=1, flags=re.M | re.S)[0]
            text, *idea = re.split(r"\n\n(?!- |\d\. |\(\w\) |\$\$|[a-z])", own.strip(), maxsplit=1)
            called = f"{re.escape(found[1])}|the {found[1].lower()}"
            proof = re.search(rf"^\*\*Proof of (?:{called})\.\*\*", rest, re.MULTILINE) or PROOF.search(rest)
            whole = "".join(rest[proof.start():].partition("\n#")[0].partition("∎")[:2]) if proof else ""
            claims[found[1]] = Claim(" ".join((found[2] or "").split()), text, "".join(idea), whole)
        return claims

    def claim_label(self, label: str) -> str:
        """Return the key in `claims` that a label means, since "Lemma 1" and "Lemma 2.4.1" are the same result."""
        if label in self.claims:
            return label
        written = {full_label(key, self.number): key for key in self.claims}
        return written.get(full_label(label, self.number), label)

    @cached_property
    def problems(self) -> dict[int, tuple[str, str]]:
        """Each question with its solution, by its number."""
        texts = [re.sub(r"^#+ .*\n", "", text, count=1) for text in self.texts("problem")]
        labels = [int(found[1]) for text in texts if (found := PROBLEM.search(text))]
        if sorted(labels) == list(range(1, len(texts) + 1)):  # a problem may stand beside the notes that it uses
            texts = [texts[labels.index(number)] for number in sorted(labels)]
        return {number: (FOLDED.sub("", text).strip(), "\n\n".join(one.strip() for _, one in FOLDED.findall(text)))
                for number, text in enumerate(texts, start=1)}


def title_of(cell: SourceCell) -> str:
    """The first heading of a notebook or a part in this cell, as plain text; "" if it has none."""
    found = _HEADING.search(cell.text) if cell.kind == "markdown" else None
    title = re.sub(r"[*`]| +\(\d+ minutes?\)", "", found[1]).strip() if found else ""
    return title[:1].upper() + title[1:]


def parts_of(source: Source) -> list[Part]:
    """Return the numbered parts of a section, with the cells that `source` has. A workshop has none."""
    if is_workshop(source.path):
        return []
    parts = []
    for place, cells in source.numbered.items():
        number = f"{int(source.name[:2])}.{place}"
        title = title_of(cells[0]).removeprefix(f"{number} ")
        section = re.sub(rf"^0?{int(source.name[:2])}[.:]? +", "", title_of(source.cells[0]))
        parts.append(Part(number, title, section, source.path, source.parts[0], cells, source.answer_keys))
    return parts


def parts_in(folder: Path = NOTEBOOKS, *, whole: bool = False) -> list[Part]:
    """Return the course's parts that have a folder, notes or slides, with only what the students' notebook has.

    Args:
        whole: take those that course.toml omits too.

    Raises:
        BuildError: a source has a mistake, or two parts have one number.
    """
    course = read_course(folder)
    parts: dict[str, Part] = {}
    for path in all_sources_in(folder) if whole else course.sources:
        if is_workshop(path):
            continue
        source = read_source(path, course, whole=whole)
        given = {cell.id: cell.source for cell in student_cells(source)}
        source = replace(source, cells=tuple(replace(one, text=given[one.name]) for one in source.cells
                                             if one.name in given))
        for part in parts_of(source):
            if not (part.folder or part.notes or part.slides.exists()):
                continue
            if part.number in parts:
                raise BuildError(part.file, part.cells[0].line, f"{parts[part.number].path.name} already has a part "
                                                                f"{part.number}: begin the name of your own section "
                                                                "with a free number")
            parts[part.number] = part
    return list(parts.values())
