# %% [markdown] name="dead-why" tags=["why"]
# ## Failure detectors: dead or only slow?
#
# In September 2012, GitHub's main database became too busy to respond. A program concluded that it had crashed and
# moved the work to a spare server. When that server proved even slower, the program moved the work back. Meanwhile,
# GitHub [was down](https://github.blog/2012-09-14-github-availability-this-week/).
#
# In this part you will choose when a spare server takes over, and then write both servers yourself.

# %% name="dead-setup"
from dslab import ClientReply, Lab, Prediction, show_detector, show_without, yours_or
from dslab.lessons.detectors.comparison import compare_timeouts
from dslab.lessons.own_code import failover_server
from dslab.lessons.own_code.failover import Copy, Heartbeat, Replica, Stored
from dslab.protocols import failover

# %% [markdown] name="dead-pseudocode-task" tags=["explain"]
# ### A spare server
#
# One server, the primary, answers all clients. A second server, the *backup*, keeps a replica of the data and takes
# over when the primary fails. This switch is called a *failover*.
#
# Within a single program, a failure is reported by an exception. The comments show the same steps in pseudocode.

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
# A computer that has lost power can't report anything. Instead, the primary n1 shows that it is still running by
# sending a message called a *heartbeat* every 100 ms. If the backup n2 hears nothing before its timeout expires, it
# suspects a crash. The code that makes this decision is a *failure detector*.
#
# ![](system.svg)
#
# Each arrow below is a heartbeat, and the thin line shows how long the current silence has lasted. Answer the question
# in the chart. Its controls then appear, along with a curve that compares different timeouts.
#
# Move *Timeout* to one second and watch the "n2 suspects" row. Then switch on *n1 only pauses*.

# %% name="dead-predict" tags=["predict"] fold="Chart: Heartbeats and a timeout"
show_detector(failover.recordings.five_minutes(), predict=Prediction(**failover.questions.SHORTER))

# %% [markdown] name="dead-play-task" tags=["play"]
# ### Make the failover go wrong
#
# Two clients send orders `a` to `f` to a shop. If no reply arrives in time, c1 tries the other server, whereas c2 keeps
# waiting.
#
# The primary confirms each order immediately, and its next heartbeat carries the order to the backup. After 250 ms of
# silence, the backup takes over and remains a primary. Each server is drawn in the colour of its last order. The
# diagram leaves out heartbeats that carry nothing new. n1 has just confirmed `b`.
#
# 1. Click n1 and choose *Crash*, without pressing play first. Which orders does n2 have when it takes over?
# 2. Press *Start over*. *Pause* n1, wait until n2 has `d`, and *Resume* n1. Which server answers each client?

# %% name="dead-play" tags=["play"] catalogue="T9" done=["did('crash', 'n1' where at <= 1200) then n2.role == 'primary'", "did('resume', 'n1') and n2.role == 'primary' and 'd' in n2.orders then wait 900"] fold=true targets=["n1", "*Start over*; n1"]
Lab(failover.cluster(), schedule=failover.cases.ORDERS, start=failover.cases.CONFIRMED, beside="has",
    title="A backup that decides alone")

# %% [markdown] name="dead-play-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# 1. n2 has only `a`, because n1 crashed before its next heartbeat. The confirmed order `b` is lost.
# 2. n2 answers c1, and n1 answers c2. Nobody has told n1 that it has been replaced, so the two servers accumulate
#    different orders.
#
# </details>

# %% [markdown] name="dead-wait-task" tags=["play"]
# ### Wait for the backup
#
# So far, n1 has confirmed each order first and copied it later; this is *asynchronous replication*. With
# *synchronous replication*, n1 confirms an order only after n2 has acknowledged its copy.
#
# 1. Press play and follow order `b`. How many messages does it take, and how long does c1 wait?
# 2. Now that `b` is confirmed, click n1 and choose *Crash*. Which orders does n2 have when it takes over?
# 3. Press *Start over*. Click n2 and choose *Crash*. The primary is still running, but does the shop work?
# 4. Click n2 and choose *Restart*. Watch the waiting order.

# %% name="dead-wait" tags=["play"] done=["answered('b')", "answered('b') then did('crash', 'n1') then n2.role == 'primary'", "did('crash', 'n2' where at < 1150) then wait 150", "did('restart', 'n2') then answered('b')"] fold=true targets=["*Play*", "n1", "*Start over*; n2", "n2"]
Lab(failover.synchronous.cluster(), schedule=failover.cases.ORDERS[1:], start=failover.cases.ORDERED, beside="has",
    title="A primary that waits")

# %% [markdown] name="dead-wait-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# The order takes four messages instead of two, so c1 waits about twice as long. In return, n2 takes over with every
# confirmed order, including `b`. While n2 is down, however, n1 can't confirm anything.
#
# </details>

# %% [markdown] name="dead-explain" tags=["explain"]
# ### When should the backup take over?
#
# When two servers both act as the primary, the system has a *split brain*. A longer timeout makes this less likely, but
# it also keeps clients waiting longer after a real crash. To choose a good timeout, the backup can measure how the
# heartbeats usually arrive.

