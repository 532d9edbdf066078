# %% [markdown] name="commit-why" tags=["why"]
# ## Raft's log replication: which changes are safe?
#
# You pay your rent online, and the bank says "done". A second later, one of its servers crashes, and another one takes
# over. You expect that your payment is still there. So the bank may say "done" only when no later leader can remove it.
#
# In this part you will write the rule that finds this moment. Then you will kill a real leader that uses it.

# %% name="commit-setup"
import dslab
from dslab import Lab, Prediction, show_note
from dslab.lessons.raft import own_raft
from dslab.protocols import raft

def majority(n):
    """The smallest number that is more than half of n."""
    return n // 2 + 1

# %% [markdown] name="raft-explain-append" tags=["explain"]
# ### How the leader counts copies
#
# The leader sends new entries in an `AppendEntries` message, with the index and term of the entry before them. If a
# follower lacks this earlier entry, it refuses, and the leader tries again from a lower index. This is the
# *consistency check*.
#
# Otherwise the follower stores the new entries and acknowledges them. One of its own entries may *conflict* with a new
# one: it has the same index but another term. Then the follower first deletes that entry and all that follow it.
#
# ![](append.svg)
#
# So the leader knows how far each follower's log matches its own. A group of servers that is large enough to decide is
# called a *quorum*. In Raft, every majority is a [quorum](#lab-quorum).

# %% [markdown] name="commit-predict-task" tags=["predict"]
# ### An entry from an older term
#
# When the next lab opens, five servers have been through three terms:
#
# 1. In term 1, the leader n1 stored `x=1` and copied it only to n2. Then it crashed.
# 2. In term 2, n5 was elected by n3 and n4. It stored `y=2` at the same index, and crashed before sending it.
# 3. In term 3, n1 is back and leads again. It has just copied `x=1` to n3.
#
# ![](terms.svg)
#
# Remember the election restriction: a voter first compares the terms of the last entries. Answer the question, and then
# press play.

# %% name="raft-predict-commit" tags=["predict"]
case = raft.cases.FIGURE_8
Lab(raft.cluster(5, clients=2), schedule=case.schedule, until=case.until, start=325,
    predict=Prediction(**raft.questions.OLD_ENTRY), title="Three copies of five")

# %% [markdown] name="commit-break-task" tags=["play"]
# <details><summary>Answer</summary>
#
# `x=1` was replaced, but no client had been told that it was done.
#
# </details>
#
# ### Break it
#
# In the next cluster, leaders commit every entry that a majority has stored. The client c1 has just been told that
# `x=1` is done, and n5 has restarted.
#
# First press play, and see that `x=1` survives. Then press *Start over*, click one server, and choose *Crash*. Try each
# server. Does it matter which one crashes?

# %% name="commit-break" tags=["play"] done=["time > 352 then wait 600 then not had('crash' where at >= 352)", "did('crash' where at >= 352) then violated()"]
Lab(raft.cluster(5, server=raft.variants.CommitsAnyTerm, clients=2), schedule=own_raft.N5_RETURNS, start=352,
    title="A leader that only counts")

# %% [markdown] name="commit-break-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# Crash n1. If n1 keeps running, it soon replaces `y=2` on n5. But if it crashes first, n5 wins the election and
# replaces `x=1` with `y=2`. The property *Leader Completeness* is broken.
#
# </details>

# %% [markdown] name="commit-explain-rule" tags=["explain"]
# ### The rule for committing
#
# Every later leader must hold a committed entry. This property is called *Leader Completeness*, and it was broken when
# n5 was elected.
#
# Suppose n1 had also copied an entry of term 3 to n2 and n3. Then n1, n2 and n3 would refuse to vote for n5, whose log
# ends with term 2. Both entries would be safe.
#
# ![](own-term.svg)
#
# So a leader counts copies only for entries of its own term. When a quorum has such an entry, this entry is
# [committed](#lab-committed), and so are all entries before it. The next `AppendEntries` tells the followers. They
# commit only as far as this message shows that their logs match the leader's.

