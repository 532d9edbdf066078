# %% [markdown] name="liars-why" tags=["why"]
# ## Byzantine fault tolerance: servers that lie
#
# In May 2008, the space shuttle Discovery was being fuelled when its four main computers
# [stopped agreeing](https://c3.nasa.gov/dashlink/projects/79/wiki/test_stories_split/). First one diverged from the
# other three, and then a second did too. The engineers suspected a unit that fed data to all four, so they halted
# fuelling and replaced the unit.
#
# Paxos and Raft trust every message, but a broken or compromised server may tell each of the others something
# different. We call such a server a *Byzantine server*, and the others correct. A system that works despite some
# Byzantine servers provides *Byzantine fault tolerance*.

# %% name="liars-setup"
from dslab import Lab, Prediction, show_without, simulate
from dslab.protocols import pbft

def majority(n):
    """The smallest number that is more than half of n."""
    return n // 2 + 1

# %% [markdown] name="liars-calm-task" tags=["play"]
# ### Compare what you have heard
#
# The PBFT protocol, published in 1999, has a leader called the *primary*. Since even the primary may lie, the other
# servers check what it says:
#
# 1. The primary numbers the requests and sends each one, with its number, to all servers (`PrePrepare`).
# 2. Each of the others tells all servers which request it received under that number (`Prepare`).
# 3. Each server waits until a quorum (a large enough group), counting the server itself and the primary, has named the
#    same request as it has. It is then *prepared*, and sends `Commit` to all.
# 4. Once a quorum has sent `Commit`, a prepared server executes the request, after all those with lower numbers, and
#    replies to the client.
#
# ![](rounds.svg)
#
# Below, a quorum is three of the four servers, and nobody lies yet. Since the primary counts without sending
# `Prepare`, two of these messages are enough. Following the paper, the lab calls each server a `replica`, and each one
# except the primary a `backup`. Raft's followers respond only to the leader. Press play and watch how, in PBFT, every
# server sends to every other.
#
# In the lab's messages, the number that the primary assigns is the field `sequence`. The field `number` is something
# else: it counts each client's own requests, and the notes call it the request's timestamp.

# %% name="liars-calm" tags=["play"] fold=true
Lab(pbft.cluster(4, latency=10, disk=0), schedule=pbft.cases.CALM.schedule, start=26, until=200, title="Nobody lies")

# %% [markdown] name="liars-predict-task" tags=["predict"]
# ### Is a majority enough?
#
# Now there are five servers that use majorities as quorums, as Raft does. The lab marks the Byzantine server for you,
# but the other servers can't see the mark. Make your prediction, then press play.

# %% name="liars-predict-five" tags=["predict"] fold=true
case = pbft.cases.ONE_MORE_NODE
five = pbft.cluster(5, server=pbft.variants.MajorityQuorum, clients=2, latency=10, disk=0)
Lab(five, schedule=case.schedule, until=case.until, start=16,
    predict=Prediction(**pbft.questions.THREE_OF_FIVE), title="One Byzantine server among five")

# %% [markdown] name="liars-explain" tags=["explain"]
# <details><summary>Answer</summary>
#
# Among five servers, two groups of three may have only the Byzantine server in common. Among four, two such groups
# share at least two servers, so if only one lies, the other is correct.
#
# </details>
#
# A correct server never supports two different values at once, but a Byzantine server may. Such behaviour is called
# *equivocation*.
#
# ![](two-stories.svg)

# %% [markdown] name="liars-play-task" tags=["play"]
# ### Break it
#
# We are back to four servers, with quorums of three. Two clients ask for `x=1` and `y=2`, which become requests number
# 1 and 2. But the Byzantine servers tell n4 that number 1 is `y=2` too.
#
# 1. Play the run with one Byzantine server, and watch n4.
# 2. Add `"n2"` to `byzantine` and run the cell. Press play and watch until n3 and n4 execute different requests.
# 3. Follow the arrows to n3 and n4. Which servers form each one's quorum, and which are in both?

# %% name="liars-play" tags=["play"] done=["answered('y=2') and not had('turn_traitor' where node != 'n1')", "violated('same_order') and had('turn_traitor', 'n2')", ""] targets=["*Play*", "", ""]
byzantine = ["n1"]

Lab(pbft.cases.four_servers(), schedule=pbft.cases.lies_of(byzantine), until=400,
    start=16, title="How many may lie?")

# %% [markdown] name="liars-play-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# If only n1 lies, n4 finds no quorum for `y=2` as number 1, so it waits. If n2 lies too, n3 executes `x=1` because n1
# and n2 confirm it, while the same two servers confirm `y=2` to n4. The two quorums overlap only in the two Byzantine
# servers.
#
# </details>
#
# Quorums must be large enough for any two to share a correct server. But Byzantine servers may stay silent, so the
# correct servers must also be able to form a quorum on their own. If `f` servers may lie, meeting both requirements
# takes at least `3 * f + 1` servers.

