# %% [markdown] name="siblings-why" tags=["why"]
# ## Version vectors: two shopping carts
#
# Amazon wanted "Add to cart" to work even when servers could not reach each other. So its store Dynamo, described in
# 2007, accepted writes on both sides of a network partition. Afterwards, one cart could have two different contents.
#
# In this part you will decide which of them a store has to keep.

# %% name="siblings-setup"
from dslab import Lab, Prediction, at, show_without
from dslab.protocols import dynamo, quorum

# %% [markdown] name="siblings-task" tags=["predict"]
# ### The later write wins
#
# A family shares one cart, which is kept on three replicas. For `cart+milk`, a client reads the cart, adds milk,
# and writes the whole cart back.
#
# ![](system.svg)
#
# If two clients change the cart without seeing each other's write, the writes are in *conflict*. In the simplest
# solution, a replica marks each write with its wall-clock time, and the write with the later time is kept. This rule is
# known as *last writer wins*.

# %% name="siblings-predict" tags=["predict"] fold=true
case = quorum.cases.TWO_CARTS
Lab(dynamo.cluster(3, clients=3, server=dynamo.variants.LastWriterWins), seed=case.seed, schedule=case.schedule,
    until=case.until, start=5, predict=Prediction(**quorum.questions.TWO_CARTS), title="The later one wins")

# %% [markdown] name="siblings-cut-task" tags=["play"]
# ### Write on both sides
#
# Below, c1 adds milk at n1 after 100 ms, and c2 adds bread at n3 after
# 300 ms. Each replica answers alone (R = W = 1), so both sides keep working when n3 is cut off.
#
# When the network works again, c3 reads the cart three times. During each read, the replicas also update each other.
# Press play, and watch for c3's last reply, beside c3. Then change `cut_at` and run the cell again, until that
# reply lacks an item.

# %% name="siblings-cut" tags=["play"] done=["c3.number == 3 and c3.command == none", ""]
cut_at = 400  # ms; the partition ends at 500

Lab(dynamo.cluster(3, clients=3, R=1, W=1, server=dynamo.variants.LastWriterWins),
    schedule=[*quorum.cases.SHOPPING, at(cut_at, "partition", groups=[["n1", "n2"], ["n3"]])],
    until=900, hide_properties=True, picture="Cluster", title="Writes on both sides")

# %% [markdown] name="siblings-explain" tags=["explain"]
# <details><summary>What happened?</summary>
#
# With `cut_at = 50`, the milk does not reach n3 in time. So c2 finds an empty cart and writes one with only bread. This
# write is later, so it replaces the milk everywhere.
#
# </details>
#
# In the end, all replicas hold the same cart. This is called *convergence*, and it does not mean that nothing was lost.
# In 2013, Kyle Kingsbury [tested the database Riak](https://aphyr.com/posts/285-call-me-maybe-riak) with this rule. In
# a test with a network partition, about nine of ten confirmed writes were lost.
#
# ### Which write has seen which?
#
# The time of a write does not show whether c2 had seen the milk. So each write carries a counter for each client. A
# client copies the counters from what it has read, and increases its own. These counters are called a *version vector*.
#
# | write | its vector | its cart |
# |---|---|---|
# | c1 adds milk | `{"c1": 1}` | milk |
# | c2 sees the milk and adds bread | `{"c1": 1, "c2": 1}` | bread, milk |
# | c3 sees an empty cart and adds eggs | `{"c3": 1}` | eggs |
#
# Suppose that a client always reads its own earlier writes. Then write B has seen write A exactly if no counter of B is
# lower than the same counter of A. A missing counter is 0. So the second write has seen the first, and may replace it.
#
# Neither the second nor the third write has seen the other. Such writes are called *siblings*, and the replica keeps
# both. A client that later reads from this replica gets both carts and merges them.
#
# ![](vectors.svg)

# %% [markdown] name="siblings-statement" tags=["exercise"]
# ### Exercise: keep the siblings (15 minutes)
#
# Return the list of `[vector, value]` that a replica should hold after a write has arrived.
#
# - `siblings` is the list that it holds now, such as `[[{"c1": 1}, ["milk"]], [{"c3": 1}, ["eggs"]]]`. It may be empty.
#   None of these writes has seen another one.
# - `vector` and `value` belong to the write that has arrived. It may come late, or for the second time.
#
# Drop a write if a different write has seen it, and keep every other write exactly once. Compare only the vectors, even
# if two values are equal.

