# %% [markdown] name="storm-why" tags=["why"]
# ## Metastable failures: retries that keep a service down
#
# In September 2015, Amazon's DynamoDB database suffered
# [a brief network fault](https://aws.amazon.com/message/5467D2/). Afterwards, many of its servers simultaneously asked
# which tables they were responsible for. The answers came too late, so the servers asked again. In one region, about
# 55% of requests failed.
#
# In this part you will decide when a client should retry a request and when it should give up.

# %% name="storm-setup"
from dslab import Prediction, show_layers, show_storm, show_without
from dslab.lessons.retries import theory
from dslab.lessons.retries.comparison import show_costs
from dslab.protocols import retries

# %% [markdown] name="storm-predict-task" tags=["predict"]
# ### Two slow seconds
#
# Server s1 can handle 100 requests per second. Requests wait in a queue, from which s1 always takes the oldest. Every
# second, about 60 new users each send a request through their own client.
#
# If no reply arrives within one second, the client retries immediately. Its earlier request stays in the queue, but the
# client will ignore the reply to it. After three failed tries, the client gives up and displays an error.
#
# The thin line counts the requests sent, and the thick line counts the useful replies, meaning those that arrive in
# time. The rate of useful replies is called the *goodput*. The bar below the lines marks a fault: a slow disk makes s1
# ten times slower. Answer the question in the chart.

# %% name="storm-predict" tags=["predict"] fold="Chart: A slow disk"
show_storm(retries.cases.slow_disk, predict=Prediction(**retries.questions.SLOW_DISK))

# %% [markdown] name="storm-play-task" tags=["play"]
# ### Change the fault and the clients
#
# In the next chart, the fault lasts one second. The dashed line shows what the goodput would be if nobody retried.
# Stripes mark the periods in which more requests are sent than are answered in time.
#
# The *Protection* menu offers two ways to limit the work. With a *retry budget*, the clients together are allowed one
# retry for every ten new users. With *load shedding*, the server refuses new requests when it is too busy, which here
# means that 20 are already queued.
#
# 1. Move the *Slow disk* slider to the right in small steps. At which step does the result change the most?
# 2. Set *Slow disk* to three seconds. How does the number of *Tries* affect the result?
# 3. Go back to three tries. What does each *Protection* change?

# %% name="storm-play" tags=["play"] fold="Chart: The fault and the clients"
show_storm(retries.cases.slow_disk, fault=1000)

# %% [markdown] name="storm-play-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# 1. The service recovers from a 1.4-second fault, but not from a 1.5-second one. Once the queue holds over 100
#    requests, a new request times out while it is waiting, yet the server still processes both it and its retries.
# 2. The service recovers only if clients try just once. As long as all requests time out, even two tries produce 120
#    requests per second, which is more than s1 can handle.
# 3. With either protection, the service recovers, although some users get an error. The budget allows about 66 requests
#    per second, so the queue shrinks. Load shedding keeps the queue short, which makes recovery faster.
#
# </details>

# %% [markdown] name="storm-layers-task" tags=["explain"]
# An overload that sustains itself after the fault has ended is called a *metastable failure*.
#
# ### Retries of retries
#
# A server is often itself a client of another server. Below, a website calls a shop, the shop calls a warehouse, and
# the warehouse calls a broken database. Each caller tries three times, and each dot is one call.
#
# Press *Replay* to follow one user's click. Then switch on *Only the website retries*.

# %% name="storm-layers" tags=["explain"] fold="Chart: Retries of retries"
show_layers(retries.layers.one_click)

# %% [markdown] name="storm-explain" tags=["explain"]
# If only the website retries, the database receives 3 calls instead of 27.
#
# Some retries are useful because they hide a brief fault from the user. However, retry a request only if it is
# idempotent or deduplicated (part 1.2), or if it definitely did not run. A careful client waits before each retry, a
# technique known as *backoff*. With *exponential backoff*, it might wait one second, then two, then four. But if
# clients fail together and wait for the same length of time, their retries also arrive together.

