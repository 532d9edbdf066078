# %% [markdown] name="liars-why" tags=["why"]
# ## Byzantine fault tolerance: servers that lie
#
# In May 2008, the space shuttle Discovery was taking on fuel when its four main computers [stopped
# agreeing](https://c3.nasa.gov/dashlink/projects/79/wiki/test_stories_split/). First one differed from the other three,
# and then a second one did too. The engineers suspected a unit that passed data to all four. They stopped the fuelling
# and replaced it.
#
# Paxos and Raft believe every message. But a broken or hacked server may tell each of the others something different.
# We call it a *Byzantine server*, and we call the others correct. A system that works in spite of some Byzantine
# servers has *Byzantine fault tolerance*.

# %% name="liars-setup"
from dslab import Lab, Prediction, show_without, simulate
from dslab.protocols import pbft

def majority(n):
    """The smallest number that is more than half of n."""
    return n // 2 + 1

# %% [markdown] name="liars-calm-task" tags=["play"]
# ### Compare what you have heard
#
# The protocol PBFT of 1999 has a leader, which it calls the *primary*. The primary may lie, too, so the other servers
# check what it says:
#
# 1. The primary numbers the requests. It sends each request with its number to all servers (`PrePrepare`).
# 2. Each of the others tells all servers which request it has heard under this number (`Prepare`).
# 3. Each server waits until a quorum (a large enough group) has named the same request as itself. It counts itself and
#    the primary too. Then it is *prepared*, and sends `Commit` to all.
# 4. When a quorum has sent `Commit`, a prepared server runs the request, after all lower numbers. It replies to the
#    client.
#
# ![](rounds.svg)
#
# Below, a quorum is three of four servers, and nobody lies yet. As in the paper, the lab calls each server a `replica`,
# and each but the primary a `backup`. Press play. In Raft, the followers answer only the leader, but here every server
# sends to every other.

# %% name="liars-calm" tags=["play"] fold=true
Lab(pbft.cluster(4), schedule=pbft.cases.CALM.schedule, until=200, title="Nobody lies")

# %% [markdown] name="liars-predict-task" tags=["predict"]
# ### Is a majority enough?
#
# Now there are five servers, and they use majorities as quorums, as Raft does. The lab marks the Byzantine server for
# you, but the others can't see this mark. Answer the question, and then press play.

# %% name="liars-predict-five" tags=["predict"] fold=true
case = pbft.cases.ONE_MORE_NODE
Lab(pbft.cluster(5, server=pbft.variants.MajorityQuorum, clients=2), schedule=case.schedule, until=case.until, start=25,
    predict=Prediction(**pbft.questions.THREE_OF_FIVE), title="One Byzantine server among five")

# %% [markdown] name="liars-explain" tags=["explain"]
# <details><summary>Answer</summary>
#
# Among five servers, two groups of three may share only the Byzantine server. Among four servers, two such groups share
# at least two. If only one lies, the other is correct.
#
# </details>
#
# A correct server never supports two different values at once, but a Byzantine server may. This is called
# *equivocation*.
#
# ![](two-stories.svg)

# %% [markdown] name="liars-play-task" tags=["play"]
# ### Break it
#
# Here are four servers again, with quorums of three. The Byzantine servers tell n4 that request number 1 is `y=2`. They
# tell the other servers that it is `x=1`.
#
# 1. Play the run with one Byzantine server.
# 2. Add `"n2"` to `byzantine`, and run the cell. Press play, and watch until n3 and n4 execute different requests.
# 3. The lab now shows what n3 and n4 have received about number 1. Which two quorums have decided, and which servers
#    do they share?

# %% name="liars-play" tags=["play"] done=["answered('y=2') and not had('turn_traitor' where node != 'n1')", "violated('same_order') and had('turn_traitor', 'n2')", ""]
byzantine = ["n1"]

Lab(pbft.cluster(4, clients=2), schedule=pbft.cases.lies_of(byzantine), until=400,
    start=25, title="How many may lie?")

# %% [markdown] name="liars-play-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# If only n1 lies, n4 finds no quorum for `y=2` as number 1, so it waits. If n2 lies too, n3 runs `x=1` because n1 and
# n2 confirm it. They also confirm `y=2` to n4. The two quorums share only the two Byzantine servers.
#
# </details>
#
# A quorum must be large, so that any two share a correct server. But Byzantine servers may stay silent, so the correct
# servers must also be able to form a quorum alone. If `f` servers may lie, both are possible only with at least
# `3 * f + 1` servers.

# %% [markdown] name="byzantine-quorum-statement" tags=["exercise"]
# ### Exercise: choose the size of a quorum (10 minutes)
#
# Return the size of a quorum for `n` servers, of which up to `f` are Byzantine. There are always at least `3 * f + 1`
# servers, and sometimes more. Your number must meet both demands:
#
# - Safety: any two quorums share at least one correct server.
# - Liveness: there is still a quorum if all Byzantine servers are silent.
#
# There may be more than one right answer.
#
# <details><summary>Hint</summary>
#
# Two groups of `q` servers share at least `2 * q - n` servers. How many of these can be Byzantine?
#
# </details>

# %% name="byzantine-quorum-exercise" tags=["exercise"] points=5 learned="Any two of your quorums share a correct server."
def quorum(n, f):
    """How many of n servers must say the same if up to f of them lie."""
    ### BEGIN SOLUTION
    return (n + f) // 2 + 1
    ### END SOLUTION

