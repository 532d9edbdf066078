# %% [markdown] name="total-why" tags=["why"]
# ## Total order without a leader
#
# In 1975, Paul Johnson and Robert Thomas described how to maintain copies of a database on the ARPANET, the forerunner
# of the Internet, by ordering updates by timestamp. Their note led Leslie Lamport to his logical clocks, and to a way
# of running any state machine without a leader. In this part you will write its delivery rule.
#
# Three servers each keep a copy of an account containing 100 euros. n1 broadcasts the update +50 while n2 broadcasts
# ×2. If each applies its own update first, n1 ends up with 300 euros and n2 with 250. What they need is total order
# broadcast.
#
# ![](account.svg)

# %% name="total-setup"
from dslab import Lab, Prediction, at, show_without
from dslab.protocols import total_order

# %% [markdown] name="total-explain-rule" tags=["explain"]
# ### Sort and wait
#
# One server could number all the updates, as Raft's leader does. Such a server is called a *sequencer*.
#
# Without one, each sender can tag its update with a Lamport timestamp. All servers sort by timestamp and break ties by
# the sender's name. This is called *timestamp order*. We write 2.n1 for timestamp 2 and sender n1. The chat in part 1.4
# could move a late message up, but a bank cannot take back a payment, so an update waits in a queue until no earlier
# one can arrive.
#
# Suppose that each link preserves message order and loses nothing. Once n2 has received timestamp 4 from n1, all
# further messages from n1 will have higher timestamps. An update is *stable* at a server once that server has received
# a timestamp at least as high as the update's from every other server. Any message counts, including the update itself.
#
# A server with nothing to broadcast would keep the others waiting. To prevent this, each server that receives an update
# sends all the others an acknowledgement, `Ack`, carrying its new clock value.
#
# ![](stable.svg)

# %% [markdown] name="total-play-task" tags=["play"]
# Below, the link from n1 to n2 is slow. Press play and watch how long n2 holds back its own update.

# %% name="total-play" tags=["play"] done=["end"] fold=true targets=["*Play*"]
Lab(total_order.cluster(), schedule=total_order.cases.SLOW.schedule, start=14, until=100,
    title="Two updates, one order")

# %% [markdown] name="total-predict-task" tags=["predict"]
# ### A server crashes
#
# In the next run, all clocks start at 0 and each server broadcasts one update, but n3 crashes before it has received
# anything. Make your prediction, then press play.

# %% name="total-predict-crash" tags=["predict"] fold=true
plan = (("n3", 10, "+50"), ("n1", 16, "×2"), ("n2", 50, "-30"))
Lab(total_order.cluster(plan=plan), schedule=[at(14, "crash", node="n3")], until=100, start=17,
    predict=Prediction(**total_order.questions.AFTER_A_CRASH), title="n3 crashes")

# %% [markdown] name="total-break-task" tags=["play"]
# ### Break it
#
# Both updates are in transit, and no server crashes.
#
# 1. Click the update from n1 to n2 and choose *Drop*.
# 2. Watch n2. Why doesn't it wait for the lost update?

# %% name="total-break" tags=["play"] done=["did('drop' where type == 'Update' and source == 'n1' and target == 'n2')", "did('drop' where type == 'Update' and source == 'n1' and target == 'n2') then violated()"] fold=true targets=["n1>n2", ""]
Lab(total_order.cluster(), until=100, start=14, title="Lose one update")

# %% [markdown] name="total-break-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# When n1's acknowledgement arrives with timestamp 2, n2 concludes that it has all of n1's updates up to 2, so it
# delivers ×2 first. The others deliver +50 first. Because timestamps may skip numbers, n2 cannot rely on them to detect
# a gap.
#
# </details>

# %% [markdown] name="stable-updates-statement" tags=["exercise"]
# ### Exercise: deliver the stable updates (15 minutes)
#
# Return a list of all updates that are stable at a server, in delivery order.
#
# - `queue` lists the server's waiting updates in order of arrival, and may be empty. An update is a list
#   `[timestamp, sender, text]`, such as `[2, "n1", "+50"]`.
# - `heard` maps every other server to the highest timestamp received from it, or 0. At n3, it might be
#   `{"n1": 2, "n2": 0}`.
#
# The server's own updates also wait in the queue. The server removes the updates that you return.

