# %% [markdown] name="rpc-why" tags=["why"]
# ## Remote procedure calls: a call that is not local
#
# Sun's NFS file system let programs access files on a server with the same calls as local files. In 1994, four Sun
# researchers described the result. If these calls failed when the server did not respond, unprepared programs could
# damage their files, so almost everybody let the calls wait instead. A single crashed server could then freeze many
# computers.
#
# In this part you will make real remote procedure calls and write the code that decides when a call gives up.

# %% name="rpc-setup"
from dslab import Lab, Prediction, Staging, show_without
from dslab.lessons.rpc import run_grpc
from dslab.protocols import rpc
from dslab.protocols.rpc import Request

# %% [markdown] name="rpc-real-task" tags=["play"]
# ### A real call
#
# Many companies use the gRPC framework for their remote calls. You first write an *interface definition*, which lists
# the server's procedures and the fields of their messages. From this, gRPC generates a *stub*: an object with one
# method per procedure, which sends the request and waits for the reply.
#
# ![](stub.svg)
#
# Each call ends with a *status code*, such as `OK`. In Python, any other code raises an exception.
#
# Below, `run_grpc` starts a new process, in which it compiles the definition, starts the server, and passes the stub to
# the client. Although the server and client share this process, their calls go over TCP. The generated module
# `shop_pb2` exists only there, so import it inside your functions. Only their printed output comes back to the
# notebook.
#
# 1. Run the cell. The server appends a gift to the list. Why is the gift missing from the caller's basket?
# 2. Add the field `int32 price = 2;` to `Basket`. Let the server set `request.price = 3`, and print `reply.price`.

# %% name="rpc-real" tags=["play"]
INTERFACE = """
syntax = "proto3";

service Shop {
  rpc Order (Basket) returns (Basket);
  rpc ListSold (Nothing) returns (Basket);
}
message Basket {
  repeated string items = 1;  // a list of texts; 1 is the field's number
}
message Nothing {}
"""

class Shop:
    def Order(self, request, context):
        import grpc
        if not request.items:
            context.abort(grpc.StatusCode.INVALID_ARGUMENT, "the basket is empty")
        request.items.append("gift")
        return request

def order_twice(stub):
    import grpc
    from shop_pb2 import Basket  # generated from the definition

    basket = Basket(items=["bread"])
    reply = stub.Order(basket, timeout=10)
    print("The reply:          ", reply.items)
    print("The caller's basket:", basket.items)
    try:
        stub.Order(Basket(), timeout=10)
    except grpc.RpcError as error:
        print("An empty order:     ", error.code().name, "-", error.details())

run_grpc(INTERFACE, Shop, order_twice)

# %% [markdown] name="rpc-predict-task" tags=["predict"]
# A local function would have changed the caller's own list, but the stub sends bytes, so the server changes only a
# copy. All the caller sees is the reply.
#
# ### When a request is slow
#
# With `timeout=10`, the call has a *deadline* ten seconds after it begins. If no reply has arrived by then, the stub
# ends the call with the status code `DEADLINE_EXCEEDED`. Until the deadline, our stub keeps retrying.
#
# In the lab, the caller c1 and its stub are on the same computer. The server n1 controls a printer and deduplicates
# requests using a table on its disk. Make your prediction, then press play.

# %% name="rpc-predict" tags=["predict"] fold=true
faults = [rpc.cases.slow(0, "stub", "n1", 750), *rpc.cases.PRINT, *rpc.cases.restart(600, "n1")]
system = rpc.cluster()
system.staging = Staging(hidden_notes=("started", "timer"))

Lab(system, schedule=faults, until=1_000, hide_properties=True,
    predict=Prediction(**rpc.questions.LATE_COPY), request="print B", title="A slow request and a crash")

# %% [markdown] name="rpc-deadline-task" tags=["predict"]
# A call can miss its deadline and still take effect. Calling again may repeat the effect, because a new call has a new
# id. The next server records the order but takes too long to reply, and the caller gives up after two seconds.

# %% name="rpc-deadline" tags=["predict"]
class SlowShop:
    def __init__(self):
        self.sold = []

    def Order(self, request, context):
        import time
        self.sold += request.items
        while context.is_active():  # until the caller has given up
            time.sleep(0.01)
        return request

    def ListSold(self, request, context):
        from shop_pb2 import Basket
        return Basket(items=self.sold)

def order_in_a_hurry(stub):
    import grpc
    from shop_pb2 import Basket, Nothing

    try:
        stub.Order(Basket(items=["bread"]), timeout=2)
    except grpc.RpcError as error:
        print("The call ends with:", error.code().name)
    print("The shop has sold: ", stub.ListSold(Nothing(), timeout=10).items)

run_grpc(INTERFACE, SlowShop, order_in_a_hurry)

