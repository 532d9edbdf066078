# %% [markdown] name="order-why" tags=["why"]
# ## Kafka's partitions and keys: orders in order
#
# Ann orders tea in an online shop, and cancels the order a moment later. The shop sends both messages to its warehouse.
# Suppose that the warehouse reads "cancelled" first. It finds no such order, so it does nothing. Then it reads
# "placed", and ships the tea.
#
# In this part, you will see when Kafka keeps messages in order, and ensure this for the shop.

# %% name="order-setup"
from dslab import Lab, Prediction, at
from dslab.lessons.kafka import questions
from dslab.protocols.kafka import scenes

try:
    from confluent_kafka import Consumer, Producer

    from dslab import KafkaLab
    from dslab.lessons.kafka import lessons
    from dslab.lessons.kafka.experiment import show_on_brokers
except ImportError as missing:
    print("Only the model can run here.", missing)

READER = {"group.id": "shop", "auto.offset.reset": "earliest", "enable.auto.commit": False}

# %% [markdown] name="order-predict-task" tags=["predict"]
# ### Three logs for one topic
#
# A server of Kafka is called a *broker*. The brokers keep messages in logs, and such a log with a name is a *topic*. A
# *producer* appends messages to a topic, and a *consumer* reads them. Each message gets a position in the log, its
# *offset*. The broker *acknowledges* a message by telling the producer this offset.
#
# ![](system.svg)
#
# Kafka spreads a topic's load over several logs, each with its own offsets. Such a shard is called a *partition*. It
# has nothing to do with a network partition. A partition's leader takes new messages, and followers copy them.
#
# A message can have a *partition key*, or key for short. The producer's *partitioner* takes a hash of the key, modulo
# the number of partitions. Here p1 sends six orders, with the customer as the key.
#
# ![](keys.svg)
#
# This lab is a model, whose producer sends one order at a time. c1 is paused until all six are stored.
#
# 1. Click b1 and choose *Crash*. Do Ann's orders change their partition?
# 2. Click b1 and choose *Restart*. Does it lead again?

# %% name="order-predict" tags=["predict"] done=["did('crash', 'b1') then 0 in b2.leads", "did('restart', 'b1') and not b1.registered then b1.registered then wait 300"] fold=true
scene = scenes.keys() | {"start": 1150}
scene["schedule"] = [*scene["schedule"], at(1200, "resume", node="c1")]
Lab(**scene, predict=Prediction(**questions.KEYS_IN_MODEL))

# %% [markdown] name="order-predict-answer" tags=["predict"]
# <details><summary>What happened?</summary>
#
# c1 read 3, 6, 2, 5, 1, 4, so each customer's orders stayed in order. Kafka guarantees no order across partitions.
#
# Ann's orders stay in partition 0, which b2 now leads. b1 returns as a follower. By default, Kafka would give it the
# lead back within about five minutes, but our model and our brokers don't.
#
# </details>

# %% [markdown] name="order-first-task" tags=["explain"]
# ### Write and read
#
# Reading does not remove a message. Kafka keeps it for the topic's *retention* time, by default seven days. After that,
# Kafka may delete it, even if nobody has read it.
#
# On real Kafka, p1 now sends three orders, and c1 reads them. Press *Play* to watch the recorded run.
# Messages hold bytes, which `.decode()` turns into text.
# `lab.settings` gives a client its name and the brokers' addresses, and `|` adds further settings. With `READER`, c1
# begins at the oldest message instead of waiting for new ones. Part 7.2 explains its other two settings.
#
# `poll` returns the next message, or `None` after its timeout. So `None` does not mean that all is read. Real programs
# also check `message.error()`, because `poll` can return an error.

# %% name="order-first" tags=["explain"]
with KafkaLab() as lab:
    lab.create_topic("orders")
    p1 = Producer(lab.settings("p1"))
    for product in "tea", "jam", "rye":
        p1.produce("orders", value=product)  # returns at once
    p1.flush()  # waits until each message is acknowledged or has failed
    c1 = Consumer(lab.settings("c1") | READER)
    c1.subscribe(["orders"])
    for _ in range(3):
        while (message := c1.poll(1.0)) is None:
            pass  # nothing has arrived within a second
        print("offset", message.offset(), "holds", message.value().decode())

