"""`python -m dslab semester`: joins all reports of a semester into one mark for each student."""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from dslab.common.arguments import Parser
from dslab.common.disk_space import why_no_room
from dslab.common.outputs import Output, OutputError, make_folder, write_file
from dslab.common.pasted import pasted_hint
from dslab.marks.decisions.sheet import RECORD as DECISIONS_RECORD
from dslab.marks.decisions.sheet import write_record
from dslab.marks.file_names import file_names
from dslab.marks.holds.doubt_list import as_lines
from dslab.marks.platforms.tables import GradebookError, read_bytes, text_in
from dslab.marks.text import visible
from dslab.semester import pages, tables
from dslab.semester.deciders import LAST_RUN
from dslab.semester.final_upload import RECORDS, FinalUpload
from dslab.semester.new_file import MODULE, new_file
from dslab.semester.people import CheckAssignment, Class
from dslab.semester.plan import Plan, read_plan
from dslab.semester.scores import read_scores
from dslab.semester.slips import find_slips
from dslab.semester.totals import mark_of

__all__ = ["MODULE", "main"]

MARKS, BOOK, SUMMARY, RECORD = "marks.csv", "gradebook.csv", "summary.html", LAST_RUN


def _parser() -> Parser:
    parser = Parser(prog="python -m dslab semester",
                    epilog="For the format of the semester file, see dslab/docs/final-marks.md.",
                    description="Combine all of a semester's reports into one mark per student.")
    parser.add_argument("file", type=Path, nargs="?", default=Path("semester.toml"), metavar="FILE.toml",
                        help="the file that defines the class, the work and its weights (default: semester.toml)")
    what = parser.add_mutually_exclusive_group(required=True)
    what.add_argument("--out", type=Path, metavar="FOLDER",
                      help="the folder for the marks, the gradebook and the pages")
    what.add_argument("--new", action="store_true", help="create a commented semester file with the course's work and "
                                                         "weights")
    parser.add_argument("--notebooks", type=Path, metavar="FOLDER", help="with --new: use another course's notebooks")
    return parser


def _inputs(plan: Plan, file: Path, out: Path) -> list[Path]:
    """All that the file names, none of which may be replaced."""
    paths = [file, *plan.section.paths("class"), *plan.section.paths("gradebook"), *plan.team_tables]
    for work in plan.sittings:
        for source in work.sources:
            if out.resolve().is_relative_to(source.path.resolve()):
                raise OutputError(f"{out}: the command reads from {source.path}; choose a separate folder for the "
                                  "marks")
            paths += [source.path, *(one for name in ("worksheet", "marks", "extensions")
                                     for one in source.section.paths(name))]
    return paths


def _write_new(file: Path, notebooks: Path | None) -> None:
    """Write the commented file, and make the folders that it names."""
    if file.exists():
        raise OutputError(f"{file} already exists and was left unchanged; choose a different name")
    text = new_file(notebooks)
    write_file(file, text.encode(), private=True)
    for folder in re.findall(r'(?m)^reports = "(.*)"', text):
        make_folder(file.parent / folder, private=True)
    print(f"created {file} and its folders in {file.parent / 'reports'}; put the class list next to the file")


def _save_decisions(course: Class, folder: Path) -> Iterator[str]:
    """Write each sheet of decisions, and yield a sentence for one that cannot be written."""
    if not (folder / DECISIONS_RECORD).exists():
        write_record(folder / DECISIONS_RECORD, {})  # so that these marks are not taken for an earlier edition's
    yield from filter(None, (sheet.save() for sheet in course.sheets.values()))


def _run(file: Path, folder: Path, check_assignment: CheckAssignment | None) -> None:
    """Nothing is written until all is read, and the record of the run comes last."""
    plan = read_plan(file)
    inputs = _inputs(plan, file, folder)
    course = Class(plan.section, plan.folders, folder, check_assignment)
    scores = read_scores(plan, course)
    scores.doubts[""].extend(find_slips(plan, course, scores))
    marks = {row: mark_of(plan, {work: ones[row] for work, ones in scores.of.items()}, scores.bonuses.get(row, ()))
             for row in course.students}
    upload = FinalUpload(plan, course, folder)
    book, on_book = tables.gradebook(plan, course, marks, upload)
    reasons = pages.reasons(course, scores, marks, on_book)
    record = tables.record(plan, course, marks)
    names = file_names([one.called for one in course.students.values()])
    files = {row: f"students/{names[one.called]}.html" for row, one in course.students.items()}
    written = {MARKS, SUMMARY, RECORD, *RECORDS, *files.values(), *[BOOK] * (book is not None)}
    with Output(folder, "final marks", inputs=inputs, private=True) as out:
        out.check(sorted(written))
        changes = tables.changes(course, record, folder / RECORD)
        for name in sorted(out.record.files.keys() - written):
            out.remove(name)
        for row, name in files.items():
            out.write(name, pages.student_page(plan, course.students[row], marks[row]))
        out.write(MARKS, tables.marks_csv(plan, course, marks, files))
        if book is not None:
            for comparison in upload.comparisons.values():
                comparison.uploads.save(out)
            out.write(BOOK, book)
        out.write(SUMMARY, pages.instructor_page(plan, course, scores, marks, files, reasons, changes))
        failures = list(_save_decisions(course, folder))
        out.write(RECORD, json.dumps(record) + "\n")
    if changes is not None:
        print(*["changed since the last run:", *map(visible, changes)] if changes
              else ["nobody's mark has changed since the last run"], sep="\n  ", flush=True)
    sheets = [sheet.path for sheet in course.sheets.values() if sheet.has_open_rows]
    for line in (*as_lines(reasons, sheets, page=SUMMARY), *failures):
        print(visible(line), file=sys.stderr)
    final = sum(mark.is_final for mark in marks.values())
    print(f"marks: {folder / MARKS} ({final} final, {len(marks) - final} provisional)")
    if book is not None:
        print(f"gradebook (final marks only): {folder / BOOK}")
    elif upload.comparisons:
        print("no gradebook was filled, because the platform's column has a different maximum")
    else:
        print("no gradebook was filled; name your platform's export under `gradebook`")
    print(f"read first: {folder / SUMMARY}" + f" ({len(reasons)} to review)" * bool(reasons))


def _with_pasted_hint(message: str, file: Path) -> str:
    """If the message quotes a name or path of the file that has an unseen character, add that character's line."""
    with suppress(OSError, GradebookError):
        return message + pasted_hint(text_in(read_bytes(file), str(file))[0], message)
    return message


def main(argv: Sequence[str] | None = None, check_assignment: CheckAssignment | None = None) -> int:
    """Returns 0, also if marks are provisional; or 2 if a file cannot be used."""
    options = _parser().parse_args(sys.argv[1:] if argv is None else argv)
    try:
        if options.new:
            _write_new(options.file, options.notebooks)
        elif options.notebooks:
            raise OutputError(f"--notebooks can only be used with --new, since {options.file} already lists the work; "
                              "omit it")
        else:
            _run(options.file, options.out, check_assignment)
    except (GradebookError, OutputError) as error:
        print(_with_pasted_hint(str(error), options.file), file=sys.stderr)
        return 2
    except OSError as error:
        unread = (f"{visible(str(error.filename), 200)}: the file cannot be read ({error.strerror}); correct "
                  f"{options.file}")
        print(why_no_room(error) or _with_pasted_hint(unread, options.file), file=sys.stderr)
        return 2
    return 0
