# %% [markdown] name="transfer-why" tags=["why"]
# ## Two-phase commit: half a transfer
#
# Ada sends 30 euros to Ben, and their accounts are on different servers. One server takes the money from Ada. The other
# crashes before it gives the money to Ben. Now 30 euros are missing.
#
# Several changes that must count as one are called a *transaction*. In this part you will make sure that a transaction
# happens on both servers or on neither. This problem is called *atomic commitment*.

# %% name="transfer-setup"
from dslab import Lab, Prediction, at, show_without
from dslab.protocols import transfer

# %% [markdown] name="transfer-play-task" tags=["play"]
# ### Ask first, then decide
#
# Ada's account is on n2, and Ben's is on n3. These servers are the *participants*. A third server, the *coordinator*
# n1, leads them through *two-phase commit*:
#
# 1. It asks both accounts to prepare their change. An account that can make the change saves it for later and votes
#    yes.
# 2. If both vote yes in time, n1 commits the transaction. Otherwise the transaction is aborted. Then n1 saves this
#    decision on its disk and tells both accounts.
#
# ![](system.svg)
#
# Press play, and watch the balances. Then set `amount` above 100, and run the cell again.

# %% name="transfer-play" tags=["play"]
amount = 30  # each account has 100

Lab(transfer.bank(amount=amount), until=200, title="A transfer")

# %% [markdown] name="transfer-predict-task" tags=["predict"]
# A single "no" aborts the transfer, so a majority is not enough here.
#
# ### The coordinator crashes
#
# Answer the question and press play. Afterwards, click n1 and choose *Restart*.

# %% name="transfer-predict" tags=["predict"] fold=true
Lab(transfer.bank(), schedule=transfer.questions.AFTER_THE_VOTES, start=35, until=600,
    predict=Prediction(**transfer.questions.MONEY), title="No decision arrives")

# %% [markdown] name="transfer-break-task" tags=["play"]
# <details><summary>Answer</summary>
#
# The balances change only when the decision arrives. Here n1 crashed before deciding, so it aborts if it restarts.
# The accounts can't know that: they are *in doubt*, and can only wait. This
# weakness of two-phase commit is called *blocking*.
#
# </details>
#
# ### Make money disappear
#
# In the next lab, the accounts abort if no decision comes within 100 ms. Press play. Then drag the head of the
# `Commit` for n3 down, below the timer that appears. How much money is there in the end?
#
# <details><summary>With the keyboard</summary>
#
# Tab to the arrows, select one with ← and →, and press Enter. Choose *Delay…* and then *Apply*.
#
# </details>

# %% name="transfer-break" tags=["play"] catalogue="T17" done=["did('delay' where type == 'Decision') then violated() then end"] fold=true
Lab(transfer.bank(transfer.variants.Impatient), start=44, until=300, title="Accounts that give up")

# %% [markdown] name="transfer-break-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# There are 170 euros instead of 200: n2 pays, but n3 aborts and keeps 100.
#
# </details>

# %% [markdown] name="commit-or-abort-statement" tags=["exercise"]
# ### Exercise: commit or abort (15 minutes)
#
# Complete the class `Account`, which takes part in a single transfer. Keep `self.state` up to date: it is `"new"` at
# first, `"prepared"` after a yes, and finally `"committed"` or `"aborted"`.
#
# - `on_prepare`: `m.change` is a number such as -30. Call `self.vote(True)` if the balance would stay at 0 or more.
#   Otherwise abort, and call `self.vote(False)`.
# - `on_decision`: `m.commit` is `True` or `False`. Only a commit changes `self.balance`.
# - `on_wait_timeout` runs 100 ms after you vote or ask. `self.ask()` asks n1 to repeat its decision, if it has one.
# - `on_start` runs at the start and after each restart. A crash stops the timer, and the account keeps only the
#   attributes in `durable`. You may add more attributes there.
#
# Messages can get lost, come late, or arrive twice. An account that has committed or aborted never changes again. A
# prepared one must learn the decision in the end.

