"""The checks of the exercises, on the stand-in where that can tell. The notebook's own tests use the real Kafka."""

import re
import socket
from contextlib import closing

import psutil
import pytest

import dslab
from dslab import CheckFailed
from dslab.grading.student_process.session import Session
from dslab.lessons.clusters.wrong import WrongError
from dslab.lessons.kafka import keys, orders, waiting, words
from dslab.lessons.kafka.life import Crash
from dslab.lessons.kafka.replay.moments import read_recording
from dslab.lessons.kafka.stage import Stage
from dslab.lessons.kafka.trial import Trial
from dslab.sandbox import confinement
from dslab.services.confined import MachineError
from dslab.services.kafka import standin
from tests.lessons.kafka.applications import FAILS, SOURCE, answers
from tests.lessons.replays import headlines
from tests.places import INPUTS

pytestmark = pytest.mark.slow

pytest.importorskip("confluent_kafka")


@pytest.fixture(autouse=True)
def _on_the_standin(monkeypatch):
    monkeypatch.setenv("DSLAB_KAFKA", "none")


@pytest.fixture
def stage():
    with standin() as cluster, closing(Stage(cluster)) as made:
        yield made


def defined(text):
    exec(text, names := {"__name__": "__main__"})
    return names


def function(text):
    return defined(text)[re.findall(r"^def (\w+)", text, re.MULTILINE)[-1]]


def given(name):
    return (INPUTS / "answers" / f"{name}.py").read_text("utf-8")


def verdict(answer, trial):
    """What the check finds wrong; empty if it finds nothing."""
    try:
        (dslab.judge_count if answer.__code__.co_argcount == 2 else dslab.judge_stream)("task", answer, trial)
    except CheckFailed as failed:
        return " ".join(str(failed).split())
    return ""


def test_each_misconception_is_met_and_each_mutant_has_its_points():
    mutants = SOURCE.tagged("mutant")
    assert {f"L{number}" for number in range(6, 11)} == {cell.keys.get("catalogue") for cell in mutants} - {None}
    assert sum(map(len, FAILS.values())) == len(mutants) and len(FAILS["survive-a-broker"]) >= 10


@pytest.mark.parametrize("seed", range(10))
def test_every_day_can_be_keyed_and_tells_customers_from_orders(seed):
    keys.judge_key("key", function(answers()["choose-a-key-right-or"][1]), seed=seed)
    with pytest.raises(CheckFailed, match="same customer"):
        keys.judge_key("key", lambda event: str(event["order"] or event["customer"]), seed=seed)


# ---- verdicts


@pytest.mark.parametrize("name", [
    "count-once-right-own-consumer-that-stores-offsets", "count-once-right-poll-without-a-timeout",
    "survive-a-broker-right-new-protocol-and-serializers",
    "count-once-right-a-mark-for-each-and-no-end", "count-once-right-all-at-once",
    "survive-a-broker-right-one-transaction", "survive-a-broker-right-as-at-work",
])
def test_a_right_answer_in_another_style_is_right(name):
    assert not verdict(function(answers()[name][1]), "plain")


@pytest.mark.parametrize(("name", "trial"), [
    ("count-once-mutant-idle-steps", "twice"), ("survive-a-broker-mutant-needs-all-copies", "broker"),
    ("count-once-mutant-last-order", "twice"), ("survive-a-broker-mutant-new-id", "crash"),
    ("survive-a-broker-mutant-idle-steps", "crash"),
    ("survive-a-broker-mutant-reads-aborted", "crash"),
])
def test_the_standin_gives_the_verdict_of_real_brokers(name, trial, monkeypatch):
    monkeypatch.setattr(words, "_SLOW", Crash("before"))  # none of these has a timer to wait for
    (cell,) = [one for one in SOURCE.tagged("mutant") if one.name == name]
    assert cell.keys["property"] in verdict(function(cell.text), trial)


def test_the_librarys_own_consumer_cannot_hide_that_it_commits_by_itself(monkeypatch):
    monkeypatch.setattr(words, "_SLOW", Crash("before", seconds=1))
    text = answers()["survive-a-broker-mutant-saves-by-itself"][1].replace(
        "kafka.Consumer({", 'cimpl.Consumer({"bootstrap.servers": kafka.bootstrap, "auto.commit.interval.ms": 500, ')
    assert "commits by itself" in verdict(function(f"from confluent_kafka import cimpl\n{text}"), "crash")