# %% name="siblings-exercise" tags=["exercise"] points=5 learned="If two writes did not know of each other, the store keeps both."
def keep(siblings, vector, value):
    """What a replica holds after this write has arrived."""
    ### BEGIN SOLUTION
    def has_seen(one, other):
        return all(one.get(client, 0) >= count for client, count in other.items())

    if any(has_seen(held, vector) for held, _ in siblings):
        return siblings
    return [sibling for sibling in siblings if not has_seen(vector, sibling[0])] + [[vector, value]]
    ### END SOLUTION

# %% [markdown] name="siblings-hints" tags=["hints"]
# 1. A replica holds writes with the vectors `{"c1": 2}` and `{"c2": 1}`. On paper, let each of these arrive at that
#    replica: `{"c1": 1}`, `{"c1": 2}`, `{"c1": 3}` and `{"c1": 1, "c2": 1}`. For each, ask in both directions which
#    write has seen which. What should the replica hold afterwards?
# 2. First write a small function that says whether one vector has seen another, counter by counter, with 0 for a
#    missing client. If even one sibling has seen the new write, that write is late or repeated, and nothing changes.
#    Otherwise, it joins the list and replaces only those siblings that it has seen. Sums of counters can't show this.

# %% name="siblings-mutant-last-wins" tags=["mutant"] property="A write stays until it is seen" catalogue="S9"
def keep(siblings, vector, value):
    return [[vector, value]]

# %% name="siblings-mutant-larger-sum" tags=["mutant"] property="A write stays until it is seen" catalogue="F10"
def keep(siblings, vector, value):
    return [max([*siblings, [vector, value]], key=lambda one: sum(one[0].values()))]

# %% name="siblings-mutant-first-difference" tags=["mutant"] property="A write stays until it is seen" catalogue="F10"
def keep(siblings, vector, value):
    order = [[one[0].get(client, 0) for client in ("c1", "c2", "c3")] for one in [*siblings, [vector, value]]]
    return [[*siblings, [vector, value]][order.index(max(order))]]

# %% name="siblings-mutant-keeps-all" tags=["mutant"] property="Siblings are conflicts" catalogue="S9"
def keep(siblings, vector, value):
    return siblings if [vector, value] in siblings else [*siblings, [vector, value]]

# %% name="siblings-mutant-keeps-the-first" tags=["mutant"] property="A write stays until it is seen" catalogue="S9"
def keep(siblings, vector, value):
    return siblings or [[vector, value]]

# %% name="siblings-mutant-only-when-equal" tags=["mutant"] property="Siblings are conflicts" catalogue="S9"
def keep(siblings, vector, value):
    return [one for one in siblings if one[0] != vector] + [[vector, value]]

# %% name="siblings-mutant-never-late" tags=["mutant"] property="Siblings are conflicts" catalogue="S9"
def keep(siblings, vector, value):
    older = [one for one in siblings if all(vector.get(client, 0) >= count for client, count in one[0].items())]
    return [one for one in siblings if one not in older] + [[vector, value]]

# %% name="siblings-mutant-equal-is-new" tags=["mutant"] property="Siblings are conflicts" catalogue="S9"
def keep(siblings, vector, value):
    def newer(one, other):
        return one != other and all(one.get(client, 0) >= count for client, count in other.items())

    rest = [one for one in siblings if not newer(vector, one[0])]
    return rest if any(newer(one[0], vector) for one in rest) else [*rest, [vector, value]]

# %% name="siblings-mutant-replaces-all" tags=["mutant"] property="A write stays until it is seen" catalogue="S9"
def keep(siblings, vector, value):
    covers = dynamo.descends
    if any(covers(one[0], vector) for one in siblings):
        return list(siblings)
    return [[vector, value]] if any(covers(vector, one[0]) for one in siblings) else [*siblings, [vector, value]]

