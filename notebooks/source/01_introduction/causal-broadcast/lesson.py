# %% [markdown] name="causal-why" tags=["why"]
# ## Causal broadcast: messages that wait
#
# Version 3.6 of the database MongoDB offered a new guarantee: a client would see causes before their effects. In 2018,
# the company Jepsen tested this. In these tests, it held with safer settings, but [with the default settings it did
# not](https://jepsen.io/analyses/mongodb-3-6-4).
#
# In this part you will build a clock that tells which events can have caused which. Then you will build a chat that
# never shows an answer before its question.

# %% name="causal-setup"
from dslab import Lab, Prediction, show_without
from dslab.protocols import causal_delivery, vector_clocks
from dslab.protocols.causal_delivery.cases import SLOW_QUESTION, WHILE_HOLDING
from dslab.protocols.causal_delivery.questions import STAMP_WHILE_HOLDING

# %% [markdown] name="vector-explain" tags=["explain"]
# ### One count for each peer
#
# Ada, Ben and Cem chat as in part 1.4. Writing a message is an event, and so is receiving one. A smaller Lamport
# timestamp does not tell whether an event happened before another, or is concurrent with it.
#
# So let each peer keep three counts, in the order Ada, Ben, Cem. With `[1, 2, 0]`, Ben knows of one of Ada's events,
# two of his own, and none of Cem's. Such a list is a *vector clock*. A message carries a copy, its *vector timestamp*,
# or stamp for short. Its receiver learns of every event that the author knew of.
#
# ### Break the comparison
#
# This lab compares two stamps with Python's `<`.
#
# 1. Press play. The comparison is right for all three messages.
# 2. Find the "Yes!" that reaches Cem. Drag its head down, below the point where Cem writes "Hello".
#
# <details><summary>With the keyboard</summary>
#
# Tab to the arrows, select one with ← and →, and press Enter. Choose *Delay…* and then *Apply*.
#
# </details>

# %% name="vector-break" tags=["play"] done=["end then not had('delay')", "did('delay' where source == 'Ben' and target == 'Cem') then violated()"]
def less_than(a, b):
    return a < b

Lab(vector_clocks.cluster(before=less_than), title="Three counts")

# %% [markdown] name="vector-break-answer" tags=["explain"]
# <details><summary>What went wrong?</summary>
#
# With the delay, "Hello" has `[1, 0, 2]` and "Yes!" has `[1, 2, 0]`. Each author knew of events that the other did not,
# so the messages are concurrent. But `<` looks only at the first position where the lists differ. There, 0 is less than
# 2, so it wrongly says that "Hello" happened before "Yes!".
#
# </details>

# %% [markdown] name="vector-clock-statement" tags=["exercise"]
# ### Exercise: a vector clock (20 minutes)
#
# Write two functions: `tick` updates a clock, and `before` compares two clocks.
#
# A peer calls `tick` each time it writes or receives a message. Return the peer's new clock as a list. The new clock
# must count every event that the peer now knows about, including this one.
#
# - `clock` is the peer's clock before this event.
# - `me` is the peer's position in the list: 0, 1 or 2.
# - `stamp` is the stamp of the message that the peer receives. If the peer writes a message, `stamp` is `[0, 0, 0]`.
#
# `before` gets `a` and `b`, the clocks of two events. Return `True` if the first event happened before the second, and
# `False` otherwise. The check compares your answers with the graph of a run, for every pair of events.

# %% name="vector-clock-exercise" tags=["exercise"] points=6 learned="Two vector clocks tell you whether one event happened before the other."
def tick(clock, me, stamp):
    ### BEGIN SOLUTION
    new = [max(mine, theirs) for mine, theirs in zip(clock, stamp)]
    new[me] += 1
    return new
    ### END SOLUTION

def before(a, b):
    ### BEGIN SOLUTION
    return a != b and all(x <= y for x, y in zip(a, b))
    ### END SOLUTION

# %% [markdown] name="vector-clock-hints" tags=["hints"]
# 1. Ben's clock is `[2, 1, 0]`, and he receives a message with the stamp `[1, 0, 3]`. How many events of each peer
#    does he know of afterwards, including this one? For `before`, compare `[1, 0, 0]` with `[1, 2, 0]`, with
#    `[0, 3, 0]`, and with itself. In which pairs does the second event know of the first?
# 2. Treat each position separately: the higher count already includes the events of the lower one, so never add the
#    two. The new event itself counts only at this peer's position. One event happened before another if the second
#    knows all that the first knows, and they are not the same event. Python's `<` on two lists stops at the first
#    difference, so it can't test this.

# %% name="vector-clock-mutant-whole-list" tags=["mutant"] property="The stamp tells of events" catalogue="F10"
def tick(clock, me, stamp):
    new = max(clock, stamp)
    new[me] += 1
    return new

