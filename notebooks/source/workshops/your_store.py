# %% [markdown] name="your-store-title"
# # Your own store
#
# <!-- what counts -->
#
# You will turn Raft into a database. First you will write a key-value service and kill its servers while clients are
# using it. Then you will split the data between two groups of servers and move it without stopping the service.
#
# Work through [Raft, step by step](build-raft.ipynb) and [part 3.1](../03-storage.ipynb#histories) before you start.
# The second half also builds on sharding, from [part 3.4](../03-storage.ipynb#placement). If your Raft is not finished,
# you can use a ready-made one.

# %% name="your-store-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("your-store")

# %% [markdown] name="service-why" tags=["why"]
# <a id="service"></a>
# ## A service on your Raft
#
# Ann and Bob both see one free seat in a cinema, and both press *Book*. At that moment, a server loses power. Exactly
# one of them must get the seat, and both must learn the true outcome.
#
# Raft gives all servers the same log, but clients never see it. In this part you will write the service they talk to.
# It is the state machine from [part 2.3](../02-consensus.ipynb#raft), whose rules are R19 to R24.
#
# ![](../02_consensus/raft/log.svg)

# %% name="service-setup"
import dslab.lessons.raft.stores
from dslab import ClientReply, Lab, Prediction
from dslab.protocols import kv_store, raft
from dslab.protocols.kv_store import parse

Raft = raft.steps.Restarted

# %% [markdown] name="service-predict-task" tags=["predict"]
# ### Four commands
#
# The service keeps a string under each key in the `store` dictionary.
#
# | name | command | effect | result |
# |---|---|---|---|
# | `"get"` | `x` | none | the value, or `None` |
# | `"put"` | `x=a` | stores a | `"ok"` |
# | `"append"` | `x+=b` | appends b, or stores b if x has no value | `"ok"` |
# | `"cas"` | `x:a>b` | stores b only if x holds a | `True` if it did, else `False` |
#
# The last command is called *compare-and-set*. Ann sends `seat:>ann`, which succeeds only if the key has no value yet.
#
# The lab runs a ready-made service. Answer its question, then watch the run.

# %% name="service-predict" tags=["predict"] fold=true
Lab(kv_store.one_group(clients=1), schedule=kv_store.cases.POWER_CUT.schedule, until=700,
    predict=Prediction(**kv_store.questions.POWER_CUT), title="A power cut")

# %% [markdown] name="service-break-task" tags=["play"]
# ### Break it
#
# A get changes nothing, so sending it through the log may seem wasteful. In the next lab, the leader answers each get
# from its own store.
#
# c1 writes `x=1`, and then one server is cut off from the others. c2 writes `x=2`, after which c1 reads x from n1. The
# lab checks that the results are linearizable: they must look as if a single server had run all the requests, each
# taking effect at one instant between its start and its reply.
#
# Change `cut_off` so that c1's read is stale. Run the cell again and press play.

# %% name="service-break" tags=["play"] done=["answered('x' where client == 'c1' and result == '1')"]
cut_off = "n3"

Lab(kv_store.one_group(server=kv_store.variants.ReadsAlone), schedule=kv_store.cases.stale_read(cut_off), until=1_500,
    properties=[dslab.linearizable()], title="A leader that reads alone")

# %% [markdown] name="service-break-answer" tags=["play"]
# <details><summary>Which server is it?</summary>
#
# Cut off n1. The others elect a new leader and commit `x=2`, but n1 still believes that it is the leader. If the get
# had to go through the log, n1 would be unable to commit it, and c1 would try another server.
#
# </details>

# %% [markdown] name="service-raft-task" tags=["play"]
# ### Choose your Raft
#
# If you have finished [Raft, step by step](build-raft.ipynb), save that notebook and set `use_mine` to `True`. The next
# cell then runs your answers from that notebook and uses your `Restarting` class. After each change to `use_mine`, run
# that cell and your answer below again.
#
# Grading always uses the ready-made Raft, so your points don't depend on the other notebook.

# %% name="service-raft" tags=["play"]
use_mine = False

Raft = kv_store.own_raft.read("build-raft.ipynb") if use_mine else raft.steps.Restarted

