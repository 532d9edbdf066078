# %% [markdown] name="threads-title"
# # Threads
#
# This workshop follows [part 1.3](../01-introduction.ipynb#many-clients). You will build a lock, and then repair a
# program that has several locks. Each part takes about 40 minutes.
#
# Both parts are about threads that share the memory of one computer. The rest of the course does not need this
# workshop.

# %% name="threads-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("threads")

# %% [markdown] name="lock-why" tags=["why"]
# ## Write a lock
#
# The Therac-25 was a machine for radiation therapy. Several tasks in its software shared variables without protection.
# In March 1986, an operator corrected a setting while one task was still adjusting the machine's magnets. The machine
# did not notice the change. The patient received about a hundred times the planned dose and died five months later.
#
# This was a race condition, like the one in part 1.3. There you used a ready lock, and here you will write one. Tests
# often miss a rare order of steps. So a search will test your lock in every possible order of steps.

# %% name="lock-setup"
from dslab import Lab, Prediction, Threads, explore_threads
from dslab.protocols import shared_memory

# %% [markdown] name="lock-predict-task" tags=["predict"]
# ### A first attempt
#
# Two threads each want to add 1 to the shared variable `x`. While one thread is adding, the other one must wait. Code
# that only one thread may run at a time is called a *critical section*.
#
# Our first lock is a second shared variable, `taken`. A thread waits as long as `taken` is `True`. Then it sets `taken`
# to `True` itself, adds 1, and sets `taken` back to `False`.
#
# In the code, `Threads` gets the starting values of the variables and one function for each thread. The argument `ends`
# is the result that we want, and `seed` chooses the order of the steps. Answer the question, and then press play to see
# one run.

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
# In our second lock, a thread first announces that it wants the lock. Then it waits as long as the other thread wants
# the lock, too.
#
# `me` is the thread's own number, 0 or 1, so `1 - me` is the number of the other thread. The lab shows the variable
# `memory["wants", 0]` as `wants 0`. You can ignore `turn` until the exercise.
#
# Each thread calls `announce`, adds 1 in the function `critical`, and calls `withdraw`. The buttons **Step t0** and
# **Step t1** let you choose which thread takes the next step. Find an order in which `x` stays 0 forever. Then run the
# cell below the lab, which searches for such an order.

# %% name="lock-play" tags=["play"]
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
# Press **Step t0** and then **Step t1**. Now both threads have announced that they want the lock. Each waits for the
# other one to withdraw, so neither ever adds 1.
#
# </details>
#
# The second attempt never lets two threads into the critical section together. This property is called *mutual
# exclusion*. A useful lock needs a second property: when threads are waiting, one of them must get the lock in the end.

# %% [markdown] name="write-a-lock-statement" tags=["exercise"]
# ### Exercise: write a lock (20 minutes)
#
# Write a lock for two threads. A thread calls `enter` before its critical section, and `enter` must return only when
# the thread may go in. Afterwards, the thread calls `leave` to give the lock back. As before, `me` is 0 or 1.
#
# Complete `enter`. You may change any line of the two functions, but your lock must follow these rules:
#
# - The two threads are never in the critical section together.
# - If both want the lock, one gets it, and the other gets it afterwards.
# - A thread can take the lock again and again, even if the other one never wants it.
#
# Your lock may only read and write three shared variables. The check calls such a variable a cell. You may not use
# `memory.lock`. `memory["wants", 0]` and `memory["wants", 1]` start as `False`, and `memory["turn"]` starts as 0.
#
# <details><summary>A hint</summary>
#
# Start from the second attempt. Think of two people who reach a door together, and both say "you go first". They can
# agree that the person who said it last has to wait.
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
# 1. Write down three situations: only you want the lock, both want it and you came first, and both want it and you
#    came last. For each, note what `wants` and `turn` would hold if every thread gave way on arrival. In which one
#    must you wait? What ends that wait?
# 2. A thread gives way once, after it has said that it wants the lock. Waiting on `wants` alone can block both
#    threads, and waiting on `turn` alone can block a thread that has no rival. Read the shared variables afresh in
#    each round of the wait. A thread that takes the turn for itself can enter while the other is inside.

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
# ### Take a line away
#
# The next cell tests your lock in every order of steps. Then it tests shorter versions of your `enter`. Each version
# leaves out one line that writes to `memory`. Before you run it, choose a line and work out what will go wrong without
# it.

# %% name="lock-lines" tags=["predict"]
print(explore_threads(shared_memory.lock_users(enter, leave)))

for line, shorter in shared_memory.steps.without_one_write(enter):
    print("\nWithout", line)
    print(explore_threads(shared_memory.lock_users(shorter, leave)))