# %% [markdown] name="byzantine-quorum-hints" tags=["hints"]
# 1. Take 7 servers of which 1 is Byzantine, and try each size from 3 to 7. For each size, write down how many servers
#    two quorums must share, and whether the correct servers alone can form one. Repeat this for 7 servers of which 2
#    are Byzantine.
# 2. Safety sets a lower limit: two quorums must share more servers than can be Byzantine. Liveness sets an upper limit:
#    a quorum must not need more servers than are correct. Write both as inequalities, and pick a whole number that
#    meets both. Test it also with many more servers than `3 * f + 1`, where a size that depends only on `f` fails.

# %% name="byzantine-quorum-mutant-majority" tags=["mutant"] property="Prepared agree" catalogue="C33"
def quorum(n, f):
    return n // 2 + 1

# %% name="byzantine-quorum-mutant-twice" tags=["mutant"] property="Prepared agree" catalogue="C33"
def quorum(n, f):
    return 2 * f + 1

# %% name="byzantine-quorum-mutant-everybody" tags=["mutant"] property="Requests are answered" catalogue="C35"
def quorum(n, f):
    return n

# %% name="byzantine-quorum-mutant-all-but-one" tags=["mutant"] property="Requests are answered" catalogue="C35"
def quorum(n, f):
    return n - 1

# %% name="byzantine-quorum-mutant-thrice" tags=["mutant"] property="Requests are answered" catalogue="C35"
def quorum(n, f):
    return 3 * f + 1

# %% name="byzantine-quorum-check" tags=["check"] points=3 title="Byzantine servers can neither split the others nor stop them"
import dslab

dslab.verify("byzantine-quorum", quorum, dslab.pbft.steps.counting, like=dslab.pbft.cluster,
             cases=dslab.pbft.steps.QUORUM, minutes=10)

# %% name="byzantine-quorum-hidden" tags=["hidden"] points=2 title="The same holds in runs that you have not seen"
import dslab

dslab.verify("byzantine-quorum", quorum, dslab.pbft.steps.counting, like=dslab.pbft.cluster,
             cases=[*dslab.pbft.steps.MORE,
                    dslab.pbft.steps._silent(8, "n3", "n8"),
                    dslab.pbft.steps._two_faced(8, ["n1", "n5"], ["n2", "n4", "n7"])], minutes=10)

# %% [markdown] name="liars-own-task" tags=["play"]
# Here is the run of your prediction again, with your quorums. Now neither `x=1` nor `y=2` should get a quorum at first.
# The servers wait, give up on n1, and make n2 their primary. This is a *view change*, and each primary's turn is a
# *view*. Press play, and see whether both clients get their replies.

# %% name="liars-own" tags=["play"] fold=true
Lab(pbft.steps.counting(quorum, 5, clients=2), schedule=pbft.cases.ONE_MORE_NODE.schedule, until=400,
    title="Your quorums")

# %% [markdown] name="liars-round-task" tags=["play"]
# ### Why is there a third round?
#
# Here messages are signed, so anybody can check who wrote them. After `Prepare`, a prepared server holds a
# *certificate*: signed messages in which a quorum names its request. But it may be the only correct server that holds
# one. In a view change, the new primary hears only from a quorum, and may miss that server. It could then give the same
# number to another request.
#
# So a server waits until a quorum has sent `Commit`. Then every quorum includes a correct server with the certificate,
# and the new primary must keep the request.
#
# Below, n1 is Byzantine, and n3 is the only correct server that gets prepared for `x=1`. Then n2 becomes the primary
# without hearing from n3. Run the cell, and compare what the correct servers run first.

# %% name="liars-round" tags=["play"] fold="Comparison: Two rounds and three"
case = pbft.cases.HASTY
for rounds, server in [("two", pbft.theory.TwoRounds), ("three", pbft.Replica)]:
    run = simulate(pbft.cluster(4, server=server, clients=2), seed=1, schedule=case.schedule, until=250)
    print(f"With {rounds} rounds:", pbft.theory.run_first(run))

# %% [markdown] name="liars-client-task" tags=["play"]
# ### Which reply can the client believe?
#
# A Byzantine server can also lie to the client. So the client waits for `f + 1` equal replies from different servers.
# At least one of them is from a correct server.
#
# Below, `f` is 1. A client writes `x=1`, so the true result is 1. But a false reply from n1 arrives first. Run the
# cell. In the notes, you can play this run (row R2) and the one about the third round (row R10).

# %% name="liars-client" tags=["play"] fold="Comparison: One reply and two"
case = pbft.cases.FALSE_ANSWER
for waits_for, client in [("one reply", pbft.variants.BelievesFirst), ("two equal replies", pbft.Client)]:
    run = simulate(pbft.cluster(4, client=client), seed=1, schedule=case.schedule, until=200)
    print(f"A client that waits for {waits_for} believes the result {run.history[0]['result']!r}.")

# %% [markdown] name="liars-next" tags=["reflect"]
# ### Beyond PBFT
#
# Newer protocols such as Tendermint and HotStuff use the same quorums for blockchains. In Bitcoin, anybody may join
# under many names, so counting servers would not work. There, a server's influence depends on how much it computes.
# None of this helps against a bug that all servers share.
#
# In PBFT, every command waits for a quorum. Many stores answer sooner, from a single server whose data may be
# out of date. Part 3.1 shows what their clients can then see.

# %% [markdown] name="liars-summary" tags=["reflect"]
# ### In short
#
# PBFT tolerates $f$ Byzantine servers among $n \ge 3f + 1$, if they can't forge the messages of others. A quorum has
# more than $(n + f)/2$ servers, so any two share a correct one. `Prepare` fixes one request for each number within a
# view, and `Commit` makes it survive view changes. So correct servers never run different requests under one number,
# however slow the messages are. A client believes a result after equal replies from $f + 1$ servers. Progress also
# needs partial synchrony.

# %% [markdown] name="liars-notes" tags=["notes"]
# ### Notes: why PBFT survives servers that lie

