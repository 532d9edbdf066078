# %% [markdown] name="spanner-why" tags=["why"]
# ## Spanner: commits that wait for the clock
#
# Google once kept its advertising data in MySQL, split into shards by hand. The last resharding took over two years and
# involved dozens of teams. Google therefore moved this data to Spanner, a database that supports transactions across
# data centres (Corbett and others, 2012, §5.4).
#
# In this part you will study a small model of Spanner and make its commits wait for the clock.

# %% name="spanner-setup"
from dslab import Lab, Prediction, show_without
from dslab.protocols import spanner

# %% [markdown] name="spanner-play-task" tags=["play"]
# ### The coordinator crashes again
#
# Each shard is a *Paxos group*: its replicas agree on a log by running Paxos for each entry. Our two groups are called
# eu and us. Group eu stores whether Ada's album is public, and group us stores the album's photo.
#
# ![](system.svg)
#
# Ada's client c1 writes both keys in a single transaction, using strict two-phase locking and two-phase commit. In our
# model, every lock, vote and decision is first recorded in a log. The coordinator also gives the transaction a
# timestamp, and replies only once that time has passed. The lab calls this delay *commit wait*.
#
# 1. When the lab opens, or after *Start over*, group us has voted yes, but the coordinator eu has not yet decided.
#    Click its leader eu1 and choose *Crash*. Does the transaction end?
# 2. Click eu2 and choose *Crash together with eu1*. Can eu3 become the leader?

# %% name="spanner-play" tags=["play"] done=["did('crash', 'eu1') then answered('album=private photo=party')", "eu1.status == 'crashed' and eu2.status == 'crashed' then wait 700"] fold=true targets=["eu1", "eu2"]
Lab(spanner.database(replicas=3, clients=1), schedule=spanner.questions.BOTH_KEYS, start=95, until=900,
    title="Two Paxos groups")

# %% [markdown] name="spanner-predict-task" tags=["predict"]
# A new leader resumes from the log, so two-phase commit blocks only while a group has no working majority. From now on,
# each of our groups has just one replica.
#
# ### Read without locks
#
# Each transaction is assigned a timestamp, and each write adds a version with that timestamp. A *multiversion read*, or
# *snapshot read*, picks a single timestamp and, without acquiring any locks, returns the newest version of each key up
# to that timestamp.
#
# ![](versions.svg)
#
# TrueTime (part 1.7) gives each node an uncertainty interval from `earliest` to `latest`. Here, the interval extends an
# *error bound* of 100 ms to either side of the node's own clock. A write takes its coordinator's `latest` as its
# timestamp, whereas a read takes its client's `latest`. In the next lab, servers reply immediately.
#
# ![](interval.svg)
#
# Ada (c1) makes her album private and, once she has the reply, replaces its photo with one from a party. Then her boss
# (c2) reads both keys. eu1's clock is 80 ms ahead, and us1's is 80 ms behind.

# %% name="spanner-predict" tags=["predict"] fold=true
database = spanner.database(spanner.variants.NoWait)
Lab(spanner.questions.with_timestamps(database), schedule=spanner.questions.HASTY_PARTY, start=10, until=200,
    picture="Lanes", predict=Prediction(**spanner.questions.BOSS), title="Ada's party")

# %% [markdown] name="spanner-break-task" tags=["play"]
# ### Wait until the timestamp has passed
#
# Ada needs *external consistency*: a transaction that begins after a write has ended gets a higher timestamp. To
# provide it, Spanner's coordinator holds its locks and delays its reply until `earliest` is greater than the timestamp.
# This is called *commit wait*. The next lab uses it. All clocks are now exact, but the error bound is still 100 ms. The
# boss reads at 500 ms.
#
# In the lab's *TrueTime* view, each band is a leader's interval. Each diamond is a timestamp, and stays hollow
# until its write is applied.
#
# 1. Press play. How long does Ada wait for each reply, and what does her boss see?
# 2. Press *Start over*. Click eu1 and choose *Inspect*. Press *More* and then *Skew clock…*. Set *Ahead by, ms* to 90
#    and press *Apply*.
# 3. Press *Start over* and *Inspect* eu1. Press *Skew clock…*, enter 1000, and press *Apply*. What does the boss
#    see?

