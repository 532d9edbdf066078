# %% [markdown] name="consensus-title"
# # Consensus
#
# A service can survive a crash if several servers hold its data. But those servers must then agree on every change,
# even though messages get lost and any server may stop. In this notebook, you will find out how they do it and write
# the main rules yourself.
#
# <!-- parts -->

# %% name="consensus-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("02-consensus")

# %% [markdown] name="consensus-hunt" tags=["closing"] needs=["workshops/bug-hunts"]
# ### Optional: hunt a bug
#
# Two servers apply the same log, and still end up with different data. Find out why, and repair the protocol, in
# [The follower that fell out of step](workshops/bug-hunts.ipynb#follower). The hunt takes about 20 minutes
# and earns no marks.
