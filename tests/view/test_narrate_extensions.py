"""The words for snapshots, pre-votes and changes of the membership: true of the log and the majority that count."""

import pytest

from dslab.protocols import raft
from dslab.sim import simulate
from dslab.sim.case import at
from dslab.view import narrate, read, scene_at
from dslab.view.still.picture import cluster
from dslab.view.words import plain_text
from tests.fixtures import raft_membership_cases


def told(module, case):
    trace = simulate(module.cluster(case.nodes, clients=case.clients), seed=case.seed, schedule=case.schedule,
                     until=case.until)
    return [f"{plain_text(headline)} | {plain_text(reason)}" for headline, reason in narrate(read(trace)).values()]


def test_a_snapshot_is_told_as_one():
    """Not as entries thrown away; and what follows it keeps its index."""
    lines = told(raft.snapshots, raft.snapshots_cases.LEFT_BEHIND)
    assert not any("discards" in line for line in lines)
    assert any(line.startswith("n1 compacts entries 1 to 4 into a snapshot") for line in lines)
    assert "n3 installs n1's snapshot up to entry 4 | Its log has no entries after the snapshot." in lines
    assert "n1 appends y=1 at index 6 | It is safe only once a majority of the three servers hold it." in lines


def test_the_picture_has_one_block_for_a_snapshot():
    """Cells of logs keep their columns: index 5 stands in the fifth."""
    case = raft.snapshots_cases.LEFT_BEHIND
    reading = read(simulate(raft.snapshots.cluster(3), seed=case.seed, schedule=case.schedule, until=800))
    event = len(reading.events) - 1
    svg = cluster(reading, scene_at(reading, event), event, frozenset())
    assert svg.count("1–4") == 3 and ">5<" in svg


def test_the_majority_is_that_of_the_configuration():
    """Three of five servers vote at first; then old and new majorities count; then the new ones alone."""
    lines = told(raft.membership, raft_membership_cases.LEADER_LEAVES)
    assert any(line.startswith("n1 wins term 1 with 2 of 3 votes") for line in lines)
    assert any("majorities of the old and the new servers" in line for line in lines)
    assert "n1 steps down | It is not a member of the new configuration." in lines
    assert "n2 learns that entry 1 is committed | n1 has sent its commit index. n2 now applies no-op." in lines


def test_the_two_entries_of_a_membership_change_have_different_names():
    lines = told(raft.membership, raft.membership_cases.GROWS)
    assert any(line.startswith("n1 appends old + new at index 2") for line in lines)
    assert any(line.endswith("n2 now applies new.") for line in lines)


def test_a_pre_vote_is_told_before_the_election():
    lines = told(raft.prevote, raft.prevote_cases.RETURNS)
    asks = [i for i, line in enumerate(lines) if line.startswith("n1 asks who would vote for it in term 1")]
    wins = [i for i, line in enumerate(lines) if line.startswith("n1 wins term 1")]
    assert asks and wins and asks[0] < wins[0]


@pytest.mark.slow
def test_a_candidate_counts_by_its_own_configuration():
    scene = scene_at(read(simulate(raft.membership.cluster(5), seed=1, until=1)), 5)
    for name, term, voters in (("n1", 3, scene.servers[:3]), ("n5", 2, scene.servers)):
        scene.nodes[name].fields.update(role="candidate", term=term, configuration={"voters": voters, "outgoing": []})
    scene.nodes["n2"].status = scene.nodes["n3"].status = "crashed"
    assert len(scene.voters_of("n5")) == 5
    assert scene.reaches_majority("n5") and not scene.reaches_majority("n1")


@pytest.mark.slow
def test_of_several_entries_the_counted_one_is_named():
    schedule = [at(1, "crash", node="n3"), at(10, "timeout", node="n1", timer="election"),
                *[at(ms, "request", command=f"x={ms}", to="n1") for ms in (100, 200)], at(400, "restart", node="n3")]
    said = narrate(read(simulate(raft.cluster(3), seed=1, schedule=schedule, until=700))).values()
    assert "hold entry" in next(reason for headline, reason in said if "n3 appends entries" in headline)


@pytest.mark.slow
def test_a_restart_names_its_snapshot_and_a_changed_link_its_cut():
    case = raft.snapshots_cases.LEFT_BEHIND
    schedule = [*case.schedule, at(3000, "crash", node="n1"), at(3001, "restart", node="n1"),
                at(3002, "cut", source="n2", target="n3"), at(3003, "link", source="n2", target="n3", loss=0)]
    system = raft.snapshots.cluster(case.nodes, clients=case.clients)
    said = dict(narrate(read(simulate(system, seed=case.seed, schedule=schedule, until=3004))).values())
    assert "a snapshot" in said["n1 restarts"]
    assert "For now, n2 cannot reach n3." in said.values()