# %% [markdown] name="rpc-break-task" tags=["play"]
# ### Print a page twice
#
# The counter in part 1.2 could save its effect and the request's id in one step. A printed page is not stored on disk,
# so this server needs two steps. The lab opens after the server has printed but before it saves the id.
#
# 1. Point at n1's lane below "timer: print", so that the left edge shows 140 ms. Click and choose *Crash and restart*.
#    How many pages are printed?
# 2. Set `server` to `rpc.SavesFirst`, which saves the id before printing. Run the cell and repeat step 1. How does the
#    call end?
# 3. Press *Start over*. Now click n1's lane at 80 ms, above "timer: print", and choose *Crash and restart*. What is
#    different?
#
# <details><summary>With the keyboard</summary>
#
# The lab opens at 140 ms, so Tab to the servers, select n1 with the arrow keys, and press Enter. In step 3, first
# press the comma key to step back to the request's arrival. If the run stays paused afterwards, press Space.
#
# </details>

# %% name="rpc-break" tags=["play"] done=["did('crash', 'n1' where len(state.table) == 0 and at >= 110) then did('restart', 'n1') then end", "did('crash', 'n1' where len(state.table) > 0 and at >= 110 and at < 170) then did('restart', 'n1') then end", "did('crash', 'n1' where len(state.table) > 0 and at < 110) then did('restart', 'n1') then end"] targets=["n1's lane below timer: print", "", "*Start over*; n1's lane above timer: print"]
server = rpc.PrintsFirst

Lab(rpc.cluster(server=server), schedule=rpc.cases.PRINT, start=140, until=1_200, request="print B",
    title="A server with a printer")

# %% [markdown] name="rpc-break-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# 1. The server has forgotten the request, so it executes the retry and prints a second page.
# 2. One page is printed, but the call ends with the status code `UNKNOWN`.
# 3. The call again ends with `UNKNOWN`, but nothing is printed.
#
# </details>
#
# In steps 2 and 3, the restarted server finds the same data on its disk, and it can't see the paper. If it prints,
# there may be two pages, and if it doesn't, there may be none. It therefore tells the caller that the outcome is
# unknown.

# %% [markdown] name="write-a-stub-statement" tags=["exercise"]
# ### Exercise: write a stub (25 minutes)
#
# Write the stub that sits between c1 and n1. It receives one call at a time in `on_call`, with `m.command` and
# `m.timeout` (in ms). Replies arrive in `on_reply`, with `m.number`, `m.status` and `m.result`. They may be lost,
# delayed or duplicated.
#
# - Give each call a new id, even if the stub has restarted between calls. Only what you list in `durable` survives a
#   restart: for example, `durable = {"counter": 10}` preserves `self.counter`.
# - Send the request immediately, and retry with the same id every 300 ms until the call ends.
# - The first reply with this id ends the call and supplies its status code and result. However, treat `"UNAVAILABLE"`
#   as no reply, because the server may be ready soon.
# - If the call is still open `m.timeout` ms after it began, end it with `"DEADLINE_EXCEEDED"`.
# - End each call exactly once. Send nothing while no call is open.
#
# | you write | what it does |
# |---|---|
# | `self.send("n1", Request(number, command))` | Sends a request with the id `number`. |
# | `self.finish(status, result)` | Ends the call. You may omit `result`. |
# | `self.set_timer("retry", after=ms)` | Calls `on_retry_timeout` once, `ms` after the timer was last set. |
# | `self.cancel_timer("retry")` | Cancels this timer. The `"deadline"` timer works in the same way. |

# %% name="write-a-stub-exercise" tags=["exercise"] points=8 learned="A stub can end every call in time, but it can't always tell whether the call has run."
class MyStub(rpc.Stub):
    ### BEGIN SOLUTION
    durable = {"calls": 0}
    ### STUB durable = {}
    ### END SOLUTION

    def on_start(self):  # also runs after a restart
        ### BEGIN SOLUTION
        self.pending = None
        ### END SOLUTION

    def on_call(self, sender, m):
        ### BEGIN SOLUTION
        self.calls += 1
        self.pending = m.command
        self.set_timer("deadline", after=m.timeout)
        self.on_retry_timeout()
        ### END SOLUTION

    def on_reply(self, sender, m):
        ### BEGIN SOLUTION
        if self.pending is not None and m.number == self.calls and m.status != "UNAVAILABLE":
            self.close(m.status, m.result)
        ### END SOLUTION

    def on_retry_timeout(self):
        ### BEGIN SOLUTION
        self.send("n1", Request(self.calls, self.pending))
        self.set_timer("retry", after=300)
        ### END SOLUTION

    def on_deadline_timeout(self):
        ### BEGIN SOLUTION
        self.close("DEADLINE_EXCEEDED", None)

    def close(self, code, value):
        self.pending = None
        for timer in ("retry", "deadline"):
            self.cancel_timer(timer)
        self.finish(code, value)
        ### END SOLUTION

# %% [markdown] name="write-a-stub-hints" tags=["hints"]
# 1. Try this on paper: a call ends at its deadline, and the next call begins. Then the reply to the first call arrives,
#    followed by two copies of the reply to the second. Which of the three may end a call? What must your stub remember
#    to tell them apart?
# 2. Remember the latest id, the command, and whether a call is open; only the id needs to survive a restart. A call
#    starts both timers, but a retry restarts only the retry timer. A call can end in two ways, and both must stop the
#    timers and record that no call is open. One helper method can do this for both.

