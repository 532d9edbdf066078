# %% [markdown] name="rely-why" tags=["why"]
# ## System models and broadcast: what can you rely on?
#
# The servers in Amazon's storage service exchange messages about which of them are working. On 20 July 2008, a few of
# these messages had a single corrupted bit. The servers believed them and passed them on, which brought the service
# down for hours.
#
# In this part you will write a server that spreads a message, and find out which assumptions it relies on.
#
# Server n1 *broadcasts* "exam at 9": it sends a copy to each of four other servers, using its `announce` method. A
# server *delivers* the message when it accepts it, here by storing it in `self.news`. Make your prediction, then press
# play.
#
# ![](copies.svg)

# %% name="rely-setup"
from dslab import Lab, Prediction, show_finding, show_source, show_without
from dslab.protocols import broadcast, two_generals
from dslab.protocols.broadcast import News

# %% name="rely-source" tags=["explain"]
show_source(broadcast.Server.announce)

# %% name="rely-predict" tags=["predict"] fold=true
Lab(broadcast.cluster(), schedule=broadcast.sender_faults(crash_after=4), start=14, until=40, picture="Cluster",
    predict=Prediction(**broadcast.questions.LATE_CRASH), title="The sender crashes")

# %% [markdown] name="rely-break-task" tags=["play"]
# Answer the question above before you read on.
#
# ### Make the sender fail
#
# 1. Try each value from 0 to 4 for `crash_after`. Run the cell and press play. Which servers get the message?
# 2. Set `crash_after` to `None`. Set `lie_to` to `["n4", "n5"]`, so that n1 gives these two the wrong time. Can n4
#    detect the lie?

# %% name="rely-break" tags=["play"]
crash_after = 2  # messages
lie_to = []

faults = broadcast.sender_faults(crash_after=crash_after, lie_to=lie_to)
Lab(broadcast.cluster(), schedule=faults, start=14, until=40, hide_properties=True, picture="Cluster",
    title="The sender fails")

# %% [markdown] name="rely-faults" tags=["explain"]
# <details><summary>What happened?</summary>
#
# 1. With 0, none of the other servers gets the message, and with 4, all of them do. With 1, 2 or 3, only some get it.
# 2. No. n4 receives only "exam at 2" and has no other message to compare it with.
#
# </details>
#
# Here we use the *crash-stop* model, in which a crashed server never returns. In the *crash-recovery* model, it may
# restart with its disk intact. A server can also keep running but skip messages, which is called an *omission*. A
# *Byzantine* server may do anything, even lie (the lab marks such a server for you). A server that never fails is
# *correct*.
#
# ### When can the sender be sure?
#
# Now suppose that no server fails, and that n1 wants to be sure all the others have the message. It can either ask them
# to reply or just wait for a while. Whether waiting works depends on the system:
#
# - A *synchronous* system has known bounds on message delay, on the time a server takes for a step, and on how fast
#   clocks drift.
# - An *asynchronous* system has no such bounds.
# - In a *partially synchronous* system, the bounds hold from some unknown moment onwards, called the
#   *global stabilization time*.
#
# The table compares seven settings that differ only in the network. In the middle column of results, n1 sends an hour
# later. "May be wrong" means that n1 may mistakenly believe that everyone has the message.
#
# Set `wait` to 5, 20 and 5000. In which settings does it help to wait longer?

# %% name="rely-sure" tags=["play"]
broadcast.when_sure(wait=50)  # ms

# %% [markdown] name="rely-generals-task" tags=["play"]
# <details><summary>Answer</summary>
#
# It helps in our reliable, slow and synchronous settings, where every message arrives within a bounded time. In the
# partially synchronous setting, it helps only once messages have become fast, but n1 can't know whether that has
# happened yet.
#
# If n1 waits for replies, it is never wrong. However, it does not retry, so a lost message leaves it waiting forever.
#
# </details>
#
# ### The two generals
#
# Two generals, n1 and n2, can win only if they attack together, but their messages may be lost. n1 sends the plan, and
# n2 replies "I got your message". Such a reply is called an *acknowledgement*. Since n2 wants to know that his reply
# has arrived, n1 acknowledges it in turn, and so on. At dawn, a general attacks only if he has received every message
# he expects. `missing` counts those still to come.
#
# The next cell searches for a message whose loss makes a general attack alone. Press play. Then try higher values for
# `acknowledgements`. How many are enough?

