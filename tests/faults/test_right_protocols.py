"""The right protocols pass a search, and the progress that their offers declare catches planted stalls."""

import pytest

from dslab import Case, at, find_failure, simulate
from dslab.protocols import causal_delivery, chord, crdt, echo, pbft, raft, ring, spanner, total_order
from dslab.protocols.offers import names, offer, offer_of
from dslab.protocols.quorum import abd

from .right_protocols import NAMES, search

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("name", NAMES)
def test_a_right_protocol_passes(name):
    found = search(name, 4)
    assert found.passed, found.text


@pytest.mark.parametrize("name", names())
def test_every_variant_leads_back_to_its_offer(name):
    offered = offer(name)
    for variant in (None, *offered.variants):
        assert offer_of(offered.system(offered.sizes[1], variant)) is offered, variant


def test_other_protocols_have_no_offer():
    assert offer_of(echo.cluster()) is None
    assert offer_of(spanner.database()) is None


@pytest.mark.parametrize("kind", crdt.REPLICAS)
def test_each_data_type_gets_updates_that_it_knows(kind):
    """Its goal "All have heard all" needs an update that was not refused."""
    found = find_failure(crdt.cluster(2, crdt=kind), runs=2)
    assert found.passed, found.text


def without(server, method):
    return type("Stalling", (server,), {method: lambda self, *arguments: None})


@pytest.mark.parametrize(
    ("system", "goal"),
    [
        (raft.cluster(3, server=without(raft.Server, "on_vote")), "somebody_leads"),
        (ring.cluster(3, server=without(ring.Server, "answer")), "election_ends"),
        (total_order.cluster(server=without(total_order.Server, "acknowledge")), "all_delivered"),
        (causal_delivery.group(peer=without(causal_delivery.Peer, "on_line")), "all_delivered"),
        (crdt.cluster(server=without(crdt.GCounterReplica, "on_state")), "updates_arrive"),
        (abd.cluster(server=without(abd.Server, "again")), "operations_finish"),
    ],
)
def test_a_subclass_that_stalls_misses_the_goal_of_its_offer(system, goal):
    found = find_failure(system, runs=30, shorten=False)
    assert (found.result, found.verdict.name) == ("violated", goal)


@pytest.mark.parametrize(("name", "fault"), [("ring", "crash"), ("ring", "loss"), ("total_order", "crash")])
def test_no_progress_is_demanded_under_a_fault_that_the_notes_rule_out(name, fault):
    found = find_failure(offer(name).system(3), runs=15, until=500, kinds=["request", fault])
    assert found.passed and found.excused, found.text


def test_a_lost_message_excuses_only_the_stall_that_it_causes():
    case = Case("cut", "", [at(0, "partition", groups=[["Ben"]]), at(2_000, "heal")], until=8_000)
    assert find_failure(causal_delivery.group(), runs=0, cases=[case]).excused == 1
    deaf = causal_delivery.group(peer=without(causal_delivery.Peer, "on_line"))
    assert find_failure(deaf, runs=0, cases=[case], shorten=False).result == "violated"


def test_crashes_of_servers_that_are_down_do_not_spoil_an_excuse():
    crashes = [at(time, "crash", node=node) for time in (500, 510) for node in ("n2", "n3", "n4")]
    system = chord.cluster(6, bits=6, positions=(1, 11, 21, 31, 41, 51), list_length=1, period=250)
    writes = [at(0, "request", command=f"key{number}=1") for number in range(7, 10)]
    assert find_failure(system, runs=0, cases=[Case("twice", "", writes + crashes, until=4_000)]).excused == 1


def test_pbft_recovers_from_a_full_log_whose_checkpoints_were_lost():
    """Replicas forget checkpoint messages in a restart, their own too. With n1 down, a quorum needs all three."""

    class Forgetful(pbft.Replica):
        def on_checkpoint(self, sender, m):
            if self.now > 1_000:
                super().on_checkpoint(sender, m)

    schedule = [at(0, "request", command=f"x={number}") for number in range(8)]
    schedule += [at(900, verb, node=node) for node in ("n2", "n3", "n4") for verb in ("crash", "restart")]
    schedule += [at(950, "crash", node="n1"), at(1_100, "request", command="x")]
    trace = simulate(pbft.cluster(4, server=Forgetful), seed=1, schedule=schedule, until=5_000)
    assert trace.history[8]["result"] == "7"


def test_a_pbft_replica_that_only_joins_view_changes_asks_again_for_a_lost_state():
    """The timer of n4 never ends. With n1 down, no checkpoint becomes stable until n4 has the state."""

    class Patient(pbft.Replica):
        def on_view_change_timeout(self):
            if self.id != "n4":
                super().on_view_change_timeout()

        def on_snapshot(self, sender, m):
            if self.view > 1:
                super().on_snapshot(sender, m)

    schedule = [at(0, "partition", groups=[["n4"]])]
    schedule += [at(0, "request", command=f"x={number}", to="n1") for number in range(4)]
    schedule += [at(900, "heal"), at(900, "crash", node="n1")]
    schedule += [at(1_000, "request", command=f"x={number}") for number in range(4, 13)]
    trace = simulate(pbft.cluster(4, server=Patient), seed=1, schedule=schedule, until=10_000)
    assert trace.history[12]["result"] == "12"
