# %% [markdown] name="lost-why" tags=["why"]
# ## Retries and deduplication: requests that get lost
#
# On 18 July 2013, the telephone service Twilio repeatedly charged some customers' credit cards. Its billing program
# charged a card whenever the customer's balance was low. After a network fault, the balances could no longer be
# updated, so the program saw no money arrive and tried again.
#
# The clients of a counter will also try again when something goes wrong. In this part you will write a server that
# makes this safe. You will work in labs with a simulated network that you can break. In the labs, a message arrives
# either whole or not at all.

# %% name="lost-setup"
from dslab import Lab, Prediction, show_source, show_without
from dslab.protocols import lost_requests
from dslab.protocols.lost_requests import Reply

# %% [markdown] name="lost-predict-task" tags=["predict"]
# ### What does the client know?
#
# Server n1 keeps a counter whose value is 10, and client c1 sends it the request "add 5". Normally the reply arrives
# after a tenth of a second, but this time a whole second will pass without one.
#
# ![](counter.svg)
#
# In the lab, each computer is drawn as a vertical line, called its *lane*, and time runs downwards. A message appears
# as an arrow between two lanes. The label "#1" marks the client's first request.
#
# Answer the question in the lab as if you were the client. Then, before you read on, press play to see what happened.

# %% name="lost-predict" tags=["predict"] fold=true
Lab(lost_requests.cluster(client=lost_requests.PatientClient), schedule=lost_requests.cases.NO_REPLY,
    predict=Prediction(**lost_requests.questions.NO_REPLY), title="No reply for a second")

# %% [markdown] name="lost-retry" tags=["explain"]
# A client can't wait forever, so it sets a time limit, called a *timeout*. If no reply has arrived by then, it sends
# the same request again. This is called a *retry*.

# %% [markdown] name="lost-play-task" tags=["play"]
# ### Make the server add twice
#
# The client in this lab retries until it gets a reply. You can change a run even after it has happened.
#
# 1. Press play. Then hold the head of the reply's arrow and drag it down so that the reply arrives later. Let go below
#    "timer: retry" once it appears. What is the counter now?
# 2. Press *Start over*. Click the reply and choose *Drop*. What is the counter at the end?
#
# <details><summary>With the keyboard</summary>
#
# Tab to the arrows, select one with ← and →, and press Enter. Choose *Delay…*, enter 300, and press *Apply*.
#
# </details>

# %% name="lost-play" tags=["play"] done=["did('delay' where type == 'Reply') then violated() then end", "did('drop' where type == 'Reply') then answered('add 5')"] fold=true targets=["*Play*; n1>c1 below timer: retry", "*Start over*; n1>c1"]
Lab(lost_requests.cluster(), schedule=lost_requests.cases.ADD, start=75, title="A client that retries")

# %% [markdown] name="lost-play-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# In step 1, no message was lost, but the reply arrived after the timeout, so the client retried and the server added 5
# again. The counter is now 20, or higher if there were several retries.
#
# In step 2, the lost reply also triggers a retry, and the counter ends at 20.
#
# </details>

# %% [markdown] name="lost-compare-task" tags=["explain"]
# ### Three runs that look the same
#
# It would help if the client could tell when a retry is safe. The next cell compares three runs in which the client
# sends its request only once.

# %% name="lost-compare" tags=["explain"] fold="Comparison: Three runs"
print(lost_requests.cases.compare())

# %% [markdown] name="lost-explain" tags=["explain"]
# The client saw the same thing each time, but the counters differ: to the client, the runs are *indistinguishable*. A
# retry would be safe only in the first run, and the client cannot know which run it is in. TCP does not solve this
# problem, because a connection can break at any moment.
#
# ![](silence.svg)
#
# A request that looks like a function call is a *remote procedure call* (RPC). If the request is never repeated, it
# runs once or not at all, which is known as *at-most-once* semantics. If the client retries until it gets a reply, the
# request runs one or more times, giving *at-least-once* semantics.
#
# ### Why the server adds twice
#
# The lab calls this method for each incoming request `m`. `sender` is the client's name, and `self.run` updates the
# counter and returns its new value.

