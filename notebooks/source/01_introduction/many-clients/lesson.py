# %% [markdown] name="many-why" tags=["why"]
# ## Threads and locks: many clients at once
#
# Flexcoin was a company that stored bitcoins for its customers. In March 2014, an attacker sent it thousands of
# transfer requests at once.
# [According to the company](https://www.reddeeradvocate.com/business/failed-alberta-bitcoin-bank-blames-technical-flaw-for-digital-currency-heist/),
# the site accepted them before it had updated the balances. Flexcoin lost 896 bitcoins and shut down.
#
# In this part you will write a server that counts correctly for many clients at once.

# %% name="many-setup"
import threading

from dslab import Lab, Prediction, SharedCounter, explore_threads, show_note, show_without, split_lines, start_server
from dslab.protocols import shared_memory
from dslab.lessons.sockets import two_processes

# %% [markdown] name="many-predict-task" tags=["predict"]
# ### Two threads add 1
#
# To serve many clients at once, a server can start one thread per client. A thread runs a function while the rest of
# the program continues. The threads use shared memory: they can all read and write the same variables.
#
# ![](threads.svg)
#
# Here `memory["x"]` is such a variable, and threads t1 and t2 both run `add`. Answer the question in the lab. Then
# press play to see what happens.

# %% name="many-predict" tags=["predict"]
def add(memory):
    memory["x"] += 1

Lab(shared_memory.two_threads(add), seed=2, predict=Prediction(**shared_memory.questions.TWO_ADDITIONS),
    title="Two threads")

# %% [markdown] name="many-play-task" tags=["play"]
# Answer the question above before you read on.
#
# ### Choose the order yourself
#
# In the next lab, t1 finishes before t2 begins.
#
# 1. Press *Step t1* or *Step t2* to choose which thread takes the next step. What is x when both have finished?
# 2. Choose *To start* in the *Menu* and try other orders.
# 3. Run the cell below the lab, which searches the possible orders for you.

# %% name="many-play" tags=["predict"] fold=true
Lab(shared_memory.two_threads(add), schedule=shared_memory.in_order("t1", "t1", "t1"), title="Your order")

# %% name="many-search" tags=["predict"]
explore_threads(shared_memory.two_threads(add))

# %% [markdown] name="many-lock-task" tags=["explain"]
# <details><summary>What happened?</summary>
#
# In the lab, `memory["x"] += 1` takes three steps: read x, add 1, and write the result. If both threads read 0, both
# write 1, so x ends up as 1 and one addition is missing. This is called a *lost update*.
#
# </details>
#
# ### Make the other thread wait
#
# A program that goes wrong when its steps run in certain orders has a *race condition*. A *lock* can rule out these
# orders. A thread acquires the lock at the start of a `with` block and releases it at the end. In the meantime, any
# other thread that wants the lock has to wait. Such a block is called a *critical section*. The next cell repeats the
# search with a lock.

# %% name="many-lock" tags=["explain"]
def add_with_lock(memory):
    with memory.lock("x"):
        memory["x"] += 1

explore_threads(shared_memory.two_threads(add_with_lock))

# %% [markdown] name="many-real-task" tags=["experiment"]
# ### Try it on your computer
#
# A running program is called a *process*. Each process has its own memory, unless it asks the operating system to
# share some. The next cell starts two real processes that share x and keep adding 1 without a lock.
#
# The cell then repeats the experiment with message passing, as used between computers. Messages travel over a
# *channel*, such as a connection between two sockets. Both processes send "add 1" to this notebook, and only the
# notebook changes x.

# %% name="many-real" tags=["experiment"]
shared = two_processes.add_in_shared_memory()
sent = two_processes.add_by_messages()

print("Updates lost in shared memory:", shared.x < shared.additions)
print("Updates lost with messages:   ", sent.x < sent.additions)
show_note(f"Shared memory: {shared}\nMessages: {sent}")

