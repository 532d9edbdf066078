"""`python -m dslab grade HAND_INS --assignment EXAM_FOLDER`: marks, pages, and what an appeal needs.

The reports are those of any assignment, so `gradebook` takes them to the platform, with lateness.
"""

from __future__ import annotations

import argparse
import json
import sys
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from fractions import Fraction
from pathlib import Path
from textwrap import shorten
from typing import Any

from markupsafe import Markup

from dslab.common.arguments import Parser
from dslab.common.disk_space import why_no_room
from dslab.common.outputs import Output, OutputError
from dslab.exams import pages
from dslab.exams.accepted import AcceptedAnswers
from dslab.exams.compose import digest
from dslab.exams.folder import ExamError, Folder
from dslab.exams.notebook import code_in, label, missing_questions, problems_of, stray_line, texts_in, written_in
from dslab.exams.question import POINTS
from dslab.exams.scoring import read_answer, share
from dslab.exams.typed import ABSENT, is_table, typed_rows
from dslab.exams.written_sources import Problem
from dslab.grading.assignment_record import AssignmentRecord, fingerprint_at
from dslab.grading.attempts import as_entries, note_contents
from dslab.grading.cli import collect_class, outcome_text
from dslab.grading.download import Download
from dslab.grading.reading.discovery import Found, find_hand_ins
from dslab.grading.reading.hand_in_file import HandIn, HandInError, notebook_of
from dslab.grading.reading.handed_in import Reader
from dslab.grading.reading.regions import fingerprint
from dslab.grading.reading.submission_metadata import described
from dslab.grading.scoring.points import unreadable
from dslab.marks import journal
from dslab.marks.assignment import Assignment, Cell, Points, number, total
from dslab.marks.exam_tasks import Tasks
from dslab.marks.file_names import file_names
from dslab.marks.front_page import front_page_in
from dslab.marks.items import items_csv, parts_csv
from dslab.marks.marking.sketches import Sketches, add_sketches
from dslab.marks.platforms.class_list import roster_of
from dslab.marks.platforms.feedback import MOODLE_ORDER
from dslab.marks.platforms.origins import origins
from dslab.marks.platforms.tables import GradebookError
from dslab.marks.reports import check_reports, write_reports
from dslab.marks.reports_folder import reports_folder
from dslab.marks.results import (
    ANOTHERS_EXAM,
    NO_FULL_SHEET,
    POINTS_HERE,
    Check,
    Entry,
    Flag,
    Result,
    Submission,
    flag,
    has_no_full_sheet,
    result_for,
)
from dslab.marks.text import LONGEST_PAGE, some, visible

Data = dict[str, Any]
_DEFENCE: Problem = {  # takes the place of each question that a quiz could not generate
    "id": "defence", "title": "oral defence", "points": POINTS, "minutes": 0, "section": 0, "outcomes": [],
    "html": "<p>The quiz could not generate this question. Give the points of the student's oral defence, or 0.</p>",
    "scheme": [{"html": "Explains what their own code does, and why.", "points": POINTS}], "solution": ""}


def _rounded(points: Fraction) -> Points:
    return number(round(float(points), 2))


def marked(exam: Data, hand_in: HandIn, accepted: Collection[tuple[str, str]] = ()) -> tuple[list[Data], list[Flag]]:
    """For each question its points and parts, as `pages.review_page` takes them; and what was odd."""
    written, questions, flags = written_in(hand_in), [], []
    for count, question in enumerate(exam["questions"], 1):
        if not question["parts"]:
            flags.append(flag(NO_FULL_SHEET, f"question {count} could not be generated and must be marked by hand: "
                                             f"{question['solution']['problem']}"))
            questions.append({"points": 0, "parts": []})
            continue
        parts: list[Data] = []
        most, earned = Fraction(POINTS, len(question["parts"])), Fraction(0)
        for place, (part, solution) in enumerate(zip(question["parts"], question["solution"]["parts"], strict=True)):
            texts = written.get(name := label(count, place), [""])
            answer = read_answer(part, texts[-1])
            if answer is None:
                flags.append(flag("unreadable-answer", f'the answer to {name} could not be read: "{texts[-1][:60]}"',
                                  f"question-{count}"))
            if len({read_answer(part, text) for text in texts}) > 1:
                flags.append(flag("several-answers", f"{name} has several answers; the last one counts"))
            is_accepted = (name, answer) in accepted
            points = most if is_accepted else most * share(part["form"], solution["key"], answer)
            earned += points
            parts.append({"written": visible(texts[-1], 60), "answer": answer, "most": _rounded(most),
                          "points": _rounded(points), "accepted": is_accepted})
        if "" in [part["answer"] for part in parts] and (line := stray_line(hand_in, count, question)):
            flags.append(flag("unreadable-answer", f"question {count} is missing an answer, but contains the line "
                                                   f'"{line[:60]}"', f"question-{count}"))
        questions.append({"points": _rounded(earned), "parts": parts})
    return questions + [{"text": visible(text, LONGEST_PAGE)} for text in texts_in(hand_in, exam).values()], flags


