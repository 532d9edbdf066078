# %% [markdown] name="raft-why" tags=["why"]
# ## Raft's elections: who may lead?
#
# Paxos decides one value, but a service has to decide on one command after another. In 2014, Ongaro and Ousterhout
# published Raft, which does this and was designed to be easy to understand. They taught both protocols to 43 students,
# and 33 of them did better in the test on Raft.
#
# In this part you will write the rule by which Raft's servers vote.

# %% name="raft-setup"
from dslab import Lab, Prediction, show_source, show_without
from dslab.protocols import raft

# %% [markdown] name="raft-elect-task" tags=["play"]
# ### One election
#
# A leader regularly sends a *heartbeat* message to the other servers, its *followers*. A follower that hears none
# before its timer expires becomes a [candidate](#lab-candidate). It starts a new [term](#lab-term), votes for itself,
# and asks the others for votes with `RequestVote`. Each server has one vote per term, and a candidate with a majority
# becomes leader. The lab labels each `RequestVote` "vote?".
#
# 1. Press play and watch the election. How many votes does n1 need?
# 2. Delay the "vote?" that reaches n2: drag its arrowhead down past 200 ms. Why does n1 still win?
# 3. In the same way, delay the "vote?" from n1 to n3. Who wins now, and in which term?
#
# <details><summary>With the keyboard</summary>
#
# Tab to the arrows, select one with ← and →, and press Enter. Choose *Delay…* and then *Apply*.
#
# </details>

# %% name="raft-elect" tags=["play"] done=["n1.role == 'leader'", "did('delay' where source == 'n1' and target == 'n2') then n2.role == 'candidate' then any(role == 'leader')", "did('delay' where source == 'n1' and target == 'n3') then count(role == 'candidate') == 3 then any(role == 'leader')"] fold=true
Lab(raft.cluster(3, server=raft.guides.Narrated, clients=0, latency=20, disk=0), seed=3951, picture="Lanes",
    title="One election")

# %% [markdown] name="raft-elect-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# n1 needs two votes. When n2 times out and votes for itself, n1 still has its own vote and n3's. With both requests
# delayed, every server votes for itself. Nobody wins term 1, and n3 wins term 2 because its timer expires first.
#
# </details>
#
# If several candidates compete in one term, it is possible that none gets a majority. To make such a *split vote* rare,
# each timeout is chosen at random.
#
# ![](roles.svg)

# %% [markdown] name="raft-explain-log" tags=["explain"]
# ### The same commands in the same order
#
# Servers that start with the same data and run the same commands in the same order end with the same data. For this,
# the commands must be *deterministic*: they may not read a clock or draw a random number, for example. Keeping servers
# equal in this way is called *state machine replication*. Each server keeps the commands in a list, the *replicated
# log*. An entry's position is its index, counted from 1.
#
# The leader adds each command to its log, together with the current term (the number of its election). It sends this
# entry to the other servers. When a majority has stored the new entry in this term, the leader *commits* it: the entry
# is now final. Only then does the leader run the command and answer the client.
#
# ![](log.svg)

# %% [markdown] name="raft-play-task" tags=["play"]
# ### Cut the cluster in two
#
# Sometimes a network falls into groups that can't reach each other. This is a *network partition*. Below, n1 is the
# [leader](#lab-leader), and the clients c1 and c2 can always reach all servers. A client sends one request at a time,
# so each side gets its own.
#
# 1. Press *Partition*, click n1 and n2, and press *Cut 6 links*. Wait until the other side has a leader, too.
# 2. Press *Request*, and *Send* `x=1` from c1 to the new leader.
# 3. In the same way, send `x=2` from c2 to n1. Which of the two requests gets a reply?
# 4. Press *Heal*. What happens to `x=2` in n1's log? A filled entry is committed.
# 5. Press play. Does `x=2` return?

# %% name="raft-play" tags=["play"] done=["side('n1') == ['n1', 'n2'] and count(role == 'leader') == 2", "did('request', 'x=1' where client == 'c1' and to != 'n1' and state.role == 'leader') and side('n1') == ['n1', 'n2'] then answered('x=1')", "did('request', 'x=2', 'c2' where to == 'n1') and side('n1') == ['n1', 'n2'] then wait 700", "side('n1') == ['n1', 'n2'] and len(n1.log) >= 1 then did('heal') then n1.commit_index >= 1", ""] fold=true
Lab(raft.cluster(5, clients=2), seed=7, start=400, tab="Log", title="Two sides")

# %% [markdown] name="raft-play-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# Only `x=1` gets a reply, because n1 can't reach a majority. c2 also tries n2, but n2 sends it back to n1. After the
# network heals, n1 sees the newer term and becomes a follower. Its entry `x=2` is removed. c2 is still retrying, so
# the new leader adds `x=2` after `x=1`.
#
# </details>
#
# A retry can also put a command into the log twice. So every server keeps a deduplication table, as in part 1.2. Here
# it is called `sessions`. The comments refer to rules in the notes.

