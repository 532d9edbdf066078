# %% [markdown] name="whole-quorum-title"
# # A whole quorum store
#
# <!-- what counts -->
#
# You will write a linearizable store from an empty cell. You choose its design, its messages and its language. The
# store has to keep every acknowledged write through partitions and power failures.
#
# Work through [A quorum store, step by step](quorum-store.ipynb) before you start. If you want to write a program and
# not a `Node` class, also read the first part of [Servers in any language](any-language.ipynb).

# %% name="whole-quorum-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("whole-quorum")

# %% [markdown] name="whole-quorum-why" tags=["why"]
# <a id="whole-quorum"></a><a id="A-store-of-your-own"></a>
# ## Quorum replication: a store of your own
#
# In your first quorum store, a ready class sent the messages and matched the answers to their requests. You only made
# the decisions. Now you write all of it, and the checks look at your store as its clients do. They read none of your
# variables, and they don't know what your messages mean.
#
# You can follow ABD as the boxes of [part 3.2](../03-storage.ipynb#quorum) state it: the two rounds (R3 to R9) and the
# write-back (R12, R13). The server that a client asks is the *coordinator* of that request.
#
# ![](../03_storage/quorum/rounds.svg)
#
# The task differs from the notes in three ways:
#
# - A client never repeats a request. So you need not recognise retries (R1, R2).
# - A request needs a reply only while a majority works without faults. So you need not send lost messages again (R11).
# - A reply carries no version, because the checks know nothing of your versions.

# %% name="whole-quorum-setup"
import dslab.lessons.whole_quorum as dslab_lesson
from dslab import Lab, at
from dslab.lessons.any_language import starter  # noqa: F401
from dslab.lessons.whole_quorum import cluster
from dslab.programs import folder  # noqa: F401

# %% [markdown] name="whole-quorum-forms" tags=["explain"]
# ### A class or a program
#
# Your answer is called `Store`, and it has one of three forms. All get the same steps, faults and points.
#
# | form | the answer cell holds |
# |---|---|
# | a `Node` class | `class Store(Node)` and its messages, or an import from your own file |
# | a program in one file | a first line such as `%%program Store.go`, and then the program |
# | a program in a folder | `Store = folder("my-store")`; *Hand in* zips this notebook with `my-store` |
#
# A class works on any machine, but a program needs Linux on x86-64. The details of files, machines and languages follow
# the checks, from "A class in files" on. Read them before you begin a program.
#
# ### Requests to a class
#
# The handler `on_client_request(self, sender, m)` gets each request. Reply to `sender`:
#
# | `m.command` | meaning | reply |
# |---|---|---|
# | `"k3=7"` | Write `"7"` to the key `"k3"`. | `ClientReply(m.number, ok=True)` |
# | `"k3"` | Read that key. | `ClientReply(m.number, ok=True, result="7")`, or `result=None` if it has no value |
#
# `self.id` is the server's name, and `self.peers` has the names of the others. The attributes in `durable` reach the
# disk when a handler returns, before its messages leave. `on_start` runs at each start.
#
# You may write ordinary Python, with helper functions, classes and dataclasses. Messages and durable attributes hold
# data, such as numbers, text, tuples, lists, dicts, sets and dataclasses. Keep all state in `self`, and use `self.now`,
# `self.random` and `self.set_timer` for time and chance. After a restart, `self.random` draws other numbers.
# The manual's page `dslab/docs/reference.md` describes `Node`.