# %% name="spanner-break" tags=["play"] done=["answered('album photo' where client == 'c2') and not had('skew')", "did('skew', 'eu1' where offset == 90) then answered('album photo')", "did('skew', 'eu1' where offset == 1000) then answered('album photo')"] fold=true targets=["*Play*", "*Start over*; eu1", "*Start over*; eu1"]
Lab(spanner.database(), schedule=spanner.questions.party(), start=10, until=600, beside="has", request="album photo",
    hide_properties=True, tab="TrueTime", title="Commit wait")

# %% [markdown] name="spanner-break-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# Each write takes 221 ms, and the boss finds the album private. The same is true with a skew of 90 ms. With 1000 ms,
# the album gets timestamp 1130 and the photo gets 351. The boss reads at timestamp 600, so he finds the party photo in
# a public album. No server reports an error.
#
# </details>

# %% [markdown] name="commit-wait-statement" tags=["exercise"]
# ### Exercise: choose a timestamp and wait (20 minutes)
#
# Complete the `Coordinator` class. `self.true_time()` returns an interval with `.earliest` and `.latest`, in ms. Its
# width varies from run to run.
#
# `choose_timestamp` returns the timestamp for a transaction that has acquired all its locks. The timestamp must be:
#
# - at least `latest`;
# - greater than `self.highest`, the highest timestamp that this group has used for a read or a write;
# - at least as high as every number in the list `prepared`, which may be empty. Each is the *prepare timestamp* that
#   another group sent with its yes vote. That group still answers reads at lower timestamps.
#
# `on_decided` runs once the decision is in the group's log. It runs again on a new or restarted leader, possibly much
# later. Call `self.finish(name)` once `earliest` is greater than `timestamp`. This applies the writes, releases the
# locks and sends the reply.
#
# The clock stands still while a method runs, so you must use a timer to wait. `self.set_timer("wait", after=ms)`
# schedules a call to `on_wait_timeout`, replacing any timer that was running. Several transactions can be waiting at
# once. Neither a timestamp nor a wait may exceed what is needed by more than 5 ms.
#
# The first check needs only `choose_timestamp`.

# %% name="commit-wait-exercise" tags=["exercise"] points=8 learned="A commit may be seen only when its timestamp is certain to be in the past."
class Coordinator(spanner.Shard):
    """The leader's part in a commit."""

    def on_start(self):
        super().on_start()
        ### BEGIN SOLUTION
        ### STUB pass  # create your own attributes here
        self.waiting = {}
        ### END SOLUTION

    def choose_timestamp(self, prepared):
        ### BEGIN SOLUTION
        return max([self.true_time().latest, self.highest + 1, *prepared])
        ### END SOLUTION

    def on_decided(self, name, timestamp):
        ### BEGIN SOLUTION
        self.waiting[name] = timestamp
        self.set_timer("wait", after=0)
        ### END SOLUTION

    def on_wait_timeout(self):
        ### BEGIN SOLUTION
        earliest = self.true_time().earliest
        for name, timestamp in list(self.waiting.items()):
            if earliest > timestamp:
                del self.waiting[name]
                self.finish(name)
        if self.waiting:
            self.set_timer("wait", after=min(self.waiting.values()) - earliest + 1)
        ### END SOLUTION

# %% [markdown] name="commit-wait-hints" tags=["hints"]
# 1. Suppose the interval runs from 60 to 140, `self.highest` is 150, and `prepared` is `[170]`. What is the lowest
#    timestamp that satisfies all three rules? Both ends of the interval move with the clock. How many ms pass before
#    `earliest` is greater than that timestamp, and not just equal to it?
# 2. Record each waiting transaction and its timestamp in an attribute that `on_start` creates. When the timer expires,
#    finish and remove all those whose timestamps have passed. Then set the timer for the lowest remaining timestamp. A
#    new decision must not delay an older one, and its timestamp may already have passed.

# %% name="commit-wait-mutant-own-clock" tags=["mutant"] property="may already be"
class Coordinator(spanner.Server):
    def choose_timestamp(self, prepared):
        now = self.true_time()
        return max((now.earliest + now.latest) / 2, self.highest + 1, *prepared)

# %% name="commit-wait-mutant-equal-to-highest" tags=["mutant"] property="has already used"
class Coordinator(spanner.Server):
    def choose_timestamp(self, prepared):
        return max(self.true_time().latest, self.highest, *prepared)