# %% [markdown] name="key-value-statement" tags=["exercise"]
# ### Exercise: write the service (40 minutes)
#
# Write a service whose results are linearizable. Each request must take effect only once, even if the log contains
# several copies of it.
#
# A client numbers its requests 1, 2, 3 and so on, and waits for each result before sending the next request. A retry
# keeps its original number, and a delayed copy can arrive at any later time.
#
# `self.store` and `self.sessions` are empty dictionaries after each start (R19). The latter is the deduplication table,
# as in your Raft. In `self.sessions[client]`, keep the pair `(number, result)` for that client's most recently executed
# request.
#
# - `execute` carries out one command on `self.store` and returns its result. `parse` turns `x:a>b` into
#   `("cas", "x", "b", "a")`, with `None` for any missing part.
# - `run` is called on every server for each committed entry, which has a `client`, a `number` and a `command`. Call
#   `self.execute(entry)` only if the number is greater than that client's number in the table (R21). Return the new
#   result, or the saved result for a duplicate. The leader sends whatever you return (R22), and clients ignore replies
#   to their earlier requests. You already wrote this method for `Restarting`, so copy it from there, using
#   `self.sessions` as its table.
# - `on_client_request` receives `m.number` and `m.command` from the client `sender`. If `self.sessions` holds this
#   request's result, reply immediately (R24) with `self.send(sender, ClientReply(m.number, True, result))`. To hand a
#   request to Raft, call `super().on_client_request(sender, m)`.
#
# You may depart from the notes on two points, and on each the check accepts either choice. In the notes, a follower
# refuses every request (R23), whereas here it may answer from its table, because a saved result is committed and never
# changes. R24 also keeps a leader from appending a request that is still waiting in its log, but this only saves space,
# since `run` skips the duplicate.
#
# Write the methods in this order, because the check starts with simple runs. It ends with random faults.

# %% name="key-value-exercise" tags=["exercise"] points=10 learned="A log and a deduplication table make three servers look like one, as long as two of them work together."
class Store(kv_store.Service, Raft):
    durable = {**Raft.durable}  # what Raft keeps on disk; add more only if your service needs it

    def execute(self, entry):
        do, key, value, expected = parse(entry.command)
        ### BEGIN SOLUTION
        if do == "get":
            return self.store.get(key)
        if do == "cas":
            matches = self.store.get(key) == expected
            if matches:
                self.store[key] = value
            return matches
        self.store[key] = self.store.get(key, "") + value if do == "append" else value
        return "ok"
        ### END SOLUTION

    def run(self, entry):
        ### BEGIN SOLUTION
        newest, result = self.sessions.get(entry.client, (0, None))
        if entry.number > newest:
            result = self.execute(entry)
            self.sessions[entry.client] = (entry.number, result)
        return result
        ### END SOLUTION

    def on_client_request(self, sender, m):
        ### BEGIN SOLUTION
        newest, result = self.sessions.get(sender, (0, None))
        if m.number == newest:
            self.send(sender, ClientReply(newest, True, result))
        else:
            super().on_client_request(sender, m)  # a get, too
        ### END SOLUTION

# %% [markdown] name="key-value-hints" tags=["hints"]
# 1. A client's append appears in the log twice because it was retried before the first copy was committed. Follow both
#    copies through `on_client_request` and then through `run`, on the leader and on a follower. Which method can detect
#    the duplicate on every server? What if a third copy arrives after the client's next request?
# 2. Change `self.store` and `self.sessions` only when `run` is called, because every server calls it for each committed
#    entry. In `run`, execute the entry if its client is new or its number is higher than that client's saved number.
#    `on_client_request` replies immediately if the request has exactly the saved number, and hands every other request
#    to Raft, even a get. Neither dictionary has to be durable, because a restarted server reapplies its log.

# %% name="key-value-mutant-always-sets" tags=["mutant"] property="When may a compare-and-set"
class Store(kv_store.Service, Raft):
    durable = {**Raft.durable}

    def execute(self, entry):
        do, key, value, expected = parse(entry.command)
        if do == "get":
            return self.store.get(key)
        if do == "cas":
            matches = self.store.get(key) == expected
            self.store[key] = value
            return matches
        self.store[key] = self.store.get(key, "") + value if do == "append" else value
        return "ok"

    def run(self, entry):
        newest, result = self.sessions.get(entry.client, (0, None))
        if entry.number > newest:
            result = self.execute(entry)
            self.sessions[entry.client] = (entry.number, result)
        return result

    def on_client_request(self, sender, m):
        newest, result = self.sessions.get(sender, (0, None))
        if m.number == newest:
            self.send(sender, ClientReply(newest, True, result))
        else:
            super().on_client_request(sender, m)

# %% name="key-value-mutant-one-number" tags=["mutant"] property="two clients apart"
class Store(kv_store.Service, Raft):
    durable = {**Raft.durable}

    def execute(self, entry):
        do, key, value, expected = parse(entry.command)
        if do == "get":
            return self.store.get(key)
        if do == "cas":
            matches = self.store.get(key) == expected
            if matches:
                self.store[key] = value
            return matches
        self.store[key] = self.store.get(key, "") + value if do == "append" else value
        return "ok"

    def run(self, entry):
        newest, result = self.sessions.get("last", (0, None))
        if entry.number > newest:
            result = self.execute(entry)
            self.sessions["last"] = (entry.number, result)
        return result

    def on_client_request(self, sender, m):
        newest, result = self.sessions.get("last", (0, None))
        if m.number == newest:
            self.send(sender, ClientReply(newest, True, result))
        else:
            super().on_client_request(sender, m)

