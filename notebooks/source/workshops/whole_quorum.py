# %% [markdown] name="whole-quorum-title"
# # A whole quorum store
#
# <!-- what counts -->
#
# You will write a linearizable store from scratch, choosing its design, its messages and its language. The store must
# preserve every acknowledged write through partitions and power failures.
#
# Work through [A quorum store, step by step](quorum-store.ipynb) before you start. If you want to write a program
# rather than a `Node` class, also read the first part of [Servers in any language](any-language.ipynb).

# %% name="whole-quorum-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("whole-quorum")

# %% [markdown] name="whole-quorum-why" tags=["why"]
# <a id="whole-quorum"></a><a id="A-store-of-your-own"></a>
# ## Quorum replication: a store of your own
#
# In your first quorum store, a ready-made class sent the messages and matched answers to requests, leaving only the
# decisions to you. This time you write all of it, and the checks see your store as its clients do: they don't read any
# of your variables or know what your messages mean.
#
# You can follow ABD as stated in the boxes of [part 3.2](../03-storage.ipynb#quorum): the two rounds (R3 to R9) and the
# write-back (R12, R13). The server that a client contacts is the *coordinator* of that request.
#
# ![](../03_storage/quorum/rounds.svg)
#
# The task differs from the notes in three ways:
#
# - A client never repeats a request, so you need not recognise retries (R1, R2).
# - A request needs a reply only while a majority works without faults, so you need not retransmit lost messages (R11).
# - A reply does not carry a version, because the checks know nothing about your versions.

# %% name="whole-quorum-setup"
import dslab.lessons.whole_quorum as dslab_lesson
from dslab import Lab, at
from dslab.lessons.any_language import starter  # noqa: F401
from dslab.lessons.whole_quorum import cluster
from dslab.programs import folder  # noqa: F401

# %% [markdown] name="whole-quorum-forms" tags=["explain"]
# ### A class or a program
#
# Your answer is called `Store` and takes one of three forms. The steps, faults and points are the same for all three.
#
# | form | the answer cell contains |
# |---|---|
# | a `Node` class | `class Store(Node)` and its messages, or an import from your own file |
# | a program in one file | a first line such as `%%program Store.go`, followed by the program |
# | a program in a folder | `Store = folder("my-store")`; *Hand in* zips this notebook with `my-store` |
#
# A class works on any machine, but a program needs Linux on x86-64. Details about files, machines and languages come
# after the checks, starting at "A class in files". Read them before you begin writing a program.
#
# ### Requests to a class
#
# Each request arrives at the `on_client_request(self, sender, m)` handler. Reply to `sender`:
#
# | `m.command` | meaning | reply |
# |---|---|---|
# | `"k3=7"` | Write `"7"` to the key `"k3"`. | `ClientReply(m.number, ok=True)` |
# | `"k3"` | Read that key. | `ClientReply(m.number, ok=True, result="7")`, or `result=None` if it has no value |
#
# A read may return the value as a string or as an integer, so `"7"` and `7` are both right. The reply to a write may
# carry any `result`, because the client ignores it.
#
# `self.id` is the server's name, and `self.peers` contains the names of the others. The attributes in `durable` are
# written to disk when a handler returns, before its messages are sent. `on_start` runs every time the server starts.
#
# You may write ordinary Python, with helper functions, classes and dataclasses. Messages and durable attributes hold
# data, such as numbers, strings, tuples, lists, dicts, sets and dataclasses. Keep all state in `self`, and use
# `self.now`, `self.random` and `self.set_timer` for time and randomness. After a restart, `self.random` produces
# different numbers. `Node` is described in [the reference](../../dslab/docs/reference.md#node).

