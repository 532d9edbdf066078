# %% [markdown] name="transfer-why" tags=["why"]
# ## Two-phase commit: half a transfer
#
# Ada sends 30 euros to Ben, whose account is on a different server. One server takes the money from Ada, but the other
# crashes before giving it to Ben. Now 30 euros are missing.
#
# A group of changes that must be treated as a single unit is called a *transaction*. In this part you will make sure
# that a transaction takes effect on both servers or on neither. This problem is called *atomic commitment*.

# %% name="transfer-setup"
from dslab import Lab, Prediction, at, show_without
from dslab.protocols import transfer

# %% [markdown] name="transfer-play-task" tags=["play"]
# ### Ask first, then decide
#
# Ada's account is on n2, and Ben's is on n3. These servers are the *participants*. A third server, n1, acts as the
# *coordinator* and leads them through *two-phase commit*:
#
# 1. It asks both accounts to prepare their changes. An account that can make its change saves it for later and votes
#    yes.
# 2. If both vote yes in time, n1 commits the transaction; otherwise it aborts it. n1 then saves its decision to disk
#    and sends it to both accounts.
#
# ![](system.svg)
#
# Press play and watch the balances. Then set `amount` above 100 and run the cell again.

# %% name="transfer-play" tags=["play"]
amount = 30  # each account has 100

Lab(transfer.bank(amount=amount), start=20, until=200, title="A transfer")

# %% [markdown] name="transfer-predict-task" tags=["predict"]
# A single "no" aborts the transfer, so a majority is not enough here.
#
# ### The coordinator crashes
#
# Make your prediction, then press play. Afterwards, click n1 and choose *Restart*.

# %% name="transfer-predict" tags=["predict"] fold=true
Lab(transfer.bank(), schedule=transfer.questions.AFTER_THE_VOTES, start=35, until=600,
    predict=Prediction(**transfer.questions.MONEY), title="No decision arrives")

# %% [markdown] name="transfer-break-task" tags=["play"]
# <details><summary>Answer</summary>
#
# The balances change only when the decision arrives. Here n1 crashed before deciding, so it will abort if it restarts.
# The accounts have no way of knowing that: they are *in doubt* and can only wait. This weakness of two-phase commit is
# called *blocking*.
#
# </details>
#
# ### Make money disappear
#
# In the next lab, the accounts abort if no decision arrives within 100 ms. Press play. Then drag the head of the
# `Commit` for n3 down, below the timer that appears. How much money is left at the end?
#
# <details><summary>With the keyboard</summary>
#
# Tab to the arrows, select one with ← and →, and press Enter. Choose *Delay…* and then *Apply*.
#
# </details>

# %% name="transfer-break" tags=["play"] catalogue="T17" done=["did('delay' where type == 'Decision' and target == 'n3') then violated() then end"] fold=true targets=["*Play*; n1>n3:Commit below timer at n3"]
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
# Complete the `Account` class, which takes part in a single transfer. Keep `self.state` up to date: it is initially
# `"new"`, becomes `"prepared"` after a yes vote, and ends as `"committed"` or `"aborted"`.
#
# - `on_prepare`: `m.change` is a number such as -30. Call `self.vote(True)` if the new balance would be at least 0.
#   Otherwise abort and call `self.vote(False)`.
# - `on_decision`: `m.commit` is `True` or `False`. Only a commit changes `self.balance`.
# - `on_wait_timeout` runs 100 ms after you vote or ask. `self.ask()` asks n1 to resend its decision, if it has made
#   one.
# - `on_start` runs at startup and after each restart. A crash cancels the timer, and only the attributes listed in
#   `durable` survive it. You may add more attributes to `durable`.
#
# Messages can be lost, delayed or duplicated. An account that has committed or aborted never changes again, and a
# prepared one must eventually learn the decision.

# %% name="commit-or-abort-exercise" tags=["exercise"] points=6 learned="After voting yes, a server has to wait for the decision."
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
# 1. Draw a table with the four states as rows and the four methods as columns, and fill in what the account does. Many
#    of the entries will be "nothing". Then trace a run in which the account votes yes, crashes and restarts, while the
#    decision is lost. What must it still know, and how does it learn the decision?
# 2. Once it has voted yes, the account must not decide on its own, so it keeps asking, even after a restart. Since the
#    decision does not include the amount, the amount must survive a crash, and `on_start` must not reset it. Check the
#    state before you act on a message. A duplicate must neither prepare a finished account again nor change the balance
#    twice.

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

