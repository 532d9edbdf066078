# %% [markdown] name="time-why" tags=["why"]
# ## Clock synchronisation: what time is it?
#
# On 19 November 2012, time servers at the US Naval Observatory reported for almost an hour that the year was 2000.
# Computers at some companies believed them and set their clocks back twelve years, and the servers that managed those
# companies' user accounts stopped exchanging updates.
#
# Even a correct reply is out of date by the time it arrives. In this part you will write a client that knows how wrong
# it can be.

# %% name="time-setup"
import time

from dslab import Lab, Prediction, show_without
from dslab.protocols import ntp
from dslab.protocols.ntp import Query

# %% [markdown] name="time-predict-task" tags=["predict"]
# ### Ask a time server
#
# A client's clock is 300 ms behind the server's. The amount that the client must add is its *clock offset*. The Network
# Time Protocol (*NTP*) estimates this offset from four clock readings, which together form a sample:
#
# | | event | clock | example |
# |---|---|---|---|
# | `t1` | The query is sent. | client | 100 |
# | `t2` | The query arrives. | server | 450 |
# | `t3` | The reply is sent. | server | 460 |
# | `t4` | The reply arrives. | client | 210 |
#
# The client waited 110 ms and the server held the query for 10 ms, so the two messages together took 100 ms. This is
# the *round-trip delay*, `(t4 - t1) - (t3 - t2)`.
#
# Because the client can't measure either direction on its own, NTP assumes that each took half. On that assumption, the
# reply arrived at 460 + 50 = 510 by the server's clock, when the client's clock showed 210. The estimate is the
# difference, 300 ms. As a formula, it is `((t2 - t1) + (t3 - t4)) / 2`.
#
# ![](sample.svg)

# %% name="time-predict" tags=["predict"] fold=true
Lab(ntp.estimating(queries=12), schedule=ntp.cases.SLOW_QUERIES, start=400, until=2_400,
    picture="Cluster", tab="Clocks", predict=Prediction(**ntp.questions.SURE_LIMIT), title="Twelve samples")

# %% [markdown] name="time-play-task" tags=["play"]
# ### Make the estimate wrong
#
# <details><summary>Answer</summary>
#
# Averaging removes random errors, but the slower queries leave an error of about 30 ms.
#
# </details>
#
# The next lab shows the sample from the table, with the reply still in transit.
#
# 1. Click the reply, choose *Delay…*, enter 200, and press *Apply*. How far is the estimate from 300?
# 2. Press *Start over* and try other delays. How does the error change?

# %% name="time-play" tags=["play"] done=["did('delay' where type == 'Reply' and by == 200) then end", ""] fold=true targets=["server>client", "*Start over*"]
Lab(ntp.estimating(), schedule=ntp.cases.BEHIND, start=480, until=1_000, title="One sample")

# %% [markdown] name="time-wall-task" tags=["play"]
# <details><summary>Answer</summary>
#
# The estimate is 200, so the error is 100 ms. The error never exceeds half the round-trip delay, and here that bound is
# 150 ms.
#
# </details>
#
# ### Set a clock back
#
# A computer's wall clock shows the time of day and can jump when NTP corrects it. Its *monotonic clock* is never set
# and never goes backwards.
#
# Below, the server has crashed. The client intends to give up after one second, as measured by its wall clock. The
# graph in the lab shows how many milliseconds each clock has counted since the query was sent.
#
# 1. Click the client, choose *Inspect*, and press *Skew clock…*. Set *Ahead by, ms* to -2000 and press *Apply*.
# 2. Watch the graph. How long does the client wait by its monotonic clock?

# %% name="time-wall" tags=["play"] done=["did('skew', 'client', -2000)", "did('skew', 'client', -2000) then end"] fold=true targets=["client", ""]
Lab(ntp.timeouts.waiting(), schedule=ntp.cases.NO_REPLY, start=300, until=3_500, verbs=["skew"],
    picture="Cluster", tab="Clocks", title="A timeout of one second")

# %% [markdown] name="time-python-task" tags=["explain"]
# With its wall clock set back, the client waits three seconds. If that clock jumped forward instead, the client would
# give up too early.
#
# In Python, `time.time()` reads the wall clock and `time.monotonic()` the monotonic clock. Use the monotonic clock for
# all durations and timeouts. Because it starts at an arbitrary value, it can't tell you the date, and its readings
# can't be compared across computers.

# %% name="time-python" tags=["explain"]
for name in ("time", "monotonic"):
    print(f"time.{name}() can be set:", time.get_clock_info(name).adjustable)

