# %% [markdown] name="write-a-checker-title"
# # Write a checker
#
# A *history* records what a store's clients asked, when they asked, and what answers they got. A *checker* is a program
# that decides whether a history satisfies a guarantee. In this workshop you will write a small checker for three
# guarantees, followed by the two main rules of a checker for overlapping operations.
#
# Work through [part 3.1](../03-storage.ipynb#histories), on linearizability, before you start.

# %% name="write-a-checker-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("write-a-checker")

# %% [markdown] name="guarantees-why" tags=["why"]
# <a id="guarantees"></a><a id="Which-guarantee-is-it?"></a>
# ## Consistency models: which guarantee is it?
#
# You post a comment, reload the page, and the comment is gone. Your friend sees a reply to it, but not the comment
# itself. A minute later, everything is there. Is the store broken? That depends on what it guarantees, which the word
# "consistent" alone does not tell you.
#
# In this part you will write a checker for three guarantees. The first is linearizability. The other two demand much
# less, because they consider only what a single client sees.

# %% name="guarantees-setup"
import dslab
from dslab import HistoryChart, Lab, Prediction, history_from, linearizable, print_guarantees
from dslab.protocols import local_reads

# %% [markdown] name="guarantees-predict-task" tags=["predict"]
# ### One order for everybody
#
# Part 3.1 introduced two guarantees that put all clients' operations into a single order. For linearizability, this
# order must agree with real time, whereas for sequential consistency it only has to preserve the order of each client's
# own operations.
#
# The next store is sequentially consistent as long as each client sticks to one replica. n1 orders all writes, and its
# link to n3 is slow. The store also offers *compare-and-set*, which replaces a value only if it is the expected one.
# Client c3 uses compare-and-set to test whether 119 is still the newest value.

# %% name="histories-predict-identity" tags=["predict"] fold=true
case = local_reads.cases.IDENTITY
Lab(local_reads.cluster(3, server=local_reads.variants.AnswersCasItself, clients=3), seed=case.seed,
    schedule=case.schedule, until=case.until, start=273,
    predict=Prediction(**local_reads.questions.IDENTITY), title="Set 119 to 119")

# %% [markdown] name="histories-sessions-task" tags=["explain"]
# ### Two guarantees for a single client
#
# Suppose that you post a comment at one replica and reload the page from another. The second replica has not received
# the comment yet, so the page appears without it. You notice that this read is stale because you wrote the comment
# yourself, but a stranger who gets the same page notices nothing.
#
# A *session guarantee* is a rule that relates what a client sees to its own earlier operations. Your checker will test
# two such rules, separately for each key:
#
# - *Read your writes*: a client never reads a value older than one that it has written.
# - *Monotonic reads*: a client never reads a value older than one that it has already read.
#
# Your missing comment violates the first rule. The stranger's page violates neither, but it does violate
# linearizability, because your write had finished before the stranger's read began.
#
# Press play and watch the *Operations* tab. c2 reads at n2, then at n3, and then at n2 again. Which of the two rules
# is violated?

# %% name="histories-predict-wanders" tags=["play"] done=["answered('x' where result == '5') then answered('x' where result == '3')"] fold=true
case = local_reads.cases.WANDERS
Lab(local_reads.cluster(3), seed=case.seed, schedule=case.schedule, until=case.until, start=230,
    properties=[linearizable()], tab="Operations", title="A client changes replicas")

# %% [markdown] name="guarantees-pram-task" tags=["explain"]
# <details><summary>Answer</summary>
#
# The history violates monotonic reads, because c2 reads 5 and then the older value 3. The client has switched replicas,
# and n3 does not know what c2 saw at n2.
#
# </details>
#
# ### A reply without its comment
#
# Rules for a single key do not help your friend, because the comment and the reply are stored under different keys. In
# the next history, x is the comment, y is the reply, and `None` means that a key has no value yet. Client c3 sees the
# reply but then finds no comment.
#
# From c3's point of view, the order could have been as follows: c2 writes y, c3 performs its two reads, and c1 writes
# x.
#
# *PRAM* consistency, also called FIFO consistency, requires such an order for each client. The order contains that
# client's reads and all clients' writes, and it must meet two conditions:
#
# - Each read returns the value of the most recent preceding write to its key, or `None` if there is no such write.
# - Any two operations by the same client appear in the order in which that client issued them.
#
# Our order for c3 meets both conditions, and for c1 and c2 the actual order of events does, so PRAM allows this
# history.
#
# *Causal consistency*, defined in [part 3.3](../03-storage.ipynb#carts), also requires causes to precede their effects.
# Because c2 read the comment before writing the reply, the comment must come before the reply in every client's order.
# But then c3's last read would have to return 1, so this history violates causal consistency.

