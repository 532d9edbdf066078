"""Three real brokers, started once: faults, and what they do to acknowledged messages."""

import contextlib
import re
import time
from pathlib import Path
from types import SimpleNamespace

import psutil
import pytest

from dslab.common.places import PACKAGE
from dslab.services import kafka as module
from dslab.services.kafka import ServiceError, kafka

SECONDS = 120
real = pytest.mark.needs("kafka")


@pytest.fixture(scope="module")
def cluster():
    pytest.importorskip("confluent_kafka")
    with kafka(3) as started:
        yield started


def acknowledged(cluster, topic, values):
    from confluent_kafka import Producer

    kept = []
    with Producer({"bootstrap.servers": cluster.bootstrap, "acks": "all", "enable.idempotence": True,
                   "log_level": 0}) as producer:
        for value in values:
            producer.produce(topic, value, partition=0, on_delivery=lambda error, m: error or kept.append(m.value()))
        producer.flush(SECONDS)
    return kept


def stored(cluster, topic, count):
    from confluent_kafka import Consumer, TopicPartition

    found, end = [], time.monotonic() + SECONDS
    with Consumer({"bootstrap.servers": cluster.bootstrap, "group.id": "none", "enable.auto.commit": False,
                   "log_level": 0}) as consumer:
        consumer.assign([TopicPartition(topic, 0, 0)])
        while len(found) < count and time.monotonic() < end:
            found += [one.value() for one in consumer.consume(count - len(found), 1) if not one.error()]
    return found


def processes_of(cluster):
    return [one for one in psutil.Process().children(recursive=True) if "kafka.Kafka" in one.cmdline()
            and Path(one.cwd()) == cluster._folder.resolve()]


@real
def test_three_brokers_fit_into_700_mb_and_listen_on_the_loopback_only(cluster):
    brokers = processes_of(cluster)
    listening = [one.laddr.ip for broker in brokers for one in broker.net_connections() if one.status == "LISTEN"]
    assert listening == ["127.0.0.1"] * 9 and sum(one.memory_info().rss for one in brokers) < 700e6


@real
def test_mistakes_are_told_in_a_sentence(cluster):
    cluster.create_topic("once")
    for call, words in [(lambda: cluster.create_topic("once"), "already exists"),
                        (lambda: cluster.create_topic("none", 0), "could not create the topic 'none'"),
                        (lambda: cluster.create_topic("far", [["b4"]]), "members are b1, b2, b3"),
                        (lambda: cluster.leader("twice"), "create it with `create_topic`"),
                        (lambda: cluster.leader("once", 1), "partitions 0 to 0")]:
        with pytest.raises(ServiceError, match=words):
            call()


@real
def test_the_log_on_a_disk_is_what_consumers_get(cluster):
    from confluent_kafka import Producer

    cluster.create_topic("disk", [["b1", "b2"]])
    with Producer({"bootstrap.servers": cluster.bootstrap, "transactional.id": "disk", "log_level": 0}) as producer:
        producer.init_transactions(SECONDS)
        for size, end in (1, "commit"), (70, "abort"), (20_000, "commit"):
            producer.begin_transaction()
            for key in None, "größe", "":
                producer.produce("disk", "x" * size, key, headers={"a": "b"})
            producer.flush(SECONDS)
            assert cluster.log("b1", "disk")[-1].state == "open"
            getattr(producer, f"{end}_transaction")(SECONDS)
    got = stored(cluster, "disk", 6)
    log = cluster.log("b2", "disk")
    assert [one.value.encode() for one in log if not one.state] == got and len(got[-1]) == 20_000
    assert [one.state for one in log] == [*3 * [""], "commit", *3 * ["aborted"], "abort", *3 * [""], "commit"]
    assert [one.key for one in log[:3]] == [None, "größe", ""] and cluster.log("b3", "disk") == []


@real
@pytest.mark.parametrize("codec", ["gzip", "snappy", "lz4", "zstd"])
def test_a_compressed_log_is_read_whoever_has_compressed_it(cluster, codec):
    from confluent_kafka import Producer

    cluster.create_topic(codec, [["b1"]], {"compression.type": codec})
    for own in codec, "none":
        with Producer({"bootstrap.servers": cluster.bootstrap, "compression.type": own, "log_level": 0}) as producer:
            producer.produce(codec, "x" * 100_000, b"\xc8")
            producer.flush(SECONDS)
    assert [(one.key, one.value) for one in cluster.log("b1", codec)] == 2 * [("\\xc8", "x" * 100_000)]


@real
def test_a_topic_grows_and_goes(cluster):
    cluster.create_topic("grows")
    cluster.add_partition("grows", ["b3", "b1", "b2"])
    assert [cluster.leader("grows", 1), len(cluster.partitions("grows"))] == ["b3", 2]
    cluster.delete_topics(["grows"])
    with pytest.raises(ServiceError, match="could not delete grows"):
        cluster.delete_topics(["grows"])


@pytest.mark.landing
@real
def test_what_is_acknowledged_survives_a_paused_leader(cluster):
    values = [b"%d" % number for number in range(200)]
    cluster.create_topic("kept", [["b2", "b3", "b1"]])
    assert cluster.partitions("kept")[0].replicas == ("b2", "b3", "b1")
    assert acknowledged(cluster, "kept", values) == values
    cluster.pause(first := cluster.leader("kept"))
    assert cluster.leader("kept") != first and first not in cluster.partitions("kept")[0].in_sync
    cluster.crash(first)
    assert stored(cluster, "kept", len(values)) == values
    cluster.restart(first)
    assert repr(cluster).endswith("b1 up, b2 up, b3 up>")


@real
def test_no_broker_reaches_another_around_the_relays(cluster):
    cluster.create_topic("relayed", 3)
    assert acknowledged(cluster, "relayed", [b"tea"]) == [b"tea"]
    ends = {(end.laddr, end.raddr) for broker in processes_of(cluster) for end in broker.net_connections() if end.raddr}
    assert len(ends) >= 8 and not [(here, there) for here, there in ends if (there, here) in ends]


@real
def test_a_leader_that_is_cut_off_keeps_its_own_view_and_gets_nothing_new(cluster):
    """After an upgrade of Kafka, this also shows whether a client id still names the broker that calls."""
    cluster.create_topic("cut", [["b1", "b2", "b3"]])
    cluster.wait_until_in_sync()
    old = cluster.leader("cut")
    cluster.partition([[old]])
    try:
        new = cluster.leader("cut")
        views = [cluster.known_to(old) for _ in range(20)]
        assert new != old and {view.topics["cut"][0].leader for view in views if view} == {old}
        assert acknowledged(SimpleNamespace(bootstrap=cluster.address(new)), "cut", [b"tea"]) == [b"tea"]
        assert cluster.log(old, "cut") == [] and cluster.controller(new) != old
        cluster.partition([["b1"], ["b2"]])
        with pytest.raises(ServiceError, match="heal it"):
            cluster.leader("cut")
    finally:
        cluster.heal()
    cluster.wait_until_in_sync()
    assert [entry.value for entry in cluster.log(old, "cut")] == ["tea"]


@real
def test_the_example_of_the_manual_runs(cluster, monkeypatch):
    monkeypatch.setattr(module, "kafka", lambda _: contextlib.nullcontext(cluster))
    manual = (PACKAGE / "docs" / "real-services.md").read_text("utf-8")
    exec(re.findall(r"```python\n(.*?)```", manual, re.DOTALL)[1], {})
    assert len(cluster.crashed) == 1 and stored(cluster, "orders", 1) == [b"one book"]
