# %% [markdown] name="repair-title"
# # Repairing replicas
#
# A replica that was cut off for an hour has missed some writes, and it does not know which. In this workshop you will
# find the missing writes among a million keys, and delete data safely. Then you will spread an update among a thousand
# peers.
#
# Work through [part 3.3](../03-storage.ipynb#carts), on version vectors, before you start. Two other workshops also
# study methods of Amazon's store Dynamo. [How stale is a read?](how-stale.ipynb) shows how replicas fall behind, and
# [rings](rings.ipynb#one-rack) chooses the servers that hold them.

# %% name="repair-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("repair")

# %% [markdown] name="repair-why" tags=["why"]
# <a id="repair"></a><a id="Three-keys-of-a-million"></a>
# ## Merkle trees: three keys of a million
#
# In 1986, Xerox kept replicas of its address book at hundreds of sites. Changes travelled by e-mail, and some got lost.
# So every night, each site compared its whole replica with another one, and mailed the differences to all sites. With
# 300 sites, that could make 90,000 messages in a night, far more than the network could carry.
#
# Replicas that regularly compare their data and repair the differences do *anti-entropy*. In this part you will make
# the comparison cheap.

# %% name="repair-setup"
from dslab import Lab, Prediction
from dslab.protocols import anti_entropy
from dslab.protocols.anti_entropy import cases, merkle_steps

# %% [markdown] name="repair-explain" tags=["explain"]
# ### A tree of hashes
#
# Two replicas hold a million keys each. To see whether they are equal, each can calculate a *hash*, a short fingerprint
# of its data. Equal data gives equal hashes, and different data almost never does.
#
# But if the hashes differ, the replicas still don't know which keys to send. So they divide the keys into groups, in
# the same way on both sides, and calculate a hash for each group. Then they combine these hashes in pairs until only
# one is left:
#
# ```text
#              ""              the root
#          /        \
#       "0"          "1"
#      /   \        /   \
#   "00"   "01"  "10"   "11"   the leaves
# ```
#
# This is a *Merkle tree*. Each *leaf* holds the hash of one group of keys. Every other node holds the hash of its two
# children. A node's name is the path to it, with 0 for left and 1 for right.
#
# If a key in the leaf `"10"` changes, the hashes of `"10"`, `"1"` and the root change. The hash of `"0"` stays the
# same, so nobody needs to look below it.

# %% [markdown] name="repair-hashes-task" tags=["predict"]
# ### From the root to a leaf
#
# The trees in this lab have four levels below the root. A client has just changed one key at n1.
#
# n1 first asks n2 for the hash of the root. Whenever n2's hash of a node differs from n1's, n1 asks for the hashes of
# that node's two children. The lab counts these hashes beside n1.

# %% name="repair-hashes" tags=["predict"] fold=true
Lab(cases.two_trees(), schedule=cases.ONE_KEY, until=200, start=45, beside="hashes",
    predict=Prediction(**anti_entropy.questions.HASHES), title="One key differs")

# %% [markdown] name="repair-million-task" tags=["play"]
# At the end, the replicas exchange only the entries of that one leaf, and each keeps the newer ones.
#
# ### Break it
#
# For a million keys, we choose 16 levels. That gives 65,536 leaves with about 15 keys each. The next cell calculates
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
# It stops at about 12,000 keys, which is little more than 1% of the data. The differences are scattered over the whole
# tree, so few large branches can be skipped. A Merkle tree helps when the replicas are almost equal.
#
# </details>

# %% [markdown] name="merkle-diff-statement" tags=["exercise"]
# ### Exercise: find the leaves that differ (15 minutes)
#
# Write one step of the comparison. A replica calls `descend` each time hashes arrive from the other replica:
#
# - `mine` is a dictionary from the name of each node to its hash, for this replica's whole tree.
# - `theirs` is such a dictionary with only the hashes that have just arrived. The first time, it has only the root,
#   `""`.
# - `depth` is the length of a leaf's name. In the picture above, it is 2.
#
# Return two lists of names. The first has the nodes to ask for next. The second has the leaves in `theirs` that
# differ. Don't ask for anything below a node whose two hashes are equal.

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
# 1. Draw a tree of depth 2 in which the leaves `"01"` and `"10"` differ between the replicas. Mark every node whose
#    hashes differ. Then write down, call by call, what `theirs` holds and which two lists you return. How many calls
#    does it take?
# 2. Look at every node that has just arrived, and only at those, since several can differ at once. A node with equal
#    hashes needs nothing more. For one that differs, the length of its name tells you whether it is a leaf to report.
#    If it is not, ask for both its children, whose names are one digit longer.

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
# These two replicas use your function. During a network partition, clients change five keys. Press play, and watch
# the replicas compare their trees after the network has healed. Under *Properties* in the *Menu*, "All have all" is
# reached when their stores are equal again.
#
# Amazon's store Dynamo repaired its replicas with such trees, and the database Cassandra still does.

