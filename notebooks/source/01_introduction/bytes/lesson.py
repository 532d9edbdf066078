# %% [markdown] name="bytes-why" tags=["why"]
# ## Sockets and framing: bytes, not messages
#
# In 2019, the security researcher James Kettle showed how he had replaced a script on PayPal's login page. Two
# computers read the same bytes but disagreed about where his request ended, and the leftover bytes became the start of
# the next request. He could have read passwords, and PayPal paid him \$18,900 for his report.
#
# Every program that reads from a network has to find the end of each message. In this part you will write the function
# that does it.

# %% name="bytes-setup"
import socket
from threading import Thread

from dslab import Prediction, listen, show_reads, show_without, talk_to
from dslab.lessons.sockets import questions, theory

# %% [markdown] name="bytes-server-task" tags=["explain"]
# ### The first message
#
# Here is the client-server architecture in real code. The server waits for a request, and the client connects to it and
# sends one. Each side has a *socket*, which is its end of the connection. Sockets carry bytes, which are written as
# `b"…"` in Python.
#
# ![](sockets.svg)
#
# Below, `sendall` sends bytes, `recv` receives them, and `decode` converts them to a string. The comments show the same
# steps in the course's pseudocode.

# %% name="bytes-server" tags=["explain"]
def run_server(server_socket):
    connection, _ = server_socket.accept()        # WAIT for client connection, ACCEPT client connection
    with connection:
        message = connection.recv(1024).decode()  # READ message from client
        print("Received: " + message)
        connection.sendall(b"Message received")   # SEND "Message received" to client

def run_client(address):
    with socket.create_connection(address) as connection:  # CREATE Socket to "localhost" at port 1234
        connection.sendall(b"Hello, Server!")              # SEND "Hello, Server!" to server
        response = connection.recv(1024).decode()          # READ response from server
        print("Server says: " + response)

# %% [markdown] name="bytes-run-task" tags=["play"]
# Since a computer can run many servers, each one has a number, called its *port*. Ours asks for port 1234. The server
# and the client have to run at the same time, so we use `Thread` to run the server in the background.

# %% name="bytes-run" tags=["play"]
with listen(1234) as server_socket:  # CREATE ServerSocket at port 1234
    server = Thread(target=run_server, args=[server_socket])
    server.start()
    run_client(server_socket.getsockname())  # the server's address and port
    server.join()                            # waits until the server has finished

# %% [markdown] name="bytes-predict-task" tags=["predict"]
# ### Two messages
#
# The next server keeps a counter. A client sends it `add 100` and `add 250` in two separate calls to `sendall`. The
# server is busy and calls `recv` a little later. Run the cell and answer its question before you read on.

# %% name="bytes-predict" tags=["predict"] fold="Chart: Two messages"
show_reads([b"add 100", b"add 250"], predict=Prediction(**questions.TWO_SENDS))

# %% [markdown] name="bytes-break-task" tags=["play"]
# ### Make the server add the wrong number
#
# In the next picture, the bytes are cut into two pieces, and you decide how many bytes have arrived when the server
# first reads. Drag the cut until the server adds a number that the client never sent.
#
# <details><summary>With the keyboard</summary>
#
# Tab to the cut and move it with ← and →.
#
# </details>
#
# <details><summary>Answer</summary>
#
# If you cut after 5 bytes, the server adds 1, and if you cut after 6, it adds 10. The string `add 1` looks like a
# complete message, so the server cannot know that two more digits are still in transit.
#
# </details>

# %% name="bytes-break" tags=["play"] fold="Chart: Cut the bytes"
show_reads([b"add 100", b"add 250"], cuts=[7])

# %% [markdown] name="bytes-explain-framing" tags=["explain"]
# ### Mark the end of each message
#
# The two sockets are connected by a protocol called TCP. It delivers the bytes in the right order, but does not record
# where one `sendall` ended and the next began: it carries a *byte stream*. `recv(1024)` waits for at least one byte and
# then returns whatever has arrived, up to 1024 bytes.
#
# The client therefore has to indicate where each message ends, for example by putting a line break, `\n`, after it. The
# server then collects bytes until it finds this *delimiter*. Marking messages in a byte stream is called *framing*.

# %% [markdown] name="cut-messages-statement" tags=["exercise"]
# ### Exercise: cut the stream into messages (10 minutes)
#
# Write a function that finds the complete messages. The server calls it after each read:
#
# - `kept` holds the bytes left over from the previous call. Initially it is `b""`.
# - `arrived` is what `recv` has just returned. It can end anywhere, even between the two bytes that encode the letter
#   ë.
#
# Return two things: a list of the complete messages, without their `\n`, and the remaining bytes to keep.
#
# For example, `cut_messages(b"add 1", b"00\nadd")` returns `[b"add 100"], b"add"`. A message may be empty. Only `\n`
# ends a message, and any spaces are part of the message.

