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

# %% [markdown] name="commit-write-task" tags=["play"]
# ### Follow one write
#
# The leader **appends** a write to its log and sends it to the followers, which store and **acknowledge** it. Once a
# majority has confirmed it in the same term, the leader **commits** it. Only then may a server **apply** it to its
# data.
#
# 1. Press play and follow `x=1` until n1 commits it. How many acknowledgements does n1 need?
# 2. Press play again. When do the followers apply `x=1`?
# 3. Click n3 and choose *Crash*. Press *Request* and *Send* `y=2`. Does c1 get a reply?
# 4. Click n3 and choose *Restart*. How does it catch up?
# 5. Compare the three logs. Is anything missing from n3's?
#
# <details><summary>With the keyboard</summary>
#
# Tab to the servers, select one with the arrow keys, and press Enter.
#
# </details>

# %% name="commit-write" tags=["play"] done=["n1.commit_index >= 1", "count(last_applied >= 1) == 3", "did('crash', 'n3') then n1.commit_index >= 2 and n3.status == 'crashed' then answered('y=2')", "n3.status == 'crashed' and n1.commit_index >= 2 then did('restart', 'n3') then n3.status == 'up' and n3.last_applied >= 2", ""] fold=true
write = dslab.at(300, "request", command="x=1", to="n1")
Lab(raft.cluster(3, server=raft.guides.Narrated, disk=0), seed=7, schedule=[write], start=300, tab="Log",
    request="y=2", title="One write")

# %% [markdown] name="commit-write-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# One acknowledgement is enough, because n1's own copy counts too. That is also why `y=2` succeeds without n3.
# Followers apply an entry later, when the leader's next message reports the commit.
#
# n1 keeps resending unacknowledged entries, so n3 receives `y=2` after restarting. Its log survived on disk, and it
# rebuilds its data by applying both entries. All three logs are now the same.
#
# </details>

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

# %% name="raft-predict-commit" tags=["predict"] fold=true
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

# %% name="commit-break" tags=["play"] done=["count(commit_index >= 1) == 5 and not had('crash' where at >= 352)", "did('crash' where at >= 352) then violated()"] fold=true
Lab(raft.cluster(5, server=raft.variants.CommitsAnyTerm, clients=2), schedule=own_raft.N5_RETURNS, start=352,
    title="A leader that only counts")

# %% [markdown] name="commit-break-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# Crash n1. If n1 keeps running, it soon replaces `y=2` on n5. But if it crashes first, n5 wins the election without
# `x=1`, which breaks *Leader Completeness*. Press play again to see `y=2` replace it.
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

# %% name="commit-recorded" tags=["play", "skip-every-run-differs"] fold=true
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

# %% [markdown] name="commit-notes-idea" tags=["notes"]
# #### The problem and the idea
#
# Once a leader has told a client that a command is done, that command must survive every change of leader. The idea is
# to copy the command to a majority before answering. Every later leader needs a vote from that majority, and a voter
# refuses a candidate whose log is behind its own.
#
# Three runs show the normal case, the repair of a log, and the case in which a majority is not enough.

