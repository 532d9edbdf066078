# %% [markdown] name="how-stale-title"
# # How stale is a read?
#
# A read is *stale* if it misses a write that finished before the read began. Many stores deliberately allow such reads
# so that they can answer faster, or keep answering during a failure. In this workshop you will cause a stale read,
# measure how often such reads happen, and finally write a function that chooses R and W.
#
# Work through [part 3.2](../03-storage.ipynb#quorum), on quorums, before you start. This workshop is a companion to
# [Repairing replicas](repair.ipynb), since both study Amazon's Dynamo store. Here replicas fall behind, and there you
# help them catch up.

# %% name="how-stale-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("how-stale")

# %% [markdown] name="stand-in-why" tags=["why"]
# <a id="stand-in"></a><a id="A-server-that-stands-in"></a>
# ## Sloppy quorums: a server that stands in
#
# You are not at home when a parcel arrives, so the driver leaves it with your neighbour. The sender is told that it has
# been delivered, but nobody will find it in your flat until the neighbour brings it over.
#
# Amazon's Dynamo store treated writes in the same way, because a shop should not turn a customer away. In this part you
# will find out what that does to R + W > N.

# %% name="stand-in-setup"
from dslab import Lab, Prediction
from dslab.protocols import quorum

# %% [markdown] name="stand-in-strict-task" tags=["play"]
# ### A write that can't finish
#
# This store has four servers and keeps each key on N=3 of them. The replicas of key `b` are n1, n2 and n3. A write
# needs W=2 of them, and a read needs R=2.
#
# In the next lab, a network partition separates n1 and n2 from n3 and n4. Then c1 asks n3 to write `b=1`. Press play.
# Does c1's write succeed?

# %% name="stand-in-strict" tags=["play"] done=["'b=1' in c1.unknown"] fold=true
case = quorum.cases.HOMES_CUT_OFF
Lab(quorum.handoff.cluster(4, clients=3), seed=case.seed, schedule=case.schedule, until=case.until, start=190,
    picture="Cluster", title="Only replicas count")

# %% [markdown] name="stand-in-predict-task" tags=["predict"]
# <details><summary>Answer</summary>
#
# No. n3 is the only replica of `b` on its side of the partition. It sends its request to n1 and n2 three times, but the
# network heals only after the last attempt, so n3 tells c1 that the write has failed.
#
# </details>
#
# ### Count the neighbour, too
#
# n4 was running the whole time, and n3 could reach it, so n3 could leave the value there along with the name of a
# replica that should receive it. Such a note is called a *hint*. n4 then tries to deliver it every 500 ms, a technique
# known as *hinted handoff*.
#
# The next store does this and counts the hint as one of the W replicas. Because n4 takes the place of a replica, it is
# called a *stand-in*, and a quorum that may include stand-ins is a *sloppy quorum*. The network partition and the
# requests are the same as before.

# %% name="quorum-predict-homes" tags=["predict"] fold=true
case = quorum.cases.HOMES_CUT_OFF
Lab(quorum.handoff.cluster(4, server=quorum.handoff.Sloppy, clients=3), seed=case.seed, schedule=case.schedule,
    until=case.until, start=660, predict=Prediction(**quorum.questions.HOMES_CUT_OFF),
    picture="Cluster", title="Somebody stands in")

# %% [markdown] name="stand-in-explain" tags=["explain"]
# In [part 3.2](../03-storage.ipynb#quorum), a write counts only acknowledgements from the key's N replicas (R9). A
# sloppy quorum drops that rule, so here the quorums were drawn from four servers, and two pairs chosen from four
# servers need not overlap. The write used n3 and n4 while the read used n1 and n2, so they had no server in common.
#
# The hint was delivered before c3's read, so c3 got 1. The write was not lost, but for a while a read could miss it.

# %% [markdown] name="sloppy-break-it-statement" tags=["exercise"]
# ### Exercise: break the sloppy quorum (15 minutes)
#
# List actions that cause a stale read of `b`, using as few as you can. The store is the sloppy one from above, and
# every message takes 10 ms.
#
# Ahead of your list, the check inserts the write `b=0` at 10 ms. You can use clients c1, c2 and c3, and actions such as
# these:
#
# ```python
# {"at": 500, "do": "request", "client": "c2", "command": "b=7", "to": "n2"}  # a write
# {"at": 600, "do": "request", "client": "c1", "command": "b", "to": "n2"}    # a read
# {"at": 700, "do": "partition", "groups": [["n1", "n2", "n3"], ["n4"]]}      # clients still reach every server
# {"at": 800, "do": "heal"}                                                   # ends the network partition
# ```
#
# The server that receives a client's write (its *coordinator*) first asks for the current version (R3 of part 3.2) and
# then sends the value (R7). In each of these rounds, it waits 200 ms for the replicas before turning to a stand-in, so
# give your write enough time to finish.
#
# Nodes may crash, restart or pause, and you may disturb the network, timers and clocks. The check refuses actions that
# erase a disk (as rejoining does) or make a node lie, because those break even a store with ordinary quorums.
#
# Any list that works earns 7 points. To earn all 10, use at most four actions. The lab below the checks plays your
# list even if the attack does not work yet.

