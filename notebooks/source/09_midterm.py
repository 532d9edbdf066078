# %% [markdown] name="midterm-title" tags=["why"]
# # Practice for the midterm exam
#
# Here you can practise on exam-style questions as often as you like. The next cell shows what your course's midterm
# covers. If a section has more topics than questions, the exam draws only some of those topics, so prepare for all of
# them. The [revision sheet](revision.md) has the "In short" of every part on one page.

# %% name="midterm-topics" tags=["explain"]
from dslab import show_topics

show_topics("midterm")

# %% [markdown] name="midterm-rules" tags=["explain"]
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

# %% [markdown] name="midterm-play-task" tags=["play"]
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

# %% name="midterm-play" tags=["play"]
from dslab import practice

practice("midterm", seed=1)

# %% [markdown] name="midterm-more" tags=["explain"]
# ### More practice
#
# Your answers are stored in this browser, and your scores in the hidden file `.dslab-practice` next to the notebooks.
#
# The same `seed` always produces the same questions. To get different ones, change the last line of the cell and run it
# again:
#
# | call | what you get |
# |---|---|
# | `practice("midterm", seed=2)` | another exam, which you can open again later |
# | `practice("midterm")` | a new exam each time |
# | `practice("TOPIC")` | new questions on one topic; `show_topics("midterm")` lists the names |
# | `practice("workshops")` | questions on the workshops, which neither exam covers |
#
# You can also practise without Jupyter. This command generates a page and tells you which file to open in your browser:
#
# ```text
# python -m dslab exam practice midterm
# ```

# %% [markdown] name="midterm-own-words" tags=["reflect"]
# ## Questions to answer in your own words
#
# The short questions do not require written explanations, but explaining an idea shows whether you have understood it.
# Explain the main idea of each lesson from memory, and try any questions below before opening their answers.

# %% [markdown] name="midterm-own-introduction" tags=["reflect"] needs_any=["nines", "bytes", "lost-requests", "many-clients", "chat", "rely", "rpc", "time"]
# ### Introduction

# %% [markdown] name="midterm-own-nines" tags=["reflect"] needs=["nines"]
# **1.** A service depends on two servers, each of which is up 99% of the time. How available is it if it needs both?
# What changes if either server is enough, and what must you assume?
#
# <details><summary>Answer</summary>
#
# If it needs both, the availabilities multiply, giving about 98%. If either is enough, it is down only while both are
# down, so its availability is 99.99%.
#
# Both results assume that the servers fail independently, which is not the case if they share a power supply that can
# fail.
#
# </details>

# %% [markdown] name="midterm-own-bytes" tags=["reflect"] needs=["bytes"]
# **2.** A client sends two messages over one TCP connection. Why can't the server treat each `recv` as one message?
# What must it do instead?
#
# <details><summary>Answer</summary>
#
# TCP keeps the bytes in order but does not preserve message boundaries. A single read can return part of a message, or
# bytes from both.
#
# The two sides need framing, such as a delimiter that ends each message and occurs nowhere else. The server collects
# bytes in a buffer, extracts every complete message, and keeps the rest.
#
# </details>

# %% [markdown] name="midterm-own-lost-requests" tags=["reflect"] needs=["lost-requests"]
# **3.** A client gets no reply to its request. What might have happened? How can it retry without the request running
# twice?
#
# <details><summary>Answer</summary>
#
# The request or the reply may be lost or delayed, or the server may have crashed, so the client can't know whether the
# request has run.
#
# It retries with the same request id. The server records each id and its result in a deduplication table, which it uses
# to answer duplicates. Either both the effect and the table entry must survive a crash, or neither.
#
# </details>

# %% [markdown] name="midterm-own-many-clients" tags=["reflect"] needs=["many-clients"]
# **4.** Two threads each run `x += 1` once. How can `x` increase by only 1? Which steps must a lock cover to prevent
# this?
#
# <details><summary>Answer</summary>
#
# Each thread reads `x`, adds 1, and writes the result. If both read before either writes, they write the same value.
# This is a lost update.
#
# Both threads must acquire the same lock before the read and hold it until after the write.
#
# </details>

