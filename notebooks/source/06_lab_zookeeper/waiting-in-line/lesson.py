# %% [markdown] name="line-why" tags=["why"]
# ## Watches and sequential nodes: waiting in line
#
# Chubby is a Google service similar to ZooKeeper. In 2006, its designer reported that developers kept writing loops
# that repeatedly asked for a missing file. The team slowed these loops down and tried to educate the developers, but
# new loops kept appearing.
#
# The lock from part 6.1 contains just such a loop: every waiting client retries ten times a second. In this part, you
# will build a lock whose clients sleep until ZooKeeper wakes them.

# %% name="line-setup"
import threading

from dslab import Lab, Prediction
from dslab.lessons.zookeeper import questions
from dslab.protocols.zookeeper import scenes

# Only real ZooKeeper needs the rest.
from kazoo.exceptions import BadVersionError

from dslab import ZooKeeperLab
from dslab.lessons.zookeeper import herd, polling

# %% [markdown] name="line-predict-task" tags=["predict"]
# ### A lock with a watch
#
# When a client reads a node, it can ask ZooKeeper to notify it of a change. This is called a *watch*.
#
# Now a client that can't create `/lock` sets a watch on it and goes to sleep. When the watch fires, the client wakes up
# and tries again.
#
# In this model, ZooKeeper has a single server, z1, and a watch is shown as an eye.
#
# 1. Press *Start over*. Click c1 and choose *Crash*. The others sleep until its session expires.
# 2. Press *Start over*. Click c3 and choose *Pause*. The others overtake it.

# %% name="line-predict" tags=["predict"] done=["did('crash', 'c1' where state.holding) then c2.wakeups >= 1 and c3.wakeups >= 1 and c4.wakeups >= 1 and c5.wakeups >= 1", "did('pause', 'c3') then c3.job == 'waiting' and c4.written >= 1 and c5.written >= 1"] fold=true targets=["*Start over*; c1", "*Start over*; c3"]
Lab(**scenes.herd(nodes=1), tab="Tree", predict=Prediction(**questions.HERD_WAKES))

# %% [markdown] name="line-break-task" tags=["play"]
# ### Tell me when it changes
#
# With the real ZooKeeper, kazoo calls the function that you pass as `watch=`.
#
# Below, c2 watches `/price` and c1 changes it. (Ignore `sync` for now.) Add more prices to the list. How many changes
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
# c2 misses every change but the first, because a watch fires only once. The notification does not contain the new price
# either. A client that is notified of a change therefore reads the node again and sets a new watch in the same call.
#
# </details>

# %% [markdown] name="line-count-task" tags=["experiment"]
# Estimate how many wake-ups 100 real clients need, first if they all watch `/lock` and then if they wait in line.

# %% name="line-count" tags=["predict"]
herd.count_wake_ups(clients=100)

# %% [markdown] name="line-count-answer" tags=["predict"]
# <details><summary>Why are the numbers so different?</summary>
#
# Each time `/lock` is deleted, all waiting clients wake up, although only one can get the lock. This is called the
# *herd effect*. Here, each job lasts until all the others have set their watches again, so there are 99 + 98 + … + 1 =
# 4,950 wake-ups. In a line, each of the 99 waiting clients is woken once.
#
# </details>
#
# ### A number for each client
#
# To form a line, the clients need numbers. With `sequence=True`, ZooKeeper appends ten digits to a new node's name, so
# `/line/n-` might become `/line/n-0000000007`. Each subsequent node under `/line` gets a higher number. Such a node is
# called a *sequential node*.
#
# ![](line.svg)

# %% [markdown] name="zk-queue-statement" tags=["exercise"]
# ### Exercise: wait in line (20 minutes)
#
# Write `in_line`, which waits for its turn, calls `job.run()` once, and releases the lock. Don't use kazoo's `Lock`,
# `Election` or `Semaphore`.
#
# - The node `/line` already exists. A client starts by creating `/line/n-` as a sequential node.
# - The client with the lowest number holds the lock.
# - A waiting client watches only the node immediately before its own and does not poll. However, if its watch has not
#   fired for five seconds, it may read the line again.
# - That node may disappear just before the watch is set, in which case the client reads the line again at once.
# - The holder may crash, and so may a waiting client. A crashed client must not block the line.
# - Delete your node at the end, even if the job raises an exception.
#
# Connections are never lost in this exercise.
#
# | call | what it does |
# |---|---|
# | `zk.create(path, sequence=True)` | Returns the full path of the new node. You can add `ephemeral=True`. |
# | `zk.get_children("/line")` | Returns bare names, such as `"n-0000000007"`, in no particular order. |
# | `zk.exists(path, watch=...)` | Returns information about the node, or `None` if there is no such node. |
#
# To sleep until a watch fires, create an event with `woken = threading.Event()` and pass
# `watch=lambda event: woken.set()`. Then `woken.wait()` blocks until kazoo has called your function. Because a watch
# fires only once and an event stays set, you need a new event and a new watch each time you wait.

