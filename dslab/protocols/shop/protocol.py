"""A shop for seats on Raft. For each request, a server replies from its own replica, asks a majority, or refuses.

Clients send "list", "who A1" and "buy A1". To ask a majority is to put the request into Raft's log, and only a
request in the log can sell a seat. One that was refused after a wait may still be committed later.

Source: none needed. Left out: giving a seat back, and payment.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import partial
from typing import Any

from dslab.protocols.as_code import copyable
from dslab.protocols.raft import protocol as raft
from dslab.sim import Client, ClientReply, ClientRequest, Network, System, message, title, violation
from dslab.sim.commands import Commands
from dslab.sim.properties import Violation, World

SEATS = ("A1", "A2", "A3", "A4")
ASK, REFUSE = "ask", "refuse"
UNKNOWN = "try list, who A1 or buy A1"
LATENCY = 10                 # ms one way
RESEND, TRIES = 100, 5       # ms until a server asks the leader again, and how often it asks
RETRY = 1_000                # ms until a client asks again; a running server has replied by then
BOUNDS = {"requests": ["buy A1"], "timeouts": {"election": 1}}      # of an exploration, unless told otherwise

Decide = Callable[[str, str, str | None, dict[str, str | None], bool], Any]
COMMANDS = Commands(f"buy <{'|'.join(SEATS)} A1>", f"who <{'|'.join(SEATS)} A1>", "list")


@message
class Forward:
    """{source} passes {command} from {client} on to {target}."""

    command: str
    client: str
    number: int
    label = "{command}"


def parsed(command: object) -> tuple[str, str | None]:
    """The action and the seat of a command. The action is empty if the shop has no such command."""
    match str(command).split():
        case ["list"]:
            return "list", None
        case ["who" | "buy" as action, seat] if seat in SEATS:
            return action, seat
    return "", None


def result_of(client: str, command: object, sold: Mapping[str, str]) -> Any:
    """The reply to a command after which these seats are sold; None for a purchase that has not happened."""
    action, seat = parsed(command)
    if seat is None:
        return [one for one in SEATS if one not in sold]
    if action == "who":
        return sold.get(seat, "nobody")
    return {None: None, client: "yours"}.get(sold.get(seat), "taken")


def always_ask(client: str, action: str, seat: str | None, owners: dict[str, str | None], waited: bool) -> str:
    """Never uses the server's own replica."""
    return REFUSE if waited else ASK


class Server(raft.Server):
    """A Raft server whose store says who has bought which seat, and that serves clients also as a follower."""

    shows = (*raft.Server.shows, "asking", "replied")
    shown_as = (*raft.Server.shown_as, "shop")      # type: ignore[assignment]
    # Not a method, because the advice to keep a global list in `self` does not fit a function without one.
    decide = staticmethod(partial(always_ask))

    def on_start(self) -> None:
        super().on_start()
        self.asking: dict[str, tuple[int, str, int]] = {}       # client -> number, command, tries so far
        self.replied: dict[str, tuple[int, Any, str]] = {}      # client -> number, result, how it was found

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        result = self.decision(sender, m.command, waited=False)
        if result != ASK:
            return self.reply(sender, m.number, result, "at once")
        if not self.asking:
            self.set_timer("majority", after=RESEND)
        self.ask(sender, m.number, str(m.command), 1)

    def decision(self, client: str, command: object, waited: bool) -> Any:
        action, seat = parsed(command)
        if not action:
            return UNKNOWN
        result = self.decide(client, action, seat, {one: self.store.get(one) for one in SEATS}, waited)
        return sorted(map(str, result)) if isinstance(result, list | tuple | set | frozenset) else str(result)

    def ask(self, client: str, number: int, command: str, tries: int) -> None:
        self.asking[client] = (number, command, tries)
        if self.role == "leader":
            self.on_forward(self.id, Forward(command, client, number))
        elif self.leader:
            self.send(self.leader, Forward(command, client, number))

    def on_forward(self, sender: str, m: Forward) -> None:
        if self.role == "leader" and raft.Entry(self.term, m.command, m.client, m.number) not in self.log:
            super().on_client_request(m.client, ClientRequest(m.number, m.command))

    def on_majority_timeout(self) -> None:
        for client, (number, command, tries) in list(self.asking.items()):
            if tries < TRIES:
                self.ask(client, number, command, tries + 1)
            else:
                self.reply(client, number, self.decision(client, command, waited=True), "waited")
        if self.asking:
            self.set_timer("majority", after=RESEND)

    def apply(self, entry: raft.Entry) -> None:
        """The first buyer in the log gets the seat, so a request that stands there twice does no harm."""
        client, (action, seat) = str(entry.client), parsed(entry.command)
        if action == "buy":
            self.store.setdefault(seat, client)
        if client in self.asking and self.asking[client][0] == entry.number:
            self.reply(client, entry.number, result_of(client, entry.command, self.store), "majority")

    def reply(self, client: str, number: int, result: Any, how: str) -> None:
        self.asking.pop(client, None)
        if not self.asking:
            self.cancel_timer("majority")
        self.replied[client] = (number, result, how)
        self.send(client, ClientReply(number, True, result))


class Buyer(Client):
    """Stays with the server that it has asked."""

    durable = {"number": 0}      # stored runs contain the writes to its disk

    def _ask(self) -> None:
        self.send(self.contact, ClientRequest(self.number, self.command))
        self.set_timer("retry", after=RETRY)

    def on_retry_timeout(self) -> None:
        self._ask()


def sold_twice(history: list[dict[str, Any]]) -> str:
    """Which two clients were told that one seat is theirs; empty if there are none."""
    buyers: dict[str | None, str] = {}
    for request in history:
        if request["result"] == "yours":
            seat, client = parsed(request["command"])[1], request["client"]
            if buyers.setdefault(seat, client) != client:
                return f'{buyers[seat]} and {client} both got "yours" for {seat}'
    return ""


@title("No seat is sold twice")
def sold_once(world: World) -> Violation | None:
    """At most one client is told that a seat is theirs."""
    twice = sold_twice(world.history)
    return violation(twice) if twice else None


def server_with(decide: Decide) -> type[Server]:
    """The class of the servers that use this function."""
    return Server if decide is always_ask else type("Server", (Server,), {"decide": staticmethod(partial(decide))})


@copyable()
def cluster(nodes: int = 3, *, decide: Decide = always_ask, clients: int = 3) -> System:
    """Returns a replicated shop that sells the seats A1 to A4.

    Args:
        nodes, clients: the numbers of servers and clients.
        decide: called as decide(client, action, seat, owners, waited) for each request. `action` is "buy", "who" or
            "list", and `seat` is None for "list". `owners` is the server's own copy of who owns each seat. The function
            returns a reply for the client, "refuse", or "ask" to consult a majority. If no majority answers within half
            a second, the function is called again with `waited` set to True.
    """
    return System(server_with(decide), nodes, clients=clients, client=Buyer, network=Network(latency=LATENCY),
                  always=(sold_once,), name="shop")
