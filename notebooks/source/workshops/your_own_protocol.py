# %% [markdown] name="own-title"
# # Your own protocol
#
# In most other notebooks, the protocols come with the course, but here all the server code is on the page. You will
# watch the protocol in a lab, find its bug in two ways, repair it, and then run it as real processes. We estimate that
# this takes half an hour. The same steps work for a protocol of your own, so read this guide before you start a design
# project.
#
# You need to be familiar with Python classes, and to have read [part 1.2](../01-introduction.ipynb#lost-requests).
# For more practice afterwards, try the [bug hunts](bug-hunts.ipynb).
#
# The cells that start real processes require Linux or macOS. On Windows, run the course in WSL, the Windows Subsystem
# for Linux.

# %% name="own-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("your-own-protocol")

# %% [markdown] name="cache-why" tags=["why"]
# <a id="cache"></a>
# ## A cache in front of a store
#
# In 2013, Facebook's engineers described their *caches*, servers that keep copies of database values in memory.
# Although a write deleted the copy, a cache could still end up holding an old value. You will study a small cache with
# this kind of problem.

# %% [markdown] name="cache-protocol-task" tags=["explain"]
# ### 1. Write the messages and the servers
#
# A store holds a single value, x. The cache answers reads, fetching x if it has no copy. Before the store confirms a
# write, it makes the cache delete its copy.
#
# A server is a subclass of `Node`. When a `Fetch` arrives, the server's `on_fetch` method runs. A crash erases all
# attributes except those listed in `durable`.
#
# dslab supplies the clients, which number their requests and try the next server after 300 ms without a reply.
#
# We assume that messages can be lost, duplicated and reordered. Servers can crash and restart, but their disks survive.
# Clients never crash.

# %% name="cache-setup"
from random import Random  # noqa: F401  (for cells of your own)

import questions.your_own_protocol as dslab_questions  # only the prediction and the exercise's check
from dslab import ClientReply, HistoryChart, Lab, Node, Prediction, System, at, message, start, yours_or
from dslab import check_history, every_request_is_answered, explore, find_failure, linearizable, show_counterexample
from dslab import Case, check_trace, minimise, random_schedule, simulate  # noqa: F401  (for cells of your own)


@message
class Fetch:
    """{source} asks for the value."""  # describes the message in a lab
    client: str  # each message names the request that it serves
    number: int

@message
class Fill:
    """{source} sends x={value}, which is version {version}."""
    value: str
    version: int
    client: str
    number: int

@message
class Invalidate:
    """{source} has version {version}, and tells {target} to delete its copy."""
    version: int
    client: str
    number: int

@message
class Invalidated:
    """{source} has heard of version {version}."""
    version: int
    client: str
    number: int


class Store(Node):
    durable = {"value": "0", "version": 0, "last": {}}  # what a new disk holds
    shows = ("value", "version", "confirmed")  # what labs and properties see; without this line, they see everything

    def on_start(self):  # also runs after each restart, so set no durable attribute here
        self.confirmed = 0

    def on_client_request(self, sender, m):  # m.command is "x" for a read, or a write such as "x=1"
        if m.command == "x":
            self.send(sender, ClientReply(m.number, ok=False, leader="cache"))  # the client then asks the cache
            return
        if m.number > self.last.get(sender, 0):  # a retry must not write a second time
            self.last[sender] = m.number
            self.value = m.command.removeprefix("x=")
            self.version += 1
        self.send("cache", Invalidate(self.version, sender, m.number))

    def on_invalidated(self, sender, m: Invalidated):
        self.confirmed = max(self.confirmed, m.version)
        self.send(m.client, ClientReply(m.number, ok=True, result="done"))

    def on_fetch(self, sender, m: Fetch):
        self.send(sender, Fill(self.value, self.version, m.client, m.number))


class Cache(Node):
    def on_start(self):
        self.copy = None

    def on_client_request(self, sender, m):
        if m.command != "x":
            self.send(sender, ClientReply(m.number, ok=False, leader="store"))
        elif self.copy is None:
            self.send("store", Fetch(sender, m.number))
        else:
            self.send(sender, ClientReply(m.number, ok=True, result=self.copy))

    def on_fill(self, sender, m: Fill):
        self.copy = m.value
        self.send(m.client, ClientReply(m.number, ok=True, result=m.value))

    def on_invalidate(self, sender, m: Invalidate):
        self.copy = None
        self.send(sender, Invalidated(m.version, m.client, m.number))


dslab_servers = Store, Cache  # for the exercise's check

