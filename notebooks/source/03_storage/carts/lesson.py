# %% [markdown] name="siblings-why" tags=["why"]
# ## Version vectors: two shopping carts
#
# Amazon wanted "Add to cart" to work even when servers could not reach each other, so its Dynamo store, described in
# 2007, accepted writes on both sides of a network partition. Afterwards, the same cart could exist in two different
# versions.
#
# In this part you will decide which of these versions a store has to keep.

# %% name="siblings-setup"
from dslab import Lab, Prediction, at, show_without
from dslab.protocols import dynamo, quorum

# %% [markdown] name="siblings-task" tags=["predict"]
# ### The later write wins
#
# A family shares a cart that is stored on three replicas. To carry out `cart+milk`, a client reads the cart, adds milk,
# and writes the whole cart back.
#
# ![](system.svg)
#
# If two clients change the cart without seeing each other's write, the writes are in *conflict*. The simplest solution
# is for a replica to stamp each write with its wall-clock time, and to keep the write with the later timestamp. This
# rule is known as *last writer wins*.

# %% name="siblings-predict" tags=["predict"] fold=true
store = dynamo.cluster(3, clients=2, server=dynamo.variants.LastWriterWins)
Lab(quorum.with_plain_lanes(store), schedule=quorum.cases.SIMULTANEOUS_SHOPPING, start=52, until=400,
    predict=Prediction(**quorum.questions.TWO_CARTS), title="The later one wins")

# %% [markdown] name="siblings-cut-task" tags=["play"]
# ### Write on both sides
#
# In the lab below, c1 adds milk at n1 after 100 ms, and c2 adds bread at n3 after 300 ms. Each replica answers on its
# own (R = W = 1), so both sides keep working when n3 is cut off.
#
# Once the partition has healed, c3 reads the cart three times, and during each read the replicas also update each
# other. The bars beside the cluster show what each replica has held over time.
#
# Press play and watch for c3's last reply, which appears beside c3. Then change `cut_at`, run the cell and
# play again, until an item is missing from that reply.

# %% name="siblings-cut" tags=["play"] done=["c3.number == 3 and c3.command == none", "c3.number == 3 then answered('cart' where result == 'bread')"] targets=["*Play*", ""]
cut_at = 400  # ms; the partition ends at 500

Lab(dynamo.cluster(3, clients=3, R=1, W=1, server=dynamo.variants.LastWriterWins),
    schedule=[*quorum.cases.SHOPPING_WITH_LATE_READ, at(cut_at, "partition", groups=[["n1", "n2"], ["n3"]])],
    start=105, until=900, hide_properties=True, picture="Cluster", tab="Values", title="Writes on both sides")

# %% [markdown] name="siblings-explain" tags=["explain"]
# <details><summary>What happened?</summary>
#
# With `cut_at = 50`, the milk does not reach n3 in time, so c2 finds an empty cart and writes back one that contains
# only bread. Because this is the later write, it replaces the milk everywhere.
#
# </details>
#
# All replicas end up with the same cart. This is called *convergence*, but it does not mean that nothing was lost. In
# 2013, Kyle Kingsbury [tested the Riak database](https://aphyr.com/posts/285-call-me-maybe-riak) with last writer wins.
# In one test with a network partition, about nine out of ten confirmed writes were lost.
#
# ### Which write has seen which?
#
# A write's timestamp does not tell us whether c2 had seen the milk. To record this, each write carries one counter per
# client, and together these counters form a *version vector*. A client copies the counters from what it has read and
# increases its own.
#
# | write | its vector | its cart |
# |---|---|---|
# | c1 adds milk | `{"c1": 1}` | milk |
# | c2 sees the milk and adds bread | `{"c1": 1, "c2": 1}` | bread, milk |
# | c3 sees an empty cart and adds eggs | `{"c3": 1}` | eggs |
#
# Suppose that a client always reads its own earlier writes. Then write B has seen write A if and only if none of B's
# counters is lower than the corresponding counter in A, where a missing counter is taken to be 0. In the table, the
# second write has seen the first and may therefore replace it.
#
# Of the second and third writes, however, neither has seen the other. Such writes are called *siblings*, and the
# replica keeps both. A client that later reads from this replica gets both carts and merges them.
#
# ![](vectors.svg)