# %% [markdown] name="whole-quorum-statement" tags=["exercise"]
# ### Exercise: the whole store (360 minutes)
#
# Write the server for a store in which every server accepts reads and writes for every key. You may not use any class
# or function from the course's protocols, and a program may not import `dslab`.
#
# **The system**
#
# - There are three, four or five servers, called n0, n1 and so on. A majority is more than half of them.
# - Initially, no key has a value. Values are integers from 0 to a million, and the same value may be written more than
#   once.
# - Several clients may send requests to the same server at once, even for the same key. Each client numbers its own
#   requests 1, 2, 3 and so on, so different clients use the same numbers. A client never repeats a request, but it may
#   abandon one and send its next. Messages to and from clients take at most 1 ms, and the network never loses them.
# - Messages between servers usually take 10 ms. They may arrive sooner, be lost, duplicated or reordered, or be delayed
#   arbitrarily, even until after a restart. A link may fail in just one direction. No message is altered or forged.
# - A server may send a message to itself. Such a message takes no time, is unaffected by network faults, and is not
#   counted in step 7.
# - Any number of servers may lose power at any time, even all at once. They restart with the contents of their disks
#   and nothing else.
# - Clocks may differ by minutes and may jump forwards or backwards. Timers run at the correct speed.
# - Computation takes no time. In a class, neither does saving, whereas in a program each `fsync` takes up to 1 ms.
# - You may assume that random numbers of 60 or more bits never repeat.
#
# **Safety.** The clients' history must be linearizable. You may reply with an error, such as `ok=False`. A write that
# receives an error or no reply may take effect at any later time, or never. In these steps, the error code makes no
# difference.
#
# **Progress.** A majority *works* while all its servers are running and every message between them arrives within 20
# ms. Suppose that one and the same majority, which includes the coordinator, keeps working from the time of the request
# onwards. Then the client must receive its result within one second and must not receive an error. This holds even if
# earlier requests are stuck.
#
# Other requests need no reply, so you don't have to retransmit lost messages. A server must never stop with an
# exception or exit on its own.
#
# A run has up to 250 requests and usually lasts less than ten seconds. It fails after 50,000 events, so don't let any
# timer expire more often than every 10 ms. The grader normally allows a class ten seconds of processor time per step.
#
# **The steps.** Each step requires both safety and progress, and awards either all its points or none.
#
# | step | what it tests | points |
# |---|---|---|
# | 1. No faults | Clients read and write, but never write the same key concurrently. | 3 |
# | 2. Concurrent writes | They write the same key concurrently, through any servers. Late messages are overtaken. | 3 |
# | 3. Partitions | Links fail, sometimes for seconds or in the middle of a request. Values are written again. | 4 |
# | 4. Late and repeated messages | All the network faults occur. | 3 |
# | 5. Wrong clocks | A clock is ahead and is then corrected. | 2 |
# | 6. Power failures | Servers crash and restart, even during a save. Network and clock faults occur too. | 5 |
# | 7. Few messages | The servers may exchange 20 messages per request, on average. | 2 |
# | 8. Low latency | Each request may take up to 80 ms. | 2 |
# | hidden | Different runs, with the faults of steps 1 to 4. | 3 |
# | hidden | Different runs, with the faults of steps 1 to 6. | 3 |
#
# In step 7, five servers receive ten writes and ten reads, one at a time. Two idle seconds follow, and messages sent
# during them count too. In step 8, messages to and from one of three servers take 200 ms, while four concurrent clients
# access different keys through one of the others.
#
# Steps 7 and 8 count only if steps 1 to 6 pass. When a run goes wrong, its check opens a short run that shows the
# mistake.
#
# <details><summary>In which order should I work?</summary>
#
# 1. Have each server answer from its own dictionary. Run the lab below the checks to see why step 1 fails.
# 2. Add the two rounds of a write and the first round of a read (R3 to R9). Keep a record for each request in progress.
#    Each round waits only for a majority, and an answer counts only for its own request and round.
# 3. For step 2, give any two writes different versions (R5), and have a server keep only the newer version (R8).
# 4. For step 3, add the write-back (R12, R13).
# 5. For step 4, count each server once per round, and ignore late copies of answers to earlier requests.
# 6. List your variables, and for each one ask what goes wrong if a restart resets it. That leads to step 6.
# 7. Leave the figures for steps 7 and 8 until last.
#
# </details>

