# %% [markdown] name="project-title" tags=["why"]
# # The design project
#
# Over four weeks, your team of two or three builds a service that runs on three servers. You state what it guarantees,
# and the course tries to break it. Those runs earn up to 50 points, and your lecturer awards up to 50 more. Correctness
# matters more than speed: if any run produces a false answer, your speed earns nothing.
#
# **Erratum, edition 2027.3.** The rules used to award points to a service that answered reads but ignored writes. If
# you started with an earlier edition, check your design against these corrections, which are incorporated in the text
# below:
#
# - A service gets 0 if it leaves a customer's request unanswered in a fault-free run, or if its writes alone miss the
#   threshold for *blocking* (explained in the section on points).
# - A write that is never answered after the faults have ended violates `"majority"`, even in a safety run. Waiting
#   until a fault is over costs no more than it did before.
# - In `stock`, the answer `False` tells a client that both pieces are sold, so it is taken into account when later
#   reads are judged.

# %% [markdown] name="design-services" tags=["explain"]
# ## Design
#
# ### Choose a service
#
# A command is a string, such as `"buy s12"`. Every service also supports the `"read"` command.
#
# | service | commands and their answers | `"read"` returns | The answers are true if |
# |---|---|---|---|
# | `tickets` | `"buy s12"` returns the seat's owner, such as `"c1"`, who may be an earlier buyer. | the seats sold: `{"s12": "c1"}` | Every owner has asked for that seat. No two answers assign the same seat to different clients. |
# | `stock` | Two pieces of each product are in stock. `"take p7"` returns `True`, or `False` if both are gone. | the pieces sold: `{"p7": 2}` | At most two takes return `True`. `False` is a true answer only if two other takes have begun that never return `False`. A read counts only such takes, and at most two of them. |
# | `list` | `"add i17"` and `"remove i17"` return `"ok"`. No item is added twice. | the items, in any order: `["i17"]` | A read contains no duplicates, and only items that a client has asked to add. |
#
# The `poll` and `numbers` services are reserved for examples. Your lecturer may give you another service as a file,
# such as `auction.py` for the `auction` service. In that case, add `--service auction.py` to each command below and
# `service_file="auction.py"` to each call. To propose a service of your own, write such a file and ask your lecturer
# whether you may use it. See `data/projects/auction.py` for an example.

# %% [markdown] name="design-clients" tags=["explain"]
# ### The servers and their clients
#
# Your code runs as n1, n2 and n3. The *customers* c1, c2 and c3 read and write, whereas the *viewers* c4, c5 and c6
# only read. Clients c1 and c4 are co-located with n1 and contact it first. Likewise, c2 and c5 are co-located with n2,
# and c3 and c6 with n3.
#
# - A client has one outstanding request at a time and numbers its requests 1, 2, 3 and so on.
# - It sends `ClientRequest(number, command)`, and you answer with `ClientReply(number, True, result)`.
# - After 200 ms without an answer, it sends the same request, with the same number, to the next server.
# - `ClientReply(number, False, leader="n2")` redirects it to n2 at once.
# - It stays with the server that answered and waits 100 to 300 ms before sending its next request.
#
# Once the faults in a run have ended, each viewer sends a *last read* to its own server. These reads reveal whether
# your service has lost anything.

