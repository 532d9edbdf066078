"""A team's folder: its form, its code and its tests, read as data. Nothing in it runs here."""

from __future__ import annotations

import re
import tomllib
from collections.abc import Iterator, Mapping, Sequence
from itertools import islice
from pathlib import Path, PurePosixPath
from typing import Any, NamedTuple

from dslab.common.decoding import decode
from dslab.common.limits import DESIGN_BYTES, MB, NESTING, PROJECT_FILE_BYTES, PROJECT_FILES
from dslab.common.pasted import parse_toml, pasted_hint
from dslab.programs.source import MOST_BYTES, BuildError, Source, is_source
from dslab.programs.source import MOST_FILES as MOST_SOURCES
from dslab.project.briefs import BRIEFS, Brief, offered
from dslab.project.faults import Scenario
from dslab.project.files import FORM as FORM
from dslab.project.files import Place
from dslab.project.files import ProjectError as ProjectError
from dslab.project.guarantees import AVAILABLE, FLOOR, OPTIONAL
from dslab.project.own_tests import read_tests
from dslab.project.points import OLDER_MARKINGS
from dslab.sim import DslabError

PLATFORMS = ("simulator", "zookeeper", "kafka")
LARGEST, MOST_FILES, DEEPEST = PROJECT_FILE_BYTES, PROJECT_FILES, 5  # DEEPEST: packages inside each other
_NO_SOURCE = (FORM, "tests.toml", "design.md", "report.html", "dslab-report.html")  # beside a program's own files


class Team(NamedTuple):
    """A project.

    Attributes:
        stated: all guarantees that it has to keep, with those that every service has and those that follow.
        show_name: the class page may name the team.
        modules: the text of each Python file, by the name that imports it.
        design: the written half.
        notes: what is odd about the files and does not keep the code from being judged, a sentence each.
        program: the source of its server, if that is no `Node`; then it has no modules.
    """

    brief: Brief
    platform: str
    stated: tuple[str, ...]
    show_name: bool
    modules: dict[str, str]
    tests: list[Scenario]
    design: str
    notes: tuple[str, ...] = ()
    program: Source | None = None


def _bytes(file: Place | None, name: str, most: int) -> bytes:
    if file is None or not file.is_file:
        raise ProjectError(f"{name} is missing or is not a regular file; put it in the project folder")
    try:
        return file.read(most)
    except OSError as error:
        raise ProjectError(f"{name} can't be read ({error.strerror})") from None


def _lines(text: str) -> str:
    return text.replace("\r\n", "\n").replace("\r", "\n")


def _text(file: Place | None, name: str) -> str:
    if len(data := _bytes(file, name, LARGEST + 1)) > LARGEST:
        raise ProjectError(f"{name} is larger than {LARGEST // 1000} kB; make it smaller")
    try:
        return _lines(data.decode("utf-8-sig"))
    except UnicodeDecodeError:
        raise ProjectError(f"{name} can't be read; save it as UTF-8 text") from None


def _table(folder: Place, name: str) -> dict[str, Any]:
    text = _text(folder.inside.get(name), name)
    for number, line in enumerate(text.split("\n"), 1):  # tomllib takes the square of the parts of a key a.b.c
        if len(re.findall(r"\.+", line)) > NESTING:
            raise ProjectError(f"{name} has more than {NESTING} dots in line {number}; make that line shorter")
    try:
        return parse_toml(text)
    except (tomllib.TOMLDecodeError, RecursionError) as error:
        raise ProjectError(f"{name} has a syntax error, such as missing quotes: "
                           f"{error}{pasted_hint(text, error)}") from None
    except ValueError:
        raise ProjectError(f"{name} has a number with too many digits; make it shorter") from None


def design_of(folder: Place) -> tuple[str, tuple[str, ...]]:
    """The written half, and a note on it. A person reads it, so nothing about it keeps the code from being judged."""
    if "design.md" not in folder.inside:
        return "", ()
    try:
        data = _bytes(folder.inside["design.md"], "design.md", DESIGN_BYTES + 1)
    except ProjectError as error:
        return "", (f"The written half was not read: {error}.",)
    if len(data) > DESIGN_BYTES:
        note = f"design.md is larger than {DESIGN_BYTES // MB} MB; keep pictures in separate files."
        return data.decode("utf-8", "replace"), (note,)
    try:
        design = decode(data)
    except UnicodeError:
        return "", ("The written half was not read: design.md is not a text file; save it as UTF-8 text.",)
    except ModuleNotFoundError:  # a hub gives students no chardet
        return "", ("The written half was not read: design.md is not in UTF-8; save it as UTF-8 text.",)
    if design.encoding.startswith("utf-8"):
        return _lines(design.text), ()
    return _lines(design.text), ("design.md is not UTF-8 text, so some characters may look odd.",)


def _chosen(form: dict[str, Any], field: str, choices: Sequence[Any]) -> Any:
    value = form.pop(field, None)
    if not any(value == one and type(value) is type(one) for one in choices):
        listed = " or ".join(f'"{one}"' if isinstance(one, str) else str(one).lower() for one in choices)
        raise ProjectError(f"in {FORM}, set {field} to {listed}")
    return value