# %% name="siblings-mutant-seen-by-all" tags=["mutant"] property="Siblings are conflicts" catalogue="S9"
def keep(siblings, vector, value):
    covers = dynamo.descends
    if siblings and all(covers(one[0], vector) for one in siblings):
        return list(siblings)
    return [one for one in siblings if not covers(vector, one[0])] + [[vector, value]]

# %% name="siblings-mutant-two-clients" tags=["mutant"] property="A write stays until it is seen" catalogue="S9"
def keep(siblings, vector, value):
    def covers(one, other):
        return all(one.get(client, 0) >= other.get(client, 0) for client in ("c1", "c2"))

    rest = [one for one in siblings if not covers(vector, one[0])]
    return rest if any(covers(one[0], vector) for one in rest) else [*rest, [vector, value]]

# %% name="siblings-mutant-equal-values" tags=["mutant"] property="A write stays until it is seen" catalogue="S9"
def keep(siblings, vector, value):
    covers = dynamo.descends
    if any(covers(one[0], vector) or one[1] == value for one in siblings):
        return list(siblings)
    return [one for one in siblings if not covers(vector, one[0])] + [[vector, value]]

# %% name="siblings-mutant-names-only" tags=["mutant"] property="A write stays until it is seen" catalogue="F10"
def keep(siblings, vector, value):
    def covers(one, other):
        return set(one) >= set(other)

    if any(covers(one[0], vector) for one in siblings):
        return list(siblings)
    return [one for one in siblings if not covers(vector, one[0])] + [[vector, value]]

# %% name="siblings-mutant-names-and-sum" tags=["mutant"] property="A write stays until it is seen" catalogue="F10"
def keep(siblings, vector, value):
    def covers(one, other):
        return set(one) >= set(other) and sum(one.values()) >= sum(other.values())

    if any(covers(one[0], vector) for one in siblings):
        return list(siblings)
    return [one for one in siblings if not covers(vector, one[0])] + [[vector, value]]

# %% name="siblings-check" tags=["check"] points=3 title="Nothing that was added is lost"
import dslab

dslab.verify("siblings", keep, dslab.dynamo.variants.merging, like=dslab.dynamo.variants.merged,
             cases=dslab.quorum.cases.CARTS, minutes=15)

# %% name="siblings-hidden" tags=["hidden"] points=2 title="Nothing is lost in runs that you have not seen"
import builtins
import dslab

dslab.verify("siblings", keep, dslab.dynamo.variants.merging, like=dslab.dynamo.variants.merged,
             cases=dslab.quorum.cases.busy_carts(builtins.range(21, 25)), minutes=15)

# %% [markdown] name="siblings-own-task" tags=["play"]
# ### Test your store
#
# These replicas use your function, and n3 is cut off early. The counters in this lab skip some numbers, because a
# client counts all its requests. Press play. The last reply to c3 should now contain both items.

# %% name="siblings-own" tags=["play"] done=["c3.number == 3 and c3.command == none"] fold=true
Lab(dynamo.variants.merging(keep, 3, clients=3, R=1, W=1),
    schedule=[*quorum.cases.SHOPPING, at(50, "partition", groups=[["n1", "n2"], ["n3"]])],
    until=900, hide_properties=True, picture="Cluster", title="Your store")

# %% [markdown] name="siblings-causal" tags=["explain"]
# ### Causes before their effects
#
# In a chat without a server, Cem may read Ben's "Yes!" before Ada's question "Lunch?". A store has the same
# problem if the question and the answer are two different keys.
#
# ![](causes.svg)
#
# An operation *causally precedes* its client's later operations, and a write precedes the reads that return it. This
# order is transitive. In a *causally consistent* store, each client can explain its reads by one order of them and all
# writes. That order must keep causes before effects.
#
# For this, a replica hides a write until all writes that precede it are visible. Clients may order concurrent writes
# differently. So both sides of a network partition can keep working, if each client stays with its replica.

# %% [markdown] name="siblings-summary" tags=["reflect"]
# ### In short
#
# Last writer wins lets replicas converge, but it silently drops one of two conflicting writes. Version vectors detect
# the conflict. One vector covers, or *dominates*, another if it is at least as large in every entry. A replica drops a
# write only for one that covers it, and keeps the others as siblings.
#
# Replicas with the same writes then agree, in whatever order these arrived. If every write also reaches every replica,
# this is strong eventual consistency. With counters per client, nothing unseen is lost, provided that clients read
# their own writes.

