# %% [markdown] name="job-why" tags=["why"]
# ## GFS and MapReduce: work that runs twice
#
# In 2004, Google described a computation that ran during network maintenance. Groups of 80 machines became unreachable,
# for minutes at a time. Yet the computation finished, because other machines repeated the lost work.
#
# In this part you will study the two systems behind this: the Google File System (GFS) and MapReduce. Both repeat
# whatever may have failed. When is that safe?

# %% name="job-setup"
from dslab import Lab, Node, Prediction, show_without
from dslab.protocols import gfs, mapreduce
from dslab.protocols.mapreduce import Finished, Run

# %% [markdown] name="job-predict-task" tags=["predict"]
# ### Append to a file
#
# GFS splits a file into *chunks* of 64 MB. Each chunk normally has replicas on three servers. One master knows where
# they are, but no file data passes through it. It gives a lease, as in part 4.2, to one replica: the primary.
#
# ![](gfs.svg)
#
# In a *record append*, a client sends a piece of data, the record. The primary chooses its position, writes it, and
# tells the other replicas to write it there. If one of them fails to do so, the client retries. Below, the servers
# s1 to s3 keep one chunk, and s1 becomes the primary.

# %% name="job-predict" tags=["predict"] fold=true
Lab(gfs.one_chunk(), schedule=gfs.ONE_LOSS, until=1_200, predict=Prediction(**gfs.SAME_POSITION),
    picture="Lanes", title="One chunk of GFS")

# %% [markdown] name="job-play-task" tags=["play"]
# <details><summary>Answer</summary>
#
# A successful append leaves its record at least once, at the same position in all replicas. Elsewhere, replicas may
# differ. Readers must skip gaps, shown as `_`, and recognise duplicates.
#
# </details>
#
# ### Let two workers run one task
#
# MapReduce splits a job into tasks, which a coordinator gives to workers. Our job counts words.
#
# - A *map task* turns one line of text into pairs, such as `("cat", 1)`. The pairs stay on its worker.
# - A *reduce task* is responsible for some of the words. It fetches their pairs from every map task, which is called
#   the *shuffle*, and adds them up. It writes the result to a temporary file in the store, which stands for GFS. Then
#   it renames that file, which makes the whole output file appear in one step.
#
# ![](words.svg)
#
# A very slow worker is called a *straggler*. If a task is not complete after three seconds, its worker may be slow or
# dead. In both cases, the coordinator hands out the task again. This is *re-execution*.
#
# ![](tasks.svg)
#
# Below, the client c1 has started a job with three lines. The map tasks m1 to m3 are complete, and each worker holds
# the pairs of one. w3 has begun the reduce task r1, whose output file will also be called r1.
#
# 1. Click w3, choose *Pause*, and wait until the store holds r1 and r2. Which tasks run again?
# 2. Click w3 and choose *Resume*. Does the file r1 change?
# 3. Change `word_count()` to `word_count(worker=mapreduce.variants.Appending)`, and repeat both steps. These workers
#    append straight to the output file.

# %% name="job-play" tags=["play"] done=["did('pause', 'w3') and not store.r1 then store.r1 and store.r2 and w3.status == 'paused'", "did('pause', 'w3') and not store.r1 then did('resume', 'w3') and store.r1 and store.r2 then wait 1000", ""]
Lab(mapreduce.word_count(), start=1_400, until=3_000, beside="holds", title="Count the words")

# %% [markdown] name="job-play-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# r1 ran again. So did m3, because its pairs were on w3, and r2, which had given up without them. When w3 woke up, its
# rename replaced r1 with an equal file. With appends, w3 added its lines to r1 a second time.
#
# </details>