# %% name="cut-messages-exercise" tags=["exercise"] points=5 learned="A program has to find the end of each message itself."
def cut_messages(kept, arrived):
    """Returns the complete messages and the bytes to keep."""
    ### BEGIN SOLUTION
    *messages, rest = (kept + arrived).split(b"\n")
    return messages, rest
    ### END SOLUTION

# %% [markdown] name="cut-messages-hints" tags=["hints"]
# 1. On paper, let `kept` be `b"ad"` and `arrived` be `b"d 1\nadd 2\nge"`. Write them out as a single row of bytes and
#    mark each line break. Which pieces are complete, and which one may still grow?
# 2. Treat the kept bytes and the new bytes as one stream, and cut it at every line break. The piece after the last line
#    break is never a message, even if it is empty. A read may contain several line breaks or none at all. Work with
#    bytes throughout: like strings, they have a `split` method.

# %% name="cut-messages-mutant-each-read" tags=["mutant"] property="A message is complete only when" catalogue="F1"
def cut_messages(kept, arrived):
    """Takes what is left at the end of a read for a message."""
    return arrived.splitlines(), b""

# %% name="cut-messages-mutant-forgets" tags=["mutant"] property="Where do they belong" catalogue="F1"
def cut_messages(kept, arrived):
    """Keeps the rest and never uses it."""
    lines = arrived.split(b"\n")
    return lines[:-1], lines[-1]

# %% name="cut-messages-mutant-one-a-read" tags=["mutant"] property="How many of them" catalogue="F1"
def cut_messages(kept, arrived):
    """Finds one message in a read."""
    first, end, rest = (kept + arrived).partition(b"\n")
    return ([first], rest) if end else ([], first)

# %% name="cut-messages-mutant-split" tags=["mutant"] property="empty message"
def cut_messages(kept, arrived):
    """Takes the empty rest after the last line break for a message."""
    return (kept + arrived).split(b"\n"), b""

# %% name="cut-messages-mutant-text" tags=["mutant"] property="mix text and bytes"
def cut_messages(kept, arrived):
    """Looks for text in bytes."""
    lines = (kept + arrived).split("\n")
    return lines[:-1], lines[-1]

# %% name="cut-messages-mutant-half-a-letter" tags=["mutant"] property="takes two bytes"
def cut_messages(kept, arrived):
    """Makes text of bytes before the whole message is there."""
    lines = (kept + arrived).decode().split("\n")
    return [line.encode() for line in lines[:-1]], lines[-1].encode()

# %% name="cut-messages-check" tags=["check"] points=4 title="Finds the same messages however the bytes arrive"
import dslab

dslab.judge_framing("cut-messages", cut_messages)

# %% name="cut-messages-hidden" tags=["hidden"] points=1 title="Finds them in streams that you have not seen"
import builtins
import dslab

dslab.judge_framing("cut-messages", cut_messages, seeds=builtins.range(4100, 4300))

# %% [markdown] name="bytes-own-task" tags=["play"]
# ### Your function in a server
#
# Each message now ends with `\n`, and the "Your server" row uses your function. Drag the two cuts and watch which bytes
# your server keeps for the next read.
#
# <details><summary>With the keyboard</summary>
#
# Tab to a cut and move it with ← and →.
#
# </details>

# %% name="bytes-own" tags=["play"] fold="Chart: Your function in a server"
show_reads([b"add 100\n", b"add 250\n"], cuts=[5, 11], framing=cut_messages)

# %% [markdown] name="bytes-serve-task" tags=["play"]
# Here is your counter server. `talk_to` connects a client to it and sends three pieces. Why does the last piece get no
# reply?
#
# <details><summary>Answer</summary>
#
# Its `\n` never arrives. The client might have meant `add 75`, so the server must not add 7.
#
# </details>

# %% name="bytes-serve" tags=["play"]
def serve_counter(connection):
    counter, kept = 0, b""
    while arrived := connection.recv(1024):  # b"" means that the client has closed the connection
        messages, kept = cut_messages(kept, arrived)
        for message in messages:
            counter += int(message.removeprefix(b"add "))
            connection.sendall(f"{counter}\n".encode())

talk_to(serve_counter, [b"add 1", b"00\nadd 250\n", b"add 7"])