# %% name="raft-explain-replies" tags=["explain"]
show_source(raft.Server.apply)

# %% [markdown] name="raft-predict-task" tags=["predict"]
# ### Which log is better?
#
# An election's winner copies its log to the others. Two entries *conflict* if they have the same index but different
# terms. A follower deletes its first entry that conflicts with the winner's, and all that follow it. Answer the
# question, and then press play.
#
# ![](two-logs.svg)

# %% name="raft-predict-log" tags=["predict"] fold=true
case = raft.cases.LONG_LOG
Lab(raft.cluster(3, clients=3), schedule=case.schedule, until=case.until, start=370,
    predict=Prediction(**raft.questions.TWO_LOGS), title="Two logs")

# %% [markdown] name="raft-predict-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# n3 wins. A cut-off leader can collect many uncommitted entries, so length says little.
#
# </details>

# %% [markdown] name="raft-explain-election" tags=["explain"]
# ### The rules for a vote
#
# The winner must have every committed entry. So a voter first compares the last entry
# of its own log with the candidate's last entry. The log that ends with the newer term is more *up to date*. If these
# terms are equal, the longer log is more up to date.
#
# 1. A server refuses a request from a term that is older than its own.
# 2. If the request has a newer term, the server moves to that term, even if it then refuses.
# 3. It votes for only one candidate in each term. If that candidate asks again, it says yes again.
# 4. It votes only if the candidate's log is at least as up to date as its own.
#
# The last rule is the *election restriction*. We have not shown that it protects every committed entry, and it is not
# enough by itself. Part 2.4 adds the missing rule, and proves that both together are safe.
#
# ![](split.svg)

# %% [markdown] name="raft-vote-statement" tags=["exercise"]
# ### Exercise: give a vote (20 minutes)
#
# Return `True` if `server` votes for the candidate, and `False` if not. The reply is sent for you, but you have to
# update the server.
#
# - `candidate` is a name, such as `"n2"`.
# - `request.term` is the candidate's term. `request.last_index` and `request.last_term` describe the last entry of its
#   log.
# - `server.term` is the voter's term, and `server.voted_for` is its vote in this term: a name or `None`.
# - `server.last_index` is the index of the voter's last entry, and `server.term_at(index)` is an entry's term. Both are
#   0 for an empty log.
# - `server.adopt(term)` moves the server to a newer term and clears its vote. If `term` is not newer, it does nothing.
# - `server.reset_election_timer()` makes the server wait again before it becomes a candidate. Call it only when you
#   give the vote.

# %% name="raft-vote-exercise" tags=["exercise"] points=10 learned="With these votes and Raft's rule for committing, every new leader has all committed entries."
def grant_vote(server, candidate, request):
    """True if this server votes for the candidate."""
    ### BEGIN SOLUTION
    if request.term < server.term:
        return False
    server.adopt(request.term)
    if server.voted_for not in (None, candidate):
        return False
    mine = (server.term_at(server.last_index), server.last_index)
    if (request.last_term, request.last_index) < mine:
        return False
    server.voted_for = candidate
    server.reset_election_timer()  # only with the vote
    return True
    ### STUB # 1. Is the request from an older term?
    ### STUB # 2. Move to the request's term.
    ### STUB # 3. Is the vote still free, and is the candidate's log up to date?
    ### STUB # 4. Remember the vote, and restart the timer.
    ### STUB raise NotImplementedError("write your answer here")
    ### END SOLUTION

# %% [markdown] name="raft-vote-hints" tags=["hints"]
# 1. A voter is in term 3 and has voted for n1, and its log has entries of the terms 1, 1 and 2. Now n2 asks in term
#    4, with a log of the terms 1 and 3. Go through the four rules for a vote on paper. Start again with a candidate
#    whose log has four entries of term 1, and note what changes in the voter.
# 2. Settle the term before you look at the vote, because a newer term makes the vote free again. Between two logs,
#    the last entry's term decides, and the length counts only if these terms are equal. An equal log is good enough,
#    and a candidate that asks again gets its yes again. Note the vote and restart the timer only when you are sure to
#    say yes.

# %% name="raft-vote-mutant-longest-log" tags=["mutant"] property="Leader Completeness" catalogue="C7"
def grant_vote(server, candidate, request):
    if request.term < server.term:
        return False
    server.adopt(request.term)
    if server.voted_for not in (None, candidate) or request.last_index < server.last_index:
        return False
    server.voted_for = candidate
    server.reset_election_timer()
    return True

# %% name="raft-vote-mutant-last-term-only" tags=["mutant"] property="Leader Completeness" catalogue="C8"
def grant_vote(server, candidate, request):
    if request.term < server.term:
        return False
    server.adopt(request.term)
    if server.voted_for not in (None, candidate) or request.last_term < server.term_at(server.last_index):
        return False
    server.voted_for = candidate
    server.reset_election_timer()
    return True