def before(a, b):
    return a != b and all(x <= y for x, y in zip(a, b))

# %% name="vector-clock-mutant-adds" tags=["mutant"] property="both know of the same event"
def tick(clock, me, stamp):
    new = [x + y for x, y in zip(clock, stamp)]
    new[me] += 1
    return new

def before(a, b):
    return a != b and all(x <= y for x, y in zip(a, b))

# %% name="vector-clock-mutant-less-than" tags=["mutant"] property="knows of more" catalogue="F10"
def tick(clock, me, stamp):
    new = list(map(max, clock, stamp))
    new[me] += 1
    return new

def before(a, b):
    return a < b

# %% name="vector-clock-mutant-sums" tags=["mutant"] property="knows of more" catalogue="F8"
def tick(clock, me, stamp):
    new = list(map(max, clock, stamp))
    new[me] += 1
    return new

def before(a, b):
    return sum(a) < sum(b)

# %% name="vector-clock-mutant-all-smaller" tags=["mutant"] property="knows of every event"
def tick(clock, me, stamp):
    new = list(map(max, clock, stamp))
    new[me] += 1
    return new

def before(a, b):
    return all(x < y for x, y in zip(a, b))

# %% name="vector-clock-mutant-itself" tags=["mutant"] property="before itself"
def tick(clock, me, stamp):
    new = list(map(max, clock, stamp))
    new[me] += 1
    return new

def before(a, b):
    return all(x <= y for x, y in zip(a, b))

# %% name="vector-clock-check" tags=["check"] points=2 title="A clock counts the events that its peer knows of"
import dslab
dslab.judge_calls("vector-clock", tick, dslab.vector_clocks.steps.ticks(dslab.happened_before), minutes=10,
                  right="After every event, `tick` counted exactly the events that the peer knew of.")

# %% name="vector-clock-check-before" tags=["check"] points=2 title="Two clocks tell what the graph tells"
import dslab
dslab.judge_calls("vector-clock", before, dslab.vector_clocks.steps.pairs(dslab.happened_before), minutes=10,
                  right="For every pair of events, `before` and the graph gave the same answer.")

# %% name="vector-clock-hidden" tags=["hidden"] points=2 title="Both hold in chats that you have not seen"
import dslab
dslab.judge_calls("vector-clock", tick, dslab.vector_clocks.steps.ticks(dslab.happened_before, 41, 42, 43))
dslab.judge_calls("vector-clock", before, dslab.vector_clocks.steps.pairs(dslab.happened_before, 44))

# %% [markdown] name="vector-own-task" tags=["play"]
# ### Your own clocks
#
# This chat uses your two functions. Delay "Yes!" as before, or drop any message. If your functions passed the checks,
# the comparison now stays right.

# %% name="vector-own" tags=["play"] fold=true
Lab(vector_clocks.steps.own_chat(tick, before), title="Your own clocks")

# %% [markdown] name="causal-explain" tags=["explain"]
# ### Receive now, deliver later
#
# A peer receives a message when the network brings it. It delivers the message when it shows it in the chat window. In
# between, the message can wait in a *hold-back queue*.
#
# With *FIFO broadcast*, for "first in, first out", a message waits only for its author's earlier messages. So Ben's
# "Yes!" can still appear before Ada's "Lunch?". With *causal broadcast*, it waits for everything that was in its
# author's window.
#
# ![](queue.svg)
#
# For this, the clock counts each author's delivered messages, and no other events. A stamp already counts the new
# message. So "Yes!" has `[1, 1, 0]`, for "Lunch?" and for itself.

# %% [markdown] name="causal-stamp-task" tags=["predict"]
# ### Cem writes, too
#
# Answer the question, and press play. In the chat windows, a message that is held back has a dashed border. Then *Drop*
# a single message so that Cem never sees anything from Ada or Ben.

# %% name="causal-stamp" tags=["predict"] fold=true
Lab(causal_delivery.cluster(script=WHILE_HOLDING), schedule=SLOW_QUESTION,
    predict=Prediction(**STAMP_WHILE_HOLDING), title="Causal broadcast")

# %% [markdown] name="causal-break-answer" tags=["play"]
# <details><summary>Which message?</summary>
#
# Drop "Lunch?" on its way to Cem. He then holds back both of Ben's messages forever. A real chat needs reliable
# broadcast underneath.
#
# </details>

# %% [markdown] name="hold-back-statement" tags=["exercise"]
# ### Exercise: show it or hold it back (15 minutes)
#
# Write the rule for causal broadcast. Return `True` if a peer may show a message now, and `False` if the message must
# wait.
#
# - `clock` is a list. It counts the messages from Ada, Ben and Cem in this peer's window.
# - `author` is the position of the message's author in that list: 0, 1 or 2.
# - `stamp` is the message's stamp. It counts the messages in the author's window, including this one.
#
# The message is not in the window yet. If you return `False`, the peer asks again each time it shows another received
# message. Don't let a message wait longer than necessary.

