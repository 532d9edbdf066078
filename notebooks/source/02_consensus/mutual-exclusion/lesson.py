# %% [markdown] name="mutex-why" tags=["why"]
# ## Mutual exclusion and deadlock
#
# Citus spreads a database across many machines. In 2017, its engineers were working on updates that lock data on
# several of these machines. Two such updates can wait for each other forever, while each machine sees only an ordinary
# wait, so the engineers built a detector for this situation.
#
# Servers that share no memory need a lock built from messages. It must provide *mutual exclusion*: at most one server
# is in the critical section at a time. In this part you will build such a lock and see what happens when you add a
# second.

# %% name="mutex-setup"
from dslab import Lab, Prediction, at, show_without
from dslab.protocols import mutual_exclusion

# %% [markdown] name="mutex-explain-ask" tags=["explain"]
# ### Ask everybody
#
# One server could hand out the lock, or the servers could pass it around a ring. Ricart and Agrawala's algorithm needs
# no special server, and it sends no messages while nobody wants the lock.
#
# A server that wants the lock sends a `Request` to all the others and enters the critical section once it has a `Reply`
# from each of them. No server ever says no. Instead, if the sender has to wait, the receiver withholds its reply until
# it has left the critical section itself. This is called a *deferred reply*.
#
# ![](ask.svg)
#
# A request consists of a Lamport timestamp and the sender's name. Requests are compared by timestamp, with names
# breaking ties. If two servers want the lock, the one with the larger request gives way.

# %% [markdown] name="mutex-predict-task" tags=["predict"]
# ### A head start
#
# All clocks start at 0. n2 requests the lock 30 ms before n1 does, and n3 does not want it. Make your prediction, then
# press play.

# %% name="mutex-predict" tags=["predict"] fold=true
slow = [at(1, "delay_next", source="n2", target="n1", latency=60)]
Lab(mutual_exclusion.cluster(3, starts=(40, 10, None)), schedule=slow, start=35, until=200,
    predict=Prediction(**mutual_exclusion.questions.HEAD_START), title="n2 asks first")

# %% [markdown] name="mutex-break-task" tags=["play"]
# ### Break it
#
# In the next lab, n1 and n2 are about to request the lock. As before, n3 never wants it.
#
# 1. Click n3 and choose *Crash*.
# 2. Watch the run to the end. Two of the three servers are still up. Does either get the lock?

# %% name="mutex-break" tags=["play"] done=["did('crash', 'n3')", "did('crash', 'n3') then end"] fold=true targets=["n3", ""]
Lab(mutual_exclusion.cluster(3, starts=(10, 10, None)), start=5, until=200, title="n3 wants no lock")

# %% [markdown] name="defer-a-reply-statement" tags=["exercise"]
# <details><summary>Answer</summary>
#
# No. Both are waiting for n3's reply. They can't tell a crashed server from one that is in the critical section,
# because neither sends a reply.
#
# </details>
#
# ### Exercise: reply now or later (10 minutes)
#
# Return `True` if a server must defer its reply to a request, and `False` if it must reply at once. Names are compared
# as strings, so `"n1"` is smaller than `"n2"`.
#
# - `state` is `"wanted"` while the server is waiting for the lock, `"held"` while it holds the lock, and `"released"`
#   otherwise.
# - `mine` is the server's own most recent request, such as `(4, "n2")`. The timestamp is 0 if it has never made one.
# - `theirs` is the request that has just arrived.

# %% name="defer-a-reply-exercise" tags=["exercise"] points=5 learned="All servers order requests in the same way, so when two compete, exactly one gives way."
def should_defer(state, mine, theirs):
    """Whether the reply to their request has to wait."""
    ### BEGIN SOLUTION
    return state == "held" or (state == "wanted" and mine < theirs)
    ### END SOLUTION

# %% [markdown] name="defer-a-reply-hints" tags=["hints"]
# 1. Consider the three states one at a time. A deferred reply is sent only when the server leaves the critical section.
#    In which states is that still going to happen?
# 2. Two waiting servers call your function with the same two requests, but in opposite order. Exactly one of them must
#    defer, even if the timestamps are equal. Python compares pairs by their first elements and then by their second.

# %% name="defer-a-reply-mutant-only-holder" tags=["mutant"] property="if n3 replies too"
def should_defer(state, mine, theirs):
    return state == "held"

# %% name="defer-a-reply-mutant-never-gives-way" tags=["mutant"] property="if n1 defers too"
def should_defer(state, mine, theirs):
    return state != "released"