# %% [markdown] name="retry-with-care-statement" tags=["exercise"]
# ### Exercise: retry with care (10 minutes)
#
# Return the number of milliseconds that a client should wait before its next try, or `None` to give up. The client
# calls your function after each timeout or refusal. `tries` is the number of failed tries so far, so it starts at 1.
#
# The server still handles 100 requests per second, and the timeout is still one second. The check consists of four
# runs. In the first two, only 15 new users arrive per second.
#
# | what happens | what the check expects |
# |---|---|
# | The server is down for 3 seconds. | Of the users who arrive during the outage, 95% get a reply within 20 seconds. |
# | The disk is slow for 12 seconds. | A minute later, the service has recovered. |
# | The server crashes and never comes back. | Every client gives up within a minute of its first try. |
# | 200 users arrive at once, and the server uses load shedding. | 95% get a reply within 20 seconds. |
#
# Use only `tries` and the functions in the `random` module. For example, `random.uniform(a, b)` returns a random number
# between `a` and `b`. Don't call `sleep`, since the client does the waiting, and don't create your own
# `random.Random()`, because the check must be able to reproduce your random numbers.

# %% name="retry-with-care-exercise" tags=["exercise"] points=5 learned="Retries can hide a short fault, but each one adds work for the server."
import random


def wait_before_retry(tries):
    """The milliseconds to wait after this many failed tries, or None to give up."""
    ### BEGIN SOLUTION
    if tries >= 4:
        return None
    return random.uniform(0.5, 1.5) * 1000 * 2 ** tries
    ### END SOLUTION

# %% [markdown] name="retry-with-care-hints" tags=["hints"]
# 1. Write down the times of one client's tries, remembering that each may take a second to fail. Is there still a try
#    after a 3-second fault has ended, and does the last try finish within a minute? Then imagine that 200 clients are
#    refused at the same moment. When do their next tries arrive?
# 2. Combine three ideas: growing waits, some randomness in each wait, and a small limit on the number of tries. Added
#    together, the waits must outlast the short fault, even if the random numbers are low. Spread the retries over
#    several seconds, since the server handles only 100 requests per second. Your result is in milliseconds.

# %% name="retry-with-care-mutant-never" tags=["mutant"] property="returned None after the first try"
def wait_before_retry(tries):
    """Never retries."""
    return None

# %% name="retry-with-care-mutant-for-ever" tags=["mutant"] property="had to wait longer"
import random


def wait_before_retry(tries):
    """Waits for so long that the users leave."""
    return random.uniform(60_000, 120_000) if tries < 4 else None

# %% name="retry-with-care-mutant-no-end" tags=["mutant"] property="keep it down" catalogue="T15"
import random


def wait_before_retry(tries):
    """Never gives up."""
    return random.uniform(0, 2000)

# %% name="retry-with-care-mutant-only-longer" tags=["mutant"] property="did not give up" catalogue="T15"
import random


def wait_before_retry(tries):
    """Waits longer and longer, and never gives up."""
    return random.uniform(0.5, 1.5) * 1000 * 2 ** tries

# %% name="retry-with-care-mutant-at-once" tags=["mutant"] property="retry at once" catalogue="T15"
def wait_before_retry(tries):
    """Retries at once."""
    return 0 if tries < 5 else None

# %% name="retry-with-care-mutant-together" tags=["mutant"] property="come back together" catalogue="T15"
def wait_before_retry(tries):
    """Lets all clients wait equally long."""
    return 1000 * 2 ** tries if tries < 4 else None

# %% name="retry-with-care-check" tags=["check"] points=4 title="Hides short faults and lets the service recover"
import dslab

dslab.judge_retries("retry-with-care", wait_before_retry, dslab.retries.steps)

# %% name="retry-with-care-hidden" tags=["hidden"] points=1 title="Does so with other users and faults"
import dslab

