# %% [markdown] name="chat-why" tags=["why"]
# ## Lamport clocks: a chat without a server
#
# On 1 January 2017, a leap second was added to the world's time, and some computer clocks jumped backwards. A program
# at Cloudflare subtracted one time from another and got a negative number, which it could not handle. At the peak, 0.2%
# of Cloudflare's name lookups were affected
# ([Cloudflare's report](https://blog.cloudflare.com/how-and-why-the-leap-second-affected-cloudflare-dns/)).
#
# A chat program also needs to know what came first, so that it can show a question above its answer. In this part you
# will try several ways of ordering chat messages and then implement one yourself.

# %% name="chat-setup"
import networkx as nx

from dslab import Lab, Prediction, Staging, happened_before, show_without, simulate
from dslab.protocols import chat

# %% [markdown] name="chat-play-task" tags=["play"]
# ### Make the answer come first
#
# Consider a peer-to-peer chat in which Ada, Ben and Cem run the same program, and each sends messages directly to the
# other two. Every peer has a chat window that shows messages in the order in which they arrive.
#
# ![](peers.svg)
#
# In this lab, a message takes 50 ms to arrive, a delay known as its *latency*. A dotted line connects each message in
# transit to its receiver.
#
# 1. Ada's question "Lunch?" is in transit. Click the message from Ada to Cem, choose *Delay…*, and press *Apply*.
# 2. Watch the messages arrive. In which order does each peer see them?

# %% name="chat-play" tags=["play"] done=["did('delay' where source == 'Ada' and target == 'Cem')", "did('delay' where source == 'Ada' and target == 'Cem') then end"] fold=true targets=["Ada>Cem", ""]
system = chat.cluster(script=chat.LUNCH)
system.staging = Staging(order=("Ben", "Ada", "Cem"))
Lab(system, start=118, title="In the order of arrival")

# %% [markdown] name="chat-server-task" tags=["play"]
# If Ada's question is delayed, Cem reads Ben's answer "Yes!" before it, even though no message was lost.
#
# ### Let a server decide
#
# Does a client-server chat have the same problem? Here the server assigns each message a position and sends it to all
# three friends, whose windows sort the messages by position.
#
# 1. Click any message, choose *Delay…*, and press *Apply*. If all messages have arrived, press *Start over* first.
# 2. Watch the run to the end and compare the windows.

# %% name="chat-server" tags=["play"] done=["did('delay')", "did('delay') then end"] fold=true
Lab(chat.cluster(chat.ByServer), start=130, picture="Cluster", tab="Chat", title="With a server")

# %% [markdown] name="chat-predict-task" tags=["predict"]
# With a server, all windows show the same order once every message has arrived. However, each message has to travel via
# the server, and if the server crashes, the chat stops working.
#
# ### Sort by time
#
# Let's try again without a server. When a peer writes a message, it includes its computer's *wall-clock time*, and the
# windows sort messages by these times. Make your prediction, then press play.

# %% name="chat-predict" tags=["predict"] fold=true
system = chat.cluster(chat.ByTime, script=chat.LUNCH)
system.staging = Staging(labels={"Line": "“{text}”"})
Lab(system, schedule=chat.cases.SLOW_CLOCK, start=125, predict=Prediction(**chat.questions.SLOW_CLOCK),
    hide_properties=True, picture="Cluster", tab="Chat", title="Ben's clock is behind")

# %% [markdown] name="chat-before" tags=["explain"]
# ### Which event came first?
#
# Writing a message is an event, and so is receiving one. Even without a clock, we know three things about the order of
# events:
#
# - The events at any one peer happen one after another.
# - A message is written before it is received.
# - If event A comes before B and B comes before C, then A comes before C.
#
# The order that follows from these rules is called *happened-before*.
#
# The next cell turns a run into a graph. Arrows lead from each event to the next event at the same peer, and from the
# writing of a message to its receipt. One event happened before another if there is a path from the first to the
# second, which is what `nx.has_path` looks for.

# %% name="chat-graph" tags=["explain"]
trace = simulate(chat.cluster(), seed=1)  # the first lab without your delay, and with a "Hello" from Cem
graph = happened_before(trace)

