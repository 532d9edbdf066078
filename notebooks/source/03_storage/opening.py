# %% [markdown] name="storage-title"
# # Storage
#
# Data survives a broken computer because other computers store it, too. But their data can differ, and one server can't
# hold everything. In this notebook, you will see what that means for clients, and write some of a store's rules
# yourself.
#
# <!-- parts -->

# %% name="storage-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("03-storage")
