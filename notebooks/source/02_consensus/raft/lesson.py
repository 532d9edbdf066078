# %% [markdown] name="raft-why" tags=["why"]
# ## Raft's elections: who may lead?

# %% name="raft-setup"
from dslab import Lab, Prediction, Staging, show_source, show_without
from dslab.protocols import raft

# %% [markdown] name="raft-elect-task" tags=["play"]
# <details><summary>The steps of this lab</summary>
#
# 1. Press play and watch the election. How many votes does n1 need?
# 2. Delay the "vote?" that reaches n2: drag its head below the point where n2 becomes a candidate. Why does n1 still
#    win?
# 3. In the same way, delay the "vote?" from n1 to n3. Why does nobody win this term?
#
# </details>

# %% name="raft-elect" tags=["play"] done=["n1.role == 'leader'", "did('delay' where source == 'n1' and target == 'n2') then n2.role == 'candidate' then any(role == 'leader')", "did('delay' where source == 'n1' and target == 'n3') then count(role == 'candidate') == 3"] fold=true targets=["*Play*", "n1>n2 below candidate at n2", "n1>n3 below candidate at n3"]
servers = raft.cluster(3, server=raft.guides.Narrated, clients=0, latency=20, disk=0)
servers.staging = Staging(omitted=("AppendEntries",))  # heartbeats get no arrow
Lab(servers, seed=3951, until=300, picture="Lanes", title="One election")

# %% [markdown] name="raft-purpose" tags=["why"]
# Paxos decides a single value, but a service has to agree on one command after another. Raft solves this problem.

# %% [markdown] name="raft-elect-answer" tags=["play"]
# A leader sends *heartbeat* messages at regular intervals to the other servers, its *followers*. If a follower hears
# none before its timer expires, it becomes a [candidate](#lab-candidate): it starts a new [term](#lab-term), votes for
# itself, and sends `RequestVote` to ask the others for their votes. Each server has one vote per term, and a candidate
# that wins a majority becomes leader. The lab labels each `RequestVote` "vote?".
#
# <details><summary>With the keyboard</summary>
#
# Tab to the arrows, select one with ← and →, and press Enter. Choose *Delay…* and then *Apply*.
#
# </details>
#
# <details><summary>What happened?</summary>
#
# n1 needs two votes. When n2 times out and votes for itself, n1 still has its own vote and n3's. With both requests
# delayed, every server votes for itself. It then refuses the others, so nobody wins term 1. If you press play
# again, n3 wins term 2 because its timer expires first.
#
# </details>
#
# If several candidates compete in the same term, it can happen that none gets a majority. To make such a *split vote*
# rare, each timeout is chosen at random.
#
# ![](roles.svg)

# %% [markdown] name="raft-incident" tags=["why"]
# Ongaro and Ousterhout, who published Raft in 2014, designed it to be easy to understand. When they taught both Paxos
# and Raft to 43 students, 33 scored higher on the Raft test. In this part you will write the rule that decides how a
# Raft server votes.

# %% [markdown] name="raft-explain-log" tags=["explain"]
# ### The same commands in the same order
#
# If servers start with the same data and run the same commands in the same order, they end up with the same data. For
# this to work, the commands must be *deterministic*: they must not read a clock or generate a random number, for
# example. Keeping servers identical in this way is called *state machine replication*. Each server stores the commands
# in a list called the *replicated log*, and an entry's position in the log, counting from 1, is its index.
#
# The leader appends each command to its log, tagged with the current term (the number of the election it won), and
# sends this entry to the other servers. Once a majority has stored the new entry during that term, the leader *commits*
# it: the entry is now final. Only then does the leader run the command and reply to the client.
#
# ![](log.svg)

# %% [markdown] name="raft-play-task" tags=["play"]
# ### Cut the cluster in two
#
# Sometimes a network splits into groups that can't reach each other; this is called a *network partition*. In the lab
# below, n1 is the [leader](#lab-leader), and the clients c1 and c2 can always reach all servers. Since a client sends
# only one request at a time, we use one client for each side.
#
# 1. Press *Partition*, click n1 and n2, and press *Cut 6 links*. Wait until the other side has elected its own leader.
# 2. Press *Request*, and *Send* `x=1` from c1 to the new leader.
# 3. In the same way, send `x=2` from c2 to n1. Which of the two requests gets a reply?
# 4. Press *Heal*. What happens to `x=2` in n1's log?
# 5. Press play. Does `x=2` return?