# %% name="zk-queue-exercise" tags=["exercise"] points=8 service="zookeeper" learned="Your clients get the lock in order of arrival, and releasing it wakes only one of them."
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
# 1. Work through this on paper: c1 holds the lock, and c2 and c3 are waiting behind it, in that order. Now c2 crashes,
#    and c3's watch fires. Does c3 hold the lock? What must it find out before it can run its job or go back to sleep?
# 2. Create your ephemeral node once, and reread the line after every wake-up, since you hold the lock only when you are
#    first. Sort the names, and remember that `create` returns a full path whereas `get_children` returns bare names.
#    Sleep only if the call that sets the watch reports that the node before yours still exists. Delete your node in a
#    `finally` block.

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

# %% name="zk-queue-mutant-sorted-by-name" tags=["mutant"] property="only their numbers tell who came first"
def in_line(zk, job):
    node = zk.create(f"/line/{job.name}-", ephemeral=True, sequence=True)
    try:
        while ahead := [one for one in sorted(zk.get_children("/line")) if "/line/" + one < node]:
            told = threading.Event()
            if zk.exists("/line/" + ahead[-1], watch=lambda event, told=told: told.set()):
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

# %% [markdown] name="line-own-task" tags=["play"]
# ### Count the requests
#
# Does your lock put an end to the loops that troubled Chubby? Below, c1 holds the lock while three clients wait for two
# seconds, first with a lock like that of part 6.1 and then with yours.
#
# Three clients that retry ten times a second send up to about 60 requests. Clients that sleep until their watch fires
# send none, apart from their pings, which the table does not count.

# %% name="line-own" tags=["play"]
polling.count_requests(in_line)

# %% [markdown] name="line-by-hand-task" tags=["explain"]
# ### A barrier and a queue
#
# You can build other tools from the same calls. A barrier makes clients wait so that they can start together: they
# watch a node until it is deleted. A queue keeps tasks in order, using one sequential node per task.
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
# kazoo provides ready-made versions of these tools, and its `Lock` waits in line just as yours does. The next cell uses
# them to do the same work.
#
# `Queue` deletes a task as soon as a client takes it, so the task is lost if that client then crashes. kazoo's
# `LockingQueue` keeps the task until the client reports that it is done.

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
# ### Writing with a version number
#
# Changing a single node does not require a lock. Each node has a version, which increases with every `set`. A
# *conditional write* specifies the version that the client has read. If the version has changed in the meantime, the
# write has no effect and kazoo raises `BadVersionError`.
#
# Below, c1 and c2 each sell one of ten items. Run the cell. Then remove `version=stat.version` and run it again. What
# is the stock now?
#
# <details><summary>Answer</summary>
#
# It is 9, although two items were sold. c2 has overwritten c1's change: this is a lost update.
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
# Each client creates an ephemeral sequential node, and the one with the lowest number holds the lock. A waiting client
# watches only the node before its own, which avoids the herd effect. It sleeps only if that node still existed when the
# watch was set, and it rereads the line after each wake-up. Clients thus acquire the lock in the order of their nodes,
# which is FIFO fairness. If every job finishes and no connection is lost, no running client waits forever.

# %% [markdown] name="line-notes" tags=["notes"]
# ### Notes: why the line is fair