# %% name="whole-quorum-exercise" tags=["exercise"] points=30 program="Store" learned="Two rounds with majorities make a linearizable store without a leader, if versions and rounds stay unique through restarts."
from dslab import ClientReply, Node, message

### BEGIN SOLUTION
NOTHING = ((0, "", 0, 0), None)  # a version and a value


@message
class Query:
    """{source} asks {target} what it holds for {key}."""
    round: tuple
    key: str


@message
class Save:
    """{source} asks {target} to store {entry} for {key}."""
    round: tuple
    key: str
    entry: tuple


@message
class Holds:
    """{source} holds {entry}."""
    round: tuple
    entry: tuple
### STUB # Declare your messages here, each as a class with @message.
### END SOLUTION


class Store(Node):
    ### BEGIN SOLUTION
    durable = {"entries": {}, "life": 0}
    shows = ("entries",)

    def on_start(self):
        self.life += 1  # with it, no round of an earlier life has the name of a new one
        self.rounds, self.begun = {}, 0

    def begin(self, request, key, value, entry=None):
        self.begun += 1
        name = (self.life, self.begun)
        self.rounds[name] = (request, key, value, entry, {})
        for server in (self.id, *self.peers):
            self.send(server, Save(name, key, entry) if entry else Query(name, key))

    def on_client_request(self, client, request):
        key, *written = request.command.split("=")
        self.begin((client, request.number), key, written[0] if written else None)

    def on_query(self, asker, query):
        self.send(asker, Holds(query.round, self.entries.get(query.key, NOTHING)))

    def on_save(self, asker, save):
        if save.entry[0] > self.entries.get(save.key, NOTHING)[0]:
            self.entries[save.key] = save.entry
        self.on_query(asker, save)

    def on_holds(self, server, answer):
        if answer.round not in self.rounds:
            return
        request, key, value, entry, heard = self.rounds[answer.round]
        heard[server] = answer.entry
        if 2 * len(heard) <= len(self.peers) + 1:
            return
        del self.rounds[answer.round]
        newest = max(heard.values(), key=lambda one: one[0])
        if entry is None and value is not None:  # the round's name keeps this server's versions apart
            self.begin(request, key, value, ((newest[0][0] + 1, self.id, *answer.round), value))
        elif entry is None and any(one != newest for one in heard.values()):
            self.begin(request, key, None, newest)  # the write-back
        else:
            self.send(request[0], ClientReply(request[1], True, (entry or newest)[1]))
    ### STUB durable = {}  # the attributes that survive a power failure, with their first values
    ### STUB
    ### STUB def on_client_request(self, sender, m):
    ### STUB     key, _, value = m.command.partition("=")  # for a read, value is ""
    ### STUB     raise NotImplementedError("write your answer here")
    ### END SOLUTION

# %% [markdown] name="whole-quorum-hints" tags=["hints"]
# 1. Reads and writes can share their code: the first round learns the newest version from a majority, and the second
#    stores something on a majority. Give each round a name that is echoed in its answers. Record the answers by sender.
# 2. Two things must never repeat: the version of a write and the name of a round. Test both against two servers, two
#    requests at the same server, and one server before and after a restart. A count of starts kept on disk, or a large
#    random number, distinguishes the two lives of that server. A server acknowledges a value only once that value or a
#    newer one is on its disk.

# %% name="whole-quorum-mutant-alone" tags=["mutant"] property="not linearizable"
from dslab import ClientReply, Node


class Store(Node):
    durable = {"values": {}}

    def on_client_request(self, sender, m):
        key, _, value = m.command.partition("=")
        if value:
            self.values[key] = value
        self.send(sender, ClientReply(m.number, True, self.values.get(key)))

# %% name="whole-quorum-mutant-refuses" tags=["mutant"] property="replies with an error"
from dslab import ClientReply, Node


class Store(Node):
    def on_client_request(self, sender, m):
        self.send(sender, ClientReply(m.number, False, "no majority"))

# %% name="whole-quorum-check-calm" tags=["check"] points=3 title="No faults"
dslab_lesson.judge_step("whole-quorum", Store, dslab_lesson.steps.CALM)

