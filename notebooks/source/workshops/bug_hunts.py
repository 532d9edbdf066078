# %% [markdown] name="hunts-title"
# # Bug hunts
#
# Each of these four protocols looks right, and works when you first try it. Each also contains a bug that really
# happened, in a much simplified form. You will write down what the protocol must guarantee, make a search find a run
# that violates it, watch that run, and repair the code.
#
# A hunt takes about 20 minutes and earns no marks. The hunts are independent of each other.
#
# | hunt | best after |
# |---|---|
# | [The bank that paid too much](#bank) | 01 Introduction |
# | [The follower that fell out of step](#follower) | 02 Consensus |
# | [The key that went missing](#handover) | 03 Storage |
# | [The name without an address](#address) | 04 Fault tolerance |
#
# To hunt in a protocol of your own, choose *File → New Launcher* and then *New protocol*, or read the guide
# [Your own protocol](your-own-protocol.ipynb).

# %% name="hunts-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("bug-hunts")

# %% [markdown] name="bank-why" tags=["why"]
# <a id="bank"></a>
# ## The bank that paid too much
#
# Flexcoin kept bitcoins for its customers. On 2 March 2014, an attacker got its accounts to pay out more than they
# held. All 896 bitcoins in its online wallet were gone, worth about $600,000, and the company closed. Our bank is a
# simplified model of the company's own explanation.

# %% [markdown] name="bank-protocol-task" tags=["explain"]
# ### Read the protocol
#
# One account holds 100 coins. Two web servers, the sites, take withdrawals from clients, and a ledger keeps the
# balance. A site never asks for a debit until the ledger has approved the amount.
#
# When a `Check` message arrives, the receiver's `on_check` method runs, and likewise for the other messages. In this
# hunt, messages can be slow, but none is lost or duplicated. Nobody crashes, and clients never retry.

# %% name="bank-setup"
from dslab import ClientReply, Lab, Node, Prediction, System, explore, yours_or
from dslab.lessons.bug_hunts import flexcoin
from dslab.lessons.bug_hunts.flexcoin import Approved, Check, Customer, Debit, Outcome, withdraw
from dslab.lessons.bug_hunts.judge import Hunt, on_history, show_search


class Site(Node):
    def on_client_request(self, sender, m):  # m.command is a text such as "withdraw 60"
        amount = int(m.command.removeprefix("withdraw "))
        self.send("ledger", Check(amount, sender, m.number))

    def on_approved(self, sender, m):
        self.send("ledger", Debit(m.amount, m.client, m.number))

    def on_outcome(self, sender, m):
        self.send(m.client, ClientReply(m.number, ok=True, result=m.result))

class Ledger(Node):
    def on_start(self):
        self.balance = 100

    def on_check(self, sender, m):
        if m.amount <= self.balance:
            self.send(sender, Approved(m.amount, m.client, m.number))
        else:
            self.send(sender, Outcome("refused", m.client, m.number))

    def on_debit(self, sender, m):
        self.balance -= m.amount
        self.send(sender, Outcome("paid", m.client, m.number))


def bank(ledger, *properties):
    servers = {"site1": Site, "site2": Site, "ledger": ledger}
    return System(servers, clients=2, client=Customer, always=properties, name="Bank")

dslab_bank = Hunt(flexcoin, bank, Ledger)  # for the checks

# %% [markdown] name="bank-predict-task" tags=["predict"]
# ### Watch it work
#
# Make your prediction, then press play.

# %% name="bank-predict" tags=["predict"] fold=true
Lab(bank(Ledger), schedule=[withdraw(0, 1, 60), withdraw(150, 2, 60), withdraw(280, 2, 40)], until=450,
    predict=Prediction(**flexcoin.QUESTION), title="Three withdrawals")

# %% [markdown] name="bank-property-statement" tags=["exercise"]
# ### Exercise: say what the bank must never do (4 minutes)
#
# Return a sentence that says what is wrong if the bank has paid out more than the account's 100 coins. Otherwise,
# return `None`. Such a function is called a *property*, and a search calls it after every event of a run.
#
# - `history` lists the replies that the clients have received so far, such as `[(60, "paid"), (60, "refused")]`. Each
#   entry contains the amount that a client asked for, and the result.

# %% name="bank-property-exercise" tags=["exercise"] points=1 learned="A property describes what must never happen, without saying how it could happen."
def no_overdraft(history):
    """The bank pays out at most 100 coins."""
    ### BEGIN SOLUTION
    paid = sum(amount for amount, result in history if result == "paid")
    if paid > 100:
        return f"the bank has paid out {paid} coins"
    ### END SOLUTION

# %% [markdown] name="bank-property-hints" tags=["hints"]
# 1. Judge `[(70, "paid"), (50, "refused"), (40, "paid")]` by hand. Which entries did you use, and what did you do with
#    them?
# 2. Add up the amounts of the entries whose result is `"paid"`. Return a sentence only if that sum is above 100, since
#    a customer may empty the account.

