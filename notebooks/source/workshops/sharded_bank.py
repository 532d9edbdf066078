# %% [markdown] name="sharded-bank-title"
# # A sharded bank
#
# <!-- what counts -->
#
# You will build a bank whose accounts are spread over three replicated groups. Payments cross from one group to
# another, shards move while they are in use, and yet the clients must see a single bank. You choose the messages and
# the protocol.
#
# Finish [A whole Raft](whole-raft.ipynb) and [part 3.5](../03-storage.ipynb#transfer) first. The second half of
# [Your own store](your-store.ipynb#shards) is a short preparation for moving shards. We estimate ten hours, for 100 to
# 300 lines of code.

# %% name="sharded-bank-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("sharded-bank")

# %% [markdown] name="bank-why" tags=["why"]
# <a id="bank"></a>
# ## One bank on three logs
#
# A Raft group puts all its commands in one order, but every command passes through its one leader. A large store
# therefore splits its data into shards, and spreads them over many groups. No single log then orders a payment from one
# group to another, so the groups must agree on its outcome while their leaders crash and their messages are lost.

# %% name="bank-setup"
import dslab.lessons.sharded_bank.judge
from dslab import Lab, at, message
from dslab.lessons.sharded_bank.examples import example_bank
from dslab.lessons.sharded_bank.group import GROUPS, Group, as_node
from dslab.lessons.sharded_bank.own_raft import read_raft
from dslab.lessons.sharded_bank.rules import ACCOUNTS, HOMES, OPENING, bank, parse

dslab_own_raft = None

# %% [markdown] name="bank-watch-task" tags=["play"]
# ### Watch a working bank
#
# Each of the lanes A, B and C stands for a whole group. Account x1 is in group A, y1 is in group B, and both start with
# 100. c1 pays 30 from x1 to y1, and later c2 reads both accounts. This small bank cannot move shards.
#
# 1. Press play, and watch how long A keeps its lock.
# 2. Press *Start over*. Click the first message from A to B and choose *Drop*.

# %% name="bank-watch" tags=["play"] done=["answered('read x1 y1')", "did('drop' where source == 'A' and target == 'B') then answered('read x1 y1')"] fold=true targets=["*Play*", "*Start over*; A>B"]
Lab(example_bank(), seed=1, start=25, until=1_200, title="A working bank", schedule=[
    at(0, "request", client="c1", command="pay x1 y1 30"), at(500, "request", client="c2", command="read x1 y1")])

# %% [markdown] name="bank-break-task" tags=["play"]
# ### Break a careless bank
#
# The next bank answers a payment sooner, because the payer's group does not wait for the other group. Without faults,
# c2 reads the same balances as before.
#
# 1. Make money disappear: click one message and choose *Drop*.

# %% name="bank-break" tags=["play"] done=["did('drop') then violated()"] fold=true
Lab(example_bank(careless=True), seed=1, start=25, until=1_200, title="A careless bank", schedule=[
    at(0, "request", client="c1", command="pay x1 y1 30"), at(500, "request", client="c2", command="read x1 y1")])

# %% [markdown] name="bank-break-answer" tags=["play"]
# <details><summary>Which message is it, and would resending it be enough?</summary>
#
# Drop the payment from A to B. A has already taken the 30 and forgotten the payment, so c2 reads 70 and 100.
#
# If A resent the message until B confirmed it, the money would eventually arrive. Until then, however, a read could
# still return 70 and 100, which a single bank never would. The working bank keeps its lock until it knows the outcome,
# so such a read has to wait.
#
# </details>