# %% [markdown] name="byzantine-quorum-statement" tags=["exercise"]
# ### Exercise: choose the size of a quorum (10 minutes)
#
# Return the quorum size for `n` servers, of which up to `f` are Byzantine. There are always at least `3 * f + 1`
# servers, and sometimes more. Your answer must meet both requirements:
#
# - Safety: any two quorums share at least one correct server.
# - Liveness: a quorum can still be formed if all Byzantine servers are silent.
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
# 1. Take 7 servers, 1 of them Byzantine, and try each size from 3 to 7. For each size, write down how many servers two
#    quorums must have in common, and whether the correct servers can form a quorum on their own. Then repeat this for 7
#    servers, 2 of them Byzantine.
# 2. Safety sets a lower bound: two quorums must share more servers than can be Byzantine. Liveness sets an upper bound:
#    a quorum must not require more servers than are correct. Write both as inequalities and pick an integer that
#    satisfies them. Also test it with many more servers than `3 * f + 1`, where a size that depends only on `f` fails.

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

# %% name="byzantine-quorum-mutant-no-faults" tags=["mutant"] property="up to 0 can be Byzantine"
def quorum(n, f):
    """Lets one server decide if nobody lies, although two quorums must still share a server."""
    return (n + f) // 2 + 1 if f else 1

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
# Here is the run that you predicted earlier, now with your quorums. This time, neither `x=1` nor `y=2` should get a
# quorum initially. The servers wait, give up on n1, and make n2 their primary. This is called a *view change*, and each
# primary's turn is a *view*. n2 fills the disputed number with a `no-op`, a request that does nothing. Press play and
# see whether both clients get their replies.

# %% name="liars-own" tags=["play"] fold=true
Lab(pbft.steps.counting(quorum, 5, clients=2), schedule=pbft.cases.ONE_MORE_NODE.schedule, start=16, until=400,
    title="Your quorums")

# %% [markdown] name="liars-round-task" tags=["play"]
# ### Why is there a third round?
#
# In this protocol, messages are signed, so anyone can verify who wrote them. After the `Prepare` round, a prepared
# server holds a *certificate*: signed messages in which a quorum names its request. However, it may be the only correct
# server that holds one. In a view change, the new primary hears only from a quorum, so it may miss that server. It
# could then assign the same number to a different request.
#
# That is why a server waits until a quorum has sent `Commit`. Every quorum then includes a correct server that holds
# the certificate, and the new primary must keep the request.
#
# Below, n1 is Byzantine, and n3 is the only correct server that becomes prepared for `x=1`. Then n2 becomes the primary
# without hearing from n3. Run the cell and compare what the correct servers execute first.

# %% name="liars-round" tags=["play"] fold="Comparison: Two rounds and three"
case = pbft.cases.HASTY
for rounds, server in [("two", pbft.theory.TwoRounds), ("three", pbft.Replica)]:
    run = simulate(pbft.cluster(4, server=server, clients=2), seed=1, schedule=case.schedule, until=250)
    print(f"With {rounds} rounds:", pbft.theory.run_first(run))

# %% [markdown] name="liars-client-task" tags=["play"]
# ### Which reply can the client believe?
#
# A Byzantine server can also lie to the client, so the client waits for `f + 1` matching replies from different
# servers. At least one of them comes from a correct server.
#
# Below, `f` is 1. A client writes `x=1`, so the true result is 1, but a false reply from n1 arrives first. Run the
# cell. In the notes, you can play both this run (row R2) and the one about the third round (row R10).

# %% name="liars-client" tags=["play"] fold="Comparison: One reply and two"
case = pbft.cases.FALSE_ANSWER
for waits_for, client in [("one reply", pbft.variants.BelievesFirst), ("two equal replies", pbft.Client)]:
    run = simulate(pbft.cluster(4, client=client), seed=1, schedule=case.schedule, until=200)
    print(f"A client that waits for {waits_for} believes the result {run.history[0]['result']!r}.")

# %% [markdown] name="liars-next" tags=["reflect"]
# ### Beyond PBFT
#
# Newer protocols such as Tendermint and HotStuff use the same quorums for blockchains. In Bitcoin, where anyone may
# join under many identities, counting servers would not work. Instead, a server's influence depends on how much
# computation it performs. None of this protects against a bug that all servers share.
#
# In PBFT, every command waits for a quorum. Many stores respond faster by answering from a single server, whose data
# may be out of date. Part 3.1 shows what their clients may then observe.

# %% [markdown] name="liars-summary" tags=["reflect"]
# ### In short
#
# PBFT tolerates $f$ Byzantine servers out of $n \ge 3f + 1$, provided that they can't forge messages from others. A
# quorum contains more than $(n + f)/2$ servers, so any two quorums share a correct server.
#
# `Prepare` fixes one request per number within a view, and `Commit` ensures that it survives view changes. As a result,
# correct servers never execute different requests under the same number, however long messages are delayed. A client
# believes a result once it has matching replies from $f + 1$ servers. Progress also requires partial synchrony and some
# additional rules.