# %% [markdown] name="notice-a-crash-statement" tags=["exercise"]
# ### Exercise: choose the timeout (15 minutes)
#
# Return how long the backup should wait for the next heartbeat, in ms. The backup calls your function after each
# heartbeat.
#
# `gaps` lists the intervals between past heartbeats in ms, with the most recent last. It contains 10 to 200 items. Your
# result must depend only on this list.
#
# The check uses four primaries:
#
# | primary | its gaps in ms | limit on your timeout in ms |
# |---|---|---|
# | fast | about 20 | 100 |
# | slow | about 1,000 | 2,500 |
# | busy | about 100, but at least one in every ten is about 400 to 500 | 1,500 |
# | recovered | initially busy, then about 100 | 350, after 100 normal gaps in a row |
#
# 1. Never take over from these primaries while they are running. The next gap can be up to 20% longer than the longest
#    of the last ten.
# 2. Stay within the limit, so that a crash is detected in time.
# 3. Handle other speeds too. If all gaps double, the limit doubles.
#
# The chart below the check plots your timeouts, even if they are wrong, with the limit as a dashed line. Choose a
# primary from its *Heartbeats* menu.

# %% name="notice-a-crash-exercise" tags=["exercise"] points=5 learned="A backup can learn its timeout from the heartbeats, but without bounds on delays and pauses it can't be sure of a crash."
def choose_timeout(gaps):
    """How many ms of silence the backup accepts before it takes over."""
    ### BEGIN SOLUTION
    return 2 * max(gaps[-30:])
    ### END SOLUTION

# %% [markdown] name="notice-a-crash-hints" tags=["hints"]
# 1. Write down ten gaps for the busy primary: nine of 100 ms and one of 500 ms. How long can the next gap be, and would
#    twice the mean cover it? Now append 100 normal gaps. Is the long gap still allowed to affect your timeout?
# 2. Base the timeout on the long gaps, which a mean would hide. Look only at the recent part of the list: at least ten
#    gaps, but few enough that a busy period is forgotten. The next gap can be 20% longer, so add a margin of more than
#    20%. Make this margin a factor rather than a fixed number of ms, so that it works at every speed.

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

# %% [markdown] name="dead-compare-task" tags=["experiment"]
# ### Count the false alarms again
#
# In the first chart, a timeout of 250 ms caused 48 false alarms. The next cell replays those heartbeats with your
# function, and then compares the two timeouts on the four primaries. Which primaries does the fixed timeout suspect,
# as happened at GitHub?

# %% name="dead-compare" tags=["experiment"]
compare_timeouts(choose_timeout)

# %% [markdown] name="dead-compare-answer" tags=["experiment"]
# <details><summary>Answer</summary>
#
# It suspects the slow, the busy and the recovered primary. A function that passes the check suspects none of the four,
# yet it detects the fast primary's crash sooner.
#
# In the first chart, however, a gap can be far longer than all recent ones, so your function may still raise false
# alarms. A larger margin prevents more of them, but it also delays detection.
#
# </details>

# %% [markdown] name="failover-property-statement" tags=["exercise"]
# ### Exercise: say what a failover must preserve (10 minutes)
#
# A pause can outlast any timeout, so we can't demand that there is only ever one primary. Write this property instead:
# **a backup that takes over has every order that the old primary ever confirms.**
#
# `history` lists what the servers have done so far, oldest first. Its entries have three forms:
#
# - `("n1", "confirms", "a")`: the old primary confirms order `a`. It may do so again, and even after the takeover.
# - `("n2", "takes over", ["a", "b"])`: the backup takes over, and has these orders at that moment. This happens at most
#   once.
# - `("n2", "confirms", "c")`: the new primary confirms an order.
#
# Return a sentence that says what is wrong if the history violates the property, and otherwise `None`.

# %% name="failover-property-exercise" tags=["exercise"] points=2 learned="A property of a failover must also cover what the old primary does after it has been replaced."
def backup_has_all(history):
    """A backup that takes over has every order that the old primary ever confirms."""
    ### BEGIN SOLUTION
    confirmed_by_n1 = [value for server, action, value in history if server == "n1"]
    takeovers = [value for server, action, value in history if action == "takes over"]
    for stored in takeovers:
        for order in confirmed_by_n1:
            if order not in stored:
                return f"n2 took over without order {order}"
    return None
    ### END SOLUTION

# %% [markdown] name="failover-property-hints" tags=["hints"]
# 1. Write down a history in which n1 pauses, n2 takes over, and both then confirm an order. Which of the two orders
#    must be in the list with which n2 took over?
# 2. Go through the whole history first, and collect the orders that n1 confirms. Then compare them with the list in the
#    takeover, if there is one. That list may contain further orders.

# %% name="failover-property-mutant-stops" tags=["mutant"] property="Does it matter when"
def backup_has_all(history):
    """Stops reading at the takeover."""
    for place, (_, action, value) in enumerate(history):
        if action == "takes over" and any(entry[2] not in value for entry in history[:place]):
            return "an order is lost"

# %% name="failover-property-mutant-both" tags=["mutant"] property="Whose confirmations"
def backup_has_all(history):
    """Also counts the orders that the new primary confirms."""
    orders = {value for server, action, value in history if action == "confirms"}
    if any(action == "takes over" and orders - set(value) for server, action, value in history):
        return "an order is lost"