# %% name="commit-wait-mutant-ignores-votes" tags=["mutant"] property="below its prepare timestamp"
class Coordinator(spanner.Server):
    def choose_timestamp(self, prepared):
        return max(self.true_time().latest, self.highest + 1)

# %% name="commit-wait-mutant-no-wait" tags=["mutant"] property="may still be" catalogue="T19"
class Coordinator(spanner.Server):
    def on_decided(self, name, timestamp):
        self.finish(name)

# %% name="commit-wait-mutant-fixed-wait" tags=["mutant"] property="may still be"
class Coordinator(spanner.Server):
    def on_decided(self, name, timestamp):
        self.last, now = name, self.true_time()
        self.set_timer("wait", after=now.latest - now.earliest + 1)

    def on_wait_timeout(self):
        self.finish(self.last)

# %% name="commit-wait-mutant-until-equal" tags=["mutant"] property="may still be"
class Coordinator(spanner.Server):
    def on_decided(self, name, timestamp):
        self.last = name
        self.set_timer("wait", after=max(0, timestamp - self.true_time().earliest))

    def on_wait_timeout(self):
        self.finish(self.last)

# %% name="commit-wait-mutant-only-one" tags=["mutant"] property="Several transactions"
class Coordinator(spanner.Server):
    def on_decided(self, name, timestamp):
        self.last = name
        self.set_timer("wait", after=max(0, timestamp - self.true_time().earliest + 1))

    def on_wait_timeout(self):
        self.finish(self.last)

# %% name="commit-wait-mutant-to-be-safe" tags=["mutant"] property="surely past"
class Coordinator(spanner.Server):
    def on_decided(self, name, timestamp):
        self.set_timer("wait", after=200)

# %% name="commit-wait-mutant-in-order-of-arrival" tags=["mutant"] property="Several transactions"
class Coordinator(spanner.Server):
    def on_start(self):
        super().on_start()
        self.line = []

    def on_decided(self, name, timestamp):
        self.line.append((name, timestamp))
        self.on_wait_timeout()

    def on_wait_timeout(self):
        while self.line and self.line[0][1] < self.true_time().earliest:
            self.finish(self.line.pop(0)[0])
        if self.line:
            self.set_timer("wait", after=self.line[0][1] - self.true_time().earliest + 1)

# %% name="commit-wait-check" tags=["check"] points=2 title="Timestamps satisfy the three rules"
import dslab

dslab.judge_runs("commit-wait", Coordinator, dslab.spanner.steps.TIMESTAMPS, minutes=20)

# %% name="commit-wait-check-one" tags=["check"] points=2 title="A transaction finishes when its timestamp has passed"
import dslab

dslab.judge_runs("commit-wait", Coordinator, dslab.spanner.steps.ONE_WAITS, minutes=20)

# %% name="commit-wait-check-several" tags=["check"] points=2 title="Several transactions can wait at once"
import dslab

dslab.judge_runs("commit-wait", Coordinator, dslab.spanner.steps.SEVERAL_WAIT, minutes=20)

# %% name="commit-wait-hidden" tags=["hidden"] points=2 title="All this also holds in runs that you have not seen"
import builtins
import dslab

dslab.judge_runs("commit-wait", Coordinator, dslab.spanner.steps.ALL_RULES, seeds=builtins.range(3600, 3610))

# %% [markdown] name="spanner-again-task" tags=["play"]
# ### Ada's party again
#
# This is the run that you predicted, with the same wrong clocks and the same early read, but your class now coordinates
# the commits. Press play. What does the boss see, and which write gets the higher timestamp?

# %% name="spanner-again" tags=["play"] fold=true
database = spanner.database(Coordinator)
Lab(spanner.questions.with_timestamps(database), schedule=spanner.questions.HASTY_PARTY, start=10, until=500,
    picture="Lanes", title="Ada's party with your commits")

# %% [markdown] name="spanner-again-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# The boss finds the album public, but it still contains the old photo, because Ada is waiting for her first reply. The
# album gets timestamp 210 as before, whereas the photo now gets about 270 instead of 70. No read can therefore find the
# party photo in a public album.
#
# </details>