# %% name="defer-a-reply-mutant-no-state" tags=["mutant"] property="does not want the lock"
def should_defer(state, mine, theirs):
    return mine < theirs

# %% name="defer-a-reply-mutant-holder-replies" tags=["mutant"] property="all other replies"
def should_defer(state, mine, theirs):
    return state == "wanted" and mine < theirs

# %% name="defer-a-reply-mutant-tie-replies" tags=["mutant"] property="both enter"
def should_defer(state, mine, theirs):
    return state == "held" or (state == "wanted" and mine[0] < theirs[0])

# %% name="defer-a-reply-mutant-tie-defers" tags=["mutant"] property="neither enters"
def should_defer(state, mine, theirs):
    return state == "held" or (state == "wanted" and mine[0] <= theirs[0])

# %% name="defer-a-reply-mutant-larger-wins" tags=["mutant"] property="if n3 replies too"
def should_defer(state, mine, theirs):
    return state == "held" or (state == "wanted" and mine > theirs)

# %% name="defer-a-reply-mutant-name-without-tie" tags=["mutant"] property="if n1 defers too"
def should_defer(state, mine, theirs):
    return state == "held" or (state == "wanted" and (mine[0] < theirs[0] or mine[1] < theirs[1]))

# %% name="defer-a-reply-mutant-old-request" tags=["mutant"] property="old request"
def should_defer(state, mine, theirs):
    return mine[0] > 0 and mine < theirs

# %% name="defer-a-reply-check" tags=["check"] points=3 title="Defers exactly the requests that must wait"
import dslab

dslab.judge_generated("defer-a-reply", should_defer, dslab.mutual_exclusion.steps.SPECIFICATION,
                      first=dslab.mutual_exclusion.steps.DEFER,
                      right="Of two rivals, exactly one gives way.", minutes=10)

# %% name="defer-a-reply-hidden" tags=["hidden"] points=2 title="Does the same for other requests"
import dslab

dslab.judge_generated("defer-a-reply", should_defer, dslab.mutual_exclusion.steps.SPECIFICATION, seed=2701)

# %% [markdown] name="mutex-own-task" tags=["play"]
# Three servers now use your function, and each wants the lock twice. Press play and watch the deferred replies pass the
# lock on.

# %% name="mutex-own" tags=["play"] fold=true
Lab(mutual_exclusion.steps.deferring(should_defer), until=700, title="Your lock")

# %% [markdown] name="mutex-two-locks-task" tags=["play"]
# ### Two locks
#
# Two bank accounts are protected by locks A and B. To transfer money, n1 acquires A and then B, whereas n2 acquires B
# and then A. Each holds on to its first lock while requesting the second.
#
# Press play and see in the lab's table whose reply each server is missing. Would they finish with `"AB"` in place of
# `"BA"`?

# %% name="mutex-two-locks" tags=["play"] done=["violated()"] targets=["*Play*"]
Lab(mutual_exclusion.cluster(3, starts=(10, 10, None), orders=("AB", "BA")), start=15, until=250, tab="Waiting",
    title="Two locks")

# %% [markdown] name="mutex-explain-deadlock" tags=["explain"]
# Both locks work correctly and nothing crashes, yet the run ends with n1 waiting for n2 and n2 waiting for n1. This is
# a *deadlock*. Drawing an arrow for each such wait produces the *wait-for graph*, in which the deadlock appears as a
# cycle.
#
# ![](cycle.svg)
#
# If both request A first, the loser holds nothing while it waits. The winner acquires B and finishes, and then the
# loser follows.

# %% [markdown] name="mutex-one-order-task" tags=["play"]
# Here are the two transfers again, but now both acquire A first, and the servers use your function. Press play and see
# whether both finish.

# %% name="mutex-one-order" tags=["play"] fold=true
Lab(mutual_exclusion.steps.deferring(should_defer, turns=1, starts=(10, 10, None), orders=("AB", "AB")), until=250,
    tab="Waiting", title="Your locks in one order")

# %% [markdown] name="mutex-summary" tags=["reflect"]
# ### In short
#
# In the Ricart–Agrawala algorithm, a server enters once all the others have replied to its request. A server defers its
# reply while it holds the lock or is waiting with a smaller request. As a result, at most one server holds the lock,
# and each entry costs two messages for every other server. With a single lock, every request succeeds provided that
# holders leave, no server crashes, and no message is lost. With several locks, servers can wait for one another in a
# cycle. Acquiring the locks in a common order prevents this deadlock.

