# %% [markdown] name="lease-why" tags=["why"]
# ## Leases and fencing tokens: the old leader wakes up
#
# In 2011, developers of the HBase database described a problem: Java's garbage collector sometimes stopped a server
# in order to clean up its memory. Such a *process pause* could last so long that the other servers declared the server
# dead and took over its work. Then it woke up.
#
# In this part you will see what such a server does next.

# %% name="lease-setup"
from dslab import Lab, Prediction, show_drift, show_leases, show_without
from dslab.lessons.leases import late_writes
from dslab.protocols import leases

# %% [markdown] name="lease-predict-task" tags=["predict"]
# ### A lock that expires
#
# Two writers, c1 and c2, share a storage server ("the storage" for short) that holds one value. To write, they must
# acquire a lock from another server, the lock service. A crashed writer would never release the lock, so it expires
# after ten seconds. Such a lock is called a *lease*. Each new lease gets a higher number, called its *fencing token* or
# just its token.
#
# In this part's code and messages, the token is called `ticket`.
#
# ![](system.svg)
#
# Before each write, a writer checks its lease against its own clock. As a precaution, it stops using the lease 1.5
# seconds early. Below, c1 writes "a", starts to write "c", and pauses.
#
# The coloured bars are leases, and the striped bar is the pause. Arrows are messages, and each box shows a write with
# its token. Answer the question. Then try shorter and longer pauses with the *Pause* slider.

# %% name="lease-predict" tags=["predict"] fold="Chart: A pause during a lease"
show_leases(leases.cases.paused, predict=Prediction(**leases.questions.WAKES_UP))

# %% [markdown] name="lease-play-task" tags=["play"]
# A lock is meant to provide *mutual exclusion*: only one writer acts at a time. The chart checks for two problems:
#
# - A write is *late* if it changes the value after the lock service has ended its lease.
# - A write is *lost* if it is overwritten by a write from an earlier lease.
#
# ### Make two leaders write
#
# Elected leaders can pause too. A leader's fencing token is usually called its *epoch*. Here n3 is the leader, and its
# epoch is shown beneath it. A client is about to send `x=1` and then `x=2`.
#
# 1. Click n3 and choose *Pause*.
# 2. When the store shows `x=2`, click n3 and choose *Resume*. Which value remains?

# %% name="lease-play" tags=["play"] done=["did('pause', 'n3') and store.value != 'x=2' then store.value == 'x=2' and n3.status == 'paused'", "did('pause', 'n3') and store.value != 'x=2' then did('resume', 'n3') and store.value == 'x=2' then violated() or delivered('Refused', 'store', 'n3')"] fold=true targets=["n3", "n3"]
Lab(leases.elected.cluster(ask_store=False), schedule=leases.elected.WRITES, start=300,
    title="Make two leaders write")

# %% [markdown] name="lease-play-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# n2 was elected and wrote both values. Then n3 woke up, still believing that it was the leader. It found the old
# request and overwrote `x=2` with `x=1`.
#
# </details>

# %% [markdown] name="lease-explain" tags=["explain"]
# ### Let the storage decide
#
# Another check by the writer would not help, because a pause can occur right after any check. However, each write
# carries its fencing token. Once the storage has seen token 34, it can tell that 33 is *stale* and refuse the write.
# Shutting out an old writer in this way is called *fencing*.
#
# ![](fencing.svg)

# %% [markdown] name="refuse-late-writes-statement" tags=["exercise"]
# ### Exercise: refuse stale tokens (10 minutes)
#
# Write `accepts`, which the storage calls for every incoming token. Return `False` if the storage has ever seen a
# higher token, and `True` otherwise. `leases.Storage` then stores the value, if it was accepted, and sends the reply.
#
# - `token` is a positive integer. Tokens can arrive in any order and more than once.
# - Your storage may crash and restart, in which case it keeps only what is listed in `durable`.
# - The entry `"value": None` creates `self.value`, which starts as `None` and holds the writers' data. Keep this entry
#   and add whatever you need.

# %% name="refuse-late-writes-exercise" tags=["exercise"] points=5 learned="A storage server that compares fencing tokens needs no clock to protect new data from an old writer."
class FencedStorage(leases.Storage):
    """Refuses writes whose fencing token is stale."""

    ### BEGIN SOLUTION
    ### STUB durable = {"value": None}
    durable = {"value": None, "highest": 0}
    ### END SOLUTION

    def accepts(self, token):
        ### BEGIN SOLUTION
        self.highest = max(self.highest, token)
        return token == self.highest
        ### END SOLUTION


