# %% [markdown] name="money-why" tags=["why"]
# ## Snapshots and recovery lines: money in transit
#
# Apache Flink processes data streams on many computers, and saves their state while they run so that it can resume
# after a crash. In June 2020, a new way of saving the state sometimes lost data in tests. Flink also had to save the
# messages that were still in transit, but it looked for them
# [on the wrong links](https://github.com/apache/flink/pull/12493).

# %% name="money-setup"
from dslab import Lab, Prediction, explore, show_without
from dslab.protocols import chandy_lamport
from dslab.protocols.chandy_lamport.questions import WHICH_BALANCES
from dslab.protocols.chandy_lamport.variants import BalancesOnly

# %% [markdown] name="money-cut-task" tags=["play"]
# ### Count the money
#
# Three banks each start with a balance of 100 and transfer money to one another. You want to record where all the money
# is, without stopping them. Such a record is called a *snapshot*. Because the banks have no common clock, each records
# at a moment of its own, and the events before these moments form a *cut*.
#
# 1. Drag the handles on the banks' lines until the transfer of 20 is sent inside the cut but received outside it.
# 2. Drag them until the cut shows 310. Which money is counted twice?
#
# <details><summary>With the keyboard</summary>
#
# Tab to a handle and move it with the arrow keys.
#
# </details>

# %% name="money-cut" tags=["play"] fold=true
payments = ((50, "n1", "n2", 10), (200, "n2", "n3", 20), (250, "n3", "n1", 5))  # ms, payer, receiver, amount
Lab(chandy_lamport.cases.paying(payments=payments), tab="Space-time", start=400, title="Where is the money?")

# %% [markdown] name="money-search-task" tags=["play"]
# A transfer that is received inside the cut but sent outside it appears in both balances. It is called an
# *orphan message*, and a cut that has none is a *consistent cut*.
#
# ![](banks.svg)
#
# ### Send markers
#
# To find a consistent cut, n1 records its balance and sends the others a message called a *marker*. Every other bank
# does the same when it receives its first marker. Each channel delivers its messages once and in order, and no bank
# crashes.
#
# The next cell searches for a run in which the recorded balances do not add up to 300. It reports that it ignores timer
# durations, which suits us because a bank may pay at any time.

# %% name="money-search" tags=["play"]
banks = chandy_lamport.cluster(server=BalancesOnly)
found = explore(banks, timeouts=3)  # allows two payments and one snapshot
found

# %% [markdown] name="money-explain" tags=["explain"]
# ### Record the channels too
#
# The balances alone can add up to 290. For example, n1 sends 10 to n3 and then records 90, but n2's marker reaches n3
# ahead of the transfer, so n3 records 100.
#
# Chandy and Lamport published a solution in 1985. Once n3 has recorded its balance, a transfer from n1 can arrive
# either before or after n1's marker:
#
# - If it arrives before the marker, n1 paid before recording. Neither recorded balance includes the money, so n3
#   records it separately as money in transit.
# - If it arrives after the marker, n1 paid after recording. The money is included in n1's recorded balance, so n3 must
#   not record it again.
#
# The next cell repeats the search with this rule.

# %% name="money-proof" tags=["explain"]
explore(chandy_lamport.cluster(), timeouts=3)

# %% [markdown] name="money-predict-task" tags=["predict"]
# No run with these two payments produces a wrong total. The next lab shows one of these runs. Make your prediction,
# then press play.

# %% name="money-predict" tags=["predict"] fold=true
Lab(chandy_lamport.cluster(), predict=Prediction(**WHICH_BALANCES), tabs=["Snapshot", "Space-time"],
    title="A snapshot of three banks")

# %% [markdown] name="money-break-task" tags=["play"]
# <details><summary>After you have answered: did the banks ever have these balances at the same time?</summary>
#
# No, because n1 dropped to 90 before n2 dropped to 80. However, the two payments are concurrent, and if n2 had paid
# first, the banks would have been in exactly the recorded state. No bank can tell these two runs apart.
#
# </details>
#
# ### Break it
#
# If a message is delayed, a later message on the same channel can overtake it.
#
# 1. Delay one message so that the snapshot adds up to 280: click it, choose *Delay…*, and press *Apply*.
# 2. Press *Start over*. Now delay one message so that the snapshot adds up to 310.

# %% name="money-break" tags=["play"] fold=true
Lab(chandy_lamport.cluster(), start=192, title="Let a message overtake another")  # opens after both payments

# %% [markdown] name="money-break-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# For 280, delay the transfer of 20 from n2 to n1. It now arrives after n2's marker, so n1 does not record it.
#
# For 310, delay the marker from n1 to n3. The transfer of 10 now arrives before n3 records its balance, so both n1 and
# n3 include this money in their recorded balances.
#
# </details>

# %% [markdown] name="take-a-snapshot-statement" tags=["exercise"]
# ### Exercise: take a snapshot (20 minutes)
#
# Write a bank that follows Chandy and Lamport's rule. Its `on_marker` method runs when a marker arrives from the bank
# `sender`, and `on_transfer` runs when a transfer arrives. You can use the following:
#
# - `self.balance` is the bank's current balance. Each transfer must increase it by `m.amount`.
# - `self.recorded` is its recorded balance, or `None` if it has not recorded one yet.
# - `self.record()` records the balance and sends the markers. The bank that starts the snapshot calls it automatically,
#   but at the other banks your code must call it.
# - `self.waiting` lists the banks whose marker has not yet arrived, which initially means all the other banks. Remove a
#   bank when its marker arrives.
# - `self.channels[sender]` starts at 0. Add to it each transfer from `sender` that the snapshot must count as being in
#   transit.