# %% name="stable-updates-exercise" tags=["exercise"] points=5 learned="An update waits until no earlier one can arrive from any server."
def deliverable(queue, heard):
    """The updates to deliver now, in order."""
    ### BEGIN SOLUTION
    complete_up_to = min(heard.values())
    return sorted(update for update in queue if update[0] <= complete_up_to)
    ### END SOLUTION

# %% [markdown] name="stable-updates-hints" tags=["hints"]
# 1. Suppose that n3 has heard 7 from n1 and 4 from n2. Which timestamps can still arrive from each? Up to what
#    timestamp does n3 have all the updates?
# 2. The limit is set by the server from which you have heard the lowest timestamp. An update exactly at that limit is
#    also stable. Several updates may be stable, and their order must not depend on when they arrived. Python compares
#    lists element by element.

# %% name="stable-updates-mutant-anybody" tags=["mutant"] property="from n3 still have"
def deliverable(queue, heard):
    return sorted(u for u in queue if u[0] <= max(heard.values()))

# %% name="stable-updates-mutant-majority" tags=["mutant"] property="from n3 still have"
def deliverable(queue, heard):
    return sorted(u for u in queue if 2 * (1 + sum(t >= u[0] for t in heard.values())) > len(heard) + 1)

# %% name="stable-updates-mutant-sender-only" tags=["mutant"] property="from n3 still have"
def deliverable(queue, heard):
    return sorted(u for u in queue if u[0] <= heard.get(u[1], u[0]))

# %% name="stable-updates-mutant-strictly-later" tags=["mutant"] property="timestamp 2 or less"
def deliverable(queue, heard):
    return sorted(u for u in queue if u[0] < min(heard.values()))

# %% name="stable-updates-mutant-any-timestamp" tags=["mutant"] property="still send timestamp 4"
def deliverable(queue, heard):
    return sorted(queue) if all(heard.values()) else []

# %% name="stable-updates-mutant-only-first" tags=["mutant"] property="no further message"
def deliverable(queue, heard):
    return [u for u in sorted(queue)[:1] if u[0] <= min(heard.values())]

# %% name="stable-updates-mutant-unsorted" tags=["mutant"] property="has the lower timestamp"
def deliverable(queue, heard):
    return [u for u in queue if u[0] <= min(heard.values())]

# %% name="stable-updates-mutant-ties" tags=["mutant"] property="find the same order"
def deliverable(queue, heard):
    return sorted((u for u in queue if u[0] <= min(heard.values())), key=lambda u: u[0])

# %% name="stable-updates-mutant-one-ahead" tags=["mutant"] property="still send timestamp 2"
def deliverable(queue, heard):
    return sorted(u for u in queue if u[0] <= min(heard.values()) + 1)

# %% name="stable-updates-mutant-own-at-once" tags=["mutant"] property="before n3's own"
def deliverable(queue, heard):
    return sorted(u for u in queue if u[0] <= min(heard.values()) or u[1] not in heard)

# %% name="stable-updates-mutant-labels" tags=["mutant"] property="as numbers"
def deliverable(queue, heard):
    return sorted((u for u in queue if u[0] <= min(heard.values())), key=lambda u: f"{u[0]}.{u[1]}")

# %% name="stable-updates-check" tags=["check"] points=3 title="Delivers the stable updates in order"
import dslab

dslab.judge_generated("stable-updates", deliverable, dslab.total_order.steps.SPECIFICATION,
                      first=dslab.total_order.steps.SITUATIONS, minutes=15,
                      right="Your function delivers exactly the stable updates, in timestamp order.")

# %% name="stable-updates-hidden" tags=["hidden"] points=2 title="Does the same for queues that you have not seen"
import dslab

dslab.judge_generated("stable-updates", deliverable, dslab.total_order.steps.SPECIFICATION, seed=2601, minutes=15)

# %% [markdown] name="total-own-task" tags=["play"]
# All three servers now use your function, and the link from n1 to n2 is slow again. Press play and see whether they all
# deliver +50 before ×2.

