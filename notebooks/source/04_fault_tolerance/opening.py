# %% [markdown] name="fault-title"
# # Fault tolerance
#
# A service should keep working when one of its servers fails, but the usual remedies can cause outages of their own. In
# this notebook, you will trigger such outages and then prevent them.
#
# <!-- parts -->

# %% name="fault-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("04-fault-tolerance")

# %% [markdown] name="fault-hunt" tags=["closing"] needs=["workshops/bug-hunts"]
# ### Optional: hunt a bug
#
# Two careful programs update a DNS entry, and leave it empty. Find out why, and repair the protocol, in
# [The name without an address](workshops/bug-hunts.ipynb#address). The hunt takes about 20 minutes
# and earns no marks.