def _check(cell: Cell, count: int, question: Data, given: Data, tasks: Tasks) -> Check:
    """A question in results.json."""
    if not question["parts"]:
        return _to_mark(replace(cell, page=_defence_page(count)), _DEFENCE, "")
    answers = [part["answer"] for part in given["parts"]]
    status = "passed" if given["points"] == POINTS else "missing" if set(answers) == {""} else "wrong"
    lines = [f"{label(count, place)}: you wrote {part['written'] or 'nothing'}; {solution['key'][0]} is correct."
             for place, (part, solution) in enumerate(zip(given["parts"], question["solution"]["parts"], strict=True))
             if part["points"] < part["most"]]
    shown = [name for place, answer in enumerate(answers) for name in pages.mistakes(question, place).get(answer, ())]
    more: Any = {"predicted": question["difficulty"], "tasks": tasks.of(question)} if "difficulty" in question else {}
    if accepted := [label(count, place) for place, part in enumerate(given["parts"]) if part["accepted"]]:
        more["accepted"] = accepted
    return {"id": cell.id, "exercise": cell.exercise, "title": cell.title, "status": status, "hidden": False,
            "points": given["points"], "max_points": POINTS, "message": "\n".join(lines),
            "parts": [[part["points"], part["most"]] for part in given["parts"]],
            "template": question["template"], **more, "misconceptions": sorted(set(shown))}


def _defence_page(count: int) -> str:
    return f"Question {count}: {_DEFENCE['title']}"


def _to_mark(cell: Cell, problem: Problem, text: str) -> Check:
    """A written problem in results.json. Also without a text it waits for a mark, since it may be on paper."""
    return {"id": cell.id, "exercise": cell.exercise, "title": cell.title, "status": "not run", "hidden": False,
            "points": 0, "max_points": cell.points, "message": "marked by hand", "page": cell.page, "written": True,
            "version": f"v{fingerprint(text)[:8]}",
            "row_titles": [shorten(Markup(row["html"]).striptags(), 120) for row in problem["scheme"]],
            "scheme": [[fingerprint(row["html"])[:8], row["points"]] for row in problem["scheme"]]}


