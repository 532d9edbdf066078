"""Writes the front page of a folder of reports. It names the whole class, so no student's page links to it."""

import html
import json
import os
import re
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import count
from pathlib import Path
from typing import Any

from dslab.marks.export_record import COPIES, Export
from dslab.marks.file_names import file_names
from dslab.marks.gradebook_rows import Settled
from dslab.marks.identity.display_names import DisplayNames
from dslab.marks.marking.answers import answers_in
from dslab.marks.overrides import has_points
from dslab.marks.platforms.canvas_names import ANONYMOUS, ANONYMOUS_ADVICE
from dslab.marks.platforms.class_list import is_test_student
from dslab.marks.platforms.feedback import MOODLE_ORDER, PLATFORMS, can_return_in_canvas
from dslab.marks.platforms.origins import origins
from dslab.marks.platforms.tables import GradebookError, read_rows
from dslab.marks.report_pages import TEMPLATES, page_from
from dslab.marks.results import MACHINE, by_hand, unmarked, waiting_for_python
from dslab.marks.text import some, visible
from dslab.outputs import Output, record_of

HandIns = Sequence[Mapping[str, Any]]
Data = dict[str, Any]

SMALLEST_CLASS = 4  # in a smaller one, it says little about a check that all fail it
RARELY_PASSED = 0.1  # as a share of the class


def front_page_in(reports: Path) -> Path:
    """Returns the path of the front page: index.html, or index-2.html if that is the lecturer's own file."""
    record = record_of(reports)
    paths = (reports / ("index.html" if number == 1 else f"index-{number}.html") for number in count(1))
    return next(path for path in paths if (record and path.name in record.files) or not os.path.lexists(path))


def count_unmarked(hand_in: Data) -> int:
    """Returns how many written answers lack a mark. An answer with several rows in its scheme counts once."""
    if not (open_ids := set(unmarked(hand_in))):
        return 0
    return sum(any(check["id"] in open_ids for check in answer.checks) for answer in answers_in(hand_in))


def _state(hand_in: Data) -> str:
    if hand_in.get("excused"):
        return "excused"
    if "replaced_by" in hand_in:
        return "does not count"
    if "points" not in hand_in or waiting_for_python(hand_in):
        return "waiting"
    if has_points(hand_in):
        return "graded"
    if hand_in["problem"].startswith(MACHINE):
        return "waiting"
    return "no hand-in" if "on_paper" in hand_in else "not graded"


def _rows(
    folder: Path, hand_ins: HandIns, waiting: HandIns, settled: Settled | None, names: DisplayNames
) -> Iterator[Data]:
    """Yields what the page says of each hand-in, and then of each student who has none."""
    files = file_names([hand_in["name"] for hand_in in hand_ins], folder)
    sources, claimed = origins([*hand_ins, *waiting]), set[int]()
    for hand_in in map(dict, [*hand_ins, *waiting]):
        name, origin = hand_in["name"], sources[hand_in["name"]]
        row = hand_in | {"state": _state(hand_in), "label": names.of_hand_in[name], "student": origin.student}
        if name in files and (folder / "students" / f"{files[name]}.html").is_file():
            row["page"] = f"students/{files[name]}.html"
        if row["state"] not in ("excused", "does not count"):
            row["to_mark"] = count_unmarked(hand_in)
        if row["state"] == "not graded" and origin.platform == "canvas":
            row["lacks_feedback"] = not can_return_in_canvas(hand_in)
        if settled:
            match = settled.matches.get(name) or settled.roster.match(hand_in, origin)
            claimed.update(match.rows)
            is_left_out = row["state"] == "graded" and settled.counted.keys().isdisjoint(match.rows)
            row["is_unknown"] = is_left_out or not (match.rows and match.clear)
            if not row["is_unknown"]:
                row["student"] = str(match.rows)
            elif ANONYMOUS.search(name):  # nobody can rename these after their students
                row |= {"is_unknown": False, "is_anonymous": True}
            if any(is_test_student(settled.roster, place) for place in match.rows):
                row |= {"state": "does not count", "to_mark": 0, "is_unknown": False}
        yield row
    if settled:
        for place in sorted(set(settled.roster.students) - claimed):
            if is_test_student(settled.roster, place):
                continue
            state = "excused" if place in settled.excused else "graded" if place in settled.counted else "no hand-in"
            label = settled.roster.display_name(place)
            yield settled.counted.get(place, {}) | {"label": label, "state": state}


def _hard_checks(rows: HandIns) -> Iterator[tuple[str, int, int]]:
    """Yields the title of each check that nearly all fail, how many passed it, and of how many."""
    outcomes = defaultdict(list)
    for row in rows:
        for check in row.get("checks", ()) if row["state"] == "graded" and "on_paper" not in row else ():
            if check["max_points"] and not by_hand(check) and check["id"] not in row.get("struck_points", ()):
                outcomes[check["id"], check.get("title", check["id"])].append(check["status"] == "passed")
    for (_, title), passed in outcomes.items():
        if len(passed) >= SMALLEST_CLASS and sum(passed) <= RARELY_PASSED * len(passed):
            yield title, sum(passed), len(passed)