# %% name="lost-explain-source" tags=["explain"]
show_source(lost_requests.Server.on_request)

# %% [markdown] name="lost-explain-number" tags=["explain"]
# The server runs every request that arrives, including retries. Sometimes this is harmless: if you run "set the counter
# to 15" twice in a row, you still get 15. Such a request is called *idempotent*. Since "add 5" is not idempotent, the
# server has to recognise a retry. This is called *deduplication*.
#
# Each client numbers its requests 1, 2, 3 and so on, and a retry keeps the number of the original request. The
# server finds the number in `m.number`.

# %% [markdown] name="remember-replies-statement" tags=["exercise"]
# ### Exercise: remember the replies (15 minutes)
#
# Write a counter server that is shared by several clients. It must run each request only once, but reply to every copy
# of it.
#
# Keep the replies in the `self.replies` dictionary, your *deduplication table*. When a retry arrives, send the stored
# reply. You can start from the code of `on_request` above.

# %% name="remember-replies-exercise" tags=["exercise"] points=5 learned="It is safe to ask again as long as the server keeps its deduplication table."
class RememberingServer(lost_requests.Server):
    """Runs each request once, and gives a retry the same reply."""

    def on_start(self):
        self.replies = {}

    def on_request(self, sender, m):
        ### BEGIN SOLUTION
        asked = (sender, m.number)
        if asked not in self.replies:
            self.replies[asked] = self.run(m.command)
        self.send(sender, Reply(m.number, self.replies[asked]))
        ### END SOLUTION

# %% [markdown] name="remember-replies-hints" tags=["hints"]
# 1. Work through this run on paper: the counter starts at 10, c1 sends "add 5" as its request 1, and the reply is lost.
#    Then c2 sends "add 5" as its own request 1, after which c1 retries. Which of the three messages must run, and what
#    reply must each get?
# 2. A request is identified by its client and its number together, and a tuple can serve as a dictionary key. Look for
#    a stored result before you run anything, and store the result of each new request. Every copy gets the stored
#    result, even if the counter has changed in the meantime. A late copy can arrive after the same client's next
#    request.

# %% name="remember-replies-mutant-runs-again" tags=["mutant"] property="ran the same request twice" catalogue="F3"
class RememberingServer(lost_requests.Server):
    """Believes that a client retries only if its request was not run."""

    def on_start(self):
        self.replies = {}

    def on_request(self, sender, m):
        self.replies[sender, m.number] = self.run(m.command)
        self.send(sender, Reply(m.number, self.replies[sender, m.number]))

# %% name="remember-replies-mutant-runs-first" tags=["mutant"] property="the counter changed again" catalogue="F4"
class RememberingServer(lost_requests.Server):
    """Runs the request before it looks for an old reply."""

    def on_start(self):
        self.replies = {}

    def on_request(self, sender, m):
        first = self.replies.setdefault((sender, m.number), self.run(m.command))
        self.send(sender, Reply(m.number, first))

# %% name="remember-replies-mutant-by-command" tags=["mutant"] property="differ from a retry" catalogue="F5"
class RememberingServer(lost_requests.Server):
    """Takes the same command for the same request."""

    def on_start(self):
        self.replies = {}

    def on_request(self, sender, m):
        if (sender, m.command) not in self.replies:
            self.replies[sender, m.command] = self.run(m.command)
        self.send(sender, Reply(m.number, self.replies[sender, m.command]))

# %% name="remember-replies-mutant-number-only" tags=["mutant"] property="tell them apart" catalogue="F5"
class RememberingServer(lost_requests.Server):
    """Forgets that two clients can use the same number."""

    def on_start(self):
        self.replies = {}

    def on_request(self, sender, m):
        if m.number not in self.replies:
            self.replies[m.number] = self.run(m.command)
        self.send(sender, Reply(m.number, self.replies[m.number]))

# %% name="remember-replies-mutant-silent" tags=["mutant"] property="still waiting" catalogue="F6"
class RememberingServer(lost_requests.Server):
    """Ignores a retry."""

    def on_start(self):
        self.replies = {}

    def on_request(self, sender, m):
        if (sender, m.number) not in self.replies:
            self.replies[sender, m.number] = self.run(m.command)
            self.send(sender, Reply(m.number, self.counter))

