"""Reads the plan of a lecture, which says what each slide shows; docs/editing-slides.md has the format."""

from __future__ import annotations

import os
import re
from collections.abc import Collection
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import unquote

from dslab.authoring.cells import BuildError
from dslab.authoring.parts import SLIDES, Part
from dslab.authoring.pictures import DRAWN
from dslab.authoring.settings import read_settings, read_text

SEVERAL = ("define", "assume", "notes", "algorithm")
_ASSUMPTION = re.compile(r"\bA\d+\b(?! (?:of|in) (?:part )?\d)")
_CODE_OR_IMAGE = re.compile(r"(?s)```.*?```|`[^`\n]*`|"
                            r"!\[([^\]\n]*)\]\((?!data:)<?((?:[^()>\n]|\([^()\n]*\))*?)>?(?: +\"[^\"\n]*\")?\)")
IMAGE_TYPES = {".png": "png", ".jpg": "jpeg", ".jpeg": "jpeg", ".gif": "gif", ".webp": "webp", ".svg": "svg+xml"}
_RUN = re.compile(r"```python +run=([\w-]+) *")


@dataclass
class Slide:
    """A heading of a plan, with all below it.

    Attributes:
        uses: the names after each word with an `@`, such as {"assume": ["A1", "A2"]}.
        text, said: its own lines and its own speaker's notes, as Markdown.
        image: the file of an image among those lines, and its description.
    """

    title: str
    line: int
    uses: dict[str, list[str]] = field(default_factory=dict)
    text: str = ""
    said: str = ""
    image: tuple[Path, str] | None = None


@dataclass
class Plan:
    """The slides of a part, and its own runs by name, each with its line and code."""

    path: Path
    slides: list[Slide] = field(default_factory=list)
    code: dict[str, tuple[int, str]] = field(default_factory=dict)
    warnings: list[str] = field(default_factory=list)

    def picture(self, name: str) -> Path:
        """The file that `@picture NAME` means."""
        return self.path.with_name(f"{self._prefix}{name}.svg")

    @property
    def pictures(self) -> list[str]:
        """The names of the drawings that it can show."""
        return sorted(file.stem.removeprefix(self._prefix) for file in self.path.parent.glob(f"{self._prefix}*.svg"))

    @property
    def _prefix(self) -> str:
        return "" if self.path.name == SLIDES else f"{self.path.stem}-"

    def named(self, *words: str) -> list[str]:
        """What its slides name after these words, each once."""
        return [*{name: None for slide in self.slides for word in words for name in slide.uses.get(word, ())}]


def relabel(part: Part, text: str) -> str:
    """Replace a part's former labels. Its `Proof` lists them, or else [formerly] in its part.toml."""
    formerly = read_settings(part.file.with_name("part.toml")).table("formerly").values
    code = "\n".join(cell.text for cell in part.cells if cell.kind == "code")
    if proof := re.search(r"show_without\(([\w.]+\.PROOF)", code):
        names: dict[str, object] = {}
        exec("\n".join(re.findall(r"(?m)^(?:from|import) dslab\b[^(\n]*(?:\([^)]*\))?", code)), names)
        with suppress(NameError):       # the proof is not the package's
            formerly = eval(proof[1], names).formerly
    return _ASSUMPTION.sub(lambda old: old[0] if old[0] in part.assumptions else formerly.get(old[0], old[0]), text)


