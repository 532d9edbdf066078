# %% [markdown] name="money-why" tags=["why"]
# ## Snapshots and recovery lines: money on its way
#
# Apache Flink processes streams of data on many computers. It saves their state while they run, so that it can continue
# after a crash. In June 2020, a new way to save the state sometimes lost data in tests. Flink also had to save the
# messages that were still on their way, but it looked for them [on the wrong
# links](https://github.com/apache/flink/pull/12493).

# %% name="money-setup"
from dslab import Lab, Prediction, explore, show_without
from dslab.protocols import chandy_lamport
from dslab.protocols.chandy_lamport.questions import WHICH_BALANCES
from dslab.protocols.chandy_lamport.variants import BalancesOnly

# %% [markdown] name="money-cut-task" tags=["play"]
# ### Count the money
#
# Three banks each start with a balance of 100, and send each other transfers. You want to record where all the money
# is, without stopping them. Such a record is a *snapshot*. The banks share no clock, so each records at its own moment.
# The events before these moments form a *cut*.
#
# 1. Drag the handles on the banks' lines until the transfer of 20 is sent inside the cut, but received outside it.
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
# A transfer that is received inside the cut, but sent outside it, is in both balances. It is an *orphan message*. A cut
# without one is a *consistent cut*.
#
# ![](banks.svg)
#
# ### Send markers
#
# To find a consistent cut, n1 records its balance and sends the others a message called a *marker*. At its first
# marker, every other bank does the same. Each channel delivers its messages once and in order, and no bank crashes.
#
# The next cell searches for a run in which the recorded balances do not add up to 300. It ignores the lengths of
# timers and says so. That suits us, because a bank may pay at any time.

# %% name="money-search" tags=["play"]
banks = chandy_lamport.cluster(server=BalancesOnly)
found = explore(banks, timeouts=3)  # allows two payments and one snapshot
found

# %% [markdown] name="money-explain" tags=["explain"]
# ### Record the channels, too
#
# The balances alone can add up to 290. n1 sends 10 to n3 and then records 90. But n2's marker reaches n3 before this
# transfer, so n3 records 100.
#
# In 1985, Chandy and Lamport published a solution. After n3 has recorded, a transfer from n1 can arrive before or after
# n1's marker:
#
# - If it arrives before the marker, n1 paid before recording. Neither recorded balance includes the money, so n3
#   records it separately, as money on its way.
# - If it arrives after the marker, n1 paid after recording. Its recorded balance includes the money, so n3 must not
#   record it again.
#
# The next cell repeats the search with this rule.

# %% name="money-proof" tags=["explain"]
explore(chandy_lamport.cluster(), timeouts=3)

# %% [markdown] name="money-predict-task" tags=["predict"]
# No run with these two payments has a wrong total. Answer the question about one of them, and then press play.

# %% name="money-predict" tags=["predict"] fold=true
Lab(chandy_lamport.cluster(), predict=Prediction(**WHICH_BALANCES), tabs=["Snapshot", "Space-time"],
    title="A snapshot of three banks")

# %% [markdown] name="money-break-task" tags=["play"]
# <details><summary>After you have answered: did the banks ever have these balances together?</summary>
#
# No. n1 went down to 90 before n2 went down to 80. But the two payments are concurrent. If n2 had paid first, the banks
# would have been in exactly the recorded state. No bank can tell these two runs apart.
#
# </details>
#
# ### Break it
#
# If a message is delayed, a later message on the same channel can arrive first.
#
# 1. Delay one message so that the snapshot adds up to 280: click it, choose *Delay…*, and press *Apply*.
# 2. Press *Start over*. Now delay one message so that the snapshot adds up to 310.

# %% name="money-break" tags=["play"] fold=true
Lab(chandy_lamport.cluster(), start=192, title="A message overtakes another")  # opens after both payments

# %% [markdown] name="money-break-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# For 280, delay the transfer of 20 from n2 to n1. It now arrives after n2's marker, so n1 does not record it.
#
# For 310, delay the marker from n1 to n3. The transfer of 10 now arrives before n3 records its balance. So the recorded
# balances of n1 and n3 both include this money.
#
# </details>

