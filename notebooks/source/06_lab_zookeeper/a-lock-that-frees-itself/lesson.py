# %% [markdown] name="frees-why" tags=["why"]
# ## Sessions and ephemeral nodes: a lock that frees itself
#
# In August 2016, Reddit was migrating ZooKeeper, which held the list of its servers, to new machines. ZooKeeper itself
# kept working, but another program read the list while it was still incomplete and shut down many healthy servers.
# Reddit [was down](https://www.reddit.com/r/announcements/comments/4y0m56/why_reddit_was_down_on_aug_11) for an hour
# and a half.
#
# Programs rely on ZooKeeper to keep track of who is running and who holds a lock. In this part, you will build such a
# lock.

# %% name="frees-setup"
import time
from queue import Queue

from dslab import Lab, Prediction
from dslab.lessons.zookeeper import questions
from dslab.protocols.zookeeper import scenes

# Only real ZooKeeper needs the rest.
from kazoo.client import KazooState
from kazoo.exceptions import NodeExistsError

from dslab import ZooKeeperLab

# %% [markdown] name="frees-predict-task" tags=["predict"]
# ### The holder crashes
#
# ZooKeeper stores a tree of nodes, also called *znodes*. Like a file, a node has a path, such as `/leader`, and holds
# some bytes.
#
# When a client connects, ZooKeeper opens a *session* for it. An *ephemeral node* is deleted when its creator's session
# ends.
#
# The client that creates the ephemeral node `/lock` is the *lock holder*. It runs its job, which writes lines to a
# shared file, and then deletes the node.
#
# This lab models one ZooKeeper server, z1, without TCP and with shorter timeouts. Here, jobs never finish. A padlock
# marks any client that believes it holds the lock. A client is `SUSPENDED` while it has no connection, and its session
# is `LOST` once it has ended.
#
# 1. Click c1 and choose *Restart*. Press *Request* and *Send*, so that c1 asks for the lock again.
# 2. Click c2 and choose *Pause*. Follow its session bar in *Tree*. Who gets the lock?
# 3. Click c2 and choose *Resume*. What happens to the file?

# %% name="frees-predict" tags=["predict"] done=["did('restart', 'c1') then c1.job == 'waiting' and c1.state == 'CONNECTED'", "did('pause', 'c2') then c1.holding and c2.holding and c1.written >= 1", "did('resume', 'c2') then violated()"] fold=true targets=["c1; *Request*", "c2", "c2"]
Lab(**scenes.crashed_holder(nodes=1), tab="Tree", predict=Prediction(**questions.SESSION_RUNS_OUT))

# %% [markdown] name="frees-predict-answer" tags=["predict"]
# <details><summary>What happened?</summary>
#
# While c2 is paused, its session ends and c1 acquires the lock. Unaware of this, c2 wakes up and writes another line,
# so the two jobs are now interleaved.
#
# </details>
#
# A client sends heartbeats, which ZooKeeper calls pings. If none arrives for a certain time (0.3 seconds here),
# ZooKeeper ends the session. This is called *session expiry*.

# %% [markdown] name="frees-nodes-task" tags=["explain"]
# ### An election by hand
#
# From here on, we use the real ZooKeeper. Python programs access it through the kazoo library, and `lab.connect`
# returns an ordinary kazoo client.
#
# Because no two nodes can have the same path, the first client to create `/leader` can act as the leader.
#
# ![](tree.svg)

# %% name="frees-nodes" tags=["explain"]
with ZooKeeperLab(chart=False) as lab:
    c1, c2 = lab.connect("c1"), lab.connect("c2")
    c1.create("/leader", b"c1", ephemeral=True)
    try:
        c2.create("/leader", b"c2", ephemeral=True)
    except NodeExistsError as error:
        print("c2 is too late:", repr(error))
    c1.stop()  # closes c1's session
    c2.create("/leader", b"c2", ephemeral=True)
    print("The leader is now", c2.get("/leader")[0].decode())  # get returns (bytes, facts about the node)