# %% name="failover-property-check" tags=["check"] points=1 title="Tells a safe failover from one that loses an order"
from dslab.lessons.own_code import failover_property as dslab_failover_property

dslab_failover_property.PROPERTY.judge(backup_has_all, minutes=10)

# %% name="failover-property-hidden" tags=["hidden"] points=1 title="Does so in other histories"
from dslab.lessons.own_code import failover_property as dslab_failover_property

dslab_failover_property.PROPERTY.judge(backup_has_all, seed=4111)

# %% [markdown] name="failover-server-statement" tags=["exercise"]
# ### Exercise: write the primary and its backup (30 minutes)
#
# Write one class for both servers, with synchronous replication. `self.id` is `"n1"` or `"n2"`, and `Replica` provides:
#
# - `self.orders`, a list that is initially empty;
# - `self.is_primary`, which is read-only. It is always true on n1, and on n2 once it has called `self.take_over()`.
#
# | message | from, to | meaning |
# |---|---|---|
# | `ClientRequest(number, command)` | client, server | `command` is an order's unique name, such as `"a"`. |
# | `ClientReply(number, ok=True)` | server, client | The order in request `number` is confirmed. |
# | `Copy(orders)` | n1, n2 | Store this list of orders. |
# | `Stored(orders)` | n2, n1 | I have stored this list of orders. |
# | `Heartbeat()` | n1, n2 | I am running. |
#
# 1. n1 sends a heartbeat at least every 100 ms. n2 takes over when it has had none for a time of your choice, between
#    200 and 500 ms. This also applies if the first heartbeat never arrives. A `Copy` may count as a heartbeat for n2.
# 2. n1 confirms an order only once both servers have it in `self.orders`, however long that takes.
# 3. As the backup, n2 stores and acknowledges copies. It takes no orders from clients: it ignores them, or replies
#    with `ok=False`.
# 4. Once it has taken over, n2 stores and confirms orders alone, and never sends `Stored` again.
# 5. A server stores only orders that clients have placed. It stores none twice, and never removes one.
#
# Messages between the servers may be lost or arrive after later ones, and n1 may pause, so n2 may take over although
# n1 has not crashed. One server may crash for good, but n2 does not crash once it has taken over.
#
# Unless n2 crashes, every order must be confirmed by the end of the run, at least five seconds after the last one is
# placed. Every 300 ms, both clients now repeat an unconfirmed request, alternating between the servers. You may
# rely on these retries instead of resending copies with a timer.
#
# The stub expects timers called `"heartbeat"` and `"silence"`, but you may choose your own timers and attributes.

# %% name="failover-server-exercise" tags=["exercise"] points=8 learned="A failover can be safe even after a false suspicion, because the old primary can't confirm a new order without its backup."
class ShopServer(Replica):
    def on_start(self):
        ### BEGIN SOLUTION
        self.waiting = {}
        if self.is_primary:
            self.on_heartbeat_timeout()
        else:
            self.set_timer("silence", after=250)
        ### END SOLUTION

    def on_heartbeat_timeout(self):
        ### BEGIN SOLUTION
        self.send("n2", Heartbeat())
        self.set_timer("heartbeat", after=100)
        ### END SOLUTION

    def on_heartbeat(self, sender, m):
        ### BEGIN SOLUTION
        self.set_timer("silence", after=250)
        ### END SOLUTION

    def on_silence_timeout(self):
        ### BEGIN SOLUTION
        self.take_over()
        ### END SOLUTION

    def on_client_request(self, sender, m):
        ### BEGIN SOLUTION
        if self.is_primary and m.command not in self.orders:
            self.orders.append(m.command)
        if self.id == "n1":
            self.waiting[m.command] = (sender, m.number)
            self.send("n2", Copy(self.orders))
        else:
            self.send(sender, ClientReply(m.number, ok=self.is_primary))
        ### END SOLUTION

    def on_copy(self, sender, m):
        ### BEGIN SOLUTION
        if not self.is_primary:
            self.orders += m.orders[len(self.orders):]
            self.send(sender, Stored(self.orders))
        ### END SOLUTION

    def on_stored(self, sender, m):
        ### BEGIN SOLUTION
        for order in m.orders:
            if order in self.waiting:
                client, number = self.waiting.pop(order)
                self.send(client, ClientReply(number, ok=True))
        ### END SOLUTION

# %% [markdown] name="failover-server-hints" tags=["hints"]
# 1. Start with the heartbeats and the takeover, and remember that setting a timer again restarts it. Then follow one
#    order through its four messages. When `Stored` arrives, what must n1 have remembered in order to reply to the
#    right client?
# 2. Let n1 note the client and the request number of each waiting order, and send its whole list after every request,
#    even a repeated one. n2 adds only the orders that it lacks, but acknowledges every copy until it takes over. n1
#    then confirms exactly those waiting orders that the acknowledgement lists.

# %% name="failover-server-mutant-hasty" tags=["mutant"] property="which n2 does not have"
class ShopServer(Replica):
    """Confirms an order before the backup has it."""

    def on_start(self):
        if self.is_primary:
            self.set_timer("heartbeat", after=100)

    def on_heartbeat_timeout(self):
        self.broadcast(Heartbeat())
        self.on_start()

    def on_heartbeat(self, sender, m):
        pass

    def on_client_request(self, sender, m):
        self.orders.append(m.command)
        self.send(sender, ClientReply(m.number, ok=True))