# %% [markdown] name="refuse-late-writes-hints" tags=["hints"]
# 1. Suppose that tokens 33, 34, 34, 33 and 33 arrive in that order. Write down the answer to each, along with the one
#    number that the storage must know at that moment. What happens if the storage restarts just before the last token?
# 2. The storage has to remember the highest token so far, in a separate attribute that survives a crash. A refused
#    token must not lower this number, and a restart must not reset it. An equal token is not too old, because a writer
#    may write several times during its lease.

# %% name="refuse-late-writes-mutant-never-remembers" tags=["mutant"] property="remember about the tokens" catalogue="T8"
class FencedStorage(leases.Storage):
    durable = {"value": None, "highest": 0}

    def accepts(self, token):
        return token >= self.highest


# %% name="refuse-late-writes-mutant-only-higher" tags=["mutant"] property="equal tokens"
class FencedStorage(leases.Storage):
    durable = {"value": None, "highest": 0}

    def accepts(self, token):
        if token <= self.highest:
            return False
        self.highest = token
        return True


# %% name="refuse-late-writes-mutant-last-token" tags=["mutant"] property="refused the first copy"
class FencedStorage(leases.Storage):
    durable = {"value": None, "highest": 0}

    def accepts(self, token):
        good = token >= self.highest
        self.highest = token
        return good


# %% name="refuse-late-writes-mutant-in-memory" tags=["mutant"] property="A restart keeps only" catalogue="T8"
class FencedStorage(leases.Storage):
    def on_start(self):
        self.highest = 0

    def accepts(self, token):
        if token < self.highest:
            return False
        self.highest = token
        return True


# %% name="refuse-late-writes-mutant-first-holder" tags=["mutant"] property="the newer lease"
class FencedStorage(leases.Storage):
    durable = {"value": None, "highest": 0}

    def accepts(self, token):
        self.highest = self.highest or token
        return token == self.highest


# %% name="refuse-late-writes-mutant-value-lost" tags=["mutant"] property="still list"
class FencedStorage(leases.Storage):
    durable = {"highest": 0}

    def accepts(self, token):
        if token < self.highest:
            return False
        self.highest = token
        return True


# %% name="refuse-late-writes-check" tags=["check"] points=4 title="Refuses stale tokens, even after a restart"
import dslab

dslab.judge_runs("refuse-late-writes", FencedStorage, dslab.leases.steps)

# %% name="refuse-late-writes-hidden" tags=["hidden"] points=1 title="Does so in runs you have not seen"
import builtins
import dslab

dslab.judge_runs("refuse-late-writes", FencedStorage, dslab.leases.steps, seeds=builtins.range(4200, 4210))

# %% [markdown] name="lease-own-task" tags=["play"]
# ### Try to get past your storage
#
# This chart uses your storage, which should refuse "c". Move *Pause* so that c1 wakes up just before c2 writes. Can you
# make the chart say "stored late"?

# %% name="lease-own" tags=["play"] fold="Chart: Your storage"
show_leases(leases.cases.paused, FencedStorage)

# %% [markdown] name="lease-search-task" tags=["explain"]
# <details><summary>Answer</summary>
#
# Try 7.5 seconds. c2 already holds the lock, but the storage has not yet seen token 34, so "c" is late even though no
# write is lost.
#
# </details>
#
# The lock service can help. It announces the next token to the storage and ends the old lease only after the storage
# has replied. Switch on *Announce tokens* in the chart above to see these messages as dashed arrows. The price is that
# the lock can't pass to another writer while the storage is down.
#
# The next cell tries every possible order of events, with one write per writer and at most one crash and restart. Such
# a search is called *model checking*. In the output, the "no check" row is for the storage that accepts everything. A
# step is one event, and a state is one situation that the search has reached.

# %% name="lease-search" tags=["experiment"]
print(late_writes.every_order(FencedStorage))

# %% [markdown] name="lease-drift-task" tags=["play"]
# ### A slow clock
#
# No clock runs at exactly the true speed; the difference is called *clock drift*. Below, nobody pauses, but c1's clock
# runs at only 70% of the true speed, so c1 uses its lease for too long.
#
# Watch "b" as you set *c1's clock* to 100% and back to 70%. Then switch on *Your storage*.