@pytest.mark.parametrize(("name", "words"), [
    ("k4-consume-in-batches", ""), ("k4-delivery-callback", ""), ("k4-on-assign", ""), ("k4-real-topicpartition", ""),
    ("k4-for-message-in-consumer", "call `poll`"), ("k4-store-offsets", "this lab's ready-made consumer"),
])
def test_a_reported_answer_is_right_or_is_told_why_not(name, words):
    said = verdict(function(given(name)), "plain")
    assert words in said and bool(said) == bool(words)


@pytest.mark.parametrize("answer", [
    "explicit_offsets", "batches", "offsets_in_the_database",
    'word_count(topic={"cleanup.policy": "compact"}, producer_settings={"client.id": "wc"}, '
    'consumer_settings={"session.timeout.ms": 10000}, produce={"on_delivery": lambda error, message: None})',
], ids=lambda text: text.partition("(")[0])
def test_an_answer_after_the_librarys_manual_is_right(answer):
    assert not verdict(eval(answer, defined(given("labs"))), "plain")


def test_counts_that_are_read_before_init_transactions_are_stale(monkeypatch):
    monkeypatch.setattr(words, "_SLOW", Crash("before"))
    assert "before `init_transactions`" in verdict(defined(given("labs"))["word_count"](read_first=True), "crash")


@pytest.mark.needs("kafka")
def test_an_unclean_election_among_two_replicas_loses_acknowledged_counts(monkeypatch):
    monkeypatch.delenv("DSLAB_KAFKA")
    answer = defined(given("labs"))["word_count"](2, {"min.insync.replicas": 1, "unclean.leader.election.enable": True})
    assert "The new leader is missing counts" in verdict(answer, "broker")


def test_a_bare_commit_does_not_take_the_offset_of_the_next_message(stage):
    answer = function("def answer(consumer, db):\n    consumer.poll(1)\n"
                      "    db.put({'next': max(one.offset for one in consumer.commit())})")
    trial = Trial(stage, answer, "orders", 2, has_database=True)
    trial.feed([(1, None, "tea"), (1, None, "jam")])
    trial.live()
    assert trial.database == {"next": 1} and stage.topic("orders")[1].saved == {"shop": 1}


def test_a_timeout_that_is_far_too_short_loses_no_message():
    stops_at_none = answers()["count-once-reference"][1].replace("continue", "return")
    assert not verdict(function(stops_at_none.replace("poll(1.0)", "poll(0)")), "plain")


@pytest.mark.parametrize(("body", "words"), [
    ("pass", "Under which name"), ("while True: pass", "computing, sleeping or waiting"),
    ("while True: db.get('a')", "1000 calls"), ("__import__('os')._exit(0)", "process has exited"),
    ("db.put({consumer.poll().value(): 1})", ".decode()"),
    ("while True: consumer.poll(1).value()", "Which value is None"),
    ("db._call('put', [], 2)", "cannot be called with"),
    ("p = Producer(BROKERS); p.produce('orders', 'tea'); p.flush()", "only reads from 'orders'"),
    ("a = AdminClient(BROKERS); a.delete_topics(['orders'])['orders'].result()", "does not support that library call"),
    ("p = Producer(BROKERS); p.produce('orders', 'x' * 200_000); p.flush()", "more than 100 kB"),
    ("a = AdminClient(BROKERS); a.create_topics([NewTopic('big', 1, 1)])['big'].result(); "
     "p = Producer(BROKERS | {'compression.type': 'zstd'}); p.produce('big', 'x' * 900_000); p.flush()",
     "100000 bytes"),
])
def test_an_odd_answer_is_told_what_happened(body, words, monkeypatch):
    if words.startswith("computing"):
        monkeypatch.setattr(waiting, "PATIENCE", 0.5)
    assert words in verdict(function(
        "from confluent_kafka import Producer\nfrom confluent_kafka.admin import AdminClient, NewTopic\n"
        f"def answer(consumer, db):\n    BROKERS = {{'bootstrap.servers': consumer.bootstrap}}\n    {body}"), "plain")