# %% name="raft-play" tags=["play"] done=["side('n1') == ['n1', 'n2'] and count(role == 'leader') == 2", "did('request', 'x=1' where client == 'c1' and to != 'n1' and state.role == 'leader') and side('n1') == ['n1', 'n2'] then answered('x=1')", "did('request', 'x=2', 'c2' where to == 'n1') and side('n1') == ['n1', 'n2'] then wait 700", "side('n1') == ['n1', 'n2'] and len(n1.log) >= 1 then did('heal') then n1.commit_index >= 1", ""] fold=true targets=["*Partition*; n1; n2; *Cut 6 links*", "*Request*", "*Request*", "*Heal*", "*Play*"]
Lab(raft.cluster(5, clients=2), seed=7, start=400, title="Cut the cluster in two")

# %% [markdown] name="raft-play-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# Only `x=1` gets a reply, because n1 can't reach a majority. c2 also tries n2, which redirects it to n1. When the
# partition heals, n1 sees the newer term and steps down to follower, and its `x=2` entry is discarded. But c2 is still
# retrying, so the new leader appends `x=2` after `x=1`.
#
# </details>
#
# A retry can also cause a command to appear in the log twice, so every server keeps a deduplication table like the one
# in part 1.2. Here it is called `sessions`. The comments refer to rules in the notes.

# %% name="raft-explain-replies" tags=["explain"]
show_source(raft.Server.apply)

# %% [markdown] name="raft-predict-task" tags=["predict"]
# ### Which log is better?
#
# The winner of an election copies its log to the others. Two entries *conflict* if they have the same index but
# different terms. A follower deletes the first entry in its log that conflicts with the winner's, along with every
# entry after it. Make your prediction, then press play.
#
# ![](two-logs.svg)

# %% name="raft-predict-log" tags=["predict"] fold=true
case = raft.cases.LONG_LOG
Lab(raft.cluster(3, clients=3), schedule=case.schedule, until=case.until, start=370,
    predict=Prediction(**raft.questions.TWO_LOGS), title="Two logs")

# %% [markdown] name="raft-predict-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# n3 wins. A leader that is cut off can accumulate many uncommitted entries, so length alone tells us little.
#
# </details>

# %% [markdown] name="raft-explain-election" tags=["explain"]
# ### The voting rules
#
# The winner must have every committed entry, so before voting, a server compares the last entry in its own log with the
# last entry in the candidate's. The log that ends with the newer term is more *up to date*; if both end with the same
# term, the longer one is.
#
# 1. A server rejects any request whose term is older than its own.
# 2. If the request has a newer term, the server adopts that term, even if it goes on to reject the request.
# 3. It votes for only one candidate per term, but says yes again if the same candidate asks again.
# 4. It votes only if the candidate's log is at least as up to date as its own.
#
# The last rule is known as the *election restriction*. We have not shown that it protects every committed entry, and in
# fact it is not enough on its own. Part 2.4 adds the missing rule and proves that the two together are safe.
#
# ![](split.svg)

# %% [markdown] name="raft-vote-statement" tags=["exercise"]
# ### Exercise: grant a vote (20 minutes)
#
# Return `True` if `server` votes for the candidate, and `False` otherwise. The reply is sent for you, but you must
# update the server's state yourself.
#
# - `candidate` is a name, such as `"n2"`.
# - `request.term` is the candidate's term. `request.last_index` and `request.last_term` describe the last entry of its
#   log.
# - `server.term` is the voter's term, and `server.voted_for` is the server it has voted for in this term: a name or
#   `None`.
# - `server.last_index` is the index of the voter's last entry, and `server.term_at(index)` is an entry's term. Both are
#   0 for an empty log.
# - `server.adopt(term)` moves the server to a newer term and clears its vote. If `term` is not newer, it does nothing.
# - `server.reset_election_timer()` restarts the wait before the server becomes a candidate. Call it only when you grant
#   the vote.

# %% name="raft-vote-exercise" tags=["exercise"] points=10 learned="With this voting rule and Raft's commit rule, every new leader has all committed entries."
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
# 1. A voter in term 3 has voted for n1, and its log has entries from terms 1, 1 and 2. Now n2, whose entries are from
#    terms 1 and 3, asks for its vote in term 4. Work through the four voting rules on paper. Then start again with a
#    candidate whose log has four entries from term 1, and note how the voter's state changes.
# 2. Deal with the term before you look at the vote, because in a newer term the server is free to vote again. When you
#    compare logs, the term of the last entry comes first, and length only breaks ties. An equally up-to-date log is
#    good enough, and a candidate that already has the vote gets another yes if it asks again. Record the vote and
#    restart the timer only once you know that the answer is yes.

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

# %% name="raft-vote-check" tags=["check"] points=6 title="Votes once per term, and only for a log that is up to date"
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
# These five servers use your function to vote.
#
# 1. Play until a leader is elected. Press *Request* and then *Send*, and wait until the leader commits your entry.
# 2. Click the leader and choose *Crash*. The next leader should have your entry.

