# %% [markdown] name="repair-title"
# # Repairing replicas
#
# A replica that was cut off for an hour has missed some writes, but it does not know which. In this workshop you will
# find the missing writes among a million keys and delete data safely. You will then spread an update among a thousand
# peers.
#
# Work through [part 3.3](../03-storage.ipynb#carts), on version vectors, before you start. Two other workshops also
# study techniques from Amazon's Dynamo store: [How stale is a read?](how-stale.ipynb) shows how replicas fall behind,
# and [rings](rings.ipynb#one-rack) shows how to choose the servers that hold them.

# %% name="repair-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("repair")

# %% [markdown] name="repair-why" tags=["why"]
# <a id="repair"></a><a id="Three-keys-of-a-million"></a>
# ## Merkle trees: three keys in a million
#
# In 1986, Xerox kept replicas of its address book at hundreds of sites. Changes travelled by e-mail, and because some
# got lost, each site compared its whole replica with another every night and mailed the differences to all sites. With
# 300 sites, that could generate 90,000 messages in one night, far more than the network could carry.
#
# Regularly comparing replicas and repairing the differences is called *anti-entropy*. In this part you will make the
# comparison cheap.

# %% name="repair-setup"
from dslab import Lab, Prediction
from dslab.protocols import anti_entropy
from dslab.protocols.anti_entropy import cases, merkle_steps

# %% [markdown] name="repair-explain" tags=["explain"]
# ### A tree of hashes
#
# Two replicas hold a million keys each. To see whether they are identical, each can compute a *hash*, a short
# fingerprint of its data. Identical data produces identical hashes, and different data almost never does.
#
# If the hashes differ, however, the replicas still don't know which keys to send. They therefore divide the keys into
# groups, in the same way on both sides, and compute a hash for each group. They then combine these hashes in pairs
# until only one is left:
#
# ```text
#              ""              the root
#          /        \
#       "0"          "1"
#      /   \        /   \
#   "00"   "01"  "10"   "11"   the leaves
# ```
#
# This is a *Merkle tree*. Each *leaf* holds the hash of one group of keys, and every other node holds the hash of its
# two children. A node's name is the path to it, with 0 for left and 1 for right.
#
# If a key in leaf `"10"` changes, so do the hashes of `"10"`, `"1"` and the root. The hash of `"0"` stays the same, so
# there is no need to look below it.

# %% [markdown] name="repair-hashes-task" tags=["predict"]
# ### From the root to a leaf
#
# The trees in this lab have four levels below the root. A client has just changed one key at n1.
#
# n1 first asks n2 for the root hash. Whenever n2's hash for a node differs from its own, n1 asks for the hashes of that
# node's two children. The lab shows a count of these hashes next to n1.

# %% name="repair-hashes" tags=["predict"] fold=true
Lab(cases.two_trees(), schedule=cases.ONE_KEY, until=200, start=45, beside="hashes",
    predict=Prediction(**anti_entropy.questions.HASHES), title="One key differs")

# %% [markdown] name="repair-million-task" tags=["play"]
# Finally, the replicas exchange only the entries in that one leaf, and each keeps the newer ones.
#
# ### Break it
#
# For a million keys, we choose 16 levels, which gives 65,536 leaves with about 15 keys each. The next cell calculates
# how many hashes it takes to find three keys that differ.
#
# A replica could also skip the tree and send the hashes of all its leaves. Increase `differing_keys` until that would
# be cheaper.

# %% name="repair-million" tags=["play"]
differing_keys = 3

leaves = {anti_entropy.merkle.leaf_of(f"k{number}", depth=16) for number in range(differing_keys)}
hashes = anti_entropy.merkle.hashes_compared(leaves, depth=16)
print(f"{len(leaves):,} of 65,536 leaves differ. It takes {hashes:,} hashes to find them.")

# %% [markdown] name="repair-million-answer" tags=["play"]
# <details><summary>When does the tree stop helping?</summary>
#
# At about 12,000 keys, which is little more than 1% of the data. Because the differences are scattered over the whole
# tree, few large branches can be skipped. A Merkle tree helps when the replicas are almost identical.
#
# </details>

