# %% [markdown] name="chord-title"
# # Chord and Kademlia
#
# In a very large distributed hash table, no server can know all the others. In this workshop you will find keys in such
# a table, and repair it while servers come and go. The first three parts are about Chord, and the last is about
# Kademlia. Their papers call a server a *node*, and so does some of our code.
#
# Work through [part 3.4](../03-storage.ipynb#placement), on consistent hashing, before you start.

# %% name="chord-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("chord-and-kademlia")

# %% [markdown] name="chord-why" tags=["why"]
# <a id="chord"></a><a id="A-few-steps-to-any-key"></a>
# ## Chord's lookup: a few steps to any key
#
# To find a word in a printed dictionary, you don't read every page. You make one large jump, and then smaller and
# smaller ones.
#
# Chord, published in 2001, finds keys in the same way. On a ring of a million servers, each server knows only about
# twenty others. Still, a search for a key asks only about ten servers on average. In this part you will write the
# function that chooses the next jump.

# %% name="chord-setup"
from dslab import Lab, Prediction, show_source
from dslab.protocols import chord
from dslab.protocols.chord import joining
from dslab.protocols.identifiers import between

# %% [markdown] name="chord-explain-fingers" tags=["explain"]
# ### The rule that you will write
#
# We use the ring of [part 3.4](../03-storage.ipynb#placement), with the positions 0 to 63. That part builds a finger
# table, and follows a lookup hop by hop. Its notes give Chord's rules the labels R1 to R13, which we use here too.
#
# A server that can't name the owner of a key names the last server that it knows before the key (R4). The lookup asks
# that server next, which counts as one hop (R5). Before you write R4, you will see what happens when a server's tables
# are wrong.

# %% [markdown] name="fingers-predict-task" tags=["predict"]
# ### Fingers that are out of date
#
# In the next lab, n2, n3 and n4 join the ring at 300 ms. The servers repair their successors in the background, but we
# have switched off the repair of fingers (R12). A finger of n7 still names n5 for positions that now belong to n4. Then
# a client asks n7 for the owner of one such position, 25.

# %% name="fingers-predict" tags=["predict"] fold=true
Lab(joining.with_old_fingers(), schedule=joining.three_join(lookup_at=5_900), until=6_200, start=5_890,
    predict=Prediction(**chord.questions.STALE_FINGERS), title="Old fingers")

# %% [markdown] name="fingers-break-task" tags=["play"]
# ### Get a wrong answer
#
# This is the same ring. Change `lookup_at` so that the lookup names the wrong owner, although n4 has already joined.

# %% name="fingers-break" tags=["play"] catalogue="S14"
lookup_at = 3_000  # ms; choose a time after 400

Lab(joining.with_old_fingers(), schedule=joining.three_join(lookup_at), until=lookup_at + 300, start=lookup_at - 10,
    tab="Lookup", title="A lookup after three joins")

# %% [markdown] name="fingers-break-answer" tags=["play"]
# <details><summary>When does it go wrong?</summary>
#
# Try 600. n1 has not heard of the new servers yet, so it names its old successor n5. Old fingers can only make a lookup
# longer, because a finger only chooses whom to ask next (R4). An old successor can make the answer wrong, because a
# server names its successor as the owner (R3). A client that misses its key after a join should try again later.
#
# </details>
#
# A server runs this method when a lookup reaches it. You will write the function that it calls near the end. You can
# ignore `avoid`, which lists servers that did not answer.

# %% name="chord-explain-lookup-source" tags=["explain"]
show_source(chord.Server.find_closer)

