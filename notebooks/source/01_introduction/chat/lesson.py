# %% [markdown] name="chat-why" tags=["why"]
# ## Lamport clocks: a chat without a server
#
# On 1 January 2017, an extra second was added to the world's time, and some computer clocks jumped back. A program at
# Cloudflare subtracted one time from another, and got a negative number that it could not handle. At the worst moment,
# 0.2% of Cloudflare's name lookups were affected
# ([Cloudflare's report](https://blog.cloudflare.com/how-and-why-the-leap-second-affected-cloudflare-dns/)).
#
# A chat also needs to know what came first, so that it can show a question above its answer. In this part you will try
# several ways to order its messages, and then write one yourself.

# %% name="chat-setup"
import networkx as nx

from dslab import Lab, Prediction, happened_before, show_without, simulate
from dslab.protocols import chat

# %% [markdown] name="chat-play-task" tags=["play"]
# ### Make the answer come first
#
# Consider a peer-to-peer chat. Ada, Ben and Cem run the same program, which sends each message directly to the other
# two. Each peer has a chat window, which shows the messages in the order in which they arrive.
#
# ![](peers.svg)
#
# In this lab, a message needs 50 ms to arrive. This time is called its *latency*. A dotted line leads from each
# travelling message to its receiver.
#
# 1. Ada's question "Lunch?" is on its way. Click the message from Ada to Cem, choose *Delay…*, and press *Apply*.
# 2. Watch the messages arrive, and compare the three windows.

# %% name="chat-play" tags=["play"] done=["did('delay' where source == 'Ada' and target == 'Cem')", "did('delay' where source == 'Ada' and target == 'Cem') then end"] fold=true
Lab(chat.cluster(), start=118, title="In the order of arrival")

# %% [markdown] name="chat-server-task" tags=["play"]
# With your delay, Cem reads Ben's answer "Yes!" before Ada's question, although no message was lost.
#
# ### Let a server decide
#
# Does a client-server chat have this problem too? Its server gives each message a position, and sends it to all
# three friends. Each window sorts the messages by these positions.
#
# 1. Click any message, choose *Delay…*, and press *Apply*.
# 2. Watch the run to its end, and compare the windows.

# %% name="chat-server" tags=["play"] done=["did('delay')", "did('delay') then end"] fold=true
Lab(chat.cluster(chat.ByServer), start=118, picture="Lanes", title="With a server")

# %% [markdown] name="chat-predict-task" tags=["predict"]
# With a server, all windows show the same order once all messages have arrived. But each message has to travel to the
# server first. And the chat stops when the server crashes.
#
# ### Sort by the time
#
# Let's try again without a server. When a peer writes a message, it puts its computer's *wall-clock time* into the
# message. The windows sort the messages by these times. Answer the question in the lab, and then press play.

# %% name="chat-predict" tags=["predict"] fold=true
Lab(chat.cluster(chat.ByTime), schedule=chat.cases.SLOW_CLOCK, predict=Prediction(**chat.questions.SLOW_CLOCK),
    hide_properties=True, title="Ben's clock is behind")

# %% [markdown] name="chat-before" tags=["explain"]
# ### Which event came first?
#
# When a peer writes or receives a message, we call that an event. Even without a clock, we know three things about the
# order of events:
#
# - The events of one peer happen one after another.
# - A message is written before it is received.
# - If event A comes before B, and B comes before C, then A comes before C.
#
# The order that follows from these rules is called *happened-before*.
#
# The next cell turns a run into a graph. One arrow leads from each event to the same peer's next event. Another leads
# from writing a message to receiving it. One event happened before another if a path of arrows leads from the first to
# the second. `nx.has_path` looks for such a path.

# %% name="chat-graph" tags=["explain"]
trace = simulate(chat.cluster(), seed=1)  # the first lab, without your delay
graph = happened_before(trace)

lunch = chat.writes(trace, "Lunch?")
yes = chat.writes(trace, "Yes!")
hello = chat.writes(trace, "Hello")