# %% [markdown] name="frees-election-task" tags=["explain"]
# ### Does a library do better?
#
# kazoo provides a ready-made `Election`, which the `lead` function below uses. Each client runs `lead` in its own
# process, passing it a kazoo client `zk` and a `job`.
#
# In part 4.2, each new lease carried a higher number, its fencing token. Here, kazoo gives each candidate a node whose
# name ends in an increasing ten-digit number. This number can serve as the token, as long as the parent node is never
# deleted. The file rejects a line if it has already seen a higher token.
#
# Below, the leader c1 is paused until c2 takes over. The experiment runs twice, first without tokens and then with
# them.

# %% name="frees-election" tags=["explain"]
with_tokens = False

def lead(zk, job):
    election = zk.Election("/election", job.name)

    def give_orders():
        token = int(election.lock.node[-10:]) if with_tokens else None  # the number of its node
        for line in job.lines:
            job.write(line, token)

    election.run(give_orders)  # waits until this client leads

# %% name="frees-election-run" tags=["explain"]
for with_tokens in False, True:
    print("With tokens:" if with_tokens else "Without tokens:")
    with ZooKeeperLab(chart=with_tokens) as lab:
        lab.start("c1", lead, lines=2, session=2)  # a timeout of two seconds
        lab.write("c1")  # lets c1 write one line
        lab.pause("c1")
        lab.start("c2", lead, lines=2)
        lab.write("c2")  # waits until c2 leads
        lab.resume("c1")
        lab.finish()
        lab.print_file()

# %% [markdown] name="frees-election-answer" tags=["explain"]
# Without tokens, c1 wakes up and writes its second line while c2 is leader, because kazoo does not interrupt your
# function when the session ends. With tokens, c1 still tries to write, but the file rejects its line. You will use
# tokens in part 6.3.

# %% [markdown] name="frees-listener-task" tags=["explain"]
# ### Detecting a lost session
#
# kazoo calls a *state listener* whenever the state of its connection changes.
#
# | state | meaning | what a lock holder must do |
# |---|---|---|
# | `SUSPENDED` | The connection is down, and the session may end unnoticed. | Stop working and wait. |
# | `LOST` | The session has ended, and its ephemeral nodes are gone. | Abandon the job. |
# | `CONNECTED` | The connection is back. After `LOST`, this is a new session. | Continue, unless `LOST` came first. |
#
# Below, c1 is cut off twice, and the second time its session expires. A listener is no substitute for tokens, because
# it does not run while its process is paused.
#
# ![](states.svg)

# %% name="frees-listener" tags=["explain"]
changes, session_lost = Queue(), False

def on_state(state):  # runs in kazoo's own thread, so it must not wait for anything
    global session_lost
    if state == KazooState.LOST:
        session_lost = True
    changes.put((state, state == KazooState.CONNECTED and not session_lost))

def print_next_change():
    state, may_work = changes.get(timeout=60)
    print(f"c1 is {state}, and", "may go on." if may_work else "must not work.")

with ZooKeeperLab(chart=False) as lab:
    c1 = lab.connect("c1")
    c1.create("/lock", ephemeral=True)
    c1.add_listener(on_state)
    for expires in False, True:
        lab.cut_off("c1")
        print_next_change()
        lab.reconnect("c1", expired=expires)  # with True, as if the timeout had passed
        print_next_change()
    print_next_change()  # kazoo opens a new session by itself
    print("/lock exists:", bool(c1.exists("/lock")))

# %% [markdown] name="zk-lock-statement" tags=["exercise"]
# ### Exercise: take the lock (15 minutes)
#
# Write `with_lock`, which acquires the lock `/lock`, runs the job once, and releases the lock. Don't use kazoo's
# `Lock`, `Election` or `Semaphore`.
#
# - While another client holds the lock, retry every 0.1 seconds, using `time.sleep`. A job may take hours.
# - Two clients may ask for the lock at the same moment.
# - Release the lock even if the job raises an exception. You need not catch the exception.
# - If the holder crashes, the lock must free itself.
#
# Connections are never lost in this exercise.
#
# | call | what it does |
# |---|---|
# | `zk.create(path)` | Creates a node, or raises `NodeExistsError` if it already exists. |
# | `zk.create(path, ephemeral=True)` | Does the same for an ephemeral node. |
# | `zk.delete(path)` | Deletes a node. |
# | `job.run()` | Writes the job's lines to the shared file. |

