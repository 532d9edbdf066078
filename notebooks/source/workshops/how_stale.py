# %% [markdown] name="how-stale-title"
# # How stale is a read?
#
# A read is *stale* if it misses a write that had finished before the read began. Many stores allow such reads on
# purpose, so that they can answer faster or during a failure. In this workshop you will cause a stale read, and then
# measure how often they happen. Finally, you will write a function that chooses R and W.
#
# Work through [part 3.2](../03-storage.ipynb#quorum), on quorums, before you start. This workshop and
# [Repairing replicas](repair.ipynb) belong together, because both study Amazon's store Dynamo. Here replicas fall
# behind, and there you help them to catch up.

# %% name="how-stale-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("how-stale")

# %% [markdown] name="stand-in-why" tags=["why"]
# <a id="stand-in"></a><a id="A-server-that-stands-in"></a>
# ## Sloppy quorums: a server that stands in
#
# You are not at home when a parcel arrives, so the driver leaves it with your neighbour. The sender is told that it was
# delivered. But anyone who looks for it in your flat will not find it until the neighbour brings it over.
#
# Amazon's store Dynamo treated writes like this, because a shop should not refuse a customer. In this part you will
# find out what that does to R + W > N.

# %% name="stand-in-setup"
from dslab import Lab, Prediction
from dslab.protocols import quorum

# %% [markdown] name="stand-in-strict-task" tags=["play"]
# ### A write that can't finish
#
# This store has four servers, and keeps each key on N=3 of them. The replicas of the key `b` are n1, n2 and n3. A write
# needs W=2 of them, and a read needs R=2.
#
# In the next lab, a network partition separates n1 and n2 from n3 and n4. Then c1 asks n3 to write `b=1`. Press play.
# Does c1's write succeed?

# %% name="stand-in-strict" tags=["play"] fold=true
case = quorum.cases.HOMES_CUT_OFF
Lab(quorum.handoff.cluster(4, clients=3), seed=case.seed, schedule=case.schedule, until=case.until, start=190,
    picture="Cluster", title="Only replicas count")

# %% [markdown] name="stand-in-predict-task" tags=["predict"]
# <details><summary>Answer</summary>
#
# No. n3 is the only replica of `b` on its side. It sends its request to n1 and n2 three times, and then tells c1 that
# the write has failed.
#
# </details>
#
# ### Count the neighbour, too
#
# n4 was running all the time, and n3 could reach it. So n3 could leave the value there, together with the name of a
# replica that should get it. Such a note is called a *hint*. n4 then tries every 500 ms to deliver it, which is called
# *hinted handoff*.
#
# The next store does this, and counts the hint as one of the W replicas. The server n4 is called a *stand-in*, because
# it takes the place of a replica. A quorum that may include stand-ins is called a *sloppy quorum*. The network
# partition and the requests are the same as before.

# %% name="quorum-predict-homes" tags=["predict"] fold=true
case = quorum.cases.HOMES_CUT_OFF
Lab(quorum.handoff.cluster(4, server=quorum.handoff.Sloppy, clients=3), seed=case.seed, schedule=case.schedule,
    until=case.until, start=660, predict=Prediction(**quorum.questions.HOMES_CUT_OFF),
    picture="Cluster", title="Somebody stands in")

# %% [markdown] name="stand-in-explain" tags=["explain"]
# In [part 3.2](../03-storage.ipynb#quorum), a write counts only acknowledgements from the key's N replicas (R9). A
# sloppy quorum drops that rule, so here the quorums came from four servers. Two pairs out of four servers need not
# overlap. The write used n3 and n4, and the read used n1 and n2, so they had no server in common.
#
# The hint was delivered before c3's read, so c3 got 1. The write was not lost, but for some time a read could miss it.

# %% [markdown] name="sloppy-break-it-statement" tags=["exercise"]
# ### Exercise: break the sloppy quorum (15 minutes)
#
# List actions that cause a stale read of `b`, and use as few as you can. The store is the sloppy one from above, and
# every message takes 10 ms.
#
# The check puts the write `b=0` at 10 ms before your list. You have the clients c1, c2 and c3, and actions such as
# these:
#
# ```python
# {"at": 500, "do": "request", "client": "c2", "command": "b=7", "to": "n2"}  # a write
# {"at": 600, "do": "request", "client": "c1", "command": "b", "to": "n2"}    # a read
# {"at": 700, "do": "partition", "groups": [["n1", "n2", "n3"], ["n4"]]}      # clients still reach every server
# {"at": 800, "do": "heal"}                                                   # ends the network partition
# ```
#
# The server that gets a client's write, its *coordinator*, first asks for the current version (R3 of part 3.2), and
# then sends the value (R7). In each of these rounds, the coordinator waits 200 ms for the replicas before it asks a
# stand-in. So give your write enough time to finish. Don't erase disks, because that also breaks a store with ordinary
# quorums.
#
# Any list that works earns 7 points. It earns all 10 if it has at most four actions, or five with that first write. The
# lab below the checks plays your list, even if the attack does not work yet.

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
# 1. Look again at the run "Somebody stands in". Which two servers stored the write, and which two answered the read?
#    Which of the four are replicas of `b`, and how did the two groups stay apart?
# 2. Split the servers so that one side can finish a write only with a stand-in, while the other side can still answer
#    a read. A read is stale only if it begins after the write has finished, so allow for both waits of 200 ms. The
#    stand-in must not deliver the value to a replica on the other side before the read. Clients reach both sides, so
#    you need not repair the network.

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