# %% [markdown] name="sharded-bank-statement" tags=["exercise"]
# ### Exercise: write the bank (600 minutes)
#
# Write the class `Bank`, which contains the logic of one group. All three groups run it. You do not write Raft here,
# because each group comes with a replicated log. Keep the last line of the answer cell, which turns your class into a
# node for the checks and the lab.
#
# #### Accounts and commands
#
# `GROUPS` is `("A", "B", "C")`. There are four shards, and `HOMES` says where each one begins: w and x in A, y in B,
# and z in C. `ACCOUNTS` lists the eight accounts w1, w2, x1 and so on, whose letter names their shard. Each account
# starts with `OPENING`, which is 100.
#
# | command | effect | result |
# |---|---|---|
# | `pay x1 y1 30` | moves 30 from x1 to y1, unless x1 holds less | `True` if it did, else `False` |
# | `read x1 y1` | none | the list of the balances, such as `[70, 130]` |
# | `move x B` | takes shard x to group B | `"ok"` |
#
# A payment may name the same account twice, a read names one or more accounts, and a move may name the group that
# already has the shard. A payment returns `False` only for lack of money, so if you abort one, try it again.
#
# `parse(command)` returns a named tuple:
#
# | command | `do` | `shards` | `accounts` | `amount` | `to` |
# |---|---|---|---|---|---|
# | `pay x1 x2 30` | `"pay"` | `["x", "x"]` | `["x1", "x2"]` | `30` | `""` |
# | `read y1 x1` | `"read"` | `["y", "x"]` | `["y1", "x1"]` | `0` | `""` |
# | `move x B` | `"move"` | `["x"]` | `[]` | `0` | `"B"` |
#
# #### Clients
#
# - A request arrives in `on_client_request(self, sender, m)`, with `m.number` and `m.command`.
# - Each of the clients c1, c2 and c3 numbers its requests 1, 2, 3 and so on, and has one outstanding at a time. It
#   ignores replies to earlier requests and never crashes.
# - In the checks, a client first asks the group in which its command's first shard began, even if that shard has moved.
#   After 300 ms without a result, it asks the next group in turn, whichever redirects it has followed, and uses the
#   same number. Any group can thus get any request.
# - Any group may send the result. A group may also forward the request in a message of yours, redirect the client, or
#   ignore the request.
#
# #### Your class
#
# Your class has two kinds of method. *Handlers* run only at the leader, and propose *records* for the group's log. Once
# a record is committed, an `apply_` method runs on every server of the group. For example, this group counts requests,
# including retries:
#
# ```python
# class Counter(Group):
#     replicated = ("count",)
#
#     def on_start(self):
#         self.count = 0
#
#     def on_client_request(self, sender, m):
#         self.log("add", sender, m.number)
#
#     def apply_add(self, client, number):
#         self.count += 1
#         self.reply(client, number, self.count)
# ```
#
# You write these:
#
# - `replicated = ("count",)`: names the attributes in the group's *snapshot*. Handlers may read them, but only `apply_`
#   methods may change them.
# - `on_start(self)`: sets every attribute to its initial value, and can neither send nor log. It runs again for each
#   new leader, whose replicated attributes are then restored from the snapshot.
# - `on_client_request`, `on_prepare(self, sender, m)`: the handlers for requests and messages. A class `Prepare` with
#   `@message` above it arrives in `on_prepare`, and `sender` is then a group's name.
# - `on_tick(self)`: a handler that runs every 100 to 200 ms. There are no other timers and no clock.
# - `apply_add(self, ...)`: applies a record of the kind `"add"`. Its changes to the replicated attributes must depend
#   only on those attributes and the record.
# - `describe(self)`: returns a few words on the replicated state, such as `"x1=40 locked"`. The lab writes them on the
#   group's lane whenever they change.
#
# You can use these:
#
# - `self.name`, `self.random`: the group's name, and a source of random numbers that differs from server to server.
# - `self.log("add", *values)`: proposes a record, and returns before it is applied. The values must be literals:
#   numbers, strings, `True`, `False`, `None`, and plain tuples, lists, dicts and sets of these. To log the fields of a
#   message, pass `*m`.
# - `self.send(group, m)`: sends a message to a group's leader. If that is your own group, the handler runs as soon as
#   the current method returns.
# - `self.reply(client, number, result)`: sends a client its result.
# - `self.redirect(client, number, group)`: makes the client ask that group at once, and restarts its 300 ms. The client
#   ignores a redirect to the group that it asked last.
#
# An `apply_` method may log, send, reply and redirect too, but these calls have an effect only at the leader.
# Replicated attributes may hold the same kinds of value as a node's `durable` attributes. As in a node, your methods
# may not change global variables, call `hash` or use the modules `time` and `random`.
#
# To label a message's arrow in the lab, give its class a line such as `label = "lock {shard}?"`.
#
# #### System model
#
# - A record may be lost, but it is applied at most once, and in the same order on all servers. Other records may be
#   applied between your handler and its record, so check your conditions in the `apply_` method.
# - A new leader has only the replicated attributes. Whatever the old leader sent while applying a record may be lost,
#   and the new leader need not apply that record again.
# - A replaced leader may continue to receive messages and run handlers on its outdated state, but it commits nothing.
# - A message takes 5 to 15 ms, so messages can overtake each other. Any message, including one to or from a client, can
#   also be lost, delayed or duplicated. Nobody lies.
# - In steps 1 to 8, each group is one node, which commits one record every 10 ms. A crash and a restart of that node
#   stand for a change of leader. A group may be without a leader for 6,000 ms.
# - During grading, your code may compute for 40 seconds per check, and for four minutes in all. A run may have at most
#   50,000 events, such as deliveries, ticks and commits, even if it lasts 45 seconds as in step 7.
#
# #### What must hold
#
# - **Strictly serializable.** The results look as if a single bank had run each request once, at some moment between
#   its start and its reply.
# - **Requests are answered.** A client gets its result within 5,000 ms after it sent the request or the last fault
#   ended, whichever is later.
# - **Independent groups.** While a group is down for good, a request is still answered if its shards are in running
#   groups and no waiting request uses them. You may therefore lock whole shards. A shard stays in its group until a
#   `move` takes it elsewhere, and a `move` to the group that is down may wait forever.
# - **Bounded state.** The three snapshots together hold at most 20 more values after 180 requests than after 24. Every
#   key, item and container counts as a value, and so does every 20 characters of a long string or number.
#
# The checks know nothing about your design. They play a few requests, and then repeat them with a fault at each message
# that your bank has sent, and with some pairs of faults. Unless a group stays down, a run ends with a read of the
# accounts that it has used.
#
# Work through the nine steps below the answer cell in order, and rerun the earlier checks after each change. Read all
# nine before you choose a design, although the first three contain no `move`.

