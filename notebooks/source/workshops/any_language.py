# %% [markdown] name="any-language-title"
# # Servers in any language
#
# In the labs, a server is usually a Python class. In this workshop it is an ordinary program in a language of your
# choice. You will start with an echo, give out unique ids, and then broadcast values while the network is split.
#
# Python is enough. You can also use Go, JavaScript, Java or Rust, if you have installed it. The programs need Linux or
# macOS, so on Windows run the course in the Windows Subsystem for Linux (WSL). Work through
# [part 1.5](../01-introduction.ipynb#rely) before you start. Read this guide first if you want to write
# [the whole quorum store](whole-quorum.ipynb) as a program.
#
# A lab can't see a program's lines, even in Python. So it has no tab *Code*, and a failed check suggests no function
# to look at. Instead, you get the failing run with every message. The tab *Standard error* shows what you log, with the
# server and the time.

# %% name="any-language-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("any-language")

# %% [markdown] name="programs-why" tags=["why"]
# <a id="unique-ids"></a><a id="A-program-as-a-server"></a>
# ## Unique ids: a program as a server
#
# In 2010, Twitter was spreading its data over many database servers. Its new database, Cassandra, had no built-in way
# to give each tweet a unique number. Twitter needed tens of thousands of such ids a second, also when some servers
# failed. So it built Snowflake, whose servers make an id without asking each other.

# %% name="programs-setup"
import dslab.lessons.any_language as dslab_lesson
from dslab import Lab, Prediction
from dslab.lessons.any_language import questions, starter
from dslab.programs import cluster

# %% [markdown] name="programs-echo-task" tags=["explain"]
# ### One line is one message
#
# A program reads messages from its standard input, and writes messages to its standard output. Each is one line of
# JSON, with a sender `src`, a receiver `dest` and a `body`:
#
# ```json
# {"src": "c1", "dest": "n0", "body": {"type": "echo", "msg_id": 1, "echo": "hello"}}
# ```
#
# A reply goes to the request's sender. It adds `_ok` to the type, and repeats the `msg_id` as `in_reply_to`. The first
# request is always `init`, with the server's name in `node_id` and all servers' names in `node_ids`. It needs a reply
# too. Flush the output after each line, or the message may stay in a buffer. Notes for yourself go to the standard
# error. In Go, use `fmt.Fprintln(os.Stderr, ...)`, and in JavaScript `console.error`.
# A server must never end by itself.
#
# The line `%%program echo.py` builds the rest of its cell, and calls the result `echo`. An error names a line of
# the cell, and JupyterLab shows the numbers under View > Show Line Numbers.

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
# The lab starts this program twice, as n0 and n1. In *virtual time*, it controls the programs' clocks and random
# numbers, so a run can be repeated. This needs Linux on x86-64, and the permission to trace programs. Otherwise the
# lab's title says "a recording in real time". Then you can only watch, so skip the steps that add a fault.
#
# In virtual time, a sleep moves the clock on, but computing does not. The servers' clocks differ by a few milliseconds
# at most.
#
# 1. Press play, and watch the tab *Standard error*.
# 2. Go back to the start. Click n0 and choose *Crash*. Which client still gets replies?
# 3. Remove `, file=sys.stderr` from the program, and run both cells again. What does the lab say?

# %% name="programs-play" tags=["play"] fold=true
Lab(cluster(echo, "echo", nodes=2, rate=10, seconds=1), until=1_200, title="Echo", tab="Standard error")

# %% [markdown] name="programs-play-answer" tags=["play"]
# <details><summary>Answers</summary>
#
# Each client asks only its own server, so c2 still gets replies from n1. Without `file=sys.stderr`, the note goes to
# the standard output. It is not a message, so the run stops.
#
# </details>