# %% name="hold-back-exercise" tags=["exercise"] points=4 learned="No peer sees an answer before its question."
def may_show(clock, author, stamp):
    ### BEGIN SOLUTION
    is_next = stamp[author] == clock[author] + 1
    return is_next and all(stamp[i] <= clock[i] for i in range(len(clock)) if i != author)
    ### END SOLUTION

# %% [markdown] name="hold-back-hints" tags=["hints"]
# 1. A peer's clock is `[1, 0, 0]`, and a message from Ben, at position 1, arrives. Try the stamps `[1, 1, 0]`,
#    `[0, 1, 0]`, `[1, 2, 0]` and `[2, 1, 0]`. For each, list the messages that Ben had in his window before he wrote.
#    Does this peer lack any of them?
# 2. The author's position needs a different test from the other positions, because there the stamp counts this
#    message too. The message must be the very next one from its author. From everybody else, the peer must already
#    show at least what the author had seen. It does no harm if the peer has seen more.

# %% name="hold-back-mutant-author-only" tags=["mutant"] property="had read" catalogue="F14"
def may_show(clock, author, stamp):
    return stamp[author] == clock[author] + 1

# %% name="hold-back-mutant-others-only" tags=["mutant"] property="that it is missing"
def may_show(clock, author, stamp):
    return all(stamp[i] <= clock[i] for i in range(3) if i != author)

# %% name="hold-back-mutant-waits-for-itself" tags=["mutant"] property="The stamp also counts"
def may_show(clock, author, stamp):
    return all(stamp[i] <= clock[i] for i in range(3))

# %% name="hold-back-mutant-same-window" tags=["mutant"] property="a reason to wait"
def may_show(clock, author, stamp):
    return stamp[author] == clock[author] + 1 and all(stamp[i] == clock[i] for i in range(3) if i != author)

# %% name="hold-back-mutant-sums" tags=["mutant"] property="had read" catalogue="F10"
def may_show(clock, author, stamp):
    return sum(stamp) <= sum(clock) + 1

# %% name="hold-back-check" tags=["check"] points=3 title="A message waits just for what its author had seen"
import dslab
dslab.judge_calls("hold-back", may_show, dslab.causal_delivery.steps.arrivals(), minutes=15,
                  right="Each message waited for all that its author had seen, and for nothing else.")

# %% name="hold-back-hidden" tags=["hidden"] points=1 title="The same holds in chats that you have not seen"
import dslab
dslab.judge_calls("hold-back", may_show, dslab.causal_delivery.steps.arrivals(51, 52, 53, 54))

# %% [markdown] name="causal-own-task" tags=["play"]
# ### Your own chat
#
# These peers use your function, and Cem writes earlier. Press play. At the end, do all three windows show the
# messages in the same order?

# %% name="causal-own" tags=["play"] fold=true
Lab(causal_delivery.steps.own_chat(may_show), schedule=SLOW_QUESTION, title="Your own chat")

# %% [markdown] name="causal-own-answer" tags=["reflect"]
# <details><summary>Answer</summary>
#
# No. "Hello" and "Lunch?" are concurrent, so neither waits for the other.
#
# </details>

# %% [markdown] name="causal-summary" tags=["reflect"]
# ### In short
#
# A vector clock has one count for each process. An event happened before another exactly if their vectors differ, and
# no entry of the first is higher.
#
# Causal broadcast counts delivered messages instead of events. A message waits until it is its sender's next, and all
# else that its sender had delivered is delivered here. If no process forgets its state, causes then come before their
# effects. Concurrent messages may be delivered in different orders. A lost message blocks all that depend on it.

# %% [markdown] name="causal-notes" tags=["notes"]
# ### Notes: vector clocks and ordered broadcast

# %% [markdown] name="causal-notes-trace" tags=["notes"]
# #### A worked run
#
# Ada asks "Lunch?", and Ben answers "Yes!" and "Where?". Cem receives them in reverse order. He may hold a message back
# before he delivers it to his application.
#
# In *FIFO broadcast*, each sender numbers its messages. Labels such as R4 name the rules below, and we omit the copies
# for Ada.
#
# ![](fifo-run.svg)
#
# In *causal broadcast*, a clock counts the delivered messages of each sender. A message carries its sender's clock as a
# stamp, which counts the message itself too.
#
# ![](causal-run.svg)
#
# 1. "Where?" is Ben's second message, and Cem has not delivered Ben's first (R8).
# 2. The stamp of "Yes!" counts a message of Ada's that Cem lacks (R9).
# 3. "Lunch?" needs nothing. Its delivery frees "Yes!", which frees "Where?" (R10).
#
# A *vector clock* counts all events instead, including receipts. A receiver takes the higher count in each entry,
# and adds 1 to its own.
#
# ![](counting.svg)