# %% name="remember-replies-mutant-counter-now" tags=["mutant"] property="the first reply to c1" catalogue="F6"
class RememberingServer(lost_requests.Server):
    """Recognises a retry, but sends the counter as it is now."""

    def on_start(self):
        self.replies = {}

    def on_request(self, sender, m):
        if (sender, m.number) not in self.replies:
            self.replies[sender, m.number] = self.run(m.command)
        self.send(sender, Reply(m.number, self.counter))

# %% name="remember-replies-check" tags=["check"] points=4 title="Runs each request once and replies to a retry"
import dslab

dslab.judge_runs("remember-replies", RememberingServer, dslab.lost_requests.steps, minutes=15)

# %% name="remember-replies-hidden" tags=["hidden"] points=1 title="Does so for three clients on a bad network"
import builtins
import dslab

dslab.judge_runs("remember-replies", RememberingServer, dslab.lost_requests.steps, seeds=builtins.range(5200, 5220))

# %% [markdown] name="lost-own-task" tags=["play"]
# ### Try to break your server
#
# Run the next cell once your answer is correct.
#
# 1. Click the reply and choose *Drop*, as in the previous lab. The counter now stops at 15.
# 2. Click n1's lane between the lost reply and the retry, and choose *Crash and restart*. Why is the counter wrong
#    again? If it stays at 15, press *Undo* twice and crash n1 before the retry arrives.
#
# <details><summary>With the keyboard</summary>
#
# Step to that moment with the comma and full stop keys. Tab to the servers, select n1 with the arrow keys, and press
# Enter. Once you have chosen, press Space to play.
#
# </details>

# %% name="lost-own" tags=["play"] done=["did('drop' where type == 'Reply') then end", "did('drop' where type == 'Reply') then did('crash', 'n1' where at < 350) then did('restart', 'n1') then end"] fold=true targets=["n1>c1", "n1's lane beside timer: retry"]
Lab(lost_requests.cluster(server=RememberingServer), schedule=lost_requests.cases.ADD, start=75,
    title="Your server")

# %% [markdown] name="lost-own-answer" tags=["play"]
# <details><summary>Why, and how to fix it</summary>
#
# The counter is saved on disk, but your table was only in memory. A server saves everything that its class lists in
# `durable`, so delete `on_start` and add this line to your class:
#
#     durable = {"counter": 10, "replies": {}}
#
# </details>

# %% [markdown] name="lost-summary" tags=["reflect"]
# ### In short
#
# A client that has no reply can't know whether its request has run. Retries provide at-least-once semantics, and
# deduplication provides at-most-once semantics. Each request has a unique id, which its retries reuse. The server looks
# up this id in its deduplication table and runs only new requests. Before replying, it must do this and save the
# request's effect and table entry to disk, all in one step. As long as it keeps the entries, a request that gets a
# reply has run exactly once.

# %% [markdown] name="lost-notes" tags=["notes"]
# ### Notes: when a request runs exactly once

# %% [markdown] name="lost-notes-model" tags=["notes"]
# #### System model
#
# - **M1.** Messages may be lost, duplicated, reordered or delayed arbitrarily, but not altered or fabricated.
# - **M2.** There is one server and any number of clients with distinct names. Server and clients alike may pause, crash
#   and restart. A crash erases memory, but not the disk.
# - **M3.** A request changes only the server's own data. A write reaches the disk either completely or not at all. If a
#   crash erases a request's effect before it is on disk, the request counts as not having run.
#
# #### Definitions
#
# - A *timeout* is a limit on how long a program waits for something, such as a reply.
# - A *retry* is another copy of a request, which a client sends because it has not received a reply.
# - Two runs are *indistinguishable* to a program if it starts in the same state and makes the same observations in
#   both, including its messages and clock readings.
# - A *remote procedure call*, or *RPC*, is a request and its reply, made to look like a function call. Its
#   *call semantics* specify how many times the function may run when messages are lost or computers crash.
# - With *at-least-once* semantics, a request that gets a reply has run one or more times. Without a reply, it may have
#   run any number of times.
# - With *at-most-once* semantics, no request runs twice. Without a reply, a request may have run once or not at all.
# - With *exactly-once* semantics, every request runs once and only once.
# - *Idempotence* means that running a request twice in a row has the same effect as running it once. Such a request is
#   *idempotent*.
# - *Deduplication* means that a receiver recognises further copies of a request by their id and does not run them. A
#   *deduplication table* holds the id and result of each request that has run.