# %% [markdown] name="spanner-own-task" tags=["play"]
# ### Buy better clocks
#
# Both groups now run your class, and `epsilon` is the error bound. eu1's clock is 40 ms ahead, and us1's is 40 ms
# behind.
#
# 1. Set `epsilon` to the lowest bound that holds for both clocks, run the cell, and play. How long does a write take?
# 2. Set `epsilon` to 5, run the cell, and play. What goes wrong?

# %% name="spanner-own" tags=["play"] done=["eu1.highest >= 110 and eu1.highest < 115 then answered('photo=party')", "violated()"]
epsilon = 100  # ms

database = spanner.database(Coordinator, epsilon=epsilon)
Lab(spanner.questions.with_timestamps(database), schedule=spanner.questions.TWO_CLOCKS, until=600,
    picture="Lanes", title="Your coordinator")

# %% [markdown] name="spanner-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# With 40, a write takes about 100 ms: twice the error bound, plus 20 ms for messages. With 5, it is faster, but
# external consistency is violated. Google uses GPS and atomic clocks to keep the error bound small.
#
# </details>

# %% [markdown] name="spanner-summary" tags=["reflect"]
# ### In short
#
# Spanner runs two-phase commit and strict two-phase locking on top of Paxos groups. As long as each group has a working
# majority, crashes only delay a transaction. TrueTime places the true time between `earliest` and `latest`. The
# coordinator's timestamp is at least as high as `latest` and every prepare timestamp, and higher than its group's
# earlier ones. With commit wait, the coordinator replies and releases the locks only once `earliest` has passed that
# timestamp, which takes about twice the clocks' error bound.
#
# If every clock stays within that bound, we get external consistency: a transaction that begins after a write has ended
# gets a higher timestamp. Multiversion reads need no locks.

# %% [markdown] name="spanner-notes" tags=["notes"]
# ### Notes: why commit wait orders transactions

# %% [markdown] name="spanner-notes-model" tags=["notes"]
# #### System model
#
# Keys are divided among Paxos groups. Each key starts with a single version at timestamp 0, and no timestamp is
# negative.
#
# A transaction has a unique name and is either a write or a read of some keys. It begins when its client starts it and
# ends when the client receives the result. One of a write's groups is its coordinator, and the others are its
# participants. A write has a single commit timestamp, and commits when the coordinator logs that timestamp. We write
# $h$ for the highest timestamp in a group's log.
#
# - **M1.** Whenever a server or client queries TrueTime, the true time is at least `earliest` and at most `latest`.
# - **M2.** Each group has one log, from which no chosen record is lost.
# - **M3.** Messages may be lost, delayed, duplicated or reordered, but not altered or fabricated. Servers may crash and
#   restart, but follow the rules.
#
# #### Definitions
#
# - A *Paxos group* is a set of replicas that store one shard and use Paxos to agree on a log of its changes.
# - A clock stays within an *error bound* if it is never ahead of or behind the true time by more than that amount.
# - The *commit timestamp* of a transaction is the timestamp of every version that it writes.
# - A *prepare timestamp* accompanies a participant's yes vote and is a lower bound on the transaction's commit
#   timestamp.
# - A *multiversion read*, or *snapshot read*, has a single timestamp and acquires no locks. For each key, it returns
#   the version with the highest timestamp that does not exceed its own.
# - *Multiversion concurrency control* (*MVCC*) retains old versions so that reads need no locks.
# - *External consistency* means that timestamps respect real time: if a transaction begins after a writing transaction
#   has ended, it has the higher timestamp.
# - *Strict serializability* means that transactions appear to run one at a time, in an order that respects real time.
# - In *commit wait*, a coordinator does not let anyone see a commit until its timestamp is certain to be in the past.

# %% [markdown] name="spanner-notes-worked" tags=["notes"]
# #### A worked write
#
# Suppose a write changes keys in two groups, and the error bound is 10 ms. The participant has already answered a read
# of its key at timestamp 120 and logged that timestamp, so its $h$ is 120. It prepares the write at 121, because a new
# version at or below 120 could retroactively invalidate that answer.
#
# The coordinator's own $h$ is only 90, but since both groups will use the commit timestamp, it must choose at
# least 121. Its clock shows 115, so `latest` is 125. It chooses 125, which ensures that the timestamp is no earlier
# than the beginning of the write. It then waits until `earliest` exceeds 125, that is, until its clock has passed 135.
# Without this wait, a transaction that begins after the reply could get a lower timestamp from a clock that is behind.
#
# Meanwhile, a read of the same key at timestamp 130 reaches the participant, which knows only that the commit timestamp
# is at least 121. Because the participant cannot tell whether the read must return the new version, the read waits
# until the write is applied.