# %% [markdown] name="bytes-summary" tags=["reflect"]
# ### In short
#
# TCP carries a byte stream, so a single read may contain half a message or several messages. The client and server
# therefore need framing. The client ends each message with a delimiter, and the server appends each read to the bytes
# it has kept, extracts every complete message, and keeps the rest. Provided that no message contains the delimiter, the
# server finds exactly the messages that have arrived in full, no matter how the stream is cut.

# %% [markdown] name="bytes-notes" tags=["notes"]
# ### Notes: why framing finds every message

# %% [markdown] name="bytes-notes-model" tags=["notes"]
# #### System model
#
# One client sends messages to one server over a single connection, which carries a byte stream. The bytes may be
# delayed arbitrarily, and a read may end after any byte. The connection may break at any moment, after which no more
# bytes arrive. At the start of each connection, the server holds no leftover bytes.
#
# #### Definitions
#
# - A *socket* is a program's end of a network connection.
# - A *port* is a number that distinguishes the servers on one computer.
# - A *byte stream* delivers bytes unchanged, in order, and without gaps or duplicates. It does not record how the
#   sender grouped them. If the connection breaks, the end of the stream may be missing.
# - *Framing* is a rule by which the receiver of a byte stream finds where each message begins and ends. A *frame* is a
#   message together with the bytes that this rule adds.
# - A *delimiter* is a byte, or a fixed sequence of bytes, that marks the end of a message.
# - *Marshalling* converts a value, such as a number or a list, into the bytes of a message. The receiver reverses the
#   conversion to recover the value.
# - An *invariant* is a statement that is true in every state of every run. To prove one, show that it holds initially
#   and that every action preserves it.
#
# For example, marshalling turns the number 350 into the three bytes of the string `350`, and framing then adds a line
# break.

# %% [markdown] name="bytes-notes-assumptions" tags=["notes"]
# #### Assumptions
#
# Our delimiter is a single byte. The bytes that the server keeps between reads form its buffer.
#
# - **A1.** The client sends each message followed by one delimiter, and sends nothing else.
# - **A2.** No message contains the delimiter.
# - **A3.** The server appends each read to its buffer. The buffer otherwise changes only as described in A4.
# - **A4.** The server extracts a message only if the buffer contains a delimiter. It removes the first delimiter and
#   all the bytes before it, which form the message.
# - **A5.** After each read, the server extracts messages until no delimiter is left in the buffer. We then say that the
#   server has handled the read.
#
# ```text
# ON a read:
#     append its bytes to buffer                     (A3)
#     WHILE buffer contains a delimiter:             (A5)
#         extract the bytes before the first one
#         and remove that delimiter                  (A4)
# ```

# %% [markdown] name="bytes-problem-reads" tags=["problem"]
# **Problem 1 (4 marks).** A client sends `add 1`, `add 20` and `get`, each followed by a line break. The server's reads
# return 4, 10 and 3 bytes. For each read, give the messages that the server extracts and the contents of its buffer
# afterwards. In how many ways could this stream be cut into non-empty reads?
#
# <details><summary>Solution and marks</summary>
#
# - The first read yields no message. The buffer holds `add` and a space. **(1)**
# - The second yields `add 1` and `add 20`. The buffer holds `g`. **(1)**
# - The third yields `get` and leaves the buffer empty. **(1)**
# - A read may or may not end at each of the 16 gaps between the 17 bytes, so there are $2^{16} = 65536$ ways. **(1)**
#
# </details>

# %% name="bytes-problem-reads-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    messages=Value("how many messages each read yields, as a list", [0, 2, 1],
                   "Write out the stream with its line breaks. How many of them does each read contain?",
                   [([0, 1, 1], "When does the server stop extracting messages (A5)?"),
                    ([0, 2, 3], "Does each of your numbers count only the messages of that read?")]),
    buffered=Value("how many bytes the buffer holds after each read, as a list", [4, 1, 0],
                   "Counting spaces and line breaks, which bytes follow the last delimiter read so far?",
                   [([3, 1, 0], "Is a space a byte too?")]),
    ways=Value("the number of ways to cut the stream", 2 ** 16, "At how many places may a read either end or continue?",
               [(2 ** 17, "Is there a choice after the last byte?"), (2 ** 13, "Have you counted the line breaks?"),
                (120, "Must there be exactly three reads?")]),
)

