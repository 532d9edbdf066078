"""Injects faults and requests into a running simulation. Its actions form a schedule that repeats the run."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from random import Random
from statistics import median
from typing import Any, NamedTuple

from dslab.check.random_faults import PAUSE_MS, Kind, draw_arguments
from dslab.sim import ScheduleError, Simulation, Trace
from dslab.sim.host import ABSENT, UP
from dslab.sim.records import Records, records_of
from dslab.sim.schedule import check_schedule, whole_ms
from dslab.sim.verbs import DRAWN

from .workload import Commands, as_request

LINK_FAULTS = ("cut", "loss", "duplicate", "slow")


class Pace(NamedTuple):
    """A protocol's own time scales in ms: a message's usual delay, and the lengths of the servers' timers."""

    delay: float = 10
    timers: tuple[float, ...] = (200,)


def measure_pace(trace: Trace, until: float) -> Pace:
    """Reads the time scales off a run without faults."""
    delays = [m.due_us - m.sent_us for m in trace.messages[:200] if m.due_us > m.sent_us]
    delay = median(delays) / 1000 if delays else Pace().delay
    lengths = sorted({length for length in timer_lengths(trace).values() if 0 < length < until})
    return Pace(delay, tuple(lengths) or (20 * delay,))


def timer_lengths(trace: Trace) -> dict[str, float]:
    """The timers that servers have set in a run, each with its greatest length in ms."""
    lengths: dict[str, float] = {}
    for patch, node in records_of(trace).select_patches("node"):
        for change in patch:
            if change[0][0] == "@" and change[1] and node not in trace.clients:
                name, (start, due, *_) = change[0][1:], change[1]
                lengths[name] = max(lengths.get(name, 0), (due - start) / 1000)
    return lengths


def first_senders(trace: Trace) -> set[str]:
    """Returns the nodes that have sent a message as they started, or as soon as their start was on disk."""
    senders, records = set(), records_of(trace)
    kinds = list(records.select_events("kind"))
    for source, event in records.select_messages("source", "sent_event"):
        if kinds[event] == "start" or kinds[event] == "write" and kinds[records.event_at(event).cause] == "start":
            senders.add(source)
    return senders


@dataclass
class Experience:
    """What a search has seen so far: how often the servers took each sort of step, and who sent at the start."""

    runs: int = 0
    steps: Counter[Any] = field(default_factory=Counter)
    first_senders: set[str] = field(default_factory=set)