# %% [markdown] name="liars-notes" tags=["notes"]
# ### Notes: why PBFT survives servers that lie

# %% [markdown] name="liars-notes-idea" tags=["notes"]
# #### The problem and the idea
#
# Paxos and Raft trust every message. Now suppose that some servers may lie, even the leader. The correct servers must
# still execute the same requests in the same order.
#
# No server, therefore, acts on the leader's word alone. The servers tell each other what they have heard and wait until
# a quorum says the same thing. Quorums are large enough that any two share a correct server, which never supports both
# sides.

# %% [markdown] name="liars-notes-trace" tags=["notes"]
# #### A worked run: the normal case
#
# Consider four servers, at most one of which may lie. Any three form a quorum. The leader, n1, is called the *primary*,
# and each of the others is a *backup*. Labels such as R5 refer to the rules given below.
#
# ![](normal-case.svg)
#
# 1. The primary assigns number 1 to the request `x=1`.
# 2. Each backup accepts this assignment and announces it in a `Prepare`.
# 3. A server is prepared once it has the `PrePrepare` and two matching `Prepare` messages (a backup counts its own). It
#    keeps these three signed messages as its certificate and sends `Commit`.
# 4. Once it has three `Commit` messages, including its own, it executes the request.
# 5. The client waits for two matching replies, because one could be a lie.
#
# Suppose that n1 had told n4 that number 1 is `y=2`. Only n1 and n4 would name `y=2`, and two servers do not form a
# quorum. `Prepare` thus protects against a lying primary, whereas `Commit` matters when the primary is replaced.

# %% [markdown] name="liars-notes-model" tags=["notes"]
# #### System model
#
# - **M1.** There is a fixed set of $n$ servers. At most $f$ are Byzantine, and they may collude.
# - **M2.** A quorum is any set of $q$ servers, where $2q - n > f$. In other words, any two quorums share more than $f$
#   servers.
# - **M3.** The system is asynchronous. Messages may be delayed without bound, lost, duplicated or reordered.
# - **M4.** No one can forge the signature of a correct server or client. Anyone can verify a signed message and show it
#   to others.
# - **M5.** Commands are deterministic, and durable state survives a crash. For safety, a server that only crashes
#   counts as correct.
#
# #### Definitions
#
# - A *Byzantine server* may deviate from the protocol in any way, for example by lying or staying silent.
# - *Byzantine fault tolerance* means that a system still satisfies its properties when a limited number of its servers
#   are Byzantine.
# - *Equivocation* is telling different servers different things when the protocol requires the same message for all.
# - A *view* is a numbered period in PBFT. Its *primary* is the server that assigns numbers to requests, and the others
#   are *backups*.
# - In PBFT, a *null request* fills a number for which a view change finds no request. Executing it has no effect.
# - A *view change* moves the servers to a higher view in order to replace a primary that seems faulty.
# - A *quorum certificate*, or *certificate* for short, is a set of signed messages in which a quorum says the same
#   thing. In PBFT, they name one request for one number and view.
# - A PBFT server accepts a request when it records the primary's number for it. The server is *prepared* for a request,
#   number and view once it has accepted that combination and holds a matching certificate.

# %% [markdown] name="liars-notes-size" tags=["notes"]
# #### How many servers are needed
#
# **Proposition 2.5.1.** Let up to $f$ servers be Byzantine. We require that any two quorums share a correct server, and
# that the correct servers alone form a quorum. Such a quorum size $q \le n$ exists if and only if $n > 3f$.
#
# **Proof.** The smallest possible overlap of two quorums is $2q - n$ servers, or none if that number is negative. Since
# any $f$ servers may be Byzantine, sharing a correct server requires $2q - n > f$. Since there may be only $n - f$
# correct servers, a quorum of correct servers requires $q \le n - f$. Combining the two gives $n + f < 2q \le 2n - 2f$,
# and hence $n > 3f$. Conversely, if $n > 3f$, then $q = n - f$ meets both requirements. ∎
#
# ![](size.svg)

# %% [markdown] name="liars-problem-sizes" tags=["problem"]
# **Problem 1 (4 marks).** A service has nine servers. How many Byzantine servers can it tolerate? For that $f$, give
# every quorum size that ensures both safety and liveness. Why is the well-known size $2f + 1$ wrong here? How many
# matching replies does a client need?
#
# ![](nine.svg)
#
# <details><summary>Solution and marks</summary>
#
# - It tolerates $f = 2$, since $9 > 3f$ fails for $f = 3$. **(1)**
# - Safety requires $2q - 9 > 2$ and liveness requires $q \le 7$, so the possible sizes are 6 and 7. **(1)**
# - Two quorums of five may share just one server, which may be Byzantine. The size $2f + 1$ is safe only for
#   $n \le 3f + 1$. **(1)**
# - The client needs $f + 1 = 3$ matching replies. **(1)**
#
# </details>

