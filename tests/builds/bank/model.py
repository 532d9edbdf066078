"""Two-phase commit with presumed abort. The group that has a request's first shard coordinates it."""

from dslab import message
from dslab.lessons.sharded_bank.group import GROUPS, Group, as_node
from dslab.lessons.sharded_bank.rules import ACCOUNTS, HOMES, OPENING, parse


@message
class Prepare:
    attempt: int
    shard: str
    label = "prepare {shard}"


@message
class Vote:
    attempt: int
    shard: str
    ticket: int  # names this grant of the lock; 0 is a refusal
    money: dict
    label = ("{ticket=0?}{shard} is busy", "yes for {shard}")


@message
class Decide:
    attempt: int
    shard: str
    ticket: int
    money: dict  # the new balances; empty for an abort
    label = ("{money?}commit {shard}", "abort {shard}")


@message
class Done:
    attempt: int
    shard: str
    ticket: int
    label = "done {shard}"


@message
class Handover:
    shard: str
    version: int
    contents: dict
    client: str
    number: int
    label = "shard {shard}, version {version}"


@message
class Taken:
    shard: str
    version: int
    label = "has {shard}"


class Bank(Group):
    replicated = ("shards", "homes", "locks", "running", "leaving", "count")

    def on_start(self):
        self.shards = {
            shard: {"money": {one: OPENING for one in ACCOUNTS if one[0] == shard}, "sessions": {}}
            for shard, home in HOMES.items()
            if home == self.name
        }
        self.homes = {shard: (0, home) for shard, home in HOMES.items()}  # the newest move that it knows of
        self.locks, self.running, self.leaving, self.count = {}, {}, {}, 0
        self.again = {}  # requests to try again; if the leader loses them, their clients still retry

    def describe(self):
        return "; ".join(
            f"{shard}1={held['money'][shard + '1']}" + " locked" * (shard in self.locks)
            for shard, held in self.shards.items()
            if shard != "w"
        )

    def on_client_request(self, sender, m):
        shard = parse(m.command).shards[0]
        if shard in self.shards:
            self.log("request", sender, m.number, m.command)
        else:
            self.redirect(sender, m.number, self.homes[shard][1])

    def on_prepare(self, sender, m):
        if m.shard in self.shards:
            self.log("prepare", sender, *m)

    def on_vote(self, sender, m):
        self.log("vote", sender, *m)

    def on_decide(self, sender, m):
        self.log("decide", sender, *m)

    def on_done(self, sender, m):
        self.log("done", sender, *m)

    def on_handover(self, sender, m):
        self.log("install", sender, *m)

    def on_taken(self, sender, m):
        self.log("forget", *m)

    def on_tick(self):
        for client in list(self.again):
            if self.random.random() < 0.6:
                self.log("request", client, *self.again.pop(client))
        for attempt in self.running:
            self.push(attempt, everywhere=True)
        for shard in self.locks:
            self.vote(shard)
        for to, *parcel in self.leaving.values():
            self.send(to, Handover(*parcel))

    # ---- the coordinator

    def apply_request(self, client, number, command):
        asked = parse(command)
        shard = asked.shards[0]
        if shard not in self.shards:
            return self.redirect(client, number, self.homes[shard][1])
        newest, result = self.shards[shard]["sessions"].get(client, (0, None))
        if number <= newest:
            return self.reply(client, newest, result)
        undecided = [run for run in self.running.values() if not run["decided"]]
        if any(run["request"][:2] == (client, number) for run in undecided):
            return
        if shard in self.locks or any(parse(run["request"][2]).shards[0] == shard for run in undecided):
            self.again[client] = number, command
        elif asked.do == "move":
            self.give(shard, asked.to, client, number)
        else:
            self.count += 1
            self.running[self.count] = {"request": (client, number, command), "votes": {}, "decided": False}
            self.push(self.count)

    def push(self, attempt, everywhere=False):
        run = self.running[attempt]
        for shard in dict.fromkeys(parse(run["request"][2]).shards):
            if run["decided"] and shard in run["votes"]:
                group, ticket, money = run["votes"][shard]
                self.send(group, Decide(attempt, shard, ticket, money))
            elif not run["decided"] and shard not in run["votes"]:
                for group in GROUPS if everywhere else [self.homes[shard][1]]:
                    self.send(group, Prepare(attempt, shard))

    def apply_vote(self, group, attempt, shard, ticket, money):
        run = self.running.get(attempt)
        if run and not run["decided"] and shard not in run["votes"]:
            if not ticket:
                return self.abort(attempt)
            run["votes"][shard] = group, ticket, money
            if len(run["votes"]) == len(set(parse(run["request"][2]).shards)):
                self.decide(attempt)
        elif ticket and (not run or run["votes"].get(shard, ())[:2] != (group, ticket)):
            self.send(group, Decide(attempt, shard, ticket, {}))

    def abort(self, attempt):
        run = self.running.pop(attempt)
        self.again[run["request"][0]] = run["request"][1:]
        for shard, (group, ticket, _) in run["votes"].items():
            self.send(group, Decide(attempt, shard, ticket, {}))

    def decide(self, attempt):
        run = self.running[attempt]
        client, number, command = run["request"]
        do, shards, accounts, amount, _ = parse(command)
        money = {shard: vote[2] for shard, vote in run["votes"].items()}
        result = [money[one[0]][one] for one in accounts]
        if do == "pay" and (result := result[0] >= amount):
            money[shards[0]][accounts[0]] -= amount
            money[shards[1]][accounts[1]] += amount
        run["decided"] = True
        self.shards[shards[0]]["sessions"][client] = number, result
        self.reply(client, number, result)
        self.push(attempt)

    def apply_done(self, group, attempt, shard, ticket):
        run = self.running.get(attempt)
        if run and run["decided"] and run["votes"].get(shard, ())[:2] == (group, ticket):
            del run["votes"][shard]
            if not run["votes"]:
                del self.running[attempt]

    # ---- a participant

    def apply_prepare(self, coordinator, attempt, shard):
        if shard not in self.shards:
            return
        if shard not in self.locks:
            self.count += 1
            self.locks[shard] = coordinator, attempt, self.count
        if self.locks[shard][:2] == (coordinator, attempt):
            self.vote(shard)
        else:
            self.send(coordinator, Vote(attempt, shard, 0, {}))

    def vote(self, shard):
        coordinator, attempt, ticket = self.locks[shard]
        self.send(coordinator, Vote(attempt, shard, ticket, self.shards[shard]["money"]))

    def apply_decide(self, coordinator, attempt, shard, ticket, money):
        if self.locks.get(shard) == (coordinator, attempt, ticket):
            self.shards[shard]["money"].update(money)
            del self.locks[shard]
        if money:
            self.send(coordinator, Done(attempt, shard, ticket))

    # ---- moves

    def give(self, shard, to, client, number):
        self.shards[shard]["sessions"][client] = number, "ok"
        if to == self.name:
            return self.reply(client, number, "ok")
        version = self.homes[shard][0] + 1
        self.homes[shard] = version, to
        self.leaving[shard] = to, shard, version, self.shards.pop(shard), client, number
        self.send(to, Handover(*self.leaving[shard][1:]))

    def apply_install(self, sender, shard, version, contents, client, number):
        if version > self.homes[shard][0]:
            self.shards[shard], self.homes[shard] = contents, (version, self.name)
            self.reply(client, number, "ok")
        self.send(sender, Taken(shard, version))

    def apply_forget(self, shard, version):
        if shard in self.leaving and self.leaving[shard][2] == version:
            del self.leaving[shard]


Server = as_node(Bank)
