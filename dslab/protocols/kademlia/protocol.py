"""Kademlia: servers that know many near them and few far away, where near means a small XOR of identifiers.

Source: P. Maymounkov, D. Mazieres, "Kademlia: A Peer-to-peer Information System Based on the XOR Metric", IPTPS 2002.
Names are the paper's: k, alpha, k-buckets, PING, STORE, FIND_NODE, FIND_VALUE. Buckets do not split; there is one for
each length of the prefix that names share with the server's own (section 2.2 numbers them from the other end).
Left out: caching of values on the way, expiry, and the faster republishing of section 2.5. Nobody leaves in order:
who goes is silent.

Here are the buckets and the lookup. Beside this file: messages.py, startup.py (a server's state), refresh.py, store.py
(values) and tasks.py (clients, and what is done with the result of a lookup).
"""

from __future__ import annotations

from dslab.protocols.as_code import copyable
from dslab.sim import Network, System
from dslab.sim.commands import WRITE_AND_READ, Commands

from ..identifiers import identifier  # noqa: F401
from ..overlay import place_servers
from .messages import FindNode, FindValue, Nodes, Ping, Pong, Store, Value  # noqa: F401
from .properties import ALWAYS, EVENTUALLY, prefix
from .startup import REFRESH  # noqa: F401
from .tasks import SHOWN, Tasks  # noqa: F401

LATENCY = (5, 15)       # ms one way
PATIENCE = 60           # ms after which an answer is overdue; at the second time the server counts as gone
JUDGED = 64             # servers; larger networks run without properties
BOUNDS = {"timeouts": {"patience": 1}}     # of an exploration, which cannot follow all that a refresh draws
COMMANDS = Commands(*WRITE_AND_READ, "#<number 54>")


