# %% [markdown] name="paxos-why" tags=["why"]
# ## Paxos: one value for all
#
# Many of Google's programs choose their leaders through a service called Chubby. Its own servers agree with the help
# of the protocol Paxos. In 2007, its engineers reported that one page of pseudocode had become several thousand lines
# of code. In this part you will write the rule at the centre of that page.
#
# Several servers propose values, and all must decide on the same one. No decision may change. This task is called
# *consensus*. Its protocols are judged by three properties:
#
# - *Agreement*: no two servers decide on different values.
# - *Validity*: the decided value is one that a server has proposed.
# - *Termination*: every correct server decides in the end.

# %% name="paxos-setup"
from dslab import Lab, Prediction, show_without
from dslab.protocols import paxos

# %% [markdown] name="paxos-play-task" tags=["play"]
# ### One proposal
#
# Below, p1 wants the value v. A server that proposes a value is a *proposer*. The servers a1, a2 and a3 vote on
# proposals, and are called *acceptors*. Press play, and watch p1 ask the acceptors twice.

# %% name="paxos-play" tags=["play"] done=["any(chosen != none)"] fold=true
Lab(paxos.cases.stage(proposers=1), schedule=paxos.cases.CALM.schedule[:1], until=100, title="p1 proposes v")

# %% [markdown] name="paxos-explain-roles" tags=["explain"]
# p1 gave its attempt the number 1.p1. Such a number is called a *ballot*. It consists of a counter and the proposer's
# name, so no two are equal. The counter is compared first: 1.p1 is lower than 1.p2, which is lower than 2.p1.
#
# 1. In *phase 1*, p1 sends `Prepare` with its ballot. An acceptor that knows no higher ballot answers with a `Promise`:
#    "I will refuse all lower ballots." It also reports the last value that it has accepted, if any, and that value's
#    ballot.
# 2. When a majority has promised, p1 begins *phase 2*: it sends `Accept` with a value. An acceptor accepts it, unless
#    it has promised or accepted a higher ballot.
#
# A value is *chosen* as soon as a majority has accepted it under one ballot. The replies tell p1 so. It decides, and
# informs the *learners*, the servers that need the result.
#
# ![](rounds.svg)

# %% [markdown] name="paxos-predict-task" tags=["predict"]
# ### A second proposer
#
# Now a second proposer, p2, wants the value w. Two links are cut: p1 can't reach a3, and p2 can't reach a1. When the
# lab opens, p1 has finished, but p2 does not know that. Answer, and press play.
#
# Afterwards, press *Start over*, and drag the `Accept` for a2 below "promised 1.p2".
#
# <details><summary>With the keyboard</summary>
#
# Tab to the arrows, select one with ← and →, and press Enter. Choose *Delay…* and then *Apply*.
#
# </details>

# %% name="paxos-predict-own-mind" tags=["predict"] done=["did('delay' where type == 'Accept' and source == 'p1' and target == 'a2') then p2.chosen == 'w'"] fold=true
case = paxos.cases.OWN_MIND
Lab(paxos.cases.stage(), schedule=case.schedule, until=case.until, start=118,
    predict=Prediction(**paxos.questions.OWN_MIND), title="p2 wants w")

# %% [markdown] name="paxos-break-first" tags=["play"]
# <details><summary>What does the drag change?</summary>
#
# a2 promises first, so it reports no value and then refuses v. Only a1 accepts v, and w is chosen.
#
# </details>
#
# ### Break it
#
# Answer the question above first. In the next lab, p2 ignores what the promises report. Press *Step* until a3 accepts
# its proposal. Does any server know then that w is chosen?

# %% name="paxos-own-mind-broken" tags=["predict"] done=["violated()"] fold=true
case = paxos.cases.OWN_MIND
Lab(paxos.cases.stage(proposer=paxos.variants.OwnValueProposer), schedule=case.schedule, until=case.until, start=118,
    title="p2 proposes its own value")

# %% [markdown] name="paxos-break-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# No. *One value chosen* is broken when a3 accepts w, just after a2. Each acceptor knows only its own votes, and p2 has
# not received their replies yet.
#
# </details>
#
# ### Why p2 has to ask first
#
# If a value is already chosen, a majority has accepted it. Any two majorities share an acceptor, so at least one of
# p2's promises reports a value.
#
# The promises may report different values, because an earlier attempt can stop halfway. Then the proposer takes the
# value with the highest ballot. A proposer may use its own value only if no promise reports one.
#
# This is not yet a proof. Why does the highest ballot carry the chosen value? And can't a lower ballot still succeed
# after p2 has asked? The notes of this part answer both questions, by induction over the ballots.

# %% [markdown] name="paxos-value-statement" tags=["exercise"]
# ### Exercise: pick the value (15 minutes)
#
# Return the value that a proposer puts into its `Accept`.
#
# - `promises` has one pair `(ballot, value)` for each acceptor that has promised, in the order of arrival. The pair is
#   what this acceptor accepted last, or `(None, None)`.
# - `wish` is the proposer's own value.
#
# In code, the ballot 2.p1 is the list `[2, "p1"]`. Python compares such lists in the right way.

