"""`python -m dslab grade`: points for hand-ins, or where a student's own notebook stands."""

from __future__ import annotations

import argparse
import os
import shlex
import signal
import sys
import threading
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any, NoReturn

from tqdm import tqdm

from dslab.common.arguments import Parser, whole
from dslab.common.disk_space import why_no_room
from dslab.common.limits import ANSWER_SECONDS, MB
from dslab.common.memory import free_bytes
from dslab.common.outputs import OutputError
from dslab.grading.assignment_record import AssignmentRecord, assignment_fingerprint, stamp_of
from dslab.grading.attempts import note_contents
from dslab.grading.download import Download, refuse_other_work
from dslab.grading.own_code import is_confirmed_as_own, is_in_own_course
from dslab.grading.reading.assignment import assignment_of, read_assignment, read_instructors
from dslab.grading.reading.collection import collect
from dslab.grading.reading.course_folders import for_assignment, is_course_folder, is_program_folder
from dslab.grading.reading.discovery import Found, find_hand_ins
from dslab.grading.reading.hand_in_file import HandInError, read_bytes
from dslab.grading.reading.handed_in import Reader
from dslab.grading.reading.required_programs import lacking, provide_extras
from dslab.grading.reading.submission_metadata import described
from dslab.grading.reading.unlisted_files import checked_beside
from dslab.grading.running import worker
from dslab.grading.running.batch import Graded, OwnAnswersError, grade_class
from dslab.grading.running.dask_executor import Cluster
from dslab.grading.running.executors import ClassroomError, Here, Machine
from dslab.grading.running.worker_pool import CallError, DiedError, Processes
from dslab.grading.self_grade import CAN_FORK, standing
from dslab.grading.trial import faults_in_text
from dslab.marks.assignment import Assignment
from dslab.marks.front_page import front_page_in
from dslab.marks.holds.doubt_kinds import KINDS
from dslab.marks.holds.value import reasons_in
from dslab.marks.platforms.feedback import MOODLE_ORDER
from dslab.marks.platforms.roster import Roster
from dslab.marks.platforms.tables import GradebookError
from dslab.marks.reports import check_reports, write_reports
from dslab.marks.reports_folder import reports_folder
from dslab.marks.results import NOT_A_NOTEBOOK, Entry
from dslab.marks.text import points_text
from dslab.sandbox import confinement
from dslab.sandbox.remedies import NO_ISOLATION, USE_LINUX
from dslab.sandbox.toolchains import why_exposed
from dslab.services.confined import how_to_install

_MOST_WORKERS = 8  # each has a kernel and a student's process: beyond that it is for who asks for it
_WORKER_BYTES = 2000 * MB  # a kernel, and a build at its bound


class UsageError(Exception):
    """The command cannot be carried out; the text is one sentence."""


def _seconds(text: str) -> float:
    try:
        value = float(text)
    except ValueError:
        value = 0.0
    if not 0 < value <= 86_400:
        raise argparse.ArgumentTypeError(f"{text!r} is not a valid number of seconds")
    return value


