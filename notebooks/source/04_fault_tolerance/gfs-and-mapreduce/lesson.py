# %% [markdown] name="job-why" tags=["why"]
# ## GFS and MapReduce: work that runs twice
#
# In 2004, Google described a computation that ran during network maintenance. Groups of 80 machines became unreachable
# for minutes at a time, yet the computation finished, because other machines redid the lost work.
#
# In this part you will study the two systems that made this possible: the Google File System (GFS) and MapReduce. Both
# repeat any work that may have failed. When is it safe to do so?

# %% name="job-setup"
from dslab import Lab, Node, Prediction, show_without
from dslab.protocols import gfs, mapreduce
from dslab.protocols.mapreduce import Finished, Run

# %% [markdown] name="job-predict-task" tags=["predict"]
# ### Append to a file
#
# GFS splits a file into *chunks* of 64 MB, each of which is normally replicated on three servers. A single master knows
# where the replicas are, but no file data passes through it. The master grants a lease (see part 4.2) to one replica,
# the primary.
#
# ![](gfs.svg)
#
# In a *record append*, a client sends a piece of data called a record. The primary chooses a position for the record,
# writes it, and tells the other replicas to write it there too. If one of them fails to do so, the client retries.
# Below, servers s1 to s3 store one chunk, and s1 becomes the primary.

# %% name="job-predict" tags=["predict"] fold=true
Lab(gfs.one_chunk(), schedule=gfs.ONE_LOSS, start=350, until=1_200, predict=Prediction(**gfs.SAME_POSITION),
    picture="Lanes", title="One chunk of GFS")

# %% [markdown] name="job-play-task" tags=["play"]
# <details><summary>Answer</summary>
#
# A successful append writes its record at least once, at the same position in all replicas. At other positions, the
# replicas may differ. Readers must skip gaps, shown as `_`, and recognise duplicates.
#
# </details>
#
# ### Let two workers run one task
#
# MapReduce splits a job into tasks, which a coordinator assigns to workers. Our job counts words.
#
# - A *map task* turns one line of text into pairs such as `("cat", 1)`, which stay on the worker that ran it.
# - A *reduce task* is responsible for some of the words. It fetches their pairs from every map task, a step called the
#   *shuffle*, and adds them up. It writes the result to a temporary file in the store, which stands in for GFS. It then
#   renames that file, so that the whole output file appears in one step.
#
# ![](words.svg)
#
# A very slow worker is called a *straggler*. If a task is not complete after three seconds, its worker may be slow or
# dead. Either way, the coordinator hands out the task again. This is called *re-execution*.
#
# ![](tasks.svg)
#
# Below, client c1 has started a job with three lines of input. Map tasks m1 to m3 are complete, and each worker holds
# the pairs from one of them, as in "holds m3". w3 has begun reduce task r1, whose output file will also be called r1.
#
# 1. Click w3, choose *Pause*, and wait until the store holds r1 and r2. Which tasks run again?
# 2. Click w3 and choose *Resume*. Does the file r1 change?
# 3. Change `word_count()` to `word_count(worker=mapreduce.variants.Appending)` and repeat both steps. These workers
#    append directly to the output file.

# %% name="job-play" tags=["play"] done=["did('pause', 'w3') and not store.r1 then store.r1 and store.r2 and w3.status == 'paused'", "did('pause', 'w3') and not store.r1 then did('resume', 'w3') and store.r1 and store.r2 then delivered('Rename', 'w3', 'store') or violated()", ""] targets=["w3", "w3", ""]
Lab(mapreduce.word_count(), start=1_400, until=3_000, title="Count the words")

# %% [markdown] name="job-play-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# r1 ran again. So did m3, whose pairs were on w3, and r2, which had given up when it couldn't fetch them. When w3 woke
# up, its rename replaced r1 with an identical file. In the appending version, w3 added its lines to r1 a second time.
#
# </details>

