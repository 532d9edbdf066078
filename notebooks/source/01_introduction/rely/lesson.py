# %% [markdown] name="rely-why" tags=["why"]
# ## System models and broadcast: what can you rely on?
#
# The servers of Amazon's storage service tell each other which servers are working. On 20 July 2008, a few of these
# messages had one wrong bit. The servers believed them and passed them on. This stopped the service for hours.
#
# In this part you will write a server that spreads a message, and find out what it relies on.
#
# The server n1 *broadcasts* "exam at 9": it sends a copy to each of four other servers, with the method `announce`. A
# server *delivers* the message when it accepts it, here by storing it in `self.news`. Answer the lab's question, and
# press play.
#
# ![](copies.svg)

# %% name="rely-setup"
from dslab import Lab, Prediction, show_finding, show_source, show_without
from dslab.protocols import broadcast, two_generals
from dslab.protocols.broadcast import News

# %% name="rely-source" tags=["explain"]
show_source(broadcast.Server.announce)

# %% name="rely-predict" tags=["predict"] fold=true
Lab(broadcast.cluster(), schedule=broadcast.sender_faults(crash_after=4), until=40,
    predict=Prediction(**broadcast.questions.LATE_CRASH), title="The sender crashes")

# %% [markdown] name="rely-break-task" tags=["play"]
# Answer the question above before you read on.
#
# ### Make the sender fail
#
# 1. Try the values from 0 to 4 for `crash_after`. Run the cell and press play. Which servers get the message?
# 2. Set `crash_after` to `None`. Set `lie_to` to `["n4", "n5"]`, so that n1 tells these two a wrong time. Can n4
#    notice the lie?

# %% name="rely-break" tags=["play"]
crash_after = 2  # messages
lie_to = []

faults = broadcast.sender_faults(crash_after=crash_after, lie_to=lie_to)
Lab(broadcast.cluster(), schedule=faults, until=40, title="The sender fails")

# %% [markdown] name="rely-faults" tags=["explain"]
# <details><summary>What happened?</summary>
#
# 1. With 0, no other server gets the message, and with 4, all of them do. With 1, 2 or 3, only some get it.
# 2. No. n4 receives only "exam at 2", and has no other message to compare it with.
#
# </details>
#
# Here a crashed server never returns, which is the *crash-stop* model. In the *crash-recovery* model, it may restart
# with its disk. A server can also keep running but leave out messages, which is called an *omission*. A *Byzantine*
# server may do anything, even lie, and the lab marks it for you. A server that never fails is *correct*.
#
# ### When can the sender be sure?
#
# Now no server fails, and n1 wants to be sure that all have the message. It can ask them to reply, or just wait for
# some time. Whether waiting works depends on the system:
#
# - A *synchronous* system has known limits on the delay of messages, the time for a server's step, and the drift of
#   clocks.
# - An *asynchronous* system has no such limits.
# - In a *partially synchronous* system, the limits hold from an unknown moment on, the *global stabilization time*.
#
# The table tries seven settings, which change only the network. In its middle column of results, n1 sends an hour
# later. "May be wrong" means that n1 may wrongly believe that everyone has the message.
#
# Set `wait` to 5, 20 and 5000. In which settings does it help to wait longer?

# %% name="rely-sure" tags=["play"]
broadcast.when_sure(wait=50)  # ms

# %% [markdown] name="rely-generals-task" tags=["play"]
# <details><summary>Answer</summary>
#
# It helps in our reliable, slow and synchronous settings, where every message arrives within a limit. In the partially
# synchronous one, it helps only after the moment when messages become fast. But n1 can't know whether that moment has
# come.
#
# If n1 waits for replies, it is never wrong. But it does not retry, so after a lost message it waits forever.
#
# </details>
#
# ### The two generals
#
# Two generals, n1 and n2, can win only if they attack together. Their messages may be lost. n1 sends the plan, and n2
# replies "I got your message". Such a reply is called an *acknowledgement*. n2 wants to know that its reply has
# arrived, so n1 acknowledges it, and so on. At dawn, a general attacks only if he has received every message that he
# expects. `missing` counts those still to come.
#
# The next cell searches for a lost message that makes a general attack alone. Press play. Then try higher
# values for `acknowledgements`. How many are enough?

