# %% [markdown] name="shop-why" tags=["why"]
# ## The CAP theorem: a shop cut in two
#
# PagerDuty wakes engineers when their systems fail. In April 2013, it was running in three data centres, but two of
# them shared a network connection point. When
# [that point failed](https://www.pagerduty.com/blog/outage-post-mortem-april-13-2013/), the third could not form a
# majority, and for 18 minutes no alerts went out.
#
# The servers were still running, but a network partition kept them apart. In this part you will decide which requests a
# shop should still answer during a partition.

# %% name="shop-setup"
from dslab import Lab, Prediction, show_cut, show_without
from dslab.protocols import shop
from dslab.protocols.shop.comparison import two_shops, two_stores

# %% [markdown] name="shop-predict-task" tags=["predict"]
# ### Two ways to store a price
#
# Three cities each have a server and a client. Client c1 keeps raising a price, while c2 and c3 read it. Each client
# contacts the server in its own city and gives up after 200 ms. A read is stale if a newer price had been written and
# acknowledged before the read began.
#
# ![](cities.svg)
#
# The chart compares two data stores:
#
# - Raft consults a majority of the servers. It is linearizable, meaning that it behaves like a single server, so no
#   read is stale.
# - The quorum store reads and writes without waiting for another server (R = W = 1).
#
# Each dot is a request. Answer the question in the chart.

# %% name="shop-predict" tags=["predict"] fold="Chart: Two stores"
show_cut(two_stores(), predict=Prediction(**shop.questions.NO_CUT))

# %% [markdown] name="shop-play-task" tags=["play"]
# ### Partition the network
#
# A filled circle is an up-to-date answer, a striped circle is a stale one, and a cross means no answer. The solid line
# shows the fraction of requests that are answered, and the double line the fraction that are up to date.
#
# 1. In the grey area, n3 and c3 are cut off. What does c3 get from each store?
# 2. Try the other servers in the *Cut off* menu. Can clients on the larger side also go unanswered during the
#    partition?

# %% name="shop-play" tags=["play"] catalogue="T12" fold="Chart: Two stores during a partition"
show_cut(two_stores(), cut_off="n3")

# %% [markdown] name="shop-play-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# 1. c3 gets no answers from Raft and stale prices from the quorum store.
# 2. Yes, if you cut off Raft's leader, n2, because the other two servers must first elect a new one.
#
# Raft also leaves requests unanswered just after n1 or n3 is reconnected, because that server returns with a higher
# term and forces an election.
#
# </details>

# %% [markdown] name="shop-explain" tags=["explain"]
# ### No answer, or a stale one
#
# While n3 is cut off, it can't know whether the price has changed. If it answers, the price may be stale, but if it
# waits, its client gets nothing.
#
# A partition is a fault that the network may cause at any time, not a property that a designer can choose. During one,
# a store that supports reads and writes on several servers must give up either linearizability or *availability*. Here,
# availability means that every running server eventually answers every request, and a refusal does not count as an
# answer. In part 1.0, the same word meant a fraction of time.
#
# This is the *CAP theorem*, which Brewer conjectured in 2000 and Gilbert and Lynch proved in 2002. The letters stand
# for consistency, availability and *partition tolerance*. Consistency here means linearizability, not a database's own
# rules, such as "no price is negative". Partition tolerance names the fault model: whatever the store guarantees must
# hold even during a partition.
#
# During a partition, a server can decide for each read whether to risk a stale answer. The choice for writes, however,
# affects both sides: if one side completes writes to an item, the other can't also serve that item linearizably.
#
# ![](cut.svg)

