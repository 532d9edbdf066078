# %% [markdown] name="rings-title"
# # Replicas and shares on a ring
#
# Consistent hashing gives every key an owner, but a real store needs two more things: replicas that don't fail
# together, and servers that are about equally full. In this workshop you will add both.
#
# Work through [part 3.4](../03-storage.ipynb#placement) before you start. That part explains the ring, so this workshop
# goes straight to the two problems.

# %% name="rings-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("rings")

# %% [markdown] name="rack-why" tags=["why"]
# <a id="one-rack"></a><a id="Three-replicas-in-one-rack"></a>
# ## Failure domains: three replicas in one rack
#
# You keep your thesis on your laptop and copy it to a USB stick every evening. You carry both in your bag, and one day
# you leave the bag on the bus. The copy has not helped you at all.
#
# Servers are mounted in cabinets called racks, where they often share a power supply and a network switch. In this part
# you will place a key's replicas so that a single failure can't take them all out.

# %% name="rack-setup"
from dslab import Lab, Prediction
from dslab.protocols import consistent_hashing
from dslab.protocols.consistent_hashing import placement_steps, placement_steps_cases, rack_questions


def owner(points, position):
    """Returns the server that owns a position, as in part 3.4."""
    return consistent_hashing.placement.owner([list(point) for point in points], position)

# %% [markdown] name="ring-copies-play-task" tags=["predict"]
# ### The next three servers
#
# If a key is stored only on its owner, a single crash loses it. To get three replicas, you can walk clockwise from the
# key until you have found three distinct servers. Our ring has positions 0 to 255.
#
# Below, a client writes the value `a` to the key at position 5. The next servers are n1, n2 and n3. The rack holding n1
# and n2 then loses power, and the client reads the key. Answer the question, then watch the run.

# %% name="ring-copies-play" tags=["predict"] fold=true
case = placement_steps_cases.NEIGHBOURS
Lab(placement_steps.by_point(6), schedule=case.schedule, until=case.until, start=5, hide_properties=True,
    predict=Prediction(**rack_questions.ONE_RACK), title="Three replicas, two racks")

# %% [markdown] name="rack-break-task" tags=["play"]
# A single failure took out two of the three replicas. Three replicas rarely fail together if their failures are
# independent, but those of n1 and n2 were not, because the two servers share a power supply.
#
# A group of servers that can fail together is called a *failure domain*. It may be one computer, a rack or a whole data
# centre. The rule for placing replicas is the same for all of them.
#
# For the rest of this part, we use the smallest kind. A *host* is one computer, which may run several servers, for
# example as virtual machines. When a host fails, all its servers stop.
#
# ### Lose a key
#
# This ring has five servers on the hosts a, b and c, and it stores each key on the first two servers clockwise from the
# key. Its points are as follows:
#
# | position | 20 | 60 | 95 | 130 | 160 | 200 | 240 |
# |---|---|---|---|---|---|---|---|
# | server | n1 | n2 | n3 | n1 | n4 | n5 | n2 |
# | host | a | b | a | a | c | c | b |
#
# A client writes a key, host a fails, and the client reads the key. In the code, `#40` means the key at position 40.
# Change `position` so that the read gets no reply and the client has to retry. Run the cell again and press play.

# %% name="rack-break" tags=["play"] done=["had('crash', 'n3') then sent('ClientRequest', 'c1', 'n5')"] catalogue="S15"
position = 40

power_cut = [
    {"at": 10, "do": "request", "command": f"#{position}=tea", "to": "n4"},
    {"at": 100, "do": "crash", "node": "n1"},
    {"at": 100, "do": "crash", "node": "n3"},
    {"at": 120, "do": "request", "command": f"#{position}", "to": "n4"},
]
Lab(placement_steps.by_point(5), schedule=power_cut, until=600, hide_properties=True, title="Host a fails")

# %% [markdown] name="rack-break-answer" tags=["play"]
# <details><summary>Which keys are out of reach?</summary>
#
# All keys from 61 to 95. Their replicas are on n3 and n1, both of which belong to host a. The ring knows only about
# positions, so two servers on the same host can be neighbours.
#
# </details>

