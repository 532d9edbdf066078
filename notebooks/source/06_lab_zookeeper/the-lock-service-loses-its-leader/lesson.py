# %% [markdown] name="ensemble-why" tags=["why"]
# ## ZooKeeper's replication: the service loses its leader
#
# ZooKeeper's own recipe for a lock once had [a flaw](https://issues.apache.org/jira/browse/ZOOKEEPER-1262). If a server
# crashed just after creating a client's node, the client never learned which node was its own. In this part, you will
# build a lock that survives such crashes.

# %% name="ensemble-setup"
from dslab import Lab, Prediction, repeat_for_real
from dslab.lessons.zookeeper import questions
from dslab.protocols.zookeeper import scenes

from kazoo.exceptions import ConnectionLoss, NoNodeError, SessionExpiredError

from dslab import ZooKeeperLab
from dslab.lessons.zookeeper.playground import play_with
from dslab.lessons.zookeeper.recipes import wait_for_turn

# %% [markdown] name="ensemble-follower-task" tags=["predict"]
# ### A follower is cut off
#
# Together, ZooKeeper's servers are called an *ensemble*. Its leader orders all changes using the *ZAB* protocol, and
# each client talks to one of the servers.
#
# In our model, a session expires after 0.3 seconds of silence, and servers give up on each other after 0.5 seconds
# (their `syncLimit`). A holder stops working when it is `SUSPENDED`.
#
# 1. Press *Heal*. What does c1 learn?

# %% name="ensemble-follower" tags=["predict"] done=["did('heal') then c1.state == 'LOST'"] fold=true targets=["*Heal*"]
Lab(**scenes.cut_off_follower(), tab="Tree", predict=Prediction(**questions.CUT_OFF_FOLLOWER))

# %% [markdown] name="ensemble-cut-task" tags=["play"]
# ### Break it
#
# Now c1 is connected to the leader, z3.
#
# 1. Press *Partition*, click z3 and c1, and press *Cut 4 links*. Are there ever two padlocks?
# 2. Press *Start over*. Click z3 and choose *Crash*, and then z2 too. Does c1's session expire?
# 3. Write `at="z1", fencing=True` and run the cell. Repeat step 1 with z1. What do the tokens change?

# %% name="ensemble-cut" tags=["play"] done=["did('partition') then z3.role == 'looking' then c2.holding and c1.state == 'SUSPENDED'", "had('crash', 'z3') and had('crash', 'z2') then wait 700", "did('partition') then c1.holding and c2.holding and c2.token == 1 then c1.job == 'leaving'"] targets=["*Partition*; z3; c1; *Cut 4 links*", "*Start over*; z3; z2", ""]
model = Lab(**scenes.holder(at="z3", fencing=False), tab="Tree")
model

# %% [markdown] name="ensemble-cut-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# 1. No, c1 stops before c2 starts.
# 2. No, because ending a session is a write, which requires a quorum.
# 3. Two padlocks still appear, but once c2 has written, the file rejects c1's lower token and c1 gives up.
#
# </details>
#
# A follower that is cut off keeps answering pings until `syncLimit` has elapsed. If the session timeout is shorter than
# that, the leader can end the session first. Two clients then believe they hold the lock, so the file needs fencing
# tokens.
#
# A leader that is cut off also drops its clients after `syncLimit`. However, the other servers wait about as long
# before electing a new leader, which restarts every session's timeout, so here the holder stops in time. A pause or an
# earlier election can still produce two holders.
#
# ### Repeat it for real
#
# The next cell replays any faults from your last lab on three real servers, whose timeouts are ten times as long.
# Compare the outcomes in the table, and then press *Play*.

# %% name="ensemble-real" tags=["play"]
repeat_for_real(model)

# %% [markdown] name="ensemble-sync-task" tags=["explain"]
# ### One slow follower
#
# Below, one follower receives the leader's messages two seconds late. c1 changes a price from 10 to 12, and ZooKeeper
# confirms the write. Then c2 reads from the slow follower.
#
# ![](ensemble.svg)
#
# <details><summary>What does c2 read before and after it calls sync?</summary>
#
# Each server answers reads from its own replica, so c2 first reads 10. However, c2's server catches up with the leader
# before it answers `sync`. After that, c2 reads 12.
#
# </details>

