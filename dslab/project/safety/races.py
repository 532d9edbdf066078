"""The safety runs in which clients collide on one key. Each tries one kind of race again and again."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from functools import partial
from random import Random

from dslab.project.faults import CUSTOMERS, LATENCY, PATIENCE_MS, SERVERS, VIEWERS, Scenario
from dslab.project.safety.intercept import LENGTH_MS, Interceptor, Sent
from dslab.sim import Simulation
from dslab.sim.case import at

BEAT_MS = 240  # between two collisions
FLOOD = 120  # messages in 100 ms that end the doubling, since replies to copies can multiply without end


class OldReply(Interceptor):
    """A reply arrives when its receiver has given up, and calls again. A rival has had its turn in between."""

    def begin(self) -> None:
        self.replies: Counter[type] = Counter()
        self.quiet = self.random.choice([0, 120, 300])

    def see(self, sent: Sent) -> None:
        if sent.is_internal and (call := sent.call):
            self.replies[sent.kind] += 1
            is_rare = 5 * self.replies[sent.kind] < self.replies.total()
            if self.chance(0.5 if is_rare or sent.target == self.left else 0.05):
                again = call.source, call.target, call.kind
                self.hold(sent, 1_500, lambda later: (later.source, later.target, later.kind) == again)
        elif sent.is_answer and self.quiet and self.chance(0.5):
            self.silence(sent.source, self.quiet)


class ReplyAfterRestart(Interceptor):
    """A server keeps rebooting. Its n-th call since the start meets the reply to the n-th call of an earlier life."""

    def begin(self) -> None:
        self.calls: Counter[str] = Counter()
        self.places: dict[int, int] = {}  # of each call, among those to its receiver since the start

    def see(self, sent: Sent) -> None:
        if self.now > self.starts[-1] + 400:
            self.reboot(self.left)
            self.calls.clear()
        elif sent.is_internal and sent.source == self.left and not sent.call:
            self.places[sent.number] = self.calls[sent.target]
            self.calls[sent.target] += 1
        elif sent.call and self.places.get(sent.call.number) in range(4) and self.chance(0.7):
            self.hold(sent, 2_000, partial(self._is_twin, sent.call))

    def _is_twin(self, call: Sent, later: Sent) -> bool:
        is_alike = (later.source, later.target, later.kind) == (call.source, call.target, call.kind)
        return is_alike and self.calls[call.target] == self.places[call.number]


class ForgottenReply(Interceptor):
    """The middle server reboots after a reply. The caller is then slow, so its rival meets the new server first."""

    bridge = 0.9

    def begin(self) -> None:
        self.reboots: Counter[type] = Counter()
        self.called: dict[tuple[str, type], int] = {}  # when each server last sent each type to the middle

    def see(self, sent: Sent) -> None:
        if sent.target == self.middle:
            self.called[sent.source, sent.kind] = self.now
        elif sent.is_internal and sent.source == self.middle and sent.call and self.now > self.starts[-1] + 100:
            rival = self.left if sent.target == self.right else self.right
            is_contested = self.now - self.called.get((rival, sent.call.kind), -LENGTH_MS) < 40
            if self.reboots[sent.kind] < 6 and self.chance(0.5 if is_contested else 0.05):
                self.reboots[sent.kind] += 1
                self.reboot(self.middle)
                ms = self.random.choice([50, 50, 200])
                self.stall(ms, lambda later: later.is_internal and later.source == sent.target)


class PartialStep(Interceptor):
    """One type of a server's messages is stuck. Reads meet a partial write, which outlives a phase or a restart."""

    bridge = 0.3

    def begin(self) -> None:
        self.free_from = 0
        self.stuck: str | None = None
        self.stalled: Counter[type] = Counter()

    def see(self, sent: Sent) -> None:
        if self.now < self.free_from:
            if sent.source == self.stuck and sent.target in VIEWERS and self.chance(0.7):
                self.silence(sent.source, 250)  # so the next reader asks the others
        elif sent.is_internal and self.chance((0.1 if sent.call else 1) / (1 + self.stalled[sent.kind])):
            self.stalled[sent.kind] += 1
            ms = self.random.choice([100, 300, 500])
            self.stuck, self.free_from = sent.source, self.now + ms
            self.stall(ms, lambda later: (later.source, later.kind) == (sent.source, sent.kind))
            if self.chance(0.3):
                self.reboot(sent.source)


class UnheardWinner(Interceptor):
    """A server that has answered falls silent. The others must find its decision among the losers' leftovers."""

    def begin(self) -> None:
        self.quiet = self.random.choice([150, 150, 450])

    def see(self, sent: Sent) -> None:
        if sent.is_answer and not sent.call:
            self.silence(sent.source, self.quiet)
        elif sent.is_internal and self.chance(0.05):
            self.hold(sent, 300, lambda later: later.is_answer and later.source != sent.source)


class Retry(Interceptor):
    """A late answer makes a customer retry elsewhere, and a late request arrives after its successor."""

    bridge = 0.3

    def see(self, sent: Sent) -> None:
        if sent.is_answer and self.chance(0.25):
            self.hold(sent, 600)
            if self.chance(0.2):
                self.reboot(sent.source)
            elif self.chance(0.3):
                self.silence(sent.source, 400)
        elif sent.source in CUSTOMERS and self.chance(0.2):
            self.hold(sent, self.random.randint(300, 1_200))