# %% name="guarantees-pram" tags=["explain"]
reply_first = history_from("""
    c1 writes x=1
    c2 reads x=1
    c2 writes y=2
    c3 reads y=2
    c3 reads x=None
""")
HistoryChart(reply_first, consistency="causal", title="PRAM, but not causal")

# %% [markdown] name="guarantees-break-task" tags=["play"]
# ### Break it
#
# The next cell judges a history of your own, in which each operation ends before the next begins. Change the lines to
# find a history for each task:
#
# 1. Break "read your writes" but satisfy "monotonic reads".
# 2. Satisfy both of them but break PRAM.

# %% name="histories-sessions" tags=["play"]
print_guarantees(history_from("""
    c1 writes x=1
    c2 reads x=None
"""))

# %% [markdown] name="guarantees-break-answer" tags=["play"]
# <details><summary>Two such histories</summary>
#
# 1. c1 writes `x=1` and then reads `x=None`. A single read can't violate monotonic reads. This history also violates
#    PRAM, because c1's read must come after its own write.
# 2. c1 writes `x=1` and then `y=2`. c2 reads `y=2` and then `x=None`. PRAM keeps c1's writes in order, so a client that
#    has seen the second write must also see the first.
#
# </details>

# %% [markdown] name="name-the-guarantee-statement" tags=["exercise"]
# ### Exercise: name the broken guarantees (15 minutes)
#
# Return the set of guarantees that a history violates, out of `"linearizable"`, `"read your writes"` and
# `"monotonic reads"`.
#
# - `history` is a list of tuples such as `("c1", "write", "x", 1)` and `("c2", "read", "x", None)`. Each operation ends
#   before the next begins.
# - Each write stores a positive number larger than those of all earlier writes. `None` is older than all of them.
#
# Judge each key separately. For "monotonic reads", compare only reads.
#
# <details><summary>Hint</summary>
#
# Each guarantee fixes the oldest value that a read may return. Which earlier operations determine it?
#
# </details>

# %% name="name-the-guarantee-exercise" tags=["exercise"] points=5 learned="A stale read breaks a session guarantee only if the client already knew a newer value."
def broken_guarantees(history):
    ### BEGIN SOLUTION
    broken, newest, written, seen = set(), {}, {}, {}
    for client, do, key, value in history:
        number = value or 0
        if do == "write":
            newest[key] = written[client, key] = number
            continue
        if number < newest.get(key, 0):
            broken.add("linearizable")
        if number < written.get((client, key), 0):
            broken.add("read your writes")
        if number < seen.get((client, key), 0):
            broken.add("monotonic reads")
        seen[client, key] = number
    return broken
    ### END SOLUTION

# %% [markdown] name="name-the-guarantee-hints" tags=["hints"]
# 1. c1 writes x=1, c2 writes x=2, and then c1 reads 1. After that, c3 reads 2 and then 1, and c2 reads 1. Judge each of
#    the four reads against each guarantee. Whose earlier operations did you have to look at each time?
# 2. Go through the history once, remembering the newest write to each key by any client. For each client and key, also
#    remember what that client has written and what it has read. A read violates a guarantee if it is older than the
#    value you remember for that guarantee, so it can violate several. Treat `None` as a number lower than any that is
#    written.

# %% name="name-the-guarantee-mutant-any-writer" tags=["mutant"] property="Has c2 written anything"
def broken_guarantees(history):
    broken, newest, written, seen = set(), {}, {}, {}
    for client, do, key, value in history:
        number = value or 0
        if do == "write":
            newest[key] = written[client, key] = number
            continue
        if number < newest.get(key, 0):
            broken.add("linearizable")
        if number < newest.get(key, 0):
            broken.add("read your writes")
        if number < seen.get((client, key), 0):
            broken.add("monotonic reads")
        seen[client, key] = number
    return broken

