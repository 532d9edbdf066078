"""Dgraph: a Raft follower that is behind the leader's compacted log pulls a snapshot.

Bug: the leader sends it no entries until it has the snapshot. If it crashes in the transfer, it stays behind for ever.
Source: https://github.com/dgraph-io/dgraph/pull/2707 and https://github.com/etcd-io/etcd/issues/10225.
Left out: elections, commitment and the entries' contents. In the repair, a timer stands for the stream's error.
"""
from dslab import ClientReply, Network, Node, System, at, message

LEADER = "n1"
KEPT_ENTRIES = 3
TRANSFER_MS = 100

@message
class Append:
    after: int
    last: int

@message
class Holds:
    last: int

@message
class Snapshot:
    last: int

@message
class Pull:
    last: int

class Server(Node):
    durable = {"last": 0}

    def on_start(self):
        self.pending_snapshot, self.incoming = {}, None
        if self.id == LEADER:
            self.on_beat_timeout()

    def on_beat_timeout(self):
        self.broadcast(Append(0, 0))
        self.set_timer("beat", after=100)

    def on_client_request(self, sender, m):
        if self.id == LEADER:
            self.last += 1
            for peer in self.peers:
                if peer not in self.pending_snapshot:
                    self.send(peer, Append(self.last - 1, self.last))
        self.send(sender, ClientReply(m.number, ok=self.id == LEADER, leader=LEADER))

    def on_append(self, sender, m):
        if m.after <= self.last:
            self.last = max(self.last, m.last)
        self.send(sender, Holds(self.last))

    def on_holds(self, sender, m):
        if m.last < self.pending_snapshot.get(sender, 0):           # the bug: nothing else ends this wait
            return
        self.pending_snapshot.pop(sender, None)
        if m.last < self.last - KEPT_ENTRIES:
            self.send(sender, Snapshot(self.last))
        elif m.last < self.last:
            self.send(sender, Append(m.last, self.last))

    def on_snapshot(self, sender, m):
        if self.incoming is None:
            self.incoming = m.last
            self.send(sender, Pull(m.last))
            self.set_timer("transfer", after=TRANSFER_MS)

    def on_pull(self, sender, m):
        self.pending_snapshot[sender] = m.last

    def on_transfer_timeout(self):
        self.last, self.incoming = max(self.last, self.incoming), None
        self.send(LEADER, Holds(self.last))

class RepairedServer(Server):
    def on_pull(self, sender, m):
        super().on_pull(sender, m)
        self.set_timer(("stream", sender), after=3 * TRANSFER_MS)

    def on_stream_timeout(self, follower):
        self.pending_snapshot.pop(follower, None)

def followers_catch_up(world):
    return all(server.last == world.nodes[LEADER].last for server in world.servers)

def cluster(server):
    return System(server, nodes=3, clients=1, network=Network(fifo=True), after_faults=[followers_catch_up],
                  tolerates=0)

buggy, repaired = cluster(Server), cluster(RepairedServer)
KINDS = ["request", "crash", "restart", "reboot", "pause", "partition", "cut", "heal", "loss", "slow", "timeout"]
WORKLOAD = ["x={n}"]
SCHEDULE = [
    at(1, "crash", node="n3"),
    *[at(50 * number, "request", command=f"x={number}") for number in range(1, 5)],
    at(350, "restart", node="n3"),
    at(480, "crash", node="n3"),                        # in the transfer
    at(600, "restart", node="n3"),
]