# %% name="bank-property-mutant-each" tags=["mutant"] property="paid in all"
def no_overdraft(history):
    """Judges each payment on its own, although several small ones can overdraw the account."""
    if any(amount > 100 and result == "paid" for amount, result in history):
        return "too much"

# %% name="bank-property-mutant-refusals" tags=["mutant"] property="Does a refusal cost"
def no_overdraft(history):
    """Counts refused withdrawals as if they had been paid."""
    if sum(amount for amount, _ in history) > 100:
        return "too much"

# %% name="bank-property-check" tags=["check"] points=1 title="The property tells good histories from bad ones"
dslab_bank.judge_property("bank-property", no_overdraft, minutes=4)

# %% [markdown] name="bank-search-task" tags=["play"]
# ### Break it
#
# `explore` tries every order in which the messages can arrive, but only for the requests that you list. With the two
# below, it finds nothing. You are the attacker: edit the requests and run the cell until a lab opens.
#
# The search uses your property, or the course's if you have not written yours yet. Once the lab has opened:
#
# 1. Press play to see the last step.
# 2. Follow the arrows to the ledger. What was its balance when it approved each withdrawal?

# %% name="bank-search" tags=["play"]
requests = [{"client": "c1", "to": "site1", "command": "withdraw 60"},
            {"client": "c1", "to": "site1", "command": "withdraw 60"}]

system = bank(Ledger, on_history(flexcoin, yours_or("no_overdraft", None)))
show_search(explore(system, requests=requests))

# %% [markdown] name="bank-search-answer" tags=["play"]
# <details><summary>The search finds nothing</summary>
#
# A client waits for its reply before it sends its next request, so these two withdrawals never overlap. Let `"c2"`
# send the second one to `"site2"`.
#
# </details>
#
# <details><summary>What went wrong in the run?</summary>
#
# Both `Check` messages reach the ledger before either `Debit`. The ledger approves both because the balance is still
# 100, and then pays both.
#
# </details>

# %% [markdown] name="bank-repair-statement" tags=["exercise"]
# ### Exercise: repair the ledger (8 minutes)
#
# Change the ledger so that the bank never pays out more than 100 coins. Delete the line with `raise`, and leave the
# sites and the messages as they are.
#
# - Every withdrawal must end with an `Outcome`, either `"paid"` or `"refused"`.
# - The ledger may refuse a withdrawal only if the other withdrawals leave too little money for it.

# %% name="bank-repair-exercise" tags=["exercise"] points=1 learned="The answer to a check can be out of date by the time somebody acts on it."
class RepairedLedger(Ledger):
    ### BEGIN SOLUTION
    ### STUB def on_check(self, sender, m):
    ### STUB     raise NotImplementedError  # delete this line when you begin
    ### STUB     if m.amount <= self.balance:
    ### STUB         self.send(sender, Approved(m.amount, m.client, m.number))
    ### STUB     else:
    ### STUB         self.send(sender, Outcome("refused", m.client, m.number))
    ### STUB
    ### STUB def on_debit(self, sender, m):
    ### STUB     self.balance -= m.amount
    ### STUB     self.send(sender, Outcome("paid", m.client, m.number))
    def on_debit(self, sender, debit):
        if debit.amount > self.balance:  # another debit may have arrived since the approval
            self.send(sender, Outcome("refused", debit.client, debit.number))
        else:
            super().on_debit(sender, debit)
    ### END SOLUTION

# %% [markdown] name="bank-repair-hints" tags=["hints"]
# 1. The ledger handles one message at a time, so nothing can happen in the middle of a method. What can happen between
#    `on_check` and `on_debit`?
# 2. Compare the amount with the balance in the same method that subtracts it. If the money is no longer there, the
#    site still needs an `Outcome`.

# %% name="bank-repair-mutant-unchanged" tags=["mutant"] property="received 120 coins"
class RepairedLedger(Ledger):
    """Still trusts an approval that another debit has made outdated."""

# %% name="bank-repair-mutant-silent" tags=["mutant"] property="What does each client hear"
class RepairedLedger(Ledger):
    """Ignores a debit that it cannot pay, so the client waits forever."""
    def on_debit(self, sender, m):
        if m.amount <= self.balance:
            super().on_debit(sender, m)

# %% name="bank-repair-mutant-busy" tags=["mutant"] property="was not paid"
class RepairedLedger(Ledger):
    """Refuses every withdrawal that overlaps another one, even if the account covers both."""
    busy = False

    def on_check(self, sender, m):
        if self.busy:
            self.send(sender, Outcome("refused", m.client, m.number))
        else:
            self.busy = m.amount <= self.balance
            super().on_check(sender, m)

    def on_debit(self, sender, m):
        self.busy = False
        super().on_debit(sender, m)

