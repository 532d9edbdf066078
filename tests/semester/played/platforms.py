"""What platforms give out and what an import does to their cells, and an imitation of Canvas."""

import csv
import json
import os
import time
import zipfile
from collections import defaultdict
from datetime import datetime
from pathlib import Path

from tests.semester.played.ledger import EXCUSED, RIGHT

DUE = datetime(2026, 10, 30, 23, 59)
TOTAL = "Semester total"


def notebook(work, hand_in=None):
    """Return a hand-in in nbgrader's format, or else the instructor's notebook."""
    name = {"hw1": "majority", "hw2": "quorum"}[work.name]
    body = f"return {hand_in.answer}" if hand_in else f"### BEGIN SOLUTION\n    return {RIGHT}\n    ### END SOLUTION"
    size = 5 if work.is_repaired and not hand_in else 4
    parts = [
        (name, "code", f"def {name}(n):\n    {body}", {"solution": True}),
        (f"{work.name}-odd", "code", f"assert {name}(3) == 2", {"grade": True, "points": 4}),
        (f"{work.name}-even", "code", f"assert {name}({size}) == 3", {"grade": True, "points": 6}),
    ]
    if work.has_text:
        text = hand_in.text if hand_in else "Two majorities overlap."
        parts.append(("why", "markdown", text, {"solution": True, "grade": True, "points": 10}))
    cells = []
    for cell, kind, source, keys in parts:
        about = {"grade_id": cell, "schema_version": 3, "locked": False, "grade": False, "solution": False, **keys}
        cells.append({"id": cell, "cell_type": kind, "source": source, "metadata": {"nbgrader": about}})
    return json.dumps({"nbformat": 4, "nbformat_minor": 5, "metadata": {}, "cells": cells})


def read_table(path):
    with Path(path).open(encoding="utf-8-sig", newline="") as file:
        return list(csv.DictReader(file))


def write_table(path, rows):
    with Path(path).open("w", encoding="utf-8", newline="") as file:
        csv.writer(file).writerows(rows)
    now = time.time_ns()  # the file system's own clock may be too coarse to order two steps of a test
    os.utime(path, ns=(now, now))


def mark_in(cell):
    if cell == EXCUSED:
        return EXCUSED
    return float(cell) if cell else None


def cell_for(mark):
    return f"{mark:.2f}" if isinstance(mark, int | float) else mark or ""


class Platform:
    def __init__(self, works):
        self.works = works
        self.names, self.mails = {}, {}  # the first has only those who are in the class
        self.cells = defaultdict(dict)  # by column and student
        self.comments = {}

    def put(self, column, student, mark):
        if self.cells[column].get(student) != mark:
            self.cells[column][student] = mark

    def is_locked(self, work, student):
        return False

    def download_hand_ins(self, work, students, path):
        with zipfile.ZipFile(path, "w") as archive:
            for student in students:
                name, hand_in = self.file_name(work, student), work.handed_in[student]
                if hand_in.first_try:
                    archive.writestr(name, notebook(work, hand_in._replace(answer=hand_in.first_try)))
                    name = name.replace(".ipynb", " (1).ipynb")
                archive.writestr(name, notebook(work, hand_in))


class Canvas(Platform):
    """One table has the class and all columns. An import takes every cell, and an empty one erases the grade."""

    most_days_late = 1  # a file's name says only LATE

    def __init__(self, works):
        super().__init__(works)
        self.groups = {}  # by student, the group after which their files are named
        self.unassigned = set()  # pairs of a column and a student

    def file_name(self, work, student):
        hand_in, name = work.handed_in[student], self.names[student].lower().replace(" ", "")
        name = self.groups.get(student, name)
        late = "LATE_" if hand_in.days_late else ""
        return f"{name}_{late}{100 + student}_{500 + hand_in.serial}_{work.name}-{hand_in.serial}.ipynb"

    def shown(self, work, mark):
        return mark

    def _cell(self, column, student):
        return "N/A" if (column, student) in self.unassigned else cell_for(self.cells[column].get(student))

    def download_class(self):
        """Return the pieces of work whose cells came with it."""
        columns = {work.name: work.most for work in self.works} | {TOTAL: 100}
        headings = [f"{column} ({number})" for number, column in enumerate(columns, 71)]
        rows = [
            ["Student", "ID", "SIS User ID", "SIS Login ID", "Section", *headings],
            ["    Points Possible", "", "", "", "", *map(cell_for, columns.values())],
        ]
        for student, name in self.names.items():
            cells = [self._cell(column, student) for column in columns]
            rows.append([name, 100 + student, 9000 + student, self.mails[student], "DS", *cells])
        write_table("class.csv", rows)
        return self.works

    def upload(self, path, work=None):
        for row in read_table(path):
            if row["ID"] and (student := int(row["ID"]) - 100) in self.names:
                for heading in list(row)[5:]:
                    if (column := heading.partition(" (")[0], student) not in self.unassigned:
                        self.put(column, student, mark_in(row[heading]))

    upload_totals = upload