# %% name="paxos-value-exercise" tags=["exercise"] points=5 learned="Once a value is chosen, every higher ballot proposes it again."
def value_to_propose(promises, wish):
    """The value that the proposer asks the acceptors to accept."""
    ### BEGIN SOLUTION
    accepted = [(ballot, value) for ballot, value in promises if ballot is not None]
    return max(accepted)[1] if accepted else wish
    ### END SOLUTION

# %% [markdown] name="paxos-value-hints" tags=["hints"]
# 1. Five acceptors take part: two accepted v under 1.p1, and then the other three accepted w under 1.p2. Which value
#    is chosen? A new proposer hears only from the first two and one of the others. What in these three promises
#    points to the chosen value?
# 2. The proposer can't see whether a value is chosen, so it continues the latest attempt that it hears of. Only the
#    ballots show which that is, not the order of arrival or how often a value appears. Leave out the promises that
#    report nothing, because Python can't compare `None` with a list. The wish counts only if no promise reports a
#    value.

# %% name="paxos-value-mutant-own" tags=["mutant"] property="One value chosen" catalogue="C24"
def value_to_propose(promises, wish):
    return wish

# %% name="paxos-value-mutant-commonest" tags=["mutant"] property="One value chosen" catalogue="C25"
def value_to_propose(promises, wish):
    values = [value for ballot, value in promises if ballot is not None]
    return max(values, key=values.count) if values else wish

# %% name="paxos-value-mutant-first" tags=["mutant"] property="One value chosen" catalogue="C25"
def value_to_propose(promises, wish):
    return next((value for ballot, value in promises if ballot is not None), wish)

# %% name="paxos-value-mutant-last" tags=["mutant"] property="One value chosen" catalogue="C25"
def value_to_propose(promises, wish):
    return next((value for ballot, value in reversed(promises) if ballot is not None), wish)

# %% name="paxos-value-mutant-lowest" tags=["mutant"] property="One value chosen" catalogue="C25"
def value_to_propose(promises, wish):
    accepted = [(ballot, value) for ballot, value in promises if ballot is not None]
    return min(accepted)[1] if accepted else wish

# %% name="paxos-value-mutant-largest" tags=["mutant"] property="One value chosen" catalogue="C25"
def value_to_propose(promises, wish):
    return max((value for ballot, value in promises if ballot is not None), default=wish)

# %% name="paxos-value-mutant-as-text" tags=["mutant"] property="One value chosen" catalogue="C27"
def value_to_propose(promises, wish):
    accepted = [(str(ballot), value) for ballot, value in promises if ballot is not None]
    return max(accepted)[1] if accepted else wish

# %% name="paxos-value-mutant-by-name" tags=["mutant"] property="One value chosen" catalogue="C27"
def value_to_propose(promises, wish):
    accepted = [(ballot[1], value) for ballot, value in promises if ballot is not None]
    return max(accepted)[1] if accepted else wish

# %% name="paxos-value-mutant-anything-but-mine" tags=["mutant"] property="One value chosen" catalogue="C24"
def value_to_propose(promises, wish):
    for b,v in promises:
        if b is not None and v != wish:
            return v
    return wish

# %% name="paxos-value-check" tags=["check"] points=3 title="Proposes the value that may already be chosen"
import builtins
import dslab

dslab.verify("paxos-value", value_to_propose, dslab.paxos.steps.proposing, like=dslab.paxos.steps.asked,
             cases=dslab.paxos.steps_cases.VALUE, seeds=builtins.range(2, 22, 2), minutes=15)

# %% name="paxos-value-hidden" tags=["hidden"] points=2 title="Proposes it in runs that you have not seen"
import builtins
import dslab

dslab.verify("paxos-value", value_to_propose, dslab.paxos.steps.proposing, like=dslab.paxos.steps.asked,
             cases=dslab.raft.cases.rotated(dslab.paxos.steps_cases.VALUE, 1, 21, "a"),
             seeds=builtins.range(502, 522, 2), minutes=15)

# %% [markdown] name="paxos-own-task" tags=["play"]
# Now both proposers use your function. The client c1 asks p1 for v, and later c2 asks p2 for w. Press play.
# Do both clients get the reply v?

# %% name="paxos-own" tags=["play"] fold=true
case = paxos.steps_cases.SECOND_ASKS
Lab(paxos.steps.proposing(value_to_propose, clients=2), schedule=case.schedule, until=case.until,
    title="Your proposers")

