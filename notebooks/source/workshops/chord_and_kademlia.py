# %% [markdown] name="chord-title"
# # Chord and Kademlia
#
# In a very large distributed hash table, no server can know all the others. In this workshop you will look up keys in
# such a table and repair it as servers come and go. The first three parts cover Chord, and the last covers Kademlia.
# The papers on both protocols call a server a *node*, as does some of our code.
#
# Work through [part 3.4](../03-storage.ipynb#placement), on consistent hashing and Chord, before you start.

# %% name="chord-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("chord-and-kademlia")

# %% [markdown] name="chord-why" tags=["why"]
# <a id="chord"></a><a id="A-few-steps-to-any-key"></a>
# ## Chord's lookup: a few steps to any key
#
# To find a word in a printed dictionary, you don't read every page. You make one large jump, followed by smaller and
# smaller ones.
#
# Chord, published in 2001, finds keys in the same way. On a ring of a million servers, each server knows only about
# twenty others, yet a search for a key contacts only about ten servers on average. In this part you will see what
# happens when the servers' tables are out of date, and let a complete Chord server use your choice of the next jump.

# %% name="chord-setup"
from dslab import Lab, Prediction, show_source
from dslab.protocols import chord
from dslab.protocols.chord import joining
from dslab.protocols.identifiers import between

# %% [markdown] name="chord-explain-fingers" tags=["explain"]
# ### The rule for a hop
#
# We use the ring from [part 3.4](../03-storage.ipynb#placement), with positions 0 to 63. There you wrote a lookup
# for correct tables. That part's notes label Chord's rules R1 to R13, and we use the same labels here.
#
# If a server can't identify a key's owner, it names the last server it knows of before the key (R4). The lookup asks
# that server next, which counts as one hop (R5). We begin with what happens when a server's tables are wrong.

# %% [markdown] name="fingers-predict-task" tags=["predict"]
# ### Out-of-date fingers
#
# In the next lab, n2, n3 and n4 join the ring at 300 ms. The servers repair their successors in the background, but we
# have switched off finger repair (R12), so one of n7's fingers still points to n5 for positions that now belong to n4.
# A client then asks n7 who owns one such position, 25.

# %% name="fingers-predict" tags=["predict"] fold=true
Lab(joining.with_old_fingers(), schedule=joining.three_join(lookup_at=5_900), until=6_200, start=5_890,
    predict=Prediction(**chord.questions.STALE_FINGERS), title="Old fingers")

# %% [markdown] name="fingers-break-task" tags=["play"]
# ### Get a wrong answer
#
# This is the same ring. Change `lookup_at` so that the lookup returns the wrong owner even though n4 has already
# joined. Run the cell again and press play.

# %% name="fingers-break" tags=["play"] done=["answered('#25' where result != 'n4') and time > 400"] catalogue="S14"
lookup_at = 3_000  # ms; choose a time after 400

Lab(joining.with_old_fingers(), schedule=joining.three_join(lookup_at), until=lookup_at + 300, start=lookup_at - 10,
    tab="Lookup", title="A lookup after three joins")

# %% [markdown] name="fingers-break-answer" tags=["play"]
# <details><summary>When does it go wrong?</summary>
#
# Try 600. n1 has not yet heard of the new servers, so it names its old successor, n5. Out-of-date fingers can only make
# a lookup longer, because a finger merely determines whom to ask next (R4). An out-of-date successor, however, can make
# the answer wrong, because a server names its successor as the owner (R3). A client that can't find its key after a
# join should retry later.
#
# </details>
#
# A server runs the following method when a lookup reaches it. You will write the function called near the end, which
# is R4 on its own, so you can adapt it from your lookup in part 3.4. This time, you can ignore `avoid`.

# %% name="chord-explain-lookup-source" tags=["explain"]
show_source(chord.Server.find_closer)

# %% [markdown] name="chord-closest-statement" tags=["exercise"]
# ### Exercise: choose the next hop (15 minutes)
#
# Return the name of the last server before position `key`, going clockwise from `server`. Choose from among its fingers
# and successors. If none of them lies between `server` and the key, return the server's own name. A server located
# exactly at `key` does not count as being before it.
#
# - `server.id` is the server's name, and `server.position` is its position.
# - `server.fingers` is a list of pairs such as `[40, "n7"]`: a position and its owner. The owner itself may be further
#   along the ring: here n7 owns 40 but is located at 42.
# - `server.successors` lists the names of the next few servers.
# - `server.position_of(name)` returns the position of any server.
# - `between(x, low, high, server.bits)` tells you whether you pass `x` when going clockwise from `low` to `high`. Both
#   endpoints are excluded. For example, `between(2, 60, 5, server.bits)` is `True`.

# %% name="chord-closest-exercise" tags=["exercise"] points=6 learned="With fingers, a lookup needs only a few steps in a large ring."
def closest_preceding_node(server, key):
    """Returns the name of the server to ask next."""
    ### BEGIN SOLUTION
    best = server.id
    for name in [name for _, name in server.fingers if name] + server.successors:
        if between(server.position_of(name), server.position_of(best), key, server.bits):
            best = name
    return best
    ### END SOLUTION

# %% [markdown] name="chord-closest-hints" tags=["hints"]
# 1. Draw a ring with a server at 51 that knows of servers at 56, 3 and 21. Walk clockwise from 51 to key 7, marking the
#    known servers as you pass them. Which one do you pass last? Try keys 3 and 54 as well.
# 2. Go through the names in both lists and keep track of the best so far, starting with the server itself. A name is
#    better if its server lies between the best so far and the key. Use each server's own position, not the position
#    that a finger targets. Leave the comparisons to `between`, because `<` goes wrong where the ring wraps around to 0.