dslab.judge_retries("retry-with-care", wait_before_retry, dslab.retries.steps, seeds=[4501, 4502])

# %% [markdown] name="storm-costs-task" tags=["experiment"]
# ### What your policy costs
#
# Very different policies pass the check. Short waits cost the server more retries, whereas long waits cost the users
# time. The next cell measures both costs in two of the check's runs, for the users whom the fault affects. A user's
# waiting time lasts from the first try until the reply or the error.
#
# Can one function meet all four targets? This challenge is optional and earns no points. If you change your answer,
# check it again.

# %% name="storm-costs" tags=["experiment"]
show_costs(wait_before_retry)

# %% [markdown] name="storm-own-task" tags=["play"]
# ### Your clients on a busy day
#
# The random component of a wait is called *jitter*. It spreads out the retries of clients that failed together.
#
# ![](jitter.svg)
#
# We now repeat the first run, in which 60 users arrive per second and two slow seconds kept the service down. This
# time, the clients use your function. Does the service recover? Move *Slow disk* to make the fault longer, and then try
# each *Protection*.

# %% name="storm-own" tags=["play"] fold="Chart: Your clients"
show_storm(retries.cases.slow_disk_with(wait_before_retry), fault=2000)

# %% [markdown] name="storm-own-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# If your waits are long enough, the queue has time to shrink, and the service now recovers from the two-second fault.
# With shorter waits, such as those that meet the four targets, it may recover only with a protection.
#
# Backoff only postpones retries, and new users keep arriving. As long as all requests fail, even three tries per user
# add up to 180 requests per second. A busy service therefore also needs protection, such as a retry budget or load
# shedding.
#
# </details>

# %% [markdown] name="storm-summary" tags=["reflect"]
# ### In short
#
# A metastable failure persists after its cause has gone. Retries can sustain it if the total load exceeds the server's
# capacity and the server keeps working on requests that have timed out. The standard client uses exponential backoff
# with jitter: it doubles its wait after each failure, randomizes that wait, and gives up after a few tries. As long as
# every try fails, however, even this client multiplies the load. A retry budget limits that load, and load shedding
# keeps the queue short.

# %% [markdown] name="storm-notes" tags=["notes"]
# ### Notes: why an overload can outlast its cause

# %% [markdown] name="storm-notes-model" tags=["notes"]
# #### System model
#
# There is a single server with a single queue. New users arrive at rate $\lambda$, each with one request. The server
# can complete $\mu$ requests per second, where $\lambda < \mu$. Each time a client sends its request counts as one try.
# A try times out if no reply arrives within $T$ seconds, and any later reply is ignored. Messages take no time and are
# never lost.
#
# This is a fluid model: requests flow evenly, like water, and nothing is random. The queue length $q$ is therefore a
# real number that varies continuously. The simulator, which has discrete requests and random arrivals, follows the
# model only approximately.
#
# ![](loop.svg)
#
# #### Definitions
#
# - *Backoff* means that a client waits before retrying. With *exponential backoff*, each wait is longer than the
#   previous one by a fixed factor, usually up to a limit.
# - *Jitter* is a random component of a wait. It keeps clients that failed together from retrying together.
# - *Goodput* is the rate of useful replies, that is, those that reach a client while it is still waiting for them. A
#   server can be fully busy and yet have no goodput.
# - A *metastable failure* is an overload with little goodput that sustains itself after its trigger, such as a brief
#   fault, has ended. Without the trigger, the system could have served the same users.
# - A *retry budget* limits retries to a fixed fraction of new requests.
# - *Load shedding* means that a server that is too busy refuses some requests immediately, so that it can answer the
#   rest in time.
# - A *circuit breaker* suspends a client's calls to a service for a while after many failures. A trial call then
#   determines whether they resume.
#
# ![](breaker.svg)
#
# #### A careful client
#
# This client limits its retries, because each one adds work for a server that may already be overloaded. Its waits grow
# to give the server time to recover, and they are randomized so that clients do not all return at once.
#
# ```text
# for i := 1 to the limit of tries:
#     send the request, and wait until the timeout
#     if it succeeds: return the reply
#     if it may have run, and is neither idempotent nor deduplicated: give up
#     if this was the last try, or the retry budget is empty: give up
#     wait for a random time between 0 and min(cap, base * 2^i)
# ```