# %% [markdown] name="siblings-notes" tags=["notes"]
# ### Notes: why siblings converge and lose nothing

# %% [markdown] name="siblings-notes-model" tags=["notes"]
# #### System model
#
# We consider one key. A write counts as received once the replica has saved the result of handling it. A replica is
# correct if it eventually stays up.
#
# - **M1.** The replicas are fixed and follow the rules. They may crash and restart, but keep durable state. Clients do
#   not crash.
# - **M2.** Messages may be delayed without bound, lost, duplicated or reordered, but not changed or invented.
# - **M3.** Each write has seen the previous write of its client. Quorums with $R + W > N$ ensure this.
# - **M4.** A write that reaches one correct replica eventually reaches all correct ones, or a write that has seen it
#   does.
#
# #### Definitions
#
# - A write *has seen* the writes that were returned by the read on which it is based. It has also seen all writes that
#   those writes have seen.
# - Two writes to a key are in *conflict* if neither has seen the other.
# - A *version vector* has a counter for each writer of a key, and a missing counter is 0. It *covers*, or *dominates*,
#   another vector if it is at least as large in every entry.
# - A write is *maximal* in a set of writes if no other write of the set has a vector that covers its own.
# - A *sibling* is one of several conflicting writes that a replica keeps side by side.
# - *Last writer wins* keeps only the write with the highest timestamp, usually a wall-clock time. A fixed rule breaks
#   ties.
# - *Convergence* means that all replicas come to hold the same data.
# - *Strong eventual consistency* means that an update at one correct replica eventually reaches all correct ones. Also,
#   replicas that have received the same updates have equivalent states.
# - In *anti-entropy*, replicas regularly compare their data, and exchange what is missing.
# - An operation *causally precedes* its client's later operations, and a write precedes the reads that return it. This
#   order is transitive.
# - A store is *causally consistent* if each client has a legal order that respects causal precedence. This order
#   contains all writes and that client's reads. Clients may order concurrent writes differently.

# %% [markdown] name="siblings-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/dynamo/protocol.py"]
# #### Algorithm: Siblings with version vectors
#
# **State.** Each replica has a durable list `siblings` of writes, which is empty at first. A write is a vector with a
# value. A client runs one request at a time, and gives its requests growing numbers above 0. Handlers are atomic, and
# save durable changes before their messages leave.
#
# **Messages.** A client may ask any server, which is then its *coordinator*. A replica answers `Read` with
# `Held(siblings)`. It handles `Write(vector, value)`, and then always answers `Stored`. Messages name their request,
# and are repeated unchanged until enough answers have come.
#
# **A client wants to change the value.**
# - **R1.** Read the key, which gives siblings and a vector, the context. Merge the siblings' values, and make your
#   change. Request a write of the result with that context.
#
# **A coordinator is asked to write.**
# - **R2.** The write's vector is the context, with the client's entry set to the request's number. Send `Write` to all
#   replicas. Reply when $W$ of them have answered `Stored`.
#
# **A replica receives `Write`.**
# - **R3.** Compare its vector with that of each sibling, entry by entry. It may be that neither covers the other.
# - **R4.** If a sibling covers the write, change nothing.
# - **R5.** Otherwise add the write to `siblings`, and drop exactly those that it covers.
#
# **A coordinator is asked to read.**
# - **R6.** Send `Read` to all replicas, and wait for $R$ of them. Put all their siblings into an empty list by R3 to
#   R5. Reply with that list. The context is the maximum of its vectors, entry by entry.
# - **R7.** Send each write of that list to every replica whose answer lacks it, also if that answer comes later.
#
# **Departures.** Unlike those of Dynamo (§4.4), our vectors count for each client, and are never shortened. We have
# neither sloppy quorums nor anti-entropy.