# %% [markdown] name="time-explain" tags=["explain"]
# ### An interval instead of a number
#
# Suppose that the server's clock shows the true time and the client's runs at the true rate. In the example, the reply
# is sent at 460 and takes anywhere from 0 ms to the whole round-trip delay of 100 ms. When it arrives, the true time
# therefore lies between `earliest = 460` and `latest = 560`. Google's *TrueTime* clock service returns an
# *uncertainty interval* of this kind.
#
# Until the next reply, the client advances both ends using its monotonic clock. However, a real clock runs slightly
# fast or slow, which is known as *clock drift*. With a *drift bound* of 0.1, it advances by between 900 and 1,100 ms
# per true second. Since the client does not know the exact rate, its interval has to grow. Real clocks drift far less
# than those in our labs.

# %% [markdown] name="bound-the-clock-statement" tags=["exercise"]
# ### Exercise: bound the clock (25 minutes)
#
# Write a client whose `interval` method returns `(earliest, latest)`, or `None` before the first reply.
#
# - `self.now` is the client's monotonic clock, in ms. It runs at between `1 - self.drift` and `1 + self.drift` times
#   the true rate. The server's clock shows the true time.
# - `self.send("server", Query(t1))` queries the server. The reply contains `m.t2`, `m.t3`, and a copy of the query's
#   `t1` in `m.t1`.
# - `self.set_timer("ask", after=ms)` calls `on_ask_timeout` once.
#
# Messages may be lost, duplicated or greatly delayed. The checks require three things:
#
# 1. Send between one and ten queries in each second on your clock, whether or not replies arrive.
# 2. From the first reply onwards, the interval always contains the true time. It must contain every time that the
#    replies alone cannot rule out.
# 3. On each call, the check finds the single reply, old or new, that yields the narrowest correct interval. Yours may
#    be at most 25% wider.

# %% name="bound-the-clock-exercise" tags=["exercise"] points=8 learned="A client can't know the true time, but it can know an interval that contains it."
class BoundedClock(ntp.IntervalClient):
    """Knows between which two values the true time lies."""

    def on_start(self):
        super().on_start()      # calls interval() five times a second, and keeps the result in self.display
        ### BEGIN SOLUTION
        self.samples = []
        self.on_ask_timeout()
        ### END SOLUTION

    def on_ask_timeout(self):
        ### BEGIN SOLUTION
        self.send("server", Query(self.now))
        self.set_timer("ask", after=500)
        ### END SOLUTION

    def on_reply(self, sender, m):
        ### BEGIN SOLUTION
        self.samples.append((m.t1, m.t2, m.t3, self.now))
        ### END SOLUTION

    def interval(self):
        ### BEGIN SOLUTION
        if not self.samples:
            return None
        earliest = max(t3 + (self.now - t4) / (1 + self.drift) for t1, t2, t3, t4 in self.samples)
        latest = min(t2 + (self.now - t1) / (1 - self.drift) for t1, t2, t3, t4 in self.samples)
        return earliest, latest
        ### END SOLUTION

# %% [markdown] name="bound-the-clock-hints" tags=["hints"]
# 1. Start with a single sample and ignore drift. When your clock showed `t4`, the true time was at least `t3`, and when
#    it showed `t1`, the true time was at most `t2`. What can you conclude about the moment when it shows `self.now`?
# 2. A clock running at rate 0.9 takes `d / 0.9` ms of true time to advance by `d`. Which rate gives the earliest time,
#    and which the latest? Every sample yields a correct interval, so you can keep them all and use the best endpoints.

# %% name="bound-the-clock-mutant-equal-ways" tags=["mutant"] property="which direction was slow" catalogue="F17"
class BoundedClock(ntp.IntervalClient):
    """Believes that both directions take about the same time."""

    def on_start(self):
        super().on_start()
        self.samples = []
        self.on_ask_timeout()

    def on_ask_timeout(self):
        self.send("server", Query(self.now))
        self.set_timer("ask", after=500)

    def on_reply(self, sender, m):
        half = ((self.now - m.t1) - (m.t3 - m.t2)) / 2
        self.samples.append((m.t1 + half - 5, m.t2, m.t3, self.now - half + 5))

    def interval(self):
        if not self.samples:
            return None
        earliest = max(t3 + (self.now - t4) / (1 + self.drift) for t1, t2, t3, t4 in self.samples)
        latest = min(t2 + (self.now - t1) / (1 - self.drift) for t1, t2, t3, t4 in self.samples)
        return earliest, latest

# %% name="bound-the-clock-mutant-waits" tags=["mutant"] property="sends none between"
class BoundedClock(ntp.IntervalClient):
    """Asks again only after a reply."""

    def on_start(self):
        super().on_start()
        self.samples = []
        self.on_ask_timeout()

    def on_ask_timeout(self):
        self.send("server", Query(self.now))

    def on_reply(self, sender, m):
        self.samples.append((m.t1, m.t2, m.t3, self.now))
        self.set_timer("ask", after=500)

    def interval(self):
        if not self.samples:
            return None
        earliest = max(t3 + (self.now - t4) / (1 + self.drift) for t1, t2, t3, t4 in self.samples)
        latest = min(t2 + (self.now - t1) / (1 - self.drift) for t1, t2, t3, t4 in self.samples)
        return earliest, latest

