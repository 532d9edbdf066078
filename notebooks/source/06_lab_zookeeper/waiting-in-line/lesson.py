# %% [markdown] name="line-why" tags=["why"]
# ## Watches and sequential nodes: waiting in line
#
# Google has a service like ZooKeeper, called Chubby. In 2006, its designer reported that developers kept writing loops
# that asked for a missing file again and again. The team slowed these loops down and tried to teach the developers. But
# the loops kept coming.
#
# The lock of part 6.1 has such a loop, too: every waiting client asks ten times a second. In this part, you will build
# a lock whose clients sleep until ZooKeeper wakes them.

# %% name="line-setup"
import threading

from dslab import Lab, Prediction
from dslab.lessons.zookeeper import questions
from dslab.protocols.zookeeper import scenes

# Only real ZooKeeper needs the rest.
from kazoo.exceptions import BadVersionError

from dslab import ZooKeeperLab
from dslab.lessons.zookeeper import herd, lessons

# %% [markdown] name="line-predict-task" tags=["predict"]
# ### A lock with a watch
#
# When a client reads a node, it can ask ZooKeeper to tell it of a change. This is called a *watch*.
#
# Now a client that can't create `/lock` sets a watch on it and sleeps. When the watch wakes it, the client tries again.
#
# In this model, an eye marks a watch.
#
# 1. Press *Start over*. Click c1 and choose *Crash*. The others sleep until its session expires.
# 2. Press *Start over*. Click c3 and choose *Pause*. The others overtake it.

# %% name="line-predict" tags=["predict"] done=["did('crash', 'c1' where state.holding) then c2.wakeups >= 1 and c3.wakeups >= 1 and c4.wakeups >= 1 and c5.wakeups >= 1", "did('pause', 'c3') then c3.job == 'waiting' and c4.written >= 1 and c5.written >= 1"] fold=true
Lab(**scenes.herd(), predict=Prediction(**questions.HERD_WAKES))

# %% [markdown] name="line-break-task" tags=["play"]
# ### Tell me when it changes
#
# With the real ZooKeeper, kazoo calls the function that you pass as `watch=`.
#
# Below, c2 watches `/price`, and c1 changes it. (Ignore `sync` here.) Add more prices to the list. How many changes
# does c2 miss?

# %% name="line-break" tags=["play"]
with ZooKeeperLab(chart=False) as lab:
    c1, c2 = lab.connect("c1"), lab.connect("c2")
    c1.create("/price", b"10")
    told = threading.Semaphore(0)  # counts how often c2 is told
    c2.sync("/price")
    c2.get("/price", watch=lambda event: told.release())
    for price in [b"11"]:
        c1.set("/price", price)
        print("c1 sets the price to", price.decode())
    c2.sync("/price")
    while told.acquire(timeout=1):
        print("c2 is told of a change.")

# %% [markdown] name="line-break-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# c2 misses all changes but the first, because a watch fires only once. Its message does not contain the new price
# either. So a client that is told of a change reads the node again, and sets a new watch in the same call.
#
# </details>

# %% [markdown] name="line-count-task" tags=["experiment"]
# Estimate the wake-ups of 100 real clients, first if all watch `/lock`, and then if they stand in a line.

# %% name="line-count" tags=["predict"]
herd.count_wake_ups(clients=100)

# %% [markdown] name="line-count-answer" tags=["predict"]
# <details><summary>Why are the numbers so different?</summary>
#
# Each time `/lock` is deleted, all waiting clients wake up, although only one can get the lock. This is called the
# *herd effect*. Here each job lasts until all others watch again, which makes 99 + 98 + … + 1 = 4,950 wake-ups. In a
# line, each of the 99 waiting clients is woken once.
#
# </details>
#
# ### A number for each client
#
# To form a line, the clients need numbers. With `sequence=True`, ZooKeeper appends ten digits to a new node's name, so
# `/line/n-` becomes `/line/n-0000000007`, for example. Each later node below `/line` gets a higher number. Such a node
# is called a *sequential node*.
#
# ![](line.svg)

