# %% [markdown] name="causal-why" tags=["why"]
# ## Causal broadcast: messages that wait
#
# Version 3.6 of the MongoDB database offered a new guarantee: a client would see causes before their effects. When the
# company Jepsen tested this in 2018, the guarantee held with safer settings, but
# [with the default settings it did not](https://jepsen.io/analyses/mongodb-3-6-4).
#
# In this part you will build a clock that tells you which events may have caused which others. Then you will build a
# chat that never shows an answer before its question.

# %% name="causal-setup"
from dslab import Lab, Prediction, show_without
from dslab.protocols import causal_delivery, vector_clocks
from dslab.protocols.causal_delivery.cases import SLOW_QUESTION, WHILE_HOLDING
from dslab.protocols.causal_delivery.questions import STAMP_WHILE_HOLDING

# %% [markdown] name="vector-explain" tags=["explain"]
# ### One counter per peer
#
# Ada, Ben and Cem chat as in part 1.4, where writing a message is an event and so is receiving one. A smaller Lamport
# timestamp does not tell us whether an event happened before another or is concurrent with it.
#
# Instead, let each peer keep three counters, in the order Ada, Ben, Cem. If Ben has `[1, 2, 0]`, he knows of one of
# Ada's events, two of his own, and none of Cem's. Such a list is called a *vector clock*. Each message carries a copy,
# its *vector timestamp* (or stamp for short), so the receiver learns of every event that the author knew of.
#
# ### Break the comparison
#
# This lab compares stamps using Python's `<`.
#
# 1. Press play. The comparison is right for all three messages.
# 2. Drag the head of the "Yes!" that reaches Cem down, below the point where Cem writes "Hello".
#
# <details><summary>With the keyboard</summary>
#
# Tab to the arrows, select one with ← and →, and press Enter. Choose *Delay…* and then *Apply*.
#
# </details>

# %% name="vector-break" tags=["play"] done=["end then not had('delay')", "did('delay' where source == 'Ben' and target == 'Cem') then violated()"] targets=["*Play*", "Ben>Cem below Hello at Cem"]
def less_than(a, b):
    return a < b

Lab(vector_clocks.cluster(before=less_than), title="Three counts")

# %% [markdown] name="vector-break-answer" tags=["explain"]
# <details><summary>What went wrong?</summary>
#
# With the delay, "Hello" is stamped `[1, 0, 2]` and "Yes!" `[1, 2, 0]`. Each author knew of events that the other did
# not, so the messages are concurrent. However, `<` looks only at the first position where the lists differ. Since 0 is
# less than 2, it wrongly reports that "Hello" happened before "Yes!".
#
# </details>

# %% [markdown] name="vector-clock-statement" tags=["exercise"]
# ### Exercise: a vector clock (20 minutes)
#
# Write two functions: `tick` updates a clock, and `before` compares two clocks.
#
# A peer calls `tick` each time it writes or receives a message. Return the peer's new clock as a list that counts every
# event the peer now knows of, including this one.
#
# - `clock` is the peer's clock before this event.
# - `me` is the peer's position in the list: 0, 1 or 2.
# - `stamp` is the stamp of the incoming message, or `[0, 0, 0]` if the peer is writing a message.
#
# `before` takes the clocks `a` and `b` of two events. Return `True` if the first event happened before the second, and
# `False` otherwise. For every pair of events in a run, the check compares your answer with the run's graph.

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
# 1. Ben's clock is `[2, 1, 0]` when he receives a message stamped `[1, 0, 3]`. How many of each peer's events does he
#    now know of, including this one? For `before`, compare `[1, 0, 0]` with `[1, 2, 0]`, with `[0, 3, 0]`, and with
#    itself. In which pairs does the second event know of the first?
# 2. Treat each position separately, and never add the two counts, because the higher already includes the events of the
#    lower. The new event itself counts only at this peer's position. One event happened before another if the second
#    knows everything the first knows and they are not the same event. Python's `<` can't test this, since on lists it
#    stops at the first difference.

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

# %% name="vector-clock-check-before" tags=["check"] points=2 title="The clock comparison agrees with the graph"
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
# the comparison now keeps giving the right answer.

# %% name="vector-own" tags=["play"] fold=true
Lab(vector_clocks.steps.own_chat(tick, before), title="Your own clocks")

# %% [markdown] name="causal-explain" tags=["explain"]
# ### Receive now, deliver later
#
# A peer receives a message when it arrives from the network, and delivers it by showing it in the chat window. In
# between, the message can wait in a *hold-back queue*.
#
# With *FIFO broadcast* ("first in, first out"), a message waits only for its author's earlier messages, so Ben's "Yes!"
# can still appear before Ada's "Lunch?". With *causal broadcast*, it waits for everything that was in its author's
# window.
#
# ![](queue.svg)
#
# For this purpose, the clock counts the messages delivered from each author, and no other events. A stamp already
# includes the new message, so "Yes!" carries `[1, 1, 0]`, counting "Lunch?" and itself.

