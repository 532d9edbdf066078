# %% [markdown] name="commit-why" tags=["why"]
# ## Raft's log replication: which changes are safe?

# %% name="commit-setup"
import dslab
from dslab import Lab, Prediction, show_note
from dslab.lessons.raft import own_raft
from dslab.lessons.raft.raft_methods import majority  # noqa: F401 (your answer may use it)
from dslab.protocols import raft

# %% [markdown] name="commit-write-task" tags=["play"]
# <details><summary>The steps of this lab</summary>
#
# 1. Press play and follow `x=1` until n1 commits it. How many acknowledgements does n1 need?
# 2. Press play again. When do the followers apply `x=1`?
# 3. Click n3 and choose *Crash*. Press *Request* and *Send* `y=2`. Does c1 get a reply?
# 4. Click n3 and choose *Restart*. How does it catch up?
# 5. Compare the three logs. Is anything missing from n3's?
#
# </details>

# %% name="commit-write" tags=["play"] done=["n1.commit_index >= 1", "count(last_applied >= 1) == 3", "did('crash', 'n3') then n1.commit_index >= 2 and n3.status == 'crashed' then answered('y=2')", "n3.status == 'crashed' and n1.commit_index >= 2 then did('restart', 'n3') then n3.status == 'up' and n3.last_applied >= 2", ""] fold=true targets=["*Play*", "*Play*", "n3; *Request*", "n3", ""]
write = dslab.at(300, "request", command="x=1", to="n1")
Lab(raft.cluster(3, server=raft.guides.Narrated, disk=0), seed=7, schedule=[write], start=300,
    request="y=2", title="One write")

# %% [markdown] name="commit-incident" tags=["why"]
# You pay your rent online, and the bank says "done". A second later, one of its servers crashes and another takes over.
# You expect your payment to still be there, so the bank may say "done" only once no later leader can remove it.

# %% [markdown] name="commit-write-answer" tags=["play"]
# The leader **appends** a write to its log and sends it to the followers, which store and **acknowledge** it. Once a
# majority has confirmed the write in the same term, the leader **commits** it. Only then may a server **apply** it to
# its data.
#
# <details><summary>With the keyboard</summary>
#
# Tab to the servers, select one with the arrow keys, and press Enter.
#
# </details>
#
# <details><summary>What happened?</summary>
#
# One acknowledgement is enough, because n1's own copy counts too. That is also why `y=2` succeeds without n3.
# Followers apply an entry later, when the leader's next message reports the commit.
#
# n1 keeps resending unacknowledged entries, so n3 receives `y=2` after restarting. Its log survived on disk, and it
# rebuilds its data by applying both entries. All three logs are now the same.
#
# </details>
#
# In this part you will write the rule that decides when a write is committed. Then you will kill a real leader that
# uses it.

# %% [markdown] name="raft-explain-append" tags=["explain"]
# ### How the leader counts copies
#
# The leader sends new entries in an `AppendEntries` message, along with the index and term of the entry that precedes
# them. A follower that lacks this preceding entry rejects the message, and the leader tries again from a lower index.
# This is called the *consistency check*.
#
# If the check passes, the follower stores the new entries and acknowledges them. One of its own entries may *conflict*
# with a new one, meaning that it has the same index but a different term. In that case, the follower first deletes that
# entry and all that follow it.
#
# ![](append.svg)
#
# The acknowledgements tell the leader how far each follower's log matches its own. A group of servers large enough to
# make a decision is called a *quorum*. In Raft, any majority is a [quorum](#lab-quorum).

# %% [markdown] name="commit-predict-task" tags=["predict"]
# ### An entry from an older term
#
# When the next lab opens, five servers have been through three terms:
#
# 1. In term 1, the leader, n1, stored `x=1` and copied it only to n2 before crashing.
# 2. In term 2, n5 was elected by n3 and n4. It stored `y=2` at the same index but crashed before sending it.
# 3. In term 3, n1 is back and is leader again. It has just copied `x=1` to n3.
#
# ![](terms.svg)
#
# Recall the election restriction: a voter first compares the terms of the last entries. Make your prediction, then
# press play.

# %% name="raft-predict-commit" tags=["predict"] fold=true
case = raft.cases.FIGURE_8
Lab(raft.cluster(5, clients=2), schedule=case.schedule, until=case.until, start=325,
    predict=Prediction(**raft.questions.OLD_ENTRY), tab="Log", title="Three copies of five")

# %% [markdown] name="commit-break-task" tags=["play"]
# <details><summary>Answer</summary>
#
# `x=1` was replaced, but no client had been told that the write was done.
#
# </details>
#
# ### Break it
#
# In the next cluster, leaders commit every entry that a majority has stored. Client c1 has just been told that `x=1` is
# done, and n5 has restarted.
#
# First press play and see that `x=1` survives. Then press *Start over*, click one server, and choose *Crash*. Try each
# server. Does it matter which one crashes?

# %% name="commit-break" tags=["play"] done=["count(commit_index >= 1) == 5 and not had('crash' where at >= 352)", "did('crash' where at >= 352) then violated()"] fold=true targets=["*Play*", "*Start over*"]
Lab(raft.cluster(5, server=raft.variants.CommitsAnyTerm, clients=2), schedule=own_raft.N5_RETURNS, start=352,
    tab="Log", title="A leader that only counts")

# %% [markdown] name="commit-break-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# Crash n1. If n1 keeps running, it soon replaces `y=2` on n5. But if it crashes first, n5 wins the election without
# `x=1`, which violates *Leader Completeness*. Press play again to see `y=2` replace that entry.
#
# </details>

# %% [markdown] name="commit-explain-rule" tags=["explain"]
# ### The commit rule
#
# Once an entry is committed, every later leader must hold it. This property is called *Leader Completeness*, and n5's
# election violated it.
#
# Suppose n1 had also copied an entry from term 3 to n2 and n3. All three would then refuse to vote for n5, whose log
# ends with term 2, and both entries would be safe.
#
# ![](own-term.svg)
#
# This is why a leader counts copies only for entries from its own term. Once a quorum has such an entry, that entry is
# [committed](#lab-committed), and so are all entries before it. The followers learn this from the next `AppendEntries`,
# but they commit only as far as that message shows their logs to match the leader's.