# %% [markdown] name="causal-notes-model" tags=["notes"]
# #### System model
#
# A fixed group of $n$ processes communicates only by messages. The system is asynchronous. As in part 1.4, $a \to b$
# means that event $a$ happened before event $b$.
#
# - **M1.** Processes fail only by crash-stop. A correct process takes each of its steps in the end.
# - **M2.** Messages may be delayed, reordered or duplicated, but not changed or invented.
# - **M3.** If a correct process broadcasts or receives a message, every other correct process has it in the end.
#
# Only Theorem 1.8.3 needs M3. The other results also hold when messages are lost.
#
# #### Definitions
#
# - A *vector clock* has one counter for each process. Its value just after an event $a$ is that event's *vector
#   timestamp* $V(a)$.
# - In the *vector order*, $V \le W$ means that $V[j] \le W[j]$ for every $j$. We write $V < W$ if also $V \ne W$.
# - A *hold-back queue* keeps the messages that a process has received from the network, but has not yet delivered to
#   its application.
# - *Best-effort broadcast* sends one copy to each other process. If the sender crashes, only some may get it, even over
#   reliable links.
# - The *causal past* of a message holds all messages that its sender had broadcast or delivered before broadcasting it.
#   It also holds the causal pasts of these messages.
# - *FIFO broadcast* is reliable broadcast with *FIFO order*: a process delivers a message only after all earlier
#   broadcasts of the same sender.
# - *Causal broadcast* is reliable broadcast with *causal order*: a process delivers a message only after its whole
#   causal past.
# - A store has *FIFO consistency*, or *PRAM consistency*, if each process can put its own reads and everybody's writes
#   into one sequence, as follows. The operations of every process keep their order, and each read returns the latest
#   value of its variable in the sequence. Different processes may use different sequences.
# - Two updates *commute* if, from every state, both orders of applying them give the same state.
#
# For example, "Lunch?" is in the causal past of "Yes!". This is happened-before among broadcasts, with deliveries in
# place of receipts. Two messages are concurrent if neither is in the other's causal past. Causal order implies FIFO
# order, because a message's causal past includes its sender's earlier broadcasts.
#
# A broadcast to a group is also called a *multicast*. Best-effort broadcast costs $n - 1$ messages, but does not give
# M3, because the sender may crash halfway. In eager reliable broadcast (part 1.5), everybody therefore relays the first
# copy. Over reliable links, this gives M3 for at most $n(n - 1)$ messages.

# %% [markdown] name="causal-notes-algorithm-vector" tags=["notes", "algorithm"] code=["protocols/vector_clocks/protocol.py"]
# #### Algorithm: Vector clock
#
# **State.** Each process keeps `clock` ($n$ zeros) in memory.
#
# **Messages.** The algorithm sends none of its own. Each message of the application gets a field `stamp`.
#
# **A process sends, or takes a local step.**
# - **R1.** Add 1 to your own entry of `clock`.
# - **R2.** If it is a send, put a copy of the new `clock` into the message as its `stamp`.
#
# **A process receives a message.**
# - **R3.** Raise each entry of `clock` to that of `stamp`, if that is higher. Then add 1 to your own entry.
#
# **Departures.** Vector clocks are due to Fidge (1988) and, independently, Mattern (1989). In our chat, one send
# addresses both other peers, and counts as one event.

# %% [markdown] name="causal-notes-vectors" tags=["notes"]
# #### Vectors characterise happened-before
#
# **Theorem 1.8.1 (Vector clocks).** Under M1, M2 and R1 to R3, $a \to b$ holds exactly if $V(a) < V(b)$.
#
# The idea is that a vector describes a set of events. Comparing two vectors tests whether one set contains the other.
#
# **Proof.** Let the set $P(b)$ hold $b$ and all events that happened before $b$. If this set holds an event, it also
# holds all earlier events of the same process.
#
# 1. $V(b)[j]$ counts the events of process $j$ in $P(b)$, by induction on the run. A send or local step adds only
#    itself to the previous event's set (R1, M1). A receipt also adds the set of its send, and the stamp is the vector
#    of that set (R2, M2). Each of the two sets holds the events of $j$ from the first on, without gaps. So their union
#    has the higher of the two counts. The receiver takes this count, and then counts the receipt itself (R3).
# 2. If $a \to b$, then $P(b)$ contains $P(a)$, and also $b$, which $P(a)$ lacks. So no count is lower for $b$, and one
#    is higher, which means $V(a) < V(b)$.
# 3. Let $V(a) < V(b)$, and let $a$ be event number $k$ of process $j$. Then $V(b)[j] \ge V(a)[j] = k$, so $P(b)$ holds
#    $a$. The vectors differ, so $a \ne b$, and therefore $a \to b$. ∎
#
# ![](vectors.svg)
#
# Different events have different vectors, since otherwise each would be in the other's set. So two events are
# concurrent exactly if each vector is higher in some entry, as with [1, 2, 0] and [1, 0, 2].