# %% name="ensemble-sync" tags=["play"]
with ZooKeeperLab(chart=False) as lab:
    slow = lab.followers()[0]
    c1, c2 = lab.connect("c1", server=lab.leader()), lab.connect("c2", server=slow)
    c1.create("/price", b"10")
    c2.sync("/price")
    lab.delay(slow, seconds=2)
    c1.set("/price", b"12")
    print("c2 reads", c2.get("/price")[0].decode())
    c2.sync("/price")
    print("c2 reads", c2.get("/price")[0].decode())

# %% [markdown] name="ensemble-lost-task" tags=["explain"]
# ### A lost reply
#
# A call can raise `ConnectionLoss` or `SessionExpiredError`, and `c1.retry(function, *arguments)` repeats the call
# until it gets an answer. After `LOST`, kazoo automatically opens a new session, so being connected does not prove that
# you still hold the lock.
#
# c1 creates a sequential node, but the reply is lost, so `retry` resends the request.

# %% name="ensemble-lost" tags=["explain"]
with ZooKeeperLab(chart=False) as lab:
    c1 = lab.connect("c1")
    c1.create("/line")
    lab.lose_reply("c1")
    node = c1.retry(c1.create, "/line/n-", ephemeral=True, sequence=True)
    print("c1 knows of", node)
    print("The line is", sorted(c1.get_children("/line")))

# %% [markdown] name="ensemble-lost-answer" tags=["explain"]
# c1 now has two nodes but knows about only the second. The first blocks the line for as long as c1's session lasts.
#
# ![](leftover.svg)

# %% [markdown] name="zk-lock-service-statement" tags=["exercise"]
# ### Exercise: build a lock service (25 minutes)
#
# Write `lock_service`, which waits in line under `/line` and writes the job's lines. `/line` already exists.
#
# 1. Create a sequential node that disappears with your session. You must not block the line with a second node.
# 2. Call `wait_for_turn`, which survives lost connections.
# 3. Write each of `job.lines` once, in order. Your fencing token must be an `int` higher than those of all earlier
#    holders. The clients' clocks differ, so timestamps won't work.
# 4. Before each line, ask ZooKeeper whether your node still exists. If it is gone, or if the file rejects a line, stop
#    and return. Don't give up because of a lost connection: wait, and then finish the job.
# 5. Delete your node, which may already be gone.
#
# Any request or reply may be lost, and your session may end at any step. Your function must not raise an exception. It
# is called once for each of a client's jobs, and in this exercise the job itself never fails.
#
# You may use kazoo's `Lock` for steps 1, 2 and 5, but try step 1 yourself first. With `lock = zk.Lock("/line")`, the
# holder's node is `"/line/" + lock.node`.
#
# | name | meaning |
# |---|---|
# | `job.name` | A name that no other client has, such as `"c3"` or `"c30"`. |
# | `job.write(line, token)` | Writes one line, or returns `False` if the file has seen a higher token. |
# | `wait_for_turn(zk, node)` | Takes a full path and waits until that node is first in line or is gone. |
# | `wait_for_turn(zk, node, unique_name=True)` | Also deletes other nodes that have the same name before the digits. |
# | `zk.retry(function, *arguments)` | Repeats the call until it gets an answer, which may be `NoNodeError`. |
# | `zk.exists(node)` | Returns `None` if the node is gone. |
# | `zk.delete(node)` | Raises `NoNodeError` if the node is gone. |
#
# <details><summary>A hint for step 1</summary>
#
# Choose the part of the name before the ten digits so that a client can recognise its own node in
# `zk.get_children("/line")`. `zk.retry` can also repeat a function of your own that makes several calls.
#
# </details>
#
# <details><summary>A hint for step 3</summary>
#
# Look at where `lead` gets its token in part 6.1.
#
# </details>

# %% name="zk-lock-service-exercise" tags=["exercise"] points=10 service="zookeeper" learned="Your lock service survives lost replies, a paused holder and the crash of ZooKeeper's leader."
def lock_service(zk, job):
    ### BEGIN SOLUTION
    def find_or_create():
        for child in zk.get_children("/line"):
            if child.startswith(f"{job.name}-"):
                return f"/line/{child}"
        return zk.create(f"/line/{job.name}-", ephemeral=True, sequence=True)

    mine = zk.retry(find_or_create)
    wait_for_turn(zk, mine, unique_name=True)
    for line in job.lines:
        if not zk.retry(zk.exists, mine) or not job.write(line, int(mine[-10:])):
            break
    try:
        zk.retry(zk.delete, mine)
    except NoNodeError:
        return  # its session has ended, or the first attempt has worked
    ### END SOLUTION

