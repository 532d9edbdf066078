# %% [markdown] name="election-why" tags=["why"]
# ## Leader election: the highest number wins
#
# Three servers hold the same data. To keep their copies identical, one of them, the *leader*, decides the order of all
# changes. If the leader crashes, the others have to choose a new one. In this part, you will state what an election
# must never do, and then write a whole election yourself.

# %% name="election-setup"
import random

from dslab import Lab, Prediction, show_without, yours_or
from dslab.lessons.own_code import ring as own_ring
from dslab.protocols import highest_id, ring
from dslab.protocols.ring import Elected, Election

# %% [markdown] name="election-play-task" tags=["play"]
# Suppose every server has a different number, and the one with the highest number should become leader. Below, n1 has
# the number 1, n2 has 2 and n3 has 3. When n1 starts an election, each server sends its number to the other two, waits
# 40 ms, and chooses the highest number it knows. Press play and see whom each server chooses.

# %% name="election-play" tags=["play"] fold=true
Lab(highest_id.cluster(3, latency=10, clients=0), start=6, picture="Lanes", title="The highest number wins")

# %% [markdown] name="election-incident" tags=["why"]
# That election works because every number arrives in time. However, a server that stays silent may still be running.
# In October 2018, GitHub's main data centre was cut off for 43 seconds. A program took the silence for a failure, and
# more than half of its servers agreed on new leaders on the opposite coast of the USA. But the old leaders had
# acknowledged writes that had not yet reached that coast. Recovery took more than 24 hours.

# %% [markdown] name="election-break-task" tags=["play"]
# ### Break it
#
# Can silence mislead our servers too? The next lab opens at the end of the same election, in which all three have
# chosen n3. See whether a single slow message can change the result.
#
# 1. The last arrow that reaches n2 comes from n3. Drag its head below n2's timer. Who is leader now?
#
# <details><summary>With the keyboard</summary>
#
# Tab to the arrows, select one with ← and →, and press Enter. Choose *Delay…* and then *Apply*.
#
# </details>

# %% name="election-break" tags=["play"] catalogue="C1" done=["did('delay' where source == 'n3' and target == 'n2') then count(role == 'leader') > 1"] fold=true targets=["n3>n2 below timer at n2"]
Lab(highest_id.cluster(3, latency=10, clients=0), start=50, picture="Lanes", title="Delay one message")

# %% [markdown] name="election-explain-time" tags=["explain"]
# ### What the rule assumes
#
# If the message arrives after n2's timer has expired, n2 and n3 both become leaders. Look at it from n2's point of
# view: it has waited 40 ms and heard nothing from n3. Perhaps n3 has crashed, or perhaps its message is still in
# transit. n2 cannot know which, so it has to guess. If you press play, the late message triggers a second election.
# Until that message arrives, both leaders could accept changes.
#
# The rule requires a synchronous system that never loses a message. In such a system, there are known bounds on message
# delays, server speeds and timer errors. A fast network is not enough, because a paused server is silent too.
#
# "There are never two leaders at the same time" is a *safety* property: it says that something bad never happens. Our
# rule violates it. Having two leaders at once is called *split brain*.
#
# ![](split-brain.svg)
#
# <details><summary>Would a one-second timer help?</summary>
#
# Only a little, because a message can take even longer. Besides, after a real crash, everybody would wait a second for
# a new leader.
#
# </details>

# %% [markdown] name="election-highest" tags=["explain"]
# ### The same rule without messages
#
# The next cell, which has pseudocode in its comments, runs the rule three times, once per server. Each server elects
# itself, because its list does not contain the numbers that the others drew. Within a single program, you could just
# pass in the complete list, but between computers, every number has to travel in a message, which may be delayed.

# %% name="election-highest-program" tags=["explain"]
def leader_election():                                 # START LeaderElection
    node_id = random.randint(0, 100)                   #     nodeId = RANDOM integer between 0 and 100
    leader_id = find_leader(node_id, [1, 2, 3, 4, 5])  #     leaderId = FIND_LEADER(nodeId, [1, 2, 3, 4, 5])
    print("Leader ID: " + str(leader_id))              #     PRINT "Leader ID: " + leaderId

def find_leader(node_id, node_ids):                    # FUNCTION FIND_LEADER(nodeId, nodeIds)
    leader = node_id                                   #     leader = nodeId
    for other in node_ids:                             #     FOR each id IN nodeIds
        if other > leader:                             #         IF id > leader THEN
            leader = other                             #             leader = id
    return leader                                      #     RETURN leader
                                                       # END LeaderElection
random.seed(1)  # gives the same random numbers every time
for _ in range(3):
    leader_election()

# %% [markdown] name="election-predict-task" tags=["predict"]
# ### An election without a timer
#
# In 1979, Chang and Roberts published a rule that needs no timer. The servers form a ring, in which each sends messages
# only to the next. To start an election, a server sends its number. Every server compares the number it receives with
# its own and passes on the higher one. A server that gets its own number back becomes the leader.
#
# ![](ring.svg)
#
# Below, n1 has the number 1, and so on. Make your prediction, then press play.