# %% [markdown] name="causal-stamp-task" tags=["predict"]
# ### Cem joins in
#
# Make your prediction, then press play. In the chat windows, a message that is being held back has a dashed border.
# Then *Drop* a single message so that Cem never sees anything from Ada or Ben.

# %% name="causal-stamp" tags=["predict"] fold=true
Lab(causal_delivery.cluster(script=WHILE_HOLDING), schedule=SLOW_QUESTION,
    predict=Prediction(**STAMP_WHILE_HOLDING), title="Causal broadcast")

# %% [markdown] name="causal-break-answer" tags=["play"]
# <details><summary>Which message?</summary>
#
# Drop the copy of "Lunch?" that goes to Cem, who then holds back both of Ben's messages forever. A real chat needs to
# be built on reliable broadcast.
#
# </details>

# %% [markdown] name="hold-back-statement" tags=["exercise"]
# ### Exercise: show it or hold it back (15 minutes)
#
# Write the delivery rule for causal broadcast. Return `True` if a peer may show a message now, and `False` if the
# message must wait.
#
# - `clock` is a list that counts the messages from Ada, Ben and Cem in this peer's window.
# - `author` is the position of the message's author in that list: 0, 1 or 2.
# - `stamp` is the message's stamp, which counts the messages in the author's window, including this one.
#
# The message is not in the window yet. If you return `False`, the peer asks again each time it shows another received
# message. Don't make a message wait longer than necessary.

# %% name="hold-back-exercise" tags=["exercise"] points=4 learned="No peer sees an answer before its question."
def may_show(clock, author, stamp):
    ### BEGIN SOLUTION
    is_next = stamp[author] == clock[author] + 1
    return is_next and all(stamp[i] <= clock[i] for i in range(len(clock)) if i != author)
    ### END SOLUTION

# %% [markdown] name="hold-back-hints" tags=["hints"]
# 1. A peer's clock is `[1, 0, 0]` when a message arrives from Ben, who is at position 1. Try the stamps `[1, 1, 0]`,
#    `[0, 1, 0]`, `[1, 2, 0]` and `[2, 1, 0]`. For each, list the messages that were in Ben's window before he wrote
#    this one. Is the peer missing any of them?
# 2. The author's position needs a different test from the others, because there the stamp also counts this message. The
#    message must be the very next one from its author. From everyone else, the peer must already have shown at least
#    what the author had seen. It does no harm if the peer has seen more.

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

# %% name="hold-back-check" tags=["check"] points=3 title="A message waits for exactly what its author had seen"
import dslab
dslab.judge_generated("hold-back", may_show, dslab.causal_delivery.steps.SPECIFICATION,
                      first=dslab.causal_delivery.steps.arrivals(), minutes=15,
                      right="Each message waited for all that its author had seen, and for nothing else.")

# %% name="hold-back-hidden" tags=["hidden"] points=1 title="The same holds in chats that you have not seen"
import dslab
dslab.judge_generated("hold-back", may_show, dslab.causal_delivery.steps.SPECIFICATION, seed=53,
                      first=dslab.causal_delivery.steps.arrivals(51, 52))

# %% [markdown] name="causal-own-task" tags=["play"]
# ### Your own chat
#
# These peers use your function, and this time Cem writes earlier. Press play. At the end, do all three windows show the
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
# A vector clock has one counter per process. One event happened before another if and only if their vectors differ and
# no entry of the first is higher.
#
# Causal broadcast counts delivered messages instead of events. A message waits until it is the next one from its sender
# and the receiver has delivered everything else that the sender had delivered. Causes then come before their effects,
# provided that no process forgets its state. Concurrent messages may be delivered in different orders, and a lost
# message blocks every message that depends on it.

# %% [markdown] name="causal-notes" tags=["notes"]
# ### Notes: vector clocks and ordered broadcast

# %% [markdown] name="causal-notes-trace" tags=["notes"]
# #### A worked run
#
# Ada asks "Lunch?", and Ben answers "Yes!" and "Where?". Cem receives the three messages in reverse order, but may hold
# a message back before delivering it to his application.
#
# In *FIFO broadcast*, each sender numbers its messages. Labels such as R4 refer to the rules below, and the copies sent
# to Ada are omitted.
#
# ![](fifo-run.svg)
#
# In *causal broadcast*, a clock counts the messages delivered from each sender. Every message is stamped with its
# sender's clock, which also counts the message itself.
#
# ![](causal-run.svg)
#
# 1. "Where?" is Ben's second message, but Cem has not yet delivered Ben's first (R8).
# 2. The stamp of "Yes!" counts a message from Ada that Cem is missing (R9).
# 3. "Lunch?" depends on nothing. Delivering it unblocks "Yes!", which in turn unblocks "Where?" (R10).
#
# A *vector clock*, by contrast, counts all events, including receipts. The receiver takes the higher count in each
# entry and increments its own entry.
#
# ![](counting.svg)

