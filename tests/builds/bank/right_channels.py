"""A right answer to `sharded-bank` that hides all faults in ordered, exactly-once channels between the groups.

A request queues for its shards in alphabetical order, and the last one decides and releases them all. A group learns
of every move, so it never has to ask where a shard is.
"""

from dslab import message
from dslab.lessons.sharded_bank.group import GROUPS, Group, as_node
from dslab.lessons.sharded_bank.rules import ACCOUNTS, HOMES, OPENING, parse


@message
class Post:
    seq: int
    item: tuple


@message
class Got:
    seq: int


class Bank(Group):
    replicated = ("shards", "where", "out", "sent", "seen")

    def on_start(self):
        self.shards = {
            name: {"money": {account: OPENING for account in ACCOUNTS if account[0] == name}, "queue": [], "done": {}}
            for name in HOMES
            if HOMES[name] == self.name
        }
        self.where = {name: (0, HOMES[name]) for name in HOMES}
        self.out = {group: [] for group in GROUPS}
        self.sent = {group: 0 for group in GROUPS}
        self.seen = {group: 0 for group in GROUPS}

    def describe(self):
        return " ".join(name + "*" * len(value["queue"]) for name, value in sorted(self.shards.items()))

    def post(self, group, *item):
        self.sent[group] += 1
        self.out[group].append((self.sent[group], item))
        self.send(group, Post(self.sent[group], item))

    def on_tick(self):
        for group in GROUPS:
            for seq, item in self.out[group]:
                self.send(group, Post(seq, item))

    def on_post(self, sender, m):
        self.log("post", sender, *m)

    def apply_post(self, sender, seq, item):
        if seq == self.seen[sender] + 1:
            self.seen[sender] = seq
            self.route(*item)
        self.send(sender, Got(self.seen[sender]))

    def on_got(self, sender, m):
        if self.out[sender] and self.out[sender][0][0] <= m.seq:
            self.log("got", sender, m.seq)

    def apply_got(self, sender, seq):
        self.out[sender] = [post for post in self.out[sender] if post[0] > seq]

    def route(self, kind, name, *rest):
        if kind in ("ship", "news") or name in self.shards:
            getattr(self, "do_" + kind)(name, *rest)
        else:
            self.post(self.where[name][1], kind, name, *rest)

    def on_client_request(self, sender, m):
        self.log("request", sender, m.number, m.command)

    def apply_request(self, client, number, command):
        name = min(parse(command).shards)
        if name not in self.shards:
            self.redirect(client, number, self.where[name][1])
            return
        last, result = self.shards[name]["done"].get(client, (0, None))
        if number > last:
            self.shards[name]["done"][client] = (number, None)
            self.do_visit(name, (client, number, command, {}))
        elif number == last and result is not None:
            self.reply(client, number, result)

    def do_visit(self, name, job):
        self.shards[name]["queue"].append(job)
        if len(self.shards[name]["queue"]) == 1:
            self.serve(name)

    def serve(self, name):
        client, number, command, money = self.shards[name]["queue"][0]
        asked = parse(command)
        if asked.do == "move":
            epoch = self.where[name][0] + 1
            if asked.to == self.name:
                self.reply(client, number, "ok")
                self.do_release(name, client, number, "ok", {})
                return
            self.where[name] = (epoch, asked.to)
            self.post(asked.to, "ship", name, epoch, self.shards.pop(name))
            return
        money = {
            **money,
            **{account: value for account, value in self.shards[name]["money"].items() if account in asked.accounts},
        }
        later = [other for other in asked.shards if other > name]
        if later:
            self.route("visit", min(later), (client, number, command, money))
            return
        if asked.do == "read":
            result = [money[account] for account in asked.accounts]
        else:
            result = money[asked.accounts[0]] >= asked.amount
            if result:
                money[asked.accounts[0]] -= asked.amount
                money[asked.accounts[1]] += asked.amount
        self.reply(client, number, result)
        for other in sorted(set(asked.shards)):
            self.route("release", other, client, number, result, money)

    def do_release(self, name, client, number, result, money):
        shard = self.shards[name]
        shard["money"].update({account: value for account, value in money.items() if account[0] == name})
        if shard["done"].get(client) == (number, None):
            shard["done"][client] = (number, result)
        shard["queue"].pop(0)
        if shard["queue"]:
            self.serve(name)

    def do_ship(self, name, epoch, shard):
        self.shards[name] = shard
        self.where[name] = (epoch, self.name)
        for group in GROUPS:
            if group != self.name:
                self.post(group, "news", name, epoch, self.name)
        self.serve(name)

    def do_news(self, name, epoch, group):
        if epoch > self.where[name][0]:
            self.where[name] = (epoch, group)


Server = as_node(Bank)