# %% name="lease-drift" tags=["play"] fold="Chart: A slow clock"
show_drift(leases.cases.drifting, FencedStorage)

# %% [markdown] name="lease-drift-search-task" tags=["explain"]
# The next cell makes c1's clock and the lock service's clock slow, exact or fast. It tries writing "c" at different
# moments and counts the runs that go wrong.

# %% name="lease-drift-search" tags=["experiment"]
print(late_writes.drifting_clocks(FencedStorage))

# %% [markdown] name="lease-result" tags=["reflect"]
# In both tables, your storage never loses a write, even though it never reads a clock. To prevent all late writes, it
# also needs tokens to be announced. The tables cover only small runs, but the notes below prove both results for every
# run.
#
# Finally, go back to the lab with two leaders. Change `cluster(ask_store=False)` to
# `cluster(ask_store=False, storage=FencedStorage)`, run the cell, and repeat both steps. This time `x=2` remains.

# %% [markdown] name="lease-summary" tags=["reflect"]
# ### In short
#
# A lease can end while its holder is paused, so the holder can't protect the data on its own. Each new lease therefore
# comes with a higher fencing token. The storage records on disk the highest token it has seen, and refuses lower ones.
# If the check and the write form a single step, writes take effect in the order of their leases, whatever the clocks
# do.

# %% [markdown] name="lease-notes" tags=["notes"]
# ### Notes: what fencing guarantees

# %% [markdown] name="lease-notes-trace" tags=["notes"]
# #### A worked run
#
# A lease is a lock that expires. Each lease carries a number, its fencing token, which is higher than the previous
# lease's. Labels such as R4 refer to the rules given below.
#
# ![](refused.svg)
#
# 1. c1 acquires a lease and pauses just before sending its write.
# 2. The lease ends, and c2 acquires the next one.
# 3. The storage accepts c2's write and remembers token 34.
# 4. c1 is unaware that it has paused. The storage refuses its write, because 33 is less than 34.

# %% [markdown] name="lease-notes-model" tags=["notes"]
# #### System model
#
# There is one lock service, one storage server, and any number of writers.
#
# - **M1.** The system is asynchronous: a process may pause for arbitrarily long, and clocks may run at any speed.
#   Messages may be lost, duplicated or reordered, but not altered or fabricated. Processes may crash and restart
#   (crash-recovery), but they follow the rules.
# - **M2.** The lock service's durable state survives a crash. A change to it is complete before any message is sent.
# - **M3.** The storage's record of tokens is in stable storage, so it survives a crash. A change to it is complete
#   before the write takes effect and before the storage replies.
#
# #### Definitions
#
# - A *lease* is a lock that the lock service may end after a fixed time without asking its holder. The service grants
#   the next lease only after the previous one has ended.
# - A *fencing token* is a number that increases with each lease. The holder sends it with every write so that the
#   storage can refuse stale ones.
# - A *stale token* is lower than some token that the storage has already seen. *Fencing* means refusing every write
#   that carries such a token.
# - An *epoch* is a number that increases with each new leader and serves as that leader's fencing token.
# - A *process pause* is a period during which a process takes no steps even though it has not crashed. The process then
#   resumes in its old state, without being told about the pause.
# - *Clock drift* is the difference between a clock's rate and the rate of true time.
# - *Model checking* tests a property in every reachable state of a model of a system. If the search is limited, for
#   example to one crash, it proves nothing about runs beyond its limits.
# - A *late write* is one that takes effect after its lease has ended. A write takes effect when the storage sets the
#   value.
# - A *lost write* is one that is overwritten by a write from an earlier lease.
#
# The last two terms are not standard, so explain them if you use them elsewhere.

# %% [markdown] name="lease-notes-limit" tags=["notes"]
# #### Why the storage has to help
#
# **Proposition 4.2.1.** Suppose that the storage accepts every write, and that a writer eventually gets to write even
# if the previous holder has crashed. Then some run contains a lost write, no matter how the writers check their leases.
#
# **Proof.** Consider a run in which c1 sends a write and crashes while the write is still in transit. Eventually c2
# acquires the lock, and its write takes effect. Since there is no bound on delays, we can let c1's write arrive only
# now. The storage accepts it, so c2's write is lost. ∎
#
# ![](delayed.svg)

