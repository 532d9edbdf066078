# %% [markdown] name="raft-in-practice-title"
# # Raft in practice
#
# A real Raft cluster runs for years. Its messages arrive late, its clients want fast reads, servers are added, and its
# log keeps growing. Each of these problems has a simple solution that is wrong. In this workshop you will break those
# solutions, see what real systems do instead, and then write three of their rules yourself.
#
# Work through [part 2.3](../02-consensus.ipynb#raft) and [part 2.4](../02-consensus.ipynb#raft-commit) before you
# start. Labels such as R13 refer to the rules in the notes of those two parts.

# %% name="raft-in-practice-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("raft-in-practice")

# %% [markdown] name="deleting-why" tags=["why"]
# <a id="deleting"></a><a id="Deleting-too-much"></a>
# ## Log conflicts: deleting too much
#
# Students at MIT build Raft in one of their courses, and their teaching assistant Jon Gjengset has described the
# mistakes they commonly make. One is a single line in the code that adds the leader's entries to a follower's log.
#
# In this part you will make a cluster with this bug lose a write that it has already confirmed to a client.

# %% name="deleting-setup"
from dslab import Lab, Prediction, show_source
from dslab.protocols import raft
from dslab.protocols.raft import workshop_questions
from dslab.protocols.raft.variants import Truncating

# %% [markdown] name="deleting-predict-task" tags=["predict"]
# ### A message that arrives late
#
# The [leader](#lab-leader) sends `AppendEntries` for each new command (R9), and also periodically as a *heartbeat*
# (R8). In the next lab, which runs the correct Raft, one such message to n2 is delayed and a newer one overtakes it.

# %% name="deleting-predict" tags=["predict"] fold=true
case = raft.steps_cases.LATE_APPEND
Lab(raft.cluster(3, clients=3), schedule=case.schedule, until=case.until, start=135,
    predict=Prediction(**workshop_questions.LATE_MESSAGE), title="A late message")

# %% [markdown] name="deleting-explain" tags=["explain"]
# ### A follower that always deletes
#
# A correct [follower](#lab-follower) deletes entries only at a *conflict*, where its log and the message have different
# terms at the same index (R12, R13). The notes of [part 2.4](../02-consensus.ipynb#raft-commit) explain why.
# `Truncating` makes the students' mistake: it always truncates its log after `prev_index`.

# %% name="raft-break-it-source" tags=["explain"]
show_source(Truncating.append)

# %% [markdown] name="raft-break-it-statement" tags=["exercise"]
# ### Exercise: lose a committed entry (20 minutes)
#
# Find a *schedule*, that is, a list of actions, that makes three `Truncating` servers violate a property. The correct
# Raft must satisfy all its properties under the same schedule. Nodes may crash, restart or pause, and you may disturb
# the network, timers and clocks. The check refuses actions that erase a disk (as rejoining does) or make a node lie.
#
# Any such schedule earns 7 points, and one with at most three actions earns all 10. The shortest we know of has two.
#
# To add a fault, click a server or a message, or open the *Links* tab. Send your request first, at the moment when the
# lab opens. After that, press *Step* (to the right of play) before you add a fault, so that the lab stays paused.
#
# 1. Press *Request* and *Send* to write a value at the leader, n1. Watch the client get its reply.
# 2. Press *Start over* and repeat step 1, but add faults until a property is violated. For example, you can click a
#    server and choose *Crash* or *Restart*.
# 3. Run `lab.schedule()` in a new cell and copy its list into `my_schedule`.
#
# <details><summary>When should the request arrive?</summary>
#
# A follower has to acknowledge an entry and then receive an older message, so the request must reach n1 just after it
# has sent a heartbeat. n1 sends one at 426 ms, and the lab opens at 420 ms, which is the right moment for the request.
#
# </details>
#
# <details><summary>Which fault is still missing?</summary>
#
# With a request at 420 ms, the entry overtakes that heartbeat on the way to n2, but n3 still has a copy. How can you
# keep the entry away from n3 and also make n3 start an election?
#
# </details>

# %% name="raft-break-it-lab" tags=["play"] done=["did('request' where value != none) then answered()", "violated()", ""] targets=["*Request*", "*Start over*", ""]
lab = Lab(raft.cluster(3, server=Truncating), seed=7, start=420, tabs=["Log", "Links"], title="Break it")
lab

# %% name="raft-break-it-exercise" tags=["exercise"] points=10 learned="A follower that deletes too much can lose a committed entry."
my_schedule = [
    ### BEGIN SOLUTION
    {"at": 400, "do": "cut", "source": "n1", "target": "n3"},
    {"at": 420, "do": "request", "command": "x=1", "to": "n1"},
    ### STUB # such as {"at": 500, "do": "crash", "node": "n2"},
    ### END SOLUTION
]

# %% [markdown] name="raft-break-it-hints" tags=["hints"]
# 1. Trace one entry on paper: n2 stores and acknowledges it, and n1 commits it. Then an older heartbeat reaches n2.
#    What does `Truncating` do to n2's log, and which servers still have the entry? Which server could now win an
#    election without it?
# 2. You need a majority that lacks a committed entry: one follower has deleted it, and the other never received it. The
#    second follower must stop hearing from n1 but still be able to ask the first for its vote. A single fault that
#    begins before the request can achieve all this. Then let the run play until the election is over.

