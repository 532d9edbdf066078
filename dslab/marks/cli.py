"""`python -m dslab gradebook`: fills the points of a class into the gradebook that a learning platform exported."""

from __future__ import annotations

import argparse
import os
import re
import sys
from collections.abc import Callable, Sequence
from dataclasses import replace
from datetime import datetime
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple, Protocol, cast

from dslab.common.arguments import Parser
from dslab.common.decoding import encode
from dslab.common.outputs import Output, OutputError, check_file, write_file
from dslab.marks.after_marking import FILES, write_after_marking
from dslab.marks.export_record import FILE, Export, hold_waiting, unrecorded
from dslab.marks.file_names import file_names
from dslab.marks.front_page import Overview, count_unmarked, front_page_in, write_front_page
from dslab.marks.gradebook_column import Book, fill, filled
from dslab.marks.gradebook_rows import Rules, Settled, settle
from dslab.marks.holds.class_holds import raise_unassigned
from dslab.marks.holds.doubt_list import as_lines
from dslab.marks.holds.value import Final, mark_in
from dslab.marks.journal import FOLDER, kept_result
from dslab.marks.lateness import duration_of
from dslab.marks.platforms.feedback import MOODLE_ORDER, PLATFORMS
from dslab.marks.platforms.headings import WORDS, key
from dslab.marks.platforms.roster import Roster
from dslab.marks.platforms.tables import GradebookError, Record, read_bytes, rows_in, text_in
from dslab.marks.platforms.times import ZONE_HINT, read_deadline, time_text, zone_named
from dslab.marks.reports import grades_table, read_results, write_for_students
from dslab.marks.reports_folder import reports_folder
from dslab.marks.results import Entry, Result, result_for
from dslab.marks.text import some, visible
from dslab.marks.uploads.comparison import Comparison, Rulings
from dslab.marks.uploads.download import Download
from dslab.marks.uploads.record import RECORD, is_other_worksheet, uploads_of

__all__ = ["FIRST", "KINDS", "LAST", "GradebookError", "Record", "add_marks", "fill_gradebook", "main"]

# The headings of columns that say who somebody is.
KINDS = tuple(tuple(WORDS[kind].split(", ")) for kind in ("id", "login", "mail", "name"))
FIRST, LAST = (tuple(WORDS[kind].split(", ")) for kind in ("first", "last"))
_DOWNLOAD_AGAIN = ("If anyone has entered marks since you downloaded the table, download it again and rerun this "
                   "command first.")
NO_UPLOAD = "nothing to upload yet, because the platform's column has a different maximum"

Data = dict[str, Any]


class Exported(NamedTuple):
    """What an export has written: the filled gradebook, its zip files of feedback, and the front page."""

    upload: Path | None  # None if the platform's column has another maximum
    archives: list[Path]
    page: Path | None
    settled: Settled
    changes: list[str] | None  # None at the first export
    lines: list[str]  # what `gradebook` prints about its work
    caution: str  # to read before the upload; may be empty


class Semester(Protocol):
    """A semester file, as the export of one of its folders sees it."""

    work: str  # the name of the work that counts this folder

    def join(self, export: Export) -> None:
        """Sets `export.rules` to the file's and `export.flags`."""

    def settle(self, export: Export, column: str, download: Download) -> tuple[Settled, Comparison, dict[int, int]]:
        """Returns the points that count, in the rows of a gradebook; their comparison; and its row for each."""


def fill_gradebook(csv_text: str, results: Sequence[Data], column: str) -> tuple[str, list[str]]:
    """Writes each hand-in's points into its student's row; of several attempts, those of the last.

    Args:
        csv_text: the gradebook as it was exported, with its sign at the beginning and its ends of lines.
        results: the hand-ins of results.json.
        column: the name of the column; a new one is added if there is none.

    Returns:
        The filled gradebook, and one sentence for each thing to look at, such as a hand-in without a row.

    Raises:
        GradebookError: the text is no table, or no column of it says who somebody is.
    """
    text, settled = filled(csv_text, cast("Sequence[Entry]", results), column, Rules())
    return text, settled.notes