lunch = chat.writes(trace, "Lunch?")
yes = chat.writes(trace, "Yes!")
hello = chat.writes(trace, "Hello")

print("Lunch? before Yes! ", nx.has_path(graph, lunch, yes))
print("Lunch? before Hello", nx.has_path(graph, lunch, hello))
print("Hello before Lunch?", nx.has_path(graph, hello, lunch))

# %% [markdown] name="chat-concurrent" tags=["explain"]
# Ben read "Lunch?" before he wrote "Yes!", so the first result is `True`. Cem wrote "Hello" 20 ms after Ada wrote her
# question, but before it reached him. Since there is no path in either direction, neither event can have influenced the
# other through the chat. Such events are called *concurrent*, and a chat may show the two messages in either order.
#
# ![](events.svg)
#
# The event in which Cem receives the question is `chat.receives(trace, "Cem", "Lunch?")`. Is there a path from this
# event to `yes`? Add a line to the cell to find out.
#
# <details><summary>Answer</summary>
#
# No, the two events are concurrent. Although Cem received the question 40 ms before Ben wrote "Yes!", he sent nothing
# after that, so there is no path from this event to Ben.
#
# </details>

# %% [markdown] name="number-messages-statement" tags=["exercise"]
# ### Exercise: give each event a timestamp (10 minutes)
#
# Write two functions that assign every event an integer, its *timestamp*. If event A happened before event B, then A
# must get a smaller timestamp than B. Remember that receiving a message is also an event.
#
# Each peer remembers the timestamp of its most recent event, and this value is its *logical clock*. A message carries
# the timestamp of the event in which it was written.
#
# A peer calls the first function when it writes a message and the second when it receives one:
#
# - `clock` is the timestamp of this peer's most recent event, initially 0.
# - `received` is the timestamp in the incoming message.
#
# Return the timestamp of the new event, using only these arguments. The peer stores it as its new `clock`.

# %% name="number-messages-exercise" tags=["exercise"] points=4 learned="A logical clock orders an answer after its question without using wall-clock time."
def number_for_writing(clock):
    ### BEGIN SOLUTION
    return clock + 1
    ### END SOLUTION

def number_for_receiving(clock, received):
    ### BEGIN SOLUTION
    return max(clock, received) + 1
    ### END SOLUTION

# %% [markdown] name="number-messages-hints" tags=["hints"]
# 1. Work through two cases on paper. A peer whose clock is 2 receives a message with timestamp 7, and a peer whose
#    clock is 7 receives one with timestamp 2. In each case, which two events immediately precede the receipt, and which
#    timestamps could it be given?
# 2. A new event needs a higher timestamp than every event that immediately precedes it. The incoming timestamp may be
#    far ahead of the peer's clock, but it may also be behind. A single rule must cover both cases, and an equal
#    timestamp is never enough. Both functions must return their result.

# %% name="number-messages-mutant-own" tags=["mutant"] property="Writing this message"
def number_for_writing(clock):
    return clock + 1

def number_for_receiving(clock, received):
    return clock + 1

# %% name="number-messages-mutant-theirs" tags=["mutant"] property="clock would go back"
def number_for_writing(clock):
    return clock + 1

def number_for_receiving(clock, received):
    return received + 1

# %% name="number-messages-mutant-maximum" tags=["mutant"] property="Writing this message" catalogue="F9"
def number_for_writing(clock):
    return clock + 1

def number_for_receiving(clock, received):
    return max(clock, received)

# %% name="number-messages-mutant-still" tags=["mutant"] property="two messages in a row"
def number_for_writing(clock):
    return clock

def number_for_receiving(clock, received):
    return max(clock, received) + 1

# %% name="number-messages-mutant-only-higher" tags=["mutant"] property="events get the same timestamp"
def number_for_writing(clock):
    return clock + 1

def number_for_receiving(clock, received):
    return max(clock, received + 1)

# %% name="number-messages-mutant-no-return" tags=["mutant"] property="Does your function reach"
def number_for_writing(clock):
    return clock + 1

def number_for_receiving(clock, received):
    clock = max(clock, received) + 1