# %% [markdown] name="design-faults" tags=["explain"]
# ### The faults of the measured runs
#
# Your service goes through two kinds of run. The *measured runs* show how fast, cheap and available it is, while the
# *safety runs* use much harsher faults to look for wrong answers.
#
# In both kinds, disks are never lost, servers never lie, and clients never crash. In the absence of faults, a message
# takes 5 to 15 ms and can overtake another. A disk write takes 1 to 3 ms. The measured runs contain the following
# faults:
#
# | fault | what happens |
# |---|---|
# | crash | One server stops and later restarts with only what is on its disk. |
# | partition | One server and its two clients are cut off from all the others. |
# | pause | One server freezes. Its messages and timers wait until it resumes. |
# | mute | One server's messages to the other servers are lost, but it still receives theirs. |
# | links | Messages to and from one server take up to 60 ms. Of these, 15% are lost and 15% are duplicated. |
# | power | All servers crash, then restart after 300 ms. |
# | clocks | Each server's clock jumps by up to two seconds, forward or back. It may then run 10% fast or slow. |
#
# Three runs are published, each with a fault that begins at 1,000 ms. In `kill`, n1 is down until 2,500 ms. In
# `partition`, n3 is cut off for the same period, and in `power`, all servers crash. A fourth run, `rush`, measures
# speed: nothing fails, and clients don't wait between requests.
#
# When your project is marked, the course measures `rush` and eight hidden runs. Each hidden run has three faults, one
# after another, and four of the runs also change the clocks. Except for power, a fault lasts 1.2 to 1.6 seconds. Your
# lecturer chooses the seed for these runs and the safety runs after you hand in.
#
# Clients stop making new requests 500 ms after the last fault. The last reads begin two seconds after that fault, and
# each must be answered within 1.5 seconds. If a customer is still waiting at that point, the run continues until 20
# seconds after the last fault. This extra time only determines whether the request is ever answered, and affects none
# of your figures.

# %% [markdown] name="design-safety-faults" tags=["explain"]
# ### The faults of the safety runs
#
# Suppose that a server answers a client and saves the write a moment later. A randomly timed crash will rarely fall
# into that gap. In the 500 safety runs, the course therefore watches your servers and aims its faults at such moments.
# We call this the *search*.
#
# The search sees who sends which type of message to whom, in reply to what, whether a client gets an answer, and
# whether that answer is `False`, 0 or empty. It knows nothing else about your design. Its faults can begin at 0 ms,
# overlap, and be of any length, but they end after at most six seconds.
#
# | fault | what can happen |
# |---|---|
# | crashes | Any servers can crash at any moment, even all three. A server restarts, immediately or later, with only what is on its disk, and may crash again while recovering. A run has at most 12 crashes. |
# | pauses | Any server can freeze, and its messages and timers wait. When it resumes, an overdue timer fires before any message that arrived after the timer was due. |
# | partitions and cuts | Any links can be cut, in one or both directions. For example, n1 and n3 may both reach n2 but not each other. |
# | clients on any side | A client need not stay with its own server. It may reach all servers, some of them, or none. |
# | lost and duplicated messages | Any message may be lost or arrive twice, including clients' requests and your answers. |
# | late messages | Any message may take up to three seconds, and may arrive during a cut or after a restart. Even one of the first messages on a link after the other faults have ended may be late. |
# | clocks | Each server's clock may jump once in a run, by up to two seconds, forward or back. For the rest of the run, the clock and that server's timers may run 10% fast or slow. |
# | hasty clients | Clients may wait only a third as long, retrying after 67 ms. Each still has only one outstanding request. |
# | colliding clients | Every 240 ms, the customers may ask different servers for the same seat, product or key. A client may send any request to any server and may retry at the same server. |
# | more writes | New seats, products or keys come into use four times as fast as in a measured run. |
#
# The search never forces a timer to fire early, and a clock jump does not shift a pending timer. A lease can therefore
# be safe here, but only if it allows for every row of this table.
#
# Clients collide in about one run in four. In those runs, the search sets up *races*, in which the outcome depends on
# the order of a few messages. Check your design against each kind:
#
# - A reply arrives after its recipient has begun a new attempt.
# - A reply arrives after its recipient has restarted and asked again.
# - A server restarts just after replying, and then hears from the third server first.
# - Only one server has a write. One client reads from that server, and then another reads from a different one.
# - A server answers a client, and then the other servers don't hear from it.
# - A server is cut off with requests outstanding, and returns just after another has taken over.
# - A server misses the first step of another's attempt but receives the second, while its own attempt is still open.
# - A message arrives twice, or after a newer one.
# - A client retries a completed request at another server, or its old request arrives after its next one.
# - A request fails or finds nothing. Its answer is lost, or a duplicate of an earlier request arrives just after it.
#
# Your service may stay silent during these faults, and it may recover slowly. The last reads begin 0.8 seconds after
# the faults. If one of them is stale or goes unanswered, the search repeats the run with the last reads postponed. Data
# counts as lost in only two cases:
#
# - It is still missing from a last read that begins 20 seconds after the faults, or later.
# - A viewer's last read begins 80 seconds after the faults and is still unanswered 40 seconds later. The same applies
#   if the viewer is still waiting for an earlier read at that point. You should therefore keep any backoff well below
#   two minutes.
#
# A customer's last request is also given two minutes. If it is still unanswered after that, the run violates
# `"majority"` but does not count as unsafe.

