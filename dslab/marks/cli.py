"""`python -m dslab gradebook`: fills the points of a class into the gradebook that a learning platform exported."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple, cast

from dslab.common.arguments import Parser
from dslab.common.decoding import encode
from dslab.common.outputs import Output, OutputError, check_file, write_file
from dslab.marks.after_marking import FILES, write_after_marking
from dslab.marks.conversion.confirm_lines import ConvertingDecider
from dslab.marks.decisions.decider import Decider
from dslab.marks.decisions.questions import ask
from dslab.marks.decisions.sheet import FILE as DECISIONS
from dslab.marks.export_record import FILE, Export, hold_waiting, unrecorded
from dslab.marks.file_names import file_names
from dslab.marks.front_page import Overview, count_unmarked, front_page_in, write_front_page
from dslab.marks.gradebook_column import Book, fill
from dslab.marks.gradebook_rows import Settled
from dslab.marks.holds.class_holds import raise_unassigned
from dslab.marks.holds.doubt_list import as_lines
from dslab.marks.holds.value import Final, mark_in
from dslab.marks.journal import FOLDER, kept_result
from dslab.marks.platforms.feedback import MOODLE_ORDER, PLATFORMS
from dslab.marks.platforms.tables import GradebookError, read_bytes, text_in
from dslab.marks.reports import grades_table, read_results, write_for_students
from dslab.marks.reports_folder import reports_folder
from dslab.marks.results import Entry, Result, result_for
from dslab.marks.text import some, visible
from dslab.marks.uploads.comparison import Comparison, Rulings
from dslab.marks.uploads.download import Download
from dslab.marks.uploads.record import RECORD, is_other_worksheet, uploads_of

_DOWNLOAD_AGAIN = ("If anyone has entered marks since you downloaded the table, download it again and rerun this "
                   "command first.")
NO_UPLOAD = "nothing to upload yet, because the platform's column has a different maximum"
_NO_FILE = "no semester file names these reports; to apply its deadline and other rules, pass --semester"
RULES_HAVE_NO_FLAGS = "Deadlines, penalties and all other rules come from the semester file."
WHERE_RULES_ARE = f"{RULES_HAVE_NO_FLAGS} The markers' files count while they lie in the reports folder."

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


def _kept(out: Output, files: dict[str, str], one: Entry) -> Result | None:
    """Returns what a hand-in's page was made from, or None if the journal has lost it."""
    return result_for(one) if one.get("problem") else kept_result(out.path / FOLDER, files[one["name"]], one["name"])


def hold_unexported(reports: Path) -> None:
    """Holds all marks in reports whose export was refused, because they lack its penalties and adjustments."""
    with reports_folder(reports, None) as out:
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
    unsent = [name for name in settled.hand_ins if settled.is_set_aside(name) and settled.origins[name].platform]
    if disowned := [name for name in unsent if name not in settled.matching.ignored]:
        settled.doubts.raise_doubt("output", (), (
            f"{some([visible(name, 120) for name in disowned], 100)}: set aside under `owners`, so it is left out of "
            "the feedback zip. If another file counts instead, send the student that file's page yourself."))
    return write_for_students(assignment, results, out, hand_ins, apart, unsent)


def _parser() -> Parser:
    parser = Parser(
        prog="python -m dslab gradebook",
        description="Enter the points for graded hand-ins into a gradebook exported from a learning platform.",
        epilog=WHERE_RULES_ARE,
    )
    parser.other_settings = RULES_HAVE_NO_FLAGS
    parser.add_argument("reports", type=Path, metavar="REPORTS_FOLDER", help="the folder written by grade --out")
    parser.add_argument("gradebook", type=Path, metavar="EXPORTED.csv",
                        help="the gradebook, as exported from your platform; without one, a copy of grades.csv with "
                             "--column score")
    parser.add_argument("--column", required=True, metavar="NAME",
                        help="the column for the points, without any number that the platform appends to its name")
    parser.add_argument("--out", required=True, type=Path, metavar="FILE.csv",
                        help="where to write the filled gradebook")
    parser.add_argument("--semester", type=Path, dest="semester_file", metavar="FILE",
                        help="the semester file; by default, the one last used with these reports, or else the "
                             "semester.toml that names them, in the current folder or in one above the reports")
    parser.set_defaults(semester=None, notes=())
    return parser