# %% [markdown] name="mutex-notes" tags=["notes"]
# ### Notes: locks built from messages

# %% [markdown] name="mutex-notes-trace" tags=["notes"]
# #### A worked run
#
# A server enters its critical section once all the others have replied to its request, which consists of a Lamport
# timestamp and a name. Labels such as R1 refer to the rules given below.
#
# ![](deferred.svg)
#
# 1. Both requests have timestamp 1. The names break the tie, so (1, n1) is smaller.
# 2. n1 therefore defers (withholds) its reply, whereas n2 and the idle n3 reply at once.
# 3. n1 now has both replies and enters.
# 4. On leaving, n1 sends the deferred reply, which lets n2 enter.
#
# Once a server has replied to a request, it must not make a smaller one. That is why every message advances the
# receiver's clock (R2).
#
# ![](own-clock.svg)

# %% [markdown] name="mutex-notes-model" tags=["notes"]
# #### System model
#
# - **M1.** There is a fixed set of $n \ge 2$ servers with distinct names. They follow the rules and never crash.
# - **M2.** The system is asynchronous. Messages arrive exactly once and unaltered, but in any order.
# - **M3.** There are finitely many locks, which servers acquire one at a time and in a common order. A server that has
#   all the locks it needs eventually releases them all.
#
# #### Definitions
#
# - *Distributed mutual exclusion* is the problem of granting a lock by passing messages. There must be at most one
#   holder at a time (safety), and every request must eventually be granted (liveness).
# - A lock has the *ordering property* if, whenever one request happened before another, it is granted first.
# - *Starvation* means that a request is never granted while others keep succeeding.
# - A *deferred reply* is a permission that a server withholds until it releases the lock.
# - The *client delay* is the time from request to entry when nobody else holds or wants the lock.
# - The *synchronisation delay* is the time from one server's exit to the entry of the only waiting server. It limits
#   throughput, because the lock is unused during this time.
# - A *deadlock* is a state in which each member of a group is waiting for another member, so that none can proceed.
# - A *wait-for graph* has an edge from $p$ to $q$ whenever $p$ cannot proceed until $q$ releases a lock.
# - A *phantom deadlock* is a cycle of waiting processes that a detector reports but that does not actually exist.

# %% [markdown] name="mutex-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/mutual_exclusion/protocol.py"]
# #### Algorithm: Ricart–Agrawala
#
# **State.** All state is volatile. The rules describe a single lock. If there are several, messages and deferred
# requests name their lock, and each lock has its own `state` and `mine`.
#
# | variable | meaning | initially |
# |---|---|---|
# | `clock` | the Lamport clock | 0 |
# | `state` | released, wanted or held | released |
# | `mine` | the timestamp of your latest request | none |
# | `awaited` | the servers that have yet to reply | empty |
# | `deferred` | the requests that you have not answered | empty |
#
# **Messages.** `Request(t)` and `Reply(t)` carry the sender's `clock`. Requests are compared as (timestamp, name)
# pairs, timestamp first. The rules for an event run in order, as one atomic step.
#
# **You want the lock, and `state` is released.**
#
# - **R1.** Increment `clock` and copy it to `mine`. Set `state` to wanted and `awaited` to all other servers, and send
#   them `Request(mine)`.
#
# **Any message with timestamp t arrives.**
#
# - **R2.** Set `clock` to max(`clock`, t) + 1.
#
# **`Request` arrives.**
#
# - **R3.** Add the request to `deferred` if `state` is held, or if `state` is wanted and your own request is smaller.
# - **R4.** If R3 did not defer the request, send `Reply`.
#
# **`Reply` arrives, and `state` is wanted.**
#
# - **R5.** Remove the sender from `awaited`. If that set is now empty, set `state` to held and enter.
#
# **You leave the critical section.**
#
# - **R6.** Set `state` to released. Send `Reply` for every request in `deferred`, then empty it.
#
# **Departures.** This is the textbook version of the 1981 algorithm, with three states and a Lamport clock. In our
# version, sending a reply does not advance the clock. Some texts assume that links preserve message order, but our
# proofs do not need this.

