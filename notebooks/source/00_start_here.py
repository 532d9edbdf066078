# %% [markdown] name="start-title"
# # Start here

# %% [markdown] name="start-play-task" tags=["play"]
# ## Your first lab
#
# Three [servers](#lab-server) have chosen a [leader](#lab-leader). Press *Run* below, or select the cell
# and press <kbd>Shift</kbd>+<kbd>Enter</kbd>. Then do what the lab asks.

# %% name="start-play" tags=["play"] fold="Lab: Your first lab"
from dslab import Lab
from dslab.protocols import raft

Lab(raft.cluster(3), guide=raft.guides.FIRST_MINUTE)

# %% [markdown] name="start-seen" tags=["explain"]
# <details><summary>If you see "No module named 'dslab'", or must choose a kernel</summary>
#
# Run `python3 -m dslab lab` in a terminal in the course's folder. It installs the course into `.venv`, and opens
# JupyterLab. In VS Code, open that folder, press *Select Kernel* in each notebook, and choose `.venv`. On a hub or in
# Colab, use your lecturer's link. Do not run `pip install dslab`, which is somebody else's package.
#
# </details>
#
# You stopped the leader without warning. Such a sudden stop is called a *crash*. The other two servers no longer
# heard from the leader, so one asked for votes and took over. Each request and each vote travelled as a *message*,
# a piece of data sent over the network.
#
# Then you went back and crashed another server instead. This time the leader stayed the same.
#
# After you act, a lab shows you what follows. Press play to see more of the run. The full lab has a
# *Menu* with more views, and with the legend and the keyboard shortcuts. To try more servers, lost messages or another
# protocol, open the [playground](workshops/playground.ipynb).

# %% [markdown] name="start-echo-statement" tags=["exercise"]
# ### Exercise: answer a message (1 minute)
#
# Make `echo_back` return the `command` that it receives. A server will use your function to answer messages.
#
# Replace the line that begins with `raise`. Then press *Check my answer*. Without that button, run the cell and the
# check below it. Your attempts are not counted, so try a wrong answer first, such as `return "hello"`.

# %% name="start-echo-exercise" tags=["exercise"] points=1 learned="Your function ran inside a server and answered every message."
def echo_back(command):
    """What an echo answers."""
    ### BEGIN SOLUTION
    return command
    ### END SOLUTION

# %% [markdown] name="start-echo-hints" tags=["hints"]
# 1. Look at the line that begins with `def`. The name in the brackets holds whatever was sent to the server.
# 2. A function hands its result back with `return`, while `print` only shows it on the screen. Hand back the argument
#    itself, unchanged. A name in quotation marks is only a text, so leave them out.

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
# If your answer is wrong, the check says what went wrong and asks you a question. It often offers more hints, and
# opens the failing run in a lab. A right answer gets a tick, which holds until you change the answer.
#
# To start again in JupyterLab, press *Restore this cell* below a code cell that you have changed. Your version is kept.
#
# Grading also uses cases that you have not seen, but they test the same rules.
#
# Run the next cell to test your installation. If you lack the buttons, as in VS Code or Colab, it tells you how to
# check, restore and hand in.

# %% name="start-ready" tags=["explain"]
from dslab import ready

ready()

# %% [markdown] name="start-storage" tags=["explain"]
# ## Where your work is kept
#
# When you save, your notebook is stored on the computer that runs it. Binder deletes your files after some minutes
# without activity. If Python runs in your browser, only this browser keeps your work, and a browser can delete it.
# In Colab, choose *File → Save a copy in Drive* before you begin.
#
# If you see *Download this notebook* above, press it before a break, in each notebook that you have changed.
# The button also appears when the server does not answer. It downloads what is on your screen, even without a server.
#
# To go on later, click the folder icon on the left. Upload your file into the folder of the notebook that it replaces,
# under the same name. Choose *Overwrite*, and then *Reload* if you are asked. Your answers and ticks are then back.
#
# A lab forgets what you did when the notebook's Python program (the *kernel*) stops. To keep a run, choose *Script* in
# the lab's *Menu*. Press *Copy as code* there, and paste it into a cell.
#
# When your lecturer corrects the course, save your notebooks and run `python -m dslab update` in a terminal.
# It keeps your answers and your own cells. If Python runs in your browser, you have no terminal.
# There, the button *Update and keep my answers* appears above a corrected notebook.

# %% [markdown] name="start-next" tags=["reading"]
# ## Where to go
#
# The card below shows the whole course, with one square for each exercise. A part keeps its number in every course,
# so your course may skip some numbers, or have them in another order.
#
# In JupyterLab, the panel *Course* shows the same, under the cap icon on the left. Its button *Continue* takes you back
# to where you stopped. Your files are under the folder icon. JupyterLab shows one part of a section at a time.
# Go on with *Next part*, or choose a part or *Show all* in the toolbar.
#
# The card says which notebooks to hand in. Press *Hand in* to see your points and get one file.
# **Then upload that file where your lecturer asks.** If the toolbar lacks this button, run the cell with the notebook's
# card, and look below it. An *elective* part does not count towards your mark, and no exam asks about it.
#
# A numbered part usually ends with folded notes: definitions, a proof and problems. The [glossary](glossary.md)
# has all their terms. In JupyterLab, you can also right-click a term to look it up.

# %% name="start-progress" tags=["reading"]
from dslab import progress

progress()