# %% name="number-messages-check" tags=["check"] points=3 title="An event has a higher timestamp than its causes"
import dslab
dslab.judge_numbers("number-messages", number_for_writing, number_for_receiving, dslab.chat.steps.chats())

# %% name="number-messages-hidden" tags=["hidden"] points=1 title="The same holds in longer chats"
import dslab
dslab.judge_numbers("number-messages", number_for_writing, number_for_receiving,
                    dslab.chat.steps.random_chats(31, 47, 58, 76))

# %% [markdown] name="chat-own-task" tags=["play"]
# ### Your chat
#
# These peers sort messages by your timestamps, breaking ties by the author's name. Both earlier problems are back:
# messages from Ada to Cem are slow, and Ben's wall clock is behind.
#
# 1. Press play and watch Cem's window.
# 2. Open *Space-time* to see the timestamp of each event.

# %% name="chat-own" tags=["play"] done=["end", ""] fold=true targets=["*Play*", ""]
faults = [*chat.cases.SLOW_LINK, *chat.cases.SLOW_CLOCK]
Lab(chat.steps.numbered(number_for_writing, number_for_receiving), schedule=faults,
    picture="Cluster", tabs=["Chat", "Space-time"], title="Your chat")

# %% [markdown] name="chat-result" tags=["reflect"]
# By the end of the run, all three windows show the same order without the help of a server. For a moment, however, Cem
# saw the answer without its question: a timestamp does not reveal which messages are missing.

# %% [markdown] name="chat-summary" tags=["reflect"]
# ### In short
#
# The standard way to order events without a common clock is the *Lamport clock*, a counter that starts at 0. To send a
# message, a peer increments its clock and includes the result in the message. On receiving one, it sets its clock to
# $\max(\text{clock}, \text{received}) + 1$. The new value is the event's *Lamport timestamp*.
#
# If A happened before B, then A has the smaller timestamp, provided that no peer forgets its clock. The converse is
# false: an event with a smaller timestamp than B may be concurrent with B.

# %% [markdown] name="chat-notes" tags=["notes"]
# ### Notes: what a Lamport timestamp tells you

# %% [markdown] name="chat-notes-model" tags=["notes"]
# #### System model
#
# Processes have distinct names and communicate only by sending messages. The events of each process happen one after
# another, and an event is a send, a receipt, or a local step. A single send may address several processes, as when a
# peer writes in the chat. Wall clocks may show arbitrary times.
#
# - **M1.** Messages may be lost, duplicated, reordered or delayed arbitrarily, but not altered or fabricated.
# - **M2.** Processes may pause or crash, but no process resumes after losing its state.
#
# #### Definitions
#
# - The *latency* of a message is the time between sending and receiving it.
# - *Wall-clock time* is the date and time of day according to a computer's own clock. It differs between computers and
#   can jump backwards when the clock is corrected.
# - *Happened-before*, written $a \to b$, is the smallest transitive relation that contains the order of events within
#   each process and puts each send before its receipt. Transitivity means that $a \to b$ and $b \to c$ imply $a \to c$.
# - Two distinct events are *concurrent* if neither happened before the other.
# - A *partial order*, in its strict form, is a transitive relation in which no element precedes itself. It may leave
#   two elements unordered. A *total order* is a partial order in which any two distinct elements are ordered.
# - A *logical clock* assigns each event a number, its *timestamp*, which is higher than that of every event that
#   happened before it.
# - A *Lamport clock* is a logical clock with one counter per process. A receipt first raises the counter to the
#   message's timestamp, if that is higher. Every event then increments the counter, and the result is the event's
#   *Lamport timestamp*.
#
# Happened-before is a partial order: no event precedes itself, because both the order within a process and every
# message lead forward in real time.

# %% [markdown] name="chat-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/chat/protocol.py"]
# #### Algorithm: Lamport clock
#
# **State.** Each process keeps `clock` (initially 0) in memory. The timestamp $L(a)$ of an event $a$ is the value of
# `clock` immediately after that event.
#
# **Messages.** The algorithm sends no messages of its own, but adds a `stamp` field to each application message.
#
# **A process sends a message or takes a local step.**
# - **R1.** Increment `clock`.
# - **R2.** If the event is a send, set the message's `stamp` to the new value of `clock`.
#
# **A process receives a message.**
# - **R3.** Set `clock` to 1 more than the maximum of `clock` and the message's `stamp`.
#
# **Departures.** Lamport's rules IR1 and IR2 also allow larger increments. A process that may restart must write
# `clock` to disk at every event, before any message is sent. Our chat does not do this.

