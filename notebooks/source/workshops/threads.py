# %% [markdown] name="threads-title"
# # Threads
#
# This workshop follows [part 1.3](../01-introduction.ipynb#many-clients). You will build a lock and then repair a
# program that uses several locks. Each part takes about 40 minutes.
#
# Both parts deal with threads that share memory on a single computer. The rest of the course does not depend on this
# workshop.

# %% name="threads-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("threads")

# %% [markdown] name="lock-why" tags=["why"]
# ## Write a lock
#
# The Therac-25 was a radiation therapy machine whose software had several tasks sharing variables without protection.
# In March 1986, an operator corrected a setting while one task was still adjusting the machine's magnets, and the
# machine did not notice the change. The patient received about a hundred times the intended dose and died five months
# later.
#
# This was a race condition, like the one in part 1.3. There you used a ready-made lock, whereas here you will write
# your own. Because tests often miss a rare order of steps, a search will test your lock in every possible order.

# %% name="lock-setup"
from dslab import Lab, Prediction, Threads, explore_threads
from dslab.protocols import shared_memory

# %% [markdown] name="lock-predict-task" tags=["predict"]
# ### A first attempt
#
# Two threads each want to increment the shared variable `x`. While one thread is doing so, the other must wait. Code
# that only one thread may run at a time is called a *critical section*.
#
# Our first lock is a second shared variable, `taken`. A thread waits as long as `taken` is `True`. It then sets `taken`
# to `True` itself, increments `x`, and sets `taken` back to `False`.
#
# In the code, `Threads` takes the initial values of the variables and one function per thread. The `ends` argument is
# the result we want, and `seed` determines the order of the steps. Make your prediction, then press play to see one
# run.

# %% name="lock-predict" tags=["predict"]
def add(memory):
    while memory["taken"]:
        pass
    memory["taken"] = True
    memory["x"] += 1
    memory["taken"] = False

first = Threads({"taken": False, "x": 0}, t0=add, t1=add, ends={"x": 2})
Lab(first, seed=2, predict=Prediction(**shared_memory.questions.LOOK_THEN_TAKE), title="A first attempt")

# %% [markdown] name="lock-play-task" tags=["play"]
# ### Break a second attempt
#
# In our second lock, a thread first announces that it wants the lock, and then waits as long as the other thread wants
# it too.
#
# `me` is the thread's own number, 0 or 1, so `1 - me` is the other thread's. The lab displays the variable
# `memory["wants", 0]` as `wants 0`. You can ignore `turn` until the exercise.
#
# Each thread calls `announce`, increments `x` in the `critical` function, and calls `withdraw`.
#
# 1. Press *Step t0* or *Step t1* to choose which thread takes the next step. Find an order in which `x` stays 0
#    forever. *Start over* lets you begin again.
# 2. Run the cell below the lab, which searches for such an order.

# %% name="lock-play" tags=["play"] done=["memory.threads.t0.next == ['read', 'wants 1'] and memory.threads.t1.next == ['read', 'wants 0']", ""]
def announce(memory, me):
    memory["wants", me] = True
    while memory["wants", 1 - me]:
        pass

def withdraw(memory, me):
    memory["wants", me] = False

second = shared_memory.lock_users(announce, withdraw)
Lab(second, schedule=shared_memory.in_order("t0", "t0"), title="A second attempt")

# %% name="lock-search" tags=["predict"]
explore_threads(second)

# %% [markdown] name="lock-play-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# Press *Step t0* and then *Step t1*. Both threads have now announced that they want the lock. Each waits for the
# other to withdraw, so neither ever increments `x`.
#
# </details>
#
# The second attempt never lets two threads into the critical section at the same time, a property called
# *mutual exclusion*. A useful lock also needs a second property: if threads are waiting, one of them must eventually
# acquire the lock.

# %% [markdown] name="write-a-lock-statement" tags=["exercise"]
# ### Exercise: write a lock (20 minutes)
#
# Write a lock for two threads. A thread calls `enter` before its critical section, and `enter` must not return until
# the thread is allowed in. Afterwards, the thread calls `leave` to release the lock. As before, `me` is 0 or 1.
#
# Complete `enter`. You may change any line of the two functions, but your lock must satisfy these rules:
#
# - The two threads are never in the critical section at the same time.
# - If both want the lock, one acquires it first and the other afterwards.
# - A thread can acquire the lock repeatedly, even if the other never wants it.
#
# Your lock may only read and write three shared variables, which the check calls cells. You may not use `memory.lock`.
# Initially, `memory["wants", 0]` and `memory["wants", 1]` are `False` and `memory["turn"]` is 0.
#
# <details><summary>A hint</summary>
#
# Start from the second attempt. Think of two people who reach a door at the same time and both say "you go first". They
# can agree that whoever said it last has to wait.
#
# Your threads can say "you go first" by writing to `turn`. If both write to it, `turn` keeps the value that was written
# last.
#
# </details>

