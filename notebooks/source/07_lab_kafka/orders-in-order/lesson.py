# %% [markdown] name="order-why" tags=["why"]
# ## Kafka's partitions and keys: orders in order
#
# Ann orders tea from an online shop and cancels the order a moment later. The shop sends both messages to its
# warehouse. Suppose that the warehouse reads "cancelled" first. It finds no such order, so it does nothing. Then it
# reads "placed" and ships the tea.
#
# In this part, you will see when Kafka keeps messages in order, and make sure that it does so for the shop.

# %% name="order-setup"
from dslab import Lab, Prediction, at
from dslab.lessons.kafka import questions
from dslab.protocols.kafka import cases, scenes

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
# A Kafka server is called a *broker*. Brokers store messages in logs, and a named log is called a *topic*. A *producer*
# appends messages to a topic, and a *consumer* reads them. A message's position in the log is its *offset*. The broker
# *acknowledges* a message by telling the producer this offset.
#
# ![](system.svg)
#
# Kafka spreads a topic's load over several logs, each with its own offsets. Each of these shards is called a
# *partition*, which has nothing to do with a network partition. A partition's leader accepts new messages, and its
# followers copy them. A follower that keeps up is *in sync*. If a leader fails, one broker, the *controller*, chooses
# such a follower to replace it.
#
# A message can have a *partition key*, or key for short. The producer's *partitioner* computes a hash of the key,
# modulo the number of partitions. Here p1 sends six orders, with the customer as the key.
#
# ![](keys.svg)
#
# This lab is a model in which the producer sends one order at a time. c1 is paused until all six have been stored.
#
# 1. Click b1 and choose *Crash*. Do Ann's orders move to another partition?
# 2. Click b1 and choose *Restart*. Does it become leader again?

# %% name="order-predict" tags=["predict"] done=["did('crash', 'b1') then 0 in b2.leads", "did('restart', 'b1') and not b1.registered then b1.registered then wait 300"] fold=true targets=["b1", "b1"]
scene = scenes.keys() | {"start": 1150}
scene["schedule"] = [at(1, "pause", node="c1"), *cases.SIX_ORDERS, at(1200, "resume", node="c1")]
Lab(**scene, tab="Partitions", predict=Prediction(**questions.KEYS_IN_MODEL))

# %% [markdown] name="order-predict-answer" tags=["predict"]
# <details><summary>What happened?</summary>
#
# c1 read 3, 6, 2, 5, 1, 4, so each customer's orders stayed in order. Kafka does not guarantee any order across
# partitions.
#
# Ann's orders stay in partition 0, whose leader is now b2, and b1 comes back as a follower. By default, Kafka would
# make b1 leader again within about five minutes, but our model and our brokers don't.
#
# </details>

# %% [markdown] name="order-first-task" tags=["explain"]
# ### Write and read
#
# Reading does not remove a message. Kafka keeps it for the topic's *retention* time, which is seven days by default.
# After that, Kafka may delete it even if nobody has read it.
#
# On real Kafka, p1 now sends three orders, and c1 reads them. Messages contain bytes, which `.decode()` turns into a
# string. `lab.settings` gives a client its name and the brokers' addresses, and `|` adds further settings. With
# `READER`, c1 starts at the oldest message instead of waiting for new ones. Part 7.2 explains the other two settings
# in it.
#
# `poll` returns the next message, or `None` if it times out, so `None` does not mean that everything has been read.
# Real programs also check `message.error()`, because `poll` can return an error.
#
# Press *Play* to watch the recorded run.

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
# 2. Remove the `#` before `lab.add_partition` and run it again. Which partitions do the messages go to, and which
#    message comes first?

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
# With the fourth partition, "cancelled" comes first. The hash is now taken modulo 4, so this message goes to
# partition 3, whereas "placed" stays in partition 0.
#
# The lab tells p1 about the new partition immediately. On its own, a producer may take five minutes to notice.
#
# </details>
#
# One producer's messages with the same key stay in order under three conditions. First, the number of partitions must
# not change, so create enough at the start. Second, a retried message must not be stored after a later one, so give the
# producer `"enable.idempotence": True`. Finally, the leader enforces this only for a producer that it knows, so wait
# for the first acknowledgement from each partition.