# %% name="bound-the-clock-mutant-newest-query" tags=["mutant"] property="Which query does this reply"
class BoundedClock(ntp.IntervalClient):
    """Takes every reply for the answer to its newest query."""

    def on_start(self):
        super().on_start()
        self.samples = []
        self.on_ask_timeout()

    def on_ask_timeout(self):
        self.asked = self.now
        self.send("server", Query(self.now))
        self.set_timer("ask", after=500)

    def on_reply(self, sender, m):
        self.samples.append((self.asked, m.t2, m.t3, self.now))

    def interval(self):
        if not self.samples:
            return None
        earliest = max(t3 + (self.now - t4) / (1 + self.drift) for t1, t2, t3, t4 in self.samples)
        latest = min(t2 + (self.now - t1) / (1 - self.drift) for t1, t2, t3, t4 in self.samples)
        return earliest, latest

# %% name="bound-the-clock-mutant-no-drift" tags=["mutant"] property="is too late"
class BoundedClock(ntp.IntervalClient):
    """Trusts the speed of its clock."""

    def on_start(self):
        super().on_start()
        self.samples = []
        self.on_ask_timeout()

    def on_ask_timeout(self):
        self.send("server", Query(self.now))
        self.set_timer("ask", after=500)

    def on_reply(self, sender, m):
        self.samples.append((m.t1, m.t2, m.t3, self.now))

    def interval(self):
        if not self.samples:
            return None
        earliest = max(t3 + (self.now - t4) for t1, t2, t3, t4 in self.samples)
        latest = min(t2 + (self.now - t1) for t1, t2, t3, t4 in self.samples)
        return earliest, latest

# %% name="bound-the-clock-mutant-multiplies" tags=["mutant"] property="is too early"
class BoundedClock(ntp.IntervalClient):
    """Believes that 10% more makes up for a clock that is 10% slow."""

    def on_start(self):
        super().on_start()
        self.samples = []
        self.on_ask_timeout()

    def on_ask_timeout(self):
        self.send("server", Query(self.now))
        self.set_timer("ask", after=500)

    def on_reply(self, sender, m):
        self.samples.append((m.t1, m.t2, m.t3, self.now))

    def interval(self):
        if not self.samples:
            return None
        earliest = max(t3 + (self.now - t4) * (1 - self.drift) for t1, t2, t3, t4 in self.samples)
        latest = min(t2 + (self.now - t1) * (1 + self.drift) for t1, t2, t3, t4 in self.samples)
        return earliest, latest

# %% name="bound-the-clock-mutant-server-time" tags=["mutant"] property="is known exactly"
class BoundedClock(ntp.IntervalClient):
    """Counts the time at the server as time on the network."""

    def on_start(self):
        super().on_start()
        self.samples = []
        self.on_ask_timeout()

    def on_ask_timeout(self):
        self.send("server", Query(self.now))
        self.set_timer("ask", after=500)

    def on_reply(self, sender, m):
        self.samples.append((m.t1, m.t2, m.t3, self.now))

    def interval(self):
        if not self.samples:
            return None
        earliest = max(t3 + (self.now - t4) / (1 + self.drift) for t1, t2, t3, t4 in self.samples)
        latest = min(t3 + (self.now - t1) / (1 - self.drift) for t1, t2, t3, t4 in self.samples)
        return earliest, latest

# %% name="bound-the-clock-mutant-newest-reply" tags=["mutant"] property="was much faster"
class BoundedClock(ntp.IntervalClient):
    """Keeps only the newest sample."""

    def on_start(self):
        super().on_start()
        self.samples = []
        self.on_ask_timeout()

    def on_ask_timeout(self):
        self.send("server", Query(self.now))
        self.set_timer("ask", after=500)

    def on_reply(self, sender, m):
        self.samples = [(m.t1, m.t2, m.t3, self.now)]

    def interval(self):
        if not self.samples:
            return None
        earliest = max(t3 + (self.now - t4) / (1 + self.drift) for t1, t2, t3, t4 in self.samples)
        latest = min(t2 + (self.now - t1) / (1 - self.drift) for t1, t2, t3, t4 in self.samples)
        return earliest, latest

# %% name="bound-the-clock-mutant-fastest-reply" tags=["mutant"] property="gives the narrowest interval"
class BoundedClock(ntp.IntervalClient):
    """Keeps the sample with the shortest round-trip delay for ever."""

    def on_start(self):
        super().on_start()
        self.samples = []
        self.on_ask_timeout()

    def on_ask_timeout(self):
        self.send("server", Query(self.now))
        self.set_timer("ask", after=500)

    def on_reply(self, sender, m):
        self.samples.append((m.t1, m.t2, m.t3, self.now))
        self.samples = [min(self.samples, key=lambda t: (t[3] - t[0]) - (t[2] - t[1]))]

    def interval(self):
        if not self.samples:
            return None
        earliest = max(t3 + (self.now - t4) / (1 + self.drift) for t1, t2, t3, t4 in self.samples)
        latest = min(t2 + (self.now - t1) / (1 - self.drift) for t1, t2, t3, t4 in self.samples)
        return earliest, latest