# %% [markdown] name="sell-or-refuse-statement" tags=["exercise"]
# ### Exercise: sell or refuse (15 minutes)
#
# Write the function that each server in a theatre's ticket shop calls when a request arrives. The shop sells four
# seats, and all sales are final. Use only the arguments:
#
# - `client` is the client's name.
# - `action` and `seat` make up its request, as shown in the table.
# - `owners` is this server's replica, such as `{"A1": "c1", "A2": None, "A3": None, "A4": None}`, where `None` marks a
#   free seat. The replica contains only committed sales but may be missing the latest ones. Modifying it does not sell
#   a seat.
# - `waited` is initially `False`.
#
# | `action` | `seat` | the reply |
# |---|---|---|
# | `"list"` | `None` | a list of the free seats |
# | `"who"` | such as `"A1"` | the owner's name, or `"nobody"` |
# | `"buy"` | such as `"A1"` | `"yours"` if `client` gets the seat or already owns it, otherwise `"taken"` |
#
# Return one of three things: a reply from the table, the string `"refuse"`, or the string `"ask"`. If you return
# `"ask"`, Raft consults a majority, runs the request and replies for you. If no majority answers within half a second,
# your function is called again with `waited=True`, and this time it can't return `"ask"`.
#
# Your shop must follow four rules:
#
# 1. Never sell a seat twice, and never give a wrong or stale reply to `"buy"` or `"who"`.
# 2. If your replica shows that a reply to `"buy"` or `"who"` can never change, give it immediately, without asking.
#    This also applies when `waited` is `True`, because a sale can reach the replica during the wait.
# 3. Always answer `"list"`. The list may be stale only if you asked and no majority answered.
# 4. Refuse only after you have asked, that is, when `waited` is `True`.

# %% name="sell-or-refuse-exercise" tags=["exercise"] points=5 learned="A server that is cut off can choose, for each read, between not answering and risking a stale answer."
def decide(client, action, seat, owners, waited):
    """Returns the reply for the client, "ask" or "refuse"."""
    ### BEGIN SOLUTION
    if action == "list":
        return [one for one in owners if owners[one] is None] if waited else "ask"
    if owners[seat] is None:
        return "refuse" if waited else "ask"
    if action == "who":
        return owners[seat]
    return "yours" if owners[seat] == client else "taken"
    ### END SOLUTION

# %% [markdown] name="sell-or-refuse-hints" tags=["hints"]
# 1. A server's replica says that c1 owns A1 and that A2 is free, but it may be missing the latest sales. Which of these
#    two facts can be out of date? For each action and each of the two seats, write down what the server can say for
#    certain.
# 2. A sold seat stays sold, so the replica is enough to answer any request about it, including a second `"buy"` from
#    its owner. A seat that looks free may already have been sold, so only a majority can answer `"buy"` or `"who"` for
#    it. A list may also be stale, so try to reach a majority for that too. If the attempt fails, only the list may
#    still be served from the replica.

# %% name="sell-or-refuse-mutant-most-requests" tags=["mutant"] property="9 of 10 requests" catalogue="T11"
def decide(client, action, seat, owners, waited):
    """Takes a shop for available if its servers run and most requests get an answer."""
    return "refuse" if waited else "ask"

# %% name="sell-or-refuse-mutant-sells-alone" tags=["mutant"] property="sold twice" catalogue="T10"
def decide(client, action, seat, owners, waited):
    """Sells on the smaller side, too."""
    if action == "list":
        return [one for one in owners if owners[one] is None] if waited else "ask"
    if owners[seat] is None:
        return ("yours" if action == "buy" else "refuse") if waited else "ask"
    if action == "who":
        return owners[seat]
    return "yours" if owners[seat] == client else "taken"

# %% name="sell-or-refuse-mutant-always-old" tags=["mutant"] property="was stale" catalogue="T10"
def decide(client, action, seat, owners, waited):
    """Gives up new lists although no link is cut."""
    if action == "list":
        return [one for one in owners if owners[one] is None]
    if owners[seat] is None:
        return "refuse" if waited else "ask"
    if action == "who":
        return owners[seat]
    return "yours" if owners[seat] == client else "taken"