# %% [markdown] name="transfer-again-task" tags=["play"]
# ### Try to lose the 30 euros again
#
# Both accounts now run your class, and n1's `Commit` is in transit to each of them.
#
# 1. Click n3 and choose *Crash*. Ada pays, but Ben's server is down, as at the start of this part.
# 2. Click n3 and choose *Restart*. Does Ben get his money?
# 3. Press *Start over* and play. As before, drag the head of the `Commit` for n3 down, below the timer that appears.
#    How much money is left at the end?
#
# <details><summary>With the keyboard</summary>
#
# Tab to the arrows, select one with ← and →, and press Enter. Choose *Delay…* and then *Apply*.
#
# </details>

# %% name="transfer-again" tags=["play"] done=["did('crash', 'n3' where state.state == 'prepared') then wait 50", "did('crash', 'n3' where state.state == 'prepared') then did('restart', 'n3') then n3.state == 'committed'", "did('delay' where type == 'Decision' and target == 'n3' and by >= 80) then end"] fold=true targets=["n3", "n3", "*Start over*; *Play*; n1>n3:Commit below timer at n3"]
Lab(transfer.bank(Account), start=44, until=300, title="Your accounts")

# %% [markdown] name="transfer-again-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# Both runs end with 70 euros for Ada and 130 for Ben. The bank still has 200 euros, where the accounts that gave up
# left only 170.
#
# </details>

# %% [markdown] name="transfer-own-task" tags=["play"]
# ### Block your bank
#
# Both accounts now run your class, and n1 crashes and never restarts. Change `crash_at`, run the cell and play, until
# both accounts stay prepared forever.

# %% name="transfer-own" tags=["play"] done=["n1.status == 'crashed' and n2.state == 'prepared' and n3.state == 'prepared' then wait 100 then n2.state == 'prepared' and n3.state == 'prepared'"]
crash_at = 60  # ms

Lab(transfer.bank(Account), schedule=[at(crash_at, "crash", node="n1")], start=20, until=500, title="Your bank")

# %% [markdown] name="transfer-isolation" tags=["explain"]
# <details><summary>Answer</summary>
#
# Any time between 20 and 40 ms works, that is, after n1 has asked for votes but before it decides. Google's Spanner
# database also uses two-phase commit, but its coordinator and participants are each a group of servers running Paxos,
# so a single crash does not block a transaction forever.
#
# </details>
#
# ### Nobody may see half of it
#
# Suppose a report reads Ada's account after the transfer but Ben's before it, and so finds only 170 euros. To prevent
# this, databases also isolate transactions from one another. With *two-phase locking*, a transaction locks everything
# it reads or writes, and acquires no more locks once it has released one. This rule makes transactions *serializable*:
# they give the same results as if they had run one after another.
#
# However, a transfer could release a lock and then abort. A report that has read the uncommitted balance in the
# meantime must then be aborted too. *Strict two-phase locking* avoids this by holding all locks until the transaction
# has committed or aborted.
#
# ![](locks.svg)
#
# With *snapshot isolation*, each transaction instead reads what was committed when it began, plus its own writes. If
# two concurrent transactions write the same key, only one of them may commit. Under either serializability or snapshot
# isolation, the report finds 200 euros.
#
# Now suppose that a balance may be negative, as long as the two balances add up to at least 0. Ada checks both balances
# and withdraws 150 from her account. At the same moment, Ben does the same with his. Does snapshot isolation stop them?
#
# <details><summary>Answer</summary>
#
# No. Both see a total of 200, and because they write different keys, the sum drops to -100. This is called
# *write skew*. In a serializable database, at most one of them would get the money.
#
# ![](skew.svg)
#
# </details>

# %% [markdown] name="transfer-summary" tags=["reflect"]
# ### In short
#
# Two-phase commit provides atomic commitment: no two servers decide differently. The coordinator commits only if every
# participant votes yes. It decides once, and saves the decision before sending it. A participant saves its yes vote
# before sending it, and then waits for the decision, even across restarts.
#
# The price is blocking: while the coordinator is down, prepared participants may be unable to decide. They can't tell
# whether it is dead or merely slow.

# %% [markdown] name="transfer-notes" tags=["notes"]
# ### Notes: why two-phase commit is atomic, and why it blocks

# %% [markdown] name="transfer-notes-idea" tags=["notes"]
# #### The problem and the idea
#
# Suppose Ada sends 30 euros to Ben, whose account is on a different server. The two changes form a *transaction*, which
# must either *commit*, so that both changes happen, or *abort*, so that neither does.
#
# We cannot simply tell each server to make its change: Ben might already have the money when Ada's server discovers
# that she cannot pay. *Two-phase commit* avoids this by asking first. One server, the *coordinator*, collects a vote
# from each *participant* (a server that holds some of the data) and then decides for everyone.