# %% [markdown] name="take-a-snapshot-statement" tags=["exercise"]
# ### Exercise: take a snapshot (20 minutes)
#
# Write a bank that follows the rule of Chandy and Lamport. Its method `on_marker` runs when a marker arrives from the
# bank `sender`, and `on_transfer` runs when a transfer arrives. You can use the following:
#
# - `self.balance` is the money that the bank has now. Each transfer must increase it by `m.amount`.
# - `self.recorded` is its recorded balance, or `None` before it has recorded one.
# - `self.record()` records the balance and sends the markers. The bank that starts the snapshot makes this call
#   automatically. For the other banks, your code must make it.
# - `self.waiting` lists the banks whose marker has not arrived. At first, it lists all the other banks. Remove a bank
#   when its marker arrives.
# - `self.channels[sender]` is 0 at first. Add to it each transfer from `sender` that the snapshot must count as on its
#   way.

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
# 2. A bank records only once, at its first marker, unless it has started the snapshot itself. Every marker, including
#    the first, ends the counting for its sender's channel. A transfer is on its way only if it arrives between your
#    recording and that marker, and several such transfers add up. A recorded balance can be 0, so test for `None`.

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
# These banks run your class and make six random payments. Press play, and watch the snapshot grow to 300. Change `seed`
# to get other payments.

# %% name="money-own" tags=["play"]
day = chandy_lamport.cases.busy_day(seed=1, payments=6)
Lab(chandy_lamport.cluster(server=MyBank, **day), title="Your own banks")

# %% [markdown] name="money-summary" tags=["reflect"]
# ### In short
#
# A cut is consistent if every message that is received inside it was also sent inside it. In the Chandy–Lamport
# algorithm, a process records its state when it starts the snapshot or gets its first marker. It sends markers at once,
# and records each incoming channel until that channel's marker arrives. With reliable, ordered channels and no crashes,
# this gives a consistent cut with the messages that cross it. That state may never have occurred, but the system can
# continue from it. States that processes save independently may not fit together.

# %% [markdown] name="money-notes" tags=["notes"]
# ### Notes: consistent cuts, snapshots and recovery lines

# %% [markdown] name="money-notes-trace" tags=["notes"]
# #### A worked snapshot
#
# Three banks start with 100 each, and n1 starts a snapshot. A bank records its balance when it starts one or first gets
# a marker, a message meaning "I have recorded". It then sends its own markers. It also records what arrives on each
# channel until that channel's marker. Labels such as R3 name the rules that follow.
#
# ![](markers.svg)
#
# n1 sent the 10 after recording, so its recorded balance still includes this money, and no channel's record may count
# it again. The 20 left n2 before n2 recorded, and reached n1 after n1 recorded. Neither recorded balance includes the
# 20, so the channel's record must count it. The total is 300, although n1 never had 100 while n2 had 80.

# %% [markdown] name="money-notes-model" tags=["notes"]
# #### System model
#
# - **M1.** The processes are fixed, and at least two. They follow the rules, and none crashes during the snapshot. They
#   share no memory or clock.
# - **M2.** One-way channels form a path from every process to every other. They deliver each message unchanged and
#   exactly once, after a finite but unbounded delay, and invent none.
# - **M3.** Each channel is FIFO: it delivers in the order of sending.
#
# #### Definitions
#
# - A *cut* contains the events of each process up to some point. Its *frontier* consists of each process's last event
#   inside it.
# - An *orphan message* is received inside a cut, but sent outside it. A message *in transit* is sent inside, but not
#   received inside.
# - A *consistent cut* has no orphan message. Equivalently, with each event it contains all that happened before that
#   event.
# - The *global state* of a cut consists of each process's state at the frontier, and each channel's messages in
#   transit. A *snapshot* records it.
# - A *marker* is a message that separates what a process sent before recording its state from what it sends afterwards.
# - A *stable property* of global states is one that, once true, holds in every state reachable from there.
# - A *phantom deadlock* is a cycle of waiting processes that a detector reports, although it does not exist.
# - A *checkpoint* is a process's state, saved in stable storage. The initial state counts as one.
# - The *recovery line* is the latest consistent cut that consists of one checkpoint of each process.
# - In the *domino effect*, each return to an earlier checkpoint creates an orphan message, and so forces another
#   return.