# %% name="raft-vote-mutant-both" tags=["mutant"] property="Requests are answered" catalogue="C8"
def grant_vote(server, candidate, request):
    if request.term < server.term:
        return False
    server.adopt(request.term)
    newer = request.last_term >= server.term_at(server.last_index) and request.last_index >= server.last_index
    if server.voted_for not in (None, candidate) or not newer:
        return False
    server.voted_for = candidate
    server.reset_election_timer()
    return True

# %% name="raft-vote-mutant-ignores-log" tags=["mutant"] property="Leader Completeness" catalogue="C7"
def grant_vote(server, candidate, request):
    if request.term < server.term:
        return False
    server.adopt(request.term)
    if server.voted_for not in (None, candidate):
        return False
    server.voted_for = candidate
    server.reset_election_timer()
    return True

# %% name="raft-vote-mutant-votes-twice" tags=["mutant"] property="Election Safety" catalogue="C9"
def grant_vote(server, candidate, request):
    if request.term < server.term:
        return False
    server.adopt(request.term)
    if (request.last_term, request.last_index) < (server.term_at(server.last_index), server.last_index):
        return False
    server.reset_election_timer()
    return True

# %% name="raft-vote-mutant-vote-before-term" tags=["mutant"] property="Requests are answered" catalogue="C5"
def grant_vote(server, candidate, request):
    if request.term < server.term or server.voted_for not in (None, candidate):
        return False
    server.adopt(request.term)
    if (request.last_term, request.last_index) < (server.term_at(server.last_index), server.last_index):
        return False
    server.voted_for = candidate
    server.reset_election_timer()
    return True

# %% name="raft-vote-mutant-always-calm" tags=["mutant"] property="Requests are answered" catalogue="C6"
def grant_vote(server, candidate, request):
    server.reset_election_timer()
    if request.term < server.term:
        return False
    server.adopt(request.term)
    if server.voted_for not in (None, candidate):
        return False
    if (request.last_term, request.last_index) < (server.term_at(server.last_index), server.last_index):
        return False
    server.voted_for = candidate
    return True

# %% name="raft-vote-mutant-strictly-newer" tags=["mutant"] property="Requests are answered" catalogue="C8"
def grant_vote(server, candidate, request):
    if request.term < server.term:
        return False
    server.adopt(request.term)
    if server.voted_for not in (None, candidate):
        return False
    if (request.last_term, request.last_index) <= (server.term_at(server.last_index), server.last_index):
        return False
    server.voted_for = candidate
    server.reset_election_timer()
    return True

# %% name="raft-vote-mutant-refuses-its-own-term" tags=["mutant"] property="Requests are answered" catalogue="C5"
def grant_vote(server, candidate, request):
    if request.term <= server.term:
        return False
    server.adopt(request.term)
    if server.voted_for not in (None, candidate):
        return False
    if (request.last_term, request.last_index) < (server.term_at(server.last_index), server.last_index):
        return False
    server.voted_for = candidate
    server.reset_election_timer()
    return True

# %% name="raft-vote-mutant-notes-before-it-compares" tags=["mutant"] property="Requests are answered" catalogue="C5"
def grant_vote(server, candidate, request):
    if request.term < server.term:
        return False
    server.adopt(request.term)
    if server.voted_for not in (None, candidate):
        return False
    server.voted_for = candidate
    if (request.last_term, request.last_index) < (server.term_at(server.last_index), server.last_index):
        return False
    server.reset_election_timer()
    return True

# %% name="raft-vote-mutant-never-waits" tags=["mutant"] property="Who votes waits" catalogue="C6"
def grant_vote(server, candidate, request):
    if request.term < server.term:
        return False
    server.adopt(request.term)
    if server.voted_for not in (None, candidate):
        return False
    if (request.last_term, request.last_index) < (server.term_at(server.last_index), server.last_index):
        return False
    server.voted_for = candidate
    return True

# %% name="raft-vote-mutant-votes-in-the-past" tags=["mutant"] property="Requests are answered" catalogue="C4"
def grant_vote(server, candidate, request):
    server.adopt(request.term)
    if server.voted_for not in (None, candidate):
        return False
    if (request.last_term, request.last_index) < (server.term_at(server.last_index), server.last_index):
        return False
    server.voted_for = candidate
    server.reset_election_timer()
    return True

# %% name="raft-vote-mutant-once-is-enough" tags=["mutant"] property="Requests are answered" catalogue="C5"
def grant_vote(server, candidate, request):
    if request.term < server.term:
        return False
    server.adopt(request.term)
    if server.voted_for is not None:
        return False
    if (request.last_term, request.last_index) < (server.term_at(server.last_index), server.last_index):
        return False
    server.voted_for = candidate
    server.reset_election_timer()
    return True

# %% name="raft-vote-mutant-notes-itself" tags=["mutant"] property="Requests are answered" catalogue="C5"
def grant_vote(server, candidate, request):
    if request.term < server.term:
        return False
    server.adopt(request.term)
    if server.voted_for not in (None, candidate):
        return False
    if (request.last_term, request.last_index) < (server.term_at(server.last_index), server.last_index):
        return False
    server.voted_for = server.id
    server.reset_election_timer()
    return True