# %% [markdown] name="finish-the-job-statement" tags=["exercise"]
# ### Exercise: finish the job (25 minutes)
#
# Write the whole coordinator. It receives these messages:
#
# | message | meaning |
# |---|---|
# | `Job(maps, reduces, workers)` | It comes first, and once. Each field is a list of names. |
# | `Idle()` | The sender has no task. It repeats this every 500 ms. |
# | `Done(task)` | The sender has completed this task. For a reduce task, the output file now exists. |
# | `Missing(task, worker)` | The sender has given up this reduce task, because it gets no pairs from `worker`. |
#
# Send `Run(task)` for a map task, and `Run(task, sources)` for a reduce task. `sources` says who has the pairs of each
# map task, as in `{"m1": "w2", "m2": "w1"}`. A map task that you leave out is not counted. A task normally takes 1 to
# 2 seconds, and a busy worker queues further tasks.
#
# Workers may crash and lose their pairs, restart, pause, or be very slow. Their messages and your tasks may be lost,
# late or duplicated. Your coordinator never crashes.
#
# - Only workers may write to the store. No output file may ever hold wrong counts.
# - Send `Finished()` to `"c1"`, but only when all output files exist.
# - Without faults, finish 15 tasks on four workers within 12 seconds. With faults, you have 60 seconds.
# - Don't waste work. On average, a task must run less than twice, or less than three times with faults.
#
# `self.now` is the time in ms. You may also use timers, or send `mapreduce.Ping()`. A running worker replies with
# `Pong()`, even if it is busy or slow, and your `on_pong` gets that reply.

# %% name="finish-the-job-exercise" tags=["exercise"] points=10 learned="If a task can safely run twice, a coordinator need not know whether a worker is dead or slow."
class Coordinator(Node):
    """Hands out tasks until the job is finished."""

    def on_job(self, sender, m):
        ### BEGIN SOLUTION
        self.maps, self.reduces = m.maps, m.reduces
        self.made_by = {}       # map task: the worker that has its pairs
        self.written = set()    # reduce tasks that are complete
        self.not_before = {}    # task: when it may be handed out again
        ### END SOLUTION

    def on_idle(self, sender, m):
        ### BEGIN SOLUTION
        unmapped = [task for task in self.maps if task not in self.made_by]
        for task in unmapped or [task for task in self.reduces if task not in self.written]:
            if self.now >= self.not_before.get(task, 0):
                self.not_before[task] = self.now + 3_000
                self.send(sender, Run(task) if unmapped else Run(task, self.made_by))
                break
        ### END SOLUTION

    def on_done(self, sender, m):
        ### BEGIN SOLUTION
        if m.task in self.maps:
            self.made_by[m.task] = sender
        else:
            self.written.add(m.task)
        if self.written == set(self.reduces):
            self.send("c1", Finished())
        ### END SOLUTION

    def on_missing(self, sender, m):
        ### BEGIN SOLUTION
        self.made_by = {task: holder for task, holder in self.made_by.items() if holder != m.worker}
        self.not_before[m.task] = self.now
        ### END SOLUTION


# %% [markdown] name="finish-the-job-hints" tags=["hints"]
# 1. Begin without faults. Keep track of which tasks are complete, and of the worker that has completed each map task.
#    When a worker is idle, which tasks could it begin? Remember names and not counts, because a report can come twice.
# 2. Note the time at which you hand out each task. An idle worker may get a task that is not complete, unless you
#    handed it out in the last few seconds. After `Missing`, the map tasks of that worker are no longer complete. Reduce
#    tasks then have to wait for them again.

# %% name="finish-the-job-mutant-reduces-early" tags=["mutant"] property="a source for every map task"
class Coordinator(Node):
    def on_job(self, sender, m):
        self.maps, self.reduces = m.maps, m.reduces
        self.made_by = {}
        self.written = set()
        self.not_before = {}

    def on_idle(self, sender, m):
        unmapped = [task for task in self.maps if task not in self.made_by]
        for task in unmapped + [task for task in self.reduces if task not in self.written]:
            if self.now >= self.not_before.get(task, 0):
                self.not_before[task] = self.now + 3_000
                self.send(sender, Run(task) if task in self.maps else Run(task, self.made_by))
                break

    def on_done(self, sender, m):
        if m.task in self.maps:
            self.made_by[m.task] = sender
        else:
            self.written.add(m.task)
        if self.written == set(self.reduces):
            self.send("c1", Finished())

    def on_missing(self, sender, m):
        self.made_by = {task: holder for task, holder in self.made_by.items() if holder != m.worker}
        self.not_before[m.task] = self.now