# %% [markdown] name="programs-predict-task" tags=["predict"]
# ### Ids from a counter
#
# A request of the type `generate` asks for an `id` that no other reply has. The next program joins its name and a
# counter. Run both cells, answer the question, and then press play.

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
# Write a server that answers `generate` with an `id`, which may be any JSON value. No two replies may have the same id.
#
# - Reply within a second, also when the servers can't reach each other.
# - Several requests may arrive in the same millisecond, at one server or at several.
# - A server may crash, and restart a few milliseconds later. It keeps only the data in its working folder that it
#   has forced to the disk, for example with `fsync`.
# - You may read the clock. Unlike a real clock, it never goes back here. In the check, all servers read the same time.
# - You may rely on random numbers, if a repeat stays very unlikely even among a billion ids.
#
# For another language, run `starter("go", "ids")` in a new cell, or name `"javascript"`, `"java"` or `"rust"`. It
# prints an echo server. Replace the whole answer cell with that text, and add a branch for `generate`. Keep its
# first line. The first build in Go can take half a minute.

# %% name="unique-ids-exercise" tags=["exercise"] points=4 learned="Servers can make unique ids without asking each other. If they may restart, a name and a counter in memory are not enough."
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
# 1. Two requests can reach two servers, two processes of one server, or the same process. For each of these cases, find
#    something that differs between the two requests.
# 2. An id may have several parts. A new process starts later than the old one, and it draws other random numbers. If
#    you draw each id from $N$ equally likely ones, expect a repeat after roughly $\sqrt{N}$ ids.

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

# %% name="unique-ids-check" tags=["check"] points=3 title="No id repeats, also after a restart"
dslab_lesson.judge_program("unique-ids", ids, dslab_lesson.trials.IDS, minutes=15)

# %% name="unique-ids-hidden" tags=["hidden"] points=1 title="No id repeats under other faults"
dslab_lesson.judge_program("unique-ids", ids, [dslab_lesson.trials.random_ids(71)])

# %% [markdown] name="programs-own-task" tags=["experiment"]
# ### Your servers at work
#
# Run the cell when you have answered the exercise. Crash and restart your servers. Does the property *Unique ids* hold?
# A red banner tells you if it breaks.

# %% name="programs-own" tags=["experiment", "skip-needs-answer"] fold=true
Lab(cluster(ids, "unique-ids", rate=10, seconds=3), until=3_500, title="Your ids")

# %% [markdown] name="programs-reading" tags=["reading"]
# ### Reading
#
# - Twitter, "Announcing Snowflake" (2010). Its ids must also fit into 64 bits, and be roughly in the order of time.
# - The documents of Maelstrom, `doc/protocol.md`. Our programs speak the protocol of that test tool.

# %% [markdown] name="gossip-why" tags=["why"]
# <a id="broadcast-anyway"></a>
# ## Broadcast while the network is split
#
# In December 2012, during maintenance, traffic between the switches in GitHub's data centre was blocked for about 90
# seconds. Servers on different switches were running, but they could not reach each other. Such a split is called a
# *network partition*. A server can't know how long it will last.

# %% name="gossip-setup"
import dslab.lessons.any_language as dslab_lesson
from dslab import Lab, Prediction
from dslab.lessons.any_language import questions, starter
from dslab.programs import cluster

# %% [markdown] name="gossip-once-task" tags=["explain"]
# ### Tell everybody once
#
# A client gives a value to one server, and all servers should learn it. Our values are whole numbers. After `init`,
# there are three requests, and each needs a reply:
#
# | type | the request has | the reply has |
# |---|---|---|
# | `broadcast` | a value in `message` | nothing more |
# | `read` | nothing more | a list of all values that this server knows, in `messages` |
# | `topology` | proposed neighbours, which you may ignore | nothing more |
#
# You choose the bodies that servers send to each other. In the next program, a server tells each other server once.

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
# c1 broadcasts 1, 2 and 3 through n0. Answer the question, and then press play.

# %% name="gossip-predict" tags=["predict"] fold=true
Lab(cluster(once, "broadcast", rate=0), schedule=questions.SHORT_SPLIT, until=2_800,
    predict=Prediction(**questions.AFTER_HEALING), title="A short partition")