# %% name="name-the-guarantee-mutant-any-reader" tags=["mutant"] property="different clients" catalogue="S10"
def broken_guarantees(history):
    broken, newest, written, seen = set(), {}, {}, {}
    for client, do, key, value in history:
        number = value or 0
        if do == "write":
            newest[key] = written[client, key] = number
            continue
        if number < newest.get(key, 0):
            broken.add("linearizable")
        if number < written.get((client, key), 0):
            broken.add("read your writes")
        if number < seen.get(key, 0):
            broken.add("monotonic reads")
        seen[key] = number
    return broken

# %% name="name-the-guarantee-mutant-exactly-mine" tags=["mutant"] property="older or newer"
def broken_guarantees(history):
    broken, newest, written, seen = set(), {}, {}, {}
    for client, do, key, value in history:
        number = value or 0
        if do == "write":
            newest[key] = written[client, key] = number
            continue
        if number < newest.get(key, 0):
            broken.add("linearizable")
        if number != written.get((client, key), number):
            broken.add("read your writes")
        if number < seen.get((client, key), 0):
            broken.add("monotonic reads")
        seen[client, key] = number
    return broken

# %% name="name-the-guarantee-mutant-own-order" tags=["mutant"] property="a single server have answered" catalogue="S1"
def broken_guarantees(history):
    broken, newest, written, seen = set(), {}, {}, {}
    for client, do, key, value in history:
        number = value or 0
        if do == "write":
            newest[key] = written[client, key] = number
            continue
        if number < max(written.get((client, key), 0), seen.get((client, key), 0)):
            broken.add("linearizable")
        if number < written.get((client, key), 0):
            broken.add("read your writes")
        if number < seen.get((client, key), 0):
            broken.add("monotonic reads")
        seen[client, key] = number
    return broken

# %% name="name-the-guarantee-mutant-one-key" tags=["mutant"] property="different keys"
def broken_guarantees(history):
    broken, newest, written, seen = set(), {}, {}, {}
    for client, do, key, value in history:
        number, key = value or 0, "x"
        if do == "write":
            newest[key] = written[client, key] = number
            continue
        if number < newest.get(key, 0):
            broken.add("linearizable")
        if number < written.get((client, key), 0):
            broken.add("read your writes")
        if number < seen.get((client, key), 0):
            broken.add("monotonic reads")
        seen[client, key] = number
    return broken

# %% name="name-the-guarantee-check" tags=["check"] points=4 title="Names exactly the broken guarantees"
import dslab
import dslab.protocols.local_reads

dslab.judge_generated("name-the-guarantee", broken_guarantees, dslab.protocols.local_reads.steps.SPECIFICATION,
                      first=dslab.protocols.local_reads.steps.SITUATIONS,
                      right=dslab.protocols.local_reads.steps.RIGHT, minutes=15)

# %% name="name-the-guarantee-hidden" tags=["hidden"] points=1 title="Does so for other histories"
import dslab
import dslab.protocols.local_reads

dslab.judge_generated("name-the-guarantee", broken_guarantees, dslab.protocols.local_reads.steps.SPECIFICATION, seed=71)

# %% [markdown] name="guarantees-own-task" tags=["play"]
# ### Your checker at work
#
# Your checker now judges 20 runs of the store from the labs. Each client picks its replicas from the lists below.
# Change only c2's lists so that it still reads at n3 but violates no session guarantee.

# %% name="guarantees-own" tags=["play"]
writes_at = {"c1": ["n1"], "c2": ["n1"]}
reads_at = {"c1": ["n1"], "c2": ["n2", "n3"]}

checker = dslab.yours_or("broken_guarantees", None)
if checker is None:
    print("Answer the exercise first, and then run this cell again.")
else:
    verdicts = [checker(local_reads.steps.recorded(writes_at, reads_at, seed)) for seed in range(20)]
    for name in ("linearizable", "read your writes", "monotonic reads"):
        print(f"{name:18}broken in {sum(name in verdict for verdict in verdicts)} of 20 runs")

# %% [markdown] name="guarantees-own-answer" tags=["play"]
# <details><summary>Which lists work?</summary>
#
# Have c2 read and write only at n3, so that it never moves to a replica that knows less than it does. The store is
# still not linearizable, because n3 learns of c1's writes late.
#
# </details>