# %% [markdown] name="whole-quorum-statement" tags=["exercise"]
# ### Exercise: the whole store (360 minutes)
#
# Write the server of a store in which every server takes reads and writes of every key. You may not use a class or a
# function of the course's protocols, and a program may not import `dslab`.
#
# **The system**
#
# - There are three, four or five servers, called n0, n1 and so on. A majority is more than half of them.
# - At first, no key has a value. Values are whole numbers from 0 to a million, and one may be written again.
# - Several clients may ask one server at the same time, also for one key. A client never repeats a request, and never
#   uses its number twice. It may give a request up and send its next one. Messages from and to clients take at most
#   1 ms, and the network loses none of them.
# - Messages between servers usually take 10 ms. They may be faster, be lost, arrive twice, overtake each other, or come
#   any time later, even after a restart. A link may fail in one direction only. No message is changed or forged.
# - A server may send to itself. Such a message takes no time and suffers no faults of the network, and step 7 does not
#   count it.
# - Any servers may lose power at any time, also all at once. They restart with their disks and nothing else.
# - Clocks may differ by minutes, and jump in both directions. Timers run at the right speed.
# - Computing takes no time. Saving takes none in a class, and each `fsync` of a program takes up to 1 ms.
# - You may rely on random numbers of 60 or more bits never to repeat.
#
# **Safety.** The clients' history must be linearizable. You may reply with an error, such as `ok=False`. A write with
# an error or without a reply may take effect at any later time, or never. In these steps, the code of the error makes
# no difference.
#
# **Progress.** A majority *works* while all its servers run, and each message between them arrives within 20 ms.
# Suppose that one majority that includes the coordinator keeps working from the request on. Then the client must get
# its result within one second, and no error. That holds even if earlier requests are stuck.
#
# Other requests need no reply, so you don't have to repeat lost messages. A server must never stop with an exception or
# end by itself.
#
# A run has up to 250 requests, and usually lasts less than ten seconds. It fails after 50,000 events, so let no timer
# run out more often than every 10 ms. The grader normally gives a class ten seconds of processor time for each step.
#
# **The steps.** Each step demands safety and progress, and gives all its points or none.
#
# | step | what it tries | points |
# |---|---|---|
# | 1. No faults | Clients read and write, but never write one key at the same time. | 3 |
# | 2. Concurrent writes | They write one key at once, through any servers. Late messages get overtaken. | 3 |
# | 3. Partitions | Links fail, also for seconds and in the middle of a request. Values are written again. | 4 |
# | 4. Late and repeated messages | All faults of the network occur. | 3 |
# | 5. Wrong clocks | A clock is ahead, and is then put right. | 2 |
# | 6. Power failures | Servers crash and restart, also during a save. The network and the clocks have faults too. | 5 |
# | 7. Few messages | The servers may send each other 20 messages for each request, on average. | 2 |
# | 8. Low latency | Each request may take 80 ms. | 2 |
# | hidden | Other runs have the faults of steps 1 to 4. | 3 |
# | hidden | Other runs have the faults of steps 1 to 6. | 3 |
#
# In step 7, five servers get ten writes and ten reads, one at a time. Then they have two seconds of rest, whose
# messages count too. In step 8, messages to and from one of three servers take 200 ms. Four clients at once use
# different keys through one of the others.
#
# Steps 7 and 8 count only if steps 1 to 6 pass. When a run goes wrong, its check opens a short run with the mistake.
#
# <details><summary>In which order should I work?</summary>
#
# 1. Let each server answer from its own dictionary. Run the lab below the checks, and see why step 1 fails.
# 2. Add the two rounds of a write, and the first round of a read (R3 to R9). Keep a record for each request that is
#    under way. Each round waits only for a majority, and an answer counts only for its own request and round.
# 3. Make the versions of any two writes differ (R5), and let a server keep only the newer version (R8), for step 2.
# 4. Add the write-back (R12, R13), for step 3.
# 5. Count each server once in a round, and ignore late copies of answers to earlier requests, for step 4.
# 6. List your variables, and ask of each what goes wrong if a restart resets it. That leads to step 6.
# 7. Look at the figures of steps 7 and 8 last.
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
# 1. Reads and writes can share their code. A first round learns the newest version from a majority, and a second round
#    stores something at a majority. Give each round a name that its answers repeat. Keep its answers by their sender.
# 2. Two things must never repeat: the version of a write, and the name of a round. Test both against two servers, two
#    requests at one server, and two lives of one server. A number of starts on the disk, or a large random number,
#    keeps two lives apart. A server acknowledges a value only when that value or a newer one is on its disk.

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

# %% name="whole-quorum-hidden-network" tags=["hidden"] points=3 title="Other faults of the network"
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
# **For a class**, the check suggests where to look first, and opens its lab on the tab *Code*. Click a value to go to
# its last write. After an edit, choose *Try again with my code*. The workshop [Debugging a protocol](debugging.ipynb)
# teaches these tools, and also `print`, Python's debugger and tests of one handler.
#
# **A program** gets none of that help, even if it is written in Python. Its lab shows the failing run with every
# message. The tab *Standard error* has what you log, with the server and the time. So log each decision with its
# values, and run the check again. In virtual time, the same program gives the same run.