# %% [markdown] name="causal-notes-model" tags=["notes"]
# #### System model
#
# A fixed group of $n$ processes communicates only by sending messages, and the system is asynchronous. As in part 1.4,
# $a \to b$ means that event $a$ happened before event $b$.
#
# - **M1.** All failures are crash-stop. A correct process eventually takes each of its steps.
# - **M2.** Messages may be delayed, reordered or duplicated, but not altered or fabricated.
# - **M3.** If a correct process broadcasts or receives a message, every other correct process eventually has it.
#
# Only Theorem 1.8.3 needs M3. The other results hold even if messages are lost.
#
# #### Definitions
#
# - A *vector clock* has one counter per process. Its value immediately after an event $a$ is that event's
#   *vector timestamp* $V(a)$.
# - In the *vector order*, $V \le W$ means that $V[j] \le W[j]$ for every $j$. We write $V < W$ if in addition
#   $V \ne W$.
# - A *hold-back queue* stores the messages that a process has received from the network but not yet delivered to its
#   application.
# - *Best-effort broadcast* sends one copy to every other process. If the sender crashes, the message may reach only
#   some of them, even over reliable links.
# - The *causal past* of a message consists of all messages that its sender had broadcast or delivered before
#   broadcasting it, together with their causal pasts.
# - *FIFO broadcast* is reliable broadcast with *FIFO order*: a process delivers a message only after all earlier
#   broadcasts from the same sender.
# - *Causal broadcast* is reliable broadcast with *causal order*: a process delivers a message only after the message's
#   entire causal past.
# - A store has *FIFO consistency*, or *PRAM consistency*, if each process can arrange its own reads and everyone's
#   writes in a single sequence that meets two conditions. Every process's operations appear in their original order,
#   and each read returns the latest value of its variable in the sequence. Different processes may use different
#   sequences.
# - Two updates *commute* if, starting from any state, applying them in either order produces the same state.
#
# For example, "Lunch?" is in the causal past of "Yes!". This relation is happened-before among broadcasts, with
# deliveries in place of receipts, and two messages are concurrent if neither is in the other's causal past. Causal
# order implies FIFO order, because a message's causal past includes its sender's earlier broadcasts.
#
# A broadcast to a group is also called a *multicast*. Best-effort broadcast costs $n - 1$ messages but does not
# guarantee M3, because the sender may crash partway through. That is why, in eager reliable broadcast (part 1.5), every
# process relays its first copy. Over reliable links, this guarantees M3 with at most $n(n - 1)$ messages.

# %% [markdown] name="causal-notes-algorithm-vector" tags=["notes", "algorithm"] code=["protocols/vector_clocks/protocol.py"]
# #### Algorithm: Vector clock
#
# **State.** Each process keeps `clock` (initially $n$ zeros) in memory.
#
# **Messages.** The algorithm sends no messages of its own, but adds a `stamp` field to each application message.
#
# **A process sends a message or takes a local step.**
# - **R1.** Increment your own entry of `clock`.
# - **R2.** If the event is a send, set the message's `stamp` to a copy of the new `clock`.
#
# **A process receives a message.**
# - **R3.** Raise each entry of `clock` to the corresponding entry of `stamp`, if that is higher. Then increment your
#   own entry.
#
# **Departures.** Vector clocks are due to Fidge (1988) and, independently, Mattern (1989). In our chat, a single send
# addresses both of the other peers and counts as one event.

# %% [markdown] name="causal-notes-vectors" tags=["notes"]
# #### Vectors characterise happened-before
#
# **Theorem 1.8.1 (Vector clocks).** Under M1, M2 and R1 to R3, $a \to b$ if and only if $V(a) < V(b)$.
#
# The idea is that a vector describes a set of events, so comparing two vectors tests whether one set contains the
# other.
#
# **Proof.** Let $P(b)$ be the set consisting of $b$ and all events that happened before $b$. If this set contains an
# event, it also contains all earlier events of the same process.
#
# 1. We show by induction on the run that $V(b)[j]$ counts the events of process $j$ in $P(b)$. A send or local step
#    adds only itself to the previous event's set (R1, M1). A receipt also adds the set of the corresponding send, whose
#    vector is the stamp (R2, M2). Both sets contain the events of $j$ from the first onwards, without gaps, so the
#    count for their union is the higher of the two. The receiver takes this count and then counts the receipt itself
#    (R3).
# 2. If $a \to b$, then $P(b)$ contains all of $P(a)$ as well as $b$, which is not in $P(a)$. Hence no count is lower
#    for $b$ and one is higher, which means that $V(a) < V(b)$.
# 3. Suppose that $V(a) < V(b)$, and let $a$ be event number $k$ of process $j$. Then $V(b)[j] \ge V(a)[j] = k$, so
#    $P(b)$ contains $a$. Since the vectors differ, $a \ne b$, and therefore $a \to b$. ∎
#
# ![](vectors.svg)
#
# Distinct events have distinct vectors, since otherwise each would be in the other's set. It follows that two events
# are concurrent if and only if each vector is higher in some entry, as with [1, 2, 0] and [1, 0, 2].