# %% [markdown] name="cache-properties-task" tags=["explain"]
# ### 2. Say what must hold
#
# A *safety* property says that something bad never happens, so it must hold after every event. You write it as a
# function that sees all servers and either returns `None` or says what is wrong.
#
# Our second property concerns the *history*: what clients asked, what they were told, and when. A history is
# *linearizable* if each operation appears to take effect at a single moment between its request and its reply.
#
# A cache that never answers would satisfy both properties, so we add a *goal*: every request is answered. A goal in the
# `after_faults` list must hold in every run, once the faults have ended and the servers have had time to recover.
# `System` also takes an `eventually` list, which is much weaker: its goals need only hold at one moment in one run.

# %% name="cache-properties" tags=["explain"]
def no_stale_copy(world):
    """When the last write is confirmed, the cache has its value or no copy."""
    store, cache = world.nodes["store"], world.nodes["cache"]
    if store.confirmed == store.version and cache.copy not in (None, store.value):
        return f"the cache has x={cache.copy}, but the store has confirmed x={store.value}"


def system_with(cache):
    return System({"store": Store, "cache": cache}, clients=2, name=cache.__name__, tolerates=0,
                  always=[no_stale_copy, linearizable(initial="0")], after_faults=[every_request_is_answered])


READ = {"client": "c2", "to": "cache", "command": "x"}

def write(value):
    return {"client": "c1", "to": "store", "command": f"x={value}"}

# %% [markdown] name="cache-predict-task" tags=["predict"]
# ### 3. Watch it in a lab
#
# A *schedule* lists requests and faults, with their times in ms. Make your prediction, then press play. Do both safety
# properties hold?

# %% name="cache-predict" tags=["predict"]
schedule = [at(10, "request", **READ), at(150, "crash", node="cache"), at(200, "request", **write(1)),
            at(600, "restart", node="cache"), at(950, "request", **READ)]
Lab(system_with(Cache), schedule=schedule, until=1_100, predict=Prediction(**dslab_questions.CACHE_DOWN),
    title="The cache is down")

# %% [markdown] name="cache-search-task" tags=["play"]
# ### 4. Search every order of events
#
# Both properties hold, but that was only one run. `explore` ignores time and tries every order of events within the
# *bounds* you give it. Its lab opens just before a property is violated. Press play and follow the arrows. Which
# message has overtaken another?

# %% name="cache-search" tags=["play"] done=["violated()"] targets=["*Play*"]
found = explore(system_with(Cache), requests=[write(1), READ])
show_counterexample(found)

# %% [markdown] name="cache-random-task" tags=["play"]
# <details><summary>Answer</summary>
#
# `Invalidate` has overtaken `Fill`. The cache has nothing to delete yet, and it then stores the old value.
#
# </details>
#
# ### 5. Try random faults
#
# As the bounds widen, a search soon becomes too slow, whereas random runs can be much longer. A number called the
# *seed* determines all random choices, so you can reproduce a failure.
#
# `find_failure` generates such runs, using the `kinds` of action you allow and requests from your `workload`. It takes
# the first failing run and keeps removing actions as long as the property is still violated. Its lab opens at the
# failure. The printed steps list only the requests and faults, but the lab also shows the messages. Is this the bug you
# have already seen?

# %% name="cache-random" tags=["play"]
def random_runs(system):
    return find_failure(system, runs=100, until=1_000, kinds=["request", "reboot", "loss", "duplicate", "slow"],
                        workload=[write("{n}"), READ])  # {n} becomes the number of the request


random_runs(system_with(Cache))

# %% [markdown] name="cache-random-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# Yes. Once again, a `Fill` with an old value reaches the cache after the `Invalidate` for a newer write. The bug can
# occur without any fault, but a delayed or duplicated `Fill` is much more easily overtaken.
#
# </details>

# %% [markdown] name="repair-cache-statement" tags=["exercise"]
# ### Exercise: repair the cache (10 minutes)
#
# Change the class below and delete the line with `raise`. Leave the store and the messages as they are.
#
# - Both safety properties must hold under our assumptions.
# - Once the faults have ended, every request must get a reply.
# - The cache must still keep a current value in `self.copy` and answer reads from it.
#
# <details><summary>Hint</summary>
#
# Both messages carry a version. Which single number must the cache remember, even after a crash? If you reject a
# `Fill`, either send a new `Fetch` or let the client retry.
#
# </details>