# %% [markdown] name="raft-commit-statement" tags=["exercise"]
# ### Exercise: find what is committed (20 minutes)
#
# Return the highest index that the leader `server` can commit now. If there is nothing new, return
# `server.commit_index`. This *commit index* says how far the log is already committed.
#
# - `server.term` is the leader's term, and `server.quorum` is the size of a quorum.
# - `server.last_index` is the index of its last entry, and `server.term_at(index)` is an entry's term.
# - `server.match_index` says up to which index each follower has acknowledged the log, as in `{"n2": 4, "n3": 1}`.
#   The leader itself is not in this dictionary.
# - `server.next_index` says which entry each follower will be sent next. The leader does not wait for replies before it
#   sends more.

# %% name="raft-commit-exercise" tags=["exercise"] points=10 learned="No later leader can remove an entry that your rule commits."
def new_commit_index(server):
    """The highest index that the leader can commit now."""
    ### BEGIN SOLUTION
    for index in range(server.last_index, server.commit_index, -1):
        copies = 1 + sum(match >= index for match in server.match_index.values())
        if copies >= server.quorum and server.term_at(index) == server.term:
            return index
    return server.commit_index
    ### STUB # 1. Up to which index does a quorum have the log?
    ### STUB # 2. May the leader count copies of that entry?
    ### STUB raise NotImplementedError("write your answer here")
    ### END SOLUTION

# %% [markdown] name="raft-commit-hints" tags=["hints"]
# 1. Five servers have a leader in term 3, whose log has entries of the terms 1, 2, 3 and 3. Its followers have
#    acknowledged up to the indexes 4, 3, 2 and 0. For each index, write down how many servers have the entry, and its
#    term. What changes if the second follower has acknowledged only up to 2?
# 2. Go backwards through the entries that are not committed yet, starting with the last. For each, count the leader and
#    every follower that has acknowledged this index or a higher one. Stop at the first entry that has a quorum and is
#    also from the leader's current term. If there is none, the commit index stays as it is.

# %% name="raft-commit-mutant-any-term" tags=["mutant"] property="Leader Completeness" catalogue="C14"
def new_commit_index(server):
    for index in range(server.last_index, server.commit_index, -1):
        if 1 + sum(match >= index for match in server.match_index.values()) >= server.quorum:
            return index
    return server.commit_index

# %% name="raft-commit-mutant-half" tags=["mutant"] property="Leader Completeness" catalogue="C32"
def new_commit_index(server):
    servers = len(server.peers) + 1
    for index in range(server.last_index, server.commit_index, -1):
        copies = 1 + sum(match >= index for match in server.match_index.values())
        if copies >= servers // 2 and server.term_at(index) == server.term:
            return index
    return server.commit_index

# %% name="raft-commit-mutant-next-index" tags=["mutant"] property="Leader Completeness" catalogue="C17"
def new_commit_index(server):
    for index in range(server.last_index, server.commit_index, -1):
        copies = 1 + sum(following > index for following in server.next_index.values())
        if copies >= server.quorum and server.term_at(index) == server.term:
            return index
    return server.commit_index

# %% name="raft-commit-mutant-everybody" tags=["mutant"] property="What is safe is committed" catalogue="C35"
def new_commit_index(server):
    lowest = min(server.match_index.values())
    return max(server.commit_index, lowest if server.term_at(lowest) == server.term else 0)

# %% name="raft-commit-mutant-all-but-one" tags=["mutant"] property="What is safe is committed" catalogue="C35"
def new_commit_index(server):
    index = sorted(server.match_index.values())[1]
    return max(server.commit_index, index if server.term_at(index) == server.term else 0)

# %% name="raft-commit-mutant-four-copies-any-term" tags=["mutant"] property="Leader Completeness" catalogue="C14"
def new_commit_index(server):
    held = sorted([server.last_index, *server.match_index.values()], reverse=True)
    index = held[server.quorum - 1]
    enough = server.term_at(index) == server.term or len(held) == 5 and held[3] >= index
    return max(server.commit_index, index if enough else 0)

# %% name="raft-commit-mutant-forgets-itself" tags=["mutant"] property="What is safe is committed" catalogue="C32"
def new_commit_index(server):
    for index in range(server.last_index, server.commit_index, -1):
        copies = sum(match >= index for match in server.match_index.values())
        if copies >= server.quorum and server.term_at(index) == server.term:
            return index
    return server.commit_index