# %% [markdown] name="chord-closest-statement" tags=["exercise"]
# ### Exercise: choose the next hop (15 minutes)
#
# Return the name of the last server before the position `key`, going clockwise from `server`. Choose among its fingers
# and its successors. If none of them lies between `server` and the key, return the server's own name. A server exactly
# at `key` does not count as before it.
#
# - `server.id` is the server's name, and `server.position` is its position.
# - `server.fingers` is a list of pairs such as `[40, "n7"]`: a position and its owner. The owner's own position may be
#   further on: here n7 owns 40, but stands at 42.
# - `server.successors` lists the names of the next few servers.
# - `server.position_of(name)` returns the position of any server.
# - `between(x, low, high, server.bits)` says whether you pass `x` on the way clockwise from `low` to `high`. The two
#   ends don't count. For example, `between(2, 60, 5, server.bits)` is `True`.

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
# 1. Draw a ring with a server at 51 that knows servers at 56, 3 and 21. Walk clockwise from 51 to the key 7, and mark
#    the known servers that you pass. Which one do you pass last? Try the keys 3 and 54, too.
# 2. Go through the names from both lists, and remember the best so far, beginning with the server itself. A name is
#    better if its server lies between the best so far and the key. Use each server's own position, not the position
#    that a finger aims at. Leave the comparing to `between`, because `<` goes wrong where the ring passes 0.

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
             cases=[*dslab.chord.steps.OTHER_RINGS,
                    dslab.chord.steps.OTHER_RINGS[0]._replace(name="sixteen-again", schedule=(
                        dslab.chord.steps._lookups((47, "n4"), (5, "n11"), (63, "n16"), (22, "n13"))))], minutes=15)

# %% [markdown] name="fingers-own-task" tags=["play"]
# ### Your lookups
#
# These sixteen servers use your function. n1, at position 2, looks for the owner of 62. From successor to successor,
# that would take 14 hops. Press play, and count the hops of your lookup in the tab *Lookup*.

# %% name="fingers-own" tags=["play"] fold=true
lookup = [{"at": 60, "do": "request", "command": "#62", "to": "n1"}]
Lab(chord.steps.routing(closest_preceding_node, 16), schedule=lookup, until=400, start=58, tab="Lookup",
    title="Your lookups")

# %% [markdown] name="chord-reading" tags=["reading"]
# ### Reading
#
# - Stoica and others, "Chord: A Scalable Peer-to-peer Lookup Protocol for Internet Applications" (2003), §IV.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §6.2.3. It works through a ring with numbers.

# %% [markdown] name="churn-why" tags=["why"]
# <a id="join-leave-crash"></a><a id="Join,-leave,-crash"></a>
# ## Churn and stabilization: join, leave, crash
#
# In 2010, Skype's users found each other with the help of other users' computers. On 22 December, a bug crashed [a
# quarter or more](https://www.slashgear.com/skype-blames-windows-app-bug-for-supernode-outage-29121767/) of these
# helpers. The rest were overloaded and switched themselves off. Many people had no Skype for about a day.
#
# Skype did not use Chord, but every network of peers has to live with computers that come and go. This is called
# *churn*. In this part you will write the rules with which a Chord ring repairs itself.

# %% name="churn-setup"
from dslab import Lab, Prediction
from dslab.protocols import chord
from dslab.protocols.chord import joining, joining_questions
from dslab.protocols.identifiers import between

# %% [markdown] name="chord-stabilize-explain" tags=["explain"]
# ### How the ring hears of a new server
#
# A new server looks up its own position, and so finds its successor (R7). But no other server knows about the new one
# yet. To change this, every server repeats three steps, about twice a second:
#
# 1. The server asks its successor for that successor's predecessor and successors (R8, R9).
# 2. That predecessor may lie between the server and its successor. Then the server asks that predecessor the same
#    question. If an answer comes, its sender becomes the new successor (R10).
# 3. The server tells its successor: "I may be your predecessor." The successor agrees if it knows no nearer predecessor
#    (R11).
#
# These steps are called *stabilization*, and the message of step 3 is `Notify`. The ring below has the positions 0 to
# 63.

# %% name="churn-predict" tags=["predict"] fold=true
join = [{"at": 300, "do": "join", "node": "n6", "to": "n3"}]
Lab(chord.steps.stabilized(6, latency=10), schedule=join, until=1_500, start=290,
    predict=Prediction(**joining_questions.NEW_NEIGHBOUR), title="n6 joins")