# %% name="write-a-stub-mutant-any-reply" tags=["mutant"] property="Which call does it belong to"
class MyStub(rpc.Stub):
    """Believes that every reply belongs to the open call."""

    durable = {"last": 0}

    def on_start(self):
        self.open = False

    def on_call(self, sender, m):
        self.last, self.asked, self.open = self.last + 1, m, True
        self.set_timer("deadline", after=m.timeout)
        self.on_retry_timeout()

    def on_reply(self, sender, m):
        if self.open and m.status != "UNAVAILABLE":
            self.open = False
            self.finish(m.status, m.result)

    def on_retry_timeout(self):
        if self.open:
            self.send("n1", Request(self.last, self.asked.command))
            self.set_timer("retry", after=300)

    def on_deadline_timeout(self):
        if self.open:
            self.open = False
            self.finish("DEADLINE_EXCEEDED")

# %% name="write-a-stub-mutant-twice" tags=["mutant"] property="no longer waits"
class MyStub(rpc.Stub):
    """Ends the call again for a second copy of the reply."""

    durable = {"last": 0}

    def on_start(self):
        self.open = False

    def on_call(self, sender, m):
        self.last, self.asked, self.open = self.last + 1, m, True
        self.set_timer("deadline", after=m.timeout)
        self.on_retry_timeout()

    def on_reply(self, sender, m):
        if m.number == self.last and m.status != "UNAVAILABLE":
            self.open = False
            self.finish(m.status, m.result)

    def on_retry_timeout(self):
        if self.open:
            self.send("n1", Request(self.last, self.asked.command))
            self.set_timer("retry", after=300)

    def on_deadline_timeout(self):
        if self.open:
            self.open = False
            self.finish("DEADLINE_EXCEEDED")

# %% name="write-a-stub-mutant-new-id" tags=["mutant"] property="recognise this request as a retry" catalogue="F4"
class MyStub(rpc.Stub):
    """Gives each retry a new id."""

    durable = {"last": 0}

    def on_start(self):
        self.open = False

    def on_call(self, sender, m):
        self.last, self.asked, self.open = self.last + 1, m, True
        self.set_timer("deadline", after=m.timeout)
        self.on_retry_timeout()

    def on_reply(self, sender, m):
        if self.open and m.number == self.last and m.status != "UNAVAILABLE":
            self.open = False
            self.finish(m.status, m.result)

    def on_retry_timeout(self):
        if self.open:
            self.last += 1
            self.send("n1", Request(self.last, self.asked.command))
            self.set_timer("retry", after=300)

    def on_deadline_timeout(self):
        if self.open:
            self.open = False
            self.finish("DEADLINE_EXCEEDED")

# %% name="write-a-stub-mutant-moving-deadline" tags=["mutant"] property="whatever happens in between"
class MyStub(rpc.Stub):
    """Starts the time until the deadline again with each retry."""

    durable = {"last": 0}

    def on_start(self):
        self.open = False

    def on_call(self, sender, m):
        self.last, self.asked, self.open = self.last + 1, m, True
        self.set_timer("deadline", after=m.timeout)
        self.on_retry_timeout()

    def on_reply(self, sender, m):
        if self.open and m.number == self.last and m.status != "UNAVAILABLE":
            self.open = False
            self.finish(m.status, m.result)

    def on_retry_timeout(self):
        if self.open:
            self.send("n1", Request(self.last, self.asked.command))
            self.set_timer("retry", after=300)
            self.set_timer("deadline", after=self.asked.timeout)

    def on_deadline_timeout(self):
        if self.open:
            self.open = False
            self.finish("DEADLINE_EXCEEDED")

# %% name="write-a-stub-mutant-gives-up" tags=["mutant"] property="a later retry"
class MyStub(rpc.Stub):
    """Passes UNAVAILABLE on to the caller."""

    durable = {"last": 0}

    def on_start(self):
        self.open = False

    def on_call(self, sender, m):
        self.last, self.asked, self.open = self.last + 1, m, True
        self.set_timer("deadline", after=m.timeout)
        self.on_retry_timeout()

    def on_reply(self, sender, m):
        if self.open and m.number == self.last:
            self.open = False
            self.finish(m.status, m.result)

    def on_retry_timeout(self):
        if self.open:
            self.send("n1", Request(self.last, self.asked.command))
            self.set_timer("retry", after=300)

    def on_deadline_timeout(self):
        if self.open:
            self.open = False
            self.finish("DEADLINE_EXCEEDED")

# %% name="write-a-stub-mutant-only-ok" tags=["mutant"] property="the only one after which"
class MyStub(rpc.Stub):
    """Retries after every error."""

    durable = {"last": 0}

    def on_start(self):
        self.open = False

    def on_call(self, sender, m):
        self.last, self.asked, self.open = self.last + 1, m, True
        self.set_timer("deadline", after=m.timeout)
        self.on_retry_timeout()

    def on_reply(self, sender, m):
        if self.open and m.number == self.last and m.status == "OK":
            self.open = False
            self.finish(m.status, m.result)

    def on_retry_timeout(self):
        if self.open:
            self.send("n1", Request(self.last, self.asked.command))
            self.set_timer("retry", after=300)

    def on_deadline_timeout(self):
        if self.open:
            self.open = False
            self.finish("DEADLINE_EXCEEDED")