# %% name="total-own" tags=["play"] fold=true
Lab(total_order.steps.delivering(deliverable), schedule=total_order.cases.SLOW.schedule, until=100,
    title="Your servers")

# %% [markdown] name="total-summary" tags=["reflect"]
# ### In short
#
# Lamport's total order broadcast needs no leader. Each server queues updates in timestamp order, and whenever it
# receives one, it sends an acknowledgement to all the others. It delivers the first queued update once it has received
# at least that timestamp from every other server. If links are reliable and preserve message order, all servers deliver
# in the same order. Progress depends on every server, whereas Raft needs only a majority.

# %% [markdown] name="total-notes" tags=["notes"]
# ### Notes: why all servers deliver in the same order

# %% [markdown] name="total-notes-trace" tags=["notes"]
# #### A worked run
#
# We call the application's messages updates. A server queues each update and later delivers it to the application.
# Queues are sorted first by Lamport timestamp and then by the sender's name. Labels such as R1 refer to the rules given
# below.
#
# ![](held-back.svg)
#
# 1. n1 broadcasts +50 and n2 broadcasts ×2, both with timestamp 1. The link from n1 to n2 is slow.
# 2. n3 acknowledges each update by sending its clock value to all the others. Otherwise n2 could not tell an idle
#    server from a slow link.
# 3. n2 has heard nothing from n1, which may have sent an update that belongs before ×2.
# 4. n2 has now heard timestamp 1 or higher from both other servers. It delivers both updates because they are stable:
#    nothing that belongs before them can still arrive.
#
# This conclusion relies on links preserving message order (M2). In the next run, one link does not.
#
# ![](overtaken.svg)

# %% [markdown] name="total-notes-model" tags=["notes"]
# #### System model
#
# - **M1.** The system is asynchronous. There is a fixed set of $n \ge 2$ servers, which have distinct names, know each
#   other's names, and follow the rules. A crashed server never recovers.
# - **M2.** Each server has a FIFO (first in, first out) link to every other. Messages arrive in the order sent, without
#   gaps, and are never duplicated, altered or fabricated.
# - **M3.** No server crashes, and every message eventually arrives.
#
# M3 is needed only for progress. Total order broadcast (part 2.4) is also known as atomic broadcast or totally ordered
# multicast.
#
# #### Definitions
#
# - A *sequencer* is a server that assigns all updates consecutive numbers, which determine their delivery order.
# - *Timestamp order* sorts updates by Lamport timestamp, breaking ties by the sender's name.
# - An update is *stable* at a server that has received the update's timestamp, or a higher one, from every other
#   server. Some texts instead use this word for a message that all servers have received.
# - *FIFO-total order* is a common delivery order that keeps each sender's updates in the order in which they were
#   broadcast.
# - The *ISIS algorithm* is a total order broadcast in which every server proposes a priority for each update, and the
#   highest proposal determines the update's position.

# %% [markdown] name="total-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/total_order/protocol.py"]
# #### Algorithm: Lamport's total order broadcast
#
# **State.** Each server keeps `clock` (0), the hold-back queue `queue` (empty), and the list `delivered` (empty). For
# every other server p, it also keeps `heard[p]` (0), the highest timestamp received from p. Nothing is durable.
#
# **Messages.** `Update(t, text)` and `Ack(t)` carry a timestamp t. The rules for an event run in order, as one atomic
# step.
#
# **The application broadcasts some text.**
#
# - **R1.** Increment `clock`. Insert (`clock`, your name, text) into `queue` in timestamp order, and send
#   `Update(clock, text)` to all other servers.
#
# **A message with timestamp t arrives from p.**
#
# - **R2.** Set `clock` to 1 more than the maximum of `clock` and t.
# - **R3.** Raise `heard[p]` to t if t is higher.
# - **R4.** If the message is an `Update`, insert (t, p, text) into `queue`, keeping `queue` sorted by timestamp and
#   then by name.
# - **R5.** If the message is an `Update`, send `Ack(clock)` to all other servers.
# - **R6.** While `queue` is not empty and every value in `heard` is at least the first update's timestamp, move that
#   update to `delivered`.
#
# **Departures.** Lamport (1978) gives rules for a lock, but for general commands he states only the condition for
# running them. His lock sends acknowledgements only to the sender, and waits for later timestamps. Here every server
# delivers, so all of them need the acknowledgements. Receiving an update and acknowledging it count as one event.