# %% name="repair-own" tags=["play"] fold=true
Lab(merkle_steps.differing(descend, 2, clients=2), schedule=merkle_steps.SEVERAL.schedule, until=1_000,
    title="Your comparison")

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
# drawer. The tablet still has the number, and it compares its contacts with your phone.
#
# The replicas of a database compare their data in the same way. In this part you will make a delete last.

# %% name="deleted-setup"
from dslab import Lab, Prediction
from dslab.protocols import anti_entropy
from dslab.protocols.anti_entropy import cases, delete_steps

# %% [markdown] name="repair-predict-task" tags=["predict"]
# ### Delete a key
#
# Three replicas hold the keys tea and milk. About five times a second, each one compares its whole store with that of
# another replica. The rule has two halves:
#
# - If only one of them has an entry for a key, the other copies it.
# - If both have an entry, they keep the one with the newer version.
#
# The lab shows under each replica which keys it has. Replicas with the same store have the same colour. A client is
# about to delete tea.

# %% name="repair-predict-deleted" tags=["predict"] fold=true
Lab(cases.groceries(cases.Erasing), schedule=cases.DELETED.schedule, until=900, start=90, beside="has",
    predict=Prediction(**anti_entropy.questions.DELETED), title="Deleted at one of three")

# %% [markdown] name="repair-play-task" tags=["play"]
# ### Remember the delete
#
# Look at it from n2's side. It has tea, and n1 has none. Perhaps n1 has deleted tea, or perhaps it has missed the
# write. n2 can't tell which, so it repairs what looks like a gap. The deleted key comes back, and Cassandra's manual
# calls such data a *zombie*.
#
# So a delete must leave something behind. The replicas below replace the entry with one that has a newer version and
# no value. Such an entry is called a *tombstone*. It spreads like any other write, and a read that finds it returns
# nothing. The lab shows a tombstone in brackets.
#
# This time n3 is cut off when tea is deleted.
#
# 1. Press play. When the network heals, n3's tea meets the tombstone. Which one wins?
# 2. Then press *Request*, and *Send* `tea=3`. Can a deleted key be used again?

# %% name="repair-play" tags=["play"] done=["answered('delete tea') and side('n3') == ['n3'] then did('heal') then wait 400", "answered('delete tea') then answered('tea=3') then wait 300"] fold=true
Lab(cases.groceries(), schedule=cases.away(500), until=1_200, beside="has", request="tea=3",
    title="A tombstone for tea")

# %% [markdown] name="repair-play-answer" tags=["play"]
# <details><summary>Answers</summary>
#
# 1. The tombstone wins, because its version is newer. All three replicas end with `(tea)`.
# 2. Yes. The new write gets a version that is newer than the tombstone's, so it replaces the tombstone everywhere.
#
# </details>

# %% [markdown] name="deleted-break-task" tags=["play"]
# ### Break it
#
# Tombstones take up space. A store that keeps them for ever also keeps every key that anybody has ever deleted. So the
# next replicas throw a tombstone away 1,000 ms after the delete.
#
# Press play, and watch the tombstones appear and disappear. Then change `away`, and run the cell again until tea comes
# back at all three replicas.

# %% name="deleted-break" tags=["play"]
away = 500  # n3 is cut off for this many ms

Lab(cases.groceries(cases.Forgetful, keep=1_000), schedule=cases.away(away), until=away + 1_500, beside="has",
    title="Tombstones that expire")