# %% [markdown] name="storm-notes-assumptions" tags=["notes"]
# #### Assumptions
#
# - **A1.** New users keep arriving at rate $\lambda$, and each sends its first try immediately, regardless of the
#   server's condition.
# - **A2.** When a try times out, the client retries immediately, until it has made $k$ tries.
# - **A3.** Every try joins the queue as a separate request. The queue is unbounded, and nothing is refused.
# - **A4.** The server takes the oldest request first.
# - **A5.** The server does the full work for every try, even one that has timed out or repeats an earlier one. It
#   completes at most $\mu$ per second.
# - **A6.** A trigger, such as a slow disk, has built up a long queue: $q > \mu T$ holds from time $t_0 - (k - 1)T$ to
#   time $t_0$.

# %% [markdown] name="storm-notes-theorem" tags=["notes"]
# #### The theorem
#
# Without a trigger, an empty queue stays empty because $\lambda < \mu$. Nobody retries, and the goodput is $\lambda$.
# After a trigger, the same users and the same server can behave very differently.
#
# **Theorem 4.5.1 (No recovery).** Under A1 to A6, suppose that $k\lambda > \mu$. Then every try from $t_0$ onwards
# times out, and the queue grows forever, by at least $k\lambda - \mu$ requests per second.
#
# The idea is that a long queue causes every try to time out, so each user sends $k$ tries. This load exceeds the
# server's capacity, which keeps the queue long. Here, "long" means longer than $\mu T$, because the server can complete
# only that many requests within one timeout.
#
# **Proof.** Suppose, for a contradiction, that $q$ falls to $\mu T$ after $t_0$. Let $t_1$ be the first such time.
#
# 1. From $t_0 - (k - 1)T$ until just before $t_1$, we have $q > \mu T$. Up to $t_0$, the trigger ensures this (A6), and
#    afterwards it holds because $t_1$ is the first time that $q$ falls this low.
# 2. A try sent during this interval joins the queue (A3) and waits for all the requests ahead of it (A4). These take at
#    least $q/\mu > T$ seconds (A5, step 1), so the try times out.
# 3. Consider any moment between $t_0$ and $t_1$. New users are sending their first try (A1), and the users who arrived
#    $T, 2T, \dots, (k - 1)T$ earlier are all retrying (A2) because their tries have timed out (step 2). Each of these
#    $k$ groups sends at rate $\lambda$, so tries arrive at rate $k\lambda$.
# 4. All these tries join the queue (A3), and at most $\mu$ per second leave it (A5). Between $t_0$ and $t_1$, the queue
#    therefore grows by at least $k\lambda - \mu > 0$ per second.
# 5. Hence $q$ is larger at $t_1$ than at $t_0$, when it was already above $\mu T$. This contradicts the choice of
#    $t_1$.
# 6. Thus $q$ stays above $\mu T$, and steps 2 to 4 hold forever. ∎
#
# ![](queue.svg)
#
# In the lesson, $\lambda = 60$, $\mu = 100$, $k = 3$ and $T = 1$. Once the queue has stayed above 100 for two seconds,
# 180 tries arrive every second. Since the server completes only 100 of them, the queue grows by 80 per second.

