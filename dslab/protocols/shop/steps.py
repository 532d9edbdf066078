"""The exercise: for each request, reply from the local replica, ask a majority, or refuse. For `judge_decisions`.

A reply is up to date if it fits the committed sales at some moment between the request and the reply.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from functools import partial
from itertools import combinations, product
from random import Random
from typing import Any, NamedTuple

from dslab.sim import System, Trace
from dslab.sim.case import Case, at
from dslab.sim.feedback import Condition, feedback_lines

from . import protocol
from .cases import ELECT, HOMES, cut_off, in_order, request
from .protocol import ASK, REFUSE, SEATS, parsed, result_of

RIGHT = "Every client saw the free seats, and no seat was sold twice. Your shop refused only when it had to."
server_with = protocol.server_with


def calls() -> Iterator[tuple[str, tuple[Any, ...], str]]:
    """First calls that try only the form of a result: a story, the arguments, and the allowed results in words."""
    owners = {**dict.fromkeys(SEATS), "A1": "c1"}
    replies = {"list": "a list of seats", "who": 'the name of a client, "nobody"', "buy": '"yours", "taken"'}
    for client, command in (("c2", "list"), ("c2", "buy A2"), ("c2", "buy A1"), ("c1", "buy A1"), ("c2", "who A2"),
                            ("c2", "who A1"), ("c1", "who A1")):
        action, seat = parsed(command)
        story = f'{client} sends "{command}".'
        yield story, (client, action, seat, owners, False), f'{replies[action]}, "ask" or "refuse"'
        if not owners.get(seat or ""):      # `small_calls` judges a second call for a sold seat
            yield (f"{story} No majority has answered, and the server cannot ask again.",
                   (client, action, seat, owners, True), f'{replies[action]} or "refuse"')


def allowed(arguments: tuple[Any, ...], result: Any) -> bool:
    """Whether a result has a form that a server can use in this call."""
    _, action, _, _, waited = arguments
    if isinstance(result, str):
        words = {"list": (), "who": (*HOMES, "nobody"), "buy": ("yours", "taken")}[action]
        return result in (*words, REFUSE) or (result == ASK and not waited)
    return action == "list" and isinstance(result, list | tuple | set | frozenset) and all(s in SEATS for s in result)


def small_calls() -> Iterator[tuple[Any, ...]]:
    """Yields each request of two clients, for each set of sold seats. One name is a part of the other."""
    commands = ["list", *(f"{action} {seat}" for action in ("who", "buy") for seat in SEATS)]
    for size in range(len(SEATS) + 1):
        for seats, client, command in product(combinations(SEATS, size), ("c1", "c12"), commands):
            sold = {seat: f"c{number}" for seat, number in zip(seats, (1, 12, 1, 3))}  # equal names, but new objects
            action, seat = parsed(command)
            reply = result_of(client, command, sold)
            if seat in sold:
                by_waited = {False: [reply], True: [reply]}     # a sale can arrive during the wait
            elif size == len(SEATS):        # an empty list can't be stale
                by_waited = {False: [ASK, reply], True: [reply]}
            else:
                by_waited = {False: [ASK], True: [REFUSE if seat else reply]}
            for waited, results in by_waited.items():
                story = f'{client} sends "{command}".'
                if waited:
                    story += " No majority has answered, and `owners` is what the replica shows after the wait."
                arguments = client, action, seat, dict.fromkeys(SEATS) | sold, waited
                expected = Condition(partial(_is_among, results), " or ".join(map(repr, results)))
                yield story, arguments, expected, (), partial(_harm, seat in sold)


def _harm(is_sold: bool, found: Any) -> str:
    if is_sold and found == REFUSE:
        return "The client gets no answer, although the replica shows a sale, which is final."
    return ""


def _is_among(results: list[Any], found: Any) -> bool:
    return (sorted(found, key=str) if isinstance(found, list | tuple | set | frozenset) else found) in results


def _case(name: str, story: str, *actions: dict[str, Any]) -> Case:
    schedule = in_order(ELECT, *actions)
    return Case(name, story, schedule, schedule[-1]["at"] + 600, clients=3)


_SOLD_THEN_CUT = (request(100, "c1", "buy A1"), cut_off(400, "n3"))
CASES = (
    _case("same-seat", "No link is cut. c1 and c3 try to buy A1 at the same moment.",
          request(100, "c1", "buy A1"), request(100, "c3", "buy A1")),
    _case("both-sides", "n3 and c3 are cut off. Then c1 and c3 both try to buy A2.",
          cut_off(100, "n3"), request(150, "c1", "buy A2"), request(300, "c3", "buy A2")),
    _case("everybody-looks", "c1 buys A1. Then n3 and c3 are cut off, and all clients ask for the free seats.",
          *_SOLD_THEN_CUT, request(450, "c3", "list"),
          *(request(ms, client, "list") for ms in (450, 600, 750, 900) for client in ("c1", "c2"))),
    _case("just-sold", "No link is cut. c2 buys A3, and right after that the other clients ask about the seats.",
          request(160, "c2", "buy A3"), request(205, "c1", "list"), request(205, "c3", "who A3")),
    _case("sold-elsewhere", "n3 and c3 are cut off. Then c1 buys A4, and c3 asks who has it.",
          cut_off(100, "n3"), request(150, "c1", "buy A4"), request(400, "c3", "who A4")),
    _case("still-free", "The leader n2 and c2 are cut off. Nobody has bought a seat yet.",
          cut_off(100, "n2"), request(150, "c2", "buy A3"), request(750, "c2", "list")),
    _case("sold-before", "c1 buys A1. Then n3 and c3 are cut off, and c3 wants that seat.",
          *_SOLD_THEN_CUT, request(450, "c3", "buy A1"), request(1_000, "c3", "who A1")),
    _case("own-seat", "c3 buys A2. Then n3 and c3 are cut off, and c3 asks for its seat again.",
          request(100, "c3", "buy A2"), cut_off(400, "n3"), request(450, "c3", "buy A2"),
          request(1_000, "c3", "who A2")),
    _case("sold-out", "c2 buys all four seats. Then n1 and c1 are cut off.",
          *(request(100, "c2", f"buy {seat}") for seat in SEATS), cut_off(400, "n1"), request(450, "c1", "list")),
)


def system(server: Any, case: Case) -> System:
    """The shop with the student's function."""
    return protocol.cluster(decide=server.decide.func)