# %% [markdown] name="order-break-task" tags=["play"]
# ### Break it
#
# Both of Ann's messages have the same key, but the shop needs a fourth partition.
#
# 1. Run the cell. In which order does c1 read Ann's messages?
# 2. Remove the `#` before `lab.add_partition`, and run it again. Which partitions do the messages go to, and
#    which message comes first?

# %% name="order-break" tags=["play"]
with KafkaLab() as lab:
    lab.create_topic("orders", partitions=3)
    p1 = Producer(lab.settings("p1"))
    p1.produce("orders", key="ann", value="placed")
    p1.flush()
    # lab.add_partition("orders")
    p1.produce("orders", key="ann", value="cancelled")
    p1.flush()
    c1 = Consumer(lab.settings("c1") | READER)
    c1.subscribe(["orders"])
    for message in c1.consume(2, timeout=60):  # waits for two messages
        print("From partition", message.partition(), "comes", message.value().decode())

# %% [markdown] name="order-break-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# With the fourth partition, "cancelled" comes first. The hash is now taken modulo 4, so this message goes to partition
# 3. "placed" stays in partition 0.
#
# The lab tells p1 about the new partition at once. By itself, a producer may need five minutes to notice.
#
# </details>
#
# One producer's messages with one key stay in order under three conditions. The number of partitions must stay the
# same, so create enough at the start. A retried message must not be stored after a later one. For that, give the
# producer `"enable.idempotence": True`. Finally, the leader checks this only for a producer that it knows, so wait for
# each partition's first acknowledgement.

# %% [markdown] name="order-report-task" tags=["explain"]
# ### Did it arrive?
#
# `produce` only puts a message into a queue. Its *delivery report* comes later, when `flush` or the producer's `poll`
# calls your `on_delivery` function.
#
# ![](report.svg)
#
# Below, p1 gives up on "jam" after five seconds (by default 300). No exception is raised, so only the report tells you.
# After such a timeout, the message may still have been stored.

# %% name="order-report" tags=["explain"]
def report(error, message):
    print(message.value().decode(), f"has failed: {error.str()}" if error else f"has offset {message.offset()}")

with KafkaLab(chart=False) as lab:
    lab.create_topic("orders")
    p1 = Producer(lab.settings("p1") | {"message.timeout.ms": 5000})
    p1.produce("orders", value="tea", on_delivery=report)
    p1.flush()  # calls report
    lab.delay("p1", 60)  # p1's messages now take a minute to reach the broker
    p1.produce("orders", value="jam", on_delivery=report)  # raises no exception
    p1.flush()

# %% [markdown] name="choose-a-key-statement" tags=["exercise"]
# ### Exercise: choose a key (10 minutes)
#
# Write `key_of`, which returns the key for one of the shop's events. The key must be a `str` that is not empty. An
# event looks like this:
#
# ```python
# {"step": "placed", "order": 101, "customer": "ann", "shop": "north"}
# ```
#
# - The step is `"placed"`, `"paid"`, `"cancelled"` or `"moved"`.
# - `"moved"` means that a customer has a new address. In such an event, the order is `None`.
# - Half of the orders come from guests, who have no account. In their events, the customer is `None`.
#
# Your keys must follow three rules:
#
# 1. The events of one order stay in order.
# 2. All events of one customer with an account stay in order.
# 3. No key has more than a tenth of all events, so that the partitions can share the work.

# %% [markdown] name="choose-a-key-hints" tags=["hints"]
# 1. Write down the events of Ann, who orders twice and moves in between, and those of two guests. Which of these events
#    must stay in order? Only equal keys are sure to share a partition.
# 2. All events of a customer with an account need one key, and that also keeps each of their orders together. One key
#    for all guests would get too many events. Look for a field that the events of one guest's order share, and that
#    differs between orders. Remember that a key is a `str`.

# %% name="choose-a-key-exercise" tags=["exercise"] points=5 learned="Your keys keep together what must stay in order, and let everything else spread over the partitions."
def key_of(event):
    ### BEGIN SOLUTION
    if event["customer"] is None:
        return f"guest {event['order']}"
    return event["customer"]
    ### END SOLUTION

# %% name="choose-a-key-mutant-step" tags=["mutant"] property="What stays the same for one order" catalogue="L6"
def key_of(event):
    return event["step"] + str(event["order"])

