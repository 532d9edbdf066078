# %% [markdown] name="start-title"
# # Start here
#
# Five minutes: what a lab can do, how an exercise is checked, where your work is kept. Press
# <kbd>Shift</kbd>+<kbd>Enter</kbd> to run a cell and go to the next.

# %% [markdown] name="start-play-task" tags=["play"]
# ## Your first lab
#
# Three [servers](#lab-server) have chosen a [leader](#lab-leader). Run the next cell, and do what the lab asks.

# %% name="start-play" tags=["play"]
from dslab import Lab
from dslab.protocols import raft, raft_guides

Lab(raft.cluster(3), guide=raft_guides.FIRST_MINUTE)

# %% [markdown] name="start-echo-statement" tags=["exercise"]
# ### Exercise: answer a message (1 minute)
#
# **Given** a `command` that a client sends. **Goal**: `echo_back` returns what the server is to answer: the
# same command.
#
# Replace the line that says `raise`, run the cell, and run the check below it. Run the check once *before*
# that, too, and once with a wrong answer: it does not count attempts.

# %% name="start-echo-exercise" tags=["exercise"] points=1 learned="Your function ran inside a server and answered every message."
def echo_back(command):
    """What an echo answers."""
    ### BEGIN SOLUTION
    return command
    ### END SOLUTION

# %% name="start-echo-mutant-silent" tags=["mutant"] property="The echo is the call"
def echo_back(command):
    """Prints instead of returning."""
    print(command)

# %% name="start-echo-mutant-polite" tags=["mutant"] property="The echo is the call"
def echo_back(command):
    """Always says the same."""
    return "hello"

# %% name="start-echo-mutant-as-text" tags=["mutant"] property="The echo is the call"
def echo_back(command):
    """Makes a text of everything."""
    return str(command)

# %% name="start-echo-check" tags=["check"] points=1 title="Answers with the command"
import dslab

dslab.verify("start-echo", echo_back, dslab.echo.echoing, like=dslab.echo.cluster, cases=dslab.echo.CALLS, minutes=1)

# %% [markdown] name="start-checks" tags=["explain"]
# ## What a check tells you
#
# When an answer is wrong, its check names the property that broke, the seed, and the shortest list of
# actions that breaks it; it asks one question, and it opens that very run in a lab, a moment before things
# go wrong. A protocol is judged by what it does, never by how the code looks. Some cases are kept for
# grading; the rules they test are always the ones you see.

# %% name="start-ready" tags=["explain"]
from dslab import ready

ready()

# %% [markdown] name="start-storage" tags=["explain"]
# ## Where your work is kept
#
# In this notebook, on the computer that runs it, when you save. If you work on Binder, that computer is
# gone after some minutes of rest: download your notebook (*File → Download*) before you leave. Labs forget
# what you did when the kernel stops, so copy a run you want to keep as code.
#
# When your lecturer corrects the course, save your notebooks and run `python -m dslab update` in a terminal.
# It keeps your answers and your own cells.
#
# `python -m dslab grade notebooks/02-consensus.ipynb` in a terminal tells you where you stand; `python -m
# dslab doctor` lists the real systems (HAProxy, ZooKeeper, Kafka, ...) that later sections can use if this
# machine has them.

# %% [markdown] name="start-next" tags=["reading"]
# ## Where to go
#
# This card shows the whole course, with one square for each exercise. Work through the notebooks from top to bottom,
# and begin with the [introduction](01-introduction.ipynb). Each of them has a card of its own at the top.

# %% name="start-progress" tags=["reading"]
from dslab import progress

progress()
