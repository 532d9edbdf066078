"""Reads a source, from which both versions of a notebook are made; docs/source-format.md has the format."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import replace
from pathlib import Path
from random import Random
from typing import Any

import jupytext
from nbformat import ValidationError

from dslab.authoring.build_titles import with_build_title
from dslab.authoring.cells import BuildError, Source, SourceCell, raise_together, short_name
from dslab.authoring.course import Course, read_course
from dslab.authoring.folders import LESSON, OPENING, folder_of, is_workshop, notebook_name
from dslab.authoring.last_build import remembered
from dslab.authoring.lint.leaked_secrets import OFF, refuse_deleted_header, refuse_ignored_headers, refuse_near_headers
from dslab.authoring.lint.omissions import without_dead_links, without_unneeded_cells
from dslab.authoring.lint.rules import check_header, mistakes_in
from dslab.authoring.sections import assemble, match_folders
from dslab.authoring.settings import read_text
from dslab.authoring.signposts import resolve_signposts

_SECTION = re.compile(r"\d\d(?:_[a-z0-9]+)+\.py")
_WORKSHOP = re.compile(r"[a-z][a-z0-9]*(?:_[a-z0-9]+)*\.py")
_BAD_TAGS = re.compile(r"\btags=(?!\[)")
_UNNAMED_TEXT = re.compile(r"(?m)^\ufeff?# %% \[(?:markdown|md)\](?!.*(?:\bname\b|written|hints))")
_PROGRAM, _TAKE_AWAY = "# %%program", "# %%take_away"
_JUPYTEXT = ("lines_to_next_cell", "cell_marker")  # its own notes, not the author's
_ALREADY_READ: ContextVar[dict[object, Source]] = ContextVar("already_read")


def _headers(text: str) -> list[tuple[int, str]]:
    lines = enumerate(text.split("\n"), start=1)
    return [(at, line) for at, line in lines if line.startswith("# %%") and not line[4:5].strip()]


def _with_program(path: Path, cell: SourceCell, lines: list[str], end: int) -> SourceCell:
    """A `%%program` or `%%take_away` cell as the notebook has it. In the source, all that is not Python is a comment.

    It is read from the file's own lines: jupytext takes some comments for magics, and changes them.
    """
    first, *body = "\n".join(lines[cell.line : end]).strip("\n").split("\n")
    if cell.kind != "code" or not first.startswith((_PROGRAM, _TAKE_AWAY)):
        return cell
    if not re.match(rf"{_PROGRAM} +\S+\.py\b|{_TAKE_AWAY}", first):
        for at, line in enumerate(body, start=cell.line + 2):
            if line not in ("", "#") and not line.startswith("# "):
                raise BuildError(path, at, f'this line of the program "{cell.name}" is not Python: begin it with "# "')
        body = [line[2:] for line in body]
    return replace(cell, text="\n".join([first[2:], *body]))


def _header_lines(text: str, cells: list[Any]) -> list[int]:
    """The line of each cell's header; a `# %%` inside a string opens no cell, so names decide."""
    headers = _headers(text)
    found: list[int] = []
    position = 0
    for cell in cells:
        metadata = cell["metadata"]
        label = metadata.get("incorrectly_encoded_metadata") or metadata.get("name") or ""
        at = position
        while at < len(headers) and str(label) not in headers[at][1]:
            at += 1
        found.append(headers[at][0] if at < len(headers) else 1)
        position = at + 1 if at < len(headers) else position
    return found


def with_text_cells_named(path: Path, text: str) -> str:
    """Return a file's text with a name for each text cell that has none, except written pages and hints."""
    numbers = Random(f"{short_name(path)} {text}".encode(errors="replace"))
    return _UNNAMED_TEXT.sub(lambda header: f'{header[0]} name="text-{numbers.getrandbits(32):08x}"', text)


