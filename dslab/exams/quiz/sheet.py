"""Turns the questions drawn from a student's code into an exam, and writes a class's quizzes into a `Folder`.

Code and messages are untrusted, so they never become part of a sentence, in which backticks would be markup.
A table's cell is instead a list of lines, each a pair of our words and the student's text.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from itertools import takewhile
from typing import Any, NamedTuple

from dslab.common.outputs import Output
from dslab.exams.compose import SCHEMA, digest
from dslab.exams.folder import ExamError, Folder, Wishes
from dslab.exams.question import POINTS
from dslab.exams.quiz.changes import listing
from dslab.exams.syllabus import Syllabus
from dslab.marks.platforms.class_list import Student
from dslab.marks.text import visible

Data = dict[str, Any]
Cell = list[tuple[str, str]]
Drawn = Mapping[str, Any]  # as `questions.draw_questions` returns it
Files = Mapping[str, str]


class Build(NamedTuple):
    """A build's name on the sheet, and its number of questions on a full sheet."""

    title: str
    questions: int


BUILDS = {"whole-raft": Build("Raft", 3), "whole-quorum": Build("Quorum store", 2)}
KIND = "quiz"
MINUTES = 10  # per question
RULES = (
    "Each question shows a run of one server that uses the code you handed in, unless the question says otherwise. A "
    f"listing of the code, without its comments, is included. A question is worth {POINTS} points, divided equally "
    "among its parts. There is no penalty for a wrong answer."
)
_SPARE = "This question is about the course's own server, not your code. Use the listing “Spare server”."
_WORD = re.compile(r"\w+|[<>=!&|]+|.")
_SETTING = (
    "Server {server}, one of {nodes}, has just started with an empty disk. The table lists every input that it then "
    "receives, in order, and how it responds. Some inputs are late, repeated or out of place. A row lasts "
    "{row_ms:g} ms, unless the server waits in it. Messages that it sends to itself arrive within the same row and "
    "are not shown."
)
_VALUES = (
    "The last column shows `role`, `term`, `voted_for`, `log` and `commit_index` where a row leaves them changed. "
    "It shows a log entry as its term and its writes, such as `2:x=1`, or as `2:-` if it contains no write."
)
_RANDOM = "R1 < R2 < … stand for long random values. A changed server draws the same ones."
_TASK = (
    "Each part below changes one line of the original code. Server {server} starts afresh with that change alone and "
    "receives exactly the same inputs. Which is the first row in which it {differs}? Write 0 if there is no such row. "
    "The order of the messages within a row does not matter."
)
_WAITS = "All timers keep running during a wait, and its length does not matter. If it never ends, that row differs."
_PASS = "A line that is left out is replaced by `pass`."


def quiz_for(
    student_name: str, builds: Sequence[tuple[Drawn, Files]], login: str = "", *, complete: bool = True
) -> Data:
    """Return one student's quiz with its solutions, in the form of any other exam.

    Args:
        builds: what was drawn for each build, with the files that it was drawn from. If it has too few questions,
            the rest come from its "spare", as `spare.draw_spare` returns it.
        login: gives namesakes different exam codes.
        complete: put a question without parts, which a person marks, in the place of each one that is still missing.
            Practice does without them.
    """
    questions: list[Data] = []
    listings = {}
    for drawn, files in builds:
        title, count = BUILDS[drawn["build"]]
        listings[drawn["build"]] = _listing(title, files)
        own = [_question(question, drawn["build"]) for question in drawn["questions"]]
        if spares := _spare_questions(drawn)[: count - len(own)]:
            listings[spares[0]["spare"]] = _listing(f"Spare server ({title})", drawn["spare"]["files"])
            own += spares
        if complete:
            own += [_missing_question(drawn) for _ in range(count - len(own))]
        for number, question in enumerate(own, 1):
            questions.append(question | {"title": f"{title}, run {number}", "part": drawn["build"], "minutes": MINUTES})
    shown = [[question["story"], question["parts"]] for question in questions]  # the code must not depend on a key
    return {
        "schema": SCHEMA,
        "kind": KIND,
        "title": "Quiz on your own code",
        "minutes": MINUTES * len(questions),
        "student": student_name,
        "code": digest(student_name, login, shown),
        "rules": RULES,
        "questions": questions,
        "listings": listings,
    }