# %% [markdown] name="zk-lock-service-hints" tags=["hints"]
# 1. Go through your requests to ZooKeeper one by one, and imagine that each is executed but its reply is lost. Which of
#    them can you safely repeat? What does a second `create` do, and what does a second `delete` raise?
# 2. Any request may need `zk.retry`, and your node needs a name that lets you find it again or delete a duplicate.
#    ZooKeeper gives each new node a higher number, so your node's name contains a token. Your session can end between
#    any two lines, and you must stop if either your node is missing or a line is rejected. It is not an error if your
#    node is already gone when you delete it.

# %% name="zk-lock-service-mutant-creates-again" tags=["mutant"] property="recognise its own node" catalogue="L5"
def lock_service(zk, job):
    node = zk.retry(zk.create, "/line/n-", ephemeral=True, sequence=True)
    wait_for_turn(zk, node)
    for text in job.lines:
        if not zk.retry(zk.exists, node):
            return
        job.write(text, int(node[-10:]))
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-mutant-trusts-the-connection" tags=["mutant"] property="being connected proves nothing" catalogue="L3"
import time

def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = zk.retry(join)
    wait_for_turn(zk, node)
    for text in job.lines:
        while not zk.connected:
            time.sleep(0.05)
        job.write(text, int(node[-10:]))
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-mutant-no-ticket" tags=["mutant"] property="it has no token" catalogue="T8"
def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = zk.retry(join)
    wait_for_turn(zk, node)
    for text in job.lines:
        if not zk.retry(zk.exists, node):
            return
        job.write(text)
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-mutant-same-ticket" tags=["mutant"] property="the same token" catalogue="T8"
def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = zk.retry(join)
    wait_for_turn(zk, node)
    for text in job.lines:
        if not zk.retry(zk.exists, node):
            return
        job.write(text, zk.retry(zk.exists, "/line").version)
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-mutant-clock-as-ticket" tags=["mutant"] property="share a clock"
import time

def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = zk.retry(join)
    wait_for_turn(zk, node)
    for text in job.lines:
        if not zk.retry(zk.exists, node):
            return
        job.write(text, time.time_ns())
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-mutant-never-looks" tags=["mutant"] property="without a connection" catalogue="L3"
def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = zk.retry(join)
    wait_for_turn(zk, node)
    for text in job.lines:
        if not job.write(text, int(node[-10:])):
            return
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-mutant-gives-up" tags=["mutant"] property="A lost connection is not a lost session" catalogue="L3"
def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = zk.retry(join)
    wait_for_turn(zk, node)
    for text in job.lines:
        if not zk.connected or not zk.retry(zk.exists, node):
            return
        job.write(text, int(node[-10:]))
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-mutant-creates-once" tags=["mutant"] property="is not repeated"
def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = join()
    wait_for_turn(zk, node)
    for text in job.lines:
        if not zk.retry(zk.exists, node):
            return
        job.write(text, int(node[-10:]))
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-mutant-deletes-once" tags=["mutant"] property="A lost request to delete"
def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = zk.retry(join)
    wait_for_turn(zk, node)
    for text in job.lines:
        if not zk.retry(zk.exists, node):
            return
        job.write(text, int(node[-10:]))
    try:
        zk.delete(node)
    except (ConnectionLoss, SessionExpiredError, NoNodeError):
        return

# %% name="zk-lock-service-mutant-expects-its-node" tags=["mutant"] property="gone before your `delete`"
def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = zk.retry(join)
    wait_for_turn(zk, node)
    for text in job.lines:
        if not zk.retry(zk.exists, node):
            return
        job.write(text, int(node[-10:]))
    zk.retry(zk.delete, node)

# %% name="zk-lock-service-mutant-ordinary-node" tags=["mutant"] property="Which kind of node vanishes" catalogue="L3"
def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", sequence=True)

    node = zk.retry(join)
    wait_for_turn(zk, node)
    for text in job.lines:
        if not zk.retry(zk.exists, node):
            return
        job.write(text, int(node[-10:]))
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-mutant-does-not-wait" tags=["mutant"] property="How does your function know"
def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = zk.retry(join)
    for text in job.lines:
        if not zk.retry(zk.exists, node):
            return
        job.write(text, int(node[-10:]))
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-requests" tags=["check"] points=3 title="Requests and replies get lost"
import dslab
dslab.judge_lock_service("zk-lock-service", lock_service, "create", "delete")

# %% name="zk-lock-service-leader" tags=["check"] points=2 title="The leader crashes"
import dslab
dslab.judge_lock_service("zk-lock-service", lock_service, "leader")

