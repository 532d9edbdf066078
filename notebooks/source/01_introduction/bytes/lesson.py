# %% [markdown] name="bytes-why" tags=["why"]
# ## Sockets and framing: bytes, not messages
#
# In 2019, the security researcher James Kettle showed how he had replaced a script on PayPal's login page. Two
# computers read the same bytes but disagreed about where his request ended. The bytes that were left over became the
# start of the next request. He could have read passwords, and PayPal paid him \$18,900 for his report.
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
# sends one. Each side has a *socket*, which is its end of the connection. Sockets carry bytes, which Python writes as
# `b"…"`.
#
# ![](sockets.svg)
#
# Below, `sendall` sends bytes, `recv` receives them, and `decode` turns them into text. The comments show the same
# steps in the pseudocode of the course.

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
# A computer can run many servers, so each one has a number, its *port*. Ours asks for port 1234. The server and the
# client have to run at the same time, so `Thread` runs the server in the background.

# %% name="bytes-run" tags=["play"]
with listen(1234) as server_socket:  # CREATE ServerSocket at port 1234
    server = Thread(target=run_server, args=[server_socket])
    server.start()
    run_client(server_socket.getsockname())  # the server's address and port
    server.join()                            # waits until the server has finished

# %% [markdown] name="bytes-predict-task" tags=["predict"]
# ### Two messages
#
# The next server keeps a counter. A client sends it `add 100` and `add 250`, each with its own `sendall`. The server
# is busy and calls `recv` a little later. Run the cell, and answer its question before you read on.

# %% name="bytes-predict" tags=["predict"] fold="Chart: Two messages"
show_reads([b"add 100", b"add 250"], predict=Prediction(**questions.TWO_SENDS))

# %% [markdown] name="bytes-break-task" tags=["play"]
# ### Make the server add a wrong number
#
# In the next picture, you decide how many bytes have arrived when the server first reads. The bytes are cut into two
# pieces. Drag the cut until the server adds a number that the client never sent.
#
# <details><summary>With the keyboard</summary>
#
# Tab to the cut and move it with ← and →.
#
# </details>
#
# <details><summary>Answer</summary>
#
# With the cut after 5 bytes the server adds 1, and after 6 bytes it adds 10. The text `add 1` looks like a complete
# message, so the server cannot know that two more digits are on their way.
#
# </details>

# %% name="bytes-break" tags=["play"] fold="Chart: Cut the bytes"
show_reads([b"add 100", b"add 250"], cuts=[7])

# %% [markdown] name="bytes-explain-framing" tags=["explain"]
# ### Mark the end of each message
#
# The two sockets are connected by a protocol called TCP. It delivers the bytes in the right order. But it does not
# remember where one `sendall` ended and the next one began: it carries a *byte stream*. `recv(1024)` waits for at least
# one byte, and returns those that have arrived by then, up to 1024.
#
# So the client has to show where a message ends. For example, it can put a line break, `\n`, after each message. The
# server then collects bytes until it finds this *delimiter*. Marking messages in a byte stream is called *framing*.

# %% [markdown] name="cut-messages-statement" tags=["exercise"]
# ### Exercise: cut the stream into messages (10 minutes)
#
# Write a function that finds the complete messages. The server calls it after each read:
#
# - `kept` holds the bytes that were left over from the last call. At first it is `b""`.
# - `arrived` is what `recv` has just returned. It can end anywhere, even between the two bytes of the letter ë.
#
# Return two things: a list of the complete messages, without their `\n`, and the remaining bytes to keep.
#
# For example, `cut_messages(b"add 1", b"00\nadd")` returns `[b"add 100"], b"add"`. A message may be empty.
# Only `\n` ends a message, and its spaces belong to it.

# %% name="cut-messages-exercise" tags=["exercise"] points=5 learned="A program has to find the end of each message itself."
def cut_messages(kept, arrived):
    """Returns the complete messages and the bytes to keep."""
    ### BEGIN SOLUTION
    *messages, rest = (kept + arrived).split(b"\n")
    return messages, rest
    ### END SOLUTION

# %% [markdown] name="cut-messages-hints" tags=["hints"]
# 1. On paper, let `kept` be `b"ad"` and `arrived` be `b"d 1\nadd 2\nge"`. Write them as one row of bytes, and mark
#    each line break. Which pieces are complete, and which one may still grow?
# 2. Treat the kept bytes and the new bytes as one stream, and cut it at every line break. The piece after the last
#    line break is never a message, even if it is empty. A read may hold no line break, or several. Work with bytes
#    throughout: they have a `split` method, just as text has.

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
# Each message now ends with `\n`, and the row "Your server" uses your function. Drag the two cuts, and watch which
# bytes your server keeps for the next read.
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
# TCP carries a byte stream, so one read may hold half a message, or several. Client and server therefore need framing.
# The client ends each message with a delimiter. The server appends each read to the bytes that it has kept, takes out
# every complete message, and keeps the rest. If no message contains the delimiter, the server finds exactly the
# messages that have arrived completely, however the stream is cut.

