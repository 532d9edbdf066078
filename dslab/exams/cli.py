"""`python -m dslab exam`: writes a class's exams or a practice exam, and checks templates."""

from __future__ import annotations

import argparse
import secrets
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path
from random import Random

from tqdm import tqdm

from dslab.check.exercises.own_work import BUILDS
from dslab.common.arguments import Parser, whole_number
from dslab.common.contents import COURSE_DATA, OUTLINE, course_folder, why_outdated
from dslab.common.disk_space import why_no_room
from dslab.common.outputs import OutputError, marked, write_file
from dslab.common.places import ROOT
from dslab.exams import choice, pages, paper, written
from dslab.exams.audit import audit, transcript
from dslab.exams.compose import PLANS, plan_for, practice_exam, why_no_exam
from dslab.exams.cover import FIELDS, cover
from dslab.exams.folder import Data, ExamError, Folder, Wishes, exams_folder
from dslab.exams.midterms import Midterms
from dslab.exams.outcomes import coverage
from dslab.exams.syllabus import Syllabus, read_syllabus, section_of
from dslab.exams.templates import templates_of, topics
from dslab.exams.variants import TemplateError, variant
from dslab.exams.written_sources import Problem, ProblemError
from dslab.exams.written_tasks import lacks_points
from dslab.marks.platforms.class_list import Student, is_group_worksheet, read_class
from dslab.marks.platforms.tables import GradebookError
from dslab.marks.text import SPELLING, some, visible

_LONGEST_LINE = 300  # characters of a text on the cover
_whole = whole_number(1, 100_000)


def _percent(text: str) -> int:
    if not (digits := text.removesuffix("%")).isdecimal() or not 10 <= int(digits) <= 90:
        raise argparse.ArgumentTypeError(f"{text!r} is not a percentage from 10 to 90; to select parts or files, use "
                                         "--problems")
    return int(digits)


def _line(text: str) -> str:
    if len(text) > _LONGEST_LINE:
        raise argparse.ArgumentTypeError(f"the text is longer than {_LONGEST_LINE} characters; shorten it")
    return visible(" ".join(text.split()), _LONGEST_LINE, keep=SPELLING)


def _add_wishes(exam: argparse.ArgumentParser) -> None:
    for option, words in (("--topics", "the topics to examine, by name, part (such as 2.3) or section (default: drawn "
                                       "using the seed)"),
                          ("--without", "exclude these topics, or templates such as retries/tickets")):
        exam.add_argument(option, nargs="+", action="extend", default=[], metavar="TOPIC", help=words)
    exam.add_argument("--versions", type=whole_number(1, 26), default=0, metavar="N",
                      help="number of versions of a common paper (default: different questions for each student)")
    _add_cover(exam)


def _add_cover(exam: argparse.ArgumentParser) -> None:
    for field, name in FIELDS.items():
        exam.add_argument(f"--{field}", type=_line, metavar="TEXT",
                          help=f"the {name.lower()} to show on the cover; an empty text removes the line")


def _add_quiz(quiz: argparse.ArgumentParser) -> None:
    add = quiz.add_argument
    add("--students", required=True, type=Path, metavar="CLASS.csv", help="the class list from your learning platform")
    add("--hand-ins", nargs="+", action="extend", default=[], type=Path, metavar="FOLDER",
        help="the downloaded build hand-ins, as folders or zips; if a student has two without timestamps, the one "
             "listed later counts. They are not needed to give extra time")
    add("--out", required=True, type=Path, metavar="FOLDER", help="the output folder for the quizzes")
    add("--builds", nargs="+", choices=BUILDS, help="the builds to ask about: whole-raft, whole-quorum or both "
                                                    "(default: those that the class handed in)")
    add("--seed", metavar="S", help="a secret phrase (default: a random one, kept in the folder)")
    add("--minutes", type=_whole, metavar="N", help="duration of the quiz in minutes (the default is normally 30 for "
                                                    "Raft, plus 20 for the store)")
    add("--not-sat-yet", nargs="*", metavar="LOGIN",
        help="these students (without names, all students) have not sat the quiz, so newer hand-ins may replace "
             "their spare questions and keys")
    add("--workers", type=_whole, metavar="N", help="number of hand-ins to process in parallel (default: based on "
                                                    "processors and memory)")
    add("--allow-reduced", action="store_true", help="run hand-ins even where they cannot be fully isolated")
    _add_cover(quiz)
    quiz.set_defaults(run=_write_quiz)


