"""A hand-in that stops on a name of another edition has its mark held, and nothing blames its student."""

import json

import pytest

from dslab.authoring.notebooks import instructor_notebook
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of, notebook_of
from dslab.grading.scoring.other_edition import changed_name, is_from_other_edition
from dslab.marks.holds.doubt_kinds import FLAGS, HOLD, KINDS
from tests.commands import test_new_names as renamed
from tests.grading.plain import handed_in, result_of
from tests.places import INPUTS
from tests.sections import shipped_sources

STORAGE = INPUTS / "released" / "d98dc54" / "03-storage.ipynb"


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