# %% [markdown] name="money-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/chandy_lamport/protocol.py"]
# #### Algorithm: Chandy–Lamport snapshot
#
# **State.** Each process has `recorded` (at first nothing) and `waiting` (at first all its incoming channels). For each
# incoming channel c, it has a record `channels[c]` (at first empty). It has finished when `waiting` is empty.
#
# **Messages.** `Marker`, which some texts call a token, travels on the same channels as the application's messages.
# The rules of an event run in order, as one atomic step.
#
# **To record:**
#
# - **R1.** Copy the application's state to `recorded`.
# - **R2.** Send `Marker` on every outgoing channel, before you send anything else there.
#
# **A process decides to start the snapshot.**
#
# - **R3.** Run R1 and R2, unless you have already recorded. Such a process is an *initiator*.
#
# **`Marker` arrives on channel c.**
#
# - **R4.** Run R1 and R2, unless you have already recorded.
# - **R5.** Remove c from `waiting`. Its record is now final, and is empty if this marker made you record.
#
# **A message of the application arrives on channel c.**
#
# - **R6.** Let the application handle it as usual.
# - **R7.** If you have recorded, and c is in `waiting`, also append the message to `channels[c]`.
#
# **Departures.** The paper (§3.2) calls R2 the marker-sending rule, and R4, R5 and R7 the marker-receiving rule. Our
# banks have channels between all pairs, and keep only the sum of each channel's transfers. Nobody collects their
# records. The paper does not speak of cuts: it calls the events inside ours prerecording events. It needs paths only
# from the initiators (§3.3). Theorem 4.7.2 is the result of its §4.

# %% [markdown] name="money-notes-cuts" tags=["notes"]
# #### Testing a cut
#
# Vector clocks, which are due to Fidge and Mattern, tell us whether a cut is consistent without a look at every
# message. They count only the application's events here, not those of markers. Entry $i$ of an event's vector timestamp
# (part 1.8) counts the events of process $i$ that happened before that event or equal it. Let $V_i$ be the timestamp of
# process $i$'s frontier event, or all zeros if the process has no event in the cut.
#
# **Lemma 4.7.1 (Testing a cut).** A cut is consistent exactly if $V_j[i] \le V_i[i]$ for all processes $i$ and $j$.
#
# **Proof.** The cut contains the first $V_i[i]$ events of $i$. The events of $j$ inside the cut depend on exactly the
# first $V_j[i]$ events of $i$. So the inequalities say that no event inside the cut depends on an event outside. ∎
#
# ![](cuts.svg)
#
# For example, the frontier (3, 2), (1, 1) is inconsistent. The first process knows two events of the second, but the
# cut contains only one.
#
# A *linearization* of a run is an order of all its events that respects happened-before. If we stop anywhere in a
# linearization, the events so far form a consistent cut, because every send comes before its receipt. Every consistent
# cut arises in this way: list the events inside the cut first, and then the others.

# %% [markdown] name="money-notes-proof" tags=["notes"]
# #### Claim and proof
#
# **Lemma 4.7.2 (Termination).** If at least one process starts the snapshot, every process records and finishes.
#
# **Proof.** An initiator records (R3), and a process that records sends a marker on every outgoing channel (R2). Each
# marker arrives (M2) at a running process (M1), which records now if it has not done so before (R4). By induction along
# the paths from an initiator, all processes record. So every channel delivers a marker, and its receiver removes that
# channel from `waiting` (R5). ∎
#
# **Theorem 4.7.1 (Consistent snapshot).** The finished snapshot is the global state of a consistent cut.
#
# The idea is that a marker divides the messages of its channel. Those ahead of the marker were sent before the sender
# recorded, and those behind it were sent afterwards.
#
# **Proof.** Consider any channel, from $p$ to $q$.
#
# 1. Each process records exactly once (R1, R3, R4, Lemma 4.7.2). The events before these moments form a cut.
# 2. A message that $p$ sends outside the cut follows $p$'s marker (R2). It also arrives after the marker, because the
#    channel is FIFO (M3). By then $q$ has recorded (R4). So the message is received outside the cut, and is not an
#    orphan message.
# 3. A message that $p$ sends inside the cut leaves before the marker (R2), so it can't arrive after the marker (M3).
# 4. Every message arrives once (M2). Process $q$ records exactly the messages that arrive after its own recording and
#    before the marker (R5, R7). By steps 2 and 3, these are the messages in transit, in order. ∎
#
# ![](channel.svg)
#
# **Theorem 4.7.2 (Reachability).** The recorded state is reachable from the global state in which the snapshot started.
# The state in which it finished is reachable from the recorded one.
#
# **Proof.** We reorder the run so that it passes through the recorded state, without changing what any process sees.
#
# 5. Events before the first recording are inside the cut, and events after the finish are outside.
# 6. Suppose that an outside event directly precedes an inside one. They belong to different processes, because at each
#    process the inside events come first. The inside event receives no message from the outside event, because the cut
#    has no orphan message (step 2).
# 7. So neither event depends on the other. Swapping them gives a possible run, with the same state after both.
# 8. Finitely many swaps put all inside events first. This run passes through the starting state, the recorded state
#    (Theorem 4.7.1) and the finishing state. ∎
#
# ![](between.svg)
#
# **Corollary 4.7.1 (Stable properties).** If a stable property holds in the snapshot, it holds at the finish. If it is
# false in the snapshot, it was false at the start.
#
# **Proof.** A stable property stays true in every reachable state. So by Theorem 4.7.2, if the property holds in the
# snapshot, it holds at the finish. Likewise, if it had held at the start, it would hold in the snapshot. ∎
#
# One stable property is that a computation has ended: all processes only wait for messages, and all channels are empty.
# Another is a *deadlock*, a cycle of processes that wait for each other, provided that none gives up.
#
# Reports from an inconsistent cut can show a phantom deadlock. First $p$ reports that it waits for $q$'s lock. Then $q$
# hands the lock over, asks for it again, and reports that it waits for $p$. The detector sees a cycle, because $p$'s
# report is out of date. Under two-phase locking, a transaction asks for no lock after it has released one. There, a
# phantom deadlock needs an abort. A detector must also look at the channels, because the lock for which $p$ waits may
# already be in transit.

