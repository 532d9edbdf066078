# %% [markdown] name="real-processes-title"
# # Real processes
#
# In a lab, the simulator decides how long a message takes and what a crash destroys. In this workshop, the same classes
# run as real processes on your computer, with sockets and files. You will kill some of them and see what happens. In
# the two exercises, you will choose Raft's timeouts and write a test for the reads that follow a kill.
#
# Work through [part 2.4](../02-consensus.ipynb#raft-commit), on Raft, before you start. The second half also builds on
# quorums, from [part 3.2](../03-storage.ipynb#quorum).
#
# The cells that start real processes need Linux or macOS. On Windows, run the course in WSL, the Windows Subsystem for
# Linux.

# %% name="real-processes-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("real-processes")

# %% [markdown] name="real-why" tags=["why"]
# <a id="without-a-leader"></a><a id="How-long-without-a-leader?"></a>
# ## Election timeouts: how long without a leader?
#
# Many companies run their programs on Kubernetes, which keeps its data in a Raft-based store called etcd. When etcd's
# leader crashes, no change can be saved until a new one is elected. In the meantime, Kubernetes can't even record that
# a program should be started.
#
# In this part you will measure how long that takes: in the simulator, with real processes, and with etcd itself.

# %% name="real-setup"
from dslab import Lab, Prediction, check_trace, yours_or
from dslab.lessons.raft import election_timeouts
from dslab.lessons.raft import election_timeouts as dslab_timeouts
from dslab.experiments.downtime_figures import figure_downtimes
from dslab.experiments.election_figures import figure_16
from dslab.live.downtime import compare_with_processes, predicted
from dslab.protocols import raft
from dslab.services.etcd import etcd, probe

# %% [markdown] name="real-predict-task" tags=["predict"]
# ### Why not wait less?
#
# The message that the leader sends periodically is its *heartbeat*. A follower starts an election if it receives no
# heartbeat within its election timeout (R3 of part 2.3). Our servers choose this timeout at random between 150 and 300
# ms.
#
# After a crash, most of the time without a leader is spent waiting for this timeout to expire, so let's try a much
# shorter one, with more frequent heartbeats. Make your prediction, then press play.

# %% name="real-predict" tags=["predict"] fold=true
Lab(raft.cluster(5, clients=0, election_timeout=(10, 20), heartbeat=5), until=300, beside="term",
    predict=Prediction(**raft.workshop_questions.SHORT_TIMEOUTS), title="Very short timeouts")

# %% [markdown] name="real-break-task" tags=["play"]
# ### Break it
#
# These servers have the usual timeouts again, and `latency` is the time that each message takes.
#
# Increase `latency`, run the cell again and press play. At roughly what value do the servers fail to keep a leader, so
# that their elections reach term 5?

# %% name="real-break" tags=["play"] done=["any(term >= 5)"]
latency = 20  # ms

Lab(raft.cluster(5, clients=0, latency=latency), until=3_000, beside="term", title="A slower network")

# %% [markdown] name="real-break-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# At 100 ms the leader keeps changing, and at 150 ms no server wins an election. A candidate then has to wait 300 ms for
# a vote, 150 ms in each direction, and its timer expires first, whichever random timeout it has drawn. A good timeout
# is many times longer than the message delay.
#
# </details>

# %% [markdown] name="raft-experiment" tags=["experiment"]
# ### Why the timeouts are random
#
# Raft's authors repeatedly crashed the leader of a cluster of five real servers. The next cell repeats their experiment
# in the simulator, with three timeout ranges. The lines show our results and the markers show theirs. The earlier a
# curve rises, the shorter the time without a leader.

# %% name="raft-experiment-run" tags=["experiment"] fold="Figure: Three ranges of timeouts"
figure_16(trials=100, seed=1, ranges=[(150, 155), (150, 200), (150, 300)])

# %% [markdown] name="raft-experiment-answer" tags=["experiment"]
# <details><summary>Why does the curve for 150 to 155 ms look like a staircase?</summary>
#
# When the timeouts are almost equal, several servers become candidates at once, and often none gets a majority. This is
# called a *split vote*. Each failed election costs one more timeout, which adds another step to the staircase. With a
# wider range, one candidate usually starts well before the others.
#
# </details>

# %% [markdown] name="real-kill-task" tags=["play"]
# ### Kill the leader
#
# The next cell starts five Raft servers as processes, with a client that writes and reads. It stops the leader five
# times using the SIGKILL signal, which terminates a process immediately. Each killed server is restarted before the
# next kill.
#
# The cell then checks Raft's safety properties against the recorded run. The figure below it shows one mark per kill
# and compares these with 100 simulated kills. Your times will vary from run to run.

