"""What a source is made of."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import cached_property
from itertools import pairwise
from pathlib import Path
from typing import Any

TASK = re.compile(r"^#+ +Exercise:? +(.+?) +\((\d+) minutes?\)", re.MULTILINE)
# In another language, as in "### Übung: Stimmen zählen (10 Minuten)".
_ANY_TASK = re.compile(r"(?mi)^#+ +(?:[^:：\n]+[:：] *)?(.+?) *[(（](\d+) *(?:min|мин|хв|分|분)\w*\.?[)）]")
_HEADER = re.compile(r"^# %%(?!\w)(.*)", re.MULTILINE)
_TAGS = re.compile(r"\btags *= *\[([^\]]*)")


def raw_cells(path: Path) -> list[tuple[set[str], str]]:
    """Return the tags and the text of each cell in a file, even if it is switched off or the build would refuse it."""
    _, *pieces = _HEADER.split(path.read_text("utf-8-sig", "replace"))
    return [(set(re.findall(r"[\w-]+", " ".join(_TAGS.findall(header)))), text)
            for header, text in zip(pieces[::2], pieces[1::2])]


def short_name(path: Path) -> str:
    """Name a file from its section's folder on, as in 03_storage/spanner/lesson.py; any other by its name alone."""
    for above in list(path.parents)[:2]:
        if re.match(r"\d\d_", above.name) and above.parent.name == "source":
            return path.relative_to(above.parent).as_posix()
    return path.name


class BuildError(Exception):
    """A mistake in a source; its text is one sentence that starts with file and line, or a line for each mistake."""

    def __init__(self, path: Path, line: int, text: str) -> None:
        super().__init__(f"{short_name(path)}, line {line}: {text}")
        self.path = path


def raise_together(errors: Sequence[BuildError]) -> None:
    """Raise one error that names all of these, if there are any."""
    if errors:
        errors[0].args = ("\n".join(dict.fromkeys(map(str, errors))),)
        raise errors[0]


@dataclass(frozen=True)
class SourceCell:
    """One cell of a source; `line` is that of its `# %%` in the file `path`."""

    kind: str  # "code" or "markdown"
    name: str
    text: str
    line: int
    tags: tuple[str, ...] = ()
    exercise: str = ""
    keys: dict[str, Any] = field(default_factory=dict)
    path: Path | None = None
    elective: bool = False  # it is in an elective part
    recalled: SourceCell | None = None  # the algorithm box of another part that its key `recalls` names

    @property
    def begins_part(self) -> bool:
        return self.kind == "markdown" and (self.text.startswith("## ") or "\n## " in self.text)

    @property
    def folds_notes(self) -> bool:
        """Whether it is the heading under which a notebook folds a part's notes."""
        return self.kind == "markdown" and "notes" in self.tags and self.text.startswith("### ")

    def is_code(self, tag: str) -> bool:
        return self.kind == "code" and tag in self.tags

    @property
    def skipped(self) -> bool:
        return any(tag.startswith("skip-") for tag in self.tags)

    @property
    def tasks(self) -> list[tuple[str, str]]:
        """The title and the minutes of each exercise that a heading of this text announces."""
        if self.kind != "markdown":
            return []
        return TASK.findall(self.text) or (_ANY_TASK.findall(self.text) if "exercise" in self.tags else [])

    @property
    def items(self) -> list[str]:
        """The items of a text that is a numbered list, each as one line."""
        return [" ".join(item.split()) for item in re.split(r"^\d+\. ", self.text, flags=re.MULTILINE)[1:]]


# A breach of a rule: the cell, the sentence, and the line in the cell's text (0 is its header).
Mistake = tuple[SourceCell, str, int]


@dataclass(frozen=True)
class Source:
    """The cells of a notebook, which obey the rules of `rules.py`. `path` is a file, or the folder of a section."""

    path: Path
    name: str  # "02-consensus", the notebook's file name without its ending
    cells: tuple[SourceCell, ...]
    hints: tuple[SourceCell, ...] = ()  # no cells of a notebook: the card of a check offers them
    answer_keys: tuple[SourceCell, ...] = ()  # nor are these: questions.py writes cells from them

    @property
    def checked(self) -> list[tuple[SourceCell, SourceCell]]:
        """Each text cell that has a key, with that key."""
        keys = {key.name: key for key in self.answer_keys}
        return [(cell, keys[f"{cell.name}-key"]) for cell in self.cells if f"{cell.name}-key" in keys]

    def tagged(self, tag: str, exercise: str | None = None) -> list[SourceCell]:
        """The code cells with `tag`, of one exercise or of all."""
        return [cell for cell in self.cells if cell.is_code(tag) and exercise in (None, cell.exercise)]

    def minutes_of(self, exercise: str) -> int | None:
        """The time that the heading of an exercise announces, or None."""
        times = (minutes for cell in self.cells if cell.exercise == exercise for _, minutes in cell.tasks)
        return next(map(int, times), None)

    @property
    def exercises(self) -> list[str]:
        return [cell.exercise for cell in self.tagged("exercise")]

    @cached_property
    def parts(self) -> list[tuple[SourceCell, ...]]:
        """Its parts, each a sitting that starts on its own; a Markdown heading "## ..." begins one."""
        starts = [at for at, cell in enumerate(self.cells) if cell.begins_part]
        bounds = sorted({0, *starts, len(self.cells)})
        return [self.cells[start:end] for start, end in pairwise(bounds)]

    @property
    def numbered(self) -> dict[int, tuple[SourceCell, ...]]:
        """The parts that have a heading, by the key `number` of their first cells; without it, by the next number."""
        numbered: dict[int, tuple[SourceCell, ...]] = {}
        for part in self.parts:
            if part[0].begins_part:
                number = part[0].keys.get("number")
                numbered[max(numbered, default=0) + 1 if number is None or number in numbered else number] = part
        return numbered

    @property
    def points(self) -> int | float:
        from dslab.grading.reading.written_pages import rubric_in
        from dslab.marks.assignment import total  # here, because reading course.toml needs no installed package

        checks = [cell.keys["points"] for cell in self.tagged("check") + self.tagged("hidden")]
        return total([*checks, *(points for cell in self.pages for _, points in rubric_in(cell.text))])

    @property
    def pages(self) -> list[SourceCell]:
        """The tasks of its written pages."""
        return [cell for cell in self.cells if "written" in cell.tags]

    def error(self, cell: SourceCell, text: str, line: int = 0) -> BuildError:
        """An error at a cell's header, or at `line` of its text, counted from 1."""
        return BuildError(cell.path or self.path, cell.line + line, text)
