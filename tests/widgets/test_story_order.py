"""The labs of the course tell their stories in the order of time. benchmarks/reading_time.py measures all of them."""

import json
import subprocess
from pathlib import Path

import pytest

from tests.benchmarks.reading_time import model_state
from tests.browser.course_labs import course_labs

pytestmark = [pytest.mark.slow, pytest.mark.needs("node")]


def play(lab):
    """Returns the events of the lines in sight, heading last, and the cursor's event, whenever they change."""
    command = ["node", Path(__file__).with_name("play_story.js")]
    output = subprocess.check_output(command, input=json.dumps(model_state(lab)), text=True)
    return [json.loads(line) for line in output.splitlines()]


def test_no_heading_is_older_than_a_line_above_it():
    labs = dict(course_labs("election-play", "paxos-play", "quorum-own", "liars-play"))
    assert len(labs) == 4
    for name, lab in labs.items():
        for lines, cursor in play(lab):
            assert [*lines, cursor] == sorted([*lines, cursor]), name


def test_the_picture_waits_while_the_heading_tells_a_value_that_the_next_turn_overwrites():
    lab = dict(course_labs("lost-play"))["lost-play"]
    lab.pause("n1", at=1)
    lab.resume("n1", at=800)
    lab.seek(0)
    sights, events = play(lab), lab.trace().events
    headings = {lines[-1] for lines, _ in sights}
    additions = [event for event in headings if (events[event].kind, events[event].node) == ("deliver", "n1")]
    told = [(lines[-1], cursor) for lines, cursor in sights if lines[-1] in additions]
    assert len(dict(told)) > 1
    assert not [event for heading, cursor in told for event in additions if heading < event <= cursor]


def test_a_reason_that_each_order_has_is_told_once():
    lab = dict(course_labs("dead-play"))["dead-play"]
    turns = [turn for turn in lab.branches[0]["story"]["turns"] if turn["event"] > lab.cursor["event"]]
    first, *later = (turn["reason"] for turn in turns if "confirms order" in turn["headline"])
    assert first and later and not any(later)