# %% name="raft-vote-mutant-leader-refuses" tags=["mutant"] property="Requests are answered" catalogue="C5"
def grant_vote(server, candidate, request):
    if request.term < server.term:
        return False
    if server.role == 'leader':
        return False
    server.adopt(request.term)
    if server.voted_for not in (None, candidate):
        return False
    if (request.last_term, request.last_index) < (server.term_at(server.last_index), server.last_index):
        return False
    server.voted_for = candidate
    server.reset_election_timer()
    return True

# %% name="raft-vote-check" tags=["check"] points=6 title="Votes once in a term, and only for a log that is up to date"
import builtins
import dslab

dslab.verify("raft-vote", grant_vote, dslab.raft.variants.voting, like=dslab.raft.cluster, cases=dslab.raft.cases.VOTE,
             seeds=builtins.range(1, 31), minutes=20)

# %% name="raft-vote-hidden" tags=["hidden"] points=4 title="Does so in runs that you have not seen"
import builtins
import dslab

dslab.verify("raft-vote", grant_vote, dslab.raft.variants.voting, like=dslab.raft.cluster,
             cases=dslab.raft.cases.rotated(dslab.raft.cases.VOTE, 1, 21), seeds=builtins.range(501, 541), minutes=20)

# %% [markdown] name="raft-own-task" tags=["play"]
# These five servers vote with your function.
#
# 1. Play until a server leads. Press *Request* and then *Send*, and wait until all five commit your entry.
# 2. Click the leader and choose *Crash*. The next leader should have your entry.

# %% name="raft-own" tags=["play"] done=["did('request') then count(commit_index > 0) == 5", "did('crash' where state.role == 'leader' and len(state.log) > 0) then not any(role == 'leader') then any(role == 'leader')"] fold=true
Lab(raft.variants.voting(grant_vote, 5, clients=2), seed=7, tab="Log", title="Your votes")

# %% [markdown] name="raft-summary" tags=["reflect"]
# ### In short
#
# In state machine replication, servers start in the same state and apply the same deterministic commands in the same
# order. So they pass through the same states. In Raft, a leader fixes this order, and needs the votes of a majority. A
# server votes for at most one candidate in each term, whose log must be at least as up to date as its own. It compares
# the last terms first, and then the lengths. Random timeouts make split votes rare, but an election still needs
# messages that arrive in time.

# %% [markdown] name="raft-notes" tags=["notes"]
# ### Notes: why one log keeps servers equal

# %% [markdown] name="raft-notes-idea" tags=["notes"]
# #### The problem and the idea
#
# A service should go on when one of its servers crashes. So all servers keep the same commands in a log, in the order
# that a leader chooses. Who takes over when the leader crashes, and what happens to a request that the crash has
# interrupted?

# %% [markdown] name="raft-notes-trace" tags=["notes"]
# #### A worked run: an election
#
# Raft numbers its elections 1, 2, 3 and so on. A *term* is such a number, and also the time for which the winner leads.
#
# ![](timeline.svg)
#
# Three servers start in term 0 as *followers*, which only answer others. Each waits for a leader until its random
# *election timer* ends.
#
# ![](election.svg)
#
# 1. The timer of n2 ends first. It becomes a *candidate*: it starts term 1, votes for itself, and asks for votes.
# 2. Each server has one vote in each term. n1 and n3 give theirs to n2.
# 3. Two votes of three are a majority, so n2 leads.
# 4. n2 now sends regular *heartbeats*. Each restarts the followers' timers, so they start no election.
#
# #### A worked run: a candidate is refused
#
# The winner will copy its log to the others. So it must hold every *committed* entry, which a leader has declared
# final. In this run, n1 led term 1 and committed `x=1` and `y=2`. Then it crashed, before `y=2` reached n3. Each
# entry carries the term in which it was created.
#
# ![](refused.svg)
#
# 1. n3 asks first. Its request gives the index and term of its last entry.
# 2. Both logs end with term 1, but that of n3 is shorter. So n2 refuses, which saves `y=2`.
# 3. Nobody wins term 2. The timer of n2 ends, and it starts term 3.
# 4. In this new term, the vote of n3 is free again.
# 5. n2 leads, and holds both entries.
#
# A voter refuses if its own log is more *up to date*: its last term is higher, or equal with a longer log. This is the
# *election restriction*.

