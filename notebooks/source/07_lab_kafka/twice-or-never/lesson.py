# %% [markdown] name="twice-why" tags=["why"]
# ## Consumer groups and offsets: twice or never
#
# etcd is a replicated store in which each server keeps a record of how far it has applied its log. In version 3.5,
# released in 2021, this record
# [could be saved before the change itself](https://github.com/etcd-io/etcd/blob/main/Documentation/postmortems/v3.5-data-inconsistency.md).
# A server that crashed in between skipped that change after restarting. The bug remained in etcd for ten months.
#
# A program that reads from Kafka needs a similar record. In this part, you will write such a program and make it
# survive a crash at any moment.

# %% name="twice-setup"
from dslab import Lab, Prediction, at
from dslab.lessons.kafka import questions
from dslab.protocols.kafka import cases, scenes

try:
    from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

    from dslab import KafkaLab
    from dslab.lessons.kafka.crashes import show_crashes
    from dslab.lessons.kafka.experiment import show_on_brokers
    from dslab.lessons.kafka.lessons import send, ship_all
except ImportError as missing:
    print("Only the model can run here.", missing)

SHOP = {"group.id": "shop", "auto.offset.reset": "earliest", "enable.auto.commit": False,
        "session.timeout.ms": 3000,  # outside this lab, brokers by default demand at least 6000
        "heartbeat.interval.ms": 200}

def next_message(consumer):
    message = consumer.poll(60)
    if message is None:
        raise TimeoutError("no message has come within a minute; is there one left to read?")
    if message.error():
        raise KafkaException(message.error())
    return message

# %% [markdown] name="twice-predict-task" tags=["predict"]
# ### Where does the next consumer begin?
#
# A topic consists of logs called partitions. Consumers with the same `"group.id"` form a *consumer group*, and Kafka
# assigns each partition to one member.
#
# ![](group.svg)
#
# For each partition, Kafka stores the group's *committed offset*, shown as a triangle. This is the offset of the next
# message to read. In this model, a consumer ships one order and then commits.
#
# 1. Click c2 and choose *Restart*. It is assigned a partition again.
# 2. Click c1 and choose *Pause*. Watch c2 take over.

# %% name="twice-predict" tags=["predict"] done=["did('restart', 'c2') and c2.assigned == [] then c2.assigned == [1]", "did('pause', 'c1') then c2.assigned == [0, 1]"] fold=true targets=["c2", "c1"]
scene = scenes.group() | {"start": 480}
scene["schedule"] = [*cases.orders(6, every=50, keys=("ann", "eve")), at(450, "crash", node="c2")]
Lab(**scene, tab="Partitions", predict=Prediction(**questions.GROUP_IN_MODEL))

# %% [markdown] name="twice-group-task" tags=["explain"]
# ### Consumers share the work
#
# When a member joins, leaves or crashes, the partitions are reassigned. During this *rebalance*, `poll` calls your
# `on_revoke` and `on_assign` functions. With the settings in `SHOP`, a member is considered crashed after three seconds
# without a heartbeat (the default is 45).
#
# By default, every five seconds the real client commits whatever `poll` has returned, whether or not the work is
# finished. `SHOP` turns this off. If there is no committed offset, `SHOP` makes the consumer start at the oldest
# message.

# %% name="twice-group" tags=["explain"]
def join(lab, name):
    def on_assign(consumer, partitions):
        print(name, "is assigned", len(partitions), "of 2 partitions")

    def on_revoke(consumer, partitions):
        print(name, "gives up", len(partitions))

    consumer = Consumer(lab.settings(name) | SHOP)
    consumer.subscribe(["orders"], on_assign=on_assign, on_revoke=on_revoke)
    return consumer

def poll_until(consumer, partitions):  # until it has so many partitions
    for _ in range(600):
        if len(consumer.assignment()) == partitions:
            return
        consumer.poll(0.1)  # may call on_revoke or on_assign
    raise TimeoutError(f"the consumer has not got exactly {partitions} of the partitions; run the cell again")

with KafkaLab() as lab:
    lab.create_topic("orders", partitions=2)
    c1 = join(lab, "c1")
    poll_until(c1, partitions=2)
    print("c2 joins the group.")
    c2 = join(lab, "c2")
    poll_until(c1, partitions=1)
    poll_until(c2, partitions=1)
    print("c2 crashes.")
    lab.crash("c2")
    poll_until(c1, partitions=2)