# %% [markdown] name="design-claims" tags=["explain"]
# ### State your guarantees
#
# Every service must provide three guarantees:
#
# - *No errors*: no server raises an exception.
# - *True answers*: every answer is true, as defined in the first table.
# - *Nothing lost*: each last read is answered and reflects everything that any client had been told before it began.
#
# You state further guarantees in the form, `claims.toml`. For `reads` and `available`, each value includes those above
# it.
#
# | field | value | meaning |
# |---|---|---|
# | `service` | `"tickets"`, `"stock"`, `"list"`, or your lecturer's | your service |
# | `platform` | `"simulator"`, `"zookeeper"`, `"kafka"` | what it runs on |
# | `reads` | `"any"` | A read may be stale. |
# | | `"session"` | A read reflects everything that this client has previously been told by any server. |
# | | `"fresh reads"` | A read reflects everything that any client had been told when the read began. |
# | `available` | `"majority"` | During each fault except power, the clients that are not cut off get answers. After the faults, every customer's request is answered. |
# | | `"cut-off reads"` | During a partition, the viewer that is cut off gets answers. |
# | | `"cut-off writes"` | The customer that is cut off gets answers, even to writes. |
# | `show_name` | `true`, `false` | whether the class page may name your team |
#
# Suppose that a fault lasts from 1,000 to 2,500 ms. Then "get answers" means at least one answer between 1,500 and
# 2,500 ms. If these clients begin writes between 1,000 and 2,000 ms, one of those writes must be answered by 2,500 ms.
#
# In `stock`, a client that gets `False` has been told that both pieces are sold, so a read that must reflect what this
# client was told has to count both.
#
# Because a server that is cut off can't know about the latest writes, you must choose between fresh reads and cut-off
# reads.
#
# In this project, the *safety guarantees* are the three that every service must provide, plus those that you state
# under `reads`. They must hold in both kinds of run, and we call a service *unsafe* if a run violates one of them. Only
# the measured runs check who gets answers *during* a fault, whereas both kinds check that customers are answered
# afterwards. If a last read in a measured run is not answered in time, that too counts only as a lack of availability.

# %% [markdown] name="design-weeks" tags=["explain"]
# ### The four weeks
#
# | week | By the end, you have |
# |---|---|
# | 1 | the form, and two pages with your protocol and the three runs that you fear most |
# | 2 | a service that survives the `kill`, `partition` and `power` runs |
# | 3 | a service that survives the search and the hidden runs for three seeds, and a saved failing run |
# | 4 | your measurements, the written half, and the defence |

# %% [markdown] name="build-start-task" tags=["explain"]
# ## Build
#
# ### Start
#
# Run the next cell with your service, or run `python -m dslab project my-project --new tickets` in a terminal. You get
# a *skeleton* of four files: `service.py`, `claims.toml`, `tests.toml` and `design.md`.

# %% name="build-setup"
import dslab

# %% name="build-start" tags=["skip-writes-files"]
dslab.new_project("my-project", "tickets")

# %% [markdown] name="build-skeleton-task" tags=["play"]
# In the skeleton, each server answers from its own memory. The next cell shows the `kill` run just before the first
# false answer. For your own code, write `dslab.watch_project("my-project", "kill")`.

# %% name="build-skeleton" tags=["play"]
dslab.watch_project()