# %% [markdown] name="serve-clients-statement" tags=["exercise"]
# ### Exercise: serve many clients (20 minutes)
#
# Write a server that uses real sockets. It keeps a single counter, initially 10, for all clients. Each request and each
# reply is a line ending in `\n`.
#
# | a client sends | your server replies |
# |---|---|
# | `anna 1 add 5` (name, request number, command) | the new value, such as `15` |
# | `get` | the value |
# | any other line | `error` (the connection stays open) |
#
# Your server must follow these rules:
#
# - Run a request only once its `\n` has arrived.
# - Serve up to 200 clients at once without losing an update.
# - If a client is silent or its connection breaks, the other clients must still get their replies.
# - Keep a silent client's connection open, however long you have to wait.
# - Close a connection when `recv` returns `b""`, which means that the client has disconnected.
#
# Don't send a reply while you hold a lock. Our checks tolerate it, but `sendall` blocks once a client stops reading its
# replies, and every other client would then wait for the lock.
#
# You can start from `serve_counter` in part 1.1 and use these building blocks:
#
# - `connection, _ = server_socket.accept()` waits for the next client.
# - `threading.Thread(target=f, args=[x]).start()` runs `f(x)` in a new thread.
# - `split_lines(kept, arrived)` works like your `cut_messages`. It returns the complete lines and the bytes to keep.
# - `counter.run(line)` runs an `add` or a `get` and returns the reply as bytes, without `\n`. It recognises retries.
#   For any other line, it raises `ValueError`.
# - `threading.Lock()` creates a lock for use in a `with` block. The counter has no lock of its own.
#
# You may also use Python's `socketserver`, `selectors` or `asyncio`. `server_socket` is already listening, so don't
# bind another socket. With `socketserver`, create a `ThreadingTCPServer` with `bind_and_activate=False` and set
# `server.socket = server_socket`. With `asyncio`, pass `sock=server_socket` to `asyncio.start_server`.

# %% name="serve-clients-exercise" tags=["exercise"] points=10 service="sockets" learned="Your server counts correctly for many clients at once."
def serve(server_socket):
    """Serves all clients, and never returns."""
    counter = SharedCounter()
    ### BEGIN SOLUTION
    ### STUB # 1. Define a function here that serves one connection until its client leaves.
    ### STUB # 2. Accept connections in a loop, and start a thread for each.
    ### STUB raise NotImplementedError
    counter_lock = threading.Lock()

    def reply_to(line):
        try:
            with counter_lock:
                return counter.run(line)
        except ValueError:
            return b"error"

    def talk_with(client):
        rest = b""
        with client:
            while data := client.recv(1024):
                lines, rest = split_lines(rest, data)
                for line in lines:
                    client.sendall(reply_to(line) + b"\n")

    while True:
        client = server_socket.accept()[0]
        threading.Thread(target=talk_with, args=[client]).start()
    ### END SOLUTION

# %% [markdown] name="serve-clients-hints" tags=["hints"]
# 1. First consider a single connection, from its first read until the client disconnects. Then imagine two clients that
#    have each sent half a line. Sort your variables into two groups: those that each client needs for itself, and those
#    that all clients must share.
# 2. Each thread has its own connection and its own leftover bytes, but all threads share one counter and one lock. Hold
#    the lock only while the counter runs a line, never while receiving or sending. A read can contain several complete
#    lines or none, and every line, even an invalid one, needs a reply with a line break. Pass `Thread` the function
#    itself, without calling it.

# %% name="serve-clients-mutant-no-lock" tags=["mutant"] property="Does one lock keep"
def serve(server_socket):
    """Has no lock."""
    counter = SharedCounter()

    def reply_to(line):
        try:
            return counter.run(line)
        except ValueError:
            return b"error"

    def talk_with(client):
        rest = b""
        with client:
            while data := client.recv(1024):
                lines, rest = split_lines(rest, data)
                for line in lines:
                    client.sendall(reply_to(line) + b"\n")

    while True:
        client = server_socket.accept()[0]
        threading.Thread(target=talk_with, args=[client]).start()

# %% name="serve-clients-mutant-one-recv" tags=["mutant"] property="How many lines can one `recv`" catalogue="F1"
def serve(server_socket):
    """Takes each read for one request."""
    counter = SharedCounter()
    counter_lock = threading.Lock()

    def reply_to(line):
        try:
            with counter_lock:
                return counter.run(line)
        except ValueError:
            return b"error"

    def talk_with(client):
        with client:
            while data := client.recv(1024):
                client.sendall(reply_to(data) + b"\n")

    while True:
        client = server_socket.accept()[0]
        threading.Thread(target=talk_with, args=[client]).start()