# %% name="election-predict-ring" tags=["predict"] fold=true
Lab(ring.cluster(6, starters=("n2", "n4"), latency=10, clients=0), start=5,
    predict=Prediction(**ring.questions.TWO_STARTERS), title="A ring of six servers")

# %% [markdown] name="ring-pass-statement" tags=["exercise"]
# ### Exercise: pass on a number (8 minutes)
#
# Now write the rule yourself. A server calls `pass_on` when it receives another server's number:
#
# - `own` is the server's own number.
# - `received` is the number that has arrived. It is never equal to `own`.
# - `marked` is `True` if the server has already sent a number in this election.
#
# Return the number to send to the next server, or `None` to send nothing.
#
# Avoid unnecessary messages. When the ring above runs, n4 receives 3 but sends nothing, having already sent 4.

# %% name="ring-pass-exercise" tags=["exercise"] points=4 learned="Only the highest number travels all the way round the ring."
def pass_on(own, received, marked):
    """The number to send to the next server, or None."""
    ### BEGIN SOLUTION
    if received > own:
        return received
    return None if marked else own
    ### END SOLUTION

# %% [markdown] name="ring-pass-hints" tags=["hints"]
# 1. Draw a ring with the numbers 2, 5 and 3, in which only 2 starts an election. What must each server send so that 5
#    travels all the way round? Then let 2 and 5 start at the same time, and find the message that has become
#    unnecessary.
# 2. Ask yourself which of the two numbers, `own` or `received`, can still win. The highest number must never be
#    stopped, even by a server that has already sent something. It must also enter the ring even if its owner did not
#    start the election. No server needs to send its own number twice.

# %% name="ring-pass-mutant-all" tags=["mutant"] property="The highest leads" catalogue="C2"
def pass_on(own, received, marked):
    return received

# %% name="ring-pass-mutant-lowest" tags=["mutant"] property="The highest leads" catalogue="C2"
def pass_on(own, received, marked):
    if received < own:
        return received
    return None if marked else own

# %% name="ring-pass-mutant-mine" tags=["mutant"] property="Requests are answered" catalogue="C2"
def pass_on(own, received, marked):
    return None if marked else own

# %% name="ring-pass-mutant-sleeps" tags=["mutant"] property="Requests are answered" catalogue="C2"
def pass_on(own, received, marked):
    return received if received > own else None

# %% name="ring-pass-mutant-drops-nothing" tags=["mutant"] property="Nothing twice" catalogue="C2"
def pass_on(own, received, marked):
    return max(own, received)

# %% name="ring-pass-check" tags=["check"] points=3 title="Only the highest number comes back"
import dslab

dslab.verify("ring-pass", pass_on, dslab.ring.steps.passing, like=dslab.ring.steps.right, cases=dslab.ring.steps.RING,
             minutes=8)

# %% name="ring-pass-hidden" tags=["hidden"] points=1 title="The same holds in rings you have not seen"
import dslab

dslab.verify("ring-pass", pass_on, dslab.ring.steps.passing, like=dslab.ring.steps.right,
             cases=[*dslab.ring.steps.OTHER_RINGS,
                    dslab.ring.steps.ALL_START._replace(name="six", nodes=6, seed=377)], minutes=8)

# %% [markdown] name="election-searching" tags=["explain"]
# ### How a check finds a mistake
#
# A *property* is a statement that must be true of every run of a protocol. The check above simulated several runs and
# tested properties after every event. Other checks also draw delays and faults at random, from a seed that lets them
# repeat any failing run exactly. This method is called *deterministic simulation testing*. *Model checking* goes
# further and tries every possible order of events in a small system, often described in a language such as TLA+.
#
# Both searches are bounded. They can miss a mistake that needs more servers, more faults or a longer run than they try,
# and they never notice one that no property describes. Only a proof, like the one in the notes, covers every run.

# %% [markdown] name="ring-property-statement" tags=["exercise"]
# ### Exercise: never two leaders (5 minutes)
#
# Write the safety property as a function. Return a sentence that says what is wrong if two servers were leader at the
# same time, at any point in the run. Otherwise, return `None`.
#
# - `changes` lists the roles that the servers have reported, oldest first. An entry is a pair such as
#   `("n2", "leader")`. The other roles are `"follower"`, `"candidate"` and `"crashed"`.
#
# Nobody is leader at the start. A server keeps its role until its next entry, which may report the same role again.

# %% name="ring-property-exercise" tags=["exercise"] points=2 learned="A safety property must hold at every moment, not only at the end."
def one_leader(changes):
    """There are never two leaders at the same time."""
    ### BEGIN SOLUTION
    leaders = set()
    for server, role in changes:
        if role == "leader":
            leaders.add(server)
        else:
            leaders.discard(server)
        if len(leaders) > 1:
            return f"{sorted(leaders)} are leaders at the same time"
    return None
    ### END SOLUTION

