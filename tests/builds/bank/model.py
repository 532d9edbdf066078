"""The model answer to `sharded-bank`. A test keeps it equal to the one in the workshop's source."""

from dslab import message
from dslab.lessons.sharded_bank.group import GROUPS, Group, as_node
from dslab.lessons.sharded_bank.rules import ACCOUNTS, HOMES, OPENING, parse

# This design is two-phase commit with presumed abort. The group that holds a request's first shard coordinates it.
RETRY_CHANCE = 0.6  # per tick, so that two requests that have aborted each other do not keep colliding
REFUSED = 0  # the ticket of a vote against an attempt


@message
class Prepare:
    attempt: int
    shard: str
    label = "prepare {shard}"


@message
class Vote:
    attempt: int
    shard: str
    ticket: int  # names this grant of the lock, since a late Prepare can acquire it again for the same attempt
    money: dict
    label = ("{ticket=0?}{shard} is busy", "yes for {shard}")


@message
class Decide:
    attempt: int
    shard: str
    ticket: int
    money: dict  # the new balances, or empty for an abort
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
    replicated = ("shards", "homes", "versions", "locks", "attempts", "leaving", "last_id")

    def on_start(self):
        self.shards = {}
        for shard, home in HOMES.items():
            if home == self.name:
                money = {account: OPENING for account in ACCOUNTS if account.startswith(shard)}
                # Each client's latest number and result belong to the shard, because a retry follows it when it moves.
                self.shards[shard] = {"money": money, "sessions": {}}
        self.homes = dict(HOMES)  # may be out of date, since only two groups hear of a move
        self.versions = dict.fromkeys(HOMES, 0)  # how often each shard has moved, as far as this group knows
        self.locks = {}  # shard -> (coordinator, attempt, ticket)
        self.attempts = {}  # the unfinished attempts that this group coordinates, by their ids
        self.leaving = {}  # the handovers that are not confirmed yet, by shard
        self.last_id = 0  # numbers both attempts and tickets
        # A new leader may lose these requests, because their clients retry anyway.
        self.postponed = {}

    def describe(self):
        labels = []
        for shard, contents in self.shards.items():
            if shard == "w":  # a lane has little room, and few runs use this shard
                continue
            account = f"{shard}1"
            balance = contents["money"][account]
            label = f"{account}={balance}"
            if shard in self.locks:
                label += " locked"
            labels.append(label)
        return "; ".join(labels)

    def on_client_request(self, sender, m):
        # Handlers decide nothing, because they may run at an old leader. A wrong redirect only costs time.
        shard = parse(m.command).shards[0]
        if shard in self.shards:
            self.log("request", sender, m.number, m.command)
        else:
            self.redirect(sender, m.number, self.homes[shard])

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
        self.log("handover", sender, *m)

    def on_taken(self, sender, m):
        self.log("taken", *m)

    def on_tick(self):
        """Resends whatever is unfinished, which repairs both a lost message and a change of leader."""
        for client in list(self.postponed):
            if self.random.random() < RETRY_CHANCE:
                number, command = self.postponed.pop(client)
                self.log("request", client, number, command)
        for attempt, attempt_state in self.attempts.items():
            if attempt_state["decided"]:
                self.send_commits(attempt)
            else:
                # A shard that stays silent may have moved without this group's knowledge.
                self.send_prepares(attempt, to_all_groups=True)
        # A repeated vote also asks for the outcome, which is how a lock that nobody wants is released.
        for shard in self.locks:
            self.send_vote(shard)
        for shard in self.leaving:
            self.send_handover(shard)

    # The coordinator

    def apply_request(self, client, number, command):
        request = parse(command)
        shard = request.shards[0]
        if shard not in self.shards:  # it has left since the handler ran
            self.redirect(client, number, self.homes[shard])
            return
        sessions = self.shards[shard]["sessions"]
        latest_number, latest_result = sessions.get(client, (0, None))
        if number <= latest_number:
            self.reply(client, latest_number, latest_result)
            return
        undecided = [progress for progress in self.attempts.values() if not progress["decided"]]
        if any(progress["client"] == client and progress["number"] == number for progress in undecided):
            return  # a second attempt at this request could commit too
        # An attempt stores its result in its first shard, which must therefore stay even before it is locked.
        is_reserved = any(progress["shards"][0] == shard for progress in undecided)
        if shard in self.locks or is_reserved:
            self.postponed[client] = number, command
        elif request.do == "move":
            self.move(shard, request.to, client, number)
        else:
            self.begin(client, number, command)

    def begin(self, client, number, command):
        self.last_id += 1
        attempt = self.last_id
        # A request may name a shard twice, but needs only one vote for it.
        shards = list(dict.fromkeys(parse(command).shards))
        self.attempts[attempt] = {
            "client": client,
            "number": number,
            "command": command,
            "shards": shards,
            "votes": {},
            "decided": False,
        }
        self.send_prepares(attempt)

    def send_prepares(self, attempt, to_all_groups=False):
        progress = self.attempts[attempt]
        for shard in progress["shards"]:
            if shard not in progress["votes"]:
                groups = GROUPS if to_all_groups else [self.homes[shard]]
                for group in groups:
                    self.send(group, Prepare(attempt, shard))

    def apply_vote(self, group, attempt, shard, ticket, money):
        progress = self.attempts.get(attempt)
        is_awaited = progress is not None and not progress["decided"] and shard not in progress["votes"]
        if not is_awaited:
            # An attempt commits only the grants that it has counted, so any other grant can be released.
            if ticket != REFUSED and not self.has_counted(group, attempt, shard, ticket):
                self.send(group, Decide(attempt, shard, ticket, {}))
        elif ticket == REFUSED:
            # Waiting for the lock could deadlock with a request that takes the same shards in another order.
            self.abort(attempt)
        else:
            progress["votes"][shard] = {"group": group, "ticket": ticket, "money": money}
            if len(progress["votes"]) == len(progress["shards"]):
                self.commit(attempt)

    def has_counted(self, group, attempt, shard, ticket):
        """Tells whether the attempt still holds the vote for this grant of the shard's lock."""
        if attempt not in self.attempts:
            return False
        vote = self.attempts[attempt]["votes"].get(shard)
        return vote is not None and vote["group"] == group and vote["ticket"] == ticket

    def abort(self, attempt):
        # An abort can be forgotten at once, because `apply_vote` treats an unknown attempt as aborted.
        progress = self.attempts.pop(attempt)
        client = progress["client"]
        self.postponed[client] = progress["number"], progress["command"]
        for shard, vote in progress["votes"].items():
            self.send(vote["group"], Decide(attempt, shard, vote["ticket"], {}))

    def commit(self, attempt):
        # All of the request's shards are locked now, so this is its moment in the serial order.
        progress = self.attempts[attempt]
        request = parse(progress["command"])
        result = self.execute(request, progress["votes"])
        progress["decided"] = True
        client = progress["client"]
        number = progress["number"]
        first_shard = request.shards[0]
        self.shards[first_shard]["sessions"][client] = number, result
        self.reply(client, number, result)
        self.send_commits(attempt)

    def execute(self, request, votes):
        """Returns the result of a read or a payment, and leaves the new balances in `votes`."""
        money = {shard: vote["money"] for shard, vote in votes.items()}
        if request.do == "read":
            return [money[shard][account] for shard, account in zip(request.shards, request.accounts, strict=True)]
        payer_shard, payee_shard = request.shards
        payer, payee = request.accounts
        if money[payer_shard][payer] < request.amount:
            return False
        money[payer_shard][payer] -= request.amount
        money[payee_shard][payee] += request.amount
        return True

    def send_commits(self, attempt):
        progress = self.attempts[attempt]
        for shard in progress["shards"]:
            vote = progress["votes"].get(shard)
            if vote is not None:  # otherwise, this shard has already confirmed the commit
                self.send(vote["group"], Decide(attempt, shard, vote["ticket"], vote["money"]))

    def apply_done(self, group, attempt, shard, ticket):
        if not self.has_counted(group, attempt, shard, ticket):
            return
        progress = self.attempts[attempt]
        if progress["decided"]:
            del progress["votes"][shard]
            # If a commit were forgotten any earlier, a participant that asks again would be told to abort.
            if not progress["votes"]:
                del self.attempts[attempt]

    # A participant

    def apply_prepare(self, coordinator, attempt, shard):
        if shard not in self.shards:
            return
        if shard not in self.locks:
            self.last_id += 1
            self.locks[shard] = coordinator, attempt, self.last_id
        lock_coordinator, lock_attempt, _ = self.locks[shard]
        if lock_coordinator == coordinator and lock_attempt == attempt:
            self.send_vote(shard)
        else:
            self.send(coordinator, Vote(attempt, shard, REFUSED, {}))

    def send_vote(self, shard):
        coordinator, attempt, ticket = self.locks[shard]
        money = self.shards[shard]["money"]
        self.send(coordinator, Vote(attempt, shard, ticket, money))

    def apply_decide(self, coordinator, attempt, shard, ticket, money):
        # A decision counts only for the grant that it names, so a repeated commit cannot overwrite newer balances.
        if self.locks.get(shard) == (coordinator, attempt, ticket):
            self.shards[shard]["money"].update(money)
            del self.locks[shard]
        # A repeated commit is confirmed again, since the first confirmation may have been lost.
        if money:
            self.send(coordinator, Done(attempt, shard, ticket))

    # Moving a shard

    def move(self, shard, to, client, number):
        self.shards[shard]["sessions"][client] = number, "ok"
        if to == self.name:
            self.reply(client, number, "ok")
            return
        self.homes[shard] = to
        self.versions[shard] += 1
        contents = self.shards.pop(shard)
        # Until the new group confirms the handover, this may be the only copy of the shard.
        self.leaving[shard] = {
            "to": to,
            "version": self.versions[shard],
            "contents": contents,
            "client": client,
            "number": number,
        }
        self.send_handover(shard)

    def send_handover(self, shard):
        parcel = self.leaving[shard]
        handover = Handover(shard, parcel["version"], parcel["contents"], parcel["client"], parcel["number"])
        self.send(parcel["to"], handover)

    def apply_handover(self, sender, shard, version, contents, client, number):
        # A late copy must not bring back a shard that has since changed or moved on.
        if version > self.versions[shard]:
            self.shards[shard] = contents
            self.homes[shard] = self.name
            self.versions[shard] = version
            self.reply(client, number, "ok")
        self.send(sender, Taken(shard, version))

    def apply_taken(self, shard, version):
        # The shard may have returned and left again, and a late confirmation must not discard that newer copy.
        if shard in self.leaving and self.leaving[shard]["version"] == version:
            del self.leaving[shard]


Server = as_node(Bank)