# %% [markdown] name="causal-notes-algorithm-fifo" tags=["notes", "algorithm"]
# #### Algorithm: FIFO broadcast
#
# **State.** Each process keeps `clock` ($n$ zeros) and the hold-back queue `held` (empty) in memory. Here `clock[j]`
# counts the delivered messages of process $j$.
#
# **Messages.** Each carries its original sender $j$, a number $k$ and its text. It travels by reliable broadcast (M3).
#
# **A process broadcasts.**
# - **R4.** Add 1 to your own entry of `clock`. Send the message to all others with this number, and deliver it.
#
# **A process receives a message.**
# - **R5.** Add it to `held`, unless it is held or delivered already. While some held message has $k$ = `clock[j]` + 1,
#   remove it, deliver it, and add 1 to `clock[j]`.
#
# **Departures.** Kleppmann's notes count from 0, and a sender's own messages also pass through its queue.

# %% [markdown] name="causal-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/causal_delivery/protocol.py"]
# #### Algorithm: Causal broadcast
#
# **State.** Each process keeps `clock` ($n$ zeros) and `held` (empty) in memory. Here `clock[j]` counts the delivered
# messages of process $j$, and not its events.
#
# **Messages.** Each carries its original sender $j$, a vector `stamp` and its text. It travels by reliable broadcast
# (M3).
#
# **A process broadcasts.**
# - **R6.** Add 1 to your own entry of `clock`. Send the message to all others with a copy of `clock` as its `stamp`,
#   and deliver it.
#
# **A process receives a message.**
# - **R7.** Ignore it if it is held or delivered already. Otherwise, add it to `held`, and examine every held message.
#
# **A process examines a held message of sender $j$.**
# - **R8.** Keep it waiting if `stamp[j]` exceeds `clock[j]` + 1.
# - **R9.** Keep it waiting if any other entry of `stamp` exceeds that entry of `clock`.
# - **R10.** Otherwise, remove it from `held`, deliver it, and add 1 to `clock[j]`. Then examine all held messages
#   again.
#
# **Departures.** R8 is usually written as "wait until `stamp[j]` = `clock[j]` + 1", which is the same after R7. The
# lesson's chat relays nothing, so it has M3 only while no copy is lost.

# %% [markdown] name="causal-notes-stamps" tags=["notes"]
# #### What a stamp holds
#
# Neither algorithm adds messages. FIFO order costs one number in each message, and this causal order costs $n$.
#
# There are two conventions for the vector. Ours counts the message itself, as in the Birman–Schiper–Stephenson
# protocol. In the other, a vector `deps` counts only the causal past, so the sender's entry is lower by 1. "Yes!" then
# carries [1, 0, 0], and R8 and R9 become one test: deliver when `deps` ≤ `clock`. In some versions, a sender's own
# messages also pass through its queue, so its clock may not count them yet. Such a sender takes its entry from a
# separate count of its broadcasts.

# %% [markdown] name="causal-notes-theorem" tags=["notes"]
# #### Causal broadcast is correct
#
# Assume M1, M2 and R6 to R10. The idea is that deliveries leave no gaps. So a count says exactly which messages a
# process has delivered.
#
# **Lemma 1.8.1 (FIFO order).** A process has delivered exactly the first `clock[j]` broadcasts of each process $j$,
# once each and in order.
#
# **Proof.** Use induction on the deliveries. Only R6 and R10 change a clock, which is never lost (M1). A sender numbers
# its own messages 1, 2, 3 and so on, and delivers each at once (R6). A held message of $j$ carries this number as
# `stamp[j]` (M2). The queue holds no delivered message (R7, R10), so this number exceeds `clock[j]`. A number above
# `clock[j]` + 1 has to wait (R8). So only the very next message of $j$ can be delivered, and its delivery adds 1 to
# `clock[j]` (R10). ∎
#
# The same argument proves FIFO order for R4 and R5.
#
# **Theorem 1.8.2 (Causal order).** A process delivers a message $m$ only after the whole causal past of $m$.
#
# **Proof.** Use induction on the deliveries of that process.
#
# 1. By Lemma 1.8.1, the stamp counts exactly $m$ and the messages that its sender had delivered before (R6). These
#    include the sender's earlier broadcasts.
# 2. Any other process delivers $m$ only when its clock has reached all these counts, apart from $m$ itself (R8, R9).
#    Deliveries leave no gaps, by the lemma, so this process has then delivered all those earlier messages.
# 3. By induction, each of those messages was delivered after its own causal past. The messages and their pasts together
#    form the causal past of $m$. ∎
#
# ![](test.svg)
#
# **Theorem 1.8.3 (All deliver).** With M3 too, if a correct process $p$ delivers a message, every correct process $q$
# delivers it in the end.
#
# **Proof.** Suppose not. Among the messages that $p$ delivers and $q$ never does, let $m$ be the first that $p$
# delivers. Then $q$ receives $m$ (M3), and holds it (R7). By Theorem 1.8.2, $p$ delivered the causal past of $m$ before
# $m$. Since $m$ is the first message that $q$ misses, $q$ delivers that whole past. From then on, neither test keeps
# $m$ waiting (R8, R9).
#
# It remains to show that $q$ notices this. If the past is complete when $m$ arrives, $q$ delivers $m$ at once (R7).
# Otherwise, the last missing message comes from the queue, since the later broadcasts of $q$ itself are not in that
# past. After this delivery, $q$ examines $m$ again (R10). Either way, $q$ delivers $m$, which is a contradiction. ∎
#
# A sender delivers its own message (R6), and nobody delivers one twice or invents one (Lemma 1.8.1). So this is a
# reliable broadcast.