# %% [markdown] name="commit-notes-trace" tags=["notes"]
# #### A worked run: one command is committed
#
# Three servers have empty logs, and n1 leads term 1. A client sends it the command `x=1`.
#
# ![](committed.svg)
#
# 1. n1 appends an entry with the command and its term, and sends it in an `AppendEntries` message. It does not answer
#    the client yet, since the only copy could still be lost.
# 2. Each follower writes the entry to its disk, and *acknowledges* it: "my log equals yours up to index 1".
# 3. With the first reply, n1 knows of two copies among three servers. So it *commits* the entry: it declares it final.
#    It applies `x=1` to its data, and answers the client.
# 4. A *heartbeat* is an `AppendEntries` that is sent at regular times, even without entries. It carries the *commit
#    index*, which says how far the log is committed. Now the followers apply `x=1` too.
#
# #### A worked run: a log is repaired
#
# A leader that crashes may have copied its last entries to only some servers. So the next leader finds followers that
# lack entries, hold extra ones, or both. It never changes its own log to fit theirs.
#
# ![](leftovers.svg)
#
# A leader can't see the other logs, so it keeps two numbers for each follower:
#
# - `next_index` is a guess: the first index that the follower still needs. The leader sends its log from there on.
# - `match_index` is knowledge: the follower has acknowledged the log up to this index.
#
# Our run goes on, and n1 is cut off. It still appends `y=2`, which reaches no follower. Meanwhile the others commit
# `z=3` in term 2. Then n3 wins term 3, and the network heals.
#
# ![](repaired.svg)
#
# 1. n3 guesses that n1 has its whole log. Each `AppendEntries` names the entry just before `next_index`, in the fields
#    `prev_index` and `prev_term`.
# 2. A follower accepts only if it holds that entry. This is the *consistency check*. n1 has another term at index 2, so
#    it refuses.
# 3. n3 lowers its guess, and sends again.
# 4. Now the check passes. `y=2` and `z=3` *conflict*: they have the same index but different terms. n1 deletes `y=2`,
#    which does no harm, because it was never committed.
# 5. n3 now knows that the logs agree up to index 2.
#
# #### A worked run: a majority is not always enough
#
# A voter does not ask whether the candidate holds a certain entry. It compares only the ends of the two logs, and this
# may not protect an entry from an older term. Here five servers start with empty logs.
#
# ![](old-entry.svg)
#
# 1. n1 copies `x=1` only to n2, and crashes.
# 2. n5 wins with the votes of two servers whose logs are empty. It appends `y=2` at index 1, and crashes.
# 3. n1 leads again, and copies `x=1` to n3. A majority now holds this entry, but n1 must not commit it.
# 4. n1 crashes. n5 wins term 4, because its log ends with term 2, and no other ends above term 1. It replaces `x=1`.
#
# How can n1 make `x=1` safe? Go back to step 3, where n1 leads again. It has just copied `x=1` to n3.
#
# These copies have term 1, so they can't stop n5. But suppose that n1 had also copied an entry of term 3 to n2 and n3.
# All three would refuse to vote for n5, whose log ends with term 2. Both entries would be safe.
#
# So a leader counts copies only for entries of its own term (R17). Committing such an entry commits all earlier
# entries too.

# %% [markdown] name="commit-notes-algorithm-election" tags=["notes"] recalls="raft-notes-algorithm"
# #### From the election to the log
#
# Part 2.3 has the rules for comparing terms (R1, R2), becoming a candidate (R3), voting (R4 to R6) and winning (R7).
# They hold here too, so every message from a server first passes R1 and R2.
#
# Three boxes now add the rules for the log: the leader sends, a follower stores, and the leader commits.

# %% [markdown] name="commit-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/raft/protocol.py"]
# #### Algorithm: Raft's leader sends its log
#
# **State.** Each server has these variables. The durable ones survive a crash.
#
# | variable | meaning | at first | durable |
# |---|---|---|---|
# | `term` | the highest term that the server has seen | 0 | yes |
# | `voted_for` | the server that got its vote in this term | nobody | yes |
# | `log` | its entries, each with a command and a term | empty | yes |
# | `role` | follower, candidate or leader | follower | no |
# | `votes` | the servers that have voted for this candidate | empty | no |
# | `commit_index` | the highest index that it knows to be committed | 0 | no |
# | `last_applied` | the highest index that it has applied | 0 | no |
# | `next_index` | for each follower, the first index to send | `last_index + 1` (R7) | no |
# | `match_index` | for each follower, the highest index acknowledged | 0 (R7) | no |
#
# Indexes start at 1, and index 0 counts as having term 0 in every log. We write `last_index` and `last_term` for the
# index and term of the log's last entry. Both are 0 for an empty log.
#
# Only leaders run the periodic heartbeat timer. All other servers run the longer, random election timer. A server that
# stops leading starts the election timer. A running timer is restarted only where a rule says "restart".
#
# **Messages.** A leader sends `AppendEntries(term, prev_index, prev_term, entries, commit_index)`, and the reply is
# `Appended(term, success, match_index)`. With `success`, the reply's `match_index` says how far the logs agree. In a
# refusal, it only suggests the next `prev_index` to try.
#
# In the rules, "you" are the server, and `m` is the message that has arrived. So `term` is your own term, and `m.term`
# is the sender's. The rules of an event run in order, as one atomic step, and "stop" skips the rest. Messages leave
# only after durable changes are written. Events that are not listed change nothing.
#
# **The heartbeat timer ends.** Show that you are alive, and send each follower what it may lack. This also makes up for
# lost messages.
#
# - **R8.** Send each follower `AppendEntries`, with your `term` and `commit_index`. Its `prev_index` is
#   `next_index[follower] - 1`, and `prev_term` is your log's term at that index. Its `entries` are all your entries
#   after `prev_index`. Sending only a prefix of them is safe too.
#
# **A leader receives a command.** Give the command its place in the order.
#
# - **R9.** Append an entry with the command and your `term`. Run R8 at once, so that the client need not wait for a
#   heartbeat.