# %% [markdown] name="bytes-notes-theorem" tags=["notes"]
# #### The theorem
#
# **Theorem 1.1.1 (Framing).** Under A1 to A5, whenever the server has handled a read, it has extracted exactly the
# messages whose frames it has read in full: each once, unchanged, and in order.
#
# The idea is that the client and the server both cut the same bytes at every delimiter, so it does not matter where the
# reads end.
#
# **Proof.**
#
# 1. Each frame ends with a delimiter (A1) and contains no other (A2).
# 2. Write down the extracted messages, each followed by a delimiter, and then the buffer. The result is exactly the
#    bytes read so far. This holds initially, when both are empty, and a read adds the same bytes to both (A3).
#    Extracting a message only moves bytes from the front of the buffer to the end of the messages (A4).
# 3. No extracted message contains a delimiter, because the server cuts at the first one (A4). Once a read has been
#    handled, the buffer contains none either (A5).
# 4. Hence, if we cut the bytes read at every delimiter, we get the extracted messages and a remainder. In a byte
#    stream, the bytes read are an initial segment of the frames sent (A1), so by step 1 the same cuts yield the
#    messages of the complete frames and a remainder. The two lists of messages are therefore equal. ∎
#
# ![](pieces.svg)
#
# Step 2 is an invariant. Instead of considering every way of cutting the stream, we had to check only the initial state
# and two kinds of action. This is why many proofs in this course use an invariant.

# %% [markdown] name="bytes-notes-without" tags=["notes"]
# #### Drop an assumption
#
# In each run, the client wants to add 100 and 250. The first read ends partway through a message, and the second
# returns the rest.
#
# | without | what happens | first false line |
# |---|---|---|
# | A1 | The first message has no delimiter, so the server extracts `add 100add 250`. | step 1 |
# | A2 | The number 100 contains a stray line break. The server extracts `add 1` and `00`. | step 1 |
# | A3 | The server forgets the first read, `add 1`, and extracts `00` instead of `add 100`. | step 2 |
# | A4 | The server treats the remainder of a read as a message and adds 2 instead of 250. | step 2 |
# | A5 | The server extracts at most one message per read, so `add 250` stays in the buffer. | step 3 |

# %% name="bytes-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "A4",
    "The client sends `add 100` and `add 250`, and the first read ends after `add 2`. Without A4, the server also "
    "extracts the remainder of a read as a message, so it adds 2.",
    Line("step 1", "Each frame ends with a delimiter and contains no other.", "true",
         "The frames are made by the client, which has not changed."),
    Line("step 2", "The extracted messages, each with a delimiter, plus the buffer equal the bytes read.", "first",
         "Writing down “add 2” with a delimiter gives a byte that the server never read. Switch off A4 in the lab "
         "below to see this."),
    Line("step 3", "Neither the extracted messages nor the buffer contain a delimiter.", "unjustified",
         "It cites A4, but this server still cuts at every delimiter. It merely cuts in other places too."),
    Line("Theorem 1.1.1", "The server has extracted exactly the messages of the complete frames.", "later",
         "The client never sent “add 2”, but the theorem rests on a step that has already failed."),
)

# %% [markdown] name="bytes-without-task" tags=["notes"]
# The lab opens with A5 switched off. Switch off an assumption and watch the first false line of the proof turn red.
# Then switch it back on to see that the same cut does no harm.

# %% name="bytes-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(theory.PROOF, "A5")

# %% [markdown] name="bytes-problem-silence" tags=["problem"]
# **Problem 2 (4 marks).** A team does without a delimiter. Instead, its client waits 100 ms after each message, and its
# server considers a message complete once no byte has arrived for 50 ms. All tests pass on a single computer. Give a
# run that merges two messages and a run that splits one. Would longer waits make the design correct in our system
# model? Name another cost of these waits.
#
# <details><summary>Solution and marks</summary>
#
# - The first message is delayed 100 ms longer than the second, so they arrive together and the server treats them as
#   one. **(1)**
# - `add 1` arrives, and the rest of the message, `00`, follows 60 ms later. The server adds 1. **(1)**
# - No. Delays are unbounded, so both runs are possible however long the waits are. **(1)**
# - The waits limit the sending rate. Even now, a client can send only about ten messages per second. **(1)**
#
# </details>

# %% name="bytes-problem-silence-key" tags=["key"]
from dslab.problems import Judged, Problem, Value

def merges(delays):
    first, second = delays
    if min(first, second) < 0:
        return "Can a message arrive before it is sent?"
    if 100 + second - first >= 50:
        return "The second message is sent 100 ms after the first. How long is the silence between their arrivals?"
    return None

def splits(delays):
    first, second = delays
    if min(first, second) < 0:
        return "Can a byte arrive before it is sent?"
    if second - first < 50:
        return "How long does the server wait for the second half once the first has arrived?"
    return None

