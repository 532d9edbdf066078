# %% [markdown] name="quorum-store-title"
# # A quorum store, step by step
#
# <!-- what counts -->
#
# You will build a store that is linearizable even though it has no leader. You will write its rules, attack them,
# repair them, and make them survive restarts.
#
# Work through [part 3.2](../03-storage.ipynb#quorum), on quorums, before you start. The store is the one described in
# that part's notes, and R1 to R13 are the rules in the boxes there.
#
# When a failed check opens a lab, *Details* shows which of your lines ran, along with their variables. The
# [Debugging a protocol](debugging.ipynb) workshop explains how to get from there to the faulty line.

# %% name="quorum-store-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("quorum-store")

# %% [markdown] name="versions-why" tags=["why"]
# <a id="versions"></a><a id="A-version-for-each-write"></a>
# ## Quorum writes: a version for each write
#
# You change the delivery address for an order, and a minute later you correct a mistake in it. The shop keeps three
# replicas of the address, and at one of them your first change is delayed and arrives after the correction. If that
# replica just keeps whatever arrives last, your parcel may go to the wrong house.
#
# In this part you will give each write a version, so that every replica can tell which value is newer.

# %% name="versions-setup"
from dslab import Lab, Prediction, linearizable, show_source
from dslab.protocols import quorum
from dslab.protocols.quorum import abd

# %% [markdown] name="quorum-steps-explain" tags=["explain"]
# ### A write takes two rounds
#
# A client may send its request to any of the N replicas, which becomes the *coordinator* of that request. For a write,
# the coordinator asks all replicas for their versions (R3) and, once it has R answers, chooses a higher version (R5).
# It then sends the value with that version to all replicas (R7) and replies after receiving W acknowledgements, or
# *acks* (R9).
#
# ![](../03_storage/quorum/rounds.svg)
#
# The coordinator counts itself in both rounds. In this part's labs, N is 3, and R and W are both 2.

# %% [markdown] name="quorum-predict-task" tags=["predict"]
# ### A write that fails
#
# In the next lab, n1 has chosen a version for `x=1` and stored the value. However, its messages to n2 and n3 were lost,
# so it gave up and told c1 that the write had failed. (In the notes, R11 makes a coordinator keep trying.) Make your
# prediction and watch c2 read x.
#
# Press *Play* to continue, and watch the *Operations* tab until c3 has read x too.

# %% name="quorum-predict-unknown" tags=["predict"] done=["answered('x' where client == 'c3')"] fold=true
case = quorum.cases.UNKNOWN_WRITE
Lab(quorum.cluster(3, clients=3, tries=1), seed=case.seed, schedule=case.schedule, until=case.until, start=890,
    properties=[linearizable()], predict=Prediction(**quorum.questions.UNKNOWN_WRITE),
    tab="Operations", title="A write that failed")

# %% [markdown] name="versions-break-task" tags=["play"]
# c2 first read 0 and later 1, although nobody wrote in between. "Failed" therefore means only that the client does not
# know the outcome: the value may be overwritten, or it may appear much later. The history is still linearizable,
# because such a write is treated as one that never received a reply.
#
# ### Break it
#
# Why should a coordinator ask for versions at all? In the next lab, it ignores the answers and uses the time on its own
# clock as the version. First c1 writes `x=1` at n1, and 200 ms later c2 writes `x=2` at n2. Then c3 reads.
#
# Increase `ahead`, run the cell again, and press play. Can you make c3 read 1?

# %% name="versions-break" tags=["play"] done=["answered('x' where client == 'c3' and result == '1')"]
ahead = 100  # n1's clock is this many ms ahead of the others

Lab(abd.cluster(3, clients=3, server=quorum.variants.WallClock), until=500, title="Versions from clocks", schedule=[
    {"at": 2, "do": "skew", "node": "n1", "offset": ahead},
    {"at": 10, "do": "request", "client": "c1", "command": "x=1", "to": "n1"},
    {"at": 210, "do": "request", "client": "c2", "command": "x=2", "to": "n2"},
    {"at": 400, "do": "request", "client": "c3", "command": "x", "to": "n3"},
])

# %% [markdown] name="versions-break-answer" tags=["play"]
# <details><summary>How far ahead must the clock be?</summary>
#
# A little over 200 ms is enough to give `x=1` the higher version, so that every replica ignores `x=2`. c2 is told that
# its write has succeeded, but nobody will ever read that value.
#
# </details>
#
# That is why our versions do not use clocks. A version is a list containing a counter and the name of the coordinator
# that chose it, such as `[3, 'n1']`. Python compares such lists first by counter and then by name:
# `[3, 'n1'] < [3, 'n2'] < [4, 'n1']`.

# %% [markdown] name="quorum-write-statement" tags=["exercise"]
# ### Exercise: write to a quorum (25 minutes)
#
# Complete three methods. `Skeleton` sends all the messages and calls your methods to make the decisions.
#
# **`new_version(answers)`** runs on the coordinator after each answer in the first round (R5). Return the version for
# the write, or `None` to wait for more answers.
#
# - `answers` looks like `{"n1": [[3, "n2"], "a"], "n3": [[2, "n1"], "b"]}`. It contains a version and a value for each
#   replica that has answered.
# - The new version must be higher than that of every finished write.
# - No two writes may get the same version, even if two clients contact this coordinator at the same time. To remember a
#   number from one write to the next, you can use `self.counter`, which starts at 0.
#
# **`keep(key, version, value)`** runs on each replica when a write arrives (R8). Messages may be delayed or duplicated,
# so decide whether to store the value.
#
# - `self.held(key)` returns the `[version, value]` that this replica holds. For a new key, that is `[[0, ""], None]`.
# - To store a value, put such a list in the `self.versions` dictionary under its key.
#
# **`is_stored(acks)`** returns `True` if the write is finished (R9). `acks` lists the replicas that have acknowledged
# the write.
#
# `self.id` is this replica's name. Use `self.R` and `self.W`, because the check also tests larger stores. A write must
# not wait for more replicas than it needs.