# %% name="whole-quorum-check-concurrent" tags=["check"] points=3 title="Concurrent writes"
dslab_lesson.judge_step("whole-quorum", Store, dslab_lesson.steps.CONCURRENT)

# %% name="whole-quorum-check-partitions" tags=["check"] points=4 title="Partitions"
dslab_lesson.judge_step("whole-quorum", Store, dslab_lesson.steps.PARTITIONS)

# %% name="whole-quorum-check-messages" tags=["check"] points=3 title="Late and repeated messages"
dslab_lesson.judge_step("whole-quorum", Store, dslab_lesson.steps.MESSAGES)

# %% name="whole-quorum-check-clocks" tags=["check"] points=2 title="Wrong clocks"
dslab_lesson.judge_step("whole-quorum", Store, dslab_lesson.steps.CLOCKS)

# %% name="whole-quorum-check-power" tags=["check"] points=5 title="Power failures"
dslab_lesson.judge_step("whole-quorum", Store, dslab_lesson.steps.POWER)

# %% name="whole-quorum-check-cost" tags=["check"] points=2 title="Few messages"
dslab_lesson.judge_step("whole-quorum", Store, dslab_lesson.targets.FEW_MESSAGES)

# %% name="whole-quorum-check-latency" tags=["check"] points=2 title="Low latency"
dslab_lesson.judge_step("whole-quorum", Store, dslab_lesson.targets.LOW_LATENCY)

# %% name="whole-quorum-hidden-network" tags=["hidden"] points=3 title="Other network faults"
dslab_lesson.judge_step("whole-quorum", Store, dslab_lesson.Step("Other faults of the network", [
    dslab_lesson.Run(4, 731, [dslab_lesson.scenes.in_turns, *dslab_lesson.scenes.TWO_WRITERS[:2],
                              dslab_lesson.scenes.two_sides, dslab_lesson.scenes.missed_writes,
                              *dslab_lesson.scenes.DOUBLED_ACKS, dslab_lesson.scenes.old_answers,
                              dslab_lesson.scenes.storm, dslab_lesson.scenes.storm]),
    dslab_lesson.Run(5, 732, [*dslab_lesson.scenes.ONE_COORDINATOR, *dslab_lesson.scenes.STUCK[:2],
                              *dslab_lesson.scenes.HALF_WRITTEN, *dslab_lesson.scenes.SLOW_READS,
                              dslab_lesson.scenes.late_write, dslab_lesson.scenes.doubled_answers,
                              dslab_lesson.scenes.late_round, dslab_lesson.scenes.storm])]))

# %% name="whole-quorum-hidden-power" tags=["hidden"] points=3 title="Other power failures"
dslab_lesson.judge_step("whole-quorum", Store, dslab_lesson.Step("Other power failures", [
    dslab_lesson.Run(3, 741, [dslab_lesson.scenes.interrupted_writes, dslab_lesson.scenes.blackouts,
                              dslab_lesson.scenes.written_back, dslab_lesson.scenes.answers_to_an_earlier_life]),
    dslab_lesson.Run(4, 742, [dslab_lesson.scenes.storm_with_crashes])]))

# %% [markdown] name="whole-quorum-debugging" tags=["explain"]
# ### When a check fails
#
# **For a class**, *Details* in the check's lab opens the *Code* tab at the quoted lines. Click a value to jump to
# where it was last written. After an edit, choose *Try again with my code*. The [Debugging a protocol](debugging.ipynb)
# workshop covers these tools, as well as `print`, Python's debugger and tests of a single handler.
#
# **A program** gets none of that help, even if it is written in Python. Its lab shows the failing run with every
# message, and the *Standard error* tab shows whatever you log, labelled with the server and the time. Log each decision
# with its values, then run the check again. In virtual time, the same program produces the same run.