# %% name="write-a-stub-mutant-forgets" tags=["mutant"] property="remember after a restart"
class MyStub(rpc.Stub):
    """Keeps its newest id only in memory."""

    def on_start(self):
        self.last, self.open = 0, False

    def on_call(self, sender, m):
        self.last, self.asked, self.open = self.last + 1, m, True
        self.set_timer("deadline", after=m.timeout)
        self.on_retry_timeout()

    def on_reply(self, sender, m):
        if self.open and m.number == self.last and m.status != "UNAVAILABLE":
            self.open = False
            self.finish(m.status, m.result)

    def on_retry_timeout(self):
        if self.open:
            self.send("n1", Request(self.last, self.asked.command))
            self.set_timer("retry", after=300)

    def on_deadline_timeout(self):
        if self.open:
            self.open = False
            self.finish("DEADLINE_EXCEEDED")

# %% name="write-a-stub-mutant-old-reply-stops-retries" tags=["mutant"] property="done to your timers"
class MyStub(rpc.Stub):
    """Stops retrying when an earlier call's reply arrives."""
    durable = {"calls": 0}

    def on_start(self):
        self.pending = None

    def on_call(self, sender, m):
        self.calls += 1
        self.pending = m.command
        self.set_timer("deadline", after=m.timeout)
        self.on_retry_timeout()

    def on_reply(self, sender, m):
        if m.number != self.calls:
            self.cancel_timer("retry")
        if self.pending is not None and m.number == self.calls and m.status != "UNAVAILABLE":
            self.close(m.status, m.result)

    def on_retry_timeout(self):
        self.send("n1", Request(self.calls, self.pending))
        self.set_timer("retry", after=300)

    def on_deadline_timeout(self):
        self.close("DEADLINE_EXCEEDED", None)

    def close(self, code, value):
        self.pending = None
        for timer in ("retry", "deadline"):
            self.cancel_timer(timer)
        self.finish(code, value)

# %% name="write-a-stub-check" tags=["check"] points=2 title="Ends each call once, with the server's status code"
import dslab

dslab.judge_runs("write-a-stub", MyStub, dslab.rpc.steps.REPLIES, minutes=25)

# %% name="write-a-stub-check-retries" tags=["check"] points=2 title="Retries until the deadline"
import dslab

dslab.judge_runs("write-a-stub", MyStub, dslab.rpc.steps.RETRIES, minutes=25)

# %% name="write-a-stub-check-late" tags=["check"] points=2 title="Tells its calls apart, even after a restart"
import dslab

dslab.judge_runs("write-a-stub", MyStub, dslab.rpc.steps.LATE, minutes=25)

# %% name="write-a-stub-hidden" tags=["hidden"] points=2 title="Does all this for many calls on an unreliable network"
import builtins
import dslab

dslab.judge_runs("write-a-stub", MyStub, dslab.rpc.steps.LATE, seeds=builtins.range(6100, 6112))

# %% [markdown] name="rpc-own-task" tags=["play"]
# ### Your stub at work
#
# The lab opens with your stub's first request in transit. The call has a deadline of 550 ms.
#
# 1. Click the request and choose *Drop*. How does the call end?
# 2. Press *Start over*. Click n1, choose *Pause*, and wait until the call has ended.
# 3. Click n1 and choose *Resume*. The caller has given up, but is the page printed?

# %% name="rpc-own" tags=["play"] done=["did('drop' where type == 'Request') then answered('print A within 550')", "did('pause', 'n1') and c1.command != none then answered('print A within 550') and n1.status == 'paused'", "did('pause', 'n1') and c1.command != none then did('resume', 'n1') and c1.command == none then end"] fold=true targets=["stub>n1", "*Start over*; n1", "n1"]
system = rpc.cluster(stub=MyStub)
ending = ("{status=DEADLINE_EXCEEDED?}deadline exceeded", *rpc.Return.label)
system.staging = Staging(captions={"stub": "idle"}, labels={"Return": ending}, tints={"Return": "{status}"},
                         hidden_notes=("timer", "started", "done"))
Lab(system, schedule=[*rpc.cases.LOCAL, rpc.cases.call(0, "print A within 550")], start=25, until=2_000,
    request="print B", title="Your stub")

# %% [markdown] name="rpc-own-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# The dropped request only delays the call, which ends with `OK`. A server that does not respond would have frozen an
# NFS client, but your stub ends the call with `DEADLINE_EXCEEDED` after 550 ms. Once n1 resumes, it prints the page
# anyway.
#
# </details>

# %% [markdown] name="rpc-summary" tags=["reflect"]
# ### In short
#
# A stub makes a remote call look local, but arguments are copied and the call can fail. The stub gives each call a new
# id, reuses it in retries, and accepts only replies that carry it. It gives up at the deadline.
#
# Suppose that the server executes only requests with new ids, saves each id permanently on disk before the effect, and
# replies `OK` only after the effect. Then `OK` means exactly one effect, whereas after `DEADLINE_EXCEEDED` or `UNKNOWN`
# there may be one or none. If a crash can separate the effect from its record, no stub can guarantee exactly-once
# semantics for every procedure.

