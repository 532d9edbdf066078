"""A generated class for `week --answers`, which knows what each tally must be without asking a key for a verdict."""

import json
import random
import zipfile
from collections import Counter, defaultdict
from functools import cache
from pathlib import Path

from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.source import read_source
from dslab.common.first_answers import stored
from dslab.week.answers.catalogue import catalogue_of

NAME, SOURCE = "02-consensus", NOTEBOOKS / "source" / "02_consensus"
PLANTED = ["raft-predict-commit", "raft-question-old-leader", "commit-notes-without"]  # the worst first
# For each blank: how its row begins, the row's weight, and the spellings that students type. The first row is right.
HABITS = {
    ("raft-predict-commit", "choice"): [("No, a", 1, ["no"]), ("Yes", 15, ["yes"]), ("Not yet", 4, ["soon"])],
    ("raft-question-old-leader", "term"): [
        ("`4`", 5, ["4", "'four'", "4.0"]),
        ("`2`", 10, ["2", "'2'", "'term 2'"]),
        ("`7", 5, ["7", "'7'", "7.0"]),
    ],
    ("raft-question-old-leader", "role"): [
        ("follower", 9, ["'follower'", "'Follower.'"]),
        ("leader", 1, ["'LEADER'"]),
    ],
    ("commit-notes-without", "choice"): [("step 5", 9, ["step 5"]), ("step 6", 11, ["step 6"])],
    ("raft-predict-log", "choice"): [("It is kept, because", 17, ["n3"]), ("It is kept, but", 3, ["none"])],
    ("raft-problem-saved", "proof"): [("`'BADEG'`", 8, ["'BADEG'", "'b, a, d, e, g'"]), ("line C", 2, ["'C'", "'BC'"])],
    ("raft-problem-saved", "restarts"): [("`{1, 2}`", 8, ["[2, 1]", "'1 and 2'"]), ("`{2}`", 2, ["2", "[2]"])],
    ("election-problem-measure", "averages"): [("solved", 9, [True]), ("", 1, [False])],
}


@cache
def entries():
    return {entry.question.id: entry for entry in catalogue_of(read_source(SOURCE))}


def line_of(answers):
    """The output that holds answers, which are given by the ids of their questions."""
    records = {entries()[question].record_name: blanks for question, blanks in answers.items()}
    return {"output_type": "display_data", "data": {}, "metadata": {"dslab": {"first": stored(records)}}}


def notebook_with(*outputs, cells=()):
    cell = {"cell_type": "code", "id": "answers", "metadata": {}, "source": "", "outputs": list(outputs)}
    return json.dumps({"nbformat": 4, "nbformat_minor": 5, "metadata": {}, "cells": [*cells, cell]})


def write_class(download: Path, size: int, cells=()):
    """Write Moodle's zip, and return how many students typed each row of each blank."""
    chance, typed = random.Random(143), defaultdict(Counter)
    with zipfile.ZipFile(download, "w") as archive:
        for number in range(size):
            answers = defaultdict(dict)
            for (question, blank), rows in HABITS.items():
                if chance.random() < 0.9:
                    [(label, _, spellings)] = chance.choices(rows, [weight for _, weight, _ in rows])
                    answers[question][blank] = chance.choice(spellings)
                    typed[question, blank][label] += 1
            name = f"Surname{number} Given_{number}_assignsubmission_file/{NAME}.ipynb"
            archive.writestr(name, notebook_with(line_of(answers), cells=cells))
    return typed