# %% [markdown] name="siblings-statement" tags=["exercise"]
# ### Exercise: keep the siblings (15 minutes)
#
# Return the list of `[vector, value]` pairs that a replica should hold after receiving a write.
#
# - `siblings` is the list that it currently holds, such as `[[{"c1": 1}, ["milk"]], [{"c3": 1}, ["eggs"]]]`. The list
#   may be empty, and none of its writes has seen any of the others.
# - `vector` and `value` describe the incoming write, which may be late or a duplicate.
#
# Drop a write if a different write has seen it, and keep every other write exactly once. Compare only the vectors, even
# if two values are equal.

# %% name="siblings-exercise" tags=["exercise"] points=5 learned="If neither of two writes has seen the other, the store keeps both."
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
# 1. Suppose a replica holds writes with the vectors `{"c1": 2}` and `{"c2": 1}`. Work out on paper what happens when
#    each of these arrives: `{"c1": 1}`, `{"c1": 2}`, `{"c1": 3}` and `{"c1": 1, "c2": 1}`. In each case, check in both
#    directions which write has seen which. What should the replica hold afterwards?
# 2. Start with a small function that tests, counter by counter, whether one vector has seen another, using 0 for a
#    missing client. If any sibling has seen the new write, that write is late or repeated, and nothing changes.
#    Otherwise, it joins the list and replaces only the siblings that it has seen. Comparing sums of counters can't tell
#    you this.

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
# These replicas use your function, and n3 is cut off early. If you open *Details*, you will see that the counters
# skip some numbers, because a client counts all its requests.
#
# Press play. The last reply to c3 should now contain both items.

# %% name="siblings-own" tags=["play"] done=["c3.number == 3 and c3.command == none"] fold=true targets=["*Play*"]
Lab(dynamo.variants.merging(keep, 3, clients=3, R=1, W=1),
    schedule=[*quorum.cases.SHOPPING_WITH_LATE_READ, at(50, "partition", groups=[["n1", "n2"], ["n3"]])],
    start=105, until=900, hide_properties=True, picture="Cluster", tab="Values", title="Your store")

# %% [markdown] name="siblings-causal" tags=["explain"]
# ### Causes before their effects
#
# In a chat that has no server, Cem may see Ben's "Yes!" before Ada's question "Lunch?". A store has the same problem if
# the question and the answer are stored under different keys.
#
# ![](causes.svg)
#
# An operation *causally precedes* later operations by the same client, and a write precedes the reads that return it.
# This order is transitive. In a *causally consistent* store, each client can explain its reads by arranging them and
# all writes in a single order that puts causes before effects.
#
# To achieve this, a replica hides a write until all the writes that precede it are visible. Clients may order
# concurrent writes differently, so both sides of a network partition can keep working, provided that each client sticks
# to the same replica.

# %% [markdown] name="siblings-summary" tags=["reflect"]
# ### In short
#
# Last writer wins lets replicas converge, but it silently drops one of two conflicting writes. Version vectors detect
# the conflict. One vector covers, or *dominates*, another if it is at least as large in every entry. A replica drops a
# write only in favour of one that covers it, and keeps the others as siblings.
#
# Replicas that have received the same writes then agree, whatever the order of arrival. If every write also reaches
# every replica, we have strong eventual consistency. With per-client counters, nothing unseen is lost, provided that
# clients read their own writes.

# %% [markdown] name="siblings-notes" tags=["notes"]
# ### Notes: why siblings converge and lose nothing

# %% [markdown] name="siblings-notes-model" tags=["notes"]
# #### System model
#
# We consider a single key. A write counts as received once the replica has saved the result of handling it. A replica
# is correct if it eventually stays up.
#
# - **M1.** The replicas are fixed and follow the rules. They may crash and restart, but retain their durable state.
#   Clients do not crash.
# - **M2.** Messages may be delayed without bound, lost, duplicated or reordered, but not altered or fabricated.
# - **M3.** Each write has seen its client's previous write. Quorums with $R + W > N$ ensure this.
# - **M4.** If a write reaches one correct replica, then it, or a write that has seen it, eventually reaches all correct
#   replicas.
#
# #### Definitions
#
# - A write *has seen* the writes returned by the read on which it is based, as well as every write that they have seen.
# - Two writes to the same key are in *conflict* if neither has seen the other.
# - A *version vector* has one counter per writer of a key, with missing counters treated as 0. It *covers*, or
#   *dominates*, another vector if it is at least as large in every entry.
# - A write is *maximal* in a set of writes if no other write in the set has a vector that covers its own.
# - A *sibling* is one of several conflicting writes that a replica keeps side by side.
# - *Last writer wins* keeps only the write with the highest timestamp, usually a wall-clock time. Ties are broken by a
#   fixed rule.
# - *Convergence* means that all replicas come to hold the same data.
# - *Strong eventual consistency* means that an update at one correct replica eventually reaches all correct replicas,
#   and that replicas that have received the same updates are in equivalent states.
# - In *anti-entropy*, replicas regularly compare their data and exchange whatever is missing.
# - An operation *causally precedes* later operations by the same client, and a write precedes the reads that return it.
#   This order is transitive.
# - A store is *causally consistent* if, for each client, there is a legal order of all writes and that client's reads
#   that respects causal precedence. Clients may order concurrent writes differently.