# %% name="raft-own" tags=["play"] done=["did('request') then any(commit_index > 0)", "did('crash' where state.role == 'leader' and len(state.log) > 0) then not any(role == 'leader') then any(role == 'leader')"] fold=true targets=["*Play*", ""]
Lab(raft.variants.voting(grant_vote, 5, clients=2), seed=7, tab="Log", title="Your votes")

# %% [markdown] name="raft-again-task" tags=["play"]
# Here are the two logs from your prediction again. If the longer log won, n1 would erase the committed entry `c=3`.
# This time, your function decides. Press play and see whether n3 refuses its vote, becomes leader, and copies `c=3` to
# n1.

# %% name="raft-again" tags=["play"] fold=true
case = raft.cases.LONG_LOG
Lab(raft.variants.voting(grant_vote, 3, clients=3), schedule=case.schedule, until=580, start=381, tab="Log",
    title="Two logs and your votes")

# %% [markdown] name="raft-summary" tags=["reflect"]
# ### In short
#
# In state machine replication, servers start in the same state and apply the same deterministic commands in the same
# order, so they pass through the same states. In Raft, that order is chosen by a leader, which must be elected by a
# majority. A server votes for at most one candidate per term, and only if the candidate's log is at least as up to date
# as its own. Logs are compared first by their last term and then by length. Randomized timeouts make split votes rare,
# but an election still depends on messages arriving in time.

# %% [markdown] name="raft-notes" tags=["notes"]
# ### Notes: why one log keeps servers identical

# %% [markdown] name="raft-notes-idea" tags=["notes"]
# #### The problem and the idea
#
# A service should keep running when one of its servers crashes. To make this possible, all servers keep the same
# commands in a log, in an order chosen by a leader. But who takes over when the leader itself crashes, and what happens
# to a request that was in progress at the time?

# %% [markdown] name="raft-notes-trace" tags=["notes"]
# #### A worked run: an election
#
# Raft numbers its elections 1, 2, 3 and so on. The word *term* refers both to this number and to the period during
# which the winner leads.
#
# ![](timeline.svg)
#
# Three servers start in term 0 as *followers*, which only respond to other servers. Each waits to hear from a leader
# until its randomized *election timer* expires.
#
# ![](election.svg)
#
# 1. n2's timer expires first, so n2 becomes a *candidate*: it starts term 1, votes for itself, and asks for votes.
# 2. Each server has one vote per term, and n1 and n3 give theirs to n2.
# 3. Two votes out of three are a majority, so n2 becomes leader.
# 4. n2 now sends regular *heartbeats*. Each one restarts the followers' timers, which keeps them from starting an
#    election.
#
# #### A worked run: a candidate is refused
#
# Because the winner will copy its log to the others, it must hold every *committed* entry, that is, every entry that a
# leader has declared final. In this run, n1 was the leader in term 1 and committed `x=1` and `y=2`, but crashed before
# `y=2` reached n3. Each entry carries the term in which it was created.
#
# ![](refused.svg)
#
# 1. n3 asks first. Its request gives the index and term of its last entry.
# 2. Both logs end with term 1, but n3's is shorter, so n2 refuses. This keeps `y=2` from being lost.
# 3. Nobody wins term 2. When n2's timer expires, n2 starts term 3.
# 4. In this new term, n3 is free to vote again.
# 5. n2 becomes leader, and it has both entries.
#
# A voter refuses if its own log is more *up to date*: either its last term is higher, or the last terms are equal and
# its log is longer. This is the *election restriction*.