# %% [markdown] name="merkle-diff-statement" tags=["exercise"]
# ### Exercise: find the leaves that differ (15 minutes)
#
# Write one step of the comparison. A replica calls `descend` each time hashes arrive from the other replica:
#
# - `mine` is a dictionary that maps the name of each node in this replica's tree to its hash.
# - `theirs` is a similar dictionary containing only the hashes that have just arrived. On the first call, it contains
#   only the root, `""`, and after that the nodes that your previous call asked for.
# - `depth` is the length of a leaf's name. In the picture above, it is 2.
#
# Return two lists of names: first the nodes to ask for next, and second the leaves in `theirs` that differ. Each list
# may be in any order. Go down one level per call, so that the nodes in `theirs` are always on the same level. Don't ask
# for anything below a node whose two hashes are equal.

# %% name="merkle-diff-exercise" tags=["exercise"] points=5 learned="A few hashes are enough to find where two large stores differ."
def descend(mine, theirs, depth):
    """Return the nodes to ask for next, and the leaves that differ."""
    ### BEGIN SOLUTION
    ask, leaves = [], []
    for node, other in theirs.items():
        if mine[node] != other and len(node) < depth:
            ask += [node + "0", node + "1"]
        elif mine[node] != other:
            leaves.append(node)
    return ask, leaves
    ### END SOLUTION

# %% [markdown] name="merkle-diff-hints" tags=["hints"]
# 1. Draw a tree of depth 2 in which leaves `"01"` and `"10"` differ between the replicas. Mark every node whose hashes
#    differ. Then write down, call by call, what `theirs` contains and which two lists you return. How many calls does
#    it take?
# 2. Several nodes can differ at once, so look at every node that has just arrived, and only at those. A node with equal
#    hashes needs no further work. If a node differs, the length of its name tells you whether it is a leaf to report.
#    If it is not a leaf, ask for both its children, whose names are one digit longer.

# %% name="merkle-diff-mutant-everything" tags=["mutant"] property="Few hashes"
def descend(mine, theirs, depth):
    ask = [node + bit for node in theirs for bit in "01" if len(node) < depth]
    return ask, [node for node in theirs if len(node) == depth and mine[node] != theirs[node]]

# %% name="merkle-diff-mutant-left-first" tags=["mutant"] property="Exchanges find what differs"
def descend(mine, theirs, depth):
    wrong = [node for node in theirs if mine[node] != theirs[node]][:1]
    ask = [node + bit for node in wrong for bit in "01" if len(node) < depth]
    return ask, [node for node in wrong if len(node) == depth]

# %% name="merkle-diff-mutant-all-leaves-at-once" tags=["mutant"] property="Few hashes"
def descend(mine, theirs, depth):
    if "" in theirs:
        return [node for node in mine if len(node) == depth and mine[""] != theirs[""]], []
    return [], [node for node in theirs if mine[node] != theirs[node]]

# %% name="merkle-diff-mutant-equal-is-different" tags=["mutant"] property="Exchanges find what differs"
def descend(mine, theirs, depth):
    wrong = [node for node in theirs if mine[node] != theirs[node]]
    ask = [node + bit for node in wrong for bit in "01" if len(node) < depth]
    return ask, [node for node in theirs if len(node) == depth]

# %% name="merkle-diff-mutant-stops-early" tags=["mutant"] property="Exchanges find what differs"
def descend(mine, theirs, depth):
    wrong = [node for node in theirs if mine[node] != theirs[node]]
    ask = [node + bit for node in wrong for bit in "01" if len(node) + 1 < depth]
    return ask, [node + "0" for node in wrong if len(node) + 1 == depth]

# %% name="merkle-diff-mutant-depth-four" tags=["mutant"] property="Exchanges find what differs"
def descend(mine, theirs, depth):
    wrong = [node for node in theirs if mine[node] != theirs[node]]
    return [node + bit for node in wrong for bit in "01" if len(node) < 4 and node + bit in mine], [
        node for node in wrong if len(node) == 4]