# %% name="key-value-mutant-compares-on-arrival" tags=["mutant"] property="At which moment"
class Store(kv_store.Service, Raft):
    durable = {**Raft.durable}

    def execute(self, entry):
        do, key, value, _ = parse(entry.command)
        if do == "get":
            return self.store.get(key)
        if do == "cas":
            self.store[key] = value
            return True
        self.store[key] = self.store.get(key, "") + value if do == "append" else value
        return "ok"

    def run(self, entry):
        newest, result = self.sessions.get(entry.client, (0, None))
        if entry.number > newest:
            result = self.execute(entry)
            self.sessions[entry.client] = (entry.number, result)
        return result

    def on_client_request(self, sender, m):
        do, key, _, expected = parse(m.command)
        newest, result = self.sessions.get(sender, (0, None))
        if m.number == newest:
            self.send(sender, ClientReply(newest, True, result))
        elif self.role == "leader" and do == "cas" and self.store.get(key) != expected:
            self.send(sender, ClientReply(m.number, True, False))
        else:
            super().on_client_request(sender, m)

# %% name="key-value-mutant-no-table" tags=["mutant"] property="recognise a retry"
class Store(kv_store.Service, Raft):
    durable = {**Raft.durable}

    def execute(self, entry):
        do, key, value, expected = parse(entry.command)
        if do == "get":
            return self.store.get(key)
        if do == "cas":
            matches = self.store.get(key) == expected
            if matches:
                self.store[key] = value
            return matches
        self.store[key] = self.store.get(key, "") + value if do == "append" else value
        return "ok"

    def run(self, entry):
        return self.execute(entry)

    def on_client_request(self, sender, m):
        newest, result = self.sessions.get(sender, (0, None))
        if m.number == newest:
            self.send(sender, ClientReply(newest, True, result))
        else:
            super().on_client_request(sender, m)

# %% name="key-value-mutant-silent" tags=["mutant"] property="what does it send back"
class Store(kv_store.Service, Raft):
    durable = {**Raft.durable}

    def execute(self, entry):
        do, key, value, expected = parse(entry.command)
        if do == "get":
            return self.store.get(key)
        if do == "cas":
            matches = self.store.get(key) == expected
            if matches:
                self.store[key] = value
            return matches
        self.store[key] = self.store.get(key, "") + value if do == "append" else value
        return "ok"

    def run(self, entry):
        newest, result = self.sessions.get(entry.client, (0, None))
        if entry.number > newest:
            result = self.execute(entry)
            self.sessions[entry.client] = (entry.number, result)
        return result

    def on_client_request(self, sender, m):
        newest, _ = self.sessions.get(sender, (0, None))
        if m.number > newest:
            super().on_client_request(sender, m)

# %% name="key-value-mutant-table-on-arrival" tags=["mutant"] property="Which method can still"
class Store(kv_store.Service, Raft):
    durable = {**Raft.durable}

    def execute(self, entry):
        do, key, value, expected = parse(entry.command)
        if do == "get":
            return self.store.get(key)
        if do == "cas":
            matches = self.store.get(key) == expected
            if matches:
                self.store[key] = value
            return matches
        self.store[key] = self.store.get(key, "") + value if do == "append" else value
        return "ok"

    def run(self, entry):
        result = self.execute(entry)
        self.sessions[entry.client] = (entry.number, result)
        return result

    def on_client_request(self, sender, m):
        newest, result = self.sessions.get(sender, (0, None))
        if m.number == newest:
            self.send(sender, ClientReply(newest, True, result))
        else:
            super().on_client_request(sender, m)

# %% name="key-value-mutant-only-equal" tags=["mutant"] property="lower than the one"
class Store(kv_store.Service, Raft):
    durable = {**Raft.durable}

    def execute(self, entry):
        do, key, value, expected = parse(entry.command)
        if do == "get":
            return self.store.get(key)
        if do == "cas":
            matches = self.store.get(key) == expected
            if matches:
                self.store[key] = value
            return matches
        self.store[key] = self.store.get(key, "") + value if do == "append" else value
        return "ok"

    def run(self, entry):
        newest, result = self.sessions.get(entry.client, (0, None))
        if entry.number != newest:
            result = self.execute(entry)
            self.sessions[entry.client] = (entry.number, result)
        return result

    def on_client_request(self, sender, m):
        newest, result = self.sessions.get(sender, (0, None))
        if m.number == newest:
            self.send(sender, ClientReply(newest, True, result))
        else:
            super().on_client_request(sender, m)