def default_workers() -> int:
    """As many as processors may be used and the free memory holds, within reason."""
    usable = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
    return max(1, min(usable, free_bytes() // _WORKER_BYTES, _MOST_WORKERS))


def add_timeout(parser: Parser) -> None:
    """Adds the option --timeout."""
    parser.add_argument(
        "--timeout", type=_seconds, default=ANSWER_SECONDS, metavar="SECONDS",
        help=f"time limit for an answer, per cell (default: {ANSWER_SECONDS:g})",
    )


def _parser() -> Parser:
    parser = Parser(
        prog="python -m dslab grade",
        description="Run the checks in your own notebook. Lecturers add --assignment to grade their students' "
                    "hand-ins and write reports.",
    )
    parser.add_argument("hand_ins", nargs="+", type=Path, metavar="HAND_IN_OR_FOLDER",
                        help="notebooks, folders or zip files")
    parser.add_argument(
        "--assignment", type=Path, metavar="INSTRUCTOR.ipynb",
        help="the notebook from build --instructor, or an nbgrader source notebook"
    )
    parser.add_argument("--out", type=Path, metavar="FOLDER",
                        help="the folder for the reports, which keeps results only for the hand-ins that you pass")
    add_grading_options(parser)
    return parser


def add_grading_options(parser: Parser) -> None:
    """Adds the options that say how a class is graded."""
    places = parser.add_mutually_exclusive_group()
    places.add_argument(
        "--workers", type=whole, metavar="N", help="hand-ins to grade in parallel (default: based on processors and "
                                                   "memory)"
    )
    places.add_argument("--scheduler", metavar="ADDRESS", help="grade on the Dask cluster with this scheduler")
    add_timeout(parser)
    parser.add_argument(
        "--allow-reduced", action="store_true", help="run notebooks even if they cannot be fully isolated"
    )
    parser.add_argument(
        "--grade-anyway", action="store_true", help="grade even if your answers lose points or a check tests too little"
    )
    parser.add_argument(
        "--again", action="append", default=[], metavar="EXERCISE",
        help="after fixing an exercise, regrade only it, those it builds on and those that build on it; rebuild any "
             "instructor's notebook first. If anything else has changed, the whole hand-in is regraded"
    )


@contextmanager
def stoppable() -> Iterator[None]:
    """Ctrl-C and SIGTERM raise KeyboardInterrupt, once: what is then put away is not interrupted again."""
    if threading.current_thread() is not threading.main_thread():
        yield
        return
    signals = (signal.SIGINT, signal.SIGTERM)

    def stop(*_: Any) -> NoReturn:
        for number in signals:
            signal.signal(number, signal.SIG_IGN)
        raise KeyboardInterrupt

    before = {number: signal.signal(number, stop) for number in signals}
    try:
        yield
    finally:
        for number, handler in before.items():
            signal.signal(number, handler)


def _layers(layers: Sequence[confinement.Layer], allow_reduced: bool, is_own_sample: bool) -> tuple[str, ...]:
    """The layers of the sandbox that work. The sample of `demo` needs none.

    Raises:
        UsageError: not all of them do, and that was not allowed; or too few do.
    """
    working = tuple(layer.name for layer in layers if layer.works)
    if is_own_sample:
        return working
    if why := confinement.why_too_reduced(working):
        raise UsageError(f"{why}. Details: this machine has {confinement.why_reduced(layers)}")
    if not working and not allow_reduced:
        raise UsageError(f"hand-ins cannot be isolated here: {NO_ISOLATION}. To grade safely, {USE_LINUX}. If you "
                         "trust every hand-in, pass --allow-reduced")
    if (why := confinement.why_reduced(layers)) and not allow_reduced:
        raise UsageError(f"hand-ins cannot be fully isolated: this machine has {why}. To grade Python answers with "
                         "less isolation, pass --allow-reduced")  # fmt: skip
    if not working:
        print(f"hand-ins are not isolated here: {NO_ISOLATION}", file=sys.stderr)
    return working


def layers_here(secrets: Sequence[Path], allow_reduced: bool) -> tuple[str, ...]:
    """Returns the sandbox's layers for another command that runs hand-ins. Raises UsageError where `grade` refuses."""
    if not CAN_FORK:
        raise UsageError(f"Windows cannot isolate hand-ins: {NO_ISOLATION}. To run them, {USE_LINUX}")
    if why := why_exposed(secrets):
        raise UsageError(why)
    return _layers(confinement.probe(), allow_reduced, is_own_sample=False)


def _gradable_on(machine: Machine, assignment: Assignment, is_cluster: bool) -> Assignment:
    """Skips the electives whose programs are missing. Raises UsageError if another exercise needs one."""
    where = "on every worker" if is_cluster else "on this machine"
    for exercise, program in lacking(assignment, machine.missing()).items():
        if exercise not in assignment.electives:
            raise UsageError(f'"{exercise}" is graded with {program}, which is not installed {where}: '
                             + how_to_install(program))  # fmt: skip
        print(f'the elective "{exercise}" is not checked, because {program} is not installed {where}', file=sys.stderr)
        # The journal hashes this reason: if it is reworded, --again regrades every exercise of stored results.
        assignment = assignment.skipping([exercise], f"the grader's machine has no {program}")
    return assignment


def _refuse_unknown_exercises(options: argparse.Namespace, assignment: Assignment) -> None:
    """Raises UsageError if an exercise that is to be graded again is not in the assignment."""
    exercises = list(dict.fromkeys(check.exercise for check in assignment.checks))
    unknown = [exercise for exercise in options.again if exercise not in exercises]
    if unknown:
        raise UsageError(f'{options.source} has no exercise "{unknown[0]}": choose one of {", ".join(exercises)}')


def _graded(options: argparse.Namespace, found: Sequence[Found]) -> int:
    """Grades a class and writes its reports."""
    notebook = read_instructors(options.assignment)
    assignment = assignment_of(notebook, options.assignment.stem)
    beside = checked_beside(options.assignment, notebook, trusts_list=not options.grade_anyway)
    own = read_bytes(options.assignment)
    course_stamp = "" if options.source == options.assignment else stamp_of(options.notebooks)
    record = AssignmentRecord(options.source, assignment_fingerprint(assignment, beside), course_stamp)
    if not options.grade_anyway and (faults := faults_in_text(assignment, beside)):
        raise OwnAnswersError("\n".join(faults))
    _refuse_unknown_exercises(options, assignment)
    inputs = [options.assignment, *options.hand_ins, *(one.path for one in found if not one.problem)]
    if why := why_exposed([*inputs, options.out]):
        raise UsageError(why)
    download: Download | None = getattr(options, "download", None)
    about = described(found)
    with reports_folder(options.out, assignment.name, inputs=inputs) as out:
        check_reports(out, [one.name for one in found], "junit/{}.xml", "finished/{}.json")
        downloaded = found
        reader = Reader(assignment, found, beside.public)
        if download:
            refuse_other_work(assignment, found, out)
            found = download.with_attempts(found, about, reader, out)
            print(f"grading {len(downloaded)} hand-in{'' if len(downloaded) == 1 else 's'}", flush=True)
        else:
            note_contents(found, about, reader)
        if not options.scheduler:
            provide_extras(assignment)
        workers = options.workers or default_workers()
        with Cluster(options.scheduler) if options.scheduler else Here(workers) as machine:
            assignment = _gradable_on(machine, assignment, bool(options.scheduler))
            layers = _layers(machine.layers(), options.allow_reduced, getattr(options, "is_own_sample", False))
            if download:
                download.compare(assignment, about, out, bool(options.again))
            kept = download.kept if download else []
            with progress_bar(len(found)) as bar:
                graded = grade_class(
                    assignment, found, out, machine,
                    timeout=options.timeout, layers=layers, beside=beside, on_finished=bar.update,
                    own=own, own_may_fail=options.grade_anyway,
                    again=options.again, kept=[result["json"]["name"] for result in kept], reader=reader,
                )  # fmt: skip
        results = [result | {"json": {**result["json"], **about[result["json"]["name"]]}} for result in graded.results]
        waiting = [{"name": name, **about[name]} for name in sorted(about.keys() - graded.seconds.keys())]
        if download:
            download.keep_attempts(out)
            waiting += download.waiting
        if download and download.add_reports and not graded.stopped:  # first, since the front page links to them
            download.add_reports(downloaded, out, download.is_whole_class)
        archives = write_reports(assignment, results + kept, out, isolation=confinement.isolation(layers),
                                 seconds=graded.seconds, waiting=waiting,
                                 export_follows=options.export_follows and not graded.stopped)
        record.save(out)
    return _conclude(options, graded, archives, len(found))


def _conclude(options: argparse.Namespace, graded: Graded, archives: Sequence[Path], count: int) -> int:
    """Tells how grading a class of `count` hand-ins has ended, and returns the exit status."""
    download: Download | None = getattr(options, "download", None)
    if not download:
        _print_points(graded)
    for name, why in sorted(graded.unmarked.items()):
        print(f"{name}: no mark, because the machine failed ({why})")
    if options.again and not (download and (options.out / "export.json").exists()):  # an export names its changes
        _print_changes(graded)
    if graded.stopped or not options.export_follows:
        _print_files(graded, options.out, archives)
    _advise_newer_python(graded, options.arguments)
    if graded.stopped:
        print(f"{graded.stopped}: {len(graded.results)} of {count} hand-ins are in the reports", file=sys.stderr)
        return 130 if graded.interrupted else 1
    return 0


def collect_class(options: argparse.Namespace, found: Sequence[Found], roster: Roster | None = None) -> list[Found]:
    """Returns all hand-ins. Tells the lecturer of the other files now or, under `week`, in its list."""
    download: Download | None = getattr(options, "download", None)
    collection = collect(options.hand_ins, found, roster or (download.roster if download else None))
    for doubt in collection.doubts():
        if download:
            download.doubts.append(doubt)
        else:
            print(doubt.detail, file=sys.stderr)
    return collection.hand_ins


def _advise_newer_python(graded: Graded, arguments: Sequence[str]) -> None:
    checks = [check for result in graded.results for check in result["json"]["checks"]]
    if version := max((check.get("needs_python", "") for check in checks), default=""):
        print("Some answers can only be graded with a newer Python; integrity.csv lists them. Install Python "
              f"{version}, delete .venv in the course folder, and run:\n"
              f"    python{version} -m dslab {shlex.join(arguments)}\n"
              "Alternatively, enter their points in decisions.csv.")


def progress_bar(total: int, done: str = "graded") -> tqdm[Any]:
    """A bar; where the output goes into a file, a line a minute."""
    lines = {} if sys.stderr.isatty() else {"delay": 60, "mininterval": 60, "bar_format": f"{{n}} of {total} {done}\n"}
    return tqdm(total=total, unit="hand-in", file=sys.stderr, **lines)


def outcome_text(hand_in: Entry) -> str:
    """Returns what a grader prints about a hand-in: the points of its checks, or why it has none yet."""
    if "problem" in hand_in:
        return f"not graded, because {' '.join(hand_in['problem'].split())}"
    # Written answers are expected to wait, and the command says that its points do not include them.
    if reasons := [reason for reason in reasons_in(hand_in) if reason != "unread"]:
        return "held, because " + ", and ".join(KINDS[reason].cause for reason in reasons)
    return f"{points_text(hand_in['points'])} of {points_text(hand_in['max_points'])}"


def _print_points(graded: Graded) -> None:
    for result in sorted((result["json"] for result in graded.results), key=lambda one: one["name"]):
        print(f"{result['name']}: {outcome_text(result)}")


def _print_changes(graded: Graded) -> None:
    points = {result["json"]["name"]: result["json"]["points"] for result in graded.results}
    changed = sorted(name for name, now in points.items() if graded.before.get(name, now) != now)
    print(f"points have changed for {len(changed)} of the {len(graded.before)} regraded hand-ins")
    for name in changed:
        print(f"  {name}: from {points_text(graded.before[name])} to {points_text(points[name])}")


def _print_files(graded: Graded, out: Path, archives: Sequence[Path]) -> None:
    if (moodle := out / "moodle-feedback.zip") in archives:
        print(f"feedback: {moodle}. {MOODLE_ORDER}")
    if any("version" in check for result in graded.results for check in result["json"]["checks"]):
        print(f"written pages (not included in these points): {out / 'by-hand.html'}")
    if (mistakes := out / "mistakes.html").exists():
        print(f"the most common mistakes, for the next lecture: {mistakes}")
    print(f"reports: {front_page_in(out)}")


def _exercises(assignment: Path) -> list[str]:
    """There are none if it can't be read, which is reported when it is graded."""
    try:
        return list(read_assignment(assignment).stubs)
    except HandInError:
        return []


def _refuse_unlisted(assignment: Path, failure: str) -> None:
    """Raises HandInError if the instructor's own answers may have failed for lack of a file that is not listed."""
    try:
        checked_beside(assignment, read_instructors(assignment), trusts_list=False)
    except HandInError as error:
        raise HandInError(f"{failure}\n  This may be because {error}") from None


def _class(options: argparse.Namespace) -> int:
    """Grades a class; what cannot be done is one line."""
    try:
        if options.out is None:
            raise UsageError("grade --assignment requires --out FOLDER for the reports")
        name, exercises = options.assignment.stem, _exercises(options.assignment)
        found = find_hand_ins(options.hand_ins, assignment=name, exercises=exercises)
        found = collect_class(options, for_assignment(found, name, exercises))
        if all(hand_in.problem.startswith(NOT_A_NOTEBOOK) for hand_in in found):
            raise UsageError("no .ipynb files were found: pass the folder that contains the hand-ins")
        try:
            return _graded(options, found)
        except OwnAnswersError as error:
            _refuse_unlisted(options.assignment, str(error))
            raise
    except HandInError as error:
        print(f"{options.source}: {error}", file=sys.stderr)
    except (UsageError, ClassroomError, GradebookError, OutputError) as error:
        print(error, file=sys.stderr)
    except OwnAnswersError as error:
        print(f"{error} (fix this in {options.source}, or pass --grade-anyway)", file=sys.stderr)
    except OSError as error:
        why = f"{options.out}: cannot write the reports there ({error.strerror or error})"
        print(why_no_room(error) or why, file=sys.stderr)
    return 2


def _standing(path: Path, timeout: float) -> tuple[list[str], str]:
    """Where a notebook stands, or why that cannot be said."""
    try:
        return standing(path, timeout=timeout), ""
    except HandInError as error:
        return [], str(error)


def _why_not_run(found: Found, is_trusted: bool, may_ask: bool) -> str:
    """Says why a notebook is not checked as the user's own; "" if it is. No system confines its check cells."""
    if found.entry is not None:
        return "this is a zip file: unpack it and pass the .ipynb file"
    if found.problem or is_trusted or is_in_own_course(found.path) or (may_ask and is_confirmed_as_own(found.path)):
        return found.problem
    return ("not run, because it is not stored with your course notebooks, and its cells could read and change all "
            "your files. To grade hand-ins safely, add --assignment INSTRUCTOR.ipynb --out REPORTS. If it is your own "
            "work, pass --allow-reduced")


def _own(options: argparse.Namespace) -> int:
    """Prints where each notebook stands; 1 if one of them could not be read, or was not run."""
    readable = True
    processes = Processes(worker.close)
    try:
        everything = find_hand_ins(options.hand_ins)
        loose = {found.place.name for found in everything if not found.upload}  # beside these, a zip is a download
        everything = [found for found in everything if not found.upload or found.place.name not in loose]
        wanted = [one for one in everything if not is_course_folder(one) and not is_program_folder(one, everything)]
        is_one_file = len(options.hand_ins) == 1 and Path(options.hand_ins[0]).is_file()  # more may be a class
        for found in wanted or everything:
            lines, problem = list[str](), _why_not_run(found, options.allow_reduced, may_ask=is_one_file)
            if not problem and not CAN_FORK:
                lines, problem = _standing(found.path, options.timeout)
            elif not problem:
                try:
                    lines, problem = processes.call(_standing, found.path, options.timeout)
                except (CallError, DiedError) as error:
                    problem = f"it could not be run ({error or 'its process ended'}): restart and try again"
            if problem:
                print(f"{found.path}: {problem}", file=sys.stderr)
                readable = False
                continue
            print(f"{found.path}")
            print("\n".join(lines))
    finally:
        processes.stop()
    return 0 if readable else 1


def main(argv: Sequence[str] | None = None) -> int:
    """Grades.

    Returns:
        0; 1 if an own notebook cannot be read or a machine fails; 2 if it cannot begin; 130 after Ctrl-C.
    """
    arguments = list(sys.argv[1:] if argv is None else argv)
    arguments = arguments[1:] if arguments[:1] == ["grade"] else arguments
    options = _parser().parse_args(arguments, argparse.Namespace(arguments=["grade", *arguments]))
    options.source, options.export_follows = options.assignment, False
    return run(options)


def run(options: argparse.Namespace) -> int:
    """As `main`, with parsed options.

    Messages quote their `arguments`, and name their `source` as the file to mend. With `export_follows`, the caller
    fills the gradebook and names the files. With a `download`, it also tells the results, and absent students
    keep theirs. With `is_own_sample`, it vouches for all the code, as `week.main` explains.
    """
    if options.assignment is None and (options.out is not None or options.scheduler is not None or options.again):
        print("grade --again, --out and --scheduler require --assignment INSTRUCTOR.ipynb", file=sys.stderr)
        return 2
    if options.assignment is not None and not CAN_FORK:
        print(f"Windows cannot isolate hand-ins: {NO_ISOLATION}. To grade a class, {USE_LINUX}", file=sys.stderr)
        return 2
    try:
        with stoppable():
            return _own(options) if options.assignment is None else _class(options)
    except KeyboardInterrupt:
        print("stopped", file=sys.stderr)
        return 130