# %% [markdown] name="spanner-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/spanner/protocol.py", "protocols/spanner/clients.py"]
# #### Algorithm: Transactions with commit wait
#
# **State.** A group's log is durable. From it, each replica computes `highest` ($h$, initially 0), each key's
# `versions`, and the `ledger`, which holds each write's last record. The leader acts for its group, and relies only on
# a chosen prefix of the log, because other records may still be lost. It computes each record from all the earlier ones
# and continues once that record is chosen.
#
# **Messages.** Each message names its transaction and is sent to all replicas of a group. The reply to `Write` is
# `Committed(s)`, and the reply to `Read(key, t)` is `Value`. Groups exchange `PrepareWrites`, `Prepared(p)` and
# `Commit(s)`.
#
# **A client begins a transaction.**
# - **R1.** Send a `Write` to its coordinator, which is the first of its groups in a single fixed order. For a read, set
#   $t$ to `latest` and send `Read` to each key's group. Resend the same messages until all have been answered.
#
# **`Write` or `PrepareWrites` arrives for a write that is not in the `ledger`.**
# - **R2.** Wait until none of its keys in this group is locked. Its first record locks them all until the write is
#   applied here.
# - **R3.** As the coordinator, log "locked", without a timestamp. Send `PrepareWrites` to the participant, if there is
#   one.
# - **R4.** As a participant, log "prepared" with $p = h + 1$ and send `Prepared(p)` to the coordinator.
#
# **A write's last record is "locked", and every participant has sent `Prepared`.**
# - **R5.** Set $s$ to the maximum of $h + 1$ and all prepare timestamps.
# - **R6.** Query TrueTime and raise $s$ to `latest` if that is higher. Log "decided" with $s$.
#
# **A write's last record is "decided".**
# - **R7.** Wait until `earliest` is greater than $s$, then log "applied" with $s$. Send `Committed(s)` to the client
#   and `Commit(s)` to the participant.
#
# **`Commit(s)` arrives.**
# - **R8.** If the write's last record is "prepared", log "applied" with $s$.
#
# **`Read(key, t)` arrives.**
# - **R9.** If $h < t$, log "read" with $t$.
# - **R10.** Wait until $h \ge t$ and no unapplied write of the key has a timestamp at or below $t$ here. Reply with the
#   version that has the highest timestamp up to $t$.
#
# **A replica learns the next chosen record.**
# - **R11.** Raise $h$ to the record's timestamp if that is higher. Enter a write's record in the `ledger`. For
#   "applied", add a version with timestamp $s$ to each of the write's keys in this group.
#
# **A message may have been lost.**
# - **R12.** Periodically resend the message for each write that is still "locked" or "prepared". If `Write` or
#   `Prepared` arrives for an applied write, resend the messages of R7. A new leader resumes from each write's last
#   record.
#
# **Departures.** In Spanner (§4.2.1), the client sends the writes to all groups, and `latest` is read when they arrive.
# Our model has two groups and no aborts, and it logs locks and reads.

# %% [markdown] name="spanner-problem-numbers" tags=["problem"]
# **Problem 1 (5 marks).** Timestamps are whole milliseconds, and the error bound is 4 ms. A coordinator asks TrueTime
# for `latest` only once a write has all its locks and votes. At that point its clock, which neither drifts nor jumps,
# shows 1000, its $h$ is 1005, and the only prepare timestamp is 1009. What is the lowest possible commit timestamp, and
# when does the commit wait end? At most how many writes of one key can the coordinator commit per second? Finally, read
# §3 of the paper. Why does Spanner's error bound vary between 1 and 7 ms?
#
# <details><summary>Solution and marks</summary>
#
# - The timestamp must be at least 1004, greater than 1005, and at least 1009, so it is 1009. **(1)**
# - The wait ends when `earliest` exceeds 1009, that is, when the clock has passed 1013. **(1)**
# - Each write holds the key's lock for more than 8 ms, which allows at most 125 writes per second. The answer 111 is
#   also correct, since integer timestamps are then at least 9 ms apart. **(1)**
# - A machine polls the time servers every 30 seconds, and its drift bound allows 0.2 ms for each second since the last
#   poll. This contributes 0 to 6 ms. **(1)**
# - The communication delay to the time servers adds about 1 ms. **(1)**
#
# </details>

