# %% [markdown] name="introduction-title"
# # Introduction
#
# Programs on different computers share no memory and no clock. They can only send messages, which may be late or get
# lost. In this notebook, you will see what goes wrong because of this, and write code that copes with it.
#
# <!-- parts -->

# %% name="introduction-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("01-introduction")