# %% [markdown] name="commit-notes-algorithm-follower" tags=["notes", "algorithm"] code=["protocols/raft/protocol.py"]
# #### Algorithm: Raft's follower stores entries
#
# **`AppendEntries` arrives.** The sender leads your term, so make your log agree with the piece that it has sent.
#
# - **R10.** Become a follower, and restart the election timer, since this term has a leader. Keep `voted_for`, or you
#   could vote twice in this term.
# - **R11.** Check that your log reaches `m.prev_index`, and has the term `m.prev_term` there. If not, the new entries
#   would follow a gap or a wrong entry. In that case, reply `Appended(term, False, min(m.prev_index - 1, last_index))`
#   and stop.
# - **R12.** The entries in `m.entries` belong at `m.prev_index + 1` and onwards. If any of your entries conflicts with
#   one of them, delete your first such entry and all that follow it. The leader's log has none of the deleted entries.
# - **R13.** Append those of `m.entries` that you lack. Delete nothing else, because `m` may be an old message, and you
#   may have acknowledged later entries.
# - **R14.** Your log now equals the leader's up to `match = m.prev_index + len(m.entries)`. Raise `commit_index` to
#   `min(m.commit_index, match)`, if that is higher. Go no further, because your entries after `match` have not been
#   checked. Reply `Appended(term, True, match)`.

# %% [markdown] name="commit-notes-reasons" tags=["notes"]
# #### Why the follower has these rules
#
# **One comparison checks the whole log before the new entries (R11).** A term has at most one leader, which creates at
# most one entry at each index. So an index and a term name one entry. Whenever this entry was copied, the same check
# made sure that the entries before it were equal too. So two logs that share this entry share all earlier ones.
# Lemma 2.4.2 turns this idea into a proof.
#
# **A refusal says where to try next (R11).** Suppose that `prev_index` is 9. A follower with a wrong entry at index 9
# suggests 8. A follower with only three entries suggests 3, because every higher index would fail too. The `min` covers
# both cases. The search ends at index 0 at the latest, where the check always passes.
#
# **A conflict removes the rest of the log (R12).** A follower's entries have the terms [1, 1, 1], and the leader sends
# an entry of term 2 for index 2. The right result is [1, 2].
#
# Replacing only that entry would give [1, 2, 1], a log that no leader ever had. Two logs could then share their third
# entry but differ in their second, so one comparison would no longer be enough.
#
# **Without a conflict, nothing is deleted (R13).** It looks simpler to cut the log after `prev_index` every time, and
# then append. But messages can overtake each other.
#
# In this run, the leader's first message arrives last. By then, the leader has counted the follower's copy of `b=2`.
#
# ![](late-append.svg)
#
# **A follower commits only what the message has checked (R14).** Go back to the run in which a log is repaired. The
# follower n1 held `y=2` at index 2, while the leader had committed `z=3` there. Suppose that the leader sends
# `prev_index` 1 and no entries, as it may to keep a message small. The check passes, and the message carries the commit
# index 2. If n1 simply copied this number, it would apply `y=2`. But `match` is 1, so n1 waits for the right entry.

