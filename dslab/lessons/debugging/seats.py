"""A ticket office that breaks a safety property long after its mistake."""

from __future__ import annotations

from typing import Any

from dslab.sim import ClientReply, ClientRequest, Node, System, World, message, title
from dslab.sim.case import Case, at

BAD_CARD = "c1"


@message
class CheckCard:
    """The office sends this message to the bank to have a client's card checked before it issues a ticket.

    Attributes:
        client: the name of the client that wants the seat, such as "c1".
        number: the number of that client's request.
        seat: the seat that the client has asked for, such as "A".

    Labs describe it as:
        {source} asks whether {client} can pay for seat {seat}.
    """
    client: str
    number: int
    seat: str


@message
class Approved:
    """{source} says that {client} can pay for seat {seat}."""
    client: str
    number: int
    seat: str


@message
class Declined:
    """{source} says that {client} cannot pay for seat {seat}."""
    client: str
    number: int
    seat: str


class Bank(Node):
    """Declines the card of c1, and approves all others."""

    def on_check_card(self, sender: str, m: CheckCard) -> None:
        answer = Declined if m.client == BAD_CARD else Approved
        self.send(sender, answer(m.client, m.number, m.seat))

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        self.send(sender, ClientReply(m.number, ok=False, leader="office"))


class Office(Node):
    """The office as students get it, with its bug."""

    def on_start(self) -> None:
        self.holder: dict[str, str | None] = {"A": None, "B": None, "C": None}
        self.tickets: dict[str, str] = {}

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        seat = str(m.command)
        self.holder.setdefault(seat, None)  # the lab's form can ask for any seat
        if self.holder[seat] in (None, sender):
            self.holder[seat] = sender
            self.send("bank", CheckCard(sender, m.number, seat))
        else:
            self.send(sender, ClientReply(m.number, True, "taken"))

    def on_approved(self, sender: str, m: Approved) -> None:
        self.tickets[m.client] = m.seat
        self.send(m.client, ClientReply(m.number, True, "booked"))

    def on_declined(self, sender: str, m: Declined) -> None:
        self.holder[m.seat] = None
        self.send(m.client, ClientReply(m.number, True, "declined"))


@title("One ticket for a seat")
def one_ticket(world: World) -> str | None:
    """No two clients have tickets for the same seat."""
    owners: dict[str, str] = {}
    for client, seat in world.nodes["office"].tickets.items():
        if seat in owners:
            return f"{owners[seat]} and {client} both have a ticket for seat {seat}"
        owners[seat] = client
    return None


@title("Right replies")
def right_replies(world: World) -> str | None:
    """A seat is taken if another client has booked it or is awaiting the bank. Otherwise, the card check decides."""
    for request in world.history:
        expected = "declined" if request["client"] == BAD_CARD else "booked"
        if any(_blocks(earlier, request) for earlier in world.history):
            expected = "taken"
        if request["completed_us"] is not None and request["result"] != expected:
            return f"{request['client']} receives {request['result']!r} instead of {expected!r}"
    return None


def _blocks(earlier: dict[str, Any], request: dict[str, Any]) -> bool:
    """Whether `earlier` has the seat when `request` begins. In the cases, no request races with another message."""
    if earlier["command"] != request["command"] or earlier["invoked_us"] >= request["invoked_us"]:
        return False
    waiting = earlier["completed_us"] is None or earlier["completed_us"] > request["invoked_us"]
    return earlier["client"] != request["client"] and (waiting or earlier["result"] == "booked")


def cluster(office: type[Node] = Office, nodes: int = 2, clients: int = 4) -> System:
    """Returns a system with an `office` of the given class, a bank and `clients` clients. `nodes` is ignored."""
    return System({"office": office, "bank": Bank}, clients=clients, name="Seats", always=[one_ticket, right_replies])


def book(ms: float, client: str, seat: str) -> dict[str, Any]:
    """Returns the schedule action in which `client` asks the office for `seat` at time `ms`."""
    return at(ms, "request", client=client, command=seat, to="office")


def slow_bank(ms: float, latency: float) -> dict[str, Any]:
    """Returns the schedule action that makes the bank's next message to the office after `ms` take `latency` ms."""
    return at(ms, "delay_next", source="bank", target="office", latency=latency)


CASES = [
    Case("evening", "Four clients ask for seats, and one reply from the bank is slow.",
         [slow_bank(0, 700), book(0, "c1", "A"), book(500, "c2", "A"), book(1_200, "c3", "B"), book(2_000, "c4", "A")],
         until=2_500, nodes=2, clients=4, question="What did the office know about the seat when this client asked?"),
    Case("waiting", "Two replies from the bank are slow. c3 asks for the seat that c2 is waiting for.",
         [slow_bank(0, 550), book(0, "c1", "B"), slow_bank(500, 250), book(500, "c2", "B"), book(620, "c3", "B")],
         until=1_500, nodes=2, clients=3, question="For whom was the seat held when the first slow reply arrived?"),
    Case("free-again", "c1's card is declined, which frees the seat. Then a slow reply from the bank declines it "
                       "again.",
         [slow_bank(0, 700), book(0, "c1", "C"), book(1_000, "c2", "C")],
         until=1_500, nodes=2, clients=2, question="For whom was the seat held when the slow reply arrived?"),
    Case("other-seat", "c1's card is declined while c2 is waiting for another seat. Then c3 asks for that seat.",
         [slow_bank(0, 250), book(0, "c2", "B"), book(50, "c1", "A"), book(150, "c3", "B")],
         until=1_000, nodes=2, clients=3, question="Which seats does your office free when a card is declined?"),
]