class Marking:
    """The hand-ins of one sitting.

    Raises:
        ExamError: the folder holds no exams.
    """

    def __init__(self, folder: Folder, about: Mapping[str, Submission]) -> None:
        if not folder.entries:
            raise ExamError(f"{folder.path}: this folder does not contain any exams; pass the folder created by "
                            "`python -m dslab exam`"
                            + ", after you have added the class with --students" * bool(folder.versions))
        self.folder = folder
        self.take_in(about)
        self.entries = {entry["code"]: entry for entry in folder.entries}
        self.roster = roster_of([entry["student"] for entry in folder.entries])
        cells = tuple(Cell(f"question-{count}", "check", "", f"question-{count}", question["title"], POINTS)
                      for count, question in enumerate(folder.exam(folder.entries[0])["questions"], 1))
        self.written = tuple(Cell(f"question-{count}", "check", "", f"question-{count}", one["title"], one["points"],
                                  by_hand=True, page=f"Question {count}: {one['title']}")
                             for count, one in enumerate(folder.written, len(cells) + 1))
        cells += self.written
        papers = map(folder.version, folder.versions) if folder.versions else map(folder.exam, folder.entries)
        self._tasks = Tasks(() if folder.builds else papers)
        self._accepted = AcceptedAnswers(folder, self._tasks)
        self.absent: set[str] = set()
        self.missing = {entry["code"]: numbers for entry in folder.entries  # of a quiz: who lacks which questions
                        if folder.builds and (numbers := missing_questions(folder.exam(entry)))}
        self.schemes = {cell.page: problem for cell, problem in zip(self.written, folder.written, strict=True)}
        self.schemes |= {_defence_page(count): _DEFENCE for numbers in self.missing.values() for count in numbers}
        self.assignment = Assignment(folder.kind, cells, {}, {}, total(cell.points for cell in cells), ())

    def take_in(self, about: Mapping[str, Submission]) -> None:
        """Notes what the platform says of each hand-in."""
        self.about = about
        self.origins = origins(as_entries(about))

    def _owner(self, name: str, entry: Data) -> str:
        """What a hand-in is called in the reports: by its student, if its own name does not tell who that is.

        Raises:
            HandInError: the platform has it from another student.
        """
        origin = self.origins[name]
        rows = self.roster.match({"name": name, **self.about[name]}, origin).rows
        if not rows and origin.platform == "moodle":  # its numbers are others in each assignment
            rows = self.roster.find(origin.names, ["name", "words"])
        if rows and entry not in [self.folder.entries[row - 1] for row in rows]:
            raise HandInError(ANOTHERS_EXAM)
        return name if rows or origin.platform else f"{entry['student'].called}/{name}"

    def mark(self, found: Found) -> tuple[Entry, str]:
        """The hand-in as results.json has it; and what `result` needs of its answers, as JSON."""
        try:
            hand_in = notebook_of(found.read())
            if (entry := self.entries.get(code_in(hand_in))) is None:
                raise HandInError(f"this notebook does not belong to this {self.folder.kind}: hand in the one that you "
                                  "received")
            name = self._owner(found.name, entry)
        except HandInError as error:
            return {**unreadable(self.assignment, found.name, str(error))["json"], **self.about[found.name]}, ""
        data, answers = self._graded(name, entry, hand_in)
        return data | self.about[found.name], answers

    def typed(self, tables: Sequence[Path], hand_ins: Sequence[Entry]) -> Iterator[tuple[Entry, str]]:
        """Like `mark`, for each row of these tables of answers whose exam is not among the hand-ins."""
        names = {one["name"] for one in hand_ins}
        present = [one for one in hand_ins if "exam" in one and "absent" not in one]
        for row in typed_rows(tables, self.folder, {one["exam"] for one in present}):
            if row.problem == ABSENT:
                self.absent.add(row.code)
                continue
            if len(self.missing.get(row.code, ())) == len(self.assignment.checks):  # there is nothing to type
                continue
            name = (entry := self.entries[row.code])["student"].called
            data, answers = self._graded(f"{name}/paper" if name in names else name, entry | {"version": row.version},
                                         row.hand_in())
            data["typed"] = row.version
            yield (data | {"problem": row.problem}, "") if row.problem else (data, answers)

    def on_paper(self, hand_ins: Sequence[Entry]) -> Iterator[tuple[Entry, str]]:
        """Like `mark`, for each student whose exam is not among these. It counts once a question has a mark."""
        back, names = {one.get("exam") for one in hand_ins}, {one["name"] for one in hand_ins}
        has_papers = self.written or any("typed" in hand_in for hand_in in hand_ins)
        for entry in self.folder.entries:
            may_count = entry["code"] in self.missing or (has_papers and entry["code"] not in self.absent)
            if may_count and entry["code"] not in back:
                name = entry["student"].called
                data, answers = self._graded(f"{name}/paper" if name in names else name, entry, HandIn((), {}, ()))
                for check in data["checks"]:
                    if "written" not in check:
                        check["message"] = ""  # it has the key, and the student may be absent
                yield data | {"problem": "no notebook was handed in; answers on paper count once they are marked",
                              "on_paper": True}, answers

    def _graded(self, name: str, entry: Data, hand_in: HandIn) -> tuple[Entry, str]:
        exam = self.folder.exam(entry)
        given, flags = marked(exam, hand_in, set(self._accepted.on(exam)))
        checks = [_check(cell, count, question, answers, self._tasks) for count, (cell, question, answers)
                  in enumerate(zip(self.assignment.checks, exam["questions"], given, strict=False), 1)]
        checks += [_to_mark(cell, problem, answer["text"]) for cell, problem, answer
                   in zip(self.written, self.folder.written, given[len(checks):], strict=True)]
        data: Entry = {"name": name, "points": total(check["points"] for check in checks),
                       "max_points": self.assignment.total, "checks": checks, "flags": [*hand_in.flags, *flags],
                       "exam": entry["code"], "written_for": entry["student"].known_as}
        sketches = {count: Sketches() for count, _ in problems_of(exam)}
        for count, text in texts_in(hand_in, exam, sketches).items():  # the versions above are of the text as typed
            given[count - 1] = {"text": visible(text, LONGEST_PAGE), "sketches": sketches[count].found}
        return data, json.dumps(given)

    def result(self, data: Entry, answers: str) -> Result:
        """From what `mark` gave: the result in the form that the reports take, with the page for an appeal."""
        result = result_for(data)
        if not answers:
            return result
        entry = self.entries[data["exam"]] | ({"version": data["typed"]} if "typed" in data else {})
        exam, given = self.folder.exam(entry), json.loads(answers)
        result["page"] = pages.review_page(exam, given, POINTS_HERE)
        result["appeal"] = pages.review_page(exam, given, POINTS_HERE, appeal=True)
        for cell, answer in zip(self.written, given[len(exam["questions"]):], strict=True):
            result["answers"][cell.exercise] = answer["text"]
            add_sketches(result, cell.exercise, answer["text"], answer["sketches"])
        return result


