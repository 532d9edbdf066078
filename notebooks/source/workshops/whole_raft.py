# %% [markdown] name="whole-raft-title"
# # A whole Raft
#
# <!-- what counts -->
#
# You will write a replicated key-value store on a bare `Node`, choosing the messages, timers and data structures
# yourself. The checks attack your servers and judge what the clients are told.
#
# Finish the two earlier stages first: [Raft, step by step](build-raft.ipynb) and the first part of
# [Your own store](your-store.ipynb). Keep the algorithm boxes from [part 2.3](../02-consensus.ipynb#raft) and
# [part 2.4](../02-consensus.ipynb#raft-commit) at hand, since a server that follows their rules R1 to R24 can pass
# every step. You may also follow Figure 2 and §8 of the Raft paper. We estimate ten hours for the code and the two
# written pages.

# %% name="whole-raft-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("whole-raft")

# %% [markdown] name="build-why" tags=["why"]
# <a id="build"></a>
# ## A store on your own Raft
#
# In the earlier stages, a skeleton called your methods at the right moments and implemented some of Raft's rules for
# you. It adopted higher terms (R1), sent the leader's periodic messages (R8), and applied committed entries (R18). Now
# you must implement these rules too. A forgotten rule often goes unnoticed until a rare sequence of faults occurs, so
# the checks watch your servers and steer them towards such sequences.
#
# ![](../02_consensus/raft/roles.svg)

# %% name="build-setup"
import dslab.lessons.whole_raft.judge
from dslab import ClientReply, Lab, Node, message
from dslab.lessons.whole_raft.cluster import cluster
from dslab.protocols import kv_store
from dslab.protocols.kv_store import parse

# %% [markdown] name="build-predict-task" tags=["play"]
# ### What you will build
#
# This lab runs the course's own store, and yours must give its clients the same guarantees. As in the second stage, all
# three servers lose power. Press play and watch the servers rebuild their stores from their logs.

# %% name="build-predict" tags=["play"] done=["had('restart') then count(store.x == 'ab') == 3"] fold=true targets=["*Play*"]
Lab(kv_store.one_group(clients=1), schedule=kv_store.cases.POWER_CUT.schedule, until=700, beside="store",
    title="A power cut")