# %% name="take-a-snapshot-exercise" tags=["exercise"] points=6 learned="You can count all the money without stopping the banks."
class MyBank(chandy_lamport.Bank):
    def on_marker(self, sender, m):
        ### BEGIN SOLUTION
        if self.recorded is None:
            self.record()
        self.waiting.remove(sender)
        ### END SOLUTION

    def on_transfer(self, sender, m):
        ### BEGIN SOLUTION
        self.balance += m.amount
        if self.recorded is not None and sender in self.waiting:
            self.channels[sender] += m.amount
        ### END SOLUTION

# %% [markdown] name="take-a-snapshot-hints" tags=["hints"]
# 1. Draw three transfers from one bank to yours. The first arrives before you record, the second after that but
#    before the sender's marker, and the third after its marker. For each, ask whether the money is in the sender's
#    recorded balance, in yours, or in neither.
# 2. A bank records only once: when its first marker arrives, unless it started the snapshot itself. Every marker,
#    including the first, ends the counting on its sender's channel. A transfer is in transit only if it arrives between
#    your recording and that marker, and if there are several, their amounts add up. A recorded balance can be 0, so
#    test for `None`.

# %% name="take-a-snapshot-mutant-balances-only" tags=["mutant"] property="in neither bank" catalogue="F16"
class MyBank(chandy_lamport.Bank):
    def on_marker(self, sender, m):
        if self.recorded is None:
            self.record()
        self.waiting.remove(sender)

    def on_transfer(self, sender, m):
        self.balance += m.amount

# %% name="take-a-snapshot-mutant-from-the-start" tags=["mutant"] property="Money arrived before"
class MyBank(chandy_lamport.Bank):
    def on_marker(self, sender, m):
        if self.recorded is None:
            self.record()
        self.waiting.remove(sender)

    def on_transfer(self, sender, m):
        self.balance += m.amount
        if sender in self.waiting:
            self.channels[sender] += m.amount

# %% name="take-a-snapshot-mutant-never-stops" tags=["mutant"] property="paid after it had recorded"
class MyBank(chandy_lamport.Bank):
    def on_marker(self, sender, m):
        if self.recorded is None:
            self.record()
        self.waiting.remove(sender)

    def on_transfer(self, sender, m):
        self.balance += m.amount
        if self.recorded is not None:
            self.channels[sender] += m.amount

# %% name="take-a-snapshot-mutant-last-only" tags=["mutant"] property="Which transfers"
class MyBank(chandy_lamport.Bank):
    def on_marker(self, sender, m):
        if self.recorded is None:
            self.record()
        self.waiting.remove(sender)

    def on_transfer(self, sender, m):
        self.balance += m.amount
        if self.recorded is not None and sender in self.waiting:
            self.channels[sender] = m.amount

# %% name="take-a-snapshot-mutant-zero" tags=["mutant"] property="has recorded 0"
class MyBank(chandy_lamport.Bank):
    def on_marker(self, sender, m):
        if self.recorded is None:
            self.record()
        self.waiting.remove(sender)

    def on_transfer(self, sender, m):
        self.balance += m.amount
        if self.recorded and sender in self.waiting:
            self.channels[sender] += m.amount

# %% name="take-a-snapshot-mutant-not-paid-in" tags=["mutant"] property="goes on working"
class MyBank(chandy_lamport.Bank):
    def on_marker(self, sender, m):
        if self.recorded is None:
            self.record()
        self.waiting.remove(sender)

    def on_transfer(self, sender, m):
        if self.recorded is not None and sender in self.waiting:
            self.channels[sender] += m.amount
        else:
            self.balance += m.amount

# %% name="take-a-snapshot-check" tags=["check"] points=4 title="The snapshot counts all the money once"
import dslab
dslab.judge_runs("take-a-snapshot", MyBank, dslab.chandy_lamport.steps, minutes=20)

# %% name="take-a-snapshot-hidden" tags=["hidden"] points=2 title="It does so in runs that you have not seen"
import dslab
dslab.judge_runs("take-a-snapshot", MyBank, dslab.chandy_lamport.steps, seeds=[61, 62, 63, 64, 65, 66])

# %% [markdown] name="money-own-task" tags=["play"]
# ### Your own banks
#
# These banks run your class and make six random payments. Press play and watch the snapshot grow to 300. Change `seed`
# to get different payments.

# %% name="money-own" tags=["play"]
day = chandy_lamport.cases.busy_day(seed=1, payments=6)
Lab(chandy_lamport.cluster(server=MyBank, **day), title="Your own banks")

# %% [markdown] name="money-summary" tags=["reflect"]
# ### In short
#
# A cut is consistent if every message received inside it was also sent inside it. In the Chandy–Lamport algorithm, a
# process records its state when it starts the snapshot or receives its first marker. It immediately sends markers, and
# then records each incoming channel until that channel's marker arrives. With reliable, ordered channels and no
# crashes, this yields a consistent cut together with the messages that cross it. The recorded state may never have
# occurred, but the system can resume from it. By contrast, states that processes save independently may not fit
# together.