# %% [markdown] name="line-notes-model" tags=["notes"]
# #### System model
#
# Clients request the lock by creating nodes under `/line`. A client holds the lock from the start of its job until its
# node is gone.
#
# - **M1.** `/line` is initially empty and is never deleted. Its nodes change only through the rules below and when a
#   session ends (G4), and their counter does not overflow.
# - **M2.** The system is asynchronous, and clients may crash. A running client keeps taking steps and never loses its
#   connection or its session, so every request is answered.
#
# We argue from four guarantees in ZooKeeper's *Programmer's Guide*, without proving them.
#
# - **G1.** All writes take effect in a single order. A sequential node gets a higher number than all earlier ones under
#   the same parent, until the counter overflows (on the data model).
# - **G2.** A read reflects the tree at one point in that order. This point is no earlier than anything the session has
#   written, read or been notified of (on consistency).
# - **G3.** `exists` reads a node and sets a watch in one atomic step. If it finds the node, the client is notified once
#   when that node is deleted (on watches).
# - **G4.** A crashed client's session ends, and its ephemeral nodes disappear (on sessions).
#
# #### Definitions
#
# - A *watch* is a request, attached to a read, to be notified once of the next change to what was read. The
#   notification does not contain the new data.
# - A *sequential node* is a znode whose name ZooKeeper extends with a number. The number increases with each such node
#   under the same parent.
# - The *herd effect* occurs when many waiting clients are woken by an event that allows only one of them to proceed.
# - *FIFO fairness* means that clients acquire a lock in the order in which the lock service recorded their requests.
#   FIFO stands for "first in, first out".
# - A *conditional write* takes effect only if the data still has the version that the write specifies. The check and
#   the update form one atomic step.
#
# ![](watch.svg)
#
# ![](herd.svg)

# %% [markdown] name="line-notes-algorithm" tags=["notes", "algorithm"]
# #### Algorithm: A fair lock without the herd effect
#
# **State.** ZooKeeper stores the nodes under `/line`, their counter and the watches. A client stores the name of its
# own node and its latest list of nodes, both of which are volatile.
#
# **Messages.** A client calls `create`, `get_children`, `exists` and `delete`, and waits for each reply. ZooKeeper
# notifies the client when its watch fires.
#
# **A client wants the lock.**
#
# - **R1.** Create one ephemeral sequential node under `/line`.
#
# **Its node has been created, or its watch has fired.**
#
# - **R2.** Read the list of nodes without setting a watch. If it contains no node lower than your own, start the job
#   and skip R3 and R4.
# - **R3.** Call `exists` with a watch on one node only: the highest in the list that is lower than your own.
# - **R4.** If that call finds the node, sleep until the watch fires. Otherwise, return to R2 immediately.
#
# **Its job has ended, with or without an error.**
#
# - **R5.** Delete your own node.
#
# **Departures.** These are the steps given in the ZooKeeper paper (§2.4). ZooKeeper's recipe also includes a unique id
# in the node's name, in order to recover from a lost reply. We add this in part 6.3.

# %% [markdown] name="line-problem-crashes" tags=["problem"]
# **Problem 1 (4 marks).** c1, c2, c3 and c4 have the numbers 3, 4, 6 and 9, and all watches are set. First c3's session
# ends after a crash, then c2's, and finally c1 releases the lock. The clients have time to react after each event. Who
# is woken each time, and what does that client do? Now consider 20 clients and no crashes. How many wake-ups do they
# need in a line, and how many if they all watch one node? Assume that they are all waiting from the start and set their
# watches in time.
#
# <details><summary>Solution and marks</summary>
#
# - Node 6 disappears, so c4 is woken and watches node 4. **(1)**
# - Node 4 disappears, so c4 is woken and watches node 3. **(1)**
# - Node 3 is deleted, so c4 is woken and starts its job. **(1)**
# - The line needs 19 wake-ups, whereas the single node needs $19 + 18 + \dots + 1 = 190$. **(1)**
#
# </details>

# %% name="line-problem-crashes-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    intro="The first of the 20 clients gets the lock without being woken.",
    woken=Value('who is woken by each of the three events, like ["c1", "c2", "c3"]', ["c4", "c4", "c4"],
                "Which client that is still running watches the node that disappears?"),
    watched=Value("the node that the woken client watches after each crash, as a list of two numbers", [4, 3],
                  "Which lower nodes are left when it reads the list again?",
                  [([3, 3], "Does R3 choose the lowest node?"), ([6, 4], "Are those nodes still in the new list?")]),
    in_line=Value("the wake-ups of 20 clients in a line", 19, "How many clients does each release wake?",
                  [(20, "Does the last release wake anybody?")]),
    one_node=Value("their wake-ups if all watch one node", 190, "How many clients are still waiting at each release?",
                   [(210, "How many clients are waiting when the first one releases the lock?"),
                    (380, "Does a client that has finished its job keep watching?")]),
)