# %% [markdown] name="paxos-explain-end" tags=["explain"]
# ### Does it always end?
#
# Agreement and validity are safety properties, and Paxos keeps them however late the messages are. Termination is a
# liveness property, and it can fail: two proposers may interrupt each other with higher ballots forever. This is a
# *livelock*.
#
# ![](livelock.svg)
#
# Fischer, Lynch and Paterson proved that this is no flaw of Paxos. Their result is called *FLP*. In an asynchronous
# system where one server may crash, no deterministic protocol guarantees all three properties. This holds even if no
# message is lost. Deterministic means that a server's state and input fix its next step.
#
# Random timeouts are no escape, because messages can be slower than any timeout. Real systems rely on partial
# synchrony. They elect a leader, and only the leader proposes. If this election produces two leaders, Paxos is still
# safe. It decides once a single proposer keeps trying, and a majority answers it in time.

# %% [markdown] name="paxos-summary" tags=["reflect"]
# ### In short
#
# Paxos is a protocol for consensus. A proposer first collects promises from a majority of the acceptors. It then
# proposes the reported value with the highest ballot, or its own if none is reported. Ballots must be unique, and
# acceptors must keep their promises and remember what they accepted, also across crashes. Then at most one value is
# ever chosen, for any delays and losses. Termination needs more: a running majority, and a period in which one proposer
# gets its answers in time.

# %% [markdown] name="paxos-notes" tags=["notes"]
# ### Notes: why Paxos chooses only one value

# %% [markdown] name="paxos-notes-idea" tags=["notes"]
# #### The problem and the idea
#
# Several servers must settle on one value, although messages get lost and servers crash. A single vote is not enough,
# because the votes may be split, or the server that counts them may crash. So servers must be able to try again. But a
# new attempt must not overturn an earlier one that has succeeded unnoticed.
#
# The idea of Paxos is that each attempt first asks a majority what they have accepted. If an earlier value may have
# won, the attempt goes on with that value.

# %% [markdown] name="paxos-notes-trace" tags=["notes"]
# #### A worked run
#
# Two servers, the proposers, want different values. Three others, the acceptors, vote, so two are a majority. p1 can't
# reach a3, and p2 can't reach a1. Each attempt has a number, its ballot: 1.p1 is lower than 1.p2, which is lower than
# 2.p1. Labels such as R1 name the rules that follow.
#
# ![](rivals.svg)
#
# 1. p1 sends its ballot in `Prepare`. Each acceptor promises to refuse lower ballots, and reports what it has accepted.
# 2. A majority has promised and has reported no value. So p1 is free to propose its own, v.
# 3. A majority has accepted v under one ballot, so v is chosen. The replies tell p1 so, and it decides on v.
# 4. p2 knows nothing of this, and begins a higher ballot. a2 reports that it has accepted v under 1.p1.
# 5. p2 can't tell whether v is chosen, because that depends on a1. Nor can it wait for a1, which may have crashed. So
#    p2 gives up w and proposes v, which is safe in both cases.
#
# #### Why a report is not enough
#
# Go back to step 2, and let p1's `Accept` to a2 be slow. Suppose that a2 does not keep its promise.
#
# ![](broken-promise.svg)
#
# 1. a2 promises 1.p2, and has nothing to report yet.
# 2. So p2 proposes its own value w. a2 and a3 accept it, so w is chosen.
# 3. a2 accepts the late v. Now a1 and a2 have both accepted v under 1.p1, so v is chosen too.
#
# In Paxos, a2 refuses the late v (R7). A `Promise` thus has two jobs. It reports what the acceptor has accepted under a
# lower ballot. It also keeps the acceptor from accepting a lower ballot after that report.

# %% [markdown] name="paxos-notes-model" tags=["notes"]
# #### System model
#
# - **M1.** There is a fixed set of acceptors, and any number of proposers and learners, all with different names.
#   Servers may crash and restart (crash-recovery), but follow the rules.
# - **M2.** Durable state is in *stable storage*, which survives a crash. All other state is reset.
# - **M3.** The system is asynchronous. Messages may be delayed without bound, lost, duplicated or reordered, but not
#   changed or invented.
#
# ![](roles.svg)
#
# #### Definitions
#
# - *Consensus* is the task of deciding on one of several proposed values. It demands agreement, validity and
#   termination, and that no server decides two different values.
# - *Agreement* means that no two servers decide on different values.
# - *Validity* means that a decided value is one that some server has put forward as its own.
# - *Termination* means that every correct server decides in the end. Under crash-recovery, a server is correct if it
#   eventually stays up. Termination then demands that it knows the decision after its last restart, from its disk or by
#   asking again.
# - A *ballot* is the number of one attempt in Paxos. It is a pair of a counter and a name, compared in this order.
# - A *proposal* is a ballot with a value. A *proposer* is a server that sends proposals, and an *acceptor* is one that
#   may accept them.
# - A *learner* is a server that finds out which value is chosen, and decides on it.
# - In *phase 1* of Paxos, a proposer collects promises. In *phase 2*, it asks the acceptors to accept a proposal.
# - A *promise* is an acceptor's answer to a ballot. It says that the acceptor will refuse all lower ballots.
# - A value is *chosen* when a majority of the acceptors have accepted it under the same ballot. It stays chosen,
#   whatever they accept later.
# - *Stable storage* is memory that survives a crash, such as a disk after a completed write.
# - A *livelock* is a run in which servers keep taking steps, but hinder each other so that none finishes.