# %% name="bank-repair-mutant-empty-account" tags=["mutant"] property="second `Debit`"
class RepairedLedger(Ledger):
    """Skips the test when the balance is 0, because Python takes 0 for false."""
    def on_debit(self, sender, debit):
        if self.balance and debit.amount > self.balance:
            self.send(sender, Outcome("refused", debit.client, debit.number))
        else:
            super().on_debit(sender, debit)

# %% name="bank-repair-check" tags=["check"] points=1 title="The bank pays what the account covers, and no more"
# dslab: replies required
dslab_bank.judge_repair("bank-repair", RepairedLedger, minutes=8)

# %% [markdown] name="bank-summary" tags=["reflect"]
# ### In short
#
# If a server checks a condition in one step and acts on it in another, a second request can change the facts in
# between. This race condition is called *check-then-act*, and it needs no fault. The server that owns the data must
# check and update it in a single step, or reserve what it has approved.

# %% [markdown] name="bank-reading" tags=["reading"]
# ### Reading
#
# - ["Failed Alberta bitcoin bank blames technical flaw"](https://www.reddeeradvocate.com/business/failed-alberta-bitcoin-bank-blames-technical-flaw-for-digital-currency-heist/),
#   Red Deer Advocate. According to Flexcoin, the attacker sent thousands of requests at the same moment, and the site
#   accepted them before it had updated the balances.

# %% [markdown] name="follower-why" tags=["why"]
# <a id="follower"></a>
# ## The follower that fell out of step
#
# etcd is a store built on Raft. From June 2021, its version 3.5 had a bug through which one server's data could come
# to differ from the others'. Raft was not at fault, and the bug stayed in releases for ten months. Our simplified model
# leaves Raft out, and keeps only the step that comes after it.

# %% [markdown] name="follower-protocol-task" tags=["explain"]
# ### Read the protocol
#
# The servers have already agreed on a log of three entries, which add 5, 20 and 100 to a total. Each *follower* fetches
# these entries from the leader and applies them in order. Writing the data to disk is expensive, so a follower saves
# its total in batches.
#
# Attributes listed in `durable` are written to disk at the end of each method, and a crash erases all others.
# `on_start` also runs after a restart. Followers can crash and restart, and messages can be slow, but the leader stays
# up and the network loses nothing.

# %% name="follower-setup"
from dslab import Lab, Node, Prediction, System, at, find_failure, yours_or
from dslab.lessons.bug_hunts import etcd
from dslab.lessons.bug_hunts.etcd import LOG, Entry, Fetch
from dslab.lessons.bug_hunts.judge import Hunt, on_history, show_search


class Leader(Node):
    def on_fetch(self, sender, m):
        if m.index <= len(LOG):
            self.send(sender, Entry(m.index, amount=LOG[m.index - 1]))

class Follower(Node):
    durable = {"applied": 0, "saved_total": 0}  # what a new disk holds

    def on_start(self):
        self.total = self.saved_total
        self.send("leader", Fetch(self.applied + 1))

    def on_entry(self, sender, m):
        if m.index == self.applied + 1:  # never apply an entry twice
            self.total += m.amount
            self.applied = m.index
            self.set_timer("save", after=100)
            self.send("leader", Fetch(self.applied + 1))

    def on_save_timeout(self):
        self.saved_total = self.total


def cluster(follower, *properties):
    return System({"n1": follower, "leader": Leader, "n2": follower}, always=properties, name="Followers")

dslab_followers = Hunt(etcd, cluster, Follower)  # for the checks

# %% [markdown] name="follower-predict-task" tags=["predict"]
# ### Watch it work
#
# Make your prediction, then press play.

# %% name="follower-predict" tags=["predict"] fold=true
Lab(cluster(Follower), schedule=[at(300, "crash", node="n1"), at(400, "restart", node="n1")], until=500,
    predict=Prediction(**etcd.QUESTION), title="A follower restarts")

# %% [markdown] name="follower-property-statement" tags=["exercise"]
# ### Exercise: say when followers disagree (5 minutes)
#
# Return a sentence that says what is wrong if two states have the same `applied` but different totals. Otherwise,
# return `None`. The two states may belong to different followers or to the same one.
#
# - `history` lists the states that the followers have been in so far, each as `(name, applied, total)`. An example is
#   `[("n1", 1, 5), ("n1", 2, 25), ("n2", 1, 5)]`.

# %% name="follower-property-exercise" tags=["exercise"] points=1 learned="Servers may lag behind each other, so compare them at the same position in the log, not at the same time."
def totals_agree(history):
    """The same entries always produce the same total."""
    ### BEGIN SOLUTION
    first_totals = {}
    for name, applied, total in history:
        first = first_totals.setdefault(applied, total)
        if total != first:
            return f"{name} has the total {total} at entry {applied}, where it was {first} before"
    ### END SOLUTION

