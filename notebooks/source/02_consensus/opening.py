# %% [markdown] name="consensus-title"
# # Consensus
#
# A service can survive a crash if several servers hold its data. But then the servers have to agree on every change,
# although messages get lost and any server may stop. In this notebook, you will find out how they do it, and write the
# main rules yourself.
#
# <!-- parts -->

# %% name="consensus-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("02-consensus")
