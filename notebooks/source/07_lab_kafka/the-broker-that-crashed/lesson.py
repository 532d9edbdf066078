# %% [markdown] name="broker-why" tags=["why"]
# ## Kafka's replication: the broker that crashed
#
# Before Kafka 3.0, the Java producer by default waited only until one broker had its message. Since
# [version 3.0](https://kafka.apache.org/30/getting-started/upgrade), it has waited for other replicas too, as our
# producer does.
#
# In this part, you will see why, and then make your own application survive a broker crash.

# %% name="broker-setup"
from dslab import Lab, Prediction, repeat_for_real
from dslab.lessons.kafka import questions
from dslab.protocols.kafka import scenes

try:
    from confluent_kafka import Consumer, KafkaException, Producer

    from dslab.lessons.kafka.experiment import show_on_brokers
    from dslab.lessons.kafka.lessons import send
except ImportError as missing:
    print("Only the model can run here.", missing)

# %% [markdown] name="broker-predict-task" tags=["predict"]
# ### The leader acknowledges alone
#
# Each partition has a leader and followers that copy from it. The number of these replicas is the topic's
# *replication factor*, here 3. With the producer setting `acks=1`, the leader acknowledges a message as soon as it has
# its own copy.
#
# ![](system.svg)
#
# Kafka's controllers choose each new leader by consensus. Here each broker is also a controller. This model uses short
# timeouts and no batching. In the leader's log, a bar called the *high-water mark* shows how far its in-sync
# followers have copied.
#
# 1. Press *Heal*. How does b1's log change?

# %% name="broker-predict" tags=["predict"] done=["did('heal') then b1.leads == [] then wait 500"] fold=true targets=["*Heal*"]
Lab(**scenes.cut_off_leader(), tab="Partitions", predict=Prediction(**questions.LEADER_IN_MODEL))

# %% [markdown] name="broker-break-task" tags=["play"]
# ### Break it
#
# A replica that keeps up is an *in-sync replica* (ISR), and the leader counts as one. A follower that falls behind
# drops out, which takes three seconds on our real brokers (the default is 30) and requires a majority of the
# controllers.
#
# The *high-water mark* is the offset below which all in-sync replicas have every message. Consumers read only below it.
# With `acks="all"`, the leader acknowledges a message only once the mark has passed it. If there are fewer in-sync
# replicas than the topic's `"min.insync.replicas"` (1 by default), the mark stops advancing, and the leader refuses
# writes with `acks="all"`.
#
# ![](mark.svg)
#
# 1. Click b1 and choose *Cut off*. Does it still acknowledge orders?
# 2. Press *Heal*. Is an acknowledged order lost?
# 3. Write `acks=1` and run the cell. Repeat step 1, or lose an order through other faults.

# %% name="broker-cut" tags=["play"] done=["did('partition') then b1.leads == [0] and b2.leads == [0] then wait 300", "did('heal') and b2.leads == [0] then b1.leads == [] then wait 400", "violated()"] targets=["b1", "*Heal*", ""]
model = Lab(**scenes.leader(acks="all"), tab="Partitions")
model

# %% [markdown] name="broker-unclean-task" tags=["explain"]
# <details><summary>Answer</summary>
#
# With `acks="all"`, b1 waits in vain for its followers, and p1 retries with b2. With `acks=1`, b1 acknowledges orders
# that b2 does not have.
#
# With `acks="all"`, a single *Restart without disk* does not lose any orders. Combined with a partition, however, it
# can lose one in our model, because the controllers' log is on the same disk.
#
# </details>
#
# ### A leader with a stale replica
#
# Below, one in-sync replica is enough, and b2 drops out. b1 acknowledges orders 4 to 6 on its own and then crashes.
# Normally, only a replica known to have everything below the mark may become leader, but an *unclean election* can also
# choose b2.
#
# 1. Run the cell. What happens to orders 4 to 6, despite `acks="all"`?
# 2. Write `unclean=False` in the last line and run the cell again. What does this cost?

# %% name="broker-unclean" tags=["explain"]
def outdated_copy(lab, unclean):
    lab.create_topic("orders", replication_factor=2,
                     settings={"min.insync.replicas": 1, "unclean.leader.election.enable": unclean})
    p1 = Producer(lab.settings("p1") | {"acks": "all", "enable.idempotence": True})
    send(p1, 1, 2, 3)
    lab.pause("b2")
    send(p1, 4, 5, 6)  # waits until b2 no longer counts as in sync
    lab.crash("b1")
    lab.resume("b2")
    lab.restart("b1")  # after the election
    lab.print_topic("orders")

show_on_brokers(outdated_copy, unclean=True)

# %% [markdown] name="broker-transaction-task" tags=["explain"]
# <details><summary>Answer</summary>
#
# The unclean election loses all three orders. Without it, nothing is lost, but the partition has no leader until b1
# comes back.
#
# ![](stale.svg)
#
# </details>
#
# ### All messages or none
#
# A producer can send several messages in one transaction, and they count only if it commits the transaction. Below, p1
# sends 1 and 2 and then crashes. Its successor p2 has the same `"transactional.id"`, so Kafka aborts p1's transaction.
#
# A consumer with `read_committed`, the default in confluent-kafka, skips aborted messages and waits when it reaches an
# open transaction. A transaction can also commit a consumer group's offsets, which allows exactly-once processing from
# one topic to another but covers nothing outside Kafka.
#
# Kafka ends each transaction with a marker in the log, which occupies an offset but is never returned by `poll`. The
# last message is therefore not necessarily just before the end offset, and a group that has read everything can show a
# lag of 1.