# %% name="real-kill" tags=["play"]
system = raft.cluster(5)
times, trace = compare_with_processes(system, kills=5, trials=100)
for verdict in check_trace(trace, system.always):
    print(f"{verdict.title}: {verdict.status}")

# %% name="real-downtime" tags=["experiment"] fold="Figure: The time without a leader"
figure_downtimes(times.times, "Raft's leader killed: five processes, and the simulator with their latency and disk")

# %% [markdown] name="real-recorded-task" tags=["play"]
# The real times are usually close to the simulated ones. On a busy computer they can be longer, because a process has
# to wait for a processor or the disk.
#
# Run the next cell to play the recorded run. Find a kill, and then the first vote request that follows it.

# %% name="real-recorded" tags=["play", "skip-every-run-differs"] fold=true
Lab.recorded(trace, system=system, title="Real processes")

# %% [markdown] name="choose-a-timeout-statement" tags=["exercise"]
# ### Exercise: choose the timeouts (15 minutes)
#
# Return the shortest and the longest election timeout for three servers, as a pair such as `(150, 300)`.
#
# - `fastest` and `slowest` are the minimum and maximum time that a message takes, in ms.
# - `heartbeat` is the interval between heartbeats, in ms.
#
# Your range must meet three goals:
#
# 1. A single lost heartbeat never triggers an election.
# 2. A candidate's timer never expires while its votes are in transit.
# 3. After a simulated crash, a new leader is elected within `6 * (heartbeat + 2 * slowest)` ms on average. A range that
#    is too narrow also misses this goal.
#
# <details><summary>Hint</summary>
#
# Draw three heartbeats: a fast one, a lost one and a slow one. For the third goal, look again at the curves for
# narrow and wide ranges.
#
# </details>

# %% name="choose-a-timeout-exercise" tags=["exercise"] points=5 learned="Election timeouts must outlast the network's delays and differ enough for one candidate to win."
def choose_timeouts(fastest, slowest, heartbeat):
    ### BEGIN SOLUTION
    shortest = max(2 * heartbeat + slowest - fastest, 2 * slowest)
    return shortest, 2 * shortest
    ### END SOLUTION

# %% [markdown] name="choose-a-timeout-hints" tags=["hints"]
# 1. Suppose heartbeats are sent at 0, 50 and 100 ms, and messages take 5 to 40 ms. The second heartbeat is lost. What
#    is the longest silence that a follower can observe? How long might a candidate wait for a vote after sending its
#    request?
# 2. The first two goals each set a lower bound on the shortest timeout, and either bound can be the higher one. A lost
#    heartbeat doubles the gap, and unequal delays make it longer still. A vote needs a round trip. Start your range at
#    the higher bound and let its width grow with that bound, so that one follower usually starts well ahead.

# %% name="choose-a-timeout-mutant-short" tags=["mutant"] property="if one heartbeat is lost" catalogue="T2"
def choose_timeouts(fastest, slowest, heartbeat):
    return heartbeat + slowest, 2 * (heartbeat + slowest)

# %% name="choose-a-timeout-mutant-equal-delays" tags=["mutant"] property="the one after it can be slow" catalogue="T2"
def choose_timeouts(fastest, slowest, heartbeat):
    shortest = max(2 * heartbeat, 2 * slowest)
    return shortest, 2 * shortest

# %% name="choose-a-timeout-mutant-one-way" tags=["mutant"] property="before it has a vote" catalogue="T2"
def choose_timeouts(fastest, slowest, heartbeat):
    shortest = max(2 * heartbeat + slowest - fastest, slowest)
    return shortest, 2 * shortest

# %% name="choose-a-timeout-mutant-narrow" tags=["mutant"] property="close together"
def choose_timeouts(fastest, slowest, heartbeat):
    shortest = max(2 * heartbeat + slowest - fastest, 2 * slowest)
    return shortest, shortest + 1

# %% name="choose-a-timeout-mutant-long" tags=["mutant"] property="wait too long"
def choose_timeouts(fastest, slowest, heartbeat):
    return 10 * (heartbeat + slowest), 20 * (heartbeat + slowest)

# %% name="choose-a-timeout-check" tags=["check"] points=4 title="The servers keep a running leader and replace a crashed one"
import dslab

dslab.judge_generated("choose-a-timeout", choose_timeouts, dslab_timeouts.SPECIFICATION,
                      first=dslab_timeouts.situations(), right=dslab_timeouts.RIGHT, minutes=15)

# %% name="choose-a-timeout-hidden" tags=["hidden"] points=1 title="They do so on other networks"
import dslab