print("Lunch? before Yes! ", nx.has_path(graph, lunch, yes))
print("Lunch? before Hello", nx.has_path(graph, lunch, hello))
print("Hello before Lunch?", nx.has_path(graph, hello, lunch))

# %% [markdown] name="chat-concurrent" tags=["explain"]
# Ben read "Lunch?" before he wrote "Yes!", so the first result is `True`. Cem wrote "Hello" 20 ms after Ada wrote her
# question, but the question had not reached him yet. There is no path in either direction, so neither event can have
# influenced the other through the chat. Such events are called *concurrent*, and a chat may show the two messages in
# either order.
#
# ![](events.svg)
#
# The event in which Cem gets the question is `chat.receives(trace, "Cem", "Lunch?")`. Does a path lead from this event
# to `yes`? Add a line to the cell to find out.
#
# <details><summary>Answer</summary>
#
# No, the two events are concurrent. Cem received the question 40 ms before Ben wrote "Yes!". But Cem sent nothing
# after that, so no path leads from this event to Ben.
#
# </details>

# %% [markdown] name="number-messages-statement" tags=["exercise"]
# ### Exercise: give each event a timestamp (10 minutes)
#
# Write two functions that give every event a whole number, its *timestamp*. If event A happened before event B, then A
# must get a smaller timestamp than B. Remember that receiving a message is an event, too.
#
# Each peer remembers the timestamp of its last event. This is its *logical clock*. A message carries the timestamp of
# the event in which it was written.
#
# A peer calls the first function when it writes a message, and the second when it receives one:
#
# - `clock` is the timestamp of this peer's last event, or 0 at the start.
# - `received` is the timestamp in the message that has arrived.
#
# Return the timestamp of the new event, using only these arguments. The peer stores it as its new `clock`.

# %% name="number-messages-exercise" tags=["exercise"] points=4 learned="A logical clock keeps an answer after its question without any wall-clock time."
def number_for_writing(clock):
    ### BEGIN SOLUTION
    return clock + 1
    ### END SOLUTION

def number_for_receiving(clock, received):
    ### BEGIN SOLUTION
    return max(clock, received) + 1
    ### END SOLUTION

# %% [markdown] name="number-messages-hints" tags=["hints"]
# 1. On paper, a peer whose clock is 2 receives a message with the timestamp 7. Another peer, whose clock is 7, receives
#    a message with the timestamp 2. In each case, which two events come directly before the receiving, and which
#    timestamps are still allowed for it?
# 2. A new event needs a higher timestamp than every event that comes directly before it. A received timestamp can be
#    far ahead of the peer's clock, but it can also be behind. One rule must fit both cases, and an equal timestamp is
#    never enough. Both functions must return their result.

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
# These peers sort the messages by your timestamps. If two timestamps are equal, they sort by the author's name.
# Messages from Ada to Cem are slow this time.
#
# 1. Press play, and watch Cem's window.
# 2. Open the tab *Space-time*, which shows the timestamp of each event. If the *Menu* offers *Fill the window*,
#    choose it for more room.

# %% name="chat-own" tags=["play"] done=["end", ""] fold=true
Lab(chat.steps.numbered(number_for_writing, number_for_receiving), schedule=chat.cases.SLOW_LINK,
    tabs=["Chat", "Space-time"], title="Your chat")

# %% [markdown] name="chat-result" tags=["reflect"]
# In the end, all three windows show the same order, without a server. But for a moment, Cem saw the answer without its
# question. A timestamp does not tell which messages are missing.

# %% [markdown] name="chat-summary" tags=["reflect"]
# ### In short
#
# Many rules pass the check. The standard one is the *Lamport clock*, which starts at 0. To send, a peer adds 1 to its
# clock, and puts the result into the message. On receiving, it sets its clock to
# $\max(\text{clock}, \text{received}) + 1$. The new value is the event's *Lamport timestamp*.
#
# If A happened before B, then A has the smaller timestamp, provided that no peer forgets its clock. The converse is
# false: an event with a smaller timestamp may be concurrent with B.

# %% [markdown] name="chat-notes" tags=["notes"]
# ### Notes: what a Lamport timestamp tells you