# %% name="choose-a-key-mutant-order" tags=["mutant"] property="What stays the same for one customer" catalogue="L6"
def key_of(event):
    return str(event["order"] or event["customer"])

# %% name="choose-a-key-mutant-no-key-for-guests" tags=["mutant"] property="A message without a key" catalogue="L6"
def key_of(event):
    return event.get("customer")

# %% name="choose-a-key-mutant-one-key-for-guests" tags=["mutant"] property="These are all guests"
def key_of(event):
    return str(event["customer"])

# %% name="choose-a-key-mutant-shop-for-guests" tags=["mutant"] property="These are all guests"
def key_of(event):
    return event["customer"] or event["shop"]

# %% name="choose-a-key-mutant-one-key" tags=["mutant"] property="however many partitions"
def key_of(event):
    return "orders"

# %% name="choose-a-key-mutant-three-keys" tags=["mutant"] property="however many partitions" catalogue="L8"
import zlib

def key_of(event):
    return str(zlib.crc32(str(event["customer"] or event["order"]).encode()) % 3)

# %% name="choose-a-key-order" tags=["check"] points=1 title="The events of an order stay in order"
import dslab
dslab.judge_key("choose-a-key", key_of, "order")

# %% name="choose-a-key-customer" tags=["check"] points=1 title="The events of a customer stay in order"
import dslab
dslab.judge_key("choose-a-key", key_of, "customer")

# %% name="choose-a-key-spread" tags=["check"] points=2 title="The events stay in order and spread out"
import dslab
dslab.judge_key("choose-a-key", key_of, "order", "spread")

# %% name="choose-a-key-hidden" tags=["hidden"] points=1 title="Another day with other customers"
import dslab
dslab.judge_key("choose-a-key", key_of, seed=7)

# %% [markdown] name="order-own-task" tags=["play"]
# ### Your keys at work
#
# Run the next cell, which sends the events of six orders with your keys. Which events share a partition?
#
# To keep a run of a `KafkaLab`, call `lab.save("run.json")` after its `with` block. To play it again, import `dslab`
# and call `dslab.show_recording("run.json")`.

# %% name="order-own" tags=["play"] fold="Lab: Your keys"
lessons.show_keys(key_of)

# %% [markdown] name="order-summary" tags=["reflect"]
# ### In short
#
# Kafka keeps messages in order within each partition, but not across partitions. The partitioner chooses the partition
# from a hash of the partition key. So give one key to all messages that must stay in order, and spread the rest over
# many keys. One producer's acknowledged messages with one key then stay in order, if the number of partitions is fixed
# and the producer is idempotent. The partition's leader must already know this producer. Only the delivery report tells
# you whether a message was acknowledged.

# %% [markdown] name="order-notes" tags=["notes"]
# ### Notes: when messages stay in order

# %% [markdown] name="order-notes-model" tags=["notes"]
# #### System model
#
# One running producer writes to a topic, and uses the default partitioner. It sends a request again until the broker
# acknowledges it, which means that the request's messages are stored. The system is asynchronous, so a request may be
# lost, or may arrive after later ones. No broker loses a message that it has stored, or forgets a producer. Part 7.3
# studies the crashes of brokers.
#
# Kafka is a real program, which we do not prove correct. These notes give an argument from three guarantees in its
# documentation and source code.
#
# - **G1.** A partition is a log that grows only at its end. A consumer gets its messages in the order of their offsets,
#   unless it goes back to read them again (Kafka's "Design").
# - **G2.** If a key is not empty, its partition depends only on the key's bytes and the number of partitions
#   (librdkafka's settings, under `partitioner`).
# - **G3.** An idempotent producer numbers its messages for each partition, in the order of the calls of `produce`. A
#   retry keeps its number. While the leader remembers a number of this producer in the partition, it appends only the
#   next number (KIP-98). From an unknown producer, it may accept any number (the broker's source code).
#
# #### Definitions
#
# - A *broker* is a server of Kafka.
# - A *topic* is a named collection of messages in Kafka. A *producer* appends messages to it, and a *consumer* reads
#   them without removing them.
# - A *partition* of a topic is one of the logs into which the topic is split. It is a shard, and has nothing to do with
#   a network partition.
# - An *offset* is the position of a message in its partition, counted from 0.
# - A *partition key* is the part of a message from which its partition is chosen. The *partitioner* is the producer's
#   function that makes this choice.
# - *Per-partition order* is the guarantee that all consumers get the messages of one partition in the same order. It
#   says nothing about messages in different partitions.
# - An *idempotent producer* numbers its messages, so that a broker can recognise a retry and does not store it again.
# - A *delivery report* tells a program that its message was acknowledged, or that the producer has given up. In the
#   second case, the message may still be stored.
# - *Retention* is the time or size up to which Kafka keeps a topic's messages, whether or not anybody has read them.