# %% [markdown] name="bytes-notes" tags=["notes"]
# ### Notes: why framing finds every message

# %% [markdown] name="bytes-notes-model" tags=["notes"]
# #### System model
#
# One client sends messages to one server over one connection, which carries a byte stream. The bytes may take any time
# to arrive, and a read may end after any byte. The connection may break at any moment, and then no more bytes arrive.
# The server starts each connection with no bytes kept.
#
# #### Definitions
#
# - A *socket* is a program's end of a network connection.
# - A *port* is a number that tells apart the servers on one computer.
# - A *byte stream* delivers bytes unchanged, in order, and without gaps or repetitions. It does not record how the
#   sender grouped them. If the connection breaks, the end of the stream may be missing.
# - *Framing* is a rule by which the receiver of a byte stream finds where each message begins and ends. A *frame* is a
#   message together with the bytes that this rule adds.
# - A *delimiter* is a byte, or a fixed sequence of bytes, that marks the end of a message.
# - *Marshalling* turns a value, such as a number or a list, into the bytes of a message. The receiver reverses this to
#   get the value back.
# - An *invariant* is a statement that is true in every state of every run. To prove one, show that it holds at first,
#   and that every action keeps it true.
#
# For example, marshalling turns the number 350 into the three bytes of the text `350`. Framing then adds a line break.

# %% [markdown] name="bytes-notes-assumptions" tags=["notes"]
# #### Assumptions
#
# Our delimiter is one byte. The bytes that the server keeps between reads are its buffer.
#
# - **A1.** The client sends each message with one delimiter after it, and sends nothing else.
# - **A2.** No message contains the delimiter.
# - **A3.** The server appends each read to its buffer. Apart from this, the buffer changes only by A4.
# - **A4.** The server takes out a message only if the buffer holds a delimiter. It removes the first delimiter and all
#   bytes before it. These bytes are the message.
# - **A5.** After each read, the server takes out messages until the buffer holds no delimiter. We then say that the
#   server has handled the read.
#
# ```text
# ON a read:
#     append its bytes to buffer                     (A3)
#     WHILE buffer holds a delimiter:                (A5)
#         take out the bytes before the first one,
#         and remove that delimiter                  (A4)
# ```

# %% [markdown] name="bytes-notes-theorem" tags=["notes"]
# #### The theorem
#
# **Theorem 1.1.1 (Framing).** Under A1 to A5, the following holds whenever the server has handled a read. It has taken
# out exactly the messages whose frames it has read completely: each once, unchanged, and in order.
#
# The idea is that client and server both cut the same bytes at every delimiter. So the places at which the reads end
# don't matter.
#
# **Proof.**
#
# 1. Each frame ends with a delimiter (A1), and has no other (A2).
# 2. Write down the messages taken out, each with a delimiter, and then the buffer. The result is exactly the bytes read
#    so far. This holds at first, when both are empty. A read adds the same bytes to both (A3). Taking out a message
#    only moves bytes from the front of the buffer to the end of the messages (A4).
# 3. No message taken out contains a delimiter, because the server cuts at the first one (A4). After a handled read, the
#    buffer contains none either (A5).
# 4. So cutting the bytes read at every delimiter gives the messages taken out, and a rest. In a byte stream, the bytes
#    read are a beginning of the frames sent (A1). By step 1, the same cuts give the messages of the complete frames,
#    and a rest. So both lists of messages are equal. ∎
#
# ![](pieces.svg)
#
# Step 2 is an invariant. We had to check only the start and two kinds of action, and not every way to cut the stream.
# This is why many proofs in this course use an invariant.

# %% [markdown] name="bytes-notes-without" tags=["notes"]
# #### Drop an assumption
#
# In each run, the client wants to add 100 and 250. The first read ends inside a message, and the second brings the
# rest.
#
# | without | what happens | first false line |
# |---|---|---|
# | A1 | The first message has no delimiter. The server takes out `add 100add 250`. | step 1 |
# | A2 | A line break has got into the number 100. The server takes out `add 1` and `00`. | step 1 |
# | A3 | The server forgets the first read, `add 1`. It takes out `00` instead of `add 100`. | step 2 |
# | A4 | The server treats the rest of a read as a message, and adds 2 instead of 250. | step 2 |
# | A5 | The server takes out at most one message for each read. `add 250` stays in the buffer. | step 3 |

# %% [markdown] name="bytes-without-task" tags=["notes"]
# Switch an assumption off, and watch the first false line turn red. Then switch it on, and see the same cut do no harm.

# %% name="bytes-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(theory.PROOF, "A5")