# %% [markdown] name="rpc-notes" tags=["notes"]
# ### Notes: what a status code tells the caller

# %% [markdown] name="rpc-notes-model" tags=["notes"]
# #### System model
#
# A single caller makes one call at a time, through its stub, to a single server. Messages between the stub and the
# server may be lost, duplicated, reordered or delayed arbitrarily, but not altered or fabricated. The stub and the
# server may pause, crash and restart with their disks intact. The procedure prints a page. The server takes one step at
# a time and may crash between any two steps. A step that prints does nothing else.
#
# ![](printer.svg)
#
# #### Definitions
#
# - An *interface definition* lists a server's procedures, with the types of their arguments and results.
# - A *stub* stands in for a remote procedure on the caller's computer. It marshals the arguments, sends the request,
#   and returns the result or an error. A *server stub* unpacks the request, calls the procedure, and sends the reply.
# - With *call by value*, a procedure receives a copy of each argument, so the caller does not see any changes made to
#   it.
# - The *deadline* of a call is the moment at which the caller stops waiting. It covers all retries of the call.
# - A *status code* indicates whether a remote call succeeded and, if not, what kind of error ended it.
# - An *external effect* of a procedure, such as printing a page or sending an email, takes place outside the server's
#   disk. The server cannot perform the effect and write to its disk in a single step.

# %% [markdown] name="rpc-notes-assumptions" tags=["notes"]
# #### Assumptions
#
# Initially, the server's disk holds no ids. A reply carries the id of the request that it answers.
#
# - **A1.** Each call is given a unique id, even across restarts. Each request carries the id and the page of one call.
# - **A2.** The stub ends a call with `OK` only if a reply carrying that call's id says `OK`.
# - **A3.** The stub fixes the deadline when the call begins, and ends the call if it is still open at the deadline.
# - **A4.** The server accepts a request only if its id is not on disk, and in the same step saves the id as "started".
#   It prints only the pages of accepted requests, at most once per request, and never deletes an id.
# - **A5.** The server saves an id as "done" only after printing a page for that id. It replies `OK` only for an id that
#   is saved as "done".
#
# ```text
# ON Request(id, page):
#     IF id is "done":         reply OK
#     ELSE IF busy:            reply UNAVAILABLE
#     ELSE IF id is "started": reply UNKNOWN
#     ELSE: save "started"; print; save "done"; reply OK
# ```

# %% [markdown] name="rpc-notes-theorem" tags=["notes"]
# #### What a stub can guarantee
#
# **Theorem 1.6.1.** Under A1 to A5, a call ends by its deadline on the stub's clock, unless the stub crashes or pauses.
# Its page is printed at most once, and if the call ends with `OK`, the page has been printed exactly once.
#
# The idea is to use two records, because the server cannot print and save in one step. It saves "started" before
# printing, so that a retry never prints again, and "done" after printing, so that `OK` is always true. After a crash
# between the two records, the server cannot tell whether it has printed, so it replies `UNKNOWN`.
#
# **Proof.**
#
# 1. A running stub ends the call no later than its deadline (A3). Since it needs only its own clock to do so, no lost
#    message can delay it.
# 2. The server saves a request's id to disk when it accepts the request, and never deletes the id. It does not print
#    the page before that step (A4).
# 3. All of a call's requests have the same id (A1). Once the server has accepted one of them, it finds the id on disk
#    (step 2) and accepts none of the others. Hence it prints the page at most once (A4).
# 4. If a call's id is saved as "done", the server has printed a page for that id (A5). Since no other call has the same
#    id (A1), it was this call's page.
# 5. If a call ends with `OK`, a reply carrying its id reported success (A2). The server sends such a reply only for an
#    id that is saved as "done" (A5).
# 6. By steps 4 and 5, the page of such a call has been printed, and by step 3, it has been printed only once. ∎
#
# ![](records.svg)

# %% [markdown] name="rpc-problem-times" tags=["problem"]
# **Problem 1 (4 marks).** A stub sends a request at 0 ms and retries every 300 ms until the call ends. Each message
# takes 50 ms. The server follows A4 and A5, and replies to a new id after 120 ms and to a known one immediately. The
# first request and the first reply are lost. For deadlines at 1000, 620 and 250 ms, say when and how the call ends. How
# many pages are printed in each case? Can the caller infer this number from the status code?
#
# ![](retries.svg)
#
# <details><summary>Solution and marks</summary>
#
# - With 1000 ms, the second request causes the server to print, and the reply to the third gets through. The call ends
#   with `OK` at 700 ms, and one page is printed. **(1)**
# - With 620 ms, it ends with `DEADLINE_EXCEEDED` at 620 ms. One page is printed. **(1)**
# - With 250 ms, it ends with `DEADLINE_EXCEEDED` at 250 ms, before any retry. Nothing is printed. **(1)**
# - Only if the code is `OK`. The other two calls have the same status code but different effects. **(1)**
#
# </details>