# %% name="zk-lock-service-session" tags=["check"] points=2 title="The holder's session ends"
import dslab
dslab.judge_lock_service("zk-lock-service", lock_service, "session")

# %% name="zk-lock-service-pause" tags=["check"] points=2 title="The leader crashes while the holder is paused"
import dslab
dslab.judge_lock_service("zk-lock-service", lock_service, "both")

# %% name="zk-lock-service-hidden" tags=["hidden"] points=1 title="The holder is paused at another line"
import dslab
dslab.judge_lock_service("zk-lock-service", lock_service, "pause", clients=4)

# %% [markdown] name="ensemble-again-task" tags=["play"]
# ### Lose the reply again
#
# Earlier, a lost reply left c1 with two nodes, one of which blocked the line. The next cell loses the same reply while
# c1 runs your function. This time c1 has only one node when it starts writing, and c2 gets its turn afterwards.

# %% name="ensemble-again" tags=["play"]
with ZooKeeperLab(chart=False) as lab:
    observer = lab.connect("c3")
    observer.create("/line")
    lab.start("c1", lock_service, lines=2, session=20, lose_reply=True)
    lab.write("c1")
    observer.sync("/line")
    print("The line is", observer.get_children("/line"))
    lab.start("c2", lock_service, lines=2, session=20)
    lab.finish()
    lab.print_file()

# %% [markdown] name="ensemble-own-task" tags=["play"]
# ### Your lock service at work
#
# Three clients run your function for up to two minutes. Lines from two jobs must never be interleaved. *Restart*
# revives a process, and *Stop* ends the run.
#
# 1. Press *Start*, and then *Pause the holder*. "One client at work" is soon violated, even with a correct lock: a
#    paused holder can't notice that its session has ended.
# 2. Press *Resume*. Does the old holder write again?
# 3. Try *Crash the holder* and *Crash the leader*. A new leader begins a new epoch and counts its changes from zero.
#    Together, the epoch and the count form a change's *zxid*.

# %% name="ensemble-own" tags=["play"]
chart = play_with(lock_service)
chart

# %% [markdown] name="ensemble-take-away-task" tags=["explain"]
# ### Take your lock with you
#
# This step is optional. Run the checks, and then the next cell. It saves itself and your answer as a program that does
# not need the course. Start it in two terminals, type a sentence into each, and stop one with Ctrl-C. If you have no
# ZooKeeper of your own, run this code in another cell afterwards, and use the addresses that it shows:
#
# ```python
# from dslab.services.zookeeper import zookeeper
#
# with zookeeper(3) as ensemble:
#     input(f"ZooKeeper is at {ensemble.hosts}. Press Enter to stop it.")
# ```
#
# A new ensemble starts with low fencing tokens again, so delete the program's `jobs.db` whenever you start one.

# %% name="ensemble-take-away" tags=["explain", "skip-writes-files"]
# %%take_away zk-lock-service lock/member.py server=ZooKeeper
"""Lists the live members. For each sentence that you type, it takes the lock and writes the words to jobs.db.

$ python member.py 127.0.0.1:2181
"""
import argparse
import secrets
import sqlite3
import sys
import time
from types import SimpleNamespace

from kazoo.client import KazooClient, KazooState

from answer import lock_service

parser = argparse.ArgumentParser()
parser.add_argument("hosts", help="HOST:PORT, or several of these separated by commas")
zk = KazooClient(parser.parse_args().hosts, command_retry={"max_tries": -1})  # by default, `retry` soon gives up
name = secrets.token_hex(4)
database = sqlite3.connect("jobs.db", isolation_level=None)
database.execute("CREATE TABLE IF NOT EXISTS lines (line TEXT, token INTEGER)")

def write(line, token):  # a single statement compares the token and writes, so nobody can get in between
    fenced = "INSERT INTO lines SELECT :line, :token WHERE NOT EXISTS (SELECT * FROM lines WHERE token > :token)"
    stored = database.execute(fenced, {"line": line, "token": token}).rowcount == 1
    print(f"{'Wrote' if stored else 'Rejected'} {line!r} with token {token}", flush=True)
    time.sleep(1)  # gives you time to interfere
    return stored

def join(state):  # a new session needs a new node, and a listener must not block
    if state == KazooState.CONNECTED:
        zk.create_async(f"/members/{name}", ephemeral=True, makepath=True)

