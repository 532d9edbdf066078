# %% [markdown] name="networks-title"
# # Networks
#
# In most labs, every server can send messages to every other. In this workshop, a server is linked to only a few
# others. You will first get a message to every server in such a network, and then find out which crashes make this
# impossible. Work through [part 1.5](../01-introduction.ipynb#rely) before you start.

# %% name="networks-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("networks")

# %% [markdown] name="tree-why" tags=["why"]
# <a id="spanning-tree"></a><a id="Reach-every-server"></a>
# ## Flooding and spanning trees: reach every server
#
# In November 2002, the network at Boston's Beth Israel Deaconess hospital failed repeatedly over four days. Staff had
# to work on paper, and laboratory results took up to five hours instead of 45 minutes. The network had outgrown the
# protocol that keeps messages from travelling round the same links forever.
#
# A path that leads back to its starting point without repeating a link is called a *cycle*. In this part you will see
# why cycles are dangerous and how servers can avoid them.

# %% name="tree-setup"
import networkx as nx

from dslab import Lab, Prediction, show_source
from dslab.protocols import flooding
from dslab.protocols.flooding import Echo, Wave

# %% [markdown] name="tree-flood" tags=["explain"]
# ### Tell your neighbours
#
# Two servers are neighbours if there is a link between them. A server's neighbours are listed in `self.peers`. It can't
# send messages to any other server, and it doesn't know how many servers there are in the network.
#
# To broadcast a message called `Wave`, n0 sends it to its neighbours, which relay it to their own neighbours, and so
# on. This is known as *flooding*, and the server that starts it is the *root*.
#
# When a server receives its first wave, it records the sender as its *parent*. The root counts as its own parent. Here
# is how a server handles a wave:

# %% name="tree-flood-source" tags=["explain"]
show_source(flooding.Server.on_wave)

# %% [markdown] name="tree-predict-task" tags=["predict"]
# We describe the network as a graph, using the Python library networkx. The pair `(0, 1)` represents a link between n0
# and n1. Every message takes 10 ms. Make your prediction, then press play.

# %% name="tree-predict" tags=["predict"]
campus = nx.Graph([(0, 1), (0, 2), (1, 2), (1, 3), (2, 4), (3, 4), (3, 5), (4, 6), (5, 6)])
Lab(flooding.cluster(campus), until=100, predict=Prediction(**flooding.questions.HOW_MANY_WAVES), title="One wave")

# %% [markdown] name="tree-break-task" tags=["play"]
# At the end of the run, each thick arrow points from a server to its parent. A set of links like this one, which
# connects all servers and contains no cycle, is called a *spanning tree*.
#
# ### Break it
#
# The servers in the next lab relay every wave, not just the first.
#
# 1. Press play, and you will see that in this network the waves stop anyway.
# 2. Change `new_link` so that the waves never stop. Run the cell again and press play.

# %% name="tree-break" tags=["play"] done=["end", "delivered('Wave') and time >= 80"]
new_link = (2, 6)

office = nx.Graph([(0, 1), (0, 2), (1, 3), (1, 4), (2, 5), new_link])
Lab(flooding.cluster(office, server=flooding.variants.PassesEveryWave), until=100, title="Every wave is passed on")

# %% [markdown] name="tree-break-answer" tags=["play"]
# <details><summary>Which link keeps the waves going?</summary>
#
# Try `(4, 5)`. Any new link between two of the servers n0 to n5 creates a cycle, and two waves then go round it
# forever, one in each direction. Servers that send messages only along a spanning tree don't have this problem.
#
# </details>

# %% [markdown] name="build-a-tree-statement" tags=["exercise"]
# ### Exercise: report back to the root (20 minutes)
#
# With flooding alone, the root never learns that its wave has reached every server. Write servers that report back to
# it. The root must set `self.done = True` once these reports show that every server has a parent, and never earlier.
#
# - A server reports to its parent with `self.send(self.parent, Echo())`. It is up to you when it sends this echo.
# - `on_wave` runs when a wave arrives from the neighbour `sender`, and `on_echo` runs when an echo arrives.
# - `self.peers` lists the server's neighbours.
# - A server is the root if `self.parent == self.id`.
# - `self.heard` is a counter for you to use. You may add other attributes.
#
# No message is lost and no server crashes, but messages may be delayed arbitrarily.
#
# <details><summary>Hint</summary>
#
# Look at n1 in the first lab. It is n3's parent, so it can expect an echo from n3. It is not n2's parent, so n2 does
# not send it an echo. What does n2 send instead? Count the messages that n1 can expect from each neighbour.
#
# </details>