# %% name="merkle-diff-mutant-asks-twice" tags=["mutant"] property="names a node twice"
def descend(mine, theirs, depth):
    wrong = [node for node in theirs if mine[node] != theirs[node]]
    return [node + bit for node in wrong for bit in "0101" if len(node) < depth], [
        node for node in wrong if len(node) == depth]

# %% name="merkle-diff-check" tags=["check"] points=3 title="Finds what differs with few hashes"
import dslab.protocols.anti_entropy.cases

dslab.verify("merkle-diff", descend, dslab.anti_entropy.merkle_steps.differing,
             like=dslab.anti_entropy.merkle_steps.compared,
             cases=[*dslab.anti_entropy.merkle_steps.DIFFER, dslab.anti_entropy.cases.SMALLER_TREES], minutes=15)

# %% name="merkle-diff-hidden" tags=["hidden"] points=2 title="Finds what differs in stores that you have not seen"
import dslab

dslab.verify("merkle-diff", descend, dslab.anti_entropy.merkle_steps.differing,
             like=dslab.anti_entropy.merkle_steps.compared, cases=dslab.anti_entropy.merkle_steps.others(7), minutes=15)

# %% [markdown] name="repair-own-task" tags=["play"]
# ### Your function repairs a replica
#
# These two replicas use your function. During a network partition, clients change five keys. Press play and watch the
# replicas compare their trees after the network has healed, until their stores match again.
#
# Amazon's Dynamo store repaired its replicas with such trees, and the Cassandra database still does.

# %% name="repair-own" tags=["play"] done=["did('heal') then n1.store == n2.store"] fold=true
Lab(merkle_steps.differing(descend, 2, clients=2), schedule=merkle_steps.SEVERAL.schedule, until=1_000,
    title="Your comparison")

# %% [markdown] name="repair-summary" tags=["reflect"]
# ### In short
#
# A Merkle tree summarises a store in hashes, and two replicas can skip every branch whose hashes are equal. They
# therefore find a few differences among a million keys with about a hundred hashes. The tree helps only while the
# replicas are almost identical, because many scattered differences leave few branches to skip.

# %% [markdown] name="repair-reading" tags=["reading"]
# ### Reading
#
# - DeCandia and others, "Dynamo: Amazon's Highly Available Key-value Store" (2007), §4.7.
# - Demers and others, "Epidemic Algorithms for Replicated Database Maintenance" (1987). Its introduction tells the
#   story of Xerox's nightly mail.

# %% [markdown] name="deleted-why" tags=["why"]
# <a id="deleted"></a><a id="Deleting-from-several-replicas"></a>
# ## Tombstones: deleting from several replicas
#
# You delete an old phone number from your contacts. A month later, you switch on a tablet that has been lying in a
# drawer. It still has the number, and it compares its contacts with those on your phone.
#
# The replicas of a database compare their data in the same way. In this part you will make sure that deleted data stays
# deleted.

# %% name="deleted-setup"
from dslab import Lab, Prediction
from dslab.protocols import anti_entropy
from dslab.protocols.anti_entropy import cases, delete_steps

# %% [markdown] name="repair-predict-task" tags=["predict"]
# ### Delete a key
#
# Three replicas hold the keys tea and milk. About five times a second, each one compares its whole store with another
# replica's, following a two-part rule:
#
# - If only one of them has an entry for a key, the other copies it.
# - If both have an entry, they keep the one with the newer version.
#
# Under each replica, the lab shows which keys it holds. Replicas with identical stores have the same colour. A client
# is about to delete tea.

# %% name="repair-predict-deleted" tags=["predict"] fold=true
Lab(cases.groceries(cases.Erasing), schedule=cases.DELETED.schedule, until=900, start=90, beside="has",
    predict=Prediction(**anti_entropy.questions.DELETED), title="Deleted at one of three")

# %% [markdown] name="repair-play-task" tags=["play"]
# ### Remember the delete
#
# Consider n2's point of view: it has tea, and n1 does not. Perhaps n1 deleted tea, or perhaps it missed the write.
# Since n2 can't tell which, it repairs what looks like a gap. The deleted key comes back, becoming what Cassandra's
# manual calls a *zombie*.
#
# A delete must therefore leave something behind. The replicas below replace the entry with a *tombstone*, an entry that
# has a newer version and no value. It spreads like any other write, and a read that finds it returns nothing. The lab
# shows tombstones in brackets.
#
# This time n3 is cut off when tea is deleted.
#
# 1. Press play. When the network heals, n3's tea meets the tombstone. Which one wins?
# 2. Then press *Request*, and *Send* `tea=3`. Can a deleted key be used again?