# %% [markdown] name="finish-the-job-statement" tags=["exercise"]
# ### Exercise: finish the job (25 minutes)
#
# Write the whole coordinator. It receives these messages:
#
# | message | meaning |
# |---|---|
# | `Job(maps, reduces, workers)` | This arrives first, and only once. Each field is a list of names. |
# | `Idle()` | The sender has no task. It repeats this message every 500 ms. |
# | `Done(task)` | The sender has completed this task. For a reduce task, the output file now exists. |
# | `Missing(task, worker)` | The sender has abandoned this reduce task because it can't get pairs from `worker`. |
#
# Send `Run(task)` for a map task and `Run(task, sources)` for a reduce task. `sources` says which worker holds each map
# task's pairs, as in `{"m1": "w2", "m2": "w1"}`. If you leave out a map task, its words are not counted. A task
# normally takes 1 to 2 seconds, and a busy worker queues any further tasks.
#
# Workers may crash and lose their pairs, restart, pause, or be very slow. Their messages and the tasks you send may be
# lost, delayed or duplicated. Your coordinator never crashes.
#
# - Only workers may write to the store. No output file may ever contain incorrect counts.
# - Send `Finished()` to `"c1"`, but only once all output files exist.
# - Without faults, finish 15 tasks on four workers within 12 seconds. With faults, you have 60 seconds.
# - Don't waste work. On average, a task must run less than twice, or less than three times with faults.
#
# `self.now` is the current time in ms. You may also use timers or send `mapreduce.Ping()`. A running worker replies
# with `Pong()` even if it is busy or slow, and the reply is passed to your `on_pong`.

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
# 1. Start with the fault-free case. Keep track of which tasks are complete and which worker completed each map task.
#    When a worker is idle, which tasks could it start? Store names rather than counts, because a report can arrive
#    twice.
# 2. Record when you hand out each task. An idle worker may be given an incomplete task, unless you handed that task out
#    in the last few seconds. After `Missing`, the named worker's map tasks are no longer complete, so reduce tasks have
#    to wait for them again.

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

# %% name="finish-the-job-hidden" tags=["hidden"] points=2 title="Does so in runs you have not seen"
import builtins
import dslab

dslab.judge_runs("finish-the-job", Coordinator, dslab.mapreduce.steps.UNSEEN, seeds=builtins.range(4600, 4606))

# %% [markdown] name="job-own-task" tags=["play"]
# ### Run your own job
#
# This lab uses your coordinator. Put your own text into `lines`.
#
# 1. Press play. When a worker holds pairs, click that worker and choose *Crash*.
# 2. Wait until the job has finished. Are the counts in the store correct?

# %% name="job-own" tags=["play"] done=["did('crash' where len(state.holds) > 0)", "did('crash' where len(state.holds) > 0) then c1.finished"] targets=["*Play*", ""]
lines = ["one two two", "two six", "one six two"]
Lab(mapreduce.word_count(Coordinator, lines=lines), until=4_000, title="Your coordinator")

# %% [markdown] name="job-summary" tags=["reflect"]
# ### In short
#
# GFS retries a failed record append, so a record appears at least once and replicas may differ. MapReduce re-executes
# the tasks of dead and slow workers. Each reduce task uses every map task's pairs once, writes its own temporary file,
# and renames it atomically. If the tasks are deterministic and the input is fixed, a finished job has the same output
# as a sequential run, however many times each task has run.

# %% [markdown] name="job-notes" tags=["notes"]
# ### Notes: why a task may run twice

# %% [markdown] name="job-notes-model" tags=["notes"]
# #### System model
#
# There is one job, with one coordinator, any number of workers, and a store.
#
# - **M1.** The system is asynchronous. Messages may be lost, duplicated or reordered, but not altered or fabricated.
#   Workers may pause, crash and restart, and only their durable state survives a crash. If the coordinator crashes, the
#   job stops. No process is Byzantine.
# - **M2.** The input of each map task is fixed.
# - **M3.** Tasks are deterministic: a task's result depends only on its input, and not on what the worker ran before or
#   on the order in which pairs arrive. A fixed rule assigns each key to a reduce task.
# - **M4.** The store never loses data, and its rename is atomic. Nobody outside the job modifies its files.
#
# #### Definitions
#
# - A *chunk* is a piece of a GFS file, up to 64 MB in size. Several *chunk servers* each keep a replica of it.
# - A *record append* adds data to a GFS file at a position chosen by the system. If it succeeds, the data is in the
#   file at least once, in one piece.
# - *MapReduce* runs a job in two phases. Each *map task* turns one piece of the input into key-value pairs. Each key
#   belongs to one *reduce task*, which combines all the values for that key.
# - The *shuffle* is the transfer of pairs from all map tasks to the reduce tasks responsible for their keys.
# - *Re-execution* means running a task again because an earlier execution failed, is slow, or has lost its output.
# - A *straggler* is a machine that takes unusually long to complete a task and thereby delays the whole job.
# - A *backup task* is a second execution of a task that is still running near the end of a job. The task is complete
#   as soon as either execution is.
# - An *atomic rename* gives a file a new name and replaces any existing file of that name, all in one step. No reader
#   sees an intermediate state.
#
# ![](rename.svg)