# %% [markdown] name="commit-notes-algorithm-commit" tags=["notes", "algorithm"] code=["protocols/raft/protocol.py"]
# #### Algorithm: Raft's leader commits
#
# **A leader receives `Appended`.** After a refusal, try an earlier index. After a success, see what you can commit.
#
# - **R15.** A refusal (`m.success` is false) suggests where to try next, but you never go back to entries that the
#   follower has acknowledged. If `next_index[sender]` is already `match_index[sender] + 1`, the refusal is old, so
#   ignore it. Otherwise compare the suggestion in the message, `m.match_index`, with your own record,
#   `match_index[sender]`. Set `next_index[sender]` to the higher of the two plus 1, and run R8 for this follower.
# - **R16.** A success (`m.success` is true) tells you how far the follower has come. If
#   `m.match_index <= match_index[sender]`, you knew this already, so ignore it. For any other success, set
#   `match_index[sender]` to `m.match_index`, and `next_index[sender]` to the index after that.
# - **R17.** Raise `commit_index` to the highest index, if any, whose entry has your current term and is held by a
#   majority. Count yourself, and each follower whose `match_index` is at least that index. The term matters, because an
#   older entry can be lost even if a majority holds it.
#
# **While `last_applied` is below `commit_index`.** Every server applies the committed entries in the order of the log,
# so that all reach the same state.
#
# - **R18.** Add 1 to `last_applied`, and apply the entry at that index. If you lead, answer the entry's client.
#
# **Departures.** We use the names of our code, not those of Figure 2 in the extended paper. Our `Appended` carries
# `match_index`, so a leader can go back by several entries at once. Heartbeats carry missing entries too. R14 spells
# out that the commit index never falls, and what counts if no entry is new.
#
# R18 leaves open what applying does. For that, and for redirects and retries, see R19 to R24 of part 2.3.

# %% [markdown] name="commit-notes-reasons-leader" tags=["notes"]
# #### Why the leader has these rules
#
# **A new leader guesses much, but knows nothing (R7).** Most followers already have nearly all of its log. Starting
# `next_index` at 1 would be safe, but would send the whole log again after every election. In contrast, `match_index`
# must start at 0, since acknowledgements from earlier terms may be for entries that have been replaced.
#
# **Replies can arrive late or twice (R15, R16).** Suppose that a follower has acknowledged index 5, so that its
# `match_index` is 5 and its `next_index` is 6. A reply "yes, up to index 3" must be an older one, and tells the leader
# nothing new. A refusal must be old too, because this follower now passes the check at index 5. The leader ignores both
# replies.
#
# Before the first success, a late refusal can even move `next_index` forward again. This only costs time, because the
# follower checks every guess.
#
# Taking the higher index in R15 matters only for a faster leader, which raises `next_index` as it sends. It keeps that
# leader from sending acknowledged entries again.
#
# #### What a restart needs
#
# A leader relies on every acknowledgement that it has counted, and a candidate relies on every vote. So `log`, `term`
# and `voted_for` must be on the disk before a reply leaves. Everything else can be learned again. A server restarts as
# a follower with the commit index 0. When a leader tells it a higher commit index, it applies its log again from the
# first entry.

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
# - An entry is *directly committed* when a leader declares it final because a quorum, itself included, has acknowledged
#   it. Raft allows this only for an entry of the leader's current term.
# - An entry is *committed* in term $T$ if the leader of $T$ directly commits either this entry or a later entry of the
#   same log.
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

# %% [markdown] name="commit-notes-lemmas" tags=["notes"]
# #### Two lemmas
#
# The examples show what goes wrong without a rule. We now prove that the rules together are safe in every run. We will
# often use that a server's term never decreases. The two rules that change the term both raise it (R1, R3), and a crash
# keeps it (M2).
#
# **Lemma 2.4.1 (Election Safety).** Each term has at most one leader.
#
# **Proof.** Suppose that one term has two leaders. Each has counted votes from a majority (R7), and these votes were
# really given in this term (R2, M3). Two majorities of the same servers share a server (M1), so this server has voted
# for both leaders. But a server that has voted refuses every other candidate (R4). Its vote becomes free only in a
# higher term (R1, R3), and not by a crash (M2). So it can't have voted for both. ∎
#
# ![](votes.svg)
#
# **Lemma 2.4.2 (Log Matching).** Suppose that a log holds an entry of term $t$. Up to that entry, the log equals the
# log that the leader of $t$ had just after appending the entry. So two logs with the same term at some index are equal
# up to that index. Also, the terms along a log never decrease.
#
# We first use this lemma, and then prove it in steps 10 to 15, which do not depend on the theorem.