# %% name="sloppy-break-it-mutant-disk" tags=["mutant"] property="also break" catalogue="S7"
my_partition = [
    {"at": 150, "do": "lose_disk", "node": "n1"},
    {"at": 160, "do": "crash", "node": "n1"},
    {"at": 161, "do": "restart", "node": "n1", "disk": False},
    {"at": 162, "do": "crash", "node": "n2"},
    {"at": 163, "do": "restart", "node": "n2", "disk": False},
    {"at": 200, "do": "request", "client": "c3", "command": "b", "to": "n1"},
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

dslab.judge_schedule("sloppy-break-it", my_partition and [*dslab.quorum.cases.B_IS_ZERO, *my_partition],
                     dslab.quorum.handoff.stage(dslab.quorum.handoff.Sloppy), dslab.quorum.handoff.stage(),
                     seed=1, minutes=15,
                     question="which two servers hold the write when it is acknowledged, "
                              "and which two does the read ask?")

# %% name="sloppy-break-it-par" tags=["check"] points=3 title="In five actions or fewer"
import dslab

dslab.judge_schedule("sloppy-break-it", my_partition and [*dslab.quorum.cases.B_IS_ZERO, *my_partition],
                     dslab.quorum.handoff.stage(dslab.quorum.handoff.Sloppy), dslab.quorum.handoff.stage(),
                     seed=1, par=5, minutes=15)

# %% [markdown] name="stand-in-own-task" tags=["play"]
# ### Your attack
#
# Run this cell after each change to your list, and press play. When your attack works, a red banner reports the stale
# read.
#
# Then replace `Sloppy` with `Handing`, which does not count hints among the W replicas. What does your attack do to
# that store?

# %% name="sloppy-break-it-lab" tags=["play"]
Lab(quorum.handoff.stage(quorum.handoff.Sloppy), seed=1, schedule=[*quorum.cases.B_IS_ZERO, *my_partition],
    until=1_200, start=150, picture="Cluster", title="Your attack")

# %% [markdown] name="stand-in-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# No read is stale, because any two of the three replicas include one that has the last finished write. But an operation
# fails if it can't reach two replicas. You have to choose which is worse for your users: an error, or a stale read.
#
# </details>

# %% [markdown] name="stand-in-reading" tags=["reading"]
# ### Reading
#
# - DeCandia and others, "Dynamo: Amazon's Highly Available Key-value Store" (2007), §4.6.

# %% [markdown] name="staleness-why" tags=["why"]
# <a id="staleness"></a>
# ## How long are reads stale?
#
# With R=W=1, a store is fast, but any read may be stale. Still, many companies ran their stores like this and were
# satisfied. In 2012, Peter Bailis and his colleagues wanted to know why. They took delays that were measured at
# LinkedIn and Yammer, and calculated how long a write stays invisible.
#
# In this part you will repeat their experiment, and use it to choose R and W.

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
# The next store has N=3 replicas. With W=1, a replica confirms a write as soon as it has stored it, and the other two
# get it later. With R=1, a replica answers a read alone.

# %% name="staleness-predict" tags=["predict"] fold=true
case = workshop_cases.FAR_BEHIND
Lab(quorum.cluster(3, clients=2, R=1, W=1), schedule=case.schedule, until=case.until, start=270,
    predict=Prediction(**workshop_questions.FAR_BEHIND), picture="Cluster", title="Four writes in a row")

# %% [markdown] name="quorum-pbs-task" tags=["experiment"]
# Keep playing, and n3 catches up. The store is eventually consistent, but that sets no limit on the age of an answer.
#
# ### The usual case
#
# We made the link from n1 to n3 slow on purpose. To see how often reads are stale without our help, we simulate 100,000
# writes with realistic delays. After each write has finished, we wait for some time and then read. Bailis's paper has
# four sets of delays:
#
# | name | where the delays come from |
# |---|---|
# | `LNKD-SSD` | LinkedIn, servers with fast solid-state disks |
# | `LNKD-DISK` | LinkedIn, servers with spinning disks |
# | `YMMR` | Yammer, where a few writes take very long |
# | `WAN` | like `LNKD-DISK`, but in three data centres that are 75 ms apart |
#
# The chart shows how many reads see the write, for R=W=1. In its labels, "the commit" is the moment when the write
# finishes. The lines are our results, and the markers are those of the paper. The scales of both axes are not linear,
# so read their numbers carefully.
#
# How long must you wait with `LNKD-DISK` until 99.9% of the reads see the write?

# %% name="quorum-pbs" tags=["experiment"] fold="Figure: Reads that see a write"
figure_pbs()

# %% [markdown] name="staleness-break-task" tags=["play"]
# <details><summary>Answer</summary>
#
# About 50 ms. Right after the write, more than half of the reads are stale. But a person who reloads a page takes
# longer than 50 ms, and with these delays will almost never notice.
#
# </details>
#
# ### Break it
#
# Your website saves a comment, and reads it again 100 ms later to show it. You accept one stale read in 1,000. The next
# cell tests this with the delays of fast disks.
#
# Change only `delays`. Which sets of delays break your limit?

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
# `WAN` gives about 4 stale reads in 1,000, and `YMMR` gives about 45. The same R and W can be good enough on one set of
# machines and too weak on another.
#
# </details>

# %% [markdown] name="choose-r-and-w-statement" tags=["exercise"]
# ### Exercise: choose R and W (10 minutes)
#
# Return the fastest pair that meets a website's limits, as a tuple `(R, W)`. If no pair does, return `None`.
#
# - `table` has a measurement for each pair, such as `table[(2, 1)] == (1.9, 43.7)`. Here, 1.9 reads in 1,000 were
#   stale. The 43.7 ms are the sum of two times, one for writes and one for reads. Each is the time within which 99.9%
#   of these operations finished.
# - `n` is the number of replicas.
# - `most_stale` is the highest number of stale reads in 1,000 that the website accepts. If it is 0, a stale read must
#   be impossible, however long a message takes.
# - `crashes` is the number of replicas that may be down. Reads and writes must still finish then. No other server
#   takes their place.
#
# <details><summary>Hint</summary>
#
# First collect the pairs that meet both limits, and then compare their times. A measurement can miss a rare event, so
# the table alone can't show that something is impossible.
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
# 1. Take three replicas, of which one may be down. Which of the nine pairs can still finish both a read and a write?
#    For which of these must every read meet a replica that has the last finished write? Does a website that accepts a
#    few stale reads need that?
# 2. The replicas that still run must be enough for R, and also for W. The measured stale reads may reach the limit,
#    but not exceed it. Only if the limit is 0 must the two quorums also be sure to overlap. Compare the times of all
#    pairs that remain, and remember that there may be none.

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

# %% name="choose-r-and-w-check" tags=["check"] points=4 title="Chooses the fastest pair that meets the limits"
import dslab

dslab.judge_calls("choose-r-and-w", choose_quorums, dslab_choice.SITUATIONS, right=dslab_choice.RIGHT, minutes=10)

# %% name="choose-r-and-w-hidden" tags=["hidden"] points=1 title="Does so for other stores"
import builtins
import dslab

dslab.judge_calls("choose-r-and-w", choose_quorums, [
    (f"The store has {n} replicas.",
     ({(r, w): (2.0 * builtins.max(0, n - r - w), read_ms * r + write_ms * w)
       for r in builtins.range(1, n + 1) for w in builtins.range(1, n + 1)}, n, most_stale, crashes), pair)
    for n, read_ms, write_ms, most_stale, crashes, pair in [
        (5, 3, 7, 0, 0, (5, 1)), (5, 3, 7, 0, 1, (4, 2)), (5, 3, 7, 0, 2, (3, 3)), (5, 3, 7, 0, 3, None),
        (5, 3, 7, 4, 0, (2, 1)), (5, 3, 7, 1, 2, (3, 2)), (4, 7, 3, 0, 1, (2, 3)), (4, 7, 3, 0, 2, None),
        (4, 7, 3, 0.5, 0, (1, 3)),
    ]
])

# %% [markdown] name="staleness-own-task" tags=["play"]
# ### Your choice at work
#
# The next cell measures all nine pairs with Yammer's delays, and lets your function choose for four websites. How much
# time does it cost to go from 5 stale reads in 1,000 to none, if one replica may be down?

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
# R=2 and W=1 needs less than 50 ms, and R=W=2 needs about ten times as long. R=3 and W=1 is never stale either, and it
# is faster than R=W=2. But then a single crashed replica stops all reads.
#
# Your function leaves out one risk. With W=1, a single broken disk can lose a finished write.
#
# </details>

# %% [markdown] name="staleness-reading" tags=["reading"]
# ### Reading
#
# - Bailis, Venkataraman, Franklin, Hellerstein and Stoica, "Probabilistically Bounded Staleness for Practical Partial
#   Quorums" (2012). §4.1 describes the simulation, and table 4 has the results.