# %% [markdown] name="job-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/mapreduce/protocol.py", "protocols/mapreduce/worker.py"]
# #### Algorithm: MapReduce
#
# **State.** Everything is initially empty. The coordinator keeps each task in `waiting`, `running` or `complete`, and
# records in `places` which worker holds each complete map task's pairs. A worker has a `queue` of tasks, the `outputs`
# of its map tasks, and the pairs that it has `fetched`. Its `executions` counter is durable, so that it never reuses a
# name. The store keeps its `files` and, in `renamed`, the old names of renamed files. Both are durable.
#
# **Messages.** `Pairs` answers `Fetch`, `Written` answers `Write`, and `Renamed` answers `Rename`. These six messages
# identify their execution, so that a worker can recognise a late reply meant for an earlier one. `Write` and `Written`
# also carry the line's position, so that a resent line is stored only once. The other messages are introduced in the
# rules.
#
# **The coordinator receives a message, or a task takes too long.**
#
# - **R1.** On the first `Job`, mark all tasks as waiting.
# - **R2.** On `Idle`, reply `Run` with the first waiting task that can start, and mark it as running. A reduce task can
#   start only while all map tasks are complete, and is given `places` as its sources.
# - **R3.** On `Done`, mark the task as complete, unless it already is. For a newly completed map task, record the
#   sender in `places`.
# - **R4.** If that completes the last reduce task, send `Finished` to the client.
# - **R5.** On `Missing(task, worker)` for a running task, mark that task as waiting. Remove that worker's map tasks
#   from `places`, and mark the removed tasks as waiting too.
# - **R6.** Mark a task as waiting once it has been running for three seconds.
#
# **A worker is idle, or receives `Run`.**
#
# - **R7.** While idle, keep sending `Idle`. Add each `Run` to `queue` unless it is already there, and execute the queue
#   in order. For each execution, increment `executions` and form a name from the task, the worker and this number.
# - **R8.** For a map task, process the whole input, then store the pairs in `outputs` and send `Done`. Answer any later
#   `Fetch` with all the pairs for the requesting reduce task.
# - **R9.** For a reduce task, fetch from every source. For each map task, keep this execution's first reply in
#   `fetched`. If a source fails to deliver, send `Missing` and give up.
# - **R10.** Once you have all the pairs, compute the result. Write it line by line to a temporary file named after the
#   execution, then rename that to the output file. Resend each request until a matching reply arrives, and only then
#   send the next.
# - **R11.** When the rename is confirmed, send `Done`.
#
# **The store receives a request.**
#
# - **R12.** Ignore a `Write` to a name in `renamed`. Otherwise append the line if its position is the next one in the
#   file. Confirm a new or repeated line.
# - **R13.** On `Rename` of a name not in `renamed`, add the name there and rename the file, which is empty if nothing
#   was written. Confirm a repeated request too.
#
# **Departures.** The master in the paper (§3.1 to §3.6) picks workers near the input, pings them, and runs backup
# tasks; we use R2, R5 and R6 instead. The paper's reduce tasks start earlier and learn of new sources as they run. Each
# of our workers has the whole input, and a single node stands in for GFS.

# %% [markdown] name="job-notes-algorithm-append" tags=["notes", "algorithm"] code=["protocols/gfs.py"]
# #### Algorithm: Record append in GFS
#
# **State.** Each replica has a durable `chunk`, initially empty. The primary records in `open` which replicas have yet
# to confirm each position. A client remembers the `primary`.
#
# **Messages.** `Location` answers `Locate`, `AppendReply` answers `Append`, and `PutReply` answers `Put`. `Lease` is
# sent to the primary.
#
# **A client has a new record, or its last attempt has failed.**
#
# - **R14.** Send `Append` to the primary. Initially, and after a timeout, find the primary by sending `Locate` to the
#   master.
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
# **All replicas have confirmed a position, or the primary's timeout expires.**
#
# - **R18.** If all have confirmed, report success and the position; otherwise report failure. Do not undo anything.
#
# **Departures.** Our GFS has one chunk, keeps its primary, and never replaces a server. In the paper (§3.1 to §3.3),
# the data first travels along a chain of replicas. If a record does not fit, the chunk is padded and the client tries
# the next chunk.