# %% name="failover-server-mutant-quiet" tags=["mutant"] property="has not sent a heartbeat"
class ShopServer(Replica):
    """Sends only one heartbeat, because it expects a timer to repeat."""

    def on_start(self):
        if self.is_primary:
            self.set_timer("heartbeat", after=10)

    def on_heartbeat_timeout(self):
        self.broadcast(Heartbeat())

    def on_heartbeat(self, sender, m):
        pass

    def on_client_request(self, sender, m):
        pass

# %% name="failover-server-check" tags=["check"] points=6 title="Confirms orders, and takes over without losing one"
# dslab: replies required
import dslab
from dslab.lessons.own_code import failover_server as dslab_failover

dslab.verify("failover-server", ShopServer, dslab_failover.system, cases=dslab_failover.cases(), minutes=30)

# %% name="failover-server-hidden" tags=["hidden"] points=2 title="Does so under other faults"
# dslab: replies required
import dslab
from dslab.lessons.own_code import failover_server as dslab_failover

dslab.verify("failover-server", ShopServer, dslab_failover.system, cases=dslab_failover.cases(seed=4120))

# %% [markdown] name="dead-own-task" tags=["play"]
# ### Test your shop
#
# Both servers now run your class, and the lab reports any violation of the property. n1 has just received order `b`.
#
# 1. Click n1 and choose *Crash*. Which orders does n2 have when it takes over, and who confirms `b`?
# 2. Press *Start over*. *Pause* n1, wait until n2 has `d`, and *Resume* n1. How many primaries are there, and does the
#    property hold?

# %% name="dead-own" tags=["play"] done=["did('crash', 'n1') and n2.role != 'primary' then n2.role == 'primary'", "did('resume', 'n1') and n2.role == 'primary' and 'd' in n2.orders then wait 900"] fold=true targets=["n1", "*Start over*; n1"]
Lab(failover_server.cluster(ShopServer, yours_or("backup_has_all", None)), schedule=failover.cases.ORDERS,
    start=failover.cases.COPIED, title="Your shop")

# %% [markdown] name="dead-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# 1. n2 has every order that n1 has confirmed, and also `b` if its copy was sent. It confirms `b` when c1 retries.
# 2. There are two primaries, since n2 can't tell a pause from a crash. Yet the property holds: n1 may still confirm an
#    order that n2 acknowledged before the takeover, but no later one.
#
# </details>

# %% [markdown] name="dead-summary" tags=["reflect"]
# ### In short
#
# A failure detector suspects a server that has fallen silent. *Completeness* means that it detects every crash, and
# *accuracy* that it never suspects a server that has not crashed. Without known bounds on delays and pauses, no timeout
# achieves both. The standard rule withdraws a suspicion when a heartbeat arrives, and then increases the timeout. If,
# from some point on, bounds hold and no more heartbeats are lost, its mistakes eventually stop. Since nobody knows
# when, a failover must remain safe even after a false suspicion.
#
# Asynchronous replication can lose confirmed writes in a failover. Synchronous replication preserves them even after a
# false suspicion, provided that the backup stops acknowledging when it takes over. However, it responds more slowly and
# blocks while the backup is silent.

# %% [markdown] name="dead-notes" tags=["notes"]
# ### Notes: failure detectors and failover

# %% [markdown] name="dead-notes-model" tags=["notes"]
# #### System model
#
# Process n2 monitors process n1. If there are more processes, each monitors every other in the same way. The
# proposition assumes only M1, whereas the theorem also assumes M2 and M3.
#
# - **M1.** A crashed process never returns (crash-stop). A process is correct if it never crashes, and n2 is correct.
#   Messages may be delayed or lost, but not fabricated or duplicated.
# - **M2.** The system is partially synchronous. After an unknown global stabilization time, there are bounds on message
#   delay, on process speed and on how fast clocks drift.
# - **M3.** From some point on, no heartbeat is lost.
#
# #### Definitions
#
# - A *backup* is a server that keeps a replica of the data so that it can replace the *primary*, the server that
#   answers clients. Such a replacement is called a *failover*.
# - A system has a *split brain* while two servers both act as its only primary or leader.
# - A *heartbeat* is a message that a process sends at regular intervals to show that it has not crashed.
# - A *failure detector* tells a process which other processes it should currently suspect of having crashed. It may be
#   wrong, and it may change its mind.
# - *Completeness* requires a failure detector to notice crashes. A detector is *strongly complete* if every correct
#   process eventually suspects every crashed one permanently.
# - *Accuracy* limits a failure detector's false suspicions. A detector is *strongly accurate* if no process is
#   suspected before it crashes.
# - A *perfect detector* is a failure detector that is strongly complete and strongly accurate.
# - An *eventually perfect detector* is a failure detector that is strongly complete, but accurate only from some point
#   on. After that point, no correct process suspects a correct one. This property is called *eventual strong accuracy*.
# - *Node fencing* shuts out a suspected server before another takes over. Cutting its power is known as *STONITH*, for
#   "shoot the other node in the head".
# - With *asynchronous replication*, the primary confirms a write without waiting for the backup. With *synchronous
#   replication*, it first waits until the backup has acknowledged the write.
# - A *cold standby* is a backup that is started only after a failure. A *warm standby* is already running, but is
#   updated only from time to time. A *hot standby* applies all writes as they arrive, so it can take over immediately.
# - The *mean time to failure* (MTTF) is the average time that a service works before it fails. The
#   *mean time to repair* (MTTR) is the average time from a failure until the service works again.
#
# ![](mistakes.svg)