# %% [markdown] name="follower-property-hints" tags=["hints"]
# 1. A follower that is behind has a different total, and that is fine. Which states in the history can you compare
#    with each other?
# 2. Go through the history with a dictionary that maps each value of `applied` to the first total you saw for it.
#    Report any later state whose total differs from that one.

# %% name="follower-property-mutant-all-equal" tags=["mutant"] property="to be slow"
def totals_agree(history):
    """Demands equal totals even of followers that have applied different numbers of entries."""
    if len({total for _, _, total in history}) > 1:
        return "the totals differ"

# %% name="follower-property-mutant-latest" tags=["mutant"] property="all the earlier ones"
def totals_agree(history):
    """Compares only each follower's latest state, and so misses a disagreement between a fast and a slow one."""
    latest = {name: (applied, total) for name, applied, total in history}
    if len(set(latest.values())) > len(dict(latest.values())):
        return "the totals differ"

# %% name="follower-property-check" tags=["check"] points=1 title="The property tells good histories from bad ones"
dslab_followers.judge_property("follower-property", totals_agree, minutes=5)

# %% [markdown] name="follower-search-task" tags=["play"]
# ### Break it
#
# `find_failure` tries random runs, but only with the `kinds` of fault that you list. Slow links reveal nothing. Reread
# the follower, and decide which kind will hurt it: `"pause"`, `"duplicate"` or `"reboot"`, a crash followed by a
# restart. Edit the list and run the cell until a lab opens.
#
# The search uses your property, or the course's if you have not written yours yet. Once the lab has opened:
#
# 1. Compare the follower's values before and after its crash. Which of them came back from the disk?

# %% name="follower-search" tags=["play"]
kinds = ["slow"]

system = cluster(Follower, on_history(etcd, yours_or("totals_agree", None)))
show_search(find_failure(system, kinds=kinds, runs=100, until=500))

# %% [markdown] name="follower-search-answer" tags=["play"]
# <details><summary>The search finds nothing</summary>
#
# The crash in the first lab came long after the last save. Write `"reboot"`, so that the search tries other moments.
#
# </details>
#
# <details><summary>What went wrong in the run?</summary>
#
# The follower crashes after it has applied an entry, but before its save timer expires. Its disk then holds the new
# `applied` and the old total. After the restart, it never asks for that entry again.
#
# </details>

# %% [markdown] name="follower-repair-statement" tags=["exercise"]
# ### Exercise: repair the follower (8 minutes)
#
# Change the follower so that the same entries always produce the same total, no matter when it crashes. Delete the
# line with `raise`, and leave the leader and the messages as they are.
#
# - Keep the follower's current state in `self.applied` and `self.total`, which the property reads.
# - Every follower must eventually apply the whole log.
# - For a harder task, which the check does not demand, keep saving in batches.

# %% name="follower-repair-exercise" tags=["exercise"] points=1 learned="A crash can strike between any two writes, so values that belong together must be saved together."
class RepairedFollower(Follower):
    ### BEGIN SOLUTION
    ### STUB durable = {"applied": 0, "saved_total": 0}
    ### STUB
    ### STUB def on_start(self):
    ### STUB     raise NotImplementedError  # delete this line when you begin
    ### STUB     self.total = self.saved_total
    ### STUB     self.send("leader", Fetch(self.applied + 1))
    ### STUB
    ### STUB def on_entry(self, sender, m):
    ### STUB     if m.index == self.applied + 1:
    ### STUB         self.total += m.amount
    ### STUB         self.applied = m.index
    ### STUB         self.set_timer("save", after=100)
    ### STUB         self.send("leader", Fetch(self.applied + 1))
    ### STUB
    ### STUB def on_save_timeout(self):
    ### STUB     self.saved_total = self.total
    durable = {"saved_applied": 0, "saved_total": 0}

    def on_start(self):
        self.applied = self.saved_applied
        super().on_start()

    def on_save_timeout(self):  # one method, so both values reach the disk together
        self.saved_applied = self.applied
        super().on_save_timeout()
    ### END SOLUTION

# %% [markdown] name="follower-repair-hints" tags=["hints"]
# 1. Write down what the disk holds just after `on_entry`, and again just after `on_save_timeout`. At which of these
#    moments do the two numbers describe the same entries?
# 2. The position in the log and the total must reach the disk in the same method. Losing both in a crash does no harm,
#    because the follower can fetch the missing entries again.

# %% name="follower-repair-mutant-sooner" tags=["mutant"] property="any timer short enough"
class RepairedFollower(Follower):
    """Saves sooner, which shortens the dangerous interval but does not remove it."""
    def on_entry(self, sender, m):
        super().on_entry(sender, m)
        self.set_timer("save", after=1)

# %% name="follower-repair-mutant-from-start" tags=["mutant"] property="do they belong together"
class RepairedFollower(Follower):
    """Fetches the whole log again after a restart, but adds it to the saved total."""
    durable = {"saved_total": 0}

    def on_start(self):
        self.applied = 0
        super().on_start()