# %% [markdown] name="build-node" tags=["explain"]
# ### What a server can do
#
# `service.py` must define a `Server` class that inherits from `Node`. Its methods, called *handlers*, run one at a time
# and never wait.
#
# | topic | how it works |
# |---|---|
# | start | `on_start(self)` runs at startup and after each crash. `self.id` is the server's name, and `self.peers` names the other two. |
# | messages | Write a class with `@message` from `dslab` and fields such as `seat: str`. Fields can hold numbers, strings, lists, tuples, dicts, sets, enums and dataclasses. Before modifying a received list or dict, copy it with `copy.deepcopy`. |
# | sending | Call `self.send(to, m)`, or `self.broadcast(m)` for both peers. |
# | receiving | A `SeatSold` message triggers `on_seat_sold(self, sender, m)`. |
# | timers | `self.set_timer("retry", after=100)` calls `on_retry_timeout(self)` once, and `self.cancel_timer("retry")` cancels it. A crash cancels all timers. |
# | disk | With `durable = {"log": []}`, `self.log` survives a crash, so don't reset it in `on_start`. It is written after a handler changes it, and messages are sent only once that write is complete. |
# | pictures | `shows = ("log",)` selects the attributes that a lab draws. |
# | forbidden | Handlers can't use files, sockets, threads, `time`, `random`, `hash` or `id`. Use `self.now` and `self.random`. A handler may read global and class-level values but must not change them. |
# | helper files | `import helper` finds `helper.py` next to `service.py`, and folders work as packages. You may have 30 Python files of 200 kB each. |
#
# A run is allowed 30 seconds of computation, and a measured run is allowed 50,000 events. A safety run ends early if it
# reaches 100,000 events, or 6,000 for each second of its planned length if that is more. The answers given up to that
# point are judged. If the last reads have not yet shown all the data, *nothing lost* is undecided and you get at most
# 20 points. Your report names the messages or timers that kept repeating. A periodic timer that fits within the
# measured runs' limit also fits within this one.
#
# On average, a safety run is allowed five seconds of computation, or 15 for a program in another language. These times
# are measured in your lecturer's sandbox, where a typical design needs less than a second. A service that is too slow
# can't be judged. A safety run in which a handler never returns violates *no errors*.

# %% [markdown] name="build-path" tags=["explain"]
# ### Your first hour: survive a crash
#
# After each step, run `dslab.watch_project("my-project", "kill")` in a cell. It prints the guarantees that are
# violated, or else `All your stated guarantees hold.` The unchanged form states the three mandatory guarantees, and
# also that clients get answers while n1 is down.
#
# **1. Find out why the skeleton breaks.** Compare the answers that the call prints, and play the run in its lab.
#
# <details><summary>Hint</summary>
#
# Each server has its own state, so two servers sell the same thing, or one never learns of an item.
#
# </details>
#
# **2. Let n2 do all the work.** Make the other servers redirect every client to n2. Your service should now survive the
# `kill` run.
#
# <details><summary>Hint</summary>
#
# Look at `self.id` before you run a command. A redirect is a reply with `False` and a `leader`.
#
# </details>
#
# **3. Let n1 do all the work instead.** The run fails again, because it kills n1. The hidden runs kill every server, so
# another server must have the data and take over.
#
# **4. Let Raft choose the server.** Write `from dslab.protocols import raft` and inherit from `raft.Server`. Delete
# `durable`, `on_start` and `on_client_request`. Then write `apply(self, entry)`, which every server calls for each
# committed entry. It must run the command on `self.store` and answer the client. Your service should now survive all
# the published runs, even with `reads = "fresh reads"` in the form.
#
# <details><summary>Hint: what does the method do?</summary>
#
# An entry has a `client`, a `number` and a `command`. `SERVICE.run` executes the command on the `self.store` dict. Only
# a server whose `self.role` is `"leader"` sends the result to the client.
#
# </details>
#
# <details><summary>Hint: what about retries?</summary>
#
# A request can appear in the log twice but must run only once. Keep each client's last number and result as a pair in
# the `self.sessions` dict, which Raft uses to answer later retries.
#
# </details>
#
# You have now rebuilt the *reference design*, which sends every command through Raft's log. It is not yet a project:
# with fresh reads, it earns 29 of the 50 automatic points, and the rubric awards nothing for its protocol.
#
# Your own design starts here. Does every read need the log? Could one message carry several commands? Does your service
# need a leader at all?

