"""The checks of whole-raft pass other designs and catch the classic mistakes. `raft_counts` has the large counts."""

import pytest

from dslab import CheckFailed, check_trace, simulate
from dslab.check.grading_mode import HIDDEN_CHECK
from dslab.lessons.whole_raft.judge import check_step
from dslab.lessons.whole_raft.scenarios import VISIBLE
from tests.builds.raft_answers import RIGHT, WRONG, edited, load

EMPTY_HEARTBEATS = [  # a right design, in which a follower may hold entries beyond those of the message
    ('if self.role == "leader":\n            self.extend_all()',
     'if self.role == "leader":\n            self.extend_all(0)'),
    ("def extend_all(self):", "def extend_all(self, most=None):"),
    ("            self.extend(peer)\n", "            self.extend(peer, most)\n"),
    ("def extend(self, peer):", "def extend(self, peer, most=None):"),
    ("self.log[before:], self.commit_index", "self.log[before:][:most], self.commit_index"),
    ("                self.commit(m.upto)\n",
     "                self.commit(m.upto)\n"
     "            if self.start[sender] == m.upto < len(self.log):\n                self.extend(sender)\n"),
]


@pytest.mark.slow
def test_another_design_passes():
    assert "right" in check_step("whole-raft", load(RIGHT["pipeline"]), *VISIBLE, seeds=[1])


@pytest.mark.slow
def test_empty_heartbeats_pass_unless_a_follower_commits_beyond_them():
    assert "right" in check_step("whole-raft", load(edited("model", *EMPTY_HEARTBEATS)), *VISIBLE, seeds=[1])
    hasty = edited("model", *EMPTY_HEARTBEATS, ("min(m.committed, upto)", "min(m.committed, len(self.log))"))
    with pytest.raises(CheckFailed, match="State Machine Safety"):
        check_step("whole-raft", load(hasty), "partitions")


@pytest.mark.parametrize(("name", "title"), [
    ("a heartbeat clears the vote", "Votes"),
    ("the vote is not saved", "Saved state"), ("commits an old term by counting", "Commits"),
    ("a deposed leader reads alone", "Linearizable"), ("runs a retry again", "Linearizable"),
    ("runs a failed swap again", "Linearizable"), ("forgets a client after a missing key", "Linearizable"),
    ("repeats an empty string as None", "Linearizable"),
    ("counts a vote twice", "Votes"), ("keeps the tail", "Log Matching"), ("never answers", "Requests are answered")])
def test_a_classic_mistake_loses_its_step(name, title, monkeypatch):
    monkeypatch.setenv(HIDDEN_CHECK, "1")
    with pytest.raises(CheckFailed, match=title):
        check_step("whole-raft", load(WRONG[name].text("model")), WRONG[name].step)


@pytest.mark.parametrize("step", VISIBLE)
def test_a_store_without_a_leader_passes_no_step(step, monkeypatch):
    monkeypatch.setenv(HIDDEN_CHECK, "1")
    with pytest.raises(CheckFailed, match="Requests are answered"):
        check_step("whole-raft", load(WRONG["never stands for election"].text("model")), step)


def test_slow_timers_do_not_slip_past_the_faults():
    with pytest.raises(CheckFailed, match="timers are slower") as caught:
        check_step("whole-raft", load(WRONG["beats too seldom"].text("figure_two")), "retries", seeds=[])
    assert caught.value.case is not None


def test_the_shortened_run_breaks_the_same_property():
    with pytest.raises(CheckFailed) as caught:
        check_step("whole-raft", load(WRONG["the vote is not saved"].text("model")), "restarts")
    case = caught.value.case
    trace = simulate(caught.value.system, seed=case.seed, schedule=case.schedule, until=case.until)
    assert "Saved state" in [one.title for one in check_trace(trace) if one.status == "violated"]


@pytest.mark.parametrize(("edit", "said"), [
    (('"voted_for", "log"', '"log"'), "does not include 'voted_for'"), (('"follower"', "0"), "`role` must be")])
def test_a_malformed_attribute_is_named(edit, said):
    with pytest.raises(CheckFailed, match=said):
        check_step("whole-raft", load(edited("model", edit)), "no faults")


@pytest.mark.slow
def test_a_late_copy_that_lowers_the_noted_number_loses_the_retries(monkeypatch):
    monkeypatch.setenv(HIDDEN_CHECK, "1")
    runs = "self.sessions[client] = number, self.carry_out(command)\n"
    lowers = runs + "            self.sessions[client] = number, self.sessions[client][1]\n"
    with pytest.raises(CheckFailed, match="Linearizable"):
        check_step("whole-raft", load(edited("model", (runs, lowers))), "retries")


@pytest.mark.slow
def test_a_swap_that_takes_an_empty_string_for_no_value_loses_the_first_step(monkeypatch):
    monkeypatch.setenv(HIDDEN_CHECK, "1")
    careless = edited("model", ("and old != expected", "and (old or None) != expected"))
    with pytest.raises(CheckFailed, match="Linearizable"):
        check_step("whole-raft", load(careless), "no faults")