# %% [markdown] name="paxos-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/paxos/protocol.py"]
# #### Algorithm: Single-decree Paxos
#
# **State.** A proposer has its own value `wish`, and a timer of random length, which runs from the start. The variables
# in the table start empty. An empty ballot is the lowest, and has the counter 0.
#
# | role | variable | holds | durable |
# |---|---|---|---|
# | proposer | `ballot` | the ballot of its latest attempt | yes |
# | proposer | `phase`, `value` | the phase of that attempt, and the value that it proposes | no |
# | proposer | `promises`, `accepts` | the answers in phase 1 and in phase 2 | no |
# | acceptor | `promised` | the highest ballot that it has promised or accepted | yes |
# | acceptor | `accepted_ballot`, `accepted_value` | the proposal that it accepted last | yes |
# | proposer, learner | `chosen` | the value that it has decided on | no |
#
# **Messages.** Phase 1 uses `Prepare(ballot)` and `Promise(ballot, accepted_ballot, accepted_value)`. Phase 2 uses
# `Accept(ballot, value)` and `Accepted(ballot)`. Learners get `Chosen(value)`. We call the arriving message `m`, so
# `m.ballot` is its ballot.
#
# The rules of an event run in order, as one atomic step. To stop is to skip the rest of these rules. An event that is
# not listed changes nothing. A majority is more than half of all acceptors, including those that have crashed.
#
# **An undecided proposer's timer ends.** The proposer begins an attempt.
#
# - **R1.** Add 1 to the counter of your `ballot`, and pair it with your name, so that no two attempts share a ballot.
#   Empty `promises` and `accepts`, enter phase 1, and restart the timer. Send `Prepare(ballot)` to all acceptors.
#
# **An acceptor receives `Prepare`.** It shuts out lower ballots, and reports what it has accepted.
#
# - **R2.** Stop unless `m.ballot` is above `promised`, because lowering `promised` would take back a promise. Set
#   `promised` to `m.ballot`. An equal ballot needs no answer: if your `Promise` was lost, the proposer can try again
#   with a higher ballot.
# - **R3.** Reply with `Promise(m.ballot, accepted_ballot, accepted_value)`. The proposer needs this report, because the
#   accepted value may be chosen.
#
# **A proposer in phase 1 receives `Promise` for its `ballot`.** It looks for a value that is safe to propose.
#
# - **R4.** Keep the report in `promises`, one for each acceptor. Stop unless a majority has promised. A smaller group
#   might include none of the acceptors that have accepted a chosen value.
# - **R5.** Set `value` to the reported value with the highest `accepted_ballot`, because that value may be chosen. If
#   no value is reported, set `value` to `wish`.
# - **R6.** Leave phase 1 for phase 2, so that a late promise can't change `value`. Send `Accept(ballot, value)` to all
#   acceptors.
#
# **An acceptor receives `Accept`.** It accepts the proposal, if that breaks no promise.
#
# - **R7.** Stop if `m.ballot` is below `promised`, because a higher ballot may be proposing another value. Set
#   `promised` and `accepted_ballot` to `m.ballot`, and `accepted_value` to `m.value`. Reply with `Accepted(m.ballot)`.
#
# **A proposer in phase 2 receives `Accepted` for its `ballot`.** It finds out whether its value is chosen.
#
# - **R8.** Add the sender to the set `accepts`. Stop unless `accepts` holds a majority, because a later proposer could
#   miss a smaller group. Leave phase 2 and decide: set `chosen` to `value`. Send `Chosen(value)` to all learners.
#
# **A learner receives `Chosen`.** It needs no test, because the proposer has counted a majority.
#
# - **R9.** Decide: set `chosen` to `m.value`.
#
# **Restarts.** A server keeps only its durable variables, and a proposer starts again with its `wish` and its timer. A
# message leaves only after the durable changes of its event are written. Otherwise, a crash could erase a promise that
# a proposer has already counted.
#
# **Departures.** We differ from "Paxos Made Simple" (§2.2 to §2.5) in four ways. Accepting also raises `promised` (R7).
# A proposer sends to all acceptors (R1, R6). Each proposer counts the `Accepted` replies itself, while the paper picks
# a learner for this job. Random timers replace an elected proposer.