# %% [markdown] name="transfer-notes-run" tags=["notes"]
# #### A worked run
#
# In this run, nothing fails. Labels such as R1 refer to the rules, which are given after the runs.
#
# ![](commits.svg)
#
# 1. In phase 1, the coordinator n1 asks each participant whether it can make its change.
# 2. Each participant writes the planned change to disk and votes yes. It is now *prepared*: it has given up the right
#    to abort on its own. No money has moved yet.
# 3. Once both have voted yes, n1 begins phase 2: it writes its commit decision to disk and then sends it out. From this
#    point on, the outcome cannot change.
# 4. Each participant receives the decision and updates its balance.
#
# If a participant votes no, the coordinator aborts instead. It also aborts if a vote does not arrive in time.
#
# ![](refused.svg)
#
# #### When the decision does not arrive
#
# Suppose that n3 votes yes and then hears nothing. Can it give up and abort? The next run shows why it must not. A
# cross marks a lost message.
#
# ![](gives-up.svg)
#
# n3 must not commit on its own either, because the decision may have been to abort. All that a prepared participant can
# do is wait and ask for the decision.

# %% [markdown] name="transfer-question-silence" tags=["notes"]
# **Question.** Suppose that n2 had voted no, and that the abort message to n3 had been lost. Would that run look
# the same to n3 as this one? If n3 committed, how would the sum of the balances change?
#
# <details><summary>Answer</summary>
#
# Yes, n3 would hear the same silence. Committing would create 30 euros, because Ben would get money that Ada never
# paid.
#
# </details>

# %% name="transfer-question-silence-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    look_alike=Value("whether the two runs look the same to n3: True or False", True,
                     "Which messages does n3 receive in each run?"),
    change=Value("the change in euros, negative for a loss", 30, "What does each account do with its balance?",
                 [(-30, "Which account commits, and does it pay or receive?"), (0, "Does n2 pay after voting no?")]),
    opposites={"look_alike": "can_tell"},
)

# %% [markdown] name="transfer-notes-crash" tags=["notes"]
# #### When the coordinator crashes
#
# While the coordinator is down, there is nobody to answer, so a working server has to wait for a failed one. This is
# called *blocking*, and it is the main weakness of two-phase commit.
#
# ![](blocked.svg)
#
# 1. n1 saves its decision to commit, but only n2 learns of it before n1 crashes.
# 2. After a timeout, n3 asks for the decision. It gets no answer, so it stays prepared.
# 3. n1 restarts and finds the decision on disk.
# 4. n3 asks again. This time n1 answers, and Ben gets his money.
#
# What if n1 crashes earlier, while it is still collecting votes? When it restarts, it finds no decision on disk. It has
# not sent one either, so nobody has committed and n1 can safely abort.
#
# The next two boxes give the rules behind these runs. A *durable* variable is stored on disk, whereas a *volatile* one
# is kept only in memory. The diagram shows which rule leads to which state.
#
# ![](states.svg)

# %% [markdown] name="transfer-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/transfer/protocol.py"]
# #### Algorithm: The coordinator of two-phase commit
#
# **State.** Each server handles one event at a time, and saves changes to durable state before sending any messages. An
# event with no matching rule has no effect. A crash erases the volatile variables and the timers.
#
# | kept by | variable | meaning |
# |---|---|---|
# | coordinator, durable | `state` | initially `new`; later `asking`, `committed` or `aborted` |
# | coordinator, volatile | `agreed` | the participants that have voted yes; initially empty |
# | participant, durable | `state` | initially `new`; later `prepared`, `committed` or `aborted` |
# | participant, durable | `balance` | the money in the account |
# | participant, durable | `held` | the planned change; initially 0 |
#
# **Messages.** The coordinator is given a change for each participant, and all participants know the coordinator. In
# phase 1, the coordinator sends `Prepare(change)` and gets back a `Vote` (yes or no). In phase 2, it sends a `Decision`
# (commit or abort).
#
# **The coordinator starts or restarts in the state `new`.** It must find out whether every participant can commit.
# - **R1.** Set `state` to `asking`. Send each participant a `Prepare` containing its change, and start the vote timer.
#
# **The coordinator receives a yes in the state `asking`.** It may commit only when it is too late for any participant
# to refuse.
# - **R2.** Add the sender to the set `agreed`. If `agreed` now contains every participant, commit (R4).
#
# **The coordinator receives a no, or its timer expires, in the state `asking`.** It stops waiting for a yes that may
# never come.
# - **R3.** Abort (R4).
#
# **The coordinator commits or aborts.** This single step determines the outcome for all servers.
# - **R4.** Set `state` to `committed` or `aborted`, and stop the timer. Send this `Decision` to all participants.
#
# **The coordinator receives `Ask`.** A participant sends this message to ask for a decision that it may have missed.
# - **R5.** If you have decided, reply with that `Decision`. Otherwise do not reply, because both outcomes are still
#   possible.
#
# **The coordinator restarts in the state `asking`.** It has lost the votes and its timer, but participants may be
# waiting for a decision.
# - **R6.** Abort: save this decision and send it to all participants (R4).