# %% [markdown] name="lease-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/leases/protocol.py", "protocols/leases/theory.py"]
# #### Algorithm: Leases with fencing tokens
#
# **State.** Everything is initially empty or 0. We write $h$ for the highest token in `seen`, or 0 if there is none.
#
# | role | variable | holds | durable |
# |---|---|---|---|
# | writer | `number` | the number of its latest request | yes |
# | writer | `ticket`, `writing` | its token, and the write in progress | no |
# | lock service | `ticket`, `holder` | the latest token, and the writer that holds the lease | yes |
# | lock service | `waiting`, `asked` | a queue of writers, and each writer's latest request number | yes |
# | storage | `value`, `seen` | the value, and the tokens that it has received | yes |
#
# **Messages.** `Grant(ticket, ms)` answers `Acquire`, and `Outcome(accepted)` answers `Write(ticket, value)`. These
# four also carry the request's `number`. `Seen(ticket)` answers `Announce(ticket)`. We call the incoming message `m`.
# The rules for an event run in order, and "stop" skips the rest.
#
# **A writer opens a request to write a value and increments `number`.** It needs a lease first.
#
# - **R1.** If you have no `ticket`, send `Acquire`. Otherwise save `ticket` and the value in `writing`, and later send
#   them in a `Write`. When its `Outcome` arrives, clear `writing` and close the request.
#
# **The lock service receives `Acquire`.** It serves one writer at a time.
#
# - **R2.** If `m.number` is not greater than `asked[sender]`, the request is old, so stop. Otherwise record the number
#   there and append the sender to `waiting`.
# - **R3.** If there is a `holder` or nobody is waiting, stop. Otherwise remove the first writer from `waiting` and make
#   it the `holder`. Increase `ticket`, so that no two leases share a token. Send `Grant` to the holder and start the
#   lease timer.
#
# **A writer receives the first `Grant` for its open request.** It may now write.
#
# - **R4.** Set `ticket` to `m.ticket`. Start a timer that is shorter than the lease duration `m.ms`, and run R1.
#
# **A writer's timer expires, or its write is refused.** Its lease may be over.
#
# - **R5.** Forget `ticket`. A write already in progress continues.
#
# **The storage receives `Write` or `Announce`.** It shuts out earlier leases.
#
# - **R6.** Add `m.ticket` to `seen`. If `m` is a write and `m.ticket` is less than $h$, reply `Outcome(no)` and stop.
# - **R7.** For a write, set `value` to `m.value` and reply `Outcome(yes)`. R6 and this effect form one atomic step, so
#   that no higher token can arrive between them.
# - **R8.** For an announcement, reply `Seen(m.ticket)`.
#
# **The lease timer expires. After a restart, it runs afresh.** The lock service takes the lock back.
#
# - **R9.** If tokens are announced, first shut the holder out by repeatedly sending `Announce(ticket + 1)` to the
#   storage. Continue only when a `Seen` arrives with `m.ticket` greater than `ticket`.
# - **R10.** End the lease: clear `holder` and run R3.
#
# **Departures.** Chubby (§2.4) has no announcements, but its servers can check a token with the lock service. We omit
# lease renewal, lease release, and retries by writers.

# %% [markdown] name="lease-problem-arrivals" tags=["problem"]
# **Problem 1 (4 marks).** Writes with tokens 7, 7, 9, 8, 9 reach a new storage server in that order. Tokens are not
# announced. Which writes does it accept? Can any of these be late, and if so, how? What would go wrong if it accepted
# only tokens greater than $h$?
#
# <details><summary>Solution and marks</summary>
#
# - It accepts all of them except the write with token 8, which arrives when $h = 9$. **(1)**
# - Yes, any of them can be late. **(1)**
# - For example, lease 7 may have ended before the storage sees a higher token. **(1)**
# - Each lease would allow at most one write. No write would be lost, but the rightful holder would be
#   refused. **(1)**
#
# </details>

# %% name="lease-problem-arrivals-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    accepted=Value("a list of the accepted writes' tokens, in order", [7, 7, 9, 9],
                   "What is h when each write arrives?",
                   [([7, 9], "Is a token that equals h less than h?"),
                    ([7, 7, 9], "Does a refused write change h?")]),
    can_be_late=Value("whether an accepted write can be late: True or False", True,
                      "How does the storage find out that a lease has ended?"),
    with_strict_test=Value("the same list if a token had to exceed h", [7, 9],
                           "Which tokens are higher than every token before them?",
                           [([7, 9, 9], "What is h when the last write arrives?"),
                            ([9], "What is h on a new storage server?")]),
)

