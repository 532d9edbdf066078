"""Raft with two rules from outside: in the simulator, and as processes whose leaders are killed."""

from __future__ import annotations

import pytest

from dslab import live
from dslab.check.invariants import check_trace
from dslab.lessons.raft import own_raft
from dslab.protocols import raft
from dslab.sim import DslabError, NodeError, simulate
from dslab.sim.case import at

STORY = [
    "5 servers are running. The client writes x=1, and the leader confirms it.",
    "The leader is killed, leaving 4 of 5 servers. The client reads x and gets 1.",
    "The leader is killed, leaving 3 of 5 servers. The client reads x and gets 1.",
    "The leader is killed, leaving 2 of 5 servers. The client reads x and gets no answer.",
]


def ready():
    return own_raft.cluster(own_raft.ready_vote, own_raft.ready_commit)


def broken(trace, system):
    return [verdict.title for verdict in check_trace(trace, system.always) if verdict.status == "violated"]


@pytest.fixture
def _no_processes(monkeypatch):
    def refuse(_):
        raise live.LiveError("this machine has none")

    monkeypatch.setattr(live, "start", refuse)


@pytest.mark.slow
def test_five_processes_survive_two_kills_but_not_three():
    """The rules are local functions, which travel to the processes as those of a notebook do."""
    system = own_raft.cluster(lambda *given: own_raft.ready_vote(*given), lambda server: own_raft.ready_commit(server))
    run = own_raft.kill_the_leader(system, kills=4)
    assert run.story.splitlines() == STORY
    assert run.note.count("was killed") == 3 and broken(run.trace, system) == []


@pytest.mark.slow
def test_a_rule_that_raises_in_a_process_is_reported():
    with pytest.raises(NodeError, match="ZeroDivisionError"):
        own_raft.kill_the_leader(own_raft.cluster(own_raft.ready_vote, lambda server: 1 // 0))


@pytest.mark.usefixtures("_no_processes")
def test_without_processes_the_simulator_tells_the_same_story():
    run = own_raft.kill_the_leader(ready(), kills=4)
    assert run.story.splitlines() == STORY
    assert "simulated" in run.note and "this machine has none" in run.note


@pytest.mark.usefixtures("_no_processes")
@pytest.mark.parametrize(("vote", "commit"), [(lambda *_: False, own_raft.ready_commit),
                                              (own_raft.ready_vote, lambda server: server.commit_index)])
def test_both_rules_are_used(vote, commit):
    assert "writes x=1 but receives no reply" in own_raft.kill_the_leader(own_raft.cluster(vote, commit)).story


@pytest.mark.parametrize("kills", [-1, 1.5, "2", True])
def test_kills_are_a_whole_number(kills):
    with pytest.raises(DslabError, match="non-negative integer"):
        own_raft.kill_the_leader(ready(), kills)


@pytest.mark.parametrize("node", [None, "n1", "n2", "n3", "n4", "n5"])
def test_only_the_crash_of_n1_loses_an_entry_that_was_merely_counted(node):
    schedule = [*own_raft.N5_RETURNS, *([at(352, "crash", node=node)] if node else [])]
    for server, loses in ((raft.variants.CommitsAnyTerm, node == "n1"), (raft.Server, False)):
        system = raft.cluster(5, server=server, clients=2)
        trace = simulate(system, seed=1, schedule=schedule, until=1_000)
        assert ("Leader Completeness" in broken(trace, system)) == loses