# %% [markdown] name="chat-notes-model" tags=["notes"]
# #### System model
#
# Processes with different names communicate only by messages. The events of one process happen one after another. An
# event is a send, a receipt, or a local step. One send may address several processes, as when a peer writes in the
# chat. Wall clocks may show any time.
#
# - **M1.** Messages may be lost, duplicated, reordered or delayed for any time, but not changed or invented.
# - **M2.** Processes may pause or crash, but none continues after it has lost its state.
#
# #### Definitions
#
# - The *latency* of a message is the time from its send to its receipt.
# - *Wall-clock time* is the date and time of day by a computer's own clock. It differs between computers, and can jump
#   back when the clock is corrected.
# - *Happened-before* is the smallest transitive relation that contains each process's own order of events, and puts
#   each send before its receipt. We write $a \to b$. Transitive means that $a \to b$ and $b \to c$ imply $a \to c$.
# - Two different events are *concurrent* if neither happened before the other.
# - A *partial order*, in its strict form, is a transitive relation that puts nothing before itself. It may leave two
#   elements unordered. A *total order* is a partial order that orders any two different elements.
# - A *logical clock* gives each event a number, its *timestamp*, which is higher than that of every event that happened
#   before it.
# - A *Lamport clock* is a logical clock with one counter per process. A receipt first raises the counter to the
#   message's timestamp, if that is higher. Every event then adds 1, and the result is its *Lamport timestamp*.
#
# Happened-before is a partial order. No event comes before itself, because a process's own order and every message lead
# forward in real time.

# %% [markdown] name="chat-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/chat/protocol.py"]
# #### Algorithm: Lamport clock
#
# **State.** Each process keeps `clock` (0) in memory. The timestamp $L(a)$ of an event $a$ is the value of `clock` just
# after it.
#
# **Messages.** The algorithm sends none of its own. Each message of the application gets a field `stamp`.
#
# **A process sends, or takes a local step.**
# - **R1.** Add 1 to `clock`.
# - **R2.** If it is a send, put the new `clock` into the message as its `stamp`.
#
# **A process receives a message.**
# - **R3.** Set `clock` to 1 more than the higher of `clock` and the message's `stamp`.
#
# **Departures.** Lamport's rules IR1 and IR2 also allow larger increases. A process that may restart must save `clock`
# on disk at every event, before any message leaves. Our chat does not save it.

# %% [markdown] name="chat-notes-theorem" tags=["notes"]
# #### The theorem
#
# **Theorem 1.4.1 (Clock Condition).** Under M1, M2 and R1 to R3, $a \to b$ implies $L(a) < L(b)$.
#
# The idea is that a path of events leads from $a$ to $b$. The timestamp grows along each arrow of this path.
#
# **Proof.** Draw an arrow from each event to the next event of its process, and from each send to its receipts.
#
# 1. Each event has a higher timestamp than the previous event of its process. This is because every event raises the
#    clock (R1, R3), and nothing else changes it. No process continues after losing its clock (M2).
# 2. A receipt has a higher timestamp than its send. The message carries the send's timestamp $t$ (R2, M1), and the
#    receipt gets at least $t + 1$ (R3).
# 3. If $a \to b$, a path of one or more arrows leads from $a$ to $b$. This is because happened-before is the smallest
#    transitive relation that contains the arrows. By steps 1 and 2, the timestamp grows along each arrow. So
#    $L(a) < L(b)$, by induction on the length of the path. ∎
#
# ![](path.svg)
#
# **Corollary 1.4.1.** Sort events by timestamp, and those with equal timestamps by the name of their process. This is a
# total order that contains happened-before. So chat windows with the same messages show the same order, with each
# question above its answer.
#
# **Proof.** By the theorem, two events of one process have different timestamps. So any two events differ in timestamp
# or name, and the sorting orders them. If $a \to b$, the theorem puts $a$ first. An answer is written after its author
# has seen the question, so the question's send happened before the answer's send. ∎