# %% [markdown] name="raft-commit-statement" tags=["exercise"]
# ### Exercise: find what is committed (20 minutes)
#
# Return the highest index that the leader, `server`, can commit now. If there is nothing new to commit, return
# `server.commit_index`. This *commit index* records how much of the log is already committed.
#
# - `server.term` is the leader's term, and `server.quorum` is the size of a quorum.
# - `server.last_index` is the index of its last entry, and `server.term_at(index)` is an entry's term.
# - `server.match_index` maps each follower to the index up to which it has acknowledged the log, as in
#   `{"n2": 4, "n3": 1}`. The leader itself is not in this dictionary.
# - `server.next_index` says which entry each follower will be sent next. The leader does not wait for replies before
#   sending more.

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
# 1. In a five-server cluster, the leader of term 3 has entries from terms 1, 2, 3 and 3. Its followers have
#    acknowledged up to indexes 4, 3, 2 and 0. For each index, write down the entry's term and how many servers have it.
#    What changes if the second follower has acknowledged only up to index 2?
# 2. Work backwards through the entries that are not yet committed, starting with the last. For each one, count the
#    leader and every follower that has acknowledged that index or a higher one. Stop at the first entry that has
#    reached a quorum and is also from the leader's current term. If there is none, the commit index is unchanged.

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

# %% name="raft-commit-check" tags=["check"] points=6 title="Commits everything it may, and nothing else"
import builtins
import dslab

dslab.verify("raft-commit", new_commit_index, dslab.raft.variants.committing, like=dslab.raft.variants.pipelining,
             cases=dslab.raft.cases.COMMIT, seeds=builtins.range(1, 31), minutes=20)

# %% name="raft-commit-hidden" tags=["hidden"] points=4 title="Does so in runs that you have not seen"
import builtins
import dslab

dslab.verify("raft-commit", new_commit_index, dslab.raft.variants.committing, like=dslab.raft.variants.pipelining,
             cases=dslab.raft.cases.rotated(dslab.raft.cases.COMMIT, 1, 21), seeds=builtins.range(501, 541), minutes=20)

# %% [markdown] name="commit-own-task" tags=["play"]
# ### The same crash with your rule
#
# This is the run in which a leader that only counts lost `x=1` after telling c1 that it was done. Now the leaders use
# your function.
#
# 1. Click n1 and choose *Crash*. When is c1's reply sent?

# %% name="commit-own" tags=["play"] done=["did('crash', 'n1' where at >= 352) then n5.role == 'leader' then n5.commit_index >= 2 then wait 2"] fold=true targets=["n1"]
Lab(raft.variants.committing(new_commit_index, 5, clients=2), schedule=own_raft.N5_RETURNS, start=352, until=1_000,
    tab="Log", title="Your commit rule")

# %% [markdown] name="commit-own-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# n5 still wins and replaces `x=1` with `y=2`, but n1 had not committed `x=1`, so c1 is still waiting. c1 retries, and
# it gets its reply only once n5 has committed `x=1` at index 2. No acknowledged write is lost.
#
# </details>

# %% [markdown] name="commit-kill-task" tags=["play"]
# ### Kill a real leader
#
# The next cell starts five real processes, which communicate over TCP and keep their logs in files. They use your
# `new_commit_index` and your `grant_vote` from part 2.3. For any function that you have not yet written and run, the
# servers use a ready-made version.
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
# It survives two. After the third, the two remaining servers do not form a quorum. They stop answering, but they never
# give a wrong answer.
#
# </details>
#
# The run was recorded. Press play and find the election after the first kill.

# %% name="commit-recorded" tags=["play", "skip-every-run-differs"] fold=true
Lab.recorded(run.trace, system=system, title="Your Raft in five processes")

# %% [markdown] name="commit-explain-order" tags=["explain"]
# With your two rules, all servers receive the same committed commands in the same order. This is called
# *total order broadcast*, and it is exactly as hard as consensus, because each can be built from the other. To build a
# log, broadcast commands reliably and let each consensus instance decide on a set of undelivered commands. Deliver
# these sets in instance order, sorting each by a fixed rule. To reach consensus, append every proposal to the log and
# decide on the first.

# %% [markdown] name="commit-summary" tags=["reflect"]
# ### In short
#
# A Raft leader commits an entry from its own term once a quorum has acknowledged it, and this commits all earlier
# entries too. The leader never counts copies of an entry from an older term. Together with the election restriction,
# this guarantees Leader Completeness: the leader of every later term holds every committed entry. No clocks are needed,
# but servers must not lose their disks and must follow the rules.

# %% [markdown] name="commit-notes" tags=["notes"]
# ### Notes: why a committed entry is never lost

# %% [markdown] name="commit-notes-idea" tags=["notes"]
# #### The problem and the idea
#
# Once a leader has told a client that a command is done, that command must survive every change of leader. The idea is
# to copy the command to a majority before replying. Every later leader needs a vote from that majority, and a voter
# rejects any candidate whose log is behind its own.
#
# The following three runs show the normal case, the repair of a log, and a case in which a majority is not enough.