# %% name="commit-or-abort-exercise" tags=["exercise"] points=6 learned="After a yes, a server has to wait for the decision."
class Account(transfer.Participant):
    """One account in two-phase commit."""

    ### BEGIN SOLUTION
    ### STUB durable = {"balance": 100, "state": "new"}
    durable = {"balance": 100, "state": "new", "change": 0}
    ### END SOLUTION

    def on_prepare(self, sender, m):
        ### BEGIN SOLUTION
        if self.state == "new":
            self.change = m.change
            self.state = "prepared" if self.balance + m.change >= 0 else "aborted"
            self.vote(self.state == "prepared")
        ### END SOLUTION

    def on_decision(self, sender, m):
        ### BEGIN SOLUTION
        if not m.commit:
            self.state = "aborted"
        elif self.state == "prepared":
            self.balance += self.change
            self.state = "committed"
        ### END SOLUTION

    def on_wait_timeout(self):
        ### BEGIN SOLUTION
        if self.state == "prepared":
            self.ask()
        ### END SOLUTION

    def on_start(self):
        ### BEGIN SOLUTION
        self.on_wait_timeout()
        ### END SOLUTION

# %% [markdown] name="commit-or-abort-hints" tags=["hints"]
# 1. Make a table with the four states as rows and the four methods as columns, and fill in what the account does.
#    Many fields say "nothing". Then follow one run: the account votes yes, crashes and restarts, and the decision was
#    lost meanwhile. What must it still know, and how does it learn the decision?
# 2. After a yes, the account may not decide alone, so it keeps asking, also after a restart. The decision does not
#    repeat the amount, so the amount must survive a crash, and `on_start` must not reset it. Look at the state before
#    you act on a message. A duplicate must neither prepare a finished account again nor change the balance twice.

# %% name="commit-or-abort-mutant-gives-up" tags=["mutant"] property="decided meanwhile" catalogue="T17"
class Account(transfer.Patient):
    def on_wait_timeout(self):
        if self.state == "prepared":
            self.state = "aborted"

# %% name="commit-or-abort-mutant-aborts-at-restart" tags=["mutant"] property="decided meanwhile" catalogue="T17"
class Account(transfer.Patient):
    def on_start(self):
        if self.state == "prepared":
            self.state = "aborted"

# %% name="commit-or-abort-mutant-pays-at-once" tags=["mutant"] property="may still vote no"
class Account(transfer.Patient):
    def on_prepare(self, sender, m):
        super().on_prepare(sender, m)
        self.balance += m.change

# %% name="commit-or-abort-mutant-always-yes" tags=["mutant"] property="would be -30"
class Account(transfer.Patient):
    def on_prepare(self, sender, m):
        self.held, self.state = m.change, "prepared"
        self.vote(True)

# %% name="commit-or-abort-mutant-change-in-memory" tags=["mutant"] property="A restart keeps only"
class Account(transfer.Patient):
    durable = {"balance": 100, "state": "new"}

# %% name="commit-or-abort-mutant-change-reset" tags=["mutant"] property="A restart keeps only"
class Account(transfer.Patient):
    def on_start(self):
        self.held = 0
        super().on_start()

# %% name="commit-or-abort-mutant-never-asks" tags=["mutant"] property="only once"
class Account(transfer.Patient):
    def on_wait_timeout(self):
        pass

# %% name="commit-or-abort-mutant-silent-after-restart" tags=["mutant"] property="stops all timers"
class Account(transfer.Patient):
    def on_start(self):
        pass

# %% name="commit-or-abort-mutant-pays-twice" tags=["mutant"] property="already finished"
class Account(transfer.Patient):
    def on_decision(self, sender, m):
        self.balance += self.held if m.commit else 0
        self.state = "committed" if m.commit else "aborted"

# %% name="commit-or-abort-mutant-prepares-again" tags=["mutant"] property="already finished"
class Account(transfer.Patient):
    def on_prepare(self, sender, m):
        self.state = "new"
        super().on_prepare(sender, m)

# %% name="commit-or-abort-check" tags=["check"] points=4 title="Both accounts change, or neither does"
import dslab

dslab.judge_runs("commit-or-abort", Account, dslab.transfer.steps, minutes=15)