# %% [markdown] name="causal-question-compare" tags=["notes"]
# **Question.** Event $e$ has the vector [1, 2, 0]. Events $f$, $g$ and $h$ have [0, 0, 1], [1, 2, 3] and [1, 1, 0]. Did
# each of them happen before $e$, after it, or concurrently?
#
# <details><summary>Answer</summary>
#
# Event $f$ is concurrent with $e$, because each vector is higher in some entry. Since $V(h) < V(e) < V(g)$, event $h$
# happened before $e$, and $g$ after it.
#
# </details>

# %% name="causal-question-compare-key" tags=["key"]
from dslab.problems import Choice, Problem

def relation(event, right):
    questions = {"before": f"Does e know of every event that {event} knows of?",
                 "after": f"Does {event} know of every event that e knows of?",
                 "concurrent": "Is each of the two vectors higher in some entry?"}
    del questions[right]
    return Choice(f"{event} relative to e", right, questions)

Problem(f=relation("f", "concurrent"), g=relation("g", "after"), h=relation("h", "before"),
        afterwards="Now compare your reasons with the answer.")

# %% [markdown] name="causal-notes-algorithm-fifo" tags=["notes", "algorithm"]
# #### Algorithm: FIFO broadcast
#
# **State.** Each process keeps `clock` (initially $n$ zeros) and the hold-back queue `held` (initially empty) in
# memory. Here `clock[j]` counts the messages delivered from process $j$.
#
# **Messages.** Each message carries its original sender $j$, a number $k$ and its text, and is sent by reliable
# broadcast (M3).
#
# **A process broadcasts.**
# - **R4.** Increment your own entry of `clock`. Send the message with this number to all other processes, and deliver
#   it.
#
# **A process receives a message.**
# - **R5.** Add it to `held`, unless it is already held or delivered. While some held message has $k$ = `clock[j]` + 1,
#   remove it, deliver it, and increment `clock[j]`.
#
# **Departures.** In Kleppmann's notes, numbering starts at 0, and a sender's own messages also pass through its queue.

# %% [markdown] name="causal-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/causal_delivery/protocol.py"]
# #### Algorithm: Causal broadcast
#
# **State.** Each process keeps `clock` (initially $n$ zeros) and `held` (initially empty) in memory. Here `clock[j]`
# counts the messages delivered from process $j$, not its events.
#
# **Messages.** Each message carries its original sender $j$, a vector `stamp` and its text, and is sent by reliable
# broadcast (M3).
#
# **A process broadcasts.**
# - **R6.** Increment your own entry of `clock`. Send the message to all other processes with a copy of `clock` as its
#   `stamp`, and deliver it.
#
# **A process receives a message.**
# - **R7.** Ignore it if it is already held or delivered. Otherwise, add it to `held` and examine every held message.
#
# **A process examines a held message from sender $j$.**
# - **R8.** Keep it waiting if `stamp[j]` exceeds `clock[j]` + 1.
# - **R9.** Keep it waiting if any other entry of `stamp` exceeds the corresponding entry of `clock`.
# - **R10.** Otherwise, remove it from `held`, deliver it, and increment `clock[j]`. Then examine all held messages
#   again.
#
# **Departures.** R8 is usually written as "wait until `stamp[j]` = `clock[j]` + 1", which is equivalent given R7. The
# chat in the lesson does not relay messages, so it satisfies M3 only as long as no copy is lost.

# %% [markdown] name="causal-problem-times" tags=["problem"]
# **Problem 1 (4 marks).** At time 1, Ada broadcasts $a$, which reaches Ben at 2 and Cem at 9. At 3, Ben broadcasts $b$,
# which reaches Cem at 4 and Ada at 8. At 5, Cem broadcasts $c$, which reaches the other two at 6. Give the stamps and
# the time of every delivery under causal broadcast. What changes under FIFO broadcast?
#
# <details><summary>Solution and marks</summary>
#
# - The stamps are [1, 0, 0], [1, 1, 0] and [0, 0, 1]. Cem has not delivered $b$ when he broadcasts. **(1)**
# - Ada delivers $a$ at 1, $c$ at 6 and $b$ at 8. Ben delivers $a$ at 2, $b$ at 3 and $c$ at 6. **(1)**
# - Cem delivers $c$ at 5. At 9, he delivers $a$ and then $b$. **(1)**
# - Each message is its sender's first, so none has to wait. Only one delivery time changes: Cem delivers $b$
#   at 4. **(1)**
#
# </details>