# %% name="raft-commit-mutant-next-only" tags=["mutant"] property="What is safe is committed" catalogue="C14"
def new_commit_index(server):
    index = server.commit_index + 1
    copies = 1 + sum(match >= index for match in server.match_index.values())
    safe = copies >= server.quorum and server.term_at(index) == server.term
    return index if safe else server.commit_index

# %% name="raft-commit-mutant-last-is-mine" tags=["mutant"] property="Leader Completeness" catalogue="C14"
def new_commit_index(server):
    if server.term_at(server.last_index) != server.term:
        return server.commit_index
    held = sorted([server.last_index, *server.match_index.values()], reverse=True)
    return max(server.commit_index, held[server.quorum - 1])

# %% name="raft-commit-mutant-any-is-mine" tags=["mutant"] property="Leader Completeness" catalogue="C14"
def new_commit_index(server):
    held = sorted([server.last_index, *server.match_index.values()], reverse=True)
    mine = any(server.term_at(index) == server.term for index in range(1, server.last_index + 1))
    return max(server.commit_index, held[server.quorum - 1] if mine else 0)

# %% name="raft-commit-mutant-never" tags=["mutant"] property="What is safe is committed" catalogue="C14"
def new_commit_index(server):
    return server.commit_index

# %% name="raft-commit-mutant-lowest-first" tags=["mutant"] property="What is safe is committed" catalogue="C14"
def new_commit_index(server):
    for index in range(server.commit_index + 1, server.last_index + 1):
        copies = 1 + sum(m >= index for m in server.match_index.values())
        if copies >= server.quorum and server.term_at(index) == server.term:
            return index
    return server.commit_index

# %% name="raft-commit-mutant-exactly" tags=["mutant"] property="What is safe is committed" catalogue="C35"
def new_commit_index(server):
    for index in range(server.last_index, server.commit_index, -1):
        copies = 1 + sum(m == index for m in server.match_index.values())
        if copies >= server.quorum and server.term_at(index) == server.term:
            return index
    return server.commit_index

# %% name="raft-commit-mutant-all-or-nothing" tags=["mutant"] property="What is safe is committed" catalogue="C35"
def new_commit_index(server):
    copies = 1 + sum(m >= server.last_index for m in server.match_index.values())
    if copies >= server.quorum and server.term_at(server.last_index) == server.term:
        return server.last_index
    return server.commit_index

# %% name="raft-commit-mutant-from-nothing" tags=["mutant"] property="the log is committed already" catalogue="C14"
def new_commit_index(server):
    for index in range(server.last_index, 0, -1):
        copies = 1 + sum(m >= index for m in server.match_index.values())
        if copies >= server.quorum and server.term_at(index) == server.term:
            return index
    return 0

# %% name="raft-commit-check" tags=["check"] points=6 title="Commits all that it may, and nothing else"
import builtins
import dslab

dslab.verify("raft-commit", new_commit_index, dslab.raft.variants.committing, like=dslab.raft.variants.pipelining,
             cases=dslab.raft.cases.COMMIT, seeds=builtins.range(1, 31), minutes=20)

# %% name="raft-commit-hidden" tags=["hidden"] points=4 title="Does so in runs that you have not seen"
import builtins
import dslab

dslab.verify("raft-commit", new_commit_index, dslab.raft.variants.committing, like=dslab.raft.variants.pipelining,
             cases=dslab.raft.cases.rotated(dslab.raft.cases.COMMIT, 1, 21), seeds=builtins.range(501, 541), minutes=20)

# %% [markdown] name="commit-kill-task" tags=["play"]
# ### Kill a real leader
#
# The next cell starts five real processes, which talk over TCP and keep their logs
# in files. They use your `new_commit_index` and your `grant_vote` from part 2.3. If you have not written and run
# one of these functions, the servers use a ready-made version.
#
# A client writes `x=1`. Then the leader's process is killed without warning, and the client reads `x`. Run the cell.
# Then increase `kills` until the client gets no answer.

# %% name="commit-kill" tags=["play"]
kills = 1

vote = dslab.yours_or("grant_vote", own_raft.ready_vote)
commit = dslab.yours_or("new_commit_index", own_raft.ready_commit)
print(f"The servers use {vote.__name__} and {commit.__name__}.")