def _parser() -> Parser:
    parser = Parser(prog="python -m dslab exam",
                    description="Generate an exam. By default, each student gets different questions. For a paper "
                                "that many students share, pass --versions to `exam midterm` or `exam final`.")
    kinds = parser.add_subparsers(dest="kind", required=True, metavar="KIND")
    for kind, plan in PLANS.items():
        exam = kinds.add_parser(kind, help=f"generate the {kind} exam, with questions on the sections it covers")
        exam.add_argument("--students", type=Path, metavar="CLASS.csv",
                          help="the class list from your learning platform; optional with --versions")
        exam.add_argument("--seed", metavar="S", help="a secret phrase (default: a random one, kept in the folder)")
        exam.add_argument("--out", required=True, type=Path, metavar="FOLDER", help="the output folder for the exams")
        exam.add_argument("--minutes", type=_whole, metavar="N",
                          help=f"duration of the exam in minutes (the default is normally {plan.minutes})")
        exam.add_argument("--written", type=_percent, nargs="?", const=50, metavar="PERCENT",
                          help="use the seed to draw written problems worth this percentage of the points (default: "
                               "50)")
        exam.add_argument("--problems", nargs="+", action="extend", default=[], metavar="PART_OR_FILE",
                          help="include the written problems from these parts (such as 2.4) or from your own files")
        _add_wishes(exam)
        exam.add_argument("--avoid", nargs="+", action="extend", default=[], type=Path, metavar="FOLDER",
                          help="earlier sittings, oldest first, whose problems and templates should not repeat")
        if kind == "final":
            exam.add_argument("--midterm", action="append", type=Path, metavar="FOLDER",
                              help="like --avoid, but accepts only a midterm")
        exam.set_defaults(run=_write, midterm=[])
    _add_quiz(kinds.add_parser("quiz", help="generate a quiz that asks each student about the code that they handed in "
                                            "for the assignment whole-raft or whole-quorum"))
    kinds.add_parser("topics", help="list the topics with their learning outcomes").set_defaults(run=_list_topics)
    problems = kinds.add_parser("problems", help="list the written problems that are reserved for exams, or show the "
                                                 "ones that you name")
    problems.add_argument("names", nargs="*", metavar="WHICH", help="midterm, final, parts such as 2.4, or your files")
    problems.set_defaults(run=_list_problems)
    practice = kinds.add_parser("practice", help="generate a web page of practice questions, which explains each "
                                                 "solution as soon as you have answered")
    practice.add_argument("on", nargs="?", metavar="ON", help="midterm, final, workshops or a topic; for the quiz on "
                                                              "your own code, whole-raft or whole-quorum")
    practice.add_argument("--seed", metavar="S", help="reuse a seed to get the same questions (default: new questions)")
    practice.add_argument("--out", type=Path, metavar="FILE.html", help="the output file (default: a new file here)")
    practice.set_defaults(run=_practise)
    check = kinds.add_parser("check", help="analyse the templates from which exam questions are generated, and report "
                                           "what their author should fix")
    check.add_argument("topics", nargs="*", metavar="TOPIC", help="the topics to check (default: all in the course)")
    check.add_argument("--variants", type=_whole, default=100, metavar="N", help="variants per template (default: 100)")
    check.add_argument("--show", metavar="SEED", help="only print one variant per template, with its solution")
    check.set_defaults(run=_check)
    parser.set_defaults(notebooks=None)
    for command in (parser, *kinds.choices.values()):
        command.add_argument("--notebooks", type=Path, default=argparse.SUPPRESS, metavar="FOLDER",
                             help="the built course to examine (default: the one that came with dslab)")
    return parser


def _syllabus(folder: Path | None) -> Syllabus:
    """Read the course, unless it is not built as its course.toml says."""
    if outdated := why_outdated(folder) if folder else why_outdated():
        raise ExamError(outdated)
    syllabus = read_syllabus(folder)
    if not syllabus.contents.notebooks or (folder and not _is_built(folder)):
        raise ExamError(f"{folder or 'this installation'} has no built course; pass --notebooks with the folder that "
                        f"contains the notebooks and {COURSE_DATA.as_posix()}")
    return syllabus


