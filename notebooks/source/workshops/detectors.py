# %% [markdown] name="detectors-title"
# # Failure detectors
#
# A failure detector decides when to suspect that a server has crashed. In this workshop you will build two such
# detectors. The first uses statistics to choose its timeout, and the second asks other servers for help.
#
# Work through [part 4.1](../04-fault-tolerance.ipynb#dead-or-slow) before you start.

# %% name="detectors-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("detectors")

# %% [markdown] name="phi-why" tags=["why"]
# <a id="phi"></a><a id="How-unusual-is-this-silence?"></a>
# ## The phi accrual detector: how unusual is this silence?
#
# Several servers in Amazon's SimpleDB database once lost power at the same time. The service responsible for removing
# the failed servers became busy and was slow to respond to the healthy ones. These did not wait long enough for its
# responses, so they too stopped serving requests. For two hours, almost no request succeeded.
#
# Suspecting a server that is still running is called a *false alarm*. In this part you will choose how rare false
# alarms should be and calculate a timeout from that choice.

# %% name="phi-setup"
from statistics import NormalDist, fmean, pstdev

from dslab import Prediction, show_detector
from dslab.experiments import phi
from dslab.protocols import phi_accrual

# %% [markdown] name="phi-table-task" tags=["explain"]
# ### From a probability to a timeout
#
# Server n1 sends a heartbeat every 100 ms to show that it is running. Some heartbeats take longer to arrive than
# others, so the *gaps* between their arrivals at n2 vary.
#
# n2 measures the mean of the gaps and their *standard deviation*, which indicates how far they typically are from the
# mean. By assuming that the gaps follow the bell curve known in statistics as the *normal distribution*, it can express
# how unusual a silence is as a number called *phi*:
#
# | probability that a gap is longer than the silence so far | phi |
# |---|---|
# | 1 in 10 | 1 |
# | 1 in 100 | 2 |
# | 1 in 1,000 | 3 |
#
# Phi grows as n2 waits. When it reaches a limit of your choice, the *threshold*, n2 suspects n1. This is the
# *phi accrual detector* ("to accrue" means to grow over time).
#
# The next cell tries five thresholds on normally distributed gaps with a mean of 100 ms and a standard deviation, `sd`,
# of 10 ms. The "in theory" column shows how many false alarms the theory predicts per million heartbeats.

# %% name="phi-table" tags=["explain"]
print(phi.table([1, 2, 3, 5, 8], mean=100, sd=10))

# %% [markdown] name="phi-predict-task" tags=["predict"]
# The measurements are close to the theoretical values. Waiting 131 ms instead of 113 ms makes false alarms almost a
# hundred times rarer.
#
# ### A network that loses heartbeats
#
# Now n1 sends heartbeats for a minute. Each takes 10 to 60 ms to arrive, and `loss=0.01` makes the network lose about
# one in a hundred.
#
# In the chart, each arrow is a heartbeat. The line below the arrows shows the length of the silence, which drops to
# zero when a heartbeat arrives. If it crosses the "timeout" line, n2 suspects n1. Answer the question for the whole
# minute.

# %% name="phi-predict" tags=["predict"]
lossy = phi_accrual.cases.one_minute(loss=0.01)
show_detector(lossy, phi_accrual.detector(threshold=3), predict=Prediction(**phi_accrual.questions.LOST_HEARTBEATS))

# %% [markdown] name="phi-break-task" tags=["play"]
# Once you have answered, the chart shows two plots:
#
# - The first covers only about two seconds, with a crash added at the end. The chart's caption describes only this
#   period.
# - The second counts the false alarms over the whole minute for every threshold. The further to the right a point is,
#   the longer n2 takes to detect a crash. The circle marks the chosen threshold, and the dashed curve shows fixed
#   timeouts for comparison.
#
# ### Break it
#
# With a threshold of 12, this network causes no false alarms. Change only `slowest` and run the cell again until false
# alarms appear. Try both directions, but stay above 10.

# %% name="phi-break" tags=["play"]
slowest = 60  # a heartbeat takes between 10 ms and this many ms

show_detector(phi_accrual.cases.one_minute(slowest=slowest, loss=0.01), phi_accrual.detector(threshold=12))

# %% [markdown] name="phi-break-answer" tags=["play"]
# <details><summary>Which network causes false alarms?</summary>
#
# A faster, more regular network does: try 15. Most gaps are now almost equal, so the detector chooses a shorter
# timeout, but a lost heartbeat still leaves a gap of about 200 ms. The probabilities in the table hold only if the gaps
# really follow a normal distribution.
#
# </details>

