"""Writes the front page of a folder of reports. It names the whole class, so no student's page links to it."""

import html
import json
import os
import re
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cached_property
from itertools import count
from pathlib import Path
from typing import Any, cast

from dslab.common.outputs import Output, record_of
from dslab.marks.export_record import COPIES, FILE, Export
from dslab.marks.file_names import file_names
from dslab.marks.gradebook_rows import Settled
from dslab.marks.holds.class_holds import is_placeholder
from dslab.marks.holds.doubt_kinds import FLAGS, KINDS, Effect
from dslab.marks.holds.doubt_list import STYLE, Reason, reasons_of, resemblances, without_held_sums
from dslab.marks.holds.doubts import Doubt, Doubts
from dslab.marks.holds.value import Excused, Final, Held, Outcome, mark_in
from dslab.marks.identity.display_names import DisplayNames
from dslab.marks.marking.answers import answers_in
from dslab.marks.platforms.canvas_names import ANONYMOUS, ANONYMOUS_ADVICE
from dslab.marks.platforms.class_list import is_test_student
from dslab.marks.platforms.feedback import MOODLE_ORDER, PLATFORMS, can_return_in_canvas
from dslab.marks.platforms.origins import origins
from dslab.marks.platforms.tables import GradebookError, read_rows
from dslab.marks.report_pages import TEMPLATES, page_from
from dslab.marks.results import Entry, by_hand, is_only_kept, unmarked
from dslab.marks.text import some, visible

HandIns = Sequence[Mapping[str, Any]]
Data = dict[str, Any]

SMALLEST_CLASS = 4  # in a smaller one, it says little about a check that all fail it
RARELY_PASSED = 0.1  # as a share of the class
_BINS = 5
_ABOUT_FILES = (
    (
        "is_unknown",
        "outsider",
        "no unique matching gradebook row, so these points are missing from the upload; rename each file to its "
        "student's exact id, list it under `owners`, or download the gradebook again",
    ),
    (
        "lacks_feedback",
        "output",
        "left out of the feedback zip, because Canvas can return our feedback only for an .ipynb or .zip file; write "
        "to them yourself",
    ),
    (
        "is_outside_zip",
        "output",
        "left out of the feedback zip, because the file did not come from the platform; send them their page yourself",
    ),
)


def front_page_in(reports: Path) -> Path:
    """Returns the path of the front page: index.html, or index-2.html if that is the lecturer's own file."""
    record = record_of(reports)
    paths = (reports / ("index.html" if number == 1 else f"index-{number}.html") for number in count(1))
    return next(path for path in paths if (record and path.name in record.files) or not os.path.lexists(path))


def count_unmarked(hand_in: Mapping[str, Any]) -> int:
    """Returns how many written answers lack a mark. An answer with several rows in its scheme counts once."""
    if "no_paper" in hand_in or not (open_ids := set(unmarked(hand_in))):
        return 0
    return sum(any(check["id"] in open_ids for check in answer.checks) for answer in answers_in(hand_in))


def _shown(mark: Outcome | None) -> Data:
    """Returns a row's state, and its total if the mark is final."""
    if isinstance(mark, Final):
        return {"state": "final", "total": mark.points}
    if isinstance(mark, Held):
        return {"state": "held", "reasons": mark.reasons}
    return {"state": "excused" if isinstance(mark, Excused) else "no hand-in"}