# %% [markdown] name="paxos-notes-reasons" tags=["notes"]
# #### When an attempt fails
#
# An attempt stops halfway if too many messages are lost, or if the acceptors have promised a higher ballot. Nobody
# tells the proposer. Its timer simply ends, and it tries again with a higher ballot (R1). The timers are random, so
# that two proposers are unlikely to keep interrupting each other.
#
# Failed attempts explain why the highest reported ballot wins (R5). In the next run, only a1 accepts v under 1.p1, and
# then w is chosen under 1.p2. When p1 tries again, it hears of both values.
#
# ![](highest-ballot.svg)
#
# Could v be chosen under 1.p1? Then p2 would have heard of v and proposed it. But p2 proposed w, so p1 can ignore v. If
# p1 proposed v instead, a1 and a2 would accept it, and two values would be chosen.
#
# Failed attempts also leave late messages behind. So a proposer counts only answers for its current ballot (R4, R8). An
# older `Promise` lacks whatever the acceptor has accepted since, and an older `Accepted` may concern another value. The
# proposer also counts each acceptor only once, because the network may duplicate an answer.
#
# An acceptor may miss a `Prepare`, and still receive the `Accept` of that ballot. Accepting therefore also raises
# `promised` (R7), so that the proposal accepted last is always the one with the highest ballot. The paper's acceptor
# needs no such rule, because it reports its highest accepted proposal, and not its last.
#
# A crash must not undo any of this. An acceptor that forgot `promised` could break its promise. An acceptor that forgot
# its accepted proposal could fail to report a chosen value. A proposer that forgot `ballot` could use the same ballot
# again, for another value. So these variables are durable. A proposer may lose its other variables, because a new
# attempt fills them again.

# %% [markdown] name="paxos-notes-theorem" tags=["notes"]
# #### The theorem
#
# **Lemma 2.2.1 (One value per ballot).** All proposals with the same ballot have the same value.
#
# **Proof.** A ballot contains the name of its proposer, so no other proposer uses it (M1). A proposer changes its
# ballot or enters phase 1 only by raising its counter (R1), and a crash keeps the counter (M2). So the proposer enters
# phase 1 only once for each ballot. It sends a proposal only as it leaves phase 1 (R6), and thus only one for each
# ballot. ∎
#
# **Lemma 2.2.2.** The ballots that an acceptor promises or accepts never decrease over time.
#
# **Proof.** An acceptor promises (R2) or accepts (R7) only a ballot that is at least `promised`. In both cases, it
# records that ballot in `promised`. No other rule changes `promised`, and neither does a crash (M2). ∎
#
# **Theorem 2.2.1 (One value chosen).** At most one value is ever chosen.
#
# Here is the idea. Let $v$ be chosen under the ballot $b$. The next higher proposal must copy $v$, because its proposer
# hears of $b$ and of nothing higher. The proposal after that copies its value from one of these two, so it has $v$ too,
# and so on.
#
# **Proof.** Suppose that $v$ is chosen under ballot $b$, at any time in the run. We show by induction over the ballots
# that every proposal with a higher ballot has the value $v$.
#
# 1. Let $c > b$ be the ballot of a proposal. Assume that all proposals with ballots strictly between $b$ and $c$ have
#    the value $v$.
# 2. A majority accepted ballot $b$, and the proposer of $c$ used the promises of a majority (R4, M3). Two majorities
#    overlap, so some acceptor $a$ belongs to both.
# 3. $a$ accepted $b$ before it promised $c$, because its ballots never decrease (Lemma 2.2.2).
# 4. $a$ keeps an accepted proposal until it accepts another (R7), also across a crash (M2). So its promise for $c$
#    reports a proposal (R3). The reported ballot is at least $b$, again because the ballots of $a$ never decrease.
# 5. Let $d$ be the highest ballot reported to the proposer of $c$. By step 4, $d \ge b$. An acceptor that had accepted
#    a ballot above $c$ would not have promised $c$ (Lemma 2.2.2). No acceptor reported $c$ itself, because the proposer
#    collected these promises before it sent its only proposal under $c$ (R4, R6). So $d < c$.
# 6. The proposal with ballot $d$ has the value $v$. If $d = b$, this holds because a ballot has only one value
#    (Lemma 2.2.1). Otherwise, $d$ lies strictly between $b$ and $c$, and the assumption of step 1 applies.
# 7. The proposer of $c$ takes the value of the highest reported ballot (R5), so it proposes $v$ (R6). This completes
#    the induction.
# 8. Now let two values be chosen. If their ballots are equal, so are the values (Lemma 2.2.1). Otherwise, take the
#    lower ballot as $b$, and step 7 shows that both values are $v$. ∎
#
# ![](chosen.svg)
#
# **Corollary 2.2.1 (Agreement).** All decisions are for the same value, also across restarts.
#
# **Proof.** A proposer decides only after a majority has accepted its ballot (R7, R8, M3). All of that majority
# accepted the proposer's value, because a ballot has only one (Lemma 2.2.1). A learner only copies a proposer's
# decision (R9). So every decided value is chosen, and at most one value is chosen (Theorem 2.2.1). ∎