# %% name="sell-or-refuse-mutant-reads-are-safe" tags=["mutant"] property="other side of the partition"
def decide(client, action, seat, owners, waited):
    """Believes that every read may use the replica."""
    if action == "list":
        return [one for one in owners if owners[one] is None] if waited else "ask"
    if owners[seat] is None:
        return ("nobody" if action == "who" else "refuse") if waited else "ask"
    if action == "who":
        return owners[seat]
    return "yours" if owners[seat] == client else "taken"

# %% name="sell-or-refuse-mutant-asks-first" tags=["mutant"] property="had to wait"
def decide(client, action, seat, owners, waited):
    """Believes that every purchase needs a majority."""
    if action == "list":
        return [one for one in owners if owners[one] is None] if waited else "ask"
    if owners[seat] is None or action == "buy":
        return "refuse" if waited else "ask"
    if action == "who":
        return owners[seat]
    return "yours" if owners[seat] == client else "taken"

# %% name="sell-or-refuse-mutant-own-seat" tags=["mutant"] property="Who has sent"
def decide(client, action, seat, owners, waited):
    """Forgets that the owner may ask again."""
    if action == "list":
        return [one for one in owners if owners[one] is None] if waited else "ask"
    if owners[seat] is None:
        return "refuse" if waited else "ask"
    if action == "who":
        return owners[seat]
    return "taken"

# %% name="sell-or-refuse-check" tags=["check"] points=4 title="Every client sees the free seats, and no seat is sold twice"
import dslab

dslab.judge_decisions("sell-or-refuse", decide, dslab.shop.steps, minutes=15)

# %% name="sell-or-refuse-hidden" tags=["hidden"] points=1 title="The same holds for other requests and partitions"
import builtins
import dslab

dslab.judge_decisions("sell-or-refuse", decide, dslab.shop.steps, seeds=builtins.range(4300, 4308))

# %% [markdown] name="shop-own-task" tags=["play"]
# ### Your shop during a partition
#
# The chart compares your shop with one that always requires a majority. That shop refuses four of c3's requests, shown
# as crosses. How many requests does your shop refuse?

# %% name="shop-own" tags=["play"] fold="Chart: Your shop during a partition"
show_cut(two_shops(decide), cut_off="n3")

# %% [markdown] name="shop-own-lab-task" tags=["play"]
# In this lab, c3 is cut off. It tries to buy A1, asks for the list, and tries to buy A2. Press play. Why does only c3's
# first request get an immediate reply?

# %% name="shop-own-lab" tags=["play"] fold=true
Lab(shop.cluster(decide=decide), schedule=shop.cases.CUT, start=400, until=2_500, title="Your shop")

# %% [markdown] name="shop-own-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# In the chart, your shop refuses one request.
#
# In the lab, n3 knows that A1 was sold before the partition, and sales are final. A seat that looks free, however, may
# have been sold on the other side, as happened to A2.
#
# </details>

# %% [markdown] name="shop-summary" tags=["reflect"]
# ### In short
#
# A server that is cut off can't learn of writes on the other side. Unless that side stops accepting writes, the server
# must refuse a read, make it wait, or risk a stale answer. This is the CAP theorem: partitions are faults that we can't
# rule out, and during one, a store must give up either linearizability or availability. Availability here means an
# answer to every read and write at every running server, not the fraction of time that a service works. As long as the
# network is working, a linearizable store can answer every request.

# %% [markdown] name="shop-notes" tags=["notes"]
# ### Notes: the CAP theorem

