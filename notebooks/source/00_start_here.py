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
# <details><summary>If you see "No module named 'dslab'" or have to choose a kernel</summary>
#
# Open a terminal in the course folder and run `python3 -m dslab lab`, which installs the course into `.venv` and opens
# JupyterLab. In VS Code, open that folder, press *Select Kernel* in each notebook, and choose `.venv`. On a hub or in
# Colab, use your lecturer's link. Do not run `pip install dslab`, which installs somebody else's package.
#
# </details>
#
# <details><summary>After the lab: what happened?</summary>
#
# You stopped the leader without warning, and such a sudden stop is called a *crash*. When the other two servers no
# longer heard from the leader, one of them asked for votes and took over. Each request and each vote travelled as a
# *message*, a piece of data sent over the network.
#
# Then you went back and crashed a different server instead. This time, the leader stayed the same.
#
# </details>
#
# Whenever you act, a lab shows you what happens next. Press play to see more of the run. The full lab has a *Menu* with
# additional views, the legend and the keyboard shortcuts. To experiment with more servers, lost messages or another
# protocol, open the [playground](workshops/playground.ipynb).

# %% [markdown] name="start-echo-statement" tags=["exercise"]
# ### Exercise: answer a message (1 minute)
#
# Make `echo_back` return the `command` that it receives. A server will use your function to answer messages.
#
# Replace the line that begins with `raise`, then press *Check my answer*. If that button is missing, run the cell and
# the check below it. Your attempts are not counted, so try a wrong answer first, such as `return "hello"`.

# %% name="start-echo-exercise" tags=["exercise"] points=1 learned="Your function ran inside a server and answered every message."
def echo_back(command):
    """What an echo answers."""
    ### BEGIN SOLUTION
    return command
    ### END SOLUTION

# %% [markdown] name="start-echo-hints" tags=["hints"]
# 1. Look at the line that begins with `def`. The name in parentheses holds whatever was sent to the server.
# 2. A function passes its result back with `return`, whereas `print` only shows it on the screen. Return the argument
#    itself, unchanged. A name in quotation marks is just a string, so leave them out.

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
# If your answer is wrong, the check explains what happened and quotes the lines to look at first. It often offers hints
# and opens the failing run in a lab. A correct answer gets a tick, which stays until you change the answer.
#
# To start again in JupyterLab, press *Restore this cell* below a code cell that you have changed. Your own version is
# kept.
#
# Grading also uses cases that you have not seen, but they test the same rules.
#
# Run the next cell to test your installation. If the buttons are missing, as in VS Code or Colab, it tells you how to
# check, restore and hand in your work.

# %% name="start-ready" tags=["explain"]
from dslab import ready

ready()

# %% [markdown] name="start-storage" tags=["explain"]
# ## Where your work is kept
#
# Your notebooks are saved on the computer that runs them, so on Binder, in Colab or in a browser alone, read
# [how to keep your work](studying.md#take-your-work-with-you) before you take a break.

# %% [markdown] name="start-next" tags=["reading"]
# ## Where to go
#
# The card below shows the whole course, with one square per exercise. A part has the same number in every course, so
# yours may skip some numbers or take them in a different order.
#
# In JupyterLab, the *Course* panel (the cap icon on the left) shows the same overview, and its *Continue* button takes
# you back to where you left off. Your files are under the folder icon. JupyterLab shows a section one part at a time.
# Press *Next part* to move on, or choose a part or *Show all* in the toolbar.
#
# The card tells you which notebooks to hand in. Press *Hand in* to see your points and get a single file.
# **Then upload that file where your lecturer asks.** If the button is not in the toolbar, run the cell with the
# notebook's card and look below it. The file may include your [first answers](studying.md#your-first-answers) to
# questions, but no mark depends on them. An *elective* part does not count towards your mark and is not examined.
#
# A numbered part usually ends with folded notes containing definitions, a proof and problems. The
# [glossary](glossary.md) collects all their terms, and in JupyterLab you can also right-click a term to look it up.
# JupyterLab's *Help* menu also leads to the glossary, and to [advice on studying](studying.md).

# %% name="start-progress" tags=["reading"]
from dslab import progress

progress()