class Server(Tasks):
    """A Kademlia server, which answers lookups, stores keys, and keeps the servers that it knows in k-buckets."""

    shows = ("position", "bits", "metric", "k", "buckets", "keys", "lookups")
    shown_as = ("hash_ring",)
    k = 4                 # servers in a bucket, and replicas of a key; the paper has 20
    alpha = 3             # questions in flight of one lookup

    # ---- buckets (section 2.2): "length of the shared prefix" -> names, longest unseen first

    def seen(self, name):
        """Records that the server `name` has sent a message, by putting `name` at the end of its k-bucket.

        If `name` is new and its bucket is full, this server pings the bucket's least recently seen contact instead.
        """
        if name == self.id:
            return
        length = str(prefix(self.position, self.position_of(name), self.bits))
        bucket = self.buckets.setdefault(length, [])
        if name in bucket:
            bucket.remove(name)
            bucket.append(name)
            if length in self.doubted and self.doubted[length][0] == name:
                del self.doubted[length]                 # the old one lives, so it stays: who lived long lives on
        elif len(bucket) < self.k:
            bucket.append(name)
        elif length not in self.doubted:
            self.doubted[length] = [bucket[0], name]
            self.send(bucket[0], Ping())
            self.set_timer("ping", after=2 * PATIENCE)

    def silent(self, name):
        """A server did not answer: out of its bucket."""
        bucket = self.buckets.get(str(prefix(self.position, self.position_of(name), self.bits)), [])
        if name in bucket:
            bucket.remove(name)

    def on_ping_timeout(self):
        doubted, self.doubted = self.doubted, {}
        for old, new in doubted.values():
            self.silent(old)
            self.seen(new)

    def on_ping(self, sender, m):
        self.seen(sender)
        self.send(sender, Pong())

    def on_pong(self, sender, m):
        self.seen(sender)

    # ---- lookups (section 2.3)

    def closest(self, key, count):
        """The servers nearest to a key that this one knows, itself included."""
        known = [self.id, *(name for bucket in self.buckets.values() for name in bucket)]
        return sorted(known, key=lambda name: self.position_of(name) ^ key)[:count]

    def on_find_node(self, sender, m):
        self.send(sender, Nodes(m.number, self.closest(m.key, self.k)))
        self.seen(sender)

    def find(self, key, task):
        """Begins a lookup.

        Args:
            key: an identifier.
            task: a list whose first item says what for: "join", "refresh", "republish", "route", "get" or "put".
        """
        self.numbers += 1
        length = prefix(self.position, key, self.bits)
        self.looked_into[str(length)] = True
        self.searches[self.numbers] = {"key": key, "task": task, "known": self.closest(key, self.k), "path": [self.id],
                                       "asked": {self.id: "answered"}, "state": "going"}
        self.go_on(self.numbers)

    def go_on(self, number):
        """Asks the closest that have not been asked, alpha at a time, until the k closest have answered."""
        search = self.searches[number]
        asked = search["asked"]
        alive = [name for name in search["known"] if asked.get(name) != "silent"][:self.k]
        going = sum(state in ("asking", "overdue") for state in asked.values())
        for name in alive:
            if name not in asked and going < self.alpha:
                going += 1
                asked[name] = "asking"
                task = search["task"]
                self.send(name, FindValue(number, task[3]) if task[0] == "get" else FindNode(number, search["key"]))
                self.set_timer("patience", after=PATIENCE)
        if all(asked.get(name) == "answered" for name in alive):
            self.finish(number, alive)
        else:
            self.show(number)

    def answered(self, sender, number):
        """The search that an answer belongs to, or None."""
        self.seen(sender)
        search = self.searches.get(number)
        if search is None or search["asked"].get(sender) not in ("asking", "overdue"):
            return None
        search["asked"][sender] = "answered"
        search["path"] = [*search["path"], sender]
        return search

    def on_nodes(self, sender, m):
        search = self.answered(sender, m.number)
        if search is not None:
            known = dict.fromkeys([*search["known"], *m.names])
            search["known"] = sorted(known, key=lambda name: self.position_of(name) ^ search["key"])
            self.go_on(m.number)

    def on_patience_timeout(self):
        for number, search in list(self.searches.items()):
            for name, state in list(search["asked"].items()):
                if state == "overdue":
                    search["asked"][name] = "silent"
                    self.silent(name)
                elif state == "asking":
                    search["asked"][name] = "overdue"
            self.go_on(number)
        if self.searches:
            self.set_timer("patience", after=PATIENCE)

    def join(self, contact):
        """Section 2.3: the contact goes into a bucket, then the server looks itself up."""
        if contact is not None:
            self.seen(contact)
            self.find(self.position, ["join"])


@copyable(last="clients")
def cluster(nodes=8, *, absent=(), joined=True, bits=None, positions=None, server=Server, clients=1, latency=LATENCY,
            disk=0, **options):
    """Returns a Kademlia network of servers n1, n2, and so on.

    Args:
        nodes, clients: the number of servers, including absent ones, and the number of clients.
        absent: the names of the servers that join later.
        joined: whether the servers start with filled buckets. If False, they join through the first server.
        bits: the length of an identifier, from 1 to 160. The default is 16, or 32 for a large network.
        positions: distinct identifiers for n1, n2, and so on. By default, they are the hashes of the names.
        server: the class that the servers run, which is `Server` or a variant of it.
        latency, disk: the time in ms that a message and a durable write take, each a number or a range (lowest,
            highest).
        options: attributes of the server class, such as k=20 (the size of a bucket), alpha=1 (the number of parallel
            queries in a lookup), or refresh=None to turn off all periodic repairs.

    Raises:
        NodeError: two servers share a position, or the number of positions differs from the number of servers.
    """
    width = bits or (16 if nodes <= JUDGED else 32)
    complaint = f"{nodes} servers need {nodes} different positions from 0 to 2**{width} - 1: use more bits"
    inside = {"joined": joined, **place_servers(nodes, width, positions, absent, complaint)}
    return System(server, nodes, clients=clients, network=Network(latency=latency), disk=disk,
                  options={**inside, **options}, absent=absent, always=ALWAYS if nodes <= JUDGED else (),
                  eventually=EVENTUALLY if nodes <= JUDGED else (), name="kademlia")