def prepare_export(options: argparse.Namespace) -> Export:
    """Reads the rules and their tables, and writes nothing."""
    export = Export(options.reports)
    export.finds_marks = True
    export.doubts += options.notes
    if options.semester:
        options.semester.join(export)
    else:
        export.start_rules()
        export.doubts += export.on_remembered(export.flags, Path.cwd())
    return export


def _account(export: Export, settled: Settled, results: Sequence[Data], changes: list[str] | None) -> list[str]:
    """Returns lines on the rules, on how the tables were read, and on whose points have changed."""
    lines = [f"applying the rules and decisions in {export.semester['semester']}"] if export.semester else [_NO_FILE]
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
        if export.sheet.has_record:
            decider = Decider(export.sheet, "", book.roster, export.history)
        else:
            decider = ConvertingDecider(export.sheet, "", book.roster, export.history, export.last, {})
        settled = decider.settle(hand_ins, export.to_apply(assignment, options.column), comparison.excused)
        hold_waiting(settled, waiting)
        for name, note in ({} if export.last else unrecorded(out.path, list(settled.entries.values()))).items():
            settled.doubts.raise_doubt("lost", settled.matches[name].rows, note)
        raise_unassigned(settled, comparison.uploads.newest.unassigned)
        decider.note_facts(settled)
        decider.close(settled, settled.most, extra_points=0)
        export.raise_doubts(settled, hand_ins)
        comparison.settle(settled)
        ask(decider, settled)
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
    export.note_worksheet(options.gradebook)
    filled_text, settled, comparison = _upload(options, export, Book(text, book["name"]), out)
    content = encode(filled_text, encoding) if filled_text else b""
    others = [out.path / name for name in (FILE, "grades.csv", *(f"{one}-feedback.zip" for one in PLATFORMS))]
    others += [out.path / name for name in (DECISIONS, *FILES, front_page_in(out.path).name)]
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
    if failure := export.sheet.save():
        settled.doubts.raise_doubt("output", (), failure)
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
    inputs = [options.reports / "results.json", options.gradebook]
    if not inputs[0].is_file():
        raise GradebookError(f"{inputs[0]}: there is no such file; pass the reports folder")
    with reports_folder(options.reports, None, inputs=inputs) as out:
        return _export(options, out, inputs)


def main(argv: Sequence[str] | None = None, complete: Callable[[argparse.Namespace], None] | None = None) -> int:
    """Fills a gradebook; returns 0, or 2 if one of the files cannot be used.

    Args:
        complete: adds to the options what the command line does not name, such as the folder's `SemesterColumn`.
    """
    options = _parser().parse_args(sys.argv[1:] if argv is None else argv)
    try:
        if complete:
            complete(options)
        upload, archives, page, settled, _, lines, caution = run(options)
        _, _, waiting = read_results(options.reports)
    except (GradebookError, OutputError) as error:
        print(error, file=sys.stderr)
        return 2
    overview = Overview(options.reports, list(settled.entries.values()), waiting, settled)
    print(*filter(None, [caution, *overview.without_held(lines)]), sep="\n", flush=True)
    for line in as_lines(overview.reasons, [options.reports / DECISIONS]):
        print(line, file=sys.stderr)
    if page:
        print(f"report: {page}")
    to_review = f" ({len(overview.reasons)} to review)" if overview.reasons else ""
    print(f"filled: {upload}{to_review}" if upload else NO_UPLOAD)
    for archive in archives if upload else ():
        print(f"feedback to upload: {archive}" + f". {MOODLE_ORDER}" * archive.name.startswith("moodle"))
    return 0