# %% name="chord-closest-mutant-successor" tags=["mutant"] property="Lookups are short" catalogue="S14"
def closest_preceding_node(server, key):
    following = server.successors[0]
    return following if between(server.position_of(following), server.position, key, server.bits) else server.id

# %% name="chord-closest-mutant-first-finger" tags=["mutant"] property="Lookups are short" catalogue="S14"
def closest_preceding_node(server, key):
    for _, name in server.fingers:
        if between(server.position_of(name), server.position, key, server.bits):
            return name
    return server.id

# %% name="chord-closest-mutant-no-wrap" tags=["mutant"] property="The closest one is named" catalogue="S13"
def closest_preceding_node(server, key):
    before = [name for _, name in server.fingers if server.position < server.position_of(name) < key]
    return max(before, key=server.position_of) if before else server.successors[0]

# %% name="chord-closest-mutant-nearest" tags=["mutant"] property="The closest one is named" catalogue="S13"
def closest_preceding_node(server, key):
    known = [server.id, *(name for _, name in server.fingers), *server.successors]
    return min(known, key=lambda name: abs(server.position_of(name) - key))

# %% name="chord-closest-mutant-farthest" tags=["mutant"] property="Lookups are short" catalogue="S14"
def closest_preceding_node(server, key):
    return server.fingers[-1][1]

# %% name="chord-closest-mutant-fingers-only" tags=["mutant"] property="The closest one is named" catalogue="S14"
def closest_preceding_node(server, key):
    for _, name in reversed(server.fingers):
        if between(server.position_of(name), server.position, key, server.bits):
            return name
    return server.id

# %% name="chord-closest-mutant-never-itself" tags=["mutant"] property="The closest one is named" catalogue="S13"
def closest_preceding_node(server, key):
    best = server.successors[0]
    for name in [name for _, name in server.fingers] + server.successors:
        if between(server.position_of(name), server.position_of(best), key, server.bits):
            best = name
    return best

# %% name="chord-closest-check" tags=["check"] points=4 title="Each hop at least halves the distance"
import dslab

dslab.verify("chord-closest", closest_preceding_node, dslab.chord.steps.routing, like=dslab.chord.steps.routed,
             cases=dslab.chord.steps.ROUTING, minutes=15)

# %% name="chord-closest-hidden" tags=["hidden"] points=2 title="It does so on rings that you have not seen"
import dslab

dslab.verify("chord-closest", closest_preceding_node, dslab.chord.steps.routing, like=dslab.chord.steps.routed,
             cases=dslab.chord.steps.OTHER_RINGS, minutes=15)

# %% [markdown] name="fingers-own-task" tags=["play"]
# ### Your lookups
#
# These sixteen servers use your function. n1, at position 2, looks up the owner of 62, which would take 14 hops going
# from successor to successor. At each hop, the ring shows the fingers of the server that chooses the next one.
#
# Press play and count your lookup's hops.

# %% name="fingers-own" tags=["play"] done=["answered('#62')"] fold=true targets=["*Play*"]
lookup = [{"at": 60, "do": "request", "command": "#62", "to": "n1"}]
Lab(chord.steps.routing(closest_preceding_node, 16), schedule=lookup, until=400, start=58, tab="Lookup",
    title="Your lookups")

# %% [markdown] name="fingers-summary" tags=["reflect"]
# ### In short
#
# With correct fingers, each hop at least halves the distance to the key's predecessor, so a lookup needs few hops even
# in a large ring. Out-of-date fingers only make a lookup longer. An out-of-date successor, however, can make it return
# the wrong owner.

# %% [markdown] name="chord-reading" tags=["reading"]
# ### Reading
#
# - Stoica and others, "Chord: A Scalable Peer-to-peer Lookup Protocol for Internet Applications" (2003), §IV.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §6.2.3, which works through a numerical example of a
#   ring.

# %% [markdown] name="churn-why" tags=["why"]
# <a id="join-leave-crash"></a><a id="Join,-leave,-crash"></a>
# ## Churn and stabilization: join, leave, crash
#
# In 2010, Skype users relied on other users' computers to find each other. On 22 December, a bug crashed
# [a quarter or more](https://www.slashgear.com/skype-blames-windows-app-bug-for-supernode-outage-29121767/) of these
# helpers, and the rest became overloaded and shut themselves down. Many people were without Skype for about a day.
#
# Skype did not use Chord, but every peer-to-peer network has to cope with computers that come and go, which is known as
# *churn*. In this part you will write the rules by which a Chord ring repairs itself.

# %% name="churn-setup"
from dslab import Lab, Prediction
from dslab.protocols import chord
from dslab.protocols.chord import joining, joining_questions
from dslab.protocols.identifiers import between

# %% [markdown] name="chord-stabilize-explain" tags=["explain"]
# ### How the ring learns of a new server
#
# A new server finds its successor by looking up its own position (R7). At that point, however, no other server knows
# about the newcomer. To change this, every server repeats three steps about twice a second:
#
# 1. The server asks its successor for that successor's predecessor and successors (R8, R9).
# 2. If that predecessor lies between the server and its successor, the server asks that predecessor the same question.
#    If a reply arrives, its sender becomes the new successor (R10).
# 3. The server tells its successor, "I may be your predecessor." The successor agrees if it knows of no closer
#    predecessor (R11).
#
# These steps are called *stabilization*, and the message sent in step 3 is `Notify`. The ring below has positions 0
# to 63.

# %% name="churn-predict" tags=["predict"] fold=true
join = [{"at": 300, "do": "join", "node": "n6", "to": "n3"}]
Lab(chord.steps.stabilized(6, latency=10), schedule=join, until=1_500, start=290,
    predict=Prediction(**joining_questions.NEW_NEIGHBOUR), title="n6 joins")