# %% [markdown] name="raft-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/raft/protocol.py"]
# #### Algorithm: Raft's election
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
# | `next_index` | for each follower, the first index that the leader will send | set in R7 | no |
# | `match_index` | for each follower, the highest index that it has confirmed | set in R7 | no |
#
# We write `last_index` and `last_term` for the index and term of the log's last entry. Both are 0 for an empty log.
#
# Followers and candidates run the election timer, whose length is drawn at random each time. A server that stops
# leading starts this timer. A running timer is restarted only where a rule says "restart".
#
# **Messages.** A candidate sends `RequestVote(term, last_index, last_term)`, and the reply is `Vote(term, granted)`. A
# leader's heartbeat is `AppendEntries`, and the reply is `Appended(term, success, match_index)`. Every message carries
# its sender's `term`.
#
# In the rules, "you" are the server, and `m` is the message that has arrived. So `term` is your own term, and `m.term`
# is the sender's. The rules of an event run in order, as one atomic step, and "stop" skips the rest. Messages leave
# only after durable changes are written. Events that are not listed change nothing.
#
# **Any message `m` from a server arrives.** Before the rules for its kind, compare the terms, because you or the sender
# may have missed an election.
#
# - **R1.** If `m.term > term`, set `term` to `m.term`, clear `voted_for`, and become a follower. Your vote and your
#   role belonged to a term that is now over.
# - **R2.** If `m.term < term`, refuse and stop, so that old leaders and late replies change nothing. Answer
#   `RequestVote` with `Vote(term, False)`, and `AppendEntries` with `Appended(term, False, 0)`. Ignore a reply.
#
# **The election timer ends.** You have heard from no leader for a while, so you try to become the leader.
#
# - **R3.** Add 1 to `term`, and become a candidate. Vote for yourself: set `voted_for` and `votes` to yourself alone.
#   Send all others `RequestVote`, with the index and term of your last entry. Restart the election timer, so that you
#   try again if nobody wins.
#
# **`RequestVote` arrives.** Give your vote, unless that could elect a second leader or lose a committed entry.
#
# - **R4.** If `voted_for` names a server other than the sender, reply `Vote(term, False)` and stop. A second vote could
#   give this term two leaders.
# - **R5.** If your log is more up to date, reply `Vote(term, False)` and stop, because the candidate may lack a
#   committed entry. Yours is more up to date if `last_term > m.last_term`, or if these are equal and
#   `last_index > m.last_index`.
# - **R6.** Set `voted_for` to the sender, and reply `Vote(term, True)`. Restart the election timer, to give the
#   candidate time to win.
#
# **A candidate receives `Vote`.** Wait for a majority, which only one candidate of a term can get.
#
# - **R7.** If `m.granted`, add the sender to the set `votes`. If `votes` now holds a majority, become the leader. For
#   each follower, set `next_index` to `last_index + 1` and `match_index` to 0. Send `AppendEntries` at once (R8
#   of 2.4), so that the others learn who has won.
#
# **Departures.** This is the election of Figure 2 in the extended paper, with the names of our code. Part 2.4 adds the
# rules for copying the log, and explains the first values of `next_index` and `match_index`. There, a heartbeat that is
# not from an older term makes its receiver a follower, and restarts the receiver's election timer.

# %% [markdown] name="raft-notes-reasons" tags=["notes"]
# #### Why the election has these rules
#
# **Terms expose old leaders and old messages (R1, R2).** A leader that was cut off does not know that it has been
# replaced. When its heartbeat finally reaches a server of the newer term, that server refuses. The refusal carries the
# newer term, so the old leader becomes a follower. Late replies are dangerous too. A vote from term 2 must not count in
# term 3, where the same voter may have chosen another candidate.
#
# **Every attempt has a new term (R3).** Suppose that all three servers become candidates at once. Each has voted for
# itself, so nobody can win this term. Only a new term makes the votes free again. The timers are random, so next time
# one server will probably ask before the others start.
#
# **A server votes for one candidate in a term (R4, R7).** Any two majorities share a server, so two winners would both
# need that server's vote. The network can duplicate a vote, so `votes` is a set, which counts each voter once.
#
# A crash must not erase a vote, as the next run shows. So `term` and `voted_for` are on the disk before the vote
# leaves.
#
# ![](forgotten-vote.svg)
#
# **The last term counts before the length (R5).** A leader that is cut off can append many entries, and commit none.
#
# In the next run, n1 returns, hears of term 2, and starts term 3. If the longer log wins, n1 can erase the committed
# `c=3`. Under R5, n3 would refuse: its log ends with term 2, and that of n1 with term 1.
#
# ![](longer-log.svg)
#
# If two logs end with the same term, both were copied from that term's leader, which only appends. Then the longer log
# holds all of the shorter one (Lemma 2.4.2), so the length decides.
#
# **A refusal does not restart a follower's timer (R6).** Otherwise a candidate with an old log could ask again and
# again, and keep delaying the servers that can win.