# %% [markdown] name="whole-quorum-own-task" tags=["experiment"]
# ### Your store at work
#
# Run the cell when your store answers its first request. The lab plays either a class or a program. A class displays
# the attributes listed in its `shows`, and a program displays what it logs in a line such as `dslab: {"version": 3}`.
#
# 1. Press play and follow the messages until c1's write of `k1=7` is answered. Which rounds does it need?
# 2. Press play again. n2 is cut off during the write of `k1=8`, and later serves a read. How does it find the value?
# 3. Click a message between two servers and choose *Drop*. Does the client still get its reply?
# 4. Click a server and choose *Crash*. Then click it again and choose *Restart*. What does it still know?

# %% name="whole-quorum-own" tags=["experiment", "skip-needs-answer"] done=["answered('k1=7')", "answered('k1' where to == 'n2') and n2.status == 'up'", "did('drop' where source in ['n0', 'n1', 'n2'] and target in ['n0', 'n1', 'n2']) then wait 60", "did('crash') then did('restart') then wait 20"] fold=true targets=["*Play*", "*Play*", "", ""]
Lab(cluster(Store, nodes=3, clients=2), until=900, picture="Lanes", title="Your store", schedule=[
    at(100, "request", client="c1", to="n0", command="k1=7"),
    at(200, "request", client="c2", to="n1", command="k1"),
    at(300, "partition", groups=[["n2"]]),
    at(350, "request", client="c1", to="n0", command="k1=8"),
    at(500, "heal"),
    at(550, "request", client="c2", to="n2", command="k1"),
])

# %% [markdown] name="quorum-take-away-task" tags=["explain"]
# ### Run your store as real processes
#
# This step is optional and needs Linux or macOS, and a class in this notebook. Run the checks, and then the next cell.
# It saves your class and a client as a program, and prints the command that starts it. Type `n0 k1=7`, kill n0 with
# `kill -9` and its process id in another terminal, and then type `n1 k1`. The servers use free ports on this computer,
# and their disks are deleted when you press Ctrl-C.

# %% name="quorum-take-away" tags=["explain", "skip-writes-files"]
# %%take_away whole-quorum quorum/store.py
"""Runs three servers as processes, and sends each command that you type to the server that you name.

$ python store.py
"""
import contextlib
import re
import sys

from dslab import start
from dslab.lessons.whole_quorum import cluster

from answer import Store

USAGE = "Type n0 k1=7 to write, n1 k1 to read, or restart n0. Process ids:"

with contextlib.suppress(KeyboardInterrupt), start(cluster(Store, nodes=3, clients=1)) as running:
    servers = running.system.servers
    print(USAGE, running.pids, flush=True)
    for line in sys.stdin:
        match line.split():
            case ["restart", server] if server in servers:
                running.restart(server)
                print(running.pids, flush=True)
            case [server, command] if server in servers and re.fullmatch(r"k\d+(=\d+)?", command):
                print(running.request(command, to=server).result(10), flush=True)
            case _:
                print(USAGE, running.pids, flush=True)