# %% [markdown] name="money-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Each row changes the worked snapshot.
#
# | without | what happens | first false line |
# |---|---|---|
# | M1 | n3 crashes, and never sends markers. | Lemma 4.7.2 |
# | M2 | The 20 is lost, so nobody records it. | step 4 |
# | M3 | The 10 overtakes n1's marker. | step 2 |
# | R2 | n1 pays between recording and sending markers. | step 2 |
# | R4 | Banks record their balances again at every marker. | step 1 |
# | R5 | n3 records all channels until its last marker. | step 4 |
# | R7 | n1 does not record the 20. | step 4 |

# %% [markdown] name="money-without-task" tags=["notes"]
# Switch an assumption or rule off, press play, and watch the first false line of the proof turn red. Switch it on again
# to see the snapshot succeed.

# %% name="money-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(chandy_lamport.theory.PROOF, "M3")

# %% [markdown] name="money-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# The recorded state need never have occurred. In the worked snapshot, n1 has exactly 20 more than n2, but this was true
# at no moment of the run. The corollary does not apply, because this property is not stable: the next payment can make
# it false.
#
# #### Costs and variants
#
# A snapshot costs one marker per channel: $n(n-1)$ if all $n$ processes are directly connected. Suppose that every
# process is within $d$ hops of the first initiator. Then the snapshot takes at most $d+1$ times the longest message
# delay. The reason is that all processes have recorded after $d$ delays, and the last markers need one more. Collecting
# the records costs further messages.
#
# Several processes may start at the same time. They produce one common snapshot without extra markers, because each
# process records and sends its markers only once. If we want separate snapshots, each marker must carry its initiator's
# name and a number. A process then keeps separate state for each snapshot.

# %% [markdown] name="money-notes-recovery" tags=["notes"]
# #### Checkpoints and recovery lines
#
# Now let processes crash and restart. In *rollback recovery*, or backward recovery, they return to checkpoints. The
# checkpoints must form a consistent cut. Otherwise a bank could keep a transfer that its sender, after going back, has
# never paid. A message in transit does not make the cut inconsistent. But it must be saved and delivered again, because
# its sender continues from a point after the send.
#
# With *uncoordinated checkpointing*, also called independent, each process saves when it likes. This needs no extra
# messages, but the latest checkpoints may not fit together. So processes must keep several checkpoints, and search for
# the recovery line after a crash.
#
# #### A worked recovery
#
# Two processes take these steps.
#
# | process | steps, in order |
# |---|---|
# | p | save p1, send m, crash |
# | q | save q1, receive m, save q2, keep running |
#
# We first try the latest checkpoints, p1 and q2. Here m is an orphan message, because q2 contains its receipt, but p1
# lacks its send. Vector timestamps show this too. Saving does not count as an event, so q2 has (1, 1), and p1 has
# (0, 0). Thus q2 depends on one event of p, which p1 lacks. The sender can't move forward, since the crash has
# destroyed its later state. So the receiver must go back, although it has not crashed. The recovery line is p1, q1.