# %% name="commit-or-abort-hidden" tags=["hidden"] points=2 title="This also holds in runs that you have not seen"
import builtins
import dslab

dslab.judge_runs("commit-or-abort", Account, dslab.transfer.steps, seeds=builtins.range(3500, 3520), minutes=15)

# %% [markdown] name="transfer-own-task" tags=["play"]
# ### Block your bank
#
# Both accounts now run your class, and n1 crashes and never restarts. Find a value of `crash_at` that leaves both
# accounts prepared for ever.

# %% name="transfer-own" tags=["play"]
crash_at = 60  # ms

Lab(transfer.bank(Account), schedule=[at(crash_at, "crash", node="n1")], until=500, title="Your bank")

# %% [markdown] name="transfer-isolation" tags=["explain"]
# <details><summary>Answer</summary>
#
# Any moment between 20 and 40 ms works, after n1 has asked and before it decides. Google's database Spanner also uses
# two-phase commit. There, the coordinator and each participant are groups of servers that run Paxos. So one crash does
# not block a transaction for ever.
#
# </details>
#
# ### Nobody may see half of it
#
# Suppose a report reads Ada's account after the transfer, and Ben's before it. It finds only 170 euros. So databases
# also keep transactions apart. With *two-phase locking*, a transaction locks all that it reads or writes, and takes no
# new lock after it has released one. It may still abort, so it keeps all locks until it has committed or aborted. This
# is *strict two-phase locking*.
#
# ![](locks.svg)
#
# Strict locking makes transactions *serializable*: they give the same results as if they had run one after another.
# With
# *snapshot isolation*, each transaction instead reads what was committed when it began, and its own writes. If
# two concurrent ones write the same key, only one may commit. With either guarantee, the report finds 200 euros.
#
# Now suppose that a balance may be negative, as long as the sum of both is at least 0. Ada checks both balances and
# takes 150 from her account. At the same moment, Ben does the same with his. Does snapshot isolation stop them?
#
# <details><summary>Answer</summary>
#
# No. Both see 200, and they write different keys, so the sum becomes -100. This is called *write skew*. In a
# serializable database, at most one of them would get the money.
#
# ![](skew.svg)
#
# </details>

# %% [markdown] name="transfer-summary" tags=["reflect"]
# ### In short
#
# Two-phase commit gives atomic commitment: no two servers decide differently. The coordinator commits only if every
# participant votes yes. It saves its one decision before it sends it. A participant saves its yes before it votes, and
# then waits for the decision, even across restarts.
#
# The price is blocking: while the coordinator is down, prepared participants may be unable to decide. They can't tell
# whether it is dead or only slow.

# %% [markdown] name="transfer-notes" tags=["notes"]
# ### Notes: why two-phase commit is atomic, and why it blocks

# %% [markdown] name="transfer-notes-idea" tags=["notes"]
# #### The problem and the idea
#
# Ada sends 30 euros to Ben, and their accounts are on two servers. The two changes form a *transaction*. It must either
# *commit*, so that both changes happen, or *abort*, so that neither does.
#
# We can't simply tell both servers to make their change. Ada's server might find that she can't pay, when Ben already
# has the money. So *two-phase commit* asks first. One server, the *coordinator*, collects a vote from each server that
# holds data, called a *participant*. Then the coordinator decides for all.