# %% [markdown] name="storm-problem-rates" tags=["problem"]
# **Problem 1 (4 marks).** Use the fluid model with $\mu = 100$ and $T = 1$. Each second, 30 new users arrive, and each
# makes up to five tries. For the theorem to apply, what length must the queue exceed, and for how long? How fast does
# it then grow? Find the largest number of tries for which even a very long queue shrinks. With five tries, below what
# arrival rate of new users does such a queue shrink?
#
# <details><summary>Solution and marks</summary>
#
# - The queue must hold more than 100 requests for $(5 - 1) \cdot 1 = 4$ seconds. **(1)**
# - It then grows by $5 \cdot 30 - 100 = 50$ requests per second. **(1)**
# - Three tries produce 90 requests per second, so the queue shrinks, whereas four would produce 120. **(1)**
# - There must be fewer than $100/5 = 20$ new users per second. **(1)**
#
# </details>

# %% name="storm-problem-rates-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    length=Value("the number of requests that the queue must exceed", 100,
                 "How many requests can the server complete within one timeout?"),
    seconds=Value("for how many seconds", 4, "Which interval does A6 require?",
                  [(5, "How long after a user's first try is the fifth one sent?")]),
    growth=Value("the queue's growth in requests per second", 50, "How many tries arrive and leave each second?",
                 [(150, "What does the server do in the meantime?"),
                  (20, "Do the first tries join the queue too?")]),
    tries=Value("the largest number of tries", 3, "How many tries per second can the server keep up with?",
                [(2, "Does the first try count as a try?"), (4, "How many tries then arrive per second?")]),
    users=Value("the new users per second below which the queue shrinks", 20,
                "How many tries does each user send while the queue is long?", [(25, "Does the first try count too?")]),
)

# %% [markdown] name="storm-notes-without" tags=["notes"]
# #### Drop an assumption
#
# These are random runs with the lesson's numbers, so they illustrate the theorem rather than prove it. The disk is slow
# from 3 s to 5 s, and $t_0$ is 7 s. In the first five rows, the assumption is not dropped until $t_0$, so each shows a
# way out of the failure. To allow for random variation, step 3 counts as true at 150 tries per second.
#
# | without | what happens | first false line |
# |---|---|---|
# | A1 | Only 15 new users arrive per second. Their 45 tries allow the queue to shrink. | step 3 |
# | A2 | The clients stop retrying, and the queue shrinks by about 40 per second. | step 3 |
# | A3 | The server refuses requests while its queue holds 20 or more. | step 2 |
# | A4 | The server always takes the newest request, whose client is still waiting. | step 2 |
# | A5 | The server skips requests that it cannot answer in time. | step 2 |
# | A6 | The disk is slow for only one second, and the queue empties again. | step 1 |

# %% name="storm-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "A5",
    "A slow disk has built up a long queue. From $t_0$ on, A5 no longer holds: the server skips requests that it "
    "cannot answer in time, and the service recovers.",
    Line("step 1", "The queue is long until it first falls to μT.", "true",
         "The trigger (A6) ensures this up to t₀, and afterwards it holds by the choice of t₁."),
    Line("step 2", "Every try that joins a long queue times out.", "first",
         "A try no longer waits for all the requests ahead of it, so it can succeed even in a long queue. Switch off "
         "A5 in the chart below to see this."),
    Line("step 3", "Tries arrive at k times the rate of new users.", "later",
         "Fewer tries do arrive, but why have some users stopped retrying?"),
    Line("step 4", "The queue grows by at least kλ − μ per second.", "later",
         "The queue does shrink, but an earlier step also relies on A5."),
)

# %% [markdown] name="storm-without-task" tags=["notes"]
# The chart opens with A4 switched off. Switch off an assumption, watch the chart from 7 s onwards, and see which line
# turns red first. Switch it back on to see every line hold and the service stay down.

# %% name="storm-without" tags=["notes"] fold="Chart: Drop an assumption"
show_without(theory.PROOF, "A4")