# %% [markdown] name="total-problem-queue" tags=["problem"]
# **Problem 1 (4 marks).** Three servers run Lamport's algorithm. At n3, the clock is 7, `heard` contains 5 for n1 and 2
# for n2, and the queue holds (4, n1, a) and (5, n1, b). Now `Update(4, c)` arrives from n2. Give n3's new clock value,
# the messages it sends and the updates it delivers. Which message does it need next?
#
# <details><summary>Solution and marks</summary>
#
# - The clock becomes 8, and n3 sends `Ack(8)` to n1 and n2. **(1)**
# - The queue becomes a, c, b, because n1 comes before n2 at timestamp 4. **(1)**
# - The lowest value in `heard` is now 4, so n3 delivers a and then c. **(1)**
# - To deliver b, it needs any message from n2 with a timestamp of at least 5. **(1)**
#
# </details>

# %% name="total-problem-queue-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    clock=Value("n3's new clock value", 8, "What does R2 do with the clock and the timestamp?",
                [(5, "Which is higher, n3's clock or the timestamp?"),
                 (9, "Does sending an acknowledgement advance the clock again?")]),
    ack_to=Value("the servers that it sends an Ack to, as a list of names", {"n1", "n2"}, "What does R5 say?",
                 [({"n2"}, "Is the sender the only server that needs to hear from n3?")]),
    delivered=Value("the letters of the updates that it delivers, as a list in order", ["a", "c"],
                    "How is the queue sorted now, and what is the lowest value in `heard`?",
                    [(["c", "a"], "How is a tie between timestamps broken?"),
                     (["a", "c", "b"], "Has n3 heard b's timestamp from every other server?"),
                     ([], "Must the values in `heard` be higher than a timestamp, or is equal enough?")]),
    sender=Value("the name of the server that it must hear from next", "n2", "Which value in `heard` is too low?"),
    timestamp=Value("the lowest timestamp that this message may have", 5, "Which update is still waiting?",
                    [(6, "Must the values in `heard` be higher than a timestamp, or is equal enough?")]),
)

# %% [markdown] name="total-notes-theorem" tags=["notes"]
# #### The theorems
#
# **Theorem 2.6.1 (Same order).** Sort all the updates in a run into timestamp order. Under M1 and M2, each server's
# deliveries always form a prefix of this sequence.
#
# The idea is that a message arrives after all of its sender's earlier updates, so nothing that belongs before a stable
# update is missing.
#
# **Proof.** Suppose that a server $q$ delivers an update $u$ with timestamp $t$.
#
# 1. Only R1 and R2 change a clock, and both advance it, so the timestamps that a server sends on a link strictly
#    increase (R1, R5, M1). It follows that no two updates share both timestamp and sender.
# 2. Only R3 changes `heard[p]`, setting it to a timestamp received from p. Since p's timestamps increase (step 1) and
#    the link preserves their order without gaps (M2), all of p's updates up to that timestamp have arrived at $q$.
# 3. Ever since $q$ queued $u$, its clock has been at least $t$ (R1, R2), so any update that $q$ itself broadcasts later
#    has a higher timestamp.
# 4. Because $q$ delivers $u$, every value in `heard` is at least $t$ (R6). By steps 2 and 3, every update in the run
#    with a timestamp up to $t$ has entered the queue (R1, R4).
# 5. The queue is in timestamp order (R1, R4), and only R6 removes updates, always from the front. Hence $q$ has
#    delivered all updates that precede $u$.
# 6. This holds at every delivery, and each update enters the queue only once (M2), so the deliveries form a prefix of
#    the sequence. ∎
#
# ![](behind.svg)
#
# **Theorem 2.6.2 (Delivery).** Under M1 to M3, every server eventually delivers every update.
#
# **Proof.** Consider an update with timestamp $t$.
#
# 7. The update enters every server's queue (R1, R4, M3).
# 8. Its sender has sent $t$ to all the others, and each receiver sends a higher timestamp to all the others (R2, R5).
#    These messages arrive (M3), so at every server, every value in `heard` reaches at least $t$ (R3).
# 9. When a server receives the last of these messages, the update and all earlier ones are stable, so the server
#    delivers those that are still waiting (R6). ∎
#
# ![](acks.svg)

