"""The workshops' labs tell what a faulty server or a wrong answer did, and not what a correct one would have done."""

import pytest

from dslab import Lab, at
from dslab.protocols import chain, multi_paxos, primary_backup
from dslab.protocols.multi_paxos.variants import OutOfOrder
from dslab.protocols.primary_backup import shortcuts, variants

from .broken import broken_cells, runs_of
from .test_departures import told


@pytest.mark.slow
@pytest.mark.parametrize(
    ("mutant", "true", "false"),
    [
        ("the-chain-mutant-newest-only", "has not acknowledged x=2, yet it is not sent to n3", "sends n3 all updates"),
        ("the-chain-mutant-confirms-early", "But that update has not reached the tail.", "update 3 reached"),
        ("the-chain-mutant-straight-to-tail", "has skipped n2", "applies x=2 / The update has now passed"),
        ("the-gap-mutant-moves-up", "c=3 for slot 2, although nothing was reported there", " as reported"),
        ("merkle-diff-mutant-all-leaves-at-once", "16 hashes elsewhere in the tree", "children of the root"),
        ("merkle-diff-mutant-equal-is-different", "eight leaves marked as different", "leaves that differ"),
        ("tell-others-mutant-always-knew", "But n7 had not heard it before", "n1 learns that n7 already knew"),
    ],
)
def test_a_wrong_answer_is_told_as_it_ran(mutant, true, false):
    [cell] = broken_cells(mutant)
    [words] = (told(lab) for lab, _ in runs_of(cell, rounds=0))
    assert true in words and false not in words


def test_a_crashed_primary_does_not_confirm_a_view():
    hasty = primary_backup.cluster(3, service=variants.PromotesAtOnce, clients=2, latency=10, disk=0)
    words = told(Lab(hasty, schedule=shortcuts.two_crashes(900), until=1_200))
    assert "makes n3 the primary / But n1 has not confirmed that n3 has its data." in words
    assert "n1 confirms view 3" not in words


def test_a_gap_does_not_hold_up_a_leader_that_executes_out_of_order():
    case, system = multi_paxos.cases.HOLE, multi_paxos.cluster(3, clients=3, server=OutOfOrder)
    words = told(Lab(system, seed=case.seed, schedule=case.schedule, until=400))
    assert "has executed slot 3 despite a gap at slot 2" in words and "holds up" not in words


def test_a_new_tail_that_confirms_a_write_does_not_answer_a_read(monkeypatch):
    # A user's server gets the bare facts here, and the sentence in question is said only of the course's.
    monkeypatch.setattr("dslab.view.captions.users_nodes", lambda system: frozenset())

    def repair(me, servers):
        if me.is_tail and me.acknowledged < len(me.hist):
            me.confirm(-1)

    system = chain.cluster(3, server=chain.steps.server_with(repair), latency=10, disk=0)
    schedule = [at(200, "crash", node="n3"), at(210, "request", command="x=1", to="n1")]
    words = told(Lab(system, schedule=schedule, until=600))
    assert "n2 is now the tail" in words and "c1 receives the result" in words and "c1's read" not in words