# %% [markdown] name="phi-timeout-statement" tags=["exercise"]
# ### Exercise: from a threshold to a timeout (15 minutes)
#
# Return the length of the silence, in ms, at which phi reaches `threshold`.
#
# - `gaps` lists at least 10 gaps in ms, with the newest last. If there are more than 100, use only the newest 100.
# - `threshold` is a number from 1 to 12. It need not be an integer, so find a formula for the probabilities in the
#   table above.
#
# If the standard deviation is below 5 ms, use 5 ms instead. Without this minimum, a tiny delay after very regular gaps
# would look like a crash.
#
# The following have already been imported:
#
# - `fmean(numbers)` returns the mean, and `pstdev(numbers)` returns the standard deviation.
# - `NormalDist(mean, sd).inv_cdf(share)` converts a fraction of the gaps into a time. For example,
#   `NormalDist(100, 10).inv_cdf(0.75)` is about 107, because 75% of such gaps are shorter than 107 ms.

# %% name="phi-timeout-exercise" tags=["exercise"] points=4 learned="A detector can work out its timeout from the probability of a false alarm."
def phi_timeout(gaps, threshold):
    ### BEGIN SOLUTION
    latest = gaps[-100:]
    model = NormalDist(fmean(latest), max(pstdev(latest), 5))
    return model.inv_cdf(1 - 10**-threshold)
    ### END SOLUTION

# %% [markdown] name="phi-timeout-hints" tags=["hints"]
# 1. Write the probabilities for phi 1, 2 and 3 as decimals, and then as powers of ten. Each is the fraction of gaps
#    that are longer than the timeout. Which fraction does `inv_cdf` expect, that of the longer gaps or that of the
#    shorter ones?
# 2. Calculate the mean and standard deviation from the newest 100 gaps, using at least 5 ms for the standard deviation.
#    Each time phi grows by 1, a longer gap becomes ten times less likely. However, `inv_cdf` needs the probability of a
#    shorter gap. For phi 2, the probability of a longer gap is 0.01, so `inv_cdf` needs 0.99.

# %% name="phi-timeout-mutant-mean" tags=["mutant"] property="This is the mean gap" catalogue="T2"
def phi_timeout(gaps, threshold):
    latest = gaps[-100:]
    model = NormalDist(fmean(latest), max(pstdev(latest), 5))
    return model.mean

# %% name="phi-timeout-mutant-wrong-side" tags=["mutant"] property="Almost every gap"
def phi_timeout(gaps, threshold):
    latest = gaps[-100:]
    model = NormalDist(fmean(latest), max(pstdev(latest), 5))
    return model.inv_cdf(10**-threshold)

# %% name="phi-timeout-mutant-deviations" tags=["mutant"] property="not a number of standard"
def phi_timeout(gaps, threshold):
    latest = gaps[-100:]
    model = NormalDist(fmean(latest), max(pstdev(latest), 5))
    return model.mean + threshold * model.stdev

# %% name="phi-timeout-mutant-no-floor" tags=["mutant"] property="standard deviation of 1 ms"
def phi_timeout(gaps, threshold):
    latest = gaps[-100:]
    model = NormalDist(fmean(latest), pstdev(latest))
    return model.inv_cdf(1 - 10**-threshold)

# %% name="phi-timeout-mutant-all-gaps" tags=["mutant"] property="depends on old gaps"
def phi_timeout(gaps, threshold):
    latest = gaps
    model = NormalDist(fmean(latest), max(pstdev(latest), 5))
    return model.inv_cdf(1 - 10**-threshold)

# %% name="phi-timeout-check" tags=["check"] points=3 title="Gives the timeout at which phi reaches the threshold"
import builtins
import dslab

dslab.judge_phi("phi-timeout", phi_timeout, seeds=builtins.range(30), minutes=15)

# %% name="phi-timeout-hidden" tags=["hidden"] points=1 title="Does so for other gaps and thresholds"
import builtins
import dslab

dslab.judge_phi("phi-timeout", phi_timeout, seeds=builtins.range(7300, 7330))

# %% [markdown] name="phi-own-task" tags=["play"]
# ### Your detector at work
#
# This chart uses your function. The network is calm for 45 seconds, after which its delays grow step by step. Move the
# *Threshold* slider to the lowest value that produces no false alarms in the whole minute. Does an equally fast fixed
# timeout do as well?