# %% [markdown] name="twice-break-task" tags=["play"]
# ### Break it
#
# Here c1 ships order 1, commits, and crashes. Deleting a step has the same effect as crashing before it.
#
# 1. Run the cell. How many times is each order shipped?
# 2. Delete one line so that order 1 is shipped twice.
# 3. Put that line back, and imagine that c1 commits before it ships. Delete one line so that order 1 is never shipped.

# %% name="twice-break" tags=["play"]
with KafkaLab() as lab:
    lab.create_topic("orders")
    send(Producer(lab.settings("p1")), 1, 2, 3)  # sends these orders, and waits until they are acknowledged
    c1 = Consumer(lab.settings("c1") | SHOP)
    c1.subscribe(["orders"])
    message = next_message(c1)
    lab.ship(message)  # does the work
    c1.commit(message, asynchronous=False)  # commits the offset after this message
    lab.crash("c1")
    c2 = Consumer(lab.settings("c2") | SHOP)
    c2.subscribe(["orders"])
    ship_all(lab, c2)
    lab.print_shipped()

# %% [markdown] name="twice-break-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# Initially, each order is shipped once. Without `c1.commit(...)`, c2 ships order 1 again. Without `lab.ship(message)`,
# c2 starts with order 2, although nobody has shipped order 1.
#
# </details>
#
# A consumer that does the work first and commits afterwards may repeat a message but never skips one. This is
# *at-least-once* processing. A consumer that completes its commit first may skip a message but never repeats one. This
# is *at-most-once* processing.

# %% [markdown] name="twice-commit-task" tags=["explain"]
# ### Wait for the commit
#
# By default, `commit` returns before the broker has received the offset, so a crash can still lose the commit. Our
# cells therefore pass `asynchronous=False`, which makes the call wait. Below, each consumer has its own group and
# crashes right after `commit`.

# %% name="twice-commit" tags=["explain"]
def commit_and_crash(lab, name, asynchronous):
    consumer = Consumer(lab.settings(name) | SHOP | {"group.id": name})
    consumer.subscribe(["orders"])
    message = next_message(consumer)
    lab.delay(name, 1)  # a commit now takes a second to reach the broker
    consumer.commit(message, asynchronous=asynchronous)
    lab.crash(name)
    print(f"With asynchronous={asynchronous}, the committed offset is", lab.committed(name, "orders"))

with KafkaLab(chart=False) as lab:
    lab.create_topic("orders")
    send(Producer(lab.settings("p1")), 1, 2, 3)
    commit_and_crash(lab, "c1", asynchronous=True)
    commit_and_crash(lab, "c2", asynchronous=False)

# %% [markdown] name="twice-lag-task" tags=["explain"]
# ### How far behind is the group?
#
# Below, orders arrive faster than c1 handles them. The end offset marks the end of the readable part of the partition's
# log, and the group's *lag* is this offset minus the committed offset. The lag includes messages that have been read
# but not committed.
#
# ![](lag.svg)

# %% name="twice-lag" tags=["explain"]
with KafkaLab(chart=False) as lab:
    lab.create_topic("orders")
    p1 = Producer(lab.settings("p1"))
    c1 = Consumer(lab.settings("c1") | SHOP)
    c1.subscribe(["orders"])
    partition = TopicPartition("orders", 0)
    for _ in range(3):
        send(p1, 1, 2, 3)  # three orders arrive while c1 handles one
        message = next_message(c1)
        c1.commit(message, asynchronous=False)
        committed = c1.committed([partition])[0].offset
        oldest, end = c1.get_watermark_offsets(partition)
        print(f"end offset {end}, committed offset {committed}, lag {end - committed}")

# %% [markdown] name="twice-sender-task" tags=["explain"]
# ### The producer can repeat a message, too
#
# A producer that does not receive an acknowledgement in time sends its message again. Below, p1's timeout is 500 ms,
# and a paused follower delays the acknowledgement of order 2.
#
# 1. Run the cell. How many times is order 2 stored?
# 2. Write `idempotence=True` in the last line and run it again. What changes?

# %% name="twice-sender" tags=["explain"]
def slow_reply(lab, idempotence):
    lab.create_topic("orders")
    p1 = Producer(lab.settings("p1") | {"enable.idempotence": idempotence, "request.timeout.ms": 500})
    send(p1, 1)
    lab.pause("b3")  # the leader b1 now waits for this replica before it acknowledges
    send(p1, 2, timeout=1.5)
    lab.resume("b3")
    send(p1, 3)
    lab.print_topic("orders")