# %% [markdown] name="ring-property-hints" tags=["hints"]
# 1. n1 becomes leader, n2 becomes leader, and n1 steps down. Is that allowed? What if the last two entries are
#    swapped?
# 2. Go through the entries in order, and keep track of which servers are leader right now. Test after every entry.

# %% name="ring-property-mutant-ever" tags=["mutant"] property="Is n1 still leader"
def one_leader(changes):
    """Counts every server that has ever been leader."""
    if len({server for server, role in changes if role == "leader"}) > 1:
        return "two leaders"

# %% name="ring-property-mutant-at-the-end" tags=["mutant"] property="undo a violation"
def one_leader(changes):
    """Looks only at the final roles."""
    if list(dict(changes).values()).count("leader") > 1:
        return "two leaders"

# %% name="ring-property-check" tags=["check"] points=2 title="The property tells right runs from faulty ones"
from dslab.lessons.own_code import ring as dslab_ring

dslab_ring.PROPERTY.judge(one_leader, minutes=5)

# %% [markdown] name="ring-server-statement" tags=["exercise"]
# ### Exercise: the whole election (20 minutes)
#
# Write a server that runs the ring election, so that in the end every server knows the leader. It is given:
#
# - `self.id`, its name, and `self.number`, a positive integer that no other server has.
# - `self.successor`, the only server to which it may send, as in `self.send(self.successor, Election(7))`.
# - `self.is_starter`, which is `True` if it starts the election. At least one server does, and the others send nothing
#   until a message arrives.
# - `self.set_leader(name)`, which every server, including the leader, must call before the election ends.
#
# Numbers travel in `Election(number)` messages, and you may call your `pass_on` to choose them. A server never passes
# on a lower number. Once it has sent any number, it does not send its own until it knows the leader.
#
# A server wins when its own number comes back, and then sends the announcement `Elected(number, leader)` with its own
# number and name. The others learn the leader only from this message, and pass it on unchanged until all have it.
# The winner does not pass on its own number, and sends nothing when its announcement comes back.
#
# The checks use rings of two to eight servers, which may pause but never crash. Messages may be slow and overtake each
# other, but none is lost or duplicated. Don't use timers. Unnecessary messages that these rules allow cost no points,
# unless a server sends more than 50 in all, which counts as an election that never ends.

# %% name="ring-server-exercise" tags=["exercise"] points=6 learned="Only the winner can tell that the election is over, so it has to inform the others."
class RingServer(own_ring.Member):
    """One server of the ring election."""

    def on_start(self):
        """Set up your own attributes, and start the election if this server is a starter."""
        ### BEGIN SOLUTION
        self.marked = False
        if self.is_starter:
            self.send_number(self.number)
        ### END SOLUTION

    def on_election(self, sender, m):
        """The number `m.number` has arrived."""
        ### BEGIN SOLUTION
        if m.number == self.number:
            self.set_leader(self.id)
            announcement = Elected(self.number, self.id)
            self.send(self.successor, announcement)
        elif m.number > self.number:
            self.send_number(m.number)
        elif not self.marked:
            self.send_number(self.number)

    def send_number(self, number):
        self.marked = True
        self.send(self.successor, Election(number))
        ### END SOLUTION

    def on_elected(self, sender, m):
        """The announcement that `m.leader` has won has arrived."""
        ### BEGIN SOLUTION
        if m.leader != self.id:
            self.set_leader(m.leader)
            self.send(self.successor, m)
        ### END SOLUTION

# %% [markdown] name="ring-server-hints" tags=["hints"]
# 1. Draw a ring with the numbers 2, 5 and 3, in which only 2 starts. Follow the messages until none is left. At which
#    message does each server learn the leader, and which server must send nothing?
# 2. A server has to remember one thing: whether it has sent a number yet. An arriving number is its own, higher or
#    lower, and you have already solved two of these cases. An announcement names either this server or another one.

# %% name="ring-server-mutant-passes-all" tags=["mutant"] property="although its own number is" catalogue="C2"
class RingServer(own_ring.Member):
    """Passes on every number."""

    def on_start(self):
        if self.is_starter:
            self.send(self.successor, Election(self.number))

    def on_election(self, sender, m):
        self.send(self.successor, m)

# %% name="ring-server-mutant-tells-nobody" tags=["mutant"] property="The election ends"
class RingServer(own_ring.Member):
    """Wins, but does not announce it."""

    def on_start(self):
        if self.is_starter:
            self.send(self.successor, Election(self.number))

    def on_election(self, sender, m):
        if m.number == self.number:
            self.set_leader(self.id)
        else:
            self.send(self.successor, Election(max(m.number, self.number)))

# %% name="ring-server-check" tags=["check"] points=4 title="The election ends, and every server knows the leader"
import dslab
from dslab.lessons.own_code import ring as dslab_ring

dslab.verify("ring-server", RingServer, dslab_ring.checked, cases=dslab_ring.CASES, seeds=(1, 2, 3, 4, 5, 6),
             faults=("slow", "pause"), minutes=20)