# %% name="serve-clients-mutant-new-lock" tags=["mutant"] property="Does one lock keep"
def serve(server_socket):
    """Makes a new lock for each request."""
    counter = SharedCounter()

    def reply_to(line):
        try:
            with threading.Lock():
                return counter.run(line)
        except ValueError:
            return b"error"

    def talk_with(client):
        rest = b""
        with client:
            while data := client.recv(1024):
                lines, rest = split_lines(rest, data)
                for line in lines:
                    client.sendall(reply_to(line) + b"\n")

    while True:
        client = server_socket.accept()[0]
        threading.Thread(target=talk_with, args=[client]).start()

# %% name="serve-clients-mutant-first-line" tags=["mutant"] property="How many lines can one `recv`" catalogue="F1"
def serve(server_socket):
    """Runs only the first line of a read."""
    counter = SharedCounter()
    counter_lock = threading.Lock()

    def reply_to(line):
        try:
            with counter_lock:
                return counter.run(line)
        except ValueError:
            return b"error"

    def talk_with(client):
        rest = b""
        with client:
            while data := client.recv(1024):
                lines, rest = split_lines(rest, data)
                if lines:
                    client.sendall(reply_to(lines[0]) + b"\n")

    while True:
        client = server_socket.accept()[0]
        threading.Thread(target=talk_with, args=[client]).start()

# %% name="serve-clients-mutant-half-request" tags=["mutant"] property="that a request is complete"
def serve(server_socket):
    """Also runs a last line that has no line break."""
    counter = SharedCounter()
    counter_lock = threading.Lock()

    def reply_to(line):
        try:
            with counter_lock:
                return counter.run(line)
        except ValueError:
            return b"error"

    def talk_with(client):
        with client, client.makefile("rb") as lines:
            for line in lines:
                client.sendall(reply_to(line) + b"\n")

    while True:
        client = server_socket.accept()[0]
        threading.Thread(target=talk_with, args=[client]).start()

# %% name="serve-clients-mutant-no-line-break" tags=["mutant"] property="that the reply is complete"
def serve(server_socket):
    """Does not mark the end of a reply."""
    counter = SharedCounter()
    counter_lock = threading.Lock()

    def reply_to(line):
        try:
            with counter_lock:
                return counter.run(line)
        except ValueError:
            return b"error"

    def talk_with(client):
        rest = b""
        with client:
            while data := client.recv(1024):
                lines, rest = split_lines(rest, data)
                for line in lines:
                    client.sendall(reply_to(line))

    while True:
        client = server_socket.accept()[0]
        threading.Thread(target=talk_with, args=[client]).start()

# %% name="serve-clients-mutant-garbage" tags=["mutant"] property="a line that is not a request"
def serve(server_socket):
    """Expects only correct requests."""
    counter = SharedCounter()
    counter_lock = threading.Lock()

    def reply_to(line):
        with counter_lock:
            return counter.run(line)

    def talk_with(client):
        rest = b""
        with client:
            while data := client.recv(1024):
                lines, rest = split_lines(rest, data)
                for line in lines:
                    client.sendall(reply_to(line) + b"\n")

    while True:
        client = server_socket.accept()[0]
        threading.Thread(target=talk_with, args=[client]).start()

# %% name="serve-clients-mutant-keeps-lock" tags=["mutant"] property="is its lock free"
def serve(server_socket):
    """Does not release the lock after an error."""
    counter = SharedCounter()
    counter_lock = threading.Lock()

    def reply_to(line):
        try:
            counter_lock.acquire()
            reply = counter.run(line)
            counter_lock.release()
            return reply
        except ValueError:
            return b"error"

    def talk_with(client):
        rest = b""
        with client:
            while data := client.recv(1024):
                lines, rest = split_lines(rest, data)
                for line in lines:
                    client.sendall(reply_to(line) + b"\n")

    while True:
        client = server_socket.accept()[0]
        threading.Thread(target=talk_with, args=[client]).start()

# %% name="serve-clients-mutant-leaks" tags=["mutant"] property="keeps it open"
def serve(server_socket):
    """Never closes a connection."""
    counter = SharedCounter()
    counter_lock = threading.Lock()
    clients = []

    def reply_to(line):
        try:
            with counter_lock:
                return counter.run(line)
        except ValueError:
            return b"error"

    def talk_with(client):
        rest = b""
        clients.append(client)
        while data := client.recv(1024):
            lines, rest = split_lines(rest, data)
            for line in lines:
                client.sendall(reply_to(line) + b"\n")

    while True:
        client = server_socket.accept()[0]
        threading.Thread(target=talk_with, args=[client]).start()

