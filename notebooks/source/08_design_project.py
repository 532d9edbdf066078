# %% [markdown] name="project-title" tags=["why"]
# # The design project
#
# In four weeks, your team of two or three builds a service that runs on three servers. You state what it guarantees,
# and the course tries to break it. Those runs earn up to 50 points, and your lecturer gives up to 50 more.
# A correct service matters more than a fast one: if a run shows a false answer, your speed earns nothing.
#
# These rules are called *marking 3*. If your class uses marking 1 or 2, ask your lecturer for its rules.
#
# **Erratum, edition 2027.3.** Marking 3 used to give points to a service that answered reads but ignored writes. If you
# started with an earlier edition, check your design against these corrections, which the text below includes:
#
# - A service gets 0 if it leaves a customer's request unanswered in a run without faults, or if its writes alone miss
#   the threshold for *blocking*, which the section on points explains.
# - A write that is never answered after the faults have ended breaks `"majority"`, even in a safety run. Waiting until
#   a fault is over costs no more than it did before.
# - In `stock`, the answer `False` tells a client that both pieces are sold, so it counts when later reads are judged.

# %% [markdown] name="design-services" tags=["explain"]
# ## Design
#
# ### Choose a service
#
# A command is a text, such as `"buy s12"`. Every service also has the command `"read"`.
#
# | service | commands and their answers | `"read"` returns | The answers are true if |
# |---|---|---|---|
# | `tickets` | `"buy s12"` returns the seat's owner, such as `"c1"`. That may be an earlier buyer. | the sold seats: `{"s12": "c1"}` | Every owner has asked for that seat. No two answers give one seat to different clients. |
# | `stock` | Each product has two pieces. `"take p7"` returns `True`, or `False` if both are gone. | the pieces sold: `{"p7": 2}` | At most two takes get `True`. `False` is true only if two other takes have begun that never get `False`. A read counts only such takes, and at most two. |
# | `list` | `"add i17"` and `"remove i17"` return `"ok"`. No item is added twice. | the items, in any order: `["i17"]` | A read has no item twice, and only items that a client has asked to add. |
#
# The services `poll` and `numbers` are only for examples. Your lecturer may give you another service as a file, such as
# `auction.py` for the service `auction`. Then add `--service auction.py` to each command below, and
# `service_file="auction.py"` to each call. To propose a service of your own, write such a file and ask your lecturer
# whether you may use it. `data/projects/auction.py` is an example.

# %% [markdown] name="design-clients" tags=["explain"]
# ### The servers and their clients
#
# Your code runs as n1, n2 and n3. The *customers* c1, c2 and c3 read and write. The *viewers* c4, c5 and c6 only read.
# The clients c1 and c4 live with n1 and ask it first. Likewise, c2 and c5 live with n2, and c3 and c6 with n3.
#
# - A client has one open request at a time, and numbers its requests 1, 2, 3 and so on.
# - It sends `ClientRequest(number, command)`. You answer with `ClientReply(number, True, result)`.
# - After 200 ms without an answer, it sends the same request, with the same number, to the next server.
# - `ClientReply(number, False, leader="n2")` redirects it to n2 at once.
# - It stays with the server that answered, and waits 100 to 300 ms before its next request.
#
# After the faults of a run have ended, each viewer starts a *last read* at its own server. These reads show whether
# your service has lost anything.