# %% [markdown] name="siblings-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/dynamo/protocol.py"]
# #### Algorithm: Siblings with version vectors
#
# **State.** Each replica has a durable, initially empty list of writes, `siblings`. A write consists of a vector and a
# value. A client runs one request at a time and gives its requests increasing positive numbers. Handlers are atomic,
# and save changes to durable state before sending any messages.
#
# **Messages.** A client may contact any server, which then acts as its *coordinator*. A replica answers `Read` with
# `Held(siblings)`, and always answers `Stored` after handling `Write(vector, value)`. Each message identifies its
# request and is resent unchanged until enough replies have arrived.
#
# **A client wants to change the value.**
# - **R1.** Read the key to obtain its siblings and a vector called the context. Merge the siblings' values and make
#   your change. Request a write of the result with that context.
#
# **A coordinator is asked to write.**
# - **R2.** The write's vector is the context, with the client's entry set to the request number. Send `Write` to all
#   replicas, and reply once $W$ of them have answered `Stored`.
#
# **A replica receives `Write`.**
# - **R3.** Compare its vector with each sibling's, entry by entry. It is possible that neither covers the other.
# - **R4.** If a sibling covers the write, leave `siblings` unchanged.
# - **R5.** Otherwise add the write to `siblings` and drop exactly those siblings that it covers.
#
# **A coordinator is asked to read.**
# - **R6.** Send `Read` to all replicas and wait for $R$ of them to answer. Insert all their siblings into an empty list
#   according to R3 to R5, and reply with that list. The context is the entry-by-entry maximum of its vectors.
# - **R7.** Send each write in that list to every replica whose answer lacks it, even if that answer arrives later.
#
# **Departures.** Unlike Dynamo's (§4.4), our vectors have one counter per client and are never truncated. We use
# neither sloppy quorums nor anti-entropy.

# %% [markdown] name="siblings-problem-arrivals" tags=["problem"]
# **Problem 1 (4 marks).** An initially empty replica receives the following writes, from left to right.
#
# | A | B | C | A again | D |
# |---|---|---|---|---|
# | `{"c1": 1}` | `{"c2": 1}` | `{"c1": 1, "c3": 1}` | `{"c1": 1}` | `{"c1": 2}` |
#
# Which writes does it hold after C, and which at the end? c2 then reads them all and writes with its own counter set
# to 2. Give that write's vector, and say what the replica holds afterwards.
#
# <details><summary>Solution and marks</summary>
#
# - After C it holds B and C, because C covers A. **(1)**
# - It ignores the second A. Neither D nor C covers the other, so at the end it holds B, C and D. **(1)**
# - The new vector is `{"c1": 2, "c2": 2, "c3": 1}`. **(1)**
# - It covers all three siblings, so only the new write remains. **(1)**
#
# </details>

# %% name="siblings-problem-arrivals-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    after_c=Value('the writes held after C, such as ["X", "Y"]', {"B", "C"}, "Which of the three vectors cover others?",
                  [({"A", "B", "C"}, "Is C at least as large as A in every entry?"),
                   ({"C"}, "What is C's counter for c2?")]),
    at_end=Value("the writes held after D", {"B", "C", "D"}, "Does a sibling cover the second A, or D?",
                 [({"B", "D"}, "What is D's counter for c3?"),
                  ({"A", "B", "C", "D"}, "What does R4 do with the second A?")]),
    vector=Value('the vector of the new write, such as {"c1": 7, "c2": 8}', {"c1": 2, "c2": 2, "c3": 1},
                 "How does R6 compute the context?",
                 [({"c1": 3, "c2": 2, "c3": 1}, "Does the context add up the siblings' counters?"),
                  ({"c2": 2}, "What does a write copy from the read before it?"),
                  ({"c1": 2, "c2": 2}, "Has c2 also read C?")]),
    remaining=Value("how many writes the replica then holds", 1, "Which siblings does the new vector cover?"),
)