# %% name="repair-play" tags=["play"] done=["answered('delete tea') and side('n3') == ['n3'] then did('heal') then all(has == 'milk (tea)')", "answered('delete tea') then answered('tea=3') then all(has == 'milk tea')"] fold=true targets=["*Play*", "*Request*"]
Lab(cases.groceries(), schedule=cases.away(500), until=1_200, beside="has", request="tea=3",
    title="A tombstone for tea")

# %% [markdown] name="repair-play-answer" tags=["play"]
# <details><summary>Answers</summary>
#
# 1. The tombstone wins, because its version is newer. All three replicas end up with `(tea)`.
# 2. Yes. The new write gets a newer version than the tombstone, so it replaces the tombstone everywhere.
#
# </details>

# %% [markdown] name="deleted-break-task" tags=["play"]
# ### Break it
#
# Tombstones take up space: a store that keeps them forever also keeps every key that anybody has ever deleted. The
# replicas in the next lab therefore discard a tombstone 1,000 ms after the delete.
#
# 1. Press play and watch the tombstones appear and disappear.
# 2. Change `away` so that tea comes back at all three replicas. Run the cell again and press play.

# %% name="deleted-break" tags=["play"] done=["any(has == 'milk (tea)') then all(has == 'milk')", "answered('delete tea') then all(has == 'milk tea')"]
away = 500  # n3 is cut off for this many ms

Lab(cases.groceries(cases.Forgetful, keep=1_000), schedule=cases.away(away), until=away + 1_500, beside="has",
    title="Tombstones that expire")

# %% [markdown] name="deleted-break-answer" tags=["play"]
# <details><summary>When does tea come back?</summary>
#
# Try 1,500. By the time n3 returns, the others have already discarded their tombstones. They now look like replicas
# that have missed a write, so they copy tea from n3.
#
# </details>
#
# ### When may a tombstone be removed?
#
# It is safe to remove a tombstone once every replica has seen it and no message carrying the old entry is still in
# transit. Under this rule, however, a single broken replica forces all the others to keep their tombstones.
#
# Cassandra uses a time limit instead, ten days by default, and its operators have to repair every replica within that
# time.
#
# A replica comes back after a year. What should its operator do?
#
# <details><summary>Answer</summary>
#
# The operator should wipe it and refill it from the other replicas. Its old entries may have been deleted long ago, and
# no tombstone is left to say so.
#
# </details>

# %% [markdown] name="remember-deletes-statement" tags=["exercise"]
# ### Exercise: make a delete permanent (10 minutes)
#
# Write a store in which the newest change to each key wins, whether it is a write or a delete. Keep tombstones forever.
# `store` is a dictionary that maps each key to `[version, value]`, such as `{"tea": [11, "3"]}`. A newer change has a
# larger version, and no two changes have the same version.
#
# - `delete` returns the store after a client has deleted `key`, and `version` is the version of this delete. The
#   replica may have missed earlier writes to the key.
# - `merge` returns the store after another replica's store, `other`, has arrived.
# - `read` returns the value of `key`, or `None` if the key is deleted or unknown.
#
# Writes are already implemented for you. You may modify `store` and return it.
#
# <details><summary>Hint</summary>
#
# Treat a delete as a write of a special value. Does `merge` then need to know about deletes at all?
#
# </details>

# %% name="remember-deletes-exercise" tags=["exercise"] points=5 learned="A delete lasts if it leaves an entry that spreads like a write."
class MyStore(delete_steps.Store):
    """A store whose deleted keys stay deleted."""

    def delete(self, store, key, version):
        """Return the store after the delete."""
        ### BEGIN SOLUTION
        store[key] = [version, None]
        return store
        ### END SOLUTION

    def merge(self, store, other):
        """Return the store after the other one has arrived."""
        ### BEGIN SOLUTION
        for key, entry in other.items():
            if key not in store or entry[0] > store[key][0]:
                store[key] = entry
        return store
        ### END SOLUTION

    def read(self, store, key):
        """Return the value, or None."""
        ### BEGIN SOLUTION
        return store[key][1] if key in store else None
        ### END SOLUTION