show_on_brokers(slow_reply, idempotence=False)

# %% [markdown] name="twice-sender-answer" tags=["explain"]
# <details><summary>Answer</summary>
#
# In the first run, order 2 is stored more than once, because the leader already had it. In the second, it is stored
# only once.
#
# </details>
#
# With `"enable.idempotence"`, which is off by default in confluent-kafka, the producer numbers its messages and the
# leader recognises retries. A second call to `produce` still creates a second message.
#
# This does not help when a consumer crashes. *Exactly-once* processing means that each message takes effect once, even
# if it is read twice. For work outside Kafka, your own code must ensure this.

# %% [markdown] name="count-once-statement" tags=["exercise"]
# ### Exercise: count each order once (20 minutes)
#
# Write `count_orders`, which reads orders and counts them in the database `db`. At the end, `db.get("tea")` must be the
# number of orders for tea, and likewise for the other products.
#
# - `consumer` is a confluent-kafka `Consumer`. It is subscribed to the "orders" topic, which has two partitions.
# - A message's value is the product, and its key is the customer. Two different orders may have the same key and value.
# - Commit your offsets, since this consumer does not do so automatically.
# - Your function may crash before or after any `put` or `commit`, and is then restarted. Only Kafka and `db` survive.
# - In `db`, each name is a `str` and each value is an integer. You may add entries of your own.
#
# The check modifies `poll` and `consume` so that they ignore their timeout and come back empty only when everything has
# been read. You may return at that point, but real programs must keep polling. By default, a broker makes a new group
# wait three seconds, so a loop that stops at the first `None` from `poll(1.0)` would count nothing. In the check, it is
# also not an error to call `commit` with nothing new to commit, and a `commit()` without a message or offsets always
# waits.
#
# | call | what it does |
# |---|---|
# | `consumer.poll(1.0)` | Returns the next message. |
# | `message.value().decode()` | Returns the product. |
# | `message.partition()`, `message.offset()` | Return the message's partition and its offset in that partition. |
# | `consumer.commit(message)` | Commits the offset after this message. With `asynchronous=False`, it waits. |
# | `db.get(name, default)` | Returns the number stored under this name, or `default` if there is none. |
# | `db.put({name: number, ...})` | Stores all these entries in one step. A crash leaves either all of them or none. |

# %% [markdown] name="count-once-hints" tags=["hints"]
# 1. If you count first and commit afterwards, no order is lost, but one may be delivered again. What stays the same
#    when an order is redelivered, yet differs between any two orders? Remember that each partition has its own offsets.
# 2. Have `db` remember how far you have counted in each partition, and do not recount any order before that point. A
#    crash can occur between two calls to `put`, so the count and this record must be stored in one step. Kafka still
#    needs your commit, even for an order that you have already counted.

# %% name="count-once-exercise" tags=["exercise"] points=7 service="kafka" learned="Your consumer stores its offset together with its work, so a repeated message does no harm."
def count_orders(consumer, db):
    ### BEGIN SOLUTION
    from confluent_kafka import KafkaException

    while True:
        order = consumer.poll(1.0)
        if order is None:
            continue
        if order.error():
            raise KafkaException(order.error())
        product, place = order.value().decode(), f"next in {order.partition()}"
        if order.offset() >= db.get(place, 0):
            db.put({product: db.get(product, 0) + 1, place: order.offset() + 1})
        consumer.commit(order, asynchronous=False)
    ### END SOLUTION

# %% name="count-once-mutant-saves-first" tags=["mutant"] property="An order is lost" catalogue="L7"
def count_orders(consumer, db):
    while (got := consumer.poll(1.0)) is not None:
        name = got.value().decode()
        consumer.commit(got)
        db.put({name: db.get(name, 0) + 1})

# %% name="count-once-mutant-saves-last" tags=["mutant"] property="An order is counted twice" catalogue="L10"
def count_orders(consumer, db):
    while (got := consumer.poll(1.0)) is not None:
        name = got.value().decode()
        db.put({name: db.get(name, 0) + 1})
        consumer.commit(got)

# %% name="count-once-mutant-count-then-mark" tags=["mutant"] property="An order is counted twice" catalogue="L7"
def count_orders(consumer, db):
    while (got := consumer.poll(1.0)) is not None:
        name = got.value().decode()
        mark = f"{got.partition()} {got.offset()}"
        if not db.get(mark):
            db.put({name: db.get(name, 0) + 1})
            db.put({mark: 1})
        consumer.commit(got)

