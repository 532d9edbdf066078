"""The bank's commands, its clients, what its results must satisfy, and the system in which all this runs."""

from __future__ import annotations

from functools import lru_cache
from typing import Any, NamedTuple

from dslab.check.consistency.history import OK, UNKNOWN, Operation
from dslab.check.consistency.objects import ILLEGAL, Model
from dslab.check.consistency.wing_gong import Search
from dslab.sim import Client, ClientRequest, Network, Node, NodeError, System, Violation, World, title, violation
from dslab.sim.client import RETRY_MS
from dslab.sim.commands import Commands, as_task

from .group import GROUPS, OLD
from .hosts import hosted

HOMES = {"w": "A", "x": "A", "y": "B", "z": "C"}  # each shard's group before any move
ACCOUNTS = tuple(shard + digit for shard in HOMES for digit in "12")
OPENING = 100  # each account's initial balance
FORMS = Commands(
    "pay <[w-z][12] x1> <[w-z][12] y1> <number 30>",
    r"read <[w-z][12](?:\s[w-z][12])* x1 y1>",
    "move <[w-z] x> <[A-C] B>",
)


class Command(NamedTuple):
    """A parsed command. `shards` has the shard of each of the `accounts`, or else the one that is to move to `to`."""

    do: str
    shards: list[str]
    accounts: list[str]
    amount: int = 0
    to: str = ""


def parse(command: str) -> Command:
    """Parses a command such as "pay x1 y1 30", "read x1 y1" or "move x B", and returns a `Command`."""
    do, *words = command.split()
    if do == "move":
        return Command(do, words[:1], [], to=words[1])
    amount = int(words.pop()) if do == "pay" else 0
    return Command(do, [account[0] for account in words], words, amount)


@lru_cache(maxsize=4096)
def _step(state: tuple[int, ...], command: str) -> tuple[tuple[int, ...], str]:
    """Runs a command on a single bank, and returns the new balances and the `repr` of the result."""
    do, _, accounts, amount, _ = parse(command)
    money = dict(zip(ACCOUNTS, state, strict=True))
    if do != "pay":
        return state, repr("ok" if do == "move" else [money[account] for account in accounts])
    source, target = accounts
    if money[source] < amount:
        return state, "False"
    money[source] -= amount
    money[target] += amount
    return tuple(money.values()), "True"


def _legal_step(state: tuple[int, ...], operation: Operation) -> Any:
    after, result = _step(state, operation.argument)
    return after if operation.status != OK or result == operation.result else ILLEGAL


_READING = frozenset({"read", "move"})
BANK = Model("bank", (OPENING,) * len(ACCOUNTS), _legal_step, _READING, _READING | {"pay"})


def is_explained(history: list[dict[str, Any]]) -> bool:
    """Whether one bank could have given these results, running each request once between its start and its reply."""
    operations = []
    for request in history:
        command, start, end = request["command"], request["invoked"], request["completed"]
        status = UNKNOWN if end is None else OK
        result = repr(request["result"])  # so that 1 is not taken for True
        operations.append(Operation(request["client"], command.split()[0], None, command, result, start, end, status))
    verdict = Search(BANK, operations).run(10**6)
    assert verdict is not None, "the search for an order of the requests has used up its budget"
    return verdict


@title("Strictly serializable")
def strictly_serializable(world: World) -> Violation | None:
    """The results look as if one bank had run each request once, between its start and its reply."""
    for kind, client, number, result in world.recorded:
        if kind == "complete" and not is_explained(world.history):
            commands = {(request["client"], request["number"]): request["command"] for request in world.history}
            text = f"{client} gets {result!r} for `{commands[client, number]}`, which no order of the requests explains"
            return violation(text, nodes=[client])
    return None


class Customer(Client):
    """Asks all servers of one group, and the next group after a timeout.

    A redirect does not change whose turn is next. Otherwise, an outdated redirect to a group that is down could keep
    the client from ever asking the third group.
    """

    def invoke(self, command: Any, to: str | None) -> None:
        if not self._open:
            self._turn = to or self.contact
        super().invoke(command, to)

    def _ask(self) -> None:
        for server in self.peers:
            if server[0] == self.contact[0]:
                self.send(server, ClientRequest(self.number, self.command))
        self.set_timer("retry", after=RETRY_MS)

    def on_retry_timeout(self) -> None:
        later_groups = (server for server in self.peers if server[0] > self._turn[0])
        self.contact = self._turn = next(later_groups, self.peers[0])
        self._ask()


def bank(server: type[Node], *, raft: type[Node] | None = None, old: str | None = None, clients: int = 3) -> System:
    """Returns a system of three groups that run `server`, the class that `as_node` has made.

    Args:
        raft: a class that passes `whole-raft`. With it, each group has three servers instead of being one node.
        old: "A0" or "B0" adds a replaced leader of that group, which receives its messages but commits nothing.
    """
    if not (isinstance(server, type) and hasattr(server, "on_group_record")):
        raise NodeError("the answer cell must end with the line `Server = as_node(Bank)`, and `bank` takes `Server`")
    if old and (raft or old not in OLD):
        raise NodeError('`old` must be "A0" or "B0", and cannot be combined with `raft`')
    names = [group + digit for group in GROUPS for digit in "123"] if raft else list(GROUPS)
    if old:
        names = sorted([*names, old])
    host: type[Node] = hosted(server, raft)  # type: ignore[arg-type]  # mypy takes a class for unhashable
    classes = dict.fromkeys(names, host)
    network = Network(latency=(5, 15))
    system = System(classes, clients=clients, client=Customer, network=network, always=[strictly_serializable])
    system.name = "bank"
    if not raft:
        system.code = f"bank(as_node({server.__name__}), old={old!r}, clients={clients})"
        system.imports = f"from {__package__}.group import as_node\nfrom {__name__} import bank"
    return as_task(system, FORMS)