system = own_raft.cluster(vote, commit)
run = own_raft.kill_the_leader(system, kills)
print(run.story)
show_note(run.note)

# %% [markdown] name="commit-kill-answer" tags=["play"]
# <details><summary>How many kills does the cluster survive?</summary>
#
# It survives two. After the third, only two servers remain, and they are not a quorum. They give no answer, but they
# never give a wrong one.
#
# </details>
#
# The run was recorded. Press play, and find the election after the first kill.

# %% name="commit-recorded" tags=["play", "skip-every-run-differs"]
Lab.recorded(run.trace, system=system, title="Your Raft in five processes")

# %% [markdown] name="commit-explain-order" tags=["explain"]
# With your two rules, all servers receive the same committed commands in the same order. This is called *total order
# broadcast*. It is exactly as hard as consensus, because each can be built from the other. To build a log, broadcast
# commands reliably, and let each instance of consensus decide a set of undelivered ones. Deliver instance after
# instance, and sort each set by a fixed rule. To reach consensus, append every proposal to the log, and decide on the
# first.

# %% [markdown] name="commit-summary" tags=["reflect"]
# ### In short
#
# A Raft leader commits an entry of its own term once a quorum has acknowledged it, and with it all earlier entries. It
# never counts copies of an older entry. With the election restriction, this gives Leader Completeness: the leader of
# every later term holds every committed entry. This needs no clocks, but servers must keep their disks and follow the
# rules.

# %% [markdown] name="commit-notes" tags=["notes"]
# ### Notes: why a committed entry is never lost

# %% [markdown] name="commit-notes-model" tags=["notes"]
# #### System model
#
# - **M1.** There is a fixed set of $n \ge 2$ servers. They may crash and restart (crash-recovery), but follow the
#   rules.
# - **M2.** Durable state is in stable storage, so it survives a crash. All other state is reset.
# - **M3.** The system is asynchronous. Messages may be delayed without bound, lost, duplicated or reordered, but not
#   changed or invented.
#
# #### Definitions
#
# - A *quorum* is a set of servers that is large enough to decide. In Raft it has more than $n/2$ members.
# - Two entries *conflict* if they have the same index but different terms.
# - The *consistency check* passes if the follower's log has the index and term that precede the entries sent.
# - An *acknowledgement* of an entry says that the follower's log equals the leader's up to that entry.
# - An entry is *directly committed* when the leader counts acknowledgements for it from a quorum, itself included.
# - An entry is *committed* in term $T$ if the leader of $T$ directly commits it, or an entry after it in its log.
# - A log is *at least as up to date* as another if its last term is higher. With equal last terms, it must be at least
#   as long.
# - The *commit index* is the highest index known to be committed.
# - *Total order broadcast* is reliable broadcast with the same order of delivery at all correct servers.

# %% [markdown] name="commit-notes-properties" tags=["notes"]
# #### Raft's five safety properties
#
# - *Election Safety*: each term has at most one leader.
# - *Leader Append-Only*: a leader adds entries to the end of its log, and changes nothing else in it.
# - *Log Matching*: two logs that have the same term at some index are equal up to that index.
# - *Leader Completeness*: if an entry is committed in some term, the leader of every later term holds it.
# - *State Machine Safety*: no two servers apply different entries at the same index.

