# %% [markdown] name="histories-why" tags=["why"]
# ## Linearizability: stale reads
#
# In 2014, Kyle Kingsbury [tested the etcd database](https://aphyr.com/posts/316-call-me-maybe-etcd-and-consul) by
# cutting its network in two. A leader that was cut off kept answering reads from its own data, while the others had
# elected a new leader and overwritten the value. Every server was running, yet a client received a value that had
# already been replaced. This is called a *stale read*.
#
# In this part you will learn to tell which answers a store is allowed to give.

# %% name="histories-setup"
from dslab import HistoryChart, Lab, Prediction, Staging, at, linearizable, puzzle, show_without
from dslab.lessons.histories import theory
from dslab.protocols import local_reads

# %% [markdown] name="histories-lag-task" tags=["play"]
# ### Make a client read an old value
#
# When several servers keep the same data, each is called a *replica*. Below, the leader n1 acknowledges each write at
# once and sends it to its followers n2 and n3. The followers also poll n1 regularly for writes that they have missed.
# Each replica answers reads from its own data. Many databases work this way.
#
# ![](system.svg)
#
# c1 changes x from 0 to 1. Once c1 has its reply, c2 reads x at n3. Press play and watch c2's lane for its
# reply. Then increase `delay`, run the cell and play again, until c2 gets 0.

# %% name="histories-lag" tags=["play"] done=["answered('x' where client == 'c2')", "answered('x' where client == 'c2' and result == '0')"] targets=["*Play*", ""]
delay = 10  # ms that a message from n1 to n3 takes

Lab(local_reads.cluster(3, latency=10, poll_every=500), schedule=local_reads.cases.slow_follower(delay),
    start=195, until=500, title="A follower that is behind")

# %% [markdown] name="histories-predict-task" tags=["predict"]
# With a delay of more than 40 ms, the read reaches n3 before the new value does. The time by which a replica has fallen
# behind is called its *replication lag*.
#
# ### Can the clients tell?
#
# Clients can't look inside the servers. They know only what they asked, when they asked it, and what replies they
# received. This record is called a *history*. The *Operations* tab draws it and judges whether it is
# *linearizable*, which is explained below the lab. Make your prediction, then press play.

# %% name="histories-predict-other-client" tags=["predict"] fold=true
case = local_reads.cases.OTHER_CLIENT
slow_reply = at(150, "link", source="n1", target="c1", latency=90)
Lab(local_reads.cluster(3, poll_every=500), seed=case.seed, schedule=[*case.schedule, slow_reply],
    until=case.until, start=238, properties=[linearizable()], predict=Prediction(**local_reads.questions.SLOW_REPLY),
    picture="Cluster", tab="Operations", title="Another client reads")

# %% [markdown] name="histories-explain-register" tags=["explain"]
# ### Three guarantees
#
# The tab shows each operation as a bar running from its request to its reply. Try to place one point on every bar. This
# *linearization point* marks the moment at which the operation took effect, and each read must return the value of the
# last write before its point. If such points can be found, the history is *linearizable*: the store looks like a single
# server. A store whose histories are all linearizable is said to provide *strong consistency*.
#
# ![](points.svg)
#
# Suppose that c2 begins its read after c1 has received its reply, and still gets 0. This history is not linearizable,
# because the entire read comes after the write of 1. We could, however, explain it by pretending that c2 read earlier.
# A history is *sequentially consistent* if a single order explains all the replies and preserves the order of each
# client's own operations, its *program order*. Operations by different clients may be reordered, even if one ended
# before the other began.
#
# An *eventually consistent* store guarantees much less: if writes stop and messages get through, all replicas will
# eventually agree. Until then, any read may be stale.
#
# Stronger guarantees usually require more messages or more waiting, so some stores let you choose. In Amazon's
# DynamoDB, reads are eventually consistent unless you ask for a strongly consistent one, which costs twice as much.