# %% name="key-value-mutant-follower-reads" tags=["mutant"] property="How can n3 know"
class Store(kv_store.Service, Raft):
    durable = {**Raft.durable}

    def execute(self, entry):
        do, key, value, expected = parse(entry.command)
        if do == "get":
            return self.store.get(key)
        if do == "cas":
            matches = self.store.get(key) == expected
            if matches:
                self.store[key] = value
            return matches
        self.store[key] = self.store.get(key, "") + value if do == "append" else value
        return "ok"

    def run(self, entry):
        newest, result = self.sessions.get(entry.client, (0, None))
        if entry.number > newest:
            result = self.execute(entry)
            self.sessions[entry.client] = (entry.number, result)
        return result

    def on_client_request(self, sender, m):
        newest, result = self.sessions.get(sender, (0, None))
        if m.number == newest:
            self.send(sender, ClientReply(newest, True, result))
        elif parse(m.command).do == "get":
            self.send(sender, ClientReply(m.number, True, self.store.get(m.command)))
        else:
            super().on_client_request(sender, m)

# %% name="key-value-mutant-leader-reads" tags=["mutant"] property="still believes"
class Store(kv_store.Service, Raft):
    durable = {**Raft.durable}

    def execute(self, entry):
        do, key, value, expected = parse(entry.command)
        if do == "get":
            return self.store.get(key)
        if do == "cas":
            matches = self.store.get(key) == expected
            if matches:
                self.store[key] = value
            return matches
        self.store[key] = self.store.get(key, "") + value if do == "append" else value
        return "ok"

    def run(self, entry):
        newest, result = self.sessions.get(entry.client, (0, None))
        if entry.number > newest:
            result = self.execute(entry)
            self.sessions[entry.client] = (entry.number, result)
        return result

    def on_client_request(self, sender, m):
        newest, result = self.sessions.get(sender, (0, None))
        if m.number == newest:
            self.send(sender, ClientReply(newest, True, result))
        elif self.role == "leader" and parse(m.command).do == "get":
            self.send(sender, ClientReply(m.number, True, self.store.get(m.command)))
        else:
            super().on_client_request(sender, m)

# %% name="key-value-mutant-replies-early" tags=["mutant"] property="Was the put committed"
class Store(kv_store.Service, Raft):
    durable = {**Raft.durable}

    def execute(self, entry):
        do, key, value, expected = parse(entry.command)
        if do == "get":
            return self.store.get(key)
        if do == "cas":
            matches = self.store.get(key) == expected
            if matches:
                self.store[key] = value
            return matches
        self.store[key] = self.store.get(key, "") + value if do == "append" else value
        return "ok"

    def run(self, entry):
        newest, result = self.sessions.get(entry.client, (0, None))
        if entry.number > newest:
            result = self.execute(entry)
            self.sessions[entry.client] = (entry.number, result)
        return result

    def on_client_request(self, sender, m):
        newest, result = self.sessions.get(sender, (0, None))
        if m.number == newest:
            self.send(sender, ClientReply(newest, True, result))
        else:
            super().on_client_request(sender, m)
            if self.role == "leader" and parse(m.command).do == "put":
                self.send(sender, ClientReply(m.number, True, "ok"))

# %% name="key-value-mutant-table-on-leader" tags=["mutant"] property="Which servers have"
class Store(kv_store.Service, Raft):
    durable = {**Raft.durable}

    def execute(self, entry):
        do, key, value, expected = parse(entry.command)
        if do == "get":
            return self.store.get(key)
        if do == "cas":
            matches = self.store.get(key) == expected
            if matches:
                self.store[key] = value
            return matches
        self.store[key] = self.store.get(key, "") + value if do == "append" else value
        return "ok"

    def run(self, entry):
        newest, result = self.sessions.get(entry.client, (0, None))
        if entry.number > newest:
            result = self.execute(entry)
            if self.role == "leader":
                self.sessions[entry.client] = (entry.number, result)
        return result

    def on_client_request(self, sender, m):
        newest, result = self.sessions.get(sender, (0, None))
        if m.number == newest:
            self.send(sender, ClientReply(newest, True, result))
        else:
            super().on_client_request(sender, m)