# %% name="build-a-tree-exercise" tags=["exercise"] points=5 learned="The root can learn that every server has been reached, even without knowing the network."
class EchoServer(flooding.Server):
    def on_start(self):
        super().on_start()  # the root sends the first waves
        self.done = False
        self.heard = 0

    def on_wave(self, sender, m):
        super().on_wave(sender, m)  # chooses the parent and passes the first wave on
        ### BEGIN SOLUTION
        self.on_echo(sender, m)  # each neighbour sends exactly one message, a wave or an echo
        ### END SOLUTION

    def on_echo(self, sender, m):
        ### BEGIN SOLUTION
        self.heard += 1
        if self.heard == len(self.peers):
            self.done = self.parent == self.id
            if not self.done:
                self.send(self.parent, Echo())  # everybody below this server has a parent
        ### END SOLUTION

# %% [markdown] name="build-a-tree-hints" tags=["hints"]
# 1. Draw a root and two other servers, all linked to each other, with the root as the parent of both. Add every wave
#    and every echo. How many messages arrive at each server over each of its links? When can a server be sure that no
#    more neighbours will choose it as their parent?
# 2. A server receives exactly one message from each neighbour: an echo if it is that neighbour's parent, and a wave
#    otherwise. It is therefore finished once it has heard from all its neighbours, counting the first wave. Check for
#    this after both kinds of message, since a server that is nobody's parent never receives an echo. A finished server
#    reports to its parent, except for the root, which sets `done`.

# %% name="build-a-tree-mutant-at-once" tags=["mutant"] property="n3 had no parent yet"
class EchoServer(flooding.Server):
    def on_start(self):
        super().on_start()
        self.done = False
        self.heard = 0

    def on_wave(self, sender, m):
        super().on_wave(sender, m)
        self.send(sender, Echo())

    def on_echo(self, sender, m):
        self.heard += 1
        self.done = self.heard == len(self.peers)

# %% name="build-a-tree-mutant-silent-leaf" tags=["mutant"] property="n1 received: Wave from n0."
class EchoServer(flooding.Server):
    def on_start(self):
        super().on_start()
        self.done = False
        self.heard = 0

    def on_wave(self, sender, m):
        super().on_wave(sender, m)
        self.heard += 1

    def on_echo(self, sender, m):
        self.heard += 1
        if self.heard == len(self.peers):
            if self.parent == self.id:
                self.done = True
            else:
                self.send(self.parent, Echo())

# %% name="build-a-tree-mutant-first-echo" tags=["mutant"] property="n3 had no parent yet"
class EchoServer(flooding.Server):
    def on_start(self):
        super().on_start()
        self.done = False
        self.heard = 0

    def on_wave(self, sender, m):
        super().on_wave(sender, m)
        if len(self.peers) == 1:
            self.send(self.parent, Echo())

    def on_echo(self, sender, m):
        self.heard += 1
        if self.heard == 1:
            if self.parent == self.id:
                self.done = True
            else:
                self.send(self.parent, Echo())

# %% name="build-a-tree-mutant-only-echoes" tags=["mutant"] property="Wave from n0, Wave from n2"
class EchoServer(flooding.Server):
    def on_start(self):
        super().on_start()
        self.done = False
        self.heard = 0

    def on_wave(self, sender, m):
        super().on_wave(sender, m)
        if len(self.peers) == 1:
            self.send(self.parent, Echo())

    def on_echo(self, sender, m):
        self.heard += 1
        if self.heard == len(set(self.peers) - {self.parent}):
            if self.parent == self.id:
                self.done = True
            else:
                self.send(self.parent, Echo())

# %% name="build-a-tree-mutant-root-echoes" tags=["mutant"] property="Echo from n1, Echo from n0"
class EchoServer(flooding.Server):
    def on_start(self):
        super().on_start()
        self.done = False
        self.heard = 0

    def on_wave(self, sender, m):
        super().on_wave(sender, m)
        self.on_echo(sender, m)

    def on_echo(self, sender, m):
        self.heard += 1
        if self.heard == len(self.peers):
            self.send(self.parent, Echo())

