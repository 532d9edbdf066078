"""Finds the decisions about each source of the semester file, and what an earlier edition has left to convert."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator

from dslab.marks.conversion.confirm_lines import ConvertingDecider
from dslab.marks.decisions.decider import Decider
from dslab.marks.decisions.sheet import FILE, RECORD, Sheet
from dslab.marks.export_record import Export
from dslab.marks.holds.doubt_kinds import TOTAL
from dslab.marks.holds.doubts import Doubt
from dslab.marks.identity.history import History
from dslab.marks.platforms.headings import key
from dslab.marks.text import visible
from dslab.semester.people import Class, People
from dslab.semester.plan import Plan, Source, Work, name_in_sheet
from dslab.semester.renamed_work import follow_renaming

LAST_RUN = "last-run.json"


def for_reports(source: Source, work: Work, course: Class, people: People, export: Export) -> Decider:
    """Return the decisions in a folder of reports."""
    sheet = course.sheets.get(source.path.resolve()) or export.sheet
    course.sheets[source.path.resolve()] = sheet
    export.sheet = sheet
    name = name_in_sheet(source, work) if course.is_shared(source.path) else ""
    follow_renaming(source, sheet, name)
    if sheet.has_record:
        return Decider(sheet, name, people, export.history)
    return ConvertingDecider(sheet, name, people, export.history, export.last, _confirmed(source, course, people))


def for_table(source: Source, work: Work, course: Class, people: People) -> Decider:
    """Return the decisions about work in a `table`, which stand beside the semester file."""
    path = source.section.folder / FILE
    if path not in course.sheets:
        course.sheets[path] = Sheet(path, course.out and course.out / RECORD)
    sheet = course.sheets[path]
    follow_renaming(source, sheet, name_in_sheet(source, work))
    history = History()
    history.add_class(course.ever_listed())
    has_earlier_marks = bool(course.out and (course.out / LAST_RUN).exists())
    has_only_confirm_lines = bool(source.confirmations) and not path.exists()
    name = name_in_sheet(source, work)
    if sheet.has_record or not (has_earlier_marks or has_only_confirm_lines):
        return Decider(sheet, name, people, history)
    return ConvertingDecider(sheet, name, people, history, {}, _confirmed(source, course, people))


def _confirmed(source: Source, course: Class, people: People) -> dict[str, set[int]]:
    confirmed = defaultdict(set)
    for line in source.confirmations:
        confirmed[line.kind].update(course.confirmed(line, people))
    return confirmed


def on_confirm_lines(source: Source, decider: Decider) -> Iterator[Doubt]:
    """Yield a note on the lines that have no effect any more."""
    kinds = sorted({line.kind for line in source.confirmations if line.kind != "canvas-late" or line.students})
    if kinds:
        lines = ", ".join(f"`confirm.{kind}`" for kind in kinds)
        if isinstance(decider, ConvertingDecider):
            detail = f"{FILE} takes the place of {lines}, which you can delete once `semester` has run."
        else:
            detail = f"{lines}: no longer read; decide in {FILE} instead."
        yield Doubt("rule", (), detail)


def check_works(plan: Plan, course: Class) -> None:
    """Raise GradebookError for a decision in a shared sheet that names none of its pieces of work."""
    names = defaultdict(set)
    for work in plan.sittings:
        for source in work.sources:
            place = source.section.folder / FILE if "table" in source.section else source.path.resolve()
            names[place].add(name_in_sheet(source, work))
    for place, sheet in course.sheets.items():
        is_shared = place.name == FILE or len(names[place]) > 1
        if not is_shared:
            continue
        known = set(map(key, names[place]))
        if len(names[place]) == 1:
            known.add("")
        for row in sheet.rows:
            # A decision about an attempt may be for all work in the folder, whereas a total cannot.
            needs_work = row["work"] or key(row["question"]) == TOTAL
            if row["decision"] and needs_work and key(row["work"]) not in known:
                choices = visible(" or ".join(f'"{name}"' for name in sorted(names[place])))
                raise plan.section.error(f"{row.where} does not name its work; write {choices} under `work`")