# %% [markdown] name="raft-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/raft/protocol.py"]
# #### Algorithm: Raft's election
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
# | `next_index` | for each follower, the first index that the leader will send | set in R7 | no |
# | `match_index` | for each follower, the highest index that it has acknowledged | set in R7 | no |
#
# We write `last_index` and `last_term` for the index and term of the log's last entry. Both are 0 for an empty log.
#
# Followers and candidates run the election timer, whose duration is chosen at random each time. A server starts this
# timer when it stops being leader. A running timer is restarted only where a rule says "restart".
#
# **Messages.** A candidate sends `RequestVote(term, last_index, last_term)`, and the reply is `Vote(term, granted)`. A
# leader's heartbeat is `AppendEntries`, and the reply is `Appended(term, success, match_index)`. Every message carries
# its sender's `term`.
#
# In the rules, "you" are the server, and `m` is the incoming message, so `term` is your own term and `m.term` is the
# sender's. The rules for an event run in order, as one atomic step, and "stop" skips the rest. Messages are sent only
# after changes to durable state have been written. Events that are not listed have no effect.
#
# **Any message `m` from a server arrives.** Before applying the rules for its type, compare terms, because either you
# or the sender may have missed an election.
#
# - **R1.** If `m.term > term`, set `term` to `m.term`, clear `voted_for`, and become a follower. Your vote and your
#   role belonged to a term that is now over.
# - **R2.** If `m.term < term`, refuse and stop, so that stale leaders and late replies have no effect. Answer
#   `RequestVote` with `Vote(term, False)`, and `AppendEntries` with `Appended(term, False, 0)`. If `m` is a reply,
#   ignore it.
#
# **The election timer expires.** You have not heard from a leader for a while, so you try to become leader yourself.
#
# - **R3.** Increment `term` and become a candidate. Vote for yourself: set `voted_for` and `votes` to yourself alone.
#   Send `RequestVote` to all other servers, with the index and term of your last entry. Restart the election timer, so
#   that you try again if nobody wins.
#
# **`RequestVote` arrives.** Grant your vote, unless doing so could elect a second leader or lose a committed entry.
#
# - **R4.** If `voted_for` names a server other than the sender, reply `Vote(term, False)` and stop. A second vote could
#   give this term two leaders.
# - **R5.** If your log is more up to date, reply `Vote(term, False)` and stop, because the candidate may lack a
#   committed entry. Yours is more up to date if `last_term > m.last_term`, or if these are equal and
#   `last_index > m.last_index`.
# - **R6.** Set `voted_for` to the sender and reply `Vote(term, True)`. Restart the election timer to give the candidate
#   time to win.
#
# **A candidate receives `Vote`.** Wait for a majority, which only one candidate per term can get.
#
# - **R7.** If `m.granted`, add the sender to the set `votes`. If `votes` now holds a majority, become the leader. For
#   each follower, set `next_index` to `last_index + 1` and `match_index` to 0. Send `AppendEntries` at once (R8
#   of 2.4), so that the others learn who has won.
#
# **Departures.** This is the election from Figure 2 of the extended paper, with the names used in our code. Part 2.4
# adds the rules for replicating the log and explains the initial values of `next_index` and `match_index`. Under those
# rules, a server that receives a heartbeat becomes a follower and restarts its election timer, unless the heartbeat is
# from an older term.

# %% [markdown] name="raft-question-old-leader" tags=["notes"]
# **Question.** n1 is the leader in term 2, but it has been cut off for a while. Its heartbeat finally reaches n2, which
# is in term 4. How does n2 reply, and what does the reply do to n1?
#
# <details><summary>Answer</summary>
#
# n2 rejects the heartbeat with `Appended(4, False, 0)` (R2). The rejection carries the newer term, so n1 adopts term 4,
# steps down and becomes a follower (R1).
#
# </details>

# %% name="raft-question-old-leader-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    success=Value("the reply's success field: True or False", False, "Which rule applies to an older term?"),
    term=Value("n1's term afterwards", 4, "Which term does the reply carry, and what does n1 do with it?",
               [(2, "Does the rule for a higher term apply to replies too?"),
                (3, "Does n1 count the terms that it has missed one at a time?"),
                (5, "Has n1's election timer expired yet?")]),
    role=Choice("n1's role afterwards", "follower",
                {"leader": "In which term was n1 elected?", "candidate": "Which event makes a server a candidate?"}),
    afterwards="Now compare your reasons with the answer.",
)

# %% [markdown] name="raft-notes-reasons" tags=["notes"]
# #### Why the election has these rules
#
# **Terms expose old leaders and old messages (R1, R2).** A leader that was cut off does not know that it has been
# replaced, but the first message from a newer term tells it so. Late replies are dangerous too: a vote from term 2 must
# not count in term 3, where the same voter may have chosen another candidate.
#
# **Every attempt starts a new term (R3).** Suppose that all three servers become candidates at once. Each has voted for
# itself, so nobody can win this term, and only a new term lets them vote again. Because the timers are random, next
# time one server will probably ask for votes before the others start.
#
# **A server votes for one candidate per term (R4, R7).** Any two majorities have a server in common, so two winners
# would both need that server's vote. Since the network can duplicate a vote, `votes` is a set, in which each voter
# counts only once.
#
# As the next run shows, a crash must not erase a vote. That is why `term` and `voted_for` are written to disk before
# the vote is sent.
#
# ![](forgotten-vote.svg)
#
# **The last term takes priority over the length (R5).** A leader that is cut off can append many entries without
# committing any of them.
#
# In the next run, n1 comes back, learns of term 2, and starts term 3. If the longer log wins, n1 can erase `c=3`, which
# is already committed. Under R5, n3 would refuse, because its log ends with term 2 while n1's ends with term 1.
#
# ![](longer-log.svg)
#
# If two logs end with the same term, both were copied from that term's leader, which only appends. The longer log
# therefore contains the whole of the shorter one (Lemma 2.4.2), and it is enough to compare lengths.
#
# **A refusal does not restart a follower's timer (R6).** Otherwise a candidate with an out-of-date log could keep
# asking for votes, each time delaying the servers that can actually win.