zk.add_listener(join)
try:
    zk.start()
    zk.ensure_path("/line")
    zk.ensure_path("/members")
    zk.ChildrenWatch("/members", lambda names: print(f"I am {name}. Members:", *sorted(names), flush=True))
    for sentence in sys.stdin:
        lock_service(zk, SimpleNamespace(name=name, lines=sentence.split(), write=write))
except zk.handler.timeout_exception:
    sys.exit("ZooKeeper does not answer. Start it, or correct the address.")
except KeyboardInterrupt:
    pass
finally:
    zk.stop()  # ends the session, so our nodes vanish at once
    zk.close()

# %% [markdown] name="ensemble-summary" tags=["reflect"]
# ### In short
#
# ZAB puts all writes into a single log, and each server answers reads from its own replica. Suppose that each client
# sticks to one session, never loses a reply, and never sends a write twice. Then writes are linearizable, and the
# history as a whole is sequentially consistent. Reads may be stale, in rare cases even after `sync`. After a lost
# connection, a write may or may not have taken effect, and a read may miss it. A client that retries a `create`
# therefore puts a unique id in its nodes' names, keeps one of them, and deletes the others.

# %% [markdown] name="ensemble-notes" tags=["notes"]
# ### Notes: what ZooKeeper guarantees

# %% [markdown] name="ensemble-notes-model" tags=["notes"]
# #### System model
#
# The tree is stored on a fixed set of servers, which may crash and restart with their disks intact. The system is
# asynchronous, connections may break, and nobody is Byzantine. As in part 3.1, a client waits for each reply before
# starting its next operation. An operation is one call made by the program, even if `retry` sends several requests for
# it. If a call ends without a reply, as with `ConnectionLoss`, we treat the caller as a new client from then on. The
# reason is that the unanswered request may still take effect after the caller's next operation.
#
# We argue from three guarantees in ZooKeeper's documentation, without proving them. A rejected write, such as one with
# the wrong version, counts as a write that changes nothing. The expiry of a session counts as an unanswered write that
# deletes the session's ephemeral nodes.
#
# - **G1.** The committed writes form a single log, ordered by zxid. The log is append-only, even when the leader
#   changes. A request enters it at most once, and only after being sent (*ZooKeeper Internals*).
# - **G2.** Each server applies this log in order but may lag behind. It answers a write after applying it, and answers
#   a read from what it has applied so far (same source).
# - **G3.** While a connection lasts, its requests obey FIFO client order. A session reconnects only to a server that
#   has applied everything the session has seen (*Programmer's Guide*, on consistency).
#
# ![](behind.svg)
#
# #### Definitions
#
# - An *ensemble* is the set of servers that together run one ZooKeeper service.
# - *ZAB*, or ZooKeeper Atomic Broadcast, is the protocol by which ZooKeeper's servers agree on a single order of
#   writes. It is a total order broadcast that also preserves primary order.
# - *Primary order* means that a leader's changes are delivered in that leader's order, without gaps, and after any
#   delivered changes from earlier leaders.
# - A *zxid* is the number of a write in ZooKeeper's log. It is a pair consisting of the leader's epoch and a counter,
#   and zxids are compared by epoch first.
# - *FIFO client order* means that the requests of one session are executed in the order in which they were sent.

# %% [markdown] name="ensemble-problem-counter" tags=["problem"]
# **Problem 1 (5 marks).** A counter in a znode starts at 0 with version 0, and the node is never deleted. A client
# reads the value and version, then writes the value plus 1, conditional on that version. Nobody writes in any other
# way. Prove that the counter equals the number of successful writes, even though reads may be stale. Now suppose that a
# client loses a reply, retries its write, and gets `BadVersionError`. Could its increment have taken effect?
#
# <details><summary>Solution and marks</summary>
#
# - We show by induction on the log that after $k$ successful writes, both the value and the version are $k$. This holds
#   for 0. **(1)**
# - A read returns the state after some prefix of the log (G2), so its value equals its version. **(1)**
# - The next successful write specifies version $k$, so its client must have read the value $k$. The write sets both to
#   $k + 1$. **(1)**
# - A rejected write changes nothing, so a stale read costs only a retry. **(1)**
# - Yes. Its own first attempt may have raised the version, in which case starting over would increment the counter
#   twice. **(1)**
#
# </details>

# %% name="ensemble-problem-counter-key" tags=["key"]
from dslab.problems import Problem, ProofLines, Value