# %% name="quorum-write-exercise" tags=["exercise"] points=6 learned="An acknowledged write is stored on enough replicas."
class Writing(quorum.steps.Skeleton):
    """A replica that stores values, and carries out the writes of its clients."""

    def new_version(self, answers):
        """Returns the version for a new write, or None to wait for more answers."""
        ### BEGIN SOLUTION
        if len(answers) < self.R:
            return None
        counters = [version[0] for version, _ in answers.values()]
        self.counter = max([self.counter, *counters]) + 1
        return [self.counter, self.id]
        ### END SOLUTION

    def keep(self, key, version, value):
        """Runs when a write arrives at this replica."""
        ### BEGIN SOLUTION
        if version > self.held(key)[0]:
            self.versions[key] = [version, value]
        ### END SOLUTION

    def is_stored(self, acks):
        """Returns True if the write is finished."""
        ### BEGIN SOLUTION
        return len(acks) >= self.W
        ### END SOLUTION

# %% [markdown] name="quorum-write-hints" tags=["hints"]
# 1. Two clients ask n1 to write at the same moment, and for both writes the highest counter in the answers is 3. A
#    third client asks n2, which gets the same answers. Write down three distinct versions, all higher than the old one.
#    What must n1 remember between its two writes?
# 2. The first round is a read, so it needs as many answers as a read does. The new counter must exceed both every
#    counter in the answers and the last one that this coordinator used. The coordinator's name distinguishes its
#    versions from those of other coordinators. A replica replaces its value only if the version as a whole is higher,
#    and a write finishes with W or more acknowledgements.

# %% name="quorum-write-mutant-own-counter" tags=["mutant"] property="Writes are newer" catalogue="S9"
class Writing(quorum.steps.Written):
    def new_version(self, answers):
        self.counter += 1
        return [self.counter, self.id]

# %% name="quorum-write-mutant-no-name" tags=["mutant"] property="One value per version" catalogue="S9"
class Writing(quorum.steps.Written):
    def new_version(self, answers):
        version = super().new_version(answers)
        return version and [version[0], "w"]

# %% name="quorum-write-mutant-forgets-its-own" tags=["mutant"] property="One value per version" catalogue="S9"
class Writing(quorum.steps.Written):
    def new_version(self, answers):
        if len(answers) >= self.R:
            return [1 + max(version[0] for version, _ in answers.values()), self.id]

# %% name="quorum-write-mutant-asks-one" tags=["mutant"] property="Writes are newer" catalogue="S6"
class Writing(quorum.steps.Written):
    def new_version(self, answers):
        self.counter = max(self.counter, *(version[0] for version, _ in answers.values())) + 1
        return [self.counter, self.id]

# %% name="quorum-write-mutant-last-wins" tags=["mutant"] property="What is acknowledged is stored" catalogue="S9"
class Writing(quorum.steps.Written):
    def keep(self, key, version, value):
        self.versions[key] = [list(version), value]

# %% name="quorum-write-mutant-one-is-enough" tags=["mutant"] property="What is acknowledged is stored" catalogue="S7"
class Writing(quorum.steps.Written):
    def is_stored(self, acks):
        return len(acks) > 0

# %% name="quorum-write-mutant-one-less" tags=["mutant"] property="What is acknowledged is stored" catalogue="S8"
class Writing(quorum.steps.Written):
    def is_stored(self, acks):
        return len(acks) >= self.W - 1

# %% name="quorum-write-mutant-everybody" tags=["mutant"] property="Requests are answered" catalogue="S7"
class Writing(quorum.steps.Written):
    def is_stored(self, acks):
        return len(acks) == len(self.peers) + 1

# %% name="quorum-write-mutant-asks-as-many-as-it-stores" tags=["mutant"] property="Writes are newer" catalogue="S6"
class Writing(quorum.steps.Written):
    def new_version(self, answers):
        return quorum.steps.Written.new_version(self, answers) if len(answers) >= self.R else self.guess(answers)

    def guess(self, answers):
        if len(answers) >= self.W:
            self.counter = 1 + max(self.counter, *(version[0] for version, _ in answers.values()))
            return [self.counter, self.id]

# %% name="quorum-write-mutant-exactly-as-many" tags=["mutant"] property="Writing.is_stored says that" catalogue="S6"
class Writing(quorum.steps.Written):
    def is_stored(self, acks):
        return len(acks) == self.W

# %% name="quorum-write-mutant-majority" tags=["mutant"] property="Writes are newer" catalogue="C33"
class Writing(quorum.steps.Written):
    def new_version(self, answers):
        if 2 * len(answers) > len(self.peers) + 1:
            self.counter = 1 + max(self.counter, *(version[0] for version, _ in answers.values()))
            return [self.counter, self.id]

# %% name="quorum-write-mutant-value-only" tags=["mutant"] property="must be [version, value]" catalogue="S9"
class Writing(quorum.steps.Written):
    def keep(self, key, version, value):
        if version > self.held(key)[0]:
            self.versions[key] = str(value)

# %% name="quorum-write-mutant-wall-clock" tags=["mutant"] property="Writes are newer" catalogue="S9"
class Writing(quorum.steps.Written):
    def new_version(self, answers):
        self.counter = max(self.counter + 1, round(self.now))
        return [self.counter, self.id]

# %% name="quorum-write-mutant-adds-first" tags=["mutant"] property="Writes are newer" catalogue="S9"
class Writing(quorum.steps.Written):
    def new_version(self, answers):
        if len(answers) >= self.R:
            heard = [version[0] for version, _ in answers.values()]
            self.counter = max(self.counter + 1, *heard)
            return [self.counter, self.id]

# %% name="quorum-write-mutant-counters-as-text" tags=["mutant"] property="Writes are newer" catalogue="S9"
class Writing(quorum.steps.Written):
    def new_version(self, answers):
        if len(answers) >= self.R:
            heard = [version[0] for version, _ in answers.values()]
            self.counter = max(self.counter, max(heard, key=str)) + 1
            return [self.counter, self.id]

# %% name="quorum-write-mutant-more-than-r" tags=["mutant"] property="Requests are answered" catalogue="S6"
class Writing(quorum.steps.Written):
    def new_version(self, answers):
        return super().new_version(answers) if len(answers) > self.R else None

# %% name="quorum-write-mutant-asks-everybody" tags=["mutant"] property="Requests are answered" catalogue="S6"
class Writing(quorum.steps.Written):
    def new_version(self, answers):
        return super().new_version(answers) if len(answers) == self.N else None