# %% name="ring-server-hidden" tags=["hidden"] points=2 title="The same holds in rings you have not seen"
import dslab
from dslab.lessons.own_code import ring as dslab_ring

dslab_pause = [dslab.at(15, "pause", node="n4"), dslab.at(120, "resume", node="n4")]
dslab_rings = [dslab.Case("unseen", "n4 pauses for a while.", dslab_pause, 6000, nodes=dslab_size, seed=dslab_seed)
               for dslab_size in (7, 8) for dslab_seed in (211, 212, 213)]
dslab.verify("ring-server", RingServer, dslab_ring.checked, cases=dslab_rings, seeds=(214, 215, 216, 217),
             faults=("slow", "pause"), minutes=20)

# %% [markdown] name="election-own-ring-task" tags=["play"]
# ### Your own ring
#
# These five servers run your class, and all of them start. n2 has the highest number, so it should become the leader.
#
# 1. Press play and see which server becomes the leader.
# 2. Press *Start over*. Click the message from n2 to n3, choose *Delay…*, and press *Apply*. Does one slow message
#    still produce two leaders?
# 3. Press *Start over*. Click any server, choose *Crash*, and watch the election again.

# %% name="election-own-ring" tags=["play"] done=["any(role == 'leader') then end then not had('crash')", "did('delay' where source == 'n2' and target == 'n3') then end", "did('crash') then end"] fold=true targets=["*Play*", "*Start over*; n2>n3", "*Start over*"]
Lab(own_ring.system(RingServer, yours_or("one_leader", None)), start=5, title="Your own ring")

# %% [markdown] name="election-explain-liveness" tags=["explain"]
# A slow message can cause split brain under the first rule, but here it only postpones the result:
# n2 is still the only leader.
#
# If a server crashes, however, nobody becomes leader, because no message gets past it. A ring with distinct
# numbers never elects two leaders, but it may fail to elect any. "There will be a leader" is a *liveness* property: it
# says that something good eventually happens.

# %% [markdown] name="election-next" tags=["reflect"]
# ### How Raft elects a leader
#
# The Raft protocol goes back to using a timer, and does not wait for a server that may have crashed. Two ideas protect
# it against wrong guesses:
#
# - A leader needs votes from a *majority*, that is, more than half of all servers. Each server has one vote per
#   election, so with three servers, two winners of the same election would need four votes.
# - Every new election gets a higher number, called its *term*. A leader that was cut off may still believe that it is
#   the leader, but servers that know of a newer term reject its messages.
#
# Both ideas come from older protocols such as Paxos, the subject of part 2.2.

# %% [markdown] name="election-summary" tags=["reflect"]
# ### In short
#
# *Leader election* is the task of choosing one server that all accept. In the Chang–Roberts algorithm, a server always
# passes on higher numbers. It replaces a lower number with its own, unless it has already sent one. The server whose
# number comes back becomes leader. If all numbers are distinct, only the highest can win, however slow the messages are
# (safety). It does win if some server starts the election, no server crashes and no message is lost (liveness). Its
# announcement then informs the others.

# %% [markdown] name="election-notes" tags=["notes"]
# ### Notes: why the ring elects exactly one leader

# %% [markdown] name="election-notes-trace" tags=["notes"]
# #### A worked run
#
# Three servers in a ring must choose one leader. We refer to each by its identifier, a number unique to that server.
# Labels such as R1 refer to the rules given below.
#
# ![](round-trip.svg)
#
# 1. Server 1 sends its identifier to the next server.
# 2. Server 3 sends its own instead, because 1 is lower and must not win.
# 3. The others pass 3 on, because it is higher than their own identifiers.
# 4. No server has stopped 3, so its owner becomes the leader.
#
# The others do not know that 3 made it all the way round, so the leader announces the result, which takes three more
# messages.
#
# Now suppose that two servers start and that every identifier is passed on.
#
# ![](both-return.svg)

# %% [markdown] name="election-notes-model" tags=["notes"]
# #### System model
#
# - **M1.** There are $n \ge 2$ servers in a ring, all of which follow the rules. Each sends only to the next one, its
#   successor. The system is asynchronous. Messages may be reordered, but not altered, fabricated or duplicated.
# - **M2.** No two servers have the same identifier.
# - **M3.** No server crashes.
# - **M4.** Every message eventually arrives.
#
# We need M3 and M4 only to show that a leader is elected (liveness). Even if servers crash (crash-stop) and messages
# are lost, the wrong server is never elected (safety).
#
# #### Definitions
#
# - A *leader* is a server that makes decisions on behalf of a whole group, such as the order in which changes are made.
# - *Leader election* is the task of making exactly one server the leader, in such a way that all correct servers learn
#   which one it is.
# - An *identifier* is a fixed number used to compare a server with the others in an election.
# - A *safety* property says that something bad never happens. If a run violates it, it does so at a particular moment,
#   and no later event can undo the violation.
# - A *liveness* property says that something good eventually happens. No finite initial segment of a run violates it.
# - The *message complexity* of an algorithm is the number of messages it sends, as a function of the number of servers.
#   Unless stated otherwise, it refers to the worst case.
# - A *majority* is a set of more than half of all servers, whether or not they are running. Any two majorities have a
#   server in common.
# - A *term* is the number of an election in Raft. The word also refers to the period during which the winner, if there
#   is one, is leader.