dslab.judge_generated(
    "choose-a-timeout", choose_timeouts, dslab_timeouts.SPECIFICATION, seed=71,
    first=dslab_timeouts.situations([
        ("The servers are in one rack.", 1, 2, 6),
        ("The servers talk through a satellite.", 300, 420, 250),
        ("The servers use a mobile network.", 20, 300, 700),
    ], slack=1.5),
)

# %% [markdown] name="etcd-task" tags=["play"]
# ### Your timeouts and etcd's
#
# Our three etcd servers send a heartbeat every 100 ms, and their election timeouts lie between 1 and 2 seconds.
# Estimate how long they will be without a leader, then run the cell, which kills etcd's leader three times.
#
# The simulator runs our own Raft, first with the same timeouts and then with yours. If etcd is not installed, the
# figure tells you how to get it.

# %% name="etcd-kill" tags=["play"] fold="Figure: The leader of etcd is killed"
downtimes = probe().why_not
if not downtimes:
    with etcd(3) as cluster:
        downtimes = [cluster.downtime()[0] for _ in range(3)]
simulated = predicted(raft.cluster(3, election_timeout=(1000, 2000), heartbeat=100), trials=100)
yours = "write choose_timeouts above, and then run this cell again"
if yours_or("choose_timeouts", None):
    site = election_timeouts.Site("The simulator's usual network", fastest=5, slowest=15, heartbeat=100)
    yours = election_timeouts.downtimes(site, choose_timeouts(site.fastest, site.slowest, site.heartbeat), kills=30)
figure_downtimes({"etcd": downtimes, "simulator": simulated, "your timeouts": yours}, "The leader of three is killed")

# %% [markdown] name="real-reflect" tags=["play"]
# <details><summary>Why does etcd wait so long?</summary>
#
# Your function was told how long messages take, whereas etcd's default must suit many different networks and is
# therefore long. A crash is detected late, but slow messages rarely trigger a needless election.
#
# </details>
#
# If you have finished [build-raft](build-raft.ipynb), you can kill your own leader too. Copy this part's imports and
# the cell containing `kills=5` to the end of that workshop, then replace `raft.cluster(5)` with
# `raft.steps.restarting(Restarting, 5)`.

# %% [markdown] name="real-summary" tags=["reflect"]
# ### In short
#
# After a leader crashes, most of the time without a leader is spent waiting for an election timeout to expire. The
# timeout must nevertheless be much longer than the message delay, or the servers keep starting needless elections. It
# is chosen at random from a wide range, because servers with almost equal timeouts often split the vote.

# %% [markdown] name="real-reading" tags=["reading"]
# ### Reading
#
# - Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014), §9.3 and Figure 16.
# - Ongaro, "Consensus: Bridging Theory and Practice" (2014), chapter 9, which measures elections in more detail.
# - The "Tuning" page on etcd.io explains how to choose etcd's timeouts.

# %% [markdown] name="killed-why" tags=["why"]
# <a id="killed-in-a-write"></a><a id="Killed-in-the-middle-of-a-write"></a>
# ## Write-ahead logs: killed in the middle of a write
#
# A program calls `fsync` to make sure that its data is on disk. The PostgreSQL database used to retry this call when it
# failed. In 2018, its developers learned that Linux could discard the data after the first failure, so that the second
# call reported success even though the data was lost. The bug had been there for about twenty years.
#
# In this part you will interrupt two writes: one in transit to other servers, and one that is being saved to a file.

# %% name="killed-setup"
import os
from tempfile import TemporaryFile
from zlib import crc32

from dslab import Lab, Prediction, check_history, yours_or
from dslab.lessons.quorums import unanswered
from dslab.lessons.quorums import unanswered as dslab_unanswered
from dslab.lessons.quorums.half_write import kill_in_a_write
from dslab.protocols import quorum

# %% [markdown] name="killed-predict-task" tags=["predict"]
# ### A write that reaches one disk
#
# Three servers each keep a copy of x, so we call them *replicas*. A write is complete once two of them have saved it. A
# read hears from two replicas and takes the newer value. Before returning, it makes sure that two replicas have this
# value (R12 and R13 of part 3.2).
#
# Initially, x is 1. Client c1 then sends x=2 to n1. Make your prediction, then press play.

# %% name="killed-predict" tags=["predict"] fold=true
case = quorum.workshop_cases.CRASH_IN_A_WRITE
Lab(quorum.steps.restarted(3, clients=3, latency=10), seed=case.seed, schedule=case.schedule, until=case.until,
    start=338, predict=Prediction(**quorum.workshop_questions.AFTER_THE_RESTART),
    title="A crash in the middle of a write")