# %% name="build-a-tree-mutant-floods-again" tags=["mutant"] property="The run does not end"
class EchoServer(flooding.Server):
    def on_wave(self, sender, m):
        super().on_wave(sender, m)
        self.broadcast(Wave())

# %% name="build-a-tree-mutant-timer" tags=["mutant"] property="takes 99 seconds"
class EchoServer(flooding.Server):
    """Lets the root wait for five seconds, although a message may take longer."""
    def on_start(self):
        super().on_start()
        self.done = False
        self.heard = 0
        self.set_timer("wait", after=5000)

    def on_wave(self, sender, m):
        super().on_wave(sender, m)
        self.on_echo(sender, m)

    def on_echo(self, sender, m):
        self.heard += 1
        if self.heard == len(self.peers) and self.parent != self.id:
            self.send(self.parent, Echo())

    def on_wait_timeout(self):
        self.done = self.parent == self.id

# %% name="build-a-tree-check" tags=["check"] points=3 title="The root learns when the tree is complete"
import dslab
dslab.judge_tree("build-a-tree", EchoServer, dslab.flooding.cluster,
                 [*dslab.flooding.cases.TREES, *dslab.flooding.cases.random_trees(seed=1)])

# %% name="build-a-tree-hidden" tags=["hidden"] points=2 title="It does so in other networks, with random delays"
import dslab
dslab.judge_tree("build-a-tree", EchoServer, dslab.flooding.cluster, dslab.flooding.cases.random_trees(seed=71))

# %% [markdown] name="tree-own-task" tags=["play"]
# ### Your own tree
#
# Flooding combined with these reports is called the *echo algorithm*. Here your code runs on twelve servers, and each
# message takes between 5 and 30 ms. `seed` determines these delays.
#
# 1. Press play and watch the echoes travel back until the root is done.
# 2. Change `seed`, run the cell again and press play. Can you find a seed for which n4's parent is n3?
# 3. Go back in the run, click a message, and choose *Drop*. Does the root still finish?

# %% name="tree-own" tags=["play"] done=["n0.done", "n4.parent == 'n3'", "did('drop') then end"]
grid = nx.convert_node_labels_to_integers(nx.grid_2d_graph(4, 3))
Lab(flooding.cluster(grid, server=EchoServer, latency=(5, 30)), seed=1, until=400, title="Your servers")

# %% [markdown] name="tree-own-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# A different seed can produce a different tree, because each server takes the sender of its first wave as its parent.
# With seed 3, for example, n4's parent is n3.
#
# If you drop a message, the root does not finish. One server waits forever for the missing message and never sends its
# echo, which leaves its parent waiting too, and so on up to the root.
#
# </details>

# %% [markdown] name="tree-summary" tags=["reflect"]
# ### In short
#
# In flooding, each server relays only the first copy of a message, because otherwise copies would travel round a cycle
# forever. The links on which these first copies arrive form a spanning tree, which depends on the message delays. The
# echo algorithm tells the root when this tree is complete, provided that no message is lost and no server crashes.

# %% [markdown] name="tree-reading" tags=["reading"]
# ### Reading
#
# - van Steen and Tanenbaum, *Distributed Systems*, 4th edition, §4.4.2.
# - Berinato, [All systems down](http://www.computerworld.com/article/2581420/disaster-recovery/all-systems-down.html),
#   tells the hospital's story. [A letter to the IEEE](https://grouper.ieee.org/groups/802/17/email/msg01647.html)
#   identifies the cause.

# %% [markdown] name="split-why" tags=["why"]
# <a id="split"></a><a id="Split-a-network"></a>
# ## Connectivity: split a network
#
# In December 1986, the north-eastern United States was cut off from the ARPANET, the network from which the Internet
# grew. Seven links had failed at the same moment. They were separate on the map, but the telephone company had routed
# all seven through one cable. That cable broke, and it took eleven hours to repair.

# %% name="split-setup"
from itertools import combinations

import networkx as nx

from dslab import Lab, Prediction
from dslab.protocols import flooding