# %% [markdown] name="siblings-notes-theorem" tags=["notes"]
# #### The theorems
#
# We say that one write covers another if its vector covers the other's. For example, suppose c1 and c2 both read an
# empty cart. For each client, the read is request 1 and the write that follows is request 2, so c1 writes milk with
# `{"c1": 2}` and c2 writes bread with `{"c2": 2}`. Since neither write covers the other, a replica keeps both. Next, c1
# reads both and writes milk and bread with `{"c1": 4, "c2": 2}`. This write covers both siblings, and the replica can
# drop them because c1 has merged their values.
#
# The idea behind the proofs is that vectors record exactly which write has seen which. As a result, a replica's state
# depends only on the set of writes it has received.
#
# **Lemma 3.3.1.** Under M1 to M3, a write $b$ covers another write $a$ if and only if $b$ has seen $a$. Covering is
# therefore a partial order on distinct writes.
#
# **Proof.**
#
# 1. A write covers all the writes that its client has just read, because its vector starts from the maximum of theirs
#    (R1, R2, R6). Since covering is also transitive, $b$ covers $a$ whenever $b$ has seen $a$.
# 2. Conversely, suppose that $b$ covers $a$, and let $c$ be the client that wrote $a$. The counter for $c$ in $a$ is a
#    request number, and hence greater than 0 (R2). Since $b$ covers $a$, the counter for $c$ in $b$ is at least as
#    high.
# 3. Only a write by $c$ puts a new number into this counter; other writes copy the number from what they read (R2, R6).
#    The number in $b$ was therefore created by one of $c$'s writes, and $b$ either is that write or has seen it.
# 4. Because $c$'s request numbers increase (R2), that write is either $a$ or a later write by $c$. A later write has
#    seen $a$, since each write has seen its client's previous one (M3). In either case, $b$ has seen $a$.
# 5. A write sees only writes that were made before it, so two distinct writes never cover each other. ∎
#
# ![](seen.svg)
#
# **Lemma 3.3.2.** Under M1 to M3, a replica holds exactly the maximal writes among those it has received.
#
# **Proof.** We use induction on the sequence of arrivals. Initially, both sets are empty, and only R5 changes
# `siblings` (M1). Now suppose that a write $a$ arrives.
#
# 6. Every received write is covered by a maximal one, since covering is a partial order on a finite set (Lemma 3.3.1).
#    By the induction hypothesis, the replica holds that maximal write.
# 7. Suppose that a received write covers $a$. Then $a$ is either a duplicate or not maximal, and the maximal writes
#    stay the same. By step 6, the replica holds a write that covers $a$, so it changes nothing (R3, R4).
# 8. Otherwise $a$ is maximal, and a previously maximal write remains so unless $a$ covers it. This is exactly the
#    change that the replica makes (R3, R5). ∎
#
# ![](maximal.svg)
#
# **Theorem 3.3.1 (Nothing unseen is lost).** Under M1 to M3, a replica that has received a write holds either that
# write or one that has seen it.
#
# **Proof.** Some maximal write covers the received write (step 6), and the replica holds all maximal writes
# (Lemma 3.3.2). That maximal write either is the received write or has seen it (Lemma 3.3.1). ∎
#
# **Theorem 3.3.2 (Same writes, same state).** Under M1 to M3, replicas that have received the same writes hold the same
# siblings.
#
# **Proof.** Each replica holds exactly the maximal writes among those it has received (Lemma 3.3.2). Which writes are
# maximal depends only on their vectors, not on the order in which they arrive or how often. ∎
#
# **Corollary 3.3.1.** Under M1 to M4, if writes stop, all correct replicas converge.
#
# **Proof.** Consider the maximal writes among all those received by any correct replica. For each of them, every
# correct replica receives either that write or one that has seen it (M4). The second case is impossible, because such a
# write would cover a maximal write (Lemma 3.3.1). Hence every correct replica receives all the maximal writes, and then
# holds exactly these (Lemma 3.3.2). ∎

# %% [markdown] name="siblings-notes-without" tags=["notes"]
# #### Drop an assumption
#
# | without | what happens | first false line |
# |---|---|---|
# | M3 | $R = 1$. c1 adds milk, reads an empty cart at n3, and adds bread with a higher counter. | Lemma 3.3.1 |
# | M4 | n3 misses a write during a partition, and nobody reads the cart afterwards. | Corollary 3.3.1 |
# | R2 | Vectors count per server. c1 and c2 both write through n1, so one write covers the other. | Lemma 3.3.1 |
# | R3 | Replicas compare the vectors' sums. These are equal, so each keeps the write it got first. | Lemma 3.3.2 |
# | R4 | A late write is stored alongside one that has seen it. | Lemma 3.3.2 |
# | R5 | A replica keeps only one of two conflicting writes. Replicas agree, but the milk is lost. | Lemma 3.3.2 |