# %% [markdown] name="storm-problem-limit" tags=["problem"]
# **Problem 2 (5 marks).** A service has $\lambda = 60$, $\mu = 100$, $k = 3$ and $T = 1$. Its clients retry
# immediately, even after a refusal. The team limits the queue to 500 requests and argues: "A3 no longer holds, so we
# will recover." A long fault then fills the queue. Judge the argument and the design, and choose a better limit.
#
# <details><summary>Solution and marks</summary>
#
# - The argument is invalid. If an assumption does not hold, the theorem says nothing, so it does not predict
#   recovery. **(1)**
# - A try that is admitted to the full queue waits about five seconds and times out. **(1)**
# - All other tries are refused, so each user still makes three. The resulting 180 tries per second keep the queue
#   full. **(1)**
# - The queue stops growing, but the goodput stays at zero. **(1)**
# - The limit must be below $\mu T = 100$, for example 50. Once the fault is over, every admitted try is then answered
#   in time. **(1)**
#
# </details>

# %% name="storm-problem-limit-key" tags=["key"]
from dslab.problems import Choice, Judged, Problem, Value


def judge_limit(limit):
    if not float(limit) >= 1:
        return "How many tries does the server then admit?"
    if float(limit) == 100:
        return "The last try in a full queue then needs the whole timeout. What if anything takes a moment longer?"
    if float(limit) > 100:
        return "How long does the last try in a full queue take to be answered, compared with the timeout?"


Problem(
    predicted=Choice("what the theorem predicts here", "nothing", {
        "recovery": "Does the theorem say what happens when an assumption fails?",
        "no recovery": "Do all of its assumptions hold?"}),
    tries=Value("the tries sent per second just after the fault", 180, "What becomes of each of a user's tries?",
                [(100, "Does a refused try count as sent?"), (60, "What does a client do after a refusal?")]),
    goodput=Value("the goodput per second long after the fault", 0, "How long does an admitted try wait?",
                  [(100, "Are the clients still waiting when these replies arrive?"),
                   (60, "Does the queue ever get shorter?")]),
    limit=Judged("a limit with which the service recovers, as a number", lambda: 50, judge_limit,
                 [(200, "compared with the timeout"), (100, "whole timeout"), (0, "admit")]),
)

# %% [markdown] name="storm-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# The theorem does not say that every fault leads to this failure. A queue that exceeds $\mu T$ only briefly may shrink
# before enough retries arrive. On the other hand, a trigger shorter than the one in A6 may also cause the failure. We
# chose A6 because it keeps the proof simple.
#
# The proof covers only immediate retries. Because backoff delays the retries, it may let the service survive a longer
# trigger. But as long as every try fails, each user still sends $k$ tries, so the long-run arrival rate is still
# $k\lambda$.
#
# In the model, clients call the server directly. A real service often calls another service, in which case the retries
# multiply: if each of three layers tries three times, one request can cause $3^3 = 27$ calls to the bottom layer.
# Finally, retries are not the only cause of metastable failures.
#
# #### In real systems
#
# Each of the following remedies invalidates one of the theorem's assumptions. Google's book on site reliability
# describes a limit of three tries, along with a budget that keeps each client's retries below 10% of its requests. With
# this budget, not every timeout causes a retry (A2). In the lesson, the 60 first tries per second would then make up
# over 90% of all tries. Fewer than 67 tries would arrive per second instead of 180, and the queue would shrink.
#
# A server can also concentrate on requests whose clients are still waiting. gRPC can propagate a client's deadline to
# the server, which can then skip a request that has timed out (A5). Facebook has described servers that, once a queue
# forms, take the newest request first (A4), which helps because that request has the most time left.
#
# During the 2015 outage, Amazon's engineers paused requests to the overloaded service (A1) so that they could add
# capacity.