# %% [markdown] name="shop-notes-model" tags=["notes"]
# #### System model
#
# Two or more servers implement a single register, which is initially empty. They may run any protocol, but they
# communicate only by messages. Each client has its own server, which it can always reach, but the network may lose any
# other message. Nobody crashes or pauses forever. A refusal or an error does not count as an answer, since otherwise a
# store could be available by refusing everything.
#
# The system may be asynchronous, but the proof also holds with exact clocks and a known bound on the delay of those
# messages that do arrive. A clock can tell a server that messages are missing, but not what they said.
#
# #### Definitions
#
# - A *register* is a shared variable with two operations: a write sets its value, and a read returns it.
# - *Availability* in the CAP theorem means that every request to a server that does not crash eventually receives an
#   answer other than a refusal. It is a liveness property and sets no time limit. In part 1.0, the same word means the
#   fraction of time that a service works.
# - *Partition tolerance* is the requirement that a system's guarantees hold even if the network loses any number of
#   messages between its servers. It specifies the fault model and is not a separate guarantee.
# - The *CAP theorem* concerns a register on two or more servers, between which any number of messages may be lost (P).
#   It states that no protocol then guarantees both linearizability (C) and availability (A).
# - *PACELC* is a way of describing a replicated store. During a partition (P), the store chooses between availability
#   (A) and consistency (C); else (E), it chooses between low latency (L) and consistency (C).
#
# ![](pacelc.svg)

# %% [markdown] name="shop-problem-sides" tags=["problem"]
# **Problem 1 (5 marks).** A quorum store has five fixed replicas. A partition separates three of them from the other
# two, and there are clients on each side. With R = W = 3, which sides can read, and which can write? Which can do so
# with R = W = 2, and can a read then be stale? Now suppose that R = W = 3, that the partition lasts for one hour in 30
# days, and that nothing else fails. How available is the store to the smaller side, in both senses of the word?
#
# <details><summary>Solution and marks</summary>
#
# - With R = W = 3, the larger side can read and write, while the smaller side can do neither. **(1)**
# - With R = W = 2, both sides can read and write. **(1)**
# - Yes, on either side. A write that completes on one side is not seen by a later read on the other. **(1)**
# - As a fraction of time, the availability is $719/720 \approx 99.86\%$. **(1)**
# - The store lacks availability in the CAP sense, which must hold in every run, even if the partition never
#   heals. **(1)**
#
# </details>

# %% name="shop-problem-sides-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    with_three=Choice("the sides that can read and write with R = W = 3", "larger", {
        "both": "How many replicas can a client on the smaller side reach?",
        "smaller": "How many replicas can a client on the smaller side reach?",
        "neither": "Does a request need replies from all five replicas?"}),
    with_two=Choice("the same with R = W = 2", "both", {
        "larger": "Does a quorum of two have to be a majority?",
        "smaller": "What would stop a client that can reach three replicas?",
        "neither": "How many replies does a request need?"}),
    stale=Choice("the sides on which a read can then be stale", "both", {
        "larger": "What does the smaller side know of the other side's writes?",
        "smaller": "What does the larger side know of the other side's writes?",
        "neither": "Must two groups of two out of five replicas overlap?"}),
    uptime=Value("the smaller side's availability in per cent, to two decimals", 99.86,
                 "For how many of the hours in 30 days does it get answers?",
                 [(96.67, "Does the partition last for a day?")], within=0.005),
    cap_available=Value("whether the store is available in the CAP sense: True or False", False,
                        "In which runs must that guarantee hold, and for which servers?"),
)

# %% [markdown] name="shop-notes-claim" tags=["notes"]
# #### The theorem
#
# **Theorem 4.3.1 (CAP; Gilbert and Lynch).** Suppose that two or more servers implement a register and that the network
# may lose any number of messages between them. Then no protocol guarantees both of the following in every run:
#
# - Every request to a server that does not crash eventually receives an answer other than a refusal (availability).
# - The history is linearizable (consistency).
#
# The idea is that a server that is cut off cannot know whether a client has written on the other side. To this server,
# the runs with and without that write are indistinguishable, yet linearizability requires a read to return different
# answers in the two.