# %% [markdown] name="chat-notes-theorem" tags=["notes"]
# #### The theorem
#
# **Theorem 1.4.1 (Clock Condition).** Under M1, M2 and R1 to R3, $a \to b$ implies $L(a) < L(b)$.
#
# The idea is that there is a path of events from $a$ to $b$, and the timestamp increases along each of its arrows.
#
# **Proof.** Draw an arrow from each event to the next event of the same process, and from each send to its receipts.
#
# 1. Each event has a higher timestamp than the previous event of the same process, because every event advances the
#    clock (R1, R3), nothing else changes it, and no process resumes after losing its clock (M2).
# 2. A receipt has a higher timestamp than the corresponding send: the message carries the send's timestamp $t$ (R2,
#    M1), and the receipt is assigned at least $t + 1$ (R3).
# 3. If $a \to b$, there is a path of one or more arrows from $a$ to $b$, since happened-before is the smallest
#    transitive relation that contains the arrows. By steps 1 and 2, the timestamp increases along each arrow, so
#    $L(a) < L(b)$ follows by induction on the length of the path. ∎
#
# ![](path.svg)
#
# **Corollary 1.4.1.** Sorting events by timestamp, with ties broken by process name, yields a total order that contains
# happened-before. Chat windows that hold the same messages therefore show them in the same order, with each question
# above its answer.
#
# **Proof.** By the theorem, two events of the same process have different timestamps. Any two events therefore differ
# in timestamp or process name, so the sort orders them. If $a \to b$, the theorem ensures that $a$ comes first.
# Finally, an answer is written after its author has seen the question, so the sending of the question happened before
# the sending of the answer. ∎

# %% [markdown] name="chat-problem-stamps" tags=["problem"]
# **Problem 1 (4 marks).** Ada sends a message to Ben. Cem sends two messages to Ben, the first of which is lost. Ben
# receives Cem's second message followed by Ada's, and then sends a message to Ada, who receives it. Give the Lamport
# timestamps of all seven events. Name two concurrent events with different timestamps. In general, what can you
# conclude if two distinct events have the same timestamp?
#
# ![](seven.svg)
#
# <details><summary>Solution and marks</summary>
#
# - Ada's send has timestamp 1, and Cem's sends have 1 and 2. **(1)**
# - Ben's events have timestamps 3, 4 and 5, and Ada's receipt has 6. **(1)**
# - Ada's send and Cem's second send are concurrent but have timestamps 1 and 2. Any such pair is acceptable. **(1)**
# - The events are concurrent: if one had happened before the other, it would have a lower timestamp. **(1)**
#
# </details>

# %% name="chat-problem-stamps-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    cem=Value("the timestamps of Cem's events, as a list", [1, 2], "What does each send do to the clock (R1)?",
              [([1, 1], "Does Cem know that his first message is lost?")]),
    ben=Value("those of Ben's events", [3, 4, 5], "Which two numbers does Ben compare at each receipt (R3)?",
              [([2, 3, 4], "Which stamp does Ben receive first, and may the receipt have the same timestamp?"),
               ([3, 3, 4], "Does a receipt with a low stamp leave the clock unchanged?")]),
    ada=Value("those of Ada's events", [1, 6], "Which stamp does Ben's message carry?",
              [([1, 2], "Does Ada count only her own events?")]),
    pair=Choice("the concurrent pair", "Ada's send and Cem's second send", {
        "Cem's first send and Ben's first receipt": "The message is lost, but is there a path via Cem's next event?",
        "Cem's second send and Ada's receipt": "Is there a path that leads through Ben?"}),
    equal=Choice("what two events with the same timestamp must be", "concurrent", {
        "simultaneous": "Does a Lamport clock measure real time?",
        "causally related": "What does Theorem 1.4.1 say if one of them happened before the other?"}),
)