# %% name="rely-generals" tags=["play"]
show_finding(two_generals.search(acknowledgements=2))

# %% [markdown] name="rely-generals-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# No number is enough. The sender of the last message cannot know whether it has arrived, and he attacks in both cases.
# If it is lost, he attacks alone.
#
# </details>

# %% [markdown] name="pass-it-on-statement" tags=["exercise"]
# ### Exercise: pass it on (10 minutes)
#
# Write the method `on_news`, which a server calls when a copy arrives. In the end, either all correct servers must have
# delivered the message, or none of them. *Reliable broadcast* guarantees this. The servers must not keep sending
# forever.
#
# Any server may be the first sender. Any number of servers may crash, even while they *relay* the message, that is,
# pass it on. No copy is lost, and no server lies.
#
# - `m.text` is the message's text, and `sender` is the server that this copy came from.
# - `self.news` is `None` at first. Store the text there to deliver it.
# - `self.peers` has the names of the other servers.
# - `self.send(peer, News(m.text))` sends one copy.

# %% name="pass-it-on-exercise" tags=["exercise"] points=4 learned="If one correct server delivers the message, all correct servers do."
class Relay(broadcast.Server):
    def on_news(self, sender, m):
        ### BEGIN SOLUTION
        if self.news is None:
            self.news = m.text
            for other in self.peers:
                self.send(other, News(m.text))
        ### END SOLUTION

# %% [markdown] name="pass-it-on-hints" tags=["hints"]
# 1. Draw four servers. n1 sends the message only to n2 and crashes, so who can still tell n3 and n4? Now let that
#    server crash after its first copy, too. What must the receiver of this copy do?
# 2. When the first copy arrives, a server can't know whether its sender has reached anybody else. So every server that
#    delivers the message must relay it to the others, whoever it came from. To make the sending end, it does this only
#    once. Its attribute `self.news` shows whether it has already delivered the message.

# %% name="pass-it-on-mutant-keeps" tags=["mutant"] property="from n1 and sent nothing" catalogue="F13"
class Relay(broadcast.Server):
    def on_news(self, sender, m):
        self.news = m.text

# %% name="pass-it-on-mutant-endless" tags=["mutant"] property="already done its part"
class Relay(broadcast.Server):
    def on_news(self, sender, m):
        self.news = m.text
        for target in self.peers:
            if target != sender:
                self.send(target, m)

# %% name="pass-it-on-mutant-first-hand" tags=["mutant"] property="from n2 and sent nothing" catalogue="F13"
class Relay(broadcast.Server):
    def on_news(self, sender, m):
        self.news = m.text
        if sender == "n1":
            self.broadcast(m)

# %% name="pass-it-on-mutant-next" tags=["mutant"] property="rely on another server"
class Relay(broadcast.Server):
    def on_news(self, sender, m):
        self.news = m.text
        later = [peer for peer in self.peers if peer > self.id]
        if later:
            self.send(later[0], m)

# %% name="pass-it-on-mutant-message" tags=["mutant"] property="Which part of the message"
class Relay(broadcast.Server):
    def on_news(self, sender, m):
        if self.news is None:
            self.news = m
            self.broadcast(m)

# %% name="pass-it-on-check" tags=["check"] points=3 title="All correct servers deliver the message, or none does"
import dslab
dslab.judge_search("pass-it-on", Relay, dslab.broadcast.steps.crashes)

# %% name="pass-it-on-hidden" tags=["hidden"] points=1 title="The same holds for another sender and another message"
import dslab
dslab.judge_search("pass-it-on", Relay, dslab.broadcast.steps.crashes, announcer="n3", announcement="room 12",
                   latency=(8, 12), seed=5)