# %% [markdown] name="shop-notes-assumptions" tags=["notes"]
# #### Assumptions
#
# Because a guarantee must hold in every run, the proof needs only one partition. We assume that the register is
# linearizable and answers writes, and show that it must then leave a read unanswered. Divide the servers into two
# non-empty groups. Each client belongs to the same group as its server: c1 to the first and c3 to the second.
#
# - **A1.** The network is partitioned from the start and never heals: every message between the two groups is lost.
# - **A2.** Every write by c1 is eventually answered.
# - **A3.** Every history of the register is linearizable.
#
# ![](groups.svg)

# %% [markdown] name="shop-notes-theorem" tags=["notes"]
# #### The proof
#
# **Lemma 4.3.1 (No answer).** If a protocol satisfies A2 and A3 under the permanent partition of A1, then it has a run
# in which some read is never answered.
#
# **Proof.** We construct two runs and argue by contradiction.
#
# 1. In the first run, c1 writes 1, and once this write has been answered (A2), c3 begins a read. There are no other
#    requests.
# 2. In the second run, nobody writes, and c3 begins its read at the same time as before. Give the second group the same
#    timing and random choices in both runs. This group cannot learn of the write, because it receives nothing from the
#    first group (A1). By induction on its events, it takes the same steps in both runs.
# 3. Suppose that the read is answered in the first run. By step 2, it gets the same answer in the second.
# 4. In the second run, nothing was written, so the answer is "empty" (A3). By step 3, the answer in the first run is
#    also "empty".
# 5. In the first run, the read began after the only write was answered (step 1), so linearizability requires it to
#    return 1 (A3).
# 6. Steps 4 and 5 contradict each other. Hence the read is never answered in the first run. ∎
#
# ![](runs.svg)
#
# **Proof of Theorem 4.3.1.** Suppose that a protocol is available and linearizable in every run. The network may behave
# as in A1, in which case availability implies A2, and linearizability is A3. By the lemma, some read is never answered,
# which contradicts availability. ∎

# %% [markdown] name="shop-notes-without" tags=["notes"]
# #### Drop an assumption
#
# In these runs, the first group is a majority, so Raft answers the write (A2) and remains linearizable (A3) despite the
# partition (A1). As the lemma predicts, it leaves the read unanswered. Each row drops one assumption, and the read then
# does get an answer.
#
# The second group consists of n3 and c3. Client c1 writes `x=1`, and c3 reads `x` 300 ms later. A finite run can only
# illustrate "never".
#
# | without | what happens | first false line |
# |---|---|---|
# | A1 | Raft runs without a partition. The write reaches n3, and the read returns 1. | step 2 |
# | A2 | The store is linearizable because n3 holds the only replica, but the write cannot reach it. | step 1 |
# | A3 | The quorum store with R = W = 1 answers both requests, but the read is stale. | step 5 |

# %% name="shop-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "A2",
    "Without A2, the store may keep its only replica at n3, which is in c3's group. During the partition, c1 sends a "
    'write of 1. Then, 300 ms later, c3 reads and gets "empty".',
    Line("step 1", "c3's read begins after c1's write has been answered.", "first",
         "The write cannot reach n3, so it is never answered, and the read may return \"empty\". Switch off A2 in the "
         "lab below to see this."),
    Line("step 2", "The second group cannot learn of the write.", "true",
         "The partition (A1) still keeps every message away from n3."),
    Line("step 4", 'If the read is answered, the answer is "empty".', "true", "That is just what c3 gets."),
    Line("step 5", "Linearizability requires the read to return 1.", "later",
         'The answer "empty" is linearizable here. Which earlier line does this step rely on?'),
)

# %% [markdown] name="shop-without-task" tags=["notes"]
# The next lab checks lines of the proof against the run with the write. Switch off an assumption, press play, and watch
# the first false line turn red. Switch it back on to see Raft during the partition: every line holds, and c3 gets no
# answer.

# %% name="shop-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(shop.theory.PROOF, "A3")