# %% name="quorum-write-mutant-all-but-one" tags=["mutant"] property="Requests are answered" catalogue="S6"
class Writing(quorum.steps.Written):
    def is_stored(self, acks):
        return len(acks) >= self.N - 1

# %% name="quorum-write-mutant-first-wins-ties" tags=["mutant"] property="What is acknowledged is stored" catalogue="S9"
class Writing(quorum.steps.Written):
    def keep(self, key, version, value):
        if version[0] > self.held(key)[0][0]:
            self.versions[key] = [list(version), value]

# %% name="quorum-write-mutant-last-wins-ties" tags=["mutant"] property="What is acknowledged is stored" catalogue="S9"
class Writing(quorum.steps.Written):
    def keep(self, key, version, value):
        if version[0] >= self.held(key)[0][0]:
            self.versions[key] = [list(version), value]

# %% name="quorum-write-mutant-same-value" tags=["mutant"] property="What is acknowledged is stored" catalogue="S9"
class Writing(quorum.steps.Written):
    def keep(self, key, version, value):
        if version > self.held(key)[0] and value != self.held(key)[1]:
            self.versions[key] = [list(version), value]

# %% name="quorum-write-mutant-no-gaps" tags=["mutant"] property="What is acknowledged is stored" catalogue="S9"
class Writing(quorum.steps.Written):
    def keep(self, key, version, value):
        if version > self.held(key)[0] and version[0] <= self.held(key)[0][0] + 1:
            self.versions[key] = [list(version), value]

# %% name="quorum-write-mutant-most-store" tags=["mutant"] property="What is acknowledged is stored" catalogue="C33"
class Writing(quorum.steps.Written):
    def is_stored(self, acks):
        return 2 * len(acks) > self.N

# %% name="quorum-write-check" tags=["check"] points=4 title="Finished writes are stored, in the right order"
import builtins
import dslab

dslab.verify("quorum-write", Writing, dslab.quorum.steps.writing, like=dslab.quorum.steps.written,
             cases=[*dslab.quorum.steps_cases.WRITE, dslab.quorum.steps_cases.BARELY_STORED,
                    *dslab.quorum.steps_cases.storms(builtins.range(1, 7))],
             minutes=25)

# %% name="quorum-write-hidden" tags=["hidden"] points=2 title="The same holds under other random faults"
import builtins
import dslab

dslab.verify("quorum-write", Writing, dslab.quorum.steps.writing, like=dslab.quorum.steps.written,
             cases=dslab.quorum.steps_cases.storms(builtins.range(501, 509)), minutes=25)

# %% [markdown] name="versions-own-task" tags=["play"]
# ### Two writes at the same time
#
# These replicas run your class. c1 writes `x=1` at n1 while c2 writes `x=2` at n2. Press play. Which value do the
# replicas keep, and why?

# %% name="versions-own" tags=["play"] done=["c1.number == 1 and c1.command == none and c2.number == 1 and c2.command == none"] fold=true targets=["*Play*"]
Lab(quorum.steps.writing(Writing, 3, clients=2), schedule=quorum.steps_cases.SAME_TIME.schedule, until=200,
    title="Your writes")

# %% [markdown] name="versions-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# Both writes get the same counter, so the name breaks the tie. All replicas keep `x=2`, because `'n2'` is higher than
# `'n1'`.
#
# Textbooks often also require W > N/2, so that any two writes have a replica in common, but your store does not need
# this rule. Because each write first asks R replicas, its version is higher than that of every finished write.
# Overlapping writes get different versions, so all replicas choose the same one.
#
# </details>

# %% [markdown] name="versions-summary" tags=["reflect"]
# ### In short
#
# A write first asks R replicas for their versions, and then stores its value with a higher version on W replicas. As
# long as R + W > N, that version is higher than that of every finished write, which clocks can't guarantee. No two
# writes share a version, so the replicas agree on which is newer even if they receive the writes in different orders.

# %% [markdown] name="versions-reading" tags=["reading"]
# ### Reading
#
# - Gifford, "Weighted Voting for Replicated Data" (1979), which introduced quorums with version numbers.
# - Lynch and Shvartsman, "Robust Emulation of Shared Memory Using Dynamic Quorum-Acknowledged Broadcasts" (1997). Your
#   `new_version` follows their rule for multiple writers.

# %% [markdown] name="goes-back-why" tags=["why"]
# <a id="goes-back"></a><a id="Two-reads-during-a-write"></a>
# ## Linearizability: two reads during a write
#
# In part 3.2, one read returned a new value and a later read returned the old one, even though R + W > N. In this part
# you will construct such a run yourself, against a store that also repairs out-of-date replicas.
#
# ![](../03_storage/quorum/running.svg)

# %% name="goes-back-setup"
from dslab import Lab, Prediction, linearizable, show_source
from dslab.protocols import quorum
from dslab.protocols.quorum import abd

# %% [markdown] name="goes-back-predict-task" tags=["predict"]
# ### A write that is still in progress
#
# A read takes the highest version among R answers (R6). Here, N=3 and R=W=2. n1 has stored `x=1`, but its messages to
# n2 and n3 are slow. c2 reads from n1 and n2, and then c3 reads from n2 and n3. Make your prediction and watch
# the two reads.
#
# Press *Play* to continue, and watch the *Operations* tab until the write has reached every replica.

# %% name="quorum-predict-half-written" tags=["predict"] done=["all(versions.x[1] == '1')"] fold=true
case = quorum.cases.HALF_WRITTEN
Lab(quorum.cluster(3, clients=3), seed=case.seed, schedule=case.schedule, until=case.until, start=233,
    properties=[linearizable()], predict=Prediction(**quorum.questions.HALF_WRITTEN),
    tab="Operations", title="R + W > N")

# %% [markdown] name="quorum-explain" tags=["explain"]
# This store uses *read repair*: the *coordinator* (the replica that the client contacted) sends the result of a read to
# each replica that answered with a lower version (R10). In the method below, `finish` replies to the client, and `late`
# repairs one replica. Why doesn't the repair prevent c3 from reading 0?

# %% name="quorum-explain-source" tags=["explain"]
show_source(quorum.Replica.found)