# %% name="rpc-problem-times-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    intro="Give three values in each list, for the deadlines at 1000, 620 and 250 ms.",
    ends=Value("when the call ends, in ms", [700, 620, 250], "When does the first reply reach the stub?",
               [([520, 520, 250], "What happens to the first reply that the server sends?"),
                ([820, 620, 250], "Is the id still new when the third request arrives?")]),
    codes=Value('the status codes, each written like "UNAVAILABLE"', ["OK", "DEADLINE_EXCEEDED", "DEADLINE_EXCEEDED"],
                "Has a reply arrived by the deadline, and how does the stub end the call if not?",
                [(["OK", "OK", "DEADLINE_EXCEEDED"], "What has the stub received by 620 ms?")]),
    pages=Value("the pages printed", [1, 1, 0], "Which requests reach the server, and which does it accept?",
                [([1, 0, 0], "Does a missed deadline undo what the server has done?"),
                 ([1, 1, 1], "Which requests does the stub send before 250 ms, and what happens to them?")]),
    inferable=Value("whether the status code always reveals that number: True or False", False,
                    "Do calls with the same status code always print the same number of pages?"),
)

# %% [markdown] name="rpc-notes-without" tags=["notes"]
# #### Drop an assumption
#
# | without | what happens | first false line |
# |---|---|---|
# | A1 | After a restart, the stub gives "print B" the id of "print A". It gets `OK`, but B is never printed. | step 4 |
# | A2 | A late `OK` for "print A" ends the "print B" call before B is printed. | step 5 |
# | A3 | Each retry extends the deadline. The server is down, and the call never ends. | step 1 |
# | A4 | The server prints but crashes before saving the id. When the retry arrives, it prints again. | step 2 |
# | A5 | The server crashes before printing. After the restart, it treats "started" as "done". | step 4 |

# %% name="rpc-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "A1",
    "The call \"print A\" ends with `OK`. Without A1, the stub then restarts and gives the same id to the call "
    "\"print B\".",
    Line("step 2", "The server saves a request's id before it prints the page.", "true",
         "The server has not changed. It saved the id before printing A, and prints nothing else."),
    Line("step 3", "A call's page is printed at most once.", "unjustified",
         "It cites A1, but each call still uses a single id. A is printed once, and B never."),
    Line("step 4", "If a call's id is saved as done, its page has been printed.", "first",
         "The id of “print B” is already saved as done when that call begins, but the page was A. Switch off A1 in "
         "the lab below to see this."),
    Line("step 6", "If a call ends with OK, its page has been printed exactly once.", "later",
         "“print B” does end with OK without a page, but this step rests on one that has already failed."),
)

# %% [markdown] name="rpc-without-task" tags=["notes"]
# Switch off an assumption, press play, and watch the first false line turn red. Switch it back on to see that the same
# faults do no harm.

# %% name="rpc-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(rpc.theory.PROOF, "A4")

# %% [markdown] name="rpc-notes-impossible" tags=["notes"]
# #### What no stub can guarantee
#
# **Theorem 1.6.2.** Consider a procedure with an external effect that cannot be undone and that counts every time it is
# performed. Suppose that the step that performs the effect does nothing else, and that neither the stub nor the server
# can ask whether the effect has been performed. Then no pair consisting of a stub and a server stub performs the effect
# exactly once in every run. This holds even if no message is lost, the caller waits forever, and the server crashes at
# most once and restarts.
#
# The idea is that neither the stub nor the server can distinguish a crash just before the effect from a crash just
# after it.
#
# **Proof.** Suppose that some such pair performs the effect exactly once in every run.
#
# 7. Take a run with one call and no crash. In some step $e$, the server performs the effect.
# 8. Let run $R_0$ be identical until just before $e$, when the server crashes. In run $R_1$, it crashes just after $e$
#    instead. In both, it restarts before any message arrives.
# 9. Step $e$ neither writes to disk nor sends a message, and the crash erases the server's memory. The disk, the stub
#    and the messages in transit are therefore the same in both runs.
# 10. In $R_0$, the effect has not yet occurred. Since it must occur exactly once in every run, the server performs it
#     after the restart.
# 11. Nobody can ask whether the effect has been performed, so by step 9, $R_1$ can continue with exactly the same steps
#     as $R_0$. But then $R_1$ contains one effect before the crash and another after it, which is a contradiction. ∎
#
# ![](crashes.svg)
#
# #### What the theorems do not say
#
# Theorem 1.6.1 does not say that any call succeeds, since every message may be lost. Nor does it say that an effect
# occurs before the deadline: a delayed request can be executed after the call has ended.
#
# ![](late.svg)
#
# Theorem 1.6.2 does not cover every procedure. A counter on the server's disk can be saved in the same step as the id,
# as in part 1.2. If the effect is idempotent, the server can repeat it after a crash, because doing so changes nothing.
# If the printer keeps a list of the ids it has printed, the server can ask the printer. However, the printer must then
# print and record in one step, or it faces the same problem as the server.