# %% [markdown] name="causal-notes-without" tags=["notes"]
# #### Drop an assumption
#
# In each run, Ada asks "Lunch?", and Ben answers. The run for R3 uses vector clocks alone, and the others use causal
# broadcast.
#
# | without | what happens | first false line |
# |---|---|---|
# | M3 | Ada crashes, and only Ben gets her question. Nobody relays it, so Cem waits forever. | Theorem 1.8.3 |
# | R3 | A receipt ignores the stamp. The question gets [1, 0, 0] and its answer [0, 2, 0]. | Theorem 1.8.1 |
# | R8 | Ben's "Where?" overtakes his "Yes!", and Cem delivers it first. | Lemma 1.8.1 |
# | R9 | Only FIFO order remains. Cem delivers "Yes!" before the slow question. | Theorem 1.8.2 |
# | R10 | Cem examines his queue in one pass. He delivers the slow question, but not the answers. | Theorem 1.8.3 |

# %% [markdown] name="causal-without-task" tags=["notes"]
# Switch an assumption or rule off, press play, and watch the first false line turn red. Then switch it on, and see
# every line hold. With M3, the peers relay each message.

# %% name="causal-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(causal_delivery.theory.PROOF, "R9")

# %% [markdown] name="causal-notes-copies" tags=["notes"]
# #### What each order gives a store
#
# Let each process keep a *replica*, a full copy of some data. A process reads from its own replica, broadcasts its
# writes, and applies each write on delivery. With our two algorithms, a process delivers its own writes at once (R4,
# R6), so its later reads come after them. Now list one process's reads and delivered writes in the order in which they
# happened there. Add the writes that it has not delivered at the end, oldest first. In this sequence, each read returns
# the latest value of its variable, because the replica held just that value.
#
# With FIFO broadcast, the sequence keeps the order of every process, so the store has FIFO consistency. Causal
# broadcast gives *causal consistency*, in which the sequences also respect chains through reads. Suppose that Ada
# writes a price, and Ben reads that price and then writes a bill. Then every process's sequence must have the price
# before the bill. *Sequential consistency* is stronger again: a single such sequence must hold the reads of all
# processes.
#
# Do replicas that have delivered the same updates agree? Assume that they start alike, and that updates are
# deterministic. Then only the order of the updates can make them differ. So the replicas agree if two updates commute
# whenever the broadcast may deliver them in either order.
#
# | broadcast | replicas agree if |
# |---|---|
# | reliable | all updates commute |
# | FIFO | updates of different senders commute |
# | causal | concurrent updates commute |
# | one total order for all | nothing more is needed |
#
# Additions to a counter commute, but the writes x = 1 and x = 2 do not.
#
# ![](diverge.svg)

# %% [markdown] name="causal-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# Causal order is not total: concurrent messages may be delivered in different orders. Conversely, one common order need
# not be FIFO or causal, since everybody might deliver a sender's second message before its first.
#
# Nothing bounds the waiting time or the queue, because a missing message may take any time. A stamp records what the
# sender had seen, and not what the message is about. So a message also waits for unrelated messages. Causes outside the
# system, such as a telephone call, are missed because they carry no stamp.
#
# If links lose nothing and keep their order, even best-effort broadcast has FIFO order. With two processes, it also has
# causal order. With three, an answer can overtake its question, because the two reach the third process on different
# links.
#
# Lamport timestamps cannot simply replace the vector, because a gap between them need not mean a missing message. The
# sender may just have taken some local steps.
#
# #### In real systems
#
# A vector needs an entry for each process, which is costly in a large group. Amazon's Dynamo compared versions of an
# item by vector clocks, and saved space by removing the oldest entry of a long vector. Without that entry, Dynamo could
# no longer always tell which version came from which.
#
# A message can instead name its dependencies, and wait until these are delivered. The store COPS does this for writes.
# A forum can use FIFO broadcast, and let each reply also name the post that it answers. Ben's "Yes!" then carries
# "answers Ada's post 1", however many members the forum has.