# %% [markdown] name="total-notes-without" tags=["notes"]
# #### Drop an assumption
#
# In each run, n1 broadcasts +50 and n2 broadcasts ×2, both with timestamp 1. n3 has no update to broadcast.
#
# | without | what happens | first false line |
# |---|---|---|
# | M2 | n1's acknowledgement overtakes +50. Only n2 delivers ×2 first. | step 2 |
# | M3 | n3 crashes at the start. Nobody delivers anything. | step 7 |
# | R2 | Receiving leaves the clock unchanged. n3 acknowledges twice with 0, so n1 and n2 wait forever. | step 1 |
# | R4 | Equal timestamps stay in order of arrival. n1 and n2 each deliver their own update first. | step 5 |
# | R5 | Nobody acknowledges. n1 and n2 never hear from n3, so they wait forever. | step 8 |
# | R6 | A majority is enough. n2 hears from n3 and delivers ×2 before the delayed +50 arrives. | step 4 |

# %% name="total-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "R4",
    "Without R4's tie-break, equal timestamps stay in order of arrival. n1 broadcasts +50 and n2 broadcasts ×2, both "
    "with timestamp 1.",
    Line("step 1", "No two updates share both timestamp and sender.", "true",
         "The two updates share a timestamp, but their senders differ."),
    Line("step 4", "At a delivery, every update up to that timestamp has entered the queue.", "unjustified",
         "The step cites R4, but both updates are still queued before either is delivered."),
    Line("step 5", "At a delivery, all updates that precede this one have been delivered.", "first",
         "n2 delivers ×2 while +50 waits behind it in the queue. Switch off R4 in the lab below to see this."),
    Line("step 6", "Each server's deliveries form a prefix of the same sequence.", "later",
         "n1 and n2 do deliver in different orders, but this step only sums up an earlier one."),
)

# %% [markdown] name="total-without-task" tags=["notes"]
# Switch off an assumption or rule, press play, and watch the first false line of the proof turn red. Switch it back on
# to see all servers deliver in the same order.

# %% name="total-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(total_order.theory.PROOF, "R6")