# %% [markdown] name="paxos-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Each row is a run with three acceptors, in which p1 wants v and p2 wants w. In the end, both values are chosen.
#
# | without | what happens | first false line |
# |---|---|---|
# | M2 | a2 promises 1.p2, restarts, and forgets this promise. | Lemma 2.2.2 |
# | R1 | Both proposers use ballot 1, without a name. R2 is weakened too: a2 promises it twice. | Lemma 2.2.1 |
# | R3 | a2 has accepted v, but its promise reports nothing. | step 4 |
# | R4 | p2 waits for only one promise. It comes from a3, which has not accepted v. | step 2 |
# | R5 | a2 reports v, but p2 proposes w. | step 7 |
# | R7 | a2 has promised 1.p2, but accepts a late proposal with ballot 1.p1. | Lemma 2.2.2 |

# %% [markdown] name="paxos-without-task" tags=["notes"]
# Switch an assumption or rule off, press play, and watch the first false line of the proof turn red. Switch it on again
# to see how Paxos survives the same faults.

# %% name="paxos-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(paxos.theory.PROOF, "R5")

# %% [markdown] name="paxos-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# The theorem does not say that a value is ever chosen. In a livelock, each new `Prepare` reaches the acceptors just
# before the `Accept` of the previous ballot. The acceptors then refuse every proposal. A proposer does decide if it
# alone keeps trying, and a majority answers it in time.
#
# A learner that misses `Chosen`, or restarts, may never decide, because nobody has to repeat that message. To be sure
# of the result, the learner must act as a proposer.

# %% [markdown] name="paxos-notes-flp" tags=["notes"]
# #### Why no protocol always decides
#
# Fischer, Lynch and Paterson (FLP) proved that runs without a decision are not special to Paxos. They allow fewer
# faults than our model does. This makes the result stronger, because more faults can only make consensus harder. The
# system is asynchronous, but links are reliable. At most one server crashes, and it never restarts. Each of at least
# two servers proposes 0 or 1. In one step, a given server receives a given message, or none, changes its state and
# sends messages.
#
# #### Definitions
#
# - A *configuration* consists of the states of all servers and the messages on their way.
# - A configuration is *bivalent* if two runs from it can decide on two different values. If only one decision is
#   possible, the configuration is *univalent*.
# - *FLP* is the theorem that no deterministic protocol solves consensus in an asynchronous system if one server may
#   crash. It holds even with reliable links.
#
# #### The proof of FLP
#
# The idea is to start with both decisions possible, and to order the steps so that both stay possible for ever. One
# lemma finds the start, and another finds the order. For both lemmas, suppose that a deterministic protocol solves
# consensus in this model. We use two facts.
#
# First, take two sequences of steps that are both possible, and that share no server. They commute, which means that
# either order gives the same configuration. The reason is that a step changes the state of only its own server.
#
# Second, take any finite run and any one server. The other servers must be able to go on and decide without that
# server, because it might have crashed.
#
# **Lemma 2.2.3 (A bivalent start).** Such a protocol has a bivalent initial configuration.
#
# **Proof.** Suppose that all initial configurations are univalent, so that the proposed values alone fix the decision.
#
# 9. If all servers propose 0, the decision is 0, and likewise for 1 (validity). Go from the first case to the second,
#    changing one server's value at a time. This gives a chain of initial configurations.
# 10. The two ends of the chain lead to different decisions, so some two neighbours in it do too. These two
#     configurations differ only at one server $p$.
# 11. Let $p$ crash before its first step. The other servers must decide, but the two configurations are
#     indistinguishable to them. So the same steps give the same decision from both configurations, which contradicts
#     step 10. ∎
#
# ![](neighbours.svg)
#
# **Lemma 2.2.4 (Staying bivalent).** In such a protocol, let a step $e$ be possible in a bivalent configuration $C$.
# Then some sequence of steps that ends with $e$ leads from $C$ to a bivalent configuration.
#
# **Proof.** The step $e$ stays possible while we delay it, because a message may wait for any time. Suppose that the
# lemma is false. Then $e$ leads to a univalent configuration, whatever steps come before it.
#
# 12. Consider the configurations that $C$ can reach without $e$. From each of them, the step $e$ would lead to a
#     configuration in which only one decision is possible. Write that decision, 0 or 1, as a label on the configuration
#     before $e$. The label only says what would follow if $e$ came next. The labelled configuration itself may still be
#     bivalent.
# 13. Both labels occur. Since $C$ is bivalent, some run from $C$ decides 0. If that run contains $e$, its configuration
#     just before $e$ has the label 0. Otherwise, its last configuration has the label 0, because 0 is already decided
#     there, and $e$ can't change that. The same holds for 1.
# 14. Say that $C$ itself has the label 0. Follow a path without $e$ from $C$ to a configuration with the label 1. Some
#     step $g$ on this path changes the label from 0 to 1. Let $D$ be the configuration before $g$. From $D$, only 0 is
#     possible after $e$, but only 1 is possible after $g$ followed by $e$.
# 15. If $e$ and $g$ belong to different servers, they commute. Then $e$ followed by $g$ also leads to 1, although only
#     0 is possible after $e$. This contradicts step 14.
# 16. So both steps belong to one server $p$. Let the other servers run from $D$ until one decides, as they must if $p$
#     has crashed.
# 17. But $p$ may only be slow, and take the step $e$ now. Since $e$ commutes with the other servers' steps, the result
#     is the same as if $e$ had come first. In that order, only 0 is possible, so the decision in step 16 was 0. But $p$
#     could instead take $g$ and then $e$. The same argument then shows that this decision was 1, which is a
#     contradiction. ∎
#
# ![](commute.svg)
#
# **Proposition 2.2.1 (FLP).** Consider an asynchronous system with reliable links, in which at most one server crashes.
# Each of at least two servers proposes 0 or 1. Every deterministic protocol that keeps agreement and validity has a run
# without termination.
#
# **Proof.** Suppose that a protocol always terminates, so that both lemmas apply.
#
# 18. Start in a bivalent configuration (Lemma 2.2.3), and let the servers take turns for ever.
# 19. In a server's turn, let $e$ deliver its oldest waiting message, or none if none waits. Go to a bivalent
#     configuration by steps that end with $e$ (Lemma 2.2.4).
# 20. In this run, no server crashes and every message arrives. But nobody decides, since a decision makes a
#     configuration univalent (agreement). This contradicts termination. ∎
#
# ![](turns.svg)
#
# Random timeouts are no escape. An asynchronous system may delay any message or server, so it still controls the order
# of events. Suppose that our proposers try again after a random 100 to 200 ms. If every message takes 250 ms, they
# never get a promise in time.
#
# To escape FLP, we must change the problem. Each of the following changes is enough if a majority of the servers is
# correct.
#
# We can assume partial synchrony, as real systems do. In our example, a single proposer that keeps doubling its timeout
# soon waits long enough for its answers.
#
# We can assume a *failure detector*, which tells each server whom to suspect (part 4.1). It is enough if, from some
# time on, the detector suspects exactly the crashed servers. Then a server proposes only if it suspects all servers
# with lower names, so in the end just one proposer is left. With the reliable links of FLP's model, this proposer needs
# no timer, provided that acceptors also send their refusals. Such a detector cannot be built in an asynchronous system,
# since it would contradict FLP.
#
# Or we can ask only for termination with probability 1. In Ben-Or's protocol, a server that sees too little support for
# either value tosses a coin for its next value. With probability 1, some round leaves all servers with the same value,
# and this needs no synchrony.
#
# #### In real systems
#
# A service needs a sequence of decisions, one for each command. Multi-Paxos runs Paxos once for each position in that
# sequence. `Prepare` contains no value, so a leader can collect promises for all open positions at once, before it
# knows the commands. While that leader stays, each command needs only one round trip to a majority: an `Accept` and its
# replies. Google's Chubby works in this way.