# %% [markdown] name="money-notes-algorithm-rollback" tags=["notes", "algorithm"]
# #### Algorithm: Finding the recovery line
#
# **State.** Each checkpoint holds the vector timestamp of its process's last event. The search keeps one candidate
# checkpoint for each process.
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
# **No such pair is left.**
#
# - **R10.** Restore the candidates. Discard all messages on their way, and send again those in transit at this cut,
#   from saved copies.
#
# **Departures.** This search is called rollback propagation.

# %% [markdown] name="money-notes-domino" tags=["notes"]
# **Proposition 4.7.1 (Recovery line).** The search ends at a consistent cut. No consistent choice of checkpoints is
# later at any process.
#
# **Proof.** We show by induction that no consistent choice has a checkpoint later than a process's candidate. This
# holds at first, because the candidates are the latest checkpoints (R8). The search gives up $j$'s candidate only if
# that checkpoint depends on an event after $i$'s candidate (R9). By the induction hypothesis, no consistent choice
# contains that event. So none contains $j$'s candidate either.
#
# The search ends, because each step goes back, and an initial state depends on nothing. The candidates then pass the
# test of Lemma 4.7.1, so they are consistent. ∎
#
# Suppose that two banks pay each other in turn, and each saves after every receipt. Both crash. The last transfer is an
# orphan message, so its receiver goes back. That undoes the send of the previous transfer, and this domino effect
# continues to the start.
#
# ![](domino.svg)

# %% [markdown] name="money-domino-task" tags=["notes"]
# The filled squares in the next lab are checkpoints.
#
# 1. Press *Last checkpoints*, and then *Roll back* until you reach the recovery line. How many payments survive?
# 2. Change the class so that it saves at the end of `on_pay_timeout` instead. Where is the recovery line now?
#
# <details><summary>Answer</summary>
#
# At first no payment survives. After the change, every send is saved in the same step, so the last checkpoints have no
# orphan message.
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

# %% [markdown] name="money-notes-algorithm-graphs" tags=["notes", "algorithm"]
# #### Algorithm: The recovery line from a graph
#
# **State.** This method needs only one number in each message, instead of a vector. An *interval* consists of a
# process's events from one checkpoint to the next, and has a number. The graph has a node for each checkpoint. Each
# process also gets a node for its last state, even if the crash has destroyed that state. The rules treat this node as
# one more checkpoint. An edge leads from each checkpoint to the next checkpoint of the same process.
#
# **Messages.** Each message carries the number of its sender's interval, which the receiver saves with its next
# checkpoint. After a crash, one process stops the others, collects these dependencies, and builds either graph.
# Receipts that were lost in the crash need no edge.
#
# **With the rollback-dependency graph:**
#
# - **R11.** For each received message, add an edge from the end of its sender's interval to the end of its receiver's.
# - **R12.** Mark the states lost in the crash, and all that is reachable from them. Take each process's last unmarked
#   checkpoint.
#
# **With the checkpoint graph, or checkpoint-dependency graph:**
#
# - **R13.** For each received message, add an edge from the start of its sender's interval to the end of its
#   receiver's.
# - **R14.** Take each process's last checkpoint that is not lost. While one of these is reachable from another,
#   replace the reachable one with its previous checkpoint.
#
# **Departures.** Both graphs give the same line as R8 and R9, if every survivor saves its current state in R8. They
# need no vector timestamps.

