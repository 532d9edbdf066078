# %% [markdown] name="security-title"
# # Security
#
# Not every fault is an accident. An attacker reads, repeats and changes messages on purpose. In this notebook, you will
# take checks away and watch attacks succeed. Then you will write these checks. Every server and every attacker runs
# on your own computer.
#
# <!-- parts -->

# %% name="security-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("05-security")