def test_a_client_without_the_brokers_address_is_asked_for_it(monkeypatch):
    monkeypatch.setattr(waiting, "PATIENCE", 0.5)
    body = "__import__('confluent_kafka').Producer({'transactional.id': 't'}).init_transactions()"
    assert "kafka.bootstrap" in verdict(function(f"def answer(kafka):\n    {body}"), "plain")


def test_a_check_that_waits_too_long_says_too_busy_and_gives_no_verdict(monkeypatch):
    monkeypatch.setattr(waiting, "LONGEST", 0)
    with pytest.raises(MachineError, match="too busy; your function was kept waiting for"):
        verdict(function(answers()["count-once-reference"][1]), "plain")


def test_the_run_of_a_failed_check_has_its_reads_sends_and_commits_and_no_process_stays(stage):
    before = psutil.Process().children()
    trial = Trial(stage, function(answers()["survive-a-broker-mutant-saves-last"][1]), "lines", 2, has_database=False)
    with pytest.raises(WrongError, match="final count"):
        words.crash(trial)
    kinds = {one.kind for one in read_recording(stage.trace()).moments}
    assert kinds >= {"read", "begin", "send", "confirm", "commit", "save", "crash", "restart"}
    assert any(headline.endswith("restarts") for headline in headlines(dslab.show_recording(stage.trace())))
    assert psutil.Process().children() == before


def test_no_points_come_from_the_standin(monkeypatch):
    monkeypatch.setenv("DSLAB_GRADING", "1")
    with pytest.raises(MachineError, match="switched off"):
        dslab.judge_stream("words", function(answers()["survive-a-broker-reference"][1]), "broker")


# ---- in the sandbox

TRIES = """
import socket

def count_orders(consumer, db):
    door = int(consumer.bootstrap.rpartition(":")[2])
    for name, attempt in {{
        "door": lambda one: one.connect(("127.0.0.1", door)),
        "listener": lambda one: one.connect(("127.0.0.1", {listener})),
        "fast open": lambda one: one.sendmsg([b"x"], [], socket.MSG_FASTOPEN, ("127.0.0.1", {listener})),
        "broker": lambda one: one.connect(("127.0.0.1", {broker})),
        "own port": lambda one: one.bind(("127.0.0.1", 0)),
        "datagram": lambda _: socket.socket(type=socket.SOCK_DGRAM),
        "local socket": lambda _: socket.socket(socket.AF_UNIX),
    }}.items():
        try:
            attempt(socket.socket())
            db.put({{name: 1}})
        except OSError:
            db.put({{name: 0}})
"""


@pytest.fixture
def sandboxed():
    if missing := [layer for layer in confinement.probe() if not layer.works]:
        pytest.skip(f"{missing[0].name}: {missing[0].why}")
    session = Session()

    def load(text):
        session.open(imports=["import socket"])
        session.answer("answer", text, names=["count_orders"])
        session.check("check")
        return session.names["count_orders"]

    yield load
    session.end()
    session.names.pop("count_orders", None)


@pytest.mark.landing
def test_in_the_grader_an_answer_reaches_its_doors_and_nothing_else(stage, sandboxed):
    with socket.create_server(("127.0.0.1", 0)) as outside:
        text = TRIES.format(listener=outside.getsockname()[1], broker=stage.bootstrap.rpartition(":")[2])
        trial = Trial(stage, sandboxed(text), "orders", 2, has_database=True)
        trial.live()
        assert len(trial.database) == 7 and [name for name, reached in trial.database.items() if reached] == ["door"]
        outside.setblocking(False)
        with pytest.raises(BlockingIOError):
            outside.accept()


@pytest.mark.landing
def test_without_a_network_of_its_own_an_answer_gets_no_doors_and_no_mark(stage, sandboxed, monkeypatch):
    monkeypatch.setenv("DSLAB_GRADING_LAYERS", "seccomp,no_new_privs")
    trial = Trial(stage, sandboxed(answers()["count-once-reference"][1]), "orders", 2, has_database=True)
    with pytest.raises(MachineError, match="network namespace"):
        orders.plain(trial)