# %% [markdown] name="raft-notes-trace-machine" tags=["notes"]
# #### What the leader does with a request
#
# Once it is elected, the leader serves clients. If nothing fails, a request such as `x=1` takes four steps.
#
# 1. The leader appends the command to its log, in an entry of its own term.
# 2. It sends the entry to the followers, which store it and confirm this.
# 3. When a majority holds the entry, counting the leader, the leader commits it. This commits all earlier entries too.
# 4. The leader *applies* the entry: it runs the command on its own data. Then it replies. The followers apply the
#    entry when they hear that it is committed.
#
# Part 2.4 has the rules for copying and committing. Here we need only their result: all servers apply the same entries
# in the same order.
#
# #### A worked run: a request and its retry
#
# If the leader crashes before it replies, the client can't tell whether its command will run. So a client numbers its
# requests, and repeats each until it gets a reply.
#
# ![](retried.svg)
#
# 1. n1 appends request 1 and copies it, but crashes before it commits.
# 2. n2 wins term 2. It does not know whether the entry is committed.
# 3. c1 repeats its request. n2 has no result for it yet, so it appends it again.
# 4. n2 commits both entries with n3. At index 1, it runs `x=1`, records the request's number and result, and replies.
#    At index 2, it finds this number, and only replies.
#
# The request is in the log twice, but its command has run once. This matters if the command is "add 10 euros", or if
# another client's write stands between the two entries.
#
# The next box has the rules. Its labels begin at R19, because part 2.4 uses R8 to R18 for copying the log.

# %% [markdown] name="raft-notes-algorithm-machine" tags=["notes", "algorithm"] code=["protocols/raft/protocol.py"]
# #### Algorithm: A state machine on the log
#
# **State.** The machine's state is the data `store` and the deduplication table `sessions`. For each client, a row of
# this table holds the number and the result of the latest request that has run. A client without a row has the
# number 0. The variable `last_applied` counts the applied entries. A crash erases all three, and the server rebuilds
# them from the log.
#
# **Messages.** A client sends `ClientRequest(number, command)`, and the reply is
# `ClientReply(number, ok, result, leader)`. A request is stored in the log as `Entry(term, command, client, number)`.
#
# **A server starts or restarts.** It will build its state from the log, so it must begin where all servers begin.
#
# - **R19.** Begin in the state $s_0$, in which `store` and `sessions` are empty. Set `last_applied` to 0, so that no
#   entry is skipped.
#
# **The entry after `last_applied` is known to be committed.** No leader can remove this entry any more, so it is safe
# to apply.
#
# - **R20.** Add 1 to `last_applied`, and apply the entry by R21 in the same atomic step. Nothing else changes a running
#   machine's state, because the other servers would not make that change.
# - **R21.** If `entry.number` is above the client's number in `sessions`, run the command, and put the number and
#   result into that row. Otherwise the entry is a retry, whose command must not run again.
# - **R22.** If you lead, reply to the client with `entry.number` and the result in the client's row. The number tells
#   the client which request you are answering.
#
# **A client's request arrives.** Get the request into the leader's log, unless that is no longer needed.
#
# - **R23.** If you do not lead, reply with `ok` false and stop, because only the leader orders commands. If you know
#   who sends this term's `AppendEntries`, put that name into the reply's field `leader`. The client can then ask there.
# - **R24.** If the client's row has the request's number, the command has run: reply with the row's result, and stop.
#   If you have appended the request in your current term, and not yet applied it, stop: you will reply when you apply
#   it. Otherwise append the request to the log (R9 of 2.4). A copy from an older term does not count, because alone it
#   might never be committed.
#
# **Departures.** These rules follow §8 of the extended paper, but reads go through the log too.

# %% [markdown] name="raft-notes-reasons-machine" tags=["notes"]
# #### Why a retry is tested twice
#
# The test on arrival (R24) only saves work. It can't keep every retry out of the log, because `sessions` knows only the
# entries that have been applied. The test that protects the data is the one that every server makes when it applies an
# entry (R21). One row for each client is enough, since a client sends a new request only when it has the previous
# result.
#
# A very late retry may find the result of a newer request in the row. The leader then sends that result under the old
# number (R22). This does no harm, because the client has finished the old request, and ignores replies with its number.
#
# In the run, why does n2 not simply wait for the entry at index 1? That entry is from an older term, so n2 can commit
# it only together with one of its own (part 2.4). Without a new entry, c1 would wait for ever.

# %% [markdown] name="raft-notes-model" tags=["notes"]
# #### System model
#
# - **M1.** There is a fixed set of $n \ge 2$ servers. They may crash and restart (crash-recovery), but follow the
#   rules.
# - **M2.** Durable state is in stable storage, so it survives a crash. All other state is reset.
# - **M3.** The system is asynchronous. Messages may be delayed without bound, lost, duplicated or reordered, but not
#   changed or invented.
# - **M4.** No two servers apply different entries at the same index. A server that applies an index again after a
#   restart applies the same entry as before.
# - **M5.** Applying an entry is deterministic.
# - **M6.** A client numbers its requests 1, 2, 3 and so on. It repeats a request under the same number until it has the
#   result, and only then sends the next.
#
# The election needs only M1 to M3. The other three are for the service that runs on the log. M4 is called State Machine
# Safety. Here we assume it of the log, and Theorem 2.4.2 proves it for Raft.
#
# #### Definitions
#
# - A *state machine* is a program that has a state and applies one command at a time. Each command gives a new state
#   and a result.
# - *Determinism* means that the new state and the result depend only on the old state and the command. Such a command
#   is *deterministic*.
# - *State machine replication* runs the same state machine on several servers, and gives all of them the same commands
#   in the same order.
# - A *replicated log* is the list of these commands, which each server stores. An entry's position is its *index*.
# - One log is a *prefix* of another if the other begins with all its entries.
# - To *commit* an entry is to declare it final, so that servers may apply it.
# - A *follower* is a Raft server that only answers leaders and candidates. A *candidate* is one that asks for votes to
#   become the leader, with the message `RequestVote`.
# - A *split vote* is an election in which several candidates share the votes, so that none has a majority.
# - One log is more *up to date* than another if its last entry has a higher term. With equal last terms, the longer log
#   is more up to date.
# - The *election restriction* is Raft's rule that a server refuses its vote if its own log is more up to date than the
#   candidate's.
# - A *network partition* divides the servers into groups, between which no message arrives.