# %% [markdown] name="build-search-task" tags=["explain"]
# ### Search for a failing run
#
# You can run the same search as your lecturer. Run the next cell, or run
# `python -m dslab project my-project --search --seed 1` in a terminal. A progress bar shows how many of the 500 runs
# are done. The skeleton fails within seconds, but a safe service goes through all the runs, which can take a minute or
# more.
#
# The search stops at the first run that violates a safety guarantee or leaves a customer unanswered. It then *shortens*
# this run by removing faults as long as the same guarantee is still violated. Finally, it prints the remaining faults
# and a call that opens the run in a lab.
#
# It also saves the run in `my-project/failing-runs`. Keep that file, because explaining a failing run earns up to ten
# points. The file includes the code that failed (up to 2 MB), so your marker can replay the run even after you fix the
# bug.

# %% name="build-search" tags=["skip-writes-files"]
dslab.search_project("my-project", seed=1)

# %% [markdown] name="build-short-run-task" tags=["play"]
# ### Read a short failing run
#
# Here is a run that the search found in [one of our examples](data/projects/fair/service.py). In that service, `"draw"`
# returns a new number, and `"read"` must return at least the highest number drawn.
#
# After every fifth draw, a server tells the others its number. To answer a read, it adds a margin of 100 to the highest
# number it knows of. This design survives the hidden runs for seed 1.
#
# In the short run, n3 is cut off from the other servers from 64 to 3,500 ms. For most of that time, all six clients are
# on its side. Run the next cell. Why is the last read too low, even though the network healed long before?
#
# <details><summary>Answer</summary>
#
# The messages in which n3 announced its numbers were lost in the partition, and n3 never resends them. With all the
# clients on its side, n3 got more than 100 ahead of n1. The margin had merely hidden this bug during shorter faults.
#
# </details>

# %% name="build-short-run" tags=["play"]
example = "data/projects/fair"
dslab.watch_project(example, "nothing lost", report=f"{example}/failing-run.json")

