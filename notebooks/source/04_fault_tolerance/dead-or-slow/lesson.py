# %% [markdown] name="dead-why" tags=["why"]
# ## Failure detectors: dead or only slow?
#
# In September 2012, GitHub's main database became too busy to answer. A program decided that it had crashed, and moved
# the work to a spare server. That server was even slower, so the program moved the work back. Meanwhile, GitHub [was
# down](https://github.blog/2012-09-14-github-availability-this-week/).
#
# In this part you will write the function that decides when a spare server takes over.

# %% name="dead-setup"
from dslab import Lab, Prediction, show_detector, show_without
from dslab.protocols import failover

# %% [markdown] name="dead-pseudocode-task" tags=["explain"]
# ### A spare server
#
# One server, the primary, answers all clients. A second one, the *backup*, keeps a replica of the data and takes over
# when the primary fails. This change is called a *failover*.
#
# Inside one program, an exception reports the failure. The comments show the same steps as pseudocode.

# %% name="dead-pseudocode" tags=["explain"]
try:                                          # START FailoverExample
    print("Primary server running...")        #     PRINT "Primary server running..."
    raise Exception("Primary server failed")  #     RAISE Exception "Primary server failed"
except Exception:                             #     CATCH Exception e
    print("Switching to backup server...")    #         PRINT "Switching to backup server..."
                                              # END FailoverExample

# %% [markdown] name="dead-predict-task" tags=["predict"]
# ### How does the backup find out?
#
# A computer that has lost power can't report anything. So the primary n1 shows that it is running: every 100 ms, it
# sends a message called a *heartbeat*. If the backup n2 hears nothing until its timeout runs out, it suspects a crash.
# The code that decides this is a *failure detector*.
#
# ![](system.svg)
#
# Each arrow below is a heartbeat. The thin line shows how long n2 has heard nothing. Answer the question in the chart.
# Its controls then appear, with a curve that compares different timeouts.
#
# Move *Timeout* to one second, and watch the row "n2 suspects". Then switch on *n1 only pauses*.

# %% name="dead-predict" tags=["predict"] fold="Chart: Heartbeats and a timeout"
show_detector(failover.recordings.five_minutes(), predict=Prediction(**failover.questions.SHORTER))

# %% [markdown] name="dead-play-task" tags=["play"]
# ### Make the failover go wrong
#
# Two clients send the orders `a` to `f` to a shop. If no reply comes in time, c1 tries the other server, while c2 keeps
# waiting.
#
# The primary confirms each order at once, and its next heartbeat carries the order to the backup. After 250 ms of
# silence, the backup takes over and stays a primary. Each server has the colour of its last order.
# n1 has just confirmed `b`.
#
# 1. Click n1 and choose *Crash*, without pressing play first. Which orders does n2 have when it takes over?
# 2. Press *Start over*. Click n1 and choose *Pause*. When n2 has `d`, click n1 and choose *Resume*. Which server
#    answers each client?

# %% name="dead-play" tags=["play"] catalogue="T9" done=["did('crash', 'n1' where at <= 1200) then n2.role == 'primary'", "did('resume', 'n1') and n2.role == 'primary' and 'd' in n2.orders then wait 1200"] fold=true
Lab(failover.cluster(), schedule=failover.cases.ORDERS, start=failover.cases.CONFIRMED, beside="has",
    title="A backup that decides alone")

# %% [markdown] name="dead-play-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# 1. n2 has only `a`, because n1 crashed before its next heartbeat. The confirmed order `b` is lost.
# 2. n2 answers c1, and n1 answers c2. Nobody has told n1 that it was replaced, so the two servers collect different
#    orders.
#
# </details>

# %% [markdown] name="dead-wait-task" tags=["play"]
# ### Wait for the backup
#
# So far, n1 has confirmed first and copied later, which is *asynchronous replication*. With *synchronous replication*,
# n1 confirms an order only when n2 has acknowledged its copy.
#
# 1. Press play, and follow order `b`. How many messages does it need, and how long does c1 wait?
# 2. Now that `b` is confirmed, click n1 and choose *Crash*. Which orders does n2 have when it takes over?
# 3. Press *Start over*. Click n2 and choose *Crash*. The primary still runs, but does the shop work?
# 4. Click n2 and choose *Restart*. Watch the waiting order.