# %% [markdown] name="goes-back-repair-answer" tags=["explain"]
# <details><summary>Answer</summary>
#
# The method replies first, without waiting for the repair. The repair is an ordinary message, so it can be delayed or
# lost.
#
# </details>
#
# ### Get the timing right
#
# In the run above, we slowed down some links. You will achieve the same result with network partitions, and to time
# them you need to know when each message is sent.
#
# In the next lab, every message takes exactly 10 ms, and c1 starts writing `x=0` at 10 ms. Press play. During which
# interval is n1 the only replica with the new value?

# %% name="quorum-break-it-lab" tags=["play"] done=["all(versions.x[1] == '0')"] fold=true targets=["*Play*"]
Lab(quorum.cluster(3, clients=3, latency=10, disk=0).expecting(linearizable()), seed=1,
    schedule=quorum.cases.X_IS_ZERO, until=600, title="The steps of one write")

# %% [markdown] name="goes-back-times-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# n1 stores the value at 40 ms, 30 ms after the client's request, and its messages reach n2 and n3 at 50 ms.
#
# </details>

# %% [markdown] name="quorum-break-it-statement" tags=["exercise"]
# ### Exercise: make a read go back in time (20 minutes)
#
# List actions that make this store produce a history that is not linearizable. Ahead of your list, the check inserts
# the write `x=0` at 10 ms. You can use clients c1, c2 and c3, and actions such as these:
#
# ```python
# {"at": 500, "do": "request", "client": "c2", "command": "x=7", "to": "n3"}  # a write
# {"at": 600, "do": "request", "client": "c1", "command": "x", "to": "n2"}    # a read
# {"at": 700, "do": "partition", "groups": [["n3"]]}  # cuts n3 off from the other replicas
# {"at": 800, "do": "heal"}                           # ends the network partition
# ```
#
# A network partition also destroys any messages that are crossing it at that moment. Clients can still reach every
# replica unless you name them in a group.
#
# Nodes may crash, restart or pause, and you may disturb the network, timers and clocks. The check refuses actions that
# erase a disk (as rejoining does) or make a node lie, because those break even a correct store with R=W=2.
#
# Any list that works earns 7 points. To earn all 10, use at most six actions. The lab below the checks plays your
# list even if the attack does not work yet.

# %% name="quorum-break-it-exercise" tags=["exercise"] points=10 learned="Overlapping quorums are not enough to make a store linearizable."
my_actions = [
    ### BEGIN SOLUTION
    {"at": 200, "do": "request", "client": "c1", "command": "x=1", "to": "n1"},
    {"at": 232, "do": "partition", "groups": [["n1"]]},
    {"at": 234, "do": "heal"},
    {"at": 235, "do": "request", "client": "c2", "command": "x", "to": "n1"},
    {"at": 266, "do": "partition", "groups": [["n1", "c1", "c2"]]},
    {"at": 300, "do": "request", "client": "c3", "command": "x", "to": "n2"},
    ### STUB # such as {"at": 150, "do": "crash", "node": "n3"},
    ### END SOLUTION
]

# %% [markdown] name="quorum-break-it-hints" tags=["hints"]
# 1. Suppose that only n1 holds a new value, because the write's messages to the others were lost. Which replica must
#    answer for a read to return the new value, and which two for it to return the old one? In which order must these
#    two reads happen so that no single server could explain them?
# 2. Use a short network partition to destroy the write's messages just after its coordinator has stored the value. Then
#    have one read find the new value there. When that read replies, it sends a repair, which must not arrive either.
#    Start the second read at another replica once the first has ended, and allow 10 ms per message when you work out
#    the times.

# %% name="quorum-break-it-mutant-nothing-lost" tags=["mutant"] property="break no property" catalogue="S6"
my_actions = [
    {"at": 200, "do": "request", "client": "c1", "command": "x=1", "to": "n1"},
    {"at": 215, "do": "request", "client": "c2", "command": "x", "to": "n1"},
    {"at": 290, "do": "request", "client": "c3", "command": "x", "to": "n2"},
]

# %% name="quorum-break-it-mutant-old-is-allowed" tags=["mutant"] property="break no property" catalogue="S4"
my_actions = [
    {"at": 200, "do": "request", "client": "c1", "command": "x=1", "to": "n1"},
    {"at": 232, "do": "crash", "node": "n1"},
    {"at": 260, "do": "request", "client": "c3", "command": "x", "to": "n2"},
]

# %% name="quorum-break-it-mutant-lost-disks" tags=["mutant"] property="rules out erased disks" catalogue="S7"
my_actions = [
    {"at": 150, "do": "crash", "node": "n2"},
    {"at": 151, "do": "crash", "node": "n3"},
    {"at": 160, "do": "restart", "node": "n2", "disk": False},
    {"at": 161, "do": "restart", "node": "n3", "disk": False},
    {"at": 200, "do": "request", "client": "c3", "command": "x", "to": "n2"},
]

# %% name="quorum-break-it-mutant-erased-write" tags=["mutant"] property="rules out erased disks" catalogue="S7"
my_actions = [
    {"at": 200, "do": "request", "client": "c1", "command": "x=1", "to": "n1"},
    {"at": 232, "do": "partition", "groups": [["n1"]]},
    {"at": 234, "do": "heal"},
    {"at": 235, "do": "request", "client": "c2", "command": "x", "to": "n1"},
    {"at": 266, "do": "partition", "groups": [["n1", "c1", "c2"]]},
    {"at": 280, "do": "crash", "node": "n1"},
    {"at": 281, "do": "restart", "node": "n1", "disk": False},
    {"at": 290, "do": "heal"},
    {"at": 300, "do": "request", "client": "c3", "command": "x", "to": "n1"},
]

# %% name="quorum-break-it-mutant-long" tags=["mutant"] property="quorum-break-it-par" catalogue="S6"
my_actions = [
    {"at": 200, "do": "request", "client": "c1", "command": "x=1", "to": "n1"},
    {"at": 232, "do": "cut", "source": "n1", "target": "n2"},
    {"at": 232, "do": "cut", "source": "n1", "target": "n3"},
    {"at": 244, "do": "heal"},
    {"at": 245, "do": "request", "client": "c2", "command": "x", "to": "n1"},
    {"at": 276, "do": "cut", "source": "n1", "target": "n2"},
    {"at": 276, "do": "cut", "source": "n1", "target": "n3"},
    {"at": 310, "do": "request", "client": "c3", "command": "x", "to": "n2"},
]