# %% name="causal-problem-times-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    stamps=Value("the stamps of a, b and c, as three lists in a list, each in the order Ada, Ben, Cem",
                 [[1, 0, 0], [1, 1, 0], [0, 0, 1]], "What has each sender delivered when it broadcasts?",
                 [([[1, 0, 0], [1, 1, 0], third], "Cem has received b by time 5, but has he delivered it?")
                  for third in ([1, 1, 1], [0, 1, 1])]),
    ada=Value("when Ada delivers a, b and c, as a list", [1, 8, 6], "Does any message have to wait at Ada?",
              [([1, 8, 8], "Is b in the causal past of c?"), ([1, 6, 8], "Are your times in the order a, b, c?")]),
    cem=Value("the same for Cem", [9, 9, 5], "Which message has to wait at Cem, and for what?",
              [([9, 4, 5], "What had Ben delivered when he broadcast b?"),
               ([9, 9, 9], "Does a sender's own message wait (R6)?"),
               ([5, 9, 9], "Are your times in the order a, b, c?")]),
    cem_fifo=Value("the same for Cem under FIFO broadcast", [9, 4, 5], "Which messages does R5 make b wait for?",
                   [([4, 5, 9], "Are your times in the order a, b, c?")]),
)

# %% [markdown] name="causal-notes-stamps" tags=["notes"]
# #### What a stamp contains
#
# Neither algorithm sends extra messages. FIFO order costs one number per message, whereas this implementation of causal
# order costs $n$.
#
# There are two conventions for the vector. Ours counts the message itself, as in the Birman–Schiper–Stephenson
# protocol. In the other, a vector `deps` counts only the causal past, so the sender's entry is lower by 1. "Yes!" then
# carries [1, 0, 0], and R8 and R9 reduce to a single test: deliver when `deps` ≤ `clock`. In some versions, a sender's
# own messages also pass through its queue, so its clock may not count them yet. The sender then takes its own entry
# from a separate count of its broadcasts.

# %% [markdown] name="causal-problem-pseudocode" tags=["problem"]
# **Problem 2 (5 marks).** A reliable broadcast hands each message once to every process, including its sender, after an
# arbitrary delay. Write pseudocode for causal broadcast on top of it, using a vector that counts only the causal past.
# Then adapt it to a forum in which a post waits only for its author's earlier posts and the post it answers.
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
# - The state consists of a vector of deliveries, a count of the process's own broadcasts, and a queue. **(1)**
# - The sender's entry comes from `sent`, because its previous message may not have come back yet. With the
#   clock [1, 2, 0] and three earlier broadcasts, Ada sends [3, 2, 0]. **(1)**
# - A message is delivered only if no entry of `deps` exceeds the corresponding entry of `clock`. **(1)**
# - A delivery increments only the sender's entry, after which the queue is examined again. From [1, 2, 0], Ada's
#   message with [1, 1, 0] unblocks Ben's with [2, 2, 0], which leaves the clock at [2, 3, 0]. **(1)**
# - A post by $j$ carries its number $k$, counting from 1, and waits for `clock[j]` = $k - 1$. A reply to post $r$ by
#   author $a$ names both, and also waits for `clock[a]` ≥ $r$. If Ben's third post answers Ada's second, it thus
#   waits for [2, 2, 0]. **(1)**
#
# </details>

# %% name="causal-problem-pseudocode-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    intro="Test your pseudocode on three separate cases. Vectors are lists in the order Ada, Ben, Cem.",
    vector=Value("the vector on Ada's next message if her clock is [1, 2, 0] and she has already broadcast three",
                 [3, 2, 0], "Which messages are in the causal past of her next one?",
                 [([1, 2, 0], "Are her messages that have not come back yet in its causal past?"),
                  ([2, 2, 0], "How many messages has she broadcast, and how many does her clock count?"),
                  ([4, 2, 0], "Is a message in its own causal past?")]),
    clock=Value("Cem's final clock if he has [1, 2, 0] and receives Ben's [2, 2, 0], then Ada's [1, 1, 0]",
                [2, 3, 0], "Which entry does each delivery increment?",
                [([1, 2, 0], "Do these vectors count the message itself?"),
                 ([2, 2, 0], "After a delivery, what happens to the clock and to the held messages?")]),
    forum=Value("in the forum, the lowest clock that lets Ben's third post through if it answers Ada's second",
                [2, 2, 0], "Which posts does it wait for?",
                [([2, 3, 0], "Can a post wait for itself?"), ([0, 2, 0], "Must the post that it answers come first?")]),
)