def _rows(
    folder: Path, hand_ins: HandIns, waiting: HandIns, settled: Settled | None, names: DisplayNames
) -> Iterator[Data]:
    """Yields what the page says of each hand-in, and then of each student who has none."""
    files = file_names([hand_in["name"] for hand_in in hand_ins], folder)
    sources, claimed = origins([*hand_ins, *waiting]), set[int]()
    has_zip = any(origin.platform in PLATFORMS for origin in sources.values())
    for hand_in in map(dict, [*hand_ins, *({"held": ("machine",), **hand_in} for hand_in in waiting)]):
        name, origin = hand_in["name"], sources[hand_in["name"]]
        row = hand_in | {"label": names.of_hand_in[name], "student": origin.student} | _shown(mark_in(hand_in))
        if name in files and (folder / "students" / f"{files[name]}.html").is_file():
            row["page"] = f"students/{files[name]}.html"
        if "replaced_by" in row and row["state"] != "excused":
            row["state"] = "does not count"
        if settled:
            match = settled.matches.get(name) or settled.roster.match(hand_in, origin)
            claimed.update(() if is_only_kept(hand_in) else match.rows)
            time = settled.decided_times.get(name, settled.times.get(name))  # "on time" is no time of arrival
            row |= {"code": settled.matching.codes.get(name, ""), "time": time}
            row["is_unknown"] = not (match.rows and match.clear)
            if not row["is_unknown"]:
                row["student"] = str(match.rows)
            elif ANONYMOUS.search(name):  # nobody can rename these after their students
                row |= {"is_unknown": False, "is_anonymous": True}
            if settled.is_set_aside(name) or any(is_test_student(settled.roster, place) for place in match.rows):
                row |= {"state": "does not count", "is_unknown": False}
        if row["state"] == "final" and {"on_paper", "problem"} <= row.keys() and "added" not in row:
            row["state"] = "no hand-in"
        if row["state"] in ("final", "held"):
            row["to_mark"] = count_unmarked(hand_in)
            row["lacks_feedback"] = origin.platform == "canvas" and not can_return_in_canvas(hand_in)
            row["is_outside_zip"] = has_zip and not origin.platform and not is_placeholder(cast("Entry", hand_in))
        yield row
    if settled:
        for place in sorted(set(settled.roster.students) - claimed):
            if not is_test_student(settled.roster, place):
                label = settled.roster.display_name(place)
                yield settled.counted.get(place, {}) | {"label": label} | _shown(settled.mark(place))


def _hard_checks(rows: HandIns) -> Iterator[tuple[str, int, int]]:
    """Yields the title of each check that nearly all fail, how many passed it, and of how many."""
    outcomes = defaultdict(list)
    for row in rows:
        is_graded = row["state"] in ("final", "held") and not {"on_paper", "problem"} & row.keys()
        for check in row.get("checks", ()) if is_graded else ():
            if check["max_points"] and not by_hand(check) and check["id"] not in row.get("struck_points", ()):
                outcomes[check["id"], check.get("title", check["id"])].append(check["status"] == "passed")
    for (_, title), passed in outcomes.items():
        if len(passed) >= SMALLEST_CLASS and sum(passed) <= RARELY_PASSED * len(passed):
            yield title, sum(passed), len(passed)


def _distribution(rows: HandIns) -> list[Data]:
    """Returns how many final marks lie in each fifth of the maximum."""
    final = [row for row in rows if row["state"] == "final" and row.get("max_points")]
    if len(final) < SMALLEST_CLASS:
        return []
    fifths: Counter[int] = Counter()
    for row in final:
        fifth = int(_BINS * row["total"] / row["max_points"] + 1e-9)  # rounding must not push a mark below a boundary
        fifths[min(fifth, _BINS - 1)] += 1
    width = 100 // _BINS
    return [{"from": place * width, "to": (place + 1) * width, "count": fifths[place]} for place in range(_BINS)]


def _reasons_without_class(rows: Sequence[Data], doubts: Doubts) -> list[Reason]:
    """Returns the list before any export. Hand-ins stand for students then."""
    for place, row in enumerate(rows):
        for kind in row["reasons"] if row["state"] == "held" else ():
            doubts.raise_doubt(kind, [place])
    return reasons_of(doubts, lambda place: rows[place]["label"])


def _about_files(folder: Path, rows: Sequence[Data]) -> Iterator[Doubt]:
    """Yields the information on hand-ins that miss the upload or the feedback."""
    if any("is_anonymous" in row for row in rows):
        yield Doubt("outsider", (), ANONYMOUS_ADVICE)
    for field, kind, words in _ABOUT_FILES:
        if names := dict.fromkeys(visible(row["label"], 120) for row in rows if row.get(field)):
            yield Doubt(kind, (), f"{some(names, 40)}: {words}.")
    yield from resemblances(folder)


def _odd_rows(folder: Path, rows: list[Data], names: DisplayNames) -> list[Data]:
    """Returns the hand-ins in integrity.csv with its texts. Only that file has the lines on similar code."""
    texts = defaultdict(list)
    by_name = {row.get("name"): row for row in rows}
    with suppress(GradebookError, ValueError):
        for name, kind, _, text in read_rows(folder / "integrity.csv")[1:]:
            is_final = by_name.get(name, {}).get("state") == "final"
            can_hold = KINDS[FLAGS.get(kind, "flag")].effect is Effect.HOLD
            if not (is_final and can_hold):  # otherwise its hold is settled, or could not have changed the mark
                texts[name].append(names.in_text(text))
    odd = [by_name.get(name, {"label": name}) | {"oddities": oddities} for name, oddities in texts.items()]
    return [row for row in odd if "problem" not in row]