def _python_files(folder: Place, package: tuple[str, ...] = ()) -> Iterator[tuple[str, Place]]:
    """Each by the name that imports it. Virtual environments and links to folders are left out."""
    for name, one in folder.inside.items():
        if name.endswith(".py") and name[:-3].isidentifier() and (package or name != "__init__.py"):
            yield ".".join((*package, name[:-3])).removesuffix(".__init__"), one
        elif name.isidentifier() and one.is_folder and len(package) < DEEPEST:
            yield from () if "pyvenv.cfg" in one.inside else _python_files(one, (*package, name))


def _modules(folder: Place) -> dict[str, str]:
    if "service.py" not in folder.inside:
        raise ProjectError(f'there is no service.py; if your server is a program, name its folder in {FORM}, as in '
                           'program = "server"')
    files = {**dict(islice(_python_files(folder), MOST_FILES + 1)), "service": folder.inside["service.py"]}
    if len(files) > MOST_FILES:
        raise ProjectError(f"there are more than {MOST_FILES} Python files; remove those that the service does not use")
    return {name: _text(file, file.name) for name, file in files.items()}


def _source(project: Place, named: object) -> Source:
    """The files that `dslab.programs.folder` would take from the folder that the form names."""
    place = PurePosixPath(named.replace("\\", "/")) if isinstance(named, str) and named else PurePosixPath("/")
    top = project
    for part in place.parts:
        if part not in top.inside or not (top := top.inside[part]).is_folder:
            raise ProjectError(f'in {FORM}, program is {named!r:.60}, but the project has no such folder; name the one '
                               'with the source, as in program = "server"')
    name, files, room = place.name or "the program", dict[str, bytes](), MOST_BYTES
    folders = [(PurePosixPath(), top)]
    for above, folder in folders:  # the list grows
        for one in folder.inside.values():
            path = above / one.name
            if folder is project and one.name == "failing-runs":
                continue
            if one.is_folder:
                folders += [(path, one)] * (is_source(path / "any") and "pyvenv.cfg" not in one.inside)
            elif folder is not project or one.name not in _NO_SOURCE:
                if not one.is_file:
                    raise ProjectError(f"{place / path} is a link or a special file; replace it with a copy")
                files[str(path)] = _bytes(one, str(place / path), room + 1)
                room -= len(files[str(path)])
            if room < 0 or max(len(files), len(folders)) > MOST_SOURCES:
                raise ProjectError(f"{name} has more than {MOST_SOURCES:,} files or folders, or more than "
                                   f"{MOST_BYTES // MB} MB; keep only its source there")
    try:
        return Source(name, files)
    except BuildError as error:
        raise ProjectError(str(error)) from None


def _notes_on_marking(marking: object) -> tuple[str, ...]:
    """Forms of earlier editions name a marking. It decides nothing, but a team may have expected other rules."""
    if type(marking) is not int or marking not in OLDER_MARKINGS:
        return ()
    return (f"The form names marking {marking}, which no longer exists, so the project was judged by today's rules.",)


def read_team(folder: Path | Place, briefs: Mapping[str, Brief] = BRIEFS) -> Team:
    """The project in a folder.

    Raises:
        ProjectError: a file is missing, or is not what it must be.
    """
    folder = folder if isinstance(folder, Place) else Place(folder, follow=True)
    form = _table(folder, FORM)
    if isinstance(asked_for := form.get("service"), str) and asked_for not in briefs:
        raise ProjectError(f"in {FORM}, set service to one of {offered(briefs)}; if {asked_for[:40]!r} is the "
                           "lecturer's own, pass its file with --service, or to watch_project as service_file")
    brief, platform = briefs[_chosen(form, "service", list(briefs))], _chosen(form, "platform", PLATFORMS)
    reads = ["any", *OPTIONAL].index(_chosen(form, "reads", ["any", *OPTIONAL]))
    available = AVAILABLE.index(_chosen(form, "available", AVAILABLE)) + 1
    show_name = _chosen(form, "show_name", [False, True])
    marking_notes = _notes_on_marking(form.pop("marking", None))
    named = form.pop("program", None)
    if form:
        raise ProjectError(f"{FORM} has an unknown field {next(iter(form))[:40]!r}; remove it")
    if named is not None and platform != "simulator":
        raise ProjectError(f'a program can\'t use {platform}; in {FORM}, set platform to "simulator", or write a Node')
    modules, program = (_modules(folder), None) if named is None else ({}, _source(folder, named))
    try:
        tests = read_tests(_table(folder, "tests.toml") if "tests.toml" in folder.inside else {}, brief)
    except DslabError as error:
        raise error if isinstance(error, ProjectError) else ProjectError(f"in tests.toml, {error}") from None
    design, design_notes = design_of(folder)
    return Team(brief, platform, (*FLOOR, *OPTIONAL[:reads], *AVAILABLE[:available]), show_name, modules, tests,
                design, (*design_notes, *marking_notes), program)