# %% [markdown] name="histories-transactions-task" tags=["explain"]
# ### Stale reads in a database
#
# A *transaction* is a group of reads and writes that belong together. Suppose that one transaction writes x and
# commits, and that another begins later and reads the old value of x. Is this stale read allowed? Again, that depends
# on the guarantee:
#
# - A history is *serializable* if running its transactions one at a time, in some order, produces the same answers.
#   This allows the stale read, because the order may put the reader before the writer.
# - A history is *strictly serializable* if that order also agrees with real time. This forbids the stale read.
# - Under *snapshot isolation*, a transaction reads the data that had been committed when it began, plus its own writes.
#   If two transactions overlap in time and write the same key, at most one commits. The first of these rules forbids
#   the stale read, because the writer had already committed when the reader began.
#
# Now suppose that two overlapping transactions each write a different key and read the old value of the other's key.
# Snapshot isolation allows this *write skew*, but it is not serializable, because in either order the second
# transaction would read a new value. Thus snapshot isolation and serializability each allow something that the other
# forbids.
#
# Before you trust a checker's verdict, find out which definition it tests. dslab's checker calls the form above "strong
# snapshot isolation". Its plain "snapshot isolation" allows an older snapshot and therefore accepts the stale read.

# %% [markdown] name="guarantees-summary" tags=["reflect"]
# ### In short
#
# Whether a stale read is a bug depends on the guarantee. Linearizability forbids every stale read, whereas
# read-your-writes and monotonic reads forbid only a read that is older than what the same client has already written or
# read. A store can therefore provide both without being linearizable, for example if each client sticks to one replica.

# %% [markdown] name="guarantees-reading" tags=["reading"]
# ### Reading
#
# - Terry and others, "Session Guarantees for Weakly Consistent Replicated Data" (1994), §3. It defines two more session
#   guarantees, which concern the order of writes.
# - Berenson and others, "A Critique of ANSI SQL Isolation Levels" (1995).
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §7.2 and §7.3.

# %% [markdown] name="next-why" tags=["why"]
# <a id="next"></a><a id="What-may-come-next?"></a>
# ## Checking linearizability: what may come next?
#
# The Jepsen project tests real databases. While its clients read and write, it partitions the network and records every
# request and reply. Such a history can contain thousands of operations, far too many to judge by hand, so a checker has
# to search for an order that explains all the answers.
#
# In this part you will write the rule that tells such a checker which orders it may try.

# %% name="next-setup"
from dslab import HistoryChart, Lab, Prediction, history_from, linearizable, print_search
from dslab.protocols.quorum import abd, workshop_cases, workshop_questions

# %% [markdown] name="next-predict-task" tags=["predict"]
# ### Why not sort by time?
#
# The simplest checker would sort the operations by request time and try only that order. Test this idea on the next
# run, whose history appears in the *Operations* tab. Make your prediction, then press play.

# %% name="next-predict" tags=["predict"] fold=true
case = workshop_cases.OVERTAKEN_WRITE
Lab(abd.cluster(3, clients=3), schedule=case.schedule, until=case.until, start=100, properties=[linearizable()],
    predict=Prediction(**workshop_questions.OVERTAKEN_WRITE), tab="Operations", title="Two writes that overlap")

# %% [markdown] name="histories-explain-checker" tags=["explain"]
# ### A search that can backtrack
#
# Since sorting is not enough, the checker builds an order step by step. It keeps track of the value that a single
# server would hold, which is initially `None`.
#
# 1. It picks one of the remaining operations. The request and reply times must allow this operation to come next.
# 2. A write changes the value. A read fits only if it returned the current value.
# 3. If no operation fits, the checker has reached a *dead end*. It backtracks: it undoes its last choice and tries
#    another.
#
# The history is linearizable if the checker can place every operation that has a reply. A write without a reply may
# take effect at any time after its request, or never.
#
# Here is a history like the one in the lab. The checker first tries `x=1` and then `x=2`, finds that the read does not
# fit, and backtracks. Each time it adds an operation to the order, we count one step.

# %% name="next-search" tags=["explain"]
print_search(history_from("""
    c1 writes x=1 from 0 to 10
    c2 writes x=2 from 2 to 6
    c3 reads x=1 from 12 to 14
"""))

# %% [markdown] name="next-break-task" tags=["play"]
# ### Break it
#
# The next checker ignores the times and lets any operation come next. Change only the times in the history until this
# checker gives a wrong verdict.

# %% name="next-break" tags=["play"]
def any_order(operation, remaining):
    return True

print_search(history_from("""
    c1 writes x=1 from 0 to 10
    c2 writes x=2 from 2 to 6
    c3 reads x=1 from 12 to 14
"""), rule=any_order)