def _flag_shared(hand_ins: Sequence[Entry]) -> None:
    """The class file may not know the platform's names, and then only `gradebook` can tell whose exam it is."""
    senders: dict[str, set[str]] = defaultdict(set)
    found = origins(hand_ins)
    for one in hand_ins:
        if "exam" in one and found[one["name"]].platform:
            senders[one["exam"]].add(found[one["name"]].student)
    for one in hand_ins:
        if len(senders[one.get("exam", "")]) > 1:
            one["flags"].append(flag("shared-exam", f"exam {one['exam']} was handed in by more than one student"))


def grade_exams(folder: Folder, found: Sequence[Found], out: Path, inputs: Sequence[Path] = (),
                download: Download | None = None) -> list[Entry]:
    """Writes the reports, with one student's pages in memory at a time; returns the hand-ins of results.json.

    Args:
        inputs: all that was given to the command. Tables among them have typed answers.
        download: under `week`, which fills the gradebook next.

    Raises:
        ExamError, GradebookError: such a table has to be corrected.
        OutputError: `out` is one of the `inputs`, belongs to something else, or can't be written.
    """
    about = described(found)
    reader = Reader(None, found)
    marking = Marking(folder, about)

    def results(reports: Output) -> Iterator[Result]:
        for data, answers in graded:
            result, file = marking.result(data, answers), files[data["name"]]
            journal.keep_result(reports, file, result)
            reports.remove(f"appeals/{file}.html")  # the reports write it anew, unless there is a problem
            yield result

    read = [folder.path, *inputs, *(one.path for one in found if not one.problem)]
    with reports_folder(out, folder.kind, key=digest("reports", folder.seed), inputs=read) as reports:
        if download:
            found = download.with_attempts(found, about, reader, reports)
            marking.take_in(about)
        else:
            note_contents(found, about, reader)
        graded = list(map(marking.mark, found))
        graded += marking.typed(list(filter(is_table, inputs)), [data for data, _ in graded])
        if download:
            absent = [{"name": marking.entries[code]["student"].called} for code in sorted(marking.absent)]
            download.refuse_partial([*(dict(data) for data, _ in graded), *absent], reports)
            download.keep_attempts(reports)
        graded = sorted([*graded, *marking.on_paper([data for data, _ in graded])], key=lambda one: one[0]["name"])
        for data, answers in graded:
            data.setdefault("content", fingerprint(answers)[:16])  # of typed answers
            if download:
                data["digest"] = fingerprint(data["name"] + answers)[:16]
        hand_ins = [data for data, _ in graded]
        _flag_shared(hand_ins)
        files = file_names([one["name"] for one in hand_ins], reports.path)
        check_reports(reports, files, "questions.csv", "parts.csv", "appeals/{}.html", "finished/{}.json")
        reports.write("questions.csv", items_csv(hand_ins))  # an export renews it with its marks
        reports.write("parts.csv", parts_csv(hand_ins))
        write_reports(marking.assignment, results(reports), reports, isolation="not needed: no code runs",
                      hand_ins=hand_ins, schemes=marking.schemes, export_follows=bool(download))
        AssignmentRecord(folder.path, fingerprint_at(folder.path)).save(reports)
    return hand_ins