# %% name="raft-break-it-mutant-crash" tags=["mutant"] property="break no property" catalogue="C12"
my_schedule = [
    {"at": 420, "do": "request", "command": "x=1", "to": "n1"},
    {"at": 470, "do": "crash", "node": "n1"},
]

# %% name="raft-break-it-mutant-everybody-has-it" tags=["mutant"] property="break no property" catalogue="C12"
my_schedule = [
    {"at": 420, "do": "request", "command": "x=1", "to": "n1"},
    {"at": 428, "do": "delay", "message": 17, "by": 40},
    {"at": 480, "do": "crash", "node": "n1"},
]

# %% name="raft-break-it-mutant-lost-disk" tags=["mutant"] property="rules out erased disks" catalogue="C9"
my_schedule = [
    {"at": 400, "do": "cut", "source": "n1", "target": "n3"},
    {"at": 420, "do": "request", "command": "x=1", "to": "n1"},
    {"at": 600, "do": "crash", "node": "n2"},
    {"at": 610, "do": "restart", "node": "n2", "disk": False},
]

# %% name="raft-break-it-mutant-erased-copy" tags=["mutant"] property="rules out erased disks" catalogue="C9"
my_schedule = [
    {"at": 420, "do": "request", "command": "x=1", "to": "n1"},
    {"at": 460, "do": "crash", "node": "n1"},
    {"at": 470, "do": "crash", "node": "n3"},
    {"at": 471, "do": "restart", "node": "n3", "disk": False},
]

# %% name="raft-break-it-mutant-long" tags=["mutant"] property="raft-break-it-par" catalogue="C12"
my_schedule = [
    {"at": 400, "do": "cut", "source": "n1", "target": "n3"},
    {"at": 420, "do": "request", "command": "x=1", "to": "n1"},
    {"at": 428, "do": "delay", "message": 17, "by": 40},
    {"at": 480, "do": "crash", "node": "n1"},
]

# %% name="raft-break-it-check" tags=["check"] points=7 title="The schedule breaks a property"
import dslab

dslab.judge_schedule("raft-break-it", my_schedule, dslab.raft.cluster(3, server=dslab.raft.variants.Truncating),
                     dslab.raft.cluster(3), seed=7, minutes=20, allowed="crash-recovery",
                     question="which entry is acknowledged, and what can still reach its holders?")

# %% name="raft-break-it-par" tags=["check"] points=3 title="It has at most three actions"
import dslab

dslab.judge_schedule("raft-break-it", my_schedule, dslab.raft.cluster(3, server=dslab.raft.variants.Truncating),
                     dslab.raft.cluster(3), seed=7, par=3, minutes=20, allowed="crash-recovery")

# %% [markdown] name="deleting-summary" tags=["reflect"]
# ### In short
#
# Messages can overtake each other, so a follower may receive an old `AppendEntries` after a newer one. It must
# therefore delete entries only at a conflict. Otherwise, it may delete a copy that the leader has already counted, and
# a later leader may lack a committed entry.

# %% [markdown] name="deleting-reading" tags=["reading"]
# ### Reading
#
# - Gjengset, [Students' Guide to Raft](https://thesquareplanet.com/blog/students-guide-to-raft/), "The importance of
#   details".
# - Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014), extended version, §5.3.

# %% [markdown] name="reads-why" tags=["why"]
# <a id="reads"></a><a id="May-a-leader-answer-alone?"></a>
# ## Linearizable reads: can a leader answer on its own?
#
# In February 2017, a developer reported a bug in etcd, a store built on Raft: just after an election, a read could
# return an old value. The TiKV database fixed the same bug that month, and RedisRaft fixed a similar one in 2020.
#
# These systems keep reads out of the log, because a read changes nothing and writing to disk is slow. In this part you
# will find out what a leader must know before it answers a read.

# %% name="reads-setup"
import dslab
from dslab import Lab, Prediction, show_source
from dslab.protocols import raft

# %% [markdown] name="reads-predict-task" tags=["predict"]
# ### A new leader
#
# Each server applies [committed](#lab-committed) entries to its store, a dictionary. In the next lab, a
# [leader](#lab-leader) answers a read immediately from its store.

# %% name="reads-predict-new" tags=["predict"] fold=true
case = raft.reads_cases.NOT_YET_KNOWN
Lab(raft.reads.cluster(3, server=raft.reads_variants.AnswersAtOnce, clients=2), seed=case.seed,
    schedule=case.schedule, until=case.until, start=308,
    predict=Prediction(**raft.workshop_questions.NEW_LEADER_READS), title="A new leader is asked")

# %% [markdown] name="reads-old-task" tags=["play"]
# A new leader has all the committed entries, but may not know that they are committed. It therefore starts by appending
# an empty entry in its own term, called a *no-op*. When the no-op is committed, so are all earlier entries (R17). Once
# the leader has applied these entries (R18), its store reflects every committed write from earlier terms.
#
# ### An old leader
#
# The next servers follow this rule. n1 is cut off, and the others have elected n2 and committed x=2. Now c4 reads x
# from n1. Press play. Which value does c4 get?

# %% name="reads-predict-old" tags=["play"] done=["answered('x' where client == 'c4')"] fold=true targets=["*Play*"]
case = raft.reads_cases.TWO_TRUTHS
Lab(raft.reads.cluster(3, server=raft.reads_variants.LocalReads, clients=4), seed=case.seed,
    schedule=case.schedule, until=case.until, start=498, title="An old leader is asked")