# %% [markdown] name="commit-notes-trace" tags=["notes"]
# #### A worked run: one command is committed
#
# Three servers have empty logs, and n1 is the leader in term 1. A client sends it the command `x=1`.
#
# ![](committed.svg)
#
# 1. n1 appends an entry containing the command and its term, and sends it in an `AppendEntries` message. It does not
#    reply to the client yet, since the only copy could still be lost.
# 2. Each follower writes the entry to disk and *acknowledges* it: "my log matches yours up to index 1".
# 3. After the first reply, n1 knows that two of the three servers have a copy, so it *commits* the entry, declaring it
#    final. It applies `x=1` to its data and replies to the client.
# 4. A *heartbeat* is an `AppendEntries` that is sent at regular intervals, even if there are no entries to send. It
#    carries the *commit index*, which says how much of the log is committed. The followers now apply `x=1` too.
#
# #### A worked run: a log is repaired
#
# A leader may crash after copying its last entries to only some of the servers. The next leader then finds followers
# that lack entries, hold extra ones, or both. It never changes its own log to match theirs.
#
# ![](leftovers.svg)
#
# Since a leader cannot see the other logs, it keeps two numbers for each follower:
#
# - `next_index` is a guess: the first index that the follower still needs. The leader sends its log from there onwards.
# - `match_index` is a known fact: the follower has acknowledged the log up to this index.
#
# As our run continues, n1 is cut off. It still appends `y=2`, but no follower receives it. Meanwhile, the others commit
# `z=3` in term 2. Then n3 wins term 3, and the partition heals.
#
# ![](repaired.svg)
#
# 1. n3 guesses that n1 has its whole log. Each `AppendEntries` identifies the entry just before `next_index` in its
#    `prev_index` and `prev_term` fields.
# 2. A follower accepts the message only if it holds that entry. This is the *consistency check*. n1 has a different
#    term at index 2, so it refuses.
# 3. n3 lowers its guess and tries again.
# 4. This time the check passes. `y=2` and `z=3` *conflict*: they have the same index but different terms. n1 deletes
#    `y=2`, which is harmless because that entry was never committed.
# 5. n3 now knows that the logs agree up to index 2.
#
# #### A worked run: a majority is not always enough
#
# A voter does not ask whether the candidate holds a particular entry. It compares only the ends of the two logs, which
# may fail to protect an entry from an older term. In this run, five servers start with empty logs.
#
# ![](old-entry.svg)
#
# 1. n1 copies `x=1` only to n2 and then crashes.
# 2. n5 is elected by two servers whose logs are empty. It appends `y=2` at index 1 and crashes.
# 3. n1 becomes leader again and copies `x=1` to n3. A majority now holds this entry, but n1 must not commit it.
# 4. n1 crashes. n5 wins term 4, because its log ends with term 2 and no other log goes beyond term 1. It then replaces
#    `x=1`.
#
# This is why a leader counts copies only for entries from its own term (R17). Committing such an entry also commits all
# earlier entries.

# %% [markdown] name="commit-question-safe" tags=["notes"]
# **Question.** How can n1 make `x=1` safe? Go back to step 3, where n1 is leader again and has just copied `x=1` to n3.
# Which of n1 to n4 have a log that lets them vote for n5? Which do if n1 also copies an entry from term 3 to n2 and n3?
#
# <details><summary>Answer</summary>
#
# Because the copies of `x=1` are from term 1, they cannot stop n5: all four servers could vote for it. But suppose that
# n1 had also copied an entry from term 3 to n2 and n3. All three would then refuse to vote for n5, whose log ends with
# term 2. That leaves only n4, so both entries would be safe.
#
# </details>

# %% name="commit-question-safe-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    before=Value("the possible voters after step 3, as a list of names", {"n1", "n2", "n3", "n4"},
                 "Apart from n5 itself, which servers have a log that is no more up to date than n5's?",
                 [({"n4"}, "Does a voter check whether the candidate holds `x=1`?"),
                  ({"n2", "n3", "n4"}, "With which term does n1's own log end?")],
                 also=[{"n1", "n2", "n3", "n4", "n5"}]),
    after=Value("the possible voters once the new entry is copied", {"n4"},
                "With which term does each log end now?", also=[{"n4", "n5"}]),
    afterwards="Now compare your reasons with the answer.",
)

# %% [markdown] name="commit-notes-algorithm-election" tags=["notes"] recalls="raft-notes-algorithm"
# #### From the election to the log
#
# Part 2.3 gives the rules for comparing terms (R1, R2), becoming a candidate (R3), voting (R4 to R6) and winning (R7).
# They still apply here, so every message from a server first goes through R1 and R2.
#
# The next three boxes add the rules for the log: the leader sends entries, a follower stores them, and the leader
# commits them.

# %% [markdown] name="commit-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/raft/protocol.py"]
# #### Algorithm: Raft's leader sends its log
#
# **State.** Each server has these variables. The durable ones survive a crash.
#
# | variable | meaning | initially | durable |
# |---|---|---|---|
# | `term` | the highest term that the server has seen | 0 | yes |
# | `voted_for` | the server that it voted for in this term | nobody | yes |
# | `log` | its entries, each with a command and a term | empty | yes |
# | `role` | follower, candidate or leader | follower | no |
# | `votes` | the servers that have voted for this candidate | empty | no |
# | `commit_index` | the highest index that it knows to be committed | 0 | no |
# | `last_applied` | the highest index that it has applied | 0 | no |
# | `next_index` | for each follower, the first index to send | `last_index + 1` (R7) | no |
# | `match_index` | for each follower, the highest index acknowledged | 0 (R7) | no |
#
# Indexes start at 1, and index 0 is taken to have term 0 in every log. We write `last_index` and `last_term` for the
# index and term of the log's last entry. Both are 0 for an empty log.
#
# Only leaders run the periodic heartbeat timer. All other servers run the longer, randomized election timer, which a
# server starts when it stops being leader. A running timer is restarted only where a rule says "restart".
#
# **Messages.** A leader sends `AppendEntries(term, prev_index, prev_term, entries, commit_index)`, and the reply is
# `Appended(term, success, match_index)`. If `success` is true, the reply's `match_index` says how far the logs agree.
# In a rejection, it only suggests the next `prev_index` to try.
#
# In the rules, "you" are the server, and `m` is the incoming message, so `term` is your own term and `m.term` is the
# sender's. The rules for an event run in order, as one atomic step, and "stop" skips the rest. Messages are sent only
# after changes to durable state have been written. Events that are not listed have no effect.
#
# **The heartbeat timer expires.** Show that you are alive, and send each follower any entries it may lack. This also
# makes up for lost messages.
#
# - **R8.** Send each follower an `AppendEntries` with your `term` and `commit_index`. Its `prev_index` is
#   `next_index[follower] - 1`, its `prev_term` is your log's term at that index, and its `entries` are all your entries
#   after `prev_index`. It is also safe to send only a prefix of them.
#
# **A leader receives a command.** Assign the command its place in the order.
#
# - **R9.** Append an entry with the command and your `term`. Run R8 at once, so that the client need not wait for a
#   heartbeat.

