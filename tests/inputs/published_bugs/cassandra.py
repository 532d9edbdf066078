"""Cassandra's lightweight transactions: each operation on a register is a round of Paxos.

Bug: a serial read that sees no unfinished proposal proposes nothing. So a write that has timed out, and that this read
did not see, can still be finished by a later read.
Source: CASSANDRA-12126, as told in the comments of Cassandra's Paxos code and its tests.
Left out: conditions and the separate read phase. Ballots are counters, and an empty update repeats the value.
"""
from dslab import Client, ClientReply, Node, System, at, message

@message
class Prepare:
    ballot: int

@message
class Promise:
    ballot: int
    accepted: int
    committed: bool
    value: str

@message
class Refuse:
    ballot: int
    promised: int

@message
class Propose:
    ballot: int
    value: str

@message
class Accept:
    ballot: int

@message
class Commit:
    ballot: int
    value: str

class Driver(Client):
    """Never repeats an operation, because it may have taken effect."""

    def on_retry_timeout(self):
        self.complete("no answer")

class Replica(Node):
    durable = {"counter": 0, "promised": 0, "accepted": 0, "committed": True, "value": "empty"}
    shows = ("promised", "accepted", "committed", "value")

    def on_start(self):
        self.rounds = {}

    def send_to_all(self, m):
        self.send(self.id, m)
        self.broadcast(m)

    def on_client_request(self, sender, m):
        self.prepare((sender, m.number, m.command), above=self.promised)

    def prepare(self, request, above):
        self.counter = max(self.counter, above // 10) + 1
        ballot = 10 * self.counter + int(self.id[1:])
        self.rounds[ballot] = {"request": request, "promises": {}, "accepts": set(), "value": None}
        self.send_to_all(Prepare(ballot))
        self.set_timer(("round", ballot), after=200)

    def on_prepare(self, sender, m):
        if m.ballot > self.promised:
            self.promised = m.ballot
            self.send(sender, Promise(m.ballot, self.accepted, self.committed, self.value))
        else:
            self.send(sender, Refuse(m.ballot, self.promised))

    def is_preparing(self, ballot):
        return ballot in self.rounds and self.rounds[ballot]["value"] is None

    def on_refuse(self, sender, m):
        if self.is_preparing(m.ballot):
            self.cancel_timer(("round", m.ballot))
            self.prepare(self.rounds.pop(m.ballot)["request"], above=m.promised)

    def on_promise(self, sender, m):
        if not self.is_preparing(m.ballot):
            return
        promises = self.rounds[m.ballot]["promises"]
        promises[sender] = (m.accepted, m.committed, m.value)
        if len(promises) == 2:
            _, committed, value = max(promises.values())
            _, _, command = self.rounds[m.ballot]["request"]
            if command != "x":
                self.propose(m.ballot, command)
            elif committed:
                self.finish_read(m.ballot, value)
            else:
                self.propose(m.ballot, value)

    def finish_read(self, ballot, value):
        self.answer(ballot, value)                      # the bug

    def propose(self, ballot, value):
        self.rounds[ballot]["value"] = value
        self.send_to_all(Propose(ballot, value))

    def on_propose(self, sender, m):
        if m.ballot >= self.promised:
            self.promised = self.accepted = m.ballot
            self.committed, self.value = False, m.value
            self.send(sender, Accept(m.ballot))

    def on_accept(self, sender, m):
        if attempt := self.rounds.get(m.ballot):
            attempt["accepts"].add(sender)
            if len(attempt["accepts"]) == 2:
                self.send_to_all(Commit(m.ballot, attempt["value"]))
                self.answer(m.ballot, attempt["value"])

    def on_commit(self, sender, m):
        if m.ballot >= self.accepted:
            self.promised = max(self.promised, m.ballot)
            self.accepted, self.committed, self.value = m.ballot, True, m.value

    def on_round_timeout(self, ballot):
        self.answer(ballot, "timed out")

    def answer(self, ballot, result):
        client, number, _ = self.rounds.pop(ballot)["request"]
        self.cancel_timer(("round", ballot))
        self.send(client, ClientReply(number, ok=True, result=result))

class RepairedReplica(Replica):
    def finish_read(self, ballot, value):
        self.propose(ballot, value)

def read_settles_earlier_writes(world):
    if not world.recorded:
        return None
    answered = [call for call in world.history if call["result"] not in (None, "no answer")]
    write_ends = {call["command"]: call["completed"] for call in answered if call["command"] != "x"}
    reads = [call for call in answered if call["command"] == "x" and call["result"] != "timed out"]
    for later in reads:
        value = later["result"]
        for read in reads:
            if value in write_ends and read["result"] != value:
                if write_ends[value] < read["invoked"] and read["completed"] < later["invoked"]:
                    return f"after the write {value} had ended, one read missed it and a later one saw it"

def cluster(replica):
    return System(replica, nodes=3, clients=2, client=Driver, always=[read_settles_earlier_writes])

buggy, repaired = cluster(Replica), cluster(RepairedReplica)
KINDS = ["request", "crash", "restart", "reboot", "pause", "partition", "cut", "heal", "loss", "slow", "timeout"]
WORKLOAD = ["x={n}", "x"]
SCHEDULE = [
    at(1, "cut", source="n1", target="n3"),
    at(1, "pause", node="n2"),
    at(10, "request", command="x=1", to="n1"),
    at(60, "resume", node="n2"),
    at(61, "cut", source="n1", target="n2"),            # n2 has promised, but only n1 accepts
    at(400, "request", command="x", to="n2"),           # n2 and n3 know of no write
    at(600, "heal"),
    at(600, "crash", node="n3"),
    at(700, "request", command="x", to="n2"),           # n1 reports it
]