# %% name="finish-the-job-mutant-waits-for-ever" tags=["mutant"] property="a worker that can complete it"
class Coordinator(Node):
    def on_job(self, sender, m):
        self.maps, self.reduces = m.maps, m.reduces
        self.made_by = {}
        self.written = set()
        self.not_before = {}

    def on_idle(self, sender, m):
        unmapped = [task for task in self.maps if task not in self.made_by]
        for task in unmapped or [task for task in self.reduces if task not in self.written]:
            if task not in self.not_before:
                self.not_before[task] = self.now
                self.send(sender, Run(task) if unmapped else Run(task, self.made_by))
                break

    def on_done(self, sender, m):
        if m.task in self.maps:
            self.made_by[m.task] = sender
        else:
            self.written.add(m.task)
        if self.written == set(self.reduces):
            self.send("c1", Finished())

    def on_missing(self, sender, m):
        self.made_by = {task: holder for task, holder in self.made_by.items() if holder != m.worker}
        self.not_before.pop(m.task, None)


# %% name="finish-the-job-mutant-keeps-lost-pairs" tags=["mutant"] property="Who makes them again"
class Coordinator(Node):
    def on_job(self, sender, m):
        self.maps, self.reduces = m.maps, m.reduces
        self.made_by = {}
        self.written = set()
        self.not_before = {}

    def on_idle(self, sender, m):
        unmapped = [task for task in self.maps if task not in self.made_by]
        for task in unmapped or [task for task in self.reduces if task not in self.written]:
            if self.now >= self.not_before.get(task, 0):
                self.not_before[task] = self.now + 3_000
                self.send(sender, Run(task) if unmapped else Run(task, self.made_by))
                break

    def on_done(self, sender, m):
        if m.task in self.maps:
            self.made_by[m.task] = sender
        else:
            self.written.add(m.task)
        if self.written == set(self.reduces):
            self.send("c1", Finished())

    def on_missing(self, sender, m):
        self.not_before[m.task] = self.now


# %% name="finish-the-job-mutant-counts-reports" tags=["mutant"] property="itself is complete" catalogue="F4"
class Coordinator(Node):
    def on_job(self, sender, m):
        self.maps, self.reduces = m.maps, m.reduces
        self.made_by = {}
        self.written = []
        self.not_before = {}

    def on_idle(self, sender, m):
        unmapped = [task for task in self.maps if task not in self.made_by]
        for task in unmapped or [task for task in self.reduces if task not in self.written]:
            if self.now >= self.not_before.get(task, 0):
                self.not_before[task] = self.now + 3_000
                self.send(sender, Run(task) if unmapped else Run(task, self.made_by))
                break

    def on_done(self, sender, m):
        if m.task in self.maps:
            self.made_by[m.task] = sender
        else:
            self.written.append(m.task)
        if len(self.written) == len(self.reduces):
            self.send("c1", Finished())

    def on_missing(self, sender, m):
        self.made_by = {task: holder for task, holder in self.made_by.items() if holder != m.worker}
        self.not_before[m.task] = self.now


# %% name="finish-the-job-mutant-first-open-task" tags=["mutant"] property="only just begun"
class Coordinator(Node):
    def on_job(self, sender, m):
        self.maps, self.reduces = m.maps, m.reduces
        self.made_by = {}
        self.written = set()

    def on_idle(self, sender, m):
        unmapped = [task for task in self.maps if task not in self.made_by]
        for task in unmapped or [task for task in self.reduces if task not in self.written]:
            self.send(sender, Run(task) if unmapped else Run(task, self.made_by))
            break

    def on_done(self, sender, m):
        if m.task in self.maps:
            self.made_by[m.task] = sender
        else:
            self.written.add(m.task)
        if self.written == set(self.reduces):
            self.send("c1", Finished())

    def on_missing(self, sender, m):
        self.made_by = {task: holder for task, holder in self.made_by.items() if holder != m.worker}