# %% [markdown] name="chord-churn-task" tags=["play"]
# Play on until n5 has a new successor. It learns of n6 only when it next asks n2.
#
# ### When a successor crashes
#
# If a server knew only one successor, it could be stranded when that successor crashed. Each server therefore keeps a
# *successor list*: its successor, followed by the first few names in that server's list. If the successor stops
# responding, the next name takes its place (R8). Each server also pings its predecessor regularly and forgets it if it
# does not respond (R13).
#
# In the next ring, n2, n3 and n4 have not joined yet.
#
# 1. Click the spare server n3, choose *Join*, and wait until the ring is whole again.
# 2. Click n6, choose *Leave*, and wait again.
# 3. Click n8, choose *Crash*, and wait once more. Which of the three changes did the neighbours notice soonest?

# %% name="chord-churn-play" tags=["play"] done=["did('join', 'n3') then n3.status == 'up' and rings() == 1", "did('leave', 'n6') then n6.status != 'up' and rings() == 1", "did('crash', 'n8') then n8.status == 'crashed' and rings() == 1"] fold=true targets=["n3", "n6", "n8"]
Lab(chord.steps.stabilized(8), seed=4, start=200, tab="Put and get", title="Coming and going")

# %% [markdown] name="churn-break-task" tags=["play"]
# <details><summary>Answer</summary>
#
# A server that leaves tells both neighbours immediately. A new server tells only its successor, so its predecessor
# finds out later. After a crash, both neighbours first have to wait for a reply that never comes.
#
# </details>
#
# ### Make two rings
#
# Below, a network partition separates n1 and n2 from n4 and n5. It heals after `cut_for` ms, and no server crashes.
#
# Increase `cut_for` so that the ring no longer recovers. Run the cell again and press play. The lab reports a broken
# ring after six seconds.

# %% name="churn-break" tags=["play"] done=["violated('ring_mends')"]
cut_for = 200  # ms

Lab(chord.steps.stabilized(5, absent=("n3",), clients=0), schedule=joining.cut_in_two(cut_for), until=7_000,
    start=290, title="A ring cut in two")

# %% [markdown] name="churn-break-answer" tags=["play"]
# <details><summary>What happens after a long network partition?</summary>
#
# Try 2,000. Each side concludes that the other has crashed and forms a ring of two. Because stabilization involves only
# neighbours, the two rings stay separate even after the partition heals. Chord has no rule for merging two rings.
#
# If a server loses its entire successor list, repair is no longer guaranteed. The ring may still recover, because a
# server with an empty list asks its predecessor instead (R8). You will see such a run in the next part.
#
# </details>

# %% [markdown] name="chord-stabilize-statement" tags=["exercise"]
# ### Exercise: repair the ring (25 minutes)
#
# Write the two methods that make the decisions during stabilization. The timers and the first query are provided for
# you.
#
# `reconcile` runs when the reply in step 1 or 2 arrives. Update the successor list, and carry out steps 2 and 3.
#
# - `successor` is the server that replied: the current successor after step 1, or the new one after step 2.
# - `predecessor` is the name of that server's predecessor, or `None`.
# - `others` is that server's successor list.
#
# `notify` runs when the server `name` says that it may be the predecessor. Decide whether to store it in
# `self.predecessor`, which is a name or `None`.
#
# | you can use | what it does |
# |---|---|
# | `self.adopt_list(names)` | Stores the first few `names`, given in clockwise order, in `self.successors`. |
# | `self.precedes_successor(name)` | Tests whether `name` lies between this server and its successor. |
# | `self.consider(name)` | Sends `name` the query from step 1. If a reply arrives, `reconcile` runs again. |
# | `self.notify_successor` | Sends `Notify` to the successor. Call it without arguments. |
# | `self.position`, `self.position_of(name)` | Give the position of this server and of any other, respectively. |
# | `between(x, low, high, self.bits)` | Tests whether you pass `x` clockwise from `low` to `high`, ends excluded. |

# %% name="chord-stabilize-exercise" tags=["exercise"] points=8 learned="A ring can repair itself even though no server sees all of it."
class Mending(chord.steps.Skeleton):
    """A server that repairs its part of the ring."""

    def reconcile(self, successor, predecessor, others):
        """Runs when `successor` has named its neighbours."""
        ### BEGIN SOLUTION
        self.adopt_list([successor, *others])
        if predecessor and self.precedes_successor(predecessor):
            self.consider(predecessor)
        self.notify_successor()
        ### END SOLUTION

    def notify(self, name):
        """Runs when the server `name` says that it may be the predecessor."""
        ### BEGIN SOLUTION
        here = self.position_of(name)
        if not self.predecessor or between(here, self.position_of(self.predecessor), self.position, self.bits):
            self.predecessor = name
        ### END SOLUTION

# %% [markdown] name="chord-stabilize-hints" tags=["hints"]
# 1. Draw servers at 10, 20 and 30, where 20 has just joined and notified 30, but 10 still regards 30 as its successor.
#    What does 30 reply when 10 asks for its predecessor, and whom should 10 ask next? What if that server has crashed
#    in the meantime? Should 30 keep 10 or 20 as its predecessor?
# 2. The server that replied is running, so build your list from that server and its own list. Its predecessor may have
#    crashed, so don't adopt that one yet: ask it first, provided it lies between you and your successor. Tell your
#    successor about yourself even if nothing has changed or it reports no predecessor. In `notify`, accept the new name
#    if you have no predecessor or if it lies between the old one and you.

# %% name="chord-stabilize-mutant-says-nothing" tags=["mutant"] property="The ring mends" catalogue="S14"
class Mending(chord.steps.Stabilized):
    def reconcile(self, successor, predecessor, others):
        self.adopt_list([successor, *others])
        if predecessor is not None and self.precedes_successor(predecessor):
            self.consider(predecessor)