# %% [markdown] name="causal-problem-vectors" tags=["problem"]
# #### Problems
#
# **Problem 1 (4 marks).** Ada sends a message to Ben, and then takes a local step. Ben receives it, and sends a message
# to Cem. Cem takes a local step, and then receives Ben's message. Give all six vector timestamps. Which events are
# concurrent with Ada's local step? How many events happened before Cem's receipt, by its vector alone?
#
# ![](six.svg)
#
# <details><summary>Solution and marks</summary>
#
# - Ada's events get [1, 0, 0] and [2, 0, 0]. Ben's get [1, 1, 0] and [1, 2, 0]. **(1)**
# - Cem's get [0, 0, 1] and [1, 2, 2]. **(1)**
# - All four events of Ben and Cem are. Each is lower than [2, 0, 0] in Ada's entry, and higher in another. **(1)**
# - Four did. The entries add up to 5, which includes the receipt itself. **(1)**
#
# </details>

# %% [markdown] name="causal-problem-times" tags=["problem"]
# **Problem 2 (4 marks).** Ada broadcasts $a$ at time 1, which reaches Ben at 2 and Cem at 9. Ben broadcasts $b$ at 3,
# which reaches Cem at 4 and Ada at 8. Cem broadcasts $c$ at 5, which reaches both others at 6. Give the stamps under
# causal broadcast, and the time of every delivery. What changes under FIFO broadcast?
#
# <details><summary>Solution and marks</summary>
#
# - The stamps are [1, 0, 0], [1, 1, 0] and [0, 0, 1]. Cem has not delivered $b$ when he broadcasts. **(1)**
# - Ada delivers $a$ at 1, $c$ at 6 and $b$ at 8. Ben delivers $a$ at 2, $b$ at 3 and $c$ at 6. **(1)**
# - Cem delivers $c$ at 5. At 9, he delivers $a$ and then $b$. **(1)**
# - Each message is its sender's first, so none waits. Only one time changes: Cem delivers $b$ at 4. **(1)**
#
# </details>

# %% [markdown] name="causal-problem-pseudocode" tags=["problem"]
# **Problem 3 (5 marks).** A reliable broadcast hands each message once to every process, including its sender, after
# any delay. Write pseudocode for causal broadcast on top of it, with a vector that counts only the causal past. Then
# adapt it to a forum, where a post waits only for its author's earlier posts and the post that it answers.
#
# <details><summary>Solution and marks</summary>
#
# ```text
# on start at process i:
#     sent := 0; clock := n zeros; held := {}
# on broadcast(text):
#     deps := copy of clock; deps[i] := sent
#     sent := sent + 1
#     reliably broadcast (i, deps, text)
# on receiving message:
#     add message to held
#     while held has some (j, deps, text) with deps <= clock:
#         remove it from held
#         clock[j] := clock[j] + 1
#         deliver text
# ```
#
# - The state has a vector of deliveries, a count of own broadcasts, and a queue. **(1)**
# - The sender's entry comes from `sent`, because its previous message may not have come back yet. **(1)**
# - A message is delivered only if no entry of `deps` exceeds that of `clock`. **(1)**
# - A delivery raises only the sender's entry, and the queue is examined again. **(1)**
# - A post of $j$ carries its number $k$, from 1, and waits for `clock[j]` = $k - 1$. A reply to post $r$ of author $a$
#   names both, and also waits for `clock[a]` ≥ $r$. **(1)**
#
# </details>

# %% [markdown] name="causal-problem-cheaper" tags=["problem"]
# **Problem 4 (5 marks).** A team wants causal order without vectors. Its links lose nothing and keep their order. One
# design sends only a Lamport timestamp with each message, and relays nothing. When can it safely deliver, and at what
# price? Another sends each new message, its own or a received one, to all others and then delivers it. Does that give
# causal order?
#
# <details><summary>Solution and marks</summary>
#
# - A timestamp of 5 may come from its sender's local steps, or from a message that is missing here. The receiver cannot
#   tell. **(1)**
# - It can deliver the held message with the lowest timestamp, once it has received that timestamp or a higher one from
#   every other process. **(1)**
# - Idle processes must then send messages, and one crash stops further delivery. With vectors, only the causal past
#   matters. **(1)**
# - The second design gives causal order. Each process sends all messages on each link in the order in which it delivers
#   them. **(1)**
# - By induction on the run, each copy follows its whole causal past on the same link. So the receiver has delivered
#   that past. **(1)**
#
# </details>