# %% name="liars-problem-sizes-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    f=Value("the most Byzantine servers that it tolerates", 2, "Which bound does Proposition 2.5.1 set?",
            [(3, "Is the inequality in Proposition 2.5.1 strict?"),
             (4, "Is a correct majority enough when servers can lie?")]),
    sizes=Value("every suitable quorum size, as a list", {6, 7},
                "Which lower bound does safety set, and which upper bound does liveness set?",
                [({5, 6, 7}, "Must two quorums of the smallest of these sizes share a correct server?"),
                 ({6, 7, 8, 9}, "What if the Byzantine servers stay silent?")]),
    overlap=Value("the fewest servers that two quorums of size 2f + 1 share", 1,
                  "How many places do two such quorums have, and how many servers are there to fill them?"),
    replies=Value("the matching replies that a client needs", 3, "How many matching replies could all be lies?",
                  [(5, "Does the client need a correct majority of the replies, or just one correct server?")]),
)

# %% [markdown] name="liars-problem-mixed" tags=["problem"]
# **Problem 2 (4 marks).** Up to $f$ servers are Byzantine, and up to $c$ others may crash but never lie. The remaining
# servers must form a quorum on their own, and any two quorums must share a server that does not lie. Prove that a
# suitable quorum size exists if and only if $n > 3f + 2c$.
#
# <details><summary>Solution and marks</summary>
#
# - A server that only crashes never names two requests, so safety still requires $2q - n > f$. **(1)**
# - Up to $f + c$ servers may be silent, so liveness requires $q \le n - f - c$. **(1)**
# - Combining the two gives $n + f < 2n - 2f - 2c$, and hence $n > 3f + 2c$. **(1)**
# - Conversely, if this holds, $q = n - f - c$ meets both requirements. **(1)**
#
# For example, with $n = 12$, $f = 1$ and $c = 2$, the suitable sizes are 7, 8 and 9.
#
# </details>

# %% name="liars-problem-mixed-key" tags=["key"]
from dslab.problems import Problem, ProofLines, Value

Problem(
    proof=ProofLines(
        {"Two quorums must share a server that does not lie, so safety means $2q - n > f$.": [],
         "Any faulty server may be silent, so liveness means $q \\le n - f - c$.": [],
         "A size that meets both bounds satisfies $n + f < 2q \\le 2n - 2f - 2c$.": [1, 2],
         "Comparing the two ends of this chain gives $n > 3f + 2c$.": [3],
         "If $n > 3f + 2c$, then $q = n - f - c$ meets both bounds.": [1, 2]},
        {"A shared server may also crash, so safety means $2q - n > f + c$.":
             "Can a server that only crashes name two different requests?",
         "Only Byzantine servers withhold messages, so liveness means $q \\le n - f$.":
             "Can a quorum count on a server that has crashed?"}),
    sizes=Value("every suitable size for n = 12, f = 1 and c = 2, as a list", {7, 8, 9},
                "What do your two bounds give for these numbers?",
                [({8, 9}, "Must the server that two quorums share also stay up?"),
                 ({7, 8, 9, 10, 11}, "How many servers may be silent?")]),
    afterwards="Now write the proof in your own words, and compare it with the solution.",
)

