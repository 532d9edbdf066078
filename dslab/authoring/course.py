"""Reads source/course.toml: which notebooks a course has, and which parts each section has. It opens no lesson."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path

from dslab.authoring.cells import BuildError
from dslab.authoring.folders import LESSON, NOTEBOOKS, all_sources_in, is_workshop, notebook_name
from dslab.authoring.settings import Settings, read_settings
from dslab.common.toml_tables import suggestion

PART_NAME = re.compile(r"[a-z][a-z0-9]*(?:-[a-z0-9]+)*")
_COURSE_KEYS = ("section", "workshops", "outcomes", "week", "weights", "minimum", "hours", "minutes", "build", "title",
                "welcome", "quiz", "first_answers")
_SECTION_KEYS = ("name", "parts", "elective", "covers")
_PART_KEYS = ("number", "summary", "outcome", "needs", "former_titles", "topics", "terms", "defines", "book",
              "formerly", "question_outcome", "problem_outcome", "switches", "expected_problems", "expected_reading")


@dataclass(frozen=True)
class PartFolder:
    """The folder of a part, with its part.toml. A part that no course has listed yet has the `number` ""."""

    path: Path
    settings: Settings
    number: str
    elective: bool = False

    @property
    def name(self) -> str:
        return self.path.name

    @cached_property
    def section(self) -> str:
        """The name of its notebook, such as "03-storage"."""
        return notebook_name(self.path.parent)


@dataclass(frozen=True)
class Course:
    """A choice of the sources in a folder of notebooks.

    Attributes:
        settings, catalogue: course.toml and catalogue.toml, which have no keys if they are missing.
        sources, omitted: the sources of the notebooks that it has, in its order, and of all others.
        unlisted: those of `omitted` that neither file names. They are a lecturer's drafts in one file.
        parts, all_parts: by name, the folders that it lists, in its order, and all that there are.
    """

    folder: Path
    settings: Settings
    catalogue: Settings
    sources: list[Path]
    omitted: list[Path]
    unlisted: list[Path]
    parts: dict[str, PartFolder]
    all_parts: dict[str, PartFolder]

    @property
    def outcomes(self) -> dict[int, str]:
        """The learning outcomes, by their numbers."""
        table = self.settings.table("outcomes")
        for key in table.values:
            if not re.fullmatch(r"[1-9][0-9]?", key):
                raise table.error(key, f'the outcome "{key}" has no number: write it as 8 = "explain …"')
        return {int(key): table.get(key, str) for key in table.values}

    def parts_of(self, source: Path) -> list[PartFolder]:
        """Return the folders that it lists for a section."""
        section = notebook_name(source)
        return [part for part in self.parts.values() if part.section == section]

    def all_parts_of(self, source: Path) -> list[PartFolder]:
        """Return a section's folders that have a number, in the order of those."""
        section = notebook_name(source)
        parts = [part for part in self.all_parts.values() if part.section == section and part.number]
        return sorted(parts, key=lambda part: place_of(part.number))

    def section_in_the_way(self, source: Path) -> str | None:
        """Name the section whose part numbers, and so whose exam questions, a source in one file would take."""
        if source.is_dir() or self.all_parts_of(source):
            return None
        return next((part.section for part in self.all_parts.values() if part.section[:2] == source.name[:2]), None)

    def has_parts(self, source: Path) -> bool:
        """Tell whether weeks and exams know the parts of a section. They know none of 00, the project and the exams."""
        return notebook_name(source) not in self.catalogue.values and not self.section_in_the_way(source)


def place_of(number: str) -> int:
    """Return the 6 of "3.6"."""
    return int(number.partition(".")[2])


def read_course(folder: Path = NOTEBOOKS, file: Path | None = None) -> Course:
    """Read the course in a folder of notebooks, or the choice in another `file`. Without one, it has every source.

    Raises:
        BuildError: course.toml, catalogue.toml or a part.toml has a mistake.
    """
    settings = read_settings(file or folder / "source" / "course.toml")
    catalogue = read_settings(folder / "source" / "catalogue.toml")
    settings.allow(*_COURSE_KEYS)
    sources, all_parts = all_sources_in(folder), _part_folders(folder)
    if settings.path.is_file():
        listed, parts = _choose(settings, sources, all_parts)
        known = {*catalogue.values, *(part.section for part in all_parts.values())}
        unlisted = [path for path in sources
                    if path.is_file() and path not in listed and notebook_name(path) not in known]
    else:
        listed, unlisted = sources, []
        parts = sorted(all_parts.values(), key=lambda part: (part.section, place_of(part.number or ".999")))
    for at, part in enumerate(parts):
        if not part.number:
            all_parts[part.name] = replace(part, number=_free_number(part, all_parts, catalogue), elective=False)
            parts[at] = replace(part, number=all_parts[part.name].number)
    chosen = sorted(listed, key=is_workshop)
    omitted = [path for path in sources if path not in chosen]
    return Course(folder, settings, catalogue, chosen, omitted, unlisted, {part.name: part for part in parts},
                  all_parts)