# %% [markdown] name="commit-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/raft/protocol.py"]
# #### Algorithm: Raft
#
# **State.** Durable are `term` (0), `voted_for` (nobody) and `log` (empty). Indexes start at 1, and index 0 has term 0.
# Volatile are `role` (follower), `votes` (empty), `commit_index` and `last_applied` (0), and a leader's `next_index`
# and `match_index` for each follower. Only leaders run the periodic *heartbeat* timer, to show that they are alive. All
# others run the longer, random election timer. A server that stops leading starts this timer. Only a rule that says so
# restarts it.
#
# **Messages.** All carry their sender's `term`. `Vote(granted)` answers `RequestVote(last index, last term)`.
# `Appended(success, k)` answers `AppendEntries(p, t, entries, c)`. An event's rules run in order, atomically. Messages
# leave after durable changes are written. Other events change nothing.
#
# **Any of these messages arrives.**
#
# - **R1.** If its term is higher, adopt it, clear `voted_for`, and become a follower.
# - **R2.** If its term is lower, only answer a request with `Vote(no)` or `Appended(no, 0)`, and stop.
#
# **The election timer ends.**
#
# - **R3.** Add 1 to `term`, and become a candidate. Set `voted_for` and `votes` to yourself alone. Restart the timer,
#   and send `RequestVote` to all others.
#
# **`RequestVote` arrives.**
#
# - **R4.** If `voted_for` names somebody other than the sender, reply no and stop.
# - **R5.** If your log's last term is higher than the sender's, or equal with a longer log, reply no and stop.
# - **R6.** Set `voted_for` to the sender, restart the election timer, and reply yes.
#
# **A candidate receives `Vote(yes)`.**
#
# - **R7.** Add the sender to the set `votes`. Stop unless it holds a majority. Become leader, with every `next_index`
#   just beyond your log, and every `match_index` 0. Run R8.
#
# **The heartbeat timer ends.**
#
# - **R8.** Send each follower `AppendEntries`. Here p is its `next_index` − 1, t is your log's term at p, and c is
#   `commit_index`. Include the entries after p. Any prefix of them is safe too.
#
# **A leader receives a command.**
#
# - **R9.** Append it with `term`, and run R8.
#
# **`AppendEntries` arrives.**
#
# - **R10.** Become a follower, keeping your vote. Restart the election timer.
# - **R11.** Unless your log has term t at p, reply `Appended(no, min(p − 1, last index))` and stop.
# - **R12.** The entries belong after p. If any of yours conflicts with them, delete the first such entry and all that
#   follow.
# - **R13.** Append the entries that you lack. Delete nothing else.
# - **R14.** Let k be p plus the number of entries received. Raise `commit_index` to min(c, k), if that is higher. Reply
#   `Appended(yes, k)`.
#
# **A leader receives a follower's `Appended`.**
#
# - **R15.** On no, if its `next_index` exceeds `match_index` + 1, set it to max(k, `match_index`) + 1, and run R8 for
#   this follower.
# - **R16.** On yes with k above `match_index`, set `match_index` to k and `next_index` to k + 1.
# - **R17.** Raise `commit_index` to the highest index, if any, whose entry has your current term and is held by a
#   majority. Count yourself, and each follower whose `match_index` is at least that index.
#
# **While `last_applied` is below `commit_index`.**
#
# - **R18.** Add 1 to `last_applied`, and apply that entry. A leader answers its client.
#
# **Departures.** Unlike in Figure 2 of the extended paper, replies have names. `Appended` carries k, so R15 can go back
# by several entries. Heartbeats carry missing entries too. R14 spells out that the commit index never falls, and what
# counts if no entry is new. Part 2.3 has the rules for redirecting clients and recognising retries.

# %% [markdown] name="commit-notes-lemmas" tags=["notes"]
# #### Two lemmas
#
# A server's term never decreases: only R1 and R3 change it, and a crash keeps it (M2).
#
# **Lemma 2.4.1 (Election Safety).** Each term has at most one leader.
#
# **Proof.** Two leaders of one term would each have a majority of its votes (R2, R7, M3), and so share a voter (M1).
# But R1 and R3 change `voted_for` only with a new term, and R6 never replaces another name (R4). A crash keeps the vote
# (M2). ∎
#
# ![](votes.svg)
#
# **Lemma 2.4.2 (Log Matching).** Suppose that a log holds an entry of term $t$. Up to that entry, it equals the log
# that the leader of $t$ had just after appending it. So two logs with the same term at some index are equal up to that
# index. Also, the terms along a log never decrease.
#
# We first use this lemma, and then prove it in steps 10 to 15, which do not depend on the theorem.