# %% name="spanner-problem-numbers-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    timestamp=Value("the lowest commit timestamp", 1009, "Which three lower bounds do R5 and R6 impose?",
                    [(1004, "What does R5 require besides `latest`?"), (1006, "What has the participant sent?"),
                     (1010, "Must the commit timestamp exceed a prepare timestamp, or only reach it?")]),
    wait_ends=Value("the reading that the clock must pass", 1013, "How far is `earliest` behind the clock?",
                    [(1009, "Does R7 compare the timestamp with the clock itself?"),
                     (1017, "Is `earliest` one or two error bounds behind the clock?")], also=[1014]),
    writes=Value("the limit on writes of one key per second, as a whole number", 125,
                 "If the timestamp is `latest`, for how long does a write hold its lock?",
                 [(250, "How far apart are `latest` and `earliest`?"),
                  (77, "Must every write wait as long as this one?"),
                  (76, "Must every write wait as long as this one?")], also=[111, 124]),
    afterwards="Now answer the question on the paper, and compare your reasons with the solution.",
)

# %% [markdown] name="spanner-notes-theorem" tags=["notes"]
# #### The theorems
#
# ![](commit.svg)
#
# **Theorem 3.6.1 (External consistency).** Under M1 to M3, a transaction that begins after a write has ended has a
# higher timestamp than that write.
#
# The idea is that a write's timestamp lies between its beginning and its end in true time, so no two clocks ever need
# to be compared.
#
# **Proof.** We chain three inequalities.
#
# 1. A transaction's timestamp is at least the value of `latest` at some moment after the transaction began (R1, R6).
#    Since `latest` is never behind the true time (M1), the timestamp is at least the true time at which the transaction
#    began.
# 2. Before a write ends, a server has seen `earliest` exceed the write's timestamp (R7, R12). Since `earliest` is never
#    ahead of the true time (M1), the write ends at a true time later than its timestamp.
# 3. The first transaction's timestamp is earlier than its end (step 2). That end is no later than the second
#    transaction's beginning, which in turn is no later than the second timestamp (step 1). ∎
#
# ![](wait.svg)
#
# **Theorem 3.6.2 (Complete snapshots).** Under M2 and M3, the versions of a key have distinct timestamps. Among all
# writes of the key that ever commit, a read at $t$ returns the one with the highest commit timestamp up to $t$. If
# there is none, it returns the first version.
#
# The theorem's name is our own. The idea is that a group waits for the writes to which it has already assigned a
# timestamp, and all other writes will get timestamps above $t$.
#
# **Proof.** We follow the log of the key's group.
#
# 4. Only R11 changes $h$ and the versions, so $h$ never decreases along the log, and nothing is forgotten (M2).
# 5. Consider the first timestamp that the group logs for a write. The group chooses at least $h + 1$, so this timestamp
#    exceeds both 0 and all earlier ones in the log. The commit timestamp is at least as high, because the coordinator
#    takes a maximum (R4, R5, R6).
# 6. Two writes of the key need the same lock, so one is applied before the other gets its first timestamp here (R2). By
#    then, $h$ has reached the earlier write's commit timestamp (R11). The later write's commit timestamp is therefore
#    higher (steps 4 and 5).
# 7. Suppose that the group answers the read from some prefix of its log, in which $h \ge t$ (R10). A write that has no
#    timestamp in this prefix can only commit above $t$ (steps 4 and 5).
# 8. Hence any write of the key that commits at or below $t$ has a timestamp in this prefix. That timestamp is at most
#    the commit timestamp (step 5), and thus at most $t$. Since the read waits while such a write is unapplied (R10),
#    all these writes are applied in this prefix.
# 9. Conversely, each added version comes from a committed write and carries its commit timestamp (R7, R8, R11). The
#    versions up to $t$ are therefore exactly these writes and the first version. The read returns the highest of them
#    (R10), which is the first version only if no such write exists (step 5). ∎
#
# ![](log.svg)
#
# Together, the theorems protect Ada, who first makes her album private and then replaces its photo. Her second write
# has the higher timestamp, because it began after the first had ended. If a read of both keys returns her second write,
# the read's timestamp is higher than that of her first write. The read therefore also returns her first write, or a
# newer version of that key.

