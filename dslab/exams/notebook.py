"""An exam as a notebook, and the answers in one that comes back. Nothing in it is ever run."""

from __future__ import annotations

import base64
import re
from collections.abc import Iterator, Mapping, Sequence
from string import ascii_lowercase, ascii_uppercase
from typing import Any

from dslab.exams.cover import cover
from dslab.exams.question import POINTS
from dslab.exams.written_text import with_text_forms
from dslab.grading.reading.hand_in_file import HandIn
from dslab.grading.reading.regions import fingerprint
from dslab.grading.reading.written_pages import text_of
from dslab.marks.marking.sketches import Sketches

Data = Mapping[str, Any]
HOW = {  # to answer a part, by its form
    "number": "Write a whole number.",
    "one": "Choose one option.",
    "several": "Choose all correct options.",
    "order": "Write the letters in order, separated by spaces.",
    "subset": "Choose as few options as you can.",
}
_SCORING = (
    f"is worth {POINTS} points, divided equally among its parts. A wrong answer costs no more than a blank one, with "
    "one exception: where you must choose all correct options, each wrong choice cancels a correct one. If a part asks "
    "for a smallest set or a shortest sequence, an answer that works but is too long earns 70%."
)
RULES = f"Each question {_SCORING}"
STUB = "*Double-click this cell, and write your answer in place of this line.*"
_EXAMPLES = {"number": "a whole number", "one": "one letter", "several": "letters", "order": "letters, in order",
             "subset": "letters"}
_ANSWER = re.compile(r"^[ \t]*answer_?(\d{1,2}[a-z])[ \t]*[=:](.*)$", re.IGNORECASE)
_CODE = re.compile(r"exam code is `?([0-9a-f]{12})\b")


def label(number: int, place: int) -> str:
    """What a part is called: "3a" is the first one of question 3."""
    return f"{number}{ascii_lowercase[place]}"


def problems_of(exam: Data) -> list[tuple[int, Data]]:
    """The written problems with their numbers, which follow those of the short questions."""
    return list(enumerate(exam.get("written", ()), len(exam["questions"]) + 1))


def missing_questions(exam: Data) -> list[int]:
    """Return the numbers of the questions that a quiz could not generate, which have no parts."""
    return [number for number, question in enumerate(exam["questions"], 1) if not question["parts"]]


def listed_files(exam: Data) -> list[Data]:
    """Return the files that a quiz lists: those of each server on which it has a question."""
    return [file for name, files in exam.get("listings", {}).items() for file in files
            if any(question["parts"] and question.get("spare", question["part"]) == name
                   for question in exam["questions"])]


def rules(exam: Data) -> str:
    """How the exam is marked."""
    if not (problems := problems_of(exam)):
        return str(exam.get("rules", RULES))
    first, points = problems[0][0], sum(one["points"] for _, one in problems)
    which = f"Question {first} calls" if len(problems) == 1 else f"Questions {first} onwards call"
    return (f"The exam is worth {points + POINTS * (first - 1):g} points. {which} for written answers, which are "
            f"marked by hand and worth {points:g} points in total. Justify these answers. You may write formulas in "
            f"plain text, such as x^2 <= y. Each earlier question {_SCORING}")


def how(part: Data) -> str:
    """The instruction that follows a part's prompt."""
    return str(part.get("how") or HOW[part["form"]])


def _plain(text: str) -> str:
    """Markdown that shows this text; what stands between backticks stays code."""
    pieces = re.split(r"(`[^`]*`)", text)
    pieces[::2] = [re.sub(r"[\\*_\[\]<>&$#~!`]", lambda sign: f"&#{ord(sign[0])};", one) for one in pieces[::2]]
    return "".join(pieces)


def _literal(text: str) -> str:
    """Return Markdown that shows a student's text as code, whatever it contains."""
    escaped = re.sub(r"[^\w (),=']|_", lambda sign: f"&#{ord(sign[0])};", text)
    return f"<code>{escaped}</code>" if text else ""


def _change(change: Data) -> str:
    return (f"- Original: {_literal(change['old'])}\n- Changed: {_literal(change['new']) or 'the line is left out'}\n"
            f"- File: {_literal(change['file'])}")


def _listing(file: Data) -> str:
    """Every line begins with its number, so none can close the fence or pass for an answer."""
    lines = [f"{number:4} {text}" for number, text in file["lines"]]
    return f"## {_literal(file['title'])}\n\n{_block({'code': lines})}"


def _block(block: Data) -> str:
    if "cells" in block:
        cells = [[str(number), *("<br>".join(f"{_plain(words)} {_literal(text)}" for words, text in cell)
                                 for cell in row)] for number, row in enumerate(block["cells"], 1)]
        head = ["Row", *block["head"]]
        return "\n".join(f"| {' | '.join(row)} |" for row in [head, [":--"] * len(head), *cells])
    if "svg" in block:
        source = base64.b64encode(block["svg"].encode()).decode("ascii")
        lines = "\n".join(f"- {_plain(line)}" for line in block["words"][1:])
        return (f'<img alt="A picture. A text description follows." src="data:image/svg+xml;base64,{source}">\n\n'
                "<details><summary>The picture as text</summary>\n\n"
                f"{_plain(block['words'][0])}\n\n"
                f"{lines}\n\n"
                "</details>")
    if "rows" in block:
        rows = [block["head"], [":--"] * len(block["head"]), *block["rows"]]
        return "\n".join("| " + " | ".join(_plain(cell).replace("|", r"\|") for cell in row) + " |" for row in rows)
    return "\n".join(["```text", *block["code"], "```"]) if "code" in block else _plain(block["text"])