# %% [markdown] name="order-notes-argument" tags=["notes"]
# #### Assumptions
#
# The program calls `produce` once for a message $m_1$, and later once for $m_2$. It need not wait in between. Both
# messages are acknowledged in the end, so both are stored.
#
# - **A1.** Both messages have the same key, which is not empty.
# - **A2.** The topic's number of partitions does not change.
# - **A3.** The producer is idempotent.
# - **A4.** Before $m_1$ is produced, its partition has acknowledged an earlier message of this producer.
#
# Suppose that the partition's leader has stored a producer's messages up to number 4. If number 6 arrives next, the
# leader refuses it, because number 5 must come first. Then number 5 arrives twice, and the leader stores it once. It
# acknowledges both copies, since the first acknowledgement may have been lost. But if the leader knows no number of
# this producer, it may accept number 6 before number 5. This is why we assume an earlier message (A4).
#
# The listing shows these cases for one partition. `last[p]` is the last number that the leader has stored for the
# producer `p`. Real Kafka handles whole batches of messages, and recognises retries only of the latest batches.
#
# ```text
# when message m arrives with number n from producer p:
#     if last[p] is unknown, or n = last[p] + 1:
#         append m, set last[p] to n, and acknowledge
#     else if number n of p is stored: acknowledge it again
#     else: refuse m
# ```
#
# ![](numbers.svg)
#
# #### The claim
#
# **Claim 7.1.1 (Order for one key).** Under A1 to A4, each of the two messages is stored only once. A consumer that
# reads both, and does not go back, gets $m_1$ before $m_2$.
#
# **Argument.** Equal keys bring both messages into one log. The numbers keep that log in the producer's order, however
# the requests arrive.
#
# 1. The partitioner gets the same key for both messages, and this key is not empty (A1).
# 2. The partitioner also gets the same number of partitions (A2). Its choice depends on nothing else (G2), so both
#    messages go to the same partition.
# 3. In this partition, the producer's messages have growing numbers, and a retry has the number of its first try (A3,
#    G3). Once the leader has stored a number, it appends only higher numbers. So it does not append the retry of a
#    stored message, and no message is stored twice.
# 4. $m_1$ has a lower number than $m_2$, because $m_1$ was produced first (A3, G3). The leader remembers a still lower
#    number, from the earlier message (A4). From there on, it appends only the next number (G3). So the leader refuses
#    $m_2$ until it has stored $m_1$. Therefore $m_1$ has the lower offset.
# 5. A consumer reads this partition in the order of its offsets (G1), and so gets $m_1$ first. ∎
#
# ![](order.svg)

# %% [markdown] name="order-notes-without" tags=["notes"]
# #### Drop an assumption
#
# The first two rows change the cell under "Break it". The others use the two cells below.
#
# | without | what to change | what happens | first false line |
# |---|---|---|---|
# | A1 | Give the second message `key="lea"`. | "cancelled" goes to partition 2, and is read first. | step 1 |
# | A2 | Remove the `#` before `lab.add_partition`. | "cancelled" goes to partition 3, and is read first. | step 2 |
# | A3 | Leave `idempotence=False`. | A late request stores "placed" again, behind "cancelled". | step 3 |
# | A4 | Run `overtake`. | A new producer's "cancelled" arrives first and is stored. "placed" is refused. | step 4 |
#
# In the row A4, "placed" is never acknowledged under its number, so the claim's premise fails too. If it is sent again
# with a new number, it lands behind "cancelled".

# %% [markdown] name="order-without-task" tags=["notes"]
# Below, p1's first request is held up in the network, and its connection breaks. p1 sends "placed" again, and then
# "cancelled". Only then does the first request arrive, and the lab shows it only from that moment. Run the cell. Then
# write `idempotence=True` in the last line, to see the same fault do no harm.