# %% [markdown] name="next-break-answer" tags=["play"]
# <details><summary>Which times work?</summary>
#
# Have c1 write from 0 to 1. Now `x=1` finishes before `x=2` begins, so c3 has to read 2. The checker nevertheless puts
# the read before `x=2` and accepts a history that is not linearizable.
#
# </details>

# %% [markdown] name="history-next-statement" tags=["exercise"]
# ### Exercise: which operation may come next? (15 minutes)
#
# Return `True` if the times allow `operation` to come before all other remaining operations. The checker tests the
# values itself.
#
# - `operation` is a dictionary such as `{"client": "c1", "do": "write", "value": "1", "invoked": 3, "completed": 8}`.
# - `remaining` lists all operations not yet placed in the order, including this one. The list is not sorted.
#
# `"invoked"` is the time of the request, and `"completed"` is the time of the reply. If there was no reply,
# `"completed"` is `None`. If one operation starts at the very moment another ends, they overlap.

# %% name="history-next-exercise" tags=["exercise"] points=5 learned="A checker may only try orders that agree with real time."
def may_come_next(operation, remaining):
    """Returns True if the times allow this operation to come before all the others."""
    ### BEGIN SOLUTION
    ends = [other["completed"] for other in remaining if other["completed"] is not None]
    return all(end >= operation["invoked"] for end in ends)
    ### END SOLUTION

# %% [markdown] name="history-next-hints" tags=["hints"]
# 1. Draw three bars: A from 1 to 4, B from 4 to 9, and C from 6 to 8. Which of them may come first, and which bar rules
#    out the rest? Now take away A's reply. Does A still have to come before anything?
# 2. An operation has to wait only for operations that ended before it began, whichever client they belong to, so
#    compare its start with the ends of all remaining operations. Equal times count as an overlap and rule nothing out.
#    An operation without a reply never makes another wait, but it may have to wait itself.

# %% name="history-next-mutant-by-start" tags=["mutant"] property="Nothing possible is refused" catalogue="S3"
def may_come_next(operation, remaining):
    return operation["invoked"] == min(other["invoked"] for other in remaining)

# %% name="history-next-mutant-by-end" tags=["mutant"] property="Nothing possible is refused" catalogue="S3"
def may_come_next(operation, remaining):
    ends = [other["completed"] or 10**9 for other in remaining]
    return (operation["completed"] or 10**9) == min(ends)

# %% name="history-next-mutant-own-order" tags=["mutant"] property="Nothing impossible is accepted" catalogue="S1"
def may_come_next(operation, remaining):
    own = [other["invoked"] for other in remaining if other["client"] == operation["client"]]
    return operation["invoked"] == min(own)

# %% name="history-next-mutant-any-order" tags=["mutant"] property="Nothing impossible is accepted" catalogue="S5"
def may_come_next(operation, remaining):
    return operation in remaining

# %% name="history-next-mutant-drops-unanswered" tags=["mutant"] property="Nothing possible is refused" catalogue="S4"
def may_come_next(operation, remaining):
    answered = [other for other in remaining if other["completed"] is not None]
    return operation in answered and all(other["completed"] >= operation["invoked"] for other in answered)

# %% name="history-next-mutant-waits" tags=["mutant"] property="Nothing possible is refused" catalogue="S4"
def may_come_next(operation, remaining):
    return all((other["completed"] or other["invoked"]) >= operation["invoked"] for other in remaining)

# %% name="history-next-mutant-time-zero" tags=["mutant"] property="'completed': 0"
def may_come_next(operation, remaining):
    """Takes a reply at time 0 for no reply."""
    ends = [other["completed"] for other in remaining if other["completed"]]
    return all(end >= operation["invoked"] for end in ends)

# %% name="history-next-check" tags=["check"] points=3 title="A checker with this rule is right"
import builtins
import dslab

dslab.judge_order("history-next", may_come_next, seeds=builtins.range(12), minutes=15)

# %% name="history-next-hidden" tags=["hidden"] points=2 title="It is right for histories that you have not seen"
import builtins
import dslab

dslab.judge_order("history-next", may_come_next, seeds=builtins.range(1000, 1020), minutes=15)

# %% [markdown] name="next-own-task" tags=["play"]
# ### Your checker at work
#
# This checker uses your function. In the history below, c2 never got a reply, so its line ends with `?`. Run the cell
# and see where the checker puts c2's write.
#
# Then add the line `c1 reads x=1 from 20 to 22`. Is there still an order?

