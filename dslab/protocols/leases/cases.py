"""Two ways to write late: a pause after the check, and a slow clock. c1 writes "a" and "c", and c2 writes "b"."""

from __future__ import annotations

from collections.abc import Mapping

from dslab.sim import Node, Trace, simulate
from dslab.sim.case import at
from dslab.sim.schedule import Action

from . import protocol

PAUSE_AT, PAUSE = 3_500, 10_000      # ms
LAST_WRITE = 7_900                   # ms after its grant, by c1's clock: the write leaves just before c1 must stop
UNTIL = 18_000


def write(ms: float, writer: str, value: str) -> Action:
    """The action that tells a writer to write a value."""
    return at(ms, "request", client=writer, command=value)


def with_pause(pause: float = PAUSE) -> list[Action]:
    """c1 checks its lease for "c", and pauses for so many ms before the write leaves."""
    actions = [write(0, "c1", "a"), write(PAUSE_AT - 300, "c1", "c"), at(PAUSE_AT, "pause", node="c1"),
               write(5_000, "c2", "b"), at(PAUSE_AT + pause, "resume", node="c1")]
    return sorted(actions, key=lambda action: action["at"])


def with_drift(rates: Mapping[str, float], second_write: float) -> list[Action]:
    """Nobody pauses and no message is slow. Clocks run at these rates, and c1 is told to write "c" at that time."""
    actions = [*(at(0, "skew", node=node, rate=rate) for node, rate in rates.items() if rate != 1),
               write(0, "c1", "a"), write(5_000, "c2", "b"), write(second_write, "c1", "c")]
    return sorted(actions, key=lambda action: action["at"])


def paused(storage: type[Node] = protocol.Storage, *, pause: float = PAUSE, announce: bool = False,
           lease: float = protocol.LEASE) -> Trace:
    """Returns the trace of a run in which c1 checks its lease, and then pauses for `pause` ms before it writes.

    `storage` is the class that the storage server runs, and `lease` is the length of a lease in ms.

    With `announce`, the lock service tells the storage about each new fencing token.
    """
    return _run(storage, with_pause(pause), announce, lease)


def drifting(storage: type[Node] = protocol.Storage, *, rate: float = 0.7, announce: bool = False) -> Trace:
    """Returns the trace of a run in which the lease holder c1 has a clock that runs at the wrong speed.

    c1 writes the value "c" just before it must stop using its lease, according to its own clock.

    Args:
        storage: the class that the storage server runs.
        rate: the speed of c1's clock relative to real time. A rate below 1 makes the clock slow.
        announce: whether the lock service tells the storage server about each new fencing token.
    """
    schedule = with_drift({"c1": rate}, 2 * protocol.LATENCY + round(LAST_WRITE / rate))
    return _run(storage, schedule, announce, protocol.LEASE)


def _run(storage: type[Node], schedule: list[Action], announce: bool, lease: float) -> Trace:
    lock = protocol.AnnouncingLock if announce else protocol.LockService
    system = protocol.cluster(storage=storage, lock=lock, lease_ms=lease)
    return simulate(system, seed=1, schedule=schedule, until=UNTIL)