# %% [markdown] name="total-notes-orders" tags=["notes"]
# #### Total, FIFO and causal order
#
# FIFO order means that each sender's updates are delivered in the order in which they were broadcast. Causal order
# additionally places an update after every update that its sender had delivered before broadcasting it, so causal order
# implies FIFO order. Neither implies total order, because servers may deliver concurrent updates in different orders.
#
# Total order on its own implies neither of them, since all servers might deliver a sender's second update before its
# first. In the absence of crashes, however, FIFO-total order implies causal order (Problem 3). Lamport's algorithm
# provides all three orders, because a new update gets a higher timestamp than any update that its sender has broadcast
# or received.
#
# ![](orders.svg)
#
# FIFO links alone are not enough. Suppose that servers deliver their own updates at once and all others on receipt.
# This provides FIFO order but not total order: given the two updates in the worked run, n1 would begin with +50 and n2
# with ×2. With two servers, this method also provides causal order, but with three, an answer can overtake its question
# on another link.
#
# #### Other algorithms
#
# **Counting acknowledgements.** In a common variant of Lamport's algorithm, each acknowledgement identifies its update.
# The sender queues its own update at once and acknowledges it too. A server delivers the first update in its queue once
# all the others have acknowledged it. In the worked run, n2 would thus hold back ×2 until n1 acknowledges it. This
# variant also requires FIFO links, so +50 arrives before that acknowledgement. n3's acknowledgement of +50 travels over
# a different link and arrives before +50 itself, so n2 must remember this early acknowledgement. If we count each
# server's messages to itself, an update costs $n + n^2$ messages.
#
# **A sequencer.** A sender passes its update to the sequencer, which broadcasts it with the next number. Every server,
# including the sender, delivers updates in numerical order and waits whenever there is a gap. For example, if ×2
# reaches the sequencer first, it gets number 1 and +50 gets number 2. A server that receives number 2 first knows that
# an update is missing, so nobody needs to hear from all servers.
#
# If the links to the sequencer are FIFO, the result is FIFO-total order, because each sender's updates are then
# numbered in the order sent. Since every update needs a number from it, the sequencer is a bottleneck and a single
# point of failure.
#
# **ISIS.** Here the receivers jointly choose an update's position, so no server is special. The links must be reliable
# but may reorder messages. A priority is a number paired with its proposer's name, such as 2.n1. Priorities are
# compared by number, with names breaking ties, and each queue is sorted by priority, lowest first.
#
# - The sender sends its update, with a unique id, to all servers, including itself.
# - Each server proposes a number that is 1 greater than the highest it has proposed or seen agreed. It queues the
#   update with this priority, marks it undeliverable, and replies with the priority.
# - The sender waits for all the proposals and broadcasts the highest as the agreed (or final) priority.
# - Each server assigns the update that priority, marks it deliverable, and re-sorts its queue. As long as the first
#   update is deliverable, the server delivers and removes it.
#
# ![](isis.svg)
#
# In the figure, the proposals are 4.n1, 2.n2 and 3.n3, so the agreed priority is 4.n1. Suppose that n2 has meanwhile
# proposed 3.n2 for a second update, which is still undeliverable. Then n2 must wait, because the second update may end
# up either before or after 4.n1.
#
# Here is a sketch of the proof. When a server delivers an update $u$, all other updates in its queue have higher
# priorities, and none of them can move ahead of $u$. A proposed priority can only increase, because the highest
# proposal wins, and an agreed priority never changes. An update that has not yet arrived will get a higher proposal
# from this server, which has seen $u$'s agreed priority. Every server therefore delivers in order of the agreed
# priorities, which are all distinct. If links reorder messages, this need not be FIFO or causal order, since a later
# update can collect its proposals first.
#
# #### Costs
#
# For a single update in isolation, the table counts the messages between different servers and the message delays until
# all servers have delivered it. The sender is neither the sequencer nor the leader.
#
# | algorithm | messages | delays | progress needs |
# |---|---|---|---|
# | sequencer | $n$ | 2 | the sequencer |
# | Lamport | $n(n-1)$ | 2 | every server |
# | ISIS | $3(n-1)$ | 3 | every server |
# | Raft | $1 + 3(n-1)$ | 4 | a leader with a majority |
#
# The sequencer receives one message and sends $n-1$. In Lamport's algorithm, $n-1$ servers receive the update, and each
# sends $n-1$ acknowledgements. ISIS has three rounds: the update, the proposals and the agreed priority. Raft needs one
# message to the leader, followed by three rounds: the entry, the replies and the commit notification. We assume that
# the leader sends this notification at once, and we do not count the replies to it.

# %% [markdown] name="total-problem-sequencer" tags=["problem"]
# **Problem 2 (5 marks).** Write pseudocode for FIFO-total order broadcast with a sequencer. Links are reliable but may
# reorder messages, and no server crashes.
#
# <details><summary>Solution and marks</summary>
#
# ```text
# every server: sent = 0, next = 1, held = {}
# sequencer:    number = 0, waiting = {}, expected[p] = 1 for all p
# to broadcast text:
#     sent += 1; send Submit(sent, text) to the sequencer
# on Submit(k, text) from p:
#     waiting[p, k] = text
#     while (p, expected[p]) is in waiting:
#         number += 1
#         send Ordered(number, waiting.pop(p, expected[p])) to all, itself too
#         expected[p] += 1
# on Ordered(k, text):
#     held[k] = text
#     while next is in held: deliver held.pop(next); next += 1
# ```
#
# - Each sender numbers its own updates. **(1)**
# - The sequencer processes each sender's updates in that order. **(1)**
# - It assigns them consecutive numbers and sends them to all servers. **(1)**
# - Every server, including the sender, delivers only the update with the next number. **(1)**
# - Both handlers loop, since one message can release several updates. **(1)**
#
# For example, if n1's updates a, b, c and n2's update d reach the sequencer in the order c, a, d, b, they are numbered
# in the order a, d, b, c. A server that receives the numbers 2, 4, 1, 3 delivers two updates on receiving 1, and two
# more on receiving 3.
#
# </details>