# %% [markdown] name="commit-notes-algorithm-follower" tags=["notes", "algorithm"] code=["protocols/raft/protocol.py"]
# #### Algorithm: Raft's follower stores entries
#
# **`AppendEntries` arrives.** The sender is the leader of your term, so make your log agree with the portion it has
# sent.
#
# - **R10.** Become a follower and restart the election timer, since this term has a leader. Keep `voted_for`, or you
#   could vote twice in this term.
# - **R11.** Check that your log extends to `m.prev_index` and has term `m.prev_term` there. If it does not, the new
#   entries would follow a gap or a wrong entry, so reply `Appended(term, False, min(m.prev_index - 1, last_index))` and
#   stop.
# - **R12.** The entries in `m.entries` belong at indexes from `m.prev_index + 1` onwards. If any of your entries
#   conflicts with one of them, delete the first such entry and all that follow it. None of the deleted entries is in
#   the leader's log.
# - **R13.** Append any entries in `m.entries` that you lack. Delete nothing else, because `m` may be an old message and
#   you may have acknowledged later entries.
# - **R14.** Your log is now identical to the leader's up to `match = m.prev_index + len(m.entries)`. Advance
#   `commit_index` to `min(m.commit_index, match)` if that is higher. Go no further, because your entries after `match`
#   have not been checked. Reply `Appended(term, True, match)`.

# %% [markdown] name="commit-question-replies" tags=["notes"]
# **Question.** The leader sends two entries with `prev_index` 9. n2 has a wrong entry at index 9, and n3 has only three
# entries. n4 has twelve, which already include the leader's first eleven. Which index does each reply carry, and how
# long is n4's log afterwards?
#
# <details><summary>Answer</summary>
#
# n2 suggests 8, whereas n3 suggests 3, because every higher index would also fail. The `min` in R11 covers both cases.
# n4 acknowledges 11, since the message has checked nothing beyond that (R14). It keeps all twelve entries, because none
# conflicts (R13).
#
# </details>

# %% name="commit-question-replies-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    n2=Value("the index in n2's reply", 8, "Which rule applies when the term at `prev_index` is wrong?",
             [(9, "Could the check pass at index 9 next time?")]),
    n3=Value("the index in n3's reply", 3, "What is the highest index at which n3's check could pass?",
             [(8, "Could the check pass at index 8, given the length of n3's log?")]),
    n4=Value("the index in n4's reply", 11, "Up to which index does this message show that the logs agree?",
             [(12, "Does the message say anything about index 12?")]),
    length=Value("the length of n4's log", 12, "When does a follower delete or append an entry?",
                 [(11, "Does any entry in the message conflict with one of n4's?")]),
    afterwards="Now compare your reasons with the answer.",
)

# %% [markdown] name="commit-notes-reasons" tags=["notes"]
# #### Why the follower has these rules
#
# **One comparison checks the whole log before the new entries (R11).** Each term has at most one leader, which creates
# at most one entry at each index, so an index and a term identify a single entry. Whenever this entry was copied, the
# same check ensured that the entries before it matched as well. Two logs that share this entry therefore share all
# earlier ones. Lemma 2.4.2 turns this idea into a proof.
#
# **A rejection says where to try next (R11).** It suggests the highest index at which the check could still pass. At
# worst, the search ends at index 0, where the check always passes.
#
# **A conflict removes the rest of the log (R12).** Suppose that a follower's entries have terms [1, 1, 1], and the
# leader sends an entry from term 2 for index 2. The right result is [1, 2].
#
# Replacing only that entry would produce [1, 2, 1], a log that no leader ever had. Two logs could then share their
# third entry but differ in their second, so one comparison would no longer be enough.
#
# **Without a conflict, nothing is deleted (R13).** It may seem simpler always to truncate the log after `prev_index`
# and then append. However, messages can overtake one another.
#
# In the next run, the leader's first message arrives last, when the leader has already counted the follower's copy of
# `b=2`.
#
# ![](late-append.svg)
#
# **A follower commits only what the message has checked (R14).** Recall the run in which a log is repaired: the
# follower, n1, held `y=2` at index 2, where the leader had committed `z=3`. Suppose that the leader sends `prev_index`
# 1 and no entries, as it may do to keep a message small. The check passes, and the message carries a commit index of 2.
# If n1 just copied this number, it would apply `y=2`. But since `match` is 1, n1 waits for the right entry.

# %% [markdown] name="commit-notes-algorithm-commit" tags=["notes", "algorithm"] code=["protocols/raft/protocol.py"]
# #### Algorithm: Raft's leader commits
#
# **A leader receives `Appended`.** After a rejection, try an earlier index. After a success, see what you can commit.
#
# - **R15.** A rejection (`m.success` is false) suggests where to try next, but you never go back to entries that the
#   follower has acknowledged. If `next_index[sender]` is already `match_index[sender] + 1`, the rejection is stale, so
#   ignore it. Otherwise compare the suggestion, `m.match_index`, with your own record, `match_index[sender]`. Set
#   `next_index[sender]` to 1 more than the higher of the two, and run R8 for this follower.
# - **R16.** A success (`m.success` is true) reports the follower's progress. If `m.match_index <= match_index[sender]`,
#   it tells you nothing new, so ignore it. For any other success, set `match_index[sender]` to `m.match_index`, and
#   `next_index[sender]` to the index after that.
# - **R17.** Advance `commit_index` to the highest index, if any, whose entry is from your current term and is held by a
#   majority. Count yourself and each follower whose `match_index` is at least that index. The term matters because an
#   older entry can be lost even if a majority holds it.
#
# **While `last_applied` is less than `commit_index`.** Every server applies the committed entries in log order, so that
# all of them reach the same state.
#
# - **R18.** Increment `last_applied` and apply the entry at that index. If you are the leader, reply to the entry's
#   client.
#
# **Departures.** We use the names from our code rather than those in Figure 2 of the extended paper. Our `Appended`
# carries `match_index`, so a leader can go back several entries at once. Heartbeats also carry missing entries. R14
# spells out that the commit index never decreases, and which index counts if no entry is new.
#
# R18 leaves open what it means to apply an entry. For that, and for redirects and retries, see R19 to R24 of part 2.3.