# %% [markdown] name="order-report-task" tags=["explain"]
# ### Did it arrive?
#
# `produce` only adds a message to a queue. The message's *delivery report* comes later, when `flush` or the producer's
# `poll` calls your `on_delivery` function.
#
# ![](report.svg)
#
# Below, p1 gives up on "jam" after five seconds (the default is 300). No exception is raised, so you find out only from
# the report. After such a timeout, the message may still have been stored.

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
# Write `key_of`, which returns the key for one of the shop's events. The key must be a non-empty `str`. An event looks
# like this:
#
# ```python
# {"step": "placed", "order": 101, "customer": "ann", "shop": "north"}
# ```
#
# - The step is `"placed"`, `"paid"`, `"cancelled"` or `"moved"`.
# - `"moved"` means that a customer has a new address. In such an event, the order is `None`.
# - Half of the orders come from guests, who have no account. In their events, the customer is `None`.
# - A customer may order from several shops.
#
# Your keys must meet three requirements:
#
# 1. The events for each order stay in order.
# 2. For each customer with an account, all events stay in order.
# 3. No key covers more than a tenth of all events, so that the partitions can share the load.

# %% [markdown] name="choose-a-key-hints" tags=["hints"]
# 1. Write down the events for Ann, who orders twice and moves in between, and those for two guests. Which of these
#    events must stay in order? Only equal keys are guaranteed to share a partition.
# 2. All events for a customer with an account need the same key, which also keeps each of their orders together. A
#    single key for all guests would receive too many events. Look for a field that is the same throughout one guest's
#    order but differs between orders. Remember that a key must be a `str`.

# %% name="choose-a-key-exercise" tags=["exercise"] points=5 learned="Your keys keep together the events that must stay in order, and spread everything else over the partitions."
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
# Run the next cell, which sends the events of six orders with your keys. The first order is the one that Ann places and
# then cancels. Which events share a partition?
#
# The table below the chart compares your keys with a careless choice, the event's step. With that key, the warehouse
# reads "cancelled" first and ships Ann's tea. With keys that pass the checks, it reads every order in sequence.
#
# To save a `KafkaLab` run, call `lab.save("run.json")` after its `with` block. To play it again, import `dslab` and
# call `dslab.show_recording("run.json")`.

# %% name="order-own" tags=["play"] fold="Lab: Your keys"
lessons.show_keys(key_of)

# %% [markdown] name="order-summary" tags=["reflect"]
# ### In short
#
# Kafka keeps messages in order within each partition, but not across partitions. Because the partitioner chooses the
# partition by hashing the partition key, give the same key to all messages that must stay in order, and spread the rest
# over many keys. One producer's acknowledged messages with the same key then stay in order, provided that the number of
# partitions is fixed and the producer is idempotent. The partition's leader must also know this producer already. Only
# the delivery report tells you whether a message was acknowledged.

# %% [markdown] name="order-notes" tags=["notes"]
# ### Notes: when messages stay in order