# %% [markdown] name="commit-notes-theorem" tags=["notes"]
# #### The theorem
#
# **Theorem 2.4.1 (Leader Completeness).** If an entry is committed in term $T$, the leader of every term $U > T$ holds
# it.
#
# The idea is to look at the first leader that lacks the entry. One of this leader's voters holds the entry, and we show
# that this voter would have refused its vote.
#
# **Proof.**
#
# 1. It is enough to consider a directly committed entry $e$. By Log Matching (Lemma 2.4.2), a log that holds $e$ also
#    holds the entries before $e$. The entry $e$ has term $T$, because a leader counts copies only for entries of its
#    own term (R17).
# 2. Suppose, for a contradiction, that some later leader lacks $e$. Let $U > T$ be the lowest term with such a leader,
#    and call that leader $c$. Since only followers delete entries (R10, R12), $c$ already lacked $e$ as a candidate.
# 3. A quorum acknowledged $e$ (R17), and a quorum elected $c$ (R7). Each has more than half of the same servers (M1),
#    so some voter $v$ belongs to both.
# 4. The voter $v$ acknowledged $e$ in term $T$ and voted in term $U$, because replies count only in their own term
#    (R2). A server's term never decreases, so $v$ acknowledged first and voted later.
# 5. The voter still held $e$ when it voted. Which leaders could change its log in between? It refused those of terms
#    below $T$ (R2). Term $U$ had no leader yet, and a higher term would have prevented its vote in $U$ (R1, R2). This
#    leaves the leaders of the terms $T$ to $U - 1$. The leader of $T$ created $e$, and the others hold $e$ because $c$
#    is the first later leader without it (step 2). So by Log Matching, nothing that they sent conflicted with $e$ or an
#    earlier entry. Without a conflict, a server deletes nothing (R12, R13), and a crash keeps its log (M2).
# 6. Let $t$ be the last term in the log of the candidate $c$. A server never holds an entry with a term above its own
#    `term`, as we will show in step 15. The candidate already had this log in term $U - 1$, before it raised its term
#    (R3), so $t < U$. The voter holds $e$, and terms never decrease along a log (Lemma 2.4.2). So the voter's log ends
#    with a term of at least $T$. The voter accepts only a log that is at least as up to date (R5), so $t \ge T$.
# 7. If $t = T$, both logs end in term $T$. By Log Matching, both are prefixes of the log of that term's leader. The
#    candidate's log is at least as long, or $v$ would have refused (R5). So the candidate holds all the voter's
#    entries, including $e$.
# 8. If $t > T$, the leader of $t$ held $e$ when it was elected, because $t < U$ and $c$ is the first later leader
#    without $e$. That leader created the candidate's last entry, and appended it after $e$. By Log Matching, the
#    candidate holds everything before that entry, including $e$.
# 9. In both cases $c$ holds $e$, which contradicts step 2. ∎
#
# ![](completeness.svg)

# %% [markdown] name="commit-notes-matching" tags=["notes"]
# #### Why logs match
#
# The idea is that an index and a term name one entry, together with all entries before it. This is true when a leader
# creates the entry, and the consistency check keeps it true whenever the entry is copied.
#
# **Proof of Lemma 2.4.2.**
#
# 10. Term $t$ has at most one leader (Lemma 2.4.1). Once this leader crashes or becomes a follower, it can lead again
#     only by starting a higher term (R3, R7, M2). Until then, it only appends to its log (R9), which gives Leader
#     Append-Only. So it creates at most one entry at index $i$. Call its log just after that moment $L(i, t)$.
# 11. We show by induction on events that every log with term $t$ at index $i$ begins with $L(i, t)$. This holds at the
#     start, when all logs are empty. A crash changes no log (M2), so two events remain: a leader appends a command, or
#     a follower accepts entries.
# 12. When a leader appends a command (R9), the claim holds for the new entry by the definition of $L(i, t)$. Earlier
#     entries are unchanged.
# 13. When a follower accepts entries, they are a piece of a log $S$ that the sender once had (R8, M3). The consistency
#     check has passed, so the follower's log and $S$ have the same term at `prev_index` (R11). Wherever both logs have
#     the same term $t$ at an index $i$, both begin with $L(i, t)$, by the induction hypothesis. So they are equal up to
#     `prev_index`, and also up to any later index at which their terms agree.
# 14. If the follower already has all the entries, nothing changes. Otherwise it deletes from the first conflict on, if
#     there is one, which leaves a prefix of $S$ (R12). Appending the missing entries gives a longer prefix of $S$
#     (R13), and the claim holds for $S$. In both cases, the follower's log now equals $S$ up to the index that it
#     acknowledges (R14).
# 15. By the same induction, a server never holds an entry with a term above its own `term`. This is because a leader
#     gives new entries its own term (R9), and a follower first adopts the sender's term (R1). So a leader's new entry
#     keeps the terms of its log in order. A follower's prefix of $S$ is in order because $S$ is. ∎
#
# ![](matching.svg)