# %% [markdown] name="rely-own-task" tags=["play"]
# ### What does your server rely on?
#
# The next cell tests your class in ten settings: the seven from above, and three kinds of failure. It checks only the
# correct servers. It tries many runs, but not all, so a "Yes" is not a proof.
#
# To watch a run, replace `"crash"` in the last code cell with any setting, and press play.

# %% name="rely-own-table" tags=["play"]
broadcast.try_all_settings(Relay)

# %% name="rely-own" tags=["play"]
show_finding(broadcast.search(Relay, "crash"))

# %% [markdown] name="rely-summary" tags=["reflect"]
# ### In short
#
# For reliable broadcast, each server delivers the first copy that it gets, relays it to all others, and ignores later
# copies. If one correct server delivers the message, then all correct servers do. This holds in an asynchronous system
# with any number of crashes. But no copy between correct servers may be lost, and no server may lie.
#
# If two servers announce different times for the exam, all must choose the same one. That is the subject of
# [the notebook on consensus](02-consensus.ipynb).

# %% [markdown] name="rely-notes" tags=["notes"]
# ### Notes: reliable broadcast and the two generals

# %% [markdown] name="rely-notes-model" tags=["notes"]
# #### System model
#
# There are $n$ servers, each with a link to every other. One server, the sender, broadcasts one message $m$.
#
# - **M1.** The system is asynchronous, but a correct server takes each of its steps in the end.
# - **M2.** The links are reliable.
# - **M3.** Servers fail only by crash-stop. Any number may fail, even between two sends.
#
# #### Definitions
#
# - A process is *correct* in a run if it never fails in that run. Under crash-recovery, it is correct if it eventually
#   stays up. Any other process is *faulty*.
# - In the *crash-stop* model, a process fails only by stopping, and never takes another step.
# - In the *crash-recovery* model, a crashed process may restart. It loses its memory, but keeps its disk.
# - An *omission* is a failure in which a process leaves out sending or receiving a message.
# - A *Byzantine* process may do anything, such as sending different lies to different processes.
# - A *reliable link* never repeats, changes or invents a message. If neither sender nor receiver ever fails, every
#   message arrives in the end. Otherwise, it may be lost.
# - A *fair-loss link* may lose messages, or repeat them finitely often, but changes and invents nothing. If a correct
#   process sends a message infinitely often to a correct one, it arrives infinitely often.
# - A *synchronous system* has known bounds on message delay, on the time for a step of a process, and on the drift of
#   clocks. Drift is how much too fast or slow a clock runs. One bound alone does not make a system *synchronous*.
# - A system is *partially synchronous* if the bounds of a synchronous system hold from some unknown time on, called
#   the *global stabilization time* (GST). In another form of the model, bounds always hold, but are unknown.
# - An *asynchronous* system has no bounds on message delay, on the speed of processes, or on the drift of clocks.
# - An *acknowledgement* is a message which says that another message has arrived.
# - To *broadcast* a message is to send it to all processes of a group. To *relay* it is to pass on a received copy. To
#   *deliver* it is to hand it to the application.
# - *Reliable broadcast* gives three guarantees. A correct sender delivers its own message. If one correct process
#   delivers a message, all correct ones do. A process delivers a message at most once, and only if it was broadcast.
#
# These three guarantees are called *validity*, *agreement* and *integrity*, in this order.
#
# ![](failures.svg)
#
# The three models of timing differ in when a bound holds: always, from some unknown time on, or perhaps never. This
# decides what silence means. Over reliable links in a synchronous system, a reply that misses the known bounds proves a
# failure. In an asynchronous system, the reply may only be slow.
#
# ![](timing.svg)