# %% [markdown] name="remember-deletes-hints" tags=["hints"]
# 1. n1 holds tea with version 11, and n2, which has never heard of tea, deletes it with version 12. What must n2
#    store so that tea is gone after a merge in either direction? Later, a client writes tea with version 13. Which
#    entry must win now?
# 2. A tombstone is an ordinary entry with the version of the delete and a value that means "nothing". Store it even if
#    the replica does not know the key. In a merge, the larger version wins for each key, and the entry for an unknown
#    key is always copied, even if it is a tombstone. A read must cope with both a tombstone and a missing key.

# %% name="remember-deletes-mutant-erases" tags=["mutant"] property="How can a replica tell"
class MyStore(delete_steps.Store):
    def delete(self, store, key, version):
        return {one: store[one] for one in store if one != key}

    def merge(self, store, other):
        newer = {key: one for key, one in other.items() if key not in store or one[0] > store[key][0]}
        return {**store, **newer}

    def read(self, store, key):
        return store.get(key, [0, None])[1]

# %% name="remember-deletes-mutant-old-version" tags=["mutant"] property="How can a replica tell"
class MyStore(delete_steps.Store):
    def delete(self, store, key, version):
        return {**store, key: [store.get(key, [0])[0], None]}

    def merge(self, store, other):
        newer = {key: one for key, one in other.items() if key not in store or one[0] > store[key][0]}
        return {**store, **newer}

    def read(self, store, key):
        return store.get(key, [0, None])[1]

# %% name="remember-deletes-mutant-delete-always-wins" tags=["mutant"] property="Which one should stay"
class MyStore(delete_steps.Store):
    def delete(self, store, key, version):
        return {**store, key: [version, None]}

    def merge(self, store, other):
        newer = {key: one for key, one in other.items() if key not in store or one[1] is None
                 or (store[key][1] is not None and one[0] > store[key][0])}
        return {**store, **newer}

    def read(self, store, key):
        return store.get(key, [0, None])[1]

# %% name="remember-deletes-mutant-only-known-keys" tags=["mutant"] property="n3 has no entry for jam"
class MyStore(delete_steps.Store):
    def delete(self, store, key, version):
        return {**store, key: [version, None]} if key in store else store

    def merge(self, store, other):
        newer = {key: one for key, one in other.items() if key not in store or one[0] > store[key][0]}
        return {**store, **newer}

    def read(self, store, key):
        return store.get(key, [0, None])[1]

# %% name="remember-deletes-mutant-skips-tombstones" tags=["mutant"] property="first hears of jam"
class MyStore(delete_steps.Store):
    def delete(self, store, key, version):
        return {**store, key: [version, None]}

    def merge(self, store, other):
        newer = {key: one for key, one in other.items()
                 if (one[0] > store[key][0] if key in store else one[1] is not None)}
        return {**store, **newer}

    def read(self, store, key):
        return store.get(key, [0, None])[1]

# %% name="remember-deletes-check" tags=["check"] points=4 title="The newest write or delete counts"
import dslab.protocols.anti_entropy.delete_steps

dslab.verify("remember-deletes", MyStore, dslab.anti_entropy.delete_steps.replicas,
             like=dslab.anti_entropy.delete_steps.ready, cases=dslab.anti_entropy.delete_steps.CASES, minutes=10)

# %% name="remember-deletes-hidden" tags=["hidden"] points=1 title="It also counts in runs that you have not seen"
import dslab

dslab.verify("remember-deletes", MyStore, dslab.anti_entropy.delete_steps.replicas,
             like=dslab.anti_entropy.delete_steps.ready,
             cases=[dslab.anti_entropy.delete_steps.random_case(seed) for seed in (71, 72, 73)], minutes=10)