class Nemesis:
    """The adversary of one run. It uses only the given kinds of action, and none at or after `until`."""

    def __init__(
        self,
        sim: Simulation,
        random: Random,
        kinds: Sequence[Kind],
        commands: Commands,
        pace: Pace,
        until: float,
        experience: Experience,
    ) -> None:
        self.sim, self.system, self.random = sim, sim.system, random
        self.kinds, self.commands, self.pace, self.until = kinds, commands, pace, until
        self.servers, self.experience = sim.system.servers, experience
        self.now: float = 0
        self.requests = 0
        self.grain = 1 if pace.delay >= 2 else 0.001  # whole ms are easier to read, if they are fine enough

    def allowed(self, *kinds: str) -> list[str]:
        """Those of the kinds that may occur."""
        return [kind for kind in kinds if kind in self.kinds]

    def chance(self, probability: float) -> bool:
        """True with this probability."""
        return self.random.random() < probability

    def do(self, verb: str, after: float = 0, **arguments: Any) -> None:
        """Plans an action."""
        if (at := self._rounded(self.now + after)) < self.until:
            self.sim.plan({"at": at, "do": verb, **arguments})

    def wait(self, length: float, cue: Callable[[Simulation], bool] | None = None) -> None:
        """Lets time pass. With a cue, the simulation runs, and the wait ends just after an event that gives the cue."""
        self.now = min(self._rounded(self.now + max(length, self.grain)), self.until)
        if cue:
            self.sim.run(self.now, cue)
            self.now = min(self.now, self._rounded(self.sim.now_us / 1000 + self.grain))

    def _rounded(self, time: float) -> float:
        return whole_ms(round(round(time / self.grain) * self.grain, 3))

    def some_server(self) -> str:
        """A random server, and one that is running if there is any."""
        return self.random.choice([name for name in self.servers if self.sim.hosts[name].status is UP] or self.servers)

    def some_client(self) -> str:
        """A random client, and one that is not waiting for an answer if there is any."""
        clients = self.system.clients
        return self.random.choice([name for name in clients if not self.sim.hosts[name].timers] or clients)

    def trigger_of(self, records: Records, event: int) -> int:
        """The event that made a node send in this one. It is an earlier one if the messages waited for the disk."""
        found = records.event_at(event)
        return int(found.cause) if found.kind == "write" else event

    def group_around(self, server: str, size: int) -> list[str]:
        """The server with random others. In a topology, they are connected."""
        group = [server]
        while len(group) < size:
            if others := [peer for peer in self.system.peers(group[-1]) if peer not in group]:
                group.append(self.random.choice(others))
            else:
                break
        return group

    def request(self, to: str | None = None, after: float = 0) -> None:
        """Gives a command to a client."""
        if "request" not in self.kinds:
            return
        hosts = self.sim.hosts
        present = [name for name in self.servers if hosts[name].status is not ABSENT] or self.servers
        contacts = [name for name in present if hasattr(self.system.classes[name], "on_client_request")] or present
        self.requests += 1
        request: dict[str, Any] = {
            "at": 0,
            "do": "request",
            "client": self.some_client(),
            "to": to if to in contacts else self.random.choice(contacts),
        }
        if getattr(self.system.classes[request["client"]], "chooses_server", False):
            del request["to"]
        given = self.commands(self.random, self.requests)
        try:
            [request] = check_schedule([request | as_request(given)], self.system)
        except ScheduleError as error:
            why = str(error).replace(f"action 1 (request at {request['at']})", "it", 1).removeprefix("it: ")
            raise ScheduleError(f"the workload's request {given!r:.80} is invalid: {why}") from None
        del request["at"]
        self.do(request.pop("do"), after, **request)

    def partition(self, group: list[str], split_clients: bool = False) -> None:
        """Separates a group of servers from the others. Clients reach both sides, unless they are split too."""
        groups = [sorted(group)]
        if split_clients or len(self.servers) == 1:
            groups.append([name for name in self.servers if name not in group])
            for client in self.system.clients:
                self.random.choice(groups).append(client)
        late: dict[str, Any] = {"in_flight": "held"} if "slow" in self.kinds and self.chance(0.2) else {}
        self.do("partition", groups=[side for side in groups if side], **late)

    def fault(self, kind: str, server: str, length: float) -> None:
        """Begins a fault at a server, and plans its end if the kinds allow one."""
        if kind in LINK_FAULTS:
            if others := [*self.system.peers(server), *self.system.clients]:
                other = "*" if kind != "cut" and self.chance(0.4) else self.random.choice(others)
                source, target = self.random.sample([server, other], 2)
                self.link_fault(kind, source, target, length)
        elif kind == "partition":
            size = self.random.choice([1, self.random.randint(1, max(1, len(self.servers) // 2))])
            self.partition(self.group_around(server, size), self.chance(0.3))
            if "heal" in self.kinds:
                self.do("heal", length)
        elif kind in DRAWN:
            self.do(kind, node=server, **draw_arguments(kind, self.random))
        elif kind == "pause":
            self.do("pause", node=server)
            self.do("resume", length, node=server)
        elif kind == "crash":
            self.do("crash", node=server)
            if "restart" in self.kinds:
                self.do("restart", max(length, PAUSE_MS[0]), node=server)  # anything quicker is a "reboot"
        elif kind == "reboot" and ("restart" in self.kinds or self._is_up(server)):
            self.do("crash", node=server)
            self.do("restart", node=server)
        else:
            self._fault_by_state(kind, server, length)

    def _is_up(self, server: str) -> bool:
        self.sim.run(self.now)
        return self.sim.hosts[server].status is UP

    def _fault_by_state(self, kind: str, server: str, length: float) -> None:
        is_up, hosts = self._is_up(server), self.sim.hosts
        if kind == "join" and (absent := [name for name in self.servers if hosts[name].status is ABSENT]):
            self.do("join", node=self.random.choice(absent))
        elif not is_up:
            return
        elif kind == "timeout" and hosts[server].timers:
            self.do("timeout", node=server, timer=self.random.choice(list(hosts[server].timers)))
        elif kind == "leave" and sum(hosts[name].status is UP for name in self.servers) > 1:
            self.do("leave", node=server)
            if "join" in self.kinds:
                self.do("join", max(length, PAUSE_MS[0]), node=server)

    def link_fault(self, kind: str, source: str, target: str, length: float, early: bool = False) -> None:
        """Spoils a link for a while. Except for a cut, "*" stands for every node. `early` is that of `link`."""
        if "*" not in (source, target) and not self.system.linked(source, target):
            source, target = target, source
        network, delay = self.system.network, self.pace.delay
        link: dict[str, Any] = {"source": source, "target": target}
        fault = link | {"early": True} if early else link
        if kind == "cut":
            self.do("cut", **link)
            self.do("mend", length, **link)
        elif kind == "slow":
            longest = self._rounded(self.random.choice([4 * delay, 15 * delay, delay + 2 * max(self.pace.timers)]))
            usual = (self._rounded(delay / 2), self._rounded(delay * 1.5)) if network.shape else network.latency
            self.do("link", **fault, latency=self.random.choice([longest, [self.grain, longest]]))
            self.do("link", length, **link, latency=list(usual) if isinstance(usual, tuple) else usual)
        else:
            shares = [0.1, 0.2, 0.3] if source == target else [0.2, 0.5, 0.9]
            share = self.random.choice([0.5, 1] if early else shares)  # there are only a few first messages
            self.do("link", **fault | {kind: share})
            self.do("link", length, **link | {kind: getattr(network, kind)})