# %% [markdown] name="election-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/ring/protocol.py"]
# #### Algorithm: Chang–Roberts election
#
# **State.** Each server stores its identifier, `number`, and a name, `leader` (initially nobody). The `marked` flag
# (initially false) records whether the server has taken part in this election, and is set whenever it sends an
# `Election`. Nothing is durable.
#
# **Messages.** `Election(number)` carries an identifier, and `Elected(leader)` is the announcement. Both are sent to
# the successor. The rules for an event run in order, as one atomic step.
#
# **A server starts the election.** Any server may do so, by proposing itself.
#
# - **R1.** Send `Election` with your own identifier.
#
# **`Election` arrives.** Pass its identifier on only if that identifier can still win.
#
# - **R2.** If the identifier is your own, every other server has passed it on. Become the leader, send `Elected` with
#   your name, and stop.
# - **R3.** If the identifier is higher than your own, pass it on and stop.
# - **R4.** Never pass on a lower identifier, since its owner could then win too. If you are `marked`, stop, because you
#   have already sent your own identifier or a higher one.
# - **R5.** If the identifier is lower and you are not `marked`, send `Election` with your own instead.
#
# **`Elected` arrives.** Learn who has won, and prepare for a future election.
#
# - **R6.** Set `leader` to the name in the message and clear `marked`. Pass the message on unless it names you, in
#   which case it has been all the way round.
#
# **Departures.** We include the announcement in the algorithm and count its messages. Our code also runs R1 when a
# client sends a request to a server that knows of no leader, and its `Elected` also carries the leader's identifier.

# %% [markdown] name="election-problem-count" tags=["problem"]
# **Problem 1 (4 marks).** Five servers have identifiers 3, 5, 1, 4, 2, listed in the direction that messages travel.
# Nothing fails, and every message takes the same time. How many messages does the election take if all servers start at
# once? How many does it take if only the server with identifier 1 starts? Include the announcement.
#
# ![](five.svg)
#
# <details><summary>Solution and marks</summary>
#
# - If all servers start, identifiers 3, 1 and 2 are stopped after one message each. **(1)**
# - Identifier 4 takes three messages, and 5 takes five. With five more for the announcement, the total is 16. **(1)**
# - If only 1 starts, it is replaced by 4 after one message. After three more, 4 is replaced by 5. **(1)**
# - Identifier 5 and the announcement take five messages each, so the total is 14. **(1)**
#
# </details>

# %% name="election-problem-count-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    all_start=Value("the number of messages if all start", 16, "How far does each identifier travel?",
                    [(11, "How do the other servers learn who has won?"),
                     (20, "Does every identifier pass through all the lower servers in this ring?")]),
    one_starts=Value("the number of messages if only 1 starts", 14,
                     "Which identifier does each message carry, and where is it replaced?",
                     [(9, "How do the other servers learn who has won?"),
                      (10, "How many messages are sent before 5 enters the ring?")]),
)

# %% [markdown] name="election-notes-theorem" tags=["notes"]
# #### The theorems
#
# The idea is that an identifier comes back only if every other server has passed it on. No server stops the highest
# identifier, whereas its owner stops all the others.
#
# **Theorem 2.1.1 (The highest leads).** Under M1 and M2, only the server with the highest identifier can become the
# leader.
#
# **Proof.** Suppose that a server $p$ becomes the leader.
#
# 1. $p$ has received its own identifier, because that is the only way to become the leader (R2).
# 2. A server puts only its own identifier into the ring (R1, R5), and identifiers are unique (M2), so this identifier
#    originated at $p$. Since messages move only from a server to its successor (M1), every other server has passed it
#    on.
# 3. No server passes on an identifier lower than its own (R4). Hence no server has a higher identifier than $p$, and no
#    other has an equal one (M2). ∎
#
# ![](highest.svg)
#
# **Theorem 2.1.2 (All follow the highest).** Under M1 to M4, suppose that some server starts the election. Then the
# server with the highest identifier becomes the leader, and every server learns this.
#
# **Proof.** Let $m$ be the server with the highest identifier. Since no server crashes (M3) and no message is lost
# (M4), every message is received and handled. The step numbers continue from the first proof.
#
# 4. We show that every server sends an identifier, by induction along the ring from a server that starts the election.
#    If a server sends an identifier, its successor receives it (M3, M4). The successor passes on a higher identifier
#    (R3), and replaces a lower one (R5) unless it has already sent an identifier (R4). If it receives its own
#    identifier, it must have sent that identifier earlier (M2).
# 5. In particular, $m$ sends an identifier. This can only be its own, because all the others are lower and a server
#    never passes on a lower identifier (R4).
# 6. Every other server finds $m$'s identifier higher than its own and passes it on (R3), so it comes back to $m$.
# 7. Then $m$ becomes the leader (R2), and its announcement is passed on until every server has received it (R6). There
#    is no other announcement, because only $m$ can become the leader (Theorem 2.1.1). ∎
#
# ![](follow.svg)
#
# **Proposition 2.1.1 (Message complexity).** Under M1 and M2, suppose that each server sends its own identifier at most
# once. Then the election takes at most $n(n+1)/2 + n$ messages.
#
# **Proof.** The $k$-th lowest identifier is sent by its owner and passed on by at most the $k - 1$ lower servers (R4),
# once each, so it travels in at most $k$ messages. Summing over all $k$ gives $n(n+1)/2$, and the announcement takes
# $n$ more (R2, R6). ∎
#
# The bound is attained if all servers start and the identifiers decrease along the ring, since each identifier then
# passes through all lower servers before it meets a higher one.
#
# The proposition needs its condition because a server clears `marked` when the announcement passes through it. A
# delayed lower identifier can then cause the server to send its own identifier again, which starts another election
# with the same winner.

