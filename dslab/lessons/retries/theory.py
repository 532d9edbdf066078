"""The proof about metastable failure in part 4.5: a run for each assumption, and the steps that are false in it.

The theorem is about a fluid, and a storm has too many events for a lab. So each run is a storm of whole requests, in
which one rule changes at `CHANGE`, and the steps are judged once a second.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from dslab.protocols.retries.cases import FAULT_AT
from dslab.protocols.retries.protocol import CAPACITY, LATENCY, TIMEOUT, WORK, Clients, Refusal, Request, Server
from dslab.protocols.retries.record import Run
from dslab.protocols.retries.runs import run
from dslab.sim import Network, System
from dslab.sim.proof import FalseSince, Proof, Shown
from dslab.widgets.charts.chart import Chart

from .figure import draw_storm

CHANGE, UNTIL = 7_000, 20_000           # ms
LONG = CAPACITY * TIMEOUT // 1_000      # requests that fill a timeout
FEWEST = 150                            # tries in a second that count as 180, since users come at random moments


class FewerUsers(Clients):
    """Only 15 new users come each second."""

    def welcome(self) -> None:
        if self.now >= CHANGE:
            self.users = 15
        super().welcome()


class NoRetries(Clients):
    """A client gives up when a try has failed."""

    def failed(self, number: int, fate: str) -> None:
        if self.now >= CHANGE:
            self.waits = ((),)
        super().failed(number, fate)


class Sheds(Server):
    """Refuses requests while its queue is full."""

    def on_request(self, sender: str, m: Request) -> None:
        self.shedding = self.now >= CHANGE
        super().on_request(sender, m)


class NewestFirst(Server):
    """Takes the newest request."""

    def work(self) -> None:
        if self.now >= CHANGE:
            self.queue.rotate()
        super().work()


class MindsDeadlines(Server):
    """Works only on requests whose reply can come in time, and throws the others away when they have timed out."""

    def on_start(self) -> None:
        super().on_start()
        self.deadline: dict[int, float] = {}

    def on_request(self, sender: str, m: Request) -> None:
        self.deadline[m.number] = self.now - LATENCY + TIMEOUT
        super().on_request(sender, m)

    def work(self) -> None:
        if self.now >= CHANGE:
            while self.waiting > 1 and self.deadline[self.queue[0][1]] < self.now:
                client, number = self.queue.popleft()
                self.waiting -= 1
                self.send(client, Refusal(number))
            chosen = next((one for one in self.queue if self.deadline[one[1]] > self.now + WORK + LATENCY),
                          self.queue[0])
            self.queue.remove(chosen)
            self.queue.appendleft(chosen)
        super().work()


def storm(server: type[Server] = Server, clients: type[Clients] = Clients, fault: int = 2_000, seed: int = 1) -> Run:
    """The run with a slow disk, in which each user makes three tries without waiting."""
    system = System({"s1": server, "clients": clients}, network=Network(latency=LATENCY),
                    options={"slow": (FAULT_AT, FAULT_AT + fault)}, name="retries")
    return run(system, seed=seed, until=UNTIL)


def queue_at(one: Run, ms: float) -> int:
    """How many requests the server holds."""
    return sum(request.queued[0] <= ms < request.queued[1] for request in one.requests)


def _false(one: Run) -> Iterator[tuple[int, str, str]]:
    """When a line is false, which, and why. Steps 2 to 4 speak only of the time until the queue is short."""
    if (shortest := min(queue_at(one, ms) for ms in range(CHANGE - 2 * TIMEOUT, CHANGE + 1, 100))) <= LONG:
        yield CHANGE, "step 1", f"between 5 s and 7 s, the queue length falls to {shortest}"
    lasts = shortest > LONG
    for start in range(CHANGE, UNTIL - TIMEOUT, 1_000):
        end = start + 1_000
        tries = [request for request in one.requests if start <= request.sent < end]
        useful = [request for request in tries if request.fate == "useful"]
        before, after = queue_at(one, start), queue_at(one, end)
        when = f"between {start // 1_000} s and {start // 1_000 + 1} s"
        if lasts and useful and queue_at(one, useful[0].sent) > LONG:
            yield end, "step 2", f"{when}, tries find more than {LONG} requests in the queue but still succeed"
        if lasts and any(request.fate == "refused" for request in tries):
            yield end, "step 2", f"{when}, tries are refused and do not join the queue"
        if lasts and len(tries) < FEWEST:
            yield end, "step 3", f"{when}, only {len(tries)} tries are sent"
        if lasts and after <= before:
            yield end, "step 4", f"{when}, the queue goes from {before} to {after} requests"
        if useful:
            yield end, "the theorem", f"a try sent {when} is answered in time"
        lasts = lasts and after > LONG


def false_in(one: Run) -> dict[str, str]:
    """The first thing that is wrong with each line."""
    false: dict[str, str] = {}
    for ms, line, text in _false(one):
        false.setdefault(line, FalseSince(text, ms))
    return false


def _shown(keep: bool, server: type[Server] = Server, clients: type[Clients] = Clients, fault: int = 2_000) -> Shown:
    one = storm() if keep else storm(server, clients, fault)
    return Shown(false_in(one), Chart(lambda: [one], draw_storm))


PROOF = Proof(None, {}, {
    "A1": partial(_shown, clients=FewerUsers), "A2": partial(_shown, clients=NoRetries),
    "A3": partial(_shown, server=Sheds), "A4": partial(_shown, server=NewestFirst),
    "A5": partial(_shown, server=MindsDeadlines), "A6": partial(_shown, fault=1_000),
}, part="4.5")