def sources_in(folder: Path = NOTEBOOKS) -> list[Path]:
    """Return the sources that the course in a folder of notebooks has: the sections in order, then the workshops.

    Raises:
        BuildError: its course.toml has a mistake.
    """
    return read_course(folder).sources


def _choose(settings: Settings, sources: list[Path],
            all_parts: dict[str, PartFolder]) -> tuple[list[Path], list[PartFolder]]:
    """Return the sources and the parts that course.toml lists. A section whose list is empty is omitted."""
    sections = {notebook_name(path): path for path in sources if not is_workshop(path)}
    workshops = {notebook_name(path): path for path in sources if is_workshop(path)}
    listed: list[Path] = []
    parts: list[PartFolder] = []
    for table in settings.tables("section"):
        table.allow_in_course(*_SECTION_KEYS)
        name = table.get("name", str, "")
        if name not in sections:
            raise table.error(name or "section", f'there is no section "{name}": {suggestion(name, sections)}')
        if sections[name] in listed:
            raise table.error(name, f'the section "{name}" is listed twice: remove one')
        chosen = _choose_parts(table, sections[name], all_parts)
        parts += chosen
        if chosen or "parts" not in table.values:
            listed.append(sections[name])
    if not listed and not settings.names("workshops"):
        raise BuildError(settings.path, 1, "the course is empty: add a [[section]] with its `name` and `parts`")
    return [*listed, *(workshops[name] for name in settings.names("workshops", workshops, "workshop"))], parts


def _choose_parts(table: Settings, source: Path, all_parts: dict[str, PartFolder]) -> list[PartFolder]:
    section = notebook_name(source)
    own = [name for name, part in all_parts.items() if part.section == section]
    if source.is_dir() and "parts" not in table.values:
        raise table.error(section, f'the section "{section}" has no `parts`: list some of {", ".join(own)}')
    for name in table.names("parts"):
        if not source.with_suffix("").is_dir():
            raise table.error("parts", f"{source.name} is a single-file source, which is always included in full: "
                                       "remove `parts`")
        if name in all_parts and name not in own:
            raise table.error(name, f'the part "{name}" belongs to {all_parts[name].section}: list it there, and give '
                                    "it another week if you teach it at another time", "parts")
        if name not in own and PART_NAME.fullmatch(name) and (source / name).is_dir():
            raise table.error(name, f"the folder {source.name}/{name} has no {LESSON}: give its lesson that name",
                              "parts")
    names = table.names("parts", own, f"part of {section}")
    elective = table.names("elective", own, f"part of {section}")
    for name in names:
        if not PART_NAME.fullmatch(name.replace("_", "-")):
            raise table.error(name, f'"{name}" cannot be used in a link: the folder name must begin with a letter and '
                                    "contain only lower-case letters, digits and hyphens", "parts")
    return [replace(all_parts[name], elective=name in elective) for name in names]


def _part_folders(folder: Path) -> dict[str, PartFolder]:
    parts: dict[str, PartFolder] = {}
    numbered: dict[str, str] = {}
    for lesson in sorted(folder.glob(f"source/[0-9][0-9]_*/[!._]*/{LESSON}")):
        settings = read_settings(lesson.with_name("part.toml"))
        settings.allow(*_PART_KEYS)
        part = PartFolder(lesson.parent, settings, settings.get("number", str, ""))
        section = int(part.section[:2])
        if part.name in parts:
            raise BuildError(lesson, 1, f'{parts[part.name].section} already has a part called "{part.name}": rename '
                                        "your folder")
        if "number" in settings.values and not re.fullmatch(rf"{section}\.(0|[1-9][0-9]?)", part.number):
            raise settings.error("number", f'"{part.number}" is not a valid part number for section {section}: use one '
                                           f'such as "{section}.9", or remove the line to let the build assign a free '
                                           "one")
        if part.number and numbered.setdefault(part.number, part.name) != part.name:
            raise settings.error("number", f'"{part.name}" and "{numbered[part.number]}" both have the number '
                                           f"{part.number}: remove the line from your own part to let the build assign "
                                           "a free one")
        parts[part.name] = part
    return parts


def _free_number(part: PartFolder, all_parts: dict[str, PartFolder], catalogue: Settings) -> str:
    section = f"{int(part.section[:2])}."
    numbers = [*catalogue.names("last_numbers"), *(other.number for other in all_parts.values())]
    taken = [place_of(number) for number in numbers if re.fullmatch(rf"{re.escape(section)}[0-9]+", number)]
    return f"{section}{max(taken, default=0) + 1}"