# %% [markdown] name="gossip-break-task" tags=["play"]
# ### Break it
#
# In the next run nothing fails. The clients are busy for one second, and ten seconds later each reads a last time.
#
# 1. Press play, and check that the last reads are complete.
# 2. Go back to the first second, click one message between two servers, and choose *Drop*. What do the last reads show
#    now?

# %% name="gossip-break" tags=["play"] fold=true
Lab(cluster(once, "broadcast", rate=8, seconds=1), until=11_200, title="No faults yet")

# %% [markdown] name="gossip-break-answer" tags=["play"]
# <details><summary>Is one lost message enough?</summary>
#
# Yes. Its receiver never learns that value. The sender does not notice the loss, because it expects no reply.
#
# </details>

# %% [markdown] name="broadcast-anyway-statement" tags=["exercise"]
# ### Exercise: broadcast in spite of partitions (25 minutes)
#
# Write a server for `broadcast` and `read`. During a partition, messages between some servers are lost, in one
# direction or in both. A partition may last for minutes, but it ends. Other messages arrive, and no server crashes.
#
# - Reply to each request within a second, also during a partition.
# - A read returns only values that were broadcast, and none of them twice.
# - After ten seconds without a request or a partition, a read at any server must return every value.
# - From then on, the servers must send nothing more to each other, unless a new value is broadcast.
#
# The check stops a run after 5,000 events, so repeat a message only about twice a second. Without virtual time, the
# check takes about a minute. It can then still find mistakes, but it does not mark the exercise as passed. For another
# language, replace the whole answer cell with what `starter("go", "gossip")` prints. Then add branches for `broadcast`,
# `read` and your own messages.

# %% name="broadcast-anyway-exercise" tags=["exercise"] points=6 learned="If no server crashes and messages get through in the end, a broadcast can reach every server and then stop sending."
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
# 1. A sender can't see whether its message was lost. What would have to reach the sender before it may stop? What
#    happens if that message is lost too?
# 2. Remember for each other server which values it has not confirmed yet, and send these in `tick`. A receiver
#    confirms every time, also for a value that it knew already. A confirmation itself needs no reply.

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

# %% name="broadcast-anyway-check" tags=["check"] points=4 title="Every value reaches every server, and the servers fall silent"
dslab_lesson.judge_program("broadcast-anyway", gossip, dslab_lesson.trials.BROADCAST, minutes=25)

# %% name="broadcast-anyway-hidden" tags=["hidden"] points=2 title="The same holds under other partitions"
dslab_lesson.judge_program("broadcast-anyway", gossip, [
    dslab_lesson.trials.random_broadcast(83), dslab_lesson.trials.long_partition(150, 0, nodes=2)])

# %% [markdown] name="gossip-own-task" tags=["experiment"]
# ### Your servers at work
#
# Run the cell when you have answered the exercise. Split the network, and heal it again. Then crash and restart a
# server that has received some values. These clicks need virtual time.
#
# <details><summary>Does the restarted server get its values back?</summary>
#
# Probably not. The server confirmed these values before its crash, so nobody sends them again. It could ask the others
# after its restart, but a value that no other server had received would still be lost. To prevent that, it must save
# each value with `fsync` before it replies.
#
# </details>

# %% name="gossip-own" tags=["experiment", "skip-needs-answer"] fold=true
Lab(cluster(gossip, "broadcast", rate=5, seconds=3), until=13_200, title="Your broadcast")

# %% [markdown] name="gossip-reading" tags=["reading"]
# ### Reading
#
# - Bailis and Kingsbury, "The Network is Reliable" (2014). It collects reports of real partitions.
# - The documents of Maelstrom, `doc/03-broadcast`. They go on to the number of messages that a broadcast needs.
# - After section 3, you can write a whole store as a program in [another workshop](whole-quorum.ipynb).
