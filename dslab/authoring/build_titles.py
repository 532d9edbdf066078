"""Labels the workshops that count, as in "Build 1a", from the [[build]] tables of course.toml."""

from __future__ import annotations

import math
import re
from dataclasses import replace
from string import ascii_lowercase

from dslab.authoring.cells import Source
from dslab.authoring.course import Course
from dslab.authoring.folders import notebook_name
from dslab.authoring.quiz import quizzed_notebooks
from dslab.authoring.settings import Settings
from dslab.sim.wording import listed

PLACEHOLDER = "<!-- what counts -->"


def build_labels(course: Course) -> dict[str, str]:
    """Return the label of each workshop in a build, in their order: {"build-raft": "Build 1a", ...}.

    Only what the course has is counted. A build of one notebook has no letter.
    """
    present = {notebook_name(path) for path in course.sources}
    builds = [
        [name for name in table.names("notebooks") if name in present] for table in course.settings.tables("build")
    ]
    labels = {}
    for number, notebooks in enumerate(filter(None, builds), start=1):
        has_letters = 1 < len(notebooks) <= len(ascii_lowercase)
        for place, name in enumerate(notebooks):
            labels[name] = f"Build {number}{ascii_lowercase[place] if has_letters else ''}"
    return labels


def with_build_title(source: Source, course: Course) -> Source:
    """If the first cell has the placeholder, say there what counts, and put the label before the title."""
    if not source.cells or PLACEHOLDER not in source.cells[0].text:
        return source
    text, notice = source.cells[0].text, ""
    if label := build_labels(course).get(source.name):
        build = next(table for table in course.settings.tables("build") if source.name in table.names("notebooks"))
        text = re.sub(r"(?m)^# ", f"# {label}: ", text, count=1)
        notice = f"**{label} is graded.** {_describe_points(source, build)}"
        if share := _unscaled_share(course, "builds"):
            notice += f" In total, build work is worth {share:g}% of your final mark."
        if source.name in quizzed_notebooks(course):
            share = _unscaled_share(course, "quiz")
            worth = f", which is worth another {share:g}%," if share else ""
            notice += f" A supervised quiz{worth} will ask about the code that you hand in here."
    first = replace(source.cells[0], text=text.replace(PLACEHOLDER, notice))
    return replace(source, cells=(first, *source.cells[1:]))


def _describe_points(source: Source, build: Settings) -> str:
    """Say how many points of a notebook count in its build. `read_builds` reports mistakes in `only`."""
    mark = f'the mark for "{build.get("name", str, "")}"'
    only = build.get("only", dict, {}).get(source.name)
    exercises = [name for name in source.exercises if isinstance(only, list) and name in only]
    if not exercises:
        return f"Its {source.points:g} points count towards {mark}."
    counted = replace(source, cells=tuple(cell for cell in source.cells if cell.exercise in exercises))
    titles = []
    for exercise in exercises:
        task = "\n".join(cell.text for cell in counted.cells if cell.exercise == exercise)
        heading = re.search(r"(?m)^### Exercise: (.+) \(\d+ minutes\)", task)
        titles.append(f'"{heading[1] if heading else exercise}"')
    return f"Only the {counted.points:g} points for {listed(titles)} count towards {mark}."


def _unscaled_share(course: Course, work: str) -> float:
    """Return the work's per cent in [weights], or 0 if `Schedule`, which reads every section, may rescale it."""
    notebooks = {notebook_name(path) for path in course.sources}
    taught = {part.section for part in course.parts.values() if not part.elective}
    covers = {table.values["name"]: table.values.get("covers") for table in course.settings.tables("section")}
    is_present = {"builds": True, "exercises": bool(taught), "project": "08-design-project" in notebooks}
    is_present["quiz"] = bool(quizzed_notebooks(course))
    for kind, exam, last_section in (("midterm", "09-midterm", "03"), ("final", "10-final", "99")):
        usual = [section for section in taught if section[:2] <= last_section]
        covered = stated if isinstance(stated := covers.get(exam), list) else usual
        is_present[kind] = exam in notebooks and any(section in covered for section in taught)
    weights = course.settings.table("weights")
    total = sum(weights.get(kind, float, 0) for kind, present in is_present.items() if present)
    return float(weights.get(work, float, 0)) if math.isclose(total, 100) else 0