# %% [markdown] name="commit-problem-replace" tags=["problem"]
# **Problem 1 (5 marks).** Five servers have logs with the following terms. n1 is the leader in term 4 and knows about
# all these copies, and no server has seen a higher term.
#
# | n1 | n2 | n3 | n4 | n5 |
# |---|---|---|---|---|
# | 1, 2, 4 | 1, 2, 4 | 1, 2 | 1 | 1, 3 |
#
# May n1 commit index 2? Now suppose n1 crashes and stays down, with none of its messages still in transit. Name every
# server that can win the next election, together with a quorum that elects it. Can the entry from term 2 still be lost?
#
# ![](five-logs.svg)
#
# <details><summary>Solution and marks</summary>
#
# - n1 may not commit it. The entry at index 2 is from an older term, and only two servers hold the entry from
#   term 4. **(1)**
# - n2 can win with any two other votes, because its log is the most up to date. **(1)**
# - n5 can win with the votes of n3 and n4, since its last term, 3, is higher than theirs (2 and 1). **(1)**
# - n3 gets only its own vote and n4's, and n4 gets only its own, so neither can win. **(1)**
# - The entry can be lost. It survives if n2 remains leader, but if n5 wins, its entry from term 3 replaces the others
#   at index 2. **(1)**
#
# </details>

# %% name="commit-problem-replace-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    may_commit=Value("whether n1 may commit index 2: True or False", False,
                     "From which term is that entry, and how many servers hold one from n1's term?"),
    winners=Value("the servers that can win, as a list of names", {"n2", "n5"},
                  "For each running server, which logs are no more up to date than its own?",
                  [({"n2"}, "Does a winner need the vote of the server with the best log?"),
                   ({"n2", "n3"}, "Which counts first when logs are compared, the last term or the entries held?"),
                   ({"n2", "n3", "n5"}, "Who would vote for n3, and is that a quorum of five servers?")]),
    terms=Value("every term that the entry finally committed at index 2 may have, as a list", {2, 3},
                "What does each possible winner hold at index 2?",
                [({2}, "Does every possible winner hold the entry from term 2?")]),
)

# %% [markdown] name="commit-notes-reasons-leader" tags=["notes"]
# #### Why the leader has these rules
#
# **A new leader guesses optimistically but knows nothing (R7).** Most followers already have nearly all of its log.
# Starting `next_index` at 1 would be safe, but it would resend the whole log after every election. In contrast,
# `match_index` must start at 0, since acknowledgements from earlier terms may refer to entries that have been replaced.
#
# **Replies can be delayed or duplicated (R15, R16).** Suppose that a follower has acknowledged index 5, so that its
# `match_index` is 5 and its `next_index` is 6. A reply saying "yes, up to index 3" must be an older one and tells the
# leader nothing new. A rejection must also be stale, because this follower now passes the check at index 5. The leader
# ignores both replies.
#
# Before the first success, a late rejection can even move `next_index` forward again. This costs only time, because the
# follower checks every guess.
#
# Taking the higher index in R15 matters only for a faster leader that advances `next_index` as it sends. It keeps such
# a leader from resending acknowledged entries.
#
# #### What a restart needs
#
# A leader relies on every acknowledgement it has counted, and a candidate relies on every vote, so `log`, `term` and
# `voted_for` must be on disk before a reply is sent. Everything else can be relearned. A server restarts as a follower
# with a commit index of 0. When it learns a higher commit index from a leader, it reapplies its log from the first
# entry.

# %% [markdown] name="commit-notes-model" tags=["notes"]
# #### System model
#
# - **M1.** There is a fixed set of $n \ge 2$ servers. They may crash and restart (crash-recovery), but they follow the
#   rules.
# - **M2.** Durable state is in stable storage, so it survives a crash. All other state is reset.
# - **M3.** The system is asynchronous. Messages may be delayed without bound, lost, duplicated or reordered, but not
#   altered or fabricated.
#
# #### Definitions
#
# - A *quorum* is a set of servers large enough to make a decision. In Raft, it has more than $n/2$ members.
# - Two entries *conflict* if they have the same index but different terms.
# - The *consistency check* passes if the follower's log has an entry with the same index and term as the one preceding
#   the entries sent.
# - An *acknowledgement* of an entry says that the follower's log is identical to the leader's up to that entry.
# - An entry is *directly committed* when a leader declares it final because a quorum, including the leader, has
#   acknowledged it. Raft allows this only for an entry from the leader's current term.
# - An entry is *committed* in term $T$ if the leader of $T$ directly commits either this entry or a later entry in the
#   same log.
# - A log is *at least as up to date* as another if its last term is higher, or if the last terms are equal and it is at
#   least as long.
# - The *commit index* is the highest index known to be committed.
# - *Total order broadcast* is reliable broadcast in which all correct servers deliver messages in the same order.

# %% [markdown] name="commit-notes-properties" tags=["notes"]
# #### Raft's five safety properties
#
# - *Election Safety*: each term has at most one leader.
# - *Leader Append-Only*: a leader appends entries to its log and changes nothing else in it.
# - *Log Matching*: two logs that have the same term at some index are identical up to that index.
# - *Leader Completeness*: if an entry is committed in some term, the leader of every later term holds it.
# - *State Machine Safety*: no two servers apply different entries at the same index.