# %% name="serve-clients-mutant-reads-for-ever" tags=["mutant"] property="keeps it open"
def serve(server_socket):
    """Does not notice that a client has left."""
    counter = SharedCounter()
    counter_lock = threading.Lock()

    def reply_to(line):
        try:
            with counter_lock:
                return counter.run(line)
        except ValueError:
            return b"error"

    def talk_with(client):
        rest = b""
        with client:
            while True:
                lines, rest = split_lines(rest, client.recv(1024))
                for line in lines:
                    client.sendall(reply_to(line) + b"\n")

    while True:
        client = server_socket.accept()[0]
        threading.Thread(target=talk_with, args=[client]).start()

# %% name="serve-clients-mutant-forgets-replies" tags=["mutant"] property="still know its first reply" catalogue="F4"
def serve(server_socket):
    """Forgets the replies when a client connects."""
    counter = SharedCounter()
    counter_lock = threading.Lock()

    def reply_to(line):
        try:
            with counter_lock:
                return counter.run(line)
        except ValueError:
            return b"error"

    def talk_with(client):
        rest = b""
        with client:
            while data := client.recv(1024):
                lines, rest = split_lines(rest, data)
                for line in lines:
                    client.sendall(reply_to(line) + b"\n")

    while True:
        client = server_socket.accept()[0]
        counter.replies.clear()
        threading.Thread(target=talk_with, args=[client]).start()

# %% name="serve-clients-mutant-one-at-a-time" tags=["mutant"] property="can it accept ben"
def serve(server_socket):
    """Serves one client to the end before it accepts the next."""
    counter = SharedCounter()
    counter_lock = threading.Lock()

    def reply_to(line):
        try:
            with counter_lock:
                return counter.run(line)
        except ValueError:
            return b"error"

    def talk_with(client):
        rest = b""
        with client:
            while data := client.recv(1024):
                lines, rest = split_lines(rest, data)
                for line in lines:
                    client.sendall(reply_to(line) + b"\n")

    while True:
        client = server_socket.accept()[0]
        try:
            talk_with(client)
        except ConnectionError:
            continue

# %% name="serve-clients-mutant-calls-target" tags=["mutant"] property="has ended your whole server"
def serve(server_socket):
    """Calls the function itself, so no thread runs it."""
    counter = SharedCounter()
    counter_lock = threading.Lock()

    def reply_to(line):
        try:
            with counter_lock:
                return counter.run(line)
        except ValueError:
            return b"error"

    def talk_with(client):
        rest = b""
        with client:
            while data := client.recv(1024):
                lines, rest = split_lines(rest, data)
                for line in lines:
                    client.sendall(reply_to(line) + b"\n")

    while True:
        client = server_socket.accept()[0]
        threading.Thread(target=talk_with(client)).start()

# %% name="serve-clients-mutant-long-lock" tags=["mutant"] property="is the lock free"
def serve(server_socket):
    """Holds the lock while it waits for a client."""
    counter = SharedCounter()
    counter_lock = threading.Lock()

    def reply_to(line):
        try:
            return counter.run(line)
        except ValueError:
            return b"error"

    def talk_with(client):
        rest = b""
        with client, counter_lock:
            while data := client.recv(1024):
                lines, rest = split_lines(rest, data)
                for line in lines:
                    client.sendall(reply_to(line) + b"\n")

    while True:
        client = server_socket.accept()[0]
        threading.Thread(target=talk_with, args=[client]).start()

# %% name="serve-clients-mutant-wrong-client" tags=["mutant"] property="sends that reply to"
def serve(server_socket):
    """Replies to the client that connected last."""
    counter = SharedCounter()
    counter_lock = threading.Lock()

    def reply_to(line):
        try:
            with counter_lock:
                return counter.run(line)
        except ValueError:
            return b"error"

    def talk_with(own):
        rest = b""
        with own:
            while data := own.recv(1024):
                lines, rest = split_lines(rest, data)
                for line in lines:
                    client.sendall(reply_to(line) + b"\n")

    while True:
        client = server_socket.accept()[0]
        threading.Thread(target=talk_with, args=[client]).start()

