"""The numbers and runs in the notes of part 2.4."""

from types import SimpleNamespace

import pytest

import dslab
from dslab.protocols import raft
from dslab.sim.case import Case, at
from tests.fixtures import raft_variants
from tests.notes.played import broken, with_random_faults

PROOF = raft.theory.PROOF


@pytest.mark.parametrize("seed", range(10))
def test_the_lines_hold_under_random_faults(seed):
    assert not broken(PROOF, with_random_faults(PROOF, Case("random", "", [], 3_000, 5, 2), seed))


def test_the_runs_in_the_problems():
    lost_disk = [at(10, "timeout", node="n1", timer="election"), at(60, "partition", groups=[["n3"]]),
                 at(70, "request", command="x=1", to="n1"), at(130, "crash", node="n1"), at(130, "crash", node="n2"),
                 at(140, "restart", node="n2", disk=False), at(140, "heal"),
                 at(150, "timeout", node="n3", timer="election")]
    assert broken(PROOF, Case("lost-disk", "", lost_disk, 300)) == ["step 5", "step 6", "the theorem"]
    assert broken(PROOF, raft.cases.SHORT_LOG, server=raft_variants.LastTermOnly) == ["the theorem"]


def test_leader_completeness_alone_does_not_give_state_machine_safety():
    assert broken(PROOF, raft.steps_cases.STALE_TAIL, server=raft.variants.CommitsOwnLength) == ["step 18", "Theorem 2"]


LOGS = {"n1": (1, 2, 4), "n2": (1, 2, 4), "n3": (1, 2), "n4": (1,), "n5": (1, 3)}


class AsInProblem1(raft.Server):
    def on_start(self):
        self.term, self.log = 4, [raft.Entry(term, f"x={term}") for term in LOGS[self.id]]
        super().on_start()

    def become_leader(self):
        super().become_leader()
        self.log.append(raft.Entry(self.term, "y=0"))


def test_problem_1_the_leader_may_not_commit():
    leader = SimpleNamespace(term=4, quorum=3, commit_index=1, last_index=3, term_at=lambda i: LOGS["n1"][i - 1],
                             match_index={"n2": 3, "n3": 2, "n4": 1, "n5": 1})
    assert raft.Server.committable(leader) == 1
    assert raft.variants.CommitsAnyTerm.committable(leader) == 2


@pytest.mark.parametrize(("candidate", "voters", "second"), [
    ("n2", {"n2", "n3", "n4", "n5"}, 2), ("n5", {"n3", "n4", "n5"}, 3), ("n3", {"n3", "n4"}, None),
    ("n4", {"n4"}, None)])
def test_problem_1_who_wins(candidate, voters, second):
    schedule = [at(1, "crash", node="n1"), at(10, "timeout", node=candidate, timer="election")]
    trace = dslab.simulate(raft.cluster(5, server=AsInProblem1, clients=0, election_timeout=(500, 600)), seed=1,
                           schedule=schedule, until=300)
    end = trace.state_at(len(trace) - 1)
    assert {name for name in LOGS if end[name].get("voted_for") == candidate} == voters
    assert (end[candidate]["role"] == "leader") == (second is not None)
    if second:
        *_, world = trace.states()
        assert {server.log[1].term for server in world.servers[1:]} == {second}


def test_slow_messages_prevent_every_election():
    slow = [(getattr(world.changed, "term", 0), getattr(world.changed, "role", None))
            for world in dslab.simulate(raft.cluster(5, latency=400), seed=1, until=10_000).states()]
    assert max(term for term, _ in slow) >= 45
    assert all(role != "leader" for _, role in slow)