# %% [markdown] name="midterm-own-chat" tags=["reflect"] needs=["chat"]
# **5.** Event $a$ has a smaller Lamport timestamp than event $b$. What does that tell you, and what does it leave open?
#
# <details><summary>Answer</summary>
#
# It tells you that $b$ did not happen before $a$, since otherwise the Clock Condition would give $b$ the smaller
# timestamp.
#
# Either $a$ happened before $b$, or the two are concurrent. In general, their timestamps can't tell you which.
#
# </details>

# %% [markdown] name="midterm-own-rely" tags=["reflect"] needs=["rely"]
# **6.** A server sends a message to all the others in a loop, and the network loses nothing. Why is this not a reliable
# broadcast? How can you fix it?
#
# <details><summary>Answer</summary>
#
# The sender can crash between two sends. Some correct servers then deliver the message while others never do, which
# violates agreement.
#
# Each server relays the message to all the others on first receiving it, and ignores later copies. If a correct server
# delivers the message, the copies that it sends reach every other correct server.
#
# </details>

# %% [markdown] name="midterm-own-rpc" tags=["reflect"] needs=["rpc"]
# **7.** A remote procedure prints a page, and the server saves call ids on disk. Why can't it guarantee that each page
# is printed exactly once?
#
# <details><summary>Answer</summary>
#
# Printing and saving are separate steps, and the server can crash between them. If it saves first, the page may never
# be printed; if it prints first, a retry may print the page again.
#
# After a restart, the server can't tell from its disk whether the page was printed. It would need help, such as a
# printer that it can query.
#
# </details>

# %% [markdown] name="midterm-own-time" tags=["reflect"] needs=["time"]
# **8.** A client asks a time server for the time. Why can't it learn its exact clock offset? Why does it know less as
# time passes?
#
# <details><summary>Answer</summary>
#
# It can measure the round trip, but not how long each direction took. NTP assumes that both took equally long. Without
# drift, the estimate is off by at most half the round trip.
#
# Afterwards, the client's clock may drift, so the interval that must contain the true time widens until the next
# sample.
#
# </details>

# %% [markdown] name="midterm-own-consensus" tags=["reflect"] needs_any=["elections", "paxos", "raft-commit", "liars"]
# ### Consensus

# %% [markdown] name="midterm-own-1" tags=["reflect"] needs=["elections"]
# **9.** An election is meant to choose the highest-numbered running server. How can n4 and n5 both become leader?
#
# <details><summary>Answer</summary>
#
# n4 stops waiting before n5's answer arrives. Unable to tell whether n5 is slow or has crashed, n4 declares itself
# leader. But n5 is still running, and it becomes leader too because it has the highest number.
#
# </details>

# %% [markdown] name="midterm-own-2" tags=["reflect"] needs=["paxos"]
# **10.** A Paxos proposer has promises from a majority, two of which report different accepted values. Which value does
# it propose, and why?
#
# <details><summary>Answer</summary>
#
# It proposes the value that was accepted with the highest ballot. If any value has been chosen with a ballot lower than
# the proposer's own, it is this one. How often a value is reported does not matter.
#
# </details>

# %% [markdown] name="midterm-own-3" tags=["reflect"] needs=["raft-commit"]
# **11.** Which entries may a Raft leader commit by counting copies? How do the other entries get committed?
#
# <details><summary>Answer</summary>
#
# It counts copies only for entries from its own term. When a majority holds such an entry, that entry is committed,
# along with all the entries before it.
#
# </details>

# %% [markdown] name="midterm-own-4" tags=["reflect"] needs=["raft-commit", "lost-requests"]
# **12.** A Raft leader crashes before replying to a client. Who answers the client, and why doesn't the request run
# twice?
#
# <details><summary>Answer</summary>
#
# The client retries with the same request number, and the new leader answers. The request may now appear in the log
# twice, but every server keeps a deduplication table and therefore skips the second copy.
#
# </details>