# %% name="count-once-mutant-mark-then-count" tags=["mutant"] property="An order is lost" catalogue="L7"
def count_orders(consumer, db):
    while (got := consumer.poll(1.0)) is not None:
        name = got.value().decode()
        mark = f"{got.partition()} {got.offset()}"
        if not db.get(mark):
            db.put({mark: 1})
            db.put({name: db.get(name, 0) + 1})
        consumer.commit(got)

# %% name="count-once-mutant-one-place" tags=["mutant"] property="Each partition counts its own offsets" catalogue="L6"
def count_orders(consumer, db):
    while (got := consumer.poll(1.0)) is not None:
        name = got.value().decode()
        if got.offset() >= db.get("next", 0):
            db.put({name: db.get(name, 0) + 1, "next": got.offset() + 1})
        consumer.commit(got)

# %% name="count-once-mutant-by-content" tags=["mutant"] property="two orders may look the same"
def count_orders(consumer, db):
    while (got := consumer.poll(1.0)) is not None:
        name = got.value().decode()
        mark = f"{got.key().decode()} {name}"
        if not db.get(mark):
            db.put({name: db.get(name, 0) + 1, mark: 1})
        consumer.commit(got)

# %% name="count-once-mutant-in-memory" tags=["mutant"] property="An order is counted twice" catalogue="L10"
def count_orders(consumer, db):
    seen = set()
    while (got := consumer.poll(1.0)) is not None:
        name = got.value().decode()
        if (got.partition(), got.offset()) not in seen:
            seen.add((got.partition(), got.offset()))
            db.put({name: db.get(name, 0) + 1})
        consumer.commit(got)

# %% name="count-once-mutant-last-order" tags=["mutant"] property="for each partition" catalogue="L6"
def count_orders(consumer, db):
    while (got := consumer.poll(1.0)) is not None:
        name, mark = got.value().decode(), 2 * got.offset() + got.partition()
        if db.get("last") != mark:
            db.put({name: db.get(name, 0) + 1, "last": mark})
        consumer.commit(got)

# %% name="count-once-mutant-never-saves" tags=["mutant"] property="Where do you commit it"
def count_orders(consumer, db):
    while (got := consumer.poll(1.0)) is not None:
        name = got.value().decode()
        mark = f"{got.partition()} {got.offset()}"
        if not db.get(mark):
            db.put({name: db.get(name, 0) + 1, mark: 1})

# %% name="count-once-mutant-idle-steps" tags=["mutant"] property="An order is counted twice"
def count_orders(consumer, db):
    for step in range(6):
        db.put({"step": step})
    while (got := consumer.poll(1.0)) is not None:
        name = got.value().decode()
        db.put({name: db.get(name, 0) + 1})
        consumer.commit(got)

# %% name="count-once-mutant-offset-zero" tags=["mutant"] property="at offset 0"
def count_orders(consumer, db):
    """Takes the stored offset 0 for no offset, so it can count the first order of a partition twice."""
    while (got := consumer.poll(1.0)) is not None:
        name, mark = got.value().decode(), f"last in {got.partition()}"
        last = db.get(mark, None)
        if not last or got.offset() > last:
            db.put({name: db.get(name, 0) + 1, mark: got.offset()})
        consumer.commit(got, asynchronous=False)

# %% name="count-once-plain" tags=["check"] points=2 title="The counts are right, and the offsets are committed"
import dslab
dslab.judge_count("count-once", count_orders, "plain")

# %% name="count-once-lost" tags=["check"] points=2 title="No order is lost in a crash"
import dslab
dslab.judge_count("count-once", count_orders, "lost")

# %% name="count-once-twice" tags=["check"] points=2 title="No order is counted twice after a crash"
import dslab
dslab.judge_count("count-once", count_orders, "twice")

# %% name="count-once-hidden" tags=["hidden"] points=1 title="The consumer crashes twice in a row"
import dslab
dslab.judge_count("count-once", count_orders, "again", seed=11, then=[
    ([(0, "ida", "oil"), (0, "ida", "oil"), (1, "ida", "oil"), (1, "tom", "fig"), (0, "tom", "tea")], [4, 1])])

# %% [markdown] name="twice-own-task" tags=["play"]
# ### Neither twice nor never
#
# In "Break it", a crash between the work and the commit meant that an order was shipped twice or never. The next cell
# crashes your function just before it stores a count, and later just after it stores one. Each time, three orders
# arrive, and a function that passes the checks counts exactly three.
#
# In the chart, a1 runs your function. Press *Play* and watch what it does after each restart.

