"""Failovers that take a shortcut, and schedules in which the shortcut loses a confirmed write or undoes it.

The schedules are for three servers and two clients, with `latency=10` and `disk=0`. When the first request comes, n1 is
the primary and n2 its backup, or the chain is n1, n2, n3.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from dslab.sim.case import at

from . import protocol

Schedule = list[dict[str, Any]]


class PromotesAnyone(protocol.ViewService):
    """A faulty view service that promotes an idle server, instead of waiting, if primary and backup are both silent."""

    catalogue = "T5"

    def next_view(self) -> None:
        number, primary, backup = self.view
        running = [server for server in self.peers if self.alive(server)]
        if number and running and primary not in running and backup not in running:
            self.view = [number + 1, running[0], None]
        else:
            super().next_view()


class CopiesOnlyData(protocol.Server):
    """A faulty server that gives a new backup the data, but not the table of requests that have already run."""

    catalogue = "T7"

    def state(self) -> dict[str, Any]:
        return {**super().state(), "done": {}}


def _request(ms: float, client: str, command: str, to: str) -> dict[str, Any]:
    return at(ms, "request", command=command, to=to, client=client)


def _in_order(*actions: dict[str, Any]) -> Schedule:
    return sorted(actions, key=lambda action: action["at"])


def two_crashes(primary_at: float) -> Schedule:
    """Returns a schedule in which c1 writes x=1, the backup and the primary both crash, and c2 then reads x.

    The backup n2 crashes at 800 ms, and the primary n1 at `primary_at` ms. c2 sends its read to n3 at 2,000 ms.
    """
    return _in_order(_request(600, "c1", "x=1", "n1"), at(800, "crash", node="n2"), at(primary_at, "crash", node="n1"),
                     _request(2_000, "c2", "x", "n3"))


def two_writers(cut_links: Iterable[tuple[str, str]] = ()) -> Schedule:
    """Returns a schedule in which two clients write x before two servers crash.

    c1 writes x=1, and then c2 reads x and writes x=2. After that, n2 and n1 crash in turn, and c2 reads x at n3.

    Args:
        cut_links: the links that lose all messages from 590 ms on, each given as a pair (sender, receiver).
    """
    return [*(at(590, "link", source=source, target=target, loss=1) for source, target in cut_links),
            _request(600, "c1", "x=1", "n1"), _request(700, "c2", "x", "n1"), _request(800, "c2", "x=2", "n1"),
            at(900, "crash", node="n2"), at(1_500, "crash", node="n1"), _request(3_000, "c2", "x", "n3")]


def tail_cut_off() -> Schedule:
    """Returns a schedule in which the tail n3 is cut off while x is 1, c1 writes x=2, and c2 then reads x at n3."""
    return [_request(600, "c1", "x=1", "n1"), at(800, "partition", groups=[["n3"], ["n1", "n2", "m"]]),
            _request(1_300, "c1", "x=2", "n1"), _request(1_600, "c2", "x", "n3")]


def write_and_crash(crashes: str, cut_links: Iterable[tuple[str, str]] = ()) -> Schedule:
    """Returns a schedule in which c1 changes x from 1 to 2, a server crashes, and c2 reads x after the repair.

    Args:
        crashes: the name of the server that crashes.
        cut_links: the links that lose all messages from just before the write of x=2 until the crash, each given as a
            pair (sender, receiver).
    """
    links = [at(ms, "link", source=source, target=target, loss=loss)
             for source, target in cut_links for ms, loss in ((800, 1), (900, 0))]
    return _in_order(_request(600, "c1", "x=1", "n1"), _request(820, "c1", "x=2", "n1"),
                     at(900, "crash", node=crashes), *links,
                     _request(1_500, "c2", "x", "n2" if crashes == "n3" else "n3"))
