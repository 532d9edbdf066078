"""Elasticsearch: a primary copies each document to its replicas, and a master promotes one if the primary fails.

Bug: a promotion does not resynchronise the replicas. A document that had reached only one of them keeps them apart.
Source: https://github.com/elastic/elasticsearch/issues/20031, and pull requests 23503 and 24841.
Left out: master elections, reads, updates and the durability of writes. The repair copies the whole shard.
"""
from dslab import ClientReply, Network, Node, System, at, message

COPIES = ("n1", "n2", "n3")

@message
class Ping:
    boots: int

@message
class Routing:
    """`members` says in which version each copy was allocated. The oldest is the primary."""
    version: int
    members: dict

@message
class Index:
    version: int
    document: str

@message
class Indexed:
    version: int
    document: str

@message
class Recover:
    version: int

@message
class Shard:
    version: int
    documents: list

class Master(Node):
    durable = {"version": 3, "members": {"n1": 1, "n2": 2, "n3": 3}, "boots": dict.fromkeys(COPIES, 1)}

    def on_start(self):
        for copy in self.members:
            self.set_timer(("silence", copy), after=350)

    def on_ping(self, sender, m):
        if sender not in self.members or m.boots > self.boots[sender]:
            self.version += 1
            self.members[sender], self.boots[sender] = self.version, m.boots
        self.set_timer(("silence", sender), after=350)
        self.send(sender, Routing(self.version, self.members))

    def on_silence_timeout(self, copy):
        self.version += 1
        del self.members[copy]

    def on_client_request(self, sender, m):
        self.send(sender, ClientReply(m.number, ok=False, leader=min(self.members, key=self.members.get, default=None)))

class Copy(Node):
    durable = {"documents": set(), "boots": 0}
    shows = ("documents", "primary")

    def on_start(self):
        self.boots += 1
        self.version, self.members, self.primary, self.recovered = 0, {}, None, False
        self.requests, self.missing = {}, {}
        self.on_ping_timeout()

    def on_ping_timeout(self):
        self.send("master", Ping(self.boots))
        for document in list(self.requests):
            self.replicate(document)
        self.set_timer("ping", after=100)

    def needs_recovery(self, members):
        return members[self.id] != self.members.get(self.id)        # the bug: a new primary is no reason

    def on_routing(self, sender, m):
        if m.version > self.version:
            if self.needs_recovery(m.members):
                self.recovered = False
            self.version, self.members, self.primary = m.version, m.members, min(m.members, key=m.members.get)
            if self.primary != self.id:
                self.requests = {}
            self.missing = {document: set(self.members) - {self.id} for document in self.requests}
        if not self.recovered and self.primary != self.id:
            self.send(self.primary, Recover(self.version))

    def on_recover(self, sender, m):
        if m.version == self.version:
            self.send(sender, Shard(self.version, sorted(self.documents)))

    def on_shard(self, sender, m):
        if m.version == self.version and not self.recovered:
            self.documents, self.recovered = set(m.documents), True

    def on_client_request(self, sender, m):
        if self.primary != self.id:
            self.send(sender, ClientReply(m.number, ok=False, leader=self.primary))
            return
        document = f"{m.command} ({self.version})"                  # the primary generates the id
        self.documents.add(document)
        self.requests[document], self.missing[document] = (sender, m.number), set(self.members) - {self.id}
        self.replicate(document)

    def replicate(self, document):
        for replica in self.missing[document]:
            self.send(replica, Index(self.version, document))
        if not self.missing[document]:
            client, number = self.requests.pop(document)
            self.send(client, ClientReply(number, ok=True))

    def on_index(self, sender, m):
        if m.version == self.version and self.recovered:
            self.documents.add(m.document)
            self.send(sender, Indexed(m.version, m.document))

    def on_indexed(self, sender, m):
        if m.version == self.version and m.document in self.requests:
            self.missing[m.document].discard(sender)
            if not self.missing[m.document]:
                self.replicate(m.document)

class RepairedCopy(Copy):
    def needs_recovery(self, members):
        return super().needs_recovery(members) or min(members.values()) != min(self.members.values())

def copies_agree(world):
    return all(world.nodes[copy].documents == world.nodes["n1"].documents for copy in COPIES)

def cluster(copy):
    servers = {**dict.fromkeys(COPIES, copy), "master": Master}
    return System(servers, clients=1, network=Network(fifo=True), after_faults=[copies_agree])

buggy, repaired = cluster(Copy), cluster(RepairedCopy)
KINDS = ["request", "crash", "restart", "reboot", "pause", "partition", "cut", "heal", "slow", "timeout"]
WORKLOAD = ["document {n}"]
SCHEDULE = [
    at(300, "cut", source="n1", target="n3"),
    at(310, "request", command="document 1", to="n1"),  # it reaches n2, but not n3
    at(380, "crash", node="n1"),
    at(1000, "heal"),
    at(1000, "restart", node="n1"),
]