# %% [markdown] name="money-notes" tags=["notes"]
# ### Notes: consistent cuts, snapshots and recovery lines

# %% [markdown] name="money-notes-trace" tags=["notes"]
# #### A worked snapshot
#
# Three banks start with 100 each, and n1 initiates a snapshot. A bank records its balance when it initiates a snapshot
# or first receives a marker, a message meaning "I have recorded". It then sends markers of its own, and records
# whatever arrives on each channel ahead of that channel's marker. Labels such as R3 refer to the rules given below.
#
# ![](markers.svg)
#
# Because n1 sent the 10 after recording, its recorded balance still includes this money, and no channel's record may
# count it again. The 20 left n2 before n2 recorded and reached n1 after n1 recorded, so neither recorded balance
# includes it, and the channel's record must count it. The total is 300, although n1 never had 100 while n2 had 80.

# %% [markdown] name="money-notes-model" tags=["notes"]
# #### System model
#
# - **M1.** There is a fixed set of at least two processes, which share no memory or clock. They follow the rules, and
#   none crashes during the snapshot.
# - **M2.** One-way channels form a path from every process to every other. They deliver each message unaltered and
#   exactly once, after a finite but unbounded delay, and never fabricate messages.
# - **M3.** Each channel is FIFO: it delivers messages in the order they were sent.
#
# #### Definitions
#
# - A *cut* contains the events of each process up to some point. Its *frontier* consists of each process's last event
#   inside it.
# - An *orphan message* is one that is received inside a cut but sent outside it. A message *in transit* is sent inside
#   the cut but not received inside it.
# - A *consistent cut* has no orphan message. Equivalently, if it contains an event, it also contains every event that
#   happened before that one.
# - The *global state* of a cut consists of each process's state at the frontier and the messages in transit on each
#   channel. A *snapshot* records this state.
# - A *marker* is a message that separates what a process sent before recording its state from what it sends afterwards.
# - A *stable property* is a property of global states that, once true, holds in every state reachable from there.
# - A *phantom deadlock* is a cycle of waiting processes that is reported by a detector but does not actually exist.
# - A *checkpoint* is a copy of a process's state in stable storage. The initial state counts as a checkpoint.
# - The *recovery line* is the latest consistent cut that consists of one checkpoint per process.
# - In the *domino effect*, each rollback to an earlier checkpoint creates an orphan message, which forces another
#   rollback.

# %% [markdown] name="money-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/chandy_lamport/protocol.py"]
# #### Algorithm: Chandy–Lamport snapshot
#
# **State.** Each process has the variables `recorded` (initially unset) and `waiting` (initially all its incoming
# channels). For each incoming channel c, it also keeps a record `channels[c]` (initially empty). A process has finished
# when `waiting` is empty.
#
# **Messages.** `Marker`, which some texts call a token, travels on the same channels as the application's messages. The
# rules for an event run in order, as one atomic step.
#
# **To record:**
#
# - **R1.** Copy the application's state to `recorded`.
# - **R2.** Send `Marker` on every outgoing channel before sending anything else on that channel.
#
# **A process decides to start the snapshot.**
#
# - **R3.** Run R1 and R2, unless you have already recorded. Such a process is called an *initiator*.
#
# **`Marker` arrives on channel c.**
#
# - **R4.** Run R1 and R2, unless you have already recorded.
# - **R5.** Remove c from `waiting`. The channel's record is now final, and it is empty if this marker caused you to
#   record.
#
# **An application message arrives on channel c.**
#
# - **R6.** Let the application handle it as usual.
# - **R7.** If you have recorded and c is in `waiting`, also append the message to `channels[c]`.
#
# **Departures.** The paper (§3.2) calls R2 the marker-sending rule, and R4, R5 and R7 the marker-receiving rule. Our
# banks have channels between all pairs and keep only the sum of the transfers on each channel, and nobody collects
# their records. The paper does not speak of cuts, but refers to the events inside our cut as prerecording events. It
# requires paths only from the initiators (§3.3). Theorem 4.7.2 is the result in its §4.

# %% [markdown] name="money-problem-markers" tags=["problem"]
# **Problem 1 (4 marks).** There are two processes, and only p starts a snapshot, at time 2. The table lists all
# application events, but the markers' delays are unknown. Which events can be q's frontier event? What can the two
# channels' records contain?
#
# | message | channel | sent | received |
# |---|---|---|---|
# | a | p to q | 1 | 4 |
# | b | p to q | 3 | 9 |
# | c | q to p | 5 | 8 |
# | d | q to p | 7 | 10 |
# | e | q to p | 11 | 12 |
#
# <details><summary>Solution and marks</summary>
#
# - p's marker travels between a and b (M3), so q records between times 4 and 9. **(1)**
# - Its frontier event is the receipt of a, the send of c, or the send of d. **(1)**
# - The record from p to q is empty, because q's first marker arrives on this channel. **(1)**
# - In these three cases, the record from q to p contains nothing, c alone, or c and d, respectively. **(1)**
#
# </details>