# %% [markdown] name="dead-notes-limit" tags=["notes"]
# #### No detector is perfect without bounds
#
# **Proposition 4.1.1.** In an asynchronous system, no detector that uses only timers and messages between n1 and n2 is
# perfect. This holds even if no message is lost.
#
# The idea is that n2 observes the same silence whether n1 has crashed or is merely slow.
#
# **Proof.** Take any strongly complete detector and compare two runs. In the first, n1 crashes before sending anything.
# By completeness, n2 suspects n1 at some time $t$. In the second run, n1 is correct but takes its first step only after
# $t$, which is possible because there is no bound on speed. Let n2's timing and random choices be the same as before.
# Until $t$, n2 receives nothing in either run, so the two are indistinguishable to it. It therefore takes the same
# steps and suspects n1 at $t$, although n1 is correct. Hence the detector is not strongly accurate. ∎
#
# ![](silence.svg)

# %% [markdown] name="dead-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/failover/protocol.py", "protocols/failover/theory.py"]
# #### Algorithm: A detector with a growing timeout
#
# **State.** n2 keeps `suspect` (initially nobody), `timeout` (initially 250 ms) and one timer. Nothing is durable.
#
# **Messages.** n1 sends `Heartbeat` to n2.
#
# **n1 starts, or another 100 ms have passed on its clock.**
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
# - **R4.** Increase `timeout` by 100 ms.
#
# **The timer reaches `timeout`.**
#
# - **R5.** Set `suspect` to n1.
#
# **Departures.** Usually each process monitors all the others, with a separate timeout for each. The three durations
# are our choice; any positive values would do.

# %% [markdown] name="dead-notes-theorem" tags=["notes"]
# #### The theorem
#
# ![](states.svg)
#
# **Theorem 4.1.1 (Eventually perfect).** Under M1 to M3, the detector defined by rules R1 to R5 is eventually perfect.
#
# The idea is that after a crash, the silence outlasts any timeout. If there is no crash, each mistake increases the
# timeout until it exceeds every gap between heartbeats. For example, gaps of 300 ms cause at most one mistake, because
# that mistake raises the timeout from 250 to 350 ms.
#
# **Proof.** For completeness, suppose that n1 crashes.
#
# 1. n1 has sent only finitely many heartbeats, and the network neither fabricates nor duplicates any (M1), so from some
#    point on, no heartbeat arrives.
# 2. From then on, nothing restarts the timer (R2). Because n2 and its clock keep running (M2), the timer, once started
#    for the last time, reaches the timeout, and n2 then suspects n1 (R5). Only a heartbeat ends a suspicion (R3), so
#    this suspicion is permanent.
#
# For accuracy, suppose that n1 is correct. Every suspicion is then a mistake.
#
# 3. There is a bound $G$ such that, from some point on, n2 handles a heartbeat at least every $G$ ms by its own clock.
#    This is because n1 keeps sending (R1), no more heartbeats are lost (M3), and delays, pauses and drift are bounded
#    (M2).
# 4. Each mistake is thus followed by a heartbeat, which ends it (R3).
# 5. Once $m$ mistakes have ended, the timeout is at least $250 + 100m$ ms, because the end of each mistake adds 100 ms
#    (R4) and no other rule changes the timeout.
# 6. Suppose, for a contradiction, that there are infinitely many mistakes. By steps 4 and 5, the timeout exceeds $G$
#    from some point on. By step 3, a heartbeat then always restarts the timer in time (R2). But a mistake begins only
#    when the timer reaches the timeout (R5). Hence there are only finitely many mistakes, and by step 4 the last one
#    ends. ∎
#
# ![](timer.svg)
#
# The detector never uses $G$, so nobody needs to know the bounds. In the literature, $P$ denotes the perfect detectors
# and $\Diamond P$ the eventually perfect ones.

# %% [markdown] name="dead-problem-gaps" tags=["problem"]
# **Problem 1 (4 marks).** The detector in the theorem starts with its initial timeout of 250 ms. Heartbeats arrive
# after gaps of 100, 300, 300, 500, 400 and 100 ms. Then n1 crashes, and no more arrive. Which gaps cause a mistake? How
# long after the last heartbeat does n2 suspect n1? Had n1 kept running, could n2 have made another mistake?
#
# <details><summary>Solution and marks</summary>
#
# - The first 300 ms gap causes a mistake, and the timeout becomes 350 ms. **(1)**
# - The only other mistake occurs in the 500 ms gap, after which the timeout is 450 ms. **(1)**
# - n2 suspects n1 450 ms after the last heartbeat. **(1)**
# - Yes. Another gap of 500 ms, for example, would cause a third mistake. **(1)**
#
# </details>

