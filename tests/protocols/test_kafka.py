"""Kafka's model is safe with safe settings, loses what Kafka loses otherwise, and its scenes forgive a late click.

`python -m tests.faults.right_protocols kafka` searches 1,000 runs with safe settings.
`python -m tests.faults.kafka_lost_disk` makes 1,000 runs with one lost disk.
"""

from contextlib import closing

import pytest

from dslab import DslabError, Lab, at, check_trace, find_failure, kafka, simulate
from dslab.protocols.kafka import cases
from dslab.protocols.kafka.metadata import Group, Partition, Topic
from dslab.view.sentences.brokers import Brokers
from tests.faults import kafka_lost_disk
from tests.faults.sweep import judge
from tests.protocols.kafka_outcomes import outcome_of

TWO_REPLICAS = {"replication_factor": 2, "min_in_sync": 1}
SHOP = {"partitions": 2, "consumers": 2, "gap": 800}
any_moment = pytest.mark.parametrize("click", [800, 1500, 3100])


def play(orders, *actions, after=3000, **settings):
    """Returns the outcome, and the names of the broken properties."""
    until = max(action["at"] for action in [*orders, *actions]) + after
    trace = simulate(kafka.cluster(**settings), seed=1, schedule=[*orders, *actions], until=until)
    return outcome_of(trace), {verdict.name for verdict in check_trace(trace) if verdict.status == "violated"}


def test_keys_go_where_the_lesson_sees_them_on_real_brokers():
    assert [kafka.producer.partition_of(key, 3) for key in ("ann", "ida", "lea")] == [0, 1, 2]
    assert kafka.producer.partition_of("ann", 4) == 3


def test_a_request_needs_no_client_and_goes_to_the_leader():
    assert play([at(0, "request", command="tea", to="b3")], after=100)[0].acknowledged == ["tea"]


@pytest.mark.parametrize("wrong", [{"acks": 0}, {"min_in_sync": 4}, {"partitions": "2"}, {"commit": "never"}])
def test_a_wrong_setting_is_named(wrong):
    with pytest.raises(DslabError, match=f"{next(iter(wrong))} must be"):
        kafka.cluster(**wrong)


def test_only_a_replica_that_dropped_out_below_the_minimum_stays_eligible():
    brokers = ["b1", "b2", "b3"]
    partition = Partition(brokers, brokers, "b1", "b1")
    topic = Topic([partition], 2, False, dict.fromkeys(brokers, 1))
    for broker in ("b2", "b3", "b1"):
        topic.fence(broker)
    topic.register("b2", 1)
    assert partition.leader == ""
    topic.register("b3", 1)
    topic.alter(0, 0, ["b1"])  # the deposed leader's late request
    assert (partition.leader, partition.in_sync) == ("b3", ["b3"])


def test_a_commit_of_an_earlier_generation_is_refused():
    group = Group(["c1"], {0: 0})
    group.expel("c1")
    group.join("c1", 2)
    group.commit("c1", 1, 0, 5)
    assert (group.share_of("c1"), group.committed) == ([0], {0: 0})


@pytest.mark.slow
class TestScenes:
    @any_moment
    def test_a_backlog_is_read_in_order_only_within_each_partition(self, click):
        away = at(200, "pause", node="c1"), at(click + 400, "resume", node="c1")
        outcome, broken = play(cases.SIX_ORDERS, *away, partitions=3, consumers=1)
        assert (outcome.shipped, broken) == (list("362514"), set())
        for partitioner, expected in ("key", set()), ("round robin", {"keys_stay_in_order"}):
            assert play(cases.PAIRS, *away, partitions=3, consumers=1, partitioner=partitioner)[1] == expected

    @any_moment
    def test_a_consumers_crash_repeats_or_skips_one_order(self, click):
        crash = at(click, "crash", node="c2")
        outcome, broken = play(cases.BACKLOG, crash, **SHOP)
        assert (len(outcome.repeated), broken) == (1, set())
        outcome, broken = play(cases.BACKLOG, crash, **SHOP, commit="before", after=4000)
        assert (outcome.repeated, broken) == ([], {"none_is_skipped"})

    @any_moment
    @pytest.mark.parametrize("acks", [1, "all"])
    def test_a_cut_off_leader_loses_what_it_acknowledged_alone(self, click, acks):
        cut = at(click, "partition", groups=[["b1"]]), at(click + 1200, "heal")
        outcome, broken = play(cases.STEADY_ORDERS, *cut, acks=acks)
        assert bool(outcome.lost) == bool(broken) == (acks == 1)
        assert outcome.agree and len(outcome.acknowledged) == len(cases.STEADY_ORDERS)

    @any_moment
    @pytest.mark.parametrize("unclean", [False, True])
    def test_a_stale_replica_leads_only_after_an_unclean_election(self, click, unclean):
        faults = at(click, "crash", node="b2"), at(click + 1000, "crash", node="b1"), at(5000, "restart", node="b2")
        outcome, _ = play(cases.STEADY_ORDERS, *faults, **TWO_REPLICAS, unclean=unclean)
        assert (outcome.leaders[0], bool(outcome.lost)) == ("b2" if unclean else "", unclean)

    def test_nothing_is_acknowledged_below_the_minimum_or_without_the_controllers(self):
        b2, b3 = (at(800, "crash", node=name) for name in ("b2", "b3"))
        assert play(cases.STEADY_ORDERS, b2, replication_factor=2)[0].acknowledged == ["1", "2"]
        assert play(cases.STEADY_ORDERS, b2, b3, min_in_sync=1)[0].acknowledged == ["1", "2"]

    @pytest.mark.parametrize("broker", ["b1", "b2", "b3"])
    def test_any_one_broker_may_stay_down(self, broker):
        outcome, broken = play(cases.STEADY_ORDERS, at(800, "crash", node=broker), consumers=1)
        assert (outcome.shipped, broken) == ([order["command"] for order in cases.STEADY_ORDERS], set())

    @pytest.mark.parametrize(("idempotence", "stored"), [(False, ["1", "1"]), (True, ["1"])])
    def test_only_idempotence_recognises_a_retry(self, idempotence, stored):
        lost_reply = at(0, "drop_next", source="b1", target="p1")
        assert play(cases.orders(1, every=1), lost_reply, idempotence=idempotence)[0].logs[0] == stored