# %% name="dead-wait" tags=["play"] done=["answered('b')", "answered('b') then did('crash', 'n1') then n2.role == 'primary'", "did('crash', 'n2' where at < 1150) then wait 500", "did('restart', 'n2') then answered('b')"] fold=true
Lab(failover.synchronous.cluster(), schedule=failover.cases.ORDERS, start=failover.cases.ORDERED, beside="has",
    title="A primary that waits")

# %% [markdown] name="dead-wait-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# The order takes four messages instead of two, so c1 waits about twice as long. In return, n2 takes over with both `a`
# and `b`. But while n2 is down, n1 confirms nothing.
#
# </details>

# %% [markdown] name="dead-explain" tags=["explain"]
# ### When should the backup take over?
#
# When two servers both act as the primary, the system has a *split brain*. A longer timeout makes this rarer, but
# clients then wait longer after a real crash. To choose well, the backup can measure how the heartbeats usually arrive.

# %% [markdown] name="notice-a-crash-statement" tags=["exercise"]
# ### Exercise: choose the timeout (15 minutes)
#
# Return how many ms the backup should wait for the next heartbeat. It calls your function after each heartbeat.
#
# `gaps` lists the times between earlier heartbeats in ms, with the newest last. It has 10 to 200 items. Your result
# must depend only on this list.
#
# The check tries four primaries:
#
# | primary | its gaps in ms | limit for your timeout in ms |
# |---|---|---|
# | fast | about 20 | 100 |
# | slow | about 1,000 | 2,500 |
# | busy | about 100, but at least one in every ten is about 400 to 500 | 1,500 |
# | recovered | busy at first, then about 100 | 350, after 100 normal gaps in a row |
#
# 1. Never take over from these primaries while they run. The next gap can be up to 20% longer than the longest of the
#    last ten.
# 2. Stay within the limit, to notice a crash in time.
# 3. Handle other speeds too. If all gaps double, the limit doubles.
#
# The chart below the check draws your timeouts, even wrong ones, with the limit as a dashed line. Choose a primary in
# its menu *Heartbeats*.

# %% name="notice-a-crash-exercise" tags=["exercise"] points=5 learned="A backup can learn its timeout from the heartbeats, but without bounds on delays and pauses it can't be sure of a crash."
def choose_timeout(gaps):
    """How many ms of silence the backup accepts before it takes over."""
    ### BEGIN SOLUTION
    return 2 * max(gaps[-30:])
    ### END SOLUTION

# %% [markdown] name="notice-a-crash-hints" tags=["hints"]
# 1. Write down ten gaps of the busy primary: nine of 100 ms and one of 500 ms. How long can the next gap be, and
#    would twice the mean cover it? Now add 100 normal gaps after them. May the long gap still affect your timeout?
# 2. Let the timeout follow the long gaps, because a mean hides them. Look only at the newer part of the list: at
#    least ten gaps, but few enough to forget a busy time. The next gap can be 20% longer, so add more than 20% of
#    room. Make this room a factor instead of a fixed number of ms, so that it fits every speed.

# %% name="notice-a-crash-mutant-mean" tags=["mutant"] property="about the mean gap" catalogue="T2"
def choose_timeout(gaps):
    """Expects every heartbeat after the mean gap."""
    return sum(gaps) / len(gaps)

# %% name="notice-a-crash-mutant-constant" tags=["mutant"] property="at most 100 ms"
def choose_timeout(gaps):
    """Uses one timeout that is long enough everywhere."""
    return 1_500

# %% name="notice-a-crash-mutant-twice-the-mean" tags=["mutant"] property="was already" catalogue="T1"
def choose_timeout(gaps):
    """Ignores how much the gaps differ."""
    return 2 * sum(gaps) / len(gaps)

# %% name="notice-a-crash-mutant-longest" tags=["mutant"] property="longer than any" catalogue="T2"
def choose_timeout(gaps):
    """Believes that it has seen the longest gap."""
    return max(gaps)

# %% name="notice-a-crash-mutant-never-forgets" tags=["mutant"] property="Which part of"
def choose_timeout(gaps):
    """Stays careful for ever after one long gap."""
    return max(gaps) * 1.5

# %% name="notice-a-crash-check" tags=["check"] points=4 title="Notices a crash in time, without a false alarm"
import dslab