# %% [markdown] name="design-faults" tags=["explain"]
# ### The faults of the measured runs
#
# Your service goes through two kinds of runs. The *measured runs* show how fast, cheap and available it is. The *safety
# runs* have much harder faults, and look for wrong answers.
#
# In both kinds, disks are never lost, servers never lie, and clients never crash. Without a fault, a message takes 5 to
# 15 ms, and can overtake another. A disk write takes 1 to 3 ms. The measured runs have these faults:
#
# | fault | what happens |
# |---|---|
# | crash | One server stops, and later restarts with only its disk. |
# | partition | One server and its two clients are cut off from all others. |
# | pause | One server freezes. Its messages and timers wait until it goes on. |
# | mute | One server's messages to the other servers are lost. It still hears them. |
# | links | Messages to and from one server take up to 60 ms. Of these, 15% are lost and 15% are doubled. |
# | power | All servers crash, and restart after 300 ms. |
# | clocks | Each server's clock jumps by up to two seconds, forward or back. It may then run 10% fast or slow. |
#
# Three runs are published, and their faults begin at 1,000 ms. In `kill`, n1 is down until 2,500 ms. In `partition`,
# n3 is cut off for the same time. In `power`, all servers crash. A fourth run, `rush`, measures speed: nothing fails,
# and clients don't wait between requests.
#
# For your mark, the course measures `rush` and eight hidden runs. Each hidden run has three faults, one after another,
# and four runs also change the clocks. Apart from power, a fault lasts 1.2 to 1.6 seconds. Your lecturer chooses the
# seed of these runs, and of the safety runs, after the hand-in.
#
# Clients stop making new requests 500 ms after the last fault. The last reads begin two seconds after that fault, and
# each needs an answer within 1.5 seconds. If a customer is still waiting by then, the run continues until 20 seconds
# after the last fault. This extra time only decides whether the request is ever answered, and changes no figure.

# %% [markdown] name="design-safety-faults" tags=["explain"]
# ### The faults of the safety runs
#
# Suppose that a server answers a client, and saves the write a moment later. A crash at a random time will rarely fall
# into that gap. So in the 500 safety runs, the course watches your servers and aims its faults at such moments. We call
# this the *search*.
#
# The search sees who sends which type of message to whom, in reply to what, and whether a client gets an answer.
# It knows nothing else about your design. Its faults can begin at 0 ms, overlap, and have any length.
# They end after at most six seconds.
#
# | fault | what can happen |
# |---|---|
# | crashes | Any servers crash at any moment, even all three. A server restarts with only its disk, at once or later, and may crash again while it recovers. A run has at most 12 crashes. |
# | pauses | Any server freezes, and its messages and timers wait. When it goes on, an overdue timer fires before any message that arrived after the timer was due. |
# | partitions and cuts | Any links are cut, in one direction or in both. For example, n1 and n3 may both reach n2, but not each other. |
# | clients on any side | A client need not stay with its own server. It may reach all servers, some of them, or none. |
# | lost and doubled messages | Any message may be lost or arrive twice. That includes the requests of clients, and your answers. |
# | late messages | Any message may take up to three seconds. It may arrive during a cut or after a restart. Even one of the first messages on a link after the other faults may be late. |
# | clocks | Each server's clock may jump once in a run, by up to two seconds, forward or back. For the rest of the run, the clock and that server's timers may run 10% fast or slow. |
# | hasty clients | Clients may wait only a third as long, so they retry after 67 ms. Each still has only one open request. |
# | colliding clients | Every 240 ms, the customers may ask different servers for the same seat, product or key. A client may send any request to any server, and may retry at the same one. |
# | more writes | New seats, products or keys come into use four times as fast as in a measured run. |
#
# The search never forces a timer to fire early, and a jump of the clock does not move a timer. So a lease can be safe
# here, but only if it allows for every row of this table.
#
# Clients collide in every fifth run. There, the search arranges *races*, in which the order of a few messages decides
# what happens. Check your design against each kind:
#
# - A reply arrives after its receiver has begun a new attempt.
# - A reply arrives after its receiver has restarted, and has asked again.
# - A server restarts just after it has replied, and then hears from the third server first.
# - Only one server has a write. One client reads there, and then another reads elsewhere.
# - A server answers a client, and then the other servers don't hear from it.
# - A server is cut off with open requests, and returns when another has only just taken over.
# - A message arrives twice, or after a newer one.
# - A client retries a finished request at another server, or its old request arrives after its next one.
#
# Your service may stay silent during these faults, and it may recover slowly. The last reads begin 0.8 seconds after
# the faults. If one is stale or gets no answer, the search repeats the run with later last reads. Data counts as lost
# only in these two cases:
#
# - A last read that begins 20 seconds after the faults, or later, still lacks it.
# - A viewer's last read begins 80 seconds after the faults, and has no answer 40 seconds later. The same holds if
#   the viewer still waits for an earlier read then. So keep any backoff well below two minutes.
#
# A customer's last request also gets two minutes. If it is still unanswered then, the run breaks `"majority"`, but it
# does not count as unsafe.