# %% name="serve-clients-mutant-shared-rest" tags=["mutant"] property="its own kept bytes"
def serve(server_socket):
    """Keeps the bytes of all clients in one variable."""
    counter = SharedCounter()
    counter_lock = threading.Lock()
    rest = b""

    def reply_to(line):
        try:
            with counter_lock:
                return counter.run(line)
        except ValueError:
            return b"error"

    def talk_with(client):
        nonlocal rest
        with client:
            while data := client.recv(1024):
                lines, rest = split_lines(rest, data)
                for line in lines:
                    client.sendall(reply_to(line) + b"\n")

    while True:
        client = server_socket.accept()[0]
        threading.Thread(target=talk_with, args=[client]).start()

# %% name="serve-clients-mutant-own-counter" tags=["mutant"] property="use the same counter"
def serve(server_socket):
    """Gives each connection its own counter."""
    counter_lock = threading.Lock()

    def reply_to(counter, line):
        try:
            with counter_lock:
                return counter.run(line)
        except ValueError:
            return b"error"

    def talk_with(client):
        counter, rest = SharedCounter(), b""
        with client:
            while data := client.recv(1024):
                lines, rest = split_lines(rest, data)
                for line in lines:
                    client.sendall(reply_to(counter, line) + b"\n")

    while True:
        client = server_socket.accept()[0]
        threading.Thread(target=talk_with, args=[client]).start()

# %% name="serve-clients-mutant-few-threads" tags=["mutant"] property="32 clients were connected"
def serve(server_socket):
    """Has threads for only 32 clients."""
    from concurrent.futures import ThreadPoolExecutor

    pool = ThreadPoolExecutor(32)
    counter = SharedCounter()
    counter_lock = threading.Lock()

    def reply_to(line):
        try:
            with counter_lock:
                return counter.run(line)
        except ValueError:
            return b"error"

    def talk_with(client):
        rest = b""
        with client:
            while data := client.recv(1024):
                lines, rest = split_lines(rest, data)
                for line in lines:
                    client.sendall(reply_to(line) + b"\n")

    while True:
        client = server_socket.accept()[0]
        pool.submit(talk_with, client)

# %% name="serve-clients-lines" tags=["check"] points=2 title="Finds each request, however its bytes arrive"
import dslab

dslab.judge_server("serve-clients", serve, "lines")  # finds each request, however its bytes arrive

# %% name="serve-clients-rude" tags=["check"] points=2 title="Keeps serving after bad lines and broken connections"
import dslab

dslab.judge_server("serve-clients", serve, "rude")  # goes on after bad lines and broken connections

# %% name="serve-clients-slow" tags=["check"] points=2 title="A slow client keeps nobody waiting"
import dslab

dslab.judge_server("serve-clients", serve, "slow")  # a slow client keeps nobody waiting

# %% name="serve-clients-crowd" tags=["check"] points=3 title="Serves 200 clients at once and loses no update"
import dslab

dslab.judge_server("serve-clients", serve, "crowd")  # serves 200 clients at once and loses no update

# %% name="serve-clients-hidden" tags=["hidden"] points=1 title="Does all of this in one run, with other requests"
import dslab

dslab.judge_server("serve-clients", serve, seed=4817)

# %% [markdown] name="many-serve-task" tags=["play"]
# ### Talk to your server
#
# The next cell starts your server in a separate process and sends it one request. Any program on this computer can then
# act as its client.
#
# 1. Run the cell and open two terminals with *File > New > Terminal*.
# 2. In each, type the `nc` command that the cell shows. Its last number is your server's port.
# 3. Type `ben 1 add 3` in one terminal, and then `get` in the other. Both show 18.
# 4. Send ben's request again. The counter stays at 18. Press Ctrl-C to exit `nc`.
#
# If you don't have `nc`, use `socat - TCP:127.0.0.1:PORT` with your server's port, or call `server.ask("get")` in a new
# cell. When you have finished, run `server.stop()` below.

# %% name="many-serve" tags=["play"]
server = start_server(serve, port=0)  # 0 asks for any free port
server.ask("anna 1 add 5")

# %% name="many-stop" tags=["play"]
server.stop()

# %% [markdown] name="many-take-away-task" tags=["explain"]
# ### Take your server with you
#
# This step is optional. Run the checks, and then the next cell. It saves itself and your answer as a program that needs
# only Python, and prints the commands that run it. Start the server and two clients. Type `ben 1 add 3` in one
# client, and then `get` in the other. Both show 13, because this new counter starts at 10. Ctrl-C stops each program.

# %% name="many-take-away" tags=["explain", "skip-writes-files"]
# %%take_away serve-clients counter/counter.py
"""A counter server, and a client that sends it each line that you type.

$ python counter.py server 7001
$ python counter.py client 7001
"""
import argparse
import socket
import sys
import threading