# %% [markdown] name="raft-notes-trace-machine" tags=["notes"]
# #### What the leader does with a request
#
# Once elected, the leader starts serving clients. If nothing fails, a request such as `x=1` takes four steps.
#
# 1. The leader appends the command to its log, in an entry tagged with its own term.
# 2. It sends the entry to the followers, which store it and send back an acknowledgement.
# 3. Once a majority of the servers (counting the leader) hold the entry, the leader commits it, and with it all earlier
#    entries.
# 4. The leader *applies* the entry: it runs the command on its own data. It then replies to the client. The followers
#    apply the entry when they learn that it is committed.
#
# Part 2.4 gives the rules for replicating and committing entries. For now, we need only what they guarantee: all
# servers apply the same entries in the same order.
#
# #### A worked run: a request and its retry
#
# If the leader crashes before it replies, the client cannot tell whether its command will run. A client therefore
# numbers its requests and retries each one until it gets a reply.
#
# ![](retried.svg)
#
# 1. n1 appends request 1 and replicates it, but crashes before committing it.
# 2. n2 wins term 2. It does not know whether the entry is committed.
# 3. c1 retries. n2 has no result for the request yet, so it appends it a second time.
# 4. With n3's help, n2 commits both entries. At index 1, it runs `x=1`, records the request's number and result, and
#    replies. At index 2, it finds that number already recorded, so it just replies.
#
# The request appears in the log twice, but its command has run only once. This matters if the command is "add 10
# euros", or if another client's write falls between the two entries.
#
# The next box gives the rules. They are numbered from R19 because part 2.4 uses R8 to R18 for log replication.

# %% [markdown] name="raft-notes-algorithm-machine" tags=["notes", "algorithm"] code=["protocols/raft/protocol.py"]
# #### Algorithm: A state machine on the log
#
# **State.** The machine's state consists of the data, `store`, and the deduplication table, `sessions`. The table has
# one row per client, holding the number and result of that client's most recently executed request. If a client has no
# row, its number is taken to be 0. The variable `last_applied` counts the entries applied so far. A crash erases all
# three, and the server rebuilds them from the log.
#
# **Messages.** A client sends `ClientRequest(number, command)`, and the reply is
# `ClientReply(number, ok, result, leader)`. A request is stored in the log as `Entry(term, command, client, number)`.
#
# **A server starts or restarts.** It will build its state from the log, so it must start from the same point as every
# other server.
#
# - **R19.** Begin in the state $s_0$, in which `store` and `sessions` are empty. Set `last_applied` to 0, so that no
#   entry is skipped.
#
# **The entry after `last_applied` is known to be committed.** No leader can now remove this entry, so it is safe to
# apply.
#
# - **R20.** In one atomic step, increment `last_applied` and apply the entry according to R21. Nothing else changes the
#   state of a running machine, because the other servers would not make that change.
# - **R21.** If `entry.number` is greater than the client's number in `sessions`, run the command and record the number
#   and result in that row. Otherwise the entry is a retry, and its command must not run again.
# - **R22.** If you are the leader, reply to the client with `entry.number` and the result in the client's row. The
#   number tells the client which request you are answering.
#
# **A client's request arrives.** Get the request into the leader's log, unless that is no longer necessary.
#
# - **R23.** If you are not the leader, reply with `ok` set to false and stop, because only the leader orders commands.
#   If you know which server is sending this term's `AppendEntries`, name it in the reply's `leader` field so that the
#   client can try there.
# - **R24.** If the number in the client's row matches the request's, the command has already run: reply with the stored
#   result and stop. If you have appended the request in your current term but not yet applied it, stop: you will reply
#   when you apply it. Otherwise append the request to the log (R9 of 2.4). A copy from an older term does not count,
#   because on its own it might never be committed.
#
# **Departures.** These rules follow §8 of the extended paper, except that reads also go through the log.

# %% [markdown] name="raft-notes-reasons-machine" tags=["notes"]
# #### Why a retry is checked twice
#
# The check on arrival (R24) is only an optimization. It cannot keep every retry out of the log, because `sessions`
# reflects only the entries that have been applied. What protects the data is the check that every server performs when
# it applies an entry (R21). One row per client is enough, since a client does not send a new request until it has the
# result of the previous one.
#
# If a retry arrives very late, the row may already hold the result of a newer request, which the leader then sends
# under the old number (R22). This is harmless: the client has finished with the old request and ignores replies that
# carry its number.

# %% [markdown] name="raft-question-wait" tags=["notes"]
# **Question.** In the worked run, n2 already holds c1's request at index 1 when the retry arrives. Why does n2 not just
# wait for that entry?
#
# <details><summary>Answer</summary>
#
# That entry is from an older term, so n2 can commit it only together with an entry from its own term (part 2.4).
# Without a new entry, c1 would wait forever.
#
# </details>

# %% name="raft-question-wait-key" tags=["key"]
from dslab.problems import Choice, Problem