# %% [markdown] name="design-claims" tags=["explain"]
# ### State your guarantees
#
# Every service must keep three guarantees:
#
# - *No errors*: no server raises an exception.
# - *True answers*: every answer is true, as the first table says.
# - *Nothing lost*: each last read is answered, and shows all that any client had been told before it began.
#
# You state more in the form `claims.toml`. For `reads` and `available`, each value includes those above it.
#
# | field | value | meaning |
# |---|---|---|
# | `service` | `"tickets"`, `"stock"`, `"list"`, or your lecturer's | your service |
# | `platform` | `"simulator"`, `"zookeeper"`, `"kafka"` | what it runs on |
# | `reads` | `"any"` | A read may be stale. |
# | | `"session"` | A read shows all that this client has been told before, by any server. |
# | | `"fresh reads"` | A read shows all that any client had been told when the read began. |
# | `available` | `"majority"` | During each fault except power, the clients that are not cut off get answers. After the faults, every customer's request is answered. |
# | | `"cut-off reads"` | During a partition, the viewer that is cut off gets answers. |
# | | `"cut-off writes"` | The customer that is cut off gets answers, also to writes. |
# | `show_name` | `true`, `false` | whether the page of the class may name your team |
# | `marking` | `3` | Your own runs give points by the rules below. For the class, your lecturer chooses. |
#
# Suppose that a fault lasts from 1,000 to 2,500 ms. Then "get answers" means at least one answer between 1,500 and
# 2,500 ms. If these clients begin writes between 1,000 and 2,000 ms, one of those must be answered by 2,500 ms.
#
# In `stock`, a client that gets `False` has been told that both pieces are sold. A read that must show what this client
# was told has to count both.
#
# A server that is cut off can't know the newest writes. So you must choose between fresh reads and cut-off reads.
#
# In this project, the *safety guarantees* are the three of every service, and those that you state under `reads`. They
# must hold in both kinds of runs. We call a service *unsafe* if a run breaks one of them. Only the measured runs
# check who gets answers *during* a fault, whereas both kinds check that customers are answered afterwards. If a last
# read in a measured run gets no answer in time, that too counts only as a lack of availability.

# %% [markdown] name="design-weeks" tags=["explain"]
# ### The four weeks
#
# | week | At its end, you have |
# |---|---|
# | 1 | the form, and two pages with your protocol and the three runs that you fear most |
# | 2 | a service that survives the runs `kill`, `partition` and `power` |
# | 3 | a service that survives the search and the hidden runs of three seeds, and a saved failing run |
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
# In the skeleton, each server answers from its own memory. The next cell shows the run `kill`, just before the first
# false answer. For your own code, write `dslab.watch_project("my-project", "kill")`.

# %% name="build-skeleton" tags=["play"]
dslab.watch_project()

