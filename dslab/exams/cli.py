"""`python -m dslab exam`: writes a class's exams or a practice exam, and checks templates."""

from __future__ import annotations

import argparse
import secrets
import sys
from collections.abc import Sequence
from functools import partial
from pathlib import Path
from random import Random

from tqdm import tqdm

from dslab.exams import pages, written
from dslab.exams.audit import audit, transcript
from dslab.exams.compose import PLANS, practice_exam
from dslab.exams.folder import Data, ExamError, Folder, exams_folder
from dslab.exams.midterms import Midterms
from dslab.exams.students import read_class
from dslab.exams.templates import templates_of, topics
from dslab.exams.variants import TemplateError, variant
from dslab.exams.written_sources import ProblemError
from dslab.grading.arguments import Parser, whole
from dslab.grading.platforms.tables import GradebookError
from dslab.outputs import OutputError, marked, write_file

SHORTEST_SEED = 12  # characters; a shorter one can be found by trying
_whole = partial(whole, most=100_000)


def _percent(text: str) -> int:
    if not (digits := text.removesuffix("%")).isdecimal() or not 10 <= int(digits) <= 90:
        raise argparse.ArgumentTypeError(f"{text!r} is no share from 10 to 90 per cent; name parts and files with "
                                         "--problems")
    return int(digits)


def _parser() -> Parser:
    parser = Parser(prog="python -m dslab exam", description="Exams in which every student has other questions.")
    kinds = parser.add_subparsers(dest="kind", required=True, metavar="KIND")
    for kind, plan in PLANS.items():
        exam = kinds.add_parser(kind, help=f"for each student, on sections 1 to {max(plan.sections)}")
        exam.add_argument("--students", required=True, type=Path, metavar="CLASS.csv", help="from the platform")
        exam.add_argument("--seed", metavar="S", help="a secret phrase (default: a random one, kept in the folder)")
        exam.add_argument("--out", required=True, type=Path, metavar="FOLDER", help="where the exams go")
        exam.add_argument("--minutes", type=_whole, metavar="N", help=f"of the sitting (default: {plan.minutes})")
        exam.add_argument("--written", type=_percent, nargs="?", const=50, metavar="PERCENT",
                          help="let the seed draw written problems for this share of the points (default: 50)")
        exam.add_argument("--problems", nargs="+", action="extend", default=[], metavar="PART_OR_FILE",
                          help="ask these written problems: of parts such as 2.4, and of files of your own")
        if kind == "final":
            exam.add_argument("--midterm", action="append", type=Path, metavar="FOLDER",
                              help="the --out of the midterm, so that no template repeats; once for each sitting")
        exam.set_defaults(run=_write, midterm=[])
    problems = kinds.add_parser("problems", help="list the written problems that the notes reserve, or show some")
    problems.add_argument("names", nargs="*", metavar="WHICH", help="midterm, final, parts such as 2.4, or your files")
    problems.set_defaults(run=_list_problems)
    practice = kinds.add_parser("practice", help="a page that explains each answer at once")
    practice.add_argument("on", nargs="?", default="midterm", metavar="ON", help="midterm, final, workshops or a topic")
    practice.add_argument("--seed", metavar="S", help="gives the same questions again (default: new ones)")
    practice.add_argument("--out", type=Path, metavar="FILE.html", help="default: a new file here")
    practice.set_defaults(run=_practise)
    check = kinds.add_parser("check", help="for authors: measure templates, and say what to mend")
    check.add_argument("topics", nargs="*", metavar="TOPIC", help="default: all")
    check.add_argument("--variants", type=_whole, default=100, metavar="N", help="of each template (default: 100)")
    check.add_argument("--show", metavar="SEED", help="only print one variant of each, with its solution")
    check.set_defaults(run=_check)
    return parser


def _midterm(path: Path) -> list[Data]:
    if (folder := Folder(path)).kind != "midterm" or not folder.entries:
        raise ExamError(f"{path}: it holds no midterm; give the folder that `python -m dslab exam midterm` wrote")
    return folder.templates()