# %% [markdown] name="reads-explain" tags=["explain"]
# <details><summary>Answer</summary>
#
# It gets 1. No message has told n1 about the election, so n1 believes that it is still the leader.
#
# </details>
#
# In both labs, the read missed a write that had completed before the read began. This is called a *stale read*, and it
# could never happen on a single server that runs one request at a time. A store that always behaves like such a server
# is called *linearizable*.
#
# ### Ask a majority
#
# We need a second rule: after a read arrives, the leader asks the others whether they are still in its term. If a
# majority says yes, no newer leader had been elected when the read arrived. This costs one round of messages but no
# disk write.
#
# Each read starts a new, numbered round, and a follower replies with its term and the round number. The leader records
# the reply, and `serve` then answers every read that satisfies both rules:

# %% name="reads-explain-source" tags=["explain"]
show_source(raft.reads.Server.on_confirmed)

# %% [markdown] name="reads-lease-task" tags=["play"]
# ### Break it
#
# Some systems avoid even this round of messages. A follower that has confirmed its leader refuses to vote for anybody
# for the next 150 ms. Once a majority has confirmed a round, the leader answers on its own until slightly less than 150
# ms after that round began. Because the leader measures this period on its own clock, all clocks must run at nearly the
# same rate. A time-limited right of this kind is called a *lease*.
#
# In the lab below, n1 holds a lease when it is cut off and paused for two seconds. The others write x=2, and then c3
# reads x from n1.
#
# 1. Press play. Which value does c3 get?
# 2. Set `clock_stops` to `True`, so that n1's clock stands still during the pause. Run the cell again and press play.
#    Which value does c3 get now?

# %% name="reads-lease" tags=["play"] done=["answered('x' where result == '2')", "answered('x' where result == '1')"] targets=["*Play*", ""]
clock_stops = False  # this can happen when a virtual machine is suspended

case = raft.reads_cases.STOPPED_CLOCK if clock_stops else raft.reads_cases.PAUSED_LEADER
Lab(raft.reads_variants.leasing(3, clients=3), seed=case.seed, schedule=case.schedule, until=case.until,
    start=2_450, title="A lease and a pause")

# %% [markdown] name="reads-lease-answer" tags=["play"]
# <details><summary>What does c3 read?</summary>
#
# With a working clock, n1 sees that its lease has expired, and c3 gets 2 from n2. With the stopped clock, n1 believes
# that no time has passed and answers 1.
#
# In plain Raft, a faulty clock can delay answers but can't make them wrong. With a lease, it can.
#
# </details>

# %% [markdown] name="confirm-the-leader-statement" tags=["exercise"]
# ### Exercise: decide when to answer a read (15 minutes)
#
# Write the rule for a leader without a lease. Return `True` as soon as it may answer a pending read from its store, and
# `False` while it must wait.
#
# - `term` is the leader's term.
# - `applied_term` is the term of the last entry it has applied, or 0 if there is none.
# - `asked` is the number of the round that this read started. Later reads start higher-numbered rounds.
# - `confirmed` holds the highest round that each follower has confirmed in this term, as in `{"n2": 4, "n3": 1}`. It
#   includes neither the leader nor any follower that has not yet replied.
# - `size` is the number of servers, including the leader.
#
# <details><summary>Hint</summary>
#
# Check the two rules one at a time. Which argument shows that the leader's empty entry is committed? Which replies must
# have been sent after the read arrived?
#
# </details>

# %% name="confirm-the-leader-exercise" tags=["exercise"] points=5 learned="A leader can answer reads without the log and still never return an old value."
def may_answer(term, applied_term, asked, confirmed, size):
    """Whether the leader may answer the read now."""
    ### BEGIN SOLUTION
    supporters = 1 + sum(last >= asked for last in confirmed.values())
    return applied_term == term and supporters > size // 2
    ### STUB raise NotImplementedError("write your answer here")
    ### END SOLUTION

# %% [markdown] name="confirm-the-leader-hints" tags=["hints"]
# 1. Take five servers, a read that started round 4, and `confirmed` equal to `{"n2": 5, "n3": 3, "n4": 4}`. Which
#    servers have supported the leader since the read arrived, and is that a majority? Would the answer be safe if the
#    last applied entry were from an earlier term?
# 2. The leader's store is complete only once it has applied an entry from its own term. The leader also needs more than
#    half of all servers to have supported it after the read arrived. A later round is as good as the read's own, but an
#    earlier one proves nothing. The leader counts itself, and the total comes from `size`, not from the dictionary.

# %% name="confirm-the-leader-mutant-no-own-entry" tags=["mutant"] property="The old leader may have committed more" catalogue="C20"
def may_answer(term, applied_term, asked, confirmed, size):
    return 1 + sum(last >= asked for last in confirmed.values()) > size // 2

# %% name="confirm-the-leader-mutant-asks-nobody" tags=["mutant"] property="that it still leads" catalogue="C3"
def may_answer(term, applied_term, asked, confirmed, size):
    return applied_term == term

# %% name="confirm-the-leader-mutant-old-replies" tags=["mutant"] property="sent before the read arrived" catalogue="C20"
def may_answer(term, applied_term, asked, confirmed, size):
    return applied_term == term and 1 + len(confirmed) > size // 2