# %% [markdown] name="mutex-problem-trace" tags=["problem"]
# **Problem 1 (5 marks).** Four servers run Ricart–Agrawala. While n4 holds the lock, the others make the concurrent
# requests (9, n1), (7, n2) and (7, n3), all of which arrive before n4 leaves. Which requests does each server defer? In
# what order do the three enter, and how many messages do their entries cost? If a message takes 10 ms and each holder
# stays for 40 ms, how long after n4's exit does the last one enter? Assume that only deferred replies are outstanding
# when n4 leaves.
#
# <details><summary>Solution and marks</summary>
#
# - n4 holds the lock, so it defers all three. **(1)**
# - n2 defers n1's and n3's requests, n3 defers n1's, and n1 defers none. **(1)**
# - They enter in the order n2, n3, n1. **(1)**
# - Each entry costs three requests and three replies, for a total of 18 messages. **(1)**
# - Three synchronisation delays and two critical sections take 3 × 10 + 2 × 40 = 110 ms. **(1)**
#
# </details>

# %% name="mutex-problem-trace-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    deferred=Value("how many requests n1, n2, n3 and n4 defer, as a list", [0, 2, 1, 3],
                   "For each server, which of the other requests must wait under R3?",
                   [([2, 0, 1, 3], "Does a waiting server defer the smaller requests or the larger ones?"),
                    ([0, 1, 1, 3], "What decides between two requests with the same timestamp?")]),
    order=Value("the names of the three in order of entry, as a list", ["n2", "n3", "n1"],
                "Which server has all its replies once n4 has left?",
                [(["n1", "n2", "n3"], "Which is compared first, the timestamp or the name?")]),
    messages=Value("the messages for the three entries", 18, "Which messages does one entry need?",
                   [(6, "Is that for one entry or for all three?"),
                    (27, "Does leaving need any message besides the deferred replies?")]),
    last_entry=Value("the time from n4's exit to the last entry, in ms", 110,
                     "How many handovers and critical sections come before that entry?",
                     [(150, "Does the last server's own stay count?"),
                      (140, "How many messages, one after another, does a handover take?")]),
)

# %% [markdown] name="mutex-notes-theorem" tags=["notes"]
# #### Safety, ordering and liveness
#
# **Lemma 2.7.1 (Smaller requests first).** Let $a < b$ be requests by different servers $p$ and $q$ for the same lock.
# Then $q$ enters for $b$ only after $p$ has entered and left for $a$.
#
# The idea is that $q$ needs a reply from $p$, and once $p$ has seen $b$, it cannot make a smaller request.
#
# **Proof.** Suppose that $q$ enters for $b$.
#
# 1. Before it enters, $q$ needs a reply from $p$ (R5). This reply answers $b$ rather than an earlier request, because
#    $p$ answers each request only once and $q$ has already consumed the earlier replies (R4, R6, M2).
# 2. Receiving $b$ raises $p$'s clock above the timestamp of $b$ (R2). The clock never decreases (R1, R2, M1), so all of
#    $p$'s later requests are larger than $b$. Since $a$ is smaller, $p$ must have made $a$ before it received $b$.
# 3. When $b$ arrived, $p$ may already have entered and left for $a$. If not, $p$ either held the lock or was waiting
#    with the smaller request, so it deferred $b$ (R3) and replied only on leaving (R6).
# 4. In either case, $p$ left before it replied, and thus before $q$ entered. ∎
#
# ![](smaller.svg)
#
# **Theorem 2.7.1 (Safety and ordering).** At most one server holds a lock at a time, and the lock has the ordering
# property.
#
# **Proof.** Names are distinct (M1), so of any two requests by different servers, one is smaller. By Lemma 2.7.1, the
# server with the smaller request leaves before the other enters. If one request happened before another, it has a lower
# timestamp, because the clocks are Lamport clocks (R1, R2). By the lemma, the earlier request is therefore granted
# first. The same holds for two requests by one server, since it asks again only after releasing the lock (R1). ∎
#
# **Lemma 2.7.2 (No deadlock).** The wait-for graph never has a cycle.
#
# **Proof.** Here the edges are the deferred requests. In a cycle, every server $p$ is waiting because the next server,
# $q$, has deferred $p$'s request. There are two possible reasons (R3): either $q$ wants the same lock and has a smaller
# request, or $q$ holds that lock. A holder can be waiting only for a lock that comes later in the common order (M3).
# Each edge thus leads either to a later lock or to a smaller request for the same lock, and such a path never returns
# to its starting point. ∎
#
# **Theorem 2.7.2 (Liveness).** Every request is eventually granted.
#
# **Proof.** Suppose not.
#
# 5. Take the last lock in the common order for which some request is never granted, and let $b$ be the smallest such
#    request for this lock.
# 6. Every other server receives $b$ (M1, M2) and replies at once (R4), unless it holds this lock or is waiting for it
#    with a smaller request (R3).
# 7. By the choice in step 5, all smaller requests for this lock are granted, as are all requests for later locks. Hence
#    a server that defers $b$ acquires all the locks it needs. It then releases them (M3) and replies (R6).
# 8. All replies arrive (M2), so $b$ is granted (R5), which is a contradiction. ∎
#
# ![](order.svg)