# %% name="dead-problem-gaps-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    mistakes=Value("a list of the gaps that cause a mistake, numbered from 1 to 6", {2, 4},
                   "What is the timeout when each gap begins?",
                   [([2, 3, 4, 5], "What happens to the timeout when the first mistake ends?"),
                    ([2, 4, 5], "By how much has the timeout grown before the fifth gap?")], also=[{300, 500}]),
    suspects_after=Value("the ms from the last heartbeat to the suspicion", 450,
                         "How many times has R4 run by then?",
                         [(250, "Does any rule shorten the timeout again?"),
                          (550, "Does the timeout grow when a suspicion begins, or when it ends?")]),
    another_mistake=Value("whether n2 could have made another mistake: True or False", True,
                          "What does n2 know about the length of the next gap?"),
    opposites={"another_mistake": "sure"},
)

# %% [markdown] name="dead-notes-without" tags=["notes"]
# #### Drop an assumption
#
# A finite run can only illustrate "eventually", since things might still change after it ends. These runs therefore fix
# what the proof leaves open: $G$ is 500 ms, and mistakes must stop within three seconds. In the rows for R1 to R4, n1
# pauses four times, for 380 ms each. Every run ends with n1 crashing.
#
# | without | what happens | first false line |
# |---|---|---|
# | M2 | Each pause is longer than the last, and the timeout never catches up. | step 3 |
# | M3 | Nobody pauses, but the link loses heartbeats for longer and longer periods. | step 3 |
# | R1 | n1 sends a heartbeat only when it has a new order, and no order arrives. | step 3 |
# | R2 | n2 has no timer and waits for n1 to report its own crash. | step 2 |
# | R3 | A suspicion is final, as it is for a backup that has taken over. | step 4 |
# | R4 | The timeout stays at 250 ms, so every pause causes a mistake. | step 5 |

# %% name="dead-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "R3",
    "Without R3, a suspicion is final. n1 pauses four times, for 380 ms each, and later crashes.",
    Line("step 2", "After the crash, n2 eventually suspects n1 permanently.", "unjustified",
         "The step cites R3 for what ends a suspicion. Now nothing does, so n2 still suspects n1 after the crash."),
    Line("step 4", "Each mistake ends when a heartbeat follows it.", "first",
         "A heartbeat arrives after the first pause, but n2 keeps suspecting n1. Switch off R3 in the lab below to "
         "see this."),
    Line("step 5", "The timeout has grown by 100 ms for each mistake that has ended.", "true",
         "No mistake ever ends, so the step requires only the initial 250 ms."),
    Line("step 6", "After finitely many mistakes, n2 stops suspecting the running n1.", "later",
         "n2 does keep suspecting the running n1, but this step rests on an earlier one."),
)

# %% [markdown] name="dead-without-task" tags=["notes"]
# The label beside n2 in the next lab shows whom it suspects. Switch off an assumption or rule, press play, and watch
# the first false line turn red. Switch it back on to see how the detector survives the same faults.

# %% name="dead-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(failover.theory.PROOF, "R4")

# %% [markdown] name="dead-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# The theorem does not say when the mistakes stop, and n2 can never tell that they have, because the next gap may be the
# longest yet. An irreversible action, such as a failover, may therefore still be triggered by a false suspicion. Safety
# must come from somewhere else, for example from a majority or from node fencing.
#
# ![](power.svg)
#
# Nor does the theorem limit the time needed to detect a crash. Each mistake lengthens that time, because the timeout
# grows and never shrinks. A detector that forgets old gaps, as in the exercise, can react faster. However, the proof
# does not cover such a detector, since a forgotten gap can cause the same mistake again.
#
# #### In real systems
#
# Cassandra and Akka use accrual detectors, which compare the current silence with recent gaps. In Consul, a server that
# gets no reply first asks others to try, because the fault may lie in its own link. In Raft, the election timeout acts
# as a failure detector. Its mistakes cause unnecessary elections but never violate safety, which rests on majorities
# rather than on timing.
#
# Chandra and Toueg proved that an eventually perfect detector is sufficient for consensus, provided that links are
# reliable and a majority of the processes are correct. We do not prove this here.

# %% [markdown] name="dead-notes-replication" tags=["notes"]
# #### What survives a failover
#
# Clients send all writes to the primary, which orders them and copies them to the backup. When should it confirm a
# write? In the next two runs, each message takes 20 ms, and n1 crashes 90 ms after a client sends an order. Heartbeats
# are not shown. In the first run, n1 confirms immediately and leaves the copying to its next heartbeat.
#
# ![](asynchronous.svg)
#
# That heartbeat is never sent, so the order is lost. Copying sooner would shorten the replication lag, but a crash
# could still fall within it. In the second run, n1 sends `Copy` and confirms only after n2 has replied with `Stored`.
# n1 resends a `Copy` that goes unanswered, and n2 ignores copies once it has taken over.
#
# ![](synchronous.svg)
#
# Now n2 takes over with every order that n1 ever confirms, even if the suspicion was false. Each confirmation requires
# a `Stored`, which n2 sends only after storing the order and before taking over. Later orders have only one replica
# until n2 gets a backup of its own.
#
# | | asynchronous replication | synchronous replication |
# |---|---|---|
# | A write takes | a round trip to the primary | an extra round trip to the backup |
# | A failover loses | the writes not yet copied | no confirmed write |
# | If the backup is silent | the primary continues | the primary blocks |
#
# Here "synchronous" describes who waits; it does not assume any bound on delays. A blocked primary cannot safely
# continue alone, because its silent backup may have taken over. Raft waits for a majority instead, so it can tolerate
# one silent server out of three. PostgreSQL offers both kinds of replication and is asynchronous by default.

