# %% [markdown] name="debugging-title"
# # Debugging a protocol
#
# Because a simulated run can be repeated exactly, a lab can show the lines that ran on each server, both forwards and
# backwards. In this workshop you will use this to find two bugs that we have planted. We estimate that it takes 45
# minutes.
#
# You might spot these bugs just by reading the code. Follow the steps anyway, because you will need the same tools for
# servers with ten times as much code. Work through [part 1.2](../01-introduction.ipynb#lost-requests), on retries,
# before you start. This guide is most useful if you read it before you [build Raft](build-raft.ipynb).

# %% name="debugging-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("debugging")

# %% [markdown] name="seats-why" tags=["why"]
# <a id="seats"></a>
# ## Safety bugs: a seat is sold twice
#
# You arrive at the cinema to find somebody sitting in your seat, and you both have a ticket for it. Yet there is
# nothing wrong with the code that issued the second ticket: it trusted a value that had gone wrong much earlier. In
# this part you will trace such a value back to the line that wrote it.

# %% name="seats-setup"
from dslab import ClientReply, Lab, Node, Prediction
from dslab.lessons.debugging import questions, seats
from dslab.lessons.debugging.seats import CheckCard

# %% [markdown] name="seats-predict-task" tags=["predict"]
# ### A ticket office
#
# A client asks the office for seat A, B or C. The office holds the seat for this client and sends `CheckCard` to the
# bank. If the answer is `Approved`, the client gets a ticket and keeps the seat. If it is `Declined`, the client loses
# the seat. The bank always declines c1's card and approves all the others.
#
# Messages can be slow, but no server crashes. Each client makes one request. After 300 ms without a reply, it tries the
# next server, and the bank redirects it to the office.
#
# Make your prediction, then press play.

# %% name="seats-predict" tags=["predict"] fold=true
Lab(seats.cluster(clients=1), schedule=[seats.slow_bank(0, 700), seats.book(0, "c1", "A")], until=900,
    predict=Prediction(**questions.SLOW_BANK), title="A slow bank")

# %% [markdown] name="sold-twice-statement" tags=["exercise"]
# ### Exercise: find out why a seat is sold twice (15 minutes)
#
# Find and repair the bug in this office. A *safety* property says that something bad never happens, and our office must
# satisfy two such properties:
#
# - No two clients have tickets for the same seat.
# - A client is told "taken" if another client has booked the seat or is waiting for the bank's answer about it.
#   Otherwise the client is told "booked" if the bank approves its card, and "declined" if it does not.
#
# **For now, delete only the line with `raise`.** Run the cell and its check, which will fail and open a lab. Then
# follow the steps below that lab.

# %% name="sold-twice-exercise" tags=["exercise"] points=2 learned="A property can be violated long after the mistake. Trace messages and values backwards until you reach a line that turns correct values into a wrong one."
class Office(Node):
    def on_start(self):
        ### BEGIN SOLUTION
        ### STUB raise NotImplementedError  # delete this line to begin
        # The repair is in on_declined.
        ### END SOLUTION
        self.holder = {"A": None, "B": None, "C": None}  # the client that holds or has booked each seat
        self.tickets = {}  # each client's seat

    def on_client_request(self, sender, m):
        seat = m.command
        if self.holder[seat] in (None, sender):
            self.holder[seat] = sender
            self.send("bank", CheckCard(sender, m.number, seat))
        else:
            self.send(sender, ClientReply(m.number, True, "taken"))

    def on_approved(self, sender, m):
        self.tickets[m.client] = m.seat
        self.send(m.client, ClientReply(m.number, True, "booked"))

    def on_declined(self, sender, m):
        ### BEGIN SOLUTION
        ### STUB self.holder[m.seat] = None
        if self.holder[m.seat] == m.client:
            self.holder[m.seat] = None  # only this client loses the seat
        ### END SOLUTION
        self.send(m.client, ClientReply(m.number, True, "declined"))

# %% [markdown] name="sold-twice-hints" tags=["hints"]
# 1. Follow the steps below the check until you see the list of writes to the holder of seat A. Which of them takes the
#    seat away from c2? Look at the message that triggered that event.
# 2. The bank sends two answers about c1, and one of them is late. By the time it arrives, the seat may belong to
#    another client, with or without a ticket. An answer about one client must not take anything away from another.

# %% name="sold-twice-mutant-unchanged" tags=["mutant"] property="both have a ticket"
class Office(seats.Office):
    pass