# %% name="money-problem-markers-key" tags=["key"]
from dslab.problems import Choice, Problem

Problem(
    frontier=Choice("q's possible frontier events", ["receive a", "send c", "send d"], {
        "no event": "Can p's marker overtake a?",
        "receive b": "Can b overtake p's marker?",
        "send e": "By what time must p's marker have arrived?"},
        "Between which two times can p's marker arrive, and what does q do in that interval?"),
    p_to_q=Choice("the possible records from p to q", ["empty"], {
        "only a": "Has q recorded its state when a arrives?",
        "only b": "Does b arrive before or after the marker?"}, "On which channel does q's first marker arrive?"),
    q_to_p=Choice("the possible records from q to p", ["empty", "only c", "c and d"], {
        "only d": "Has p already recorded when c arrives?",
        "c, d and e": "Can q send e before its marker?"},
        "For each possible frontier event, what has q sent ahead of its marker?"),
)

# %% [markdown] name="money-notes-cuts" tags=["notes"]
# #### Testing a cut
#
# Vector clocks, which are due to Fidge and Mattern, tell us whether a cut is consistent without our having to examine
# every message. Here they count only application events, not marker events. Entry $i$ of an event's vector timestamp
# (part 1.8) counts the events of process $i$ that happened before that event or are equal to it. Let $V_i$ be the
# timestamp of process $i$'s frontier event, or all zeros if the process has no event in the cut.
#
# **Lemma 4.7.1 (Testing a cut).** A cut is consistent if and only if $V_j[i] \le V_i[i]$ for all processes $i$ and $j$.
#
# **Proof.** The cut contains the first $V_i[i]$ events of $i$, and the events of $j$ inside the cut depend on exactly
# the first $V_j[i]$ events of $i$. The inequalities therefore say that no event inside the cut depends on an event
# outside it. ∎
#
# ![](cuts.svg)
#
# For example, the frontier (3, 2), (1, 1) is inconsistent: the first process knows of two events at the second, but the
# cut contains only one.
#
# A *linearization* of a run is an ordering of all its events that respects happened-before. If we stop at any point in
# a linearization, the events so far form a consistent cut, because every message is sent before it is received.
# Conversely, every consistent cut arises in this way: list the events inside the cut first, followed by the rest.

# %% [markdown] name="money-notes-proof" tags=["notes"]
# #### Claim and proof
#
# **Lemma 4.7.2 (Termination).** If at least one process starts the snapshot, every process records and finishes.
#
# **Proof.** An initiator records (R3), and a process that records sends a marker on every outgoing channel (R2). Each
# marker arrives (M2) at a running process (M1), which then records unless it has already done so (R4). By induction
# along the paths from an initiator, all processes record. Hence every channel delivers a marker, and its receiver
# removes that channel from `waiting` (R5). ∎
#
# **Theorem 4.7.1 (Consistent snapshot).** The finished snapshot is the global state of a consistent cut.
#
# The idea is that a marker divides the messages on its channel in two. Those ahead of the marker were sent before the
# sender recorded, and those behind it were sent afterwards.
#
# **Proof.** Consider any channel, from $p$ to $q$.
#
# 1. Each process records exactly once (R1, R3, R4, Lemma 4.7.2). The events before these moments form a cut.
# 2. A message that $p$ sends outside the cut is sent after $p$'s marker (R2), and because the channel is FIFO (M3), it
#    also arrives after the marker. By then $q$ has recorded (R4), so the message is received outside the cut and is not
#    an orphan message.
# 3. A message that $p$ sends inside the cut is sent before the marker (R2), so it cannot arrive after the marker (M3).
# 4. Every message arrives once (M2). Process $q$ records exactly the messages that arrive after its own recording and
#    before the marker (R5, R7). By steps 2 and 3, these are the messages in transit, in order. ∎
#
# ![](channel.svg)
#
# **Theorem 4.7.2 (Reachability).** The recorded state is reachable from the global state in which the snapshot started,
# and the state in which it finished is reachable from the recorded one.
#
# **Proof.** We reorder the run so that it passes through the recorded state, without changing what any process sees.
#
# 5. Events before the first recording are inside the cut, and events after the snapshot finishes are outside it.
# 6. Suppose that an outside event immediately precedes an inside one. The two belong to different processes, because at
#    each process the inside events come first. The inside event does not receive a message from the outside event,
#    since the cut has no orphan message (step 2).
# 7. Thus neither event depends on the other, and swapping them yields a possible run with the same state after the
#    pair.
# 8. After finitely many swaps, all inside events come first. The resulting run passes through the starting state, the
#    recorded state (Theorem 4.7.1) and the finishing state. ∎
#
# ![](between.svg)
#
# **Corollary 4.7.1 (Stable properties).** If a stable property holds in the snapshot, it holds when the snapshot
# finishes. If it is false in the snapshot, it was false when the snapshot started.
#
# **Proof.** Once true, a stable property remains true in every reachable state. By Theorem 4.7.2, if the property holds
# in the snapshot, it therefore holds at the finish. Likewise, if it had held at the start, it would hold in the
# snapshot. ∎
#
# One example of a stable property is that a computation has terminated: all processes are just waiting for messages,
# and all channels are empty. Another is a *deadlock*, a cycle of processes that are waiting for each other, provided
# that none gives up.
#
# Reports taken from an inconsistent cut can show a phantom deadlock. First $p$ reports that it is waiting for $q$'s
# lock. Then $q$ hands the lock over, requests it again, and reports that it is waiting for $p$. Because $p$'s report is
# out of date, the detector sees a cycle. Under two-phase locking, where a transaction never requests a lock after
# releasing one, a phantom deadlock requires an abort. A detector must also examine the channels, because the lock that
# $p$ is waiting for may already be in transit.