# %% name="key-value-mutant-store-on-disk" tags=["mutant"] property="runs its whole log again"
class Store(kv_store.Service, Raft):
    durable = {**Raft.durable, "store": {}}

    def execute(self, entry):
        do, key, value, expected = parse(entry.command)
        if do == "get":
            return self.store.get(key)
        if do == "cas":
            matches = self.store.get(key) == expected
            if matches:
                self.store[key] = value
            return matches
        self.store[key] = self.store.get(key, "") + value if do == "append" else value
        return "ok"

    def run(self, entry):
        newest, result = self.sessions.get(entry.client, (0, None))
        if entry.number > newest:
            result = self.execute(entry)
            self.sessions[entry.client] = (entry.number, result)
        return result

    def on_client_request(self, sender, m):
        newest, result = self.sessions.get(sender, (0, None))
        if m.number == newest:
            self.send(sender, ClientReply(newest, True, result))
        else:
            super().on_client_request(sender, m)

# %% name="key-value-mutant-table-on-disk" tags=["mutant"] property="runs its whole log again"
class Store(kv_store.Service, Raft):
    durable = {**Raft.durable, "sessions": {}}

    def execute(self, entry):
        do, key, value, expected = parse(entry.command)
        if do == "get":
            return self.store.get(key)
        if do == "cas":
            matches = self.store.get(key) == expected
            if matches:
                self.store[key] = value
            return matches
        self.store[key] = self.store.get(key, "") + value if do == "append" else value
        return "ok"

    def run(self, entry):
        newest, result = self.sessions.get(entry.client, (0, None))
        if entry.number > newest:
            result = self.execute(entry)
            self.sessions[entry.client] = (entry.number, result)
        return result

    def on_client_request(self, sender, m):
        newest, result = self.sessions.get(sender, (0, None))
        if m.number == newest:
            self.send(sender, ClientReply(newest, True, result))
        else:
            super().on_client_request(sender, m)

# %% name="key-value-check" tags=["check"] points=7 title="Every request gets a result, and the results are linearizable"
import builtins
import dslab.lessons.raft.stores

dslab.judge_runs("key-value", Store, dslab.lessons.raft.stores.SERVICE, seeds=builtins.range(1, 7), minutes=40)

# %% name="key-value-hidden" tags=["hidden"] points=3 title="The same holds under other random faults"
import builtins
import dslab.lessons.raft.stores

dslab.judge_runs("key-value", Store, dslab.lessons.raft.stores.SERVICE, seeds=builtins.range(8100, 8106))

# %% [markdown] name="service-kill-task" tags=["play"]
# ### Kill every server
#
# Your class now runs as three real processes, with TCP connections and files on your disk, while three clients keep
# them busy. Each server in turn is sent the SIGKILL signal, which terminates a process immediately, and is then
# restarted. Finally, the checker examines all the results. This takes a few seconds.

# %% name="service-kill" tags=["play"]
print(dslab.lessons.raft.stores.SERVICE.kill_each(Store))

# %% [markdown] name="service-kill-answer" tags=["play"]
# <details><summary>Would this test catch the leader that reads alone?</summary>
#
# Only sometimes. In the lab, the stale read came from an old leader that was still running, whereas a killed process
# answers nobody. However, a new leader may receive a read before it has applied its whole log. Try
# `kv_store.variants.ReadsAlone` in place of `Store` a few times. Because killing processes misses many bugs, the check
# also uses network partitions.
#
# </details>

# %% [markdown] name="service-summary" tags=["reflect"]
# ### In short
#
# A service on Raft is a state machine that every server runs on the committed log, with a deduplication table so that
# each request takes effect only once. Reads go through the log too, because a leader that is cut off may not know that
# it has been replaced, and would return stale values.

# %% [markdown] name="service-reading" tags=["reading"]
# ### Reading
#
# - Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014), extended version, section 8.
# - [Raft in practice](raft-in-practice.ipynb) shows how a leader can serve reads safely without the log.

# %% [markdown] name="shards-why" tags=["why"]
# <a id="shards"></a>
# ## Move a shard while clients use it
#
# Your cinema has grown into a chain, and its Raft leader can't keep up with the bookings. Adding servers to the group
# would not help, because every request still goes through one leader. You need a second group to take over some of the
# keys.
#
# Customers book all day, so you can't shut the service down for the move. In this part you will move keys while
# requests for them keep arriving.

# %% name="shards-setup"
import dslab.lessons.raft.stores
from dslab import Lab, Prediction
from dslab.protocols import kv_store, raft
from dslab.protocols.kv_store.shards import WRONG_GROUP, Parcel, shard_of, two_groups

Raft = dslab.yours_or("Raft", raft.steps.Restarted)  # the one that you chose in the first part