# %% [markdown] name="rely-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/broadcast/protocol.py", "protocols/broadcast/theory.py"]
# #### Algorithm: Eager reliable broadcast
#
# **State.** Each server keeps `news` (empty) in memory, and delivers a message by storing it there. It handles one copy
# at a time, and does nothing beyond these rules.
#
# **Messages.** `News(text)` is a copy of the message.
#
# **The sender broadcasts $m$.**
# - **R1.** Deliver $m$. Then send one copy to every other server.
#
# **A server that has delivered nothing receives a copy.**
# - **R2.** Deliver its message. Then send one copy to every other server.
#
# **A server that has delivered receives a copy.**
# - **R3.** Ignore it.
#
# **Departures.** We broadcast only one message. For several, each needs a unique id, and each server keeps the set of
# ids that it has delivered.

# %% [markdown] name="rely-notes-theorem" tags=["notes"]
# #### The theorem
#
# **Theorem 1.5.1 (Reliable broadcast).** Under M1 to M3, the protocol gives validity, agreement and integrity. It sends
# at most $n(n - 1)$ copies.
#
# The idea is that a correct server which delivers does the sender's whole work again. So it no longer matters where the
# sender stopped.
#
# **Proof.**
#
# 1. No server sends or delivers anything but $m$. We use induction on the events of a run. All servers follow the rules
#    until they stop (M3). So a server sends and delivers only $m$ (R1), or what it has received (R2, R3). Links invent
#    and change nothing (M2), so a received message was sent earlier. By induction, that message is $m$ too.
# 2. No server delivers twice. The sender delivers before any copy exists (R1). A server that has delivered ignores
#    further copies (R3), and never restarts with an empty memory (M3). With step 1, this gives integrity.
# 3. Suppose that a correct server $p$ delivers $m$. Then it sends $m$ to every other server (R1, R2), because it never
#    stops (M1).
# 4. Every other correct server receives this copy in the end, because both ends of the link are correct (M2).
# 5. Such a server has already delivered, or does so now (R2). By step 1, it delivers $m$. This gives agreement.
#    Validity holds because the sender delivers its own message at once (R1).
# 6. A server sends only when it delivers, and then $n - 1$ copies at most (R1, R2, R3). By step 2, each of the $n$
#    servers does so at most once. ∎
#
# ![](relay.svg)

# %% [markdown] name="rely-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Each run has three servers, and n1 is the sender.
#
# | without | what happens | first false line |
# |---|---|---|
# | M2 | Both copies to n3 are lost, so n3 never delivers. | step 4 |
# | M3 | n1 is Byzantine, and tells n3 "exam at 2". n2 and n3 deliver different messages. | step 1 |
# | R1 | n1 sends only to n2, which has crashed. n3 never delivers. | step 3 |
# | R2 | n1 crashes after its copy to n2, and n2 does not relay. n3 never delivers. | step 3 |
# | R3 | The servers deliver and relay every copy, and never stop. | step 2 |

# %% [markdown] name="rely-without-task" tags=["notes"]
# Switch an assumption or rule off, press play, and watch the first false line turn red. Then switch it on, and see
# every line hold. With M2, the copies are only late, and with M3, n1 only crashes.
#
# Under *Inspect*, a server's `deliveries` counts how often it has delivered. `told` lists the servers that it sends to,
# and `heard` lists those that it has a copy from.

# %% name="rely-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(broadcast.theory.PROOF, "R2")