# %% [markdown] name="money-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Each row is a variation on the worked snapshot.
#
# | without | what happens | first false line |
# |---|---|---|
# | M1 | n3 crashes and never sends markers. | Lemma 4.7.2 |
# | M2 | The 20 is lost, so nobody records it. | step 4 |
# | M3 | The 10 overtakes n1's marker. | step 2 |
# | R2 | n1 pays between recording and sending markers. | step 2 |
# | R4 | Banks record their balances again at every marker. | step 1 |
# | R5 | n3 records all channels until its last marker. | step 4 |
# | R7 | n1 does not record the 20. | step 4 |

# %% name="money-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "M2",
    "Without M2, a channel may lose messages. In the worked snapshot, the 20 that n2 sends to n1 is lost, but "
    "everything else arrives.",
    Line("Lemma 4.7.2", "Every process records and finishes.", "unjustified",
         "The lemma needs M2 only for the markers, and all of them arrive."),
    Line("step 2", "A message sent outside the cut is also received outside it.", "true",
         "The 20 is sent inside the cut, and the 10 still arrives behind its marker."),
    Line("step 3", "A message sent inside the cut cannot arrive after the marker.", "true",
         "The 20 never arrives, so it does not arrive after the marker either."),
    Line("step 4", "A channel's record holds exactly the messages in transit.", "first",
         "The 20 is sent inside the cut and not received inside it, yet n1 never records it. Switch off M2 in the "
         "lab below to see this."),
)

# %% [markdown] name="money-without-task" tags=["notes"]
# Switch off an assumption or rule, press play, and watch the first false line of the proof turn red. Switch it back on
# to see the snapshot succeed.

# %% name="money-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(chandy_lamport.theory.PROOF, "M3")

# %% [markdown] name="money-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# The recorded state need never have occurred. In the worked snapshot, n1 has exactly 20 more than n2, which was never
# true at any point in the run. The corollary does not apply because this property is not stable: the next payment can
# make it false.
#
# #### Costs and variants
#
# A snapshot costs one marker per channel, or $n(n-1)$ markers if all $n$ processes are directly connected. If every
# process is within $d$ hops of the first initiator, the snapshot takes at most $d+1$ times the longest message delay.
# This is because all processes have recorded after $d$ delays, and the last markers take one more. Collecting the
# records requires additional messages.
#
# Several processes may start the snapshot at the same time. Because each process records and sends its markers only
# once, they produce a single shared snapshot with no extra markers. If we want separate snapshots, each marker must
# carry its initiator's name and a number, and a process then keeps separate state for each snapshot.

# %% [markdown] name="money-notes-recovery" tags=["notes"]
# #### Checkpoints and recovery lines
#
# We now allow processes to crash and restart. In *rollback recovery*, or backward recovery, they return to checkpoints.
# These must form a consistent cut, since otherwise a bank could keep a transfer that its sender, having rolled back,
# never paid. A message in transit does not make the cut inconsistent, but it must be saved and redelivered, because its
# sender resumes from a point after the send.
#
# With *uncoordinated checkpointing*, also called independent checkpointing, each process saves its state whenever it
# chooses. This requires no extra messages, but the latest checkpoints may not fit together. Processes must therefore
# keep several checkpoints and search for the recovery line after a crash.
#
# #### A worked recovery
#
# Two processes take the following steps.
#
# | process | steps, in order |
# |---|---|
# | p | save p1, send m, crash |
# | q | save q1, receive m, save q2, keep running |
#
# We first try the latest checkpoints, p1 and q2. Here m is an orphan message, because q2 includes its receipt while p1
# does not include its send. The vector timestamps confirm this. Since saving does not count as an event, q2 has (1, 1)
# and p1 has (0, 0), so q2 depends on one event of p that p1 lacks. The sender cannot move forward, because the crash
# has destroyed its later state. The receiver must therefore roll back, even though it has not crashed, and the recovery
# line is p1, q1.

# %% [markdown] name="money-notes-algorithm-rollback" tags=["notes", "algorithm"]
# #### Algorithm: Finding the recovery line
#
# **State.** Each checkpoint holds the vector timestamp of its process's last event. The search maintains one candidate
# checkpoint per process.
#
# **Messages.** After a crash, one process stops the others, collects these timestamps, and announces the result.
#
# **The search begins.**
#
# - **R8.** Take each process's latest checkpoint as its candidate. A process that has not crashed may first save its
#   current state.
#
# **While the candidates of some processes i and j have $V_j[i] > V_i[i]$:**
#
# - **R9.** Replace j's candidate with its previous checkpoint. In a diagram, move the receiver of an orphan message
#   back.
#
# **No such pair remains.**
#
# - **R10.** Restore the candidates. Discard all messages still in the network, and use saved copies to resend those
#   that are in transit at this cut.
#
# **Departures.** This search is known as rollback propagation.