# %% [markdown] name="causal-notes-theorem" tags=["notes"]
# #### Causal broadcast is correct
#
# Assume M1, M2 and R6 to R10. The idea is that deliveries leave no gaps, so a count identifies exactly which messages a
# process has delivered.
#
# **Lemma 1.8.1 (FIFO order).** A process has delivered exactly the first `clock[j]` broadcasts of each process $j$,
# once each and in order.
#
# **Proof.** We use induction on the deliveries. A clock is changed only by R6 and R10, and is never lost (M1). A sender
# numbers its own messages 1, 2, 3 and so on, and delivers each immediately (R6). A held message from $j$ carries this
# number as `stamp[j]` (M2). Since the queue contains no delivered messages (R7, R10), the number exceeds `clock[j]`,
# and if it exceeds `clock[j]` + 1, the message has to wait (R8). Thus only the very next message from $j$ can be
# delivered, and delivering it increments `clock[j]` (R10). ∎
#
# The same argument proves FIFO order for R4 and R5.
#
# **Theorem 1.8.2 (Causal order).** A process delivers a message $m$ only after the entire causal past of $m$.
#
# **Proof.** We use induction on the deliveries at that process.
#
# 1. By Lemma 1.8.1, the stamp counts exactly $m$ and the messages that its sender had previously delivered (R6), which
#    include the sender's earlier broadcasts.
# 2. Any other process delivers $m$ only when its clock has reached all these counts, apart from $m$ itself (R8, R9). By
#    the lemma, deliveries leave no gaps, so by then the process has delivered all those earlier messages.
# 3. By the induction hypothesis, each of those messages was delivered after its own causal past. Together, the messages
#    and their pasts form the causal past of $m$. ∎
#
# ![](test.svg)
#
# **Theorem 1.8.3 (All deliver).** Assume M3 as well. If a correct process $p$ delivers a message, every correct process
# $q$ eventually delivers it.
#
# **Proof.** Suppose not, and let $m$ be the first message delivered by $p$ that $q$ never delivers. Then $q$ receives
# $m$ (M3) and holds it (R7). By Theorem 1.8.2, $p$ delivered the causal past of $m$ before $m$, and since $m$ is the
# first message that $q$ misses, $q$ delivers that entire past. From then on, neither test keeps $m$ waiting (R8, R9).
#
# It remains to show that $q$ notices this. If the past is complete when $m$ arrives, $q$ delivers $m$ immediately (R7).
# Otherwise, the last missing message is delivered from the queue, since $q$'s own later broadcasts are not in that
# past, and after this delivery $q$ examines $m$ again (R10). Either way, $q$ delivers $m$, which is a contradiction. ∎
#
# A sender delivers its own message (R6), and no process delivers a message twice or fabricates one (Lemma 1.8.1), so
# the algorithm is a reliable broadcast.

# %% [markdown] name="causal-notes-without" tags=["notes"]
# #### Drop an assumption
#
# In each run, Ada asks "Lunch?" and Ben answers. The run for R3 uses vector clocks alone, while the others use causal
# broadcast.
#
# | without | what happens | first false line |
# |---|---|---|
# | M3 | Ada crashes, and only Ben receives her question. Nobody relays it, so Cem waits forever. | Theorem 1.8.3 |
# | R3 | The receiver ignores the stamp. The question gets [1, 0, 0] and its answer [0, 2, 0]. | Theorem 1.8.1 |
# | R8 | Ben's "Where?" overtakes his "Yes!", and Cem delivers it first. | Lemma 1.8.1 |
# | R9 | Only FIFO order remains, and Cem delivers "Yes!" before the delayed question. | Theorem 1.8.2 |
# | R10 | Cem scans his queue only once. He delivers the delayed question but not the answers. | Theorem 1.8.3 |

# %% name="causal-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "R10",
    "Ben's two answers reach Cem before Ada's question. Without the last sentence of R10, Cem examines his queue only "
    "once per receipt, oldest message first. The question is the last message to arrive.",
    Line("Lemma 1.8.1", "A process delivers each sender's broadcasts in order, without gaps.", "unjustified",
         "It cites R10, but Cem still removes and counts each message that he delivers, and R8 still prevents gaps."),
    Line("Theorem 1.8.2", "A process delivers a message only after its entire causal past.", "true",
         "Cem delivers only the question, whose causal past is empty. Waiting too long never violates an order."),
    Line("Theorem 1.8.3", "If one correct process delivers a message, all correct processes eventually do.", "first",
         "Cem examines the answers before he delivers the question, and never looks at them again. Switch off R10 in "
         "the lab below to see this."),
)

# %% [markdown] name="causal-without-task" tags=["notes"]
# Switch off an assumption or rule, press play, and watch the first false line of the proof turn red. Then switch it
# back on to see every line hold. With M3 in place, the peers relay each message.