def _is_built(folder: Path) -> bool:
    return (folder / COURSE_DATA).is_file() and (folder / OUTLINE).is_file()


def _earlier_sittings(options: argparse.Namespace) -> Iterator[Folder]:
    for path in options.midterm + options.avoid:
        kinds = ["midterm"] if path in options.midterm else list(PLANS)
        if (folder := Folder(path)).kind not in kinds or not folder.usual():
            raise ExamError(f"{path}: this folder does not contain a {' or '.join(kinds)}; pass the --out folder of "
                            "the earlier exam")
        yield folder


def _wishes(options: argparse.Namespace, syllabus: Syllabus) -> Wishes:
    try:
        chosen = choice.topics_named(options.topics, "--topics", syllabus)
        without, templates = choice.exclusions(options.without)
    except ValueError as error:
        raise ExamError(str(error)) from None
    has_topics = syllabus.stored or (chosen and syllabus.has_exam(options.kind))
    if not has_topics and (reason := why_no_exam(options.kind, syllabus)):
        raise ExamError(reason)
    if set(chosen or syllabus.stored or plan_for(options.kind, syllabus).topics) <= set(without):
        raise ExamError("--without: no topics are left; exclude fewer")
    cover = {field: text for field in FIELDS if (text := getattr(options, field)) is not None}
    return Wishes([one for one in chosen if one not in without], without, options.versions, cover, syllabus,
                  excluded=templates)


def _problems(options: argparse.Namespace, folder: Folder, seed: str, wishes: Wishes,
              syllabus: Syllabus) -> list[Problem]:
    """The seed avoids those of earlier sittings, and draws none from a part whose topic is not to be asked."""
    used = choice.parts_left_out(wishes.topics or set(syllabus.topics) - set(wishes.without), syllabus)
    if wishes.topics:
        sections = {syllabus.taught_in(topic).partition(".")[0] for topic in wishes.topics}
        used += [part for part in syllabus.parts if str(section_of(part)) not in sections]
    return written.problems_for(options.kind, seed, options.problems, options.written, used, len(wishes.topics),
                                syllabus, [problem["id"] for problem in folder.written], folder.avoided)


def _students(path: Path) -> list[Student]:
    students, how_read = read_class(path)
    if students[0].participant and is_group_worksheet(path):
        students = [student._replace(participant="") for student in students]
        print(f"{path}: in a group assignment, Moodle would give exams to the wrong students; do not upload "
              "moodle-exams.zip until you have rerun this command with the worksheet of an individual assignment.",
              file=sys.stderr)
    print(*how_read, sep="\n")
    return students


def _write_quiz(options: argparse.Namespace) -> int:
    from dslab.exams.quiz.command import write_class  # the other exams do without the grader, which is slow to load

    syllabus, students = _syllabus(options.notebooks), _students(options.students)
    folder, listed, added, status = write_class(options, students, syllabus)
    if folder.entries:
        _tell_additions(options, folder, listed, added)
        print(f"Wrote {len(folder.entries)} quiz{'zes' * (len(folder.entries) != 1)} on {' and '.join(folder.builds)} "
              f"to {options.out}.")
        _tell_time(folder, sum(question["minutes"] for question in folder.usual()["questions"]))
        print(f"for tutors, with a link to each student's key: {options.out / 'keys' / 'examiner.html'}")
        _tell_files(options, folder)
    return status