# %% [markdown] name="ring-copies-statement" tags=["exercise"]
# ### Exercise: one replica per host (15 minutes)
#
# Return a list of the servers that should store a key.
#
# - `points` is a sorted list of pairs such as `(20, "n1")`. A server may have several points.
# - `hosts` is a dictionary that maps each server to its host, such as `{"n1": "a", "n2": "b"}`.
# - `position` is the key's position, from 0 to 255. A point at exactly this position counts as the first one.
# - `copies` is the desired number of replicas.
#
# The owner comes first in your list, followed by the other servers in clockwise order. Skip a server if its host
# already holds a replica. If there are fewer hosts than `copies`, return one server from each host.
#
# For example, in the table above, two replicas of the key at 80 go to `["n3", "n4"]`.

# %% name="ring-copies-exercise" tags=["exercise"] points=6 learned="Replicas protect a key only if they don't fail together."
def holders(points, hosts, position, copies):
    """Returns the servers that store the key at this position."""
    ### BEGIN SOLUTION
    turned = sorted(points, key=lambda point: (point[0] < position, point))
    chosen = {}
    for _, node in turned:
        chosen.setdefault(hosts[node], node)
    return list(chosen.values())[:copies]
    ### END SOLUTION

# %% [markdown] name="ring-copies-hints" tags=["hints"]
# 1. Draw four points whose servers are on hosts a, b, a and c, and put a key just before the last point. Walk clockwise
#    on paper and choose three servers. Then do the same starting from the first point. When do you stop if you are
#    asked for five replicas?
# 2. Arrange the points in the order in which the key encounters them, wrapping around from the end of the list to the
#    start. Go through them exactly once, so that the walk terminates even if there are too few hosts. Keep track of all
#    the hosts that hold a replica, not just the last one. Stop early once you have enough servers.

# %% name="ring-copies-mutant-next-points" tags=["mutant"] property="Replicas are on different hosts" catalogue="S15"
def holders(points, hosts, position, copies):
    later = [node for point, node in points if point >= position]
    return (later + [node for _, node in points])[:copies]

# %% name="ring-copies-mutant-next-nodes" tags=["mutant"] property="Replicas are on different hosts" catalogue="S15"
def holders(points, hosts, position, copies):
    later = [node for point, node in points if point >= position] + [node for _, node in points]
    return list(dict.fromkeys(later))[:copies]

# %% name="ring-copies-mutant-unlike-the-last" tags=["mutant"] property="Replicas are on different hosts" catalogue="S15"
def holders(points, hosts, position, copies):
    found = []
    for _, node in [one for one in points if one[0] >= position] + points:
        if not found or hosts[found[-1]] != hosts[node]:
            found.append(node)
    return found[:copies]

# %% name="ring-copies-mutant-stops-at-the-end" tags=["mutant"] property="There are enough replicas" catalogue="S13"
def holders(points, hosts, position, copies):
    found = {}
    for point, node in points:
        if point >= position:
            found.setdefault(hosts[node], node)
    return list(found.values())[:copies]

# %% name="ring-copies-mutant-fixed-hosts" tags=["mutant"] property="Replicas are the next ones" catalogue="S15"
def holders(points, hosts, position, copies):
    found = {}
    for _, node in points:
        found.setdefault(hosts[node], node)
    return [found[host] for host in sorted(found)][:copies]

# %% name="ring-copies-mutant-drops-a-copy" tags=["mutant"] property="There are enough replicas" catalogue="S15"
def holders(points, hosts, position, copies):
    later = [node for point, node in points if point >= position] + [node for _, node in points]
    nearest = list(dict.fromkeys(later))[:copies]
    return list({hosts[node]: node for node in reversed(nearest)}.values())[::-1]

# %% name="ring-copies-mutant-always-three" tags=["mutant"] property="There are enough replicas" catalogue="S15"
def holders(points, hosts, position, copies):
    found = {}
    for _, node in [one for one in points if one[0] >= position] + points:
        found.setdefault(hosts[node], node)
    return list(found.values())[:3]

# %% name="ring-copies-mutant-walks-for-ever" tags=["mutant"] property="look for a loop that never ends" catalogue="S15"
def holders(points, hosts, position, copies):
    found, walk = {}, [one for one in points if one[0] >= position] + points
    while len(found) < copies:
        for _, node in walk:
            if len(found) < copies:
                found.setdefault(hosts[node], node)
    return list(found.values())