from answer import serve

parser = argparse.ArgumentParser()
parser.add_argument("role", choices=["server", "client"])
parser.add_argument("port", type=int)
parser.add_argument("--host", default="127.0.0.1")  # other computers can't reach this address
args = parser.parse_args()
if not 0 <= args.port <= 65535:
    parser.error("the port must be between 0 and 65535")

try:
    if args.role == "server":
        server_socket = socket.create_server((args.host, args.port))
        print("Listening on", server_socket.getsockname(), flush=True)
        # Daemon threads, and the threads that they start, don't keep the program alive after Ctrl-C.
        thread = threading.Thread(target=serve, args=[server_socket], daemon=True)
        thread.start()
        while thread.is_alive():
            thread.join(0.5)
    else:
        with socket.create_connection((args.host, args.port)) as connection, connection.makefile() as replies:
            for request in sys.stdin:
                connection.sendall(request.strip().encode() + b"\n")
                if not (reply := replies.readline()):
                    sys.exit("The server has closed the connection.")
                print(reply.strip(), flush=True)
except OSError as error:
    sys.exit(f"Port {args.port}: {error.strerror}. Start exactly one server, and then its clients.")
except KeyboardInterrupt:
    pass

# %% [markdown] name="many-summary" tags=["reflect"]
# ### In short
#
# Programs cooperate through shared memory or message passing. In shared memory, an addition consists of a read and a
# later write. Another thread can run in between, and this race condition causes lost updates. A lock provides *mutual
# exclusion*: at most one thread holds it at a time. If every thread that changes a shared counter holds the same lock
# from its read to its write, no update is lost.

# %% [markdown] name="many-notes" tags=["notes"]
# ### Notes: why a lock prevents lost updates

# %% [markdown] name="many-notes-model" tags=["notes"]
# #### System model
#
# Any number of threads share a variable $x$, which is initially 0. They take steps one at a time, in any order, and a
# thread may pause arbitrarily long between steps. A single step can read or write one variable, or acquire or release a
# lock. A read returns the most recently written value. No thread crashes.
#
# An addition reads $x$ and later writes back the value it read plus 1. Nothing else writes $x$. We say that an addition
# is open between its read and its write, and finished after its write. A thread finishes one addition before beginning
# another.
#
# #### Definitions
#
# - A *process* is a running program with its own memory. A *thread* is a single sequence of steps within a process, and
#   all the threads of a process share its memory.
# - In message passing, a *channel* carries messages from one process to another.
# - A *race condition* is a bug that makes a program's result correct for some orders of its steps but wrong for others.
# - A *lost update* occurs when two changes are computed from the same old value and one overwrites the other.
# - A *critical section* is a piece of code that accesses shared data and must not overlap with other such code for the
#   same data.
# - *Mutual exclusion* means that at most one thread or process at a time is in a critical section for the same data.
# - A *lock* is an object that a thread holds from the time it acquires it until it releases it. While one thread holds
#   the lock, any other that wants it waits.
# - *Atomicity* means that an operation appears to happen in a single step, so that nobody sees or changes its data
#   partway through. Such an operation is *atomic*.
#
# ![](lost.svg)

# %% [markdown] name="many-problem-orders" tags=["problem"]
# **Problem 1 (4 marks).** Two threads each increment $x$ once, without a lock, and $x$ is initially 0. Count only the
# read and the write as steps. In how many orders can the four steps run, and how many of these lose an update? Which
# final values are possible with three such threads? Give an order that produces the lowest.
#
# <details><summary>Solution and marks</summary>
#
# - Each thread reads before it writes, so an order is determined by the positions of t1's two steps. This gives 6
#   orders. **(1)**
# - Only the 2 orders in which one thread writes before the other reads are correct. The other 4 lose an update. **(1)**
# - With three threads, the final value of $x$ can be 1, 2 or 3. **(1)**
# - It is 1 if all three read before any of them writes. **(1)**
#
# </details>

# %% name="many-problem-orders-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    orders=Value("the number of orders", 6, "In how many ways can you place t1's two steps among the four?",
                 [(24, "Can a thread write before it has read?")]),
    losing=Value("how many of them lose an update", 4, "In which orders do both threads read 0?",
                 [(2, "Once both threads have read, does it matter which one writes first?")]),
    values=Value("the set of possible final values with three threads", {1, 2, 3},
                 "How many of the three additions can be overwritten?",
                 [({2, 3}, "Can a single write overwrite two additions?"),
                  ({0, 1, 2, 3}, "What is the lowest value that the last write can store?")]),
)