# %% [markdown] name="liars-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/pbft/protocol.py", "protocols/pbft/requests.py", "protocols/pbft/client.py"]
# #### Algorithm: PBFT within a view
#
# **State.** The servers take turns as primary, in round-robin order: n1 in view 0, n2 in view 1, and so on.
#
# | variable | holds | initially |
# |---|---|---|
# | `view` | the view that the server is in or is changing to | 0 |
# | `changing` | whether it is still waiting for that view to begin | no |
# | `pending` | the requests awaiting execution, oldest first | empty |
# | `slots` | for each number from 1, this view's accepted request and messages | empty |
# | `prepared` | for each number, the latest certificate | empty |
# | `last_executed` | the last number executed | 0 |
# | `store` | the data that commands operate on | empty |
# | `replies` | for each client, the timestamp and result of its last executed request | timestamp 0 |
#
# All variables except `pending` are durable and are written before a message is sent. Timestamps count each client's
# requests. A request is done if `replies` holds its timestamp, or a higher one, for its client.
#
# **Messages.** A client sends `Request(client, timestamp, command)` and receives `Reply(view, timestamp, result)`.
# `PrePrepare`, `Prepare` and `Commit` each name a view, a number and a request. They go to all other servers, and the
# sender also records its own copy.
#
# Every message is signed, and is ignored if any signature in it is invalid. We write `m` for the incoming message. The
# rules for an event run in order, as one atomic step, and "stop" skips the rest.
#
# **A client has a command and no outstanding request.**
#
# - **R1.** Send a request with your next timestamp to the server you think is the primary. Until you believe a result,
#   resend the request periodically to all servers, so that the primary cannot suppress it.
#
# **A client receives `Reply`.**
#
# - **R2.** Believe a result once f + 1 different servers have sent it for your outstanding request. At least one of
#   them is correct. Next time, contact the primary of the lowest view in these replies.
#
# **A server receives a request.**
#
# - **R3.** If `replies` holds this timestamp for the client, resend the reply, which may have been lost. In that case,
#   or if the request is pending, resend your messages about it from this view, unless you are `changing`.
# - **R4.** Stop if the request is done. Otherwise add it to `pending`. A backup forwards it in a `Relay`, which only
#   the primary treats as a request.
# - **R5.** If you are the primary and are not `changing`, go through the pending requests that you have not accepted in
#   this view. Accept each under the number after the highest you have accepted, and send `PrePrepare`.
#
# **`PrePrepare`, `Prepare` or `Commit` arrives.**
#
# - **R6.** Stop if `m.view` differs from `view` or if you are `changing`. However, if `m` has arrived early, save it
#   and handle it once you have accepted its view's proposals (R18).
# - **R7.** A `PrePrepare` must come from the primary and carry a request signed by the client. Its slot must not
#   already hold an accepted request, so that you never name two requests for one number. If these conditions are met,
#   accept the request and send `Prepare`. Add the accepted request to `pending` unless it is done.
# - **R8.** In the slot, record only the first `Prepare` from each backup and the first `Commit` from each server, so
#   that no server is counted twice.
#
# **A slot with an accepted request changes.**
#
# - **R9.** Become prepared once q − 1 backups have sent `Prepare` for that request. Together with the primary, they
#   form a quorum. Store their messages and the `PrePrepare` in `prepared` as your certificate, and send `Commit`. Do
#   this only once per slot.
# - **R10.** The slot is committed once you are prepared in this view and q servers have sent `Commit` for its request.
#   With fewer, a new primary might not learn of any certificate.
# - **R11.** While the slot after `last_executed` is committed, increment `last_executed` and execute that slot's
#   request. A request that is done or null (R16) has no effect. For any other request, apply its command to `store`,
#   update `replies`, and send `Reply`. Remove from `pending` all requests that are done.

# %% [markdown] name="liars-notes-trace-views" tags=["notes"]
# #### A worked run: the view change
#
# We continue the first run, in which n2 and n3 have executed `x=1` as number 1 but n4 has never heard of it. Now the
# network heals, n1 crashes, and a client sends `y=2` to all servers. The next primary, n2, must not assign number 1 to
# this request.
#
# ![](view-change.svg)
#
# 1. The backups wait for `y=2` until their timers expire. Each then leaves view 0 and sends a report, `ViewChange`,
#    containing its certificates. A report plays the same role as a promise in Paxos.
# 2. With three reports, including its own, n2 proposes `x=1` as number 1 again.
# 3. Since n2 could also lie, `NewView` includes the signed reports, and the backups check the proposal against them.
# 4. All three servers repeat the rounds for number 1, because n4 needs a quorum for it, but n2 and n3 do not execute
#    `x=1` again.
#
# #### Why two rounds are not enough
#
# Suppose that a server executed a request as soon as it was prepared, without waiting for `Commit` (R10).
#
# ![](two-rounds.svg)
#
# 1. Because messages are lost, n3 is the only correct server that becomes prepared. It executes `x=1`.
# 2. During the view change, the Byzantine server n1 hides its certificate, and n3's report is lost.
# 3. None of the three reports that n2 has contains a certificate, so it assigns number 1 to a different request, `y=2`.
# 4. n4 executes `y=2` as number 1, whereas n3 executed `x=1`.
#
# Under R10, n3 would have waited. Three `Commit` messages show that at least two correct servers hold a certificate,
# and any three reports include a report from one of these two.