# %% [markdown] name="whole-raft-statement" tags=["exercise"]
# ### Exercise: write the whole store (480 minutes)
#
# Write the class `MyRaft`, with elections, replication, commitment, recovery and deduplication. Put it in the answer
# cell or in files. You may use ordinary Python, including helper classes and dataclasses, but from the course you may
# use only `Node`, `message`, `ClientReply` and `parse`. An answer that runs the course's Raft or store earns no points.
#
# #### An answer in files
#
# - You may put `raft.py` next to this notebook and replace the class in the answer cell with `from raft import MyRaft`.
#   The file may import your other modules and packages from that folder. The limit is 100 files and 200 kB in total.
# - Each file needs its own imports, such as `from dslab import ClientReply, Node, message`.
#   `parse` comes from `dslab.protocols.kv_store`.
# - Save your files, then run a check or the lab's cell. Either one reloads the files.
# - **Hand in the files with the notebook.** The *Hand in* button packs them all into one zip file for you to upload.
# - A cell whose first line is `%%writefile raft.py` keeps that file inside the notebook. In that case, edit the cell
#   rather than the file. This also works in the answer cell.
#
# The checks reject data files and `%run`. A later cell that adds to your class or replaces it does not count.
#
# #### Clients
#
# A request arrives in `on_client_request(self, sender, m)`, with `m.number` and the string `m.command`. The client's
# name, `sender`, never changes. Keys and values are short strings. A value may be empty: `x=` and `x:>` store the empty
# string. The key then has a value, so a get returns `""` rather than `None`.
#
# | command | `parse(command)` | effect | result |
# |---|---|---|---|
# | `x` | `("get", "x", None, None)` | none | the value, or `None` |
# | `x=a` | `("put", "x", "a", None)` | stores a | `"ok"` |
# | `x+=b` | `("append", "x", "b", None)` | appends b, or stores b if x has no value | `"ok"` |
# | `x:a>b` | `("cas", "x", "b", "a")` | stores b only if x holds a | `True` if it did, else `False` |
# | `x:>b` | `("cas", "x", "b", None)` | stores b only if x has no value | the same |
#
# - Any server may send the result to the client, as `ClientReply(number, True, result)`.
# - A server that is not the leader may forward the request or reply with `ClientReply(number, False, leader=name)`, in
#   which case the client immediately asks the named server. The client ignores such a reply if it has `leader=None`.
# - If the client still has no result 300 ms after it last asked, it tries the next server. A retry keeps its original
#   number.
# - Each of the four clients numbers its requests 1, 2, 3 and so on, and has one outstanding at a time. It ignores
#   replies to earlier requests and never crashes. A new request may carry the same command as an earlier one.
#
# #### The node
#
# | you write | meaning |
# |---|---|
# | `on_start(self)` | Runs at startup and after each restart. Only the attributes in `durable` survive a restart. |
# | `durable = {"name": first_value}` | Each server has its own values for these attributes. They are saved after each handler, before its messages are sent, and this includes changes inside a list or dict. Do not reset them in `on_start`. |
# | `@message` above a class or dataclass with annotated fields | Defines a message. `AskVote` arrives in `on_ask_vote(self, sender, m)`. No field may be called `fields`. |
# | `self.send(to, m)`, `self.broadcast(m)` | Send to one node, or to all of `self.peers` (the other servers). Your own name is `self.id`. |
# | `self.set_timer("beat", after=75)` | Calls `on_beat_timeout(self)` once, and replaces any running timer of that name. `between=(150, 300)` picks the duration at random, and `self.cancel_timer("beat")` stops the timer. |
# | `self.now`, `self.random` | Your clock (in ms) and your source of random numbers. The `time` and `random` modules are rejected. |
#
# Messages and the attributes in `durable` and `shows` may hold numbers, strings, `None`, enums, tuples, lists, dicts,
# sets and dataclasses, so put `@dataclass` above any class of your own that they hold. A list or dict in a message
# can't be modified. Servers must not share anything that changes.
#
# #### Five named attributes
#
# The checks and the lab read these after every event. Each is an attribute or a property, and must be listed in
# `shows`.
#
# | name | value |
# |---|---|
# | `role` | `"follower"`, `"candidate"`, `"leader"` or, if you use pre-vote, `"pre-candidate"`. An enum with these names works too. |
# | `term` | The current term, which is 0 before the first election. No entry in `log` has a higher term. |
# | `voted_for` | The server that this server voted for in this term, or `None`. A candidate votes for itself. |
# | `log` | A list of all entries, without snapshots. The first entry has index 1, and may be preceded by a placeholder with term 0. |
# | `commit_index` | The index of the last entry known to be committed, or 0. |
#
# An entry is a dataclass, named tuple, message or dict with a `term`, or a plain tuple that begins with its term. It
# holds the unmodified text of its command in any of its fields, and may also hold several commands or none. Every
# command except a get must go through the log.
#
# If you keep one of the five in a different form, give it another name and expose it through a property, for example
# `log = property(lambda self: self.my_log.entries)`.
#
# #### System model
#
# - There are three or five servers. Until a fault occurs, a message takes 5 to 15 ms and each link delivers messages in
#   order.
# - Any message, including one to or from a client, can be lost, duplicated, reordered or delayed arbitrarily. Links can
#   be cut, possibly in just one direction.
# - Servers can pause, crash and restart, even all at once. Disks lose nothing, and nobody lies.
# - A clock can run fast or slow, and its timers with it, so no read may rely on a clock. A clock never goes backwards.
# - A run has at most 40 requests. It fails after 50,000 events; a typical run has a few hundred.
# - During grading, your code may compute for 10 seconds per check, unless your lecturer allows more.
#
# #### Timers
#
# An election timeout lasts at most 600 ms, and a leader sends *heartbeats*, which show that it is alive, at least every
# 100 ms. Steps 1 to 6 check both limits, with some tolerance. To measure the election timeout, they cut all links
# between servers. That run ends once the measurement is taken, so you need not recover from it.
#
# The following is advice and is not checked. Draw each election timeout at random from a range that is at least 100 ms
# wide and starts at 150 ms or more. Leave at least 25 ms between heartbeats and at least 20 ms between the ticks of any
# timer. Otherwise your elections or your runs may take too long. Step 7 also counts messages, so if you follow the
# algorithm box, **send a heartbeat every 75 ms**.
#
# #### What must hold
#
# | property | meaning |
# |---|---|
# | Linearizable | The results look as if a single server had run each request once, between its start and its reply. |
# | Results come from the log | A write (any command except a get) is answered only after some server's `commit_index` covers it. Each result follows from the committed entries, taken in order. |
# | Raft's five properties | These are Election Safety, Leader Append-Only, Log Matching, Leader Completeness and State Machine Safety. The last of these covers all entries up to `commit_index`, which never points beyond the log. |
# | Votes | A server votes once per term (R4), and only for a log at least as up to date as its own (R5). A vote stands for the whole term: `voted_for` returns to `None` only with a newer term. A leader has the votes of a majority in its term (R7). |
# | Entries | Each entry is first appended by the leader of its term (R9). |
# | Commits | A majority stores each committed entry, and no server that lacks it could win an election. |
# | Saved state | `term` never decreases. `term`, `voted_for` and `log` survive a crash. |
# | Requests are answered | A client gets its result within 5,000 ms as long as it and a majority are working without faults. During that time, each remaining server is either working too, or is down, paused or cut off from them all. |
#
# Every step includes fault-free periods, so a store that does not answer cannot pass any step. The rest is up to you.
# For example, you may use a no-op after an election, pre-vote, batching, or reads that a majority confirms without
# using the log. However, a new leader commits older entries only together with an entry from its own term (R17).
# Without a no-op, the leader must therefore append a retry again, even if an unapplied entry from an older term already
# holds it (R24).
#
# #### Steps and points
#
# Each step has its own check below. Work in this order, and rerun the earlier checks after each change.
#
# | step | what you add | points |
# |---|---|---|
# | 1. No faults | Elect a leader (R1 to R7). Then replicate, commit, run and answer the commands (R8 to R18). | 6 |
# | 2. Crashes | Keep running with a majority, and replace a leader. No server restarts yet. | 4 |
# | 3. Partitions | Repair logs (R11, R12, R15), and follow the rules for votes (R5), commits (R17) and reads. Servers also pause, and clocks go wrong. | 6 |
# | 4. Messages | Survive lost, late and duplicated messages between servers, even combined with the faults of step 3. | 5 |
# | 5. Retries | Run each request once, even after a leader change, using the `sessions` deduplication table (R21, R24). | 4 |
# | 6. Restarts | Recover from disk, rebuild the data and the table (R19), and still run each request once. | 5 |
# | hidden | Unseen runs contain the faults of step 3, then a mix of steps 2 to 5, and then restarts as well. | 2 + 3 + 5 |
# | 7. Few messages | During 20 writes in 2,000 ms, the servers exchange at most 400 messages, which together carry at most 160 copies of commands. | 3 |
# | 8. Low latency | Those writes take at most 50 ms on average. A write sent to the leader as it crashes takes at most 700 ms (the median of five runs). | 3 |
#
# Steps 1 and 2 do not yet check that a voter compares logs or that it never erases its vote.
#
# Steps 7 and 8 use five servers and one client, which sends its writes to the leader. These steps count only after
# steps 1 to 6 pass. Heartbeats and their replies count as messages. A round trip to four followers costs 8 messages, so
# the 20 writes cost 160. A heartbeat every 75 ms adds at most 216, which is within the limit, whereas one every 50 ms
# adds 320, which is too many.
#
# #### When a check fails
#
# In the check's lab, *Details* opens the *Code* tab at the quoted lines. Click a value to jump to where it was last
# written, or a message to jump to the line that sent it. You may use `print`; the last lines of its output appear with
# the result. After an edit, *Try again with my code* repeats the scenario, and keeps the old run for as long as the
# new one fails.
#
# `dslab.failed_lab().debug(183)` opens Python's debugger at event 183, and `dslab.Harness` tests a single handler in
# isolation. You can practise all this in [Debugging a protocol](debugging.ipynb).

