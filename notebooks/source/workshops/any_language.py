# %% [markdown] name="any-language-title"
# # Servers in any language
#
# In the labs, a server is usually a Python class. In this workshop, it is an ordinary program in a language of your
# choice. You will start with an echo server, then generate unique ids, and finally broadcast values while the network
# is split.
#
# Python is all you need, but you can also use Go, JavaScript, Java or Rust if you have it installed. The programs
# require Linux or macOS, so on Windows, run the course in the Windows Subsystem for Linux (WSL). Work through
# [part 1.5](../01-introduction.ipynb#rely) before you start. Read this guide first if you want to write
# [the whole quorum store](whole-quorum.ipynb) as a program.
#
# A lab can't see a program's source lines, even in Python, so it has no *Code* tab, and a failed check does not suggest
# a function to look at. Instead, you get the failing run with all its messages. The *Standard error* tab shows what you
# log, along with the server and the time.

# %% name="any-language-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("any-language")

# %% [markdown] name="programs-why" tags=["why"]
# <a id="unique-ids"></a><a id="A-program-as-a-server"></a>
# ## Unique ids: a program as a server
#
# In 2010, Twitter was spreading its data over many database servers, but its new database, Cassandra, had no built-in
# way to give each tweet a unique number. Twitter needed tens of thousands of these ids per second, even when some
# servers failed, so it built Snowflake, whose servers generate ids without consulting each other.

# %% name="programs-setup"
import dslab.lessons.any_language as dslab_lesson
from dslab import Lab, Prediction
from dslab.lessons.any_language import questions, starter
from dslab.programs import cluster

# %% [markdown] name="programs-echo-task" tags=["explain"]
# ### One message per line
#
# A program reads messages from standard input and writes messages to standard output. Each message is one line of JSON,
# with a sender (`src`), a receiver (`dest`) and a `body`:
#
# ```json
# {"src": "c1", "dest": "n0", "body": {"type": "echo", "msg_id": 1, "echo": "hello"}}
# ```
#
# A reply goes to the sender of the request. It appends `_ok` to the type and repeats the `msg_id` as `in_reply_to`. The
# first request is always `init`, which carries the server's name in `node_id` and the names of all servers in
# `node_ids`. It too needs a reply. Flush the output after each line, or the message may sit in a buffer. Write your own
# log output to standard error, using `fmt.Fprintln(os.Stderr, ...)` in Go or `console.error` in JavaScript. A server
# must never exit on its own.
#
# The line `%%program echo.py` builds the rest of its cell and names the result `echo`. Error messages refer to lines of
# the cell, which JupyterLab numbers if you choose View > Show Line Numbers.

# %% name="programs-echo" tags=["explain"]
# %%program echo.py
import json, sys

for line in sys.stdin:
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "echo":
        reply["echo"] = body["echo"]
    print(body["type"], "from", message["src"], file=sys.stderr)
    print(json.dumps({"src": me, "dest": message["src"], "body": reply}), flush=True)

# %% [markdown] name="programs-play-task" tags=["play"]
# ### Break it
#
# The lab starts two copies of this program, n0 and n1. In *virtual time*, it controls their clocks and random numbers,
# so a run can be repeated. This requires Linux on x86-64 and permission to trace programs. Otherwise the lab's title
# says "a real-time recording". In that case you can only watch, so skip the steps that add a fault.
#
# In virtual time, sleeping advances the clock but computation does not. The servers' clocks differ by a few
# milliseconds at most.
#
# 1. Press play and watch the *Standard error* tab until the run ends.
# 2. Press *Start over*, click n0, and choose *Crash*. Which client still gets replies?
# 3. Remove `, file=sys.stderr` from the program and run both cells again. What does the lab say?

# %% name="programs-play" tags=["play"] done=["end", "did('crash', 'n0') then wait 600", ""] fold=true targets=["*Play*", "*Start over*; n0", ""]
Lab(cluster(echo, "echo", nodes=2, rate=10, seconds=1), until=1_200, title="Echo", tab="Standard error")