# %% name="twice-own" tags=["play"]
show_crashes(count_orders)

# %% [markdown] name="twice-summary" tags=["reflect"]
# ### In short
#
# After a rebalance, a consumer starts at its group's committed offset. Committing after the work gives at-least-once
# processing, whereas completing the commit before the work gives at-most-once processing. For exactly-once processing,
# either make repetition harmless, or store the effect and the next offset in one atomic step. Skip any message below
# that stored offset, and commit only after the work. Only one consumer at a time may do this work, and each piece of
# work must appear in the topic only once.

# %% [markdown] name="twice-notes" tags=["notes"]
# ### Notes: each order exactly once

# %% [markdown] name="twice-notes-model" tags=["notes"]
# #### System model
#
# A topic holds orders, and no message is lost or removed. Initially, the group has no committed offset. A consumer
# handles messages one at a time, and its work updates a database outside Kafka. The consumer may crash between any two
# steps, losing its memory, and another consumer, its successor, then takes over. We assume that there is a last
# consumer that keeps running, since otherwise the work might never be finished.
#
# - **M1.** Each order is stored in the topic as exactly one message.
# - **M2.** Only one consumer runs at a time, and no write from a crashed consumer reaches the database later.
# - **M3.** The database retains its data and can update several entries in one atomic step.
#
# We argue from two guarantees, which we take without proof from the section on message delivery semantics in Kafka's
# "Design".
#
# - **G1.** A consumer receives each partition's messages in offset order and misses none from its starting point
#   onwards. A stored message keeps its partition and offset.
# - **G2.** A consumer starts at an offset that its group has committed for that partition. If there is none, our
#   `"earliest"` setting makes it start at the oldest message.
#
# #### Definitions
#
# - A *consumer group* is a set of consumers that share the work of reading a topic. Kafka assigns each partition to one
#   member.
# - *Rebalancing*, or a *rebalance*, reassigns a consumer group's partitions, for example when a member joins, leaves or
#   appears to have crashed.
# - A group's *committed offset* for a partition is the offset at which the group's next consumer starts. Consumers set
#   it, and Kafka stores it.
# - A group's *lag* in a partition is the offset at which the readable log ends, minus the committed offset. It counts
#   offsets, not all of which hold a message.
# - With *at-least-once processing*, each message takes effect one or more times. With *at-most-once processing*, it
#   takes effect once or not at all.
# - With *exactly-once processing*, each message takes effect once, although it may be read several times.

# %% [markdown] name="twice-problem-batches" tags=["problem"]
# **Problem 1 (4 marks).** A partition contains offsets 0 to 11. A consumer takes five messages at a time, ships them in
# order, and then commits synchronously. It crashes just after shipping offset 7. What are the committed offset and the
# lag? Which messages does its successor repeat? Answer the same questions for a consumer that commits each batch before
# shipping it, and name the messages that are lost.
#
# <details><summary>Solution and marks</summary>
#
# - The committed offset is 5, and the lag is $12 - 5 = 7$. **(1)**
# - The successor ships 5, 6 and 7 again. **(1)**
# - If the commit comes first, the committed offset is 10, and the lag is 2. **(1)**
# - Nothing is repeated, but 8 and 9 are never shipped. **(1)**
#
# </details>

# %% name="twice-problem-batches-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    committed=Value("the committed offset", 5, "Which batches has the consumer finished?",
                    [(4, "Is the committed offset the last message handled or the next one to read?"),
                     (8, "Does this consumer commit after every message?")]),
    lag=Value("the lag", 7, "What is the end offset, and what is subtracted from it?",
              [(6, "Is the end offset that of the last message, or the one after it?"),
               (4, "Does Kafka know which messages have been shipped?")]),
    repeated=Value("the set of offsets that are shipped again", {5, 6, 7},
                   "Where does the successor start, and what had been shipped from there on?"),
    committed_early=Value("the committed offset if each commit comes first", 10,
                          "Which batch had the consumer begun to ship?",
                          [(9, "Is the committed offset the last message of the batch or the next one to read?")]),
    lost=Value("the set of offsets that are then never shipped", {8, 9},
               "What lies between the last shipped message and the successor's start?"),
)