def add_marks(results: Sequence[Data], csv_text: str) -> list[Data]:
    """The results with points that were given by hand: two columns, a hand-in's name and points to add.

    Raises:
        GradebookError: a name that no hand-in has, a name twice, or points that are no number.
    """
    rules = Rules([("the marks", rows_in(csv_text.encode("utf-8", "replace"), "the marks"))])
    marked = settle(cast("Sequence[Entry]", results), Roster([["name"]], 0), rules).hand_ins
    return [dict(marked[hand_in["name"]]) for hand_in in results]


def _kept(out: Output, files: dict[str, str], one: Entry) -> Result | None:
    """Returns what a hand-in's page was made from, or None if the journal has lost it."""
    return result_for(one) if one.get("problem") else kept_result(out.path / FOLDER, files[one["name"]], one["name"])


def hold_unexported(reports: Path) -> None:
    """Holds all marks in reports whose first export was refused, because they lack its penalties and adjustments."""
    with reports_folder(reports, None) as out:
        if Export(out.path, afresh=True).last:
            return
        assignment, hand_ins, waiting = read_results(out.path)
        held = [cast("Entry", one | {"held": ("replayed",)}) for one in hand_ins]
        files = file_names([one["name"] for one in held], out.path)
        results = ((_kept(out, files, one) or result_for(one)) | {"json": one} for one in held)
        write_for_students(assignment, results, out, held)
        write_front_page(out, assignment, held, waiting, None)


def _write_again(out: Output, assignment: str, settled: Settled) -> list[Path]:
    """Brings marks and lateness into what the students get, one page at a time; returns the platform's zip files."""
    files, hand_ins = file_names(list(settled.hand_ins), out.path), list(settled.entries.values())
    has_pages, apart = (out.path / "students").is_dir(), settled.apart
    kept = partial(_kept, out, files)
    if own := [visible(one["name"], 120) for one in apart if isinstance(mark_in(one), Final)]:
        settled.doubts.raise_doubt("output", (), (
            f"{some(own, 100)}: these points were awarded to an individual team member or without a hand-in. They have "
            "their own row in grades.csv, but no feedback page shows them or their remarks."))
    if lost := has_pages and next((one["name"] for one in hand_ins if kept(one) is None), ""):
        settled.doubts.raise_doubt("output", (), (
            f"the students' pages were not updated, because {visible(lost, 120)} is missing from {out.path / FOLDER}; "
            "grade again to add marks and late penalties to them."))
    if lost or not has_pages:
        try:
            out.write("grades.csv", grades_table(assignment, hand_ins, apart))
        except OutputError as error:
            settled.doubts.raise_doubt("output", (),
                                       f"grades.csv does not contain the points from this export ({error}).")
        return []
    out.check(["grades.csv"])
    results = ((kept(one) or result_for(one)) | {"json": one} for one in hand_ins)
    if unsent := [name for name in settled.hand_ins if settled.is_set_aside(name) and settled.origins[name].platform]:
        settled.doubts.raise_doubt("output", (), (
            f"{some([visible(name, 120) for name in unsent], 100)}: set aside under `owners`, so it is left out of the "
            "feedback zip. If another file counts instead, send the student that file's page yourself."))
    return write_for_students(assignment, results, out, hand_ins, apart, unsent)


def _time(text: str) -> datetime:
    try:
        time, doubt, _ = read_deadline(text)
    except ValueError as error:
        raise argparse.ArgumentTypeError(f"{text!r} is not a recognised date and time: {error}") from None
    if doubt:
        raise argparse.ArgumentTypeError(f"{text!r} {doubt}")
    return time


def _zone(text: str) -> str:
    if (zone := zone_named(text)) is None:
        raise argparse.ArgumentTypeError(f"{text!r} {ZONE_HINT}")
    return zone.key


def _percent(text: str) -> float:
    if not re.fullmatch(r"\d+(\.\d+)?%?", text) or float(text.rstrip("%")) > 100:
        raise argparse.ArgumentTypeError(f"{text!r} is not a number from 0 to 100")
    return float(text.rstrip("%"))