# %% name="sold-twice-mutant-never-frees" tags=["mutant"] property="'taken' instead of 'booked'"
class Office(seats.Office):
    """The faulty line is deleted, so a client that cannot pay keeps its seat."""

    def on_declined(self, sender, m):
        self.send(m.client, ClientReply(m.number, True, "declined"))

# %% name="sold-twice-mutant-unless-sold" tags=["mutant"] property="For whom was the seat held"
class Office(seats.Office):
    """It protects a client that has a ticket, but not one that is waiting for the bank."""

    def on_declined(self, sender, m):
        if m.seat not in self.tickets.values():
            super().on_declined(sender, m)

# %% name="sold-twice-mutant-hides-symptom" tags=["mutant"] property="'booked' instead of 'taken'"
class Office(seats.Office):
    """It refuses the second ticket, but a waiting client can still lose its seat."""

    def on_approved(self, sender, m):
        if m.seat in self.tickets.values():
            self.send(m.client, ClientReply(m.number, True, "taken"))
        else:
            super().on_approved(sender, m)

# %% name="sold-twice-mutant-frees-all" tags=["mutant"] property="Which seats does your office free"
class Office(Node):
    """Frees every unsold seat when a card is declined, even one that another client is waiting for."""
    def on_start(self):
        self.holder = {"A": None, "B": None, "C": None}
        self.tickets = {}

    def on_client_request(self, sender, m):
        seat = m.command
        if self.holder[seat] in (None, sender):
            self.holder[seat] = sender
            self.send("bank", CheckCard(sender, m.number, seat))
        else:
            self.send(sender, ClientReply(m.number, True, "taken"))

    def on_approved(self, sender, m):
        self.tickets[m.client] = m.seat
        self.send(m.client, ClientReply(m.number, True, "booked"))

    def on_declined(self, sender, m):
        if self.holder[m.seat] == m.client:
            for seat in set(self.holder) - set(self.tickets.values()):
                self.holder[seat] = None
        self.send(m.client, ClientReply(m.number, True, "declined"))

# %% name="sold-twice-check" tags=["check"] points=2 title="Each seat is sold once, and to the right client"
import dslab.lessons.debugging.judge

dslab.lessons.debugging.judge.judge_repair("sold-twice", Office)

# %% [markdown] name="seats-steps" tags=["explain"]
# ### Work back from the symptom
#
# The second ticket is the *symptom*: the part that the check can see. The check quotes the lines that ran in that
# step, but the mistake may have happened much earlier.
#
# The check's lab opens at the symptom. Press *Details* to open its *Code* tab, which shows the lines that ran during
# one *event*, such as the arrival of a message.
#
# 1. Next to *Your code in this step*, click `on_approved`. The office gives c4 a ticket because a message told it to.
# 2. Click *from bank* above the code to jump to the line that sent this message. Then click *from office*.
# 3. You are now at c4's request. Click the line with `if`. The value it read appears below it. Should seat A be free
#    now? Compare `tickets`, at the end of the list of values.
# 4. Click `holder['A'] is None` to jump to the last write of this value. Which client is this event's message about,
#    and which client held the seat?
#
# <details><summary>Answer</summary>
#
# The seat had no holder even though c2 had booked it. `on_declined` erased c2 when the slow answer about c1 arrived at
# about 0.7 s, which was 1.3 seconds before the symptom appeared.
#
# </details>
#
# ### Try your repair
#
# 1. Repair the office and run only its cell.
# 2. In the lab, choose *Try again with my code*. If your repair works, the new run takes the old one's place. Do they
#    first differ where you expect?
# 3. Run the check again. It includes another run, which your repair must also pass.

# %% [markdown] name="seats-summary" tags=["reflect"]
# ### In short
#
# In *time-travel debugging*, you move backwards through a recorded run, starting at the event that violates the safety
# property. Trace each wrong message to its sender and each wrong value to its last write, until you reach code that
# takes correct values and produces a wrong one. If the last write was correct at the time, look for a later write that
# is missing.

# %% [markdown] name="seats-reading" tags=["reading"]
# ### Reading
#
# - Ko and Myers, "Debugging Reinvented" (2008). Their debugger traces a program's output back to its causes.