# %% [markdown] name="commit-notes-applying" tags=["notes"]
# #### Why servers apply the same entries
#
# **Theorem 2.4.2 (State Machine Safety).** No two servers apply different entries at the same index. A server that
# applies an index again after a restart applies the same entry as before.
#
# Leader Completeness is not enough, because it speaks only of leaders. A follower may still hold a wrong entry at a
# committed index, as n1 held `y=2` before its log was repaired. We must show that a server's commit index never covers
# such an entry.
#
# **Proof.**
#
# 16. We use induction on events. The claim is about every entry that a server holds up to its commit index. Each such
#     entry was committed, in a term no higher than this server's current `term`. This holds after every start, when the
#     commit index is 0 (M2). Three events could break the claim: a leader raises its commit index, a follower does so,
#     or a follower deletes entries.
# 17. A leader starts every `match_index` at 0 (R7), and raises it only for acknowledgements of its own term (R2, R16).
#     So when the leader raises its commit index (R17), it directly commits an entry, and with it all earlier ones.
# 18. A follower raises its commit index no further than the index that it acknowledges (R14). So the covered entries
#     equal the sender's (step 14). Nor does it go beyond the sender's commit index, so these entries were committed, by
#     the induction hypothesis. The follower also has the sender's term (R1, R2), so the claim holds for the follower
#     too.
# 19. A follower never deletes an entry that its commit index covers. It refuses older terms (R2), so the sender leads
#     the term in which the entry was committed, or a later one. By Leader Append-Only and Leader Completeness
#     (Theorem 2.4.1), the sender holds that entry, and sends none that conflicts with it.
# 20. A server applies entries only up to its commit index (R18), so it applies only committed entries. If two committed
#     entries have the same index, the leader of the later commit holds both, by Leader Completeness. A leader never
#     replaces an entry (step 10), so the two are equal. ∎
#
# ![](applying.svg)

# %% [markdown] name="commit-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Each row is a run in which one assumption or rule does not hold. The last column names the first line whose claim is
# false in that run. An earlier line may have lost its reason, and still happen to be true.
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
# | R14 | A heartbeat has no entries, as R8 allows. n1 commits its whole log, and applies old entries. | step 18 |
# | R17 | n1 commits an entry of term 1 in term 3. Then n5 wins with a log that ends in term 2. | step 1 |

# %% [markdown] name="commit-without-task" tags=["notes"]
# Switch an assumption or rule off, press play, and watch the first false line of the proof turn red. Switch it on again
# to see how Raft survives the same faults.

# %% name="commit-without" tags=["notes"] fold="Lab: Drop an assumption"
dslab.show_without(raft.theory.PROOF, "R17")

# %% [markdown] name="commit-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# The proofs use no clock, so Raft is safe in an asynchronous system. They do not show that anything is ever committed.
# Liveness needs partial synchrony: for long enough, a quorum must run and exchange messages well within the election
# timeout. Random timeouts do not remove this need. If every message takes 400 ms, our five servers pass 45 terms
# in ten seconds without a leader.
#
# The rule for committing is cautious. Suppose that every follower acknowledges an older entry during the present
# leader's term. That entry can't be lost either. All servers then refuse messages of older terms, and every later
# candidate holds the entry. Raft still waits, because a single rule is simpler.
#
# Holding an entry is weaker than acknowledging it in this term, because a server that only holds it may still obey an
# older leader. Change our run of five servers in two ways. In term 2, n5 sends `y=2` to n2 before it crashes, and this
# message is slow. In term 3, n1 can't reach n2. It is elected by n3 and n4, and copies `x=1` to them and to the
# restarted n5.
#
# All five now hold `x=1`, but n2 is still in term 1. So n2 accepts the slow message of term 2, and replaces `x=1` with
# `y=2`. With this log, n2 can win term 4, and erase `x=1` everywhere.
#
# #### In real systems
#
# A new leader can't commit older entries until it commits one of its own term. Our Raft waits for the next request, so
# the older entries may stay uncommitted for a long time. To avoid this wait, a new leader of the store etcd at once
# appends a *no-op*, an entry without a command.
#
# Real clusters also add and remove servers, which our model excludes. This needs further rules, because majorities of
# two different sets of servers need not share a server. The workshop raft-in-practice explains these rules.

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