# %% [markdown] name="whole-quorum-own-task" tags=["experiment"]
# ### Your store at work
#
# Run the cell when your store answers its first request. It plays a class or a program. A class shows the attributes in
# its `shows`. A program shows what it logs in a line such as `dslab: {"version": 3}`.
#
# 1. Press play, and follow the messages. Which rounds does each request need?
# 2. Scroll back to the write of `k1=8`. Click a message of its second round, and choose *Drop*.
# 3. Click a server, choose *Crash*, and restart it later. What does it still know?

# %% name="whole-quorum-own" tags=["experiment", "skip-needs-answer"] fold=true
Lab(cluster(Store, nodes=3, clients=2), until=900, picture="Lanes", title="Your store", schedule=[
    at(100, "request", client="c1", to="n0", command="k1=7"),
    at(200, "request", client="c2", to="n1", command="k1"),
    at(300, "partition", groups=[["n2"]]),
    at(350, "request", client="c1", to="n0", command="k1=8"),
    at(500, "heal"),
    at(550, "request", client="c2", to="n2", command="k1"),
])

# %% [markdown] name="whole-quorum-programs" tags=["explain"]
# ### A class in files
#
# - You may put `store.py` beside this notebook, and replace the class in the answer cell by `from store import Store`.
#   The file may import your other modules and packages from that folder. The limit is 100 files and 200 kB in all.
# - Each file needs its own imports, such as `from dslab import ClientReply, Node, message`.
# - Save your files, and then run a check or the lab's cell. Both load the files again.
# - **Hand in the files with the notebook.** The button *Hand in* packs them all into one zip file for you to upload.
# - A cell whose first line is `%%writefile store.py` keeps that file in the notebook. Then edit the cell, and not the
#   file. This also works in the answer cell.
#
# The checks refuse data files and `%run`. A later cell that adds to your class or replaces it does not count.
#
# ### A machine for a program
#
# A `Node` class gets every check on any system. A program needs virtual time for that, and thus Linux on x86-64 with
# the permission to trace programs. The command `python -m dslab doctor` tells whether your machine has it.
#
# | your machine | what a program gets there |
# |---|---|
# | Linux on x86-64 | It gets every check. |
# | macOS, Linux on ARM, or no tracing | Only steps 1 to 4 run, in real time. They find mistakes, but give no tick. |
# | Windows | It gets no check. |
#
# <details><summary>How do I get such a Linux?</summary>
#
# - On Windows with an Intel or AMD processor, run `wsl --install`. Then set the course up inside that Windows Subsystem
#   for Linux (WSL).
# - On any computer with such a processor, you can use a virtual machine or a container with Linux. Docker forbids
#   tracing by default, so start its container with `--cap-add SYS_PTRACE`. The course's dev container has this option.
# - On a Mac with an Apple processor, these run Linux on ARM, which is not enough. Use a remote machine, such as one of
#   your university.
# - If your course has a link to Binder, that gives you Linux in the browser. Its host may forbid tracing, so run
#   `doctor` first. Binder deletes your files when you leave, so download your work.
#
# Ask which languages your course has installed for marking. A program is built there without a network, so a folder
# must hold all its libraries.
#
# </details>
#
# ### Requests to a program
#
# A program speaks the workload `lin-kv` of the protocol in `dslab/docs/testing-programs.md`, without `cas` and
# without the services. It gets `init` at each start. Keys are whole numbers up to a million, and labs write 3 as `k3`.
#
# | the request's body | the reply's body |
# |---|---|
# | `{"type": "write", "msg_id": 5, "key": 3, "value": 7}` | `{"type": "write_ok", "in_reply_to": 5}` |
# | `{"type": "read", "msg_id": 6, "key": 3}` | `{"type": "read_ok", "in_reply_to": 6, "value": 7}` |
# | a read of a key without a value | `{"type": "error", "in_reply_to": 6, "code": 20}`, or the `value` `null` |
#
# A power failure leaves each file of the working folder as it was at its last finished `fsync`. A file that has never
# had an `fsync` is gone, or empty if its folder had an `fsync`. Here, a power failure never undoes a rename or a
# removal. On a real disk, these two are safe only after an `fsync` of the folder. The grader keeps no file outside the
# working folder.
#
# See "Disks" in `dslab/docs/testing-programs.md` for other ways to save, such as `fdatasync` or `O_SYNC`. They count
# as an `fsync`. The power can fail before any of them ends, and also between a message and a later rename.
#
# | language | how to force a file to the disk |
# |---|---|
# | Python | `file.flush()`, and then `os.fsync(file.fileno())` |
# | Go | `file.Sync()` |
# | JavaScript | `fs.fsyncSync(descriptor)` |
# | Java | `stream.getFD().sync()` |
# | Rust | `file.sync_all()` |
# | Ruby | `file.fsync` |
# | C, C++ | `fflush(file)`, and then `fsync(fileno(file))` |
#
# Take random numbers from a generator that the operating system seeds, such as Java's `SecureRandom`. Java's
# `new Random()` starts from the clock, and here all clocks start equal. So servers that start together draw
# the same numbers. A program does not get your own environment variables, such as `CLASSPATH` or `NODE_PATH`.
#
# For a start, run `starter("go", "Store")` in a new cell, or name `"python"`, `"javascript"`, `"java"` or `"rust"`. It
# prints a server that answers `init` and has a timer. Replace the whole answer cell with that text. For Ruby, C and
# C++ there is no starter; name your file `Store.rb`, `Store.c` or `Store.cpp`.