# %% name="quorum-break-it-check" tags=["check"] points=7 title="The history is not linearizable"
import dslab

dslab.judge_schedule("quorum-break-it", my_actions,
                     dslab.quorum.cluster(3, clients=3, latency=10, disk=0).expecting(dslab.linearizable()),
                     dslab.quorum.abd.cluster(3, clients=3, latency=10, disk=0).expecting(dslab.linearizable()), seed=1,
                     minutes=20, allowed="crash-recovery",
                     given=dslab.quorum.cases.X_IS_ZERO,
                     question="which replica holds x=1 alone, who reads it there, "
                              "and who repairs it for whom after that?")

# %% name="quorum-break-it-par" tags=["check"] points=3 title="In six actions or fewer"
import dslab

dslab.judge_schedule("quorum-break-it", my_actions,
                     dslab.quorum.cluster(3, clients=3, latency=10, disk=0).expecting(dslab.linearizable()),
                     dslab.quorum.abd.cluster(3, clients=3, latency=10, disk=0).expecting(dslab.linearizable()), seed=1,
                     par=6, minutes=20, allowed="crash-recovery",
                     given=dslab.quorum.cases.X_IS_ZERO)

# %% [markdown] name="goes-back-own-task" tags=["play"]
# ### Your attack
#
# Run this cell after each change to your list, and press play. The *Operations* tab shows what the clients received,
# and a red banner appears when your attack works.

# %% name="goes-back-own" tags=["play"] done=["violated()"] fold=true
Lab(quorum.cluster(3, clients=3, latency=10, disk=0).expecting(linearizable()), seed=1,
    schedule=[*quorum.cases.X_IS_ZERO, *my_actions], until=600, start=150, tab="Operations", title="Your attack")

# %% [markdown] name="goes-back-hint" tags=["play"]
# <details><summary>A hint</summary>
#
# You have to destroy messages twice. First keep a new write from reaching n2 and n3. Then have a client read it at n1,
# which needs an answer from a second replica. What does n1 send after that read?
#
# </details>

# %% [markdown] name="goes-back-summary" tags=["reflect"]
# ### In short
#
# R + W > N ensures that a read finds every finished write, but a write that is still in progress may be on only one
# replica. One read can then return the new value and a later read the old one, which is not linearizable. Read repair
# does not prevent this, because the coordinator replies without waiting for the repair.

# %% [markdown] name="goes-back-reading" tags=["reading"]
# ### Reading
#
# - DeCandia and others, "Dynamo: Amazon's Highly Available Key-value Store" (2007), §4.5 for R and W, and §5 for read
#   repair.
# - Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects" (1990), §1.

# %% [markdown] name="write-back-why" tags=["why"]
# <a id="write-back"></a><a id="Write-back,-then-answer"></a>
# ## The ABD algorithm: write back, then answer
#
# The Cassandra database sometimes makes a client wait even though it already knows the newest value. If the replicas it
# has queried disagree, it repairs them before replying.
# [Its manual](https://cassandra.apache.org/doc/latest/operating/read_repair.html) explains why: a second quorum read
# must not return anything older than the first did, even after a failed write.
#
# In this part you will make your store linearizable by adding such a rule.

# %% name="write-back-setup"
import dslab
from dslab import Lab, Prediction, linearizable, show_source
from dslab.protocols import quorum
from dslab.protocols.quorum import abd, workshop_questions

Writing = dslab.yours_or("Writing", quorum.steps.Written)

class Reading(Writing):
    newest = quorum.steps.Read.newest  # waits for R answers, and takes the one with the highest version

# %% [markdown] name="quorum-play-task" tags=["play"]
# ### A read that finishes the write
#
# ABD replaces read repair with a *write-back*: the *coordinator* (the replica that the client contacted) replies only
# once enough replicas have stored the result of the read (R12, R13).
#
# ![](../03_storage/quorum/by-version.svg)
#
# Here is the run from the previous part, this time with write-back. Press play and watch the *Operations* tab. c3
# still gets 0. Why is that now correct?

# %% name="quorum-play-abd" tags=["play"] done=["answered('x' where client == 'c3')"] fold=true targets=["*Play*"]
case = quorum.cases.HALF_WRITTEN
Lab(abd.cluster(3, clients=3), seed=case.seed, schedule=case.schedule, until=case.until, start=233,
    properties=[linearizable()], picture="Cluster", tab="Operations", title="The reader writes back")

# %% [markdown] name="write-back-predict-task" tags=["predict"]
# <details><summary>Answer</summary>
#
# c2 is still waiting when c3 gets its reply. The two reads now overlap, so c3's read may take effect first. No client
# has seen 1 yet.
#
# </details>
#
# ### How many replicas are enough?
#
# In the notes, ABD uses majorities for R and W. Your store must work with any quorum sizes that satisfy R + W > N,
# because that overlap is all the proof needs. The next store has five replicas, and neither R nor W is 3.

# %% name="write-back-predict" tags=["predict"] fold=true
case = quorum.steps_cases.AGREED
Lab(quorum.steps.repaired(5, clients=3), schedule=case.schedule, until=700, start=238, properties=[linearizable()],
    predict=Prediction(**workshop_questions.AGREED), title="Two answers that agree")

# %% [markdown] name="write-back-break-task" tags=["play"]
# ### Break it
#
# This store also has N=5, R=2 and W=4. After all replicas have stored `x=1`, c2 reads at n1. Without write-back, the
# read would succeed even with three crashed replicas.
#
# Add as few replicas as you can to `crashed` so that c2 never gets a reply, but leave n1 running. Run the cell again
# and press play.

# %% name="write-back-break" tags=["play"] done=["count(status == 'up') == 3 and n1.status == 'up' and c2.command == 'x' then wait 250 then c2.command == 'x'"]
crashed = ["n5"]

Lab(quorum.steps.repaired(5, clients=2), until=800, start=140, title="The price of a write-back", schedule=[
    {"at": 10, "do": "request", "client": "c1", "command": "x=1", "to": "n1"},
    *[{"at": 150, "do": "crash", "node": name} for name in crashed],
    {"at": 200, "do": "request", "client": "c2", "command": "x", "to": "n1"},
])