# %% [markdown] name="liars-notes-algorithm-views" tags=["notes", "algorithm"] code=["protocols/pbft/view_change.py"]
# #### Algorithm: PBFT's view change
#
# **State.** `wanted` holds the reports received, and `patience` is the duration of the server's single timer.
# Initially, and again after a crash, `wanted` is empty and `patience` has a fixed value.
#
# **Messages.** `ViewChange(view, prepared)` is a report. It is valid if each of its certificates is from a lower view
# and contains signed messages from a quorum (R9). `NewView(view, proofs, proposals)` starts a view, with `proofs`
# holding the reports that were used. Each proposal counts as a `PrePrepare`.
#
# **The timer expires.** A backup keeps its timer running while a request is pending. When the oldest pending request is
# done, the server stops the timer and resets `patience`. The wait for the next request then begins. Only the oldest
# request counts, since otherwise the primary could ignore one client forever.
#
# - **R12.** Increment `view` and set `changing`. Double `patience`, which may have been too short even for a correct
#   primary.
# - **R13.** Restart the timer, because the next primary may also be faulty. Send a report for `view` to all servers,
#   including yourself. Include every certificate in `prepared`, since its request may have been executed somewhere.
#
# **A valid report arrives.**
#
# - **R14.** Stop if `m.view` is lower than `view`. Store the report in `wanted`, unless you already have one from this
#   sender for the same view.
# - **R15.** If f + 1 servers have reported for views higher than yours, join them, since at least one of them is
#   correct. Take each server's highest view, and set `view` to the lowest of these. Set `changing`, double `patience`,
#   report as in R13, and stop.
# - **R16.** Stop unless you are the primary, are `changing`, and have q reports for `view`. Go through the numbers from
#   1 to the last one that has a certificate in these reports. For each, propose the request whose certificate has the
#   highest view, or the null request if there is no certificate. Send `NewView` to all other servers, enter the view
#   (R18), and number the pending requests (R5).
#
# **`NewView` arrives, signed by the primary of `m.view`.**
#
# - **R17.** Perform three checks, and stop if any fails. First, `m.view` must be higher than `view`, or equal to it
#   while you are `changing`, because entering a view twice would free its slots. Second, `m.proofs` must contain only
#   valid reports for `m.view`, from at least q different servers. Third, `m.proposals` must match what you compute from
#   these reports (R16), so that the primary cannot drop an executed request. Then set `view` to `m.view`.
# - **R18.** Enter the view: clear `changing`, stop the timer, and empty `slots`. Keep `prepared` for the next view
#   change. Accept every proposal, even for a number that you have already executed. A backup sends `Prepare` for each
#   proposal and starts its timer if a request is pending.
#
# **Departures.** The paper (§4) uses n = 3f + 1 and q = 2f + 1, and resends fewer messages. It does not specify which
# request the timer waits for next. Our code does not check signatures, so a simulated Byzantine server must not be told
# to forge one (M4).

# %% [markdown] name="liars-question-new-view" tags=["notes"]
# **Question.** The primary of view 2 has a quorum of reports. One holds certificates from view 0, for `x=1` as number 1
# and `z=3` as number 3. Another holds one from view 1, for `y=2` as number 1. There are no others. What does the
# primary propose for numbers 1 to 3?
#
# <details><summary>Answer</summary>
#
# It proposes `y=2`, the null request and `z=3` (R16). If certificates for the same number disagree, the higher view
# wins, just as the higher ballot does in Paxos. A gap would block number 3, so number 2 is filled with a null request,
# which does nothing.
#
# </details>

# %% name="liars-question-new-view-key" tags=["key"]
from dslab.problems import Choice, Problem

Problem(
    first=Choice("number 1", "y=2",
                 {"x=1": "Which certificate wins when two disagree?",
                  "z=3": "For which number is its certificate?",
                  "null": "Could one of the certified requests have been executed?"}),
    second=Choice("number 2", "null",
                  dict.fromkeys(["x=1", "y=2", "z=3"], "Does any report hold a certificate for this number?")),
    third=Choice("number 3", "z=3",
                 {**dict.fromkeys(["x=1", "y=2"], "For which number is its certificate?"),
                  "null": "Are views compared per number, or for whole reports?"}),
    afterwards="Now compare your reasons with the answer.",
)

# %% [markdown] name="liars-notes-together" tags=["notes"]
# #### What these rules leave out
#
# The rules in the two boxes are safe, as we prove next. However, they do not guarantee progress, even after the network
# has recovered.

# %% [markdown] name="liars-notes-trace-retries" tags=["notes"]
# Suppose that n4 is down and the `Commit` messages to n1 and n2 are lost. Only n3 executes the request, and n2 leaves
# view 0 before the client retries. No server joins n2, because n3 is not waiting for anything and the primary, n1, has
# no timer running. The client never gets a second reply.

# %% [markdown] name="liars-notes-algorithm-retries" tags=["notes"]
# In our code, therefore, the primary also runs a timer. In addition, the code helps servers that have restarted or are
# a view ahead or behind, and it discards old slots. These additions are explained in
# `dslab/protocols/pbft/progress.md`.