Problem(
    proof=ProofLines(
        {"We show by induction on the log that $k$ successful writes leave both value and version at $k$.": [],
         "Before the first write, both are 0.": [],
         "A read reflects a prefix of the log (G2), so by the hypothesis its value equals its version.": [1],
         "After $k$ successful writes, the next one to succeed specifies version $k$.": [],
         "The client of that write thus read the value $k$, so the write sets both to $k + 1$.": [3, 4],
         "Since rejected writes change nothing, this completes the induction.": [2, 5]},
        {"Every read returns the latest value, since there is a single log (G1).": "May a server lag behind that log?",
         "No other client writes between a client's read and its write.": "What would stop another client?"}),
    took_effect=Value("whether its increment could have taken effect: True or False", True,
                      "Whose write may have changed the version?"),
    afterwards="Now write the proof in your own words, and compare it with the solution.",
    opposites={"took_effect": "conclude"},
)

# %% [markdown] name="ensemble-notes-zab" tags=["notes"]
# #### How ZAB works
#
# This is a sketch of how ZooKeeper maintains a single append-only log (G1). The leader assigns the next zxid to each
# write and proposes the write to its followers over order-preserving channels. Each follower saves the proposal to disk
# and acknowledges it. Once a quorum has done so, the leader commits the write and informs the followers. A quorum is a
# majority of the servers, counting the leader.
#
# ![](zab.svg)
#
# The leader computes each proposal from the state produced by its earlier proposals. For example, it proposes "set
# `/price` to 14, as version 2" because its previous proposal creates version 1. No server may therefore deliver a
# proposal without the earlier ones. For the same reason, a new leader delivers all surviving changes from earlier
# leaders before computing its own.
#
# When the leader fails, the servers elect the one with the most up-to-date log within a quorum. Each committed write is
# stored by a quorum, and any two quorums overlap, so some voter has the write. This alone does not show that the
# elected server has it; the Zab paper gives the rest of the argument. The new leader chooses a higher epoch, and a
# quorum agrees to reject lower epochs, so that the old leader cannot commit any new writes. The new leader then makes a
# quorum's logs identical to its own, which commits its entire log. Only then does it propose new writes.
#
# ![](recovery.svg)
#
# An epoch corresponds to a term in Raft, and the choice of the most up-to-date log corresponds to Raft's election
# restriction.

# %% [markdown] name="ensemble-notes-argument" tags=["notes"]
# #### Assumptions
#
# - **A1.** The request for each write is sent only once.
# - **A2.** All of a client's operations go through one session.
# - **A3.** After some time $t$, a client sends a write of its own, receives the reply, and only then reads.
#
# #### The claims
#
# **Claim 6.3.1.** Under A1, the writes are linearizable.
#
# **Claim 6.3.2.** Under A1 and A2, the history of all reads and writes is sequentially consistent. In particular, a
# client has monotonic reads and reads its own writes.
#
# **Claim 6.3.3.** Under A1 to A3, the read in A3 sees a state that reflects all writes answered before $t$, and
# possibly further writes.
#
# **Argument.** We construct a single legal order of all operations, in which each reply agrees with the operations
# before it. The log orders the writes, and each read is placed at the point that its server had reached in the log.
#
# 1. Each write appears in the log at most once, because its request is sent only once (A1, G1). Each answered write
#    appears in the log, because a server answers only after applying it (G2). We omit the unanswered writes that never
#    enter the log. The replies agree with the log order, because servers apply the writes in that order (G2).
# 2. Suppose that one write is answered before another is sent. By then, the first write is already in the log, and
#    since the log is append-only, the second comes after it (G1). The log order thus respects real time, which
#    establishes Claim 6.3.1.
# 3. Place each answered read after the last write that its server had applied. If several reads fall at the same
#    position, order them by the time of their replies. Each read returns the state at its position (G2), so the order
#    is legal.
# 4. A client's read comes after that client's earlier operations. All of these belong to one session (A2), and a
#    session never moves to a server that lags behind what the session has seen (G3). The server that answers the read
#    has therefore applied everything that the earlier operations wrote or saw (G2).
# 5. A client's write also comes after its earlier operations. Everything that they wrote or saw was in the log before
#    this write was sent, so this write is appended later (G1). Together with steps 3 and 4, this establishes Claim
#    6.3.2.
# 6. The client sends its own write after $t$ (A3), so by step 2, every write answered before $t$ precedes it. By
#    step 4, the client's write in turn precedes its read. This establishes Claim 6.3.3. ∎
#
# ![](writes.svg)
#
# ![](reads.svg)
#
# ![](fresh.svg)