# %% name="write-a-lock-exercise" tags=["exercise"] points=5 learned="Plain reads and writes are enough to build a lock for two threads."
def enter(memory, me):
    other = 1 - me
    memory["wants", me] = True
    ### BEGIN SOLUTION
    memory["turn"] = other
    while memory["wants", other] and memory["turn"] == other:
        pass
    ### END SOLUTION

def leave(memory, me):
    memory["wants", me] = False

# %% [markdown] name="write-a-lock-hints" tags=["hints"]
# 1. Write down three situations: only you want the lock, both want it and you came first, and both want it and you came
#    last. For each, note what `wants` and `turn` would hold if every thread gave way on arrival. In which situation
#    must you wait? What ends that wait?
# 2. A thread gives way once, after announcing that it wants the lock. Waiting on `wants` alone can block both threads,
#    while waiting on `turn` alone can block a thread that has no rival. Reread the shared variables on every iteration
#    of the waiting loop. A thread that takes the turn for itself can enter while the other is inside.

# %% name="write-a-lock-mutant-turn-first" tags=["mutant"] property="at once"
def enter(memory, me):
    memory["turn"] = 1 - me
    memory["wants", me] = True
    while memory["wants", 1 - me] and memory["turn"] != me:
        pass

def leave(memory, me):
    memory["wants", me] = False

# %% name="write-a-lock-mutant-me-first" tags=["mutant"] property="at once"
def enter(memory, me):
    memory["wants", me] = True
    memory["turn"] = me
    while memory["wants", 1 - me] and memory["turn"] != me:
        pass

def leave(memory, me):
    memory["wants", me] = False

# %% name="write-a-lock-mutant-strict-turns" tags=["mutant"] property="Why should a thread wait"
def enter(memory, me):
    while memory["turn"] != me:
        pass

def leave(memory, me):
    memory["turn"] = 1 - me

# %% name="write-a-lock-mutant-keeps-wanting" tags=["mutant"] property="no longer wants the lock"
def enter(memory, me):
    memory["wants", me] = True
    memory["turn"] = 1 - me
    while memory["wants", 1 - me] and memory["turn"] != me:
        pass

def leave(memory, me):
    memory["turn"] = 1 - me

# %% name="write-a-lock-mutant-steps-back" tags=["mutant"] property="can repeat forever"
def enter(memory, me):
    memory["wants", me] = True
    while memory["wants", 1 - me]:
        memory["wants", me] = False
        memory["wants", me] = True

def leave(memory, me):
    memory["wants", me] = False

# %% name="write-a-lock-mutant-ready-lock" tags=["mutant"] property="reads and writes only"
def enter(memory, me):
    with memory.lock("x"):
        memory["wants", me] = True

def leave(memory, me):
    memory["wants", me] = False

# %% name="write-a-lock-check" tags=["check"] points=3 title="One thread at a time, and both get in"
import dslab

dslab.judge_threads("write-a-lock", dslab.shared_memory.steps.lock_trials(enter, leave), minutes=20)

# %% name="write-a-lock-hidden" tags=["hidden"] points=2 title="The same holds when both come back for more"
import dslab

dslab.judge_threads("write-a-lock", dslab.shared_memory.steps.lock_trials(enter, leave, [(1, 3), (2, 2)]))

# %% [markdown] name="lock-lines-task" tags=["experiment"]
# ### Remove a line
#
# The next cell tests your lock in every possible order of steps. It then tests shortened versions of your `enter`, each
# of which omits one line that writes to `memory`. Before you run it, choose a line and work out what will go wrong
# without it.

# %% name="lock-lines" tags=["predict"]
print(explore_threads(shared_memory.lock_users(enter, leave)))

for line, shorter in shared_memory.steps.without_one_write(enter):
    print("\nWithout", line)
    print(explore_threads(shared_memory.lock_users(shorter, leave)))

# %% [markdown] name="lock-summary" tags=["reflect"]
# ### In short
#
# A lock must provide mutual exclusion, and it must eventually let one of the waiting threads in. If threads look at the
# lock before they take it, both may enter, whereas if they only announce themselves and wait, both may wait forever.
# Plain reads and writes are enough for two threads, provided that a further variable decides which of them gives way.

