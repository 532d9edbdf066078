"""The records of earlier editions are read in today's form, with the marks that they stored."""

import json
import shutil

import pytest

from dslab.marks.conversion.records import cells_from_last_run, upgraded_export, upgraded_uploads
from dslab.marks.export_record import Export
from dslab.marks.platforms.tables import read_rows
from dslab.marks.uploads.record import uploads_of
from dslab.semester.people import roster_in
from tests.places import ROOT

STORED = ROOT / "tests/inputs/marks/exported-by-d2fec56"


@pytest.fixture
def export(tmp_path):
    return Export(shutil.copytree(STORED, tmp_path / "reports"))


def test_a_stored_export_keeps_its_marks_and_its_file(export):
    marks = {student["login"]: (student["points"], student["held"]) for student in export.last["students"]}
    points = {"anna": 35.5, "ben": 29, "cleo": 11.5, "dev": 35.5, "eli": 16, "fay": None}
    assert marks == {login: (mark, []) for login, mark in points.items()}
    assert export.flags == export.rules and not export.finds_marks
    assert (export.folder / "export.json").read_bytes() == (STORED / "export.json").read_bytes()


def test_its_marks_count_as_exported_although_it_has_no_record_of_uploads(export):
    roster = roster_in(read_rows(export.folder / export.last["gradebook"]["copy"]))
    cells = uploads_of(export, roster).cells.values()
    assert [cell.pending for cell in cells] == [["35.5"], ["29"], ["11.5"], ["35.5"], ["16"], []]


def test_what_a_record_says_itself_stands():
    record = {"weekly": True, "filled": "gradebook.csv", "granted": {"a": None}, "students": [{"held": ["lost"]}]}
    record |= {"rules": {"strike": ["a"]}, "flags": {"extensions": []}, "worksheet_saved": 5}
    assert upgraded_export(record) == record
    cells = [{"shown": "0", "is_early": False}, {"shown": "0"}, {"shown": "3"}]
    assert [cell["is_early"] for cell in upgraded_uploads({"cells": cells})["cells"]] == [False, True, False]


@pytest.mark.parametrize(("column", "mark"), [(0, "93.7"), (1, "A")])
def test_the_final_marks_of_a_last_run_count_as_exported(tmp_path, column, mark):
    last = [{"student": ["1"], "mark": "93.7, A, passed"}, {"student": ["2"], "mark": "40, provisional"}]
    (file := tmp_path / "last-run.json").write_text(json.dumps(last), "utf-8")
    assert cells_from_last_run(file, column) == [{"student": ["1"], "pending": [mark]}]