# %% [markdown] name="whole-quorum-command" tags=["explain"]
# ### More runs for a program
#
# If your program is in a file or a folder, you can also test it in a terminal. This command tries twenty seeds with
# random faults. It writes the shortest failing run that it finds to a page for your browser.
#
# ```sh
# python -m dslab maelstrom test -w lin-kv --no-cas --bin my-store --node-count 3 --time-limit 10 --rate 50 \
#     --latency 10 --nemesis partition,kill --nemesis-interval 1 --seeds 20
# ```
#
# The steps cause their faults at dangerous moments, but this command chooses random moments. So it can miss mistakes
# that the steps find.
#
# The command also reads error codes, and most codes claim that the request had no effect. A write that you give up may
# still take effect later. So reply to it with the code 0, which means that the outcome is unknown. If a server ends by
# itself, the verdict is "error", and you see its standard error.
#
# In all these tests, the power fails only while a program waits, for example for an `fsync`. Threads also switch only
# where they wait, so most races between the threads of one server stay hidden.
#
# A real power failure can leave a file empty or half written, which is called a *torn write*. No run that gives points
# has this fault. So a program that overwrites its only copy can pass, although a real disk may lose that copy.
#
# When a program passes step 6, the check plays one more run with torn writes. That run gives advice, and does not
# change your points. To try torn writes yourself, add `--torn-writes` to the command, or `torn_writes=True` to
# `cluster` in the lab. To survive them, write a new file, force it to the disk, and then rename it.

# %% [markdown] name="written-rules" tags=["explain"]
# ### Two written pages about the rules
#
# The proofs in the notes assume that every server keeps the numbered rules. So where the next two tasks say
# "assumption", they mean such a rule. Name it by its label or in words. You will need the rules for versions (R5),
# replicas (R8), acknowledgements (R9) and reads (R12, R13).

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

# %% [markdown] name="whole-quorum-reading" tags=["reading"]
# ### Reading
#
# - Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems" (1995).
# - Lynch and Shvartsman, "Robust Emulation of Shared Memory Using Dynamic Quorum-Acknowledged Broadcasts" (1997). It
#   has the rule for several writers.
# - Pillai and others, "All File Systems Are Not Created Equal" (2014). It shows what real disks keep after a crash.

# %% [markdown] name="whole-quorum-quiz-task" tags=["explain"]
# ## Practise the quiz on your own code
#
# If [your course's plan](../README.md#the-weeks) has a quiz, it asks about the code that you hand in here. Each
# question shows what one of your servers does with a few inputs. It then changes one line of your code, and asks where
# the server first behaves differently. You prepare by understanding what each line is for.
#
# Once your code passes the checks, **save this notebook and your files**, and run the next cell. It draws new
# questions each time, and tells you whether your code yields a *full sheet* of two questions. Find that out before
# the deadline, while you can still change the code.

# %% name="whole-quorum-quiz" tags=["experiment"] fold="Practice for the quiz"
from dslab import practice

practice("whole-quorum")