# %% [markdown] name="money-notes-domino" tags=["notes"]
# **Proposition 4.7.1 (Recovery line).** The search terminates at a consistent cut, and no consistent choice of
# checkpoints is later at any process.
#
# **Proof.** We show by induction that no consistent choice includes a checkpoint later than a process's candidate. This
# holds initially, because the candidates are the latest checkpoints (R8). The search abandons $j$'s candidate only if
# that checkpoint depends on an event after $i$'s candidate (R9). By the induction hypothesis, no consistent choice
# contains that event, so none contains $j$'s candidate either.
#
# The search terminates because each step moves backwards and an initial state depends on nothing. The candidates then
# pass the test of Lemma 4.7.1, so they are consistent. ∎
#
# Suppose that two banks take turns paying each other, each saving a checkpoint after every receipt, and that both then
# crash. The last transfer is an orphan message, so its receiver rolls back. This undoes the send of the previous
# transfer, and the domino effect continues all the way to the start.
#
# ![](domino.svg)

# %% [markdown] name="money-domino-task" tags=["notes"]
# The filled squares in the next lab are checkpoints.
#
# 1. Press *Last checkpoints* and then *Roll back* until you reach the recovery line. How many payments survive?
# 2. Change the class so that it saves at the end of `on_pay_timeout` instead. Where is the recovery line now?
#
# <details><summary>Answer</summary>
#
# Before the change, no payment survives. After it, every send is saved in the step that performs it, so the last
# checkpoints have no orphan message.
#
# </details>

# %% name="money-domino" tags=["notes"]
class SavingBank(chandy_lamport.Bank):
    shows = (*chandy_lamport.Bank.shows, "checkpoints")

    def on_start(self):
        super().on_start()
        self.checkpoints = []

    def on_transfer(self, sender, m):
        super().on_transfer(sender, m)
        self.checkpoints.append(self.balance)

    def on_pay_timeout(self):
        super().on_pay_timeout()


in_turn = ((20, "n1", "n2", 10), (145, "n2", "n1", 20), (270, "n1", "n2", 30), (395, "n2", "n1", 40))
Lab(chandy_lamport.cases.paying(2, server=SavingBank, payments=in_turn), tab="Space-time", start=500,
    title="The domino effect")

# %% [markdown] name="money-problem-line" tags=["problem"]
# **Problem 2 (5 marks).** Three processes take the following steps and then all crash. Find the recovery line. Which
# message needs a saved copy? Would p and q have to roll back if only r crashed?
#
# | process | steps, in order |
# |---|---|
# | p | send a, save p1, receive c, save p2 |
# | q | save q1, receive a, receive b, send c, save q2 |
# | r | save r1, send b |
#
# ![](three.svg)
#
# <details><summary>Solution and marks</summary>
#
# - At p2, q2 and r1, b is an orphan message, so q rolls back to q1. **(1)**
# - Now c is an orphan message, so p rolls back to p1. **(1)**
# - No orphan message remains, so the recovery line is p1, q1, r1. **(1)**
# - Message a is in transit at that line. Since p will not execute that send again, the message needs a saved
#   copy. **(1)**
# - Yes, and just as far, because their current states also depend on the send of b, which r has lost. **(1)**
#
# </details>

# %% name="money-problem-line-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    line=Value('a list with one checkpoint per process, like ["p2", "q2", "r1"]', {"p1", "q1", "r1"},
               "Starting from the latest checkpoints, which messages are orphans, and who must roll back?",
               [(["p2", "q2", "r1"], "Does r1 include the send of b?"),
                (["p2", "q1", "r1"], "Which send does q undo when it rolls back?")]),
    saved=Choice("the message that needs a saved copy", "a", {
        "b": "Is b sent before or after its sender's checkpoint on the line?",
        "c": "Is c sent before or after its sender's checkpoint on the line?"}),
    roll_back=Choice("who else rolls back if only r crashes", "p and q", {
        "nobody": "Which send does r lose, and whose state depends on it?",
        "only q": "What did q send after it received b?",
        "only p": "Can q keep the receipt of b?"}),
)

# %% [markdown] name="money-notes-algorithm-graphs" tags=["notes", "algorithm"]
# #### Algorithm: The recovery line from a graph
#
# **State.** This method needs only one number per message instead of a vector. An *interval* consists of a process's
# events from one checkpoint to the next, and each interval is numbered. The graph has one node per checkpoint. Each
# process also gets a node for its last state, even if the crash has destroyed that state, and the rules treat this node
# as one more checkpoint. An edge leads from each checkpoint to the same process's next checkpoint.
#
# **Messages.** Each message carries its sender's interval number, which the receiver saves with its next checkpoint.
# After a crash, one process stops the others, collects these dependencies, and builds one of the two graphs. No edge is
# needed for receipts that were lost in the crash.
#
# **With the rollback-dependency graph:**
#
# - **R11.** For each received message, add an edge from the end of its sender's interval to the end of its receiver's.
# - **R12.** Mark the states lost in the crash and everything reachable from them. Take each process's last unmarked
#   checkpoint.
#
# **With the checkpoint graph, or checkpoint-dependency graph:**
#
# - **R13.** For each received message, add an edge from the start of its sender's interval to the end of its
#   receiver's.
# - **R14.** Take each process's last checkpoint that has not been lost. As long as one of these is reachable from
#   another, replace the reachable one with the checkpoint before it.
#
# **Departures.** Both graphs yield the same line as R8 and R9, provided that every survivor saves its current state in
# R8. Neither needs vector timestamps.