# %% [markdown] name="liars-notes-idea" tags=["notes"]
# #### The problem and the idea
#
# Paxos and Raft believe every message. Now some servers may lie, and even the leader may tell each server something
# different. The correct servers must still run the same requests in the same order.
#
# The idea is that no server acts on the leader's word alone. The servers tell each other what they have heard, and run
# a request only when a large group says the same. The groups are so large that any two share a correct server, which
# never supports both sides. We first state the model, and work out this size. Then a worked run follows one request
# through four servers.

# %% [markdown] name="liars-notes-model" tags=["notes"]
# #### System model
#
# - **M1.** There is a fixed set of $n$ servers. At most $f$ are Byzantine, and these may work together.
# - **M2.** A quorum is any $q$ servers, where $2q - n > f$. This says that any two quorums share more than $f$ servers.
# - **M3.** The system is asynchronous. Messages may be delayed without bound, lost, duplicated or reordered.
# - **M4.** Nobody can forge the signature of a correct server or client. Anybody can check a signed message, and show
#   it to others.
# - **M5.** Commands are deterministic, and durable state survives a crash. For safety, a server that only crashes
#   counts as correct.
#
# #### Definitions
#
# - A *Byzantine server* may depart from the protocol in any way, for example by lying or staying silent.
# - *Byzantine fault tolerance* means that a system keeps its properties while a limited number of its servers are
#   Byzantine.
# - *Equivocation* is telling different servers different things, where the protocol demands the same message for all.
# - A *view* is a numbered period of PBFT. Its *primary* is the server that gives numbers to requests, and the others
#   are *backups*.
# - A *null request* fills a number in PBFT for which a view change finds no request. Running it does nothing.
# - A *view change* moves the servers to a higher view, to replace a primary that seems faulty.
# - A *quorum certificate*, or *certificate* for short, consists of signed messages in which a quorum says the same. In
#   PBFT, they name one request for one number and view.
# - A PBFT server accepts a request when it records the primary's number for it. The server is *prepared* for a request,
#   number and view once it has accepted this combination and holds a matching certificate.

# %% [markdown] name="liars-notes-size" tags=["notes"]
# #### How many servers are needed
#
# **Proposition 2.5.1.** Let up to $f$ servers be Byzantine. We want any two quorums to share a correct server, and the
# correct servers to form a quorum alone. Such a size $q \le n$ exists exactly if $n > 3f$.
#
# **Proof.** The smallest overlap of two quorums is $2q - n$ servers, or none if that is negative. Any $f$ servers may
# be Byzantine, so a shared correct server needs $2q - n > f$. There may be only $n - f$ correct servers, so a quorum of
# correct servers needs $q \le n - f$. Together these demands give $n + f < 2q \le 2n - 2f$, so $n > 3f$. Conversely, if
# $n > 3f$, then $q = n - f$ meets both demands. ∎
#
# ![](size.svg)

# %% [markdown] name="liars-notes-trace" tags=["notes"]
# #### A worked run: the normal case
#
# We build PBFT in three stages. In the normal case, one primary puts the requests in order. The view change replaces a
# primary that fails to do so. The last stage deals with lost messages and restarts.
#
# Take four servers, with $f = 1$ and $q = 3$. The primary of view 0 is n1. The backup n4 is cut off, and receives
# nothing.
#
# | who | what has happened | what they do |
# |---|---|---|
# | client c1 | it has the command `x=1` | sends a request to n1 |
# | n1 | the request arrives | gives it number 1, and sends `PrePrepare` |
# | n2, n3 | `PrePrepare` arrives | accept `x=1` as number 1, and send `Prepare` |
# | n1, n2, n3 | each has the `PrePrepare`, and `Prepare` from n2 and n3 | are prepared, and send `Commit` |
# | n1, n2, n3 | each has `Commit` from n1, n2 and n3 | run `x=1`, and reply to c1 |
# | client c1 | two equal replies arrive | believes the result |
#
# The round of `Prepare` protects against equivocation. Suppose that n1 had told n4 that number 1 is `y=2`. Only n1 and
# n4 would name `y=2`, and two servers are no quorum. So nobody could become prepared for `y=2` as number 1 in this
# view.
#
# The round of `Commit` protects against a change of primary. When n3 becomes prepared, it may be the only correct
# server with a certificate. A new primary hears from only three servers, so it could miss n3, and give number 1 to
# another request. But three `Commit` messages show that at least two correct servers hold a certificate. Any three
# servers include one of these two.
#
# So `Commit` messages from three servers would be enough to run the request safely. But as in the paper, a server also
# waits until it is prepared itself. By then it has sent its own `Commit`, which the others may need.