# %% name="siblings-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "R3",
    "c1 adds milk to an empty cart while c2 adds bread. Without R3, replicas compare the sums of the vectors. The sums "
    "are equal, so each replica keeps only the write that reached it first.",
    Line("Lemma 3.3.1", "One write covers another if and only if it has seen it.", "true",
         "The vectors themselves are right, and neither covers the other. The replicas merely misread them."),
    Line("Lemma 3.3.2", "A replica holds exactly the maximal writes that it has received.", "first",
         "Both writes are maximal, but a replica holds only one. Switch off R3 in the lab below to see this."),
    Line("Theorem 3.3.1", "A replica holds each received write, or one that has seen it.", "later",
         "An item is lost, but this theorem rests on a line that has already failed."),
    Line("Theorem 3.3.2", "Replicas that have received the same writes hold the same siblings.", "later",
         "The replicas do differ, but this theorem rests on a line that has already failed."),
)

# %% [markdown] name="siblings-without-task" tags=["notes"]
# The next lab checks lines of the proof after every event. Switch off an assumption or rule, press play, and watch the
# first false line turn red. Then switch it back on to see a similar run in which every line holds.

# %% name="siblings-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(dynamo.theory.PROOF, "M3")

# %% [markdown] name="siblings-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# Strong eventual consistency has two requirements. Theorem 3.3.2 establishes one of them: the same writes lead to the
# same state. The other, that writes reach all correct replicas, we have only assumed (M4). Here, a write also counts as
# having arrived if a write that covers it has. Because our store propagates a missed write only through read repair
# (R7), it can guarantee M4 only for keys that keep being read. Until the replicas converge, reads can be stale.
#
# The store keeps siblings, but it is up to the application to merge them. Taking the union of two carts preserves every
# added item, but may also bring back a removed item that the other sibling still contains.
#
# Our store is not causally consistent across keys, because each key has its own vectors. If a client reads x and then
# writes y, nothing in y's vector records that the write depends on x.
#
# The form of causal consistency that we have defined is called *causal memory*. A client's operations appear in program
# order in its legal order, so the client gets read your writes and monotonic reads, where "newer" means later in that
# legal order. Causal memory does not imply convergence, because two clients may disagree forever about the order of two
# concurrent writes. *Causal convergence* is a different guarantee, under which all replicas resolve conflicts according
# to one common order.
#
# ![](two-orders.svg)

# %% [markdown] name="siblings-problem-causal" tags=["problem"]
# **Problem 2 (4 marks).** The keys x and y are initially 0. Which of the following three histories are causally
# consistent? Is the last one sequentially consistent? Justify each answer.
#
# - c1 writes `x=1`, writes `x=2`, and reads 1 from x.
# - c1 writes `x=1`. c2 reads it and writes `y=1`. c3 reads 1 from y and then 0 from x.
# - c1 writes `x=1` and reads 2 from x. c2 writes `x=2` and reads 1 from x.
#
# <details><summary>Solution and marks</summary>
#
# - The first is not. Causal precedence determines the entire order, in which the read must return 2. **(1)**
# - The second is not. By transitivity, `x=1` precedes c3's read of x, which therefore cannot return 0. **(1)**
# - The third is. The writes are concurrent, so each client may put its own write first. **(1)**
# - It is not sequentially consistent, because the two reads require the writes to be in opposite orders. **(1)**
#
# Sequential consistency implies causal consistency, so the first two are not sequentially consistent either.
#
# </details>

# %% name="siblings-problem-causal-key" tags=["key"]
from dslab.problems import Choice, Problem

Problem(
    intro="For each history, say whether it is causally consistent, sequentially consistent, both or neither.",
    first=Choice("the first history", "neither",
                 {"causal only": "May c1 reorder its own two writes?",
                  "both": "In program order, which write is the last before the read?"}),
    second=Choice("the second history", "neither",
                  {"causal only": "Does a chain of causes lead from `x=1` to c3's read of x?",
                   "both": "Where would c3's read of x stand in a single legal order?"}),
    third=Choice("the third history", "causal only",
                 {"neither": "Does either write causally precede the other, and must the clients agree on their order?",
                  "both": "Which order of the writes does each read require?"}),
)