# %% [markdown] name="lease-notes-theorem" tags=["notes"]
# #### The theorems
#
# **Theorem 4.2.1 (No lost write).** Under M1 to M3 and R1 to R10, writes take effect in the order of their leases,
# whether or not tokens are announced.
#
# The idea is that each accepted write leaves its token behind at the storage. From then on, the storage refuses all
# lower tokens, and hence all writes from earlier leases.
#
# **Proof.** Suppose that a write with token $k_1$ takes effect, and that a write with token $k_2$ does so later.
#
# 1. $h$ never decreases: only R6 changes `seen`, by adding a token, and a crash leaves it intact (M3).
# 2. Just after the first write takes effect, $h \ge k_1$, because the storage has saved that write's token (R6, M3).
# 3. When the second write takes effect, $k_2 \ge h$. The storage sets the value only after the token has passed the
#    check (R6). Since the check and the effect are one atomic step (R7), $h$ has not changed in between.
# 4. By steps 1 to 3, $k_2 \ge h \ge k_1$ at that moment.
# 5. An earlier lease has a lower token, because only R3 changes the lock service's `ticket`, increasing it for each
#    lease, and a crash preserves it (M2). Each write carries its lease's token (R1, R4, M1). The second write therefore
#    belongs to the same lease as the first or to a later one. ∎
#
# ![](order.svg)
#
# **Theorem 4.2.2 (No late write).** Under M1 to M3 and R1 to R10, if tokens are announced, no write takes effect after
# its lease has ended.
#
# **Proof.** The lease with token $k$ is ended only by R10, after the storage has confirmed a higher token (R9, M2). By
# then the storage has saved that token (R6, R8, M3), so $h > k$, and by step 1 this remains true. By step 3, a write
# with token $k$ could take effect only if $k \ge h$. ∎
#
# ![](announce.svg)

# %% [markdown] name="lease-problem-counter" tags=["problem"]
# **Problem 2 (5 marks).** Each writer acquires a lease, reads a counter from the storage, and writes back that value
# plus 1. Only writes carry tokens, and M1 to M3 hold. The storage checks writes according to R6 and R7. Give a run in
# which two writes are accepted but the counter increases by only 1. Why does this not contradict Theorem 4.2.1? Repair
# the protocol without using R9, and show that your run can no longer occur.
#
# <details><summary>Solution and marks</summary>
#
# - c1 has token 33, reads 0, and pauses. Its lease ends, and c2 gets token 34 and reads 0. **(1)**
# - c1 writes 1, which is accepted because the storage has not seen 34. Then c2 writes 1. **(1)**
# - The writes took effect in the order of their leases. The theorem says nothing about reads. **(1)**
# - Have each read carry its token and raise $h$ in stable storage, in one atomic step. **(1)**
# - If c1's write takes effect before c2's read, c2 reads 1. Otherwise $h \ge 34$, and c1's write is refused. **(1)**
#
# Another repair also earns the last two marks: each write names the value that was read, and takes effect only if the
# counter still has that value.
#
# </details>

# %% name="lease-problem-counter-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    intro="Let c1 have token 33, and c2 token 34. We write r1 and w1 for c1's read and write, and r2 and w2 for c2's.",
    order=Value('the order in which the four reach the storage, like ["r2", "w2", "r1", "w1"]',
                ["r1", "r2", "w1", "w2"], "Which value must both writers read, and in which order do both writes pass?",
                [(["r1", "r2", "w2", "w1"], "What is h when c1's write arrives?"),
                 (["r1", "w1", "r2", "w2"], "Which value does c2 read in this run?")],
                also=[["r2", "r1", "w1", "w2"]]),
    repair=Choice("the repair", "A read carries its token and raises $h$, as a write does.", {
        "A read's token is checked against $h$, but does not raise it.":
            "What is h when each of the two reads arrives?",
        "A writer checks its lease again just before it writes.":
            "What if c1 pauses right after that check?",
        "A write is accepted only if its token is greater than $h$.":
            "Which of the two writes would this test refuse?"}),
)