# %% name="confirm-the-leader-mutant-forgets-itself" tags=["mutant"] property="Which two know" catalogue="C32"
def may_answer(term, applied_term, asked, confirmed, size):
    return applied_term == term and sum(last >= asked for last in confirmed.values()) > size // 2

# %% name="confirm-the-leader-mutant-same-round" tags=["mutant"] property="before or after the first read"
def may_answer(term, applied_term, asked, confirmed, size):
    return applied_term == term and 1 + list(confirmed.values()).count(asked) > size // 2

# %% name="confirm-the-leader-check" tags=["check"] points=4 title="Reads are fresh and wait no longer than they must"
import dslab

dslab.judge_generated("confirm-the-leader", may_answer, dslab.raft.practice_specifications.READS,
                      first=dslab.raft.practice_cases.READS, minutes=15,
                      right="Your leader answers as soon as it knows that its store is up to date.")

# %% name="confirm-the-leader-hidden" tags=["hidden"] points=1 title="The same holds in other terms, rounds and clusters"
import dslab

dslab.judge_generated("confirm-the-leader", may_answer, dslab.raft.practice_specifications.READS, seed=7301,
                      minutes=15)

# %% [markdown] name="reads-play-task" tags=["play"]
# ### Your leader asks first
#
# Here is the run with the old leader again, but now the servers use your function (or a ready-made one until you have
# written it). Press play. Which server answers c4 now?

# %% name="reads-play" tags=["play"] done=["answered('x' where client == 'c4')"] fold=true targets=["*Play*"]
rule = dslab.yours_or("may_answer", raft.practice.ready_may_answer)
print(f"The servers use {rule.__name__}.")

case = raft.reads_cases.TWO_TRUTHS
Lab(raft.practice.reading(rule, 3, clients=4), seed=case.seed, schedule=case.schedule, until=case.until, start=498,
    title="The leader asks first")

# %% [markdown] name="reads-play-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# n1 can't reach a majority, so it never answers. After 300 ms, c4 tries n2 and gets the correct value, 2.
#
# </details>

# %% [markdown] name="reads-summary" tags=["reflect"]
# ### In short
#
# A leader's own store can be stale for two reasons: the leader may not yet know what is committed, or it may have been
# replaced. It therefore first commits an entry from its own term, and has a majority confirm its leadership after each
# read arrives. A lease saves that round of messages, but a faulty clock can then cause a stale read.

# %% [markdown] name="reads-reading" tags=["reading"]
# ### Reading
#
# - Ongaro, "Consensus: Bridging Theory and Practice" (2014), §6.4.
# - The bug reports for [etcd](https://github.com/etcd-io/etcd/issues/7331),
#   [TiKV](https://github.com/tikv/tikv/pull/1634) and [RedisRaft](https://github.com/RedisLabs/redisraft/pull/22).

# %% [markdown] name="members-why" tags=["why"]
# <a id="members"></a><a id="From-three-servers-to-five"></a>
# ## Membership changes: from three servers to five
#
# In 2015, two students at Carnegie Mellon University were studying how a Raft cluster adds and removes servers. They
# used a method from the dissertation of Diego Ongaro, one of Raft's authors, and one of the students found a bug in it
# by hand. Ongaro announced the bug that July, together with a fix.
#
# All of Raft's rules count majorities. In this part you will see what happens when servers disagree about whom to
# count.

# %% name="members-setup"
from itertools import combinations

import dslab
from dslab import Lab, Prediction
from dslab.protocols import raft

# %% [markdown] name="members-task" tags=["predict"]
# ### Send everybody the new list
#
# Three servers can survive one crash, whereas five can survive two, so we want to add n4 and n5 while the cluster keeps
# running. The list of servers that count is called the *configuration*.
#
# The obvious approach is to put the new configuration in the log and have each server use it as soon as the entry
# arrives. In the next lab, a network partition keeps the entry from reaching n1 and n2.

# %% name="members-predict" tags=["predict"] fold=true
case = raft.membership_cases.TWO_MAJORITIES
Lab(raft.membership.cluster(5, server=raft.membership_variants.SwitchesAtOnce), seed=case.seed,
    schedule=case.schedule, until=case.until, start=125,
    predict=Prediction(**raft.workshop_questions.TWO_MAJORITIES), title="From three to five")

# %% [markdown] name="members-break-task" tags=["play"]
# ### Break it
#
# Is every change dangerous? The next cell looks for a majority of the old servers and a majority of the new ones that
# have no server in common. Adding just n4 is safe. Change `new` until the cell finds two such groups. Use only the
# names n1 to n4.

# %% name="members-break" tags=["play"]
old = ["n1", "n2", "n3"]
new = ["n1", "n2", "n3", "n4"]