# %% [markdown] name="liars-notes-theorem" tags=["notes"]
# #### The theorems
#
# **Lemma 2.5.1.** Any two quorums share a correct server.
#
# **Proof.** They share more than $f$ servers (M2), and at most $f$ are Byzantine (M1). ∎
#
# **Lemma 2.5.2 (Prepared agree).** For a given number and view, servers can hold certificates for only one request.
#
# **Proof.** Behind each certificate is a quorum that named its request (R9, M4). Two such quorums share a correct
# server (Lemma 2.5.1), which names only a request that it has accepted. That server accepts a request only into a free
# slot (R5, R7, R18). It empties its slots only on entering a view, it never enters a view twice (R16, R17), and the
# slots survive a crash (M5). Hence it names only one request for this number and view, and both certificates are for
# that request. ∎
#
# **Theorem 2.5.1 (One request per number).** No two correct servers execute different requests under the same number.
#
# Lemma 2.5.2 covers the case of a single view. Across views, the third round leaves behind so many certificates that no
# view change can miss them all.
#
# **Proof.** Fix a number, and suppose that a correct server executes request $r$ under it in view $v$.
#
# 1. The server executed $r$ only after a quorum had sent `Commit` for $r$ in $v$ (R10, R11). A correct server sends
#    `Commit` only when it is prepared (R9), so every quorum includes a correct server that was prepared for $r$ in $v$
#    (Lemma 2.5.1).
# 2. We show by induction that in every view $w > v$, correct servers accept only $r$ under this number. Assume that
#    this holds for all views strictly between $v$ and $w$.
# 3. A correct server accepts requests in $w$ only once it enters $w$ (R5, R6), which requires reports from a quorum
#    (R16, R17). By step 1, one of these reports comes from a correct server $p$ that is at some point prepared for $r$
#    in $v$.
# 4. After reporting for $w$, server $p$ ignores messages from view $v$ (R6), because no rule lowers `view`. It must
#    therefore have been prepared before it reported. It replaces a certificate only with one from a later view (R9),
#    and both `view` and `prepared` survive a crash (M5). Hence $p$ reports a certificate from view $v$ or higher (R13).
# 5. Consider the reported certificate with the highest view, $u$. By step 4, $u \ge v$. Valid reports contain only
#    genuine certificates from lower views, so $u < w$ (R14, R17, M4). If $u = v$, the certificate names $r$, because
#    certificates from the same view agree (Lemma 2.5.2). Otherwise, one of its signers is correct, and so accepted its
#    request in $u$ (Lemma 2.5.1, R9). By the induction hypothesis of step 2, that request is $r$.
# 6. A correct server computes the proposal from this certificate, whether it is the primary (R16) or a backup (R17). It
#    therefore accepts $r$ on entering $w$ (R18), and the slot is never free for another request. This completes the
#    induction.
# 7. Now suppose that two correct servers execute requests under this number. Each has accepted its request and holds a
#    certificate for it (R10). If their views are the same, so are the requests (Lemma 2.5.2). Otherwise, let $v$ be the
#    lower view; by step 6, both requests are $r$. ∎
#
# ![](views.svg)
#
# **Theorem 2.5.2 (Answers are true).** A client believes only a result that a correct server has computed for its
# request.
#
# **Proof.** The client has received this result from $f + 1$ servers (R2, M4), at most $f$ of which are Byzantine
# (M1). ∎
#
# One correct server is enough because all correct servers compute the same result: they execute the same requests in
# the same order (Theorem 2.5.1), and commands are deterministic. But could they all execute a request that the primary
# has fabricated? The client's signature rules this out.
#
# **Theorem 2.5.3 (Validity).** Apart from null requests, a correct server executes only requests signed by their
# clients. It applies each request's command at most once.
#
# **Proof.** A server executes only what it has accepted (R10, R11). We proceed by induction on views.
#
# 8. A correct server ignores every message with an invalid signature. Within a view, therefore, the primary (R4, R5)
#    and the backups (R7) accept only requests signed by their clients (M4).
# 9. On entering a view, a server accepts null requests and requests with a certificate from a lower view (R16 to R18).
#    Such a certificate shows that a correct server accepted the request in that lower view (Lemma 2.5.1). By induction,
#    the request is either signed or null.
# 10. A primary may assign two numbers to the same request, but once the first copy has been executed, the request is
#     done. It remains done, because the timestamps in `replies` only increase (R11) and survive a crash (M5). The
#     second copy therefore has no effect. ∎
#
# ![](gaps.svg)

# %% [markdown] name="liars-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Each row describes a run with $f = 1$ and $q = 3$. There are four servers, except in the second row.
#
# | without | what happens | first false line |
# |---|---|---|
# | M1 | n1 and n2 both equivocate, and two quorums share only these two servers. | Lemma 2.5.1 |
# | M2 | With five servers, two quorums share only n1, which is Byzantine. | Lemma 2.5.1 |
# | R2 | The client believes the first reply, which is false. | Theorem 2.5.2 |
# | R9 | n2 counts a `Prepare` for `y=2` as support for `x=1`. | Lemma 2.5.2 |
# | R10 | n3 executes `x=1` as soon as it is prepared. The next primary does not learn of it. | step 1 |
# | R13 | The primary crashes after `x=1` has been executed, and the reports omit all certificates. | step 4 |
# | R17 | The new primary, n2, is Byzantine and drops `x=1`. No server checks this against the reports. | step 6 |