# %% [markdown] name="rpc-notes-real" tags=["notes"]
# #### In real systems
#
# gRPC sets no deadline unless the caller specifies one. A request tells the server how much time is left, so that the
# server can abandon work that nobody is waiting for. However, gRPC does not undo what the procedure has already done.
#
# Unlike our lab, gRPC keeps no deduplication table. By default, it therefore retries a request only if it knows that
# the request never reached the server's procedure. This provides at-most-once semantics. A retry policy lets gRPC retry
# calls after selected status codes, in which case the procedure may run several times. For deduplication, you include
# an id in your own message and have your server save it.
#
# | gRPC status code | Has the procedure taken effect? |
# |---|---|
# | `OK` | Yes. With a retry policy, the procedure may have run more than once. |
# | `INVALID_ARGUMENT` | No, if the procedure checks its arguments first. A retry would fail again. |
# | `UNAVAILABLE` | Perhaps. The connection may have broken after the request arrived. |
# | `DEADLINE_EXCEEDED` | Perhaps, and it may still do so later. |
# | `UNKNOWN` | Perhaps. For example, the procedure may have raised an exception halfway through. |

# %% [markdown] name="rpc-notes-transparency" tags=["notes"]
# #### Transparency and its limits
#
# With NFS, a program uses the same call to read a remote file as a local one. The network is transparent to the
# program, which here means invisible. An ideal file service hides seven different things.
#
# | transparency | what is hidden | example |
# |---|---|---|
# | access | how data is represented and accessed | The same call reads local and remote files. |
# | location | where a resource is | The name `/home/ada` does not mention a server. |
# | relocation | that the system moves it while in use | A program keeps reading as its file moves to another server. |
# | migration | that its user moves it | Ada's phone switches networks, and her download continues. |
# | replication | that it has several copies | Ada sees one file, although three servers store it. |
# | concurrency | that others use it too | Ada and Ben append simultaneously, and neither line is corrupted. |
# | failure | that a component fails and recovers | The server restarts, and a retry completes the read. |
#
# Full transparency is impossible. No stub can hide the latency of a distant server, a caller cannot tell a crashed
# server from a slow one, and Theorem 1.6.2 describes a crash that no stub can hide.
#
# Nor is full transparency always desirable. NFS hid failures by waiting, which froze its callers. To hide differences
# between copies, reads or writes must wait for other servers. And anyone who prints a page wants to know where the
# printer is. Middleware such as gRPC therefore hides marshalling but exposes failures through deadlines and status
# codes.
#
# #### Openness
#
# Suppose that a shop publishes its interface definition. Another company generates a Java stub from it and calls the
# shop's Python server without ever seeing its code. The shop can later replace the server without any change to the
# callers.
#
# ![](open.svg)
#
# For this to work, the specification must be complete, stating everything an implementer needs to know, and neutral,
# prescribing no particular implementation. An interface definition alone is not complete, because it gives only names
# and types. It does not say whether a repeated order is delivered twice.
#
# An open system can also be extended. In gRPC, messages carry field numbers, and a program skips any field it does not
# recognise, so you can add a field with a new number without updating all callers. It also helps to separate mechanism
# from policy: gRPC provides the retries, but you choose which calls to retry.
#
# #### Definitions: transparency and openness
#
# - *Distribution transparency* hides from users and programs the fact that resources, such as files, are spread over
#   several computers. Its forms are access, location, relocation, migration, replication, concurrency and failure
#   transparency.
# - *Middleware* is software that sits between applications and operating systems and offers common services, such as
#   remote calls.
# - *Openness* means that components follow published rules for their interfaces and behaviour, so that others can use,
#   replace or extend them. Their code need not be public.
# - *Interoperability* means that implementations from different vendors work together through a common standard.
#   *Portability* means that an application runs unchanged on another system with the same interfaces.

# %% [markdown] name="rpc-problem-transparency" tags=["problem"]
# **Problem 2 (4 marks).** Programs open a remote photo with the same call as a local one, using the name
# `paris-server-2/cat.jpg`. After an edit, they sometimes see the old photo and sometimes the new one. Name one kind of
# transparency that this service provides and two that it lacks, giving reasons. Would retrying indefinitely provide
# full failure transparency?
#
# <details><summary>Solution and marks</summary>
#
# - It has access transparency, because local and remote calls are the same. **(1)**
# - It lacks location transparency, because the name reveals the server. Relocation or migration transparency also
#   counts. **(1)**
# - It lacks replication transparency, because programs notice that copies differ. **(1)**
# - No. If the server stays down, the call never ends, which the user notices. **(1)**
#
# </details>

# %% name="rpc-problem-transparency-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

def kind(prompt, right, question):
    others = [other for other in ("access", "failure", "location", "replication") if other != right]
    return Choice(prompt, right, dict.fromkeys(others, question))

Problem(
    provides=kind("the kind that it provides", "access", "What can a program ignore when it opens a photo?"),
    name=kind("the kind that the name rules out", "location", "What does the name tell you, besides the photo?"),
    old_photo=kind("the kind that the old photo rules out", "replication",
                   "How can the old photo appear again after the new one has been seen?"),
    retrying=Value("whether retrying provides full failure transparency: True or False", False,
                   "What does the user notice if the server stays down?"),
)