# %% [markdown] name="build-more" tags=["explain"]
# ### Find the faulty line
#
# When an answer is wrong, `watch_project` prints the conflicting answers, each with its client, server and times, and
# identifies the code that sent them. The bug may be elsewhere: in the example, n1 sent the wrong answer, but it was n3
# that never resent a lost message.
#
# If the answer concerns a single seat, product or item, you also see the requests for it, including retries, followed
# by the lines of your code that changed it.
#
# If an answer is missing, you are told how far the request got. You also see the last lines that your code printed and,
# after an exception, your calls with their values.
#
# The lab opens on the *Code* tab, at the code in question. Click a value there to see which line wrote it. After an
# edit, run the cell again: it reloads your files and repeats the same faults.
#
# If the run now passes, search again with several seeds. Your edit may only have changed the timing, so that the old
# faults miss their moment. Even 500 runs without a failure are not a proof, so you still need an argument for your
# design.
#
# For a program, or a service on ZooKeeper or Kafka, there is no hint about the code and no *Code* tab. Play its failing
# run in the report.
#
# The lab rechecks your guarantees after every fault that you add. Add faults early, because the clients follow the
# timetable of the original run. Answers are required *during* a fault only if it resembles one in a measured run: a
# single crash, pause, mute or partition lasting at least 1.2 seconds. If your design might not be to blame for a
# failure, for example after a lost disk, the lab shows *not evaluable* and explains why.
#
# ### See your points
#
# While tuning your design, run `python -m dslab project my-project --figures --seed 1`. It prints your figures, slowest
# requests and most frequent messages, but skips the search for failing runs.
#
# Run `python -m dslab project my-project --seed 1` in JupyterLab's terminal. It performs both kinds of run, prints your
# points, and writes `my-project/report.html`. To play the report's runs in JupyterLab, press *Trust HTML*. In the
# simulator, the same seed gives the same points. Without a seed, the command measures the published runs. If Python
# runs in your browser, you have no terminal for this command.
#
# On Linux, it runs each server in a sandbox, as your lecturer's command does, which takes up to about ten times as long
# as `--search`. Run it before you hand in, because servers that share a global variable may fail only in the sandbox.
#
# To watch a hidden run, call `dslab.watch_project("my-project", "hidden 3", seed=1)`.
#
# With `--processes`, each published fault is run five times with real processes, TCP and disks. This takes a few
# minutes and does not affect your points. This option, `--search` and the calls in this notebook all run code without a
# sandbox, so use them only on your own code.
#
# ### Build on something else
#
# **Your own Raft.** Add `--raft` and the path of your saved [build-raft.ipynb](workshops/build-raft.ipynb) to the
# `--new` command. This writes your Raft to `my_raft.py` and keeps your existing files. In `service.py`, write
# `from my_raft import Restarting`, make `Server` inherit from it, and delete everything that `Server` contained before.
# Then write `execute(self, entry)`, which runs one command on `self.store` and returns its result.
#
# **Another language.** Add `--language go` to the `--new` command; `python`, `javascript`, `java` and `rust` work too.
# Your server is then a program, and `program` in the form names its folder. The
# [any-language](workshops/any-language.ipynb) workshop shows how to write one. Its platform must be `"simulator"`.
# `python -m dslab project` can judge a program only on x86-64 Linux; on Windows, use WSL. On macOS, `watch_project`
# runs it in real time, without awarding points. Ask your lecturer which languages are accepted.
#
# A program goes through the same safety runs as a `Node`, and its failing runs are shortened in the same way.
#
# | topic | how it works for a program |
# |---|---|
# | start | `init` arrives at every start. Answer it within two seconds. |
# | requests | A body looks like `{"type": "request", "msg_id": 7, "command": "buy s1"}`. A retry has the same `msg_id`. |
# | answers | Send `{"type": "request_ok", "in_reply_to": 7, "result": "c1"}`. To redirect, send `{"type": "error", "in_reply_to": 7, "leader": "n2"}`. |
# | disk | A crash leaves each file in the working folder as it was at its last `fsync`. Messages printed before an `fsync` don't wait for the disk. |
# | errors | *No errors* is violated if the program exits, prints a line that is not a message, or sends a flood of messages. |
# | libraries | The build has no network access, so hand them in too. The program can't import `dslab`. |
#
# **ZooKeeper or Kafka.** Run `python -m dslab fetch zookeeper kafka` and set `platform` in the form. Import the
# following messages from `dslab.project.real.messages`. Each reply carries the `tag` that you gave its request.
#
# | send to | request | reply |
# |---|---|---|
# | `"zk"` | `Call(tag, do, path, value, version)`; `do` is `"create"`, `"get"`, `"set"`, `"delete"`, `"children"` or `"sync"` | `Called(tag, error, value, version)` |
# | `"kafka"` | `Produce(tag, value, acks)`; `acks` is `"all"` or `"1"` | `Produced(tag, error, offset)` |
# | `"kafka"` | `Fetch(tag, offset)` | `Fetched(tag, offset, values)`, with up to 100 values |
#
# On success, `error` is `""`. If it is `"Unknown"`, the request may or may not have been carried out. A value may be up
# to 20 kB. Here, ZooKeeper has no watches or ephemeral nodes, and Kafka has one topic with one partition.
#
# On these platforms, five runs in real time replace the published and hidden runs. Each has a crash, a partition, a
# pause or bad links, and a power fault. Then the cluster's own leader is killed. Your service may stay silent while
# that leader is being replaced, but it must not lose anything. The report plays failing runs; `watch_project` and
# `--processes` don't work here.
#
# These platforms have no safety runs, because a run on a real cluster can be neither steered nor repeated. Your tests
# don't run there either.