dslab.judge_timeouts("notice-a-crash", choose_timeout, dslab.failover.steps)

# %% name="notice-a-crash-hidden" tags=["hidden"] points=1 title="Does so at other speeds"
import dslab

dslab.judge_timeouts("notice-a-crash", choose_timeout, dslab.failover.steps, seeds=[4101, 4102])

# %% name="dead-own-chart" tags=["play"] fold="Chart: Your timeouts"
show_detector(failover.steps.primaries(), choose_timeout)

# %% [markdown] name="dead-own-task" tags=["play"]
# ### Test your backup
#
# Now your function sets the timeout of n2, with asynchronous replication.
#
# 1. Click n1 and choose *Crash*. Watch n2 take over.
# 2. Press *Start over*. *Pause* n1, wait until n2 has `d`, and *Resume* n1. Could a better function always prevent the
#    split brain?

# %% name="dead-own" tags=["play"] done=["did('crash', 'n1') and n2.role != 'primary' then n2.role == 'primary'", "did('resume', 'n1') and n2.role == 'primary' and 'd' in n2.orders then wait 1200"] fold=true
Lab(failover.cluster(timeout=choose_timeout), schedule=failover.cases.ORDERS, start=failover.cases.CONFIRMED,
    beside="has", title="Your backup")

# %% [markdown] name="dead-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# No, unless the backup never takes over. Your function gets the same gaps before a crash and before a pause, and a
# pause can last longer than any timeout.
#
# </details>

# %% [markdown] name="dead-summary" tags=["reflect"]
# ### In short
#
# A failure detector suspects a server after a silence. *Completeness* means that it notices every crash, and *accuracy*
# that it suspects no server that has not crashed. Without known bounds on delays and pauses, no timeout gives both. The
# standard rule takes a suspicion back when a heartbeat arrives, and then raises the timeout. If bounds hold from some
# time on, and no more heartbeats are lost, its mistakes end. Nobody knows when, so a failover must stay safe after a
# wrong suspicion.
#
# Asynchronous replication can lose confirmed orders in a failover. Synchronous replication keeps them, but answers
# later, and blocks while the backup is silent.

# %% [markdown] name="dead-notes" tags=["notes"]
# ### Notes: failure detectors and failover

# %% [markdown] name="dead-notes-model" tags=["notes"]
# #### System model
#
# The process n2 watches the process n1. With more processes, each watches every other in the same way. The proposition
# assumes only M1, and the theorem also M2 and M3.
#
# - **M1.** A crashed process never returns (crash-stop). A process is correct if it never crashes, and n2 is correct.
#   Messages may be delayed or lost, but are not invented or duplicated.
# - **M2.** The system is partially synchronous. From an unknown global stabilization time on, bounds hold for message
#   delay, the speed of processes and the drift of their clocks.
# - **M3.** From some time on, no heartbeat is lost.
#
# #### Definitions
#
# - A *backup* is a server that keeps a replica of the data, so that it can replace the *primary*, which answers the
#   clients. This replacement is a *failover*.
# - A system has a *split brain* while two servers both act as its only primary or leader.
# - A *heartbeat* is a message that a process sends regularly, to show that it has not crashed.
# - A *failure detector* tells a process which other processes it should currently suspect of having crashed. It may be
#   wrong, and may change its mind.
# - *Completeness* says that a failure detector notices crashes. A detector is *strongly complete* if every correct
#   process eventually suspects every crashed one forever.
# - *Accuracy* limits the wrong suspicions of a failure detector. A detector is *strongly accurate* if it suspects no
#   process before its crash.
# - A *perfect detector* is a failure detector that is strongly complete and strongly accurate.
# - An *eventually perfect detector* is a failure detector that is strongly complete, but accurate only from some time
#   on. After that time, no correct process suspects a correct one. This is called *eventual strong accuracy*.
# - *Node fencing* shuts a suspected server out before another takes over. Turning off its power is called *STONITH*,
#   for "shoot the other node in the head".
# - With *asynchronous replication*, the primary confirms a write without waiting for the backup. With *synchronous
#   replication*, it first waits until the backup has acknowledged the write.
# - A *cold standby* is a backup that is started only after a failure. A *warm standby* runs, but is updated only from
#   time to time. A *hot standby* applies all writes as they come, so it can take over at once.
# - The *mean time to failure* (MTTF) is the average time for which a service works before it fails. The *mean time to
#   repair* (MTTR) is the average time from a failure until it works again.
#
# ![](mistakes.svg)