def _unjudged(rows: HandIns) -> Iterator[Data]:
    """Yields the hand-ins with checks that the grader could not judge, and on which no person has decided."""
    for row in rows:
        decided = {*row.get("struck_points", ()), *row.get("entered", ())}
        checks = [check for check in row.get("checks", ()) if check.get("ungradable") and check["id"] not in decided]
        if checks and row["state"] == "graded" and not row.get("total_by_hand"):
            yield {**row, "checks": checks}


def _other_notes(settled: Settled) -> list[str]:
    """Returns the export's notes without those that the page has a heading for. A newer file of marks is routine."""
    shown = {*settled.on_states, *settled.differences}
    return [note for note in settled.notes if note not in shown and " takes the place of " not in note]


def _odd_rows(folder: Path, rows: list[Data], names: DisplayNames) -> list[Data]:
    """Returns the hand-ins in integrity.csv with its texts. Only that file has the lines on similar code."""
    texts = defaultdict(list)
    with suppress(GradebookError, ValueError):
        for name, _, _, text in read_rows(folder / "integrity.csv")[1:]:
            texts[name].append(names.in_text(text))
    by_name = {row.get("name"): row for row in rows}
    odd = [by_name.get(name, {"label": name}) | {"oddities": oddities} for name, oddities in texts.items()]
    return [row for row in odd if row.get("state") != "not graded"]


def _missing_isolation(folder: Path) -> str:
    """Reads the sandbox's missing layers from summary.html, since results.json is the same on every machine."""
    with suppress(OSError, ValueError):
        if found := re.search("<p>isolation: reduced: ([^<]*)", (folder / "summary.html").read_text("utf-8")):
            return html.unescape(found[1])
    return ""


class Overview:
    """What the front page and `week` say about a class, with one name for each student.

    Attributes:
        rows: one for each hand-in, and for each student without one.
        differences: between the platform's marks and ours.
        changes: of points since the last export; None if there was none.
    """

    def __init__(
        self,
        folder: Path,
        hand_ins: HandIns,
        waiting: HandIns,
        settled: Settled | None,
        changes: Sequence[str] | None = None,
    ) -> None:
        self.folder, self.names = folder, DisplayNames([*hand_ins, *waiting], settled)
        rows, named = _rows(folder, hand_ins, waiting, settled, self.names), self.names.in_message
        self.rows = sorted(rows, key=lambda row: row["label"].casefold())
        self.notes = list(map(named, _other_notes(settled))) if settled else []
        if any("is_anonymous" in row for row in self.rows):
            self.notes.insert(0, ANONYMOUS_ADVICE)
        if unreached := [visible(row["label"], 120) for row in self.rows if row.get("lacks_feedback")]:
            self.notes.append(
                f"{some(unreached, 40)}: left out of the feedback zip, because Canvas can return our feedback only "
                "for an .ipynb or .zip file; write to them yourself."
            )
        self.differences = list(map(named, settled.differences)) if settled else []
        self.changes = None if changes is None else list(map(named, changes))


def write_front_page(
    out: Output,
    assignment: str,
    hand_ins: HandIns,
    waiting: HandIns,
    settled: Settled | None,
    changes: Sequence[str] | None = None,
    work: str = "",
) -> None:
    """Writes the page, after the reports that it leads to.

    Args:
        settled: None until a gradebook has been filled.
        work: what the semester file calls the assignment.
    """
    folder, export = out.path, Export(out.path, afresh=True)
    overview = Overview(folder, hand_ins, waiting, settled, changes)
    rows = overview.rows
    details = [line for line in settled.lines if line not in settled.routine] if settled else []
    attempts = Counter(row["student"] for row in rows if "student" in row)
    filled = str(export.last.get("filled", ""))
    is_for_upload = (folder / filled).is_file() and not filled.startswith(f"{COPIES}/")
    page = page_from(
        TEMPLATES,
        "index.html",
        (TEMPLATES / "index.css").read_text("utf-8"),
        assignment=assignment,
        rows=rows,
        repeated=[row for row in rows if attempts[row.get("student")] > 1],
        unjudged=list(_unjudged(rows)),
        hard_checks=list(_hard_checks(rows)),
        odd=_odd_rows(folder, rows, overview.names),
        missing_isolation=_missing_isolation(folder),
        has_class_list=settled is not None,
        notes=overview.notes,
        differences=overview.differences,
        changes=overview.changes,
        details=list(map(overview.names.in_message, details)),
        by_flag=export.flags.options(),
        has_semester="semester" in export.last,
        work=json.dumps(work or assignment, ensure_ascii=False),
        rules=export.rules,
        is_outdated=export.is_outdated(settled) if settled else any(f"{COPIES}/" in name for name in out.record.files),
        filled=filled if is_for_upload else "",
        files={name for name in out.record.files if "/" not in name and (folder / name).is_file()},
        platforms=PLATFORMS,
        moodle_order=MOODLE_ORDER,
    )
    out.write(front_page_in(folder).name, page)