# %% [markdown] name="rely-notes-generals" tags=["notes"]
# #### The two generals
#
# Two generals, n1 and n2, never fail and have exact clocks. Any message between them may be lost, and the others arrive
# one at a time. They can send finitely many messages before dawn, and at dawn each attacks or stays. They are
# deterministic: a general's actions depend only on the time, and on which messages he has received when.
#
# **Proposition 1.5.1.** No protocol meets all three of these demands:
#
# - No general ever attacks alone.
# - If no message is lost, both attack.
# - If n2 receives no message, he stays, since only n1 knows the plan.
#
# The idea is that the sender of the last message can't notice its loss.
#
# **Proof.** Suppose that a protocol meets them all. There are runs in which both attack, because both must attack if
# nothing is lost. Among these runs, take one in which the fewest messages arrive before dawn. At least one message
# arrives in this run, since n2 would otherwise stay.
#
# Make a second run, which is the same until the last of these messages arrives. This message is now lost, and so is
# every other that has not arrived yet. The general who sent that last message receives the same messages at the same
# times in both runs. The runs are indistinguishable to him, and he is deterministic, so he still attacks. No general
# attacks alone, so the other general attacks too. So both attack although fewer messages arrive, which contradicts the
# choice of the first run. ∎
#
# ![](generals.svg)
#
# The proof works even if every message that arrives is fast, because it uses only losses. A fair-loss link does not
# help either, since it may lose everything until dawn.

# %% [markdown] name="rely-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# The theorem does not say when a server delivers, because a copy may take any time. Nor does it say that a server ever
# learns that all others have delivered. With several messages, servers may deliver in different orders, since each
# delivers whichever message arrives first.
#
# Agreement covers only correct servers. A server may deliver, act on the message, and crash before it sends a copy.
# Then perhaps no correct server delivers. *Uniform* reliable broadcast forbids this run: if any server delivers, even a
# faulty one, all correct servers must deliver.
#
# ![](uniform.svg)
#
# #### In real systems
#
# Real networks are closer to fair-loss links, so programs build reliable links themselves. The sender retries until it
# gets an acknowledgement, which makes up for losses. Retries can bring a message twice, so the receiver uses
# deduplication.
#
# For 1,000 servers, our protocol sends 999,000 copies. Large systems often use *gossip* instead: a server passes the
# message to a few others, chosen at random. With low probability, nobody chooses some server, which then misses the
# message. In the failure that opens this part, Amazon's servers used gossip, and did not check these messages for
# damage. So the servers passed on a damaged message as if it were correct.

# %% [markdown] name="rely-problem-chain" tags=["problem"]
# #### Problems
#
# **Problem 1 (4 marks).** Five servers follow R1 to R3, under M1 to M3. Each copy takes 10 ms, and steps take no time.
# If nobody crashes, how many copies are sent, and how long after the broadcast have all delivered? Now up to three
# servers crash. Give a run in which a correct server delivers as late as possible, and say why none can deliver later.
#
# <details><summary>Solution and marks</summary>
#
# - Each of the five servers sends four copies, which makes 20. **(1)**
# - All have delivered after 10 ms. **(1)**
# - n1 reaches only n2 and crashes. In the same way, n2 informs only n3, and n3 only n4. n4 is correct, and n5 delivers
#   after 40 ms. **(1)**
# - A first copy passes through each server at most once. So it crosses at most four links, which takes 40 ms. **(1)**
#
# </details>

# %% [markdown] name="rely-problem-link" tags=["problem"]
# **Problem 2 (4 marks).** Build a reliable link from a fair-loss link, in the crash-stop model. Your sender may keep
# sending forever. Prove that each message between correct processes is handed to the application exactly once. Why does
# your link not solve the problem of the two generals?
#
# <details><summary>Solution and marks</summary>
#
# - The sender gives each message a new id, and sends it again and again. The receiver hands over a copy only if its id
#   is new, and remembers the id. **(1)**
# - A correct sender sends the message infinitely often, so a copy reaches the correct receiver. The first such copy is
#   handed over. **(1)**
# - All later copies have a known id, so none is handed over. The fair-loss link changes and invents nothing, so neither
#   does ours. **(1)**
# - The message arrives in the end, but perhaps after dawn. The generals must decide by a fixed time. **(1)**
#
# </details>