# %% name="bound-the-clock-mutant-time-zero" tags=["mutant"] property="started at 0"
class BoundedClock(ntp.IntervalClient):
    """Ignores the reply to a query that it sent when its clock showed 0."""
    def on_start(self):
        super().on_start()
        self.samples = []
        self.on_ask_timeout()

    def on_ask_timeout(self):
        self.send("server", Query(self.now))
        self.set_timer("ask", after=500)

    def on_reply(self, sender, m):
        if m.t1:
            self.samples.append((m.t1, m.t2, m.t3, self.now))

    def interval(self):
        if not self.samples:
            return None
        earliest = max(t3 + (self.now - t4) / (1 + self.drift) for t1, t2, t3, t4 in self.samples)
        latest = min(t2 + (self.now - t1) / (1 - self.drift) for t1, t2, t3, t4 in self.samples)
        return earliest, latest

# %% name="bound-the-clock-check" tags=["check"] points=3 title="Contains the true time despite lost and late replies"
import dslab

dslab.judge_runs("bound-the-clock", BoundedClock, dslab.ntp.steps.EXACT, minutes=25)

# %% name="bound-the-clock-check-drift" tags=["check"] points=2 title="Grows with the drift bound"
import dslab

dslab.judge_runs("bound-the-clock", BoundedClock, dslab.ntp.steps.DRIFTING, minutes=25)

# %% name="bound-the-clock-check-narrow" tags=["check"] points=2 title="Is not needlessly wide"
import dslab

dslab.judge_runs("bound-the-clock", BoundedClock, dslab.ntp.steps.NARROW, minutes=25)

# %% name="bound-the-clock-hidden" tags=["hidden"] points=1 title="Does all this as the clock and network change"
import builtins
import dslab

dslab.judge_runs("bound-the-clock", BoundedClock, dslab.ntp.steps.NARROW, seeds=builtins.range(1700, 1712))

# %% [markdown] name="time-own-task" tags=["play"]
# ### Try to break your client
#
# Run the next cell once your answer is correct. The drift bound is 0.05. The lab draws your interval as a band and
# marks the true time. Queries are slower than replies again, as in the first lab, where the estimate stayed wrong.
#
# 1. Press play. Does your interval contain the true time? After a few replies, click the server and choose *Crash*. How
#    does the interval's width change?
# 2. Press *Start over*. Click the server, choose *Inspect*, and press *Skew clock…*. Set *Ahead by, ms* to -1000 and
#    press *Apply*.
# 3. Watch the band. Does your interval still contain the true time?

# %% name="time-own" tags=["play"] done=["delivered('Reply') then did('crash', 'server') then wait 2000", "did('skew', 'server', -1000)", "did('skew', 'server', -1000) then violated() then wait 1500"] fold=true targets=["*Play*; server", "*Start over*; server", ""]
Lab(ntp.bounding(BoundedClock), schedule=ntp.cases.UNEVEN_LINK, until=5_000, tab="Clocks", title="Your client",
    verbs=["crash", "restart", "skew", "drop", "delay", "duplicate"])

# %% [markdown] name="time-own-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# The slow queries that misled NTP's estimate do not mislead your client: its interval always contains the true time.
# Without replies, the interval grows by about 100 ms per second but remains correct. When the server is wrong, as in
# 2012, the interval misses the true time.
#
# </details>

# %% [markdown] name="time-summary" tags=["reflect"]
# ### In short
#
# NTP estimates a clock offset from four clock readings. If neither clock drifts or jumps, its error relative to the
# server's clock is at most half the round-trip delay. Averaging does not eliminate the error if one direction is always
# slower. Durations must be measured with a monotonic clock, because a wall clock can jump. TrueTime returns an interval
# from `earliest` to `latest`, which grows between samples. The interval contains the true time provided that the server
# is right and the client's clock stays within its drift bound and never jumps.

# %% [markdown] name="time-notes" tags=["notes"]
# ### Notes: what a client can know about the time