# %% [markdown] name="paxos-problem-reports" tags=["problem"]
# #### Problems
#
# **Problem 1 (4 marks).** Of five acceptors, a1 and a2 have accepted v under 1.p1, and a3 has accepted w under 1.p2.
# Nothing else was accepted, and no message is on its way. Is a value chosen? Now p3, which wants x, uses ballot 1.p3.
# Which value does it propose with the promises of a1, a2 and a3? Which does it propose with those of a1, a4 and a5? Can
# it propose x?
#
# ![](reports.svg)
#
# <details><summary>Solution and marks</summary>
#
# - No value is chosen, because no proposal has three acceptors. **(1)**
# - With a1, a2 and a3 it proposes w, since 1.p2 is the highest ballot. The number of reports does not matter. **(1)**
# - With a1, a4 and a5 it proposes v, the only reported value. **(1)**
# - It can't propose x. Only two acceptors report nothing, so every majority reports a value. **(1)**
#
# </details>

# %% [markdown] name="paxos-problem-validity" tags=["problem"]
# **Problem 2 (4 marks).** Prove validity: a chosen value is the own value of some proposer. Does your proof need
# majorities?
#
# <details><summary>Solution and marks</summary>
#
# - A chosen value is the value of a proposal. We prove the claim for all proposals, by induction over the order in
#   which they are sent. Induction over the ballots is right too. **(1)**
# - If its promises report nothing, a proposal has its proposer's own value (R5). This includes the first
#   proposal. **(1)**
# - Otherwise it has a reported value (R5). That value belongs to a proposal that was sent earlier (R3, R7), for which
#   the claim holds. **(1)**
# - The proof does not need majorities. It needs only that no message or server invents a value (M1, M3). **(1)**
#
# </details>