# %% [markdown] name="shards-predict-task" tags=["predict"]
# ### Two groups, two logs
#
# Servers a1, a2 and a3 form one Raft group, and b1, b2 and b3 form another. Each group has its own leader and its own
# log.
#
# The keys x1 and x2 begin with the same letter and always stay together. Such a portion of the data is called a
# *shard*. Initially, group a holds shards x and y, and group b holds z. A group refuses requests for any other shard,
# and after a refusal or a timeout, a client tries the other group.
#
# Client c3 moves shard x in two steps:
#
# 1. It sends `give x` to group a. Once this is committed, the group stops serving x. The result is a *parcel*
#    containing the shard's data.
# 2. With `take x`, it sends the parcel to group b. Once this is committed, that group starts serving x.
#
# Each step is recorded in a log, so a new leader knows about it too. Between the two steps, both groups refuse requests
# for x, while the other shards work as usual.
#
# The lab lists the shards under each server. Here the parcel contains only the shard's keys and values.

# %% name="shards-predict" tags=["predict"] fold=true
Lab(two_groups(server=kv_store.variants.MovesOnlyKeys), schedule=kv_store.cases.LOST_REPLY.schedule, until=600,
    beside="serves", predict=Prediction(**kv_store.questions.LOST_REPLY), title="A retry after a move")

# %% [markdown] name="shards-break-task" tags=["play"]
# ### Break it
#
# The next servers include their deduplication table in the parcel, but they have a different bug. The leader checks a
# request's shard when the request arrives, and never checks it again.
#
# The key x1 holds `old`. c3 begins the move at 200 ms, c1 sends `x1=new` at time `write_at`, and c2 reads x1 at 600 ms.
#
# Change `write_at` so that c1 gets "ok" but c2 still reads `old`. Run the cell again and press play.

# %% name="shards-break" tags=["play"] done=["answered('x1=new' where result == 'ok') then answered('x1' where result == 'old')"]
write_at = 150  # in ms; try times from 100 to 400

Lab(two_groups(server=kv_store.variants.ChecksOnArrival), schedule=kv_store.cases.write_in_a_move(write_at), until=700,
    beside="serves", properties=[dslab.lessons.raft.stores.linearizable_keys], title="A write during a move")

# %% [markdown] name="shards-break-answer" tags=["play"]
# <details><summary>When is the write lost?</summary>
#
# Try 210. When the put arrives, `give x` is in a1's log but not yet committed, so a1 still holds the shard. The put is
# appended after `give x` and therefore runs after the parcel has been packed. Group b never learns the new value.
#
# </details>

# %% [markdown] name="move-shards-statement" tags=["exercise"]
# ### Exercise: hand over a shard (30 minutes)
#
# Write a server whose results remain linearizable while shards move in both directions. It inherits a ready-made
# version of the service from the first part, including `self.store` and `self.sessions`. `self.shards` lists the shards
# that its group holds.
#
# - `run` is called for each committed entry. Return `WRONG_GROUP` if the command is for a shard that the group does not
#   hold. Otherwise return `super().run(entry)`, which runs each request only once.
# - `give` is called when `give x` runs. Stop serving the shard and return `Parcel(shard, store, replies)`, where
#   `store` holds keys with their values and `replies` holds rows of `self.sessions`. You decide what goes into these
#   two dictionaries; the parcel makes its own copies of them.
# - `take` is called when a parcel is applied. Use `parcel.shard`, `parcel.store` and `parcel.replies` to start serving
#   the shard.
#
# `shard_of` returns the shard of a key or command, such as `"x"` for `x1=a`. It returns `None` for the two steps of a
# move, which you must never refuse.
#
# A deduplication table holds one `(number, result)` pair per client. Since a client uses a single sequence of numbers
# for both groups, the two tables may hold different pairs for the same client.

# %% name="move-shards-exercise" tags=["exercise"] points=8 learned="Data can move between groups while clients use it, and no client gets a wrong result."
class ShardedStore(kv_store.shards.ShardService, Raft):
    def run(self, entry):
        ### BEGIN SOLUTION
        shard = shard_of(entry.command)
        if shard is not None and shard not in self.shards:
            return WRONG_GROUP
        return super().run(entry)
        ### END SOLUTION

    def give(self, shard):
        ### BEGIN SOLUTION
        self.shards.remove(shard)
        values = {key: value for key, value in self.store.items() if shard_of(key) == shard}
        self.store = {key: value for key, value in self.store.items() if key not in values}
        return Parcel(shard, values, self.sessions)
        ### END SOLUTION

    def take(self, parcel):
        ### BEGIN SOLUTION
        self.shards.append(parcel.shard)
        self.store.update(parcel.store)
        for client, (number, result) in parcel.replies.items():
            if client not in self.sessions or number > self.sessions[client][0]:
                self.sessions[client] = (number, result)
        ### END SOLUTION