# %% [markdown] name="deleted-own-task" tags=["play"]
# ### Your store meets the old tablet
#
# These replicas use your class. Once again, n3 is away for 1,500 ms while a client deletes tea. Press play. After the
# network has healed, all three should have only milk.

# %% name="deleted-own" tags=["play"] done=["did('heal') then all(has == 'milk')"] fold=true
Lab(delete_steps.replicas(MyStore), schedule=cases.away(1_500), until=2_000, beside="has", title="Your tombstones")

# %% [markdown] name="deleted-summary" tags=["reflect"]
# ### In short
#
# A replica that simply erases a key looks like one that has missed the write, so anti-entropy brings the key back. A
# delete must therefore leave a tombstone, which spreads like a write. If tombstones expire, a replica that has been
# away for longer than they last must be wiped and refilled, or it may revive deleted data.

# %% [markdown] name="deleted-reading" tags=["reading"]
# ### Reading
#
# - Cassandra's manual,
#   ["Tombstones"](https://cassandra.apache.org/doc/latest/cassandra/managing/operating/compaction/tombstones.html).
# - Demers and others, "Epidemic Algorithms for Replicated Database Maintenance" (1987), §2. In their scheme, a few
#   replicas keep each tombstone much longer and spread it again if the old entry turns up.

# %% [markdown] name="rumour-why" tags=["why"]
# <a id="rumour"></a><a id="A-rumour-among-a-thousand-peers"></a>
# ## Gossip: a rumour among a thousand peers
#
# Tomorrow's lecture is cancelled, and of a thousand students you are the only one who knows. You could call all the
# others yourself, but that would take all night.
#
# Instead, you could ask everybody you call to pass the update on. The engineers at Xerox studied this idea for their
# address book. In this part you will measure how fast and how far the update spreads, and write a peer that passes it
# on.

# %% name="rumour-setup"
from dslab import Lab, Prediction
from dslab.experiments.figures import figure_rumours
from dslab.experiments.gossip import spread
from dslab.protocols import anti_entropy
from dslab.protocols.anti_entropy import cases, rumour_steps
from dslab.protocols.anti_entropy.rumour_steps import Answer, News, Peer

# %% [markdown] name="rumour-rounds-task" tags=["experiment"]
# ### Everybody tells somebody
#
# Time passes in rounds. In each round, every peer that knows the update calls one other peer at random and passes it
# on. This way of spreading an update is called *gossip*. The next cell counts how many peers know it after each round.

# %% name="rumour-rounds" tags=["experiment"]
peers = 1_000

for number, share in enumerate(spread(peers, trials=1).knowing):
    print(f"round {number:2} {round(share * peers):9,} {'#' * round(25 * share)}")

# %% [markdown] name="rumour-predict-task" tags=["predict"]
# Initially, the number doubles in every round. Later, most calls reach a peer that already knows, so it takes a long
# time to reach the last few. Even so, every peer knows after 19 rounds, and none has made more than 19 calls.
#
# How many rounds would a million peers need? Guess first, then change `peers`.
#
# <details><summary>Answer</summary>
#
# In this run, they need 36. The number of rounds grows only logarithmically with the number of peers.
#
# </details>
#
# ### When should a peer stop?
#
# Our program stopped once all peers knew, but a real peer can't detect that, because it sees only the replies to its
# own calls. Instead, it stops after `k` consecutive calls to peers that already knew. An update that spreads in this
# way is called a *rumour*.
#
# The lab has ten peers, `k` is 1, and a round takes 100 ms. A peer shows "tells" while it is passing the update on, and
# "knows" once it has stopped.

# %% name="rumour-predict" tags=["predict"] fold=true
Lab(cases.peers(k=1), schedule=cases.NEWS, until=1_000, start=50, beside="news",
    predict=Prediction(**anti_entropy.questions.WHO_HEARS), title="Ten peers and a rumour")

# %% [markdown] name="rumour-break-task" tags=["play"]
# ### Break it
#
# Now `k` is 3, so the peers try harder. However, n1, which had the update first, crashes after 250 ms.
#
# 1. Press play. Does the update still reach the other nine?
# 2. Change `crash_at` so that no other peer hears the update. Run the cell again and press play.