# %% [markdown] name="election-problem-one-starter" tags=["problem"]
# **Problem 2 (4 marks).** Assume M1 to M4, and suppose that exactly one server starts, and only once. Prove that the
# election takes at most $3n - 1$ messages. When does it take exactly that many?
#
# <details><summary>Solution and marks</summary>
#
# - Each message triggers at most one new message (R2 to R6), so only one is in transit at any time. **(1)**
# - After at most $n - 1$ messages, the server with the highest identifier has either started the election or received a
#   message. **(1)**
# - Its identifier then takes $n$ messages to come back (steps 5 and 6), and the announcement takes $n$ more. **(1)**
# - The total is $3n - 1$ if and only if that server's successor is the one that starts. **(1)**
#
# </details>

# %% name="election-problem-one-starter-key" tags=["key"]
from dslab.problems import Choice, Problem, ProofLines

Problem(
    proof=ProofLines(
        {"Each message triggers at most one more, so all messages form a single chain.": [],
         "Within $n - 1$ messages, the chain reaches the highest server, $m$, unless $m$ started it.": [1],
         "From there, $m$'s identifier takes $n$ messages to come back.": [2],
         "The announcement that follows takes $n$ messages and ends the chain.": [3],
         "Adding up the three stages gives at most $3n - 1$ messages.": [2, 3, 4]},
        {"Each server sends at most one `Election`.":
             "What does a server do if it has sent its own identifier and then receives a higher one?",
         "The starter's identifier takes $n$ messages to come back.": "What if the starter is not the highest?"}),
    worst_case=Choice(
        "the starter that causes exactly 3n - 1 messages", "the server just after the highest",
        {"the server just before the highest": "How many messages does it then take to reach the highest?",
         "the server with the lowest identifier": "Where in the ring may that server be?",
         "the server with the highest identifier": "How long is the first stage then?"}),
    afterwards="Now write the proof in your own words, and compare it with the solution.",
)

# %% [markdown] name="election-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Each row describes a run in which one assumption or rule does not hold. The runs for M2, R2 and R4 violate safety,
# because the wrong leader or a second leader is elected. The others violate liveness, because some server never learns
# of a leader.
#
# | without | what happens | first false line |
# |---|---|---|
# | M2 | n2 and n4 both have identifier 6. Each mistakes the other's for its own, and both become leader. | step 2 |
# | M3 | n3 crashes, so no message reaches n4. | step 4 |
# | M4 | n5 is elected, but its announcement is lost between n2 and n3. | step 7 |
# | R2 | n2 becomes the leader as soon as it receives a lower identifier. | step 1 |
# | R3 | n1 receives the highest identifier but sends its own instead. | step 6 |
# | R4 | Every identifier is passed on, so 2 and 4 both come back. | step 3 |
# | R5 | Only n1 starts. n2 drops n1's identifier and sends nothing. | step 4 |

# %% name="election-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "R3",
    "Without R3, a server that receives a higher identifier sends its own instead. Five servers have the identifiers "
    "1 to 5, in ring order, and only 5 starts.",
    Line("step 3", "No server passes on an identifier lower than its own.", "true",
         "Each server sends only its own identifier, and R4 still makes 5 drop the 4 that reaches it."),
    Line("step 4", "Every server sends an identifier.", "unjustified",
         "The step cites R3, but each server still sends something: its own identifier."),
    Line("step 6", "The highest identifier comes back to its owner.", "first",
         "The very next server replaces 5 with 1. Switch off R3 in the lab below to see this."),
    Line("Theorem 2.1.2", "The highest server becomes the leader, and every server learns this.", "later",
         "Nobody is elected, but the theorem rests on a step that has already failed."),
)

# %% [markdown] name="election-without-task" tags=["notes"]
# Switch off an assumption or rule, press play, and watch the first false line of the proof turn red. Switch it back on
# to see how the ring survives the same faults. For M3 and M4, the crash then becomes a pause and the loss a delay.
# Unless M2 is off, n1 has identifier 1, n2 has 2, and so on.