# %% [markdown] name="transfer-notes-run" tags=["notes"]
# #### A worked run
#
# In this run, nothing fails. Labels such as R1 name the rules, which follow after the runs.
#
# ![](commits.svg)
#
# 1. In phase 1, the coordinator n1 asks each participant whether it can make its change.
# 2. Each participant saves the planned change on its disk, and votes yes. It is now *prepared*: it has given up its
#    right to abort by itself. No money has moved yet.
# 3. n1 has a yes from both, and begins phase 2. It saves the decision to commit on its disk, and then sends it. From
#    this moment, the outcome can't change.
# 4. Each participant receives the decision, and changes its balance.
#
# If a participant votes no, the coordinator aborts instead. It also aborts if a vote does not arrive in time.
#
# ![](refused.svg)
#
# #### When the decision does not arrive
#
# Suppose that n3 has voted yes, and then hears nothing. May it give up and abort? The next run shows why it must not. A
# cross marks a lost message.
#
# ![](gives-up.svg)
#
# n3 must not commit by itself either. It would hear the same silence if n2 had voted no and the abort had been lost. A
# commit would then create money. So a prepared participant can only wait, and ask for the decision.
#
# #### When the coordinator crashes
#
# While the coordinator is down, nobody answers that question. A running server then has to wait for a failed one. This
# is called *blocking*, and it is the main weakness of two-phase commit.
#
# ![](blocked.svg)
#
# 1. n1 saves its decision to commit. Only n2 hears of it, and then n1 crashes.
# 2. After a timeout, n3 asks for the decision. It gets no answer, so it stays prepared.
# 3. n1 restarts, and finds the decision on its disk.
# 4. n3 asks again. This time n1 answers, and Ben gets his money.
#
# What if n1 crashes earlier, while it still collects the votes? Then it finds no decision on its disk. It has sent none
# either, so nobody has committed, and n1 can safely abort.
#
# The two boxes give the rules behind these runs. A *durable* variable is on the disk, and a *volatile* one is only in
# memory. The diagram shows which rule leads to which state.
#
# ![](states.svg)

# %% [markdown] name="transfer-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/transfer/protocol.py"]
# #### Algorithm: The coordinator of two-phase commit
#
# **State.** Each server handles one event at a time, and saves durable changes before its messages leave. An event
# without a rule changes nothing. A crash erases the volatile variables and the timers.
#
# | kept by | variable | meaning |
# |---|---|---|
# | coordinator, durable | `state` | `new` at first; later `asking`, `committed` or `aborted` |
# | coordinator, volatile | `agreed` | the participants that have voted yes; at first empty |
# | participant, durable | `state` | `new` at first; later `prepared`, `committed` or `aborted` |
# | participant, durable | `balance` | the money in the account |
# | participant, durable | `held` | the planned change; at first 0 |
#
# **Messages.** The coordinator is given a change for each participant, and all participants know the coordinator. In
# phase 1, the coordinator sends `Prepare(change)`, and gets a `Vote`, which says yes or no. In phase 2, it sends a
# `Decision`, which says commit or abort.
#
# **The coordinator starts or restarts in the state `new`.** It must find out whether every participant can commit.
# - **R1.** Set `state` to `asking`. Send each participant `Prepare` with its change, and start the timer for the votes.
#
# **The coordinator receives a yes in the state `asking`.** It may commit only when no participant can still refuse.
# - **R2.** Add the sender to the set `agreed`. If `agreed` now holds every participant, commit (R4).
#
# **The coordinator receives a no, or its timer ends, in the state `asking`.** It stops waiting for a yes that may never
# come.
# - **R3.** Abort (R4).
#
# **The coordinator commits or aborts.** This one step fixes the outcome for all servers.
# - **R4.** Set `state` to `committed` or `aborted`, and stop the timer. Send this `Decision` to all participants.
#
# **The coordinator receives `Ask`.** With this message, a participant asks for a decision that it may have missed.
# - **R5.** If you have decided, reply with that `Decision`. Otherwise do not reply, because both outcomes are still
#   possible.
#
# **The coordinator restarts in the state `asking`.** It has lost the votes and its timer, but participants may be
# waiting for a decision.
# - **R6.** Abort: save this decision, and send it to all participants (R4).

# %% [markdown] name="transfer-notes-algorithm-recovery" tags=["notes", "algorithm"] code=["protocols/transfer/protocol.py"]
# #### Algorithm: A participant of two-phase commit
#
# **A participant receives `Prepare(change)`.** It checks the change now, because after a yes it can no longer refuse.
# - **R7.** Only if your `state` is `new`: set `held` to `change`, and test whether `balance + change` is at least 0. If
#   so, set `state` to `prepared`, and otherwise to `aborted`.
# - **R8.** In every state, reply with a `Vote`: no if you have aborted, and otherwise yes. Start your timer. If you are
#   `prepared` when it ends, you will ask for the decision (R10).
#
# **A participant receives `Decision` in the state `new` or `prepared`.** It carries the decision out, once.
# - **R9.** Stop your timer. On commit, add `held` to `balance` and set `state` to `committed`, in one durable write. On
#   abort, set `state` to `aborted`.
#
# **A prepared participant restarts, or its timer ends.** It must learn the decision, because a guess could contradict
# the coordinator.
# - **R10.** Stay prepared. Send `Ask` to the coordinator. Start your timer again, since the question or its answer may
#   be lost.
#
# **Departures.** A database runs many transactions, so it also needs locks, and a transaction's id in each message. Our
# coordinator keeps its decision for ever, and repeats it only when asked.