# %% [markdown] name="order-notes-model" tags=["notes"]
# #### System model
#
# A single running producer writes to a topic, using the default partitioner. It resends each request until the broker
# acknowledges it, which means that the request's messages have been stored. The system is asynchronous, so a request
# may be lost or may arrive after later ones. No broker loses a stored message or forgets a producer. Part 7.3 deals
# with broker crashes.
#
# Kafka is a real program, and we do not prove it correct. Instead, these notes argue from three guarantees found in its
# documentation and source code.
#
# - **G1.** A partition is an append-only log. A consumer receives the partition's messages in offset order, unless it
#   goes back to reread them (Kafka's "Design").
# - **G2.** If a key is not empty, its partition depends only on the key's bytes and the number of partitions
#   (librdkafka's settings, under `partitioner`).
# - **G3.** An idempotent producer numbers its messages separately for each partition, in the order of the `produce`
#   calls. A retry keeps its number. As long as the leader remembers a number from this producer in the partition, it
#   appends only the next number (KIP-98). From an unknown producer, it may accept any number (the broker's source
#   code).
#
# #### Definitions
#
# - A *broker* is a Kafka server.
# - A *topic* is a named collection of messages in Kafka. A *producer* appends messages to it, and a *consumer* reads
#   them without removing them.
# - A *partition* of a topic is one of the logs into which the topic is split. It is a shard and has nothing to do with
#   a network partition.
# - An *offset* is the position of a message in its partition, counting from 0.
# - A *partition key* is the part of a message that is used to choose its partition. The *partitioner* is the function
#   in the producer that makes this choice.
# - *Per-partition order* is the guarantee that all consumers receive a partition's messages in the same order. It says
#   nothing about messages in different partitions.
# - An *idempotent producer* numbers its messages so that a broker can recognise a retry and avoid storing it again.
# - A *delivery report* tells a program either that its message was acknowledged or that the producer has given up. In
#   the latter case, the message may still be stored.
# - *Retention* is the time or size limit up to which Kafka keeps a topic's messages, whether or not anybody has read
#   them.

# %% [markdown] name="order-problem-modulo" tags=["problem"]
# **Problem 1 (4 marks).** A key's partition is its hash modulo the number of partitions. Four keys hash to 12, 7, 22
# and 25, and their topic grows from three partitions to four. Where does each key go before and after the change, and
# which keys may have their messages reordered? If hashes are evenly distributed, what fraction of all keys stay in the
# same partition? What fraction stay if the topic grows from three partitions to six?
#
# <details><summary>Solution and marks</summary>
#
# - Before the change, they go to 0, 1, 1 and 1. Afterwards, they go to 0, 3, 2 and 1. **(1)**
# - The keys with hashes 7 and 22 move, so their new messages may be read before their old ones. **(1)**
# - Of the twelve remainders modulo 12, only 0, 1 and 2 keep their partition, so a quarter of the keys stay. **(1)**
# - Of the six remainders modulo 6, again 0, 1 and 2 keep their partition, so half of the keys stay. **(1)**
#
# </details>

# %% name="order-problem-modulo-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    before=Value("the four keys' partitions before the change, as a list", [0, 1, 1, 1],
                 "What is the remainder of each hash when you divide it by the number of partitions?"),
    after=Value("their partitions afterwards", [0, 3, 2, 1], "By which number are the hashes divided now?"),
    reordered=Value("the set of hashes whose messages may be reordered", {7, 22},
                    "Which keys have old and new messages in different partitions?",
                    [({7}, "Is only a move to the new partition a danger?")]),
    stay_with_four=Value("the fraction of keys that stay with four partitions", 1 / 4,
                         "Which of the hashes 0 to 11 have the same remainder before and after?",
                         [(3 / 4, "Do keys move only to the new partition? Try the hashes 0 to 11.")]),
    stay_with_six=Value("the fraction that stay with six", 1 / 2, "Which of the hashes 0 to 5 keep their partition?"),
)