# %% [markdown] name="history-puzzles-statement" tags=["exercise"]
# ### Exercise: find an order (15 minutes)
#
# Decide whether each of four histories is linearizable. The value is initially 0, and the "value" row above the bars
# shows what a single server would hold. Drag a point onto each bar so that every read returns the value at its point.
#
# A write without a reply may take effect at any moment after its request, or never.
#
# Each operation is labelled with a letter. Use these letters to write a proof for each puzzle in `my_answers`:
#
# - If the history is linearizable, give the order of the points, such as `"BAC"`. You may leave out an operation that
#   has no reply.
# - If it is not, give a set of operations that contradict each other, such as `{"A", "C"}`. Include only those needed
#   for the contradiction. If your set contains a read of a value other than 0, also include the write of that value.
#
# If you can't find a proof, answer `True` (linearizable) or `False` for half the points.
#
# <details><summary>With the keyboard</summary>
#
# Tab to the bars, select one with ↑ and ↓, and move its point with ← and →.
#
# </details>

# %% name="history-puzzles-a" tags=["play"] fold=true
HistoryChart(puzzle(3, 1).operations, initial="0", puzzle=True, title="Puzzle a")

# %% name="history-puzzles-b" tags=["play"] fold=true
HistoryChart(puzzle(2, 2).operations, initial="0", puzzle=True, title="Puzzle b")

# %% name="history-puzzles-c" tags=["play"] fold=true
HistoryChart(puzzle(4, 3).operations, initial="0", puzzle=True, title="Puzzle c")

# %% name="history-puzzles-d" tags=["play"] fold=true
HistoryChart(puzzle(1, 4).operations, initial="0", puzzle=True, title="Puzzle d")

# %% name="history-puzzles-exercise" tags=["exercise"] points=6 learned="You can tell whether a single order explains all the answers, and prove it."
my_answers = {
    ### BEGIN SOLUTION
    "a": {"B", "E"}, "b": "ABDEFC",
    "c": "ACDBEFG", "d": {"D", "E", "F", "H"},
    ### STUB "a": None,
    ### STUB "b": None,
    ### STUB "c": None,
    ### STUB "d": None,
    ### END SOLUTION
}

# %% [markdown] name="history-puzzles-hints" tags=["hints"]
# 1. Start with the reads, and for each one find the write whose value it returns, unless it returns the initial
#    value, 0. That write's point must come before the read's, with no other write in between. If two bars overlap,
#    their points can be in either order, but if they don't, the order is fixed.
# 2. Work from left to right, and try placing a write late in its bar as well as early. A write without a reply can
#    explain a read long after its request. If you are stuck, look for a read that returns a value that must already
#    have been overwritten. Your set then needs that read, its write if it has one, and the operations that prove the
#    value was overwritten.

# %% name="history-puzzles-mutant-own-order" tags=["mutant"] property="puzzle a" catalogue="S1"
my_answers = {"a": True, "b": True, "c": True, "d": True}

# %% name="history-puzzles-mutant-by-start" tags=["mutant"] property="puzzle b" catalogue="S3"
my_answers = {"a": False, "b": False, "c": False, "d": False}

# %% name="history-puzzles-mutant-without-pending" tags=["mutant"] property="puzzle c" catalogue="S4"
my_answers = {"a": False, "b": True, "c": False, "d": False}

# %% name="history-puzzles-mutant-order-of-asking" tags=["mutant"] property="puzzle b" catalogue="S3"
my_answers = {"a": False, "b": "ABCDEF", "c": "ABCDEFG", "d": False}

# %% name="history-puzzles-mutant-no-proof" tags=["mutant"] property="history-puzzles-proof-a" catalogue="S3"
my_answers = {"a": False, "b": True, "c": True, "d": False}

# %% name="history-puzzles-verdict-a" tags=["check"] points=0.75 title="Puzzle a has the right verdict"
import dslab