# %% [markdown] name="commit-notes-theorem" tags=["notes"]
# #### The theorem
#
# **Theorem 2.4.1 (Leader Completeness).** If an entry is committed in term $T$, the leader of every term $U > T$ holds
# it.
#
# The idea is to look at the first leader that lacks the entry. One of its voters has the entry, and would have refused.
#
# **Proof.**
#
# 1. It is enough to consider a directly committed entry $e$, which has term $T$ (R17). A log that holds $e$ also holds
#    the entries before it (Lemma 2.4.2).
# 2. Suppose that some later leader lacks $e$. Let $U > T$ be the lowest term with such a leader, and call that leader
#    $c$. Only followers delete entries (R10, R12), so $c$ lacked $e$ as a candidate.
# 3. A quorum acknowledged $e$ (R16, R17), and a quorum elected $c$ (R7). Some server $v$ belongs to both (M1).
# 4. $v$ acknowledged $e$ in term $T$ and voted in term $U$ (R2). Its term never decreases (R1, R3, M2), so it voted
#    later.
# 5. $v$ still held $e$ when it voted. In between, it accepted entries only from leaders of the terms $T$ to $U - 1$
#    (R1, R2). They all hold $e$ (step 2), so nothing up to $e$ conflicted (Lemma 2.4.2). Only R12 removes entries (R13,
#    M2).
# 6. Let $t$ be the last term in the log of $c$, so $t < U$ (R3, step 15). Since $e$ has term $T$, the last term of $v$
#    is at least $T$ (Lemma 2.4.2). But $v$ voted for $c$, so $t \ge T$ (R5).
# 7. If $t = T$, both logs end in term $T$, so both are prefixes of that leader's log (Lemma 2.4.2). The log of $c$ is
#    at least as long (R5), so it holds $e$.
# 8. If $t > T$, the leader of $t$ held $e$ when it was elected, because $U$ is the lowest exception. It appended the
#    last entry of $c$ after $e$, so $c$ holds $e$ (Lemma 2.4.2).
# 9. Both cases contradict step 2. ∎
#
# ![](completeness.svg)

# %% [markdown] name="commit-notes-matching" tags=["notes"]
# #### Why logs match
#
# The idea is that an index and a term name one entry, together with all before it. The consistency check passes this on
# from log to log.
#
# **Proof of Lemma 2.4.2.**
#
# 10. Term $t$ has at most one leader (Lemma 2.4.1). Once it crashes or becomes a follower, it can lead only a higher
#     term (R3, R7, M2). Until then, only R9 changes its log (R10), which gives Leader Append-Only. So it creates at
#     most one entry at index $i$. Call its log at that moment $L(i, t)$.
# 11. We show by induction on events that every log with term $t$ at index $i$ begins with $L(i, t)$. This holds for
#     empty logs. Only R9, R12 and R13 change a log (M2).
# 12. After R9, the claim holds for the new entry by definition. Earlier entries are unchanged.
# 13. A follower receives a piece of a log $S$ that the sender once had (R8, M3). Both logs have the same term at the
#     preceding index (R11). By the hypothesis, they are equal up to there, and up to any later index with equal terms.
# 14. If the follower has all the entries, nothing changes (R13). Otherwise, only a prefix of $S$ remains after R12, and
#     R13 extends it along $S$. Either way the claim holds, and the log equals $S$ up to the acknowledged index (R14).
# 15. By the same induction, no entry has a higher term than its server (R1, R9). So R9 keeps the terms of a log in
#     order, and so does taking a prefix of $S$. ∎
#
# ![](matching.svg)

# %% [markdown] name="commit-notes-applying" tags=["notes"]
# #### Why servers apply the same entries
#
# **Theorem 2.4.2 (State Machine Safety).** No two servers apply different entries at the same index, and no server does
# so before and after a restart.
#
# Leader Completeness is not enough, because a follower may still hold other entries at committed indexes. Its commit
# index must never cover those.
#
# **Proof.**
#
# 16. We use induction on events. The claim is that up to its commit index, a server holds entries that were committed
#     in its term or earlier. Every start sets this index to 0 (M2). Only R14 and R17 raise it, and only R12 removes
#     entries.
# 17. A leader's `match_index` reflects only acknowledgements of its own term (R2, R7, R16). So R17 directly commits an
#     entry, and with it all earlier ones.
# 18. In R14, the sender's entries up to its commit index were committed, by the hypothesis. The follower has the
#     sender's term (R1, R2), and the same entries up to the acknowledged index (step 14). It takes the lower index, so
#     it covers only committed entries.
# 19. R12 removes no covered entry. The sender leads the term of that commit or a later one (R2). So it holds the entry
#     and sends none that conflicts (step 10, Theorem 2.4.1).
# 20. Thus R18 applies only committed entries. If two have the same index, the leader with the later commit term holds
#     both (Theorem 2.4.1). So they are equal (step 10). ∎
#
# ![](applying.svg)