def markdown(number: int, question: Data) -> str:
    """A question without its solution."""
    paragraphs = [f"## Question {number}: {question['title']} ({question['minutes']} minutes)",
                  *map(_block, question["story"])]
    for place, part in enumerate(question["parts"]):
        paragraphs.append(f"**{label(number, place)}.** {_plain(part['prompt'])} *{how(part)}*")
        paragraphs.append(_change(part["change"]) if "change" in part else "")
        paragraphs.append("\n".join(f"- **{letter}**: {_plain(one)}"
                                    for letter, one in zip(ascii_uppercase, part["options"])))
    return "\n\n".join(filter(None, paragraphs))


def _cell(kind: str, name: str, source: str) -> dict[str, Any]:
    cell = {"cell_type": kind, "id": name, "source": source,
            "metadata": {"deletable": False, "editable": kind == "code"}}
    return cell | ({"outputs": [], "execution_count": None} if kind == "code" else {})


def _empty_lines(number: int, question: Data) -> list[str]:
    return [f'answer_{label(number, place)} = ""  # {_EXAMPLES[part["form"]]}'
            for place, part in enumerate(question["parts"])]


def _cells(exam: Data) -> Iterator[dict[str, Any]]:
    def line(text: str) -> str:
        return _plain(" ".join(text.replace("`", "'").split()))

    student = line(exam["student"])
    facts = "".join(f"- **{name}:** {line(text)}\n" for name, text in cover(exam)) + "\n" if "cover" in exam else ""
    yield _cell("markdown", "exam-title", (
        f"# {exam['title']}\n\n"
        f"{facts}This exam is for **{student}**, and its exam code is `{exam['code']}`. It has "
        f"{len(exam['questions']) + len(problems_of(exam))} questions, and you have {exam['minutes']} minutes.\n\n"
        'Below each question is a cell for your answers. Write each answer between the quotes, as in `"B"`, `"A C"` or '
        '`"12"`. You do not need to run any cells. At the end, save this notebook and hand it in.\n\n'
        f"{_plain(rules(exam))}"))
    for number, question in enumerate(exam["questions"], 1):
        yield _cell("markdown", f"question-{number}", markdown(number, question))
        if question["parts"]:
            yield _cell("code", f"answers-{number}", "\n".join(_empty_lines(number, question)))
    for number, file in enumerate(listed_files(exam), 1):
        yield _cell("markdown", f"listing-{number}", _listing(file))
    for number, problem in problems_of(exam):
        yield _cell("markdown", f"question-{number}", _task(number, problem))
        yield _cell("markdown", f"written-{number}", STUB) | {
            "metadata": {"deletable": False, "dslab": {"exercise": f"written-{number}"}}}


def _task(number: int, problem: Data) -> str:
    """Its HTML is one line, in which Jupyter finds neither Markdown nor a formula."""
    shown = with_text_forms(problem["html"])
    shown = shown.replace("\n", "&#10;").replace("$", "<span>&#36;</span>").replace("\\", "&#92;")
    return (f"## Question {number}: {_plain(problem['title'])} ({problem['points']:g} points, {problem['minutes']} "
            f"minutes)\n\n<div>{shown}</div>")


def notebook_of(exam: Data) -> dict[str, Any]:
    """The notebook that a student gets."""
    kernel = {"display_name": "Python 3", "language": "python", "name": "python3"}
    return {"cells": list(_cells(exam)), "nbformat": 4, "nbformat_minor": 5,
            "metadata": {"kernelspec": kernel, "dslab": {"exam": exam["code"]}}}


def code_in(hand_in: HandIn) -> str:
    """The code of the exam that a notebook is, or ""."""
    about = hand_in.metadata.get("dslab")
    if isinstance(about, dict) and isinstance(about.get("exam"), str):
        return str(about["exam"])
    return next((found[1] for cell in hand_in.cells if (found := _CODE.search(cell.source))), "")


def _answer_in(line: str) -> tuple[str, str]:
    """The part that a line answers, and what is written there, without quotes and comment."""
    found = _ANSWER.match(line)
    text = re.sub("[\"'“”„‘’]", "", found[2].partition("#")[0]).strip(" \t;") if found else ""
    return found[1].lower() if found else "", text


def written_in(hand_in: HandIn) -> dict[str, Sequence[str]]:
    """For each part, what the student has written: once for each line with an answer."""
    written: dict[str, list[str]] = {}
    for name, text in (_answer_in(line) for cell in hand_in.cells for line in cell.source.splitlines()
                       if not str(cell.dslab.get("exercise") or cell.id).startswith("written-")):
        if text:
            written.setdefault(name, []).append(text)
    return dict(written)


def texts_in(hand_in: HandIn, exam: Data, sketches: dict[int, Sketches] | None = None) -> dict[int, str]:
    """By number, the answer to each written problem: its cell, and those that the student has added around it."""
    tasks = {number: fingerprint(_task(number, problem)) for number, problem in problems_of(exam)}
    ours = {*tasks.values(), *(f"{name}-{number}" for name in ("question", "answers", "written")
                               for number in range(1, max(tasks, default=0) + 1))}
    texts = {}
    for number, task in tasks.items():
        text = text_of(f"written-{number}", task, hand_in.cells, ours, sketches[number] if sketches else None)
        texts[number] = text.replace(STUB, "").strip()
    return texts


def stray_line(hand_in: HandIn, number: int, question: Data) -> str:
    """The first line that the student has written into a question's cell and that is no answer, or ""."""
    lines = [line.strip() for cell in hand_in.cells if cell.id == f"answers-{number}"
             for line in cell.source.splitlines()]
    return next((line for line in lines if line and line not in _empty_lines(number, question)
                 and not _answer_in(line)[1]), "")