# %% [markdown] name="money-notes-logging" tags=["notes"]
# #### The worked recovery as a graph
#
# In the worked recovery, p sent m after p1 and crashed, and q received m between q1 and q2. Call p's lost state p2, and
# q's current state q3. Both graphs have the edges p1 → p2 and q1 → q2 → q3. They differ only in the edge for m.
#
# In the rollback-dependency graph, this edge is p2 → q2 (R11). It says that if p2 is undone, then q2 must be undone
# too. We mark the lost state p2, and following the edges we mark q2 and q3 (R12). The last unmarked checkpoints are p1
# and q1.
#
# In the checkpoint graph, the edge is p1 → q2 (R13). It says that q2 depends on an event after p1, so that these two
# checkpoints do not fit together. We begin with p1 and q3. Since q3 and q2 are both reachable from p1, q goes back
# twice (R14). Again, the recovery line is p1, q1.
#
# #### Avoiding the domino effect
#
# *Coordinated checkpointing* saves only consistent cuts. It has no domino effect, because the latest complete set of
# checkpoints always fits together. An older set can therefore be deleted, but only when a newer set is complete.
#
# In the blocking version, a coordinator asks every process to stop sending, save and reply. After all replies, it tells
# the processes to continue. No orphan message can arise, because a process that has saved sends nothing until all have
# saved. The price is that everybody waits for the slowest process. The Chandy–Lamport algorithm avoids this wait.
#
# #### Message logging
#
# Suppose that bank p saves a balance of 100, receives 20, pays 110 to bank q, and crashes. From its checkpoint alone, p
# can't repeat this payment. With *message logging*, p also keeps a record of each message that it receives, and of its
# position in the order. After the crash, p restores its checkpoint, and handles the logged messages again in their
# original order. So p receives the 20 again and repeats the payment, which q discards as a duplicate. If the records
# survive the crash, q need not roll back.
#
# This works only if p does the same the second time. So processes must be *piecewise deterministic*: everything that
# the state does not determine, such as receipts and clock readings, can be logged and repeated.
#
# If the crash destroys the only record of the 20, then q depends on a receipt that can't be repeated. Such a survivor
# is an *orphan process*, and must roll back. The three kinds of logging differ in how they protect the record.
#
# | logging | what p does with the record of the 20 | Can q become an orphan process? |
# |---|---|---|
# | pessimistic | It waits until the record is in stable storage, and only then pays. | No, but the payment is slower. |
# | optimistic | It pays at once, and stores the record later. | Yes, if p crashes in between. |
# | causal | It attaches the record to the payment. | No, because q can give the record back. |
#
# In causal logging, q also attaches the record to its own messages, until the record is in stable storage. So every
# process that depends on the receipt has a copy.
#
# #### In real systems
#
# Flink calls its markers barriers. With aligned checkpoints, a task stops reading an input when the barrier arrives
# there. It saves its state when the barriers of all inputs have arrived. If the channels form no cycle, no channel
# needs a record, because the task has handled every message ahead of the barriers. With unaligned checkpoints, a task
# does not wait, so it must save messages in transit too. After a crash, Flink restores the latest complete snapshot,
# and reads its inputs again from the positions in that snapshot.

# %% [markdown] name="money-problem-cuts" tags=["problem"]
# #### Problems
#
# **Problem 1 (5 marks).** Process p has three events: a sends a message, b is local, and c receives the reply. Process
# q has two: d receives the message, and e sends the reply. List all linearizations, and count the consistent cuts.
#
# In another run, three processes have the frontier (2, 0, 0), (2, 3, 0), (2, 4, 2). Is this cut consistent? Find the
# smallest consistent cut that contains it. Must every consistent cut with the event (2, 4, 2) contain (2, 0, 0)?
#
# <details><summary>Solution and marks</summary>
#
# - The linearizations are abdec, adbec and adebc. **(1)**
# - There are eight consistent cuts: the empty one, a, ab, ad, abd, ade, abde and abdec. **(1)**
# - The frontier is inconsistent, because $V_3[2] = 4$ exceeds $V_2[2] = 3$. **(1)**
# - Take the maximum of each entry: the cut needs 2, 4 and 2 events. **(1)**
# - It must. No entry of (2, 0, 0) exceeds that of (2, 4, 2), so the first happened before the third. **(1)**
#
# </details>

# %% [markdown] name="money-problem-markers" tags=["problem"]
# **Problem 2 (4 marks).** Of two processes, only p starts a snapshot, at time 2. The table has all the application's
# events, but the markers' delays are unknown. Which events can be q's frontier event? Which records can the two
# channels have?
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
# - The record from p to q is empty, because this channel brings q's first marker. **(1)**
# - In these three cases, the record from q to p is empty, c alone, or c and d. **(1)**
#
# </details>