# %% [markdown] name="lock-next" tags=["reading"]
# ### Where you will meet this again
#
# The lock in the hint is known as Peterson's algorithm. Our search has two limits. Each thread takes the lock only a
# few times, and every read sees the latest write. A real processor may delay a write, so use `threading.Lock` in real
# programs.
#
# Real locks use an instruction that reads and writes in one *atomic* step: no other thread runs in between. For
# example, `memory.test_and_set("taken")` writes `True` and returns the old value. In the first attempt, change the loop
# to `while memory.test_and_set("taken"):`, and run that cell again. Then test the result with `explore_threads(first)`.
#
# Leveson and Turner describe the accident in
# ["An Investigation of the Therac-25 Accidents"](https://doi.org/10.1109/MC.1993.274940).

# %% [markdown] name="forks-why" tags=["why"]
# <a id="Free-the-philosophers"></a>
# ## Deadlock: free the philosophers
#
# In September 2022 a programmer [reported](https://github.com/python/cpython/issues/96727) trouble with Python's
# `logging` module. One thread was loading new settings while another thread was writing a log message, with a handler
# of the programmer's own. Both threads used the same two locks, and the program stopped working.
#
# In this part you will write a small program whose threads each need two locks.

# %% name="forks-setup"
from dslab import Lab, Prediction, explore_threads
from dslab.protocols import shared_memory

# %% [markdown] name="forks-predict-task" tags=["predict"]
# ### Three philosophers, three forks
#
# Philosophers sit at a round table, and one fork lies between each pair of neighbours. To eat, a philosopher needs the
# forks on both sides. Each philosopher is a thread, and each fork is a lock, which only one thread can hold at a time.
#
# The philosophers and the forks have numbers. `me` is the philosopher's own number, and `left` and `right` are the
# numbers of the two forks:
#
# | philosopher | `me` | `left` | `right` |
# |---|---|---|---|
# | p0 | 0 | 0 | 1 |
# | p1 | 1 | 1 | 2 |
# | p2 | 2 | 2 | 0 |
#
# `with memory.lock("fork", left):` waits until the left fork is free, and takes it. The fork is put back at the end of
# the `with` block. A philosopher eats by setting `memory["fed", me]` to `True`.
#
# Answer the question, and then press play to see one run. `seed` chooses the order of the steps.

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
# These four philosophers start with the fork on their right. In the run below, all of them eat. Use the buttons **Step
# p0** to **Step p3** to choose another order, and try to make the dinner go wrong. Then run the cell below the lab,
# which searches for such an order.

# %% name="forks-play" tags=["play"]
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
# Let each philosopher take one step. Now everybody holds one fork, and no fork is left on the table. Each philosopher
# waits for a neighbour who is waiting, too.
#
# </details>
#
# Such a cycle of waiting threads is a *deadlock*. A real program raises no error here, and its threads simply wait
# forever.

# %% [markdown] name="free-the-philosophers-statement" tags=["exercise"]
# ### Exercise: free the philosophers (15 minutes)
#
# Repair the function `philosopher` so that no deadlock is possible. Every philosopher runs your function, with `me`,
# `left` and `right` as above. A table has 2 to 4 seats. Follow these rules:
#
# - Every philosopher must eat. To eat, set `memory["fed", me] = True` while holding both forks.
# - A philosopher must eat even if the others never come to the table.
# - Two philosophers who share no fork must be able to eat at the same time.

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
# 1. Draw the deadlock for three philosophers, with an arrow from the fork that each holds to the fork that each waits
#    for. The arrows form a cycle. Write the forks' numbers beside them. Which arrow differs from the others, and
#    what if that philosopher reached for the forks the other way round?
# 2. A deadlock needs a cycle of waiting threads. No cycle can form if everybody takes locks in one order that holds
#    for the whole table. "Left first" is no such order, but the forks' numbers can give you one. You need no extra
#    lock, and one lock for the whole table would let only one philosopher eat at a time.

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
# That depends on your solution. Suppose that everybody starts with the fork that has the lower number. Then p0 and p3
# both want fork 0 first. If p0 gets it, p3 waits without a fork, and fork 3 stays free for p2.
#
# </details>

# %% name="forks-own" tags=["predict"] fold=true
Lab(shared_memory.table(philosopher, seats=4), title="Your philosophers")

# %% [markdown] name="forks-next" tags=["reading"]
# ### Where you will meet this again
#
# <details><summary>A rule for any number of locks (read it after the exercise)</summary>
#
# Number the locks, and let every thread take the locks that it needs in increasing order. A thread then waits only for
# a lock with a higher number than the locks it holds. So the threads can never wait for each other in a cycle. The two
# threads in `logging` took their locks in opposite orders.
#
# </details>
#
# §5.3 of van Steen and Tanenbaum, "Distributed Systems" (4th edition), covers locks between computers.