def random_case(seed: int) -> Case:
    """Any city is cut off for a while, and the clients send any requests."""
    random = Random(f"shop/{seed}")
    alone, begin = random.choice(list(HOMES.values())), random.randrange(100, 1_200)
    commands = [command for seat in SEATS for command in ("list", f"who {seat}", f"buy {seat}", f"buy {seat}")]
    requests = [request(100 + 600 * turn + random.randrange(70), client, random.choice(commands))
                for turn in range(5) for client in HOMES]
    return _case(f"seed-{seed}", f"Three clients use the shop, and {alone} is cut off for a while.", *requests,
                 cut_off(begin, alone), at(begin + 1_300, "heal"))._replace(seed=seed)


class Served(NamedTuple):
    """A request and what became of it.

    Attributes:
        how: "at once", "majority", or "waited" if no majority answered.
        first, last: the sales in the server's replica when the request arrived, and when the server replied.
        true: the replies that are up to date, oldest first.
    """

    client: str
    command: str
    result: Any
    how: str
    first: dict[str, str]
    last: dict[str, str]
    true: list[Any]

    @property
    def fits_copy(self) -> bool:
        """Whether the reply says what the server's replica says."""
        return self.result == result_of(self.client, self.command, self.last)


def served(trace: Trace) -> list[Served]:
    """The requests of a run in which each gets its reply, in the order of the history."""
    sold: dict[str, str] = {}
    sales = []                                   # what is committed after each event
    first: dict[tuple[str, int], dict[str, str]] = {}
    last: dict[tuple[str, int], tuple[str, dict[str, str]]] = {}
    for world in trace.states():
        if hasattr(server := world.changed, "replied"):
            sold = {**sold, **server.store}
            for client, (number, _, _) in (*server.asking.items(), *server.replied.items()):
                first.setdefault((client, number), dict(server.store))
            for client, (number, _, how) in server.replied.items():
                last.setdefault((client, number), (how, dict(server.store)))
        sales.append(sold)
    found = []
    for one in trace.history:
        client, command, key = one["client"], one["command"], (one["client"], one["number"])
        true = [result_of(client, command, then) for then in sales[one["invoked"]:one["completed"]]]
        found.append(Served(client, command, one["result"], last[key][0], first[key], last[key][1],
                            [reply for reply in true if reply is not None]))
    return found