# %% [markdown] name="raft-notes-theorem" tags=["notes"]
# #### The theorems
#
# The idea is that the log alone fixes one sequence of states. Servers differ only in how far along this sequence they
# are.
#
# **Theorem 2.3.1 (Equal states).** Under M4, M5, R19 and R20, servers that have applied equally many entries since
# their last start have the same state. This holds even if they get there at different times.
#
# **Proof.**
#
# 1. All servers that apply an entry at index $i$ apply the same one (M4). Call it $e_i$.
# 2. Let $s_i$ be the state that results from applying $e_i$ to $s_{i-1}$. Since applying is deterministic (M5), $s_i$
#    is the same on every server and at any time.
# 3. We show by induction on a server's events that the server has the state $s_i$ whenever it has applied $i$ entries.
#    This holds after each start, because the server begins in $s_0$ with no entry applied (R19).
# 4. Suppose that the server has applied $i$ entries and has the state $s_i$. Until it crashes, its state changes only
#    when it applies the entry at index $i + 1$ (R20).
# 5. That entry is $e_{i+1}$ (step 1), so the new state is $s_{i+1}$ (step 2). ∎
#
# ![](states.svg)
#
# **Theorem 2.3.2 (At most once).** A request may be in the log several times. Under M4 to M6 and R19 to R21, its
# command still runs at no more than one index, which is the same on all servers.
#
# **Proof.** Let $j$ be the first index that holds the request. Let $k$ be the request's number, which every retry
# repeats (M6).
#
# 6. In $s_j$, the table's number for this client is at least $k$. Either the number was that high before, or applying
#    $e_j$ has set it to $k$ (R21).
# 7. The number in a row is only ever replaced by a higher one (R21). So this client's number is at least $k$ in all
#    later states.
# 8. Every server passes through these same states (Theorem 2.3.1). At an index after $j$, it therefore finds that $k$
#    is not above the client's number, and skips the command (R21). ∎
#
# ![](once.svg)
#
# Step 8 is the reason why the table belongs to the state. Every server builds the same table from the log. So a new
# leader recognises a retry, even if the client sent the original request to another server.

# %% [markdown] name="raft-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Each row is a run of Raft in which one assumption or rule does not hold.
#
# | without | what happens | first false line |
# |---|---|---|
# | M4 | The longer log wins the election. n2 has applied `c=3` at index 1, and n1 applies `a=1` there. | step 1 |
# | M5 | The command `t=now` stores the time. Each server applies it at another moment. | step 2 |
# | R19 | n3 restarts without its data, but remembers that it has applied one entry. | step 3 |
# | R20 | n1 writes `x=1` as soon as the request arrives, although it is cut off. | step 4 |
# | R21 | A retry adds `x=1` again, after `x=2`. All servers run it twice, so they stay equal. | Theorem 2.3.2 |

# %% [markdown] name="raft-without-task" tags=["notes"]
# Switch an assumption or rule off, press play, and watch the first false line of the proof turn red. Switch it on again
# to see how Raft survives the same faults.

# %% name="raft-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(raft.machine_theory.PROOF, "M5")

# %% [markdown] name="raft-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# The theorems do not say that servers are equal at the same moment. A follower may be far behind, and so may a leader
# that is cut off. If such a server answered a read from its own data, the client could get an old value. For this
# reason, our Raft puts reads into the log too.
#
# Theorem 2.3.2 is about the state alone. Every server runs the command, and runs it again after a restart. A command
# that sends an email would send many.
#
# Neither theorem says that a leader is ever elected. The election timeout is the time that a follower waits before it
# becomes a candidate. If votes always take longer than that, every candidate starts a new term before its votes arrive.
# So random timeouts break ties between candidates, but they are no escape from FLP. Raft needs partial synchrony: for
# long enough, a majority must run and exchange messages well within the election timeout.
#
# #### In real systems
#
# State machine replication goes back to Lamport and Schneider. The store etcd is a state machine on top of Raft. By
# default, its leader sends a heartbeat every 100 ms, and its election timeout is based on 1,000 ms. Real servers also
# save their state from time to time, so that a restart need not begin at $s_0$. They must save `last_applied` with it,
# to know where in the log to continue.
#
# MySQL can replicate by sending its SQL statements. But a statement that calls `UUID()` is not deterministic, so each
# server would store another value. By default, MySQL therefore runs a statement on one server only, and sends the
# changed rows to the others.