# %% [markdown] name="deleted-break-answer" tags=["play"]
# <details><summary>When does tea come back?</summary>
#
# Try 1,500. When n3 returns, the others have already thrown their tombstones away. They now look like replicas that
# have missed a write, so they copy tea from n3.
#
# </details>
#
# ### When may a tombstone go?
#
# It is safe to remove a tombstone when every replica has seen it, and no message with the old entry is still on its
# way. But then one broken replica forces all the others to keep their tombstones.
#
# Cassandra uses a time limit instead, which is ten days by default. Its operators have to repair every replica within
# that time.
#
# A replica comes back after a year. What should its operator do?
#
# <details><summary>Answer</summary>
#
# The operator should empty it and fill it again from the other replicas. Its old entries may have been deleted long
# ago, and no tombstone is left to say so.
#
# </details>

# %% [markdown] name="remember-deletes-statement" tags=["exercise"]
# ### Exercise: make a delete last (10 minutes)
#
# Write a store in which the newest change of each key counts, whether it is a write or a delete. Keep tombstones for
# ever. `store` is a dictionary from each key to `[version, value]`, such as `{"tea": [11, "3"]}`. A newer change has a
# larger version, and no two changes have the same version.
#
# - `delete` returns the store after a client has deleted `key`. `version` is the version of this delete. The replica
#   may have missed earlier writes of the key.
# - `merge` returns the store after `other`, the store of another replica, has arrived.
# - `read` returns the value of `key`, or `None` if the key is deleted or unknown.
#
# Writes are already done for you. You may change `store` and return it.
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
# 2. A tombstone is an ordinary entry with the version of the delete and a value that means "nothing". Store it even
#    for a key that the replica does not know. In a merge, the larger version wins for each key, and an unknown key is
#    always taken over, even if it is a tombstone. A read must cope with both a tombstone and a missing key.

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
# These replicas use your class. n3 is away for 1,500 ms again, while a client deletes tea. Press play. After the
# network has healed, all three should have only milk.

# %% name="deleted-own" tags=["play"] fold=true
Lab(delete_steps.replicas(MyStore), schedule=cases.away(1_500), until=2_000, beside="has", title="Your tombstones")

# %% [markdown] name="deleted-reading" tags=["reading"]
# ### Reading
#
# - Cassandra's manual,
#   ["Tombstones"](https://cassandra.apache.org/doc/latest/cassandra/managing/operating/compaction/tombstones.html).
# - Demers and others, "Epidemic Algorithms for Replicated Database Maintenance" (1987), §2. There, a few replicas keep
#   each tombstone much longer, and spread it again if the old entry turns up.

# %% [markdown] name="rumour-why" tags=["why"]
# <a id="rumour"></a><a id="A-rumour-among-a-thousand-peers"></a>
# ## Gossip: a rumour among a thousand peers
#
# Tomorrow's lecture is cancelled, and you are the only one of a thousand students who knows it. You could call all the
# others yourself. But that takes all night.
#
# Instead, you could ask everybody you call to pass this update on. The engineers at Xerox studied this idea for their
# address book. In this part you will measure how fast and how far the update spreads, and write such a peer.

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
# Time passes in rounds. In each round, every peer that knows the update calls one other peer at random and tells it.
# This way of spreading an update is called *gossip*. The next cell counts the peers that know after each round.

# %% name="rumour-rounds" tags=["experiment"]
peers = 1_000

for number, share in enumerate(spread(peers, trials=1).knowing):
    print(f"round {number:2} {round(share * peers):9,} {'#' * round(25 * share)}")

# %% [markdown] name="rumour-predict-task" tags=["predict"]
# At first, the number doubles in every round. Later, most calls reach a peer that already knows, so the last few peers
# take a long time. Even so, all know after 19 rounds, and no peer has made more than 19 calls.
#
# How many rounds would a million peers need? Guess first, and then change `peers`.
#
# <details><summary>Answer</summary>
#
# They need 36 rounds in this run. The number of rounds grows only with the logarithm of the number of peers.
#
# </details>
#
# ### When should a peer stop?
#
# Our program stopped when all peers knew. A real peer can't see that, because it sees only the replies to its own
# calls. So it stops after `k` calls in a row to peers that already knew. An update that spreads in this way is called a
# *rumour*.
#
# The lab has ten peers, and `k` is 1. A round takes 100 ms. A peer shows "tells" while it passes the update on, and
# "knows" after it has stopped.

