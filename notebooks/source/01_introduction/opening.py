# %% [markdown] name="introduction-title"
# # Introduction
#
# Programs on different computers share no memory and no clock. All they can do is send messages, which may be delayed
# or lost. In this notebook, you will see what goes wrong as a result and write code that copes with it.
#
# <!-- parts -->

# %% name="introduction-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("01-introduction")

# %% [markdown] name="introduction-hunt" tags=["closing"] needs=["workshops/bug-hunts"]
# ### Optional: hunt a bug
#
# A bank checks every withdrawal, and still pays out more than it holds. Find out why, and repair the protocol, in
# [The bank that paid too much](workshops/bug-hunts.ipynb#bank). The hunt takes about 20 minutes
# and earns no marks.