# %% [markdown] name="twice-notes-limit" tags=["notes"]
# #### Why no ordering of the steps is enough
#
# **Proposition 7.2.1.** Suppose that the effect is a separate step that leaves no trace a consumer can read. Suppose
# also that repeating it is harmful, as with shipping a parcel. Then no consumer achieves exactly-once processing in
# every run.
#
# **Argument.** Consider two runs that are identical until the consumer is about to ship an order. The consumer crashes
# just before shipping in the first run, and just after shipping in the second. Because shipping leaves no trace, the
# two runs are indistinguishable to the successor, which can therefore act in the same way in both. If it ships the
# order, the second run ends up with two parcels. If it never does, the first run has none. ∎
#
# ![](runs.svg)
#
# The proposition has two conditions, so there are two ways out. One is to make repetition harmless, which is the idea
# of idempotence: setting an address twice, for example, has the same result as setting it once. The other is to have
# the effect leave a record in the same atomic step, so that the successor can tell the two runs apart.
#
# The algorithm takes the second approach. Its record is a number $d$ in the database: the offset of the first message
# that has not yet taken effect. Suppose that c1 counts the order at offset 4, sets $d$ to 5 in the same step, and then
# crashes before committing. Its successor c2 receives offset 4 again but skips the message, because 4 is below $d$. The
# commit must come last: if c1 committed 5 first and crashed before counting, c2 would never receive this order.
#
# ![](steps.svg)

# %% [markdown] name="twice-notes-algorithm" tags=["notes", "algorithm"]
# #### Algorithm: A consumer that stores its offset with its work
#
# **State.** The database holds the effects and, for each partition, a separate number $d$, initially 0. Kafka holds the
# group's committed offsets. The consumer itself keeps nothing across a crash.
#
# **Messages.** The consumer calls `poll` and `commit` on Kafka, and `get` and `put` on the database. It may crash
# between any two calls.
#
# **The consumer starts.**
#
# - **R1.** Join the group with automatic commits turned off, and call `poll` repeatedly. If it returns nothing, keep
#   polling. If it returns an error, stop and leave the work to a successor.
#
# **`poll` returns a message.**
#
# - **R2.** Read $d$ for the message's partition. If the message's offset is below $d$, skip the message and go to R4.
# - **R3.** Otherwise, in one atomic step, store the effect and set $d$ to the offset plus 1. Wait for this step to
#   complete. Nothing else changes $d$.
# - **R4.** Only then commit the message's offset plus 1. Nothing else commits, not even the library.
#
# **Departures.** Kafka's "Design" proposes storing the offset in the same place as the output. A consumer could then
# start directly at $d$, whereas ours starts at the committed offset and skips forward.

# %% [markdown] name="twice-notes-argument" tags=["notes"]
# #### The claim
#
# **Claim 7.2.1 (Exactly once).** Under M1 to M3 and R1 to R4, no order takes effect twice, and every order eventually
# takes effect.
#
# **Argument.** The number $d$ records how far the work has progressed. The committed offset may fall behind $d$, in
# which case a successor receives finished messages again, but it is never ahead of $d$, so a successor misses no work.
# Consider a single partition.
#
# 1. No message takes effect twice. A consumer changes $d$ only when it stores an effect (R3), and only for an offset of
#    at least $d$ (R2). No other consumer writes between the comparison and the change (M2), and the database retains
#    $d$ across a crash (M3), so $d$ never decreases. The step that stores a message's effect also raises $d$ above that
#    message's offset (R3). The message is therefore skipped from then on (R2).
# 2. No committed offset is higher than $d$. A consumer commits an offset only after it has skipped or stored the
#    message just before that offset (R4). In both cases, that message lies below $d$.
# 3. When a consumer receives a message, all earlier messages are below $d$. This holds for its first message, because a
#    consumer starts at the oldest message or at a committed offset (G2, step 2). It remains true because the consumer
#    misses no message (G1) and handles each one before the next.
# 4. All messages below $d$ have taken effect. This holds initially, when $d$ is 0. After that, $d$ increases only when
#    a message from this partition takes effect (R2, R3). Since all earlier messages were already below $d$ (step 3),
#    $d$ moves past this one message only.
# 5. The last consumer reaches every message from its starting point onwards (R1, G1), so $d$ moves past them all. By
#    steps 1 and 4, each message takes effect exactly once.
# 6. Each order is one message (M1), so the same holds for orders. ∎
#
# ![](once.svg)