# %% name="finish-the-job-mutant-one-dict" tags=["mutant"] property="with map tasks only"
class Coordinator(Node):
    def on_job(self, sender, m):
        self.maps, self.reduces = m.maps, m.reduces
        self.made_by = {}
        self.written = set()
        self.not_before = {}

    def on_idle(self, sender, m):
        unmapped = [task for task in self.maps if task not in self.made_by]
        for task in unmapped or [task for task in self.reduces if task not in self.written]:
            if self.now >= self.not_before.get(task, 0):
                self.not_before[task] = self.now + 3_000
                self.send(sender, Run(task) if unmapped else Run(task, self.made_by))
                break

    def on_done(self, sender, m):
        self.made_by[m.task] = sender
        if m.task in self.reduces:
            self.written.add(m.task)
        if self.written == set(self.reduces):
            self.send("c1", Finished())

    def on_missing(self, sender, m):
        self.made_by = {task: holder for task, holder in self.made_by.items() if holder != m.worker}
        self.not_before[m.task] = self.now


# %% name="finish-the-job-check" tags=["check"] points=3 title="Counts the words when nothing fails"
import dslab

dslab.judge_runs("finish-the-job", Coordinator, dslab.mapreduce.steps.NO_FAULTS, minutes=25)

# %% name="finish-the-job-check-workers" tags=["check"] points=3 title="Survives dead and slow workers"
import dslab

dslab.judge_runs("finish-the-job", Coordinator, dslab.mapreduce.steps.BAD_WORKERS, minutes=25)

# %% name="finish-the-job-check-network" tags=["check"] points=2 title="Survives lost, late and duplicated messages"
import dslab

dslab.judge_runs("finish-the-job", Coordinator, dslab.mapreduce.steps.BAD_NETWORK, minutes=25)

# %% name="finish-the-job-hidden" tags=["hidden"] points=2 title="Does so in runs that you have not seen"
import builtins
import dslab

dslab.judge_runs("finish-the-job", Coordinator, dslab.mapreduce.steps.UNSEEN, seeds=builtins.range(4600, 4606))

# %% [markdown] name="job-own-task" tags=["play"]
# ### Run your own job
#
# This lab uses your coordinator. Put your own text into `lines`.
#
# 1. Press play. When a worker holds pairs, click that worker and choose *Crash*.
# 2. Wait until the job has finished. Are the counts in the store right?

# %% name="job-own" tags=["play"] done=["did('crash' where len(state.holds) > 0)", "did('crash' where len(state.holds) > 0) then c1.finished"]
lines = ["one two two", "two six", "one six two"]
Lab(mapreduce.word_count(Coordinator, lines=lines), until=4_000, beside="holds", title="Your coordinator")

# %% [markdown] name="job-summary" tags=["reflect"]
# ### In short
#
# GFS retries a failed record append, so a record appears at least once and replicas may differ. MapReduce re-executes
# the tasks of dead and slow workers. Each reduce task uses the pairs of every map task once, writes its own temporary
# file, and renames it atomically. If the tasks are deterministic and the input is fixed, a finished job has the output
# of a sequential run. This holds however often each task has run.

# %% [markdown] name="job-notes" tags=["notes"]
# ### Notes: why a task may run twice