# %% [markdown] name="stuck-why" tags=["why"]
# <a id="stuck"></a>
# ## Liveness bugs: a queue is stuck
#
# You upload a photo and wait. Every server is running, and none reports an error. This time there is no wrong result to
# trace back. In this part you will find the first missing step and ask what kept it from happening.

# %% name="stuck-setup"
from dslab import ClientReply, Harness, Lab, Node, Prediction, failed_lab, simulate
from dslab.lessons.debugging import photos, questions
from dslab.lessons.debugging.photos import Ready, Resize

# %% [markdown] name="stuck-predict-task" tags=["predict"]
# ### A queue of photos
#
# A dispatcher keeps its clients' photos in a queue, and a worker scales them down. Nothing fails here. The work should
# pass through four stages:
#
# | stage | message |
# |---|---|
# | The worker has started. | It sends `Ready`, once. |
# | A photo is waiting, and the worker has nothing to do. | The dispatcher sends `Resize`. |
# | The work is done. | The worker sends `Resized`. |
# | The photo leaves the queue. | The dispatcher replies to the client. |
#
# Two *safety* properties rule out bad events. First, the worker holds at most one photo at a time, and none before it
# has started. Second, a client gets its reply only after its photo has been resized.
#
# Make your prediction, then press play.

# %% name="stuck-predict" tags=["predict"] fold=true
Lab(photos.cluster(clients=1), schedule=[photos.upload(0, "c1", "cat")], until=800,
    predict=Prediction(**questions.STUCK), title="A photo waits")

# %% [markdown] name="stuck-queue-statement" tags=["exercise"]
# ### Exercise: find out why the queue is stuck (15 minutes)
#
# Repair this dispatcher so that it satisfies both properties and answers every request.
#
# **For now, delete only the line with `raise`.** Run the cell and its check. Try all the tools below the check before
# you repair the bug.

# %% name="stuck-queue-exercise" tags=["exercise"] points=2 learned="If nothing moves, find the first missing stage, and then the condition that kept its line from running."
class Dispatcher(Node):
    shows = ("queue", "worker_idle")  # what labs draw and properties see

    def on_start(self):
        ### BEGIN SOLUTION
        ### STUB raise NotImplementedError  # delete this line to begin
        # The repair is in on_ready.
        ### END SOLUTION
        self.queue = []
        self.worker_idle = False

    def on_client_request(self, sender, m):
        job = (sender, m.number, m.command)
        if job not in self.queue:
            self.queue.append(job)
        self.hand_over()

    def on_resized(self, sender, m):
        client, number, _ = self.queue.pop(0)
        self.send(client, ClientReply(number, True, m.photo))
        self.worker_idle = True
        self.hand_over()

    def hand_over(self):
        if self.queue and self.worker_idle:
            self.worker_idle = False
            _, _, photo = self.queue[0]
            self.send("worker", Resize(photo))

    def on_ready(self, sender, m):
        ### BEGIN SOLUTION
        ### STUB self.worker_ready = True
        self.worker_idle = True  # the attribute that hand_over reads
        ### END SOLUTION
        self.hand_over()

# %% [markdown] name="stuck-queue-hints" tags=["hints"]
# 1. The line that sends `Resize` never ran. Which half of its condition is false once `Ready` has arrived? Which lines
#    could make that half true, and did they run?
# 2. When you assign to a new name, Python creates the attribute without warning you. Compare the name that `on_ready`
#    writes with the names that the other methods read.

# %% name="stuck-queue-mutant-unchanged" tags=["mutant"] property="Requests are answered"
class Dispatcher(photos.Dispatcher):
    pass

# %% name="stuck-queue-mutant-idle-at-once" tags=["mutant"] property="still starting"
class Dispatcher(photos.Dispatcher):
    """It takes the worker for idle from the beginning, and so does not wait for `Ready`."""

    def on_start(self):
        self.queue, self.worker_idle = [], True

# %% name="stuck-queue-mutant-reads-ready" tags=["mutant"] property="two photos at once"
class Dispatcher(photos.Dispatcher):
    """It reads the other attribute, which stays true while the worker is busy."""

    worker_ready = False

    def hand_over(self):
        if self.queue and self.worker_ready:
            self.send("worker", Resize(self.queue[0][2]))

# %% name="stuck-queue-check" tags=["check"] points=2 title="Every photo is resized, one at a time"
import dslab.lessons.debugging.judge

dslab.lessons.debugging.judge.judge_repair("stuck-queue", Dispatcher)