# %% name="rumour-break" tags=["play"] done=["had('crash', 'n1') and all(news != '-')", "had('crash', 'n1') and time >= 200 and all(news == '-')"]
crash_at = 250  # ms

lab = Lab(cases.peers(k=3), schedule=cases.NEWS, until=1_500, beside="news", title="The first peer crashes")
lab.crash("n1", at=crash_at)
lab

# %% [markdown] name="rumour-break-answer" tags=["play"]
# <details><summary>When does the crash stop the update?</summary>
#
# A crash at 250 ms does not stop it. n1 has to crash before its first call, which it makes at 100 ms. After that call,
# another peer can carry on without it. If n1 instead had to call all the others itself, a crash halfway through would
# leave half of them without the update.
#
# </details>

# %% [markdown] name="repair-gossip-task" tags=["experiment"]
# ### How many peers does a rumour miss?
#
# The next cell repeats an experiment from the Xerox paper with 1,000 peers, which the paper calls sites. The lines are
# our measurements, and the markers are the results from 1987. There are two stopping rules:
#
# - "Feedback and counter" is the rule that you have just seen.
# - With "blind and coin", a peer needs no replies: after each call, it stops with a probability of 1 in `k`.

# %% name="repair-gossip" tags=["experiment"] fold="Figure: How far a rumour spreads"
figure_rumours()

# %% [markdown] name="rumour-result" tags=["explain"]
# With our rule and `k` = 1, about 180 of the 1,000 peers never hear the update. With `k` = 5, only about one is missed,
# and each peer sends about seven messages.
#
# A larger `k` makes a miss rarer but never impossible, so the paper combines two methods. A rumour reaches almost
# everybody quickly, and from time to time the replicas also compare their stores, which repairs the few that were
# missed.

# %% [markdown] name="tell-others-statement" tags=["exercise"]
# ### Exercise: pass the rumour on (15 minutes)
#
# Write a peer that spreads a rumour. It stops permanently after `self.k` consecutive calls to peers that already knew.
#
# - `each_round` runs once per round. A peer that has the update and has not stopped sends `News()` to one random peer.
# - `on_news` runs when a call arrives. It sends the caller `Answer(knew)`, where `knew` is `True` if this peer already
#   had the update.
# - `on_answer` runs at the caller when that answer arrives, always before the next round. `m.knew` holds the answer.
#
# `self.knows` says whether the peer has the update, and is initially `True` only at n1. `self.useless` is a counter for
# your own use and starts at 0. Keep both up to date. `self.peers` lists the other peers' names, and `self.random` works
# like Python's `random` module. Send a message with `self.send(name, message)`.
#
# <details><summary>Hint</summary>
#
# With `k` = 2, a peer gets the answers `True`, `False`, `True`. It must keep going. What should its counter be after
# each answer?
#
# </details>

# %% name="tell-others-exercise" tags=["exercise"] points=5 learned="A peer can decide from its own calls when to stop, and the update still reaches almost everybody."
class MyPeer(Peer):
    """A peer that passes the update on until it seems to be known."""

    def each_round(self):
        ### BEGIN SOLUTION
        if self.knows and self.useless < self.k:
            self.send(self.random.choice(self.peers), News())
        ### END SOLUTION

    def on_news(self, sender, m):
        ### BEGIN SOLUTION
        self.send(sender, Answer(self.knows))
        self.knows = True
        ### END SOLUTION

    def on_answer(self, sender, m):
        ### BEGIN SOLUTION
        self.useless = self.useless + 1 if m.knew else 0
        ### END SOLUTION

# %% [markdown] name="tell-others-hints" tags=["hints"]
# 1. Follow two calls on paper: n1 calls n2, which does not know the update, and later calls it again. Write down n2's
#    answer and both peers' attributes after each call. In `on_news`, does it matter whether n2 answers before or after
#    recording the update?
# 2. The answer must say what the peer knew before this call. A useless call increments the caller's counter, and a
#    useful one restarts the count. The counter alone can show that a peer has stopped, provided that an incoming call
#    never resets it. Choose a new random peer in every round.