# %% [markdown] name="mutex-notes-without" tags=["notes"]
# #### Drop an assumption
#
# In each run, n1 and n2 make requests, but n3 does not.
#
# | without | what happens | first false line |
# |---|---|---|
# | M1 | n3 crashes, and the other two wait forever. | Theorem 2.7.2 |
# | M2 | A reply to n1 is lost, and n2 waits behind n1. | Theorem 2.7.2 |
# | M3 | n1 and n2 acquire two locks in opposite orders. | Lemma 2.7.2 |
# | R2 | Clocks ignore messages. n1 replies to (1, n2) and then sends request (1, n1). Both enter. | Lemma 2.7.1 |
# | R3 | Names do not break ties, so both reply and both enter. | Lemma 2.7.1 |
# | R5 | A majority suffices. n3 replies to both, and both enter. | step 1 |

# %% name="mutex-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "R5",
    "Without R5, a server enters once a majority, counting itself, agrees. n1 and n2 make the requests (1, n1) and "
    "(1, n2) at the same time, and n3 is idle.",
    Line("step 1", "The server with the larger request enters only after its rival has replied.", "first",
         "n3's reply gives n2 a majority, so n2 enters without n1's. Switch off R5 in the lab below to see this."),
    Line("step 3", "The server with the smaller request withholds its reply until it has left.", "true",
         "n1 still defers n2's request (R3), but that no longer stops n2."),
    Line("Theorem 2.7.1", "At most one server holds the lock at a time.", "later",
         "Both servers do enter, but the theorem rests on a step that has already failed."),
    Line("step 8", "A request whose replies all arrive is granted.", "unjustified",
         "The step cites R5, but a server that needs fewer replies still enters."),
)

# %% [markdown] name="mutex-without-task" tags=["notes"]
# Switch off an assumption or rule, press play, and watch the first false line of the proof turn red. Switch it back on
# to see both servers get their turn.

# %% name="mutex-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(mutual_exclusion.theory.PROOF, "R2")

# %% [markdown] name="mutex-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# Concurrent requests need not be granted in real-time order, because a later request can have a lower timestamp.
# Happened-before takes into account only messages that carry the clock, so a telephone call between two users does not
# order their requests.
#
# Lost messages and permanent crashes do not violate safety, because a missing reply never lets anybody enter. However,
# a single loss or crash can block everybody, since each entry requires all the replies. Treating a timeout as a reply
# is unsafe, because the silent server may be holding the lock.
#
# #### Four other algorithms
#
# In each example, n1 holds the lock and n2 wants it.
#
# With a *central lock*, a server sends a request to a *coordinator*, waits for a grant, and later sends a release. The
# coordinator grants one request at a time and queues the others in order of arrival, so n2's request waits at the
# coordinator. When n1 leaves, its release travels to the coordinator, and then a grant travels to n2. Handing over the
# lock thus takes two message latencies, whereas a deferred reply takes only one.
#
# Because every entry involves the coordinator, it is both a bottleneck and a single point of failure. A new coordinator
# must first find out who holds the lock, or it might grant the lock a second time.
#
# In a *token ring*, a single message, the *token*, is passed from each server to the next. A server enters only while
# it holds the token, and passes it on after at most one entry. If n2 follows n1 in the ring, the token reaches n2 in
# one message, but if n2 comes just before n1, it takes $n - 1$ messages. Since no server knows what the others want,
# the token circulates even when nobody wants the lock. A crash breaks the ring and may lose the token. Creating a new
# token is unsafe if the old one was merely delayed, since two servers could then enter.
#
# ![](others.svg)
#
# *Lamport's algorithm* requires links that preserve message order. A server sends its timestamped request to all the
# others, which acknowledge it, and every server queues all requests by (timestamp, name). A server enters once its
# request is at the head of its own queue and it has received a later timestamp from every other server. On ordered
# links, no smaller request can then be in transit. On leaving, the server tells everybody to remove its request.
#
# In our example, n1 sends n2 two messages: an acknowledgement at once, and a release on leaving. In between, n2 waits
# because n1's request is at the head of its queue. Ricart–Agrawala is cheaper because one deferred reply does the work
# of both messages.
#
# In *Maekawa's algorithm*, a server asks only its *voting set*, which includes the server itself, and needs every
# member's vote. A member votes for one request and queues any others until it receives a release. Because any two sets
# overlap, n2 needs the vote of some member that has voted for n1, and must wait until n1 leaves.
#
# For example, arrange nine servers in a square grid and let each ask its own row and column. These sets of five overlap
# because every row crosses every column. A grid yields sets of size $k = 2\sqrt{n} - 1$, and the best constructions
# achieve about $\sqrt{n}$. This basic version can deadlock: if two sets share two members, one may vote for n1 and the
# other for n2.
#
# ![](grid.svg)
#
# All five algorithms are safe in our model, provided that Lamport's has ordered links, and all but Maekawa's grant
# every request. The table measures delays in message latencies.
#
# | algorithm | messages per entry and exit | client delay | synchronisation delay | ordering | blocked by a crash of |
# |---|---|---|---|---|---|
# | central lock | $3$ | $2$ | $2$ | no | coordinator, holder or queued server |
# | token ring | $1$ to unbounded | $0$ to $n$ | $1$ to $n-1$ | no | anybody |
# | Lamport | $3(n-1)$ | $2$ | $1$ | yes | anybody |
# | Ricart–Agrawala | $2(n-1)$ | $2$ | $1$ | yes | anybody |
# | Maekawa | about $3k$ | $2$ | $2$ | no | a voter, or a rival holding its vote |

