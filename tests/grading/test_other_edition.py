"""A hand-in that lacks an exercise or stops on a name of another edition has its mark held, and nobody is blamed."""

import csv
import json
import shutil
from pathlib import Path

import pytest

from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.notebooks import instructor_notebook
from dslab.authoring.source import read_source
from dslab.commands.main import main
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of, notebook_of
from dslab.grading.scoring.other_edition import changed_name, exercises_never_given, is_from_other_edition
from dslab.marks.holds.doubt_kinds import FLAGS, HOLD, KINDS
from dslab.marks.holds.value import Held, mark_in
from tests.commands import test_new_names as renamed
from tests.grading.plain import handed_in, result_of
from tests.places import INPUTS
from tests.sections import shipped_sources

STORAGE = INPUTS / "released" / "d98dc54" / "03-storage.ipynb"
CONSENSUS = INPUTS / "released" / "5e3b31f" / "02-consensus.ipynb"  # it earned all 34 points in its own edition
ADDED = {"ring-property", "ring-server", "paxos-property", "paxos-acceptor", "paxos-proposer"}
SEMESTER = """
class = "class.csv"
[[work]]
name = "02-consensus"
weight = 1
reports = "weekly"
"""


def today(source):
    return assignment_of(hand_in_of(json.loads(json.dumps(instructor_notebook(source)))), source.name)


def source_of(exercise):
    return next(one for one in shipped_sources() if any(cell.exercise == exercise for cell in one.cells))


def holds(result):
    return [one["text"] for one in result["flags"] if one["cell"] and KINDS[FLAGS[one["kind"]]].effect is HOLD]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("exercise", "data", "name"),
    [
        ("or-set", STORAGE.read_bytes(), "crdt_"),
        (renamed.EXERCISE, renamed.released(renamed.RIGHT), "FencedStorage"),
    ],
    ids=["an import is gone", "the exercise asks for another name"],
)
def test_the_mark_is_held_and_the_report_names_the_edition_as_the_cause(exercise, data, name):
    result = result_of(today(source_of(exercise)), data, exercise)
    (reason,) = holds(result)
    assert f"{exercise} was written for another edition" in reason and f"`{name}" in reason
    assert {check["status"] for check in result["checks"]} == {"not run"}
    assert {check["message"] for check in result["checks"] if "message" in check} == {reason}


def assert_held_with_its_old_points(reports):
    (result,) = json.loads(Path(reports, "results.json").read_bytes())["hand_ins"]
    assert result["points"] == 34 and mark_in(result) == Held(("version",))
    lost = [check for check in result["checks"] if check["points"] < check["max_points"]]
    assert {check["exercise"] for check in lost} == ADDED
    assert all("from an edition without the exercise" in check["message"] for check in lost if not check["hidden"])
    assert {flag["kind"] for flag in result["flags"]} == {"other-version"}


def uploaded_marks(path):
    return [row["Consensus"] for row in csv.DictReader(Path(path).read_text("utf-8-sig").splitlines())]


@pytest.mark.slow
@pytest.mark.notebook("02-consensus")
def test_a_perfect_hand_in_without_the_new_exercises_gets_no_mark_from_any_command(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("in").mkdir()
    shutil.copy(CONSENSUS, "in/anna.ipynb")
    Path("class.csv").write_text("Name,Username,Consensus\nAnna Ek,anna,\n")
    Path("semester.toml").write_text(SEMESTER)
    section = read_source(NOTEBOOKS / "source" / "02_consensus")  # as course.toml has it, with its electives
    Path("02-consensus.ipynb").write_text(json.dumps(instructor_notebook(section)))
    grading = ["--allow-reduced", "--workers=1"]

    assert main(["grade", "in", "--assignment=02-consensus.ipynb", "--out=graded", *grading]) == 0
    assert_held_with_its_old_points("graded")
    assert main(["gradebook", "graded", "class.csv", "--column=Consensus", "--out=filled.csv"]) == 0
    assert uploaded_marks("filled.csv") == [""]

    assert main(["week", "02-consensus", "in", "--gradebook=class.csv", "--column=Consensus", *grading]) == 0
    assert_held_with_its_old_points("weekly")
    assert uploaded_marks("weekly/gradebook.csv") == [""]


@pytest.mark.slow
@pytest.mark.parametrize("keeps_metadata", [True, False])
def test_an_exercise_that_was_never_given_is_told_from_a_deleted_one(keeps_metadata):
    source = source_of("ring-pass")
    old, recent = json.loads(CONSENSUS.read_bytes()), json.loads(handed_in(source, {}))
    recent["cells"] = [cell for cell in recent["cells"] if not cell["id"].startswith(("ring-server", "mutex"))]
    if not keeps_metadata:
        old["metadata"] = recent["metadata"] = {}
    assert {answer.exercise for answer in exercises_never_given(today(source), hand_in_of(old))} == ADDED
    assert exercises_never_given(today(source), hand_in_of(recent)) == []


@pytest.mark.slow
def test_a_wrong_import_in_todays_notebook_is_the_students_mistake():
    source = source_of("or-set")
    result = result_of(today(source), handed_in(source, {"or-set": "from dslab.protocols import crdt_steps"}), "or-set")
    assert not holds(result) and "ImportError" in result["checks"][0]["message"]


@pytest.mark.slow
def test_no_notebook_of_today_is_taken_for_another_editions():
    for source in shipped_sources():
        if source.exercises:
            assert not is_from_other_edition(today(source), notebook_of(handed_in(source, {}))), source.name


@pytest.mark.parametrize(
    ("code", "name"),
    [
        ("from dslab.protocols import crdt_steps", "crdt_steps"),
        ("from dslab.live.half_write import kill_in_a_write", "dslab.live.half_write"),
        ("import dslab\ndslab.crdt_steps", "crdt_steps"),
        ("from dslab import raft\nraft.gone", "gone"),
        ("from dslab import Network\nNetwork(copies=3)", "copies="),
        ("def mine(): pass\nmine(copies=3)", ""),
        ("print(misspelt)", ""),
        ("import dslabs", ""),
        ("[].push(1)", ""),
    ],
)
def test_only_the_courses_names_count(code, name):
    with pytest.raises((ImportError, AttributeError, NameError, TypeError)) as raised:
        exec(code, {})
    cells = [{"cell_type": "code", "source": code, "metadata": {}}]
    assert changed_name(str(raised.value), hand_in_of({"cells": cells, "metadata": {}, "nbformat": 4})) == name
