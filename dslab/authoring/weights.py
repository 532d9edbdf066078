"""Reads what course.toml says about marked work: its builds, weights and hours."""

from __future__ import annotations

import math
from collections.abc import Collection
from dataclasses import dataclass

from dslab.authoring.course import Course
from dslab.authoring.folders import is_workshop, notebook_name
from dslab.authoring.settings import Settings
from dslab.authoring.source import read_source
from dslab.marks.platforms.headings import key

_WEIGHTS = {"exercises": 10, "builds": 25, "project": 20, "midterm": 15, "final": 30}
_KINDS = ("exercises", "builds", "quiz", "project", "midterm", "final")  # only a course that asks for it has a quiz
_HOURS = {"lectures": 2, "quiz": 3, "project": 28, "midterm": 7.5, "final": 8.5}
_FIXED_HOURS = ("lesson", "notes", "build")  # computed, unless course.toml has them
_MINUTES = {"slide": 1.75, "hundred_words": 1, "lab": 3, "exercise": 1, "proof": 10, "mark": 2.1, "paper_page": 10,
            "written_page": 90}


@dataclass(frozen=True)
class Build:
    """Workshops that get one mark together.

    Attributes:
        notebooks, omitted: those of them that the course has, and the others.
        only: the exercises that count, for each notebook that does not count whole.
    """

    name: str
    notebooks: list[str]
    omitted: list[str]
    only: dict[str, list[str]]
    settings: Settings


def read_builds(course: Course) -> list[Build]:
    """Return every [[build]], even if the course has none of its notebooks."""
    paths = {notebook_name(path): path for path in course.sources + course.omitted}
    workshops = [name for name, path in paths.items() if is_workshop(path)]
    kinds = [*_WEIGHTS, *read_weights(course)]
    builds: list[Build] = []
    for table in course.settings.tables("build"):
        table.allow_in_course("name", "notebooks", "only")
        name, notebooks = table.get("name", str, ""), table.names("notebooks", workshops, "workshop")
        if not key(name) or not notebooks:
            raise table.error("build", "this build is incomplete: give it a `name`, and list its workshops in "
                                       "`notebooks`")
        if name in workshops or key(name) in map(key, [*kinds, *(paths.keys() - workshops),
                                                       *(build.name for build in builds)]):
            raise table.error("name", f'the name "{name}" is already used for other work: rename the build')
        for build in builds:
            if shared := [notebook for notebook in notebooks if notebook in build.notebooks]:
                raise table.error(shared[0], f'"{shared[0]}" already counts towards "{build.name}": remove one of the '
                                             "entries")
        chosen = [notebook for notebook in notebooks if paths[notebook] in course.sources]
        limits = Settings(table.path, table.source, table.get("only", dict, {}), table.line_of("only"))
        limits.allow(*workshops)
        only = {}
        for notebook in chosen:
            if notebook in limits.values:
                exercises = read_source(paths[notebook], course).exercises
                only[notebook] = limits.names(notebook, exercises, f"exercise of {notebook}")
                if not only[notebook]:
                    raise limits.error(notebook, f'no exercise in "{notebook}" counts: remove it from `notebooks`')
        builds.append(Build(name, chosen, [notebook for notebook in notebooks if notebook not in chosen], only, table))
    return builds


def read_weights(course: Course) -> dict[str, float]:
    """Return the weight of each kind of work as it is written. A course without [weights] has the usual ones."""
    table = course.settings.table("weights")
    return _numbers(table, _KINDS, least=1) or dict(_WEIGHTS)


def read_minimum(course: Course) -> dict[str, float]:
    """Return the percentage that a student needs in an exam to pass the course, for the exams that state one."""
    return _numbers(course.settings.table("minimum"), ("midterm", "final"), least=1)


def read_hours(course: Course) -> dict[str, float]:
    """Return the hours that the course sets, and does not compute."""
    return {**_HOURS, **_numbers(course.settings.table("hours"), [*_HOURS, *_FIXED_HOURS], least=0.01)}


def read_minutes(course: Course) -> dict[str, float]:
    """Return the rates from which a student's other hours are computed."""
    return {**_MINUTES, **_numbers(course.settings.table("minutes"), _MINUTES, least=0.01, most=600)}


def _numbers(table: Settings, names: Collection[str], least: float, most: int = 100) -> dict[str, float]:
    table.allow_in_course(*names)
    numbers = {name: table.get(name, float) for name in names if name in table.values}
    for name, number in numbers.items():
        if number != 0 and not least <= number <= most:
            raise table.error(name, f"`{name}` cannot be {number}: write 0, or a number from {least} to {most}")
    return numbers


def rescale(weights: dict[str, float]) -> dict[str, float]:
    """Scale positive weights to a sum of 100, and round them by the method of the largest remainder."""
    total = sum(weights.values())
    if not weights or math.isclose(total, 100):
        return weights
    steps = 1 if min(weights.values()) >= total / 100 else 10  # to one per cent, so that no weight becomes 0
    exact = {kind: 100 * steps * weight / total for kind, weight in weights.items()}
    shares = {kind: math.floor(share) for kind, share in exact.items()}
    by_remainder = sorted(shares, key=lambda kind: shares[kind] - exact[kind])
    for kind in by_remainder[:100 * steps - sum(shares.values())]:
        shares[kind] += 1
    return {kind: share / steps for kind, share in shares.items()}