# %% [markdown] name="quorum-live-task" tags=["play"]
# ### The same with real processes
#
# The next cell starts the replicas as processes and slows down n1's messages. As soon as n1 has x=2, the cell kills it
# with SIGKILL, a signal that terminates a process immediately. Then c2 reads, n1 restarts, and c3 reads from n3.
# Meanwhile, c1 retries until it gets a reply.
#
# Finally, the cell checks that all the answers could have come from a single server: each operation must appear to take
# effect at one instant between its request and its reply. Such a run is called *linearizable*.

# %% name="quorum-live" tags=["play"]
store = quorum.steps.restarted(3, clients=3)
trace = kill_in_a_write(store)
print("linearizable:", check_history(trace).verdict)
print("c1 was told:", next(one["result"] for one in trace.history if one["command"] == "x=2"))

# %% [markdown] name="quorum-live-recorded-task" tags=["play"]
# The reply to a write echoes its value, so the 2 tells c1 that its write has finally succeeded. Run the next cell to
# play the recorded run. Find the kill and see which replicas had the value 2 at that moment. What did c3 read in your
# run?

# %% name="quorum-live-recorded" tags=["play", "skip-every-run-differs"] fold=true
Lab.recorded(trace, system=store, title="Killed in the middle of a write")

# %% [markdown] name="killed-log-task" tags=["explain"]
# <details><summary>What may c3 read?</summary>
#
# As long as the write is incomplete and no read has returned 2, it may read either 1 or 2, depending on which replicas
# answer first. Once a client has read 2, every later read must return 2 as well.
#
# </details>
#
# ### How a server saves a change
#
# If a server crashed halfway through overwriting its old value, it could lose both the old value and the new one.
# Instead, it appends each change to a file and only then replies. After a restart, it reads the file and reapplies the
# changes. Such a file is called a *write-ahead log*.
#
# Saving takes three calls. The first two, `write` and `flush`, hand the bytes to the operating system, which keeps them
# in memory for a while. The third, `fsync`, waits until they are on disk.
#
# Each line of our log begins with a *checksum*, a number computed from the change. A corrupted change almost always
# produces a different number.

# %% name="killed-log" tags=["explain"]
def checksum(change):
    return f"{crc32(change.encode()):08x}"

with TemporaryFile("w+") as log:
    for change in "x=1", "y=20", "x=1500":
        log.write(f"{checksum(change)} {change}\n")
        log.flush()
        os.fsync(log.fileno())  # only now may the server reply
    log.seek(0)
    saved = log.read()
print(saved)

# %% [markdown] name="killed-tear-task" tags=["play"]
# ### Break it
#
# If the power fails while a line is being saved, it can happen that only part of it reaches the disk. This is called a
# *torn write*.
#
# The next cell reads the log as a server does after a restart. Raise `lost_bytes` until x gets a value that no client
# has written. Then set `use_checksums` to `True`. What is x now, and has a confirmed write been lost?

# %% name="killed-tear" tags=["play"]
lost_bytes = 0
use_checksums = False

values = {}
for line in saved[:len(saved) - lost_bytes].splitlines():
    written, _, change = line.partition(" ")
    if use_checksums and written != checksum(change):
        break  # the log ends before this line
    key, _, value = change.partition("=")
    values[key] = value
print(values)

# %% [markdown] name="killed-tear-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# The first byte to be lost is only the line break. With 2 bytes lost, x is 150, and with 3 it is 15. The checksum
# doesn't match such a torn line, so a server that verifies it ignores the line, and x is 1. No confirmed write is lost,
# because the server had not yet replied to x=1500. The real processes above also save their changes with checksums.
#
# </details>
#
# <details><summary>Would our SIGKILL test detect a missing fsync?</summary>
#
# No. SIGKILL terminates only the process, and the operating system still writes out the bytes it has received. They are
# lost only if the whole computer stops. Nor does our test cover a disk that is full or loses saved data.
#
# </details>

# %% [markdown] name="after-the-kill-statement" tags=["exercise"]
# ### Exercise: what may a read return? (10 minutes)
#
# A test that kills servers must know which answers are correct. Return the set of values that the next read of x may
# return.
#
# `history` lists what the clients saw, one operation after another. It begins with a confirmed write, and no value is
# written twice.
#
# - `("confirmed", 1)` is a write of 1 that received a reply.
# - `("no reply", 2)` is a write that may take effect once, at any later time, or never.
# - `("read", 1)` is a correct read that returned 1.
#
# <details><summary>Hint</summary>
#
# Imagine a single server that holds x. Keep track of the last known value and of the writes that can still change it.
#
# </details>