# %% [markdown] name="line-notes-argument" tags=["notes"]
# #### Why a client reads the list again
#
# Suppose that c1, c2 and c3 have the numbers 0, 1 and 2, so c1 holds the lock, c2 watches c1's node, and c3 watches
# c2's. They do not watch the list itself, because every change to it would wake them both.
#
# Now c2 crashes, and the deletion of its node wakes c3. Since c1 is still working, c3 must not start its job. Instead,
# it rereads the list (R2) and finds c1's node. However, c1 may delete that node just before c3 calls `exists`. The
# watch would then never fire, which is why c3 sleeps only if `exists` finds the node (R4).
#
# #### The claims
#
# **Claim 6.2.1 (FIFO fairness).** Under M1, M2 and R1 to R5, a client starts its job only when all lower nodes are
# permanently gone. Hence at most one client holds the lock.
#
# **Claim 6.2.2 (No herd).** Under M1, M2 and R1 to R5, each deletion wakes at most one of the clients that are still in
# line.
#
# **Claim 6.2.3 (No missed wake-up).** Under M1, M2 and R1 to R5, if every job finishes, then every client that requests
# the lock and does not crash eventually acquires it.
#
# **Argument.** Once a client has its node, the set of lower nodes can only shrink. The client sleeps only while it is
# watching a lower node, whose deletion is guaranteed to wake it.
#
# 1. Numbers only increase, so every lower-numbered node was created before the client's own (R1, M1, G1). The client's
#    lists are never older than its own `create` (G2). A lower node that is missing from such a list has therefore been
#    deleted and is permanently gone.
# 2. A client starts its job only when all lower nodes are missing from its list (R2), and by step 1 these nodes are
#    gone. If two clients held the lock, the one with the higher number would have seen the other's node and waited.
#    This establishes Claim 6.2.1.
# 3. Two clients that are still in line never watch the same node. Suppose that c2 has a lower number than c3. By
#    step 1, c3's list contains c2's node. Since a client watches the closest lower node (R3), c3 watches c2's node or a
#    higher one, whereas c2 watches only nodes below its own. A deletion wakes only the clients that are watching the
#    deleted node (G3), which establishes Claim 6.2.2.
# 4. A client never sleeps forever waiting for a node that is gone. If the node was already gone when the watch was set,
#    the client does not sleep (R4). Otherwise, the deletion wakes the client, because `exists` found the node and set
#    the watch in one step (G3).
# 5. In either case, the client rereads the list (R2). That node is missing from the new list, because a read is never
#    older than what the client has been told (G2). No lower node is ever added (step 1), so the new list contains fewer
#    lower nodes than the previous one.
# 6. We show by induction on node numbers that every node eventually disappears. Consider one client's node, and suppose
#    that all lower nodes disappear. If the client crashes at any point, even during or after its job, its ephemeral
#    node disappears (R1, G4). Now suppose that it does not crash. It watches only lower nodes, which disappear, so it
#    wakes from every sleep (step 4). The client keeps taking steps (M2), and each successive list contains fewer lower
#    nodes (step 5). Since the first list is finite, some list contains no lower node. The client then starts its job
#    (R2), as Claim 6.2.3 requires. By that claim's hypothesis the job finishes, and the client deletes its node (R5). ∎
#
# ![](lower.svg)
#
# ![](closest.svg)
#
# ![](shrinks.svg)

# %% [markdown] name="line-problem-numbers" tags=["problem"]
# **Problem 2 (5 marks).** A team decides to assign the numbers itself. A client reads the line and creates an ephemeral
# node with the highest number plus 1, or 0 if the line is empty. If that node already exists, the client starts over.
# All other rules are unchanged. The team claims that the lock is safe because the numbers are unique. Judge this
# design.
#
# <details><summary>Solution and marks</summary>
#
# - It is not safe. Suppose that c1 finds the line empty, chooses 0, and is then delayed. **(1)**
# - c2 creates node 0, and c3 creates node 1. When c2 finishes, c3 starts its job. **(1)**
# - Now c1 creates node 0, sees no lower node, and starts its job too. **(1)**
# - Step 1 fails, because a lower node is created after a higher one. Unique numbers are not enough. **(1)**
# - The number must be chosen in the same atomic step that creates the node, from a counter that never decreases.
#   Sequential nodes do this. **(1)**
#
# </details>