# %% name="chord-stabilize-mutant-keeps-its-successor" tags=["mutant"] property="The ring mends" catalogue="S14"
class Mending(chord.steps.Stabilized):
    def reconcile(self, successor, predecessor, others):
        self.adopt_list([successor, *others])
        self.notify_successor()

# %% name="chord-stabilize-mutant-list-of-one" tags=["mutant"] property="The ring mends" catalogue="S14"
class Mending(chord.steps.Stabilized):
    def reconcile(self, successor, predecessor, others):
        super().reconcile(successor, predecessor, [])

# %% name="chord-stabilize-mutant-prefers-the-farther" tags=["mutant"] property="The ring mends" catalogue="S13"
class Mending(chord.steps.Stabilized):
    def notify(self, name):
        now = self.predecessor
        if now is None or between(self.position_of(now), self.position_of(name), self.position, self.bits):
            self.predecessor = name

# %% name="chord-stabilize-mutant-only-the-others" tags=["mutant"] property="The ring mends" catalogue="S14"
class Mending(chord.steps.Stabilized):
    def reconcile(self, successor, predecessor, others):
        self.adopt_list(others or [successor])
        if predecessor is not None and self.precedes_successor(predecessor):
            self.consider(predecessor)
        self.notify_successor()

# %% name="chord-stabilize-mutant-first-one-stays" tags=["mutant"] property="The ring mends" catalogue="S14"
class Mending(chord.steps.Stabilized):
    def notify(self, name):
        self.predecessor = self.predecessor or name

# %% name="chord-stabilize-mutant-no-wrap" tags=["mutant"] property="The ring mends" catalogue="S13"
class Mending(chord.steps.Stabilized):
    def notify(self, name):
        now = self.predecessor
        if now is None or self.position_of(now) < self.position_of(name) < self.position:
            self.predecessor = name

# %% name="chord-stabilize-mutant-believes-the-last" tags=["mutant"] property="Predecessors come nearer" catalogue="S14"
class Mending(chord.steps.Stabilized):
    def notify(self, name):
        self.predecessor = name or self.predecessor

# %% name="chord-stabilize-mutant-believes" tags=["mutant"] property="A nearer successor has answered" catalogue="S14"
class Mending(chord.steps.Stabilized):
    def reconcile(self, successor, predecessor, others):
        names = [successor, *others]
        if predecessor is not None and self.precedes_successor(predecessor):
            names.insert(0, predecessor)
        self.adopt_list(names)
        self.notify_successor()

# %% name="chord-stabilize-mutant-asks-anybody" tags=["mutant"] property="is told to ask itself" catalogue="S14"
class Mending(chord.steps.Stabilized):
    def reconcile(self, successor, predecessor, others):
        self.adopt_list([successor, *others])
        if predecessor is not None:
            self.consider(predecessor)
        self.notify_successor()

# %% name="chord-stabilize-mutant-by-name" tags=["mutant"] property="anything about its position"
class Mending(chord.steps.Stabilized):
    def notify(self, name):
        if not self.predecessor or between(int(name[1:]), int(self.predecessor[1:]), int(self.id[1:]), self.bits):
            self.predecessor = name

# %% name="chord-stabilize-check" tags=["check"] points=5 title="The ring mends"
import dslab

dslab.verify("chord-stabilize", Mending, dslab.chord.steps.stabilizing, like=dslab.chord.steps.stabilized,
             cases=dslab.chord.steps.STABILIZING, minutes=25)

# %% name="chord-stabilize-hidden" tags=["hidden"] points=3 title="It mends after changes that you have not seen"
import dslab

dslab.verify("chord-stabilize", Mending, dslab.chord.steps.stabilizing, like=dslab.chord.steps.stabilized,
             cases=[case._replace(seed=seed) for case in dslab.chord.steps.STABILIZING for seed in (51, 52, 53)],
             minutes=25)

# %% [markdown] name="churn-own-task" tags=["play"]
# ### Three at once
#
# These servers run your class. n2, n3 and n4 join at the same moment, all between n1 and n5. Press play and watch the
# new servers find their places in the ring, even though no server sees all of it.

# %% name="churn-own" tags=["play"] done=["count(status == 'up') == 8 and rings() == 1"] fold=true targets=["*Play*"]
joins = [{"at": 300, "do": "join", "node": name, "to": "n6"} for name in ("n2", "n3", "n4")]
Lab(chord.steps.stabilizing(Mending, 8), schedule=joins, until=5_000, start=290, title="Your ring")

# %% [markdown] name="churn-summary" tags=["reflect"]
# ### In short
#
# Each server regularly asks its successor about its neighbours and then notifies it, which is enough to fit new servers
# into the ring. A successor list lets the ring close over a crashed server, although only after a timeout. Because
# stabilization involves only neighbours, it can't merge two rings that have formed during a long network partition.

# %% [markdown] name="churn-reading" tags=["reading"]
# ### Reading
#
# - Stoica and others, "Chord: A Scalable Peer-to-peer Lookup Protocol for Internet Applications" (2003), §IV-E.
# - Rhea and others, "Handling Churn in a DHT" (2004), §4, which measures lookups when servers stay for only minutes.

# %% [markdown] name="mends-why" tags=["why"]
# <a id="never-recovers"></a>
# ## Chord as it was published
#
# The Chord paper claimed that the ring repairs itself, and ten years later it won a prize for its lasting influence. In
# 2012, Pamela Zave reported what she had found with a tool that checks all small cases: no published version of Chord
# was correct.
#
# In this part you will make the original rules fail with three servers and one crash, and then write the missing check.

# %% name="mends-setup"
from dslab import Lab, Prediction
from dslab.experiments.chord_mending import can_mend, crowd
from dslab.experiments.figures import figure_failures, figure_paths
from dslab.protocols import chord
from dslab.protocols.chord import joining_questions
from dslab.protocols.chord.failures import Ping