# %% [markdown] name="programs-play-answer" tags=["play"]
# <details><summary>Answers</summary>
#
# Each client talks only to its own server, so c2 still gets replies from n1. Without `file=sys.stderr`, the log line
# goes to standard output, and since it is not a message, the run stops.
#
# </details>

# %% [markdown] name="programs-predict-task" tags=["predict"]
# ### Ids from a counter
#
# A `generate` request asks for an `id` that appears in no other reply. The next program combines its name with a
# counter. Run both cells, make your prediction, then press play.

# %% name="programs-counting" tags=["explain"]
# %%program counting.py
import json, sys

count = 0
for line in sys.stdin:
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "generate":
        count += 1
        reply["id"] = f"{me}-{count}"
        print("gives out", reply["id"], file=sys.stderr)
    print(json.dumps({"src": me, "dest": message["src"], "body": reply}), flush=True)

# %% name="programs-predict" tags=["predict"] fold=true
Lab(cluster(counting, "unique-ids", nodes=2, rate=0), schedule=questions.RESTART, until=3_400,
    predict=Prediction(**questions.AFTER_RESTART), title="A restart")

# %% [markdown] name="unique-ids-statement" tags=["exercise"]
# ### Exercise: ids that never repeat (15 minutes)
#
# Write a server that answers `generate` with an `id`, which may be any JSON value. No two replies may contain the same
# id.
#
# - Reply within a second, even when the servers can't reach each other.
# - Several requests may arrive in the same millisecond, at one server or at several.
# - A server may crash and restart a few milliseconds later. The only data that survives is what it has forced to disk
#   in its working folder, for example with `fsync`.
# - You may read the clock, which, unlike a real one, never goes backwards. In the check, all servers read the same
#   time.
# - You may rely on random numbers, provided that a duplicate is very unlikely even among a billion ids.
#
# To use another language, run `starter("go", "ids")` in a new cell, or pass `"javascript"`, `"java"` or `"rust"`
# instead. This prints an echo server. Replace the whole answer cell with that code, including the code's first line,
# and add a branch for `generate`. The first Go build can take half a minute.

# %% name="unique-ids-exercise" tags=["exercise"] points=4 learned="Servers can generate unique ids without consulting each other. If they may restart, a name and a counter in memory are not enough."
# %%program ids.py
import json, random, sys

for line in sys.stdin:
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "generate":
        ### BEGIN SOLUTION
        reply["id"] = f"{random.getrandbits(128):032x}"  # a repeat is possible, but far too unlikely to matter
        ### END SOLUTION
    print(json.dumps({"src": me, "dest": message["src"], "body": reply}), flush=True)

# %% [markdown] name="unique-ids-hints" tags=["hints"]
# 1. Two requests can reach two different servers, two processes of the same server, or the same process. For each case,
#    find something that distinguishes the two requests.
# 2. An id may have several parts. A new process starts later than the old one and draws different random numbers. If
#    you draw each id from $N$ equally likely values, expect a duplicate after roughly $\sqrt{N}$ ids.

# %% name="unique-ids-mutant-counter" tags=["mutant"] property="different at the other"
# %%program ids.py
import json, sys

count = 0
for line in sys.stdin:
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "generate":
        count += 1
        reply["id"] = count
    print(json.dumps({"src": me, "dest": message["src"], "body": reply}), flush=True)

# %% name="unique-ids-mutant-name-and-counter" tags=["mutant"] property="What does a new process know"
# %%program ids.py
import json, sys

count = 0
for line in sys.stdin:
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "generate":
        count += 1
        reply["id"] = [me, count]
    print(json.dumps({"src": me, "dest": message["src"], "body": reply}), flush=True)

# %% name="unique-ids-mutant-seconds" tags=["mutant"] property="different at the other"
# %%program ids.py
import json, sys, time

for line in sys.stdin:
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "generate":
        reply["id"] = int(time.time())
    print(json.dumps({"src": me, "dest": message["src"], "body": reply}), flush=True)

# %% name="unique-ids-mutant-name-and-milliseconds" tags=["mutant"] property="same millisecond"
# %%program ids.py
import json, sys, time

