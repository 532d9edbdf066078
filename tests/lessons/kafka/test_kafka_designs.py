"""The designs that lab 7 warns of fail, and right ones in other styles pass, on Kafka and its stand-in alike."""

import pytest

import dslab
from dslab.lessons.kafka import life, waiting, words
from dslab.lessons.kafka.life import Crash
from tests.lessons.kafka.applications import answers
from tests.lessons.lab_answers import complaint, edited

pytestmark = pytest.mark.slow

pytest.importorskip("confluent_kafka")

IN_BATCHES = """
def count_orders(consumer, db):
    while batch := consumer.consume(10, 1.0):
        new, first = {}, {}
        for order in batch:
            product, place = order.value().decode(), f"next in {order.partition()}"
            if order.offset() >= db.get(place, 0):
                new |= {product: new.get(product, db.get(product, 0)) + 1, place: order.offset() + 1}
        db.put(new)
        consumer.commit()
"""
READ_ALL = 'totals = {old.key().decode(): int(old.value()) for old in kafka.read_all("counts")}'
READ_TO_THE_END = """totals, place = {}, kafka.TopicPartition("counts", 0, 0)
    with Consumer({**cluster, "group.id": "restore", "enable.auto.commit": False}) as old:
        old.assign([place])
        at, end = old.get_watermark_offsets(place)
        while at < end:
            if (message := old.poll(1.0)) is not None:
                totals[message.key().decode()], at = int(message.value()), message.offset() + 1
"""
BY_POSITION = "            at = old.position([place])[0].offset"
BY_TEXT = 'sorted(kafka.read_all("counts"), key=lambda old: old.value())'
BY_TIME = {"order.offset() >=": "order.timestamp()[1] >=", "order.offset() +": "order.timestamp()[1] +"}
BY_FIRST = {"if order.offset()": "if first.setdefault(place, order.offset())"}
OWN_OFFSET = {
    "reader.position(reader.assignment())": '[kafka.TopicPartition("lines", record.partition(), record.offset())]'
}
POLLS_AHEAD = {
    "    while True:": "    batch = []\n    while True:",
    "record = reader.poll(1.0)": "batch = batch or reader.consume(10, 1.0); record = batch.pop(0) if batch else None",
}

ORDERS = dslab.judge_count, "count_orders", answers()["count-once-reference"][1]
BATCHES = dslab.judge_count, "count_orders", IN_BATCHES
WORDS = dslab.judge_stream, "count_words", answers()["survive-a-broker-reference"][1]

# An answer, its changes, the trial, and words of the complaint. A right design has none.
DESIGNS = {
    "batches": (BATCHES, {}, "lost", ""),
    "compares-a-batch-once": (BATCHES, BY_FIRST, "lost", "An order is lost"),
    "random-id": (ORDERS, {"order.partition()": "__import__('uuid').uuid4()"}, "twice", "counted twice"),
    "time-as-id": (ORDERS, BY_TIME, "plain", "Which order do you skip"),
    "strips-products": (ORDERS, {".decode()": ".decode().strip()"}, "plain", "the product's name"),
    "restores-to-its-position": (WORDS, {READ_ALL: READ_TO_THE_END + BY_POSITION}, "crash", ""),
    "restores-to-the-end-offset": (WORDS, {READ_ALL: READ_TO_THE_END}, "plain", "marker occupies an offset"),
    "restores-the-highest-text": (WORDS, {'kafka.read_all("counts")': BY_TEXT}, "plain", "counts so far"),
    "long-transactions": (WORDS, {'"acks": "all"': '"transaction.timeout.ms": 3_600_000'}, "plain", "INVALID_TRANS"),
    "short-sessions": (WORDS, {'"group.id"': '"session.timeout.ms": 500, "group.id"'}, "plain", "INVALID_SESSION"),
    "splits-at-each-space": (WORDS, {".split()": '.split(" ")'}, "plain", "`split()`"),
    "lower-case": (WORDS, {".split()": ".lower().split()"}, "plain", "`split()`"),
    "commits-its-own-offset": (WORDS, OWN_OFFSET, "crash", "the next offset to read"),
    "commits-lines-ahead": (WORDS, POLLS_AHEAD, "crash", "A line is lost"),
}