# %% name="whole-raft-exercise" tags=["exercise"] points=46 learned="You have built a replicated store from scratch, and it keeps its guarantees through crashes, partitions and retries."
### BEGIN SOLUTION
### STUB # Define your messages here.
@message
class Canvass:
    """{source} asks {target} for its vote in term {term}."""
    term: int
    last: tuple


@message
class Ballot:
    """{source} answers {target} in term {term}: its vote is {given}."""
    term: int
    given: bool


@message
class Extend:
    """{source} sends {target} the entries after index {before}, in term {term}."""
    term: int
    before: int
    before_term: int
    entries: list
    committed: int


@message
class Extended:
    """{source} tells {target} in term {term}: fits is {fits}, at index {upto}."""
    term: int
    fits: bool
    upto: int
### END SOLUTION


class MyRaft(Node):
    shows = ("role", "term", "voted_for", "log", "commit_index")  # add what else you want to see in the lab
    ### BEGIN SOLUTION
    ### STUB durable = {}
    durable = {"term": 0, "voted_for": None, "log": []}  # an entry is (term, command, client, number)
    ### END SOLUTION

    def on_start(self):
        ### BEGIN SOLUTION
        self.role, self.boss, self.commit_index = "follower", None, 0
        self.data, self.sessions = {}, {}  # both come back when the log is run again
        self.wait_for_leader()
        ### END SOLUTION

    def on_client_request(self, sender, m):
        ### BEGIN SOLUTION
        if self.role != "leader":
            self.send(sender, ClientReply(m.number, False, leader=self.boss))
            return
        self.log.append((self.term, m.command, sender, m.number))
        self.extend_all()

    def wait_for_leader(self):
        self.set_timer("silence", between=(150, 300))

    def term_of(self, index):
        return self.log[index - 1][0] if index else 0

    def last(self):
        return self.term_of(len(self.log)), len(self.log)

    def is_majority(self, servers):
        return 2 * servers > len(self.peers) + 1

    def is_current(self, m):
        """Adopts a newer term, and tells whether the message is of this server's term."""
        if m.term > self.term:
            if self.role == "leader":
                self.wait_for_leader()
            self.term, self.voted_for, self.role, self.boss = m.term, None, "follower", None
        return m.term == self.term

    def on_silence_timeout(self):
        self.term, self.voted_for, self.role, self.boss = self.term + 1, self.id, "candidate", None
        self.voters = [self.id]
        self.broadcast(Canvass(self.term, self.last()))
        self.wait_for_leader()

    def on_canvass(self, sender, m):
        given = self.is_current(m) and self.voted_for in (None, sender) and m.last >= self.last()
        if given:
            self.voted_for = sender
            self.wait_for_leader()
        self.send(sender, Ballot(self.term, given))

    def on_ballot(self, sender, m):
        if self.is_current(m) and self.role == "candidate" and m.given and sender not in self.voters:
            self.voters.append(sender)
            if self.is_majority(len(self.voters)):
                self.role, self.boss = "leader", self.id
                self.start = dict.fromkeys(self.peers, len(self.log))  # the index after which to send
                self.stored = dict.fromkeys(self.peers, 0)
                self.cancel_timer("silence")
                self.extend_all()

    def on_beat_timeout(self):
        if self.role == "leader":
            self.extend_all()

    def extend_all(self):
        for peer in self.peers:
            self.extend(peer)
        self.set_timer("beat", after=60)

    def extend(self, peer):
        before = self.start[peer]
        self.send(peer, Extend(self.term, before, self.term_of(before), self.log[before:], self.commit_index))

    def on_extend(self, sender, m):
        if not self.is_current(m):
            self.send(sender, Extended(self.term, False, m.before))
            return
        self.role, self.boss = "follower", sender
        self.wait_for_leader()
        if m.before > len(self.log) or self.term_of(m.before) != m.before_term:
            self.send(sender, Extended(self.term, False, min(m.before - 1, len(self.log))))
            return
        for place, entry in enumerate(m.entries, m.before):
            if place == len(self.log) or self.log[place][0] != entry[0]:
                self.log[place:] = [entry]
        upto = m.before + len(m.entries)
        self.commit(min(m.committed, upto))
        self.send(sender, Extended(self.term, True, upto))

    def on_extended(self, sender, m):
        if not self.is_current(m) or self.role != "leader":
            return
        if m.fits:
            self.start[sender] = self.stored[sender] = max(self.stored[sender], m.upto)
            copies = 1 + sum(upto >= m.upto for upto in self.stored.values())
            if self.is_majority(copies) and self.term_of(m.upto) == self.term:
                self.commit(m.upto)
        elif self.stored[sender] <= m.upto < self.start[sender]:
            self.start[sender] = m.upto
            self.extend(sender)

    def commit(self, index):
        for _, command, client, number in self.log[self.commit_index:index]:
            self.commit_index += 1
            if number > self.sessions.get(client, (0, None))[0]:
                self.sessions[client] = number, self.carry_out(command)
            if self.role == "leader":
                newest, result = self.sessions[client]
                self.send(client, ClientReply(newest, True, result))

    def carry_out(self, command):
        do, key, value, expected = parse(command)
        old = self.data.get(key)
        if do == "get":
            return old
        if do == "cas" and old != expected:
            return False
        self.data[key] = (old or "") + value if do == "append" else value
        return True if do == "cas" else "ok"
        ### END SOLUTION