# %% [markdown] name="transfer-notes-reasons" tags=["notes"]
# #### Why each rule is there
#
# **A commit needs every vote (R2).** A majority is not enough, because the participants hold different data. If n2
# can't take the money from Ada, no other server can do so in its place.
#
# **The coordinator may abort after a timeout (R3).** A silent participant may have crashed, or may only be slow.
# Aborting is safe in both cases, since no participant commits before the coordinator does.
#
# **The decision is saved before it is sent (R4).** Otherwise n1 could tell n2 to commit, crash, and forget that it had
# decided. After the restart, it would tell n3 to abort (R6).
#
# **A participant saves its change before it votes (R7, R8).** The coordinator relies on the yes. So the participant
# must still be able to make the change after a restart.
#
# **A participant prepares once, and commits once (R7, R9).** The network may duplicate `Prepare` and `Decision`.
# Without the tests of `state`, Ada could pay twice. R9 also applies in the state `new`, since an abort can overtake a
# slow `Prepare`.

# %% [markdown] name="transfer-notes-model" tags=["notes"]
# #### System model
#
# We consider one transaction. Each server must decide whether to commit or to abort it. We say that a server has
# decided as soon as it has saved, announced or acted on its choice. From then on, somebody may rely on the decision. So
# the decision still counts if the server later forgets it.
#
# - **M1.** The coordinator and the participants are fixed. They may crash and restart, but follow the rules.
# - **M2.** Messages may be delayed without bound, lost, duplicated or reordered, but not changed or invented.
# - **M3.** The coordinator's durable state survives crashes.
# - **M4.** Each participant's durable state survives crashes.
# - **M5.** In the end, all servers stay up, and a message that is sent again and again gets through.
#
# #### Definitions
#
# - A *transaction* is a group of reads and writes that must count as one. It either commits, so that all its writes
#   take effect, or aborts, so that none does.
# - *Atomic commitment* means that no two servers decide differently, decisions are final, and a commit needs a yes from
#   all. If all vote yes and nothing fails, they commit. Once failures are repaired, all decide.
# - In *two-phase commit*, a *coordinator* first collects a vote from each *participant*, a server that holds some of
#   the transaction's data. Then it decides, and tells them.
# - A participant is *prepared*, or *in doubt*, from its yes until it learns the decision.
# - *Blocking* means that a running server can't decide until a failed one is repaired.