# %% name="line-problem-numbers-key" tags=["key"]
from dslab.problems import Choice, Problem, ProofLines, Value

Problem(
    intro="Prove your verdict with a run, in which each line is one event.",
    run=ProofLines(
        {"c1 finds the line empty, chooses 0, and is delayed.": [],
         "c2 creates node 0.": [1],
         "c3 reads the line and creates node 1.": [2],
         "c2 finishes and deletes its node, so c3 starts its job.": [3],
         "c1 creates node 0, reads the list, and starts its job.": [4]},
        {"c1 creates node 0 while c2's node still exists.": "What does `create` do if the path exists?",
         "c1 finds node 1 in its list and waits for c3.": "Which nodes does R2 make a client wait for?"}),
    step=Value("the number of the first step that fails in the argument for the claims", 1,
               "In which order are the nodes created in your run?",
               [(2, "Step 2 relies on lower nodes being gone permanently. Where is that shown?")]),
    fix=Choice("the fix", "Draw the number from an increasing counter as part of the `create`.",
               {"Reread the line just before the `create`, and restart if it has changed.":
                    "Can a client be delayed after that read too?",
                "Append the client's name to the number, in order to break ties.":
                    "Do two nodes with the same number ever exist together in your run?"}),
)

# %% [markdown] name="line-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Each row modifies a correct solution to "Exercise: wait in line". For R1 and R2, run the check "A waiting client
# crashes". For R3, run "Each client watches the one before it". For R4, run "The holder leaves before the watch is
# set".
#
# | without | what to change | what happens | first false line |
# |---|---|---|---|
# | R1 | Create a node that is not ephemeral. | The crashed client's node remains and blocks the line. | step 6 |
# | R2 | Start the job after the first wake-up. | The client behind the crashed one works alongside c1. | step 2 |
# | R3 | Watch the lowest node. | c2 and c3 both watch c1's node, so its deletion would wake both. | step 3 |
# | R4 | Sleep even if `exists` returns `None`. | c2 waits for the deletion of a node that is already gone. | step 4 |
#
# #### What the claims do not say
#
# Clients acquire the lock in the order in which ZooKeeper creates their nodes, so a client that asks first may still
# come second if its request travels over a slow link. Claim 6.2.3 places no bound on the waiting time, and a crashed
# client can hold up the line until its session expires.
#
# ![](overtakes.svg)
#
# The model excludes lost connections, which part 6.3 adds. It also excludes the expiry of a running client's session.
# If that happens, ZooKeeper deletes the client's node, so the next client may start while the first is still working. A
# client whose session expires while it is waiting must notice that its own node is gone. Otherwise it could start its
# job without a node, and later clients would not wait for it.
#
# #### In real systems
#
# This is the lock described in ZooKeeper's *Recipes and Solutions*, and kazoo's `Lock` follows that recipe. The counter
# is a signed 32-bit integer, so it overflows after 2,147,483,647. A later node would then get a lower number, which is
# why the model rules out overflow.
#
# If clients modify only one node, they can use its version instead of a lock. Suppose that c1 and c2 both read a node
# at version 4, and both send a write conditional on that version. The first write raises the version to 5, so the
# second fails and its client must read the node again. This technique is also called compare-and-set. Since nobody
# holds a lock, no timeout is needed, and a paused client cannot block the others.
#
# However, conditional writes protect only data stored in ZooKeeper. If many clients compete, most of them must retry,
# because only one write per version succeeds. A node that is deleted and recreated also restarts at version 0, so an
# old version can match again.

# %% name="line-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "R1",
    "Without R1, the clients create sequential nodes that are not ephemeral. c2 crashes while it waits between c1 and "
    "c3, and c3 never gets the lock.",
    Line("step 1", "Every lower-numbered node was created before the client's own.", "unjustified",
         "The step cites R1, but it needs only that the nodes are sequential, which they still are."),
    Line("step 3", "No two clients in line watch the same node.", "true",
         "Each client still watches the closest lower node."),
    Line("step 4", "No client sleeps forever waiting for a node that is gone.", "true",
         "c3 does sleep forever, but the node that it watches is not gone."),
    Line("step 6", "Every node eventually disappears.", "first",
         "c2's node outlasts its session, and nobody else deletes it, so c3's watch never fires."),
)

