"""`python -m dslab week`: from a class's hand-ins to the files to upload."""

from __future__ import annotations

import argparse
import io
import sys
import zipfile
from collections.abc import Sequence
from contextlib import redirect_stdout
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from dslab.authoring import cli as build
from dslab.authoring.folders import NOTEBOOKS, all_sources_in, notebook_name, notebook_place
from dslab.common.arguments import Parser
from dslab.common.disk_space import why_no_room
from dslab.common.outputs import Output, OutputError
from dslab.grading import cli as grade
from dslab.grading.download import Download
from dslab.grading.reading.discovery import Found
from dslab.marks.cli import NO_UPLOAD, RULES_HAVE_NO_FLAGS, WHERE_RULES_ARE, Exported, hold_unexported
from dslab.marks.export_record import Export
from dslab.marks.front_page import Overview, front_page_in
from dslab.marks.holds.doubts import Doubt
from dslab.marks.platforms.feedback import MOODLE_ORDER
from dslab.marks.platforms.tables import GradebookError
from dslab.marks.reports import read_results
from dslab.semester.people import Class
from dslab.semester.plan import nearest, quoted
from dslab.semester.weekly import Week, plain_name, read_week
from dslab.week.absent import find_absent
from dslab.week.export import WeeklyExport
from dslab.week.summary import print_summary
from dslab.week.trust import lies_in, refuse_handed_in, refuse_unpacked

_SEMESTER = Path("semester.toml")
_NAME_THE_EXAMS = (
    "pass a --semester file that names the folder of the exams under `assignment`, or pass the folder with --assignment"
)
_NO_NOTEBOOKS = {
    "design-project": "use `project --teams`; see dslab/docs/project.md",
    **dict.fromkeys(("midterm", "final", "quiz"), _NAME_THE_EXAMS),
}


def _parser() -> Parser:
    parser = Parser(
        prog="python -m dslab week",
        description="Grade a class's hand-ins for one assignment, exam or quiz, and enter the points in the "
        "gradebook. To bring the gradebook up to date, run the command again whenever a late hand-in arrives or you "
        "have marked answers by hand.",
        epilog=f"{WHERE_RULES_ARE} The exit status is 1 if the machine failed, and 2 if a file cannot be used.",
    )
    parser.other_settings = RULES_HAVE_NO_FLAGS
    add = parser.add_argument
    add("name", metavar="NAME", help="a section such as 02-consensus, a workshop, or an exam such as midterm")
    add(
        "hand_ins",
        nargs="+",
        type=Path,
        metavar="HAND_INS",
        help="the platform's zip file, a folder, or an exam's table of typed answers",
    )
    add(
        "--semester",
        type=Path,
        metavar="FILE.toml",
        help="the semester file, with the class and deadlines (default: semester.toml, if present)",
    )
    add(
        "--out",
        type=Path,
        metavar="REPORTS",
        help="the folder for the reports (default: from the semester file, or reports/NAME)",
    )
    add(
        "--gradebook",
        type=Path,
        metavar="EXPORTED.csv",
        help="the table exported from your platform (default: the work's `worksheet`, unless a newer one was passed; "
        "else the table passed last time; else the semester file's `gradebook` or `class`)",
    )
    add(
        "--column",
        metavar="NAME",
        help="the column for the points, unless the work has a `column` (default: as last time, or the work's name)",
    )
    _add_answer_options(parser)
    add = parser.add_mutually_exclusive_group().add_argument
    add(
        "--assignment",
        type=Path,
        metavar="INSTRUCTOR.ipynb",
        help="grade with this notebook instead of the sources, or with this folder from `exam --out`",
    )
    add(
        "--notebooks",
        type=Path,
        default=NOTEBOOKS,
        metavar="FOLDER",
        help="another course's folder, containing source/",
    )
    grade.add_grading_options(parser)
    return parser


def _add_answer_options(parser: Parser) -> None:
    add = parser.add_argument
    add(
        "--answers",
        type=Path,
        metavar="PAGE.html",
        help="do not grade, but write a page of the class's first answers to predictions and problems",
    )
    add(
        "--part",
        action="append",
        default=[],
        metavar="NUMBER",
        help="with --answers: show only this part, such as 2.3; can be repeated",
    )


def _sources(folder: Path) -> dict[str, Path]:
    return {plain_name(source.stem): source for source in all_sources_in(folder)}