# %% [markdown] name="transfer-notes-algorithm-recovery" tags=["notes", "algorithm"] code=["protocols/transfer/protocol.py"]
# #### Algorithm: A participant of two-phase commit
#
# **A participant receives `Prepare(change)`.** It checks the change now, because once it has voted yes it can no longer
# refuse.
# - **R7.** Only if your `state` is `new`: set `held` to `change`, and check whether `balance + change` is at least 0.
#   If it is, set `state` to `prepared`; otherwise set it to `aborted`.
# - **R8.** Whatever your state, reply with a `Vote`: no if you have aborted, and yes otherwise. Start your timer. If
#   you are `prepared` when it expires, you will ask for the decision (R10).
#
# **A participant receives `Decision` in the state `new` or `prepared`.** It carries out the decision, but only once.
# - **R9.** Stop your timer. On commit, add `held` to `balance` and set `state` to `committed`, in one durable write. On
#   abort, set `state` to `aborted`.
#
# **A prepared participant restarts, or its timer expires.** It must learn the decision, because a guess could
# contradict the coordinator.
# - **R10.** Stay prepared. Send `Ask` to the coordinator. Restart your timer, since the request or its reply may be
#   lost.
#
# **Departures.** A database runs many transactions, so it also needs locks, as well as a transaction ID in each
# message. Our coordinator keeps its decision forever and resends it only when asked.

# %% [markdown] name="transfer-problem-restart" tags=["problem"]
# **Problem 1 (5 marks).** A coordinator has four participants. Each message takes 10 ms, disk writes take no time, and
# nothing fails. How many messages does our protocol send, and for how long is a participant prepared? Now say what each
# of the following servers must do after a restart:
#
# - a coordinator that has asked for votes but has not saved a decision;
# - a coordinator that has saved a decision to commit;
# - a participant whose saved state is prepared.
#
# <details><summary>Solution and marks</summary>
#
# - It sends 12 messages: a request, a vote and a decision for each participant. **(1)**
# - A participant is prepared for 20 ms, while its vote and then the decision are in transit. **(1)**
# - The first coordinator aborts. This is safe because nobody can have learned of a commit (R4, M3). **(1)**
# - The second stands by its commit and sends it to any participant that asks. **(1)**
# - The participant stays prepared and keeps asking until it learns the decision. **(1)**
#
# </details>

# %% name="transfer-problem-restart-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    messages=Value("the number of messages", 12, "Which messages does each participant receive or send?",
                   [(16, "Does any rule acknowledge a decision?"), (8, "How do the participants learn the outcome?")]),
    prepared_for=Value("how long a participant is prepared, in ms", 20, "Which rules begin and end that state?",
                       [(30, "Is a participant prepared while `Prepare` is still in transit?"),
                        (10, "What must reach the coordinator before it can decide?")]),
    first=Choice("the first server", "abort",
                 {"commit": "Does it still know who has voted yes?",
                  "wait for votes": "Will a participant that has already voted do so again without being asked?"}),
    second=Choice("the second server", "keep the commit",
                  {"abort": "What may a participant already have done?",
                   "repeat the vote": "Could a second vote be allowed to change the outcome?"}),
    third=Choice("the third server", "keep asking",
                 {"abort": "What may the coordinator have decided in the meantime?",
                  "commit": "Does it know how the others have voted?"}),
)

# %% [markdown] name="transfer-notes-reasons" tags=["notes"]
# #### Why each rule is there
#
# **A commit needs every vote (R2).** A majority is not enough, because the participants hold different data. If n2
# cannot take the money from Ada, no other server can do so in its place.
#
# **The coordinator may abort after a timeout (R3).** A silent participant may have crashed, or may only be slow.
# Aborting is safe either way, since no participant commits before the coordinator does.
#
# **The decision is saved before it is sent (R4).** Otherwise n1 could tell n2 to commit, crash, and forget that it had
# decided. After restarting, it would tell n3 to abort (R6).
#
# **A participant saves its change before it votes (R7, R8).** The coordinator relies on a yes vote, so the participant
# must be able to make the change even after a restart.
#
# **A participant prepares once and commits once (R7, R9).** The network may duplicate `Prepare` and `Decision`, so
# without the checks on `state`, Ada could pay twice. R9 also applies in the state `new`, since an abort can overtake a
# slow `Prepare`.

