"""ZooKeeper: the server with the latest epoch and history leads, and the others adopt its history.

Bug: a follower saves the new epoch before the history. After a crash between the two, it can win with an old history.
Source: ZOOKEEPER-4643, as told in https://github.com/apache/zookeeper/pull/2028.
Left out: reads and snapshots. One round of votes stands for election and discovery, and histories travel whole.
"""
from dslab import ClientReply, Network, Node, System, at, message

SYNC_MS = 10

@message
class Stand:
    epoch: int
    current_epoch: int
    length: int

@message
class Vote:
    epoch: int

@message
class History:
    epoch: int
    log: list

@message
class Ack:
    epoch: int
    length: int

class Server(Node):
    durable = {"accepted_epoch": 0, "current_epoch": 0, "log": [], "committed": []}

    def on_start(self):
        self.enter(self.accepted_epoch)
        self.set_timer("election", between=(250, 500))

    def enter(self, epoch):
        self.accepted_epoch, self.leader = epoch, None
        self.synced, self.unwritten, self.waiting = False, None, {}
        self.cancel_timer("sync")
        self.cancel_timer("beat")
        self.standing = False

    def on_election_timeout(self):
        self.enter(self.accepted_epoch + 1)
        self.standing = True
        self.broadcast(Stand(self.accepted_epoch, self.current_epoch, len(self.log)))
        self.set_timer("election", between=(250, 500))

    def on_stand(self, sender, m):
        if m.epoch > self.accepted_epoch:
            self.enter(m.epoch)
            if (m.current_epoch, m.length) >= (self.current_epoch, len(self.log)):
                self.send(sender, Vote(m.epoch))
                self.set_timer("election", between=(250, 500))

    def on_vote(self, sender, m):
        if self.standing and m.epoch == self.accepted_epoch:        # with its own vote, two of three
            self.standing, self.leader, self.current_epoch = False, self.id, m.epoch
            self.on_beat_timeout()

    def on_beat_timeout(self):
        self.broadcast(History(self.current_epoch, self.log))
        self.set_timer("beat", after=100)

    def on_history(self, sender, m):
        if m.epoch < self.accepted_epoch:
            return
        self.set_timer("election", between=(250, 500))
        if (m.epoch, sender) != (self.accepted_epoch, self.leader):
            self.enter(m.epoch)
            self.leader, self.unwritten = sender, list(m.log)
            self.begin_sync()
        elif self.synced:
            self.log.extend(m.log[len(self.log):])
            self.send(sender, Ack(m.epoch, len(self.log)))

    def begin_sync(self):
        self.current_epoch = self.accepted_epoch                    # the bug
        self.set_timer("sync", after=SYNC_MS)

    def on_sync_timeout(self):
        self.log, self.current_epoch = self.unwritten, self.accepted_epoch
        self.synced, self.unwritten = True, None
        self.send(self.leader, Ack(self.current_epoch, len(self.log)))

    def on_ack(self, sender, m):
        if self.leader == self.id and m.epoch == self.accepted_epoch:
            self.set_timer("election", between=(250, 500))
            if m.length > len(self.committed):
                self.committed = self.log[:m.length]
            for length in [length for length in self.waiting if length <= m.length]:
                client, number = self.waiting.pop(length)
                self.send(client, ClientReply(number, ok=True))

    def on_client_request(self, sender, m):
        if self.leader != self.id:
            self.send(sender, ClientReply(m.number, ok=False, leader=self.leader))
            return
        self.log.append(m.command)
        self.waiting[len(self.log)] = (sender, m.number)
        self.on_beat_timeout()

class RepairedServer(Server):
    def begin_sync(self):
        self.set_timer("sync", after=SYNC_MS)

def majority_keeps_what_is_committed(world):
    for server in world.servers:
        if sum(other.log[:len(server.committed)] == server.committed for other in world.servers) < 2:
            return f"what {server.id} committed was truncated"

def cluster(server):
    return System(server, nodes=3, clients=1, network=Network(fifo=True), always=[majority_keeps_what_is_committed])

buggy, repaired = cluster(Server), cluster(RepairedServer)
KINDS = ["request", "crash", "restart", "reboot", "pause", "partition", "cut", "heal", "slow", "timeout"]
WORKLOAD = ["x={n}"]
SCHEDULE = [
    at(1, "crash", node="n3"),
    at(2, "timeout", node="n1", timer="election"),
    at(100, "request", command="x=1", to="n1"),         # n1 and n2 commit it in epoch 1
    at(300, "crash", node="n2"),
    at(300, "restart", node="n3"),
    at(310, "timeout", node="n1", timer="election"),
    at(345, "crash", node="n3"),                        # it has saved epoch 2, but not the history
    at(400, "crash", node="n1"),
    at(410, "restart", node="n2"),
    at(410, "restart", node="n3"),
]