# %% name="rely-generals" tags=["play"]
show_finding(two_generals.search(acknowledgements=2))

# %% [markdown] name="rely-generals-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# No number is enough. The sender of the last message cannot know whether it has arrived, and he attacks either way. If
# it is lost, he attacks alone.
#
# </details>

# %% [markdown] name="pass-it-on-statement" tags=["exercise"]
# ### Exercise: pass it on (10 minutes)
#
# Write the `on_news` method, which a server calls when a copy arrives. By the end of a run, either all correct servers
# must have delivered the message or none of them. *Reliable broadcast* guarantees this. The servers must not keep
# sending forever.
#
# Any server may be the original sender. Any number of servers may crash, even while they *relay* the message (pass it
# on). No copy is lost, and no server lies.
#
# - `m.text` is the text of the message, and `sender` is the server that sent this copy.
# - `self.news` is initially `None`. Store the text there to deliver it.
# - `self.peers` contains the names of the other servers.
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
# 1. Draw four servers. If n1 sends the message only to n2 and then crashes, who can still tell n3 and n4? Now suppose
#    that this server also crashes after sending its first copy. What must the receiver of that copy do?
# 2. When its first copy arrives, a server can't know whether the sender has reached anyone else. Every server that
#    delivers the message must therefore relay it to the others, no matter where it came from. It does this only once,
#    so that the sending stops. The `self.news` attribute shows whether it has already delivered the message.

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

# %% [markdown] name="rely-again-task" tags=["play"]
# ### The sender crashes again
#
# Earlier, when n1 crashed after sending two copies, n4 and n5 never got the message. Here is the same crash, but all
# servers now run your class. Press play and see whether all four correct servers deliver "exam at 9".

# %% name="rely-again" tags=["play"] fold=true
Lab(broadcast.cluster(server=Relay), schedule=broadcast.sender_faults(crash_after=2), start=14, until=40,
    picture="Cluster", title="Your servers")

# %% [markdown] name="rely-own-task" tags=["play"]
# ### What does your server rely on?
#
# The next cell tests your class in ten settings: the seven above and three kinds of failure. It checks only the correct
# servers. Because it tries many runs but not all of them, a "Yes" is not a proof.
#
# To watch a run, replace `"crash"` in the last code cell with any setting and press play.

# %% name="rely-own-table" tags=["play"]
broadcast.try_all_settings(Relay)

# %% name="rely-own" tags=["play"]
show_finding(broadcast.search(Relay, "crash"))

# %% [markdown] name="rely-summary" tags=["reflect"]
# ### In short
#
# To achieve reliable broadcast, each server delivers the first copy it receives, relays it to all the others, and
# ignores later copies. If one correct server delivers the message, then all correct servers do. This holds in an
# asynchronous system with any number of crashes, provided that no copy between correct servers is lost and no server
# lies.
#
# If two servers broadcast conflicting values, reliable broadcast does not make all servers choose the same one. That
# problem is the subject of [the notebook on consensus](02-consensus.ipynb).

# %% [markdown] name="rely-notes" tags=["notes"]
# ### Notes: reliable broadcast and the two generals