# %% name="causal-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(causal_delivery.theory.PROOF, "R9")

# %% [markdown] name="causal-notes-copies" tags=["notes"]
# #### What each order gives a store
#
# Suppose that each process keeps a *replica*, a full copy of some data. It reads from its own replica, broadcasts its
# writes, and applies each write on delivery. In both our algorithms, a process delivers its own writes immediately (R4,
# R6), so its later reads come after them. Now list one process's reads and delivered writes in the order in which they
# happened there, and append the writes it has not delivered, oldest first. In this sequence, each read returns the
# latest value of its variable, because that is the value the replica held.
#
# With FIFO broadcast, the sequence preserves the order of every process's operations, so the store has FIFO
# consistency. Causal broadcast provides *causal consistency*, in which the sequences also respect chains that pass
# through reads. For example, if Ada writes a price, and Ben reads that price and then writes a bill, the price must
# precede the bill in every process's sequence. *Sequential consistency* is stronger still: a single such sequence must
# contain the reads of all processes.
#
# Do replicas that have delivered the same updates agree? If they start in the same state and updates are deterministic,
# only the order of the updates can make them differ. The replicas therefore agree, provided that two updates commute
# whenever the broadcast may deliver them in either order.
#
# | broadcast | replicas agree if |
# |---|---|
# | reliable | all updates commute |
# | FIFO | updates from different senders commute |
# | causal | concurrent updates commute |
# | one total order for all | nothing more is needed |
#
# Additions to a counter commute, but the writes x = 1 and x = 2 do not.
#
# ![](diverge.svg)

# %% [markdown] name="causal-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# Causal order is not total: concurrent messages may be delivered in different orders. Conversely, an order shared by
# all processes need not be FIFO or causal, since they might all deliver a sender's second message before its first.
#
# Neither the waiting time nor the queue length is bounded, because a missing message may be delayed arbitrarily. Since
# a stamp records what the sender had seen rather than what the message is about, a message also waits for unrelated
# ones. Causes outside the system, such as a telephone call, are missed because they carry no stamp.
#
# If links never lose or reorder messages, even best-effort broadcast provides FIFO order, and with two processes it
# also provides causal order. With three, an answer can overtake its question, because they reach the third process over
# different links.
#
# Lamport timestamps cannot simply replace the vector, because a gap between them need not indicate a missing message:
# the sender may just have taken some local steps.
#
# #### In real systems
#
# A vector needs one entry per process, which is expensive in a large group. Amazon's Dynamo used vector clocks to
# compare versions of an item, and saved space by removing the oldest entry from a long vector. Without that entry, it
# could no longer always tell which version was derived from which.
#
# Alternatively, a message can name its dependencies and wait until they have been delivered, as writes do in the COPS
# store. A forum can use FIFO broadcast and have each reply also name the post it answers. Ben's "Yes!" then carries
# "answers Ada's post 1", no matter how many members the forum has.

# %% [markdown] name="causal-problem-vectors" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** Ada sends a message to Ben and then takes a local step. Ben receives it and sends a message
# to Cem. Cem takes a local step and then receives Ben's message. Give all six vector timestamps. Which events are
# concurrent with Ada's local step? Judging by its vector alone, how many events happened before Cem's receipt?
#
# ![](six.svg)
#
# <details><summary>Solution and marks</summary>
#
# - Ada's events have timestamps [1, 0, 0] and [2, 0, 0], and Ben's have [1, 1, 0] and [1, 2, 0]. **(1)**
# - Cem's have [0, 0, 1] and [1, 2, 2]. **(1)**
# - All four of Ben's and Cem's events are concurrent with it: each is lower than [2, 0, 0] in Ada's entry and higher in
#   another. **(1)**
# - Four events did: the entries add up to 5, which includes the receipt itself. **(1)**
#
# </details>

# %% [markdown] name="causal-problem-cheaper" tags=["problem"]
# **Problem 4 (5 marks).** A team wants causal order without vectors. Its links never lose or reorder messages. One
# design attaches only a Lamport timestamp to each message and does not relay. When can it safely deliver, and at what
# cost? In another design, a process sends each new message, whether its own or received, to all others and then
# delivers it. Does this guarantee causal order?
#
# <details><summary>Solution and marks</summary>
#
# - The receiver cannot tell whether a timestamp of 5 results from the sender's local steps or from a message that has
#   not arrived. **(1)**
# - It can deliver the held message with the lowest timestamp once it has received that timestamp or a higher one from
#   every other process. **(1)**
# - Idle processes must then send messages, and a single crash blocks further delivery. With vectors, only the causal
#   past matters. **(1)**
# - The second design guarantees causal order. On every link, each process sends all messages in the order in which it
#   delivers them. **(1)**
# - By induction on the run, each copy follows its entire causal past on the same link, so the receiver has already
#   delivered that past. **(1)**
#
# </details>