# %% [markdown] name="mends-predict-task" tags=["predict"]
# ### The rules of 2001
#
# The 2001 paper already included stabilization, but our servers in the previous part took three precautions that were
# missing from its rules:
#
# 1. They regularly check that their predecessor is still responding (R13).
# 2. They accept a new successor only after it has replied (R10).
# 3. They join the ring only once they have a whole list of successors (R7, R10).
#
# The servers below take none of these precautions.

# %% name="chord-never-mends-play" tags=["predict"] fold=true
case = chord.cases.GONE_BETWEEN
Lab(chord.cases.three(chord.variants.Chord2001), schedule=case.schedule, until=case.until, start=255,
    predict=Prediction(**joining_questions.DEAD_BETWEEN), title="The rules of 2001")

# %% [markdown] name="chord-never-mends-task" tags=["experiment"]
# ### Was it just bad luck?
#
# A single run can't show that a ring never recovers, so the next cell starts just after such a crash and searches for
# any way back to a correct ring. Timers may expire at any time, and messages may arrive in any order, twice, or not at
# all. The search takes about fifteen seconds.

# %% name="chord-never-mends" tags=["experiment"]
print("The rules of 2001:", can_mend(chord.variants.Chord2001))
print("With the three precautions:", can_mend(chord.Server, states=20_000))

# %% [markdown] name="mends-break-task" tags=["play"]
# Under the rules of 2001, no state that is reachable after this crash is a correct ring.
#
# ### Remove one precaution
#
# In the next run, n2 again joins between n1 and n3, but this time it is n3 that crashes. With all three precautions in
# place, n1 and n2 form a ring. The three classes below omit the first, second and third precaution, respectively. If a
# ring is still broken after six seconds, the lab reports that "The ring mends" is violated.
#
# 1. Set `rules` to `chord.variants.DeadPredecessor`, run the cell and press play.
# 2. Set `rules` to `chord.variants.AdoptsUnseen`, run the cell and press play.
# 3. Set `rules` to `chord.variants.JoinsWithOne`, run the cell and press play. With which of the three classes does the
#    ring stay broken?

# %% name="mends-break" tags=["play"] done=["violated('ring_mends') and n1.predecessor == 'n3'", "", "violated('ring_mends') and n1.predecessor != 'n3'"]
rules = chord.Server

case = chord.cases.LOSES_ITS_ONLY_ONE
Lab(chord.cases.three(rules), schedule=case.schedule, until=7_000, start=90, title="n3 crashes")

# %% [markdown] name="mends-break-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# It stays broken with the first and the third.
#
# When n3 crashes, n1's successor list becomes empty, so n1 can find a new successor only through its predecessor (R8).
# Without the first precaution, n1 keeps the crashed n3 as its predecessor, rejects n2, and so never gets a new
# successor.
#
# Without the third, n2 has only n3 in its list, and n1 has not heard of n2. After the crash, each of them is on its
# own.
#
# The second precaution is not needed in this run. Without it, a crashed server could replace a running one in a
# successor list.
#
# </details>

# %% [markdown] name="chord-thousand-task" tags=["experiment"]
# ### A thousand servers
#
# Does the repaired protocol work in a large ring? The next cell simulates every message among 1,000 servers, sixteen of
# which join, leave or crash while clients look up 100 keys. First, guess how many hops a lookup takes.

# %% name="chord-thousand" tags=["experiment"]
result = crowd(1_000, changes=16, lookups=100, seed=1)
print(f"{result.owners} of {result.lookups} lookups found the owner, with {result.hops:.1f} hops on average.")

# %% [markdown] name="chord-paths-task" tags=["experiment"]
# That is close to half of log₂ 1,000, or about 5. The next figure shows the hop count for rings of 8 to 8,192 servers.
# Each time the ring doubles in size, a lookup needs about half a hop more.

# %% name="chord-paths" tags=["experiment"] fold="Figure: The hops of a lookup"
figure_paths()

# %% [markdown] name="chord-failures-task" tags=["experiment"]
# In the final experiment, up to half of 1,000 servers crash at once, and the lookups start before anything has been
# repaired. Each server has a list of 20 successors. The lines show our results, and the markers show those of Chord's
# authors.

# %% name="chord-failures" tags=["experiment"] fold="Figure: Lookups after crashes"
figure_failures()

# %% [markdown] name="chord-failures-answer" tags=["experiment"]
# With half of the servers gone, a lookup needs only about one extra hop, but it also waits for six timeouts, one more
# than in the paper. How likely is it that a server has lost its entire list?
#
# <details><summary>Answer</summary>
#
# If the crashes are independent, each of the 20 successors is gone with probability one half. The probability that all
# of them are gone is 1 in 2²⁰, or about one in a million.
#
# </details>

# %% [markdown] name="find-the-missing-check-statement" tags=["exercise"]
# ### Exercise: write the missing check (15 minutes)
#
# Make a server forget a predecessor that has crashed but keep one that is running. This check was added in the 2003
# paper.
#
# - `check_predecessor` runs about twice a second. A running server always replies before the next call.
# - `self.send(name, Ping())` asks a server whether it is running. Its reply triggers `on_pong`, with its name in
#   `sender`.
# - `self.predecessor` is a name or `None`. It can change between two calls.
# - The `forget_predecessor` method sets it to `None`. Do this within three calls of the crash.
# - `self.doubted` is yours to use and is initially `None`.
#
# <details><summary>Hint</summary>
#
# A method can't wait for a reply. Remember which server you asked, and decide on the next call.
#
# </details>