Problem(
    reason=Choice("the reason", "Unless a newer entry follows it, it may never be committed.",
                  {"n1 may already have applied it, so the command would run twice.":
                       "Does it matter to n2's data what n1 has applied to its own?",
                   "Only n1, which appended it, may send the reply to the client.":
                       "Which server replies under R22?",
                   "A new leader deletes the uncommitted entries from its own log.":
                       "At which index does `x=1` run in the worked run?"}),
    afterwards="Now compare your reasons with the answer.",
)

# %% [markdown] name="raft-notes-model" tags=["notes"]
# #### System model
#
# - **M1.** There is a fixed set of $n \ge 2$ servers. They may crash and restart (crash-recovery), but they follow the
#   rules.
# - **M2.** Durable state is in stable storage, so it survives a crash. All other state is reset.
# - **M3.** The system is asynchronous. Messages may be delayed without bound, lost, duplicated or reordered, but not
#   altered or fabricated.
# - **M4.** No two servers apply different entries at the same index. A server that applies an index again after a
#   restart applies the same entry as before.
# - **M5.** Applying an entry is deterministic.
# - **M6.** A client numbers its requests 1, 2, 3 and so on. It retries a request, with the same number, until it has
#   the result, and only then sends the next one.
#
# The election needs only M1 to M3; the other three concern the service that runs on top of the log. M4 is known as
# State Machine Safety. Here we assume that the log provides it, and Theorem 2.4.2 proves that Raft does.
#
# #### Definitions
#
# - A *state machine* is a program that has a state and applies one command at a time. Each command produces a new state
#   and a result.
# - *Determinism* means that the new state and the result depend only on the old state and the command. Such a command
#   is *deterministic*.
# - *State machine replication* runs the same state machine on several servers and gives all of them the same commands
#   in the same order.
# - A *replicated log* is the list of these commands, of which each server stores a copy. An entry's position is its
#   *index*.
# - One log is a *prefix* of another if the other begins with all its entries.
# - To *commit* an entry is to declare it final, so that servers may apply it.
# - A *follower* is a Raft server that only responds to leaders and candidates. A *candidate* is one that is trying to
#   become leader, and asks for votes by sending `RequestVote`.
# - A *split vote* is an election in which the votes are divided among several candidates, so that none has a majority.
# - One log is more *up to date* than another if its last entry has a higher term. If the last terms are equal, the
#   longer log is more up to date.
# - The *election restriction* is Raft's rule that a server refuses to vote for a candidate if its own log is more up to
#   date than the candidate's.
# - A *network partition* divides the servers into groups so that no message gets from one group to another.

# %% [markdown] name="raft-notes-theorem" tags=["notes"]
# #### The theorems
#
# The idea is that the log alone determines a single sequence of states. Servers differ only in how far along this
# sequence they are.
#
# **Theorem 2.3.1 (Equal states).** Under M4, M5, R19 and R20, servers that have applied the same number of entries
# since they last started are in the same state, even if they reach it at different times.
#
# **Proof.**
#
# 1. All servers that apply an entry at index $i$ apply the same one (M4). Call it $e_i$.
# 2. Let $s_i$ be the state that results from applying $e_i$ to $s_{i-1}$. Since applying is deterministic (M5), $s_i$
#    is the same on every server and at any time.
# 3. We show by induction on a server's events that it is in state $s_i$ whenever it has applied $i$ entries. This holds
#    after each start, because the server begins in $s_0$ with no entry applied (R19).
# 4. Suppose that the server has applied $i$ entries and is in state $s_i$. Until it crashes, its state changes only
#    when it applies the entry at index $i + 1$ (R20).
# 5. That entry is $e_{i+1}$ (step 1), so the new state is $s_{i+1}$ (step 2). ∎
#
# ![](states.svg)
#
# **Theorem 2.3.2 (At most once).** A request may appear in the log several times. Under M4 to M6 and R19 to R21, its
# command nevertheless runs at no more than one index, and that index is the same on all servers.
#
# **Proof.** Let $j$ be the first index at which the request appears, and let $k$ be the request's number, which is the
# same in every retry (M6).
#
# 6. In $s_j$, the table's number for this client is at least $k$. Either it was already that high, or applying $e_j$
#    set it to $k$ (R21).
# 7. The number in a row is only ever replaced by a higher one (R21), so this client's number is at least $k$ in all
#    later states.
# 8. Every server passes through these same states (Theorem 2.3.1). At any index after $j$, it therefore finds that $k$
#    is not greater than the client's number, and skips the command (R21). ∎
#
# ![](once.svg)
#
# Step 8 explains why the table is part of the state. Because every server builds the same table from the log, a new
# leader recognises a retry even if the original request went to a different server.

