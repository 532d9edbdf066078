"""Finds what a choice of parts leaves dangling: prerequisites, and links to what it omits."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from urllib.parse import unquote

from dslab.authoring.cells import BuildError, Source
from dslab.authoring.course import Course, PartFolder
from dslab.authoring.folders import LESSON, OPENING, is_workshop, notebook_name, notebook_place
from dslab.authoring.pictures import DRAWN
from dslab.authoring.sections import ANCHOR
from dslab.authoring.settings import Settings, read_text

_LINK = re.compile(r'(?<!!)\[([^\[\]]*)\]\(([^\s()]+)(?:\s+"[^"]*")?\)')
_CELL_WITH_NEEDS = re.compile(r"^# %%.* needs=(\[.*?\]).*\n(?:(?!# %%).*\n)*", re.MULTILINE)
_FILE = re.compile(r'(?:\]\(|\bsrc=")([\w./-]{1,200})')
_MENTION = re.compile(r"\b[Pp]arts?(?:(?:[\s#>,]|and|or|to)+\d+\.\d+)+")
_LINK_OR_MENTION = re.compile(rf"(?=[\[Pp])(?:{_LINK.pattern}|{_MENTION.pattern})")  # the look-ahead only saves time


def omitted_parts(course: Course) -> list[PartFolder]:
    """Return the folders that the course leaves out. A section in one file is taken whole, so it has none."""
    whole = {notebook_name(path) for path in course.sources if path.is_file()}
    return [part for name, part in course.all_parts.items() if name not in course.parts and part.section not in whole]


def _omitted_targets(course: Course) -> dict[str, str]:
    """Map each address that the course lacks, from the folder of notebooks, to the name of its part or notebook."""
    targets = {notebook_place(path).as_posix(): notebook_name(path) for path in course.omitted}
    for part in omitted_parts(course):
        text = "\n" + (part.path / LESSON).read_text("utf-8", "replace")  # "^" would be tried at every character
        titles = [*part.settings.names("former_titles")]
        titles += [f"{part.number} {title}" for title in re.findall(r"\n# ## (.*)", text)]
        anchors = [part.name, *ANCHOR.findall(text), *(title.replace(" ", "-") for title in titles)]
        anchors += [f"cell-id={name}" for name in re.findall(r'\n# %%.*?\bname="(.+?)"', text)]
        targets |= {f"{part.section}.ipynb#{anchor}": part.name for anchor in anchors}
    return targets


def _omitted_name(address: str, source: Path, targets: dict[str, str]) -> str | None:
    file, _, anchor = unquote(address).partition("#")
    place = notebook_place(source)
    file = posixpath.normpath((place.parent / (file or place.name)).as_posix())
    return targets.get(f"{file}#{anchor}") or targets.get(file)


def without_dead_links(source: Source, course: Course) -> Source:
    """Replace each link to something omitted with its words and a remark, which "part 3.5" gets too."""
    targets = _omitted_targets(course)
    if not targets or source.name in map(notebook_name, course.omitted):
        return source

    numbers = {part.number for part in omitted_parts(course)}

    def remark(number: re.Match[str]) -> str:
        return f"{number[0]} (not in your course)" if number[0] in numbers else number[0]

    def unlink(found: re.Match[str]) -> str:
        if not found[2]:
            return re.sub(r"\d+\.\d+", remark, found[0])
        return f"{found[1]} (not in your course)" if _omitted_name(found[2], source.path, targets) else found[0]

    cells = [replace(cell, text=_LINK_OR_MENTION.sub(unlink, cell.text)) if cell.kind == "markdown" else cell
             for cell in source.cells]
    return replace(source, cells=tuple(cells))


def without_unneeded_cells(source: Source, course: Course) -> Source:
    """Keep a cell only if the course requires all of its `needs`, and one of its `needs_any`.

    Raises:
        BuildError: one of them does not exist.
    """
    has_needs = any("needs" in cell.keys or "needs_any" in cell.keys for cell in source.cells)
    if not has_needs or not course.settings.values:  # without a course.toml, nothing is omitted
        return source
    known = [*course.all_parts, *map(_name_in_needs, course.sources + course.omitted)]
    required, cells = _required(course), []
    for cell in source.cells:
        needs, needs_any = cell.keys.get("needs", []), cell.keys.get("needs_any", [])
        for name in needs + needs_any:
            if name not in known and source.name not in course.catalogue.values:  # ours may name a deleted folder
                raise source.error(cell, f'there is no part or notebook "{name}": correct the name', 0)
        if required.issuperset(needs) and (not needs_any or required.intersection(needs_any)):
            cells.append(cell)
    return source if len(cells) == len(source.cells) else replace(source, cells=tuple(cells))


def _required(course: Course) -> set[str]:
    return set(_tables(course)) - {name for name, part in course.parts.items() if part.elective}


def _blank_unneeded_cells(text: str, course: Course) -> str:
    """Empty the lines of each cell whose `needs` are unmet."""
    for cell in _CELL_WITH_NEEDS.finditer(text):
        if not _required(course).issuperset(re.findall(r"[\w/-]+", cell[1])):
            text = text.replace(cell[0], re.sub(".+", "", cell[0]))
    return text


def needs_of(course: Course) -> dict[str, list[str]]:
    """Return the prerequisites of each part and notebook of the course, by name.

    Raises:
        BuildError: one of them does not exist.
    """
    known = [*course.all_parts, *map(_name_in_needs, course.sources + course.omitted)]
    return {name: table.names("needs", known, "part or notebook") for name, table in _tables(course).items()}


def _name_in_needs(source: Path) -> str:
    """A workshop is written "workshops/tokens", because a part may have its name."""
    return notebook_place(source).with_suffix("").as_posix()


def _tables(course: Course) -> dict[str, Settings]:
    """Return the settings of all that the course has, in its order."""
    tables: dict[str, Settings] = {}
    for path in course.sources:
        parts = course.parts_of(path) if path.is_dir() else course.all_parts_of(path)
        tables |= {part.name: part.settings for part in parts}
        tables[_name_in_needs(path)] = course.catalogue.table(notebook_name(path))
    return tables


def _called(course: Course, name: str) -> str:
    return f'{course.all_parts[name].number} "{name}"'.strip() if name in course.all_parts else f'"{name}"'


def _unmet_needs(course: Course) -> Iterator[BuildError]:
    tables = _tables(course)
    order = list(tables)
    elective = {name for name, part in course.parts.items() if part.elective}
    for name, needs in needs_of(course).items():
        for need in needs:
            if need not in tables:
                advice = "which course.toml omits: list it, or cover the prerequisite in another way"
            elif name not in course.parts or need not in course.parts:
                continue
            elif order.index(need) > order.index(name):
                advice = "which course.toml puts after it: change their order, or tell the class to read ahead"
            elif need in elective and name not in elective:
                advice = "which course.toml makes elective: require both, or make both elective"
            else:
                continue
            yield tables[name].error(need, f"{_called(course, name)} needs {_called(course, need)}, {advice}", "needs")


def _dead_references(course: Course) -> Iterator[BuildError]:
    """Report each link to something omitted, and the first "part 3.5" of a file that `needs` does not explain."""
    targets, needs = _omitted_targets(course), needs_of(course)
    numbers = {part.number: part.name for part in omitted_parts(course)}
    for source in course.sources if targets else ():
        files = {source: _name_in_needs(source)}
        if source.is_dir():
            files = {source / OPENING: ""}
            files |= {part.path / file: part.name for part in course.parts_of(source) for file in (LESSON, "slides.md")}
        for file, owner in files.items():
            text = _blank_unneeded_cells(read_text(file), course) if file.is_file() else ""
            reported = set(needs.get(owner, ()))
            for link in _LINK.finditer(text):
                if name := _omitted_name(link[2], source, targets):
                    reported.add(name)
                    yield BuildError(file, text.count("\n", 0, link.end()) + 1,
                                     f'a link points to "{name}", which course.toml omits, so students see "not in '
                                     'your course" there')
            for mention in _MENTION.finditer(text):
                for number in re.findall(r"\d+\.\d+", mention[0]):
                    if number in numbers and numbers[number] not in reported:
                        reported.add(numbers[number])
                        yield BuildError(file, text.count("\n", 0, mention.start()) + 1,
                                         f"the text mentions part {number}, which course.toml omits: reword it if "
                                         "students would miss it")


def _sources_outside_the_list(course: Course) -> Iterator[BuildError]:
    for path in course.sources + course.unlisted:
        if path in course.unlisted:
            where = "`workshops`" if is_workshop(path) else "a [[section]]"
            yield BuildError(path, 1, "course.toml does not list this source, so students do not get it: when it is "
                                      f'ready, add "{notebook_name(path)}" to {where}')
        elif path.is_file() and course.all_parts_of(path):
            file = path.relative_to(course.folder.parent).as_posix()
            yield BuildError(path, 1, f"this file is built in place of the folder {path.stem}, regardless of `parts`, "
                                      "so you miss the folder's corrections. Until you commit the merge of a new "
                                      f"edition, `git diff MERGE_HEAD...HEAD -- {file}` lists your changes to the "
                                      f"file. Make the same changes in the folder, run `git rm {file}`, and build "
                                      "again")
        if notebook_name(path) not in course.catalogue.values and (other := course.section_in_the_way(path)):
            yield BuildError(path, 1, f"{other} has the same number, so this file's parts do not appear in any week or "
                                      "exam: begin its name with an unused number, such as 11")


def _omitted_electives(course: Course) -> Iterator[BuildError]:
    for table in course.settings.tables("section"):
        for name in table.names("elective"):
            if name not in course.parts:
                yield table.error(name, f'students do not get the elective "{name}": list it in `parts` too if they '
                                  "should", "elective")


def _files_left_behind(course: Course) -> Iterator[BuildError]:
    """Report each picture or link in a lesson that leads to a file in the part's own folder."""
    for part in course.parts.values():
        text = re.sub(rf"(?m)^# {DRAWN.pattern[1:]}", "", read_text(part.path / LESSON))  # these are embedded
        for link in _FILE.finditer(text):
            if (part.path / link[1]).is_file() and not (course.folder / link[1]).exists():
                yield BuildError(part.path / LESSON, text.count("\n", 0, link.start()) + 1, f"students do not get "
                                 f"{link[1]}, which is among the sources: copy it to {course.folder / link[1]}")


def warnings_of(course: Course) -> list[str]:
    """Return a sentence, with file and line, for each thing that a lecturer should know about a choice.

    Raises:
        BuildError: a prerequisite is misspelt.
    """
    found = [*_sources_outside_the_list(course), *_omitted_electives(course), *_unmet_needs(course),
             *_dead_references(course), *_files_left_behind(course)]
    return list(dict.fromkeys(map(str, found)))
