"""Keeps the facts behind a work's adjustments when the work is renamed. A shared record files them under its name."""

from __future__ import annotations

from dslab.marks.decisions.decider import Decider
from dslab.marks.decisions.facts import Marks
from dslab.marks.decisions.sheet import Sheet
from dslab.marks.platforms.headings import key
from dslab.semester.plan import Plan, Source, name_in_sheet, quoted


def follow_renaming(source: Source, sheet: Sheet, name: str) -> None:
    """Move what a sheet has under the source's `renamed_from` to its present name."""
    earlier = source.section.text("renamed_from")
    if name and earlier in sheet.record and name not in sheet.record:
        sheet.record[name] = sheet.record.pop(earlier)
        for row in sheet.rows:
            if key(row["work"]) == key(earlier):
                row.cells["work"] = name


def refuse_renaming(plan: Plan, source: Source, decider: Decider, marks: Marks) -> None:
    """Raise GradebookError if a new name has adjustments, and so had a name that the file no longer uses."""
    record = decider.sheet.record
    if not decider.work or decider.work in record or source.section.values.get("renamed_from") == "":
        return
    if not any("adjustments" in notes for notes in decider.to_store(marks).values()):
        return
    in_use = {name_in_sheet(part, work) for work in plan.sittings for part in work.sources}
    gone = [name for name in sorted(record.keys() - in_use) if name]
    if adjusted := [name for name in gone if any("adjustments" in notes for notes in record[name].values())]:
        lines = " or ".join(f"renamed_from = {quoted(name)}" for name in adjusted)
        raise source.section.error(
            f"adjustments were made under a name that the file no longer has; if you have renamed this work, add "
            f'{lines} to its entry, or else renamed_from = ""'
        )