# %% name="phi-own" tags=["play"] fold="Chart: Your detector"
show_detector(phi_accrual.cases.busy_spell(), phi_accrual.detector(phi_timeout))

# %% [markdown] name="phi-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# No. With a threshold of 5, your detector raises no false alarms and detects a crash after 108 ms, averaged over the
# whole minute. A fixed timeout that raises no false alarms takes 165 ms to detect a crash. It must always be long
# enough for the busy network, whereas yours is short while the network is calm.
#
# </details>

# %% [markdown] name="phi-summary" tags=["reflect"]
# ### In short
#
# The phi accrual detector calculates its timeout from the recent gaps between heartbeats and from how rare you want
# false alarms to be. It therefore detects a crash quickly on a calm network and waits longer on a busy one. Its
# probabilities hold only if the gaps follow a normal distribution, which they don't when heartbeats are lost.

# %% [markdown] name="phi-reading" tags=["reading"]
# ### Reading
#
# - Hayashibara, Défago, Yared and Katayama, "The φ Accrual Failure Detector" (2004). φ is the Greek letter phi.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §8.2.8.
# - [Amazon's report on SimpleDB](http://aws.amazon.com/message/65649/).

# %% [markdown] name="swim-why" tags=["why"]
# <a id="swim"></a><a id="Ask-somebody-else"></a>
# ## SWIM: ask somebody else
#
# In November 2020, a network switch at Cloudflare partially failed. One server could no longer reach its leader,
# although it could still reach a third server. It started one election after another, and for six minutes nothing could
# be written. The resulting problems lasted six and a half hours.
#
# In this part you will write a server that consults other servers before suspecting a crash.

# %% name="swim-setup"
from dslab import Lab, Prediction
from dslab.experiments.swim import table
from dslab.protocols import swim
from dslab.protocols.swim import Ack, Ping, PingRequest

# %% [markdown] name="swim-table-task" tags=["explain"]
# ### One ping per period
#
# If 500 servers all send heartbeats to one another, each has to send 499 of them every time. A protocol called SWIM
# needs far fewer messages.
#
# SWIM divides time into *periods* of equal length. In each period, every server chooses one other server at random and
# asks whether it is running. This message is a *ping*, and the reply is an *ack*, short for acknowledgement.
#
# A crash goes unnoticed until some server happens to ping the crashed one. The next cell measures how many periods this
# takes on average, in groups of 10 to 100,000 servers. The last column shows the values calculated by SWIM's authors.

# %% name="swim-table" tags=["explain"]
print(table([10, 50, 500, 100_000]))

# %% [markdown] name="swim-predict-task" tags=["predict"]
# The average is below two periods even in the largest group, where each ping is less likely to go to the crashed server
# but there are more pings. On average, each server still sends only one ping and one ack per period.
#
# ### A link that works in only one direction
#
# The next lab runs a simple server, `DirectServer`. If no ack has arrived by the end of the 400 ms period, it suspects
# the server it pinged. In the lab, a server is blue while it waits for an ack and orange while it suspects another
# server.
#
# Here, `watches` replaces the random choice: n1 pings n2, n2 pings n1, and n3 pings n2. We also cut the link
# `("n2", "n1")`, so every message from n2 to n1 is lost. An arrow shows the direction that still works. Answer the
# question, then watch the run.

# %% name="swim-predict" tags=["predict"]
three = swim.cluster(3, server=swim.DirectServer, watches={"n1": "n2", "n2": "n1", "n3": "n2"})
one_way = swim.cases.cut([("n2", "n1")])
Lab(three, schedule=one_way, until=430, predict=Prediction(**swim.questions.ONE_WAY))

# %% [markdown] name="swim-break-task" tags=["play"]
# ### Try another path
#
# A longer timeout can't help when a link loses every message, but a path through another server may still work:
#
# 1. After 120 ms without an ack from n2, n1 asks two other servers, its *helpers*.
# 2. Each helper pings n2.
# 3. If a helper receives an ack from n2, it forwards the ack to n1.
#
# This is called an *indirect probe*. n1 suspects n2 only if no ack has arrived along any path by the end of the period.
#
# Below, n1 pings n2, and the same link is cut.
#
# 1. Press play and follow the acks until one of them reaches n1.
# 2. Add as few links as you can to `cut_links` so that n1 suspects n2. Run the cell again and press play.

# %% name="swim-break" tags=["play"] done=["delivered('Ack', none, 'n1')", "'n2' in n1.suspects"]
cut_links = [("n2", "n1")]