# %% [markdown] name="raft-problem-retries" tags=["problem"]
# **Problem 1 (4 marks).** All four entries in this log are committed, and the model and rules hold. The command `x`
# reads the value.
#
# | index | 1 | 2 | 3 | 4 |
# |---|---|---|---|---|
# | client and number | c1, 1 | c2, 1 | c1, 1 | c2, 2 |
# | command | `x=1` | `x=2` | `x=1` | `x` |
#
# What does the read return, and what would it return without deduplication? Suppose n2 has applied one entry and n3 has
# applied three. What value does each hold? Is this compatible with Theorem 2.3.1?
#
# ![](retry.svg)
#
# <details><summary>Solution and marks</summary>
#
# - The read returns 2. At index 3, the table already has the number 1 for c1, so the command does not run. **(1)**
# - Without deduplication, the entry at index 3 would repeat the write, and the read would return 1. **(1)**
# - n2 holds `x=1`, and n3 holds `x=2`. **(1)**
# - Yes, because the theorem compares only servers that have applied the same number of entries. **(1)**
#
# </details>

# %% name="raft-problem-retries-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    read=Value("what the read returns", 2, "Which of the first three commands run?",
               [(1, "What does the table hold for c1 when index 3 is applied?")]),
    without_table=Value("what it returns without deduplication", 1, "Which write is then the last to run?"),
    n2=Value("the value of x on n2", 1, "Which entries has n2 applied?",
             [(2, "Does an entry change the data when it is committed, or when it is applied?")]),
    n3=Value("the value of x on n3", 2, "n3 has a table too. What does it do at index 3?"),
    compatible=Value("whether this is compatible with Theorem 2.3.1: True or False", True,
                     "Which servers does the theorem compare?"),
    opposites={"compatible": "contradicts"},
)

# %% [markdown] name="raft-problem-saved" tags=["problem"]
# **Problem 2 (4 marks).** Suppose we change R19 as follows. From time to time, a server saves its state and its count
# of applied entries in one atomic step. After a crash, it resumes from the last pair that it saved, if there is one.
# Prove that Theorem 2.3.1 still holds, where the count now includes the saved entries. Then use the log of Problem 1 to
# show that saving the data without the table is wrong.
#
# <details><summary>Solution and marks</summary>
#
# - Use the same induction over all of a server's events, across restarts. Only step 3 changes. **(1)**
# - When the server saved the count $i$, it was in state $s_i$, by the induction hypothesis. **(1)**
# - Saving is atomic, so the server restarts with a matching pair, $i$ and $s_i$. Steps 4 and 5 apply as before. **(1)**
# - A server that restarts after index 2 with an empty table runs the command at index 3. It then holds `x=1`, whereas
#   the others hold `x=2`. A restart after index 1 has the same effect, but a later one does no harm. **(1)**
#
# </details>

# %% name="raft-problem-saved-key" tags=["key"]
from dslab.problems import Problem, ProofLines, Value

Problem(
    proof=ProofLines(
        {"We show by induction on a server's events that it is in $s_i$ whenever its count is $i$.": [],
         "By the induction hypothesis, a server was in $s_i$ when it saved the count $i$.": [1],
         "Saving is atomic, so a server that resumes with the count $i$ resumes in $s_i$.": [2],
         "A server that has saved nothing starts in $s_0$ with the count 0.": [],
         "The claim thus holds after every start, and steps 4 and 5 preserve it until the next crash.": [3, 4]},
        {"By M2, a server resumes in the state that it had when it crashed.": "How long ago may it have saved?",
         "After every restart, a server is in $s_0$ (R19).": "Which rule has this problem changed?"}),
    restarts=Value("every index in Problem 1 after which a restart without the table makes x wrong, as a list",
                   {1, 2}, "Which entry needs a row of the table, and which entry wrote that row?",
                   [({2}, "If c1's row is lost earlier, does any entry restore it in time?"),
                    ({1, 2, 3}, "Once the retry has been skipped, does any entry still need the table?")]),
    afterwards="Now write the proof in your own words, and compare it with the solution.",
)

# %% [markdown] name="raft-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Each row is a run of Raft in which one assumption or rule does not hold.
#
# | without | what happens | first false line |
# |---|---|---|
# | M4 | The longer log wins the election. n2 has applied `c=3` at index 1, and n1 applies `a=1` there. | step 1 |
# | M5 | The command `t=now` stores the time. Each server applies it at a different moment. | step 2 |
# | R19 | n3 restarts without its data, but remembers that it has applied one entry. | step 3 |
# | R20 | n1 writes `x=1` as soon as the request arrives, although it is cut off. | step 4 |
# | R21 | A retry adds `x=1` again, after `x=2`. All servers run it twice, so their states match. | Theorem 2.3.2 |