# %% name="order-without" tags=["notes"]
def late_request(lab, idempotence):
    lab.create_topic("orders")
    p1 = Producer(lab.settings("p1") | {"enable.idempotence": idempotence})
    with lab.hold_up("p1"):  # p1's next request arrives only at the end of this block
        for step in "placed", "cancelled":
            p1.produce("orders", key="ann", value=step)
            p1.flush()
    c1 = lab.consumer("c1", "orders")  # its poll returns None when all is read
    print("c1 reads:", *(message.value().decode() for message in iter(c1.poll, None)))

show_on_brokers(late_request, idempotence=False)

# %% [markdown] name="order-first-without-task" tags=["notes"]
# The lab can't make our client's requests overtake each other. So the next cell is a model of the leader, and not
# Kafka. Kafka 4.4 stores and refuses the same messages when it gets these requests directly.

# %% name="order-first-without" tags=["notes"]
def overtake(last):  # the producer's last number that the leader remembers
    first = 0 if last is None else last + 1
    for number, step in (first + 1, "cancelled"), (first, "placed"):
        if last is None or number == last + 1:
            last = number
            print(f"  number {number} ({step}) is stored")
        else:
            print(f"  number {number} ({step}) is refused")


print("In this model, the leader does not know the producer:")
overtake(last=None)
print("It remembers number 0:")
overtake(last=0)

# %% [markdown] name="order-notes-limits" tags=["notes"]
# #### What the claim does not say
#
# The claim does not order the messages of two producers, because each producer has its own numbers. A program that
# restarts is a new producer. If the program itself calls `produce` again, the message gets a new number, so the leader
# can't recognise the repetition.
#
# Our model's producer tries forever. A real producer gives up after a timeout, and starts its numbers afresh. The
# leader then no longer waits for $m_1$, so $m_2$ may be stored without $m_1$. A real leader also forgets a producer
# that stays silent for long, even if that producer's messages remain. It may then accept any number again.
#
# The claim ends when `poll` returns. If a consumer hands "placed" to one thread and "cancelled" to another, the second
# thread may finish first.
#
# #### In real systems
#
# The partitioner runs in the producer, and client libraries use different hash functions. By default, librdkafka uses
# CRC32 and the Java client uses Murmur2. Producers in two languages may therefore send one key to different
# partitions, unless you set the same partitioner.
#
# A topic with one partition orders all its messages, but a single leader must take them all. The same limit applies to
# one key. A very busy key overloads its partition, and more partitions do not help, because all messages with this key
# still go to one partition.

# %% [markdown] name="order-problem-modulo" tags=["problem"]
# #### Problems
#
# **Problem 1 (4 marks).** A key's partition is its hash modulo the number of partitions. Four keys have the hashes 12,
# 7, 22 and 25. Their topic grows from three partitions to four. Where does each key go before and after, and which keys
# may get out of order? If hashes are spread evenly, what fraction of all keys stays in its partition? What fraction
# stays if the topic grows from three partitions to six?
#
# <details><summary>Solution and marks</summary>
#
# - Before, they go to 0, 1, 1 and 1. Afterwards, they go to 0, 3, 2 and 1. **(1)**
# - The keys with the hashes 7 and 22 move, so their new messages may be read before their old ones. **(1)**
# - Of the twelve remainders modulo 12, only 0, 1 and 2 keep their partition. So a quarter stays. **(1)**
# - Of the six remainders modulo 6, again 0, 1 and 2 keep it. So half of the keys stay. **(1)**
#
# </details>

# %% [markdown] name="order-problem-waiting" tags=["problem"]
# **Problem 2 (4 marks).** A1 and A2 hold, but the producer is not idempotent. Instead, the program calls `produce` for
# $m_2$ only after $m_1$ is acknowledged. Prove that $m_1$ first occurs in the log before $m_2$ does. Each message has a
# unique id. How can a consumer get each once, and in order? Why is it not enough to compare each id with the one just
# before?
#
# <details><summary>Solution and marks</summary>
#
# - Both messages go to one partition, by steps 1 and 2. When $m_1$ is acknowledged, it is already stored there. **(1)**
# - Every request with $m_2$ is sent later, and the log grows only at its end. So $m_2$ has only higher offsets. **(1)**
# - The consumer remembers all ids, and skips a message whose id it has seen. This keeps just the first occurrences.
#   **(1)**
# - A late request can make the log $m_1, m_2, m_1$, in which the repeated message follows a different one. **(1)**
#
# </details>