# %% [markdown] name="job-notes-model" tags=["notes"]
# #### System model
#
# There is one job, with one coordinator, any number of workers, and a store.
#
# - **M1.** The system is asynchronous. Messages may be lost, duplicated or reordered, but not changed or invented.
#   Workers may pause, crash and restart, and keep only their durable state. If the coordinator crashes, the job stops.
#   No process is Byzantine.
# - **M2.** The input of each map task is fixed.
# - **M3.** Tasks are deterministic: a result depends only on the input of the task. It does not depend on what the
#   worker ran before, or on the order in which pairs arrive. A fixed rule assigns each key to a reduce task.
# - **M4.** The store loses nothing, and its rename is atomic. Nobody outside the job changes its files.
#
# #### Definitions
#
# - A *chunk* is a piece of a file in GFS, of up to 64 MB. Several *chunk servers* each keep a replica of it.
# - A *record append* adds data to a file in GFS, at a position that the system chooses. After a success, the data is
#   there in one piece, at least once.
# - *MapReduce* computes a job in two phases. Each *map task* turns one piece of the input into pairs of a key and a
#   value. Each key belongs to one *reduce task*, which combines all values of that key.
# - The *shuffle* is the transfer of pairs from all map tasks to the reduce tasks to which their keys belong.
# - *Re-execution* means running a task again because an earlier execution failed, is slow, or has lost its output.
# - A *straggler* is a machine that takes unusually long over a task, and so delays the whole job.
# - A *backup task* is a second execution of a task that is still running near the end of a job. The task is complete
#   as soon as either execution is.
# - An *atomic rename* gives a file a new name and replaces any file of that name, in one step. No reader sees a state
#   in between.
#
# ![](rename.svg)

# %% [markdown] name="job-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/mapreduce/protocol.py", "protocols/mapreduce/worker.py"]
# #### Algorithm: MapReduce
#
# **State.** Everything starts empty. The coordinator has each task in `waiting`, `running` or `complete`. Its `places`
# says which worker holds the pairs of each complete map task. A worker has a `queue` of tasks, the `outputs` of its map
# tasks, and the pairs that it has `fetched`. Its counter `executions` is durable, so that it never uses a name twice.
# The store has `files` and the old names `renamed`, both durable.
#
# **Messages.** `Pairs` answers `Fetch`, `Written` answers `Write`, and `Renamed` answers `Rename`. These six messages
# name their execution, so that a worker can recognise a late reply to an earlier execution. `Write` and `Written` also
# name the line's position, so that a repeated line is stored only once. The rules introduce the other messages.
#
# **The coordinator receives a message, or a task takes too long.**
#
# - **R1.** On the first `Job`, all tasks become waiting.
# - **R2.** On `Idle`, reply `Run` with the first waiting task that can begin, which becomes running. A reduce task can
#   begin only while all map tasks are complete, and gets `places` as its sources.
# - **R3.** On `Done`, the task becomes complete, unless it already is. For a newly complete map task, note the sender
#   in `places`.
# - **R4.** If that completes the last reduce task, send `Finished` to the client.
# - **R5.** On `Missing(task, worker)` for a running task, that task becomes waiting. That worker's map tasks in
#   `places` leave `places` and become waiting too.
# - **R6.** A task that has been running for three seconds becomes waiting.
#
# **A worker is idle, or receives `Run`.**
#
# - **R7.** While idle, repeat `Idle`. Add each `Run` to `queue`, unless it is there, and execute the queue in order.
#   Raise `executions` for each, and name the execution by task, worker and this number.
# - **R8.** For a map task, process the whole input. Then keep the pairs in `outputs`, and send `Done`. Answer any later
#   `Fetch` with all the pairs for the asking reduce task.
# - **R9.** For a reduce task, fetch from every source. Keep in `fetched` this execution's first reply for each map
#   task. If a source fails to deliver, send `Missing` and give up.
# - **R10.** With all pairs, compute the result. Write it line by line to a temporary file with the execution's name.
#   Then rename that to the output file. Repeat each request until a reply names it, and only then send the next.
# - **R11.** When the rename is confirmed, send `Done`.
#
# **The store receives a request.**
#
# - **R12.** Ignore a `Write` to a name in `renamed`. Otherwise append the line if its position is the file's next.
#   Confirm a new or repeated line.
# - **R13.** On `Rename` of a name outside `renamed`, add it there, and rename the file, which is empty if nothing was
#   written. Confirm a repeated request too.
#
# **Departures.** The paper's master (§3.1 to §3.6) picks workers near the input, pings them, and runs backup tasks. We
# use R2, R5 and R6 instead. Its reduce tasks begin earlier, and hear of new sources while they run. Our workers each
# have the whole input, and one node stands for GFS.