def _write(options: argparse.Namespace) -> int:
    students, how_read = read_class(options.students)
    print(*how_read, sep="\n")
    inputs = [options.students, *options.midterm, *written.files_among(options.problems)]
    with exams_folder(options.out, inputs) as out:
        folder = Folder(options.out)
        folder.midterms = [_midterm(path) for path in options.midterm] or folder.midterms
        seed = options.seed or folder.seed or secrets.token_urlsafe(16)
        if options.written or options.problems:
            used = [one["id"] for path in options.midterm for one in Folder(path).written]
            folder.ask(written.problems_for(options.kind, seed, options.problems, options.written, used))
        with tqdm(total=len(students), unit="exam", file=sys.stderr, disable=None) as bar:
            added = folder.write(out, options.kind, seed, students, options.minutes, bar.update)
    if len(added) < len(folder.entries):
        print(f"{len(students) - len(added)} had an exam and keep its questions. New: {', '.join(added) or 'nobody'}.")
        if added and options.minutes:
            print(f"The {options.minutes} minutes went to a new exam for {', '.join(added)}. If you meant a student "
                  "who had one, correct the list and run this again.", file=sys.stderr)
    if len(seed) < SHORTEST_SEED:
        print("A student could guess so short a seed, and compute all keys; for marks, write the exams without --seed.",
              file=sys.stderr)
    print(f"exams in {options.out}: {len(folder.entries)}")
    print(f"topics: {', '.join(folder.topics())}")
    if folder.written:
        print(*written.summary(options.kind, folder.written, len(folder.topics())), sep="\n")
    if options.kind == "final":
        print(*Midterms(folder.midterms).notes(folder.templates()), sep="\n")
    print(f"Give each student their file in {options.out / 'pages'} or {options.out / 'notebooks'}.")
    print(f"Keep {options.out / 'keys'} to yourself, and keep it safe: grading needs it.")
    if (options.out / "moodle-exams.zip").exists():
        print("Before you upload moodle-exams.zip, hide the activity or restrict access to it by date: "
              "Moodle shows students these files at once.")
    return 0


def _list_problems(options: argparse.Namespace) -> int:
    print(*written.listing(options.names), sep="\n")
    return 0


def _practise(options: argparse.Namespace) -> int:
    seed = options.seed or str(secrets.randbelow(10**6))
    try:
        exam = practice_exam(options.on, seed)
    except ValueError as error:
        raise ExamError(str(error)) from None
    options.out = options.out or Path(f"practice-{options.on}-{exam['code'][:6]}.html")
    options.out.parent.mkdir(parents=True, exist_ok=True)
    write_file(options.out, pages.practice_page(exam), ours=marked(b"<title>Practice", b".dslab-exam"))
    print(f"Open {options.out} in a browser. Its seed is {seed}.")
    return 0


def _check(options: argparse.Namespace) -> int:
    if unknown := [one for one in options.topics if one not in topics()]:
        raise ExamError(f'there is no topic "{unknown[0]}": choose from {", ".join(topics())}')
    faulty = False
    for name in (name for topic in options.topics or topics() for name in templates_of(topic)):
        print(name)
        try:
            figures, faults = (audit(name, options.variants) if options.show is None
                               else (list(transcript(variant(name, Random(options.show)))), []))
        except TemplateError as error:
            figures, faults = [], [str(error)]
        print(*(f"  {line}" for line in [*figures, *(f"TO MEND: {fault}" for fault in faults)]), sep="\n")
        faulty |= bool(faults)
    return int(faulty)


def main(argv: Sequence[str]) -> int:
    """Returns 0; 1 if a template has a fault; 2 if the command can't be carried out."""
    options = _parser().parse_args(argv)
    try:
        return int(options.run(options))
    except (ExamError, GradebookError, OutputError, ProblemError, TemplateError) as error:
        print(error, file=sys.stderr)
    except OSError as error:
        print(f"{options.out}: nothing can be written there ({error.strerror}); give another place", file=sys.stderr)
    return 2