# %% [markdown] name="whole-raft-hints" tags=["hints"]
# 1. Start with just the election, and watch it in the lab below the checks. Handle the term of every message in a
#    single method, before anything else. When a check fails, step back in its lab to the first change that no rule
#    allows. For each reply, ask what happens if it arrives twice, or a term later.
# 2. Have a follower's reply state the index up to which the logs agree, and delete entries only at a conflict. Send
#    gets through the log too. Keep each client's latest number and result, and consult them when you run an entry.

# %% name="whole-raft-mutant-silent" tags=["mutant"] property="Requests are answered"
class MyRaft(Node):
    shows = ("role", "term", "voted_for", "log", "commit_index")
    durable = {"term": 0, "voted_for": None, "log": []}

    def on_start(self):
        self.role, self.commit_index = "follower", 0

    def on_client_request(self, sender, m):
        self.send(sender, ClientReply(m.number, False))

# %% name="whole-raft-mutant-one-server" tags=["mutant"] property="Results come from the log"
class MyRaft(Node):
    shows = ("role", "term", "voted_for", "log", "commit_index")
    durable = {"term": 0, "voted_for": None, "log": [], "data": {}}

    def on_start(self):
        self.role, self.commit_index = "follower", 0

    def on_client_request(self, sender, m):
        do, key, value, _ = parse(m.command)
        if self.id != "n1":
            self.send(sender, ClientReply(m.number, False, leader="n1"))
        elif do == "get":
            self.send(sender, ClientReply(m.number, True, self.data.get(key)))
        else:
            self.data[key] = value
            self.send(sender, ClientReply(m.number, True, "ok"))