# %% [markdown] name="chord-churn-task" tags=["play"]
# Play on until n5 has a new successor. It hears of n6 only when it next asks n2.
#
# ### When a successor crashes
#
# A server that knew only one successor could be lost when that one crashes. So each server keeps a *successor list*:
# its successor, followed by the first names of that server's list. If the successor stops answering, the next name
# takes its place (R8). Each server also pings its predecessor regularly, and forgets a predecessor that does not answer
# (R13).
#
# In the next ring, n2, n3 and n4 are not there yet. Click n2, n3 or n4, and choose *Join*. Then let another server
# *Leave*, and *Crash* a third. Which of these changes do the neighbours notice first?

# %% name="chord-churn-play" tags=["play"] fold=true
Lab(chord.steps.stabilized(8), seed=4, start=200, tab="Put and get", title="Coming and going")

# %% [markdown] name="churn-break-task" tags=["play"]
# <details><summary>Answer</summary>
#
# A server that leaves tells both neighbours at once. A new server tells only its successor, and its predecessor finds
# out later. After a crash, both neighbours first have to wait for a reply that never comes.
#
# </details>
#
# ### Make two rings
#
# Below, a network partition separates n1 and n2 from n4 and n5. It ends after `cut_for` ms, and no server crashes.
# Increase `cut_for` until the ring no longer recovers. The lab reports this after six seconds.

# %% name="churn-break" tags=["play"]
cut_for = 200  # ms

Lab(chord.steps.stabilized(5, absent=("n3",), clients=0), schedule=joining.cut_in_two(cut_for), until=7_000,
    start=290, title="A ring cut in two")

# %% [markdown] name="churn-break-answer" tags=["play"]
# <details><summary>What happens after a long network partition?</summary>
#
# Try 2,000. Each side decides that the other has crashed, and forms a ring of two. Stabilization asks only neighbours,
# so the two rings stay apart when the network works again. Chord has no rule that merges two rings.
#
# If a server loses its whole successor list, repair is no longer guaranteed. The ring may still recover, because a
# server with an empty list asks its predecessor instead (R8). You will see such a run in the next part.
#
# </details>

# %% [markdown] name="chord-stabilize-statement" tags=["exercise"]
# ### Exercise: repair the ring (25 minutes)
#
# Write the two methods that make the decisions of stabilization. The timers and the first question are already there.
#
# `reconcile` runs when the answer to step 1 or 2 arrives. Update the successor list, and do steps 2 and 3.
#
# - `successor` is the server that has answered. After step 1, it is the current successor. After step 2, it is the new
#   one.
# - `predecessor` is the name of that server's predecessor, or `None`.
# - `others` is that server's successor list.
#
# `notify` runs when the server `name` says that it may be the predecessor. Decide whether to store it in
# `self.predecessor`, which is a name or `None`.
#
# | you can use | what it does |
# |---|---|
# | `self.adopt_list(names)` | It stores the first few `names`, given in clockwise order, in `self.successors`. |
# | `self.precedes_successor(name)` | It says whether `name` lies between this server and its successor. |
# | `self.consider(name)` | It asks `name` the question of step 1. If an answer comes, `reconcile` runs again. |
# | `notify_successor()` | It sends `Notify` to the successor. |
# | `self.position`, `self.position_of(name)` | They give the position of this server and of any other. |
# | `between(x, low, high, self.bits)` | It says whether you pass `x` clockwise from `low` to `high`, ends excluded. |

# %% name="chord-stabilize-exercise" tags=["exercise"] points=8 learned="A ring can repair itself although no server sees all of it."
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
# 1. Draw servers at 10, 20 and 30, where 20 has just joined and notified 30, but 10 still takes 30 for its successor.
#    What does 30 answer when 10 asks for its predecessor, and whom should 10 ask next? What if that server has
#    crashed meanwhile? Which of 10 and 20 should 30 keep as its predecessor?
# 2. The server that has answered is running, so build your list from it and its own list. Its predecessor may have
#    crashed, so don't adopt that one yet: ask it, if it lies between you and your successor. Tell your successor
#    about yourself, even if nothing has changed or it names no predecessor. In `notify`, take the new name if you
#    have no predecessor, or if it lies between the old one and you.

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
# These servers run your class. n2, n3 and n4 join at the same moment, all between n1 and n5. Press play, and watch the
# new servers sort themselves into the ring, although no server sees all of it.