dslab.judge_puzzles("history-puzzles", my_answers, {"a": (3, 1)}, minutes=4)

# %% name="history-puzzles-verdict-b" tags=["check"] points=0.75 title="Puzzle b has the right verdict"
import dslab

dslab.judge_puzzles("history-puzzles", my_answers, {"b": (2, 2)}, minutes=4)

# %% name="history-puzzles-verdict-c" tags=["check"] points=0.75 title="Puzzle c has the right verdict"
import dslab

dslab.judge_puzzles("history-puzzles", my_answers, {"c": (4, 3)}, minutes=4)

# %% name="history-puzzles-verdict-d" tags=["check"] points=0.75 title="Puzzle d has the right verdict"
import dslab

dslab.judge_puzzles("history-puzzles", my_answers, {"d": (1, 4)}, minutes=4)

# %% name="history-puzzles-proof-a" tags=["check"] points=0.75 title="Puzzle a has a proof"
import dslab

dslab.judge_puzzles("history-puzzles", my_answers, {"a": (3, 1)}, proofs=True, minutes=4)

# %% name="history-puzzles-proof-b" tags=["check"] points=0.75 title="Puzzle b has a proof"
import dslab

dslab.judge_puzzles("history-puzzles", my_answers, {"b": (2, 2)}, proofs=True, minutes=4)

# %% name="history-puzzles-proof-c" tags=["check"] points=0.75 title="Puzzle c has a proof"
import dslab

dslab.judge_puzzles("history-puzzles", my_answers, {"c": (4, 3)}, proofs=True, minutes=4)

# %% name="history-puzzles-proof-d" tags=["check"] points=0.75 title="Puzzle d has a proof"
import dslab

dslab.judge_puzzles("history-puzzles", my_answers, {"d": (1, 4)}, proofs=True, minutes=4)

# %% [markdown] name="histories-ordered-task" tags=["play"]
# ### The slow follower again
#
# In the first lab, a delay of 80 ms makes c2 read the old value 0. Here is the same run with one change: n3 no longer
# answers a read on its own, but has n1 put it in order with the writes. Press play. What does c2 get, and how long does
# it wait?

# %% name="histories-ordered" tags=["play"] done=["answered('x' where client == 'c2')"] fold=true targets=["*Play*"]
store = local_reads.cluster(3, server=local_reads.variants.EverythingInOrder, latency=10, poll_every=500)
store.staging = Staging(order=("n2", "n1", "c1", "n3", "c2"))
Lab(store, schedule=local_reads.cases.slow_follower(80), start=195, until=500, properties=[linearizable()],
    title="Reads wait for the leader")

# %% [markdown] name="histories-ordered-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# c2 gets 1, and the history is linearizable. The price is time: the read takes 110 ms instead of 20 ms.
#
# </details>

# %% [markdown] name="histories-summary" tags=["reflect"]
# ### In short
#
# A history is linearizable if every operation appears to take effect at a single moment between its request and its
# reply. This guarantee, also called strong consistency, rules out stale reads. Sequential consistency also requires a
# single order, but one that need only respect each client's own sequence. Eventual consistency says only that replicas
# eventually agree.
#
# A single durable log provides linearizability if every operation, even a read, enters the log once and is answered
# from it.

# %% [markdown] name="histories-notes" tags=["notes"]
# ### Notes: why one log is linearizable

