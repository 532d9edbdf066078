"""Ten assumptions about links, servers and time, each with the runs that a search tries under it.

A setting changes one thing. Apart from that, all servers work and every message takes LATENCY ms. The runs are
chosen from what the class really sends. They are not all possible runs, so passing them is no proof.
"""

from __future__ import annotations

import itertools
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import NamedTuple

from dslab.sim import ScheduleError, Trace
from dslab.sim.case import at
from dslab.sim.schedule import Action, whole_ms
from dslab.sim.trace import MessageRecord

from ..fault_search import Run, combinations, lose
from .cases import lie
from .protocol import LATENCY

LIMIT = 30          # ms; the longest latency in the synchronous setting, where steps take no time and clocks are exact
SLOW = 200          # ms; the latency of a slow link
SPLIT = 100         # ms; how long a partition lasts
CALM = 600_000      # ms; from then on the partially synchronous setting keeps LIMIT, which no server is told
MOST_STRUCK = 24    # messages that are lost or late in one run, so that a sender which never gives up gets through


def _reliable(run: Run) -> Iterator[Trace]:
    yield run([])


def _slow(run: Run) -> Iterator[Trace]:
    """Each link in turn."""
    yield (usual := run([]))
    for source, target in itertools.permutations(usual.servers, 2):
        yield run([at(0, "link", source=source, target=target, latency=SLOW)])


def _against_each_server(run: Run, fault: Callable[[MessageRecord], Action]) -> Iterator[Trace]:
    """Strikes the first message to a server, then the first two, and so on."""
    yield (usual := run([]))
    for server in dict.fromkeys(m.target for m in usual.messages):
        trace = usual
        for struck in range(MOST_STRUCK):
            incoming = [m for m in trace.messages if m.target == server != m.source]
            if struck >= len(incoming):
                break
            yield (trace := run([*trace.schedule, fault(incoming[struck])]))


def _late(run: Run, calm: float) -> Iterator[Trace]:
    """Before the time `calm`, a late message outlasts a whole undisturbed run with all its timers."""
    usual = run([])
    began_us = min((m.sent_us for m in usual.messages), default=0)
    long = (usual.events[-1].time_us - began_us) // 1000 + SLOW

    def delay(m: MessageRecord) -> Action:
        sent = whole_ms(m.sent_us / 1000)
        return at(sent, "delay_next", source=m.source, target=m.target, latency=max(LIMIT, min(long, calm - sent)))

    return _against_each_server(run, delay)


def _groups(servers: Sequence[str]) -> list[list[str]]:
    return [list(group) for size in range(len(servers)) for group in itertools.combinations(servers, size + 1)]


def _partitioned(run: Run) -> Iterator[Trace]:
    """Each split into two groups, at each moment when something is sent."""
    yield (usual := run([]))
    for sent in sorted({whole_ms(m.sent_us / 1000) for m in usual.messages}):
        for group in _groups(usual.servers[1:]):
            yield run([at(sent, "partition", groups=[group]), at(sent + SPLIT, "heal")])


def _crashes(trace: Trace, first: int) -> Iterator[tuple[Action, int]]:
    """The first crash may come before any message; later ones before a message to a server that has heard nothing."""
    crashed = {action["node"] for action in trace.schedule}
    reached = {e.node: e.time_us for e in reversed(trace.events) if e.kind == "deliver"}
    sent: Counter[str] = Counter()
    for m in trace.messages:
        needed = not sent[m.target] and m.target not in crashed and reached.get(m.target, m.due_us) > m.sent_us
        if m.id >= first and m.source not in crashed and (needed or not crashed):
            yield at(0, "crash_after", node=m.source, messages=sent[m.source]), m.id
        sent[m.source] += 1


def _one_faulty(run: Run, fault: Callable[[str, list[str]], Action]) -> Iterator[Trace]:
    """Each server in turn fails each group of the others."""
    yield (usual := run([]))
    for server in usual.servers:
        for group in _groups([other for other in usual.servers if other != server]):
            yield run([fault(server, group)])


def _omit(node: str, to: list[str]) -> Action:
    return at(0, "turn_traitor", node=node, behaviour="silent", to=to)


class Setting(NamedTuple):
    """What may happen: whether it is about "links", "servers" or "time", its sentence, and the runs to try."""

    about: str
    means: str
    runs: Callable[[Run], Iterator[Trace]]


SETTINGS = {
    "reliable": Setting("links", f"Every message arrives, in this case after {LATENCY} ms.", _reliable),
    "slow": Setting("links", f"One link has a latency of {SLOW} ms.", _slow),
    "lossy": Setting("links", "Messages may be lost.", partial(_against_each_server, fault=lose)),
    "partitioned": Setting("links", "For a while, two groups cannot reach each other.", _partitioned),
    "crash": Setting("servers", "Servers may stop forever (crash-stop).", partial(combinations, faults=_crashes)),
    "omission": Setting("servers", "One server omits messages.", partial(_one_faulty, fault=_omit)),
    "Byzantine": Setting("servers", "One server lies.", partial(_one_faulty, fault=lie)),
    "synchronous": Setting("time", f"No message takes more than {LIMIT} ms. Servers never pause, and clocks are exact.",
                           partial(_late, calm=0)),
    "partially synchronous": Setting("time", f"The limit of {LIMIT} ms holds from some unknown time onwards.",
                                     partial(_late, calm=CALM)),
    "asynchronous": Setting("time", "Every message arrives, but there is no limit on the delay.",
                            partial(_late, calm=float("inf"))),
}


def named(name: str) -> Setting:
    """The setting of this name, in small or capital letters."""
    for known, setting in SETTINGS.items():
        if known.lower() == str(name).lower():
            return setting
    choices = ", ".join(f'"{known}"' for known in SETTINGS)
    raise ScheduleError(f"there is no setting {name!r}; choose one of {choices}")