def _minutes(text: str) -> float:
    if (span := duration_of(text, "minutes")) is None:
        raise argparse.ArgumentTypeError(f"{text!r} is not a duration; write a number of minutes, such as 15, or "
                                         'include the unit, as in "2 hours"')
    return span.total_seconds() / 60


SAVED_RULES = (
    "Rules that you pass as flags, such as --due, are saved with the reports, so later runs need only those that have "
    "changed. If the semester file has the same rule, the file wins. Tables and struck-out questions add to the "
    "earlier ones until you --drop them. A table is saved as a copy, so pass it again after you edit it."
)


def _parser(files_per_option: int | str = "+") -> Parser:
    parser = Parser(
        prog="python -m dslab gradebook",
        description="Enter the points for graded hand-ins into a gradebook exported from a learning platform.",
        epilog=SAVED_RULES,
    )
    parser.add_argument("reports", type=Path, metavar="REPORTS_FOLDER", help="the folder written by grade --out")
    parser.add_argument("gradebook", type=Path, metavar="EXPORTED.csv",
                        help="the gradebook, as exported from your platform; without one, a copy of grades.csv with "
                             "--column score")
    parser.add_argument("--column", required=True, metavar="NAME",
                        help="the column for the points, without any number that the platform appends to its name")
    parser.add_argument("--out", required=True, type=Path, metavar="FILE.csv",
                        help="where to write the filled gradebook")
    add_rule_options(parser, files_per_option)
    parser.set_defaults(semester=None, is_weekly=False, notes=())
    return parser


def add_rule_options(parser: Parser, files_per_option: int | str = "+") -> None:
    """Adds the options for marks, attempts, lateness and struck-out questions."""
    parser.add_argument("--marks", type=Path, action="extend", nargs=files_per_option, default=[], metavar="MARKS.csv",
                        help='files of saved marks, or tables of students with a "bonus", "deduction" or "new total"')
    parser.add_argument("--attempt", choices=("last", "best"), help="which attempt counts: last (default) or best")
    parser.add_argument("--due", type=_time, metavar="TIME", help='the deadline, such as "2026-03-31 23:59"')
    parser.add_argument("--time-zone", type=_zone, metavar="ZONE",
                        help="the zone for times that do not specify one, such as America/New_York")
    parser.add_argument("--late-penalty", type=_percent, metavar="PERCENT",
                        help="percentage of the maximum deducted per day or part of a day")
    parser.add_argument("--grace", type=_minutes, metavar="MINUTES", help="grace period added to every deadline")
    parser.add_argument("--extensions", type=Path, action="extend", nargs=files_per_option, default=[],
                        metavar="FILE.csv", help='tables of students with an "until" time or "extra days"')
    parser.add_argument("--rows-for", metavar="NAME", help="this assignment's name in the \"assignment\" column of "
                                                           "your tables")
    parser.add_argument("--strike", action="append", default=[], metavar="QUESTION",
                        help="strike out a question (3), a part (3b), a template, one part of a template (TEMPLATE:b, "
                             "as in parts.csv), or a check; can be repeated")
    parser.add_argument("--struck", choices=("full", "average"),
                        help="what a struck-out question earns: `full` points (default), or with `average` the "
                             "percentage that the student earned on the other questions")
    parser.add_argument("--drop", action="append", default=[], metavar="RULE",
                        help="remove a saved rule: name a table or a struck-out question, or use one of the keywords "
                             "`marks`, `extensions`, `strike`, `grace`, `due` and `all`")


def read_options(arguments: Sequence[str]) -> argparse.Namespace:
    """Reads the command line. One file to an option is tried first, so that the folder may follow `--marks FILE`."""
    options, left_over = _parser(files_per_option=1).parse_known_args(arguments)
    if left_over:
        options = _parser().parse_args(arguments)
    for paths in (options.marks, options.extensions):
        paths[:] = [file for path in paths for file in _matching_files(path)]
    return options