# %% [markdown] name="commit-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Each row is a run in which one assumption or rule does not hold.
#
# | without | what happens | first false line |
# |---|---|---|
# | M2 | n3 votes, restarts, forgets its vote, and votes again. | Lemma 2.4.1 |
# | R2 | A delayed message from term 1 makes n3 delete a committed entry of term 2. | step 5 |
# | R4 | n3 votes for n1 and for n2 in the same term. | Lemma 2.4.1 |
# | R5 | The longer log wins the election, although it ends with an older term. | step 6 |
# | R7 | Two of four servers count as a quorum, and both halves elect a leader. | Lemma 2.4.1 |
# | R12 | n2 overwrites the conflicting entry but keeps the next one. Its log has the terms 2, 1. | Lemma 2.4.2 |
# | R13 | n2 cuts its log to the length of an old, shorter message. | step 5 |
# | R14 | R8 sends no entries, as it may. n1 commits up to the end of its log, and applies old entries. | step 18 |
# | R17 | n1 commits an entry of term 1 in term 3. Then n5 wins with a log that ends in term 2. | step 1 |

# %% [markdown] name="commit-without-task" tags=["notes"]
# Switch an assumption or rule off, press play, and watch the first false line of the proof turn red. Switch it on again
# to see how Raft survives the same faults.

# %% name="commit-without" tags=["notes"]
dslab.show_without(raft.theory.PROOF, "R17")

# %% [markdown] name="commit-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# The proofs use no clock, so Raft is safe in an asynchronous system. They do not show that anything is ever committed.
# Liveness needs partial synchrony: for long enough, a quorum must run and exchange messages well within the election
# timeout. Random timeouts do not remove this need. If every message takes 400 ms, our five servers pass 45 terms
# in ten seconds without a leader.
#
# The rule for committing is cautious. An older entry that every server holds can't be lost either, but Raft still
# waits.
#
# #### In real systems
#
# A new leader can't commit older entries until it commits one of its own term. A *no-op* is an entry without a command,
# which a new leader appends at once. The store etcd does so, but our Raft awaits the next request.
#
# Real clusters replace servers, which our model excludes. In Raft's membership changes, the quorums before and after
# each step still share a server. This alone is not enough. Before adding or removing one server, a leader must commit
# an entry of its own term, and any earlier change.

# %% [markdown] name="commit-problem-replace" tags=["problem"]
# #### Problems
#
# **Problem 1 (5 marks).** Five servers have logs with the following terms. n1 leads term 4 and knows all these copies,
# and no server has seen a higher term.
#
# | n1 | n2 | n3 | n4 | n5 |
# |---|---|---|---|---|
# | 1, 2, 4 | 1, 2, 4 | 1, 2 | 1 | 1, 3 |
#
# May n1 commit index 2? Now n1 crashes and stays down, and none of its messages is still on its way. Name every server
# that can win the next election, with a quorum that elects it. Can the entry of term 2 still be lost?
#
# ![](five-logs.svg)
#
# <details><summary>Solution and marks</summary>
#
# - n1 may not commit it. Index 2 has an old term, and only two servers hold the entry of term 4. **(1)**
# - n2 can win with any two other votes, because its log is the most up to date. **(1)**
# - n5 can win with n3 and n4, since its last term 3 is higher than 2 and 1. **(1)**
# - n3 gets only its own vote and that of n4, and n4 gets only its own. Neither can win. **(1)**
# - The entry can be lost. If n5 wins, its entry of term 3 replaces the others at index 2. **(1)**
#
# </details>

# %% [markdown] name="commit-problem-apply" tags=["problem"]
# **Problem 2 (4 marks).** Write out step 20 with all its cases. Assume that servers apply only committed entries, and
# prove State Machine Safety from the earlier results.
#
# <details><summary>Solution and marks</summary>
#
# - Suppose that $e_1$ and $e_2$ are applied at index $i$. They are committed in terms $T_1$ and $T_2$, say with
#   $T_1 \le T_2$. **(1)**
# - If $T_1 = T_2$, both are in the log of that term's only leader (Lemma 2.4.1). **(1)**
# - If $T_1 < T_2$, the leader of $T_2$ holds $e_2$, and by Theorem 2.4.1 it also holds $e_1$. **(1)**
# - A leader never changes an entry of its log (R9, R10). So it has only one entry at index $i$, and
#   $e_1 = e_2$. **(1)**
#
# An answer that argues only with overlapping quorums gets at most one mark.
#
# </details>