# %% [markdown] name="shop-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# Brewer's conjecture is often quoted as "choose any two of three", a slogan that he himself later called misleading.
# The theorem offers no such choice, because a designer cannot choose a network that never fails. Nor does it say that a
# store which gives up linearizability gains availability, or the reverse: a store may provide neither.
#
# A single unanswered request is enough to violate availability in the CAP sense, so if partitions are rare, a store
# without this guarantee may still work 99.99% of the time. If the partition heals, a read that has been waiting can
# still get a correct answer.
#
# One might hope for a store that is always available, and linearizable at least in runs in which no message is lost.
# Gilbert and Lynch prove in a corollary that even this is impossible in an asynchronous system. A server that hears
# nothing must eventually answer, because the messages may have been lost. Its answer can then miss a write that
# completed on the other side before the read began. If the messages were merely slow and now arrive, this stale read
# has occurred in a run without loss.
#
# Some weaker guarantees are compatible with availability. One is eventual consistency, which lets a server answer from
# its own replica and catch up after the partition. The theorem also says nothing about speed while the network is
# working. PACELC adds that question, and Problem 3 proves that linearizability costs time even then.
#
# #### In real systems
#
# etcd uses Raft, so a server that is cut off from the majority answers neither writes nor linearizable reads. A client
# may instead ask for a local read, which can be stale. Cassandra lets each request specify how many replicas must
# reply. A request that needs only one reply chooses availability and low latency, or PA/EL in PACELC notation. The
# choice is thus often made per request rather than for a whole product. However, a read's guarantee also depends on how
# the item is written. For example, a read from two of three replicas can miss a write that waited only for the third.

# %% [markdown] name="shop-problem-follower" tags=["problem"]
# **Problem 2 (5 marks).** A team runs Raft on three servers. A follower answers a read from its own replica if it has
# heard from a leader within the last second, and refuses otherwise. Last year, 99.99% of all requests succeeded, and
# the team calls its store "consistent and available, despite CAP". Judge both claims, giving a run for each. What does
# the 99.99% show?
#
# <details><summary>Solution and marks</summary>
#
# - Cut off a follower and let the other two servers commit and answer a write. **(1)**
# - A read at the follower after that write, but within the one-second window, is stale, so the store is not
#   linearizable. **(1)**
# - If the partition persists, the follower refuses every later read, so the store is not available in the CAP
#   sense. **(1)**
# - It has neither C nor A, which the theorem allows. **(1)**
# - The figure measures availability as a fraction, under last year's faults. It does not show that the answers were up
#   to date. **(1)**
#
# </details>

# %% name="shop-problem-follower-key" tags=["key"]
from dslab import ClientReply, at, linearizable
from dslab.problems import Choice, Problem, Run
from dslab.protocols import raft
from dslab.protocols.shop.cases import ELECT


class TrustingServer(raft.Server):
    """As a follower, answers reads from its own replica for a second after it has heard from a leader."""

    heard = -1_000

    def on_append_entries(self, sender, m):
        if m.term >= self.term:
            self.heard = self.now
        super().on_append_entries(sender, m)

    def on_client_request(self, sender, m):
        if self.role != "leader" and m.command == "x" and self.now - self.heard < 1_000:
            self.send(sender, ClientReply(m.number, True, self.store.get("x")))
        else:
            super().on_client_request(sender, m)


WRITE = at(500, "request", client="c1", command="x=1", to="n1")
READ = at(700, "request", client="c2", command="x", to="n3")