# %% [markdown] name="write-back-break-answer" tags=["play"]
# <details><summary>How many crashes does it take?</summary>
#
# Two are enough. n1 can't know that the crashed replicas have the value, so it waits for four acknowledgements but gets
# only three. A read with write-back may need W replicas, just as a write does.
#
# </details>

# %% [markdown] name="quorum-repair-statement" tags=["exercise"]
# ### Exercise: write back before you reply (25 minutes)
#
# Complete `found` so that the store is linearizable. The coordinator calls it once a read has found its newest version
# (R6). This part's first cell derives the `Reading` class from your `Writing`, so rerun that cell if you change
# `Writing`. If your `Writing` is not correct yet, replace `Reading` below with `quorum.steps.Read`.
#
# `name` identifies the read, and the `read` dictionary describes it:
#
# | entry | meaning |
# |---|---|
# | `read["version"]`, `read["value"]` | the newest version found, and its value |
# | `read["answers"]` | a dictionary with `[version, value]` for each replica that has answered |
# | `read["asked"]` | a list of all replicas |
# | `read["acks"]` | a list of the replicas known to hold this version; it starts empty, and you may fill it in |
# | `read["repairs"]` | a list of the replicas that you write back to; optional, and used only by the lab's picture |
#
# End the read with one of two calls:
#
# - `self.finish(name)` replies to the client immediately.
# - `self.put(name)` sends the version and its value to every replica that is not in `read["acks"]` (R7). It adds
#   replicas to that list as they acknowledge, and replies once `self.is_stored(read["acks"])` is true (R9).
#
# First make the store correct by adding the write-back (R13), which is enough to pass the check. Then try skipping the
# write-back when the answers show that it is unnecessary (R12).

# %% name="quorum-repair-exercise" tags=["exercise"] points=8 learned="After one client has read a value, no later read returns an older one."
class Repairing(Reading):
    """A replica whose reads never go back to an older value."""

    def found(self, name):
        """Runs once for each read, when its newest version is known."""
        read = self.operation(name)
        ### BEGIN SOLUTION
        read["acks"] = [one for one, answer in read["answers"].items() if answer[0] == read["version"]]
        if self.is_stored(read["acks"]):
            return self.finish(name)
        read["repairs"] = [one for one in read["asked"] if one not in read["acks"]]
        self.put(name)
        ### END SOLUTION

# %% [markdown] name="quorum-repair-hints" tags=["hints"]
# 1. Take five replicas with R = 2 and W = 4. A read gets two answers with the same new version, but no other replica
#    has it yet. If the read replies now, what can the next read return? How many replicas must hold this version to
#    rule that out?
# 2. A read may reply only once its version is stored as widely as a finished write, and one of the two calls waits for
#    exactly that. To save messages, count a replica as known only if its answer matches the whole version, not just the
#    value or the counter. If these replicas are already enough for a write, no write-back is needed.

# %% name="quorum-repair-mutant-overlap-is-enough" tags=["mutant"] property="Reads never go back" catalogue="S6"
class Repairing(quorum.steps.Repaired):
    def found(self, name):
        self.finish(name)

# %% name="quorum-repair-mutant-tells-first" tags=["mutant"] property="Reads never go back" catalogue="S6"
class Repairing(quorum.steps.Repaired):
    def found(self, name):
        self.finish(name)
        self.put(name)

# %% name="quorum-repair-mutant-two-agree" tags=["mutant"] property="Reads never go back" catalogue="S6"
class Repairing(quorum.steps.Repaired):
    def found(self, name):
        read = self.operation(name)
        newest = [one for one, answer in read["answers"].items() if answer[0] == read["version"]]
        self.finish(name) if len(newest) >= self.R else self.put(name)

# %% name="quorum-repair-mutant-all-answered-hold-it" tags=["mutant"] property="Reads never go back" catalogue="S6"
class Repairing(quorum.steps.Repaired):
    def found(self, name):
        read = self.operation(name)
        read["acks"] = list(read["answers"])
        self.finish(name) if self.is_stored(read["acks"]) else self.put(name)

# %% name="quorum-repair-mutant-everybody" tags=["mutant"] property="Requests are answered" catalogue="S6"
class Repairing(quorum.steps.Repaired):
    def found(self, name):
        read = self.operation(name)
        if len({str(answer[0]) for answer in read["answers"].values()}) == 1 and len(read["answers"]) == self.N:
            self.finish(name)

# %% name="quorum-repair-mutant-same-number" tags=["mutant"] property="Reads never go back" catalogue="F8"
class Repairing(quorum.steps.Repaired):
    def found(self, name):
        read = self.operation(name)
        read["acks"] = [one for one, held in read["answers"].items() if held[0][0] == read["version"][0]]
        self.finish(name) if self.is_stored(read["acks"]) else self.put(name)

# %% name="quorum-repair-mutant-same-value" tags=["mutant"] property="Reads never go back" catalogue="S6"
class Repairing(quorum.steps.Repaired):
    def found(self, name):
        read = self.operation(name)
        read["acks"] = [one for one, held in read["answers"].items() if held[1] == read["value"]]
        self.finish(name) if self.is_stored(read["acks"]) else self.put(name)

# %% name="quorum-repair-mutant-counts-itself" tags=["mutant"] property="Reads never go back" catalogue="S6"
class Repairing(quorum.steps.Repaired):
    def found(self, name):
        self.operation(name)["acks"] = [self.id]
        self.put(name)

# %% name="quorum-repair-mutant-says-nothing" tags=["mutant"] property="Requests are answered" catalogue="S6"
class Repairing(quorum.steps.Repaired):
    def found(self, name):
        read = self.operation(name)
        read["acks"] = [one for one, held in read["answers"].items() if held[0] == read["version"]]
        if self.is_stored(read["acks"]):
            self.finish(name)

# %% name="quorum-repair-check" tags=["check"] points=5 title="The store is linearizable"
import builtins
import dslab

dslab.verify("quorum-repair", Repairing, dslab.quorum.steps.repairing, like=dslab.quorum.steps.repaired,
             cases=[*dslab.quorum.steps_cases.REPAIR, *dslab.quorum.steps_cases.storms(builtins.range(1, 7))],
             properties=[dslab.linearizable()], minutes=25)

# %% name="quorum-repair-hidden" tags=["hidden"] points=3 title="The same holds under other random faults"
import builtins
import dslab