def plan_of(part: Part) -> Plan:
    """Its plan, which has no slides if there is no file.

    Raises:
        BuildError: it can't be read, or names something that the part lacks.
    """
    plan = Plan(part.slides)
    if plan.path.exists():
        text = read_text(plan.path)
        named = " ".join(re.findall(r"(?m)^(?:@assume|@without|```python) .*", text))
        _read(plan, relabel(part, text) if set(_ASSUMPTION.findall(named)) - part.assumptions.keys() else text)
    runs = [*plan.code, *(cell.name for cell in part.cells if cell.kind == "code")]
    boxed = re.findall(r"\*\*(R\d+)\.\*\*", "".join(box.text for box in part.recalled))
    boxed += re.findall(r"\*\*(State|Messages|R\d+|Departures)\.\*\*", "".join(box.text for box in part.boxes))
    known: dict[str, Collection[str]] = {
        "notes": [cell.name for cell in part.cells if cell.kind == "markdown"], "run": runs, "question": runs,
        "define": part.definitions, "assume": part.assumptions, "claim": part.claims, "proof": part.claims,
        "without": [label for label in part.without if label in part.assumptions],
        "problem": [*map(str, part.problems)], "picture": plan.pictures, "algorithm": boxed}
    for slide in plan.slides:
        _find_image(plan, slide, part)
        for word, names in slide.uses.items():
            if word not in known:
                raise BuildError(plan.path, slide.line, f"there is no @{word}: choose from {', '.join(known)}")
            if len(names) > 1 and word not in SEVERAL:
                raise BuildError(plan.path, slide.line, f"a slide can have only one @{word}: begin another slide")
            if word in ("claim", "proof"):
                names[:] = map(part.claim_label, names)
            if word == "algorithm" and names == [""] and boxed:
                names[:] = boxed
            if unknown := [name for name in names if name not in known[word]]:
                raise BuildError(plan.path, slide.line, f'@{word} cannot find "{unknown[0]}" in part {part.number}; '
                                                        f"available: {', '.join(known[word]) or 'none'}")
    return plan


def _find_image(plan: Plan, slide: Slide, part: Part) -> None:
    """A slide has room for one picture. A deck must work without a network, so only a file will do."""
    for found in _CODE_OR_IMAGE.finditer(slide.text):
        if found[0].startswith("`"):
            continue
        file = plan.path.parent / unquote(found[2])
        if slide.image or "picture" in slide.uses:
            remedy = "a slide can have only one picture, so begin another slide"
        elif file.suffix == ".svg" and any(file.stem in DRAWN.findall(cell.text) for cell in part.cells):
            remedy = f"a drawing gets its colours only from `@picture {file.stem}`, so use that instead"
        elif file.suffix.lower() not in IMAGE_TYPES or not os.path.isfile(file):  # noqa: PTH113 - never raises
            remedy = ("use a file that is in the plan's folder and has one of these extensions: "
                      f"{', '.join(IMAGE_TYPES)}")
        else:
            slide.image, slide.text = (file, found[1]), slide.text.replace(found[0], "")
            continue
        plan.warnings.append(f"{plan.path}, line {slide.line}: the image {found[2]} is left out; {remedy}")


def _read(plan: Plan, text: str) -> None:
    run, fence = "", 0
    for at, line in enumerate(text.splitlines(), start=1):
        if line.startswith("```"):
            fence = 0 if fence else at
        if found := _RUN.fullmatch(line):
            run, plan.code[found[1]] = found[1], (at, "")
        elif run and fence:
            plan.code[run] = fence, f"{plan.code[run][1]}{line}\n"
        elif run:
            run = ""
        elif line.startswith("## ") and not fence:
            plan.slides.append(Slide(line[3:].strip(), at))
        elif not plan.slides:
            if line.strip():
                raise BuildError(plan.path, at, 'this line is not part of a slide: write "## " and a title above it')
        elif line.startswith("@") and not fence:
            word, _, names = line[1:].partition(" ")
            for span, first, last in re.findall(r"\b(R(\d+)[-–]R(\d+))", names):
                names = names.replace(span, ",".join(f"R{rule}" for rule in range(int(first), int(last) + 1)) or span)
            listed = (names.lower() if word == "define" else names).split(",")
            plan.slides[-1].uses.setdefault(word, []).extend(map(str.strip, listed))
        elif line.startswith(">") and not fence:
            plan.slides[-1].said += f"{line[1:].removeprefix(' ')}\n"
        else:
            plan.slides[-1].text += f"{line}\n"
    if fence:
        raise BuildError(plan.path, fence, "this code block is not closed: end it with ```")