# %% name="follower-repair-check" tags=["check"] points=1 title="The followers agree and catch up, whenever they crash"
dslab_followers.judge_repair("follower-repair", RepairedFollower, minutes=8)

# %% [markdown] name="follower-summary" tags=["reflect"]
# ### In short
#
# Agreeing on a log is not enough, because each server must also apply every entry exactly once. A server's data and
# its position in the log must therefore reach the disk in one atomic write. If the position is saved first, a crash
# skips entries, whereas if the data is saved first, a crash repeats them.

# %% [markdown] name="follower-reading" tags=["reading"]
# ### Reading
#
# - ["v3.5 data inconsistency postmortem"](https://github.com/etcd-io/etcd/blob/main/Documentation/postmortems/v3.5-data-inconsistency.md).
#   etcd could save its note of how far it had applied the log before it saved the change itself. Version 3.5.3
#   repaired this.

# %% [markdown] name="handover-why" tags=["why"]
# <a id="handover"></a>
# ## The key that went missing
#
# The bank Monzo kept each record on three of its 21 Cassandra servers, chosen by the record's key. On 29 July 2019, it
# added six servers. Customers then saw wrong balances, and payments failed. Cassandra had done what its settings said,
# but the team had misunderstood one. Our simplified model has two servers and keeps each key on only one.

# %% [markdown] name="handover-protocol-task" tags=["explain"]
# ### Read the protocol
#
# The old server stores the keys x and y. When its timer expires, a new server claims y. The old server hands over its
# value, and from then on redirects requests for y, so the two servers never both serve that key.
#
# Both inherit the method `serve`, which carries out a read or a write on `self.data` and replies to the client. There
# is a single client, which asks the old server first and retries after 300 ms without an answer. Messages between the
# servers can be slow, but none is lost, and nobody crashes.

# %% name="handover-setup"
from dslab import ClientReply, Lab, Prediction, System, at, explore, yours_or
from dslab.lessons.bug_hunts import monzo
from dslab.lessons.bug_hunts.judge import Hunt, on_history, show_search
from dslab.lessons.bug_hunts.monzo import Claim, Handover, KeyStore


class Old(KeyStore):
    def on_start(self):
        self.data, self.moved = {}, None

    def on_client_request(self, sender, m):  # m.command is a read such as "x", or a write such as "x=1"
        if m.command[0] == self.moved:
            self.send(sender, ClientReply(m.number, ok=False, leader="new"))  # the client then asks there
        else:
            self.serve(sender, m)

    def on_claim(self, sender, m):
        self.moved = m.key
        self.send(sender, Handover({key: value for key, value in self.data.items() if key == m.key}))

class New(KeyStore):
    def on_start(self):
        self.data = {}
        self.set_timer("claim", after=100)

    def on_claim_timeout(self):
        self.send("old", Claim("y"))

    def on_handover(self, sender, m):
        self.data.update(m.data)

    def on_client_request(self, sender, m):
        self.serve(sender, m)


def store(new, *properties):
    return System({"old": Old, "new": new}, clients=1, always=properties, name="Handover")

dslab_store = Hunt(monzo, store, New)  # for the checks

# %% [markdown] name="handover-predict-task" tags=["predict"]
# ### Watch it work
#
# Make your prediction, then press play.

# %% name="handover-predict" tags=["predict"] fold=true
Lab(store(New), schedule=[at(0, "request", command="y=1"), at(200, "request", command="y")], until=300,
    predict=Prediction(**monzo.QUESTION), title="A key moves")

# %% [markdown] name="handover-property-statement" tags=["exercise"]
# ### Exercise: say what a read must return (5 minutes)
#
# Return a sentence that says what is wrong if any read did not return the value last written to its key. Otherwise,
# return `None`. A read of a key that nobody has written must return `"not found"`.
#
# - `history` lists the client's finished operations in order, each as `(kind, key, value)`. An example is
#   `[("write", "x", "1"), ("read", "x", "1"), ("read", "y", "not found")]`.

# %% name="handover-property-exercise" tags=["exercise"] points=1 learned="With a single client, a distributed store must behave like one dictionary."
def reads_see_writes(history):
    """A read returns the latest value of its key."""
    ### BEGIN SOLUTION
    latest = {}
    for kind, key, value in history:
        if kind == "write":
            latest[key] = value
        elif value != latest.get(key, "not found"):
            return f"the client read {key} and got {value!r}, which is not its latest value"
    ### END SOLUTION

# %% [markdown] name="handover-property-hints" tags=["hints"]
# 1. Imagine that the store were a single Python dictionary. What would each read in the history return?
# 2. Go through the history in order, and store each write in a dictionary of your own. Compare each read with what
#    that dictionary holds at that point, and remember that the key may be missing.

# %% name="handover-property-mutant-never-missing" tags=["mutant"] property="What else could this read"
def reads_see_writes(history):
    """Rejects every "not found", even for a key that nobody has written."""
    if any(value == "not found" for _, _, value in history):
        return "a key is missing"