# %% name="election-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(ring.theory.PROOF, "M2")

# %% [markdown] name="election-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# Neither proof uses a clock, so the ring does not need synchrony. However, a single crash stops the ring, and a crash
# is the usual reason for holding an election. Could a better algorithm replace a crashed leader without ever having two
# leaders? In an asynchronous system it cannot, because a slow leader looks just like a crashed one.
#
# **Proposition 2.1.2.** Consider an asynchronous system in which one server may crash. Suppose that an algorithm elects
# a leader and always replaces a crashed one. Then in some run, two servers that have not crashed both consider
# themselves the leader.
#
# **Proof.** Take a run in which the leader $p$ crashes and another server later becomes leader. In a second run, $p$
# merely pauses until that moment, which an asynchronous system allows. In both runs, the other servers receive the same
# messages at the same times. Since they cannot distinguish the two runs, they elect the same new leader. But $p$ has
# not taken a step during its pause, so it still considers itself the leader too. ∎
#
# ![](pause.svg)
#
# Our first election, in which servers wait 40 ms and choose the highest number they know, has this flaw. Even if every
# message takes exactly 10 ms, a second leader emerges when the first pauses for a long time. A synchronous system rules
# out such a pause, because it limits how slow a server can be.
#
# #### In real systems
#
# Real systems accept that two servers may both believe they are leader, and make this harmless. Raft allows at most one
# leader per term, and a leader cannot make a permanent change without a majority. Once a majority of servers have voted
# in a newer term, they reject the old leader, so it cannot obtain a majority for new changes.
#
# ZooKeeper's servers also need a majority. They prefer the server with the most recent data, so that the new leader has
# all acknowledged changes, and use the highest identifier only to break ties.

# %% [markdown] name="election-problem-random" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** Five servers in a ring each draw a random identifier from 0 to 100. Their programmer claims:
# "Duplicate identifiers are rare, and they cause harm only if they are the highest." Judge both claims and propose a
# fix.
#
# <details><summary>Solution and marks</summary>
#
# - The probability that at least two are equal is $1 - (100 \cdot 99 \cdot 98 \cdot 97)/101^4$, or about 9.6%, so
#   duplicates are not rare. **(1)**
# - Take the identifiers 2, 2, 9, 1, 3, and let the first server start. The second receives 2 and becomes the
#   leader. **(1)**
# - If the server with 9 starts too, it also becomes leader. The second claim is therefore false: step 2 needs M2 for
#   every identifier. **(1)**
# - Compare pairs consisting of the random number and a unique name. Very long random numbers also earn the mark,
#   provided the answer says that a small risk remains. **(1)**
#
# </details>

# %% [markdown] name="election-problem-size" tags=["problem"]
# **Problem 4 (4 marks).** The servers do not know $n$. Change the algorithm so that every server learns it without any
# additional messages. Write pseudocode for all three events, and explain why the result is correct under M1 to M4.
#
# <details><summary>Solution and marks</summary>
#
# ```text
# on start: marked = true; send Election(number, 1)
# on Election(i, count):
#     if i == number: send Elected(me, count)
#     else if i > number: marked = true; send Election(i, count + 1)
#     else if not marked: marked = true; send Election(number, 1)
# on Elected(name, count):
#     leader = name; size = count; marked = false
#     if name != me: send Elected(name, count)
# ```
#
# - Each identifier travels with a count, which R3 increases by 1. **(1)**
# - The count starts at 1 in both R1 and R5. **(1)**
# - The announcement carries the final count to every server (R2, R6). **(1)**
# - An identifier that comes back has been passed on once by every other server (step 2), so its count is $n$. **(1)**
#
# </details>

# %% [markdown] name="election-problem-measure" tags=["problem"]
# **Problem 5 (4 marks).** Measure it yourself. Proposition 2.1.1 covers the worst ring, but what does a typical one
# cost? For $n$ = 4, 8, 16 and 32, simulate 20 rings with the identifiers in random order, and average the number of
# messages, including the announcement. All servers start at once, and every message takes 10 ms. Plot the messages per
# server against $n$, on a logarithmic $n$ axis. How does the total grow, and why?
#
# <details><summary>Solution and marks</summary>
#
# ```python
# import random
#
# import matplotlib.pyplot as plt
#
# from dslab import problems, simulate
# from dslab.protocols import ring
#
# def count_messages(n):
#     numbers = random.sample(range(1, n + 1), n)
#     system = ring.cluster(n, numbers=numbers, latency=10, clients=0)
#     return len(simulate(system, seed=1, until=1000).messages)
#
# random.seed(1)
# sizes = [4, 8, 16, 32]
# averages = [sum(count_messages(n) for _ in range(20)) / 20 for n in sizes]
#
# plt.plot(sizes, [total / n for n, total in zip(sizes, averages)], "o-")
# plt.xscale("log", base=2)
# plt.xlabel("servers")
# plt.ylabel("messages per server")
# plt.show()
#
# problems.check("election-problem-measure", averages=averages, growth="n log n")
# ```
#
# - The averages are about 12, 30, 70 and 162 messages. **(1)**
# - The plot is close to a straight line: doubling $n$ adds about 0.7 messages per server. **(1)**
# - The total therefore grows like $n \log n$, far more slowly than the worst case. **(1)**
# - An identifier is sent a $k$-th time only if it is the highest of $k$ consecutive ones, which has probability $1/k$.
#   On average, it thus takes $1 + 1/2 + \dots + 1/n$ messages, which grows like $\ln n$. **(1)**
#
# </details>