# %% [markdown] name="split-predict-task" tags=["predict"]
# ### Crashes that split a network
#
# A network is *split* if two running servers can't reach each other, even through other servers. Such a split is also
# called a *network partition*. You can test for one by flooding: one server sends a message called a wave, and every
# server relays it to its neighbours. If a running server never receives the wave, the network is split.
#
# Make your prediction, then press play.

# %% name="split-predict" tags=["predict"] fold=true
towns = nx.Graph(flooding.cases.TOWNS)
Lab(flooding.cluster(towns), schedule=flooding.cases.FEWEST_CRASHES, until=100,
    predict=Prediction(**flooding.questions.HOW_MANY_CRASHES), title="Twelve servers")

# %% [markdown] name="split-connectivity" tags=["explain"]
# You have just been looking for the smallest number of servers that must crash to split the network. This number is
# called the network's *connectivity*. The next cell adds a link between n3 and n11 and uses the networkx library to
# compute the new connectivity.

# %% name="split-connectivity-code" tags=["predict"]
network = nx.Graph(flooding.cases.TOWNS)
network.add_edge("n3", "n11")
nx.node_connectivity(network)

# %% [markdown] name="split-break-task" tags=["play"]
# ### Break it
#
# So far, each crash has stopped only one server. Now suppose that our twelve servers are programs running on six
# machines, two per machine. When a machine crashes, both of its servers stop. A group of components that fail together
# is called a *failure domain*.
#
# Below, machines A and B crash, but the wave still reaches every running server. Find two machines whose crash splits
# the network. Put their names in the last line, run the cell again and press play.

# %% name="split-break" tags=["play"] done=["end then count(status == 'up') == 8 and any(parent == none)"]
machines = {"A": ["n0", "n6"], "B": ["n1", "n5"], "C": ["n2", "n7"],
            "D": ["n3", "n10"], "E": ["n4", "n9"], "F": ["n8", "n11"]}

def crash(chosen):
    down = [server for machine in chosen for server in machines[machine]]
    lab = Lab(flooding.cluster(network, root=min(network.nodes - down)), until=100, title=f"Crashed: {chosen}")
    for server in down:
        lab.crash(server, at=0)
    return lab

crash(["A", "B"])

# %% [markdown] name="split-break-answer" tags=["play"]
# <details><summary>Which machines split the network?</summary>
#
# One answer is C and D. Three links join the two halves of the network: crashing C cuts one of them, and crashing D
# cuts the other two. The graph doesn't show this, just as the map of the ARPANET didn't show the cable.
#
# </details>

# %% [markdown] name="split-the-network-statement" tags=["exercise"]
# ### Exercise: find the fewest crashes (20 minutes)
#
# Split the network by crashing as few machines as possible, and return their names as a list. If there are several
# optimal choices, return any one of them.
#
# Return `[]` if the network is already split, and `None` if no choice of machines splits it. Remember that a split
# network has at least two running servers.
#
# - `graph` is a networkx graph of servers, such as `network` above.
# - `machines` is a dictionary that maps each machine to a list of its servers, as above. There are at most eight
#   machines.
#
# These tools may help:
#
# - `combinations(machines, 2)` yields every pair of machines.
# - `graph.subgraph(servers)` is the graph restricted to these servers.
# - `nx.number_connected_components(graph)` counts the separate pieces of a graph. It returns 1 if all servers can reach
#   each other.
#
# The check crashes the machines in your list and then floods the network from a running server.

# %% name="split-the-network-exercise" tags=["exercise"] points=5 learned="Your function finds the servers on which a connection depends."
def fewest_crashes(graph, machines):
    ### BEGIN SOLUTION
    for size in range(len(machines)):
        for choice in combinations(machines, size):
            running = [server for name in machines if name not in choice for server in machines[name]]
            if nx.number_connected_components(graph.subgraph(running)) > 1:
                return list(choice)
    return None
    ### END SOLUTION

# %% [markdown] name="split-the-network-hints" tags=["hints"]
# 1. Draw five servers in a line, with the middle three on one machine and each end on a machine of its own. Crash each
#    machine in turn and count the pieces that remain. Then crash two machines so that only one server is left running.
#    Is that a split?
# 2. There are so few machines that you can try every choice in order of size, starting with no crashes at all. For each
#    choice, look at the graph of the servers that are still running, leaving the original unchanged. The first choice
#    that leaves more than one piece is optimal. A graph with one server or none is not split.