# %% [markdown] name="commit-notes-lemmas" tags=["notes"]
# #### Two lemmas
#
# The examples show what goes wrong when a rule is missing. We now prove that, taken together, the rules are safe in
# every run. We will often use the fact that a server's term never decreases: both rules that change the term increase
# it (R1, R3), and it survives a crash (M2).
#
# **Lemma 2.4.1 (Election Safety).** Each term has at most one leader.
#
# **Proof.** Suppose that some term has two leaders. Each has counted votes from a majority (R7), and these votes really
# were cast in this term (R2, M3). Any two majorities of the same servers have a server in common (M1), so some server
# has voted for both leaders. But a server that has voted rejects every other candidate (R4). Only a higher term frees
# it to vote again (R1, R3), and a crash does not (M2). Hence it cannot have voted for both. ∎
#
# ![](votes.svg)
#
# **Lemma 2.4.2 (Log Matching).** Suppose that a log holds an entry from term $t$. Up to that entry, it is identical to
# the log that the leader of $t$ had just after appending the entry. Hence two logs with the same term at some index are
# identical up to that index. Moreover, terms never decrease along a log.
#
# We use this lemma first and prove it afterwards, in steps 10 to 15, which do not depend on the theorem.

# %% [markdown] name="commit-notes-theorem" tags=["notes"]
# #### The theorem
#
# **Theorem 2.4.1 (Leader Completeness).** If an entry is committed in term $T$, the leader of every term $U > T$ holds
# it.
#
# The idea is to consider the first leader that lacks the entry. One of the servers that elected it holds the entry, and
# we show that this server would have refused to vote for it.
#
# **Proof.**
#
# 1. It suffices to consider a directly committed entry $e$, since by Log Matching (Lemma 2.4.2), a log that holds $e$
#    also holds the entries before $e$. The entry $e$ has term $T$, because a leader counts copies only for entries from
#    its own term (R17).
# 2. Suppose, for a contradiction, that some later leader lacks $e$. Let $U > T$ be the lowest term with such a leader,
#    and call that leader $c$. Since only followers delete entries (R10, R12), $c$ already lacked $e$ as a candidate.
# 3. A quorum acknowledged $e$ (R17), and a quorum elected $c$ (R7). Each contains more than half of the same set of
#    servers (M1), so some voter $v$ belongs to both.
# 4. The voter $v$ acknowledged $e$ in term $T$ and voted in term $U$, because replies count only in their own term
#    (R2). A server's term never decreases, so $v$ acknowledged first and voted later.
# 5. The voter still held $e$ when it voted. To see this, consider which leaders could have changed its log in between.
#    It rejected leaders of terms below $T$ (R2). Term $U$ had no leader yet, and a higher term would have prevented it
#    from voting in $U$ (R1, R2). This leaves the leaders of terms $T$ to $U - 1$. The leader of $T$ created $e$, and
#    the others hold $e$ because $c$ is the first later leader without it (step 2). By Log Matching, therefore, nothing
#    they sent conflicted with $e$ or an earlier entry. Without a conflict, a server deletes nothing (R12, R13), and its
#    log survives a crash (M2).
# 6. Let $t$ be the last term in the log of candidate $c$. As we will show in step 15, a server never holds an entry
#    whose term exceeds its own `term`. The candidate already had this log in term $U - 1$, before it incremented its
#    term (R3), so $t < U$. Since the voter holds $e$ and terms never decrease along a log (Lemma 2.4.2), the voter's
#    last term is at least $T$. The voter accepts only a log that is at least as up to date as its own (R5), so
#    $t \ge T$.
# 7. If $t = T$, both logs end in term $T$, so by Log Matching, both are prefixes of the log of that term's leader. The
#    candidate's log is at least as long, or $v$ would have refused (R5). The candidate therefore holds all the voter's
#    entries, including $e$.
# 8. If $t > T$, the leader of $t$ held $e$ when it was elected, because $t < U$ and $c$ is the first later leader
#    without $e$. That leader created the candidate's last entry and appended it after $e$. By Log Matching, the
#    candidate holds everything before that entry, including $e$.
# 9. In both cases $c$ holds $e$, which contradicts step 2. ∎
#
# ![](completeness.svg)

# %% [markdown] name="commit-problem-disk" tags=["problem"]
# **Problem 2 (4 marks).** One of three servers loses its disk. An operator restarts it under its old name with an empty
# log: "The other two still have everything." Give a run in which a committed entry is lost. Which assumption is
# violated, and which line of the proof fails first in your run?
#
# <details><summary>Solution and marks</summary>
#
# - n1 commits $e$ with n2 while n3 is cut off. Only two servers hold $e$, so the operator is wrong. **(1)**
# - n2 loses its disk and votes for n3, whose log is no worse than an empty one. n3 becomes leader without $e$. **(1)**
# - The run violates M2. **(1)**
# - Step 5 fails: n2 is the server $v$, but it no longer holds $e$ when it votes. **(1)**
#
# Step 4 also earns the last mark: its conclusion holds here, but its justification fails, since n2's term decreases.
# Any other correct run earns the same marks. If it relies on a forgotten vote, Lemma 2.4.1 may fail first.
#
# </details>

# %% name="commit-problem-disk-key" tags=["key"]
from dslab import System, at
from dslab.problems import Choice, Problem, Run
from dslab.protocols import raft

class LosesDisk(raft.Server):
    """A Raft server that always starts with an empty disk if it is n2."""

    def on_start(self):
        if self.id == "n2":
            self.term, self.voted_for, self.log = 0, None, []
        super().on_start()

def cluster(server):
    network = raft.cluster(3, latency=10).network
    return System(server, 3, clients=1, network=network, disk=0, always=[raft.properties.leader_completeness],
                  name="raft")

write = at(300, "request", command="x=1", to="n1")
failures = [at(600, "crash", node="n1"), at(700, "crash", node="n2"), at(800, "restart", node="n2")]