# %% [markdown] name="lease-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Each row describes a run with one assumption or rule dropped. The first four test Theorem 4.2.1, so no token is
# announced, which means that they also lack R9 and violate Theorem 4.2.2 as well. c1 holds token 33 and tries to write
# "c".
#
# | without | what happens | first false line |
# |---|---|---|
# | M2 | A restart resets the counter, so c2 also gets 33. Equal tokens pass, so "c" overwrites c2's write. | step 5 |
# | M3 | The storage restarts after c2's write and forgets token 34. | step 1 |
# | R6 | The storage has seen token 34 but accepts 33. | step 3 |
# | R7 | "c" passes the check and waits for a slow disk. Meanwhile, c2's write takes effect. | step 3 |
# | R9 | The lease ends unannounced, and "c" then arrives before token 34. Theorem 4.2.1 still holds. | Theorem 4.2.2 |

# %% name="lease-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "M2",
    "c1 acquires token 33 and pauses. Without M2, the lock service restarts and forgets this grant. Then c2 "
    "acquires the lock and writes. Finally c1 wakes up, and its write is accepted.",
    Line("step 1", "The storage's highest token never decreases.", "true",
         "Only the lock service restarts. The storage keeps every token that it has seen."),
    Line("step 3", "A write takes effect only if its token is at least the highest seen.", "true",
         "Both writes carry the same token, so both pass the check correctly."),
    Line("step 5", "An earlier lease has a lower token.", "first",
         "c2 is also granted token 33, so the storage cannot tell the leases apart. Switch off M2 in the lab below "
         "to see this."),
    Line("Theorem 4.2.1", "Writes take effect in the order of their leases.", "later",
         "c1 does overwrite c2's write, but something was already wrong when c2 acquired the lock."),
)

# %% [markdown] name="lease-without-task" tags=["notes"]
# In the next lab, $h$ is the highest token in the storage's `seen` list. Switch off an assumption or rule, press play,
# and watch the first false line turn red. Switch it back on to see how the protocol survives the same faults.

# %% name="lease-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(leases.theory.PROOF, "M3")

# %% [markdown] name="lease-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# Fencing does not provide mutual exclusion among the writers. Two of them may still believe that they hold the lock,
# and both may send an email; only a resource that checks tokens is protected. Writes under the same lease carry the
# same token, so they may still be reordered or repeated. Nor do the theorems say that the value survives a crash: for
# that, it too must be in stable storage.
#
# Neither proof mentions a clock. For fenced writes, the lease duration matters only for liveness: a long lease keeps
# everybody waiting after a crash, whereas a short one may end before any write arrives.
#
# The situation is different if a holder answers reads from its own copy, because the storage never checks these reads.
# Writers wait until the lease has expired or been released, and by then the holder must have stopped trusting its copy.
# Safety now depends on bounded clock drift, and the holder must shorten its lease to allow for that drift. It times the
# lease from when it sent its request, because the grant may have been delayed. It checks the lease after reading, since
# the lease could expire during a pause between an earlier check and the read.
#
# #### In real systems
#
# Chubby, Google's lock service, calls its token a *sequencer*. For servers that cannot check a sequencer, Chubby can
# hold back a failed holder's lock for up to a minute. This wait helps in practice but is no guarantee, because a write
# may be delayed for even longer, as in Proposition 4.2.1.
#
# ![](wait.svg)
#
# In the HDFS file system, the servers that store the log keep the highest epoch on disk and refuse lower ones. With
# etcd or ZooKeeper, a lock's revision or transaction number can serve as the token. These services replicate their
# counter by consensus, so M2 still holds when a server fails. Raft's terms are also fencing tokens: followers reject a
# leader whose term is stale.

# %% [markdown] name="lease-problem-drift" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** The storage does not check tokens. A lease lasts 10 s, by an exact clock, from the moment the
# grant is sent. Every message takes 0.4 s. c1 sends its last write 8.4 s after the grant arrives, as measured by its
# own clock, which runs at $r$ times the true speed. For which values of $r$ does the write arrive in time? Name two
# other bounds on which your answer relies.
#
# <details><summary>Solution and marks</summary>
#
# - The write arrives $0.4 + 8.4/r + 0.4$ seconds after the grant was sent. **(1)**
# - This must be less than 10, so $r > 8.4/9.2 \approx 0.913$. **(1)**
# - The answer relies on a bound on message delay. **(1)**
# - It also relies on a bound on how long c1 and the storage can pause. **(1)**
#
# A bound on the drift of the lock service's clock also earns one of the last two marks.
#
# The "A slow clock" chart uses these numbers: "c" is late at 90% and in time at 95%.
#
# </details>