def majorities(servers):
    return combinations(servers, len(servers) // 2 + 1)

apart = [(a, b) for a in majorities(old) for b in majorities(new) if not set(a) & set(b)]
for a, b in apart:
    print(f"{' '.join(a)} can decide by the old list, and {' '.join(b)} by the new one.")
if not apart:
    print("Every old majority shares a server with every new majority.")

# %% [markdown] name="members-break-answer" tags=["play"]
# <details><summary>Which changes are dangerous?</summary>
#
# Replace a server: try `["n1", "n2", "n4"]`. Now n1 and n3 form an old majority, while n2 and n4 form a new one.
#
# If you add or remove only one server, the majorities always overlap, and the method in Ongaro's dissertation relies on
# this fact. Its bug appeared when different leaders began different changes. With the fix, a leader must commit an
# entry from its own term before it begins a change, and any earlier change must also be committed.
#
# </details>
#
# ### Both majorities must agree
#
# Raft can also make any change safely in two steps:
#
# 1. The leader appends an entry containing both lists. For every decision, a server that has this entry needs a
#    majority of the old servers and a majority of the new ones. This is called *joint consensus*.
# 2. Once that entry is committed, the leader appends the new list alone. By then, an old majority knows about the
#    change, so the old servers can no longer decide on their own.
#
# Here is the same network partition again, now with joint consensus. Press play. Which side can commit entries now?

# %% name="members-joint" tags=["play"] done=["n1.commit_index >= 2"] fold=true targets=["*Play*"]
case = raft.membership_cases.TWO_MAJORITIES
Lab(raft.membership.cluster(5), seed=case.seed, schedule=case.schedule, until=case.until, start=125,
    title="Joint consensus in a network partition")

# %% [markdown] name="members-joint-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# Only n1 and n2 can. n3 has three of the five new servers on its side but only one of the three old ones, so it can't
# commit the change.
#
# </details>

# %% [markdown] name="add-two-servers-statement" tags=["exercise"]
# ### Exercise: count during a change (10 minutes)
#
# Write the rule for joint consensus. Return `True` if the servers in `agreed` are enough to elect a leader or commit an
# entry, and `False` otherwise.
#
# - `agreed` lists the servers that have granted their vote or stored the entry, as in `["n1", "n4"]`. It already
#   includes the candidate or leader.
# - `old` lists the servers before the change.
# - `new` lists the servers after it. A change can both add and remove servers. When no change is under way, the two
#   lists are equal.
#
# <details><summary>Hint</summary>
#
# Look at one list at a time. How many of its servers agree? A server that is not in a list does not count towards it.
#
# </details>

# %% name="add-two-servers-exercise" tags=["exercise"] points=5 learned="A cluster can change its servers while it runs, and no two groups can decide separately."
def may_decide(agreed, old, new):
    """Whether these servers are enough for a decision."""
    ### BEGIN SOLUTION
    return all(len(set(agreed) & set(servers)) > len(servers) // 2 for servers in (old, new))
    ### STUB raise NotImplementedError("write your answer here")
    ### END SOLUTION

# %% [markdown] name="add-two-servers-hints" tags=["hints"]
# 1. The old list is n1 to n3, and the new one is n1 to n5. Suppose n3, n4 and n5 agree: what could the others decide
#    using only the old list? Now suppose n1 and n2 agree: what could the others decide using only the new list?
# 2. A decision needs two separate majorities, one in the old list and one in the new. A majority of the two lists
#    combined is not enough. A server that is in both lists counts in both, and exactly half of a list is not a
#    majority.

# %% name="add-two-servers-mutant-one-big-list" tags=["mutant"] property="may still use the old list" catalogue="C22"
def may_decide(agreed, old, new):
    return len(agreed) > len(set(old + new)) // 2

# %% name="add-two-servers-mutant-only-counts" tags=["mutant"] property="may still use the old list" catalogue="C22"
def may_decide(agreed, old, new):
    return len(agreed) > len(old) // 2 and len(agreed) > len(new) // 2

# %% name="add-two-servers-mutant-old-alone" tags=["mutant"] property="already use the new list" catalogue="C22"
def may_decide(agreed, old, new):
    return sum(server in old for server in agreed) > len(old) // 2

# %% name="add-two-servers-mutant-removed-counts" tags=["mutant"] property="are in the new list" catalogue="C22"
def may_decide(agreed, old, new):
    return sum(server in old for server in agreed) > len(old) // 2 and len(agreed) > len(new) // 2

# %% name="add-two-servers-mutant-half" tags=["mutant"] property="two of four" catalogue="C32"
def may_decide(agreed, old, new):
    return all(sum(server in group for server in agreed) >= len(group) / 2 for group in (old, new))

# %% name="add-two-servers-check" tags=["check"] points=4 title="No two groups can decide separately"
import dslab

dslab.judge_generated("add-two-servers", may_decide, dslab.raft.practice_specifications.DECISIONS,
                      first=dslab.raft.practice_cases.DECISIONS, minutes=10,
                      right="Every group that you accept shares a server with each old and each new majority.")

# %% name="add-two-servers-hidden" tags=["hidden"] points=1 title="The same holds for other changes"
import dslab

dslab.judge_generated("add-two-servers", may_decide, dslab.raft.practice_specifications.DECISIONS, seed=7302,
                      minutes=10)

# %% [markdown] name="members-grows-task" tags=["play"]
# ### Your cluster grows
#
# These servers use your function for every election and every commit. Until you have written it, they use a ready-made
# one.
#
# Without the network partition, the change succeeds. n1 first copies its log to the new servers so that they won't
# delay later commits.
#
# 1. Press play and watch the logs until c1 gets its reply. The change adds two entries, "old + new" and "new".
# 2. Click any server and choose *Crash*. Do the same with a second server.
# 3. Press *Request* and *Send* to write x=1. The remaining three servers can still commit it.

# %% name="members-grows" tags=["play"] done=["answered('members=n1 n2 n3 n4 n5')", "did('crash') and count(status == 'up') == 3", "count(status == 'up') == 3 then answered(where key != 'members' and value != none)"] fold=true targets=["*Play*", "", "*Request*"]
rule = dslab.yours_or("may_decide", raft.practice.ready_may_decide)
print(f"The servers use {rule.__name__}.")

case = raft.membership_cases.GROWS
only_the_change = [action for action in case.schedule if action.get("command") != "x=1"]
Lab(raft.practice.changing(rule, 5), seed=case.seed, schedule=only_the_change, until=3_000, start=195,
    tab="Log", request="x=1", title="Three servers become five")

# %% [markdown] name="members-summary" tags=["reflect"]
# ### In short
#
# Servers learn of a new configuration at different times, so an old majority and a new one could each decide on their
# own. The two always overlap if only one server is added or removed at a time, but they need not if a server is
# replaced. Joint consensus makes any change safe, because it passes through a configuration in which every decision
# needs both majorities.

# %% [markdown] name="members-reading" tags=["reading"]
# ### Reading
#
# - Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014), extended version, §6.
# - Ongaro, [bug in single-server membership changes](https://groups.google.com/g/raft-dev/c/t4xj6dJTP6E) (2015). Joint
#   consensus does not have this bug.

# %% [markdown] name="snapshots-why" tags=["why"]
# <a id="snapshots"></a><a id="A-log-that-was-cut"></a>
# ## Snapshots: compacting the log
#
# A service that receives a thousand writes a second adds 86 million entries to its log every day. Sooner or later the
# disk fills up, and every restart takes longer because the server reapplies its whole log. Yet most old entries only
# set values that were overwritten long ago.
#
# In this part you will see how a server safely deletes old entries, and how a server that has been away rejoins the
# cluster.

# %% name="snapshots-setup"
import dslab
from dslab import Lab, Prediction
from dslab.protocols import raft
from dslab.protocols.raft import workshop_questions

# %% [markdown] name="snapshots-task" tags=["predict"]
# ### Save the result, delete the entries
#
# After applying four entries, a server can save its store with the note "this includes everything up to index 4". Such
# a copy is called a *snapshot*. The server then deletes those entries, so that its log begins at index 5.
#
# The servers in the next lab do this in two disk writes: first the snapshot, then the shortened log. After a restart,
# they consult the snapshot to find out where their log begins.

# %% name="snapshots-play" tags=["predict"] fold=true
case = raft.snapshots_cases.BETWEEN_TWO_WRITES
Lab(raft.snapshots.cluster(3, server=raft.snapshots_variants.TrimsAfterwards, clients=5, snapshot_after=4),
    seed=case.seed, schedule=case.schedule, until=case.until, start=165,
    predict=Prediction(**workshop_questions.TWO_WRITES), tab="Log", title="Between two writes")

# %% [markdown] name="snapshots-break-task" tags=["play"]
# n1's entry 5 now differs from entry 5 on the other servers. Its log also looks longer, and n1 even wins the next
# election. Because a crash can occur between any two writes, a server must either save the snapshot and the log in one
# step or store the log's first index with the log.
#
# ### Break it
#
# The next servers save both in one step. Their snapshot contains the `store` and the deduplication table, `sessions`,
# which records each client's last request and its result so that a retried request does not run twice.
#
# In this run, the reply to c1's x=1 is lost, and c2 then writes x=2. Later, n2 restarts from its snapshot and becomes
# the [leader](#lab-leader), and c1 retries.
#
# 1. Press play. What is x on n2 when c1 gets its reply?
# 2. Remove `"sessions"` from the list, run the cell again and press play. What is x on n2 and on n3 at the end?

# %% name="snapshots-break" tags=["play"] done=["answered('x=1') and n2.store.x == '2'", "n2.last_applied >= 5 and n3.last_applied >= 5 and n2.store.x != n3.store.x"] targets=["*Play*", ""]
in_the_snapshot = ["store", "sessions"]

case = raft.snapshots_cases.ASKED_TWICE
Lab(raft.snapshots.cluster(3, clients=4, captures=tuple(in_the_snapshot)), schedule=case.schedule, until=700,
    start=240, beside="store", tab="Log", title="What a snapshot must hold")

# %% [markdown] name="snapshots-break-answer" tags=["play"]
# <details><summary>Answers</summary>
#
# 1. x is still 2, because n2 recognises the retry and only returns the saved result.
# 2. x is 1 on n2 but 2 on n3. Having forgotten that it ran c1's request, n2 runs it again, whereas n3 skips it. A
#    snapshot must contain everything that the deleted entries changed.
#
# </details>

# %% [markdown] name="returns-task" tags=["play"]
# ### A follower that was cut off
#
# A server that has been away causes two problems when it returns. If it was cut off, it has been starting one election
# after another, so its [term](#lab-term) is high, and that term makes the leader step down.
#
# Many systems therefore have a server ask first: "Would you vote for me?" A server refuses if it has recently heard
# from a leader or if its own log is more up to date (as in R5). The server that is asking increments its term only if a
# majority says yes. This question is called a *pre-vote*.
#
# 1. Press play and watch the leader, n1, after the network heals. Which server wins the next election?
# 2. Set `ask_first` to `True`, run the cell again and press play. Which term is n3 in when it has caught up?

# %% name="returns-play" tags=["play"] done=["any(role == 'leader' and term > 1)", "n3.term == 1 and n3.commit_index >= 1"] targets=["*Play*", ""]
ask_first = False

case = raft.prevote_cases.RETURNS
Lab(raft.prevote.cluster(3) if ask_first else raft.cluster(3), seed=case.seed, schedule=case.schedule,
    until=case.until, start=1_058, title="n3 comes back")

# %% [markdown] name="returns-answer" tags=["play"]
# <details><summary>What changes?</summary>
#
# Without pre-votes, n1 sees the newer term and steps down (R1). But n3 can't win, because the others reject a candidate
# whose log lacks x=1 (R5), so the cluster has no leader until n2 wins term 6.
#
# With pre-votes, n3 gets no answers while it is cut off, and so stays in term 1. It returns as a follower, and n1
# remains leader.
#
# </details>

# %% [markdown] name="snapshots-behind-task" tags=["play"]
# ### A follower that needs deleted entries
#
# The second problem is that the leader may have deleted the entries that a follower missed. In that case, the leader
# sends its snapshot instead, followed by the rest of its log. Like any message, a snapshot can be delayed or
# duplicated.

# %% [markdown] name="cut-the-log-statement" tags=["exercise"]
# ### Exercise: receive a snapshot (20 minutes)
#
# Complete the method that a follower runs when it receives a snapshot. Afterwards, its snapshot and its log must fit
# together. The follower must not lose a later entry that the leader also has, because the leader may have counted that
# copy. However, if the follower's log disagrees with the snapshot, no entry of that log may be kept. A snapshot can
# also arrive late, when the follower has already applied everything in it. It must then not roll back the store or
# `self.commit_index` at all.
#
# - `m.last_index` and `m.last_term` describe the last entry included in the snapshot, and `m.state` is the snapshot's
#   content.
# - `self.snapshot` is the follower's own snapshot, a dictionary with the keys `"index"`, `"term"` and `"state"`.
# - `self.log` lists the entries after that snapshot. Both are saved in one step when your method returns.
# - `self.term_at(index)` is an entry's term, or 0 if it is unknown, and `self.after(index)` lists the entries after an
#   index. Both take indexes into the whole log. They rely on `self.snapshot` and work only from its index onwards.
# - `self.commit_index` is the index up to which the follower knows its log is committed.
# - `self.load()` sets the store and `self.commit_index` from `self.snapshot`.
#
# The lines provided check the term and send the reply.
#
# <details><summary>Hint</summary>
#
# First ask whether the snapshot contains anything new. If it does, compare its last entry with your entry at that
# index. Decide which entries to keep before you replace `self.snapshot`.
#
# </details>

# %% name="cut-the-log-exercise" tags=["exercise"] points=5 learned="A follower can catch up from a snapshot, and a late snapshot does it no harm."
class Installing(raft.practice.Follower):
    def on_install_snapshot(self, sender, m):
        if not self.follow(sender, m):
            return
        ### BEGIN SOLUTION
        if m.last_index > self.commit_index:
            same_history = self.term_at(m.last_index) == m.last_term
            self.log = self.after(m.last_index) if same_history else []
            self.snapshot = {"index": m.last_index, "term": m.last_term, "state": m.state}
            self.load()
        ### STUB raise NotImplementedError("write your answer here")
        ### END SOLUTION
        self.send(sender, raft.Appended(self.term, True, m.last_index))

# %% [markdown] name="cut-the-log-hints" tags=["hints"]
# 1. A follower has six entries, two of them committed, when a snapshot up to index 4 arrives. Draw its log afterwards,
#    once assuming that its entry 4 has the snapshot's term and once assuming that it doesn't. Then let a delayed
#    snapshot up to index 1 arrive. What would loading it do to the store?
# 2. A snapshot that ends within what you have already committed changes nothing, but the provided reply must still be
#    sent. Otherwise, equal terms at its last index show that the logs agree up to that point, so only the later entries
#    are kept. If the terms differ or there is no such entry, nothing is kept. Store the new snapshot after truncating
#    the log, and then load it.

# %% name="cut-the-log-mutant-takes-all" tags=["mutant"] property="Then the slow one arrives" catalogue="C12"
class Installing(raft.snapshots.Server):
    def on_install_snapshot(self, sender, m):
        self.adopt(m.term)
        if m.term < self.term:
            return self.send(sender, raft.Appended(self.term, False, 0))
        self.role, self.leader, self.votes = "follower", sender, {}
        self.reset_election_timer()
        self.snapshot = {"index": m.last_index, "term": m.last_term, "state": m.state}
        self.log = []                             # also when this server was further already
        self.load()
        self.send(sender, raft.Appended(self.term, True, m.last_index))

# %% name="cut-the-log-mutant-empties-the-log" tags=["mutant"] property="its replies are slow" catalogue="C12"
class Installing(raft.practice.Follower):
    def on_install_snapshot(self, sender, m):
        if not self.follow(sender, m):
            return
        if m.last_index > self.commit_index:
            self.snapshot = {"index": m.last_index, "term": m.last_term, "state": m.state}
            self.log = []
            self.load()
        self.send(sender, raft.Appended(self.term, True, m.last_index))

# %% name="cut-the-log-mutant-keeps-any-rest" tags=["mutant"] property="The log continues the snapshot"
class Installing(raft.practice.Follower):
    def on_install_snapshot(self, sender, m):
        if not self.follow(sender, m):
            return
        if m.last_index > self.commit_index:
            self.log = self.after(m.last_index)
            self.snapshot = {"index": m.last_index, "term": m.last_term, "state": m.state}
            self.load()
        self.send(sender, raft.Appended(self.term, True, m.last_index))

# %% name="cut-the-log-mutant-does-not-cut" tags=["mutant"] property="The log continues the snapshot" catalogue="C21"
class Installing(raft.practice.Follower):
    def on_install_snapshot(self, sender, m):
        if not self.follow(sender, m):
            return
        if m.last_index > self.commit_index:
            self.snapshot = {"index": m.last_index, "term": m.last_term, "state": m.state}
            self.load()
        self.send(sender, raft.Appended(self.term, True, m.last_index))

# %% name="cut-the-log-mutant-does-not-load" tags=["mutant"] property="The store includes the snapshot"
class Installing(raft.practice.Follower):
    def on_install_snapshot(self, sender, m):
        if not self.follow(sender, m):
            return
        if m.last_index > self.commit_index:
            self.log = self.after(m.last_index) if self.term_at(m.last_index) == m.last_term else []
            self.snapshot = {"index": m.last_index, "term": m.last_term, "state": m.state}
        self.send(sender, raft.Appended(self.term, True, m.last_index))

# %% name="cut-the-log-mutant-longer-log-wins" tags=["mutant"] property="stores five entries of term 1" catalogue="C7"
class Installing(raft.practice.Follower):
    def on_install_snapshot(self, sender, m):
        if not self.follow(sender, m):
            return
        if m.last_index > self.snapshot["index"] + len(self.log):
            self.snapshot = {"index": m.last_index, "term": m.last_term, "state": m.state}
            self.log = []
            self.load()
        self.send(sender, raft.Appended(self.term, True, m.last_index))

# %% name="cut-the-log-mutant-goes-back" tags=["mutant"] property="its own snapshot up to index 8" catalogue="C12"
class Installing(raft.practice.Follower):
    def on_install_snapshot(self, sender, m):
        if not self.follow(sender, m):
            return
        self.log = self.after(m.last_index) if self.term_at(m.last_index) == m.last_term else []
        self.snapshot = {"index": m.last_index, "term": m.last_term, "state": m.state}
        self.load()
        self.send(sender, raft.Appended(self.term, True, m.last_index))

# %% name="cut-the-log-mutant-compares-last-entry" tags=["mutant"] property="Which of your entries"
class Installing(raft.practice.Follower):
    def on_install_snapshot(self, sender, m):
        if not self.follow(sender, m):
            return
        if m.last_index > self.commit_index:
            self.log = self.after(m.last_index) if self.log and self.log[-1].term == m.last_term else []
            self.snapshot = {"index": m.last_index, "term": m.last_term, "state": m.state}
            self.load()
        self.send(sender, raft.Appended(self.term, True, m.last_index))

# %% name="cut-the-log-check" tags=["check"] points=4 title="A follower catches up and loses nothing"
import dslab

dslab.verify("cut-the-log", Installing, dslab.raft.practice.installing, like=dslab.raft.practice.installed,
             cases=dslab.raft.practice_cases.SNAPSHOTS, minutes=20)

# %% name="cut-the-log-hidden" tags=["hidden"] points=1 title="The same holds for other servers and snapshots"
import dslab

@dslab.protocols.returned.specified_by(dslab.raft.snapshots_specification.SPECIFICATION)
def dslab_installing(*given, **options):
    return dslab.raft.practice.installing(*given, **options, snapshot_after=2)

dslab.verify("cut-the-log", Installing, dslab_installing,
             like=lambda *given, **options: dslab.raft.practice.installed(*given, **options, snapshot_after=2),
             cases=dslab.raft.cases.rotated(dslab.raft.practice_cases.SNAPSHOTS, 1, 21), minutes=20)

# %% [markdown] name="snapshots-own-task" tags=["play"]
# ### Your follower catches up
#
# These servers run your class, or a ready-made one until you have written it. n3 has missed four entries. Press play
# and watch n3 install a snapshot and store y=1. Then a delayed copy of the snapshot arrives. Does n3 still have y=1?

# %% name="snapshots-behind" tags=["play"] done=["answered('y=1') then delivered('InstallSnapshot', 'n1', 'n3')"] fold=true targets=["*Play*"]
follower = dslab.yours_or("Installing", raft.practice.Installed)
print("The servers use", "a ready class." if follower is raft.practice.Installed else "your class.")

case = raft.practice_cases.LATE_SNAPSHOT
Lab(raft.practice.installing(follower, 3, clients=4), schedule=case.schedule, until=case.until, start=225,
    beside="store", tab="Log", title="A snapshot for n3")

# %% [markdown] name="snapshots-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# Yes, n3 must keep y=1. Because n2 is down, n1 counted n3's copy when it committed y=1. Without that copy, n2 and n3
# could later elect a leader that lacks y=1.
#
# </details>

# %% [markdown] name="snapshots-summary" tags=["reflect"]
# ### In short
#
# A snapshot replaces the beginning of the log, so it must contain everything that those entries changed, and it must
# still fit the log after a crash. A follower that needs deleted entries gets the leader's snapshot instead, but a late
# snapshot must never undo what the follower has applied since. Pre-votes keep a server that was cut off from raising
# its term and deposing the leader when it returns.

# %% [markdown] name="snapshots-reading" tags=["reading"]
# ### Reading
#
# - Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014), extended version, §7.
# - Ongaro, "Consensus: Bridging Theory and Practice" (2014), §9.6, on pre-votes.