@pytest.mark.slow
def test_followers_stay_in_sync_although_the_log_grows_between_any_two_fetches():
    orders = [at(0, "request", command=str(number), client=f"p{number % 3 + 1}") for number in range(120)]
    trace = simulate(kafka.cluster(acks=1, clients=3), seed=1, schedule=orders, until=1000)
    assert "AlterPartition" not in {m.type for m in trace.messages}


@pytest.mark.parametrize("number", range(12))
def test_safe_settings_survive_one_restart_without_disk(number):
    assert kafka_lost_disk.failures(number) == []


def test_a_broker_that_crashes_again_before_it_has_registered_its_new_disk_still_catches_up():
    earlier = at(100, "crash", node="b1"), at(200, "restart", node="b1")  # so the controllers' log is not empty
    wiped = at(1500, "crash", node="b1"), at(1510, "restart", node="b1", disk=False)
    again = at(1520, "crash", node="b1"), at(1530, "restart", node="b1")
    outcome, broken = play(cases.orders(4, every=450), *earlier, *wiped, *again)
    assert (outcome.logs[0], outcome.agree, broken) == (list("1234"), True, set())


def test_a_lost_disk_loses_what_no_other_broker_has():
    wiped = at(800, "crash", node="b1"), at(900, "restart", node="b1", disk=False)
    outcome, broken = play(cases.orders(2, every=100), *wiped, replication_factor=1)
    assert outcome.lost == ["1", "2"] and "acknowledged_are_kept" in broken


class WaitsForNobody(kafka.Broker):
    def replicated(self, partition):
        return len(self.logs[partition])


class TruncatesToItsMark(kafka.Broker):
    def begin_epoch(self, partition, replicas):
        self.logs[partition] = self.logs.get(partition, [])[: self.high_water.get(partition, 0)]
        super().begin_epoch(partition, replicas)


class NeverTruncates(kafka.Broker):
    def on_diverged(self, sender, m):
        pass


@pytest.mark.slow
@pytest.mark.parametrize(
    ("settings", "broken"),
    [
        ({"acks": 1}, "acknowledged_are_kept"),
        ({**TWO_REPLICAS, "unclean": True}, "acknowledged_are_kept"),
        ({"server": WaitsForNobody}, "acknowledged_are_kept"),
        ({"server": TruncatesToItsMark}, "readable_orders_stay"),
        ({"server": NeverTruncates}, "all_catch_up"),
    ],
)
def test_a_search_finds_unsafe_settings_and_planted_bugs(settings, broken):
    assert find_failure(kafka.cluster(**settings), shorten=False, progress=False).verdict.name == broken


@pytest.mark.slow
def test_a_search_finds_the_repeated_work_after_a_consumers_crash():
    system = kafka.cluster(**SHOP).expecting(kafka.properties.shipped_once)
    found = find_failure(system, kinds=["request", "crash", "restart"], progress=False)
    assert found.verdict.name == "shipped_once"
    assert any(action["do"] == "crash" and action["node"].startswith("c") for action in found.case.schedule)


@pytest.mark.slow
def test_the_oracle_notices_a_teller_that_takes_an_acknowledgement_for_a_copy(monkeypatch):
    def false_sentences():
        with closing(Lab(kafka.cluster(acks=1), schedule=cases.CUT_OFF_LEADER.schedule, until=2000)) as lab:
            return list(judge("test/kafka", lab, lab._tree[lab.branch]))

    assert false_sentences() == []
    monkeypatch.setattr(Brokers, "_order_at", lambda self, broker, partition, offset: ("p1", offset + 1))
    assert false_sentences()