# %% [markdown] name="job-notes-algorithm-append" tags=["notes", "algorithm"] code=["protocols/gfs.py"]
# #### Algorithm: Record append in GFS
#
# **State.** Each replica has a durable `chunk`, empty at first. The primary's `open` says who has yet to confirm each
# position. A client remembers the `primary`.
#
# **Messages.** `Location` answers `Locate`, `AppendReply` answers `Append`, and `PutReply` answers `Put`. `Lease` goes
# to the primary.
#
# **A client has a new record, or its last try has failed.**
#
# - **R14.** Send `Append` to the primary. At first, and after a timeout, find it by sending `Locate` to the master.
#
# **The master receives `Locate`.**
#
# - **R15.** Grant or extend the primary's lease, and reply with its name.
#
# **The primary receives `Append` during its lease.**
#
# - **R16.** Write the record at the end of `chunk`. Send `Put` with the record and this position to the other replicas.
#
# **A replica receives `Put`.**
#
# - **R17.** Write the record at that position, even if this leaves a gap, and confirm.
#
# **All have confirmed a position, or the primary's timeout ends.**
#
# - **R18.** Report success with the position if all have confirmed, and otherwise failure. Undo nothing.
#
# **Departures.** Our GFS has one chunk, keeps its primary, and replaces no server. In the paper (§3.1 to §3.3), the
# data first travels along a chain of the replicas. If a record does not fit, the chunk is padded, and the client tries
# the next.

# %% [markdown] name="job-notes-theorem" tags=["notes"]
# #### The theorem
#
# A sequential run of MapReduce executes each map task once, and then each reduce task once, without faults. Let $S_r$
# be the output of reduce task $r$ in that run.
#
# **Theorem 4.6.1 (Right counts).** Assume M1 to M4, and the rules R1 to R13. From the moment when the job is declared
# finished, the output file of each reduce task $r$ holds $S_r$. This is true however often tasks run, and even if some
# are still running.
#
# The idea is that all executions of a task have the same result. For example, a worker pauses after writing half the
# result of a reduce task. The coordinator can't tell this pause from a crash, so it gives the task to a second worker.
# That worker writes its own temporary file, and renames it to the output file. Later the first worker wakes up,
# finishes its file, and renames it too. No reader notices, because one complete file has replaced another with the same
# lines.
#
# **Proof.**
#
# 1. Every complete execution of a map task makes the same pairs as in the sequential run. It reads the same input (M2,
#    R8), and is deterministic (M3).
# 2. Take an execution of $r$ that computes a result. It was handed out while all map tasks were complete (R2). So it
#    has a source for each, because `places` names a worker for every complete map task (R3, R5). From each map task, it
#    uses the pairs of exactly one complete execution (R8, R9). A fixed rule assigns the keys to $r$ (M3). So by step 1,
#    these are the pairs that $r$ uses in the sequential run.
# 3. So the result of this execution is $S_r$, because reduce tasks are deterministic too (M3).
# 4. By step 3, every file that is renamed to the output file of $r$ holds $S_r$ at that moment. Only one execution
#    writes to this file, because no two executions share a name, even after a restart (R7, M1). Each line is confirmed
#    before the next request is sent (R10), so all lines are stored in order, and once (R12). A repeated rename changes
#    nothing (R13).
# 5. The output file of $r$ is absent until its first rename, and holds $S_r$ ever after. We use induction on the steps
#    of the store. At first the output file is absent, and workers write lines only to temporary files (R10, R12). So
#    only a rename changes the output file (R13). A rename is one step (M4), and leaves $S_r$ there by step 4.
# 6. When the job is declared finished, every $r$ is complete (R4). So a worker has sent `Done` for $r$ (R3), which it
#    does only after its rename (R11, R13). By step 5, the output file holds $S_r$ from then on. ∎
#
# ![](executions.svg)