# %% [markdown] name="defend-points" tags=["explain"]
# ## Defend
#
# ### The 50 automatic points
#
# Your points depend first on whether your service provides the guarantees that you state:
#
# 1. If every guarantee that you state holds, you get the points from the table below, and at least 21.
# 2. If your service is safe but less available than you state, you get 20. This covers a write that is never answered
#    after the faults, as well as a last read that is not answered in time in a measured run. You also get 20 if too
#    many events leave *nothing lost* undecided.
# 3. If one run violates a safety guarantee, you get 19, however fast your service is. Each further failing run costs a
#    fifth of a point, so 96 failing runs leave nothing.
#
# Skipping a disk write or a round of messages makes a service faster, and often unsafe. Such shortcuts must not pay
# off, so an unsafe service gets fewer points than a slow but safe one. However, one rare failure should not cost four
# weeks of work, so it still leaves you 19 points. These rules never reduce your points for the written half.
#
# Failing runs of both kinds count, and a run that violates several guarantees counts only once. On ZooKeeper and Kafka,
# each further failing run costs five points, because there are so few runs.
#
# A service that never answers would never give a wrong answer, so all three rules have one exception: a service that
# *blocks* gets 0. It blocks in any of these cases:
#
# - Clients that are not cut off get an answer in fewer than half of their half-second windows.
# - Writes alone miss that threshold. Here a customer's window counts only if a write is answered in it, or if the
#   customer spends the whole window waiting for one. Waiting out a fault is excused: if your writes reach the threshold
#   when the first run with faults is repeated without them, only writes that are never answered count against you.
# - A customer's request is never answered in `rush`, where nothing fails.
#
# Only the measured runs determine whether a service blocks, and they alone supply the figures for this table.
#
# | category | points | how you earn them |
# |---|---|---|
# | the three guarantees | 12 | no errors 2, true answers 5, nothing lost 5 |
# | reads | 6 | session 2, and fresh reads 4 more |
# | clients that are cut off | 3 | reads 1.5, and writes 1.5 more |
# | availability | 5 | share of half-second windows with an answer 3, recovery time 2 |
# | speed | 12 | operations per second in `rush` 4, p99 in `rush` 4, p99 with faults 4 |
# | cost per operation, in the runs with faults | 12 | messages 5, bytes 4, disk writes 3; messages to and from clients are free |
#
# A guarantee counts if you state it and it holds in every run. No design can earn all of them.
#
# Your figures are compared with the reference design's under the same faults. *p99* is the time within which 99% of
# requests are answered. For availability, matching the reference earns full points. A share of windows that is a fifth
# lower earns nothing, and twice the recovery time earns half. For speed and cost, matching the reference earns a
# quarter, and doing twice as badly earns nothing. Being 1.5 times as fast, or costing a third as much, earns full
# points for that figure.
#
# Unless you state fresh reads, only half of your points for speed and cost count. A read that may be stale need not
# involve another server, so it is much easier to make fast.

# %% [markdown] name="defend-tests" tags=["explain"]
# ### Write tests
#
# A test is a fault schedule of your choice, such as one of the runs that you fear most. Tests are optional and earn no
# points, because the search could write them for you.
#
# The command that computes your points also runs each test against your own service. If a stated guarantee is violated,
# the report warns you. The warning costs no points, so you have no reason to hide a failing test. To open the
# `one-crash` test in a lab, call `dslab.watch_project("my-project", "one-crash")`.
#
# `tests.toml` holds up to 15 tests, and the skeleton shows their format. Each has a `seed` and a `schedule` of 1 to 16
# actions within 6,000 ms. An action looks like `{at = 1000, do = "crash", node = "n1"}`.
#
# | `do` | arguments |
# |---|---|
# | `crash`, `restart`, `pause`, `resume` | `node`, which must be a server here and below |
# | `timeout` | `node`, and optionally the `timer` that expires now, such as `"election"` |
# | `skew` | `node`, and the clock's `offset` in ms or its `rate` |
# | `partition` | `groups`, such as `[["n1", "c1"], ["n2", "n3", "c2"]]` |
# | `cut`, `mend` | `source` and `target`, for one direction |
# | `link` | `source`, `target`, and any of `latency = [5, 60]`, `loss = 0.2`, `duplicate = 0.2`, `fifo = true` |
# | `heal` | none; it ends partitions and cuts |
#
# A client that is not in any group can reach every server. After your last action, stopped servers run again, the
# network heals, and delays and clocks return to normal.
#
# A test can go beyond the faults that your service must survive. For example, `timeout` forces a timer to fire, which
# can break a correct lease.