Problem(
    merge=Judged("the network delays in ms of two messages that get merged, like [20, 30]", lambda: [100, 0], merges,
                 [([0, 100], "silence between"), ([200, 200], "silence between")]),
    split=Judged("the delays in ms of the two halves of a message that gets split, like [20, 30]", lambda: [0, 60],
                 splits, [([60, 60], "second half")]),
    longer_waits=Value("whether longer waits make the design correct: True or False", False,
                       "What is the longest delay that the system model allows?"),
)

# %% [markdown] name="bytes-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# The theorem does not say that a message ever arrives. When `sendall` returns, the bytes may still be on the client's
# computer. If the connection then breaks, the client cannot tell which messages the server has extracted.
#
# Nor does the theorem limit the size of the buffer. A client that never sends a delimiter can exhaust the server's
# memory, which is why real servers reject frames above a certain size.
#
# #### In real systems
#
# The bytes of a photo can include a line break, in which case the server would cut the photo in two (A2). The usual
# remedy is to precede each message with its length. The receiver then counts bytes instead of searching for a
# delimiter, so a message may contain any byte. The gRPC framework sends a four-byte length and usually marshals the
# message in a format called Protocol Buffers.
#
# ![](frames.svg)
#
# HTTP/1.1 ends each line of a request header with a delimiter. For the body, it has two rules: either one length for
# the whole body, or one for each piece. Kettle's attack used both in the same request. Two computers along the
# request's path followed different rules, and so disagreed about where the next request began. Framing works only if
# every reader of a stream uses the same rule.
#
# The UDP protocol needs no such framing, because it carries separate messages. However, it may lose, duplicate or
# reorder them.

# %% [markdown] name="bytes-problem-length" tags=["problem"]
# #### More problems
#
# **Problem 3 (5 marks).** Suppose that a frame instead consists of one byte giving the length of the message, followed
# by the message itself. Give the server's rule. Prove by induction that it extracts exactly the messages of the
# complete frames. Which assumption replaces A2?
#
# <details><summary>Solution and marks</summary>
#
# - Let $k$ be the first byte of the buffer. If at least $k$ more bytes follow, remove $k + 1$ bytes, of which the last
#   $k$ are the message. Repeat for as long as possible. **(1)**
# - The invariant is that the server has extracted the first $j$ messages and its buffer holds all the bytes read after
#   frame $j$. This holds initially with $j = 0$, and a read preserves it. **(1)**
# - Hence $k$ is the length of message $j + 1$. The rule removes exactly that frame, and the invariant holds for
#   $j + 1$. **(1)**
# - The rule stops only when frame $j + 1$ is incomplete, so no complete frame is left. **(1)**
# - A message may contain any bytes, but at most 255 of them. **(1)**
#
# </details>

# %% [markdown] name="bytes-problem-escape" tags=["problem", "solution"]
# **Problem 4 (5 marks): Messages over TCP.** A client ends each message with a line break, after first replacing each
# line break within the message with the two bytes `%n`. The server cuts the stream at line breaks and turns each `%n`
# into a line break.
#
# (a) Define framing, and explain why a program that uses TCP needs it.
#
# (b) Give a message that does not arrive intact.
#
# (c) Repair the design, and explain why every message now arrives intact.
#
# <details><summary>Solution and marks</summary>
#
# - (a) Framing is a rule by which the receiver of a byte stream finds where each message begins and ends. **(1)**
# - (a) TCP does not record how the sender grouped the bytes, so a read may contain part of a message or several
#   messages. **(1)**
# - (b) The message `5%n` is sent unchanged, but arrives as `5` followed by a line break. **(1)**
# - (c) The client also replaces each `%` in the original message with `%p`. The server undoes both replacements in a
#   single left-to-right pass. **(1)**
# - (c) No line break remains inside a frame, and each `%` now begins a pair that stands for exactly one original
#   byte. **(1)**
#
# Any other correct repair, such as a length before each message, earns both rows of (c) if it is justified. In (b),
# accept any message that contains `%n`.
#
# </details>

# %% [markdown] name="bytes-next" tags=["reading"]
# ### Reading
#
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §4.3.1, on sockets.
# - Python's [Socket Programming HOWTO](https://docs.python.org/3/howto/sockets.html#using-a-socket) compares framing
#   methods.
# - Kettle, [HTTP Desync Attacks](https://portswigger.net/research/http-desync-attacks-request-smuggling-reborn) (2019).
#   PayPal's payment is recorded in [his report](https://hackerone.com/reports/488147).