# %% [markdown] name="zk-queue-statement" tags=["exercise"]
# ### Exercise: wait in line (20 minutes)
#
# Write `in_line`, which waits for its turn, calls `job.run()` once, and frees the lock. Don't use kazoo's `Lock`,
# `Election` or `Semaphore`.
#
# - The node `/line` exists already. First, a client creates `/line/n-` as a sequential node.
# - The client with the lowest number has the lock.
# - A waiting client watches only the node right before its own. It does not ask again and again. If its watch has
#   not fired for five seconds, it may look at the line again.
# - That node may vanish just before the watch is set. Then the client goes on at once.
# - The holder may crash, and so may a waiting client. A crashed client must not block the line.
# - Delete your node at the end, also if the job raises an exception.
#
# Connections are never lost in this exercise.
#
# | call | what it does |
# |---|---|
# | `zk.create(path, sequence=True)` | It returns the whole path of the new node. You can add `ephemeral=True`. |
# | `zk.get_children("/line")` | It returns bare names, such as `"n-0000000007"`, in no particular order. |
# | `zk.exists(path, watch=...)` | It returns facts about the node, or `None` if there is no such node. |
#
# To sleep until a watch fires, make an event with `woken = threading.Event()` and pass
# `watch=lambda event: woken.set()`. Then `woken.wait()` sleeps until kazoo has called your function. A watch fires only
# once, and an event stays set. So make a new event and set a new watch each time you wait.

# %% name="zk-queue-exercise" tags=["exercise"] points=8 service="zookeeper" learned="Your clients get the lock in the order in which they came, and a free lock wakes only one of them."
def in_line(zk, job):
    ### BEGIN SOLUTION
    mine = zk.create("/line/n-", job.name.encode(), ephemeral=True, sequence=True)
    try:
        while True:
            before = [f"/line/{one}" for one in zk.get_children("/line") if f"/line/{one}" < mine]
            if not before:
                break
            gone = threading.Event()
            if zk.exists(max(before), watch=lambda event, gone=gone: gone.set()):
                gone.wait()
        job.run()
    finally:
        zk.delete(mine)
    ### END SOLUTION

# %% [markdown] name="zk-queue-hints" tags=["hints"]
# 1. On paper, c1 has the lock, and c2 and c3 wait behind it in this order. Now c2 crashes, and the watch of c3 fires.
#    Does c3 have the lock? What must it find out before it can run its job or sleep again?
# 2. Create your ephemeral node once, and read the line afresh after every wake-up, since only the first place gives
#    you the lock. Sort the names, and remember that `create` returns a whole path while `get_children` returns bare
#    names. Sleep only if the call that sets the watch says that the node before yours still exists. Delete your node
#    in a `finally` block.

# %% name="zk-queue-mutant-watches-first" tags=["mutant"] property="How many clients are woken" catalogue="L4"
def in_line(zk, job):
    node = zk.create("/line/n-", ephemeral=True, sequence=True)
    try:
        while (first := "/line/" + min(zk.get_children("/line"))) != node:
            told = threading.Event()
            if zk.exists(first, watch=lambda event, told=told: told.set()):
                told.wait()
        job.run()
    finally:
        zk.delete(node)

# %% name="zk-queue-mutant-always-waits" tags=["mutant"] property="already gone when your watch arrives" catalogue="L2"
def in_line(zk, job):
    node = zk.create("/line/n-", ephemeral=True, sequence=True)
    try:
        while ahead := [one for one in sorted(zk.get_children("/line")) if "/line/" + one < node]:
            told = threading.Event()
            zk.exists("/line/" + ahead[-1], watch=lambda event, told=told: told.set())
            told.wait()
        job.run()
    finally:
        zk.delete(node)

# %% name="zk-queue-mutant-looks-once" tags=["mutant"] property="Does that make yours the first" catalogue="L2"
def in_line(zk, job):
    node = zk.create("/line/n-", ephemeral=True, sequence=True)
    try:
        ahead = [one for one in sorted(zk.get_children("/line")) if "/line/" + one < node]
        told = threading.Event()
        if ahead and zk.exists("/line/" + ahead[-1], watch=lambda event: told.set()):
            told.wait()
        job.run()
    finally:
        zk.delete(node)

# %% name="zk-queue-mutant-watches-parent" tags=["mutant"] property="How many clients are woken" catalogue="L4"
def in_line(zk, job):
    node = zk.create("/line/n-", ephemeral=True, sequence=True)
    told = threading.Event()
    try:
        while "/line/" + min(zk.get_children("/line", watch=lambda event: told.set())) != node:
            told.wait()
            told.clear()
        job.run()
    finally:
        zk.delete(node)