# %% [markdown] name="rely-problem-circle" tags=["problem"]
# **Problem 3 (4 marks).** A team arranges five servers in a circle. To save copies, each server, including the sender,
# sends only to the next two. Everything else follows R1 to R3 and M1 to M3. How many copies does this save if nobody
# crashes? Which step of the proof fails? Does agreement hold with at most one crash? Does it hold with two?
#
# ![](circle.svg)
#
# <details><summary>Solution and marks</summary>
#
# - The servers send 10 copies instead of 20. **(1)**
# - Step 3 fails, since a correct server no longer sends to every other. **(1)**
# - With one crash, it holds. The next correct server in the circle is at most two places away, so each correct server
#   that delivers reaches it. **(1)**
# - With two, it does not. If n2 and n3 have crashed, the correct sender n1 delivers, but n4 and n5 never do. **(1)**
#
# </details>

# %% [markdown] name="rely-problem-uniform" tags=["problem"]
# **Problem 4 (5 marks).** Assume M1 to M3, and that more than half of the $n$ servers are correct. Write pseudocode for
# uniform reliable broadcast of one message. If any server delivers, even one that then crashes, all correct servers
# must deliver. Prove this property. A server may send to itself.
#
# <details><summary>Solution and marks</summary>
#
# ```text
# STATE: relayed = false, delivered = false, heard = empty set
# ON broadcast of m:
#     relayed = true; SEND m to all n servers
# ON a copy of m from p:
#     add p to heard
#     IF NOT relayed:
#         relayed = true; SEND m to all n servers
#     IF heard has more than n/2 members AND NOT delivered:
#         delivered = true; DELIVER m
# ```
#
# - Each server sends the message to all once, without waiting until it delivers. **(1)**
# - It delivers once, when it has copies from more than half of the servers. **(1)**
# - Suppose that a server delivers. Fewer than half are faulty, so one of its copies came from a correct server. **(1)**
# - That server reaches all correct servers (M1, M2), so each of them sends to all. **(1)**
# - Each correct server so hears from all correct ones. They are more than half, so it delivers. **(1)**
#
# </details>

# %% [markdown] name="rely-problem-bounds" tags=["problem", "solution"]
# **Problem 5 (5 marks): Waiting for a reply.** A network loses nothing, and every message takes at most 30 ms. n1 sends
# a request to n2. If no reply has come after 61 ms by its own clock, n1 concludes that n2 has crashed.
#
# (a) Define a synchronous system.
#
# (b) Give two different reasons why n1's conclusion can be wrong.
#
# (c) Now n2 replies within 20 ms of a request's arrival, and n1 never pauses. Its clock runs at most 10% too fast. How
# long must n1 wait by its clock?
#
# <details><summary>Solution and marks</summary>
#
# - (a) It has known bounds on message delay, on the time for a step of a process, and on the drift of clocks. **(1)**
# - (b) n2 may be slow or paused, so that it replies late. **(1)**
# - (b) n1's clock may run fast, so that it shows 61 ms before the reply can arrive. Or n1 pauses, and looks at its
#   clock before it reads the reply. **(1)**
# - (c) The reply arrives within $30 + 20 + 30 = 80$ ms of real time. **(1)**
# - (c) In this time, n1's clock advances by at most $80 \cdot 1.1 = 88$ ms. So n1 must wait for more than
#   88 ms. **(1)**
#
# In (b), any two different reasons that the setting allows earn a row each. A lost or slower message is not such a
# reason.
#
# </details>

# %% [markdown] name="rely-reading" tags=["reading"]
# ### Reading
#
# - Cachin, Guerraoui and Rodrigues, "Introduction to Reliable and Secure Distributed Programming" (2011). Our protocol
#   is a form of its Algorithm 3.3, eager reliable broadcast.
# - Dwork, Lynch and Stockmeyer, "Consensus in the Presence of Partial Synchrony" (1988), section 1.
# - Akkoyunlu, Ekanadham and Huber, "Some Constraints and Tradeoffs in the Design of Network Communications" (1975),
#   tells the two generals' problem with gangsters.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §8.4, on reliable group communication.
# - [A report on Amazon's failure](https://www.datacenterknowledge.com/outages/s3-downtime-more-missing-bites).