# %% name="ring-copies-mutant-one-point-short" tags=["mutant"] property="There are enough replicas" catalogue="S13"
def holders(points, hosts, position, copies):
    start = next((i for i, one in enumerate(points) if one[0] >= position), 0)
    found = {}
    for _, node in points[start:] + points[:max(start - 1, 0)]:
        found.setdefault(hosts[node], node)
    return list(found.values())[:copies]

# %% name="ring-copies-check" tags=["check"] points=4 title="Puts the replicas on the next servers with different hosts"
import dslab

dslab.verify("ring-copies", holders, dslab.consistent_hashing.placement_steps.copying,
             like=dslab.consistent_hashing.placement_steps.copied,
             cases=dslab.consistent_hashing.placement_steps_cases.COPY, minutes=15)

# %% name="ring-copies-hidden" tags=["hidden"] points=2 title="Does so on rings that you have not seen"
import dslab

dslab.verify("ring-copies", holders, dslab.consistent_hashing.placement_steps.copying,
             like=dslab.consistent_hashing.placement_steps.copied,
             cases=dslab.consistent_hashing.placement_steps_cases.OTHER_COPIES, minutes=15)

# %% [markdown] name="rack-own-task" tags=["play"]
# ### The same failure on your ring
#
# These five servers use your function. The client writes the key at position 80, and host a fails again. Press play.
# Which server still has the key?

# %% name="rack-own" tags=["play"] done=["answered('#80')"] fold=true targets=["*Play*"]
lab = Lab(placement_steps.copying(holders, 5), until=600, title="Your ring")
lab.request("#80=tea", to="n5", at=10)
lab.crash("n1", at=100)
lab.crash("n3", at=100)
lab.request("#80", to="n5", at=120)
lab

# %% [markdown] name="rack-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# n4 has it, because your function skipped n1. Every key now survives the failure of any single host. A power cut or a
# fire could still take out all the hosts, so large stores apply the same rule to racks and to data centres.
#
# </details>

# %% [markdown] name="rack-summary" tags=["reflect"]
# ### In short
#
# Replicas protect a key only if they don't fail together. A ring knows only about positions, so neighbouring servers
# may share a host or a rack. A store should therefore put each of a key's replicas in a different failure domain.

# %% [markdown] name="rack-reading" tags=["reading"]
# ### Reading
#
# - DeCandia and others, "Dynamo: Amazon's Highly Available Key-value Store" (2007), §4.2 and §4.3. Dynamo also skips
#   points when choosing the servers for a key.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §6.2.

# %% [markdown] name="shares-why" tags=["why"]
# <a id="fair-shares"></a><a id="Fair-shares"></a>
# ## Virtual nodes and bounded loads: fair shares
#
# Eight friends share a round cake. With their eyes closed, they each make one cut outwards from the centre and take the
# piece to its left. Would you expect eight equal pieces?
#
# Servers divide up a ring in the same way, because hashing places them at random positions. A store is in trouble as
# soon as its fullest server runs out of space. In this part you will keep each server's share small.

# %% name="shares-setup"
from dslab import Lab, Prediction
from dslab.experiments.figures import figure_virtual_nodes
from dslab.experiments.placement import bounded_loads, moved  # noqa: F401  (for cells of your own)
from dslab.protocols import consistent_hashing, hash_table

# %% [markdown] name="placement-table-task" tags=["play"]
# ### Equal shares that are hard to change
#
# A hash table within a single server spreads its keys evenly across short lists called buckets. A key's bucket is its
# hash modulo the number of buckets. However, this rule comes at a cost when the table grows.
#
# Our table holds eight keys in four buckets, and inserting one more doubles the number of buckets. Press *Request* and
# then *Send* to insert `a=1`. How many of the eight keys move to a different bucket?

# %% name="placement-table" tags=["play"] done=["reached('table_has_grown')"] fold=true targets=["*Request*; *Send*"]
eight_keys = [{"at": 20 * i, "do": "request", "command": f"k{i}={i}"} for i in range(1, 9)]
Lab(hash_table.cluster(), schedule=eight_keys, until=600, start=250, tab="Buckets", request="a=1", title="A hash table")

# %% [markdown] name="shares-moved-task" tags=["experiment"]
# <details><summary>Answer</summary>
#
# Five of them do. On average, half of the keys move when a table doubles in size.
#
# </details>
#
# When keys move between servers, each one has to cross the network. That is why
# [part 3.4](../03-storage.ipynb#placement) gave up these even shares in favour of a ring.