# %% name="zk-queue-mutant-asks-again" tags=["mutant"] property="How can it be told instead"
def in_line(zk, job):
    node = zk.create("/line/n-", ephemeral=True, sequence=True)
    try:
        while "/line/" + min(zk.get_children("/line")) != node:
            threading.Event().wait(0.1)
        job.run()
    finally:
        zk.delete(node)

# %% name="zk-queue-mutant-one-event" tags=["mutant"] property="Does your function really sleep"
def in_line(zk, job):
    node = zk.create("/line/n-", ephemeral=True, sequence=True)
    told = threading.Event()
    try:
        while ahead := [one for one in sorted(zk.get_children("/line")) if "/line/" + one < node]:
            if zk.exists("/line/" + ahead[-1], watch=lambda event: told.set()):
                told.wait()
        job.run()
    finally:
        zk.delete(node)

# %% name="zk-queue-mutant-ignores-its-watch" tags=["mutant"] property="Does your function really sleep"
def in_line(zk, job):
    node = zk.create("/line/n-", ephemeral=True, sequence=True)
    try:
        while ahead := [one for one in sorted(zk.get_children("/line")) if "/line/" + one < node]:
            zk.exists("/line/" + ahead[-1], watch=print)
            threading.Event().wait(0.1)
        job.run()
    finally:
        zk.delete(node)

# %% name="zk-queue-mutant-ordinary-node" tags=["mutant"] property="Which kind of node vanishes" catalogue="L3"
def in_line(zk, job):
    node = zk.create("/line/n-", sequence=True)
    try:
        while ahead := [one for one in sorted(zk.get_children("/line")) if "/line/" + one < node]:
            told = threading.Event()
            if zk.exists("/line/" + ahead[-1], watch=lambda event, told=told: told.set()):
                told.wait()
        job.run()
    finally:
        zk.delete(node)

# %% name="zk-queue-mutant-unsorted" tags=["mutant"] property="in no particular order"
def in_line(zk, job):
    node = zk.create("/line/n-", ephemeral=True, sequence=True)
    try:
        while place := (names := zk.get_children("/line")).index(node.removeprefix("/line/")):
            told = threading.Event()
            if zk.exists("/line/" + names[place - 1], watch=lambda event, told=told: told.set()):
                told.wait()
        job.run()
    finally:
        zk.delete(node)

# %% name="zk-queue-watches" tags=["check"] points=3 title="Each client watches the one before it"
import dslab
dslab.judge_queue("zk-queue", in_line, "watches", "exception", clients=4)

# %% name="zk-queue-crash" tags=["check"] points=2 title="A waiting client crashes"
import dslab
dslab.judge_queue("zk-queue", in_line, "crash")

# %% name="zk-queue-missed" tags=["check"] points=2 title="The holder leaves before the watch is set"
import dslab
dslab.judge_queue("zk-queue", in_line, "missed")

# %% name="zk-queue-hidden" tags=["hidden"] points=1 title="Several waiting clients crash"
import dslab
dslab.judge_queue("zk-queue", in_line, "crash", clients=5)

# %% [markdown] name="line-by-hand-task" tags=["explain"]
# ### A barrier and a queue
#
# You can build other tools from the same calls. A barrier makes clients wait for a common start: they watch a node
# until it is deleted. A queue keeps tasks in order, with one sequential node for each task.
#
# Below, c2 takes two tasks once c1 opens the barrier.

# %% name="line-by-hand" tags=["explain"]
with ZooKeeperLab(chart=False) as lab:
    c1, c2 = lab.connect("c1"), lab.connect("c2")
    c1.create("/barrier")
    c2.sync("/")
    opened = threading.Event()
    c2.exists("/barrier", watch=lambda event: opened.set())
    for task in b"wash", b"dry":
        c1.create("/tasks/n-", task, sequence=True, makepath=True)  # also creates /tasks
    c1.delete("/barrier")
    opened.wait()
    for name in sorted(c2.get_children("/tasks")):
        print("c2 takes", name, c2.get(f"/tasks/{name}")[0].decode())
        c2.delete(f"/tasks/{name}")