# %% name="split-the-network-mutant-fewest-servers" tags=["mutant"] property="with too many crashes"
def fewest_crashes(graph, machines):
    cut = nx.minimum_node_cut(graph)
    return [name for name in machines if cut & set(machines[name])]

# %% name="split-the-network-mutant-busiest" tags=["mutant"] property="It is enough to crash ['A', 'C']"
def fewest_crashes(graph, machines):
    chosen = []
    for name in sorted(machines, key=lambda name: -len(graph.edges(machines[name]))):
        chosen.append(name)
        graph.remove_nodes_from(machines[name])
        if nx.number_connected_components(graph) > 1:
            return chosen

# %% name="split-the-network-mutant-no-copy" tags=["mutant"] property="How did the graph become empty"
def fewest_crashes(graph, machines):
    for size in range(len(machines)):
        for choice in combinations(machines, size):
            for name in choice:
                graph.remove_nodes_from(machines[name])
            if not nx.is_connected(graph):
                return list(choice)

# %% name="split-the-network-mutant-nobody-left" tags=["mutant"] property="no server is left"
def fewest_crashes(graph, machines):
    for size in range(len(machines) + 1):
        for choice in combinations(machines, size):
            running = [server for name in machines if name not in choice for server in machines[name]]
            if nx.number_connected_components(graph.subgraph(running)) != 1:
                return list(choice)

# %% name="split-the-network-mutant-at-least-one" tags=["mutant"] property="Even without a crash"
def fewest_crashes(graph, machines):
    for size in range(1, len(machines)):
        for choice in combinations(machines, size):
            running = [server for name in machines if name not in choice for server in machines[name]]
            if nx.number_connected_components(graph.subgraph(running)) > 1:
                return list(choice)

# %% name="split-the-network-check" tags=["check"] points=3 title="The crashes split the network, and fewer do not"
import dslab
dslab.judge_split("split-the-network", fewest_crashes, dslab.flooding.cluster,
                  [*dslab.flooding.cases.SPLITS, *dslab.flooding.cases.random_splits(seed=1)])

# %% name="split-the-network-hidden" tags=["hidden"] points=2 title="The same holds for larger networks"
import dslab
dslab.judge_split("split-the-network", fewest_crashes, dslab.flooding.cluster,
                  dslab.flooding.cases.random_splits(seed=71))

# %% [markdown] name="split-own-task" tags=["play"]
# ### Make the network stronger
#
# The next lab crashes the machines that your function chooses. You may move servers between machines, as long as each
# machine keeps two servers, but you may not add any links.
#
# Edit `machines` so that no crash of two machines can split the network. Run the cell again and press play.

# %% name="split-own" tags=["play"] done=["end then count(status == 'up') <= 6"]
machines = {"A": ["n0", "n6"], "B": ["n1", "n5"], "C": ["n2", "n7"],
            "D": ["n3", "n10"], "E": ["n4", "n9"], "F": ["n8", "n11"]}
try:
    chosen = fewest_crashes(network.copy(), machines)
except NotImplementedError:  # the exercise is not answered yet
    chosen = []
crash(chosen or [])

# %% [markdown] name="split-own-answer" tags=["play"]
# <details><summary>One way to do it</summary>
#
# Put each of these pairs on one machine: (n0, n6), (n1, n8), (n2, n7), (n3, n11), (n4, n10) and (n5, n9). Now each of
# the three links between the halves depends on a different machine.
#
# </details>

# %% [markdown] name="split-summary" tags=["reflect"]
# ### In short
#
# A network's connectivity is the smallest number of servers that must crash to split it, and it can be low even if
# every server has many neighbours. Servers in one failure domain crash together, so even fewer failures may be enough.
# To make a split harder, put the paths that back each other up into different failure domains.

# %% [markdown] name="split-reading" tags=["reading"]
# ### Reading
#
# - Pogran, [Re: Arpanet outage](http://www-mice.cs.ucl.ac.uk/multimedia/misc/tcp_ip/8604.mm.www/0278.html) (1986),
#   explains why a network is easier to split than its map suggests.