# %% [markdown] name="dead-notes-limit" tags=["notes"]
# #### No detector is perfect without bounds
#
# **Proposition 4.1.1.** In an asynchronous system, no detector that uses only timers and messages between n1 and n2 is
# perfect. This holds even if no message is lost.
#
# The idea is that n2 sees the same silence whether n1 has crashed or is only slow.
#
# **Proof.** Take any strongly complete detector, and compare two runs. In the first, n1 crashes before it sends
# anything. By completeness, n2 suspects n1 at some time $t$. In the second run, n1 is correct, but its first step comes
# only after $t$. No bound on speed forbids this. Let n2 have the same timing and the same random choices as before. The
# runs are indistinguishable to n2 until $t$, because n2 receives nothing in either. So n2 takes the same steps, and
# suspects the correct n1 at $t$. Hence the detector is not strongly accurate. ∎
#
# ![](silence.svg)

# %% [markdown] name="dead-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/failover/protocol.py", "protocols/failover/theory.py"]
# #### Algorithm: A detector with a growing timeout
#
# **State.** n2 keeps `suspect` (nobody), `timeout` (250 ms) and one timer. Nothing is durable.
#
# **Messages.** `Heartbeat` goes from n1 to n2.
#
# **n1 starts, or another 100 ms have passed by its clock.**
#
# - **R1.** Send `Heartbeat`.
#
# **n2 starts, or has handled any heartbeat.**
#
# - **R2.** Start the timer from zero.
#
# **n2 receives `Heartbeat` while it suspects n1.**
#
# - **R3.** Set `suspect` to nobody.
# - **R4.** Raise `timeout` by 100 ms.
#
# **The timer reaches `timeout`.**
#
# - **R5.** Set `suspect` to n1.
#
# **Departures.** Usually each process watches all others, with a timeout for each. The three durations are our choice,
# and any positive numbers would do.

# %% [markdown] name="dead-notes-theorem" tags=["notes"]
# #### The theorem
#
# ![](states.svg)
#
# **Theorem 4.1.1 (Eventually perfect).** Under M1 to M3, the detector with the rules R1 to R5 is eventually perfect.
#
# The idea is that after a crash, the silence outlasts any timeout. Without a crash, each mistake raises the timeout,
# until the timeout exceeds every gap between heartbeats. For example, gaps of 300 ms cause at most one mistake, because
# the first mistake raises the timeout from 250 to 350 ms.
#
# **Proof.** For completeness, suppose that n1 crashes.
#
# 1. n1 has sent only finitely many heartbeats, and the network neither invents nor duplicates any (M1). So from some
#    time on, no heartbeat arrives.
# 2. From then on, nothing restarts the timer (R2). After its last start, the timer reaches the timeout, because n2 and
#    its clock keep running (M2). Then n2 suspects n1 (R5). Only a heartbeat ends a suspicion (R3), so this suspicion
#    lasts forever.
#
# For accuracy, suppose that n1 is correct. Every suspicion is then a mistake.
#
# 3. There is a bound $G$ such that, from some time on, n2 handles a heartbeat at least every $G$ ms by its clock. The
#    reason is that n1 keeps sending (R1), nothing more is lost (M3), and delays, pauses and drift are bounded (M2).
# 4. So a heartbeat follows each mistake, and ends it (R3).
# 5. Once $m$ mistakes have ended, the timeout is at least $250 + 100m$ ms. The reason is that the end of each mistake
#    adds 100 ms (R4), and no other rule changes the timeout.
# 6. Suppose, for a contradiction, that there are infinitely many mistakes. By steps 4 and 5, the timeout is above $G$
#    from some time on. By step 3, a heartbeat then always restarts the timer in time (R2). But a mistake begins only
#    when the timer reaches the timeout (R5). Hence there are finitely many mistakes, and by step 4 the last one ends. ∎
#
# ![](timer.svg)
#
# The detector never uses $G$, so nobody has to know the bounds. Papers write $P$ for the perfect detectors, and
# $\Diamond P$ for the eventually perfect ones.

