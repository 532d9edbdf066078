# A Node that sends to itself too, repeats its messages, saves in batches, and writes back only if a majority disagrees.
# Random numbers name its rounds and break the ties of its versions.
from dataclasses import dataclass, field

from dslab import ClientReply, Node, message


@message
class Call:
    tag: int
    key: str
    entry: object


@message
class Back:
    tag: int
    entry: object


@dataclass
class Round:
    client: str
    number: int
    key: str
    write: object
    entry: object = None
    old: bool = False
    heard: dict = field(default_factory=dict)


EMPTY = (0, 0, None)


class Store(Node):
    durable = {"saved": {}}
    shows = ("saved",)

    def on_start(self):
        self.everybody = sorted([self.id, *self.peers])
        self.rounds, self.batch = {}, []
        self.set_timer("again", after=30)

    def begin(self, one):
        tag = self.random.getrandbits(60)
        self.rounds[tag] = one
        for server in self.everybody:
            self.send(server, Call(tag, one.key, one.entry))

    def on_again_timeout(self):
        self.set_timer("again", after=30)
        for tag, one in self.rounds.items():
            for server in self.everybody:
                if one.old and server not in one.heard:
                    self.send(server, Call(tag, one.key, one.entry))
            one.old = True

    def on_client_request(self, sender, m):
        key, *value = m.command.split("=")
        self.begin(Round(sender, m.number, key, int(value[0]) if value else None))

    def on_call(self, sender, m):
        if m.entry is None:
            self.send(sender, Back(m.tag, self.saved.get(m.key, EMPTY)))
            return
        if not self.batch:
            self.set_timer("save", after=8)
        self.batch.append((sender, m.tag, m.key, m.entry))

    def on_save_timeout(self):
        for sender, tag, key, entry in self.batch:
            if entry[:2] > self.saved.get(key, EMPTY)[:2]:
                self.saved[key] = entry
            self.send(sender, Back(tag, None))
        self.batch = []

    def on_back(self, sender, m):
        one = self.rounds.get(m.tag)
        if one is None:
            return
        one.heard[sender] = m.entry
        if 2 * len(one.heard) <= len(self.everybody):
            return
        del self.rounds[m.tag]
        if one.entry is not None:
            self.send(one.client, ClientReply(one.number, ok=True, result=one.entry[2]))
            return
        newest = max(one.heard.values(), key=lambda entry: entry[:2])
        if one.write is not None:
            newest = (newest[0] + 1, self.random.getrandbits(60), one.write)
        elif len(set(one.heard.values())) == 1:
            self.send(one.client, ClientReply(one.number, ok=True, result=newest[2]))
            return
        self.begin(Round(one.client, one.number, one.key, None, newest))
