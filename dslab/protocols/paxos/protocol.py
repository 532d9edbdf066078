"""Paxos: several processes agree on one value, although any of them may stop and come back, and messages may be lost.

Source: L. Lamport, "Paxos Made Simple", ACM SIGACT News 32(4), 2001, sections 2.2 to 2.5.
Left out: the election of a distinguished proposer (section 2.4; a random back-off takes its place), word to a proposer
that its ballot is too low (section 2.2; it finds out when no majority answers), and many instances (section 3: see
multi_paxos). A proposal number is called a ballot: [counter, proposer], compared in this order.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import ClassVar

from dslab.protocols.argument_checks import checks_arguments
from dslab.protocols.as_code import keywords
from dslab.sim import ClientReply, Network, Node, System, message
from dslab.sim.commands import ANY_TEXT
from dslab.sim.staging import Staging, Texts
from dslab.sim.user_warnings import warn_user

from .properties import ALWAYS, EVENTUALLY

RETRY = (100, 200)               # ms until the next try; random, so that two do not hinder each other for ever
LATENCY, DISK = (5, 15), (1, 3)  # ms one way; ms per durable write
BOUNDS = {"timeouts": None}      # of an exploration, unless told otherwise: `ballots` bounds how often proposers start
COMMANDS = ANY_TEXT


@message
class Prepare:
    """{source} asks {target} not to accept any ballot below {ballot} from now on."""

    ballot: list
    label = "Prepare {ballot}"


@message
class Promise:
    """An acceptor's reply to a `Prepare` in phase 1, in which it promises to reject all lower ballots.

    Attributes:
        ballot: the ballot of the `Prepare` that is being answered. A ballot is a pair [counter, proposer's name].
        accepted_ballot: the ballot of the proposal that the acceptor accepted most recently, or None if it has not
            accepted any.
        accepted_value: the value of that proposal, or None if the acceptor has not accepted any.

    Labs describe it as:
        {source} promises ballot {ballot} to {target}. Accepted value: {accepted_value} (ballot {accepted_ballot}).
    """

    ballot: list
    accepted_ballot: list | None
    accepted_value: object
    label = ("Promise {ballot}: {accepted_value}", "Promise {ballot}: none")
    tint = "{accepted_value}"


@message
class Accept:
    """{source} asks {target} to accept {value} under ballot {ballot}."""

    ballot: list
    value: object
    label = "Accept {ballot}: {value}"
    tint = "{value}"


@message
class Accepted:
    """In phase 2, an acceptor sends this message in reply to a proposer's `Accept`, once it has accepted the proposal.

    Attributes:
        ballot: the ballot of the accepted proposal. A ballot is a pair [counter, proposer's name].

    Labs describe it as:
        {source} has accepted what {target} proposed under ballot {ballot}.
    """

    ballot: list
    label = "Accepted {ballot}"


@message
class Chosen:
    """{source} tells {target} that {value} is chosen."""

    value: object
    label = "Chosen: {value}"
    tint = "{value}"


class Acceptor(Node):
    """Votes for proposals; what it has promised and accepted survives a crash."""

    promised: list | None
    accepted_ballot: list | None
    accepted_value: object
    durable = {"promised": None, "accepted_ballot": None, "accepted_value": None}
    shows: tuple[str, ...] = ("promised", "accepted_ballot", "accepted_value")
    shown_as = ("ballots",)
    caption: ClassVar[Texts] = (
        "promised {promised}, accepted {accepted_value} ({accepted_ballot})",
        "promised {promised}",
        "no promise",
    )
    tint: ClassVar[Texts] = "{accepted_value}"
    staging = Staging(role="acceptor")

    def on_prepare(self, sender, m):
        """Promises to accept nothing below this ballot, so what it reports stays the last word (section 2.2)."""
        if self.promised is None or m.ballot > self.promised:
            self.promised = m.ballot  # R2
            self.send(sender, Promise(m.ballot, self.accepted_ballot, self.accepted_value))  # R3

    def on_accept(self, sender, m):
        """P1a: accepts, unless it has promised a higher ballot (section 2.2)."""
        if self.promised is None or m.ballot >= self.promised:
            self.promised = self.accepted_ballot = m.ballot
            self.accepted_value = m.value  # R7
            self.send(sender, Accepted(m.ballot))        # leaves when the value is on the disk


class Learner(Node):
    """Hears which value is chosen."""

    shows: tuple[str, ...] = ("chosen",)
    shown_as = ("ballots",)
    caption: ClassVar[Texts] = "learned {chosen}"
    tint: ClassVar[Texts] = "{chosen}"
    staging = Staging(role="learner", picture="Lanes")

    def on_start(self):
        super().on_start()
        self.chosen = None

    def on_chosen(self, sender, m):
        self.learn(m.value)  # R9

    def learn(self, value):
        self.chosen = value


class Proposer(Learner):
    """Proposes a value; it is also the learner that acceptors answer, and tells the others (section 2.3)."""

    durable = {"ballot": None}
    shows: tuple[str, ...] = ("ballot", "phase", "wish", "value", "promises", "accepts", "chosen")
    caption: ClassVar[Texts] = (
        "learned {chosen}",
        "ballot {ballot}, proposes {value}",
        "ballot {ballot}, wants {wish}",
        "wants {wish}",
    )
    tint: ClassVar[Texts] = ("{chosen}", "{value}", "{wish}")
    staging = Staging(role="proposer", hidden_notes=("ballot",))  # its Prepare shows that
    acceptors: Sequence[str] = ()  # names; of all acceptors, whether they run or not
    learners: Sequence[str] = ()   # names; of those who hear what is chosen
    wishes = True                  # whether it wants a value chosen from the start
    values: Sequence[tuple] = ()   # pairs (proposer, value) of what each wants; its own name, where there is none
    ballots = None                 # how many it may start; None for no limit
    retry = RETRY

    def on_start(self):
        super().on_start()
        self.phase, self.wish, self.value = "idle", None, None
        self.promises, self.accepts = {}, []
        if self.wishes:
            self.wish = dict(self.values).get(self.id, self.id)
            self.propose_later()

    @property
    def quorum(self):
        """The number of acceptors that form a quorum, which is a majority of all acceptors."""
        return len(self.acceptors) // 2 + 1

    def propose_later(self):
        if self.ballots is None or self.ballot is None or self.ballot[0] < self.ballots:
            self.set_timer("propose", between=self.retry)

    def on_propose_timeout(self):
        """Phase 1 (a): asks for promises under a ballot that it has never used."""
        if self.wish is None or self.phase == "chosen":
            return
        self.ballot = self.next_ballot()  # R1
        self.phase, self.value, self.promises, self.accepts = "prepare", None, {}, []
        self.propose_later()                             # unless this ballot succeeds
        self.ask(Prepare(self.ballot))

    def next_ballot(self):
        return [self.ballot[0] + 1 if self.ballot else 1, self.id]

    def ask(self, m):
        for acceptor in self.acceptors:
            self.send(acceptor, m)

    def on_promise(self, sender, m):
        """Phase 2 (a): a majority has promised, so nothing below this ballot that it does not report can be chosen."""
        if self.phase == "prepare" and m.ballot == self.ballot:
            self.promises[sender] = [m.accepted_ballot, m.accepted_value]  # R4
            if len(self.promises) >= self.quorum:
                self.value = self.pick(self.promises)  # R5
                self.phase, self.promises = "accept", {}
                self.ask(Accept(self.ballot, self.value))  # R6

    def pick(self, promises):
        """The value of the highest ballot reported, because it may be chosen already; or its own (P2c, section 2.2)."""
        reported = [promise for promise in promises.values() if promise[0] is not None]
        return max(reported, key=lambda promise: promise[0])[1] if reported else self.wish

    def on_accepted(self, sender, m):
        if self.phase == "accept" and m.ballot == self.ballot and sender not in self.accepts:
            self.accepts = sorted([*self.accepts, sender])  # R8
            if len(self.accepts) >= self.quorum:
                self.learn(self.value)
                for learner in self.learners:
                    self.send(learner, Chosen(self.value))

    def learn(self, value):
        super().learn(value)
        self.phase, self.promises, self.accepts = "chosen", {}, []
        self.cancel_timer("propose")


class Server(Proposer, Acceptor):
    """All roles in one process, as in section 2.5; it proposes what a client asks for first."""

    durable = {**Proposer.durable, **Acceptor.durable}
    shows = (*Proposer.shows, *Acceptor.shows)
    caption = (*(f"{text}, learned {{chosen}}" for text in Acceptor.caption), *Acceptor.caption)
    tint = Acceptor.tint
    staging = Staging(role="")
    wishes = False
    _keeps_rules = True

    def on_start(self):
        super().on_start()
        self.waiting = {}                                # client -> number of the request that it wants answered
        self.acceptors, self.learners = sorted([self.id, *self.peers]), self.peers

    def next_ballot(self):
        """Above what its own acceptor has promised: that is as much as it knows of others (section 2.5)."""
        return [max(ballot[0] if ballot else 0 for ballot in (self.ballot, self.promised)) + 1, self.id]

    def send(self, to, m):
        """Sends `m` to the node `to`. A message to this server itself is handled at once, without the network."""
        if to == self.id:
            getattr(self, self.message_handler(type(m), to, to))(to, m)
        else:
            super().send(to, m)

    def on_client_request(self, sender, m):
        self.waiting[sender] = m.number
        if self.phase == "chosen":
            self.answer()
        elif self.phase == "idle":
            self.wish = m.command
            self.on_propose_timeout()

    def learn(self, value):
        super().learn(value)
        self.answer()

    def answer(self):
        for client, number in self.waiting.items():
            self.send(client, ClientReply(number, True, self.chosen))
        self.waiting = {}


@checks_arguments
def cluster(nodes=3, *, proposers=0, acceptors=3, learners=0, server=Server, proposer=Proposer, acceptor=Acceptor,
            clients=1, latency=LATENCY, disk=DISK, **options):
    """Returns a Paxos system in which either every server plays all roles, or each role has its own nodes.

    Args:
        nodes, clients: the numbers of servers and clients when every server plays all roles.
        proposers, acceptors, learners: the numbers of nodes in each role, named p1, a1, l1 and so on. They apply only
            if `proposers` is above 0, and the system then has no clients.
        server, proposer, acceptor: the classes to run, or variants of them.
        latency, disk: the ms that a message and a durable write take, each a number or a range (lowest, highest).
        options: attributes to set on the classes. For example, ballots=1 limits each proposer to one ballot, and
            values=("v", "w") gives the values that p1 and p2 want chosen, which are otherwise their own names.
    """
    usual = {"learners": 0, "server": Server, "proposer": Proposer, "acceptor": Acceptor, "clients": 1,
             "latency": LATENCY, "disk": DISK}
    if not proposers and (acceptors, learners, proposer, acceptor) != (3, 0, Proposer, Acceptor):
        warn_user("acceptors, learners, proposer and acceptor have no effect when every server plays all roles; add "
                  "proposers=2, or pass nodes and server instead")
    if proposers and (nodes != 3 or server is not Server or clients not in (0, 1)):
        warn_user("nodes, server and clients have no effect when proposers is set; pass acceptors, proposer and "
                  "acceptor instead")
    rest = {"latency": latency, "disk": disk, **options}
    if not proposers:
        size, classes, given = f"{nodes}", server, {"server": server, "clients": clients, **rest}
    else:
        size = f"proposers={proposers}, acceptors={acceptors}"
        given = {"learners": learners, "proposer": proposer, "acceptor": acceptor, **rest}
        roles = [("p", proposer, proposers), ("a", acceptor, acceptors), ("l", Learner, learners)]
        classes = {f"{letter}{i}": role for letter, role, count in roles for i in range(1, count + 1)}
        options = {"acceptors": tuple(f"a{i}" for i in range(1, acceptors + 1)),
                   "learners": tuple(f"l{i}" for i in range(1, learners + 1)), **options,
                   "values": tuple((f"p{i}", value) for i, value in enumerate(options.get("values", ()), 1))}
        clients = 0
    return System(classes, nodes, clients=clients, network=Network(latency=latency), disk=disk, options=options,
                  always=ALWAYS, eventually=EVENTUALLY, name="paxos", imports="from dslab.protocols import paxos",
                  code=f"paxos.cluster({size}{keywords(given, usual)})")