# %% [markdown] name="lease-problem-cache" tags=["problem"]
# **Problem 4 (4 marks).** A server sends a value with a 10 s lease and changes nothing for the next 10 s by its exact
# clock. Write pseudocode for a client that answers reads from its copy, one at a time. Each answer must have been the
# server's value at some moment during that read. The client's clock runs at no less than 0.9 times the true speed, even
# during pauses. Delays and pauses are unbounded, and nobody crashes. Show that your client is safe.
#
# <details><summary>Solution and marks</summary>
#
# ```text
# initially: copy := none; until := minus infinity
# read, one at a time:
#     v := copy
#     if clock() < until: return v
#     sent := clock()
#     ask the server and wait for the reply to this request
#     copy := its value; until := sent + 9 s
#     return copy
# ```
#
# - The client times the lease from when it sent its request, because the reply may be delayed arbitrarily. **(1)**
# - It uses the lease for at most 9 s by its own clock, which is at most 10 s of true time. **(1)**
# - It checks the lease on every read and, if the lease has ended, asks the server. Checking before reading the copy
#   also counts, since this copy cannot change in between. **(1)**
# - The server's 10 s begin after the request was sent, so a copy that passes the check was current at the time of that
#   check. A value fetched from the server was also current during the read. **(1)**
#
# </details>

# %% [markdown] name="lease-problem-chubby" tags=["problem"]
# **Problem 5 (4 marks).** Read §2.4 of Burrows's paper on Chubby. Which field of a sequencer is the fencing token? In
# what two ways can a server check a sequencer, and which of them corresponds to R6? Who chooses the length of the
# lock-delay, and why is it limited? Suppose that a server performs no checks. What must a holder wait for before
# releasing the lock normally, and why?
#
# <details><summary>Solution and marks</summary>
#
# - The lock generation number is the token. The sequencer also contains the lock's name and mode. **(1)**
# - A server checks it either against its Chubby cache or against the most recent sequencer that it has seen. The latter
#   is R6. **(1)**
# - The client chooses it. Without a limit, a faulty client could block the lock for arbitrarily long. **(1)**
# - It must wait until all its writes are confirmed. A normal release has no lock-delay, so a write still in transit
#   could overwrite the next holder's. **(1)**
#
# </details>

# %% [markdown] name="lease-problem-gateway" tags=["problem", "solution"]
# **Problem 6 (7 marks): A gateway for a storage server.** A team cannot modify its storage server, so it puts a gateway
# in front of it. The gateway keeps the highest token on disk, refuses lower ones, and forwards all other writes
# immediately. The system is asynchronous, and messages may be reordered. You may assume that nobody crashes, that no
# message is lost or duplicated, and that the storage replies after each write.
#
# (a) Define a fencing token.
#
# (b) Give a run in which a write overwrites one from a later lease.
#
# (c) Fencing requires more than checking every token. Which condition does this design violate?
#
# (d) Change only the gateway, and show that no such run is then possible.
#
# <details><summary>Solution and marks</summary>
#
# - (a) It is a number that increases with each lease and is sent with each write, so that stale ones are
#   refused. **(1)**
# - (b) c1's write with token 33 passes the gateway but is delayed before it reaches the storage. **(1)**
# - (b) c2's write with token 34 passes the gateway and takes effect. **(1)**
# - (b) Then c1's write arrives and overwrites it. **(1)**
# - (c) The check and the effect are no longer one atomic step. **(1)**
# - (d) Have the gateway check and forward the next write only after the storage has replied to the previous
#   one. **(1)**
# - (d) Writes then take effect in the order in which they were checked, and in that order the accepted tokens never
#   decrease. **(1)**
#
# A different change to the gateway alone earns both rows of (d) if it is justified. For example, the gateway may wait
# for all outstanding replies only before forwarding a write with a higher token. Waiting for a fixed time earns neither
# row.
#
# </details>

# %% [markdown] name="lease-next" tags=["reading"]
# ### Reading
#
# - Burrows, "The Chubby Lock Service for Loosely-Coupled Distributed Systems" (2006), §2.4.
# - Gray and Cheriton, "Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache Consistency" (1989).
# - Kleppmann, "How to do distributed locking" (2016), contains the example with tokens 33 and 34.
# - [The article about HBase's pauses](https://blog.cloudera.com/blog/2011/02/avoiding-full-gcs-in-hbase-with-memstore-local-allocation-buffers-part-1/).