# %% [markdown] name="transfer-notes-model" tags=["notes"]
# #### System model
#
# We consider a single transaction, which each server must decide to commit or abort. We say that a server has decided
# as soon as it has saved, announced or acted on its choice. From then on, others may rely on the decision, so it counts
# even if the server later forgets it.
#
# - **M1.** The coordinator and the participants are fixed. They may crash and restart, but follow the rules.
# - **M2.** Messages may be delayed without bound, lost, duplicated or reordered, but not altered or fabricated.
# - **M3.** The coordinator's durable state survives crashes.
# - **M4.** Each participant's durable state survives crashes.
# - **M5.** Eventually all servers stay up, and a message that keeps being resent gets through.
#
# #### Definitions
#
# - A *transaction* is a group of reads and writes that must be treated as a single unit. It either commits, so that all
#   its writes take effect, or aborts, so that none does.
# - *Atomic commitment* means that no two servers decide differently, decisions are final, and a commit requires a
#   unanimous yes. If everyone votes yes and nothing fails, they all commit. Once failures are repaired, every server
#   decides.
# - In *two-phase commit*, a *coordinator* first collects a vote from each *participant*, a server that holds some of
#   the transaction's data. It then decides and tells them the outcome.
# - A participant is *prepared*, or *in doubt*, from the time it votes yes until it learns the decision.
# - *Blocking* means that a running server cannot decide until a failed one recovers.
# - *Three-phase commit* adds a round between the votes and the commit, so that participants can decide without a
#   crashed coordinator. It assumes a synchronous system with reliable links.

# %% [markdown] name="transfer-notes-theorem" tags=["notes"]
# #### The theorems
#
# **Theorem 3.5.1 (Safety).** Under M1 to M4, decisions are final, a commit requires a unanimous yes, and no two servers
# decide differently.
#
# The idea is that only the coordinator can choose to commit. By the time it does so, every participant has given up the
# right to abort on its own.
#
# **Proof.** We establish three facts and then consider two cases, depending on the coordinator's decision.
#
# 1. Decisions are final. Servers follow the rules (M1). The coordinator changes its `state` only to begin asking (R1)
#    or to decide (R4). It begins asking only while it is `new`, and decides only while it is `asking` (R2, R3, R6). A
#    participant changes its `state` only while it is `new` or `prepared` (R7, R9). No crash erases a decision, because
#    a server saves `state` before sending any messages, and durable state survives crashes (M3, M4).
# 2. If the coordinator commits, every participant has voted yes (R2), since the network does not fabricate votes (M2).
#    No participant had aborted before voting yes, because an aborted participant always votes no (R8, step 1).
# 3. A prepared participant stays prepared until it adopts the coordinator's decision (R9). A duplicate `Prepare` does
#    not change its state (R7), and neither does a timeout (R10) or a restart (M4).
# 4. Suppose that the coordinator commits at some point. It sends only its saved decision (R4, R5), which is final (step
#    1), so no participant ever receives an abort (M2). Nor does any participant abort on its own, either before voting
#    yes (step 2) or afterwards (step 3). Hence no server aborts.
# 5. Suppose that the coordinator never commits. Then it never sends a commit (R4, R5). A participant commits only when
#    it receives one (R9, M2), so no server commits.
# 6. In either case, no two servers decide differently. A commit occurs only in the case of step 4, where all
#    participants have voted yes. ∎
#
# ![](safety.svg)
#
# **Theorem 3.5.2 (Termination).** Under M1 to M5, the coordinator and every participant that has voted eventually
# decide.
#
# **Proof.** Eventually the coordinator stays up (M5). It asks for votes only once, and starts a timer when it does
# (R1). If it does not crash after that, it decides by the time this timer expires (R2, R3); if it crashes in the state
# `asking`, it aborts when it restarts (R6). Either way, the coordinator decides.
#
# A participant that voted no has already aborted (R8). A prepared participant keeps asking, even after a restart (R10,
# M4). Once the coordinator has decided, it answers every such request that it receives (R5). Eventually one of these
# answers gets through (M5), and the participant decides. ∎

