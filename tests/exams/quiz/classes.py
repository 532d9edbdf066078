"""Writes a class list and hand-ins of the whole builds, and runs `exam quiz` on them."""

import json
from pathlib import Path

import pytest

from dslab.commands.main import main
from dslab.common.places import ROOT
from dslab.exams.folder import Folder
from dslab.sandbox import confinement
from dslab.sandbox.program_build import why_not_walled

RAFT, QUORUM = "whole-raft", "whole-quorum"
SEED = "a long phrase for the quiz"
STORE = (ROOT / "tests/builds/quorum/right_plain.py").read_text("utf-8")
WHY_NOT = why_not_walled([layer.name for layer in confinement.probe() if layer.works])
needs_sandbox = pytest.mark.skipif(bool(WHY_NOT), reason=str(WHY_NOT))


def notebook(answer=None, build=QUORUM, above=(), below=()):
    """Return the students' notebook with this answer, and with cells of the student's own around it."""
    book = json.loads((ROOT / "notebooks" / "workshops" / f"{build}.ipynb").read_bytes())
    cells = book["cells"]
    at = [cell["id"] for cell in cells].index(f"{build}-exercise")
    if answer is not None:
        cells[at]["source"] = answer
    own = [{"cell_type": "code", "metadata": {}, "source": text} for text in (*above, *below)]
    cells[at : at + 1] = [*own[: len(above)], cells[at], *own[len(above) :]]
    return json.dumps(book)


def write(folder, files):
    for name, text in files.items():
        Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
        Path(folder, name).write_text(text, "utf-8")


def hand_in(folder, answers, build=QUORUM):
    write(folder, {f"{login}/{build}.ipynb": notebook(answer, build) for login, answer in answers.items()})


def arguments(home, logins, *options):
    """Return the command for these students. The hand-ins are in `home`/in, and the quizzes go to `home`/quiz."""
    write(home, {"class.csv": "Username,Name\n" + "".join(f"{login},{login.title()} Ek\n" for login in logins)})
    places = ["--students", home / "class.csv", "--hand-ins", home / "in", "--out", home / "quiz"]
    return ["exam", "quiz", *map(str, [*places, *options])]


def quiz(home, logins, *options):
    return main(arguments(home, logins, *options))


def exams(home):
    """Return each student's quiz with its solutions, by login."""
    folder = Folder(home / "quiz")
    return {entry["student"].login: folder.exam(entry) for entry in folder.entries}


def spares(exam):
    """Return the numbers of the questions on a spare server."""
    return [number for number, question in enumerate(exam["questions"], 1) if "spare" in question]


def parts(exam):
    return [len(question["parts"]) for question in exam["questions"]]