# %% name="broker-transaction" tags=["explain"]
def crash_in_a_transaction(lab):
    lab.create_topic("orders")
    for name, orders in ("p1", [1, 2]), ("p2", [3, 4]):
        producer = Producer(lab.settings(name) | {"transactional.id": "shop"})
        producer.init_transactions()  # aborts what an earlier producer with this id has left open
        producer.begin_transaction()
        send(producer, *orders)
        if name == "p1":
            lab.crash("p1")
        else:
            producer.commit_transaction()
    for name, level in ("c1", "read_committed"), ("c2", "read_uncommitted"):
        consumer = Consumer(lab.settings(name) | {"group.id": name, "isolation.level": level,
                                                  "auto.offset.reset": "earliest", "enable.auto.commit": False})
        consumer.subscribe(["orders"])
        got = {}
        while "4" not in got and (message := consumer.poll(60)) is not None:
            got[message.value().decode()] = message.offset()
        print("With", level, "a consumer gets", *got, "at the offsets", *got.values())
    print("The end offset is", consumer.get_watermark_offsets(consumer.assignment()[0])[1])

show_on_brokers(crash_in_a_transaction)

# %% [markdown] name="survive-a-broker-statement" tags=["exercise"]
# ### Exercise: survive a broker crash (25 minutes)
#
# `fragile_count` below reads the "lines" topic. For each word, it writes a message to "counts", with the word as the
# key and its count so far as the value. It works until something crashes. Its consumer belongs to the "counter" group,
# which starts at the oldest line if it has no committed offset.
#
# Copy its body into `count_words` and repair it:
#
# - The last count for each word must be correct, and a count must never decrease. Aborted messages are ignored.
# - The words in a line are exactly what `split()` returns. A line may have none.
# - Your function may crash at any step, and is then restarted. Only Kafka survives.
# - Any request may be slow, and one that is in transit during a crash may still arrive.
# - One of the three brokers may crash, and your function must continue without it.
# - One follower may fall behind before the leader crashes. In that case your function may have to wait, but no
#   acknowledged count may be lost.
# - You need not catch `KafkaException`. If a broker fault causes one, your function is restarted.
#
# Import what you need from `confluent_kafka`, and set `"bootstrap.servers"` to `kafka.bootstrap`. `kafka.Producer` and
# `kafka.Consumer` fill this in for you. Like `create_topic` and `read_all`, they are helpers provided by this lab.
#
# The check modifies `poll` and `consume` so that they ignore their timeout and come back empty only when everything has
# been read. You may return at that point, but real programs must keep polling. Outside the check, `None` only means
# a timeout, so the program after this exercise shows how to find a topic's end. The check never creates "counts" for
# you, and it refuses requests such as deleting a topic.
#
# | call or setting | meaning |
# |---|---|
# | `kafka.read_all("counts")` | Returns the topic's messages, oldest first, excluding aborted ones. |
# | `message.key()`, `message.value()` | Both return bytes. |
# | `"enable.auto.commit"` | Unless this is `False`, a consumer commits automatically every five seconds. |
# | `"transactional.id"` | A producer with this setting needs `"acks": "all"`. |
# | `producer.init_transactions()` | Resolves any earlier transaction with this id, so call it before you read. |
# | `producer.begin_transaction()` | Opens a transaction. Use one per line. |
# | `producer.commit_transaction()` | Commits the transaction. |
#
# The following call adds offsets to the open transaction, covering every message that `poll` or `consume` has returned:
#
# ```python
# producer.send_offsets_to_transaction(consumer.position(consumer.assignment()), consumer.consumer_group_metadata())
# ```

# %% name="broker-fragile" tags=["explain"]
def fragile_count(kafka):
    kafka.create_topic("counts", replication_factor=1, settings={})  # does nothing if the topic exists
    brokers = {"bootstrap.servers": kafka.bootstrap}
    producer = Producer({**brokers, "acks": 1})
    consumer = Consumer({**brokers, "group.id": "counter", "auto.offset.reset": "earliest"})
    consumer.subscribe(["lines"])
    counts = {}
    while True:
        line = consumer.poll(1.0)
        if line is None:  # nothing has arrived yet
            continue
        if line.error():
            raise KafkaException(line.error())
        for word in line.value().decode().split():
            counts[word] = counts.get(word, 0) + 1
            producer.produce("counts", key=word, value=str(counts[word]))
        producer.flush()

# %% [markdown] name="survive-a-broker-hints" tags=["hints"]
# 1. Consider one crash at a time. After a restart the dictionary is empty, so where can you find the counts so far?
#    What happens if a line's counts are stored but the offset after it is not committed? How many replicas of "counts"
#    are left after a broker crashes?
# 2. A line's counts and the offset after it belong in one transaction, and nothing else may commit that offset. Each
#    run must use the same transactional id and resolve the old transaction before reading the counts. Require enough
#    in-sync replicas that the leader never acknowledges on its own. Choose the replication factor so that this many
#    remain after one crash.

# %% name="survive-a-broker-exercise" tags=["exercise"] points=10 service="kafka" learned="Your application counts every word once, even if a broker and the application itself crash."
from confluent_kafka import Consumer, Producer