# %% name="zk-lock-exercise" tags=["exercise"] points=6 service="zookeeper" learned="Your lock lasts as long as its holder's session, so a crashed holder can't block the others forever."
def with_lock(zk, job):
    ### BEGIN SOLUTION
    while True:
        try:
            zk.create("/lock", job.name.encode(), ephemeral=True)
            break
        except NodeExistsError:
            time.sleep(0.1)
    try:
        job.run()
    finally:
        zk.delete("/lock")
    ### END SOLUTION

# %% [markdown] name="zk-lock-hints" tags=["hints"]
# 1. Work through this on paper: two clients both see that `/lock` does not exist, and then both try to create it. What
#    happens to each of them? What does this tell you about which call should decide who gets the lock?
# 2. Creating the node both tests the lock and acquires it, so on `NodeExistsError` you wait and try again, as often as
#    necessary. Choose the kind of node that disappears with its session. Release the lock in a `finally` block around
#    the job. A client that has not acquired the lock must never reach that block, or it would delete the holder's node.

# %% name="zk-lock-mutant-ordinary-node" tags=["mutant"] property="Which kind of node vanishes" catalogue="L3"
def with_lock(zk, job):
    while True:
        try:
            zk.create("/lock")
            break
        except NodeExistsError:
            time.sleep(0.1)
    try:
        job.run()
    finally:
        zk.delete("/lock")

# %% name="zk-lock-mutant-looks-first" tags=["mutant"] property="Which single request"
def with_lock(zk, job):
    while zk.exists("/lock"):
        time.sleep(0.1)
    zk.create("/lock", ephemeral=True)
    try:
        job.run()
    finally:
        zk.delete("/lock")

# %% name="zk-lock-mutant-no-finally" tags=["mutant"] property="runs after an exception"
def with_lock(zk, job):
    while True:
        try:
            zk.create("/lock", ephemeral=True)
            break
        except NodeExistsError:
            time.sleep(0.1)
    job.run()
    zk.delete("/lock")

# %% name="zk-lock-mutant-never-deletes" tags=["mutant"] property="Where does your function delete" catalogue="L3"
def with_lock(zk, job):
    while True:
        try:
            zk.create("/lock", ephemeral=True)
            break
        except NodeExistsError:
            time.sleep(0.1)
    job.run()

# %% name="zk-lock-mutant-waits-once" tags=["mutant"] property="How does your function know"
def with_lock(zk, job):
    try:
        zk.create("/lock", ephemeral=True)
    except NodeExistsError:
        time.sleep(0.1)
    try:
        job.run()
    finally:
        zk.delete("/lock")

# %% name="zk-lock-mutant-deletes-in-the-loop" tags=["mutant"] property="Does a client that has not got the lock"
def with_lock(zk, job):
    while True:
        try:
            zk.create("/lock", ephemeral=True)
            job.run()
            return
        except NodeExistsError:
            time.sleep(0.1)
        finally:
            zk.delete("/lock")

# %% name="zk-lock-mutant-gives-up" tags=["mutant"] property="wait until the lock is free"
def with_lock(zk, job):
    try:
        zk.create("/lock", ephemeral=True)
    except NodeExistsError:
        return
    try:
        job.run()
    finally:
        zk.delete("/lock")

# %% name="zk-lock-turns" tags=["check"] points=2 title="Clients take turns"
import dslab
dslab.judge_lock("zk-lock", with_lock, "race", "turns")

# %% name="zk-lock-crash" tags=["check"] points=2 title="The lock frees itself after a crash"
import dslab
dslab.judge_lock("zk-lock", with_lock, "crash")

# %% name="zk-lock-exception" tags=["check"] points=1 title="A job that fails frees the lock"
import dslab
dslab.judge_lock("zk-lock", with_lock, "exception")

# %% name="zk-lock-hidden" tags=["hidden"] points=1 title="Several holders crash in a row"
import dslab
dslab.judge_lock("zk-lock", with_lock, "crash", clients=4)

# %% [markdown] name="frees-own-task" tags=["play"]
# ### Your lock frees itself
#
# The next cell repeats the first lab's crash with your lock. c1 writes one of its two lines and then crashes while it
# holds the lock, so it never deletes `/lock`. Once c1's session has expired, c2 acquires the lock and writes both of
# its lines.

