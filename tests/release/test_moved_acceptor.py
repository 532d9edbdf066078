"""The released workshop `paxos-in-depth` had the acceptor that part 2.2 has now. Work, ticks and points follow it."""

import json
from datetime import date
from types import SimpleNamespace

import pytest

from dslab.authoring.course import read_course
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.notebooks import instructor_notebook
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of, notebook_of
from dslab.grading.running.merge import merge
from dslab.release.cells import exercise_of, new_cell, parse, to_bytes
from dslab.release.files import RELEASED
from dslab.release.given import given_in, to_json
from dslab.widgets.progress.answers import digest, saved_answer
from dslab.widgets.progress.record import Record
from tests.places import INPUTS
from tests.release.test_moved_lessons import by_command, handouts, in_browser, stamped
from tests.release.test_update import cells, put
from tests.sections import section

pytestmark = pytest.mark.slow

OLD = (INPUTS / "released" / "5e3b31f" / "paxos-in-depth.ipynb").read_bytes()
WORKSHOP, CONSENSUS = "workshops/paxos-in-depth.ipynb", "02-consensus.ipynb"
COURSE = 'workshops = ["paxos-in-depth"]\nsection = [{name = "02-consensus", parts = ["paxos"]}]'


@pytest.fixture(scope="module")
def today(tmp_path_factory):
    file = tmp_path_factory.mktemp("course") / "course.toml"
    put(file, COURSE)
    return handouts(read_course(NOTEBOOKS, file))


def answered(*exercises):
    """Return the released workshop with these exercises answered, and with a note below each answer."""
    notebook, worked = parse(stamped(parse(OLD))), []
    for cell in notebook["cells"]:
        worked.append(cell)
        if exercise_of(cell) in exercises:
            cell["source"] = cell["source"].replace('raise NotImplementedError("write your answer here")', "pass")
            worked.append(new_cell("markdown", f"my note on {exercise_of(cell)}"))
    return to_bytes(notebook | {"cells": worked})


def student(folder):
    put(folder / RELEASED, to_json(given_in({f"notebooks/{WORKSHOP}": stamped(parse(OLD))})).decode())
    put(folder / "notebooks" / WORKSHOP, answered("paxos-acceptor", "fill-the-gap").decode())
    return folder / "notebooks"


def holds(assignment, hand_in):
    return [flag["text"] for flag in merge(assignment, notebook_of(hand_in)).flags if flag["kind"] == "other-version"]


@pytest.mark.parametrize("bring", [by_command, in_browser])
def test_an_update_carries_the_answer_its_note_and_its_tick(tmp_path, today, bring):
    notebooks = student(tmp_path / "own")
    acceptor, gaps = (saved_answer(notebooks / WORKSHOP, name) for name in ("paxos-acceptor", "fill-the-gap"))
    Record(notebooks).add("paxos-acceptor-check", date.min, digest(acceptor))
    bring(notebooks.parent, today)
    assert saved_answer(notebooks / CONSENSUS, "paxos-acceptor") == acceptor
    assert saved_answer(notebooks / WORKSHOP, "fill-the-gap") == gaps
    assert "my note on paxos-acceptor" in [cell["source"] for cell in cells(notebooks / CONSENSUS)]
    assert "class MyAcceptor" not in (notebooks / WORKSHOP).read_text("utf-8")
    checks = [cell.name for cell in section("02-consensus").tagged("check", "paxos-acceptor")]
    record = Record(notebooks, lambda name: digest(saved_answer(notebooks / CONSENSUS, name)))
    assert record.is_right(SimpleNamespace(id="paxos-acceptor", checks=checks)) and checks


@pytest.mark.parametrize(("exercise", "is_held"), [("paxos-acceptor", True), ("fill-the-gap", False)])
def test_an_old_hand_in_is_held_if_its_acceptor_no_longer_earns_points(exercise, is_held):
    instructors = json.loads(json.dumps(instructor_notebook(section("paxos-in-depth"))))
    reasons = holds(assignment_of(hand_in_of(instructors), "paxos-in-depth"), answered(exercise))
    assert reasons == ([f"the answer to paxos-acceptor earns nothing here, as it is now in {CONSENSUS}"] * is_held)


def test_an_updated_hand_in_for_the_old_assignment_says_where_its_acceptor_is(tmp_path, today):
    notebooks = student(tmp_path / "own")
    by_command(notebooks.parent, today)
    [reason] = holds(assignment_of(notebook_of(OLD), "paxos-in-depth"), (notebooks / WORKSHOP).read_bytes())
    assert f"moved answers to {CONSENSUS}" in reason