# %% name="handover-property-mutant-any-write" tags=["mutant"] property="Which of the two writes"
def reads_see_writes(history):
    """Accepts any value that was ever written to the key, even an overwritten one."""
    for kind, key, value in history:
        written = [entry[2] for entry in history if entry[:2] == ("write", key)]
        if kind == "read" and value not in (written or ["not found"]):
            return "nobody wrote that"

# %% name="handover-property-check" tags=["check"] points=1 title="The property tells good histories from bad ones"
dslab_store.judge_property("handover-property", reads_see_writes, minutes=5)

# %% [markdown] name="handover-search-task" tags=["play"]
# ### Break it
#
# `explore` tries every order of events for the commands that you list, and lets the new server's timer expire at any
# moment, even before its 100 ms have passed. With the commands below, it finds nothing. Edit them and run the cell
# until a lab opens.
#
# The search uses your property, or the course's if you have not written yours yet. Once the lab has opened:
#
# 1. Press play to see the last step.
# 2. Follow the arrows to the new server. Which message arrives too late?

# %% name="handover-search" tags=["play"]
commands = ["x=1", "y", "x"]

system = store(New, on_history(monzo, yours_or("reads_see_writes", None)))
requests = [{"client": "c1", "to": "old", "command": command} for command in commands]
show_search(explore(system, requests=requests, timeouts={"claim": 1, "retry": 0}))

# %% [markdown] name="handover-search-answer" tags=["play"]
# <details><summary>The search finds nothing</summary>
#
# Only y moves, and a key without a value has nothing to lose. Try `["y=1", "y"]`.
#
# </details>
#
# <details><summary>What went wrong in the run?</summary>
#
# The redirected read reaches the new server before the `Handover` does. The new server cannot tell a key that does not
# exist from one whose value is still in transit, so it answers "not found".
#
# </details>

# %% [markdown] name="handover-repair-statement" tags=["exercise"]
# ### Exercise: repair the new server (8 minutes)
#
# Change the new server so that every read returns the latest value, however long the `Handover` takes. Delete the
# line with `raise`, and leave the old server and the messages as they are.
#
# - The new server must still claim y. Every request must eventually be answered, but not necessarily at once.
# - The run that you found is not the only one that goes wrong. Think about writes too.

# %% name="handover-repair-exercise" tags=["exercise"] points=1 learned="Being responsible for a key is not the same as having its data."
class RepairedNew(New):
    ### BEGIN SOLUTION
    ### STUB def on_start(self):
    ### STUB     raise NotImplementedError  # delete this line when you begin
    ### STUB     super().on_start()
    ### STUB
    ### STUB def on_handover(self, sender, m):
    ### STUB     self.data.update(m.data)
    ### STUB
    ### STUB def on_client_request(self, sender, m):
    ### STUB     self.serve(sender, m)
    def on_start(self):
        super().on_start()
        self.has_data = False

    def on_handover(self, sender, m):
        super().on_handover(sender, m)
        self.has_data = True

    def on_client_request(self, sender, m):
        if self.has_data:  # until then, the client keeps retrying
            self.serve(sender, m)
    ### END SOLUTION

# %% [markdown] name="handover-repair-hints" tags=["hints"]
# 1. What can the new server truthfully say about y before the `Handover` arrives? And what does the `Handover` do to a
#    write that arrived before it?
# 2. Remember whether the `Handover` has arrived, even if it was empty. Until then, serve neither reads nor writes.
#    You can keep such requests in a list for later, or ignore them, because the client retries.

# %% name="handover-repair-mutant-only-reads" tags=["mutant"] property="Which value of y is newer"
class RepairedNew(New):
    """Holds back reads but accepts writes, which the late handover then overwrites."""
    has_data = False

    def on_handover(self, sender, m):
        self.has_data = True
        super().on_handover(sender, m)

    def on_client_request(self, sender, m):
        if self.has_data or "=" in m.command:
            self.serve(sender, m)

# %% name="handover-repair-mutant-empty" tags=["mutant"] property="tell an empty"
class RepairedNew(New):
    """Waits until it holds some data, which never happens if the key had no value."""
    def on_client_request(self, sender, m):
        if self.data:
            self.serve(sender, m)

# %% name="handover-repair-mutant-never-claims" tags=["mutant"] property="has not claimed y"
class RepairedNew(New):
    """Never claims the key, which is safe but leaves all the work to the old server."""
    def on_claim_timeout(self):
        pass

# %% name="handover-repair-check" tags=["check"] points=1 title="Every request is answered, and no value goes missing"
# dslab: replies required
dslab_store.judge_repair("handover-repair", RepairedNew, minutes=8)

# %% [markdown] name="handover-summary" tags=["reflect"]
# ### In short
#
# Moving a key takes two steps: the responsibility moves, and the data moves. A server that answers between these steps
# reports existing data as missing, and the late copy can overwrite newer writes. A new server should therefore serve a
# key only once it has received that key's data.