for line in sys.stdin:
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "generate":
        reply["id"] = [me, time.time_ns() // 10**6]
    print(json.dumps({"src": me, "dest": message["src"], "body": reply}), flush=True)

# %% name="unique-ids-mutant-second-of-start" tags=["mutant"] property="What does a new process know"
# %%program ids.py
import json, sys, time

started, count = int(time.time()), 0
for line in sys.stdin:
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "generate":
        count += 1
        reply["id"] = [me, started, count]
    print(json.dumps({"src": me, "dest": message["src"], "body": reply}), flush=True)

# %% name="unique-ids-mutant-small-dice" tags=["mutant"] property="How many different ids"
# %%program ids.py
import json, random, sys

for line in sys.stdin:
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "generate":
        reply["id"] = random.randrange(1000)
    print(json.dumps({"src": me, "dest": message["src"], "body": reply}), flush=True)

# %% name="unique-ids-mutant-million" tags=["mutant"] property="among a billion"
# %%program ids.py
import json, random, sys

for line in sys.stdin:
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "generate":
        reply["id"] = random.randint(0, 10**6)
    print(json.dumps({"src": me, "dest": message["src"], "body": reply}), flush=True)

# %% name="unique-ids-check" tags=["check"] points=3 title="No id repeats, even after a restart"
dslab_lesson.judge_program("unique-ids", ids, dslab_lesson.trials.IDS, minutes=15)

# %% name="unique-ids-hidden" tags=["hidden"] points=1 title="No id repeats under other faults"
dslab_lesson.judge_program("unique-ids", ids, [dslab_lesson.trials.random_ids(71)])

# %% [markdown] name="programs-own-task" tags=["experiment"]
# ### Your servers at work
#
# The next lab needs your answer to the exercise. It opens after about a second, when your servers have already
# given out some ids. A red banner appears if an id repeats.
#
# Click n1 and choose *Crash and restart*. Is the next id that it gives to c2 a new one?

# %% name="programs-own" tags=["experiment", "skip-needs-answer"] done=["did('restart', 'n1') then answered(where client == 'c2')"] fold=true targets=["n1"]
Lab(cluster(ids, "unique-ids", rate=10, seconds=3), until=3_500, start=1_300, title="Your ids")

# %% [markdown] name="programs-summary" tags=["reflect"]
# ### In short
#
# A server can be any program that reads and writes one JSON message per line. Servers can generate unique ids without
# consulting each other, but a counter in memory starts again after a crash. An id must therefore distinguish not only
# the servers, but also the successive processes of one server.

# %% [markdown] name="programs-reading" tags=["reading"]
# ### Reading
#
# - Twitter, "Announcing Snowflake" (2010). Snowflake's ids must also fit into 64 bits and be roughly ordered by time.
# - The Maelstrom documentation, `doc/protocol.md`. Our programs speak this testing tool's protocol.

# %% [markdown] name="gossip-why" tags=["why"]
# <a id="broadcast-anyway"></a>
# ## Broadcast while the network is split
#
# During maintenance in December 2012, traffic between the switches in GitHub's data centre was blocked for about 90
# seconds. Servers on different switches were still running but could not reach each other. Such a split is called a
# *network partition*, and a server has no way of knowing how long it will last.

# %% name="gossip-setup"
import dslab.lessons.any_language as dslab_lesson
from dslab import Lab, Prediction
from dslab.lessons.any_language import questions, starter
from dslab.programs import cluster

# %% [markdown] name="gossip-once-task" tags=["explain"]
# ### Tell everybody once
#
# A client gives a value to one server, and all servers should learn it. Our values are integers. After `init`, there
# are three types of request, each of which needs a reply:
#
# | type | the request contains | the reply contains |
# |---|---|---|
# | `broadcast` | a value in `message` | nothing else |
# | `read` | nothing else | a list of all the values this server knows, in `messages` |
# | `topology` | suggested neighbours, which you may ignore | nothing else |
#
# The bodies of messages between servers are up to you. In the next program, a server tells each of the others once.

# %% name="gossip-once" tags=["explain"]
# %%program once.py
import json, sys

def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)