# %% name="churn-own" tags=["play"] fold=true
joins = [{"at": 300, "do": "join", "node": name, "to": "n6"} for name in ("n2", "n3", "n4")]
Lab(chord.steps.stabilizing(Mending, 8), schedule=joins, until=5_000, start=290, title="Your ring")

# %% [markdown] name="churn-reading" tags=["reading"]
# ### Reading
#
# - Stoica and others, "Chord: A Scalable Peer-to-peer Lookup Protocol for Internet Applications" (2003), §IV-E.
# - Rhea and others, "Handling Churn in a DHT" (2004), §4. It measures lookups when servers stay for only minutes.

# %% [markdown] name="mends-why" tags=["why"]
# <a id="never-recovers"></a>
# ## Chord as it was published
#
# The paper on Chord said that its ring repairs itself, and ten years later it won a prize for its lasting influence. In
# 2012, Pamela Zave published what she had found with a tool that tries all small cases. No published version of Chord
# was correct.
#
# In this part you will break the original rules with three servers and one crash, and write the missing check.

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
# The paper of 2001 already had stabilization. But our servers in the last part took three precautions that its rules
# did not have:
#
# 1. They check regularly that their predecessor still answers (R13).
# 2. They accept a new successor only after it has answered (R10).
# 3. They join the ring only when they have a whole list of successors (R7, R10).
#
# The servers below take none of them.

# %% name="chord-never-mends-play" tags=["predict"] fold=true
case = chord.cases.GONE_BETWEEN
Lab(chord.cases.three(chord.variants.Chord2001), schedule=case.schedule, until=case.until, start=255,
    predict=Prediction(**joining_questions.DEAD_BETWEEN), title="The rules of 2001")

# %% [markdown] name="chord-never-mends-task" tags=["experiment"]
# ### Was it only bad luck?
#
# One run can't show that a ring never recovers. So the next cell starts after such a crash, and searches for any way
# back to a correct ring. Timers may run out at any time, and messages may arrive in any order, twice, or never. The
# search takes about a quarter of a minute.

# %% name="chord-never-mends" tags=["experiment"]
print("The rules of 2001:", can_mend(chord.variants.Chord2001))
print("With the three precautions:", can_mend(chord.Server, states=20_000))

# %% [markdown] name="mends-break-task" tags=["play"]
# With the rules of 2001, no state that can be reached after this crash is a correct ring.
#
# ### Take one precaution away
#
# In the next run, n2 joins between n1 and n3 again, but this time n3 crashes. With all three precautions, n1 and n2
# form a ring. Each of these classes lacks one precaution:
#
# 1. `chord.variants.DeadPredecessor`
# 2. `chord.variants.AdoptsUnseen`
# 3. `chord.variants.JoinsWithOne`
#
# Set `rules` to each of the three classes in turn. With which ones does the ring stay broken? Play each run to its end,
# and look at "The ring mends" under *Properties* in the *Menu*.

# %% name="mends-break" tags=["play"]
rules = chord.Server

case = chord.cases.LOSES_ITS_ONLY_ONE
Lab(chord.cases.three(rules), schedule=case.schedule, until=7_000, start=90, title="n3 crashes")

# %% [markdown] name="mends-break-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# It stays broken with the first and the third.
#
# The crash of n3 empties n1's successor list, so n1 can find a new successor only through its predecessor (R8). Without
# the first precaution, n1 keeps the crashed n3 as its predecessor and refuses n2. So n1 never gets a new successor.
#
# Without the third, n2 has only n3 in its list, and n1 has not heard of n2. After the crash, each of them is alone.
#
# The second precaution is not needed in this run. Without it, a crashed server could replace a running one in a
# successor list.
#
# </details>

# %% [markdown] name="chord-thousand-task" tags=["experiment"]
# ### A thousand servers
#
# Does the repaired protocol work in a large ring? The next cell simulates every message of 1,000 servers. Sixteen of
# them join, leave or crash, while clients look up 100 keys. Guess first how many hops a lookup takes.