# %% [markdown] name="money-notes-logging" tags=["notes"]
# #### The worked recovery as a graph
#
# In the worked recovery, p sent m after p1 and then crashed, and q received m between q1 and q2. Let p2 be p's lost
# state and q3 be q's current state. Both graphs have the edges p1 → p2 and q1 → q2 → q3, and they differ only in the
# edge for m.
#
# In the rollback-dependency graph, this edge is p2 → q2 (R11), meaning that if p2 is undone, q2 must be undone too. We
# mark the lost state p2 and then follow the edges to mark q2 and q3 (R12). The last unmarked checkpoints are p1 and q1.
#
# In the checkpoint graph, the edge is p1 → q2 (R13), meaning that q2 depends on an event after p1, so these two
# checkpoints do not fit together. We begin with p1 and q3. Since q3 and q2 are both reachable from p1, q moves back
# twice (R14). Once again, the recovery line is p1, q1.
#
# #### Avoiding the domino effect
#
# *Coordinated checkpointing* saves only consistent cuts. It avoids the domino effect because the checkpoints in the
# latest complete set always fit together. An older set can therefore be deleted, but only once a newer set is complete.
#
# In the blocking version, a coordinator asks every process to stop sending, save a checkpoint and reply. Once all have
# replied, it tells them to continue. No orphan message can arise, because a process that has saved sends nothing until
# all have saved. The price is that every process waits for the slowest one, a delay that the Chandy–Lamport algorithm
# avoids.
#
# #### Message logging
#
# Suppose that bank p saves a balance of 100, receives 20, pays 110 to bank q, and crashes. From its checkpoint alone, p
# cannot repeat this payment. With *message logging*, p also keeps a record of each message it receives and of that
# message's position in the order of receipt. After the crash, p restores its checkpoint and replays the logged messages
# in their original order. It thus receives the 20 again and repeats the payment, which q discards as a duplicate. If
# the records survive the crash, q need not roll back.
#
# This works only if p behaves the same way the second time. Processes must therefore be *piecewise deterministic*:
# everything that is not determined by the state, such as receipts and clock readings, can be logged and replayed.
#
# If the crash destroys the only record of the 20, then q depends on a receipt that cannot be replayed. Such a survivor
# is called an *orphan process* and must roll back. The three kinds of logging differ in how they protect the record.
#
# | logging | what p does with the record of the 20 | Can q become an orphan process? |
# |---|---|---|
# | pessimistic | It waits until the record is in stable storage, and only then pays. | No, but the payment is slower. |
# | optimistic | It pays immediately and stores the record later. | Yes, if p crashes in between. |
# | causal | It attaches the record to the payment. | No, because q can return the record. |
#
# In causal logging, q also attaches the record to its own messages until the record reaches stable storage, so every
# process that depends on the receipt has a copy.
#
# #### In real systems
#
# Flink calls its markers barriers. With aligned checkpoints, a task stops reading an input when the barrier arrives on
# it, and saves its state once the barriers have arrived on all inputs. If the channels form no cycle, none of them
# needs to be recorded, because the task has handled every message ahead of the barriers. With unaligned checkpoints, a
# task does not wait, so it must also save the messages in transit. After a crash, Flink restores the latest complete
# snapshot and rereads its inputs from the positions stored in it.

# %% [markdown] name="money-problem-cuts" tags=["problem"]
# #### More problems
#
# **Problem 3 (5 marks).** Process p has three events: a sends a message, b is local, and c receives the reply. Process
# q has two: d receives the message, and e sends the reply. List all linearizations and count the consistent cuts.
#
# In another run, a cut through three processes has the frontier (2, 0, 0), (2, 3, 0), (2, 4, 2). Is this cut
# consistent? Find the smallest consistent cut that contains it. Must every consistent cut that contains the event (2,
# 4, 2) also contain (2, 0, 0)?
#
# <details><summary>Solution and marks</summary>
#
# - The linearizations are abdec, adbec and adebc. **(1)**
# - There are eight consistent cuts: the empty one, a, ab, ad, abd, ade, abde and abdec. **(1)**
# - The frontier is inconsistent, because $V_3[2] = 4$ exceeds $V_2[2] = 3$. **(1)**
# - Taking the maximum in each entry shows that the cut needs 2, 4 and 2 events. **(1)**
# - Yes. No entry of (2, 0, 0) exceeds the corresponding entry of (2, 4, 2), so the first event happened before the
#   third. **(1)**
#
# </details>