# %% name="sloppy-break-it-exercise" tags=["exercise"] points=10 learned="If other servers may stand in, a read can miss a finished write."
my_partition = [
    ### BEGIN SOLUTION
    {"at": 200, "do": "partition", "groups": [["n1", "n2"], ["n3", "n4"]]},
    {"at": 250, "do": "request", "client": "c2", "command": "b=1", "to": "n3"},
    {"at": 900, "do": "request", "client": "c3", "command": "b", "to": "n1"},
    ### STUB # such as {"at": 150, "do": "crash", "node": "n4"},
    ### END SOLUTION
]

# %% [markdown] name="sloppy-break-it-hints" tags=["hints"]
# 1. Look again at the "Somebody stands in" run. Which two servers stored the write, and which two answered the read?
#    Which of the four are replicas of `b`, and what kept the two groups apart?
# 2. Split the servers so that one side can finish a write only with a stand-in, while the other side can still answer a
#    read. A read is stale only if it begins after the write has finished, so allow for both 200 ms waits. The stand-in
#    must not deliver the value to a replica on the other side before the read. Clients can reach both sides, so you
#    need not heal the network.

# %% name="sloppy-break-it-mutant-one-away" tags=["mutant"] property="break no property" catalogue="S8"
my_partition = [
    {"at": 200, "do": "partition", "groups": [["n1"], ["n2", "n3", "n4"]]},
    {"at": 250, "do": "request", "client": "c2", "command": "b=1", "to": "n3"},
    {"at": 900, "do": "request", "client": "c3", "command": "b", "to": "n2"},
]

# %% name="sloppy-break-it-mutant-after-the-hint" tags=["mutant"] property="break no property" catalogue="S8"
my_partition = [
    {"at": 200, "do": "crash", "node": "n1"},
    {"at": 250, "do": "request", "client": "c2", "command": "b=1", "to": "n3"},
    {"at": 600, "do": "restart", "node": "n1"},
    {"at": 1_500, "do": "request", "client": "c3", "command": "b", "to": "n1"},
]

# %% name="sloppy-break-it-mutant-disk" tags=["mutant"] property="rules out erased disks" catalogue="S7"
my_partition = [
    {"at": 150, "do": "lose_disk", "node": "n1"},
    {"at": 160, "do": "crash", "node": "n1"},
    {"at": 161, "do": "restart", "node": "n1", "disk": False},
    {"at": 162, "do": "crash", "node": "n2"},
    {"at": 163, "do": "restart", "node": "n2", "disk": False},
    {"at": 200, "do": "request", "client": "c3", "command": "b", "to": "n1"},
]

# %% name="sloppy-break-it-mutant-erased-write" tags=["mutant"] property="rules out erased disks" catalogue="S7"
my_partition = [
    {"at": 200, "do": "partition", "groups": [["n1", "n2"], ["n3", "n4"]]},
    {"at": 250, "do": "request", "client": "c2", "command": "b=1", "to": "n3"},
    {"at": 750, "do": "crash", "node": "n3"},
    {"at": 760, "do": "restart", "node": "n3", "disk": False},
    {"at": 770, "do": "partition", "groups": [["n2", "n3"], ["n1", "n4"]]},
    {"at": 900, "do": "request", "client": "c3", "command": "b", "to": "n3"},
]

# %% name="sloppy-break-it-mutant-long" tags=["mutant"] property="sloppy-break-it-par" catalogue="S8"
my_partition = [
    {"at": 200, "do": "partition", "groups": [["n1", "n2"], ["n3", "n4"]]},
    {"at": 250, "do": "request", "client": "c2", "command": "b=1", "to": "n3"},
    {"at": 700, "do": "cut", "source": "n3", "target": "n1"},
    {"at": 701, "do": "cut", "source": "n3", "target": "n2"},
    {"at": 900, "do": "request", "client": "c3", "command": "b", "to": "n1"},
]