# %% [markdown] name="job-problem-appends" tags=["problem"]
# **Problem 1 (5 marks).** An empty chunk has primary s1 and replicas s2 and s3. c1 appends x, but the message to s2 is
# lost. Then c2 successfully appends y. c1 retries, and all replicas write x, but the reply to c1 is lost. Its third
# attempt succeeds. Write down the contents of each replica. Read §2.7.2 of the GFS paper: how do readers handle gaps
# and duplicates? If they keep the first copy of each record, can two readers see different orders?
#
# <details><summary>Solution and marks</summary>
#
# - s1 and s3 hold x, y, x, x. **(1)**
# - s2 holds a gap followed by y, x, x. **(1)**
# - Each record carries a checksum, so readers can distinguish it from padding and fragments. **(1)**
# - They recognise duplicates by a unique id in each record. **(1)**
# - Yes. A reader of s1 sees x before y, whereas a reader of s2 sees y before x. The paper guarantees the same sequence
#   only up to duplicates. **(1)**
#
# </details>

# %% name="job-problem-appends-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    s1=Value('the contents of s1, with _ for a gap, like "y_xy"', "xyxx",
             "What does the primary write for each attempt?",
             [("xyx", "Can the primary tell that the third attempt repeats a record?"),
              ("yxx", "Is a failed attempt undone?"), ("_yxx", "Is a failed attempt undone?")],
             also=["x,y,x,x", list("xyxx")]),
    s2=Value("the contents of s2", "_yxx", "Which messages reach s2, and which position does each name?",
             [("yxx", "Who chooses the position of y?"),
              ("xyxx", "Is a retry written at the position of the failed attempt?")], also=["_,y,x,x", list("_yxx")]),
    duplicates=Choice("what readers recognise duplicates by", "record ids", {
        "checksums": "What if a client really appends the same data twice?",
        "positions": "Do two copies of a record share a position?",
        "chunk versions": "Does a chunk's version change with each record?"}),
    orders_differ=Value("whether two readers can see different orders: True or False", True,
                        "Which record does a reader of each replica find first?"),
    opposites={"orders_differ": "same_order"},
)

# %% [markdown] name="job-notes-theorem" tags=["notes"]
# #### The theorem
#
# A sequential run of MapReduce executes each map task once, and then each reduce task once, without faults. Let $S_r$
# be the output of reduce task $r$ in that run.
#
# **Theorem 4.6.1 (Right counts).** Assume M1 to M4 and rules R1 to R13. From the moment the job is declared finished,
# the output file of each reduce task $r$ holds $S_r$. This is true no matter how many times tasks run, and even if some
# are still running.
#
# The idea is that all executions of a task produce the same result. Suppose, for example, that a worker pauses after
# writing half of a reduce task's result. The coordinator cannot distinguish this pause from a crash, so it assigns the
# task to a second worker, which writes its own temporary file and renames it to the output file. Later the first worker
# wakes up, finishes its file, and renames it too. No reader notices, because one complete file has replaced another
# containing the same lines.
#
# **Proof.**
#
# 1. Every complete execution of a map task produces the same pairs as in the sequential run, because it reads the same
#    input (M2, R8) and is deterministic (M3).
# 2. Take an execution of $r$ that computes a result. It was handed out while all map tasks were complete (R2). Since
#    `places` names a worker for every complete map task (R3, R5), the execution has a source for each of them. From
#    each map task, it uses the pairs from exactly one complete execution (R8, R9). The keys are assigned to $r$ by a
#    fixed rule (M3), so by step 1 these are the pairs that $r$ uses in the sequential run.
# 3. Because reduce tasks are also deterministic (M3), the result of this execution is $S_r$.
# 4. By step 3, every file that is renamed to $r$'s output file holds $S_r$ at that moment. Only one execution writes to
#    such a file, because no two executions share a name, even after a restart (R7, M1). Each line is confirmed before
#    the next request is sent (R10), so all lines are stored in order, and only once (R12). A repeated rename has no
#    effect (R13).
# 5. We show by induction on the store's steps that $r$'s output file is absent until its first rename and holds $S_r$
#    from then on. Initially it is absent. Workers write lines only to temporary files (R10, R12), so only a rename
#    changes the output file (R13). A rename is a single step (M4) and, by step 4, leaves $S_r$ there.
# 6. When the job is declared finished, every $r$ is complete (R4). Some worker has therefore sent `Done` for $r$ (R3),
#    which it does only after its rename (R11, R13). By step 5, the output file holds $S_r$ from then on. ∎
#
# ![](executions.svg)