# %% [markdown] name="line-library-task" tags=["explain"]
# kazoo has these tools ready-made, and its `Lock` waits in line as yours does. The next cell does the same work with
# them.
#
# `Queue` deletes a task as soon as a client takes it. If that client then crashes, the task is lost. kazoo's
# `LockingQueue` keeps the task until the client says that it is done.

# %% name="line-library" tags=["explain"]
with ZooKeeperLab(chart=False) as lab:
    c1, c2 = lab.connect("c1"), lab.connect("c2")
    c1.Barrier("/barrier").create()
    for task in b"wash", b"dry":
        c1.Queue("/tasks").put(task)
    c1.Barrier("/barrier").remove()
    c2.sync("/")
    c2.Barrier("/barrier").wait()
    with c2.Lock("/kitchen"):
        while task := c2.Queue("/tasks").get():
            print("c2 takes", task.decode())

# %% [markdown] name="line-version-task" tags=["explain"]
# ### A write with a version
#
# A change to a single node needs no lock. Each node has a version, which grows with each `set`. A *conditional write*
# names the version that the client has read. If the version has changed since then, ZooKeeper changes nothing, and
# kazoo raises `BadVersionError`.
#
# Below, c1 and c2 each sell one of ten items. Run the cell. Then remove `version=stat.version`, and run it again. What
# is the stock now?
#
# <details><summary>Answer</summary>
#
# It is 9, although two items were sold. c2 has overwritten c1's change, which is a lost update.
#
# </details>

# %% name="line-version" tags=["explain"]
with ZooKeeperLab(chart=False) as lab:
    c1, c2 = lab.connect("c1"), lab.connect("c2")
    c2.create("/stock", b"10")
    stock, stat = c2.get("/stock")
    c1.set("/stock", b"9", version=0)  # c1 sells an item between c2's read and c2's write
    while True:
        print("c2 has read", stock.decode(), "with version", stat.version)
        try:
            c2.set("/stock", str(int(stock) - 1).encode(), version=stat.version)
            break
        except BadVersionError as error:
            print("c2's write is refused:", repr(error))
            stock, stat = c2.get("/stock")
    print("After two sales, the stock is", c2.get("/stock")[0].decode())

# %% [markdown] name="line-summary" tags=["reflect"]
# ### In short
#
# Each client creates an ephemeral sequential node, and the lowest number holds the lock. A waiting client watches only
# the node before its own, which avoids the herd effect. It sleeps only if that node still existed when the watch was
# set, and reads the line again after each wake-up. Clients then get the lock in the order of their nodes, which is FIFO
# fairness. If every job ends and no connection is lost, no running client waits forever.

# %% [markdown] name="line-notes" tags=["notes"]
# ### Notes: why the line is fair

# %% [markdown] name="line-notes-model" tags=["notes"]
# #### System model
#
# Clients ask for the lock by creating nodes below `/line`. A client holds the lock from the start of its job until its
# node is gone.
#
# - **M1.** `/line` is empty at first and is never deleted. Its nodes change only by the rules below and when a session
#   ends (G4), and their counter does not overflow.
# - **M2.** The system is asynchronous, and clients may crash. A running client keeps taking steps. It keeps its
#   connection and its session, so every request is answered.
#
# We argue from four guarantees in ZooKeeper's *Programmer's Guide*, and do not prove them.
#
# - **G1.** All writes take effect in one order. A sequential node gets a higher number than all earlier ones below its
#   parent, until the counter overflows (on the data model).
# - **G2.** A read shows the tree at one point of that order. This point is not before anything that the session has
#   written, read or been told of (on consistency).
# - **G3.** `exists` reads a node and sets a watch in one atomic step. If it finds the node, the client is told once
#   when that node is deleted (on watches).
# - **G4.** A crashed client's session ends, and its ephemeral nodes vanish (on sessions).
#
# #### Definitions
#
# - A *watch* is a request, made with a read, to be told once of the next change to what was read. The message does not
#   contain the new data.
# - A *sequential node* is a znode to whose name ZooKeeper appends a number. This number grows with each such node below
#   the same parent.
# - The *herd effect* is the waking of many waiting clients by an event that lets only one of them go on.
# - *FIFO fairness* means that clients get a lock in the order in which the lock service has recorded their requests.
#   FIFO stands for "first in, first out".
# - A *conditional write* takes effect only if the data still has the version that the write names. The check and the
#   change are one atomic step.
#
# ![](watch.svg)
#
# ![](herd.svg)