# %% [markdown] name="rely-notes-model" tags=["notes"]
# #### System model
#
# There are $n$ servers, with a link between every pair. One of them, the sender, broadcasts a single message $m$.
#
# - **M1.** The system is asynchronous, but a correct server eventually takes each of its steps.
# - **M2.** The links are reliable.
# - **M3.** All failures are crash-stop. Any number of servers may fail, even between two sends.
#
# #### Definitions
#
# - A *system model* states the assumptions under which an algorithm must work. It covers timing, network reliability
#   and the ways in which processes may fail.
# - A *node failure* is the failure of a process or of the computer that runs it, as opposed to a failure of the
#   network. Crashes, omissions and Byzantine behaviour are kinds of node failure.
# - A process is *correct* in a run if it never fails in that run. Under crash-recovery, it is correct if it eventually
#   stays up. Any other process is *faulty*.
# - In the *crash-stop* model, a process fails only by stopping, after which it never takes another step.
# - In the *crash-recovery* model, a crashed process may restart. It loses the contents of its memory, but not of its
#   disk.
# - An *omission* is a failure in which a process skips sending or receiving a message.
# - A *Byzantine* process may behave arbitrarily, for example by telling different lies to different processes.
# - A *reliable link* never duplicates, alters or fabricates a message. If neither sender nor receiver ever fails, every
#   message eventually arrives. Otherwise, messages may be lost.
# - A *fair-loss link* may lose messages or duplicate them a finite number of times, but never alters or fabricates
#   them. If one correct process sends a message to another infinitely often, it arrives infinitely often.
# - A *synchronous system* has known bounds on message delay, on the time a process takes for a step, and on the drift
#   of clocks (how much too fast or slow they run). One bound alone does not make a system *synchronous*.
# - A system is *partially synchronous* if the bounds of a synchronous system hold from some unknown time onwards,
#   called the *global stabilization time* (GST). In another version of the model, the bounds always hold but are
#   unknown.
# - An *asynchronous* system has no bounds on message delay, on process speed, or on how fast clocks drift.
# - An *acknowledgement* is a message confirming that another message has arrived.
# - To *broadcast* a message is to send it to all processes in a group. To *relay* it is to pass on a received copy, and
#   to *deliver* it is to hand it to the application.
# - *Reliable broadcast* provides three guarantees. A correct sender delivers its own message. If one correct process
#   delivers a message, all correct processes do. A process delivers a message at most once, and only if it was
#   broadcast.
#
# These three guarantees are called *validity*, *agreement* and *integrity*, respectively.
#
# ![](failures.svg)
#
# The three timing models differ in when a bound holds: always, from some unknown time onwards, or perhaps never. This
# determines what we can conclude from silence. In a synchronous system with reliable links, a reply that does not
# arrive within the known bounds is proof of a failure, whereas in an asynchronous system it may merely be slow.
#
# ![](timing.svg)

# %% [markdown] name="rely-problem-link" tags=["problem"]
# **Problem 1 (4 marks).** Build a reliable link on top of a fair-loss link in the crash-stop model. Your sender may
# keep sending forever. Prove that each message between correct processes is handed to the application exactly once. Why
# does your link not solve the two generals' problem?
#
# <details><summary>Solution and marks</summary>
#
# - The sender gives each message a fresh id and keeps retransmitting it. The receiver hands over a copy only if its id
#   is new, and records the id. **(1)**
# - A correct sender sends the message infinitely often, so a copy reaches the correct receiver. The first such copy is
#   handed over. **(1)**
# - All later copies have a known id, so none of them is handed over. Since the fair-loss link does not alter or
#   fabricate messages, neither does ours. **(1)**
# - The message arrives eventually, but perhaps after dawn, whereas the generals must decide by a fixed time. **(1)**
#
# </details>

# %% name="rely-problem-link-key" tags=["key"]
from dslab.problems import Choice, Problem, ProofLines

Problem(
    proof=ProofLines(
        {"The sender gives each message a fresh id and retransmits it forever.": [],
         "The receiver hands over each copy with a new id, records that id, and ignores other copies.": [],
         "Since both processes are correct, the fair-loss link lets a copy through.": [1],
         "The first copy to arrive has a new id, so it is handed over.": [1, 2, 3],
         "Later copies carry the id recorded at that hand-over, so it is the only one.": [4]},
        {"A fair-loss link loses at most a fixed number of copies in a row.":
            "Does the definition limit how many copies are lost before one arrives?",
         "The receiver ignores each copy whose text it has seen before.":
            "What happens if the application sends the same text twice?"}),
    generals=Choice("why this does not help the generals", "The first copy may arrive after dawn.", {
        "The link may lose every copy forever.": "What does a fair-loss link guarantee if the sender never stops?",
        "The receiver may get the plan twice.": "What does your receiver do with a second copy?"}),
    afterwards="Now write the proof in your own words, and compare it with the solution.",
)

# %% [markdown] name="rely-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/broadcast/protocol.py", "protocols/broadcast/theory.py"]
# #### Algorithm: Eager reliable broadcast
#
# **State.** Each server keeps `news` (initially empty) in memory and delivers a message by storing it there. It handles
# one copy at a time and does nothing beyond these rules.
#
# **Messages.** `News(text)` is a copy of the message.
#
# **The sender broadcasts $m$.**
# - **R1.** Deliver $m$. Then send one copy to every other server.
#
# **A server that has not yet delivered receives a copy.**
# - **R2.** Deliver the message. Then send one copy to every other server.
#
# **A server that has already delivered receives a copy.**
# - **R3.** Ignore it.
#
# **Departures.** We broadcast only one message. To broadcast several, give each a unique id, and have every server keep
# the set of ids it has delivered.