# %% [markdown] name="chat-notes-without" tags=["notes"]
# #### Drop an assumption
#
# In each run, Ada writes "Hello", which is slow on its way to Ben. Cem reads it and asks "Lunch?", and Ben answers
# "Yes!".
#
# | without | what happens | first false line |
# |---|---|---|
# | M2 | Ben answers with timestamp 5, crashes, and restarts at 0. His next event gets 2. | step 1 |
# | R1 | Writing does not advance the clock. Cem's receipt and his question both get 1. | step 1 |
# | R2 | "Hello" carries 0, Ada's clock before the send. Its send and its receipt both get 1. | step 2 |
# | R3 | Each peer only counts its own events. "Hello" gets 1 at both ends. Question and answer both get 2. | step 2 |

# %% [markdown] name="chat-without-task" tags=["notes"]
# Switch an assumption or rule off, press play, and watch the first false line turn red. Then switch it on, and see
# every line hold. With M2, Ben only pauses.

# %% name="chat-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(chat.theory.PROOF, "R3")

# %% [markdown] name="chat-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# The converse is false. From $L(a) < L(b)$, it follows only that $b$ did not happen before $a$. Either $a \to b$, or
# the two are concurrent. No better rule can remove this doubt, as long as timestamps are single numbers that we compare
# by size.
#
# **Proposition 1.4.1.** In some runs, no numbering of the events makes $L(a) < L(b)$ hold exactly when $a \to b$.
#
# **Proof.** Ada writes twice, in the events $a_1$ and $a_2$. Cem writes once, in the event $b$, and nothing has arrived
# anywhere yet. Suppose that such a numbering exists. Since $b$ is concurrent with both of Ada's events, its number can
# be neither lower nor higher than theirs. This gives $L(a_1) = L(b) = L(a_2)$. But $a_1 \to a_2$ demands
# $L(a_1) < L(a_2)$. ∎
#
# ![](converse.svg)
#
# The theorem does not say that the order in a window is final. A message with a lower timestamp may still be on its
# way, and will then appear above messages that are already shown.
#
# The theorem covers only messages inside the system. If Ada writes and then telephones Cem, his next message may still
# get a lower timestamp than hers. The call carries no timestamp, so it does not raise Cem's clock.
#
# ![](telephone.svg)
#
# #### In real systems
#
# A *vector clock* has one counter for each process, and can tell whether two events are concurrent. A process adds 1 to
# its own counter at each event, and sends all counters with each message. A receipt first raises each counter to the
# received one, if that is higher. For different events, $a \to b$ holds exactly if no counter of $a$ exceeds that of
# $b$. In the proposition's run, Ada's events get (1, 0) and (2, 0), and Cem's gets (0, 1). Ada's events are higher in
# the first counter and Cem's in the second, which shows that his event is concurrent with hers. The price is a
# timestamp that grows with the number of processes.

# %% [markdown] name="chat-problem-stamps" tags=["problem"]
# #### Problems
#
# **Problem 1 (4 marks).** Ada sends a message to Ben. Cem sends two messages to Ben, and the first is lost. Ben
# receives Cem's second message, then Ada's, and then sends a message to Ada, who receives it. Give the Lamport
# timestamps of all seven events. Name two concurrent events with different timestamps. In any run, what follows if two
# different events have equal timestamps?
#
# ![](seven.svg)
#
# <details><summary>Solution and marks</summary>
#
# - Ada's send gets 1, and Cem's sends get 1 and 2. **(1)**
# - Ben's events get 3, 4 and 5, and Ada's receipt gets 6. **(1)**
# - Ada's send and Cem's second send are concurrent, but have the timestamps 1 and 2. Any such pair counts. **(1)**
# - They are concurrent. If one had happened before the other, it would have the lower timestamp. **(1)**
#
# </details>