# %% [markdown] name="spanner-notes-without" tags=["notes"]
# #### Drop an assumption
#
# The error bound is 100 ms. eu1 stores the album, and us1 stores the photo.
#
# | without | what happens | first false line |
# |---|---|---|
# | M1 | eu1's clock is 1000 ms ahead. A write ends long before its timestamp. | step 2 |
# | M2 | eu1 restarts with an empty log, and the album is public again. | step 4 |
# | R2 | Without locks, two writes of the photo get the same timestamp. | step 6 |
# | R5 | eu1 ignores the prepare timestamp and commits below a read that us1 has answered. | step 5 |
# | R6 | Servers use their own clocks instead of `latest`, and us1's is behind. | step 1 |
# | R7 | eu1 replies immediately, while its timestamp is still in the future. | step 2 |
# | R10 | A read does not wait for a write that is in commit wait, and misses it. | Theorem 3.6.2 |

# %% name="spanner-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "M1",
    "The error bound is 100 ms, but without M1, eu1's clock is 1000 ms ahead. Ada writes the album at eu1 and, once "
    "she has the reply, writes the photo at us1. All other clocks are exact.",
    Line("step 1", "A timestamp is at least the true time at which its transaction began.", "unjustified",
         "A clock that is ahead only makes the timestamp higher. This step would fail if a clock were far behind."),
    Line("step 2", "A write ends at a true time later than its timestamp.", "first",
         "eu1's `earliest` is ahead of the true time, so its wait ends too soon. Switch off M1 in the lab below to see "
         "this."),
    Line("Theorem 3.6.1", "A transaction that begins after a write has ended has a higher timestamp.", "later",
         "The photo does get the lower timestamp, but a step has already failed before that write begins."),
)

# %% [markdown] name="spanner-without-task" tags=["notes"]
# The next lab checks lines of the proof after every event. Switch off an assumption or rule, press play, and watch the
# first false line turn red. Then switch it back on to see a similar run in which every line holds.

# %% name="spanner-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(spanner.theory.PROOF, "R5")

# %% [markdown] name="spanner-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# The theorems do not say that a transaction ever ends. For that, each of its groups needs a stable leader and a
# reachable majority, so that records can be chosen. Although a read acquires no locks, it may still have to wait for a
# write (R10).
#
# The paper equates external consistency with linearizability (§1), which for transactions is strict serializability.
# Theorem 3.6.1 is weaker: it orders a write only before the transactions that begin after the write has ended. Because
# a read has no commit wait, it may end while its timestamp is still in the future, and a later write in another group
# may then get a lower timestamp.
#
# Nothing in the protocol checks that the clocks stay within their error bound (M1). If a clock violates the bound,
# clients may get wrong results without warning.
#
# #### In real systems
#
# In Spanner, writing transactions may also read, under read locks, and some are aborted to avoid deadlocks (§4.2.1).
#
# Our leaders log one record at a time and use a timestamp only once its record is chosen, so a new leader finds every
# used timestamp in the log. Spanner's leaders instead hold a *lease*, the right to be leader for a limited period, and
# assign timestamps only within that period (§4.1.1, §4.1.2). Since leases do not overlap, a new leader's timestamps are
# higher than the old leader's. Any replica that is up to date may answer a read. The highest timestamp at which a
# replica can answer without waiting is called its safe time (§4.1.3).
#
# Our error bound is fixed, whereas the real one grows, typically from 1 to 7 ms, because a clock may drift until it is
# next synchronized (§3). Commit wait usually overlaps with Paxos communication, since the coordinator can wait while
# those messages are in transit (§4.2.1).

# %% [markdown] name="spanner-problem-cheap-clocks" tags=["problem"]
# **Problem 2 (5 marks).** A team runs our model on machines whose clocks are usually within 5 ms of the true time. A
# few times a year, one of them is off by up to 250 ms. Judge 5 ms and 250 ms as choices of error bound. Which theorem
# survives a clock that violates the bound? Read §4.1.1 and §4.1.2 of the paper, and explain why this is less certain
# for the real Spanner.
#
# <details><summary>Solution and marks</summary>
#
# - With 250 ms, M1 holds, but each write keeps its locks for over 500 ms, which limits a key to at most two writes per
#   second. **(1)**
# - With 5 ms, writes are fast, but M1 is sometimes violated. A read can then miss a write that has ended, and no error
#   is reported. **(1)**
# - Theorem 3.6.2 survives, because its proof does not rely on clocks. A read still sees all of a transaction or none of
#   it. **(1)**
# - Spanner uses non-overlapping leases to keep a group's timestamps increasing across leaders. **(1)**
# - These leases are measured with TrueTime, so a clock that violates the bound also threatens the counterpart of
#   step 5. **(1)**
#
# </details>