four = swim.cluster(4, watches={"n1": "n2"})
Lab(four, schedule=swim.cases.cut(cut_links), until=430, title="Two helpers")

# %% [markdown] name="swim-break-answer" tags=["play"]
# <details><summary>How many links does it take?</summary>
#
# You need two more, one on the path through each helper. Try `("n3", "n1")` and `("n4", "n1")`. Now n1 suspects n2,
# even though the real problem is that no messages reach n1.
#
# </details>

# %% [markdown] name="ask-helpers-statement" tags=["exercise"]
# ### Exercise: ask two helpers (20 minutes)
#
# Add the indirect probe to `DirectServer`, which already sends its own pings, answers pings, and decides whom to
# suspect. Every server must be able both to ask for help and to give it. There are three types of message, which you
# send with `self.send(name, message)`:
#
# | message | meaning | `m.server` |
# |---|---|---|
# | `Ping()` | Are you running? | |
# | `PingRequest("n2")` | Please ping n2 for me. | `"n2"` |
# | `Ack("n2")` | n2 is running. | `"n2"` |
#
# Complete three methods, keeping the lines provided:
#
# - `on_ping_timeout` runs when an ack is overdue. `self.waits_for` names the silent server; don't change it. Ask each
#   helper in the list returned by `self.choose_helpers()`.
# - `on_ping_request` runs when `sender` asks this server for help. Find out whether `m.server` is running now.
# - `on_ack` runs for every ack, including acks for this server's own pings. Forward the ack only to the servers that
#   have asked about `m.server`.
#
# Several servers may ask one helper at the same time, about the same server or about different ones. The helper must
# serve them all, sending at most one ack per request. You can keep the requests in the `self.askers` dictionary.

# %% name="ask-helpers-exercise" tags=["exercise"] points=5 learned="A server that you can't reach may be running, and others can find that out for you."
class HelpingServer(swim.DirectServer):
    def on_start(self):
        super().on_start()
        self.askers = {}  # for the requests that this server has not answered yet

    def on_ping_timeout(self):
        ### BEGIN SOLUTION
        for helper in self.choose_helpers():
            self.send(helper, PingRequest(self.waits_for))
        ### END SOLUTION

    def on_ping_request(self, sender, m):
        ### BEGIN SOLUTION
        self.askers.setdefault(m.server, []).append(sender)
        self.send(m.server, Ping())
        ### END SOLUTION

    def on_ack(self, sender, m):
        super().on_ack(sender, m)  # stops waiting for m.server, and stops suspecting it
        ### BEGIN SOLUTION
        for asker in self.askers.pop(m.server, []):
            self.send(asker, Ack(m.server))
        ### END SOLUTION

# %% [markdown] name="ask-helpers-hints" tags=["hints"]
# 1. Draw the four messages by which n1 learns, through helper n3, that n2 is running. Now suppose n4 also asks n3 about
#    n2 before n2 has answered. What must n3 have recorded by the time the ack arrives? What should it do with a later
#    ack from n2?
# 2. A helper can't answer immediately, so it records who asked and pings the server. For each server in question, keep
#    track of everyone waiting for it. When its ack arrives, tell each of them and discard these requests. The ack you
#    forward names the server that was pinged, and many acks have nobody waiting for them.

# %% name="ask-helpers-mutant-alone" tags=["mutant"] property="sent it to nobody" catalogue="T3"
class HelpingServer(swim.DirectServer):
    def on_start(self):
        super().on_start()
        self.askers = {}

    def on_ping_timeout(self):
        pass

    def on_ping_request(self, sender, m):
        self.askers.setdefault(m.server, []).append(sender)
        self.send(m.server, Ping())

    def on_ack(self, sender, m):
        super().on_ack(sender, m)
        for asker in self.askers.pop(m.server, []):
            self.send(asker, m)

# %% name="ask-helpers-mutant-vouches" tags=["mutant"] property="is still running"
class HelpingServer(swim.DirectServer):
    def on_start(self):
        super().on_start()
        self.askers = {}

    def on_ping_timeout(self):
        for helper in self.choose_helpers():
            self.send(helper, PingRequest(self.waits_for))

    def on_ping_request(self, sender, m):
        self.send(sender, Ack(m.server))

    def on_ack(self, sender, m):
        super().on_ack(sender, m)
        for asker in self.askers.pop(m.server, []):
            self.send(asker, m)