# %% [markdown] name="order-problem-servers" tags=["problem"]
# **Problem 3 (4 marks).** A shop has two web servers, each with its own idempotent producer. Both use the same
# partitioner, with the customer as the key, and the partitions are fixed. A server replies to the customer as soon as
# `produce` returns. Ann orders at one server, gets the reply, and cancels at the other. Can the warehouse read
# "cancelled" first? Improve the design, and say what your change costs and what it leaves open.
#
# <details><summary>Solution and marks</summary>
#
# - Yes. "placed" may still wait in the first producer's queue while the second one's message is stored. **(1)**
# - Let a server reply only after a successful delivery report. "placed" is then in the log before "cancelled" is
#   produced. **(1)**
# - Each reply now waits for a round trip to the brokers. **(1)**
# - After a failed report, "placed" may or may not be stored, so the server can't tell Ann that it has failed. **(1)**
#
# </details>

# %% [markdown] name="order-problem-pseudocode" tags=["problem"]
# **Problem 4 (4 marks).** A topic may grow, and its producer is not idempotent. So one key's messages can reach the
# single consumer in any order, and more than once.
# The producer's program writes a counter into each message: 0, 1, 2 and so on, separately for each key.
# Nobody crashes. Write pseudocode for a consumer that handles each key's messages once, and in order. What happens if
# the producer gives up on one message?
#
# <details><summary>Solution and marks</summary>
#
# ```text
# at first, next[k] is 0 for each key k, and waiting is empty
# when message m arrives with key k and counter n:
#     if n >= next[k]: waiting[k, n] = m
#     while waiting has an entry for (k, next[k]):
#         remove that message, and handle it
#         add 1 to next[k]
# ```
#
# - The consumer keeps the next counter for each key, and ignores lower ones. **(1)**
# - It keeps an early message, and does not handle it yet. **(1)**
# - It uses a loop, since one arrival can release several messages. **(1)**
# - If that message was never stored, all later ones with its key wait for ever. Other keys go on. **(1)**
#
# </details>

# %% [markdown] name="order-problem-growing" tags=["problem", "solution"]
# **Problem 5 (6 marks): A Kafka topic grows.** A bank has one idempotent producer, and the key of each message is the
# account. The partition is the key's hash modulo the number of partitions. Each partition has its own consumer, which
# handles one message after another. The topic must grow from 4 partitions to 8. An account has the hash 13. No message
# fails, and nobody crashes.
#
# (a) State which order Kafka guarantees to consumers.
#
# (b) Give a run in which this account's withdrawal is handled before its earlier deposit.
#
# (c) Is it enough to wait for all acknowledgements before the change?
#
# (d) Give a safe procedure, and show that it keeps each account's order.
#
# <details><summary>Solution and marks</summary>
#
# - (a) Consumers get the messages of each partition in the order of their offsets. There is no order across
#   partitions. **(1)**
# - (b) The deposit goes to partition 1, whose consumer is slow. After the change, the withdrawal goes to partition 5,
#   and is handled at once. **(1)**
# - (c) No. The deposit can be acknowledged and still be unread. **(1)**
# - (d) Stop producing, and wait until all messages are acknowledged and handled. Add the partitions, and go on when the
#   producer knows of them. **(1)**
# - (d) Two messages on the same side of the change share a partition, and the idempotent producer keeps their order
#   there. **(1)**
# - (d) Of two messages on different sides, the first was handled before the second was produced. **(1)**
#
# Another safe procedure earns all rows of (d) with its argument. One is a new topic that is read only when all of the
# old one is handled.
#
# The order within a partition also needs a leader that knows the producer. So in each partition, the producer should
# wait for its first acknowledgement before it sends more. An answer that omits this loses no row.
#
# </details>

# %% [markdown] name="order-reading" tags=["reading"]
# ### Reading
#
# - Kreps, Narkhede and Rao, *Kafka: a Distributed Messaging System for Log Processing* (2011).
# - Kleppmann, *Designing Data-Intensive Applications* (2017), the chapter on stream processing.
