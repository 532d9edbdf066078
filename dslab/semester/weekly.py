"""What semester.toml says about one notebook, in the terms of `gradebook`."""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path

from dslab.marks.platforms.roster import Roster
from dslab.marks.platforms.tables import Rows
from dslab.marks.text import some
from dslab.outputs import is_same, record_of
from dslab.semester.people import Class
from dslab.semester.plan import Plan, Source, Work, read_plan


@dataclass
class Week:
    """One notebook's share of the semester. `files` are all that it names, and `flags` are for `gradebook`."""

    reports: Path
    column: str
    plan: Plan | None = None
    counted: tuple[Work, Source] | None = None
    worksheet: Path | None = None
    assignment: Path | None = None
    files: list[Path] = field(default_factory=list)
    flags: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)


def plain_name(text: str) -> str:
    """Return "build-raft" also for "Build_Raft" and "workshops/build-raft.ipynb"."""
    return Path(text).name.lower().removesuffix(".ipynb").replace("_", "-")


def read_week(file: Path, name: str, out: Path | None) -> Week:
    """Find a notebook in the file, without opening any table. Raises GradebookError."""
    plan = read_plan(file, check_paths=False)
    week = Week(out or file.parent / "reports" / name, name, plan)
    week.files = [*plan.section.paths("class"), *plan.section.paths("gradebook")]
    sources = [(work, source) for work in plan.sittings for source in work.sources if "reports" in source.section]
    found = [(work, source) for work, source in sources if out and is_same(source.path, out)]
    found = found or [(work, source) for work, source in sources if _is_for(source, name)]
    if not found:
        week.notes.append(f"{file} has no work or folder called {name}, so no deadline; --out can name a work's folder")
        return week
    if len(folders := {str(source.path) for _, source in found}) > 1:
        raise plan.section.error(f"{name} has the folders {some(sorted(folders))}; choose one with --out")
    work, source = found[0]
    week.reports, week.worksheet = out or source.path, source.section.path("worksheet")
    week.assignment = source.section.path("assignment")
    if week.assignment and not _is_for(source, name):
        raise source.section.error(f"{source.path} is for {week.assignment}, and not for {name}; give another --out")
    if len(found) > 1:  # an export's rules would hold for all of them
        week.notes.append(f"several pieces of work share {source.path}, so only `semester` applies their rules")
        return week
    week.counted, week.flags = (work, source), _flags(source)
    week.column = work.name if len(work.sources) == 1 else source.name
    week.files += [*source.section.paths("marks"), *source.section.paths("extensions")]
    if isinstance(work.section.values.get("teams"), str):
        week.files += work.section.paths("teams")
    later = {
        f"`{rule}`"
        for rule in ("teams", "owners", "exercises", "drop")
        if rule in work.section or rule in source.section
    }
    if any(work in decision.works and decision.kind not in ("until", "days") for decision in plan.decisions):
        later.add("excuses and adjustments")
    if later:
        week.notes.append(f"these points leave out what only `semester` applies: {', '.join(sorted(later))}")
    return week


def _is_for(source: Source, name: str) -> bool:
    record = record_of(source.path)
    names = [source.name, source.path.name, source.section.text("assignment"), record.of if record else ""]
    return name in map(plain_name, filter(None, names))


def _flags(source: Source) -> list[str]:
    section = source.section
    flags = [f"--due={source.due.isoformat(' ', 'minutes')}"] if source.due else []
    numbers = {"late-penalty": source.late_penalty, "grace": source.grace}
    flags += [f"--{name}={float(value):g}" for name, value in numbers.items() if value is not None]
    for name, choices in (("attempt", ("last", "best")), ("struck", ("full", "average")), ("rows_for", ())):
        if text := section.text(name, *choices):
            flags.append(f"--{name.replace('_', '-')}={text}")
    flags += [f"--strike={question}" for question in section.texts("strike")]
    return flags + [f"--{name}={path}" for name in ("marks", "extensions") for path in section.paths(name)]


def extension_rows(week: Week, book: Roster) -> Rows:
    """Return a student, "until" and "extra days" for each [[extension]]. Students are called as in `book`."""
    if not week.plan or not week.counted:
        return []
    (work, source), course, rows = week.counted, Class(week.plan.section), []
    people = course.for_assignment(book, course.teams(work.section))
    called = {student: book.called(row) for row, student in course.rows_of(book).items()}
    for decision in week.plan.decisions:
        if work not in decision.works or decision.kind not in ("until", "days"):
            continue
        until = decision.section.time("until")
        if len(work.sources) > 1 and (not source.due or (until and until.timestamp() < source.due.timestamp())):
            continue  # it is for another part
        students = [course.people.one(name, decision.section) for name in decision.section.texts("student")]
        students += [row for team in decision.section.texts("team") for row in people.find([team], ["group"])]
        if not students or not called.keys() >= set(students):
            week.notes.append(f"{decision.section.where}: the gradebook lacks whom it names; check the spelling")
        cells = [until.isoformat(" "), ""] if until else ["", f"{float(decision.amount):g}"]
        rows += [[called[student], *cells] for student in students if student in called]
    return rows