# %% name="sharded-bank-exercise" tags=["exercise"] points=9 learned="Three replicated groups can act as one bank, even while their leaders change and their shards move."
### BEGIN SOLUTION
### STUB # Define your messages here.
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
### END SOLUTION


class Bank(Group):
    ### BEGIN SOLUTION
    ### STUB replicated = ()
    replicated = ("shards", "homes", "versions", "locks", "attempts", "leaving", "last_id")
    ### END SOLUTION

    def on_start(self):
        ### BEGIN SOLUTION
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
        ### END SOLUTION

    def describe(self):
        ### BEGIN SOLUTION
        ### STUB return ""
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
        ### END SOLUTION

    def on_client_request(self, sender, m):
        ### BEGIN SOLUTION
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
        ### END SOLUTION


Server = as_node(Bank)

# %% [markdown] name="sharded-bank-hints" tags=["hints"]
# 1. Start with a payment inside one shard, and watch it in the lab below the checks. Let each handler only log what has
#    arrived, and take every decision in an `apply_` method. Each step has further hints above its check.
# 2. Treat a group as one reliable participant in two-phase commit, whose disk is its log. Keep a record of everything
#    that is unfinished in the replicated attributes, and let `on_tick` resend the message that would finish it.

# %% name="sharded-bank-mutant-without-the-log" tags=["mutant"] property="the followers will not have this change"
class Bank(Group):
    """The leader changes the balances in a handler."""
    replicated = ("money",)

    def on_start(self):
        self.money = dict.fromkeys(ACCOUNTS, OPENING)

    def on_client_request(self, sender, m):
        command = parse(m.command)
        if command.do == "pay":
            self.money[command.accounts[0]] -= command.amount
            self.money[command.accounts[1]] += command.amount
        self.reply(sender, m.number, True)


Server = as_node(Bank)

# %% name="sharded-bank-mutant-alone" tags=["mutant"] property="which no order of the requests explains"
class Bank(Group):
    """Each group keeps its own copy of all accounts, and tells the others nothing."""
    replicated = ("money",)

    def on_start(self):
        self.money = dict.fromkeys(ACCOUNTS, OPENING)

    def on_client_request(self, sender, m):
        self.log("run", sender, m.number, m.command)

    def apply_run(self, client, number, text):
        command = parse(text)
        outcome = [self.money[account] for account in command.accounts]
        if command.do == "pay":
            outcome = outcome[0] >= command.amount
            if outcome:
                self.money[command.accounts[0]] -= command.amount
                self.money[command.accounts[1]] += command.amount
        self.reply(client, number, "ok" if command.do == "move" else outcome)


Server = as_node(Bank)

# %% [markdown] name="bank-step-transfers" tags=["explain"]
# #### Step 1: transfers
#
# Implement `pay` and `read`. There are no faults yet, but requests overlap, and two payments may need the same shards
# in opposite order.
#
# <details><summary>Hint: What keeps a read from seeing half of a payment?</summary>
#
# A read needs locks just as a payment does. Hold every lock of a request until its outcome is decided.
#
# </details>
#
# <details><summary>Hint: Two requests wait for each other.</summary>
#
# Either acquire locks in one fixed order, or refuse a request that finds a shard locked, release its other locks and
# retry it after a random number of ticks.
#
# </details>