# %% [markdown] name="siblings-notes-theorem" tags=["notes"]
# #### The theorems
#
# We say that one write covers another if its vector covers the other's vector. For example, c1 and c2 both read an
# empty cart. Each read is its client's request 1, so the following write is request 2. c1 writes milk with `{"c1": 2}`,
# and c2 writes bread with `{"c2": 2}`. Neither write covers the other, so a replica keeps both. Then c1 reads both, and
# writes milk and bread with `{"c1": 4, "c2": 2}`. This write covers both siblings, and the replica can drop them,
# because c1 has merged their values.
#
# The idea of the proofs is that vectors record exactly which write has seen which. A replica's state then depends only
# on the set of writes that it has received.
#
# **Lemma 3.3.1.** Under M1 to M3, a write $b$ covers another write $a$ exactly if $b$ has seen $a$. So between
# different writes, covering is a partial order.
#
# **Proof.**
#
# 1. A write covers all writes that its client has just read, because its vector starts from the maximum of theirs (R1,
#    R2, R6). Covering is also transitive. So if $b$ has seen $a$, then $b$ covers $a$.
# 2. Conversely, let $b$ cover $a$, and let $c$ be the client of $a$. The counter for $c$ in $a$ is a request's number,
#    and so above 0 (R2). Since $b$ covers $a$, the counter for $c$ in $b$ is at least as high.
# 3. Only a write of $c$ puts a new number into this counter. Other writes copy the number from what they read (R2, R6).
#    So some write of $c$ created the number in $b$, and $b$ either is that write or has seen it.
# 4. The numbers of $c$ grow (R2), so that write is $a$ or a later write of $c$. A later write has seen $a$, because
#    each write has seen its client's previous one (M3). In both cases, $b$ has seen $a$.
# 5. A write sees only writes that were made before it. So two different writes never cover each other. ∎
#
# ![](seen.svg)
#
# **Lemma 3.3.2.** Under M1 to M3, a replica holds exactly the maximal writes among those that it has received.
#
# **Proof.** We use induction on the arrivals. At first, both sets are empty. Only R5 changes `siblings` (M1). Now let a
# write $a$ arrive.
#
# 6. Every received write is covered by a maximal one, since covering is a partial order on a finite set (Lemma 3.3.1).
#    By the induction hypothesis, the replica holds that maximal write.
# 7. Suppose that a received write covers $a$. Then $a$ is a repetition or is not maximal, and the maximal writes stay
#    the same. By step 6, a held write covers $a$, so the replica changes nothing (R3, R4).
# 8. Otherwise $a$ is maximal, and an earlier maximal write stays so unless $a$ covers it. The replica makes exactly
#    this change (R3, R5). ∎
#
# ![](maximal.svg)
#
# **Theorem 3.3.1 (Nothing unseen is lost).** Under M1 to M3, let a replica have received a write. Then it holds that
# write, or one that has seen it.
#
# **Proof.** Some maximal write covers the received write (step 6), and the replica holds all maximal writes (Lemma
# 3.3.2). If the maximal write is not the received write itself, then it has seen the received write (Lemma 3.3.1). ∎
#
# **Theorem 3.3.2 (Same writes, same state).** Under M1 to M3, replicas that have received the same writes hold the same
# siblings.
#
# **Proof.** Each replica holds exactly the maximal writes among those that it has received (Lemma 3.3.2). Which writes
# are maximal depends only on their vectors, and not on the order or number of their arrivals. ∎
#
# **Corollary 3.3.1.** Under M1 to M4, if writes stop, all correct replicas converge.
#
# **Proof.** Take the maximal writes among all that any correct replica receives. For each of them, every correct
# replica receives that write or a write that has seen it (M4). The second case is impossible, because such a write
# would cover a maximal write (Lemma 3.3.1). So every correct replica receives all the maximal writes, and then holds
# exactly these (Lemma 3.3.2). ∎

# %% [markdown] name="siblings-notes-without" tags=["notes"]
# #### Drop an assumption
#
# | without | what happens | first false line |
# |---|---|---|
# | M3 | $R = 1$. c1 adds milk, reads an empty cart at n3, and adds bread with a higher counter. | Lemma 3.3.1 |
# | M4 | n3 misses a write during a partition, and nobody reads the cart afterwards. | Corollary 3.3.1 |
# | R2 | Vectors count per server. c1 and c2 both write through n1, so one write covers the other. | Lemma 3.3.1 |
# | R3 | Replicas compare the vectors' sums. These are equal, so each replica keeps what came first. | Lemma 3.3.2 |
# | R4 | A late write is added beside one that has seen it. | Lemma 3.3.2 |
# | R5 | As in last writer wins, one of two conflicting writes goes. Replicas agree, but lack the milk. | Lemma 3.3.2 |