# %% [markdown] name="whole-quorum-programs" tags=["explain"]
# ### A class in files
#
# - You may put `store.py` next to this notebook and replace the class in the answer cell with
#   `from store import Store`. The file may import your other modules and packages from that folder. The limit is 100
#   files and 200 kB in total.
# - Each file needs its own imports, such as `from dslab import ClientReply, Node, message`.
# - Save your files, then run a check or the lab's cell. Either one reloads the files.
# - **Hand in the files with the notebook.** The *Hand in* button packs them all into one zip file for you to upload.
# - A cell whose first line is `%%writefile store.py` keeps that file inside the notebook. In that case, edit the cell
#   rather than the file. This also works in the answer cell.
#
# The checks reject data files and `%run`. A later cell that adds to your class or replaces it does not count.
#
# ### A machine for a program
#
# With a `Node` class, every check runs on any system. To run them all, a program needs virtual time, which requires
# Linux on x86-64 and permission to trace programs. Run `python -m dslab doctor` to find out whether your machine
# qualifies.
#
# | your machine | what a program gets there |
# |---|---|
# | Linux on x86-64 | Every check runs. |
# | macOS, Linux on ARM, or no tracing | Only steps 1 to 4 run, in real time. They find mistakes but award no tick. |
# | Windows | No checks run. |
#
# <details><summary>How do I get a suitable Linux system?</summary>
#
# - On Windows with an Intel or AMD processor, run `wsl --install`, then set up the course inside the Windows Subsystem
#   for Linux (WSL).
# - On any computer with such a processor, you can use a Linux virtual machine or container. Docker forbids tracing by
#   default, so start the container with `--cap-add SYS_PTRACE`. The course's dev container already sets this option.
# - On a Mac with an Apple processor, virtual machines and containers run Linux on ARM, which is not enough. Use a
#   remote machine, such as one at your university.
# - If your course has a link to Binder, it gives you Linux in the browser. The host may forbid tracing, so run `doctor`
#   first. Binder deletes your files when you leave, so download your work.
#
# Ask which languages your course has installed for marking. Programs are built there without network access, so a
# folder must contain all its libraries.
#
# </details>
#
# ### Requests to a program
#
# A program implements the `lin-kv` workload of
# [the protocol in the manual](../../dslab/docs/testing-programs.md#the-protocol), without `cas` and without the
# services. It receives `init` every time it starts. Keys are whole numbers up to a million, and labs display 3 as `k3`.
#
# | request body | reply body |
# |---|---|
# | `{"type": "write", "msg_id": 5, "key": 3, "value": 7}` | `{"type": "write_ok", "in_reply_to": 5}` |
# | `{"type": "read", "msg_id": 6, "key": 3}` | `{"type": "read_ok", "in_reply_to": 6, "value": 7}` |
# | a read of a key that has no value | `{"type": "error", "in_reply_to": 6, "code": 20}`, or a `value` of `null` |
#
# A power failure leaves each file in the working folder as it was at its last completed `fsync`. A file that has never
# had an `fsync` is lost, or left empty if its folder has had an `fsync`. Here, a power failure never undoes a rename or
# a removal, whereas on a real disk these operations are safe only after an `fsync` of the folder. The grader does not
# keep files outside the working folder.
#
# See ["Disks" in the manual](../../dslab/docs/testing-programs.md#disks) for other ways to save, such as `fdatasync` or
# `O_SYNC`, which count as an `fsync`. The power can fail before any of them completes, and also between a message and a
# later rename.
#
# | language | how to force a file to disk |
# |---|---|
# | Python | `file.flush()`, then `os.fsync(file.fileno())` |
# | Go | `file.Sync()` |
# | JavaScript | `fs.fsyncSync(descriptor)` |
# | Java | `stream.getFD().sync()` |
# | Rust | `file.sync_all()` |
# | Ruby | `file.fsync` |
# | C, C++ | `fflush(file)`, then `fsync(fileno(file))` |
#
# Take random numbers from a generator seeded by the operating system, such as Java's `SecureRandom`. Java's
# `new Random()` is seeded from the clock, and since all clocks here start out equal, servers that start together draw
# the same numbers. A program does not inherit your environment variables, such as `CLASSPATH` or `NODE_PATH`.
#
# To get started, run `starter("go", "Store")` in a new cell, or pass `"python"`, `"javascript"`, `"java"` or `"rust"`
# as the language. It prints a server that answers `init` and has a timer. Replace the whole answer cell with that code.
# There is no starter for Ruby, C or C++; name your file `Store.rb`, `Store.c` or `Store.cpp`.

