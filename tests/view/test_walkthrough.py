"""The first labs on Raft tell every step of an election and of a write."""

import pytest

from dslab import Lab, at, raft
from tests.browser.course_labs import course_labs
from tests.faults.stories import story_lines


def story_of(lab):
    return "\n".join(story_lines(lab, lab._tree[lab.branch]))


def assert_told_in_order(lab, *phrases):
    rest = story_of(lab)
    for phrase in phrases:
        assert phrase in rest
        rest = rest.partition(phrase)[2]


@pytest.mark.slow
def test_a_write_is_appended_acknowledged_committed_and_applied():
    lab = dict(course_labs("commit-write"))["commit-write"]
    lab.crash("n3", at=400)
    lab.request("y=2", at=420)
    lab.restart("n3", at=600)
    assert_told_in_order(
        lab,
        "n1 appends x=1",
        "n2 appends and acknowledges x=1",
        "n1 commits and applies x=1 / It has heard only from n2. With its own copy, that is a majority.",
        "n2 applies x=1",
        "n3 catches up on y=2 / The leader resends unacknowledged entries.",
        "applies x=1 and y=2",
    )


@pytest.mark.slow
@pytest.mark.parametrize("by", [20, 100, 400])
def test_two_late_requests_split_the_vote_as_the_lesson_says(by):
    lab = dict(course_labs("raft-elect"))["raft-elect"]
    lab.delay(0, by=by, at=160)
    assert_told_in_order(lab, "n3 votes for n1", "n1 wins term 1", "Its own vote and n3's make a majority")
    assert "is split" not in story_of(lab)
    lab.delay(1, by=by, at=160)
    assert_told_in_order(lab, "The vote in term 1 is split")
    assert ("Nobody wins term 1" in story_of(lab)) == (by < 400)  # the latest refusal has yet to arrive
    trace = lab.trace()
    played_on = Lab(trace.source, seed=trace.seed, schedule=trace.schedule, until=1000)
    assert_told_in_order(played_on, "The vote in term 1 is split", "n3 wins term 2")


def test_a_follower_that_missed_nothing_does_not_catch_up():
    writes = [at(ms, "request", command=command, to="n1") for ms, command in ((280, "x=1"), (290, "y=2"))]
    story = story_of(Lab(raft.cluster(3, server=raft.guides.Narrated, latency=1, disk=0), seed=7, schedule=writes))
    assert "n2 appends and acknowledges y=2 / It also learns what is committed, and applies x=1" in story
    assert "catches up" not in story


def test_only_the_story_differs_from_an_ordinary_server():
    plain, narrated = (
        Lab(raft.cluster(3, server=server), schedule=[at(400, "request", command="x=1")])
        for server in (raft.Server, raft.guides.Narrated)
    )
    assert list(plain.trace().events) == list(narrated.trace().events)
    assert "acknowledges" in story_of(narrated)
    assert "acknowledges" not in story_of(plain)


@pytest.mark.slow
def test_a_leader_without_a_committed_entry_is_traced_to_the_commit_that_only_counted():
    lab = dict(course_labs("commit-break"))["commit-break"]
    assert "by counting copies" not in story_of(lab)
    lab.crash("n1", at=352)
    assert "n1 committed x=1 by counting copies, without an entry from its own term." in story_of(lab)