def write_quizzes(
    folder: Folder,
    out: Output,
    seed: str,
    builds: Sequence[str],
    students: Mapping[Student, Sequence[tuple[Drawn, Files]] | None],
    *,
    minutes: int | None = None,
    cover: Mapping[str, str] | None = None,
    syllabus: Syllabus | None = None,
) -> list[str]:
    """Write the quizzes of a sitting, as `Folder.write` does for other exams. Return the students who had none.

    Args:
        builds: those that the sitting asks about. It keeps them as `folder.builds`.
        students: for each, what was drawn; a build that is left out counts as not handed in. Pass None for a student
            who is to keep their quiz (see `Folder.entries_of`). An existing quiz is replaced, with a new exam code,
            only by one that has more questions, or more on the student's own code.

    Raises:
        ExamError: the folder holds another exam, or a quiz on other builds.
    """
    asked = [build for build in BUILDS if build in builds]
    if folder.builds and folder.builds != asked:
        raise ExamError(
            f"{folder.path}: this folder already contains a quiz on {' and '.join(folder.builds)}; choose another "
            "folder"
        )
    folder.builds = asked
    quizzes = {}
    for student, theirs in students.items():
        found = {drawn["build"]: (drawn, files) for drawn, files in theirs or ()}
        own = [found.get(build) or (not_handed_in(build), {}) for build in asked]
        quizzes[student] = quiz_for(student.name or student.called, own, student.called)
    wishes = Wishes(cover=cover or {}, syllabus=syllabus, quizzes=quizzes)
    return folder.write(out, KIND, seed, list(students), minutes, wishes=wishes)


def comparison(question: Drawn, part: Drawn) -> Data:
    """Return a table with the original and the changed server side by side, up to the first row that differs."""
    rows = question["rows"][: part["key"] or None]
    cells = [
        [_input(rows, index), _sent(old) + _values(old), _sent(new) + _values(new)]
        for index, (old, new) in enumerate(zip(rows, part["rows"], strict=False))
    ]
    return {"head": ["Input", "Original code", "Changed code"], "cells": cells, "differs": part["key"]}


def not_handed_in(build: str) -> Data:
    """Return what counts as drawn for a student without a hand-in."""
    return {"build": build, "problem": "no hand-in was found", "questions": []}


def _listing(title: str, files: Files) -> list[Data]:
    """Return each file's name, and its lines with their numbers. Comments and blank lines are left out."""
    return [
        {
            "title": f"{title}: {visible(name)}",
            "name": visible(name),
            "lines": [[number, _code(line)] for number, line in enumerate(listing(name, text), 1) if line.strip()],
        }
        for name, text in files.items()
    ]


def _code(line: str) -> str:
    return visible(line.rstrip().expandtabs(4))


def _question(question: Drawn, build: str) -> Data:
    rows, has_values = question["rows"], build == "whole-raft"
    head = ["Input", "Messages sent"]
    cells = [[_input(rows, index), _sent(row)] for index, row in enumerate(rows)]
    setting, differs = _SETTING.format_map(question), "sends different messages"
    if has_values:
        head.append("New values")
        cells = [[*cell, _values(row) or [("none", "")]] for cell, row in zip(cells, rows, strict=True)]
        setting, differs = f"{setting} {_VALUES}", f"{differs} or ends up with different values"
    if re.search(r"\bR1\b", str(rows)):
        setting += f" {_RANDOM}"
    task = _TASK.format(server=question["server"], differs=differs)
    if any(row["do"] == "waits" for row in rows):
        task += f" {_WAITS}"
    if any(not part["new"] and part["file"].endswith(".py") for part in question["parts"]):
        task += f" {_PASS}"
    return {
        "template": f"{build}/{question['situation'].lower().replace(' ', '_')}",
        "story": [
            {"text": f"Situation: {question['situation'].lower()}. {setting}"},
            {"head": head, "cells": cells, "differs": 0},
            {"text": task},
        ],
        "parts": [_part(part) for part in question["parts"]],
        "solution": {"parts": [_solution(question, part) for part in question["parts"]], "mistakes": []},
    }