Problem(
    intro="In the lab, n1 is the leader, and n2 is the server that loses its disk: a plain *Restart* brings it back "
          "with an empty log. Get `x=1` committed, and then have a leader elected without it.",
    run=Run(lambda: cluster(LosesDisk), lambda: cluster(raft.Server),
            [at(200, "crash", node="n3"), write, *failures, at(900, "restart", node="n3")],
            "Which servers hold `x=1` when it is committed, and can a quorum without it elect a leader afterwards?",
            given=[at(10, "timeout", node="n1", timer="election")],
            mistakes=[([write, *failures], "break no property")], commands=["x=1"],
            lab={"start": 100, "request": "x=1", "title": "A restart would wipe n2's disk"}),
    assumption=Choice("the violated assumption", "M2",
                      {"M1": "Has the set of servers changed, or has any server disobeyed a rule?",
                       "M3": "Was any message altered or fabricated?"}),
    afterwards="Now find the first false line in your run, and compare it with the solution.",
)

# %% [markdown] name="commit-notes-matching" tags=["notes"]
# #### Why logs match
#
# The idea is that an index and a term identify a single entry, together with all the entries before it. This is true
# when a leader creates the entry, and the consistency check preserves it whenever the entry is copied.
#
# **Proof of Lemma 2.4.2.**
#
# 10. Term $t$ has at most one leader (Lemma 2.4.1). Once this leader crashes or steps down, it can become leader again
#     only by starting a higher term (R3, R7, M2). Until then, it only appends to its log (R9), which establishes Leader
#     Append-Only. It therefore creates at most one entry at index $i$. Let $L(i, t)$ be its log just after it does so.
# 11. We show by induction on events that every log with term $t$ at index $i$ begins with $L(i, t)$. This holds
#     initially, when all logs are empty. A crash does not change any log (M2), which leaves two kinds of event: a
#     leader appends a command, or a follower accepts entries.
# 12. When a leader appends a command (R9), the claim holds for the new entry by the definition of $L(i, t)$. Earlier
#     entries are unchanged.
# 13. When a follower accepts entries, they are part of a log $S$ that the sender once had (R8, M3). Since the
#     consistency check has passed, the follower's log and $S$ have the same term at `prev_index` (R11). By the
#     induction hypothesis, whenever both logs have the same term $t$ at an index $i$, both begin with $L(i, t)$. They
#     are therefore identical up to `prev_index`, and also up to any later index at which their terms agree.
# 14. If the follower already has all the entries, nothing changes. Otherwise it truncates its log at the first
#     conflict, if there is one, which leaves a prefix of $S$ (R12). Appending the missing entries produces a longer
#     prefix of $S$ (R13), and the claim holds for $S$. In both cases, the follower's log is now identical to $S$ up to
#     the index that it acknowledges (R14).
# 15. By the same induction, a server never holds an entry whose term exceeds its own `term`. This is because a leader
#     tags new entries with its own term (R9) and a follower first adopts the sender's term (R1). A leader's new entry
#     therefore keeps the terms in its log in order. A follower's prefix of $S$ is in order because $S$ is. ∎
#
# ![](matching.svg)

# %% [markdown] name="commit-notes-applying" tags=["notes"]
# #### Why servers apply the same entries
#
# **Theorem 2.4.2 (State Machine Safety).** No two servers apply different entries at the same index. A server that
# applies an index again after a restart applies the same entry as before.
#
# Leader Completeness is not enough, because it concerns only leaders. A follower may still hold a wrong entry at a
# committed index, just as n1 held `y=2` before its log was repaired. We must show that a server's commit index never
# covers such an entry.
#
# **Proof.**
#
# 16. We use induction on events. The claim is that every entry a server holds up to its commit index was committed in a
#     term no higher than that server's current `term`. This holds after every start, when the commit index is 0 (M2).
#     Three events could invalidate the claim: a leader advances its commit index, a follower does so, or a follower
#     deletes entries.
# 17. A leader initializes every `match_index` to 0 (R7) and increases it only for acknowledgements from its own term
#     (R2, R16). Thus, when the leader advances its commit index (R17), it directly commits an entry, and with it all
#     earlier ones.
# 18. A follower advances its commit index no further than the index that it acknowledges (R14), so the entries it
#     covers are identical to the sender's (step 14). Nor does it go beyond the sender's commit index, so by the
#     induction hypothesis these entries were committed. Since the follower also has the sender's term (R1, R2), the
#     claim holds for the follower too.
# 19. A follower never deletes an entry that its commit index covers. It rejects older terms (R2), so the sender is the
#     leader of the term in which the entry was committed, or of a later one. By Leader Append-Only and Leader
#     Completeness (Theorem 2.4.1), the sender holds that entry and sends nothing that conflicts with it.
# 20. A server applies entries only up to its commit index (R18), so it applies only committed entries. If two committed
#     entries have the same index, then by Leader Completeness the leader that made the later commit holds both. A
#     leader never replaces an entry (step 10), so the two are the same. ∎
#
# ![](applying.svg)

# %% [markdown] name="commit-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Each row is a run in which one assumption or rule does not hold. The last column names the first line whose claim is
# false in that run. An earlier line may have lost its justification but still happen to be true.
#
# | without | what happens | first false line |
# |---|---|---|
# | M2 | n3 votes, restarts, forgets its vote, and votes again. | Lemma 2.4.1 |
# | R2 | A delayed message from term 1 makes n3 delete a committed entry from term 2. | step 5 |
# | R4 | n3 votes for both n1 and n2 in the same term. | Lemma 2.4.1 |
# | R5 | The longer log wins the election, although it ends with an older term. | step 6 |
# | R7 | Two of four servers count as a quorum, and both halves elect a leader. | Lemma 2.4.1 |
# | R12 | n2 overwrites the conflicting entry but keeps the next one. Its log has terms 2, 1. | Lemma 2.4.2 |
# | R13 | n2 truncates its log to the length of an old, shorter message. | step 5 |
# | R14 | A heartbeat has no entries, as R8 allows. n1 commits its whole log and applies old entries. | step 18 |
# | R17 | In term 3, n1 commits an entry from term 1. Then n5 wins with a log that ends in term 2. | step 1 |