# %% [markdown] name="many-notes-assumptions" tags=["notes"]
# #### Assumptions
#
# - **A1.** Every addition acquires a lock before it reads.
# - **A2.** All additions use the same lock, the lock on $x$.
# - **A3.** An addition releases the lock only after its write.
# - **A4.** At most one thread holds the lock at a time.
#
# ```text
# acquire the lock on x  (A1, A2)
# value = x
# x = value + 1
# release the lock       (A3)
# ```

# %% [markdown] name="many-notes-theorem" tags=["notes"]
# #### The theorem
#
# **Theorem 1.3.1 (No lost update).** Under A1 to A4, $x$ always equals the number of finished additions.
#
# The idea is that the lock makes each addition atomic with respect to the others, so the value that a thread has read
# is still current when it writes.
#
# **Proof.**
#
# 1. A thread whose addition is open holds the lock on $x$: it acquired this lock before its read (A1, A2) and releases
#    it only after its write (A3).
# 2. Only one thread holds this lock (A4), and that thread performs one addition at a time, so at most one addition is
#    open.
# 3. Only an open addition writes $x$. Hence, by step 2, $x$ does not change between an addition's read and its write.
# 4. Each write therefore increments $x$ and finishes one addition. Since $x$ and the number of finished additions both
#    start at 0, by induction they remain equal. ∎
#
# ![](lock.svg)

# %% [markdown] name="many-notes-without" tags=["notes"]
# #### Drop an assumption
#
# In each run, t1 and t2 each add 1 once. Both read 0, so $x$ ends up as 1.
#
# | without | what happens | first false line |
# |---|---|---|
# | A1 | t1 acquires the lock, but t2 uses no lock. | step 1 |
# | A2 | Each thread acquires a different lock. | step 1 |
# | A3 | Each thread releases the lock after its read and reacquires it for its write. | step 1 |
# | A4 | The lock admits a waiting thread after two attempts, even though the other still holds it. | step 2 |

# %% name="many-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "A2",
    "t1 and t2 each add 1 once. Without A2, t1 uses the lock on $x$, while t2 uses another lock. Both locks work "
    "correctly, yet both threads read 0.",
    Line("step 1", "A thread whose addition is open holds the lock on x.", "first",
         "t2 holds a lock, but not the lock on x, so this line is false as soon as t2 reads. Switch off A2 in the lab "
         "below to see this."),
    Line("step 2", "At most one addition is open.", "later",
         "Two additions are open, although each lock has only one holder. What else does this step rely on?"),
    Line("step 3", "x does not change between an addition's read and its write.", "later",
         "The first write does change x during the other addition, but by then the proof has already failed."),
)

# %% [markdown] name="many-without-task" tags=["notes"]
# Switch off an assumption, press play, and watch the first false line of the proof turn red. Then switch it back on to
# see both threads use the lock correctly.

# %% name="many-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(shared_memory.theory.PROOF, "A3")

# %% [markdown] name="many-problem-balance" tags=["problem"]
# **Problem 2 (4 marks).** A bank's server uses one thread per request. To make a payout, a thread acquires the lock,
# checks that the balance is sufficient, and releases the lock. It then reacquires the lock and subtracts the amount.
# The team argues: "The lock is held for every access, so no balance can become negative." Judge this claim for a
# balance of 10 and two requests for 10. Is an update lost? Repair the design.
#
# ![](payout.svg)
#
# <details><summary>Solution and marks</summary>
#
# - Both threads check the balance before either subtracts, and both find 10. **(1)**
# - Both then subtract, leaving a balance of −10, so the team is wrong. **(1)**
# - No update is lost, since each subtraction is atomic. The race condition is between the check and the
#   subtraction. **(1)**
# - A single critical section must contain both. The balance then cannot change after the check, and the second request
#   is rejected. **(1)**
#
# </details>

# %% name="many-problem-balance-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    lowest=Value("the lowest possible final balance", -10, "What can the other thread do while the lock is free?",
                 [(0, "Can the second thread check the balance before the first has subtracted?")]),
    lost=Value("whether an update is lost in that run: True or False", False,
               "Does the final balance reflect both subtractions?"),
    repair=Choice("the repair", "Hold the lock from the check until after the subtraction.", {
        "Use separate locks for checks and for subtractions.":
            "What stops both threads from checking before either subtracts?",
        "Check again, but release the lock before subtracting.":
            "What can happen between the second check and the subtraction?",
        "Give each request its own lock for the whole payout.":
            "Does either thread ever have to wait for the other?"}),
)