# %% [markdown] name="lost-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/lost_requests/protocol.py", "protocols/lost_requests/theory.py"]
# #### Algorithm: Retries with deduplication
#
# **State.** A client keeps `number` (0) on disk and has at most one open request. The server keeps `counter` (10) and
# `table` (empty) on disk. Each handles one event at a time and writes to its disk before sending any message. Neither
# does anything beyond these rules.
#
# **Messages.** `Reply(number, result)` answers `Request(number, command)`. A request's id consists of its client's name
# and its number.
#
# **A client starts or restarts.**
# - **R1.** Resume with the saved `number` and no open request.
#
# **A client opens a request, or its retry timer expires.**
# - **R2.** Increment `number`, but only for a new request. Send `Request(number, command)`.
# - **R3.** Start the retry timer.
#
# **The server receives `Request`.**
# - **R4.** Look up the request's id in `table`. If it is there, the request has already run, so go to R7.
# - **R5.** Run the command. Its effect and the entry from R6 go to disk in a single write, so that no crash can
#   separate them.
# - **R6.** Record the id and the result in `table`. Never change or delete this entry.
# - **R7.** Reply with the entry's number and result.
#
# **A client receives `Reply` with the number of its open request.**
# - **R8.** Stop the timer, close the request, and return the result.
#
# **Departures.** Real clients give up after a while, and real servers delete old entries.

# %% [markdown] name="lost-problem-arrivals" tags=["problem"]
# **Problem 1 (4 marks).** A counter starts at 10. Requests 1 and 2 from c1 are both "add 5", and request 1 from c2 is
# "add 2". Copies arrive in this order: c1's 1, c2's 1, c1's 1, c1's 2, c2's 1. Give the five replies and the counter's
# final value under R4 to R7. What is the final value without deduplication? Which of "double the counter" and "raise
# the counter to 15 if it is lower" is idempotent?
#
# <details><summary>Solution and marks</summary>
#
# - The replies are 15, 17, 15, 22 and 17. **(1)**
# - The counter ends at 22. **(1)**
# - Without deduplication, all five copies run, and the counter ends at 29. **(1)**
# - Only the second is idempotent. Starting from 10, it gives 15 both times, whereas doubling gives 20 and
#   then 40. **(1)**
#
# </details>

# %% name="lost-problem-arrivals-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    replies=Value("the five replies, as a list", [15, 17, 15, 22, 17], "Which ids does the table hold at each arrival?",
                  [([15, 17, 17, 22, 22], "Where does the result in the reply to a retry come from (R7)?"),
                   ([15, 15, 15, 20, 15], "What does an id consist of, besides the number?"),
                   ([15, 17, 15, 15, 17], "Does the same command make two requests the same request?")]),
    counter=Value("the final value", 22, "How many different requests are there?",
                  [(17, "Is the last reply a new result or a stored one?")]),
    without_table=Value("the final value without deduplication", 29, "How many of the five copies run then?"),
    idempotent=Choice("which request is idempotent", "raise", {
        "double": "Starting from 10, what do you get by doubling once, and by doubling twice?",
        "both": "Starting from 10, does each request leave the same value after one run as after two?",
        "neither": "Starting from 10, does the second run of each request change the counter?"}),
)