def judge(case: Case, trace: Trace) -> list[str]:
    """What a client got, what is wrong with that, and a question; nothing if the run is right."""
    if twice := protocol.sold_twice(trace.history):
        return feedback_lines(f"  {twice}, so the seat is sold twice.",
                              question="A seat is free in one replica. What can happen to it at another server?")
    requests = served(trace)
    for one in requests:
        if fault := (_refused(one, requests) if one.result == REFUSE else _untrue(one)) or _needless_wait(one):
            server = HOMES[one.client]
            when = {"at once": "at once", "majority": f"after {server} had asked a majority",
                    "waited": "after a majority had failed to answer"}[one.how]
            copy = ", ".join(f"{owner} has {seat}" for seat, owner in sorted(one.last.items())) or "all seats are free"
            return feedback_lines(f'  {one.client} sent "{one.command}" and got {_written(one.result)} {when}.',
                                  f"  In {server}'s replica, {copy}.", f"  {fault[0]}", question=fault[1])
    return []


def _refused(one: Served, requests: list[Served]) -> tuple[str, str] | None:
    server, seat = HOMES[one.client], parsed(one.command)[1]
    if one.how == "at once":
        return (f"{server} refused without asking a majority.",
                "Which reply does the client expect for a seat that is sold?" if seat in one.first else
                "How can a server find out whether it can reach a majority?")
    if seat is None:
        answered = sum(other.result != REFUSE for other in requests)
        return (f"Every server was running, and your shop answered {answered} of {len(requests)} requests, but it was "
                f"not available to {one.client}.", f"What can {server} show without the other servers?")
    return None


def _untrue(one: Served) -> tuple[str, str] | None:
    server, (action, seat) = HOMES[one.client], parsed(one.command)
    if one.result in one.true or (action == "list" and one.fits_copy and one.how == "waited"):
        return None
    if action == "list" and not one.fits_copy:
        return "The reply does not list the seats that are free there.", "What does `owners` hold for a free seat?"
    if not one.true:
        return (f"No majority has agreed to a sale of {seat}, so it is still free.",
                f"What can {server} do when it does not know who will get the seat?")
    truth = f"An up-to-date reply would have been {_written(one.true[-1])}."
    if not one.fits_copy:
        return truth, f"Who has sent this request, and what does the replica say about {seat}?"
    if one.how == "at once":
        return truth, f"{server}'s replica was stale. What could {server} have tried first?"
    return truth, f"{seat} was sold on the other side of the partition. Which requests may get a stale reply?"


def _needless_wait(one: Served) -> tuple[str, str] | None:
    seat = parsed(one.command)[1]
    if seat in one.first and one.how != "at once":
        return (f"{one.client} had to wait, although the replica alone could have given the correct reply.",
                f"The replica may be stale, but what could a newer one say about {seat}?")
    return None


def _written(result: Any) -> str:
    return json.dumps(result)[:80]