# %% [markdown] name="transfer-notes-theorem" tags=["notes"]
# #### The theorems
#
# **Theorem 3.5.1 (Safety).** Under M1 to M4, decisions are final, and a commit needs a yes from all. No two servers
# decide differently.
#
# The idea is that only the coordinator can choose to commit. By the time it does so, each participant has given up its
# right to abort by itself.
#
# **Proof.** We show three facts, and then distinguish two cases by the coordinator's decision.
#
# 1. Decisions are final. Servers follow the rules (M1). The coordinator changes its `state` only to begin asking (R1)
#    or to decide (R4). It begins asking only while it is `new`, and decides only while it is `asking` (R2, R3, R6). A
#    participant changes its `state` only while it is `new` or `prepared` (R7, R9). No crash erases a decision, because
#    a server saves `state` before its messages leave, and the disk keeps it (M3, M4).
# 2. If the coordinator commits, every participant has voted yes (R2), since the network invents no votes (M2). No
#    participant had aborted before its yes, because an aborted participant always votes no (R8, step 1).
# 3. A prepared participant stays prepared until it adopts the coordinator's decision (R9). A duplicate of `Prepare`
#    does not change its state (R7), and neither does a timeout (R10) or a restart (M4).
# 4. Suppose that the coordinator commits at some time. It sends only its saved decision (R4, R5), which is final (step
#    1), so no participant ever receives an abort (M2). No participant aborts by itself, either before its yes (step 2)
#    or after it (step 3). So no server aborts.
# 5. Suppose that the coordinator never commits. Then it never sends a commit (R4, R5). A participant commits only when
#    it receives one (R9, M2), so no server commits.
# 6. In both cases, no two servers decide differently. A commit occurs only in the case of step 4, where all
#    participants have voted yes. ∎
#
# ![](safety.svg)
#
# **Theorem 3.5.2 (Termination).** Under M1 to M5, the coordinator and every participant that has voted decide in the
# end.
#
# **Proof.** In the end, the coordinator stays up (M5). It asks for votes only once, and starts a timer when it does
# (R1). If it does not crash after that, it decides at the latest when this timer ends (R2, R3). If it crashes in the
# state `asking`, it aborts at its restart (R6). So the coordinator decides.
#
# A participant that voted no has already aborted (R8). A prepared participant keeps asking, also after a restart (R10,
# M4). Once the coordinator has decided, it answers each question that arrives (R5). In the end, one of these answers
# gets through (M5), and the participant decides. ∎

# %% [markdown] name="transfer-notes-without" tags=["notes"]
# #### Drop an assumption
#
# n1 is the coordinator, and n2 pays n3.
#
# | without | what happens | first false line |
# |---|---|---|
# | M3 | n1 commits, but its disk still says `asking`. After a restart, it aborts (R6). | step 1 |
# | M4 | n3 votes yes, restarts, and has forgotten its change. It commits without adding the money. | step 3 |
# | M5 | n1 crashes after the votes were sent, and never returns. Theorem 3.5.1 still holds. | Theorem 3.5.2 |
# | R2 | One yes is enough. n1 commits, although n2 can't pay and has aborted. | step 2 |
# | R7 | A duplicate of the request to prepare arrives after the commit. n2 prepares again, and pays twice. | step 1 |
# | R10 | The decision to commit does not reach n3, which aborts after a timeout. | step 3 |

# %% [markdown] name="transfer-without-task" tags=["notes"]
# The next lab checks lines of the proof after every event. Switch an assumption or rule off, press play, and watch the
# first false line turn red. Then switch it on again to see a similar run in which every line holds.

# %% name="transfer-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(transfer.theory.PROOF, "M3")