# %% [markdown] name="siblings-without-task" tags=["notes"]
# The next lab checks lines of the proof after every event. Switch an assumption or rule off, press play, and watch the
# first false line turn red. Then switch it on again to see a similar run in which every line holds.

# %% name="siblings-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(dynamo.theory.PROOF, "M3")

# %% [markdown] name="siblings-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# Strong eventual consistency makes two demands. Theorem 3.3.2 meets one: the same writes give the same state. The other
# is that writes reach all correct replicas, and we have only assumed this (M4). Here, a write also counts as arrived if
# a write that covers it has arrived. Our store spreads a missed write only by read repair (R7). So the store can
# guarantee M4 only for keys that are read again and again. Until replicas converge, reads can be stale.
#
# The store keeps siblings, but the application must merge them. The union of two carts keeps every added item. It may
# also bring back a removed item, because the other sibling may still contain that item.
#
# Our store is not causally consistent across keys, because each key has its own vectors. If a client reads x and then
# writes y, nothing in y's vector says that the write depends on x.
#
# Our definition of causal consistency is called *causal memory*. A client's operations keep their program order in that
# client's legal order. So the client gets read your writes and monotonic reads, where "newer" means later in its order.
# Causal memory does not include convergence, because two clients may order two concurrent writes differently forever.
# *Causal convergence* is a different guarantee, in which all replicas settle conflicts by one common order.
#
# ![](two-orders.svg)
#
# #### In real systems
#
# A counter for each client makes vectors long. Dynamo counts per server instead, and removes the oldest entry when a
# vector grows too long. But plain counters per server can hide a conflict. If two clients write through n1, their
# writes get `{"n1": 1}` and `{"n1": 2}`. The second write covers the first, even if it has not seen the first. Riak
# solves this with dotted version vectors, which keep a write's own number apart from what the write has seen.
#
# Real stores also run anti-entropy, so that a missed write spreads even if nobody reads its key (M4).

# %% [markdown] name="siblings-problem-arrivals" tags=["problem"]
# #### Problems
#
# **Problem 1 (4 marks).** An empty replica receives these writes, from left to right.
#
# | A | B | C | A again | D |
# |---|---|---|---|---|
# | `{"c1": 1}` | `{"c2": 1}` | `{"c1": 1, "c3": 1}` | `{"c1": 1}` | `{"c1": 2}` |
#
# Which writes does it hold after C, and which at the end? Then c2 reads them all and writes with its counter 2. Give
# that write's vector, and say what the replica holds afterwards.
#
# <details><summary>Solution and marks</summary>
#
# - After C it holds B and C, because C covers A. **(1)**
# - It ignores the second A. Neither D nor C covers the other, so at the end it holds B, C and D. **(1)**
# - The new vector is `{"c1": 2, "c2": 2, "c3": 1}`. **(1)**
# - It covers all three siblings, so only the new write remains. **(1)**
#
# </details>

# %% [markdown] name="siblings-problem-merge" tags=["problem"]
# **Problem 2 (5 marks).** Let $M(S)$ be the maximal writes of a finite set $S$. Two replicas merge their states $X$ and
# $Y$ into $M(X \cup Y)$. Prove that $M(M(S) \cup T) = M(S \cup T)$. Conclude that merging is commutative, associative
# and idempotent. Here, idempotent means that merging a state with itself changes nothing.
#
# <details><summary>Solution and marks</summary>
#
# - Each write of $S$ is covered by one of $M(S)$ (step 6). **(1)**
# - A maximal write of $S \cup T$ lies in $M(S)$ or in $T$. It is also maximal in the smaller set $M(S) \cup T$. **(1)**
# - Any other write of $M(S) \cup T$ is covered by a maximal write of $S \cup T$. That one lies in $M(S) \cup T$ too, so
#   the two sides are equal. **(1)**
# - Merging is commutative because union is. A state has only maximal writes, so merging $X$ with itself gives
#   $M(X) = X$. **(1)**
# - By the equation, both ways to merge three states give $M(X \cup Y \cup Z)$, so merging is associative. **(1)**
#
# </details>