# %% name="liars-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "R17",
    "Without R17's last check, backups take the proposals in `NewView` on trust. After `x=1` has been executed as "
    "number 1, the Byzantine server n2 becomes primary. It collects a quorum of genuine reports, but assigns number 1 "
    "to `y=2`.",
    Line("Lemma 2.5.2", "For one number and view, only one request has certificates.", "unjustified",
         "The lemma cites R17, but the two requests are certified in different views."),
    Line("step 4", "Some report holds a certificate from the executing view or a higher one.", "true",
         "The correct servers still report their certificates (R13)."),
    Line("step 5", "The reported certificate with the highest view names the executed request.", "unjustified",
         "The step cites R17, but the reports are genuine, and their certificates name the right request."),
    Line("step 6", "In the new view, correct servers accept the executed request under its number.", "first",
         "The backups accept a proposal that the reports do not support. Switch off R17 in the lab below to see this."),
)

# %% [markdown] name="liars-without-task" tags=["notes"]
# Switch off an assumption or rule, press play, and watch the first false line of the proof turn red. Switch it back on
# to see how PBFT survives the same faults. With M1 on, only n1 lies. In the lab's table of phases, choose number 1.

# %% name="liars-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(pbft.theory.PROOF, "R10")

# %% [markdown] name="liars-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# The theorems do not say that any request is ever executed. For that, we also need $q \le n - f$, partial synchrony,
# and additions such as those in our code. We do not prove progress (see §4.5.2 of the paper).
#
# Validity does not prevent a Byzantine client from signing a harmful request. A primary can still choose the order of
# requests, and delay each one until the timer has almost expired.
#
# Proposition 2.5.1 concerns only quorums, so might a different kind of protocol manage with fewer servers? Not under
# partial synchrony: Dwork, Lynch and Stockmeyer proved that Byzantine consensus then requires $n > 3f$. Pease, Shostak
# and Lamport proved the same bound for synchronous systems without signatures. With signed messages, however, a
# synchronous system can use fewer servers.
#
# #### In real systems
#
# PBFT uses about $2n^2$ messages per request, because in two of its rounds nearly every server sends to every other. In
# HotStuff, servers send their votes only to the leader, which forwards a single quorum certificate, so the number of
# messages grows only linearly with $n$.
#
# Most systems within a single company tolerate only crashes. Their servers run the same code, so one bug or attack
# could affect more than $f$ of them.

# %% [markdown] name="liars-problem-weak" tags=["problem"]
# #### More problems
#
# **Problem 3 (5 marks).** Four servers run PBFT with $f = 1$. A designer proposes that a prepared server execute a
# request after only two `Commit` messages, including its own: "One of the two is correct, and that is enough for a
# client, too." Give a run that violates Theorem 2.5.1. Which step fails, and why is the client's rule still right?
#
# <details><summary>Solution and marks</summary>
#
# - The primary, n1, is Byzantine. Of the correct servers, only n3 becomes prepared for `x=1`. With n1's `Commit` and
#   its own, it executes `x=1`. **(1)**
# - n2 starts the next view with reports from n1, n2 and n4. Since n1 hides its certificate, none of them mentions
#   `x=1`. **(1)**
# - n2 assigns the same number to `y=2`, and n4 executes it. **(1)**
# - Step 1 fails: the quorum of n1, n2 and n4 contains no correct server that was prepared. **(1)**
# - A client needs only one correct witness to a result that is already final, whereas a server needs a correct witness
#   in every future quorum. **(1)**
#
# </details>

# %% [markdown] name="liars-problem-client" tags=["problem", "solution"]
# **Problem 4 (5 marks): Clients of PBFT.** Seven servers run PBFT, and at most two are Byzantine. A client receives the
# following replies to one request, in this order. First come A from n1, A from n2, and A from n1 again, then B from n3,
# B from n4 and B from n5.
#
# (a) Which result may the client believe, and after which reply?
#
# (b) Which servers does it then know to be Byzantine?
#
# (c) A second client waits for six matching replies. A third waits for any three replies from different servers and
# believes the most frequent result. Judge both approaches.
#
# <details><summary>Solution and marks</summary>
#
# - (a) A client needs $f + 1 = 3$ matching replies from different servers, so that one comes from a correct
#   server. **(1)**
# - (a) n1's second reply does not count. The client may believe B once n5 has replied. **(1)**
# - (b) All correct servers compute the same result, so n1 and n2 are Byzantine. **(1)**
# - (c) The second client is safe but not live: if two servers stay silent, it gets only five replies. **(1)**
# - (c) The third client is not safe: here it sees A, A and B, and believes the false result A. **(1)**
#
# In (c), the words "safe" and "live" are not required. Any run that exposes a client's flaw earns the corresponding
# row.
#
# </details>

# %% [markdown] name="liars-reading" tags=["reading"]
# ### Reading
#
# - Castro and Liskov, "Practical Byzantine Fault Tolerance" (1999), §4.1 (the client), §4.2 (the three rounds) and §4.4
#   (view changes). Our proof is sketched in §4.5.1, and §4.5.2 explains the increasing timeouts and R15. The
#   checkpoints in §4.3 let servers discard old slots.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §8.2.
# - The [generals](workshops/generals.ipynb) workshop shows why three servers are too few if one lies and messages are
#   not signed.