# %% [markdown] name="midterm-own-5" tags=["reflect"] needs=["liars"]
# **13.** With seven servers, how many faulty ones can PBFT tolerate, and how large is a quorum? Why is a majority not
# enough? When may a client trust a result?
#
# <details><summary>Answer</summary>
#
# It tolerates two, because the total must be more than three times the number of faulty servers. A quorum is five. Any
# two such quorums share at least three servers, so at least one shared server is correct.
#
# Two majorities of four might share only one server. If that server is Byzantine, it can equivocate, telling the two
# groups different things.
#
# A client waits for three matching replies from different servers, because at least one of those servers is correct.
#
# </details>

# %% [markdown] name="midterm-own-6" tags=["reflect"] needs=["paxos", "raft", "liars"]
# **14.** Compare Paxos, Raft and PBFT. How many servers may fail, and which groups must overlap? What can none of the
# three guarantee?
#
# <details><summary>Answer</summary>
#
# Paxos and Raft keep working if fewer than half of the servers crash. In Paxos, the acceptors that promise overlap with
# any majority that has accepted a value. In Raft, a leader's voters overlap with any majority that holds a committed
# entry.
#
# PBFT keeps working if fewer than a third of the servers are faulty. Any two of its quorums share a correct server.
#
# None of them can guarantee a decision while messages may be delayed arbitrarily. Randomized timeouts do not change
# this.
#
# </details>

# %% [markdown] name="midterm-own-7" tags=["reflect"] needs=["paxos"]
# **15.** What does the FLP result rule out, and what does it still allow?
#
# <details><summary>Answer</summary>
#
# Suppose that the system is asynchronous and that one server may crash. Then no deterministic protocol can guarantee
# agreement, validity and termination together, even if no message is lost.
#
# Paxos always satisfies the first two. It decides once a single proposer can talk to a majority for long enough, which
# requires partial synchrony. Randomized timeouts require it too. Ben-Or's protocol, which chooses random values,
# decides with probability 1 even without it.
#
# </details>

# %% [markdown] name="midterm-own-storage" tags=["reflect"] needs_any=["histories", "placement", "carts"]
# ### Storage

# %% [markdown] name="midterm-own-8" tags=["reflect"] needs=["histories"]
# **16.** When is a history linearizable? What effect may a write have had if its client never got an answer?
#
# <details><summary>Answer</summary>
#
# It is linearizable if a single server could have given all the answers. Each operation must take effect at a single
# instant between its request and its answer.
#
# An unanswered write may take effect at any moment after its request, or never.
#
# </details>

# %% [markdown] name="midterm-own-9" tags=["reflect"] needs=["histories"]
# **17.** When may a read return an older value than another read that has already completed?
#
# <details><summary>Answer</summary>
#
# In a linearizable store, this never happens if the first read completed before the second began. A sequentially
# consistent store allows it if the reads come from different clients. An eventually consistent store allows it even for
# a single client, unless it adds the "monotonic reads" session guarantee.
#
# </details>

# %% [markdown] name="midterm-own-10" tags=["reflect"] needs=["quorum", "histories"]
# **18.** A store has R + W > N, and its reads never modify a replica. Why can its history still fail to be
# linearizable?
#
# <details><summary>Answer</summary>
#
# The rule ensures only that a read finds the last completed write or a newer one. A write still in progress may have
# reached just one replica. If R < N, one read can find it, while a later read misses it and returns an older value.
#
# </details>

# %% [markdown] name="midterm-own-11" tags=["reflect"] needs=["placement"]
# **19.** A server joins a ring that uses consistent hashing. Which keys move? Why does each server usually have several
# points?
#
# <details><summary>Answer</summary>
#
# Only the keys between a new point and the point before it move, and they all go to the new server. This includes a key
# exactly at the new point.
#
# The gaps between random points vary widely. If each server has many points, its large and small gaps roughly even out.
#
# </details>