# %% name="total-problem-sequencer-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    intro="Then try your pseudocode on this run, in which no update should wait longer than it must. n1 broadcasts a, "
          "b and c, and n2 broadcasts d. They reach the sequencer in the order c, a, d, b. It numbers them in "
          "delivery order, and n3 receives the numbers 2, 4, 1, 3.",
    order=Value("the four letters in delivery order, as a list", ["a", "d", "b", "c"],
                "At each arrival, which updates have no earlier one from their sender missing?",
                [(["c", "a", "d", "b"], "Does this keep n1's updates in the order in which n1 broadcast them?"),
                 (["a", "b", "c", "d"], "Does n2's update have to wait for any of n1's?")]),
    delivered=Value("how many updates n3 delivers at each of its four arrivals, as a list", [0, 0, 2, 2],
                    "Which number is n3 waiting for at each arrival, and which does it already hold?",
                    [([0, 0, 1, 1], "Can one message release more than one update?"),
                     ([0, 0, 2, 4], "Is that the number at each arrival, or the total so far?")]),
    must_wait=Value("whether n2 must wait before delivering its own update d: True or False", True,
                    "When n2 broadcasts d, does it know which updates come before d?"),
    afterwards="Now compare your pseudocode with the solution.",
    opposites={"must_wait": "at_once"},
)

# %% [markdown] name="total-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# Timestamp order need not match real-time order, because Lamport clocks only count events. Nor does delivery imply that
# every server has received the update, since a value in `heard` may have come from another update rather than from an
# acknowledgement.
#
# After a crash, the servers still deliver in the same order, because Theorem 2.6.1 does not depend on M3. However, the
# crashed server's value in `heard` stops increasing, so updates with higher timestamps wait forever. If that server
# crashed partway through a broadcast, some servers may deliver its update while others never do.
#
# A timeout alone does not solve this, because an earlier update from a slow server may still arrive. The others must
# agree on which server to remove and which of its updates count, and this requires consensus. Raft keeps running after
# a minority of servers crash, provided that the others communicate quickly enough to elect and keep a leader. Lamport's
# algorithm does not contradict FLP, since M3 rules out crashes.
#
# #### In real systems
#
# In Raft, Multi-Paxos and ZooKeeper, the leader acts as a sequencer. Because a majority can replace the leader, this
# sequencer is not a single point of failure.
#
# FIFO links (M2) can be built on top of links that lose or reorder messages. The sender numbers its messages and
# retransmits them until they are acknowledged, while the receiver discards duplicates and waits for gaps to be filled.
# TCP does this within a single connection.

# %% [markdown] name="total-problem-causal" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** Suppose that servers communicate only by broadcast and each delivers every update. Prove that
# FIFO-total order implies causal order, and show that the converse is false.
#
# <details><summary>Solution and marks</summary>
#
# - If one server broadcasts a and then b, FIFO order puts a first everywhere. **(1)**
# - If a server delivers a and then broadcasts b, it delivers a before b. By total order, so does every server. **(1)**
# - Every causal dependency is a chain of these two cases, and the common order is transitive. **(1)**
# - Let two servers broadcast concurrently and each deliver its own update first. This order is causal but not
#   total. **(1)**
#
# </details>

# %% [markdown] name="total-problem-isis" tags=["problem"]
# **Problem 4 (5 marks).** Three servers run ISIS, and each one's first proposal has the number 1. n1 and n3 receive a
# and then b, whereas n2 receives b and then a. All proposals are made before any priority is agreed. Give the proposals
# and the delivery order. If n1 learns a's agreed priority first, may it deliver a at once?
#
# ![](arrivals.svg)
#
# <details><summary>Solution and marks</summary>
#
# - The proposals for a are 1.n1, 2.n2 and 1.n3. **(1)**
# - Those for b are 2.n1, 1.n2 and 2.n3. **(1)**
# - The agreed priorities are 2.n2 for a and 2.n3 for b, so all deliver a first. **(1)**
# - n1 must wait, because its queue now begins with the undeliverable b, at 2.n1. **(1)**
# - From its queue, it knows only that b's agreed priority will be at least 2.n1, which is lower than a's. **(1)**
#
# </details>

