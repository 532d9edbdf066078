"""What a lab says of elections and logs is true of any code."""

import pytest

from dslab import System, at, raft
from dslab.protocols import ring
from dslab.protocols.raft import cases, steps_cases, variants
from dslab.protocols.ring import variants as ring_variants
from tests.truth import raft_nodes as nodes
from tests.truth.attested import check_tellers, play
from tests.truth.log_claims import claims
from tests.truth.raft_nodes import case_of, run_of, troubled

TELLERS = [f"sentences/{name}.py" for name in ("elections", "voting", "leaders", "log_turns", "replication")]
WRITE = at(400, "request", command="x=1")


def elections():
    yield run_of(nodes.ForgetsVote, 4)
    yield run_of(nodes.ForgetsVote, 3, nodes=5)
    yield run_of(nodes.CountsOldVotes, 1)
    yield run_of(nodes.NeedsAll, 1, nodes=5)
    for server in nodes.GivesUpAtARefusal, nodes.RefusesAll, nodes.RecordsButRefuses, nodes.NeedsOne, nodes.AsksNobody:
        yield run_of(server, 1)
    for server in nodes.Resigns, nodes.RepliesTwice, nodes.KeepsItsTimer, nodes.NeverStepsDown:
        yield run_of(server, 2)
    yield troubled(System(nodes.OwnMessages, 3, clients=2), 2)
    yield case_of(nodes.VotesForAll, cases.OLD_REQUEST)
    yield case_of(nodes.MisstatesLog, cases.LEADER_DIES)
    yield case_of(variants.ForgetfulVoter, cases.RESTARTED_VOTER)
    yield play(raft.cluster(1), WRITE, at(450, "pause", node="n1"), until=500)


def rings():
    yield play(ring.cluster(3), at(150, "crash", node="n3"), until=200)
    for server in ring_variants.KeepsQuiet, ring_variants.BeatsNeighbour, nodes.InventsNumbers:
        yield play(ring.cluster(3, server=server, numbers=(2, 1, 3)), until=100)
    yield play(ring.cluster(3, starters=("n1",)), until=200)


def logs():
    yield run_of(nodes.SavesNothing, 3, nodes=5)
    yield run_of(nodes.OpensItsTerm, 3, nodes=5)
    for server in nodes.SavesNothing, nodes.StoresNothing, nodes.CommitsAtOnce, variants.Truncating:
        yield run_of(server, 2)
    for server in nodes.NeverCommits, nodes.AnswersAlone, nodes.OwnStore, nodes.CountsRejections:
        yield run_of(server, 1)
    yield case_of(variants.CommitsAnyTerm, cases.FIGURE_8)
    yield case_of(raft.Server, cases.FIGURE_8)
    yield case_of(variants.LongestLogWins, cases.LONG_LOG)
    yield case_of(variants.EveryTryIsNew, cases.REISSUED)
    for server in variants.CommitsOwnLength, nodes.HeartbeatsAreEmpty:
        yield case_of(server, steps_cases.STALE_TAIL)
    yield case_of(nodes.AcceptsAll, steps_cases.STALE_TAIL)
    yield run_of(nodes.AcceptsAll, 3, nodes=5)
    yield play(nodes.OVERWRITTEN, until=100)


@pytest.mark.slow
def test_every_attested_sentence_is_true():
    check_tellers(TELLERS, [*elections(), *rings(), *logs()], claims)