# %% [markdown] name="midterm-own-12" tags=["reflect"] needs=["carts"]
# **20.** When are two writes siblings? What does a store lose if it keeps only the write with the later timestamp?
#
# <details><summary>Answer</summary>
#
# They are siblings if neither has seen the other. Each version vector is then larger than the other in at least one
# entry.
#
# The store discards one of the two writes, even though its client was told that it had succeeded.
#
# </details>

# %% [markdown] name="midterm-own-13" tags=["reflect"] needs=["placement"]
# **21.** Which server does a Chord lookup ask next, and when does it end? Why does it need only a few hops?
#
# <details><summary>Answer</summary>
#
# It ends if the key lies after the server being asked, but not beyond that server's successor, which is then the owner.
# Otherwise it hops to the last known server before the key, going clockwise. A server at or beyond the key does not
# count.
#
# With correct fingers, each hop at least halves the distance to the last server before the key. With n servers at
# random positions, this gives O(log n) hops with high probability.
#
# </details>

# %% [markdown] name="midterm-own-workshops" tags=["reflect"] needs_any=["workshops/build-raft", "workshops/chord-and-kademlia", "workshops/repair", "workshops/chain"]
# ### If you have done the workshops
#
# You do not need these answers for the exam.

# %% [markdown] name="midterm-own-14" tags=["reflect"] needs=["paxos", "workshops/build-raft"]
# **22.** A server can crash and restart at any time. What must a Paxos acceptor save to disk before replying, and what
# must a Raft server save before voting?
#
# [Part 2.2](02-consensus.ipynb#paxos) and the [Raft, step by step](workshops/build-raft.ipynb) workshop explain this.
#
# <details><summary>Answer</summary>
#
# An acceptor saves the ballot before sending a promise, and it saves a value together with its ballot before reporting
# that it has accepted them.
#
# A Raft server saves its term and the candidate that it voted for. Otherwise it could restart and vote for a second
# candidate in the same term.
#
# </details>

# %% [markdown] name="midterm-own-15" tags=["reflect"] needs=["workshops/chord-and-kademlia"]
# **23.** How does a Chord ring learn of a new server?
#
# The [Chord and Kademlia](workshops/chord-and-kademlia.ipynb) workshop explains this.
#
# <details><summary>Answer</summary>
#
# A new server tells its successor that it may be that server's predecessor. Every server periodically asks its
# successor for the successor's predecessor, which is how the server before the new one learns of it.
#
# </details>

# %% [markdown] name="midterm-own-16" tags=["reflect"] needs=["workshops/repair"]
# **24.** How do two replicas find the one key on which they differ without sending all their keys? Why must they
# remember a deleted key?
#
# The [Repairing replicas](workshops/repair.ipynb) workshop explains this.
#
# <details><summary>Answer</summary>
#
# They compare the roots of their hash trees. Wherever two hashes differ, they compare the children, until they reach
# the bucket that contains the key.
#
# Without a record of the deletion, called a tombstone, a stale replica could bring the key back.
#
# </details>

# %% [markdown] name="midterm-own-17" tags=["reflect"] needs=["quorum", "workshops/chain", "workshops/crdts"]
# **25.** Compare a quorum store, a chain and a CRDT. In each, how many replicas must store a write before the client
# gets its answer? What happens to writes if one replica is cut off?
#
# The [Chains and backups](workshops/chain.ipynb) and [CRDTs](workshops/crdts.ipynb) workshops explain this.
#
# <details><summary>Answer</summary>
#
# A quorum store needs W replicas, and ours first asks R replicas for their versions. It keeps working as long as it can
# reach enough replicas for both steps. In a chain, a write passes through every server, so writes wait until the master
# has removed the missing server from the chain.
#
# A CRDT replica acknowledges a write on its own, even if it is cut off. The price is that readers may see different
# values until the states have merged.
#
# </details>