# %% [markdown] name="handover-reading" tags=["reading"]
# ### Reading
#
# - ["We had issues with Monzo on 29th July"](https://monzo.com/blog/2019/09/08/why-monzo-wasnt-working-on-july-29th).
#   The six servers took over their share of the keys before any data had been copied to them.

# %% [markdown] name="address-why" tags=["why"]
# <a id="address"></a>
# ## The name without an address
#
# Clients find Amazon's database DynamoDB by looking up its name in DNS, the internet's directory of addresses. In
# October 2025, two programs that updated this entry left it empty. DynamoDB was back in three hours, but most other
# affected services took 14.5. Our model of these two programs is much simplified.

# %% [markdown] name="address-protocol-task" tags=["explain"]
# ### Read the protocol
#
# A *plan* says which addresses belong to the name. A planner makes five numbered plans, one every 200 ms, and sends
# them to two updaters in turn. The DNS server stores plans, and answers lookups from the one that is active.
#
# Old plans must not pile up, so an updater deletes them. To be safe, it does so only after the DNS server has confirmed
# a newer plan. Messages can be slow, and any program can pause for a while.

# %% name="address-setup"
from dslab import Lab, Node, Prediction, System, find_failure, yours_or
from dslab.lessons.bug_hunts import amazon
from dslab.lessons.bug_hunts.amazon import Applied, Apply, Clean, Planner
from dslab.lessons.bug_hunts.judge import Hunt, on_history, show_search


class Updater(Node):
    def on_plan(self, sender, m):
        self.send("dns", Apply(m.plan))

    def on_applied(self, sender, m):
        self.confirmed = m.plan
        self.set_timer("clean", after=50)

    def on_clean_timeout(self):
        self.send("dns", Clean(self.confirmed))

class Dns(Node):
    durable = {"active": None, "plans": []}

    def on_apply(self, sender, m):
        self.plans.append(m.plan)
        self.active = m.plan
        self.send(sender, Applied(m.plan))

    def on_clean(self, sender, m):
        self.plans = [plan for plan in self.plans if plan >= m.plan]


def directory(dns, *properties):
    return System({"planner": Planner, "u1": Updater, "u2": Updater, "dns": dns}, always=properties, name="DNS")

dslab_directory = Hunt(amazon, directory, Dns)  # for the checks

# %% [markdown] name="address-predict-task" tags=["predict"]
# ### Watch it work
#
# Make your prediction, then press play.

# %% name="address-predict" tags=["predict"] fold=true
Lab(directory(Dns), until=1_100, predict=Prediction(**amazon.QUESTION), title="Five plans")

# %% [markdown] name="address-property-statement" tags=["exercise"]
# ### Exercise: say when the name has no address (5 minutes)
#
# Return a sentence that says what is wrong if the name has ever lost its address. Otherwise, return `None`. The name
# has an address if the active plan is among the stored plans, even if that plan is old. It needs none until a plan
# first becomes active.
#
# - `history` lists the DNS server's states so far, each as `(active, plans)`. An example is
#   `[(None, []), (1, [1]), (2, [1, 2]), (2, [2])]`.

# %% name="address-property-exercise" tags=["exercise"] points=1 learned="A property must allow for the start of a run, without excusing the same state later."
def keeps_its_address(history):
    """Once the name has an address, it always has one."""
    ### BEGIN SOLUTION
    has_begun = False
    for active, plans in history:
        has_begun = has_begun or active is not None
        if has_begun and active not in plans:
            return f"the active plan, {active}, is not among the stored plans {plans}"
    ### END SOLUTION

# %% [markdown] name="address-property-hints" tags=["hints"]
# 1. The state `(None, [])` is fine at the start of a history, but not later. What must you remember as you go through
#    the states?
# 2. Keep a flag that becomes true at the first state with an active plan. From that state onwards, report any state
#    whose list does not contain the active plan.

# %% name="address-property-mutant-any-plan" tags=["mutant"] property="some other plan is stored"
def keeps_its_address(history):
    """Is content with any stored plan, although lookups use only the active one."""
    if any(active is not None and not plans for active, plans in history):
        return "there is no plan"

# %% name="address-property-mutant-from-start" tags=["mutant"] property="From which moment"
def keeps_its_address(history):
    """Demands an address before the first plan has arrived, so every run fails at once."""
    if any(active not in plans for active, plans in history):
        return "there is no address"

# %% name="address-property-check" tags=["check"] points=1 title="The property tells good histories from bad ones"
dslab_directory.judge_property("address-property", keeps_its_address, minutes=5)