# %% [markdown] name="siblings-notes-real" tags=["notes"]
# #### In real systems
#
# Having one counter per client makes vectors long. Dynamo keeps one per server instead, and removes the oldest entry
# when a vector grows too long. However, plain per-server counters can hide a conflict. If two clients write through n1,
# their writes get `{"n1": 1}` and `{"n1": 2}`, so the second covers the first even without having seen it. Riak solves
# this with dotted version vectors, which separate a write's own number from what the write has seen.
#
# Real stores also run anti-entropy, so that a missed write propagates even if nobody reads its key (M4).

# %% [markdown] name="siblings-problem-merge" tags=["problem"]
# #### More problems
#
# **Problem 3 (5 marks).** Let $M(S)$ be the set of maximal writes in a finite set $S$. Two replicas merge their states
# $X$ and $Y$ into $M(X \cup Y)$. Prove that $M(M(S) \cup T) = M(S \cup T)$. Conclude that merging is commutative,
# associative and idempotent (that is, merging a state with itself changes nothing).
#
# <details><summary>Solution and marks</summary>
#
# - Each write in $S$ is covered by one in $M(S)$ (step 6). **(1)**
# - A maximal write of $S \cup T$ lies in $M(S)$ or in $T$, and is also maximal in the smaller set
#   $M(S) \cup T$. **(1)**
# - Any other write in $M(S) \cup T$ is covered by a maximal write of $S \cup T$, which also lies in $M(S) \cup T$.
#   Hence the two sides are equal. **(1)**
# - Merging is commutative because union is. A state contains only maximal writes, so merging $X$ with itself gives
#   $M(X) = X$. **(1)**
# - By the equation, both ways of merging three states give $M(X \cup Y \cup Z)$, so merging is associative. **(1)**
#
# </details>

# %% [markdown] name="siblings-problem-shorten" tags=["problem"]
# **Problem 4 (4 marks).** To save space, a replica deletes a client's entries from its stored vectors once that client
# has been silent for a week. The team says: "At worst, we get more siblings." Show that an item can be lost. Which
# result in the notes no longer holds for the stored vectors?
#
# <details><summary>Solution and marks</summary>
#
# - c1 adds milk. c2 sees it and adds bread, with the vector `{"c1": 1, "c2": 1}`. **(1)**
# - c2 falls silent while c1 keeps reading, so the replica shortens this vector to `{"c1": 1}`. **(1)**
# - c3 reads only the milk from an out-of-date replica and adds eggs. Its vector `{"c1": 1, "c3": 1}` covers the
#   shortened one, so the bread is dropped. **(1)**
# - Lemma 3.3.1 fails, because a write covers one that it has not seen. The team is therefore wrong. **(1)**
#
# Any other run in which shortening a vector loses an item also earns the first three marks.
#
# </details>

# %% [markdown] name="siblings-problem-likes" tags=["problem", "solution"]
# **Problem 5 (5 marks): Counting likes.** A store that keeps conflicting writes as siblings holds a photo's like count,
# currently 5. Each client sees its own earlier writes. Two clients both read 5 and write 6.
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
# - (c) The rules give 6 and 12, but the right answer is 7. The replicas still agree, so agreement does not make a merge
#   correct. **(1)**
# - (d) Store one count per client, and let each client increase only its own. The number of likes is the sum of the
#   counts. **(1)**
# - (d) Merge by taking the maximum for each client. Likes that the siblings share then count once, and both new ones
#   survive. **(1)**
#
# Any value and merge rule that count every like exactly once earn both rows of (d). One example is a set with a unique
# ID for each like, merged by union.
#
# </details>

# %% [markdown] name="siblings-reading" tags=["reading"]
# ### Reading
#
# - DeCandia and others, "Dynamo: Amazon's Highly Available Key-value Store" (2007), §4.4. Its vectors count writes per
#   server, whereas ours count them per client.
# - Shapiro and others, "Conflict-free Replicated Data Types" (2011), defines strong eventual consistency.
# - Lloyd and others, "Don't Settle for Eventual" (2011), §3, defines causal consistency and adds convergence to it.
# - When Dynamo merged carts, removed items could reappear. The [crdts](workshops/crdts.ipynb) workshop solves this
#   problem.
# - In the [repair](workshops/repair.ipynb) workshop, replicas find their differences without waiting for a read.