# %% [markdown] name="paxos-problem-record" tags=["problem"]
# **Problem 3 (5 marks).** A programmer's acceptor records only the highest ballot that it has promised, and refuses
# lower ones. Accepting a proposal does not change this record: "Every `Accept` follows its `Prepare` anyway." It still
# reports what it accepted last. Give a run of three acceptors in which two values are chosen. Which line of the proof
# fails first?
#
# <details><summary>Solution and marks</summary>
#
# - p1 gets promises for 1.p1 and proposes v. Its proposal to a3 is slow, and the other two are lost. **(1)**
# - p2 gets promises for 1.p2 from a1 and a2, but its `Prepare` to a3 is lost. a2 and a3 accept w, so w is
#   chosen. **(1)**
# - a3 has never promised 1.p2, so it now accepts the late v under 1.p1. **(1)**
# - p1 gets promises for 2.p1 from a1 and a3. Only v is reported, so p1 proposes v, and both accept it. **(1)**
# - Lemma 2.2.2 fails when a3 accepts 1.p1 after 1.p2. The acceptor does not keep R7. **(1)**
#
# Lamport's own acceptor does not raise its promise either, and is safe. Problem 4 asks why.
#
# </details>

# %% [markdown] name="paxos-problem-paper" tags=["problem"]
# **Problem 4 (4 marks).** Read §2.2 of "Paxos Made Simple". Under its rule P1a, accepting does not raise the promise,
# just as in Problem 3. Why is Lamport's acceptor safe? Say what changes in the run of Problem 3, and repair steps 3 to
# 5 of our proof.
#
# <details><summary>Solution and marks</summary>
#
# - His promise reports the accepted proposal with the highest number, and not the last one. **(1)**
# - a3 may accept the late v, but it still reports w under 1.p2. So p1 proposes w. **(1)**
# - Step 3 holds by P1a: after promising $c$, an acceptor refuses the lower $b$. Step 4 holds because the highest ballot
#   that it has accepted is then at least $b$. **(1)**
# - In step 5, $d$ may now be above $c$. But that proposal was sent earlier, so use induction over the order in which
#   proposals are sent. **(1)**
#
# Another answer earns the same marks. In Lamport's final summary, phase 2 addresses only acceptors that promised. Then
# a3 gets no `Accept` for 1.p2. Every accepted ballot is already recorded, so Lemma 2.2.2 and all steps hold.
#
# </details>

# %% [markdown] name="paxos-problem-learner" tags=["problem"]
# **Problem 5 (4 marks).** Change R7 so that an acceptor also sends `Accepted(b, v)` to every learner. Write pseudocode
# for a learner that decides from these messages alone: give its state and its handler. Why does it keep agreement under
# M1 to M3?
#
# <details><summary>Solution and marks</summary>
#
# ```text
# state: heard[b] = empty set, for every ballot b
# on Accepted(b, v) from a:
#     add a to heard[b]
#     if heard[b] is a majority of the acceptors: decide v
# ```
#
# - The learner counts each ballot separately. **(1)**
# - It keeps a set of senders, because messages may be duplicated (M3). **(1)**
# - It decides when one set holds a majority of all acceptors. **(1)**
# - They have all accepted v (Lemma 2.2.1), so v is chosen, and Theorem 2.2.1 applies. **(1)**
#
# </details>

# %% [markdown] name="paxos-problem-any-ballots" tags=["problem", "solution"]
# **Problem 6 (5 marks): Monitoring Paxos.** A monitoring tool reads the last accepted value of each of three acceptors.
# It announces a decision as soon as two of them hold the same value.
#
# (a) When is a value chosen in Paxos?
#
# (b) Give a run of correct Paxos in which the tool announces v, but w is chosen.
#
# <details><summary>Solution and marks</summary>
#
# - (a) A value is chosen when a majority has accepted it under the same ballot. The tool ignores the ballots. **(1)**
# - (b) p1 gets promises for 1.p1 and proposes v. Only a1 accepts it. **(1)**
# - (b) p2 gets promises for 1.p2 from a2 and a3, and proposes w. Only a2 accepts it. **(1)**
# - (b) p1 gets promises for 2.p1 from a1 and a3, and proposes v. Only a3 accepts it, and the tool announces v. **(1)**
# - (b) p2 gets promises for 2.p2 from a1 and a2. The highest reported ballot is 1.p2, so it proposes w, and both accept
#   it. **(1)**
#
# The definition alone earns the row of (a). Another run earns all rows of (b) if every step obeys Paxos, the tool
# announces v, and w is chosen.
#
# </details>

# %% [markdown] name="paxos-reading" tags=["reading"]
# ### Reading
#
# - Lamport, "Paxos Made Simple" (2001), §2. Your rule is called P2c there.
# - Chandra, Griesemer and Redstone, "Paxos Made Live" (2007), §4.2 (Multi-Paxos) and §5 (what a real system adds).
# - Fischer, Lynch and Paterson, "Impossibility of Distributed Consensus with One Faulty Process" (1985), §3.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §8.2.
# - In the workshop [paxos-in-depth](workshops/paxos-in-depth.ipynb), you write an acceptor and keep two proposers from
#   deciding.