# %% [markdown] name="liars-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/pbft/protocol.py", "protocols/pbft/requests.py", "protocols/pbft/client.py"]
# #### Algorithm: PBFT within a view
#
# **State.** The servers take turns as primary. n1 has view 0, n2 has view 1, and after the last server comes n1 again.
# A server keeps one record for each number, which we call a slot. The slot holds the request that the server has
# accepted under this number, and the messages about the number.
#
# | variable | holds | at first |
# |---|---|---|
# | `view` | the view that the server is in, or is changing to | 0 |
# | `changing` | whether it is still waiting for that view to begin | no |
# | `pending` | the requests that wait to run, in the order of first arrival | empty |
# | `slots` | this view's slots, for the numbers from 1 | empty |
# | `prepared` | for each number, the server's latest certificate | empty |
# | `last_executed` | the last number that it has run | 0 |
# | `store` | the data that commands work on | empty |
# | `replies` | for each client, the timestamp and result of its last request that ran | timestamp 0 |
#
# A timestamp counts the requests of one client: 1, 2, and so on. We call a request done if `replies` has the same
# timestamp for its client, or a higher one.
#
# **Messages.** A client sends `Request(client, timestamp, command)`, and gets `Reply(view, timestamp, result)`. A
# backup passes a request on in `Relay(request)`.
#
# `PrePrepare`, `Prepare` and `Commit` each have the fields `view`, `sequence` and `request`. The field `sequence` is
# the number that the primary gave to the request. These three messages go to all other servers, and the sender also
# records its own message in the slot.
#
# Every message is signed, and is ignored if any signature in it is wrong. We call the arriving message `m`. The rules
# of an event run in order, as one atomic step. To stop is to skip the rest of these rules. An event that is not listed
# changes nothing. The labels skip R3, because that rule concerns retries, and follows in the third box.
#
# **A client has a command, and no open request.** It asks the servers to run the command.
#
# - **R1.** Send a request with your next timestamp to the server that you take for the primary. At first, that may be
#   any server.
#
# **A client receives `Reply`.** It compares the replies, because some may be lies.
#
# - **R2.** Believe a result once f + 1 different servers have sent it for your open request. At least one of them is
#   correct. Send your next request to the primary of the lowest view in these replies, since some correct server has
#   come at least that far. A wrong guess only costs time.
#
# **A server receives a request, or the primary receives one in `Relay`.** The request needs a number.
#
# - **R4.** Stop if the request is done, because it must not run again. Add it to `pending`. A backup relays it to the
#   primary, since only the primary gives numbers.
# - **R5.** If you are the primary and not `changing`, take each pending request that you have not yet accepted in this
#   view. Accept it under the number after your highest accepted one, and send `PrePrepare`. So no two requests share a
#   number.
#
# **`PrePrepare`, `Prepare` or `Commit` arrives.** The server records who names which request for the slot `m.sequence`.
#
# - **R6.** Stop if `m.view` differs from `view`, or if you are `changing`. This keeps you out of views that you have
#   left, and of views whose beginning you have not checked.
# - **R7.** Test a `PrePrepare` in three ways. The primary must have sent it, so that no backup can give numbers. The
#   client must have signed the request, so that the primary can't invent one. The slot must hold no accepted request,
#   so that you never name two requests for one number. If all three hold, accept the request and send `Prepare`. Also
#   add the accepted request to `pending`, unless it is done.
# - **R8.** In the slot, record only the first `Prepare` of each backup, and the first `Commit` of each server. So no
#   server counts twice.
#
# **A slot with an accepted request changes.** The server checks whether a round is complete.
#
# - **R9.** Become prepared when q − 1 different backups have sent `Prepare` for the request that you accepted. With the
#   primary they form a quorum, so no other request can get one for this slot. Keep their messages and the `PrePrepare`
#   in `prepared`, as your certificate, and send `Commit`. Do this only once for the slot.
# - **R10.** The slot is committed when you are prepared in this view, and q different servers have sent `Commit` for
#   its request. With fewer, a new primary might hear of no certificate.
# - **R11.** While the slot after `last_executed` is committed, add 1 to `last_executed`, and run that slot's request.
#   Never pass over a number, because all servers must keep the same order. Running a null or done request does nothing.
#   So a request takes effect only once, even if a faulty primary gives it two numbers. To run any other request, apply
#   its command to `store`, update `replies`, and send `Reply`. Then remove all done requests from `pending`.
#
# **Departures.** The paper (§4.1, §4.2) has n = 3f + 1 and q = 2f + 1. To save space, the paper and our code name a
# request by a short digest. Both also limit how many numbers are open, and discard old slots (§4.3). Our code calls the
# timestamp `number`. It checks no signatures, so a simulated Byzantine server must not be told to forge one (M4).

# %% [markdown] name="liars-notes-trace-views" tags=["notes"]
# #### A worked run: the view change
#
# The run goes on. The network heals, but the primary n1 crashes. Remember that n2 and n3 have run `x=1` as number 1,
# while n4 has never heard of it. The next primary, n2, must not give that number to another request. So each server
# that gives up view 0 sends a report with its certificates.
#
# | who | what has happened | what they do |
# |---|---|---|
# | n2 | the request `y=2` arrives from client c2 | relays it to n1, and starts its timer |
# | n2 | its timer ends before `y=2` has run | gives up view 0, and reports its certificate for `x=1` |
# | client c2 | no result arrives | repeats its request to all servers |
# | n3, n4 | their timers end too | give up view 0; n3 reports its certificate, and n4 has none |
# | n2 | it has three reports | sends them in `NewView`, and proposes `x=1` as number 1 |
# | n2 | `y=2` is still pending | gives it number 2, and sends `PrePrepare` |
# | n3, n4 | both messages arrive | check the proposal against the reports, and send `Prepare` for both numbers |
# | n2, n3, n4 | both numbers are committed | run what is new to them: n4 both requests, the others only `y=2` |
#
# n2 and n3 repeat the rounds for number 1, although they have already run it. Without their messages, n4 would find no
# quorum for that number, and could run nothing after it.
#
# A report does the job of a promise in Paxos. It tells the new primary what may have run, and its sender takes no
# further part in lower views. But here servers may lie. A Byzantine server can hide a certificate, though it can't
# forge one. A Byzantine new primary could ignore the reports, so it must show them to the backups.
#
# Reports can also disagree, or leave a gap. In another run, the primary of view 2 might find these certificates:
#
# | number | certificates in the reports | proposal |
# |---|---|---|
# | 1 | `x=1` from view 0, and `y=2` from view 1 | `y=2` |
# | 2 | none | the null request |
# | 3 | `z=3` from view 1 | `z=3` |
#
# The certificate of the higher view wins, as the higher ballot does in Paxos. If `x=1` had run as number 1 in view 0,
# the primary of view 1 would have had to keep it. No correct server has run number 2, or some report would have a
# certificate. The null request fills this gap, so that number 3 can run.
#
# A server also joins a view change that enough others want. Suppose that n4 is in view 0, and n1 reports for view 9.
# That may be a lie, so n4 stays. Then n3 reports for view 2. At least one of the two is correct, so a correct server
# has reached view 2 or higher. So n4 changes to view 2.

