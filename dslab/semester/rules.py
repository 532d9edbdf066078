"""Joins the rules that semester.toml has for a folder of reports with those that an earlier edition saved there.

The file's rules are read afresh and never remembered, so one that is deleted there is gone.
"""

from __future__ import annotations

from copy import deepcopy

from dslab.marks.export_record import Export, Kept
from dslab.marks.holds.doubts import Doubt
from dslab.marks.platforms.headings import key
from dslab.marks.platforms.times import time_text
from dslab.marks.text import points_text
from dslab.semester.plan import Source


def _values(source: Source) -> dict[str, str | float]:
    """Return the file's rules that have one value, by their names in `Kept`."""
    values: dict[str, str | float | None] = {
        "due": time_text(source.due) if source.due else None,
        "time_zone": source.time_zone or None,
        "late_penalty": None if source.late_penalty is None else float(source.late_penalty),
        "grace_minutes": None if source.grace is None else float(source.grace),
        "attempt": source.section.text("attempt", "last", "best") or None,
        "rows_for": source.section.text("rows_for") or None,
        "struck": source.section.text("struck", "full", "average") or None,
    }
    return {name: value for name, value in values.items() if value is not None}


def _shown(value: object) -> str:
    return value if isinstance(value, str) else points_text(value)


def join_rules(source: Source, export: Export) -> list[Doubt]:
    """Set `export.rules`, and return information. The file's values win; tables and struck-out questions add up."""
    section, doubts = source.section, []
    export.start_rules()
    rules = export.rules
    for what in section.texts("drop"):
        export.drop(what)
    doubts += _on_remembered(source, export)
    if source.due and source.late_penalty is None and rules.late_penalty is None:
        raise section.error(
            "`due` requires a `late_penalty`, the percentage of the maximum deducted per day or part of a day; add one"
        )
    for name, value in _values(source).items():
        if (given := getattr(rules, name)) not in (value, getattr(Kept, name)):
            detail = (
                f"`{name.removesuffix('_minutes')}` is {_shown(value)} in the file, but was {_shown(given)} in an "
                "earlier export; the file takes precedence."
            )
            doubts.append(Doubt("rule", (), detail))
        setattr(rules, name, value)
    if not rules.due and (source.late_penalty or source.grace or "extensions" in section):
        raise section.error("`late_penalty`, `grace` and `extensions` require a `due` date; add one")
    rules.strike = list({key(question): question for question in (*rules.strike, *section.texts("strike"))}.values())
    for tables, name in ((rules.marks, "marks"), (rules.extensions, "extensions")):
        for path in section.paths(name):
            export.give(tables, path)
    return doubts


def _on_remembered(source: Source, export: Export) -> list[Doubt]:
    """Name the saved rules that the file neither has nor cancels."""
    rest = not_in_file(export.rules, source, export)
    named = {path.resolve() for name in ("marks", "extensions") for path in source.section.paths(name)}
    for tables in (rest.marks, rest.extensions):
        tables[:] = [table for table in tables if (export.folder / table["source"]).resolve() not in named]
    return export.on_remembered(rest, source.section.folder)


def not_in_file(rules: Kept, source: Source, export: Export) -> Kept:
    """Return the rules that the file does not have itself. Only these are remembered."""
    rest, struck = deepcopy(rules), set(map(key, source.section.texts("strike")))
    for name in _values(source):
        setattr(rest, name, getattr(Kept, name))
    rest.strike = [question for question in rest.strike if key(question) not in struck]
    for tables, name in ((rest.marks, "marks"), (rest.extensions, "extensions")):
        for path in source.section.paths(name):
            if "read" in (table := export.give(tables, path)):  # an older one stays, to be read as it was then
                tables.remove(table)
    return rest
