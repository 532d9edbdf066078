"""One transfer of money between two servers: both accounts change, or neither does.

Source: two-phase commit, as in `two_phase_commit`, which follows a specification and has neither data nor recovery.
Here the coordinator asks for votes, and an account that has voted yes asks for the decision until it gets it. Left
out: more than one transfer, and so transaction ids and locks.
"""

from __future__ import annotations

from typing import ClassVar

from dslab.protocols.argument_checks import checks_arguments
from dslab.protocols.as_code import code_and_imports, keywords
from dslab.sim import Network, Node, System, message, title, violation
from dslab.sim.properties import Violation, World
from dslab.sim.staging import Staging

COORDINATOR, PAYER, PAYEE = "n1", "n2", "n3"
BALANCE, AMOUNT = 100, 30     # of each account at first; of the transfer
LATENCY = 10                  # ms one way
BEGIN = 20                    # ms until the coordinator asks for votes
PATIENCE = 150                # ms that the coordinator waits for the votes
WAIT = 100                    # ms that an account waits for the decision before it asks


@message
class Prepare:
    """{source} asks {target} whether it can change its balance by {change}."""

    change: int
    label = "Prepare {change}"


@message
class Vote:
    """{source} tells {target} whether it can make its change."""

    yes: bool
    label = ("{yes?}Vote yes", "Vote no")


@message
class Decision:
    """{source} tells {target} whether the transfer is committed."""

    commit: bool
    label = ("{commit?}Commit", "Abort")
    tint = ("{commit?}commit", "abort")


@message
class Ask:
    """{source} asks {target} for the decision."""

    label = "Decision?"


class Coordinator(Node):
    """Commits if both accounts vote yes in time. The decision is on its disk before any account hears of it."""

    durable = {"state": "new"}
    shows = ("state",)
    shown_as = ("transfer",)
    caption = "{state}"
    tint = ("{state=committed?}commit", "{state=aborted?}abort", "{state=prepared?}prepared")
    staging = Staging(role="coordinator", picture="Lanes", values=("prepared", "abort", "commit"))
    amount = AMOUNT
    state: str

    def on_start(self) -> None:
        self.agreed: list[str] = []
        if self.state == "new":
            self.set_timer("begin", after=BEGIN)
        elif self.state == "asking":      # the votes are lost, and no account can have committed
            self.decide(False)  # R6

    def on_begin_timeout(self) -> None:
        self.state = "asking"  # R1
        self.send(PAYER, Prepare(-self.amount))
        self.send(PAYEE, Prepare(self.amount))
        self.set_timer("votes", after=PATIENCE)

    def on_vote(self, sender: str, m: Vote) -> None:
        if self.state != "asking":
            return
        if not m.yes:
            self.decide(False)  # R3
        elif sender not in self.agreed:
            self.agreed.append(sender)  # R2
            if len(self.agreed) == len(self.peers):
                self.decide(True)

    def on_votes_timeout(self) -> None:
        self.decide(False)  # R3

    def on_ask(self, sender: str, m: Ask) -> None:
        if self.state in ("committed", "aborted"):
            self.send(sender, Decision(self.state == "committed"))  # R5

    def decide(self, commit: bool) -> None:
        self.state = "committed" if commit else "aborted"  # R4
        self.cancel_timer("votes")
        self.broadcast(Decision(commit))


class Participant(Node):
    """The base class for your account in two-phase commit, with a durable `balance` and `state`.

    You write `on_prepare`, `on_decision`, `on_wait_timeout` and `on_start`, which may call `vote` and `ask`.
    """

    durable = {"balance": BALANCE, "state": "new"}
    shows = ("state", "balance")
    shown_as = ("transfer",)
    # Between commas, lanes would name only the part that changes, but an unchanged balance is often the point.
    caption: ClassVar[str | tuple[str, ...]] = "{state}: {balance} euros"
    tint = Coordinator.tint
    staging = Staging(role={PAYER: "Ada", PAYEE: "Ben"})
    balance: int
    state: str

    def vote(self, yes: bool) -> None:
        """Sends the coordinator a yes vote if `yes` is true, and a no vote otherwise.

        This method also starts the timer that calls `on_wait_timeout` 100 ms later.
        """
        self.send(COORDINATOR, Vote(bool(yes)))
        self.set_timer("wait", after=WAIT)

    def ask(self) -> None:
        """Asks the coordinator for its decision, and starts the timer that calls `on_wait_timeout` 100 ms later."""
        self.send(COORDINATOR, Ask())
        self.set_timer("wait", after=WAIT)


class Patient(Participant):
    """After a yes, it waits for the decision, however long that takes."""

    durable = {**Participant.durable, "held": 0}

    def on_start(self) -> None:
        """Runs when the account starts, and again after each restart."""
        self.inquire()

    def on_wait_timeout(self) -> None:
        """Runs when the coordinator's decision has not arrived in time."""
        self.inquire()

    def inquire(self) -> None:
        if self.state == "prepared":
            self.ask()  # R10

    def on_prepare(self, sender: str, m: Prepare) -> None:
        if self.state == "new":
            self.held = m.change
            self.state = "aborted" if self.balance + m.change < 0 else "prepared"  # R7
        self.vote(self.state != "aborted")  # R8

    def on_decision(self, sender: str, m: Decision) -> None:
        self.cancel_timer("wait")
        if self.state in ("new", "prepared"):
            self.balance += self.held if m.commit else 0
            self.state = "committed" if m.commit else "aborted"  # R9


@title("All or nothing")
def all_or_nothing(world: World) -> Violation | None:
    """If one server commits the transfer, no other server aborts it."""
    ends = {getattr(server, "state", None): server.id for server in world.servers}
    if "committed" in ends and "aborted" in ends:
        return violation(f"{ends['committed']} has committed the transfer, but {ends['aborted']} has aborted it",
                         nodes=[ends["committed"], ends["aborted"]])
    return None


@checks_arguments
def bank(account: type[Node] = Patient, *, amount: int = AMOUNT) -> System:
    """Returns a system in which the coordinator n1 moves money from the account on n2 to the account on n3.

    Args:
        account: the class that both accounts run.
        amount: how many euros are moved. Each account initially holds 100.
    """
    given = keywords({"account": account, "amount": amount}, {"account": Patient, "amount": AMOUNT})
    code, imports = code_and_imports(__name__, f"bank({given.removeprefix(', ')})")
    return System({COORDINATOR: Coordinator, PAYER: account, PAYEE: account}, network=Network(LATENCY),
                  options={"amount": amount}, always=(all_or_nothing,), name="transfer", code=code, imports=imports)