# %% [markdown] name="dead-notes-without" tags=["notes"]
# #### Drop an assumption
#
# A finite run can only illustrate "eventually", since things might still change after its end. So these runs fix what
# the proof leaves open: $G$ is 500 ms, and mistakes must stop within three seconds. In the rows for R1 to R4, n1 pauses
# four times for 380 ms. Every run ends with a crash of n1.
#
# | without | what happens | first false line |
# |---|---|---|
# | M2 | Each pause is longer than the last, and the timeout never catches up. | step 3 |
# | M3 | Nobody pauses, but the link loses heartbeats for longer and longer times. | step 3 |
# | R1 | n1 sends a heartbeat only when it has a new order, and no order comes. | step 3 |
# | R2 | n2 has no timer, and waits for n1 to report its own crash. | step 2 |
# | R3 | A suspicion is final, as for a backup that has taken over. | step 4 |
# | R4 | The timeout stays at 250 ms, so every pause causes a mistake. | step 5 |

# %% [markdown] name="dead-without-task" tags=["notes"]
# Beside n2, the next lab shows whom n2 suspects. Switch an assumption or rule off, play, and watch the first false line
# turn red. Switch it on to see the same faults survived.

# %% name="dead-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(failover.theory.PROOF, "R4")

# %% [markdown] name="dead-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# The theorem does not say when the mistakes end. n2 can never tell that they have ended, because the next gap may be
# longer than all before. So an action that can't be taken back, such as a failover, may still follow a wrong suspicion.
# Safety must come from somewhere else, for example from a majority or from node fencing.
#
# ![](power.svg)
#
# The theorem also sets no limit on the time to notice a crash. Each mistake makes that time longer, because the timeout
# grows and never shrinks. A detector that forgets old gaps, as in the exercise, can react faster. But the proof does
# not cover it, since a gap that it has forgotten can cause the same mistake again.
#
# #### In real systems
#
# Cassandra and Akka use accrual detectors, which compare the present silence with recent gaps. In Consul, a server that
# gets no reply first asks others to try, because the fault may be in its own link. In Raft, the election timeout is a
# failure detector. Its mistakes cause needless elections, but never break safety, because safety rests on majorities
# and not on timing.
#
# Chandra and Toueg proved that an eventually perfect detector is enough for consensus, if links are reliable and a
# majority is correct. We do not prove this here.

# %% [markdown] name="dead-notes-replication" tags=["notes"]
# #### What survives a failover
#
# Clients send all writes to the primary, which puts them in order and copies them to the backup. When should it
# confirm a write? In the next two runs, each message takes 20 ms, and n1 crashes 90 ms after a client sends an order.
# Heartbeats are not drawn. In the first run, n1 confirms at once, and leaves the copy to its next heartbeat.
#
# ![](asynchronous.svg)
#
# That heartbeat is never sent, so the order is lost. Copying sooner would shorten the replication lag, but a crash
# could still fall within it. In the second run, n1 sends `Copy`, and confirms only when n2 has answered `Stored`. It
# repeats an unanswered `Copy`, and n2 ignores copies once it takes over.
#
# ![](synchronous.svg)
#
# Now n2 takes over with every order that n1 ever confirms, even after a wrong suspicion. Each confirmation needs a
# `Stored`, which n2 sends only after storing the order and before taking over. Later orders have only one replica,
# until n2 gets a backup of its own.
#
# | | asynchronous replication | synchronous replication |
# |---|---|---|
# | A write takes | a round trip to the primary | also a round trip to the backup |
# | A failover loses | the writes not yet copied | no confirmed write |
# | If the backup is silent | the primary goes on | the primary blocks |
#
# Here "synchronous" says who waits, and assumes no bound on delays. A blocked primary cannot safely go on alone,
# because its silent backup may have taken over. Raft waits for a majority instead, so one of three servers may be
# silent. PostgreSQL offers both kinds of replication, and is asynchronous by default.