# %% [markdown] name="chat-notes-without" tags=["notes"]
# #### Drop an assumption
#
# In each run, Ada writes "Hello", which is slow to reach Ben. Cem reads it and asks "Lunch?", and Ben answers "Yes!".
#
# | without | what happens | first false line |
# |---|---|---|
# | M2 | Ben answers with timestamp 5, crashes, and restarts from 0. His next event gets timestamp 2. | step 1 |
# | R1 | Writing does not advance the clock, so Cem's receipt and his question both get timestamp 1. | step 1 |
# | R2 | "Hello" carries 0, Ada's clock value before the send. Its send and receipt both get timestamp 1. | step 2 |
# | R3 | Each peer counts only its own events. "Hello" gets 1 at both ends; question and answer both get 2. | step 2 |

# %% name="chat-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "M2",
    "Ben writes \"Yes!\" with timestamp 5 and crashes. Without M2, he restarts with his clock at 0. He then receives "
    "Ada's slow \"Hello\", which carries the stamp 1.",
    Line("step 1", "Each event has a higher timestamp than its process's previous event.", "first",
         "Ben's receipt gets timestamp 2, although his previous event had 5. Switch off M2 in the lab below to see "
         "this."),
    Line("step 2", "A receipt has a higher timestamp than the corresponding send.", "true",
         "Ben still follows R3, so the receipt gets 2, which is higher than the send's 1."),
    Line("Theorem 1.4.1", "If one event happened before another, it has the lower timestamp.", "later",
         "“Yes!” happened before the receipt and has a higher timestamp, but one of the steps has already failed."),
)

# %% [markdown] name="chat-without-task" tags=["notes"]
# Switch off an assumption or rule, press play, and watch the first false line of the proof turn red. Then switch it
# back on to see every line hold. With M2 in place, Ben only pauses.

# %% name="chat-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(chat.theory.PROOF, "R3")

# %% [markdown] name="chat-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# The converse is false. All that follows from $L(a) < L(b)$ is that $b$ did not happen before $a$: either $a \to b$, or
# the two are concurrent. As long as timestamps are single numbers compared by size, no other rule can remove this
# ambiguity.
#
# **Proposition 1.4.1.** For some runs, there is no numbering of the events such that $L(a) < L(b)$ if and only if
# $a \to b$.
#
# **Proof.** Let Ada write twice, in events $a_1$ and $a_2$, and Cem once, in event $b$, all before any message has
# arrived. Suppose that such a numbering exists. Since $b$ is concurrent with both of Ada's events, its number can be
# neither lower nor higher than theirs, so $L(a_1) = L(b) = L(a_2)$. But $a_1 \to a_2$ requires $L(a_1) < L(a_2)$. ∎
#
# ![](converse.svg)
#
# The theorem does not say that the order in a window is final. A message with a lower timestamp may still be in
# transit, and when it arrives it will appear above messages that are already displayed.
#
# The theorem covers only messages within the system. If Ada writes a message and then telephones Cem, his next message
# may still get a lower timestamp than hers, because the call carries no timestamp and so does not advance his clock.
#
# ![](telephone.svg)
#
# #### In real systems
#
# A *vector clock* has one counter per process and can tell whether two events are concurrent. A process increments its
# own counter at each event and includes all the counters in every message. On receipt, it first raises each counter to
# the received value, if that is higher. For distinct events, $a \to b$ if and only if no counter of $a$ exceeds the
# corresponding counter of $b$. In the run from the proposition, Ada's events get (1, 0) and (2, 0), and Cem's gets (0,
# 1). Hers are higher in the first counter and his in the second, which shows that his event is concurrent with hers.
# The price is a timestamp whose size grows with the number of processes.