def _cell(path: Path, raw: Any, line: int) -> SourceCell:
    keys = {key: value for key, value in raw["metadata"].items() if key not in _JUPYTEXT}
    if not raw["source"].strip() and all(value == [] for value in keys.values()):
        return SourceCell(raw["cell_type"], "", "", line, (OFF,), path=path)  # Shift-Enter leaves one at the end
    mistake = check_header(raw["cell_type"], keys)
    if mistake is not None:
        raise BuildError(path, line, mistake)
    return SourceCell(
        raw["cell_type"], keys["name"], raw["source"], line, tuple(keys.get("tags", ())), keys=keys, path=path
    )


def _with_exercises(cells: list[SourceCell]) -> tuple[SourceCell, ...]:
    """Each cell with the exercise that its name starts with: the longest one that fits."""
    ids = [cell.name.removesuffix("-exercise") for cell in cells if cell.is_code("exercise")]
    ids.sort(key=len, reverse=True)
    return tuple(
        replace(cell, exercise=next((one for one in ids if cell.name.startswith(one + "-")), ""))
        for cell in cells
    )


@remembered
def _parse_cells(path: Path, text: str) -> tuple[SourceCell, ...]:
    refuse_near_headers(path, text)
    try:
        found = jupytext.reads(text.lstrip(), fmt="py:percent").cells
    except ValidationError as error:
        line = next((at for at, line in _headers(text) if _BAD_TAGS.search(line)), 1)
        words = f'the tags are not a list ({error.message}): write tags=["check"]'
        raise BuildError(path, line, words) from None
    lines = _header_lines(text, found)
    cells, errors = [], []
    for raw, line in zip(found, lines, strict=True):
        try:
            cells.append(_cell(path, raw, line))
        except BuildError as error:
            errors.append(error)
    raise_together(errors)
    refuse_ignored_headers(path, text, cells)
    rows, ends = text.split("\n"), [*(line - 1 for line in lines[1:]), len(text)]
    for cell, end in zip(cells, ends):
        refuse_deleted_header(path, cell, rows[cell.line:end])
    return tuple(_with_program(path, cell, rows, end) for cell, end in zip(cells, ends) if OFF not in cell.tags)


def _lesson_cells(path: Path, text: str) -> tuple[SourceCell, ...]:
    """Parse a file of a section's folder. A lesson is exactly one part, and the opening has none."""
    cells = _parse_cells(path, text.rstrip("\n") + "\n") if text.strip() else ()
    if path.name == LESSON and not (cells and cells[0].begins_part):
        raise BuildError(path, 1, 'the lesson has no title: begin it with a Markdown cell that contains "# ## Its '
                                  'title"')
    for cell in cells[1:] if path.name == LESSON else cells:
        if cell.begins_part:
            raise BuildError(path, cell.line, 'a heading with "## " begins a part: write "### ", or give the part a '
                             "folder of its own")
    return cells


def _checked(path: Path, cells: list[SourceCell]) -> Source:
    named = _with_exercises(cells)
    source = Source(path, notebook_name(path), tuple(cell for cell in named if not {"hints", "key"} & set(cell.tags)),
                    tuple(cell for cell in named if "hints" in cell.tags),
                    tuple(cell for cell in named if "key" in cell.tags))
    raise_together([source.error(*mistake) for mistake in mistakes_in(source)])
    return source


@remembered
def parse_source(path: Path, text: str) -> Source:
    """The source in `text`, after every rule was checked.

    Raises:
        BuildError: every mistake, each in one sentence with file and line.
    """
    if is_workshop(path):
        if not _WORKSHOP.fullmatch(path.name):
            raise BuildError(path, 1, "a workshop needs a file name like build_raft.py, with no number: rename it")
    elif not _SECTION.fullmatch(path.name):
        raise BuildError(path, 1, "a source must be named NN_slug.py, as in 02_consensus.py: rename it")
    return _checked(path, list(_parse_cells(path, text)))


@remembered
def _join(section: Path, files: tuple[tuple[Path, str], ...]) -> Source:
    if not _SECTION.fullmatch(f"{section.name}.py"):
        raise BuildError(section, 1, "a section folder must be named NN_slug, as in 02_consensus: rename it")
    return _checked(section, [cell for path, text in files for cell in _lesson_cells(path, text)])