# %% [markdown] name="line-problem-bound" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** Exactly $n$ clients join the line, and any of them may crash. Prove that at most $n - 1$
# wake-ups reach clients that are still in line. Can a single client receive all of them?
#
# <details><summary>Solution and marks</summary>
#
# - There are $n$ nodes (R1), each of which is deleted at most once. Only a deletion triggers a watch. **(1)**
# - By Claim 6.2.2, each deletion wakes at most one such client. **(1)**
# - Nobody watches the highest node (R3), which leaves at most $n - 1$ wake-ups. **(1)**
# - Yes. Let all the clients ahead of the last one crash one at a time, starting with the nearest. The last client is
#   woken each time. **(1)**
#
# </details>

# %% [markdown] name="line-problem-barrier" tags=["problem"]
# **Problem 4 (5 marks).** Exactly $n$ clients must each wait until all of them have arrived. Write pseudocode for such
# a barrier, to be used once. `/barrier` exists and is empty, nobody crashes, and no connection is lost. You may also
# create other nodes. A client must not poll, and it may be woken at most once. If `exists` sets a watch on a missing
# node, the watch fires when that node is created. Show that nobody passes early and that everybody eventually passes.
#
# <details><summary>Solution and marks</summary>
#
# ```text
# create a sequential node under /barrier
# if the list of nodes under /barrier has n names:
#     create /ready, and ignore the error if it exists
# else if exists(/ready, with a watch) finds no node:
#     sleep until the watch fires
# pass
# ```
#
# - Each client first creates its node and then counts the nodes. Any client that counts $n$ creates `/ready`, which
#   does not exist initially. **(1)**
# - The others check for `/ready` and set their watch in a single call, and sleep only if it is missing. **(1)**
# - A client passes only once `/ready` exists, which means that some client has seen all $n$ clients' nodes. **(1)**
# - The client whose node comes last in the order given by G1 sees all $n$ nodes (G2), so `/ready` is created. **(1)**
# - Each waiting client either finds `/ready` or has set its watch in time and is woken once. **(1)**
#
# </details>

# %% [markdown] name="line-problem-readers" tags=["problem", "solution"]
# **Problem 5 (7 marks): Readers and writers in ZooKeeper.** Readers and writers wait in a single line of ephemeral
# sequential nodes in ZooKeeper, and each node's name shows which kind of client owns it. Several readers may work at
# the same time, but a writer must work alone. Each client reads the list after creating its node and deletes the node
# when it has finished. No session ends, and no connection is lost.
#
# (a) Define the herd effect.
#
# (b) Give a rule for when each kind of client may start, such that nobody waits for a later client.
#
# (c) Which node does each kind watch?
#
# (d) Show that a writer works alone.
#
# (e) One deletion may wake ten readers. Is that a herd effect?
#
# <details><summary>Solution and marks</summary>
#
# - (a) A single event wakes many clients, although only one of them can continue. **(1)**
# - (b) A writer starts when its list contains no lower node, and a reader when its list contains no lower
#   writer. **(1)**
# - (c) A writer watches the next lower node, and a reader the next lower writer's node. Both reread the list when
#   woken. **(1)**
# - (d) Suppose that a writer works alongside another client. The lower of their two nodes was created first and still
#   exists, so it was in the higher client's list. **(1)**
# - (d) If the higher client is a writer, any lower node would have blocked it. **(1)**
# - (d) Otherwise, the lower client is the writer, and its node would have blocked the reader. Either case is a
#   contradiction. **(1)**
# - (e) No, because all ten readers can proceed. **(1)**
#
# A different proof earns all rows of (d) if it covers a writer overlapping with another writer, with an earlier reader
# and with a later reader.
#
# </details>

# %% [markdown] name="line-reading" tags=["reading"]
# ### Reading
#
# - ZooKeeper's *Recipes and Solutions* describes barriers, queues and your lock. kazoo's documentation lists the
#   ready-made versions.
# - Hunt, Konar, Junqueira and Reed, *ZooKeeper: Wait-free Coordination for Internet-scale Systems* (2010), §2.4.
# - Burrows, *The Chubby Lock Service for Loosely-Coupled Distributed Systems* (2006).