# %% [markdown] name="time-notes-model" tags=["notes"]
# #### System model
#
# There is one client and one time server. True time is the time shown by a perfect clock. We ignore the fact that real
# clocks advance in small ticks.
#
# - **M1.** Messages may be lost, duplicated, reordered or delayed arbitrarily, but not altered or fabricated. Processes
#   may pause or crash, and a crashed client does not recover (crash-stop).
# - **M2.** The server's clock shows the true time.
# - **M3.** The client's clock never jumps.
# - **M4.** Apart from jumps, the client's clock stays within the drift bound $\rho$, even while the client is paused.
#
# #### Definitions
#
# - The *clock offset* of a clock is the amount that must be added to its reading to match a reference clock read at the
#   same moment. The reference is either a time server's clock or true time.
# - A *monotonic clock* is never set and never goes backwards. It starts at an arbitrary value, so only the difference
#   between two of its readings is meaningful. It may still run too fast or too slowly.
# - A *drift bound* $\rho < 1$ states that a clock always runs at between $1 - \rho$ and $1 + \rho$ times the rate of
#   true time.
# - *NTP*, the Network Time Protocol, estimates a client's clock offset as $((t_2 - t_1) + (t_3 - t_4))/2$. By the
#   client's clock, a query is sent at $t_1$ and its reply arrives at $t_4$. By the server's clock, the query arrives at
#   $t_2$ and the reply is sent at $t_3$.
# - The *round-trip delay* is the total time that a query and its reply spend in the network. It is measured as the
#   client's waiting time minus the time for which the server held the query.
# - An *uncertainty interval* is a clock's answer in the form of two endpoints, `earliest` and `latest`. It is correct
#   if the true time of the call lies between them, endpoints included.
# - *TrueTime* is Google's clock service, which answers each call with an uncertainty interval. The interval is correct
#   as long as the time servers and the local clock stay within their stated bounds.

# %% [markdown] name="time-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/ntp/protocol.py", "protocols/ntp/theory.py"]
# #### Algorithm: An uncertainty interval from samples
#
# **State.** The client knows $\rho$ (`drift`) and takes all its readings from the same clock. It keeps its samples in
# memory, and the server keeps its `waiting` queries. Initially, neither has any.
#
# **Messages.** `Reply(t1, t2, t3)` answers `Query(t1)`.
#
# **The client starts, or its timer expires.**
# - **R1.** Read the clock as $t_1$, send `Query(t1)`, and restart the timer.
#
# **The server receives `Query`.**
# - **R2.** Read the clock as $t_2$, and store this reading with the query in `waiting`.
#
# **The server is ready to answer a waiting query.**
# - **R3.** Read the clock as $t_3$. Reply with this query's $t_1$ and $t_2$, along with $t_3$, and discard the query.
#
# **The client receives `Reply`.**
# - **R4.** Read the clock as $t_4$. Store a sample of four readings: $t_4$, and the $t_1$, $t_2$ and $t_3$ carried by
#   this particular reply.
#
# **A program asks for the time, and the client has a sample.**
# - **R5.** Take a fresh clock reading $c$. For each sample, compute $E = t_3 + (c - t_4)/(1 + \rho)$ and
#   $L = t_2 + (c - t_1)/(1 - \rho)$. Return the highest $E$ as `earliest` and the lowest $L$ as `latest`.
#
# **Departures.** Unlike NTP and TrueTime, we use a single server and take its clock to be exact. NTP discards duplicate
# replies and replies to all but its most recent query (RFC 5905, §8), whereas our client uses every reply (R4). Each
# sample yields correct bounds on its own (R5), so our code keeps only the best bound for each end, in `heights`.

# %% [markdown] name="time-notes-theorem" tags=["notes"]
# #### The theorems
#
# A sample's readings are taken at the true times $T_1$ to $T_4$, which the client does not know. The sample's
# round-trip delay is $\delta = (t_4 - t_1) - (t_3 - t_2)$.
#
# The idea is that no message arrives before it is sent. The true time was therefore at most $t_2$ when the query was
# sent, and at least $t_3$ when the reply arrived. To obtain $E$, the client adds to $t_3$ the shortest time that can
# have elapsed since the reply arrived. For $L$, it adds to $t_2$ the longest time that can have elapsed since the query
# was sent. Both proofs are direct.
#
# **Theorem 1.7.1 (Half the round trip).** Under M1 to M4 and R1 to R4 with $\rho = 0$, NTP's estimate differs from the
# clock offset by at most $\delta/2$.
#
# **Proof.** Steps 1 to 3 hold for any $\rho$.
#
# 1. $T_1 \le T_2 \le T_3 \le T_4$. This holds because the readings belong to one query and its reply (R1, R2, R3, R4),
#    and each message arrives unaltered after it is sent (M1).
# 2. $t_2 = T_2$ and $t_3 = T_3$, because the server's clock shows the true time (M2). Together with step 1, this gives
#    $T_1 \le t_2$ and $T_4 \ge t_3$.
# 3. Suppose that the client's clock advances by $d$ from one reading to a later one. Since the clock never jumps (M3)
#    and stays within its drift bound (M4), the true time between the readings is at least $d/(1 + \rho)$ and at most
#    $d/(1 - \rho)$.
# 4. With $\rho = 0$, step 3 implies that the clock offset is a constant $\theta$, so $T_1 = t_1 + \theta$ and
#    $T_4 = t_4 + \theta$.
# 5. By steps 2 and 4, $t_3 - t_4 \le \theta \le t_2 - t_1$. This range has width $\delta$ and NTP's estimate is its
#    midpoint, so no value in the range is more than $\delta/2$ from the estimate. ∎
#
# ![](range.svg)
#
# **Theorem 1.7.2 (Contains the true time).** Under M1 to M4 and R1 to R5, suppose that the client reads $c$ at true
# time $T$. Then `earliest` $\le T \le$ `latest`.
#
# **Proof.** Take any sample that the client uses. The client reads $c$ after $t_1$ and $t_4$ (R5), so step 3 applies.
#
# 6. By step 3, $T \ge T_4 + (c - t_4)/(1 + \rho)$. Since $T_4 \ge t_3$ (step 2), it follows that $T \ge E$.
# 7. By step 3, $T \le T_1 + (c - t_1)/(1 - \rho)$. Since $T_1 \le t_2$ (step 2), it follows that $T \le L$.
# 8. Steps 6 and 7 hold for every sample, and hence for the highest $E$ and the lowest $L$ (R5). ∎
#
# ![](interval.svg)
#
# Without a new sample, the interval widens by about $2\rho$ times the elapsed time, because `earliest` must allow for a
# fast clock and `latest` for a slow one.