# %% [markdown] name="histories-notes-model" tags=["notes"]
# #### System model
#
# Clients read and write keys on a fixed set of replicas. The system is asynchronous, and messages may be lost,
# duplicated or reordered, but not altered. Replicas may crash and restart, but none is Byzantine. Clients do not crash.
# Because a client may retry an operation at any replica, each operation has a unique id, which is carried by its
# request and its reply.
#
# #### Definitions
#
# - A *replica* is one of several servers that keep the same data. The word also refers to that server's instance of the
#   data.
# - *Replication lag* is the time by which a replica trails the most recent write.
# - A *history* lists the operations in a run, each with its client, its request, its reply and their true times. An
#   unanswered operation has no reply.
# - A *consistency model* specifies which histories a store may produce, and hence which values its reads may return.
#   Examples are linearizability, sequential consistency and eventual consistency.
# - An object's *sequential specification* states what its operations return when they run one at a time. For example, a
#   queue returns its oldest item.
# - An order of operations is *legal* if each object's sequential specification allows it. Each of our keys is a
#   *register*: a read returns the last preceding write to it, or else the initial value.
# - An operation's *linearization point* is the moment between its request and its reply at which it appears to take
#   effect.
# - *Program order* is the order in which a single client issues its operations.
# - A history is *linearizable* if some legal order of its operations puts each one before all those that began after
#   its reply. An unanswered operation may be included or left out. *Linearizability* is the guarantee that every
#   history is linearizable.
# - *Strong consistency* is a common name for linearizability. Some authors use the term more loosely, so check their
#   definition.
# - A history is *sequentially consistent* if some legal order of its operations respects each client's program order.
#   An unanswered operation may be included or left out. *Sequential consistency* guarantees this for every history.
# - A store is *eventually consistent* if its replicas eventually agree once writes stop and messages get through. This
#   guarantee is called *eventual consistency*.
# - A *stale read* returns the value of a write that had already been overwritten. That is, a second write to that key
#   began after the first one's reply and was answered before the read began. The initial value counts as the earliest
#   write.

# %% [markdown] name="histories-notes-compare" tags=["notes"]
# #### Linearizability is the stronger guarantee
#
# Sequential consistency is due to Lamport, and linearizability to Herlihy and Wing. Both guarantees require a single
# legal order of the operations, but they differ in whether this order must respect real time across clients. Both allow
# us to include or omit an unanswered operation, because it may or may not have taken effect.
#
# **Proposition 3.1.1.** Suppose that each client waits for each reply before beginning its next operation. Then every
# linearizable history is sequentially consistent. The converse is false.
#
# **Proof.** Take the legal order provided by linearizability. Each of a client's operations began after the reply to
# its previous one, so the order puts the previous one first. The same order therefore respects program order, which
# establishes sequential consistency.
#
# To refute the converse, let x be 0 initially. c1 writes 1 and receives its reply, and then c2 reads 0. Because the
# read returns the initial value, the only legal order puts it first. This order respects program order, since each
# client has only one operation, so the history is sequentially consistent. However, it is not linearizable, because the
# read began after the write's reply. ∎
#
# ![](order.svg)

# %% [markdown] name="histories-problem-classify" tags=["problem"]
# **Problem 1 (5 marks).** The value is initially 0. Is this history linearizable? Is it sequentially consistent? Does
# it contain a stale read?
#
# | operation | client | request (ms) | reply (ms) |
# |---|---|---|---|
# | A writes 1 | c1 | 0 | 50 |
# | B reads 1 | c2 | 10 | 20 |
# | C reads 0 | c3 | 30 | 40 |
#
# Then consider each of two changes separately. In the first, c2 performs both reads. In the second, C begins at 15 ms.
#
# <details><summary>Solution and marks</summary>
#
# - The only legal order is C, A, B, but C began after the reply to B, so the history is not linearizable. **(1)**
# - It is sequentially consistent, because each client has only one operation in that order. **(1)**
# - Neither read is stale, since A is answered only after both have begun. Linearizability thus forbids more than just
#   stale reads. **(1)**
# - If c2 performs both reads, B must precede C, and the history is not even sequentially consistent. **(1)**
# - If C begins at 15 ms, all three operations overlap, and the order C, A, B shows that the history is
#   linearizable. **(1)**
#
# </details>