# %% name="next-own" tags=["play"]
print_search(history_from("""
    c1 writes x=1 from 0 to 4
    c2 writes x=2 from 1 to ?
    c3 reads x=1 from 6 to 9
    c3 reads x=2 from 14 to 18
"""), rule=may_come_next)

# %% [markdown] name="next-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# No. c2's write has to take effect between c3's two reads, and nothing writes 1 again after that.
#
# </details>

# %% [markdown] name="next-summary" tags=["reflect"]
# ### In short
#
# Overlapping operations may take effect in either order, so a checker can't just sort them by time. It searches for an
# order that agrees with real time and explains every read, and it backtracks at each dead end. The history is
# linearizable if and only if such an order exists.

# %% [markdown] name="next-reading" tags=["reading"]
# ### Reading
#
# - Wing and Gong, "Testing and Verifying Concurrent Objects" (1993). This is the search that you have completed.
# - Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects" (1990), §1 and §3. They show
#   that linearizability can be checked separately for each key.
# - Kingsbury, ["Jepsen: etcd and Consul"](https://aphyr.com/posts/316-jepsen-etcd-and-consul) (2014).

# %% [markdown] name="shortcut-why" tags=["why"]
# <a id="shortcut"></a><a id="Stop-searching-early"></a>
# ## Pruning: stop searching early
#
# An early version of this course's own checker was tested on 102 histories from the etcd database. One small rule let
# the checker skip many orders and made the search eight times faster. The rule looked obviously correct, yet it caused
# the checker to misjudge nine of the histories.
#
# In this part you will break that rule and then find one that is safe.

# %% name="shortcut-setup"
from dslab import HistoryChart, Lab, Prediction, history_from, linearizable, print_search
from dslab.protocols.quorum import abd, workshop_cases, workshop_questions

# %% [markdown] name="shortcut-slow-task" tags=["explain"]
# ### Why a checker is slow
#
# In each step, the checker adds one operation to its order. At a dead end, it backtracks and tries another operation.
# Before our checker can say "not linearizable", it has to follow every order that the times allow, each as far as its
# dead end.
#
# Below, several clients read at the same time, after which c1 reads a value that nobody wrote. Run the cell with 4, 5,
# 6 and 7 readers, and compare the step counts.

# %% name="shortcut-slow" tags=["explain"]
readers = 4

crowd = "".join(f"c{number} reads x=1 from 2 to 5\n" for number in range(1, readers + 1))
print_search(history_from("c1 writes x=1 from 0 to 1\n" + crowd + "c1 reads x=2 from 6 to 7"))

# %% [markdown] name="shortcut-predict-task" tags=["predict"]
# Just seven readers require 13,700 steps, because they can be ordered in 5,040 ways.
#
# ### A first idea
#
# Writes without a reply make this worse, because they overlap with everything that comes later. Could the checker just
# leave them out? The next run has such a write, as its *Operations* tab shows. Make your prediction, then press play.

# %% name="shortcut-predict" tags=["predict"] fold=true
case = workshop_cases.NO_REPLY
Lab(abd.cluster(3, clients=3), schedule=case.schedule, until=case.until, start=110, properties=[linearizable()],
    predict=Prediction(**workshop_questions.NO_REPLY), tab="Operations", title="A write without a reply")

# %% [markdown] name="shortcut-break-task" tags=["play"]
# ### Break it
#
# The checker must keep such writes, then. A better idea is to backtrack less often. Suppose that the checker has placed
# an operation, and every order from there leads to a dead end. Must it try another operation in that position?
#
# Our early checker did not try any other operation if the one it had placed left the value unchanged. It seemed that
# such an operation could not have caused the dead end.
#
# Change one value in the history below so that a checker with this shortcut gives a wrong verdict.

# %% name="shortcut-break" tags=["play"]
def nothing_changed(operation, before, after):
    return before == after

print_search(history_from("""
    c1 writes x=1 from 0 to 2
    c1 writes x=1 from 3 to 10
    c2 writes x=2 from 4 to 8
    c3 reads x=2 from 11 to 12
"""), shortcut=nothing_changed)