# %% name="chord-thousand" tags=["experiment"]
result = crowd(1_000, changes=16, lookups=100, seed=1)
print(f"{result.owners} of {result.lookups} lookups found the owner, with {result.hops:.1f} hops on average.")

# %% [markdown] name="chord-paths-task" tags=["experiment"]
# That is close to half of log₂ 1,000, which is 5. The next figure shows the hops in rings of 8 to 8,192 servers. Each
# time the ring doubles, a lookup needs about half a hop more.

# %% name="chord-paths" tags=["experiment"] fold="Figure: The hops of a lookup"
figure_paths()

# %% [markdown] name="chord-failures-task" tags=["experiment"]
# In the last experiment, up to half of 1,000 servers crash at once, and the lookups start before anything is repaired.
# Each server has a list of 20 successors. The lines are our results, and the markers are those of Chord's authors.

# %% name="chord-failures" tags=["experiment"] fold="Figure: Lookups after crashes"
figure_failures()

# %% [markdown] name="chord-failures-answer" tags=["experiment"]
# With half of the servers gone, a lookup needs only about one more hop. But it also waits for six timeouts, one more
# than in the paper. How likely is it that a server has lost its whole list?
#
# <details><summary>Answer</summary>
#
# If the crashes are independent, each of the 20 successors is gone with a chance of one half. All of them are gone with
# a chance of 1 in 2²⁰, which is about one in a million.
#
# </details>

# %% [markdown] name="find-the-missing-check-statement" tags=["exercise"]
# ### Exercise: write the missing check (15 minutes)
#
# Make a server forget a predecessor that has crashed, and keep one that is running. The paper of 2003 added this check.
#
# - `check_predecessor` runs about twice a second. A running server always replies before the next call.
# - `self.send(name, Ping())` asks a server whether it is running. Its reply calls `on_pong`, with its name in `sender`.
# - `self.predecessor` is a name or `None`. It can change between two calls.
# - The method `forget_predecessor` sets it to `None`. Do this within three calls after the crash.
# - `self.doubted` is yours to use, and is `None` at first.
#
# <details><summary>Hint</summary>
#
# A method can't wait for a reply. Remember which server you have asked, and decide in the next call.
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
# 1. Draw three calls of `check_predecessor` on a timeline, and write down `self.doubted` after each call and each
#    reply. Do this for a running predecessor and for a crashed one. Then let a new predecessor replace the crashed
#    one between two calls. Has the new one failed to answer anything?
# 2. Each call judges the previous question, and then asks a new one if there is a predecessor. Forget the predecessor
#    only if the unanswered question went to this very server. A reply ends the doubt only if it comes from the server
#    that you are waiting for. A crashed server never replies, so `on_pong` can't be where you notice a crash.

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
# These servers take the other two precautions and run your check. As in the first lab, n2 joins and crashes. Press
# play, and watch n3 forget n2 and accept n1.

# %% name="chord-repairs-source" tags=["play"] fold=true
Lab(chord.cases.three(Checking), schedule=chord.cases.GONE_BETWEEN.schedule, until=4_000, start=255, title="Your check")

# %% [markdown] name="mends-reading" tags=["reading"]
# ### Reading
#
# - Zave, "Using Lightweight Modeling to Understand Chord" (2012).
# - Zave, "Reasoning about Identifier Spaces: How to Make Chord Correct" (2017), §3. It has pictures of broken rings.

# %% [markdown] name="kademlia-why" tags=["why"]
# <a id="kademlia"></a>
# ## Kademlia
#
# BitTorrent's users find each other through a distributed hash table that runs on their own computers. Between 2011 and
# 2013, researchers in Helsinki [counted](http://cs.helsinki.fi/u/jakangas/MLDHT) 15 to 27 million of these computers a
# day.
#
# This table is based on Kademlia, a protocol from 2002. It has no ring that must be repaired, and its servers learn
# about each other from the requests that they get. In this part you will program its lookups.

# %% name="kademlia-setup"
from dslab import Lab, Prediction, show_source
from dslab.experiments.figures import figure_hops
from dslab.protocols import kademlia