# %% name="histories-problem-classify-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    as_given=Choice("which of the two guarantees hold", "sequential only",
                    {"both": "Which order is legal, and does it put C after every operation that ended before C began?",
                     "neither": "Does program order say anything about operations by different clients?"}),
    stale=Value("whether a read is stale: True or False", False, "Had A been answered when C began?"),
    same_client=Choice("which hold if c2 performs both reads", "neither",
                       {"both": "Can a register return 1 and then 0 if nobody writes 0?",
                        "sequential only": "In which order must c2's two reads now appear?"}),
    earlier=Choice("which hold if C begins at 15 ms", "both",
                   {"neither": "Which order of A, B and C is legal, and what would forbid it?",
                    "sequential only": "Does any operation now end before another begins?"}),
)

# %% [markdown] name="histories-notes-assumptions" tags=["notes"]
# #### Assumptions
#
# In the store from the lesson, each replica keeps a log of operations, which is initially empty. That store follows all
# the rules below except A3.
#
# - **A1.** Only a single, fixed leader appends entries, one at a time, and no entry is ever deleted. A follower copies
#   the leader's entries in order, without gaps.
# - **A2.** A replica replies to a write only when its log contains an entry for it.
# - **A3.** A read also gets an entry, and is answered only by a replica that holds it. Its result is the value of the
#   last preceding write to its key in the log, or else the initial value.
# - **A4.** The leader appends an operation only on receiving its request, and only if its id is not yet in the log
#   (deduplication).
# - **A5.** A replica writes its log to stable storage before sending anything.
#
# ```text
# on a request, at a follower:
#     forward it to the leader
# on a request, at the leader:
#     if its id is not yet in the log: append it, and save the log
#     send the followers the entries that they lack
# on the leader's next entry, at a follower:
#     append it, and save the log
# when the replica that was asked holds the operation's entry:
#     reply with its result at that place in the log
# ```

# %% [markdown] name="histories-notes-theorem" tags=["notes"]
# #### The theorem
#
# **Theorem 3.1.1.** Under A1 to A5, every history is linearizable.
#
# The idea is to assign each operation a point in time: the moment at which the leader appends it. Each point lies
# between the request and the reply, and the points are in log order.
#
# **Proof.** We construct the order. An entry counts as appended when it reaches the leader's stable storage.
#
# 1. The leader's log only grows, because entries are neither deleted (A1) nor lost in a crash (A5). Every follower's
#    log is a prefix of the leader's, because followers copy only saved entries, and do so in order (A1, A5).
# 2. The leader appends an operation only on receiving its request, and only if its id is not yet in the log (A4). Since
#    the log never loses an id (step 1), each operation has at most one entry, appended after the operation began. Call
#    that moment the operation's point.
# 3. An answered operation has an entry at the replica that replied (A2, A3). By step 1, the leader had already appended
#    this entry, so the operation has a point, and it lies before the reply.
# 4. Order the operations by their points, breaking ties by log order, and leave out those without a point. By step 3,
#    only unanswered operations are left out.
# 5. This order is exactly the log, in which each operation appears once (steps 1 and 2). Each read returns the last
#    preceding write to its key in the log, or the initial value (A3), so the order is legal.
# 6. Suppose that $b$ began after the reply to $a$. Then $a$'s point lies before that reply (step 3) and $b$'s lies
#    after it (step 2), so $a$ comes before $b$. ∎
#
# ![](log.svg)

# %% [markdown] name="histories-notes-without" tags=["notes"]
# #### Drop an assumption
#
# In each run, c1 writes `x=0` and then `x=1`. Later, c2 performs a stale read.
#
# | without | what happens | first false line |
# |---|---|---|
# | A1 | n3 believes that it too is the leader. It appends `x=1`, and n1 never hears of it. | step 1 |
# | A2 | n3 acknowledges `x=1` at once and forwards it over a slow link. | step 3 |
# | A3 | n3 answers the read from its own data, as in the lesson. | step 3 |
# | A4 | c1 retries `x=1` and then writes `x=2`. The original request arrives late and is appended again. | step 2 |
# | A5 | n1 restarts with an empty log. | step 1 |