known = set()
for message in map(json.loads, sys.stdin):
    me, body, more = message["dest"], message["body"], {}
    if body["type"] == "init":
        peers = [name for name in body["node_ids"] if name != me]
    if body["type"] in ("broadcast", "tell"):
        known.add(body["message"])
        print("knows", sorted(known), file=sys.stderr)
    if body["type"] == "broadcast":
        for peer in peers:
            send(peer, type="tell", message=body["message"])
    if body["type"] == "read":
        more = {"messages": sorted(known)}
    if "msg_id" in body:
        send(message["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **more)

# %% [markdown] name="gossip-predict-task" tags=["predict"]
# c1 broadcasts 1, 2 and 3 through n0. Make your prediction, then press play.

# %% name="gossip-predict" tags=["predict"] fold=true
Lab(cluster(once, "broadcast", rate=0), schedule=questions.SHORT_SPLIT, until=2_800,
    predict=Prediction(**questions.AFTER_HEALING), title="A short partition")

# %% [markdown] name="gossip-break-task" tags=["play"]
# ### Break it
#
# Nothing fails in the next run. The clients are busy for one second, and ten seconds later each performs a final read.
# The lab opens just as n1 tells the other servers about the first value, 0.
#
# 1. Press play and check that the final reads are complete.
# 2. Press *Start over*, click the message from n1 to n2, and choose *Drop*. What do the final reads show now?

# %% name="gossip-break" tags=["play"] done=["reached('last_reads')", "did('drop' where type == 'Tell') then answered('last read') then wait 50"] fold=true targets=["*Play*", "*Start over*; n1>n2"]
Lab(cluster(once, "broadcast", rate=8, seconds=1), until=11_200, start=167, title="No faults yet")

# %% [markdown] name="gossip-break-answer" tags=["play"]
# <details><summary>Is one lost message enough?</summary>
#
# Yes. Its receiver never learns that value, and the sender does not notice the loss because it is not expecting a
# reply.
#
# </details>

# %% [markdown] name="broadcast-anyway-statement" tags=["exercise"]
# ### Exercise: broadcast despite partitions (25 minutes)
#
# Write a server that handles `broadcast` and `read`. During a partition, messages between some servers are lost, in one
# or both directions. A partition may last for minutes, but it eventually heals. All other messages arrive, although
# they may be slow, and no server crashes.
#
# - Reply to each request within a second, even during a partition.
# - A read returns only values that were broadcast, and none of them twice.
# - After ten seconds without a request or a partition, a read at any server must return every value.
# - From then on, the servers must send each other no further messages unless a new value is broadcast.
#
# The check stops a run after 5,000 events, so resend a message only about twice a second. Without virtual time, the
# check takes about a minute, and although it can still find mistakes, it does not mark the exercise as passed. To use
# another language, replace the whole answer cell with the output of `starter("go", "gossip")`. Then add branches for
# `broadcast`, `read` and your own messages.

# %% name="broadcast-anyway-exercise" tags=["exercise"] points=6 learned="If no server crashes and messages eventually get through, a broadcast can reach every server and then stop sending."
# %%program gossip.py
import json, sys, threading, time

me, others, values = None, [], set()
lock = threading.Lock()  # handle and tick never run at the same time
### BEGIN SOLUTION
unconfirmed = set()  # pairs of a server and a value
### STUB # Add your own variables here.
### END SOLUTION

def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)

def handle(src, body):
    global me, others
    kind = body["type"]
    if kind == "init":
        me = body["node_id"]
        others = [name for name in body["node_ids"] if name != me]
    if kind in ("init", "topology"):
        send(src, type=kind + "_ok", in_reply_to=body["msg_id"])
    elif kind == "read":
        send(src, type="read_ok", in_reply_to=body["msg_id"], messages=sorted(values))
    elif kind == "broadcast":
        ### BEGIN SOLUTION
        values.update([body["message"]])
        unconfirmed.update((other, body["message"]) for other in others)
        send(src, in_reply_to=body["msg_id"], type="broadcast_ok")
        ### END SOLUTION
    else:  # a message from another server
        ### BEGIN SOLUTION
        if kind == "offer":
            values.update(body["offered"])
            send(src, type="confirm", offered=body["offered"])
        else:
            unconfirmed.difference_update((src, value) for value in body["offered"])
        ### END SOLUTION

def tick():  # runs twice a second
    ### BEGIN SOLUTION
    for other in others:
        if offered := sorted(value for name, value in unconfirmed if name == other):
            send(other, type="offer", offered=offered)
    ### STUB pass
    ### END SOLUTION

def clock():
    while True:
        time.sleep(0.5)
        with lock:
            tick()

threading.Thread(target=clock, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    with lock:
        handle(message["src"], message["body"])

# %% [markdown] name="broadcast-anyway-hints" tags=["hints"]
# 1. A sender can't tell whether its message was lost. What would it have to receive before it may stop? What happens if
#    that message is lost too?
# 2. For each of the other servers, keep track of the values it has not yet confirmed, and send them in `tick`. A
#    receiver confirms every time, even for a value it already knew. The confirmation itself needs no reply.

# %% name="broadcast-anyway-mutant-once" tags=["mutant"] property="Who sends it again"
# %%program gossip.py
import json, sys, threading, time

me, others, values = None, [], set()
lock = threading.Lock()  # handle and tick never run at the same time


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)

def handle(src, body):
    global me, others
    kind = body["type"]
    if kind == "init":
        me = body["node_id"]
        others = [name for name in body["node_ids"] if name != me]
    if kind in ("init", "topology"):
        send(src, type=kind + "_ok", in_reply_to=body["msg_id"])
    elif kind == "read":
        send(src, type="read_ok", in_reply_to=body["msg_id"], messages=sorted(values))
    elif kind == "broadcast":
        values.add(body["message"])
        send(src, type="broadcast_ok", in_reply_to=body["msg_id"])
        for name in others:
            send(name, type="value", value=body["message"])
    elif kind == "value":
        values.add(body["value"])

def tick():  # runs twice a second
    pass

def clock():
    while True:
        time.sleep(0.5)
        with lock:
            tick()

threading.Thread(target=clock, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    with lock:
        handle(message["src"], message["body"])

# %% name="broadcast-anyway-mutant-ten-tries" tags=["mutant"] property="for the last time"
# %%program gossip.py
import json, sys, threading, time

me, others, values = None, [], set()
lock = threading.Lock()  # handle and tick never run at the same time
tries = {}

def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)

def handle(src, body):
    global me, others
    kind = body["type"]
    if kind == "init":
        me = body["node_id"]
        others = [name for name in body["node_ids"] if name != me]
    if kind in ("init", "topology"):
        send(src, type=kind + "_ok", in_reply_to=body["msg_id"])
    elif kind == "read":
        send(src, type="read_ok", in_reply_to=body["msg_id"], messages=sorted(values))
    elif kind == "broadcast":
        values.add(body["message"])
        send(src, type="broadcast_ok", in_reply_to=body["msg_id"])
        tries.update({(name, body["message"]): 10 for name in others})
    elif kind == "value":
        values.add(body["value"])
        send(src, type="thanks", value=body["value"])
    elif kind == "thanks":
        tries.pop((src, body["value"]), None)

def tick():  # runs twice a second
    for (name, value), left in tries.items():
        if left:
            tries[name, value] -= 1
            send(name, type="value", value=value)

def clock():
    while True:
        time.sleep(0.5)
        with lock:
            tick()

threading.Thread(target=clock, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    with lock:
        handle(message["src"], message["body"])

# %% name="broadcast-anyway-mutant-for-ever" tags=["mutant"] property="still sends"
# %%program gossip.py
import json, sys, threading, time

me, others, values = None, [], set()
lock = threading.Lock()  # handle and tick never run at the same time


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)

def handle(src, body):
    global me, others
    kind = body["type"]
    if kind == "init":
        me = body["node_id"]
        others = [name for name in body["node_ids"] if name != me]
    if kind in ("init", "topology"):
        send(src, type=kind + "_ok", in_reply_to=body["msg_id"])
    elif kind == "read":
        send(src, type="read_ok", in_reply_to=body["msg_id"], messages=sorted(values))
    elif kind == "broadcast":
        values.add(body["message"])
        send(src, type="broadcast_ok", in_reply_to=body["msg_id"])
    elif kind == "all":
        values.update(body["values"])

def tick():  # runs twice a second
    for name in others:
        send(name, type="all", values=sorted(values))

def clock():
    while True:
        time.sleep(0.5)
        with lock:
            tick()

threading.Thread(target=clock, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    with lock:
        handle(message["src"], message["body"])

# %% name="broadcast-anyway-mutant-neighbours" tags=["mutant"] property="Which messages carry this value"
# %%program gossip.py
import json, sys, threading, time

me, others, values = None, [], set()
lock = threading.Lock()  # handle and tick never run at the same time
near = []

def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)

def handle(src, body):
    global me, others
    kind = body["type"]
    if kind == "init":
        me = body["node_id"]
        others = [name for name in body["node_ids"] if name != me]
    if kind in ("init", "topology"):
        send(src, type=kind + "_ok", in_reply_to=body["msg_id"])
    elif kind == "read":
        send(src, type="read_ok", in_reply_to=body["msg_id"], messages=sorted(values))
    if kind == "topology":
        near.extend(body["topology"][me])
    elif kind == "broadcast":
        values.add(body["message"])
        send(src, type="broadcast_ok", in_reply_to=body["msg_id"])
        for name in near:
            send(name, type="value", value=body["message"])
    elif kind == "value":
        values.add(body["value"])

def tick():  # runs twice a second
    pass

def clock():
    while True:
        time.sleep(0.5)
        with lock:
            tick()

threading.Thread(target=clock, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    with lock:
        handle(message["src"], message["body"])

# %% name="broadcast-anyway-mutant-newest-only" tags=["mutant"] property="Who sends it again"
# %%program gossip.py
import json, sys, threading, time

me, others, values = None, [], set()
lock = threading.Lock()  # handle and tick never run at the same time
newest = {}

def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)

def handle(src, body):
    global me, others
    kind = body["type"]
    if kind == "init":
        me = body["node_id"]
        others = [name for name in body["node_ids"] if name != me]
    if kind in ("init", "topology"):
        send(src, type=kind + "_ok", in_reply_to=body["msg_id"])
    elif kind == "read":
        send(src, type="read_ok", in_reply_to=body["msg_id"], messages=sorted(values))
    elif kind == "broadcast":
        values.add(body["message"])
        send(src, type="broadcast_ok", in_reply_to=body["msg_id"])
        newest.update(dict.fromkeys(others, body["message"]))
    elif kind == "value":
        values.add(body["value"])
        send(src, type="thanks", value=body["value"])
    elif kind == "thanks":
        newest.pop(src, None)

def tick():  # runs twice a second
    for name, value in newest.items():
        send(name, type="value", value=value)

def clock():
    while True:
        time.sleep(0.5)
        with lock:
            tick()

threading.Thread(target=clock, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    with lock:
        handle(message["src"], message["body"])

# %% name="broadcast-anyway-mutant-no-reply" tags=["mutant"] property="gets no result"
# %%program gossip.py
import json, sys, threading, time

me, others, values = None, [], set()
lock = threading.Lock()  # handle and tick never run at the same time


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)

def handle(src, body):
    global me, others
    kind = body["type"]
    if kind == "init":
        me = body["node_id"]
        others = [name for name in body["node_ids"] if name != me]
    if kind in ("init", "topology"):
        send(src, type=kind + "_ok", in_reply_to=body["msg_id"])
    elif kind == "read":
        send(src, type="read_ok", in_reply_to=body["msg_id"], messages=sorted(values))
    elif kind == "broadcast":
        values.add(body["message"])

def tick():  # runs twice a second
    pass

def clock():
    while True:
        time.sleep(0.5)
        with lock:
            tick()

threading.Thread(target=clock, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    with lock:
        handle(message["src"], message["body"])

# %% name="broadcast-anyway-mutant-clears-all" tags=["mutant"] property="when it sent its confirmation"
# %%program gossip.py
import json, sys, threading, time

me, others, values = None, [], set()
lock = threading.Lock()
unconfirmed = set()

def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)

def handle(src, body):
    global me, others
    kind = body["type"]
    if kind == "init":
        me = body["node_id"]
        others = [name for name in body["node_ids"] if name != me]
    if kind in ("init", "topology"):
        send(src, type=kind + "_ok", in_reply_to=body["msg_id"])
    elif kind == "read":
        send(src, type="read_ok", in_reply_to=body["msg_id"], messages=sorted(values))
    elif kind == "broadcast":
        values.update([body["message"]])
        unconfirmed.update((other, body["message"]) for other in others)
        send(src, in_reply_to=body["msg_id"], type="broadcast_ok")
    else:
        if kind == "offer":
            values.update(body["offered"])
            send(src, type="confirm", offered=body["offered"])
        else:
            unconfirmed.difference_update([p for p in unconfirmed if p[0] == src])

def tick():
    for other in others:
        if offered := sorted(value for name, value in unconfirmed if name == other):
            send(other, type="offer", offered=offered)

def clock():
    while True:
        time.sleep(0.5)
        with lock:
            tick()

threading.Thread(target=clock, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    with lock:
        handle(message["src"], message["body"])

# %% name="broadcast-anyway-check" tags=["check"] points=4 title="Every value reaches every server, and the servers fall silent"
dslab_lesson.judge_program("broadcast-anyway", gossip, dslab_lesson.trials.BROADCAST, minutes=25)

# %% name="broadcast-anyway-hidden" tags=["hidden"] points=2 title="The same holds under other partitions"
dslab_lesson.judge_program("broadcast-anyway", gossip, [
    dslab_lesson.trials.random_broadcast(83), dslab_lesson.trials.long_partition(150, 0, nodes=2)])

# %% [markdown] name="gossip-own-task" tags=["experiment"]
# ### Your servers at work
#
# Run the cell when you have completed the exercise. The lab opens after one second, when the clients have broadcast
# their first values. The following steps require virtual time.
#
# 1. Click n2 and choose *Cut off*. The clients keep broadcasting. Which of their values cannot reach n2?
# 2. Press *Heal* and wait for the final reads. Are they complete?
# 3. Press *Start over*, click n0, and choose *Crash and restart*. What does c1's final read at n0 show?
#
# <details><summary>Does the restarted server get its values back?</summary>
#
# Probably not. The server confirmed these values before it crashed, so nobody resends them. It could ask the others
# after restarting, but a value that no other server had received would still be lost. To prevent that, it must save
# each value with `fsync` before replying.
#
# </details>

# %% name="gossip-own" tags=["experiment", "skip-needs-answer"] done=["did('partition') and side('n2') == ['n2'] then wait 2000", "did('partition') then did('heal') then answered('last read') then wait 50", "did('restart', 'n0') then answered('last read' where client == 'c1')"] fold=true targets=["n2", "*Heal*", "*Start over*; n0"]
Lab(cluster(gossip, "broadcast", rate=5, seconds=3), until=13_200, start=1_000, title="Your broadcast")

# %% [markdown] name="gossip-summary" tags=["reflect"]
# ### In short
#
# A value that is sent only once never reaches a server that misses the message, and its sender does not notice. To get
# through a partition of unknown length, a server must keep trying until it knows that the value has arrived. If servers
# can also crash, they must save each value before they confirm it.

# %% [markdown] name="gossip-reading" tags=["reading"]
# ### Reading
#
# - Bailis and Kingsbury, "The Network is Reliable" (2014), collects reports of real partitions.
# - The Maelstrom documentation, `doc/03-broadcast`, also considers how many messages a broadcast needs.
# - After section 3, you can write a whole store as a program in [another workshop](whole-quorum.ipynb).