# %% name="frees-own" tags=["play"]
with ZooKeeperLab() as lab:
    lab.start("c1", with_lock, lines=2, session=4)
    lab.write("c1")
    lab.start("c2", with_lock, lines=2, session=20)
    lab.crash("c1")
    lab.finish()
    lab.print_file()

# %% [markdown] name="frees-summary" tags=["reflect"]
# ### In short
#
# A client acquires the lock by creating an ephemeral znode and releases it by deleting that node. Because creation is
# atomic, at most one session holds the lock, as long as nobody but the holder deletes the node. Session expiry frees
# the lock when its holder crashes, but it also takes the lock away from a holder that is merely paused or cut off. Two
# clients may then both believe they hold it, so the resource needs fencing tokens.

# %% [markdown] name="frees-notes" tags=["notes"]
# ### Notes: what an ephemeral lock guarantees

# %% [markdown] name="frees-notes-model" tags=["notes"]
# #### System model
#
# Any number of clients share the lock `/lock`. Each client acquires the lock, runs its job, and then asks ZooKeeper to
# delete the node. The system is asynchronous, so a client may be paused or cut off for arbitrarily long. Clients may
# crash, but nobody is Byzantine.
#
# ZooKeeper is a real program, and we do not prove it correct. Instead, these notes argue from three guarantees stated
# in its documentation.
#
# - **G1.** All writes are atomic and take effect in a single order, each between its request and its reply. A `create`
#   fails if the path already exists (*ZooKeeper Internals*, on consistency).
# - **G2.** When a session ends, its ephemeral nodes disappear, and no later write from that session takes effect.
#   Otherwise, nodes of the kinds we use are removed only by a `delete` (*Programmer's Guide*, on sessions).
# - **G3.** As long as ZooKeeper is working, it ends any session from which it hears nothing for that session's timeout
#   period (same source).
#
# #### Definitions
#
# - A *znode* is a node in ZooKeeper's tree. It has a path, holds some bytes, and may have children unless it is
#   ephemeral.
# - A *session* is ZooKeeper's record of one client. It can outlast a connection, and it ends when the client closes it
#   or when it expires.
# - *Session expiry* is the end of a session from which ZooKeeper has heard nothing for its timeout period. The servers
#   make this decision, and the client knows for certain only once it reaches a server again.
# - An *ephemeral node* is a znode that ZooKeeper deletes when the session that created it ends.
# - A *lock holder* in ZooKeeper is a session that has acquired the lock, has not released it, and has not ended. The
#   client may learn only much later that its session has ended.
# - A *state listener* is a function that ZooKeeper's client library calls when the connection is lost or restored, or
#   when the session has ended.

# %% [markdown] name="frees-notes-argument" tags=["notes"]
# #### The lock
#
# A client acquires the lock by creating the node `/lock`. It does not check first whether the node exists, because two
# clients could both be told "no". Instead, it relies on `create`, which succeeds for only one of them. The node is
# ephemeral so that ZooKeeper will delete it if the client crashes.
#
# ```text
# repeat:
#     create /lock as an ephemeral node
#     if that succeeds: leave the loop
#     wait for a short time
# run the job
# delete /lock, once and in the same session, even if the job has failed
# ```
#
# #### Assumptions
#
# - **A1.** A session acquires the lock only through a successful `create` of `/lock`. Its client starts the job only
#   after receiving the reply.
# - **A2.** A `delete` of `/lock` takes effect only if it comes from a session that is a lock holder. This releases the
#   lock.
# - **A3.** No session ends between its `create` and the end of its client's job, unless that client has crashed.
# - **A4.** `/lock` is created as an ephemeral node.
#
# #### The claims
#
# **Claim 6.1.1 (One holder).** Under A1 and A2, at most one session at a time holds the lock.
#
# **Claim 6.1.2 (Mutual exclusion).** Under A1 to A3, no two clients run their jobs at the same time.
#
# **Claim 6.1.3 (The lock frees itself).** Under A1 and A4, a crashed holder's node disappears, provided that ZooKeeper
# keeps working.
#
# **Argument.** While a session holds the lock, its node exists and causes every other `create` to fail. Suppose, for a
# contradiction, that two sessions hold the lock. Since writes are totally ordered (G1), we can consider the first write
# after which this is the case. Call the earlier holder $s$.
#
# 1. Both sessions have performed a successful `create`, since there is no other way to acquire the lock (A1).
# 2. Between these two writes, $s$ was the only holder, so no other session deleted the node (A2). Because $s$ is still
#    a holder, it has neither deleted the node nor ended. Nothing else removes a node (G2), so the node created by $s$
#    still exists.
# 3. The second `create` therefore fails, because the path exists (G1). This contradicts step 1 and establishes Claim
#    6.1.1.
# 4. While a client is running its job, its session holds the lock. Its `create` has taken effect, because the job
#    starts only after the reply (A1, G1); it has not yet sent its `delete`, and its session has not ended (A3). Two
#    simultaneous jobs would thus require two holders, which Claim 6.1.1 rules out. This establishes Claim 6.1.2.
# 5. A crashed client stops sending heartbeats, so its session ends (G3). The node that it created (A1) is ephemeral
#    (A4) and is therefore gone once the session has ended (G2). This establishes Claim 6.1.3. ∎
#
# ![](holder.svg)
#
# ![](jobs.svg)
#
# ![](expiry.svg)