# %% [markdown] name="twice-problem-paused" tags=["problem"]
# **Problem 2 (5 marks).** A consumer reads $d$ and compares it with the offset. Then, in one atomic step, it increments
# a count and sets $d$. The team argues that no two consumers can interfere, since Kafka assigns each partition to one
# member and also refuses commits from any member that it has removed. Judge this design and repair it.
#
# <details><summary>Solution and marks</summary>
#
# - c1 gets offset 4, reads $d = 4$, and pauses. After a rebalance, c2 counts offsets 4 and 5, so $d = 6$. **(1)**
# - c1 wakes up, counts offset 4 again, and sets $d$ back to 5. **(1)**
# - Kafka refuses c1's commit, but the database has already changed. **(1)**
# - Have the atomic step itself compare the offset with $d$ and do nothing if the offset is lower. **(1)**
# - Then $d$ never decreases, and step 1 holds for any number of consumers. c1's late step has no effect. **(1)**
#
# </details>

# %% name="twice-problem-paused-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    intro="Try this run: c1 gets offset 4, reads $d = 4$, and pauses. After a rebalance, c2 handles offsets 4 and 5. "
          "Then c1 wakes up and continues.",
    counted=Value("how many times offset 4 is counted", 2, "What is c1's next step when it wakes up?",
                  [(1, "Does c1 talk to Kafka, or read d again, before it writes to the database?")]),
    d=Value("the value of d at the end", 5, "Who writes d last, and for which offset?",
            [(6, "Does anything in the atomic step keep d from decreasing?"),
             (7, "Is d incremented, or set from the message's offset?")]),
    repair=Choice("the repair", "Compare the offset with $d$ inside the atomic step.",
                  {"Check $d$ again just before the atomic step.": "What if c1 pauses after that read?",
                   "Check that it still owns the partition, and then write.": "How long does that stay true?",
                   "Commit to Kafka first, and write only if that works.": "What if c1 crashes in between?"}),
)

# %% [markdown] name="twice-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Rows R2 to R4 modify a correct solution to "Exercise: count each order once". For R3, run the check "No order is
# counted twice after a crash". For R2 and R4, run "No order is lost in a crash".
#
# | without | what to change | what happens | first false line |
# |---|---|---|---|
# | M1 | Run `slow_reply` with `idempotence=False`. | A retry stores order 2 again, at a new offset. | step 6 |
# | R2 | Keep a single $d$ for both partitions. | An order is skipped because the other partition is ahead. | step 4 |
# | R3 | Store the count, then $d$ in a second `put`. | After a crash in between, an order is counted twice. | step 1 |
# | R4 | Commit with `asynchronous=False` before the `put`. | After a crash in between, an order is lost. | step 2 |
#
# `slow_reply` appears under "The producer can repeat a message, too". The run under "Where does the next consumer
# begin?" is the second run in the proposition's argument.
#
# #### What the claim does not say
#
# The claim covers only effects inside the database. An email cannot be part of the database's atomic step, so, like the
# parcel, it can still be sent twice or not at all.
#
# Kafka does not ensure that only one consumer runs at a time (M2). A paused member loses its partitions, but it may
# wake up and finish its current message. If it compared the offset with $d$ before pausing, both it and its successor
# may store the effect. To prevent this, the database must either compare $d$ within the atomic step itself or check a
# fencing token.
#
# ![](paused.svg)
#
# We also assumed that each order is one message (M1), which an idempotent producer ensures only for its own retries. If
# a customer orders again after a timeout, the new message has a new offset, so the consumer does not skip it. Only an
# id in the order can reveal such a duplicate.
#
# #### In real systems
#
# With an SQL database, the effect and the offset go into one transaction. Committing to Kafka then serves only to avoid
# rereading old messages and to let operators see the lag. If the effect is a write to another topic, a Kafka
# transaction can contain both the messages and the offset. Part 7.3 uses this technique.
#
# By default, our client runs background commits that cover whatever `poll` has returned, even if the work is
# unfinished. After a crash, messages that were committed but not finished are lost, while those that were finished but
# not committed are repeated. With `enable.auto.offset.store` turned off, the client commits only what the program has
# marked with `store_offsets`.
#
# ![](background.svg)
#
# The client also sends heartbeats in the background, so they continue even if the program hangs. For this reason, a
# member is also removed from its group if it does not call `poll` for five minutes (`max.poll.interval.ms`).

# %% name="twice-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "R2",
    "Without R2, the consumer keeps a single $d$ for two partitions. It counts offsets 0 to 2 of one partition, and "
    "then receives offset 0 of the other. Consider that second partition.",
    Line("step 1", "No message takes effect twice.", "unjustified",
         "The step cites R2, but the shared number never decreases either, so it still keeps out every repetition."),
    Line("step 2", "No committed offset is higher than $d$.", "true",
         "The consumer commits 1 for this partition, while $d$ is 3."),
    Line("step 3", "When a message arrives, all earlier ones are below $d$.", "true",
         "A number that is too high only makes this easier to satisfy."),
    Line("step 4", "All messages below $d$ have taken effect.", "first",
         "The other partition has raised $d$ to 3, so offset 0 is skipped although it was never counted."),
)