# %% [markdown] name="ensemble-problem-histories" tags=["problem"]
# **Problem 2 (4 marks).** `/price` is initially 10. c1 sets it to 12 and then to 14, and receives both replies.
# Afterwards, c2 reads it twice in one session. Which of these results can ZooKeeper return: (a) 10 and 12, (b) 14 and
# 12, (c) 14 and 14? Which of the histories are linearizable? What can c2 read if it first creates a node?
#
# <details><summary>Solution and marks</summary>
#
# - (a) is possible: c2's server is lagging and applies one write between the reads. **(1)**
# - (b) is impossible by Claim 6.3.2, because no legal order respects the order of each client's own operations. **(1)**
# - (c) is possible, and it is the only linearizable one. **(1)**
# - By Claim 6.3.3, c2 can read only 14 after its own write. **(1)**
#
# </details>

# %% name="ensemble-problem-histories-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    possible=Choice("the possible results", ["a", "c"],
                    {"b": "Can one session see a write, and later a state from before that write?"},
                    "How far behind may c2's server be, and may it catch up between the reads?"),
    linearizable=Choice("the linearizable ones", ["c"],
                        {"a": "Had both writes been answered before c2's first read began?",
                         "b": "Which write was the last to be answered before c2's second read?"},
                        "What would a single copy of `/price` return?"),
    after_create=Value("the set of prices that c2 can read after its create", {14},
                       "Where is c2's `create` in the log, and what has its server applied when it answers?"),
)

# %% [markdown] name="ensemble-notes-without" tags=["notes"]
# #### Drop an assumption
#
# The last two rows modify the `sync` cell under "One slow follower". For A2, think of c1 and c2 as two sessions of the
# same client.
#
# | without | what to change | what happens | first false line |
# |---|---|---|---|
# | A1 | Run "A lost reply" as it stands. | `retry` sends the same `create` twice, producing two nodes. | step 1 |
# | A2 | Add `print(c1.get("/price")[0])` before c2's first read. | The client reads 12 and then 10. | step 4 |
# | A3 | Delete the second `sync`. | c2 reads 10 again, although the write of 12 was answered. | step 6 |
#
# To satisfy A3, replace that `sync` with `c2.create("/mark")`. c2 then reads 12.
#
# #### What the claims do not say
#
# ZooKeeper as a whole is not linearizable, because a read may be stale. Writing before reading helps (A3), because the
# write requires a quorum. `sync` is no substitute for that write: it lets a server catch up with its leader, but no
# quorum confirms that this leader is still in charge. A leader that has been replaced but has not yet noticed can
# answer the `sync`, and the next read then misses the new leader's writes. This is unlikely but possible.
#
# In Claim 6.3.3, the read is only as fresh as the client's own write.
#
# If the reply to a write is lost, the program's subsequent operations count as those of a new client. They need not be
# ordered after that write, so a later read need not reveal whether the write takes effect.
#
# This matters for the lock. Suppose that c1 loses the reply to its `create`, fails to find its node, and creates
# another. If the first `create` takes effect after all, c1 has two nodes. The extra node does not produce a second
# holder, but it can block the line until c1's session ends. c1 therefore keeps the node that it is using to wait and
# deletes its other nodes, even those with lower numbers:
#
# ```text
# retry: mine := a node with my unique name, created if I find none
# wait in line; in each list, delete my other nodes
# while lines remain, mine exists and no write is rejected:
#     write the next line, with mine's number as the token
# retry: delete mine
# ```
#
# An extra node that appears after c1 last reads the list remains until the session ends, because c1 never sees it.
#
# When a holder checks that its node exists, that check is also a read. The answer may be stale, and the session may end
# right after the check, so a lock service still needs fencing tokens.
#
# All three claims are about safety. They do not say that a write is ever answered, since no write is committed without
# a quorum.
#
# #### In real systems
#
# Each server answers reads on its own, so adding servers increases read throughput. This is why ZooKeeper accepts stale
# reads. etcd chooses the opposite default: its reads are linearizable, but a client may request faster reads that can
# be stale.
#
# Our lock uses a node's sequence number as its fencing token. This is safe only as long as the parent is never deleted,
# because a new parent starts counting from 0 again. The node's `czxid`, the zxid of its `create`, requires no such
# condition.