# %% [markdown] name="time-problem-samples" tags=["problem"]
# **Problem 1 (5 marks).** Assume M1 to M4 and R1 to R4 with $\rho = 0$. A client has the samples (1000, 1270,
# 1280, 1070) and (2000, 2245, 2255, 2110), in ms. Give the estimate and the round-trip delay for each. Which clock
# offsets are possible given both samples? Which remain possible if every message is known to take at least 10 ms?
#
# ![](samples.svg)
#
# <details><summary>Solution and marks</summary>
#
# - The first sample gives an estimate of 240 and a round-trip delay of 60. **(1)**
# - The second gives an estimate of 195 and a round-trip delay of 100. **(1)**
# - By step 5, the first allows offsets from 210 to 270, and the second from 145 to 245. **(1)**
# - Both must hold, which leaves 210 to 245. The slower sample has helped. **(1)**
# - Now $T_1 \le t_2 - 10$ and $T_4 \ge t_3 + 10$, which leaves 220 to 235. **(1)**
#
# </details>

# %% name="time-problem-samples-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    estimates=Value("the two estimates in ms, as a list", [240, 195], "Which readings does NTP's formula subtract?",
                    [([-240, -195], "Is the offset added to the client's clock or to the server's?")]),
    delays=Value("the two round-trip delays in ms", [60, 100],
                 "How long did the two messages spend in the network?",
                 [([70, 110], "Does the time for which the server held the query count?")]),
    offsets=Value("the possible offsets, as [lowest, highest]", [210, 245], "Which range does step 5 give for each?",
                  [([210, 270], "Does the slower sample rule out any of these offsets?"),
                   ([145, 270], "Must the offset fit one of the samples, or both?")]),
    with_minimum=Value("the same if every message takes at least 10 ms", [220, 235],
                       "How do the two inequalities of step 2 change?",
                       [([200, 255], "Can knowing more make further offsets possible?"),
                        ([215, 240], "Do the 10 ms apply to the round trip or to each message?")]),
)

# %% [markdown] name="time-notes-limit" tags=["notes"]
# #### Why more samples are not enough
#
# **Proposition 1.7.1.** Let $\rho = 0$, and consider a run in which every query takes at least $x$. Then there is a
# second run with the same samples in which the clock offset is greater by $x$. Hence every estimate based on these
# samples is off by at least $x/2$ in one of the two runs.
#
# **Proof.** Shift each of the client's events $x$ later in true time, keeping its clock reading the same. This
# increases the clock offset by $x$. Leave the server's events where they are. Queries now take $x$ less and replies $x$
# more, which the model allows. Since the client cannot distinguish the two runs, it produces the same estimate in
# both. ∎
#
# For example, latencies of 80 and 20 ms with $\theta = 300$ look exactly like 50 and 50 ms with $\theta = 330$. Further
# samples with these latencies do not help, because they reveal only the sum of the two latencies, never how it is
# divided.
#
# ![](shift.svg)

# %% [markdown] name="time-notes-without" tags=["notes"]
# #### Drop an assumption
#
# In each run, the client sends a query every 500 ms. In the runs for M4 and R5, $\rho = 0.1$ and the server crashes
# after its first reply. In the others, $\rho = 0$.
#
# | without | what happens | first false line |
# |---|---|---|
# | M2 | The server's clock is set back by 400 ms. | step 2 |
# | M3 | The client's clock is set back by 400 ms while it waits for a reply. | step 3 |
# | M4 | The client's clock runs at 0.7 times the true rate. | step 3 |
# | R4 | A reply takes 600 ms, and the client combines it with the $t_1$ of a newer query. | step 1 |
# | R5 | The clock runs at 0.9 times the true rate, and the client never widens its interval. | Theorem 1.7.2 |