# %% name="whole-raft-check" tags=["check"] points=6 title="Step 1: works without faults"
import dslab.lessons.whole_raft.judge

dslab.lessons.whole_raft.judge.judge_step("whole-raft", MyRaft, "no faults")

# %% name="whole-raft-check-crashes" tags=["check"] points=4 title="Step 2: keeps running after crashes"
import dslab.lessons.whole_raft.judge

dslab.lessons.whole_raft.judge.judge_step("whole-raft", MyRaft, "crashes")

# %% name="whole-raft-check-partitions" tags=["check"] points=6 title="Step 3: survives partitions"
import dslab.lessons.whole_raft.judge

dslab.lessons.whole_raft.judge.judge_step("whole-raft", MyRaft, "partitions")

# %% name="whole-raft-check-messages" tags=["check"] points=5 title="Step 4: survives lost, late and duplicated messages"
import dslab.lessons.whole_raft.judge

dslab.lessons.whole_raft.judge.judge_step("whole-raft", MyRaft, "messages")

# %% name="whole-raft-check-retries" tags=["check"] points=4 title="Step 5: runs each request once"
import dslab.lessons.whole_raft.judge

dslab.lessons.whole_raft.judge.judge_step("whole-raft", MyRaft, "retries")

# %% name="whole-raft-check-restarts" tags=["check"] points=5 title="Step 6: recovers after restarts"
import dslab.lessons.whole_raft.judge

