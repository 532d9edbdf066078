"""Shows a race each message as it is sent, and carries out the race's faults. It reads no server's state."""

from __future__ import annotations

from collections.abc import Callable
from random import Random
from typing import Any, NamedTuple

from dslab.project.clients import line_up
from dslab.project.faults import CLIENTS, CUSTOMERS, DISK, LATENCY, SERVERS
from dslab.project.safety.attack import MOST_CRASHES
from dslab.sim import Simulation
from dslab.sim.case import at
from dslab.sim.retiming import LateMessage
from dslab.sim.verbs import VerbName

LENGTH_MS = 5_000  # of the faults


class Sent(NamedTuple):
    """What a race sees of a message. `call` is the message that it replies to, and an answer goes to a customer.

    `is_empty` marks a result for any client that is False, None, 0, or an empty string or collection.
    """

    number: int
    source: str
    target: str
    kind: type
    call: Sent | None
    is_answer: bool
    is_empty: bool

    @property
    def is_internal(self) -> bool:
        """Whether it goes from one server to another."""
        return self.source in SERVERS and self.target in SERVERS


Cue = Callable[[Sent], bool]


class _Hold(NamedTuple):
    message: LateMessage
    until: int
    cue: Cue
    lag: int


class Interceptor:
    """The base of all races. Customers collide at `left` and `right`, and `middle` is the third server.

    Attributes:
        bridge: the chance that left and right are cut from each other, so that their quorums share only the middle.
        now: in whole ms.
    """

    bridge = 0.7

    def __init__(self, sim: Simulation, random: Random) -> None:
        assert sim.recorder is not None
        self._sim, self._recorder, self.random = sim, sim.recorder, random
        self.left, self.right, self.middle = line_up(sim.seed)
        self.now = 0
        self.starts = [0]  # the ms of the first start, and of each reboot
        self._sent: list[Sent] = []
        self._holds: list[_Hold] = []
        self._stalls: list[tuple[int, Cue]] = []
        self._passed: dict[tuple[str, str], int] = {}  # the ms of each link's last message that was not held
        self._silent_until = 0
        self._is_held = False  # the message at hand

    def begin(self) -> None:
        """Prepares the race."""

    def see(self, sent: Sent) -> None:
        """Reacts to a message."""

    def run(self) -> None:
        """Runs the simulation until shortly before the faults end."""
        self._recorder.fields = dict.fromkeys(self._sim.system.nodes, ())  # only a replay is watched
        if self.chance(self.bridge):
            self.do(0, "cut", source=self.left, target=self.right)
            self.do(0, "cut", source=self.right, target=self.left)
        self.begin()
        self._sim.run(LENGTH_MS - LATENCY[1], self._watch)

    def _watch(self, sim: Simulation) -> bool:
        self.now = sim.now_us // 1000
        if len(self._recorder.messages) == len(self._sent):
            return False
        fresh = self._recorder.select_messages(
            "source", "target", "body", "sent_event", "sent_us", start=len(self._sent)
        )
        for source, target, m, event, sent_us in list(fresh):
            has_result = target in CLIENTS and bool(getattr(m, "ok", False))
            is_answer = has_result and target in CUSTOMERS
            is_empty = has_result and not getattr(m, "result", None)
            sent = Sent(len(self._sent), source, target, type(m), self._call_of(event, target), is_answer, is_empty)
            self._sent.append(sent)
            self._is_held = False
            if source != target and not sim.link(source, target).cut and sent_us == sim.now_us:
                self._release(sent)
                self.see(sent)
                self._stalls = [(until, matches) for until, matches in self._stalls if until > self.now]
                for until, matches in self._stalls:
                    if matches(sent):
                        self.hold(sent, until - self.now + self.random.randint(*LATENCY))
            if not self._is_held:
                self._passed[source, target] = sent_us // 1000
        return False

    def _call_of(self, event: int | None, caller: str) -> Sent | None:
        """Returns the caller's message that has led to an event, also by way of a few disk writes."""
        while event is not None:
            found = self._recorder.event_at(event)
            if self._sim.now_us - found.time_us > 3_000 * DISK[1]:
                break
            if found.kind == "deliver":
                call: Sent = self._sent[found.message]
                return call if call.source == caller else None
            event = found.cause
        return None

    def _release(self, sent: Sent) -> None:
        waiting = [hold for hold in self._holds if hold.until > self.now]
        self._holds = []
        for hold in waiting:
            if hold.cue(sent):
                hold.message.arrive_in(min(hold.until, self.now + hold.lag))
            else:
                self._holds.append(hold)

    def hold(self, sent: Sent, longest: int, cue: Cue | None = None, lag: int = 2) -> None:
        """Delays the message at hand by `longest` ms, or until `lag` ms after a cue, if a schedule can repeat that."""
        link = sent.source, sent.target
        if self._is_held or self.now in (self._passed.get(link), *self.starts) or not self._sim.link(*link).plain:
            return
        self._is_held, until = True, min(LENGTH_MS, self.now + longest)
        message = LateMessage(self._sim, sent.number, until)
        if cue:
            self._holds.append(_Hold(message, until, cue, lag))

    def lose(self, sent: Sent) -> None:
        """Loses the message at hand, and whatever else its link carries in the next few ms."""
        self.do(1, "cut", source=sent.source, target=sent.target)
        self.do(LATENCY[1] + 1, "mend", source=sent.source, target=sent.target)

    def stall(self, ms: int, matches: Cue) -> None:
        """Holds all matching messages for a while, so that repeating one does not help."""
        self._stalls.append((self.now + ms, matches))

    def reboot(self, server: str) -> None:
        """Crashes a server and restarts it at once, if the run has a crash left."""
        if len(self.starts) <= MOST_CRASHES:
            self.starts.append(self.now + 1)
            self.do(1, "crash", node=server)
            self.do(1, "restart", node=server)

    def silence(self, server: str, ms: int) -> None:
        """Loses what a server tells its peers, unless one is silent already. A cut would lose held messages too."""
        if self.now > self._silent_until:
            self._silent_until = self.now + ms
            for peer in self._sim.peers(server):
                if not self._sim.link(server, peer).cut:
                    self.do(1, "link", source=server, target=peer, loss=1)
                    self.do(ms, "link", source=server, target=peer, loss=0)

    def do(self, after: int, verb: VerbName, **arguments: Any) -> None:
        """Plans an action, at the latest for the end of the faults."""
        self._sim.plan(at(min(self.now + after, LENGTH_MS), verb, **arguments))

    def chance(self, probability: float) -> bool:
        """Returns True with this probability."""
        return self.random.random() < probability
