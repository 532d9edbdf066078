# %% [markdown] name="final-title" tags=["why"]
# # Practice for the final exam
#
# Here you can practise on exam-style questions as often as you like. The next cell shows what your course's final
# covers. If a section has more topics than questions, the exam draws only some of those topics, so prepare for all of
# them. The [revision sheet](revision.md) has the "In short" of every part on one page.

# %% name="final-topics" tags=["explain"]
from dslab import show_topics

show_topics("final")

# %% [markdown] name="final-rules" tags=["explain"]
# ## How the exam works
#
# Every student gets the same topics, but the questions may differ. You are asked to read a run, work out a state, make
# a protocol fail, or choose a design. There is no programming: each answer is a whole number or the letters of some
# options.
#
# - Each short question is worth 6 points, divided equally among its parts.
# - A wrong answer costs no more than a blank one, with one exception: when you must choose all the correct options,
#   each wrong choice cancels a correct one.
# - Some parts ask for a smallest set or a shortest sequence. In these, an answer that works but is too long earns 70%.
#
# Your lecturer may choose other topics and may replace some questions with written problems like those in the notes. On
# paper, you write the numbers and letters on an answer sheet. On a computer, the exam takes one of two forms, and in
# both cases you hand in a notebook:
#
# - A **page** opens in your browser and works offline. Press *Start the exam* to begin, and press *Save the notebook*
#   from time to time and again at the end. Each save creates a new file; hand in only the last one. If the page loses
#   your answers, press *Load a notebook* and choose your most recently saved file.
# - A **notebook** has an answer cell below each question. Write each answer between the quotes, as in `"B"`, `"A C"` or
#   `"12"`. You don't need to run any cells. Save the notebook and hand it in.
#
# What counts is the time at which you hand in, not the clock on the page.

# %% [markdown] name="final-play-task" tags=["play"]
# ## A practice exam
#
# Run the next cell, and have pen and paper ready. You see one question at a time. Answer it and press
# *Check my answers* to get an explanation and a replay of the solution. A link below the question opens the relevant
# lesson.
#
# - *Another like this* gives you a new question of the same kind.
# - *Topics and scores* lets you choose a topic, listing your weakest ones first.
# - *Timed exam* gives you a complete new exam against the clock. You see the solutions when you finish.
#
# Your answers and scores here don't count towards your marks.

# %% name="final-play" tags=["play"]
from dslab import practice

practice("final", seed=1)

# %% [markdown] name="final-more" tags=["explain"]
# ### More practice
#
# Your answers are stored in this browser, and your scores in the hidden file `.dslab-practice` next to the notebooks.
#
# The same `seed` always produces the same questions. To get different ones, change the last line of the cell and run it
# again:
#
# | call | what you get |
# |---|---|
# | `practice("final", seed=2)` | another exam, which you can open again later |
# | `practice("final")` | a new exam each time |
# | `practice("TOPIC")` | new questions on one topic; `show_topics("final")` lists the names |
# | `practice("workshops")` | questions on the workshops, which neither exam covers |
#
# You can also practise without Jupyter. This command generates a page and tells you which file to open in your browser:
#
# ```text
# python -m dslab exam practice final
# ```

# %% [markdown] name="final-own-words" tags=["reflect"]
# ## Questions to answer in your own words
#
# The short questions do not require written explanations, but explaining an idea shows whether you have understood it.
# Explain the main idea of each lesson from memory, and try any questions below before opening their answers.

# %% [markdown] name="final-own-earlier" tags=["reflect"] needs=["09-midterm"]
# For the earlier sections, see the [practice for the midterm](09-midterm.ipynb).

# %% [markdown] name="final-own-1" tags=["reflect"] needs=["dead-or-slow"]
# **1.** A backup stops receiving heartbeats from the primary. What does it know, and what can go wrong if it takes
# over?
#
# <details><summary>Answer</summary>
#
# It knows only that no heartbeat has arrived. The primary may have crashed, but it may also be slow or cut off, in
# which case both servers act as primary: a split brain. A longer timeout makes this rarer, but clients wait longer
# after a real crash.
#
# </details>

# %% [markdown] name="final-own-2" tags=["reflect"] needs=["old-leader"]
# **2.** A client checks that its lease is still valid and then writes. Why is this not safe, and how does a fencing
# token help?
#
# <details><summary>Answer</summary>
#
# The client can pause between the check and the write. In the meantime, its lease may expire and another client may
# acquire the next one.
#
# Each new lease comes with a higher number, the fencing token. The storage rejects a write if it has already seen a
# higher token.
#
# </details>

# %% [markdown] name="final-own-3" tags=["reflect"] needs=["shop-cut-in-two"]
# **3.** A network partition cuts off one server, and a client asks it for a price. What choice does the CAP theorem
# leave this server?
#
# <details><summary>Answer</summary>
#
# It can answer from its own replica and stay available, but the price may be stale, so the store is not linearizable.
# Alternatively, it can wait or refuse, giving up availability. It can make this choice separately for each read.
#
# </details>

# %% [markdown] name="final-own-4" tags=["reflect"] needs=["retries"]
# **4.** A website calls a shop, the shop calls a warehouse, and the warehouse calls a broken database. Each caller
# makes three attempts. How many calls reach the database per click, and what would help?
#
# <details><summary>Answer</summary>
#
# The database receives 3 × 3 × 3 = 27 calls, or just 3 if only the website retries. Exponential backoff with jitter
# spreads the retries out over time but does not reduce their number. An overloaded server can use load shedding,
# rejecting some requests immediately.
#
# </details>

# %% [markdown] name="final-own-5" tags=["reflect"] needs=["other-end"]
# **5.** A client uses TLS but does not check the server's certificate. What can an attacker do? What should the client
# check?
#
# <details><summary>Answer</summary>
#
# The attacker can present a certificate of its own. The client then encrypts everything for the attacker, who can read
# it and pass it on.
#
# The client should check that the certificate leads back to a certificate authority that it trusts. The name must match
# the server's, and the dates must be valid.
#
# </details>

# %% [markdown] name="final-own-6" tags=["reflect"] needs=["tokens"]
# **6.** A service receives a JSON Web Token with a valid signature. What else must it check? Who can read the token,
# and who can use it?
#
# <details><summary>Answer</summary>
#
# It must check who issued the token, that the service itself is the audience, and that the token has not expired.
#
# Anyone who has the token can read its claims, because a signature hides nothing. They can also use it, so a token
# should travel only over TLS and expire soon.
#
# </details>

# %% [markdown] name="final-own-7" tags=["reflect"] needs=["a-lock-that-frees-itself", "waiting-in-line"]
# **7.** A client crashes while holding a ZooKeeper lock through an ephemeral node. When does the lock become free?
# Which node should each waiting client watch?
#
# <details><summary>Answer</summary>
#
# The lock becomes free when the client's session expires, because only then does ZooKeeper delete the node.
#
# Each waiting client should watch the node just before its own. If they all watched the holder's node, they would all
# wake up, although only one can acquire the lock.
#
# </details>

# %% [markdown] name="final-own-8" tags=["reflect"] needs=["twice-or-never"]
# **8.** A Kafka consumer ships orders and may crash at any time. Should it commit the offset before or after shipping
# an order? Would a Kafka transaction help?
#
# <details><summary>Answer</summary>
#
# If it commits first, a crash can make it skip an order; if it ships first, a crash can make it ship an order twice.
# Usually it ships first, and shipping is made idempotent, for example by remembering the order numbers.
#
# A transaction does not help here, because it covers nothing outside Kafka.
#
# </details>