# %% [markdown] name="order-notes-argument" tags=["notes"]
# #### Assumptions
#
# The program calls `produce` once for a message $m_1$ and later once for $m_2$. It need not wait between the calls.
# Both messages are eventually acknowledged, so both are stored.
#
# - **A1.** Both messages have the same non-empty key.
# - **A2.** The number of partitions in the topic does not change.
# - **A3.** The producer is idempotent.
# - **A4.** Before $m_1$ is produced, its partition has acknowledged an earlier message from this producer.
#
# Suppose that the partition's leader has stored a producer's messages up to number 4. If number 6 arrives next, the
# leader refuses it, because number 5 must come first. If number 5 then arrives twice, the leader stores it once but
# acknowledges both copies, since the first acknowledgement may have been lost. However, a leader that knows no number
# from this producer may accept number 6 before number 5, which is why we assume an earlier message (A4).
#
# The listing shows these cases for one partition, where `last[p]` is the last number that the leader has stored for
# producer `p`. Real Kafka handles whole batches of messages and recognises retries only for the most recent batches.
#
# ```text
# when message m arrives with number n from producer p:
#     if last[p] is unknown, or n = last[p] + 1:
#         append m, set last[p] to n, and acknowledge
#     else if number n from p is stored: acknowledge it again
#     else: refuse m
# ```
#
# ![](numbers.svg)
#
# #### The claim
#
# **Claim 7.1.1 (Order for one key).** Under A1 to A4, each of the two messages is stored only once. A consumer that
# reads both without going back receives $m_1$ before $m_2$.
#
# **Argument.** Equal keys send both messages to the same log, and the numbers keep that log in the producer's order, no
# matter how the requests arrive.
#
# 1. The partitioner is given the same non-empty key for both messages (A1).
# 2. It is also given the same number of partitions (A2). Since its choice depends on nothing else (G2), both messages
#    go to the same partition.
# 3. In this partition, the producer's messages have increasing numbers, and a retry has the same number as the first
#    attempt (A3, G3). Once the leader has stored a number, it appends only higher ones. It therefore never appends a
#    retry of a stored message, and no message is stored twice.
# 4. Because $m_1$ was produced first, it has a lower number than $m_2$ (A3, G3). The leader remembers an even lower
#    number from the earlier message (A4), and from then on it appends only the next number (G3). Hence it refuses $m_2$
#    until it has stored $m_1$, so $m_1$ has the lower offset.
# 5. A consumer reads this partition in offset order (G1) and therefore receives $m_1$ first. ∎
#
# ![](order.svg)

# %% [markdown] name="order-notes-without" tags=["notes"]
# #### Drop an assumption
#
# The first two rows modify the cell under "Break it". The others use the two cells below.
#
# | without | what to change | what happens | first false line |
# |---|---|---|---|
# | A1 | Give the second message `key="lea"`. | "cancelled" goes to partition 2 and is read first. | step 1 |
# | A2 | Remove the `#` before `lab.add_partition`. | "cancelled" goes to partition 3 and is read first. | step 2 |
# | A3 | Leave `idempotence=False`. | A late request stores "placed" again, after "cancelled". | step 3 |
# | A4 | Run `overtake`. | A new producer's "cancelled" arrives first and is stored. "placed" is refused. | step 4 |
#
# In row A4, "placed" is never acknowledged under its number, so the claim's premise also fails. If it is resent with a
# new number, it ends up after "cancelled".

# %% name="order-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "A2",
    'Without A2, the topic grows from three partitions to four after Ann\'s "placed" is acknowledged. The consumer '
    'reads her "cancelled" first.',
    Line("step 1", "The partitioner is given the same key for both messages.", "true",
         "Both messages have Ann's key, and so the same hash."),
    Line("step 2", "Both messages go to the same partition.", "first",
         'The same hash is now taken modulo 4. Add the partition in the cell under "Break it" to see this.'),
    Line("step 3", "No message is stored twice.", "true",
         "The producer is still idempotent, and each message is stored once."),
    Line("step 5", 'A consumer that reads in offset order receives "placed" first.', "later",
         "The consumer does read in offset order, but an earlier step was needed to make the offsets comparable."),
)

# %% [markdown] name="order-without-task" tags=["notes"]
# Below, p1's first request is held up in the network, and its connection breaks. p1 resends "placed" and then sends
# "cancelled". Only then does the first request arrive, and the lab does not show it until that moment. Run the cell.
# Then write `idempotence=True` in the last line to see that the same fault now does no harm.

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
# The lab can't make our client's requests overtake each other, so the next cell uses a model of the leader instead of
# Kafka. Kafka 4.4 stores and refuses the same messages when these requests are sent to it directly.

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
# The claim does not order messages from two different producers, because each producer has its own numbers. A program
# that restarts counts as a new producer. If the program itself calls `produce` again, the message gets a new number, so
# the leader cannot recognise it as a duplicate.
#
# The producer in our model retries forever, whereas a real producer gives up after a timeout and restarts its
# numbering. The leader then stops waiting for $m_1$, so $m_2$ may be stored without $m_1$. A real leader also forgets a
# producer that has long been silent, even if that producer's messages remain, and may then accept any number again.
#
# The claim covers nothing after `poll` returns. If a consumer hands "placed" to one thread and "cancelled" to another,
# the second thread may finish first.