def _write(options: argparse.Namespace) -> int:
    syllabus = _syllabus(options.notebooks)
    if not options.out.exists():
        _wishes(options, syllabus)  # a mistake leaves no new folder behind
    students = _students(options.students) if options.students else []
    inputs = [*filter(None, [options.students]), *options.midterm, *options.avoid,
              *written.files_among(options.problems)]
    with exams_folder(options.out, inputs) as out:
        folder = Folder(options.out)
        syllabus = folder.as_written(syllabus)
        wishes = _wishes(options, syllabus)
        if not (students or wishes.versions or folder.usual()):
            raise ExamError("pass the class list with --students, or generate a common paper first with --versions")
        if earlier := list(_earlier_sittings(options)):
            folder.midterms = [sitting.templates() for sitting in earlier]
            folder.avoided = [written.identity(problem) for sitting in earlier for problem in sitting.written]
        seed = folder.choose_seed(options.seed)
        if options.written or options.problems:
            reworded = folder.ask(_problems(options, folder, seed, wishes, syllabus))
            if reworded:
                print(f"The problems in {', '.join(reworded)} have been reworded. These exams keep their original text "
                      "and marking schemes; to use the new ones, choose another folder.", file=sys.stderr)
        with tqdm(total=len(students), unit="exam", file=sys.stderr, disable=None) as bar:
            added = folder.write(out, options.kind, seed, students, options.minutes, bar.update, wishes)
        if added and paper.is_typed_into(out):
            print(f"{options.out / paper.TABLE} has been edited, so it was left unchanged; for a paper exam, add a row "
                  f"for {some(added)}.", file=sys.stderr)
    _tell(options, folder, len(students), added, syllabus)
    for remark in _remarks_on_course(folder, syllabus, drawn=not (wishes.topics or syllabus.stored)):
        print(remark, file=sys.stderr)
    return 0


def _remarks_on_course(folder: Folder, syllabus: Syllabus, drawn: bool) -> Iterator[str]:
    """Say where an exam is smaller than usual, misses a section, or asks what the course has dropped since."""
    reserved = [problem["id"] for problem in folder.written if ":" not in problem["id"]]
    dropped = [*filter(syllabus.why_not_topic, folder.topics()), *filter(syllabus.why_not_part, reserved)]
    if dropped:
        yield (f"These exams keep their questions on {', '.join(dropped)}, which the course no longer examines; for "
               "exams without them, choose another folder.")
    if not drawn:
        return
    plan, usual = plan_for(folder.kind, syllabus), PLANS[folder.kind]
    if plan.questions < usual.questions and not folder.written:
        yield (f"This course's parts provide only {plan.questions} of the usual {usual.questions} questions, so the "
               "exam is shorter; --written or --topics can add more.")
    for section, (count, _) in plan.sections.items():
        if not count and all(problem["section"] != section for problem in folder.written):
            yield f"Section {section} is not examined, because it has no short questions; --problems can add a problem."


def _tell_additions(options: argparse.Namespace, folder: Folder, listed: int, added: Sequence[str]) -> None:
    if listed and len(added) < len(folder.entries):
        print(f"Existing exams whose questions are unchanged: {listed - len(added)}. New students: "
              f"{', '.join(added) or 'none'}.")
        if added and options.minutes:
            print(f"The {options.minutes}-minute limit was applied to a new exam for {', '.join(added)}. If you meant "
                  "a student who already had one, correct the list and run this again.", file=sys.stderr)


def _tell_time(folder: Folder, estimate: int) -> None:
    """Print the cover, compare its time with the estimate, and name the students whose time differs."""
    usual = folder.usual()
    print("; ".join(f"{name.lower()}: {text}" for name, text in cover(usual)))
    print(f"The questions take an estimated {estimate} minutes, and students have {usual['minutes']}.")
    if estimate > 1.1 * usual["minutes"]:  # the estimate is too rough to warn about less
        print("Students will probably run out of time. Raise --minutes, or generate an exam with fewer questions in a "
              "new folder.",
              file=sys.stderr)
    for minutes in sorted({entry["minutes"] for entry in folder.entries} - {usual["minutes"]}):
        names = [entry["student"].called for entry in folder.entries if entry["minutes"] == minutes]
        print(f"{minutes} minutes for: {', '.join(names)}")


