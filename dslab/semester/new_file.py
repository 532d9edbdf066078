"""Makes the text of a new semester.toml from the built contents of a course. It needs no sources."""

from __future__ import annotations

import json
from pathlib import Path
from string import Template
from typing import Any

from dslab.common.contents import COURSE_DATA, read_contents, why_outdated
from dslab.common.outputs import OutputError

MODULE = Path(__file__).with_name("module.toml")
_GROUPS = {"exercises": "its notebooks count equally", "builds": "its builds count equally; the parts of each add up"}
_OPTIONS = {  # shown for the first piece of work of each kind
    "exercises": ['# due = "2026-10-30 23:59"', '# worksheet = "worksheets/01.csv"   # from Moodle: has the submission '
                                                "times, and distinguishes students who share a name"],
    "project": ['# teams = "teams.csv"               # columns "student" and "team"; or name the class list'],
    "midterm": ['# strike = ["TEMPLATE:b"]           # to strike out a faulty task, copy its name from parts.csv'],
}


def new_file(folder: Path | None) -> str:
    """Return the file for the course in a folder of notebooks, or for the one that came with the package.

    Raises:
        OutputError: that course is not built, or marks nothing.
    """
    if reason := why_outdated(folder) if folder else why_outdated():
        raise OutputError(reason)
    schedule = read_contents(folder).schedule
    if not schedule or (folder and not _is_schedule_of(folder, schedule)):
        raise OutputError(f"the folder \"{folder or 'notebooks'}\" does not contain a built course: pass --notebooks a "
                          f'folder in which "python -m dslab build" has written {COURSE_DATA.as_posix()}')
    if not schedule["weights"]:
        raise OutputError("this course has no marked work: in course.toml, make some work required and give it a "
                          "weight")
    marked = [work for kind in schedule["weights"] for work in schedule["work"] if work["kind"] == kind]
    lines = []
    if schedule["rescaled"]:
        lines += ["# The weights from course.toml were scaled to add up to 100, and then rounded.", ""]
    for kind, weight in schedule["weights"].items():
        pieces = [work for work in marked if work["kind"] == kind]
        lines += _kind_of_work(kind, weight, pieces, schedule.get("minimum", {}).get(kind))
    return Template(MODULE.read_text("utf-8")).substitute(
        work="\n".join(lines).rstrip(), first=_toml(marked[0]["name"]), last=_toml(marked[-1]["name"]))


def _is_schedule_of(folder: Path, schedule: dict[str, Any]) -> bool:
    """Tell whether it is the folder's own, since `read_contents` falls back on the package's course."""
    try:
        return bool(json.loads((folder / COURSE_DATA).read_bytes())["schedule"] == schedule)
    except (OSError, ValueError, KeyError, TypeError):
        return False


def _kind_of_work(kind: str, weight: float, pieces: list[dict[str, Any]], minimum: float | None) -> list[str]:
    title = kind.capitalize()
    lines = [f"# ---- {title}: {weight:g}% ----", ""]
    if kind in _GROUPS:
        lines += ["[[group]]", f'name = "{title}"', _commented(f"weight = {weight:g}", _GROUPS[kind])]
        if len(pieces) > 2:
            lines.append(_commented(f"# best = {len(pieces) - 1}", "the worst one does not count"))
        lines.append("")
    for work in pieces:
        lines.append(_commented("[[work]]", f"due in week {work['week']}") if work["week"] else "[[work]]")
        lines.append(f"name = {_toml(work['name'])}")
        lines.append(f'group = "{title}"' if kind in _GROUPS else f"weight = {weight:g}")
        lines += _reports(work)
        if minimum:
            lines.append(_commented(f"minimum = {minimum:g}",
                                    "per cent; a student below this fails, as the plan states"))
        elif kind == "final":
            lines.append(_commented("# minimum = 40", "per cent; without it, students might pass on coursework alone"))
        if work is pieces[0]:
            lines += _OPTIONS.get(kind, [])
        lines.append("")
    return lines


def _reports(work: dict[str, Any]) -> list[str]:
    if work["kind"] == "exercises":
        return [f'reports = "reports/{work["name"]}"']
    if work["kind"] == "project":
        return ['reports = "reports/project"']
    if work["kind"] != "builds":
        exams = _commented(f'# assignment = "exams/{work["kind"]}"', "the folder from `exam --out`")
        paper = _commented("# paper = false", "if nobody writes on paper")
        return [f'reports = "reports/{work["kind"]}"', exams, paper]
    lines = []
    for name in work["notebooks"]:
        lines += ["", "[[work.part]]", f'reports = "reports/{name}"']
        if exercises := work["only"].get(name):
            lines.append(_commented(f"exercises = {_toml(exercises)}", "the rest of this notebook does not count"))
    return lines


def _commented(line: str, comment: str) -> str:
    return f"{line:34}  # {comment}"


def _toml(value: str | list[str]) -> str:
    return json.dumps(value, ensure_ascii=False)