# %% [markdown] name="order-problem-pseudocode" tags=["problem"]
# **Problem 2 (4 marks).** A topic may grow, and its producer is not idempotent, so a key's messages can reach the
# single consumer in any order and more than once. The producing program writes a counter into each message: 0, 1, 2 and
# so on, separately for each key. Nothing crashes. Write pseudocode for a consumer that handles each key's messages once
# and in order. What happens if the producer gives up on a message?
#
# <details><summary>Solution and marks</summary>
#
# ```text
# initially, next[k] is 0 for each key k, and waiting is empty
# when message m arrives with key k and counter n:
#     if n >= next[k]: waiting[k, n] = m
#     while waiting has an entry for (k, next[k]):
#         remove that message, and handle it
#         increment next[k]
# ```
#
# - The consumer tracks the next counter for each key and ignores lower ones. **(1)**
# - It buffers a message that arrives early, without handling it yet. **(1)**
# - It uses a loop, since one arrival can release several messages. **(1)**
# - If that message was never stored, all later messages with its key wait forever. Other keys are unaffected. **(1)**
#
# </details>

# %% name="order-problem-pseudocode-key" tags=["key"]
from dslab.problems import Choice, Judged, Problem


def model(arrivals):
    handled, expected, waiting = [], {}, set()
    for key, counter in arrivals:
        waiting.add((key, counter))
        while (key, expected.get(key, 0)) in waiting:
            handled.append((key, expected.get(key, 0)))
            expected[key] = expected.get(key, 0) + 1
    return handled


CASES = [
    ([("ann", 0), ("ann", 1)], "Which counter does each key start with?"),
    ([("ann", 0), ("ann", 1), ("ann", 0)], "How can you recognise a message that you have already handled?"),
    ([("ann", 1), ("ann", 0)], "What should happen to a message that arrives early?"),
    ([("ann", 2), ("ann", 1), ("ann", 2), ("ann", 0)], "How many waiting messages can one arrival release?"),
    ([("ann", 1), ("lea", 0), ("lea", 1), ("ann", 0)], "Does each key have its own counter and waiting messages?"),
    ([("ann", 0), ("ann", 2), ("lea", 1), ("lea", 0)], "Which messages can you handle while one may still arrive?"),
]


def by_key(messages):
    return sorted(map(tuple, messages), key=lambda message: message[0])  # the order across keys is free


def judge(consumer):
    for arrivals, question in CASES:
        handled = consumer(list(arrivals))
        if not isinstance(handled, list) or not all(isinstance(pair, tuple | list) for pair in handled):
            return "Does your function return a list of (key, counter) pairs?"
        if by_key(handled) != by_key(model(arrivals)):
            return f"Given `{arrivals}`, it handles `{handled}`. {question}"
    return None


Problem(
    starter="""
        def put_in_order(arrivals):
            # Take the (key, counter) pairs that have arrived so far, one at a time.
            # Return a list of the pairs that you handle, in that order.
            raise NotImplementedError
    """,
    consumer=Judged("your consumer, in Python", lambda: model, judge, stub="put_in_order",
                    mistakes=[(list, "already handled"), (lambda arrivals: list(dict.fromkeys(arrivals)), "early"),
                              (lambda arrivals: sorted(set(arrivals)), "may still arrive")]),
    blocked=Choice("what happens if a message is never stored", "Later messages with the same key wait forever.",
                   {"Later messages wait forever, whatever their key.": "Does one key's counter depend on another's?",
                    "The consumer skips it and handles the later ones.":
                        "Can the consumer tell a lost message from a slow one?"}),
)

# %% [markdown] name="order-notes-real" tags=["notes"]
# #### In real systems
#
# The partitioner runs in the producer, and client libraries use different hash functions. By default, librdkafka uses
# CRC32 and the Java client uses Murmur2. Producers written in different languages may therefore send the same key to
# different partitions, unless you configure the same partitioner.
#
# A topic with only one partition orders all its messages, but a single leader must then handle them all. The same limit
# applies to each key. A very busy key overloads its partition, and adding partitions does not help, because all
# messages with that key still go to one partition.