def _arguments(argv: Sequence[str]) -> argparse.Namespace:
    parser = Parser(prog="python -m dslab grade",
                    description="Mark an exam. You can pass the notebooks that students handed in, or a table into "
                                "which you have typed their answers from paper.")
    parser.add_argument("hand_ins", nargs="+", type=Path, metavar="HAND_IN_OR_FOLDER",
                        help="the hand-ins, or a table of answers")
    parser.add_argument("--assignment", required=True, type=Path, metavar="FOLDER",
                        help="the folder created by `exam --out`")
    parser.add_argument("--out", required=True, type=Path, metavar="FOLDER", help="the output folder for the reports")
    return parser.parse_args(argv)


def grade_sitting(options: argparse.Namespace, folder: Folder) -> list[Entry]:
    """Collects the hand-ins and tables that `grade` or `week` was given, and continues as `grade_exams`."""
    for path in options.hand_ins:
        if not path.exists():
            raise ExamError(f"{path}: there is no such file or folder; check the path")
    others = [path for path in options.hand_ins if not is_table(path)]
    found = collect_class(options, find_hand_ins(others), roster_of([entry["student"] for entry in folder.entries]))
    if not found and not folder.written and others == options.hand_ins:
        raise ExamError("no .ipynb files were found: pass the folder of hand-ins or a table of answers")
    return grade_exams(folder, found, options.out, options.hand_ins, getattr(options, "download", None))


def main(argv: Sequence[str]) -> int:
    """Grades; returns 0, or 2 if it can't."""
    options = _arguments(argv)
    try:
        folder = Folder(options.assignment)
        hand_ins = grade_sitting(options, folder)
    except (ExamError, GradebookError, OutputError) as error:
        print(error, file=sys.stderr)
        return 2
    except OSError as error:
        why = f"{options.out}: cannot write the reports there ({error.strerror}); choose another folder"
        print(why_no_room(error) or why, file=sys.stderr)
        return 2
    # Where answers may be on paper, only those who are typed as absent have no entry.
    listed = {hand_in.get("exam") for hand_in in hand_ins}
    has_papers = folder.written or any("typed" in hand_in for hand_in in hand_ins)
    short = [hand_in["name"] for hand_in in hand_ins if has_no_full_sheet(hand_in)]
    hand_ins = [one for one in hand_ins if "on_paper" not in one]
    for one in hand_ins:
        points = outcome_text(one) + "  see integrity.csv" * bool(one["flags"])
        if accepted := [name for check in one["checks"] for name in check.get("accepted", ())]:
            points += f"  accepted: {', '.join(accepted)}"
        print(f"{one['name']}: {points}")
    graded = {one.get("exam") for one in hand_ins}
    for entry in folder.entries:
        if entry["code"] not in graded:
            state = "is recorded as absent" if has_papers and entry["code"] not in listed else "has not been handed in"
            print(f"{entry['student'].called}: exam {entry['code']} {state}")
    if (moodle := options.out / "moodle-feedback.zip").exists():
        print(f"feedback: {moodle}. {MOODLE_ORDER}")
    if short:
        print(f"Marks are provisional for anyone who did not get a full sheet: {some(short)}. Enter the points for "
              f"their oral defence, or 0, in {options.out / 'by-hand.csv'}, and run `week`.")
    if folder.written:
        print(f"written answers (not included in these points): {options.out / 'by-hand.html'}")
    print(f"reports: {front_page_in(options.out)}")
    return 0