# %% [markdown] name="causal-problem-stores" tags=["problem"]
# **Problem 5 (4 marks).** The variables x and y are initially 0. Which of FIFO, causal and sequential consistency does
# each run satisfy?
#
# (a) Ada writes x = 1 and then x = 2. Ben reads x = 2 and then x = 1.
#
# (b) Ada writes x = 1. Ben reads x = 1 and writes y = 1. Cem reads y = 1 and then x = 0.
#
# (c) Ada writes x = 1 and reads x = 2. Ben writes x = 2 and reads x = 1.
#
# <details><summary>Solution and marks</summary>
#
# - (a) It satisfies none, because Ben's sequence would have to reverse Ada's writes. **(1)**
# - (b) It satisfies FIFO consistency: Cem can put Ben's write first, then his own reads, and Ada's write last. **(1)**
# - (b) It satisfies neither of the others. Ben's read puts Ada's write before his own, so Cem would have to read
#   x = 1. **(1)**
# - (c) It satisfies FIFO and causal consistency, since the writes are concurrent. The two reads require opposite
#   orders, so no single sequence explains both. **(1)**
#
# </details>

# %% [markdown] name="causal-problem-commute" tags=["problem"]
# **Problem 6 (4 marks).** Two replicas start in the same state and apply the same deterministic updates, each in some
# causal order. Prove that they end in the same state if concurrent updates commute. Show that FIFO order would not be
# enough.
#
# <details><summary>Solution and marks</summary>
#
# - Use induction on the number of updates; with none, the states are equal. Let $u$ be the first update at the first
#   replica. **(1)**
# - Any update that precedes $u$ at the second replica is concurrent with $u$, because two causal orders disagree about
#   the pair. **(1)**
# - Swapping $u$ to the front there thus preserves the result and keeps the order causal. Both replicas then start with
#   $u$, and induction covers the rest. **(1)**
# - Ada adds an item to a set, and Ben sees it and removes it. No updates are concurrent, but FIFO order lets Cem apply
#   the removal first and keep the item. **(1)**
#
# </details>

# %% [markdown] name="causal-problem-four" tags=["problem", "solution"]
# **Problem 7 (5 marks): Ordered broadcast.** Four processes A, B, C and D use causal broadcast. A stamp counts the
# messages that its sender has delivered, including the new one. D's clock is [1, 0, 1, 0], and its queue is empty. It
# receives $x$ from B with stamp [2, 1, 0, 0], then $y$ from C with [2, 1, 2, 0], and finally $z$ from A with [2, 0, 0,
# 0].
#
# (a) State when a process may deliver a received message.
#
# (b) Describe what D does on receiving each message, and give its final clock.
#
# (c) Another program delivers a message once the sum of the stamp's entries is at most 1 more than the sum of the
# clock's. Prove that it preserves causal order, or give a run that violates it.
#
# <details><summary>Solution and marks</summary>
#
# - (a) The sender's entry is 1 higher in the stamp than in the clock, and no other entry exceeds the clock's. **(1)**
# - (b) D holds back $x$ and $y$ because it is missing A's second message. **(1)**
# - (b) On receiving the third message, it delivers $z$, $x$ and $y$, in that order, and ends with [2, 1, 2, 0]. **(1)**
# - (c) In this run, the stamp of $x$ sums to 3 and D's clock to 2, so D delivers $x$ immediately. **(1)**
# - (c) This violates causal order, because $z$ is in the causal past of $x$. **(1)**
#
# In (c), any run earns both rows if the program delivers a message before a named message in its causal past.
#
# </details>

# %% [markdown] name="causal-reading" tags=["reading"]
# ### Reading
#
# - Fidge, "Timestamps in Message-Passing Systems That Preserve the Partial Ordering" (1988), introduces vector clocks,
#   as does Mattern,
#   ["Virtual Time and Global States of Distributed Systems"](https://www.vs.inf.ethz.ch/publ/papers/VirtTimeGlobStates.pdf)
#   (1989).
# - Birman, Schiper and Stephenson,
#   ["Lightweight Causal and Atomic Group Multicast"](https://doi.org/10.1145/128738.128742) (1991), is the source of
#   our causal broadcast. It also covers groups with changing membership, under the name virtual synchrony.
# - Kleppmann, "Distributed Systems", Cambridge lecture notes: "Logical time", "Delivery order", "Broadcast algorithms"
#   and "Replication using broadcast". The solution to Problem 2 follows his algorithm.
# - DeCandia and others, "Dynamo: Amazon's Highly Available Key-value Store" (2007), §4.4.
# - Lloyd and others, "Don't Settle for Eventual" (2011), on COPS.