# %% [markdown] name="build-node" tags=["explain"]
# ### What a server can do
#
# `service.py` needs a class `Server` that inherits from `Node`. Its methods, called *handlers*, run one at a time and
# never wait.
#
# | subject | how it works |
# |---|---|
# | start | `on_start(self)` runs at the start and after each crash. `self.id` is the server's name, and `self.peers` names the other two. |
# | messages | Write a class with `@message` from `dslab`, and fields such as `seat: str`. Fields can hold numbers, text, lists, tuples, dicts, sets, enums and dataclasses. To change a received list or dict, first copy it with `copy.deepcopy`. |
# | sending | Call `self.send(to, m)`, or `self.broadcast(m)` for both peers. |
# | receiving | A message `SeatSold` calls `on_seat_sold(self, sender, m)`. |
# | timers | `self.set_timer("retry", after=100)` calls `on_retry_timeout(self)` once. `self.cancel_timer("retry")` stops it. A crash ends all timers. |
# | disk | With `durable = {"log": []}`, `self.log` survives a crash. Don't reset it in `on_start`. It is written after a handler changes it. Messages leave only when that write is done. |
# | pictures | `shows = ("log",)` chooses the attributes that a lab draws. |
# | forbidden | Handlers can't use files, sockets, threads, `time`, `random`, `hash` or `id`. Use `self.now` and `self.random`. A handler may read global and class-level values, but it must not change them. |
# | helper files | `import helper` finds `helper.py` beside `service.py`, and folders work as packages. You may have 30 Python files of 200 kB each. |
#
# A run may take 30 seconds of computing, and a measured run may have 50,000 events. A safety run ends early if it
# reaches 100,000 events, or 6,000 for each second of its planned length if that is more. The answers up to then are
# judged. If the last reads have not yet shown all data, *nothing lost* is undecided, and you get at most 20 points.
# Your report names the messages or timers that kept repeating. A steady timer that fits into the measured runs also
# fits here.
#
# On average, a safety run may take five seconds of computing, or 15 for a program in another language. These are times
# in your lecturer's sandbox, where a usual design needs less than a second. A service that is too slow can't be judged.
# A safety run in which a handler never returns breaks *no errors*.

# %% [markdown] name="build-path" tags=["explain"]
# ### Survive a kill in your first hour
#
# After each step, run `dslab.watch_project("my-project", "kill")` in a cell. It prints the guarantees that break, or
# else `All that you have stated holds.` The unchanged form states the three guarantees of every service, and answers
# while n1 is down.
#
# **1. Read why the skeleton breaks.** Compare the answers that the call prints, and play the run in its lab.
#
# <details><summary>Hint</summary>
#
# Each server has a state of its own. Two servers sell the same thing, or one never learns of an item.
#
# </details>
#
# **2. Let n2 do all the work.** Make the other servers redirect every client to n2. Your service should now
# survive the run `kill`.
#
# <details><summary>Hint</summary>
#
# Look at `self.id` before you run a command. A redirect is a reply with `False` and a `leader`.
#
# </details>
#
# **3. Let n1 do all the work instead.** The run breaks again, because it kills n1. The hidden runs kill every server,
# so another server must have the data and take over.
#
# **4. Let Raft choose the server.** Write `from dslab.protocols import raft`, and inherit from `raft.Server`. Delete
# `durable`, `on_start` and `on_client_request`. Then write `apply(self, entry)`, which each server calls for each
# committed entry. It must run the command on `self.store`, and answer the client. All published runs should now
# survive, also with `reads = "fresh reads"` in the form.
#
# <details><summary>Hint: what does the method do?</summary>
#
# An entry has a `client`, a `number` and a `command`. `SERVICE.run` carries out the command on the dict `self.store`.
# Only a server whose `self.role` is `"leader"` sends the result to the client.
#
# </details>
#
# <details><summary>Hint: what about retries?</summary>
#
# A request can stand in the log twice, and must run only once. Keep each client's last number and result as a pair in
# the dict `self.sessions`. Raft answers later retries from there.
#
# </details>
#
# You have now rebuilt the *reference design*, which sends every command through Raft's log. It is not yet a
# project: with fresh reads, it earns 29 of the 50 automatic points, and the rubric gives nothing for its protocol.
#
# Your own design starts here. Does every read need the log? Could one message carry several commands? Does your service
# need a leader at all?