# %% [markdown] name="lock-next" tags=["reading"]
# ### Where you will meet this again
#
# The lock described in the hint is known as Peterson's algorithm. Our search has two limitations: each thread acquires
# the lock only a few times, and every read sees the latest write. A real processor may delay a write, so use
# `threading.Lock` in real programs.
#
# Real locks use an instruction that reads and writes in one *atomic* step, meaning that no other thread runs in
# between. For example, `memory.test_and_set("taken")` writes `True` and returns the old value. In the first attempt,
# change the loop to `while memory.test_and_set("taken"):` and run that cell again. Then test the result with
# `explore_threads(first)`.
#
# Leveson and Turner describe the accident in
# ["An Investigation of the Therac-25 Accidents"](https://doi.org/10.1109/MC.1993.274940).

# %% [markdown] name="forks-why" tags=["why"]
# <a id="Free-the-philosophers"></a>
# ## Deadlock: free the philosophers
#
# In September 2022, a programmer [reported](https://github.com/python/cpython/issues/96727) a problem with Python's
# `logging` module. One thread was loading new settings while another was writing a log message through a custom
# handler. Both threads used the same two locks, and the program stopped working.
#
# In this part you will write a small program whose threads each need two locks.

# %% name="forks-setup"
from dslab import Lab, Prediction, explore_threads
from dslab.protocols import shared_memory

# %% [markdown] name="forks-predict-task" tags=["predict"]
# ### Three philosophers, three forks
#
# Philosophers sit at a round table, with one fork between each pair of neighbours. To eat, a philosopher needs the
# forks on both sides. Each philosopher is a thread, and each fork is a lock that only one thread can hold at a time.
#
# The philosophers and forks are numbered. `me` is the philosopher's own number, and `left` and `right` are the numbers
# of the two forks:
#
# | philosopher | `me` | `left` | `right` |
# |---|---|---|---|
# | p0 | 0 | 0 | 1 |
# | p1 | 1 | 1 | 2 |
# | p2 | 2 | 2 | 0 |
#
# `with memory.lock("fork", left):` waits until the left fork is free and then picks it up. The fork is put back at the
# end of the `with` block. A philosopher eats by setting `memory["fed", me]` to `True`.
#
# Make your prediction, then press play to see one run. `seed` determines the order of the steps.

# %% name="forks-predict" tags=["predict"]
def left_first(memory, me, left, right):
    with memory.lock("fork", left):
        with memory.lock("fork", right):
            memory["fed", me] = True

Lab(shared_memory.table(left_first, seats=3), seed=3, predict=Prediction(**shared_memory.questions.THREE_PHILOSOPHERS),
    title="Three philosophers")

# %% [markdown] name="forks-play-task" tags=["play"]
# ### Break it
#
# These four philosophers start with the fork on their right. In the run below, all of them get to eat.
#
# 1. Press *Step p0*, *Step p1*, *Step p2* or *Step p3* to choose who takes the next step. Find an order in which nobody
#    gets to eat. *Start over* lets you begin again.
# 2. Run the cell below the lab, which searches for such an order.

# %% name="forks-play" tags=["play"] done=["len(memory.waiting) == 4", ""]
def right_first(memory, me, left, right):
    with memory.lock("fork", right):
        with memory.lock("fork", left):
            memory["fed", me] = True

four = shared_memory.table(right_first, seats=4)
Lab(four, schedule=shared_memory.in_order("p0", "p0"), title="Four philosophers")

# %% name="forks-search" tags=["predict"]
explore_threads(four)

# %% [markdown] name="forks-explain" tags=["explain"]
# ### Threads that wait for each other
#
# <details><summary>What went wrong?</summary>
#
# Let each philosopher take one step. Now everybody holds one fork, and there are none left on the table. Each
# philosopher is waiting for a neighbour who is also waiting.
#
# </details>
#
# Such a cycle of waiting threads is called a *deadlock*. A real program does not raise an error in this situation: its
# threads just wait forever.

# %% [markdown] name="free-the-philosophers-statement" tags=["exercise"]
# ### Exercise: free the philosophers (15 minutes)
#
# Repair the `philosopher` function so that deadlock is impossible. Every philosopher runs your function, with `me`,
# `left` and `right` as above. A table has 2 to 4 seats. Follow these rules:
#
# - Every philosopher must eat. To eat, set `memory["fed", me] = True` while holding both forks.
# - A philosopher must eat even if the others never come to the table.
# - Two philosophers who share no fork must be able to eat at the same time.
#
# You may use other locks besides the forks. If you write a helper function, define it above `philosopher`, because a
# thread's code may not contain a `def` or a `lambda`.