# %% [markdown] name="liars-notes-algorithm-views" tags=["notes", "algorithm"] code=["protocols/pbft/view_change.py"]
# #### Algorithm: PBFT's view change
#
# **State.** Each server has one timer. Its length is `patience`, which has a fixed initial value. Starting the timer
# does nothing if it already runs, while restarting it begins the wait anew. `wanted` holds the reports that have
# arrived, and `new_view` holds the message that began the server's latest view. Both start empty.
#
# **Messages.** `ViewChange(view, prepared)` is a report for the view that its sender wants to begin. A report is valid
# if each of its certificates is from a lower view, and has a quorum's signed messages (R9). This test keeps out
# invented certificates.
#
# `NewView(view, proofs, proposals)` begins a view. The field `proofs` holds the reports that the new primary has used.
# Each proposal gives a number to a request, and counts as a `PrePrepare`.
#
# **A request has to wait.** Four rules of the first box get an addition, so that the backups notice a faulty primary.
#
# - **R1, continued.** The client repeats its request regularly to all servers, until it believes a result. Otherwise,
#   the primary could hide the request from the backups.
# - **R4 and R7, continued.** A backup that adds a request to `pending`, or finds it there, starts the timer.
# - **R11, continued.** When you remove the oldest request from `pending`, stop the timer, and reset `patience` to its
#   initial value. A backup then starts the timer again if another request is pending. Only the oldest request counts,
#   or the primary could serve one client and ignore another for ever. Without the reset, each faulty primary would take
#   longer to replace than the one before.
#
# **The timer ends.** The server gives up on the primary, and asks for the next view.
#
# - **R12.** Add 1 to `view`, and set `changing`. Double `patience`, because the timer may have been too short even for
#   a correct primary.
# - **R13.** Restart the timer, because the next primary may be faulty too. Send a report for `view` to all servers,
#   including yourself. Include every certificate in `prepared`, since any of their requests may have run somewhere.
#
# **A valid report arrives.** The server counts who wants a new view, and the new primary begins that view.
#
# - **R14.** Stop if `m.view` is below `view`, because you never return to a view. Keep the report in `wanted`, unless
#   you have one from this sender for the same view. So no server counts twice.
# - **R15.** If f + 1 servers have reported for views above yours, join them, since they may need you for a quorum.
#   Fewer servers could all be Byzantine. For each of these servers, note the highest view that it has reported for. Set
#   `view` to the lowest of these: with reports for 9 and 2, take 2. A correct server has come at least that far. Then
#   set `changing`, double `patience`, report as in R13, and stop.
# - **R16.** Stop unless you are the primary, are `changing`, and have q reports for `view`. Fewer reports could miss a
#   request that has run. Go through the numbers, from 1 to the last that has a certificate in these reports. For each
#   number, take its certificate with the highest view, and propose that request. If a number has no certificate,
#   propose the null request, because a gap would block all later numbers. Send `NewView` to all others, and keep it in
#   `new_view`. Enter the view (R18), and then number the pending requests (R5).
#
# **`NewView` arrives, signed by the primary of `m.view`.** The backup checks the primary's work, and enters the view.
#
# - **R17.** Go on only if `m.view` is above `view`, or equals `view` while you are `changing`. Entering a view twice
#   would free its slots for other requests. Stop unless `m.proofs` holds only valid reports for `m.view`, from at least
#   q different servers. Compute the proposals from these reports yourself (R16), and stop if `m.proposals` differs. So
#   the primary can't drop a request that has run. Set `view` to `m.view`, and keep `m` in `new_view`.
# - **R18.** Clear `changing`, and stop the timer. Empty `slots`, whose messages belong to an old view. Keep `prepared`,
#   because the next view change may need the certificates. Accept every proposal, even for a number that you have run,
#   since other servers may still need a quorum for it. You need not add the proposals to `pending`, because a client
#   that still waits will repeat its request. Leave `pending` as it is, so that the oldest request stays the oldest. A
#   backup sends `Prepare` for each proposal, and starts the timer if a request is pending.
#
# **Departures.** In the paper (§4.4) and our code, reports and proposals begin after the last discarded slot. The
# paper's timer also waits for one request. But the paper does not say which request is next, or when `patience` is
# reset. In a new view, the paper's timer stops as soon as the server runs one request that is new to it (§4.5.2). Our
# timer stops only for the oldest pending request.

# %% [markdown] name="liars-notes-trace-retries" tags=["notes"]
# #### When messages are lost or late
#
# With the rules so far, servers can get stuck. In the first worked run, suppose that all `Commit` messages to n1 and n2
# are lost. Then only n3 runs `x=1`, and the client gets one reply where it needs two. The client repeats its request,
# and each server should take that as a sign to repeat its `Commit`.
#
# Now suppose that the timer of n2 ends before this repair. Then n2 leaves view 0, and n1 can never collect three
# `Commit` messages there. Only a view change helps, but n3 has run the request and waits for nothing, and n4 is cut
# off. So the primary n1 needs a timer too, and must give up its own view. With the reports of n1 and n2, the server n3
# joins them (R15), and view 1 can begin.
#
# Servers can also drift apart. In the second worked run, n2 gave up view 0 before the others. Suppose that n2 moved on
# by one view whenever its timer ended. It could be in view 2 when n3 and n4 reach view 1, and neither view would have a
# quorum. So n2 should wait for them.
#
# The last box makes these repairs and a few similar ones. It also says what a server must remember across a crash.

