"""What passes between a client and the brokers, also when it is no request at all."""

import random
import socket
from contextlib import closing, suppress

import pytest

from dslab.lessons.kafka import wire
from dslab.lessons.kafka.relay import Relay
from dslab.lessons.kafka.stage import Stage
from dslab.services.kafka import standin

NAMES = wire.Names("run.", "run.life.", lambda topic: f"run.{topic}")
REQUESTS = {
    "Produce": {"transactional_id": "t", "acks": -1, "topic_data": [("__consumer_offsets", [(0, b"batch")])]},
    "TxnOffsetCommit": {"transactional_id": "t", "group_id": "g", "topics": [("lines", [(1, 7, -1, "")])]},
    "JoinGroup": {"group_id": "g", "protocols": [("range", b"topics")]},
    "ConsumerGroupHeartbeat": {"group_id": "g", "subscribed_topic_names": ["lines"]},
    "FindCoordinator": {"key": "t", "key_type": 1},
}


def frame_of(kind):
    return bytes(wire.new_request(kind, **REQUESTS[kind]).request.encode(header=True, framed=True))


def test_every_name_gets_its_prefix_even_that_of_a_brokers_own_topic():
    got = {kind: wire.read_request(wire.to_broker(wire.read_request(frame_of(kind)), NAMES)) for kind in REQUESTS}
    assert [part[:2] for part in got["Produce"].parts()] == [("run.__consumer_offsets", 0)]
    assert (got["TxnOffsetCommit"].transaction, got["TxnOffsetCommit"].group) == ("run.t", "run.life.g")
    assert got["ConsumerGroupHeartbeat"].request.subscribed_topic_names == ["run.lines"]
    assert got["FindCoordinator"].request.key == "run.t"


@pytest.mark.parametrize("kind", REQUESTS)
def test_a_damaged_request_is_refused_or_can_be_passed_on(kind):
    rng, frame = random.Random(1), frame_of(kind)
    for _ in range(500):
        at = rng.randrange(4, len(frame))
        damage = rng.choice([b"", b"\0", b"\xff", b"\x7f\xff\xff\xff", b"\xff" * 9, rng.randbytes(2)])
        with suppress(wire.WireError):
            exchange = wire.read_request(frame[:at] + damage + frame[at + rng.choice([1, len(damage), 99]):])
            wire.to_broker(exchange, NAMES), list(exchange.parts()), exchange.group, exchange.transaction


@pytest.mark.parametrize(("data", "words"), [
    (b"\x16\x03\x01\x02\x00", "an encrypted one"), (b"\0\0\0\x02hi", "not a plain Kafka request"),
    (b"\0\0\0\x04\0\x14\0\x01", "DeleteTopics"), (b"\0\0\0\x04\0\x01\0\x10", "version 16 of the Fetch request"),
])
def test_the_relay_closes_a_connection_that_brings_something_else(data, words):
    pytest.importorskip("confluent_kafka")
    with standin() as cluster, closing(Relay(Stage(cluster))) as relay:
        host, _, port = relay.bootstrap.partition(":")
        with socket.create_connection((host, int(port))) as client:
            client.sendall(data)
            while not relay.refused:
                relay.pump(1)
            assert words in relay.refused and client.recv(1) == b""


def test_the_relay_of_a_lab_says_why_it_drops_a_connection(capsys):
    pytest.importorskip("confluent_kafka")
    with standin() as cluster, closing(Relay(Stage(cluster))) as relay:
        relay.start()
        host, _, port = relay.bootstrap.partition(":")
        with socket.create_connection((host, int(port))) as client:
            client.sendall(b"\0\0\0\x04\0\x14\0\x01")
            assert client.recv(1) == b""
    assert "does not forward a request of type DeleteTopics" in capsys.readouterr().err