# %% name="rumour-predict" tags=["predict"] fold=true
Lab(cases.peers(k=1), schedule=cases.NEWS, until=1_000, start=50, beside="news",
    predict=Prediction(**anti_entropy.questions.WHO_HEARS), title="Ten peers and a rumour")

# %% [markdown] name="rumour-break-task" tags=["play"]
# ### Break it
#
# Now `k` is 3, so the peers try harder. But n1, which had the update first, crashes after 250 ms. Press play. Does the
# update still reach the other nine?
#
# Then change `crash_at` so that no other peer hears the update.

# %% name="rumour-break" tags=["play"]
crash_at = 250  # ms

lab = Lab(cases.peers(k=3), schedule=cases.NEWS, until=1_500, beside="news", title="The first peer crashes")
lab.crash("n1", at=crash_at)
lab

# %% [markdown] name="rumour-break-answer" tags=["play"]
# <details><summary>When does the crash stop the update?</summary>
#
# n1 has to crash before its first call, which it makes at 100 ms. After that call, another peer can carry on without
# it. Suppose instead that n1 had to call all the others itself. A crash halfway would then leave half of them without
# the update.
#
# </details>

# %% [markdown] name="repair-gossip-task" tags=["experiment"]
# ### How many peers does a rumour miss?
#
# The next cell repeats an experiment from the Xerox paper, with 1,000 peers, which the paper calls sites. The lines
# are our measurements, and the marks are the numbers from 1987. There are two rules for stopping:
#
# - "Feedback and counter" is the rule that you have just seen.
# - With "blind and coin", a peer needs no replies. After each call, it stops with a chance of 1 in `k`.

# %% name="repair-gossip" tags=["experiment"] fold="Figure: How far a rumour spreads"
figure_rumours()

# %% [markdown] name="rumour-result" tags=["explain"]
# With our rule and `k` = 1, about 180 of the 1,000 peers never hear the update. With `k` = 5, only about one is missed,
# and each peer sends about seven messages.
#
# A larger `k` makes a miss rarer, but never impossible. So the paper combines two methods. A rumour tells almost
# everybody quickly. From time to time, the replicas also compare their stores, and that repairs the few that were
# missed.

# %% [markdown] name="tell-others-statement" tags=["exercise"]
# ### Exercise: pass the rumour on (15 minutes)
#
# Write a peer that spreads a rumour. It stops for ever after `self.k` calls in a row to peers that already knew.
#
# - `each_round` runs once in every round. A peer that has the update and has not stopped sends `News()` to one random
#   peer.
# - `on_news` runs when a call arrives. It sends the caller `Answer(knew)`, where `knew` is `True` if this peer already
#   had the update.
# - `on_answer` runs at the caller when that answer arrives, always before the next round. `m.knew` holds the answer.
#
# `self.knows` says whether the peer has the update, and starts as `True` only at n1. `self.useless` is a counter for
# you, and starts at 0. Keep both up to date. `self.peers` names the other peers, and `self.random` works like Python's
# module `random`. Send a message with `self.send(name, message)`.
#
# <details><summary>Hint</summary>
#
# With `k` = 2, a peer gets the answers `True`, `False`, `True`. It must go on. What should its counter be after each
# answer?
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
#    answer and both peers' attributes after each call. In `on_news`, does it matter whether n2 first answers or first
#    notes the update?
# 2. The answer must say what the peer knew before this call. A useless call raises the caller's counter, and a useful
#    one starts the count afresh. The counter alone can show that a peer has stopped, provided that an incoming call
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
# These twelve peers use your class. Press play, and count the peers that never hear the update. Then increase `k` until
# all of them know it.

# %% name="rumour-own" tags=["play"]
k = 1

Lab(rumour_steps.peers(MyPeer, 12, k=k), until=2_000, title="Your rumour")

# %% [markdown] name="rumour-reading" tags=["reading"]
# ### Reading
#
# - Demers and others, "Epidemic Algorithms for Replicated Database Maintenance" (1987), §1.4 and §1.5. You have
#   reproduced its tables 1 and 2.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §4.4. It compares gossip with other ways to tell many
#   peers.