def _tell(options: argparse.Namespace, folder: Folder, listed: int, added: Sequence[str], syllabus: Syllabus) -> None:
    _tell_additions(options, folder, listed, added)
    usual = folder.usual()
    print(f"exams in {options.out}: {len(folder.entries)}")
    print(f"topics: {', '.join(folder.topics())}")
    if folder.written:
        print(*written.summary(folder.written, len(folder.topics())), sep="\n")
    plan = PLANS[options.kind]
    _tell_time(folder, round(plan.minutes * len(usual["questions"]) / plan.questions)
               + sum(problem["minutes"] for problem in folder.written))
    left_out = choice.parts_left_out(set(syllabus.topics) - set(choice.exclusions(options.without)[0]), syllabus)
    for line in coverage(usual, folder.outcomes(syllabus), syllabus, left_out + folder.avoided):
        print(line)
    for problem in folder.written:
        if written.identity(problem) in folder.avoided:
            print(f"{problem['id']} was asked in an earlier sitting, so students may have its solution. To replace it, "
                  "generate the exam in a new folder with different --problems.", file=sys.stderr)
        if lacks_points(problem["html"]) and not syllabus.stored:
            print(f"{problem['id']}: its tasks do not show their points. To show them, begin every row of its marking "
                  'scheme with the letter of one task, as in "- (a) ", and generate the exam in a new folder.')
    if folder.versions:
        print("to print without names:", ", ".join(str(options.out / f"print-{one}.html") for one in folder.versions))
    print(f"for a second examiner, with the solutions: {options.out / 'keys' / 'examiner.html'}")
    if folder.midterms or (options.kind == "final" and syllabus.has_exam("midterm")):
        print(*Midterms(folder.midterms).notes(folder.templates()), sep="\n")
    _tell_files(options, folder)


def _tell_files(options: argparse.Namespace, folder: Folder) -> None:
    print(f"Give each student their file from the folder {options.out / 'pages'} or {options.out / 'notebooks'}, or "
          f"print the file {options.out / 'print.html'}." if folder.entries else
          "Once you have the class list, run the command again with --students. The versions will not change.")
    print(f"Keep the folder {options.out / 'keys'} confidential, and do not lose it: you need it for grading.")
    if (options.out / "moodle-exams.zip").exists():
        print("Before you upload moodle-exams.zip, hide the activity or restrict access to it by date: Moodle shows "
              "students these files immediately.")


def _list_topics(options: argparse.Namespace) -> int:
    print(*choice.listing(_syllabus(options.notebooks)), sep="\n")
    return 0


def _list_problems(options: argparse.Namespace) -> int:
    print(*written.listing(options.names, _syllabus(options.notebooks)), sep="\n")
    return 0


def _practice_quiz(build: str, seed: str, syllabus: Syllabus) -> Data:
    from dslab.exams.quiz.practice import try_quiz  # it loads the widgets

    here = Path(f"{build}.ipynb")
    path = here.absolute() if here.is_file() else (syllabus.folder or ROOT / "notebooks") / "workshops" / here
    with tqdm(bar_format="{desc}", file=sys.stderr, disable=None, leave=False) as bar:
        verdict, exam = try_quiz(build, path, seed, bar.set_description_str)
    if exam is None:
        raise ExamError(verdict)
    print(verdict)
    return exam


def _practise(options: argparse.Namespace) -> int:
    nearby = filter(_is_built, [Path.cwd() / "notebooks", course_folder(Path.cwd())])  # a student's course folder
    syllabus = _syllabus(options.notebooks or next(nearby, None))
    options.on = options.on or ("midterm" if syllabus.has_exam("midterm") else "final")
    seed = options.seed or str(secrets.randbelow(10**6))
    try:
        exam = (_practice_quiz(options.on, seed, syllabus) if options.on in BUILDS else
                practice_exam(options.on, seed, syllabus=syllabus))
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
    chosen = options.topics or _syllabus(options.notebooks).practised
    faulty = False
    for name in (name for topic in chosen for name in templates_of(topic)):
        print(name)
        try:
            figures, faults = (audit(name, options.variants) if options.show is None
                               else (list(transcript(variant(name, Random(options.show)))), []))
        except TemplateError as error:
            figures, faults = [], [str(error)]
        print(*(f"  {line}" for line in [*figures, *(f"TO FIX: {fault}" for fault in faults)]), sep="\n")
        faulty |= bool(faults)
    return int(faulty)


def main(argv: Sequence[str]) -> int:
    """Returns 0; 1 if a template has a fault or the machine fails; 2 if the command can't be carried out."""
    options = _parser().parse_args(argv)
    try:
        return int(options.run(options))
    except (ExamError, GradebookError, OutputError, ProblemError, TemplateError) as error:
        print(error, file=sys.stderr)
    except OSError as error:
        if isinstance(error, BrokenPipeError) or why_no_room(error) or "out" not in options:
            raise
        print(f"{options.out}: cannot write there ({error.strerror}); choose another location", file=sys.stderr)
    return 2