# %% [markdown] name="transfer-notes-without" tags=["notes"]
# #### Drop an assumption
#
# n1 is the coordinator, and n2 pays n3.
#
# | without | what happens | first false line |
# |---|---|---|
# | M3 | n1 commits, but its disk still says `asking`. After a restart, it aborts (R6). | step 1 |
# | M4 | n3 votes yes, restarts, and has forgotten its change. It commits without adding the money. | step 3 |
# | M5 | n1 crashes after the votes have been sent, and never recovers. Theorem 3.5.1 still holds. | Theorem 3.5.2 |
# | R2 | One yes is enough. n1 commits, although n2 cannot pay and has aborted. | step 2 |
# | R7 | A duplicate prepare request arrives after the commit. n2 prepares again and pays twice. | step 1 |
# | R10 | The decision to commit does not reach n3, which aborts after a timeout. | step 3 |

# %% name="transfer-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "R7",
    "n1 is the coordinator, and n2 pays n3. Everybody commits, and then a duplicate `Prepare` reaches n2. Without R7, "
    "n2 handles it like the first one. It asks for the decision and pays again.",
    Line("step 1", "A server that has decided never changes its state again.", "first",
         "n2 goes from `committed` back to `prepared`. Switch off R7 in the lab below to see this."),
    Line("step 2", "If the coordinator commits, every participant has voted yes.", "true",
         "Both participants voted yes before n1 committed."),
    Line("step 3", "A prepared participant stays prepared until it adopts the coordinator's decision.", "unjustified",
         "n2 is prepared twice, but each time it waits for n1's decision."),
    Line("step 6", "No two servers decide differently.", "unjustified",
         "Ada pays twice, yet every decision is a commit."),
)

# %% [markdown] name="transfer-without-task" tags=["notes"]
# The next lab checks lines of the proof after every event. Switch off an assumption or rule, press play, and watch the
# first false line turn red. Then switch it back on to see a similar run in which every line holds.

# %% name="transfer-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(transfer.theory.PROOF, "M3")

# %% [markdown] name="transfer-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# Termination assumes that a crashed coordinator recovers. Could a better rule let the participants finish without it?
#
# **Proposition 3.5.1 (Blocking).** Let the coordinator follow R1 to R6, and suppose that it may crash and never
# recover. Then no rule for prepared participants can guarantee that they decide and agree with the coordinator, even if
# they can consult one another.
#
# **Proof.** Consider two runs in which all participants vote yes. In the first, all the votes arrive and the
# coordinator commits. In the second, one participant's messages to the coordinator are lost, so the coordinator aborts
# after its timeout. In both runs, every message that the coordinator sends after `Prepare` is lost, and the coordinator
# crashes once it has decided.
#
# The two runs are *indistinguishable* to the participants: each participant receives exactly the same messages in both.
# Any rule that makes them decide must therefore lead to the same decision in both runs. But aborting contradicts the
# coordinator in the first run, and committing contradicts it in the second. ∎
#
# ![](blocking.svg)
#
# Our version falls short of atomic commitment in two small ways. First, a participant that misses every message never
# decides, although it has not voted and could safely abort. Second, the transaction can abort even though all
# participants vote yes and nothing fails: it is enough for one vote to be slow and arrive after the timeout.

# %% [markdown] name="transfer-problem-ask-others" tags=["problem"]
# **Problem 2 (5 marks).** In *cooperative termination*, a prepared participant may also ask the other participants. A
# participant that has decided replies with its decision, which the asking participant adopts. One that has not yet
# voted aborts, saves this decision, and replies with it; from then on, it only ever votes no. Prove that no two servers
# decide differently. When do the participants still block?
#
# <details><summary>Solution and marks</summary>
#
# - Suppose that the coordinator commits. Then all participants have voted yes, so none of them ever votes no or aborts
#   before voting. **(1)**
# - Now consider the first participant to abort. It must have adopted an earlier abort, but there is none. **(1)**
# - Suppose that the coordinator never commits, and consider the first participant to commit. **(1)**
# - It must have adopted an earlier commit, but there is none. Hence only one decision occurs in each case. **(1)**
# - They still block if the coordinator is down and all reachable participants are prepared. **(1)**
#
# </details>

# %% name="transfer-problem-ask-others-key" tags=["key"]
from dslab.problems import Choice, Problem, ProofLines

Problem(
    proof=ProofLines(
        {"If the coordinator commits, all have voted yes, so nobody aborts before voting or by voting no.": [],
         "If the coordinator commits, the first participant to abort must adopt an earlier abort, so none aborts.": [1],
         "If the coordinator never commits, it never sends a commit.": [],
         "If the coordinator never commits, the first participant to commit must adopt an earlier commit, so none "
         "commits.": [3],
         "Whether or not the coordinator commits, only one decision occurs.": [2, 4]},
        {"A prepared participant adopts only decisions that the coordinator has made.":
         "What does a participant that has not yet voted reply?",
         "If all participants have voted yes, the coordinator commits.": "What happens if a vote is lost?"}),
    blocked=Choice("with the coordinator down, they block if the reachable participants are", "all prepared",
                   {"all new": "What may a participant do before it has voted?",
                    "prepared and new": "What does the new participant reply when it is asked?"}),
    afterwards="Now write the proof in your own words, and compare it with the solution.",
)