# %% [markdown] name="job-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Each row describes a run of the word count with three map tasks and two reduce tasks.
#
# | without | what happens | first false line |
# |---|---|---|
# | M2 | The worker holding m1's pairs crashes. Before m1 runs again, a word is added to its line. | step 1 |
# | M3 | A map task counts a random sample of its words. Its worker crashes, and m1 draws a different sample. | step 1 |
# | M4 | The store renames by copying line by line, so a reader can see half a file. | step 5 |
# | R2 | Reduce tasks do not wait for running map tasks. m1's worker crashes, so m1 is left out. | step 2 |
# | R4 | The coordinator declares the job finished while r2 is still running. | Theorem 4.6.1 |
# | R10 | Workers append to the output file, which is first incomplete and later has every line twice. | step 5 |

# %% name="job-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "R10",
    "Without R10, workers append their lines directly to the output file and rename nothing. One worker pauses during "
    "a reduce task, which another worker then runs again. Later the first worker resumes.",
    Line("step 2", "A reduce task computes its result from the pairs of every map task.", "true",
         "Only the writing of the result has changed."),
    Line("step 4", "Every file that is renamed to an output file holds the sequential result.", "unjustified",
         "No file is renamed at all, so none violates this step."),
    Line("step 5", "An output file is either absent or holds the sequential result.", "first",
         "The file is incomplete as soon as its first line is written, even before any line is repeated. Switch off "
         "R10 in the lab below to see this."),
    Line("Theorem 4.6.1", "Once the job is finished, every output file holds the sequential result.", "later",
         "The resumed worker does add its lines again, but a reader could see a wrong file long before that."),
)

# %% [markdown] name="job-without-task" tags=["notes"]
# The next lab checks steps 1, 2 and 5 and the theorem after every event. Switch off an assumption or rule, press play,
# and watch the first false line turn red. Switch it back on to see how MapReduce survives the same faults.

# %% name="job-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(mapreduce.theory.PROOF, "R2")

# %% [markdown] name="job-problem-random" tags=["problem"]
# **Problem 2 (5 marks).** A job has one map task, which produces a single pair by choosing `("bee", 1)` or `("ant", 1)`
# at random. The word "bee" belongs to r1, and "ant" to r2. Apart from this choice, the model and the rules hold. Give a
# run whose output no sequential run can produce. Then prove, for this job, the weaker guarantee in §3.3 of the
# MapReduce paper: each output file, taken on its own, matches that of some sequential run.
#
# <details><summary>Solution and marks</summary>
#
# - The map task chooses "bee", and r1 completes with "bee 1". The worker crashes before r2 has fetched from it. **(1)**
# - The re-execution chooses "ant", so r2 writes "ant 1". A sequential run counts only one word. **(1)**
# - Once the job is finished, an output file holds the entire result of one execution of its task (R4, R10 to R13,
#   M4). **(1)**
# - That execution used the pairs from one complete execution of the map task (R2, R8, R9). **(1)**
# - Take the sequential run that makes the same choice. The reduce task is deterministic, so it writes this same
#   file. **(1)**
#
# </details>

# %% name="job-problem-random-key" tags=["key"]
from dslab.problems import Choice, Problem, ProofLines

Problem(
    intro="In your run, the map worker runs no reduce task, and nothing else fails.",
    crash=Choice("the moment when the map worker crashes", "After r1 has fetched from it, but before r2 has.", {
        "After choosing a pair, but before any fetch.":
            "From how many executions of the map task do the reduce tasks then get pairs?",
        "After both have fetched, but before they rename.":
            "Does anybody still need the map task's pairs?"}),
    proof=ProofLines(
        {"In a finished job, an output file holds the whole result of one execution of its task.": [],
         "That execution used the pairs from one complete execution of the map task.": [1],
         "Some sequential run makes the same choice as that map execution.": [2],
         "The reduce task is deterministic, so it writes the same file in that sequential run.": [3]},
        {"By step 1, all executions of the map task produce the same pairs.": "Which assumption does step 1 need?",
         "By R2, both reduce tasks use the same execution of the map task.":
             "Can `places` change between the starts of two reduce tasks?"}),
    afterwards="Now write the run and the proof in your own words, and compare them with the solution.",
)

