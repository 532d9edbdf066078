"""Says how a course's marks differ from those of its last build, and from what course.toml seems to promise."""

from __future__ import annotations

from collections.abc import Iterator

from dslab.authoring.cells import BuildError
from dslab.authoring.course import Course
from dslab.authoring.folders import notebook_name
from dslab.authoring.schedule import Schedule, Work
from dslab.authoring.weights import read_weights
from dslab.common.contents import Contents, contents_in
from dslab.sim.wording import listed


def mark_warnings(course: Course) -> list[str]:
    """Return the sentences with which a build begins. Call it before the course's data files are renewed."""
    if not course.settings.values:
        return []
    schedule, before = Schedule(course), contents_in(course.folder)
    changes = _changes(before, schedule) if before else ()
    return [*changes, *map(str, _omitted_work(schedule))]


def _changes(before: Contents, schedule: Schedule) -> Iterator[str]:
    if figures := _differences(before.schedule["weights"], schedule.weights):
        yield f"the weights have changed since the last build: {figures}"
    earlier = [Work(**work) for work in before.schedule["work"]]
    if figures := _differences(_shares(earlier, before.schedule["weights"]), _shares(schedule.work, schedule.weights)):
        yield f"the weights of the marked work have changed since the last build: {figures}"
    marked = {work.name: work for work in schedule.work if work.kind in schedule.weights}
    dropped = [
        name
        for work in earlier
        if work.name in marked
        for name in work.notebooks
        if name not in marked[work.name].notebooks
    ]
    required = {(notebook_name(part.path), part.number) for part in schedule.required}
    dropped += [
        part.number
        for notebook in before.notebooks
        if notebook.name in marked
        for part in notebook.parts
        if part.number and part.exercises and not part.elective and (notebook.name, part.number) not in required
    ]
    if dropped:
        yield (
            f"the exercises of {listed(dropped)} are no longer marked, so the remaining exercises in that mark carry "
            "more weight"
        )


def _shares(pieces: list[Work], weights: dict[str, float]) -> dict[str, float]:
    """Return the per cent of each section and each build. The pieces of one kind count equally."""
    kinds = [work.kind for work in pieces]
    return {
        f'"{work.name}"': round(weights.get(work.kind, 0) / kinds.count(work.kind), 2)
        for work in pieces
        if work.kind in ("exercises", "builds")
    }


def _differences(old: dict[str, float], new: dict[str, float]) -> str:
    return ", ".join(
        f"{name} from {old.get(name, 0):g} % to {new.get(name, 0):g} %"
        for name in old | new
        if old.get(name, 0) != new.get(name, 0)
    )


def _omitted_work(schedule: Schedule) -> Iterator[BuildError]:
    """Report marked work that course.toml both names and omits, at every build until the file agrees with itself."""
    for build in schedule.builds:
        if not build.notebooks:
            yield build.settings.error(
                "notebooks",
                f'the build "{build.name}" is not marked, because `workshops` omits {listed(build.omitted)}: add what '
                "is missing to `workshops`, or remove this [[build]]",
            )
    table, stated = schedule.course.settings.table("weights"), read_weights(schedule.course)
    if lacking := [kind for kind in table.values if stated[kind] and kind not in schedule.weights]:
        yield table.error(
            lacking[0],
            f"the course has no {' or '.join(lacking)}, so the weights are scaled "
            f"({_differences(stated, schedule.weights)}): set the weights you want explicitly",
        )