def _find_source(options: argparse.Namespace, week: Week, name: str) -> Path:
    """Return the instructor's notebook or the folder of exams if one is named, or else the notebook's source."""
    given: Path | None = options.assignment
    if given and not given.is_dir() and name != plain_name(given.name):
        raise OutputError(f"{given} is not the notebook {quoted(options.name)}: correct the name or --assignment")
    if notebook := given or week.assignment:
        return notebook
    sources = _sources(options.notebooks)
    if not sources:
        raise OutputError(
            f'the folder "{options.notebooks}" has no sources, so the hidden checks are missing: run `week` in the '
            "course repository, or pass --assignment INSTRUCTOR.ipynb. Students check their own notebook with `grade`"
        )
    if advice := _NO_NOTEBOOKS.get(name.lstrip("0123456789-")):
        raise OutputError(f"{name} is not a weekly assignment: {advice}")
    if name not in sources:
        similar = [known for known in sources if name in known]
        raise OutputError(f"there is no notebook {quoted(options.name)}; {nearest(name, similar or sources)}")
    return sources[name]


def _find_week(options: argparse.Namespace, name: str) -> Week:
    file = options.semester or _SEMESTER
    if not (options.semester or file.exists()):
        return Week(
            options.out or Path("reports", name),
            name,
            notes=[Doubt("rule", detail=f"{file} was not found here, so no semester file was used")],
        )
    refuse_handed_in([file], options.hand_ins)
    if not options.semester:
        refuse_unpacked(file, options.hand_ins)
    return read_week(file, name, options.out)


def _grade_exams(options: argparse.Namespace) -> int:
    """Mark an exam or a quiz. The exams' package is slow to load, and notebooks do not need it."""
    from dslab.exams.folder import ExamError, Folder
    from dslab.exams.marking import grade_sitting

    try:
        grade_sitting(options, Folder(options.assignment))
    except ExamError as error:
        print(error, file=sys.stderr)
        return 2
    return 0


def _grade(options: argparse.Namespace, source: Path) -> int:
    """Grade with a temporary instructor's notebook, which can neither go stale nor be given out by mistake."""
    options.source, options.export_follows = source, True
    if options.assignment:
        return _grade_exams(options) if source.is_dir() else grade.run(options)
    with TemporaryDirectory(prefix="dslab-week-") as folder:
        with redirect_stdout(io.StringIO()):
            status = build.main([notebook_name(source), f"--instructor={folder}", f"--notebooks={options.notebooks}"])
        options.assignment = folder / notebook_place(source)
        return max(status, 2) if status else grade.run(options)


def _download(week: Week, export: WeeklyExport, options: argparse.Namespace) -> Download:
    course = Class(week.plan.section).people if week.plan else None
    history = Export(week.reports, afresh=True).history
    find_kept = partial(find_absent, export.roster, course, history)
    return Download(find_kept, export.roster, options.hand_ins, options.arguments)


def _overview(reports: Path, exported: Exported | None) -> Overview:
    _, hand_ins, waiting = read_results(reports)
    if not exported:
        return Overview(reports, hand_ins, waiting, None)
    return Overview(reports, list(exported.settled.entries.values()), waiting, exported.settled, exported.changes)


def _print_files(overview: Overview, export: WeeklyExport, exported: Exported | None) -> None:
    reports = overview.folder
    states = {row["state"] for row in overview.rows}
    is_unfilled = export.table and exported and not exported.upload
    if is_unfilled or ("held" in states and "final" not in states):
        reason = NO_UPLOAD if is_unfilled else "nothing to upload yet, because every mark is held"
        print(f"\nopen: {front_page_in(reports)}\n{reason}")
        return
    archives = sorted(reports.glob("*-feedback.zip"))
    print(f"\n{exported.caution}" if exported and exported.caution else "")
    if reports / "moodle-feedback.zip" in archives:
        advice = (
            "Moodle imports points from its grading worksheet: name that file under `worksheet` in the semester file"
        )
        print(MOODLE_ORDER.replace("this zip", "the zip") if export.roster and export.roster.participants else advice)
    print(f"open: {front_page_in(reports)}")
    if not export.table:
        print(f"points: {reports / 'grades.csv'} (--gradebook fills your platform's table)")
    elif exported:
        print(f"upload: {exported.upload}")
    print(
        "\n".join(f"upload: {archive}" for archive in archives)
        or f"return to students: the pages in {reports / 'students'}"
    )