dslab.lessons.whole_raft.judge.judge_step("whole-raft", MyRaft, "restarts")

# %% name="whole-raft-hidden" tags=["hidden"] points=3 title="Unseen runs with mixed faults"
import dslab.lessons.whole_raft.judge

dslab.lessons.whole_raft.judge.judge_step("whole-raft", MyRaft, "mixed", seeds=(4417, 4418))
dslab.lessons.whole_raft.judge.judge_step("whole-raft", MyRaft, "messages", seeds=(5209,))

# %% name="whole-raft-hidden-partitions" tags=["hidden"] points=2 title="Unseen runs with partitions"
import dslab.lessons.whole_raft.judge

dslab.lessons.whole_raft.judge.judge_step("whole-raft", MyRaft, "partitions", seeds=(6301,))

# %% name="whole-raft-hidden-restarts" tags=["hidden"] points=5 title="Unseen runs with mixed faults and restarts"
import dslab.lessons.whole_raft.judge

dslab.lessons.whole_raft.judge.judge_step("whole-raft", MyRaft, "mixed with restarts", seeds=(7103, 7104, 7105))
dslab.lessons.whole_raft.judge.judge_step("whole-raft", MyRaft, "retries", "restarts", seeds=(8311,))

# %% name="whole-raft-check-few-messages" tags=["check"] points=3 title="Step 7: sends few messages"
import dslab.lessons.whole_raft.judge

dslab.lessons.whole_raft.judge.judge_step("whole-raft", MyRaft, "few messages")

# %% name="whole-raft-check-latency" tags=["check"] points=3 title="Step 8: answers with low latency"
import dslab.lessons.whole_raft.judge

dslab.lessons.whole_raft.judge.judge_step("whole-raft", MyRaft, "low latency")

# %% [markdown] name="build-own-task" tags=["play"]
# ### Watch your cluster
#
# This lab runs your class against the same properties as the checks. Use it from your first election onwards. Click an
# entry in a log to see `next_index` and `match_index`, if you keep them as dicts and list them in `shows`.
#
# 1. Press play until a leader is elected. Then press *Request*, *Send* `x=1`, and watch the logs.
# 2. Click the leader and choose *Crash*. Check that the next leader still has your write.
#
# Note down one run in which a check caught your code, along with its schedule. You will need it for the written pages.

# %% name="build-own" tags=["play"] done=["did('request', 'x=1') then answered('x=1')", "did('request', 'x=1') then did('crash' where state.role == 'leader') then not any(role == 'leader') then any(role == 'leader')"] fold=true targets=["*Play*", ""]
Lab(cluster(MyRaft, 3, clients=2), seed=1, tab="Log", title="Your own cluster")

# %% [markdown] name="build-take-away-task" tags=["explain"]
# ### Run your store as real processes
#
# This step is optional and needs Linux or macOS. Run the checks, and then the next cell. It saves your class and a
# client as a program, and prints the command that starts it. Type `x=1`, and then `status` to find the leader's
# process id. Kill that process with `kill -9` in another terminal, and type `x`. The servers use free ports on this
# computer, and their disks are deleted when you press Ctrl-C.

# %% name="build-take-away" tags=["explain", "skip-writes-files"]
# %%take_away whole-raft raft/store.py
"""Runs three Raft servers as processes, and sends them each command that you type.

$ python store.py
"""
import contextlib
import sys

from dslab import start
from dslab.lessons.whole_raft.cluster import cluster

from answer import MyRaft

with contextlib.suppress(KeyboardInterrupt), start(cluster(MyRaft, 3, clients=1)) as running:
    servers = running.system.servers
    print("Type x=1 to write, x to read, status, or restart n1. Process ids:", running.pids, flush=True)
    for line in sys.stdin:
        match line.split():
            case ["restart", server] if server in servers:
                running.restart(server)
                reply = running.pids
            case [] | ["status"]:
                up = [node for node in running.states().values() if node.id in servers and node.status == "up"]
                reply = {node.id: (running.pids[node.id], node.role) for node in up}
            case _:
                try:
                    reply = running.request(line.strip()).result(10)
                except TimeoutError:
                    reply = "No reply yet, so the client keeps trying. Is a majority running?"
        print(reply, flush=True)