Problem(
    intro="In the lab, n2 is the leader, and c1 and c2 may send the write `x=1` and the read `x`. Find a run that "
          "refutes the first claim.",
    run=Run(lambda: raft.cluster(3, clients=2, server=TrustingServer).expecting(linearizable()),
            lambda: raft.cluster(3, clients=2).expecting(linearizable()),
            [at(450, "partition", groups=[["n3"]]), WRITE, READ],
            "Which server can miss a write that has been answered, and for how long does it still answer reads?",
            given=[ELECT], mistakes=[([WRITE, READ], "Which server can miss")], commands=["x=1", "x"],
            lab={"start": 400, "until": 3_000, "request": "x=1"}),
    unavailable=Choice("the run that refutes the second claim",
                       "A follower is cut off for good, and is later asked to read.", {
        "The leader crashes, and a write waits for the election.":
            "Does availability in the CAP sense set a time limit?",
        "There is none, because the theorem allows A without C.":
            "Does the theorem say what a store provides, or only what it cannot provide?"}),
)

# %% [markdown] name="shop-problem-latency" tags=["problem"]
# #### More problems
#
# **Problem 3 (5 marks).** Two servers implement a linearizable register, and no message is lost. Each message between
# them takes $d$ ms, but a client reaches its own server instantly. One server answers every write within $w$ ms, and
# the other answers every read within $r$ ms. Prove that $w + r \ge d$. What does this imply for writes if $d = 40$ and
# reads must be answered within 1 ms?
#
# <details><summary>Solution and marks</summary>
#
# - Suppose that $w + r < d$. Let a write of 1 to the empty register begin at time 0, so it is answered by time
#   $w$. **(1)**
# - Begin a read at the other server just after $w$, so that it is answered before $d$. **(1)**
# - No message sent since time 0 has arrived by then, so the read gets the same answer as it would without the write:
#   "empty". **(1)**
# - But it began after the write was answered, so linearizability requires it to return 1, a contradiction. **(1)**
# - The store cannot guarantee to answer writes in less than 39 ms, even though nothing fails. **(1)**
#
# </details>

# %% [markdown] name="shop-problem-seat" tags=["problem", "solution"]
# **Problem 4 (6 marks): Selling one seat.** Two servers, each with its own customers, are selling a single seat. A
# server answers either "yours" or "sold out". At most one customer may be told "yours", and "sold out" is allowed only
# if another customer has asked for the seat.
#
# (a) Define availability in the sense of the CAP theorem.
#
# (b) Prove that no protocol is available under these rules if all messages between the servers may be lost.
#
# (c) A team now lets only the first server sell, while the second always says "sold out". Which requirement does this
# give up?
#
# <details><summary>Solution and marks</summary>
#
# - (a) Every request to a server that does not crash eventually receives an answer other than a refusal. **(1)**
# - (b) Let all messages between the servers be lost. If only one customer asks, at either server, the answer must be
#   "yours". **(1)**
# - (b) Now let one customer ask at each server, at the same times as in these two runs. **(1)**
# - (b) Neither server can distinguish this run from the one in which only its own customer asks. **(1)**
# - (b) Both therefore answer "yours", which violates the first rule. **(1)**
# - (c) It gives up the rule for "sold out": a customer of the second server gets that answer even though nobody else
#   has asked. **(1)**
#
# Any other complete proof, such as one that ends with a forbidden "sold out", earns all rows of (b). It must cover
# every protocol, not just one example.
#
# </details>

# %% [markdown] name="shop-next" tags=["reading"]
# ### Reading
#
# - Gilbert and Lynch, "Brewer's Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant Web
#   Services" (2002). CAP is their Theorem 1, which says "atomic" for linearizable. Their Theorem 2 allows clocks.
# - Brewer, "CAP Twelve Years Later" (2012), looks back on his conjecture.
# - Abadi, "Consistency Tradeoffs in Modern Distributed Database System Design" (2012), explains PACELC.
# - Kleppmann, ["Please stop calling databases CP or
#   AP"](https://martin.kleppmann.com/2015/05/11/please-stop-calling-databases-cp-or-ap.html) (2015).
# - Brooker [compares the two meanings of
#   availability](https://brooker.co.za/blog/2018/02/25/availability-liveness.html).