dslab.verify("quorum-repair", Repairing, dslab.quorum.steps.repairing, like=dslab.quorum.steps.repaired,
             cases=dslab.quorum.steps_cases.storms(builtins.range(501, 509)), properties=[dslab.linearizable()],
             minutes=25)

# %% [markdown] name="write-back-own-task" tags=["play"]
# ### Your store under attack
#
# This is the run that broke the store in the previous part, now with your class. Press play and watch until both c2
# and c3 have read x. Does the "Linearizable" property hold? A red banner appears if it is violated.

# %% name="write-back-own" tags=["play"] done=["c2.number == 1 and c2.command == none and c3.number == 1 and c3.command == none"] fold=true targets=["*Play*"]
Lab(quorum.steps.repairing(Repairing, 3, clients=3), schedule=quorum.cases.HALF_WRITTEN.schedule, until=800, start=233,
    properties=[linearizable()], picture="Cluster", title="Your reads")

# %% [markdown] name="write-back-own-answer" tags=["play"]
# Your store is linearizable without a leader or an election. What can Raft do that it can't?
#
# <details><summary>Answer</summary>
#
# Raft can read and write in a single step, as in "if x is 5, set it to 6". In your store, two clients may both read 5
# and both write 6, which is a lost update. To ensure that exactly one of them succeeds, the replicas need consensus.
#
# </details>

# %% [markdown] name="write-back-summary" tags=["reflect"]
# ### In short
#
# With write-back, a read replies only once its value is stored as widely as a finished write, so no later read can
# return an older one. The store is then linearizable without a leader, but a read may have to wait for W replicas. It
# still can't read and write in a single step, because that requires consensus.

# %% [markdown] name="write-back-reading" tags=["reading"]
# ### Reading
#
# - Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems" (1995), which proves the write-back
#   correct for a store with a single writer.

# %% [markdown] name="restart-why" tags=["why"]
# <a id="restart"></a><a id="Survive-a-restart"></a>
# ## Durable state: survive a restart
#
# In December 2019, the main database of the payment company Razorpay failed. A second server took over after about two
# minutes, as planned, but the next day engineers found that five seconds of payment data were missing. A configuration
# setting had allowed the database to acknowledge writes before they were safely on disk.
#
# In this part you will decide what your replicas must keep on disk.

# %% name="restart-setup"
import dslab
from dslab import Lab, Prediction, linearizable, show_source
from dslab.protocols import quorum
from dslab.protocols.quorum import abd, workshop_questions

Writing = dslab.yours_or("Writing", quorum.steps.Written)
Reading = dslab.yours_or("Reading", quorum.steps.Read)
Repairing = dslab.yours_or("Repairing", quorum.steps.Repaired)

# %% [markdown] name="restart-break-task" tags=["play"]
# ### Break it
#
# A replica that crashes loses everything in memory, and after a restart it has only what it wrote to disk. Such data is
# called *durable*.
#
# The replicas in the next lab keep their values only in memory. After all three have stored `x=1`, the replicas in
# `restarted` crash and restart, and c2 reads at n3.
#
# 1. Press play to see that c2 still reads 1 after a single restart.
# 2. Change `restarted` so that c2 gets an empty reply (`None`), although one replica never crashes. Run the cell again
#    and press play.

# %% name="restart-break" tags=["play"] done=["answered('x' where result == '1')", "answered('x' where result == none) and not (had('crash', 'n1') and had('crash', 'n2') and had('crash', 'n3'))"] targets=["*Play*", ""]
restarted = ["n3"]

Lab(abd.cluster(3, clients=2, server=quorum.variants.Volatile), until=400, start=140, title="Only in memory", schedule=[
    {"at": 10, "do": "request", "client": "c1", "command": "x=1", "to": "n1"},
    *[{"at": 150, "do": "crash", "node": name} for name in restarted],
    *[{"at": 200, "do": "restart", "node": name} for name in restarted],
    {"at": 250, "do": "request", "client": "c2", "command": "x", "to": "n3"},
])

# %% [markdown] name="restart-predict-task" tags=["predict"]
# <details><summary>Which replicas must restart?</summary>
#
# Restart n1 and n3. The read uses n3's own answer and the first one to arrive from elsewhere, which is n1's. n2 still
# has the value, but two answers already form a quorum. R + W > N helps only if replicas remember what they have
# acknowledged.
#
# </details>
#
# ### Are the values enough?
#
# In the next lab, the replicas keep their values and versions on disk but do not remember which requests they have
# worked on.
#
# A client that gets no reply resends its request to the same replica, the request's *coordinator*. The clients' results
# appear in the *Operations* tab. Make your prediction, then press play.

# %% name="restart-predict" tags=["predict"] fold=true
case = quorum.steps_cases.ASKED_AGAIN
Lab(abd.cluster(3, clients=3, server=quorum.variants.EveryTryIsNew), schedule=case.schedule, until=600, start=240,
    properties=[linearizable()], predict=Prediction(**workshop_questions.ASKED_AGAIN),
    tab="Operations", title="A retry after a restart")

# %% [markdown] name="quorum-restart-statement" tags=["exercise"]
# A retry is safe if it gets the same version as the first attempt (R2), because replicas that have a newer version then
# keep their value (R8).
#
# ### Exercise: choose what goes on disk (15 minutes)
#
# Make sure that your store remains linearizable when replicas restart. It must also keep answering requests. A replica
# has these attributes:
#
# | attribute | meaning | initially |
# |---|---|---|
# | `versions` | the version and value of each key | `{}` |
# | `counter` | the number that `new_version` remembers | `0` |
# | `requests` | for each client, the number and version of its latest write at this coordinator | `{}` |
# | `reads`, `writes`, `latest` | records of the operations that this coordinator is working on | `{}` |
#
# - `durable` lists the attributes that are kept on disk, each with its initial value. For example,
#   `durable = {"visits": 0}` would save `self.visits` after every change.
# - `on_start` runs when the replica first starts and after every restart. The durable attributes have already been
#   loaded, so don't overwrite them. Initialize all the others.
#
# The `forget` method empties the three attributes in the last row of the table.