# %% [markdown] name="storm-problem-budget" tags=["problem"]
# #### More problems
#
# **Problem 3 (5 marks).** In the fluid model, suppose that a retry budget limits the retry rate to $b\lambda$ at all
# times, and that the server completes $\mu$ requests per second whenever its queue is non-empty. A trigger has ended,
# leaving $q_0$ requests in the queue. Prove that the service recovers if $(1 + b)\lambda < \mu$, no matter how many
# tries a client may make. Bound the time until the queue is empty for $\lambda = 60$, $\mu = 100$, $b = 0.1$ and
# $q_0 = 340$.
#
# <details><summary>Solution and marks</summary>
#
# - First tries and retries together arrive at a rate of at most $(1 + b)\lambda$. **(1)**
# - A non-empty queue therefore shrinks by at least $\mu - (1 + b)\lambda > 0$ per second. **(1)**
# - Hence it is empty after at most $q_0/(\mu - (1 + b)\lambda)$ seconds. **(1)**
# - It stays empty because the arrival rate is below the server's capacity, so no new try times out. **(1)**
# - With the given numbers, this takes at most $340/34 = 10$ seconds. **(1)**
#
# </details>

# %% [markdown] name="storm-problem-breaker" tags=["problem"]
# **Problem 4 (5 marks).** Write pseudocode for a circuit breaker in a client that makes one call at a time. After five
# consecutive failures, the breaker opens, and calls fail immediately for 10 s. A single trial call then determines
# whether it opens again. Suppose that 200 such clients have open breakers and that every trial fails. Bound their
# long-run request rate. Which of the theorem's assumptions does the breaker invalidate?
#
# <details><summary>Solution and marks</summary>
#
# ```text
# at the start: failures := 0; until := now
# call(request):
#     if now < until: fail without sending
#     send the request, and wait until the timeout
#     if it succeeds: failures := 0; return the reply
#     failures := failures + 1
#     if failures >= 5: until := now + 10 s
#     fail
# ```
#
# - The client counts failures, and a success resets the count. **(1)**
# - While the breaker is open, nothing is sent, and calls do not prolong that period. **(1)**
# - A single failed trial is enough to reopen the breaker. **(1)**
# - Each client sends at most one request every 10 s, so together they send at most 20 per second. **(1)**
# - It invalidates A1 and A2, because it holds back first tries as well as retries. **(1)**
#
# </details>

# %% [markdown] name="storm-problem-measure" tags=["problem"]
# **Problem 5 (4 marks).** Measure it yourself. How busy can the lesson's service be and still recover? Simulate 20
# seconds with seed 1 for 10, 20, …, 80 new users per second, with the disk slow from 3 s to 5 s. Each user makes up to
# three tries. Plot the goodput during the last five seconds against the rate of new users. Where does it collapse, and
# above what rate does Theorem 4.5.1 apply?
#
# <details><summary>Solution and marks</summary>
#
# ```python
# import matplotlib.pyplot as plt
#
# from dslab import problems
# from dslab.protocols import retries
#
#
# def final_goodput(users):
#     service = retries.service(users=users, slow=(3_000, 5_000))
#     tries = retries.runs.run(service, seed=1, until=20_000).requests
#     return sum(one.fate == "useful" and one.ended >= 15_000 for one in tries) / 5
#
#
# user_rates = range(10, 81, 10)
# goodputs = [final_goodput(users) for users in user_rates]
# plt.plot(user_rates, goodputs, marker="o")
# plt.xlabel("new users per second")
# plt.ylabel("useful replies per second")
# plt.show()
# problems.check("storm-problem-measure", goodputs=goodputs, collapse=40, predicted=100 / 3)
# ```
#
# - The code counts only useful replies in the last five seconds, and the plot has labelled axes. **(1)**
# - Up to 30 users per second, the service recovers, and the goodput is about equal to their rate. **(1)**
# - From 40 users per second on, the goodput is zero, although the server could handle 100. **(1)**
# - The theorem applies above $\mu/k \approx 33.3$ users per second. Just above this rate, so short a fault does not
#   always build up a long enough queue, and with other seeds the service may recover at 40. **(1)**
#
# </details>

