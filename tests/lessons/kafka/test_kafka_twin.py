"""Real brokers are partitioned, and a lab's faults are repeated on them, or refused before anything starts."""

import pytest

from dslab import DslabError, KafkaLab, Lab, at, check_trace, repeat_for_real
from dslab.lessons.kafka import current, twin
from dslab.lessons.kafka.moves import read_moves
from dslab.lessons.kafka.partition import Partition
from dslab.protocols import kafka
from dslab.services.kafka import Entry
from tests.faults.twin_kafka import draw, twin_of
from tests.lessons import replays
from tests.protocols.kafka_outcomes import outcome_of

real = pytest.mark.needs("kafka")
LOST = "Which of them are lost?"
CUT = at(300, "partition", groups=[["b1"]])


def order(ms, value):
    return at(ms, "request", command=str(value), client="p1")


@pytest.fixture(scope="module", autouse=True)
def _one_cluster():
    yield
    current.stop()


@pytest.mark.parametrize(
    ("settings", "action", "words"),
    [
        ({}, at(300, "pause", node="p1"), 'pause("p1", at=300)'),
        ({}, at(300, "lose_disk", node="b1"), "keep their disks"),
        ({"consumers": 1}, CUT, "consumers=0"),
        ({"nodes": 5}, CUT, "three brokers"),
        ({"partitions": 9}, CUT, "at most 8"),
        ({"acks": 1, "idempotence": True}, CUT, "idempotence only with"),
        ({}, CUT, "needs the real Kafka"),
    ],
)
def test_it_says_why_it_does_not_start(settings, action, words, monkeypatch, capsys):
    monkeypatch.setenv("DSLAB_KAFKA", "none")
    monkeypatch.setattr(twin, "KafkaLab", lambda **_: pytest.fail("a lab was started"))
    repeat_for_real(Lab(kafka.cluster(**settings), schedule=[action], until=400))
    assert words in capsys.readouterr().out


@pytest.mark.parametrize("number", range(5))
def test_the_table_says_of_the_model_what_the_model_says(number):
    made = twin_of(*draw(0, number))
    assert made.model_outcome()[LOST] == (", ".join(outcome_of(made.model).lost) or "none")


@pytest.mark.parametrize(
    ("schedule", "lost"),
    [
        ([order(100, 13), CUT, order(400, 13)], "13"),
        ([CUT, order(400, 13), at(2000, "heal"), order(3000, 13)], "13"),  # both are acknowledged at offset 0
        ([order(100, 13), order(200, 13), CUT], "none"),
    ],
)
def test_the_table_and_the_lab_tell_equal_orders_apart(schedule, lost):
    made = twin_of({"acks": 1}, schedule)
    is_broken = any(verdict.status == "violated" for verdict in check_trace(made.model))
    assert (made.model_outcome()[LOST], is_broken) == (lost, lost != "none")


def test_a_repeat_waits_for_the_second_of_two_equal_orders():
    _, second, cut, _ = read_moves(twin_of({"acks": 1}, [order(100, 13), order(200, 13), CUT]).model)
    assert len(cut.gained) == len(second.gained) == 4  # one acknowledgement and three copies


@pytest.mark.parametrize(
    ("schedule", "kinds"),
    [
        ([order(100, 1), order(290, 1), CUT], "order partition order"),
        ([order(200, 1), CUT], "order partition"),
        ([order(290, 1), CUT], "partition order"),
        ([CUT, at(2000, "heal"), order(2001, 1)], "partition order heal"),
        ([CUT, at(2000, "heal"), order(3000, 1)], "partition heal order"),
        ([at(0, "crash", node="b1"), at(50, "crash", node="b1")], "crash"),
    ],
)
def test_moves_come_in_the_order_in_which_they_take_effect(schedule, kinds):
    assert [move.kind for move in read_moves(twin_of({"acks": 1}, schedule).model)] == [*kinds.split(), "end"]


def test_of_two_orders_with_one_offset_the_deposed_leaders_is_lost_once_its_successor_is_known():
    partition = Partition("orders", 0, ["b1", "b2"], needs=1)
    logs = {"b1": [Entry(0, None, "tea")], "b2": [Entry(1, None, "jam")]}
    partition.compare(logs)
    partition.acknowledge("b1", 0, [(None, "tea")])
    partition.acknowledge("b2", 0, [(None, "jam")])
    partition.compare(logs)
    assert partition.lost == []
    partition.leader, partition.epoch = "b2", 1
    partition.compare(logs)
    assert partition.lost == [[0, None, "tea"]]


@real
def test_a_leader_that_is_cut_off_loses_the_same_orders_as_in_the_model(monkeypatch):
    """The producer is cut off with it, so that no timeout on a busy machine can lead it to the new leader."""
    monkeypatch.setattr(twin, "DEADLINE", 120)
    schedule = [order(50, 1), at(300, "partition", groups=[["b1", "p1"]]), order(400, 1), order(1800, 3)]
    made = twin_of({"acks": 1}, [*schedule, at(2000, "heal"), order(3500, 4)])
    comparison = made.compare()
    assert comparison.real[LOST] == comparison.model[LOST] == "1, 3"
    assert comparison.real["Which orders were acknowledged?"] == "1, 1, 3, 4"
    judges = replays.broken_by_judge(made, comparison)
    assert judges == {judge: {"Acknowledged orders are kept"} for judge in judges}
    assert replays.faults(comparison.trace) == replays.faults(made.model)


@real
def test_a_model_with_a_planted_fault_does_not_change_the_real_outcome(monkeypatch):
    monkeypatch.setattr(twin, "DEADLINE", 1)
    monkeypatch.setattr(twin, "_TIMERS_SECONDS", 1)
    made = twin_of({"acks": 1}, [at(10, "partition", groups=[["b1", "p1"]]), order(50, 1)])
    made.system.options["acks"] = "all"  # so the model has acknowledged too early
    comparison = made.compare()
    assert (comparison.model[LOST], comparison.real[LOST]) == ("1", "none")
    assert "order 1 is acknowledged in the model, but not on the real brokers" in comparison.departures[0]


@real
def test_an_interruption_leaves_no_cut_and_no_pause():
    def interrupt(words):
        if "sends order" in words:
            raise KeyboardInterrupt

    faults = [at(100, "crash", node="p1"), at(200, "restart", node="p1"), CUT, at(310, "pause", node="b2")]
    with pytest.raises(KeyboardInterrupt):
        twin_of({}, [*faults, order(320, 1)]).compare(interrupt)
    assert current._running.majority == ["b1", "b2", "b3"]


@real
def test_a_client_that_is_cut_off_reaches_nobody_while_another_does(capsys):
    with KafkaLab(chart=False) as lab:
        lab.create_topic("orders")
        p1, p2 = (lab.producer(name, {"enable.idempotence": True}) for name in ("p1", "p2"))
        with pytest.raises(DslabError, match="choose from b1, b2, b3, p1, p2"):
            lab.cut_off("p3")
        p1.produce("orders", "1")
        assert p1.flush(120) == 0
        lab.cut_off("p1")
        p1.produce("orders", "2")
        p2.produce("orders", "3")
        assert p2.flush(120) == 0 and p1.flush(0) == 1
        lab.heal()
        assert p1.flush(120) == 0
        lab.print_topic("orders")
    assert capsys.readouterr().out.endswith("Stored: 1 3 2\nLost: nothing\n")