# %% [markdown] name="rpc-problem-errors" tags=["problem"]
# #### More problems
#
# **Problem 3 (5 marks).** Assume A1 to A5. The server rejects a request with `INVALID_ARGUMENT` if and only if its
# command is malformed, and never accepts such a request. All of a call's requests carry the same command. The stub
# passes on an error only from a reply with the call's id. Prove that nothing is printed for a call that ends with this
# code.
#
# Now suppose that while it is out of paper, the server also replies `RESOURCE_EXHAUSTED` to a new id and saves nothing.
# The stub ends the call with this code. Can the page still be printed? Fix the server so that it cannot.
#
# <details><summary>Solution and marks</summary>
#
# - The reply carried this call's id. By A1, it answered one of this call's requests, so the command is
#   malformed. **(1)**
# - All the call's other requests carry the same command, so the server accepts none of them. By A4, it prints
#   nothing. **(1)**
# - Yes. The first request is delayed, and a retry is refused. Somebody then adds paper, and the first request
#   arrives. **(1)**
# - The proof fails because this refusal depends on timing as well as on the request. **(1)**
# - Have the server save the id as "refused" before replying. By A4, it then never accepts that id. **(1)**
#
# </details>

# %% [markdown] name="rpc-problem-time-left" tags=["problem"]
# **Problem 4 (4 marks).** A team includes in each request the time remaining until the deadline. The server measures
# this time from the request's arrival and does not print once it has elapsed. The team claims: "If a call ends with
# `DEADLINE_EXCEEDED`, its page is never printed, so the caller can safely make a new call." Give two such calls, one
# whose page is printed before the deadline and one whose page is printed after it. What does the design achieve? What
# should the caller do instead?
#
# <details><summary>Solution and marks</summary>
#
# - The server prints in time, but all its replies are lost. The new call prints a second page. **(1)**
# - A request says "250 ms left" but spends 650 ms in transit. The server believes it has until 900 ms, so it
#   prints. **(1)**
# - A server with a long queue skips work that nobody is waiting for any more. **(1)**
# - The caller should retry with the same id, so the stub must let it choose the id. By A4, the page is then printed at
#   most once. **(1)**
#
# </details>

# %% [markdown] name="rpc-problem-openness" tags=["problem"]
# **Problem 5 (4 marks).** Two companies sell print servers that implement the same published interface definition, but
# keep their code secret. Can such a system be open? Give one example of interoperability and one of portability in this
# system. One server replies `OK` once it has queued a page, the other once it has printed it. What is wrong with the
# specification?
#
# <details><summary>Solution and marks</summary>
#
# - Yes. Openness requires a published specification, but not published code. **(1)**
# - Interoperability: one company's client prints on the other's server. **(1)**
# - Portability: an application written for one company's system runs unchanged on the other's. **(1)**
# - It is incomplete: it gives the type of the reply but not its meaning. **(1)**
#
# </details>

# %% [markdown] name="rpc-problem-copies" tags=["problem", "solution"]
# **Problem 6 (5 marks): Remote procedure calls.** The Python function `bump(x, y)` adds 1 to `x[0]` and then adds 1 to
# `y[0]`. A program sets `a = [0]` and calls `bump(a, a)`. Consider two stubs for a remote call. The first copies each
# argument separately. The second also copies each argument back into the caller's list when the reply arrives.
#
# (a) Say what a stub does in a remote procedure call.
#
# (b) Give the final value of `a` after a local call, and after a remote call through the first stub.
#
# (c) Give the final value of `a` with the second stub.
#
# (d) With the second stub, what can the caller conclude about `a` and about the server if the call fails at its
# deadline?
#
# <details><summary>Solution and marks</summary>
#
# - (a) It marshals the arguments, sends the request, and returns the result or an error to the caller. **(1)**
# - (b) In a local call, `x` and `y` are the same list, so `a` is `[2]`. **(1)**
# - (b) The remote call changes only copies, so `a` stays `[0]`. **(1)**
# - (c) Each of the two copies becomes `[1]`, and both are copied back, so `a` is `[1]`, unlike in the local
#   call. **(1)**
# - (d) `a` is still `[0]`, since no reply has arrived. The function may have run, may run later, or may never
#   run. **(1)**
#
# Only these values earn the rows for (b) and (c). In (d), accept any answer stating that `a` is unchanged and that the
# caller cannot know whether the function runs.
#
# </details>

# %% [markdown] name="rpc-reading" tags=["reading"]
# ### Reading
#
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, chapter 1, on transparency and openness.
# - Waldo, Wyant, Wollrath and Kendall, "A Note on Distributed Computing" (1994), tells the story of NFS.
# - Birrell and Nelson, "Implementing Remote Procedure Calls" (1984), describes automatically generated stubs.
# - gRPC's guides to [deadlines](https://grpc.io/docs/guides/deadlines/) and
#   [status codes](https://grpc.io/docs/guides/status-codes/), and its
#   [design for retries](https://github.com/grpc/proposal/blob/master/A6-client-retries.md).