# %% name="sloppy-break-it-mutant-nobody-reads" tags=["mutant"] property="break no property" catalogue="S8"
my_partition = [
    {"at": 205, "do": "partition", "groups": [["n1", "n2"], ["n3", "n4"]]},
    {"at": 255, "do": "request", "client": "c2", "command": "b=1", "to": "n3"},
]

# %% name="sloppy-break-it-check" tags=["check"] points=7 title="A read misses an acknowledged write"
import dslab

dslab.judge_schedule("sloppy-break-it", my_partition,
                     dslab.quorum.handoff.stage(dslab.quorum.handoff.Sloppy), dslab.quorum.handoff.stage(),
                     seed=1, minutes=15, allowed="crash-recovery",
                     given=dslab.quorum.cases.B_IS_ZERO,
                     question="which two servers hold the write when it is acknowledged, "
                              "and which two does the read ask?")

# %% name="sloppy-break-it-par" tags=["check"] points=3 title="In four actions or fewer"
import dslab

dslab.judge_schedule("sloppy-break-it", my_partition,
                     dslab.quorum.handoff.stage(dslab.quorum.handoff.Sloppy), dslab.quorum.handoff.stage(),
                     seed=1, par=4, minutes=15, allowed="crash-recovery",
                     given=dslab.quorum.cases.B_IS_ZERO)

# %% [markdown] name="stand-in-own-task" tags=["play"]
# ### Your attack
#
# 1. Run this cell after each change to your list, and press play. When your attack works, a red banner reports the
#    stale read.
# 2. Replace `Sloppy` with `Handing`, which does not count hints towards the W replicas. Run the cell again and press
#    play. What does your attack do to that store?

# %% name="sloppy-break-it-lab" tags=["play"] done=["violated('reads_are_fresh')", ""]
Lab(quorum.handoff.stage(quorum.handoff.Sloppy), seed=1, schedule=[*quorum.cases.B_IS_ZERO, *my_partition],
    until=1_200, start=150, picture="Cluster", title="Your attack")

# %% [markdown] name="stand-in-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# No read is stale, because any two of the three replicas include one that has the last finished write. However, an
# operation fails if it can't reach two replicas. You have to decide which is worse for your users: an error or a stale
# read.
#
# </details>

# %% [markdown] name="stand-in-summary" tags=["reflect"]
# ### In short
#
# R + W > N guarantees an overlap only if both quorums are drawn from the same N replicas. A sloppy quorum also counts
# stand-ins, so a write can finish during a network partition, but a read may miss it until the hint has been delivered.
# Without stand-ins, no read is stale, but an operation fails if it can't reach enough replicas.

# %% [markdown] name="stand-in-reading" tags=["reading"]
# ### Reading
#
# - DeCandia and others, "Dynamo: Amazon's Highly Available Key-value Store" (2007), §4.6.

# %% [markdown] name="staleness-why" tags=["why"]
# <a id="staleness"></a>
# ## How long are reads stale?
#
# With R=W=1, a store is fast, but any read may be stale. Yet many companies ran their stores this way and were
# satisfied. In 2012, Peter Bailis and his colleagues set out to explain why. Using delays measured at LinkedIn and
# Yammer, they calculated how long a write stays invisible.
#
# In this part you will repeat their experiment and use it to choose R and W.

# %% name="staleness-setup"
from dslab import Lab, Prediction, yours_or
from dslab.experiments import pbs
from dslab.lessons.quorums import quorum_choice
from dslab.lessons.quorums import quorum_choice as dslab_choice
from dslab.experiments.figures import figure_pbs
from dslab.protocols import quorum
from dslab.protocols.quorum import workshop_cases, workshop_questions

# %% [markdown] name="staleness-predict-task" tags=["predict"]
# ### The worst case
#
# The next store has N=3 replicas. With W=1, a replica acknowledges a write as soon as it has stored it, and the other
# two receive it later. With R=1, a replica answers a read on its own.

# %% name="staleness-predict" tags=["predict"] fold=true
case = workshop_cases.FAR_BEHIND
Lab(quorum.cluster(3, clients=2, R=1, W=1), schedule=case.schedule, until=case.until, start=270,
    predict=Prediction(**workshop_questions.FAR_BEHIND), picture="Cluster", title="Four writes in a row")