# %% [markdown] name="shares-predict-task" tags=["predict"]
# ### One point per server
#
# How uneven are the shares on a ring? Below, eight servers have one point each. Clients write 120 keys, and each key
# gets two replicas. Answer the question, then watch the ring fill up.

# %% name="placement-predict-one-point" tags=["predict"] fold=true
case = consistent_hashing.cases.CROWDED
one_point = consistent_hashing.cases.stage(8, server=consistent_hashing.variants.OnePoint, clients=4)
Lab(one_point, schedule=case.schedule, until=case.until, start=90,
    predict=Prediction(**consistent_hashing.questions.CROWDED), title="One point for each server")

# %% [markdown] name="shares-break-task" tags=["play"]
# ### Many small pieces
#
# Virtual nodes give each server many points, so that its large and small pieces of the ring roughly even out.
#
# The next lab opens after the same 120 keys have been written. Its "Loads are even" property is violated if a server
# holds more than 1.7 times the average. With 16 points per server, the fullest one has 42 replicas, and the property
# holds. Run the cell with half as many `points` each time, until a red banner appears.

# %% name="shares-break" tags=["play"] done=["violated('loads_are_even')"] catalogue="S12"
points = 16  # for each server

case = consistent_hashing.cases.CROWDED
Lab(consistent_hashing.cases.stage(8, each=points, clients=4), schedule=case.schedule, until=case.until, start=4_700,
    title="Many points for each server")

# %% [markdown] name="placement-virtual-task" tags=["experiment"]
# <details><summary>When does it break?</summary>
#
# It breaks at 4 points, where the fullest server holds 56 replicas. At 2 points the figure rises to 67, which is even
# more than with one point. More points make equal shares more likely, but any particular ring can still be unlucky.
#
# </details>
#
# ### How many points are enough?
#
# The next figure shows a million keys spread across 10,000 servers. One server in a hundred lies above the upper line
# (the 99th percentile), and one in a hundred lies below the lower line. The markers show what the authors of the Chord
# system measured in 2001.

# %% name="placement-virtual" tags=["experiment"] fold="Figure: Points and keys"
figure_virtual_nodes()

# %% [markdown] name="placement-experiment-task" tags=["experiment"]
# With one point, the upper line is more than four times the average, whereas with 20 points it is less than twice the
# average.
#
# <details><summary>Why not give each server a million points?</summary>
#
# In our store, every program that looks up a key needs the table of all points. Each additional point enlarges this
# table but improves the shares less and less.
#
# </details>
#
# ### A limit for each server
#
# You can also set a limit for every server. If a key's owner is full, the key moves clockwise to the next server that
# has room. This is called consistent hashing with *bounded loads*. A lower limit makes the shares fairer, but a reader
# has to ask more servers before it finds its key.
#
# Here you will limit the number of keys that a server stores. The [balancing](balancing.ipynb#one-popular-video)
# workshop applies the same rule to requests and lets you try different limits.

# %% [markdown] name="fair-shares-statement" tags=["exercise"]
# ### Exercise: keep every server within the limit (10 minutes)
#
# Return a list of the servers that store the keys, one per key, in the same order as `positions`.
#
# - `points` is a sorted list of (position, server) pairs such as `(40, "n1")`. A server may have several points.
# - `positions` lists the keys' positions in order of arrival.
# - `limit` is the maximum number of keys that one server may store. There is always enough room for all the keys.
#
# Each key moves clockwise to the first point whose server still has room, and stays there. A point at exactly the key's
# position counts as the first one.
#
# <details><summary>Hint</summary>
#
# Count each server's keys in a dictionary. For each key, first arrange the points in the order in which it encounters
# them.
#
# </details>

# %% name="fair-shares-exercise" tags=["exercise"] points=5 learned="A limit keeps the shares fair, but some keys are then not stored on their owner."
def place_keys(points, positions, limit):
    """Returns the server of each key."""
    ### BEGIN SOLUTION
    stored, servers = {node: 0 for _, node in points}, []
    for key in positions:
        ahead = sorted(points, key=lambda point: point[0] < key)
        keeper = next(node for _, node in ahead if stored[node] < limit)
        stored[keeper] += 1
        servers.append(keeper)
    return servers
    ### END SOLUTION