# %% name="time-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "M3",
    "Without M3, the client's clock is set back by 400 ms while it waits for a reply, so $t_4$ is lower than $t_1$. "
    "The drift bound is 0.",
    Line("step 1", "A sample's four readings are taken in order, in true time.", "true",
         "This step is about the true times. Setting a clock back changes a reading, but not when it is taken."),
    Line("step 2", "The server's two readings equal the true times at which it takes them.", "true",
         "Only the client's clock has jumped."),
    Line("step 3", "The difference between two client readings bounds the true time between them.", "first",
         "The clock moves by −300 ms while 100 ms pass. Switch off M3 in the lab below to see this."),
    Line("Theorem 1.7.1", "The estimate is off by at most half the round-trip delay.", "later",
         "The measured delay is even negative, but the theorem rests on a step that has already failed."),
)

# %% [markdown] name="time-without-task" tags=["notes"]
# Switch off an assumption or rule, press play, and watch the first false line turn red. Switch it back on to see a
# similar run in which every line holds.

# %% name="time-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(ntp.theory.PROOF, "R4")

# %% [markdown] name="time-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# The theorems do not say that the interval is narrow. That requires a fast, recent sample, which the network may never
# deliver.
#
# The interval is valid at the moment when $c$ is read. After a pause, the true time is still at least `earliest`, but
# it may have passed `latest`.
#
# The client cannot always detect a violated assumption. If `earliest` exceeds `latest`, some assumption has failed,
# because no true time fits between them. However, a server that is always one second behind produces samples that fit
# together perfectly.
#
# #### In real systems
#
# NTP servers form a hierarchy, with reference clocks such as GPS receivers at the top. Our model assumes an exact
# server (M2), but no real server's clock is exact. Each server therefore reports how far off it may be, and the client
# adds this amount to its own error. A client can query several servers and ignore one that disagrees with most of the
# others. Of a server's last eight samples, the client prefers the one with the shortest round-trip delay, because half
# that delay bounds the error.
#
# In 2012, Google reported that TrueTime polls its servers every 30 seconds and assumes $\rho = 0.0002$. The interval's
# half-width then typically grows from 1 to 7 ms between samples. The drift bound accounts for this growth, since 0.0002
# times 30 seconds is 6 ms.
#
# ![](width.svg)
#
# On Linux, NTP adjusts the rate of `time.monotonic`, which $\rho$ must allow for. This clock also stops while the
# computer is suspended, violating the drift bound (M4).

# %% [markdown] name="time-problem-servers" tags=["problem"]
# **Problem 2 (5 marks).** A team wants to tolerate one faulty time server. Its client keeps an interval for each of
# three servers and returns their intersection. On one call, the intervals are [10, 20], [14, 26] and [17, 40]. Show
# that the answer can be wrong even though two of the intervals are correct. Give a rule whose answer is correct
# whenever two intervals are. The faulty server must not be able to make the answer arbitrarily wide. Prove your rule
# correct and apply it.
#
# <details><summary>Solution and marks</summary>
#
# - The client returns [17, 20]. If the true time is 15, only the third interval is wrong, yet the answer misses the
#   true time. **(1)**
# - Return the median of the three `earliest` values and the median of the three `latest` values. **(1)**
# - Two of the three `earliest` values are at most the true time, and hence so is the median of all three. Similarly,
#   the median of the `latest` values is at least the true time. **(1)**
# - Each median lies between the two correct servers' values, whatever the third server reports. **(1)**
# - The rule gives [14, 26]. **(1)**
#
# Another correct answer is the smallest interval containing all times that lie in at least two intervals. Taking the
# lowest `earliest` and the highest `latest` earns at most three marks, because the faulty server then controls the
# width.
#
# </details>

# %% name="time-problem-servers-key" tags=["key"]
from itertools import permutations

from dslab.problems import Judged, Problem

def misses(time):
    if sum(low <= time <= high for low, high in [(10, 20), (14, 26), (17, 40)]) < 2:
        return "How many of the three intervals contain this time?"
    return "Does the intersection miss this time?" if 17 <= time <= 20 else None

def medians(intervals):
    return [sorted(ends)[1] for ends in zip(*intervals)]