# %% [markdown] name="order-problem-waiting" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** Suppose that A1 and A2 hold, but the producer is not idempotent. Instead, the program calls
# `produce` for $m_2$ only after $m_1$ has been acknowledged. Prove that $m_1$ first appears in the log before $m_2$
# does. If each message has a unique id, how can a consumer get each one once and in order? Why is it not enough to
# compare each id with the previous one?
#
# <details><summary>Solution and marks</summary>
#
# - Both messages go to the same partition, by steps 1 and 2. When $m_1$ is acknowledged, it is already stored
#   there. **(1)**
# - Every request containing $m_2$ is sent later, and the log is append-only, so $m_2$ appears only at higher
#   offsets. **(1)**
# - The consumer remembers all ids and skips any message whose id it has already seen, which leaves just the first
#   occurrences. **(1)**
# - A late request can produce the log $m_1, m_2, m_1$, in which the duplicate follows a different message. **(1)**
#
# </details>

# %% [markdown] name="order-problem-servers" tags=["problem"]
# **Problem 4 (4 marks).** A shop has two web servers, each with its own idempotent producer. Both use the same
# partitioner, with the customer as the key, and the partitions are fixed. A server replies to the customer as soon as
# `produce` returns. Ann places an order through one server, receives the reply, and cancels through the other. Can the
# warehouse read "cancelled" first? Improve the design, and say what your change costs and what it leaves unsolved.
#
# <details><summary>Solution and marks</summary>
#
# - Yes. "placed" may still be waiting in the first producer's queue when the second producer's message is
#   stored. **(1)**
# - Have each server reply only after a successful delivery report, so that "placed" is in the log before "cancelled" is
#   produced. **(1)**
# - Each reply now waits for a round trip to the brokers. **(1)**
# - If the report indicates failure, "placed" may or may not be stored, so the server can't tell Ann that her order has
#   failed. **(1)**
#
# </details>

# %% [markdown] name="order-problem-growing" tags=["problem", "solution"]
# **Problem 5 (6 marks): A Kafka topic grows.** A bank has one idempotent producer, which uses the account as each
# message's key. The partition is the key's hash modulo the number of partitions. Each partition has its own consumer,
# which processes its messages sequentially. The topic must grow from 4 partitions to 8. One account hashes to 13. No
# message fails, and nothing crashes.
#
# (a) State what ordering Kafka guarantees to consumers.
#
# (b) Give a run in which this account's withdrawal is handled before its earlier deposit.
#
# (c) Is it enough to wait for all acknowledgements before the change?
#
# (d) Give a safe procedure, and show that it keeps each account's messages in order.
#
# <details><summary>Solution and marks</summary>
#
# - (a) Within a partition, consumers see messages in order of offset. There is no ordering across partitions. **(1)**
# - (b) The deposit goes to partition 1, whose consumer is slow. After the change, the withdrawal goes to partition 5
#   and is handled immediately. **(1)**
# - (c) No. The deposit may have been acknowledged but not yet read. **(1)**
# - (d) Stop producing, and wait until all messages have been acknowledged and handled. Add the partitions, and resume
#   once the producer knows about them. **(1)**
# - (d) Two messages on the same side of the change share a partition, where the idempotent producer preserves their
#   order. **(1)**
# - (d) If two messages are on opposite sides, the first was handled before the second was produced. **(1)**
#
# Any other safe procedure, with its argument, earns all rows of (d). One example is a new topic that is read only after
# everything in the old one has been handled.
#
# Ordering within a partition also requires a leader that knows the producer, so the producer should wait for its first
# acknowledgement in each partition before sending more. An answer that omits this loses no row.
#
# </details>

# %% [markdown] name="order-reading" tags=["reading"]
# ### Reading
#
# - Kreps, Narkhede and Rao, *Kafka: a Distributed Messaging System for Log Processing* (2011).
# - Kleppmann, *Designing Data-Intensive Applications* (2017), the chapter on stream processing.