# %% [markdown] name="transfer-notes-three-phase" tags=["notes"]
# #### Why three-phase commit does not help
#
# Proposition 3.5.1 leaves open whether a different coordinator could avoid blocking. In Skeen's three-phase commit, a
# coordinator that has a yes from everyone first sends `PreCommit`. It commits only after every running participant has
# acknowledged this message.
#
# If the coordinator falls silent, the participants that can reach one another elect a new one, which adopts any
# decision that one of them already knows. Otherwise, if one of them has received `PreCommit`, everyone must have voted
# yes, so it repeats that round and commits. If none has, it concludes that nobody can have committed, and aborts.
#
# This avoids blocking as long as some participant stays up, but it treats every silent server as crashed. That is
# justified in a synchronous system with reliable links (part 1.5). Otherwise, a pause, a lost message or a partition
# can make a running server look crashed. Under M2, the following run is possible:
#
# 1. n2 and n3 both vote yes, and n1 sends `PreCommit`.
# 2. The message reaches n2, but a partition cuts off n3 before its copy arrives. Then n1 crashes.
# 3. n2 times out and, hearing from nobody, takes over. It has received `PreCommit`, so it commits, and Ada pays.
# 4. n3 also times out and takes over. It has not received `PreCommit`, so it aborts, and Ben gets nothing.
#
# Two-phase commit would have made n3 wait, whereas three-phase commit loses 30 euros. The real remedy is to replicate
# the decision by consensus, as in Gray and Lamport's Paxos Commit. A partition can then delay the decision on a side
# without a majority, but it cannot produce two different decisions.
#
# #### Isolation and related properties
#
# Atomic commitment does not isolate transactions from one another. The decision reaches the participants at different
# times, so a report could see 70 euros on n2 while n3 still shows 100. Databases therefore offer further guarantees.
#
# - *ACID* names four guarantees for transactions. Atomicity means all or nothing, and consistency means that the
#   application's invariants are preserved. Isolation keeps concurrent transactions from interfering with each other,
#   and durability means that a commit survives crashes.
# - Transactions are *serializable* if the committed ones give the same results as if they had run one after another.
# - In *two-phase locking*, a transaction locks each item before reading or writing it, and acquires no more locks once
#   it has released one. Readers may share a lock, but a writer holds it exclusively. This makes transactions
#   serializable.
# - A *dirty read* returns a value written by another transaction that has not committed. If the writer aborts, the
#   reader must abort too, which is called a *cascading abort*.
# - *Strict two-phase locking* is two-phase locking in which a transaction holds all its locks until it has committed or
#   aborted. This also prevents dirty reads and cascading aborts. Some books call this variant "strong strict".
# - With *snapshot isolation*, each transaction reads what was committed when it began, and its own writes. Two
#   transactions are concurrent if each began before the other ended. If two concurrent transactions write the same key,
#   at most one of them commits.
# - In *write skew*, two transactions read the same data and write different keys. Together they violate an invariant
#   that each would preserve on its own.
#
# #### Locks and snapshots in the bank
#
# Serializability comes from the two phases: a transaction first only acquires locks and then only releases them. At
# some moment it therefore holds all its locks, and the order of these moments is an equivalent serial order. In the
# bank, the report sees either both changes of a committed transfer or neither.
#
# Strictness solves a separate problem. If a transfer wrote 70, released its lock and then aborted, the report could
# read a balance that was never committed. After such a dirty read, the database must not let the report commit, so the
# abort cascades. Under strict locking, the report instead waits until the transfer has committed or aborted. Despite
# their names, two-phase locking and two-phase commit have different purposes, and a database often uses both.
#
# Snapshot isolation also gives the report 200 euros, but it allows write skew. Suppose the only constraint is that the
# sum of the balances must not fall below 0. Ada and Ben both see a total of 200, and each withdraws 150 from their own
# account. Either transaction alone would leave the sum above 0, but since they write different keys, both commit, and
# the sum drops to -100.
#
# #### In real systems
#
# In a database, a transaction first performs its reads and writes at each participant and acquires locks there.
# Two-phase commit begins when the client asks to commit. To prepare, a participant checks its constraints and saves the
# transaction's writes to disk, as our account does with `held`. It also holds on to its locks, because otherwise
# another transaction could spend Ada's money between the vote and the commit.
#
# These locks make blocking expensive. While the coordinator is down, every transaction that needs a lock on Ada's
# account must wait too. In PostgreSQL, for example, `PREPARE TRANSACTION` prepares a transaction, which then holds its
# locks even across a crash. An operator can resolve such a transaction by hand, but guessing the decision wrongly
# leaves the transfer half done.
#
# Blocking arises because the decision is stored on a single server. Spanner therefore uses Paxos to replicate the
# coordinator, as well as each participant. The decision then remains available as long as a majority of the
# coordinator's group is working.
#
# Could the participants skip the vote and simply use consensus to choose between commit and abort? No, because
# consensus may choose any proposed value. Suppose n2 proposes abort because Ada cannot pay, while n3 proposes commit.
# Consensus could choose commit, whereas in atomic commitment a single no must force an abort. Consensus does work after
# the vote, provided that a server proposes commit only when it has a yes from every participant.