# %% [markdown] name="mutex-notes-deadlock" tags=["notes"]
# #### Detecting deadlock
#
# If servers do not acquire their locks in a common order, deadlocks can occur and must be detected. Assume that a
# waiter needs everything it is waiting for. Then a deadlock exists exactly when the wait-for graph has a cycle, so a
# detector searches for cycles.
#
# In databases, locks are held by *transactions*, groups of operations that are treated as a unit. To *abort* a
# transaction is to undo its work and release its locks. Aborting one transaction in a cycle, such as the youngest,
# frees its locks and so breaks the cycle. Aborting after a timeout requires no detector, but it also affects
# transactions that are merely slow.
#
# Each server knows only the edges for its own locks, so it may be that no server sees the whole cycle. In
# *central detection*, all servers report their edges to one detector, which merges them into a single graph. Because
# the reports describe different moments, the detector can find a phantom deadlock.
#
# Suppose that transaction T is waiting for transaction U at n1. U then releases that lock and asks n2 for another,
# which T holds. If n2's report arrives before n1's report that the first edge is gone, the detector sees a cycle.
#
# ![](phantom.svg)
#
# In this run, U requests a lock after releasing one. The transactions in part 3.5 use *two-phase locking*, which
# forbids this, so a transaction that has released a lock never waits again. A phantom deadlock then requires an abort,
# as when T gives up waiting after a timeout.
#
# *Edge chasing*, as in the Chandy–Misra–Haas algorithm, needs no central detector. A waiting transaction sends a
# *probe* (initiator, sender, receiver) along each of its edges. If the receiver is also waiting, it forwards the probe
# along its own edges, once per search. Otherwise it is not part of any cycle, so it discards the probe.
#
# For example, suppose that T and U are waiting for each other. T starts a search by sending (T, T, U) to U. Since U is
# waiting for T, it sends (T, U, T). The probe has returned to its initiator, so it has followed a cycle, although an
# abort may have broken that cycle in the meantime.
#
# #### Preventing deadlock
#
# A common *lock order* rules out cycles (Lemma 2.7.2), but a program must know early enough which locks it needs. A
# transaction often discovers its next lock only from the data it reads, so two other schemes order the transactions
# instead of the locks. Each transaction is given a unique timestamp when it starts, and a lower timestamp means an
# older transaction. When one transaction requests a lock that another holds, their ages determine what happens.
#
# | scheme | requester is older than holder | requester is younger |
# |---|---|---|
# | *wait-die* | requester waits | requester aborts (dies) |
# | *wound-wait* | holder aborts (is wounded) | requester waits |
#
# For example, suppose that the older T holds lock A, the younger U holds lock B, and each will need the other's lock. T
# asks first. Under wait-die, T waits, and U aborts when it requests A. Under wound-wait, U is aborted as soon as T
# asks. Either way, T acquires B and can finish.
#
# Under wait-die, every edge leads to a younger transaction, so no path can return to its starting point. Under
# wound-wait, edges lead to older transactions, with the same result. To maintain this, the rule is reapplied whenever a
# lock changes hands. There is one exception: a holder that is already committing (making its work final) is not
# wounded. Such a holder needs no more locks, so it is not part of any cycle.
#
# To avoid starvation, an aborted transaction restarts with its original timestamp. As older transactions finish, it
# becomes the oldest, and neither scheme aborts the oldest. The drawback of both schemes is that they may abort a
# transaction even though no deadlock would have formed.