# %% [markdown] name="money-problem-line" tags=["problem"]
# **Problem 3 (5 marks).** Three processes take these steps, and then all crash. Find the recovery line. Which message
# needs a saved copy? Would p and q have to roll back if only r crashed?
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
# - At p2, q2 and r1, b is an orphan message, so q returns to q1. **(1)**
# - Now c is an orphan message, so p returns to p1. **(1)**
# - No orphan message is left, so the recovery line is p1, q1, r1. **(1)**
# - Message a is in transit there. p will not repeat its send, so it needs a saved copy. **(1)**
# - They would, and just as far. Their current states also depend on the send of b, which r has lost. **(1)**
#
# </details>

# %% [markdown] name="money-problem-several" tags=["problem"]
# **Problem 4 (5 marks).** Any process may start a snapshot of its own at any time, even while others are running. Write
# pseudocode that keeps them apart. How many markers do k snapshots need?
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
# - Markers carry an identifier that no other snapshot has. **(1)**
# - A process records once for each identifier, and sends its markers in the same step. **(1)**
# - A marker ends the record of its channel only in its own snapshot. **(1)**
# - A message enters every open record of its channel, and reaches the application once. **(1)**
# - Each channel carries k markers. **(1)**
#
# </details>

# %% [markdown] name="money-problem-paper" tags=["problem"]
# **Problem 5 (4 marks).** Read §5 of Chandy and Lamport's paper. A detector tests a snapshot for a deadlock, and no
# waiting process ever gives up. What follows if `definite` is true, and what if it is false? Why is "all processes only
# wait for messages" not stable? What changes if waiting processes may give up?
#
# <details><summary>Solution and marks</summary>
#
# - If it is true, there is a deadlock when the detector finishes, and for ever after. **(1)**
# - If it is false, there was none at the start. One may have formed since, so the detector must run again. **(1)**
# - A message in transit can wake a process. The channels must be empty too. **(1)**
# - A cycle is then no longer stable. Even a consistent snapshot may report one that does not exist at the
#   finish. **(1)**
#
# </details>

# %% [markdown] name="money-problem-requests" tags=["problem"]
# **Problem 6 (5 marks).** To avoid blocking, a coordinator saves a checkpoint and sends a request to p and q. Each
# saves when its request arrives, and does nothing else. Channels are FIFO. Show that the checkpoints can be
# inconsistent, and give two repairs. If the processes log messages instead, when must a receipt be in stable storage so
# that only a crashed process rolls back? Messages carry no logs.
#
# <details><summary>Solution and marks</summary>
#
# - p saves, and then sends a message to q. It arrives before q's request, which uses another channel. **(1)**
# - q's checkpoint contains the receipt, but p's lacks the send. This is an orphan message. **(1)**
# - One repair is to send nothing from saving until the coordinator reports that all have saved. **(1)**
# - Another is to send markers on all channels, and save at the first. Marking the messages themselves also
#   works. **(1)**
# - It must be stored before its process next sends. This is pessimistic logging, and needs piecewise deterministic
#   processes. **(1)**
#
# </details>

# %% [markdown] name="money-problem-ring" tags=["problem", "solution"]
# **Problem 7 (6 marks): Three warehouses.** Warehouses p, q and r hold 50 boxes each. The only channels lead from p to
# q, from q to r, and from r to p. They are reliable and FIFO, and nobody crashes.
#
# First q sends 5 boxes. Then p starts a Chandy–Lamport snapshot, and afterwards sends 9. Next r sends 3, q receives the
# marker, r receives the 5, and r sends 4, in this order. Finally, all remaining messages arrive.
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
# - (a) The channel from r to p has 3 and then 4. The other two are empty. **(1)**
# - (b) It did not. p has 50 only until it sends 9, and until then r has 50. **(1)**
# - (b) It is reachable from the state at the snapshot's start, and the state at its finish is reachable from
#   it. **(1)**
# - (c) q records 54, so the total is 159. **(1)**
# - (c) The cut is inconsistent, since it contains the receipt of the 9 but not their send. **(1)**
#
# A possible reordering of the run that passes through the recorded state also earns the second row of (b).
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
# - Elnozahy, Alvisi, Wang and Johnson, ["A Survey of Rollback-Recovery Protocols in Message-Passing
#   Systems"](https://doi.org/10.1145/568522.568525) (2002). It has both graphs and the three kinds of logging. It also
#   treats checkpoints that messages force, and output that can't be taken back.
# - Flink's manual, "Stateful Stream Processing".