# %% name="histories-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "A3",
    "c1 writes `x=0` and then `x=1`, but the second entry is slow to reach n3. Later, c2 reads at n3. Without A3, n3 "
    "answers from its own data and returns 0.",
    Line("step 1", "Every follower's log is a prefix of the leader's.", "true",
         "n3's log is shorter than the leader's, but it is still a prefix."),
    Line("step 2", "Each operation has at most one entry, appended after it began.", "true",
         "Each write has one entry, and the read has none."),
    Line("step 3", "An answered operation has a point, which lies before its reply.", "first",
         "The read is answered without an entry, so it has no point. Switch off A3 in the lab below to see this."),
    Line("step 5", "Ordering the operations that have points gives a legal order.", "unjustified",
         "That order contains only the two writes, so it is legal."),
)

# %% [markdown] name="histories-without-task" tags=["notes"]
# The next lab checks lines of the proof after every event. Switch off an assumption or rule, press play, and watch the
# first false line of the proof turn red. Then switch it back on to see that the same faults do no harm.

# %% name="histories-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(theory.PROOF, "A4")

# %% [markdown] name="histories-problem-leader-reads" tags=["problem"]
# **Problem 2 (4 marks).** To save log entries, a team sends all reads to the leader, which answers at once from the log
# in its stable storage. Is the store still linearizable? Later, the team lets a majority elect a new leader whenever
# the old one falls silent. Judge this design too.
#
# <details><summary>Solution and marks</summary>
#
# - With a fixed leader, the store is linearizable. A read's point is the moment at which the leader consults its
#   log. **(1)**
# - This point lies between the request and the reply. At that moment, the log contains exactly the writes with earlier
#   points, so the order is legal. **(1)**
# - With elections, an old leader can be cut off without knowing it while the new leader acknowledges a write. **(1)**
# - A later read at the old leader is stale. A1 no longer holds, and the design is not linearizable. **(1)**
#
# </details>

# %% name="histories-problem-leader-reads-key" tags=["key"]
from dslab.problems import Choice, Problem

Problem(
    fixed=Choice(
        "the fixed leader", "Linearizable: a read takes effect when the leader consults its log.",
        {"Linearizable: a read takes effect when its client sends the request.":
         "What does the read return if a write is appended while the request is in transit?",
         "Not linearizable: a write can finish while a read's reply is in transit.":
         "Those two operations overlap. In which orders may they take effect?"}),
    elected=Choice(
        "elected leaders", "Not linearizable: a replaced leader may keep answering.",
        {"Not linearizable: reads get no reply during an election.": "Can a missing reply make a history illegal?",
         "Linearizable: any two majorities share a replica.": "How many replicas does a read consult?"}),
)

# %% [markdown] name="histories-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# Linearizability is a safety property: it forbids wrong replies, so even a store that never replies is linearizable.
# While our leader is down, no new operation completes, because no other replica may append. Raft solves this by
# electing a new leader. Raft's committed entries then play the role of our log, since they are never deleted.
#
# The assumptions are sufficient, but other protocols are linearizable too. Moreover, the guarantee covers only
# individual operations. Suppose that two clients each read a counter, add 1 and write the result back. If both read
# before either writes, one increment is lost. The history is nevertheless linearizable, because each read returned the
# latest value.
#
# ![](counter.svg)
#
# #### In real systems
#
# Today, etcd's reads are linearizable by default, even though they get no log entry. The leader first confirms with a
# majority that it is still the leader, because a newer leader could have committed other writes. The read then waits
# until everything that was committed when it arrived has been applied, so that it does not miss any acknowledged write.
# A client may instead request a faster local read, which skips both steps and can be stale.
#
# Herlihy and Wing prove that a history is linearizable if and only if each object's operations, taken on their own, are
# linearizable. This property, called *locality*, means that keys can be stored and tested separately. Kingsbury's
# Jepsen tool records histories of real databases under faults and searches for a legal order.
#
# ![](three.svg)