# %% [markdown] name="mutex-problem-deadlock" tags=["problem"]
# **Problem 2 (5 marks).** Transactions T, U and V have timestamps 1, 2 and 3, and hold locks A, B and C respectively,
# on three servers. Now T requests B, then U requests C, and then V requests A. Give the wait-for graph and the probes
# in a search started by V. What happens instead under wait-die, and under wound-wait? Why does a restarted transaction
# keep its timestamp?
#
# <details><summary>Solution and marks</summary>
#
# - The graph is the cycle T → U → V → T. Each server sees only one edge. **(1)**
# - The probes are (V, V, T), (V, T, U) and (V, U, V). The last one returns to V, revealing the deadlock. **(1)**
# - Under wait-die, T and U wait for younger holders, and V dies. U acquires C and finishes, and then T
#   finishes. **(1)**
# - Under wound-wait, T wounds U and acquires B before U requests C. V waits for the older T. **(1)**
# - With a new timestamp, it would be the youngest again and could be aborted every time, which is starvation. **(1)**
#
# </details>

# %% name="mutex-problem-deadlock-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    waits_for=Value("whom T, U and V wait for, as a list", ["U", "V", "T"], "Who holds the lock that each requests?",
                    [(["V", "T", "U"], "Does an edge start at the waiter or at the holder?")]),
    probes=Value('the probes in order, as a list; write (X, Y, Z) as "XYZ"', ["VVT", "VTU", "VUV"],
                 "Who is the initiator, the sender and the receiver of each probe?",
                 [(["VVT", "TTU", "UUV"], "Does forwarding a probe change its initiator?"),
                  (["VVT", "VTU"], "How does V learn of the cycle?")],
                 also=[[("V", "V", "T"), ("V", "T", "U"), ("V", "U", "V")]]),
    wait_die=Choice("who aborts first under wait-die", "V",
                    dict.fromkeys("TU", "Is that transaction older or younger than the holder that it asks?")),
    wound_wait=Choice("who aborts first under wound-wait", "U",
                      {"T": "Does either scheme abort the oldest transaction?",
                       "V": "What happens at the very first request?"}),
)

# %% [markdown] name="mutex-notes-real" tags=["notes"]
# #### In real systems
#
# Google's Chubby is a central lock whose coordinator is replicated using Paxos, so that a single crash does not stop
# the service. Part 4.2 shows what to do when the holder of such a lock fails. Among databases, Citus lets deadlocks
# happen and detects them in a merged graph, whereas Spanner prevents them with wound-wait.

# %% [markdown] name="mutex-problem-central" tags=["problem"]
# #### More problems
#
# **Problem 3 (5 marks).** Write pseudocode for the coordinator of a central lock and for a server in a token ring.
# Assume M1 to M3 and a single lock. Which algorithm needs fewer messages when everybody always wants the lock, and
# which when requests are rare?
#
# <details><summary>Solution and marks</summary>
#
# ```text
# coordinator: holder = nobody, queue = empty
# on Request from p:
#     if holder is nobody: holder = p; send Grant to p
#     else: append p to queue
# on Release:
#     if queue is empty: holder = nobody
#     else: holder = remove first of queue; send Grant to holder
#
# ring server: wanted = false; exactly one server starts with Token
# to ask: wanted = true
# on Token:
#     if wanted: enter
#     else: send Token to next
# on leaving: wanted = false; send Token to next
# ```
#
# - The coordinator grants the lock if it is free, and otherwise queues the request. **(1)**
# - A release either passes the lock to the oldest queued request or frees it. **(1)**
# - The ring has exactly one token, and a server enters only while holding it. **(1)**
# - A server passes the token on when it leaves, or at once if it does not want the lock. **(1)**
# - A busy ring needs one message per entry rather than three. When requests are rare, the central lock wins, because
#   the token keeps circulating. **(1)**
#
# </details>