# %% [markdown] name="quorum-pbs-task" tags=["experiment"]
# If you keep playing, n3 catches up. The store is eventually consistent, but that puts no bound on how old an answer
# can be.
#
# ### The usual case
#
# We deliberately slowed down the link from n1 to n3. To see how often reads are stale when we don't interfere, we
# simulate 100,000 writes with realistic delays. After each write has finished, we wait for a while and then read.
# Bailis's paper provides four sets of delays:
#
# | name | where the delays come from |
# |---|---|
# | `LNKD-SSD` | LinkedIn, servers with fast solid-state disks |
# | `LNKD-DISK` | LinkedIn, servers with spinning disks |
# | `YMMR` | Yammer, where a few writes take a very long time |
# | `WAN` | like `LNKD-DISK`, but in three data centres 75 ms apart |
#
# The chart shows how many reads see the write when R=W=1. In its labels, "the commit" is the moment when the write
# finishes. The lines are our results, and the markers are the paper's. Neither axis is linear, so read the scales
# carefully.
#
# With `LNKD-DISK`, how long must you wait until 99.9% of reads see the write?

# %% name="quorum-pbs" tags=["experiment"] fold="Figure: Reads that see a write"
figure_pbs()

# %% [markdown] name="staleness-break-task" tags=["play"]
# <details><summary>Answer</summary>
#
# About 50 ms. Immediately after the write, more than half of the reads are stale. But a person takes longer than 50 ms
# to reload a page, and with these delays will almost never notice.
#
# </details>
#
# ### Break it
#
# Your website saves a comment and reads it back 100 ms later to display it. You can tolerate one stale read in 1,000.
# The next cell tests this using the delays for fast disks.
#
# Change only `delays`. Which sets of delays produce more stale reads than you can tolerate?

# %% name="staleness-break" tags=["play"]
delays = "LNKD-SSD"
R, W = 1, 1

measured = pbs.measure(pbs.TRACES[delays], n=3, r=R, w=W, trials=100_000)
times = measured.summary()
print(f"Stale reads after 100 ms: {1000 * (1 - measured.consistent(100)):.1f} in 1,000")
print(f"99.9% of the reads take at most {times['read_ms']:.1f} ms.")
print(f"99.9% of the writes take at most {times['write_ms']:.1f} ms.")

# %% [markdown] name="staleness-choose-task" tags=["play"]
# <details><summary>Answer</summary>
#
# `WAN` produces about 4 stale reads in 1,000, and `YMMR` about 45. The same R and W can be good enough on one set of
# machines and too weak on another.
#
# </details>

# %% [markdown] name="choose-r-and-w-statement" tags=["exercise"]
# ### Exercise: choose R and W (10 minutes)
#
# Return the fastest pair that meets a website's limits, as a tuple `(R, W)`. If no pair does, return `None`.
#
# - `table` contains a measurement for each pair, such as `table[(2, 1)] == (1.9, 43.7)`. Here, 1.9 reads in 1,000 were
#   stale, and 43.7 ms is the sum of two latencies, one for writes and one for reads. Each is the time within which
#   99.9% of those operations finished.
# - `n` is the number of replicas.
# - `most_stale` is the largest number of stale reads in 1,000 that the website tolerates. If it is 0, a stale read must
#   be impossible, however long a message takes.
# - `crashes` is the number of replicas that may be down. Reads and writes must still finish in that case, and no other
#   server takes the place of those replicas.
#
# <details><summary>Hint</summary>
#
# First collect the pairs that meet both limits, then compare their times. A measurement can miss a rare event, so the
# table alone can't show that something is impossible.
#
# </details>

# %% name="choose-r-and-w-exercise" tags=["exercise"] points=5 learned="Measurements show how rare stale reads are, but only overlapping quorums rule them out."
def choose_quorums(table, n, most_stale, crashes):
    ### BEGIN SOLUTION
    good = [(ms, r, w) for (r, w), (stale, ms) in table.items()
            if stale <= most_stale and (most_stale > 0 or r + w > n) and max(r, w) <= n - crashes]
    return min(good)[1:] if good else None
    ### END SOLUTION

# %% [markdown] name="choose-r-and-w-hints" tags=["hints"]
# 1. Take three replicas, one of which may be down. Which of the nine pairs can still finish both a read and a write?
#    For which of these is every read certain to reach a replica that has the last finished write? Does a website that
#    tolerates a few stale reads need that?
# 2. Enough replicas must still be running for R, and also for W. The measured number of stale reads may reach the limit
#    but not exceed it. The two quorums must be guaranteed to overlap only if the limit is 0. Compare the times of all
#    remaining pairs, and remember that there may be none.

# %% name="choose-r-and-w-mutant-always-overlap" tags=["mutant"] property="if some stale reads are allowed"
def choose_quorums(table, n, most_stale, crashes):
    good = [(ms, r, w) for (r, w), (stale, ms) in table.items()
            if stale <= most_stale and r + w > n and max(r, w) <= n - crashes]
    return min(good)[1:] if good else None

