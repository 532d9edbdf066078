"""The learning outcomes that an exam was written for, and its points for each."""

from __future__ import annotations

import csv
from collections.abc import Collection, Iterator, Mapping, Sequence
from pathlib import Path
from statistics import mode
from typing import Any, NamedTuple, TypedDict

from dslab.exams.question import POINTS
from dslab.exams.syllabus import Syllabus, read_syllabus, section_of

OUTCOMES = tuple(read_syllabus().contents.outcomes.values())  # of the course that came with the package


class Record(TypedDict):
    """An exam's outcomes as keys/class.json has them, so that they stay when the course changes."""

    texts: dict[str, str]       # by their numbers
    served: list[list[int]]     # by each short question, and then by each written one


class Asked(NamedTuple):
    """A question of an exam. Its `outcomes` share its points equally; a lecturer's own may have none."""

    question: int
    title: str
    part: str
    outcomes: Sequence[int]
    points: float


class Examined(NamedTuple):
    """What an exam has for one outcome."""

    outcome: str
    text: str
    questions: Sequence[int]
    points: float


def outcome_of_part(part: str) -> int | None:
    """The number of the outcome that a part such as "2.3", a section or a workshop mainly serves, if it is known."""
    syllabus = read_syllabus()
    in_section = [syllabus.outcome_of_part(number) for number in syllabus.parts if number.startswith(f"{part}.")]
    return mode(in_section) if in_section else syllabus.outcome_of_part(part)


def outcome_of_topic(topic: str) -> int | None:
    """The same for the questions of a topic."""
    return read_syllabus().outcome_of_topic(topic)


def record_outcomes(exam: Mapping[str, Any], syllabus: Syllabus) -> Record:
    """Return the outcomes that a course gives an exam now."""
    outcomes = [syllabus.outcome_of_part(question["part"]) if "listings" in exam else
                syllabus.outcome_of_topic(question["template"]) for question in exam["questions"]]
    outcomes += [syllabus.outcome_of_problem(problem["id"]) for problem in exam.get("written", [])]
    return {"texts": {str(number): text for number, text in sorted(syllabus.contents.outcomes.items())},
            "served": [[outcome] if outcome else [] for outcome in outcomes]}


def recover_outcomes(exam: Mapping[str, Any], table: Path) -> Record | None:
    """Read the outcomes.csv of a folder from before there were records. Return None if it is missing or altered."""
    try:
        *rows, total = csv.DictReader(table.read_text("utf-8-sig").splitlines())
    except (OSError, ValueError, csv.Error):
        return None
    headings = [heading.partition(": ") for heading in total if heading]
    texts = {number: text for number, _, text in headings if number.isdecimal() and text}
    count = len(exam["questions"]) + len(exam.get("written", []))
    if [row.get("question") for row in rows] != [str(number + 1) for number in range(count)]:
        return None
    served = [[int(number) for number, text in texts.items() if row[f"{number}: {text}"]] for row in rows]
    return {"texts": texts, "served": served}


def outcome_texts(record: Record) -> dict[int, str]:
    """Return a record's outcomes in the form that the contents have."""
    return {int(number): text for number, text in record["texts"].items()}


def by_question(exam: Mapping[str, Any]) -> list[Asked]:
    """The short questions, and then the written ones. A lecturer's own problem has only the outcomes that it states."""
    served = (exam.get("outcomes") or record_outcomes(exam, read_syllabus()))["served"]
    rows = [Asked(number, question["title"], question["part"], served[number - 1], POINTS)
            for number, question in enumerate(exam["questions"], 1)]
    for number, problem in enumerate(exam.get("written", []), len(rows) + 1):
        if ":" in problem["id"]:
            part, outcomes = f"section {problem['section']}" if problem["section"] else "", problem["outcomes"]
        else:
            part, outcomes = problem["id"], served[number - 1]
        rows.append(Asked(number, problem["title"], part, outcomes, problem["points"]))
    return rows


def by_outcome(rows: Sequence[Asked], record: Record | None = None) -> list[Examined]:
    """Every outcome, also one without a question; and last the questions without an outcome, if there are any."""
    texts = outcome_texts(record) if record else read_syllabus().contents.outcomes
    sums = [Examined(str(number), text, [row.question for row in rows if number in row.outcomes],
                     sum(row.points / len(row.outcomes) for row in rows if number in row.outcomes))
            for number, text in texts.items()]
    if rest := [row for row in rows if not row.outcomes]:
        sums.append(Examined("none", "(not stated)", [row.question for row in rest], sum(row.points for row in rest)))
    return sums


def coverage(exam: Mapping[str, Any], record: Record, syllabus: Syllabus,
             excluded: Collection[str] = ()) -> Iterator[str]:
    """Tell the points of each outcome, and for each without any, the parts that could examine it."""
    sums = by_outcome(by_question({**exam, "outcomes": record}), record) if record["texts"] else []
    if sums:
        yield "points by outcome: " + "; ".join(f"{row.outcome}: {round(row.points, 2):g}" for row in sums)
    covered = [part for part in syllabus.parts
               if part not in excluded and section_of(part) in syllabus.sections(exam["kind"])]
    for row in sums:
        if not row.points:
            parts = ", ".join(part for part in covered if str(syllabus.outcome_of_problem(part)) == row.outcome)
            advice = (f"To examine it, generate the exam in a new folder with --problems and one of {parts}."
                      if parts else
                      "None of the reserved problems available for this exam covers it; assess it elsewhere, or add "
                      "your own problem.")
            yield f'Outcome {row.outcome} has no points: "{row.text}". {advice}'