# %% [markdown] name="kademlia-predict-task" tags=["predict"]
# ### Another kind of distance
#
# Write the positions 6 and 3 in binary, and put a 1 wherever they differ:
#
#     6 = 0110
#     3 = 0011
#         0101 = 5
#
# This operation is the *exclusive or* (XOR), which Python writes as `6 ^ 3`. Kademlia uses the result as the distance
# between two positions. A key is stored on the servers that are nearest to it.

# %% name="kademlia-predict" tags=["predict"] fold=true
case = kademlia.cases.NEAREST
Lab(kademlia.cluster(6, bits=4, positions=(1, 4, 7, 10, 12, 15)), schedule=case.schedule, until=case.until, start=52,
    predict=Prediction(**kademlia.questions.NEAREST), title="Nearest to 8")

# %% [markdown] name="kademlia-explain" tags=["explain"]
# ### Whom a server remembers
#
# The more bits two positions share from the left, the nearer they are. A server sorts the others into lists by the
# number of these shared bits. The lists are called *buckets*. These are the buckets of a server at 13, which is 1101:
#
# | bucket | bits | positions |
# |---|---|---|
# | 0 | 0??? | 0 to 7 |
# | 1 | 10?? | 8 to 11 |
# | 2 | 111? | 14 and 15 |
# | 3 | 1100 | 12 |
#
# Each bucket holds at most k names, where k is a small number such as 20. So a server knows its neighbourhood well, and
# only a few servers that are far away.
#
# Unlike the clockwise distance in Chord, XOR is the same in both directions. So when a server gets a request, the
# sender is also a useful entry for its own buckets. This method runs whenever a message arrives from the server `name`:

# %% name="kademlia-explain-source" tags=["explain"]
show_source(kademlia.Server.seen)

# %% [markdown] name="kademlia-play-task" tags=["play"]
# If the bucket is full, the server pings the entry that it has not heard from for the longest time. The new name
# replaces that entry only if no reply comes. Why is it wise to prefer old entries?
#
# <details><summary>Answer</summary>
#
# In measurements of file sharing, computers that had been online for long were the most likely to stay. And an attacker
# can't push the running servers out of a bucket by inventing many new names.
#
# </details>
#
# ### Ask three at once
#
# To look up a key, a server asks the three nearest servers that it knows. Each of the three replies with the nearest
# servers in its own buckets, and the lookup asks those servers next. The lookup ends when the k nearest servers that it
# has heard of have all answered.
#
# Below, k is 4, and n1 looks for the server nearest to 200. Press play and watch the questions. Then press
# *Start over*, click n16, and choose *Crash*. Does the lookup stop while it waits for n16?

# %% name="kademlia-play" tags=["play"] fold=true
lookup = [{"at": 50, "do": "request", "command": "#200", "to": "n1"}]
Lab(kademlia.cluster(16, bits=8), seed=3, schedule=lookup, until=800, start=45, title="Sixteen servers")

# %% [markdown] name="kademlia-break-task" tags=["play"]
# <details><summary>Answer</summary>
#
# No, n1 goes on asking other servers. Only the result, n15, has to wait until n1 gives up on n16. A Chord lookup asks
# one server at a time, so it stands still at each crashed one.
#
# </details>
#
# ### Lose a key
#
# Here are the six servers from the first lab again: n1 to n6 are at 1, 4, 7, 10, 12 and 15. Now k is 2, so each key is
# stored on the two nearest servers. A client writes the key `map`, which has the position 9.
#
# Then two servers crash, and the client reads the key through n1. Change which two crash, so that the client gets
# `None`.

# %% name="kademlia-break" tags=["play"] catalogue="S13"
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
# The replicas are on n4 and n5, because `9 ^ 10` is 3 and `9 ^ 12` is 5. The server n3 only seems to be near: `9 ^ 7`
# is 14.
#
# Crashing n5 and n6 also works. They are the only servers in bucket 0 of n1, so its lookup never hears of n4. In a real
# network, k is larger, and servers regularly store their keys again to replace lost replicas.
#
# </details>
#
# ### How many hops?
#
# In a Chord ring of 16,384 servers, a lookup takes about 7 hops. The figure shows Kademlia with buckets of 1, 8 and 20
# names. Guess the three numbers before you look.