# %% name="quorum-restart-exercise" tags=["exercise"] points=6 learned="Your store stays linearizable when replicas restart."
class Restarting(Repairing):
    """A replica that stays correct after a restart."""

    ### BEGIN SOLUTION
    durable = {"counter": 0, "versions": {}, "requests": {}}
    ### STUB durable = {}                  # attribute -> value on an empty disk
    ### END SOLUTION

    def on_start(self):
        """Runs at every start, and sets the attributes that are not on the disk."""
        ### BEGIN SOLUTION
        self.forget()
        ### END SOLUTION

# %% [markdown] name="quorum-restart-hints" tags=["hints"]
# 1. Go through the table row by row, imagining that a restart empties only that row. Can an acknowledged write vanish,
#    or can two writes get the same version? Can a retry get a new version and overwrite a later write? For the last
#    row, ask who would resume an operation that was half finished before the crash.
# 2. Save whatever a replica needs in order to honour what it has already acknowledged or sent. That includes the data,
#    as well as the versions it has assigned and the requests it assigned them to. The records of unfinished operations
#    must start empty, or the replica will mistake a client's retry for work still in progress. Nothing in `on_start`
#    may reset what you have saved.

# %% name="quorum-restart-mutant-nothing" tags=["mutant"] property="Reads are fresh" catalogue="S7"
class Restarting(quorum.steps.Repaired):
    durable = {}

# %% name="quorum-restart-mutant-versions-only" tags=["mutant"] property="Linearizable" catalogue="S7"
class Restarting(quorum.steps.Restarted):
    durable = {"versions": {}}

    def on_start(self):
        self.requests, self.counter = {}, 0
        self.forget()

# %% name="quorum-restart-mutant-no-versions" tags=["mutant"] property="Reads are fresh" catalogue="S7"
class Restarting(quorum.steps.Restarted):
    durable = {"requests": {}, "counter": 0}

    def on_start(self):
        self.versions = {}
        self.forget()

# %% name="quorum-restart-mutant-starts-anew" tags=["mutant"] property="Reads are fresh" catalogue="S7"
class Restarting(quorum.steps.Restarted):
    def on_start(self):
        self.versions, self.requests, self.counter = {}, {}, 0
        self.forget()

# %% name="quorum-restart-mutant-no-requests" tags=["mutant"] property="Linearizable" catalogue="S4"
class Restarting(quorum.steps.Restarted):
    durable = {"versions": {}, "counter": 0}

    def on_start(self):
        self.requests = {}
        self.forget()

# %% name="quorum-restart-mutant-sets-nothing" tags=["mutant"] property="self.forget() sets reads" catalogue="S7"
class Restarting(quorum.steps.Restarted):
    def on_start(self):
        print("started")

# %% name="quorum-restart-mutant-reads-on-disk" tags=["mutant"] property="Requests are answered" catalogue="S7"
class Restarting(quorum.steps.Restarted):
    durable = {"versions": {}, "counter": 0, "requests": {}, "reads": {}}

    def on_start(self):
        self.latest, self.writes = {}, {}

# %% name="quorum-restart-check" tags=["check"] points=4 title="Stays linearizable through restarts"
import builtins
import dslab

dslab.verify("quorum-restart", Restarting, dslab.quorum.steps.restarting, like=dslab.quorum.steps.restarted,
             cases=[*dslab.quorum.steps_cases.RESTART,
                    *dslab.quorum.steps_cases.storms(builtins.range(1, 7), restarts=True)],
             properties=[dslab.linearizable()], minutes=15)

# %% name="quorum-restart-hidden" tags=["hidden"] points=2 title="The same holds under other random faults"
import builtins
import dslab

dslab.verify("quorum-restart", Restarting, dslab.quorum.steps.restarting, like=dslab.quorum.steps.restarted,
             cases=dslab.quorum.steps_cases.storms(builtins.range(501, 509), restarts=True),
             properties=[dslab.linearizable()], minutes=15)

# %% [markdown] name="restart-own-task" tags=["play"]
# ### Your finished store
#
# Three of your replicas now serve two clients. For about a second, links fail and replicas crash and restart at random.
#
# 1. Press play and watch the *Operations* tab until the faults end, after about 0.9 s.
# 2. When the faults have ended, click a replica and choose *Crash*. Then click it again and choose *Restart*. Does it
#    still hold its values?
# 3. Try to break the store, for example by clicking a message and choosing *Drop*. You can make clients wait, but the
#    "Linearizable" property should hold as long as no disk is erased.

# %% name="restart-own" tags=["play"] done=["had('heal' where at >= 920) then wait 30", "did('crash' where at > 920) then did('restart' where at > 920) then wait 20", ""] targets=["*Play*", "", ""]
storm = quorum.storms.storm(seed=17, clients=2)  # another seed gives other faults

Lab(quorum.steps.restarting(Restarting, 3, clients=storm.clients), seed=storm.seed, schedule=storm.schedule,
    until=storm.until, properties=[linearizable()], picture="Cluster", tab="Operations", title="Your store")

# %% [markdown] name="restart-own-answer" tags=["play"]
# Does `counter` have to be durable?
#
# <details><summary>Answer</summary>
#
# In the notes for part 3.2, it does (see "Lost messages and restarts"). The proof there relies on a durable `counter`
# to ensure that a coordinator never assigns the same version to two writes. In that setting, a coordinator need not be
# a replica, and its R answers may all miss a version that it chose before a crash.
#
# Because this store is a special case, the check also accepts a volatile `counter`. Each coordinator is a replica, and
# it chooses and stores a version in a single step. Its own answer is always among the R answers, so after a restart it
# finds its old counter in `versions`. If your own design fails to meet one of these conditions, it needs another way to
# keep versions unique, such as a durable `counter`.
#
# </details>
#
# The [real-processes](real-processes.ipynb) workshop runs such a store as real processes and kills one of them in the
# middle of a write. In [A whole quorum store](whole-quorum.ipynb), you write an entire store yourself, either as a
# class or in any language.

# %% [markdown] name="restart-summary" tags=["reflect"]
# ### In short
#
# Overlapping quorums help only if replicas remember what they have acknowledged, so a write must be on disk before its
# ack is sent. A coordinator must also give a retry the same version as the first attempt, even after a restart, or one
# write can take effect twice.

# %% [markdown] name="restart-reading" tags=["reading"]
# ### Reading
#
# - [Razorpay's report](https://razorpay.com/blog/day-of-rds-multi-az-failover/).