# %% [markdown] name="build-search-task" tags=["explain"]
# ### Search for a failing run
#
# You have the same search as your lecturer. Run the next cell, or in a terminal, run
# `python -m dslab project my-project --search --seed 1`. A bar shows how many of the 500 runs are done. The skeleton
# fails within seconds, but a safe service needs all runs, which can take a minute or more.
#
# The search stops at the first run that breaks a safety guarantee or leaves a customer unanswered. It then *shortens*
# this run: it leaves out faults as long as the same guarantee still breaks. It prints the remaining faults, and a call
# that opens the run in a lab.
#
# It also saves the run in `my-project/failing-runs`. Keep that file, because explaining a failing run earns up to ten
# points. The file also holds the code that failed, up to 2 MB, so your marker can play the run after your repair.

# %% name="build-search" tags=["skip-writes-files"]
dslab.search_project("my-project", seed=1)

# %% [markdown] name="build-short-run-task" tags=["play"]
# ### Read a short failing run
#
# Here is a run that the search found in [one of our examples](data/projects/fair/service.py). In its service, `"draw"`
# returns a new number, and `"read"` must return at least the highest number drawn.
#
# After every fifth draw, a server tells the others its number. For a read, it adds a margin of 100 to the highest
# number that it knows. This design survives the hidden runs of seed 1.
#
# In the short run, n3 is cut off from the other servers from 64 to 3,500 ms. For most of that time, all six clients
# are on its side. Run the next cell. Why is the last read too low, although the network healed long before?
#
# <details><summary>Answer</summary>
#
# The partition lost the messages in which n3 told its numbers, and n3 never sends them again. With all clients on its
# side, n3 got more than 100 ahead of n1. The margin had only hidden this mistake during shorter faults.
#
# </details>

# %% name="build-short-run" tags=["play"]
example = "data/projects/fair"
dslab.watch_project(example, "nothing lost", report=f"{example}/failing-run.json")