# %% [markdown] name="commit-problem-disk" tags=["problem"]
# **Problem 3 (4 marks).** One of three servers loses its disk. An operator restarts it under its old name, with an
# empty log: "The other two still have everything." Give a run that loses a committed entry. Which assumption is
# dropped, and which line of the proof fails first in your run?
#
# <details><summary>Solution and marks</summary>
#
# - n1 commits $e$ with n2 while n3 is cut off. So the operator is wrong: only two servers hold $e$. **(1)**
# - n2 loses its disk, and votes for n3, whose log is no worse than an empty one. n3 now leads without $e$. **(1)**
# - The run drops M2. **(1)**
# - Step 5 fails: n2 is the server $v$, but it no longer holds $e$ when it votes. **(1)**
#
# Step 4 also earns the last mark: its conclusion holds here, but its reason fails, since the term of n2 falls. Any
# other correct run earns the same marks. If it uses a forgotten vote, Lemma 2.4.1 may fail first.
#
# </details>

# %% [markdown] name="commit-problem-read" tags=["problem"]
# **Problem 4 (5 marks).** Read §8 of the extended Raft paper, on reads that add nothing to the log. Write pseudocode
# for a leader that answers such a read without relying on clocks. The answer must reflect every write that finished
# before the read began. Why is each of the paper's two precautions needed?
#
# <details><summary>Solution and marks</summary>
#
# ```text
# on read(key), giving up if the term changes:
#     wait until an entry of this term is committed
#     index = commit_index
#     send heartbeats with a new round number
#     wait until a majority, including me, confirms this round in this term
#     wait until last_applied >= index
#     reply store[key]
# ```
#
# - The leader first commits an entry of its own term, such as a no-op. **(1)**
# - Before that, it holds all committed entries, but its commit index may not cover them (R17). **(1)**
# - A majority answers heartbeats that were sent after the read arrived. Older replies must not count (M3). **(1)**
# - Otherwise a later leader may already have committed writes. One of its voters would refuse this round (R2). **(1)**
# - The leader answers only after applying the log up to the noted index (R18). **(1)**
#
# </details>

# %% [markdown] name="commit-problem-last-term" tags=["problem", "solution"]
# **Problem 5 (5 marks): A variant of Raft.** A programmer simplifies Raft's election restriction: a voter compares only
# the last terms, and accepts a tie.
#
# (a) State Leader Completeness.
#
# (b) Give a run of three servers in which this variant breaks the property.
#
# (c) Raft's proof of the property compares a new leader's log with that of a voter who has the entry. Which case of
# that proof fails?
#
# <details><summary>Solution and marks</summary>
#
# - (a) An entry that is committed in a term is in the log of the leader of every later term. **(1)**
# - (b) n1 leads term 1. It copies a first entry to all servers, and commits a second with n2 alone. **(1)**
# - (b) n1 crashes. The logs of n2 and n3 both end in term 1, so n2 votes for n3. **(1)**
# - (b) n3 leads term 2 without the second entry. **(1)**
# - (c) The case of equal last terms fails, because it needs the candidate's log to be at least as long. **(1)**
#
# Another run earns all rows of (b) if every vote obeys the simplified rule, and a later leader lacks a committed entry.
#
# </details>

# %% [markdown] name="commit-reading" tags=["reading"]
# ### Reading
#
# - Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (extended version), §5.3 and §5.4.
#   Your prediction is its Figure 8, with other numbers. Our proof follows §5.4.3.
# - In the workshop [build-raft](workshops/build-raft.ipynb), you write the rest of Raft. Then
#   [your-store](workshops/your-store.ipynb) builds a service on it. Both lead to
#   [whole-raft](workshops/whole-raft.ipynb), a whole Raft of your own design.
# - The workshop [raft-in-practice](workshops/raft-in-practice.ipynb) shows mistakes that real systems have made.
# - The workshop [real-processes](workshops/real-processes.ipynb) measures how long a cluster has no leader.