# %% [markdown] name="whole-quorum-command" tags=["explain"]
# ### More runs for a program
#
# If your program is in a file or a folder, you can also test it from a terminal. The following command tries twenty
# seeds with random faults and saves the shortest failing run it finds as a page for your browser.
#
# ```sh
# python -m dslab maelstrom test -w lin-kv --no-cas --bin my-store --node-count 3 --time-limit 10 --rate 50 \
#     --latency 10 --nemesis partition,kill --nemesis-interval 1 --seeds 20
# ```
#
# The steps inject their faults at dangerous moments, whereas this command picks moments at random, so it can miss
# mistakes that the steps find.
#
# The command also interprets error codes, most of which claim that the request had no effect. Since a write that you
# give up on may still take effect later, reply to it with code 0, which means that the outcome is unknown. If a server
# exits on its own, the verdict is "error", and you see its standard error.
#
# In all these tests, the power fails only while a program is waiting, for example for an `fsync`. Likewise, threads
# switch only where they wait, so most races between a server's threads stay hidden.
#
# A real power failure can leave a file empty or half written; this is called a *torn write*. None of the runs that earn
# points includes this fault, so a program that overwrites its only copy can pass, even though a real disk may lose that
# copy.
#
# When a program passes step 6, the check plays one more run, this time with torn writes. That run only gives advice and
# does not affect your points. To try torn writes yourself, add `--torn-writes` to the command, or pass
# `torn_writes=True` to `cluster` in the lab. To survive them, write a new file, force it to disk, and then rename it.

# %% [markdown] name="written-rules" tags=["explain"]
# ### Two written pages about the rules
#
# The proofs in the notes assume that every server follows the numbered rules, so "assumption" in the next two tasks
# means one of these rules. Identify it by its label or in words. You will need the rules for versions (R5), replicas
# (R8), acknowledgements (R9) and reads (R12, R13).

# %% [markdown] name="whole-quorum-assumptions" tags=["written"] points=9 title="The lines that keep the rules"
# ### First page: your code and the proof
#
# The proof that a quorum store is linearizable rests on the assumptions in the table. For each, quote the line of your
# code that keeps it, and say why it does. If your design does without one, say what takes its place. Write at most 500
# words in the next cell.
#
# | Your page names the line, and explains why | Points |
# |---|---|
# | Any two rounds hear from a common server, also if messages arrive twice. | 2 |
# | A write gets a version above all finished writes, and no other value gets that version. | 2 |
# | A read returns only when a majority has its version or a newer one. | 2 |
# | A server acknowledges a version only when that or a newer one is on its disk. | 2 |
# | An answer counts only for its own round, also after a restart. | 1 |

# %% [markdown] name="whole-quorum-counterexample" tags=["written"] points=6 title="A counterexample that you met"
# ### Second page: one counterexample
#
# Explain one run in which an earlier form of your store was not linearizable. If you met none, remove one of the lines
# that you have quoted, and run the checks. Write at most 400 words in the next cell.
#
# | Your page | Points |
# |---|---|
# | It gives the requests, messages and faults of the run in their order. | 2 |
# | It says why no order of the requests explains the clients' results. | 2 |
# | It names the broken assumption, and says why the repair excludes all such runs. | 2 |

# %% [markdown] name="whole-quorum-summary" tags=["reflect"]
# ### In short
#
# In ABD, a request first learns the newest version from a majority, and its reply is sent only once a majority has
# stored the value that it writes or returns. Because any two majorities overlap, the store is linearizable without a
# leader. For this to survive restarts, a server must save a value before acknowledging it, and must not mistake a late
# answer for a current one.

# %% [markdown] name="whole-quorum-reading" tags=["reading"]
# ### Reading
#
# - Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems" (1995).
# - Lynch and Shvartsman, "Robust Emulation of Shared Memory Using Dynamic Quorum-Acknowledged Broadcasts" (1997). It
#   has the rule for several writers.
# - Pillai and others, "All File Systems Are Not Created Equal" (2014). It shows what real disks keep after a crash.

# %% [markdown] name="whole-quorum-quiz-task" tags=["explain"]
# ## Practise for the quiz on your own code
#
# If [your course's plan](../README.md#the-weeks) includes a quiz, it asks about the code you hand in here. Each
# question shows what one of your servers does with a few inputs, then changes one line of your code and asks where the
# server first behaves differently. The way to prepare is to understand what each line is for.
#
# Once your code passes the checks, **save this notebook and your files** and run the next cell. It draws new questions
# each time and tells you whether your code yields a *full sheet* of two questions. Find this out before the deadline,
# while you can still change the code.

# %% name="whole-quorum-quiz" tags=["experiment"] fold="Practice for the quiz"
from dslab import practice

practice("whole-quorum")