# %% [markdown] name="frees-problem-pause" tags=["problem"]
# **Problem 1 (4 marks).** c1 holds the lock, with a timeout of 6 s. It sends heartbeats at 0 s, 2 s, 4 s and so on, and
# immediately after a pause. Messages take no time, sessions expire exactly on time, and c2 acquires the lock as soon as
# it is free. Both jobs are long, and c1 is paused from 5 s to 13 s. When does c2 get the lock? Which claim's conclusion
# fails, and which still holds? How long must a pause last to end the session if it begins at the worst moment?
#
# <details><summary>Solution and marks</summary>
#
# - The last heartbeat arrives at 4 s, so c2 gets the lock at 10 s. **(1)**
# - Mutual exclusion fails, because c1 is still in the middle of its job. The run violates A3. **(1)**
# - Claim 6.1.1 holds, because c1's session ends before c2's `create`. **(1)**
# - A pause of just over 4 s is enough if it begins right before a heartbeat is due. **(1)**
#
# </details>

# %% name="frees-problem-pause-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    acquired=Value("when c2 gets the lock, in seconds", 10, "When does ZooKeeper last hear from c1?",
                   [(11, "Does the timeout run from the start of the pause, which ZooKeeper cannot see?"),
                    (13, "Does ZooKeeper need c1's help to end its session?")]),
    fails=Choice("the claim whose conclusion fails", "6.1.2",
                 {"6.1.1": "Is a session that has ended still a lock holder?", "6.1.3": "Has any client crashed?"}),
    pause=Value("the seconds that a pause at the worst moment must exceed", 4,
                "How long can c1 already have been silent when the pause begins?",
                [(6, "Is that the worst moment, or the one just after a heartbeat?")]),
)