# %% [markdown] name="siblings-problem-shorten" tags=["problem"]
# **Problem 3 (4 marks).** To save space, a replica deletes from its stored vectors the entries of clients that have
# been silent for a week. The team says: "At worst, we get more siblings." Show that an item can be lost. Which result
# of the notes no longer holds for the stored vectors?
#
# <details><summary>Solution and marks</summary>
#
# - c1 adds milk. c2 sees it and adds bread, with the vector `{"c1": 1, "c2": 1}`. **(1)**
# - c2 falls silent, while c1 keeps reading. The replica shortens this vector to `{"c1": 1}`. **(1)**
# - c3 reads only the milk at a replica that is behind, and adds eggs. Its vector `{"c1": 1, "c3": 1}` covers the short
#   one, so the bread is dropped. **(1)**
# - Lemma 3.3.1 fails: a write covers one that it has not seen. So the team is wrong. **(1)**
#
# Any other run in which a shortened vector loses an item earns the first three marks, too.
#
# </details>

# %% [markdown] name="siblings-problem-causal" tags=["problem"]
# **Problem 4 (4 marks).** The keys x and y are 0 at first. Which of these three histories are causally consistent? Is
# the last one sequentially consistent? Give a reason for each answer.
#
# - c1 writes `x=1`, writes `x=2`, and reads 1 from x.
# - c1 writes `x=1`. c2 reads it, and writes `y=1`. c3 reads 1 from y, and then 0 from x.
# - c1 writes `x=1`, and reads 2 from x. c2 writes `x=2`, and reads 1 from x.
#
# <details><summary>Solution and marks</summary>
#
# - The first is not. Causal precedence fixes the whole order, and in it the read must return 2. **(1)**
# - The second is not. By transitivity, `x=1` precedes c3's read of x, which so can't return 0. **(1)**
# - The third is. The writes are concurrent, so each client may put its own write first. **(1)**
# - It is not sequentially consistent, because the two reads need opposite orders of the writes. **(1)**
#
# </details>

# %% [markdown] name="siblings-problem-likes" tags=["problem", "solution"]
# **Problem 5 (5 marks): Counting likes.** A store keeps conflicting writes as siblings, and holds the number 5 for a
# photo's likes. Each client sees its own earlier writes. Two clients both read 5 and write 6.
#
# (a) Define strong eventual consistency.
#
# (b) Which siblings does a later reader get?
#
# (c) Judge the two rules "take the largest sibling" and "add the siblings".
#
# (d) Give a value and a merge rule that count every like exactly once.
#
# <details><summary>Solution and marks</summary>
#
# - (a) Every update eventually reaches all correct replicas, and replicas with the same updates have equivalent
#   states. **(1)**
# - (b) Neither write has seen the other, so the reader gets both: 6 and 6. **(1)**
# - (c) The rules give 6 and 12, but 7 is right. The replicas still agree, so agreement does not make a merge
#   correct. **(1)**
# - (d) Let the value hold a count for each client, who raises only its own. The number of likes is their sum. **(1)**
# - (d) Merge by taking the maximum for each client. Shared likes then count once, and both new ones remain. **(1)**
#
# Any value and merge rule that count every like exactly once earn both rows of (d). An example is a set of unique ids
# of likes, merged by union.
#
# </details>

# %% [markdown] name="siblings-reading" tags=["reading"]
# ### Reading
#
# - DeCandia and others, "Dynamo: Amazon's Highly Available Key-value Store" (2007), §4.4. Its vectors count the writes
#   of each server, where ours count those of each client.
# - Shapiro and others, "Conflict-free Replicated Data Types" (2011), defines strong eventual consistency.
# - Lloyd and others, "Don't Settle for Eventual" (2011), §3, defines causal consistency, and adds convergence to it.
# - When Dynamo's carts were merged, removed items could come back. The workshop [crdts](workshops/crdts.ipynb) solves
#   this.
# - In the workshop [repair](workshops/repair.ipynb), replicas find their differences without waiting for a read.