# %% [markdown] name="raft-problem-retries" tags=["problem"]
# #### Problems
#
# **Problem 1 (4 marks).** All four entries of this log are committed, and the model and rules hold. The command `x`
# reads the value.
#
# | index | 1 | 2 | 3 | 4 |
# |---|---|---|---|---|
# | client and number | c1, 1 | c2, 1 | c1, 1 | c2, 2 |
# | command | `x=1` | `x=2` | `x=1` | `x` |
#
# What does the read return, and what would it return without deduplication? n2 has applied one entry, and n3 has
# applied three. Which values do they hold? Does this contradict Theorem 2.3.1?
#
# ![](retry.svg)
#
# <details><summary>Solution and marks</summary>
#
# - The read returns 2. At index 3, the table already has the number 1 for c1, so the command does not run. **(1)**
# - Without deduplication, index 3 would write again, and the read would return 1. **(1)**
# - n2 holds `x=1`, and n3 holds `x=2`. **(1)**
# - There is no contradiction, because the theorem compares only servers that have applied equally many entries. **(1)**
#
# </details>

# %% [markdown] name="raft-problem-saved" tags=["problem"]
# **Problem 2 (4 marks).** We change R19. A server sometimes saves its state and its count of applied entries, in one
# atomic step. After a crash, it continues from the last pair that it saved, if there is one. Prove that Theorem 2.3.1
# still holds, where the count now includes the saved entries. Then use the log of Problem 1 to show that saving the
# data without the table is wrong.
#
# <details><summary>Solution and marks</summary>
#
# - Use the same induction over all events of a server, across its restarts. Only step 3 changes. **(1)**
# - When the server saved the count $i$, it had the state $s_i$, by the induction hypothesis. **(1)**
# - Saving is atomic, so it restarts with a matching pair of $i$ and $s_i$. Steps 4 and 5 apply as before. **(1)**
# - A server that restarts after index 2 with an empty table runs index 3. It then holds `x=1`, but the others hold
#   `x=2`. **(1)**
#
# </details>

# %% [markdown] name="raft-problem-expiry" tags=["problem"]
# **Problem 3 (4 marks).** The deduplication table grows with every new client. A designer lets each server delete a row
# one hour after writing it, by its own clock. "The data is not touched, so it stays equal." Judge this design, and
# improve it. Which guarantee does even the improved design weaken?
#
# <details><summary>Solution and marks</summary>
#
# - The table is part of the state, and now it changes without an entry. This drops R20, and also R21, under which a
#   client's number only rises. M5 still holds, since applying an entry reads no clock. **(1)**
# - A late retry may find its row on one server, but not on another. Only the second runs it again, so their data can
#   differ. **(1)**
# - Let the leader put the deletion into the log, as a command. Then all servers delete the row at the same
#   index. **(1)**
# - Theorem 2.3.2 no longer holds for a retry after the deletion, unless servers refuse clients whose row is
#   gone. **(1)**
#
# </details>

# %% [markdown] name="raft-problem-split" tags=["problem", "solution"]
# **Problem 4 (5 marks): An election in Raft.** The leader of three Raft servers crashes and stays down. Both followers
# have equal logs and terms, and restart their election timers at the same moment. Each timeout is drawn independently
# and uniformly from 150 to 300 ms. Every message takes 15 ms, and steps take no time.
#
# (a) What is a split vote, and when does the first election end in one?
#
# (b) How likely is that?
#
# (c) What happens if every message takes 200 ms instead?
#
# <details><summary>Solution and marks</summary>
#
# - (a) In a split vote, several candidates share the votes of a term, and none has a majority. **(1)**
# - (a) It occurs if the timeouts differ by less than 15 ms. Then each server votes for itself before the other's
#   request arrives. **(1)**
# - (b) The probability is $1 - (135/150)^2 = 0.19$. **(1)**
# - (c) With 200 ms, a vote arrives 400 ms after its request was sent. By then the candidate has left that term. **(1)**
# - (c) So no leader is ever elected, whichever timeouts are drawn. Liveness needs a bound on delays that fits the
#   timeouts. **(1)**
#
# In (b), accept any right way to 0.19, such as an area or an integral. In (c), any argument that no vote arrives in
# time, so that nobody is elected, earns both rows.
#
# </details>

# %% [markdown] name="raft-reading" tags=["reading"]
# ### Reading
#
# - Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (extended version), §2, §5.2 and §5.4.1.
#   Its §5.6 is about timing, and §8 about repeated requests.
# - After part 2.4, you can write the whole election in the workshop [build-raft](workshops/build-raft.ipynb).