# %% [markdown] name="frees-notes-without" tags=["notes"]
# #### Drop an assumption
#
# The row for A3 uses the lab under "The holder crashes". The others modify the cell under "An election by hand", where
# `/leader` plays the role of `/lock`.
#
# | without | what to change | what happens | first false line |
# |---|---|---|---|
# | A1 | Replace c2's first `create` with `c2.set("/leader", b"c2")`. | c2 gets no error, so both lead. | step 1 |
# | A2 | Replace `c1.stop()` with `c2.delete("/leader")`. | c2 becomes leader while c1's session is alive. | step 2 |
# | A3 | Follow the three steps. | The paused holder's session expires, and the two jobs' lines interleave. | step 4 |
# | A4 | Remove `ephemeral=True` from c1's `create`. | The node remains, so c2 gets `NodeExistsError` twice. | step 5 |
#
# #### What the claims do not say
#
# In an asynchronous system, no client can ensure that its session lasts as long as its job (A3). A pause may begin just
# after the client's last check and outlast any timeout. When the client wakes up, it continues its job, although
# another client may hold the lock by then. The lock is therefore a lease, and the resource must check fencing tokens,
# as in part 4.2.
#
# ![](paused.svg)
#
# Nor is it easy to ensure that only a holder deletes the node (A2). Suppose that c1's session expires and c2 acquires
# the lock. kazoo opens a new session for c1, so when c1's job finishes, its `delete` goes through the new session and
# removes c2's node. A lock that simply deletes `/lock` after the job therefore relies on the session lasting until
# then.
#
# Claim 6.1.3 does not say who gets the lock next. This lock keeps no record of who has been waiting, so one client may
# lose every race for the node.
#
# #### In real systems
#
# The choice of timeout is a trade-off. A short timeout frees a crashed holder's lock quickly, but it also ends the
# session of a client that is merely paused, since ZooKeeper cannot tell a pause from a crash. The client proposes a
# timeout, and the servers adjust it to fit their own limits.
#
# The same pattern can elect a leader: all candidates try to create the ephemeral node `/leader`, and the one that
# succeeds becomes leader. It can also maintain a list of running servers. Each server creates its own ephemeral node,
# so a crashed server drops off the list when its session expires. A similar service, etcd, does this with a key that is
# attached to a lease and disappears when the lease expires.
#
# Fencing tokens must increase from each holder to the next. A node's `czxid`, the number of the write that created it,
# has this property because ZooKeeper numbers all writes in order. A parent node can also number its children
# (part 6.2), but it restarts from 0 if it is deleted and recreated. Those numbers therefore serve as fencing tokens
# only as long as the parent is never deleted. In addition, the parent must not be a container node or a TTL node, two
# kinds that ZooKeeper may delete on its own when they have no children.

# %% name="frees-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "A2",
    "Without A2, c2 loses patience while c1 holds the lock. It calls `delete` and then `create`, although c1's "
    "session is alive.",
    Line("step 1", "Both sessions have performed a successful `create`.", "true",
         "c2 acquires the lock through a `create`, just as c1 did."),
    Line("step 2", "While the earlier session holds the lock, its node exists.", "first",
         "c1 has neither released the lock nor ended, so it is still a holder, but its node is gone."),
    Line("step 3", "The second `create` fails.", "later",
         "It succeeds, but ZooKeeper is right to allow it. Ask what the tree contains at that moment."),
    Line("Claim 6.1.1", "At most one session at a time holds the lock.", "later",
         "Both sessions hold it, but the claim rests on steps that have already failed."),
)

# %% [markdown] name="frees-problem-token" tags=["problem"]
# **Problem 2 (4 marks).** ZooKeeper numbers all writes in the order given by G1. A node's `czxid` is the number of its
# `create` and can be included in the reply to that `create`. Write pseudocode for a client that acquires `/lock` and
# sends its lines to a storage service that checks fencing tokens. Sessions may expire, but no reply is lost. Include
# what the client does when a line is rejected and how it releases the lock. Why do your tokens increase? Why must the
# client not simply read the `czxid` of `/lock` after its `create`?
#
# <details><summary>Solution and marks</summary>
#
# ```text
# repeat until it succeeds: reply := create /lock as an ephemeral node
# token := the czxid in that reply
# for each line:
#     if the storage service rejects (line, token): leave the loop
# delete /lock, once and only in the session that created it
# ```
#
# - The client takes its token from its own successful `create` and sends it with every line. **(1)**
# - It stops after a rejection and never deletes the node in a new session. **(1)**
# - A later holder's `create` comes later in the order given by G1, so it has a higher number. **(1)**
# - The client's session may expire before that read. In a new session, it would read the next holder's token, and the
#   storage service would accept both writers. **(1)**
#
# </details>

# %% name="frees-problem-token-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    intro="For the last question, let c1's `create` be write 7. Its session expires, and c2's `create` is write 12.",
    rejected=Choice("what to do when a line is rejected", "Give up the rest of the job.",
                    {"Resend it with a higher token.": "Who holds the lock if the service rejects a token?",
                     "Skip it and send the next.": "Can the service ever accept this token again?"}),
    release=Choice("how to release the lock", "Delete `/lock` once, in the original session.",
                   {"Retry the `delete`, even in a new session.":
                        "Whose node may `/lock` be after the first session has ended?",
                    "Delete `/lock` in any session, if it exists.": "If it exists, must it be this client's?"}),
    token=Value("the token that c1 gets if it reads the czxid only now", 12, "Which `create` made the current `/lock`?",
                [(7, "What happened to c1's node when its session expired?")]),
    accepted=Value('the clients whose lines are then accepted, as a set of names such as "c3"', {"c1", "c2"},
                   "Can the storage service tell the two clients' tokens apart?"),
)

