# %% [markdown] name="storage-title"
# # Storage
#
# Data survives one computer's failure because other computers store it too. But their data can differ, and no single
# server can hold everything. In this notebook, you will see what this means for clients and write some of a store's
# rules yourself.
#
# <!-- parts -->

# %% name="storage-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("03-storage")

# %% [markdown] name="storage-hunt" tags=["closing"] needs=["workshops/bug-hunts"]
# ### Optional: hunt a bug
#
# A store adds a server, and a stored value disappears. Find out why, and repair the protocol, in
# [The key that went missing](workshops/bug-hunts.ipynb#handover). The hunt takes about 20 minutes
# and earns no marks.