# %% [markdown] name="causal-problem-stores" tags=["problem"]
# **Problem 5 (4 marks).** The variables x and y start at 0. Which of FIFO, causal and sequential consistency does each
# run have?
#
# (a) Ada writes x = 1 and then x = 2. Ben reads x = 2 and then x = 1.
#
# (b) Ada writes x = 1. Ben reads x = 1 and writes y = 1. Cem reads y = 1 and then x = 0.
#
# (c) Ada writes x = 1 and reads x = 2. Ben writes x = 2 and reads x = 1.
#
# <details><summary>Solution and marks</summary>
#
# - (a) It has none. Ben's sequence would have to reverse Ada's writes. **(1)**
# - (b) It has FIFO consistency. Cem can put Ben's write first, then his reads, and Ada's write last. **(1)**
# - (b) It has neither of the others. Ben's read puts Ada's write before his own, so Cem would have to read x = 1.
#   **(1)**
# - (c) It has FIFO and causal consistency, since the writes are concurrent. The two reads need opposite orders, so no
#   single sequence explains both. **(1)**
#
# </details>

# %% [markdown] name="causal-problem-commute" tags=["problem"]
# **Problem 6 (4 marks).** Two replicas start alike, and apply the same deterministic updates, each in some causal
# order. Prove that they end alike if concurrent updates commute. Show that FIFO order would not be enough.
#
# <details><summary>Solution and marks</summary>
#
# - Use induction on the number of updates; with none, the states are equal. Let $u$ be the first update at the first
#   replica. **(1)**
# - Any update before $u$ at the second replica is concurrent with $u$, because two causal orders disagree about the
#   pair. **(1)**
# - So swapping $u$ to the front there keeps the result, and keeps the order causal. Both then start with $u$, and
#   induction covers the rest. **(1)**
# - Ada adds an item to a set, and Ben sees it and removes it. No updates are concurrent, but FIFO order lets Cem apply
#   the removal first and keep the item. **(1)**
#
# </details>

# %% [markdown] name="causal-problem-four" tags=["problem", "solution"]
# **Problem 7 (5 marks): Ordered broadcast.** Four processes A, B, C and D use causal broadcast. A stamp counts the
# messages that its sender has delivered, including the new one. D has the clock [1, 0, 1, 0] and an empty queue. It
# receives $x$ from B with [2, 1, 0, 0], then $y$ from C with [2, 1, 2, 0]. Last, it receives $z$ from A with
# [2, 0, 0, 0].
#
# (a) State when a process may deliver a received message.
#
# (b) Say what D does at each receipt, and give its final clock.
#
# (c) Another program delivers a message once the sum of its stamp is at most 1 more than the sum of the clock. Prove
# that it keeps causal order, or give a run that breaks it.
#
# <details><summary>Solution and marks</summary>
#
# - (a) The sender's entry of the stamp is 1 more than that of the clock, and no other entry exceeds the clock's.
#   **(1)**
# - (b) D holds back $x$ and $y$, because it lacks A's second message. **(1)**
# - (b) At the third receipt, it delivers $z$, $x$ and $y$ in this order, and ends with [2, 1, 2, 0]. **(1)**
# - (c) In this run, the stamp of $x$ has the sum 3, and D's clock has 2. So D delivers $x$ at once. **(1)**
# - (c) This breaks causal order, because $z$ is in the causal past of $x$. **(1)**
#
# In (c), any run earns both rows if the program delivers a message before a named message of its causal past.
#
# </details>

# %% [markdown] name="causal-reading" tags=["reading"]
# ### Reading
#
# - Fidge, "Timestamps in Message-Passing Systems That Preserve the Partial Ordering" (1988), introduces vector clocks.
#   So does Mattern, ["Virtual Time and Global States of Distributed
#   Systems"](https://www.vs.inf.ethz.ch/publ/papers/VirtTimeGlobStates.pdf) (1989).
# - Birman, Schiper and Stephenson, ["Lightweight Causal and Atomic Group
#   Multicast"](https://doi.org/10.1145/128738.128742) (1991), is the source of our causal broadcast. It also treats
#   groups whose members change, under the name virtual synchrony.
# - Kleppmann, "Distributed Systems", Cambridge lecture notes: "Logical time", "Delivery order", "Broadcast algorithms"
#   and "Replication using broadcast". The solution of Problem 3 follows his algorithm.
# - DeCandia and others, "Dynamo: Amazon's Highly Available Key-value Store" (2007), §4.4.
# - Lloyd and others, "Don't Settle for Eventual" (2011), on COPS.