def count_words(kafka):
    ### BEGIN SOLUTION
    from confluent_kafka import KafkaException

    kafka.create_topic("counts", replication_factor=3, settings={"min.insync.replicas": 2})
    cluster = {"bootstrap.servers": kafka.bootstrap}
    writer = Producer({**cluster, "transactional.id": "counter", "acks": "all"})
    writer.init_transactions()
    totals = {old.key().decode(): int(old.value()) for old in kafka.read_all("counts")}
    reader = Consumer({**cluster, "group.id": "counter", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    reader.subscribe(["lines"])
    while True:
        record = reader.poll(1.0)
        if record is None:
            continue
        if record.error():
            raise KafkaException(record.error())
        writer.begin_transaction()
        for each in record.value().decode().split():
            totals[each] = totals.get(each, 0) + 1
            writer.produce("counts", key=each, value=str(totals[each]))
        writer.send_offsets_to_transaction(reader.position(reader.assignment()), reader.consumer_group_metadata())
        writer.commit_transaction()
    ### END SOLUTION

# %% name="survive-a-broker-mutant-starts-at-the-end" tags=["mutant"] property="if it has no committed offset"
def count_words(kafka):
    kafka.create_topic("counts", 3, {"min.insync.replicas": 2})
    p = kafka.Producer({"transactional.id": "words"})
    p.init_transactions()
    counts = {m.key().decode(): int(m.value()) for m in kafka.read_all("counts")}
    c = kafka.Consumer({"group.id": "words", "enable.auto.commit": False})
    c.subscribe(["lines"])
    while (line := c.poll(1.0)) is not None:
        p.begin_transaction()
        for word in line.value().decode().split():
            counts[word] = counts.get(word, 0) + 1
            p.produce("counts", key=word, value=str(counts[word]))
        p.send_offsets_to_transaction(c.position(c.assignment()), c.consumer_group_metadata())
        p.commit_transaction()

# %% name="survive-a-broker-mutant-leader-only" tags=["mutant"] property="Can a count be stored without" catalogue="L9"
def count_words(kafka):
    kafka.create_topic("counts", 3, {"min.insync.replicas": 2})
    p = kafka.Producer({"acks": 1})
    counts = {m.key().decode(): int(m.value()) for m in kafka.read_all("counts")}
    c = kafka.Consumer({"group.id": "words", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    c.subscribe(["lines"])
    while (line := c.poll(1.0)) is not None:
        for word in line.value().decode().split():
            counts[word] = counts.get(word, 0) + 1
            p.produce("counts", key=word, value=str(counts[word]))
        p.flush()
        c.commit(line)

# %% name="survive-a-broker-mutant-no-transaction" tags=["mutant"] property="Can a count be stored without" catalogue="L7"
def count_words(kafka):
    kafka.create_topic("counts", 3, {"min.insync.replicas": 2})
    p = kafka.Producer({"acks": "all"})
    counts = {m.key().decode(): int(m.value()) for m in kafka.read_all("counts")}
    c = kafka.Consumer({"group.id": "words", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    c.subscribe(["lines"])
    while (line := c.poll(1.0)) is not None:
        for word in line.value().decode().split():
            counts[word] = counts.get(word, 0) + 1
            p.produce("counts", key=word, value=str(counts[word]))
        p.flush()
        c.commit(line)

# %% name="survive-a-broker-mutant-saves-first" tags=["mutant"] property="be committed without the line's counts" catalogue="L7"
def count_words(kafka):
    kafka.create_topic("counts", 3, {"min.insync.replicas": 2})
    p = kafka.Producer({"transactional.id": "words"})
    p.init_transactions()
    counts = {m.key().decode(): int(m.value()) for m in kafka.read_all("counts")}
    c = kafka.Consumer({"group.id": "words", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    c.subscribe(["lines"])
    while (line := c.poll(1.0)) is not None:
        c.commit(line)
        p.begin_transaction()
        for word in line.value().decode().split():
            counts[word] = counts.get(word, 0) + 1
            p.produce("counts", key=word, value=str(counts[word]))
        p.commit_transaction()

# %% name="survive-a-broker-mutant-saves-last" tags=["mutant"] property="Can a count be stored without" catalogue="L7"
def count_words(kafka):
    kafka.create_topic("counts", 3, {"min.insync.replicas": 2})
    p = kafka.Producer({"transactional.id": "words"})
    p.init_transactions()
    counts = {m.key().decode(): int(m.value()) for m in kafka.read_all("counts")}
    c = kafka.Consumer({"group.id": "words", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    c.subscribe(["lines"])
    while (line := c.poll(1.0)) is not None:
        p.begin_transaction()
        for word in line.value().decode().split():
            counts[word] = counts.get(word, 0) + 1
            p.produce("counts", key=word, value=str(counts[word]))
        p.commit_transaction()
        c.commit(line)

# %% name="survive-a-broker-mutant-saves-by-itself" tags=["mutant"] property="also commits by itself" catalogue="L7"
def count_words(kafka):
    kafka.create_topic("counts", 3, {"min.insync.replicas": 2})
    p = kafka.Producer({"transactional.id": "words"})
    p.init_transactions()
    counts = {m.key().decode(): int(m.value()) for m in kafka.read_all("counts")}
    c = kafka.Consumer({"group.id": "words", "auto.offset.reset": "earliest"})
    c.subscribe(["lines"])
    while (line := c.poll(1.0)) is not None:
        p.begin_transaction()
        for word in line.value().decode().split():
            counts[word] = counts.get(word, 0) + 1
            p.produce("counts", key=word, value=str(counts[word]))
        p.send_offsets_to_transaction(c.position(c.assignment()), c.consumer_group_metadata())
        p.commit_transaction()

# %% name="survive-a-broker-mutant-forgets" tags=["mutant"] property="Where does a new run get the counts" catalogue="L10"
def count_words(kafka):
    kafka.create_topic("counts", 3, {"min.insync.replicas": 2})
    p = kafka.Producer({"transactional.id": "words"})
    p.init_transactions()
    counts = {}
    c = kafka.Consumer({"group.id": "words", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    c.subscribe(["lines"])
    while (line := c.poll(1.0)) is not None:
        p.begin_transaction()
        for word in line.value().decode().split():
            counts[word] = counts.get(word, 0) + 1
            p.produce("counts", key=word, value=str(counts[word]))
        p.send_offsets_to_transaction(c.position(c.assignment()), c.consumer_group_metadata())
        p.commit_transaction()

# %% name="survive-a-broker-mutant-reads-aborted" tags=["mutant"] property="of an aborted transaction"
def count_words(kafka):
    kafka.create_topic("counts", 3, {"min.insync.replicas": 2})
    p = kafka.Producer({"transactional.id": "words"})
    p.init_transactions()
    old = kafka.read_all("counts", {"isolation.level": "read_uncommitted"})
    counts = {m.key().decode(): int(m.value()) for m in old}
    c = kafka.Consumer({"group.id": "words", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    c.subscribe(["lines"])
    while (line := c.poll(1.0)) is not None:
        p.begin_transaction()
        for word in line.value().decode().split():
            counts[word] = counts.get(word, 0) + 1
            p.produce("counts", key=word, value=str(counts[word]))
        p.send_offsets_to_transaction(c.position(c.assignment()), c.consumer_group_metadata())
        p.commit_transaction()

# %% name="survive-a-broker-mutant-new-id" tags=["mutant"] property="replaces the old one"
import time

def count_words(kafka):
    kafka.create_topic("counts", 3, {"min.insync.replicas": 2})
    p = kafka.Producer({"transactional.id": f"words-{time.time_ns()}"})
    p.init_transactions()
    counts = {m.key().decode(): int(m.value()) for m in kafka.read_all("counts")}
    c = kafka.Consumer({"group.id": "words", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    c.subscribe(["lines"])
    while (line := c.poll(1.0)) is not None:
        p.begin_transaction()
        for word in line.value().decode().split():
            counts[word] = counts.get(word, 0) + 1
            p.produce("counts", key=word, value=str(counts[word]))
        p.send_offsets_to_transaction(c.position(c.assignment()), c.consumer_group_metadata())
        p.commit_transaction()

# %% name="survive-a-broker-mutant-one-copy" tags=["mutant"] property="How many replicas" catalogue="L9"
def count_words(kafka):
    kafka.create_topic("counts", 1)
    p = kafka.Producer({"transactional.id": "words"})
    p.init_transactions()
    counts = {m.key().decode(): int(m.value()) for m in kafka.read_all("counts")}
    c = kafka.Consumer({"group.id": "words", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    c.subscribe(["lines"])
    while (line := c.poll(1.0)) is not None:
        p.begin_transaction()
        for word in line.value().decode().split():
            counts[word] = counts.get(word, 0) + 1
            p.produce("counts", key=word, value=str(counts[word]))
        p.send_offsets_to_transaction(c.position(c.assignment()), c.consumer_group_metadata())
        p.commit_transaction()

# %% name="survive-a-broker-mutant-needs-all-copies" tags=["mutant"] property="How many replicas"
def count_words(kafka):
    kafka.create_topic("counts", 3, {"min.insync.replicas": 3})
    p = kafka.Producer({"transactional.id": "words"})
    p.init_transactions()
    counts = {m.key().decode(): int(m.value()) for m in kafka.read_all("counts")}
    c = kafka.Consumer({"group.id": "words", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    c.subscribe(["lines"])
    while (line := c.poll(1.0)) is not None:
        p.begin_transaction()
        for word in line.value().decode().split():
            counts[word] = counts.get(word, 0) + 1
            p.produce("counts", key=word, value=str(counts[word]))
        p.send_offsets_to_transaction(c.position(c.assignment()), c.consumer_group_metadata())
        p.commit_transaction()

# %% name="survive-a-broker-mutant-same-offset" tags=["mutant"] property="the next offset to read"
def count_words(kafka):
    kafka.create_topic("counts", 3, {"min.insync.replicas": 2})
    p = kafka.Producer({"transactional.id": "words"})
    p.init_transactions()
    counts = {m.key().decode(): int(m.value()) for m in kafka.read_all("counts")}
    c = kafka.Consumer({"group.id": "words", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    c.subscribe(["lines"])
    while (line := c.poll(1.0)) is not None:
        p.begin_transaction()
        for word in line.value().decode().split():
            counts[word] = counts.get(word, 0) + 1
            p.produce("counts", key=word, value=str(counts[word]))
        place = kafka.TopicPartition("lines", line.partition(), line.offset())
        p.send_offsets_to_transaction([place], c.consumer_group_metadata())
        p.commit_transaction()

# %% name="survive-a-broker-mutant-unclean" tags=["mutant"] property="not in sync become the leader" catalogue="L9"
def count_words(kafka):
    kafka.create_topic("counts", 2, {"min.insync.replicas": 1, "unclean.leader.election.enable": True})
    p = kafka.Producer({"transactional.id": "words"})
    p.init_transactions()
    counts = {m.key().decode(): int(m.value()) for m in kafka.read_all("counts")}
    c = kafka.Consumer({"group.id": "words", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    c.subscribe(["lines"])
    while (line := c.poll(1.0)) is not None:
        p.begin_transaction()
        for word in line.value().decode().split():
            counts[word] = counts.get(word, 0) + 1
            p.produce("counts", key=word, value=str(counts[word]))
        p.send_offsets_to_transaction(c.position(c.assignment()), c.consumer_group_metadata())
        p.commit_transaction()

# %% name="survive-a-broker-mutant-two-of-two" tags=["mutant"] property="How many replicas"
def count_words(kafka):
    kafka.create_topic("counts", 2, {"min.insync.replicas": 2})
    p = kafka.Producer({"transactional.id": "words"})
    p.init_transactions()
    counts = {m.key().decode(): int(m.value()) for m in kafka.read_all("counts")}
    c = kafka.Consumer({"group.id": "words", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    c.subscribe(["lines"])
    while (line := c.poll(1.0)) is not None:
        p.begin_transaction()
        for word in line.value().decode().split():
            counts[word] = counts.get(word, 0) + 1
            p.produce("counts", key=word, value=str(counts[word]))
        p.send_offsets_to_transaction(c.position(c.assignment()), c.consumer_group_metadata())
        p.commit_transaction()

# %% name="survive-a-broker-mutant-reads-first" tags=["mutant"] property="before `init_transactions`"
def count_words(kafka):
    kafka.create_topic("counts", 3, {"min.insync.replicas": 2})
    p = kafka.Producer({"transactional.id": "words"})
    counts = {m.key().decode(): int(m.value()) for m in kafka.read_all("counts")}
    p.init_transactions()
    c = kafka.Consumer({"group.id": "words", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    c.subscribe(["lines"])
    while (line := c.poll(1.0)) is not None:
        p.begin_transaction()
        for word in line.value().decode().split():
            counts[word] = counts.get(word, 0) + 1
            p.produce("counts", key=word, value=str(counts[word]))
        p.send_offsets_to_transaction(c.position(c.assignment()), c.consumer_group_metadata())
        p.commit_transaction()

# %% name="survive-a-broker-mutant-idle-steps" tags=["mutant"] property="Can a count be stored without"
def count_words(kafka):
    kafka.create_topic("counts", 3, {"min.insync.replicas": 2})
    p = kafka.Producer({"transactional.id": "words"})
    p.init_transactions()
    counts = {m.key().decode(): int(m.value()) for m in kafka.read_all("counts")}
    for word, so_far in list(counts.items())[:3]:
        p.begin_transaction()
        p.produce("counts", key=word, value=str(so_far))
        p.commit_transaction()
    c = kafka.Consumer({"group.id": "words", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    c.subscribe(["lines"])
    while (line := c.poll(1.0)) is not None:
        p.begin_transaction()
        for word in line.value().decode().split():
            counts[word] = counts.get(word, 0) + 1
            p.produce("counts", key=word, value=str(counts[word]))
        p.commit_transaction()
        c.commit(line)

# %% name="survive-a-broker-plain" tags=["check"] points=2 title="Counting continues after a restart"
import dslab
dslab.judge_stream("survive-a-broker", count_words, "plain")

# %% name="survive-a-broker-crash" tags=["check"] points=4 title="The application crashes"
import dslab
dslab.judge_stream("survive-a-broker", count_words, "crash")

# %% name="survive-a-broker-broker" tags=["check"] points=3 title="A follower falls behind, and a broker crashes"
import dslab
dslab.judge_stream("survive-a-broker", count_words, "broker")

# %% name="survive-a-broker-hidden" tags=["hidden"] points=1 title="Both crash"
import dslab
dslab.judge_stream("survive-a-broker", count_words, "both", seed=11, then=[
    (["yak emu yak fox", "emu ram", "koi"], [5])])

# %% [markdown] name="broker-programs" tags=["explain"]
# ### In your own programs
#
# In "counts", only the last message for each key matters. With the topic setting `"cleanup.policy": "compact"`, Kafka
# keeps that message and eventually removes the older ones. This is called *compaction*.
#
# Suppose that one message always makes your consumer fail before it commits. The message is redelivered after every
# restart and blocks its partition. To avoid this, catch the error and write the message to a separate
# *dead-letter topic*. Commit only once that write has been acknowledged.
#
# ### Repeat it for real
#
# This cell repeats your faults from "Break it" on real brokers. Either value of `acks` works, but our brokers always
# keep their disks. The table follows both runs to the end, so it may list orders that you have not yet seen.

# %% name="broker-real" tags=["play"]
repeat_for_real(model)

# %% [markdown] name="broker-take-away-task" tags=["explain"]
# ### Take your application with you
#
# This step is optional. Run the checks, and then the next cell. It saves itself and your answer as a program that does
# not need the course. Start `count`, type some lines into `send`, and run `show`. Then stop `count` with Ctrl-C and
# repeat these steps. If you have no broker of your own, run this code in another cell afterwards, and use the addresses
# that it shows:
#
# ```python
# from dslab.services.kafka import kafka
#
# with kafka() as cluster:
#     input(f"Kafka is at {cluster.bootstrap}. Press Enter to stop it.")
# ```
#
# Below, `read_all` sets `"enable.partition.eof"`, so the real `poll` reports each partition's end as a special error.

# %% name="broker-take-away" tags=["explain", "skip-writes-files"]
# %%take_away survive-a-broker words/words.py server=Kafka
"""Counts the words in the "lines" topic, sends it each line that you type, or shows the counts.

$ python words.py count 127.0.0.1:9092
$ python words.py send 127.0.0.1:9092
$ python words.py show 127.0.0.1:9092
"""
import argparse
import contextlib
import sys
from types import SimpleNamespace

import confluent_kafka
from confluent_kafka import OFFSET_BEGINNING, KafkaError, KafkaException, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

parser = argparse.ArgumentParser()
parser.add_argument("role", choices=["count", "send", "show"])
parser.add_argument("brokers", help="HOST:PORT, or several of these separated by commas")
args = parser.parse_args()
cluster, shutdown = {"bootstrap.servers": args.brokers}, contextlib.ExitStack()

class Consumer(confluent_kafka.Consumer):
    def __init__(self, settings):
        super().__init__(cluster | settings)
        shutdown.callback(self.close)  # leaves the group, so that the next run need not wait 45 seconds

class Producer(confluent_kafka.Producer):
    def __init__(self, settings):
        super().__init__(cluster | settings)

def create_topic(topic, replication_factor=1, settings=None):
    admin = AdminClient(cluster | {"log_level": 0})  # otherwise it logs every failed attempt to connect
    try:
        metadata = admin.list_topics(timeout=30)
    except KafkaException:
        sys.exit(f"No broker answers at {args.brokers}. Start one, or correct the address.")
    if topic in metadata.topics:
        return
    replicas = min(replication_factor, len(metadata.brokers))  # a laptop may have only one broker
    try:
        admin.create_topics([NewTopic(topic, 1, replicas, config=settings or {})])[topic].result()
    except KafkaException as error:
        if error.args[0].code() != KafkaError.TOPIC_ALREADY_EXISTS:  # another client may have been quicker
            raise

def read_all(topic, settings=None):
    reading = {"group.id": "read-all", "enable.auto.commit": False, "enable.partition.eof": True}
    with Consumer(reading | (settings or {})) as reader:
        messages, unread = [], set(reader.list_topics(topic, timeout=30).topics[topic].partitions)
        reader.assign([TopicPartition(topic, number, OFFSET_BEGINNING) for number in unread])
        while unread:
            if (message := reader.poll(1.0)) is None:  # a timeout, not the end
                continue
            if not message.error():
                messages.append(message)
            elif message.error().code() == KafkaError._PARTITION_EOF:
                unread.discard(message.partition())
            else:
                raise KafkaException(message.error())
    return messages

confluent_kafka.Consumer = Consumer  # your answer imports this class, so its consumers are closed too
from answer import count_words

with shutdown, contextlib.suppress(KeyboardInterrupt):
    create_topic("lines", replication_factor=3)
    if args.role == "count":
        helpers = {"bootstrap": args.brokers, "Producer": Producer, "create_topic": create_topic, "read_all": read_all}
        count_words(SimpleNamespace(**vars(confluent_kafka) | helpers))
        sys.exit("count_words has returned, so lines may be left uncounted. Keep polling when `poll` returns None.")
    elif args.role == "send":
        producer = Producer({"enable.idempotence": True})
        for line in sys.stdin:
            producer.produce("lines", line.strip(), on_delivery=lambda error, _: print(error or "acknowledged"))
            producer.flush()
    else:
        print({message.key().decode(): int(message.value()) for message in read_all("counts")})

# %% [markdown] name="broker-summary" tags=["reflect"]
# ### In short
#
# With `acks="all"`, the leader acknowledges a message only once the high-water mark has passed it. At that point all
# in-sync replicas have it, and there are at least `min.insync.replicas` of them. Every later leader has the message
# too, unless an election is unclean or a broker loses the end of its log. A common choice is a replication factor of 3
# with a minimum of 2. One broker may then fail without any acknowledged message being lost, and writes soon resume if
# the other two keep up.

# %% [markdown] name="broker-notes" tags=["notes"]
# ### Notes: when an acknowledged message is safe

# %% [markdown] name="broker-notes-model" tags=["notes"]
# #### System model
#
# We consider one partition with a fixed set of replicas. Brokers may pause, crash and restart, but nobody is Byzantine.
# A broker that restarts still has its whole log, and neither retention nor compaction removes anything. Kafka's
# controllers agree by consensus on the leader and the in-sync replicas. The leader therefore cannot drop a slow
# follower on its own, and keeps waiting for it until the controllers have agreed. Otherwise they could elect a follower
# that the leader had stopped waiting for. Each new leader gets a higher epoch, which serves as a fencing token against
# the old leader, so we consider one leader at a time.
#
# We argue from four guarantees that Kafka 4 provides, without proving them. Let $m$ be the topic's
# `min.insync.replicas`, which is at most its replication factor.
#
# - **G1.** The high-water mark advances only when at least $m$ replicas are in sync, and only past messages that they
#   all have. With `acks="all"`, the leader acknowledges a message only after the mark has passed it ("Design", on
#   replication, and KIP-966).
# - **G2.** A follower becomes in sync only once it has the leader's log up to the mark. It must also have everything
#   that the leader had when elected (the broker's source code).
# - **G3.** A leader never removes a message. A follower removes a message only where its log differs from the leader's
#   (KIP-101).
# - **G4.** A clean election chooses a replica that has been in sync at some point since the mark last advanced
#   (KIP-966). We call such a replica eligible. Kafka considers only some of the eligible replicas and prefers one that
#   is still in sync.
#
# #### Definitions
#
# - A topic's *replication factor* is the number of replicas of each of its partitions, including the leader.
# - An *in-sync replica* is one that Kafka lists as keeping up with the partition's leader. The leader itself is one,
#   and a follower drops out if it stays behind for too long. The set of these replicas is called the *ISR*.
# - The *high-water mark* of a partition is an offset below which all in-sync replicas have every message. Consumers
#   read only below it.
# - To *acknowledge* a message, a partition's leader tells the producer that the message has been stored. The `acks`
#   setting determines whether the leader first waits for the in-sync replicas.
# - An *unclean election* makes a replica the leader of a partition even though it may lack messages that the high-water
#   mark has passed.
# - *KRaft* is the variant of Raft that Kafka's controllers use to agree on each partition's leader and ISR.
# - *Compaction* removes a message from a partition some time after a later one with the same key has been stored.
# - A *dead-letter topic* collects the messages that a consumer cannot handle, so that they do not block their
#   partition.

# %% [markdown] name="broker-notes-argument" tags=["notes"]
# #### Assumptions
#
# - **A1.** The producer uses `acks="all"`.
# - **A2.** $m \ge 2$.
# - **A3.** No election is unclean.
#
# The end of a log is the offset after its last message. Suppose that $m = 2$ and the logs of three in-sync replicas end
# at 6, 5 and 3. The high-water mark can then advance only to 3, and because it has not passed the message at offset 3,
# the leader does not yet acknowledge that message (G1). The leader thus waits for the whole ISR, not just for $m$
# replicas. If the ISR has fewer than $m$ members, the leader refuses messages sent with `acks="all"`.
#
# The listing shows how the leader advances the mark (G1). Since a follower always asks for the first offset that it
# lacks, its request tells the leader where its log ends.
#
# ```text
# when a message arrives with acks="all":
#     if the ISR has fewer than m members: refuse it
#     else: append it
# when a follower whose log agrees with ours fetches from offset k:
#     note k as its end, and send it the messages from k on
# whenever an end or the ISR changes, and the ISR has at least m members:
#     raise the mark to the lowest end in the ISR, if that is higher
#     acknowledge the waiting messages below the mark
# ```
#
# The leader also waits for a follower that it has merely proposed for the ISR, because the controllers may already have
# agreed and could then elect that follower.
#
# ![](fetch.svg)

# %% [markdown] name="broker-problem-mark" tags=["problem"]
# **Problem 1 (4 marks).** The leader b1 holds offsets 0 to 8, b2 holds 0 to 6, and b3 holds 0 to 3. Only b1 and b2 are
# in sync, and $m = 2$. How high can the high-water mark be? Which messages could have been acknowledged with
# `acks="all"`, and which with `acks=1`? Now suppose that b1 crashes. Which messages are lost if b2 takes over? What if
# b2 also crashes and b3 wins an unclean election?
#
# <details><summary>Solution and marks</summary>
#
# - The mark is at most 7, because b2 lacks offset 7. **(1)**
# - With `acks="all"`, offsets 0 to 6 could have been acknowledged, and with `acks=1`, offsets 0 to 8. **(1)**
# - If b2 takes over, 7 and 8 are lost. No consumer has read them, and neither was acknowledged with
#   `acks="all"`. **(1)**
# - If b3 takes over, 4 to 8 are lost, although 4 to 6 may have been acknowledged and read. **(1)**
#
# </details>

# %% name="broker-problem-mark-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    mark=Value("the highest possible high-water mark", 7, "Where do the logs of the in-sync replicas end?",
               [(6, "Is the mark the last offset that they all have, or the one after it?"),
                (4, "Does the leader wait for a follower that is not in sync?")]),
    acks_all=Value('the highest offset that may be acknowledged with acks="all"', 6,
                   "Which messages can the mark have passed?", [(7, "Does b2 have that message?")]),
    acks_one=Value("the highest with acks=1", 8, "Whose copy does the leader wait for with this setting?"),
    lost_with_b2=Value("the set of offsets that are lost if b2 takes over", {7, 8}, "Which messages does b2 lack?"),
    lost_with_b3=Value("the set of all offsets that are lost if b3 does", {4, 5, 6, 7, 8},
                       "Which of b1's messages does b3 lack?",
                       [({4, 5, 6}, "Does b3 have the messages above the mark?")]),
)

# %% [markdown] name="broker-notes-claims" tags=["notes"]
# #### The claims
#
# Let $x$ be a message that a leader acknowledges.
#
# **Claim 7.3.1 (Enough replicas).** Under A1, at least $m$ brokers have $x$ when it is acknowledged. If A2 also holds
# and any one broker is destroyed at that moment, another still has $x$.
#
# **Claim 7.3.2 (No acknowledged message is lost).** Under A1 and A3, every later leader has $x$.
#
# **Argument.** Kafka waits for all replicas that could become the next leader. We show by induction on the events of a
# run that the leader and all eligible replicas keep the same log up to $x$.
#
# 1. With `acks="all"`, the leader acknowledges $x$ only after the high-water mark has passed $x$ (A1, G1). When the
#    mark passes $x$, all in-sync replicas have the leader's log up to and including $x$.
# 2. These replicas are on at least $m$ brokers, because the mark does not advance with fewer (G1). Since their logs
#    agree with this leader's, they keep $x$ under this leader even if they drop out of the ISR (G3). If one broker is
#    destroyed, another remains, because $m \ge 2$ (A2). This establishes Claim 7.3.1.
# 3. When the mark passes $x$, the eligible replicas are exactly the in-sync replicas (G4), which include the leader. By
#    step 1, they all have the log up to $x$. This is the base case of the induction.
# 4. After that, a follower becomes eligible only by becoming in sync. To do so, it needs the leader's log up to the
#    mark and everything that the leader had when elected (G2). The current leader either had $x$ when elected or has
#    advanced its own mark past $x$. In either case, the follower must first have the leader's log up to $x$.
# 5. A follower removes messages only where its log differs from the leader's (G3). An eligible replica has the same log
#    as the leader up to $x$, so it does not remove $x$. Nor does dropping out or crashing remove anything.
# 6. Because elections are clean, a new leader is an eligible replica (A3, G4) and so has $x$. Together with steps 4 and
#    5, this shows that after every event, the leader and all eligible replicas have the same log up to $x$. Claim 7.3.2
#    follows. ∎
#
# ![](copies.svg)
#
# ![](eligible.svg)

# %% [markdown] name="broker-notes-without" tags=["notes"]
# #### Drop an assumption
#
# The model appears under "Break it", and `outdated_copy` under "A leader with a stale replica". The latter has $m = 1$,
# so it violates A2 in both rows. Claim 7.3.2 does not need A2, so the last row ignores step 2. The run for A2
# ultimately loses nothing, so look at the period before b1 restarts.
#
# | without | what to run | what happens | first false line |
# |---|---|---|---|
# | A1 | the model with `acks=1` | b1 acknowledges orders before its followers have them. | step 1 |
# | A2 | `outdated_copy` with `unclean=False` | Only b1 has 4 to 6, and there is no leader while it is down. | step 2 |
# | A3 | `outdated_copy` with `unclean=True` | b2 becomes leader without 4 to 6, so they are lost. | step 6 |

# %% name="broker-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "A2",
    "Without A2, a topic has two replicas and $m = 1$. After b2 drops out of the ISR, b1 acknowledges $x$ and crashes. "
    "Elections are clean, and b1 restarts later.",
    Line("step 1", "When the mark passes $x$, all in-sync replicas have it.", "true",
         "b1 is the only in-sync replica, and it has the message."),
    Line("step 2", "If any one broker is destroyed at that moment, another has $x$.", "first",
         "Only b1 has it, so the message survives only because b1 keeps its disk. Run `outdated_copy` with "
         "`unclean=False` to see this."),
    Line("step 3", "When the mark passes $x$, all eligible replicas have it.", "true",
         "b2 is no longer eligible, because the mark has advanced without it."),
    Line("step 6", "Every new leader has $x$.", "true",
         "The partition has no leader until b1 comes back with its log."),
)

# %% [markdown] name="broker-notes-limits" tags=["notes"]
# #### What the claims do not say
#
# The claims do not say that there will be a later leader. If all the replicas that Kafka considers for a clean election
# are down, the partition must either wait or risk an unclean election. An unacknowledged message may be lost, but it
# may also be stored, for example if the leader crashed just after its followers had fetched it.
#
# We assumed that a broker restarts with its whole log, but Kafka does not ensure this. By default, it does not force a
# message to disk before acknowledging it. Killing the process loses nothing, because the operating system still has the
# data. A power failure, however, can erase the end of a log if that part was still only in memory. If all replicas lose
# power, acknowledged messages can be lost.
#
# Keeping every message does not make an application correct, because a consumer may reread a message after a crash. To
# count each word once, the application must store its result and its offset in one atomic step. If the result goes to a
# topic, a Kafka transaction provides this step. Readers of the results must then use `read_committed`, or they will
# also receive messages from aborted transactions. Our client uses this setting by default, but the Java consumer does
# not.

# %% [markdown] name="broker-problem-default" tags=["problem"]
# **Problem 2 (4 marks).** A team uses a replication factor of 3 and `acks="all"`, with $m = 1$ and no unclean
# elections. They argue that each acknowledged message is on three brokers, so losing one disk is harmless. Judge this
# argument. A colleague proposes $m = 3$. Judge that proposal too, and give your own choice.
#
# <details><summary>Solution and marks</summary>
#
# - "all" means all in-sync replicas. If both followers have dropped out, the leader acknowledges on its own. **(1)**
# - If its disk then fails, those messages are lost. Claim 7.3.2 does not apply, since it assumes that brokers keep
#   their logs. **(1)**
# - With $m = 3$, each acknowledged message is on three brokers, but restarting any one of them stops all such
#   writes. **(1)**
# - With $m = 2$, an acknowledged message survives the loss of one disk, and writes continue with one broker
#   down. **(1)**
#
# </details>

# %% name="broker-problem-default-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    copies=Value("the fewest brokers that have an acknowledged message with m = 1", 1, "How small can the ISR become?",
                 [(3, 'Does "all" mean all replicas?')]),
    applies=Value("whether Claim 7.3.2 covers a lost disk: True or False", False,
                  "What does the system model assume about a broker that restarts?"),
    down=Value("how many brokers may be down while writes continue with m = 3", 0,
               "What does the leader do if the ISR has fewer than m members?",
               [(1, "Does the leader need a majority, or m in-sync replicas?")]),
    best=Value("the m with which messages survive one lost disk and writes continue", 2,
               "How many copies must a message have, and how many replicas remain when one is down?"),
)

# %% [markdown] name="broker-notes-real" tags=["notes"]
# #### In real systems
#
# Raft waits for any majority, whereas Kafka waits for all in-sync replicas, so one slow follower delays every
# acknowledgement until it drops out of the ISR. In return, an election need not compare logs, since every in-sync
# replica has every message below the high-water mark. This works only if there is a single agreed ISR, so Kafka still
# needs consensus on which replicas are in sync and which one is the leader. Its controllers run KRaft for this purpose
# and have replaced ZooKeeper in that role.

# %% [markdown] name="broker-problem-factor" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** A topic has replication factor $r$ and uses `acks="all"`. Any $f$ brokers may be destroyed
# along with their disks, while the controllers keep working. Each acknowledged message must survive on some remaining
# broker, and new writes must still be possible. Prove that this requires $r \ge 2f + 1$. Which $m$ works for the
# smallest such $r$?
#
# <details><summary>Solution and marks</summary>
#
# - All but $m$ replicas may have dropped out, so a message can be acknowledged while only $m$ have it. **(1)**
# - If $m \le f$, all of these can be destroyed, so we need $m \ge f + 1$. **(1)**
# - New writes need $m$ in-sync replicas among the $r - f$ that remain, so $r - f \ge m$. **(1)**
# - Together, these give $r \ge m + f \ge 2f + 1$. With $r = 2f + 1$, only $m = f + 1$ works. **(1)**
#
# Kafka's "Design" says that $f + 1$ replicas tolerate $f$ failures. That figure assumes that all $f + 1$ were in sync
# when the message was acknowledged, and it does not guarantee that writes continue with the same protection.
#
# </details>

# %% [markdown] name="broker-problem-paper" tags=["problem"]
# **Problem 4 (4 marks).** Read the comparison of majority votes with the ISR in Kafka's "Design", under "Replication".
# Suppose that a committed message must survive two failures. According to that text, how many replicas does each method
# need, and how many have the message when it is committed? What advantage does the text concede to majorities? Why must
# every change to the ISR be stored in the cluster's metadata? Can Kafka do without majorities altogether?
#
# <details><summary>Solution and marks</summary>
#
# - A majority vote needs five replicas, whereas the ISR needs three, if all are in sync. Both wait until three have the
#   message. **(1)**
# - A majority waits only for the fastest servers, whereas Kafka waits for the slowest one in the ISR. **(1)**
# - The next leader is chosen from that record. If a leader silently dropped a follower, that follower could be elected
#   despite lacking a committed message. **(1)**
# - No. The controllers need a majority to change the metadata, but they do not store the messages. **(1)**
#
# </details>

# %% [markdown] name="broker-problem-majority" tags=["problem", "solution"]
# **Problem 5 (7 marks): A variant of Kafka's replication.** A Kafka partition has leader b1 and followers b2 and b3,
# all of which are in sync. To avoid waiting for a slow follower, a developer lets the leader acknowledge a message as
# soon as any two replicas have it. Any in-sync replica may still be elected. Consider only the first election, which
# chooses b1's successor.
#
# (a) Define an in-sync replica and the high-water mark.
#
# (b) Give a run in which one crash loses an acknowledged message.
#
# (c) Change the election so that b1's successor has every acknowledged message, and show that it does.
#
# (d) What does your rule cost, compared with waiting for all in-sync replicas?
#
# <details><summary>Solution and marks</summary>
#
# - (a) An in-sync replica is one that Kafka lists as keeping up with the leader. **(1)**
# - (a) The high-water mark is an offset below which all of these have every message. **(1)**
# - (b) b1 and b2 have a message, and b1 acknowledges it. b3 is slightly behind but still counts as in sync. **(1)**
# - (b) b1 crashes, and b3 is elected. b2 removes the message to match its new leader. **(1)**
# - (c) Ask two replicas, which stop copying from b1, and elect the one with the longer log. **(1)**
# - (c) One of these two has the message, since any two pairs out of three replicas overlap. Both logs are prefixes of
#   b1's, so the longer one contains it. **(1)**
# - (d) An election now needs two running replicas, whereas one in-sync replica was enough before. **(1)**
#
# A different rule earns both rows of (c) if it is shown to preserve every acknowledged message. Judge (d) against the
# student's own rule.
#
# </details>

# %% [markdown] name="broker-reading" tags=["reading"]
# ### Reading
#
# - Kafka's documentation, "Design", on replication, and "Eligible Leader Replicas", which describes KIP-966.
# - KIP-98, *Exactly Once Delivery and Transactional Messaging*, the proposal that added transactions to Kafka.