# %% name="choose-r-and-w-mutant-never-seen" tags=["mutant"] property="No stale read was measured"
def choose_quorums(table, n, most_stale, crashes):
    good = [(ms, r, w) for (r, w), (stale, ms) in table.items()
            if stale <= most_stale and max(r, w) <= n - crashes]
    return min(good)[1:] if good else None

# %% name="choose-r-and-w-mutant-no-crashes" tags=["mutant"] property="does a read wait for"
def choose_quorums(table, n, most_stale, crashes):
    good = [(ms, r, w) for (r, w), (stale, ms) in table.items()
            if stale <= most_stale and (most_stale > 0 or r + w > n)]
    return min(good)[1:] if good else None

# %% name="choose-r-and-w-mutant-only-reads" tags=["mutant"] property="must confirm a write"
def choose_quorums(table, n, most_stale, crashes):
    good = [(ms, r, w) for (r, w), (stale, ms) in table.items()
            if stale <= most_stale and (most_stale > 0 or r + w > n) and r <= n - crashes]
    return min(good)[1:] if good else None

# %% name="choose-r-and-w-mutant-first-fit" tags=["mutant"] property="compare them all"
def choose_quorums(table, n, most_stale, crashes):
    good = [(ms, r, w) for (r, w), (stale, ms) in table.items()
            if stale <= most_stale and (most_stale > 0 or r + w > n) and max(r, w) <= n - crashes]
    return good[0][1:] if good else None

# %% name="choose-r-and-w-mutant-fewest-replicas" tags=["mutant"] property="waits for the fewest replicas"
def choose_quorums(table, n, most_stale, crashes):
    fits = [(r + w, ms, r, w) for (r, w), (stale, ms) in table.items()
            if max(r, w) + crashes <= n and stale <= most_stale and (most_stale or r + w > n)]
    return min(fits)[2:] if fits else None

# %% name="choose-r-and-w-check" tags=["check"] points=4 title="Chooses the fastest pair that meets the limits"
import dslab

dslab.judge_calls("choose-r-and-w", choose_quorums, dslab_choice.SITUATIONS, right=dslab_choice.RIGHT, minutes=10)

# %% name="choose-r-and-w-hidden" tags=["hidden"] points=1 title="Does so for other stores"
import dslab
import fastest_quorums as dslab_fastest_quorums

dslab.judge_generated("choose-r-and-w", choose_quorums, dslab_fastest_quorums.SPECIFICATION, seed=71)

# %% [markdown] name="staleness-own-task" tags=["play"]
# ### Your choice at work
#
# The next cell measures all nine pairs with Yammer's delays and has your function choose for four websites. If one
# replica may be down, how much time does it cost to go from 5 stale reads in 1,000 to none?

# %% name="staleness-own" tags=["play"]
delays = "YMMR"

if yours_or("choose_quorums", None) is None:
    print("Write choose_quorums above and run its cell. Then run this cell again.")
else:
    table = quorum_choice.table(delays)
    print("most_stale  crashes  your (R, W)  stale in 1,000      ms")
    for most_stale, crashes in (100, 1), (5, 1), (0, 1), (0, 0):
        pair = choose_quorums(table, 3, most_stale, crashes)
        stale, ms = table[tuple(pair)] if pair else ("-", "-")
        print(f"{most_stale:10}  {crashes:7}  {pair!s:>11}  {stale:>14}  {ms:>6}")

# %% [markdown] name="staleness-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# The pair R=2, W=1 takes less than 50 ms, while R=W=2 takes about ten times as long. The pair R=3, W=1 is never stale
# either, and is faster than R=W=2, but then a single crashed replica blocks all reads.
#
# Your function ignores one risk: with W=1, a single disk failure can lose a finished write.
#
# </details>

# %% [markdown] name="staleness-summary" tags=["reflect"]
# ### In short
#
# With R=W=1, nothing limits how old an answer can be, although with realistic delays most reads see a write soon after
# it has finished. How soon depends on the machines, so you have to measure your own. Measurements can show that stale
# reads are rare, but only overlapping quorums rule them out, at the cost of waiting for more replicas.

# %% [markdown] name="staleness-reading" tags=["reading"]
# ### Reading
#
# - Bailis, Venkataraman, Franklin, Hellerstein and Stoica, "Probabilistically Bounded Staleness for Practical Partial
#   Quorums" (2012). §4.1 describes the simulation, and table 4 gives the results.
