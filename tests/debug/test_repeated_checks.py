"""A judge that has no list of calls singles out a line by repeating its whole check."""

import random
import sys
from contextlib import suppress
from functools import partial

import pytest

import dslab
from dslab import CheckFailed
from dslab.check.exercises import repeats
from dslab.check.exercises.pointer import Trial
from dslab.debug.experiment import single_out
from dslab.lessons.tokens import rotation
from dslab.protocols.chain import steps as chain_steps
from dslab.widgets.checks import hints
from tests.debug.test_slips import run_cell

CLOCKS = """
def writing(clock):
    return clock + 1

def receiving(clock, received):
    print("received", received)
    return min(clock, received) + 1
"""
PLAN = """
def plan(minute, cache, lifetime):
    signs = "new" if minute >= cache else "old"
    published = ["old", "new"] if minute < cache - lifetime else ["new"]
    return signs, published
"""
REPAIR = """
def repair(me, servers):
    if me.id not in servers:
        return
    later = servers[servers.index(me.id) + 1:]
    for index in range(me.acknowledged, len(me.hist)):
        if not later:
            me.pass_on((later or servers)[0], index)
        else:
            me.confirm(index)
"""


@pytest.fixture(autouse=True)
def _faults_in_hints_are_raised(monkeypatch):
    monkeypatch.setattr(hints, "IGNORED", ())


def failure(judge, *arguments):
    with pytest.raises(CheckFailed) as caught:
        judge("repeated", *arguments)
    return caught.value


def clock_failure(code=CLOCKS):
    names = run_cell(code)
    return failure(dslab.judge_numbers, names["writing"], names["receiving"], dslab.chat.steps.chats())


def marked(failed):
    return failed.pointer.lines[0].code if failed.pointer and failed.pointer.is_finding else None


def test_the_faulty_one_of_two_functions_is_marked_without_its_correction():
    failed = clock_failure()
    assert marked(failed) == "return min(clock, received) + 1"
    assert "max(" not in f"{failed} {failed.pointer}"


def test_a_failure_without_a_single_wrong_call_gets_its_line():
    assert marked(failure(rotation.judge, run_cell(PLAN)["plan"])).startswith("published =")


def test_a_function_inside_the_courses_server_gets_its_line():
    server = chain_steps.server_with(run_cell(REPAIR)["repair"])
    pointer = failure(dslab.judge_runs, server, chain_steps).pointer
    assert pointer.lines[0].code == "if not later:" and pointer.reason.startswith("A small change in line 7")


def test_a_spent_budget_marks_nothing_and_keeps_the_verdict(monkeypatch):
    verdict = str(clock_failure())
    monkeypatch.setattr(repeats, "_MOST_STEPS", 1)
    failed = clock_failure()
    assert marked(failed) is None
    assert str(failed) == verdict


def test_repetitions_leave_no_trace(capsys, monkeypatch):
    def traces():
        random.seed(1)
        clock_failure()
        dslab.show_printed()
        return capsys.readouterr(), random.random(), sys.getprofile()

    with_repetitions = traces()
    monkeypatch.setattr(repeats, "_MOST_STEPS", 0)
    assert traces() == with_repetitions


def test_a_lecturers_own_search_is_never_repeated():
    def search(answer):
        raise dslab.DslabError("the answer is wrong")

    assert failure(dslab.judge_search, run_cell(PLAN)["plan"], search).trial is None


def test_a_lecturers_code_is_not_known_inside_a_dictionary_or_a_partial():
    def search(answer):
        pass

    assert not repeats._is_known({"search": search})
    assert not repeats._is_known(partial(rotation.table, search))
    assert repeats._is_known(partial(rotation.table, cache=5))


@pytest.mark.parametrize(
    ("body", "line"),
    [
        ("total = 0|for one in items:|    total = one|return total", "total = one"),
        ("total = 0|total == sum(items)|return total", "total == sum(items)"),
        ("return sum(items[3:])", "return sum(items[3:])"),
    ],
)
def test_a_rarer_slip_gets_its_line(body, line):
    lines = ["def add(items):", *(f"    {part}" for part in body.split("|"))]
    add = run_cell("\n".join(lines))["add"]

    def accepts(function, items):
        with suppress(Exception):
            return function(items) == sum(items)
        return False

    finding = single_out("repeated", Trial(add, [[3, 5, 11], [2, 7], [4]], accepts))
    assert [lines[number - 1].strip() for number in finding.lines] == [line]


def test_an_answer_that_uses_an_unknown_module_is_not_repeated():
    assert marked(clock_failure("import os" + CLOCKS.replace('"received"', "os.sep"))) is None


def test_the_grader_gets_no_trial(monkeypatch):
    monkeypatch.setenv("DSLAB_GRADING", "1")
    assert clock_failure().trial is None