# %% [markdown] name="rely-notes-theorem" tags=["notes"]
# #### The theorem
#
# **Theorem 1.5.1 (Reliable broadcast).** Under M1 to M3, the protocol satisfies validity, agreement and integrity, and
# sends at most $n(n - 1)$ copies.
#
# The idea is that any correct server that delivers repeats all of the sender's work, so it no longer matters where the
# sender stopped.
#
# **Proof.**
#
# 1. We show by induction on the events of a run that no server sends or delivers anything but $m$. Since all servers
#    follow the rules until they stop (M3), a server sends and delivers only $m$ (R1) or what it has received (R2, R3).
#    Links neither fabricate nor alter messages (M2), so any received message was sent earlier, and by the induction
#    hypothesis it is also $m$.
# 2. No server delivers twice. The sender delivers before any copy exists (R1), and a server that has delivered ignores
#    further copies (R3) and never restarts with an empty memory (M3). Together with step 1, this proves integrity.
# 3. Suppose that a correct server $p$ delivers $m$. Because it never stops (M1), it then sends $m$ to every other
#    server (R1, R2).
# 4. Every other correct server eventually receives this copy, because both ends of the link are correct (M2).
# 5. Such a server either has already delivered or does so now (R2), and by step 1, what it delivers is $m$. This proves
#    agreement. Validity holds because the sender delivers its own message immediately (R1).
# 6. A server sends only when it delivers, and it then sends at most $n - 1$ copies (R1, R2, R3). By step 2, each of the
#    $n$ servers does so at most once. ∎
#
# ![](relay.svg)

# %% [markdown] name="rely-problem-circle" tags=["problem"]
# **Problem 2 (4 marks).** A team arranges five servers in a circle. To save copies, each server, including the sender,
# sends only to the next two. In all other respects, R1 to R3 and M1 to M3 apply. How many copies does this save if no
# server crashes? Which step of the proof fails? Does agreement hold with at most one crash? Does it hold with two?
#
# ![](circle.svg)
#
# <details><summary>Solution and marks</summary>
#
# - The servers send 10 copies instead of 20. **(1)**
# - Step 3 fails, since a correct server no longer sends to all the others. **(1)**
# - With one crash, agreement holds. The next correct server in the circle is at most two places away, so each correct
#   server that delivers reaches it. **(1)**
# - With two, it does not. If n2 and n3 have crashed, the correct sender n1 delivers, but n4 and n5 never do. **(1)**
#
# </details>

# %% name="rely-problem-circle-key" tags=["key"]
from dslab import at, title
from dslab.problems import Problem, Run, Value
from dslab.protocols import broadcast

START, SETTLED = 30, 80  # ms; no copy crosses more than four links, and each takes 10 ms

class ToAll(broadcast.theory.Eager):
    shows = ("news",)
    caption = broadcast.Server.caption
    announce_at = START

    def on_start(self):
        super().on_start()
        self.set_timer("end", after=SETTLED)

    def on_end_timeout(self):
        """Properties are checked at events, so agreement needs one after the last copy has arrived."""

class ToNextTwo(ToAll):
    def targets(self):
        number = int(self.id.removeprefix("n"))
        return [f"n{(number + step) % 5 + 1}" for step in (0, 1)]

@title("Agreement")
def agreement(world):
    """Once all copies have arrived, either all correct servers have delivered or none has."""
    correct = broadcast.working(world)
    missing = [server.id for server in correct if server.news is None]
    if world.time_us >= SETTLED * 1000 and 0 < len(missing) < len(correct):
        return f"{missing[0]} never delivers, although another correct server has"
    return None

Problem(
    intro=f"In the lab, n1 broadcasts at {START} ms. Crash servers so that agreement is violated.",
    saved=Value("the number of copies saved", 10, "How many copies does each server send in each design?"),
    step=Value("the number of the first step that fails", 3, "Which step says to whom a server sends?",
               [(4, "Is a copy lost, or is it never sent?"), (5, "Which earlier claim does that step build on?")]),
    crashes=Value("the fewest crashes that can violate agreement", 2, "Which crashes keep a copy from getting further?",
                  [(1, "How far away is the next correct server if only one has crashed?")]),
    run=Run(lambda: broadcast.cluster(server=ToNextTwo).expecting(agreement),
            lambda: broadcast.cluster(server=ToAll).expecting(agreement),
            [at(10, "crash", node="n2"), at(10, "crash", node="n3")],
            "Choose a server that should miss the message. Who sends to it, and by when must they have crashed?",
            mistakes=[([at(10, "crash", node="n2"), at(10, "crash", node="n4")], "Who sends to it"),
                      ([at(10, "partition", groups=[["n4"]])], "not allowed")],
            allowed=["crash"], lab={"until": 100, "verbs": ["crash"], "title": "Five servers in a circle"}),
)