# %% [markdown] name="chat-problem-longest" tags=["problem"]
# #### More problems
#
# **Problem 2 (4 marks).** Assume M1, M2 and R1 to R3, and draw arrows as in the proof of the theorem. Prove that $L(b)$
# is the number of events on the longest path ending at $b$. Conclude that no logical clock whose timestamps are
# positive integers assigns any event a lower timestamp.
#
# <details><summary>Solution and marks</summary>
#
# - Use induction on the events in real-time order. If no arrow leads to $b$, then it is the first event of its process
#   and not a receipt, so $L(b) = 1$ and its longest path consists of one event. **(1)**
# - Otherwise, by R1 to R3 together with M1 and M2, $L(b)$ is 1 more than the highest timestamp among the events with an
#   arrow to $b$. **(1)**
# - By the induction hypothesis, that timestamp is the number of events on the longest path to any of them. Appending
#   $b$ yields the longest path to $b$. **(1)**
# - Any logical clock must increase along this path, starting from 1 or more, so it assigns $b$ a timestamp of at least
#   $L(b)$. **(1)**
#
# </details>

# %% [markdown] name="chat-problem-wall-clock" tags=["problem"]
# **Problem 3 (4 marks).** A team sorts events by wall-clock time, on the grounds that its clocks never differ by more
# than 5 ms. Message latency is at least 1 ms. Give a run in which a receipt is sorted before its send. Which latencies
# would rule this out? What else is needed for the Clock Condition to hold? What would a Lamport clock need instead?
#
# <details><summary>Solution and marks</summary>
#
# - Suppose the receiver's clock is 5 ms behind. A message sent at 100 by the sender's clock arrives 1 ms later, at 96
#   by the receiver's. **(1)**
# - Every latency must exceed 5 ms, as measured by the receiver's clock. Step 2 then holds. **(1)**
# - Step 1 must also hold, so each clock must advance between any two events of its process and never jump
#   backwards. **(1)**
# - A Lamport clock needs no bounds on latencies or clocks, but each message must carry a timestamp, and no process may
#   forget its counter. **(1)**
#
# </details>

# %% [markdown] name="chat-problem-paper" tags=["problem"]
# **Problem 4 (4 marks).** Read the section "Anomalous Behavior" of Lamport's "Time, Clocks, and the Ordering of Events
# in a Distributed System". Why does the anomaly not contradict the Clock Condition? How does the Strong Clock Condition
# differ? Give the paper's two remedies.
#
# <details><summary>Solution and marks</summary>
#
# - The telephone call is not a message within the system, so the two requests can be concurrent, and the Clock
#   Condition allows either order. **(1)**
# - The Strong Clock Condition uses happened-before over a larger set, which includes events outside the system. **(1)**
# - The users can convey the order themselves: the caller passes on his request's timestamp, and his friend asks for a
#   higher one. **(1)**
# - Alternatively, the system can use physical clocks that are synchronised closely enough to satisfy the Strong Clock
#   Condition. **(1)**
#
# </details>

# %% [markdown] name="chat-problem-rules" tags=["problem", "solution"]
# **Problem 5 (5 marks): Logical clocks.** Each process has a clock $c$, initially 0, and no process crashes. A send
# increments $c$, and the message carries the result $t$. On receiving a message, one program sets $c$ to $t + 1$, while
# another sets it to $c + t$. An event's timestamp is the new value of $c$.
#
# (a) State the Clock Condition.
#
# (b) For each program, either prove the Clock Condition or give a run that violates it.
#
# (c) Give Lamport's rule for receiving a message.
#
# <details><summary>Solution and marks</summary>
#
# - (a) If $a$ happened before $b$, then $a$ has a lower timestamp than $b$. **(1)**
# - (b) The first program violates it. Suppose a process sends three messages, with timestamps 1, 2 and 3, and then
#   receives one with timestamp 1. **(1)**
# - (b) The receipt gets timestamp 2, even though the send with timestamp 3 happened before it. **(1)**
# - (b) The second program also violates it. If a process's first event is a receipt, its timestamp is $0 + t$, the same
#   as that of the send. **(1)**
# - (c) Lamport's rule sets $c$ to $\max(c, t) + 1$. **(1)**
#
# In (b), any run earns the rows for a program if it identifies two events whose timestamps violate the condition. A
# verdict without a run earns no row.
#
# </details>

# %% [markdown] name="chat-reading" tags=["reading"]
# ### Reading
#
# - Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System" (1978), up to the end of the section
#   "Anomalous Behavior".
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §5.2.1.
# - In part 1.8, which is elective, you build a chat that never shows an answer without its question.