# %% [markdown] name="job-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Each row is a run of the word count with three map tasks and two reduce tasks.
#
# | without | what happens | first false line |
# |---|---|---|
# | M2 | The worker with the pairs of m1 crashes. Before m1 runs again, its line gains a word. | step 1 |
# | M3 | A map task counts a random sample of its words. Its worker crashes, and m1 draws another sample. | step 1 |
# | M4 | The store renames by copying line after line, so a reader can see half a file. | step 5 |
# | R2 | Reduce tasks don't wait for running map tasks. The worker of m1 crashes, so m1 is left out. | step 2 |
# | R4 | The coordinator declares the job finished while r2 is still running. | Theorem 4.6.1 |
# | R10 | Workers append to the output file. It is first incomplete, and later has every line twice. | step 5 |

# %% [markdown] name="job-without-task" tags=["notes"]
# The next lab checks steps 1, 2 and 5 and the theorem after every event. Switch an assumption or rule off, play, and
# watch the first false line turn red. Switch it on to see the same faults survived.

# %% name="job-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(mapreduce.theory.PROOF, "R2")

# %% [markdown] name="job-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# The theorem does not say that a task runs only once. An email that a task sends may go out many times, because the
# rename protects only the output file. Nor does the theorem say that the job ends. For that, the coordinator must
# survive, and some worker must run and be reachable for long enough.
#
# The proof mentions no timeout. A wrong suspicion costs work, but never changes the output. Unlike in part 4.2, no
# fencing token is needed, because an old worker writes the same data as a new one.
#
# #### In real systems
#
# Google's coordinator is called master. It re-executes a silent worker's running tasks. It also re-executes that
# worker's completed map tasks, because their pairs are on the worker's own disk. Completed reduce tasks need not run
# again, because their output is in GFS.
#
# The master of GFS keeps file names and the list of each file's chunks in memory. It logs changes on several machines,
# so that they survive its crash. It does not log where the replicas are, but asks the chunk servers, because only they
# know what their disks still hold. If a replica is lost, the master tells a server to copy one of the others.
#
# A primary's lease lasts 60 seconds, and can be extended. With each new lease, the master raises the chunk's version
# number. A replica whose server is down keeps the old number. So the master can later recognise that this replica may
# have missed writes.
#
# In a record append, a success means that every replica has written the record at one position. A failed try is not
# undone, so one replica may hold the record where another has a gap. Two reads of that position may therefore return
# different data. The client's retry gets a new position, so a replica may also hold the record twice.
#
# ![](replicas.svg)

# %% [markdown] name="job-problem-appends" tags=["problem"]
# #### Problems
#
# **Problem 1 (5 marks).** An empty chunk has the primary s1 and the replicas s2 and s3. c1 appends x, but the message
# to s2 is lost. Then c2 appends y with success. c1 retries, and all replicas write x, but the reply to c1 is lost. Its
# third try succeeds. Write down the replicas. Read §2.7.2 of the GFS paper: how do readers handle gaps and duplicates?
# If they keep the first copy of each record, do all readers see the same order?
#
# <details><summary>Solution and marks</summary>
#
# - s1 and s3 hold x, y, x, x. **(1)**
# - s2 holds a gap, and then y, x, x. **(1)**
# - Each record carries a checksum, so readers can tell it from padding and fragments. **(1)**
# - They recognise duplicates by a unique id in each record. **(1)**
# - No. A reader of s1 sees x before y, and a reader of s2 sees y before x. The paper promises the same sequence only
#   apart from duplicates. **(1)**
#
# </details>