# %% [markdown] name="lost-notes-theorem" tags=["notes"]
# #### The theorems
#
# Suppose that the counter is 10 and c1 sends "add 5" with number 1. The server increases the counter to 15 and saves
# this result in its table, but the reply is lost. Because the retry has the same number, the server finds the entry and
# replies with 15 without adding again.
#
# The idea is that the table lists exactly the requests that have run. The steps are numbered consecutively across all
# three proofs.
#
# **Theorem 1.2.1 (At most once).** Under M1 to M3 and R1 to R8, no request runs twice.
#
# **Proof.**
#
# 1. Once a request has run, its id stays in the table. The server records the id and never changes or deletes an entry
#    (R6). The effect and the entry go to disk in a single write, so either both survive a crash or neither does (R5,
#    M2, M3).
# 2. Any other copy that the server handles has the same id, because a retry keeps its number (R2, M1). Since the server
#    handles one event at a time, it looks up this id after the entry has been created.
# 3. By step 1, the server finds the id, so it does not run this copy (R4). No request runs without this lookup (R5). ∎
#
# ![](table.svg)
#
# **Theorem 1.2.2 (Once if answered).** Under M1 to M3 and R1 to R8, a request that gets a reply has run exactly once,
# and the reply contains the result of that run.
#
# **Proof.**
#
# 4. An entry with a request's id holds a result of that request. The server creates an entry only when it runs a
#    request, and entries never change (R5, R6). No other request has this id, since `number` increases with each
#    request and survives a restart (R1, R2, M2).
# 5. The client accepts a reply only if it has the request's number (R8). Such a reply carries the result from the entry
#    with that id (R7, M1), which is on disk (R5).
# 6. By steps 4 and 5, the request has run and the reply contains its result. By Theorem 1.2.1, it has run only once. ∎
#
# ![](reply.svg)
#
# **Theorem 1.2.3 (A reply comes).** Suppose that a client does not crash, and that from some point on both sides keep
# running. Suppose also that any message that keeps being sent keeps arriving. Under M1 to M3 and R1 to R8, the client's
# request then gets a reply, and hence runs exactly once.
#
# **Proof.**
#
# 7. Assume that no reply ever arrives. Then the client sends copies forever (R2, R3), and they keep arriving.
# 8. The server answers each copy with the same reply from its table (R4, R6, R7). Since this reply keeps being sent, it
#    eventually arrives, which contradicts step 7. By Theorem 1.2.2, the answered request has run exactly once. ∎

# %% [markdown] name="lost-notes-without" tags=["notes"]
# #### Drop an assumption
#
# In each run, the counter starts at 10 and c1 sends "add 5".
#
# | without | what happens | first false line |
# |---|---|---|
# | R1 | c1 restarts and reuses number 1 for "add 1". It gets the reply 15, and nothing runs. | step 4 |
# | R2 | The reply is lost, and the retry gets a new number. | step 2 |
# | R3 | The only copy is lost. Theorems 1.2.1 and 1.2.2 still hold. | Theorem 1.2.3 |
# | R4 | The reply is lost, and the server runs the retry without a lookup. | step 3 |
# | R5 | The server saves the counter but crashes before saving the entry. The retry runs the request again. | step 1 |
# | R6 | The server answers a retry and deletes the entry. Then the slow first copy arrives. | step 1 |

# %% name="lost-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "R1",
    "c1 sends \"add 5\" as request 1 and gets the reply 15. Without R1, it then restarts, forgets its number, and "
    "sends \"add 1\" as request 1.",
    Line("step 1", "Once a request has run, its id stays in the table.", "true",
         "Only the client has restarted, and the server keeps its entry."),
    Line("step 2", "Every copy of a request has the same id.", "true",
         "No request changes its id. The trouble is that two requests share one."),
    Line("step 4", "An entry with a request's id holds a result of that request.", "first",
         "The entry with the id of “add 1” holds the result of “add 5”. Switch off R1 in the lab below to see this."),
    Line("Theorem 1.2.2", "A request that gets a reply has run exactly once.", "later",
         "“add 1” is answered without running, but the theorem rests on a step that has already failed."),
)

# %% [markdown] name="lost-without-task" tags=["notes"]
# Switch off an assumption or rule, press play, and watch the first false line of the proof turn red. Then switch it
# back on to see that the same faults do no harm. *Inspect* shows the server's `table`, in which each entry holds the
# client, the request number and the result.

# %% name="lost-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(lost_requests.theory.PROOF, "R6")