# %% name="storm-problem-measure-key" tags=["key"]
from dslab.problems import Judged, Problem, Value
from dslab.protocols import retries

RATES = range(10, 81, 10)


def measure():
    runs = [retries.runs.run(retries.service(users=users, slow=(3_000, 5_000)), seed=1, until=20_000)
            for users in RATES]
    return [sum(one.fate == "useful" and one.ended >= 15_000 for one in run.requests) / 5 for run in runs]


def judge_goodputs(goodputs):
    if len(goodputs) != len(RATES):
        return "Is there one number for each of the eight rates?"
    results = list(zip(RATES, goodputs, measure()))
    for users, given, right in results:
        if not abs(given - right) <= 1:
            return f"For {users} users, do you count only the useful replies of the last five seconds, per second?"
    for users, given, right in results:
        if abs(given - right) > 0.1:
            return f"Your value for {users} users is close. Is it what your simulation gives, without rounding?"


Problem(
    starter="""
        import matplotlib.pyplot as plt

        from dslab.protocols import retries


        def final_goodput(users):
            service = retries.service(users=users, slow=(3_000, 5_000))
            tries = retries.runs.run(service, seed=1, until=20_000).requests
            # Each try has a `fate`, such as "useful" or "late", and the time `ended`, in ms.
            raise NotImplementedError


        # Call your function for each rate, and draw the results with plt.plot.
    """,
    goodputs=Judged("a list of the eight goodputs, in replies per second", measure, judge_goodputs,
                    [(list(RATES), "For 40 users"), ([10, 20, 30], "eight rates"),
                     ([10, 20, 30, 0, 0, 0, 0, 0], "without rounding")]),
    collapse=Value("the lowest of these rates at which the service stays down", 40,
                   "Where does your curve first touch zero?", [(30, "Does the service recover at this rate?")]),
    predicted=Value("the rate above which the theorem applies, to the nearest integer", 33.3,
                    "Which inequality does the theorem require?",
                    [(100, "How many tries does each user send while the queue is long?")], within=0.5),
)

# %% [markdown] name="storm-problem-cache" tags=["problem", "solution"]
# **Problem 6 (6 marks): A cache and a database.** A service receives 1,000 requests per second, 90% of which are
# answered by its cache. The rest go to a database that can handle 300 per second and takes them from an unbounded
# queue, oldest first, without skipping any. A reply is cached only if it arrives within one second. Nobody retries. A
# fault empties the cache and leaves the database's queue holding 600 requests that have already timed out. Treat the
# requests as a fluid.
#
# (a) Define a metastable failure.
#
# (b) Show that the database was keeping up before the fault.
#
# (c) Show that the service now never recovers.
#
# (d) Give a remedy that does not require a faster database.
#
# <details><summary>Solution and marks</summary>
#
# - (a) It is an overload with little useful work that sustains itself after its trigger has ended. **(1)**
# - (b) Before the fault, the database received 100 requests per second, a third of its capacity. **(1)**
# - (c) A new request now waits at least $600/300 = 2$ seconds, so its reply is not cached. **(1)**
# - (c) With an empty cache, the database receives all 1,000 requests per second, and its queue grows by 700 per
#   second. **(1)**
# - (c) The waits therefore only get longer, the cache stays empty, and the same argument applies at every later
#   time. **(1)**
# - (d) For example, limit the queue to fewer than 300 requests. Replies then arrive in time and refill the
#   cache. **(1)**
#
# Any remedy that lets replies into the cache, such as taking the newest request first, earns the row for (d).
#
# </details>

# %% [markdown] name="storm-next" tags=["reading"]
# ### Reading
#
# - Bronson, Aghayev, Charapko and Zhu, "Metastable Failures in Distributed Systems" (2021).
# - Brooker, ["What is Backoff For?"](https://brooker.co.za/blog/2022/08/11/backoff.html) (2022).
# - Beyer and others (editors), "Site Reliability Engineering" (2016), chapter 21, "Handling Overload".