# %% [markdown] name="rely-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Each run has three servers, with n1 as the sender.
#
# | without | what happens | first false line |
# |---|---|---|
# | M2 | Both copies to n3 are lost, so n3 never delivers. | step 4 |
# | M3 | n1 is Byzantine and tells n3 "exam at 2", so n2 and n3 deliver different messages. | step 1 |
# | R1 | n1 sends only to n2, which has crashed, so n3 never delivers. | step 3 |
# | R2 | n1 crashes after sending to n2, which does not relay, so n3 never delivers. | step 3 |
# | R3 | The servers deliver and relay every copy, so they never stop. | step 2 |

# %% name="rely-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "M2",
    "n1 broadcasts to n2 and n3, and no server fails. Without M2, the links lose both copies that are addressed to n3.",
    Line("step 1", "No server sends or delivers anything but the broadcast message.", "unjustified",
         "It cites M2, but these links only lose messages. They neither alter nor fabricate any."),
    Line("step 3", "A correct server that delivers sends the message to every other server.", "true",
         "n1 and n2 both send a copy to n3. This step does not say that it arrives."),
    Line("step 4", "Every other correct server eventually receives that copy.", "first",
         "n3 is correct, but receives neither copy. Switch off M2 in the lab below to see this."),
    Line("step 5", "Every correct server then delivers the message.", "later",
         "n3 never delivers, but it follows the rules. What was it missing?"),
)

# %% [markdown] name="rely-without-task" tags=["notes"]
# Switch off an assumption or rule, press play, and watch the first false line of the proof turn red. Then switch it
# back on to see every line hold. With M2 in place, the copies are only delayed, and with M3, n1 only crashes.
#
# Under *Inspect*, `deliveries` counts how many times a server has delivered, `told` lists the servers it sends to, and
# `heard` lists those from which it has received a copy.

# %% name="rely-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(broadcast.theory.PROOF, "R2")

# %% [markdown] name="rely-notes-generals" tags=["notes"]
# #### The two generals
#
# Two generals, n1 and n2, never fail and have perfectly accurate clocks. Any message between them may be lost, and
# those that arrive do so one at a time. The generals can send finitely many messages before dawn, when each either
# attacks or stays in camp. They are deterministic: a general's actions depend only on the time and on which messages he
# has received, and when.
#
# **Proposition 1.5.1.** No protocol meets all three of the following requirements:
#
# - No general ever attacks alone.
# - If no message is lost, both attack.
# - If n2 receives no message, he does not attack, since only n1 knows the plan.
#
# The idea is that the sender of the last message cannot detect its loss.
#
# **Proof.** Suppose that some protocol meets all three. Since both generals must attack if nothing is lost, there are
# runs in which both attack. Among these, choose one in which the fewest messages arrive before dawn. At least one
# message arrives in this run, since otherwise n2 would not attack.
#
# Construct a second run that is identical up to the arrival of the last of these messages. This time, that message is
# lost, as is every other message that has not yet arrived. The general who sent it receives the same messages at the
# same times in both runs. Since the runs are indistinguishable to him and he is deterministic, he still attacks. No
# general attacks alone, so the other attacks too. Thus both attack even though fewer messages arrive, contradicting our
# choice of the first run. ∎
#
# ![](generals.svg)
#
# Because the proof relies only on message loss, it works even if every message that arrives does so quickly. A
# fair-loss link does not help either, since it may lose everything until dawn.

# %% [markdown] name="rely-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# The theorem does not say when a server delivers, because a copy may be delayed arbitrarily. Nor does it say that any
# server ever learns that all the others have delivered. If there are several messages, servers may deliver them in
# different orders, since each delivers whichever arrives first.
#
# Agreement covers only correct servers. A server may deliver the message, act on it, and crash before sending a copy,
# in which case it is possible that no correct server delivers. *Uniform* reliable broadcast rules out this run: if any
# server delivers, even a faulty one, all correct servers must deliver.
#
# ![](uniform.svg)
#
# #### In real systems
#
# Real networks behave more like fair-loss links, so programs build reliable links themselves. To compensate for losses,
# the sender retries until it receives an acknowledgement. Because retries can cause a message to arrive twice, the
# receiver uses deduplication.
#
# With 1,000 servers, our protocol sends 999,000 copies. Large systems often use *gossip* instead, in which each server
# passes the message to a few others chosen at random. There is a small probability that some server is never chosen and
# so misses the message. In the outage that opens this part, Amazon's servers used gossip without checking these
# messages for corruption, so they passed on a corrupted message as if it were intact.