def _check_downloads(paths: Sequence[Path]) -> None:
    for path in paths:
        if not (path.is_dir() or (path.is_file() and path.suffix.lower() == ".zip")):
            raise OutputError(
                f"{path} is not a folder or zip file: pass the folder or zip file that contains all the hand-ins"
            )
    if paths and not any(path.is_dir() or zipfile.is_zipfile(path) for path in paths):
        raise OutputError(f"{paths[0]} is not a zip file, or it is corrupt: download it again")


def _show_answers(options: argparse.Namespace, name: str) -> int:
    """Write the page of first answers, without the semester file and the reports."""
    from dslab.week.answers.cli import write_page  # it loads the widgets

    page: Path = options.answers
    if options.assignment:
        raise OutputError("--answers takes the questions from the course's sources: leave out --assignment")
    if page.suffix.lower() != ".html":
        raise OutputError(f"{page} is not the name of a web page: pass one such as answers.html to --answers")
    if lies_in(page, options.notebooks) or lies_in(page, NOTEBOOKS):
        raise OutputError(f"{page} is inside the notebooks folder, which students receive: choose another location")
    source = _find_source(options, Week(page.parent, name), name)
    _check_downloads(options.hand_ins)
    refuse_handed_in([source, page], options.hand_ins)
    write_page(page, source, options.hand_ins, options.part)
    return 0


def _report_answers(source: Path, found: Sequence[Found], out: Output, is_whole_class: bool) -> None:
    from dslab.week.answers.cli import write_report  # only after grading, so that no worker inherits the widgets

    write_report(source, found, out, is_whole_class)


def _run(options: argparse.Namespace) -> int:
    name = plain_name(options.name)
    if options.answers:
        return _show_answers(options, name)
    if options.part:
        raise OutputError("--part needs --answers PAGE.html, because only whole notebooks are graded")
    week = _find_week(options, name)
    source = _find_source(options, week, name)
    _check_downloads([path for path in options.hand_ins if not source.is_dir() or path.suffix.lower() == ".zip"])
    options.assignment = options.assignment or week.assignment
    refuse_handed_in([source, week.reports], options.hand_ins)
    if lies_in(week.reports, options.notebooks) or lies_in(week.reports, NOTEBOOKS):
        raise OutputError(
            f"{week.reports} is inside the notebooks folder, which students receive: choose another location with --out"
        )
    if week.reports.is_file():
        raise OutputError(f"{week.reports} is a file: pass a folder for the reports with --out")
    export = WeeklyExport(week, options)
    options.out, options.download = week.reports, _download(week, export, options)
    if questions := _sources(options.notebooks).get(name):
        refuse_handed_in([questions], options.hand_ins)
        options.download.add_reports = partial(_report_answers, questions)
    if status := _grade(options, source):
        return status
    week.notes += options.download.doubts
    try:
        exported = export.run()
    except (GradebookError, OutputError) as error:
        print(
            f"{error}\nDo not upload anything yet: fix this and run `week` again. The results so far have been kept.",
            file=sys.stderr,
        )
        hold_unexported(week.reports)
        return 2
    overview = _overview(week.reports, exported)
    print_summary(name, overview, week.notes)
    _print_files(overview, export, exported)
    return 2 if export.table and exported and not exported.upload else 0


def main(argv: Sequence[str] | None = None, *, is_own_sample: bool = False) -> int:
    """Grade a week. Return 0; 1 if the machine fails; 2 if a file cannot be used; 130 after Ctrl-C.

    Args:
        is_own_sample: the caller has just made the hand-ins and the assignment, so they need no isolation. No flag,
            variable or file may set this, because it would then be used for a real class.
    """
    arguments = list(sys.argv[1:] if argv is None else argv)
    options = argparse.Namespace(arguments=["week", *arguments], is_own_sample=is_own_sample)
    try:
        return _run(_parser().parse_args(arguments, options))
    except (GradebookError, OutputError) as error:
        print(error, file=sys.stderr)
    except OSError as error:
        print(why_no_room(error) or f"{error.filename}: {error.strerror}; correct that path", file=sys.stderr)
    return 2