# %% name="repair-cache-exercise" tags=["exercise"] points=5 learned="A late message can undo a newer one unless its receiver can tell which is older."
class Repaired(Cache):
    ### BEGIN SOLUTION
    ### STUB durable = {}
    ### STUB
    ### STUB def on_fill(self, sender, m: Fill):
    ### STUB     raise NotImplementedError  # delete this line when you begin
    ### STUB     self.copy = m.value
    ### STUB     self.send(m.client, ClientReply(m.number, ok=True, result=m.value))
    ### STUB
    ### STUB def on_invalidate(self, sender, m: Invalidate):
    ### STUB     self.copy = None
    ### STUB     self.send(sender, Invalidated(m.version, m.client, m.number))
    # Why this is linearizable: `newest` never falls, and each read returns the value of version `newest`. Let the write
    # of version v take effect when `newest` first reaches or passes v. That is after its request and before its reply.
    durable = {"newest": 0}

    def on_fill(self, sender, fill: Fill):
        if fill.version < self.newest:
            self.send(sender, Fetch(fill.client, fill.number))
            return
        self.newest, self.copy = fill.version, fill.value
        self.send(fill.client, ClientReply(fill.number, ok=True, result=fill.value))

    def on_invalidate(self, sender, news: Invalidate):
        self.newest, self.copy = max(self.newest, news.version), None
        self.send(sender, Invalidated(news.version, news.client, news.number))
    ### END SOLUTION

# %% [markdown] name="repair-cache-hints" tags=["hints"]
# 1. Work through this case on paper: a `Fill` with version 1 is delayed, and the `Invalidate` for version 2 overtakes
#    it. What must the cache know in order to reject that `Fill`? Try again with a restart between the two messages.
#    Then let a `Fill` with version 2 overtake the delayed one instead.
# 2. Remember the highest version you have seen in either kind of message, and keep it on disk. A late message must
#    never lower it. A `Fill` with a lower version must be neither stored nor passed on to the client. One with exactly
#    that version is current, so rejecting it would leave reads unanswered.

# %% name="repair-cache-mutant-unchanged" tags=["mutant"] property="older than the Invalidate"
class Repaired(Cache):
    pass

# %% name="repair-cache-mutant-no-copy" tags=["mutant"] property="without asking the store"
class Repaired(Cache):
    def on_fill(self, sender, m):
        self.send(m.client, ClientReply(m.number, ok=True, result=m.value))

# %% name="repair-cache-mutant-refuses-equal" tags=["mutant"] property="Which Fill may the cache keep"
class Repaired(Cache):
    durable = {"newest": -1}

    def on_fill(self, sender, m):
        if m.version > self.newest:
            self.newest = m.version
            super().on_fill(sender, m)

    def on_invalidate(self, sender, m):
        self.newest = max(self.newest, m.version)
        super().on_invalidate(sender, m)

# %% name="repair-cache-mutant-forgets" tags=["mutant"] property="after it restarts"
class Repaired(Cache):
    newest = 0

    def on_fill(self, sender, m):
        if m.version >= self.newest:
            self.newest = m.version
            super().on_fill(sender, m)

    def on_invalidate(self, sender, m):
        self.newest = max(self.newest, m.version)
        super().on_invalidate(sender, m)

# %% name="repair-cache-mutant-goes-back" tags=["mutant"] property="the older Invalidate arrives"
class Repaired(Cache):
    durable = {"newest": 0}

    def on_fill(self, sender, m):
        if m.version >= self.newest:
            self.newest = m.version
            super().on_fill(sender, m)

    def on_invalidate(self, sender, m):
        self.newest = m.version
        super().on_invalidate(sender, m)

# %% name="repair-cache-mutant-only-invalidate" tags=["mutant"] property="already told the cache"
class Repaired(Cache):
    durable = {"newest": 0}

    def on_fill(self, sender, m):
        if m.version >= self.newest:
            super().on_fill(sender, m)

    def on_invalidate(self, sender, m):
        self.newest = max(self.newest, m.version)
        super().on_invalidate(sender, m)

# %% name="repair-cache-mutant-open-fetches" tags=["mutant"] property="the same number as the original request"
class Repaired(Cache):
    def on_start(self):
        self.copy, self.asked = None, []

    def on_client_request(self, sender, m):
        self.asked.append([sender, m.number])
        super().on_client_request(sender, m)

    def on_fill(self, sender, m):
        if [m.client, m.number] in self.asked:
            self.asked = []
            super().on_fill(sender, m)

    def on_invalidate(self, sender, m):
        self.asked = []
        super().on_invalidate(sender, m)

# %% name="repair-cache-check" tags=["check"] points=4 title="The cache answers reads and keeps no stale copy"
dslab_questions.judge(Repaired, *dslab_servers)

# %% name="repair-cache-hidden" tags=["hidden"] points=1 title="The same holds after many writes, on slow links"
import builtins

import dslab