# %% name="find-the-missing-check-exercise" tags=["exercise"] points=5 learned="A ring can repair itself only if its servers forget crashed neighbours."
class Checking(chord.checking.Unchecked):
    """A server that notices when its predecessor has crashed."""

    def check_predecessor(self):
        """Runs about twice a second."""
        ### BEGIN SOLUTION
        if self.doubted and self.doubted == self.predecessor:
            self.forget_predecessor()
        self.doubted = self.predecessor
        if self.doubted:
            self.send(self.doubted, Ping())
        ### END SOLUTION

    def on_pong(self, sender, m):
        """Runs when the server `sender` has replied."""
        ### BEGIN SOLUTION
        if self.doubted == sender:
            self.doubted = None
        ### END SOLUTION

# %% [markdown] name="find-the-missing-check-hints" tags=["hints"]
# 1. Draw three calls to `check_predecessor` on a timeline, and write down `self.doubted` after each call and each
#    reply. Do this for a running predecessor and for a crashed one. Then suppose a new predecessor replaces the crashed
#    one between two calls. Has the new one failed to answer anything?
# 2. Each call checks the outcome of the previous ping and then, if there is a predecessor, sends a new one. Forget the
#    predecessor only if the unanswered ping went to that same server. A reply clears the doubt only if it comes from
#    the server you are waiting for. Since a crashed server never replies, you can't detect a crash in `on_pong`.

# %% name="find-the-missing-check-mutant-does-not-wait" tags=["mutant"] property="has it had time to reply"
class Checking(chord.checking.Unchecked):
    def check_predecessor(self):
        self.doubted = self.predecessor
        if self.predecessor:
            self.send(self.predecessor, Ping())
        if self.doubted:
            self.forget_predecessor()

    def on_pong(self, sender, m):
        self.doubted = None

# %% name="find-the-missing-check-mutant-ignores-the-reply" tags=["mutant"] property="Where does your server take note"
class Checking(chord.checking.Unchecked):
    def check_predecessor(self):
        if self.doubted == self.predecessor:
            self.forget_predecessor()
        self.doubted = self.predecessor
        if self.predecessor:
            self.send(self.predecessor, Ping())

# %% name="find-the-missing-check-mutant-decides-on-a-reply" tags=["mutant"] property="A crashed server sends nothing"
class Checking(chord.checking.Unchecked):
    def check_predecessor(self):
        self.doubted = self.predecessor
        if self.predecessor:
            self.send(self.predecessor, Ping())

    def on_pong(self, sender, m):
        if sender is None:
            self.forget_predecessor()

# %% name="find-the-missing-check-mutant-trusts-an-old-reply" tags=["mutant"] property="trust an old reply"
class Checking(chord.checking.Unchecked):
    def check_predecessor(self):
        if self.predecessor and self.doubted == ["asked", self.predecessor]:
            self.forget_predecessor()
        if self.predecessor and self.doubted != ["replied", self.predecessor]:
            self.doubted = ["asked", self.predecessor]
            self.send(self.predecessor, Ping())

    def on_pong(self, sender, m):
        self.doubted = ["replied", sender]

# %% name="find-the-missing-check-mutant-blames-the-new-one" tags=["mutant"] property="Is that the server that n3 forgets"
class Checking(chord.checking.Unchecked):
    def check_predecessor(self):
        if self.doubted:
            self.forget_predecessor()
        self.doubted = self.predecessor
        if self.predecessor:
            self.send(self.predecessor, Ping())

    def on_pong(self, sender, m):
        self.doubted = None

# %% name="find-the-missing-check-mutant-asks-nobody" tags=["mutant"] property="always have a name"
class Checking(chord.checking.Unchecked):
    def check_predecessor(self):
        if self.doubted == self.predecessor:
            self.forget_predecessor()
        self.doubted = self.predecessor
        self.send(self.predecessor, Ping())

    def on_pong(self, sender, m):
        self.doubted = None

# %% name="find-the-missing-check-check" tags=["check"] points=4 title="Forgets only a predecessor that has crashed"
import dslab

dslab.judge_runs("find-the-missing-check", Checking, dslab.chord.checking, minutes=15)

# %% name="find-the-missing-check-hidden" tags=["hidden"] points=1 title="Does so in a larger ring with two crashes"
import dslab

dslab.judge_runs("find-the-missing-check", Checking, dslab.chord.checking, seeds=(6101, 6102), minutes=15)

# %% [markdown] name="chord-never-mends-explain" tags=["play"]
# ### Your ring recovers
#
# These servers take the other two precautions and run your check. As in the first lab, n2 joins and then crashes. Press
# play and watch n3 forget n2 and accept n1.

# %% name="chord-repairs-source" tags=["play"] done=["had('crash', 'n2') and n3.predecessor == 'n1'"] fold=true targets=["*Play*"]
Lab(chord.cases.three(Checking), schedule=chord.cases.GONE_BETWEEN.schedule, until=4_000, start=255, title="Your check")

# %% [markdown] name="mends-summary" tags=["reflect"]
# ### In short
#
# Under Chord's original rules of 2001, a single crash can break a ring of three servers forever. Servers must therefore
# check their predecessor, adopt a new successor only after it has replied, and join only with a whole successor list.
# With a long list, a server is unlikely to lose all its successors, even if half of the servers crash at random.

# %% [markdown] name="mends-reading" tags=["reading"]
# ### Reading
#
# - Zave, "Using Lightweight Modeling to Understand Chord" (2012).
# - Zave, "Reasoning about Identifier Spaces: How to Make Chord Correct" (2017), §3, which includes pictures of broken
#   rings.

# %% [markdown] name="kademlia-why" tags=["why"]
# <a id="kademlia"></a>
# ## Kademlia
#
# BitTorrent users find each other through a distributed hash table that runs on their own computers. Between 2011 and
# 2013, researchers in Helsinki [counted](http://cs.helsinki.fi/u/jakangas/MLDHT) 15 to 27 million of these computers a
# day.
#
# The table is based on Kademlia, a protocol from 2002. Kademlia has no ring to repair, and its servers learn about each
# other from the requests they receive. In this part you will implement its lookups.