# %% name="commit-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "R2",
    "Without R2, n3 obeys a delayed `AppendEntries` from term 1 after n2 has committed `y=2` with it in term 2. Then "
    "n2 crashes, and n1 and n3 elect a leader that lacks `y=2`.",
    Line("Lemma 2.4.1", "Each term has at most one leader.", "unjustified",
         "The lemma needs R2 so that old votes do not count, but here no term gets a second leader."),
    Line("step 3", "Some voter of the new leader has acknowledged the entry.", "true",
         "Quorums still overlap, and n3 belongs to both."),
    Line("step 5", "That voter still holds the entry when it votes.", "first",
         "The old message conflicts with n3's entry, so n3 deletes it. Switch off R2 in the lab below to see this."),
    Line("step 6", "The new leader's last term is at least the entry's term.", "later",
         "Its log does end with term 1, but the voter would have refused if an earlier step had held."),
)

# %% [markdown] name="commit-without-task" tags=["notes"]
# Switch off an assumption or rule, press play, and watch the first false line of the proof turn red. Switch it back on
# to see how Raft survives the same faults.

# %% name="commit-without" tags=["notes"] fold="Lab: Drop an assumption"
dslab.show_without(raft.theory.PROOF, "R17")

# %% [markdown] name="commit-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# The proofs do not rely on clocks, so Raft is safe in an asynchronous system. However, they do not show that anything
# is ever committed. Liveness requires partial synchrony: for a long enough period, a quorum must be up and exchange
# messages well within the election timeout. Randomized timeouts do not remove this requirement. If every message takes
# 400 ms, our five servers go through 45 terms in ten seconds without electing a leader.
#
# The commit rule is conservative. Suppose that every follower acknowledges an older entry during the current leader's
# term. That entry cannot be lost either, because all servers then reject messages from older terms, and every later
# candidate holds the entry. Raft waits anyway, since a single rule is simpler.
#
# Holding an entry is weaker than acknowledging it in the current term, because a server that merely holds it may still
# obey an older leader. To see this, change our five-server run in two ways. In term 2, n5 sends `y=2` to n2 before
# crashing, and this message is delayed. In term 3, n1 cannot reach n2. It is elected by n3 and n4, and copies `x=1` to
# them and to the restarted n5.
#
# All five servers now hold `x=1`. But n2 is still in term 1, so it accepts the delayed message from term 2 and replaces
# `x=1` with `y=2`. With this log, n2 can win term 4 and erase `x=1` everywhere.
#
# #### In real systems
#
# A new leader cannot commit older entries until it commits one from its own term. Our implementation waits for the next
# request, so the older entries may remain uncommitted for a long time. In the etcd store, a new leader avoids this wait
# by immediately appending a *no-op*, an entry without a command.
#
# Real clusters also add and remove servers, which our model excludes. This requires additional rules, because
# majorities of two different sets of servers need not overlap. The raft-in-practice workshop explains these rules.

# %% [markdown] name="commit-problem-apply" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** Write out step 20 in full, covering every case. Assume that servers apply only committed
# entries, and prove State Machine Safety from the earlier results.
#
# <details><summary>Solution and marks</summary>
#
# - Suppose that $e_1$ and $e_2$ are applied at index $i$. They are committed in terms $T_1$ and $T_2$, say with
#   $T_1 \le T_2$. **(1)**
# - If $T_1 = T_2$, both are in the log of that term's only leader (Lemma 2.4.1). **(1)**
# - If $T_1 < T_2$, the leader of $T_2$ holds $e_2$, and by Theorem 2.4.1 it also holds $e_1$. **(1)**
# - A leader never changes an entry in its log (R9, R10), so it has only one entry at index $i$, and
#   $e_1 = e_2$. **(1)**
#
# An answer that relies only on overlapping quorums earns at most one mark.
#
# </details>

# %% [markdown] name="commit-problem-read" tags=["problem"]
# **Problem 4 (5 marks).** Read §8 of the extended Raft paper, on reads that add nothing to the log. Write pseudocode
# for a leader that serves such a read without relying on clocks. The result must reflect every write that completed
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
# - The leader first commits an entry from its own term, such as a no-op. **(1)**
# - Until then, it holds all committed entries, but its commit index might not cover them (R17). **(1)**
# - A majority responds to heartbeats sent after the read arrived. Older replies must not count (M3). **(1)**
# - Otherwise a later leader may already have committed writes. One of its voters would reject this round (R2). **(1)**
# - The leader replies only after applying the log up to the recorded index (R18). **(1)**
#
# </details>

# %% [markdown] name="commit-problem-last-term" tags=["problem", "solution"]
# **Problem 5 (5 marks): A variant of Raft.** A programmer simplifies Raft's election restriction: a voter compares only
# the last terms and accepts a tie.
#
# (a) State Leader Completeness.
#
# (b) Give a run with three servers in which this variant violates the property.
#
# (c) Raft's proof of the property compares a new leader's log with that of a voter that has the entry. Which case of
# the proof fails?
#
# <details><summary>Solution and marks</summary>
#
# - (a) An entry committed in a given term is in the log of the leader of every later term. **(1)**
# - (b) n1 is the leader in term 1. It copies one entry to all servers, and commits a second with n2 alone. **(1)**
# - (b) n1 crashes. The logs of n2 and n3 both end in term 1, so n2 votes for n3. **(1)**
# - (b) n3 wins term 2 without the second entry. **(1)**
# - (c) The case of equal last terms fails, because it requires the candidate's log to be at least as long. **(1)**
#
# Any other run earns all rows of (b) if every vote obeys the simplified rule and a later leader lacks a committed
# entry.
#
# </details>

# %% [markdown] name="commit-reading" tags=["reading"]
# ### Reading
#
# - Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (extended version), §5.3 and §5.4. The
#   run you predicted is the paper's Figure 8, with different numbers. Our proof follows §5.4.3.
# - In the [build-raft](workshops/build-raft.ipynb) workshop, you write the rest of Raft, and
#   [your-store](workshops/your-store.ipynb) then builds a service on top of it. Both lead to
#   [whole-raft](workshops/whole-raft.ipynb), a complete Raft of your own design.
# - The [raft-in-practice](workshops/raft-in-practice.ipynb) workshop shows mistakes made in real systems.
# - The [real-processes](workshops/real-processes.ipynb) workshop measures how long a cluster goes without a leader.
