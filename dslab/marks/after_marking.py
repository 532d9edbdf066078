"""Writes the report after marking: each student's points, how hard each question was, and each marker's mean."""

import statistics
from collections import defaultdict
from collections.abc import Iterator
from typing import Any

from dslab.common.outputs import Output, OutputError
from dslab.marks.assignment import total
from dslab.marks.gradebook_rows import Settled
from dslab.marks.holds.doubts import Doubt
from dslab.marks.holds.value import Final, Held
from dslab.marks.items import Item, items_csv, items_of, mean_of
from dslab.marks.platforms.tables import csv_text, no_formula
from dslab.marks.report_pages import TEMPLATES, page_from
from dslab.marks.steps.mark_rows import ADJUSTMENT, PENALTY, rows_of
from dslab.marks.text import visible

PAGE = "after-marking.html"
TABLES = {name: f"after-marking-{name}.csv" for name in ("difficulty", "markers", "students")}
FILES = (PAGE, *TABLES.values())

Questions = dict[str, list[Item]]
Rows = Iterator[list[Any]]  # the first has the headings


def _students(settled: Settled, questions: Questions) -> Rows:
    yield ["student", "name", "total", *questions, "other changes", "lateness"]
    for row in settled.roster.students:
        who, mark = [settled.roster.called(row), settled.roster.person(row)[3]], settled.mark(row)
        hand_in: dict[str, Any] = dict(settled.counted.get(row, ()))
        points = {name: item.counted for name, item in items_of(hand_in).items()}
        lacking = "open" if isinstance(mark, Held) else "not marked"
        cells = [lacking if points.get(name, "") is None else points.get(name, "") for name in questions]
        if isinstance(mark, Final):
            rows = rows_of(hand_in)
            other = total(row.points for row in rows if row.kind == ADJUSTMENT)
            penalty = total(row.points for row in rows if row.kind == PENALTY)
            yield [*who, mark.points, *cells, other or "", penalty or ""]
        elif isinstance(mark, Held):
            yield [*who, "held", *cells, "", ""]
        else:
            yield [*who, "excused" if mark else "nothing graded", *[""] * (len(questions) + 2)]


def _parts(item: Item) -> Iterator[tuple[str, list[float]]]:
    """Yields the title, points and weight of each row of a scheme, or of each check."""
    titles = item.checks[0].get("row_titles", ())
    if len(item.checks) > 1:
        for check in item.checks:
            yield check.get("title", check["id"]), [check["points"], check["max_points"]]
    else:
        for place, earned in enumerate(item.checks[0].get("earned", ())):
            yield titles[place] if titles else "", earned


def _figures(points: list[float], most: float) -> list[Any]:
    share = f"{statistics.fmean(points) / most:.0%}" if points and most else ""
    return [most, mean_of(points), share, len(points)]


def _difficulty(questions: Questions) -> Rows:
    yield ["question", "row", "title", "out of", "mean", "share", "marked", "open"]
    for name, items in questions.items():
        points, first = [item.earned for item in items if item.earned is not None], items[0].checks[0]
        title = first.get("title", "") if len(items[0].checks) == 1 else first.get("page", "")
        title += " (struck out)" * any(item.earned != item.counted for item in items)
        yield [name, "", title, *_figures(points, items[0].most), len(items) - len(points)]
        rows: dict[tuple[int, str, float], list[float]] = defaultdict(list)
        for item in (item for item in items if item.earned is not None):
            for place, (title, (earned, weight)) in enumerate(_parts(item), start=1):
                rows[place, title, weight].append(earned)
        for (place, title, weight), points in sorted(rows.items()):
            yield [name, place, title, *_figures(points, weight), ""]


def _markers(questions: Questions) -> Rows:
    yield ["question", "marker", "answers", "out of", "mean", "mean of the others", "disputed"]
    for name, items in questions.items():
        marks = [(marker, points, "disputed" in check) for item in items for check in item.checks
                 for marker, points in check.get("sums", {}).items()]
        for marker in sorted({marker for marker, _, _ in marks}):
            own = [points for who, points, _ in marks if who == marker]
            others = [points for who, points, _ in marks if who != marker]
            disputed = sum(is_disputed for who, _, is_disputed in marks if who == marker)
            yield [name, marker, len(own), items[0].most, mean_of(own), mean_of(others, ""), disputed]


def write_after_marking(out: Output, assignment: str, settled: Settled) -> list[Doubt]:
    """Writes `FILES`, and renews an exam's questions.csv. Returns a note if it can't, since no mark depends on them."""
    names = {settled.counted[row]["name"] for row in settled.counted.keys() - settled.excused}  # so a team counts once
    hand_ins = [hand_in for name, hand_in in settled.hand_ins.items() if name in names]
    questions: Questions = defaultdict(list)
    for hand_in in hand_ins:
        for name, item in items_of(hand_in).items():
            questions[name].append(item)
    tables = {"difficulty": list(_difficulty(questions)), "markers": list(_markers(questions)),
              "students": list(_students(settled, questions))}
    totals = [row[2] for row in tables["students"][1:]]
    final = [points for points in totals if not isinstance(points, str)]
    page = page_from(TEMPLATES, PAGE, assignment=assignment, tables=tables, files=TABLES, totals=totals, final=final,
                     most=settled.most, median=statistics.median(final or [0]), mean=mean_of(final),
                     unmatched=[name for name, match in settled.matches.items() if not match.rows])
    try:
        out.write(PAGE, page)
        for name, rows in tables.items():
            guarded = ([no_formula(visible(cell)) if isinstance(cell, str) else cell for cell in row] for row in rows)
            out.write(TABLES[name], "\ufeff" + csv_text(guarded))
        if "questions.csv" in out.record.files:
            out.write("questions.csv", items_csv(hand_ins))
    except OutputError as error:
        return [Doubt("output", (), f"{PAGE} or one of its tables is not up to date ({error}).")]
    return []