def _public_box(name: str, cells: Iterable[SourceCell]) -> SourceCell | None:
    """Find an algorithm box. A further tag, such as "solution", may keep it from students, so it must have none."""
    boxes = (cell for cell in cells if cell.kind == "markdown" and set(cell.tags) == {"notes", "algorithm"})
    return next((box for box in boxes if box.name == name), None)


def _with_recalled_box(cell: SourceCell, source: Source, course: Course) -> SourceCell:
    """Give a cell the box that it recalls. If the course omits that box's part, the box takes the cell's place."""
    name = cell.keys["recalls"]
    if any(other.name == name for other in source.cells):
        elsewhere = (other for part in source.parts if cell not in part for other in part)
        return replace(cell, recalled=_public_box(name, elsewhere))
    for file in (part.path / LESSON for part in course.all_parts_of(source.path)):
        has_name = f'name="{name}"' in file.read_text("utf-8", "replace")  # other omitted lessons may be unfinished
        if has_name and (box := _public_box(name, _lesson_cells(file, read_text(file)))):
            return replace(box, name=cell.name, elective=cell.elective)
    return cell


def recall_warnings(course: Course) -> Iterator[str]:
    """Report each `recalls` that finds no box. It is no error, since a lecturer's version of a part may lack one."""
    for source in (read_source(path, course) for path in course.sources):
        for cell in source.cells:
            if "recalls" in cell.keys and not cell.recalled:
                words = f'no other part of this section has a box "{cell.keys["recalls"]}", so its rules are missing'
                advice = 'in `recalls`, name a text cell with tags=["notes", "algorithm"] and no other tag'
                yield str(source.error(cell, f"{words}: {advice}"))


@contextmanager
def reading_sources_once() -> Iterator[None]:
    """Let `read_source` read each source only once in this block, which must not change what a source contains."""
    token = _ALREADY_READ.set({})
    try:
        yield
    finally:
        _ALREADY_READ.reset(token)


def read_source(path: Path, course: Course | None = None, *, whole: bool = False, with_moved: bool = False) -> Source:
    """Read a source as its course has it; raises BuildError as parse_source does.

    Args:
        path: a file, or a section's folder. 02_consensus.py means that folder if there is no such file.
        course: by default, the one in whose folder the source lies.
        whole: take every part of a section in the order of their numbers, whatever the course chooses.
        with_moved: give a workshop the lessons that have moved to sections too, since its hand-ins may have them.
    """
    if not path.exists() and path.with_suffix("").is_dir():
        path = path.with_suffix("")
    course = course or read_course(folder_of(path.absolute()))
    already_read = _ALREADY_READ.get({})
    key = (path, course.settings.path, whole, with_moved)
    if key not in already_read:
        already_read[key] = _read_source(path, course, whole, with_moved)
    return already_read[key]


def _read_source(path: Path, course: Course, whole: bool, with_moved: bool) -> Source:
    parts = course.all_parts_of(path)
    if path.is_dir():
        if not whole:
            parts = course.parts_of(path) or parts
        files = [*path.glob(OPENING), *(part.path / LESSON for part in parts)]
        source = _join(path, tuple((file, read_text(file)) for file in files))
        source = assemble(source, parts)
    else:
        source = parse_source(path, read_text(path))
        if parts and not any(path.parent.glob(f"lectures/{int(path.name[:2])}.*.md")):
            source = match_folders(source, parts)
    if any("moved_to" in cell.keys for cell in source.cells):
        cells = resolve_signposts(source, course, lambda file: _lesson_cells(file, read_text(file)),
                                  with_lessons=with_moved if with_moved or whole else None)
        source = _checked(path, list(cells))
    source = replace(source, cells=tuple(_with_recalled_box(cell, source, course) if "recalls" in cell.keys else cell
                                         for cell in source.cells))
    if not whole:
        source = without_dead_links(without_unneeded_cells(source, course), course)
    return with_build_title(source, course)