def _spare_questions(drawn: Drawn) -> list[Data]:
    """Return the questions on the spare server, starting with the situations that the student's own code lacks."""
    covered = {question["situation"] for question in drawn["questions"]}
    spares = sorted(drawn.get("spare", {}).get("questions", ()), key=lambda question: question["situation"] in covered)
    questions = [_question(question, drawn["build"]) for question in spares]
    for question in questions:
        question["spare"] = f"{drawn['build']}/spare"  # the name of its listing
        question["story"][0]["text"] = f"{_SPARE} {question['story'][0]['text']}"
    return questions


def _missing_question(drawn: Drawn) -> Data:
    text = (
        "This question could not be generated from your hand-in, so there is nothing to answer here. Your lecturer "
        "decides its points, normally in a short oral defence of your code."
    )
    return {
        "template": f"{drawn['build']}/defence",
        "story": [{"text": text}],
        "parts": [],
        "solution": {"parts": [], "mistakes": [], "problem": visible(drawn["problem"])},
    }


def _part(part: Drawn) -> Data:
    old, new = _code(part["old"]).strip(), _code(part["new"]).strip()
    change = {"file": visible(part["file"]), "line": part["line"], "old": old, "new": new, "same": _same_ends(old, new)}
    prompt = f"Line {part['line']} is {'changed' if new else 'left out'}."
    return {
        "form": "number",
        "prompt": prompt,
        "how": "Write the first row that differs, or 0.",
        "options": [],
        "change": change,
    }


def _same_ends(old: str, new: str) -> list[int]:
    """Return how many characters two lines share at the start and at the end, in whole words and operators."""

    def shared(first: str, second: str) -> int:
        pairs = zip(_WORD.findall(first), _WORD.findall(second), strict=False)
        return sum(len(word) for word, _ in takewhile(lambda pair: pair[0] == pair[1], pairs))

    start = shared(old, new)
    return [start, shared(old[start:][::-1], new[start:][::-1])]


def _solution(question: Drawn, part: Drawn) -> Data:
    why = "The changed server behaves like the original in every row."
    if part["key"]:
        why = f"Row {part['key']} is the first in which the changed server behaves differently."
    return {"key": [str(part["key"])], "why": why, "options": [], "comparison": comparison(question, part)}


def _input(rows: Sequence[Drawn], index: int) -> Cell:
    row = rows[index]
    if row["do"] == "waits":
        return [("No input. The server waits until a timer makes it send a message.", "")]
    if row["do"] == "restarts":
        return [("The server crashes and restarts. Only its durable attributes survive.", "")]
    first = [other.get("message") for other in rows].index(row["message"])
    if first < index:
        return [(f"From {row['source']}: the same content as in row {first + 1}", "")]
    return [(f"From {row['source']}:", visible(row["message"]))]


def _sent(row: Drawn) -> Cell:
    targets: dict[str, list[str]] = {}
    for target, message in row["sent"]:
        targets.setdefault(message, []).append(visible(target))
    lines = [(f"To {', '.join(names)}:", visible(message)) for message, names in targets.items()]
    return lines or [("No messages", "")]


def _values(row: Drawn) -> Cell:
    return [("", visible(f"{name} = {value}")) for name, value in row["values"].items()]