# %% [markdown] name="bytes-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# The theorem does not say that a message arrives. When `sendall` returns, the bytes may still be on the client's
# computer. If the connection then breaks, the client can't tell which messages the server has taken out.
#
# The theorem sets no limit on the buffer. A client that never sends a delimiter can fill the server's memory. Real
# servers therefore refuse frames above some size.
#
# #### In real systems
#
# The bytes of a photo can contain a line break, so the server would cut the photo in two (A2). The usual cure is to
# send the length of each message before the message. The receiver then counts bytes and searches for no delimiter, so a
# message may contain any byte. The framework gRPC sends the length in four bytes, and usually marshals the message in a
# format called Protocol Buffers.
#
# ![](frames.svg)
#
# HTTP/1.1 ends each line of a request's header with a delimiter. For the body, it has two rules: one length for the
# whole, or a length for each piece. In his attack, Kettle used both rules in one request. Two computers on the
# request's way followed different rules, so they disagreed about where the next request began. Framing works only if
# every reader of a stream uses the same rule.
#
# The protocol UDP needs no such framing, because it carries separate messages. But it may lose, repeat or reorder them.

# %% [markdown] name="bytes-problem-reads" tags=["problem"]
# #### Problems
#
# **Problem 1 (4 marks).** A client sends `add 1`, `add 20` and `get`, each followed by a line break. The server's reads
# have 4, 10 and 3 bytes. For each read, give the messages that the server takes out, and its buffer afterwards. In how
# many ways could this stream be cut into reads, none of them empty?
#
# <details><summary>Solution and marks</summary>
#
# - The first read gives no message. The buffer holds `add` and a space. **(1)**
# - The second gives `add 1` and `add 20`. The buffer holds `g`. **(1)**
# - The third gives `get`, and the buffer is empty. **(1)**
# - A read may or may not end in each of the 16 gaps between 17 bytes. This makes $2^{16} = 65536$ ways. **(1)**
#
# </details>

# %% [markdown] name="bytes-problem-length" tags=["problem"]
# **Problem 2 (5 marks).** A frame now consists of one byte with the length of the message, and then the message. Give
# the server's rule. Prove by induction that it takes out exactly the messages of the complete frames. Which assumption
# replaces A2?
#
# <details><summary>Solution and marks</summary>
#
# - Let $k$ be the first byte of the buffer. If at least $k$ more bytes follow, remove $k + 1$ bytes. The last $k$ of
#   them are the message. Repeat this as long as possible. **(1)**
# - The invariant is that the server has taken out the first $j$ messages, and its buffer holds all bytes read after
#   frame $j$. At first, this holds with $j = 0$, and a read keeps it true. **(1)**
# - So $k$ is the length of message $j + 1$. The rule removes exactly its frame, and the invariant holds for
#   $j + 1$. **(1)**
# - The rule stops only when frame $j + 1$ is not complete, so no complete frame is left. **(1)**
# - A message may contain any bytes, but at most 255 of them. **(1)**
#
# </details>

# %% [markdown] name="bytes-problem-silence" tags=["problem"]
# **Problem 3 (4 marks).** A team uses no delimiter. Its client waits 100 ms after each message. Its server ends a
# message when no byte has arrived for 50 ms. All tests on one computer pass. Give a run that joins two messages, and a
# run that splits one. Would longer waits make the design correct in our system model? Name one more cost of them.
#
# <details><summary>Solution and marks</summary>
#
# - The first message is delayed by 100 ms more than the second. Both arrive together, and the server treats them as
#   one. **(1)**
# - `add 1` arrives, and the `00` of the same message arrives 60 ms later. The server adds 1. **(1)**
# - No. Delays have no limit, so both runs exist for any waits. **(1)**
# - The waits limit the speed. Even now, a client can send only about ten messages per second. **(1)**
#
# </details>

# %% [markdown] name="bytes-problem-escape" tags=["problem", "solution"]
# **Problem 4 (5 marks): Messages over TCP.** A client ends each message with a line break. Inside a message, it first
# replaces each line break by the two bytes `%n`. The server cuts the stream at line breaks, and replaces each `%n` by a
# line break.
#
# (a) Define framing, and say why a program that uses TCP needs it.
#
# (b) Give a message that arrives changed.
#
# (c) Repair the design, and say why every message now arrives unchanged.
#
# <details><summary>Solution and marks</summary>
#
# - (a) Framing is a rule by which the receiver of a byte stream finds where each message begins and ends. **(1)**
# - (a) TCP does not record how the sender grouped the bytes, so a read may hold part of a message, or several. **(1)**
# - (b) The message `5%n` is sent as it is, but arrives as `5` and a line break. **(1)**
# - (c) The client also replaces each `%` of the original message by `%p`. The server undoes both replacements in one
#   pass from left to right. **(1)**
# - (c) No line break remains inside a frame. Each `%` now begins a pair that stands for exactly one original
#   byte. **(1)**
#
# Another correct repair, such as a length before each message, earns both rows of (c) if the reason is given. In (b),
# accept any message that contains `%n`.
#
# </details>

# %% [markdown] name="bytes-next" tags=["reading"]
# ### Reading
#
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §4.3.1, on sockets.
# - Python's [Socket Programming HOWTO](https://docs.python.org/3/howto/sockets.html#using-a-socket) compares ways of
#   framing.
# - Kettle, [HTTP Desync Attacks](https://portswigger.net/research/http-desync-attacks-request-smuggling-reborn) (2019).
#   PayPal's payment is in [his report](https://hackerone.com/reports/488147).