# %% [markdown] name="build-more" tags=["explain"]
# ### Find the faulty line
#
# For a wrong answer, `watch_project` prints the answers that conflict, each with its client, its server and its times.
# It also names the code that sent them. The mistake may be elsewhere: in the example, n1 sent the wrong answer, but n3
# never repeated a lost message.
#
# If the answer is about one seat, product or item, you also get the requests for it, with their retries. Below them
# are the lines of your code that changed it.
#
# If an answer is missing, you learn how far the request got. You also get the last lines that your code printed, and
# after an exception, your calls with their values.
#
# The lab opens at the named code, on the tab *Code*. Click a value there to see which line wrote it. After an edit, run
# the cell again: it reads your files anew, and repeats the same faults.
#
# If the run now passes, search again, with several seeds. Your edit may only have changed the timing, so that the old
# faults miss their moment. Even 500 runs without a failure are no proof, so you still need an argument for your design.
#
# A program, or a service on ZooKeeper or Kafka, gets no hint about its code and no tab *Code*. Play its failing run in
# the report.
#
# The lab judges your guarantees again after every fault that you add. Add faults early, because the clients keep the
# timetable of the original run. Answers *during* a fault are required only if it resembles one in a measured run: a
# single crash, pause, mute or partition of at least 1.2 seconds. If a failure may not be your design's fault, for
# example after a lost disk, the lab shows *not evaluable* and explains why.
#
# ### See your points
#
# While you tune your design, run `python -m dslab project my-project --figures --seed 1`. It prints your figures, your
# slowest requests and your most frequent messages, but it does not judge safety.
#
# Run `python -m dslab project my-project --seed 1` in the folder that holds your project. It makes both kinds of runs,
# prints your points, and writes `my-project/report.html`. In the simulator, the same seed gives the same points.
# Without a seed, it measures the published runs. If Python runs in your browser, you have no terminal for this command.
#
# On Linux, it puts each server into a sandbox, as your lecturer's command does. That takes up to about ten times as
# long as `--search`. Run it before you hand in, because servers that share a global variable may fail only there.
#
# To watch a hidden run, call `dslab.watch_project("my-project", "hidden 3", seed=1)`.
#
# With `--processes`, each published fault runs five times with real processes, TCP and disks. No points depend on it,
# and it takes a few minutes. This option, `--search` and the calls in this notebook run code without a sandbox, so use
# them only for your own code.
#
# ### Build on something else
#
# **Your own Raft.** Add `--raft` and the path of your saved [build-raft.ipynb](workshops/build-raft.ipynb) to the
# command with `--new`. It writes your Raft into `my_raft.py`, and keeps the files that you already have. In
# `service.py`, write `from my_raft import Restarting`, and let `Server` inherit from it. Delete all that `Server` had
# before. Then write `execute(self, entry)`, which runs one command on `self.store` and returns its result.
#
# **Another language.** Add `--language go` to the command with `--new`; `python`, `javascript`, `java` and `rust` work
# too. Your server is then a program, and `program` in the form names its folder. The workshop
# [any-language](workshops/any-language.ipynb) shows how to write one. Its platform must be `"simulator"`.
# `python -m dslab project` judges a program only on Linux on x86-64; on Windows, use WSL. On macOS, `watch_project` runs
# it in real time, without points. Ask your lecturer which languages are accepted.
#
# A program goes through the same safety runs as a `Node`, and its failing runs are shortened in the same way.
#
# | subject | how it works for a program |
# |---|---|
# | start | `init` comes at each start. Answer it within two seconds. |
# | requests | A body is `{"type": "request", "msg_id": 7, "command": "buy s1"}`. A retry has the same `msg_id`. |
# | answers | Send `{"type": "request_ok", "in_reply_to": 7, "result": "c1"}`. To redirect, send `{"type": "error", "in_reply_to": 7, "leader": "n2"}`. |
# | disk | A crash leaves each file of the working folder as at its last `fsync`. Messages printed before an `fsync` don't wait for the disk. |
# | errors | *No errors* breaks if the program ends, prints a line that is no message, or sends a flood of messages. |
# | libraries | The build has no network, so hand them in. The program can't import `dslab`. |
#
# **ZooKeeper or Kafka.** Run `python -m dslab fetch zookeeper kafka`, and set `platform` in the form. Import these
# messages from `dslab.project.real.messages`. A reply carries the `tag` that you gave its request.
#
# | send to | request | reply |
# |---|---|---|
# | `"zk"` | `Call(tag, do, path, value, version)`; `do` is `"create"`, `"get"`, `"set"`, `"delete"`, `"children"` or `"sync"` | `Called(tag, error, value, version)` |
# | `"kafka"` | `Produce(tag, value, acks)`; `acks` is `"all"` or `"1"` | `Produced(tag, error, offset)` |
# | `"kafka"` | `Fetch(tag, offset)` | `Fetched(tag, offset, values)`, with up to 100 values |
#
# `error` is `""` after a success. After `"Unknown"`, the request may or may not have been carried out. A value may have
# 20 kB. ZooKeeper has no watches or ephemeral nodes here, and Kafka has one topic with one partition.
#
# On these platforms, five runs in real time replace the published and hidden runs. Each has a crash, a partition, a
# pause or bad links, and a power fault. Then the cluster's own leader is killed. You may be silent while it is
# replaced, but nothing may be lost. The report plays failing runs; `watch_project` and `--processes` don't work here.
#
# These platforms have no safety runs, because a run on a real cluster can be neither steered nor repeated. Your tests
# don't run there either.