# %% [markdown] name="total-problem-majority" tags=["problem"]
# **Problem 5 (4 marks).** To tolerate a crash, a programmer lets an ISIS sender take the highest proposal from any
# majority. Give a run with three servers that violates total order. Which sentence of the proof sketch no longer helps?
#
# <details><summary>Solution and marks</summary>
#
# - n1 broadcasts a and n2 broadcasts b. All messages between these two servers are slow. **(1)**
# - n3 proposes 1.n3 for a and 2.n3 for b. Each sender now has a majority, and these become the agreed
#   priorities. **(1)**
# - Each sender's queue holds only its own update, so n1 delivers a first and n2 delivers b first. **(1)**
# - n2 will still make a higher proposal for the missing update, but the agreed priority ignores that proposal. **(1)**
#
# </details>

# %% [markdown] name="total-problem-paper" tags=["problem"]
# **Problem 6 (4 marks).** Read "Ordering the Events Totally" in Lamport's paper. His rule 5 waits for a later timestamp
# from every other process. Why is an equal one enough in R6? Suppose that R6 required later timestamps. What would
# happen to a lone update, and how could you fix this?
#
# <details><summary>Solution and marks</summary>
#
# - A server's timestamps strictly increase and links are FIFO, so after timestamp $t$, no update up to $t$ can arrive
#   from it. **(1)**
# - The sender would deliver its lone update, because all acknowledgements have later timestamps. **(1)**
# - The others would wait forever, because the update is the sender's last message. **(1)**
# - The sender could advance its clock and acknowledge its own update to all the others. **(1)**
#
# </details>

# %% [markdown] name="total-problem-branches" tags=["problem", "solution"]
# **Problem 7 (5 marks): A bank's branches.** Four servers in an asynchronous system use Lamport's total order broadcast
# over reliable FIFO links. Each receiver of an update acknowledges it to all others. No server sends messages to
# itself.
#
# (a) How many messages does one update cost?
#
# (b) An engineer lets each server stop waiting for any server that has been silent for a second. Do all servers still
# deliver in the same order? Give a proof or a counterexample.
#
# (c) One server crashes. Compare the progress of the unchanged algorithm with that of Raft.
#
# <details><summary>Solution and marks</summary>
#
# - (a) It costs 3 copies and 9 acknowledgements, or 12 messages in total. **(1)**
# - (b) No. Let n1 broadcast a and n2 broadcast b, both with timestamp 1. The only slow link, from n1 to n2, takes two
#   seconds. **(1)**
# - (b) n2 stops waiting for n1 and delivers b first. The others have both updates and deliver a first. **(1)**
# - (c) No update with a timestamp above the crashed server's last one is ever delivered. **(1)**
# - (c) Raft continues provided that the other three communicate in time. If the leader crashed, an election comes
#   first. **(1)**
#
# In (b), any run in which a slow link makes two servers deliver in different orders earns both rows.
#
# </details>

# %% [markdown] name="total-reading" tags=["reading"]
# ### Reading
#
# - Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System" (1978), "Ordering the Events Totally".
# - Kleppmann, "Distributed Systems", lecture notes, University of Cambridge, "Delivery order" and "Broadcast
#   algorithms". Problem 3 is based on one of his exercises.
# - Birman and Joseph, ["Reliable Communication in the Presence of Failures"](https://doi.org/10.1145/7351.7478) (1987),
#   presents the ISIS algorithm under the name ABCAST.
# - Défago, Schiper and Urbán, ["Total Order Broadcast and Multicast Algorithms: Taxonomy and
#   Survey"](https://doi.org/10.1145/1041680.1041682) (2004), compares sequencers with the other methods.