# %% [markdown] name="shortcut-break-answer" tags=["play"]
# <details><summary>Which value is it?</summary>
#
# Have c3 read 1. The checker places the second `x=1` right after the first, where it changes nothing. This leads to a
# dead end, and the shortcut forbids another attempt. Placed after `x=2`, however, the same write would have changed the
# value and explained c3's answer.
#
# </details>

# %% [markdown] name="history-shortcut-statement" tags=["exercise"]
# ### Exercise: a safe shortcut (10 minutes)
#
# The checker calls your function when it has placed `operation` and found only dead ends after it. Return `True` if
# every other operation in that position would also lead to a dead end. The checker then skips those operations.
#
# - `operation` is a dictionary with `"client"`, `"do"`, `"value"`, `"invoked"` and `"completed"`, as in the previous
#   part.
# - `before` and `after` are the values that the single server holds before and after this operation.
#
# Your rule must never change a verdict, and it must reduce the number of steps. Always returning `False` is safe but
# too slow.

# %% name="history-shortcut-exercise" tags=["exercise"] points=3 learned="A checker can skip some orders and still give the same verdict."
def need_not_go_back(operation, before, after):
    """Returns True if no other operation has to be tried in this place."""
    ### BEGIN SOLUTION
    return operation["do"] == "read"
    ### END SOLUTION

# %% [markdown] name="history-shortcut-hints" tags=["hints"]
# 1. The value is 1, and three overlapping operations remain: a write of 1, a write of 2, and a read of 2. After
#    they have all ended, another read returns 1. Place the write of 1 first: it changes nothing, but can you finish
#    the order? Is there an order that works?
# 2. Suppose that a valid order has this operation in a later position, and move it up to the current one. The shortcut
#    is safe if this move can never change what another operation sees. The operation must therefore leave the value
#    unchanged wherever it appears, not just in this position. Equal values of `before` and `after` don't prove that.

# %% name="history-shortcut-mutant-unchanged" tags=["mutant"] property="Nothing possible is refused" catalogue="S3"
def need_not_go_back(operation, before, after):
    return before == after

# %% name="history-shortcut-mutant-greedy" tags=["mutant"] property="Nothing possible is refused" catalogue="S3"
def need_not_go_back(operation, before, after):
    return True

# %% name="history-shortcut-mutant-answered" tags=["mutant"] property="Nothing possible is refused" catalogue="S4"
def need_not_go_back(operation, before, after):
    return operation["completed"] is not None

# %% name="history-shortcut-mutant-never" tags=["mutant"] property="No needless second try" catalogue="S3"
def need_not_go_back(operation, before, after):
    return False

# %% name="history-shortcut-check" tags=["check"] points=2 title="Saves time and stays right"
import builtins
import dslab

dslab.judge_shortcut("history-shortcut", need_not_go_back, seeds=builtins.range(25), minutes=10)

# %% name="history-shortcut-hidden" tags=["hidden"] points=1 title="Stays right for histories that you have not seen"
import builtins
import dslab

dslab.judge_shortcut("history-shortcut", need_not_go_back, seeds=builtins.range(1000, 1020), minutes=10)

# %% [markdown] name="shortcut-own-task" tags=["play"]
# ### Your checker on a large history
#
# Here are 50 concurrent readers. Without a shortcut, the checker would have to try more than 10⁶⁴ orders. How many
# steps does it need with your rule?

# %% name="shortcut-own" tags=["play"]
crowd = "".join(f"c{number} reads x=1 from 2 to 5\n" for number in range(1, 51))
print_search(history_from("c1 writes x=1 from 0 to 1\n" + crowd + "c1 reads x=2 from 6 to 7"),
             shortcut=need_not_go_back)

# %% [markdown] name="shortcut-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# It needs 51 steps, because it tries only one order. A large number of overlapping writes can still make it slow, so
# real checkers also remember their dead ends and never explore the same one twice.
#
# </details>

# %% [markdown] name="shortcut-summary" tags=["reflect"]
# ### In short
#
# The number of orders grows very quickly with the number of overlapping operations, so a checker needs shortcuts that
# never change its verdict. It can't leave out the writes without a reply, because a later read may have seen one. Nor
# can it stop backtracking just because a write left the value unchanged, since that write may be needed in a later
# position.

# %% [markdown] name="shortcut-reading" tags=["reading"]
# ### Reading
#
# - Lowe, "Testing for Linearizability" (2017), which extends the search to remember dead ends.
# - Wing and Gong, "Testing and Verifying Concurrent Objects" (1993).