# %% [markdown] name="transfer-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# Termination assumes that a crashed coordinator returns. Could a better rule let the participants finish without it?
#
# **Proposition 3.5.1 (Blocking).** Let the coordinator follow R1 to R6, and suppose that it may crash and never return.
# Then no rule for prepared participants ensures that they decide and agree with the coordinator. This holds even if
# they can ask each other.
#
# **Proof.** Consider two runs in which all participants vote yes. In the first run, all votes arrive, and the
# coordinator commits. In the second run, one participant's messages to the coordinator are lost, so the coordinator
# aborts after its timeout. In both runs, every message that the coordinator sends after `Prepare` is lost. After its
# decision, the coordinator crashes.
#
# The two runs are *indistinguishable* to the participants: each participant receives exactly the same messages in both.
# So any rule that makes them decide gives the same decision in both runs. An abort contradicts the coordinator in the
# first run, and a commit contradicts it in the second. ∎
#
# ![](blocking.svg)
#
# Our version falls short of atomic commitment in two small ways. First, a participant that misses every message never
# decides, although it has not voted and could safely abort. Second, the transaction can abort although all participants
# vote yes and nothing fails. This happens if one yes is merely slow, and arrives after the timeout.
#
# #### Isolation and related properties
#
# Atomic commitment does not keep transactions apart. The decision reaches the participants at different times, so a
# report could find 70 euros on n2 and still 100 on n3. Databases therefore give further guarantees.
#
# - *ACID* names four guarantees for transactions. Atomicity means all or nothing, and consistency means that the
#   application's invariants are kept. Isolation keeps concurrent transactions apart, and durability lets a commit
#   survive crashes.
# - Transactions are *serializable* if the committed ones give the same results as if they had run one after another.
# - In *two-phase locking*, a transaction locks each item before it reads or writes it. It takes no lock after it has
#   released one. Readers may share a lock, but a writer holds it alone.
# - In *strict two-phase locking*, a transaction keeps all its locks until it has committed or aborted. Some books call
#   this strong strict.
# - With *snapshot isolation*, each transaction reads what was committed when it began, and its own writes. Two
#   transactions are concurrent if each began before the other ended. Of two concurrent transactions that write the same
#   key, at most one commits.
# - In *write skew*, two transactions read the same data and write different keys. Together they break an invariant that
#   each would keep alone.
#
# #### Locks and snapshots in the bank
#
# Strict two-phase locking makes transactions serializable.
# The report must then wait for Ben's account until n3 has committed. If a transfer wrote 70, released
# its lock and then aborted, the report could read a balance that never counted. Despite their names, two-phase
# locking and two-phase commit solve different problems, and a database often uses both.
#
# Snapshot isolation also gives the report 200 euros, but it allows write skew. Suppose that only the sum of the
# balances must stay at least 0. Ada and Ben both see 200, and each takes 150 from their own account. Each transaction
# alone keeps the sum above 0. They write different keys, so both commit, and together they make it -100.
#
# #### In real systems
#
# In a database, a transaction first does its reads and writes at each participant, and takes locks there. Two-phase
# commit begins when the client asks to commit. To prepare, a participant checks its constraints and saves the
# transaction's writes on disk, as our account does with `held`. It also keeps its locks. Otherwise another transaction
# could spend Ada's money between the yes and the commit.
#
# These locks make blocking expensive. While the coordinator is down, every transaction that needs a lock on Ada's
# account must wait too. In PostgreSQL, for example, `PREPARE TRANSACTION` prepares a transaction, which then keeps its
# locks even across a crash. An operator can end such a transaction by hand. But a wrong guess about the decision then
# leaves half a transfer.
#
# The cause of blocking is that the decision is kept on a single server. So Spanner replicates the coordinator, and also
# each participant, with Paxos. The decision then stays reachable while a majority of the coordinator's group works.
#
# Could the participants skip the votes, and simply run consensus on commit or abort? They can't, because consensus may
# choose any proposed value. Let n2 propose abort because Ada can't pay, and let n3 propose commit. Consensus could
# choose commit, but in atomic commitment a single no must force an abort. Consensus does work after the votes, if a
# server proposes commit only when it has a yes from every participant.

# %% [markdown] name="transfer-problem-restart" tags=["problem"]
# #### Problems
#
# **Problem 1 (5 marks).** A coordinator has four participants. Each message takes 10 ms, disks take no time, and
# nothing fails. How many messages does our protocol send, and how long is a participant prepared? Now say what each of
# these servers must do after a restart:
#
# - a coordinator that has asked for votes, but has saved no decision;
# - a coordinator that has saved a commit;
# - a participant that has saved that it is prepared.
#
# <details><summary>Solution and marks</summary>
#
# - It sends 12 messages: a request, a vote and a decision for each participant. **(1)**
# - A participant is prepared for 20 ms, while its vote and the decision travel. **(1)**
# - The first coordinator aborts. This is safe, because nobody can have heard of a commit (R4, M3). **(1)**
# - The second keeps its commit, and tells it to each participant that asks. **(1)**
# - The participant stays prepared, and asks until it learns the decision. **(1)**
#
# </details>

# %% [markdown] name="transfer-problem-ask-others" tags=["problem"]
# **Problem 2 (5 marks).** In *cooperative termination*, a prepared participant may also ask the other participants. One
# that has decided replies with its decision, which the asker adopts. One that has not voted aborts, saves this, and
# replies with the abort. From then on, it votes only no. Prove that no two servers decide differently. When do the
# participants still block?
#
# <details><summary>Solution and marks</summary>
#
# - Suppose that the coordinator commits. All have voted yes, so no participant ever aborts before voting, or votes
#   no. **(1)**
# - Then consider the first participant that aborts. It must have adopted an earlier abort, but there is none. **(1)**
# - Suppose that the coordinator never commits, and consider the first participant that commits. **(1)**
# - It must have adopted an earlier commit, but there is none. So each case has only one decision. **(1)**
# - They still block if the coordinator is down, and all participants that can be reached are prepared. **(1)**
#
# </details>