# %% [markdown] name="twice-problem-addresses" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** Each message in a partition sets a customer's address, and the database does not keep a
# number $d$. A consumer commits only after storing a message, and waits for each commit. Each consumer starts at the
# latest commit, and no commit from a crashed consumer arrives later. Prove that once the last consumer has read
# everything, each customer has the address from their last message. Can a reader of the database see an address revert
# to an older one?
#
# <details><summary>Solution and marks</summary>
#
# - Let $k$ be the offset of a customer's last message, and take the last consumer that starts at or before $k$. One
#   exists, since the first consumer does so. **(1)**
# - This consumer stores $k$: either it is the last consumer, or its successor starts after $k$, which requires a commit
#   that it made after storing $k$. **(1)**
# - From then on, this consumer and all later ones store only higher offsets, none of which belongs to this
#   customer. **(1)**
# - Yes. After a crash, the successor may store an older address again before it reaches the newer one. **(1)**
#
# </details>

# %% [markdown] name="twice-problem-pseudocode" tags=["problem"]
# **Problem 4 (4 marks).** A consumer receives batches of consecutive messages from one partition. A successor's batches
# may begin and end at different offsets. M2 does not hold: a removed member may wake up and finish its batch. The
# database offers transactions, which are atomic and run one at a time. Write pseudocode that handles a batch in one
# transaction and commits one offset to Kafka. Show that no message takes effect twice.
#
# <details><summary>Solution and marks</summary>
#
# ```text
# in one transaction:
#     read d
#     for each message m of the batch, in order:
#         if m.offset >= d:
#             store the effect of m, and set d to m.offset + 1
#     write d
# when it has succeeded, commit the batch's last offset + 1 to Kafka
# ```
#
# - $d$ is read and written inside the transaction that stores the effects. **(1)**
# - Each message is compared individually, since $d$ may lie within the batch. **(1)**
# - The commit to Kafka comes after the transaction has finished. **(1)**
# - Each transaction sees the latest $d$ and never decreases it. A message that has taken effect lies below $d$, so all
#   later transactions skip it. **(1)**
#
# </details>

# %% [markdown] name="twice-problem-payments" tags=["problem", "solution"]
# **Problem 5 (7 marks): Charging for orders.** A Kafka consumer asks a payment service to charge for each order, waits
# for the reply, and then commits its offset. Each request carries an id. The service charges at most once per id and
# remembers each id for a day. The consumer generates a random id whenever it handles a message.
#
# (a) Define at-least-once and exactly-once processing.
#
# (b) Give a run in which a customer pays twice.
#
# (c) Choose a better id. Show that every message is then charged for, and that a quick restart causes no double charge.
#
# (d) Name two cases in which an order could still be paid for twice if the id is built only from what Kafka assigns.
#
# <details><summary>Solution and marks</summary>
#
# - (a) Every message takes effect at least once, or exactly once, respectively. In both cases it may be read several
#   times. **(1)**
# - (b) The consumer crashes between the charge and the commit. Its successor rereads the message and generates a new
#   id. **(1)**
# - (c) Combine the topic, partition and offset. The result is the same every time a message is read, but differs
#   between messages. **(1)**
# - (c) The commit follows the reply, so no message goes uncharged, as long as some consumer keeps running. **(1)**
# - (c) A repeated request has the same id, so the service does not charge again. **(1)**
# - (d) The message may be read again more than a day later, when the service has forgotten its id. **(1)**
# - (d) A producer may have stored the order twice, at different offsets. **(1)**
#
# In (c), accept any id that is the same on every read and differs between orders, such as the order's own number. In
# (d), any two distinct cases that really cause a double charge earn one row each.
#
# </details>

# %% [markdown] name="twice-reading" tags=["reading"]
# ### Reading
#
# - Kafka's documentation, "Design", on message delivery semantics. We use the classic group protocol. The documentation
#   also describes Kafka 4's `group.protocol=consumer`, under which the brokers set the timeout, so our client rejects
#   `session.timeout.ms`.
# - Kleppmann, *Designing Data-Intensive Applications* (2017), the chapter on stream processing.