# %% name="sharded-bank-check" tags=["check"] points=1 title="Step 1: pays and reads across groups"
import dslab.lessons.sharded_bank.judge

dslab.lessons.sharded_bank.judge.judge_step("sharded-bank", Server, "transfers")

# %% [markdown] name="bank-step-messages" tags=["explain"]
# #### Step 2: lost and repeated messages
#
# Any message may now be lost, arrive late or arrive twice. Each request must still take effect exactly once.
#
# <details><summary>Hint: Who resends what?</summary>
#
# Whoever waits for an answer resends its message in `on_tick`. The receiver must answer a repeated message again,
# without repeating its effect. Keep each client's latest number and result, as you did in *A whole Raft*.
#
# </details>
#
# <details><summary>Hint: A message arrives after its request is over.</summary>
#
# Let every message say which attempt it belongs to. If a late message can acquire a lock, somebody must notice and
# release that lock.
#
# </details>

# %% name="sharded-bank-check-messages" tags=["check"] points=1 title="Step 2: survives lost, late and repeated messages"
import dslab.lessons.sharded_bank.judge

dslab.lessons.sharded_bank.judge.judge_step("sharded-bank", Server, "messages")

# %% [markdown] name="bank-step-leaders" tags=["explain"]
# #### Step 3: new leaders
#
# A leader may be replaced at any moment, also together with a lost or repeated message. Its successor may take 6,000 ms
# to appear.
#
# <details><summary>Hint: What must the new leader know?</summary>
#
# Other groups rely on every vote and decision that the old leader has sent. Commit the record first, and send the
# message from its `apply_` method.
#
# </details>
#
# <details><summary>Hint: May a group give up waiting?</summary>
#
# A coordinator may abort by committing that decision, unless it has already decided. A participant that has voted yes
# must keep its lock until it learns the outcome, however long that takes.
#
# </details>

# %% name="sharded-bank-check-leaders" tags=["check"] points=1 title="Step 3: survives changes of leader"
import dslab.lessons.sharded_bank.judge

dslab.lessons.sharded_bank.judge.judge_step("sharded-bank", Server, "leaders")

# %% [markdown] name="bank-step-moves" tags=["explain"]
# #### Step 4: moving shards
#
# Implement `move`. Shards move during payments and back again, while a message or a leader is lost. Either
# group may be without a leader for 6,000 ms in the middle of a move.
#
# <details><summary>Hint: What travels with a shard?</summary>
#
# A retry may reach the shard's new group, so the deduplication table must move with the balances. Either wait until the
# shard is unlocked, or move its lock too. Keep a copy until the new group confirms that it has the shard.
#
# </details>
#
# <details><summary>Hint: A shard arrives twice, or cannot be found.</summary>
#
# Count each shard's moves, so that a group can recognise an old handover. What a group knows about another's shards may
# be out of date, but it can always ask all three groups.
#
# </details>

# %% name="sharded-bank-check-moves" tags=["check"] points=1 title="Step 4: moves shards while they are in use"
import dslab.lessons.sharded_bank.judge

dslab.lessons.sharded_bank.judge.judge_step("sharded-bank", Server, "moves")

# %% [markdown] name="bank-step-old-leader" tags=["explain"]
# #### Step 5: an old leader
#
# The lane A0 or B0 is a leader that was replaced before the first request, but does not know it. It receives everything
# that is sent to its group, and its messages carry the group's name.
#
# <details><summary>Hint: What can the old leader still do?</summary>
#
# It runs handlers on the initial state, but never an `apply_` method. Look for a handler that answers from what it
# reads, such as a balance or the absence of a transaction.
#
# </details>

# %% name="sharded-bank-check-old-leader" tags=["check"] points=1 title="Step 5: is not misled by an old leader"
import dslab.lessons.sharded_bank.judge

dslab.lessons.sharded_bank.judge.judge_step("sharded-bank", Server, "old leader")

# %% [markdown] name="bank-step-independence" tags=["explain"]
# #### Step 6: independent groups
#
# One group goes down for good, at least 5,000 ms after any earlier request or fault. Shards may have passed through it
# before. Requests that need this group may wait forever, but the others must be answered.
#
# <details><summary>Hint: Why does an unrelated request wait?</summary>
#
# Look for a lock or queue that covers a whole group, for a move that stops other shards, and for a group that takes
# part in requests without holding any of their shards.
#
# </details>