# %% [markdown] name="transfer-problem-standby" tags=["problem"]
# **Problem 3 (4 marks).** A team adds a second coordinator against blocking. If the first is silent for ten seconds,
# the second asks all participants for their states. It commits if one of them has committed, and otherwise tells all to
# abort. Does this keep Theorem 3.5.1? If not, give a run, the step of its proof that fails first, and a repair.
#
# <details><summary>Solution and marks</summary>
#
# - All vote yes, and the first coordinator saves a commit. Its messages are delayed for more than ten seconds. **(1)**
# - The second finds everybody prepared, and aborts. One participant gets this abort first, and another the delayed
#   commit. **(1)**
# - So Theorem 3.5.1 fails. Taken as one coordinator, the two decide twice, so step 1 is false. Step 3 or 4 is also
#   right, with the reason that a participant adopts an abort although the first coordinator has committed. **(1)**
# - Let three or more coordinators choose the decision by consensus, before anybody announces it. **(1)**
#
# </details>

# %% [markdown] name="transfer-problem-pseudocode" tags=["problem"]
# **Problem 4 (4 marks).** Write pseudocode for the cooperative termination of Problem 2. Replace R10, and add a
# participant's handler for `Ask`. Cover all four states. Give a run that goes wrong if a new participant replies with
# an abort, but stays new.
#
# <details><summary>Solution and marks</summary>
#
# ```text
# on restart or timeout, if state = prepared:
#     send Ask to the coordinator and all other participants
#     start the timer
# on Ask:
#     if state = new: state := aborted, saved durably
#     if state = aborted: reply Decision(abort)
#     if state = committed: reply Decision(commit)
# ```
#
# - A prepared participant asks everybody again and again, also after a restart. R9 handles the replies. **(1)**
# - A decided participant replies with its decision, and a prepared one gives none. **(1)**
# - A new one saves its abort before it replies, so R8 later votes no. **(1)**
# - Let n2 vote yes, ask the new n3, and abort. Then the delayed `Prepare` reaches n3, which votes yes in time. The
#   coordinator commits. **(1)**
#
# </details>

# %% [markdown] name="transfer-problem-forget" tags=["problem", "solution"]
# **Problem 5 (5 marks): A coordinator's records.** In two-phase commit, a coordinator wants to delete its records of
# old transactions. If a participant asks about a transaction without a record, the coordinator answers "abort". It
# ignores votes for such a transaction.
#
# (a) State the safety properties of atomic commitment.
#
# (b) When may the coordinator delete the record of an abort?
#
# (c) Give a run that goes wrong if it deletes a commit just after sending it.
#
# (d) When may it delete the record of a commit?
#
# <details><summary>Solution and marks</summary>
#
# - (a) No two servers decide differently, decisions are final, and a commit needs a yes from all. **(1)**
# - (b) It may delete an abort at once, because the answer without a record is the same. **(1)**
# - (c) Suppose that it sends a commit and deletes it. One participant commits, but the message to another is
#   lost. **(1)**
# - (c) That participant asks, is told to abort, and so decides differently. **(1)**
# - (d) It may delete a commit once every participant has acknowledged that the commit is on its stable storage. **(1)**
#
# Any run in which this deletion makes two servers decide differently earns both rows of (c). For example, a participant
# may crash before it stores the commit.
#
# </details>

# %% [markdown] name="transfer-reading" tags=["reading"]
# ### Reading
#
# - Gray and Lamport, "Consensus on Transaction Commit" (2006), §3.
# - Kleppmann, "Distributed Systems" (lecture notes, Cambridge), section "Two-phase commit".
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §8.5.
# - The workshop [write-a-checker](workshops/write-a-checker.ipynb) compares more guarantees for transactions.