# %% name="kademlia-race" tags=["experiment"] fold="Figure: Hops in Kademlia"
figure_hops()

# %% [markdown] name="kademlia-race-answer" tags=["experiment"]
# With one name in a bucket, Kademlia needs about as many hops as Chord. With 20, it needs fewer than three, because
# each server can choose the nearest of many names. The view *Race*, in the final lab's *Menu*, compares single lookups.

# %% [markdown] name="nearest-nodes-statement" tags=["exercise"]
# ### Exercise: choose the servers to ask (10 minutes)
#
# Return the list of the positions that a lookup should ask now, nearest first.
#
# - `key` is the position to look for.
# - `servers` is a dictionary from each known position to `"new"` (not asked yet),
#   `"waiting"` (no reply yet), `"answered"` or `"silent"` (given up).
# - `k` is the number of servers to find.
#
# Among the k nearest servers that are not silent, ask the new ones. Afterwards, at most three servers in the whole
# dictionary may be waiting.
#
# <details><summary>Hint</summary>
#
# Sort by distance and keep k. Only then pick the new ones.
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
# 1. Let the key be 8 and `k` be 3. The server at 9 is silent, 10 has answered, 12 and 7 are new, and 0 is waiting.
#    Write each distance in binary, using exclusive or. Which three servers count as the nearest, and which of them
#    still need a question?
# 2. Leave out the silent servers before you take the k nearest, but keep those that are waiting or have answered. The
#    distance is the result of `^`, read as a number. Then work out how many more questions may be open. Every waiting
#    server counts for that, even one that is no longer among the k nearest.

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

dslab.judge_calls("nearest-nodes", nearest_to_ask, dslab.kademlia.asking.SITUATIONS, minutes=10,
                  right="Your lookup asks the nearest servers, goes round silent ones, and stops in time.")

# %% name="nearest-nodes-hidden" tags=["hidden"] points=1 title="Does so in lookups that you have not seen"
import dslab

dslab.judge_calls("nearest-nodes", nearest_to_ask, [
    ("A lookup of 200 begins.",
     (200, {17: "answered", 199: "new", 130: "new", 224: "new", 208: "new"}, 4),
     [199, 208, 224]),
    ("Two servers are silent, and one question is open.",
     (37, {36: "silent", 33: "new", 38: "silent", 45: "answered", 53: "new", 5: "new", 100: "waiting"}, 3),
     [33, 53]),
    ("k is 5, and two questions are open.",
     (127, {128: "waiting", 3: "answered", 64: "new", 111: "new", 120: "answered", 250: "waiting"}, 5),
     [111]),
    ("The three nearest running servers have answered.",
     (90, {91: "silent", 88: "answered", 80: "answered", 74: "answered", 96: "new", 10: "new"}, 3),
     []),
    ("The lookup has heard of fewer than k servers.",
     (0, {40: "answered", 16: "new", 15: "new", 0: "silent"}, 4),
     [15, 16]),
], minutes=10)

# %% [markdown] name="kademlia-own-task" tags=["play"]
# ### Your lookup
#
# These sixteen servers use your function, and n16 has crashed. Press play, and watch your lookup of 200 find n15.

# %% name="kademlia-own" tags=["play"] fold=true
lab = Lab(kademlia.asking.led_by(nearest_to_ask, 16, bits=8), seed=3, until=800, start=45, title="Your lookup")
lab.crash("n16", at=40)
lab.request("#200", to="n1", at=50)
lab

# %% [markdown] name="kademlia-reading" tags=["reading"]
# ### Reading
#
# - Maymounkov and Mazières, "Kademlia: A Peer-to-peer Information System Based on the XOR Metric" (2002), §2. The paper
#   numbers the buckets from the other end.
# - Wang and Kangasharju, "Measuring Large-Scale Distributed Systems: Case of BitTorrent Mainline DHT" (2013), §4.