# %% [markdown] name="mutex-problem-paper" tags=["problem"]
# **Problem 4 (4 marks).** Read "Ordering the Events Totally" in Lamport's 1978 paper. Which of his conditions I to III
# can a central lock violate, and how? Then show that his own algorithm is unsafe if links reorder messages. Why is
# Ricart–Agrawala safe on such links?
#
# <details><summary>Solution and marks</summary>
#
# - It can violate II, the ordering property: n1 makes a request and then tells n2, whose own request reaches the
#   coordinator first. **(1)**
# - Let two servers make requests with timestamp 1. n1 acknowledges n2's request, and the acknowledgement overtakes n1's
#   own request. n2 knows of no smaller request, so it enters. **(1)**
# - n2 then receives (1, n1) and acknowledges it. That request is first in n1's queue, so n1 enters too. **(1)**
# - In Ricart–Agrawala, n1 defers its reply, so nothing can overtake its request and let n2 enter. **(1)**
#
# </details>

# %% [markdown] name="mutex-problem-voting" tags=["problem"]
# **Problem 5 (4 marks).** In Maekawa's algorithm, n1 has the voting set {n1, n2}, n2 has {n2, n3}, and n3 has {n3, n1}.
# Prove safety, and give a run that deadlocks. Each set is a majority, so why is it unsafe to enter on a majority of
# replies in Ricart–Agrawala? Name one advantage of Maekawa's algorithm in a large group.
#
# <details><summary>Solution and marks</summary>
#
# - Two holders would both have the vote of a common member, but that member votes again only after a release. **(1)**
# - All three ask at once, and each votes for itself. Then n1 waits for n2, n2 for n3, and n3 for n1. **(1)**
# - A reply is not exclusive: an idle server replies to every requester, so the overlap excludes nobody. **(1)**
# - Its message count grows with $\sqrt{n}$ rather than $n$. Alternatively, a request needs no reply from a crashed
#   server outside its set. **(1)**
#
# </details>

# %% [markdown] name="mutex-problem-holder" tags=["problem"]
# **Problem 6 (3 marks).** A programmer shortens R3: "Defer if `state` is not released and your own request is smaller."
# A reviewer objects that a holder would now reply to a smaller request. Who is right under M1 to M3?
#
# <details><summary>Solution and marks</summary>
#
# - The two rules differ only when a holder receives a smaller request. Consider the first time this happens. Up to
#   then, Lemma 2.7.1 applies. **(1)**
# - By that lemma, the sender has already entered and left for this request. **(1)**
# - The holder has therefore already answered the request, which cannot arrive again (M2). This case never arises, so
#   the programmer is right. **(1)**
#
# </details>

# %% [markdown] name="mutex-problem-printer" tags=["problem", "solution"]
# **Problem 7 (5 marks): A shared printer.** Servers n1, n2 and n3 use the Ricart–Agrawala algorithm to control access
# to a printer. After a crash, a server restarts in the released state, with its Lamport clock at 0. No message is lost
# or duplicated.
#
# (a) When does a server defer its reply?
#
# (b) Give a run with one restart in which two servers print at the same time.
#
# (c) Propose a change that prevents your run, and explain why it works.
#
# <details><summary>Solution and marks</summary>
#
# - (a) It defers while it holds the lock, or wants it and has the smaller (timestamp, name) pair. **(1)**
# - (b) n2 sends request (1, n2). n1 replies, but the request to n3 is delayed. **(1)**
# - (b) n1 restarts and sends request (1, n1). n2 is still waiting, so it replies to this smaller request. **(1)**
# - (b) The idle n3 replies to both, and both print. **(1)**
# - (c) Write the clock to stable storage before sending. n1's new request is then the larger one, so n2 defers
#   it. **(1)**
#
# Any other valid run, such as one in which an old reply is counted towards a new request, earns all rows of (b). The
# proposed change must match that run.
#
# </details>

# %% [markdown] name="mutex-reading" tags=["reading"]
# ### Reading
#
# - Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System" (1978), "Ordering the Events Totally".
# - Ricart and Agrawala, ["An Optimal Algorithm for Mutual Exclusion in Computer
#   Networks"](https://doi.org/10.1145/358527.358537) (1981).
# - Maekawa, ["A √N Algorithm for Mutual Exclusion in Decentralized Systems"](https://doi.org/10.1145/214438.214445)
#   (1985), on voting sets.
# - Chandy, Misra and Haas, ["Distributed Deadlock Detection"](https://doi.org/10.1145/357360.357365) (1983), on edge
#   chasing.
# - Rosenkrantz, Stearns and Lewis, ["System Level Concurrency Control for Distributed Database
#   Systems"](https://doi.org/10.1145/320251.320260) (1978), on wait-die and wound-wait.
# - Slot, ["Databases and Distributed Deadlocks: A
#   FAQ"](https://www.citusdata.com/blog/2017/08/31/databases-and-distributed-deadlocks-a-faq/) (2017).
