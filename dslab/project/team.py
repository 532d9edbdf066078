"""A team's folder: its form, its code and its tests, read as data. Nothing in it runs here."""

from __future__ import annotations

import tomllib
from collections.abc import Iterator, Sequence
from itertools import islice
from pathlib import Path
from typing import Any, NamedTuple

from dslab.project.briefs import BRIEFS, Brief
from dslab.project.faults import Scenario
from dslab.project.guarantees import AVAILABLE, FLOOR, OPTIONAL
from dslab.project.own_tests import read_tests
from dslab.sim import DslabError

FORM = "claims.toml"
PLATFORMS = ("simulator", "zookeeper", "kafka")
LARGEST, MOST_FILES, DEEPEST = 200_000, 30, 5  # bytes of one file; Python files; packages inside each other


class ProjectError(DslabError):
    """A project can't be judged; the text is one sentence."""


class Team(NamedTuple):
    """A project.

    Attributes:
        stated: all guarantees that it has to keep, with those that every service has and those that follow.
        show_name: the class page may name the team.
        modules: the text of each Python file, by the name that imports it.
        design: the written half.
    """

    brief: Brief
    platform: str
    stated: tuple[str, ...]
    show_name: bool
    modules: dict[str, str]
    tests: list[Scenario]
    design: str


def _text(path: Path) -> str:
    try:
        if path.is_symlink() or not path.is_file():
            raise ProjectError(f"there is no ordinary file {path.name}; put it into the project's folder")
        if path.stat().st_size > LARGEST:
            raise ProjectError(f"{path.name} has more than {LARGEST // 1000} kB; make it smaller")
        return path.read_text("utf-8-sig")
    except (OSError, UnicodeDecodeError):
        raise ProjectError(f"{path.name} can't be read; save it as UTF-8 text") from None


def _table(path: Path) -> dict[str, Any]:
    try:
        return tomllib.loads(_text(path))
    except (tomllib.TOMLDecodeError, RecursionError) as error:
        raise ProjectError(f"{path.name} has a mistake, such as missing quotes: {error}") from None


def _chosen(form: dict[str, Any], field: str, choices: Sequence[Any]) -> Any:
    value = form.pop(field, None)
    if not any(value == one and type(value) is type(one) for one in choices):
        listed = " or ".join(f'"{one}"' if isinstance(one, str) else str(one).lower() for one in choices)
        raise ProjectError(f"in {FORM}, set {field} to {listed}")
    return value


def _python_files(folder: Path, package: tuple[str, ...] = ()) -> Iterator[tuple[str, Path]]:
    """Each by the name that imports it. Virtual environments and links to folders are left out."""
    for path in sorted(folder.iterdir()):
        if path.suffix == ".py" and path.stem.isidentifier() and (package or path.stem != "__init__"):
            yield ".".join((*package, path.stem)).removesuffix(".__init__"), path
        elif path.name.isidentifier() and path.is_dir() and not path.is_symlink() and len(package) < DEEPEST:
            yield from () if (path / "pyvenv.cfg").exists() else _python_files(path, (*package, path.name))


def read_team(folder: Path) -> Team:
    """The project in a folder.

    Raises:
        ProjectError: a file is missing, or is not what it must be.
    """
    form = _table(folder / FORM)
    brief, platform = BRIEFS[_chosen(form, "service", list(BRIEFS))], _chosen(form, "platform", PLATFORMS)
    reads = ["any", *OPTIONAL].index(_chosen(form, "reads", ["any", *OPTIONAL]))
    available = AVAILABLE.index(_chosen(form, "available", AVAILABLE)) + 1
    show_name = _chosen(form, "show_name", [False, True])
    if form:
        raise ProjectError(f"{FORM} has the unknown field {next(iter(form))[:40]!r}; remove it")
    files = dict(islice(_python_files(folder), MOST_FILES + 1)) | {"service": folder / "service.py"}
    if len(files) > MOST_FILES:
        raise ProjectError(f"there are more than {MOST_FILES} Python files; remove those that the service does not use")
    try:
        tests = read_tests(_table(folder / "tests.toml") if (folder / "tests.toml").exists() else {}, brief)
    except DslabError as error:
        raise error if isinstance(error, ProjectError) else ProjectError(f"in tests.toml, {error}") from None
    design = _text(folder / "design.md") if (folder / "design.md").exists() else ""
    return Team(brief, platform, (*FLOOR, *OPTIONAL[:reads], *AVAILABLE[:available]), show_name,
                {name: _text(file) for name, file in files.items()}, tests, design)