# %% name="ensemble-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "A2",
    "Without A2, a client has two sessions. After `/price` has changed from 10 to 12, the client reads 12 at the "
    "leader, and then 10 at a slow follower.",
    Line("step 2", "The order of the writes in the log respects real time.", "true",
         "This step concerns only writes, which still form a single log."),
    Line("step 3", "Each read returns the state at its position in the order.", "true",
         "The read of 10 is placed before the write of 12, where 10 is the right answer."),
    Line("step 4", "In that order, a read follows its client's earlier operations.", "first",
         "The second read is placed before the first. G3 prevents this only within one session."),
    Line("Claim 6.3.2", "The history is sequentially consistent.", "later",
         "No legal order has this client read 12 and then 10, but a step has failed before the claim does."),
)

# %% [markdown] name="ensemble-problem-message" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** A program removes a user from the znode `/allowed` and receives the reply. It then notifies a
# web server over HTTP. The web server reads `/allowed` in its own session and must not find the user there. Judge three
# designs: before reading, the web server waits for a second, calls `sync`, or writes to some node. Find a fourth that
# needs no additional write.
#
# <details><summary>Solution and marks</summary>
#
# - Waiting is not safe, because a server may be more than a second behind. **(1)**
# - `sync` nearly always works, but it fails if it is answered by a leader that has been replaced. **(1)**
# - Writing first is safe by Claim 6.3.3, at the cost of a round trip to a quorum. **(1)**
# - The HTTP message can carry the node's new version, and the web server rereads until it sees at least that
#   version. **(1)**
#
# </details>

# %% [markdown] name="ensemble-problem-zab" tags=["problem"]
# **Problem 4 (4 marks).** Read §I and §III of the Zab paper. State local primary order and primary integrity. A leader
# proposes "create `/a`" and then "create `/a/b`", but crashes before either is committed. Why is it not enough for all
# servers to deliver the same changes in the same order? Which of these two changes can survive under Zab?
#
# <details><summary>Solution and marks</summary>
#
# - Local primary order: a server that delivers a leader's change has already delivered every change that this leader
#   proposed earlier in that epoch. **(1)**
# - Primary integrity: before a leader proposes anything, it delivers every change from an earlier epoch that any server
#   ever delivers. **(1)**
# - Total order allows all servers to deliver only the second change. That change was computed for a tree containing
#   `/a`, so it would create a node without a parent. **(1)**
# - The possible outcomes are neither change, only the first, or both. **(1)**
#
# </details>

# %% [markdown] name="ensemble-problem-ready" tags=["problem", "solution"]
# **Problem 5 (7 marks): A configuration in ZooKeeper.** The nodes `/host`, `/port` and `/ready` exist in ZooKeeper. A
# single writer deletes `/ready`, sets `/host`, sets `/port`, and recreates `/ready`, once and in that order. A reader
# finds that `/ready` exists and then reads `/host` and `/port`. Each uses one session, and no connection breaks.
#
# (a) State what ZooKeeper guarantees for writes and for reads, in terms of linearizability and sequential consistency.
#
# (b) Show that the reader gets both new values if it has found the new `/ready`.
#
# (c) Give a run in which the reader gets one old value and one new one.
#
# (d) Would it be enough to check again after the reads that `/ready` exists?
#
# (e) Fix the reader, and explain why your fix works.
#
# <details><summary>Solution and marks</summary>
#
# - (a) Writes are linearizable. Histories that include reads are only sequentially consistent, so a read may be
#   stale. **(1)**
# - (b) In the total order of writes, both `set` calls precede the creation of the new `/ready`. **(1)**
# - (b) The reader's later reads see at least the writes that its first one saw, so both values are new. **(1)**
# - (c) The reader finds the old `/ready` and reads the old host. The writer then performs all four steps, and the
#   reader gets the new port. **(1)**
# - (d) No. In that run, `/ready` exists at the second check too. **(1)**
# - (e) The reader must check that `/ready` is still the same node, using the zxid of the node's creation, and otherwise
#   start over. **(1)**
# - (e) If it is the old node both times, both reads came before its deletion. If it is the new one, both came after the
#   changes. **(1)**
#
# Any fix that never accepts a mixed pair earns both rows of (e) if it is justified. One example is a watch on `/ready`,
# because its notification arrives before any data that was changed later.
#
# </details>

# %% [markdown] name="ensemble-reading" tags=["reading"]
# ### Reading
#
# - ZooKeeper's *Programmer's Guide* and *ZooKeeper Internals*, both on its consistency guarantees.
# - Junqueira, Reed and Serafini, *Zab: High-performance Broadcast for Primary-backup Systems* (2011).
# - kazoo's documentation, on connection states and retries.