# %% name="spanner-problem-cheap-clocks-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    writes=Value("with 250 ms, the limit on writes of one key per second", 2, "For how long is the key locked?",
                 [(4, "How many error bounds does a commit wait last?")], within=0.01),
    risk=Choice("with 5 ms, what a reader risks", "a stale result",
                {"an error message": "Which rule checks the clocks?",
                 "half of a write": "Can two versions written by one transaction have different timestamps?"}),
    survives=Choice("the theorem that survives", "3.6.2",
                    {"3.6.1": "Which assumption do steps 1 and 2 cite?",
                     "both": "Which steps cite M1?", "neither": "Does each of the two proofs cite M1?"}),
    real=Choice("what also needs clocks in Spanner", "leader leases",
                {"write locks": "Does a lock expire, or is it released?",
                 "Paxos quorums": "Does the overlap of two majorities depend on time?"}),
)

# %% [markdown] name="spanner-problem-two-reads" tags=["problem"]
# #### More problems
#
# **Problem 3 (5 marks).** Assume M1 to M3 and all the rules. A read returns a version written with timestamp $s$, and
# after it has ended, another read of that key begins. Prove that the second read returns this version or a newer one.
# Now suppose that the coordinator applies a write immediately and delays only its reply. Does Theorem 3.6.1 still hold?
# Does the statement you just proved?
#
# <details><summary>Solution and marks</summary>
#
# - The version was applied only after a server had seen `earliest` exceed $s$ (R7), so the true time had passed $s$
#   before the first read ended (M1). **(1)**
# - The second read's timestamp is at least the true time at which it began (step 1), and hence greater than
#   $s$. **(1)**
# - By Theorem 3.6.2, it returns this version or one with a higher timestamp. **(1)**
# - Theorem 3.6.1 still holds, because step 2 needs only the delayed reply. **(1)**
# - The statement fails. A client whose clock is ahead reads the new version early, and then one whose clock is behind
#   reads below $s$ and gets the old version. **(1)**
#
# </details>

# %% [markdown] name="spanner-problem-own-clock" tags=["problem", "solution"]
# **Problem 4 (5 marks): Timestamps in a database.** Every clock in a database is within $e$ of the true time. A server
# uses its own clock reading as the timestamp $s$ of each write, and replies as soon as its clock exceeds $s + w$.
#
# (a) Define external consistency.
#
# (b) Prove that $w = 2e$ guarantees external consistency for writes.
#
# (c) Let $e = 10$ ms and $w = 10$ ms, and suppose that each message takes 1 ms. Give a run that violates external
# consistency.
#
# <details><summary>Solution and marks</summary>
#
# - (a) A transaction that begins after a write has ended must get a higher timestamp than that write. **(1)**
# - (b) When the server replies, its clock exceeds $s + 2e$, so the true time exceeds $s + e$. **(1)**
# - (b) From then on, every clock exceeds $s$, and so does the timestamp of any write that begins later. **(1)**
# - (c) Suppose one server is 10 ms ahead. At true time 100, it chooses 110, and it replies just after true
#   time 110. **(1)**
# - (c) Just after 112, the client's next write reaches a server that is 10 ms behind. Its timestamp is about 102, which
#   is less than 110. **(1)**
#
# Any other run earns both rows of (c) if its clocks stay within $e$ and the later write does not get a higher
# timestamp.
#
# </details>

# %% [markdown] name="spanner-reading" tags=["reading"]
# ### Reading
#
# - Corbett and others, "Spanner: Google's Globally-Distributed Database" (OSDI 2012). Read §3, §4.1 and §4.2.1, and
#   find your three rules for the timestamp.
# - The [paxos-in-depth](workshops/paxos-in-depth.ipynb) workshop has more on Paxos.