# %% [markdown] name="defend-rubric" tags=["explain"]
# ### The written half
#
# Fill in `design.md` under its seven headings. Each level below also requires whatever earns credit at the levels
# before it.
#
# | criterion | missing | a start | good | complete |
# |---|---|---|---|---|
# | Needs and faults | **0** Only adjectives, such as "robust". | **1** The guarantees are named. | **3** Guarantees and faults are stated precisely. | **4** The users' needs explain the choice, and limits are stated. |
# | The protocol, and why it is right | **0** None, or the reference design unchanged. | **3** Your messages and state are described. | **5** You state what is always true in your protocol. | **8** You show why it holds, even after crashes and retries. |
# | Designs that were rejected | **0** None. | **1** One is named, with a reason. | **3** Two are compared with yours. | **4** Measurements support the choice. |
# | Three failures, step by step | **0** No run with a fault. | **3** Faults are described in general terms. | **5** Three runs are traced step by step. | **8** Each can be reproduced, and you name the step that keeps it safe. |
# | A failing run, explained | **0** No run that breaks a version of your own design. | **3** The run can be reproduced, and you name the guarantee that it violates. | **7** You trace it to the first wrong step and say what each server knew. | **10** You show why the fix prevents all runs of this kind. |
# | Honest measurements | **0** None, or misleading ones. | **1** Figures come from one seed. | **3** Several seeds are compared with the reference design. | **4** You say what the figures can't show. |
# | Running the service | **0** Nothing specific. | **1** One of upgrading, observing and securing is covered. | **3** All three are covered. | **4** The steps fit your protocol and its limits. |
# | The defence | **0** You can't explain your run. | **3** You describe what happens. | **5** Every member explains why. | **8** You also predict a modified run correctly. |
#
# Under *Three failures*, you trace runs that your service survives, and under *A failing run*, one that broke an
# earlier version of it. Quote the lines in which that version differs, and name the run's file in `failing-runs` so
# that your marker can replay it. Markers see `design.md`, its pictures and your code, but not PDFs.
#
# If your design has never failed, remove one of its safety steps in a copy of your project and run the search on that
# copy. This earns the same points. Keep the copy outside your project folder, and move only the run's file into your
# own `failing-runs`.
#
# Your report lists the course's classes from which your server inherits. This does not affect the automatic points, but
# it helps your lecturer see which part of the protocol is yours.
#
# Three [worked examples](data/projects/README.md), all of which build the `numbers` service, show how the written half
# is marked:
#
# - The [strong project](data/projects/strong/design.md) has its own protocol. Read [its
#   marks](data/projects/strong/marks.md).
# - The [fair project](data/projects/fair/design.md) relies on a guess, which the search breaks. Read [its
#   marks](data/projects/fair/marks.md).
# - The [weak project](data/projects/weak/design.md) claims more than it delivers. Read
#   [its marks](data/projects/weak/marks.md).

# %% [markdown] name="defend-defence" tags=["explain"]
# ### The defence
#
# Your whole team meets the lecturer. Begin by playing a run of your service that includes a partition. The lecturer
# stops it and asks each of you what a server knows and what it will do next. The lecturer then changes a fault, and you
# predict the result before it runs.
#
# ### What to hand in
#
# Hand in one zip file containing your code, `claims.toml`, `design.md`, your failing run and any tests. The toolbar's
# *Hand in* button creates it from your project folder, and you then upload it. If that button is missing, run
# `!python -m zipfile -c my-project.zip my-project` in a cell. No points are shown, so try several new seeds first. If a
# guarantee is still violated, fix your design or claim less.
#
# You receive a report that plays a failing run for each violated guarantee. If the search found that run, you can also
# open it in a lab. Save the report beside this notebook, and pass the guarantee and the file, as in
# `dslab.watch_project("my-project", "fresh reads", report="report.html")`. With your lecturer's seed, you can reproduce
# all the runs.