# %% [markdown] name="dead-notes-repair" tags=["notes"]
# #### How long a failover takes
#
# Clients get no answers from the crash until the end of the failover. For them, the failover is the repair.
#
# ![](repair.svg)
#
# On average, a service works for the mean time to failure (MTTF), and is down for the mean time to repair (MTTR).
# So in the long run,
#
# $$\text{availability} = \frac{\text{MTTF}}{\text{MTTF} + \text{MTTR}}.$$
#
# Halving the MTTR thus gains as much as doubling the MTTF. A backup, also called a standby, shortens the repair. The
# more it does in advance, the more it costs to run. This example assumes an MTTF of 1,000 hours, and that every
# failover succeeds.
#
# | standby | once the crash is noticed, it must | MTTR | availability |
# |---|---|---|---|
# | cold | be started, and load the saved data | 1 hour | 99.9% |
# | warm | catch up | 6 minutes | 99.99% |
# | hot | only take over | 36 seconds | 99.999% |
#
# Products draw these lines differently. PostgreSQL calls a standby hot if it also answers reads.

# %% [markdown] name="dead-problem-gaps" tags=["problem"]
# #### Problems
#
# **Problem 1 (4 marks).** The detector of the theorem starts with its timeout of 250 ms. Heartbeats arrive after gaps
# of 100, 300, 300, 500, 400 and 100 ms. Then n1 crashes, and no more arrive. Which gaps cause a mistake? How long after
# the last heartbeat does n2 suspect n1? Had n1 kept running, could n2 have been sure to make no more mistakes?
#
# <details><summary>Solution and marks</summary>
#
# - The first gap of 300 ms causes a mistake, and the timeout becomes 350 ms. **(1)**
# - The only other mistake is in the gap of 500 ms, and the timeout becomes 450 ms. **(1)**
# - n2 suspects n1 450 ms after the last heartbeat. **(1)**
# - No. Another gap of 500 ms, for example, would cause a third mistake. **(1)**
#
# </details>

# %% [markdown] name="dead-problem-synchronous" tags=["problem"]
# **Problem 2 (5 marks).** Both processes start at time 0, never pause, and have exact clocks. n1 sends a heartbeat at
# once, and then every 100 ms. Each takes between 10 and 60 ms, and none is lost. Prove that a fixed timeout of 160 ms
# gives a perfect detector. How long can a crash go unnoticed? Why does this not contradict the proposition?
#
# <details><summary>Solution and marks</summary>
#
# - The first heartbeat arrives within 60 ms. Two in a row arrive at most $100 + 60 - 10 = 150$ ms apart. **(1)**
# - So the timer reaches 160 ms only if a heartbeat was not sent, which means that n1 has crashed. **(1)**
# - After a crash, the heartbeats stop and the timer runs out. Nothing ends that suspicion. **(1)**
# - At worst, n1 crashes just after it sends a slow heartbeat. The crash then goes unnoticed for $60 + 160 = 220$
#   ms. **(1)**
# - This system is synchronous. The second run of the proposition would break its known bounds. **(1)**
#
# </details>

# %% [markdown] name="dead-problem-reset" tags=["problem"]
# **Problem 3 (5 marks).** A team wants to notice crashes sooner. It changes R4: after ten heartbeats in a row without a
# mistake, the timeout returns to 250 ms. Is the detector still strongly complete? Give a run that keeps the model and
# the other rules, but in which the mistakes never end. Which step of the proof fails? Without the change, could the
# team rule out a split brain by allowing failovers only after the first hour?
#
# <details><summary>Solution and marks</summary>
#
# - It is still strongly complete, because steps 1 and 2 hold for any finite timeout. **(1)**
# - For example, let n1 pause for 380 ms every two seconds. These pauses are bounded, so M2 holds. **(1)**
# - More than ten heartbeats arrive between two pauses. So each pause meets a timeout of 250 ms, and causes a
#   mistake. **(1)**
# - Step 5 fails, because the timeout no longer grows with the number of mistakes. **(1)**
# - No. The time of the last mistake is unknown, and the first long pause may come after that hour. **(1)**
#
# </details>