# %% [markdown] name="line-notes-algorithm" tags=["notes", "algorithm"]
# #### Algorithm: A fair lock without the herd effect
#
# **State.** ZooKeeper keeps the nodes below `/line`, their counter and the watches. A client keeps the name of its own
# node and its last list of nodes, both volatile.
#
# **Messages.** A client calls `create`, `get_children`, `exists` and `delete`, and waits for each reply. ZooKeeper
# tells the client when its watch fires.
#
# **A client wants the lock.**
#
# - **R1.** Create one ephemeral sequential node below `/line`.
#
# **Its node has been created, or its watch has fired.**
#
# - **R2.** Read the list of nodes, without a watch. If the list has no lower node than your own, begin the job, and
#   skip R3 and R4.
# - **R3.** Call `exists` with a watch on one node only: the highest in the list that is lower than your own.
# - **R4.** If that call finds the node, sleep until the watch fires. Otherwise go back to R2 at once.
#
# **Its job has ended, even with an error.**
#
# - **R5.** Delete your own node.
#
# **Departures.** These are the steps in the ZooKeeper paper (§2.4). ZooKeeper's recipe also puts a unique id into the
# node's name, to recover from a lost reply. Part 6.3 adds this.

# %% [markdown] name="line-notes-argument" tags=["notes"]
# #### Why a client reads the list again
#
# Suppose that c1, c2 and c3 have the numbers 0, 1 and 2, so c1 holds the lock. c2 watches c1's node, and c3 watches
# c2's node. They do not watch the list, because each change of the list would wake them both.
#
# Now c2 crashes, and the deletion of its node wakes c3. c3 must not begin its job, since c1 is still working. So c3
# reads the list again (R2), and finds c1's node. c1 may delete that node just before c3 calls `exists`. The watch
# would then never fire, so c3 sleeps only if `exists` finds the node (R4).
#
# #### The claims
#
# **Claim 6.2.1 (FIFO fairness).** Under M1, M2 and R1 to R5, a client begins its job only when all lower nodes are gone
# forever. So at most one client holds the lock.
#
# **Claim 6.2.2 (No herd).** Under M1, M2 and R1 to R5, each deletion wakes at most one of the clients that are still in
# the line.
#
# **Claim 6.2.3 (No missed wake-up).** Under M1, M2 and R1 to R5, if every job ends, every client that asks and does not
# crash gets the lock.
#
# **Argument.** Once a client has its node, the set of lower nodes can only shrink. The client sleeps only while it
# watches a lower node, whose deletion is sure to wake the client.
#
# 1. Numbers only grow, so every node with a lower number was created before the client's own node (R1, M1, G1). The
#    client's lists are never older than its own `create` (G2). So a lower node that is missing from such a list has
#    been deleted, and is gone forever.
# 2. A client begins its job only when all lower nodes are missing from its list (R2). By step 1, these nodes are gone.
#    If two clients held the lock, the one with the higher number would have seen the other's node, and would have
#    waited. This shows Claim 6.2.1.
# 3. Two clients that are still in the line never watch the same node. Say that c2 has a lower number than c3. By step
#    1, c3's list has c2's node. A client watches the closest lower node (R3), so c3 watches c2's node or a higher one.
#    But c2 watches only nodes below its own. A deletion wakes only clients that watch the deleted node (G3), which
#    shows Claim 6.2.2.
# 4. A client never sleeps forever on a node that is gone. If the node was gone when the watch was set, the client does
#    not sleep (R4). Otherwise the deletion wakes the client, because `exists` found the node and set the watch in one
#    step (G3).
# 5. In both cases the client reads the list again (R2). The new list lacks that node, because a read is never older
#    than what the client has been told (G2). No lower node is ever added (step 1), so the new list has fewer lower
#    nodes than the list before.
# 6. Every node vanishes, by induction on its number. Take one client's node, and suppose that all lower nodes vanish.
#    If the client crashes at any time, even in or after its job, its ephemeral node vanishes (R1, G4). Now suppose
#    that the client does not crash. It watches only lower nodes, which vanish, so each sleep ends (step 4). The client
#    keeps taking steps (M2), and each list has fewer lower nodes (step 5). Since the first list is finite, some list
#    has no lower node. The client then begins its job (R2), as Claim 6.2.3 says. The job ends by that claim's
#    condition, and the client deletes its node (R5). ∎
#
# ![](lower.svg)
#
# ![](closest.svg)
#
# ![](shrinks.svg)