# %% [markdown] name="defend-points" tags=["explain"]
# ## Defend
#
# ### The 50 automatic points
#
# Your points depend first on whether your service keeps what you state:
#
# 1. If every guarantee that you state holds, you get the points of the table below, and at least 21.
# 2. If your service is safe, but less available than you state, you get 20. That includes a write that is never
#    answered after the faults, and a last read that gets no answer in time in a measured run. You also get 20 if too
#    many events leave *nothing lost* undecided.
# 3. If one run breaks a safety guarantee, you get 19, however fast your service is. Each further failing run costs a
#    fifth of a point, so 96 failing runs leave nothing.
#
# Leaving out a disk write or a round of messages makes a service faster, and often unsafe. That must not pay, so an
# unsafe service gets fewer points than a slow, safe one. But one rare failure should not cost four weeks of work, so
# it still leaves 19 points. These rules never lower your points for the written half.
#
# Failing runs of both kinds count, and a run that breaks several guarantees counts once. On ZooKeeper and Kafka, each
# further failing run costs five points, because there are so few runs.
#
# A service that never answers would never answer wrongly. So there is one exception to all three rules: a service that
# *blocks* gets 0. It blocks in any of these cases:
#
# - Clients that are not cut off get an answer in fewer than half of their half-seconds.
# - Writes alone miss that threshold. Here a customer's half-second counts only if a write is answered in it, or if the
#   customer spends all of it waiting for one. Waiting out a fault is excused: if your writes reach the threshold when
#   the first run with faults is repeated without them, only writes that are never answered count against you.
# - A customer's request is never answered in `rush`, where nothing fails.
#
# Only the measured runs decide whether a service blocks, and only they give the figures for this table.
#
# | for | points | how you earn them |
# |---|---|---|
# | the three guarantees | 12 | no errors 2, true answers 5, nothing lost 5 |
# | reads | 6 | session 2, and fresh reads 4 more |
# | clients that are cut off | 3 | reads 1.5, and writes 1.5 more |
# | availability | 5 | share of half-seconds with an answer 3, time to recover 2 |
# | speed | 12 | operations a second in `rush` 4, p99 in `rush` 4, p99 with faults 4 |
# | cost of an operation, in the runs with faults | 12 | messages 5, bytes 4, disk writes 3; messages to and from clients are free |
#
# A guarantee counts if you state it and it holds in every run. No design can earn all of them.
#
# Your figures are compared with the reference design under the same faults. *p99* is the time within which 99% of
# requests are answered. For availability, equal figures earn all points. A share of half-seconds that is a fifth lower
# earns nothing, and twice the time to recover earns half. For speed and cost, equal figures earn a quarter, and twice
# as bad earns nothing. A figure earns all if it is 1.5 times as fast, or a third of the cost.
#
# Unless you state fresh reads, only half of your points for speed and cost count. A read that may be stale needs no
# other server, so it is much easier to make fast.

# %% [markdown] name="defend-tests" tags=["explain"]
# ### Write tests
#
# A test is a schedule of faults that you choose, such as one of the runs that you fear most. Tests are optional. They
# earn no points, because the search could write them for you.
#
# The command that gives your points also runs each test against your own service. If a stated guarantee breaks, the
# report warns you. The warning costs no points, so you have no reason to hide a test that fails. To open the test
# `one-crash` in a lab, call `dslab.watch_project("my-project", "one-crash")`.
#
# `tests.toml` holds up to 15 tests, and the skeleton shows their form. Each has a `seed` and a `schedule` of 1 to 16
# actions within 6,000 ms. An action looks like `{at = 1000, do = "crash", node = "n1"}`.
#
# | `do` | arguments |
# |---|---|
# | `crash`, `restart`, `pause`, `resume` | `node`, which must be a server here and below |
# | `timeout` | `node`, and optionally the `timer` that runs out now, such as `"election"` |
# | `skew` | `node`, and the clock's `offset` in ms or its `rate` |
# | `partition` | `groups`, such as `[["n1", "c1"], ["n2", "n3", "c2"]]` |
# | `cut`, `mend` | `source` and `target`, for one direction |
# | `link` | `source`, `target`, and any of `latency = [5, 60]`, `loss = 0.2`, `duplicate = 0.2`, `fifo = true` |
# | `heal` | none; it ends partitions and cuts |
#
# A client in no group reaches every server. After your last action, stopped servers run again and the network heals.
# Delays and clocks are as usual again, too.
#
# A test can go beyond the faults that your service must survive. For example, `timeout` forces a timer, which can
# break a correct lease.