def _missing_isolation(folder: Path) -> str:
    """Reads the sandbox's missing layers from summary.html, since results.json is the same on every machine."""
    with suppress(OSError, ValueError):
        if found := re.search("<p>isolation: reduced: ([^<]*)", (folder / "summary.html").read_text("utf-8")):
            return html.unescape(found[1])
    return ""


class Overview:
    """What the front page, `week` and `gradebook` say about a class, with one name for each student.

    Attributes:
        rows: one for each hand-in, and for each student without one.
        doubts: the open ones, to which a command may add information.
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
        self._settled, self.doubts = settled, settled.doubts if settled else Doubts()
        self.doubts.extend(_about_files(folder, self.rows))
        self.changes = None if changes is None else list(map(named, changes))

    @cached_property
    def reasons(self) -> list[Reason]:
        """The list of doubts."""
        if self._settled:
            found = reasons_of(self.doubts, self._settled.roster.display_name)
        else:
            found = _reasons_without_class(self.rows, self.doubts)
        return [replace(reason, details=self._details(reason)) for reason in found]

    def count_held_members(self) -> int:
        """Returns how many students the list of doubts holds if any hand-in is a team's, and otherwise 0."""
        matches = self._settled.matches.values() if self._settled else ()
        if not any(match.clear and len(match.rows) > 1 for match in matches):
            return 0
        return len({student for reason in self.reasons if reason.is_hold for student in reason.students})

    def _details(self, reason: Reason) -> list[str]:
        """Returns an entry's sentences. If it has none, the grader's own words say what is wrong with each hand-in."""
        if reason.details:
            return list(map(self.names.in_message, reason.details))
        return [
            f"{visible(row['label'], 120)}: not graded, because {visible(' '.join(row['problem'].split()), 400)}"
            for row in self.rows
            if "problem" in row and "on_paper" not in row and row.get("reasons", ())[:1] == (reason.kind,)
            if reason.kind == "problem" or "replaced_by" not in row
        ]

    def without_held(self, lines: Sequence[str]) -> list[str]:
        """Returns the lines without the sums of held marks, whichever name they use for a student."""
        held = [row for row in self.rows if row["state"] == "held"]
        names = {name for row in held for name in (row["label"], *row["label"].split("; "))}
        names |= {self.names.in_message(f"{row['name']}: ").removesuffix(": ") for row in held if row.get("name")}
        return without_held_sums(lines, lambda name: self.names.in_message(f"{name}: ").removesuffix(": ") in names)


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
    attempts = Counter(row["student"] for row in rows if "student" in row and "whose" not in row.get("reasons", ()))
    filled = str(export.last.get("filled", ""))
    is_for_upload = (folder / filled).is_file() and not filled.startswith(f"{COPIES}/")
    page = page_from(
        TEMPLATES,
        "index.html",
        STYLE + (TEMPLATES / "index.css").read_text("utf-8"),
        assignment=assignment,
        rows=rows,
        repeated=[row for row in rows if attempts[row.get("student")] > 1],
        pages={row["label"]: row["page"] for row in rows if "page" in row and not row.get("replaced_by")},
        distribution=_distribution(rows),
        hard_checks=list(_hard_checks(rows)),
        odd=_odd_rows(folder, rows, overview.names),
        missing_isolation=_missing_isolation(folder),
        has_class_list=settled is not None,
        reasons=overview.reasons,
        changes=overview.changes,
        details=list(map(overview.names.in_message, overview.without_held(details))),
        has_semester="semester" in export.last,
        work=json.dumps(work or assignment, ensure_ascii=False),
        rules=export.rules,
        is_outdated=not settled and (folder / FILE).exists(),
        filled=filled if is_for_upload else "",
        files={name for name in out.record.files if "/" not in name and (folder / name).is_file()},
        platforms=PLATFORMS,
        moodle_order=MOODLE_ORDER,
    )
    out.write(front_page_in(folder).name, page)