# %% [markdown] name="liars-notes-algorithm-retries" tags=["notes", "algorithm"] code=["protocols/pbft/requests.py"]
# #### Algorithm: PBFT's retries and restarts
#
# **A request arrives again, from the client or in `Relay`.** A message may have been lost, so the server repeats its
# own, before it goes on to R4.
#
# - **R3.** If `replies` has this request's timestamp for its client, send the stored reply again. In that case, or if
#   the request is already pending, other servers may still lack your messages. So repeat every `PrePrepare`, `Prepare`
#   and `Commit` that you sent for the request in this view, unless you are `changing`.
# - **R4, continued.** If the request was already pending, the primary starts its timer too. Backups that have run the
#   request no longer wait for it, so a view change may need the primary's report.
#
# **A message overtakes `NewView`.** The server saves the message in the list `early`, which starts empty, because it
# will need the message in the new view.
#
# - **R6, continued.** Before you stop, keep `m` in `early`, unless `m.view` is below `view`.
# - **R18, continued.** After you have accepted the proposals, take all messages out of `early`, and handle them again.
#
# **A server is behind the others.** It has missed `NewView`, so it keeps reporting. Any server in the new view can
# help, because `NewView` has the primary's signature.
#
# - **R14, continued.** Do this before the rest of R14. The sender may be behind if `m.view` is below `view`. It may
#   also be behind if it repeats a report for `view` that you already have in `wanted`. In both cases, send it
#   `new_view`, if that message began your current `view`. A first report for `view` needs no help, because `NewView`
#   may still be on its way to the sender. Then go on with R14, whether you have sent anything or not.
#
# **A server is ahead of the others.** It waits for them. We call a server ahead if it is `changing`, and fewer than q
# servers have reported for its `view` or a higher one.
#
# - **R12, continued.** If you are ahead when the timer ends, leave `view` and `patience` as they are. Only run R13,
#   which repeats your report in case it was lost.
# - **R14, continued.** If you were ahead before you kept this report, and now you are not, restart the timer. The new
#   primary could not begin without a quorum, so its time should count from now.
#
# **Restarts.** A server that forgot a slot or a certificate could contradict its own messages, as a Byzantine server
# does. So all variables are durable, except `pending`, `early`, `wanted` and `patience`. A message leaves only after
# the durable changes of its event are written.
#
# After a restart, take up the interrupted work. If you are `changing`, report again (R13). Put the accepted requests
# with numbers above `last_executed` back into `pending`, unless they are null or done. A backup starts the timer if a
# request is then pending.
#
# **Departures.** The paper leaves out most repetitions. We added the repeated reports, the help for a server that is
# behind, and the primary's timer, because messages may be lost. In our code, a backup passes `new_view` on inside a
# message `ViewBegun`, whose content counts as signed. Our code also leaves out a `Prepare` of R18 if the messages in
# `early` already complete that slot's certificate. This is safe, but a server that needs this `Prepare` must wait. Our
# code sends it when a repeated request makes the backup repeat its messages (R3). Otherwise, and always for a null
# request, the server must wait for a later view.

# %% [markdown] name="liars-notes-together" tags=["notes"]
# #### The three boxes together
#
# The second and third boxes have added to many earlier rules. For the following three events, the order of the pieces
# is hardest to see, so we put them together.
#
# - **A request arrives.** If you know the request, repeat your messages (R3). Stop if it is done, and otherwise keep it
#   in `pending`. A backup relays it and starts the timer, while the primary starts the timer only for a repeated
#   request (R4). A primary that is not `changing` then numbers what is new (R5).
# - **The timer ends.** Unless you are ahead, change to the next view and double `patience` (R12). In either case,
#   restart the timer and report (R13).
# - **A valid report arrives.** Help a sender that may be behind, and stop if the report is for a lower view. Keep the
#   report, and restart the timer if you have just stopped being ahead (R14). Then see whether you must join a higher
#   view (R15), or else can begin your own (R16).