def judge_rule(rule):
    # The times are small because a student's rule may list every millisecond in an interval.
    for correct in ([(10, 20), (14, 26)], [(5000, 5040), (5010, 5020)]):
        for faulty in [(17, 40), (15, 16), (0, 12), (-10**4, 1 - 10**4), (10**4, 10**4 + 1), (-10**4, 10**4)]:
            for intervals in map(list, permutations([*correct, faulty])):
                answer = rule(list(intervals))
                if not hasattr(answer, "__len__") or len(answer) != 2:
                    return f"For {intervals}, your rule returns {answer!r}. What are `earliest` and `latest`?"
                earliest, latest = answer
                story = f"For {intervals}, your rule returns ({earliest}, {latest})."
                for moment in sorted(end for interval in intervals for end in interval):
                    if sum(low <= moment <= high for low, high in intervals) >= 2 and not earliest <= moment <= latest:
                        return f"{story} How many servers are right if the true time is {moment}?"
                if latest - earliest > 1000:
                    return f"{story} Which server decides how wide that is?"
    return None

Problem(
    starter="""
        def combine(intervals):
            # Takes a list of three pairs (earliest, latest), and returns one such pair.
            raise NotImplementedError
    """,
    true_time=Judged("a true time that shows the team's answer to be wrong", lambda: 15, misses,
                     [(12, "How many"), (18, "intersection")]),
    rule=Judged("your rule, as the function above", lambda: medians, judge_rule, stub="combine", mistakes=[
        (lambda pairs: (max(low for low, _ in pairs), min(high for _, high in pairs)), "How many servers are right"),
        (lambda pairs: (min(low for low, _ in pairs), max(high for _, high in pairs)), "how wide"),
        (lambda pairs: sorted(pairs)[1], "How many servers are right")]),
    afterwards="Now prove your rule correct, and compare your proof with the solution.",
)

# %% [markdown] name="time-problem-backwards" tags=["problem"]
# #### More problems
#
# **Problem 3 (5 marks).** Assume M1 to M4 and R1 to R5, and that no sample is discarded. Prove that `earliest` never
# decreases from one call to the next. Then use Problem 1 to show that the interval's midpoint can decrease. Is the
# difference between two values of `earliest` a good way to measure a duration?
#
# <details><summary>Solution and marks</summary>
#
# - The reading $c$ never decreases (M3, M4), so no sample's $E$ decreases. **(1)**
# - The later call uses all the earlier samples, and an additional sample cannot lower a maximum. **(1)**
# - At $c = 2109$, only the first sample is complete. The interval is 2319 to 2379, with midpoint 2349. **(1)**
# - At $c = 2111$, both are complete. The interval is 2321 to 2356, with midpoint 2338.5. **(1)**
# - No. A better sample makes `earliest` jump forward even though almost no time has passed. **(1)**
#
# </details>

# %% [markdown] name="time-problem-sale" tags=["problem", "solution"]
# **Problem 4 (6 marks): A ticket machine.** A ticket machine queries a server whose clock shows the true time. By the
# machine's monotonic clock, the query is sent at 5,000 and the reply arrives at 5,040. All times are in ms. After the
# query arrives, the server reads 90,000 on its clock and includes this value in the reply. Each message takes at least
# 5 ms. Ignore drift until the reply arrives. From then on, the machine's clock runs at between 0.999 and 1.001 times
# the true rate, and no further replies arrive. A sale must not open before true time 190,005.
#
# (a) Define a monotonic clock.
#
# (b) Between what values does the true time lie when the reply arrives?
#
# (c) What is the lowest clock reading at which the machine may open the sale?
#
# (d) The machine saves this reading to disk and uses it after the computer restarts. What can go wrong?
#
# <details><summary>Solution and marks</summary>
#
# - (a) It is a clock that is never set, never goes backwards, and starts at an arbitrary value. **(1)**
# - (b) The reply took at least 5 ms, so the true time is at least 90,005. **(1)**
# - (b) The query took at least 5 of the 40 ms, so the true time is at most 90,035. **(1)**
# - (c) The machine must assume the earliest time and the fastest clock, so 100,000 ms of true time must pass. **(1)**
# - (c) In that time, the fastest clock advances by 100,100, so the machine may open the sale at reading
#   105,140. **(1)**
# - (d) After a restart, the clock may start from a different value, so the sale can open at the wrong time. **(1)**
#
# A correct calculation from an incorrect bound in (b) earns both rows for (c). In (d), accept opening either too early
# or too late, provided the reason is given.
#
# </details>

# %% [markdown] name="time-reading" tags=["reading"]
# ### Reading
#
# - Mills and others, RFC 5905, "Network Time Protocol Version 4" (2010), §8, §10 and §11.
# - Cristian, "Probabilistic Clock Synchronization" (1989).
# - Corbett and others, "Spanner: Google's Globally-Distributed Database" (2012), §3, on TrueTime.
# - [Microsoft's report on the jump to 2000](https://techcommunity.microsoft.com/t5/core-infrastructure-and-security/fixing-when-your-domain-traveled-back-in-time-the-great-system/ba-p/255877).