# %% [markdown] name="move-shards-hints" tags=["hints"]
# 1. A client's append runs in one group, but the reply is lost, and then the shard moves. What does the other group
#    need in order to recognise the retry? What if it already has a newer pair for this client? If the shard later moves
#    back, which values of its keys must count?
# 2. Check the shard in `run`, before the inherited code can record a refused request as done. A parcel carries only its
#    own shard's keys, together with the deduplication table. On arrival, its values replace any old ones, while the
#    group's other keys are left alone. Merge the two tables client by client, keeping the pair with the higher number.

# %% name="move-shards-mutant-keeps-serving" tags=["mutant"] property="has given away"
class ShardedStore(kv_store.shards.ShardService, Raft):
    def run(self, entry):
        shard = shard_of(entry.command)
        if shard is not None and shard not in self.shards:
            return WRONG_GROUP
        return super().run(entry)

    def give(self, shard):
        values = {key: value for key, value in self.store.items() if shard_of(key) == shard}
        self.store = {key: value for key, value in self.store.items() if key not in values}
        return Parcel(shard, values, self.sessions)

    def take(self, parcel):
        self.shards.append(parcel.shard)
        self.store.update(parcel.store)
        for client, (number, result) in parcel.replies.items():
            if client not in self.sessions or number > self.sessions[client][0]:
                self.sessions[client] = (number, result)

# %% name="move-shards-mutant-remembers-refusal" tags=["mutant"] property="refused request has not run"
class ShardedStore(kv_store.shards.ShardService, Raft):
    def run(self, entry):
        shard = shard_of(entry.command)
        if shard is not None and shard not in self.shards:
            self.sessions[entry.client] = (entry.number, WRONG_GROUP)
            return WRONG_GROUP
        return super().run(entry)

    def give(self, shard):
        self.shards.remove(shard)
        values = {key: value for key, value in self.store.items() if shard_of(key) == shard}
        self.store = {key: value for key, value in self.store.items() if key not in values}
        return Parcel(shard, values, self.sessions)

    def take(self, parcel):
        self.shards.append(parcel.shard)
        self.store.update(parcel.store)
        for client, (number, result) in parcel.replies.items():
            if client not in self.sessions or number > self.sessions[client][0]:
                self.sessions[client] = (number, result)

# %% name="move-shards-mutant-checks-on-arrival" tags=["mutant"] property="When does your server look"
class ShardedStore(kv_store.shards.ShardService, Raft):
    def on_client_request(self, sender, m):
        if self.role == "leader" and shard_of(m.command) not in (None, *self.shards):
            self.send(sender, dslab.ClientReply(m.number, True, WRONG_GROUP))
        else:
            super().on_client_request(sender, m)

    def give(self, shard):
        self.shards.remove(shard)
        values = {key: value for key, value in self.store.items() if shard_of(key) == shard}
        self.store = {key: value for key, value in self.store.items() if key not in values}
        return Parcel(shard, values, self.sessions)

    def take(self, parcel):
        self.shards.append(parcel.shard)
        self.store.update(parcel.store)
        for client, (number, result) in parcel.replies.items():
            if client not in self.sessions or number > self.sessions[client][0]:
                self.sessions[client] = (number, result)

# %% name="move-shards-mutant-no-table" tags=["mutant"] property="How can group b know"
class ShardedStore(kv_store.shards.ShardService, Raft):
    def run(self, entry):
        shard = shard_of(entry.command)
        if shard is not None and shard not in self.shards:
            return WRONG_GROUP
        return super().run(entry)

    def give(self, shard):
        self.shards.remove(shard)
        values = {key: value for key, value in self.store.items() if shard_of(key) == shard}
        self.store = {key: value for key, value in self.store.items() if key not in values}
        return Parcel(shard, values, {})

    def take(self, parcel):
        self.shards.append(parcel.shard)
        self.store.update(parcel.store)
        for client, (number, result) in parcel.replies.items():
            if client not in self.sessions or number > self.sessions[client][0]:
                self.sessions[client] = (number, result)

# %% name="move-shards-mutant-keeps-own-entry" tags=["mutant"] property="Which of the two"
class ShardedStore(kv_store.shards.ShardService, Raft):
    def run(self, entry):
        shard = shard_of(entry.command)
        if shard is not None and shard not in self.shards:
            return WRONG_GROUP
        return super().run(entry)

    def give(self, shard):
        self.shards.remove(shard)
        values = {key: value for key, value in self.store.items() if shard_of(key) == shard}
        self.store = {key: value for key, value in self.store.items() if key not in values}
        return Parcel(shard, values, self.sessions)

    def take(self, parcel):
        self.shards.append(parcel.shard)
        self.store.update(parcel.store)
        for client, (number, result) in parcel.replies.items():
            if client not in self.sessions:
                self.sessions[client] = (number, result)