dslab_questions.judge(Repaired, *dslab_servers, [
    dslab.Case(f"busy-{seed}", "", [
        dslab.at(0, "link", source="store", target="cache", latency=[1, 400], duplicate=0.5),
        *[dslab_questions.write(90 * turn, 40 - turn, f"c{1 + turn % 2}") for turn in builtins.range(14)],
        *[dslab_questions.read(50 * turn, f"c{3 + turn % 2}") for turn in builtins.range(40)],
        *[dslab.at(170 * turn + seed, verb, node="cache") for turn in (2, 4, 6, 8) for verb in ("crash", "restart")],
        dslab.at(2_500, "link", source="store", target="cache", latency=10, duplicate=0),
    ], until=6_000, nodes=2, clients=4, seed=seed) for seed in builtins.range(21, 27)
])

# %% [markdown] name="cache-again-task" tags=["play"]
# ### 6. Test the repair
#
# The next cell tests your class with wider bounds. Until you have written the class, the remaining cells use `Cache`.
#
# - If `explore` passes, no run within its bounds violates a safety property or reaches a dead end. In a *dead end*,
#   both servers are up and a request is unanswered, but no message or timer can change that. A pass says nothing about
#   a third write, a second crash or a client retry, because these bounds allow none of them. A search that stops early
#   has not passed.
# - If `find_failure` passes, you know only that these 100 runs revealed no failure. A cache that forgets its versions
#   when it crashes can pass them all and still fail in `explore`.
# - Neither test establishes anything that you have not written down as a property. A cache that never answers fails
#   only because of `after_faults`. In `eventually`, the same goal would pass, since no request is waiting at the start.
#
# To know that a property holds in all runs, you need a proof.

# %% name="cache-again" tags=["play"]
tested = yours_or("Repaired", Cache)
system = system_with(tested)
print("The class under test is", tested.__name__)

found = explore(system, requests=[write(1), write(2), READ, READ], crashes=1, restarts=1, duplicates=1)
print(found.text)  # if it has found a run, show_counterexample(found) opens it
print()
sampled = random_runs(system)
print(sampled.text)  # if it has found a run, sampled.lab() opens it

# %% [markdown] name="cache-live-task" tags=["play"]
# ### 7. Run real processes and check their history
#
# The same classes now run as four *processes*, separate programs that use real TCP connections and files. We kill the
# cache halfway through and restart it. `check_history` then checks what the clients saw, and the chart displays it.
#
# This checks only a single run. Even the buggy cache passes, because the store sends its messages to the cache over one
# TCP connection, which keeps them in order. With several connections, the bug could return.

# %% name="cache-live" tags=["play"]
with start(system) as running:
    for value in range(1, 7):
        replies = [running.request(**write(value)), running.request(**READ)]  # both at the same time
        if value == 3:
            running.crash("cache")
            running.restart("cache")
        for reply in replies:
            reply.result(30)  # waits for at most 30 seconds

recorded = running.trace()
print(len(recorded.history), "operations. Linearizable:", check_history(recorded, initial="0").verdict)

# %% name="cache-history" tags=["play", "skip-every-run-differs"]
HistoryChart(recorded, initial="0", title="What the clients saw")

# %% [markdown] name="cache-summary" tags=["reflect"]
# ### In short
#
# A late message can undo the effect of a newer one, unless its receiver can tell which is older. To find such a bug,
# write down what must hold, and then search every order of events within small bounds and try longer runs at random. A
# test that passes speaks only for the runs that it tried and the properties that you wrote down.

# %% [markdown] name="cache-reading" tags=["reading"]
# ### Continue with your own protocol
#
# 1. In JupyterLab, choose *File → New Launcher* and then *New protocol*, which creates a short notebook that already
#    runs. Replace its assumptions, messages, servers and properties with yours.
# 2. For five identical servers, write `System(Server, nodes=5)`. Each of them can call `self.broadcast(m)`.
# 3. For a timer, call `self.set_timer("ping", after=100)` and write `on_ping_timeout(self)`. Unless you give `explore`
#    a bound for `timeouts`, no timer expires, not even a client's.
# 4. `check_history` interprets commands as reads and writes. For other protocols, check real processes with
#    `check_trace(running.trace())`.
# 5. Start with small bounds. Plant a bug and make sure that your tests find it.
#
# [The reference](../../dslab/docs/reference.md) describes every name in the library, with an example. You can also use
# Python's `help`, as in `help(explore)`.
#
# ### Reading
#
# - Nishtala and others, "Scaling Memcache at Facebook" (2013), §3.2.1. The paper calls this kind of bug a *stale set*.