# %% name="kademlia-setup"
from dslab import Lab, Prediction, show_source
from dslab.experiments.figures import figure_hops
from dslab.protocols import kademlia

# %% [markdown] name="kademlia-predict-task" tags=["predict"]
# ### Another kind of distance
#
# Write positions 6 and 3 in binary, and put a 1 wherever they differ:
#
#     6 = 0110
#     3 = 0011
#         0101 = 5
#
# This operation is the *exclusive or* (XOR), written `6 ^ 3` in Python. Kademlia uses the result as the distance
# between two positions, and stores each key on the servers nearest to it.

# %% name="kademlia-predict" tags=["predict"] fold=true
case = kademlia.cases.NEAREST
Lab(kademlia.cluster(6, bits=4, positions=(1, 4, 7, 10, 12, 15)), schedule=case.schedule, until=case.until, start=52,
    predict=Prediction(**kademlia.questions.NEAREST), title="Nearest to 8")

# %% [markdown] name="kademlia-explain" tags=["explain"]
# ### Which servers to remember
#
# The more leading bits two positions share, the closer they are. A server groups the other servers into lists, called
# *buckets*, by the number of leading bits they share with it. Here are the buckets of a server at 13, or 1101 in
# binary:
#
# | bucket | bits | positions |
# |---|---|---|
# | 0 | 0??? | 0 to 7 |
# | 1 | 10?? | 8 to 11 |
# | 2 | 111? | 14 and 15 |
# | 3 | 1100 | 12 |
#
# Each bucket holds at most k names, where k is a small number such as 20. As a result, a server knows its own
# neighbourhood well but knows only a few distant servers.
#
# Unlike Chord's clockwise distance, the XOR distance is the same in both directions, so when a server receives a
# request, the sender is also a useful entry for the server's own buckets. The following method runs whenever a message
# arrives from the server `name`:

# %% name="kademlia-explain-source" tags=["explain"]
show_source(kademlia.Server.seen)

# %% [markdown] name="kademlia-play-task" tags=["play"]
# If the bucket is full, the server pings the entry it has heard from least recently, and replaces it with the new name
# only if there is no reply. Why is it wise to prefer old entries?
#
# <details><summary>Answer</summary>
#
# In measurements of file-sharing networks, computers that had been online for a long time were the most likely to stay.
# In addition, an attacker can't push running servers out of a bucket by making up many new names.
#
# </details>
#
# ### Ask three at once
#
# To look up a key, a server queries the three nearest servers it knows of. Each replies with the nearest servers in its
# own buckets, which the lookup queries next. The lookup ends once the k nearest servers it has heard of have all
# replied.
#
# Below, k is 4, and n1 looks for the server nearest to 200. During the lookup, a table lists the nearest servers that
# n1 has heard of, along with their distances to the key.
#
# 1. Press play and watch the queries until c1 gets its reply.
# 2. Press *Start over*, click n16, and choose *Crash*. Does the lookup stop while it waits for n16?

# %% name="kademlia-play" tags=["play"] done=["answered('#200')", "did('crash', 'n16') then answered('#200' where result == 'n15')"] fold=true targets=["*Play*", "*Start over*; n16"]
lookup = [{"at": 50, "do": "request", "command": "#200", "to": "n1"}]
Lab(kademlia.cluster(16, bits=8), seed=3, schedule=lookup, until=800, start=45, title="Sixteen servers")

# %% [markdown] name="kademlia-break-task" tags=["play"]
# <details><summary>Answer</summary>
#
# No, n1 continues to query other servers. Only the result, n15, is delayed until n1 gives up on n16. A Chord lookup, by
# contrast, asks one server at a time, so it stalls at each crashed one.
#
# </details>
#
# ### Lose a key
#
# Here again are the six servers from the first lab: n1 to n6 are at 1, 4, 7, 10, 12 and 15. This time k is 2, so each
# key is stored on the two nearest servers. A client writes the key `map`, whose position is 9.
#
# Then two servers crash, and the client reads the key through n1. Change the two names in `crashes` so that the client
# gets `None`. Run the cell again and press play.

# %% name="kademlia-break" tags=["play"] done=["answered('map' where result == none)"] catalogue="S13"
crashes = ["n3", "n4"]

six = kademlia.cluster(6, bits=4, positions=(1, 4, 7, 10, 12, 15), k=2, latency=10)
lab = Lab(six, until=900, start=45, title="Two crashes")
lab.request("map=Oslo", to="n1", at=50)
for name in crashes:
    lab.crash(name, at=300)
lab.request("map", to="n1", at=350)
lab

# %% [markdown] name="kademlia-race-task" tags=["experiment"]
# <details><summary>Which two servers must crash?</summary>
#
# The replicas are on n4 and n5, because `9 ^ 10` is 3 and `9 ^ 12` is 5. Server n3 only appears to be close: `9 ^ 7`
# is 14.
#
# Crashing n5 and n6 also works. They are the only servers in n1's bucket 0, so its lookup never learns of n4. In a real
# network, k is larger, and servers periodically republish their keys to replace lost replicas.
#
# </details>
#
# ### How many hops?
#
# In a Chord ring of 16,384 servers, a lookup takes about 7 hops. The figure shows Kademlia with bucket sizes of 1, 8
# and 20. Guess the three hop counts before you look.

# %% name="kademlia-race" tags=["experiment"] fold="Figure: Hops in Kademlia"
figure_hops()

# %% [markdown] name="kademlia-race-answer" tags=["experiment"]
# With one name per bucket, Kademlia needs about as many hops as Chord. With 20, it needs fewer than three, because each
# server can choose the nearest of many names. The *Race* view, in the final lab's *Menu*, compares individual lookups.