# %% [markdown] name="job-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# The theorem does not say that a task runs only once. If a task sends an email, it may do so many times, because the
# rename protects only the output file. Nor does the theorem say that the job terminates. For that, the coordinator must
# survive, and some worker must be up and reachable for long enough.
#
# The proof never mentions a timeout. A false suspicion wastes work but never changes the output. In contrast to
# part 4.2, no fencing token is needed, because an old worker writes the same data as a new one.
#
# #### In real systems
#
# Google calls its coordinator the master. When a worker falls silent, the master re-executes its running tasks. It also
# re-executes the worker's completed map tasks, because their pairs are on that worker's local disk. Completed reduce
# tasks need not run again, since their output is in GFS.
#
# The GFS master keeps the file names and each file's list of chunks in memory. It logs changes on several machines so
# that they survive if it crashes. Instead of logging where the replicas are, it asks the chunk servers, because only
# they know what their disks still hold. If a replica is lost, the master tells a server to copy one of the others.
#
# A primary's lease lasts 60 seconds and can be extended. With each new lease, the master increases the chunk's version
# number. A replica whose server is down keeps the old number, so the master can later recognise that this replica may
# have missed writes.
#
# If a record append succeeds, every replica has written the record at the same position. A failed attempt is not
# undone, so one replica may hold the record where another has a gap, and two reads of that position may return
# different data. Because the client's retry is given a new position, a replica may also hold the record twice.
#
# ![](replicas.svg)

# %% [markdown] name="job-problem-stragglers" tags=["problem"]
# #### More problems
#
# **Problem 3 (5 marks).** A phase has 200 tasks, which start together on 200 workers. A task takes 10 s, or 1,000 s on
# a straggler. Each worker is independently a straggler with probability 0.01. A team re-executes tasks only if their
# worker stops answering pings, but stragglers do answer. How likely is the phase to take 1,000 s? Now suppose that
# workers that finish at 10 s run backup tasks. How long does the phase take if there are 1 to 100 stragglers? What is
# the expected number of extra executions? Compare with §3.6 of the MapReduce paper.
#
# <details><summary>Solution and marks</summary>
#
# - No task is re-executed, so one straggler is enough to delay the phase. **(1)**
# - The probability is $1 - 0.99^{200} \approx 0.87$. **(1)**
# - The workers that finish at 10 s are not stragglers, and there are enough of them, so the phase takes 20 s. **(1)**
# - We expect $200 \cdot 0.01 = 2$ extra executions, or 1%. **(1)**
# - The paper reports a cost of at most a few percent. Without backup tasks, its sort takes 44% longer. **(1)**
#
# </details>

# %% [markdown] name="job-problem-database" tags=["problem", "solution"]
# **Problem 4 (6 marks): Counting words with MapReduce.** In a MapReduce job with fixed input and deterministic tasks,
# each reduce task adds its word counts to totals in a database. It sends one request per word and then reports to the
# coordinator. Each execution has a higher fencing token than all earlier executions of its task, and the database
# rejects stale tokens.
#
# (a) Define re-execution.
#
# (b) Give a run in which a total ends up too high.
#
# (c) Why doesn't fencing prevent this?
#
# (d) Would it help to re-execute a task only if its worker has really crashed?
#
# (e) Repair the design, and show that each count is added exactly once if the job finishes.
#
# <details><summary>Solution and marks</summary>
#
# - (a) It means running a task again because an earlier execution failed, is slow, or has lost its output. **(1)**
# - (b) A worker adds a count and crashes before reporting. The next execution adds the same count again. **(1)**
# - (c) The tokens arrive in increasing order, so neither is stale. Fencing does not deduplicate writes. **(1)**
# - (d) No. In this run, the worker really has crashed. **(1)**
# - (e) Have the database add a count only if the (job, word) pair is new, and record the pair in the same durable,
#   atomic step. **(1)**
# - (e) Each count is then added at most once. It is added at least once, provided that a worker reports only after the
#   database has confirmed all its requests. All executions send the same count, so it does not matter which comes
#   first. **(1)**
#
# Any idempotent write, such as setting a row for this job and word, earns both rows of (e) if it is justified. In (b),
# the first worker may instead be merely slow, but (d) then needs a run with a crash.
#
# </details>

# %% [markdown] name="job-next" tags=["reading"]
# ### Reading
#
# Read both papers, since the problems ask about them.
#
# - Ghemawat, Gobioff and Leung, "The Google File System" (2003), especially §2 and §3.
# - Dean and Ghemawat, "MapReduce: Simplified Data Processing on Large Clusters" (2004). The opening story is from §3.3.