# %% name="sharded-bank-check-independence" tags=["check"] points=1 title="Step 6: keeps serving while a group is down"
import dslab.lessons.sharded_bank.judge

dslab.lessons.sharded_bank.judge.judge_step("sharded-bank", Server, "independence")

# %% [markdown] name="bank-step-size" tags=["explain"]
# #### Step 7: bounded state
#
# The check compares your snapshots after 24 requests and after 180. They must not grow with the number of requests.
#
# <details><summary>Hint: When may a group forget?</summary>
#
# A client's new request shows that its earlier ones are over. A coordinator may forget a commit once every participant
# has confirmed it. It need not remember an abort at all, if it treats every unknown attempt as aborted.
#
# </details>

# %% name="sharded-bank-check-size" tags=["check"] points=1 title="Step 7: keeps its snapshots small"
import dslab.lessons.sharded_bank.judge

dslab.lessons.sharded_bank.judge.judge_step("sharded-bank", Server, "size")

# %% [markdown] name="bank-step-mixed" tags=["explain"]
# #### Step 8: everything mixed
#
# Moves and random requests now meet several faults at once. This step demands nothing new.
#
# <details><summary>Hint: Where do I start with a long run?</summary>
#
# The check has already removed the requests and faults that it could. For each remaining fault, ask which rule should
# have made it harmless, and whether that rule still holds after a move.
#
# </details>

# %% name="sharded-bank-check-mixed" tags=["check"] points=1 title="Step 8: survives mixed faults"
import dslab.lessons.sharded_bank.judge

dslab.lessons.sharded_bank.judge.judge_step("sharded-bank", Server, "mixed")

# %% [markdown] name="bank-step-raft" tags=["explain"]
# #### Step 9: on Raft
#
# The same class now runs on three groups of three Raft servers, whose leaders crash or are cut off from their
# followers. Nine servers do not fit into a lab's lanes, so a failed check lists their states instead.
#
# To run the bank on your own Raft as well, save [A whole Raft](whole-raft.ipynb), set `use_mine` to `True` and run the
# next cell. The check tells you if the bank fails only on your Raft. Grading always uses the course's Raft.
#
# <details><summary>Hint: Why does only this step fail?</summary>
#
# For the first time, followers run your `apply_` methods too. Compare the states within one group. A follower may be a
# few records behind, but any other difference means that such a method draws a random number, or depends on an
# attribute that is not replicated.
#
# </details>

# %% name="bank-raft" tags=["play"]
use_mine = False

dslab_own_raft = read_raft("whole-raft.ipynb") if use_mine else None

# %% name="sharded-bank-check-raft" tags=["check"] points=1 title="Step 9: runs on three Raft groups"
import dslab.lessons.sharded_bank.judge

dslab.lessons.sharded_bank.judge.judge_step("sharded-bank", Server, "raft", raft=dslab_own_raft)

# %% [markdown] name="bank-own-task" tags=["play"]
# ### Watch your bank
#
# This lab runs your class, and checks that its results are strictly serializable. Use it from your first payment
# onwards. To add an old leader, pass `old="A0"` to `bank`.
#
# 1. Press *Request* and *Send* `pay x1 y1 30`.
# 2. Press *Request* and *Send* `move x B`.

# %% name="bank-own" tags=["play"] done=["answered('pay x1 y1 30')", "answered('move x B')"]
Lab(bank(Server), seed=1, title="Your own bank")

# %% [markdown] name="bank-summary" tags=["reflect"]
# ### In short
#
# Replication turns a group of servers into one participant that keeps its promises, provided that each promise is in
# the log before anybody hears of it. Locks that are held until the outcome is known then put the requests of all groups
# in a single order. A request still waits while one of its groups is down, but a majority of that group is now enough
# to end the wait.

# %% [markdown] name="bank-reading" tags=["reading"]
# ### Reading
#
# - Corbett and others, "Spanner: Google's Globally-Distributed Database" (2012), §2.1 and §4.2.1, on two-phase commit
#   between Paxos groups.
# - Mohan, Lindsay and Obermarck, "Transaction Management in the R* Distributed Database Management System" (1986), on
#   presumed abort.
# - The sharded stores in MIT's course 6.5840 and in the University of Washington's DSLabs add a service that decides
#   where each shard belongs.