# %% [markdown] name="stuck-steps" tags=["explain"]
# ### Look for what did not happen
#
# 1. Open the full report, and read "What the run shows". Which stage does c1's request fail to reach?
# 2. In the *Code* tab under *Details*, switch on *Whole source*. Find the lines marked "never ran". Which `if` keeps
#    `Resize` from being sent?
# 3. Find the "never read" marker. Why would a server write a value that it never reads?
#
# <details><summary>Answer</summary>
#
# `Ready` arrives, but `Resize` is never sent, because the condition in `hand_over` is never true. No line reads
# `worker_ready`, which is often a sign that a name is wrong or a rule is missing.
#
# These markers do not prove that there is a bug. For example, `on_resized` never ran either, yet there is nothing wrong
# with it.
#
# </details>
#
# ### Print a value
#
# Add `print(len(self.queue), self.worker_idle)` as the first line of `hand_over` and check again. The check shows the
# last lines printed, each with its server and time. In the *Code* tab, choose *Printed* to list them all. Clicking a
# line takes you to its event.
#
# ### Stop inside an event
#
# `Ready` arrives in event 9 of the failing run. The next cell replays that run and stops in this event's *handler*, the
# method that receives the message. There you can give commands to `pdb`, Python's debugger.
#
# 1. Type `n` and press Enter to run one line.
# 2. Type `p self.worker_idle` to print that value. Is it what you expect after this line?
# 3. Type `c` to finish. No other cell can run until you do.

# %% name="stuck-debug" tags=["experiment", "skip-needs-answer"]
lab = failed_lab()  # the lab of the check that failed last
lab.debug(9)

# %% [markdown] name="stuck-breakpoint-task" tags=["experiment"]
# ### Stop at a breakpoint
#
# If you know the line but not the event, set a *breakpoint*, a place at which `pdb` stops your code. Put it inside an
# `if`, so that it stops only in the situation that interests you.
#
# 1. Add `if self.queue: breakpoint()` as the first line of `hand_over`, and run the dispatcher's cell.
# 2. Run the next cell, in which c1 uploads one photo. It stops in your code when the request arrives. Type `c` to
#    continue to the second stop, which comes when `Ready` arrives.
# 3. Type `p self.queue, self.worker_idle`. Which half of the condition in `hand_over` is false?
# 4. Type `c` to finish. Then remove the breakpoint and run the dispatcher's cell again, or the check will stop too.

# %% name="stuck-breakpoint" tags=["experiment", "skip-needs-answer"]
simulate(photos.cluster(Dispatcher, clients=1), seed=1, schedule=[photos.upload(0, "c1", "cat")], until=100)
print("The run has ended.")

# %% [markdown] name="stuck-test-task" tags=["experiment"]
# ### Test a handler in isolation
#
# A `Harness` starts a single server without a network. You give it a state and a message and see what it sends. If all
# servers are of the same class, `Harness(MyServer)` is enough. You can also run such a test from a file with `pytest`.
#
# Run this test and watch it fail. Then repair the dispatcher, and run its cell, the test and the check again.

# %% name="stuck-test" tags=["experiment", "skip-needs-answer"]
def test_a_waiting_photo_is_handed_over():
    dispatcher = Harness(photos.cluster(Dispatcher), name="dispatcher", state={"queue": [("c1", 1, "cat")]})
    effects = dispatcher.deliver("worker", Ready())
    assert effects.sent == [("worker", Resize("cat"))], f"it has sent {effects.sent}"


test_a_waiting_photo_is_handed_over()
print("The test passes.")

# %% [markdown] name="stuck-liveness" tags=["explain"]
# The dispatcher's check expects that every request is eventually answered, which is a *liveness* property. No finite
# run violates it, because the answer could still come later, so the check gives up after a while.

# %% [markdown] name="stuck-summary" tags=["reflect"]
# ### In short
#
# A liveness bug leaves no wrong value to trace back, so work forwards through the stages that a request should pass
# until you reach the first missing one. Find the condition that kept this stage's code from running, and then ask which
# line should have made that condition true. Keep a small test that will tell you if the bug returns.

# %% [markdown] name="stuck-reading" tags=["reading"]
# ### Reading
#
# - The [manual page on debugging](../../dslab/docs/debugging.md) also covers exceptions, JupyterLab's debugger and the
#   limitations of the tools.
# - Ko and Myers, "Designing the Whyline" (2004). Their debugger explains why something did not happen.
