# Multi-writer ABD: a request is a generator that yields two phases, a timer repeats them, reads always write back.
from collections.abc import Generator
from dataclasses import dataclass, field

from dslab import ClientReply, Node, message

RESEND = 50


@dataclass(frozen=True, order=True)
class Tag:
    counter: int = 0
    writer: str = ""
    nonce: int = 0  # tells apart the writes of one server, also across restarts


@message
class Query:
    phase: int
    key: str


@message
class QueryReply:
    phase: int
    tag: Tag
    value: str | None


@message
class Update:
    phase: int
    key: str
    tag: Tag
    value: str | None


@message
class UpdateAck:
    phase: int


@dataclass
class Phase:
    request: Query | Update
    operation: Generator
    replies: dict = field(default_factory=dict)


class Store(Node):
    durable = {"registers": {}}  # key: (tag, value)

    def on_start(self):
        self.servers = [self.id, *self.peers]
        self.phases = {}

    # Coordinator

    def on_client_request(self, sender, m):
        self.resume(self.operation(sender, m), None)

    def operation(self, client, m):
        key, is_write, value = m.command.partition("=")
        replies = yield Query(self.fresh(), key)
        newest = max(replies, key=lambda reply: reply.tag)
        if is_write:
            yield Update(self.fresh(), key, Tag(newest.tag.counter + 1, self.id, self.fresh()), value)
            self.send(client, ClientReply(m.number, ok=True))
        else:
            yield Update(self.fresh(), key, newest.tag, newest.value)
            self.send(client, ClientReply(m.number, ok=True, result=newest.value))

    def fresh(self):
        return self.random.getrandbits(64)

    def resume(self, operation, replies):
        try:
            request = operation.send(replies)
        except StopIteration:
            return
        if not self.phases:
            self.set_timer("resend", after=RESEND)
        self.phases[request.phase] = phase = Phase(request, operation)
        self.transmit(phase)

    def transmit(self, phase):
        for server in self.servers:
            if server not in phase.replies:
                self.send(server, phase.request)

    def on_resend_timeout(self):
        for phase in self.phases.values():
            self.transmit(phase)
        if self.phases:
            self.set_timer("resend", after=RESEND)

    def collect(self, sender, m):
        if (phase := self.phases.get(m.phase)) is None:
            return
        phase.replies[sender] = m
        if 2 * len(phase.replies) > len(self.servers):
            del self.phases[m.phase]
            self.resume(phase.operation, list(phase.replies.values()))

    on_query_reply = on_update_ack = collect

    # Replica

    def register(self, key):
        return self.registers.get(key, (Tag(), None))

    def on_query(self, sender, m):
        self.send(sender, QueryReply(m.phase, *self.register(m.key)))

    def on_update(self, sender, m):
        if m.tag > self.register(m.key)[0]:
            self.registers[m.key] = (m.tag, m.value)
        self.send(sender, UpdateAck(m.phase))