# %% [markdown] name="address-search-task" tags=["play"]
# ### Break it
#
# `find_failure` tries random runs, but only with the `kinds` of fault that you list. Even lost messages reveal nothing.
# Decide which kind will hurt: `"reboot"`, `"partition"` or `"pause"`. Edit the list and run the cell until a lab opens.
#
# The search uses your property, or the course's if you have not written yours yet. Once the lab has opened:
#
# 1. Follow the arrows to the DNS server. In which order do the last two plans become active, and what does the `Clean`
#    delete?

# %% name="address-search" tags=["play"]
kinds = ["loss"]

system = directory(Dns, on_history(amazon, yours_or("keeps_its_address", None)))
show_search(find_failure(system, kinds=kinds, runs=200, until=1_000))

# %% [markdown] name="address-search-answer" tags=["play"]
# <details><summary>The search finds nothing</summary>
#
# A plan that never arrives does no harm, but one that arrives late does. Write `"pause"`.
#
# </details>
#
# <details><summary>What went wrong in the run?</summary>
#
# A delayed `Apply` makes an old plan active just after a newer one has been confirmed. The `Clean` for the newer plan
# then deletes everything older, including the plan that is now active.
#
# </details>

# %% [markdown] name="address-repair-statement" tags=["exercise"]
# ### Exercise: repair the DNS server (8 minutes)
#
# Change the DNS server so that the name never loses its address, however late a message arrives. Delete the line with
# `raise`, and leave the updaters and the messages as they are.
#
# - Keep the server's state in `self.active` and `self.plans`, which the property reads.
# - Updates must still work. After an update that nothing disturbs, its plan must be active and all others deleted.

# %% name="address-repair-exercise" tags=["exercise"] points=1 learned="Only the server that holds the data knows whether it is still in use when a deletion arrives."
class RepairedDns(Dns):
    ### BEGIN SOLUTION
    ### STUB def on_apply(self, sender, m):
    ### STUB     raise NotImplementedError  # delete this line when you begin
    ### STUB     self.plans.append(m.plan)
    ### STUB     self.active = m.plan
    ### STUB     self.send(sender, Applied(m.plan))
    ### STUB
    ### STUB def on_clean(self, sender, m):
    ### STUB     self.plans = [plan for plan in self.plans if plan >= m.plan]
    def on_clean(self, sender, m):
        self.plans = [plan for plan in self.plans if plan >= m.plan or plan == self.active]
    ### END SOLUTION

# %% [markdown] name="address-repair-hints" tags=["hints"]
# 1. An updater sends `Clean` because it believes that its own plan is active. Who knows whether that is still true
#    when the message arrives?
# 2. There is one plan that `on_clean` must never delete, whatever its number. A later `Clean` can remove it once
#    another plan has taken its place.

# %% name="address-repair-mutant-never-cleans" tags=["mutant"] property="not just plan 5"
class RepairedDns(Dns):
    """Never deletes anything, so old plans pile up."""
    def on_clean(self, sender, m):
        pass

# %% name="address-repair-mutant-reactivates" tags=["mutant"] property="Which plan is active"
class RepairedDns(Dns):
    """Activates the plan that a cleanup names, although that plan may itself have been deleted."""
    def on_clean(self, sender, m):
        super().on_clean(sender, m)
        self.active = m.plan

# %% name="address-repair-mutant-one-updater" tags=["mutant"] property="Each update takes effect"
class RepairedDns(Dns):
    """Ignores one of the updaters, so every second plan never becomes active."""
    def on_apply(self, sender, m):
        if sender == "u1":
            super().on_apply(sender, m)

# %% name="address-repair-mutant-last-plan" tags=["mutant"] property="Each update takes effect"
class RepairedDns(Dns):
    """Applies only the last plan, so the run ends well although four updates were lost."""
    def on_apply(self, sender, m):
        if m.plan == 5:
            super().on_apply(sender, m)

# %% name="address-repair-mutant-no-gaps" tags=["mutant"] property="not just plan 5"
class RepairedDns(Dns):
    """Accepts only the next plan in order, so one late plan stops all further updates."""
    def on_apply(self, sender, m):
        if self.active in (None, m.plan - 1):
            super().on_apply(sender, m)

# %% name="address-repair-check" tags=["check"] points=1 title="The name keeps its address, and old plans are deleted"
dslab_directory.judge_repair("address-repair", RepairedDns, minutes=8)

# %% [markdown] name="address-summary" tags=["reflect"]
# ### In short
#
# A second program that updates a setting protects against a crash, but it also lets the slower one act on outdated
# knowledge. Two steps that are each harmless, applying an old version and deleting old versions, can then combine into
# an outage. The server that holds the data must refuse any step that would destroy what is still in use.

# %% [markdown] name="address-reading" tags=["reading"]
# ### Reading
#
# - [Amazon's report, reprinted with notes by Ernest Chiang](https://www.ernestchiang.com/en/posts/2025/summary-of-the-amazon-dynamodb-service-disruption-in-the-northern-virginia-us-east-1-region).
#   The slow program wrote an old plan, and the other program deleted it.