# %% name="free-the-philosophers-exercise" tags=["exercise"] points=5 learned="Your philosophers can no longer wait for each other in a cycle."
def philosopher(memory, me, left, right):
    ### BEGIN SOLUTION
    with memory.lock("fork", min(left, right)):
        with memory.lock("fork", max(left, right)):
    ### STUB raise NotImplementedError("remove this line, and repair the lines below")
    ### STUB with memory.lock("fork", left):
    ### STUB     with memory.lock("fork", right):
    ### END SOLUTION
            memory["fed", me] = True

# %% [markdown] name="free-the-philosophers-hints" tags=["hints"]
# 1. Draw the deadlock for three philosophers, with an arrow from the fork each one holds to the fork that philosopher
#    is waiting for. The arrows form a cycle. Label them with the fork numbers. Which arrow differs from the others, and
#    what would happen if that philosopher reached for the forks in the opposite order?
# 2. A deadlock requires a cycle of waiting threads, and no cycle can form if everybody acquires locks in a single order
#    that applies to the whole table. "Left first" is not such an order, but the fork numbers can give you one. You
#    don't need an extra lock, and one lock for the whole table would let only one philosopher eat at a time.

# %% name="free-the-philosophers-mutant-one-line" tags=["mutant"] property="nobody can go on"
def philosopher(memory, me, left, right):
    with memory.lock("fork", left), memory.lock("fork", right):
        memory["fed", me] = True

# %% name="free-the-philosophers-mutant-one-fork" tags=["mutant"] property="about to eat without"
def philosopher(memory, me, left, right):
    with memory.lock("fork", left):
        pass
    with memory.lock("fork", right):
        memory["fed", me] = True

# %% name="free-the-philosophers-mutant-one-stays-hungry" tags=["mutant"] property="has to eat"
def philosopher(memory, me, left, right):
    if me == 0:
        return
    with memory.lock("fork", left), memory.lock("fork", right):
        memory["fed", me] = True

# %% name="free-the-philosophers-mutant-whole-table" tags=["mutant"] property="share no fork"
def philosopher(memory, me, left, right):
    with memory.lock("table"), memory.lock("fork", left), memory.lock("fork", right):
        memory["fed", me] = True

# %% name="free-the-philosophers-mutant-strict-turns" tags=["mutant"] property="Both forks are free"
def philosopher(memory, me, left, right):
    while me > 0 and not memory["fed", me - 1]:
        pass
    with memory.lock("fork", left), memory.lock("fork", right):
        memory["fed", me] = True

# %% name="free-the-philosophers-check" tags=["check"] points=3 title="All eat at tables of three and four"
import dslab

dslab.judge_threads("free-the-philosophers", dslab.shared_memory.steps.table_trials(philosopher), minutes=15)

# %% name="free-the-philosophers-hidden" tags=["hidden"] points=2 title="The same holds at a table of two"
import dslab

dslab.judge_threads("free-the-philosophers", dslab.shared_memory.steps.table_trials(philosopher, [2, 4]))

# %% [markdown] name="forks-own-task" tags=["play"]
# ### Your own philosophers
#
# This lab runs your function. Try to give each philosopher one fork, as before. Which philosopher has to wait without a
# fork?
#
# <details><summary>Answer</summary>
#
# That depends on your solution. If everybody starts with the lower-numbered fork, p0 and p3 both want fork 0 first. If
# p0 gets it, p3 waits without a fork, which leaves fork 3 free for p2.
#
# </details>

# %% name="forks-own" tags=["predict"] fold=true
Lab(shared_memory.table(philosopher, seats=4), title="Your philosophers")

# %% [markdown] name="forks-summary" tags=["reflect"]
# ### In short
#
# A deadlock is a cycle of threads, each of which waits for a lock that the next one holds. It arises only in some
# orders of steps, so a test can easily miss it. No such cycle can form if all threads acquire their locks in one agreed
# order.

# %% [markdown] name="forks-next" tags=["reading"]
# ### Where you will meet this again
#
# <details><summary>A rule for any number of locks (read it after the exercise)</summary>
#
# Number the locks, and have every thread acquire the ones it needs in increasing order. A thread then waits only for a
# lock with a higher number than any it holds, so the threads can never wait for each other in a cycle. The two threads
# in `logging` acquired their locks in opposite orders.
#
# </details>
#
# §5.3 of van Steen and Tanenbaum, "Distributed Systems" (4th edition), covers locks between computers.