# %% [markdown] name="transfer-problem-standby" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** To avoid blocking, a team adds a second coordinator. If the first is silent for ten seconds,
# the second asks all participants for their states. It commits if any of them has committed, and otherwise tells them
# all to abort. Does Theorem 3.5.1 still hold? If not, give a run that violates it, the first step of the proof that
# fails, and a fix.
#
# <details><summary>Solution and marks</summary>
#
# - All participants vote yes, and the first coordinator saves a commit, but its messages are delayed for more than ten
#   seconds. **(1)**
# - The second finds every participant prepared and aborts. One participant receives this abort first, while another
#   receives the delayed commit first. **(1)**
# - Theorem 3.5.1 therefore fails. Viewed as a single coordinator, the two decide twice, so step 1 is false. Step 3 or 4
#   is also correct if the reason given is that a participant adopts an abort although the first coordinator has
#   committed. **(1)**
# - Have three or more coordinators choose the decision by consensus before anybody announces it. **(1)**
#
# </details>

# %% [markdown] name="transfer-problem-pseudocode" tags=["problem"]
# **Problem 4 (4 marks).** Write pseudocode for cooperative termination as described in Problem 2. Replace R10, and add
# a participant's handler for `Ask`, covering all four states. Give a run that goes wrong if a new participant replies
# with an abort but stays new.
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
# - A prepared participant keeps asking everybody, even after a restart. R9 handles the replies. **(1)**
# - A participant that has decided replies with its decision, whereas a prepared one gives none. **(1)**
# - A new participant saves its abort before replying, so it later votes no under R8. **(1)**
# - Suppose n2 votes yes, asks n3, which is still new, and aborts. The delayed `Prepare` then reaches n3, which votes
#   yes in time, so the coordinator commits. **(1)**
#
# </details>

# %% [markdown] name="transfer-problem-forget" tags=["problem", "solution"]
# **Problem 5 (5 marks): A coordinator's records.** A two-phase commit coordinator wants to delete its records of old
# transactions. When asked by a participant about a transaction of which it has no record, the coordinator answers
# "abort". It ignores votes for such a transaction.
#
# (a) State the safety properties of atomic commitment.
#
# (b) When may the coordinator delete the record of an abort?
#
# (c) Give a run that goes wrong if it deletes a commit immediately after sending it.
#
# (d) When may it delete the record of a commit?
#
# <details><summary>Solution and marks</summary>
#
# - (a) No two servers decide differently, decisions are final, and a commit requires a yes from all
#   participants. **(1)**
# - (b) It may delete an abort immediately, because it gives the same answer without the record. **(1)**
# - (c) Suppose that it sends a commit and deletes it. One participant commits, but the message to another is
#   lost. **(1)**
# - (c) That participant asks, is told to abort, and therefore decides differently. **(1)**
# - (d) It may delete a commit once every participant has acknowledged that the commit is on its stable storage. **(1)**
#
# Any run in which this deletion causes two servers to decide differently earns both rows of (c). For example, a
# participant may crash before storing the commit.
#
# </details>

# %% [markdown] name="transfer-reading" tags=["reading"]
# ### Reading
#
# - Gray and Lamport, "Consensus on Transaction Commit" (2006), §3.
# - Skeen, "Nonblocking Commit Protocols" (1981), introduces three-phase commit.
# - Kleppmann, "Distributed Systems" (lecture notes, Cambridge), section "Two-phase commit".
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §8.5.
# - The [write-a-checker](workshops/write-a-checker.ipynb) workshop compares further guarantees for transactions.
# - In the [sharded-bank](workshops/sharded-bank.ipynb) workshop, you build transactions across groups of Raft servers.