# %% [markdown] name="dead-problem-ping" tags=["problem"]
# **Problem 4 (4 marks).** Now n1 sends no heartbeats, but answers each `Ping` with a `Pong`. Write pseudocode for an
# eventually perfect detector at n2. Assume M1 and M2, and that from some time on no message is lost. Show that step 3
# holds for the replies of a correct n1. Why must n2 send pings even while it suspects n1?
#
# <details><summary>Solution and marks</summary>
#
# ```text
# at the start:   suspect := nobody; timeout := 250; start the timer
# every 100 ms:   send Ping to n1
# on Pong:        if suspect = n1:
#                     suspect := nobody; timeout := timeout + 100
#                 restart the timer
# on the timeout: suspect := n1
# ```
#
# - n2 sends pings regularly, and suspects n1 after a silence. **(1)**
# - A reply ends a suspicion, and then the timeout grows. **(1)**
# - From some time on, each ping is answered within a bounded time. Pings leave at bounded intervals, so the gaps
#   between replies have a bound. **(1)**
# - All pings so far, or their replies, may have been lost. Without a new ping, that mistake would never end. **(1)**
#
# </details>

# %% [markdown] name="dead-problem-modes" tags=["problem"]
# **Problem 5 (4 marks).** A message takes 5 ms between client and primary, and 30 ms between primary and backup. How
# long does a write take with each kind of replication? A team lets its synchronous primary confirm alone whenever the
# backup is silent for a second. What does it gain? Give a run in which it loses a confirmed write.
#
# <details><summary>Solution and marks</summary>
#
# - An asynchronous write takes $5 + 5 = 10$ ms. **(1)**
# - A synchronous write takes $5 + 30 + 30 + 5 = 70$ ms. **(1)**
# - A crash of the backup now blocks a write for only a second. **(1)**
# - The link between the servers breaks. The primary confirms a write alone, and crashes. The backup has taken over
#   without that write. **(1)**
#
# </details>

# %% [markdown] name="dead-problem-repair" tags=["problem"]
# **Problem 6 (5 marks).** A service has an MTTF of 500 hours. A crash is noticed after 2 minutes. A spare server then
# needs 28 minutes to start and load last night's data. Which kind of standby is this, and what is the availability?
# Which gains more: servers that run twice as long before a crash, or a standby that needs only 1 minute? Can a faster
# standby alone reach 99.999%? Does a hot standby rule out lost writes?
#
# <details><summary>Solution and marks</summary>
#
# - It is a cold standby, because it starts only after the failure. **(1)**
# - The MTTR is 30 minutes, so the availability is $500 / 500.5$, or about 99.9%. **(1)**
# - The standby gains more. It gives $500 / 500.05$, or about 99.99%, and the better servers about 99.95%. **(1)**
# - No. That needs an MTTR of about 18 seconds, but noticing the crash already takes 2 minutes. **(1)**
# - No. With asynchronous replication, the primary can still crash between confirming a write and copying it. **(1)**
#
# </details>

# %% [markdown] name="dead-problem-switch" tags=["problem", "solution"]
# **Problem 7 (6 marks): A primary and its backup.** In an asynchronous system, a primary sends regular heartbeats, and
# its backup never crashes. No message is lost. After one second of silence, the backup orders a switch to turn off the
# primary's power for good. The switch always does so in the end, and then confirms it. The backup suspects the primary
# forever once the confirmation arrives, and never before.
#
# (a) Define strong completeness and strong accuracy of a failure detector.
#
# (b) Show that this detector is perfect.
#
# (c) Why is that possible although the system is asynchronous, and what does it cost?
#
# <details><summary>Solution and marks</summary>
#
# - (a) Strong completeness: every correct process eventually suspects every crashed one forever. **(1)**
# - (a) Strong accuracy: no process is suspected before its crash. **(1)**
# - (b) After a crash, the heartbeats stop. So the backup gives the order, gets the confirmation, and suspects
#   forever. **(1)**
# - (b) The confirmation comes only after the power is off, so the primary has crashed before any suspicion. **(1)**
# - (c) The impossibility covers detectors that only observe. This one causes the crash that it reports. **(1)**
# - (c) A primary that is only slow is switched off, too. **(1)**
#
# In (b), any right argument for one of the two properties earns its row. In (c), accept any cost that follows from
# switching off a primary that has not crashed.
#
# </details>

# %% [markdown] name="dead-next" tags=["reading"]
# ### Reading
#
# - Chandra and Toueg, "Unreliable Failure Detectors for Reliable Distributed Systems" (1996), defines completeness and
#   accuracy.
# - The PostgreSQL manual compares kinds of standby in "High Availability, Load Balancing, and Replication".
# - The workshop [detectors](workshops/detectors.ipynb) shows two real failure detectors.