# %% [markdown] name="rely-problem-chain" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** Five servers follow R1 to R3 under M1 to M3. Each copy takes 10 ms to arrive, and steps take
# no time. If no server crashes, how many copies are sent, and how long after the broadcast have all servers delivered?
# Now suppose that up to three servers crash. Give a run in which a correct server delivers as late as possible, and
# explain why none can deliver later.
#
# <details><summary>Solution and marks</summary>
#
# - Each of the five servers sends four copies, for a total of 20. **(1)**
# - All servers have delivered after 10 ms. **(1)**
# - n1 reaches only n2 before crashing. Likewise, n2 reaches only n3, and n3 only n4. n4 is correct, and n5 delivers
#   after 40 ms. **(1)**
# - The first copy to reach a server has passed through each server at most once, so it has crossed at most four links,
#   which takes 40 ms. **(1)**
#
# </details>

# %% [markdown] name="rely-problem-uniform" tags=["problem"]
# **Problem 4 (5 marks).** Assume that M1 to M3 hold and that more than half of the $n$ servers are correct. Write
# pseudocode for uniform reliable broadcast of a single message: if any server delivers, even one that later crashes,
# all correct servers must deliver. Prove this property. A server may send messages to itself.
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
# - Each server sends the message to all servers once, without waiting until it has delivered. **(1)**
# - It delivers once, when it has received copies from more than half of the servers. **(1)**
# - Suppose that a server delivers. Since fewer than half of the servers are faulty, one of its copies came from a
#   correct server. **(1)**
# - That server reaches all correct servers (M1, M2), so each of them sends to all servers. **(1)**
# - Each correct server therefore hears from all the correct ones. Since these make up more than half, it
#   delivers. **(1)**
#
# </details>

# %% [markdown] name="rely-problem-bounds" tags=["problem", "solution"]
# **Problem 5 (5 marks): Waiting for a reply.** A network never loses messages, and every message takes at most 30 ms.
# n1 sends a request to n2 and concludes that n2 has crashed if no reply has arrived after 61 ms by n1's own clock.
#
# (a) Define a synchronous system.
#
# (b) Give two different reasons why n1's conclusion can be wrong.
#
# (c) Now suppose that n2 replies within 20 ms of a request's arrival, that n1 never pauses, and that n1's clock runs at
# most 10% too fast. How long must n1 wait by its own clock?
#
# <details><summary>Solution and marks</summary>
#
# - (a) It has known bounds on message delay, on the time a process takes for a step, and on how fast clocks
#   drift. **(1)**
# - (b) n2 may be slow or paused, and therefore reply late. **(1)**
# - (b) n1's clock may run fast and show 61 ms before the reply can arrive. Alternatively, n1 may pause and then check
#   its clock before reading the reply. **(1)**
# - (c) The reply arrives within $30 + 20 + 30 = 80$ ms of real time. **(1)**
# - (c) During this time, n1's clock advances by at most $80 \cdot 1.1 = 88$ ms, so n1 must wait for more than 88
#   ms. **(1)**
#
# In (b), any two different reasons that the setting allows earn one row each. A lost or slower message does not count.
#
# </details>

# %% [markdown] name="rely-reading" tags=["reading"]
# ### Reading
#
# - Cachin, Guerraoui and Rodrigues, "Introduction to Reliable and Secure Distributed Programming" (2011). Our protocol
#   is a variant of their Algorithm 3.3, eager reliable broadcast.
# - Dwork, Lynch and Stockmeyer, "Consensus in the Presence of Partial Synchrony" (1988), section 1.
# - Akkoyunlu, Ekanadham and Huber, "Some Constraints and Tradeoffs in the Design of Network Communications" (1975),
#   presents the two generals' problem as a story about gangsters.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §8.4, on reliable group communication.
# - [A report on Amazon's outage](https://www.datacenterknowledge.com/outages/s3-downtime-more-missing-bites).