# %% [markdown] name="fair-shares-hints" tags=["hints"]
# 1. Take the points `(40, "n1")`, `(90, "n2")`, `(150, "n3")` and `(210, "n1")`, with a limit of 1. Place three keys,
#    all at position 200, one after another. Which points does the third key pass, and why is each of them full?
# 2. The limit applies to a server, so all its points become full at the same time. A key may have to pass many full
#    points and wrap around to the start of the list. It stops at the first server that is below the limit, even if a
#    later one is emptier. Update that server's count before you place the next key.

# %% name="fair-shares-mutant-trusts-the-ring" tags=["mutant"] property="Does it still have room" catalogue="S12"
def place_keys(points, positions, limit):
    return [next((node for point, node in points if point >= position), points[0][1]) for position in positions]

# %% name="fair-shares-mutant-one-step" tags=["mutant"] property="whether n2 has room"
def place_keys(points, positions, limit):
    found = []
    for position in positions:
        walk = [one for one in points if one[0] >= position] + points
        found.append(walk[0][1] if found.count(walk[0][1]) < limit else walk[1][1])
    return found

# %% name="fair-shares-mutant-counts-points" tags=["mutant"] property="each point or to each server" catalogue="S12"
def place_keys(points, positions, limit):
    found = []
    for position in positions:
        walk = [one for one in points if one[0] >= position] + points
        found.append(next(one for one in walk if found.count(one) < limit))
    return [node for _, node in found]

# %% name="fair-shares-mutant-stops-at-the-end" tags=["mutant"] property="The ring has no end" catalogue="S13"
def place_keys(points, positions, limit):
    found = []
    for position in positions:
        i = next((i for i, one in enumerate(points) if one[0] >= position), 0)
        while found.count(points[i][1]) >= limit:
            i += 1
        found.append(points[i][1])
    return found

# %% name="fair-shares-mutant-stops-at-the-first-point" tags=["mutant"] property="go on from there"
def place_keys(points, positions, limit):
    found = []
    for position in positions:
        free = [node for point, node in points if point >= position and found.count(node) < limit]
        found.append(free[0] if free else points[0][1])
    return found

# %% name="fair-shares-mutant-emptiest" tags=["mutant"] property="Would it find this key"
def place_keys(points, positions, limit):
    found = []
    for position in positions:
        walk = [node for _, node in [one for one in points if one[0] >= position] + points]
        found.append(walk[0] if found.count(walk[0]) < limit else min(walk, key=found.count))
    return found

# %% name="fair-shares-check" tags=["check"] points=4 title="Each key goes to the next server that has room"
import dslab

dslab.judge_generated("fair-shares", place_keys, dslab.consistent_hashing.shares.SPECIFICATION,
                      first=dslab.consistent_hashing.shares.SITUATIONS, minutes=10,
                      right="Every key has found a place, and no server has more than the limit.")

# %% name="fair-shares-hidden" tags=["hidden"] points=1 title="It does so on rings that you have not seen"
import dslab

dslab.judge_generated("fair-shares", place_keys, dslab.consistent_hashing.shares.SPECIFICATION, seed=71, minutes=10)

# %% [markdown] name="shares-own-task" tags=["experiment"]
# ### Your shares
#
# Your function now places 240 keys on eight servers, with a limit of 33. Why is it still useful to have many points?

# %% name="shares-own" tags=["experiment"]
print(consistent_hashing.shares.measure(place_keys, limit=33))

# %% [markdown] name="shares-own-answer" tags=["experiment"]
# <details><summary>Answer</summary>
#
# On both rings, no server holds more than 33 keys. With one point per server, however, 83 keys are not stored on their
# owner, so readers have to search for them. With 16 points, this happens to only 20 keys.
#
# </details>

# %% [markdown] name="shares-summary" tags=["reflect"]
# ### In short
#
# With one point per server, the shares on a ring are very uneven. Virtual nodes make even shares more likely, at the
# cost of a larger table of points. Bounded loads guarantee a limit for each server, but some keys are then not stored
# on their owner, so readers have to search for them.

# %% [markdown] name="placement-reading" tags=["reading"]
# ### Reading
#
# - Karger and others, "Consistent Hashing and Random Trees" (1997), §4.
# - Mirrokni, Thorup and Zadimoghaddam, "Consistent Hashing with Bounded Loads" (2016). §1 gives the rule in one
#   paragraph.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §6.2.