# %% name="raft-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "R19",
    "Without R19, n3 restarts with no data, but remembers that it has applied one entry. The log is not affected.",
    Line("step 1", "All servers apply the same entry at an index.", "true",
         "The restart changes no log, so M4 still holds."),
    Line("step 2", "Applying those entries defines a single sequence of states.", "true",
         "The sequence depends only on the log and on M5, not on what any server holds."),
    Line("step 3", "After each start, a server's state matches its count of applied entries.", "first",
         "n3 counts one applied entry, but it is in the initial state. Switch off R19 in the lab below to see this."),
    Line("Theorem 2.3.1", "Servers that have applied equally many entries are in the same state.", "later",
         "n3 does differ from the others, but the theorem rests on a step that has already failed."),
)

# %% [markdown] name="raft-without-task" tags=["notes"]
# Switch off an assumption or rule, press play, and watch the first false line of the proof turn red. Switch it back on
# to see how Raft survives the same faults.

# %% name="raft-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(raft.machine_theory.PROOF, "M5")

# %% [markdown] name="raft-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# The theorems do not say that all servers are in the same state at the same moment. A follower may be far behind, and
# so may a leader that is cut off. If such a server answered a read from its own data, the client could get a stale
# value, which is why our implementation also sends reads through the log.
#
# Theorem 2.3.2 covers only the state. Every server runs the command, and runs it again after a restart, so a command
# that sends an email would send it many times.
#
# Neither theorem says that a leader is ever elected. If votes always take longer than the election timeout (the time a
# follower waits before becoming a candidate), every candidate starts a new term before its votes arrive. Randomized
# timeouts break ties between candidates, but they do not get around FLP. Raft needs partial synchrony: for a long
# enough period, a majority of the servers must be up and able to exchange messages well within the election timeout.
#
# #### In real systems
#
# State machine replication goes back to Lamport and Schneider. The etcd store is a state machine built on top of Raft.
# By default, its leader sends a heartbeat every 100 ms, and its election timeout is based on 1,000 ms. Real servers
# also save their state from time to time, so that they need not go back to $s_0$ after a restart. They must save
# `last_applied` along with it, so that they know where in the log to resume.
#
# MySQL can replicate by sending its SQL statements. However, a statement that calls `UUID()` is not deterministic, so
# each server would store a different value. By default, therefore, MySQL runs each statement on just one server and
# sends the changed rows to the others.

# %% [markdown] name="raft-problem-expiry" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** The deduplication table grows with every new client. A designer proposes that each server
# delete a row one hour after writing it, by its own clock: "The data is not touched, so it stays the same on all
# servers." Judge this design and improve it. Which guarantee does even the improved design weaken?
#
# <details><summary>Solution and marks</summary>
#
# - The table is part of the state, and now it changes without an entry. This violates R20, and also R21, under which a
#   client's number can only increase. M5 still holds, since applying an entry reads no clock. **(1)**
# - A late retry may find its row on one server but not on another. Only the latter runs it again, so their data can
#   diverge. **(1)**
# - Have the leader append the deletion to the log as a command, so that all servers delete the row at the same
#   index. **(1)**
# - Theorem 2.3.2 no longer holds for a retry after the deletion, unless servers reject clients whose row has been
#   deleted. **(1)**
#
# </details>

# %% [markdown] name="raft-problem-split" tags=["problem", "solution"]
# **Problem 4 (5 marks): An election in Raft.** The leader of a three-server Raft cluster crashes and stays down. The
# two followers have identical logs and terms, and restart their election timers at the same moment. Each timeout is
# drawn independently and uniformly from 150 to 300 ms. Every message takes 15 ms, and steps take no time.
#
# (a) What is a split vote, and when does the first election end in one?
#
# (b) How likely is that?
#
# (c) What happens if every message takes 200 ms instead?
#
# <details><summary>Solution and marks</summary>
#
# - (a) In a split vote, the votes in a term are divided among several candidates, and none has a majority. **(1)**
# - (a) It occurs if the timeouts differ by less than 15 ms. Then each server votes for itself before the other's
#   request arrives. **(1)**
# - (b) The probability is $1 - (135/150)^2 = 0.19$. **(1)**
# - (c) With a delay of 200 ms, a vote arrives 400 ms after it was requested, by which time the candidate has left that
#   term. **(1)**
# - (c) No leader is ever elected, whichever timeouts are drawn. Liveness requires message delays to be bounded, and
#   small enough relative to the timeouts. **(1)**
#
# In (b), accept any correct derivation of 0.19, for example by area or by integration. In (c), any argument that no
# vote arrives in time, so that nobody is elected, earns both rows.
#
# </details>

# %% [markdown] name="raft-reading" tags=["reading"]
# ### Reading
#
# - Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (extended version), §2, §5.2 and §5.4.1.
#   See also §5.6 on timing and §8 on repeated requests.
# - After part 2.4, you can implement the whole election in the [build-raft](workshops/build-raft.ipynb) workshop.