# %% [markdown] name="line-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Each row changes a correct answer to "Exercise: wait in line". For R1 and R2, run the check "A waiting client
# crashes". For R3, run "Each client watches the one before it". For R4, run "The holder leaves before the watch is
# set".
#
# | without | what to change | what happens | first false line |
# |---|---|---|---|
# | R1 | Create a node that is not ephemeral. | The crashed client's node stays, and blocks the line. | step 6 |
# | R2 | Begin the job after the first wake-up. | The client behind the crashed one works beside c1. | step 2 |
# | R3 | Watch the lowest node. | c2 and c3 both watch c1's node, so its deletion would wake both. | step 3 |
# | R4 | Sleep even if `exists` returns `None`. | c2 waits for the deletion of a node that is already gone. | step 4 |
#
# #### What the claims do not say
#
# Clients get the lock in the order in which ZooKeeper creates their nodes. So a client that asks first may still come
# second, if its request travels over a slow link. Claim 6.2.3 gives no bound on the wait, and a crashed client can
# hold up the line until its session expires.
#
# ![](overtakes.svg)
#
# The model excludes lost connections, which part 6.3 adds. It also excludes the expiry of a running client's session.
# ZooKeeper then deletes that client's node, so the next client may begin while the first is still working. A client
# whose session expires while it waits must notice that its own node is gone. Otherwise it could begin its job without a
# node, and later clients would not wait for it.
#
# #### In real systems
#
# This is the lock of ZooKeeper's *Recipes and Solutions*, and kazoo's `Lock` follows it. The counter is a signed
# 32-bit integer, so it overflows after 2,147,483,647. A later node would then get a lower number, which is why the
# model excludes an overflow.
#
# If clients change only one node, they can use its version instead of a lock. Suppose that c1 and c2 both read a node
# at version 4, and both send a conditional write for this version. The first write raises the version to 5, so the
# second fails, and its client must read again. This method is also called compare-and-set. Since nobody holds a lock,
# no timeout is needed, and a paused client blocks nobody.
#
# But conditional writes protect only data inside ZooKeeper. If many clients compete, most must try again, because only
# one write succeeds for each version. A node that is deleted and created again starts at version 0, so an old version
# can match once more.

# %% [markdown] name="line-problem-crashes" tags=["problem"]
# #### Problems
#
# **Problem 1 (4 marks).** c1, c2, c3 and c4 have the numbers 3, 4, 6 and 9, and all watches are set. First c3's session
# ends after a crash, then c2's, and then c1 frees the lock. After each event, the clients have time to react. Who is
# woken each time, and what does it do? Now take 20 clients and no crashes. How many wake-ups do they need in a line,
# and how many if all watch one node? Assume that all wait from the start, and set their watches in time.
#
# <details><summary>Solution and marks</summary>
#
# - Node 6 vanishes, so c4 is woken and watches node 4. **(1)**
# - Node 4 vanishes, so c4 is woken and watches node 3. **(1)**
# - Node 3 is deleted, so c4 is woken and begins its job. **(1)**
# - The line needs 19 wake-ups, and the single node $19 + 18 + \dots + 1 = 190$. **(1)**
#
# </details>

# %% [markdown] name="line-problem-bound" tags=["problem"]
# **Problem 2 (4 marks).** Exactly $n$ clients join the line, and any of them may crash. Prove that at most $n - 1$
# wake-ups reach clients that are still in the line. Can a single client get all of them?
#
# <details><summary>Solution and marks</summary>
#
# - There are $n$ nodes (R1), and each is deleted at most once. Only a deletion fires a watch. **(1)**
# - By Claim 6.2.2, each deletion wakes at most one such client. **(1)**
# - Nobody watches the highest node (R3), which leaves at most $n - 1$ wake-ups. **(1)**
# - Yes. Let all clients in front of the last one crash, one at a time and the nearest first. The last one is woken each
#   time. **(1)**
#
# </details>