def _matching_files(path: Path) -> list[Path]:
    """Expands marks/*.json, which the shells of Windows pass on as it is."""
    if "*" not in path.name or os.path.lexists(path):
        return [path]
    return sorted(path.parent.glob(re.sub(r"\*+", "*", path.name))) or [path]


def prepare_export(options: argparse.Namespace) -> Export:
    """Reads the rules and their tables, and writes nothing. The command line goes before what was kept."""
    export = Export(options.reports, afresh="all" in options.drop)
    export.is_weekly |= options.is_weekly
    export.doubts += options.notes
    if options.semester:
        export.rules = export.flags
    for what in options.drop:
        try:
            export.drop(what)
        except GradebookError as error:
            hint = ". If the rule comes from the semester file, delete it there" if options.semester else ""
            raise GradebookError(f"{error}{hint}") from None
    rules = export.rules
    given = {"due": options.due and time_text(options.due), "late_penalty": options.late_penalty,
             "grace_minutes": options.grace, "attempt": options.attempt, "struck": options.struck,
             "rows_for": options.rows_for, "time_zone": options.time_zone}
    for name, value in given.items():
        if value is not None:
            setattr(rules, name, value)
    if rules.due and rules.late_penalty is None:
        rules.late_penalty = 0
    rules.strike = list({key(one): one for one in (*rules.strike, *options.strike)}.values())
    for tables, paths in ((rules.marks, options.marks), (rules.extensions, options.extensions)):
        for path in paths:
            export.give(tables, path)
    if options.semester:
        options.semester.join(export)
    if not export.rules.due and (options.late_penalty is not None or options.grace is not None or options.extensions):
        raise GradebookError("--late-penalty, --grace and --extensions require a deadline: pass --due TIME")
    return export


def _account(export: Export, settled: Settled, results: Sequence[Data], changes: list[str] | None) -> list[str]:
    """Returns lines on the rules, on how the tables were read, and on whose points have changed."""
    lines = [f"applying the rules and decisions in {export.semester['semester']}"] if export.semester else []
    if rules := (export.flags if export.semester else export.rules).options():
        lines.append(f"rules, saved in {export.folder / FILE}: {rules}")
    lines += [line for line in settled.lines if line not in settled.routine]
    if settled.routine:
        written, left = sum(map(count_unmarked, results)), sum(map(count_unmarked, settled.hand_ins.values()))
        lines.append(f"written answers marked: {written - left}")
    if changes:
        lines.append("\n  ".join(["changed since the last export:", *changes]))
    elif changes is not None:
        lines.append("nobody's points have changed since the last export")
    return lines


def _upload(options: argparse.Namespace, export: Export, book: Book,
            out: Output) -> tuple[str | None, Settled, Comparison]:
    """Returns the file to upload, which leaves typed and held marks alone; the class; and their comparison."""
    column, rows = options.column.strip(), {row: row for row in book.roster.students}
    download = Download(options.gradebook, book.roster, rows, book.place_to_fill(column))
    if options.semester:
        settled, comparison, rows = options.semester.settle(export, options.column, download)
    else:
        assignment, results, waiting = read_results(out.path)
        hand_ins = cast("list[Entry]", results)
        comparison = Comparison(uploads_of(export, book.roster), Rulings())
        comparison.uploads.is_foreign = is_other_worksheet(book.roster, results)
        comparison.uploads.read([], download)
        settled = settle(hand_ins, book.roster, export.to_apply(assignment, options.column), comparison.excused)
        hold_waiting(settled, waiting)
        for name, note in ({} if export.last else unrecorded(out.path, list(settled.entries.values()))).items():
            settled.doubts.raise_doubt("lost", settled.matches[name].rows, note)
        raise_unassigned(settled, comparison.uploads.newest.unassigned)
        export.raise_doubts(settled, hand_ins)
        comparison.settle(settled)
    uploaded = {at for at, row in rows.items() if row in comparison.to_upload}
    is_compared = bool(export.last) or comparison.uploads.platform is not None
    place = fill(book, column, settled, uploaded if is_compared else None)
    if any(doubt.kind == "other-maximum" for doubt in settled.doubts):
        return None, settled, comparison
    settled.doubts.extend(replace(doubt, rows=()) for doubt in comparison.not_uploaded())
    return book.for_upload(comparison.export(book, rows, place), [place]), settled, comparison