# %% [markdown] name="lost-notes-shrink" tags=["notes"]
# #### When the table may shrink
#
# Because the server never deletes an entry (R6), the table grows forever. An entry is needed even after the client has
# received its reply, since a slow copy of the request may still arrive. The server may delete the entry only if no more
# copies can arrive, or if it has some other way to reject late copies.
#
# ![](expiry.svg)
#
# **Proposition 1.2.1.** Suppose that each client gives its requests increasing numbers, even across restarts, and waits
# only for the reply to its latest request. Change R6 so that the server keeps only each client's highest-numbered
# entry. If the server ignores copies with lower numbers, all three theorems still hold.
#
# **Proof.** The number stored for a client never decreases, so once request $k$ has run, the stored number is at least
# $k$. A later copy of $k$ is either answered from the entry or ignored, and does not run again. A reply still comes
# from its own request's entry, so steps 4 to 6 hold when the reply is sent. A copy is ignored only if its client has
# sent a newer request and is therefore no longer waiting for the older one. ∎

# %% [markdown] name="lost-problem-pseudocode" tags=["problem"]
# **Problem 2 (4 marks).** Write pseudocode for the server of Proposition 1.2.1, which keeps one entry per client. Give
# its state and its handler for `Request(k, command)` from client `c`. Numbers start at 1. Specify what is written to
# disk, and when.
#
# <details><summary>Solution and marks</summary>
#
# ```text
# ON DISK: counter; for each client c: last[c] = 0, result[c]
# ON Request(k, command) from c:
#     IF k > last[c]:
#         result[c] = run(command)
#         last[c] = k
#         save counter, last[c] and result[c] in one write
#     IF k = last[c]:
#         SEND Reply(k, result[c]) to c
# ```
#
# - The disk holds a number and a result for each client. **(1)**
# - Only a request with a higher number runs. **(1)**
# - An equal number gets the stored result, and a lower one is ignored. **(1)**
# - The effect and the entry are saved in a single write, before the reply. **(1)**
#
# </details>

# %% name="lost-problem-pseudocode-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    intro="To test your pseudocode, let the entry for `c` have the number 7. List what the server does with a request, "
          'in order, using the words `"reply"`, `"run"` and `"save"`. Write `[]` if it does nothing.',
    request_6=Value("the steps for k = 6", [], "Is the client still waiting for this request?",
                    [(["reply"], "To which request does the stored result belong?"),
                     (["run", "save", "reply"], "Could this request have run already?")]),
    request_7=Value("the steps for k = 7", ["reply"], "Has this request run, and why might the client send it again?",
                    [([], "If the first reply was lost, how does the client get its result?")]),
    request_8=Value("the steps for k = 8", ["run", "save", "reply"], "What do R5 to R7 do with a new request?",
                    [(["run", "reply", "save"], "What happens if the server crashes just after replying?"),
                     (["save", "run", "reply"], "Is there a result to save before the command has run?")]),
    saved=Choice("what goes to disk in a single write", ["counter", "number", "result"],
                 {"command": "Does the server ever look at a command again once it has run?"},
                 "After a crash, what does the server need to recognise a retry, answer it and keep counting?"),
)

# %% [markdown] name="lost-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# The theorems do not guarantee exactly-once semantics in every run. If a client crashes or gives up, its request runs
# either once or not at all. The client does not know which, because it cannot tell a lost request from a lost reply.
#
# Unless the server never crashes, the theorems do not cover a table that is kept only in memory, as in the exercise. A
# crash would erase an entry but leave the effect on disk (violating R5), so a retry would run the request again.
#
# Nor do the theorems cover effects outside the server's disk, such as sending an email. The server cannot send an email
# and save an entry in one step, so it may crash between the two. If it sends first, the retry sends the email again; if
# it saves first, the email is never sent.
#
# #### In real systems
#
# A shop can include an `Idempotency-Key` in each request to the Stripe payment service. This key serves as the
# request's id, and Stripe answers a retry with the saved reply. Since Stripe may delete a key after 24 hours, the shop
# must not retry any later than that.
#
# TCP also numbers its bytes, retransmits them and discards duplicates, but only within a single connection. If a client
# retries over a new connection, TCP treats the retry as new data.

