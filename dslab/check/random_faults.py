"""Random faults: schedules of crashes, partitions, bad links, wrong clocks, and requests, all from one seed."""

from __future__ import annotations

import difflib
from collections.abc import Iterable, Sequence
from itertools import count
from random import Random
from typing import Any, Final, Literal, get_args

from dslab.sim import ScheduleError, System
from dslab.sim.numpy_numbers import accepts_numpy
from dslab.sim.verbs import DRAWN

Action = dict[str, Any]
Kind = Literal["request", "crash", "restart", "partition", "heal", "loss", "duplicate", "reboot", "timeout", "pause",
               "cut", "slow", "skew", "join", "leave"]
ALL_KINDS: tuple[Kind, ...] = get_args(Kind)
PAUSE_MS = (20, 250)         # between two actions
KINDS: Final = ("request", "crash", "restart", "partition", "heal", "loss", "duplicate")
HOSTILE: tuple[Kind, ...] = (*KINDS, "reboot", "timeout")       # adds short outages, and timers that run out early
EVERYTHING: tuple[Kind, ...] = (*HOSTILE, "pause", "cut", "slow", "skew")   # adds one-way cuts, delays and wrong clocks
CHURN: Final = ("request", "join", "leave", "crash", "restart")     # for systems whose servers come and go
WEIGHTS = {"request": 3}     # the others have 1


@accepts_numpy
def random_schedule(system: System, seed: int, until: float, kinds: Sequence[Kind] = KINDS) -> list[Action]:
    """Returns a schedule of random requests and faults for a system.

    The requests are the writes "x=1", "x=2" and so on. They occur only if the system has a client.

    Args:
        system: the system whose nodes the actions refer to.
        seed: any integer; equal seeds give equal schedules.
        until: the time in ms before which all actions happen.
        kinds: the kinds of action that may occur. The default is "request", "crash", "restart", "partition", "heal",
            "loss" and "duplicate". You can also choose "reboot" (a crash with an immediate restart), "timeout" (a timer
            expires early), "pause", "cut" (a link fails in one direction), "slow" (a link's latency changes), "skew" (a
            clock goes wrong), "join" and "leave".

    Returns:
        The actions in order of time. Servers may still be down and links may still be cut at the end.

    Example:
        >>> from dslab import check_trace, raft, random_schedule, simulate
        >>> system = raft.cluster(3)
        >>> for seed in range(3):
        ...     schedule = random_schedule(system, seed, until=2_000)
        ...     verdicts = check_trace(simulate(system, seed=seed, schedule=schedule, until=2_000))
        ...     print(len(schedule), "actions break", [one.title for one in verdicts if one.status == "violated"])
        15 actions break []
        11 actions break []
        15 actions break []
    """
    random = Random(f"faults/{seed}")
    faults = _Faults(system, random)
    bag = [kind for kind in read_kinds(kinds) for _ in range(WEIGHTS.get(kind, 1))]
    while True:
        faults.at += random.randint(*PAUSE_MS)
        if faults.at >= until or not bag:
            return sorted((act for act in faults.schedule if act["at"] < until), key=lambda act: act["at"])
        if (kind := random.choice(bag)) in DRAWN:
            faults._add(kind, node=random.choice(system.servers), **draw_arguments(kind, random))
        else:
            getattr(faults, kind)()


def draw_arguments(verb: str, random: Random) -> dict[str, Any]:
    """Chooses the arguments of a fault whose entry in the table of verbs has `drawn`."""
    return {name: random.choice(values) for name, values in DRAWN[verb].items()}


def read_kinds(kinds: Iterable[Any]) -> tuple[Kind, ...]:
    """Checks the names of kinds. A set is sorted, since its order would differ from one process to the next."""
    if isinstance(kinds, str) or not isinstance(kinds, Iterable):
        raise ScheduleError(f'kinds must be a list, such as ["crash", "restart"], not {kinds!r}')
    given = tuple(sorted(kinds, key=str) if isinstance(kinds, set | frozenset) else kinds)
    for kind in given:
        if kind not in ALL_KINDS:
            near = difflib.get_close_matches(str(kind), ALL_KINDS, n=1)
            advice = f"did you mean {near[0]!r}? The" if near else "the"
            raise ScheduleError(f"there is no kind {kind!r}; {advice} kinds are {', '.join(ALL_KINDS)}")
    return given


class _Faults:
    """A schedule that grows. Each kind outside `DRAWN` has a method, which adds nothing where it is impossible."""

    def __init__(self, system: System, random: Random) -> None:
        self.servers, self.clients, self.random = system.servers, system.clients, random
        self.topology = system.topology
        self.down: list[str] = []
        self.absent = list(system.absent)
        self.numbers = count(1)
        self.schedule: list[Action] = []
        self.at = 0

    def _add(self, do: str, after: int = 0, **arguments: Any) -> None:
        self.schedule.append({"at": self.at + after, "do": do, **arguments})

    def _up(self) -> list[str]:
        return [server for server in self.servers if server not in self.down and server not in self.absent]

    def _some_link(self) -> list[str] | None:
        if self.topology:
            links = [[source, target] for source, peers in self.topology.items() for target in peers]
            return self.random.choice(links) if links else None
        return self.random.sample(self.servers, 2) if len(self.servers) > 1 else None

    def _change_link(self, what: str, values: list[Any]) -> None:
        if link := self._some_link():
            source, target = link
            self._add("link", source=source, target=target, **{what: self.random.choice(values)})

    def request(self) -> None:
        if self.clients:
            self._add("request", command=f"x={next(self.numbers)}", to=self.random.choice(self.servers))

    def crash(self) -> None:
        if up := self._up():
            self.down.append(self.random.choice(up))
            self._add("crash", node=self.down[-1])

    def restart(self) -> None:
        if self.down:
            self._add("restart", node=self.down.pop(self.random.randrange(len(self.down))))

    def reboot(self) -> None:
        if up := self._up():
            node = self.random.choice(up)
            self._add("crash", node=node)
            self._add("restart", node=node)

    def join(self) -> None:
        if self.absent:
            self._add("join", node=self.absent.pop(self.random.randrange(len(self.absent))))

    def leave(self) -> None:
        if len(up := self._up()) > 1:
            self.absent.append(self.random.choice(up))
            self._add("leave", node=self.absent[-1])

    def pause(self) -> None:
        node = self.random.choice(self.servers)
        self._add("pause", node=node)
        self._add("resume", after=self.random.choice([20, 200, 800]), node=node)

    def timeout(self) -> None:
        self._add("timeout", node=self.random.choice(self.servers))

    def partition(self) -> None:
        size = self.random.randint(1, max(1, len(self.servers) - 1))
        self._add("partition", groups=[sorted(self.random.sample(self.servers, size))])

    def heal(self) -> None:
        self._add("heal")

    def cut(self) -> None:
        if link := self._some_link():
            source, target = link
            self._add(self.random.choice(["cut", "cut", "mend"]), source=source, target=target)

    def loss(self) -> None:
        self._change_link("loss", [0.2, 0.5, 0.9])

    def duplicate(self) -> None:
        self._change_link("duplicate", [0.2, 0.5, 0.9])

    def slow(self) -> None:
        self._change_link("latency", [1, [1, 100], 300])