# %% [markdown] name="dead-problem-modes" tags=["problem"]
# **Problem 2 (4 marks).** A message takes 5 ms between client and primary, and 30 ms between primary and backup. How
# long does a write take with each kind of replication? A team lets its synchronous primary confirm writes on its own
# whenever the backup is silent for a second. What does the team gain? Give a run in which a confirmed write is lost.
#
# <details><summary>Solution and marks</summary>
#
# - An asynchronous write takes $5 + 5 = 10$ ms. **(1)**
# - A synchronous write takes $5 + 30 + 30 + 5 = 70$ ms. **(1)**
# - A backup crash now blocks a write for only one second. **(1)**
# - The link between the servers fails. The primary confirms a write on its own and then crashes. The backup has taken
#   over without that write. **(1)**
#
# </details>

# %% name="dead-problem-modes-key" tags=["key"]
from dslab import Network, System, at
from dslab.problems import Problem, Run, Value
from dslab.protocols import failover
from dslab.protocols.failover import synchronous


class ImpatientPrimary(synchronous.WaitingPrimary):
    """Confirms the waiting orders on its own once the backup has been silent for a second."""

    def on_client_request(self, sender, m):
        if not self.waiting:
            self.set_timer("patience", after=1_000)
        super().on_client_request(sender, m)

    def on_patience_timeout(self):
        self.on_stored("n2", synchronous.Stored(tuple(self.orders)))


def impatient():
    return System({"n1": ImpatientPrimary, "n2": synchronous.AcknowledgingBackup}, clients=2, client=failover.Customer,
                  network=Network(failover.LATENCY, fifo=True), always=(failover.nothing_lost,),
                  name="a primary that stops waiting")


Problem(
    intro="In the lab, n1 is the team's primary, and c2 sends it an order about once a second.",
    asynchronous=Value("the ms that an asynchronous write takes", 10, "Which messages does the client wait for?",
                       [(5, "When does the client learn that its write is confirmed?")]),
    synchronous=Value("the ms that a synchronous write takes", 70, "Which messages does the client wait for?",
                      [(40, "How does the primary learn that the backup has the write?"),
                       (60, "How does the write reach the primary, and the confirmation the client?")]),
    run=Run(impatient, synchronous.cluster, [at(200, "partition", groups=[["n2"]]), at(1_800, "crash", node="n1")],
            "When does n1 confirm an order that n2 lacks, and what must then happen for that order to be lost?",
            given=[order for order in failover.cases.ORDERS if order["client"] == "c2"],
            mistakes=[([at(200, "partition", groups=[["n2"]]), at(800, "crash", node="n1")], "When does n1 confirm")],
            commands=["x"], lab={"until": 5_000, "beside": "has", "request": "x"}),
)

# %% [markdown] name="dead-notes-repair" tags=["notes"]
# #### How long a failover takes
#
# Clients get no replies between the crash and the end of the failover. From their point of view, the failover is the
# repair.
#
# ![](repair.svg)
#
# On average, a service is up for the mean time to failure (MTTF) and down for the mean time to repair (MTTR), so in the
# long run,
#
# $$\text{availability} = \frac{\text{MTTF}}{\text{MTTF} + \text{MTTR}}.$$
#
# Halving the MTTR thus helps as much as doubling the MTTF. A backup, also called a standby, shortens the repair, but
# the more it does in advance, the more it costs to run. The following example assumes that the MTTF is 1,000 hours and
# that every failover succeeds.
#
# | standby | once the crash is detected, it must | MTTR | availability |
# |---|---|---|---|
# | cold | be started and load the saved data | 1 hour | 99.9% |
# | warm | catch up | 6 minutes | 99.99% |
# | hot | just take over | 36 seconds | 99.999% |
#
# Products differ in where they draw these lines. PostgreSQL calls a standby hot if it also serves reads.

# %% [markdown] name="dead-problem-synchronous" tags=["problem"]
# #### More problems
#
# **Problem 3 (5 marks).** Both processes start at time 0, never pause, and have exact clocks. n1 sends a heartbeat
# immediately and then every 100 ms. Each heartbeat takes between 10 and 60 ms to arrive, and none is lost. Prove that a
# fixed timeout of 160 ms yields a perfect detector. How long can a crash go undetected? Why does this not contradict
# the proposition?
#
# <details><summary>Solution and marks</summary>
#
# - The first heartbeat arrives within 60 ms, and consecutive ones arrive at most $100 + 60 - 10 = 150$ ms
#   apart. **(1)**
# - The timer therefore reaches 160 ms only if a heartbeat was not sent, which means that n1 has crashed. **(1)**
# - After a crash, the heartbeats stop and the timer expires. Nothing ends the resulting suspicion. **(1)**
# - In the worst case, n1 crashes just after sending a slow heartbeat. The crash then goes undetected for
#   $60 + 160 = 220$ ms. **(1)**
# - This system is synchronous, and the proposition's second run would violate its known bounds. **(1)**
#
# </details>