# %% name="move-shards-mutant-overwrites-table" tags=["mutant"] property="to the newer one"
class ShardedStore(kv_store.shards.ShardService, Raft):
    def run(self, entry):
        shard = shard_of(entry.command)
        if shard is not None and shard not in self.shards:
            return WRONG_GROUP
        return super().run(entry)

    def give(self, shard):
        self.shards.remove(shard)
        values = {key: value for key, value in self.store.items() if shard_of(key) == shard}
        self.store = {key: value for key, value in self.store.items() if key not in values}
        return Parcel(shard, values, self.sessions)

    def take(self, parcel):
        self.shards.append(parcel.shard)
        self.store.update(parcel.store)
        self.sessions.update(parcel.replies)

# %% name="move-shards-mutant-whole-store" tags=["mutant"] property="Which keys belong"
class ShardedStore(kv_store.shards.ShardService, Raft):
    def run(self, entry):
        shard = shard_of(entry.command)
        if shard is not None and shard not in self.shards:
            return WRONG_GROUP
        return super().run(entry)

    def give(self, shard):
        self.shards.remove(shard)
        return Parcel(shard, self.store, self.sessions)

    def take(self, parcel):
        self.shards.append(parcel.shard)
        self.store.update(parcel.store)
        for client, (number, result) in parcel.replies.items():
            if client not in self.sessions or number > self.sessions[client][0]:
                self.sessions[client] = (number, result)

# %% name="move-shards-mutant-only-true-results" tags=["mutant"] property="saved result is None"
class ShardedStore(kv_store.shards.ShardService, Raft):
    """Leaves a row behind if its result is None or False, and so forgets that client's number."""
    def run(self, entry):
        shard = shard_of(entry.command)
        if shard is not None and shard not in self.shards:
            return WRONG_GROUP
        return super().run(entry)

    def give(self, shard):
        self.shards.remove(shard)
        values = {key: value for key, value in self.store.items() if shard_of(key) == shard}
        self.store = {key: value for key, value in self.store.items() if key not in values}
        return Parcel(shard, values, self.sessions)

    def take(self, parcel):
        self.shards.append(parcel.shard)
        self.store.update(parcel.store)
        for client, (number, result) in parcel.replies.items():
            if not result:
                continue
            if client not in self.sessions or number > self.sessions[client][0]:
                self.sessions[client] = (number, result)

# %% name="move-shards-check" tags=["check"] points=6 title="The results stay linearizable while shards move"
import builtins
import dslab.lessons.raft.stores

dslab.judge_runs("move-shards", ShardedStore, dslab.lessons.raft.stores.SHARDS, seeds=builtins.range(1, 4), minutes=30)

# %% name="move-shards-hidden" tags=["hidden"] points=2 title="The same holds for other moves and random faults"
import builtins
import dslab.lessons.raft.stores

dslab.judge_runs("move-shards", ShardedStore, dslab.lessons.raft.stores.SHARDS, seeds=builtins.range(8200, 8203))

# %% [markdown] name="shards-kill-task" tags=["play"]
# ### Six processes
#
# Both of your groups now run as real processes. Two clients send requests while c3 moves shards, and each of the six
# servers is killed in turn.

# %% name="shards-kill" tags=["play"]
print(dslab.lessons.raft.stores.SHARDS.kill_each(ShardedStore))

# %% [markdown] name="shards-kill-answer" tags=["play"]
# <details><summary>What if c3 crashes between the two steps?</summary>
#
# Then no group serves the shard, and its clients have to wait. The data is not lost, because the parcel is still in the
# old group's deduplication table, but somebody has to finish the move. This is why a real system also keeps its planned
# moves in a replicated log.
#
# </details>

# %% [markdown] name="shards-summary" tags=["reflect"]
# ### In short
#
# A shard moves in two steps, each committed in one group's log, so at most one group serves it at any time. A server
# must check a request's shard when it applies the entry, because the shard may have left since the request arrived. The
# deduplication table travels with the data, or a retry could run a second time in the new group.

# %% [markdown] name="shards-reading" tags=["reading"]
# ### Reading
#
# - Kleppmann, "Designing Data-Intensive Applications" (2017), "Rebalancing Partitions" in chapter 6.
# - Corbett and others, "Spanner: Google's Globally-Distributed Database" (2012), §2.2. Spanner moves data between Paxos
#   groups while clients are using it.
# - The "Sharded Key/Value Service" lab in MIT's course 6.5840 is a larger version of this part.
# - In [A whole Raft](whole-raft.ipynb), you write Raft and the service together, without a skeleton.
# - [A sharded bank](sharded-bank.ipynb) then adds payments between groups, and you design the moves yourself.
