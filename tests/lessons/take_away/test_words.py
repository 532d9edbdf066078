"""Lab 7's program, against a broker that delays a new group and waits for a silent member as Kafka does by default."""

import ast
import time

import pytest

from dslab.services.kafka import kafka, processes
from tests.lessons.kafka.applications import RIGHT
from tests.lessons.lab_answers import edited
from tests.lessons.take_away.programs import PATIENCE, Lesson, press_ctrl_c

pytestmark = [pytest.mark.slow, pytest.mark.needs("kafka")]
admin = pytest.importorskip("confluent_kafka.admin")

LESSON = Lesson("07_lab_kafka/the-broker-that-crashed/lesson.py")
# Like most students' answers, it relies on the set-up cell for KafkaException.
WITH_THE_LABS_CLIENTS = """
def count_words(kafka):
    kafka.create_topic("counts", 3, {"min.insync.replicas": 2})
    producer = kafka.Producer({"transactional.id": "counter"})
    producer.init_transactions()
    counts = {message.key(): int(message.value()) for message in kafka.read_all("counts")}
    consumer = kafka.Consumer({"group.id": "counter", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe(["lines"])
    while True:
        for line in consumer.consume(10, 1.0):
            if line.error():
                raise KafkaException(line.error())
            producer.begin_transaction()
            for word in line.value().split():
                counts[word] = counts.get(word, 0) + 1
                producer.produce("counts", str(counts[word]), word)
            offset = kafka.TopicPartition("lines", line.partition(), line.offset() + 1)
            producer.send_offsets_to_transaction([offset], consumer.consumer_group_metadata())
            producer.commit_transaction()
"""
ANSWERS = {"model": LESSON.model, "helpers": WITH_THE_LABS_CLIENTS, "library": RIGHT["survive-a-broker"]["as-at-work"]}


@pytest.fixture
def cluster(monkeypatch):
    for setting in [name for name in processes._SETTINGS if name.endswith(".ms") or name.startswith("auto.")]:
        monkeypatch.delitem(processes._SETTINGS, setting)
    with kafka(1) as started:
        yield started


def commands(terminal, cluster):
    return [command.replace("127.0.0.1:9092", cluster.bootstrap) for command in terminal.commands]


@pytest.mark.parametrize("style", ANSWERS)
def test_two_runs_count_each_word_once_and_leave_their_group(tmp_path, cluster, style):
    # One answer creates its topic with AdminClient, so nothing lowers its replication factor for a single broker.
    answer = ANSWERS[style].replace('NewTopic("counts", 1, 3', 'NewTopic("counts", 1, 1')
    terminal = LESSON.write(tmp_path, "from dslab.services.kafka import kafka", answer)
    count, send, show = commands(terminal, cluster)
    client = admin.AdminClient({"bootstrap.servers": cluster.bootstrap})
    for run, last_word in enumerate(["hen", "owl"], 1):
        assert terminal.run(send, f"fox fox\n\nred {last_word}\n").split() == ["acknowledged"] * 3
        with terminal.start(count) as counter:
            deadline = time.monotonic() + PATIENCE
            while last_word not in (counts := ast.literal_eval(terminal.run(show))):
                assert counter.poll() is None
                assert time.monotonic() < deadline
            assert press_ctrl_c(counter) == 0
        assert counts == {"fox": 2 * run, "red": run, "hen": 1, last_word: 1}
        assert [group.state.name for group in client.list_consumer_groups().result().valid] == ["EMPTY"]
    on_disk = cluster.log(cluster.leader("counts"), "counts")
    assert [entry.value for entry in on_disk if entry.key == "fox"] == ["1", "2", "3", "4"]


def test_an_answer_that_stops_at_the_first_timeout_is_told_so(tmp_path, cluster):
    terminal = LESSON.write(tmp_path, edited(LESSON.model, {"continue": "return"}))
    with terminal.start(f"{commands(terminal, cluster)[0]} 2>&1") as counter:
        assert "Keep polling" in counter.communicate(timeout=PATIENCE)[0]
    assert counter.returncode == 1