# %% [markdown] name="dead-problem-reset" tags=["problem"]
# **Problem 4 (5 marks).** To detect crashes sooner, a team changes R4: after ten consecutive heartbeats without a
# mistake, the timeout is reset to 250 ms. Is the detector still strongly complete? Give a run that satisfies the model
# and the other rules, but in which the mistakes never stop. Which step of the proof fails? Without the change, could
# the team rule out a split brain by allowing failovers only after the first hour?
#
# <details><summary>Solution and marks</summary>
#
# - It is still strongly complete, because steps 1 and 2 hold for any finite timeout. **(1)**
# - For example, let n1 pause for 380 ms every two seconds. These pauses are bounded, so M2 holds. **(1)**
# - More than ten heartbeats arrive between pauses, so each pause begins with the timeout at 250 ms and causes a
#   mistake. **(1)**
# - Step 5 fails, because the timeout no longer grows with the number of mistakes. **(1)**
# - No. The time of the last mistake is unknown, and the first long pause may come after that hour. **(1)**
#
# </details>

# %% [markdown] name="dead-problem-ping" tags=["problem"]
# **Problem 5 (4 marks).** Suppose that n1 sends no heartbeats, but answers each `Ping` with a `Pong`. Write pseudocode
# for an eventually perfect detector at n2. Assume that M1 and M2 hold and that, from some point on, no message is lost.
# Show that step 3 holds for the replies if n1 is correct. Why must n2 keep sending pings even while it suspects n1?
#
# <details><summary>Solution and marks</summary>
#
# ```text
# initially:      suspect := nobody; timeout := 250; start the timer
# every 100 ms:   send Ping to n1
# on Pong:        if suspect = n1:
#                     suspect := nobody; timeout := timeout + 100
#                 restart the timer
# on timeout:     suspect := n1
# ```
#
# - n2 sends pings at regular intervals and suspects n1 after a period of silence. **(1)**
# - A reply ends a suspicion, and the timeout then increases. **(1)**
# - From some point on, each ping is answered within a bounded time. Since pings are sent at bounded intervals, the gaps
#   between replies are bounded too. **(1)**
# - All pings so far, or their replies, may have been lost. Without a new ping, that mistake would never end. **(1)**
#
# </details>

# %% [markdown] name="dead-problem-repair" tags=["problem"]
# **Problem 6 (5 marks).** A service has an MTTF of 500 hours. A crash is detected after 2 minutes, and a spare server
# then needs 28 minutes to start and load last night's data. What kind of standby is this, and what is the availability?
# Which helps more: servers that run twice as long before crashing, or a standby that needs only 1 minute? Can a faster
# standby alone achieve 99.999%? Does a hot standby rule out lost writes?
#
# <details><summary>Solution and marks</summary>
#
# - It is a cold standby, because it starts only after the failure. **(1)**
# - The MTTR is 30 minutes, so the availability is $500 / 500.5$, or about 99.9%. **(1)**
# - The standby helps more. It achieves $500 / 500.05$, or about 99.99%, compared with about 99.95% for the better
#   servers. **(1)**
# - No. That would require an MTTR of about 18 seconds, but just detecting the crash takes 2 minutes. **(1)**
# - No. With asynchronous replication, the primary can still crash between confirming a write and copying it. **(1)**
#
# </details>

# %% [markdown] name="dead-problem-switch" tags=["problem", "solution"]
# **Problem 7 (6 marks): A primary and its backup.** In an asynchronous system, a primary sends regular heartbeats, and
# its backup never crashes. No message is lost. After one second of silence, the backup orders a switch to cut the
# primary's power for good. The switch always does so eventually, and then sends a confirmation. The backup suspects the
# primary permanently once the confirmation arrives, and never before.
#
# (a) Define strong completeness and strong accuracy for a failure detector.
#
# (b) Show that this detector is perfect.
#
# (c) Why is this possible even though the system is asynchronous, and what does it cost?
#
# <details><summary>Solution and marks</summary>
#
# - (a) Strong completeness: every correct process eventually suspects every crashed one permanently. **(1)**
# - (a) Strong accuracy: no process is suspected before its crash. **(1)**
# - (b) After a crash, the heartbeats stop, so the backup gives the order, receives the confirmation, and suspects the
#   primary from then on. **(1)**
# - (b) The confirmation arrives only after the power is off, so the primary has crashed before it is ever
#   suspected. **(1)**
# - (c) The impossibility result covers detectors that only observe, whereas this one causes the crash that it
#   reports. **(1)**
# - (c) A primary that is merely slow is also switched off. **(1)**
#
# In (b), any valid argument for one of the two properties earns the corresponding row. In (c), accept any cost that
# follows from switching off a primary that has not crashed.
#
# </details>

# %% [markdown] name="dead-next" tags=["reading"]
# ### Reading
#
# - Chandra and Toueg, "Unreliable Failure Detectors for Reliable Distributed Systems" (1996), defines completeness and
#   accuracy.
# - The PostgreSQL manual compares the kinds of standby in "High Availability, Load Balancing, and Replication".
# - The [detectors](workshops/detectors.ipynb) workshop presents two real failure detectors.