# %% [markdown] name="lost-problem-expiry" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** A client sends all copies of a request within 10 s of the first. The server handles each copy
# either within 2 s of its being sent or not at all. All clocks are exact, and R1 to R8 hold, except that the server
# deletes each entry 13 s after creating it. Prove that no request runs twice. Why is this rule not safe in our system
# model?
#
# <details><summary>Solution and marks</summary>
#
# - Let the first copy be sent at time $t$. The entry is created no earlier, so it remains until at least
#   $t + 13$. **(1)**
# - Every copy is sent by $t + 10$, so it is handled by $t + 12$ or not at all. **(1)**
# - Hence, once the request has run, every further copy finds the entry and does not run (R2, R4, R5). **(1)**
# - Our model places no bound on delays or pauses. A copy may be handled after the entry has been deleted, in which case
#   the request runs again. **(1)**
#
# </details>

# %% [markdown] name="lost-problem-idempotent" tags=["problem"]
# **Problem 4 (4 marks).** A team allows only requests such as "set the counter to 15", and argues: "These are
# idempotent, so we can retry without a table." There is one client, which waits for each reply before sending its next
# request. Give a run in which the counter ends with a value other than the last one set. Why does idempotence not help?
# Repair the design.
#
# ![](sets.svg)
#
# <details><summary>Solution and marks</summary>
#
# - The first copy of "set 15" is delayed. A retry runs, and the client gets its reply. **(1)**
# - The client sends "set 20" and gets its reply. Then the delayed copy arrives, and the counter ends at 15. **(1)**
# - Idempotence covers running a request twice in a row, but here another request runs in between. **(1)**
# - Number the requests, and have the server save the highest number together with the counter and ignore copies with
#   lower numbers. A deduplication table also earns this mark. **(1)**
#
# </details>

# %% [markdown] name="lost-problem-measure" tags=["problem"]
# **Problem 5 (4 marks).** Measure it yourself. A client retries "add 5" until it gets a reply, and the server does not
# deduplicate. Each request and each reply is lost with probability $p$. For $p$ = 0, 0.25, 0.5 and 0.75, measure how
# many times the request runs, on average over at least 200 seeds, and plot the result. Explain the curve, and predict
# the average for $p = 0.9$. Which lost messages cause the extra runs?
#
# <details><summary>Solution and marks</summary>
#
# ```python
# import matplotlib.pyplot as plt
#
# from dslab import at, problems, simulate
# from dslab.protocols import lost_requests
#
# def average_runs(loss):
#     schedule = [at(0, "link", source="c1", target="n1", loss=loss),
#                 at(0, "link", source="n1", target="c1", loss=loss),
#                 at(0, "request", command="add 5")]
#     runs = []
#     for seed in range(200):
#         trace = simulate(lost_requests.cluster(), seed=seed, schedule=schedule, until=60_000)
#         runs.append((lost_requests.cases.counter(trace) - 10) / 5)
#     return sum(runs) / len(runs)
#
# losses = [0, 0.25, 0.5, 0.75]
# averages = [average_runs(loss) for loss in losses]
# plt.plot(losses, averages, marker="o")
# plt.xlabel("probability of losing a message")
# plt.ylabel("runs per request")
# plt.show()
#
# problems.check("lost-problem-measure", averages=averages, predicted=10, cause="replies")
# ```
#
# - The averages are about 1, 1.3, 2 and 4, so the curve gets steeper as $p$ grows. **(1)**
# - Each run produces a reply, which arrives with probability $1 - p$. The runs continue until one does, so their
#   expected number is $1/(1 - p)$. **(1)**
# - For $p = 0.9$, this gives 10 runs. **(1)**
# - Only lost replies cause extra runs. A lost request costs time, but never runs. **(1)**
#
# </details>

# %% name="lost-problem-measure-key" tags=["key"]
from dslab import at, simulate
from dslab.problems import Choice, Judged, Problem, Value
from dslab.protocols import lost_requests

LOSSES = [0, 0.25, 0.5, 0.75]

def measure(loss):
    schedule = [at(0, "link", source="c1", target="n1", loss=loss), at(0, "link", source="n1", target="c1", loss=loss),
                at(0, "request", command="add 5")]
    traces = (simulate(lost_requests.cluster(), seed=seed, schedule=schedule, until=60_000) for seed in range(200))
    return sum((lost_requests.cases.counter(trace) - 10) / 5 for trace in traces) / 200