# %% name="tell-others-mutant-tells-all" tags=["mutant"] property="How many other peers" catalogue="F13"
class MyPeer(Peer):
    def each_round(self):
        if self.knows and self.k > self.useless:
            self.broadcast(News())

    def on_news(self, sender, m):
        knew, self.knows = self.knows, True
        self.send(sender, Answer(knew))

    def on_answer(self, sender, m):
        self.useless = (self.useless + 1) * m.knew

# %% name="tell-others-mutant-always-knew" tags=["mutant"] property="before this call"
class MyPeer(Peer):
    def each_round(self):
        if self.knows and self.k > self.useless:
            partner = self.random.choice(self.peers)
            self.send(partner, News())

    def on_news(self, sender, m):
        self.knows = True
        self.send(sender, Answer(self.knows))

    def on_answer(self, sender, m):
        self.useless = (self.useless + 1) * m.knew

# %% name="tell-others-mutant-not-in-a-row" tags=["mutant"] property="in a row were useless"
class MyPeer(Peer):
    def each_round(self):
        if self.knows and self.k > self.useless:
            partner = self.random.choice(self.peers)
            self.send(partner, News())

    def on_news(self, sender, m):
        knew, self.knows = self.knows, True
        self.send(sender, Answer(knew))

    def on_answer(self, sender, m):
        self.useless += m.knew

# %% name="tell-others-mutant-starts-again" tags=["mutant"] property="start again"
class MyPeer(Peer):
    def each_round(self):
        if self.knows and self.k > self.useless:
            partner = self.random.choice(self.peers)
            self.send(partner, News())

    def on_news(self, sender, m):
        knew, self.knows, self.useless = self.knows, True, 0
        self.send(sender, Answer(knew))

    def on_answer(self, sender, m):
        self.useless = (self.useless + 1) * m.knew

# %% name="tell-others-mutant-same-partner" tags=["mutant"] property="choose at random"
class MyPeer(Peer):
    def each_round(self):
        if self.knows and self.k > self.useless:
            partner = self.peers[(int(self.id[1:]) - 1) % len(self.peers)]
            self.send(partner, News())

    def on_news(self, sender, m):
        knew, self.knows = self.knows, True
        self.send(sender, Answer(knew))

    def on_answer(self, sender, m):
        self.useless = (self.useless + 1) * m.knew

# %% name="tell-others-check" tags=["check"] points=4 title="Peers tell others, and stop in time"
import dslab.protocols.anti_entropy.rumour_steps

dslab.judge_runs("tell-others", MyPeer, dslab.anti_entropy.rumour_steps, minutes=15)

# %% name="tell-others-hidden" tags=["hidden"] points=1 title="They also do so in runs that you have not seen"
import dslab

dslab.judge_runs("tell-others", MyPeer, dslab.anti_entropy.rumour_steps, seeds=(71, 73), minutes=15)

# %% [markdown] name="rumour-own-task" tags=["play"]
# ### Your rumour spreads
#
# These twelve peers use your class.
#
# 1. Press play and wait until the calls stop. How many peers never hear the update?
# 2. Increase `k` so that all twelve hear it. Run the cell again and press play.

# %% name="rumour-own" tags=["play"] done=["count(knows) > 1 then all(not knows or useless > 0) or time >= 1500", "count(knows) == 12"]
k = 1

Lab(rumour_steps.peers(MyPeer, 12, k=k), until=2_000, title="Your rumour")

# %% [markdown] name="rumour-summary" tags=["reflect"]
# ### In short
#
# Gossip spreads an update in a number of rounds that grows only logarithmically with the number of peers, and it does
# not depend on the first peer once others have heard it. Because no peer can tell when everybody knows, a rumour may
# die out before it reaches the last few. Anti-entropy repairs the replicas that it misses.

# %% [markdown] name="rumour-reading" tags=["reading"]
# ### Reading
#
# - Demers and others, "Epidemic Algorithms for Replicated Database Maintenance" (1987), §1.4 and §1.5. You have
#   reproduced its tables 1 and 2.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §4.4, which compares gossip with other ways of reaching
#   many peers.