# %% name="after-the-kill-exercise" tags=["exercise"] points=5 learned="A write without a reply has not necessarily failed, so a test must allow for it in later reads."
def may_read(history):
    ### BEGIN SOLUTION
    current, pending = None, set()
    for kind, value in history:
        if kind == "no reply":
            pending.add(value)
        else:
            current = value
            pending.discard(value)
    return {current} | pending
    ### END SOLUTION

# %% [markdown] name="after-the-kill-hints" tags=["hints"]
# 1. Take this history: a confirmed write of 1, a write of 2 without a reply, and a confirmed write of 3. Which values
#    can the next read return if the request for 2 may still be in transit? Add a read of 3, then a read of 2, and then
#    a confirmed write of 4. Answer the same question after each step.
# 2. A confirmed write or a read tells you the current value, and the value it replaces can never come back. A write
#    without a reply remains possible, however many other writes and reads follow. That changes only when a read returns
#    its value, because the write can take effect only once. The next read may see the current value or any write that
#    is still possible.

# %% name="after-the-kill-mutant-failed" tags=["mutant"] property="have saved 2 before" catalogue="S4"
def may_read(history):
    return {[value for kind, value in history if kind != "no reply"][-1]}

# %% name="after-the-kill-mutant-read-settles" tags=["mutant"] property="missed the only replica" catalogue="S4"
def may_read(history):
    current, pending = None, set()
    for kind, value in history:
        if kind == "no reply":
            pending.add(value)
        else:
            current = value
            pending.clear()
    return {current} | pending

# %% name="after-the-kill-mutant-goes-back" tags=["mutant"] property="go back to 1" catalogue="S6"
def may_read(history):
    current, pending = None, set()
    for kind, value in history:
        if kind == "no reply":
            pending.add(value)
        elif kind == "confirmed":
            current = value
            pending.discard(value)
    return {current} | pending

# %% name="after-the-kill-mutant-overwritten" tags=["mutant"] property="arrives only now" catalogue="S4"
def may_read(history):
    current, pending = None, set()
    for kind, value in history:
        if kind == "no reply":
            pending.add(value)
        else:
            current = value
            pending = pending - {value} if kind == "read" else set()
    return {current} | pending

# %% name="after-the-kill-mutant-twice" tags=["mutant"] property="a second time"
def may_read(history):
    current, pending = None, set()
    for kind, value in history:
        if kind == "no reply":
            pending.add(value)
        else:
            current = value
    return {current} | pending

# %% name="after-the-kill-check" tags=["check"] points=4 title="Finds exactly the values that a read may return"
import dslab

dslab.judge_generated("after-the-kill", may_read, dslab_unanswered.SPECIFICATION, first=dslab_unanswered.SITUATIONS,
                      right=dslab_unanswered.RIGHT, minutes=10)

# %% name="after-the-kill-hidden" tags=["hidden"] points=1 title="Does so for other histories"
import dslab

dslab.judge_generated("after-the-kill", may_read, dslab_unanswered.SPECIFICATION, seed=71, minutes=10)

# %% [markdown] name="killed-own-task" tags=["play"]
# ### Your test at work
#
# Your function now checks the run of your real processes, and then a simulated store with a bug: a read returns before
# two replicas have its value. Find the read that exposes this bug.

# %% name="killed-own" tags=["play"]
if yours_or("may_read", None) is None:
    print("Write may_read above and run its cell. Then run this cell again.")
else:
    correct = all(value in may_read(before) for _, before, value in unanswered.reads(trace))
    print("Real processes:", "every read is allowed." if correct else "a read is not allowed.")
    print("The store with the mistake:")
    for client, before, value in unanswered.reads(unanswered.hasty_run()):
        allowed = may_read(before)
        print(f"  {client} read {value}, and your function allows {allowed}.", "" if value in allowed else "Wrong!")

# %% [markdown] name="killed-summary" tags=["reflect"]
# ### In short
#
# A write without a reply may still take effect later, but once a read has returned its value, no later read may return
# an older one. A server appends each change to its write-ahead log and calls `fsync` before it replies, and checksums
# let it ignore a torn write after a restart. Killing a process does not test the `fsync`, because the operating system
# still writes out the bytes that it has received.

# %% [markdown] name="killed-reading" tags=["reading"]
# ### Reading
#
# - Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems" (1995). You can build this store
#   yourself in the [quorum-store](quorum-store.ipynb) workshop.
# - [The fsync issue and Postgres](https://mydbanotebook.org/posts/the-fsync-issue-and-postgres/) explains PostgreSQL's
#   bug and how it was fixed.