# %% [markdown] name="nearest-nodes-statement" tags=["exercise"]
# ### Exercise: choose the servers to ask (10 minutes)
#
# Return a list of the positions that a lookup should query now, nearest first.
#
# - `key` is the position to look up.
# - `servers` is a dictionary that maps each known position to `"new"` (not asked yet), `"waiting"` (no reply yet),
#   `"answered"` or `"silent"` (given up on).
# - `k` is the number of servers to find.
#
# Of the k nearest servers that are not silent, query the new ones. Afterwards, at most three servers in the whole
# dictionary may be waiting.
#
# <details><summary>Hint</summary>
#
# Sort by distance and keep the first k. Only then pick out the new ones.
#
# </details>

# %% name="nearest-nodes-exercise" tags=["exercise"] points=5 learned="A lookup finds the nearest servers without asking all of them."
def nearest_to_ask(key, servers, k):
    """Returns the positions of the servers to ask now."""
    ### BEGIN SOLUTION
    candidates = [place for place, state in servers.items() if state != "silent"]
    candidates.sort(key=lambda place: place ^ key)
    free = 3 - sum(state == "waiting" for state in servers.values())
    return [place for place in candidates[:k] if servers[place] == "new"][:free]
    ### END SOLUTION

# %% [markdown] name="nearest-nodes-hints" tags=["hints"]
# 1. Suppose the key is 8 and `k` is 3. The server at 9 is silent, 10 has answered, 12 and 7 are new, and 0 is waiting.
#    Write each distance in binary, using exclusive or. Which three servers count as the nearest, and which of them
#    still need to be queried?
# 2. Leave out the silent servers before you take the k nearest, but keep those that are waiting or have answered. The
#    distance is the result of `^`, read as a number. Then work out how many more queries may be outstanding. Every
#    waiting server counts towards that limit, even one that is no longer among the k nearest.

# %% name="nearest-nodes-mutant-subtracts" tags=["mutant"] property="How far apart are they" catalogue="S13"
def nearest_to_ask(key, servers, k):
    alive = [p for p in servers if servers[p] != "silent"]
    near = sorted(alive, key=lambda p: abs(p - key))[:k]
    return [p for p in near if servers[p] == "new"][:3 - list(servers.values()).count("waiting")]

# %% name="nearest-nodes-mutant-counts-bits" tags=["mutant"] property="the smaller number"
def nearest_to_ask(key, servers, k):
    alive = [p for p in servers if servers[p] != "silent"]
    near = sorted(alive, key=lambda p: bin(p ^ key).count("1"))[:k]
    return [p for p in near if servers[p] == "new"][:3 - list(servers.values()).count("waiting")]

# %% name="nearest-nodes-mutant-always-three" tags=["mutant"] property="How many questions are open"
def nearest_to_ask(key, servers, k):
    alive = [p for p in servers if servers[p] != "silent"]
    near = sorted(alive, key=lambda p: p ^ key)[:k]
    return [p for p in near if servers[p] == "new"][:3]

# %% name="nearest-nodes-mutant-asks-everybody" tags=["mutant"] property="when will it end"
def nearest_to_ask(key, servers, k):
    alive = [p for p in servers if servers[p] == "new"]
    near = sorted(alive, key=lambda p: p ^ key)[:k]
    return [p for p in near if servers[p] == "new"][:3 - list(servers.values()).count("waiting")]

# %% name="nearest-nodes-mutant-counts-the-silent" tags=["mutant"] property="may have crashed"
def nearest_to_ask(key, servers, k):
    alive = list(servers)
    near = sorted(alive, key=lambda p: p ^ key)[:k]
    return [p for p in near if servers[p] == "new"][:3 - list(servers.values()).count("waiting")]

# %% name="nearest-nodes-check" tags=["check"] points=4 title="Asks the nearest new servers, three at a time"
import dslab

dslab.judge_generated("nearest-nodes", nearest_to_ask, dslab.kademlia.asking.SPECIFICATION,
                      first=dslab.kademlia.asking.SITUATIONS, minutes=10,
                      right="Your lookup asks the nearest servers, goes round silent ones, and stops in time.")

# %% name="nearest-nodes-hidden" tags=["hidden"] points=1 title="Does so in lookups that you have not seen"
import dslab

dslab.judge_generated("nearest-nodes", nearest_to_ask, dslab.kademlia.asking.SPECIFICATION, seed=71, minutes=10)

# %% [markdown] name="kademlia-own-task" tags=["play"]
# ### Your lookup
#
# These sixteen servers use your function, and n16 has crashed. Press play and watch your lookup for 200 find n15.

# %% name="kademlia-own" tags=["play"] done=["answered('#200' where result == 'n15')"] fold=true targets=["*Play*"]
lab = Lab(kademlia.asking.led_by(nearest_to_ask, 16, bits=8), seed=3, until=800, start=45, title="Your lookup")
lab.crash("n16", at=40)
lab.request("#200", to="n1", at=50)
lab

# %% [markdown] name="kademlia-summary" tags=["reflect"]
# ### In short
#
# Kademlia stores each key on the k servers that are nearest to it by XOR distance. Servers fill their buckets from the
# messages they receive, and prefer old entries because those are the most likely to stay. A lookup queries up to three
# servers at once, so it can continue while it waits for one that has crashed.

# %% [markdown] name="kademlia-reading" tags=["reading"]
# ### Reading
#
# - Maymounkov and Mazières, "Kademlia: A Peer-to-peer Information System Based on the XOR Metric" (2002), §2. The paper
#   numbers the buckets from the other end.
# - Wang and Kangasharju, "Measuring Large-Scale Distributed Systems: Case of BitTorrent Mainline DHT" (2013), §4.