# %% [markdown] name="written-rules" tags=["explain"]
# ### Two written pages about the rules
#
# The proofs in the notes assume that every server follows the numbered rules, so "assumption" in the next two tasks
# means one of these rules. Identify it by its label or in words. You will need the rules for votes (R2 to R7),
# followers (R11 to R13), commits (R17) and retries (R19 to R21).

# %% [markdown] name="whole-raft-assumptions" tags=["written"] points=13 title="Where your code keeps each rule"
# ### First page: your code and the proof
#
# The proofs in parts 2.3 and 2.4 of [Consensus](../02-consensus.ipynb) rest on assumptions that code must keep. For each
# row, quote the lines of your answer that keep it. Say in one or two sentences why they are enough. Write at most 450 words
# in the next cell, without the quoted code.
#
# | Your page | Points |
# |---|---|
# | It shows why a server votes once in a term, and why a candidate counts each vote once and only in that term. | 2 |
# | It shows that term, vote and log are saved before a message depends on them. | 2 |
# | It shows the test that a candidate's log is at least as up to date. | 2 |
# | It shows what a follower checks before it stores entries, and why a late message deletes nothing that must stay. | 2 |
# | It shows when a leader commits, and why entries of older terms are safe then. | 2 |
# | It shows why a retry takes effect once, even after a change of leader or a restart. | 2 |
# | It shows why a deposed leader can't answer a get with a stale value. | 1 |

# %% [markdown] name="whole-raft-counterexample" tags=["written"] points=10 title="One counterexample that you met"
# ### Second page: one counterexample
#
# Explain one run in which a check caught your code. If none did, remove one of Raft's rules from your answer and take
# that run. Write at most 450 words in the next cell, without the schedule and the quoted code.
#
# | Your page | Points |
# |---|---|
# | It gives the step, the seed, the schedule and the broken property. | 1 |
# | It tells the run in order, with the terms and logs of the servers that matter. | 3 |
# | It quotes the wrong lines, and names the assumption that they broke. | 2 |
# | It says what a client could have seen because of this mistake, and how. | 2 |
# | It quotes the repair, and says why this excludes all such runs and not only this one. | 2 |

# %% [markdown] name="build-summary" tags=["reflect"]
# ### In short
#
# Raft's rules for votes, logs and commits together ensure that every later leader has each committed entry, provided
# that servers save their term, vote and log before a message depends on them. Running that log in order, and each
# request only once, makes the servers look like a single store. A missing rule may do no harm until a rare sequence of
# faults occurs, so a run without faults says little about your code.

# %% [markdown] name="build-reading" tags=["reading"]
# ### Reading
#
# - Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014), extended version, Figures 2, 3
#   and 8, and §8.
# - Ongaro, "Consensus: Bridging Theory and Practice" (2014), §6.4 on reads without the log, and §9.6 on pre-vote.
# - Gjengset, "Students' Guide to Raft" (2016), on the mistakes that students make most often.

# %% [markdown] name="build-next" tags=["reading"] needs=["workshops/sharded-bank"]
# To continue with your Raft, try the optional workshop [A sharded bank](sharded-bank.ipynb), in which three groups of
# your servers act as one bank.

# %% [markdown] name="whole-raft-quiz-task" tags=["explain"]
# ## Practise for the quiz on your own code
#
# If [your course's plan](../README.md#the-weeks) includes a quiz, it asks about the code you hand in here. Each
# question shows what one of your servers does with a few inputs, then changes one line of your code and asks where the
# server first behaves differently. The way to prepare is to understand what each line is for.
#
# Once your code passes the checks, **save this notebook and your files** and run the next cell. It draws new questions
# each time and tells you whether your code yields a *full sheet* of three questions. Find this out before the deadline,
# while you can still change the code.

# %% name="whole-raft-quiz" tags=["experiment"] fold="Practice for the quiz"
from dslab import practice

practice("whole-raft")