# %% name="ask-helpers-mutant-own-name" tags=["mutant"] property="had not asked"
class HelpingServer(swim.DirectServer):
    def on_start(self):
        super().on_start()
        self.askers = {}

    def on_ping_timeout(self):
        for helper in self.choose_helpers():
            self.send(helper, PingRequest(self.waits_for))

    def on_ping_request(self, sender, m):
        self.askers.setdefault(m.server, []).append(sender)
        self.send(m.server, Ping())

    def on_ack(self, sender, m):
        super().on_ack(sender, m)
        for asker in self.askers.pop(m.server, []):
            self.send(asker, Ack(self.id))

# %% name="ask-helpers-mutant-one-asker" tags=["mutant"] property="a second one"
class HelpingServer(swim.DirectServer):
    def on_start(self):
        super().on_start()
        self.askers = {}

    def on_ping_timeout(self):
        for helper in self.choose_helpers():
            self.send(helper, PingRequest(self.waits_for))

    def on_ping_request(self, sender, m):
        self.askers[m.server] = [sender]
        self.send(m.server, Ping())

    def on_ack(self, sender, m):
        super().on_ack(sender, m)
        for asker in self.askers.pop(m.server, []):
            self.send(asker, m)

# %% name="ask-helpers-mutant-never-forgets" tags=["mutant"] property="without a new request"
class HelpingServer(swim.DirectServer):
    def on_start(self):
        super().on_start()
        self.askers = {}

    def on_ping_timeout(self):
        for helper in self.choose_helpers():
            self.send(helper, PingRequest(self.waits_for))

    def on_ping_request(self, sender, m):
        self.askers.setdefault(m.server, []).append(sender)
        self.send(m.server, Ping())

    def on_ack(self, sender, m):
        super().on_ack(sender, m)
        for asker in self.askers.get(m.server, []):
            self.send(asker, m)

# %% name="ask-helpers-mutant-oldest-request" tags=["mutant"] property="had not asked about"
class HelpingServer(swim.Server):
    def on_ack(self, sender, m):
        swim.DirectServer.on_ack(self, sender, m)
        for _ in range([about for _, about in self.owed].count(m.server)):
            self.send(self.owed.pop(0)[0], m)

# %% name="ask-helpers-check" tags=["check"] points=4 title="Suspects a crashed server, but not one that a helper can reach"
import dslab

dslab.judge_runs("ask-helpers", HelpingServer, dslab.swim.steps, minutes=20)

# %% name="ask-helpers-hidden" tags=["hidden"] points=1 title="Does so when all servers ping and other links are cut"
import builtins
import dslab

dslab.judge_runs("ask-helpers", HelpingServer, dslab.swim.steps, seeds=builtins.range(7400, 7412))

# %% [markdown] name="swim-own-task" tags=["play"]
# ### Your servers on a lossy network
#
# Six of your servers ping each other at random. None of them crashes, but about 1 in 20 messages is lost.
#
# 1. Press play and watch the first period, in which n1's ack to n2 is lost. Does n2 suspect n1?
# 2. Set `helpers` to 0, run the cell again and press play. What changes in that period?

# %% name="swim-own" tags=["play"] done=["dropped('Ack', 'n1', 'n2') then wait 350", "'n1' in n2.suspects and time < 800"]
Lab(swim.cluster(6, server=HelpingServer, helpers=2, loss=0.05), until=3_000, title="Your servers")

# %% [markdown] name="swim-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# With two helpers, n2 receives n1's ack along another path and does not suspect n1. Without helpers, a single lost ping
# or ack is enough to cause a false alarm. Helpers make false alarms rarer, but all three paths can still fail in the
# same period.
#
# </details>
#
# Your servers keep their suspicions to themselves. The full SWIM protocol attaches each suspicion to its pings and acks
# so that it spreads through the group. A suspected server can then respond that it is still running.

# %% [markdown] name="swim-summary" tags=["reflect"]
# ### In short
#
# In SWIM, each server pings one random server per period, so its average load does not grow with the size of the group.
# If no ack arrives, it asks helpers to try other paths before it suspects a crash. This makes false alarms rarer, but a
# server that receives no messages still suspects servers that are running.

# %% [markdown] name="swim-reading" tags=["reading"]
# ### Reading
#
# - Das, Gupta and Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group Membership Protocol"
#   (2002).
# - [Cloudflare's report](https://blog.cloudflare.com/a-byzantine-failure-in-the-real-world/).
#   Despite its title, the fault was an omission, not a Byzantine one.