# %% [markdown] name="many-notes-models" tags=["notes"]
# #### The two models
#
# | | shared memory | message passing |
# |---|---|---|
# | Who can change $x$? | Every thread can. | Only the process that owns it can. |
# | How do others learn its value? | They read it. | They ask and wait for a reply. |
# | What makes an addition atomic? | A lock does. | The owner handles one message at a time. |
#
# If nothing fails, each model can be built on top of the other. A queue in shared memory can serve as a channel.
# Conversely, a server that answers "read" and "write" requests provides shared variables to processes on different
# computers, which is called *distributed shared memory*.
#
# Since messages can emulate shared variables, message passing alone does not prevent lost updates. Two clients can both
# ask for $x$, get 0, and send "set $x$ to 1". The "add 1" message is safe because the owner performs both the read and
# the write, with nothing in between.
#
# #### What the theorem does not say
#
# The theorem does not say that an addition ever finishes. If the thread holding the lock is waiting for a silent
# client, all other additions wait too. Two threads can also wait forever for each other's locks, which is called a
# *deadlock*. This happens if each holds one of two locks and then requests the other.
#
# ![](deadlock.svg)
#
# #### In real systems
#
# Real processors and compilers may reorder reads and writes, which our model does not allow. Locks prevent any
# reordering that would corrupt the data they protect.
#
# Acquiring a lock must itself be atomic, since otherwise two threads could both find the lock free. Processors provide
# instructions for this purpose. For example, test-and-set marks a lock as taken and returns its previous state in a
# single step.
#
# The Redis data store has an `INCR` command that adds 1. It needs no lock, because a single thread runs the commands
# one after another. A server that uses `asyncio` works in a similar way, except that other code can run at each
# `await`. An `await` between the read and the write can therefore cause a lost update.

# %% [markdown] name="many-problem-lowest" tags=["problem"]
# #### More problems
#
# **Problem 3 (5 marks).** Two threads each increment $x$ three times, without a lock, and $x$ is initially 0. Give a
# run in which $x$ ends up as 2. Prove that no lower final value is possible.
#
# <details><summary>Solution and marks</summary>
#
# - t1 reads 0. Then t2 finishes two additions, and t1 writes 1. **(1)**
# - t2 reads this 1. Then t1 finishes its other two additions, and t2 writes 2. **(1)**
# - By induction, $x$ is never negative, so every write stores at least 1. After the first write, $x \ge 1$ always
#   holds. **(1)**
# - The last write in a run belongs to some thread's third addition, whose read came after that thread's first
#   write. **(1)**
# - This addition therefore reads at least 1 and writes at least 2. **(1)**
#
# </details>

# %% [markdown] name="many-problem-audit" tags=["problem", "solution"]
# **Problem 4 (5 marks): Two threads.** Two shared variables are initially $x = 10$ and $y = 0$. One thread acquires a
# lock, subtracts 1 from $x$, adds 1 to $y$, and releases the lock. A second thread does not use a lock, because it only
# reads. It reads $x$, then $y$, and prints their sum.
#
# (a) Define mutual exclusion.
#
# (b) Give runs in which the second thread prints 9 and 11.
#
# (c) Repair the program, and prove that it then prints 10.
#
# <details><summary>Solution and marks</summary>
#
# - (a) Mutual exclusion means that at most one thread at a time is in its critical section. **(1)**
# - (b) It prints 9 if both reads come after the write to $x$ and before the write to $y$. **(1)**
# - (b) It prints 11 if it reads $x$ before both writes and $y$ after them. **(1)**
# - (c) The reader must hold the same lock from before its first read until after its second. **(1)**
# - (c) By mutual exclusion, the two reads then come either before both writes or after both, so the sum is $10 + 0$ or
#   $9 + 1$. **(1)**
#
# Any other repair earns both rows of (c) if the proof covers every interleaving. Acquiring the lock separately for each
# read earns neither.
#
# </details>

# %% [markdown] name="many-next" tags=["reading"]
# ### Reading
#
# - In the [Threads](workshops/threads.ipynb) workshop, you build a lock yourself.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §3.1, on threads.
