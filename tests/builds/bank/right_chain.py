"""A right answer to `sharded-bank` that has no coordinator, no aborts and no redirects.

A request locks its shards in alphabetical order, the last one decides, and the outcome travels back along the chain.
A lock belongs to its shard and moves with it. No group knows where a shard is, so it asks all of them.
"""

from dslab import message
from dslab.lessons.sharded_bank.group import GROUPS, Group, as_node
from dslab.lessons.sharded_bank.rules import ACCOUNTS, HOMES, OPENING, parse


@message
class Note:
    kind: str
    shard: str
    rest: tuple
    label = "{kind} {shard}"


def path(command):
    return sorted(set(parse(command).shards))


class Bank(Group):
    replicated = ("held", "hops", "outgoing")

    def on_start(self):
        self.held = {}
        for shard, home in HOMES.items():
            if home == self.name:
                cash = {account: OPENING for account in ACCOUNTS if account[0] == shard}
                self.held[shard] = {"cash": cash, "last": {}, "queue": []}
        self.hops = dict.fromkeys(HOMES, 0)
        self.outgoing = {}

    def tell(self, kind, shard, *rest):
        for group in [self.name] if shard in self.held else GROUPS:
            self.send(group, Note(kind, shard, rest))

    def on_client_request(self, sender, m):
        self.tell("forward", path(m.command)[0], sender, m.number, m.command, {})

    def on_note(self, sender, m):
        if m.shard in self.held or m.kind in ("arrive", "arrived"):
            self.log(m.kind, m.shard, *m.rest)

    def on_tick(self):
        for shard in self.held:
            self.pass_on(shard)
        for shard, (to, hops, contents) in self.outgoing.items():
            self.send(to, Note("arrive", shard, (self.name, hops, contents)))

    def apply_forward(self, shard, client, number, command, seen):
        if shard not in self.held:
            return
        mine = self.held[shard]
        newest, _ = mine["last"].get(client, (0, None))
        if number == newest:
            self.pass_back(shard, client, command)
        elif number < newest:
            return
        elif parse(command).do == "move":
            mine["last"][client] = number, "ok"
            self.move(shard, parse(command).to, client, number)
        elif all(waiting[:2] != (client, number) for waiting in mine["queue"]):
            mine["queue"].append((client, number, command, seen))
            if len(mine["queue"]) == 1:
                self.pass_on(shard)

    def move(self, shard, to, client, number):
        if to == self.name:
            self.reply(client, number, "ok")
        else:  # the new group answers the client's retry
            self.hops[shard] += 1
            self.outgoing[shard] = to, self.hops[shard], self.held.pop(shard)

    def pass_on(self, shard):
        mine = self.held[shard]
        if not mine["queue"]:
            return
        client, number, command, seen = mine["queue"][0]
        seen = seen | mine["cash"]
        later = [other for other in path(command) if other > shard]
        if later:
            self.tell("forward", later[0], client, number, command, seen)
            return
        asked = parse(command)
        balances = [seen[account] for account in asked.accounts]
        result = balances[0] >= asked.amount if asked.do == "pay" else balances
        self.tell("outcome", shard, client, number, result)

    def apply_outcome(self, shard, client, number, result):
        mine = self.held.get(shard)
        if not (mine and mine["queue"] and mine["queue"][0][:2] == (client, number)):
            return
        command = mine["queue"].pop(0)[2]
        asked = parse(command)
        if result is True:
            for account, change in zip(asked.accounts, (-asked.amount, asked.amount), strict=True):
                if account in mine["cash"]:
                    mine["cash"][account] += change
        mine["last"][client] = number, result
        self.pass_back(shard, client, command)
        self.pass_on(shard)

    def pass_back(self, shard, client, command):
        number, result = self.held[shard]["last"][client]
        earlier = [other for other in path(command) if other < shard]
        if earlier:
            self.tell("outcome", earlier[-1], client, number, result)
        else:
            self.reply(client, number, result)

    def apply_arrive(self, shard, source, hops, contents):
        if hops > self.hops[shard]:
            self.held[shard] = contents
            self.hops[shard] = hops
        self.send(source, Note("arrived", shard, (hops,)))

    def apply_arrived(self, shard, hops):
        if shard in self.outgoing and self.outgoing[shard][1] == hops:
            del self.outgoing[shard]


Server = as_node(Bank)