# %% [markdown] name="money-problem-several" tags=["problem"]
# **Problem 4 (5 marks).** Any process may start a snapshot of its own at any time, even while other snapshots are in
# progress. Write pseudocode that keeps them separate. How many markers do k snapshots need?
#
# <details><summary>Solution and marks</summary>
#
# ```text
# state: count = 0; recorded, waiting, channels = empty maps
# record(s):
#     recorded[s] = copy of the application's state
#     waiting[s] = all incoming channels
#     channels[s][c] = empty list, for each incoming c
#     send Marker(s) on every outgoing channel
# on start: count = count + 1; record((my name, count))
# on Marker(s) from channel c:
#     if s is not in recorded: record(s)
#     remove c from waiting[s]
# on another message m from channel c:
#     for each s with c in waiting[s]: append m to channels[s][c]
#     hand m to the application
# ```
#
# - Markers carry an identifier that is unique to their snapshot. **(1)**
# - A process records once per identifier and sends its markers in the same step. **(1)**
# - A marker closes its channel's record only in its own snapshot. **(1)**
# - A message is added to every open record of its channel and reaches the application once. **(1)**
# - Each channel carries k markers. **(1)**
#
# </details>

# %% [markdown] name="money-problem-paper" tags=["problem"]
# **Problem 5 (4 marks).** Read §5 of Chandy and Lamport's paper. A detector tests a snapshot for a deadlock, and no
# waiting process ever gives up. What can we conclude if `definite` is true, and what if it is false? Why is "all
# processes are just waiting for messages" not stable? What changes if waiting processes may give up?
#
# <details><summary>Solution and marks</summary>
#
# - If it is true, there is a deadlock when the detector finishes, and it lasts forever. **(1)**
# - If it is false, there was none at the start. One may have formed since, so the detector must run again. **(1)**
# - A message in transit can wake a process, so the channels must be empty too. **(1)**
# - A cycle is then no longer stable, so even a consistent snapshot may report one that does not exist at the
#   finish. **(1)**
#
# </details>

# %% [markdown] name="money-problem-requests" tags=["problem"]
# **Problem 6 (5 marks).** To avoid blocking, a coordinator saves a checkpoint and sends a request to p and q. Each
# saves a checkpoint when its request arrives, and does nothing else. Channels are FIFO. Show that the checkpoints can
# be inconsistent, and give two ways to fix this. If the processes log messages instead, when must a receipt be in
# stable storage so that only a crashed process rolls back? Assume that messages carry no logs.
#
# <details><summary>Solution and marks</summary>
#
# - p saves and then sends a message to q. It arrives before the request to q, which travels on a different
#   channel. **(1)**
# - q's checkpoint contains the receipt but p's lacks the send, so this is an orphan message. **(1)**
# - One fix is to send nothing after saving until the coordinator reports that all have saved. **(1)**
# - Another is to send markers on all channels and save when the first one arrives. Marking the messages themselves also
#   works. **(1)**
# - It must be stored before the process's next send. This is pessimistic logging, which requires piecewise
#   deterministic processes. **(1)**
#
# </details>

# %% [markdown] name="money-problem-ring" tags=["problem", "solution"]
# **Problem 7 (6 marks): Three warehouses.** Warehouses p, q and r hold 50 boxes each. The only channels lead from p to
# q, from q to r, and from r to p. They are reliable and FIFO, and nobody crashes.
#
# First q sends 5 boxes. Then p starts a Chandy–Lamport snapshot, after which it sends 9. Next, r sends 3, q receives
# the marker, r receives the 5, and r sends 4, in that order. Finally, all remaining messages arrive.
#
# (a) Give the recorded state of each warehouse and each channel.
#
# (b) Did this global state occur? How is it related to the run?
#
# (c) Suppose that the 9 boxes overtake the marker. Give the recorded total, and say whether the cut is consistent.
#
# <details><summary>Solution and marks</summary>
#
# - (a) p records 50, q records 45, and r records 48. **(1)**
# - (a) The channel from r to p holds 3 followed by 4. The other two are empty. **(1)**
# - (b) No: p has 50 only until it sends 9, and up to that point r has 50. **(1)**
# - (b) It is reachable from the state at the snapshot's start, and the state at its finish is reachable from
#   it. **(1)**
# - (c) q records 54, so the total is 159. **(1)**
# - (c) The cut is inconsistent, since it contains the receipt of the 9 but not their send. **(1)**
#
# The second row of (b) is also earned by a possible reordering of the run that passes through the recorded state.
#
# </details>

# %% [markdown] name="money-reading" tags=["reading"]
# ### Reading
#
# - Chandy and Lamport, ["Distributed Snapshots: Determining Global States of Distributed
#   Systems"](https://doi.org/10.1145/214451.214456) (1985), §3 to §5.
# - Mattern, ["Virtual Time and Global States of Distributed
#   Systems"](https://vs.inf.ethz.ch/publ/papers/VirtTimeGlobStates.pdf) (1989), tests cuts with vector clocks.
# - Lai and Yang, "On Distributed Snapshots" (1987), takes snapshots without FIFO channels.
# - Randell, ["System Structure for Software Fault Tolerance"](https://doi.org/10.1145/800027.808467) (1975), introduces
#   the domino effect.
# - Elnozahy, Alvisi, Wang and Johnson,
#   ["A Survey of Rollback-Recovery Protocols in Message-Passing Systems"](https://doi.org/10.1145/568522.568525)
#   (2002), covers both graphs and the three kinds of logging. It also discusses checkpoints that are forced by
#   messages, and output that cannot be undone.
# - Flink's manual, "Stateful Stream Processing".
