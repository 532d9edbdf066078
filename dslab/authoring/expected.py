"""Reads which problems and readings a part.toml expects of every student, and marks them in the part's cells."""

from __future__ import annotations

import re
from dataclasses import replace

from dslab.authoring.cells import SourceCell
from dslab.authoring.settings import Settings
from dslab.sim.wording import count, listed

PROBLEM = re.compile(r"^\*\*Problem (\d+)(?: \((\d+) marks?)?", re.MULTILINE)
_MOST_PAGES = 1000


def expected_problems(settings: Settings) -> list[int] | None:
    """Return the numbers of the expected problems; None if the part makes no choice."""
    numbers: list[int] | None = settings.get("expected_problems", list)
    if any(type(number) is not int for number in numbers or ()):
        raise settings.error("expected_problems", "`expected_problems` is not a list of numbers: write it as [1, 3]")
    return numbers


def expected_reading(settings: Settings) -> dict[str, int]:
    """Return the number of pages of each expected reading."""
    readings: dict[str, int] = settings.get("expected_reading", dict, {})
    for title, pages in readings.items():
        if type(pages) is not int or not 1 <= pages <= _MOST_PAGES:
            remedy = f"write a whole number from 1 to {_MOST_PAGES}"
            raise settings.error("expected_reading", f'"{title}" cannot have {pages!r} pages: {remedy}')
    return readings


def problem_number(cell: SourceCell) -> int | None:
    """Return the number of the problem that begins in a cell, unless it is reserved for exams."""
    found = PROBLEM.search(cell.text)
    return int(found[1]) if found and "problem" in cell.tags and "solution" not in cell.tags else None


def mark_expected(cell: SourceCell, settings: Settings) -> SourceCell:
    """Add "expected" to the label of such a problem, and name the expected reading below the heading "Reading"."""
    if problem_number(cell) in (expected_problems(settings) or ()):
        return replace(cell, text=PROBLEM.sub(r"\g<0>, expected", cell.text, count=1))
    if "reading" not in cell.tags or "expected_reading" not in settings.values:
        return cell
    titles = [f"{title} (about {count(pages, 'page')})" for title, pages in expected_reading(settings).items()]
    note = f"**Expected:** {listed(titles)}. All other reading is optional." if titles else "This reading is optional."
    heading = re.match(r"#+ .*\n*", cell.text)
    start = heading.end() if heading else 0
    return replace(cell, text=f"{cell.text[:start].strip()}\n\n{note}\n\n{cell.text[start:]}".strip())