def judge(averages):
    for loss, average in zip(LOSSES, averages, strict=True):
        # The number of runs is geometric. Five standard errors admit any 200 seeds.
        expected, error = 1 / (1 - loss), (loss / 200) ** 0.5 / (1 - loss)
        if not abs(average - expected) <= 5 * error + 0.001:
            if average > expected:
                return f"Your average for {loss} is too high. By how much does each run change the counter?"
            return f"Your average for {loss} is too low. Do you count the first run, and does the client get its reply?"
    return None

Problem(
    starter="""
        import matplotlib.pyplot as plt

        from dslab import at, simulate
        from dslab.protocols import lost_requests

        def average_runs(loss):
            schedule = [at(0, "link", source="c1", target="n1", loss=loss),
                        at(0, "link", source="n1", target="c1", loss=loss),
                        at(0, "request", command="add 5")]
            # simulate(lost_requests.cluster(), seed=1, schedule=schedule, until=60_000) returns a trace,
            # and lost_requests.cases.counter(trace) is the counter's final value. It starts at 10.
            raise NotImplementedError

        losses = [0, 0.25, 0.5, 0.75]
        # Call average_runs for each loss, and draw the averages with plt.plot.
    """,
    averages=Judged("a list of the four averages", lambda: [measure(loss) for loss in LOSSES], judge,
                    [([15, 16.7, 20, 30], "too high"), ([1, 1.78, 4, 16], "too high"), ([0, 0.33, 1, 3], "too low")]),
    predicted=Value("the average that you predict for p = 0.9", 10, "How do your averages relate to 1 - p?",
                    [(100, "Does every copy that the client sends run?"), (9, "Have you counted the first run?")],
                    within=0.5),
    cause=Choice("the lost messages that cause extra runs", "replies", {
        "requests": "How often does a lost request run?",
        "both": "What do you measure if only one of the two links loses messages?"}),
)

# %% [markdown] name="lost-problem-record-first" tags=["problem", "solution"]
# **Problem 6 (5 marks): A counter and its client.** A server's counter starts at 10, and each reply contains the new
# value. The only client sends three requests without waiting: number 1 is "add 1", number 2 is "add 2", and number 3 is
# "add 4". It retries each until it gets a reply. The server stores only the highest number that it has run and the
# corresponding reply. It runs a copy with a higher number, resends the reply for the same number, and ignores lower
# numbers. There are no crashes, and copies arrive in the order 1, 3, 2, 3, 2.
#
# (a) Give the replies and the counter's final value.
#
# (b) What happens to request 2?
#
# (c) Give the final value if the server runs lower-numbered copies instead of ignoring them.
#
# (d) Design a server that runs each request once and answers it, but can still delete old replies. The client must not
# have to wait, but you may add a field to its requests.
#
# <details><summary>Solution and marks</summary>
#
# - (a) The replies are 11, 15, none, 15 and none. The counter ends at 15. **(1)**
# - (b) Request 2 never runs and never gets a reply, so the client retries forever. **(1)**
# - (c) If lower-numbered copies run, request 2 runs twice and the counter ends at 19. **(1)**
# - (d) The server stores a reply for each number that it has run, and runs only numbers not among these. Each copy also
#   carries the lowest number for which the client is still waiting. **(1)**
# - (d) The server remembers the highest such limit, deletes the replies below it, and ignores copies below it. **(1)**
#
# Any other design earns the first row of (d) if it runs each request once and answers it. It earns the second if it
# deletes replies without allowing a late copy to run again.
#
# </details>

# %% [markdown] name="lost-next" tags=["reading"]
# ### Reading
#
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §8.3.2, on RPC semantics in the presence of failures.
# - Birrell and Nelson, "Implementing Remote Procedure Calls" (1984).
# - Stripe's documentation on [idempotent requests](https://docs.stripe.com/api/idempotent_requests).
# - [Twilio's report](https://www.twilio.com/blog/2013/07/billing-incident-post-mortem-breakdown-analysis-and-root-cause.html).