class EmptyResult(Interceptor):
    """A request fails or finds nothing. Its answer is lost, or an old request arrives just after that answer.

    A server that takes such a result for "not run yet" ignores the retry, or runs a request for a second time.
    """

    bridge = 0

    def begin(self) -> None:
        self.losses: Counter[str] = Counter()
        self.late = self.random.choice([0.3, 0.5])
        self.answering: str | None = None  # the server that last answered; another might only redirect a duplicate
        # A read finds nothing only before the first write, so the viewers get a head start.
        head_start = self.random.choice([0, 900])
        self.stall(head_start, lambda later: later.source in CUSTOMERS)

    def see(self, sent: Sent) -> None:
        if sent.is_answer:
            self.answering = sent.source
        if sent.is_empty and self.chance(0.7 / (1 + self.losses[sent.target])):
            self.losses[sent.target] += 1
            self.lose(sent)
        elif sent.is_answer and self.chance(0.1):  # a failure can look like a success, as when a seat has another owner
            self.lose(sent)
        elif sent.source in CUSTOMERS and sent.target == self.answering and self.chance(self.late):
            # The customer retries meanwhile, so this message becomes a duplicate of a completed request.
            self.hold(sent, 2_500, partial(self._follows_retry, sent.source, self.now))

    def _follows_retry(self, customer: str, asked: int, later: Sent) -> bool:
        return later.is_empty and later.target == customer and self.now > asked + 2 * BEAT_MS


class Duplicates(Interceptor):
    """What one server receives is doubled and reordered, so it may count a reply twice, or take a step back."""

    def begin(self) -> None:
        server = self.random.choice(SERVERS)
        for source in (*SERVERS, *CUSTOMERS):
            if source != server:
                link = {"source": source, "target": server}
                self.do(0, "link", **link, latency=[LATENCY[0], self.random.choice([30, 150, 300])], duplicate=0.6)
        self.do(LENGTH_MS, "link", source="*", target="*", latency=list(LATENCY), duplicate=0)
        self.traffic: Counter[int] = Counter()

    def see(self, sent: Sent) -> None:
        self.traffic[self.now // 100] += 1
        if self.traffic[self.now // 100] == FLOOD and sum(count >= FLOOD for count in self.traffic.values()) == 1:
            self.do(1, "link", source="*", target="*", duplicate=0)
        if sent.is_internal and self.chance(0.2):
            self.hold(sent, 300, lambda later: (later.target, later.kind) == (sent.target, sent.kind), LATENCY[1] + 1)


class Handover(Interceptor):
    """Whoever answers is cut from its peers, and keeps its clients. It returns while its successor has barely begun.

    That is at the successor's first answer, or when the third server has just backed the successor and rebooted.
    """

    bridge = 0

    def begin(self) -> None:
        self.alone: str | None = None
        self.free_from = 0
        self.forgetting = self.random.choice([0, 0.7, 0.7])

    def see(self, sent: Sent) -> None:
        if self.now < self.free_from or self.alone in (sent.source, sent.target):
            return
        if sent.is_answer:
            self._isolate(sent.source)
        elif self.alone and sent.is_internal and sent.call and len(self.starts) <= 6 and self.chance(self.forgetting):
            self.reboot(sent.source)
            self.stall(150, lambda later: later.is_internal and later.source == sent.target)
            self.do(1, "mend", source=self.alone, target=sent.source)
            self.do(LATENCY[1] + 1, "mend", source=sent.source, target=self.alone)  # when the news is lost
            self.alone = None

    def _isolate(self, server: str) -> None:
        self.alone, self.free_from = server, self.now + 2 * LATENCY[1]
        self.do(1, "heal")
        for peer in SERVERS:
            if peer != server:
                self.do(1, "cut", source=server, target=peer)
                self.do(1, "cut", source=peer, target=server)


class SkippedStep(Interceptor):
    """The two steps of a server's exchange reach different peers, so its rival sees the second without the first.

    The rival is waiting for replies to its own call meanwhile, and gets them once the winner has answered.
    """

    bridge = 0

    def begin(self) -> None:
        self.second_steps: set[type] = set()  # what servers send when they receive a reply
        self.quiet = self.random.choice([150, 300])

    def see(self, sent: Sent) -> None:
        link = sent.source, sent.target
        if sent.is_answer and not sent.call and sent.source != self.left:
            self.silence(sent.source, self.quiet)
        elif sent.is_internal and sent.call and sent.call.call:
            self.second_steps.add(sent.kind)
            if link == (self.right, self.middle):
                self.hold(sent, 600)
        elif sent.is_internal and sent.call and sent.target == self.left:
            self.hold(sent, 70, lambda later: later.is_answer)
        elif link == (self.right, self.left) and sent.kind not in self.second_steps:
            self.hold(sent, 600)


RACES = (Handover, OldReply, ForgottenReply, PartialStep, UnheardWinner, Duplicates, Retry, ReplyAfterRestart)


def draw_race(seed: str, number: int, kinds: Sequence[type[Interceptor]] = RACES) -> Scenario:
    """Returns a safety run with colliding clients, whose faults are chosen while it runs."""
    random = Random(f"project/race/{seed}/{number}")
    return Scenario(
        f"race {number}",
        random.randrange(10**9),
        more=[at(LENGTH_MS, "heal")],
        patience=PATIENCE_MS[0],
        haste=random.choice([1, 1, 3]),
        steer=partial(_steer, kinds[number % len(kinds)], random.getrandbits(64)),
        beat=BEAT_MS,
    )


def _steer(race: type[Interceptor], seed: int, sim: Simulation) -> None:
    race(sim, Random(seed)).run()