# %% [markdown] name="defend-rubric" tags=["explain"]
# ### The written half
#
# Fill in `design.md` under its seven headings. Each level below also needs what is right in the levels before it.
#
# | row | missing | a start | good | complete |
# |---|---|---|---|---|
# | Needs and faults | **0** Only adjectives, such as "robust". | **1** The guarantees are named. | **3** Guarantees and faults are exact. | **4** The users' needs explain the choice, and limits are stated. |
# | The protocol, and why it is right | **0** None, or the reference design unchanged. | **3** Your messages and state are described. | **5** You state what is always true in it. | **8** You show why, also after crashes and retries. |
# | Designs that were rejected | **0** None. | **1** One is named, with a reason. | **3** Two are compared with yours. | **4** Measured figures support the choice. |
# | Three failures, step by step | **0** No run with a fault. | **3** Faults are described in general. | **5** Three runs are followed step by step. | **8** Each can be repeated, and you name the step that keeps it safe. |
# | A failing run, explained | **0** No run that breaks a version of your own design. | **3** The run can be repeated, and you name the guarantee that breaks. | **7** You follow it to the first wrong step, and say what each server knew. | **10** You show why the repair prevents all runs of this kind. |
# | Honest measurements | **0** None, or misleading ones. | **1** Figures come from one seed. | **3** Several seeds are compared with the reference design. | **4** You say what the figures can't show. |
# | Running the service | **0** Nothing specific. | **1** One of upgrading, observing and securing is covered. | **3** All three are covered. | **4** The steps fit your protocol and its limits. |
# | The defence | **0** You can't explain your run. | **3** You say what happens. | **5** Every member explains why. | **8** You also predict a changed run correctly. |
#
# Under *Three failures*, you follow runs that your service survives. Under *A failing run*, you follow one that broke
# an earlier version of it. Quote the lines in which that version differs, and name the run's file in
# `failing-runs`, so that your marker can play it. Markers see `design.md`, its pictures and your code, but no PDF.
#
# If your design never failed, remove one of its safety steps in a copy of your project, and search that copy. This
# earns the same points. Keep the copy outside your project's folder, and move only the run's file into your own
# `failing-runs`.
#
# Your report names the course's classes that your server inherits from. That changes no automatic points, but it helps
# your lecturer to see which part of the protocol is yours.
#
# Three [worked examples](data/projects/README.md) show how this is marked. They build the service `numbers`:
#
# - The [strong project](data/projects/strong/design.md) has its own protocol. Read [its
#   marks](data/projects/strong/marks.md).
# - The [fair project](data/projects/fair/design.md) relies on a guess, which the search breaks. Read [its
#   marks](data/projects/fair/marks.md).
# - The [weak project](data/projects/weak/design.md) states more than it keeps. Read [its
#   marks](data/projects/weak/marks.md).

# %% [markdown] name="defend-defence" tags=["explain"]
# ### The defence
#
# Your whole team meets the lecturer. Begin by playing a run of your service with a partition. The lecturer stops it and
# asks each of you what a server knows, and what it will do next. Then the lecturer changes a fault, and you predict the
# result before it runs.
#
# ### What to hand in
#
# Hand in one zip file with your code, `claims.toml`, `design.md`, your failing run and any tests. The button *Hand in*
# in the toolbar makes it from your project's folder, and you upload it. Without that button, run
# `!python -m zipfile -c my-project.zip my-project` in a cell.
# You see no points, so first try several new seeds. If a guarantee still breaks, repair your design or state less.
#
# You get a report that plays a failing run for each broken guarantee. If the search found that run, you can also open
# it in a lab. Give the guarantee and the report's file, as in
# `dslab.watch_project("my-project", "fresh reads", report="report.html")`. With your lecturer's seed, you can repeat
# all runs.