# %% [markdown] name="histories-problem-one-replica" tags=["problem"]
# #### More problems
#
# **Problem 3 (5 marks).** Drop A3, so that a replica answers a read at once from the writes in its own log. Each client
# waits for each reply and sends all its requests to a single replica of its choice. Prove that every history is
# sequentially consistent.
#
# <details><summary>Solution and marks</summary>
#
# - Order the writes as in the leader's log. Steps 1 and 2 still hold, as does step 3 for writes. **(1)**
# - Place each answered read just after the last entry that its replica held when it answered. Order reads at the same
#   position by their reply times. **(1)**
# - The order is legal, because the replica's log was a prefix of the leader's (step 1). **(1)**
# - A client's read follows its earlier operations, because its replica held each earlier write (A2) and that replica's
#   log only grows (A1, A5). **(1)**
# - A client's write follows its earlier operations: it is appended after their replies, so it comes after all entries
#   that any replica held at that time. **(1)**
#
# </details>

# %% [markdown] name="histories-problem-paper" tags=["problem"]
# **Problem 4 (4 marks).** Read §3.3 of Herlihy and Wing. Their history H7 uses a queue that is initially empty. Why is
# the history not linearizable? Which order shows that it is sequentially consistent? Make it linearizable by changing
# only the time of one reply. Under what restriction does the paper's strict serializability reduce to linearizability?
#
# <details><summary>Solution and marks</summary>
#
# - A has enqueued x before B begins to enqueue y, so the queue's specification requires the dequeue to return x, but it
#   returns y. **(1)**
# - B enqueues y, A enqueues x, and B dequeues y. This is legal and respects both program orders. A's operation may also
#   come last. **(1)**
# - Delay A's reply until B's enqueue has begun. The two enqueues then overlap, so y may be enqueued first. **(1)**
# - Each *transaction* (a group of operations treated as a unit) must be a single operation on a single object. **(1)**
#
# </details>

# %% [markdown] name="histories-problem-two-keys" tags=["problem", "solution"]
# **Problem 5 (5 marks): A history with two keys.** The keys x and y are initially 0. c1 writes `x=1`, waits for the
# reply, and then reads 0 from y. c2 writes `y=1`, waits for the reply, and then reads 0 from x.
#
# (a) Define sequential consistency.
#
# (b) Is each key's history, taken by itself, sequentially consistent?
#
# (c) Is the whole history sequentially consistent?
#
# (d) With suitable timing, can the histories of both keys be linearizable?
#
# <details><summary>Solution and marks</summary>
#
# - (a) Some order of all operations respects each client's own order, and in it each read returns its key's last
#   preceding write. **(1)**
# - (b) Each key by itself is sequentially consistent: put its read before its write, which belongs to the other
#   client. **(1)**
# - (c) In an order for the whole history, each read must precede the other client's write and follow its own client's
#   write. **(1)**
# - (c) These four conditions form a cycle, so the whole history is not sequentially consistent. **(1)**
# - (d) No. Take the write that is answered first (either one, if there is a tie). The other client's read begins later,
#   so it is stale. **(1)**
#
# Any other correct argument earns the rows for its task. In (d), for example, one can argue that linearizable keys make
# the whole history linearizable, and hence sequentially consistent.
#
# </details>

# %% [markdown] name="histories-reading" tags=["reading"]
# ### Reading
#
# - Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects" (1990), §1 and §3.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §7.2.
# - For more practice, change the numbers in `puzzle(3, 1)`. The first selects a history, and the second sets its
#   difficulty, from 1 to 5.
# - In the [write-a-checker](workshops/write-a-checker.ipynb) workshop, you write a program that solves such puzzles.