# %% [markdown] name="frees-problem-delete" tags=["problem"]
# #### More problems
#
# **Problem 3 (5 marks).** Every client satisfies A1 and A4. After its job, it deletes `/lock` in whichever session it
# has at that point. Give a run in which two live sessions hold the lock. Now suppose that each client sends only one
# `delete`, and only in the session that created the node. Prove that A2 holds even if sessions expire.
#
# <details><summary>Solution and marks</summary>
#
# - c1 acquires the lock and pauses. Its session expires, and c2 acquires the lock. **(1)**
# - c1 wakes up, gets a new session, and deletes c2's node. c3 then creates `/lock`, so c2 and c3 both hold the
#   lock. **(1)**
# - Under the new rule, consider any `delete` that takes effect. Its session has previously acquired the lock. **(1)**
# - That session has not ended, because no write from an ended session takes effect (G2). **(1)**
# - Nor has it released the lock, because this is its only `delete`. It is therefore a lock holder. **(1)**
#
# </details>

# %% [markdown] name="frees-problem-listener" tags=["problem"]
# **Problem 4 (4 marks).** A lock holder writes to a storage service that does not check tokens. Having seen pauses of
# up to 20 s, the team sets the timeout to 40 s. Its state listener stops the job on `LOST` and ignores the other
# states. The team claims that two jobs can now never overlap. Judge this design and improve it.
#
# <details><summary>Solution and marks</summary>
#
# - A holder that is cut off from ZooKeeper may not learn of the expiry until it reconnects. Meanwhile, it keeps working
#   alongside its successor. **(1)**
# - The job must therefore stop earlier, on `SUSPENDED`. **(1)**
# - Even then, a longer pause or a delayed write can outlast the timeout. Moreover, a server that is cut off together
#   with the holder may answer its heartbeats, so that `SUSPENDED` comes too late (part 6.3). Either case shows that the
#   storage service needs fencing. **(1)**
# - The long timeout also has a cost: after a crash, everyone waits for up to about 40 s. **(1)**
#
# </details>

# %% [markdown] name="frees-problem-takeover" tags=["problem", "solution"]
# **Problem 5 (6 marks): A lock in ZooKeeper.** A team builds a ZooKeeper lock without using an ephemeral node. To
# acquire the lock, a client creates the ordinary node `/lock`, and it then writes the current time to it every second.
# If a waiting client reads a time more than 10 s old, it deletes the node and then tries to create it. All clocks are
# exact. The holder, c1, crashes while c2 and c3 are waiting.
#
# (a) Define an ephemeral node.
#
# (b) Give a run in which both c2 and c3 get the lock, although neither is delayed for more than a second.
#
# (c) Why can't this happen with an ephemeral node?
#
# (d) What danger remains in both designs, and what protects the data against it?
#
# <details><summary>Solution and marks</summary>
#
# - (a) It is a node that ZooKeeper deletes when the session that created it ends. **(1)**
# - (b) c2 and c3 both read c1's old timestamp. c2 deletes the node, creates its own, and starts working. **(1)**
# - (b) c3's `delete` now removes c2's node, so c3's `create` succeeds too. **(1)**
# - (c) With an ephemeral node, no waiting client deletes anything. ZooKeeper removes c1's node once, and only one
#   `create` succeeds. **(1)**
# - (d) A holder that is paused for too long loses the lock but then continues working. **(1)**
# - (d) The storage service must reject its writes, using a fencing token that increases with each holder. **(1)**
#
# In (d), accept a holder that is cut off instead of paused. Any check by which the storage service itself rejects a
# former holder earns the last row.
#
# </details>

# %% [markdown] name="frees-reading" tags=["reading"]
# ### Reading
#
# - Hunt, Konar, Junqueira and Reed, *ZooKeeper: Wait-free Coordination for Internet-scale Systems* (2010). A simple
#   lock is one of its examples.
# - ZooKeeper's *Programmer's Guide*, on sessions.
# - van Steen and Tanenbaum, *Distributed Systems*, 4th edition, §5.3.6.
