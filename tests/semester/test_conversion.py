"""Reports of edition 2027.6 are converted once. A mark stays final unless that edition had guessed."""

import json
import shutil
from pathlib import Path

import pytest

from tests.places import INPUTS
from tests.semester.deciding import add_row, asked, rows
from tests.semester.lab_class import totals
from tests.semester.played import commands

# a has 20 points and then a blank upload, so her mark rests on an attempt that the last download lacks.
TOTALS = {"a": 100, "b": 90, "c": 60, "d": 80, "e": 100, "f": 70}


@pytest.fixture(autouse=True)
def _stored_semester(tmp_path, monkeypatch):
    shutil.copytree(INPUTS / "released/5e3b31f/semester", tmp_path, dirs_exist_ok=True)
    monkeypatch.chdir(tmp_path)


def change_export(change):
    export = json.loads(Path("lab/export.json").read_bytes())
    change(export)
    Path("lab/export.json").write_text(json.dumps(export))


def test_a_mark_that_rested_on_a_remembered_attempt_becomes_a_decision_and_is_listed_once():
    before = Path("lab/decisions.csv").read_bytes()
    assert commands.run("semester", "--out", "M").said.count("a new row keeps the mark of Student A") == 1
    assert "a new row" not in commands.run("semester", "--out", "M").said
    assert totals() == TOTALS
    (converted,) = [row for row in rows("lab") if "converted" in row["facts"]]
    assert (converted["student"], converted["question"]) == ("Student A (a@example.org)", "attempt")
    assert Path("lab/export/decisions-before-conversion.csv").read_bytes() == before


def test_the_row_stays_open_if_the_downloads_disagree_about_the_time():
    change_export(lambda export: export["history"]["listed"]["1"]["prxjvp"].append("2026-11-13 12:00:00"))
    assert totals() == TOTALS | {"a": None}
    assert asked("lab") == [("a", "attempt", "attempt")]


def test_the_row_stays_open_if_the_platform_lists_no_submission():
    for sheet in (Path("worksheet.csv"), *Path("lab/export").glob("*-worksheet.csv")):
        sheet.write_text(sheet.read_text().replace('"12 November 2026, 12:00 PM"', "-"))
    assert totals() == TOTALS | {"a": None}


def test_an_ignored_download_stays_ignored():
    add_row("lab", "", "ignore", "kcymwg")
    totals()
    assert len([row for row in rows("lab") if row["question"] == "ignore"]) == 3


def test_reports_of_a_newer_edition_are_refused():
    Path("lab/export/format.txt").write_text("3\n")
    done = commands.run("semester", "--out", "M")
    assert done.status == 2 and "newer edition" in done.said