# %% [markdown] name="job-problem-random" tags=["problem"]
# **Problem 2 (5 marks).** A job has one map task, which makes one pair. It chooses `("bee", 1)` or `("ant", 1)` at
# random. The word "bee" belongs to r1, and "ant" to r2. Apart from this choice, the model and the rules hold. Give a
# run whose output no sequential run can have. Then prove the weaker guarantee from §3.3 of the MapReduce paper for this
# job. It says that each output file, taken alone, is that of some sequential run.
#
# <details><summary>Solution and marks</summary>
#
# - The map task chooses "bee", and r1 completes with "bee 1". The worker crashes before r2 has fetched. **(1)**
# - The re-execution chooses "ant", so r2 writes "ant 1". A sequential run counts only one word. **(1)**
# - After the job is finished, an output file holds the whole result of one execution of its task (R4, R10 to R13, M4).
#   **(1)**
# - That execution used the pairs of one complete execution of the map task (R2, R8, R9). **(1)**
# - Take the sequential run with the same choice. The reduce task is deterministic, so it writes this file. **(1)**
#
# </details>

# %% [markdown] name="job-problem-stragglers" tags=["problem"]
# **Problem 3 (5 marks).** A phase has 200 tasks, which begin together on 200 workers. A task takes 10 s, but 1,000 s on
# a straggler. Each worker is a straggler with probability 0.01, independently. A team re-executes tasks only if their
# worker stops answering pings. Stragglers do answer. How likely is it that the phase takes 1,000 s? Now let workers
# that are done at 10 s run backup tasks. How long does the phase take, if there are 1 to 100 stragglers? How many extra
# executions do you expect? Compare with §3.6 of the MapReduce paper.
#
# <details><summary>Solution and marks</summary>
#
# - No task is re-executed, so one straggler is enough to delay the phase. **(1)**
# - The probability is $1 - 0.99^{200} \approx 0.87$. **(1)**
# - Workers that are done at 10 s are no stragglers, and there are enough of them. So the phase takes 20 s. **(1)**
# - We expect $200 \cdot 0.01 = 2$ extra executions, which is 1%. **(1)**
# - The paper reports a cost of a few percent at most. Without backup tasks, its sort takes 44% longer. **(1)**
#
# </details>

# %% [markdown] name="job-problem-database" tags=["problem", "solution"]
# **Problem 4 (6 marks): Counting words with MapReduce.** In a MapReduce job with fixed input and deterministic tasks,
# each reduce task adds its word counts to totals in a database. It sends one request for each word, and then reports to
# the coordinator. Each execution has a fencing token that is higher than all earlier ones of its task, and the database
# refuses stale tokens.
#
# (a) Define re-execution.
#
# (b) Give a run in which a total ends too high.
#
# (c) Why does fencing not prevent it?
#
# (d) Would it help to re-execute a task only if its worker has really crashed?
#
# (e) Repair the design, and show that each count is added exactly once if the job finishes.
#
# <details><summary>Solution and marks</summary>
#
# - (a) It means running a task again because an earlier execution failed, is slow, or has lost its output. **(1)**
# - (b) A worker adds a count and crashes before it reports. The next execution adds the same count. **(1)**
# - (c) The tokens arrive in rising order, so neither is stale. Fencing does not deduplicate writes. **(1)**
# - (d) No. In this run the worker has really crashed. **(1)**
# - (e) Let the database add a count only if the pair of job and word is new, and record it in the same durable, atomic
#   step. **(1)**
# - (e) So each count is added at most once. It is added at least once, if a worker reports only after the database has
#   confirmed all its requests. All executions send the same count, so it does not matter which one is first. **(1)**
#
# Any idempotent write earns both rows of (e) with its argument, such as setting a row for this job and word. In (b),
# the first worker may also be only slow, but (d) then needs a run with a crash.
#
# </details>

# %% [markdown] name="job-next" tags=["reading"]
# ### Reading
#
# Read both papers. The problems ask about them.
#
# - Ghemawat, Gobioff and Leung, "The Google File System" (2003), above all §2 and §3.
# - Dean and Ghemawat, "MapReduce: Simplified Data Processing on Large Clusters" (2004). The story is in §3.3.