def _export(options: argparse.Namespace, out: Output, inputs: Sequence[Path]) -> Exported:
    """Nothing is written until all is read."""
    assignment, results, waiting = read_results(out.path)
    export = prepare_export(options)
    text, encoding = text_in(data := read_bytes(options.gradebook), str(options.gradebook))
    book = export.copy(options.gradebook, data)
    filled_text, settled, comparison = _upload(options, export, Book(text, book["name"]), out)
    content = encode(filled_text, encoding) if filled_text else b""
    others = [out.path / name for name in (FILE, "grades.csv", *(f"{one}-feedback.zip" for one in PLATFORMS))]
    others += [out.path / name for name in (*FILES, front_page_in(out.path).name)]
    check_file(options.out, inputs=inputs, others=others, receipt=True, ours=lambda file: (
        file.stat().st_size == len(content) and file.read_bytes() == content))
    out.check([FILE, RECORD])
    changes = export.changes(settled) if export.last else None
    lines = _account(export, settled, results, changes)
    if not export.last and unrecorded(out.path, list(settled.entries.values())):
        export.copy(out.path / "grades.csv", read_bytes(out.path / "grades.csv"))
    upload = options.out if content else None
    caution = _DOWNLOAD_AGAIN if upload and comparison.is_unconfirmed else ""
    archives = _write_again(out, assignment, settled)
    comparison.uploads.save(out, content)
    export.save(out, assignment, options.column, book, settled, upload)
    if upload:
        write_file(upload, content, inputs=inputs, receipt=True, private=True)
    elif options.out.is_file():
        options.out.unlink()  # an earlier export's, which somebody would take for this one's
    if waiting or any(hand_in.get("checks") for hand_in in results):
        settled.doubts.extend(write_after_marking(out, assignment, settled))
        try:
            work = options.semester.work if options.semester else ""
            write_front_page(out, assignment, list(settled.entries.values()), waiting, settled, changes, work)
            return Exported(upload, archives, front_page_in(out.path), settled, changes, lines, caution)
        except OutputError as error:
            settled.doubts.raise_doubt("output", (), f"the front page is not up to date ({error}).")
    return Exported(upload, archives, None, settled, changes, lines, caution)


def run(options: argparse.Namespace) -> Exported:
    """Fills a gradebook, and prints nothing. Raises GradebookError or OutputError."""
    inputs = [options.reports / "results.json", options.gradebook, *options.marks, *options.extensions]
    if not inputs[0].is_file():
        raise GradebookError(f"{inputs[0]}: there is no such file; pass the reports folder")
    with reports_folder(options.reports, None, inputs=inputs) as out:
        return _export(options, out, inputs)


def main(argv: Sequence[str] | None = None, complete: Callable[[argparse.Namespace], None] | None = None) -> int:
    """Fills a gradebook; returns 0, or 2 if one of the files cannot be used.

    Args:
        complete: adds to the options what the command line does not name, such as the folder's `Semester`.
    """
    options = read_options(sys.argv[1:] if argv is None else argv)
    try:
        if complete:
            complete(options)
        upload, archives, page, settled, _, lines, caution = run(options)
        assignment, _, waiting = read_results(options.reports)
    except (GradebookError, OutputError) as error:
        print(error, file=sys.stderr)
        return 2
    overview = Overview(options.reports, list(settled.entries.values()), waiting, settled)
    print(*filter(None, [caution, *overview.without_held(lines)]), sep="\n", flush=True)
    for line in as_lines(overview.reasons, overview.new_file(assignment)):
        print(line, file=sys.stderr)
    if page:
        print(f"report: {page}")
    to_review = f" ({len(overview.reasons)} to review)" if overview.reasons else ""
    print(f"filled: {upload}{to_review}" if upload else NO_UPLOAD)
    for archive in archives if upload else ():
        print(f"feedback to upload: {archive}" + f". {MOODLE_ORDER}" * archive.name.startswith("moodle"))
    return 0
