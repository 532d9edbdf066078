"""A server of limited speed with a queue, and clients that retry.

New users keep coming however the server is doing. While every request fails, the server therefore gets (users a
second) * (tries of each) requests a second. If that is more than it can do, its queue never shrinks again. Waiting
between the tries moves this work to a later time; only fewer tries or a bounded queue make it less.

Source: Brooker, "What is Backoff For?" (2022). Left out: requests of different cost, and the cost of a refusal.
"""

from __future__ import annotations

from collections import deque
from heapq import heappop, heappush

from dslab.protocols.as_code import copyable
from dslab.sim import Network, Node, System, message

LATENCY = 5         # ms one way
TIMEOUT = 1_000     # ms after which a client no longer takes the reply to a try
WORK = 10           # ms for one request
SLOW_WORK = 100     # the same while the disk is slow
CAPACITY = 1_000 // WORK
USERS = 60          # a second
ROOM = 20           # requests in the queue of a server that sheds load
RETRY_PRICE = 10    # with a budget, this many new users pay for one retry
MOST_SAVED = 10 * RETRY_PRICE

Waits = tuple[float, ...]       # ms before each retry of one user; after the last of them, the client gives up


@message
class Request:
    """{source} sends request {number}."""

    number: int


@message
class Reply:
    """{source} replies to request {number}."""

    number: int


@message
class Refusal:
    """{source} has no room for request {number}."""

    number: int


class Server(Node):
    """Works on the oldest request first. It can't know whether the client still waits for it."""

    shows = ("waiting",)
    slow: tuple[float, float] = (0, 0)
    shedding = False

    def on_start(self) -> None:
        self.queue: deque[tuple[str, int]] = deque()
        self.waiting = 0

    def on_request(self, sender: str, m: Request) -> None:
        if self.shedding and self.waiting >= ROOM:
            self.send(sender, Refusal(m.number))
            return
        self.queue.append((sender, m.number))
        self.waiting += 1
        if self.waiting == 1:
            self.work()

    def work(self) -> None:
        self.set_timer("work", after=SLOW_WORK if self.slow[0] <= self.now < self.slow[1] else WORK)

    def on_work_timeout(self) -> None:
        client, number = self.queue.popleft()
        self.waiting -= 1
        self.send(client, Reply(number))
        if self.waiting:
            self.work()


class Clients(Node):
    """The clients of all users. Users and requests are numbered from 0, and each try is a request of its own."""

    shows = ("served", "given_up")
    users: float = USERS
    crowd = 0
    waits: tuple[Waits, ...] = ((0, 0),)
    budget = False

    def on_start(self) -> None:
        self.served = self.given_up = 0
        self.saved = MOST_SAVED
        self.tries: list[int] = []                      # of each user
        self.ended: dict[int, float] = {}               # user -> time of the reply, or of giving up
        self.user_of: list[int] = []                    # of each request
        self.sent: list[float] = []
        self.back: dict[int, float] = {}                # request -> time of its reply or refusal, even a late one
        self.fate: dict[int, str] = {}                  # request -> "useful", "refused" or "late"
        self.oldest = 0                                 # the request whose timeout comes next
        self.due: list[tuple[float, int]] = []          # a heap of (time of a retry, user)
        for _ in range(self.crowd):
            self.welcome()
        if self.users:
            self.on_user_timeout()

    def on_user_timeout(self) -> None:
        self.welcome()
        self.set_timer("user", between=(0, 2_000 / self.users))

    def welcome(self) -> None:
        self.saved = min(MOST_SAVED, self.saved + 1)
        self.tries.append(0)
        self.ask(len(self.tries) - 1)

    def ask(self, user: int) -> None:
        number = len(self.sent)
        self.tries[user] += 1
        self.user_of.append(user)
        self.sent.append(self.now)
        self.send("s1", Request(number))
        if number == self.oldest:
            self.set_timer("reply", after=TIMEOUT)

    def on_reply(self, sender: str, m: Reply) -> None:
        self.back[m.number] = self.now
        if m.number not in self.fate:
            self.fate[m.number] = "useful"
            self.ended[self.user_of[m.number]] = self.now
            self.served += 1

    def on_refusal(self, sender: str, m: Refusal) -> None:
        self.back[m.number] = self.now
        self.failed(m.number, "refused")

    def on_reply_timeout(self) -> None:
        self.failed(self.oldest, "late")
        while self.oldest in self.fate:
            self.oldest += 1
        if self.oldest < len(self.sent):
            self.wake_at("reply", self.sent[self.oldest] + TIMEOUT)

    def failed(self, number: int, fate: str) -> None:
        if number in self.fate:
            return
        self.fate[number] = fate
        user = self.user_of[number]
        waits = self.waits[user % len(self.waits)]
        if self.tries[user] > len(waits) or (self.budget and self.saved < RETRY_PRICE):
            self.ended[user] = self.now
            self.given_up += 1
            return
        self.saved -= RETRY_PRICE
        if wait := waits[self.tries[user] - 1]:
            heappush(self.due, (self.now + wait, user))
            self.wake_at("retry", self.due[0][0])
        else:
            self.ask(user)

    def on_retry_timeout(self) -> None:
        self.ask(heappop(self.due)[1])
        if self.due:
            self.wake_at("retry", self.due[0][0])

    def wake_at(self, timer: str, time: float) -> None:
        self.set_timer(timer, after=max(0, time - self.now))


@copyable()
def service(*, users: float = USERS, crowd: int = 0, waits: tuple[Waits, ...] = ((0, 0),), budget: bool = False,
            slow: tuple[float, float] = (0, 0), shedding: bool = False) -> System:
    """Returns a system with the server s1 and its clients. The seed alone decides when each user arrives.

    Args:
        users: the average number of new users per second.
        crowd: the number of additional users who all arrive at the start.
        waits: the retry policies, which are assigned to the users in turn. Each is a tuple of the ms to wait before
            each retry, so ((100, 200),) gives every user two retries. The default is two immediate retries.
        budget: whether the clients share a budget of one retry per ten new users, of which they can save up ten.
        slow: the start and end, in ms, of the period in which the disk is slow.
        shedding: whether the server refuses requests while its queue is full.
    """
    options = {"users": users, "crowd": crowd, "waits": waits, "budget": budget, "slow": slow, "shedding": shedding}
    return System({"s1": Server, "clients": Clients}, network=Network(latency=LATENCY), options=options, name="retries")