@pytest.mark.parametrize("brokers", ["stand-in", pytest.param("real", marks=pytest.mark.needs("kafka"))])
@pytest.mark.parametrize("design", DESIGNS)
def test_a_design_gets_its_verdict(design, brokers, monkeypatch):
    if brokers == "stand-in":
        monkeypatch.setenv("DSLAB_KAFKA", "none")
    monkeypatch.setattr(words, "_SLOW", Crash("before"))  # none of these has a timer to wait for
    (judge, function, text), changes, trial, phrase = DESIGNS[design]
    said = complaint(judge, edited(text, changes), function, trial)
    assert phrase in said and bool(said) == bool(phrase), said


LEAVES_A_MEMBER = """totals, old = {}, Consumer({**cluster, "group.id": "counter"})
    old.subscribe(["counts"], on_revoke=lambda *_: None)
    old.poll(1.0)"""
HANGS = {
    "does not exist": {'["lines"]': '["line"]', "raise KafkaException(record.error())": "continue"},
    "No client has reached a broker": {'{"bootstrap.servers": kafka.bootstrap}': "{}"},
    "marker occupies an offset": {READ_ALL: READ_TO_THE_END},
    "in the same group": {READ_ALL: LEAVES_A_MEMBER},
}
NEEDS_BROKERS = "in the same group"  # the stand-in takes a whole session timeout to admit a second member


@pytest.mark.parametrize(
    "cause",
    [pytest.param(cause, marks=pytest.mark.needs("kafka")) if cause == NEEDS_BROKERS else cause for cause in HANGS],
)
def test_a_hang_with_a_known_cause_is_cut_short_and_not_repeated(cause, monkeypatch):
    if cause != NEEDS_BROKERS:
        monkeypatch.setenv("DSLAB_KAFKA", "none")
    monkeypatch.setattr(waiting, "STUCK", 2)
    said = complaint(dslab.judge_stream, edited(WORDS[2], HANGS[cause]), "count_words", "plain")
    assert cause in said and "no progress for 2 seconds" in said and "restarted" not in said, said


def test_a_slow_answer_that_reads_its_input_is_not_blamed_for_a_missing_topic(monkeypatch):
    monkeypatch.setenv("DSLAB_KAFKA", "none")
    monkeypatch.setattr(waiting, "STUCK", 2)
    changes = {
        "    while True:": "    reader.list_topics('optional')\n    while True:",
        "writer.begin_transaction()": "writer.begin_transaction(); __import__('time').sleep(1)",
    }
    assert not complaint(dslab.judge_stream, edited(WORDS[2], changes), "count_words", "plain")


def test_the_grader_waits_for_an_answer_that_sleeps_before_it_connects(monkeypatch):
    monkeypatch.setenv("DSLAB_KAFKA", "none")
    monkeypatch.setattr(waiting, "STUCK", 0.2)
    sleeps = edited(WORDS[2], {"    writer = ": "    __import__('time').sleep(1)\n    writer = "})
    assert "stopped early. The grader waits" in complaint(dslab.judge_stream, sleeps, "count_words", "plain")
    monkeypatch.setattr(life, "is_grading", lambda: True)
    assert not complaint(dslab.judge_stream, sleeps, "count_words", "plain")


@pytest.mark.parametrize("rule", ["order", "customer"])
def test_one_key_for_all_events_earns_nothing_for_their_order(rule):
    with pytest.raises(dslab.CheckFailed, match="with the key 'orders'"):
        dslab.judge_key("task", lambda event: "orders", rule)


def test_a_key_from_pythons_hash_gets_advice(capsys):
    dslab.judge_key("task", lambda event: str(hash(event["customer"] or event["order"])))
    assert "when the producer restarts" in " ".join(capsys.readouterr().out.split())


@pytest.mark.parametrize(
    ("key", "phrase"),
    [
        ("customer[:3] if customer else str(order)", "with the same key"),
        ("str(order) if order and not customer else customer", "without a key"),
        ("customer or f'{order} {step}'", "the same order"),
        ("f'{shop} {customer or order}'", "the same customer"),
        ("repr((customer, None if customer else order))", ""),
    ],
)
def test_a_key_gets_its_verdict(key, phrase):
    text = f"def key_of(event):\n    return (lambda step, order, customer, shop: {key})(**event)"
    said = complaint(dslab.judge_key, text, "key_of")
    assert phrase in said and bool(said) == bool(phrase), said