# %% [markdown] name="chat-problem-longest" tags=["problem"]
# **Problem 2 (4 marks).** Assume M1, M2 and R1 to R3, and draw the arrows as in the theorem's proof. Prove that $L(b)$
# is the number of events on the longest path that ends in $b$. Conclude that no logical clock with whole numbers from 1
# up gives any event a lower timestamp.
#
# <details><summary>Solution and marks</summary>
#
# - Use induction on the events in the order of real time. If no arrow leads to $b$, it is the first event of its
#   process, and is not a receipt. So $L(b) = 1$, and its longest path has one event. **(1)**
# - Otherwise, $L(b)$ is 1 more than the highest timestamp among the events with an arrow to $b$. This follows from R1
#   to R3, with M1 and M2. **(1)**
# - By induction, that timestamp counts the events on the longest path to any of them. Adding $b$ gives the longest path
#   to $b$. **(1)**
# - Any logical clock must grow along this path, and starts at 1 or more. So it gives $b$ at least $L(b)$. **(1)**
#
# </details>

# %% [markdown] name="chat-problem-wall-clock" tags=["problem"]
# **Problem 3 (4 marks).** A team sorts events by wall-clock time, because its clocks never differ by more than 5 ms.
# Its messages have a latency of 1 ms or more. Give a run in which a receipt is sorted before its send. Which latencies
# would exclude this? Which other condition does the Clock Condition need? What would a Lamport clock need instead?
#
# <details><summary>Solution and marks</summary>
#
# - The receiver's clock is 5 ms behind. A message is sent at 100 by the sender's clock, and arrives 1 ms later, at 96
#   by the receiver's. **(1)**
# - Every latency must be more than 5 ms, measured by the receiver's clock. Then step 2 holds. **(1)**
# - Step 1 must hold too. Each clock must advance between any two events of its process, and never jump back. **(1)**
# - It needs no limit on latencies or clocks. Each message must carry a timestamp, and no process may forget its
#   counter. **(1)**
#
# </details>

# %% [markdown] name="chat-problem-paper" tags=["problem"]
# **Problem 4 (4 marks).** Read the section "Anomalous Behavior" of Lamport's "Time, Clocks, and the Ordering of Events
# in a Distributed System". Why does its anomaly not contradict the Clock Condition? How does the Strong Clock Condition
# differ? Give the paper's two remedies.
#
# <details><summary>Solution and marks</summary>
#
# - The telephone call is no message of the system. So the two requests can be concurrent, and the Clock Condition
#   allows either order. **(1)**
# - The Strong Clock Condition uses happened-before over a larger set, which includes events outside the system. **(1)**
# - The users can carry the order themselves. The caller tells his request's timestamp, and his friend asks for a higher
#   one. **(1)**
# - Or the system uses physical clocks that are synchronised well enough to satisfy the Strong Clock Condition. **(1)**
#
# </details>

# %% [markdown] name="chat-problem-rules" tags=["problem", "solution"]
# **Problem 5 (5 marks): Logical clocks.** Each process has a clock $c$, which starts at 0, and no process crashes. A
# send adds 1 to $c$, and the message carries the result $t$. On receipt, one program sets $c$ to $t + 1$, and another
# sets it to $c + t$. An event's timestamp is the new $c$.
#
# (a) State the Clock Condition.
#
# (b) For each program, prove the Clock Condition or give a run that breaks it.
#
# (c) Give Lamport's rule for a receipt.
#
# <details><summary>Solution and marks</summary>
#
# - (a) If $a$ happened before $b$, then $a$ has a lower timestamp than $b$. **(1)**
# - (b) The first program breaks it. A process sends three messages, with the timestamps 1, 2 and 3, and then receives
#   one that carries 1. **(1)**
# - (b) This receipt gets 2, although the send with timestamp 3 happened before it. **(1)**
# - (b) The second program breaks it too. If a process's first event is a receipt, it gets $0 + t$, the same timestamp
#   as the send. **(1)**
# - (c) Lamport's rule sets $c$ to $\max(c, t) + 1$. **(1)**
#
# In (b), any run earns a program's rows if it names two events whose timestamps break the condition. A verdict without
# a run earns no row.
#
# </details>

# %% [markdown] name="chat-reading" tags=["reading"]
# ### Reading
#
# - Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System" (1978), to the end of the section
#   "Anomalous Behavior".
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §5.2.1.
# - In [a later lesson](workshops/clocks.ipynb), you build a chat that never shows an answer without its question.