# %% [markdown] name="liars-notes-theorem" tags=["notes"]
# #### The theorems
#
# **Lemma 2.5.1.** Any two quorums share a correct server.
#
# **Proof.** They share more than $f$ servers (M2), and at most $f$ are Byzantine (M1). ∎
#
# **Lemma 2.5.2 (Prepared agree).** Servers can hold certificates for only one request under the same number and view.
#
# **Proof.** Each certificate has a quorum that named its request (R9, M4). Two such quorums share a correct server
# (Lemma 2.5.1), which names only a request that it has accepted. That server accepts a request only into a free slot
# (R5, R7, R18). It empties its slots only when it enters a view, and it enters no view twice (R16, R17). A crash keeps
# the slots (M5). So the server names only one request for this number and view, and both certificates are for that
# request. ∎
#
# **Theorem 2.5.1 (One request per number).** No two correct servers run different requests under the same number.
#
# Lemma 2.5.2 settles a single view. Across views, the third round leaves so many certificates that no view change can
# miss them all.
#
# **Proof.** Fix a number. Suppose that a correct server runs the request $r$ under it, in view $v$.
#
# 1. The server ran $r$ only after a quorum had sent `Commit` for $r$ in $v$ (R10, R11). A correct server sends `Commit`
#    only when it is prepared (R9). So every quorum includes a correct server that was prepared for $r$ in $v$
#    (Lemma 2.5.1).
# 2. We show by induction that correct servers accept only $r$ under this number in every view $w > v$. Assume this for
#    all views strictly between $v$ and $w$.
# 3. A correct server accepts requests in $w$ only once it enters $w$ (R5, R6). To enter, it needs the reports of a
#    quorum (R16, R17). By step 1, one report is from a correct server $p$ that is prepared for $r$ in $v$ at some time.
# 4. After its report for $w$, the server $p$ ignores messages of $v$ (R6), because no rule lowers `view`. So $p$ was
#    prepared before it reported. It replaces a certificate only by one of a later view (R9), and a crash keeps both
#    `view` and `prepared` (M5). So $p$ reports a certificate of view $v$ or higher (R13).
# 5. Take the reported certificate with the highest view $u$. Step 4 gives $u \ge v$. Valid reports hold only real
#    certificates of lower views, so $u < w$ (R14, R17, M4). If $u = v$, the certificate names $r$, because certificates
#    of one view agree (Lemma 2.5.2). Otherwise, a correct server helped to sign the certificate, and so accepted its
#    request in $u$ (Lemma 2.5.1, R9). That request is $r$, by the assumption of step 2.
# 6. A correct server computes the proposal from this certificate, whether it is the primary (R16) or a backup (R17). So
#    it accepts $r$ as it enters $w$ (R18), and the slot is never free for another request. This completes the
#    induction.
# 7. Now let two correct servers run requests under this number. Each has accepted its request, and holds a certificate
#    for it (R10). If their views are the same, so are the requests (Lemma 2.5.2). Otherwise, take the lower view as
#    $v$, and step 6 shows that both requests are $r$. ∎
#
# ![](views.svg)
#
# **Theorem 2.5.2 (Answers are true).** A client believes only a result that a correct server has computed for its
# request.
#
# **Proof.** The client has this result from $f + 1$ servers (R2, M4), and at most $f$ of them are Byzantine (M1). ∎
#
# One correct server is enough, because all correct servers compute the same result. They run the same requests in the
# same order (Theorem 2.5.1), and commands are deterministic. But could they all run a request that the primary has
# invented? The client's signature prevents that.
#
# **Theorem 2.5.3 (Validity).** Apart from null requests, a correct server runs only requests that their clients have
# signed. It applies the command of each at most once.
#
# **Proof.** A server runs only what it has accepted (R10, R11). We use induction over the views.
#
# 8. A correct server ignores every message with a wrong signature. So within a view, the primary (R4, R5) and the
#    backups (R7) accept only requests that their clients have signed (M4).
# 9. On entering a view, a server accepts null requests, and requests with a certificate of a lower view (R16 to R18). A
#    certificate shows that a correct server accepted the request in that lower view (Lemma 2.5.1). By induction, the
#    request is signed or null.
# 10. A primary may give one request two numbers. But once the first copy has run, the request is done. It stays done,
#     because the timestamps in `replies` only rise (R11) and survive a crash (M5). So the second copy does nothing. ∎
#
# ![](gaps.svg)

# %% [markdown] name="liars-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Each row is a run with $f = 1$ and $q = 3$. There are four servers, except in the second row.
#
# | without | what happens | first false line |
# |---|---|---|
# | M1 | n1 and n2 both equivocate. They are all that two quorums share. | Lemma 2.5.1 |
# | M2 | Among five servers, two quorums share only the Byzantine n1. | Lemma 2.5.1 |
# | R2 | The client believes the first reply, which is false. | Theorem 2.5.2 |
# | R9 | n2 counts a `Prepare` for `y=2` as support for `x=1`. | Lemma 2.5.2 |
# | R10 | n3 runs `x=1` as soon as it is prepared. The next primary does not hear of it. | step 1 |
# | R13 | The primary crashes after `x=1` has run, and the reports leave out all certificates. | step 4 |
# | R17 | The new primary n2 is Byzantine and drops `x=1`. Nobody compares this with the reports. | step 6 |

# %% [markdown] name="liars-without-task" tags=["notes"]
# Switch an assumption or rule off, press play, and watch the first false line of the proof turn red. Switch it on again
# to see how PBFT survives the same faults. With M1 on, only n1 lies. In the lab's table of phases, choose number 1.

# %% name="liars-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(pbft.theory.PROOF, "R10")

# %% [markdown] name="liars-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# The theorems do not say that any request runs. That also needs $q \le n - f$, partial synchrony, and a timer that the
# primary can't keep restarting. Suppose that running any slot restarted the timer. A Byzantine primary could then give
# new numbers to an old request for ever, and never be replaced. Counting only new requests is not enough, since the
# primary could serve one client and ignore another. So the timer waits for the oldest pending request (R11).
#
# We claim that with this timer, a primary loses its view if a correct client never gets its result. Here is a sketch of
# the proof. Assume that from some time on, all messages arrive and all correct servers stay up. We count a server's
# first start as entering view 0. Let $v$ be the highest view that a correct server has entered. Suppose that the
# client's request $r$ never gets a result.
#
# - The client repeats $r$ to all servers (R1). A correct server that has run $r$ then repeats its reply (R3). At most
#   $f$ correct servers ever run $r$, because $f + 1$ replies would give the client a result. Since $n > 3f$, at least
#   $2f + 1$ servers are correct. So $r$ stays pending at $f + 1$ or more correct servers.
# - At each of these servers, only finitely many pending requests are older than $r$. Within a view, the timer stops
#   only when such an older request is done (R11). So the timer finally ends, and the server reports for its next view.
# - One of these servers may have missed the beginning of $v$. It keeps reporting, and any correct server that is still
#   in $v$ answers with `NewView` (R14). The late server then enters $v$, and its timer ends there too.
# - Suppose that some correct server stayed in $v$ for ever. It would help all late servers, so $f + 1$ correct servers
#   would report for views above $v$. These reports would make it leave $v$ after all (R15).
#
# While $r$ is pending, a server resets `patience` only for the finitely many older requests. After that, `patience`
# doubles whenever the server gives up a view, so it grows beyond the time that a correct primary needs. We do not prove
# that a quorum then meets in a correct primary's view (see §4.5.2 of the paper).
#
# Validity does not stop a Byzantine client from signing a harmful request. A primary can still choose the order, and
# delay each request until the timer has almost ended.
#
# Proposition 2.5.1 is only about quorums, so might another kind of protocol need fewer servers? Under partial
# synchrony, none does: Dwork, Lynch and Stockmeyer proved that Byzantine consensus then needs $n > 3f$. Pease, Shostak
# and Lamport proved the same bound for synchronous systems without signatures. A synchronous system with signed
# messages can do with fewer servers.
#
# #### In real systems
#
# Each request costs PBFT about $2n^2$ messages, because in two rounds nearly every server sends to every other. In
# HotStuff, servers send their votes only to the leader, which passes on one quorum certificate. So the number of
# messages grows only linearly with $n$.
#
# Most systems inside one company tolerate only crashes. Their servers run the same code, so one bug or attack could
# reach more than $f$ of them.