# %% name="election-problem-measure-key" tags=["key"]
from random import Random

from dslab import simulate
from dslab.problems import Choice, Judged, Problem
from dslab.protocols import ring

SIZES = [4, 8, 16, 32]
RINGS = 20
TOLERANCE = 0.15  # about six standard deviations of an average over 20 rings

def measure():
    random = Random(1)

    def count_messages(n):
        system = ring.cluster(n, numbers=random.sample(range(1, n + 1), n), latency=10, clients=0)
        return len(simulate(system, seed=1, until=1000).messages)

    return [sum(count_messages(n) for _ in range(RINGS)) / RINGS for n in SIZES]

def judge(averages):
    for n, average in zip(SIZES, averages, strict=True):
        expected = n + sum(n / k for k in range(1, n + 1))  # the simulator's average over all orders
        if average < (1 - TOLERANCE) * expected:
            return f"For {n} servers, {average:g} is too low. Do you count all messages of 20 shuffled rings?"
        if average > (1 + TOLERANCE) * expected:
            return f"For {n} servers, {average:g} is too high. Do you average over 20 shuffled rings?"
    return None

Problem(
    starter='''
        import random

        import matplotlib.pyplot as plt

        from dslab import simulate
        from dslab.protocols import ring

        def count_messages(n):
            """Return the number of messages in one election among n servers in random order."""
            # ring.cluster(3, numbers=[2, 3, 1], latency=10, clients=0) is a system in which all start.
            # simulate(system, seed=1, until=1000).messages lists the messages of a run.
            raise NotImplementedError

        # Compute the four averages, and draw them with plt.plot and plt.xscale("log").
    ''',
    averages=Judged("the average totals for 4, 8, 16 and 32 servers, as a list", measure, judge,
                    [([11, 23, 47, 95], "too low"), ([8.3, 21.7, 54.1, 129.9], "too low"),
                     ([14, 44, 152, 560], "too high")]),
    growth=Choice("how the total grows", "n log n",
                  {"n": "Would the messages per server then increase?",
                   "log n": "Does your plot show the total, or the messages per server?",
                   "n squared": "Do the messages per server double when n doubles?"}),
)

# %% [markdown] name="election-problem-timer" tags=["problem", "solution"]
# **Problem 6 (5 marks): An election among three servers.** Three servers have identifiers 1, 2 and 3, and one of them
# starts an election. When a server starts the election or first receives an identifier, it sends its own to the other
# two. It then waits for a time $T$ and elects the highest identifier it knows. Messages take at most 10 ms, steps take
# no time, clocks are exact, and nothing fails.
#
# (a) Is "only the highest is elected" a safety or a liveness property, and why?
#
# (b) Show that this property holds for $T > 20$ ms.
#
# (c) Show that it does not hold for $T = 15$ ms.
#
# (d) Does any value of $T$ suffice if servers may pause for arbitrarily long?
#
# <details><summary>Solution and marks</summary>
#
# - (a) It is a safety property, because electing the wrong server violates it irreversibly at a particular
#   moment. **(1)**
# - (b) A server sends its identifier when it begins to wait, so server 3 has sent its own at most 10 ms later. **(1)**
# - (b) That identifier arrives within another 10 ms, and hence before the wait ends if $T > 20$ ms. **(1)**
# - (c) Let server 2 start, and let every message take 10 ms. Server 2 elects itself at 15 ms but does not hear of 3
#   until 20 ms. **(1)**
# - (d) No $T$ suffices. If server 3 pauses for longer than $T$ before sending, server 2 elects itself. **(1)**
#
# In (c) and (d), the row is earned by any run that the task allows and in which a server elects 1 or 2.
#
# </details>

# %% [markdown] name="election-reading" tags=["reading"]
# ### Reading
#
# - Chang and Roberts, "An Improved Algorithm for Decentralized Extrema-Finding in Circular Configurations of
#   Processes" (1979). This is your ring, in three pages.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §5.4. It covers a different ring algorithm, as well as
#   the bully algorithm, which relies on a timer.
# - ["Simulation and Testing"](https://apple.github.io/foundationdb/testing.html), in FoundationDB's documentation,
#   describes deterministic simulation testing of a real database.
# - The [TLA+ examples](https://github.com/tlaplus/Examples/tree/master/specifications/chang_roberts) include this
#   election with a safety and a liveness property. In that version, the lowest number among the starters wins.
# - After part 2.4, you can write Raft's election in the [build-raft](workshops/build-raft.ipynb) workshop.
