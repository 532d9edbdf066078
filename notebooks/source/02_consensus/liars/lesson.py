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

# %% name="liars-calm" tags=["play"]
Lab(pbft.cluster(4), schedule=pbft.cases.CALM.schedule, until=200, title="Nobody lies")

# %% [markdown] name="liars-predict-task" tags=["predict"]
# ### Is a majority enough?
#
# Now there are five servers, and they use majorities as quorums, as Raft does. The lab marks the Byzantine server for
# you, but the others can't see this mark. Answer the question, and then press play.

# %% name="liars-predict-five" tags=["predict"]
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
# 2. Add `"n2"` to `byzantine`, and run the cell. The lab stops at each broken property, so press play until *One
#    request per number* is broken.
# 3. Choose number 1 in the lab's table of phases. Which two quorums have decided, and which servers do they share?

# %% name="liars-play" tags=["play"] done=["answered('y=2') and not had('turn_traitor' where node != 'n1')", "violated('same_order') and had('turn_traitor', 'n2')", ""]
byzantine = ["n1"]

case = pbft.cases.TWO_LIARS
lie, _, *requests = case.schedule
Lab(pbft.cluster(4, clients=2), schedule=[lie | {"node": name} for name in byzantine] + requests, until=case.until,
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

# %% name="liars-own" tags=["play"]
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

# %% name="liars-round" tags=["play"]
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

# %% name="liars-client" tags=["play"]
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

# %% [markdown] name="liars-notes-model" tags=["notes"]
# #### System model
#
# - **M1.** There is a fixed set of $n$ servers. At most $f$ are Byzantine, and these may work together.
# - **M2.** A quorum is any $q$ servers, where $2q - n > f$.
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
# - A PBFT server accepts a request when it records the primary's number for it. It is *prepared* for a request, number
#   and view if it has accepted this combination and holds a certificate for it.

# %% [markdown] name="liars-notes-size" tags=["notes"]
# #### How many servers are needed
#
# **Proposition 2.5.1.** Let up to $f$ servers be Byzantine. We want any two quorums to share a correct server, and the
# correct servers to form a quorum alone. Such a size $q \le n$ exists exactly if $n > 3f$.
#
# **Proof.** The smallest overlap of two quorums is $2q - n$ servers, or none if that is negative. Any $f$ servers may
# be Byzantine, so the first demand means $2q - n > f$. The second means $q \le n - f$. Together they give
# $n + f < 2q \le 2n - 2f$, so $n > 3f$. Conversely, if $n > 3f$, then $q = n - f$ meets both. ∎
#
# ![](size.svg)

# %% [markdown] name="liars-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/pbft/protocol.py", "protocols/pbft/requests.py", "protocols/pbft/client.py"]
# #### Algorithm: PBFT within a view
#
# **State.** Durable are `view` (0), `changing` (no), `last_executed` (0), the data `store`, and three tables. For each
# number from 1, `slots` holds this view's accepted request and messages, and `prepared` holds the latest certificate.
# `replies` holds each client's last timestamp (0) and result. Volatile are `pending` and `early`. All collections start
# empty. The primary of view v is server v mod n, counted from 0. Starting the timer does nothing if it already runs.
# A request is done if its timestamp is not above its client's in `replies`. `pending` keeps the order of first arrival.
#
# **Messages.** A request r is `Request(client, timestamp, command)`. Servers send `Relay(r)` and
# `Reply(view, timestamp, result)`. `PrePrepare(v, s, r)`, `Prepare(v, s, r)` and `Commit(v, s, r)` name a view and a
# number. They go to all others, and senders record their own. All messages are signed, and ignored if any signature in
# them is wrong. An event's rules run in order, atomically. Messages leave after durable changes are written. Other
# events change nothing.
#
# **A client has a command, and no open request.**
#
# - **R1.** Send a request with your next timestamp (1, 2, …) to the presumed primary, at first any server. Repeat it
#   regularly to all servers, until you believe a result.
#
# **A client receives `Reply`.**
#
# - **R2.** Believe a result once f + 1 different servers have sent it for your open request. From now on, presume the
#   primary of the lowest view in these replies.
#
# **A server receives a request, or the primary receives it in `Relay`.**
#
# - **R3.** If `replies` has its timestamp, repeat that reply. If so, or if it is pending, repeat every `PrePrepare`,
#   `Prepare` and `Commit` that you sent for it in this view, unless `changing`.
# - **R4.** Stop if it is done. Add it to `pending`. A backup relays it to the primary, and starts the timer.
#   The primary starts the timer if it was already pending.
# - **R5.** If you are the primary and not `changing`, take each pending request that no slot has accepted. Accept it
#   under the number after your highest accepted one, and send `PrePrepare`.
#
# **`PrePrepare`, `Prepare` or `Commit` arrives.**
#
# - **R6.** Stop if v is below `view`. If v is higher, or you are `changing`, keep the message in `early` and stop.
# - **R7.** Ignore a `PrePrepare` unless the primary sent it, its client signed r, and slot s has accepted nothing.
#   Otherwise accept r, and send `Prepare`. Unless r is done, add it to `pending`, and start the timer.
# - **R8.** In slot s, record the first `Prepare` of each backup, and the first `Commit` of each server.
#
# **A slot with an accepted request changes.**
#
# - **R9.** When q − 1 different backups have sent `Prepare` for this very request, become prepared, once. Keep these
#   messages and the `PrePrepare` as the certificate in `prepared`. Send `Commit`.
# - **R10.** If you are prepared in this view, and q different servers have sent `Commit` for this request, the slot is
#   committed.
# - **R11.** While the slot after `last_executed` is committed, add 1 to `last_executed`, and run its request. This does
#   nothing if it is null or done. Otherwise apply the command, update `replies`, send `Reply`, and remove all done
#   requests from `pending`. Only if this removes the oldest pending request, stop the timer and reset its length
#   `patience`. A backup then starts the timer again if a request is pending.
#
# **Departures.** The paper (§4.1, §4.2) has n = 3f + 1 and q = 2f + 1, and leaves out most repetitions. Paper and code
# name requests by digests, limit the open numbers, and discard old slots (§4.3). Our code calls the timestamp `number`.
# It checks no signatures: its runs must keep M4 themselves. The paper's timer also waits for one request (§4.4).
# The paper does not say which request is next, or when `patience` is reset.

# %% [markdown] name="liars-notes-algorithm-views" tags=["notes", "algorithm"] code=["protocols/pbft/view_change.py"]
# #### Algorithm: PBFT's view change
#
# **State.** `new_view` (none) is durable. Volatile are the reports `wanted` (empty) and the timer's length `patience`
# (a fixed initial time). After a restart, run R13 if `changing`. Accepted requests above `last_executed` are pending
# again, unless null or done. A backup with any starts the timer.
#
# **Messages.** `ViewChange(w, certificates)` is a server's report for view w. It is valid if each certificate is from a
# view below w, and has all the signed messages that R9 demands. `NewView(w, reports, proposals)` begins a view, and
# each proposal counts as a `PrePrepare`.
#
# **The timer ends.**
#
# - **R12.** If you are `changing`, and fewer than q servers have reported for `view` or higher, only run R13. Otherwise
#   first add 1 to `view`, set `changing`, and double `patience`.
# - **R13.** Restart the timer. Send all servers, including yourself, a report for `view` with every certificate in
#   `prepared`.
#
# **A valid report arrives.**
#
# - **R14.** If the report is for a lower view, or repeats one for `view`, its sender may be behind. Answer it with
#   `new_view`, if that is for `view`. Stop if the report is for a lower view. Keep each server's first report for each
#   view in `wanted`. While `changing`, restart the timer if this report brings the servers that have reported for
#   `view` or higher to q.
# - **R15.** If f + 1 servers have reported for higher views, take the highest view of each. Set `view` to the lowest of
#   these, set `changing`, double `patience`, run R13, and stop.
# - **R16.** Stop unless you are the primary, are `changing`, and have q reports for `view`. For each number up to the
#   highest reported, propose the request whose certificate has the highest view. Where there is none, propose the null
#   request. Keep `NewView` in `new_view`, and send it to all others. Run R18, and then R5.
#
# **`NewView` arrives, signed by the primary of w, and w is above `view`, or equal while `changing`.**
#
# - **R17.** Stop unless it holds only valid reports for w, from at least q different servers. Compute the proposals
#   from them as in R16, and stop if the primary's differ. Set `view` to w, and keep the message in `new_view`.
# - **R18.** Clear `changing`, stop the timer, and empty `slots`, but keep `prepared`. Accept every proposal, even for a
#   number that has run, and leave `pending` as it is. Then take out the messages in `early`, and handle them again. A
#   backup sends `Prepare` for each proposal, and starts the timer if a request is pending.
#
# **Departures.** In the paper (§4.4) and the code, reports and proposals begin after the last discarded slot. Repeated
# reports, the answer in R14 and the primary's timer are our additions, because messages may be lost. In our code, a
# backup wraps that answer in `ViewBegun`, where the inner message counts as signed. In R18, our code sends no `Prepare`
# if `early` has already made it prepared. In a new view, the paper's timer waits for any request that has not run
# before (§4.5.2). Ours still waits for the oldest.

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
# (Lemma 2.5.1), which names only what it has accepted. Only R5, R7 and R18 accept, and only into a free slot. R18
# empties the slots just once for each view (R16, R17), and a crash keeps them (M5). ∎
#
# **Theorem 2.5.1 (One request per number).** No two correct servers run different requests under the same number.
#
# Lemma 2.5.2 settles a single view. Across views, the third round leaves so many certificates that no view change can
# miss them all.
#
# **Proof.** Fix a number. Suppose that a correct server runs the request $r$ under it, in view $v$.
#
# 1. A quorum sent `Commit` for $r$ in $v$ (R10, R11). So every quorum includes a correct server that was prepared for
#    $r$ in $v$ (Lemma 2.5.1, R9).
# 2. We show by induction that correct servers accept only $r$ in every view $w > v$. Assume this for all views strictly
#    between $v$ and $w$.
# 3. A correct server that accepts a request in $w$ has the reports of a quorum (R5, R6, R16, R17). By step 1, one is
#    from a correct server that is prepared for $r$ in $v$ at some time.
# 4. That server was prepared before it reported, since it takes no part in $v$ afterwards (R6). Only R12, R15 and R17
#    change `view`, and none lowers it. Only R9 changes `prepared`, and a crash keeps both (M5). So it reports a
#    certificate of view $v$ or higher (R13).
# 5. The highest reported certificate thus has a view $u$ with $v \le u < w$ (R14, R17, M4). If $u = v$, it names $r$
#    (Lemma 2.5.2). Otherwise, a correct server in its quorum accepted its request in $u$ (Lemma 2.5.1, R9), so it names
#    $r$ by step 2.
# 6. So R18 accepts $r$ in $w$ (R16, R17), and the slot is never free for R5 or R7. This completes the induction.
# 7. Let two correct servers run requests, for which they are prepared (R10). In the same view, these are equal by Lemma
#    2.5.2. Otherwise, take the lower view as $v$, and use step 6. ∎
#
# ![](views.svg)
#
# **Theorem 2.5.2 (Answers are true).** A client believes only a result that a correct server has computed for its
# request.
#
# **Proof.** It has this result from $f + 1$ servers (R2, M4), and at most $f$ are Byzantine (M1). ∎
#
# One correct server is enough, because all of them run the same requests in the same order (Theorem 2.5.1, R11, M5).
# But servers could still agree on a request that the primary has invented. The client's signature excludes this.
#
# **Theorem 2.5.3 (Validity).** Apart from null requests, a correct server runs only requests that their clients have
# signed. It applies the command of each at most once.
#
# **Proof.** A server runs only what it has accepted (R10, R11). We use induction over the views.
#
# 8. R5 and R7 accept only requests with their client's signature (R4, M4).
# 9. R18 accepts null requests, and requests with a certificate of a lower view (R16, R17). A correct server accepted
#    the latter in that view (Lemma 2.5.1), so they are signed or null.
# 10. A primary may give one request two numbers. But only R11 changes `replies`, and it only raises timestamps (M5). So
#     it skips the second copy. ∎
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

# %% name="liars-without" tags=["notes"]
show_without(pbft.theory.PROOF, "R10")

# %% [markdown] name="liars-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# They do not say that any request runs. That also needs $q \le n - f$, partial synchrony, and a timer that the primary
# can't keep restarting. Suppose that running any slot restarted the timer. A Byzantine primary could then give new
# numbers to an old request for ever, and never be replaced. Counting only new requests is not enough, since the primary
# could serve one client and ignore another. So the timer waits for the oldest pending request (R11).
#
# Here is a sketch of why no primary can both keep its view and leave a correct client waiting for ever. Assume that
# from some time on, all messages arrive and all correct servers stay up. Let $v$ be the highest view that a correct
# server has entered (R18), or 0. Suppose that the client's request $r$ never gets a result.
#
# - The client repeats $r$ to all servers (R1). At most $f$ correct servers ever run $r$, or it would get a result
#   (R2, R3). So $r$ stays pending at $n - 2f$ or more correct servers (R4). These are at least $f + 1$, since $n > 3f$.
# - At each of these, only finitely many pending requests are older than $r$. Within a view, only the removal of one of
#   them stops the timer (R11). So the timer ends, and the server reports for its next view (R12, R13).
# - A server that has missed $v$ repeats its reports, and any correct server that is still in $v$ lets it catch up (R14,
#   R17). Its timer then ends in $v$ too.
# - So $f + 1$ correct servers report for views above $v$, or no correct server is left in $v$. In the first case, the
#   other correct servers leave $v$ as well (R15).
#
# While $r$ is pending, a server also resets `patience` only finitely often (R11). After that, `patience` doubles
# whenever the server gives up a view, so it grows beyond what a correct primary needs. We do not prove that a quorum
# then meets in such a primary's view (see §4.5.2 of the paper).
#
# Validity does not stop a Byzantine client from signing a harmful request. A primary can still choose the order, and
# delay each request until the timer has almost ended.
#
# The proposition is only about quorums. Pease, Shostak and Lamport proved the bound $3f + 1$ for synchronous systems
# without signatures. Dwork, Lynch and Stockmeyer proved that under partial synchrony, every protocol for Byzantine
# consensus needs $n > 3f$. A synchronous system with signed messages can do with fewer servers.
#
# #### In real systems
#
# Each request costs PBFT about $2n^2$ messages. HotStuff sends votes only to the leader, which passes on one quorum
# certificate, so its count grows only linearly. Most systems inside one company tolerate only crashes. Their servers
# run the same code, so one bug or attack could reach more than $f$ of them.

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
