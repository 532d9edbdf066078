"""The exercises of raft-in-practice accept other right answers, and refuse a server that takes every snapshot."""

import pytest

from dslab import CheckFailed
from dslab.check.exercises.answers import find, verify
from dslab.check.exercises.calls import judge_calls
from dslab.protocols import raft
from dslab.protocols.raft import practice, practice_cases


class OnlyIfMissing(practice.Follower):
    """Leaves a log that has the snapshot's last entry as it is."""

    def on_install_snapshot(self, sender, m):
        if self.follow(sender, m):
            if m.last_index > self.snapshot["index"] and self.term_at(m.last_index) != m.last_term:
                self.snapshot, self.log = {"index": m.last_index, "term": m.last_term, "state": m.state}, []
                self.load()
            self.send(sender, raft.Appended(self.term, True, m.last_index))


class AppliesAgain(practice.Follower):
    """Goes back to any snapshot that is not older than its own, and keeps the entries after it."""

    def on_install_snapshot(self, sender, m):
        if self.follow(sender, m):
            if m.last_index >= self.snapshot["index"]:
                self.log = self.after(m.last_index) if self.term_at(m.last_index) == m.last_term else []
                self.snapshot = {"index": m.last_index, "term": m.last_term, "state": m.state}
                self.load()
            self.send(sender, raft.Appended(self.term, True, m.last_index))


class TakesAll(practice.Follower):
    def on_install_snapshot(self, sender, m):
        if self.follow(sender, m):
            self.snapshot, self.log = {"index": m.last_index, "term": m.last_term, "state": m.state}, []
            self.load()
            self.send(sender, raft.Appended(self.term, True, m.last_index))


def judged(server, cases):
    return verify("cut", server, practice.installing, like=practice.installed, cases=cases)


def test_a_follower_may_ignore_a_snapshot_whose_entries_it_has():
    assert "right" in judged(OnlyIfMissing, practice_cases.SNAPSHOTS)


def test_a_late_snapshot_must_not_roll_the_store_back():
    with pytest.raises(CheckFailed, match="receives a late snapshot"):
        judged(AppliesAgain, practice_cases.SNAPSHOTS)


@pytest.mark.parametrize("seed", [1, 2, 3])
def test_a_late_snapshot_needs_no_luck(seed):
    with pytest.raises(CheckFailed, match="Followers keep the leader's entries"):
        judged(TakesAll, [practice_cases.LATE_SNAPSHOT._replace(seed=seed)])


def test_the_ready_rules_are_right():
    assert "right" in judge_calls("reads", practice.ready_may_answer, practice_cases.READS)
    assert "right" in judge_calls("members", practice.ready_may_decide, practice_cases.DECISIONS)


def test_the_given_rule_decides_in_the_cluster():
    case = raft.reads_cases.TWO_TRUTHS
    assert find(practice.reading(practice.ready_may_answer, clients=4), case) is None
    assert find(practice.reading(lambda *_: True, clients=4), case).verdict.title == "Reads are fresh"
    case = raft.membership_cases.TWO_MAJORITIES
    assert find(practice.changing(practice.ready_may_decide), case) is None
    assert find(practice.changing(lambda agreed, old, new: 2 * len(agreed) > len(new)), case) is not None