# %% [markdown] name="liars-problem-sizes" tags=["problem"]
# #### Problems
#
# **Problem 1 (4 marks).** A service has nine servers. How many Byzantine servers can it tolerate? For that $f$, give
# every quorum size that gives both safety and liveness. Why is the well-known size $2f + 1$ wrong here? How many equal
# replies does a client need?
#
# ![](nine.svg)
#
# <details><summary>Solution and marks</summary>
#
# - It tolerates $f = 2$, since $9 > 3f$ fails for $f = 3$. **(1)**
# - Safety needs $2q - 9 > 2$, and liveness needs $q \le 7$. So the sizes are 6 and 7. **(1)**
# - Two quorums of five may share only one server, which may be Byzantine. The size $2f + 1$ is safe only for
#   $n \le 3f + 1$. **(1)**
# - The client needs $f + 1 = 3$ equal replies. **(1)**
#
# </details>

# %% [markdown] name="liars-problem-mixed" tags=["problem"]
# **Problem 2 (4 marks).** Up to $f$ servers are Byzantine, and up to $c$ others may crash but never lie. Any two
# quorums must share a server that does not lie. The remaining servers must form a quorum alone. Prove that such a size
# exists exactly if $n > 3f + 2c$.
#
# <details><summary>Solution and marks</summary>
#
# - A server that only crashes never names two requests. So safety still means $2q - n > f$. **(1)**
# - Up to $f + c$ servers may be silent, so liveness means $q \le n - f - c$. **(1)**
# - Together they give $n + f < 2n - 2f - 2c$, so $n > 3f + 2c$. **(1)**
# - Conversely, if this holds, $q = n - f - c$ meets both demands. **(1)**
#
# </details>

# %% [markdown] name="liars-problem-weak" tags=["problem"]
# **Problem 3 (5 marks).** Four servers run PBFT with $f = 1$. A designer lets a prepared server run a request after
# only two `Commit` messages, its own included. "One of two is correct, and that is enough for a client, too." Give a
# run that breaks Theorem 2.5.1. Which step fails, and why is the client's rule still right?
#
# <details><summary>Solution and marks</summary>
#
# - The primary n1 is Byzantine. Of the correct servers, only n3 gets prepared for `x=1`. With the `Commit` of n1 and
#   its own, it runs `x=1`. **(1)**
# - n2 begins the next view with reports from n1, n2 and n4. n1 hides its certificate, so none mentions `x=1`. **(1)**
# - n2 gives the same number to `y=2`, and n4 runs it. **(1)**
# - Step 1 fails: the quorum of n1, n2 and n4 has no correct server that was prepared. **(1)**
# - A client needs only one correct witness of a result that is already final. A server needs a correct witness in every
#   future quorum. **(1)**
#
# </details>

# %% [markdown] name="liars-problem-client" tags=["problem", "solution"]
# **Problem 4 (5 marks): Clients of PBFT.** Seven servers run PBFT, and at most two are Byzantine. A client has these
# replies to one request, in this order: A from n1, A from n2, and A from n1 again. Then come B from n3, B from n4 and B
# from n5.
#
# (a) Which result may the client believe, and from which reply on?
#
# (b) Which servers does it then know to be Byzantine?
#
# (c) A second client waits for six equal replies. A third waits for any three replies from different servers, and
# believes the most frequent result. Judge both.
#
# <details><summary>Solution and marks</summary>
#
# - (a) A client needs $f + 1 = 3$ equal replies from different servers, so that one is from a correct server. **(1)**
# - (a) The second reply of n1 does not count. The client may believe B once n5 has replied. **(1)**
# - (b) All correct servers compute the same result, so n1 and n2 are Byzantine. **(1)**
# - (c) The second client is safe but not live. If two servers stay silent, it gets only five replies. **(1)**
# - (c) The third client is not safe. Here it sees A, A and B, and believes the false result A. **(1)**
#
# In (c), the words "safe" and "live" are not needed. Any run that shows a client's fault earns its row.
#
# </details>

# %% [markdown] name="liars-reading" tags=["reading"]
# ### Reading
#
# - Castro and Liskov, "Practical Byzantine Fault Tolerance" (1999), §4.1 (the client), §4.2 (the three rounds) and §4.4
#   (view changes). Its §4.5.1 sketches our proof. Its §4.5.2 explains the growing timeouts and R15.
#   The checkpoints of §4.3 let servers discard old slots.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §8.2.
# - The workshop [generals](workshops/generals.ipynb) shows why three servers are too few if one lies and messages are
#   not signed.