# %% [markdown] name="line-problem-numbers" tags=["problem"]
# **Problem 3 (5 marks).** A team chooses the numbers itself. A client reads the line, and creates an ephemeral node
# with the highest number plus 1, or 0 if the line is empty. If that node exists, it starts again. All other rules stay.
# The team says that numbers are unique, so the lock is safe. Judge this design.
#
# <details><summary>Solution and marks</summary>
#
# - It is not safe. c1 finds the line empty, chooses 0, and is delayed. **(1)**
# - c2 creates node 0, and c3 creates node 1. c2 finishes, and c3 begins its job. **(1)**
# - Now c1 creates node 0, sees no lower node, and begins its job too. **(1)**
# - Step 1 fails, because a lower node is created after a higher one. Unique numbers are not enough. **(1)**
# - The number must be chosen in one atomic step with the creation, from a counter that never falls. Sequential nodes do
#   this. **(1)**
#
# </details>

# %% [markdown] name="line-problem-barrier" tags=["problem"]
# **Problem 4 (5 marks).** Exactly $n$ clients must each wait until all of them have arrived. Write pseudocode for such
# a barrier, which is used once. `/barrier` exists and is empty, nobody crashes, and no connection is lost. You may
# create other nodes, too. A client must not ask again and again, and may be woken at most once. A watch that `exists`
# sets on a missing node fires when that node is created. Show that nobody passes early, and that everybody passes.
#
# <details><summary>Solution and marks</summary>
#
# ```text
# create a sequential node below /barrier
# if the list of nodes below /barrier has n names:
#     create /ready, and ignore the error if it exists
# else if exists(/ready, with a watch) finds no node:
#     sleep until the watch fires
# pass
# ```
#
# - Each client first creates its node, and then counts. One that counts $n$ creates `/ready`, which is missing at
#   first. **(1)**
# - The others test for `/ready` and set their watch in one call, and sleep only if it is missing. **(1)**
# - A client passes only once `/ready` exists, so somebody has seen the nodes of all $n$ clients. **(1)**
# - The client whose node is last in the order of G1 sees all $n$ nodes (G2). So `/ready` is created. **(1)**
# - Each waiting client either finds `/ready`, or has set its watch in time and is woken once. **(1)**
#
# </details>

# %% [markdown] name="line-problem-readers" tags=["problem", "solution"]
# **Problem 5 (7 marks): Readers and writers in ZooKeeper.** Readers and writers wait in one line of ephemeral
# sequential nodes in ZooKeeper, and each name shows its client's kind. Several readers may work together, but a writer
# must work alone. Each client reads the list after creating its node, and deletes the node after its work. No session
# ends, and no connection is lost.
#
# (a) Define the herd effect.
#
# (b) Give a rule for when each kind may begin, so that nobody waits for a later client.
#
# (c) Which node does each watch?
#
# (d) Show that a writer works alone.
#
# (e) One deletion may wake ten readers. Is that a herd effect?
#
# <details><summary>Solution and marks</summary>
#
# - (a) It is the waking of many clients by an event that lets only one of them go on. **(1)**
# - (b) A writer begins when its list has no lower node, and a reader when its list has no lower writer. **(1)**
# - (c) A writer watches the next lower node, and a reader the next lower writer's node. Both read the list again when
#   woken. **(1)**
# - (d) Suppose that a writer works beside another client. The lower of their nodes was created first and still exists,
#   so the higher client's list had it. **(1)**
# - (d) If the higher client is a writer, any lower node has stopped it. **(1)**
# - (d) Otherwise the lower client is the writer, and its node has stopped the reader. Both cases are
#   contradictions. **(1)**
# - (e) No, because all ten readers can go on. **(1)**
#
# Another proof earns all rows of (d) if it covers a writer beside a writer, and beside an earlier or a later reader.
#
# </details>

# %% [markdown] name="line-reading" tags=["reading"]
# ### Reading
#
# - ZooKeeper's *Recipes and Solutions* describes barriers, queues and your lock. kazoo's documentation lists the
#   ready-made ones.
# - Hunt, Konar, Junqueira and Reed, *ZooKeeper: Wait-free Coordination for Internet-scale Systems* (2010), §2.4.
# - Burrows, *The Chubby Lock Service for Loosely-Coupled Distributed Systems* (2006).
